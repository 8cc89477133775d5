//! The way of a request through the checks of the gate, to its page or form.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse as _, Response};
use axum::routing::{any, any_service};
use http::{HeaderMap, Method, StatusCode, Uri};
use tokio::net::TcpListener;
use verbund_texts::in_language;

use crate::server::answer::Answer;
use crate::server::gate::Gate;
use crate::{WebUi, html, pages, routes};

/// The time in which the headers of a request must arrive.
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);

type Ui = State<Arc<WebUi>>;

/// Answers requests until the process ends.
pub async fn serve(ui: &Arc<WebUi>, gate: Arc<Gate>, listener: TcpListener) -> std::io::Result<()> {
    let mut server =
        axum_server::Server::<std::net::SocketAddr>::from_listener(listener).http1_only();
    server.http_builder().http1().header_read_timeout(HEADER_TIMEOUT);
    server.serve(router(ui, gate).into_make_service()).await
}

/// Returns the router for all addresses. A layer covers everything above it, so the last layer runs
/// first.
fn router(ui: &Arc<WebUi>, gate: Arc<Gate>) -> Router {
    let pages = routes::pages().into_router().route("/changes", any(changes));
    let forms = routes::forms().into_router();
    let by_method = any_service(pages.with_state(Arc::clone(ui)))
        .post_service(forms.with_state(Arc::clone(ui)));

    let for_admitted = Router::new()
        .fallback_service(by_method)
        .layer(from_fn_with_state(Arc::clone(&gate), check_origin))
        .layer(from_fn_with_state((Arc::clone(ui), Arc::clone(&gate)), check_cookie));

    // These need no cookie: a browser gets it with its ticket, and the page that refuses a browser
    // has a style too.
    let asset = any(async |uri: Uri| Answer::asset(uri.path()).unwrap_or_else(closed));
    html::ASSETS
        .iter()
        .fold(Router::new(), |router, (path, ..)| router.route(path, asset.clone()))
        .route("/open/", any(open))
        .route("/open/{*ticket}", any(open))
        .route_layer(from_fn_with_state(Arc::clone(&gate), check_origin))
        .fallback_service(for_admitted)
        .layer(from_fn_with_state(Arc::clone(ui), choose_language))
        .layer(from_fn_with_state(Arc::clone(&gate), check_host))
        .with_state(gate)
}

async fn check_host(State(gate): State<Arc<Gate>>, request: Request, next: Next) -> Response {
    match gate.check_host(request.headers()) {
        Ok(()) => next.run(request).await,
        Err(status) => Answer::refused(status).into_response(),
    }
}

async fn choose_language(State(ui): Ui, request: Request, next: Next) -> Response {
    let lang = ui.language(request.headers());
    in_language(|| lang, next.run(request)).await
}

async fn check_cookie(
    State((ui, gate)): State<(Arc<WebUi>, Arc<Gate>)>,
    request: Request,
    next: Next,
) -> Response {
    if !gate.is_known(request.headers()) {
        return closed().into_response();
    }

    *ui.lang.lock() = verbund_texts::lang();
    next.run(request).await
}

async fn check_origin(State(gate): State<Arc<Gate>>, request: Request, next: Next) -> Response {
    if request.method() == Method::POST
        && let Err(status) = gate.check_origin(request.headers())
    {
        return Answer::refused(status).into_response();
    }

    next.run(request).await
}

async fn open(State(gate): State<Arc<Gate>>, uri: Uri, headers: HeaderMap) -> Answer {
    let ticket = uri.path().strip_prefix("/open/").unwrap_or_default();
    gate.open(ticket, &headers).unwrap_or_else(closed)
}

async fn changes(State(ui): Ui) -> Answer {
    Answer::changes(ui.live.changes())
}

/// Returns the page for browsers that have not been admitted. It shows nothing about the
/// federation.
fn closed() -> Answer {
    Answer::html(html::render(&html::Frame::default(), &pages::closed()))
        .with_status(StatusCode::FORBIDDEN)
}
