//! What a running database reports about itself. The agent has no SQL connection: it reads the
//! result of one query from the metrics of the primary's pod.

use std::collections::BTreeSet;

use data_encoding::BASE64;
use serde_json::Value;
use verbund_model::resource::{Address, Millis, Postgres, WalEnd};

/// The port of PostgreSQL.
pub const PORT: u16 = 5432;
/// A setting of PostgreSQL: the `application_name` of the standby.
pub(super) const STANDBY: &str = "verbund.standby";
/// A setting of PostgreSQL: the round in which commits began to wait. It shows that this
/// configuration is in force, and not an earlier one with the same standby.
pub(super) const ROUND: &str = "verbund.round";

/// The query, in the format of CloudNativePG's exporter. The exporter leaves out columns that are
/// NULL. Until a replica has received a message, PostgreSQL shows the start of the connection as
/// both of its times.
pub(super) const QUERY: &str = r#"verbund_replica:
  target_databases: [postgres]
  query: >-
    SELECT (NOT pg_is_in_recovery())::int AS writable,
    (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END
    - '0/0'::pg_lsn)::float8 AS position,
    coalesce((SELECT max(flush_lsn - '0/0'::pg_lsn) FROM pg_stat_replication
    WHERE state = 'streaming' AND application_name = current_setting('verbund.standby', true)), -1)::float8 AS flushed,
    CASE WHEN strpos(current_setting('synchronous_standby_names'), '"' || current_setting('verbund.standby', true) || '"') > 0
    THEN coalesce(nullif(current_setting('verbund.round', true), ''), '-1')::float8 ELSE -1 END AS round,
    (SELECT count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming')::int AS receiving,
    (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'checkpointer'
    AND wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay'))::int AS reloads,
    (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND usename = 'streaming_replica'
    AND application_name ~ '-[0-9]+$' AND application_name !~ '^verbund-site-')::int AS local,
    (current_setting('fsync') = 'off' OR EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) AS setting
    WHERE setting ~* '^synchronous_commit=(?!(on|true|yes|1|remote_apply)$)'))::int AS skips,
    coalesce(current_setting('wal_keep_size', true) <> '512MB', false)::int AS own_wal_size,
    current_setting('server_version_num')::int / 10000 AS major,
    (SELECT ('x' || left(max(name COLLATE "C"), 8))::bit(32)::int FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$') AS timeline,
    coalesce(pg_last_wal_receive_lsn() - '0/0'::pg_lsn, -1)::float8 AS received,
    coalesce(latest_end_lsn - '0/0'::pg_lsn, -1)::float8 AS announced,
    coalesce(extract(epoch FROM least(last_msg_send_time, last_msg_receipt_time)) * 1000, -1)::float8 AS sent
    FROM (SELECT) AS one LEFT JOIN pg_stat_wal_receiver AS message
    ON message.status = 'streaming' AND last_msg_send_time <> last_msg_receipt_time
  metrics:
  - writable: {usage: GAUGE, description: 1 if the database accepts writes}
  - position: {usage: GAUGE, description: Position in the WAL that is on disk or replayed}
  - flushed: {usage: GAUGE, description: Position that the standby at the other site has on disk or -1}
  - round: {usage: GAUGE, description: Round since which commits wait for that standby or -1}
  - receiving: {usage: GAUGE, description: 1 if this replica receives WAL}
  - reloads: {usage: GAUGE, description: 1 if the checkpointer is ready to read a new configuration}
  - local: {usage: GAUGE, description: Number of instances at this site that stream from this one}
  - skips: {usage: GAUGE, description: 1 if a setting lets commits return before they are on disk at the standby}
  - own_wal_size: {usage: GAUGE, description: 1 if wal_keep_size is not the default of CloudNativePG}
  - major: {usage: GAUGE, description: Major version of PostgreSQL}
  - timeline: {usage: GAUGE, description: Newest timeline in the WAL}
  - received: {usage: GAUGE, description: Position that this replica has on disk or -1}
  - announced: {usage: GAUGE, description: End of the WAL in the last message of the primary or -1}
  - sent: {usage: GAUGE, description: Time of that message in milliseconds since 1970 or -1}
"#;

/// Log messages of a replica that can never catch up: the primary has deleted the WAL that it
/// needs, or has another history.
const HOPELESS: [&str; 2] =
    ["has already been removed", "forked off current database system timeline"];

/// Returns the name of the Service through which other sites reach a database.
#[must_use]
pub fn service_name(data: &Postgres) -> String {
    format!("{}-sites", data.postgres)
}

/// Returns true if the metrics say that the query failed because all connections are taken.
#[must_use]
pub fn is_full(metrics: &str) -> bool {
    failed_with(metrics, "SQLSTATE 53300")
}

/// Returns true if the metrics say that the pod runs without PostgreSQL, although nobody has fenced
/// it.
#[must_use]
pub fn is_down(metrics: &str) -> bool {
    failed_with(metrics, "dial unix")
        && metrics.lines().any(|line| line == "cnpg_collector_fencing_on 0")
}

fn failed_with(metrics: &str, cause: &str) -> bool {
    let is_error =
        |line: &&str| line.starts_with("cnpg_errors_total{errorUserQueries=\"verbund_replica ");
    metrics.lines().filter(is_error).any(|line| line.contains(cause))
}

/// Returns true if a line in the log of a replica suggests that it must be copied again. That alone
/// never deletes it.
#[must_use]
pub fn is_hopeless(line: &str) -> bool {
    // Messages of client sessions name a user, and may quote any text.
    !line.contains("\"user_name\"") && HOPELESS.iter().any(|message| line.contains(message))
}

/// One result of the query. Positions are bytes in the WAL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sample {
    pub writable: bool,
    /// A primary has everything before this position on disk, and a replica has replayed it.
    pub position: u64,
    /// The position that the standby has on disk. `None` if it does not stream.
    pub flushed: Option<u64>,
    /// The round since which commits wait for the standby. `None` if they do not wait.
    pub round: Option<u64>,
    /// True if this replica streams from its primary.
    pub receiving: bool,
    /// True if the checkpointer waits where it reads a new configuration. Only then does it make
    /// commits wait.
    pub reloads: bool,
    /// The number of other instances at this site that stream from this one.
    pub local_replicas: u64,
    /// True if a setting lets commits return before the standby has them.
    pub skips_standby: bool,
    /// True if `wal_keep_size` is not the operator's default.
    pub has_own_wal_size: bool,
    pub end: Option<WalEnd>,
    /// `None` unless this is a replica that has received a message on its present connection.
    pub stream: Option<Stream>,
}

