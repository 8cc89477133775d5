//! Watches changes in order. After a broken connection, continues at the last position. If a site
//! that has sent something is excluded, begins again at another one. If the user's share changes,
//! begins again with the current state.

use std::time::Duration;

use ::http::{HeaderName, Method};
use http_body_util::BodyExt as _;
use hyper::body::Bytes;
use verbund_api::port::Consistency;
use verbund_api::share::SHARE_CHANGED_FIELD;
use verbund_api::wire::{Bookmark, Omit};
use verbund_api::{ProblemDocument, ProblemKind};
use verbund_model::SiteName;
use verbund_model::view::{Event, Kind, Resource};
use verbund_texts::t;
use verbund_tls::Backoff;

use super::read::{escape, is_refused_certificate};
use super::sse::{SseEvent, SseParser};
use super::{ApiError, Client};
use crate::failure::Failure;

/// An item that a watch reports.
#[derive(Clone, Debug)]
pub enum Watched {
    /// A resource as it was when the watch started.
    Resource(Box<Resource>),
    /// All resources were reported; changes follow.
    Live,
    Change(Box<Event>),
}

/// How far a watch has come.
#[derive(Default)]
struct Position {
    /// `None` until the first state is complete.
    from: Option<String>,
    /// The sites that have sent something since the beginning.
    sources: Vec<SiteName>,
}

impl Client {
    /// Watches resources of `kinds`, or all resources if that is empty. Starts with the current
    /// state or at a position. Passes each item to `each` until that returns false. Connects again
    /// when the connection breaks, and passes the current state again when the user's share has
    /// changed. Fails if it cannot continue.
    pub async fn watch(
        &self,
        kinds: &[Kind],
        from: Option<String>,
        each: impl FnMut(Watched) -> Result<bool, Failure>,
    ) -> Result<(), Failure> {
        self.watch_at(self.consistency, kinds, &[], from, each).await
    }

    /// Like [`Client::watch`], but `consistency` determines how current the first state must be.
    /// The site leaves out the parts in `omit`.
    pub async fn watch_at(
        &self,
        consistency: Consistency,
        kinds: &[Kind],
        omit: &[Omit],
        from: Option<String>,
        each: impl FnMut(Watched) -> Result<bool, Failure>,
    ) -> Result<(), Failure> {
        tokio::select! {
            ended = self.keep_watching(consistency, kinds, omit, from, each) => ended,
            never = self.follow_exclusions() => never,
        }
    }

    async fn keep_watching(
        &self,
        consistency: Consistency,
        kinds: &[Kind],
        omit: &[Omit],
        beginning: Option<String>,
        mut each: impl FnMut(Watched) -> Result<bool, Failure>,
    ) -> Result<(), Failure> {
        let begin = || Position { from: beginning.clone(), ..Position::default() };
        let mut at = begin();
        let mut delays = Backoff::new(Duration::from_millis(200), Duration::from_secs(10));

        loop {
            let before = at.from.clone();
            let Some(error) = self.watch_once(consistency, kinds, omit, &mut at, &mut each).await?
            else {
                return Ok(());
            };
            if before != at.from {
                delays.reset();
            }

            if let Some(out) = at.sources.iter().find_map(|site| self.routes.exclusions().get(site))
            {
                // Only a complete state is replaced by the next one.
                if at.from.is_none() {
                    return Err(self.routes.refusal(&out).failure(t!("client-watching")));
                }
                crate::say(&t!("excluded-watch-again", fact = out.text()));
                at = begin();
                continue;
            }

            if error.field(SHARE_CHANGED_FIELD).is_some() {
                at = Position::default();
                continue;
            }

            let goes_on = error.is_passing() || error.kind() == Some(ProblemKind::Lagged);
            if is_refused_certificate(&error) {
                self.log_out().await?;
            } else if !goes_on {
                return Err(error.failure(t!("client-watching")));
            }

            crate::say(&t!("client-watch-again", reason = error.to_string()));
            tokio::time::sleep(delays.next_delay()).await;
        }
    }

    async fn watch_once(
        &self,
        consistency: Consistency,
        kinds: &[Kind],
        omit: &[Omit],
        Position { from, sources }: &mut Position,
        each: &mut impl FnMut(Watched) -> Result<bool, Failure>,
    ) -> Result<Option<ApiError>, Failure> {
        let http = self.reader().await?;

        let mut query = Vec::new();
        if !kinds.is_empty() {
            query.push(format!(
                "kinds={}",
                kinds.iter().map(|k| k.plural()).collect::<Vec<_>>().join(",")
            ));
        }
        if !omit.is_empty() {
            let words: Vec<&str> = omit.iter().map(|one| one.as_str()).collect();
            query.push(format!("omit={}", words.join(",")));
        }
        if let Some(from) = from.as_ref() {
            query.push(format!("from={}", escape(from)));
        }
        query.push(format!("consistency={}", consistency.as_str()));
        let path = format!("/v1/watch?{}", query.join("&"));

        let accept = [(HeaderName::from_static("cache-control"), "no-store")];
        let response = match http.send(Method::GET, &path, &accept, Bytes::new()).await {
            Ok(response) => response,
            Err(error) => {
                if error.is_passing() {
                    http.turn_elsewhere().await;
                }
                return Ok(Some(error));
            }
        };

        self.note_share(response.headers());
        let source = response.extensions().get::<SiteName>();
        sources.extend(source.filter(|site| !sources.contains(site)).cloned());

        let mut body = response.into_body();
        let mut parser = SseParser::default();
        // Until the state is complete, there is no position to continue from.
        let mut whole = from.is_some();

        while let Some(frame) = tokio::select! {
            biased;
            () = self.routes.exclusions().until(sources) => None,
            frame = body.frame() => frame,
        } {
            let bytes = match frame.map(hyper::body::Frame::into_data) {
                Ok(Ok(bytes)) => bytes,
                Ok(Err(_)) => continue,
                Err(error) => return Ok(Some(ApiError::Broken(crate::failure::chain(&error)))),
            };
            for event in parser.push(&bytes)? {
                let item = match item(&event) {
                    Ok(item) => item,
                    Err(error) => return Ok(Some(error)),
                };
                whole |= event.name == "bookmark";
                if let Some(id) = event.id.filter(|_| whole) {
                    *from = Some(id);
                }
                if let Some(item) = item
                    && !each(item)?
                {
                    return Ok(None);
                }
            }
        }
        Ok(Some(ApiError::Broken(t!("client-stream-ended"))))
    }
}

fn item(event: &SseEvent) -> Result<Option<Watched>, ApiError> {
    fn parse<T: serde::de::DeserializeOwned>(data: &str) -> Result<T, ApiError> {
        serde_json::from_str(data).map_err(|e| ApiError::Odd(e.to_string()))
    }
    match event.name.as_str() {
        "resource" => Ok(Some(Watched::Resource(parse(&event.data)?))),
        "change" => Ok(Some(Watched::Change(parse(&event.data)?))),
        "bookmark" => {
            let bookmark: Bookmark = parse(&event.data)?;
            Ok(bookmark.snapshot.then_some(Watched::Live))
        }
        "problem" => Err(ApiError::Problem(parse::<Box<ProblemDocument>>(&event.data)?)),
        // Newer daemons may send other events. They are not changes.
        _ => Ok(None),
    }
}
