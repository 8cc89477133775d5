//! Usage, costs and availability of an order, month by month.

use verbund_model::catalogue::{MonthlyStatement, OrderStep};
use verbund_model::local::Month;
use verbund_model::resource::{CopyPhase, Millis};
use verbund_model::{Accepted, Command};

use crate::market::{DAY, Market, ordered_spec, workload};
use crate::scenario::{restored, unreachable};
use crate::support::build::name;

mod gaps;

const HOUR: Millis = DAY / 24;

fn month(text: &str) -> Month {
    name(text)
}

/// Returns a market whose order has been active since before this month, at the start of the month.
fn active_in(text: &str) -> Market {
    let mut market = Market::new();
    market.wait_until(month(text).start() - DAY);
    market.activate(&[]);
    market.wait_until(month(text).start());
    market
}

fn lines(statement: &MonthlyStatement) -> Vec<String> {
    let used = statement.lines.iter().filter(|line| line.measure.0 != 0);
    used.map(|line| format!("{} {} {} = {}", line.plan, line.quantity, line.unit, line.cost))
        .collect()
}

fn usage(quantity: &str, month: Option<&str>) -> OrderStep {
    OrderStep::Usage { unit: name("backup"), quantity: name(quantity), month: month.map(name) }
}

#[test]
fn months_in_which_clocks_change_have_743_and_745_hours() {
    let mut market = active_in("2027-03");
    market.wait_until(month("2027-11").start());
    let (march, october) = (market.statement("2027-03"), market.statement("2027-10"));
    assert_eq!(
        lines(&march),
        ["s 1 month = 80", "s 743 cpu-hour = 14.86", "s 7430 storage-gib-hour = 1.49"]
    );
    assert_eq!(
        lines(&october),
        ["s 1 month = 80", "s 745 cpu-hour = 14.9", "s 7450 storage-gib-hour = 1.49"]
    );
    assert_eq!(
        (march.closed, march.total, march.availability),
        (true, name("96.35"), Some(name("100")))
    );
    assert_eq!(verbund_model::instant::rfc3339(march.until), "2027-03-31T22:00:00.000Z");
    assert_eq!(lines(&market.statement("2027-02"))[0], "s 1 once = 10");
}

#[test]
fn figures_do_not_depend_on_when_the_month_is_closed() {
    let run = |closes_in_time: bool| {
        let mut market = active_in("2027-03");
        let later = month("2027-06").start() + DAY;
        if closes_in_time {
            market.wait_until(later)
        } else {
            market.keep_quorum_until(later)
        }
        market.step(OrderStep::End {});
        ["2027-03", "2027-04", "2027-05"].map(|text| {
            restored(&market.scenario.federation.state)
                .statement(&(name("db"), month(text)))
                .unwrap()
                .value
                .clone()
        })
    };
    assert_eq!(run(true), run(false));
}

#[test]
fn closing_a_month_early_changes_nothing() {
    let mut market = active_in("2027-03");
    assert!(matches!(
        market.scenario.federation.act(&market.scenario.node(1), Command::CloseMonth {}),
        Accepted::Unchanged { .. }
    ));
}

#[test]
fn change_of_plan_splits_the_month() {
    let mut market = active_in("2027-04");
    market.wait(15 * DAY);
    market.step(market.changing("17.1", "m"));
    market.step(OrderStep::Approve {});
    market.step(OrderStep::Provided {});
    market.wait_until(month("2027-06").start());
    let months: Vec<String> = lines(&market.statement("2027-04"))
        .into_iter()
        .filter(|line| line.contains("month"))
        .collect();
    assert_eq!(months, ["s 0.5 month = 40", "m 0.5 month = 100"]);
    assert_eq!(lines(&market.statement("2027-05")), ["m 1 month = 200"]);
}

#[test]
fn loss_of_a_site_counts_as_downtime_until_another_copy_is_ready() {
    let mut market = active_in("2027-04");
    let lost = market.cluster();
    market.scenario.find(&unreachable(lost.strip_prefix("c-").unwrap(), 0));
    market.wait(HOUR);
    market.report(CopyPhase::Ready);
    market.wait_until(month("2027-05").start());
    let april = market.statement("2027-04");
    assert_eq!((april.downtime_millis / 1000, april.planned_downtime_millis), (3600, 0));
    assert_eq!(april.availability, Some(name("99.861")));
}

