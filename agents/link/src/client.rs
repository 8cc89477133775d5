//! The agent's side of the protocol.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::{Stream, StreamExt as _};
use tokio::sync::{Notify, mpsc};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Code, Request, Status, Streaming};
use verbund_agent_core::{Desired, DesiredCopy, Distrust};
use verbund_identity::LoginRequest;
use verbund_lease::Renewal;
use verbund_model::{ClusterName, Outcome, WorkloadName};

use crate::AgentAnswer;
use crate::dial::Dialled;
use crate::message::{AgentTask, MEASURE};
use crate::message::{Certified, NOT_NOW, OpenSession, Sessions};
use crate::proto::agent_client::AgentClient;
use crate::proto::{
    self, AskReply, CertifyRequest, RenewRequest, SessionRequest, SubmitRequest, WatchRequest,
    ask_reply, renew_reply, watch_message,
};
use crate::service::RenewalMessage;
use crate::{MAX_MESSAGE, MAX_TO_AGENT, NEEDS_UPGRADE, PROTOCOL};
use serde::Serialize;
use verbund_rules::Measurement;

/// Limit for a call that returns no stream.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);

/// The questions that this agent answers, besides those that every agent answers.
const KNOWN: [&str; 10] = [
    "data",
    "stored",
    "clear",
    "clearObjects",
    "dryRun",
    "rollout",
    "pods",
    "proof",
    MEASURE,
    // SKEW(0.5): without it, that daemon asks no question of 1 MiB or more.
    "large",
];

/// Why a call to the daemon failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    #[error("cannot reach the site's daemon: {0}")]
    Unreachable(String),
    /// The daemon answered that it is not ready.
    #[error("the site's daemon is not ready: {0}")]
    Unavailable(String),
    #[error("the site's daemon refused the request: {0}")]
    Refused(String),
    #[error("cannot read the answer of the site's daemon: {0}")]
    Nonsense(String),
}

impl From<Status> for LinkError {
    fn from(status: Status) -> Self {
        // The reason of a failed connection is only in the sources of a tonic status.
        let mut reason = status.message().to_owned();
        let mut source = std::error::Error::source(&status);
        while let Some(error) = source {
            let said = error.to_string();
            // Some errors repeat the text of their source.
            if !reason.contains(&said) {
                reason = format!("{reason}: {said}");
            }
            source = error.source();
        }

        match status.code() {
            Code::PermissionDenied
            | Code::FailedPrecondition
            | Code::InvalidArgument
            | Code::Unauthenticated => Self::Refused(reason),
            Code::Unavailable if status.metadata().contains_key(NOT_NOW) => {
                Self::Unavailable(reason)
            }
            _ => Self::Unreachable(reason),
        }
    }
}

fn nonsense(error: impl std::fmt::Display) -> LinkError {
    LinkError::Nonsense(error.to_string())
}

/// A connection to the site's daemon. Clones share it.
#[derive(Clone, Debug)]
pub struct Link {
    client: AgentClient<Channel>,
    attempts: Arc<Notify>,
}

impl Link {
    #[must_use]
    pub fn new(dialled: Dialled) -> Self {
        let client = AgentClient::new(dialled.channel).max_decoding_message_size(MAX_TO_AGENT);
        Self { client: client.max_encoding_message_size(MAX_MESSAGE), attempts: dialled.attempts }
    }

    /// Waits for an attempt to open the connection. Returns at once if there was one since the last
    /// call.
    pub async fn connecting(&self) {
        self.attempts.notified().await;
    }

    /// Follows the desired state of the cluster. `have` contains the workloads that have objects in
    /// the cluster.
    pub async fn watch(
        &self,
        cluster: ClusterName,
        have: &BTreeSet<WorkloadName>,
    ) -> Result<Watch, LinkError> {
        let request = WatchRequest {
            have: have.iter().map(WorkloadName::to_string).collect(),
            databases: true,
            measurements: true,
            releases: true,
            keeps_data: true,
            protocol: PROTOCOL,
        };
        let stream = self.client.clone().watch(request).await?.into_inner();
        Ok(Watch {
            stream,
            desired: Desired::nothing(cluster),
            changed: BTreeSet::new(),
            began: false,
        })
    }

