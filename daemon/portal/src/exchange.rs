//! A request of a known client, and the answer to it.

use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use axum::response::{IntoResponse, Response};
use http::header::{
    CACHE_CONTROL, CONTENT_TYPE, RETRY_AFTER, WWW_AUTHENTICATE, X_CONTENT_TYPE_OPTIONS,
};
use http::request::Parts;
use http::{HeaderName, HeaderValue, Request, StatusCode};
use http_body_util::{BodyExt as _, Limited};
use hyper::body::{Bytes, Incoming};
use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use verbund_api::{PROBLEM_TYPE, Problem, ProblemKind, VERBUND_INDEX};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::catalogue::{Offer, OfferVersion, Order, OrderName};
use verbund_model::document::Strict;
use verbund_model::resource::{Network, UserRole};
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, OrgName};
use verbund_operations::cache::mirror::Mirror;
use verbund_operations::documents::document;
use verbund_operations::services::catalogue;
use verbund_texts::{listed, t};

use crate::Portal;
use crate::gate::Caller;
use crate::sign_in::programs::Borrowed;

/// How long a client may take for its handshake, its headers or its body.
pub const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum size of a body in bytes.
const MAX_BODY: usize = 64 * 1024;
pub const JSON: &str = "application/json";

pub struct Call {
    pub portal: Arc<Portal>,
    pub caller: Arc<Caller>,
    /// The roles of a program that has sent a token instead of a password.
    pub borrowed: Option<Borrowed>,
    pub head: Parts,
    /// The id under which the answer and the log name this request.
    pub id: String,
    network: Network,
    body: Bytes,
}

impl Call {
    pub async fn read(
        portal: Arc<Portal>,
        (caller, borrowed): (Arc<Caller>, Option<Borrowed>),
        network: Network,
        request: Request<Incoming>,
        id: &str,
    ) -> Result<Self, Failure> {
        let (head, body) = request.into_parts();
        // Browsers send a remembered password with the requests of any page.
        if head.headers.contains_key(http::header::ORIGIN) {
            return Err(Failure::new(t!("portal-browser")).of_kind(ProblemKind::CrossOrigin));
        }

        let body = read_body(body).await?;
        Ok(Self { portal, caller, borrowed, head, id: id.to_owned(), network, body })
    }

    /// Returns the client for reading. Changes need [`Self::writer`].
    pub fn client(&self) -> &Client {
        &self.caller.client
    }

    /// Returns the client that signs changes. For a token, that writes a sign-in first.
    pub async fn writer(&self) -> Result<Client, Failure> {
        match &self.borrowed {
            Some(Borrowed { borrower, grant, .. }) => borrower.client(self.client(), grant).await,
            None => Ok(self.client().clone()),
        }
    }

    /// Fails if a token has none of these roles. A password has all roles of its user, which the log
    /// checks.
    pub fn needs(&self, roles: &[UserRole]) -> Result<(), Failure> {
        let has = self
            .borrowed
            .as_ref()
            .is_none_or(|one| roles.iter().any(|role| one.grant.roles.contains(role)));
        let lacking = || {
            Failure::new(t!(
                "sign-in-lacks-role",
                roles = listed(roles.iter().map(|role| role.as_str()))
            ))
            .of_kind(ProblemKind::NotAuthorised)
        };
        has.then_some(()).ok_or_else(lacking)
    }

    /// Logs who reads the sealed parts of an order, if a token says that.
    pub fn note_opened(&self, order: &str) {
        if let Some(Borrowed { borrower, .. }) = &self.borrowed {
            tracing::info!(subject = %borrower.subject, order, "opened the sealed parts of an order");
        }
    }

    /// Returns true if the client is the customer or the provider of an order.
    pub fn is_party(&self, order: &Order) -> bool {
        let is = |party: &OrgName, role| {
            self.caller.organisation == *party && self.needs(&[role]).is_ok()
        };
        is(&order.customer, UserRole::CloudServiceKunde)
            || is(&order.provider, UserRole::CloudServiceAnbieter)
    }

