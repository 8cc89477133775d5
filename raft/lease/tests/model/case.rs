//! The bounds of a check, and the rule that it leaves out, if any.

use std::collections::BTreeSet;

use verbund_lease::{Terms, Voters};
use verbund_model::NodeId;

use crate::step::Action;
use crate::world::World;

/// The rule that is left out, by its number, and what happens instead. Only the model has this
/// switch, not the crate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Without {
    Nothing,
    /// 1: the lease counts from the arrival of the last answer.
    OwnSend,
    /// 1: a guard's grant counts from its arrival.
    GuardsOwnSend,
    /// 2: voters ignore incarnations.
    Incarnations,
    /// 2: the log registers no incarnations. Each agent takes the next number, and voters refuse
    /// those below the newest that they remember.
    Registration,
    /// 3: the holder ignores the membership that answers name.
    OneMembership,
    /// 3: in a joint membership, a majority of both sets together is enough.
    BothMajorities,
    /// 4: voters answer no matter how much they have applied.
    Applied,
    /// 4: voters answer for a generation that is closed in their applied state.
    Closed,
    /// 5: the refusal is not durable.
    Durability,
    /// 5: a voter that has refused a generation states so immediately under a new membership.
    RestartedWait,
    /// 6: a voter that starts does not treat leases as granted.
    WaitAtStart,
    /// 6: a voter whose membership changed does not treat leases as granted.
    WaitAtChange,
    /// 7: statements count under any membership.
    Membership,
    /// 7: statements count under any membership with the same sets.
    LogId,
    /// 8: a verdict closes the open generation, even if the verdict names another generation.
    VerdictsGeneration,
    /// 8: a new generation is used with an old desired state.
    OpeningRead,
    /// 9: an agent keeps a lease from before its start.
    Oblivion,
    /// 9: the desired state is not read again after the start.
    ReadAtStart,
    /// 9: grants from before the agent's start count as ended.
    EarlierGrants,
    /// 10: the agent answers guards for the lease alone.
    Epochs,
    /// 11: the receipt does not wait until the grants end.
    GrantsEnd,
    /// 11: cancelling a stop keeps the epoch.
    NewEpoch,
    /// Not in the table: a restarted voter answers before it has caught up with what it may have
    /// applied before.
    CatchUp,
    /// Not in the table: there is no margin, although a clock runs fast.
    Margin,
}

/// The bounds of a search, and what can happen in it.
#[derive(Clone, Debug)]
pub struct Case {
    pub without: Without,
    pub terms: Terms,
    pub ticks: u64,
    /// The sequence of memberships in the log, by their sets of voters.
    pub plan: Vec<Voters>,
    pub nodes: usize,
    /// The nodes that may propose a membership.
    pub leaders: Vec<usize>,
    /// If true, nodes receive and apply entries one by one. Otherwise, all do so at the same time.
    pub lag: bool,
    /// If true, any majority proposes and commits a membership in one event. A node outside of this
    /// majority keeps its old log until it is part of the majority of a later entry.
    pub at_once: bool,
    /// If true, a new generation may replace one that a voter refuses (rule 14). Otherwise, it
    /// opens only after a verdict.
    pub in_place: bool,
    /// If true, the agent may read any state since its last one, not only the newest.
    pub stale_reads: bool,
    /// If true, answers and grants arrive late, in any order, or never.
    pub delays: bool,
    /// If true, a refusal becomes durable some time after it was made.
    pub slow_disk: bool,
    /// If true, containers run as long as their guards have a grant. Otherwise, they run as long as
    /// the agent holds the lease.
    pub guards: bool,
    /// If true, the old process of a restarted agent keeps running.
    pub zombie: bool,
    pub left: Left,
    /// The limit on the number of events, or 0 for none.
    pub depth: usize,
    /// Selects the events to explore. Directed searches leave some out.
    pub only: fn(&World, &Action) -> bool,
}

/// The number of times that each event may still happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Default)]
pub struct Left {
    pub renewals: u8,
    pub proposals: u8,
    pub crashes: u8,
    pub restarts: u8,
    pub verdicts: u8,
    pub blanks: u8,
    pub opens: u8,
    pub stops: u8,
    pub cancels: u8,
    pub asks: u8,
    /// The number of ticks that a voter's clock may gain on the others.
    pub gains: u8,
}

pub fn sets(sets: &[&[u64]]) -> Voters {
    let set = |nodes: &&[u64]| nodes.iter().copied().map(NodeId).collect::<BTreeSet<_>>();
    Voters::new(sets.iter().map(set).collect())
}

impl Case {
    /// Creates a case with three voters and a lease of two ticks. No optional events are allowed
    /// yet.
    pub fn new() -> Self {
        Self {
            without: Without::Nothing,
            terms: Terms { length: 2, margin: 0 },
            ticks: 2,
            plan: vec![sets(&[&[0, 1, 2]])],
            nodes: 3,
            leaders: vec![0],
            lag: false,
            at_once: false,
            in_place: false,
            stale_reads: false,
            delays: false,
            slow_disk: false,
            guards: false,
            zombie: false,
            left: Left::default(),
            depth: 0,
            only: |_, _| true,
        }
    }

    /// One of three voters is replaced with a joint step.
    pub fn replace_one() -> Self {
        let plan = vec![sets(&[&[0, 1, 2]]), sets(&[&[0, 1, 2], &[0, 1, 3]]), sets(&[&[0, 1, 3]])];
        Self { plan, nodes: 4, lag: true, ..Self::new() }
    }

    /// Two of three voters are replaced together.
    pub fn replace_two() -> Self {
        let plan = vec![sets(&[&[0, 1, 2]]), sets(&[&[0, 1, 2], &[2, 3, 4]]), sets(&[&[2, 3, 4]])];
        Self { plan, nodes: 5, lag: true, ..Self::new() }
    }

    /// A voter is removed and added again.
    pub fn remove_and_add() -> Self {
        let three: &[u64] = &[0, 1, 2];
        let other: &[u64] = &[0, 1, 3];
        let plan = vec![
            sets(&[three]),
            sets(&[three, other]),
            sets(&[other]),
            sets(&[other, three]),
            sets(&[three]),
        ];
        Self { plan, nodes: 4, lag: true, ..Self::new() }
    }

    /// Returns the same case, but with the rule.
    pub fn kept(&self) -> Self {
        let margin = if self.without == Without::Margin {
            u64::from(self.left.gains)
        } else {
            self.terms.margin
        };
        Self { without: Without::Nothing, terms: Terms { margin, ..self.terms }, ..self.clone() }
    }

    /// Returns the first tick. Earlier grants have ended by then.
    pub const fn start(&self) -> u64 {
        self.terms.length + self.terms.margin
    }

    /// Returns true if the log registers each start of the agent.
    pub fn registers(&self) -> bool {
        self.without != Without::Registration
    }
}
