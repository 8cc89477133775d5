use serde_json::json;
use verbund_model::Document;
use verbund_model::resource::Policy;
use verbund_rules::{Fault, MAX_RULES, Rules};

use crate::{NOW, fields, read};

#[test]
fn mistakes_are_refused_with_their_place() {
    let kind = |text: &str| Fault::Kind(text.to_owned());
    let cases = [
        (json!({ "id": "Groß" }), "id", Fault::Id(40)),
        (json!({ "id": "a".repeat(23), "document": true }), "id", Fault::Id(22)),
        (json!({ "expression": null }), "expression", Fault::Empty),
        (json!({ "source": " " }), "source", Fault::Length(200)),
        (json!({ "appliesTo": "Pod" }), "appliesTo", kind("Pod")),
        (json!({ "appliesTo": "v1/pods" }), "appliesTo", kind("v1/pods")),
        (json!({ "appliesTo": "v1/Secret" }), "appliesTo", kind("v1/Secret")),
        (json!({ "with": ["/v1/Secret"] }), "with", kind("/v1/Secret")),
        (json!({ "with": ["v1/ConfigMap"] }), "with", kind("v1/ConfigMap")),
        (
            json!({ "appliesTo": "verbund.de/v1/Site", "with": ["v1/Node"] }),
            "with",
            kind("v1/Node"),
        ),
        (json!({ "where": "objekt.a" }), "where", Fault::Unknown("objekt".to_owned())),
        (
            json!({ "expression": "object.a.begins('b')" }),
            "expression",
            Fault::Unknown("begins".to_owned()),
        ),
        (
            json!({ "expression": format!("{}true", " true &&".repeat(130)) }),
            "expression",
            Fault::Length(1024),
        ),
        (
            json!({ "expression": format!("true{}", " ".repeat(2_000)) }),
            "expression",
            Fault::Length(1024),
        ),
        (json!({ "expression": format!("{}1 > 0", "1+".repeat(500)) }), "expression", Fault::Depth),
    ];
    for (changes, field, fault) in cases {
        let mistake = read(changes.clone()).unwrap_err();
        assert_eq!(
            (mistake.place, mistake.fault),
            (format!("rules[0].{field}"), fault),
            "{changes}"
        );
    }
}

#[test]
fn syntax_error_names_its_character() {
    let mistake = read(json!({ "expression": "true &&\n&& true" })).unwrap_err();
    assert!(matches!(mistake.fault, Fault::Syntax(9, _)), "{mistake:?}");
}

#[test]
fn deep_nesting_is_refused_without_overflowing_the_stack() {
    for (open, close) in
        [("(", ")"), ("[", "]"), ("!(", ")"), ("", ".a"), ("", "[0]"), ("a?b:", ""), ("{1:", "}")]
    {
        let times = 1_000 / (open.len() + close.len());
        let expression = format!("{}object{}", open.repeat(times), close.repeat(times));
        assert!(read(json!({ "expression": expression })).is_err(), "{open} {close}");
    }
}

#[test]
fn own_first_day_overrides_that_of_the_set() {
    assert!(read(json!({})).unwrap().binds(NOW));
    assert!(read(json!({ "from": "2027-03-01" })).unwrap().binds(NOW));
    assert!(!read(json!({ "from": "2027-03-02" })).unwrap().binds(NOW));
    assert!(!read(json!({ "level": "SOLLTE" })).unwrap().binds(NOW));
}

#[test]
fn wrong_rule_sets_are_named_and_other_policies_are_ignored() {
    let policy = |name: &str, document| Policy {
        name: name.parse().unwrap(),
        document: Document::from_value(&document).unwrap(),
    };
    let set = |ids: std::ops::Range<usize>| json!({ "from": "2027-01-01", "rules": ids.map(|id| fields(json!({ "id": format!("r{id}") }))).collect::<Vec<_>>() });
    let all = Rules::of(&[
        policy("first", set(0..MAX_RULES - 1)),
        policy("older", json!({ "rules": ["Be kind", { "text": "Be brief" }] })),
        policy("twice", set(0..1)),
        policy("many", set(500..502)),
        policy("last", set(600..601)),
    ]);

    assert_eq!(all.rules.len(), MAX_RULES);
    let unusable: Vec<_> =
        all.unusable.iter().map(|(name, found)| (name.as_str(), found.fault.clone())).collect();
    assert_eq!(
        unusable,
        [("twice", Fault::Twice("r0".to_owned())), ("many", Fault::Count(MAX_RULES))]
    );
}
