//! Reports lost keys of other coordinators, if too few coordinators are left to replace them.

use std::collections::{BTreeMap, BTreeSet};

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_model::{Command, KeyId, SiteName};
use verbund_texts::{listed, t};

use super::{CoordinatorNames, position};
use crate::changes::change;

/// The keys that would be reported as lost.
#[derive(Debug)]
pub struct Preview {
    keys: BTreeSet<KeyId>,
    /// The names of their coordinators.
    pub names: String,
}

/// Finds the keys with these numbers in the list of coordinators. Fails if one is the user's own.
pub async fn preview(client: &Client, numbers: &[usize]) -> Result<Preview, Failure> {
    let lives = client.status().await?.coordinators.keys;
    let all: Vec<KeyId> = lives.iter().map(|life| life.key).collect();
    Preview::of(&all, &CoordinatorNames::read(client).await?, client.known_key(), numbers)
}

impl Preview {
    fn of(
        all: &[KeyId],
        names: &CoordinatorNames,
        own: Option<KeyId>,
        numbers: &[usize],
    ) -> Result<Self, Failure> {
        let mut lost = BTreeMap::new();
        for number in numbers {
            lost.insert(*number, all[position(*number, all.len())?]);
        }

        if let Some((number, _)) = lost.iter().find(|(_, key)| own == Some(**key)) {
            return Err(Failure::usage(t!("lost-is-own", number = *number)));
        }

        let names = listed(lost.iter().map(|(number, key)| names.called(*number, key)));
        Ok(Self { keys: lost.into_values().collect(), names })
    }

    /// Returns the report of a coordinator, or of a site.
    #[must_use]
    pub fn change(self, site: Option<SiteName>) -> Change {
        change(t!("about-lost", keys = self.names), Command::DeclareLost { keys: self.keys, site })
    }
}

#[cfg(test)]
mod tests {
    use verbund_model::Hash;

    use super::*;

    fn key(number: u8) -> KeyId {
        KeyId(Hash([number; 32]))
    }

    /// Reports keys as the first of three coordinators.
    fn report(numbers: &[usize]) -> Result<Preview, Failure> {
        Preview::of(&[1, 2, 3].map(key), &CoordinatorNames::default(), Some(key(1)), numbers)
    }

    #[test]
    fn report_names_each_coordinator_once() {
        let preview = report(&[3, 2, 3]).unwrap();
        let names = CoordinatorNames::default();
        assert_eq!(preview.keys, BTreeSet::from([key(2), key(3)]));
        assert_eq!(preview.names, listed([names.called(2, &key(2)), names.called(3, &key(3))]));
    }

    #[test]
    fn own_key_cannot_be_reported() {
        assert_eq!(report(&[2, 1]).unwrap_err().problem(), t!("lost-is-own", number = 1_usize));
    }

    #[test]
    fn unknown_numbers_are_refused() {
        assert!(report(&[0]).is_err() && report(&[4]).is_err());
    }
}
