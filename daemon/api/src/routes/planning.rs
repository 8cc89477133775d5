//! `/v1/plan`, `/v1/why/{workload}`, `/v1/capacity`, `/v1/crypto/plan`, `/v1/hosting/plan`: questions
//! to the planner, which change nothing.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use http::HeaderMap;
use schemars::JsonSchema;
use serde::Deserialize;
use verbund_identity::envelope::MAX_PAYLOAD;
use verbund_machine::planner::{Report, SiteLoss};
use verbund_machine::{DryRun, HostingPlan};
use verbund_model::crypto::CryptoPlan;
use verbund_model::resource::{Cause, CryptoProfile, Hosting, Workload};
use verbund_model::{ClusterName, WorkloadName};

use crate::body::{json, query, workload_name};
use crate::caller::Caller;
use crate::description::{Description, MARKS};
use crate::port::{Consistency, Federation, Question};
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;

/// Maximum size of a crypto profile in bytes.
const MAX_PROFILE: usize = 16 * 1024;

/// The query for an answer from the state.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FreshQuery {
    /// Required freshness of the state.
    #[serde(default)]
    pub consistency: Consistency,
}

/// The query for the plan of a move.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveQuery {
    /// Name of the workload.
    workload: WorkloadName,
    /// Kind of move.
    cause: Move,
    /// Name of the target cluster. Required for `relocate`. For other moves, Verbund chooses a
    /// cluster if it is missing.
    to: Option<ClusterName>,
    /// Whether to return the placement at the end of the move, with its new standby, instead of the
    /// first step.
    #[serde(default)]
    settled: bool,
    /// With `settled`: name of a cluster that counts as cordoned, as during its drain.
    cordoned: Option<ClusterName>,
    /// Required freshness of the state.
    #[serde(default)]
    consistency: Consistency,
}

/// The kinds of moves that people can request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Move {
    /// Move away from a lost cluster, without waiting for the old copy.
    Failover,
    /// Planned move to another cluster.
    Relocate,
    /// Planned return to the cluster where the workload ran before its last move.
    Failback,
    /// Planned move to the standby, for practice.
    Drill,
}

impl Move {
    /// Returns the name in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Failover => "failover",
            Self::Relocate => "relocate",
            Self::Failback => "failback",
            Self::Drill => "drill",
        }
    }
}

impl From<Move> for Cause {
    fn from(cause: Move) -> Self {
        match cause {
            Move::Failover => Self::Failover,
            Move::Relocate => Self::Relocate,
            Move::Failback => Self::Failback,
            Move::Drill => Self::Drill,
        }
    }
}

pub fn describe_apply(to: &mut Description) {
    to.post(
        "/v1/plan",
        "planWorkload",
        "placement",
        "Returns where a workload would run if it were applied like this. Changes nothing.",
    )
    .for_users()
    .reads()
    .query::<FreshQuery>()
    .body::<Workload>()
    .problems(&[ProblemKind::Conflict, ProblemKind::Invalid, ProblemKind::NotFound])
    .answers::<DryRun>(200, "The plan.", &MARKS)
    .end();
}

/// Returns where a workload would be placed if it were applied as in the body.
pub async fn apply<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    parsed: Result<Query<FreshQuery>, QueryRejection>,
    body: Body,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    let fresh = query(parsed)?.consistency;
    let workload: Workload =
        json(&headers, body, MAX_PAYLOAD, service.settings.body_timeout).await?;
    answer(&service, &caller, fresh, Question::Apply(Box::new(workload))).await
}

pub fn describe_moved(to: &mut Description) {
    to.get(
        "/v1/plan",
        "planMove",
        "placement",
        "Returns what would happen if a workload were moved. Changes nothing.",
    )
    .for_users()
    .reads()
    .query::<MoveQuery>()
    .problems(&[ProblemKind::Conflict, ProblemKind::NotFound])
    .answers::<DryRun>(200, "The plan.", &MARKS)
    .end();
}

/// Returns what would happen if a workload were moved.
pub async fn moved<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    parsed: Result<Query<MoveQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    let MoveQuery { workload, cause, to, settled, cordoned, consistency } = query(parsed)?;
    answer(
        &service,
        &caller,
        consistency,
        Question::Move { workload, cause: cause.into(), to, settled, cordoned },
    )
    .await
}

