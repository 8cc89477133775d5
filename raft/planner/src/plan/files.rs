//! Limits the places of a workload whose files and Secrets are copied: it runs only where they are
//! (architecture/files.md).

use verbund_model::ClusterName;
use verbund_model::resource::{Cause, DataCopy, HandoverKind};

use super::draft::Draft;

impl Draft<'_, '_> {
    /// Returns true if a cluster has the files and Secrets, or if a person has accepted their loss
    /// (files.md 5 and 6).
    pub(super) fn has_files_at(&self, cluster: &ClusterName) -> bool {
        let Some(copy) = self.data_copy else { return true };
        let is_accepted =
            self.request.cause == Cause::Failover || copy.loss_accepted.as_ref() == Some(cluster);
        let has_files = copy.volumes.is_empty()
            || copy.is_handed_to(cluster, HandoverKind::Planned)
            || (copy.is_handed_to(cluster, HandoverKind::Failover) && self.moves_by_itself());

        copy.source == *cluster || is_accepted || (has_files && self.gets_secrets(copy, cluster))
    }

    /// Returns true if a cluster has them, or is the standby and can still get the last files.
    pub(super) fn gets_files_at(&self, cluster: &ClusterName) -> bool {
        let follows = |copy: &DataCopy| {
            let planned = copy.handover_of(HandoverKind::Planned);
            copy.files_at(cluster).is_current
                && self.gets_secrets(copy, cluster)
                && planned.is_none_or(|handover| self.request.now < handover.ends)
        };
        self.has_files_at(cluster) || self.data_copy.is_some_and(follows)
    }

    /// Returns true if the active copy is lost, and the standby's answer may still allow a failover
    /// without a person. The log asks for it after the first such plan.
    pub(super) fn awaits_files_at(&self, cluster: &ClusterName) -> bool {
        let is_open = |copy: &DataCopy| {
            copy.handover_of(HandoverKind::Failover).is_none_or(|handover| {
                handover.is_done.is_none() && self.request.now < handover.ends
            })
        };
        self.moves_by_itself() && !self.has_files_at(cluster) && self.data_copy.is_some_and(is_open)
    }

    fn gets_secrets(&self, copy: &DataCopy, cluster: &ClusterName) -> bool {
        copy.standby.as_ref() == Some(cluster)
            && self.workspace.inventory.has_copied_secrets(&self.demand.name, cluster)
    }

    /// Returns the cluster where a planned move began, if the copy could have kept running there.
    /// Rules that only keep new copies away do not count, such as a cordon.
    pub(super) fn source_of_move(&self) -> Option<ClusterName> {
        let copy =
            self.data_copy.filter(|copy| copy.handover_of(HandoverKind::Planned).is_some())?;
        let is_up = !self.is_lost(&copy.source) && self.open_generation(&copy.source).is_some();
        (is_up && !self.must_leave(&copy.source)).then(|| copy.source.clone())
    }

    /// Keeps the way back open if a move ends at the cluster where it began.
    pub(super) fn keep_way_back(&mut self, place: &ClusterName) {
        if let Some(copy) = self.data_copy.filter(|_| self.placement.home.as_ref() == Some(place)) {
            self.placement.home = copy.standby.clone().filter(|standby| standby != place);
        }
    }
}
