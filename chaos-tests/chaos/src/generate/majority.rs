//! Makes schedules that leave only a majority of the voters, which must write (I21).
//!
//! Each round begins with three or five sites. So every site votes, no other can take a lost site's
//! vote, and a majority of the voters is also one of the sites. No round needs coordinators: no
//! daemon starts under a wrong common clock, and a site that is off keeps its address.

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand::{RngExt as _, SeedableRng as _};

use super::{FEWEST_SITES, Generator};
use crate::schedule::{Act, Fault, Profile, Schedule, SiteNumber, Step, Target};

/// Jumps of all clocks, in seconds.
const JUMPS: [i64; 5] = [1_200, -3_600, 30 * 86_400, -30 * 86_400, 400 * 86_400];
/// After this many milliseconds, a voter that restarts no longer waits for a silent site.
const CONTACT_ENDS: u64 = 20_000;

/// The change of members that a site misses.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    None,
    Departure,
    Exclusion,
    /// One site joins, and takes the vote of another that leaves.
    Swap,
    /// Three sites become five.
    Growth,
}

#[must_use]
pub fn schedule(seed: u64) -> Schedule {
    let mut rng = StdRng::seed_from_u64(seed);
    let joined = if rng.random_bool(0.7) { 3 } else { 5 };
    let nodes: Vec<usize> =
        (0..joined).map(|_| if rng.random_bool(0.25) { 2 } else { 1 }).collect();
    let timings = if rng.random_bool(0.25) { Profile::Standard } else { Profile::Quick };
    let delay = rng.random_bool(0.3);

    let mut rounds: [fn(&mut Generator, &[usize]); 3] =
        [Generator::missed_acts, Generator::dead_voter, |random, _| random.clock_jump()];
    rounds.shuffle(&mut rng);

    let mut random = Generator { rng, members: (1..=joined).collect(), joined, steps: Vec::new() };
    for round in rounds {
        round(&mut random, &nodes);
    }
    // This round is last, because it leaves an even number of sites.
    if random.rng.random_bool(0.5) {
        random.voter_restart(&nodes);
    }

    let need_to_know = seed.is_multiple_of(2);
    Schedule { nodes, timings, delay, owners: seed, need_to_know, steps: random.steps }
}

/// Returns the number of a site's nodes. Sites that join later have one.
fn nodes_of(nodes: &[usize], site: SiteNumber) -> usize {
    nodes.get(site - 1).copied().unwrap_or(1)
}

impl Generator {
    /// A site is off during the operators' acts. It starts once the quorum needs it.
    fn missed_acts(&mut self, nodes: &[usize]) {
        let mut changes =
            vec![Change::None, Change::None, Change::Departure, Change::Exclusion, Change::Swap];
        changes.extend((self.members.len() == FEWEST_SITES).then_some(Change::Growth));
        let (change, absent) = (self.one_of(&changes), self.other_site());
        let departed = self.change_members(change, absent);

        let (partners, lost) = self.divide(absent);
        for site in partners {
            let mut acts = vec![Act::Readdress(site), Act::RotateCa(site)];
            // A new root waits for every node whose site is not lost.
            if change == Change::None && nodes_of(nodes, site) == 1 {
                acts.push(Act::RotateRoot(site));
            }
            let count = self.rng.random_range(usize::from(change == Change::None)..=2);
            self.steps.extend(acts.sample(&mut self.rng, count).copied().map(Step::Act));
        }

        let departed = departed.filter(|_| self.rng.random_bool(0.7));
        self.steps.push(Step::Writes);
        self.lose(lost.into_iter().chain(departed));
        self.steps.extend([Step::Start(absent), Step::Writes, Step::Heal]);
    }

    /// Switches the site `absent` off, and changes the members. Returns the site that has departed.
    fn change_members(&mut self, change: Change, absent: SiteNumber) -> Option<SiteNumber> {
        let (joins_before, joins_meanwhile) = match change {
            Change::None => {
                self.lose([absent]);
                return None;
            }
            Change::Departure | Change::Exclusion => (true, 0),
            Change::Swap => (false, 1),
            Change::Growth => (false, 2),
        };
        if joins_before {
            self.admit();
            self.steps.push(Step::Heal);
        }

        let (departed, act) = match change {
            Change::Departure | Change::Swap => {
                let others = self.members[1..].iter().copied().filter(|site| *site != absent);
                let site = self.one_of(&others.collect::<Vec<_>>());
                // Otherwise its workloads could move to the absent site, and wait there.
                self.steps.push(Step::Act(Act::Drain(site)));
                (Some(site), Some(Act::Leave(site)))
            }
            // The newest site has no vote, so its exclusion does not end the quorum.
            Change::Exclusion => (Some(self.joined), Some(Act::Exclude(self.joined))),
            Change::None | Change::Growth => (None, None),
        };

        self.steps.push(Step::Fault(Fault::Away(absent)));
        (0..joins_meanwhile).for_each(|_| self.admit());
        self.steps.extend(act.map(Step::Act).into_iter().chain([Step::Writes]));
        self.members.retain(|member| Some(*member) != departed);
        departed
    }

