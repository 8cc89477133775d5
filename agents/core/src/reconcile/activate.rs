//! Applies the manifests of an active copy or a standby.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_model::resource::FenceLevel;

use super::data::unopened;
use super::progress::Progress;
use super::schedule::Schedule;
use super::snapshots::restoring;
use super::{Work, fence};
use crate::action::{Act, Why};
use crate::deletion::{self, Deletion};
use crate::desired::{DesiredCopy, DesiredRole, SecretContent};
use crate::facts::Facts;
use crate::hold::{is_held, is_paused};
use crate::images::Images;
use crate::manifest::Unfit;
use crate::mirror::Mirror;
use crate::names;
use crate::object::{Object, ObjectKey};
use crate::observed::{NamespaceState, ObservedCopy, ObservedObject, ObservedPod, Since};
use crate::own_objects::{self, OwnObjects};
use crate::postgres::{self, Database, Verdict};
use crate::readiness::{self, Readiness};
use crate::render::{Context, DesiredObject, render};
use crate::role::Role;
use crate::stored::Stock;
use crate::{base, copied, files, pods};

const COMPARING: &str = "the database here cannot catch up; waiting until the primary's agent confirms that it has every row";

/// The pods that may start in a namespace.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Admitted {
    None,
    Replicas,
    All,
}

#[derive(Clone, Copy)]
struct Opening {
    admitted: Admitted,
    /// True while pods of the earlier version need its Pod Security level, and their guards the agent.
    keeps_earlier: bool,
}

