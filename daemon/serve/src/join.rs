//! The contact's side of joining: an HTTP service for callers without a certificate.

mod challenge;
pub mod limiter;

use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::extract::{DefaultBodyLimit, Extension, Path, State};
use axum::http::header::RETRY_AFTER;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use rand::Rng as _;
use verbund_api::ProblemKind;
use verbund_identity::{Directive, SignatureVerifier as _, Statement, sha256};
use verbund_join::protocol::{
    AdmissionStatus, Admitted, CHALLENGE_INFO, Challenge, ChallengeRequest, ExclusionRequest,
    Hello, JoinRefusal, JoinRequest, MAX_MESSAGE, Member, Membership, Time,
};
use verbund_keys::AwsVerifier;
use verbund_machine::State as Machine;
use verbund_model::resource::{Admission, Der, Node, NodeStanding, SignedDirective, Site};
use verbund_model::{Accepted, Command, Hash, NodeId, Outcome};
use verbund_node::{Clock as _, NodeHandle, SignedRoster, SubmitError, Submitted, SystemClock};

use self::challenge::Challenges;
use self::limiter::Limiter;
use crate::excluded;

/// Limits for the attempts in a time window, per address and in total. Polling for approvals
/// counts, too, but is slower.
const WINDOW: Duration = Duration::from_secs(10);
const PER_ADDRESS: u32 = 200;
const IN_ALL: u32 = 1_000;

struct Contact {
    node: NodeHandle,
    genesis: Vec<u8>,
    limiter: Mutex<Limiter>,
    challenges: Mutex<Challenges>,
}

/// Returns the routes of the join protocol. Each request carries its source address as an extension
/// of type [`IpAddr`].
pub fn router(node: NodeHandle, genesis: Vec<u8>) -> Router {
    let contact = Contact {
        node,
        genesis,
        limiter: Mutex::new(Limiter::new(WINDOW, PER_ADDRESS, IN_ALL, Instant::now())),
        challenges: Mutex::default(),
    };
    Router::new()
        .route("/join/v1/hello", get(hello))
        .route("/join/v1/time", get(time))
        .route("/join/v1/challenge", post(give_challenge))
        .route("/join/v1/request", post(request))
        .route("/join/v1/admissions/{hash}", get(admission))
        .route("/join/v1/nodes/{node}", get(membership))
        .route("/join/v1/nodes/{node}/exclusion", post(exclusion))
        .route("/join/v1/roster", post(roster))
        .layer(DefaultBodyLimit::max(MAX_MESSAGE))
        .with_state(Arc::new(contact))
}

/// A refusal as an HTTP response.
pub struct Refused(pub JoinRefusal);

impl From<JoinRefusal> for Refused {
    fn from(refusal: JoinRefusal) -> Self {
        Self(refusal)
    }
}

impl IntoResponse for Refused {
    fn into_response(self) -> Response {
        use JoinRefusal as R;
        let Self(refusal) = self;
        let status = match &refusal {
            R::TooMany { .. } => StatusCode::TOO_MANY_REQUESTS,
            R::Malformed { .. } => StatusCode::BAD_REQUEST,
            R::Challenge { .. } => StatusCode::FORBIDDEN,
            // The same status as in the API.
            R::Refused { refusal } => ProblemKind::from(refusal).status(),
            R::TurnedDown { .. } => StatusCode::GONE,
            R::NotFound => StatusCode::NOT_FOUND,
            R::Unavailable { .. } => StatusCode::SERVICE_UNAVAILABLE,
        };
        let seconds = if let R::TooMany { seconds } = &refusal { Some(*seconds) } else { None };
        let mut response = (status, Json(refusal)).into_response();
        response
            .headers_mut()
            .extend(seconds.map(|seconds| (RETRY_AFTER, HeaderValue::from(seconds))));
        response
    }
}

impl Contact {
    fn admit(&self, source: IpAddr) -> Result<(), JoinRefusal> {
        // The counters are still usable if a thread panicked while it held the lock.
        let mut limiter = self.limiter.lock().unwrap_or_else(PoisonError::into_inner);
        limiter
            .admit(source, Instant::now())
            .map_err(|left| JoinRefusal::TooMany { seconds: left.as_secs() + 1 })
    }
}

async fn hello(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
) -> Result<Json<Hello>, Refused> {
    contact.admit(source)?;
    let (state, _) = contact.node.read_stale();
    let federation = &state.federation().value;
    Ok(Json(Hello {
        federation: federation.id,
        name: federation.name.clone(),
        generation: federation.generation,
    }))
}

/// Receives a signed list of the members. The answer does not show whether this node uses it.
async fn roster(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
    Json(signed): Json<SignedRoster>,
) -> Result<StatusCode, Refused> {
    contact.admit(source)?;
    crate::start::waiting(|| contact.node.take_roster(&signed));
    Ok(StatusCode::NO_CONTENT)
}

/// Returns this node's clock. There is no rate limit, because a refusal would cost as much.
async fn time() -> Json<Time> {
    Json(Time { now: SystemClock.now() })
}

async fn give_challenge(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
    Json(wanted): Json<ChallengeRequest>,
) -> Result<Json<Challenge>, Refused> {
    contact.admit(source)?;
    let (mut id, mut secret) = ([0; 32], [0; 32]);
    rand::rng().fill_bytes(&mut id);
    rand::rng().fill_bytes(&mut secret);
    let sealed = verbund_keys::seal(&wanted.sealing_key, CHALLENGE_INFO, &id, &secret)
        .map_err(|e| JoinRefusal::Malformed { reason: format!("sealingKey: {e}") })?;
    let mut challenges = contact.challenges.lock().unwrap_or_else(PoisonError::into_inner);
    challenges.put(Hash(id), Hash(secret), wanted.invitation, wanted.sealing_key, Instant::now());
    Ok(Json(Challenge { id: Hash(id), sealed: Der(sealed) }))
}

