//! Answers users' questions about a workload: where it runs (logs, events), or where it left
//! something (volumes). Agents that are connected to this node are asked directly, others through
//! the daemons of their sites.
//!
//! Each site verifies the user itself, even if the question comes through its own API, and trusts
//! no other node in this. Answers only pass through: no log, state or file of a daemon contains
//! them.

pub(crate) mod authorise;
mod bundles;
mod reports;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::future::{BoxFuture, join_all};
use futures::stream::FuturesUnordered;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use verbund_agent_link::{AgentAnswer, QueryError, Question, Questions};
use verbund_api::port::{CopyAnswer, Formats, NoAnswer, NodeFormat, SignedQuestion};
use verbund_api::wire::{BundleQuery, ReportQuery};
use verbund_identity::AskedBy;
use verbund_machine::{FORMAT, State};
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{CopyRole, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, NodeId, Refusal, SiteName};
use verbund_node::{Clock as _, Inquiries, MAX_ANSWER, NodeHandle, SystemClock};

use crate::agents::SecretOpener;
use crate::agents::desired::allowed_manifests;
use crate::rules::Measurer;

/// Time limit for each cluster if all of them are asked what a workload left there.
const REMAINS_TIMEOUT: Duration = Duration::from_secs(5);
/// Start of the error for a question that cannot be read. Releases 0.2 and 0.3 search for these
/// words.
const NO_QUESTION: &str = "no question";

/// A question, as nodes forward it to each other.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Carried {
    cluster: ClusterName,
    question: Question,
    by: AskedBy,
}

/// Questions of nodes about each other.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
enum OfNode {
    /// Asks for the latest log format that the node knows.
    KnownFormat {},
    /// Asks for a report on behalf of a user.
    Report { query: ReportQuery, by: Box<AskedBy> },
    /// Asks for the key of a bundle on behalf of its owner. The key has existed since `index`.
    BundleKey { query: BundleQuery, by: Box<AskedBy>, index: u64 },
}

/// A node's answer.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
enum Said<T = AgentAnswer> {
    Found(T),
    Refused(#[serde(with = "verbund_model::outcome::with_phrases")] Refusal),
    NotConnected,
    Silent,
    Older,
    Failed { reason: String },
}

impl<T> From<QueryError> for Said<T> {
    fn from(error: QueryError) -> Self {
        match error {
            QueryError::NotHere(_) => Self::NotConnected,
            QueryError::Silent(_) => Self::Silent,
            QueryError::Older(_) => Self::Older,
            QueryError::Failed { reason, .. } => Self::Failed { reason },
        }
    }
}

impl<T> From<Said<T>> for Result<T, NoAnswer> {
    fn from(said: Said<T>) -> Self {
        match said {
            Said::Found(found) => Ok(found),
            Said::Refused(refusal) => Err(NoAnswer::Refused(refusal)),
            Said::NotConnected => Err(NoAnswer::NotConnected),
            Said::Silent => Err(NoAnswer::Silent),
            Said::Older => Err(NoAnswer::Older),
            Said::Failed { reason } => Err(NoAnswer::Failed { reason }),
        }
    }
}

/// Asks agents and other nodes, and answers their questions. Clones share the same state.
#[derive(Clone)]
pub struct Inquirer(Arc<Inner>);

struct Inner {
    node: NodeHandle,
    me: NodeId,
    site: SiteName,
    questions: Questions,
    measurer: Measurer,
    opening: SecretOpener,
}

impl Inquirer {
    /// The agents of `site` are connected to `questions`.
    pub fn new(
        node: &NodeHandle,
        me: NodeId,
        site: SiteName,
        questions: Questions,
        measurer: Measurer,
        opening: SecretOpener,
    ) -> Self {
        Self(Arc::new(Inner { node: node.clone(), me, site, questions, measurer, opening }))
    }

