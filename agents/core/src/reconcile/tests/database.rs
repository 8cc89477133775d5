//! A database follows the log: what its `Cluster` contains, when it stops, and when it is deleted.

mod backups;
mod distrusted;
mod forgotten;
mod planned_move;
mod stuck;
mod upgrades;

use data_encoding::BASE64;
use serde_json::Value;
use verbund_model::resource::{
    DatabaseCopy, DatabaseReport, FenceLevel, Mode, Postgres, ReplicaState, Replication, Stuck,
    WalEnd,
};
use verbund_model::{ClusterName, Document};

use super::*;
use crate::desired::{DesiredDatabase, DesiredSecret, Measuring, SecretContent};
use crate::observed::ObservedPod;
use crate::postgres::{Database, Observer, Sample, Seen};

const KINDS: [&str; 3] = [
    "postgresql.cnpg.io/v1/Cluster",
    "postgresql.cnpg.io/v1/ScheduledBackup",
    "barmancloud.cnpg.io/v1/ObjectStore",
];
const END: WalEnd = WalEnd { major: 17, timeline: 1, position: 100 };
const WRITABLE: Sample = Sample {
    writable: true,
    position: 100,
    flushed: None,
    round: None,
    receiving: false,
    reloads: true,
    local_replicas: 0,
    skips_standby: false,
    has_own_wal_size: false,
    end: Some(END),
    stream: None,
};
const REPLICA: Sample = Sample { writable: false, receiving: true, ..WRITABLE };

fn cluster(name: &str) -> ClusterName {
    name.parse().unwrap()
}

/// Returns the log of a database whose standby is current. This cluster is `alpha`.
pub(super) fn log(primary: &str, standby: &str) -> Replication {
    let copy = |port| DatabaseCopy {
        address: format!("192.0.2.1:{port}").parse().ok(),
        complete_until: Some(1),
        kept: false,
    };
    Replication {
        workload: "wohngeld".parse().unwrap(),
        primary: cluster(primary),
        epoch: 1,
        serving: true,
        standby: Some(cluster(standby)),
        state: ReplicaState::Current,
        round: 12,
        began: 10,
        lineage: 10,
        token: None,
        loss_accepted: None,
        copies: [(cluster("alpha"), copy(31_001)), (cluster("beta"), copy(31_002))].into(),
    }
}

/// Returns the log after a failover from `alpha` to `beta`.
fn failed_over(serving: bool, own: DatabaseCopy) -> Replication {
    let mut log = Replication {
        epoch: 2,
        serving,
        state: ReplicaState::Detached,
        lineage: 20,
        ..log("beta", "alpha")
    };
    log.copies.insert(cluster("alpha"), own);
    log
}

struct Site {
    toy: Toy,
    copy: DesiredCopy,
    seen: Seen,
    given: Given,
    /// The time at which the API server has created the `Cluster`.
    created: Option<&'static str>,
    /// The `wal_keep_size` that the operator's webhook fills in.
    default_wal_size: Option<&'static str>,
}

impl Site {
    fn new(role: DesiredRole) -> Self {
        let bootstrap =
            json!({ "initdb": { "database": "fach", "owner": "amt", "encoding": "UTF8" } });
        let database = json!({
            "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" },
            "spec": { "instances": 1, "bootstrap": bootstrap },
        });

        let mut copy = copy(
            Mode::Exclusive { fence: FenceLevel::Data },
            role,
            u64::from(role == DesiredRole::Active),
            &[deployment(), database],
        );
        copy.database = Some(DesiredDatabase {
            data: Postgres { postgres: "db".into(), wait: 0 },
            synchronous: true,
            replication: None,
            measuring: crate::Measuring::default(),
        });

