//! The crypto profile can only be raised. It cuts off only nodes that the change names, and applies
//! to each entry as it was at that entry's index.

use std::collections::BTreeSet;

use verbund_identity::node_binding;
use verbund_machine::{AuditRecord, LogEntry, RecordedEntry, Restore};
use verbund_model::crypto::{Obstacle, RetiringKey, Straggler};
use verbund_model::resource::{Action, CryptoProfile, Der, Group, KeyOwner, Suite, UserRole};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Algorithm, Command, NodeId, Outcome, Refusal};

use crate::federation::Federation;
use crate::support::build::{entry, name, signed};
use crate::support::keys::{Signer, TestVerifier};

/// A federation with three nodes of three organisations, and everyone's keys.
struct Three {
    federation: Federation,
    nodes: Vec<(NodeId, Signer)>,
}

/// Returns the report of a node that supports everything.
pub fn everything() -> Command {
    report(Group::ALL)
}

fn report(groups: &[Group]) -> Command {
    Command::ReportCrypto {
        groups: groups.iter().copied().collect(),
        suites: Suite::ALL.iter().copied().collect(),
    }
}

pub fn hybrid_only(version: u64) -> CryptoProfile {
    CryptoProfile { version, groups: vec![Group::Secp256r1MlKem768], ..CryptoProfile::default() }
}

pub fn set(profile: &CryptoProfile, leave_behind: &[NodeId]) -> Command {
    let leave_behind = leave_behind.iter().copied().collect();
    Command::Propose { action: Action::SetCryptoProfile { profile: profile.clone(), leave_behind } }
}

impl Three {
    fn new() -> Self {
        let mut f = Federation::new();
        let mut nodes = vec![(NodeId(1), f.founders.node.clone())];
        for (site, organisation, land) in [("ost", "b", "DE-SN"), ("sued", "c", "DE-BY")] {
            f.organisation(organisation);
            let asking = f.ask(site, organisation, land);
            nodes.push((f.admit(&asking), asking.node));
        }
        let voters: Vec<NodeId> = nodes.iter().map(|(id, _)| *id).collect();
        f.members(&[&voters], &[]);
        Self { federation: f, nodes }
    }

    fn id(&self, number: usize) -> NodeId {
        self.nodes[number].0
    }

    fn act_as(&mut self, number: usize, command: Command) -> Accepted {
        let author = self.nodes[number].1.clone();
        self.federation.act(&author, command)
    }

    /// Carries out a command with the approval of two coordinators.
    #[track_caller]
    fn agree(&mut self, command: Command) {
        let subject = match self.federation.act(&self.federation.coordinator(0), command) {
            Accepted::Waiting { subject, .. } => subject,
            other => panic!("{other:?}"),
        };
        let second =
            self.federation.act(&self.federation.coordinator(1), Command::Approve { subject });
        assert!(matches!(second, Accepted::Changed { .. }), "{second:?}");
    }

    #[track_caller]
    fn refused(&mut self, command: Command) -> Refusal {
        let before = self.federation.state.crypto_profile();
        let refusal = self.federation.refused(&self.federation.coordinator(0), command);
        assert_eq!(self.federation.state.crypto_profile(), before);
        refusal
    }
}

#[test]
fn profile_can_only_be_raised() {
    let mut three = Three::new();
    for number in 0..3 {
        three.act_as(number, everything());
    }
    assert_eq!(three.federation.state.crypto_profile(), CryptoProfile::default());
    assert!(three.federation.state.list(Kind::CryptoProfile, None, 9).is_empty());
    three.agree(set(&hybrid_only(2), &[]));
    assert_eq!(three.federation.state.crypto_profile(), hybrid_only(2));
    let since = three.federation.state.crypto_profile_of(&2).unwrap().version;
    assert_eq!(since, three.federation.state.applied().index);
    // The entry that set the profile was itself judged by the previous profile.
    assert_eq!(three.federation.state.crypto_profile_at(since), CryptoProfile::default());
    assert_eq!(three.federation.state.crypto_profile_at(since + 1), hybrid_only(2));

    let back = CryptoProfile { version: 3, ..CryptoProfile::default() };
    let Refusal::Invalid { field, reason } = three.refused(set(&back, &[])) else { panic!() };
    assert_eq!(field, "action.setCryptoProfile.profile.groups");
    assert!(
        reason.to_string().contains("secp384r1") && reason.to_string().contains("not stronger"),
        "{reason}"
    );
    // A proposal must name the next version.
    for version in [1, 2, 4] {
        let Refusal::Invalid { field, .. } = three.refused(set(&hybrid_only(version), &[])) else {
            panic!()
        };
        assert_eq!(field, "action.setCryptoProfile.profile.version");
    }
    let Refusal::Invalid { reason, .. } = three.refused(set(&hybrid_only(3), &[])) else {
        panic!()
    };
    assert_eq!(reason.to_string(), "it changes nothing");
}

