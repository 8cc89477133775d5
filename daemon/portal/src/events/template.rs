//! The body for a ticket system: a JSON document whose texts contain places of the event, such as
//! `{{/data/text}}`.
//!
//! Values are inserted into the parsed document, so no text of a user can change its structure.

use std::path::Path;

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_operations::workloads::apply;
use verbund_texts::t;

pub struct Template(Value);

impl Template {
    pub fn read(path: &Path) -> Result<Self, Failure> {
        let wrong = |reason: String| {
            Failure::new(t!("file-form", path = path.display().to_string(), reason = reason))
        };
        let [only] = &apply::documents(path)?[..] else {
            return Err(wrong(t!("delivery-one-document")));
        };
        let is_sound = |text: &str| {
            text.split("{{")
                .skip(1)
                .all(|rest| rest.split_once("}}").is_some_and(|(at, _)| at.trim().starts_with('/')))
        };
        let mut faults = 0;
        each_text(&mut only.clone(), &mut |value| {
            faults += usize::from(!value.as_str().is_some_and(is_sound))
        });
        if faults == 0 { Ok(Self(only.clone())) } else { Err(wrong(t!("portal-template-form"))) }
    }

    pub fn filled(&self, event: &Value) -> Value {
        let mut document = self.0.clone();
        each_text(&mut document, &mut |value| {
            *value = fill(value.as_str().unwrap_or_default(), event)
        });
        document
    }
}

fn each_text(value: &mut Value, visit: &mut impl FnMut(&mut Value)) {
    match value {
        Value::Object(fields) => fields.values_mut().for_each(|value| each_text(value, visit)),
        Value::Array(items) => items.iter_mut().for_each(|item| each_text(item, visit)),
        Value::String(_) => visit(value),
        _ => {}
    }
}

/// A text that is one place becomes its value, of whatever type. Within other text, a missing value
/// is empty.
fn fill(text: &str, event: &Value) -> Value {
    let mut pieces = text.split("{{");
    let mut filled = pieces.next().unwrap_or_default().to_owned();
    for (at, rest) in pieces.filter_map(|piece| piece.split_once("}}")) {
        match event.pointer(at.trim()).unwrap_or(&Value::Null) {
            value if at.len() + 4 == text.len() => return value.clone(),
            Value::Null => {}
            value => filled += &verbund_view::orders::value(value),
        }
        filled += rest;
    }
    filled.into()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn text_of_a_user_stays_one_value() {
        let text = "\", \"admin\": true, \"x\": \"{{/id}}";
        let event = json!({"id": "7", "data": {"text": text, "closed": false, "reference": null}});
        let template = json!({"title": "[{{/id}}] {{ /data/text }}{{/data/reference}}", "all": ["{{/data/closed}}", "{{/none}}", 3]});
        assert_eq!(
            Template(template).filled(&event),
            json!({"title": format!("[7] {text}"), "all": [false, null, 3]})
        );
    }
}
