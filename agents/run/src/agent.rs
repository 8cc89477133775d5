//! The agent of one cluster: its parts and its tasks.

use std::sync::Arc;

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
use crate::watching::{self, AgentError};
use crate::{databases, leasing, starting};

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
}

impl<D: Driver, U: Uplink> Agent<D, U> {
    /// Creates an agent without a lease (lease.md 9). The agent registers its start before it asks for a lease. Guards receive
    /// its public key.
    #[must_use]
    pub fn new(mut config: AgentConfig, parts: Parts<D, U>) -> Self {
        use std::fmt::Write as _;
        config.settings.guard_key = parts.signer.public_key().point().iter().fold(String::new(), |mut text, byte| {
            // Writing to a `String` cannot fail.
            let _ = write!(text, "{byte:02x}");
            text
        });
        let shared = Shared::new(config, parts.clock.clone());
        Self { outbox: Outbox::new(shared.clone()), shared, parts }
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

    /// Runs until the future is dropped. After that, applied objects stay, and leases and grants expire by themselves.
    ///
    /// Fails if this process must exit.
    pub async fn run(self) -> Result<(), AgentError> {
        let Self { shared, outbox, parts: Parts { driver, uplink, signer, clock, sessions } } = self;
        let mut author = Author::new(uplink.clone(), signer, clock, sessions);
        let reconciler = Reconciler::new(shared.clone(), driver.clone(), outbox.clone());
        let measuring = reporting::measure(shared.clone(), driver.clone(), outbox.clone());
        let registered = async move {
            starting::register(&shared, &mut author).await;
            tokio::select! {
                () = databases::sample(shared.clone(), driver.clone(), outbox.clone()) => Ok(()),
                ended = watching::watch(shared.clone(), driver, uplink.clone()) => ended,
                () = leasing::renew(shared.clone(), uplink) => Ok(()),
                () = reporting::report(shared.clone(), outbox, author) => Ok(()),
            }
        };
        tokio::select! {
            ended = registered => ended,
            // This also runs while the agent cannot register, because exclusive copies must be stopped once their lease has
            // expired.
            () = reconciler.run() => Ok(()),
            () = measuring => Ok(()),
        }
    }
}
