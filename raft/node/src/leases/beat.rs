//! Sends heartbeats to every voter. The leader also collects the voters' reports about leases.

use std::sync::Arc;
use std::time::Duration;

use super::lease_voter::LeaseVoter;
use super::round::Rounds;

/// The time between two heartbeats. A site counts as unreachable only after several are missing.
const BEAT: Duration = Duration::from_millis(400);

pub(crate) struct Beats {
    pub(crate) lease_voter: Arc<LeaseVoter>,
    pub(crate) rounds: Rounds,
}

impl Beats {
    /// Runs until it is cancelled.
    pub(crate) async fn run(self) {
        let mut tick = tokio::time::interval(BEAT);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            self.lease_voter.look().await;
            // An unreachable voter must not delay the next heartbeat to the others.
            let rounds = self.rounds.clone();
            tokio::spawn(async move { tokio::join!(rounds.beat(), rounds.collect_expiries()) });
        }
    }
}
