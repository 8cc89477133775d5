//! The part of the page that a portal serves. The portal checks who a person is, and where a form
//! comes from.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use axum::Router;
use axum::extract::Request;
use axum::response::{IntoResponse as _, Response};
use http::{Method, StatusCode};
use parking_lot::Mutex;
use tower::ServiceExt as _;
use verbund_api::ProblemKind;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::catalogue::OrderName;
use verbund_model::view::Kind;
use verbund_model::{KeyId, OrgName};
use verbund_operations::cache::mirror::Mirror;
use verbund_operations::members::sign_in::{Borrower, Grant};
use verbund_texts::{in_language, t};

use crate::html::{Block, Cell, Frame, Head, Page, Place, Tone};
pub use crate::pages::local_path;
pub use crate::server::answer::Answer;
use crate::server::live::Known;
use crate::{WebUi, html, pages, routes};

/// The pages that a portal serves, and its forms. Nothing else is served, so a new page is closed by
/// default.
const PAGES: [&str; 17] = [
    "/",
    "/accessibility",
    "/messages",
    "/answers/*",
    "/catalogue",
    "/catalogue/*",
    "/catalogue/*/order",
    "/orders",
    "/orders/*",
    "/orders/*/change",
    "/statements",
    "/statements/*",
    "/workloads",
    "/workloads/*",
    "/workloads/*/outages",
    "/workloads/*/outages/*",
    "/workloads/*/pods",
];
const FORMS: [&str; 6] = [
    "/language",
    "/orders",
    "/orders/review",
    "/orders/*/*",
    "/statements",
    "/workloads/*/outages/*/report",
];
/// It is both a page and a form.
const OUTPUT: &str = "/workloads/*/output";

/// How long a client may take to find a site that answers.
const PATIENCE: Duration = Duration::from_secs(20);

static ROUTERS: LazyLock<[Router<Arc<WebUi>>; 2]> =
    LazyLock::new(|| [routes::pages().into_router(), routes::forms().into_router()]);

/// What all visits of a portal share.
pub struct Host(Arc<Known>);

/// A person who has signed in.
pub struct Visitor {
    /// As the identity provider has it. It is only shown to that person.
    pub name: String,
    pub organisation: OrgName,
    /// Whether the listener faces the internet.
    pub is_internet: bool,
    pub borrower: Arc<Borrower>,
    pub grant: Mutex<Grant>,
}

/// The pages of one session.
#[derive(Clone)]
pub struct Visit(Arc<WebUi>);

impl Host {
    /// The caller keeps the mirror up to date, and reports each change to [`Self::note`].
    #[must_use]
    pub fn new(mirror: Arc<Mirror>) -> Self {
        Self(Arc::new(Known::beside(mirror)))
    }

    /// Notes that a resource has changed. With `None`, any may have.
    pub fn note(&self, change: Option<(Kind, &str)>) {
        self.0.note(change);
    }

    /// Keeps up to date what is not in the mirror. Goes on with the next client if one gets no
    /// answers, because its key may be revoked. Never returns.
    pub async fn follow(&self, clients: &[&Client]) {
        for client in clients.iter().cycle() {
            let fails = async {
                tokio::time::sleep(PATIENCE).await;
                while self.0.last_status().is_some() && !self.0.is_old() {
                    tokio::time::sleep(PATIENCE).await;
                }
            };
            tokio::select! {
                () = self.0.follow_beside(client) => {}
                () = fails, if clients.len() > 1 => {}
            }
        }
        std::future::pending().await
    }

    /// `client` is that of the portal's user, who has the key `key`.
    #[must_use]
    pub fn visit(&self, client: &Client, key: KeyId, visitor: Visitor) -> Visit {
        Visit(WebUi::new(String::new(), (client.clone(), key), Arc::clone(&self.0), Some(visitor)))
    }
}

impl Visit {
    /// Answers a request with the roles that the person has at this moment.
    pub async fn answer(&self, grant: Grant, request: Request) -> Response {
        let ui = &self.0;
        ui.visitor.iter().for_each(|visitor| visitor.grant.lock().clone_from(&grant));

        let (path, is_form) = (request.uri().path().to_owned(), request.method() == Method::POST);
        let is_served = if is_form { matches(&FORMS, &path) } else { serves(&path) };
        let language = ui.language(request.headers());

        let answer = async {
            if !is_served {
                let page = ui.render(&pages::nothing(&path), "/");
                return page.with_status(StatusCode::NOT_FOUND).into_response();
            }
            let router = ROUTERS[usize::from(is_form)].clone().with_state(Arc::clone(ui));
            let Ok(response) = router.oneshot(request).await;
            response
        };
        in_language(|| language, answer).await
    }
}

