//! The state that the model explores.

use verbund_lease::{Epoch, Guard, Incarnation, MembershipId, Tick, Voters};
use verbund_model::NodeId;

use crate::agent::Agent;
use crate::case::{Case, Left};
use crate::log::{Log, Tail, WorkloadLocation, workload};
use crate::mail::Mail;
use crate::node::Node;
use crate::part::Part;

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct World {
    pub now: Tick,
    pub log: Part<Log>,
    /// Membership entries that may be committed next.
    pub proposals: Vec<Tail>,
    pub nodes: Vec<Part<Node>>,
    /// The last one in the list is the newest.
    pub agents: Vec<Part<Agent>>,
    pub mail: Part<Mail>,
    /// The guards of the containers, by epoch from 1.
    pub guards: Part<Vec<Guard>>,
    pub left: Left,
}

impl World {
    /// Creates the initial state: the workload runs here under epoch 1, and the lease that the
    /// agent was granted at tick 0 has just ended.
    pub fn begin(case: &Case) -> Self {
        let log = Log::genesis(case);
        let mut nodes: Vec<Node> =
            (0..case.nodes).map(|id| Node::new(NodeId(id as u64), &log, 0)).collect();
        let mut agent = Agent::start(Incarnation(1), 0);
        agent.read(0, &log, case, 0).unwrap();

        let renewal = agent.renew(0).unwrap();
        let first = log.last().membership.id;
        let voters = |_| case.plan[0].clone();
        for node in &mut nodes[..3] {
            let answer = node.answer(&renewal, &log, case, 0).unwrap();
            agent.take(&answer, &voters, first, case, 0).ok_or(()).ok();
        }

        Self {
            now: case.start(),
            log: Part::new(log),
            proposals: Vec::new(),
            nodes: nodes.into_iter().map(Part::new).collect(),
            agents: vec![Part::new(agent)],
            mail: Part::new(Mail::default()),
            guards: Part::new(Vec::new()),
            left: case.left,
        }
    }

    /// Returns true if the workload may run at the other cluster. The model assumes that it starts
    /// as soon as the log allows it.
    pub fn elsewhere(&self) -> bool {
        self.log.last().location == WorkloadLocation::Elsewhere
    }

    /// Returns true if the workload may still run, and write, here.
    pub fn here(&self, case: &Case) -> bool {
        if case.guards {
            return self.guards.iter().any(|guard| self.now < guard.deadline());
        }
        self.agents.iter().any(|agent| agent.active(&self.log, self.now))
    }

    /// Returns the voters of a membership that was proposed at some time.
    pub fn voters(&self, id: MembershipId, case: &Case) -> Voters {
        case.plan[self.step_of(id).unwrap_or(0)].clone()
    }

    fn step_of(&self, id: MembershipId) -> Option<usize> {
        let committed = self.log.0.iter().map(|state| state.membership);
        let held = self.nodes.iter().filter_map(|node| node.tail);
        committed
            .chain(held)
            .chain(self.proposals.iter().copied())
            .find(|tail| tail.id == id)
            .map(|tail| tail.step)
    }

    /// Returns the newest epoch that runs or ran here.
    pub fn epoch(&self) -> Epoch {
        self.log.last().epoch
    }

    pub fn guard(epoch: Epoch) -> Guard {
        Guard::new(workload(), epoch, 0, 0)
    }
}
