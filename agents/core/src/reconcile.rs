//! Decides which actions a workload needs, from its desired state, its observed state and the
//! lease.

mod activate;
mod barrier;
mod data;
mod database;
mod fence;
mod gone;
mod progress;
mod schedule;
mod snapshots;
mod stuck;

use std::collections::BTreeSet;

use verbund_model::WorkloadName;
use verbund_model::resource::{CopyPhase, Millis, StoredObject};

use crate::action::{Act, Action, Why};
use crate::deletion::Deletion;
use crate::desired::{DesiredCopy, DesiredRole};
use crate::facts::{Facts, Membership, Owner};
use crate::object::ObjectKey;
use crate::observed::{NamespaceState, ObservedCopy, ObservedPod};
use crate::postgres::Database;
use crate::readiness::with_trouble;
use crate::render::{Context, render};
use crate::stored::Stock;
use crate::{base, files, names, postgres, secret};

pub(crate) use activate::conflict;
pub use fence::{SETTLE, has_stopped, is_quiet};

/// How long a copy that has stopped waits until the log has its last Secrets, in milliseconds. The log
/// drops a Secret for which it has no room, and then lets no move go on.
const SEALING: u64 = 15_000;

/// The right to run an exclusive copy, which follows from the lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Right {
    /// The cluster holds the lease of this generation, and the desired state is current: it was
    /// read linearizably in this run of the agent, at or after the log entry that opened the
    /// generation, and has been followed since (lease.md 8 and 9).
    Held { generation: u64 },
    /// The agent has just started and could not renew the lease yet. Running pods continue, and
    /// nothing starts.
    Starting,
    /// The cluster does not hold the lease.
    None,
}

/// The inputs besides the desired and the observed state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Given {
    pub right: Right,
    /// For how many milliseconds [`has_stopped`] has been true for this workload without
    /// interruption.
    pub quiet: u64,
    /// The lowest epoch that may still be activated, as far as this run of the agent knows. That is
    /// the greatest of three: the last epoch that it activated, the one after its last receipt, and
    /// the one before which guards have stopped everything. The namespace may record a later one.
    /// Of earlier epochs, only observed pods can still run.
    pub floor: u64,
    /// `None` until the agent has registered.
    pub federation: Option<Membership>,
    /// The time of day.
    pub now: Millis,
    /// True if the desired state cannot be read, and the daemon says that the workload's replicas
    /// must not run because of an exclusion or a suspension.
    pub is_barred: bool,
}

/// Returns the actions for one workload, in the order in which to carry them out. If an action
/// fails, those after it wait for the next round. The steps of fencing ([`Act::is_fencing`]) come
/// first, and each is carried out even if another one fails.
///
/// If `desired` is `None`, the desired state is unknown. Then nothing starts, and an exclusive
/// workload is fenced once the lease is lost. `Report` and `SignReceipt` are returned every time.
/// The caller sends only changes to the federation.
#[must_use]
pub fn reconcile(
    workload: &WorkloadName,
    desired: Option<&DesiredCopy>,
    observed: &ObservedCopy,
    given: Given,
    context: &Context<'_>,
) -> Vec<Action> {
    let mut work = Work {
        workload,
        federation: given.federation,
        now: given.now,
        stock: None,
        actions: Vec::new(),
    };
    let observed = &*observed.since(given.floor);

    if let NamespaceState::Ours(namespace) = &observed.namespace
        && let facts = Facts::read(&namespace.live)
        && given.is_barred
        && facts.fenced
    {
        work.bar(&facts, observed);
        return work.actions;
    }

    match desired {
        None => work.unknown(observed, given),
        Some(copy) => {
            work.copy(copy, observed, given, context);

            // Reports leave the site, so they must not contain secrets.
            for action in &mut work.actions {
                if let Act::Report {
                    phase: CopyPhase::Starting { reason } | CopyPhase::Failed { reason },
                    ..
                } = &mut action.act
                {
                    *reason = secret::tellable(reason, copy);
                }
            }
        }
    }

    work.actions
}

/// Returns the keys of all objects of a copy. A driver looks for these even if they lack the
/// owner's label.
#[must_use]
pub fn keys(copy: &DesiredCopy, context: &Context<'_>) -> BTreeSet<ObjectKey> {
    let desired = render(copy, context).unwrap_or_default();
    let keys =
        desired.iter().map(|one| one.object.key.clone()).chain(schedule::key(copy, &desired));
    keys.chain(data::keys(copy)).chain(postgres::certificates::keys(copy)).collect()
}

