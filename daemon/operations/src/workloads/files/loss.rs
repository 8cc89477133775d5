//! The files that a failover would leave behind.

use verbund_model::ClusterName;
use verbund_model::resource::{Data, DataCopy, HandoverKind, Millis, WorkloadSpec};
use verbund_texts::{listed, local, t};

use super::snapshots;
use crate::action::Loss;

/// The files that the target of a failover may lack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileLoss {
    pub cluster: ClusterName,
    pub since: Since,
    /// False if the target has reported a copy within `rpo`, or if a person has accepted the loss.
    pub needs_consent: bool,
    pub data: Box<Data>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Since {
    /// The files of this many last seconds.
    Last(u32),
    Time(Millis),
    /// The target has no complete copy.
    Ever,
}

impl FileLoss {
    /// Returns `None` if the cluster has every file. It needs consent where the log demands it
    /// (`raft/machine/src/command/data_copy/orders.rs`).
    #[must_use]
    pub fn at(copy: &DataCopy, cluster: &ClusterName, spec: &WorkloadSpec) -> Option<Self> {
        let has_all = copy.source == *cluster || copy.is_handed_to(cluster, HandoverKind::Planned);
        if has_all || copy.volumes.is_empty() {
            return None;
        }

        let files = copy.files_at(cluster);
        let since = match files.complete_until {
            // The log has the time of a current copy only after a handover has asked for it.
            Some(_) if files.is_within_rpo() && copy.handover.is_none() => Since::Last(spec.rpo),
            Some(time) => Since::Time(time),
            None => Since::Ever,
        };
        let is_allowed = copy.loss_accepted.as_ref() == Some(cluster)
            || copy.is_handed_to(cluster, HandoverKind::Failover);
        let data = Box::new(spec.data.clone().unwrap_or_default());
        Some(Self { cluster: cluster.clone(), since, needs_consent: !is_allowed, data })
    }

    /// Returns true if a claim in `data.snapshots` may have no copy at all.
    #[must_use]
    pub fn starts_empty(&self) -> bool {
        self.since == Since::Ever && !self.data.snapshots.is_empty()
    }

    /// Returns the loss that a person must accept, if any.
    #[must_use]
    pub fn loss(&self) -> Option<Loss> {
        let loss = if self.starts_empty() { Loss::EmptyVolumes } else { Loss::DataLoss };
        self.needs_consent.then_some(loss)
    }

    #[must_use]
    pub fn text(&self) -> String {
        if self.data.snapshots.is_empty() {
            return self.of_files();
        }

        let (cluster, claims) = (self.cluster.as_str(), snapshots::with_checks(&self.data));
        let mut parts = vec![match self.since {
            Since::Last(seconds) => {
                t!("snapshot-loss-last", cluster = cluster, claims = claims, seconds = seconds)
            }
            Since::Time(time) => {
                t!("snapshot-loss-since", cluster = cluster, claims = claims, time = local(time))
            }
            Since::Ever => {
                t!("snapshot-loss-any", cluster = cluster, claims = snapshots::names(&self.data))
            }
        }];

        if matches!(self.since, Since::Time(_)) && self.data.claims().count() > 1 {
            parts.push(t!("snapshot-oldest-time"));
        }
        if !self.data.volumes.is_empty() {
            parts.push(format!("{}: {}", listed(&self.data.volumes), self.of_files()));
        }
        parts.join(" ")
    }

    fn of_files(&self) -> String {
        let cluster = self.cluster.to_string();
        let lacks = match self.since {
            Since::Last(seconds) => t!("files-loss-last", cluster = cluster, seconds = seconds),
            Since::Time(time) => t!("files-loss-since", cluster = cluster, since = local(time)),
            Since::Ever => t!("files-loss-any", cluster = cluster),
        };
        format!("{lacks} {}", t!("files-loss-stay"))
    }
}
