//! The cases, and the steps before and after each of them.

use std::fmt;
use std::time::Duration;

use anyhow::{Context as _, Result};
use clap::ValueEnum;
use serde_json::Value;

use super::trial::Trial;
use super::{
    asynchronous, backups, closed, cost, faults, history, instances, kept, refusals, upgrades,
};
use crate::failover::Loss;

/// A fault or an action of a user. The cases run in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Case {
    /// The clusters have a CloudNativePG that is too old, so the workload is not placed. `apply`
    /// names the operator.
    NoOperator,
    /// The active site is cut off, but keeps running.
    LinkCut,
    /// All processes of the active site are killed.
    PowerOff,
    /// The agent of the active site is killed, then the site is cut off.
    AgentKilled,
    /// A planned move, which must not copy the database.
    Move,
    /// The standby's site is cut off.
    StandbyLost,
    /// The databases cannot reach each other, but the daemons can.
    ReplicationBroken,
    /// The replication breaks, and 30 s later the active site is lost. A person accepts the loss of
    /// rows.
    StandbyBehind,
    /// The standby's site is lost, then the active one. The standby returns first, and waits.
    BothLost,
    /// The standby needs WAL that the primary no longer has.
    WalGone,
    /// `apply` refuses settings that could lose rows.
    UnsafeSettings,
    /// SQL turns `synchronous_commit` off for a role. `status` warns, and a failover keeps the old
    /// database.
    UnsafeRole,
    /// CloudNativePG rejects a change of the manifest. Then the replication breaks, and later the
    /// active site is lost.
    RejectedManifest,
    /// Strangers reach only PostgreSQL, and only with TLS.
    Closed,
    /// The standby returns while the primary's checkpointer is busy.
    BusyCheckpointer,
    /// The replication breaks while all connections of the primary are taken.
    ConnectionsFull,
    /// During a planned move, PostgreSQL is killed while CloudNativePG restarts it as a replica.
    KilledInRestart,
    /// The primary's pod is lost during a planned move, before CloudNativePG has demoted it.
    PodLostInMove,
    /// With `rpo` above 0, a person fails over while the old site still runs.
    AcceptedLoss,
    /// Like `pod-lost-in-move`, but with `rpo` above 0. A person ends the move.
    StuckMove,
    /// With `failover: within-rpo`, the active site is cut off.
    WithinRpo,
    /// The same, but the standby is further behind than `rpo`.
    BeyondRpo,
    /// With two instances, the second one stops.
    ReplicaLost,
    /// With two instances, the primary's pod is deleted.
    PodLost,
    /// With three instances, the two that have every row are lost.
    LateInstance,
    /// With three instances, the active site and the standby's receiving instance are lost.
    LateStandby,
    /// Like `late-instance`, but an administrator promotes the third instance. The standby has the
    /// last copy of some rows.
    StandbyAhead,
    /// A backup from before a failover and WAL from after it are restored to a chosen second.
    Backup,
    /// pgbench measures what a synchronous standby costs.
    Cost,
    /// Owners rename and delete, an order ends, and a cluster joins another federation. Files and
    /// rows stay until their owner orders the deletion.
    Kept,
    /// Control: `synchronous` is removed by hand at the lost site. The checker must find missing
    /// rows.
    WithoutRule2,
    /// Control: one write makes the lost site a replica and removes `synchronous`. The checker must
    /// find missing rows.
    WithoutRule4,
    /// `pg_upgrade` refuses the database. Its owner applies the old image again.
    FailedUpgrade,
    /// PostgreSQL 15 becomes 16.
    MajorUpgrade,
    /// PostgreSQL 16.9 becomes 16.14.
    MinorUpgrade,
}

/// The result of one run.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// Longest time without an acknowledged row. `None` if the case does not measure it.
    pub gap: Option<Duration>,
    /// Time from the end of the fault until the standby had every row again.
    pub recovery: Option<Duration>,
    /// Number of acknowledged rows that were found at both sites afterwards, including those of
    /// earlier runs.
    pub found: usize,
    /// Number of acknowledged rows that this run lost, as its case intends.
    pub lost: usize,
    /// True if the lost site had the leader.
    pub led: bool,
    /// Output of Verbund during the fault.
    pub reported: String,
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.to_possible_value().ok_or(fmt::Error)?.get_name())
    }
}

impl Case {
    /// The cases in which the active site is lost, and the workload fails over by itself.
    pub const LOSSES: [Self; 3] = [Self::LinkCut, Self::PowerOff, Self::AgentKilled];

    /// The cases that lose an acknowledged row without their protection. Each list needs a
    /// federation of its own, because the control of its last case cannot be repaired.
    pub const PROTECTED: [&[Self]; 2] = [
        &[Self::LateStandby],
        &[
            Self::UnsafeRole,
            Self::BusyCheckpointer,
            Self::AcceptedLoss,
            Self::LateInstance,
            Self::StandbyAhead,
        ],
    ];

