//! The time after the last fault. Every node has the whole log, messages arrive at once, and the
//! leader does its periodic work with the crate's [`LeaseFacts`].

use std::collections::BTreeMap;

use verbund_lease::{
    Demand, Generation, Incarnation, LeaseFacts, LeaseStep, MembershipId, Nonce, RECENT, Renewal,
    Statement, Strictness, Tick, Voters, count, is_current_request,
};

use crate::agent::Agent;
use crate::case::Case;
use crate::log::{Entry, Log, Tail, WorkloadLocation, cluster};
use crate::node::{FEDERATION, Node};
use crate::world::World;

/// The length of a tick for the leader, in milliseconds. Only a request in the current tick is
/// recent.
const TICK: u64 = RECENT + 1;

/// The rule by which the leader asks whether a lease has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leader {
    WithRule14,
    /// It asks only about an agent from which it has received no request for L + m.
    WithoutReports,
}

/// The voters that the agent's requests reach.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    All,
    AllBut(usize),
    OnlyLeader,
    /// The agent is dead.
    Nobody,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    NoCopy,
    /// A copy runs, but a living agent has no lease, or a voter refuses it.
    LeaseRefused,
    Healed,
}

pub struct Calm<'a> {
    case: &'a Case,
    rule: Leader,
    leader: usize,
    reach: Reach,
    now: Tick,
    pub log: Log,
    pub nodes: Vec<Node>,
    agent: Agent,
    /// When the leader last received a request that counts.
    asked: Option<Tick>,
}

impl<'a> Calm<'a> {
    /// Drops all messages and uncommitted entries, and ends older processes of the agent. Refusals
    /// that are being written stay in memory.
    pub fn after(world: &World, case: &'a Case, rule: Leader, leader: usize, reach: Reach) -> Self {
        let nodes = world.nodes.iter().map(|node| Node::clone(node)).collect();
        let (log, agent) = (Log::clone(&world.log), Agent::clone(world.agents.last().unwrap()));
        let mut calm =
            Self { case, rule, leader, reach, now: world.now, log, nodes, agent, asked: None };
        calm.replicate();
        calm
    }

    /// Runs until everything has healed, for at most three times L + m and some ticks for the steps
    /// in between.
    pub fn heal(&mut self) -> Health {
        let mut health = Health::NoCopy;
        for _ in 0..3 * self.case.terms.hold() + 4 {
            health = self.tick();
            if health == Health::Healed {
                break;
            }
        }
        health
    }

    /// Lets the agent and the leader work once, and returns the health before the leader's work.
    pub fn tick(&mut self) -> Health {
        let granted_by_all = self.reach != Reach::Nobody && self.run_agent();
        let state = self.log.last();
        let here = self.reach != Reach::Nobody && self.agent.active(&self.log, self.now);
        let health = match self.reach {
            _ if !here && state.location != WorkloadLocation::Elsewhere => Health::NoCopy,
            Reach::All | Reach::AllBut(_)
                if !granted_by_all || !self.agent.holder.holds(self.now) =>
            {
                Health::LeaseRefused
            }
            _ => Health::Healed,
        };

        self.lead();
        self.finish_change();
        self.now += 1;
        health
    }

    fn voters(&self) -> &'a Voters {
        &self.case.plan[self.log.last().membership.step]
    }

    fn reaches(&self, node: usize) -> bool {
        match self.reach {
            Reach::All => true,
            Reach::AllBut(other) => node != other,
            Reach::OnlyLeader => node == self.leader,
            Reach::Nobody => false,
        }
    }

    /// Reads, renews and signs a receipt if one is due. Returns true if every voter that the
    /// renewal reached has granted it.
    fn run_agent(&mut self) -> bool {
        let (case, now, voters) = (self.case, self.now, self.voters());
        self.agent.read(self.log.len() - 1, &self.log, case, now);

        // Without an open lease, the site's daemon announces its agent.
        let renewal = self.agent.renew(now).unwrap_or_else(|| Renewal {
            cluster: cluster(),
            generation: Generation(0),
            length: 1,
            nonce: Nonce(0),
            incarnation: Incarnation(0),
        });
        let counts = self.rule == Leader::WithoutReports
            || is_current_request(&renewal, &self.log.last().leases());
        if counts && self.reaches(self.leader) {
            self.asked = Some(now);
        }

        let mut granted_by_all = true;
        for number in 0..self.nodes.len() {
            if voters.contains(self.nodes[number].id) && self.reaches(number) {
                let node = &mut self.nodes[number];
                match node.answer(&renewal, &self.log, case, now + node.ahead) {
                    Some(answer) => {
                        self.agent.take(&answer, &|_| voters.clone(), answer.membership, case, now);
                    }
                    None => granted_by_all = false,
                }
            }
        }

        if self.agent.sign(&self.log, case, now).is_some() {
            self.commit(Entry::Receipt);
        }
        granted_by_all
    }

    /// Ends a joint step of the membership, as every leader does.
    fn finish_change(&mut self) {
        let state = self.log.last();
        if self.voters().configs.len() > 1 {
            let id =
                MembershipId { term: u64::MAX, node: self.leader as u64, index: state.index + 1 };
            self.commit(Entry::Membership(Tail { id, step: state.membership.step + 1 }));
        }
    }

    fn lead(&mut self) {
        let (now, voters, cluster) = (self.now, self.voters(), cluster());
        let mut reports = BTreeMap::new();
        if self.rule == Leader::WithRule14 {
            reports.extend(
                self.nodes
                    .iter_mut()
                    .map(|node| (node.id, node.report(&self.log, now + node.ahead))),
            );
        }

        let state = self.log.last();
        let facts = LeaseFacts {
            cluster: &cluster,
            generation: state.generation,
            open: state.lease.is_some(),
            hold: self.case.terms.hold() * TICK,
            site_present: true,
            asked: self.asked.map(|at| (now - at) * TICK),
            voters,
            strictness: Strictness::Majority,
            reports: &reports,
        };
        match facts.step() {
            Some(LeaseStep::Open(_)) => self.commit(Entry::Open),
            Some(LeaseStep::AskEnded(_)) => self.ask(facts.may_open()),
            None => {}
        }
    }

    fn ask(&mut self, may_replace: bool) {
        let (case, now, voters, log) = (self.case, self.now, self.voters(), &self.log);
        let state = |node: &mut Node| {
            node.close(log, case, now + node.ahead)
                .or_else(|| node.persisted(log, now + node.ahead))
        };
        let statements: Vec<Statement> = self
            .nodes
            .iter_mut()
            .filter(|node| voters.contains(node.id))
            .filter_map(state)
            .collect();
        let Some(first) = statements.first() else { return };

        let demand = Demand {
            federation: FEDERATION,
            federation_generation: 0,
            finding: &first.finding,
            membership: log.last().membership.id,
            voters,
            strictness: Strictness::Majority,
        };
        if count(&statements, &demand).is_ok() {
            self.commit(Entry::Verdict);
        } else if may_replace {
            self.commit(Entry::Open);
        }
    }

    fn commit(&mut self, entry: Entry) {
        self.log.push(entry, self.case, false);
        self.replicate();
    }

    fn replicate(&mut self) {
        for node in &mut self.nodes {
            (node.tail, node.len, node.applied) = (None, self.log.len(), self.log.len());
            node.changed(&self.log, self.case, self.now + node.ahead);
        }
    }
}
