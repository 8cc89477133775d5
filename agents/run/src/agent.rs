//! The agent of one cluster: its parts and its tasks.

use std::sync::Arc;

use tokio::runtime::Handle;
use tokio::task::JoinSet;
use verbund_agent_core::Driver;
use verbund_keys::Signer;

use crate::answering::Answering;
use crate::author::{Author, SessionStore};
use crate::clock::Clock;
use crate::config::AgentConfig;
use crate::guards::GuardService;
use crate::monitor::Monitor;
use crate::reconciling::Reconciler;
use crate::reporting::{self, Outbox};
use crate::state::Shared;
use crate::uplink::Uplink;
use crate::watching::{self, AgentError, Recovered};
use crate::{databases, files, leasing, measuring, ports, starting};

/// The dependencies of an agent.
pub struct Parts<D, U> {
    pub driver: Arc<D>,
    /// The connection to the site's daemons.
    pub uplink: U,
    /// The agent's registered key (P-256).
    pub signer: Arc<dyn Signer>,
    pub clock: Arc<dyn Clock>,
    pub sessions: SessionStore,
}

pub struct Agent<D, U> {
    shared: Arc<Shared>,
    outbox: Arc<Outbox>,
    parts: Parts<D, U>,
    workers: Option<Handle>,
}

impl<D: Driver, U: Uplink> Agent<D, U> {
    /// Creates an agent without a lease (lease.md 9). The agent registers its start before it asks
    /// for a lease. Guards receive its public key.
    #[must_use]
    pub fn new(mut config: AgentConfig, parts: Parts<D, U>) -> Self {
        use std::fmt::Write as _;
        config.settings.guard_key =
            parts.signer.public_key().point().iter().fold(String::new(), |mut text, byte| {
                // Writing to a `String` cannot fail.
                let _ = write!(text, "{byte:02x}");
                text
            });
        let shared = Shared::new(config, parts.clock.clone());
        Self { outbox: Outbox::new(shared.clone()), shared, parts, workers: None }
    }

    /// Moves rendering and the work in the cluster to another runtime. Otherwise they share the
    /// threads that serve the connection to the daemon.
    #[must_use]
    pub fn working_on(self, workers: Handle) -> Self {
        Self { workers: Some(workers), ..self }
    }

    /// Returns a handle that answers guards, also while the agent runs.
    #[must_use]
    pub fn guards(&self) -> GuardService {
        GuardService(self.shared.clone())
    }

    /// Returns a handle that answers questions of the site's daemons, also while the agent runs.
    #[must_use]
    pub fn answering(&self) -> Answering {
        Answering(self.shared.clone())
    }

    /// Returns a handle that reports the agent's status, also while the agent runs.
    #[must_use]
    pub fn monitor(&self) -> Monitor {
        Monitor { shared: self.shared.clone(), outbox: self.outbox.clone() }
    }

    #[must_use]
    pub fn holds_lease(&self) -> bool {
        self.shared.lease_until().is_some()
    }

    /// Runs until the future is dropped. After that, applied objects stay, and leases and grants
    /// expire by themselves.
    ///
    /// Fails if this process must exit.
    pub async fn run(self) -> Result<(), AgentError> {
        loop {
            let Recovered { generation } = self.run_until_recovery().await?;
            tracing::warn!(
                generation,
                "the federation was recovered; registering this agent again"
            );

            // The recovery may have dropped any entry that this agent has seen or caused. So it
            // continues like a new process.
            self.shared.forget_log();
            self.outbox.forget_log();
        }
    }

    /// Registers a start, and works under it until the federation generation ends.
    async fn run_until_recovery(&self) -> Result<Recovered, AgentError> {
        let Self {
            shared, outbox, parts: Parts { driver, uplink, signer, clock, sessions }, ..
        } = self;
        let mut author =
            Author::new(uplink.clone(), signer.clone(), clock.clone(), sessions.clone());

        let registered = async move {
            let generation = starting::register(shared, &mut author).await;
            let working = async {
                tokio::join!(
                    leasing::renew(shared.clone(), uplink.clone()),
                    reporting::report(shared.clone(), outbox.clone(), author),
                )
            };
            beside(
                watching::watch(shared.clone(), driver.clone(), uplink.clone(), generation),
                working,
            )
            .await
        };

        // This also runs while the agent cannot register, because exclusive copies must be stopped
        // once their lease has expired.
        let mut task = JoinSet::new();
        let workers = self.workers.clone().unwrap_or_else(Handle::current);
        task.spawn_on(work(shared.clone(), driver.clone(), outbox.clone()), &workers);

        let passing_on_panic = async {
            if let Some(Err(error)) = task.join_next().await
                && let Ok(panic) = error.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
        };
        let background =
            async { tokio::join!(passing_on_panic, watching::poll_distrust(shared, uplink)) };
        let recovered = beside(registered, background).await?;

        // No check may report into the next federation generation.
        task.shutdown().await;
        Ok(recovered)
    }
}

/// Does all work in the cluster. It is one task, so that the lease ends if any part of it blocks.
/// Never returns.
async fn work<D: Driver>(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) {
    tokio::join!(
        measuring::measure(shared.clone(), driver.clone(), outbox.clone()),
        Reconciler::new(shared.clone(), driver.clone(), outbox.clone()).run(),
        databases::sample(shared.clone(), driver.clone(), outbox.clone()),
        ports::guard(shared.clone(), driver.clone()),
        files::watch(shared, driver, outbox),
    );
}

/// Runs `background` until `main` has ended.
async fn beside<T>(main: impl Future<Output = T>, background: impl Future) -> T {
    let background = async {
        background.await;
        std::future::pending().await
    };
    tokio::select! {
        ended = main => ended,
        never = background => never,
    }
}
