//! Reads the document of an offer as people write it, and warns of values that can be misread.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::catalogue::{Decimal, Offer, Parameter, ParameterType, Unit};
use verbund_model::{CatalogueName, Document, UnitName};
use verbund_texts::{listed, t};

use crate::documents::document;

/// The fields that must be one line. `*` stands for each item of a list or an object.
const LINES: [&str; 12] = [
    "title",
    "documentation",
    "service.hours",
    "support.desk",
    "references.*",
    "includes.*",
    "subcontractors.*",
    "licences.*",
    "exportFormats.*",
    "plans.*.summary",
    "plans.*.parameters.properties.*.title",
    "plans.*.parameters.properties.*.description",
];

/// Beginnings of words with which people mean a unit that the federation measures.
const MEANT: [(Unit, &[&str]); 5] = [
    (Unit::CpuHour, &["cpu", "vcpu", "core", "kern"]),
    (Unit::MemoryGibHour, &["memory", "ram", "arbeitsspeicher"]),
    (Unit::StorageGibHour, &["storage", "speicher", "gib", "gb"]),
    (Unit::Once, &["once", "onetime", "setup", "einmal", "einrichtung"]),
    (
        Unit::Month,
        &[
            "month",
            "monat",
            "mtl",
            "year",
            "annual",
            "jahr",
            "jaehrlich",
            "quart",
            "week",
            "woche",
            "day",
            "daily",
            "tag",
            "taeglich",
            "hour",
            "stunde",
        ],
    ),
];

/// Returns a document as the log takes it, if it is meant as an offer. Fails with the path of each
/// mistake.
pub(crate) fn checked(schema_version: u32, typed: Document) -> Result<Document, String> {
    if !Offer::is_meant(schema_version, &typed) {
        return Ok(typed);
    }

    let mut value = typed.to_value();
    // YAML ends a folded text with a line break.
    for field in LINES {
        each(&mut value, field, &mut |line| {
            if let Some(text) = line.as_str() {
                *line = text.trim_end_matches('\n').into();
            }
        });
    }
    // Service brokers write these, and both say what holds anyway.
    each(&mut value, "plans.*.parameters", &mut |schema| {
        if let Some(fields) = schema.as_object_mut() {
            fields.retain(|name, value| {
                name != "$schema" && (name != "additionalProperties" || *value != false)
            });
        }
    });

    let offer: Offer = document::names::read("spec.document", &value)?;
    for (at, plan) in offer.plans.iter().enumerate() {
        for (name, parameter) in &plan.parameters.properties {
            let field = format!("spec.document.plans[{at}].parameters.properties.{name}");
            check_values(parameter).map_err(|reason| format!("{field}: {reason}"))?;
        }
    }
    Ok(Document::from_value(&value).unwrap_or(typed))
}

/// Calls `visit` with each value at a path.
fn each(value: &mut Value, path: &str, visit: &mut impl FnMut(&mut Value)) {
    let (first, rest) = path.split_once('.').unwrap_or((path, ""));
    match (first, value) {
        ("", value) => visit(value),
        ("*", Value::Array(items)) => items.iter_mut().for_each(|item| each(item, rest, visit)),
        ("*", Value::Object(all)) => all.values_mut().for_each(|item| each(item, rest, visit)),
        (name, value) => value.get_mut(name).into_iter().for_each(|field| each(field, rest, visit)),
    }
}

/// Fails with the first choice or default that the parameter does not allow.
fn check_values(parameter: &Parameter) -> Result<(), String> {
    let mut all = parameter.choices.iter().chain(&parameter.default);
    match all.find(|value| !parameter.allows(value)) {
        Some(value) if parameter.kind == ParameterType::String && !value.is_string() => {
            Err(t!("catalogue-needs-quotes", value = value.to_string()))
        }
        Some(value) => Err(t!("catalogue-value-not-allowed", value = value.to_string())),
        None => Ok(()),
    }
}

/// Returns a warning if an entry has the schema version of offers, but is a draft.
pub(crate) fn stays_draft(
    name: &CatalogueName,
    schema_version: u32,
    document: &Document,
) -> Option<String> {
    let is_draft = schema_version == Offer::SCHEMA && !Offer::is_meant(schema_version, document);
    is_draft.then(|| t!("catalogue-stays-draft", entry = name.as_str()))
}

