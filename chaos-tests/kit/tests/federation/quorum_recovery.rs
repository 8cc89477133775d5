//! Recovery of a lost quorum. Of eight sites, five vote. Three voters are lost permanently, one of
//! them excluded. The coordinators found the next federation generation from the longest log that
//! answers, never from a shorter one. Lost sites that come back, and meet the excluded one first,
//! do not vote. They halt when they learn of the new generation, and the report shows the writes
//! that only they had. Sites return under new ids without an invitation. Two recoveries of the same
//! generation halt each other. Agents keep running through a recovery.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::placements::Placed;
use verbund_kit::{Federation, Operator, Settings, metrics, until_async};
use verbund_model::resource::{FenceLevel, Mode};

use crate::site_loss::settle_at;

/// How long automatic changes may take.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Binds a role to the administrator of a site's organisation. This is a write that is
/// acknowledged.
fn write(federation: &Federation, site: usize, role: &str) {
    let (context, organisation) =
        (&federation.sites[site].name, &federation.sites[site].organisation);
    federation
        .cli
        .run(&["--context", context, "create", "role", "admin", role, "--org", organisation])
        .unwrap();
}

fn end_of<'a>(plan: &'a Value, site: &str) -> &'a Value {
    let answered = plan["answered"].as_array().unwrap();
    &answered.iter().find(|view| view["signed"]["end"]["site"] == site).unwrap()["signed"]["end"]
}

/// Returns the sites whose node votes.
fn voting_sites(federation: &Federation) -> Vec<usize> {
    let status = federation.status(0).unwrap();
    let voters = status["voters"].as_array().unwrap();
    let votes = |site: &usize| voters.contains(&json!(federation.node_of(*site, 0).unwrap()));
    (0..federation.sites.len()).filter(votes).collect()
}

/// Reads from its metrics whether a site leads. The command line does not ask an excluded site.
async fn leads(federation: &Federation, site: usize) -> Result<bool> {
    let page = metrics::read(federation.sites[site].metrics_port).await?;
    let value = metrics::value(&page, "verbund_raft_leader").context("the metric is missing")?;
    Ok(value > 0.0)
}

