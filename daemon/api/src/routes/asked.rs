//! `/v1/workloads/{name}/logs`, `/events`, `/pods`, `/rollout`, `/data`, `/dry-run` and `/proof`:
//! questions about a workload that are answered where it runs.
//!
//! The agents of the clusters where the workload has a copy answer, for `/data` also those where it
//! had one. For `/dry-run`, a cluster's API server tries the workload before it is applied. The
//! answers are the customer's data, so they are passed on and stored nowhere.
//!
//! `/v1/reports` and `/v1/bundles` work in the same way. The nodes of a site answer them.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_agent_core::{
    AgentAnswer, Clearing, ClusterEvent, Inventory, LogLine, LogQuery, ProofQuery, Proofs,
    Question, Rollout, ServerDryRun, TriedObject, WorkloadData,
};
use verbund_identity::AskedBy;
use verbund_identity::envelope::MAX_PAYLOAD;
use verbund_model::resource::Workload;
use verbund_model::view::Kind;
use verbund_model::{ClusterName, Phrase, Refusal, WorkloadName};
use verbund_texts::{Lang, lang, t, within};

use crate::body::{bad_query, json, malformed_because, query, workload_name};
use crate::caller::Caller;
use crate::description::{Description, MARKS, Operation};
use crate::language::preferred_language;
use crate::port::{Consistency, CopyAnswer, Federation, Needs, NoAnswer, SignedQuestion};
use crate::problem::{Problem, ProblemKind};
use crate::service::{Service, reader_name};
use crate::wire::{
    Answers, BundleAnswer, BundleQuery, CopyFailed, CopyFound, MAX_DRY_RUN, ReportAnswer,
    ReportQuery, VERBUND_ASKED, read_asked,
};

/// Maximum number of lines of each container.
pub const MAX_TAIL: u32 = 10_000;
/// Number of lines of each container if the request sets none.
const TAIL: u32 = 100;
/// Maximum length of the name of a pod or container (RFC 1123, as in Kubernetes).
const MAX_NAME: usize = 253;

/// The query for log lines.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LogsQuery {
    /// Returns only lines from this cluster.
    cluster: Option<ClusterName>,
    /// Returns only lines of the pod with this name.
    #[schemars(length(min = 1, max = MAX_NAME))]
    pod: Option<String>,
    /// Returns only lines of containers with this name.
    #[schemars(length(min = 1, max = MAX_NAME))]
    container: Option<String>,
    /// Maximum number of lines of each container (default: 100). The last ones are returned.
    #[schemars(range(max = MAX_TAIL))]
    tail: Option<u32>,
    /// Returns only lines written at this time or later, in milliseconds since 1970.
    since: Option<u64>,
    /// Whether to return the log of each container's previous run instead of the current one.
    #[serde(default)]
    previous: bool,
}

/// The query for events, pods, the roll-out and data of a workload.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EventsQuery {
    /// Returns only results from this cluster.
    cluster: Option<ClusterName>,
}

/// A request that names only a workload, and perhaps a cluster.
type PlainRequest = (
    Caller,
    HeaderMap,
    Result<Path<String>, PathRejection>,
    Result<Query<EventsQuery>, QueryRejection>,
);

pub fn describe_logs(to: &mut Description) {
    of_workload(to.get(
        "/v1/workloads/{name}/logs",
        "getLogs",
        "placement",
        "Returns the last log lines of a workload's containers, wherever it runs.",
    ))
    .more(
        "Allowed for the Softwarebetreiber of the workload's organisation and the Plattformbetreiber of a copy's site. \
         Each site checks the caller itself. The lines are not stored anywhere on the way.",
    )
    .query::<LogsQuery>()
    .problems(&[ProblemKind::Malformed])
    .answers::<Answers<LogLine>>(200, "The result for each copy, or the reason why there is none.", &MARKS)
    .end();
}

/// Returns the last log lines of a workload's containers.
pub async fn logs<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<LogsQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let (workload, wanted) = (workload_name(path)?, query(parsed)?);
    let tail = wanted.tail.unwrap_or(TAIL);
    if tail > MAX_TAIL {
        return Err(bad_query("tail", || t!("problem-query-tail", max = MAX_TAIL)));
    }
    for (parameter, value) in [("pod", &wanted.pod), ("container", &wanted.container)] {
        if value.as_ref().is_some_and(|value| value.is_empty() || value.len() > MAX_NAME) {
            return Err(bad_query(parameter, || t!("problem-query-name")));
        }
    }

    let LogsQuery { cluster, pod, container, since, previous, .. } = wanted;
    let question = Question::Logs(LogQuery { workload, pod, container, tail, since, previous });
    let found = |found| match found {
        AgentAnswer::Logs(lines) => Some(lines),
        _ => None,
    };
    answer(&service, &caller, &headers, (question, cluster), found).await
}

