//! Entries that can be ordered, and their versions.

use serde_json::{Value, json};
use verbund_machine::limits::{KEPT_VERSIONS, MAX_PLANS, MAX_PRICES};
use verbund_model::Command;
use verbund_model::catalogue::OrderStep;
use verbund_samples::offer;

use crate::market::{Market, publish};
use crate::scenario::Scenario;
use crate::support::build::name;

fn with(changes: &[(&str, Value)]) -> Value {
    let mut document = offer();
    changes.iter().for_each(|(at, value)| *document.pointer_mut(at).unwrap() = value.clone());
    document
}

fn versions(market: &Market) -> Vec<String> {
    market
        .scenario
        .federation
        .state
        .catalogue_versions()
        .map(|held| held.value.version.to_string())
        .collect()
}

#[test]
fn offer_that_breaks_a_rule_is_refused() {
    let mut market = Market::new();
    for (at, value, part) in [
        ("/protection", json!(null), "Rahmenwerk 5.4"),
        ("/exportFormats", json!([]), "DVS-014-R02"),
        ("/title", json!(7), "not a complete offer"),
        ("/documentation", json!("javascript:alert(1)"), "https://"),
        ("/supportedUntil", json!("2019-12-31"), "2019-12-31 is before 2020-01-01"),
        ("/service/availability", json!("100.1"), "availability"),
        ("/plans", json!([]), "document.plans"),
        ("/plans/1/name", json!("s"), "s is listed twice"),
        ("/plans/0/prices/0/euros", json!("-1"), "prices[0].euros"),
        ("/plans/0/parameters/properties/instances/minimum", json!(4), "contradict"),
        ("/dependsOn", json!(["dns"]), "new → dns"),
    ] {
        market.refused(&market.provider.clone(), publish("new", &with(&[(at, value)])), part);
    }
}

#[test]
fn dependencies_are_followed_through_other_entries() {
    let (mut market, needs) = (Market::new(), |entry: &str| ("/dependsOn", json!([entry])));
    let provider = market.provider.clone();
    market.provide(publish("ablage", &with(&[needs("postgresql")])));
    market.provide(publish("akte", &with(&[needs("ablage")])));
    market.refused(
        &provider,
        publish("postgresql", &with(&[needs("akte")])),
        "postgresql → akte → ablage → postgresql",
    );
    let public = with(&[needs("akte"), ("/promises/networks", json!(["internet"]))]);
    market.refused(
        &provider,
        publish("portal", &public),
        "portal → akte: the last entry is not offered in the network internet",
    );
}

#[test]
fn largest_offer_is_accepted() {
    let mut market = Market::new();
    let prices: Vec<Value> =
        (0..MAX_PRICES).map(|number| json!({"unit": format!("u{number}"), "euros": "1"})).collect();
    let plans = |count| {
        (0..count)
            .map(|number| json!({"name": format!("p{number}"), "summary": "x", "approval": "manual", "prices": prices}))
            .collect()
    };
    market.provide(publish("large", &with(&[("/plans", plans(MAX_PLANS))])));
    market.refused(
        &market.provider.clone(),
        publish("large", &with(&[("/plans", plans(MAX_PLANS + 1))])),
        "document.plans",
    );
}

#[test]
fn entry_of_an_earlier_release_stays_a_draft() {
    let mut scenario = Scenario::new();
    let (chef, free) = (scenario.chefs[1].clone(), json!({"plans": "klein und groß"}));
    scenario.federation.act(&chef, publish("alt", &free));
    scenario.federation.switch_all_on();
    let mut market = Market::on(scenario);
    assert!(matches!(
        market.provide(publish("alt", &free)),
        verbund_model::Accepted::Unchanged { .. }
    ));
    market.provide(publish("frei", &json!({"titel": "Ablage"})));
    for draft in ["alt", "frei"] {
        let OrderStep::Place { customer, version, plan, consent, request, .. } =
            market.placing("s", &[])
        else {
            unreachable!()
        };
        market.refused_step(
            OrderStep::Place {
                customer,
                entry: name(draft),
                version,
                plan,
                consent,
                request,
                offer: None,
            },
            "is a draft",
        );
    }
}

#[test]
fn ordered_version_cannot_change_or_vanish() {
    let mut market = Market::new();
    let (provider, dearer) =
        (market.provider.clone(), with(&[("/plans/0/prices/1/euros", json!("800"))]));
    market.activate(&[]);
    market.refused(&provider, publish("postgresql", &dearer), "give the entry a new version");
    market.provide(Command::DeleteCatalogueEntry { name: name("postgresql") });
    assert_eq!(versions(&market), ["17.1"]);
    market.refused(&provider, publish("postgresql", &dearer), "give the entry a new version");
    for number in 0..KEPT_VERSIONS + 5 {
        market
            .provide(publish("postgresql", &with(&[("/version", json!(format!("18.{number}")))])));
    }
    assert_eq!(versions(&market).len(), KEPT_VERSIONS + 1);
    assert!(
        versions(&market).contains(&"17.1".to_owned())
            && !versions(&market).contains(&"18.0".to_owned())
    );
}

#[test]
fn only_the_present_version_can_be_ordered_and_only_in_its_time() {
    let mut market = Market::new();
    market.provide(publish("postgresql", &with(&[("/orderableFrom", json!("2099-01-01"))])));
    market.refused_step(market.placing("s", &[]), "can be ordered from 2099-01-01");
    market.provide(publish("postgresql", &with(&[("/version", json!("18"))])));
    market.refused_step(market.placing("s", &[]), "has version 18 now");
}
