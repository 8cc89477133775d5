//! Compares `apply --wait` with `kubectl rollout status`, and runs many jobs with one key.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use futures::future::try_join_all;
use verbund_kit::Said;
use verbund_kit::bench::median;
use verbund_testbed::Site;

use super::{Trial, image};

/// How much later than `kubectl` the command should return.
const GOAL: Duration = Duration::from_secs(3);
const JOBS: usize = 100;

/// Fails if `--wait` returns first. Only prints how much later it returns.
pub async fn wait(trial: &Trial, releases: usize) -> Result<()> {
    let (sites, mut delays) = (trial.sites()?, Vec::new());

    for version in ["2", "1"].into_iter().cycle().take(releases) {
        let mut command = trial.shell(&trial.repository, &trial.release(version, "--wait"))?;
        let ours = tokio::task::spawn_blocking(move || (Said::of(&mut command), Instant::now()));
        try_join_all(sites.iter().map(|site| rolled_out(site, version))).await?;
        let (theirs, (said, ours)) = (Instant::now(), ours.await?);

        let said = said?;
        ensure!(said.code == 0, "{}", said.err);
        ensure!(ours >= theirs, "--wait has returned {:?} before kubectl", theirs - ours);
        delays.push(ours - theirs);
    }

    let (least, most) = (delays.iter().min(), delays.iter().max());
    let middle = median(delays.iter().map(Duration::as_secs_f64).collect()).unwrap_or_default();
    println!(
        "in {releases} releases, --wait has returned {:.2?} to {:.2?} after kubectl rollout status; median {middle:.2}s, goal {GOAL:?}",
        least.copied().unwrap_or_default(),
        most.copied().unwrap_or_default()
    );
    Ok(())
}

async fn rolled_out(site: &Site, version: &str) -> Result<()> {
    let has_image =
        format!("--for=jsonpath={{.spec.template.spec.containers[0].image}}={}", image(version));
    site.kubectl(&["wait", "deployment/web", "-n", "kfz", &has_image, "--timeout=2m"]).await?;
    site.kubectl(&["rollout", "status", "deployment/web", "-n", "kfz", "--timeout=2m"])
        .await
        .map(drop)
}

/// Each job has a new state directory, so each opens a session of its own.
pub fn many_jobs(trial: &Trial) -> Result<()> {
    for number in 0..JOBS {
        let script = format!(
            "export XDG_STATE_HOME=$PWD/../state-{number}
             echo '{{apiVersion: verbund.de/v1, kind: Change, metadata: {{name: job-{number}}}, spec: {{workload: kfz, description: x}}}}' | verbund apply -f -
             verbund close change job-{number}"
        );
        trial.run(&trial.repository, &script)?;
    }
    println!("{JOBS} jobs with one registered key have succeeded");
    Ok(())
}
