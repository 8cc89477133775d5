//! Sites appoint coordinators when fewer than the threshold are left. Two thirds of the sites must
//! sign with their roots, and the notice is seven days.

use verbund_identity::{AppointmentFile, appointment_binding};
use verbund_machine::limits::{
    APPOINTMENT_NOTICE, COORDINATOR_GRACE, COORDINATOR_LIFE, MAX_APPOINTMENTS, MAX_SITE_SIGNATURES,
};
use verbund_model::resource::{
    Action, Appointment, CoordinatorSet, CryptoProfile, Der, DirectiveAction, KeyOwner,
    SiteSignature,
};
use verbund_model::{Accepted, Algorithm, Command, Hash, NodeId, Outcome, Refusal};

use crate::exclusions::{directive, signed_by};
use crate::federation::Federation;
use crate::support::build::{START, document, name};
use crate::support::keys::Signer;

/// A federation of four sites of four organisations.
pub struct Land {
    pub federation: Federation,
    /// The Plattformbetreiber of site `ost`.
    pub chef: Signer,
    /// The Plattformbetreiber of the sites `sued` and `west`.
    pub chefs: Vec<Signer>,
}

impl Land {
    pub fn new() -> Self {
        let mut f = Federation::new();
        let chef = f.organisation("b");
        f.site("ost", "b", "DE-SN");
        let mut chefs = Vec::new();
        for (site, organisation) in [("sued", "c"), ("west", "d")] {
            chefs.push(f.organisation(organisation));
            f.site(site, organisation, "DE-BY");
        }
        Self { federation: f, chef, chefs }
    }

    /// Returns a federation after one year. Only the keys of these coordinators have not lapsed.
    fn after_a_year(living: &[usize]) -> Self {
        Self::new().a_year_later(living)
    }

    fn a_year_later(mut self, living: &[usize]) -> Self {
        self.federation.wait_until(START + COORDINATOR_LIFE - 1000);
        for number in living {
            self.federation
                .act(&self.federation.coordinator(*number), Command::ProveCoordinator {});
        }
        self.federation.wait_until(START + COORDINATOR_LIFE + 10_000);
        self
    }

    /// Returns the next set, in which two of three new coordinators must agree.
    fn next(&mut self) -> (CoordinatorSet, Vec<Signer>) {
        let new: Vec<Signer> = (0..3).map(|_| self.federation.ring.p384()).collect();
        let version = self.federation.state.federation().value.coordinators.version + 1;
        (
            CoordinatorSet {
                version,
                keys: new.iter().map(|one| one.key.clone()).collect(),
                threshold: 2,
            },
            new,
        )
    }

    fn signature(&self, site: &str, set: &CoordinatorSet) -> SiteSignature {
        self.signed_with(site, &self.federation.roots[site], set)
    }

    fn signed_with(&self, site: &str, root: &Signer, set: &CoordinatorSet) -> SiteSignature {
        let federation = &self.federation.state.federation().value;
        let binding = appointment_binding(&federation.id, federation.generation, set);
        SiteSignature { site: name(site), signature: Der(root.sign(&binding)) }
    }

    fn appoint(&self, sites: &[&str], set: &CoordinatorSet) -> Command {
        self.federation.appoint(sites, set)
    }

    fn only(&self) -> &Appointment {
        let mut all = self.federation.state.appointments();
        let first = &all.next().unwrap().value;
        assert!(all.next().is_none());
        first
    }

    /// Returns true if a node can install the appointed coordinators now.
    fn takes_effect(&mut self) -> bool {
        let (node, appointment) = (self.federation.founders.node.clone(), self.only().hash);
        match self.federation.try_to(&node, Command::InstallCoordinators { appointment }) {
            Outcome::Accepted(Accepted::Changed { .. }) => true,
            Outcome::Refused(Refusal::Conflict { .. }) => false,
            other => panic!("{other:?}"),
        }
    }

    fn version(&self) -> u64 {
        self.federation.state.federation().value.coordinators.version
    }
}

/// A single site appoints a coordinator after all keys have lapsed.
pub fn appoint_one(f: &mut Federation) {
    f.wait_until(START + 2 * COORDINATOR_LIFE);
    let (version, key) = (f.state.federation().value.coordinators.version + 1, f.ring.p384().key);
    let command = f.appoint(&["nord"], &CoordinatorSet { version, keys: vec![key], threshold: 1 });
    f.act(&f.ada(), command);
}

