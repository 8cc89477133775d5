//! An organisation leaves with one command. Its site's workloads move away first, exclusive ones
//! with a receipt, so that there is never a second copy. Another site gets its vote, and the
//! federation's data about it is exported. Then its keys, names and connections become invalid,
//! while the others continue.

use std::time::Duration;

use anyhow::ensure;
use serde_json::Value;
use verbund_kit::placements::All;
use verbund_kit::{Federation, Operator, Placements, Settings, Workload, until_async};
use verbund_model::WorkloadName;
use verbund_model::resource::{FenceLevel, Mode};

/// How long anything may take on a busy machine.
const BOUND: Duration = Duration::from_secs(120);
/// The site whose organisation leaves.
const OUT: usize = 3;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn leaving_organisation_moves_its_workloads_first() {
    let mut federation = Federation::of(4, Settings::default()).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    let operator = Operator::new(&federation, "ops", 0).await.unwrap();
    let (site, organisation) =
        (federation.sites[OUT].name.clone(), federation.sites[OUT].organisation.clone());
    let (old, node) =
        (federation.sites[OUT].clusters[0].name.clone(), federation.node_of(OUT, 0).unwrap());
    let theirs = federation.administrator_of(OUT).await.unwrap();
    federation.reads(0, &theirs).await.unwrap();

    let kinds = [
        ("parallel", Mode::Parallel { copies: 1 }),
        ("guarded", Mode::Exclusive { fence: FenceLevel::Guard }),
    ];
    let all: Vec<Workload> =
        kinds.iter().map(|(name, mode)| Workload::new(name, mode.clone()).unwrap()).collect();
    let there: Vec<Workload> =
        all.iter().map(|one| one.clone().only_at(&[&site]).unwrap()).collect();
    operator.apply(&federation, 0, &there).await.unwrap();
    let mut placements = Placements::follow(&federation, 0, &operator.author).await.unwrap();
    let serving = |now: &All, wanted: &dyn Fn(&str) -> bool| {
        kinds.iter().try_for_each(|(name, _)| {
            let placed = now.get(&WorkloadName::new(*name)?);
            let at = placed.and_then(|placed| placed.serving());
            ensure!(at.is_some_and(wanted), "{name} is ready at {at:?}");
            Ok(())
        })
    };
    placements
        .until("both running at the site that leaves", BOUND, |now| serving(now, &|at| at == old))
        .await
        .unwrap();
    operator.apply(&federation, 0, &all).await.unwrap();

    // Other organisations cannot start it.
    let export = federation.cli.path("export.json").display().to_string();
    let leave = |context: &str, more: &[&str]| {
        federation
            .cli
            .say(&[&["--context", context, "leave", "org", &organisation, "--yes"], more].concat())
            .unwrap()
    };
    assert_eq!(leave("s1", &["--out", &export]).code, 1);
    // A started departure can be cancelled, and started again with the same command.
    let said = leave(&site, &["--out", &export, "--no-wait"]);
    assert_eq!(said.code, 8, "{said:?}");
    assert_eq!(leave(&site, &["--stay"]).code, 0);
    let said = leave(&site, &["--out", &export]);
    // Exit code 7 means that the last answer arrived too late, after the site had been released.
    assert!([0, 7].contains(&said.code), "{said:?}");

    let gone = || async {
        let sites = federation.cli.json(&["--context", "s1", "get", "sites", &site])?;
        ensure!(sites["status"]["standing"] == "left", "{sites}");
        let status = federation.status(0)?;
        let voters = status["voters"].as_array().cloned().unwrap_or_default();
        ensure!(
            !voters.contains(&serde_json::json!(node)) && !federation.is_connected(0, OUT)?,
            "{status}"
        );
        Ok(())
    };
    until_async("the site having left", BOUND, gone).await.unwrap();
    placements
        .until("both running elsewhere", BOUND, |now| serving(now, &|at| at != old))
        .await
        .unwrap();
    federation.reads(0, &theirs).await.unwrap_err();
    let held: Value = serde_json::from_slice(&std::fs::read(&export).unwrap()).unwrap();
    let kinds: Vec<&str> = held["resources"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(|one| one["kind"].as_str())
        .collect();
    assert!(
        ["Organisation", "Site", "Node", "Cluster", "User"].iter().all(|kind| kinds.contains(kind)),
        "{kinds:?}"
    );
    // The others continue.
    federation
        .cli
        .run(&[
            "--context",
            "s2",
            "create",
            "role",
            "admin",
            "auditor",
            "--org",
            &federation.sites[1].organisation,
        ])
        .unwrap();
}
