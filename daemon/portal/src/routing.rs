//! Checks the login of a request, and passes the request to the handler of its route.

use std::net::IpAddr;
use std::sync::{Arc, LazyLock};

use axum::body::Body;
use axum::response::{IntoResponse as _, Response};
use axum::routing::any;
use axum::{Extension, Router};
use futures::future::BoxFuture;
use http::header::ALLOW;
use http::{Method, Request, StatusCode};
use hyper::body::Incoming;
use tower::ServiceExt as _;
use verbund_api::{ProblemKind, VERBUND_REQUEST, preferred_language};
use verbund_client::failure::Failure;
use verbund_model::resource::Network;
use verbund_texts::{in_language, t};

use crate::exchange::{Call, Reply};
use crate::listen::Entrance;
use crate::sign_in::browsers::Door;
use crate::sign_in::{jobs, programs};
use crate::{Portal, api, broker, gate};

const BROKER: &str = "/v2/";

static ROUTER: LazyLock<Router> = LazyLock::new(|| {
    let broker = any(handler(broker::answer));
    let unknown = handler(|_| async {
        Err(Failure::new(t!("problem-no-such-path")).of_kind(ProblemKind::NoSuchPath))
    });
    api::routes().route(BROKER, broker.clone()).route("/v2/{*rest}", broker).fallback(unknown)
});

/// Answers a request in its language. Calls `logged_in` if it has a right password, token or cookie.
///
/// The checks come before the router, so that a stranger cannot learn which paths and methods
/// exist.
pub async fn answer(
    portal: &Arc<Portal>,
    entrance: &Entrance,
    address: IpAddr,
    request: Request<Incoming>,
    logged_in: impl FnOnce(),
) -> Response {
    let is_for_programs =
        matches!(request.uri().path().split('/').nth(1), Some("v1" | "v2" | "livez"));
    if let (Some(url), Some(pages), false) = (&entrance.url, &portal.pages, is_for_programs) {
        let door = Door { portal, pages, url, is_internet: entrance.network == Network::Internet };
        return door.answer(address, request, logged_in).await;
    }

    let (language, id) =
        (preferred_language(request.headers()), format!("{:016x}", rand::random::<u64>()));
    let uri = request.uri().clone();

    let checked = async {
        if uri.path() == "/livez" {
            return Ok(Reply::bytes(StatusCode::OK, "text/plain", b"ok\n".to_vec()));
        }
        let caller = match (programs::token(request.headers()), &entrance.url) {
            (Some(token), Some(url)) => {
                let (caller, borrowed) = programs::identify(portal, url, token).await?;
                if uri.path() != jobs::PATH && portal.store.is_spent(&borrowed.token)? {
                    return Err(jobs::spent());
                }
                (caller, Some(borrowed))
            }
            _ => (gate::identify(&portal.callers, request.headers())?, None),
        };
        logged_in();
        caller.0.check_rate()?;
        // Many answers come from the mirror. A portal names no sites.
        if caller.0.client.check_source().is_err() || !portal.mirror(&caller.0).is_known() {
            return Err(Failure::new(t!("client-no-quorum")).of_kind(ProblemKind::NoQuorum));
        }

        let call = Call::read(Arc::clone(portal), caller, entrance.network, request, &id).await?;
        let mut request = Request::new(Body::empty());
        (*request.method_mut(), *request.uri_mut()) = (call.head.method.clone(), uri.clone());
        request.extensions_mut().insert(Arc::new(call));
        Ok::<_, Failure>(route(request, &id).await)
    };

    let reply =
        async { checked.await.unwrap_or_else(|failure| refusal(uri.path(), &failure, &id)) };
    in_language(|| language, reply).await.header(VERBUND_REQUEST, &id).into_response()
}

/// Runs the handler of a request. Returns a problem document if the path does not have the
/// request's method.
async fn route(mut request: Request<Body>, id: &str) -> Reply {
    // axum treats HEAD as GET, but the API has no HEAD. No route has OPTIONS either.
    if request.method() == Method::HEAD {
        *request.method_mut() = Method::OPTIONS;
    }
    let Ok(response) = ROUTER.clone().oneshot(request).await;
    let Some(allow) = response.headers().get(ALLOW) else { return Reply(response) };

    let mut methods: Vec<&str> =
        allow.to_str().unwrap_or_default().split(',').filter(|one| *one != "HEAD").collect();
    methods.sort_unstable();
    let failure =
        Failure::new(t!("problem-method-not-allowed")).of_kind(ProblemKind::MethodNotAllowed);
    Reply::problem(&failure, id).header(ALLOW, &methods.join(", "))
}

/// Makes a handler for axum from a function that answers a call or fails.
pub fn handler<F>(
    handle: impl Fn(Arc<Call>) -> F + Clone + Send + Sync + 'static,
) -> impl Fn(Extension<Arc<Call>>) -> BoxFuture<'static, Reply> + Clone + Send + Sync + 'static
where
    F: Future<Output = Result<Reply, Failure>> + Send + 'static,
{
    move |Extension(call)| {
        let answer = handle(Arc::clone(&call));
        Box::pin(async move {
            answer.await.unwrap_or_else(|failure| {
                refusal(call.head.uri.path(), &call.explained(failure), &call.id)
            })
        })
    }
}

/// Returns a failure in the format of the interface to which the path belongs.
fn refusal(path: &str, failure: &Failure, id: &str) -> Reply {
    if path.starts_with(BROKER) { broker::error(failure) } else { Reply::problem(failure, id) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the methods that an answer 405 lists, or `None` if the request reaches a handler.
    async fn allowed(method: Method, path: &str) -> Option<String> {
        let request = Request::builder().method(method).uri(path).body(Body::empty()).unwrap();
        let Reply(response) = route(request, "0").await;
        (response.status() == StatusCode::METHOD_NOT_ALLOWED)
            .then(|| response.headers()[ALLOW].to_str().unwrap().to_owned())
    }

    #[tokio::test]
    async fn each_path_has_exactly_its_described_methods() {
        for (path, item) in api::DOCUMENT["paths"].as_object().unwrap() {
            let mut described: Vec<String> =
                item.as_object().unwrap().keys().map(|one| one.to_uppercase()).collect();
            described.sort_unstable();

            for method in [Method::PUT, Method::HEAD] {
                let listed = allowed(method, &path.replace("{name}", "melde-db")).await;
                assert_eq!(listed, Some(described.join(", ")), "{path}");
            }
        }
    }

    #[tokio::test]
    async fn empty_name_has_the_methods_of_a_name() {
        assert_eq!(
            allowed(Method::PUT, "/v1/orders/").await.as_deref(),
            Some("DELETE, GET, PATCH")
        );
    }

    #[tokio::test]
    async fn broker_and_unknown_paths_list_no_methods() {
        for path in ["/v2/", "/v2/catalog", "/v1/orders/melde-db/other", "/"] {
            assert_eq!(allowed(Method::PUT, path).await, None, "{path}");
        }
    }
}
