//! Entries that are meant to be refused, each for a different reason. Some are accepted
//! nevertheless.

use std::collections::BTreeSet;

use verbund_identity::envelope::{STATEMENT_TYPE, pae};
use verbund_identity::{
    Authentication, Envelope, Precondition, Statement, key_id, node_binding, sha256,
};
use verbund_machine::{Entry, State};
use verbund_model::resource::{
    Action, Address, Der, InvitationUse, KeyOwner, NodeStanding, Standing, UserRole,
};
use verbund_model::{Command, FederationId, Hash, KeyId, NodeId, SiteName};

use super::{Generator, Person, Step, has_session};
use crate::support::build::{self, ALL_ROLES, Ca, ca_params, name, with};
use crate::support::keys::Signer;

/// There are 26 kinds. A kind that often finds no suitable target has several places.
const PLACES: usize = 30;

impl Generator {
    pub(super) fn likely_refused(&mut self, state: &State) -> Option<Step> {
        match self.random.below(PLACES) {
            0 => self.malformed(state),
            1 => self.too_large(state),
            2 => self.not_enabled(state),
            3 => self.wrong_federation(state, true),
            4 => self.wrong_federation(state, false),
            5 => self.unknown_key(state),
            6 => self.revoked_key(state),
            7 => self.bad_signature(state),
            8 => self.expired(state),
            9 => self.too_long(state),
            10 => self.no_session(state),
            11 => self.old_number(state),
            12 => self.greedy_session(state),
            13 => self.old_sequence(state),
            14 => self.used_sequence(state),
            15 => self.not_authorised(state),
            16 => self.suspended(state),
            17 => self.other_version(state),
            18 => self.existing(state),
            19 => self.missing(state),
            20 => self.invalid(state),
            21 => self.spent(state),
            22 | 24 => self.bad_proof(state),
            23 => self.greedy_session(state),
            25 => self.old_sequence(state),
            26 => self.greedy_session(state),
            27 => self.bad_directive(state),
            28 => self.excluded(state),
            29 => self.too_large(state),
            _ => self.conflicting(state),
        }
    }

    /// Returns any valid key.
    fn anybody(&mut self, state: &State) -> Option<KeyId> {
        let active = |owner: &KeyOwner| match owner {
            KeyOwner::User { organisation, .. } => {
                state.organisation(organisation).unwrap().value.standing == Standing::Active
            }
            KeyOwner::Invitation => false,
            _ => true,
        };
        let keys = state.keys().filter(|key| !key.value.revoked && active(&key.value.owner));
        let keys: Vec<KeyId> = keys.map(|key| key.value.id).collect();
        self.random.pick(&keys).copied()
    }

    /// Returns any valid key with a session.
    pub(super) fn somebody(&mut self, state: &State) -> Option<KeyId> {
        for _ in 0..10 {
            let key = self.anybody(state)?;
            if has_session(state, &key) {
                return Some(key);
            }
        }
        None
    }

    fn harmless(&mut self) -> Command {
        Command::DeleteCatalogueEntry { name: name(&format!("dienst-{}", self.random.below(50))) }
    }

    /// Returns a statement of any author, and its envelope.
    fn ordinary(&mut self, state: &State) -> Option<(Step, Envelope)> {
        let key = self.somebody(state)?;
        let command = self.harmless();
        let said = self.say(state, &key, command);
        let step = self.send(said)?;
        let envelope = Envelope::from_bytes(&Entry::from_bytes(&step.bytes).ok()?.envelope).ok()?;
        Some((step, envelope))
    }

    fn with_envelope(step: Step, envelope: &Envelope, fault: Option<&'static str>) -> Step {
        let stamp = Entry::from_bytes(&step.bytes).unwrap().stamp;
        Step { fault, bytes: build::entry(stamp, envelope), ..step }
    }

    /// Returns the step with another payload, correctly signed.
    fn with_payload(
        &self,
        step: Step,
        payload: Vec<u8>,
        fault: Option<&'static str>,
    ) -> Option<Step> {
        let signer = self.signers.get(&step.statement.key)?;
        let envelope = build::signed(signer, payload);
        Some(Self::with_envelope(step, &envelope, fault))
    }

