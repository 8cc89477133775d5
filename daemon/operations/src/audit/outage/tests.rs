use serde_json::json;

use super::GoalResult::{Met, Missed, NoGoal, Unknown};
use super::*;

/// The site was last heard at 100 s. Its lease ended at 119 s, and the new copy was ready at 130 s.
fn failover() -> Outage {
    let step =
        |at: u64, event| json!({ "index": at, "at": at * 1_000, "event": event, "by": null });
    serde_json::from_value(json!({
        "workload": "kfz", "number": 109, "organisation": "kiel", "cluster": "nord-1", "rto": 30, "rpo": 30,
        "cause": { "siteLost": { "site": "nord" } }, "began": 100_000, "isBeginKnown": true, "ended": 130_000,
        "change": "chg-1", "rows": null, "files": null, "leftVolumes": false, "omitted": 0,
        "steps": [
            step(109, json!({ "siteLost": "nord" })),
            step(119, json!({ "leaseEnded": "nord-1" })),
            step(121, json!({ "started": "sued-1" })),
            step(130, json!({ "ready": "sued-1" })),
        ],
    }))
    .unwrap()
}

#[test]
fn rto_is_met_only_by_an_outage_with_a_known_beginning_and_end() {
    for (outage, now, result) in [
        (failover(), 999_000, Met),
        (Outage { rto: 29, ..failover() }, 0, Missed),
        (Outage { rto: 0, ..failover() }, 0, NoGoal),
        (Outage { is_begin_known: false, ..failover() }, 0, Unknown),
        (Outage { is_begin_known: false, rto: 29, ..failover() }, 0, Missed),
        (Outage { ended: None, ..failover() }, 130_000, Unknown),
        (Outage { ended: None, ..failover() }, 130_001, Missed),
    ] {
        assert_eq!(Report::new(outage.clone(), now).rto_result, result, "{outage:?}");
    }
}

#[test]
fn rpo_is_unknown_if_it_depends_on_when_the_old_copy_stopped() {
    for (since, result) in [(89_000, Met), (88_999, Unknown), (70_000, Unknown), (69_999, Missed)] {
        let outage = Outage { files: Some(Missing::Since(since)), ..failover() };
        assert_eq!(Report::new(outage, 0).rpo_result, result, "{since}");
    }
}

#[test]
fn worst_loss_decides_about_the_rpo() {
    let (nothing, recent) = (Some(Missing::Nothing), Some(Missing::Since(99_000)));

    for (outage, result) in [
        (failover(), NoGoal),
        (Outage { rows: nothing, files: recent, ..failover() }, Met),
        (Outage { rows: recent, ..failover() }, Met),
        (Outage { rows: recent, files: nothing, ..failover() }, Missed),
        (Outage { rows: Some(Missing::Unknown), files: nothing, ..failover() }, Unknown),
        (Outage { rows: nothing, left_volumes: true, ..failover() }, Missed),
        (Outage { rows: nothing, ended: None, ..failover() }, Unknown),
        (Outage { rows: recent, ended: None, ..failover() }, Unknown),
    ] {
        assert_eq!(Report::new(outage.clone(), 0).rpo_result, result, "{outage:?}");
    }
}

#[test]
fn report_names_what_the_federation_cannot_know() {
    let doubts = |outage| Report::new(outage, 0).doubts;
    assert_eq!(doubts(failover()), [Doubt::MayHaveAnswered, Doubt::PathToUsers]);

    let (cause, steps) = (OutageCause::NoLease, Vec::new());
    let unseen = Outage { cause, steps, is_begin_known: false, ended: None, ..failover() };
    assert_eq!(doubts(unseen), [Doubt::EarlierBegin, Doubt::NoVerdict]);
}

#[test]
fn copy_without_a_guard_may_write_until_its_stop_is_confirmed() {
    let mut outage = Outage { files: Some(Missing::Since(99_000)), ..failover() };
    outage.steps.truncate(2);
    let event = OutageEvent::Stopped(outage.cluster.clone());
    outage.steps.push(OutageStep { index: 700, at: 700_000, event, by: None });
    outage.ended = Some(710_000);

    assert_eq!(window(&outage, 99_000), Window { shortest: 1_000, longest: 601_000 });
    assert_eq!(Report::new(outage, 0).rpo_result, Unknown);
}

#[test]
fn deletion_of_the_workload_ends_its_outage_in_an_export() {
    let older = Outage { number: 5, ..failover() };
    let mut seen = Seen::default();
    seen.note([older, Outage { ended: None, ..failover() }].iter(), 121_000);
    seen.note(std::iter::empty(), 125_000);
    seen.note(std::iter::empty(), 500_000);

    let reports = seen.reports(999_000);

    let row = |one: &Report| (one.duration, one.rto_result, one.has_recovered());
    let rows: Vec<_> = reports.iter().map(row).collect();
    assert_eq!(rows, [(25_000, Unknown, false), (30_000, Met, true)]);
}
