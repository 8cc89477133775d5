//! Questions that the daemons of two sites exchange for their users.

pub(crate) mod service;

use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use verbund_model::NodeId;

use super::Peers;
use crate::local::proto;

pub const MAX_QUESTION: usize = 512 * 1024;
pub const MAX_ANSWER: usize = 1024 * 1024;
/// The maximum number of questions of other nodes that are answered at the same time. Further ones
/// are refused.
pub(crate) const MAX_CONCURRENT: usize = 64;
/// How long a node waits for an answer. An agent may take up to 15 s.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(18);

/// Answers the questions of other nodes. The certificate identifies the asking node. The question
/// names the user, and the implementation must verify that user's permissions.
pub trait Inquiries: Send + Sync + 'static {
    /// Returns the answer to a question of node `from`, in at most [`MAX_ANSWER`] bytes, or the
    /// reason why it cannot read the question. Question and answer are JSON in the implementation's
    /// own format.
    fn answer(&self, from: NodeId, question: Bytes) -> BoxFuture<'static, Result<Bytes, String>>;
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no answer from node {node}: {reason}")]
pub struct NoAnswer {
    pub node: NodeId,
    pub reason: String,
    /// The node received the question, but cannot read it. All releases report this as
    /// `InvalidArgument`.
    pub is_unreadable: bool,
}

impl Peers {
    pub(crate) async fn inquire(&self, node: NodeId, question: Bytes) -> Result<Bytes, NoAnswer> {
        let failed = |reason: String| NoAnswer { node, reason, is_unreadable: false };
        if question.len() > MAX_QUESTION {
            return Err(failed(format!(
                "the question has {} bytes; at most {MAX_QUESTION} are allowed",
                question.len()
            )));
        }
        let request = self.request(node, proto::AskRequest { question }, Some(ANSWER_TIMEOUT));
        let call = async { self.inquiry(node).ask(request).await };
        match tokio::time::timeout(ANSWER_TIMEOUT, call).await {
            Ok(Ok(reply)) => Ok(Bytes::copy_from_slice(&reply.into_inner().answer)),
            Ok(Err(status)) => Err(NoAnswer {
                is_unreadable: status.code() == tonic::Code::InvalidArgument,
                ..failed(format!("{:?}, {}", status.code(), status.message()))
            }),
            Err(_) => Err(failed(format!("timed out after {} s", ANSWER_TIMEOUT.as_secs()))),
        }
    }
}