fn log_of(federation: &Federation, site: usize) -> String {
    std::fs::read_to_string(federation.sites[site].log()).unwrap_or_default()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn longest_log_founds_the_next_generation() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(8, settings).await.unwrap();
    federation.note_every_site().unwrap();
    // The coordinators' context uses s1.
    let voting: Vec<usize> =
        voting_sites(&federation).into_iter().filter(|site| *site > 0).collect();
    let (lost, shorter) = (voting[..3].to_vec(), voting[3]);
    let out = lost[2];
    let stay: Vec<usize> = (0..8).filter(|site| !lost.contains(site)).collect();
    let name = |federation: &Federation, site: usize| federation.sites[site].name.clone();

    // One of the remaining sites lacks a write. Another write is acknowledged only by the three
    // sites that will be lost.
    federation.sites[shorter].kill().unwrap();
    write(&federation, lost[0], "auditor");
    for site in stay.iter().filter(|site| **site != shorter) {
        federation.sites[*site].kill().unwrap();
    }
    write(&federation, lost[1], "auditor");
    for site in &lost {
        federation.sites[*site].kill().unwrap();
    }
    let cli = federation.cli.clone();
    for site in &stay {
        federation.sites[*site].launch(&cli).unwrap();
    }
    let found = || async { federation.recover_plan(5) };
    let (plan, _) = until_async("the ends of five logs", TIMEOUT, found).await.unwrap();
    assert_eq!(plan["quorumStands"], false, "{plan}");
    let missing: Vec<&str> =
        plan["missing"].as_array().unwrap().iter().filter_map(|one| one["site"].as_str()).collect();
    assert!(lost.iter().all(|site| missing.contains(&name(&federation, *site).as_str())), "{plan}");
    let longest = plan["answered"][0]["signed"]["end"].clone();
    assert!(
        end_of(&plan, &name(&federation, shorter))["index"].as_u64() < longest["index"].as_u64(),
        "VOID: {plan}"
    );

    // The exclusion takes effect without a quorum, but is not recorded yet.
    let (said, file) = federation.draw_up(out, &["--accept", "quorum-loss"]).unwrap();
    assert_eq!(said.code, 8, "{said:?}");
    federation.sign_directive(2, &file).unwrap();
    assert_eq!(federation.hand_in(0, &file, "5s").unwrap().code, 4);

    // The directive must list all absent sites. A survivor with a shorter log is refused.
    let (said, _) = federation.draw_recovery(&[], &[]).unwrap();
    assert!(said.code == 3 && said.err.contains(&name(&federation, lost[0])), "{said:?}");
    let absent: Vec<String> = missing
        .iter()
        .map(|site| {
            format!(
                "{site}={}",
                if *site == name(&federation, out) { "fork-risk-accepted" } else { "destroyed" }
            )
        })
        .collect();
    let short = name(&federation, shorter);
    let (said, _) = federation.draw_recovery(&absent, &["--survivor", &short]).unwrap();
    assert!(said.code == 1 && said.err.contains("recover from node"), "{said:?}");
    let (said, file) = federation.draw_recovery(&absent, &[]).unwrap();
    assert_eq!(said.code, 8, "the directive must wait for a second signature: {said:?}");
    let survivor = longest["site"].as_str().unwrap().to_owned();
    let survivor = (0..8).find(|site| name(&federation, *site) == survivor).unwrap();
    // One of two signatures has no effect.
    assert_eq!(federation.hand_in(survivor, &file, "1s").unwrap().code, 1);
    federation.sign_directive(2, &file).unwrap();
    let said = federation.hand_in(survivor, &file, "60s").unwrap();
    assert!([0, 4].contains(&said.code), "{said:?}");
    let founded = || async {
        let status = federation.status(survivor)?;
        ensure!(status["federation"]["generation"] == 1 && !status["leader"].is_null(), "{status}");
        ensure!(leads(&federation, survivor).await?, "the metrics do not show the new leader");
        Ok(())
    };
    until_async("the next generation", TIMEOUT, founded).await.unwrap();
    // Now the log contains the exclusion.
    let recorded = || async {
        let recorded = federation.recorded_directives(survivor)?;
        ensure!(recorded == [true, true], "{recorded:?}");
        Ok(())
    };
    until_async("both directives in the log", TIMEOUT, recorded).await.unwrap();
    let others: Vec<usize> = stay.iter().copied().filter(|site| *site != survivor).collect();
    for site in &others {
        let log = federation.ended_by_itself(*site, TIMEOUT).unwrap();
        assert!(log.contains("federation generation 0 has ended"), "{log}");
    }

    // Two lost sites and the excluded one, which has not learned of its exclusion, are three of
    // five voters. No other site runs.
    federation.sites[survivor].terminate().unwrap();
    for site in &lost {
        federation.sites[*site].launch(&cli).unwrap();
    }
    let wait = || async {
        for site in &lost {
            ensure!(
                log_of(&federation, *site).contains("this node does not vote until it has one"),
                "{site} votes"
            );
        }
        Ok(())
    };
    until_async("the lost sites waiting without a vote", TIMEOUT, wait).await.unwrap();
    for site in &lost {
        assert!(!leads(&federation, *site).await.unwrap(), "a lost site leads");
    }
    // They learn of the new generation and halt, also after a restart.
    federation.start(survivor).await.unwrap();
    for site in &lost[..2] {
        let log = federation.ended_by_itself(*site, TIMEOUT).unwrap();
        assert!(log.contains("federation generation 0 has ended"), "{log}");
        federation.sites[*site].launch(&cli).unwrap();
        federation.ended_by_itself(*site, TIMEOUT).unwrap();
    }
    federation.sites[out].kill().unwrap();

    // The report shows the write that was acknowledged only by the lost sites.
    for site in &lost[..2] {
        let report = federation.recover_report(survivor, *site).unwrap();
        let commands: Vec<&str> = report["lost"]
            .as_array()
            .unwrap()
            .iter()
            .filter_map(|one| one["command"].as_str())
            .collect();
        assert_eq!(
            commands.iter().filter(|command| **command == "bindRole").count(),
            1,
            "{report}"
        );
    }

    // Sites return under new ids, without an invitation.
    let back = [others[0], lost[0]];
    for site in back {
        federation.return_as_new(site, survivor).await.unwrap();
    }
    let returned = || async { expect_members(&federation, survivor, 3) };
    until_async("three members of the new generation", TIMEOUT, returned).await.unwrap();
    let context = name(&federation, survivor);
    let organisation = federation.sites[survivor].organisation.clone();
    let bind =
        ["--context", &context, "create", "role", "admin", "auditor", "--org", &organisation];
    federation.cli.run(&bind).unwrap();
}