    /// Asks all clusters with a copy of the workload at the same time. Asks all other clusters,
    /// too, if the question is about what copies left. Fails if the workload is unknown, or has no
    /// copy on the given cluster.
    pub async fn ask(&self, signed: SignedQuestion) -> Result<Vec<CopyAnswer>, Refusal> {
        let state = self.0.node.read_stale().0;
        let workload = signed.question.workload();
        let is_deleted = signed.question.is_about_remains() && state.last_owner(workload).is_some();
        if state.workload(workload).is_none() && !is_deleted && !signed.question.is_about_new() {
            return Err(Refusal::NotFound {
                what: Phrase::Resource(Kind::Workload, workload.to_string()),
            });
        }
        let mut places = places(&state, &signed);
        places
            .retain(|(cluster, _)| signed.cluster.as_ref().is_none_or(|wanted| wanted == cluster));
        if let Some(cluster) = signed.cluster.as_ref().filter(|_| places.is_empty()) {
            return Err(Refusal::NotFound { what: phrase::copy_at_cluster(workload, cluster) });
        }
        let answers =
            join_all(places.into_iter().map(|place| self.copy(&state, &signed, place))).await;
        Ok(answers.into_iter().flatten().collect())
    }

    pub fn measurer(&self) -> &Measurer {
        &self.0.measurer
    }

    pub fn agents(&self) -> &Questions {
        &self.0.questions
    }

    /// Asks every node which log formats it knows.
    pub async fn formats(&self) -> Formats {
        let state = self.0.node.read_stale().0;
        let question = Bytes::from(serde_json::to_vec(&OfNode::KnownFormat {}).unwrap_or_default());
        let each = state.active_nodes().map(|(node, _)| (node.value.id, node.value.site.clone()));
        let each = each.map(|(node, site)| {
            let question = question.clone();
            async move {
                let known = if node == self.0.me {
                    Some(FORMAT)
                } else {
                    self.format_of(node, question).await
                };
                NodeFormat { node, site, known }
            }
        });
        Formats { switched_on: state.format(), nodes: join_all(each).await }
    }

    async fn format_of(&self, node: NodeId, question: Bytes) -> Option<u32> {
        serde_json::from_slice(&self.0.node.inquire(node, question).await.ok()?).ok()
    }

    async fn copy(
        &self,
        state: &State,
        signed: &SignedQuestion,
        (cluster, role): (ClusterName, Option<CopyRole>),
    ) -> Option<CopyAnswer> {
        // Copies exist only on registered clusters.
        let site = state.cluster(&cluster)?.value.site.clone();
        let carried = Carried { cluster, question: signed.question.clone(), by: signed.by.clone() };

        // Most of these clusters have nothing to report, so none of them may delay the answer.
        let many = signed.cluster.is_none() && signed.question.is_about_remains();
        let lost = site != self.0.site
            && state.presence(&site).is_some_and(|presence| presence.value.lost);
        let answer = match many {
            true if lost => Err(NoAnswer::Unreachable { reason: "the site is lost".to_owned() }),
            true => {
                let answer =
                    tokio::time::timeout(REMAINS_TIMEOUT, self.ask_cluster(state, &site, &carried))
                        .await;
                answer.unwrap_or(Err(NoAnswer::Silent))
            }
            false => self.ask_cluster(state, &site, &carried).await,
        };
        Some(CopyAnswer { cluster: carried.cluster.clone(), site, role, answer })
    }

    /// Asks one cluster: through this node if its agent is connected here, else through all other
    /// active nodes of its site. The node with the agent answers.
    async fn ask_cluster(
        &self,
        state: &State,
        site: &SiteName,
        carried: &Carried,
    ) -> Result<AgentAnswer, NoAnswer> {
        let mut last = NoAnswer::Unreachable { reason: "the site has no active node".to_owned() };
        if *site == self.0.site {
            match self.ask_local_agent(carried).await {
                Said::NotConnected => last = NoAnswer::NotConnected,
                said => return said.into(),
            }
        }

        let nodes = state.active_nodes().map(|(node, _)| &node.value);
        let nodes =
            nodes.filter(|node| node.site == *site && node.id != self.0.me).map(|node| node.id);
        let question = Bytes::from(serde_json::to_vec(carried).unwrap_or_default());
        let mut asked: FuturesUnordered<_> =
            nodes.map(|node| self.ask_node(node, question.clone())).collect();

        while let Some(answer) = asked.next().await {
            match answer {
                // Another node of the site may have the agent.
                Err(NoAnswer::NotConnected) => last = NoAnswer::NotConnected,
                Err(unreachable @ NoAnswer::Unreachable { .. }) => {
                    if matches!(last, NoAnswer::Unreachable { .. }) {
                        last = unreachable;
                    }
                }
                answer => return answer,
            }
        }
        Err(last)
    }

