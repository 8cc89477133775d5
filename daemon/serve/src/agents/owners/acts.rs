//! The acts of owners, and how a seed chooses them.

use std::fmt;

use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use verbund_model::catalogue::OrderState;

use super::application::{Application, Edit, PARTS, Part};
use super::log::{Org, WORKLOAD};
use super::world::World;
use super::{Random, name};

/// The number of random steps in a history.
const STEPS: usize = 6;

/// The state in which a history begins. The workload runs, and has data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    Applied,
    /// An exclusive StatefulSet that owns its claim, in the second federation.
    Exclusive,
    Ordered,
    /// The workload was applied after the last entry that survives a recovery.
    Recovering,
}

impl Start {
    pub const ALL: [Self; 4] = [Self::Applied, Self::Exclusive, Self::Ordered, Self::Recovering];

    pub fn random(random: &mut Random) -> Self {
        *Self::ALL.choose(random).unwrap()
    }

    pub fn application(self) -> Application {
        match self {
            Self::Applied | Self::Recovering => Application::of(&[Part::Claim, Part::Secret]),
            Self::Exclusive => Application::of(&[Part::Set, Part::Secret]).edited(Edit::Mode),
            Self::Ordered => Application::of(&[Part::Database, Part::Secret]),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    Apply(Edit),
    /// An `apply` that is killed after its first command.
    KilledApply,
    /// The other organisation applies a workload of the same name.
    TakeName,
    /// `delete workload`. `apply --prune` sends the same command as one without the data.
    Delete {
        with_data: bool,
    },
    DeleteData {
        by: Org,
        cluster: usize,
    },
    /// The owner is excluded, and the other organisation gets the workload.
    HandOver,
    Order,
    /// The provider carries out a change of the order. If it then refuses it, the log rolls back.
    ChangeOrder {
        edit: Edit,
        is_refused: bool,
    },
    /// The customer gives notice, and the retention begins.
    Cancel,
    EndRetention,
    /// A recovery drops the entries of the last steps.
    Recover {
        steps: usize,
    },
    /// Clusters and owners change to the other federation.
    Enrol,
    RestartAgents,
    /// Applies the first manifests again, which must find their data.
    Return,
    /// Deletes the workload and all its data, of which nothing may be left.
    Leave,
}

/// What the agents do after each command of an act.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agents {
    Sleep,
    /// The agent of this cluster checks the workload once.
    Once(usize),
    /// Both run until nothing is left to do.
    Finish,
}

#[derive(Clone, Copy, Debug)]
pub struct Step {
    pub act: Act,
    pub agents: Agents,
}

#[derive(Clone)]
pub struct History {
    pub start: Start,
    pub steps: Vec<Step>,
}

impl History {
    /// Returns a random step that fits the world, or `None` after the last one.
    pub fn next(&self, world: &World, random: &mut Random) -> Option<Step> {
        if self.steps.len() >= STEPS {
            let act = if random.random() { Act::Return } else { Act::Leave };
            return (self.steps.len() == STEPS).then_some(Step { act, agents: Agents::Finish });
        }

        let acts = acts(world, self, random);
        let act = acts.choose_weighted(random, |(weight, _)| *weight).unwrap().1;
        let once = Agents::Once(usize::from(random.random_ratio(1, 4)));
        let agents = *[Agents::Sleep, once, Agents::Finish].choose(random).unwrap();
        Some(Step { act, agents })
    }
}

/// Returns each act with its weight, which is 0 if it makes no sense now.
fn acts(world: &World, history: &History, random: &mut Random) -> [(u32, Act); 13] {
    let log = world.log();
    let when = |is_possible: bool, weight: u32| u32::from(is_possible) * weight;
    let order = log.order().map(|order| order.state);
    let is_new = log.state.last_owner(&name(WORKLOAD)).is_none();
    let (exists, has_rival) = (log.workload().is_some(), !log.is_excluded(log.owner().other()));

    let by = if random.random_ratio(1, 5) { log.owner().other() } else { log.owner() };
    let cluster = usize::from(random.random_ratio(1, 4));
    let (edit, is_refused) = (edit(random), random.random());
    let is_planned = history.start == Start::Recovering;
    let steps = if is_planned { history.steps.len() + 1 } else { random.random_range(0..3) };

    [
        (when(order.is_none(), 10), Act::Apply(edit)),
        (when(!exists, 3), Act::KilledApply),
        (when(has_rival, if is_new { 5 } else { 1 }), Act::TakeName),
        (when(exists, 3), Act::Delete { with_data: random.random_ratio(1, 3) }),
        (4, Act::DeleteData { by, cluster }),
        (when(exists && has_rival, 1), Act::HandOver),
        (when(is_new, 2), Act::Order),
        (when(order == Some(OrderState::Active), 6), Act::ChangeOrder { edit, is_refused }),
        (when(order == Some(OrderState::Active), 6), Act::Cancel),
        (when(order == Some(OrderState::Retained), 6), Act::EndRetention),
        (when(!log.has_recovered(), if is_planned { 20 } else { 2 }), Act::Recover { steps }),
        (2, Act::Enrol),
        (1, Act::RestartAgents),
    ]
}

fn edit(random: &mut Random) -> Edit {
    let (part, replace) = (*PARTS.choose(random).unwrap(), random.random());
    let edits = [
        Edit::Nothing,
        Edit::Rename(part),
        Edit::RenameAll,
        Edit::Toggle(part),
        Edit::Toggle(part),
        Edit::Toggle(part),
        Edit::Class { replace },
        Edit::Mode,
        Edit::Data,
        Edit::Site,
    ];
    *edits.choose(random).unwrap()
}

impl fmt::Display for History {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "  start: {:?}", self.start)?;
        self.steps
            .iter()
            .try_for_each(|Step { act, agents }| writeln!(f, "  {act:?}; agents: {agents:?}"))
    }
}