/// Fails unless `count` nodes of the new generation exist and vote.
fn expect_members(federation: &Federation, at: usize, count: usize) -> Result<()> {
    let status = federation.status(at)?;
    let sites = status["sites"].as_array().cloned().unwrap_or_default();
    let nodes: Vec<Value> = sites
        .iter()
        .flat_map(|site| site["nodes"].as_array().cloned().unwrap_or_default())
        .collect();
    ensure!(nodes.len() == count, "{} nodes: {status}", nodes.len());
    let voters = status["voters"].as_array().map_or(0, Vec::len);
    ensure!(voters == count, "{voters} voters: {status}");
    Ok(())
}

/// Founds the next generation from the only running site, and waits until it leads.
async fn found_alone(federation: &Federation, site: usize) {
    let context = federation.coordinator_at(site).unwrap();
    let found = || async { federation.recover_plan_by(&context, 1) };
    let (plan, _) = until_async("the end of one log", TIMEOUT, found).await.unwrap();
    let missing = plan["missing"].as_array().unwrap();
    let absent: Vec<String> = missing
        .iter()
        .map(|one| format!("{}=fork-risk-accepted", one["site"].as_str().unwrap()))
        .collect();

    let (said, file) = federation.draw_recovery_by(&context, &absent, &[]).unwrap();
    assert_eq!(said.code, 8, "{said:?}");
    assert!(said.err.contains("exclusive workloads can run twice"), "{said:?}");
    let votes = missing.iter().filter(|one| one["votes"] == true).count();
    assert_eq!(said.err.contains("are a majority"), votes == 2, "{said:?}");

    federation.sign_directive(2, &file).unwrap();
    let said = federation.hand_in(site, &file, "60s").unwrap();
    assert!([0, 4].contains(&said.code), "{said:?}");

    let founded = || async {
        let status = federation.status(site)?;
        ensure!(status["federation"]["generation"] == 1 && !status["leader"].is_null(), "{status}");
        let recorded = federation.recorded_directives(site)?;
        ensure!(recorded.first() == Some(&true), "not recorded: {recorded:?}");
        Ok(())
    };
    until_async("the next generation", TIMEOUT, founded).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn competing_recoveries_halt_each_other() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(3, settings).await.unwrap();
    let cli = federation.cli.clone();
    for site in &mut federation.sites[..3] {
        site.kill().unwrap();
    }

    // The coordinators first consider one site the only one left, and then another.
    for site in [0, 2] {
        federation.sites[site].launch(&cli).unwrap();
        found_alone(&federation, site).await;
        // Control: it accepts writes as long as it is alone.
        write(&federation, site, "auditor");
        federation.sites[site].terminate().unwrap();
    }

    for site in [0, 2] {
        federation.sites[site].launch(&cli).unwrap();
    }
    for site in [0, 2] {
        let log = federation.ended_by_itself(site, TIMEOUT).unwrap();
        assert!(log.contains("was founded twice"), "{log}");
        // Also after a restart.
        federation.sites[site].launch(&cli).unwrap();
        let log = federation.ended_by_itself(site, TIMEOUT).unwrap();
        assert!(log.contains("was founded twice"), "{log}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn one_of_two_sites_recovers_alone() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(2, settings).await.unwrap();
    let cli = federation.cli.clone();
    let [left] = voting_sites(&federation)[..] else { panic!("VOID: both sites vote") };

    for site in &mut federation.sites[..2] {
        site.kill().unwrap();
    }

    // It is the only voter, but might have missed an exclusion, or the end of its generation.
    federation.sites[left].launch(&cli).unwrap();
    let waits = || async {
        ensure!(
            log_of(&federation, left).contains("this node does not vote until it has one"),
            "the site is not waiting yet"
        );
        Ok(())
    };
    until_async("a site that waits for the other", TIMEOUT, waits).await.unwrap();
    let status = federation.status(left).unwrap();
    assert!(status["leader"].is_null(), "the site leads alone: {status}");

    found_alone(&federation, left).await;
    write(&federation, left, "auditor");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn voter_that_missed_a_departure_returns_after_a_recovery() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(4, settings).await.unwrap();
    federation.note_every_site().unwrap();
    let cli = federation.cli.clone();
    let voting = voting_sites(&federation);
    let [0, behind, lost] = voting[..] else { panic!("VOID: the voters are {voting:?}") };
    let leaves = (1..4).find(|site| !voting.contains(site)).unwrap();

    federation.sites[behind].kill().unwrap();
    let (site, export) = (federation.sites[leaves].name.clone(), cli.path("export.json"));
    let export = export.display().to_string();
    cli.say(&["--context", &site, "leave", "site", &site, "--out", &export, "--yes"]).unwrap();
    let left = || async { expect_members(&federation, 0, 3) };
    until_async("three members", TIMEOUT, left).await.unwrap();
    for site in [leaves, lost] {
        federation.sites[site].kill().unwrap();
    }

    // Two of three voters answer. But the one that returns waits for three of four sites, because
    // it cannot trust a single site's word that another has left.
    federation.sites[behind].launch(&cli).unwrap();
    let waits = || async {
        let status = federation.status(behind)?;
        ensure!(status.to_string().contains("directives-not-heard"), "{status}");
        Ok(())
    };
    until_async("a voter that waits for a site that has left", TIMEOUT, waits).await.unwrap();
    assert_eq!(federation.recover_plan(2).unwrap()["quorumStands"], true);

    federation.sites[behind].terminate().unwrap();
    found_alone(&federation, 0).await;
    federation.return_as_new(behind, 0).await.unwrap();
    write(&federation, behind, "auditor");
}

/// Fails unless the agent of a site has acquired the lease after it has registered in this
/// federation generation.
fn expect_lease(federation: &Federation, site: usize, generation: u32) -> Result<()> {
    let log = std::fs::read_to_string(federation.sites[site].clusters[0].log())?;
    let since =
        log.rsplit_once("registered this start of the agent").map_or("", |(_, since)| since);
    let registered =
        since.lines().next().unwrap_or_default().contains(&format!("generation={generation}"));
    ensure!(registered && since.contains("lease acquired"), "{log}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn agent_whose_start_was_lost_gets_a_lease_again() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(3, settings).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    let operator = Operator::new(&federation, "ops", 0).await.unwrap();
    settle_at(
        &federation,
        &operator,
        1,
        &[("w".to_owned(), Mode::Exclusive { fence: FenceLevel::Guard })],
    )
    .await;

    // The agent of the second site restarts while the later survivor is away.
    let cli = federation.cli.clone();
    federation.sites[0].kill().unwrap();
    federation.sites[1].clusters[0].kill().unwrap();
    std::fs::remove_file(federation.sites[1].clusters[0].log()).unwrap();
    federation.sites[1].clusters[0].launch(&cli).unwrap();
    until_async("the restarted agent's lease", TIMEOUT, || async {
        expect_lease(&federation, 1, 0)
    })
    .await
    .unwrap();

    federation.sites[1].kill().unwrap();
    federation.lose(2).unwrap();
    federation.sites[0].launch(&cli).unwrap();
    found_alone(&federation, 0).await;
    federation.return_as_new(1, 0).await.unwrap();

    let healed = || async {
        for site in [0, 1] {
            expect_lease(&federation, site, 1)?;
        }
        let placed = Placed::read(&cli.json(&[
            "--context",
            &federation.sites[0].name,
            "get",
            "placements",
            "w",
        ])?)?;
        ensure!(placed.serving().is_some() && placed.epoch > 1_000_000, "{placed:?}");
        Ok(())
    };
    until_async("leases and a running copy", TIMEOUT, healed).await.unwrap();
    for site in [0, 1] {
        assert_eq!(federation.status(site).unwrap()["alarms"], json!([]));
    }
}
