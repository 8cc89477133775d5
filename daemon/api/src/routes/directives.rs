//! `/v1/directives/impact` and `/v1/directives/live`: the effects of an exclusion before it is
//! signed, and the directives in force at this site, whether or not the log has recorded them.
//!
//! Submitting a directive needs neither a login nor a quorum, because the directive is signed. The
//! same holds for reading the end of the site's log. Reading directives needs a user certificate.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Extension, Path, Query, State};
use axum::response::sse::{Event as Message, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use http::HeaderMap;
use verbund_identity::directive::{MAX_DIRECTIVE, MAX_SIGNATURES};
use verbund_machine::Impact;
use verbund_model::resource::SignedDirective;
use verbund_model::{Hash, UserId};
use verbund_texts::{Lang, t};

use crate::body::{collect, expect_type, json, query};
use crate::caller::Caller;
use crate::description::{Description, MARKS};
use crate::gate::StreamPlace;
use crate::layer::Instance;
use crate::port::{
    Consistency, DirectiveView, Drawn, Federation, LogEndView, Question, WantedExclusion,
};
use crate::problem::{Problem, ProblemKind};
use crate::routes::planning::{FreshQuery, answer};
use crate::service::{Service, check_reader, reader_name};

/// Maximum size of a signed directive in bytes: base64 takes four for three, and each signature has
/// field names.
const MAX_FILE: usize = 2 * MAX_DIRECTIVE + MAX_SIGNATURES * 512;

/// Maximum size of a requested exclusion in bytes: a name and a reason.
const MAX_WANTED: usize = 16 * 1024;

pub fn describe_submit(to: &mut Description) {
    to.post(
        "/v1/directives/live",
        "submitDirective",
        "directives",
        "Submits a directive signed by m coordinators. With the answer, it is in effect at this node.",
    )
    .more(
        "The directive is signed: neither a login nor a quorum is needed. Submitting it again changes nothing, and \
         returns the receipts so far.",
    )
    .body::<SignedDirective>()
    .problems(&[
        ProblemKind::BadSignature,
        ProblemKind::Conflict,
        ProblemKind::Internal,
        ProblemKind::Invalid,
        ProblemKind::NotAuthorised,
        ProblemKind::NotEnabled,
        ProblemKind::Timeout,
        ProblemKind::UnknownKey,
        ProblemKind::WrongFederation,
        ProblemKind::WrongGeneration,
    ])
    .answers::<DirectiveView>(200, "The directive is in effect at this node.", &[])
    .end();
}

/// Submits a directive. When this answers, the directive is in effect at this node. Submitting it
/// again changes nothing and returns the receipts so far.
pub async fn submit<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    expect_type(&headers, &["application/json"])?;
    let bytes = collect(body, MAX_FILE, service.settings.body_timeout).await?;
    // Anybody may submit, and checking signatures is costly: limit how many checks run at the same
    // time.
    let _place = service.gate.login()?;
    let taken = service
        .in_time(service.federation.take_directive(bytes))
        .await
        .ok_or_else(Problem::timeout)??;
    Ok(Json(taken).into_response())
}

pub fn describe_log_end(to: &mut Description) {
    to.get(
        "/v1/directives/log-end",
        "getLogEnd",
        "directives",
        "Returns the end of this site's log, signed by its node, and the members that it knows.",
    )
    .more(
        "Needed to prepare a recovery from a lost quorum. The answer is signed: neither a login nor a quorum is \
         needed.",
    )
    .problems(&[ProblemKind::Internal, ProblemKind::Starting, ProblemKind::Stopping, ProblemKind::Timeout])
    .answers::<LogEndView>(200, "The end of the log.", &[])
    .end();
}

/// Returns the signed end of this site's whole log. This needs no login, because it is used where
/// there is no quorum, and perhaps no site that knows the caller.
pub async fn log_end<F: Federation>(
    State(service): State<Arc<Service<F>>>,
) -> Result<Response, Problem> {
    // Anybody may ask, and each answer is signed with the node's key: limit how many run at the
    // same time.
    let _place = service.gate.login()?;
    let end = service.in_time(service.federation.log_end()).await.ok_or_else(Problem::timeout)?;
    let end = end.map_err(|reason| {
        Problem::with_detail(ProblemKind::Internal, || {
            t!("problem-log-end", reason = reason.as_str())
        })
    })?;
    Ok(Json(end).into_response())
}

pub fn describe_impact(to: &mut Description) {
    to.post(
        "/v1/directives/impact",
        "drawDirective",
        "directives",
        "Returns the effects of an exclusion, and its directive to be signed. Changes nothing.",
    )
    .for_users()
    .reads()
    .query::<FreshQuery>()
    .body::<WantedExclusion>()
    .problems(&[ProblemKind::Invalid, ProblemKind::NotFound])
    .answers::<Drawn<Impact>>(200, "The unsigned directive and its effects.", &MARKS)
    .end();
}

/// Returns the effects of excluding a site or an organisation, and the payload of the directive,
/// ready to be signed.
pub async fn impact<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    parsed: Result<Query<FreshQuery>, QueryRejection>,
    body: Body,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let fresh = query(parsed)?.consistency;
    let wanted: WantedExclusion =
        json(&headers, body, MAX_WANTED, service.settings.body_timeout).await?;
    let after = service.federation.directives().pop().map(|last| (last.number, last.hash));
    answer(&service, &caller, fresh, Question::Exclude(Box::new(wanted), after)).await
}

