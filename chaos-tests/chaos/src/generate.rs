//! Makes a schedule from a seed. Each seed uses only some kinds of faults and acts, so that the
//! same kinds meet more often.

pub mod majority;

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand::{RngExt as _, SeedableRng as _};

use crate::schedule::{Act, Fault, Moment, Profile, Schedule, SiteNumber, Step, Target};

/// The number of rounds of faults, and of acts between them.
const ROUNDS: usize = 5;
const ACTS: usize = 3;
const FEWEST_SITES: usize = 3;
const MOST_SITES: usize = 7;
/// Jumps of a clock, in seconds.
const JUMPS: [i64; 6] = [25, 45, -45, 3_600, -1_200, 400 * 86_400];

type MakeFault = fn(&mut Generator, Target) -> Fault;
type MakeAct = fn(&mut Generator) -> Option<Act>;

const FAULTS: [MakeFault; 24] = [
    |_, target| Fault::Kill(target),
    |_, target| Fault::PowerOff(target),
    |_, target| Fault::Restart(target),
    |_, target| Fault::Pause(target),
    |_, target| Fault::Isolate(target),
    |_, target| Fault::Deaf(target),
    |random, target| Fault::Cut(target, random.node()),
    |random, target| Fault::OneWay(target, random.node()),
    |random, target| Fault::Loss(target, random.rng.random_range(15..=50)),
    |random, target| Fault::SlowDisk(target, random.rng.random_range(200..=2_500)),
    |_, target| Fault::FailingDisk(target),
    |_, target| Fault::FullDisk(target),
    |_, target| Fault::OldDisk(target),
    |_, target| Fault::Starve(target),
    |random, target| Fault::Clock(target, JUMPS[random.rng.random_range(0..JUMPS.len())]),
    |random, _| Fault::KillAgent(random.site()),
    |random, _| Fault::PauseAgent(random.site()),
    |random, _| Fault::CutAgent(random.site()),
    |random, _| Fault::LoseSite(random.site()),
    |_, _| Fault::LoseQuorum,
    |_, _| Fault::Blackout,
    |random, _| Fault::Ambush(Moment::Refusal, random.site()),
    |random, _| Fault::Ambush(Moment::Loss, random.site()),
    |random, _| Fault::Ambush(Moment::Opening, random.site()),
];

const ALL_ACTS: [MakeAct; 12] = [
    Generator::join,
    |random| random.departing().map(Act::Leave),
    |random| random.departing().map(Act::Exclude),
    |random| {
        let site = random.other_site();
        Some(if site % 2 == 0 { Act::Suspend(site) } else { Act::Unhost(site) })
    },
    |random| Some(Act::Drain(random.site())),
    |random| Some(Act::Move(random.site())),
    |random| Some(Act::RotateCa(random.site())),
    |random| Some(Act::Replace(random.site())),
    |_| Some(Act::Order),
    |_| Some(Act::Release),
    |random| Some(Act::Recover(random.site())),
    |random| Some(Act::Restore(random.site())),
];

struct Generator {
    rng: StdRng,
    /// The sites that are members after the steps so far.
    members: Vec<SiteNumber>,
    /// The number of sites that have ever joined.
    joined: usize,
    steps: Vec<Step>,
}

#[must_use]
pub fn schedule(seed: u64) -> Schedule {
    let mut rng = StdRng::seed_from_u64(seed);
    let joined = rng.random_range(FEWEST_SITES..=MOST_SITES);
    let nodes = (0..joined).map(|_| if rng.random_bool(0.2) { 2 } else { 1 }).collect();
    let timings = if rng.random_bool(0.25) { Profile::Standard } else { Profile::Quick };
    let delay = rng.random_bool(0.3);

    let count = rng.random_range(3..=8);
    let faults: Vec<MakeFault> = FAULTS.sample(&mut rng, count).copied().collect();
    let mut acts: Vec<Option<MakeAct>> =
        ALL_ACTS.sample(&mut rng, ACTS).copied().map(Some).collect();
    acts.resize(ROUNDS, None);
    acts.shuffle(&mut rng);

    let mut random = Generator { rng, members: (1..=joined).collect(), joined, steps: Vec::new() };
    if timings == Profile::Standard {
        random.blip();
    }
    for act in acts {
        let act = act.and_then(|make| make(&mut random));
        random.round(act, &faults, timings);
    }

    let need_to_know = seed.is_multiple_of(2);
    Schedule { nodes, timings, delay, owners: seed, need_to_know, steps: random.steps }
}

