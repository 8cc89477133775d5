//! Finds values without quotes that are stored otherwise than they were typed, such as `1.10` and
//! `NO`.

use serde_json::Value;
use verbund_model::Document;
use verbund_model::view::Kind;

use super::{Composer, json, unmarked};

/// A value in the free document of a catalogue entry or a policy.
#[derive(Debug, PartialEq, Eq)]
pub struct Retyped {
    pub field: String,
    pub typed: String,
    pub stored: String,
}

/// Returns such values for each of the `documents` that were read from `text`.
pub fn retyped(text: &str, documents: &[Value]) -> Vec<Vec<Retyped>> {
    let is_free = |one: &Value| {
        [Kind::CatalogueEntry, Kind::Policy].iter().any(|kind| one["kind"] == kind.as_str())
    };
    let text = unmarked(text);
    // In JSON, every text has quotes.
    let typed = match documents.iter().any(is_free) && json(&text).is_none() {
        true => Composer { keeps_text: true, ..Composer::new(&text) }.all().unwrap_or_default(),
        false => Vec::new(),
    };
    let typed: Vec<Value> =
        typed.into_iter().flat_map(verbund_agent_core::manifest::unfold).collect();

    let of = |document: &Value| {
        let is_same = |one: &&Value| {
            one["kind"] == document["kind"]
                && one["metadata"]["name"] == document["metadata"]["name"]
        };
        let typed = typed.iter().find(is_same)?;
        let stored = Document::from_value(&document["spec"]["document"])?.to_value();
        Some(compare("spec.document", &typed["spec"]["document"], &stored))
    };
    documents
        .iter()
        .map(|one| is_free(one).then(|| of(one)).flatten().unwrap_or_default())
        .collect()
}

fn compare(field: &str, typed: &Value, stored: &Value) -> Vec<Retyped> {
    match typed {
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(name, one)| compare(&format!("{field}.{name}"), one, &stored[name]))
            .collect(),
        Value::Array(items) => {
            let items = items.iter().enumerate();
            items
                .flat_map(|(at, one)| compare(&format!("{field}[{at}]"), one, &stored[at]))
                .collect()
        }
        Value::String(typed) if !stored.is_string() && !matches!(typed.as_str(), "" | "~") => {
            let found = Retyped {
                field: field.to_owned(),
                typed: typed.clone(),
                stored: stored.to_string(),
            };
            if found.typed == found.stored { Vec::new() } else { vec![found] }
        }
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(document: &str) -> Vec<String> {
        let head = "---\n---\napiVersion: verbund.de/v1\nkind: CatalogueEntry\nmetadata: {name: a}";
        let text = format!("{head}\nspec: {{document: {document}}}\n");
        let all = retyped(&text, &super::super::documents(&text).unwrap()).remove(0);
        all.into_iter().map(|one| format!("{} {} {}", one.field, one.typed, one.stored)).collect()
    }

    #[test]
    fn changed_values_are_found_with_their_path() {
        assert_eq!(found("{version: 1.10}"), ["spec.document.version 1.10 1.1"]);
        assert_eq!(found("{a: [DE, {<<: {land: NO}}]}"), ["spec.document.a[1].land NO false"]);
        assert_eq!(found("{a: 1e3}").len(), 1);
    }

    #[test]
    fn values_that_stay_are_not_reported() {
        assert!(
            found("{a: '1.10', b: 1.5, c: 42, d: true, e: null, f: , g: 01067, h: text}")
                .is_empty()
        );
    }
}
