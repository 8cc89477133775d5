//! The steps of the cases. Each begins with a settled workload, and repairs its fault at the end.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::time::sleep;
use verbund_model::resource::{ReplicaState, Waiting};

use super::case::Outcome;
use super::history::accepted_after;
use super::trial::{ANSWER_TIMEOUT, Roles, Trial};
use super::workload::{KEPT_SEGMENTS, NAME};
use crate::failover::Loss;
use crate::operator::until;

/// How long the client writes after the first answer before a test starts programs. CloudNativePG
/// restarts PostgreSQL once after a promotion, and that gap counts, too.
pub(super) const AFTERMATH: Duration = Duration::from_secs(5);
/// How long a former primary ignores changes after a planned move, with a margin.
const AFTER_A_MOVE: Duration = Duration::from_secs(30);
/// How long the standby is away before the active site is lost.
const BEHIND: Duration = Duration::from_secs(30);
/// How long a test watches that no failover happens. It is longer than a lease and its margin.
const NO_FAILOVER: Duration = Duration::from_secs(20);

/// Loses the active site. It must not acknowledge any row afterwards, and must return as a replica.
pub(super) async fn lose_active(trial: &mut Trial, roles: Roles, loss: Loss) -> Result<Outcome> {
    let led = trial.federation.leader(roles.standby).await? == roles.active;
    let begin = trial.client.now();
    loss.strike(&mut trial.federation, roles.active).await?;
    let lost = trial.client.now();
    trial.answers(roles.standby).await?;
    sleep(AFTERMATH).await;
    let reported = trial.reported()? + &outage_report(trial, trial.gap_since(begin)).await?;
    if loss == Loss::LinkCut {
        application_ends(trial, roles.active).await?;
    }
    let mended = Instant::now();
    loss.mend(&mut trial.federation, roles.active).await?;
    let recovery = recovered(trial, roles.swapped(), mended).await?;
    // This is stricter than "after the promotion", which is seconds later.
    expect_no_rows(trial, roles.active, lost)?;
    Ok(Outcome { gap: trial.gap_since(begin), recovery, led, reported, ..Outcome::default() })
}

/// Returns the report on the last outage, beside the client's measurement. It must not claim a loss
/// of rows.
async fn outage_report(trial: &Trial, gap: Option<Duration>) -> Result<String> {
    let outage = until("the end of the outage in its report", async || trial.outage(NAME)).await?;
    ensure!(outage["rows"] == "nothing" && outage["rpoResult"] == "met", "{outage}");

    let text = trial.run(&["audit", "report", "--workload", NAME])?;
    Ok(format!(
        "$ verbund audit report\n{text}The client measured {:.1?}.\n",
        gap.unwrap_or_default()
    ))
}

/// Waits until the application no longer runs at `member`.
pub(super) async fn application_ends(trial: &Trial, member: usize) -> Result<()> {
    let database = trial.database(member)?;
    until("the end of the application at the old site", async || {
        let pods = database.pods().await?;
        ensure!(!pods.iter().any(|pod| pod.starts_with("web")), "{pods:?}");
        Ok(())
    })
    .await
}

/// Moves the workload. Both sites must keep their volumes.
pub(super) async fn planned_move(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    if let Some(moved) = trial.moved {
        sleep(AFTER_A_MOVE.saturating_sub(moved.elapsed())).await;
    }
    let databases = [trial.database(roles.active)?, trial.database(roles.standby)?];
    let claims = async || anyhow::Ok([databases[0].claims().await?, databases[1].claims().await?]);
    let before = claims().await?;
    let begin = trial.client.now();
    let reported = format!("$ verbund move\n{}", start_move(trial, roles).await?);
    let first = trial.answers(roles.standby).await?;
    let moved = Instant::now();
    trial.moved = Some(moved);
    sleep(AFTERMATH).await;
    let recovery = recovered(trial, roles.swapped(), moved).await?;
    expect_no_rows(trial, roles.active, first.sent)?;
    let after = claims().await?;
    ensure!(
        before == after,
        "the move copied a database: the claims were {before:?}, and are {after:?}"
    );
    Ok(Outcome { gap: trial.gap_since(begin), recovery, reported, ..Outcome::default() })
}

/// Orders a move to the standby, and returns the command's output.
pub(super) async fn start_move(trial: &Trial, roles: Roles) -> Result<String> {
    let to = trial.federation.cluster_name(roles.standby)?;
    until("the start of the move", async || {
        trial.run(&["move", NAME, "--to", &to, "--yes", "--no-wait"])
    })
    .await
}

