//! Cases with several instances at each site, and with a primary that is too busy to answer.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use tokio::time::sleep;
use verbund_model::resource::ReplicaState;

use super::case::Outcome;
use super::faults::{AFTERMATH, continues_alone, planned_move, start_move};
use super::history;
use super::trial::{Roles, Trial};
use super::workload::NAME;
use crate::failover::Loss;
use crate::operator::until;

/// How long a fault lasts. That is enough for CloudNativePG to promote an instance, and for an
/// agent to delete a database.
const OUTAGE: Duration = Duration::from_secs(60);
/// How long a test watches whether a standby becomes current.
const JOINING: Duration = Duration::from_secs(20);
/// Stops the checkpointer while it syncs a file, as slow storage would. Prints its process id. At
/// other moments, it may hold a lock that stops all commits and logins.
const STOP_CHECKPOINTER: &str = r#"
ask() { timeout 2 psql -AtX -c "SELECT $1 FROM pg_stat_activity WHERE backend_type = 'checkpointer'"; }
pid=$(ask pid)
psql -qX -c 'CREATE TABLE IF NOT EXISTS filler (number int)'
while :; do
  psql -qX -c 'INSERT INTO filler VALUES (1)'
  psql -qX -c CHECKPOINT >/dev/null 2>&1 &
  for try in $(seq 20); do
    kill -STOP $pid
    case $(ask wait_event) in DataFileSync) echo $pid; exit ;; *) kill -CONT $pid ;; esac
  done
done"#;
/// Takes all connections, until `psql` is killed.
const TAKE_CONNECTIONS: &str =
    "for one in $(seq 150); do sleep 200 | psql -X >/dev/null 2>&1 & done >/dev/null 2>&1";
/// Kills the next PostgreSQL that starts in the pod.
const KILL_NEXT: &str = r#"
pid() { head -1 "$PGDATA/postmaster.pid" 2>/dev/null; }
old=$(pid)
(until new=$(pid); [ "${new:-$old}" != "$old" ]; do sleep 0.02; done; kill -KILL "$new") >/dev/null 2>&1 &"#;

/// Kills PostgreSQL at the moment in which CloudNativePG would not start it again.
pub(super) async fn kill_during_restart(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    trial.database(roles.active)?.shell(KILL_NEXT).await?;
    planned_move(trial, roles).await
}

/// Lets the primary miss its demotion. The move must end nevertheless.
pub(super) async fn lose_pod_during_move(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let begin = trial.client.now();
    miss_demotion(trial, roles).await?;

    until("the end of the move", async || trial.answers(roles.standby).await).await?;
    Ok(Outcome { gap: trial.gap_since(begin), ..Outcome::default() })
}

/// Starts a planned move, and deletes the primary's pod before the operator demotes it.
/// CloudNativePG then makes no token.
pub(super) async fn miss_demotion(trial: &Trial, roles: Roles) -> Result<()> {
    let database = trial.database(roles.active)?;
    database.pause_operator(true).await?;

    start_move(trial, roles).await?;
    until("the order to demote", async || {
        let replica = database.cluster().await?["spec"]["replica"].take();
        ensure!(replica["primary"] != replica["self"], "{replica}");
        Ok(())
    })
    .await?;

    database.delete_pods(&[database.primary_pod().await?]).await?;
    database.pause_operator(false).await
}

/// Deletes the primary's pod. The workload must stay at its site.
pub(super) async fn lose_pod(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let database = trial.database(roles.active)?;
    let (pod, begin) = (database.primary_pod().await?, trial.client.now());

    database.delete_pods(std::slice::from_ref(&pod)).await?;
    trial.answers(roles.active).await?;
    sleep(AFTERMATH).await;

    ensure!(database.primary_pod().await? != pod, "CloudNativePG did not promote another instance");
    Ok(Outcome { gap: trial.gap_since(begin), reported: trial.reported()?, ..Outcome::default() })
}

/// Stops the only other instance at the active site. Commits must continue.
pub(super) async fn lose_replica(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (database, begin) = (trial.database(roles.active)?, trial.client.now());

    database.stop_instances(&database.replicas().await?).await?;
    let answered = trial.answers(roles.active).await;
    let gap = trial.gap_since(begin);
    database.start_instances().await?;

    answered.map(|_| Outcome { gap, ..Outcome::default() })
}

/// Loses the two instances of the active site that have every row. The third one is behind, and
/// must not become the primary.
pub(super) async fn only_late_instance_left(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    lose_current_instances(trial, roles).await?;
    sleep(OUTAGE).await;

    let reported = trial.reported()?;
    trial.database(roles.active)?.cordon(false).await?;
    Ok(Outcome { reported, ..Outcome::default() })
}

