//! The files that a failover would leave behind.

use verbund_model::ClusterName;
use verbund_model::resource::{DataCopy, HandoverKind, Millis};
use verbund_texts::{local, t};

/// The files that the target of a failover may lack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileLoss {
    pub cluster: ClusterName,
    pub since: Since,
    /// False if the target has reported a copy within `rpo`, or if a person has accepted the loss.
    pub needs_consent: bool,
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
    pub fn at(copy: &DataCopy, cluster: &ClusterName, rpo: u32) -> Option<Self> {
        let has_all = copy.source == *cluster || copy.is_handed_to(cluster, HandoverKind::Planned);
        if has_all || copy.volumes.is_empty() {
            return None;
        }

        let files = copy.files_at(cluster);
        let since = match files.complete_until {
            // The log has the time of a current copy only after a handover has asked for it.
            Some(_) if files.is_current && copy.handover.is_none() => Since::Last(rpo),
            Some(time) => Since::Time(time),
            None => Since::Ever,
        };
        let is_allowed = copy.loss_accepted.as_ref() == Some(cluster)
            || copy.is_handed_to(cluster, HandoverKind::Failover);
        Some(Self { cluster: cluster.clone(), since, needs_consent: !is_allowed })
    }

    #[must_use]
    pub fn text(&self) -> String {
        let cluster = self.cluster.to_string();
        let lacks = match self.since {
            Since::Last(seconds) => t!("files-loss-last", cluster = cluster, seconds = seconds),
            Since::Time(time) => t!("files-loss-since", cluster = cluster, since = local(time)),
            Since::Ever => t!("files-loss-any", cluster = cluster),
        };
        format!("{lacks} {}", t!("files-loss-stay"))
    }
}
