//! `/v1/watch`: streams changes as they happen, as server-sent events (WHATWG HTML, 9.2), ordered
//! and resumable.
//!
//! Without a position, the state comes first: a `resource` for each resource, then a `bookmark`.
//! After that follows each `change`, whose id is its position, and from time to time a `bookmark`.
//! A `problem` ends the stream.

use std::convert::Infallible;
use std::sync::Arc;

use axum::extract::rejection::QueryRejection;
use axum::extract::{Extension, Query, State};
use axum::response::sse::{Event as Message, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use futures::future::ready;
use futures::stream::{self, BoxStream};
use futures::{Stream, StreamExt as _};
use http::HeaderMap;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use tokio::time::{Instant, Interval, MissedTickBehavior};
use verbund_model::UserId;
use verbund_model::view::{Event, Kind, Resource};
use verbund_texts::{Lang, t};

use crate::body::{bad_query, query};
use crate::caller::Caller;
use crate::description::{Description, MARKS};
use crate::gate::StreamPlace;
use crate::layer::Instance;
use crate::port::{
    Among, Consistency, Detail, Federation, ReadState, WatchItem, WatchResult, Watched,
};
use crate::position::Position;
use crate::problem::{Problem, ProblemDocument, ProblemKind};
use crate::service::{Service, check_reader, reader_name};
use crate::wire::{Bookmark, Omit};

/// Number of resources of a snapshot that are read together.
const PAGE: usize = 256;
/// Number of closed changes in a snapshot that omits the others.
const LATEST_CLOSED: usize = 20;

/// The query for a watch.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WatchQuery {
    /// Comma-separated plural names of kinds, such as `sites,catalogue`. Without it, the watch
    /// covers all kinds.
    kinds: Option<String>,
    /// Position after which the watch begins: an index, `index.part`, or `now`. Without it, the
    /// watch begins with a snapshot of the whole state.
    #[schemars(regex(pattern = r"^(now|[0-9]+(\.[0-9]+)?)$"))]
    from: Option<String>,
    /// Comma-separated parts to leave out. With `manifests`, workloads lack `spec.manifests`. With
    /// `closed`, the snapshot has no closed incidents, and only the 20 latest closed changes.
    omit: Option<String>,
    /// Required freshness of the state with which the watch begins.
    #[serde(default)]
    consistency: Consistency,
}

enum Begin {
    Snapshot,
    Now,
    After(Position),
}

pub fn describe(to: &mut Description) {
    // Items of streams need schemas, too, although no answer consists of one item.
    let _ = (to.answer::<Event>(), to.answer::<Bookmark>(), to.answer::<ProblemDocument>());
    let events = "Server-sent events. First each `resource` (data: WholeResource) and a `bookmark`, unless a position \
        was given; then `change` (data: Event, id: index.part) and `bookmark` (data: Bookmark, id: index). A `problem` \
        (data: Problem) ends the stream. After `gone` with `shareChanged`, the caller sees other resources than \
        before, and must begin again without a position.";
    to.get(
        "/v1/watch",
        "watch",
        "resources",
        "Streams changes as they happen, in order, without gaps or repeats.",
    )
    .for_users()
    .reads()
    .query::<WatchQuery>()
    .common(&["LastEventId", "KnownFormat"])
    .problems(&[ProblemKind::BadHeader, ProblemKind::Gone, ProblemKind::TooManyStreams])
    .answers_as((200, events), "text/event-stream", json!({"type": "string"}), &MARKS)
    .end();
}