/// Like [`only_late_instance_left`], but the cluster's administrator promotes the late instance.
/// Now only the standby has every row, so it must be kept until its owner releases it.
pub(super) async fn standby_ahead(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (database, standby) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    let claims = standby.claims().await?;

    database.promote(&lose_current_instances(trial, roles).await?).await?;
    trial.answers(roles.active).await?;
    database.cordon(false).await?;
    sleep(OUTAGE).await;

    let lost = trial.missing(roles.active).await?;
    ensure!(!lost.is_empty(), "no row is missing, so the instance was not late");
    let is_kept = standby.claims().await? == claims
        && history::missing(&lost, &standby.rows().await?).is_empty();
    ensure!(is_kept, "LOST: the standby had the last copy of {} rows, and was deleted", lost.len());

    let reported =
        format!("{}$ verbund describe standby\n{}", trial.reported()?, trial.described()?);
    ensure!(
        reported.contains("delete data"),
        "no report says how to free the standby:\n{reported}"
    );

    trial.give_up(&lost);
    trial.run(&[
        "delete",
        "data",
        NAME,
        "--cluster",
        &trial.federation.cluster_name(roles.standby)?,
        "--yes",
    ])?;
    Ok(Outcome { lost: lost.len(), reported, ..Outcome::default() })
}

/// Lets one of three instances fall behind, and then takes the machines of the others away. Returns
/// the name of the late one.
async fn lose_current_instances(trial: &Trial, roles: Roles) -> Result<String> {
    let database = trial.database(roles.active)?;
    let mut current = [vec![database.primary_pod().await?], database.replicas().await?].concat();
    let late = current.split_off(2);

    database.stop_instances(&late).await?;
    until("the operator noticing the stopped instance", async || {
        let ready = database.cluster().await?["status"]["readyInstances"].take();
        ensure!(ready == current.len(), "{ready} instances are ready");
        Ok(())
    })
    .await?;
    trial.answers(roles.active).await?;
    sleep(AFTERMATH).await;

    // The primary ends first, so that no agent sees it without a replica. The paused operator
    // cannot replace it meanwhile.
    database.cordon(true).await?;
    database.pause_operator(true).await?;
    for pod in current {
        database.delete_pods(&[pod]).await?;
    }
    database.pause_operator(false).await?;

    database.start_instances().await?;
    late.into_iter().next().context("the database has no third instance")
}

/// Loses the active site, and the only instance of the standby that has every row.
pub(super) async fn only_late_standby_left(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let standby = trial.database(roles.standby)?;
    let receiver = standby.primary_pod().await?;

    standby.stop_instances(&standby.replicas().await?).await?;
    sleep(AFTERMATH).await;
    trial.reaches(ReplicaState::Current).await?;

    standby.cordon(true).await?;
    Loss::AgentKilledThenCut.strike(&mut trial.federation, roles.active).await?;
    standby.delete_pods(&[receiver]).await?;
    standby.start_instances().await?;
    sleep(OUTAGE).await;

    let reported = trial.reported()?;
    standby.cordon(false).await?;
    trial.answers(roles.standby).await?;
    trial.expect_all_rows(roles.standby).await?;

    Loss::AgentKilledThenCut.mend(&mut trial.federation, roles.active).await?;
    Ok(Outcome { reported, ..Outcome::default() })
}

/// Lets the standby return while the checkpointer cannot read the new configuration. If the standby
/// counts as current nevertheless, the active site is lost, and the checker finds the rows that it
/// still acknowledges.
pub(super) async fn busy_checkpointer(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (primary, standby) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    standby.0.cut_off_pods()?;
    continues_alone(trial, roles).await?;

    let checkpointer = primary.shell(STOP_CHECKPOINTER).await?;
    standby.0.reconnect_pods()?;
    until("the standby joining", async || {
        let replication = trial.replication()?;
        ensure!(replication.state.is_synchronous(), "{replication:?}");
        Ok(())
    })
    .await?;
    sleep(JOINING).await;
    trial.answers(roles.active).await.context("while the checkpointer is stopped")?;

    let is_current = trial.replication()?.state == ReplicaState::Current;
    if is_current {
        Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
        trial.answers(roles.standby).await?;
    }

    primary.shell(&format!("kill -CONT {checkpointer}")).await?;
    if is_current {
        Loss::LinkCut.mend(&mut trial.federation, roles.active).await?;
    }
    Ok(Outcome::default())
}

/// Breaks the replication while the primary has no connection left for a sample. Commits must
/// continue.
pub(super) async fn connections_full(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (primary, standby) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    primary.shell(TAKE_CONNECTIONS).await?;
    until("all connections being taken", async || {
        ensure!(primary.sql(&["SELECT 1"]).await.is_err(), "the superuser can still connect");
        Ok(())
    })
    .await?;

    standby.0.cut_off_pods()?;
    sleep(OUTAGE).await;
    let state = trial.replication()?.state;

    primary.shell("killall psql sleep").await?;
    standby.0.reconnect_pods()?;
    ensure!(!state.is_synchronous(), "commits still wait for the standby after {OUTAGE:?}");
    Ok(Outcome::default())
}