#[test]
fn second_proposal_for_the_same_version_is_refused() {
    let mut three = Three::new();
    for number in 0..3 {
        three.act_as(number, everything());
    }
    let other =
        CryptoProfile { version: 2, suites: vec![Suite::Aes256], ..CryptoProfile::default() };
    let late = three.federation.act(&three.federation.coordinator(2), set(&other, &[]));
    let Accepted::Waiting { subject, .. } = late else { panic!("{late:?}") };
    three.agree(set(&hybrid_only(2), &[]));
    let refusal = three.refused(Command::Approve { subject });
    let Refusal::Invalid { field, reason } = refusal else { panic!("{refusal:?}") };
    assert_eq!(field, "action.setCryptoProfile.profile.version");
    assert!(reason.to_string().contains("wanted is 3"), "{reason}");
}

#[test]
fn profile_must_name_nodes_that_cannot_follow() {
    let mut three = Three::new();
    let profile = hybrid_only(2);
    let classical = [Group::Secp384r1, Group::Secp256r1];
    three.act_as(0, everything());
    three.act_as(1, report(&classical));
    // Two of three voters could not follow. Even naming them is not enough.
    let silent = Straggler {
        node: three.id(2),
        site: name("sued"),
        voter: true,
        obstacles: vec![Obstacle::Silent {}],
    };
    let can: BTreeSet<Group> = classical.into();
    let obstacles = vec![Obstacle::Groups { can }];
    let weak = Straggler { node: three.id(1), site: name("ost"), voter: true, obstacles };
    let plan = three.federation.state.crypto_plan(&profile);
    assert_eq!((plan.stragglers, plan.quorum), (vec![weak.clone(), silent.clone()], false));
    let refusal = three.refused(set(&profile, &[three.id(1)])).to_string();
    assert!(refusal.contains("sued") && !refusal.contains("ost"), "{refusal}");
    let refusal = three.refused(set(&profile, &[three.id(1), three.id(2)])).to_string();
    assert!(refusal.contains("no majority"), "{refusal}");

    three.act_as(2, everything());
    let plan = three.federation.state.crypto_plan(&profile);
    assert_eq!((plan.possible(), &plan.stragglers), (true, &vec![weak]));
    let refusal = three.refused(set(&profile, &[])).to_string();
    assert!(refusal.contains("ost") && refusal.contains("only secp384r1, secp256r1"), "{refusal}");
    // Control: it succeeds once the node is named.
    three.agree(set(&profile, &[three.id(1)]));
    assert_eq!(three.federation.state.crypto_version(), 2);
}

#[test]
fn node_that_falls_behind_blocks_the_last_approval() {
    let mut three = Three::new();
    for number in 0..3 {
        three.act_as(number, everything());
    }
    let proposed =
        three.federation.act(&three.federation.coordinator(0), set(&hybrid_only(2), &[]));
    let Accepted::Waiting { subject, .. } = proposed else { panic!("{proposed:?}") };
    three.act_as(2, report(&[Group::Secp256r1]));
    let refusal =
        three.federation.refused(&three.federation.coordinator(1), Command::Approve { subject });
    assert!(
        matches!(&refusal, Refusal::Conflict { what } if what.to_string().contains("sued")),
        "{refusal:?}"
    );
    three.act_as(2, everything());
    three.federation.act(&three.federation.coordinator(1), Command::Approve { subject });
    assert_eq!(three.federation.state.crypto_version(), 2);
}

