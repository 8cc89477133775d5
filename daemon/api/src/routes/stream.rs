//! `POST /v1/envelopes/stream`: many changes in one request, for programs.
//!
//! The request consists of frames with envelopes in binary form. The answer consists of frames with
//! a [`StreamResult`] each, in the order of completion. Over HTTP/2, both directions run at the
//! same time. If the daemon stops reading before the body ends, the last result contains the reason
//! and the ordinal of the first envelope that was not read.

use std::sync::Arc;
use std::task::Poll;

use axum::body::Body;
use axum::extract::{Extension, State};
use axum::response::{IntoResponse, Response};
use bytes::{Bytes, BytesMut};
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use http::HeaderMap;
use http::header::{ACCEPT, CONTENT_TYPE};
use serde_json::json;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use verbund_identity::envelope::MAX_ENVELOPE;
use verbund_texts::Lang;

use crate::body::expect_type;
use crate::caller::Caller;
use crate::description::Description;
use crate::frames::{self, FrameReader};
use crate::port::{Federation, SubmitError, Submitted};
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;
use crate::wire::{ENVELOPES_TYPE, RESULTS_JSON_TYPE, RESULTS_TYPE, StreamAnswer, StreamResult};

/// Results are collected into chunks of about this many bytes while more are ready.
const CHUNK: usize = 32 * 1024;
/// Chunks that wait for the client. When there are this many, no further envelopes are read.
const CHUNKS: usize = 4;

pub fn describe(to: &mut Description) {
    // Items of streams need schemas, too, although no answer consists of one item.
    let result = to.answer::<StreamResult>();
    let frames = json!({"description": "Frames, each a length (u32, big-endian) and an envelope in its binary form."});
    let results = "Frames, each a length (u32, big-endian) and a StreamResult, in the order of completion. Encoded as \
        postcard, or as JSON if Accept is application/vnd.verbund.results+json.";
    let in_json = json!({"description": "Each frame is a StreamResult.", "type": "string", "contentSchema": result});
    to.post("/v1/envelopes/stream", "submitEnvelopes", "changes", "Submits many signed changes in one request.")
        .more(
            "Request and answer are streamed at the same time over HTTP/2. The daemon stops reading while too many \
             envelopes wait for their outcome.",
        )
        .body_as(ENVELOPES_TYPE, frames)
        .problems(&[ProblemKind::TooManyStreams])
        .answers_as((200, results), RESULTS_TYPE, json!({}), &[])
        .answers_as((200, results), RESULTS_JSON_TYPE, in_json, &[])
        .end();
}

/// Submits envelopes as they arrive, and answers each one with its outcome.
pub async fn submit_stream<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    Extension(language): Extension<Lang>,
    caller: Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    expect_type(&headers, &[ENVELOPES_TYPE])?;
    let place = service.gate.stream(&caller)?;
    let form = Form::accepted(&headers);

    let (sender, receiver) = mpsc::channel(CHUNKS);
    let settings = &service.settings;
    let reader = FrameReader::new(body, MAX_ENVELOPE, settings.body_timeout, settings.idle_timeout);
    let pump = Pump {
        service,
        language,
        form,
        reader,
        sender,
        pending: FuturesUnordered::new(),
        next: 0,
        open: true,
    };
    tokio::spawn(async move {
        pump.run().await;
        drop(place);
    });

    let results = ReceiverStream::new(receiver).map(Ok::<_, std::convert::Infallible>);
    Ok(([(CONTENT_TYPE, form.media_type())], Body::from_stream(results)).into_response())
}

/// How results are encoded.
#[derive(Clone, Copy)]
enum Form {
    Postcard,
    Json,
}

impl Form {
    fn accepted(headers: &HeaderMap) -> Self {
        let accept = headers.get(ACCEPT).and_then(|v| v.to_str().ok()).unwrap_or_default();
        if accept.contains(RESULTS_JSON_TYPE) || accept.contains("application/json") {
            Self::Json
        } else {
            Self::Postcard
        }
    }