fn conflict(refusal: &Refusal, part: &str) {
    let Refusal::Conflict { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(part), "{what}");
}

#[test]
fn two_thirds_of_the_sites_appoint_after_seven_days() {
    let mut land = Land::after_a_year(&[0]);
    let (set, new) = land.next();
    let ada = land.federation.ada();

    // Anybody may submit the signatures, because each signature proves itself. Three of four sites
    // are two thirds.
    let two = land.appoint(&["nord", "ost"], &set);
    let Accepted::Waiting { subject, have: 2, need: 3 } = land.federation.act(&ada, two) else {
        panic!()
    };
    assert_eq!((land.only().hash, land.only().effective), (subject, None));

    let third = land.appoint(&["sued"], &set);
    let silent = land.federation.coordinator(2);
    assert!(
        matches!(land.federation.act(&silent, third), Accepted::Changed { .. }),
        "a lapsed coordinator may submit signatures, too"
    );
    let at = land.federation.state.time() + APPOINTMENT_NOTICE;
    assert_eq!(land.only().effective, Some(at));

    // A fourth signature does not restart the notice. No node can install the set early.
    let fourth = land.appoint(&["west"], &set);
    land.federation.act(&ada, fourth);
    land.federation.wait_until(at - 1000);
    assert!(!land.takes_effect());
    land.federation.wait_until(at);
    assert!(land.takes_effect());
    assert_eq!(land.federation.state.federation().value.coordinators, set);
    assert_eq!(
        (
            land.federation.state.appointments().count(),
            land.federation.state.living_coordinators(at)
        ),
        (0, 3)
    );

    // The new coordinators decide now. The old ones no longer do, not even the one whose key had
    // not lapsed.
    let rule = Command::Propose {
        action: Action::SetPolicy { name: name("neu"), document: document("{}") },
    };
    let Accepted::Waiting { subject, .. } = land.federation.act(&new[0], rule) else { panic!() };
    land.federation.act(&new[1], Command::Approve { subject });
    assert!(land.federation.state.key(&land.federation.coordinator(0).id).unwrap().value.revoked);
}

#[test]
fn appointment_fails_while_enough_coordinators_are_left() {
    for (living, possible) in [(&[0, 1][..], false), (&[0], true), (&[], true)] {
        let mut land = Land::after_a_year(living);
        let (set, _) = land.next();
        let (ada, all) =
            (land.federation.ada(), land.appoint(&["nord", "ost", "sued", "west"], &set));
        match land.federation.try_to(&ada, all) {
            Outcome::Accepted(Accepted::Changed { .. }) => assert!(possible, "{living:?}"),
            Outcome::Refused(refusal) => {
                assert!(!possible, "{living:?}: {refusal}");
                conflict(&refusal, "2 coordinators live");
            }
            other => panic!("{other:?}"),
        }
        assert_eq!(land.federation.state.appointments().count(), usize::from(possible));
    }
}

#[test]
fn withdrawn_signature_stops_the_appointment() {
    let mut land = Land::after_a_year(&[]);
    let (set, _) = land.next();
    let (ada, command) = (land.federation.ada(), land.appoint(&["nord", "ost", "sued"], &set));
    land.federation.act(&ada, command);
    let (appointment, at) = (land.only().hash, land.only().effective.unwrap());
    land.federation.wait_until(at - 3_600_000);
    let back = Command::WithdrawAppointment { site: name("ost"), appointment };
    assert!(
        matches!(land.federation.refused(&ada, back.clone()), Refusal::NotAuthorised { .. }),
        "only the site's operator may withdraw its signature"
    );
    // Control: without the withdrawal, the appointment takes effect.
    let mut untouched = land.federation.state.clone();
    let chef = land.chef.clone();
    land.federation.act(&chef, back.clone());
    assert_eq!(land.only().effective, None);
    land.federation.wait_until(at + 1);
    assert!(!land.takes_effect());
    assert_eq!(land.version(), 1);
    // The signature is in the log, so anybody can submit it again, but it no longer counts.
    let again = land.appoint(&["ost"], &set);
    conflict(&land.federation.refused(&ada, again), "took its signature back");
    assert!(matches!(land.federation.act(&chef, back), Accepted::Unchanged { .. }));
    // Another site completes the two thirds again, and the notice restarts.
    let fourth = land.appoint(&["west"], &set);
    land.federation.act(&ada, fourth);
    assert_eq!(land.only().effective, Some(land.federation.state.time() + APPOINTMENT_NOTICE));

    std::mem::swap(&mut land.federation.state, &mut untouched);
    land.federation.wait_until(at + 2);
    assert!(land.takes_effect());
    assert_eq!(land.version(), 2);
}

