//! Checks workloads against the desired state, and acts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::{AbortHandle, abortable};
use futures::stream::FuturesUnordered;
use tokio::sync::Semaphore;
use tokio::time::Instant;
use verbund_agent_core::postgres::Database;
use verbund_agent_core::reconcile::has_stopped;
use verbund_agent_core::{
    Act, Action, Context, Deletion, DesiredCopy, DesiredRole, Driver, Given, NamespaceState,
    Object, ObservedCopy, Right, Rollout, Why, files, names, pods, reconcile,
};
use verbund_lease::{Gone, Tick};
use verbund_model::WorkloadName;
use verbund_model::resource::{CopyPhase, DataReport, FenceLevel, FileTrouble};
use verbund_tls::Repeats;

use crate::pauses::{MayWrite, Pauses};
use crate::rendering::{Rendering, Renderings};
use crate::reporting::Outbox;
use crate::schedule::{Pace, Schedule};
use crate::sealing::seal;
use crate::state::{ReconcileTarget, Shared};
use crate::stored;

const MAX_OBSERVATIONS: usize = 4;
/// How long the agent waits for a namespace to close before it stops the pods anyway. Until the
/// namespace is closed, it stops new pods at this interval.
const HEAD_START: Duration = Duration::from_secs(1);
/// Interval between lists of the workloads in the cluster. The driver reports most changes at once.
const LIST_INTERVAL: Duration = Duration::from_secs(30);

/// Checks workloads and carries out the decisions of the agent's core.
pub(crate) struct Reconciler<D> {
    shared: Arc<Shared>,
    driver: Arc<D>,
    outbox: Arc<Outbox>,
    /// The time since which each workload has been quiet.
    quiet: Mutex<BTreeMap<WorkloadName, Tick>>,
    pauses: Pauses,
    renderings: Renderings,
    turns: Turns,
    unobserved: Repeats,
    failed_snapshots: Repeats,
}

/// Limits the load on the API server. Workloads that must stop have separate limits, so that they
/// never wait for others whose applies hang.
struct Turns {
    observing: Semaphore,
    acting: Semaphore,
    observing_to_stop: Semaphore,
}

/// A check of a workload that is in progress.
struct Check {
    handle: AbortHandle,
    /// True if the workload had to stop when the check began.
    stops: bool,
    /// True if something has changed since the check began.
    outdated: bool,
}

impl<D: Driver> Reconciler<D> {
    pub(crate) fn new(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) -> Self {
        let turns = Turns {
            observing: Semaphore::new(MAX_OBSERVATIONS),
            acting: Semaphore::new(shared.config.parallel),
            observing_to_stop: Semaphore::new(MAX_OBSERVATIONS),
        };
        let (quiet, pauses, unobserved) = (Mutex::default(), Pauses::default(), Repeats::default());
        Self {
            shared,
            driver,
            outbox,
            quiet,
            pauses,
            renderings: Renderings::default(),
            turns,
            unobserved,
            failed_snapshots: Repeats::default(),
        }
    }

    /// Checks workloads whenever something may have changed. Never returns.
    pub(crate) async fn run(self) {
        tokio::select! {
            () = self.check_changed() => {}
            () = self.mark_unwanted() => {}
            () = self.sign_expired() => {}
        }
    }