pub(super) async fn lose_standby(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let begin = trial.client.now();
    Loss::LinkCut.strike(&mut trial.federation, roles.standby).await?;
    let reported = continues_alone(trial, roles).await?;
    let mended = Instant::now();
    Loss::LinkCut.mend(&mut trial.federation, roles.standby).await?;
    let recovery = recovered(trial, roles, mended).await?;
    Ok(Outcome { gap: trial.gap_since(begin), recovery, reported, ..Outcome::default() })
}

pub(super) async fn break_replication(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (begin, standby) = (trial.client.now(), trial.database(roles.standby)?);
    standby.0.cut_off_pods()?;
    let reported = continues_alone(trial, roles).await?;
    standby.0.reconnect_pods()?;
    let recovery = recovered(trial, roles, Instant::now()).await?;
    Ok(Outcome { gap: trial.gap_since(begin), recovery, reported, ..Outcome::default() })
}

/// Loses the active site while its standby is behind. A person decides, and the old site keeps its
/// data until its owner deletes it.
pub(super) async fn standby_behind(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (old, standby) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    let (claims, begin) = (old.claims().await?, trial.client.now());
    standby.0.cut_off_pods()?;
    continues_alone(trial, roles).await?;
    sleep((begin + BEHIND).saturating_sub(trial.client.now())).await;
    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    standby.0.reconnect_pods()?;
    let mut reported = waits_for_a_person(trial, roles).await?;

    let failover = ["failover", NAME, "--yes", "--no-wait"];
    let refused = trial.say(&failover)?;
    ensure!(
        refused.code != 0 && refused.err.contains("data-loss"),
        "failover did not ask about the rows: {refused:?}"
    );
    reported += &format!("$ verbund failover\n{}{}", refused.out, refused.err);
    trial.run(&[&failover[..], &["--accept", "data-loss"]].concat())?;
    trial.answers(roles.standby).await?;
    let lost = trial.missing(roles.standby).await?;
    ensure!(!lost.is_empty(), "no row is missing, so the standby was not behind");
    let early = lost.iter().find(|row| row.answered < begin);
    ensure!(early.is_none(), "LOST: {early:?} was acknowledged before the replication broke");
    trial.give_up(&lost);

    Loss::LinkCut.mend(&mut trial.federation, roles.active).await?;
    until("the end of the old database's pods", async || {
        let pods = old.pods().await?;
        ensure!(pods.is_empty(), "{pods:?}");
        Ok(())
    })
    .await?;
    trial.federation.kit.returned(roles.active).await?;
    sleep(NO_FAILOVER).await;
    let kept = old.claims().await?;
    ensure!(kept == claims, "LOST: the old site had the claims {claims:?}, and has {kept:?}");
    let returned =
        format!("{}$ verbund describe standby\n{}", trial.reported()?, trial.described()?);
    ensure!(
        returned.contains("delete data"),
        "no report says how to free the old site:\n{returned}"
    );
    reported += &format!("After the return of the old site:\n{returned}");

    let (cluster, deleted) = (trial.federation.cluster_name(roles.active)?, Instant::now());
    reported += &format!(
        "$ verbund delete data\n{}",
        trial.run(&["delete", "data", NAME, "--cluster", &cluster, "--yes"])?
    );
    let recovery = recovered(trial, roles.swapped(), deleted).await?;
    Ok(Outcome { recovery, lost: lost.len(), reported, ..Outcome::default() })
}

/// Loses the standby's site, then the active one. The standby returns and waits. Then the active
/// site returns and continues.
pub(super) async fn lose_both(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    Loss::LinkCut.strike(&mut trial.federation, roles.standby).await?;
    continues_alone(trial, roles).await?;
    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    Loss::LinkCut.mend(&mut trial.federation, roles.standby).await?;
    let reported = waits_for_a_person(trial, roles).await?;
    let mended = Instant::now();
    Loss::LinkCut.mend(&mut trial.federation, roles.active).await?;
    Ok(Outcome { recovery: recovered(trial, roles, mended).await?, reported, ..Outcome::default() })
}

/// Lets the primary remove WAL that the standby has not received. The standby must be copied again.
pub(super) async fn remove_wal(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (primary, standby) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    let claims = standby.claims().await?;
    standby.0.cut_off_pods()?;
    continues_alone(trial, roles).await?;
    // PostgreSQL switches to a new segment only if something was written to the current one.
    let segment = ["SELECT pg_logical_emit_message(false, 'test', '')", "SELECT pg_switch_wal()"];
    let mut statements = segment.repeat(2 * KEPT_SEGMENTS as usize);
    statements.push("CHECKPOINT");
    primary.sql(&statements).await?;
    let reported = trial.reported()?;
    standby.0.reconnect_pods()?;
    let recovery = recovered(trial, roles, Instant::now()).await?;
    ensure!(
        standby.claims().await?.is_disjoint(&claims),
        "the standby caught up without a copy, so the WAL was not gone"
    );
    Ok(Outcome { recovery, reported, ..Outcome::default() })
}

