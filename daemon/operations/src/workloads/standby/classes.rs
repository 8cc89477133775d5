//! Checks that the clusters of a workload have the classes that its manifests need.

use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, PlacedCopy};

use super::{Assessment, Details, State, Subject};
use crate::workloads::classes;

impl Assessment<'_> {
    /// Checks the classes in each cluster that has a copy.
    pub(super) fn classes(&mut self, copies: &[PlacedCopy], details: Option<&Details>) {
        let facts = self.facts;
        let read = facts.documents.get(&self.workload.name).map(AsRef::as_ref);
        let Some(workload) = details.map(|details| &details.workload).or(read) else { return };

        let is_used = |name: &ClusterName| {
            copies.iter().any(|copy| copy.cluster == *name && copy.role != CopyRole::Stopping)
        };
        for cluster in facts.clusters.iter().filter(|cluster| is_used(&cluster.name)) {
            for class in classes::missing(workload, cluster) {
                let name = cluster.name.clone();
                self.warn_if(true, Subject::Class, State::Gap, move || class.text(name.as_str()));
            }
        }
    }
}