    /// Checks each workload separately, so that a hanging apply does not delay the others.
    async fn check_changed(&self) {
        let mut checks = FuturesUnordered::new();
        let mut under_way: BTreeMap<WorkloadName, Check> = BTreeMap::new();
        let mut schedule = Schedule::new(&self.shared.config);
        let mut right = self.shared.right();

        loop {
            self.shared.pulse();
            let pulse = Instant::now() + self.shared.config.again;
            let due = schedule.next_due().map_or(pulse, |due| due.min(pulse));

            let mut names = BTreeSet::new();
            tokio::select! {
                () = self.shared.work.notified() => {}
                changed = self.driver.changed() => names = changed,
                () = tokio::time::sleep_until(due) => {}
                Some((name, pace)) = checks.next() => {
                    self.shared.counts.looked.set(self.shared.clock.tick());
                    let outdated = under_way.remove(&name).is_some_and(|check| check.outdated);
                    match pace {
                        Ok(None) if !outdated => {}
                        Ok(Some(pace)) if !outdated => schedule.insert(name, pace),
                        _ => drop(names.insert(name)),
                    }
                }
            }

            // A fence never waits for its turn, and no event marks the end of the grace after a start.
            if std::mem::replace(&mut right, self.shared.right()) != right {
                let all = schedule.names().chain(under_way.keys());
                let is_leased = |name: &&WorkloadName| {
                    self.shared.target(name).copy.is_none_or(|copy| copy.is_exclusive())
                };
                names.extend(all.filter(is_leased).cloned());
            }

            names.extend(schedule.take_due());
            names.append(&mut self.shared.take_dirty());
            for name in names.into_iter().filter(|name| !self.shared.is_set_aside(name)) {
                let stops = self.must_stop(&name);
                if let Some(check) = under_way.get_mut(&name) {
                    check.outdated = true;
                    if stops != check.stops {
                        check.handle.abort();
                    }
                    continue;
                }

                schedule.remove(&name);
                let (check, handle) = abortable(self.check(name.clone(), stops));
                under_way.insert(name.clone(), Check { handle, stops, outdated: false });
                checks.push(async move { (name, check.await) });
            }
        }
    }

    /// Marks the workloads in the cluster that the desired state does not name. Never returns.
    async fn mark_unwanted(&self) {
        let mut before = BTreeSet::new();
        loop {
            let present = self.driver.present().await;
            let mut names = self.shared.wanted();

            let wait = match present {
                Ok(present) => {
                    self.shared.mark_all(&(&present - &names) - &before);
                    names.extend(present.iter().cloned());
                    self.forget_all_but(&names);
                    before = present;
                    LIST_INTERVAL
                }
                Err(error) => {
                    tracing::warn!(%error,
                        "cannot list the workloads in the cluster; checking only those that the federation wants here");
                    self.shared.config.resync
                }
            };

            if names.is_empty() {
                self.shared.counts.looked.set(self.shared.clock.tick());
            }
            tokio::time::sleep(wait).await;
        }
    }

    /// Forgets workloads that are neither wanted nor present.
    fn forget_all_but(&self, names: &BTreeSet<WorkloadName>) {
        self.quiet
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .retain(|name, _| names.contains(name));
        self.pauses.keep(names);
        self.outbox.keep(names);
    }

    /// Returns true if the workload's pods in this cluster must stop now.
    fn must_stop(&self, name: &WorkloadName) -> bool {
        let right = self.shared.right();
        // Before the first desired state, only the namespace shows whether the workload is
        // exclusive.
        let ReconcileTarget { copy, is_barred, .. } = self.shared.target(name);
        let Some(copy) = copy else { return right == Right::None || is_barred };
        if is_barred || copy.cut_off_from().is_some() || copy.distrust.exposes_files() {
            return true;
        }

        match copy.role {
            DesiredRole::Active => {
                let held = Right::Held { generation: copy.generation };
                copy.is_exclusive() && right != held && right != Right::Starting
            }
            DesiredRole::Standby => false,
            DesiredRole::Stopping | DesiredRole::Gone { .. } => true,
        }
    }

    /// Checks a workload and acts. Returns `None` if it is neither wanted nor present.
    async fn check(&self, name: WorkloadName, stops: bool) -> Option<Pace> {
        tokio::select! {
            biased;
            never = self.stop_cut_off_standby(&name) => never,
            pace = self.observe_and_act(name.clone(), stops) => pace,
        }
    }