        Self {
            toy: Toy::default(),
            copy,
            seen: Seen { claims: Some(0), ..Seen::default() },
            given: HELD,
            created: None,
            default_wal_size: None,
        }
    }

    fn primary() -> Self {
        let mut site = Self::new(DesiredRole::Active);
        site.run();
        site.seen.sample = Some(WRITABLE);
        site.follow(DesiredRole::Active, 1, log("alpha", "beta"));
        site
    }

    fn standby() -> Self {
        let mut site = Self::new(DesiredRole::Standby);
        let mut empty = Replication { state: ReplicaState::Detached, ..log("beta", "alpha") };
        empty.copies.remove(&cluster("alpha"));
        site.follow(DesiredRole::Standby, 0, empty);
        site.seen = Seen { sample: Some(REPLICA), ..Seen::default() };
        site.follow(DesiredRole::Standby, 0, log("beta", "alpha"));
        site
    }

    fn follow(&mut self, role: DesiredRole, epoch: u64, log: Replication) -> Vec<Action> {
        (self.copy.role, self.copy.epoch) = (role, epoch);
        self.copy.database.as_mut().unwrap().replication = Some(log);
        self.run()
    }

    /// The owner changes the `Cluster` in the manifests.
    fn write(&mut self, spec: Value) {
        let mut body = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" } });
        body["spec"] = spec;
        self.copy.manifests = [&deployment(), &body]
            .map(|one| verbund_model::Document::from_value(one).unwrap())
            .into();
        self.run();
    }

    /// The log learns this about the database here.
    fn compare(&mut self, stuck: Stuck) -> Vec<Action> {
        let check = json!({
            "workload": "wohngeld", "lineage": 10, "standby": "alpha", "stuck": stuck, "upgrading": false, "skipsStandby": false,
        "hasOwnWalSize": false,
        });
        let measuring =
            Measuring { check: serde_json::from_value(check).unwrap(), standby_has_lease: true };
        self.copy.database.as_mut().unwrap().measuring = measuring;
        self.run()
    }

    /// Runs some rounds, and returns all their actions.
    fn run(&mut self) -> Vec<Action> {
        let mut fixture = ClusterFixture::new();
        for kind in KINDS {
            fixture.scopes.insert(samples::kind(kind), Scope::Namespaced);
        }
        let mut all = Vec::new();
        for _ in 0..8 {
            let observed = self.toy.observe();
            let database = Database::of(&self.copy, &observed, &fixture.name, self.seen.clone());
            let context = Context { database: database.as_ref(), ..fixture.context() };
            let actions =
                reconcile(&self.copy.workload, Some(&self.copy), &observed, self.given, &context);

            // The operator owns the status, so it outlasts the agent's writes.
            let status = self.live().map(|live| live["status"].clone());
            actions.iter().for_each(|action| self.toy.carry_out(&action.act).unwrap());
            if let Some((live, status)) = self.live().zip(status) {
                live["status"] = status;
            }
            if let Some((default, live)) = self.default_wal_size.zip(self.live()) {
                let size = &mut live["spec"]["postgresql"]["parameters"]["wal_keep_size"];
                *size = size.as_str().unwrap_or(default).into();
            }
            if let Some((created, live)) = self.created.zip(self.live()) {
                live["metadata"]["creationTimestamp"] = created.into();
            }
            self.toy.settle();
            all.extend(actions);
        }
        all
    }

    fn live(&mut self) -> Option<&mut Value> {
        self.toy
            .objects
            .iter_mut()
            .find(|(key, _)| key.kind.kind == "Cluster")
            .map(|(_, body)| body)
    }

    fn spec(&mut self) -> Value {
        self.live().map_or(Value::Null, |live| live["spec"].clone())
    }

    fn pods(&self) -> Vec<&str> {
        self.toy.pods.keys().map(String::as_str).collect()
    }
}

fn reports(actions: &[Action]) -> Vec<&DatabaseReport> {
    actions
        .iter()
        .filter_map(|action| {
            if let Act::ReportDatabase { report } = &action.act { Some(report) } else { None }
        })
        .collect()
}

fn with_image(mut site: Site, image: &str) -> Site {
    site.write(json!({ "imageName": image }));
    site.live().unwrap()["status"]["currentPrimary"] = "db-0".into();
    site
}

#[test]
fn application_starts_once_the_log_knows_the_database() {
    let mut site = Site::new(DesiredRole::Active);
    site.seen.sample = Some(WRITABLE);
    site.run();
    assert_eq!(site.pods(), ["db-0"]);
    assert!(site.spec()["bootstrap"]["initdb"].is_object());
    site.follow(DesiredRole::Active, 1, log("alpha", "beta"));
    assert_eq!(site.pods(), ["db-0", "web-0", "web-1"]);
}

