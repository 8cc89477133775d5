//! The web page of `verbund ui`, which runs on the user's own machine.
//!
//! It listens only on loopback and uses the user's context and key. A button does the same as the command, and changes are signed
//! in this process. So no daemon has to trust a browser, and neither keys nor passphrases leave this process.
//!
//! `server` keeps out other web pages and other users of this machine, and holds the live state of the federation. `pages`
//! builds the page for each address, with sections from `parts`. `acts` handles submitted forms, and `html` renders the
//! result.

mod acts;
mod html;
mod pages;
mod parts;
mod server;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Weak};

use hyper::Request;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::net::TcpListener;
use tokio::task::LocalSet;
use verbund_api::preferred_language;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::KeyId;
use verbund_operations::audit::RecordCache;
use verbund_texts::{Lang, in_language, t};

use crate::html::Page;
use crate::server::answer::{self, Answer};
use crate::server::charts::Charts;
use crate::server::drains::Drains;
use crate::server::gate::Gate;
use crate::server::input;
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
    lang: Cell<Lang>,
    /// The language that the user chose instead of the browser's.
    chosen: Cell<Option<Lang>>,
    results: Results,
    drains: Drains,
    rejections: Rejections,
    charts: Charts,
    /// This value, for work in the background.
    itself: Weak<Self>,
    /// Answers to recent forms by number, each with the path of the area to which it belongs.
    answers: RefCell<BTreeMap<usize, (String, Page)>>,
}

/// The path below which the answers to forms are.
const ANSWERS: &str = "/answers/";
const MAX_ANSWERS: usize = 50;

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
pub async fn run(client: Client, options: Options) -> Result<Exit, Failure> {
    let Options { context, port, opens_browser, print } = options;
    // Asks for the key's passphrase here, once, so that no page has to.
    let key = client.author().await?.id();
    let client = client.with_other_sites().await;
    let port = port.unwrap_or(0);
    let listener = TcpListener::bind(("127.0.0.1", port))
        .await
        .map_err(|error| Failure::new(t!("ui-no-port", port = port, reason = verbund_errors::chain(&error))))?;
    let gate = Gate::new(listener.local_addr()?.port());
    let ui = Arc::new_cyclic(|itself| WebUi {
        context,
        key,
        client,
        record: RecordCache::default(),
        live: Live::of(key),
        gate,
        lang: Cell::new(verbund_texts::lang()),
        chosen: Cell::default(),
        results: Results::default(),
        drains: Drains::default(),
        rejections: Rejections::default(),
        charts: Charts::default(),
        itself: itself.clone(),
        answers: RefCell::default(),
    });
    let open = ui.gate.ticket();
    print(&format!("{open}\n"))?;
    say(&t!("ui-open", port = listener.local_addr()?.port()));
    if opens_browser {
        browse(&open);
    }
    LocalSet::new()
        .run_until(async {
            ui.spawn(async |ui| ui.live.follow(&ui.client).await);
            ui.spawn(async |ui| ui.rejections.follow(ui).await);
            ui.spawn(async move |ui| hand_out_tickets(ui, print).await);
            tokio::select! {
                failed = serve(&ui, listener) => failed,
                _ = tokio::signal::ctrl_c() => Ok(Exit::Ok),
            }
        })
        .await
}

async fn serve(ui: &Arc<WebUi>, listener: TcpListener) -> Result<Exit, Failure> {
    loop {
        let (stream, _) = match listener.accept().await {
            Ok(accepted) => accepted,
            Err(error) => {
                // For example too many open files: try again after a pause.
                say(&verbund_errors::chain(&error));
                tokio::time::sleep(std::time::Duration::from_millis(200)).await;
                continue;
            }
        };
        let ui = Arc::clone(ui);
        tokio::task::spawn_local(async move {
            let service = service_fn(|request| {
                let ui = Arc::clone(&ui);
                async move { Ok::<_, Infallible>(ui.answer(request).await) }
            });
            // A browser that closes the connection is not an error.
            let _ended = http1::Builder::new()
                .timer(TokioTimer::new())
                .header_read_timeout(std::time::Duration::from_secs(30))
                .serve_connection(TokioIo::new(stream), service)
                .await;
        });
    }
}

