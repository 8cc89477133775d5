//! Random commands from random authors in many small federations.
//!
//! Three replicas apply the same log. One of them is restored from a snapshot midway. All must
//! return the same answers and end with the same hashes. At intervals and at the end, the sum of
//! all events must equal the resources.
//!
//! `VERBUND_SEED=… VERBUND_CASES=… make test-models ONLY=random_federations`
//! runs other federations.

mod generator;

use std::collections::{BTreeMap, BTreeSet};

use self::generator::{Generator, Step};
use crate::runs::{self, Counts, Least, Run};
use crate::scenario::restored;
use crate::support::build::{Ca, Founders, at};
use crate::support::keys::{Keyring, Signer, TestVerifier};
use verbund_identity::{Directive, Genesis, Precondition};
use verbund_machine::{
    Alarm, Applied, Entry, FORMAT, LogEntry, LogId, MIN_FORMAT, Membership, Object, State,
    VoterWarning, voter_plan,
};
use verbund_model::resource::{Action, KeyOwner, Site, Standing};
use verbund_model::view::{Change, Kind};
use verbund_model::{Accepted, Command, NodeId, Outcome, Refusal};

const CASES: u64 = 140_000;
/// One command needs a long history, in which years pass, sites sign and nobody objects. So it is
/// rare.
const LEAST: [Least; 5] = [
    ("accepted", 34, 100),
    ("accepted", 33, 1_000),
    ("refused", 27, 1_000),
    ("carried out", 5, 100),
    ("statements", 3, 1_000),
];

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_format_1() {
    run(1);
}

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_format_5() {
    run(5);
}

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_later_released_formats() {
    (runs::FIRST_RECORDED_FORMAT..=MIN_FORMAT).for_each(run);
}

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_the_latest_format() {
    run(FORMAT);
}

fn run(format: u32) {
    // A further session then ends the oldest, so too many of them are rare.
    let mut least = LEAST;
    least[2].1 -= usize::from(format >= 7);

    runs::run("random_federations", format, CASES, &least, |run, counts| {
        World::new(run).run(run.cases, counts)
    });
}

fn action_name(action: &Action) -> String {
    let value = serde_json::to_value(action).unwrap();
    value.as_object().unwrap().keys().next().unwrap().clone()
}

/// One federation, from its genesis.
struct World {
    number: u64,
    state: State,
    /// Other replicas of the state.
    replicas: Vec<State>,
    generator: Generator,
    verifier: TestVerifier,
    index: u64,
    /// The resources as the events describe them.
    mirror: BTreeMap<(Kind, String), Object>,
    /// The envelopes that were applied.
    envelopes: BTreeSet<Vec<u8>>,
}

impl World {
    fn new(run: &Run) -> Self {
        let (seed, number) = (run.seed, run.number);
        let mut ring = Keyring::new(seed.wrapping_add(number) | 1 << 50);
        // Real keys cost milliseconds, so only the first administrator and now and then a
        // coordinator have one.
        let administrator = Signer::real256(1);
        let first = if number.is_multiple_of(10) { Signer::real384(2) } else { ring.p384() };
        let (root, issuing) = (ring.p384(), ring.p384());
        let root_ca = Ca::root("root nord", root.clone());

        let founders = Founders {
            coordinators: vec![first.clone(), ring.p384(), ring.p384()],
            administrator: administrator.clone(),
            node: ring.p256(),
            issuing: root_ca.below("issuing nord", issuing.clone()),
            root: root_ca,
            sealing: ring.p384(),
        };

        let genesis = Genesis { format: run.format, ..founders.genesis(2) };
        let state = State::from_genesis(&genesis.to_bytes()).unwrap();
        let mut signers = founders.coordinators.clone();
        signers.extend([administrator.clone(), founders.node.clone(), founders.sealing.clone()]);
        let greedy = founders.node.id;

        Self {
            number,
            mirror: resources(&state),
            replicas: vec![state.clone()],
            generator: Generator::new(
                seed.wrapping_mul(1_000_003) + number,
                signers,
                issuing,
                root,
                greedy,
            ),
            verifier: TestVerifier::new([&Signer::real256(1), &Signer::real384(2)]),
            state,
            index: 0,
            envelopes: BTreeSet::new(),
        }
    }

