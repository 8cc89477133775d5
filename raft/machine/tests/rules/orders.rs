//! The states of an order, who may change them, and what an order ties to its workload.

use serde_json::json;
use verbund_model::catalogue::{Order, OrderState as State, OrderStep as Step};
use verbund_model::local::{Month, months_later};
use verbund_model::resource::{Action, CopyPhase, Schutzbedarf, UserRole};
use verbund_model::{Accepted, Command, Hash};

use crate::exclusions::{exclude, organisation_order};
use crate::market::{DAY, Market, order, ordered_spec, publish, shared_workload, workload};
use crate::scenario::{restored, unreachable};
use crate::support::build::name;

/// Returns a market whose order has this state.
fn reaching(state: State) -> Market {
    let (mut market, reason) = (Market::new(), "nein".to_owned());
    match state {
        State::Waiting | State::Refused | State::Withdrawn => {
            market.step(market.placing("m", &[]));
        }
        State::Failed => drop(market.step(market.placing("s", &[]))),
        State::Providing => market.begin(&[]),
        _ => market.activate(&[]),
    }

    let steps = match state {
        State::Refused => vec![Step::Refuse { reason }],
        State::Failed => vec![Step::Fail { reason }],
        State::Withdrawn | State::Ending => vec![Step::End {}],
        State::Retained => vec![Step::End {}, Step::Stopped {}],
        State::Closed => {
            vec![Step::End {}, Step::Stopped {}, Step::ReleaseData {}, Step::Cleared {}]
        }
        _ => vec![],
    };
    for step in steps {
        if step == (Step::Stopped {}) {
            market.delete_workload();
        }
        market.step(step);
    }

    assert_eq!(market.state(), state);
    market
}

#[test]
fn each_step_is_refused_outside_its_states() {
    use State::{Active, Ending, Providing, Retained, Waiting};
    for state in State::ALL {
        let (mut market, reason) = (reaching(*state), || "nein".to_owned());
        let access = market.sealed(&["kost", "b"]);

        for (step, possible) in [
            (market.changing("17.1", "s"), &[Active][..]),
            (Step::ReleaseData {}, &[Retained]),
            (Step::Approve {}, &[Waiting]),
            (Step::Refuse { reason: reason() }, &[Waiting]),
            (Step::SetAccess { access }, &[Providing, Active]),
            (Step::Provided {}, &[Providing]),
            (Step::Fail { reason: reason() }, &[Providing]),
            (Step::Terminate { reason: reason() }, &[Active]),
            (Step::Stopped {}, &[Ending]),
            (Step::Cleared {}, &[Retained]),
            (Step::Exported { digest: Hash([1; 32]) }, &[Active]),
            (Step::Drilled { seconds: 1 }, &[Active]),
        ] {
            if !possible.contains(state) {
                market.refused_step(step, &format!("has the state {state}"));
            }
        }
    }
}

#[test]
fn only_its_party_takes_a_step() {
    let mut market = reaching(State::Waiting);
    let (customer, provider, third) =
        (market.customer.clone(), market.provider.clone(), market.scenario.chefs[2].clone());
    market.scenario.federation.bind(&third, "c", "chef", UserRole::CloudServiceKunde, &[]);
    let coordinator = market.scenario.federation.coordinator(0);
    for (author, step) in [
        (&customer, Step::Approve {}),
        (&third, Step::Approve {}),
        (&coordinator, Step::Approve {}),
    ] {
        market.refused(author, order(step), "cloud-service-anbieter");
    }
    for (author, step) in
        [(&provider, Step::End {}), (&third, Step::End {}), (&third, market.placing("s", &[]))]
    {
        market.refused(author, order(step), "cloud-service-kunde");
    }
}

#[test]
fn parts_must_be_sealed_for_exactly_the_present_keys() {
    let mut market = Market::new();
    let stale = market.placing("s", &[]);
    market.new_key(1);
    market.refused_step(stale, "seal it again");
    market.step(market.placing("s", &[]));
    for parties in [&["b"][..], &["kost", "b", "c"]] {
        market.refused_step(Step::SetAccess { access: market.sealed(parties) }, "seal it again");
    }
    market.refused_step(Step::Provided {}, "no access data");
}

#[test]
fn workload_of_an_order_has_its_parties_promises_and_consent() {
    let mut market = Market::new();
    let (customer, provider) = (market.customer.clone(), market.provider.clone());
    market.step(market.placing("s", &["site-c"]));
    market.refused(
        &customer,
        workload("kost", Some("kost"), ordered_spec()),
        "only b can run its workload",
    );
    market.refused(&provider, workload("b", None, ordered_spec()), "with the customer kost");
    let mut weaker = ordered_spec();
    weaker.requirements.schutzbedarf = Schutzbedarf::Normal;
    market.refused(&provider, workload("b", Some("kost"), weaker), "promises something else");
    market.provide(workload("b", Some("kost"), ordered_spec()));
    assert_eq!(market.cluster(), "c-site-c");
}