    /// Returns the segments of the path after the version, without decoding them.
    pub fn segments(&self) -> Vec<&str> {
        self.head.uri.path().split('/').skip(2).collect()
    }

    /// Returns the name in a path such as `/v1/orders/NAME`. An invalid name is not found.
    pub fn name<T: FromStr>(&self) -> Result<T, Failure> {
        self.segments().get(1).and_then(|name| name.parse().ok()).ok_or_else(not_found)
    }

    pub fn header(&self, name: &str) -> &str {
        header(&self.head, name)
    }

    pub fn parameters(&self) -> impl Iterator<Item = (String, String)> {
        parameters(&self.head)
    }

    pub fn query<T: DeserializeOwned + JsonSchema>(&self) -> Result<T, Failure> {
        read_query(&self.head)
    }

    pub fn json<T: DeserializeOwned + JsonSchema>(&self) -> Result<T, Failure> {
        read_json(&self.head, &self.body)
    }

    /// Returns false if this listener faces the internet, and the offer is not meant for it.
    pub fn shows(&self, offer: &Offer) -> bool {
        self.network != Network::Internet || offer.promises.networks.contains(&Network::Internet)
    }

    /// Returns the copy of the state for this request's client.
    pub fn mirror(&self) -> &Mirror {
        self.portal.mirror(&self.caller)
    }

    /// Like [`Self::shows`], for a version of an entry. What is unknown is not shown to the
    /// internet.
    pub async fn shows_version(
        &self,
        entry: &CatalogueName,
        version: Option<&OfferVersion>,
    ) -> bool {
        self.network != Network::Internet
            || catalogue::offer(self.mirror(), entry, version)
                .await
                .is_ok_and(|(_, offer)| self.shows(&offer))
    }

    /// Like [`Self::shows`], for what belongs to an order or a workload.
    pub async fn shows_order(&self, name: &OrderName) -> bool {
        match self.mirror().one_typed::<Order>(Kind::Order, name.as_str()) {
            Some(order) => self.shows_version(&order.entry, Some(&order.version)).await,
            None => self.network != Network::Internet,
        }
    }

    /// Hides what concerns the portal's operator, such as paths and addresses, and logs it instead.
    pub fn explained(&self, failure: Failure) -> Failure {
        let (kind, text) = match failure.kind() {
            Some(
                ProblemKind::Unauthenticated | ProblemKind::UnknownKey | ProblemKind::KeyRevoked,
            ) => (ProblemKind::NotAuthorised, t!("portal-user-refused")),
            Some(kind) if kind.status().is_client_error() => return failure,
            Some(ProblemKind::OutcomeUnknown) => {
                (ProblemKind::OutcomeUnknown, t!("portal-outcome-unknown"))
            }
            Some(_) if failure.is_unreachable() => {
                (ProblemKind::NoQuorum, t!("portal-unreachable"))
            }
            Some(_) => (ProblemKind::NoQuorum, t!("portal-unavailable")),
            None => (ProblemKind::Internal, t!("portal-internal", id = self.id.as_str())),
        };

        let error = verbund_view::clean_text(&failure.to_string());
        tracing::warn!(
            client = self.caller.name,
            request = self.id,
            error,
            "cannot answer a request"
        );
        Failure::new(text).of_kind(kind)
    }
}

/// Fails if a body is too large or too slow.
pub async fn read_body(body: Incoming) -> Result<Bytes, Failure> {
    match tokio::time::timeout(READ_TIMEOUT, Limited::new(body, MAX_BODY).collect()).await {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        Ok(Err(_)) => {
            Err(Failure::new(t!("portal-body-large", most = MAX_BODY))
                .of_kind(ProblemKind::TooLarge))
        }
        Err(_) => Err(Failure::new(t!("portal-body-slow")).of_kind(ProblemKind::BodyTimeout)),
    }
}

pub fn header<'a>(head: &'a Parts, name: &str) -> &'a str {
    head.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

pub fn parameters(head: &Parts) -> impl Iterator<Item = (String, String)> {
    form_urlencoded::parse(head.uri.query().unwrap_or_default().as_bytes()).into_owned()
}

