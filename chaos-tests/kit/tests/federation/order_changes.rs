//! The change of an order never starts its service elsewhere without its data.

use std::time::Duration;

use anyhow::{Result, ensure};
use verbund_kit::market::{CUSTOMER, DELIVERY, Market, ORDER, PROVIDER, TEMPLATE};
use verbund_kit::{Federation, Settings};
use verbund_testbed::until_blocking;

const CLAIM: &str = "    - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: rows}, \
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}\n";

/// Returns the clusters that have the claim of an order.
fn clusters_with_claim(market: &Market<'_>, order: &str) -> Result<Vec<String>> {
    let shown = market.run(PROVIDER, &format!("describe workload {order}"))?;
    let rows = shown.lines().filter(|row| row.contains("  PersistentVolumeClaim rows  "));
    Ok(rows.filter_map(|row| row.split(' ').next()).map(str::to_owned).collect())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn change_that_would_leave_a_volume_behind_is_declined() -> Result<()> {
    let mut federation = Federation::of(2, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;

    // The small plan starts at s1, and only s2 runs the large one.
    let template = TEMPLATE.replace("    stage:", "    sites: [s1, s2]\n    stage:") + CLAIM;
    let setting = "set:\n  - {at: /spec/requirements/sites, plans: {s: [s1, s2], m: [s2]}}\n";
    let _serve = market.serve(&template, &DELIVERY.replace("set:\n", setting))?;
    let other = &federation.sites[1].clusters[0].name;
    market.run("s2", &format!("cluster cordon {other}"))?;
    market.order(ORDER)?;
    market.until_state("melde-db", "active")?;

    // The control is a service whose data is disposable.
    let disposable = "{name: rows, annotations: {verbund.de/data: disposable}}";
    let file = market.file("cache.yaml", &template.replace("{name: rows}", disposable))?;
    market.run(PROVIDER, &format!("apply --org {} -f {file}", market.organisation()))?;
    market.order(&ORDER.replace("melde-db", "cache"))?;
    market.until_state("cache", "active")?;

    market.run("s2", &format!("cluster uncordon {other} --yes"))?;
    for order in ["melde-db", "cache"] {
        market.order(&ORDER.replace("melde-db", order).replace("plan: s", "plan: m"))?;
        market.run(PROVIDER, &format!("approve {order} --yes"))?;
    }

    until_blocking("the move of one service, and the refusal", Duration::from_secs(30), || {
        let shown = market.run(CUSTOMER, "describe order melde-db")?;
        let clusters = clusters_with_claim(&market, "cache")?;
        let log = verbund_testbed::tail(&federation.cli.path("serve.log"));
        ensure!(
            clusters == ["s1-1", "s2-1"] && shown.contains("without its data"),
            "{clusters:?}\n{log}"
        );
        Ok(())
    })?;
    ensure!(clusters_with_claim(&market, "melde-db")? == ["s1-1"]);
    Ok(())
}
