//! A database exchanges no rows with an excluded or suspended site (I7).

use verbund_model::resource::DataReport;

use super::*;
use crate::desired::SecretText;
use crate::distrust::Distrust;
use crate::postgres::{credentials, exposure, trusted_standby};

fn distrusting_beta() -> Distrust {
    let (clusters, source) = ([cluster("beta")].into(), Some(cluster("beta")));
    Distrust { clusters, source, ..Distrust::default() }
}

fn cut_off_standby() -> Site {
    let mut site = Site::standby();
    assert!(!site.pods().is_empty());
    (site.copy.distrust, site.given.now) = (distrusting_beta(), 500);
    site.run();
    site
}

fn promoted_log() -> Replication {
    Replication { epoch: 2, serving: false, lineage: 20, standby: None, ..log("alpha", "beta") }
}

#[test]
fn standby_stops_and_keeps_its_database() {
    let mut site = cut_off_standby();
    assert!(site.pods().is_empty() && site.live().is_some());

    // The source's own reports may claim that this database is outdated.
    site.follow(DesiredRole::Standby, 0, failed_over(true, DatabaseCopy::default()));
    assert!(site.pods().is_empty() && site.live().is_some());
}

#[test]
fn standby_reports_the_first_time_at_which_nothing_ran() {
    let mut site = cut_off_standby();
    (site.copy.distrust.awaits_cut_off, site.given.now) = (true, 900);

    let report = Act::ReportData { report: DataReport::CutOff { at: 500 } };
    assert!(site.run().iter().any(|action| action.act == report));
}

#[test]
fn standby_follows_again_after_a_suspension() {
    let mut site = cut_off_standby();
    site.copy.distrust = Distrust::default();
    site.run();

    assert!(!site.pods().is_empty());
    assert_eq!(Facts::read(site.toy.namespace().unwrap()).cut_off, 0);
}

#[test]
fn daemon_stops_a_standby_without_a_desired_state() {
    let mut site = Site::standby();
    let (given, fixture) = (Given { is_barred: true, ..LOST }, ClusterFixture::new());

    for action in
        reconcile(&site.copy.workload, None, &site.toy.observe(), given, &fixture.context())
    {
        site.toy.carry_out(&action.act).unwrap();
    }
    site.toy.settle();
    assert!(site.pods().is_empty());
}

#[test]
fn namespace_opens_only_after_the_promotion() {
    let mut site = cut_off_standby();
    site.copy.distrust.source = None;
    let actions = site.follow(DesiredRole::Active, 2, promoted_log());

    let promotes = |action: &Action| matches!(&action.act, Act::Apply { object } if object.body["spec"]["replica"]["primary"] == "verbund-site-alpha");
    let opens = |action: &Action| matches!(action.act, Act::EnsureNamespace { .. });
    assert!(actions.iter().position(promotes).unwrap() < actions.iter().position(opens).unwrap());
    assert!(!site.pods().is_empty());
}

/// The position of the old primary's last checkpoint.
const LAST_ROWS: u64 = 0x300_0028;

/// Returns the target of a move whose old site is distrusted before a sample has shown its last rows.
fn target_of_move() -> Site {
    let mut site = Site::standby();
    site.copy.distrust = Distrust { source: None, ..distrusting_beta() };
    site.seen.sample = None;
    let token = Some(BASE64.encode(br#"{"latestCheckpointREDOLocation":"0/3000028"}"#));
    let actions =
        site.follow(DesiredRole::Active, 2, Replication { token, lineage: 10, ..promoted_log() });

    let stops = |action: &Action| matches!(action.act, Act::DeletePods { grace: 0 });
    assert!(actions.iter().any(stops));
    assert!(!site.spec().to_string().contains("31002"), "it has the old primary's address");
    assert_eq!(site.pods(), ["db-0"]);
    site
}

fn replay(site: &mut Site, position: u64) -> Vec<Action> {
    site.seen.sample = Some(Sample { position, ..REPLICA });
    site.run()
}

#[test]
fn move_ends_without_its_distrusted_source_if_the_last_rows_are_here() {
    let mut site = target_of_move();
    assert_eq!(site.spec()["replica"]["primary"], "verbund-site-beta");

    replay(&mut site, LAST_ROWS + 1);
    assert_eq!(site.spec()["replica"]["primary"], "verbund-site-alpha");
    assert!(site.spec()["replica"]["promotionToken"].is_string());
}

#[test]
fn move_fetches_missing_rows_only_after_the_suspension() {
    let mut site = target_of_move();
    let actions = replay(&mut site, LAST_ROWS);
    assert!(format!("{:?}", phase(&actions)).contains("verbund failover wohngeld --to alpha"));

    site.copy.distrust = Distrust::default();
    site.run();
    assert!(site.spec().to_string().contains("31002"));
    assert_eq!(site.spec()["replica"]["primary"], "verbund-site-beta");
    assert!(site.spec()["replica"]["promotionToken"].is_null());
}

#[test]
fn commits_do_not_wait_for_an_excluded_standby() {
    let mut site = Site::primary();
    assert!(site.spec()["postgresql"]["synchronous"].is_object());
    site.copy.distrust.has_excluded_standby = true;
    site.run();
    assert!(site.spec()["postgresql"]["synchronous"].is_null());

    site.given = LOST;
    site.run();
    assert!(site.pods().is_empty(), "it acknowledges rows alone, so it needs the lease");
}

#[test]
fn only_exposed_credentials_close_the_port() {
    let secret = |name: &str, key: &str, value: Value| DesiredSecret {
        name: name.parse().unwrap(),
        stamp: "1-1".to_owned(),
        content: SecretContent::Opened {
            data: [(key.to_owned(), SecretText::new(value.to_string().as_bytes()))].into(),
        },
    };
    let sealed = |part: &str, key: &str| {
        let body = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "login" }, "stringData": { key: "x" } });
        secret(part, "manifests", json!([body]))
    };

    let mut site = Site::primary();
    site.write(json!({ "bootstrap": { "initdb": { "secret": { "name": "login" } } } }));
    site.copy.secrets = ["db-sites-ca", "mail"].map(|name| secret(name, "key", json!(1))).into();
    site.copy.sealed_manifests =
        [sealed("user", "username"), sealed("password", "password")].into();

    let cases =
        [("db-sites-ca", "db-sites-ca"), ("password", "login"), ("copy-of-db-app", "db-app")];
    for (exposed, wanted) in cases.into_iter().chain([("mail", ""), ("user", "")]) {
        site.copy.distrust.exposed = [exposed.parse().unwrap()].into();
        assert_eq!(String::from_iter(exposure(&site.copy).known), wanted, "{exposed}");
    }

    site.copy.distrust.exposed = ["db-sites-ca", "password"].map(|one| one.parse().unwrap()).into();
    site.copy.distrust.changed = ["password".parse().unwrap()].into();
    assert_eq!(String::from_iter(exposure(&site.copy).changed), "login");
}