async fn request(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
    Json(join): Json<JoinRequest>,
) -> Result<Json<AdmissionStatus>, Refused> {
    contact.admit(source)?;
    let statement = Statement::from_payload(&join.envelope.payload)
        .map_err(|e| JoinRefusal::Malformed { reason: e.to_string() })?;
    let Command::RequestAdmission { request, .. } = &statement.command else {
        let reason = "the envelope must contain the command requestAdmission".into();
        return Err(JoinRefusal::Malformed { reason }.into());
    };

    contact
        .challenges
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .answer(
            &join.challenge,
            &join.answer,
            &join.envelope.key,
            &request.sealing_key,
            Instant::now(),
        )
        .map_err(|reason| JoinRefusal::Challenge { reason: reason.to_owned() })?;

    let subject = sha256(&join.envelope.payload);
    match contact.node.submit(join.envelope.to_bytes()).await {
        Ok(Submitted { outcome: Outcome::Refused(refusal), .. })
        | Err(SubmitError::Refused(refusal)) => Err(JoinRefusal::Refused { refusal }.into()),
        Ok(Submitted {
            outcome: Outcome::Accepted(Accepted::Waiting { have, need, .. }), ..
        }) => Ok(Json(AdmissionStatus { subject, have, need, admitted: None })),
        Ok(Submitted { outcome: Outcome::Accepted(_), .. }) => {
            Ok(Json(status_of(&contact, subject).await?))
        }
        Err(error) => Err(JoinRefusal::Unavailable { reason: error.to_string() }.into()),
    }
}

async fn admission(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
    Path(hash): Path<String>,
) -> Result<Json<AdmissionStatus>, Refused> {
    contact.admit(source)?;
    let subject = hash.parse().map_err(|e: verbund_model::id::HashError| {
        JoinRefusal::Malformed { reason: e.to_string() }
    })?;
    Ok(Json(status_of(&contact, subject).await?))
}

/// Returns whether a node was removed, as far as this node knows. A removal is permanent, so an old
/// state can lack it, but is never wrong about it.
async fn membership(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
    Path(node): Path<String>,
) -> Result<Json<Membership>, Refused> {
    contact.admit(source)?;
    let node = parse(&node)?;
    let (state, _) = contact.node.read_stale();
    let known = state.node(&node).ok_or(JoinRefusal::NotFound)?;
    Ok(Json(Membership { node, removed: known.value.standing == NodeStanding::Removed }))
}

/// Returns the directive that excluded the site of a node, only to that node. Strangers must not
/// learn the reason.
async fn exclusion(
    State(contact): State<Arc<Contact>>,
    Extension(source): Extension<IpAddr>,
    Path(node): Path<String>,
    Json(asked): Json<ExclusionRequest>,
) -> Result<Json<SignedDirective>, Refused> {
    contact.admit(source)?;
    let node = parse(&node)?;
    let (state, _) = contact.node.read_stale();
    let known = &state.node(&node).ok_or(JoinRefusal::NotFound)?.value;
    let key = &state.key(&known.key).ok_or(JoinRefusal::NotFound)?.value.key;
    let question = Directive::question_of_excluded(&state.federation().value.id, node);
    if !AwsVerifier.verify(key, &question, &asked.signature.0) {
        return Err(JoinRefusal::NotFound.into());
    }
    let held = excluded::directive(&contact.node, &known.site).ok_or(JoinRefusal::NotFound)?;
    Ok(Json(held.signed))
}

fn parse(node: &str) -> Result<NodeId, JoinRefusal> {
    node.parse().map_err(|e: verbund_model::id::NodeIdError| JoinRefusal::Malformed {
        reason: e.to_string(),
    })
}

async fn status_of(contact: &Contact, subject: Hash) -> Result<AdmissionStatus, JoinRefusal> {
    let state = contact
        .node
        .read()
        .await
        .map_err(|e| JoinRefusal::Unavailable { reason: e.to_string() })?;
    let admission = &state.admission(&subject).ok_or(JoinRefusal::NotFound)?.value;
    if let Some(refused) = &admission.refused {
        return Err(JoinRefusal::TurnedDown { by: refused.by, reason: refused.reason.clone() });
    }
    let federation = &state.federation().value;
    let have = verbund_join::counted(federation, &admission.approvals).len();
    Ok(AdmissionStatus {
        subject,
        have: u32::try_from(have).unwrap_or(u32::MAX),
        need: federation.coordinators.threshold,
        admitted: admitted(&state, admission, &contact.genesis),
    })
}

fn admitted(state: &Machine, admission: &Admission, genesis: &[u8]) -> Option<Admitted> {
    let node = admission.admitted?;
    Some(Admitted {
        node,
        index: state.applied().index,
        genesis: Der(genesis.to_vec()),
        members: members(state),
    })
}

/// Returns the active nodes of the federation, with what is needed to authenticate and reach them.
fn members(state: &Machine) -> Vec<Member> {
    let member = |node: &Node, site: &Site| Member {
        node: node.id,
        site: node.site.clone(),
        organisation: site.organisation.clone(),
        anchors: site.anchors.clone(),
        addresses: node.addresses.clone(),
    };
    state.active_nodes().map(|(node, site)| member(&node.value, &site.value)).collect()
}
