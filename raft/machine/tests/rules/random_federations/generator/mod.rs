//! Random entries from random authors. Most are meant to be accepted. Each of the others is meant
//! to get one kind of refusal. The state decides the actual outcome.

mod accepted;
mod appointment;
mod exclusion;
mod refused;
mod rotation;
mod succession;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use verbund_identity::{Precondition, Statement, key_id};
use verbund_machine::{Entry, State};
use verbund_model::resource::{
    Address, AdmissionRequest, CoordinatorSet, InvitationUse, KeyOwner, Millis, NodeStanding,
    SignedDirective, Standing, UserRole,
};
use verbund_model::{Command, Document, KeyId, NodeId, OrgName, SiteName, UserId};

use crate::support::build::{self, Ca, ca_params, name};
use crate::support::keys::{Keyring, Signer};
use crate::support::random::Random;

/// An entry, and the statement that it contains or was made from.
#[derive(Clone)]
pub struct Step {
    pub statement: Statement,
    /// The refusal that the entry must get if it is unreadable.
    pub fault: Option<&'static str>,
    pub bytes: Vec<u8>,
}

/// Generates entries. Keeps all signers, and the entries and directives that were sent.
pub struct Generator {
    random: Random,
    pub signers: BTreeMap<KeyId, Signer>,
    ring: Keyring,
    /// CA keys by site, for its nodes' proofs.
    issuing: BTreeMap<SiteName, Signer>,
    /// Entries that were sent before, to be repeated.
    sent: Vec<Step>,
    /// The remaining entries of a batch.
    queue: VecDeque<Step>,
    /// The root and issuing CA of sites that were admitted or requested admission.
    authorities: Vec<(Signer, Signer)>,
    counter: u64,
    /// Directives that were sent before, to be repeated.
    directives: Vec<SignedDirective>,
    /// The key with which the tests try to open too many sessions.
    greedy: KeyId,
    /// How much time passes before the next entry.
    leap: Option<Millis>,
    /// How many more entries follow before time passes again.
    silence: Option<u64>,
    /// How often a long time may still pass.
    silences: u64,
}

fn set(state: &State) -> &CoordinatorSet {
    &state.federation().value.coordinators
}

/// Returns the coordinators whose keys have not lapsed.
fn living(state: &State) -> BTreeSet<KeyId> {
    state.coordinators().filter(|life| life.lives(state.time())).map(|life| life.key).collect()
}

fn has_session(state: &State, key: &KeyId) -> bool {
    state.last_session(key).is_some_and(|session| state.time() < session.until)
}

/// A user's key with its owner.
#[derive(Clone)]
pub struct Person {
    pub organisation: OrgName,
    pub user: UserId,
    pub key: KeyId,
}

impl Generator {
    pub fn new(
        seed: u64,
        signers: Vec<Signer>,
        issuing: Signer,
        root: Signer,
        greedy: KeyId,
    ) -> Self {
        let mut random = Random::new(seed);
        let silences = if random.chance(45) { appointment::SILENCES } else { 0 };
        Self {
            random,
            signers: signers.into_iter().map(|signer| (signer.id, signer)).collect(),
            ring: Keyring::new(seed),
            issuing: [(name("nord"), issuing.clone())].into(),
            sent: Vec::new(),
            queue: VecDeque::new(),
            authorities: vec![(root, issuing)],
            counter: 0,
            directives: Vec::new(),
            greedy,
            leap: None,
            silence: None,
            silences,
        }
    }

    pub fn next(&mut self, state: &State) -> Step {
        if state.key(&self.greedy).unwrap().value.revoked
            && let Some(last) = set(state).keys.last()
        {
            self.greedy = key_id(last);
        }

        if let Some(step) = self.queue.pop_front() {
            return Self::again(state, step);
        }

        self.pass_time();
        loop {
            let step = if Self::lacks_coordinators(state) && self.random.chance(75) {
                self.appointment(state)
            } else if self.random.chance(12)
                && let Some(step) = self.lapsed(state)
            {
                Some(step)
            } else if self.random.chance(71) {
                self.likely_accepted(state)
            } else {
                self.likely_refused(state)
            };
            if let Some(step) = step {
                if self.sent.len() < 64 {
                    self.sent.push(step.clone());
                } else {
                    let place = self.random.below(64);
                    self.sent[place] = step.clone();
                }
                return step;
            }
        }
    }

    fn fresh(&mut self, prefix: &str) -> String {
        self.counter += 1;
        format!("{prefix}-{}", self.counter)
    }

    fn new256(&mut self) -> Signer {
        let signer = self.ring.p256();
        self.signers.insert(signer.id, signer.clone());
        signer
    }

    fn new384(&mut self) -> Signer {
        let signer = self.ring.p384();
        self.signers.insert(signer.id, signer.clone());
        signer
    }

