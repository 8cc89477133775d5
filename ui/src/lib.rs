//! The web page. `verbund ui` serves all of it on the user's own machine, and a portal serves a part
//! to people who have signed in ([`hosted`]).
//!
//! `verbund ui` listens only on loopback and uses the user's context and key. A button does the same
//! as the command, and changes are signed in this process. So no daemon has to trust a browser, and
//! neither keys nor passphrases leave this process.
//!
//! `server` keeps out other web pages and other users of this machine, and holds the live state of
//! the federation. `routes` lists all addresses. `pages` builds each page, with sections from
//! `parts`, and handles its forms. `html` renders the result.
//!
//! **Never in this crate**: the rules of an action, or a command for the log. Those are in
//! [`verbund_operations`], which the command line uses too. Nor a listener outside loopback.

pub mod hosted;
mod html;
mod pages;
mod parts;
mod routes;
mod server;

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use http::{HeaderMap, header};
use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::net::TcpListener;
use verbund_api::preferred_language;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::KeyId;
use verbund_model::catalogue::OrderName;
use verbund_texts::{Lang, in_language, t};

use crate::hosted::Visitor;
use crate::server::charts::Charts;
use crate::server::drains::Drains;
use crate::server::gate::Gate;
use crate::server::inventories::Inventories;
use crate::server::kept::KeptAnswers;
use crate::server::live::{Known, Live};
use crate::server::record::Record;
use crate::server::rejections::Rejections;
use crate::server::results::Results;

/// The web page of one user.
struct WebUi {
    context: String,
    /// The user's key, or the portal's.
    key: KeyId,
    /// Reads with that key. Changes of the pages that a portal serves must use [`Self::writer`].
    client: Client,
    /// The person, if a portal serves the page.
    visitor: Option<Visitor>,
    /// The orders whose sealed parts that person has read.
    opened: Mutex<BTreeSet<OrderName>>,
    record: Record,
    live: Live,
    /// The language of the last request. Work in the background uses it.
    lang: Mutex<Lang>,
    /// The language that the user chose instead of the browser's.
    chosen: Mutex<Option<Lang>>,
    results: Results,
    drains: Drains,
    rejections: Rejections,
    charts: Charts,
    inventories: Inventories,
    /// This value, for work in the background.
    itself: Weak<Self>,
    answers: KeptAnswers,
}

/// The options of `verbund ui`.
pub struct Options {
    pub context: String,
    /// The port on loopback; `None` for any free one.
    pub port: Option<u16>,
    pub opens_browser: bool,
    /// Prints the page's address to standard output.
    pub print: fn(&str) -> Result<(), Failure>,
}

/// Serves the page until Ctrl-C. Fails if the client's key cannot be opened or the port is in use.
///
/// Needs a runtime with one thread, because handlers must not run in parallel with the watch on
/// the state.
pub async fn run(client: Client, options: Options) -> Result<Exit, Failure> {
    let Options { context, port, opens_browser, print } = options;
    // Asks for the key's passphrase here, once, so that no page has to.
    let key = client.author().await?.id();

    let port = port.unwrap_or(0);
    let listener = TcpListener::bind(("127.0.0.1", port)).await.map_err(|error| {
        Failure::new(t!("ui-no-port", port = port, reason = verbund_errors::chain(&error)))
    })?;
    let gate = Arc::new(Gate::new(listener.local_addr()?.port()));
    let ui = WebUi::new(context, (client, key), Arc::default(), None);

    let open = gate.ticket();
    print(&format!("{open}\n"))?;
    say(&t!("ui-open", port = listener.local_addr()?.port()));
    if opens_browser {
        browse(&open);
    }

    ui.spawn(|ui| async move { ui.live.follow(&ui.client).await });
    ui.spawn(|ui| async move { ui.rejections.follow(&ui).await });
    tokio::spawn(hand_out_tickets(Arc::clone(&gate), print));
    tokio::select! {
        served = server::router::serve(&ui, gate, listener) => served?,
        _ = tokio::signal::ctrl_c() => {}
    }
    Ok(Exit::Ok)
}

/// Prints a new address whenever the user presses Enter, since each address admits only one
/// browser.
async fn hand_out_tickets(gate: Arc<Gate>, print: fn(&str) -> Result<(), Failure>) {
    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    while let Ok(Some(_)) = lines.next_line().await {
        if print(&format!("{}\n", gate.ticket())).is_err() {
            return;
        }
    }
}

/// Opens the browser if this machine has a display. The address is printed in any case.
fn browse(address: &str) {
    let has_screen =
        ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| std::env::var_os(name).is_some());
    if has_screen {
        let silent = std::process::Stdio::null;
        let _started = std::process::Command::new("xdg-open")
            .arg(address)
            .stdin(silent())
            .stdout(silent())
            .stderr(silent())
            .spawn();
    }
}

impl WebUi {
    fn new(
        context: String,
        (client, key): (Client, KeyId),
        known: Arc<Known>,
        visitor: Option<Visitor>,
    ) -> Arc<Self> {
        // A portal has a thousand users.
        let answers = KeptAnswers::new(if visitor.is_some() { 8 } else { 50 });

        Arc::new_cyclic(|itself| Self {
            context,
            key,
            live: Live::new(key, client.clone(), known),
            client,
            visitor,
            opened: Mutex::default(),
            record: Record::default(),
            lang: Mutex::new(verbund_texts::lang()),
            chosen: Mutex::default(),
            results: Results::default(),
            drains: Drains::default(),
            rejections: Rejections::default(),
            charts: Charts::default(),
            inventories: Inventories::default(),
            itself: itself.clone(),
            answers,
        })
    }

    /// Returns the language in which to answer a request.
    fn language(&self, headers: &HeaderMap) -> Lang {
        let browser =
            headers.contains_key(header::ACCEPT_LANGUAGE).then(|| preferred_language(headers));
        self.chosen.lock().or(browser).unwrap_or_else(verbund_texts::lang)
    }

    /// Runs work in the background, in the language of the last request.
    fn spawn<F>(&self, work: impl FnOnce(Arc<Self>) -> F + Send + 'static)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        if let Some(ui) = self.itself.upgrade() {
            tokio::spawn(
                async move { in_language(|| *ui.lang.lock(), work(Arc::clone(&ui))).await },
            );
        }
    }
}