#[test]
fn objections_of_enough_coordinators_stop_the_appointment() {
    let mut land = Land::after_a_year(&[0]);
    let (set, _) = land.next();
    let (ada, command) = (land.federation.ada(), land.appoint(&["nord", "ost", "sued"], &set));
    land.federation.act(&ada, command.clone());
    let (appointment, at) = (land.only().hash, land.only().effective.unwrap());

    let object = Command::ObjectToAppointment { appointment };
    assert!(matches!(land.federation.refused(&ada, object.clone()), Refusal::NotAuthorised { .. }));

    // One objection is not enough. As for exclusions, an objection with a lapsed key counts as
    // well.
    let waiting = Accepted::Waiting { subject: appointment, have: 1, need: 2 };
    assert_eq!(land.federation.act(&land.federation.coordinator(0), object.clone()), waiting);
    assert!(matches!(
        land.federation.act(&land.federation.coordinator(0), object.clone()),
        Accepted::Unchanged { .. }
    ));

    let mut one = land.federation.state.clone();
    assert!(matches!(
        land.federation.act(&land.federation.coordinator(1), object),
        Accepted::Changed { .. }
    ));
    assert!(land.only().stopped);
    conflict(&land.federation.refused(&ada, command), "stopped");
    land.federation.wait_until(at);
    assert!(!land.takes_effect());

    // Control: with only one objection, the appointment takes effect.
    std::mem::swap(&mut land.federation.state, &mut one);
    land.federation.wait_until(at + 1);
    assert!(land.takes_effect());
}

#[test]
fn only_the_sites_root_can_sign_an_appointment() {
    let mut land = Land::after_a_year(&[]);
    let (set, _) = land.next();
    let ada = land.federation.ada();
    let bring = |signature| Command::AppointCoordinators {
        coordinators: set.clone(),
        signatures: vec![signature],
    };
    let (root, issuing) =
        (land.federation.roots["nord"].clone(), land.federation.founders.issuing.signer.clone());
    let other = CoordinatorSet { threshold: 3, ..set.clone() };
    let federation = land.federation.state.federation().value.clone();
    let of_generation = appointment_binding(&federation.id, 1, &set);
    let signature = |bytes: Vec<u8>| SiteSignature { site: name("nord"), signature: Der(bytes) };

    for wrong in [
        land.signed_with("ost", &root, &set),
        land.signed_with("nord", &issuing, &set),
        land.signed_with("nord", &land.federation.founders.node, &set),
        land.signature("nord", &other),
        signature(root.sign(&of_generation)),
        signature(Vec::new()),
    ] {
        let refusal = land.federation.refused(&ada, bring(wrong));
        assert!(
            matches!(&refusal, Refusal::Invalid { field, .. } if field.starts_with("signatures.")),
            "{refusal:?}"
        );
    }

    let nowhere = SiteSignature { site: name("nirgends"), ..land.signature("nord", &set) };
    assert!(matches!(land.federation.refused(&ada, bring(nowhere)), Refusal::NotFound { .. }));
    assert_eq!(land.federation.state.appointments().count(), 0);

    let good = land.signature("nord", &set);
    assert!(matches!(
        land.federation.act(&ada, bring(good.clone())),
        Accepted::Waiting { have: 1, need: 3, .. }
    ));
    assert!(matches!(land.federation.act(&ada, bring(good)), Accepted::Unchanged { .. }));
}