#[test]
fn only_nodes_report_crypto_abilities() {
    let mut three = Three::new();
    let Accepted::Changed { version } = three.act_as(1, everything()) else { panic!() };
    assert_eq!(three.act_as(1, everything()), Accepted::Unchanged { version });
    assert_eq!(three.federation.state.crypto_abilities().count(), 1);
    assert_eq!(
        three.federation.state.crypto_ability(&three.id(1)).unwrap().value.node,
        three.id(1)
    );
    for author in [three.federation.ada(), three.federation.coordinator(0)] {
        let refusal = three.federation.refused(&author, everything());
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    }
    let ada = three.federation.ada();
    let refusal = three.federation.refused(&ada, set(&hybrid_only(2), &[]));
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    // A removed node does not count, so it cannot block the change.
    let lost = Command::Propose { action: Action::ReplaceVoter { lost: three.id(1) } };
    three.agree(lost);
    assert_eq!(three.federation.state.crypto_abilities().count(), 0);
    assert!(
        three
            .federation
            .state
            .stragglers(&hybrid_only(2))
            .iter()
            .all(|straggler| straggler.node != three.id(1))
    );
}

fn user(organisation: &str, id: &str) -> KeyOwner {
    KeyOwner::User { organisation: name(organisation), user: name(id) }
}

/// The profile changes from P-256 over both algorithms to P-384 alone. A node with the new kind of
/// key replaces the only node.
#[test]
fn entries_are_checked_against_the_profile_at_their_index() {
    let mut f = Federation::new();
    let ada = f.ada();
    f.act(
        &ada,
        Command::BindRole {
            organisation: name("kost"),
            user: name("ada"),
            role: UserRole::Plattformbetreiber,
            sites: [].into(),
        },
    );
    let first = f.founders.node.clone();
    f.act(&first, everything());
    let strong = f.ring.p384();
    let add = |key: &Signer| Command::AddUserKey {
        organisation: name("kost"),
        user: name("ada"),
        key: key.key.clone(),
    };
    let Refusal::Invalid { reason, .. } = f.refused(&ada, add(&strong)) else { panic!() };
    assert_eq!(reason.to_string(), "the key is of algorithm p384, wanted is p256");

    let (p256, p384) = (Algorithm::P256, Algorithm::P384);
    let agree = |f: &mut Federation, profile: &CryptoProfile| {
        let Accepted::Waiting { subject, .. } = f.act(&f.coordinator(0), set(profile, &[])) else {
            panic!()
        };
        f.act(&f.coordinator(1), Command::Approve { subject })
    };
    let both = CryptoProfile { version: 2, authors: vec![p384, p256], ..CryptoProfile::default() };
    agree(&mut f, &both);
    f.act(&ada, add(&strong));
    let key = f.ring.p256().key;
    f.act(&strong, Command::CreateUser { organisation: name("kost"), user: name("bert"), key });

    let alone = CryptoProfile { version: 3, authors: vec![p384], ..both };
    let plan = f.state.crypto_plan(&alone);
    let owners: Vec<KeyOwner> =
        plan.retiring.iter().map(|RetiringKey { owner, .. }| owner.clone()).collect();
    let node = |id| KeyOwner::Node { node: NodeId(id) };
    assert_eq!(owners, [user("kost", "ada"), user("kost", "bert"), node(1)]);
    let key = Obstacle::Key { key: first.id, algorithm: p256 };
    assert_eq!((plan.stragglers[0].obstacles.clone(), plan.quorum), (vec![key], false));

    // Another node replaces the first one, with a key that will stay valid.
    let second = f.ring.p384();
    let (site, federation) = (name("nord"), f.state.federation().value.id);
    let binding = node_binding(&federation, &site, &second.key);
    let proof = |signer: &Signer| Der(signer.sign(&binding));
    let (issuing_proof, node_proof) = (proof(&f.founders.issuing.signer), proof(&second));
    let added = f.act(
        &strong,
        Command::AddNode {
            site,
            key: second.key.clone(),
            addresses: vec![],
            issuing_proof,
            node_proof,
        },
    );
    let Accepted::Admitted { node: id } = added else { panic!("{added:?}") };
    f.members(&[&[id]], &[NodeId(1)]);
    f.act(&strong, Command::RemoveNode { node: NodeId(1) });
    f.act(&second, everything());
    let before = f.statement(&ada, Command::OpenSession {});
    agree(&mut f, &alone);

    // A statement with a retired key is refused, even if it was signed before the change. Entries
    // that were applied before stay valid.
    let refused = f.send(&ada, before);
    let retired = Refusal::AlgorithmRetired { key: ada.id, algorithm: p256, profile: 3 };
    assert_eq!(refused, Outcome::Refused(retired));
    let (weak, next) = (f.ring.p256(), f.ring.p384());
    let Refusal::Invalid { reason, .. } = f.refused(&strong, add(&weak)) else { panic!() };
    assert_eq!(reason.to_string(), "the key is of algorithm p256, wanted is p384");
    f.act(&strong, add(&next));
    // Control: coordinators and P-384 keys still work, and a restored snapshot has the same
    // profile.
    f.act(&second, report(&[Group::Secp256r1MlKem768]));
    assert_eq!(f.state.crypto_version(), 3);
    let mut restore = Restore::new();
    f.state.records().for_each(|record| restore.push(&record).unwrap());
    assert_eq!(restore.finish().unwrap().crypto_profile(), alone);
}