    async fn ask_node<T: DeserializeOwned>(
        &self,
        node: NodeId,
        question: Bytes,
    ) -> Result<T, NoAnswer> {
        let unreachable = |reason: String| NoAnswer::Unreachable { reason };
        let answer = self.0.node.inquire(node, question).await.map_err(|error| {
            // Only a node that is not updated yet cannot read the question.
            if error.is_unreadable { NoAnswer::Older } else { unreachable(error.to_string()) }
        })?;
        let said: Result<Said<T>, _> = serde_json::from_slice(&answer);
        said.map_err(|error| {
            unreachable(format!("cannot read the answer of node {node}: {error}"))
        })?
        .into()
    }

    /// Asks the agent that is connected here, if the user may ask.
    async fn ask_local_agent(&self, carried: &Carried) -> Said {
        let Carried { cluster, question, by } = carried;
        let state = match question {
            // A removal is permanent, so it needs the latest state.
            Question::Clear(_) => match self.0.node.read().await {
                Ok(state) => state,
                Err(error) => return Said::Failed { reason: error.to_string() },
            },
            _ => self.0.node.read_stale().0,
        };

        if let Err(refusal) =
            authorise::authorise(&state, &self.0.site, cluster, question, by, SystemClock.now())
        {
            tracing::info!(%cluster, workload = %question.workload(), key = %by.login.key, %refusal,
                "rejected a user's request about a workload");
            return Said::Refused(refusal);
        }
        if let Question::Clear(_) = question {
            let author = state
                .key(&by.login.key)
                .map_or_else(String::new, |key| authorise::author(&key.value).to_string());
            tracing::info!(%cluster, workload = %question.workload(), %author,
                "user requested removal of the data that a copy left on a cluster");
        }

        // A dry run can create the namespace.
        let mut question = question.clone();
        if let (Question::DryRun(asked), Some(held)) = (&mut question, state.cluster(cluster)) {
            if let Err(reason) = self.open_dry_run(&state, asked) {
                return Said::Failed { reason };
            }
            let Workload { name, spec, .. } = &mut asked.workload;
            spec.manifests = allowed_manifests(&state, &held.value, name, &spec.manifests);
        }

        self.0.questions.ask(cluster, &question).await.map_or_else(Said::from, Said::Found)
    }
}

/// Returns the clusters to ask, each with the role of its copy.
fn places(state: &State, signed: &SignedQuestion) -> Vec<(ClusterName, Option<CopyRole>)> {
    let placement = state.placement(signed.question.workload()).map(|placement| &placement.value);
    let copies = placement.map_or(&[][..], |placement| &placement.copies);
    let is_deleted = state.workload(signed.question.workload()).is_none();
    let ran = is_deleted || placement.is_some_and(|placement| placement.epoch > 0);
    let remains = signed.question.is_about_remains() && (ran || signed.cluster.is_some());
    if !remains && !signed.question.is_about_new() {
        return copies.iter().map(|copy| (copy.cluster.clone(), Some(copy.role))).collect();
    }
    // The state does not record where copies used to be.
    let role = |cluster: &ClusterName| {
        copies.iter().find(|copy| copy.cluster == *cluster).map(|copy| copy.role)
    };
    let clusters = state.clusters().map(|cluster| &cluster.value.name);
    clusters.map(|cluster| (cluster.clone(), role(cluster))).collect()
}

impl Inquiries for Inquirer {
    fn answer(&self, from: NodeId, question: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let inquirer = self.clone();
        Box::pin(async move {
            match serde_json::from_slice(&question) {
                Ok(OfNode::KnownFormat {}) => return json(&FORMAT),
                Ok(OfNode::Report { query, by }) => {
                    return json(&inquirer.own_report(&query, &by).await);
                }
                Ok(OfNode::BundleKey { query, by, index }) => {
                    return json(&inquirer.own_bundle_key(&query, &by, index).await);
                }
                Err(_) => {}
            }
            let carried: Carried = serde_json::from_slice(&question)
                .map_err(|error| format!("{NO_QUESTION}: {error}"))?;
            tracing::debug!(%from, cluster = %carried.cluster, "answering a user's request from another node");
            let said = match inquirer.ask_local_agent(&carried).await {
                // Leaves room for the enclosing JSON.
                Said::Found(found) => Said::Found(found.bounded(MAX_ANSWER - 1024)),
                said => said,
            };
            json(&said)
        })
    }
}

pub fn json(answer: &impl Serialize) -> Result<Bytes, String> {
    serde_json::to_vec(answer).map(Bytes::from).map_err(|error| error.to_string())
}