impl Work<'_> {
    /// Applies objects that are missing, changed or drifted, removes those that left the manifests,
    /// and reports the phase.
    pub(super) fn activate(
        &mut self,
        copy: &DesiredCopy,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        if is_held(copy, observed) {
            return self.look_at_held(copy, observed);
        }
        if is_paused(observed) {
            return self.look(copy, facts, observed, context);
        }

        let mut progress = Progress::default();
        let rendered = render(copy, context);
        if rendered.is_err() {
            self.keep_replicating(copy, observed, context);
            facts.and_then(|facts| self.copy_secrets(copy, facts, observed, context));
        }
        match rendered {
            Err(passing @ (Unfit::UnknownKinds(_) | Unfit::Closed { .. })) => {
                progress.wait(passing.to_string())
            }
            Err(unfit) => progress.fail(unfit.to_string()),
            Ok(desired) => {
                let own = OwnObjects::of(self.workload.as_str(), observed);
                let desired = desired.into_iter().map(|one| own.keep(one)).collect();
                let schedule = Schedule::of(copy, desired, facts, observed, context);
                let desired = schedule.due;

                // The workload is created by one command, and a later one adds its manifests. In
                // between, the workload must not count as ready.
                if !copy.has_manifests() {
                    progress.wait("the workload has no manifests yet".to_owned());
                }
                if let NamespaceState::Terminating { waits_for } = &observed.namespace {
                    let colon = if waits_for.is_empty() { "" } else { ": " };
                    progress
                        .wait(format!("waiting until the namespace of an earlier copy is removed{colon}{waits_for}"));
                    return self.report(copy.epoch, progress.phase(observed));
                }
                let secret =
                    facts.and_then(|facts| self.copy_secrets(copy, facts, observed, context));
                if copy.role == DesiredRole::Active
                    && let Some(left) = self.remove_standby(copy, observed)
                {
                    // The promotion of the database does not need to wait for that.
                    self.keep_replicating(copy, observed, context);
                    progress.wait(format!("waiting until the standby's {left} is removed"));
                    return self.report(copy.epoch, progress.phase(observed));
                }

                match context.database.and_then(Database::verdict) {
                    Some(Verdict::Pending) => progress.wait(COMPARING.to_owned()),
                    Some(Verdict::Keep(reason)) => progress.fail(reason),
                    Some(Verdict::Replace) | None => {}
                }
                if let Some(reason) = postgres::awaited_credentials(copy) {
                    progress.wait(reason);
                }
                let is_closed = facts.is_none_or(|facts| facts.fenced);
                let awaited = context
                    .database
                    .filter(|_| copy.role == DesiredRole::Active)
                    .and_then(Database::awaited);
                let creating = secret.map(|id| format!("creating {}", copied::described(&id)));
                let secret = unopened(copy, context)
                    .or(creating.filter(|_| copy.role == DesiredRole::Active));
                let restoring = facts.and_then(|facts| restoring(copy, facts, observed, context));
                let awaited = awaited.or(secret.filter(|_| is_closed)).or(restoring);
                if let Some(reason) = awaited.clone().filter(|_| is_closed) {
                    progress.wait(reason);
                }

                let admitted = if copy.role == DesiredRole::Standby {
                    self.admitted_at_standby(copy, &desired, observed, &mut progress)
                } else if awaited.is_some() && is_closed {
                    Admitted::Replicas
                } else if !copy.is_exclusive()
                    || !facts.is_some_and(|facts| facts.fenced)
                    || (self.is_current(&desired, observed) && !schedule.awaits_record)
                {
                    Admitted::All
                } else if facts.is_some_and(|facts| facts.standby) {
                    // The replicas continue until the namespace can be opened.
                    Admitted::Replicas
                } else {
                    Admitted::None
                };

                // The cluster may refuse the namespace, which ends the round.
                let lower = facts.filter(|facts| facts.pod_security < copy.pod_security);
                let copying = lower.map(|facts| {
                    self.keep_replicating(copy, observed, context);
                    self.copy_files(copy, facts, observed, context)
                });
                let opening = Opening { admitted, keeps_earlier: schedule.keeps_earlier };
                let open =
                    self.ensure_namespace(copy, facts, observed, context, opening, &mut progress);
                let open = if awaited.is_some() { open.min(Admitted::Replicas) } else { open };
                if facts.is_some() || !copy.is_exclusive() {
                    let objects = desired.iter().map(|one| &*one.object);
                    for act in postgres::certificates::renewal(copy, objects, observed) {
                        self.push(act, Why::Changed);
                    }
                    if let Some(object) = schedule.record {
                        self.push(Act::Apply { object }, Why::Changed);
                    }
                    self.apply(copy, &desired, open, observed, &mut progress);
                    if copy.has_manifests() {
                        self.remove_leftovers(copy, &desired, &schedule.kept, observed);
                    }
                    if desired
                        .iter()
                        .any(|one| one.lacks.is_some() && postgres::is_replicated(&one.object.body))
                    {
                        self.keep_replicating(copy, observed, context);
                    }
                    self.add_fallback(copy, observed, context);
                    self.make_way_for_primary(copy, observed, context);
                }
                progress.add_release(schedule.progress);
                if let Some(facts) = facts {
                    // The application is ready without its senders.
                    let state =
                        copying.unwrap_or_else(|| self.copy_files(copy, facts, observed, context));
                    if copy.role == DesiredRole::Standby {
                        progress.note("copying files", state);
                    }
                }

                if copy.role == DesiredRole::Active {
                    self.restart_waiting_pods(copy, observed);
                    self.restart_stuck_pods(copy, observed);
                } else if let Some(why) = context
                    .images
                    .and_then(Images::lacking)
                    .or_else(|| context.mirror.and_then(Mirror::lacking))
                {
                    progress.wait(why);
                }
            }
        }

        self.report(copy.epoch, progress.phase(observed));
    }

    /// Removes the objects and pods that exist only at a standby. Returns one that is left. They
    /// must have ended before the copy starts, because they may write to its volumes.
    fn remove_standby(&mut self, copy: &DesiredCopy, observed: &ObservedCopy) -> Option<String> {
        let workload = self.workload.clone();
        let own = OwnObjects::of(workload.as_str(), observed);
        let objects = own.in_order_of_removal(|key| own.get(key).is_some_and(is_standby_only));
        if let Some(left) = objects.first().map(ObjectKey::to_string) {
            let permit = |key: ObjectKey| {
                let there = own.get(&key).filter(|there| !is_protected(there))?;
                Deletion::of_standby_only(key, &there.live)
            };
            self.prune(objects.into_iter().filter_map(permit).collect(), Why::Changed);
            return Some(left);
        }
        let running = || {
            observed.pods.iter().filter(|pod| pod.is_standby_only && !pod.ended && pod.confirmed)
        };
        let pods: BTreeSet<String> =
            running().filter(|pod| !pod.terminating).map(|pod| pod.name.clone()).collect();
        if !pods.is_empty() {
            self.push(Act::StopPods { pods, grace: copy.stop_budget }, Why::Changed);
        }
        running().next().map(|pod| format!("pod {}", pod.name))
    }

    /// Replaces pods that could not start without the lease, now that it is held. The kubelet would
    /// restart their containers only after a back-off of up to five minutes.
    fn restart_waiting_pods(&mut self, copy: &DesiredCopy, observed: &ObservedCopy) {
        let sleeps = |pod: &&ObservedPod| pod.had_no_lease && !pod.terminating && !pod.ended;
        let pods: BTreeSet<String> =
            observed.pods.iter().filter(sleeps).map(|pod| pod.name.clone()).collect();
        if !pods.is_empty() && copy.fence() == Some(FenceLevel::Guard) {
            self.push(Act::RestartPods { pods, grace: copy.stop_budget }, Why::HadNoLease);
        }
    }

    /// Only reports the phase. Used just after the agent's start, and while the cluster's operator
    /// has paused the workload.
    pub(super) fn look(
        &mut self,
        copy: &DesiredCopy,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        let own = OwnObjects::of(self.workload.as_str(), observed);
        let mut progress = Progress::default();
        let desired = render(copy, context).unwrap_or_else(|unfit| {
            progress.wait(unfit.to_string());
            Vec::new()
        });
        let desired = desired.into_iter().map(|one| own.keep(one)).collect();
        let schedule = Schedule::of(copy, desired, facts, observed, context);

        for desired in schedule.due {
            let key = &desired.object.key;
            match own.get(key) {
                None => progress.wait(format!("{key}: not created yet")),
                Some(there) => {
                    progress.note(&key.to_string(), readiness::of(&key.kind, &there.live))
                }
            }
        }
        progress.add_release(schedule.progress);
        self.report(copy.epoch, progress.phase(observed));
    }

    /// Only reports the phase. The manifests are those of a later version, so only the objects that
    /// exist count. Otherwise the copy would lose its requests.
    fn look_at_held(&mut self, copy: &DesiredCopy, observed: &ObservedCopy) {
        let mut progress = Progress::default();
        for (key, there) in OwnObjects::of(self.workload.as_str(), observed).of_manifests() {
            progress.note(&key.to_string(), readiness::of(&key.kind, &there.live));
        }
        self.report(copy.epoch, progress.phase(observed));
    }

    /// Returns the pods that may start at a standby. An object that has lost its role, but may own
    /// data, is not deleted. It could start pods as long as replicas are admitted.
    fn admitted_at_standby(
        &self,
        copy: &DesiredCopy,
        desired: &[DesiredObject],
        observed: &ObservedCopy,
        progress: &mut Progress,
    ) -> Admitted {
        let own = OwnObjects::of(self.workload.as_str(), observed);
        let left = own.in_order_of_removal(|key| {
            own.may_hold_data(key)
                && !desired.iter().any(|one| one.object.key.identity() == key.identity())
                && own.get(key).is_some_and(|there| Role::of(&there.live) == Some(Role::Both))
        });

        if files::log(copy).is_none()
            && desired.iter().all(|one| pods::is_inert(&one.object.key.kind))
        {
            Admitted::None
        } else if let Some(key) = left.first() {
            progress.fail(format!(
                "no replica runs here, because {key} has lost its annotation {}: both, but may own data; restore the annotation, or \
                 run \"verbund delete data\"",
                names::ROLE
            ));
            Admitted::None
        } else {
            Admitted::Replicas
        }
    }

    /// Returns true if all existing objects that create pods are up to date. A closed namespace
    /// must not be opened for pods of an earlier epoch.
    fn is_current(&self, desired: &[DesiredObject], observed: &ObservedCopy) -> bool {
        let own = OwnObjects::of(self.workload.as_str(), observed);
        let wants = |key: &ObjectKey| {
            desired.iter().find(|one| one.object.key.identity() == key.identity())
        };
        let rests = |key: &ObjectKey| {
            deletion::holds_data(key, observed)
                && own.get(key).is_some_and(|there| deletion::halted(key, &there.live).is_none())
        };
        let stale = own.in_order_of_removal(|key| {
            pods::template_path(&key.kind).is_some()
                && !own.get(key).is_some_and(is_protected)
                && !own.is_copier(key)
                && (wants(key).is_some() || !rests(key))
                && wants(key)
                    .is_none_or(|one| differs(&one.object, own.get(key)) == Some(Why::Changed))
        });
        stale.is_empty()
    }

    /// Applies the namespace and its base objects. Returns the pods that may start already.
    ///
    /// The namespace of an exclusive copy is created closed. A second step opens it if the objects
    /// have not changed. So a delayed write fails instead of undoing a fence.
    fn ensure_namespace(
        &mut self,
        copy: &DesiredCopy,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        context: &Context<'_>,
        Opening { admitted, keeps_earlier }: Opening,
        progress: &mut Progress,
    ) -> Admitted {
        let earlier = facts.filter(|_| keeps_earlier);
        let own = OwnObjects::of(self.workload.as_str(), observed);
        let live = match &observed.namespace {
            NamespaceState::Ours(namespace) => Some(namespace),
            _ => None,
        };
        let quota = own.get(&base::quota_key(self.workload.as_str()));
        let may_open = !copy.is_exclusive() || (live.is_some() && quota.is_some());
        let opens = admitted == Admitted::All && may_open;
        let standby = admitted == Admitted::Replicas && may_open;

        let wanted = Facts {
            fenced: !opens,
            standby,
            stopped: facts.map_or(0, |facts| facts.stopped),
            // The namespace of a standby keeps the last epoch that ran here.
            epoch: copy.epoch.max(facts.map_or(0, |facts| facts.epoch)),
            images: context.images.map(Images::to_keep).unwrap_or_default(),
            mirror: context.mirror.map(Mirror::to_keep).unwrap_or_default(),
            pod_security: earlier
                .map_or(copy.pod_security, |facts| facts.pod_security.max(copy.pod_security)),
            ..Facts::of(copy).within(self.federation)
        };

        // Otherwise a renamed claim would not fit beside the kept one.
        let mut amounts = files::amounts(copy, observed, context.settings);
        if amounts.storage_bytes > 0 {
            let kept = self.stock.as_ref().map_or(0, Stock::kept_bytes);
            amounts.storage_bytes = amounts.storage_bytes.saturating_add(kept);
        }

        let guarded = |object: Object, live: Option<&ObservedObject>| match live {
            Some(there) if copy.is_exclusive() => object.expecting(&there.live),
            _ => object,
        };
        let mut objects = Vec::new();
        let mut check = |object: Object, live: Option<&ObservedObject>| {
            if differs(&object, live).is_some() {
                objects.push(Arc::new(guarded(object, live)));
            }
        };

        check(base::namespace_of(&wanted, copy), live);
        check(base::quota(self.workload.as_str(), (opens || standby).then_some(&amounts)), quota);
        for object in base::rest(copy, context.settings) {
            let live = own.get(&object.key);
            if earlier.is_none() || live.is_none() || object.key.name != names::BASE_EGRESS {
                check(object, live);
            }
        }
        if !objects.is_empty() {
            let why = if live.is_none() { Why::Missing } else { Why::Changed };
            self.push(Act::EnsureNamespace { objects }, why);
        }

        let is_open = |facts: &Facts| match admitted {
            Admitted::All => opens && !facts.fenced && facts.epoch >= copy.epoch,
            Admitted::Replicas => standby && facts.standby,
            Admitted::None => false,
        };
        let open =
            facts.is_some_and(is_open) && fence::quota_is(self.workload.as_str(), observed, false);
        if !open && (copy.role == DesiredRole::Active || admitted == Admitted::Replicas) {
            progress.wait("opening its namespace for pods".to_owned());
        }
        if open { admitted } else { Admitted::None }
    }

    fn apply(
        &mut self,
        copy: &DesiredCopy,
        desired: &[DesiredObject],
        open: Admitted,
        observed: &ObservedCopy,
        progress: &mut Progress,
    ) {
        let workload = self.workload.clone();
        let own = OwnObjects::of(workload.as_str(), observed);
        let lacking = lacking(copy, &own, progress);

        for one in desired {
            let key = &one.object.key;
            if let Some(why) = observed.unread(&key.kind) {
                progress.wait(format!("{key}: cannot read objects of this kind: {why}"));
                continue;
            }
            if let Some(problem) = conflict(&workload, one, observed) {
                progress.fail(format!("{key}: {problem}"));
                continue;
            }
            if let Some(definition) = &one.defined_by
                && own.get(definition).is_none_or(|there| {
                    readiness::of(&definition.kind, &there.live) != Readiness::Ready
                })
            {
                progress.wait(format!("{key}: waiting for the definition (CRD) of its kind"));
                continue;
            }

            // Controllers back off when their pods are rejected. So objects that create pods are
            // created only once pods may start. Existing ones are updated before.
            let needed = if Role::label(&one.object.body).is_some() {
                Admitted::Replicas
            } else {
                Admitted::All
            };
            if open < needed && !pods::is_inert(&key.kind) && own.get(key).is_none() {
                progress.wait(format!("{key}: not created yet"));
                continue;
            }
            if lacking && pods::template_path(&key.kind).is_some() {
                progress.wait(format!("{key}: waiting for its secrets"));
                continue;
            }
            if let Some(why) = &one.lacks {
                progress.wait(format!("{key}: {why}"));
                continue;
            }

            self.apply_one(&one.object, own.get(key), progress);
            if let Some(object) = nudged(&one.object, own.get(key)).filter(|_| open >= needed) {
                self.push(Act::Apply { object: Arc::new(object) }, Why::NoPods);
            }
        }
    }

    /// Removes the objects that are neither desired nor kept, unless they hold data.
    fn remove_leftovers(
        &mut self,
        copy: &DesiredCopy,
        desired: &[DesiredObject],
        kept: &BTreeSet<ObjectKey>,
        observed: &ObservedCopy,
    ) {
        let workload = copy.workload.as_str();
        let own = OwnObjects::of(workload, observed);

        // The Secrets stay as they are if their new values cannot be opened now.
        let sealed = |key: &ObjectKey| {
            copy.secrets.iter().any(|secret| secret.key(workload).identity() == key.identity())
        };
        let keeps = |key: &ObjectKey| {
            sealed(key)
                || kept.contains(key)
                || own.is_copier(key)
                || copied::is_listed(copy, key)
                || desired.iter().any(|one| one.object.key.identity() == key.identity())
        };
        // A standby must not lose data that an earlier copy left.
        let runs = copy.role == DesiredRole::Active;
        let is_expendable = |there: &ObservedObject| {
            is_standby_only(there) || copied::is_issuing(copy, &there.live)
        };
        let leaves = |key: &ObjectKey| {
            !keeps(key)
                && (runs || !own.may_hold_data(key) || own.get(key).is_some_and(is_expendable))
        };

        let mut objects = Vec::new();
        for key in own.in_order_of_removal(leaves) {
            let Some(there) = own.get(&key).filter(|there| !is_protected(there)) else { continue };
            let permit = Deletion::of_standby_only(key.clone(), &there.live)
                .or_else(|| Deletion::without_data(key.clone(), observed, self.has_kept_data()));

            if let Some(deletion) = permit {
                objects.push(deletion);
            } else if let Some(object) = deletion::halted(&key, &there.live) {
                // Its pods would have an earlier epoch, and cause one fence after the other.
                self.push(Act::Apply { object: Arc::new(object) }, Why::LeftManifest);
            }
        }
        self.prune(objects, Why::LeftManifest);
    }

    fn apply_one(
        &mut self,
        object: &Arc<Object>,
        there: Option<&ObservedObject>,
        progress: &mut Progress,
    ) {
        let key = &object.key;
        let why = differs(object, there);

        match (&why, there) {
            (Some(Why::Changed), Some(there))
                if pods::is_immutable(&key.kind) || is_of_another_type(object, &there.live) =>
            {
                progress.wait(format!("{key}: being replaced"));
                return self.prune(Vec::from_iter(Deletion::to_replace(object)), Why::Immutable);
            }
            (Some(Why::Missing), _) => progress.wait(format!("{key}: not created yet")),
            (Some(Why::Changed), _) => progress.wait(format!("{key}: not updated yet")),
            (None, Some(there)) if !there.live["metadata"]["deletionTimestamp"].is_null() => {
                progress.wait(format!("{key}: being removed"));
            }
            // An object keeps running while changes by others are reverted.
            (_, Some(there)) => {
                progress.note(&key.to_string(), readiness::of(&key.kind, &there.live))
            }
            (_, None) => {}
        }

        if let Some(why) = why {
            self.push(Act::Apply { object: object.clone() }, why);
        }
    }
}