pub async fn watch<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    Extension(language): Extension<Lang>,
    Extension(instance): Extension<Instance>,
    caller: Caller,
    headers: HeaderMap,
    parsed: Result<Query<WatchQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    let reader = reader_name(&caller)?.clone();
    let asked = query(parsed)?;
    let kinds = kinds(asked.kinds.as_deref())?;
    let begin = begin(asked.from.as_deref(), &headers)?;
    let omit = omitted(asked.omit.as_deref())?;
    let detail =
        if omit.contains(&Omit::Manifests) { Detail::WithoutManifests } else { Detail::Whole };

    let reading = service.read_for(&caller, asked.consistency).await?;
    let index = reading.view.state.index();
    let position = match begin {
        Begin::Snapshot | Begin::Now => Position::behind_entry(index),
        Begin::After(position) => position,
    };
    // After a linearizable read, a higher index cannot be from our log. After a stale read, this
    // node may just be behind.
    let ahead = position.index > index && asked.consistency == Consistency::Linearizable;
    let from = position.first_wanted().filter(|_| !ahead).ok_or_else(|| ahead_of_log(index))?;

    let place = service.gate.stream(&caller)?;
    let watched = Watched { from, kinds: kinds.clone(), detail, key: reading.key };
    let changes =
        service.in_time(service.federation.watch(watched)).await.ok_or_else(Problem::timeout)??;

    let head = match begin {
        Begin::Snapshot => snapshot(Arc::clone(&reading.view.state), parts(&kinds, &omit), detail)
            .map(|resource| message("resource", &resource))
            .chain(bookmark_once(index, true))
            .boxed(),
        Begin::Now => bookmark_once(index, false).boxed(),
        Begin::After(_) => stream::empty().boxed(),
    };

    let keep_alive = KeepAlive::new().interval(service.settings.keep_alive);
    let live =
        Live::new(service, reader, language, instance, changes, position, place).into_stream();
    let messages = head.chain(live).map(Ok::<_, Infallible>);
    Ok((reading.headers(), Sse::new(messages).keep_alive(keep_alive)).into_response())
}

fn kinds(asked: Option<&str>) -> Result<Vec<Kind>, Problem> {
    let Some(asked) = asked else { return Ok(Kind::ALL.to_vec()) };
    let find = |text: &str| Kind::ALL.iter().find(|k| k.plural() == text).copied();
    let found: Option<Vec<Kind>> = asked.split(',').map(find).collect();
    let mut found = found.ok_or_else(|| {
        let all = Kind::ALL.iter().map(|k| k.plural()).collect::<Vec<_>>().join(", ");
        bad_query("kinds", || t!("problem-query-kinds", kinds = all.as_str()))
    })?;
    found.sort_unstable();
    found.dedup();
    Ok(found)
}

fn omitted(asked: Option<&str>) -> Result<Vec<Omit>, Problem> {
    let find = |word: &str| {
        Omit::ALL.into_iter().find(|one| one.as_str() == word).ok_or_else(|| {
            let all = Omit::ALL.map(Omit::as_str).join(", ");
            bad_query("omit", || t!("problem-query-kinds", kinds = all.as_str()))
        })
    };
    asked.into_iter().flat_map(|asked| asked.split(',')).map(find).collect()
}

/// Returns where the watch starts. `Last-Event-ID` takes precedence over `from`, because a browser
/// that reconnects sends its first URL again.
fn begin(from: Option<&str>, headers: &HeaderMap) -> Result<Begin, Problem> {
    if let Some(id) = headers.get("last-event-id").filter(|v| !v.is_empty()) {
        let position = id.to_str().ok().and_then(Position::parse);
        let invalid =
            || Problem::with_detail(ProblemKind::BadHeader, || t!("problem-last-event-id"));
        return position.map(Begin::After).ok_or_else(invalid);
    }
    match from {
        None => Ok(Begin::Snapshot),
        Some("now") => Ok(Begin::Now),
        Some(text) => {
            let invalid = || bad_query("from", || t!("problem-query-position"));
            Position::parse(text).map(Begin::After).ok_or_else(invalid)
        }
    }
}

fn ahead_of_log(index: u64) -> Problem {
    bad_query("from", || t!("problem-query-ahead", newest = index)).with("newest", index)
}

/// Returns the parts of the state that a snapshot contains.
fn parts(kinds: &[Kind], omit: &[Omit]) -> Vec<(Kind, Among)> {
    let among = if omit.contains(&Omit::Closed) { Among::Open } else { Among::All };
    let latest = (among == Among::Open && kinds.contains(&Kind::Change))
        .then_some((Kind::Change, Among::LatestClosed(LATEST_CLOSED)));
    kinds.iter().map(|kind| (*kind, among.clone())).chain(latest).collect()
}

