//! Works out what exclusions and suspensions mean for a copy (architecture/exclusion.md).

use std::collections::BTreeSet;

use verbund_agent_core::Distrust;
use verbund_machine::State;
use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, Mode, Workload};

use crate::enforced::Excluded;

/// Returns it for the copy at `here`. Parallel copies exchange no data through Verbund.
pub fn of(state: &State, excluded: &Excluded, workload: &Workload, here: &ClusterName) -> Distrust {
    let name = &workload.name;
    let placement =
        state.placement(name).filter(|_| matches!(workload.spec.mode, Mode::Exclusive { .. }));
    let Some(copies) = placement.map(|held| &held.value.copies) else { return Distrust::default() };

    let has_data = workload.spec.data.is_some();
    let is_excluded = |cluster: &ClusterName| excluded.has_cluster(state, cluster);
    let is_distrusted = |cluster: &&ClusterName| {
        is_excluded(cluster) || (has_data && state.inventory().is_suspect(cluster))
    };

    // Without `data`, the owner's own replicas follow the copy that runs, or ran last.
    let of_role =
        |role| copies.iter().filter(move |copy| copy.role == role).map(|copy| &copy.cluster);
    let ran = || of_role(CopyRole::Active).chain(of_role(CopyRole::Stopping)).next();
    let source = state.inventory().data_source(name).or_else(ran);

    let databases = state.replication(name).into_iter().flat_map(|held| held.value.copies.keys());
    let clusters: BTreeSet<_> = databases.filter(is_distrusted).cloned().collect();
    let standby = state.replication(name).and_then(|held| held.value.standby.as_ref());
    let standby = standby.or_else(|| state.data_copy(name)?.value.standby.as_ref());

    let is_known_there =
        |sites: &BTreeSet<_>| sites.iter().any(|site| excluded.has_site(state, site));
    let secrets = has_data.then(|| state.secrets_of(name)).into_iter().flatten();
    let exposed = secrets.map(|held| &held.value).filter(|one| is_known_there(&one.exposed));
    let exposed = Vec::from_iter(exposed);
    let changed = exposed.iter().filter(|one| !is_known_there(&state.present_readers(one)));

    Distrust {
        excluded: clusters.iter().filter(|cluster| is_excluded(cluster)).cloned().collect(),
        clusters,
        source: source.filter(is_distrusted).cloned(),
        has_excluded_standby: standby.is_some_and(is_excluded),
        exposed: exposed.iter().map(|one| one.name.clone()).collect(),
        changed: changed.map(|one| one.name.clone()).collect(),
        awaits_cut_off: state.awaits_cut_off(name, here),
        is_database_closed: state.closed_database(name) == Some(here),
    }
}
