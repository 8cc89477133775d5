use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::{Value, json};
use verbund_api::port::NodeFormat;
use verbund_audit::world::World;
use verbund_client::exit::Exit;
use verbund_model::OrgName;
use verbund_model::view::{Kind, Resource};

use super::*;
use crate::resource::deletion::open_orders;
use crate::status::{example, verdict};
use crate::workloads::kept::rows_of;
use crate::workloads::silence::Silences;

const TIMEOUT: &str = "the site has not answered in time";

/// A healthy federation whose read with the number `failing` fails.
struct Flaky {
    failing: usize,
    reads: Cell<usize>,
    kinds: RefCell<BTreeSet<Kind>>,
}

impl Flaky {
    fn new(failing: usize) -> Self {
        Self { failing, reads: Cell::new(0), kinds: RefCell::default() }
    }

    fn read(&self) -> Result<(), Failure> {
        let number = self.reads.replace(self.reads.get() + 1);
        if number == self.failing { Err(Failure::new(TIMEOUT)) } else { Ok(()) }
    }

    /// The node supports every format.
    async fn formats(&self, switched_on: u32) -> Result<Formats, Failure> {
        self.read()?;
        let (node, site) = ("0.1".parse().unwrap(), "nord".parse().unwrap());
        let known = Some(verbund_machine::FORMAT);
        Ok(Formats { switched_on, nodes: vec![NodeFormat { node, site, known }] })
    }

    async fn survey(&self, format: u32) -> Survey {
        Survey::read(self, self.formats(format), &example(), &[]).await
    }
}

impl Lists for Flaky {
    async fn all(&self, kind: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
        self.read()?;
        self.kinds.borrow_mut().insert(kind);

        let state = World::shared().state.list(kind, None, usize::MAX);
        Ok(state.into_iter().chain(further(kind)).map(Arc::new).collect())
    }

    async fn own_organisation(&self) -> Result<Option<OrgName>, Failure> {
        self.read().map(|()| "dataport".parse().ok())
    }
}

/// Returns resources that lead to further reads: a policy for need to know, and a claim in use.
fn further(kind: Kind) -> Option<Resource> {
    let (name, spec): (_, Value) = match kind {
        Kind::Policy => {
            ("federation", json!({ "document": { "verbund.de/access": "need-to-know" } }))
        }
        Kind::StoredData => {
            let claim = json!({ "kind": "PersistentVolumeClaim", "name": "db", "bytes": 1, "usage": "local" });
            let row = json!({ "workload": "kfz", "cluster": "nord-1", "organisation": "dataport",
                "objects": [claim], "keptSince": null, "keptTimes": {} });
            ("kfz.nord-1", row)
        }
        _ => return None,
    };

    let at = "2026-11-22T16:04:31.000Z";
    let metadata = json!({ "name": name, "resourceVersion": 1, "created": at, "changed": at });
    let whole =
        json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": metadata, "spec": spec });
    Some(serde_json::from_value(whole).unwrap())
}

#[tokio::test]
async fn status_names_each_failed_read() {
    let healthy = Flaky::new(usize::MAX);
    assert_eq!(healthy.survey(MIN_FORMAT).await.issues, []);
    for kind in [Kind::Outage, Kind::DataCopy, Kind::StoredData, Kind::Task, Kind::EvidenceReview] {
        assert!(healthy.kinds.borrow().contains(&kind), "{kind:?}");
    }

    for failing in 0..healthy.reads.get() {
        let issues = Flaky::new(failing).survey(MIN_FORMAT).await.issues;

        let is_named = |issue: &StatusIssue| issue.is_unread && issue.text.contains(TIMEOUT);
        assert!(issues.iter().any(is_named), "read {failing} is hidden: {issues:?}");
        assert_eq!(verdict(&issues), Exit::Warnings);
    }
}

#[tokio::test]
async fn deletion_and_description_fail_with_each_read() {
    let read = async |lists: &Flaky| {
        open_orders(lists, &"entry-1".parse().unwrap()).await?;
        rows_of(lists, &"kfz".parse().unwrap()).await?;
        Silences::read(lists, &example()).await
    };
    let healthy = Flaky::new(usize::MAX);
    read(&healthy).await.unwrap();

    for failing in 0..healthy.reads.get() {
        assert_eq!(read(&Flaky::new(failing)).await.unwrap_err().problem(), TIMEOUT);
    }
}

#[tokio::test]
async fn format_below_the_minimum_is_an_alarm() {
    let Survey { status, issues, .. } = Flaky::new(usize::MAX).survey(MIN_FORMAT - 1).await;

    assert_eq!(verdict(&issues), Exit::CheckFailed);
    assert!(issues[0].text.contains("verbund federation upgrade"), "{issues:?}");
    assert_eq!(status.alarms[0].name, FORMAT_TOO_OLD);
}

#[tokio::test]
async fn available_format_only_waits_for_the_coordinators() {
    let Survey { issues, waiting, .. } = Flaky::new(usize::MAX).survey(MIN_FORMAT).await;

    assert_eq!(verdict(&issues), Exit::Ok);
    assert!(waiting.upgrade.unwrap().contains("verbund federation upgrade"));
}
