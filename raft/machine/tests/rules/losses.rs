//! Coordinators' keys are declared lost. Nobody can use that to take over the federation.

use verbund_machine::limits::{APPOINTMENT_NOTICE, LOSS_NOTICE};
use verbund_model::resource::{Action, CoordinatorSet, Millis, UserRole};
use verbund_model::{Accepted, Command, KeyId, Refusal, SiteName};

use crate::appointments::Land;
use crate::coordinators::life;
use crate::federation::Federation;
use crate::support::build::{document, name};
use crate::support::keys::Signer;

/// Returns four sites of four organisations. Two of three coordinators must agree.
fn land() -> Land {
    let mut land = Land::new();
    land.federation.switch_all_on();
    land
}

fn lost(f: &Federation, numbers: &[usize], site: Option<&str>) -> Command {
    let keys = numbers.iter().map(|number| f.coordinator(*number).id).collect();
    Command::DeclareLost { keys, site: site.map(name::<SiteName>) }
}

fn rule(policy: &str) -> Command {
    Command::Propose { action: Action::SetPolicy { name: name(policy), document: document("{}") } }
}

fn refused(f: &mut Federation, author: &Signer, command: Command, part: &str) {
    let refusal = f.refused(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

fn told(f: &Federation) -> Vec<(KeyId, Option<Millis>)> {
    f.state.declared_lost(f.clock).map(|one| (one.key, one.lapses)).collect()
}

/// The sites appoint these coordinators, who take office after the notice.
fn appointed(f: &mut Federation, sites: &[&str], keys: Vec<verbund_model::PublicKey>) {
    let version = f.state.federation().value.coordinators.version + 1;
    let command = f.appoint(sites, &CoordinatorSet { version, keys, threshold: 2 });
    let (ada, node) = (f.ada(), f.founders.node.clone());
    f.act(&ada, command);
    let appointment = f.state.appointments().next().unwrap().value.hash;
    f.wait_until(f.clock + APPOINTMENT_NOTICE + 1000);
    f.act(&node, Command::InstallCoordinators { appointment });
}

#[test]
fn two_lost_coordinators_are_replaced_after_37_days() {
    let mut land = land();
    let (last, f) = (land.federation.coordinator(0), &mut land.federation);
    let declare = lost(f, &[1, 2], None);

    f.act(&last, declare.clone());
    let at = f.state.time() + LOSS_NOTICE;
    assert_eq!(told(f).len(), 2);
    assert!(
        told(f).iter().all(|(_, lapses)| *lapses == Some(at)),
        "both keys must lapse after the notice"
    );

    assert!(
        matches!(f.act(&last, declare), Accepted::Unchanged { .. }),
        "a repeated declaration must not restart the notice"
    );

    f.wait_until(at - 1000);
    assert_eq!(f.state.living_coordinators(f.clock), 3);
    f.wait_until(at);
    assert_eq!((f.state.living_coordinators(f.clock), told(f).len()), (1, 0));

    let new: Vec<Signer> = (0..2).map(|_| f.ring.p384()).collect();
    let keys = vec![last.key.clone(), new[0].key.clone(), new[1].key.clone()];
    appointed(f, &["nord", "ost", "sued"], keys);
    let Accepted::Waiting { subject, .. } = f.act(&last, rule("weiter")) else { panic!() };
    f.act(&new[1], Command::Approve { subject });
    assert!(f.state.policy(&name("weiter")).is_some());
}

#[test]
fn used_key_is_no_longer_declared_lost() {
    for sign in [Command::ProveCoordinator {}, Command::OpenSession {}, rule("da")] {
        let mut land = land();
        let (last, there, f) =
            (land.federation.coordinator(0), land.federation.coordinator(1), &mut land.federation);
        let declare = lost(f, &[1, 2], None);
        f.act(&last, declare);
        f.wait_until(f.clock + LOSS_NOTICE / 2);
        if matches!(sign, Command::OpenSession {}) {
            f.statement(&there, rule("nur-eine-sitzung"));
        } else {
            f.act(&there, sign);
        }
        assert_eq!(told(f).iter().map(|(key, _)| *key).collect::<Vec<_>>(), [f.coordinator(2).id]);
        f.wait_until(f.clock + LOSS_NOTICE);
        // The two remaining coordinators can replace the third at once, without the sites.
        assert_eq!(f.state.living_coordinators(f.clock), 2);
        assert!(life(f, 1).lives(f.clock) && !life(f, 2).lives(f.clock));
    }
}

/// One coordinator declares the others lost while they are away, and then tries to decide alone.
#[test]
fn coordinator_cannot_replace_the_others_alone() {
    let mut land = land();
    let (greedy, f) = (land.federation.coordinator(0), &mut land.federation);
    let declare = lost(f, &[1, 2], None);
    f.act(&greedy, declare);

    // A single coordinator cannot decide, neither before nor after the notice.
    for days in [0, LOSS_NOTICE + 1000] {
        f.wait_until(f.clock + days);
        let own = vec![greedy.key.clone()];
        let alone =
            Command::Propose { action: Action::SetCoordinators { keys: own, threshold: 1 } };
        assert!(matches!(f.act(&greedy, alone), Accepted::Waiting { have: 1, need: 2, .. }));
    }
    assert_eq!(f.state.federation().value.coordinators.keys.len(), 3);

    // The coordinator cannot keep others out of an appointment by suspending their organisation
    // either.
    refused(f, &greedy, Command::SuspendOrganisation { name: name("b") }, "nobody suspends");

    // One friendly site is not enough. Even if two thirds of the sites agree, the two absent
    // coordinators can stop the appointment with their lapsed keys.
    let friends: Vec<Signer> = (0..2).map(|_| f.ring.p384()).collect();
    let keys = vec![greedy.key.clone(), friends[0].key.clone(), friends[1].key.clone()];
    let version = f.state.federation().value.coordinators.version + 1;
    let set = CoordinatorSet { version, keys, threshold: 2 };
    let (ada, one) = (f.ada(), f.appoint(&["nord"], &set));
    assert!(matches!(f.act(&ada, one), Accepted::Waiting { have: 1, need: 3, .. }));
    let more = f.appoint(&["ost", "sued"], &set);
    f.act(&ada, more);

    let appointment = f.state.appointments().next().unwrap().value.hash;
    for number in [1, 2] {
        let away = f.coordinator(number);
        f.act(&away, Command::ObjectToAppointment { appointment });
    }

    f.wait_until(f.clock + APPOINTMENT_NOTICE + 1000);
    let node = f.founders.node.clone();
    refused(f, &node, Command::InstallCoordinators { appointment }, "notice");
}

#[test]
fn replaceable_coordinators_cannot_be_declared_lost() {
    let mut land = land();
    let (first, ada, f) =
        (land.federation.coordinator(0), land.federation.ada(), &mut land.federation);
    let one = lost(f, &[1], None);
    refused(f, &first, one, "2 other coordinators live");
    let own = lost(f, &[0, 1], None);
    refused(f, &first, own, "has that key");
    let none = lost(f, &[], None);
    refused(f, &first, none, "no key is named");
    let stranger = Command::DeclareLost { keys: [ada.id, f.coordinator(1).id].into(), site: None };
    refused(f, &first, stranger, "no coordinator who can decide");
    let two = lost(f, &[1, 2], None);
    refused(f, &ada, two, "a coordinator");
    let for_other = lost(f, &[1, 2], Some("ost"));
    assert!(matches!(f.refused(&ada, for_other), Refusal::NotAuthorised { .. }));
}

#[test]
fn two_thirds_of_sites_can_declare_keys_lost() {
    let mut land = land();
    let f = &mut land.federation;
    let ada = f.ada();
    f.bind(&ada, "kost", "ada", UserRole::Plattformbetreiber, &[]);
    let all = [0, 1, 2];
    let chefs = [("nord", ada), ("ost", land.chef.clone()), ("sued", land.chefs[0].clone())];
    for (number, (site, chef)) in chefs.iter().enumerate() {
        let declare = lost(f, &all, Some(site));
        f.act(chef, declare);
        // One or two of four sites are not enough.
        assert_eq!(told(f).iter().all(|(_, lapses)| lapses.is_some()), number == 2, "{site}");
    }
    f.wait_until(f.clock + LOSS_NOTICE + 1000);
    assert_eq!(f.state.living_coordinators(f.clock), 0);
    let new: Vec<_> = (0..3).map(|_| f.ring.p384().key).collect();
    appointed(f, &["nord", "ost", "sued"], new);
    assert_eq!(f.state.living_coordinators(f.clock), 3);
}