    /// Stops the databases of a standby whose source is excluded or suspended, while its objects are
    /// still being read. A busy cluster needs seconds for that, in which more rows would arrive.
    async fn stop_cut_off_standby(&self, name: &WorkloadName) -> ! {
        let target = self.shared.target(name);
        // Only a ready standby is known to own its namespace. Others wait for the ordinary check.
        let is_ready = |copy: &DesiredCopy| {
            copy.cut_off_from().is_some()
                && self.outbox.phase_of(name, copy.epoch) == Some(CopyPhase::Ready)
        };

        while target.copy.as_deref().is_some_and(is_ready) {
            if let Err(error) = self.driver.stop_stateful_pods(name).await {
                tracing::warn!(workload = %name, %error, "cannot stop the database of a standby; retrying");
            }
            tokio::time::sleep(HEAD_START).await;
        }
        std::future::pending().await
    }

    async fn observe_and_act(&self, name: WorkloadName, stops: bool) -> Option<Pace> {
        let turns = &self.turns;
        let _acting = if stops { None } else { Some(turns.acting.acquire().await) };
        let observing = if stops { &turns.observing_to_stop } else { &turns.observing };
        let observing = observing.acquire().await;

        // A driver that answers at once would otherwise let all checks run before the next fence.
        tokio::task::yield_now().await;
        self.shared.pulse();

        let target = self.shared.target(&name);
        if target.copy.as_ref().is_none_or(|copy| matches!(copy.role, DesiredRole::Gone { .. })) {
            self.outbox.forget_phase(&name);
        }
        let mut rendering = self.renderings.take(&target, &self.shared);
        let keys = rendering.as_ref().map(|one| one.keys.clone()).unwrap_or_default();
        let observed = self.driver.observe(&[(name.clone(), keys)].into()).await;
        drop(observing);

        let pace = match observed.map(|mut all| all.remove(&name)) {
            Ok(Some(observed)) => {
                let right = self.shared.right();
                let pace = self.act_on(&name, &target, &observed, rendering.as_mut()).await;
                let rollout = self.rollout(&target, &observed, right);
                let rolls_out = rollout.as_ref().is_some_and(|one| one.phase != CopyPhase::Ready);
                self.shared.set_rollout(&name, rollout);

                let is_present = matches!(observed.namespace, NamespaceState::Ours(_));
                let pace = if rolls_out { pace.min(Pace::Waiting) } else { pace };
                (is_present || target.copy.is_some()).then_some(pace)
            }
            Ok(None) => Some(Pace::Working),
            Err(error) => {
                self.shared.set_rollout(&name, None);
                if let Some(unlogged) = self.unobserved.due("", std::time::Instant::now()) {
                    tracing::warn!(workload = %name, %error, unlogged, "cannot read the state of workloads; retrying");
                }
                Some(if stops { Pace::Fencing } else { Pace::Working })
            }
        };

        match rendering {
            Some(rendering) => self.renderings.put(rendering, pace == Some(Pace::Settled)),
            None => self.renderings.forget(&name),
        }
        pace
    }

    /// Returns the progress of a copy that was just checked. `right` is that before the check.
    fn rollout(
        &self,
        target: &ReconcileTarget,
        observed: &ObservedCopy,
        right: Right,
    ) -> Option<Rollout> {
        // Until the lease is settled, the phase of an exclusive copy may be that of an earlier version.
        let is_settled = right != Right::Starting && right == self.shared.right();
        let copy = target.copy.as_deref().filter(|copy| is_settled || !copy.is_exclusive())?;
        Rollout::of(copy, observed, self.outbox.phase_of(&copy.workload, copy.epoch)?)
    }