pub fn describe_events(to: &mut Description) {
    of_workload(to.get(
        "/v1/workloads/{name}/events",
        "getEvents",
        "placement",
        "Returns the Kubernetes events of a workload's objects, wherever it runs.",
    ))
    .more(
        "Allowed for the same roles as the logs, and for auditors and coordinators. Each site checks the caller \
         itself. The events are not stored anywhere on the way.",
    )
    .query::<EventsQuery>()
    .problems(&[ProblemKind::Malformed])
    .answers::<Answers<ClusterEvent>>(200, "The result for each copy, or the reason why there is none.", &MARKS)
    .end();
}

/// Returns the Kubernetes events of a workload's objects.
pub async fn events<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    request: PlainRequest,
) -> Result<Response, Problem> {
    let found = |found| match found {
        AgentAnswer::Events(events) => Some(events),
        _ => None,
    };
    answer_plain(&service, request, Question::Events, found).await
}

pub fn describe_rollout(to: &mut Description) {
    of_workload(to.get(
        "/v1/workloads/{name}/rollout",
        "getRollout",
        "placement",
        "Returns for each active copy which version of the workload it runs, and whether that is ready.",
    ))
    .more("Allowed for the same roles as the events. A copy has no item until its agent has checked it.")
    .query::<EventsQuery>()
    .problems(&[ProblemKind::Malformed])
    .answers::<Answers<Rollout>>(200, "The result for each copy, or the reason why there is none.", &MARKS)
    .end();
}

/// Returns the progress of a workload's active copies.
pub async fn rollout<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    request: PlainRequest,
) -> Result<Response, Problem> {
    let found = |found| match found {
        AgentAnswer::Rollout(rollout) => Some(rollout),
        _ => None,
    };
    answer_plain(&service, request, Question::Rollout, found).await
}

pub fn describe_pods(to: &mut Description) {
    of_workload(to.get(
        "/v1/workloads/{name}/pods",
        "getPods",
        "placement",
        "Returns for each copy the workload's objects and their pods, with images, readiness and restarts.",
    ))
    .more("Allowed for the same roles as the events. Each copy has one item. The answer is not stored.")
    .query::<EventsQuery>()
    .problems(&[ProblemKind::Malformed])
    .answers::<Answers<Inventory>>(200, "The result for each copy, or the reason why there is none.", &MARKS)
    .end();
}

/// Returns the objects and pods of a workload's copies.
pub async fn pods<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    request: PlainRequest,
) -> Result<Response, Problem> {
    let found = |found| match found {
        AgentAnswer::Pods(inventory) => Some(inventory),
        _ => None,
    };
    answer_plain(&service, request, Question::Pods, found).await
}

/// The query for a workload's data.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DataQuery {
    /// Returns only results from this cluster.
    cluster: Option<ClusterName>,
    /// Whether to add the `usage` of each object.
    #[serde(default)]
    usage: bool,
}

pub fn describe_data(to: &mut Description) {
    of_workload(to.get(
        "/v1/workloads/{name}/data",
        "getData",
        "placement",
        "Returns the workload's objects that may contain data, also in clusters that its copy has left.",
    ))
    .more(
        "Allowed for the same roles as the events. Without a cluster, all clusters are asked in which the workload may \
         have left data. Each site checks the caller itself. The answer is not stored.",
    )
    .query::<DataQuery>()
    .problems(&[ProblemKind::Malformed])
    .answers::<Answers<WorkloadData>>(200, "The objects in each cluster, or the reason why they are unknown.", &MARKS)
    .end();
}

/// Returns a workload's objects that may contain data, from all clusters.
pub async fn data<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<DataQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let (workload, DataQuery { cluster, usage }) = (workload_name(path)?, query(parsed)?);
    let question = if usage { Question::Stored(workload) } else { Question::Data(workload) };
    answer(&service, &caller, &headers, (question, cluster), of_data).await
}

/// The query to delete kept data. The caller signs all values.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClearQuery {
    /// Name of the cluster.
    cluster: ClusterName,
    /// Last epoch of the workload, as in its placement. The request becomes void when the workload
    /// gets the next epoch.
    epoch: u64,
    /// The kept objects to delete, each as `Kind/name`, separated by commas. Without it, everything
    /// is deleted that a former copy left.
    objects: Option<String>,
}