    /// Forwards a renewal to the voters. Returns each answer when it arrives.
    pub async fn renew(
        &self,
        renewal: &Renewal,
    ) -> Result<impl Stream<Item = Result<RenewalMessage, LinkError>> + Send + use<>, LinkError>
    {
        let mut request =
            Request::new(RenewRequest { renewal: serde_json::to_vec(renewal).map_err(nonsense)? });
        // An answer that arrives after the lease has ended is useless.
        request.set_timeout(Duration::from_millis(renewal.length));
        let stream = self.client.clone().renew(request).await?.into_inner();
        Ok(stream.map(|reply| renewal_message(reply?)))
    }

    /// Submits an envelope in binary form and waits for its outcome. If this fails, the envelope
    /// may have been applied.
    pub async fn submit(&self, envelope: Vec<u8>) -> Result<Outcome, LinkError> {
        let reply = self
            .client
            .clone()
            .submit(with_timeout(SubmitRequest { envelope }))
            .await?
            .into_inner();
        serde_json::from_slice(&reply.outcome).map_err(nonsense)
    }

    /// Returns the sessions of the agent's key, which the agent needs to sign.
    pub async fn sessions(&self) -> Result<Sessions, LinkError> {
        let reply =
            self.client.clone().session(with_timeout(SessionRequest {})).await?.into_inner();
        let sessions: Sessions = serde_json::from_slice(&reply.sessions).map_err(nonsense)?;
        let open =
            (reply.until > 0).then_some(OpenSession { until: reply.until, highest: reply.highest });
        Ok(Sessions { open, ..sessions })
    }

    /// Returns the copies that an exclusion or a suspension affects, even without a quorum.
    pub async fn distrust(&self) -> Result<BTreeMap<WorkloadName, Distrust>, LinkError> {
        let reply = self.client.clone().distrust(with_timeout(proto::DistrustRequest {})).await?;
        serde_json::from_slice(&reply.into_inner().workloads).map_err(nonsense)
    }

    /// Requests a certificate. The agent's registered key has signed the request.
    pub async fn certify(&self, request: &LoginRequest) -> Result<Certified, LinkError> {
        let request = serde_json::to_vec(request).map_err(nonsense)?;
        let reply = self
            .client
            .clone()
            .certify(with_timeout(CertifyRequest { request }))
            .await?
            .into_inner();
        Ok(Certified { chain: reply.chain, anchor: reply.anchor, anchors: reply.anchors })
    }

    /// Opens the call on which the daemon asks questions.
    pub async fn questions(&self) -> Result<QuestionStream, LinkError> {
        let (answers, replies) = mpsc::channel(16);
        // The call begins with a message, because some proxies do not forward anything before the
        // first one.
        let hello = AskReply { number: 0, reply: None, knows: KNOWN.map(str::to_owned).to_vec() };
        answers.send(hello).await.map_err(nonsense)?;
        let questions = self.client.clone().ask(ReceiverStream::new(replies)).await?.into_inner();
        Ok(QuestionStream { questions, answers })
    }
}

fn with_timeout<T>(message: T) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(CALL_TIMEOUT);
    request
}

