use proptest::prelude::*;
use serde_json::json;
use verbund_model::resource::ReplicaState::{Current, Detached, Joining, Streaming};

use verbund_model::resource::{DatabaseCheck, Lag, Measurement, WalEnd};

use super::lag::LagMeter;
use super::*;
use crate::desired::Measuring;

const ROUND: u64 = 12;

fn log(state: ReplicaState) -> Replication {
    let log = json!({
        "workload": "w", "primary": "a", "epoch": 1, "serving": true, "standby": "b", "state": state, "round": ROUND,
        "began": 1, "lineage": 1, "copies": {},
    });
    serde_json::from_value(log).unwrap()
}

fn sample(position: u64, flushed: Option<u64>, round: Option<u64>) -> Option<Sample> {
    Some(Sample { writable: true, position, flushed, round, reloads: true, ..Sample::default() })
}

/// Returns the reports for samples that are one second apart.
fn reports(state: ReplicaState, samples: &[Option<Sample>]) -> Vec<Option<ReplicaState>> {
    let (mut tracker, log) = (Tracker::default(), log(state));
    (0..)
        .zip(samples)
        .map(|(second, sample)| tracker.see(&log, true, *sample, second * 1_000))
        .collect()
}

#[test]
fn standby_joins_once_it_keeps_up() {
    assert_eq!(
        reports(Detached, &[sample(9, None, None), sample(9, Some(1), None)]),
        [None, Some(Streaming)]
    );
    let samples =
        [sample(10, Some(1), None), sample(20, Some(5), None), sample(30, Some(20), None)];
    assert_eq!(reports(Streaming, &samples), [None, None, Some(Joining)]);
    let mut tracker = Tracker::default();
    assert!(samples.iter().all(|sample| tracker.see(&log(Streaming), false, *sample, 0).is_none()));
}

#[test]
fn standby_is_current_once_it_has_everything_from_before_commits_waited() {
    let waits = Some(ROUND);
    let samples = [
        sample(10, Some(10), waits),
        sample(20, Some(15), waits),
        sample(30, Some(19), waits),
        sample(40, Some(29), waits),
        sample(50, Some(30), waits),
    ];
    assert_eq!(reports(Joining, &samples), [None, None, None, None, Some(Current)]);
}

#[test]
fn standby_is_not_current_while_the_checkpointer_is_busy() {
    let idle = sample(10, Some(10), Some(ROUND));
    let busy = idle.map(|sample| Sample { reloads: false, ..sample });

    assert_eq!(reports(Joining, &[busy; 20]), [None; 20]);
    assert_eq!(reports(Joining, &[busy, busy, idle, busy]), [None, None, None, Some(Current)]);
}

#[test]
fn standby_that_goes_back_joins_again() {
    let at = |flushed| sample(20, flushed, Some(ROUND));

    assert_eq!(
        reports(Current, &[at(Some(20)), at(None), at(Some(15))]),
        [None, None, Some(Joining)]
    );
}

/// Returns the lag after each message, as the received position and the primary's end. They are two
/// seconds apart.
fn lags(messages: &[Option<(u64, u64)>]) -> Vec<Option<Lag>> {
    let mut meter = LagMeter::default();
    let times = (0..).step_by(2_000);
    let stream = |sent, (received, primary_end)| Stream { received, primary_end, sent };
    times
        .zip(messages)
        .map(|(now, message)| meter.see(message.map(|one| stream(now, one)), now))
        .collect()
}

#[test]
fn lag_is_small_while_the_standby_reaches_the_last_end() {
    assert_eq!(lags(&[Some((10, 10)), Some((15, 20)), Some((25, 30))]), [Some(Lag::Small); 3]);
}

#[test]
fn lag_counts_from_the_last_message_that_the_standby_has_reached() {
    assert_eq!(
        lags(&[Some((10, 10)), Some((20, 20)), None, None, None, None]).pop(),
        Some(Some(Lag::Since(0)))
    );

    let slow = [(1, 10), (2, 20), (3, 30), (4, 40), (20, 50)].map(Some);
    assert_eq!(lags(&slow), [None, None, None, Some(Lag::Unknown), Some(Lag::Since(0))]);
}