    fn document(&mut self) -> Document {
        let number = self.random.next() % 1_000_000;
        build::document(&format!(
            r#"{{"title":"Dienst {number}","price":{}.25,"tags":["a",{number}]}}"#,
            number % 97
        ))
    }

    fn addresses(&mut self) -> Vec<Address> {
        let number = self.random.below(4);
        (0..number)
            .map(|i| build::address(&format!("net{i}=10.0.{i}.{}:7100", self.random.below(200))))
            .collect()
    }

    /// Returns a stamp, mostly a little ahead of the log's time.
    fn stamp(&mut self, state: &State) -> Millis {
        if let Some(leap) = self.leap.take() {
            // Entries that were sent before would only expire.
            self.sent.clear();
            return state.time() + leap;
        }
        match self.random.below(3000) {
            0 => state.time() + 25 * 3_600_000,
            1..=20 => state.time() + 5 * 60_000,
            21..=40 => state.time() + 11 * 60_000,
            41..=300 => state.time().saturating_sub(1000),
            _ => state.time() + 1 + self.random.next() % 40,
        }
    }

    /// Returns a statement in the key's open session. Returns the statement that opens one if there
    /// is none.
    fn say(&mut self, state: &State, key: &KeyId, command: Command) -> (Statement, Millis) {
        let stamp = self.stamp(state);
        let now = stamp.max(state.time());
        let statements = build::Statements { federation: state.federation().value.id };
        if state.invitation(key).is_some() {
            return (statements.statement(key, 0, 0, now, command), stamp);
        }
        // Only the last session of a key can be open.
        let Some(session) = state.last_session(key).filter(|session| now < session.until) else {
            return (self.opening(state, key, now), stamp);
        };
        let sequence = session.highest.unwrap()
            + 1
            + if self.random.chance(5) { self.random.next() % 40 } else { 0 };
        (statements.statement(key, session.number, sequence, now, command), stamp)
    }

    fn opening(&mut self, state: &State, key: &KeyId, now: Millis) -> Statement {
        let last = state.last_session(key).map_or(0, |session| session.number);
        let number = last + 1 + self.random.next() % 3;
        let statements = build::Statements { federation: state.federation().value.id };
        statements.statement(key, number, 0, now, Command::OpenSession {})
    }

    /// Signs a statement, now and then in a batch with others of the same author.
    fn send(&mut self, (statement, stamp): (Statement, Millis)) -> Option<Step> {
        let signer = self.signers.get(&statement.key)?.clone();
        let payload = statement.to_payload();
        let envelope = if self.random.chance(10) {
            let others = self.random.below(6);
            let mut payloads: Vec<Vec<u8>> =
                (0..others).map(|i| format!("other {i}").into_bytes()).collect();
            let place = self.random.below(others + 1);
            payloads.insert(place, payload);
            build::batch(&signer, &payloads).swap_remove(place)
        } else {
            build::signed(&signer, payload)
        };
        Some(Step { statement, fault: None, bytes: build::entry(stamp, &envelope) })
    }

    /// Signs several statements of one author together. Returns the first one and queues the
    /// others.
    fn in_batch(&mut self, key: &KeyId, statements: Vec<(Statement, Millis)>) -> Option<Step> {
        let signer = self.signers.get(key)?.clone();
        let payloads: Vec<Vec<u8>> =
            statements.iter().map(|(statement, _)| statement.to_payload()).collect();
        let envelopes = build::batch(&signer, &payloads);
        for (envelope, (statement, stamp)) in envelopes.into_iter().zip(statements) {
            self.queue.push_back(Step {
                statement,
                fault: None,
                bytes: build::entry(stamp, &envelope),
            });
        }
        self.queue.pop_front()
    }

    /// Returns the same envelope in a new entry, as a leader appends it when it is submitted again.
    fn again(state: &State, mut step: Step) -> Step {
        if let Ok(entry) = Entry::from_bytes(&step.bytes) {
            step.bytes = Entry { stamp: state.time() + 1, ..entry }.to_bytes();
        }
        step
    }

    /// Returns the users with this role and a valid key, in organisations that may act.
    fn people(&self, state: &State, role: UserRole) -> Vec<Person> {
        let active = |name: &OrgName| {
            state.organisation(name).is_some_and(|found| found.value.standing == Standing::Active)
        };
        let mut people = Vec::new();
        for key in state.keys().map(|key| &key.value) {
            let KeyOwner::User { organisation, user } = &key.owner else { continue };
            let bound = state.role_binding(&(organisation.clone(), user.clone(), role)).is_some();
            if bound && !key.revoked && active(organisation) {
                people.push(Person {
                    organisation: organisation.clone(),
                    user: user.clone(),
                    key: key.id,
                });
            }
        }
        people
    }

    fn person(&mut self, state: &State, role: UserRole) -> Option<Person> {
        let people = self.people(state, role);
        self.random.pick(&people).cloned()
    }

