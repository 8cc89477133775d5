//! The data that a workload really has in a cluster, and whether its manifests still use it.

use std::sync::Arc;

use serde_json::Value;
use verbund_model::resource::{StoredData, StoredObject, Usage};

use crate::claims::{self, Way};
use crate::deletion::{self, Clearing, Deletion};
use crate::desired::{DesiredCopy, DesiredRole};
use crate::files::jobs::size_of_claim;
use crate::hold::{is_held, is_paused};
use crate::manifest::{self, Cluster, Manifest};
use crate::object::ObjectKey;
use crate::observed::{ObservedCopy, ObservedPod};
use crate::own_objects::OwnObjects;
use crate::{names, pods};

/// All claims of a workload in a cluster, and the other objects that are kept.
#[derive(Clone, Debug)]
pub struct Stock {
    items: Vec<Item>,
    /// The Secrets that stay only as long as the kept items.
    secrets: Vec<Item>,
    /// False if objects that may hold data could not be read.
    is_complete: bool,
}

#[derive(Clone, Debug)]
struct Item {
    key: ObjectKey,
    live: Arc<Value>,
    usage: Usage,
    /// True if the manifests do not explain it. A pod may use it nevertheless: one of earlier
    /// manifests, of an operator, or of a person who rescues its data.
    is_left: bool,
}

impl Stock {
    /// Returns `None` if the claims are unknown, or the manifests that the copy runs.
    #[must_use]
    pub fn of(copy: &DesiredCopy, observed: &ObservedCopy, cluster: Cluster<'_>) -> Option<Self> {
        let claims = observed.claims.as_ref()?;
        let is_gone = matches!(copy.role, DesiredRole::Gone { .. });
        if !is_gone && (!copy.has_manifests() || is_held(copy, observed) || is_paused(observed)) {
            return None;
        }

        let own = OwnObjects::of(copy.workload.as_str(), observed);
        let is_kept = |key: &ObjectKey, live: &Value| {
            let is_protected = is_gone && pods::is_protected(live) && pods::is_inert(&key.kind);
            !deletion::is_claim(&key.kind) && (is_protected || deletion::holds_data(key, observed))
        };
        let mut kept: Vec<Item> = own
            .of_manifests()
            .filter(|(key, there)| is_kept(key, &there.live))
            .map(|(key, there)| Item::kept(key.clone(), &there.live))
            .collect();
        let is_complete = !deletion::may_have_unread_data(observed);
        // Most workloads store nothing, and reading manifests takes time.
        if claims.is_empty() && kept.is_empty() {
            return Some(Self { items: kept, secrets: Vec::new(), is_complete });
        }
        let is_unread = |owner: &Value| observed.unread(&ObjectKey::kind_of(owner)).is_some();
        if !is_gone && claims.iter().any(|claim| deletion::owners(claim).any(is_unread)) {
            return None;
        }

        let manifests = if is_gone { Vec::new() } else { manifest::read(copy, cluster).ok()? };
        kept.retain(|item| !manifests.iter().any(|one| item.is_part_of(one)));

        let users = Users { copy, observed, manifests: &manifests, own: &own, kept: &kept };
        let claims = claims.iter().filter(|claim| !deletion::is_ephemeral(claim));
        let claims: Vec<Item> = claims.map(|claim| users.judge(claim, is_gone)).collect();

        let used = || claims.iter().filter(|claim| claim.usage != Usage::Kept);
        kept.retain(|item| !used().any(|claim| item.carries(claim)));
        let items = [kept, claims].concat();

        let is_wanted = |key: &ObjectKey| {
            manifests.iter().any(|one| one.key.identity() == key.identity())
                || copy.secrets.iter().any(|secret| secret.name.as_str() == key.name)
                || (!is_gone && key.name == names::HOOKS)
        };
        let has_kept = items.iter().any(|item| item.usage == Usage::Kept);
        let secrets = own
            .of_manifests()
            .filter(|(key, _)| has_kept && deletion::is_secret(&key.kind) && !is_wanted(key));
        let secrets = secrets.map(|(key, there)| Item::kept(key.clone(), &there.live)).collect();
        Some(Self { items, secrets, is_complete })
    }

    /// Returns true if there may be data that the manifests do not use.
    pub(crate) fn has_kept_data(&self) -> bool {
        !self.is_complete || self.items.iter().any(|item| item.is_left)
    }

