use proptest::prelude::*;
use serde_json::json;
use verbund_model::resource::ReplicaState::{Current, Detached, Joining, Streaming};

use super::*;

const ROUND: u64 = 12;

fn log(state: ReplicaState) -> Replication {
    let log = json!({
        "workload": "w", "primary": "a", "epoch": 1, "serving": true, "standby": "b", "state": state, "round": ROUND,
        "began": 1, "lineage": 1, "copies": {},
    });
    serde_json::from_value(log).unwrap()
}

const fn sample(position: u64, flushed: Option<u64>, round: Option<u64>) -> Option<Sample> {
    Some(Sample { writable: true, position, flushed, round, receiving: false })
}

/// Returns the reports for samples that are one second apart.
fn reports(state: ReplicaState, samples: &[Option<Sample>]) -> Vec<Option<ReplicaState>> {
    let (mut tracker, log) = (Tracker::default(), log(state));
    (0..).zip(samples).map(|(second, sample)| tracker.see(&log, true, *sample, second * 1_000)).collect()
}

#[test]
fn standby_joins_once_it_keeps_up() {
    assert_eq!(reports(Detached, &[sample(9, None, None), sample(9, Some(1), None)]), [None, Some(Streaming)]);
    let samples = [sample(10, Some(1), None), sample(20, Some(5), None), sample(30, Some(20), None)];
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
        sample(40, Some(20), waits),
    ];
    assert_eq!(reports(Joining, &samples), [None, None, None, Some(Current)]);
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
    let (there, absent, stalled) =
        (sample(10, Some(10), Some(ROUND)), sample(10, None, Some(ROUND)), sample(20, Some(10), Some(ROUND)));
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
        cnpg_verbund_replica_writable 1\n";
    assert_eq!(Sample::parse(metrics), sample((1 << 40) + 1, None, Some(12)));
    assert_eq!(Sample::parse(&metrics.replace("round 12", "round NaN")), None);
    assert_eq!(Sample::parse(&metrics.replace("_writable", "_other")), None);
}

#[test]
fn address_is_that_of_the_load_balancer_or_the_node() {
    let address = |ingress: Value| {
        let ports = json!([{ "port": 5432, "nodePort": 31_000 }]);
        let service = Some(json!({ "spec": { "ports": ports }, "status": { "loadBalancer": { "ingress": ingress } } }));
        let pod = Some(json!({ "status": { "hostIP": "2001:db8::1" } }));
        DatabaseReading { pod, metrics: None, service }.address().map(|address| address.to_string())
    };
    assert_eq!(address(json!([{ "hostname": "db.example" }])).as_deref(), Some("db.example:5432"));
    assert_eq!(address(Value::Null).as_deref(), Some("[2001:db8::1]:31000"));
    assert_eq!(address(json!([{ "hostname": "a sslmode=disable" }])), None);
}

#[test]
fn client_cannot_make_a_replica_look_hopeless() {
    assert!(is_hopeless(r#"{"record":{"message":"requested WAL segment 0001 has already been removed"}}"#));
    assert!(!is_hopeless(r#"{"record":{"user_name":"app","message":"syntax error at has already been removed"}}"#));
}

proptest! {
    #[test]
    fn parsers_accept_any_text(text in "(cnpg_verbund_replica_(writable|position|flushed|round|receiving) \\PC{0,9}\n){0,6}") {
        let _ = (Sample::parse(&text), sample::end_of(&text));
        let token = json!({ "latestCheckpointREDOLocation": text.replace(' ', "/") }).to_string();
        let _ = sample::end_of(&data_encoding::BASE64.encode(token.as_bytes()));
    }
}
