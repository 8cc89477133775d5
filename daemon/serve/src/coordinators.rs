//! Notices about the coordinators' keys, for the status and the metrics.

use verbund_api::status::{Coordinators, EXPIRES_SOON, Notice};
use verbund_machine::limits::LOSS_NOTICE;
use verbund_machine::{DeclaredLost, Held, State};
use verbund_model::KeyId;
use verbund_model::resource::{Appointment, CoordinatorLife, Millis};
use verbund_texts::t;

use super::notice::notice;

/// Notices by their importance.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct CoordinatorNotices {
    /// Worth knowing, but harmless.
    pub notes: Vec<Notice>,
    /// To be checked soon.
    pub warnings: Vec<Notice>,
    /// To be handled now.
    pub alarms: Vec<Notice>,
}

/// A problem with the keys.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Concern {
    /// The key expires soon.
    Expires(CoordinatorLife),
    /// The key has expired and was not replaced. The flag is true if enough coordinators are left
    /// to replace it.
    Lapsed(CoordinatorLife, bool),
    /// At most one more coordinator may be lost.
    Few(Count),
    /// Fewer coordinators are left than must agree.
    TooFew(Count),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Count {
    living: usize,
    all: usize,
    need: usize,
    since: Millis,
}

/// Returns the coordinators as the status shows them.
pub fn coordinators(state: &State) -> Coordinators {
    let set = &state.federation().value.coordinators;
    Coordinators {
        version: set.version,
        threshold: set.threshold,
        keys: state.coordinators().collect(),
    }
}

/// Returns the notices about the coordinators' keys at `now`.
pub fn notices(state: &State, now: Millis) -> CoordinatorNotices {
    let coordinators = coordinators(state);
    let mut notices = CoordinatorNotices::default();

    let lost: Vec<DeclaredLost> = state.declared_lost(now).collect();
    let too_few = leaves_too_few(&coordinators, &lost, now);
    notices.alarms.extend(lost.iter().map(|one| declared(state, &coordinators, one, too_few, now)));

    let is_told = |life: &CoordinatorLife| {
        lost.iter().any(|lost| lost.key == life.key && lost.lapses.is_some())
    };
    for concern in concerns(&coordinators, state.federation().changed, now) {
        // The alarms about lost keys already report that too few will be left.
        let few = matches!(concern, Concern::Few(_)) && too_few;
        if few || matches!(&concern, Concern::Expires(life) if is_told(life)) {
            continue;
        }
        let notice = of_concern(&concern);
        match concern {
            Concern::TooFew(_) => notices.alarms.push(notice),
            // If no key has expired, the federation chose this number itself, and there is nothing
            // to do.
            Concern::Few(count) if count.living == count.all => notices.notes.push(notice),
            Concern::Expires(_) | Concern::Lapsed(..) | Concern::Few(_) => {
                notices.warnings.push(notice)
            }
        }
    }

    notices.alarms.extend(state.appointments().filter_map(|held| appointed(state, held)));
    notices
}

/// Reports an appointment of coordinators by sites from its first signature on, because only those
/// who know of it can stop it.
fn appointed(state: &State, held: &Held<Appointment>) -> Option<Notice> {
    let appointment = &held.value;
    if appointment.stopped || appointment.sites.is_empty() {
        return None;
    }
    let (hash, (have, need)) = (appointment.hash.short(), state.support(appointment));
    let sites: Vec<String> = appointment.sites.keys().map(ToString::to_string).collect();
    let sites = sites.join(", ");
    let subject = Some(format!("appointment {hash}"));
    Some(notice("coordinators-appointed", held.created, subject, || {
        let (hash, sites) = (hash.as_str(), sites.as_str());
        let told = match appointment.effective {
            Some(at) => t!("notice-appointed", sites = sites, at = verbund_model::local::text(at)),
            None => t!("notice-appointing", sites = sites, have = have, need = need),
        };
        format!("{told} {}", t!("notice-appointed-stop", hash = hash))
    }))
}

