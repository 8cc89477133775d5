//! Entries that are meant to be accepted.

use std::collections::BTreeSet;

use verbund_identity::key_id;
use verbund_machine::State;
use verbund_model::resource::{
    Action, Admission, InvitationUse, Node, NodeStanding, OrgRole, Proposal, RoleBinding, Standing,
    UserRole,
};
use verbund_model::{Command, Hash, KeyId};

use super::{Generator, Step, living, set};
use crate::support::build::{ALL_ROLES, name};

const ROLES: [UserRole; 6] = [
    UserRole::Administrator,
    UserRole::Plattformbetreiber,
    UserRole::Softwarebetreiber,
    UserRole::CloudServiceAnbieter,
    UserRole::CloudServiceKunde,
    UserRole::Auditor,
];

impl Generator {
    pub(super) fn likely_accepted(&mut self, state: &State) -> Option<Step> {
        match self.random.below(1530) {
            0..=59 => self.apply_entry(state),
            60..=74 => self.create_user(state),
            75..=84 => self.unbind(state),
            85..=97 => self.update_node(state),
            98..=109 => self.add_node(state),
            110..=164 => self.delete_entry(state),
            165..=219 => self.bind(state),
            220..=284 => self.unbind(state),
            285..=335 => self.create_user(state),
            336..=347 => self.update_site(state),
            348..=359 => self.remove_node(state),
            360..=444 => self.delete_user(state),
            445..=480 => self.add_key(state),
            481..=538 => self.revoke_key(state),
            539..=562 => self.create_organisation(state),
            563..=602 => self.create_sub_organisation(state),
            603..=658 => self.suspend_or_resume(state),
            659..=708 => self.invite(state),
            709..=736 => self.revoke_invitation(state),
            737..=780 => self.ask(state),
            781..=890 => self.approve(state),
            891..=960 => self.propose(state),
            961..=998 => self.update_site(state),
            999..=1048 => self.add_node(state),
            1049..=1090 => self.update_node(state),
            1091..=1134 => self.remove_node(state),
            1135..=1184 => self.refuse(state),
            1185..=1234 => self.ask(state),
            1280..=1339 => self.suspend_or_resume_site(state),
            1340..=1389 => self.submit_directive(state),
            1400..=1459 => self.rotate(state),
            1390..=1399 | 1460..=1484 => self.retire(state),
            1485..=1499 => self.prove(state),
            1500..=1529 => self.confirm_anchor(state),
            _ => self.repeat(state),
        }
    }

    fn apply_entry(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::CloudServiceAnbieter)?;
        let own = state.catalogue().filter(|entry| entry.value.organisation == person.organisation);
        let own: Vec<_> = own.map(|entry| (entry.version, entry.value.clone())).collect();
        let old = if self.random.chance(50) { self.random.pick(&own).cloned() } else { None };
        let entry_name = old
            .as_ref()
            .map_or_else(|| name(&self.fresh("dienst")), |(_, entry)| entry.name.clone());
        let document = match &old {
            Some((_, entry)) if self.random.chance(10) => entry.document.clone(),
            _ => self.document(),
        };

        let organisation = person.organisation.clone();
        let command = Command::ApplyCatalogueEntry {
            name: entry_name,
            organisation,
            schema_version: 1,
            document,
        };
        let (statement, stamp) = self.say(state, &person.key, command);
        let statement = self.condition(statement, old.map(|(version, _)| version));

