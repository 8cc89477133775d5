//! Protects data from daemons of release 0.4 and earlier, which delete it together with its workload.

use std::collections::BTreeSet;

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_machine::STORED_DATA;
use verbund_model::resource::Workload;
use verbund_model::view::Kind;
use verbund_model::{SiteName, WorkloadName};
use verbund_texts::{listed, t};

use super::{CopyData, declares_volumes, everywhere, has_claim, of_members};
use crate::cache::lists::Lists as _;

/// Fails if such a daemon may have data of the workload, or if that cannot be checked.
pub async fn check_outlives_deletion(client: &Client, name: &WorkloadName) -> Result<(), Failure> {
    let formats = client.formats().await?;
    let nodes: Vec<_> = formats.nodes.into_iter().map(|node| (node.site, node.known)).collect();
    if formats.switched_on >= STORED_DATA || nodes.iter().all(|(_, known)| keeps_data(*known)) {
        return Ok(());
    }

    let Some(workload) = client.named::<Workload>(Kind::Workload, name.as_str()).await? else {
        return Ok(());
    };
    let copies = of_members(client, everywhere(client, name).await?).await?.copies;
    let sites = sites_at_risk(&nodes, &copies, declares_volumes(&workload));
    if sites.is_empty() {
        return Ok(());
    }

    let problem = t!("delete-older-site", workload = name.as_str(), sites = listed(sites));
    Err(Failure::usage(problem).remedy(t!("delete-older-site-remedy", workload = name.as_str())))
}

/// A node that does not answer may return with any release.
fn keeps_data(known_format: Option<u32>) -> bool {
    known_format.is_some_and(|known| known >= STORED_DATA)
}

/// `nodes` has the site of each node, and the latest log format that it knows.
fn sites_at_risk<'a>(
    nodes: &[(SiteName, Option<u32>)],
    copies: &'a [CopyData],
    declares_volumes: bool,
) -> BTreeSet<&'a SiteName> {
    // After a failover, the lost site has no copy, but may have the only data.
    let has_volumes = declares_volumes || copies.iter().any(has_claim);
    let may_have_data = |copy: &&CopyData| match &copy.found {
        Some(found) => has_volumes && found.iter().any(|data| !data.objects.is_empty()),
        None => has_volumes || copy.role.is_some(),
    };
    let may_delete =
        |site: &&SiteName| nodes.iter().any(|(own, known)| own == *site && !keeps_data(*known));

    copies.iter().filter(may_have_data).map(|copy| &copy.site).filter(may_delete).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const OLD: Option<u32> = Some(STORED_DATA - 1);
    const NEW: Option<u32> = Some(STORED_DATA);

    fn is_at_risk(known: Option<u32>, mut answer: Value, declares_volumes: bool) -> bool {
        (answer["cluster"], answer["site"]) = ("nord-1".into(), "nord".into());
        let nodes = [("nord".parse().unwrap(), known), ("sued".parse().unwrap(), OLD)];
        let copies = [serde_json::from_value(answer).unwrap()];

        !sites_at_risk(&nodes, &copies, declares_volumes).is_empty()
    }

    fn silent(role: Option<&str>) -> Value {
        json!({ "role": role, "failed": { "reason": "silent", "detail": "" } })
    }

    #[test]
    fn claim_is_safe_only_at_an_updated_site() {
        let claim = json!({ "kind": "PersistentVolumeClaim", "name": "data" });
        let answer = json!({ "found": [{ "epoch": 1, "objects": [claim] }] });

        assert!(is_at_risk(OLD, answer.clone(), false));
        assert!(is_at_risk(None, answer.clone(), false));
        assert!(!is_at_risk(NEW, answer, false));
    }

    #[test]
    fn custom_resource_counts_if_it_may_own_data() {
        let bucket = json!({ "kind": "Bucket", "name": "files" });
        let answer = json!({ "found": [{ "epoch": 1, "objects": [bucket] }] });

        assert!(is_at_risk(OLD, answer.clone(), true));
        assert!(!is_at_risk(OLD, answer, false));
    }

    #[test]
    fn lost_site_may_have_data() {
        assert!(is_at_risk(None, silent(Some("active")), false));
        assert!(is_at_risk(None, silent(None), true));
    }

    #[test]
    fn site_without_data_blocks_nothing() {
        assert!(!is_at_risk(OLD, json!({ "role": "active", "found": [] }), true));
        assert!(!is_at_risk(None, silent(None), false));
    }
}
