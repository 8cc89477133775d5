//! Tables about coordinators: what each of their keys can still do, and what a new set changes.

use serde::Serialize;
use verbund_api::status::{Coordinators, EXPIRES_SOON};
use verbund_identity::key_id;
use verbund_model::resource::{CoordinatorLife, CoordinatorSet, Millis};
use verbund_model::view::Resource;
use verbund_model::{KeyId, PublicKey};
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::fingerprint::fingerprint;
use verbund_texts::{local, t};

use crate::{Cell, Table, Tone};

/// The coordinators for programs.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Shown {
    pub version: u64,
    pub threshold: u32,
    pub coordinators: Vec<ShownCoordinator>,
    /// New coordinators that sites appoint, because too few are left.
    pub appointments: Vec<Resource>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ShownCoordinator {
    #[serde(flatten)]
    life: CoordinatorLife,
    /// `None` if the state changed between two responses.
    public_key: Option<PublicKey>,
    /// The coordinator's name, if it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    display_name: Option<String>,
    pub standing: Standing,
    /// True if this is the current user.
    #[serde(skip)]
    is_own: bool,
}

/// Decisions for which a coordinator's key still counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Standing {
    /// It counts for all decisions.
    Lives,
    /// It counts for all decisions, but expires soon.
    Expires,
    /// It counts only for exclusions and recoveries.
    Lapsed,
}

impl Standing {
    const fn of(life: &CoordinatorLife, now: Millis) -> Self {
        if !life.lives(now) {
            Self::Lapsed
        } else if life.lives(now.saturating_add(EXPIRES_SOON)) {
            Self::Lives
        } else {
            Self::Expires
        }
    }
}

pub fn shown(
    coordinators: &Coordinators,
    (keys, own): (&[PublicKey], Option<KeyId>),
    names: &CoordinatorNames,
    now: Millis,
) -> Shown {
    let public = |id: &KeyId| keys.iter().find(|key| key_id(key) == *id).cloned();
    let one = |life: &CoordinatorLife| ShownCoordinator {
        life: *life,
        public_key: public(&life.key),
        display_name: names.get(&life.key).map(|named| named.display_name.clone()),
        standing: Standing::of(life, now),
        is_own: own == Some(life.key),
    };

    let Coordinators { version, threshold, keys } = coordinators;
    Shown {
        version: *version,
        threshold: *threshold,
        coordinators: keys.iter().map(one).collect(),
        appointments: Vec::new(),
    }
}

/// Returns the coordinators as a table, and a summary, for a page.
pub fn tables(
    coordinators: &Coordinators,
    own: KeyId,
    names: &CoordinatorNames,
    now: Millis,
) -> (Table, String) {
    let shown = shown(coordinators, (&[], Some(own)), names, now);
    (table(&shown), sum(&shown))
}

pub fn sum(shown: &Shown) -> String {
    let living = shown.coordinators.iter().filter(|one| one.standing != Standing::Lapsed).count();
    t!("coordinator-sum", living = living, all = shown.coordinators.len(), need = shown.threshold)
}

pub fn table(shown: &Shown) -> Table {
    let (number, key, name) = (t!("column-number"), t!("column-key"), t!("column-name"));
    let heads =
        vec![number, name, key, t!("column-proven"), t!("column-until"), t!("column-standing")];
    let mut table = Table::new(heads);

    for (number, ShownCoordinator { life, standing, display_name, is_own, .. }) in
        (1..).zip(&shown.coordinators)
    {
        let word = match standing {
            Standing::Lives => Cell::marked(Tone::Good, t!("coordinator-lives")),
            Standing::Expires => Cell::marked(Tone::Warning, t!("coordinator-expires")),
            Standing::Lapsed => {
                Cell::marked(Tone::Bad, t!("coordinator-lapsed", until = local(life.leaves)))
            }
        };
        let number: u64 = number;
        let name = display_name.clone().unwrap_or_else(|| "-".to_owned());
        let (key, proven, expires) = (life.key.0.short(), local(life.proven), local(life.expires));
        let number =
            if *is_own { t!("coordinator-own", number = number) } else { number.to_string() };

        table.row(vec![
            number.into(),
            name.into(),
            key.into(),
            proven.into(),
            expires.into(),
            word,
        ]);
    }
    table
}

/// Returns a table of all current and future coordinators, and what changes for each key. It shows
/// the beginning of each fingerprint, as `verbund get coordinators` and `verbund keys new` do, so
/// that people can compare them.
pub fn compare(
    now: &CoordinatorSet,
    names: &CoordinatorNames,
    next: &[PublicKey],
    threshold: u32,
) -> String {
    let (table, rule) = comparison(now, names, next, threshold);
    format!("{}{rule}\n", table.render())
}

/// Returns the comparison as a table, and how many coordinators must agree.
pub fn comparison(
    now: &CoordinatorSet,
    names: &CoordinatorNames,
    next: &[PublicKey],
    threshold: u32,
) -> (Table, String) {
    let name = |key| {
        names.get(&key_id(key)).map_or_else(|| "-".to_owned(), |named| named.display_name.clone())
    };
    let heads =
        vec![t!("column-number"), t!("column-name"), t!("column-key"), t!("coordinator-becomes")];
    let mut table = Table::new(heads);

    let mut come = next.iter().filter(|key| !now.keys.contains(key));
    for (number, old) in (1_usize..).zip(&now.keys) {
        let becomes = if next.contains(old) {
            t!("coordinator-stays")
        } else {
            // A new coordinator replaces one that leaves.
            let new = come.next().map(|new| t!("coordinator-replaced", key = fingerprint(new)));
            new.unwrap_or_else(|| t!("coordinator-goes"))
        };
        table.row(vec![number.to_string(), name(old), fingerprint(old), becomes]);
    }
    for new in come {
        table.row(vec!["+".to_owned(), name(new), fingerprint(new), t!("coordinator-comes")]);
    }

    let (before, after) =
        (t!("appoint-set-size", m = now.threshold, n = now.keys.len()), next.len());
    let rule = t!(
        "coordinator-rule",
        before = before,
        after = t!("appoint-set-size", m = threshold, n = after)
    );
    (table, rule)
}

#[cfg(test)]
mod tests {
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::Algorithm;

    use super::*;

    #[test]
    fn comparison_shows_new_old_and_remaining_keys() {
        let key = || SoftwareKey::generate(Algorithm::P384).unwrap().public_key().clone();
        let keys = [key(), key(), key(), key()];
        let now = CoordinatorSet { version: 1, keys: keys[..3].to_vec(), threshold: 2 };
        let lines = |next: &[PublicKey]| -> Vec<String> {
            compare(&now, &CoordinatorNames::default(), next, 2)
                .lines()
                .map(str::to_owned)
                .collect()
        };

        let replaced = lines(&[keys[0].clone(), keys[3].clone(), keys[2].clone()]);
        assert!(
            replaced[1].ends_with(&t!("coordinator-stays"))
                && replaced[3].ends_with(&t!("coordinator-stays"))
        );
        assert!(replaced[2].contains(&fingerprint(&keys[1])), "{replaced:?}");
        assert!(
            replaced[2].ends_with(&t!("coordinator-replaced", key = fingerprint(&keys[3]))),
            "{replaced:?}"
        );

        let fewer = lines(&keys[..2]);
        assert!(fewer[3].ends_with(&t!("coordinator-goes")), "{fewer:?}");

        let more = lines(&keys);
        assert!(more[4].starts_with('+') && more[4].contains(&fingerprint(&keys[3])), "{more:?}");
    }
}
