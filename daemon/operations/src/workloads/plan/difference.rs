//! The fields in which two documents differ, with their whole values.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use verbund_agent_core::names;
use verbund_texts::t;

use crate::documents::document::leftovers::label;
use crate::documents::yaml;

const MANIFESTS: &str = "spec.manifests";

/// A field that would change.
#[derive(Debug, PartialEq)]
pub struct Changed {
    /// Its path. An item of a list has its new position, unless it would be removed.
    pub field: String,
    /// Kind and name of the manifest that has the field, or that is the field.
    pub object: Option<String>,
    /// `None` if the field is new.
    pub before: Option<Value>,
    /// `None` if the field would be removed.
    pub after: Option<Value>,
}

impl Changed {
    /// Returns the change in one line: `+` for a new field, `-` for a removed one, `~` for another
    /// value.
    pub fn line(&self) -> String {
        match (&self.object, self.inner()) {
            (Some(object), "") => self.of(object),
            (Some(object), inner) => self.of(&format!("{object}: {inner}")),
            (None, field) => self.of(field),
        }
    }

    fn of(&self, field: &str) -> String {
        match (&self.before, &self.after) {
            // A list of all fields would only repeat the new document.
            (None, _) if self.field == "spec" => format!("+ {}", t!("plan-new")),
            (Some(before), Some(after)) => format!("~ {field}: {before} → {after}"),
            (Some(before), None) => format!("- {field}: {before}"),
            (None, after) => format!("+ {field}: {}", json!(after)),
        }
    }

    /// Returns the path within its manifest, if it is in one.
    fn inner(&self) -> &str {
        let inner = self.object.as_ref().and_then(|_| self.field.split_once(']'));
        inner.map_or(&self.field, |(_, inner)| inner.trim_start_matches('.'))
    }

    /// Like [`Self::of`]. Of a text with several lines, it shows those between the first and the last
    /// difference.
    fn lines(&self) -> Vec<String> {
        let texts = [&self.before, &self.after].map(|value| value.as_ref()?.as_str());
        let [Some(old), Some(new)] = texts.map(|text| text.filter(|text| text.contains('\n')))
        else {
            return vec![self.of(self.inner())];
        };

        let (old, new): (Vec<&str>, Vec<&str>) =
            (old.split('\n').collect(), new.split('\n').collect());
        let start = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
        let (old, new) = (&old[start..], &new[start..]);
        let end =
            old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();

        let mut all = vec![format!("~ {}:", self.inner())];
        all.extend(old[..old.len() - end].iter().map(|line| format!("    - {line}")));
        all.extend(new[..new.len() - end].iter().map(|line| format!("    + {line}")));
        all
    }
}

/// Returns the changes as lines for a terminal, object by object.
pub fn lines(changes: &[Changed]) -> Vec<String> {
    let indented = |line: &str| format!("    {line}");
    let mut all = Vec::new();

    for group in changes.chunk_by(|one, other| one.object == other.object) {
        match (&group[0].object, group[0].inner(), &group[0].after) {
            (None, ..) => all.extend(group.iter().flat_map(Changed::lines)),
            (Some(object), "", None) => all.push(format!("- {object}")),
            (Some(object), "", Some(new)) => {
                all.push(format!("+ {object}"));
                all.extend(yaml::text(new).unwrap_or_default().lines().map(indented));
            }
            (Some(object), ..) => {
                all.push(format!("~ {object}"));
                all.extend(group.iter().flat_map(Changed::lines).map(|line| indented(&line)));
            }
        }
    }
    all
}

/// Returns the fields in which two specs differ. A new one is one difference.
pub fn changed(before: Option<&Value>, after: &Value) -> Vec<Changed> {
    let mut all = Vec::new();
    compare("spec", None, (before, Some(after)), &mut all);
    all
}

type Pair<'a> = (Option<&'a Value>, Option<&'a Value>);

fn compare(field: &str, object: Option<&str>, pair: Pair<'_>, all: &mut Vec<Changed>) {
    match pair {
        (before, after) if before == after => {}
        (Some(Value::Object(old)), Some(Value::Object(new))) => {
            for name in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
                compare(&format!("{field}.{name}"), object, (old.get(name), new.get(name)), all);
            }
        }
        (Some(Value::Array(old)), Some(Value::Array(new))) => items(field, object, (old, new), all),
        (before, after) => all.push(Changed {
            field: field.to_owned(),
            object: object.map(str::to_owned),
            before: before.cloned(),
            after: after.cloned(),
        }),
    }
}

