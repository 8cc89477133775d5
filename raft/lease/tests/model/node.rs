//! A node: its log, and the crate's voter. A case can leave out one of the voter's rules.

use verbund_lease::{
    Answer, Closing, ExpiryReport, Generation, Incarnation, Memory, OpenLease, Refusal, Renewal,
    Statement, Tick, View, Voter, VoterIdentity,
};
use verbund_model::{FederationId, NodeId};

use crate::case::{Case, Without};
use crate::log::{Log, OneLease, State, Tail, cluster};

pub const FEDERATION: FederationId = FederationId(verbund_model::Hash([0; 32]));

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    pub id: NodeId,
    /// The number of committed entries in its log.
    pub len: usize,
    /// A membership entry after the committed ones, which may never be committed itself.
    pub tail: Option<Tail>,
    /// The number of entries that it has applied.
    pub applied: usize,
    pub voter: Voter,
    /// A refusal that is being written to the disk.
    pub writing: Option<Refusal>,
    /// The number of ticks that its clock has gained.
    pub ahead: u64,
    /// Used without registration: the newest incarnation that it remembers to have answered.
    newest: Incarnation,
}

/// A node's log and state at one moment, which a [`View`] borrows.
struct LocalState {
    leases: OneLease,
    effective: Tail,
    previous: u64,
    applied: u64,
}

impl LocalState {
    fn view(&self) -> View<'_> {
        View {
            applied: self.applied,
            effective: self.effective.id,
            previous: self.previous,
            leases: &self.leases,
        }
    }
}

impl Node {
    pub fn new(id: NodeId, log: &Log, now: Tick) -> Self {
        let identity = VoterIdentity { federation: FEDERATION, federation_generation: 0, node: id };
        let voter = Voter::start(identity, Memory::Intact(Vec::new()), 0);
        let mut node = Self {
            id,
            len: log.len(),
            tail: None,
            applied: log.len(),
            voter,
            writing: None,
            ahead: 0,
            newest: Incarnation(0),
        };
        node.observe(log, now);
        node
    }

    fn state<'a>(&self, log: &'a Log) -> &'a State {
        &log.0[self.applied - 1]
    }

    fn local_state(&self, log: &Log) -> LocalState {
        let last = &log.0[self.len - 1];
        let (effective, previous) = match self.tail {
            Some(tail) => (tail, last.membership.id.index),
            None => (last.membership, last.previous),
        };
        let state = self.state(log);
        LocalState { leases: state.leases(), effective, previous, applied: state.index }
    }

    fn observe(&mut self, log: &Log, now: Tick) {
        let local = self.local_state(log);
        self.voter.observe(&local.view(), now);
    }

    /// Lets the voter see a change of the log or state.
    pub fn changed(&mut self, log: &Log, case: &Case, now: Tick) {
        // Without rule 6, the membership counts as effective from the start.
        let at = if case.without == Without::WaitAtChange { 0 } else { now };
        self.observe(log, at);
    }

    pub fn crash(&mut self, log: &Log, case: &Case, now: Tick) {
        let refusals = if case.without == Without::Durability {
            Vec::new()
        } else {
            self.voter.refusals().collect()
        };
        let last = log.0[self.len - 1].index + u64::from(self.tail.is_some());
        let catch_up = if case.without == Without::CatchUp { 0 } else { last };
        self.voter = Voter::start(*self.voter.identity(), Memory::Intact(refusals), catch_up);
        self.writing = None;
        self.newest = Incarnation(0);
        if case.lag {
            self.applied = 1;
        }
        let at = if case.without == Without::WaitAtStart { 0 } else { now };
        self.observe(log, at);
    }

    pub fn answer(
        &mut self,
        renewal: &Renewal,
        log: &Log,
        case: &Case,
        now: Tick,
    ) -> Option<Answer> {
        let mut local = self.local_state(log);
        let mut asked = renewal.clone();
        match case.without {
            Without::Applied => local.previous = 0,
            Without::Closed => {
                let incarnation =
                    local.leases.0.map_or(renewal.incarnation, |lease| lease.incarnation);
                let (generation, terms) = (renewal.generation, case.terms);
                local.leases =
                    OneLease(Some(OpenLease { generation, terms, longest: terms, incarnation }));
            }
            Without::Incarnations => {
                asked.incarnation =
                    local.leases.0.map_or(Incarnation(0), |lease| lease.incarnation);
            }
            Without::Registration => {
                if renewal.incarnation < self.newest {
                    return None;
                }
                let incarnation = renewal.incarnation;
                local.leases =
                    OneLease(local.leases.0.map(|lease| OpenLease { incarnation, ..lease }));
            }
            _ => {}
        }

        let answer = self.voter.answer(&asked, &local.view(), now).ok()?;
        if case.without == Without::Registration {
            self.newest = renewal.incarnation;
        }
        Some(Answer { renewal: renewal.clone(), ..answer })
    }

    pub fn report(&mut self, log: &Log, now: Tick) -> ExpiryReport {
        let local = self.local_state(log);
        ExpiryReport { age: 0, expiries: self.voter.expiries(&local.view(), now) }
    }

    /// Returns the generation that is open in this node's state.
    pub fn open(&self, log: &Log) -> Option<Generation> {
        self.state(log).lease.map(|lease| lease.generation)
    }

    /// Tries to state that the open generation has ended.
    pub fn close(&mut self, log: &Log, case: &Case, now: Tick) -> Option<Statement> {
        let (local, generation) = (self.local_state(log), self.open(log)?);
        if case.without == Without::RestartedWait
            && self.voter.refusals().any(|refusal| refusal.generation >= generation)
        {
            // Without the wait after a change of membership: closes a copy of the voter at a far
            // later time.
            let closing =
                self.voter.clone().close(&cluster(), generation, &local.view(), Tick::MAX / 2);
            return statement(closing.ok()?);
        }
        match self.voter.close(&cluster(), generation, &local.view(), now).ok()? {
            Closing::MustPersist(refusal) if case.slow_disk => {
                self.writing = Some(refusal);
                None
            }
            Closing::MustPersist(refusal) => {
                statement(self.voter.persisted(&refusal, &local.view(), now).ok()?)
            }
            closing @ Closing::Statement(_) => statement(closing),
        }
    }

    pub fn persisted(&mut self, log: &Log, now: Tick) -> Option<Statement> {
        let refusal = self.writing.take()?;
        let local = self.local_state(log);
        statement(self.voter.persisted(&refusal, &local.view(), now).ok()?)
    }
}

fn statement(closing: Closing) -> Option<Statement> {
    match closing {
        Closing::Statement(statement) => Some(statement),
        Closing::MustPersist(_) => None,
    }
}