const END: WalEnd = WalEnd { major: 17, timeline: 1, position: 10 };

/// Returns what the agent of `here` reports after one look. The primary is `a`.
fn observed(
    here: &str,
    state: ReplicaState,
    measuring: Measuring,
    seen: &Seen,
) -> Vec<DatabaseReport> {
    let role = if here == "a" { DesiredRole::Active } else { DesiredRole::Standby };
    let mut copy =
        crate::samples::copy(verbund_model::resource::Mode::Parallel { copies: 1 }, role, 1, &[]);
    let data = Postgres { postgres: "db".into(), wait: 0 };
    copy.database =
        Some(DesiredDatabase { data, synchronous: true, replication: Some(log(state)), measuring });

    Observer::default().see(&copy, &here.parse().unwrap(), seen, 0)
}

fn measuring(lag: Lag, stuck: Option<Stuck>) -> Measuring {
    let check = json!({
        "workload": "w", "lineage": 1, "standby": "b", "lag": lag, "stuck": stuck, "upgrading": false, "skipsStandby": false,
        "hasOwnWalSize": false,
    });
    Measuring {
        check: Some(serde_json::from_value::<DatabaseCheck>(check).unwrap()),
        standby_has_lease: true,
    }
}

#[test]
fn full_primary_detaches_its_standby_unless_that_keeps_up() {
    let (full, fine) = (Seen { is_full: true, ..Seen::default() }, measuring(Lag::Small, None));
    let silent = Measuring { standby_has_lease: false, ..fine.clone() };

    assert_eq!(observed("a", Current, fine, &full), []);
    for news in [measuring(Lag::Since(1), None), silent] {
        assert_eq!(
            observed("a", Current, news.clone(), &full),
            [DatabaseReport::Standby { round: ROUND, state: Detached }]
        );
        assert_eq!(
            observed("a", Current, news, &Seen::default()),
            [],
            "a primary that is down detaches nothing"
        );
    }
}

#[test]
fn primary_compares_only_after_its_upgrade() {
    let asked = measuring(Lag::Unknown, Some(Stuck { end: END, contained: None, proofs: 0 }));
    let sample = sample(10, Some(10), None).map(|sample| Sample { end: Some(END), ..sample });
    let before = Seen { sample, needs_upgrade: true, ..Seen::default() };

    let upgrading = DatabaseReport::Measured(Measurement::Upgrading { round: ROUND });
    assert_eq!(observed("a", Current, measuring(Lag::Small, None), &before), [upgrading]);
    assert_eq!(observed("a", Detached, asked.clone(), &before), []);

    let compared = DatabaseReport::Measured(Measurement::Compared {
        round: ROUND,
        standby: END,
        primary: END,
    });
    assert!(
        observed("a", Detached, asked, &Seen { needs_upgrade: false, ..before })
            .contains(&compared)
    );
}

#[test]
fn standby_reports_once_that_it_is_stuck() {
    let seen = Seen {
        sample: Some(Sample { end: Some(END), ..Sample::default() }),
        hopeless: true,
        ..Seen::default()
    };
    let report = |stuck| observed("b", Detached, measuring(Lag::Unknown, stuck), &seen);

    assert_eq!(
        report(None),
        [DatabaseReport::Measured(Measurement::Stuck { round: ROUND, end: END })]
    );
    assert_eq!(report(Some(Stuck { end: END, contained: None, proofs: 0 })), []);
}

#[test]
fn errors_in_the_metrics_show_whether_postgres_is_full_or_down() {
    let error = |text| {
        format!(
            "cnpg_errors_total{{errorUserQueries=\"verbund_replica on db postgres: {text}\"}} 1\n"
        )
    };

    assert!(is_full(&error("FATAL: remaining connection slots are reserved (SQLSTATE 53300)")));
    assert!(!is_full(&error("FATAL: the database system is starting up (SQLSTATE 57P03)")));

    let without_socket =
        |fenced| error("dial error: dial unix") + &format!("cnpg_collector_fencing_on {fenced}\n");
    assert!(is_down(&without_socket(0)) && !is_down(&without_socket(1)));
}