#[test]
fn downtime_after_a_change_is_planned_for_one_hour_only() {
    let mut market = active_in("2027-04");
    let changed = |priority| {
        workload(
            "b",
            Some("kost"),
            verbund_model::resource::WorkloadSpec { priority, ..ordered_spec() },
        )
    };
    market.provide(changed(2));
    market.report(CopyPhase::Failed { reason: "crash".to_owned() });
    market.wait(2 * HOUR);
    // Another change must not excuse an outage that has already begun.
    market.provide(changed(3));
    market.wait(HOUR);
    market.report(CopyPhase::Ready);
    let april = market.statement("2027-04");
    assert_eq!(
        [april.planned_downtime_millis, april.downtime_millis].map(|millis| (millis + 500) / 1000),
        [3600, 7200]
    );
}

#[test]
fn only_storage_counts_after_the_end_and_only_while_it_is_retained() {
    let mut market = active_in("2027-04");
    market.wait_until(month("2027-05").start() - 10 * DAY);
    market.step(OrderStep::End {});
    market.delete_workload();
    market.step(OrderStep::Stopped {});
    market.wait_until(month("2027-07").start());
    let may = market.statement("2027-05");
    assert!(
        matches!(&lines(&may)[..], [only] if only.starts_with("s 4800.0") && only.ends_with("storage-gib-hour = 0.96")),
        "{may:?}"
    );
    assert_eq!((may.availability, market.statement("2027-06").total), (None, name("0")));
}

#[test]
fn reported_usage_replaces_and_a_closed_month_is_corrected_in_the_running_one() {
    let mut market = active_in("2027-04");
    market.step(usage("4", None));
    market.step(usage("10", None));
    assert!(matches!(market.step(usage("10", None)), Accepted::Unchanged { .. }));
    market.wait_until(month("2027-05").start());
    let april = market.statement("2027-04");
    assert_eq!(lines(&april).last().unwrap(), "s 10 backup = 5");
    market.step(usage("7", Some("2027-04")));
    assert!(matches!(market.step(usage("7", Some("2027-04"))), Accepted::Unchanged { .. }));
    let correction = market.statement("2027-05").lines.pop().unwrap();
    assert_eq!((correction.corrects, correction.cost), (Some(month("2027-04")), name("-1.5")));
    assert_eq!(market.statement("2027-04"), april);
    market.refused_step(usage("1", Some("2027-06")), "db.2027-06");
    market.refused_step(
        OrderStep::Usage { unit: name("cpu-hour"), quantity: name("1"), month: None },
        "reported unit cpu-hour",
    );
}

#[test]
fn usage_has_the_price_of_the_present_plan() {
    let (mut market, mut offer) = (Market::new(), verbund_samples::offer());
    offer["plans"][1]["prices"][0] = serde_json::json!({"unit": "backup", "euros": "9"});
    market.provide(crate::market::publish("postgresql", &offer));
    market.activate(&[]);
    for plan in ["m", "s"] {
        market.step(market.changing("17.1", plan));
        market.step(OrderStep::Provided {});
    }
    market.step(usage("2", None));
    let statement = &market.scenario.federation.state.statements().last().unwrap().value;
    let backups = statement.lines.iter().filter(|line| line.unit.as_str() == "backup");
    assert_eq!(backups.map(|line| line.cost.to_string()).collect::<Vec<_>>(), ["1", "0"]);
}

#[test]
fn version_without_a_workload_is_not_measured() {
    let (mut market, mut offer) = (Market::sharing(), verbund_samples::offer());
    offer["version"] = "18".into();
    market.provide(crate::market::publish("postgresql", &offer));
    market.step(market.changing("18", "s"));
    market.step(OrderStep::Provided {});
    market.wait(70 * DAY);
    assert_eq!(
        market.scenario.federation.state.statements().last().unwrap().value.availability,
        None
    );
}