    /// The voter of a site with two nodes dies. Later, the quorum needs the other node.
    fn dead_voter(&mut self, nodes: &[usize]) {
        let mut members = self.members.iter().copied();
        let Some(site) = members.find(|site| nodes_of(nodes, *site) > 1) else { return };
        let (_, lost) = self.divide(site);

        self.steps.extend([Step::Fault(Fault::KillVoter(site)), Step::Writes]);
        self.lose(lost);
        self.steps.extend([Step::Writes, Step::Heal]);
    }

    fn clock_jump(&mut self) {
        let jump = Step::Fault(Fault::Clocks(self.one_of(&JUMPS)));
        let lasts = Step::Wait(self.rng.random_range(0..20_000));

        self.steps.extend([jump, lasts, Step::Repair, Step::Writes, Step::Heal]);
    }

    /// Half of the sites are off, among them one without a vote. Then a voter restarts.
    fn voter_restart(&mut self, nodes: &[usize]) {
        let site = self.site();
        let (_, lost) = self.divide(site);
        self.admit();
        self.steps.push(Step::Heal);
        self.lose([self.joined].into_iter().chain(lost));
        self.steps.extend([Step::Writes, Step::Wait(CONTACT_ENDS)]);

        let earlier = self.members.iter().filter(|member| **member < site);
        let first: usize = earlier.map(|member| nodes_of(nodes, *member)).sum();
        for node in (first..first + nodes_of(nodes, site)).map(Target::Node) {
            let stop =
                self.one_of(&[Fault::Restart(node), Fault::Kill(node), Fault::PowerOff(node)]);
            self.steps.push(Step::Fault(stop));
        }
        let off = Step::Wait(self.rng.random_range(0..10_000));
        self.steps.extend([off, Step::Start(site), Step::Writes]);
    }

    /// Returns the members that form the smallest majority together with `needed`, and the rest.
    /// The former are often the newest, which an old disk knows least.
    fn divide(&mut self, needed: SiteNumber) -> (Vec<SiteNumber>, Vec<SiteNumber>) {
        let mut partners: Vec<SiteNumber> =
            self.members.iter().rev().copied().filter(|site| *site != needed).collect();
        if self.rng.random_bool(0.6) {
            partners.shuffle(&mut self.rng);
        }

        let rest = partners.split_off(self.members.len() / 2);
        (partners, rest)
    }

    fn admit(&mut self) {
        let join = self.join();
        self.steps.extend(join.map(Step::Act));
    }

    fn lose(&mut self, sites: impl IntoIterator<Item = SiteNumber>) {
        self.steps.extend(sites.into_iter().map(|site| Step::Fault(Fault::LoseSite(site))));
    }

    fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.rng.random_range(0..choices.len())]
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn hundred_seeds_use_every_fault_and_act() {
        let steps = (0..100).flat_map(|seed| schedule(seed).steps);
        let kinds: BTreeSet<String> = steps.filter_map(|step| step.kind()).collect();

        let wanted = "away clocks drain exclude join kill kill-voter leave lose-site power-off readdress restart \
                      rotate-ca rotate-root";
        assert_eq!(Vec::from_iter(kinds).join(" "), wanted);
    }

    #[test]
    fn quorum_needs_each_site_that_starts() {
        for seed in 0..1_000 {
            let Schedule { nodes, steps, .. } = schedule(seed);
            let mut members: BTreeSet<SiteNumber> = (1..=nodes.len()).collect();
            let (mut joined, mut off, mut starts) = (nodes.len(), BTreeSet::new(), 0);

            for step in steps {
                match step {
                    Step::Act(Act::Join) => {
                        joined += 1;
                        members.insert(joined);
                    }
                    Step::Act(Act::Leave(site) | Act::Exclude(site)) => {
                        assert!(members.remove(&site))
                    }
                    Step::Fault(Fault::LoseSite(site) | Fault::Away(site)) => {
                        assert!(off.insert(site))
                    }
                    Step::Heal => off.clear(),
                    Step::Start(site) => {
                        off.remove(&site);
                        starts += 1;
                        let quorum = if members.len() < 5 { 2 } else { 3 };
                        assert_eq!(members.difference(&off).count(), quorum, "seed {seed}");
                    }
                    _ => {}
                }
            }
            assert!(starts > 0, "seed {seed}");
        }
    }
}