pub(crate) fn serves(path: &str) -> bool {
    matches(&PAGES, path)
}

fn matches(patterns: &[&str], path: &str) -> bool {
    let fits = |pattern: &&str| {
        pattern.split('/').count() == path.split('/').count()
            && pattern
                .split('/')
                .zip(path.split('/'))
                .all(|(wanted, part)| wanted == "*" || wanted == part)
    };
    patterns.iter().chain([&OUTPUT]).any(fits)
}

/// Returns a page for somebody who has not signed in. Each link is a text with its address.
#[must_use]
pub fn notice(title: String, text: String, is_error: bool, links: Vec<(String, String)>) -> Answer {
    let mut links: Vec<Cell> = links.into_iter().map(|(text, to)| Cell::link(text, to)).collect();
    let action = (links.len() == 1).then(|| links.remove(0));
    let first = if is_error { Block::alert(Tone::Bad, text) } else { Block::Text(text) };

    let head = Head { action, ..Head::default() };
    let page = Page { title, head, lead: vec![first, Block::Links(links)], ..Page::default() };
    Answer::html(html::render(&outside(), &page))
}

/// Returns the files and pages that need no session.
#[must_use]
pub fn public(path: &str, has_session: bool) -> Option<Answer> {
    let page = || Answer::html(html::render(&outside(), &pages::accessibility()));
    Answer::asset(path).or_else(|| (path == "/accessibility" && !has_session).then(page))
}

fn outside() -> Frame {
    Frame { place: Place::Portal(|_| true), path: "/".to_owned(), ..Frame::default() }
}

impl WebUi {
    /// Returns the client that signs the user's changes. In a portal, that writes a sign-in first.
    pub(crate) async fn writer(&self) -> Result<Client, Failure> {
        let Some(visitor) = &self.visitor else { return Ok(self.client.clone()) };
        let grant = visitor.grant.lock().clone();
        visitor.borrower.client(&self.client, &grant).await
    }

    /// Logs that a visitor reads the sealed parts of an order, once for each session.
    pub(crate) fn note_opened(&self, order: &OrderName) {
        if let Some(visitor) =
            self.visitor.as_ref().filter(|_| self.opened.lock().insert(order.clone()))
        {
            tracing::info!(subject = %visitor.borrower.subject, %order, "opened the sealed parts of an order");
        }
    }

    /// Hides from a portal's visitor what concerns its operator, such as paths and addresses, and
    /// logs it instead.
    pub(crate) fn explained(&self, failure: Failure) -> Failure {
        let Some(visitor) = &self.visitor else { return failure };
        let text = match failure.kind() {
            None if failure.exit() == verbund_client::exit::Exit::Usage => return failure,
            Some(
                ProblemKind::Unauthenticated | ProblemKind::UnknownKey | ProblemKind::KeyRevoked,
            ) => {
                t!("page-portal-refused")
            }
            // Remedies name commands.
            Some(kind) if kind.status().is_client_error() => {
                return Failure::new(failure.problem());
            }
            Some(ProblemKind::OutcomeUnknown) => t!("page-portal-unknown"),
            Some(_) => t!("page-portal-unavailable"),
            None => t!("page-portal-failed"),
        };

        let error = verbund_view::clean_text(&failure.to_string());
        tracing::warn!(subject = %visitor.borrower.subject, error, "cannot answer a request");
        Failure::new(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_listed_paths_are_served() {
        for open in ["/", "/orders/melde-db", "/catalogue/a/order", "/workloads/kfz/output"] {
            assert!(serves(open), "{open}");
        }
        for closed in
            ["/sites", "/search", "/resources/orders/a", "/workloads/kfz/secrets", "/changes", "//"]
        {
            assert!(!serves(closed), "{closed}");
        }
        for closed in ["/apply/do", "/order-key", "/workloads/kfz/delete", "/offer"] {
            assert!(!matches(&FORMS, closed), "{closed}");
        }
    }
}