/// Returns true if a secret is missing, because it could not be opened and no Secret with its
/// values exists. Then objects that create pods have to wait. Running pods continue.
fn lacking(copy: &DesiredCopy, own: &OwnObjects<'_>, progress: &mut Progress) -> bool {
    let mut lacking = false;
    for secret in copy.secrets.iter() {
        let SecretContent::Closed { reason } = &secret.content else { continue };
        if own
            .get(&secret.key(copy.workload.as_str()))
            .is_none_or(|there| !secret.is_there(&there.live))
        {
            progress.fail(format!("secret {}: {reason}", secret.name));
            lacking = true;
        }
    }
    lacking
}

/// Returns an object with a new annotation, if it is up to date but lacks pods ([`Why::NoPods`]).
fn nudged(object: &Object, there: Option<&ObservedObject>) -> Option<Object> {
    let live = &there?.live;
    let lacks_pods = match object.key.kind.kind.as_str() {
        "StatefulSet" => live["status"]["replicas"] == 0 && live["spec"]["replicas"] != 0,
        // Its controller copies the annotation to the ReplicaSet.
        "Deployment" => readiness::was_fenced(live),
        _ => false,
    };
    let is_stalled = lacks_pods && live["metadata"]["deletionTimestamp"].is_null();

    (is_stalled && differs(object, there).is_none()).then(|| {
        let mut object = object.clone();
        object.body["metadata"]["annotations"][names::NUDGE] =
            live["metadata"]["resourceVersion"].clone();
        object
    })
}

