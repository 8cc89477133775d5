//! The claims that really exist. Manifests do not show all of them: operators and people create
//! claims, too.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use verbund_agent_core::{DataObject, WorkloadData, claims};
use verbund_client::Client;
use verbund_model::resource::{Cluster, Presence, StoredData, StoredObject, Usage, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists as _;
use crate::workloads::data;

/// Time limit for one cluster. A failover must not wait long for the cluster that it leaves.
const PATIENCE: Duration = Duration::from_secs(5);

/// The reason why a cluster may have further claims whose content stays there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unchecked {
    /// The question has reached no cluster.
    NotAsked {
        /// Translated.
        reason: String,
    },
    NoAnswer {
        cluster: ClusterName,
        /// Translated.
        reason: String,
    },
    /// The agent lists these claims, but not how they are used. Its copy is held or paused.
    NoUsage { cluster: ClusterName, claims: Vec<String> },
}

impl Unchecked {
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::NotAsked { reason } => t!("data-unknown", reason = reason.as_str()),
            Self::NoAnswer { cluster, reason } => {
                t!("volumes-unchecked", cluster = cluster.as_str(), reason = reason.as_str())
            }
            Self::NoUsage { cluster, claims } => {
                t!("volumes-no-usage", cluster = cluster.as_str(), claims = listed(claims))
            }
        }
    }
}

/// The claims in use at some clusters that the workload's manifests do not account for.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Existing {
    /// Their content stays behind.
    pub local: BTreeSet<String>,
    /// They are declared disposable or replicated, for example in sealed manifests.
    pub declared: BTreeSet<String>,
    pub unchecked: Vec<Unchecked>,
}

impl Existing {
    /// Asks the agents. For a cluster that does not answer, takes its last report from the log.
    pub async fn read(client: &Client, workload: &Workload, clusters: &[ClusterName]) -> Self {
        let name = &workload.name;
        let answers = join_all(clusters.iter().map(|cluster| ask(client, name, cluster))).await;

        let mut existing = Self::default();
        for (cluster, answer) in clusters.iter().zip(answers) {
            match answer {
                Ok(found) => {
                    existing.add_answer(workload, cluster, found.iter().flat_map(claims_in));
                }
                Err(reason) => {
                    for claim in logged(client, name, cluster, &mut existing.unchecked).await {
                        existing.add(&claim.name, claim.usage);
                    }
                    existing
                        .unchecked
                        .push(Unchecked::NoAnswer { cluster: cluster.clone(), reason });
                }
            }
        }

        let known = claims::of(&workload.spec);
        let is_further = |claim: &String| !known.iter().any(|one| one.covers(claim));
        existing.local.retain(is_further);
        existing.declared.retain(is_further);
        existing
    }

    fn add_answer<'a>(
        &mut self,
        workload: &Workload,
        cluster: &ClusterName,
        found: impl IntoIterator<Item = &'a DataObject>,
    ) {
        let is_listed =
            |claim: &str| workload.spec.copied().is_some_and(|data| data.copies_claim(claim));

        let mut claims = Vec::new();
        for claim in found {
            match claim.usage {
                Some(usage) => self.add(&claim.name, usage),
                None if is_listed(&claim.name) => {}
                None => claims.push(claim.name.clone()),
            }
        }
        if !claims.is_empty() {
            self.unchecked.push(Unchecked::NoUsage { cluster: cluster.clone(), claims });
        }
    }

    fn add(&mut self, claim: &str, usage: Usage) {
        match usage {
            Usage::Local => self.local.insert(claim.to_owned()),
            Usage::Declared => self.declared.insert(claim.to_owned()),
            Usage::Copied | Usage::Kept => false,
        };
    }
}

/// Returns a workload's data on a cluster. Fails with a translated reason, at once if the site is
/// lost.
pub(super) async fn ask(
    client: &Client,
    workload: &WorkloadName,
    cluster: &ClusterName,
) -> Result<Option<WorkloadData>, String> {
    if is_lost(client, cluster).await {
        return Err(t!("volumes-site-lost"));
    }
    let answer = tokio::time::timeout(PATIENCE, data::at(client, workload, cluster)).await;
    answer.unwrap_or_else(|_| Err(t!("volumes-no-answer", seconds = PATIENCE.as_secs())))
}

/// Returns false if that cannot be read. The agent is then asked.
async fn is_lost(client: &Client, cluster: &ClusterName) -> bool {
    let Ok(Some(cluster)) = client.named::<Cluster>(Kind::Cluster, cluster.as_str()).await else {
        return false;
    };
    let presence = client.named::<Presence>(Kind::Presence, cluster.site.as_str()).await;
    presence.is_ok_and(|presence| presence.is_some_and(|presence| presence.lost))
}

pub(super) fn claims_in(data: &WorkloadData) -> impl Iterator<Item = &DataObject> {
    data.objects.iter().filter(|object| object.kind == claims::KIND)
}

/// Returns the claims that a cluster has last reported to the log. A failed read is added to
/// `unchecked`, because it must not stop a failover.
pub(super) async fn logged(
    client: &Client,
    workload: &WorkloadName,
    cluster: &ClusterName,
    unchecked: &mut Vec<Unchecked>,
) -> Vec<StoredObject> {
    let name = format!("{workload}.{cluster}");
    let row = client.named::<StoredData>(Kind::StoredData, &name).await.unwrap_or_else(|failure| {
        unchecked.push(Unchecked::NotAsked { reason: failure.problem().to_owned() });
        None
    });
    let objects = row.iter().flat_map(|row| &row.objects);
    objects.filter(|object| object.kind == claims::KIND).cloned().collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, from_value, json};

    use super::*;
    use crate::workloads::database::tests::workload;
    use crate::workloads::files::tests::{list_claim, name};

    fn answered(claims: &[(&str, Value)]) -> Existing {
        let object = |(name, usage): &(&str, Value)| {
            let mut object = json!({ "kind": claims::KIND, "name": name, "size": null, "class": null,
                "phase": null, "created": null });
            if !usage.is_null() {
                object["usage"] = usage.clone();
            }
            from_value::<DataObject>(object).unwrap()
        };
        let (mut workload, mut existing) = (workload(&[]), Existing::default());
        list_claim(&mut workload);

        let objects: Vec<_> = claims.iter().map(object).collect();
        existing.add_answer(&workload, &name("nord-1"), &objects);
        existing
    }

    #[test]
    fn copied_and_kept_claims_are_no_risk() {
        let found =
            answered(&[("a", json!("copied")), ("b", json!("kept")), ("c", json!("local"))]);
        assert_eq!(found, Existing { local: ["c".to_owned()].into(), ..Existing::default() });
    }

    #[test]
    fn unlisted_claims_without_usage_are_unchecked() {
        let found = answered(&[("files", Value::Null), ("other", Value::Null)]);
        let claims = vec!["other".to_owned()];
        assert_eq!(found.unchecked, [Unchecked::NoUsage { cluster: name("nord-1"), claims }]);
    }
}