/// Prints a new address whenever the user presses Enter, since each address admits only one browser.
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
    let has_screen = ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| std::env::var_os(name).is_some());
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
    fn spawn(&self, work: impl AsyncFnOnce(&Self) + 'static) {
        if let Some(ui) = self.itself.upgrade() {
            tokio::task::spawn_local(async move { in_language(|| ui.lang.get(), work(&ui)).await });
        }
    }

    async fn answer(&self, request: Request<Incoming>) -> hyper::Response<answer::Body> {
        let headers = request.headers();
        let browser = headers.contains_key(http::header::ACCEPT_LANGUAGE).then(|| preferred_language(headers));
        let lang = self.chosen.get().or(browser).unwrap_or_else(verbund_texts::lang);
        in_language(|| lang, self.respond(request)).await.into_response()
    }

    async fn respond(&self, request: Request<Incoming>) -> Answer {
        let (head, body) = request.into_parts();
        let (path, query) = (head.uri.path().to_owned(), head.uri.query().unwrap_or_default().to_owned());
        if let Err(status) = self.gate.check_host(&head.headers) {
            return Answer::refused(status);
        }
        match path.as_str() {
            "/style.css" => return Answer::asset("text/css", html::STYLE),
            "/page.js" => return Answer::asset("text/javascript", html::SCRIPT),
            "/icon.svg" => return Answer::asset("image/svg+xml", html::ICON),
            _ => {}
        }
        if let Some(ticket) = path.strip_prefix("/open/") {
            return self.gate.open(ticket, &head.headers).unwrap_or_else(|| self.closed());
        }
        if !self.gate.is_known(&head.headers) {
            return self.closed();
        }
        self.lang.set(verbund_texts::lang());
        if head.method == hyper::Method::POST {
            if let Err(status) = self.gate.check_origin(&head.headers) {
                return Answer::refused(status);
            }
            self.results.clear();
            let done = match input::read(&head.headers, body).await {
                Ok(form) => acts::act(self, &path, &form).await,
                Err(failure) => Err(failure),
            };
            return match done {
                Ok(pages::Done::Redirect(to)) => {
                    self.results.show_at(&to);
                    Answer::redirect(&to)
                }
                Ok(pages::Done::Page(page)) => self.keep_answer(&path, page),
                Ok(pages::Done::File { name, content }) => Answer::file(&name, content),
                Err(failure) => self.keep_answer(&path, pages::refused(&failure, self.gate.came_from(&head.headers))),
            };
        }
        if let Some(number) = path.strip_prefix(ANSWERS) {
            let answer = number.parse().ok().and_then(|number: usize| self.answers.borrow().get(&number).cloned());
            return match answer {
                Some((area, page)) => self.page(page, &area),
                None => self.page(pages::nothing(&path), &path).with_status(hyper::StatusCode::NOT_FOUND),
            };
        }
        if path == "/changes" {
            return Answer::changes(self.live.changes());
        }
        let full = if query.is_empty() { path.clone() } else { format!("{path}?{query}") };
        match pages::page(self, &path, &input::Input::of_query(&query)).await {
            Ok(Some(page)) => self.page(page, &full),
            Ok(None) if !self.live.is_known() => self.page(pages::asking(), &full),
            Ok(None) => self.page(pages::nothing(&path), &full).with_status(hyper::StatusCode::NOT_FOUND),
            Err(failure) => self.page(parts::error_page(&failure), &full),
        }
    }

    /// Keeps the answer to a form and redirects to its own address, so that going back or reloading does not submit the form
    /// again.
    fn keep_answer(&self, path: &str, page: Page) -> Answer {
        // The navigation marks the area of the form, and switching the language leads there.
        let area = format!("/{}", path.split('/').nth(1).unwrap_or_default());
        let mut answers = self.answers.borrow_mut();
        let number = answers.last_key_value().map_or(1, |(last, _)| last + 1);
        answers.insert(number, (area, Page { still: true, ..page }));
        if answers.len() > MAX_ANSWERS {
            answers.pop_first();
        }
        Answer::redirect(&format!("{ANSWERS}{number}"))
    }

    fn page(&self, page: Page, path: &str) -> Answer {
        Answer::html(html::render(&parts::frame::frame(self, path), &page))
    }

    /// Returns the page for browsers that have not been admitted. It shows nothing about the federation.
    fn closed(&self) -> Answer {
        Answer::html(html::render(&html::Frame::default(), &pages::closed())).with_status(hyper::StatusCode::FORBIDDEN)
    }
}
