use verbund_audit::world::{Memory, World};
use verbund_model::Hash;

use super::*;

fn by(owner: KeyOwner) -> Author {
    Author {
        key: KeyId(Hash([0xab; 32])),
        owner: Some(owner),
        number: None,
        display_name: None,
        subject: None,
    }
}

fn listed() -> Listed {
    Listed::read(World::shared().export().as_slice(), &Options::default(), &Memory).unwrap()
}

#[test]
fn authors_match_names_and_key_prefixes() {
    let anna =
        by(KeyOwner::User { organisation: "lgln".parse().unwrap(), user: "anna".parse().unwrap() });
    assert!(
        anna.is("anna")
            && anna.is("lgln/anna")
            && anna.is("abab")
            && !anna.is("bert")
            && !anna.is("ab")
    );
    assert!(
        by(KeyOwner::Coordinator).is("coordinator") && !by(KeyOwner::Invitation).is("coordinator")
    );
}

#[test]
fn filters_by_period_author_member_and_act() {
    let listed = listed();
    let found = |filter: &RecordFilter| -> Vec<u64> {
        listed.listing(filter, Lang::En).items.iter().map(|entry| entry.index).collect()
    };
    let all = found(&RecordFilter { machines: true, ..RecordFilter::default() });
    assert_eq!(all, (1..=World::shared().last()).collect::<Vec<_>>());
    let place = |text: &str| Some(text.parse::<EntrySelector>().unwrap());
    assert_eq!(
        found(&RecordFilter { from: place("5"), to: place("7"), ..RecordFilter::default() }),
        [5, 6, 7]
    );
    // Entries are one second apart, in 2026.
    let day = found(&RecordFilter {
        from: place("2026-11-22"),
        to: place("2026-11-23"),
        machines: true,
        ..RecordFilter::default()
    });
    assert_eq!(day.len(), all.len());
    assert!(
        found(&RecordFilter { to: place("2026-11-20"), machines: true, ..RecordFilter::default() })
            .is_empty()
    );

    let of = |entries: &[u64]| -> BTreeSet<String> {
        let all = listed.entries.iter().filter(|(entry, _)| entries.contains(&entry.index));
        all.map(|(entry, _)| entry.act.clone()).collect()
    };
    let set =
        |acts: &[&str]| -> BTreeSet<String> { acts.iter().map(|act| (*act).to_owned()).collect() };
    let coordinator =
        found(&RecordFilter { author: Some("coordinator".to_owned()), ..RecordFilter::default() });
    assert_eq!(of(&coordinator), set(&["invite", "approveAdmission"]));
    // An approval names only the request, and the request names the site.
    let west = found(&RecordFilter { member: Some("west".to_owned()), ..RecordFilter::default() });
    assert_eq!(of(&west), set(&["invite", "requestAdmission", "approveAdmission"]));
    assert_eq!(west.len(), 3);
    let roles =
        found(&RecordFilter { act: Some("BindRole".to_owned()), ..RecordFilter::default() });
    assert_eq!(roles.len(), 1);
    assert!(
        found(&RecordFilter { act: Some("exclude".to_owned()), ..RecordFilter::default() })
            .is_empty()
    );
}

#[test]
fn routine_entries_are_left_out_and_counted() {
    let listed = listed();
    let people = listed.listing(&RecordFilter::default(), Lang::En);
    assert!(people.items.iter().all(|entry| !entry.routine));
    let kinds: BTreeSet<&str> = people.items.iter().map(|entry| entry.kind.as_str()).collect();
    assert!(
        !kinds.contains("openSession")
            && !kinds.contains("leader")
            && kinds.contains("applyCatalogueEntry")
    );
    let all = listed.listing(&RecordFilter { machines: true, ..RecordFilter::default() }, Lang::En);
    assert_eq!(
        (all.items.len() - people.items.len(), all.machines_left_out),
        (people.machines_left_out, 0)
    );
    assert!(people.machines_left_out > 3);
}

#[test]
fn sentences_are_in_the_requested_language() {
    let listed = listed();
    let filter = RecordFilter { act: Some("bindRole".to_owned()), ..RecordFilter::default() };
    let told = |lang| listed.listing(&filter, lang).items.remove(0).told;
    assert!(told(Lang::De).starts_with("hat dataport/anna die Rolle"), "{}", told(Lang::De));
    assert!(told(Lang::En).starts_with("gave dataport/anna the role"), "{}", told(Lang::En));
}

#[test]
fn listing_reaches_the_last_entry() {
    let listed = listed();
    let last = World::shared().last();
    assert!(
        listed.reaches(EntrySelector::Index(last))
            && !listed.reaches(EntrySelector::Index(last + 1))
    );
    assert!(
        listed.reaches("2026-11-01".parse().unwrap())
            && !listed.reaches("2027-01-01".parse().unwrap())
    );
}
