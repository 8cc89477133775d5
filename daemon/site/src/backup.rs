//! Restores a backup: as a new node that need not fetch everything, or, if nothing else is left, as
//! the node from which the next federation generation is founded.
//!
//! A backup is an audit export with a manifest that its node signs. The state is rebuilt from it
//! alone. Each author's signature is checked, up to a head that a majority of sites signed, so the
//! person who stores the backup need not be trusted. It contains no keys of a site.
//!
//! A backup that does not reach back to the genesis names its own signers. They are proven if the
//! site's own key has signed it, or the operator knows the hash of its members.

use std::fs::File;
use std::io::{BufReader, Seek as _};
use std::path::Path;

use verbund_audit::{Anchored, Bad, Content, Options, Report, each, verify_state};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_identity::{SignedHead, key_id};
use verbund_join::enrolment::Enrolment;
use verbund_join::protocol::Member;
use verbund_keys::{AwsVerifier, KeyLabel, StoredKey};
use verbund_machine::{Held, State};
use verbund_model::resource::{KeyOwner, Node, NodeStanding, Site};
use verbund_model::{Hash, NodeId};
use verbund_node::{RestoreAs, Restoring};
use verbund_operations::audit::{failure, open};
use verbund_store::Header;
use verbund_texts::t;

use crate::local_site::keys_directory;
use crate::node::copy_site_keys;

/// A verified backup, and the state at its end.
pub struct Backup {
    pub report: Report,
    file: File,
    /// The state with which the backup begins, if it does not reach back to the genesis.
    start: Option<State>,
    state: State,
}

/// Fails if a verified export was not made as a backup.
pub fn check_manifest(report: &Report) -> Result<(), Failure> {
    if report.manifest.is_some() {
        return Ok(());
    }
    Err(Failure::new(t!("backup-no-manifest"))
        .remedy(t!("backup-no-manifest-remedy"))
        .exit_with(Exit::CheckFailed))
}

/// Fails if an export ends with other members than the `wanted` ones, or if none of them has signed
/// the state with which a backup begins.
pub fn check_members(report: &Report, wanted: Option<Hash>) -> Result<(), Failure> {
    let Some(wanted) = wanted else { return Ok(()) };
    if report.anchored != Anchored::Genesis
        && report.manifest.is_some()
        && report.content_keys.is_empty()
    {
        return Err(failure(&Bad::Manifest { reason: t!("why-no-node") }));
    }
    if wanted == report.members {
        return Ok(());
    }

    let (found, wanted) = (report.members.to_string(), wanted.to_string());
    Err(Failure::new(t!("backup-other-members", found = found, wanted = wanted))
        .remedy(t!("backup-other-members-remedy"))
        .exit_with(Exit::CheckFailed))
}

impl Backup {
    /// Reads and verifies a backup. Fails with the first error in it.
    pub fn read(path: &Path, options: &Options) -> Result<Self, Failure> {
        let mut file = open(path)?;
        let mut start = None;
        let verified =
            verify_state(BufReader::new(&file), options, &AwsVerifier, &mut |before, _| {
                start.get_or_insert_with(|| before.clone());
            });
        let (report, state) = verified.map_err(|bad| failure(&bad))?;
        check_manifest(&report)?;
        file.rewind()?;
        let start = start.or_else(|| Some(state.clone())).filter(|start| start.entries() > 0);
        Ok(Self { file, report, start, state })
    }

    /// Returns true if the genesis, the hash of the `members`, or the node's key in the directory
    /// `from` proves the backup's state. A short backup must be proven. Others need not, because
    /// earlier releases have made them at sites that remove old records.
    // STORED: whole_backup_needs_no_proof_of_origin
    pub fn check_origin(&self, from: &Path, members: Option<Hash>) -> Result<bool, Failure> {
        let (report, path) = (&self.report, keys_directory(from).join("node.key"));
        check_members(report, members)?;

        let is_proven = report.anchored == Anchored::Genesis
            || report.is_short && members.is_some()
            || path.exists()
                && report.content_keys.contains(&key_id(StoredKey::read(&path)?.public_key()));
        if report.is_short && !is_proven {
            return Err(Failure::new(t!("backup-unproven", path = path.display().to_string()))
                .remedy(t!("backup-unproven-remedy"))
                .exit_with(Exit::CheckFailed));
        }
        Ok(is_proven)
    }

