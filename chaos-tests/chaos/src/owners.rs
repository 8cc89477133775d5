//! The owners of workloads with claims, who act in a thread beside the faults. While the federation
//! heals, they delete their workloads and keep the data. So the checks of healing never meet a
//! workload that its owner has broken.

mod acts;
mod manifests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail};

use self::acts::Owner;
use crate::check::claims::Order;
use crate::desk::OWNER;
use crate::world::World;

/// The start of the names of their workloads and orders.
pub const PREFIX: &str = "owned-";
const LOOK_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Task {
    /// Act at random.
    Act {
        /// The context for orders, once a provider serves them.
        customer: Option<String>,
    },
    /// Delete all workloads, and give notice of all orders.
    Rest,
    /// Also order the deletion of all data on these clusters.
    Clear(BTreeSet<String>),
    End,
}

/// What the owners have done.
#[derive(Default)]
pub struct Done {
    pub orders: Vec<Order>,
    /// The acts that ended with exit code 0 or were killed on purpose, by kind.
    pub kinds: BTreeMap<&'static str, usize>,
}

struct Shared {
    task: Task,
    /// The reason why the task is not complete.
    left: Option<String>,
}

pub struct Owners {
    shared: Arc<Mutex<Shared>>,
    thread: Option<JoinHandle<Result<Done>>>,
}

impl Owners {
    /// Starts the owners at rest. Their commands and answers go to `owners.log`.
    pub fn start(world: &World, seed: u64) -> Result<Self> {
        let context = world.desk.context(OWNER, world.first_node(1)?)?;
        let owner = Owner::new(world.desk.cli.clone(), context, world.testbed.directory(), seed)?;

        let shared = Arc::new(Mutex::new(Shared { task: Task::Rest, left: None }));
        let theirs = Arc::clone(&shared);
        Ok(Self { shared, thread: Some(std::thread::spawn(move || work(owner, &theirs))) })
    }

    pub fn set(&self, task: Task) {
        let mut shared = lock(&self.shared);
        if shared.task != task {
            *shared = Shared { task, left: Some("a command still runs".to_owned()) };
        }
    }

    /// Fails unless the owners have completed their task.
    pub fn expect_done(&self) -> Result<()> {
        match &lock(&self.shared).left {
            Some(left) => bail!("the owners are not done: {left}"),
            None => Ok(()),
        }
    }

    /// Waits for the end of the current command.
    pub fn end(&mut self) -> Result<Done> {
        self.set(Task::End);
        let thread = self.thread.take().context("the owners have ended already")?;
        thread.join().map_err(|_| anyhow!("the owners have panicked"))?
    }
}

impl Drop for Owners {
    fn drop(&mut self) {
        let _ = self.end();
    }
}

fn work(mut owner: Owner, shared: &Mutex<Shared>) -> Result<Done> {
    loop {
        let (task, is_done) = {
            let shared = lock(shared);
            (shared.task.clone(), shared.left.is_none())
        };

        let result = match &task {
            Task::End => return Ok(owner.done),
            Task::Act { customer } => {
                owner
                    .act(customer.as_deref())
                    .inspect_err(|error| println!("owners: {error:#}"))?;
                continue;
            }
            _ if is_done => Ok(()),
            Task::Rest => owner.rest(),
            Task::Clear(clusters) => owner.clear(clusters),
        };

        let mut now = lock(shared);
        if now.task == task {
            now.left = result.err().map(|error| format!("{error:#}"));
        }
        drop(now);
        std::thread::sleep(LOOK_INTERVAL);
    }
}

fn lock(shared: &Mutex<Shared>) -> MutexGuard<'_, Shared> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}