#[test]
fn credentials_are_those_of_the_replicated_database() {
    let object = |kind: &str, name: &str, spec: Value| {
        let body = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": kind, "metadata": { "name": name }, "spec": spec });
        Document::from_value(&body).unwrap()
    };
    let role = |cluster: &str| {
        let spec = json!({ "cluster": { "name": cluster }, "passwordSecret": { "name": format!("role-of-{cluster}") } });
        object("DatabaseRole", cluster, spec)
    };
    let other = object("Cluster", "cache", json!({ "superuserSecret": { "name": "cache-admin" } }));

    let mut site = Site::primary();
    site.copy.manifests = [other, role("cache"), role("db")].into();
    let found = Vec::from_iter(credentials(&site.copy));
    assert_eq!(found, ["db-app", "db-sites-ca", "db-superuser", "role-of-db"]);
}

#[test]
fn demoted_primary_does_not_follow_a_distrusted_target() {
    let mut site = Site::primary();
    site.follow(DesiredRole::Stopping, 1, log("alpha", "beta"));
    assert_eq!(site.pods(), ["db-0"]);

    site.copy.distrust = Distrust { source: None, ..distrusting_beta() };
    assert!(acts(&site.run()).contains(&"receipt") && site.pods().is_empty());
}

#[test]
fn stopped_standby_reports_no_lag() {
    let (site, mut observer) = (cut_off_standby(), Observer::default());
    for now in [0, 60_000, 120_000] {
        assert_eq!(observer.see(&site.copy, &cluster("alpha"), &Seen::default(), now), []);
    }
}

#[test]
fn only_a_standby_that_confirms_its_session_keeps_it() {
    let is_spared = |state, lag: &str| {
        let mut site = Site::primary();
        let check = json!({ "workload": "wohngeld", "lineage": 10, "standby": "beta", "lag": lag,
            "upgrading": false, "skipsStandby": false, "hasOwnWalSize": false });
        site.copy.database.as_mut().unwrap().measuring =
            Measuring { check: serde_json::from_value(check).unwrap(), standby_has_lease: true };
        site.follow(DesiredRole::Active, 1, Replication { state, ..log("alpha", "beta") });
        trusted_standby(&site.copy).is_some()
    };

    assert!(is_spared(ReplicaState::Current, "small"));
    assert!(!is_spared(ReplicaState::Current, "unknown"));
    assert!(!is_spared(ReplicaState::Detached, "small"));
}

#[test]
fn old_primary_of_a_move_may_open_its_port_for_the_last_rows() {
    let (mut site, mut fixture) = (Site::standby(), ClusterFixture::new());
    fixture.scopes.insert(samples::kind(KINDS[0]), Scope::Namespaced);

    for token in [None, Some("token".to_owned())] {
        let (may_open, state) = (token.is_some(), ReplicaState::Detached);
        let log = Replication { serving: false, token, state, ..log("beta", "alpha") };
        site.follow(DesiredRole::Standby, 0, log);
        assert_eq!(
            has_new_credentials(&site.copy, &site.toy.observe(), &fixture.context()),
            may_open
        );
    }
}

#[test]
fn port_opens_only_once_the_cluster_has_the_new_ca() {
    let (mut site, mut fixture) = (Site::primary(), ClusterFixture::new());
    fixture.scopes.insert(samples::kind(KINDS[0]), Scope::Namespaced);
    let has_it =
        |site: &Site| has_new_credentials(&site.copy, &site.toy.observe(), &fixture.context());

    for stamp in ["1-1", "1-2"] {
        let data = [("ca.key".to_owned(), SecretText::new(stamp.as_bytes()))].into();
        let (name, content) = ("db-sites-ca".parse().unwrap(), SecretContent::Opened { data });
        site.copy.secrets = [DesiredSecret { name, stamp: stamp.to_owned(), content }].into();
        assert!(!has_it(&site));
        site.run();
        assert!(has_it(&site));
    }
}
