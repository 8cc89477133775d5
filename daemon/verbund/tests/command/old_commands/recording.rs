//! Writes recorded output to files, and compares new output with them.

use std::collections::HashMap;
use std::path::Path;

use serde_json::{Value, json};

/// Longer values are written only once.
const LONG: usize = 160;
/// Characters in a line.
const WIDTH: usize = 120;

/// Fails if something of the recording is missing in `new`, or if it lacks a command of `new`.
pub fn compare(path: &Path, new: &Value) {
    let recorded: Value = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let lost = differences(&whole(&recorded, &recorded), new);
    assert!(
        lost.is_empty(),
        "{} differences from {}:\n{}",
        lost.len(),
        path.display(),
        lost.join("\n")
    );
}

fn differences(old: &Value, new: &Value) -> Vec<String> {
    let mut lost = Vec::new();
    missing("", old, new, &mut lost);
    for (command, new) in new.as_object().unwrap() {
        match (old.get(command), new.get("exit")) {
            (None, _) => lost.push(format!("/{command}: it is not in the recording")),
            (Some(old), Some(code)) if old.get("exit").is_none() => {
                lost.push(format!("/{command}/exit: 0 is {code} now"))
            }
            _ => {}
        }
    }
    lost
}

/// Adds to `lost` what `old` has and `new` does not. Fields may be added. Items may change their
/// order, because some lists are sorted by hashes.
fn missing(place: &str, old: &Value, new: &Value, lost: &mut Vec<String>) {
    let is_there = |old: &Value, new: &Value| {
        let mut lost = Vec::new();
        missing("", old, new, &mut lost);
        lost.is_empty()
    };

    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (name, old) in old {
                missing(
                    &format!("{place}/{name}"),
                    old,
                    new.get(name).unwrap_or(&Value::Null),
                    lost,
                );
            }
        }
        // A list may get further objects, such as a new warning, but no further names or rows.
        (Value::Array(old), Value::Array(new))
            if old.len() == new.len() && old.iter().any(Value::is_array)
                || old.len() <= new.len() && old.iter().any(Value::is_object) =>
        {
            let mut left: Vec<&Value> = new.iter().collect();
            for (at, old) in old.iter().enumerate() {
                match left.iter().position(|new| is_there(old, new)) {
                    Some(found) => drop(left.remove(found)),
                    None => missing(&format!("{place}/{at}"), old, &new[at], lost),
                }
            }
        }
        (Value::Array(old), Value::Array(new))
            if old.is_empty() && new.iter().all(Value::is_object) => {}
        _ if old == new => {}
        _ => lost.push(format!("{place}: {old} is {new} now")),
    }
}

/// Writes the recording.
pub fn write(path: &Path, mut all: Value) {
    sort(&mut all);
    shorten(&mut all, "", &mut HashMap::new());
    let mut text = String::new();
    lay_out(&all, 0, &mut text);

    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, text + "\n").unwrap();
}

/// Sorts lists whose order depends on hashes, so that two recordings are alike.
fn sort(value: &mut Value) {
    match value {
        Value::Object(fields) => fields.values_mut().for_each(sort),
        Value::Array(items) => {
            items.iter_mut().for_each(sort);
            let name = |item: &Value| item.pointer("/metadata/name").or(item.get(0)).cloned();
            if items.iter().any(|item| name(item) == Some("HASH".into())) {
                items.sort_by_key(Value::to_string);
            }
        }
        _ => {}
    }
}

/// Replaces repeated long values by the place of the first one.
fn shorten(value: &mut Value, place: &str, seen: &mut HashMap<String, String>) {
    let text = value.to_string();
    if text.len() > LONG {
        if let Some(first) = seen.get(&text) {
            *value = format!("as {first}").into();
            return;
        }
        seen.insert(text, place.to_owned());
    }

    match value {
        Value::Object(fields) => fields.iter_mut().for_each(|(name, value)| {
            // Escaped as in a JSON pointer (RFC 6901).
            shorten(
                value,
                &format!("{place}/{}", name.replace('~', "~0").replace('/', "~1")),
                seen,
            );
        }),
        Value::Array(items) => {
            items
                .iter_mut()
                .enumerate()
                .for_each(|(at, value)| shorten(value, &format!("{place}/{at}"), seen));
        }
        _ => {}
    }
}

/// Undoes [`shorten`].
fn whole(value: &Value, all: &Value) -> Value {
    match value {
        Value::String(text) if text.starts_with("as /") => {
            whole(all.pointer(&text[3..]).unwrap_or_else(|| panic!("{text}")), all)
        }
        Value::Object(fields) => Value::Object(
            fields.iter().map(|(name, value)| (name.clone(), whole(value, all))).collect(),
        ),
        Value::Array(items) => items.iter().map(|item| whole(item, all)).collect(),
        other => other.clone(),
    }
}

/// Writes JSON with each value on one line if it fits.
fn lay_out(value: &Value, indent: usize, out: &mut String) {
    let (items, brackets): (Vec<(String, &Value)>, _) = match value {
        Value::Object(fields) => (
            fields
                .iter()
                .map(|(name, value)| (format!("{}: ", Value::from(name.as_str())), value))
                .collect(),
            ["{", "}"],
        ),
        Value::Array(items) => {
            (items.iter().map(|item| (String::new(), item)).collect(), ["[", "]"])
        }
        _ => (Vec::new(), [""; 2]),
    };

    let short = value.to_string();
    if items.is_empty() || indent + short.len() < WIDTH {
        *out += &short;
        return;
    }

    *out += brackets[0];
    for (at, (name, value)) in items.iter().enumerate() {
        *out += &format!("{}\n{}{name}", if at == 0 { "" } else { "," }, " ".repeat(indent + 1));
        lay_out(value, indent + 1, out);
    }
    *out += &format!("\n{}{}", " ".repeat(indent), brackets[1]);
}

#[test]
fn lost_output_is_reported() {
    let data = json!({ "items": [{ "name": "x", "is": 1 }, { "name": "y" }] });
    let old = json!({ "a": { "data": data, "name": ["x", "y"] }, "b": {} });
    let lost = |change: fn(&mut Value)| {
        let mut new = old.clone();
        change(&mut new);
        differences(&old, &new).len()
    };
    assert_eq!(lost(|new| new["a"]["data"]["more"] = 1.into()), 0);
    assert_eq!(lost(|new| new["a"]["data"]["items"].as_array_mut().unwrap().reverse()), 0);
    assert_eq!(lost(|new| new["a"]["data"]["items"][0] = json!({ "name": "x" })), 1);
    assert_eq!(lost(|new| new["a"]["name"].as_array_mut().unwrap().reverse()), 1);
    assert_eq!(lost(|new| new["a"]["name"] = json!(["x", "y", "z"])), 1);
    assert_eq!(lost(|new| new["b"]["exit"] = 1.into()), 1);
    assert_eq!(lost(|new| new["c"] = json!({})), 1);
    assert_eq!(lost(|new| new["b"] = Value::Null), 1);
}
