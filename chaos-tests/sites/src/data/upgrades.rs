//! Upgrades of PostgreSQL.

use anyhow::{Result, ensure};
use futures::future::try_join_all;
use tokio::time::sleep;

use super::case::Outcome;
use super::faults::AFTERMATH;
use super::trial::{Operators, Roles, Trial};
use super::workload::NAME;
use crate::operator::until;

/// Removes the options of all columns in all databases. The distribution's PostgreSQL may be a
/// later patch than the new version, and set options that `pg_upgrade` rejects.
const CLEAR_OPTIONS: &str = r#"
for name in $(psql -AtX -c 'SELECT datname FROM pg_database WHERE datallowconn'); do
  psql -qX "$name" -c 'UPDATE pg_attribute SET attoptions = NULL WHERE attoptions IS NOT NULL' || exit
done"#;
/// Selects the job that runs `pg_upgrade`, and its pod.
const UPGRADE_JOB: &str = "--selector=cnpg.io/jobRole=major-upgrade";

/// Changes the image, and waits until both sites run its version. Later cases keep it.
pub(super) async fn upgrade(trial: &mut Trial, roles: Roles, version: &str) -> Result<Outcome> {
    trial.image = load(trial, version).await?;
    trial.database(roles.active)?.shell(CLEAR_OPTIONS).await?;

    let begin = trial.client.now();
    trial.apply(&trial.document(1))?;
    for member in trial.members() {
        let database = trial.database(member)?;
        until(&format!("PostgreSQL {version} at {}", database.0.name()), async || {
            let found = database.sql(&["SHOW server_version"]).await?;
            ensure!(found.trim() == version, "it runs {found}");
            Ok(())
        })
        .await?;
    }

    trial.settled().await?;
    Ok(Outcome { gap: trial.gap_since(begin), ..Outcome::default() })
}

/// Lets a major upgrade fail, and applies the old image again. Until then, the standby must keep
/// its database.
pub(super) async fn fail_and_go_back(
    trial: &mut Trial,
    roles: Roles,
    version: &str,
) -> Result<Outcome> {
    let (primary, standby) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    let claims = standby.claims().await?;
    primary.sql(&["CREATE TABLE not_upgradable (function regproc)"]).await?;

    let mut document = trial.document(1);
    document["spec"]["manifests"][0]["spec"]["imageName"] = load(trial, version).await?.into();
    trial.apply(&document)?;
    until("the refusal of pg_upgrade", async || {
        let log = primary.kubectl(&["logs", UPGRADE_JOB, "--tail=-1"]).await?;
        ensure!(log.contains("Failure, exiting"), "its log is {log:?}");
        Ok(())
    })
    .await?;

    sleep(AFTERMATH).await;
    ensure!(
        standby.claims().await? == claims,
        "the standby was deleted, although the upgrade failed"
    );
    let described = trial.say(&["describe", "workload", NAME])?.out;
    let reported = format!("{}$ verbund describe workload\n{described}", trial.reported()?);

    trial.apply(&trial.document(1))?;
    if trial.operators != Operators::Newest {
        until("the old image", async || {
            ensure!(
                primary.cluster().await?["spec"]["imageName"] == trial.image,
                "the Cluster has the new one"
            );
            primary.kubectl(&["delete", "jobs", UPGRADE_JOB]).await
        })
        .await?;
    }

    until("the old database", async || primary.sql(&["DROP TABLE IF EXISTS not_upgradable"]).await)
        .await?;
    Ok(Outcome { reported, ..Outcome::default() })
}

/// Loads this version of PostgreSQL at all sites. Returns the name of its image.
async fn load(trial: &Trial, version: &str) -> Result<String> {
    let (programs, sites) = (trial.programs()?, trial.federation.testbed.started());
    Ok(try_join_all(sites.iter().map(|site| site.load_postgres(&programs, version)))
        .await?
        .remove(0))
}
