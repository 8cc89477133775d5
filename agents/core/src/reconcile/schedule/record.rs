//! The record of a copy's releases, in the Secret [`names::HOOKS`]. Like other Secrets, it stays
//! as long as the copy or its data.

use std::collections::BTreeMap;

use data_encoding::BASE64;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use verbund_model::ClusterName;
use verbund_model::instant::rfc3339;
use verbund_model::resource::ReplicaState;

use crate::desired::{DesiredCopy, SecretText};
use crate::hooks::Event;
use crate::object::{Object, ObjectKey, Origin, owner};
use crate::stages::Stage;
use crate::{copied, files, names};

/// The key in the Secret.
const KEY: &str = "record";
/// Kubernetes cuts a time to seconds, and the clocks may differ by another one.
const IMPRECISION: u64 = 2_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Record {
    /// The last activation.
    pub(super) epoch: u64,
    pub(super) cluster: String,
    /// By name.
    pub(super) stages: BTreeMap<String, Released>,
}

/// The last release of a stage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Released {
    pub(super) release: String,
    /// Counts the releases. Jobs name this number, because the digest is secret.
    pub(super) number: u64,
    /// True unless an earlier release has finished.
    pub(super) installs: bool,
    pub(super) step: Step,
    /// True if it had finished before an activation repeated some of its hooks.
    pub(super) had_finished: bool,
    /// The hooks that have succeeded, by [`hook_id`].
    pub(super) done: BTreeMap<String, Done>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Step {
    /// The objects wait for earlier stages, and for the pre hooks.
    #[default]
    Waiting,
    /// The objects are applied.
    Started,
    /// The next stage may begin.
    Finished,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Done {
    /// RFC 3339, by the cluster's clock.
    pub(super) ended: String,
    /// True until the standby's database is known to have the rows of the hook.
    pub(super) has_uncopied_rows: bool,
}

pub(super) fn hook_id(event: Event, key: &ObjectKey) -> String {
    format!("{}/{}/{}", event.word(), key.kind.kind, key.name)
}

fn is_of(event: Event, id: &str) -> bool {
    id.split('/').next() == Some(event.word())
}

impl Record {
    pub(crate) fn key(copy: &DesiredCopy) -> ObjectKey {
        copied::key(copy, names::HOOKS)
    }

    /// Returns `None` if the Secret has no record.
    pub(super) fn read(live: &Value) -> Option<Self> {
        serde_json::from_slice(&BASE64.decode(live["data"][KEY].as_str()?.as_bytes()).ok()?).ok()
    }

    /// Returns the cluster whose record is in the log.
    pub(super) fn copied_from(copy: &DesiredCopy) -> Option<&ClusterName> {
        Some(&copy.data.as_ref()?.log.as_ref()?.secrets.get(names::HOOKS)?.from)
    }

    /// Returns true if files or rows have followed a failover, but no record was ever copied.
    pub(super) fn has_stayed_behind(copy: &DesiredCopy) -> bool {
        let has_files = files::log(copy).and_then(|log| log.gap.as_ref()?.since).is_some();
        let log = copy.database.as_ref().and_then(|database| database.replication.as_ref());
        let has_rows = log.is_some_and(|log| log.lineage != log.began);

        (has_files || has_rows) && Self::copied_from(copy).is_none()
    }

    /// Returns its Secret. A delayed write cannot replace a later version than `live`.
    pub(super) fn object(&self, copy: &DesiredCopy, live: Option<&Value>) -> Object {
        let body = json!({
            "apiVersion": "v1", "kind": "Secret", "type": "Opaque",
            "metadata": { "name": names::HOOKS, "namespace": copy.workload, "labels": owner(copy.workload.as_str()) },
            "data": { KEY: SecretText::new(json!(self).to_string().as_bytes()) },
        });
        Object::seal(Self::key(copy), Origin::Manifest, body)
            .expecting(live.unwrap_or(&Value::Null))
    }

    /// Begins an epoch. Hooks run again if the data that they wrote may have stayed behind.
    pub(super) fn activate(&mut self, copy: &DesiredCopy, here: &ClusterName) {
        let has_moved = self.cluster != here.as_str();
        let gap = files::log(copy).and_then(|log| log.gap.as_ref()).filter(|_| has_moved);
        let gap = gap.map(|gap| rfc3339(gap.since.unwrap_or(0).saturating_sub(IMPRECISION)));
        let log = copy.database.as_ref().and_then(|database| database.replication.as_ref());
        let lacks_rows =
            has_moved && log.is_some_and(|log| log.copies.values().any(|one| one.kept));

        for stage in self.stages.values_mut() {
            stage.done.retain(|id, _| !is_of(Event::Activation, id));

            let before = stage.done.len();
            stage.done.retain(|_, done| {
                let lacks_files = gap.as_ref().is_some_and(|since| done.ended >= *since);
                // The flag is about the standby of the last epoch, so it ends here.
                !(std::mem::take(&mut done.has_uncopied_rows) && lacks_rows || lacks_files)
            });
            if stage.done.len() < before {
                stage.had_finished |= stage.step == Step::Finished;
                stage.step = stage.step.min(Step::Started);
            }
        }
        (self.epoch, self.cluster) = (copy.epoch, here.to_string());
    }

    /// Notes that the standby's database has the rows of all finished hooks, if the log says so.
    pub(super) fn confirm_rows(&mut self, copy: &DesiredCopy) {
        let has_rows = copy.database.as_ref().is_none_or(|database| {
            let keeps_up = !database.measuring.doubts_standby();
            database.replication.as_ref().is_some_and(|log| {
                log.state == ReplicaState::Current || (log.follower().is_some() && keeps_up)
            })
        });

        for done in self.stages.values_mut().flat_map(|stage| stage.done.values_mut()) {
            done.has_uncopied_rows &= !has_rows;
        }
    }
}

impl Released {
    /// Returns the first release of a stage.
    pub(super) fn first(stage: &Stage, installs: bool) -> Self {
        Self { release: stage.release.clone(), number: 1, installs, ..Self::default() }
    }

    /// Returns true if any hook of this event has succeeded.
    pub(super) fn has_done(&self, event: Event) -> bool {
        self.done.keys().any(|id| is_of(event, id))
    }

    /// Returns the release that follows this one.
    pub(super) fn next(mut self, stage: &Stage) -> Self {
        self.done.retain(|id, _| is_of(Event::Activation, id));
        Self {
            release: stage.release.clone(),
            number: self.number.wrapping_add(1),
            installs: self.installs && self.step != Step::Finished && !self.had_finished,
            step: Step::Waiting,
            had_finished: false,
            done: self.done,
        }
    }
}
