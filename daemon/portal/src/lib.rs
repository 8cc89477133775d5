//! The portal process. It serves the catalogue and orders to those who have no key of the
//! federation: pages for people who `sign_in`, a JSON API (`api`), the Open Service Broker API
//! (`broker`), and signed `events`.
//!
//! It faces customers, so it runs apart from the daemon and has no key of a site. Each of its
//! clients acts as an ordinary user, whose rights the log checks.
//!
//! **Never in this crate**: a rule about orders. Those are in the log, and in
//! `verbund_operations::services::order`.

mod api;
mod broker;
mod config;
mod events;
mod exchange;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod gate;
mod listen;
mod routing;
mod sign_in;
mod store;
mod view;

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::join_all;
use tokio::signal::unix::{SignalKind, signal};
use tracing::Level;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::prelude::*;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_texts::t;

pub use crate::config::PortalConfig;
use crate::events::Subscription;
use crate::gate::Caller;
pub use crate::gate::NewSecret;
use crate::listen::Listener;
use crate::sign_in::Pseudonyms;
use crate::sign_in::browsers::Pages;
use crate::store::Store;
use crate::view::SharedView;

struct Portal {
    /// The clients, by the name with which they log in.
    callers: BTreeMap<String, Arc<Caller>>,
    /// The names of all clients that this portal has ever had.
    known_clients: Vec<String>,
    shared: SharedView,
    /// `None` if no client is for people.
    pages: Option<Pages>,
    pseudonyms: Pseudonyms,
    store: Store,
    subscriptions: Vec<Subscription>,
}

/// Serves until Ctrl-C or SIGTERM. `client_of` returns the client of a context.
///
/// Needs a runtime with one thread, because the mirror's watch and its readers must not run in
/// parallel.
pub async fn run(
    config: PortalConfig,
    client_of: impl Fn(&str) -> Result<Client, Failure>,
) -> Result<(), Failure> {
    init_logging();

    let mut terminated = signal(SignalKind::terminate())?;
    tokio::select! {
        result = serve(config, client_of) => result,
        _ = tokio::signal::ctrl_c() => Ok(()),
        _ = terminated.recv() => Ok(()),
    }
}

async fn serve(
    config: PortalConfig,
    client_of: impl Fn(&str) -> Result<Client, Failure>,
) -> Result<(), Failure> {
    let mut callers = BTreeMap::new();
    for (name, settings) in &config.clients {
        let caller = Caller::new(name, settings, &config, client_of(&settings.context)?).await;
        let caller = caller.map_err(|failure| {
            failure.and_remedy(&t!("portal-of-client", client = name.as_str()))
        })?;
        callers.insert(name.clone(), Arc::new(caller));
    }
    let federation = |caller: &Arc<Caller>| caller.client.context().federation;
    if callers.values().map(federation).min() != callers.values().map(federation).max() {
        return Err(Failure::new(t!("portal-federations")));
    }

    let store = Store::open(&config.path(&config.state))?;
    let subscriptions = config
        .events
        .iter()
        .map(|one| Subscription::new(one, &config, &callers, &store))
        .collect::<Result<_, _>>()?;
    let mut listeners = Vec::new();
    for settings in &config.listen {
        listeners.push(Listener::bind(settings, &config).await?);
    }

    let known_clients = store.known_clients(callers.keys())?;
    let pseudonyms = Pseudonyms::new(&store.pseudonym_key()?);
    let pages =
        callers.values().any(|caller| caller.is_for_people()).then(|| Pages::new(config.rate));
    let portal = Arc::new(Portal {
        callers,
        known_clients,
        shared: SharedView::default(),
        pages,
        pseudonyms,
        store,
        subscriptions,
    });

    for at in 0..portal.subscriptions.len() {
        let portal = Arc::clone(&portal);
        tokio::spawn(async move {
            let subscription = &portal.subscriptions[at];
            tokio::join!(subscription.send(&portal), subscription.follow_alerts(&portal));
        });
    }

    // Without the mirror, answers would lack parts.
    let listening = async {
        while !portal.callers.values().all(|caller| portal.mirror(caller).is_known()) {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
        let urls: Vec<String> =
            listeners.iter().filter_map(|one| one.entrance.url.clone()).collect();
        let serving = join_all(listeners.into_iter().map(|listener| listener.serve(&portal)));
        tokio::join!(
            serving,
            join_all(
                portal.callers.values().map(|caller| sign_in::prepare(&portal, caller, &urls))
            )
        );
    };
    tokio::join!(portal.follow_federation(), listening);
    Ok(())
}

impl Portal {
    async fn follow_federation(&self) {
        let callers = || self.callers.values();
        tokio::join!(
            self.follow_views(),
            join_all(callers().map(|caller| caller.client.follow_sites())),
            join_all(callers().map(|caller| sign_in::follow_standing(caller))),
        );
    }
}

/// Logs to standard error, in the daemon's text format. Libraries only log warnings.
fn init_logging() {
    let targets = Targets::new().with_default(Level::WARN).with_target("verbund", Level::INFO);
    let layer = tracing_subscriber::fmt::layer().with_writer(std::io::stderr).with_ansi(false);
    // A subscriber that already exists is kept.
    drop(tracing_subscriber::registry().with(layer.with_filter(targets)).try_init());
}
