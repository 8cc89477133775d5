//! The JSON API below `/v1`.

mod description;
mod lists;
mod orders;
mod tickets;
pub mod wire;

use http::StatusCode;
use http::header::ALLOW;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_model::view::Kind;
use verbund_texts::t;

pub use self::tickets::is_visible;
use crate::exchange::{Call, JSON, Reply, not_found};

pub async fn answer(call: &Call<'_>, id: &str) -> Result<Reply, Failure> {
    let segments = if call.head.uri.path().starts_with("/v1/") { call.segments() } else { Vec::new() };
    match (call.head.method.as_str(), &segments[..]) {
        ("GET", ["openapi.json"]) => Ok(Reply::bytes(StatusCode::OK, JSON, description::DOCUMENT.to_string().into())),
        ("GET", ["catalogue"]) => lists::services(call).await,
        ("GET", ["catalogue", name]) => lists::service(call, &named(name)?).await,
        ("GET", ["orders"]) => lists::orders(call).await,
        ("GET", ["statements"]) => lists::statements(call).await,
        ("POST", ["orders"]) => orders::place(call).await,
        ("GET", ["orders", name]) => orders::show(call, &named(name)?, StatusCode::OK).await,
        ("PATCH", ["orders", name]) => orders::change(call, &named(name)?).await,
        ("DELETE", ["orders", name]) => orders::step(call, &named(name)?, None).await,
        ("POST", ["orders", name, step]) => orders::step(call, &named(name)?, Some(step)).await,
        ("GET", ["incidents"]) => tickets::list(call, Kind::Incident).await,
        ("GET", ["changes"]) => tickets::list(call, Kind::Change).await,
        ("POST", ["incidents"]) => tickets::open(call, Kind::Incident).await,
        ("POST", ["changes"]) => tickets::open(call, Kind::Change).await,
        ("DELETE", ["incidents", name]) => tickets::close(call, Kind::Incident, named(name)?).await,
        ("DELETE", ["changes", name]) => tickets::close(call, Kind::Change, named(name)?).await,
        _ => {
            let methods = description::methods(&segments).ok_or_else(no_such_path)?;
            let failure = Failure::new(t!("problem-method-not-allowed")).of_kind(ProblemKind::MethodNotAllowed);
            Ok(Reply::problem(&failure, id).header(ALLOW, &methods))
        }
    }
}

fn no_such_path() -> Failure {
    Failure::new(t!("problem-no-such-path")).of_kind(ProblemKind::NoSuchPath)
}

/// Nothing can have an invalid name.
fn named<T: std::str::FromStr>(text: &str) -> Result<T, Failure> {
    text.parse().map_err(|_| not_found())
}
