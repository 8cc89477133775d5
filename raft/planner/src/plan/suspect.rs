//! Plans a workload whose data comes from an excluded or suspended site: it starts nowhere else
//! without its owner (I7).

use verbund_model::ClusterName;
use verbund_model::resource::Cause;

use super::draft::Draft;
use crate::report::Refused;

impl<'a> Draft<'_, 'a> {
    /// Returns the source of the data if it is suspect, and the owner has not ordered a failover.
    /// Fails for any other request of a person, because nothing is copied from that source.
    pub(super) fn undecided_source(&self) -> Result<Option<&'a ClusterName>, Refused> {
        let Some(source) = self.suspect_source() else { return Ok(None) };
        if self.request.cause == Cause::Failover {
            return Ok(None);
        }
        if self.is_asked() || self.request.target.is_some() {
            return Err(Refused::SuspectData { cluster: source.clone() });
        }

        let is_ordered = self.placement.target.as_ref().is_some_and(|target| {
            let of_rows = self.replication.and_then(|rows| rows.loss_accepted.as_ref());
            let of_files = self.data_copy.and_then(|files| files.loss_accepted.as_ref());
            [of_rows, of_files].contains(&Some(target)) && self.unfit(target, &[]).is_none()
        });
        Ok((!is_ordered).then_some(source))
    }

    pub(super) fn suspect_source(&self) -> Option<&'a ClusterName> {
        self.data_source().filter(|source| self.workspace.inventory.is_suspect(source))
    }

    /// Returns true if the database is closed to other sites. A move could then wait forever for its
    /// last rows, because a demoted database cannot change the passwords that keep it closed.
    pub(super) fn is_database_closed(&self) -> bool {
        self.replication.is_some() && self.workspace.inventory.is_database_closed(&self.demand.name)
    }
}
