//! Questions about a workload that are answered where it runs.

use verbund_agent_core::{AgentAnswer, Question};
use verbund_identity::AskedBy;
use verbund_model::resource::CopyRole;
use verbund_model::{ClusterName, Refusal, SiteName};

/// A question with proof of the caller's identity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedQuestion {
    pub question: Question,
    /// The caller's proof. It is not verified yet: the site that answers does that.
    pub by: AskedBy,
    /// The only cluster to ask. `None` for every cluster where the workload has a copy, or may have
    /// had one if the question is about what a copy left behind.
    pub cluster: Option<ClusterName>,
}

/// The answer from one copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyAnswer {
    pub cluster: ClusterName,
    pub site: SiteName,
    /// `None` if there is no copy, or no longer one.
    pub role: Option<CopyRole>,
    pub answer: Result<AgentAnswer, NoAnswer>,
}

/// Why there is no answer from a copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoAnswer {
    /// The cluster's site refused the question.
    Refused(Refusal),
    /// The cluster's agent is not connected to any daemon that could be reached.
    NotConnected,
    /// The agent did not answer in time.
    Silent,
    /// The cluster's agent, or every daemon of its site, is not updated yet, and does not know
    /// the question.
    Older,
    /// The agent could not answer the question.
    Failed { reason: String },
    /// No daemon of the site answered.
    Unreachable { reason: String },
}