/// `verbund apply` creates a workload without manifests, which opens its namespace.
#[test]
fn application_waits_in_an_open_namespace_too() {
    let mut site = Site::new(DesiredRole::Active);
    settle(
        &mut site.toy,
        &DesiredCopy { manifests: [].into(), database: None, ..site.copy.clone() },
        HELD,
    );
    site.run();
    assert_eq!(site.pods(), ["db-0"]);
}

#[test]
fn commits_wait_exactly_while_the_log_says_so() {
    let mut site = Site::primary();
    for state in [
        ReplicaState::Detached,
        ReplicaState::Joining,
        ReplicaState::Streaming,
        ReplicaState::Current,
    ] {
        site.follow(DesiredRole::Active, 1, Replication { state, ..log("alpha", "beta") });
        let synchronous = &site.spec()["postgresql"]["synchronous"];
        assert_eq!(
            synchronous["standbyNamesPre"] == json!(["verbund-site-beta"]),
            state.is_synchronous(),
            "{state:?}"
        );
        assert_eq!(synchronous.is_null(), !state.is_synchronous());
    }
}

#[test]
fn new_cluster_is_a_copy_once_the_log_knows_the_database() {
    let mut primary = Site::primary();
    primary.toy.objects.retain(|key, _| key.kind.kind != "Cluster");
    primary.run();
    for mut site in [primary, Site::standby()] {
        let copy = json!({ "pg_basebackup": { "source": "verbund-first-copy", "database": "fach", "owner": "amt" } });
        assert_eq!(site.spec()["bootstrap"], copy);
    }
}

#[test]
fn first_copy_does_not_count_as_the_standby() {
    let spec = Site::standby().spec();
    let parameters = |name: &Value| {
        let mut all = spec["externalClusters"].as_array().unwrap().iter();
        all.find(|one| one["name"] == *name).unwrap()["connectionParameters"].clone()
    };
    let (copy, stream) = (
        parameters(&spec["bootstrap"]["pg_basebackup"]["source"]),
        parameters(&spec["replica"]["source"]),
    );
    assert_eq!((&copy["port"], &copy["application_name"]), (&json!("31002"), &Value::Null));
    assert_eq!(
        (&stream["port"], &stream["application_name"]),
        (&json!("31002"), &json!("verbund-site-alpha"))
    );
}

#[test]
fn promoted_standby_starts_the_application_once_it_is_writable() {
    let mut site = Site::standby();
    let promoted = Replication {
        serving: false,
        standby: None,
        state: ReplicaState::Detached,
        lineage: 20,
        ..log("alpha", "beta")
    };
    let actions = site.follow(DesiredRole::Active, 2, promoted);
    assert!(!acts(&actions).contains(&"pods"), "{actions:?}");
    let spec = site.spec();
    assert!(
        spec["replica"]["primary"] == "verbund-site-alpha"
            && spec["postgresql"]["synchronous"].is_null()
    );
    assert_eq!(site.pods(), ["db-0"]);
    site.seen.sample = Some(WRITABLE);
    site.run();
    assert_eq!(site.pods(), ["db-0", "web-0", "web-1"]);
}

#[test]
fn lost_lease_stops_the_application_but_not_the_database() {
    let mut site = Site::primary();
    let before = site.spec();
    site.given = LOST;
    site.run();
    site.toy.scale_up(1);
    assert_eq!((site.spec(), site.pods()), (before, vec!["db-0"]));
}

#[test]
fn former_primary_stops_unchanged_and_is_deleted_once_the_log_allows_it() {
    let mut site = Site::primary();
    let (before, has_rows) = (site.spec(), log("alpha", "beta").copies[&cluster("alpha")].clone());
    assert!(
        acts(&site.follow(DesiredRole::Stopping, 1, failed_over(false, has_rows.clone())))
            .contains(&"receipt")
    );
    site.follow(DesiredRole::Standby, 0, failed_over(false, has_rows));
    assert_eq!((site.spec(), site.pods()), (before, vec![]));
    // Its volumes must be gone before the new copy starts.
    site.seen = Seen { claims: Some(1), ..Seen::default() };
    site.follow(DesiredRole::Standby, 0, failed_over(true, DatabaseCopy::default()));
    assert!(site.live().is_none());
    site.seen.claims = Some(0);
    site.run();
    assert!(site.spec()["bootstrap"]["pg_basebackup"].is_object() && site.pods() == ["db-0"]);
}

