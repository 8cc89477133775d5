//! Cases in which commits do not wait for the standby.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use tokio::time::sleep;

use super::case::Outcome;
use super::faults::{AFTERMATH, application_ends, waits_for_a_person};
use super::instances::miss_demotion;
use super::trial::{Roles, Trial};
use super::workload::NAME;
use crate::failover::Loss;
use crate::operator::until;

/// The `rpo` of these cases, in seconds.
pub(super) const RPO: u32 = 60;

/// Turns `synchronous_commit` off for the application, and cuts the active site off. It has the
/// last copy of some rows.
pub(super) async fn unsafe_role(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let reconnect = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'";
    trial
        .database(roles.active)?
        .sql(&["ALTER ROLE app SET synchronous_commit = off", reconnect])
        .await?;
    sleep(2 * AFTERMATH).await;

    let (begin, reported) = (trial.client.now(), trial.status()?);
    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    trial.answers(roles.standby).await?;
    trial
        .database(roles.standby)?
        .sql(&["ALTER ROLE app RESET synchronous_commit", reconnect])
        .await?;

    // The old site acknowledges such commits until its lease ends.
    application_ends(trial, roles.active).await?;
    let lost = give_up_old_site(trial, roles, begin).await?;
    ensure!(lost > 0, "no row is missing, so commits waited for the standby");
    ensure!(reported.contains("synchronous_commit"), "status does not warn:\n{reported}");
    Ok(Outcome { lost, reported, ..Outcome::default() })
}

/// Cuts the active site off, and accepts the loss of rows. Then its database must not accept a row
/// from any client.
pub(super) async fn accepted_loss(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let begin = trial.client.now();
    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    let reported = waits_for_a_person(trial, roles).await?;

    trial.run(&["failover", NAME, "--yes", "--no-wait", "--accept", "data-loss"])?;
    trial.answers(roles.standby).await?;
    let written = trial.database(roles.active)?.sql(&["INSERT INTO rows VALUES (-1)"]).await;

    let lost = give_up_old_site(trial, roles, begin).await?;
    ensure!(written.is_err(), "LOST: the old primary acknowledged a row after the failover");
    Ok(Outcome { lost, reported, ..Outcome::default() })
}

/// Lets the primary miss its demotion. The move must wait for a person, and the command that it
/// names must end it.
pub(super) async fn stuck_move(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (begin, to) = (trial.client.now(), trial.federation.cluster_name(roles.standby)?);
    let way_out = ["failover", NAME, "--to", &to, "--accept", "data-loss"];
    miss_demotion(trial, roles).await?;

    let reported = until("the way out", async || {
        let described = trial.say(&["describe", "workload", NAME])?.out;
        let words: Vec<&str> = described.split_whitespace().collect();
        ensure!(words.join(" ").contains(&way_out.join(" ")), "{described}");
        Ok(described)
    })
    .await?;

    trial.run(&[&way_out[..], &["--yes", "--no-wait"]].concat())?;
    trial.answers(roles.standby).await?;
    Ok(Outcome {
        lost: give_up_old_site(trial, roles, begin).await?,
        reported,
        ..Outcome::default()
    })
}

/// Cuts the active site off. The workload must fail over without a person, and the incident must
/// state the window.
pub(super) async fn within_rpo(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let windows = |incidents: &str| incidents.matches("may be missing").count();
    let (begin, before) = (trial.client.now(), trial.run(&["get", "incidents"])?);
    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    trial.answers(roles.standby).await?;

    let (gap, reported) = (trial.gap_since(begin), trial.run(&["get", "incidents"])?);

    let lost = give_up_old_site(trial, roles, begin).await?;
    ensure!(windows(&reported) > windows(&before), "no incident states the window:\n{reported}");
    Ok(Outcome { gap, lost, reported, ..Outcome::default() })
}

/// Breaks the replication for longer than `rpo`, and then loses the active site. A person must
/// decide.
pub(super) async fn beyond_rpo(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let standby = trial.database(roles.standby)?;
    standby.0.cut_off_pods()?;
    let cut = SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis();
    sleep(Duration::from_secs(RPO.into())).await;

    let (described, cluster) = (trial.described()?, trial.federation.cluster_name(roles.standby)?);
    let until =
        trial.get(&["replications", NAME])?["status"]["copies"][&cluster]["completeUntil"].as_u64();
    let is_shown =
        described.contains("may lack") && until.is_some_and(|until| u128::from(until) <= cut);
    ensure!(
        is_shown,
        "the replication broke at {cut}, but the standby counts as complete until {until:?}:\n{described}"
    );

    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    standby.0.reconnect_pods()?;
    let reported = waits_for_a_person(trial, roles).await?;

    Loss::LinkCut.mend(&mut trial.federation, roles.active).await?;
    Ok(Outcome {
        reported: format!("$ verbund describe standby\n{described}{reported}"),
        ..Outcome::default()
    })
}

/// Lets the old site return, which must keep its database, and then gives that up. Returns the
/// number of lost rows, which must all be from the seconds after `begin`, or just before.
async fn give_up_old_site(trial: &mut Trial, roles: Roles, begin: Duration) -> Result<usize> {
    let lost = trial.missing(roles.standby).await?;
    let early = lost.iter().find(|row| row.answered + Duration::from_secs(1) < begin);
    ensure!(early.is_none(), "LOST: {early:?} was acknowledged before the loss");
    trial.give_up(&lost);

    let old = trial.database(roles.active)?;
    let claims = old.claims().await?;
    Loss::LinkCut.mend(&mut trial.federation, roles.active).await?;
    trial.federation.kit.returned(roles.active).await?;

    sleep(3 * AFTERMATH).await;
    ensure!(
        old.claims().await? == claims,
        "LOST: the last copy of {} rows was deleted",
        lost.len()
    );

    let cluster = trial.federation.cluster_name(roles.active)?;
    let delete = async || trial.run(&["delete", "data", NAME, "--cluster", &cluster, "--yes"]);
    until("giving up the old database", delete)
        .await
        .context("after the return of the old site")?;
    Ok(lost.len())
}
