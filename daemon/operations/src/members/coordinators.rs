//! Coordinators: their names, and the proof that they still have their keys. The log contains their
//! keys, and the display name that each has chosen.

pub mod lost;
pub mod next;

use std::borrow::Borrow;
use std::collections::BTreeMap;

use verbund_client::failure::Failure;
use verbund_client::{Change, from_resource};
use verbund_model::resource::CoordinatorName;
use verbund_model::view::{Kind, Resource};
use verbund_model::{Command, KeyId, WrittenResource};
use verbund_texts::t;

use crate::cache::lists::Lists;
use crate::changes::change;

#[derive(Clone, Debug, Default)]
pub struct CoordinatorNames(BTreeMap<KeyId, CoordinatorName>);

impl CoordinatorNames {
    pub async fn read(lists: &impl Lists) -> Result<Self, Failure> {
        Ok(Self::of(&lists.all(Kind::CoordinatorName).await?))
    }

    /// Takes the names from a list of resources.
    #[must_use]
    pub fn of(resources: &[impl Borrow<Resource>]) -> Self {
        let names =
            resources.iter().filter_map(|one| from_resource::<CoordinatorName>(one.borrow()).ok());
        Self(names.map(|named| (named.key, named)).collect())
    }

    /// Returns the name that the coordinator with this key has chosen.
    #[must_use]
    pub fn get(&self, key: &KeyId) -> Option<&CoordinatorName> {
        self.0.get(key)
    }

    /// Describes the coordinator by its name or its number in the list. See [`called`].
    #[must_use]
    pub fn called(&self, number: usize, key: &KeyId) -> String {
        called(self.get(key).map(|named| named.display_name.as_str()), Some(number), key)
    }
}

/// Describes a coordinator by its display name, or otherwise by its number in the list, if the key
/// is still there. The beginning of the key is always added, because it is unique.
#[must_use]
pub fn called(name: Option<&str>, number: Option<usize>, key: &KeyId) -> String {
    let key = key.0.short();
    match (name, number) {
        (Some(name), Some(_)) => t!("coordinator-named", name = name, key = key),
        (Some(name), None) => t!("coordinator-named-before", name = name, key = key),
        (None, Some(number)) => t!("proposal-coordinator", number = number, key = key),
        (None, None) => t!("audit-by-coordinator", key = key),
    }
}

/// Returns the change with which a coordinator sets its name.
#[must_use]
pub fn name(named: CoordinatorName) -> Change {
    let about = t!("about-coordinator-name", name = named.display_name.as_str());
    change(about, Command::Apply { resource: WrittenResource::CoordinatorName(named) })
}

/// Returns the change with which a coordinator extends the validity of its key.
#[must_use]
pub fn prove() -> Change {
    change(t!("about-prove"), Command::ProveCoordinator {})
}

/// Returns the position of a coordinator in a list of `count`. Numbers start at 1.
fn position(number: usize, count: usize) -> Result<usize, Failure> {
    number.checked_sub(1).filter(|at| *at < count).ok_or_else(|| {
        Failure::usage(t!("coordinator-no-number", number = number, count = count))
            .remedy(t!("coordinator-no-number-remedy"))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_model::Hash;

    use super::*;

    #[test]
    fn coordinators_are_shown_with_name_and_key() {
        let (ada, other) = (KeyId(Hash([7; 32])), KeyId(Hash([8; 32])));
        let at = "2026-11-22T16:04:31.000Z";
        let resource: Resource = serde_json::from_value(json!({
            "apiVersion": "verbund.de/v1", "kind": "CoordinatorName",
            "metadata": { "name": ada.to_string(), "resourceVersion": 1, "created": at, "changed": at },
            "spec": { "key": ada, "displayName": "Ada", "organisation": "kost", "contact": "" },
        }))
        .unwrap();
        let names = CoordinatorNames::of(&[resource]);
        let text = names.called(2, &ada);
        assert!(text.contains("Ada") && text.contains(&ada.0.short()), "{text}");
        assert!(!names.called(1, &other).contains("Ada"));
    }
}
