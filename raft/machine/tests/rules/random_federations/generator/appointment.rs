//! Years pass: coordinators' keys lapse, and sites appoint new coordinators.

use verbund_identity::{appointment_binding, key_id};
use verbund_machine::State;
use verbund_model::resource::{
    Appointment, CoordinatorSet, Der, KeyOwner, Millis, NodeStanding, SiteSignature, Standing,
    UserRole,
};
use verbund_model::{Command, Hash, KeyId, PublicKey, SiteName};

use super::succession::anchors;
use super::{Generator, Step, has_session, living, set};
use crate::support::keys::Signer;

const DAY: Millis = 24 * 3_600_000;
/// How often a long time passes in one federation. There is a limit because the certificates
/// expire.
pub(super) const SILENCES: u64 = 10;

impl Generator {
    /// Returns true if too few coordinators are left to decide without the sites.
    pub(super) fn lacks_coordinators(state: &State) -> bool {
        living(state).len() < set(state).threshold as usize
    }

    /// Now and then lets most of a year pass. More time passes a few entries later. The authors of
    /// those entries keep valid keys.
    pub(super) fn pass_time(&mut self) {
        if let Some(steps) = self.silence {
            self.silence = steps.checked_sub(1);
            if steps == 0 {
                self.leap = Some(100 * DAY);
            }
        } else if self.silences > 0 && self.random.next().is_multiple_of(100) {
            self.silences -= 1;
            self.leap = Some(300 * DAY);
            self.silence = Some(self.random.below(16) as u64);
        }
    }

    /// A coordinator proves the key without another command.
    pub(super) fn prove(&mut self, state: &State) -> Option<Step> {
        let coordinator = self.coordinator(state);
        let said = self.say(state, &coordinator, Command::ProveCoordinator {});
        self.send(said)
    }

    /// A coordinator tries to act although the key has lapsed.
    pub(super) fn lapsed(&mut self, state: &State) -> Option<Step> {
        let living = living(state);
        let all = set(state).keys.iter().map(key_id);
        let lapsed: Vec<KeyId> = all.filter(|key| !living.contains(key)).collect();
        let key = *self.random.pick(&lapsed)?;
        let command = if self.random.chance(50) {
            Command::ProveCoordinator {}
        } else {
            self.new_organisation([verbund_model::resource::OrgRole::Softwarebetreiber].into())
        };
        let said = self.say(state, &key, command);
        self.send(said)
    }

    /// A node removes a coordinator's key. Mostly, the key is already removed or not due yet.
    pub(super) fn retire(&mut self, state: &State) -> Option<Step> {
        let keys = state.keys().filter(|key| key.value.owner == KeyOwner::Coordinator);
        let gone: Vec<KeyId> =
            keys.filter(|key| key.value.revoked).map(|key| key.value.id).collect();
        let mut overdue =
            state.coordinators().filter(|life| life.leaves <= state.time()).map(|life| life.key);
        let key = match self.random.below(20) {
            0 => self.coordinator(state),
            _ => overdue.next().or_else(|| self.random.pick(&gone).copied())?,
        };
        let node = self.node(state)?;
        let said = self.say(state, &node, Command::RetireCoordinator { key });
        self.send(said)
    }

    fn node(&mut self, state: &State) -> Option<KeyId> {
        let nodes = state.nodes().filter(|node| node.value.standing == NodeStanding::Active);
        let nodes: Vec<KeyId> = nodes.map(|node| node.value.key).collect();
        self.random.pick(&nodes).copied()
    }

    /// Returns the next step for an appointment.
    pub(super) fn appointment(&mut self, state: &State) -> Option<Step> {
        let all: Vec<Appointment> = state.appointments().map(|one| one.value.clone()).collect();
        let open: Vec<&Appointment> = all.iter().filter(|one| !one.stopped).collect();
        let Some(appointment) =
            self.random.pick(&open).copied().cloned().filter(|_| !self.random.chance(4))
        else {
            return self.appoint(state, None);
        };

        let Some(at) = appointment.effective else {
            return match self.random.below(10) {
                0..=2 => self.withdraw(state, &all),
                3..=4 => self.object(state, &all),
                _ => self.appoint(state, Some(&appointment)),
            };
        };
        if state.is_due_appointment(&appointment, state.time()) {
            return self.install(state, appointment.hash);
        }

        match self.random.below(100) {
            0..=37 => self.withdraw(state, &all),
            38..=64 => self.object(state, &all),
            65..=66 => self.install(state, appointment.hash),
            67..=96 => self.appoint(state, Some(&appointment)),
            // The notice passes.
            _ => {
                self.leap = Some(at.saturating_sub(state.time()) + 1);
                self.prove(state)
            }
        }
    }