#[test]
fn kept_database_is_deleted_only_at_its_owners_request() {
    let mut site = Site::primary();
    let (before, kept) =
        (site.spec(), DatabaseCopy { address: None, complete_until: Some(1), kept: true });
    // A request from before the failover does not count.
    site.seen = Seen { released: Some(10), ..Seen::default() };
    let actions = site.follow(DesiredRole::Standby, 0, failed_over(true, kept));
    assert!(
        matches!(phase(&actions), Some(CopyPhase::Failed { reason }) if reason.contains("verbund delete data"))
    );
    assert!(reports(&actions).is_empty() && site.pods().is_empty());
    site.seen.released = Some(20);
    assert_eq!(reports(&site.run())[0], &DatabaseReport::Discarded { lineage: 20 });
    assert_eq!(site.spec(), before);
    site.follow(DesiredRole::Standby, 0, failed_over(true, DatabaseCopy::default()));
    assert!(site.live().is_none());
}

#[test]
fn database_of_unknown_origin_is_kept() {
    for lineage in [json!(null), json!("9"), json!("21")] {
        let mut site = Site::primary();
        site.live().unwrap()["metadata"]["annotations"][names::LINEAGE] = lineage;
        site.follow(DesiredRole::Standby, 0, failed_over(true, DatabaseCopy::default()));
        assert!(site.live().is_some() && site.pods().is_empty());
    }
}

#[test]
fn promoted_database_is_kept_if_the_log_names_another_primary() {
    for state in [ReplicaState::Current, ReplicaState::Detached] {
        let mut site = Site::primary();
        site.seen.hopeless = true;

        let actions =
            site.follow(DesiredRole::Standby, 0, Replication { state, ..log("beta", "alpha") });
        assert!(site.live().is_some() && site.pods().is_empty() && reports(&actions).is_empty());
    }
}

#[test]
fn lost_lease_stops_a_database_whose_commits_do_not_wait() {
    for (role, state) in [
        (DesiredRole::Active, ReplicaState::Detached),
        (DesiredRole::Stopping, ReplicaState::Streaming),
    ] {
        let mut site = Site::primary();
        let log = Replication { state, ..log("alpha", "beta") };
        site.follow(DesiredRole::Active, 1, log.clone());

        site.given = LOST;
        site.follow(role, 1, log);
        site.toy.scale_up(1);

        assert!(site.pods().is_empty(), "{role:?}: {:?}", site.pods());
    }
}

#[test]
fn restarted_agent_without_a_lease_stops_a_promoted_database() {
    let mut site = Site::standby();
    let promoted = Replication {
        serving: false,
        standby: None,
        state: ReplicaState::Detached,
        ..log("alpha", "beta")
    };
    let without_state = |site: &Site| {
        acts(&reconcile(
            &site.copy.workload,
            None,
            &site.toy.observe(),
            LOST,
            &ClusterFixture::new().context(),
        ))
        .len()
    };

    assert_eq!(without_state(&site), 0);
    site.follow(DesiredRole::Active, 2, promoted);
    assert_ne!(without_state(&site), 0);
}

#[test]
fn lost_lease_stops_a_primary_if_a_third_database_could_be_promoted() {
    let (mut site, mut log) = (Site::primary(), log("alpha", "beta"));
    log.copies.insert(cluster("gamma"), log.copies[&cluster("beta")].clone());

    site.given = LOST;
    site.follow(DesiredRole::Active, 1, log);

    assert!(site.pods().is_empty());
}

/// Gives a primary two instances, of which these are ready. Returns the spec of its `Cluster`.
fn with_ready(site: &mut Site, ready: &[&str]) -> Value {
    site.write(json!({ "instances": 2 }));
    site.seen.sample = ready
        .contains(&"db-0")
        .then_some(Sample { local_replicas: u64::from(ready.len() > 1), ..WRITABLE });
    site.live().unwrap()["status"] = json!({
        "currentPrimary": "db-0", "targetPrimary": "db-0", "instanceNames": ["db-0", "db-1"],
        "instancesStatus": { "healthy": ready },
    });
    site.run();
    site.spec()
}