    /// Returns the size of the claims that the manifests do not use.
    pub(crate) fn kept_bytes(&self) -> u64 {
        let left = self.items.iter().filter(|item| item.is_left);
        left.fold(0, |sum, item| sum.saturating_add(item.bytes()))
    }

    pub(crate) fn is_kept(&self, key: &ObjectKey) -> bool {
        self.items
            .iter()
            .any(|item| item.usage == Usage::Kept && item.key.identity() == key.identity())
    }

    /// Returns the kept objects, with their Secrets.
    pub(crate) fn kept(&self) -> impl Iterator<Item = (&ObjectKey, &Value)> {
        let kept = self.items.iter().chain(&self.secrets).filter(|item| item.usage == Usage::Kept);
        kept.map(|item| (&item.key, &*item.live))
    }

    #[must_use]
    pub fn usage(&self, kind: &str, name: &str) -> Option<Usage> {
        let mut all = self.items.iter().chain(&self.secrets);
        all.find(|item| item.key.kind.kind == kind && item.key.name == name).map(|item| item.usage)
    }

    /// Returns the report for the log. If there are too many objects, it has those that somebody
    /// must know about.
    pub(crate) fn report(&self) -> Vec<StoredObject> {
        let object = |item: &Item| StoredObject {
            kind: item.key.kind.kind.clone(),
            name: item.key.name.clone(),
            bytes: item.bytes(),
            usage: item.usage,
        };
        let mut objects: Vec<StoredObject> = self.items.iter().map(object).collect();

        objects.sort();
        objects.dedup_by(|one, other| (&one.kind, &one.name) == (&other.kind, &other.name));
        objects.sort_by_key(|one| (one.usage != Usage::Local, one.usage != Usage::Kept));
        objects.truncate(StoredData::MAX_OBJECTS);
        objects.sort();
        objects
    }

    /// Returns the deletions for an order that names objects, owners before their claims. Fails if
    /// one of them is in use.
    pub fn deletions(&self, order: &Clearing) -> Result<Vec<Deletion>, String> {
        let mut deletions = Vec::new();
        for item in self.items.iter().filter(|_| !order.objects.is_empty()) {
            let Some(deletion) = Deletion::ordered(order, item.key.clone()) else { continue };
            if item.usage != Usage::Kept {
                return Err(format!("the workload uses {}; nothing was deleted", item.key));
            }
            deletions.push(deletion);
        }
        Ok(deletions)
    }
}

impl Item {
    fn kept(key: ObjectKey, live: &Arc<Value>) -> Self {
        Self { key, live: live.clone(), usage: Usage::Kept, is_left: true }
    }

    /// Returns true if it is an object of the manifests, or defines its kind.
    fn is_part_of(&self, Manifest { key, .. }: &Manifest) -> bool {
        let spec = &self.live["spec"];
        self.key.identity() == key.identity()
            || (self.key.kind.kind == "CustomResourceDefinition"
                && spec["group"] == *key.kind.group
                && spec["names"]["kind"] == *key.kind.kind)
    }

    /// Returns true if it is the owner or the volume of a claim.
    fn carries(&self, claim: &Self) -> bool {
        deletion::is_owned_by(&claim.live, &self.key)
            || (self.key.kind.kind == "PersistentVolume"
                && claim.live["spec"]["volumeName"] == *self.key.name)
    }

    /// Returns the size of a claim, or 0 for another object.
    fn bytes(&self) -> u64 {
        if deletion::is_claim(&self.key.kind) { size_of_claim(&self.live) } else { 0 }
    }
}

/// Everything that may use a claim.
struct Users<'a> {
    copy: &'a DesiredCopy,
    observed: &'a ObservedCopy,
    manifests: &'a [Manifest],
    own: &'a OwnObjects<'a>,
    kept: &'a [Item],
}