    /// Returns the final state.
    fn run(mut self, cases: u64, counts: &mut Counts) -> State {
        self.membership(
            Membership { configs: vec![[NodeId(1)].into()], learners: BTreeSet::new() },
            0,
        );
        self.apply(at(1), LogEntry::Blank);
        self.index = 1;

        for case in 0..cases {
            if case == cases / 2 {
                self.replicas.push(restored(&self.state));
            }
            if case % 40 == 0 {
                self.follow_plan();
            }
            if case % 500 == 0 {
                self.check_state();
            }
            self.step(counts);
        }

        self.check_state();
        for replica in &self.replicas {
            assert_eq!(replica.head(), self.state.head());
            assert!(replica.records().eq(self.state.records()));
        }
        self.state
    }

    fn step(&mut self, counts: &mut Counts) {
        let step = self.generator.next(&self.state);
        self.index += 1;
        let repeated = Entry::from_bytes(&step.bytes)
            .is_ok_and(|entry| !self.envelopes.insert(entry.envelope));
        let applied = self.apply(at(self.index), LogEntry::Command(&step.bytes));

        let place =
            format!("federation {}, index {}, {:?}", self.number, self.index, step.statement);
        let outcome = applied.outcome.as_ref().unwrap();
        if let Some(fault) = step.fault {
            assert!(
                matches!(outcome, Outcome::Refused(refusal) if refusal.name() == fault),
                "{place}: {outcome:?}"
            );
        }
        self.check_events(&applied, &place);
        assert_eq!(applied.alarm, self.expected_alarm(&step, outcome, repeated), "{place}");

        counts.add_outcome(&step.statement.command, outcome);
        if repeated {
            counts.add("statements", "repeated");
        }
        if step.fault.is_none()
            && self.generator.signers.get(&step.statement.key).is_some_and(Signer::is_real)
        {
            counts.add("statements", "with a real signature");
        }
        if matches!(
            (outcome, step.statement.precondition),
            (Outcome::Accepted(_), Some(Precondition::Version(_)))
        ) {
            counts.add("statements", "with a version");
        }
        for event in &applied.events {
            if let (Change::Updated | Change::Created, Object::Proposal(held)) =
                (event.change, &event.object)
                && held.value.done
            {
                counts.add("carried out", &action_name(&held.value.action));
            }
        }
    }

    /// Returns the alarm that an entry must raise. Only a dishonest leader, node or coordinator
    /// causes an alarm.
    fn expected_alarm(&self, step: &Step, outcome: &Outcome, repeated: bool) -> Option<Alarm> {
        let at = at(self.index);
        let directive = match &step.statement.command {
            Command::RecordDirective { directive } => {
                Some(Directive::from_payload(&directive.payload.0).unwrap())
            }
            _ => None,
        };

        let reason = match outcome {
            Outcome::Refused(refusal) => refusal.clone(),
            Outcome::Accepted(Accepted::Changed { version }) if *version == self.index => {
                let number = directive?.number;
                let same = self.state.directives().filter(|found| found.value.number == number);
                return (same.count() > 1).then_some(Alarm::ForkedDirectives { at, number });
            }
            Outcome::Accepted(_) => return None,
        };

        let author = self.state.key(&step.statement.key).map(|key| &key.value.owner);
        match (&reason, author) {
            (
                Refusal::WrongFederation { .. }
                | Refusal::WrongGeneration { .. }
                | Refusal::UnknownKey { .. }
                | Refusal::BadSignature { .. },
                _,
            ) => Some(Alarm::UnauthorisedEntry { at, reason }),
            _ if step.fault.is_some() => Some(Alarm::UnauthorisedEntry { at, reason }),
            // The alarm was raised with the first answer.
            _ if repeated => None,
            (Refusal::NotAuthorised { .. }, Some(KeyOwner::Node { node })) => {
                Some(Alarm::FalseCause { at, author: *node, reason })
            }
            (Refusal::BadDirective { .. }, Some(KeyOwner::Node { node })) => {
                // An honest node can submit a directive after other coordinators took office.
                let overtaken = directive?.coordinator_set_version
                    < self.state.federation().value.coordinators.version;
                (!overtaken).then_some(Alarm::FalseCause { at, author: *node, reason })
            }
            _ => None,
        }
    }

    /// Applies an entry to all replicas. All must return the same answer.
    fn apply(&mut self, at: LogId, entry: LogEntry<'_>) -> Applied {
        let before = self.state.clone();
        let applied = self.state.apply(at, entry, &self.verifier);
        crate::support::recorder::record(&before, &applied.record);
        for replica in &mut self.replicas {
            assert_eq!(replica.apply(at, entry, &self.verifier), applied);
        }
        applied
    }