#[test]
fn commits_wait_for_a_second_instance_only_while_it_is_ready() {
    let mut site = Site::primary();

    let both = with_ready(&mut site, &["db-0", "db-1"]);
    let synchronous = &both["postgresql"]["synchronous"];
    assert!(
        synchronous["number"] == 2
            && synchronous["failoverQuorum"] == true
            && both["failoverDelay"].is_null()
    );
    assert_eq!(with_ready(&mut site, &[]), both, "nothing changes while the primary is down");

    let alone = with_ready(&mut site, &["db-0"]);
    let synchronous = &alone["postgresql"]["synchronous"];
    assert!(
        synchronous["number"] == 1
            && synchronous["standbyNamesPre"] == json!(["verbund-site-beta"])
    );
    assert_eq!(alone["failoverDelay"], i32::MAX);
    assert_eq!(
        with_ready(&mut site, &["db-1"]),
        alone,
        "the instance that was down must not be promoted"
    );
}

#[test]
fn commits_do_not_wait_for_an_instance_that_is_ready_but_behind() {
    let mut site = Site::primary();
    let spec = with_ready(&mut site, &["db-0", "db-1", "db-2"]);

    assert!(spec["postgresql"]["synchronous"]["number"] == 1 && spec["failoverDelay"] == i32::MAX);
}

#[test]
fn other_instances_stop_while_the_primary_has_no_pod_and_none_may_replace_it() {
    for (ready, stops) in [(&["db-0"][..], true), (&["db-0", "db-1"], false)] {
        let mut site = Site::primary();
        with_ready(&mut site, ready);
        site.toy.pods.insert(
            "db-1".into(),
            ObservedPod { name: "db-1".into(), ..site.toy.pods["db-0"].clone() },
        );
        site.run();
        assert!(site.pods().contains(&"db-1"));

        site.toy.pods.get_mut("db-0").unwrap().ended = true;
        site.run();
        assert_eq!(site.pods().contains(&"db-1"), !stops);
    }
}

#[test]
fn rejected_manifest_falls_back_to_the_last_one_with_the_logs_decisions() {
    let mut site = Site::primary();
    site.write(json!({ "instances": 1 }));
    let before = site.toy.objects.clone();
    site.write(json!({ "instances": 0 }));
    site.toy.objects = before;

    let actions = site.follow(
        DesiredRole::Active,
        1,
        Replication { state: ReplicaState::Detached, ..log("alpha", "beta") },
    );
    let fallbacks = actions.iter().filter_map(|action| match &action.act {
        Act::Apply { object } => Some(&object.fallback.as_ref()?.body["spec"]),
        _ => None,
    });

    let [fallback] = fallbacks.collect::<Vec<_>>()[..] else { panic!("{actions:?}") };
    assert!(fallback["instances"] == 1 && fallback["postgresql"]["synchronous"].is_null());
}

#[test]
fn unknown_kind_in_the_manifests_does_not_make_commits_wait() {
    let mut site = Site::primary();
    let unknown =
        json!({ "apiVersion": "example.org/v1", "kind": "Unknown", "metadata": { "name": "one" } });
    site.copy.manifests = site
        .copy
        .manifests
        .iter()
        .cloned()
        .chain(verbund_model::Document::from_value(&unknown))
        .collect();

    site.follow(
        DesiredRole::Active,
        1,
        Replication { state: ReplicaState::Detached, ..log("alpha", "beta") },
    );
    assert!(site.spec()["postgresql"]["synchronous"].is_null());
}

#[test]
fn copy_keeps_more_wal_only_if_the_primary_does() {
    let mut site = Site::standby();
    site.default_wal_size = Some("512MB");
    site.run();
    site.write(json!({ "storage": { "size": "40Gi" } }));
    assert_eq!(site.spec()["postgresql"]["parameters"]["wal_keep_size"], "512MB");

    let check = json!({ "workload": "wohngeld", "lineage": 10, "upgrading": false, "skipsStandby": false, "hasOwnWalSize": true });
    let measuring =
        Measuring { check: serde_json::from_value(check).unwrap(), standby_has_lease: true };
    site.copy.database.as_mut().unwrap().measuring = measuring;
    site.run();
    assert_eq!(site.spec()["postgresql"]["parameters"]["wal_keep_size"], "10240MB");
}