/// The last message that a replica has received from its primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stream {
    /// The position that the replica has on disk.
    pub received: u64,
    /// The end of the primary's WAL when it sent the message.
    pub primary_end: u64,
    /// The time of the message, by the slower of the two clocks.
    pub sent: Millis,
}

impl Sample {
    /// Parses metrics in the text format of Prometheus. Returns `None` if values are missing that
    /// every release has queried.
    #[must_use]
    pub fn parse(metrics: &str) -> Option<Self> {
        let value = |wanted: &str| {
            let values = metrics
                .lines()
                .filter_map(|line| line.strip_prefix("cnpg_verbund_replica_")?.split_once(' '));
            let mut numbers = values
                .filter(|(name, _)| *name == wanted)
                .map(|(_, number)| number.trim().parse::<f64>());
            let number = numbers.next()?.ok().filter(|number| number.is_finite())?;
            Some((number >= 0.0).then_some(number as u64))
        };
        let known = |name: &str| value(name).flatten();
        let is_set = |name: &str| known(name).is_some_and(|number| number > 0);

        let (writable, position) = (known("writable")? == 1, known("position")?);
        let received = known("received").filter(|_| !writable);
        let end = || {
            let (major, timeline) =
                (known("major")?.try_into().ok()?, known("timeline")?.try_into().ok()?);
            Some(WalEnd { major, timeline, position: position.max(received.unwrap_or(0)) })
        };
        let stream = || {
            Some(Stream {
                received: received?,
                primary_end: known("announced")?,
                sent: known("sent")?,
            })
        };

        Some(Self {
            writable,
            position,
            flushed: value("flushed")?,
            round: value("round")?,
            receiving: known("receiving")? > 0,
            reloads: is_set("reloads"),
            local_replicas: known("local").unwrap_or(0),
            skips_standby: is_set("skips"),
            has_own_wal_size: is_set("own_wal_size"),
            end: end(),
            stream: stream(),
        })
    }
}