#[test]
fn invalid_coordinator_sets_cannot_be_appointed() {
    let mut land = Land::after_a_year(&[0]);
    let ada = land.federation.ada();
    let (set, _) = land.next();
    let user = land.federation.ring.p256().key;
    let lapsed = land.federation.coordinator(1).key;
    let with = |key: &verbund_model::PublicKey| {
        let keys = [&set.keys[..2], std::slice::from_ref(key)].concat();
        CoordinatorSet { keys, ..set.clone() }
    };

    for (wrong, refusal) in [
        (CoordinatorSet { version: 3, ..set.clone() }, "invalid"),
        (CoordinatorSet { threshold: 1, ..set.clone() }, "invalid"),
        (with(&user), "invalid"),
        (with(&set.keys[0]), "invalid"),
        (with(&lapsed), "key-lapsed"),
    ] {
        let command = land.appoint(&["nord"], &wrong);
        assert_eq!(land.federation.refused(&ada, command).name(), refusal, "{wrong:?}");
    }

    let none = Command::AppointCoordinators { coordinators: set.clone(), signatures: vec![] };
    assert_eq!(land.federation.refused(&ada, none).name(), "invalid");

    let many = vec![land.signature("nord", &set); MAX_SITE_SIGNATURES as usize + 1];
    let many = Command::AppointCoordinators { coordinators: set.clone(), signatures: many };
    assert_eq!(land.federation.refused(&ada, many).name(), "too-large");
}

/// A coordinator whose key has not lapsed may stay in the set.
#[test]
fn appointment_renews_a_kept_key() {
    let mut land = Land::after_a_year(&[0]);
    let ada = land.federation.ada();
    let (set, _) = land.next();
    let keys = [&set.keys[..2], &[land.federation.coordinator(0).key]].concat();
    let kept = CoordinatorSet { keys, ..set };
    let command = land.appoint(&["nord", "ost", "sued"], &kept);
    land.federation.act(&ada, command);
    land.federation.wait_until(land.only().effective.unwrap());
    assert!(land.takes_effect());
    let now = land.federation.state.time();
    assert!(land.federation.state.coordinators().all(|life| life.proven == now));
    assert!(!land.federation.state.key(&land.federation.coordinator(0).id).unwrap().value.revoked);
}

#[test]
fn pending_appointments_are_limited_per_site() {
    let mut land = Land::after_a_year(&[]);
    let ada = land.federation.ada();
    for _ in 0..MAX_APPOINTMENTS {
        let (set, _) = land.next();
        let command = land.appoint(&["nord"], &set);
        land.federation.act(&ada, command);
    }
    let (set, _) = land.next();
    let command = land.appoint(&["nord"], &set);
    assert_eq!(land.federation.refused(&ada, command).name(), "too-large");
    let command = land.appoint(&["ost"], &set);
    land.federation.act(&ada, command);
}

/// The last coordinator, or a thief with that key, must not choose who appoints the next one.
#[test]
fn last_coordinator_cannot_suspend_organisations() {
    for (living, may) in [(&[0, 1][..], true), (&[0], false)] {
        let mut land = Land::after_a_year(living);
        let outcome = land.federation.try_to(
            &land.federation.coordinator(0),
            Command::SuspendOrganisation { name: name("b") },
        );
        assert_eq!(matches!(outcome, Outcome::Accepted(_)), may, "{outcome:?}");
    }
    // The signature of a suspended site still counts.
    let mut land = Land::after_a_year(&[0]);
    land.federation
        .act(&land.federation.coordinator(0), Command::SuspendSite { name: name("ost") });
    let (set, _) = land.next();
    let (ada, command) = (land.federation.ada(), land.appoint(&["nord", "ost", "sued"], &set));
    assert!(matches!(land.federation.act(&ada, command), Accepted::Changed { .. }));
}

#[test]
fn excluded_sites_do_not_count_for_an_appointment() {
    let mut land = Land::after_a_year(&[]);
    let (set, _) = land.next();
    let (ada, command) = (land.federation.ada(), land.appoint(&["nord", "ost", "sued"], &set));
    land.federation.act(&ada, command.clone());
    let at = land.only().effective.unwrap();

    let exclude = |f: &Federation, site: &str, after: Option<(u64, Hash)>| {
        let order: DirectiveAction =
            f.state.exclude_site_order(&name(site), "Schlüssel entwendet").unwrap();
        let directive = directive(f, order, after);
        let hash = verbund_identity::sha256(&directive.to_payload());
        (
            Command::RecordDirective {
                directive: signed_by(&directive, &[f.coordinator(1), f.coordinator(2)]),
            },
            hash,
        )
    };

    let node = land.federation.founders.node.clone();
    let (record, first) = exclude(&land.federation, "ost", None);
    land.federation.act(&node, record);
    // Two of the three remaining sites are still two thirds.
    assert_eq!(land.federation.state.support(land.only()), (2, 2));

    let (record, _) = exclude(&land.federation, "sued", Some((1, first)));
    land.federation.act(&node, record);
    assert_eq!(land.federation.state.support(land.only()), (1, 2));
    land.federation.wait_until(at);
    assert!(!land.takes_effect());
    assert!(matches!(land.federation.refused(&ada, command), Refusal::Excluded { .. }));

    // Another site completes the two thirds again, and the notice restarts.
    let west = land.appoint(&["west"], &set);
    land.federation.act(&ada, west);
    assert_eq!(land.only().effective, Some(land.federation.state.time() + APPOINTMENT_NOTICE));
}

