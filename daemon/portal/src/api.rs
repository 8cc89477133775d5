//! The JSON API below `/v1`.

mod description;
mod lists;
mod orders;
mod tickets;
pub mod wire;

use axum::Router;
use axum::routing::{delete, get, post};
use http::StatusCode;
use verbund_model::catalogue::OrderStep;
use verbund_model::view::Kind;

pub use self::description::DOCUMENT;
pub use self::tickets::{add_messages, is_visible};
use crate::exchange::{JSON, Reply};
use crate::routing::handler;
use crate::sign_in::jobs;

pub fn routes() -> Router {
    let describe =
        |_| async { Ok(Reply::bytes(StatusCode::OK, JSON, DOCUMENT.to_string().into())) };
    let end = |call| orders::step(call, |_| Ok(OrderStep::End {}));
    let mut router = Router::new()
        .route("/v1/openapi.json", get(handler(describe)))
        .route("/v1/catalogue", get(handler(lists::services)))
        .route("/v1/orders", get(handler(lists::orders)).post(handler(orders::place)))
        .route("/v1/incidents/{name}/messages", post(handler(tickets::message)))
        .route(jobs::PATH, post(handler(jobs::sign_in)))
        .route("/v1/statements", get(handler(lists::statements)));
    let mut by_name = vec![
        ("/v1/catalogue", get(handler(lists::service))),
        (
            "/v1/orders",
            get(handler(orders::get)).patch(handler(orders::change)).delete(handler(end)),
        ),
    ];

    for (path, kind) in [("/v1/incidents", Kind::Incident), ("/v1/changes", Kind::Change)] {
        let (list, open) =
            (move |call| tickets::list(call, kind), move |call| tickets::open(call, kind));
        router = router.route(path, get(handler(list)).post(handler(open)));
        by_name.push((path, delete(handler(move |call| tickets::close(call, kind)))));
    }

    for (step, read) in orders::STEPS {
        let take = handler(move |call| orders::step(call, read));
        router = router.route(&format!("/v1/orders/{{name}}/{step}"), post(take));
    }

    // An empty name gets the same answer as any other invalid name.
    for (path, methods) in by_name {
        router = router
            .route(&format!("{path}/"), methods.clone())
            .route(&format!("{path}/{{name}}"), methods);
    }
    router
}