pub fn describe_list(to: &mut Description) {
    to.get(
        "/v1/directives/live",
        "listLiveDirectives",
        "directives",
        "Lists the directives that this site knows, recorded or not, with their receipts, ordered by number.",
    )
    .for_users()
    .reads()
    .common(&["KnownFormat"])
    .problems(&[ProblemKind::BadHeader])
    .answers::<Vec<DirectiveView>>(200, "The directives.", &MARKS)
    .end();
}

/// Returns all directives that this site holds, ordered by number.
pub async fn list<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
) -> Result<Response, Problem> {
    let marks = service.read_for(&caller, Consistency::Stale).await?.headers();
    Ok((marks, Json(service.federation.directives())).into_response())
}

pub fn describe_get(to: &mut Description) {
    to.get(
        "/v1/directives/live/{directive}",
        "getLiveDirective",
        "directives",
        "Returns one directive that this site knows.",
    )
    .for_users()
    .reads()
    .path::<String>("directive", "Its number or hash.")
    .problems(&[ProblemKind::NotFound])
    .answers::<DirectiveView>(200, "The directive.", &MARKS)
    .end();
}

/// Returns one directive, by its number or hash.
pub async fn get<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    path: Result<Path<String>, PathRejection>,
) -> Result<Response, Problem> {
    let marks = service.read_for(&caller, Consistency::Stale).await?.headers();
    let wanted = path.ok().map(|Path(name)| name).unwrap_or_default();
    let (number, hash) = (wanted.parse::<u64>().ok(), wanted.parse::<Hash>().ok());
    let is_wanted = |view: &DirectiveView| Some(view.number) == number || Some(view.hash) == hash;
    match service.federation.directives().into_iter().find(is_wanted) {
        Some(view) => Ok((marks, Json(view)).into_response()),
        None => {
            let detail = || t!("problem-unknown-directive", wanted = wanted.as_str());
            Err(Problem::with_detail(ProblemKind::NotFound, detail).headers(&marks))
        }
    }
}

pub fn describe_watch(to: &mut Description) {
    to.get(
        "/v1/directives/live/watch",
        "watchLiveDirectives",
        "directives",
        "Streams the directives of this site, and each of them again when it changes.",
    )
    .for_users()
    .reads()
    .common(&["KnownFormat"])
    .problems(&[ProblemKind::BadHeader, ProblemKind::TooManyStreams])
    .answers_as(
        (200, "Server-sent events: `directive` (data: LiveDirective). A `problem` (data: Problem) ends the stream."),
        "text/event-stream",
        serde_json::json!({"type": "string"}),
        &MARKS,
    )
    .end();
}

/// Streams all directives, and each of them again whenever it changes.
pub async fn watch<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    Extension(language): Extension<Lang>,
    Extension(instance): Extension<Instance>,
    caller: Caller,
) -> Result<Response, Problem> {
    let reader = reader_name(&caller)?.clone();
    let marks = service.read_for(&caller, Consistency::Stale).await?.headers();
    let place = service.gate.stream(&caller)?;

    let changes = service.federation.watch_directives();
    let keep_alive = KeepAlive::new().interval(service.settings.keep_alive);
    let live = Live { service, reader, changes, sent: BTreeMap::new(), _place: place };

    let messages = stream::unfold(Some(live), move |live| {
        let instance = instance.clone();
        async move {
            let mut live = live?;
            match live.next().await {
                Ok(changed) => Some((
                    changed.iter().map(|view| message("directive", view)).collect(),
                    Some(live),
                )),
                Err(problem) => {
                    let document = problem.document(language, &instance.0);
                    Some((vec![message("problem", &document)], None))
                }
            }
        }
    });

    let messages =
        messages.flat_map(|messages: Vec<Message>| stream::iter(messages)).map(Ok::<_, Infallible>);
    Ok((marks, Sse::new(messages).keep_alive(keep_alive)).into_response())
}

fn message(name: &str, data: &impl serde::Serialize) -> Message {
    // Serialising our types cannot fail, and JSON text has no line ends.
    Message::default().event(name).data(serde_json::to_string(data).unwrap_or_default())
}

/// A running watch.
struct Live<F> {
    service: Arc<Service<F>>,
    reader: UserId,
    changes: BoxStream<'static, ()>,
    sent: BTreeMap<Hash, DirectiveView>,
    _place: StreamPlace,
}

impl<F: Federation> Live<F> {
    /// Returns the directives that have changed since the last call. Fails when the watch must end.
    async fn next(&mut self) -> Result<Vec<DirectiveView>, Problem> {
        tokio::select! {
            () = self.service.settings.shutdown.cancelled() => return Err(Problem::stopping()),
            changed = self.changes.next() => changed.ok_or_else(Problem::stopping)?,
            // Whether the log has recorded a directive changes without an event, and a reader's key
            // may be revoked.
            () = tokio::time::sleep(self.service.settings.recheck_every) => {}
        }
        if let Ok(reading) = self.service.read(Consistency::Stale).await {
            check_reader(&self.reader, &*reading.view.state)?;
        }
        let now = self.service.federation.directives();
        let changed: Vec<DirectiveView> =
            now.into_iter().filter(|view| self.sent.get(&view.hash) != Some(view)).collect();
        self.sent.extend(changed.iter().map(|view| (view.hash, view.clone())));
        Ok(changed)
    }
}
