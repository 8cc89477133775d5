//! The annotation `verbund.de/role` decides at which copies an object exists.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_kit::{Federation, Operator, Settings, WAIT_TIMEOUT, Workload, until_blocking};
use verbund_model::resource::{FenceLevel, Mode};

/// Returns the Deployments of each copy, as `CLUSTER/NAME`, sorted.
fn deployments(federation: &Federation) -> Result<Vec<String>> {
    let pods = federation.cli.json(&["--context", "s1", "get", "pods", "akten"])?;
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();

    let mut found = Vec::new();
    for copy in list(&pods["copies"]) {
        let objects = list(&copy["found"]).into_iter().flat_map(|one| list(&one["objects"]));
        let running = objects.filter(|object| !list(&object["pods"]).is_empty());
        found.extend(running.map(|object| format!("{}/{}", copy["cluster"], object["name"])));
    }
    found.sort();
    Ok(found.iter().map(|name| name.replace('"', "")).collect())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn objects_follow_their_role_through_a_move() -> Result<()> {
    let mut federation = Federation::of(2, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let operator = Operator::new(&federation, "ops", 0).await?;
    let run = |line: &str| federation.cli.run(&Vec::from_iter(line.split(' ')));
    run("--context s1 create role admin softwarebetreiber --org o1")?;

    let mut workload = Workload::new("akten", Mode::Exclusive { fence: FenceLevel::Agent })?;
    let web = serde_json::to_string(&workload.spec.manifests[0])?;
    for role in ["active", "standby", "both"] {
        let mut object: Value = serde_json::from_str(&web.replace("web", role))?;
        object["metadata"]["annotations"] = json!({ "verbund.de/role": role });
        workload.spec.manifests.push(serde_json::from_value(object)?);
    }
    workload.spec.manifests.remove(0);
    operator.settle_at(&federation, 0, &[workload]).await?;

    let until = |wanted: [&str; 4]| {
        until_blocking("the objects of both copies", WAIT_TIMEOUT, || {
            let found = deployments(&federation)?;
            ensure!(found == wanted, "{found:?}");
            Ok(())
        })
    };
    until(["s1-1/active", "s1-1/both", "s2-1/both", "s2-1/standby"])?;
    run("--context s1 move akten --to s2-1 --yes")?;
    until(["s1-1/both", "s1-1/standby", "s2-1/active", "s2-1/both"])
}