    fn malformed(&mut self, state: &State) -> Option<Step> {
        let (mut step, envelope) = self.ordinary(state)?;
        let text = String::from_utf8(envelope.payload.clone()).ok()?;
        let open = &text[..text.len() - 1];

        match self.random.below(8) {
            0 => {
                self.with_payload(step, format!("{open},\"v\":1}}").into_bytes(), Some("malformed"))
            }
            1 => self.with_payload(
                step,
                format!("{open},\"extra\":1}}").into_bytes(),
                Some("malformed"),
            ),
            2 => self.with_payload(
                step,
                text.replacen("\"v\":1", "\"v\":2", 1).into_bytes(),
                Some("malformed"),
            ),
            3 => self.with_payload(step, open.as_bytes().to_vec(), Some("malformed")),
            4 => {
                let envelope = Envelope { key: KeyId(sha256(b"nobody")), ..envelope };
                Some(Self::with_envelope(step, &envelope, Some("malformed")))
            }
            5 => {
                let mut entry = Entry::from_bytes(&step.bytes).unwrap();
                entry.envelope.push(0);
                Some(Step { fault: Some("malformed"), bytes: entry.to_bytes(), ..step })
            }
            6 => {
                step.bytes[0] = 2;
                Some(Step { fault: Some("malformed"), ..step })
            }
            _ => {
                let length = self.random.below(step.bytes.len());
                step.bytes.truncate(length);
                Some(Step { fault: Some("malformed"), ..step })
            }
        }
    }