/// Returns true if the type of a Secret differs, because it cannot be changed in place.
fn is_of_another_type(object: &Object, live: &serde_json::Value) -> bool {
    object.key.kind.group.is_empty()
        && object.key.kind.kind == "Secret"
        && object.body["type"].is_string()
        && live["type"].is_string()
        && object.body["type"] != live["type"]
}

/// Returns the reason if an object must be applied. Returns `None` if it is up to date or being
/// deleted.
pub(super) fn differs(object: &Object, there: Option<&ObservedObject>) -> Option<Why> {
    let Some(there) = there else { return Some(Why::Missing) };
    let metadata = &there.live["metadata"];
    if !metadata["deletionTimestamp"].is_null() {
        return None;
    }
    if metadata["annotations"][names::APPLIED] != object.digest.as_str() {
        return Some(Why::Changed);
    }
    match &there.since {
        Since::Kept => None,
        Since::Unknown => Some(Why::Unsure),
        Since::Changed { field } => Some(Why::Drifted { field: field.clone() }),
    }
}

fn is_protected(there: &ObservedObject) -> bool {
    pods::is_protected(&there.live)
}

fn is_standby_only(there: &ObservedObject) -> bool {
    Role::of(&there.live) == Some(Role::Standby)
}

/// Returns the owner of an object that the agent may not change, or `None` if the agent may change
/// it.
pub(crate) fn conflict(
    workload: &verbund_model::WorkloadName,
    one: &DesiredObject,
    observed: &ObservedCopy,
) -> Option<String> {
    let key = &one.object.key;
    let same =
        |(other, _): &(&ObjectKey, &Arc<serde_json::Value>)| other.identity() == key.identity();
    let ours = observed
        .objects
        .iter()
        .map(|(key, object)| (key, &object.live))
        .find(same)
        .map(|(_, live)| live);
    let foreign = observed.foreign.iter().find(same).map(|(_, live)| live);
    let live = ours.or(foreign)?;

    if let Some(other) = live["metadata"]["labels"][names::WORKLOAD].as_str()
        && other != workload.as_str()
    {
        return Some(format!("it belongs to workload {other}"));
    }
    if one.take_over {
        return None;
    }

    if let Some(manager) = own_objects::manager(live) {
        return Some(format!(
            "it is managed by {manager}; to take it over, set the annotation {}: \"true\"",
            names::TAKE_OVER
        ));
    }
    if ours.is_none() && key.namespace.is_none() {
        let annotation = names::TAKE_OVER;
        return Some(format!(
            "it exists and belongs to the cluster; to take it over, set the annotation {annotation}: \"true\""
        ));
    }

    None
}