    #[must_use]
    pub const fn loss(self) -> Option<Loss> {
        match self {
            Self::LinkCut => Some(Loss::LinkCut),
            Self::PowerOff => Some(Loss::PowerOff),
            Self::AgentKilled => Some(Loss::AgentKilledThenCut),
            _ => None,
        }
    }

    /// Returns true if the gap of this case has a goal. Only these cases are repeated.
    #[must_use]
    pub const fn has_goal(self) -> bool {
        self.loss().is_some() || matches!(self, Self::Move)
    }

    /// Returns the workload with which the case begins.
    fn document(self, trial: &Trial) -> Value {
        let mut document = trial.document(match self {
            Self::ReplicaLost | Self::PodLost => 2,
            Self::LateInstance | Self::StandbyAhead | Self::LateStandby => 3,
            _ => 1,
        });

        if matches!(self, Self::AcceptedLoss | Self::StuckMove | Self::WithinRpo | Self::BeyondRpo)
        {
            document["spec"]["rpo"] = asynchronous::RPO.into();
        }
        if matches!(self, Self::WithinRpo | Self::BeyondRpo) {
            document["spec"]["failover"] = "within-rpo".into();
        }
        document
    }

    /// Runs the case once, repairs everything, and checks all rows. Fails if an acknowledged row is
    /// missing, or if Verbund does not behave as the case expects.
    pub async fn run(self, trial: &mut Trial) -> Result<Outcome> {
        if self == Self::NoOperator {
            return refusals::no_operator(trial).await;
        }

        trial.deploy().await?;
        trial.federation.kit.forget_losses()?;
        let roles = trial.change(self.document(trial)).await.context("before the case")?;

        let mut outcome = match self {
            Self::LinkCut => faults::lose_active(trial, roles, Loss::LinkCut).await,
            Self::PowerOff => faults::lose_active(trial, roles, Loss::PowerOff).await,
            Self::AgentKilled => faults::lose_active(trial, roles, Loss::AgentKilledThenCut).await,
            Self::Move => faults::planned_move(trial, roles).await,
            Self::StandbyLost => faults::lose_standby(trial, roles).await,
            Self::ReplicationBroken => faults::break_replication(trial, roles).await,
            Self::StandbyBehind => faults::standby_behind(trial, roles).await,
            Self::BothLost => faults::lose_both(trial, roles).await,
            Self::WalGone => faults::remove_wal(trial, roles).await,
            Self::UnsafeRole => asynchronous::unsafe_role(trial, roles).await,
            Self::RejectedManifest => refusals::rejected_manifest(trial, roles).await,
            Self::Closed => closed::closed_by_default(trial, roles).await,
            Self::BusyCheckpointer => instances::busy_checkpointer(trial, roles).await,
            Self::ConnectionsFull => instances::connections_full(trial, roles).await,
            Self::KilledInRestart => instances::kill_during_restart(trial, roles).await,
            Self::PodLostInMove => instances::lose_pod_during_move(trial, roles).await,
            Self::AcceptedLoss => asynchronous::accepted_loss(trial, roles).await,
            Self::StuckMove => asynchronous::stuck_move(trial, roles).await,
            Self::WithinRpo => asynchronous::within_rpo(trial, roles).await,
            Self::BeyondRpo => asynchronous::beyond_rpo(trial, roles).await,
            Self::ReplicaLost => instances::lose_replica(trial, roles).await,
            Self::PodLost => instances::lose_pod(trial, roles).await,
            Self::LateInstance => instances::only_late_instance_left(trial, roles).await,
            Self::StandbyAhead => instances::standby_ahead(trial, roles).await,
            Self::LateStandby => instances::only_late_standby_left(trial, roles).await,
            Self::Backup => backups::restore_across_failover(trial, roles).await,
            Self::Cost => cost::measure(trial, roles).await,
            Self::Kept => kept::data_outlives_ordinary_acts(trial, roles).await,
            Self::FailedUpgrade => upgrades::fail_and_go_back(trial, roles, "16.9").await,
            Self::MajorUpgrade => upgrades::upgrade(trial, roles, "16.9").await,
            Self::MinorUpgrade => upgrades::upgrade(trial, roles, "16.14").await,
            Self::NoOperator | Self::UnsafeSettings => refusals::unsafe_settings(trial),
            Self::WithoutRule2 => faults::without_rule_2(trial, roles).await,
            Self::WithoutRule4 => faults::without_rule_4(trial, roles).await,
        }?;

        let roles = trial.settled().await.context("after the case")?;
        outcome.found = trial.check(roles).await?;
        Ok(outcome)
    }
}

impl Trial {
    /// Returns the longest time without an acknowledged row from `begin` until now.
    pub(super) fn gap_since(&self, begin: Duration) -> Option<Duration> {
        Some(history::longest_gap(&self.client.rows(), begin, self.client.now()))
    }
}