/// Reads the query strictly. Only the parameters in `NUMBERS` are numbers. Unlike axum's
/// extractors, this function and [`read_json`] explain their errors in the client's language.
pub fn read_query<T: DeserializeOwned + JsonSchema>(head: &Parts) -> Result<T, Failure> {
    const NUMBERS: [&str; 2] = ["limit", "resourceVersion"];
    let (bad, mut fields) =
        (|reason| Failure::new(reason).of_kind(ProblemKind::BadQuery), Map::new());
    for (name, text) in parameters(head) {
        // The description allows no number beyond int64.
        let number = text.parse::<i64>().ok().filter(|_| NUMBERS.contains(&name.as_str()));
        if fields.insert(name, number.map_or_else(|| text.into(), Value::from)).is_some() {
            return Err(bad(t!("portal-query-twice")));
        }
    }
    document::names::read("", &fields.into()).map_err(bad)
}

/// Reads the body, which must be a JSON object.
pub fn read_json<T: DeserializeOwned + JsonSchema>(
    head: &Parts,
    body: &[u8],
) -> Result<T, Failure> {
    if !header(head, "content-type")
        .split(';')
        .next()
        .is_some_and(|kind| kind.trim().eq_ignore_ascii_case(JSON))
    {
        return Err(
            Failure::new(t!("portal-media-type")).of_kind(ProblemKind::UnsupportedMediaType)
        );
    }
    let malformed = |reason| Failure::new(reason).of_kind(ProblemKind::Malformed);
    match serde_json::from_slice(body) {
        Ok(Strict(object @ Value::Object(_))) => {
            document::names::read("", &object).map_err(malformed)
        }
        Ok(_) => Err(malformed(t!("portal-not-object"))),
        Err(error) => Err(malformed(verbund_texts::parse_error(&error.to_string()))),
    }
}

pub fn not_found() -> Failure {
    Failure::new(t!("portal-not-found")).of_kind(ProblemKind::NotFound)
}

pub struct Reply(pub Response);

impl Reply {
    pub fn bytes(status: StatusCode, media_type: &str, content: Vec<u8>) -> Self {
        let mut response = Response::new(content.into());
        *response.status_mut() = status;
        let reply = Self(response).header(CONTENT_TYPE, media_type);
        let reply =
            reply.header(CACHE_CONTROL, "no-store").header(X_CONTENT_TYPE_OPTIONS, "nosniff");
        match status {
            StatusCode::UNAUTHORIZED => {
                reply.header(WWW_AUTHENTICATE, "Basic realm=\"verbund\", charset=\"UTF-8\"")
            }
            StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE => {
                reply.header(RETRY_AFTER, "1")
            }
            _ => reply,
        }
    }

    pub fn json(status: StatusCode, value: &impl Serialize) -> Self {
        // The types of answers have only texts as keys, so this cannot fail.
        Self::bytes(status, JSON, serde_json::to_vec(value).unwrap_or_default())
    }

    /// Returns problem details (RFC 9457). Remedies are left out, because they name commands of
    /// `verbund`.
    pub fn problem(failure: &Failure, id: &str) -> Self {
        let kind = failure.kind().unwrap_or(ProblemKind::Internal);
        let document = Problem::with_detail(kind, || failure.problem().to_owned())
            .document(verbund_texts::lang(), id);
        Self::json(kind.status(), &document).header(CONTENT_TYPE, PROBLEM_TYPE)
    }

    #[must_use]
    pub fn header(mut self, name: HeaderName, value: &str) -> Self {
        self.0
            .headers_mut()
            .extend(HeaderValue::from_str(value).ok().map(|value| (Some(name), value)));
        self
    }

    /// Adds the index of the state that the answer shows.
    #[must_use]
    pub fn at(self, index: u64) -> Self {
        self.header(VERBUND_INDEX, &index.to_string())
    }
}

impl IntoResponse for Reply {
    fn into_response(self) -> Response {
        self.0
    }
}
