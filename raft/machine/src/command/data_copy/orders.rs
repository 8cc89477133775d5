//! The decisions of an owner about files: to accept their loss, to put kept files back, and to
//! discard files.

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    CopyRole, DataCopy, Discard, Discarded, FileTrouble, HandoverKind, Placement,
};
use verbund_model::{ClusterName, Refusal, WorkloadName};

use crate::command_context::{CommandContext, Decision, conflict};

impl CommandContext<'_> {
    /// Records that a person has ordered a failover to the active copy or target of `placement`.
    /// Fails if more than `rpo` may be lost there, and the person does not accept it.
    pub(crate) fn accept_loss_of_files(
        &self,
        placement: &Placement,
        accepted: bool,
    ) -> Result<Option<DataCopy>, Refusal> {
        let name = &placement.workload;
        let active = placement.copies.iter().find(|copy| copy.role == CopyRole::Active);
        let place = placement.target.as_ref().or(active.map(|copy| &copy.cluster));
        let (Some(held), Some(place)) = (self.state.data_copy(name), place) else {
            return Ok(None);
        };
        let copy = &held.value;
        if copy.source == *place || copy.loss_accepted.as_ref() == Some(place) {
            return Ok(None);
        }

        let has_files = copy.volumes.is_empty()
            || copy.is_handed_to(place, HandoverKind::Planned)
            || copy.is_handed_to(place, HandoverKind::Failover);
        if !accepted && !has_files {
            return Err(conflict(match copy.files_at(place).complete_until {
                Some(since) => phrase::files_missing_since(place, Phrase::Time(since)),
                None => phrase::files_missing(place),
            }));
        }
        if !accepted && !self.state.index.inventory.has_copied_secrets(name, place) {
            return Err(conflict(phrase::secrets_missing(place)));
        }

        Ok(Some(DataCopy { loss_accepted: Some(place.clone()), ..copy.clone() }))
    }

    /// The order holds for this move only (files.md 8).
    pub(crate) fn relocate_with_kept_files(
        &mut self,
        name: &WorkloadName,
        to: &ClusterName,
        emergency: Option<&str>,
    ) -> Decision {
        let copy = self.existing::<DataCopy>(name)?.value.clone();
        if copy.standby.as_ref() != Some(to) || copy.files_at(to).kept == 0 {
            return Err(conflict(phrase::no_such_files(to, name)));
        }

        self.relocate(name, to, emergency)?;
        self.put_data_copy(DataCopy { returns_kept_files: Some(to.clone()), ..copy });
        Ok(self.changed())
    }

    /// Passes the order on to the agent. For a cluster without a copy, the log only forgets the
    /// files, because the owner deletes the whole namespace there.
    pub(crate) fn discard_files(
        &mut self,
        name: &WorkloadName,
        cluster: &ClusterName,
        what: Discarded,
    ) -> Decision {
        let mut copy = self.existing::<DataCopy>(name)?.value.clone();
        let placement = &self.existing::<Placement>(name)?.value;
        let is_placed = placement.copies.iter().any(|one| one.cluster == *cluster);

        let files = copy.files_at(cluster);
        let (has_kept, is_held) =
            (files.kept > 0, files.trouble.is_some_and(FileTrouble::needs_owner));
        let exists = match what {
            _ if !is_placed => copy.clusters.contains_key(cluster),
            Discarded::KeptFiles => has_kept,
            Discarded::Copy => is_held,
            Discarded::Everything => has_kept && is_held,
        };
        if !exists {
            return Err(conflict(phrase::no_such_files(cluster, name)));
        }

        if is_placed {
            let order = Discard { index: self.index, what };
            copy.clusters.entry(cluster.clone()).or_default().discard = Some(order);
        } else {
            copy.clusters.remove(cluster);
        }
        self.put_data_copy(copy);
        Ok(self.changed())
    }
}