/// Returns warnings about the prices, units and promises of an offer that probably do not say what
/// was meant. They are not errors, because some providers do mean them.
#[must_use]
pub fn doubts(document: &Document) -> Vec<String> {
    let Some(offer) = Offer::read(document) else { return Vec::new() };
    let (value, mut all) = (document.to_value(), Vec::new());

    // The offer's numbers have lost their zeros at the end.
    for (at, plan) in value["plans"].as_array().into_iter().flatten().enumerate() {
        for (number, price) in plan["prices"].as_array().into_iter().flatten().enumerate() {
            let field = format!("spec.document.plans[{at}].prices[{number}].euros");
            all.extend(price["euros"].as_str().and_then(|typed| two_readings(&field, typed)));
        }
    }

    let units = offer.plans.iter().flat_map(|plan| &plan.prices).map(|price| &price.unit);
    let reported: BTreeSet<&UnitName> = units.filter(|unit| Unit::named(unit).is_none()).collect();
    all.extend(reported.iter().filter_map(|unit| {
        Some(t!("catalogue-unit-near", unit = unit.as_str(), measured = meant(unit)?.as_str()))
    }));
    all.extend(
        (!reported.is_empty()).then(|| t!("catalogue-units-reported", units = listed(reported))),
    );

    let promised = offer.service.availability;
    if promised > Decimal::ZERO && promised <= Decimal::whole(1) {
        let percent = Decimal::from_millionths(promised.millionths() * 100).to_string();
        all.push(t!(
            "catalogue-availability-share",
            found = promised.to_string(),
            percent = percent
        ));
    }
    all
}

/// Returns a warning if the point in a number could also group thousands.
#[must_use]
pub fn two_readings(field: &str, typed: &str) -> Option<String> {
    let [read, other] = Decimal::readings(typed)?.map(|number| number.to_string());
    Some(t!("number-two-readings", field = field, typed = typed, read = read, other = other))
}

fn meant(unit: &UnitName) -> Option<Unit> {
    let word = unit.as_str().trim_start_matches("per-").trim_start_matches("pro-").replace('-', "");
    let fits = |(_, starts): &(Unit, &[&str])| starts.iter().any(|start| word.starts_with(start));
    MEANT.into_iter().find(fits).map(|(unit, _)| unit)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::documents::document::units;
    use crate::documents::yaml;

    /// Returns the document of the demo's entry with another value at a JSON Pointer.
    fn demo(at: &str, value: Value) -> Document {
        let text = include_str!("../../../../../deploy/demo/postgresql/entry.yaml");
        let mut spec = yaml::documents(text).unwrap().remove(0)["spec"].take();
        units::convert(verbund_model::view::Kind::CatalogueEntry, &mut spec).unwrap();

        let (parent, field) = at.rsplit_once('/').unwrap();
        spec["document"].pointer_mut(parent).unwrap()[field] = value;
        Document::from_value(&spec["document"]).unwrap()
    }

    fn warns(at: &str, value: &str, wanted: &str) -> bool {
        doubts(&demo(at, json!(value))).iter().any(|text| text.contains(wanted))
    }

    #[test]
    fn price_with_two_readings_names_both() {
        let at = "/plans/0/prices/1/euros";
        assert!(warns(at, "1.200", "counts as 1.2.") && warns(at, "1.200", "write 1200"));
        assert!(!warns(at, "1200", "counts as") && !warns(at, "0.125", "counts as"));
    }

    #[test]
    fn near_miss_of_a_measured_unit_is_named() {
        let at = "/plans/0/prices/1/unit";
        for unit in ["monthly", "monat", "year", "per-month"] {
            assert!(warns(at, unit, "measures the unit month"), "{unit}");
        }
        assert!(warns(at, "cpu-hours", "measures the unit cpu-hour"));
        assert!(!warns(at, "scans", "measures the unit") && warns(at, "scans", "restore, scans"));
    }

    #[test]
    fn availability_as_a_share_suggests_percent() {
        assert!(warns("/service/availability", "0.999", "write 99.9"));
        assert!(!warns("/service/availability", "99.9", "percent"));
    }

    #[test]
    fn schema_of_a_broker_and_folded_lines_are_taken() {
        let plain = demo("/title", json!("PostgreSQL"));
        for (at, value) in [
            ("/plans/0/parameters/$schema", json!("http://json-schema.org/draft-04/schema#")),
            ("/plans/0/parameters/additionalProperties", json!(false)),
            ("/plans/0/summary", json!("1 GiB Speicher\n")),
        ] {
            assert_eq!(checked(2, demo(at, value)), Ok(plain.clone()), "{at}");
        }
        assert!(checked(2, demo("/plans/0/parameters/additionalProperties", json!(true))).is_err());
    }

    /// A version with orders cannot change, so applying its file again must give the same text.
    #[test]
    fn text_of_several_lines_keeps_its_last_line_break() {
        let typed = demo("/summary", json!("Datenbank\n"));
        assert_eq!(checked(2, typed.clone()), Ok(typed));
    }

    #[test]
    fn choice_without_quotes_is_named() {
        let typed =
            demo("/plans/0/parameters/properties/size", json!({"type": "string", "enum": [15]}));
        let error = checked(2, typed).unwrap_err();
        assert!(error.contains("properties.size") && error.contains("\"15\""), "{error}");
    }
}
