//! Time without a quorum never counts as available.

use verbund_machine::Entry;
use verbund_machine::limits::CLOSING_BATCH;
use verbund_model::Command;
use verbund_model::catalogue::{MonthlyStatement, OrderStep};
use verbund_model::resource::{CopyPhase, FenceLevel, Millis, Mode, WorkloadSpec};

use super::{HOUR, month};
use crate::market::{DAY, Market, ordered_spec, workload};
use crate::scenario::restored;
use crate::support::build::name;

const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Guard };
const PARALLEL: Mode = Mode::Parallel { copies: 1 };

/// Returns a market whose order became active one day before the end of April.
fn active(format: u32, mode: Mode) -> Market {
    let mut market = Market::with_format(format);
    market.wait_until(month("2027-04").end() - DAY);
    market.step(market.placing("s", &[]));
    market.step(OrderStep::SetAccess { access: market.sealed(&["kost", "b"]) });
    market.provide(workload("b", Some("kost"), WorkloadSpec { mode, ..ordered_spec() }));
    market.report(CopyPhase::Ready);
    market.step(OrderStep::Provided {});
    market
}

/// Lets time pass without any entry.
fn lose_quorum(market: &mut Market, millis: Millis) {
    let end = market.scenario.federation.state.time() + millis;
    market.scenario.federation.wait_until(end);
}

/// Returns the time that was not measured, and the unplanned downtime.
fn missing(statement: &MonthlyStatement) -> (Millis, Millis) {
    (statement.unmeasured_millis, statement.downtime_millis)
}

fn april_after(mut market: Market) -> MonthlyStatement {
    market.do_due_work();
    market.wait_until(month("2027-04").end());
    market.statement("2027-04")
}

#[test]
fn gap_is_not_measured_for_a_parallel_workload() {
    let mut market = active(7, PARALLEL);
    lose_quorum(&mut market, 6 * HOUR);
    let april = april_after(market);
    assert_eq!((missing(&april), april.availability), ((6 * HOUR, 0), Some(name("100"))));
    assert_eq!(april.measured_millis.div_ceil(HOUR), 18);
}

#[test]
fn gap_is_downtime_for_an_exclusive_workload() {
    let mut market = active(7, EXCLUSIVE);
    lose_quorum(&mut market, 6 * HOUR);
    let april = april_after(market);
    assert_eq!((missing(&april), april.availability), ((0, 6 * HOUR), Some(name("74.999"))));
}

#[test]
fn gap_ends_at_the_time_that_is_set_back() {
    let mut market = active(8, EXCLUSIVE);
    lose_quorum(&mut market, 6 * HOUR);

    let f = &mut market.scenario.federation;
    let right = crate::repairs::jump(f, 30);
    // This gap lies wholly in the wrong time.
    crate::repairs::jump(f, 1);
    crate::repairs::set_back(f, right);

    assert_eq!(missing(&april_after(market)), (0, 6 * HOUR));
}

#[test]
fn gap_does_not_hide_an_outage() {
    let mut market = active(7, PARALLEL);
    market.report(CopyPhase::Failed { reason: "crash".to_owned() });
    lose_quorum(&mut market, 6 * HOUR);
    market.do_due_work();
    let april = market.statement("2027-04");
    assert_eq!((april.unmeasured_millis, april.downtime_millis / HOUR), (0, 6));
}

#[test]
fn gap_of_100_days_is_split_between_its_months() {
    for (mode, availability) in [(PARALLEL, None), (EXCLUSIVE, Some(name("0")))] {
        let mut market = active(7, mode);
        lose_quorum(&mut market, 100 * DAY);
        market.do_due_work();

        let all = ["2027-04", "2027-05", "2027-06", "2027-07", "2027-08"]
            .map(|text| market.statement(text));
        let lost = all.each_ref().map(|one| one.unmeasured_millis + one.downtime_millis);
        assert_eq!(
            (&lost[1..4], lost.iter().sum()),
            (&[31 * DAY, 30 * DAY, 31 * DAY][..], 100 * DAY)
        );
        assert_eq!((all[2].closed, all[2].availability), (true, availability));
    }
}

#[test]
fn format_6_counts_a_gap_as_available() {
    let mut market = active(6, EXCLUSIVE);
    lose_quorum(&mut market, HOUR);
    assert_eq!(market.do_due_work(), 0);

    lose_quorum(&mut market, 100 * DAY);
    market.do_due_work();
    let june = market.statement("2027-06");
    assert_eq!((missing(&june), june.availability), ((0, 0), Some(name("100"))));
}

#[test]
fn gap_does_not_change_the_costs() {
    let total = |format| {
        let mut market = active(format, EXCLUSIVE);
        lose_quorum(&mut market, 40 * DAY);
        market.do_due_work();
        market.statement("2027-05").total
    };
    assert_eq!(total(7), total(6));
}

#[test]
fn quiet_federation_with_elections_has_no_gap() {
    let mut market = active(7, EXCLUSIVE);
    let (before, mut entries) = (market.statement("2027-04"), 0);
    for round in 0..1800 {
        // The leader looks for due work every 2 s. Now and then, 40 s pass until there is a new
        // leader.
        market.scenario.federation.clock += if round % 89 == 88 { 40_000 } else { 2_000 };
        entries += market.do_due_work();
    }
    assert!((55..=75).contains(&entries), "{entries} entries in 74 minutes");
    assert_eq!(market.statement("2027-04"), before, "these entries must not wake watchers");
    assert_eq!(missing(&april_after(market)), (0, 0));
}

