//! Coordinates as people write them, in degrees, or as `get` shows them, in millionths of a degree.

use serde_json::{Value, json};
use verbund_texts::t;

/// Returns the facts with their coordinates in millionths of a degree. `52.3759` and `54` are
/// degrees; `52375900` is in millionths already. Fails if a value is not a coordinate, or could be
/// either.
pub fn in_millionths(mut facts: Value) -> Result<Value, String> {
    let (mut whole_degrees, mut millionths) = (None, false);

    for (name, most) in [("latitude", 90_i64), ("longitude", 180)] {
        let Some(value) = facts.pointer_mut(&format!("/coordinates/{name}")) else { continue };
        let field = format!("spec.facts.coordinates.{name}");

        if let Some(whole) = value.as_i64() {
            if whole.abs() > most * 1_000_000 {
                return Err(t!(
                    "document-degrees",
                    field = field,
                    found = whole.to_string(),
                    most = most.to_string()
                ));
            }
            if whole.abs() > most {
                millionths = true;
                continue;
            }
            if whole != 0 {
                whole_degrees = Some((field, whole));
            }
            *value = json!(whole * 1_000_000);
            continue;
        }

        #[allow(clippy::cast_precision_loss, reason = "90 and 180")]
        let degrees =
            value.as_f64().filter(|degrees| degrees.abs() <= most as f64).ok_or_else(|| {
                t!(
                    "document-degrees",
                    field = field,
                    found = value.to_string(),
                    most = most.to_string()
                )
            })?;
        // At most 180 million, so the cast keeps every digit.
        #[allow(
            clippy::cast_possible_truncation,
            reason = "the degrees were checked against their bounds"
        )]
        let in_millionths = (degrees * 1_000_000.0).round() as i64;
        *value = json!(in_millionths);
    }

    match whole_degrees {
        Some((field, found)) if millionths => {
            Err(t!("document-degrees-or-millionths", field = field, found = found))
        }
        _ => Ok(facts),
    }
}

/// Fails if `country` is not a country code of two letters.
pub fn check_country(country: &str) -> Result<(), String> {
    if country.len() == 2 && country.bytes().all(|b| b.is_ascii_uppercase()) {
        return Ok(());
    }
    Err(t!("document-country", found = country))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(latitude: Value, longitude: Value) -> Result<Value, String> {
        let found = in_millionths(
            json!({ "coordinates": { "latitude": latitude, "longitude": longitude } }),
        )?;
        Ok(found["coordinates"].clone())
    }

    #[test]
    fn degrees_become_millionths() {
        for (latitude, longitude, wanted) in [
            (json!(52.3759), json!(9.5), (52_375_900, 9_500_000)),
            (json!(54), json!(10), (54_000_000, 10_000_000)),
            (json!(54.0), json!(10), (54_000_000, 10_000_000)),
            (json!(-90), json!(180), (-90_000_000, 180_000_000)),
            (json!(52_375_900), json!(9_500_000), (52_375_900, 9_500_000)),
            (json!(52_375_900), json!(9.5), (52_375_900, 9_500_000)),
            (json!(51_477_900), json!(0), (51_477_900, 0)),
            (json!(-0.000_001), json!(9.5), (-1, 9_500_000)),
        ] {
            let found = of(latitude, longitude).unwrap();
            assert_eq!(found, json!({ "latitude": wanted.0, "longitude": wanted.1 }));
        }
    }

    #[test]
    fn impossible_or_ambiguous_coordinates_are_refused() {
        for wrong in [json!(90.1), json!(90_000_001), json!("52"), json!(null)] {
            assert!(
                of(wrong.clone(), json!(9.5)).unwrap_err().contains("coordinates.latitude"),
                "{wrong}"
            );
        }
        assert!(of(json!(52_375_900), json!(10)).unwrap_err().contains("coordinates.longitude"));
    }
}