impl Generator {
    /// Adds an act, faults right after it, their repair, and a rest that is often too short to
    /// heal.
    fn round(&mut self, act: Option<Act>, kinds: &[MakeFault], timings: Profile) {
        let faults = self.faults(kinds);
        let longest = if timings == Profile::Standard { 24_000 } else { 14_000 };
        let lasts = self.rng.random_range(1_000..longest);

        // The middle of a suspension is not a healed federation.
        let needs_calm = faults.first().is_some_and(needs_calm);
        let undo = match act {
            Some(Act::Suspend(site)) => Some(Step::Act(Act::Resume(site))),
            Some(Act::Drain(site)) => Some(Step::Act(Act::Uncordon(site))),
            Some(Act::Unhost(site)) => Some(Step::Act(Act::Host(site))),
            _ => None,
        };
        self.steps.extend(act.into_iter().flat_map(|act| [Step::Heal, Step::Act(act)]));
        if needs_calm {
            self.steps.extend(undo.into_iter().chain([Step::Heal]));
        }

        self.steps.extend(faults.iter().copied().map(Step::Fault));
        self.steps.push(Step::Wait(lasts));
        if matches!(faults[..], [Fault::Kill(_) | Fault::PowerOff(_) | Fault::LoseSite(_)])
            && undo.is_none()
        {
            let returned_after = self.rng.random_range(1_500..3_000);
            if !self.voters_may_be_missing() {
                self.steps.extend([Step::Act(Act::Timings(returned_after)), Step::Wait(2_000)]);
            }
        }

        self.steps.extend([Step::Repair, Step::Wait(self.rng.random_range(0..6_000))]);
        self.steps.extend(undo.filter(|_| !needs_calm));
    }

    /// Returns true if an act has changed the voters since the federation last healed. Then one
    /// lost site can end the quorum.
    fn voters_may_be_missing(&self) -> bool {
        use Act::{Exclude, Leave, Recover, Replace, Restore, Resume};

        let mut since = self.steps.iter().rev().take_while(|step| **step != Step::Heal);
        since.any(|step| {
            matches!(
                step,
                Step::Act(Leave(_) | Exclude(_) | Resume(_) | Replace(_) | Recover(_) | Restore(_))
            )
        })
    }

    /// Returns one fault, or two that can both happen.
    fn faults(&mut self, kinds: &[MakeFault]) -> Vec<Fault> {
        let target = if self.rng.random_bool(0.4) { Target::Leader } else { self.node() };
        let first = kinds[self.rng.random_range(0..kinds.len())](self, target);
        let target = self.node();
        let second = kinds[self.rng.random_range(0..kinds.len())](self, target);

        let fits = match (first, second) {
            (_, second) if needs_calm(&second) => false,
            // Nothing is left to hit, or nothing is written any longer.
            (Fault::LoseQuorum | Fault::Blackout | Fault::Ambush(..), _) => false,
            // Two wrong clocks can be the majority. Then the federation's time follows them, as it
            // must.
            (Fault::Clock(..), Fault::Clock(..)) => false,
            _ => agent_of(&first).is_none() || agent_of(&first) != agent_of(&second),
        };
        if fits && self.rng.random_bool(0.6) { vec![first, second] } else { vec![first] }
    }

    fn blip(&mut self) {
        let target = if self.rng.random_bool(0.5) { Target::Leader } else { self.node() };
        let faults = [
            Fault::Pause(target),
            Fault::Isolate(target),
            Fault::Cut(target, self.node()),
            Fault::CutAgent(self.site()),
        ];

        self.steps.push(Step::Blip(faults[self.rng.random_range(0..faults.len())]));
    }

    fn node(&mut self) -> Target {
        Target::Node(self.rng.random_range(0..2 * MOST_SITES))
    }

    fn site(&mut self) -> SiteNumber {
        self.members[self.rng.random_range(0..self.members.len())]
    }

    /// Returns a member other than site 1, whose organisation owns the workloads.
    fn other_site(&mut self) -> SiteNumber {
        self.members[self.rng.random_range(1..self.members.len())]
    }

    fn join(&mut self) -> Option<Act> {
        (self.joined < MOST_SITES).then(|| {
            self.joined += 1;
            self.members.push(self.joined);
            Act::Join
        })
    }

    fn departing(&mut self) -> Option<SiteNumber> {
        let site = (self.members.len() > FEWEST_SITES).then(|| self.other_site())?;
        self.members.retain(|member| *member != site);
        Some(site)
    }
}

/// Returns true if a fault only happens in a federation that works.
const fn needs_calm(fault: &Fault) -> bool {
    matches!(fault, Fault::Ambush(..) | Fault::OldDisk(_))
}

const fn agent_of(fault: &Fault) -> Option<SiteNumber> {
    match fault {
        Fault::KillAgent(site)
        | Fault::PauseAgent(site)
        | Fault::CutAgent(site)
        | Fault::LoseSite(site) => Some(*site),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn printed_schedule_reads_back_the_same() {
        for seed in 0..100 {
            let read: Schedule = serde_json::from_str(&schedule(seed).to_string()).unwrap();
            assert_eq!(read, schedule(seed), "seed {seed}");
        }
    }

    #[test]
    fn hundred_seeds_use_every_size_fault_and_act() {
        let schedules: Vec<Schedule> = (0..100).map(schedule).collect();
        let sizes: BTreeSet<usize> =
            schedules.iter().map(|schedule| schedule.nodes.len()).collect();
        let kinds: BTreeSet<String> =
            schedules.iter().flat_map(|one| &one.steps).filter_map(Step::kind).collect();

        assert_eq!(sizes, (FEWEST_SITES..=MOST_SITES).collect());
        // Three ambushes are one kind. Unhost shares an entry. Resume, host, uncordon, timings and blip
        // are not in the tables.
        assert_eq!(kinds.len(), FAULTS.len() - 2 + ALL_ACTS.len() + 6, "{kinds:?}");
    }
}