#[test]
fn receiving_instance_is_replaced_only_once_the_standby_is_detached() {
    let mut site = Site::standby();
    site.write(json!({ "instances": 3 }));
    assert_eq!(site.spec()["failoverDelay"], i32::MAX);

    site.follow(
        DesiredRole::Standby,
        0,
        Replication { state: ReplicaState::Detached, ..log("beta", "alpha") },
    );
    assert!(site.spec()["failoverDelay"].is_null());
}

#[test]
fn pod_without_postgres_is_replaced() {
    let mut site = with_image(Site::standby(), "postgres:16.4");
    site.seen = Seen { is_down: true, ..Seen::default() };
    let restarts =
        |actions: Vec<Action>| actions.iter().any(|action| action.why == Why::BlocksPrimary);
    assert!(!restarts(site.run()));

    site.seen.needs_restart = true;
    assert!(restarts(site.run()));
}

#[test]
fn owners_settings_come_before_the_defaults() {
    let mut site = Site::primary();
    site.write(json!({ "storage": { "size": "40Gi" } }));
    let spec = site.spec();
    assert!(
        spec["postgresql"]["parameters"]["wal_keep_size"] == "10240MB"
            && spec["monitoring"]["disableDefaultQueries"] == true
    );

    let postgres = json!({ "parameters": { "wal_keep_size": "1GB" }, "pg_hba": ["host app app 10.0.0.0/8 scram-sha-256"] });
    site.write(json!({ "storage": { "size": "40Gi" }, "postgresql": postgres, "monitoring": {} }));
    let spec = site.spec();
    assert!(
        spec["postgresql"]["parameters"]["wal_keep_size"] == "1GB"
            && spec["monitoring"]["disableDefaultQueries"].is_null()
    );
    assert_eq!(
        spec["postgresql"]["pg_hba"],
        json!([postgres["pg_hba"][0], "hostnossl all all all reject"])
    );
}

#[test]
fn messages_are_english_even_if_the_owner_chooses_german() {
    let mut site = Site::primary();
    site.write(json!({ "postgresql": { "parameters": { "lc_messages": "de_DE.UTF-8" } } }));

    assert_eq!(site.spec()["postgresql"]["parameters"]["lc_messages"], "C");
}

#[test]
fn fields_of_wrong_types_do_not_panic() {
    for spec in [
        json!(1),
        json!({ "postgresql": [], "managed": { "services": 1 }, "externalClusters": {}, "bootstrap": { "a": 1 } }),
    ] {
        let mut site = Site::standby();
        let body = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" }, "spec": spec });
        site.copy.manifests = [verbund_model::Document::from_value(&body).unwrap()].into();
        site.follow(DesiredRole::Active, 1, log("alpha", "beta"));
        assert!(site.spec()["postgresql"]["synchronous"].is_object());
    }
}

#[test]
fn only_secrets_with_passwords_get_the_reload_label() {
    let database = json!({
        "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" },
        "spec": {
            "instances": 1, "bootstrap": { "initdb": { "secret": { "name": "owner" } } },
            "managed": { "roles": [{ "name": "reader", "passwordSecret": { "name": "reader" } }] },
        },
    });
    let secret =
        |name: &str| json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name } });
    let content = SecretContent::Opened { data: Default::default() };
    let sealed = DesiredSecret { name: "owner".parse().unwrap(), stamp: "1-1".into(), content };

    let mut site = Site::new(DesiredRole::Active);
    let manifests = [database, secret("reader"), secret("other")];
    site.copy.manifests = manifests.iter().map(|one| Document::from_value(one).unwrap()).collect();
    site.copy.secrets = vec![sealed].into();
    site.run();

    let secrets = site.toy.objects.iter().filter(|(key, _)| key.kind.kind == "Secret");
    let watched: Vec<(&str, bool)> = secrets
        .map(|(key, body)| {
            (key.name.as_str(), body["metadata"]["labels"]["cnpg.io/reload"] == "true")
        })
        .collect();
    assert_eq!(watched, [("other", false), ("owner", true), ("reader", true)]);
}