    fn check_events(&mut self, applied: &Applied, place: &str) {
        match applied.outcome.as_ref().unwrap() {
            Outcome::Refused(_) => {
                assert!(applied.events.is_empty(), "{place}: a refusal changed something")
            }
            Outcome::Accepted(Accepted::Changed { version }) if *version == self.index => {
                assert!(!applied.events.is_empty(), "{place}: a change without events");
            }
            Outcome::Accepted(_) => {}
        }
        for (part, event) in applied.events.iter().enumerate() {
            assert_eq!((event.index, event.part), (self.index, part as u32), "{place}");
            let key = (event.object.kind(), event.object.name());
            match event.change {
                Change::Created => {
                    assert!(self.mirror.insert(key, event.object.clone()).is_none(), "{place}")
                }
                Change::Updated => {
                    assert!(self.mirror.insert(key, event.object.clone()).is_some(), "{place}")
                }
                Change::Deleted => {
                    assert_eq!(self.mirror.remove(&key), Some(event.object.clone()), "{place}")
                }
            }
        }
    }

    /// Takes the next step from the current voters to the planned ones as a leader would, and vets
    /// it as a follower would.
    fn follow_plan(&mut self) {
        let basis = self.state.applied().index;
        let target = self.state.voter_target(basis).unwrap().clone();
        let (current, _) = self.state.membership();
        let going_to = current.configs.last().unwrap().clone();
        let configs = if current.configs.len() == 2 {
            vec![going_to]
        } else if going_to != target {
            vec![going_to, target]
        } else {
            vec![target]
        };
        let voters: BTreeSet<NodeId> = configs.iter().flatten().copied().collect();
        let active = self.state.active_nodes().map(|(node, _)| node.value.id);
        let learners = active.filter(|node| !voters.contains(node)).collect();
        self.membership(Membership { configs, learners }, basis);
    }

    fn membership(&mut self, proposed: Membership, basis: u64) {
        let current = self.state.membership().0.clone();
        self.state.vet_membership(&current, &proposed, basis).unwrap();
        if !current.configs.is_empty() {
            self.index += 1;
        }
        self.apply(at(self.index), LogEntry::Membership { membership: &proposed, basis });
        assert_eq!(self.state.membership().0, &proposed);
    }

    fn check_state(&self) {
        let place = format!("federation {}, index {}", self.number, self.index);
        assert_eq!(self.state.recompute_hash(), self.state.head().state, "{place}");
        assert!(
            resources(&self.state) == self.mirror,
            "{place}: the events do not add up to the state"
        );
        self.check_plan(&place);
    }

    /// Checks the rules that hold for every voter plan.
    fn check_plan(&self, place: &str) {
        let state = &self.state;
        let plan = voter_plan(state);
        assert_eq!(state.voter_target(self.index), Some(&plan.voters), "{place}");

        let all: Vec<&Site> = state.active_nodes().map(|(_, site)| &site.value).collect();
        let voting: Vec<&Site> =
            plan.voters.iter().map(|node| &state.active_node(node).unwrap().1.value).collect();
        let organisations = |sites: &[&Site]| {
            sites.iter().map(|site| &site.organisation).collect::<BTreeSet<_>>().len()
        };
        assert_eq!(organisations(&voting), voting.len(), "{place}: two voters of one organisation");
        assert_eq!(voting.len(), [0, 1, 1, 3, 3, 5][organisations(&all).min(5)], "{place}");

        let lands =
            |sites: &[&Site]| sites.iter().map(|site| site.land).collect::<BTreeSet<_>>().len();
        let acts = |site: &&&Site| {
            let organisation = &state.organisation(&site.organisation).unwrap().value;
            [site.standing, organisation.standing] == [Standing::Active; 2]
        };
        let preferred: Vec<&Site> = all.iter().filter(acts).copied().collect();
        let possible = lands(&preferred).min(2);
        assert!(
            voting.len() < 2 || lands(&voting) >= possible,
            "{place}: one Land where two were possible"
        );
        let single =
            plan.warnings.iter().any(|warning| matches!(warning, VoterWarning::SingleLand { .. }));
        assert_eq!(single, lands(&voting) == 1, "{place}");
    }
}

fn resources(state: &State) -> BTreeMap<(Kind, String), Object> {
    let objects = Kind::ALL.iter().flat_map(|kind| state.objects(*kind, None, usize::MAX));
    objects.map(|object| ((object.kind(), object.name()), object)).collect()
}