#[test]
fn order_cannot_take_the_name_of_a_workload() {
    let mut market = Market::new();
    market.provide(workload("b", None, ordered_spec()));
    market.refused_step(market.placing("s", &[]), "workload");
}

#[test]
fn order_cannot_take_the_name_of_a_deleted_workload() {
    let mut market = Market::new();
    market.provide(workload("b", None, ordered_spec()));
    market.delete_workload();
    market.refused_step(market.placing("s", &[]), "may have left data");
}

#[test]
fn order_with_a_workload_fails_only_after_its_data_is_cleared() {
    let mut market = reaching(State::Providing);
    market.step(Step::Fail { reason: "nein".to_owned() });
    market.refused_step(market.placing("s", &[]), "order db");
    market.delete_workload();
    market.step(Step::Stopped {});
    market.step(Step::Cleared {});
    assert_eq!(market.state(), State::Failed);
    market.activate(&[]);
}

#[test]
fn new_version_is_provided_only_if_the_workload_keeps_its_promises() {
    let (mut market, mut offer) = (reaching(State::Active), verbund_samples::offer());
    (offer["version"], offer["promises"]["schutzbedarf"]) = (json!("18"), json!("sehr-hoch"));
    market.provide(publish("postgresql", &offer));
    market.step(market.changing("18", "s"));
    market.refused_step(Step::Provided {}, "promises something else");
}

#[test]
fn refused_order_can_be_placed_again_and_a_closed_one_cannot() {
    let mut market = reaching(State::Refused);
    market.step(market.placing("s", &[]));
    assert_eq!((market.state(), market.order().reason), (State::Providing, None));
    let mut market = reaching(State::Closed);
    market.refused_step(market.placing("s", &[]), "order db");
}

#[test]
fn change_takes_effect_only_when_it_is_provided() {
    let mut market = reaching(State::Active);
    market.step(market.changing("17.1", "m"));
    assert!(!market.order().wanted.unwrap().approved);
    market.step(Step::Refuse { reason: "kein Platz".to_owned() });
    assert_eq!((market.order().plan, market.order().wanted), (name("s"), None));
    market.step(market.changing("17.1", "m"));
    market.step(Step::Approve {});
    market.step(Step::Provided {});
    assert_eq!(
        (market.state(), market.order().plan, market.order().reason),
        (State::Active, name("m"), None)
    );
}

#[test]
fn service_and_data_stay_until_their_periods_end() {
    let (mut market, mut offer) = (Market::new(), verbund_samples::offer());
    offer["terms"] = json!({"minimumMonths": 2, "noticeDays": 14, "retentionDays": 30});
    market.provide(publish("postgresql", &offer));
    market.activate(&[]);
    market.step(Step::End {});
    let until = months_later(market.order().activated.unwrap(), 2);
    assert_eq!(market.order().until, Some(until));
    assert!(matches!(market.step(Step::End {}), Accepted::Unchanged { .. }));
    market.refused_step(Step::Stopped {}, "is not over before");
    market.wait_until(until);
    market.refused_step(Step::Stopped {}, "still exists");
    market.delete_workload();
    market.step(Step::Stopped {});
    assert_eq!(market.order().access, None);
    let may_clear = |market: &Market| {
        market.scenario.federation.state.authorise_clearing(
            &market.provider.id,
            &name("db"),
            market.scenario.federation.clock,
        )
    };
    assert!(may_clear(&market).unwrap_err().to_string().contains("must keep the data"));
    market.refused_step(Step::Cleared {}, "is not over before");
    market.wait(30 * DAY);
    may_clear(&market).unwrap();
    market.step(Step::Cleared {});

    let forgotten = Month::of(market.order().since).plus(13).end();
    market.wait_until(forgotten - DAY);
    assert_eq!(market.state(), State::Closed);
    market.wait_until(forgotten);
    let state = restored(&market.scenario.federation.state);
    assert_eq!((state.orders().count(), state.statements().count()), (0, 0));
}

#[test]
fn site_that_is_lost_while_an_order_is_provided_costs_the_customer_nothing() {
    let mut market = Market::new();
    market.begin(&[]);
    let lost = market.cluster();
    market.scenario.find(&unreachable(lost.strip_prefix("c-").unwrap(), 0));
    assert!(market.cluster() != lost && market.state() == State::Providing);
    assert_eq!(market.scenario.federation.state.statements().count(), 0);
    market.report(CopyPhase::Ready);
    market.step(Step::Provided {});
    market.wait(40 * DAY);
    assert!(
        market.scenario.federation.state.statements().all(|held| held.value.downtime_millis == 0)
    );
}

fn exclude_provider(market: &mut Market) {
    let directive = organisation_order(&market.scenario.federation, "b");
    exclude(&mut market.scenario, directive);
}

#[test]
fn open_orders_of_an_excluded_provider_fail() {
    for state in [State::Waiting, State::Providing] {
        let mut market = reaching(state);
        exclude_provider(&mut market);
        assert_eq!(market.state(), State::Failed);
    }
}