/// Site roots are hard to reach, so their signatures stay valid while lapsed keys are removed from
/// the set.
#[test]
fn appointment_survives_the_removal_of_lapsed_keys() {
    let mut land = Land::after_a_year(&[]);
    let (set, _) = land.next();
    let (ada, first) = (land.federation.ada(), land.appoint(&["nord", "ost"], &set));
    land.federation.act(&ada, first);
    land.federation.wait_until(START + COORDINATOR_LIFE + COORDINATOR_GRACE + 1);
    let node = land.federation.founders.node.clone();
    for number in 0..3 {
        land.federation
            .act(&node, Command::RetireCoordinator { key: land.federation.coordinator(number).id });
    }
    let left = &land.federation.state.federation().value.coordinators;
    assert_eq!((left.version, left.keys.len()), (4, 0));
    let third = land.appoint(&["sued"], &set);
    assert!(matches!(land.federation.act(&ada, third), Accepted::Changed { .. }));
    land.federation.wait_until(land.only().effective.unwrap());
    assert!(land.takes_effect());
    let new = &land.federation.state.federation().value.coordinators;
    assert_eq!((new.version, &new.keys), (5, &set.keys));
}

/// The appointed keys are already known during the notice.
#[test]
fn user_cannot_take_over_an_appointed_key() {
    let mut land = Land::new();
    let node = land.federation.founders.node.clone();
    land.federation.act(&node, crate::crypto::everything());

    // This is only possible where users may have keys of the coordinators' algorithm.
    let authors = vec![Algorithm::P384, Algorithm::P256];
    let profile = CryptoProfile { version: 2, authors, ..CryptoProfile::default() };
    let set = crate::crypto::set(&profile, &[NodeId(2), NodeId(3), NodeId(4)]);
    let Accepted::Waiting { subject, .. } =
        land.federation.act(&land.federation.coordinator(0), set)
    else {
        panic!()
    };
    land.federation.act(&land.federation.coordinator(1), Command::Approve { subject });

    let mut land = land.a_year_later(&[]);
    let (set, new) = land.next();
    let (ada, command) = (land.federation.ada(), land.appoint(&["nord", "ost", "sued"], &set));
    land.federation.act(&ada, command);
    let take = Command::AddUserKey {
        organisation: name("kost"),
        user: name("ada"),
        key: new[0].key.clone(),
    };
    land.federation.act(&ada, take);

    land.federation.wait_until(land.only().effective.unwrap());
    assert!(land.takes_effect());
    assert_eq!(land.federation.state.key(&new[0].id).unwrap().value.owner, KeyOwner::Coordinator);
    land.federation.act(&new[0], Command::ProveCoordinator {});
}

#[test]
fn appointment_file_round_trips() {
    let mut land = Land::new();
    let (coordinators, _) = land.next();
    let federation = &land.federation.state.federation().value;
    let mut file = AppointmentFile {
        federation: federation.id,
        generation: federation.generation,
        coordinators: coordinators.clone(),
        signatures: Vec::new(),
    };
    file.add(land.signature("nord", &coordinators));
    file.add(land.signature("ost", &coordinators));
    file.add(land.signature("nord", &coordinators));
    assert_eq!(file.signatures.len(), 2);
    assert_eq!(AppointmentFile::from_bytes(&file.to_bytes()).unwrap(), file);
    assert_eq!(file.binding(), appointment_binding(&federation.id, 0, &coordinators));
    assert!(AppointmentFile::from_bytes(b"{}").is_err());
}