    /// Acts on an observed workload.
    async fn act_on(
        &self,
        name: &WorkloadName,
        target: &ReconcileTarget,
        observed: &ObservedCopy,
        mut rendering: Option<&mut Rendering>,
    ) -> Pace {
        if observed.namespace == NamespaceState::Absent {
            self.pauses.forget(name);
        }

        let right = self.shared.right();
        let is_leased =
            |copy: &&DesiredCopy| copy.role == DesiredRole::Active && copy.is_exclusive();
        if right == Right::None && target.copy.as_deref().filter(is_leased).is_some() {
            self.outbox.lease_loss(name, self.shared.lease_loss());
        }

        let here = &self.shared.config.cluster;
        let database = target
            .copy
            .as_deref()
            .and_then(|copy| Database::of(copy, observed, here, self.shared.seen_database(copy)));
        let quiet =
            self.quiet_for(name, has_stopped(observed, target.copy.as_deref(), database.as_ref()));
        let (floor, federation, now) = (target.floor, target.federation, self.shared.clock.wall());
        let given = Given { right, quiet, floor, federation, now, is_barred: target.is_barred };

        let context = target.context(&self.shared);
        let images =
            rendering.as_mut().map(|one| one.images(&*self.driver, observed, context.cluster));
        let (images, mirror) = images.unwrap_or_default();
        let context = Context {
            images: Some(&images),
            mirror: Some(&mirror),
            database: database.as_ref(),
            ..context
        };
        let context =
            Context { rendered: rendering.and_then(|one| one.objects(&context)), ..context };
        let actions = reconcile(name, target.copy.as_deref(), observed, given, &context);

        // The owner's request to delete a database holds only for the one that exists now.
        if database.as_ref().is_some_and(Database::is_absent) {
            self.shared.forget_release(name);
        }

        let exclusive = target.copy.as_ref().is_some_and(|copy| copy.is_exclusive());
        let mut pace = self.pace_without_changes(target, observed, &actions);
        let mut refused = None;

        let (fencing, others) =
            actions.split_at(actions.iter().take_while(|action| action.act.is_fencing()).count());
        if !fencing.is_empty() {
            pace = Pace::Fencing;
            if !self.fence(fencing, target).await {
                return pace;
            }
        }

        for action in others {
            if exclusive && self.shared.right() != right {
                tracing::info!(workload = %name,
                    "the lease changed while acting on a workload; checking the workload again");
                return Pace::Fencing;
            }
            if refused.is_some() && matches!(action.act, Act::Report { .. }) {
                continue;
            }

            match self.carry_out(action, target).await {
                Ok(Done::Unchanged) => {}
                Ok(Done::Waiting) => pace = pace.min(Pace::Working),
                Ok(Done::Changed) => {
                    self.shared.counts.changes.add_one();
                    pace = pace.min(Pace::Working);
                }
                Err(reason) if action.why == Why::Snapshot => {
                    self.snapshot_trouble(action, target, &reason);
                }
                // Apply the other objects even if one is rejected.
                Err(reason) if matches!(action.act, Act::Apply { .. }) => {
                    self.shared.counts.failures.add_one();
                    refused.get_or_insert(reason);
                }
                Err(reason) => {
                    self.trouble(action, target, &reason);
                    return pace.min(Pace::Working);
                }
            }
        }

        if let Some(reason) = refused {
            self.outbox.trouble(name, target.copy.as_deref(), &tellable(&reason, target));
        }
        pace
    }

    /// Returns the pace of a workload if its actions change nothing in the cluster.
    fn pace_without_changes(
        &self,
        target: &ReconcileTarget,
        observed: &ObservedCopy,
        actions: &[Action],
    ) -> Pace {
        let Some(copy) = &target.copy else { return Pace::Waiting };
        if copy.role == DesiredRole::Stopping {
            let is_done = self.outbox.has_receipt(&copy.workload, copy.epoch);
            return if is_done { Pace::Waiting } else { Pace::Working };
        }

        let is_ready =
            |one: &Action| matches!(one.act, Act::Report { phase: CopyPhase::Ready, .. });
        let has_data = copy.database.is_some() || copy.data.is_some();
        // The status of a Deployment follows that of its pods, and is not watched.
        let has_ready_pods = observed.pods.iter().all(|pod| pod.ready || pod.ended);
        let is_settled = !has_data
            && has_ready_pods
            && observed.claims.is_some()
            && actions.iter().all(is_ready);
        if is_settled { Pace::Settled } else { Pace::Waiting }
    }