    fn too_large(&mut self, state: &State) -> Option<Step> {
        let many: Vec<Address> =
            (1..=17).map(|i| build::address(&format!("10.0.0.{i}:1"))).collect();

        match self.random.below(20) {
            0 => {
                let bytes = vec![1; verbund_machine::MAX_ENTRY + 1];
                let (step, _) = self.ordinary(state)?;
                Some(Step { fault: Some("too-large"), bytes, ..step })
            }
            1..=2 => {
                let person = self.person(state, UserRole::CloudServiceAnbieter)?;
                let document = build::document(&format!(r#"{{"x":"{}"}}"#, "x".repeat(65_536)));
                let (name, organisation) = (name(&self.fresh("dienst")), person.organisation);
                let command = Command::ApplyCatalogueEntry {
                    name,
                    organisation,
                    schema_version: 1,
                    document,
                };
                let said = self.say(state, &person.key, command);
                self.send(said)
            }
            3..=9 => {
                let (person, site) = self.operator(state)?;
                let node = state.nodes().find(|node| node.value.site == site)?.value.id;
                let command = Command::UpdateNode { node, addresses: many };
                let said = self.say(state, &person.key, command);
                self.send(said)
            }
            _ => {
                let mut command = self.new_organisation(ALL_ROLES.into());
                if let Command::CreateOrganisation { display_name, .. } = &mut command {
                    *display_name = "ä".repeat(201);
                }
                let coordinator = self.coordinator(state);
                let said = self.say(state, &coordinator, command);
                self.send(said)
            }
        }
    }

    fn not_enabled(&mut self, state: &State) -> Option<Step> {
        let (step, envelope) = self.ordinary(state)?;
        let signature = vec![1; 64];
        let authentication = match self.random.below(3) {
            0 => Authentication::Passkey { assertion: signature },
            1 => Authentication::Gateway { signature, on_behalf_of: "jemand".to_owned() },
            _ => {
                let mut statement = step.statement.clone();
                statement.sealed = vec!["AAAA".to_owned()];
                return self.with_payload(step, statement.to_payload(), Some("not-enabled"));
            }
        };
        Some(Self::with_envelope(
            step,
            &Envelope { authentication, ..envelope },
            Some("not-enabled"),
        ))
    }

    fn wrong_federation(&mut self, state: &State, federation: bool) -> Option<Step> {
        let key = self.anybody(state)?;
        let command = self.harmless();
        let (mut statement, stamp) = self.say(state, &key, command);
        if federation {
            statement.federation = FederationId(sha256(b"another"));
        } else {
            statement.generation = 1 + self.random.below(3) as u32;
        }
        self.send((statement, stamp))
    }

    fn unknown_key(&mut self, state: &State) -> Option<Step> {
        let stranger = self.new256();
        let command = self.harmless();
        let said = self.say(state, &stranger.id, command);
        self.send(said)
    }

    fn revoked_key(&mut self, state: &State) -> Option<Step> {
        let revoked: Vec<KeyId> =
            state.keys().filter(|key| key.value.revoked).map(|key| key.value.id).collect();
        let key = *self.random.pick(&revoked)?;
        let command = self.harmless();
        let said = self.say(state, &key, command);
        self.send(said)
    }

    fn bad_signature(&mut self, state: &State) -> Option<Step> {
        let (step, mut envelope) = self.ordinary(state)?;
        let other = self.new256();
        let message = pae(STATEMENT_TYPE, &envelope.payload);

        let good = match &envelope.authentication {
            Authentication::Direct { signature } => signature.clone(),
            Authentication::Batch { signature, proof } => {
                let mut proof = proof.clone();
                proof.index = proof.index.wrapping_add(1) % 7;
                proof.path.push(Hash::default());
                envelope.authentication =
                    Authentication::Batch { signature: signature.clone(), proof };
                return Some(Self::with_envelope(step, &envelope, None));
            }
            _ => return None,
        };

        let signature = match self.random.below(4) {
            0 => other.sign(&message),
            1 => high(&good)?,
            2 => {
                let mut flipped = good;
                let at = 1 + self.random.below(flipped.len() - 1);
                flipped[at] ^= 1;
                flipped
            }
            _ => good[..good.len() - 1].to_vec(),
        };

        envelope.authentication = Authentication::Direct { signature };
        Some(Self::with_envelope(step, &envelope, None))
    }

    fn expired(&mut self, state: &State) -> Option<Step> {
        let key = self.anybody(state)?;
        let command = self.harmless();
        let (mut statement, stamp) = self.say(state, &key, command);
        statement.not_after = stamp.max(state.time()) - 1 - self.random.next() % 1000;
        self.send((statement, stamp))
    }

    fn too_long(&mut self, state: &State) -> Option<Step> {
        let key = self.anybody(state)?;
        let command = self.harmless();
        let (mut statement, stamp) = self.say(state, &key, command);
        statement.not_after = stamp.max(state.time()) + 15 * 60_000 + 1 + self.random.next() % 1000;
        self.send((statement, stamp))
    }

    fn no_session(&mut self, state: &State) -> Option<Step> {
        let key = self.somebody(state)?;
        let command = self.harmless();
        let (mut statement, stamp) = self.say(state, &key, command);
        statement.session = if self.random.chance(50) { 0 } else { statement.session + 1000 };
        self.send((statement, stamp))
    }

    fn old_number(&mut self, state: &State) -> Option<Step> {
        let key = self.somebody(state)?;
        let (mut statement, stamp) = self.say(state, &key, Command::OpenSession {});
        let last = state.last_session(&key)?.number;
        (statement.session, statement.sequence) = (self.random.next() % (last + 1), 0);
        self.send((statement, stamp))
    }

    fn greedy_session(&mut self, state: &State) -> Option<Step> {
        let key = self.greedy;
        let stamp = self.stamp(state);
        let opening = self.opening(state, &key, stamp.max(state.time()));
        self.send((opening, stamp))
    }

    fn old_sequence(&mut self, state: &State) -> Option<Step> {
        let key = self.greedy;
        let command = self.harmless();
        let (mut statement, stamp) = self.say(state, &key, command);
        let highest = highest(state, &statement)?;
        statement.sequence = match highest.checked_sub(1024) {
            Some(old) => old - self.random.next() % (old + 1),
            None => highest + 1500,
        };
        self.send((statement, stamp))
    }

    fn used_sequence(&mut self, state: &State) -> Option<Step> {
        let key = self.somebody(state)?;
        let command = self.harmless();
        let (mut statement, stamp) = self.say(state, &key, command);
        // Almost all sequence numbers up to the highest one were used.
        statement.sequence = self.random.next() % (highest(state, &statement)? + 1);
        self.send((statement, stamp))
    }

    fn not_authorised(&mut self, state: &State) -> Option<Step> {
        let invitations = Self::open_invitations(state);
        let key = if self.random.chance(15) {
            *self.random.pick(&invitations)?
        } else {
            self.somebody(state)?
        };
        let organisations: Vec<_> =
            state.organisations().map(|found| found.value.name.clone()).collect();
        let organisation = self.random.pick(&organisations)?.clone();
        let user = name("chef");

        if self.random.chance(15) {
            // The site belongs to the author's organisation, but the role may be limited to others.
            let person = self.person(state, UserRole::Plattformbetreiber)?;
            let own = state.sites().filter(|site| site.value.organisation == person.organisation);
            let own: Vec<SiteName> = own.map(|site| site.value.name.clone()).collect();
            let (site, land) = (self.random.pick(&own)?.clone(), self.land());
            let said = self.say(state, &person.key, Command::UpdateSite { site, land });
            return self.send(said);
        }

        let command = match self.random.below(13) {
            0 => Command::Propose { action: Action::DeletePolicy { name: name("federation") } },
            1 => Command::Approve { subject: sha256(b"nothing") },
            2 => self.new_organisation(ALL_ROLES.into()),
            3 => Command::SuspendOrganisation { name: organisation },
            4 => Command::RevokeInvitation { invitation: *self.random.pick(&invitations)? },
            5 => Command::DeleteUser { organisation, user },
            6 => Command::UnbindRole { organisation, user, role: UserRole::Administrator },
            7 => Command::RevokeUserKey { organisation, key },
            8 => Command::UpdateSite { site: name("nord"), land: self.land() },
            9 => Command::RemoveNode { node: NodeId(1) },
            10 => Command::ApplyCatalogueEntry {
                name: name("dienst-1"),
                organisation,
                schema_version: 1,
                document: self.document(),
            },
            11 => {
                Command::RefuseAdmission { request: sha256(b"nothing"), reason: "nein".to_owned() }
            }
            _ => Command::BindRole {
                organisation,
                user,
                role: UserRole::Auditor,
                sites: BTreeSet::new(),
            },
        };

        let said = self.say(state, &key, command);
        self.send(said)
    }

    fn suspended(&mut self, state: &State) -> Option<Step> {
        let suspended = |owner: &KeyOwner| match owner {
            KeyOwner::User { organisation, .. } => {
                state.organisation(organisation).unwrap().value.standing == Standing::Suspended
            }
            _ => false,
        };
        let keys = state.keys().filter(|key| !key.value.revoked && suspended(&key.value.owner));
        let keys: Vec<KeyId> = keys.map(|key| key.value.id).collect();
        let key = *self.random.pick(&keys)?;
        let command = self.harmless();
        let said = self.say(state, &key, command);
        self.send(said)
    }

    fn other_version(&mut self, state: &State) -> Option<Step> {
        let (key, command) = if self.random.chance(50) {
            let organisations: Vec<_> =
                state.organisations().map(|found| found.value.name.clone()).collect();
            let name = self.random.pick(&organisations)?.clone();
            (self.coordinator(state), Command::SuspendOrganisation { name })
        } else {
            let person = self.person(state, UserRole::Administrator)?;
            let user = self.user_of(state, &person.organisation)?;
            (person.key, Command::DeleteUser { organisation: person.organisation, user })
        };
        let (statement, stamp) = self.say(state, &key, command);
        if statement.command == (Command::OpenSession {}) {
            return self.send((statement, stamp));
        }
        self.send((with(statement, Precondition::Version(1_000_000)), stamp))
    }

    fn existing(&mut self, state: &State) -> Option<Step> {
        let organisations: Vec<_> =
            state.organisations().map(|found| found.value.name.clone()).collect();
        let sites: Vec<SiteName> = state.sites().map(|site| site.value.name.clone()).collect();

        let (key, mut command, absent) = match self.random.below(4) {
            0 => (self.coordinator(state), self.new_organisation(ALL_ROLES.into()), false),
            1 => {
                let site = self.random.pick(&sites)?.clone();
                let (key, expires) = (self.new256().key, state.time() + 3_600_000);
                let organisation = name("kost");
                (
                    self.coordinator(state),
                    Command::Invite { key, site, organisation, expires },
                    false,
                )
            }
            2 => {
                let person = self.person(state, UserRole::Administrator)?;
                let known = self.anybody(state)?;
                let key = state.key(&known).unwrap().value.key.clone();
                let user = name(&self.fresh("user"));
                (
                    person.key,
                    Command::CreateUser { organisation: person.organisation, user, key },
                    false,
                )
            }
            _ => {
                let name = self.random.pick(&organisations)?.clone();
                (self.coordinator(state), Command::ResumeOrganisation { name }, true)
            }
        };

        if let Command::CreateOrganisation { name, .. } = &mut command {
            *name = self.random.pick(&organisations)?.clone();
        }
        let (statement, stamp) = self.say(state, &key, command);
        if absent && statement.command != (Command::OpenSession {}) {
            return self.send((with(statement, Precondition::Absent), stamp));
        }
        self.send((statement, stamp))
    }

    fn missing(&mut self, state: &State) -> Option<Step> {
        let nobody = name(&self.fresh("nobody"));
        let person = self.person(state, UserRole::Administrator)?;
        let organisation = person.organisation.clone();

        let (key, command, exists) = match self.random.below(10) {
            0 => (person.key, Command::DeleteUser { organisation, user: nobody }, false),
            1 => (
                person.key,
                Command::AddUserKey { organisation, user: nobody, key: self.new256().key },
                false,
            ),
            2 => {
                let sites = BTreeSet::new();
                (
                    person.key,
                    Command::BindRole {
                        organisation,
                        user: nobody,
                        role: UserRole::Auditor,
                        sites,
                    },
                    false,
                )
            }
            3 => (
                person.key,
                Command::UnbindRole { organisation, user: nobody, role: UserRole::Auditor },
                false,
            ),
            4 => (
                person.key,
                Command::RevokeUserKey { organisation, key: KeyId(sha256(b"no key")) },
                false,
            ),
            5 => (self.coordinator(state), Command::Approve { subject: sha256(b"nothing") }, false),
            6 => {
                let missing = name(&self.fresh("none"));
                (self.coordinator(state), Command::SuspendOrganisation { name: missing }, true)
            }
            7 => {
                let action = Action::ReplaceVoter { lost: NodeId(99_999) };
                (self.coordinator(state), Command::Propose { action }, false)
            }
            8 => {
                let provider = self.person(state, UserRole::CloudServiceAnbieter)?;
                (provider.key, Command::DeleteCatalogueEntry { name: name("nichts") }, false)
            }
            _ => {
                let (operator, _) = self.operator(state)?;
                (
                    operator.key,
                    Command::UpdateSite { site: name("nirgends"), land: self.land() },
                    false,
                )
            }
        };

        let (statement, stamp) = self.say(state, &key, command);
        if exists && statement.command != (Command::OpenSession {}) {
            return self.send((with(statement, Precondition::Exists), stamp));
        }
        self.send((statement, stamp))
    }

    fn invalid(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let organisation = person.organisation.clone();
        let user = person.user.clone();
        let coordinator = self.coordinator(state);

        let (key, command) = match self.random.below(10) {
            0 => (person.key, Command::AddUserKey { organisation, user, key: self.new384().key }),
            1 => {
                let role = UserRole::Administrator;
                (
                    person.key,
                    Command::BindRole { organisation, user, role, sites: [name("nord")].into() },
                )
            }
            2 => (coordinator, self.new_organisation(BTreeSet::new())),
            3 => {
                let (key, site) = (self.new256().key, name(&self.fresh("site")));
                (coordinator, Command::Invite { key, site, organisation, expires: state.time() })
            }
            4 => {
                let keys = vec![self.new384().key, self.new384().key];
                (
                    coordinator,
                    Command::Propose { action: Action::SetCoordinators { keys, threshold: 1 } },
                )
            }
            5 => return self.invalid_opening(state),
            6 => return self.invalid_request(state),
            7 => return self.foreign_site(state),
            8 => {
                let open = state.admissions().map(|request| &request.value);
                let open =
                    open.filter(|request| request.admitted.is_none() && request.refused.is_none());
                let open: Vec<_> = open.map(|request| request.hash).collect();
                let reason = [" ", "a\u{7}b", ""][self.random.below(3)].to_owned();
                (
                    coordinator,
                    Command::RefuseAdmission { request: *self.random.pick(&open)?, reason },
                )
            }
            _ => {
                let keys = vec![self.new256().key];
                (
                    coordinator,
                    Command::Propose { action: Action::SetCoordinators { keys, threshold: 1 } },
                )
            }
        };

        let said = self.say(state, &key, command);
        self.send(said)
    }

    fn invalid_opening(&mut self, state: &State) -> Option<Step> {
        let key = self.anybody(state)?;
        let stamp = self.stamp(state);
        let mut opening = self.opening(state, &key, stamp.max(state.time()));
        if self.random.chance(50) {
            opening.sequence = 1;
        } else {
            opening.precondition = Some(Precondition::Exists);
        }
        self.send((opening, stamp))
    }

    fn foreign_site(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let sites = state.sites().filter(|site| site.value.organisation != person.organisation);
        let sites: Vec<SiteName> = sites.map(|site| site.value.name.clone()).collect();
        let site = self.random.pick(&sites)?.clone();
        let Person { organisation, user, key } = person;
        let command =
            Command::BindRole { organisation, user, role: UserRole::Auditor, sites: [site].into() };
        let said = self.say(state, &key, command);
        self.send(said)
    }

    /// Requests admission with invalid certificates, or for another site than the invited one.
    fn invalid_request(&mut self, state: &State) -> Option<Step> {
        let open = Self::open_invitations(state);
        let invitation = *self.random.pick(&open)?;
        let (mut request, node, issuing) = self.request(state, &invitation);
        let stranger = self.new384();

        match self.random.below(6) {
            0 => request.anchors = vec![Ca::root("fremd", stranger).der],
            1 => request.anchors.clear(),
            2 => request.issuing_certificate = Der(vec![0x30, 0x00]),
            3 => {
                // The certificate has the root's name, but not its key.
                let root = Ca::root("somebody", stranger.clone());
                let forged = Ca::own(ca_params("somebody", None, 2040), self.new384());
                request.issuing_certificate = forged.below("issuing", issuing.clone()).der;
                request.anchors = vec![root.der];
            }
            4 => {
                let old = Ca::own(ca_params("old", Some(0), 2026), issuing.clone());
                request.anchors = vec![old.der.clone()];
                request.issuing_certificate = old.der;
            }
            _ => request.site = name(&self.fresh("other")),
        }

        self.request_admission(state, &invitation, request, &node, &issuing)
    }

    fn spent(&mut self, state: &State) -> Option<Step> {
        let over = state.invitations().map(|invitation| &invitation.value);
        let over = over.filter(|one| one.used != InvitationUse::Open || one.expires < state.time());
        let over: Vec<KeyId> = over.map(|one| key_id(&one.key)).collect();
        let invitation = *self.random.pick(&over)?;
        let (request, node, issuing) = self.request(state, &invitation);
        self.request_admission(state, &invitation, request, &node, &issuing)
    }

    fn bad_proof(&mut self, state: &State) -> Option<Step> {
        let open = Self::open_invitations(state);
        if self.random.chance(50) || open.is_empty() {
            let (person, site) = self.operator(state)?;
            let (node, stranger) = (self.new256(), self.new384());
            let command = self.node_command(state, &site, &node, &stranger, &node);
            let said = self.say(state, &person.key, command);
            return self.send(said);
        }

        let invitation = *self.random.pick(&open)?;
        let (request, node, issuing) = self.request(state, &invitation);
        let mut proofs =
            build::proofs(&state.federation().value.id, &invitation, &request, &node, &issuing);
        if self.random.chance(50) {
            proofs.node.0[9] ^= 4;
        } else {
            proofs.issuing = Der(issuing.sign(b"something else"));
        }

        let said = self.say(state, &invitation, Command::RequestAdmission { request, proofs });
        self.send(said)
    }

    pub(super) fn node_command(
        &mut self,
        state: &State,
        site: &SiteName,
        node: &Signer,
        issuing: &Signer,
        prover: &Signer,
    ) -> Command {
        let binding = node_binding(&state.federation().value.id, site, &node.key);
        Command::AddNode {
            site: site.clone(),
            key: node.key.clone(),
            addresses: self.addresses(),
            issuing_proof: Der(issuing.sign(&binding)),
            node_proof: Der(prover.sign(&binding)),
        }
    }

    fn conflicting(&mut self, state: &State) -> Option<Step> {
        match self.random.below(6) {
            0 => {
                // Most organisations have one administrator.
                let person = self.person(state, UserRole::Administrator)?;
                let (organisation, user) = (person.organisation, person.user);
                let command = match self.random.below(3) {
                    0 => Command::DeleteUser { organisation, user },
                    1 => Command::RevokeUserKey { organisation, key: person.key },
                    _ => Command::UnbindRole { organisation, user, role: UserRole::Administrator },
                };
                let said = self.say(state, &person.key, command);
                self.send(said)
            }
            1 | 2 => {
                let person = self.person(state, UserRole::CloudServiceAnbieter)?;
                let others = state
                    .catalogue()
                    .filter(|entry| entry.value.organisation != person.organisation);
                let others: Vec<_> = others.map(|entry| entry.value.name.clone()).collect();
                let (name, document) = (self.random.pick(&others)?.clone(), self.document());
                let organisation = person.organisation;
                let command = Command::ApplyCatalogueEntry {
                    name,
                    organisation,
                    schema_version: 1,
                    document,
                };
                let said = self.say(state, &person.key, command);
                self.send(said)
            }
            3 => {
                let used = state
                    .invitations()
                    .filter(|found| matches!(found.value.used, InvitationUse::Used { .. }));
                let used: Vec<KeyId> = used.map(|found| key_id(&found.value.key)).collect();
                let invitation = *self.random.pick(&used)?;
                let coordinator = self.coordinator(state);
                let said = self.say(state, &coordinator, Command::RevokeInvitation { invitation });
                self.send(said)
            }
            4 => {
                let removed =
                    state.nodes().filter(|node| node.value.standing == NodeStanding::Removed);
                let removed: Vec<NodeId> = removed.map(|node| node.value.id).collect();
                let lost = *self.random.pick(&removed)?;
                let coordinator = self.coordinator(state);
                let said = self.say(
                    state,
                    &coordinator,
                    Command::Propose { action: Action::ReplaceVoter { lost } },
                );
                self.send(said)
            }
            _ => {
                let open = Self::open_invitations(state);
                let invitation = *self.random.pick(&open)?;
                let (mut root, mut issuing) = self.random.pick(&self.authorities)?.clone();
                match self.random.below(3) {
                    0 => root = self.new384(),
                    1 => issuing = self.new384(),
                    _ => {}
                }
                let (request, node, issuing) = self.request_with(state, &invitation, root, issuing);
                self.request_admission(state, &invitation, request, &node, &issuing)
            }
        }
    }
}

/// Returns the highest sequence number in a statement's session. Returns `None` for the opening of
/// a session.
fn highest(state: &State, statement: &Statement) -> Option<u64> {
    state
        .last_session(&statement.key)
        .filter(|session| session.number == statement.session)?
        .highest
}

/// Returns the same signature with the other valid `s`.
fn high(signature: &[u8]) -> Option<Vec<u8>> {
    match signature.len() {
        64 => {
            let parsed = p256::ecdsa::Signature::from_slice(signature).ok()?;
            let (r, s) = parsed.split_scalars();
            Some(p256::ecdsa::Signature::from_scalars(r, -s).ok()?.to_bytes().to_vec())
        }
        _ => {
            let parsed = p384::ecdsa::Signature::from_slice(signature).ok()?;
            let (r, s) = parsed.split_scalars();
            Some(p384::ecdsa::Signature::from_scalars(r, -s).ok()?.to_bytes().to_vec())
        }
    }
}
