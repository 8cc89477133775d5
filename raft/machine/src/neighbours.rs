//! Keeps workloads apart that share a cluster: a host name belongs to one organisation, and a
//! namespace gets only the keys that its cluster allows (architecture/neighbours.md).

use std::collections::{BTreeMap, BTreeSet};

use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};
use verbund_identity::sha256;
use verbund_model::neighbours::{hosts, namespace_keys};
use verbund_model::resource::{Bundle, Cluster, Workload};
use verbund_model::{ClusterName, Hash, KeyId, OrgName, Refusal, SecretName, WorkloadName, phrase};

use crate::command_context::{conflict, within};
use crate::format::NEIGHBOURS;
use crate::limits::MAX_HOSTS;
use crate::state::State;
use crate::table::Row;

/// Returns the host names and wildcards that a workload claims, in the form of
/// [`verbund_model::neighbours::host`]. Index, refusals and the check of sealed manifests all ask
/// this function. It must depend on nothing but the workload.
#[must_use]
pub fn claimed_hosts(workload: &Workload) -> BTreeSet<String> {
    let manifests = &workload.spec.manifests;
    let mut claimed = Bundle::of(manifests).map_or_else(|| hosts(manifests), |bundle| bundle.hosts);
    claimed.extend(workload.spec.names.iter().map(|name| name.host.to_string()));
    claimed
}

/// The workloads that claim each host. A key has its labels in reverse order, such as
/// `example.fach.*`, so that the names below a wildcard form a range.
#[derive(Clone, Debug, Default)]
pub(crate) struct Claims(OrdMap<String, OrdSet<(OrgName, WorkloadName)>>);

/// A key of [`Claims`] with its organisations and workloads.
type Claim<'a> = (&'a String, &'a OrdSet<(OrgName, WorkloadName)>);

impl Claims {
    pub(crate) fn enter(&mut self, workload: &Workload, present: bool) {
        let holder = (workload.organisation.clone(), workload.name.clone());
        for key in claimed_hosts(workload).iter().map(|host| reversed(host)) {
            let holders = self.0.entry(key.clone()).or_default();
            if present {
                holders.insert(holder.clone());
            } else {
                holders.remove(&holder);
            }
            if holders.is_empty() {
                self.0.remove(&key);
            }
        }
    }

    /// Returns the claims of this key and, for a wildcard, of all names below it.
    fn covered_by<'a>(&'a self, key: &'a str) -> impl Iterator<Item = Claim<'a>> {
        let prefix = key.strip_suffix('*');
        let is_covered = move |found: &str| prefix.map_or(found == key, |p| found.starts_with(p));
        self.0.range(key.to_owned()..).take_while(move |(found, _)| is_covered(found))
    }

    /// Returns the claims that share a name with this key, each under the narrower of the two keys.
    fn overlapping<'a>(&'a self, key: &'a String) -> impl Iterator<Item = Claim<'a>> {
        let parents = key.match_indices('.').filter_map(|(end, _)| key.get(..end));
        let above = parents.filter_map(|parent| self.0.get(&format!("{parent}.*")));
        above.map(move |holders| (key, holders)).chain(self.covered_by(key))
    }
}

fn reversed(host: &str) -> String {
    Vec::from_iter(host.rsplit('.')).join(".")
}

/// What a workload already had when [`NEIGHBOURS`] was switched on, and may keep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Established {
    /// The clusters in which it had a namespace.
    clusters: BTreeSet<ClusterName>,
    namespace_keys: BTreeSet<String>,
    /// The hashes of the ciphertexts of its sealed manifests.
    sealed: BTreeSet<Hash>,
}

impl Row for Established {
    const TAG: u8 = 90;
    type Key = WorkloadName;
}

impl State {
    /// Records what each workload has at the moment at which the rules begin.
    pub(crate) fn establish_neighbours(&mut self) {
        let of = |workload: &Workload| {
            let Workload { name, spec, .. } = workload;
            let copies = self.placement(name).into_iter().flat_map(|held| &held.value.copies);
            let sealed = spec.sealed_manifests.iter().filter_map(|one| self.sealed_hash(name, one));
            let row = Established {
                clusters: copies.map(|copy| copy.cluster.clone()).collect(),
                namespace_keys: namespace_keys(&spec.manifests),
                sealed: sealed.collect(),
            };
            let is_needed = !row.namespace_keys.is_empty() || !row.sealed.is_empty();
            is_needed.then(|| (name.clone(), row))
        };

        let rows: Vec<_> = self.workloads().filter_map(|held| of(&held.value)).collect();
        for (name, row) in rows {
            self.tables.established.put(name, row);
        }
    }

    fn sealed_hash(&self, workload: &WorkloadName, secret: &SecretName) -> Option<Hash> {
        let held = self.secret(&(workload.clone(), secret.clone()))?;
        Some(sha256(&held.value.sealed.ciphertext.0))
    }

    /// Returns the hosts that applying a workload would add to its claims.
    fn added_hosts(&self, workload: &Workload) -> BTreeSet<String> {
        if self.format() < NEIGHBOURS {
            return BTreeSet::new();
        }
        let before = self.workload(&workload.name).map(|held| claimed_hosts(&held.value));
        &claimed_hosts(workload) - &before.unwrap_or_default()
    }