    /// Carries out the steps of fencing. Returns true if all succeeded.
    ///
    /// Pods must be stopped even if an earlier step fails or hangs, for example in an admission
    /// webhook.
    async fn fence(&self, steps: &[Action], target: &ReconcileTarget) -> bool {
        let (ending, closing): (Vec<&Action>, Vec<&Action>) =
            steps.iter().partition(|step| step.act.stops_pods());
        let mut closed = std::pin::pin!(self.each(&closing, target));
        loop {
            let closed = tokio::time::timeout(HEAD_START, &mut closed).await;
            let ended = self.each(&ending, target).await;
            if let Ok(closed) = closed {
                return closed && ended;
            }
        }
    }

    /// Carries out steps one after the other, even if one fails. Returns true if all succeeded.
    async fn each(&self, steps: &[&Action], target: &ReconcileTarget) -> bool {
        let mut done = true;
        for step in steps {
            match self.carry_out(step, target).await {
                Ok(_) => self.shared.counts.changes.add_one(),
                Err(reason) => {
                    self.trouble(step, target, &reason);
                    done = false;
                }
            }
        }
        done
    }

    fn trouble(&self, action: &Action, target: &ReconcileTarget, reason: &str) {
        self.shared.counts.failures.add_one();
        let (name, reason) = (&action.workload, tellable(reason, target));
        tracing::warn!(workload = %name, act = act_name(&action.act), %reason,
            "action in the cluster failed; retrying");
        self.outbox.trouble(name, target.copy.as_deref(), &reason);
    }

    /// The application runs without its snapshots, so their trouble does not change its phase.
    fn snapshot_trouble(&self, action: &Action, target: &ReconcileTarget, reason: &str) {
        self.shared.counts.failures.add_one();
        let (name, reason) = (&action.workload, tellable(reason, target));
        if let Some(unlogged) = self.failed_snapshots.due(name.as_str(), std::time::Instant::now())
        {
            tracing::warn!(workload = %name, act = act_name(&action.act), %reason, unlogged,
                "a step for a snapshot failed; retrying");
        }

        let copy = target.copy.as_deref().filter(|_| matches!(action.act, Act::Apply { .. }));
        let trouble = Some(FileTrouble::SnapshotFailed);
        if let Some(report) = copy.and_then(|copy| files::report_of_source(copy, trouble)) {
            self.outbox.data(name, report);
        }
    }

    fn quiet_for(&self, name: &WorkloadName, has_stopped: bool) -> u64 {
        let now = self.shared.clock.tick();
        // A panic while the lock is held leaves the map consistent.
        let mut quiet = self.quiet.lock().unwrap_or_else(PoisonError::into_inner);
        if has_stopped {
            now.saturating_sub(*quiet.entry(name.clone()).or_insert(now))
        } else {
            quiet.remove(name);
            0
        }
    }

