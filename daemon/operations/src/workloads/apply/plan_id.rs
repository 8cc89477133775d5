//! One id for the plan of all documents in some files.

use std::collections::BTreeSet;

use futures::{StreamExt as _, TryStreamExt as _};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::Hash;
use verbund_texts::t;

use super::{How, Prepared, RequestedChanges, SecretsAmong};
use crate::documents::document::{Described, RequestedChange};
use crate::workloads::prepare::ready;
use crate::workloads::prune::Surplus;

/// The number of workloads that are planned at the same time.
const AT_ONCE: usize = 8;

/// The present plan of one workload.
struct Current {
    id: Hash,
    /// The hash of its placement, which the log can check.
    placement: Hash,
    exists: bool,
    is_unchanged: bool,
}

impl RequestedChanges {
    /// Returns the id of all plans together: those of the `workloads`, the other documents, and the
    /// deletions. A workload that is alone keeps its own id.
    pub fn plan_id(&self, workloads: &[Hash], surplus: &[Surplus]) -> Hash {
        if let ([only], true) = (workloads, self.is_one_workload(surplus)) {
            return *only;
        }

        // Sets, so that the order of the files does not matter.
        let workloads: BTreeSet<String> = workloads.iter().map(Hash::to_string).collect();
        let others: BTreeSet<String> =
            self.prepared.iter().filter_map(content).map(|one| one.to_string()).collect();
        let deleted: BTreeSet<&str> = surplus.iter().map(|one| one.name.as_str()).collect();

        let all = json!(["verbund.plans.v1", workloads, others, deleted]);
        Hash(Sha256::digest(all.to_string()).into())
    }

    /// Binds the changes to the plan with the id `seen`. Fails if the plan has changed since, unless
    /// nothing is left to do.
    pub async fn expect_plan(
        &mut self,
        client: &Client,
        seen: Hash,
        surplus: &[Surplus],
        how: &mut How<'_>,
    ) -> Result<(), Failure> {
        if self.is_one_workload(surplus) {
            how.plan = Some(seen);
            return Ok(());
        }

        let each: Vec<_> = self.workloads().map(|one| current(client, one, &how.secrets)).collect();
        let plans: Vec<Current> =
            futures::stream::iter(each).buffered(AT_ONCE).try_collect().await?;
        let ids: Vec<Hash> = plans.iter().map(|plan| plan.id).collect();

        let is_seen = seen == self.plan_id(&ids, surplus);
        if !is_seen && !self.is_applied(client, &plans, surplus).await? {
            return Err(Failure::new(t!("plan-files-other")).remedy(t!("plan-files-other-remedy")));
        }

        // A new workload may get another cluster once the others have taken their capacity. One that
        // exists must not move unseen.
        let workloads = self.prepared.iter_mut().filter(|one| content(one).is_none());
        for (one, plan) in workloads.zip(&plans) {
            one.expect = (plan.exists || plans.len() == 1).then_some(plan.placement);
        }
        Ok(())
    }

    fn is_one_workload(&self, surplus: &[Surplus]) -> bool {
        surplus.is_empty() && self.prepared.len() == 1 && self.workloads().count() == 1
    }

    async fn is_applied(
        &self,
        client: &Client,
        plans: &[Current],
        surplus: &[Surplus],
    ) -> Result<bool, Failure> {
        Ok(surplus.is_empty()
            && plans.iter().all(|plan| plan.is_unchanged)
            && self.plan_others(client).await?.iter().all(|one| one.fields.is_empty()))
    }
}

async fn current(
    client: &Client,
    described: &Described,
    secrets: &SecretsAmong,
) -> Result<Current, Failure> {
    let ready = ready(client, described, secrets).await?;
    let dry = client.plan(&ready.planned()).await?.value;

    Ok(Current {
        id: ready.plan_id(&dry),
        placement: dry.hash,
        exists: ready.now.is_some(),
        is_unchanged: ready.is_unchanged(),
    })
}

/// Returns what a document asks for, unless it is a workload.
fn content(one: &Prepared) -> Option<Value> {
    let content = match &one.requested {
        RequestedChange::Workload(_) => return None,
        RequestedChange::Commands(commands) => json!(commands),
        RequestedChange::Cluster { site, spec } => json!([site, spec]),
        RequestedChange::Order(_, order) => {
            let offer = json!([order.entry, order.version, order.offer, order.plan]);
            json!([offer, order.customer, order.consent, order.request])
        }
    };
    Some(json!([one.about(), content]))
}