/// Returns true if too few coordinators are left once the lost keys lapse.
fn leaves_too_few(coordinators: &Coordinators, lost: &[DeclaredLost], now: Millis) -> bool {
    let is_there = |life: &&CoordinatorLife| {
        life.lives(now) && lost.iter().all(|one| one.key != life.key || one.lapses.is_none())
    };
    coordinators.keys.iter().filter(is_there).count() < coordinators.threshold as usize
}

/// Reports that somebody declares a key lost. Its owner must learn of it, whichever status they
/// read.
fn declared(
    state: &State,
    coordinators: &Coordinators,
    lost: &DeclaredLost,
    too_few: bool,
    now: Millis,
) -> Notice {
    let who = |key: &KeyId| {
        let number =
            coordinators.keys.iter().position(|life| life.key == *key).map_or(0, |at| at + 1);
        match state.coordinator_name(key) {
            Some(named) => t!(
                "notice-coordinator-named",
                name = named.value.display_name.as_str(),
                number = number
            ),
            None => t!("notice-coordinator", number = number),
        }
    };

    let sites: Vec<String> = lost.sites.iter().map(ToString::to_string).collect();
    let since = lost.lapses.map_or(now, |at| at.saturating_sub(LOSS_NOTICE));
    notice("coordinator-declared-lost", since, Some(format!("key {}", lost.key.0.short())), || {
        let by = lost.coordinators.iter().map(who);
        let by_sites =
            (!sites.is_empty()).then(|| t!("notice-declared-by-sites", sites = sites.join(", ")));
        let (by, whose) = (by.chain(by_sites).collect::<Vec<_>>().join("; "), who(&lost.key));
        match lost.lapses {
            Some(at) => {
                let told = t!("notice-declared-lapses", whose = whose, by = by, day = day(at));
                if too_few { format!("{told}. {}", t!("notice-declared-then")) } else { told }
            }
            None => t!("notice-declared", whose = whose, by = by),
        }
    })
}

fn concerns(coordinators: &Coordinators, changed: Millis, now: Millis) -> Vec<Concern> {
    let keys = &coordinators.keys;
    let (lapsed, living): (Vec<_>, Vec<_>) = keys.iter().copied().partition(|key| !key.lives(now));
    let soon = living.iter().filter(|key| key.expires <= now.saturating_add(EXPIRES_SOON));
    let need = coordinators.threshold as usize;

    let mut all: Vec<Concern> = lapsed
        .iter()
        .map(|life| Concern::Lapsed(*life, living.len() >= need))
        .chain(soon.copied().map(Concern::Expires))
        .collect();

    let mut ends: Vec<Millis> = keys.iter().map(|key| key.expires).collect();
    ends.sort_unstable_by_key(|end| std::cmp::Reverse(*end));
    // The time since which fewer than `enough` keys are valid.
    let since = |enough: usize| ends.get(enough - 1).copied().unwrap_or(changed);
    let count = |since| Count { living: living.len(), all: keys.len(), need, since };
    if living.len() < need {
        all.push(Concern::TooFew(count(since(need))));
    } else if living.len() <= need + 1 {
        all.push(Concern::Few(count(since(need + 2))));
    }

    all
}

fn of_concern(concern: &Concern) -> Notice {
    let (name, since, life) = match concern {
        Concern::Expires(life) => {
            ("coordinator-expires", life.expires.saturating_sub(EXPIRES_SOON), Some(life))
        }
        Concern::Lapsed(life, _) => ("coordinator-lapsed", life.expires, Some(life)),
        Concern::Few(count) => ("coordinators-few", count.since, None),
        Concern::TooFew(count) => ("coordinators-too-few", count.since, None),
    };

    notice(name, since, life.map(|life| format!("key {}", life.key.0.short())), || match concern {
        Concern::Expires(life) => {
            t!("notice-coordinator-expires", proven = day(life.proven), expires = day(life.expires))
        }
        Concern::Lapsed(life, can_be_replaced) => {
            let told = t!(
                "notice-coordinator-lapsed",
                expired = day(life.expires),
                leaves = day(life.leaves)
            );
            if *can_be_replaced {
                format!("{told} {}", t!("notice-coordinator-replace"))
            } else {
                told
            }
        }
        Concern::Few(Count { living, need, .. }) => {
            t!("notice-coordinators-few", living = *living, need = *need, spare = living - need)
        }
        Concern::TooFew(Count { living, need, .. }) => {
            t!("notice-coordinators-too-few", living = *living, need = *need)
        }
    })
}