    async fn carry_out(&self, action: &Action, target: &ReconcileTarget) -> Result<Done, String> {
        let Action { workload, act, why } = action;
        if !act.is_report() {
            tracing::debug!(%workload, act = act_name(act), ?why, "acting in the cluster");
        }
        let failed = |error: D::Error| error.to_string();

        match act {
            Act::EnsureNamespace { objects }
            | Act::ForbidPods { objects }
            | Act::CutTraffic { objects } => {
                if matches!(act, Act::EnsureNamespace { .. }) {
                    self.note_epoch(workload, target);
                }
                for object in objects {
                    self.driver.apply(workload, object).await.map_err(failed)?;
                }
            }
            // Each attempt may have another name, so no pause applies.
            Act::Apply { object } if *why == Why::Snapshot => {
                self.driver.apply(workload, object).await.map_err(failed)?
            }
            Act::CheckSoon => return Ok(Done::Waiting),
            Act::Apply { object } => return self.apply(workload, object, why, target).await,
            Act::MarkStopped { object } => {
                self.driver.apply(workload, object).await.map_err(failed)?
            }
            Act::Prune { objects } => {
                if *why == Why::CannotFollow {
                    tracing::warn!(%workload, "the standby's database cannot follow the primary; deleting it to copy it again");
                }
                for deletion in objects {
                    self.driver.delete(workload, deletion).await.map_err(failed)?;
                }
            }
            Act::DeletePods { grace } => {
                self.driver.delete_pods(workload, *grace).await.map_err(failed)?
            }
            Act::StopPods { pods, grace } | Act::RestartPods { pods, grace } => {
                self.driver.restart_pods(workload, pods, *grace).await.map_err(failed)?;
            }
            Act::SignReceipt { epoch } => {
                self.receipt(workload, *epoch, target);
                return Ok(Done::Unchanged);
            }
            Act::Report { epoch, phase } => {
                self.outbox.phase(workload, *epoch, phase.clone());
                return Ok(Done::Unchanged);
            }
            Act::ReportDatabase { report } => {
                self.outbox.database(workload, report.clone());
                return Ok(Done::Unchanged);
            }
            Act::ReportData { report } => {
                self.outbox.data(workload, report.clone());
                return Ok(Done::Unchanged);
            }
            Act::ReportStored { objects } => {
                let retained = stored::newly_retained(&*self.driver, target, objects).await;
                let Some(retained) = retained.map_err(failed)? else { return Ok(Done::Waiting) };
                self.outbox.stored(workload, objects.clone(), retained);
                return Ok(Done::Unchanged);
            }
            Act::SealSecret { name, content, same_values } => {
                if let Some(copy) = &target.copy {
                    self.outbox.data(workload, seal(copy, name, content.as_ref(), *same_values)?);
                }
                return Ok(Done::Unchanged);
            }
        }

        Ok(Done::Changed)
    }

    /// Applies one object of the manifests, unless it must pause after an earlier write.
    async fn apply(
        &self,
        workload: &WorkloadName,
        object: &Object,
        why: &Why,
        target: &ReconcileTarget,
    ) -> Result<Done, String> {
        match self.pauses.may_write(workload, object) {
            MayWrite::Yes => {}
            MayWrite::Refused(reason) => return Err(reason),
            MayWrite::Later { is_soon: true } if *why == Why::NoPods => return Ok(Done::Waiting),
            MayWrite::Later { .. } => return Ok(Done::Unchanged),
        }
        if pods::template_path(&object.key.kind).is_some() {
            self.note_epoch(workload, target);
        }

        let Err(error) = self.driver.apply(workload, object).await else {
            if let Why::Drifted { field } = why {
                let seconds = self.pauses.repaired(workload, object);
                if seconds > 4 {
                    tracing::warn!(%workload, object = %object.key, %field, seconds,
                        "another program keeps changing this field; pausing repairs");
                }
            } else if *why == Why::NoPods {
                self.pauses.repaired(workload, object);
            } else {
                self.pauses.done(workload, object);
            }
            return Ok(Done::Changed);
        };

        let mut reason = error.to_string();
        if let Some(fallback) = &object.fallback
            && let Err(error) = self.driver.apply(workload, fallback).await
        {
            tracing::debug!(%workload, object = %object.key, reason = tellable(&error.to_string(), target),
                "the cluster also rejected the earlier version of an object");
        }
        if self.driver.is_fixed(&error) {
            let remedy = match Deletion::to_replace(object) {
                Some(deletion) if pods::may_be_made_anew(object) => {
                    self.driver.make_way(workload, &deletion).await.map_err(|error| error.to_string())?;
                    return Ok(Done::Changed);
                }
                Some(_) => format!("To replace the object, set the annotation {}: \"true\"", names::REPLACE),
                None => "It may hold data, so it is never replaced. Undo the change, or use a new name, which starts empty".to_owned(),
            };
            reason = format!("{reason}. {remedy}");
        }

        tracing::warn!(%workload, object = %object.key, reason = tellable(&reason, target),
            "the cluster rejected an object; retrying");
        self.pauses.refused(workload, object, &reason);
        Err(reason)
    }