#[test]
fn pod_is_replaced_once_after_a_long_time_without_postgres() {
    let mut observer = Observer::default();
    let looks = [(0, true), (40, false), (42, true), (86, true), (88, true), (90, true)];

    let restarts = looks.map(|(second, is_down)| {
        observer.needs_restart(&Seen { is_down, ..Seen::default() }, second * 1_000)
    });

    assert_eq!(restarts, [false, false, false, false, true, false]);
}

#[test]
fn configuration_of_another_round_proves_nothing() {
    for round in [None, Some(ROUND - 1)] {
        assert_eq!(reports(Joining, &[sample(10, Some(10), round); 4]), [None; 4]);
        assert_eq!(reports(Current, &[sample(10, Some(10), round)]), [Some(Joining)]);
    }
}

#[test]
fn commits_stop_waiting_for_an_absent_or_stalled_standby() {
    let (there, absent, stalled) = (
        sample(10, Some(10), Some(ROUND)),
        sample(10, None, Some(ROUND)),
        sample(20, Some(10), Some(ROUND)),
    );
    assert_eq!(reports(Current, &[there, absent, absent]), [None, None, Some(Detached)]);
    assert_eq!(reports(Current, &[stalled; 8]).pop(), Some(Some(Streaming)));
    assert_eq!(reports(Current, &[there; 20]), [None; 20]);
}

#[test]
fn standby_stays_current_while_the_primary_does_not_answer() {
    let (there, absent) = (sample(10, Some(10), Some(ROUND)), sample(10, None, Some(ROUND)));
    assert_eq!(reports(Current, &[there, None, None, None, absent, there]), [None; 6]);
}

#[test]
fn parses_metrics_of_the_exporter() {
    let metrics = "# TYPE cnpg_verbund_replica_flushed gauge\ncnpg_verbund_replica_flushed -1\n\
        cnpg_verbund_replica_position 1.099511627777e+12\ncnpg_verbund_replica_receiving 0\ncnpg_verbund_replica_round 12\n\
        cnpg_verbund_replica_reloads 1\ncnpg_verbund_replica_writable 1\n";
    assert_eq!(Sample::parse(metrics), sample((1 << 40) + 1, None, Some(12)));
    assert_eq!(Sample::parse(&metrics.replace("round 12", "round NaN")), None);
    assert_eq!(Sample::parse(&metrics.replace("_writable", "_other")), None);
}

#[test]
fn address_is_that_of_the_load_balancer_or_the_node() {
    let address = |ingress: Value| {
        let ports = json!([{ "port": 5432, "nodePort": 31_000 }]);
        let service = Some(
            json!({ "spec": { "ports": ports }, "status": { "loadBalancer": { "ingress": ingress } } }),
        );
        let pod = Some(json!({ "status": { "hostIP": "2001:db8::1" } }));
        DatabaseReading { pod, metrics: None, service }.address().map(|address| address.to_string())
    };
    assert_eq!(address(json!([{ "hostname": "db.example" }])).as_deref(), Some("db.example:5432"));
    assert_eq!(address(Value::Null).as_deref(), Some("[2001:db8::1]:31000"));
    assert_eq!(address(json!([{ "hostname": "a sslmode=disable" }])), None);
}

#[test]
fn client_cannot_make_a_replica_look_hopeless() {
    assert!(is_hopeless(
        r#"{"record":{"message":"requested WAL segment 0001 has already been removed"}}"#
    ));
    assert!(!is_hopeless(
        r#"{"record":{"user_name":"app","message":"syntax error at has already been removed"}}"#
    ));
}

proptest! {
    #[test]
    fn parsers_accept_any_text(text in "(cnpg_verbund_replica_(writable|position|flushed|round|receiving) \\PC{0,9}\n){0,6}") {
        let _ = (Sample::parse(&text), sample::end_of(&text));
        let token = json!({ "latestCheckpointREDOLocation": text.replace(' ', "/") }).to_string();
        let _ = sample::end_of(&data_encoding::BASE64.encode(token.as_bytes()));
    }
}