#[test]
fn gap_begins_above_two_minutes() {
    for (pause, downtime) in [(120_000, 0), (120_001, 120_001)] {
        let mut market = active(7, EXCLUSIVE);
        lose_quorum(&mut market, pause);
        assert_eq!(missing(&april_after(market)), (0, downtime));
    }
}

#[test]
fn log_stays_quiet_without_a_measured_order() {
    let mut market = Market::new();
    lose_quorum(&mut market, DAY);
    assert_eq!(market.do_due_work(), 0);
}

#[test]
fn gaps_that_refused_entries_end_survive_a_restart() {
    let mut market = active(7, PARALLEL);
    for _ in 0..2 {
        lose_quorum(&mut market, HOUR);
        let entry = Entry { stamp: market.scenario.federation.clock, envelope: Vec::new() };
        market.scenario.federation.apply_bytes(&entry.to_bytes());
    }
    market.scenario.federation.state = restored(&market.scenario.federation.state);
    assert_eq!(missing(&april_after(market)), (2 * HOUR, 0));
}

#[test]
fn change_right_after_a_gap_counts_it_once() {
    let mut market = active(7, PARALLEL);
    lose_quorum(&mut market, HOUR);
    market.step(OrderStep::Usage { unit: name("backup"), quantity: name("1"), month: None });
    assert_eq!(missing(&market.statement("2027-04")), (HOUR, 0));

    lose_quorum(&mut market, HOUR);
    market.report(CopyPhase::Failed { reason: "crash".to_owned() });
    market.do_due_work();
    assert_eq!(missing(&market.statement("2027-04")), (2 * HOUR, 0));
}

#[test]
fn many_orders_count_a_gap_in_batches() {
    let mut market = Market::sharing();
    for number in 0..CLOSING_BATCH {
        let access = OrderStep::SetAccess { access: market.sealed(&["kost", "b"]) };
        for step in [market.placing("s", &[]), access, OrderStep::Provided {}] {
            let author = market.author(&step);
            market
                .scenario
                .federation
                .act(&author, Command::Order { name: name(&format!("db-{number}")), step });
        }
    }
    lose_quorum(&mut market, HOUR);
    assert_eq!(market.do_due_work(), 2);

    // The shared workload has no ready copy, but each statement must reach the end of the gap.
    let all: Vec<_> =
        market.scenario.federation.state.statements().map(|held| missing(&held.value)).collect();
    assert_eq!(all.len(), CLOSING_BATCH + 1);
    assert!(all.iter().all(|(unmeasured, down)| unmeasured + down >= HOUR), "{all:?}");
}

#[test]
fn statements_of_format_6_keep_their_bytes() {
    let mut market = active(6, PARALLEL);
    market.wait(2 * DAY);
    for one in [market.statement("2027-04"), market.statement("2027-05")] {
        let names = (&one.order, one.month, &one.customer, &one.provider, &one.entry);
        let times = (one.measured_millis, one.planned_downtime_millis, one.downtime_millis);
        let fields = (
            names,
            one.closed,
            one.until,
            &one.lines,
            one.total,
            times,
            one.availability,
            &one.meter,
        );
        let bytes = postcard::to_vec(&fields).unwrap();
        assert_eq!(postcard::to_vec(&one).unwrap(), bytes);
        assert_eq!(postcard::from_bytes::<MonthlyStatement>(&bytes).unwrap(), one);
        assert_eq!(serde_json::to_value(&one).unwrap().get("unmeasuredMillis"), None);
    }
}

#[test]
fn unmeasured_time_survives_a_snapshot() {
    let mut market = active(7, PARALLEL);
    lose_quorum(&mut market, 2 * DAY);
    market.do_due_work();

    let state = restored(&market.scenario.federation.state);
    for text in ["2027-04", "2027-05"] {
        let held = state.statement(&(name("db"), month(text))).unwrap();
        assert!(held.value.unmeasured_millis > 0);
        assert_eq!(held.value, market.statement(text));
    }
}

#[test]
fn announced_absence_is_planned_downtime_for_an_exclusive_workload() {
    for (mode, minutes) in [(EXCLUSIVE, 1), (PARALLEL, 0)] {
        let mut market = active(7, mode);
        let scenario = &mut market.scenario;
        let placed = scenario
            .federation
            .state
            .placements()
            .flat_map(|held| &held.value.copies)
            .find(|copy| copy.epoch > 0);
        let cluster = placed.unwrap().cluster.as_str();
        let site =
            ["c-nord", "c-site-b", "c-site-c"].iter().position(|one| *one == cluster).unwrap();

        scenario
            .federation
            .act(&scenario.chefs[site].clone(), crate::absences::accepting(scenario, site, 5));
        scenario.federation.clock += 60_000;
        scenario.federation.act(&scenario.node(0), crate::absences::back(scenario, site));

        let april = april_after(market);
        assert_eq!((april.planned_downtime_millis / 60_000, april.downtime_millis), (minutes, 0));
    }
}