/// Streams parts of one state.
fn snapshot(
    state: Arc<dyn ReadState>,
    parts: Vec<(Kind, Among)>,
    detail: Detail,
) -> impl Stream<Item = Resource> + Send {
    stream::iter(parts).flat_map(move |(kind, among)| {
        let state = Arc::clone(&state);
        stream::unfold(Some(None::<String>), move |after| {
            let page =
                after.map(|after| state.list_part(kind, (&among, detail), after.as_deref(), PAGE));
            let last = page.as_ref().filter(|p| p.len() == PAGE).and_then(|p| p.last());
            let next = last.map(|resource| Some(resource.metadata.name.clone()));
            ready(page.map(|page| (stream::iter(page), next)))
        })
        .flatten()
    })
}

fn bookmark_once(index: u64, snapshot: bool) -> impl Stream<Item = Message> + Send {
    stream::once(ready(bookmark(index, snapshot)))
}

fn bookmark(index: u64, snapshot: bool) -> Message {
    message("bookmark", &Bookmark { index, snapshot }).id(Position::behind_entry(index).to_string())
}

fn message(name: &str, data: &impl serde::Serialize) -> Message {
    // Serialising our types cannot fail, and JSON text has no line ends.
    Message::default().event(name).data(serde_json::to_string(data).unwrap_or_default())
}

/// A running watch.
struct Live<F> {
    service: Arc<Service<F>>,
    reader: UserId,
    language: Lang,
    instance: Instance,
    changes: BoxStream<'static, WatchResult>,
    position: Position,
    last_bookmark: Option<Instant>,
    recheck: Interval,
    _place: StreamPlace,
}

impl<F: Federation> Live<F> {
    fn new(
        service: Arc<Service<F>>,
        reader: UserId,
        language: Lang,
        instance: Instance,
        changes: BoxStream<'static, WatchResult>,
        position: Position,
        place: StreamPlace,
    ) -> Self {
        let every = service.settings.recheck_every.max(std::time::Duration::from_millis(1));
        let mut recheck = tokio::time::interval_at(Instant::now() + every, every);
        recheck.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self {
            service,
            reader,
            language,
            instance,
            changes,
            position,
            last_bookmark: None,
            recheck,
            _place: place,
        }
    }

    fn into_stream(self) -> impl Stream<Item = Message> + Send {
        stream::unfold(Some(self), |live| async {
            let mut live = live?;
            match live.next().await {
                Ok(message) => Some((message, Some(live))),
                Err(problem) => {
                    let document = problem.document(live.language, &live.instance.0);
                    Some((message("problem", &document), None))
                }
            }
        })
    }

    /// Returns the next message. Fails when the watch must end.
    async fn next(&mut self) -> Result<Message, Problem> {
        loop {
            tokio::select! {
                () = self.service.settings.shutdown.cancelled() => return Err(Problem::stopping()),
                _ = self.recheck.tick() => self.check().await?,
                item = self.changes.next() => {
                    let item = item.ok_or_else(Problem::stopping)??;
                    if let Some(message) = self.show(item) {
                        return Ok(message);
                    }
                }
            }
        }
    }

    /// Fails if the caller's key was revoked, which ends the stream. A node that cannot read at the
    /// moment does not end it.
    async fn check(&mut self) -> Result<(), Problem> {
        match self.service.read(Consistency::Stale).await {
            Ok(reading) => check_reader(&self.reader, &*reading.view.state).map(drop),
            Err(_) => Ok(()),
        }
    }

    /// Returns the message for an item. `None` if the caller already has it, or if it is a bookmark
    /// too soon after the last one.
    fn show(&mut self, item: WatchItem) -> Option<Message> {
        match item {
            WatchItem::Event(event) => {
                let position = Position::behind(event.index, event.part);
                if position <= self.position {
                    return None;
                }

                self.position = position;
                Some(message("change", &event).id(position.to_string()))
            }
            WatchItem::Progress(index) => {
                let position = Position::behind_entry(index);
                let soon = self
                    .last_bookmark
                    .is_some_and(|at| at.elapsed() < self.service.settings.bookmark_every);
                if soon || position <= self.position {
                    return None;
                }

                (self.position, self.last_bookmark) = (position, Some(Instant::now()));
                Some(bookmark(index, false))
            }
        }
    }
}
