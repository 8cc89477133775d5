//! Moves a standby, or a chosen one of several parallel copies. No command does that. But a copy
//! leaves a site that its workload no longer allows, if the planner finds another place. So the
//! workload's document leaves out the site for a moment, and is then restored.

use std::collections::BTreeSet;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_config::files;
use verbund_identity::Precondition;
use verbund_model::resource::{CopyRole, Placement, Workload};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, Hash, SiteName, WorkloadName};
use verbund_texts::t;

use crate::workloads::apply::apply_workload;

/// Maximum size of a note in bytes.
const MAX_NOTE: u64 = 64 << 10;

/// Returns the workload without `site` among the sites that it allows. `sites` are all that exist.
/// Returns `None` if it does not allow `site`, or if it allows no other site.
pub fn without_site(
    workload: &Workload,
    site: &SiteName,
    sites: &BTreeSet<SiteName>,
) -> Option<Workload> {
    let allowed = &workload.spec.requirements.sites;
    let mut others = if allowed.is_empty() { sites.clone() } else { allowed.clone() };
    if !others.remove(site) || others.is_empty() {
        return None;
    }
    let mut narrowed = workload.clone();
    narrowed.spec.requirements.sites = others;
    Some(narrowed)
}

/// Returns where a plan moves the copy on `cluster`. Returns `None` if there is no place for it, or
/// if other copies would move, too.
pub fn arrival(
    before: &Placement,
    after: &Placement,
    cluster: &ClusterName,
    role: CopyRole,
) -> Option<ClusterName> {
    let at = |placement: &Placement, role| -> BTreeSet<ClusterName> {
        placement
            .copies
            .iter()
            .filter(|copy| copy.role == role)
            .map(|copy| copy.cluster.clone())
            .collect()
    };

    let (old, new) = (at(before, role), at(after, role));
    let left: Vec<&ClusterName> = old.difference(&new).collect();
    let came: Vec<&ClusterName> = new.difference(&old).collect();
    let serves_as_before =
        role == CopyRole::Active || at(before, CopyRole::Active) == at(after, CopyRole::Active);

    match came[..] {
        [to] if left == [cluster] && serves_as_before => Some(to.clone()),
        _ => None,
    }
}

/// A workload that is to leave a site.
pub struct Departure {
    pub workload: Workload,
    pub version: u64,
    /// The workload while it leaves out the site.
    pub narrowed: Workload,
    /// The hash of the plan that was checked. The log refuses another plan.
    pub expect: Hash,
    /// The reason for not waiting for a maintenance window.
    pub emergency: Option<String>,
}

impl Departure {
    /// Moves the copy. A note is kept until the workload allows the same sites as before. If the
    /// process ends in between, [`put_all_back`] restores them.
    pub async fn carry_out(self, client: &Client) -> Result<(), Failure> {
        let Self { workload, version, narrowed, expect, emergency } = self;
        let sites = |workload: &Workload| workload.spec.requirements.sites.clone();
        let note =
            Note { before: sites(&workload), during: sites(&narrowed), workload: workload.name };
        files::replace(&note.path(client), &serde_json::to_vec(&note)?)?;
        let command = apply_workload(&narrowed, Some(expect), emergency.as_deref());
        let precondition = Some(Precondition::Version(version));
        let about = t!("about-drain-copy", workload = note.workload.to_string());
        let answer = client.write_if(Change { about, command, precondition }).await;
        match &answer {
            Ok(Accepted::Changed { version }) => note.put_back(client, narrowed, *version).await?,
            // Whether it was carried out becomes known when the drain is repeated.
            Err(failure) if failure.exit() == Exit::Unknown => {}
            _ => note.forget(client)?,
        }
        answer.map(drop)
    }
}

/// Restores the sites of all workloads whose drain was interrupted.
pub async fn put_all_back(client: &Client) -> Result<(), Failure> {
    let folder = client.paths().pending();
    let entries = match std::fs::read_dir(&folder).and_then(Iterator::collect::<Result<Vec<_>, _>>)
    {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(()),
        entries => entries.map_err(|error| unreadable(&folder, &error))?,
    };
    let prefix = Note::prefix(client);

    for entry in entries {
        if !entry.file_name().to_string_lossy().starts_with(&prefix) {
            continue;
        }

        let Some(text) = files::read_text(&entry.path(), MAX_NOTE)? else { continue };
        let note: Note =
            serde_json::from_str(&text).map_err(|error| unreadable(&entry.path(), &error))?;
        match client.get(Kind::Workload, note.workload.as_str()).await? {
            Some(read) => {
                let version = read.value.metadata.resource_version;
                note.put_back(client, from_resource(&read.value)?, version).await?;
            }
            None => note.forget(client)?,
        }
    }
    Ok(())
}

fn unreadable(path: &std::path::Path, error: &dyn std::error::Error) -> Failure {
    let path = path.display().to_string();
    Failure::new(t!("file-unreadable", path = path, reason = error.to_string()))
}

/// The sites that a workload allows before and during its drain.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Note {
    workload: WorkloadName,
    before: BTreeSet<SiteName>,
    during: BTreeSet<SiteName>,
}

impl Note {
    fn prefix(client: &Client) -> String {
        format!("drain-{}-", client.context().federation)
    }

    fn path(&self, client: &Client) -> PathBuf {
        client.paths().pending().join(format!("{}{}.json", Self::prefix(client), self.workload))
    }

    fn forget(&self, client: &Client) -> Result<(), Failure> {
        Ok(std::fs::remove_file(self.path(client))?)
    }

    /// Restores the sites that the workload allowed before, unless somebody has changed them since.
    async fn put_back(
        &self,
        client: &Client,
        mut now: Workload,
        version: u64,
    ) -> Result<(), Failure> {
        if now.spec.requirements.sites == self.during {
            now.spec.requirements.sites.clone_from(&self.before);
            let about = t!("about-drain-sites", workload = self.workload.to_string());
            let precondition = Some(Precondition::Version(version));
            client
                .write_if(Change { about, command: apply_workload(&now, None, None), precondition })
                .await?;
        }
        self.forget(client)
    }
}