impl Users<'_> {
    fn judge(&self, claim: &Arc<Value>, is_gone: bool) -> Item {
        let name = claim["metadata"]["name"].as_str().unwrap_or_default();
        let key =
            ObjectKey::new("v1", "PersistentVolumeClaim", Some(self.copy.workload.as_str()), name);
        let kept = Item::kept(key, claim);
        if is_gone {
            return kept;
        }

        let users: Vec<&Manifest> =
            self.manifests.iter().filter(|one| self.uses(one, &kept.key, claim)).collect();
        let is_copied = self.copy.data.iter().any(|wanted| wanted.data.copies_claim(name))
            || users.iter().any(|one| self.is_database(&one.body));
        if is_copied {
            return Item { usage: Usage::Copied, is_left: false, ..kept };
        }

        let is_left = users.is_empty();
        let mounts = |pod: &ObservedPod| !pod.ended && pod.claims.iter().any(|one| one == name);
        let is_unused =
            deletion::owners(claim).next().is_none() && !self.observed.pods.iter().any(mounts);
        let is_of_kept = |owner: &Item| self.belongs_to(&kept.key, claim, &owner.key, &owner.live);
        if is_left && (is_unused || self.kept.iter().any(is_of_kept)) {
            return kept;
        }

        let usage = if is_declared(claim) || self.all_declare(users) {
            Usage::Declared
        } else {
            Usage::Local
        };
        Item { usage, is_left, ..kept }
    }

    /// Returns true if an object of the manifests is a claim, creates it or mounts it.
    fn uses(&self, manifest: &Manifest, key: &ObjectKey, claim: &Value) -> bool {
        let Manifest { key: user, body, .. } = manifest;
        user.identity() == key.identity()
            || self.belongs_to(key, claim, user, body)
            || pods::claims(&user.kind, body).any(|name| name == key.name)
            || self.creates(manifest, &key.name)
    }

    /// Returns true if an object owns a claim. Some operators do not record that, but name their
    /// claims after the resource.
    fn belongs_to(&self, key: &ObjectKey, claim: &Value, owner: &ObjectKey, body: &Value) -> bool {
        if deletion::owners(claim).next().is_some() {
            return deletion::is_owned_by(claim, owner);
        }
        self.own.get(key).is_none()
            && requests_storage(owner, body)
            && format!("-{}-", key.name).contains(&format!("-{}-", owner.name))
    }

    /// Returns true if a claim belongs to one of the present replicas of a StatefulSet.
    fn creates(&self, Manifest { key, body, .. }: &Manifest, claim: &str) -> bool {
        let replicas = |set: &Value| set["spec"]["replicas"].as_u64().unwrap_or(1);
        // An autoscaler changes only the existing object.
        let count = self.observed.live(key).map_or(0, replicas).max(replicas(body)).max(1);
        let first = body["spec"]["ordinals"]["start"].as_u64().unwrap_or(0);

        let number = |template: &Value| {
            let prefix = format!("{}-{}-", template["metadata"]["name"].as_str()?, key.name);
            claim.strip_prefix(&prefix)?.parse::<u64>().ok()
        };
        let templates = body["spec"]["volumeClaimTemplates"].as_array().into_iter().flatten();
        deletion::is_stateful_set(&key.kind)
            && templates
                .filter_map(number)
                .any(|one| (first..first.saturating_add(count)).contains(&one))
    }

    fn is_database(&self, body: &Value) -> bool {
        self.copy.database.as_ref().is_some_and(|database| database.data.is_cluster(body))
    }

    /// Returns true if the users of a claim declare its data. If they are unknown, any custom
    /// resource may have created it, so all must that request storage.
    fn all_declare(&self, users: Vec<&Manifest>) -> bool {
        if let Some(claim) = users.iter().find(|one| deletion::is_claim(&one.key.kind)) {
            return is_declared(&claim.body);
        }
        if !users.is_empty() {
            return users.into_iter().any(|one| is_declared(&one.body));
        }

        let custom = || self.manifests.iter().filter(|one| claims::is_custom(&one.key.kind.group));
        custom().any(|one| is_declared(&one.body))
            && custom().all(|one| is_declared(&one.body) || !requests_storage(&one.key, &one.body))
    }
}

/// Returns true for a custom resource whose operator may create claims without an owner.
/// CloudNativePG always names one.
fn requests_storage(key: &ObjectKey, body: &Value) -> bool {
    let group = &key.kind.group;
    claims::is_custom(group)
        && !group.ends_with(".cnpg.io")
        && claims::does_claim(&key.kind, &body["spec"])
}

fn is_declared(body: &Value) -> bool {
    matches!(Way::of(body), Some(Way::Disposable | Way::Replicated))
}