    /// Fails if a workload would add a host of another organisation. The refusal does not name it.
    pub(crate) fn check_hosts(&self, workload: &Workload) -> Result<(), Refusal> {
        let (added, own) = (self.added_hosts(workload), &workload.organisation);
        if !added.is_empty() {
            within(phrase::hosts_of_workload, claimed_hosts(workload).len() as u64, MAX_HOSTS)?;
        }

        let is_taken = |host: &&String| {
            self.index.claims.overlapping(&reversed(host)).any(|(key, holders)| {
                holders.iter().any(|(other, _)| other != own && !self.outranks(own, other, key))
            })
        };
        added
            .iter()
            .find(is_taken)
            .map_or(Ok(()), |host| Err(conflict(phrase::host_is_taken(host))))
    }

    /// Returns true if the zone of a host lists `own`, but not `other`. So coordinators can end the
    /// claim of an organisation that was only the first.
    fn outranks(&self, own: &OrgName, other: &OrgName, key: &str) -> bool {
        let host = reversed(key).trim_start_matches("*.").parse().ok();
        host.and_then(|host| self.zone_of(&host)).is_some_and(|zone| {
            zone.organisations.contains(own) && !zone.organisations.contains(other)
        })
    }

    /// Fails if the key is that of a sign-in, and would add a host of any other workload.
    pub(crate) fn check_lent_hosts(&self, key: &KeyId, workload: &Workload) -> Result<(), Refusal> {
        if self.sign_in(key).is_none() {
            return Ok(());
        }

        let is_used = |host: &String| {
            let key = reversed(host);
            let mut holders = self.index.claims.overlapping(&key).flat_map(|(_, holders)| holders);
            holders.any(|(_, other)| *other != workload.name)
        };
        let used = self.added_hosts(workload).into_iter().find(is_used);
        used.map_or(Ok(()), |host| Err(conflict(phrase::release_takes_host(host))))
    }

    /// Returns the hosts that each workload shares with another organisation.
    #[must_use]
    pub fn shared_hosts(&self) -> BTreeMap<&WorkloadName, BTreeSet<String>> {
        let (claims, mut shared) = (&self.index.claims, BTreeMap::<_, BTreeSet<_>>::new());
        if self.format() < NEIGHBOURS {
            return shared;
        }

        for wide in claims.0.iter().filter(|(key, all)| all.len() > 1 || key.ends_with('*')) {
            let narrow = Vec::from_iter(claims.covered_by(wide.0));

            for (these, those) in [(&[wide][..], &narrow[..]), (&narrow[..], &[wide][..])] {
                let holders = those.iter().flat_map(|(_, holders)| *holders);
                let owners: BTreeSet<_> = holders.map(|(owner, _)| owner).collect();

                for (key, holders) in these {
                    let sharing =
                        holders.iter().filter(|(own, _)| owners.iter().any(|o| *o != own));
                    for (_, workload) in sharing {
                        shared.entry(workload).or_default().insert(reversed(key));
                    }
                }
            }
        }
        shared
    }

    /// Returns true if sealed manifests may have only the hosts that their workload claims. Those
    /// from before `NEIGHBOURS` may have any, until they are sealed again.
    #[must_use]
    pub fn binds_sealed_hosts(&self, workload: &WorkloadName, secret: &SecretName) -> bool {
        let is_established = |row: &Established| {
            self.sealed_hash(workload, secret).is_some_and(|hash| row.sealed.contains(&hash))
        };
        self.format() >= NEIGHBOURS
            && !self.tables.established.get(workload).is_some_and(is_established)
    }

    /// Returns the keys that a workload may set on its namespace in a cluster, or `None` if it may
    /// set any.
    #[must_use]
    pub fn namespace_keys(
        &self,
        workload: &WorkloadName,
        cluster: &Cluster,
    ) -> Option<BTreeSet<String>> {
        let row = self.tables.established.get(workload);
        let row = row.filter(|row| row.clusters.contains(&cluster.name));

        let mut allowed = cluster.spec.namespace_keys();
        allowed.extend(row.into_iter().flat_map(|row| row.namespace_keys.iter().cloned()));
        (self.format() >= NEIGHBOURS).then_some(allowed)
    }

    /// Returns the keys that namespaces have only because they had them before `NEIGHBOURS`.
    #[must_use]
    pub fn kept_namespace_keys(&self) -> Vec<(&Workload, &Cluster, BTreeSet<String>)> {
        let mut all = Vec::new();
        for (name, row) in self.tables.established.iter() {
            let workload = self.workload(name).filter(|_| !row.namespace_keys.is_empty());
            let Some((workload, placement)) = workload.zip(self.placement(name)) else { continue };
            let keys = &namespace_keys(&workload.value.spec.manifests) & &row.namespace_keys;

            let clusters = placement.value.copies.iter().map(|copy| &copy.cluster);
            let clusters = clusters.filter(|cluster| row.clusters.contains(*cluster));
            for cluster in clusters.filter_map(|cluster| self.cluster(cluster)) {
                let kept = &keys - &cluster.value.spec.namespace_keys();
                all.extend((!kept.is_empty()).then_some((&workload.value, &cluster.value, kept)));
            }
        }
        all
    }
}