        if self.random.chance(10) && statement.command != (Command::OpenSession {}) {
            // Some programs sign several statements together.
            let Command::ApplyCatalogueEntry { organisation, .. } = statement.command.clone()
            else {
                return None;
            };
            let mut second = statement.clone();
            second.sequence += 1;
            second.precondition = None;
            let (name, document) = (name(&self.fresh("dienst")), self.document());
            second.command =
                Command::ApplyCatalogueEntry { name, organisation, schema_version: 2, document };
            return self.in_batch(&person.key, vec![(statement, stamp), (second, stamp)]);
        }
        self.send((statement, stamp))
    }

    fn delete_entry(&mut self, state: &State) -> Option<Step> {
        let people = self.people(state, UserRole::CloudServiceAnbieter);
        let entries: Vec<_> = state.catalogue().collect();
        let entry = *self.random.pick(&entries)?;
        let owner =
            people.into_iter().find(|person| person.organisation == entry.value.organisation)?;
        let command = Command::DeleteCatalogueEntry { name: entry.value.name.clone() };
        let (statement, stamp) = self.say(state, &owner.key, command);
        let statement = self.condition(statement, Some(entry.version));
        self.send((statement, stamp))
    }

    fn bind(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let user = self.user_of(state, &person.organisation)?;
        // Roles that have commands of their own are more frequent than the others.
        let role = match self.random.below(10) {
            0..=3 => UserRole::Plattformbetreiber,
            4..=6 => UserRole::CloudServiceAnbieter,
            _ => *self.random.pick(&ROLES)?,
        };
        let own = state.sites().filter(|site| site.value.organisation == person.organisation);
        let own: Vec<_> = own.map(|site| site.value.name.clone()).collect();
        let limited = role != UserRole::Administrator && self.random.chance(25);
        let sites = if limited {
            self.random.pick(&own).cloned().into_iter().collect()
        } else {
            BTreeSet::new()
        };
        let command = Command::BindRole { organisation: person.organisation, user, role, sites };
        let said = self.say(state, &person.key, command);
        self.send(said)
    }

    fn unbind(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let own = state
            .role_bindings()
            .filter(|binding| binding.value.organisation == person.organisation);
        let rare = self.random.chance(10);
        let own: Vec<_> =
            own.filter(|binding| rare || binding.value.role != UserRole::Administrator).collect();
        let binding = *self.random.pick(&own)?;
        let (version, RoleBinding { organisation, user, role, .. }) =
            (binding.version, binding.value.clone());
        let (statement, stamp) =
            self.say(state, &person.key, Command::UnbindRole { organisation, user, role });
        let statement = self.condition(statement, Some(version));
        self.send((statement, stamp))
    }

    fn create_user(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let (user, key) = (name(&self.fresh("user")), self.new256().key);
        let command = Command::CreateUser { organisation: person.organisation, user, key };
        let (statement, stamp) = self.say(state, &person.key, command);
        let statement = self.condition(statement, None);
        self.send((statement, stamp))
    }

    fn delete_user(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let user = self.user_of(state, &person.organisation)?;
        if user == person.user && self.random.chance(90) {
            return None;
        }
        let said = self.say(
            state,
            &person.key,
            Command::DeleteUser { organisation: person.organisation, user },
        );
        self.send(said)
    }

    fn add_key(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let user = self.user_of(state, &person.organisation)?;
        let command =
            Command::AddUserKey { organisation: person.organisation, user, key: self.new256().key };
        let said = self.say(state, &person.key, command);
        self.send(said)
    }

    fn revoke_key(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let keys = self.keys_of(state, &person.organisation);
        let key = *self.random.pick(&keys)?;
        if key == person.key && self.random.chance(90) {
            return None;
        }
        let said = self.say(
            state,
            &person.key,
            Command::RevokeUserKey { organisation: person.organisation, key },
        );
        self.send(said)
    }

    pub(super) fn keys_of(
        &self,
        state: &State,
        organisation: &verbund_model::OrgName,
    ) -> Vec<KeyId> {
        use verbund_model::resource::KeyOwner;
        let of = |owner: &KeyOwner| matches!(owner, KeyOwner::User { organisation: o, .. } if o == organisation);
        let keys = state.keys().filter(|key| of(&key.value.owner) && !key.value.revoked);
        keys.map(|key| key.value.id).collect()
    }

    pub(super) fn new_organisation(&mut self, roles: BTreeSet<OrgRole>) -> Command {
        Command::CreateOrganisation {
            name: name(&self.fresh("org")),
            display_name: "Amt für Wärme".to_owned(),
            roles,
            administrator: name("chef"),
            administrator_key: self.new256().key,
        }
    }

    fn create_organisation(&mut self, state: &State) -> Option<Step> {
        let coordinator = self.coordinator(state);
        let command = self.new_organisation(ALL_ROLES.into());
        let (statement, stamp) = self.say(state, &coordinator, command);
        let statement = self.condition(statement, None);
        self.send((statement, stamp))
    }

    fn create_sub_organisation(&mut self, state: &State) -> Option<Step> {
        let person = self.person(state, UserRole::Administrator)?;
        let mut roles = state.organisation(&person.organisation).unwrap().value.roles.clone();
        if self.random.chance(30) && roles.len() > 3 {
            roles.pop_last();
        }
        let command = Command::CreateSubOrganisation {
            parent: person.organisation,
            name: name(&self.fresh("sub")),
            display_name: "Eigenbetrieb".to_owned(),
            roles,
            administrator: name("chefin"),
            administrator_key: self.new256().key,
        };
        let said = self.say(state, &person.key, command);
        self.send(said)
    }

    fn suspend_or_resume(&mut self, state: &State) -> Option<Step> {
        let coordinator = self.coordinator(state);
        let with = |standing| {
            let organisations =
                state.organisations().filter(move |found| found.value.standing == standing);
            organisations.map(|found| (found.value.name.clone(), found.version))
        };
        let (active, suspended): (Vec<_>, Vec<_>) =
            (with(Standing::Active).collect(), with(Standing::Suspended).collect());
        // Only a few are suspended at a time. Otherwise, nobody could act.
        let resume = suspended.len() > 3 || self.random.chance(10);
        let organisations = if resume && !suspended.is_empty() { suspended } else { active };
        let (name, version) = self.random.pick(&organisations)?.clone();
        let command = if resume {
            Command::ResumeOrganisation { name }
        } else {
            Command::SuspendOrganisation { name }
        };
        let (statement, stamp) = self.say(state, &coordinator, command);
        let statement = self.condition(statement, Some(version));
        self.send((statement, stamp))
    }

    fn invite(&mut self, state: &State) -> Option<Step> {
        let coordinator = self.coordinator(state);
        let organisation = if self.random.chance(70) {
            self.person(state, UserRole::Plattformbetreiber)?.organisation
        } else {
            let organisations: Vec<_> =
                state.organisations().map(|found| found.value.name.clone()).collect();
            self.random.pick(&organisations)?.clone()
        };
        let minutes = 1 + self.random.next() % 3000;
        let command = Command::Invite {
            key: self.new256().key,
            site: name(&self.fresh("site")),
            organisation,
            expires: state.time() + minutes * 60_000,
        };
        let said = self.say(state, &coordinator, command);
        self.send(said)
    }

    fn revoke_invitation(&mut self, state: &State) -> Option<Step> {
        let coordinator = self.coordinator(state);
        let unused = state
            .invitations()
            .filter(|found| !matches!(found.value.used, InvitationUse::Used { .. }));
        let invitations: Vec<KeyId> = unused.map(|found| key_id(&found.value.key)).collect();
        let invitation = *self.random.pick(&invitations)?;
        let said = self.say(state, &coordinator, Command::RevokeInvitation { invitation });
        self.send(said)
    }

    fn ask(&mut self, state: &State) -> Option<Step> {
        let open = Self::open_invitations(state);
        let invitation = *self.random.pick(&open)?;
        let (root, issuing) = (self.new384(), self.new384());
        self.authorities.push((root.clone(), issuing.clone()));
        let (request, node, issuing) = self.request_with(state, &invitation, root, issuing);
        self.issuing.insert(request.site.clone(), issuing.clone());
        self.request_admission(state, &invitation, request, &node, &issuing)
    }

    fn approve(&mut self, state: &State) -> Option<Step> {
        let version = set(state).version;
        let late = self.random.chance(5);
        let open = |admission: &Admission| {
            admission.admitted.is_none() && (late || admission.refused.is_none())
        };
        let admissions = state.admissions().filter(|found| open(&found.value));
        let admissions = admissions
            .map(|found| (found.value.hash, found.version, found.value.approvals.clone()));
        let void = self.random.chance(5);
        let open = |proposal: &Proposal| {
            !proposal.done && (void || proposal.coordinator_set_version == version)
        };
        let proposals = state.proposals().filter(|found| open(&found.value));
        let proposals =
            proposals.map(|found| (found.value.hash, found.version, found.value.approvals.clone()));
        let mut subjects: Vec<(Hash, u64, BTreeSet<KeyId>)> =
            if self.random.chance(60) { proposals.collect() } else { admissions.collect() };

        // Prefers recent subjects, so that some are completed.
        subjects.sort_by_key(|(_, version, _)| std::cmp::Reverse(*version));
        let recent = subjects.len().min(4);
        let (subject, at, approvals) = self.random.pick(&subjects[..recent])?.clone();

        let mut coordinator = self.coordinator(state);
        for _ in 0..6 {
            if approvals.contains(&coordinator) {
                coordinator = self.coordinator(state);
            }
        }

        let (statement, stamp) = self.say(state, &coordinator, Command::Approve { subject });
        let statement = self.condition(statement, Some(at));
        self.send((statement, stamp))
    }

    fn refuse(&mut self, state: &State) -> Option<Step> {
        let (again, late) = (self.random.chance(10), self.random.chance(3));
        let fits = |request: &Admission| {
            (late || request.admitted.is_none()) && (again || request.refused.is_none())
        };
        let requests = state.admissions().filter(|found| fits(&found.value));
        let requests: Vec<(Hash, u64)> =
            requests.map(|found| (found.value.hash, found.version)).collect();
        let (request, version) = *self.random.pick(&requests)?;
        let coordinator = self.coordinator(state);
        let reason = format!("Fingerabdruck passt nicht\n({})", self.random.below(100));
        let (statement, stamp) =
            self.say(state, &coordinator, Command::RefuseAdmission { request, reason });
        let statement = self.condition(statement, Some(version));
        self.send((statement, stamp))
    }

    fn propose(&mut self, state: &State) -> Option<Step> {
        if self.random.chance(18) {
            return self.replace_anchor(state);
        }

        let action = match self.random.below(100) {
            0..=33 => {
                let policy = format!("policy-{}", self.random.below(12));
                Action::SetPolicy { name: name(&policy), document: self.document() }
            }
            34..=56 => {
                let policies: Vec<_> =
                    state.policies().map(|found| found.value.name.clone()).collect();
                Action::DeletePolicy { name: self.random.pick(&policies)?.clone() }
            }
            57..=84 => {
                Action::ReplaceVoter { lost: *self.random.pick(&Self::active_nodes(state))? }
            }
            _ => {
                let mut keys = set(state).keys.clone();
                if !self.random.chance(5) {
                    let living = living(state);
                    keys.retain(|key| living.contains(&verbund_identity::key_id(key)));
                }
                if keys.len() > 4 || self.random.chance(40) && keys.len() > 1 {
                    let leaving = self.random.below(keys.len());
                    keys.remove(leaving);
                }
                keys.push(self.new384().key);
                let least = keys.len() as u32 / 2 + 1;
                Action::SetCoordinators { keys, threshold: least }
            }
        };

        let coordinator = self.coordinator(state);
        let said = self.say(state, &coordinator, Command::Propose { action });
        self.send(said)
    }

    fn update_site(&mut self, state: &State) -> Option<Step> {
        let (person, site) = self.operator(state)?;
        let version = state.site(&site).unwrap().version;
        let land = self.land();
        let (statement, stamp) = self.say(state, &person.key, Command::UpdateSite { site, land });
        let statement = self.condition(statement, Some(version));
        self.send((statement, stamp))
    }

    pub(super) fn add_node(&mut self, state: &State) -> Option<Step> {
        let (person, site) = self.operator(state)?;
        let issuing = match self.random.chance(95) {
            true => self.holder(&state.site(&site).unwrap().value.issuing_key)?,
            false => self.issuing.get(&site)?.clone(),
        };
        let node = self.new256();
        let command = self.node_command(state, &site, &node, &issuing, &node);
        let said = self.say(state, &person.key, command);
        self.send(said)
    }

    fn update_node(&mut self, state: &State) -> Option<Step> {
        let (person, site) = self.operator(state)?;
        let rare = self.random.chance(5);
        let fits =
            |node: &Node| node.site == site && (rare || node.standing == NodeStanding::Active);
        let nodes = state.nodes().filter(|found| fits(&found.value));
        let nodes: Vec<_> = nodes.map(|found| (found.value.id, found.version)).collect();
        let (node, version) = *self.random.pick(&nodes)?;
        let addresses = self.addresses();
        let (statement, stamp) =
            self.say(state, &person.key, Command::UpdateNode { node, addresses });
        let statement = self.condition(statement, Some(version));
        self.send((statement, stamp))
    }

    fn remove_node(&mut self, state: &State) -> Option<Step> {
        let (person, site) = self.operator(state)?;
        let nodes = state.nodes().filter(|node| node.value.site == site);
        let nodes: Vec<_> = nodes.map(|node| node.value.id).collect();
        let node = *self.random.pick(&nodes)?;
        let said = self.say(state, &person.key, Command::RemoveNode { node });
        self.send(said)
    }

    /// Sends an earlier entry again. It gets its first answer if that is still stored.
    fn repeat(&mut self, state: &State) -> Option<Step> {
        if self.sent.is_empty() {
            return None;
        }
        let place = self.random.below(self.sent.len());
        let step = self.sent.swap_remove(place);
        Some(Self::again(state, step))
    }
}