/// Returns the position of the old primary's last checkpoint, from a demotion token.
pub(super) fn end_of(token: &str) -> Option<u64> {
    let content: Value = serde_json::from_slice(&BASE64.decode(token.as_bytes()).ok()?).ok()?;
    let (high, low) = content["latestCheckpointREDOLocation"].as_str()?.split_once('/')?;
    let half = |text: &str| u32::from_str_radix(text, 16).ok().map(u64::from);
    Some(half(high)? << 32 | half(low)?)
}

/// What a driver reads about a database.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DatabaseReading {
    /// The pod of the primary, or of the instance that replicates from the other site.
    pub pod: Option<Value>,
    /// The metrics of that pod, or the reason why they cannot be read.
    pub metrics: Option<Result<String, String>>,
    /// The Service with the [`service_name`].
    pub service: Option<Value>,
}

impl DatabaseReading {
    /// Returns the names of the pod's containers in which plugins run. PostgreSQL reaches each
    /// through a socket in the folder `/plugins`, which other sidecars do not mount.
    #[must_use]
    pub fn plugins(&self) -> BTreeSet<String> {
        let spec = self.pod.as_ref().map_or(&Value::Null, |pod| &pod["spec"]);
        let lists = [&spec["initContainers"], &spec["containers"]].map(Value::as_array);
        let serves = |container: &&Value| {
            let mut mounts = container["volumeMounts"].as_array().into_iter().flatten();
            container["name"] != "postgres" && mounts.any(|one| one["mountPath"] == "/plugins")
        };

        let sidecars = lists.into_iter().flatten().flatten().filter(serves);
        sidecars.filter_map(|container| container["name"].as_str().map(str::to_owned)).collect()
    }

    /// Returns the address of the load balancer. Without one, returns that of the pod's node with
    /// the node port.
    #[must_use]
    pub fn address(&self) -> Option<Address> {
        let node = self.pod.as_ref().and_then(|pod| pod["status"]["hostIP"].as_str());
        crate::address::of_service(self.service.as_ref()?, node)
    }
}

/// What the agent knows about a database besides its objects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Seen {
    /// The last sample under the copy's present role and epoch.
    pub sample: Option<Sample>,
    /// The reason if a running pod gives no sample.
    pub trouble: Option<String>,
    /// The number of its volume claims. It is known only while no pod runs.
    pub claims: Option<usize>,
    /// True if its log shows that it can never catch up.
    pub hopeless: bool,
    /// True if it gives no sample because all its connections are taken.
    pub is_full: bool,
    /// True if its pod runs without PostgreSQL.
    pub is_down: bool,
    /// True if that has lasted so long that the pod must be replaced.
    pub needs_restart: bool,
    /// True if a planned move has waited too long for its demotion.
    pub is_demotion_late: bool,
    /// The containers of its pod in which plugins run.
    pub plugins: BTreeSet<String>,
    /// True if it runs an older major version than the manifest names.
    pub needs_upgrade: bool,
    /// The lineage during which its owner requested its deletion.
    pub released: Option<u64>,
}

impl Seen {
    /// Returns the end of the WAL of a replica that can never catch up.
    #[must_use]
    pub fn stuck_at(&self) -> Option<WalEnd> {
        let sample = self.sample.filter(|sample| !sample.writable && !sample.receiving)?;
        sample.end.filter(|_| self.hopeless || self.needs_upgrade)
    }
}