/// The records alone show which profile applied to each entry. Another profile would lead to other
/// outcomes.
#[test]
fn records_replay_under_the_profile_at_their_index() {
    let mut f = Federation::new();
    let (ada, node, first, second) =
        (f.ada(), f.founders.node.clone(), f.coordinator(0), f.coordinator(1));
    // Opens the sessions first, so that each later statement is one record.
    for author in [&ada, &node, &first, &second] {
        drop(f.statement(author, everything()));
    }
    let start = f.state.clone();
    let mut records: Vec<AuditRecord> = Vec::new();
    let mut does = |f: &mut Federation, author: &Signer, command: Command| {
        let statement = f.statement(author, command);
        let applied = f.apply_bytes(&entry(f.clock, &signed(author, statement.to_payload())));
        records.push(applied.record.clone());
        applied.outcome.unwrap()
    };
    let (p256, p384) = (Algorithm::P256, Algorithm::P384);
    let both = CryptoProfile { version: 2, authors: vec![p384, p256], ..CryptoProfile::default() };
    let strong = f.ring.p384();
    let add = Command::AddUserKey {
        organisation: name("kost"),
        user: name("ada"),
        key: strong.key.clone(),
    };
    does(&mut f, &node, everything());
    let early = does(&mut f, &ada, add.clone());
    assert!(matches!(early, Outcome::Refused(Refusal::Invalid { .. })), "{early:?}");
    let proposed = does(&mut f, &first, set(&both, &[]));
    let Outcome::Accepted(Accepted::Waiting { subject, .. }) = proposed else {
        panic!("{proposed:?}")
    };
    does(&mut f, &second, Command::Approve { subject });
    let late = does(&mut f, &ada, add);
    assert!(matches!(late, Outcome::Accepted(Accepted::Changed { .. })), "{late:?}");

    // Returns the first record that replays differently.
    let differs = |records: &[AuditRecord]| {
        let (mut state, verifier) = (start.clone(), TestVerifier::default());
        records.iter().position(|record| {
            let RecordedEntry::Command(bytes) = &record.entry else { panic!("{record:?}") };
            state.apply(record.at, LogEntry::Command(bytes), &verifier).record != *record
        })
    };
    assert_eq!(differs(&records), None);
    // Control: without the approval, the later key is refused.
    let without: Vec<AuditRecord> =
        records.iter().filter(|record| record.at != records[3].at).cloned().collect();
    assert_eq!(differs(&without), Some(3));
}