    /// Returns a coordinator, mostly one whose key has not lapsed. Returns a former coordinator if
    /// the set is empty.
    fn coordinator(&mut self, state: &State) -> KeyId {
        let living: Vec<KeyId> = living(state).into_iter().collect();
        let all: Vec<KeyId> = set(state).keys.iter().map(key_id).collect();
        let some = if self.random.chance(90) && !living.is_empty() { living } else { all };
        let ever = || {
            state
                .keys()
                .find(|key| key.value.owner == KeyOwner::Coordinator)
                .map(|key| key.value.id)
        };
        // There have been coordinators since genesis.
        self.random.pick(&some).copied().or_else(ever).unwrap()
    }

    /// Returns a Plattformbetreiber and one of its sites.
    fn operator(&mut self, state: &State) -> Option<(Person, SiteName)> {
        let mut pairs = Vec::new();
        let rare = self.random.chance(15);
        for person in self.people(state, UserRole::Plattformbetreiber) {
            let place =
                (person.organisation.clone(), person.user.clone(), UserRole::Plattformbetreiber);
            let limits = &state.role_binding(&place).unwrap().value.sites;
            for site in state.sites().map(|site| &site.value) {
                let stays = site.standing == Standing::Active
                    || (rare && site.standing == Standing::Suspended);
                let bound = limits.is_empty() || limits.contains(&site.name);
                if stays && bound && site.organisation == person.organisation {
                    pairs.push((person.clone(), site.name.clone()));
                }
            }
        }
        self.random.pick(&pairs).cloned()
    }

    /// Returns any user of an organisation.
    fn user_of(&mut self, state: &State, organisation: &OrgName) -> Option<UserId> {
        let users = state.users().filter(|user| user.value.organisation == *organisation);
        let users: Vec<UserId> = users.map(|user| user.value.id.clone()).collect();
        self.random.pick(&users).cloned()
    }

    fn active_nodes(state: &State) -> Vec<NodeId> {
        let active = state.nodes().filter(|node| node.value.standing == NodeStanding::Active);
        active.map(|node| node.value.id).collect()
    }

    fn open_invitations(state: &State) -> Vec<KeyId> {
        let usable = state.invitations().map(|invitation| &invitation.value);
        let usable = usable
            .filter(|one| one.used == InvitationUse::Open && one.expires > state.time() + 60_000);
        usable.map(|one| key_id(&one.key)).collect()
    }

    /// Returns a request for admission that uses `invitation`, with certificates of a new PKI.
    fn request(&mut self, state: &State, invitation: &KeyId) -> (AdmissionRequest, Signer, Signer) {
        let root = self.new384();
        let issuing = self.new384();
        self.request_with(state, invitation, root, issuing)
    }

    fn request_with(
        &mut self,
        state: &State,
        invitation: &KeyId,
        root: Signer,
        issuing: Signer,
    ) -> (AdmissionRequest, Signer, Signer) {
        let invited = &state.invitation(invitation).unwrap().value;
        let node = self.new256();
        let by_authority = self.random.chance(25);
        let common_name = format!("{} {}", if by_authority { "issuing" } else { "root" }, root.id);

        let (anchor, certificate) = if by_authority {
            // An authority's PKI signed the issuing CA, so the issuing CA itself is the anchor.
            let own = Ca::own(ca_params(&common_name, Some(0), 2040), issuing.clone());
            (own.der.clone(), own)
        } else {
            let root = Ca::root(&common_name, root.clone());
            (root.der.clone(), root.below(&format!("issuing {}", issuing.id), issuing.clone()))
        };

        let request = AdmissionRequest {
            site: invited.site.clone(),
            organisation: invited.organisation.clone(),
            land: self.land(),
            anchors: vec![anchor],
            issuing_certificate: certificate.der,
            sealing_key: self.new384().key,
            node_key: node.key.clone(),
            addresses: self.addresses(),
        };
        (request, node, issuing)
    }

    /// Requests admission with valid proofs.
    fn request_admission(
        &mut self,
        state: &State,
        invitation: &KeyId,
        request: AdmissionRequest,
        node: &Signer,
        issuing: &Signer,
    ) -> Option<Step> {
        let proofs =
            build::proofs(&state.federation().value.id, invitation, &request, node, issuing);
        let said = self.say(state, invitation, Command::RequestAdmission { request, proofs });
        self.send(said)
    }

    fn land(&mut self) -> verbund_model::resource::Land {
        name(self.random.pick(&["DE-NI", "DE-HH", "DE-BY", "DE-BE", "DE-SN"]).unwrap())
    }

    /// Mostly adds no precondition. Otherwise, adds one that holds.
    fn condition(&mut self, statement: Statement, version: Option<u64>) -> Statement {
        if !self.random.chance(15) || statement.command == (Command::OpenSession {}) {
            return statement;
        }
        match version {
            Some(version) if self.random.chance(70) => {
                build::with(statement, Precondition::Version(version))
            }
            Some(_) => build::with(statement, Precondition::Exists),
            None => build::with(statement, Precondition::Absent),
        }
    }
}
