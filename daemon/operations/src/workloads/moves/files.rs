//! What a move does to the files and Secrets that are copied.

use verbund_agent_core::files::protocol::KeptFiles;
use verbund_model::ClusterName;
use verbund_model::resource::{Data, Millis};
use verbund_texts::t;

use super::facts::Facts;
use super::{Effect, Request, Risk};
use crate::workloads::files::overview::Volume;
use crate::workloads::files::{FileLoss, snapshots};

/// The kept files that the target of a move puts back (files.md 8).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Returning {
    pub cluster: ClusterName,
    pub volumes: Vec<KeptFiles>,
}

impl Returning {
    /// Counts the files by their fates.
    #[must_use]
    pub fn text(&self) -> String {
        let sum =
            |of: fn(&KeptFiles) -> u64| self.volumes.iter().map(of).fold(0, u64::saturating_add);
        t!(
            "kept-return",
            cluster = self.cluster.as_str(),
            returns = sum(|kept| kept.returning.saturating_sub(kept.replacing)),
            replaces = sum(|kept| kept.replacing),
            stays = sum(|kept| kept.count.saturating_sub(kept.returning))
        )
    }
}

/// Returns what the target of a failover lacks.
pub(super) fn of_failover(facts: &Facts) -> Vec<Risk> {
    let (Some(copy), Some(target)) = (&facts.copy, facts.target()) else { return Vec::new() };
    let files = FileLoss::at(copy, target, &facts.before.workload.spec).map(Risk::MissingFiles);

    let is_settled = copy.source == *target || copy.loss_accepted.as_ref() == Some(target);
    let secrets = Some(facts.missing_secrets(target)).filter(|all| !is_settled && !all.is_empty());
    let secrets = secrets.map(|secrets| Risk::MissingSecrets { cluster: target.clone(), secrets });
    files.into_iter().chain(secrets).collect()
}

/// Returns what a planned move does to the kept files of its target, if that has any.
pub(super) fn kept(request: &Request, facts: &Facts) -> Option<Risk> {
    let cluster = facts.target()?.clone();
    let count = facts.copy.as_ref()?.files_at(&cluster).kept;

    if request.kept_files {
        let volumes = facts.kept.clone();
        return (!volumes.is_empty())
            .then_some(Risk::KeptFilesReturn(Returning { cluster, volumes }));
    }
    let may_return = !facts.before.workload.spec.copied().is_some_and(snapshots::are_all);
    (count > 0 && may_return).then_some(Risk::KeptFilesStay { cluster, count })
}

/// Returns what a planned move does to the claims that are copied.
pub(super) fn of_move(facts: &Facts) -> Vec<Effect> {
    let spec = &facts.before.workload.spec;
    let Some(data) = spec.copied().filter(|data| data.has_claims()) else { return Vec::new() };
    let limit = Effect::LastFiles(verbund_machine::limits::move_limit(
        spec.rpo,
        verbund_machine::MIN_FORMAT,
    ));
    if data.snapshots.is_empty() {
        return vec![limit];
    }

    let mut effects = vec![Effect::LastPass(last_pass(data, &facts.passes)), limit];
    if let Some((copy, target)) = facts.copy.as_ref().zip(facts.target())
        && copy.files_at(target).kept > 0
    {
        effects.push(Effect::OldVolumesStay(target.clone(), snapshots::names(data)));
    }
    effects
}

/// Returns the time that the last passes took, or `None` unless all are known. The standby fetches
/// snapshots one after the other, and other volumes at the same time.
fn last_pass(data: &Data, passes: &[Volume]) -> Option<Millis> {
    let (mut snapshots, mut others): (Millis, Millis) = (0, 0);

    for claim in data.claims() {
        let status = &passes.iter().find(|volume| volume.status.claim == *claim)?.status;
        if data.volumes.contains(claim) {
            others = others.max(status.took);
        } else {
            snapshots = snapshots.saturating_add(Some(status.took).filter(|took| *took > 0)?);
        }
    }
    Some(snapshots.max(others))
}