pub fn describe_clear(to: &mut Description) {
    of_workload(to.delete(
        "/v1/workloads/{name}/data",
        "clearData",
        "placement",
        "Deletes kept objects, or everything that a former copy left in a cluster, including its namespace.",
    ))
    .more(
        "Allowed for the Softwarebetreiber of the workload's organisation. Where a copy should run, it must name \
         the objects. The answer lists what was found; its deletion has then begun.",
    )
    .query::<ClearQuery>()
    .problems(&[ProblemKind::Conflict, ProblemKind::Malformed])
    .answers::<Answers<WorkloadData>>(200, "The objects in each cluster, or the reason why they are unknown.", &MARKS)
    .end();
}

/// Deletes kept data in a cluster.
pub async fn clear<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<ClearQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let (workload, ClearQuery { cluster, epoch, objects }) = (workload_name(path)?, query(parsed)?);
    let objects = objects.iter().flat_map(|all| all.split(',')).map(str::to_owned).collect();
    let question = Question::Clear(Clearing { workload, cluster: cluster.clone(), epoch, objects });
    answer(&service, &caller, &headers, (question, Some(cluster)), of_data).await
}

/// The query for a dry run.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DryRunQuery {
    /// Name of the cluster whose API server checks the workload.
    cluster: ClusterName,
}

pub fn describe_dry_run(to: &mut Description) {
    of_workload(to.post(
        "/v1/workloads/{name}/dry-run",
        "dryRunWorkload",
        "placement",
        "Returns how a cluster's API server would answer if the workload were applied like this. Changes nothing.",
    ))
    .more(
        "Allowed for users who may apply the workload. Each site checks the caller itself. An API server accepts \
         objects only in an existing namespace: if the workload has none, an empty one is created for the duration of \
         the call.",
    )
    .query::<DryRunQuery>()
    .body::<Workload>()
    .problems(&[ProblemKind::Conflict])
    .answers::<Answers<TriedObject>>(200, "The result for each object, or the reason why it is unknown.", &MARKS)
    .end();
}

/// Returns how a cluster's API server would answer if the workload in the body were applied.
pub async fn dry_run<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<DryRunQuery>, QueryRejection>,
    body: Body,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let (name, cluster) = (workload_name(path)?, query(parsed)?.cluster);
    let workload: Workload =
        json(&headers, body, MAX_DRY_RUN, service.settings.body_timeout).await?;
    if workload.name != name {
        let (found, wanted) = (workload.name.as_str(), name.as_str());
        return Err(malformed_because(|| {
            t!("problem-malformed-workload", found = found, wanted = wanted)
        }));
    }

    let question = Question::DryRun(Box::new(ServerDryRun { cluster: cluster.clone(), workload }));
    let found = |found| match found {
        AgentAnswer::DryRun(objects) => Some(objects),
        _ => None,
    };
    answer(&service, &caller, &headers, (question, Some(cluster)), found).await
}

/// The query for a proof. The caller signs the time.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProveQuery {
    /// Name of the standby's cluster.
    cluster: ClusterName,
    /// The `time` of an earlier answer. Without it, a new proof begins, and replaces any other.
    time: Option<u64>,
}

pub fn describe_proof(to: &mut Description) {
    of_workload(to.post(
        "/v1/workloads/{name}/proof",
        "proveCopy",
        "placement",
        "Lets the standby restore and check its copies of snapshots on clones, and returns how far it is.",
    ))
    .more(
        "Allowed for users who may drill the workload. Repeat it with the `time` of the first answer until no claim is \
         pending. The copies stay unchanged, and the standby removes the clones after twice the workload's `rpo`.",
    )
    .query::<ProveQuery>()
    .problems(&[ProblemKind::Malformed])
    .answers::<Answers<Proofs>>(200, "The state of the proof, or the reason why it is unknown.", &MARKS)
    .end();
}

/// Begins a proof of the standby's copies of snapshots, or returns its state.
pub async fn prove<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<ProveQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let (workload, ProveQuery { cluster, time }) = (workload_name(path)?, query(parsed)?);

    let question = Question::Proof(ProofQuery { workload, time });
    let found = |found| match found {
        AgentAnswer::Proof(proofs) => Some(proofs),
        _ => None,
    };
    answer(&service, &caller, &headers, (question, Some(cluster)), found).await
}

