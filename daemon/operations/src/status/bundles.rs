//! Bundles that only the sites can open at which they already run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::json;
use verbund_client::failure::Failure;
use verbund_model::resource::{Cluster, CopyRole, Placement, Site};
use verbund_model::view::{Kind, Resource};
use verbund_texts::{listed, t};

use super::StatusIssue;
use super::causes::merged;
use crate::cache::lists::Lists;
use crate::workloads::bundle::name_in;

/// Returns a warning for each running workload that no other site can take over for lack of its
/// bundle, although its owner allows one. `workloads` need the field `sealedManifests`.
pub(super) async fn issues(
    lists: &impl Lists,
    workloads: &[Arc<Resource>],
    placements: &[Arc<Placement>],
    clusters: &[Arc<Cluster>],
) -> Result<Vec<StatusIssue>, Failure> {
    let site_of: BTreeMap<_, _> = clusters.iter().map(|one| (&one.name, &one.site)).collect();
    let placements: BTreeMap<_, _> =
        placements.iter().map(|one| (one.workload.as_str(), one)).collect();

    // A standby's site can open the bundle. Keys are large, so they are read only if necessary.
    let lacks_standby = |workload: &&Arc<Resource>| {
        let placement = placements.get(workload.metadata.name.as_str());
        placement.is_some_and(|one| one.copies.iter().all(|copy| copy.role != CopyRole::Standby))
    };
    let key_of = |one: &Arc<Resource>| Some(format!("{}.{}", one.metadata.name, name_in(one)?));
    let in_use: BTreeSet<String> =
        workloads.iter().filter(lacks_standby).filter_map(key_of).collect();
    if in_use.is_empty() {
        return Ok(Vec::new());
    }

    let mut sites = lists.all_typed::<Site>(Kind::Site).await?;
    sites.retain(|site| site.standing.is_member() && site_of.values().any(|at| **at == site.name));

    let keys = lists.parts(Kind::Secret, &["workload", "recipients"]).await?;
    let mut without_spare = Vec::new();
    for key in keys.iter().filter(|key| in_use.contains(&key.metadata.name)) {
        let workload = key.spec["workload"].as_str().unwrap_or_default();
        let copies = placements.get(workload).into_iter().flat_map(|one| &one.copies);
        let active = copies.filter(|copy| copy.role == CopyRole::Active);
        let running: BTreeSet<_> =
            active.filter_map(|copy| site_of.get(&copy.cluster).copied()).collect();

        let mut others = sites.iter().filter(|site| !running.contains(&site.name)).peekable();
        let opens = |site: &Arc<Site>| {
            key.spec["recipients"][site.name.as_str()]["key"] == json!(site.sealing_key)
        };
        if !running.is_empty() && others.peek().is_some() && !others.any(opens) {
            without_spare.push((workload, running));
        }
    }
    if without_spare.is_empty() {
        return Ok(Vec::new());
    }

    let all = lists.parts(Kind::Workload, &["requirements"]).await?;
    let named: BTreeMap<_, _> = all
        .iter()
        .map(|one| (one.metadata.name.as_str(), &one.spec["requirements"]["sites"]))
        .collect();
    without_spare.retain(|(workload, running)| named.get(workload) != Some(&&json!(running)));

    Ok(merged(without_spare.into_iter().map(|(workload, running)| {
        let text = t!("bundle-no-spare", workload = workload, sites = listed(running));
        ((), StatusIssue::warning(text).about(Kind::Workload, &workload))
    })))
}