    /// Prevents older epochs from being carried out from now on.
    fn note_epoch(&self, workload: &WorkloadName, target: &ReconcileTarget) {
        if let Some(copy) = target.copy.as_ref().filter(|copy| copy.role == DesiredRole::Active) {
            self.shared.raise_floor(workload, copy.epoch);
        }
    }

    /// Queues the receipt for a copy, after the kubelet has confirmed that it stopped.
    fn receipt(&self, workload: &WorkloadName, epoch: u64, target: &ReconcileTarget) {
        let exclusive = target.copy.as_ref().is_some_and(|copy| copy.is_exclusive());
        if exclusive && let Err(why) = self.shared.may_sign(workload, epoch, Gone::Confirmed) {
            return tracing::debug!(%workload, epoch, %why, "cannot sign the receipt for a stopped copy yet; retrying");
        }
        self.shared.raise_floor(workload, epoch + 1);
        self.outbox.receipt(workload, epoch);
    }

    /// Signs receipts for workloads whose guards have stopped them, even while the cluster does not
    /// answer. Never returns.
    async fn sign_expired(&self) {
        loop {
            self.shared.wait_for_copy(is_stopped_by_guards).await;
            tokio::time::sleep(self.shared.config.again).await;
            self.expired_receipts();
        }
    }

    /// At level `guard` a receipt does not need an answer of the cluster, because guards stop their
    /// programs themselves.
    fn expired_receipts(&self) {
        let Some(desired) = self.shared.desired() else { return };
        for copy in desired.workloads.values().filter(|copy| is_stopped_by_guards(copy)) {
            if !self.outbox.has_receipt(&copy.workload, copy.epoch)
                && self.shared.may_sign(&copy.workload, copy.epoch, Gone::Expired).is_ok()
            {
                if files::await_final_pass(copy) {
                    self.outbox.data(&copy.workload, DataReport::Stopped { epoch: copy.epoch });
                    continue;
                }
                self.shared.raise_floor(&copy.workload, copy.epoch + 1);
                self.outbox.receipt(&copy.workload, copy.epoch);
            }
        }
    }
}

fn is_stopped_by_guards(copy: &DesiredCopy) -> bool {
    copy.role == DesiredRole::Stopping && copy.fence() == Some(FenceLevel::Guard)
}

/// Removes secrets from a message.
fn tellable(reason: &str, target: &ReconcileTarget) -> String {
    target.copy.as_ref().map_or_else(
        || reason.to_owned(),
        |copy| verbund_agent_core::secret::tellable(reason, copy),
    )
}

enum Done {
    Changed,
    Unchanged,
    /// Nothing has changed, but the action is due again soon.
    Waiting,
}

const fn act_name(act: &Act) -> &'static str {
    match act {
        Act::EnsureNamespace { .. } => "ensure namespace",
        Act::Apply { .. } => "apply",
        Act::Prune { .. } => "prune",
        Act::ForbidPods { .. } => "forbid pods",
        Act::CutTraffic { .. } => "cut traffic",
        Act::DeletePods { .. } | Act::StopPods { .. } => "delete pods",
        Act::RestartPods { .. } => "restart pods",
        Act::MarkStopped { .. } => "mark stopped",
        Act::SignReceipt { .. } => "sign receipt",
        Act::Report { .. }
        | Act::ReportDatabase { .. }
        | Act::ReportData { .. }
        | Act::ReportStored { .. } => "report",
        Act::SealSecret { .. } => "seal secret",
        Act::CheckSoon => "check soon",
    }
}