pub fn describe_report(to: &mut Description) {
    signed(to.post(
        "/v1/reports",
        "getReport",
        "placement",
        "Returns the results of the federation's rules for a cluster or a site.",
    ))
    .more(
        "Allowed for the site's Plattformbetreiber, for coordinators, and for auditors of the site's organisation \
         or of a Koordinierungsstelle. A Softwarebetreiber gets the lines about its own workloads. Only the Plattformbetreiber may set `run` and `trial`. The site checks the caller \
         itself.",
    )
    .body::<ReportQuery>()
    .answers::<ReportAnswer>(200, "The report, or the reason why there is none.", &MARKS)
    .end();
}

/// Returns the report about a cluster or a site.
pub async fn report<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let query: ReportQuery =
        json(&headers, body, MAX_PAYLOAD, service.settings.body_timeout).await?;
    let (by, subject) = (proof(&headers)?, query.subject.clone());
    let marks = service.read_for(&caller, Consistency::Stale).await?.headers();

    let asked = service.in_time(service.federation.ask_report(query, by)).await;
    let answer = match asked.ok_or_else(Problem::timeout)? {
        Ok((_, Ok(answer))) => answer,
        Ok((_, Err(NoAnswer::Refused(refusal)))) | Err(refusal) => {
            return Err(Problem::from(refusal).headers(&marks));
        }
        Ok((site, Err(why))) => {
            let (reason, detail) = within(preferred_language(&headers), || match why {
                NoAnswer::Older => ("older", t!("rules-site-older", site = site.as_str())),
                why => explained(why, subject.name(), site.as_str()),
            });
            let failed = Some(CopyFailed { reason: reason.to_owned(), detail });
            ReportAnswer { failed, ..ReportAnswer::default() }
        }
    };
    Ok((marks, Json(answer)).into_response())
}

pub fn describe_bundle(to: &mut Description) {
    signed(to.post(
        "/v1/bundles",
        "getBundle",
        "placement",
        "Returns the bundle of a workload, with its key sealed for the caller.",
    ))
    .more(
        "Allowed for users who may apply the workload. A site that can open the bundle checks the caller itself. \
         No other site can read the answer.",
    )
    .body::<BundleQuery>()
    .answers::<BundleAnswer>(200, "The bundle, or the reason why there is none.", &MARKS)
    .end();
}

/// Returns the bundle of a workload to its owner.
pub async fn bundle<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let query: BundleQuery =
        json(&headers, body, MAX_PAYLOAD, service.settings.body_timeout).await?;
    let by = proof(&headers)?;

    let reading = service.read_for(&caller, Consistency::Stale).await?;
    let (marks, name) = (reading.headers(), query.workload.to_string());
    if reading.view.state.get(Kind::Workload, &name).is_none() {
        let what = Phrase::Resource(Kind::Workload, name);
        return Err(Problem::from(Refusal::NotFound { what }).headers(&marks));
    }
    drop(reading);

    let asked = service.in_time(service.federation.ask_bundle(query, by)).await;
    let answer = match asked.ok_or_else(Problem::timeout)? {
        Ok((_, Ok(found))) => BundleAnswer { found: Some(found), failed: None },
        Err(refusal) => return Err(Problem::from(refusal).headers(&marks)),
        Ok((site, Err(why))) => {
            let (reason, detail) = within(preferred_language(&headers), || match why {
                NoAnswer::Failed { reason } => ("failed", format!("{site}: {reason}")),
                why => explained(why, "", site.as_str()),
            });
            BundleAnswer {
                found: None,
                failed: Some(CopyFailed { reason: reason.to_owned(), detail }),
            }
        }
    };
    Ok((marks, Json(answer)).into_response())
}