    const fn media_type(self) -> &'static str {
        match self {
            Self::Postcard => RESULTS_TYPE,
            Self::Json => RESULTS_JSON_TYPE,
        }
    }

    fn write(self, out: &mut BytesMut, result: &StreamResult) {
        // Serialising strings and numbers cannot fail.
        let bytes = match self {
            Self::Postcard => postcard::to_vec(result).unwrap_or_default(),
            Self::Json => serde_json::to_vec(result).unwrap_or_default(),
        };
        frames::append(out, &bytes);
    }
}

/// Carries envelopes to the federation and results back to the client, with limits in both
/// directions.
struct Pump<F> {
    service: Arc<Service<F>>,
    language: Lang,
    form: Form,
    reader: FrameReader,
    sender: mpsc::Sender<Bytes>,
    pending: FuturesUnordered<BoxFuture<'static, StreamResult>>,
    next: u64,
    open: bool,
}

impl<F: Federation> Pump<F> {
    async fn run(mut self) {
        let shutdown = self.service.settings.shutdown.clone();
        let max_in_flight = self.service.settings.max_in_flight.max(1);

        while self.open || !self.pending.is_empty() {
            let takes_more = self.open && self.pending.len() < max_in_flight;
            let sent = tokio::select! {
                // The client no longer reads the results.
                () = self.sender.closed() => return,
                () = shutdown.cancelled(), if self.open => {
                    self.open = false;
                    self.send(failed(self.next, &Problem::stopping(), self.language)).await
                }
                Some(result) = self.pending.next() => self.send(result).await,
                frame = self.reader.next(), if takes_more => self.take(frame).await,
            };
            if sent.is_err() {
                return;
            }
        }
    }

    async fn take(
        &mut self,
        frame: Result<Option<Bytes>, Problem>,
    ) -> Result<(), mpsc::error::SendError<Bytes>> {
        match frame {
            Ok(None) => self.open = false,
            Ok(Some(envelope)) => {
                let (service, language, ordinal) =
                    (Arc::clone(&self.service), self.language, self.next);
                self.next += 1;
                let mut submission =
                    async move { submit(&service, envelope, ordinal, language).await }.boxed();

                // Poll it here and not when its turn comes, so that envelopes enter the log in the
                // order in which they arrived.
                match futures::poll!(&mut submission) {
                    Poll::Ready(result) => return self.send(result).await,
                    Poll::Pending => self.pending.push(submission),
                }
            }
            Err(problem) => {
                self.open = false;
                return self.send(failed(self.next, &problem, self.language)).await;
            }
        }
        Ok(())
    }

    /// Sends a result, together with all others that are ready.
    async fn send(&mut self, result: StreamResult) -> Result<(), mpsc::error::SendError<Bytes>> {
        let mut chunk = BytesMut::new();
        self.form.write(&mut chunk, &result);
        while chunk.len() < CHUNK
            && let Some(Some(more)) = self.pending.next().now_or_never()
        {
            self.form.write(&mut chunk, &more);
        }
        self.sender.send(chunk.freeze()).await
    }
}

async fn submit<F: Federation>(
    service: &Service<F>,
    envelope: Bytes,
    ordinal: u64,
    language: Lang,
) -> StreamResult {
    if let Err(problem) = super::envelopes::parse(&envelope) {
        return failed(ordinal, &problem, language);
    }
    let answer = service.in_time(service.federation.submit(envelope)).await;
    match answer.unwrap_or(Err(SubmitError::OutcomeUnknown)) {
        Ok(Submitted { index, outcome }) => {
            StreamResult { ordinal, answer: StreamAnswer::Outcome { index, outcome } }
        }
        Err(error) => failed(ordinal, &Problem::from(error), language),
    }
}

fn failed(ordinal: u64, problem: &Problem, language: Lang) -> StreamResult {
    let kind = problem.kind();
    let document = problem.document(language, "");
    let answer = StreamAnswer::Failed {
        problem: kind.name().to_owned(),
        status: document.status,
        detail: document.detail,
        refusal: document.refusal,
    };
    StreamResult { ordinal, answer }
}
