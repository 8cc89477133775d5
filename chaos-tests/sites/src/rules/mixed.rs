//! Rules in a federation whose daemons and agents are partly of an earlier release. Its clusters are
//! simulated.

use std::path::Path;

use anyhow::{Result, ensure};
use verbund_kit::{Federation, Settings, cli};
use verbund_rules::{Problem, RuleOutcome};

use super::{apply_defaults, apply_policy, check, report, result};
use crate::operator::step;
use crate::{Mode, Sample};

const RULE: &str = "pod-privileged";

pub async fn mixed_releases(old_binary: &Path) -> Result<()> {
    let settings = Settings { binary: Some(old_binary.to_owned()), ..Settings::default() };
    let mut kit = Federation::of(3, settings).await?;
    kit.simulate_clusters().await?;
    kit.cli.run(&[
        "--context",
        "s1",
        "create",
        "role",
        "admin",
        "softwarebetreiber",
        "--org",
        "o1",
    ])?;
    let (old, new) = (kit.cli.clone(), kit.cli.clone().with_binary(cli::binary()?));

    kit.cli = new.clone();
    update_daemon(&mut kit, 0).await?;
    apply_defaults(&kit, &[RULE])?;
    apply_policy(
        &kit,
        "{apiVersion: verbund.de/v1, kind: Policy, metadata: {name: minimum}, spec: {document: {evidence: [dvs-cluster]}}}",
    )?;

    step("an older agent is named in the report", async || {
        let found = result(&report(&kit, 0, &[])?, RULE)?.tally.problem.clone();
        ensure!(found == Some(Problem::OlderAgent), "{found:?}");
        Ok(())
    })
    .await?;
    let said = kit.cli.say(&["--context", "s1", "check", "--cluster", "s2-1"])?;
    ensure!(said.err.contains("too old to measure"), "{said:?}");
    let said = kit.cli.say(&["--context", "s1", "federation", "upgrade", "--dry-run"])?;
    println!("{}{}", said.out, said.err);
    ensure!(said.code != 0 && ["s2", "s3"].iter().all(|site| said.out.contains(site)), "{said:?}");

    // Before format 7, `minimum` has no effect at nodes of either release.
    let sink = ([192, 0, 2, 1], 1).into();
    let sample = Sample {
        name: "mixed".to_owned(),
        organisation: "o1".to_owned(),
        mode: Mode::Parallel,
        stop_budget: 1_000,
        sink,
    };
    kit.apply(0, "mixed", &sample.document())?;
    step("a workload runs, and the older command line explains it", async || {
        ensure!(
            old.run(&["--context", "s2", "get", "placements", "mixed", "-o", "json"])?
                .contains("\"ready\""),
            "not ready"
        );
        old.run(&["--context", "s1", "why", "mixed"])
    })
    .await?;
    kit.settle().await?;

    kit.sites[0].clusters[0].terminate()?;
    kit.sites[0].clusters[0].launch(&new)?;
    step("the updated agent measures", async || {
        ensure!(result(&report(&kit, 0, &[])?, RULE)?.outcome == RuleOutcome::Kept, "not kept");
        Ok(())
    })
    .await?;
    ensure!(check(&kit, 0, &[])?.contains("no evidence"), "there is evidence before format 7");

    for site in 1..3 {
        update_daemon(&mut kit, site).await?;
    }
    step("format 7 is switched on", async || kit.switch_all_on()).await?;
    step("only the cluster with the updated agent has evidence", async || {
        let said = [check(&kit, 0, &[])?, check(&kit, 1, &[])?];
        ensure!(said[0].contains("is valid until") && said[1].contains("no evidence"), "{said:?}");
        Ok(())
    })
    .await
}

async fn update_daemon(kit: &mut Federation, site: usize) -> Result<()> {
    let cli = kit.cli.clone();
    kit.sites[site].terminate()?;
    kit.sites[site].launch(&cli)?;
    kit.sites[site].ready().await.map(drop)
}
