//! Returns a bundle to its owner, and opens sealed dry runs.
//!
//! A recipient seals the bundle's key for a one-time key that the owner has signed. The node that
//! the owner has called adds the ciphertext, which every node has.

use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_agent_core::ServerDryRun;
use verbund_api::port::NoAnswer;
use verbund_api::wire::{BundleQuery, OwnBundle};
use verbund_identity::AskedBy;
use verbund_keys::bundle;
use verbund_machine::{Held, State};
use verbund_model::resource::{Der, SealedSecret, Workload};
use verbund_model::view::Kind;
use verbund_model::{Command, Phrase, Refusal, SiteName};
use verbund_node::{Clock as _, SystemClock};

use super::{Inquirer, OfNode, Said, authorise};
use crate::start::waiting;

/// Time limit for a recipient. All are asked at once, and the first answer counts.
const NODE_TIMEOUT: Duration = Duration::from_secs(4);

/// How long a recipient waits for the entry with a new bundle.
const CATCH_UP: Duration = Duration::from_secs(2);

impl Inquirer {
    /// Returns the first answer of a recipient that has opened the key, or else the last failure.
    pub async fn bundle(
        &self,
        query: BundleQuery,
        by: AskedBy,
    ) -> Result<(SiteName, Result<OwnBundle, NoAnswer>), Refusal> {
        let state = self.0.node.read_stale().0;
        let secret = permitted(&state, &query, &by)?;
        let whole =
            |key| OwnBundle { key, ciphertext: Der(state.bundle_ciphertext(&secret.value)) };
        let (recipients, index) = (&secret.value.sealed.recipients, secret.version);

        let gone = NoAnswer::Unreachable { reason: "the site has no active node".to_owned() };
        let mut last = (recipients.keys().next().unwrap_or(&self.0.site).clone(), Err(gone));
        if recipients.contains_key(&self.0.site) {
            let own: Result<_, _> = self.own_bundle_key(&query, &by, index).await.into();
            last = (self.0.site.clone(), own.map(whole));
        }

        let carried = OfNode::BundleKey { query, by: Box::new(by), index };
        let carried = Bytes::from(serde_json::to_vec(&carried).unwrap_or_default());
        let ask = async |node, site: SiteName| {
            let asked = tokio::time::timeout(NODE_TIMEOUT, self.ask_node(node, carried.clone()));
            let silent = |_| Err(NoAnswer::Unreachable { reason: "no answer".to_owned() });
            (site, asked.await.unwrap_or_else(silent))
        };
        let mut asked = FuturesUnordered::new();
        for (node, _) in state.active_nodes() {
            let (node, site) = (node.value.id, &node.value.site);
            if node != self.0.me && recipients.contains_key(site) {
                asked.push(ask(node, site.clone()));
            }
        }

        while last.1.is_err()
            && let Some((site, answer)) = asked.next().await
        {
            last = (site, answer.map(whole));
        }
        Ok(last)
    }

    /// Seals the key of a bundle for its owner.
    pub(super) async fn own_bundle_key(
        &self,
        query: &BundleQuery,
        by: &AskedBy,
        index: u64,
    ) -> Said<Der> {
        self.0.node.wait_applied(index, CATCH_UP).await;
        let state = self.0.node.read_stale().0;
        let secret = match permitted(&state, query, by) {
            Ok(secret) => &secret.value,
            Err(refusal) => return Said::Refused(refusal),
        };

        let values = self.0.opening.values(&state, secret).map_err(|error| error.to_string());
        let sealed = values.and_then(|values| {
            let sealed =
                bundle::seal_for_owner(&query.key, &query.bytes(), bundle::key_in(&values));
            sealed.map_err(|error| error.to_string())
        });
        sealed.map_or_else(|reason| Said::Failed { reason }, |sealed| Said::Found(Der(sealed)))
    }

    /// Opens the manifests of a dry run, if they are sealed.
    pub(super) fn open_dry_run(
        &self,
        state: &State,
        asked: &mut ServerDryRun,
    ) -> Result<(), String> {
        let opener = self.0.opening.opener(state);
        let opened = waiting(|| bundle::open_dry_run(&*opener, &asked.workload, &asked.cluster));
        if let Some(manifests) = opened.transpose()? {
            asked.workload.spec.manifests = manifests;
        }
        Ok(())
    }
}

/// Returns the key of the workload's present bundle, if the caller may apply the workload. No
/// question leads to another secret.
fn permitted<'a>(
    state: &'a State,
    query: &BundleQuery,
    by: &AskedBy,
) -> Result<&'a Held<SealedSecret>, Refusal> {
    let (key, now) = (&by.login.key, SystemClock.now());
    let registered = state.author_key(key, now);
    authorise::proven(state.federation().value.id, registered.as_deref(), &query.bytes(), by, now)?;

    let missing = || Refusal::NotFound {
        what: Phrase::Resource(Kind::Secret, format!("{}.{}", query.workload, query.bundle)),
    };
    let workload = &state.workload(&query.workload).ok_or_else(missing)?.value;
    let Workload { name, organisation, customer, spec, .. } = workload.clone();
    let (expect, emergency) = (None, None);
    let apply = Command::ApplyWorkload { name, organisation, customer, spec, expect, emergency };
    state.authorise(key, &apply, now)?;

    state
        .bundle_key(workload)
        .filter(|secret| secret.value.name == query.bundle)
        .ok_or_else(missing)
}