/// Returns the local date, such as `2027-11-01`.
fn day(time: Millis) -> String {
    verbund_model::local::text(time).chars().take(10).collect()
}

#[cfg(test)]
mod tests {
    use verbund_model::{Hash, KeyId};

    use super::*;

    const DAY: Millis = 24 * 60 * 60 * 1000;

    /// Returns coordinators whose keys expire on these days. Two of them must agree.
    fn ending(days: &[u64]) -> Coordinators {
        let key = |(number, day): (u8, &u64)| CoordinatorLife {
            key: KeyId(Hash([number; 32])),
            proven: 0,
            expires: day * DAY,
            leaves: (day + 180) * DAY,
        };
        Coordinators { version: 1, threshold: 2, keys: (1..).zip(days).map(key).collect() }
    }

    /// Returns the names of the notices on a day, each with the day since which it is shown.
    fn said(days: &[u64], today: u64) -> Vec<(String, u64)> {
        let concerns = concerns(&ending(days), 7 * DAY, today * DAY);
        concerns.iter().map(of_concern).map(|notice| (notice.name, notice.since / DAY)).collect()
    }

    #[test]
    fn expiring_key_is_reported_sixty_days_before() {
        let days = [400, 400, 400, 400, 365];
        assert_eq!(said(&days, 304), []);
        assert_eq!(said(&days, 305), [("coordinator-expires".to_owned(), 305)]);
        assert_eq!(
            said(&[500, 500, 500, 500, 365], 364),
            [("coordinator-expires".to_owned(), 305)]
        );
        assert_eq!(said(&[500, 500, 500, 500, 365], 365), [("coordinator-lapsed".to_owned(), 365)]);
    }

    #[test]
    fn few_coordinators_are_reported_before_too_few() {
        let few = |since| ("coordinators-few".to_owned(), since);
        let lapsed = |since| ("coordinator-lapsed".to_owned(), since);
        assert_eq!(said(&[900, 900, 900, 900], 1), [], "two coordinators more than required");
        assert_eq!(said(&[900, 900, 900, 400], 500), [lapsed(400), few(400)]);
        assert_eq!(said(&[900, 900, 300, 400], 500), [lapsed(300), lapsed(400), few(300)]);
        let too_few = ("coordinators-too-few".to_owned(), 450);
        assert_eq!(said(&[900, 450, 300], 500), [lapsed(450), lapsed(300), too_few]);
        // If keys have left the set, the day of its last change counts.
        assert_eq!(said(&[900], 500), [("coordinators-too-few".to_owned(), 7)]);
    }

    #[test]
    fn replacement_is_suggested_only_while_possible() {
        let told = |days: &[u64]| {
            let all = concerns(&ending(days), 0, 500 * DAY);
            let lapsed = all.iter().find(|one| matches!(one, Concern::Lapsed(..))).unwrap();
            of_concern(lapsed).message.en.contains("coordinator replace")
        };
        assert!(told(&[900, 900, 300]) && !told(&[900, 300, 300]));
    }

    #[test]
    fn notice_contains_the_number_of_spare_coordinators() {
        let text =
            |living| of_concern(&Concern::Few(Count { living, all: 5, need: 2, since: 0 })).message;
        assert!(
            text(3).de.contains("darf nur einer") && text(3).en.contains("only one may"),
            "{:?}",
            text(3)
        );
        assert!(
            text(2).de.contains("darf keiner") && text(2).en.contains("none may"),
            "{:?}",
            text(2)
        );
    }
}
