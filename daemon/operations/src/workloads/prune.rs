//! Deletes the workloads that have left a folder of documents. [`preview`] finds them, and [`submit`]
//! deletes them. Their data stays.

use std::collections::BTreeSet;
use std::path::PathBuf;

use verbund_api::share::Share;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, read_all};
use verbund_identity::Precondition;
use verbund_model::catalogue::Order;
use verbund_model::resource::{SignIn, Workload};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, WorkloadName};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists as _;
use crate::workloads::apply::{RequestedChanges, check_stage, unread};
use crate::workloads::data::{self, CopyData};

/// A workload that would be deleted.
#[derive(Clone, Debug)]
pub struct Surplus {
    pub name: WorkloadName,
    version: u64,
    /// True if it may leave data, which only `delete data` removes.
    pub has_volumes: bool,
}

impl Surplus {
    pub fn text(&self) -> String {
        match self.has_volumes {
            true => t!("prune-keeps-data", workload = self.name.as_str()),
            false => t!("prune-would", workload = self.name.as_str()),
        }
    }
}

/// Parses the name of a workload, or its beginning before `*`.
pub fn pattern(text: &str) -> Result<String, String> {
    let is_valid = text != "*" && SignIn::is_pattern(text);
    is_valid.then(|| text.to_owned()).ok_or_else(|| t!("prune-pattern", got = text))
}

/// Returns the workloads that match a pattern and are not in the documents. Only the organisations
/// of the documents' workloads count, and workloads of orders never. Changes nothing. Fails if the
/// document of such a workload is below one of the folders in `paths`.
pub async fn preview(
    client: &Client,
    patterns: &[String],
    requested: &RequestedChanges,
    paths: &[PathBuf],
) -> Result<Vec<Surplus>, Failure> {
    if patterns.is_empty() {
        return Ok(Vec::new());
    }
    let kept: Vec<&Workload> = requested.workloads().map(|one| &one.workload).collect();
    if kept.is_empty() {
        return Err(Failure::usage(t!("prune-nothing")));
    }

    let patterns: BTreeSet<String> = patterns.iter().cloned().collect();
    let mut all = Vec::new();
    let workloads = client.list_parts(Kind::Workload, &["organisation"]).await?;
    check_sees_all(client, &patterns).await?;

    for found in workloads {
        let name: WorkloadName = found.metadata.name.parse()?;
        if !SignIn::matches(&patterns, &name) || kept.iter().any(|one| one.name == name) {
            continue;
        }

        let Some(read) = client.get(Kind::Workload, name.as_str()).await? else { continue };
        let workload: Workload = from_resource(&read.value)?;
        if !workload.deleting && kept.iter().any(|one| one.organisation == workload.organisation) {
            all.push((workload, read.value.metadata.resource_version));
        }
    }

    if !all.is_empty() {
        let orders: Vec<Order> = read_all(client, Kind::Order).await?;
        let serves = |order: &Order, name: &WorkloadName| {
            order.name == *name || order.shared_workload.as_ref() == Some(name)
        };
        all.retain(|(workload, _)| !orders.iter().any(|order| serves(order, &workload.name)));
    }

    let names: Vec<&str> = all.iter().map(|(workload, _)| workload.name.as_str()).collect();
    check_gone(paths, &names)?;

    let mut surplus = Vec::new();
    for (workload, version) in all {
        check_stage(client, Some(&workload), None)?;

        let has_volumes = may_have_volumes(client, &workload).await;
        if has_volumes {
            data::check_outlives_deletion(client).await?;
        }
        surplus.push(Surplus { name: workload.name, version, has_volumes });
    }
    Ok(surplus)
}

/// Fails if the user's share may hide a workload of its own organisation that matches a pattern.
async fn check_sees_all(client: &Client, patterns: &BTreeSet<String>) -> Result<(), Failure> {
    if client.share() != Some(Share::Lent) {
        return Ok(());
    }

    let own = client.author().await?.id().to_string();
    let own = client.named::<SignIn>(Kind::SignIn, &own).await?;
    let lent = own.map(|own| own.workloads.clone()).unwrap_or_default();
    let covers = |lent: &String, pattern: &String| {
        lent.strip_suffix('*').map_or(lent == pattern, |start| pattern.starts_with(start))
    };

    let hidden = patterns.iter().find(|pattern| !lent.iter().any(|one| covers(one, pattern)));
    hidden.map_or(Ok(()), |pattern| {
        let problem =
            t!("prune-beyond-sign-in", pattern = pattern.as_str(), allowed = listed(&lent));
        Err(Failure::usage(problem).remedy(t!("prune-beyond-sign-in-remedy")))
    })
}

/// Returns false only if the manifests and all agents agree. A claim can outlive its manifest, or be
/// older than the workload.
async fn may_have_volumes(client: &Client, workload: &Workload) -> bool {
    let has_none = |copy: &CopyData| copy.failed.is_none() && !data::has_claim(copy);

    data::declares_volumes(&super::bundle::open_if_possible(client, workload.clone()).await)
        || !data::everywhere(client, &workload.name).await.is_ok_and(|all| all.iter().all(has_none))
}

/// Fails with each file below the folders that still describes one of the workloads.
fn check_gone(paths: &[PathBuf], workloads: &[&str]) -> Result<(), Failure> {
    let line = |(workload, file): (&str, PathBuf)| {
        t!("prune-unread", workload = workload, file = file.display().to_string())
    };

    let lines: Vec<String> = unread::find(paths, workloads)?.into_iter().map(line).collect();
    if lines.is_empty() {
        return Ok(());
    }
    Err(Failure::usage(lines.join("\n  ")).remedy(t!("prune-unread-remedy")))
}

/// Deletes the workloads, and returns the result for each. One that has changed since the preview
/// stays.
pub async fn submit(
    client: &Client,
    all: &[Surplus],
) -> Result<Vec<Result<Accepted, Failure>>, Failure> {
    let delete = |Surplus { name, version, .. }: &Surplus| Change {
        about: t!("about-delete", what = format!("{}/{name}", Kind::Workload.plural())),
        command: Command::DeleteWorkload { name: name.clone() },
        precondition: Some(Precondition::Version(*version)),
    };
    client.write_all(all.iter().map(delete).collect()).await
}
