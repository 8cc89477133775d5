//! What a move does to the files and Secrets that are copied.

use verbund_agent_core::files::protocol::KeptFiles;
use verbund_model::ClusterName;
use verbund_texts::t;

use super::facts::Facts;
use super::{Request, Risk};
use crate::workloads::files::FileLoss;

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
    let files = FileLoss::at(copy, target, facts.before.workload.spec.rpo).map(Risk::MissingFiles);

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
    (count > 0).then_some(Risk::KeptFilesStay { cluster, count })
}
