//! The web page of `verbund ui`, which runs on the user's own machine.
//!
//! It listens only on loopback and uses the user's context and key. A button does the same as the
//! command, and changes are signed in this process. So no daemon has to trust a browser, and
//! neither keys nor passphrases leave this process.
//!
//! `server` keeps out other web pages and other users of this machine, and holds the live state of
//! the federation. `routes` lists all addresses. `pages` builds each page, with sections from
//! `parts`, and handles its forms. `html` renders the result.
//!
//! **Never in this crate**: the rules of an action, or a command for the log. Those are in
//! [`verbund_operations`], which the command line uses too. Nor a listener outside loopback.

mod html;
mod pages;
mod parts;
mod routes;
mod server;

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::net::TcpListener;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::KeyId;
use verbund_operations::audit::RecordCache;
use verbund_texts::{Lang, in_language, t};

use crate::server::charts::Charts;
use crate::server::drains::Drains;
use crate::server::gate::Gate;
use crate::server::kept::KeptAnswers;
use crate::server::live::Live;
use crate::server::rejections::Rejections;
use crate::server::results::Results;

/// The local web page of one user.
struct WebUi {
    context: String,
    /// The key that signs changes.
    key: KeyId,
    client: Client,
    /// The part of the audit log that was read so far.
    record: RecordCache,
    live: Live,
    gate: Gate,
    /// The language of the last request. Work in the background uses it.
    lang: Mutex<Lang>,
    /// The language that the user chose instead of the browser's.
    chosen: Mutex<Option<Lang>>,
    results: Results,
    drains: Drains,
    rejections: Rejections,
    charts: Charts,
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
    let client = client.with_other_sites().await;

    let port = port.unwrap_or(0);
    let listener = TcpListener::bind(("127.0.0.1", port)).await.map_err(|error| {
        Failure::new(t!("ui-no-port", port = port, reason = verbund_errors::chain(&error)))
    })?;
    let gate = Gate::new(listener.local_addr()?.port());

    let ui = Arc::new_cyclic(|itself| WebUi {
        context,
        key,
        client,
        record: RecordCache::default(),
        live: Live::of(key),
        gate,
        lang: Mutex::new(verbund_texts::lang()),
        chosen: Mutex::default(),
        results: Results::default(),
        drains: Drains::default(),
        rejections: Rejections::default(),
        charts: Charts::default(),
        itself: itself.clone(),
        answers: KeptAnswers::default(),
    });

    let open = ui.gate.ticket();
    print(&format!("{open}\n"))?;
    say(&t!("ui-open", port = listener.local_addr()?.port()));
    if opens_browser {
        browse(&open);
    }

    ui.spawn(|ui| async move { ui.live.follow(&ui.client).await });
    ui.spawn(|ui| async move { ui.rejections.follow(&ui).await });
    ui.spawn(move |ui| async move { hand_out_tickets(&ui, print).await });
    tokio::select! {
        served = server::router::serve(&ui, listener) => served?,
        _ = tokio::signal::ctrl_c() => {}
    }
    Ok(Exit::Ok)
}

/// Prints a new address whenever the user presses Enter, since each address admits only one
/// browser.
async fn hand_out_tickets(ui: &WebUi, print: fn(&str) -> Result<(), Failure>) {
    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    while let Ok(Some(_)) = lines.next_line().await {
        if print(&format!("{}\n", ui.gate.ticket())).is_err() {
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