    /// Restores the node whose keys are in `from` to the directory `to` under its old id, when only
    /// backups are left. The node takes part in nothing until the coordinators' recovery names it.
    pub fn survive(&self, from: &Path, to: &Path) -> Result<Node, Failure> {
        let (from, keys) = (keys_directory(from), keys_directory(to));
        let key = StoredKey::read(&from.join("node.key"))?;
        key.expect_label(KeyLabel::Node)?;
        let node = self.owner(&key).ok_or_else(|| {
            Failure::new(t!("backup-no-node", path = from.display().to_string()))
                .remedy(t!("backup-no-node-remedy"))
        })?;
        if Enrolment::exists(to) {
            return Err(Failure::new(t!("backup-not-empty", path = to.display().to_string())));
        }
        copy_site_keys(&from, &keys)?;
        files::replace(&keys.join("node.key"), &std::fs::read(from.join("node.key"))?)?;
        self.fill(to, node.id, RestoreAs::Survivor)?;
        // Written last: a directory with an enrolment counts as complete.
        self.enrolment(&node).write(to, self.state.genesis())?;
        Ok(node)
    }

    /// Returns the active node that has this key.
    fn owner(&self, key: &StoredKey) -> Option<Node> {
        let KeyOwner::Node { node } = self.state.key(&key_id(key.public_key()))?.value.owner else {
            return None;
        };
        let node = &self.state.node(&node)?.value;
        (node.standing == NodeStanding::Active).then(|| node.clone())
    }

    /// Returns the node's enrolment, rebuilt from the state.
    fn enrolment(&self, node: &Node) -> Enrolment {
        let member = |(node, site): (&Held<Node>, &Held<Site>)| Member {
            node: node.value.id,
            site: site.value.name.clone(),
            organisation: site.value.organisation.clone(),
            anchors: site.value.anchors.clone(),
            addresses: node.value.addresses.clone(),
        };

        let federation = &self.state.federation().value;
        Enrolment {
            v: Enrolment::VERSION,
            federation: federation.id,
            federation_name: federation.name.clone(),
            generation: node.id.generation(),
            site: node.site.clone(),
            node: node.id,
            index: self.state.applied().index,
            members: self.state.active_nodes().map(member).collect(),
        }
    }

    /// Writes the backup to the store of a node.
    pub fn fill(&self, data_dir: &Path, node: NodeId, how: RestoreAs) -> Result<(), Failure> {
        let header = Header { node: node.0, federation: self.report.federation.0.0 };
        let mut restoring = Restoring::begin(&data_dir.join("state"), header, how)?;
        let (mut last, mut heads): (u64, Vec<SignedHead>) = (0, Vec::new());
        if let Some(start) = &self.start {
            // A new node copies the history that a short backup lacks from its peers.
            if !(self.report.is_short && how == RestoreAs::NewNode) {
                restoring.begin_with(start)?;
            }
            last = start.applied().index;
        }

        each(BufReader::new(&self.file), &mut |content| {
            match content {
                Content::Head(head) => heads.push(head),
                Content::Record(record) => {
                    if !heads.is_empty() {
                        restoring
                            .checkpoint(last, &std::mem::take(&mut heads))
                            .map_err(std::io::Error::other)?;
                    }
                    last = record.at.index;
                    restoring.record(&record).map_err(std::io::Error::other)?;
                }
            }
            Ok(())
        })?;

        if !heads.is_empty() {
            restoring.checkpoint(last, &heads)?;
        }
        Ok(restoring.finish(&self.state)?)
    }
}

#[cfg(test)]
mod tests {
    use verbund_audit::world::World;

    use super::*;

    #[test]
    fn whole_backup_needs_no_proof_of_origin() {
        let (export, options) = (World::shared().export(), Options::default());
        let (report, state) =
            verify_state(&export[..], &options, &AwsVerifier, &mut |_, _| {}).unwrap();
        let report = Report { anchored: Anchored::Head(report.head), ..report };
        let mut backup = Backup { report, file: tempfile::tempfile().unwrap(), start: None, state };
        let no_keys = tempfile::tempdir().unwrap();

        assert!(!backup.check_origin(no_keys.path(), None).unwrap());
        backup.report.is_short = true;
        assert!(backup.check_origin(no_keys.path(), None).is_err());
    }
}