fn renewal_message(reply: proto::RenewReply) -> Result<RenewalMessage, LinkError> {
    match reply.reply {
        Some(renew_reply::Reply::Membership(json)) => {
            serde_json::from_slice(&json).map(RenewalMessage::Membership)
        }
        Some(renew_reply::Reply::Answer(json)) => {
            serde_json::from_slice(&json).map(RenewalMessage::Answer)
        }
        Some(renew_reply::Reply::Refused(json)) => {
            serde_json::from_slice(&json).map(RenewalMessage::Refused)
        }
        None => return Err(nonsense("an empty reply to a renewal")),
    }
    .map_err(nonsense)
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// The complete desired state.
    pub desired: Desired,
    /// The workloads whose desired state has changed.
    pub changed: BTreeSet<WorkloadName>,
    /// True for the first state, which was read linearizably after the watch was requested.
    pub first: bool,
}

/// A watch on the desired state.
#[derive(Debug)]
pub struct Watch {
    stream: Streaming<proto::WatchMessage>,
    desired: Desired,
    changed: BTreeSet<WorkloadName>,
    began: bool,
}

impl Watch {
    /// Waits for the next state. No state is lost if the future is dropped. Fails if the watch has
    /// ended. A new watch begins with a complete state.
    pub async fn next(&mut self) -> Result<Update, LinkError> {
        loop {
            let message = self.stream.message().await?;
            let message = message
                .ok_or_else(|| LinkError::Unreachable("the daemon ended the watch".to_owned()))?;
            if let Some(update) = self.take(message)? {
                return Ok(update);
            }
            // Parsing hundreds of copies in a row would delay the lease.
            tokio::task::yield_now().await;
        }
    }

    fn take(&mut self, message: proto::WatchMessage) -> Result<Option<Update>, LinkError> {
        match message.message {
            Some(watch_message::Message::Copy(json)) => {
                let copy: DesiredCopy = serde_json::from_slice(&json).map_err(nonsense)?;
                self.changed.insert(copy.workload.clone());
                self.desired.workloads.insert(copy.workload.clone(), Arc::new(copy));
                Ok(None)
            }
            Some(watch_message::Message::Removed(name)) => {
                let name = WorkloadName::new(name).map_err(nonsense)?;
                self.desired.workloads.remove(&name);
                self.changed.insert(name);
                Ok(None)
            }
            Some(watch_message::Message::Commit(commit)) => {
                if commit.index < self.desired.index || commit.whole == self.began {
                    return Err(nonsense("received an outdated state, or one out of order"));
                }
                // SKEW(0.5): its daemons name no version, and also send a state below format 8.
                if commit.protocol == 0 && !commit.takes_updates {
                    return Err(LinkError::Refused(NEEDS_UPGRADE.to_owned()));
                }

                (self.desired.index, self.desired.format) = (commit.index, commit.format);
                self.desired.lease = serde_json::from_slice(&commit.lease).map_err(nonsense)?;
                self.desired.cluster_kinds =
                    serde_json::from_slice(&commit.cluster_kinds).map_err(nonsense)?;

                let (changed, first) = (std::mem::take(&mut self.changed), !self.began);
                self.began = true;
                Ok(Some(Update { desired: self.desired.clone(), changed, first }))
            }
            None => Err(nonsense("an empty message on the watch")),
        }
    }
}

/// The questions of a daemon, as they arrive.
#[derive(Debug)]
pub struct QuestionStream {
    questions: Streaming<proto::AskQuestion>,
    answers: mpsc::Sender<AskReply>,
}

impl QuestionStream {
    /// Waits for the next question, and returns it with its number. If this release does not
    /// support a question, answers it with an error. Fails if the call has ended.
    pub async fn next(&mut self) -> Result<(u64, AgentTask), LinkError> {
        loop {
            let message = self.questions.message().await?;
            let message = message
                .ok_or_else(|| LinkError::Unreachable("the daemon ended the call".to_owned()))?;
            match serde_json::from_slice(&message.question) {
                Ok(question) => return Ok((message.number, question)),
                Err(error) => {
                    let unknown = Err(format!("this agent does not support the question: {error}"));
                    self.answers().answer(message.number, unknown).await;
                }
            }
        }
    }