/// Returns true once the cluster has the current CA and passwords of a copy's database.
#[must_use]
pub fn has_new_credentials(
    copy: &DesiredCopy,
    observed: &ObservedCopy,
    context: &Context<'_>,
) -> bool {
    render(copy, context).is_ok_and(|desired| {
        postgres::has_replaced(copy, desired.iter().map(|one| &*one.object), observed)
    })
}

/// Returns true if the cluster's operator has given a namespace the workload's label, and no agent
/// has written to it yet.
#[must_use]
pub fn is_handed_over(namespace: &serde_json::Value) -> bool {
    let metadata = &namespace["metadata"];
    metadata["labels"][names::FENCE].is_null() && metadata["annotations"][names::APPLIED].is_null()
}

/// Collects the actions for one workload.
struct Work<'a> {
    workload: &'a WorkloadName,
    federation: Option<Membership>,
    now: Millis,
    /// The copy's data, or `None` if it is unknown.
    stock: Option<Stock>,
    actions: Vec<Action>,
}

impl Work<'_> {
    fn push(&mut self, act: Act, why: Why) {
        self.actions.push(Action { workload: self.workload.clone(), act, why });
    }

    fn report(&mut self, epoch: u64, phase: CopyPhase) {
        self.push(Act::Report { epoch, phase }, Why::Observed);
    }

    fn prune(&mut self, objects: Vec<Deletion>, why: Why) {
        if !objects.is_empty() {
            self.push(Act::Prune { objects }, why);
        }
    }

    /// Returns true unless the manifests are known to use all data in the namespace.
    fn has_kept_data(&self) -> bool {
        self.stock.as_ref().is_none_or(Stock::has_kept_data)
    }

    fn report_stored(&mut self, copy: &DesiredCopy, objects: Vec<StoredObject>) {
        if copy.stored.as_ref().is_some_and(|known| *known != objects) {
            self.push(Act::ReportStored { objects }, Why::Observed);
        }
    }

    /// Handles a workload whose desired state is unknown. Its namespace records whether it must be
    /// fenced.
    fn unknown(&mut self, observed: &ObservedCopy, given: Given) {
        let NamespaceState::Ours(namespace) = &observed.namespace else { return };
        let facts = Facts::read(&namespace.live);
        if facts.is_exclusive() && given.right == Right::None && !is_handed_over(&namespace.live) {
            self.fence_without_lease(&facts, None, observed);
        }
    }

    fn copy(
        &mut self,
        copy: &DesiredCopy,
        observed: &ObservedCopy,
        given: Given,
        context: &Context<'_>,
    ) {
        let facts = match &observed.namespace {
            NamespaceState::Foreign => return self.foreign(copy),
            // What runs there is not a copy yet. So nothing is stopped or deleted.
            NamespaceState::Ours(namespace) if is_handed_over(&namespace.live) => {
                if copy.role != DesiredRole::Active {
                    return self.foreign(copy);
                }
                None
            }
            NamespaceState::Ours(namespace) => Some(Facts::read(&namespace.live)),
            NamespaceState::Absent | NamespaceState::Terminating { .. } => None,
        };

        let owner = facts.as_ref().map_or(Owner::Copy, |facts| facts.owner(copy, self.federation));
        let wants_namespace = matches!(copy.role, DesiredRole::Active | DesiredRole::Standby);
        if let Some(facts) = &facts
            && (owner == Owner::OtherFederation || (owner != Owner::Copy && wants_namespace))
        {
            self.of_others(copy, facts, owner, observed);
            return self.report_stored(copy, Vec::new());
        }

        self.stock = Stock::of(copy, observed, context.cluster);
        match copy.role {
            DesiredRole::Active => self.active(copy, facts.as_ref(), observed, given, context),
            DesiredRole::Standby => self.standby(copy, facts.as_ref(), observed, context),
            DesiredRole::Stopping => self.stopping(copy, facts.as_ref(), observed, given, context),
            DesiredRole::Gone { deleted } => {
                self.gone(copy, deleted, facts.as_ref(), observed, context.order)
            }
        }

        if copy.distrust.exposes_files() && copy.cut_off_from().is_none() {
            self.remove_copiers(observed);
        }

        // Without its pods, the claims of an operator look unused. A failover must still know them.
        let is_settled = match copy.role {
            DesiredRole::Active => facts.as_ref().is_some_and(|facts| !facts.fenced),
            DesiredRole::Stopping => false,
            DesiredRole::Standby | DesiredRole::Gone { .. } => true,
        };
        if let Some(stock) = self.stock.as_ref().filter(|_| is_settled) {
            self.report_stored(
                copy,
                if owner == Owner::Copy { stock.report() } else { Vec::new() },
            );
        }
    }

    /// Handles a copy whose namespace has the data of another federation or organisation. That is
    /// left as it is, but an exclusive workload must not run there without its own lease.
    fn of_others(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        owner: Owner,
        observed: &ObservedCopy,
    ) {
        if facts.is_exclusive() {
            self.fence(facts, None, observed, &Why::NoLease);
        }

        match copy.role {
            DesiredRole::Stopping if !facts.is_exclusive() || is_quiet(observed) => {
                self.push(Act::SignReceipt { epoch: copy.epoch }, Why::Stopping);
            }
            DesiredRole::Stopping | DesiredRole::Gone { .. } => {}
            DesiredRole::Active | DesiredRole::Standby => {
                let whose = match owner {
                    Owner::OtherFederation => "another federation".to_owned(),
                    Owner::OtherOrganisation | Owner::Copy => facts.organisation.clone(),
                };
                let reason = format!(
                    "the namespace {} holds data of {whose}; rename the workload, or let the cluster's operator remove \
                     the namespace or hand it over",
                    copy.workload
                );
                self.report(copy.epoch, CopyPhase::Failed { reason });
            }
        }
    }

    /// Handles a copy whose namespace belongs to somebody else.
    fn foreign(&mut self, copy: &DesiredCopy) {
        match copy.role {
            DesiredRole::Gone { .. } => self.report_stored(copy, Vec::new()),
            DesiredRole::Stopping if !copy.is_exclusive() => {
                self.push(Act::SignReceipt { epoch: copy.epoch }, Why::Stopping);
            }
            _ => {
                let reason = format!(
                    "the namespace {} exists and does not belong to Verbund; remove it, rename the workload, or let \
                     the cluster's operator hand it over to an active copy",
                    copy.workload
                );
                self.report(copy.epoch, CopyPhase::Failed { reason });
            }
        }
    }

    fn active(
        &mut self,
        copy: &DesiredCopy,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        given: Given,
        context: &Context<'_>,
    ) {
        // An older epoch never runs again. Neither does an epoch with a receipt that it has stopped
        // (lease.md 11).
        let seen = facts.map_or(0, |facts| facts.epoch).max(given.floor);
        if copy.epoch < seen
            || facts.is_some_and(|facts| facts.stopped >= copy.epoch && facts.stopped > 0)
        {
            // Otherwise an exclusive copy that runs here would outlast its lease.
            let has_lease = matches!(given.right, Right::Held { .. } | Right::Starting);
            if let Some(facts) = facts.filter(|facts| facts.is_exclusive() && !has_lease) {
                self.fence_without_lease(facts, Some((copy, context)), observed);
            }
            let reason = format!(
                "epoch {} cannot start, because this cluster has already stopped it or run a later one; move the workload",
                copy.epoch
            );
            self.report(copy.epoch, CopyPhase::Failed { reason });
            return;
        }

        let follows_distrusted = context.database.is_some_and(Database::follows_distrusted);
        if copy.is_exclusive() {
            let stands_by = facts.is_some_and(|facts| fence::stands_by(facts, observed));
            // Without the lease, too, the database must not catch up with a distrusted primary.
            let is_held = given.right == Right::Held { generation: copy.generation };
            if let Some(facts) = facts.filter(|_| follows_distrusted && !is_held) {
                return self.bar(facts, observed);
            }

            match given.right {
                Right::Held { generation } if generation == copy.generation => {}
                Right::Starting => {
                    if facts.is_some_and(|facts| facts.epoch == copy.epoch && !facts.fenced) {
                        self.look(copy, facts, observed, context);
                    }
                    return;
                }
                Right::Held { .. } | Right::None => {
                    if let Some(facts) = facts {
                        self.fence_without_lease(facts, Some((copy, context)), observed);
                    }
                    let reason = "stopped, because this cluster does not hold the lease".to_owned();
                    self.report(copy.epoch, CopyPhase::Failed { reason });
                    return;
                }
            }

            // Pods of an earlier epoch must stop before this one starts. Replicas and pods of
            // Kubernetes operators have no epoch: in a fenced namespace, they are old as well,
            // unless it is that of a standby.
            let fenced = facts.is_some_and(|facts| facts.fenced);
            let old = |pod: &ObservedPod| match pod.epoch {
                _ if pod.ended => false,
                0 => pod.confirmed && fenced && !stands_by,
                epoch => epoch < copy.epoch,
            };
            if let Some(facts) = facts
                && (observed.pods.iter().any(old) || (facts.epoch < copy.epoch && !fenced))
            {
                self.fence(facts, Some((copy, context)), observed, &Why::Changed);
                let reason = with_trouble(
                    "waiting until the copy of an earlier epoch has stopped".to_owned(),
                    &observed.pods,
                );
                self.report(copy.epoch, CopyPhase::Starting { reason });
                return;
            }
        }

        match facts.filter(|_| follows_distrusted) {
            Some(facts) => self.detach_stopped(copy, facts, observed, context),
            None => self.activate(copy, facts, observed, context),
        }
    }

    fn standby(
        &mut self,
        copy: &DesiredCopy,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        if let Some(source) = copy.cut_off_from() {
            return self.cut_off(copy, source, facts, observed);
        }
        if facts.is_some_and(|facts| self.retire_database(copy, facts, observed, context)) {
            return;
        }
        // Only replicas run at a standby. All pods of an earlier active copy are stopped first.
        if let Some(facts) = facts
            && !fence::stands_by(facts, observed)
            && (!fence::is_fenced(facts, observed) || !observed.pods.is_empty())
        {
            self.fence(facts, Some((copy, context)), observed, &Why::Standby);
            if !fence::is_gone(observed) {
                let reason = with_trouble(
                    "waiting until the copy that ran here has stopped".to_owned(),
                    &observed.pods,
                );
                self.report(copy.epoch, CopyPhase::Starting { reason });
                return;
            }
        }
        self.activate(copy, facts, observed, context);
    }

    fn stopping(
        &mut self,
        copy: &DesiredCopy,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        given: Given,
        context: &Context<'_>,
    ) {
        let Some(facts) = facts else {
            // Without a namespace, no object of the copy is left.
            if observed.namespace == NamespaceState::Absent && observed.pods.is_empty() {
                self.push(Act::SignReceipt { epoch: copy.epoch }, Why::Stopping);
            }
            return;
        };

        // A demoted database follows the target of the move.
        if context.database.is_some_and(Database::follows_distrusted) && !is_quiet(observed) {
            return self.bar(facts, observed);
        }
        if given.right == Right::None
            && postgres::needs_lease(observed, context.database)
            && !is_quiet(observed)
        {
            return self.fence_without_lease(facts, Some((copy, context)), observed);
        }
        self.fence(facts, Some((copy, context)), observed, &Why::Stopping);
        if !has_stopped(observed, Some(copy), context.database) {
            return self.await_stranded(copy, facts, observed, context);
        }

        if self.copy_secrets(copy, facts, observed, context).is_some() && given.quiet < SEALING {
            return;
        }
        let has_replicas = fence::spares_replicas(facts, copy, context.database);
        if has_replicas && files::await_final_pass(copy) {
            return self.hand_over_files(copy, facts, observed, given.quiet, context);
        }

        // The database stops last, so that the move can still end without it.
        let running = context.database.filter(|_| has_replicas);
        if running.is_some_and(|database| !self.hand_over(copy, database, observed, context)) {
            return;
        }
        if copy.is_exclusive() && given.quiet < SETTLE {
            return;
        }

        if facts.stopped < copy.epoch {
            let facts =
                Facts { stopped: copy.epoch, fenced: true, standby: has_replicas, ..facts.clone() };
            let object = std::sync::Arc::new(base::namespace(&facts));
            self.push(Act::MarkStopped { object }, Why::Stopping);
        } else {
            self.push(Act::SignReceipt { epoch: copy.epoch }, Why::Stopping);
        }
    }
}

#[cfg(test)]
mod tests;
