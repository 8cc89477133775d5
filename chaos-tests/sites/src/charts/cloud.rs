//! Nextcloud's chart with `data.volumes` and `data.secrets`. A stand-in runs in place of Nextcloud,
//! and kubectl creates the Secret that cert-manager would.

use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};
use verbund_testbed::postgres_image;

use super::application::{Application, introduce};
use super::images::stand_in;
use super::trial::where_is;
use crate::applications::{Stage, Workload};
use crate::operator::{step, timed};

pub const CLOUD: &str = "cloud";
/// The file in the volume to which the stand-in adds a line at each start.
const STARTS: &str = "data/starts";

/// Applies the chart, and moves it. Its files and Secrets must be at the other cluster afterwards.
pub async fn move_cloud(directory: &Path) -> Result<()> {
    let mut stage = Stage::start(directory, false, None).await?;
    stage.install_postgres().await?;

    let mut workload = Workload::new(&mut stage.federation, CLOUD, true);
    let ended = steps(&mut workload).await;
    if ended.is_err() {
        print!("{}", workload.diagnosis().await);
    }
    stage.federation.testbed.stop().await?;
    ended
}

async fn steps(workload: &mut Workload<'_>) -> Result<()> {
    introduce(workload)?;
    let chart = Path::new(&where_is("where")?).join("nextcloud");
    let document = (CLOUD, include_str!("../../charts/cloud.yaml"));
    let application = Application::new(document, 2, None, workload.cli(), Some(chart.as_path()))?;
    let database = include_str!("../../charts/cloud-db.yaml").replace("$IMAGE", &postgres_image()?);
    fs::write(workload.cli().path(CLOUD).join("db.yaml"), database)?;

    for name in application.images(workload)? {
        let image = stand_in(&name, Path::new(&where_is("programs")?))?;
        for site in workload.testbed.started() {
            site.load(&image).await?;
        }
    }
    let home = timed("cloud is applied", application.apply(workload)).await?;
    let create = ["create", "secret", "generic", "cloud-tls", "--from-literal=tls.key=key"];
    workload.kubectl(home, &create).await?;

    let roles = workload.settled().await?;
    let old = workload.volume(roles.active).await?.0;
    let starts = fs::read_to_string(old.join(STARTS))?;
    let password = workload.field(roles.active, "secret/db-app", ".data.password").await?;
    ensure!(!starts.is_empty() && !password.is_empty(), "the stand-in has not started");

    let to = workload.cluster_name(roles.standby)?;
    timed("verbund move", async { workload.run(&["move", CLOUD, "--to", &to, "--yes"]) }).await?;
    ensure!(workload.settled().await? == roles.swapped(), "cloud does not run at {to}");

    let moved = fs::read_to_string(workload.volume(roles.standby).await?.0.join(STARTS))?;
    let added = moved.strip_prefix(&starts);
    ensure!(
        added.is_some_and(|added| added.starts_with(&to)),
        "LOST: {starts:?} has become {moved:?}"
    );
    let is_same =
        workload.field(roles.standby, "secret/db-app", ".data.password").await? == password;
    ensure!(is_same, "{to} has another password for the database");
    workload.field(roles.standby, "secret/cloud-tls", ".metadata.name").await?;

    step("the first cluster receives the changed file", async || {
        ensure!(fs::read_to_string(old.join(STARTS))? == moved, "it has the old one");
        Ok(())
    })
    .await
}
