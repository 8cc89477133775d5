//! Allows a daemon to ask the agents that are connected to it.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming};
use verbund_agent_core::{AgentAnswer, Question};
use verbund_model::ClusterName;
use verbund_rules::{Measurement, MeasurementOrder};

use crate::message::{AgentTask, MEASURE};
use crate::proto::{AskQuestion, AskReply, ask_reply};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);

/// How long a refused agent counts as connected. It asks again every two seconds.
const TOO_OLD_FOR: Duration = Duration::from_secs(10);

/// The reason why a question was not answered.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    #[error("the agent of cluster {0} is not connected to this daemon")]
    NotHere(ClusterName),
    /// The agent did not answer in time, or disconnected.
    #[error("the agent of cluster {0} did not answer")]
    Silent(ClusterName),
    /// The agent does not support the question.
    #[error("the agent of cluster {0} is too old for this request; update it")]
    Older(ClusterName),
    #[error("the agent of cluster {cluster} cannot answer: {reason}")]
    Failed { cluster: ClusterName, reason: String },
}

type Waiting = oneshot::Sender<Result<Vec<u8>, String>>;

#[derive(Default)]
struct Inner {
    calls: BTreeMap<ClusterName, Call>,
    waiting: HashMap<u64, (ClusterName, Waiting)>,
    count: u64,
    /// When each cluster's agent was last refused as too old.
    too_old: BTreeMap<ClusterName, Instant>,
}

/// The newest call that a cluster's agent has opened.
struct Call {
    number: u64,
    questions: mpsc::Sender<Result<AskQuestion, Status>>,
    /// Names of the questions that the agent supports, besides those that every agent supports.
    knows: BTreeSet<String>,
}

impl Call {
    fn understands(&self, name: &str) -> bool {
        matches!(name, "logs" | "events") || self.knows.contains(name)
    }
}

/// The connected agents. Clones share them.
#[derive(Clone, Default)]
pub struct Questions(Arc<Mutex<Inner>>);

/// Removes a question from the table when the caller has its answer or no longer waits.
struct WaitingQuestion<'a> {
    questions: &'a Questions,
    number: u64,
}

impl Drop for WaitingQuestion<'_> {
    fn drop(&mut self) {
        self.questions.inner().waiting.remove(&self.number);
    }
}

impl Questions {
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Asks the agent of a cluster, and waits up to 15 s for its answer.
    pub async fn ask(
        &self,
        cluster: &ClusterName,
        question: &Question,
    ) -> Result<AgentAnswer, QueryError> {
        self.call(cluster, question.name(), question).await
    }

    /// Starts a measurement, or asks for its result. Returns `None` until the agent has that.
    pub async fn measure(
        &self,
        cluster: &ClusterName,
        order: MeasurementOrder,
    ) -> Result<Option<Measurement>, QueryError> {
        self.call(cluster, MEASURE, &AgentTask::Measure(Box::new(order))).await
    }

    #[must_use]
    pub fn is_connected(&self, cluster: &ClusterName) -> bool {
        self.inner().calls.contains_key(cluster)
    }

    /// Returns the clusters whose agents were just refused as too old.
    #[must_use]
    pub fn too_old(&self) -> Vec<ClusterName> {
        let too_old = &mut self.inner().too_old;
        too_old.retain(|_, refused| refused.elapsed() < TOO_OLD_FOR);
        too_old.keys().cloned().collect()
    }

    pub(crate) fn note_too_old(&self, cluster: &ClusterName) {
        self.inner().too_old.insert(cluster.clone(), Instant::now());
    }

    async fn call<T: DeserializeOwned>(
        &self,
        cluster: &ClusterName,
        name: &str,
        question: &(impl Serialize + Sync),
    ) -> Result<T, QueryError> {
        let failed = |reason: String| QueryError::Failed { cluster: cluster.clone(), reason };
        let bytes = serde_json::to_vec(question).map_err(|error| failed(error.to_string()))?;
        let (sender, receiver) = oneshot::channel();

        let (number, call) = {
            let mut inner = self.inner();
            let call =
                inner.calls.get(cluster).ok_or_else(|| QueryError::NotHere(cluster.clone()))?;
            // The agent would end the call, and so all other questions.
            if !call.understands(name) {
                return Err(QueryError::Older(cluster.clone()));
            }

            let call = call.questions.clone();
            inner.count += 1;
            let number = inner.count;
            inner.waiting.insert(number, (cluster.clone(), sender));
            (number, call)
        };

        let _waiting = WaitingQuestion { questions: self, number };
        let silent = || QueryError::Silent(cluster.clone());
        let whole = async {
            call.send(Ok(AskQuestion { number, question: bytes })).await.map_err(|_| silent())?;
            let json = receiver.await.map_err(|_| silent())?.map_err(failed)?;
            serde_json::from_slice(&json).map_err(|error| failed(error.to_string()))
        };
        tokio::time::timeout(ANSWER_TIMEOUT, whole).await.unwrap_or_else(|_| Err(silent()))
    }

    /// Takes over a call that an agent has opened. `hello` lists the questions that the agent
    /// supports.
    pub(crate) fn attach(
        &self,
        cluster: ClusterName,
        hello: AskReply,
        mut replies: Streaming<AskReply>,
    ) -> ReceiverStream<Result<AskQuestion, Status>> {
        let (sender, receiver) = mpsc::channel(16);
        let own = {
            let mut inner = self.inner();
            inner.count += 1;
            let own = inner.count;
            let knows = hello.knows.into_iter().collect();
            inner.calls.insert(cluster.clone(), Call { number: own, questions: sender, knows });
            own
        };

        let questions = self.clone();
        tokio::spawn(async move {
            while let Ok(Some(reply)) = replies.message().await {
                questions.answered(&cluster, reply);
            }
            let mut inner = questions.inner();
            if inner.calls.get(&cluster).is_some_and(|call| call.number == own) {
                inner.calls.remove(&cluster);
            }
        });

        ReceiverStream::new(receiver)
    }

    fn answered(&self, cluster: &ClusterName, reply: AskReply) {
        let mut inner = self.inner();
        // An agent may only answer questions that were sent to it.
        if inner.waiting.get(&reply.number).is_none_or(|(asked, _)| asked != cluster) {
            return;
        }
        let Some((_, waiting)) = inner.waiting.remove(&reply.number) else { return };
        let answer = match reply.reply {
            Some(ask_reply::Reply::Found(json)) => Ok(json),
            Some(ask_reply::Reply::Failed(reason)) => Err(reason),
            None => Err("an empty answer".to_owned()),
        };
        let _nobody_waits = waiting.send(answer);
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // No code panics while the lock is held. Even if it did, the tables would be consistent.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use verbund_model::WorkloadName;

    use super::*;

    #[tokio::test]
    async fn abandoned_question_is_forgotten() {
        let (questions, cluster) = (Questions::new(), ClusterName::new("alpha").unwrap());
        let (sender, _receiver) = mpsc::channel(1);
        let call = Call { number: 1, questions: sender, knows: BTreeSet::new() };
        questions.inner().calls.insert(cluster.clone(), call);
        let question = Question::Events(WorkloadName::new("w").unwrap());
        let mut asking = Box::pin(questions.ask(&cluster, &question));
        assert!(futures::poll!(&mut asking).is_pending());
        assert_eq!(questions.inner().waiting.len(), 1);
        drop(asking);
        assert!(questions.inner().waiting.is_empty());
    }
}
