//! The settings of Raft.

use std::time::Duration;

use openraft::{Config, SnapshotPolicy};

/// Timing and sizes of the log. The defaults suit data centres with delays of up to about 100 ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Timing {
    /// How often a leader sends heartbeats.
    pub heartbeat: Duration,
    /// The minimum time without a leader before a voter stands for election.
    pub election_min: Duration,
    /// The maximum time.
    pub election_max: Duration,
    /// How often the state is written to disk, so that a restart replays only a few entries.
    pub image_interval: Duration,
    /// The state is also written after this many entries, if that is earlier.
    pub snapshot_entries: u64,
    /// The number of entries that stay in the log although the state on disk covers them, for
    /// followers that are slightly behind.
    pub kept_entries: u64,
    /// The maximum number of entries in a message to a follower.
    pub batch_entries: u64,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(250),
            election_min: Duration::from_millis(1000),
            election_max: Duration::from_millis(2000),
            image_interval: Duration::from_secs(2),
            snapshot_entries: 20_000,
            kept_entries: 10_000,
            batch_entries: 512,
        }
    }
}

/// Timing that openraft does not accept.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "invalid Raft timing: {0}. The heartbeat interval must be shorter than the minimum election timeout, and that \
     shorter than the maximum"
)]
pub struct TimingError(String);

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

impl Timing {
    /// Converts the settings to openraft's.
    pub(crate) fn to_openraft(&self, federation: String) -> Result<Config, TimingError> {
        let config = Config {
            cluster_name: federation,
            heartbeat_interval: millis(self.heartbeat),
            election_timeout_min: millis(self.election_min),
            election_timeout_max: millis(self.election_max),
            // A leader without a quorum stops its heartbeats after two election timeouts, so that
            // the others elect a new one (CheckQuorum).
            quorum_loss_probe_interval: Some(2 * millis(self.election_max)),
            // A node first waits for directives. Otherwise a sole voter would lead at once.
            enable_elect: false,
            enable_pre_vote: Some(true),
            // A restarted leader must win a new election.
            enable_leader_restore: Some(false),
            allow_log_reversion: Some(false),
            max_payload_entries: self.batch_entries,
            max_append_entries: Some(4096),
            api_channel_size: Some(8192),
            api_batch_capacity: Some(4096),
            broadcast_submitted_on_append: Some(true),
            install_snapshot_timeout: 600_000,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_entries),
            replication_lag_threshold: self.snapshot_entries.saturating_add(self.kept_entries),
            // `Purge` removes entries.
            max_in_snapshot_log_to_keep: u64::MAX,
            backoff: Some("100ms 200ms 400ms ...2s".to_owned()),
            ..Config::default()
        };

        config.validate().map_err(|e| TimingError(e.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_timing_is_valid() {
        let config = Timing::default().to_openraft("f".to_owned()).unwrap();
        assert_eq!(config.enable_leader_restore, Some(false));
        assert_eq!(config.enable_pre_vote, Some(true));
        assert_eq!(config.allow_log_reversion, Some(false));
        let timing = Timing { heartbeat: Duration::from_secs(5), ..Timing::default() };
        assert!(timing.to_openraft("f".to_owned()).is_err());
    }
}