    /// Sites sign an existing appointment, or a new one.
    fn appoint(&mut self, state: &State, appointment: Option<&Appointment>) -> Option<Step> {
        let coordinators = match appointment {
            Some(appointment) => appointment.coordinators.clone(),
            None => self.next_set(state),
        };

        // Some sites sign again, and some sign after they have withdrawn their signature.
        let (again, back) = (self.random.chance(60), self.random.chance(5));
        let signed = |site: &SiteName| {
            let signed = |one: &Appointment| !again && one.sites.contains_key(site);
            appointment.is_some_and(|one| signed(one) || (!back && one.withdrawn.contains(site)))
        };
        let sites = state.sites().filter(|site| site.value.standing != Standing::Excluded);
        let sites: Vec<SiteName> =
            sites.map(|site| site.value.name.clone()).filter(|site| !signed(site)).collect();

        let binding = appointment_binding(&state.federation().value.id, 0, &coordinators);
        let mut signatures = Vec::new();
        for _ in 0..1 + self.random.below(3) {
            let site = self.random.pick(&sites)?.clone();
            let right = !self.random.chance(2);
            let signer = if right { self.root_signer(state, &site)? } else { self.new384() };
            signatures.push(SiteSignature { site, signature: Der(signer.sign(&binding)) });
        }

        let author = self.somebody(state).or_else(|| self.node(state))?;
        let said =
            self.say(state, &author, Command::AppointCoordinators { coordinators, signatures });
        self.send(said)
    }

    /// Returns the signer of a site's root.
    fn root_signer(&self, state: &State, site: &SiteName) -> Option<Signer> {
        let anchors: Vec<KeyId> =
            anchors(&state.site(site)?.value).iter().map(|anchor| key_id(&anchor.key)).collect();
        let of_authority = self.authorities.iter().flat_map(|(root, issuing)| [root, issuing]);
        let known = of_authority.chain(self.signers.values());
        let mut found = known.filter(|signer| anchors.contains(&signer.id));
        found.next().cloned()
    }

    /// Returns the next set of coordinators. Coordinators whose keys have not lapsed stay in it.
    fn next_set(&mut self, state: &State) -> CoordinatorSet {
        let set = set(state);
        let living = living(state);
        let mut keys: Vec<PublicKey> =
            set.keys.iter().filter(|key| living.contains(&key_id(key))).cloned().collect();
        for _ in 0..2 + self.random.below(2) {
            keys.push(self.new384().key);
        }
        let late = u64::from(self.random.chance(5));
        CoordinatorSet {
            version: set.version + 1 + late,
            threshold: keys.len() as u32 / 2 + 1,
            keys,
        }
    }

    fn withdraw(&mut self, state: &State, all: &[Appointment]) -> Option<Step> {
        let appointment = self.random.pick(all)?;
        let again = !appointment.withdrawn.is_empty() && self.random.chance(90);
        let names: Vec<SiteName> = match again {
            true => appointment.withdrawn.iter().cloned().collect(),
            false => appointment.sites.keys().cloned().collect(),
        };

        let people = self.people(state, UserRole::Plattformbetreiber);
        let of = |site: &SiteName| {
            let owner = &state.site(site).unwrap().value.organisation;
            let people = people
                .iter()
                .filter(|person| person.organisation == *owner)
                .map(|person| person.key);
            people.map(|key| (site.clone(), key)).collect::<Vec<_>>()
        };
        let all: Vec<(SiteName, KeyId)> = names.iter().flat_map(of).collect();

        // Prefers authors who already have a session.
        let there = all.iter().filter(|(_, key)| has_session(state, key));
        let there: Vec<(SiteName, KeyId)> = there.cloned().collect();
        let (site, author) =
            self.random.pick(if there.is_empty() { &all } else { &there })?.clone();

        let command = Command::WithdrawAppointment { site, appointment: appointment.hash };
        let said = self.say(state, &author, command);
        self.send(said)
    }

    fn object(&mut self, state: &State, all: &[Appointment]) -> Option<Step> {
        // Mostly objects to appointments that are already stopped. Otherwise, none would ever take
        // effect.
        let stopped: Vec<Appointment> = all.iter().filter(|one| one.stopped).cloned().collect();
        let all = if self.random.chance(80) && !stopped.is_empty() { &stopped } else { all };
        let appointment = self.random.pick(all)?.hash;
        let coordinator = self.coordinator(state);
        let said = self.say(state, &coordinator, Command::ObjectToAppointment { appointment });
        self.send(said)
    }

    fn install(&mut self, state: &State, appointment: Hash) -> Option<Step> {
        let node = self.node(state)?;
        let said = self.say(state, &node, Command::InstallCoordinators { appointment });
        self.send(said)
    }
}
