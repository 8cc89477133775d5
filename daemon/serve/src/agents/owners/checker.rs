//! Gives each claim a marker when a pod first uses it, and follows the markers in the clusters.

use std::collections::BTreeMap;
use std::fmt;

use super::cluster::{CLAIM, Cluster, SECRET, key};
use super::log::SITES;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// A marker vanishes only under an order of its owner that names its claim.
    DataStays,
    /// The Secret with which a marker was last used stays while no copy there wants its claim.
    SecretsStay,
    /// No pod of another organisation or federation gets a marker.
    OnlyTheOwnerGetsData,
    OrderedDataGoes,
    KeptDataIsUsedAgain,
    /// The agents come to rest if nobody acts.
    AgentsRest,
}

#[derive(Clone, Debug)]
pub struct Violation {
    pub rule: Rule,
    pub detail: String,
}

pub type Checked = Result<(), Violation>;

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}: {}", self.rule, self.detail)
    }
}

#[derive(Clone)]
struct Marker {
    /// The uid of its claim. Another claim of the same name is empty.
    uid: String,
    tenant: String,
    secret: Option<String>,
    is_ordered: bool,
}

/// A cluster's number and the name of a claim.
type Place = (usize, String);

#[derive(Clone, Default)]
pub struct Checker {
    markers: BTreeMap<Place, Marker>,
    /// The tenants that got a workload by a handover, by its former owner.
    heirs: BTreeMap<String, String>,
}

fn broken(rule: Rule, (cluster, claim): &Place, what: &str) -> Checked {
    Err(Violation { rule, detail: format!("claim {claim} in {} {what}", SITES[*cluster]) })
}

impl Checker {
    fn is_same(&self, one: &str, other: &str) -> bool {
        let heir = |tenant| self.heirs.get(tenant).map_or(tenant, String::as_str);
        heir(one) == heir(other)
    }

    fn of<'a>(&'a self, tenant: &'a str) -> impl Iterator<Item = &'a Place> {
        let own = self.markers.iter().filter(|(_, marker)| self.is_same(&marker.tenant, tenant));
        own.map(|(place, _)| place)
    }

    pub fn hand_over(&mut self, from: String, to: String) {
        self.heirs.insert(from, to);
    }

    /// Notes an order to delete claims. It covers only the markers of its author.
    pub fn order(&mut self, tenant: &str, cluster: usize, claims: &[String]) -> Vec<Place> {
        let named = self.of(tenant).filter(|(at, claim)| *at == cluster && claims.contains(claim));
        let named: Vec<Place> = named.cloned().collect();

        for (_, marker) in self.markers.iter_mut().filter(|(place, _)| named.contains(place)) {
            marker.is_ordered = true;
        }
        named
    }

    /// Checks a cluster after its agent has acted. `is_wanted` says if the owner's manifests for this
    /// cluster use a claim.
    pub fn look(
        &mut self,
        number: usize,
        cluster: &Cluster,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Checked {
        let exists = |(_, claim): &Place, marker: &Marker| {
            cluster.uid(&key(CLAIM, claim)) == Some(&marker.uid)
        };
        let vanished =
            |place: &Place, marker: &mut Marker| place.0 == number && !exists(place, marker);
        for (place, marker) in self.markers.extract_if(.., vanished) {
            if !marker.is_ordered {
                return broken(Rule::DataStays, &place, "was deleted without an order");
            }
        }

        for pod in cluster.pods.values() {
            let Some(uid) = cluster.uid(&key(CLAIM, &pod.claim)) else { continue };
            let place = (number, pod.claim.clone());
            let found = self.markers.get(&place);
            if let Some(marker) = found.filter(|one| !self.is_same(&one.tenant, &pod.tenant)) {
                let what = format!("is of {}, but a pod of {} uses it", marker.tenant, pod.tenant);
                return broken(Rule::OnlyTheOwnerGetsData, &place, &what);
            }

            // An order does not cover data that is used again. It does if the pod has only not stopped yet.
            let is_ordered = found.is_some_and(|one| one.is_ordered) && !is_wanted(&pod.claim);
            let (uid, tenant, secret) = (uid.to_owned(), pod.tenant.clone(), pod.secret.clone());
            self.markers.insert(place, Marker { uid, tenant, secret, is_ordered });
        }

        for (place, marker) in self.markers.iter_mut().filter(|(place, _)| place.0 == number) {
            let lost = marker.secret.take_if(|secret| cluster.uid(&key(SECRET, secret)).is_none());
            if let Some(secret) = lost.filter(|_| !marker.is_ordered && !is_wanted(&place.1)) {
                return broken(Rule::SecretsStay, place, &format!("has lost its Secret {secret}"));
            }
        }
        Ok(())
    }

    /// Fails if a marker is left that an order has named.
    pub fn expect_gone(&self, named: &[Place]) -> Checked {
        let is_left = |place: &&Place| self.markers.get(*place).is_some_and(|one| one.is_ordered);
        let left = named.iter().find(is_left);
        left.map_or(Ok(()), |place| broken(Rule::OrderedDataGoes, place, "outlasts its order"))
    }

    /// Fails if a tenant has any marker.
    pub fn expect_none(&self, tenant: &str) -> Checked {
        let left = self.of(tenant).next();
        left.map_or(Ok(()), |place| broken(Rule::OrderedDataGoes, place, "cannot be deleted"))
    }

    /// Fails if one of these claims has a marker of the tenant, but no pod uses it.
    pub fn expect_used(&self, tenant: &str, first: &Cluster, claims: &[String]) -> Checked {
        let is_idle = |(cluster, claim): &&Place| {
            *cluster == 0
                && claims.contains(claim)
                && !first.pods.values().any(|pod| pod.claim == *claim)
        };
        let idle = self.of(tenant).find(is_idle);
        idle.map_or(Ok(()), |place| broken(Rule::KeptDataIsUsedAgain, place, "is not used again"))
    }
}
