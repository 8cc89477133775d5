//! Warnings about workloads that reach their neighbours, and may stay as they are.

use verbund_api::status::{HOSTS_SHARED, NAMESPACE_KEYS_KEPT, Notice};
use verbund_machine::{Reader, State};
use verbund_model::WorkloadName;
use verbund_texts::{listed, t};

use super::notice::notice;

/// Returns warnings whose subject is a workload that the reader runs. None of them names another
/// workload.
pub fn warnings(state: &State, reader: &Reader) -> Vec<Notice> {
    let since = |name: &WorkloadName| state.workload(name).map_or(0, |held| held.changed);
    let subject = |name: &WorkloadName| Some(format!("workload {name}"));
    let runs = |name: &WorkloadName| state.last_owner(name).is_some_and(|it| reader.runs(it, name));

    let shared =
        state.shared_hosts().into_iter().filter(|(name, _)| runs(name)).map(|(name, hosts)| {
            let say = || t!("neighbours-hosts-shared", hosts = listed(&hosts));
            notice(HOSTS_SHARED, since(name), subject(name), say)
        });
    let kept =
        state.kept_namespace_keys().into_iter().filter(|(workload, ..)| runs(&workload.name));
    let kept = kept.map(|(workload, cluster, keys)| {
        let (name, site) = (cluster.name.as_str(), cluster.site.as_str());
        let say = || t!("neighbours-keys-kept", keys = listed(&keys), cluster = name, site = site);
        notice(NAMESPACE_KEYS_KEPT, since(&workload.name), subject(&workload.name), say)
    });
    shared.chain(kept).collect()
}