#[test]
fn entry_of_an_excluded_provider_cannot_be_ordered() {
    let mut market = Market::new();
    exclude_provider(&mut market);
    market.refused_step(market.placing("s", &[]), "postgresql does not exist");
}

#[test]
fn excluded_provider_charges_nothing_and_has_no_minimum_term() {
    let (mut market, mut offer) = (Market::new(), verbund_samples::offer());
    offer["terms"]["minimumMonths"] = json!(24);
    market.provide(publish("postgresql", &offer));
    market.activate(&["nord"]);
    exclude_provider(&mut market);
    market.wait(70 * DAY);
    let totals: Vec<String> = market
        .scenario
        .federation
        .state
        .statements()
        .map(|held| held.value.total.to_string())
        .collect();
    assert_eq!(totals, ["10"], "only the set-up is charged");
    market.step(Step::End {});
    assert!(market.order().is_over(market.scenario.federation.clock));
}

#[test]
fn exclusion_of_the_provider_does_not_shorten_a_notice_period() {
    let (mut market, mut offer) = (Market::new(), verbund_samples::offer());
    offer["terms"]["noticeDays"] = json!(300);
    market.provide(publish("postgresql", &offer));
    market.activate(&["nord"]);
    market.step(Step::End {});
    let before = market.order();
    exclude_provider(&mut market);
    assert_eq!(market.order(), Order { provider_excluded: true, ..before });
}

#[test]
fn customer_stops_the_workload_of_an_excluded_provider() {
    let mut market = Market::new();
    market.activate(&["nord"]);
    let copy = market.scenario.active("db").remove(0);
    exclude_provider(&mut market);
    market.step(Step::End {});
    assert!(matches!(market.step(Step::End {}), Accepted::Unchanged { .. }));
    market.scenario.receipt("db", copy.cluster.as_str(), copy.epoch);
    assert_eq!(market.state(), State::Closed);
    let (other, f) = (market.scenario.chefs[2].clone(), &mut market.scenario.federation);
    f.bind(&other, "c", "chef", UserRole::Softwarebetreiber, &[]);
    market.refused(&other, workload("c", None, ordered_spec()), "may have left data");
}

/// Lets `c` take a workload of the excluded provider over.
fn hand_over(market: &mut Market, workload: &str) {
    let (taker, f) = (market.scenario.chefs[2].clone(), &mut market.scenario.federation);
    f.bind(&taker, "c", "chef", UserRole::Softwarebetreiber, &[]);
    let action = Action::HandOverWorkload { workload: name(workload), organisation: name("c") };
    let Accepted::Waiting { subject, .. } = f.act(&f.coordinator(0), Command::Propose { action })
    else {
        panic!()
    };
    f.act(&f.coordinator(1), Command::Approve { subject });
    f.act(&taker, Command::TakeWorkload { proposal: subject });
    market.provider = taker;
}

#[test]
fn shared_workload_must_keep_the_promises() {
    let (mut market, mut weaker) = (Market::sharing(), ordered_spec());
    weaker.requirements.schutzbedarf = Schutzbedarf::Normal;
    let (provider, mut offer) = (market.provider.clone(), verbund_samples::offer());
    market.refused(&provider, shared_workload(weaker), "promises something else");
    (offer["workload"], offer["promises"]["schutzbedarf"]) = (json!("portal"), json!("sehr-hoch"));
    market.refused(&provider, publish("other", &offer), "promises something else");
}

#[test]
fn new_operator_of_a_shared_workload_gets_its_orders() {
    let mut market = Market::sharing();
    exclude_provider(&mut market);
    hand_over(&mut market, "portal");
    let after = market.order();
    assert_eq!((after.provider, after.provider_excluded, after.access), (name("c"), false, None));
}

#[test]
fn new_operator_of_the_workload_becomes_the_provider() {
    let mut market = Market::new();
    market.activate(&["nord"]);
    exclude_provider(&mut market);
    hand_over(&mut market, "db");
    let after = market.order();
    assert_eq!((after.provider, after.state, after.access), (name("c"), State::Active, None));
    market.step(Step::SetAccess { access: market.sealed(&["kost", "c"]) });
    market.wait(70 * DAY);
    let last = &market.scenario.federation.state.statements().last().unwrap().value;
    assert!(!last.lines.is_empty() && last.lines.iter().all(|line| line.provider == name("c")));
}

#[test]
fn customer_reports_an_incident_although_nothing_runs() {
    let mut market = reaching(State::Waiting);
    let open = Command::OpenIncident {
        name: name("haengt"),
        workload: name("db"),
        reason: "x".to_owned(),
        customer: Some(name("kost")),
    };
    market.scenario.federation.act(&market.customer, open);
    assert_eq!(
        market.scenario.federation.state.incident(&name("haengt")).unwrap().value.cluster,
        name("nowhere")
    );
    market.provide(Command::CloseIncident { name: name("haengt") });
}
