//! The claims of a workload that has no copy, because it was deleted or waits for a decision.

use std::cmp::Reverse;

use verbund_agent_core::claims;
use verbund_client::Client;
use verbund_model::resource::{Placement, Workload};
use verbund_model::{ClusterName, SiteName};
use verbund_texts::t;

use super::existing::{Unchecked, claims_in, logged};
use super::moving::{MissingVolumes, Moving, starting};
use super::some_of;
use crate::workloads::data;

/// The clusters on which such a workload has claims with content.
#[derive(Debug, Default)]
pub(super) struct Kept {
    /// The latest content comes first.
    places: Vec<Place>,
    pub unchecked: Vec<Unchecked>,
}

#[derive(Debug)]
struct Place {
    cluster: ClusterName,
    site: SiteName,
    /// The last epoch that ran there. It counts as the highest one if the cluster does not answer.
    epoch: u64,
    claims: Vec<String>,
}

impl Kept {
    /// Asks all clusters. The daemon answers at once for a name that has never been used.
    pub async fn read(client: &Client, workload: &Workload) -> Self {
        let mut kept = Self::default();
        let answers = data::everywhere(client, &workload.name).await.unwrap_or_else(|failure| {
            kept.unchecked.push(Unchecked::NotAsked { reason: failure.problem().to_owned() });
            Vec::new()
        });
        let declared: Vec<_> =
            claims::of(&workload.spec).into_iter().filter(|claim| claim.way.is_some()).collect();

        for copy in answers {
            let (cluster, site) = (copy.cluster, copy.site);
            let (epoch, mut claims): (u64, Vec<String>) = if let Some(failed) = copy.failed {
                let reason = failed.detail;
                kept.unchecked.push(Unchecked::NoAnswer { cluster: cluster.clone(), reason });
                let logged = logged(client, &workload.name, &cluster, &mut kept.unchecked).await;
                (u64::MAX, logged.into_iter().map(|claim| claim.name).collect())
            } else {
                let mut found = copy.found.iter().flatten();
                let Some(data) = found.find(|data| data.removing.is_none()) else { continue };
                (data.epoch, claims_in(data).map(|claim| claim.name.clone()).collect())
            };

            claims.retain(|claim| !declared.iter().any(|one| one.covers(claim)));
            if epoch > 0 && !claims.is_empty() {
                kept.places.push(Place { cluster, site, epoch, claims });
            }
        }

        kept.places.sort_by_key(|place| Reverse(place.epoch));
        kept
    }

    /// Leaves out the claims of `data`, whose state the log knows while the workload exists.
    pub fn without_copied(mut self, workload: &Workload) -> Self {
        for place in &mut self.places {
            place.claims.retain(|claim| !is_copied(workload, claim));
        }
        self.places.retain(|place| !place.claims.is_empty());
        self
    }

    /// Returns a warning if the cluster with the latest content has claims that the manifests lack.
    pub fn unnamed(&self, workload: &Workload) -> Option<String> {
        let (latest, named) = (self.places.first()?, claims::of(&workload.spec));
        let is_unnamed = |claim: &&String| {
            !is_copied(workload, claim) && !named.iter().any(|one| one.covers(claim))
        };

        let claims = some_of(latest.claims.iter().filter(is_unnamed).cloned().collect())?;
        let (workload, cluster) = (workload.name.as_str(), latest.cluster.as_str());
        Some(t!("volumes-kept-unnamed", workload = workload, cluster = cluster, claims = claims))
    }

    /// Checks a plan, and asks the agents at its places.
    pub async fn check(self, client: &Client, workload: &Workload, after: &Placement) -> Moving {
        let mut missing = self.missing(workload, after);
        if let Some(missing) = &mut missing {
            missing.look_at_new_places(client, &workload.name).await;
        }
        Moving { missing, declared: Vec::new(), unchecked: self.unchecked }
    }

    pub fn is_empty(&self) -> bool {
        self.places.is_empty()
    }

    /// Returns the risk if a planned copy finds nothing, or older content than another cluster has.
    fn missing(&self, workload: &Workload, after: &Placement) -> Option<MissingVolumes> {
        let to = starting(after);
        let epoch_at = |cluster: &ClusterName| {
            self.places.iter().find(|place| place.cluster == *cluster).map_or(0, |one| one.epoch)
        };
        let oldest = to.iter().map(epoch_at).min().unwrap_or(0);

        let is_left = |place: &&Place| place.epoch > oldest && !to.contains(&place.cluster);
        let left: Vec<&Place> = self.places.iter().filter(is_left).collect();
        let latest = left.first()?;

        let objects = latest.claims.iter().map(|claim| format!("{} {claim}", claims::KIND));
        let from = left.iter().map(|place| place.cluster.clone()).collect();
        let mut missing = MissingVolumes::new(workload, objects.collect(), from, to)?;
        missing.kept_at = Some(Box::new((latest.cluster.clone(), latest.site.clone())));
        Some(missing)
    }
}

/// Returns true for a claim that `data` lists, or one of the database in `data.postgres`.
fn is_copied(workload: &Workload, claim: &str) -> bool {
    let Some(data) = &workload.spec.data else { return false };
    let instance = data.postgres.as_ref().and_then(|name| claim.strip_prefix(&format!("{name}-")));

    data.copies_claim(claim)
        || instance.is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;
    use crate::workloads::files::tests::name;
    use crate::workloads::volumes::tests::{placed, workload};

    #[test]
    fn only_the_latest_content_needs_no_consent() {
        let place = |cluster: &str, epoch| Place {
            cluster: name(cluster),
            site: name("site"),
            epoch,
            claims: vec!["data".to_owned()],
        };
        let kept = Kept { places: vec![place("nord", 2), place("sued", 1)], unchecked: Vec::new() };
        let advised = |planned: &[&str]| {
            let copies: Vec<_> = planned.iter().map(|cluster| (*cluster, "active", 3)).collect();
            let missing = kept.missing(&workload("ask", None, &[]), &placed(&copies, Value::Null));
            missing.map(|missing| missing.kept_at.unwrap().0.to_string())
        };

        assert_eq!(advised(&["nord"]), None);
        assert_eq!(advised(&["nord", "sued"]), None);
        assert_eq!(advised(&["nord", "ost"]).unwrap(), "sued");
        for elsewhere in [&["sued"][..], &["ost"], &[]] {
            assert_eq!(advised(elsewhere).unwrap(), "nord");
        }
    }
}
