//! The state that the agent's tasks share: lease, guard grants, desired state, and workloads to
//! check.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::Notify;
use tokio::sync::futures::Notified;
use verbund_agent_core::postgres::{Sample, Seen, waits_for_operator};
use verbund_agent_core::{
    Clearing, Cluster, Context, Desired, DesiredCopy, DesiredRole, Distrust, Membership, Right,
    Rollout, Scopes,
};
use verbund_agent_link::{RenewalMessage, Update};
use verbund_lease::{
    AdoptError, Denied, Epoch, Generation, Gone, Grant, Granted, GuardGrants, Holder, Incarnation,
    NotYet, Question, Read, Terms, Tick,
};
use verbund_model::WorkloadName;
use verbund_model::resource::{ApiKind, FenceLevel, LeaseLoss};

use crate::clock::Clock;
use crate::config::AgentConfig;

/// The time without a pulse after which the agent counts as hanging, in milliseconds.
const MAX_STALL: Tick = 5_000;

pub(crate) struct Shared {
    pub(crate) config: AgentConfig,
    pub(crate) clock: Arc<dyn Clock>,
    inner: Mutex<Inner>,
    /// Notified when a workload must be checked.
    pub(crate) work: Notify,
    /// Notified when there is something to report.
    pub(crate) news: Notify,
    /// Notified for each new desired state.
    adopted: Notify,
    /// The tick at which the task that stops copies last showed that it runs.
    pulse: AtomicU64,
    pub(crate) counts: Counts,
}

#[derive(Default)]
pub(crate) struct Counts {
    /// Tick of the last check of a workload.
    pub(crate) looked: Count,
    pub(crate) changes: Count,
    pub(crate) failures: Count,
    pub(crate) failed_reports: Count,
}

/// A number that tasks write and metrics read. No decision depends on it.
#[derive(Default)]
pub(crate) struct Count(AtomicU64);

impl Count {
    pub(crate) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    pub(crate) fn set(&self, value: u64) {
        self.0.store(value, Ordering::Relaxed);
    }

