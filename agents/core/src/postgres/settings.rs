//! Settings of a `Cluster` that replication between sites needs. Most apply only if the manifest
//! says nothing else.

use serde_json::{Value, json};

use super::Database;
use super::fields::{push, set};
use super::sample::service_name;
use verbund_model::quantity::Quantity;

/// Key of the query in its ConfigMap.
pub(super) const QUERIES: &str = "queries";
const WAL_KEEP_SIZE: &str = "wal_keep_size";
/// CloudNativePG's default for it, in MiB.
const DEFAULT_WAL_MIB: u64 = 512;

impl Database<'_> {
    pub(super) fn add_settings(&self, body: &mut Value) {
        // A demotion must not wait until clients disconnect.
        set(body, &["spec", "smartShutdownTimeout"], 0);
        // The agent searches the log for English messages.
        set(body, &["spec", "postgresql", "parameters", "lc_messages"], "C");
        // The owner's rules come first. CloudNativePG's last rule would accept passwords without
        // TLS.
        push(body, &["spec", "postgresql", "pg_hba"], "hostnossl all all all reject".into());

        self.add_query(body);
        self.add_wal_for_standby(body);
    }

    fn add_query(&self, body: &mut Value) {
        // Each sample runs all queries, and the default ones measure the size of every database.
        if body["spec"]["monitoring"].is_null() {
            set(body, &["spec", "monitoring", "disableDefaultQueries"], true);
        }

        let query = json!({ "name": service_name(self.data()), "key": QUERIES });
        push(body, &["spec", "monitoring", "customQueriesConfigMap"], query);
        set(body, &["spec", "monitoring", "metricsQueriesTTL"], "100ms");
    }

    /// Keeps WAL for an absent standby: a quarter of the volume, or half of a volume for WAL alone.
    fn add_wal_for_standby(&self, body: &mut Value) {
        if !wal_keep_size(body).is_null() || self.may_lack_room_for_wal() {
            return;
        }

        let share = mebibytes(&body["spec"]["walStorage"]).map(|size| size / 2);
        let share = share.or_else(|| mebibytes(&body["spec"]["storage"]).map(|size| size / 4));
        if let Some(share) = share.filter(|share| *share > DEFAULT_WAL_MIB) {
            set(body, &["spec", "postgresql", "parameters", WAL_KEEP_SIZE], format!("{share}MB"));
        }
    }

    /// Returns true for an existing database that keeps the default amount of WAL, and for its
    /// copies.
    fn may_lack_room_for_wal(&self) -> bool {
        let has_default =
            self.live.as_deref().map(|live| *wal_keep_size(live) == format!("{DEFAULT_WAL_MIB}MB"));
        let check = self.wanted.measuring.check.as_ref();
        let primary_has_more =
            !self.is_primary() && check.is_some_and(|check| check.has_own_wal_size);

        has_default.unwrap_or_else(|| self.is_copy()) && !primary_has_more
    }
}

fn wal_keep_size(cluster: &Value) -> &Value {
    &cluster["spec"]["postgresql"]["parameters"][WAL_KEEP_SIZE]
}

fn mebibytes(storage: &Value) -> Option<u64> {
    let size = storage["size"]
        .as_str()
        .or(storage["pvcTemplate"]["resources"]["requests"]["storage"].as_str())?;
    Some(Quantity::parse(size)?.whole() >> 20)
}