/// Adds what all requests about one workload have in common.
fn of_workload(operation: Operation<'_>) -> Operation<'_> {
    signed(operation.path::<WorkloadName>("name", "The workload."))
}

/// Adds what all requests that the caller signs have in common.
fn signed(operation: Operation<'_>) -> Operation<'_> {
    const REFUSED: [ProblemKind; 8] = [
        ProblemKind::BadHeader,
        ProblemKind::BadProof,
        ProblemKind::BadSignature,
        ProblemKind::Expired,
        ProblemKind::KeyRevoked,
        ProblemKind::NotFound,
        ProblemKind::UnknownKey,
        ProblemKind::WrongFederation,
    ];
    operation.for_users().reads().common(&["Asked"]).problems(&REFUSED)
}

fn of_data(found: AgentAnswer) -> Option<Vec<WorkloadData>> {
    match found {
        AgentAnswer::Data(data) => Some(data),
        _ => None,
    }
}

fn proof(headers: &HeaderMap) -> Result<AskedBy, Problem> {
    let wrong = |detail: fn() -> String| {
        Problem::with_detail(ProblemKind::BadHeader, detail).with("header", "Verbund-Asked")
    };
    let value = headers.get(VERBUND_ASKED).ok_or_else(|| wrong(|| t!("problem-not-signed")))?;
    read_asked(value.as_bytes()).ok_or_else(|| wrong(|| t!("problem-unreadable-proof")))
}

async fn answer_plain<F: Federation, T: Serialize>(
    service: &Arc<Service<F>>,
    (caller, headers, path, parsed): PlainRequest,
    question: fn(WorkloadName) -> Question,
    take: impl Fn(AgentAnswer) -> Option<Vec<T>>,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let (workload, cluster) = (workload_name(path)?, query(parsed)?.cluster);
    answer(service, &caller, &headers, (question(workload), cluster), take).await
}

async fn answer<F: Federation, T: Serialize>(
    service: &Arc<Service<F>>,
    caller: &Caller,
    headers: &HeaderMap,
    (question, cluster): (Question, Option<ClusterName>),
    take: impl Fn(AgentAnswer) -> Option<Vec<T>>,
) -> Result<Response, Problem> {
    let (by, language) = (proof(headers)?, preferred_language(headers));
    let workload = question.workload().clone();

    // A stale read is enough: agents can answer without a quorum.
    let reading = service.read_for(caller, Consistency::Stale).await?;
    let marks = reading.headers();
    if !question.is_about_new() {
        reading.check(Needs::Workload(&workload))?;
    }
    // Data outlives its workload. The daemon knows whether one of this name was deleted.
    if !question.is_about_new()
        && !question.is_about_remains()
        && reading.view.state.get(Kind::Workload, workload.as_str()).is_none()
    {
        return Err(Problem::from(Refusal::NotFound {
            what: Phrase::Resource(Kind::Workload, workload.to_string()),
        })
        .headers(&marks));
    }
    drop(reading);

    let signed = SignedQuestion { question, by, cluster };
    let copies = service
        .in_time(service.federation.ask_agents(signed))
        .await
        .ok_or_else(Problem::timeout)?;
    let copies = copies.map_err(|refusal| Problem::from(refusal).headers(&marks))?;
    if let Some(refusal) = refused_everywhere(&copies) {
        return Err(Problem::from(refusal).headers(&marks));
    }

    let copies = copies.into_iter().map(|copy| shown(copy, language, &take)).collect();
    Ok((marks, Json(Answers { workload, copies })).into_response())
}

/// Returns the refusal of the first site if every site refused the caller.
fn refused_everywhere(copies: &[CopyAnswer]) -> Option<Refusal> {
    let refusal = |copy: &CopyAnswer| match &copy.answer {
        Err(NoAnswer::Refused(refusal)) => Some(refusal.clone()),
        _ => None,
    };
    let refusals: Option<Vec<Refusal>> = copies.iter().map(refusal).collect();
    refusals?.into_iter().next()
}

fn shown<T>(
    copy: CopyAnswer,
    language: Lang,
    take: &impl Fn(AgentAnswer) -> Option<Vec<T>>,
) -> CopyFound<T> {
    let CopyAnswer { cluster, site, role, answer } = copy;
    let odd = || NoAnswer::Failed { reason: "the answer is for another question".to_owned() };
    let (found, failed) = match answer.and_then(|found| take(found).ok_or_else(odd)) {
        Ok(found) => (Some(found), None),
        Err(why) => {
            let (reason, detail) =
                within(language, || explained(why, cluster.as_str(), site.as_str()));
            (None, Some(CopyFailed { reason: reason.to_owned(), detail }))
        }
    };
    CopyFound { cluster, site, role, found, failed }
}

/// Returns the name of a reason for programs, and its text in the current language.
fn explained(why: NoAnswer, cluster: &str, site: &str) -> (&'static str, String) {
    match why {
        NoAnswer::Refused(refusal) => {
            ("refused", Problem::from(refusal).detail().get(lang()).to_owned())
        }
        NoAnswer::NotConnected => {
            ("notConnected", t!("problem-agent-not-connected", cluster = cluster, site = site))
        }
        NoAnswer::Silent => ("silent", t!("problem-agent-silent", cluster = cluster)),
        NoAnswer::Older => ("older", t!("problem-agent-older", cluster = cluster, site = site)),
        NoAnswer::Failed { reason } => {
            ("failed", t!("problem-agent-failed", cluster = cluster, reason = reason))
        }
        NoAnswer::Unreachable { reason } => {
            ("unreachable", t!("problem-site-unreachable", site = site, reason = reason))
        }
    }
}