    pub(crate) fn add_one(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

struct Inner {
    started: Tick,
    /// `None` until the start is registered.
    holder: Option<Holder>,
    /// The federation in which the start was registered.
    federation: Option<Membership>,
    grants: GuardGrants,
    desired: Option<Arc<Desired>>,
    scopes: Arc<Scopes>,
    /// What the daemon has said about exclusions since the last watch ended. `None` during a watch.
    distrust: Option<BTreeMap<WorkloadName, Distrust>>,
    dirty: BTreeSet<WorkloadName>,
    floors: BTreeMap<WorkloadName, u64>,
    /// The owners' orders to delete everything that a former copy left here.
    orders: BTreeMap<WorkloadName, Clearing>,
    /// The last look at each database, with the role and epoch that its copy had.
    databases: BTreeMap<WorkloadName, ((DesiredRole, u64), Seen)>,
    /// Standbys whose owner requested to delete their database, each with the lineage at that time.
    released: BTreeMap<WorkloadName, u64>,
    /// Workloads whose namespace exists only for a dry run. The agent does not act on them until it
    /// ends.
    set_aside: BTreeSet<WorkloadName>,
    /// The progress of each active copy at its last check.
    rollouts: BTreeMap<WorkloadName, Rollout>,
    /// True if the lease was held at the last check. A change affects every exclusive workload.
    held: bool,
    /// The end of the last lease, while no other is held.
    loss: Option<LeaseLoss>,
}

/// Prevents the agent from acting on a workload until this value is dropped.
pub(crate) struct SetAside {
    shared: Arc<Shared>,
    workload: WorkloadName,
}

impl Drop for SetAside {
    fn drop(&mut self) {
        self.shared.inner().set_aside.remove(&self.workload);
        self.shared.mark_all([self.workload.clone()]);
    }
}

/// The data that is needed to reconcile one workload.
pub(crate) struct ReconcileTarget {
    pub(crate) copy: Option<Arc<DesiredCopy>>,
    pub(crate) desired: Option<Arc<Desired>>,
    pub(crate) scopes: Arc<Scopes>,
    pub(crate) floor: u64,
    pub(crate) federation: Option<Membership>,
    /// As in [`verbund_agent_core::Given`].
    pub(crate) is_barred: bool,
    order: Option<Clearing>,
}

impl ReconcileTarget {
    /// Returns the context, still without images and database.
    pub(crate) fn context<'a>(&'a self, Shared { config, .. }: &'a Shared) -> Context<'a> {
        static NO_KINDS: BTreeSet<ApiKind> = BTreeSet::new();

        let listed = self.desired.as_ref().map_or(&NO_KINDS, |desired| &desired.cluster_kinds);
        Context {
            cluster: Cluster { name: &config.cluster, listed, scopes: &self.scopes },
            settings: &config.settings,
            images: None,
            mirror: None,
            rendered: None,
            database: None,
            order: self.order.as_ref(),
        }
    }
}

impl Shared {
    pub(crate) fn new(config: AgentConfig, clock: Arc<dyn Clock>) -> Arc<Self> {
        let started = clock.tick();
        let inner = Inner::new(started);
        let counts = Counts::default();
        counts.looked.set(started);
        Arc::new(Self {
            config,
            clock,
            inner: Mutex::new(inner),
            work: Notify::new(),
            news: Notify::new(),
            adopted: Notify::new(),
            pulse: AtomicU64::new(started),
            counts,
        })
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // No code panics while the lock is held, because the state machines of the lease do not
        // panic.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Stores the incarnation that the log gave this run of the agent. From now on the agent can
    /// ask for a lease.
    pub(crate) fn registered(&self, incarnation: Incarnation, federation: Option<Membership>) {
        let now = self.clock.tick();
        let mut inner = self.inner();
        inner.holder = Some(Holder::start(self.config.cluster.clone(), incarnation, now));
        inner.federation = federation;
    }

    /// Forgets the lease and everything else that came from the log (lease.md 9). Exclusive copies
    /// get no new time of grace.
    pub(crate) fn forget_log(&self) {
        let mut inner = self.inner();
        let (scopes, set_aside) = (inner.scopes.clone(), std::mem::take(&mut inner.set_aside));
        let loss = if inner.held { Some(self.loss_at(self.clock.tick())) } else { inner.loss };
        *inner = Inner { scopes, set_aside, loss, ..Inner::new(inner.started) };
    }

    /// Adopts a desired state. `begun` is the tick at which the watch was requested.
    pub(crate) fn adopt(&self, update: Update, begun: Tick) -> Result<(), AdoptError> {
        let mut inner = self.inner();
        let desired = leased(&update.desired);
        let read = if update.first { Read::Linearizable { begun } } else { Read::Followed };
        inner.holder.as_mut().ok_or(AdoptError::NotRead)?.adopt(&desired, read)?;
        inner.grants.adopt(&desired);

        let before = inner.desired.take();
        let gone = before.iter().flat_map(|before| before.workloads.keys());
        let gone: Vec<_> =
            gone.filter(|name| !update.desired.workloads.contains_key(*name)).cloned().collect();
        inner.dirty.extend(update.changed);
        inner.dirty.extend(gone);
        let barred = inner.distrust.take().unwrap_or_default();
        inner.dirty.extend(barred.into_keys());
        let lease = |desired: &Desired| desired.lease.map(|lease| lease.generation);
        if before.as_ref().is_none_or(|before| {
            lease(before) != lease(&update.desired)
                || before.cluster_kinds != update.desired.cluster_kinds
        }) {
            inner.dirty.extend(update.desired.workloads.keys().cloned());
        }

        // A workload that comes back later, even under the same name, has a higher epoch.
        inner.floors.retain(|name, _| update.desired.workloads.contains_key(name));
        inner.rollouts.retain(|name, _| update.desired.workloads.contains_key(name));
        // Forget a request to clear up once the copy is back, so that its next move leaves its
        // objects in place.
        inner
            .orders
            .retain(|name, _| update.desired.workloads.get(name).is_some_and(|copy| is_gone(copy)));
        let has_database = |name: &WorkloadName| {
            update.desired.workloads.get(name).is_some_and(|copy| copy.database.is_some())
        };
        inner.databases.retain(|name, _| has_database(name));
        inner.released.retain(|name, _| {
            update.desired.workloads.get(name).is_some_and(|copy| detached(copy).is_some())
        });

        inner.desired = Some(Arc::new(update.desired));
        drop(inner);
        self.adopted.notify_waiters();
        self.work.notify_one();
        Ok(())
    }

    /// Returns a future that ends with the next desired state, even before it is polled.
    pub(crate) fn next_desired(&self) -> Notified<'_> {
        self.adopted.notified()
    }

    /// Waits until the desired state has a copy that `fits`.
    pub(crate) async fn wait_for_copy(&self, fits: impl Fn(&DesiredCopy) -> bool) {
        loop {
            let adopted = self.adopted.notified();
            if self.desired().is_some_and(|all| all.workloads.values().any(|copy| fits(copy))) {
                return;
            }
            adopted.await;
        }
    }

    pub(crate) fn pulse(&self) {
        self.pulse.store(self.clock.tick(), Ordering::Relaxed);
    }

    /// Returns true if the work in the cluster is blocked. Waiting for the API server does not count.
    pub(crate) fn hangs(&self) -> bool {
        self.clock.tick().saturating_sub(self.pulse.load(Ordering::Relaxed)) > MAX_STALL
    }

    /// Processes a message about a renewal.
    pub(crate) fn handle_message(&self, message: RenewalMessage) {
        let now = self.clock.tick();
        let mut inner = self.inner();
        let generation = inner.federation.map_or(0, |own| own.generation);
        // Only a holder sends renewals, so messages about them imply one.
        let Some(holder) = &mut inner.holder else { return };

        match message {
            RenewalMessage::Membership(membership) => {
                holder.know(membership.id, membership.voters, now)
            }
            // After a recovery, the same lease may be open, but the desired state here may come
            // from lost entries (lease.md 8).
            RenewalMessage::Answer(answer) if answer.voter.generation() != generation => {
                tracing::debug!(voter = %answer.voter, "ignoring an answer from another federation generation");
            }
            RenewalMessage::Answer(answer) => {
                if let Err(error) = holder.answered(&answer, now) {
                    tracing::debug!(voter = %answer.voter, %error, "ignoring an answer to a lease renewal");
                }
            }
            RenewalMessage::Refused(refusal) => {
                tracing::debug!(voter = %refusal.voter, why = %refusal.why, "a voter refused to renew the lease");
            }
        }

        drop(inner);
        self.check_lease();
    }

    /// Returns a renewal to send now, unless there is no lease to renew.
    pub(crate) fn renewal(&self) -> Option<verbund_lease::Renewal> {
        let now = self.clock.tick();
        self.inner()
            .holder
            .as_mut()?
            .renew(now)
            .map_err(|error| tracing::trace!(%error, "no lease to renew"))
            .ok()
    }

    /// Checks whether the lease was acquired or lost, and if so marks every exclusive workload.
    pub(crate) fn check_lease(&self) {
        let now = self.clock.tick();
        let mut inner = self.inner();
        let held = inner.holder.as_ref().is_some_and(|holder| holder.holds(now));
        if held != inner.held {
            let end = inner.holder.as_ref().and_then(Holder::lease_until).unwrap_or(now);
            (inner.held, inner.loss) = (held, (!held).then(|| self.loss_at(end)));
            if held {
                tracing::info!("lease acquired");
            } else {
                tracing::warn!(
                    "lease lost; stopping exclusive workloads, check the connection to the site and \"verbund status\""
                );
            }
            inner.mark_exclusive();
            drop(inner);
            self.work.notify_one();
        }
    }

    fn loss_at(&self, end: Tick) -> LeaseLoss {
        let ago = self.clock.tick().saturating_sub(end);
        LeaseLoss { since: self.clock.wall().saturating_sub(ago), is_observed: true }
    }

    /// Returns since when exclusive copies may not run. Call it only while they may not.
    pub(crate) fn lease_loss(&self) -> LeaseLoss {
        self.check_lease();

        let mut inner = self.inner();
        let unobserved = LeaseLoss { since: self.clock.wall(), is_observed: inner.held };
        *inner.loss.get_or_insert(unobserved)
    }

    /// Returns when the lease ends, if it is held.
    pub(crate) fn lease_until(&self) -> Option<Tick> {
        let now = self.clock.tick();
        self.inner().holder.as_ref()?.lease_until().filter(|until| now < *until)
    }

    /// Returns the rights of exclusive copies under the current lease.
    pub(crate) fn right(&self) -> Right {
        let now = self.clock.tick();
        let inner = self.inner();
        let holder = inner.holder.as_ref();
        if holder.is_some_and(Holder::superseded) {
            return Right::None;
        }
        if let Some(desired) = &inner.desired
            && let Some(holder) = holder
            && holder.may_activate(desired.index, now).is_ok()
            && let Some(lease) = desired.lease
        {
            return Right::Held { generation: lease.generation };
        }
        if self.is_starting(&inner, now) { Right::Starting } else { Right::None }
    }

    /// Returns true while a new agent still has time to get its first lease.
    fn is_starting(&self, inner: &Inner, now: Tick) -> bool {
        let holder = inner.holder.as_ref();
        let grace = u64::try_from(self.config.start_grace.as_millis()).unwrap_or(u64::MAX);
        let grace = holder.and_then(Holder::terms).map_or(grace, |terms| terms.length);
        holder.and_then(Holder::lease_until).is_none() && now < inner.started.saturating_add(grace)
    }

    /// Notes that the desired state is no longer followed.
    pub(crate) fn end_watch(&self) {
        self.inner().distrust.get_or_insert_default();
    }

    pub(crate) fn is_watching(&self) -> bool {
        self.inner().distrust.is_none()
    }

    /// Stores what the daemon says about exclusions, unless a watch has begun meanwhile.
    pub(crate) fn adopt_distrust(&self, all: BTreeMap<WorkloadName, Distrust>) {
        let inner = &mut *self.inner();
        let Some(known) = inner.distrust.as_mut().filter(|known| **known != all) else { return };

        for (name, distrust) in &all {
            let desired = inner.desired.as_mut().map(Arc::make_mut);
            if let Some(copy) = desired.and_then(|desired| desired.workloads.get_mut(name)) {
                Arc::make_mut(copy).distrust = distrust.clone();
            }
        }

        inner.dirty.extend(known.keys().chain(all.keys()).cloned());
        *known = all;
        self.adopted.notify_waiters();
        self.work.notify_one();
    }

    /// Marks workloads for a check.
    pub(crate) fn mark_all(&self, names: impl IntoIterator<Item = WorkloadName>) {
        self.inner().dirty.extend(names);
        self.work.notify_one();
    }

    /// Returns the workloads that are marked for a check, and unmarks them.
    pub(crate) fn take_dirty(&self) -> BTreeSet<WorkloadName> {
        std::mem::take(&mut self.inner().dirty)
    }

    pub(crate) fn desired(&self) -> Option<Arc<Desired>> {
        self.inner().desired.clone()
    }

    /// Returns the workloads of the desired state.
    pub(crate) fn wanted(&self) -> BTreeSet<WorkloadName> {
        self.desired().iter().flat_map(|desired| desired.workloads.keys()).cloned().collect()
    }

    pub(crate) fn set_scopes(&self, scopes: Scopes) {
        let mut inner = self.inner();
        if *inner.scopes != scopes {
            inner.scopes = Arc::new(scopes);
            let names: Vec<_> = inner
                .desired
                .iter()
                .flat_map(|desired| desired.workloads.keys())
                .cloned()
                .collect();
            inner.dirty.extend(names);
            drop(inner);
            self.work.notify_one();
        }
    }

    pub(crate) fn target(&self, workload: &WorkloadName) -> ReconcileTarget {
        let now = self.clock.tick();
        let inner = self.inner();
        let copy =
            inner.desired.as_ref().and_then(|desired| desired.workloads.get(workload).cloned());

        let is_over = |holder| inner.grants.nothing_runs(workload, holder, now);
        let guarded = copy.as_ref().filter(|copy| copy.fence() == Some(FenceLevel::Guard));
        let over = guarded
            .filter(|_| inner.holder.as_ref().is_some_and(is_over))
            .map_or(0, |copy| copy.epoch);

        // Without a desired state, the agent cannot close only the port of a database.
        let is_blind = inner.desired.is_none() && !self.is_starting(&inner, now);
        let distrust = inner.distrust.as_ref().and_then(|all| all.get(workload));

        ReconcileTarget {
            is_barred: distrust.is_some_and(|one| one.separates_copies() || is_blind),
            copy,
            desired: inner.desired.clone(),
            scopes: inner.scopes.clone(),
            floor: inner.floors.get(workload).copied().unwrap_or(0).max(over),
            federation: inner.federation,
            order: inner.orders.get(workload).cloned(),
        }
    }

    /// Returns what is known about the database of a copy.
    pub(crate) fn seen_database(&self, copy: &DesiredCopy) -> Seen {
        let inner = self.inner();
        let seen =
            inner.databases.get(&copy.workload).filter(|(of, _)| *of == (copy.role, copy.epoch));
        let released = inner.released.get(&copy.workload).copied();
        Seen { released, ..seen.map(|(_, seen)| seen.clone()).unwrap_or_default() }
    }

    /// Stores a look at a database. Marks the workload for a check if a decision may depend on the
    /// change.
    pub(crate) fn see_database(&self, copy: &DesiredCopy, seen: Seen) {
        // The position matters only before a promotion.
        let position = |sample: Sample| {
            (!sample.writable && waits_for_operator(copy)).then_some(sample.position)
        };
        let decisive = |seen: &Seen| {
            let sample = seen
                .sample
                .map(|sample| (sample.writable, sample.local_replicas, position(sample)));
            let delays = (seen.needs_restart, seen.is_demotion_late);
            (sample, seen.claims, seen.hopeless, seen.stuck_at(), delays, seen.plugins.clone())
        };
        let changed = decisive(&self.seen_database(copy)) != decisive(&seen);
        self.inner().databases.insert(copy.workload.clone(), ((copy.role, copy.epoch), seen));
        if changed {
            self.mark_all([copy.workload.clone()]);
        }
    }

    pub(crate) fn rollout(&self, workload: &WorkloadName) -> Option<Rollout> {
        self.inner().rollouts.get(workload).cloned()
    }

    pub(crate) fn set_rollout(&self, workload: &WorkloadName, rollout: Option<Rollout>) {
        let rollouts = &mut self.inner().rollouts;
        match rollout {
            Some(rollout) => rollouts.insert(workload.clone(), rollout),
            None => rollouts.remove(workload),
        };
    }

    pub(crate) fn forget_release(&self, workload: &WorkloadName) {
        self.inner().released.remove(workload);
    }

    /// Removes all objects of a workload whose copy has moved away, or the database of a standby
    /// that does not follow the primary. Fails if another copy is wanted here, or before the first
    /// desired state.
    pub(crate) fn clear(&self, order: &Clearing) -> Result<(), String> {
        let workload = &order.workload;
        let mut inner = self.inner();
        let copy = inner.desired.as_ref().map(|desired| desired.workloads.get(workload));
        if let Some(lineage) = copy.flatten().and_then(|copy| detached(copy)) {
            inner.released.insert(workload.clone(), lineage);
            drop(inner);
            self.mark_all([workload.clone()]);
            return Ok(());
        }

        match copy {
            None => {
                return Err("this agent has not read the desired state yet; try again in a moment"
                    .to_owned());
            }
            Some(Some(copy)) if !is_gone(copy) => {
                return Err(
                    "the workload has a copy at this cluster; move it away first".to_owned()
                );
            }
            // The desired state does not contain workloads that have no objects here.
            Some(_) => {}
        }

        inner.orders.insert(workload.clone(), order.clone());
        inner.dirty.insert(workload.clone());
        drop(inner);
        self.work.notify_one();
        Ok(())
    }

    /// Prevents the agent from acting on a workload until the result is dropped. Fails if a copy is
    /// wanted here, because its namespace may just be created, or if the workload is already set
    /// aside.
    pub(crate) fn set_aside(self: &Arc<Self>, workload: &WorkloadName) -> Result<SetAside, String> {
        let mut inner = self.inner();
        let copy = inner.desired.as_ref().and_then(|desired| desired.workloads.get(workload));
        if copy.is_some_and(|copy| !is_gone(copy)) {
            return Err(
                "a copy of the workload is about to start here; try again in a moment".to_owned()
            );
        }
        if !inner.set_aside.insert(workload.clone()) {
            return Err(
                "another dry run of this workload is in progress; try again in a moment".to_owned()
            );
        }
        drop(inner);
        Ok(SetAside { shared: self.clone(), workload: workload.clone() })
    }

    pub(crate) fn is_set_aside(&self, workload: &WorkloadName) -> bool {
        self.inner().set_aside.contains(workload)
    }

    /// Ensures that no epoch below `floor` is carried out from now on.
    pub(crate) fn raise_floor(&self, workload: &WorkloadName, floor: u64) {
        let mut inner = self.inner();
        let known = inner.floors.entry(workload.clone()).or_default();
        *known = floor.max(*known);
    }

    /// Returns true if containers of the workload may run in this cluster. That is also true before
    /// the first desired state.
    pub(crate) fn may_have_guards(&self, workload: &WorkloadName) -> bool {
        self.inner().desired.as_ref().is_none_or(|desired| desired.workloads.contains_key(workload))
    }

    pub(crate) fn answer(&self, question: &Question) -> Result<Grant, Denied> {
        let now = self.clock.tick();
        let inner = &mut *self.inner();
        let holder = inner.holder.as_ref().ok_or(Denied::NoLease)?;
        inner.grants.answer(question, holder, now)
    }

    /// Checks whether a receipt may be signed. If so, that epoch never runs here again (lease.md
    /// 11).
    pub(crate) fn may_sign(
        &self,
        workload: &WorkloadName,
        epoch: u64,
        gone: Gone,
    ) -> Result<(), NotYet> {
        let now = self.clock.tick();
        let inner = &mut *self.inner();
        let holder = inner.holder.as_ref().ok_or(NotYet::NotRead)?;
        inner.grants.may_sign_receipt(workload, Epoch(epoch), gone, holder, now).map(drop)
    }
}

impl Inner {
    fn new(started: Tick) -> Self {
        Self {
            started,
            holder: None,
            federation: None,
            grants: GuardGrants::new(),
            desired: None,
            scopes: Arc::default(),
            distrust: Some(BTreeMap::new()),
            dirty: BTreeSet::new(),
            floors: BTreeMap::new(),
            orders: BTreeMap::new(),
            databases: BTreeMap::new(),
            released: BTreeMap::new(),
            set_aside: BTreeSet::new(),
            rollouts: BTreeMap::new(),
            held: false,
            loss: None,
        }
    }

    fn mark_exclusive(&mut self) {
        let copies = self.desired.iter().flat_map(|desired| desired.workloads.values());
        let exclusive = copies.filter(|copy| copy.is_exclusive()).map(|copy| copy.workload.clone());
        self.dirty.extend(exclusive.collect::<Vec<_>>());
    }
}

const fn is_gone(copy: &DesiredCopy) -> bool {
    matches!(copy.role, DesiredRole::Gone { .. })
}

/// Returns the lineage of the primary, if the copy is a standby whose database does not follow it.
fn detached(copy: &DesiredCopy) -> Option<u64> {
    let log = copy.database.as_ref()?.replication.as_ref()?;
    (copy.role == DesiredRole::Standby && log.detached().is_some()).then_some(log.lineage)
}

/// Returns the part of a desired state that concerns the lease.
fn leased(desired: &Desired) -> verbund_lease::Desired {
    let granted = desired.lease.map(|lease| Granted {
        generation: Generation(lease.generation),
        opened: lease.opened,
        terms: Terms { length: lease.length, margin: lease.margin },
        longest: Terms { length: lease.longest_length, margin: lease.longest_margin },
        incarnation: Incarnation(lease.incarnation),
    });
    let is_active = |copy: &&Arc<DesiredCopy>| {
        let here = desired.lease.is_some_and(|lease| lease.generation == copy.generation);
        copy.role == DesiredRole::Active && copy.is_exclusive() && here
    };
    let active = desired.workloads.values().filter(is_active);
    let active = active.map(|copy| (copy.workload.clone(), Epoch(copy.epoch))).collect();
    verbund_lease::Desired { index: desired.index, lease: granted, active }
}
