//! Questions that daemons ask each other on their own behalf, over their open connections.

use std::collections::BTreeSet;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use verbund_join::protocol::ListsMessage;
use verbund_model::NodeId;
use verbund_node::{Inquiries, NoAnswer, NodeHandle};

use crate::backfill::Chain;
use crate::lists::{self, Lists};
use crate::short_backup::StateSigner;
use crate::start::Started;
use crate::workload_query::{Inquirer, json};

/// A node that has sent nothing for this long is not asked.
const SILENT: Duration = Duration::from_secs(10);

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum PeerQuery {
    /// Asks for the hash of the audit log's chain before a record.
    ChainBefore { index: u64 },
    /// Asks the peer to keep its current state for a moment. It answers with that state's index.
    HoldState {},
    /// Asks for a signature of the state at an index that is not before the held one.
    SignState { index: u64 },
    /// Asks for a hash of the peer's revocation lists.
    ListsDigest {},
    /// Exchanges revocation lists.
    Lists(ListsMessage),
}

impl PeerQuery {
    pub async fn ask<T: DeserializeOwned>(
        &self,
        node: &NodeHandle,
        peer: NodeId,
    ) -> Result<T, NoAnswer> {
        let failed = |reason: String| NoAnswer { node: peer, reason, is_unreadable: false };
        let answer = node.inquire(peer, json(self).map_err(failed)?).await?;
        let answer: Result<T, String> =
            serde_json::from_slice(&answer).map_err(|error| failed(error.to_string()))?;
        answer.map_err(failed)
    }
}

/// Returns the peers that have sent something recently.
pub fn reachable(node: &NodeHandle) -> BTreeSet<NodeId> {
    let peers = node.status().peers.into_iter();
    peers.filter(|peer| peer.heard.is_some_and(|ago| ago < SILENT)).map(|peer| peer.node).collect()
}

/// Starts answering other nodes. `inquirer` answers the questions that they ask for their users.
pub fn answer(started: &Started, chain: Arc<Chain>, inquirer: Inquirer) {
    // A panic while the lock was held leaves the keys as they were.
    let key = started.keys.lock().unwrap_or_else(PoisonError::into_inner).node_key();
    let signer = Arc::new(StateSigner::new(started.node.clone(), key));
    let lists = started.lists.clone();
    started.node.answer_inquiries(Arc::new(Answers { chain, signer, lists, inquirer }));
}

#[derive(Clone)]
struct Answers {
    chain: Arc<Chain>,
    signer: Arc<StateSigner>,
    lists: Arc<Lists>,
    inquirer: Inquirer,
}

impl Inquiries for Answers {
    fn answer(&self, from: NodeId, question: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let Ok(query) = serde_json::from_slice(&question) else {
            return self.inquirer.answer(from, question);
        };

        // Failures are part of the answer. An error would mean that the question is unreadable.
        let Self { chain, signer, lists, .. } = self.clone();
        Box::pin(async move {
            match query {
                PeerQuery::ChainBefore { index } => json(&chain.for_peer(index).await),
                PeerQuery::HoldState {} => json(&Ok::<_, String>(signer.hold(from))),
                PeerQuery::SignState { index } => json(&signer.sign(from, index).await),
                PeerQuery::ListsDigest {} => json(&Ok::<_, String>(lists.digest())),
                PeerQuery::Lists(message) => json(&lists::reply(&lists, &message)),
            }
        })
    }
}