pub fn describe_why(to: &mut Description) {
    to.get(
        "/v1/why/{workload}",
        "getReasons",
        "placement",
        "Returns, for each cluster, which rules prevent the workload from running there.",
    )
    .for_users()
    .reads()
    .path::<WorkloadName>("workload", "The workload.")
    .query::<FreshQuery>()
    .problems(&[ProblemKind::Malformed, ProblemKind::NotFound])
    .answers::<Report>(200, "The reasons.", &MARKS)
    .end();
}

/// Returns, for each cluster, which rules prevent the workload from running there.
pub async fn why<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<FreshQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    let workload = workload_name(path)?;
    answer(&service, &caller, query(parsed)?.consistency, Question::Why(workload)).await
}

pub fn describe_capacity(to: &mut Description) {
    to.get(
        "/v1/capacity",
        "getCapacity",
        "placement",
        "Returns, for each site, whether the federation can lose it now.",
    )
    .for_users()
    .reads()
    .query::<FreshQuery>()
    .answers::<Vec<SiteLoss>>(200, "One entry for each site.", &MARKS)
    .end();
}

/// Returns, for each site, whether the federation can lose it now.
pub async fn capacity<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    parsed: Result<Query<FreshQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    answer(&service, &caller, query(parsed)?.consistency, Question::Capacity).await
}

pub fn describe_crypto(to: &mut Description) {
    to.post(
        "/v1/crypto/plan",
        "planCrypto",
        "resources",
        "Returns the effects of a change of the crypto profile, and which nodes and keys do not support it. Changes \
         nothing.",
    )
    .for_users()
    .reads()
    .query::<FreshQuery>()
    .body::<CryptoProfile>()
    .answers::<CryptoPlan>(200, "The effects.", &MARKS)
    .end();
}

/// Returns the effects of a change to the crypto profile in the body, and which nodes and keys do
/// not support it.
pub async fn crypto<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    parsed: Result<Query<FreshQuery>, QueryRejection>,
    body: Body,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    let fresh = query(parsed)?.consistency;
    let profile: CryptoProfile =
        json(&headers, body, MAX_PROFILE, service.settings.body_timeout).await?;
    answer(&service, &caller, fresh, Question::Crypto(Box::new(profile))).await
}

pub fn describe_hosting(to: &mut Description) {
    to.post(
        "/v1/hosting/plan",
        "planHosting",
        "placement",
        "Returns the copies that a site's hosting would stop or move. Changes nothing.",
    )
    .for_users()
    .reads()
    .query::<FreshQuery>()
    .body::<Hosting>()
    .problems(&[ProblemKind::Invalid, ProblemKind::NotFound])
    .answers::<HostingPlan>(200, "The effects.", &MARKS)
    .end();
}

/// Returns the effects of the hosting in the body.
pub async fn hosting<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    parsed: Result<Query<FreshQuery>, QueryRejection>,
    body: Body,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    let fresh = query(parsed)?.consistency;
    let hosting: Hosting = json(&headers, body, MAX_PAYLOAD, service.settings.body_timeout).await?;
    answer(&service, &caller, fresh, Question::Hosting(Box::new(hosting))).await
}

/// Returns the state's answer to a question, for a caller who may read the state.
pub async fn answer<F: Federation>(
    service: &Arc<Service<F>>,
    caller: &Caller,
    fresh: Consistency,
    question: Question,
) -> Result<Response, Problem> {
    let reading = service.read_for(caller, fresh).await?;
    let marks = reading.headers();
    let (state, now) = (Arc::clone(&reading.view.state), service.federation.now());
    // Planning for every site may take a while, and must not block other requests.
    let answered = tokio::task::spawn_blocking(move || state.ask(&question, now)).await;
    let answered = answered.map_err(|_| Problem::timeout())?;
    match answered {
        Ok(value) => Ok((marks, Json(value)).into_response()),
        Err(refusal) => Err(Problem::from(refusal).headers(&marks)),
    }
}