/// Compares two lists by the names of their items, or else by position.
fn items(
    field: &str,
    object: Option<&str>,
    (old, new): (&[Value], &[Value]),
    all: &mut Vec<Changed>,
) {
    let is_of_objects = field == MANIFESTS;
    let Some((old_names, new_names)) =
        names_of(old, is_of_objects).zip(names_of(new, is_of_objects))
    else {
        for at in 0..old.len().max(new.len()) {
            compare(&format!("{field}[{at}]"), object, (old.get(at), new.get(at)), all);
        }
        return;
    };

    let kept: Vec<&String> = old_names.iter().filter(|name| new_names.contains(name)).collect();
    let moved: Vec<&String> = new_names.iter().filter(|name| old_names.contains(name)).collect();
    if kept != moved {
        let (field, object) = (field.to_owned(), object.map(str::to_owned));
        all.push(Changed { field, object, before: Some(json!(kept)), after: Some(json!(moved)) });
    }

    let find = |name: &String| old_names.iter().position(|old| old == name).map(|at| &old[at]);
    let stays =
        new_names.iter().enumerate().map(|(at, name)| (at, name, (find(name), new.get(at))));
    let goes = old_names.iter().enumerate().filter(|(_, name)| !new_names.contains(name));
    for (at, name, pair) in stays.chain(goes.map(|(at, name)| (at, name, (old.get(at), None)))) {
        compare(
            &format!("{field}[{at}]"),
            if is_of_objects { Some(name) } else { object },
            pair,
            all,
        );
    }
}

/// Returns the name of each item, if all have one and no two the same.
fn names_of(items: &[Value], are_objects: bool) -> Option<Vec<String>> {
    let name = |item: &Value| match item["metadata"]["annotations"][names::CLUSTERS].as_str() {
        _ if !are_objects => item["name"].as_str().map(str::to_owned),
        Some(clusters) => Some(format!("{} ({clusters})", label(item))),
        None => Some(label(item)),
    };
    let all: Vec<String> = items.iter().map(name).collect::<Option<_>>()?;
    (all.iter().collect::<BTreeSet<_>>().len() == all.len()).then_some(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_added_removed_and_changed_fields() {
        let (a, b) = (
            json!({ "x": 1, "y": [1, 2], "same": {} }),
            json!({ "x": 2, "y": [1], "z": true, "same": {} }),
        );

        assert_eq!(
            lines(&changed(Some(&a), &b)),
            ["~ spec.x: 1 → 2", "- spec.y[1]: 2", "+ spec.z: true"]
        );
        assert!(changed(Some(&a), &a).is_empty());
        assert_eq!(lines(&changed(None, &a)), ["+ new"]);
    }

    #[test]
    fn objects_and_items_are_matched_by_name() {
        let object = |name: &str, more: Value| json!({ "kind": "A", "metadata": { "name": name }, "spec": more });
        let image = |last: char| format!("web@sha256:{}{last}", "0".repeat(63));
        let web = |env: Value, last, text: &str| {
            object("web", json!({ "env": env, "image": image(last), "text": text }))
        };
        let old = json!({ "manifests": [web(json!([{ "name": "B" }]), 'a', "1\n2\n3\n"), object("old", json!(1))] });
        let env = json!([{ "name": "A" }, { "name": "B" }]);
        let new = json!({ "manifests": [object("new", json!(1)), web(env, 'b', "1\nzwei\n3\n")] });

        let wanted = format!(
            "+ A new\n    kind: A\n    metadata:\n      name: new\n    spec: 1\n~ A web\n    + spec.env[0]: {{\"name\":\"A\"}}\n    \
             ~ spec.image: \"{}\" → \"{}\"\n    ~ spec.text:\n        - 2\n        + zwei\n- A old",
            image('a'),
            image('b')
        );
        assert_eq!(lines(&changed(Some(&old), &new)).join("\n"), wanted);
    }

    #[test]
    fn another_order_is_a_difference() {
        let list = |names: [&str; 2]| json!({ "env": names.map(|name| json!({ "name": name })) });
        let found = changed(Some(&list(["A", "B"])), &list(["B", "A"]));
        assert_eq!(lines(&found), [r#"~ spec.env: ["A","B"] → ["B","A"]"#]);
    }
}
