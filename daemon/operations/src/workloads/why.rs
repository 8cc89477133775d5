use verbund_machine::planner::{ClusterReport, Reason};

/// Returns the reasons that keep a workload away from a cluster. The copy that it already has there
/// is not one of them, although the planner compares the next copy with it during a move.
pub fn failed(cluster: &ClusterReport) -> impl Iterator<Item = &Reason> {
    let is_itself = |reason: &&Reason| match reason {
        Reason::SameSite { other, .. } => *other == cluster.cluster,
        Reason::Distance { other, .. } => cluster.holds.is_some() && *other == cluster.site,
        _ => false,
    };
    cluster.tried.iter().flat_map(|tried| &tried.reasons).filter(move |reason| !is_itself(reason))
}
