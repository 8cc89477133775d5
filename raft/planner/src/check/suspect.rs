//! Checks that nothing starts on data from an excluded or suspended site without its owner (I7).

use verbund_model::ClusterName;
use verbund_model::resource::{Cause, PlacedCopy, Standing};

use super::{Case, Violation};

impl Case<'_> {
    pub(super) fn owner_decided(&self, started: &PlacedCopy) -> Result<(), Violation> {
        let (workload, cluster) = (&self.placement.workload, &started.cluster);
        let orders = [
            self.inventory.replication(workload).and_then(|rows| rows.loss_accepted.as_ref()),
            self.inventory.data_copy(workload).and_then(|files| files.loss_accepted.as_ref()),
        ];
        let is_ordered = self.placement.cause == Cause::Failover || orders.contains(&Some(cluster));

        match self.suspect_source() {
            Some(source) if source != cluster && !is_ordered => {
                Err(Violation::SuspectData(cluster.clone()))
            }
            _ => Ok(()),
        }
    }

    /// Returns true if a copy starts again at the suspended site that has its data.
    pub(super) fn stays_with_suspect_data(&self, cluster: &ClusterName) -> bool {
        self.suspect_source() == Some(cluster)
    }

    fn suspect_source(&self) -> Option<&ClusterName> {
        let inventory = self.inventory;
        let source = inventory.data_source(&self.placement.workload)?;
        let site = inventory.sites.get(&inventory.clusters.get(source)?.site)?;

        let standings = [Some(&site.standing), inventory.organisations.get(&site.organisation)];
        let is_suspect = [Standing::Excluded, Standing::Suspended]
            .iter()
            .any(|distrusted| standings.contains(&Some(distrusted)));
        (inventory.suspects_data && is_suspect).then_some(source)
    }
}