    /// Returns a handle that answers questions while [`QuestionStream::next`] waits for more.
    #[must_use]
    pub fn answers(&self) -> Answers {
        Answers(self.answers.clone())
    }
}

#[derive(Clone, Debug)]
pub struct Answers(mpsc::Sender<AskReply>);

impl Answers {
    /// Answers the question with that number. An answer to a call that has ended is dropped.
    pub async fn answer(&self, number: u64, found: Result<AgentAnswer, String>) {
        self.send(number, found.map(|found| found.bounded(MAX_MESSAGE / 8))).await;
    }

    /// Answers an order with its measurement, or with `None` if that is not finished.
    pub async fn measured(&self, number: u64, found: Result<Option<Measurement>, String>) {
        self.send(number, found).await;
    }

    async fn send(&self, number: u64, found: Result<impl Serialize, String>) {
        let reply = match found {
            Ok(found) => match serde_json::to_vec(&found) {
                // A larger message would end the call, and so all other questions.
                Ok(json) if json.len() < MAX_MESSAGE - 1024 => ask_reply::Reply::Found(json),
                Ok(_) => ask_reply::Reply::Failed("the answer is too large".to_owned()),
                Err(error) => ask_reply::Reply::Failed(error.to_string()),
            },
            Err(reason) => ask_reply::Reply::Failed(reason),
        };
        let _over = self.0.send(AskReply { number, reply: Some(reply), knows: Vec::new() }).await;
    }
}

/// The part of a desired state that the server has already sent, so that only changes follow. The
/// counterpart of [`Watch`].
#[derive(Default)]
pub(crate) struct Sent {
    copies: BTreeMap<WorkloadName, Arc<DesiredCopy>>,
    began: bool,
}

impl Sent {
    /// Returns the messages that update an agent to `desired`.
    pub(crate) fn difference(
        &mut self,
        desired: &Desired,
    ) -> Result<Vec<proto::WatchMessage>, serde_json::Error> {
        let message = |message| proto::WatchMessage { message: Some(message) };
        let mut messages = Vec::new();

        for (name, copy) in &desired.workloads {
            let before = self.copies.get(name);
            if before.is_none_or(|before| !Arc::ptr_eq(before, copy) && before != copy) {
                messages.push(message(watch_message::Message::Copy(serde_json::to_vec(&**copy)?)));
            }
        }
        for name in self.copies.keys().filter(|name| !desired.workloads.contains_key(*name)) {
            messages.push(message(watch_message::Message::Removed(name.to_string())));
        }

        messages.push(message(watch_message::Message::Commit(proto::Commit {
            index: desired.index,
            lease: serde_json::to_vec(&desired.lease)?,
            cluster_kinds: serde_json::to_vec(&desired.cluster_kinds)?,
            whole: !self.began,
            takes_updates: true,
            protocol: PROTOCOL,
            format: desired.format,
        })));

        self.began = true;
        self.copies = desired.workloads.clone();
        Ok(messages)
    }

    /// Returns the workloads that the agent knows.
    pub(crate) fn known(&self) -> impl Iterator<Item = &WorkloadName> {
        self.copies.keys()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    // SKEW(0.5): below log format 8, its daemons send such a state.
    #[test]
    fn state_of_a_log_that_takes_no_updates_is_refused() {
        let desired = Desired::nothing("one".parse().unwrap());
        let mut message = Sent::default().difference(&desired).unwrap().remove(0);
        if let Some(watch_message::Message::Commit(commit)) = &mut message.message {
            (commit.takes_updates, commit.protocol) = (false, 0);
        }

        let decoder = tonic_prost::ProstDecoder::default();
        let stream = Streaming::new_empty(decoder, tonic::body::Body::empty());
        let mut watch = Watch { stream, desired, changed: BTreeSet::new(), began: false };
        assert_eq!(watch.take(message).unwrap_err(), LinkError::Refused(NEEDS_UPGRADE.to_owned()));
    }
}
