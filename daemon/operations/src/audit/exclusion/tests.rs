use verbund_audit::world::{Memory, World};

use super::*;

fn read_one(export: &[u8], number: u64) -> Option<Exclusion> {
    let fits = |directive: &Directive, _: &Hash| directive.number == number;
    read(export, &Options::default(), &Memory, &fits).unwrap()
}

#[test]
fn export_shows_impact_and_who_completed_each_matter() {
    let world = World::shared();
    let found = read_one(&world.export_with_exclusion("Schlüssel kopiert", true), 1).unwrap();

    assert_eq!(found.directive.order.reason(), "Schlüssel kopiert");
    assert_eq!((found.signers.len(), found.signers[0].number, found.needed), (1, Some(1), (1, 1)));
    assert!(
        found.impact.sites.iter().map(ToString::to_string).eq(["west"])
            && found.impact.organisations.is_empty()
    );
    // Two sessions, a role and a finding come before it.
    assert_eq!(found.head.index, world.last() + 5);

    let matter = found.matters.iter().find(|matter| matter.done.is_some()).unwrap();
    assert_eq!(matter.item.id(&found.excluded), "finding/offen");
    let done = matter.done.as_ref().unwrap();
    assert_eq!((done.index, found.record.head.index), (found.head.index + 2, found.head.index + 2));
    let owner = done.author.as_ref().and_then(|author| author.owner.clone());
    let anna = verbund_model::resource::KeyOwner::User {
        organisation: "dataport".parse().unwrap(),
        user: "anna".parse().unwrap(),
    };
    assert_eq!((owner, done.told().contains("offen")), (Some(anna), true));
}

#[test]
fn unresolved_matters_stay_open() {
    let found = read_one(&World::shared().export_with_exclusion("x", false), 1).unwrap();
    assert!(found.matters.iter().all(|matter| matter.done.is_none()));
    assert!(found.matters.iter().any(|matter| matter.item.id(&found.excluded) == "finding/offen"));
    assert_eq!(found.head, found.record.head, "it is the last entry");
}

#[test]
fn yields_none_without_a_matching_exclusion() {
    assert!(read_one(&World::shared().export(), 1).is_none());
    assert!(read_one(&World::shared().export_with_exclusion("x", true), 2).is_none());
}