/// Removes `synchronous` at the lost site, as an agent would that did not wait for the log.
pub(super) async fn without_rule_2(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    Loss::AgentKilledThenCut.strike(&mut trial.federation, roles.active).await?;
    let lost = trial.client.now();
    trial
        .database(roles.active)?
        .patch(&json!({ "spec": { "postgresql": { "synchronous": null } } }))
        .await?;
    trial.answers(roles.standby).await?;
    finds_missing_rows(trial, roles, lost).await
}

/// Makes the lost site a replica and removes `synchronous` in the same write, so that the waiting
/// commits may end before it stops.
pub(super) async fn without_rule_4(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let old = trial.database(roles.active)?;
    let new = trial.database(roles.standby)?.cluster().await?["spec"]["replica"]["self"].clone();
    ensure!(new.is_string(), "the standby's Cluster has no replica.self");
    Loss::AgentKilledThenCut.strike(&mut trial.federation, roles.active).await?;
    let lost = trial.client.now();
    trial.answers(roles.standby).await?;
    old.patch(&json!({ "spec": { "replica": { "primary": new }, "postgresql": { "synchronous": null } } })).await?;
    finds_missing_rows(trial, roles, lost).await
}

/// Fails unless both checks find the rows that the old site acknowledged after its loss.
async fn finds_missing_rows(trial: &mut Trial, roles: Roles, lost: Duration) -> Result<Outcome> {
    let late = trial.client.first_row(|row| row.member == roles.active, lost, ANSWER_TIMEOUT).await;
    late.context("the control did not make the old site acknowledge a row")?;
    let mended = Instant::now();
    Loss::AgentKilledThenCut.mend(&mut trial.federation, roles.active).await?;
    let recovery = recovered(trial, roles.swapped(), mended).await?;
    ensure!(
        expect_no_rows(trial, roles.active, lost).is_err(),
        "the checker overlooked the rows of the old site"
    );
    let missing = trial.missing(roles.standby).await?;
    ensure!(!missing.is_empty(), "the checker did not find a missing row");
    let other = missing.iter().find(|row| row.member != roles.active);
    ensure!(other.is_none(), "LOST: the new primary acknowledged {other:?}");
    trial.give_up(&missing);
    Ok(Outcome { recovery, lost: missing.len(), ..Outcome::default() })
}

/// Waits until the active site acknowledges rows without its standby. Returns the reports, which
/// must name the workload.
pub(super) async fn continues_alone(trial: &Trial, roles: Roles) -> Result<String> {
    trial.answers(roles.active).await?;
    let replication = trial.replication()?;
    ensure!(
        replication.state != ReplicaState::Current,
        "a commit did not wait for a current standby: {replication:?}"
    );
    trial.reaches(ReplicaState::Detached).await?;
    let status = trial.status()?;
    ensure!(status.contains(NAME), "status does not warn about {NAME}:\n{status}");
    trial.reported()
}

/// Checks that the workload waits for a decision, and that the standby stays a standby. Returns the
/// reports.
pub(super) async fn waits_for_a_person(trial: &Trial, roles: Roles) -> Result<String> {
    let (begin, primary) = (trial.client.now(), trial.federation.cluster_name(roles.active)?);
    until("the request for a decision", async || {
        let placed = trial.placed()?;
        ensure!(placed.waiting == Some(Waiting::Person), "{placed:?}");
        Ok(())
    })
    .await?;
    sleep(NO_FAILOVER).await;
    let replication = trial.replication()?;
    ensure!(
        replication.primary == primary,
        "the workload failed over without a person: {replication:?}"
    );
    expect_no_rows(trial, roles.standby, begin)?;
    let incidents = trial.run(&["get", "incidents", "--open", "-o", "json"])?;
    ensure!(incidents.contains("\"since\""), "no incident asks for a decision: {incidents}");
    trial.reported()
}

/// Waits until the workload has settled in these roles. Returns the time since `since`.
async fn recovered(trial: &mut Trial, wanted: Roles, since: Instant) -> Result<Option<Duration>> {
    let roles = trial.settled().await?;
    ensure!(roles == wanted, "{NAME} is active at {}", trial.federation.name(roles.active));
    Ok(Some(since.elapsed()))
}

/// Fails if `member` acknowledged a row that was sent after `since`.
fn expect_no_rows(trial: &Trial, member: usize, since: Duration) -> Result<()> {
    let (rows, name) =
        (accepted_after(&trial.client.rows(), member, since), trial.federation.name(member));
    ensure!(
        rows.is_empty(),
        "{name} acknowledged {} rows while it was not the primary: {rows:?}",
        rows.len()
    );
    Ok(())
}
