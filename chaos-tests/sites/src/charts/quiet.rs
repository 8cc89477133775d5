//! Checks that the agents do not change the clusters while there is nothing to do.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::Value;

use crate::Federation;

/// User name of an agent, also when it acts as a workload's account.
const AGENT: &str = "system:serviceaccount:verbund-system:agent";

/// Counts the agents' writes in all clusters for `length`. Fails if there are any, and lists them.
pub async fn is_quiet(federation: &Federation, length: Duration) -> Result<()> {
    let before = written(federation)?;
    tokio::time::sleep(length).await;
    let mut since = written(federation)?;
    for (what, times) in before {
        since.entry(what).and_modify(|now| *now -= times);
    }
    since.retain(|_, times| *times > 0);
    let all: usize = since.values().sum();
    println!("{all} writes of the agents in {} s", length.as_secs());
    ensure!(
        all == 0,
        "{all} writes of the agents in {} quiet seconds: {since:#?}",
        length.as_secs()
    );
    Ok(())
}

/// Returns how often the agents have written each object since the clusters were started.
fn written(federation: &Federation) -> Result<BTreeMap<String, usize>> {
    let mut found = BTreeMap::new();
    for member in (0..federation.kit.sites.len()).filter(|member| federation.has_cluster(*member)) {
        let site = federation.cluster(member)?;
        for change in site.changes()?.iter().filter(|change| change["user"]["username"] == AGENT) {
            let object = &change["objectRef"];
            let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            let [verb, namespace, resource, name] =
                [&change["verb"], &object["namespace"], &object["resource"], &object["name"]]
                    .map(text);
            let what = format!(
                "{} {verb} {namespace}/{resource}/{name}: {}",
                site.name(),
                change["responseStatus"]["code"]
            );
            *found.entry(what).or_default() += 1;
        }
    }
    Ok(found)
}
