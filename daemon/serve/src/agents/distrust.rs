//! Works out what exclusions and suspensions mean for a copy (architecture/exclusion.md).

use std::collections::BTreeSet;

use verbund_agent_core::Distrust;
use verbund_machine::State;
use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, Data, Mode, SealedSecret, Workload};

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

    let secrets = has_data.then(|| state.secrets_of(name)).into_iter().flatten();
    let knowledge = |secret| Some((secret, knowledge(state, excluded, secret)?));
    let exposed = Vec::from_iter(secrets.map(|held| &held.value).filter_map(knowledge));
    let changed = exposed.iter().filter(|(_, known)| *known == Known::EarlierValues);

    Distrust {
        excluded: clusters.iter().filter(|cluster| is_excluded(cluster)).cloned().collect(),
        clusters,
        source: source.filter(is_distrusted).cloned(),
        has_excluded_standby: standby.is_some_and(is_excluded),
        exposed: exposed.iter().map(|(one, _)| one.name.clone()).collect(),
        changed: changed.map(|(one, _)| one.name.clone()).collect(),
        awaits_cut_off: state.awaits_cut_off(name, here),
        closed_since: state.database_closed_since(name).filter(|_| source == Some(here)),
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Known {
    PresentValues,
    EarlierValues,
}

/// Returns what excluded members know of a secret, if anything.
fn knowledge(state: &State, excluded: &Excluded, secret: &SealedSecret) -> Option<Known> {
    let is_excluded_site = |site| excluded.has_site(state, site);
    // The agent generates the key for files. The owner's pods can read the files anyway.
    let is_excluded_owner = |owner| {
        excluded.has_organisation(state, owner)
            && Data::sealed_name(Data::FILES_KEY).as_ref() != Some(&secret.name)
    };
    if !(secret.exposed.iter().any(is_excluded_site) || secret.owners().any(is_excluded_owner)) {
        return None;
    }

    let knows_present_values = is_excluded_owner(&secret.organisation)
        || state.present_readers(secret).iter().any(|site| excluded.has_site(state, site));
    Some(if knows_present_values { Known::PresentValues } else { Known::EarlierValues })
}
