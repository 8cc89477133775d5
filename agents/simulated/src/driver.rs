//! Implements the agent's driver for the simulated cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde_json::Value;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;
use verbund_agent_core::driver::nothing;
use verbund_agent_core::manifest::without_nulls;
use verbund_agent_core::{
    ClusterEvent, Deletion, Driver, ImageAnswers, ImageConfig, ImageQuestion, LogLine, LogQuery,
    Measured, Object, ObjectKey, ObjectPage, Observed, ObservedPod, TryOutcome,
};
use verbund_model::WorkloadName;
use verbund_model::resource::ApiKind;
use verbund_rules::Problem;

use crate::claims::ClaimChange;
use crate::pod::Stage;
use crate::world::{Shape, World};

/// Name of the only container of each pod.
const CONTAINER: &str = "simulated";

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApiError {
    /// The API was switched off by a test.
    #[error("the simulated cluster's API does not answer")]
    Unreachable,
    #[error("the simulated cluster refused: {0}")]
    Refused(String),
}

/// A simulated cluster. Clones share it.
#[derive(Clone)]
pub struct Simulated {
    world: Arc<Mutex<World>>,
    changed: Arc<Notify>,
    activity: watch::Sender<()>,
    webhook: Arc<Mutex<Webhook>>,
    observation_time: Arc<Mutex<Duration>>,
}

#[derive(Default)]
struct Webhook {
    /// The kinds of objects that the API server sends to the webhook.
    kinds: BTreeSet<String>,
    /// Number of applies that wait for the webhook now.
    waiting: usize,
}

impl Simulated {
    /// Creates an empty cluster at time 0.
    #[must_use]
    pub fn new(shape: Shape) -> Self {
        let world = Arc::new(Mutex::new(World::new(shape)));
        Self {
            world,
            changed: Arc::default(),
            activity: watch::Sender::new(()),
            webhook: Arc::default(),
            observation_time: Arc::default(),
        }
    }

    /// Simulates everything that is due until `now`, in milliseconds of virtual time. `now` must
    /// never decrease.
    pub fn advance(&self, now: u64) {
        self.world().advance(now);
        self.tell();
    }

    /// Returns when the next event is due, if there is one.
    #[must_use]
    pub fn next_due(&self) -> Option<u64> {
        self.world().next_due()
    }

    /// Returns the current virtual time.
    #[must_use]
    pub fn now(&self) -> u64 {
        self.world().now
    }

    /// Advances the cluster with tokio's clock. Virtual time continues from its current value. Never
    /// returns.
    pub async fn follow_clock(self) {
        let (clock, mut activity) = ((Instant::now(), self.now()), self.activity());
        self.world().clock = Some(clock);

        loop {
            tokio::time::sleep(Duration::from_millis(20)).await;
            self.advance(self.now());

            activity.mark_unchanged();
            if self.next_due().is_none() {
                // This cannot fail, because `self` has the sender.
                let _ = activity.changed().await;
            }
        }
    }

    /// Returns a receiver that is notified whenever the cluster may have changed.
    #[must_use]
    pub fn activity(&self) -> watch::Receiver<()> {
        self.activity.subscribe()
    }

    /// Switches the API on or off. Pods keep running without it.
    pub fn set_reachable(&self, reachable: bool) {
        self.world().reachable = reachable;
        self.tell();
    }

    /// Installs an admission webhook that never answers. From now on, applying an object of one of
    /// these kinds hangs.
    pub fn hang_applies_of<const N: usize>(&self, kinds: [&str; N]) {
        self.webhook().kinds = kinds.map(str::to_owned).into();
    }

    /// Makes each reading of a workload's state take this long, as in a busy cluster.
    pub fn slow_observations(&self, time: Duration) {
        *self.observation_time.lock().unwrap_or_else(PoisonError::into_inner) = time;
    }

    /// Returns the number of applies that hang now.
    #[must_use]
    pub fn hanging_applies(&self) -> usize {
        self.webhook().waiting
    }

    /// Returns how many writes the agent has sent so far.
    #[must_use]
    pub fn writes(&self) -> u64 {
        self.world().writes
    }

    /// Returns how often the agent has read the state of a workload so far.
    #[must_use]
    pub fn observations(&self) -> usize {
        self.world().observations
    }

    /// Changes the properties of the cluster.
    pub fn reshape(&self, change: impl FnOnce(&mut Shape)) {
        change(&mut self.world().shape);
    }

    /// Returns the pods of a workload that actually run, even if the API does not answer.
    #[must_use]
    pub fn pods(&self, workload: &WorkloadName) -> Vec<ObservedPod> {
        let world = self.world();
        let space = world.spaces.get(workload);
        space
            .into_iter()
            .flat_map(|space| space.pods.values())
            .map(crate::pod::Pod::observed)
            .collect()
    }

    /// Returns true if any object of a workload exists, even if the API does not answer.
    #[must_use]
    pub fn has(&self, workload: &WorkloadName) -> bool {
        self.world().spaces.contains_key(workload)
    }

    /// Returns the workloads that serve because a pod is ready, each with the highest epoch of its
    /// ready pods.
    #[must_use]
    pub fn serving(&self) -> BTreeMap<WorkloadName, u64> {
        let world = self.world();
        let serves = |(name, space): (&WorkloadName, &crate::space::Space)| {
            let ready =
                space.pods.values().filter(|pod| pod.stage == Stage::Ready && !pod.terminating);
            ready.map(|pod| pod.epoch).max().map(|epoch| (name.clone(), epoch))
        };
        world.spaces.iter().filter_map(serves).collect()
    }

    /// Returns the claims that were created or deleted since the last call, in order.
    #[must_use]
    pub fn take_claim_changes(&self) -> Vec<ClaimChange> {
        std::mem::take(&mut self.world().claim_changes)
    }

    /// Changes an object without the agent. Returns false if the object does not exist.
    pub fn tamper(
        &self,
        workload: &WorkloadName,
        key: &ObjectKey,
        change: impl FnOnce(&mut serde_json::Value),
    ) -> bool {
        let mut world = self.world();
        let Some(space) = world.spaces.get_mut(workload) else { return false };
        let Some(live) = space.objects.get_mut(key) else { return false };
        change(Arc::make_mut(live));
        space.tampered.insert(key.clone());
        world.touch(workload);
        world.control(workload);
        drop(world);
        self.tell();
        true
    }

    fn world(&self) -> MutexGuard<'_, World> {
        // A panic while the lock was held leaves a usable cluster.
        let mut world = self.world.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((began, from)) = world.clock {
            let passed = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
            world.now = world.now.max(from.saturating_add(passed));
        }
        world
    }

    fn webhook(&self) -> MutexGuard<'_, Webhook> {
        self.webhook.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits for the webhook, if it checks objects of this kind.
    async fn admit(&self, kind: &str) {
        if self.webhook().kinds.contains(kind) {
            let _waits = Waits::new(&self.webhook);
            std::future::pending::<()>().await;
        }
    }

    fn reached(&self) -> Result<MutexGuard<'_, World>, ApiError> {
        let world = self.world();
        if world.reachable { Ok(world) } else { Err(ApiError::Unreachable) }
    }

    fn tell(&self) {
        self.activity.send_replace(());
        if !self.world().changed.is_empty() {
            self.changed.notify_one();
        }
    }
}

/// Counts an apply as waiting for the webhook until its future is dropped.
struct Waits<'a>(&'a Mutex<Webhook>);

impl<'a> Waits<'a> {
    fn new(webhook: &'a Mutex<Webhook>) -> Self {
        webhook.lock().unwrap_or_else(PoisonError::into_inner).waiting += 1;
        Self(webhook)
    }
}

impl Drop for Waits<'_> {
    fn drop(&mut self) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).waiting -= 1;
    }
}

impl Driver for Simulated {
    type Error = ApiError;

    async fn measure(&self) -> Result<Measured, ApiError> {
        let world = self.reached()?;
        Ok(Measured { observation: world.observation(), scopes: world.scopes() })
    }

    async fn page(&self, kind: &ApiKind, _: Option<&str>) -> Result<ObjectPage, Problem> {
        let world = self.reached().map_err(|error| Problem::Failed(error.to_string()))?;
        let objects = world.spaces.values().flat_map(|space| space.listed(kind));
        let others = world.shape.objects.iter().filter(|one| ObjectKey::kind_of(one) == *kind);
        let objects = objects.chain(others.cloned()).map(without_nulls);
        let objects = objects.filter_map(|object| serde_json::value::to_raw_value(&object).ok());
        Ok(ObjectPage { objects: objects.collect(), next: None })
    }

    async fn present(&self) -> Result<BTreeSet<WorkloadName>, ApiError> {
        Ok(self.reached()?.spaces.keys().cloned().collect())
    }

    async fn observe(
        &self,
        wanted: &BTreeMap<WorkloadName, BTreeSet<ObjectKey>>,
    ) -> Result<Observed, ApiError> {
        let time = *self.observation_time.lock().unwrap_or_else(PoisonError::into_inner);
        if !time.is_zero() {
            tokio::time::sleep(time).await;
        }

        let mut world = self.reached()?;
        world.observations += wanted.len();
        let mut observed = Observed::new();
        for name in wanted.keys() {
            let copy = world
                .spaces
                .get_mut(name)
                .map_or_else(nothing, |space| space.observe(name.as_str()));
            observed.insert(name.clone(), copy);
        }
        Ok(observed)
    }

    async fn changed(&self) -> BTreeSet<WorkloadName> {
        loop {
            let told = self.changed.notified();
            {
                let mut world = self.world();
                // An API that does not answer reports no changes either.
                if world.reachable && !world.changed.is_empty() {
                    return std::mem::take(&mut world.changed);
                }
            }
            told.await;
        }
    }

    async fn apply(&self, workload: &WorkloadName, object: &Object) -> Result<(), ApiError> {
        self.admit(&object.key.kind.kind).await;
        let done = self.reached()?.apply(workload, object).map_err(ApiError::Refused);
        self.tell();
        done
    }

    async fn dry_run(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> Result<(TryOutcome, Vec<String>), ApiError> {
        let outcome = match self.reached()?.judge(workload, object) {
            Err(reason) => TryOutcome::Refused { reason },
            Ok((None, _)) => TryOutcome::Created,
            Ok((Some(_), true)) => TryOutcome::Unchanged,
            Ok((Some(_), false)) => TryOutcome::Changed,
        };
        Ok((outcome, Vec::new()))
    }

    async fn delete(&self, workload: &WorkloadName, deletion: &Deletion) -> Result<(), ApiError> {
        let done = self.reached()?.delete(workload, deletion).map_err(ApiError::Refused);
        self.tell();
        done
    }

    fn is_fixed(&self, error: &ApiError) -> bool {
        matches!(error, ApiError::Refused(reason) if reason.contains("immutable"))
    }

    async fn delete_pods(&self, workload: &WorkloadName, grace: u32) -> Result<(), ApiError> {
        self.reached()?.end_pods(workload, u64::from(grace), |_| true);
        self.tell();
        Ok(())
    }

    async fn volume_claims(&self, workload: &WorkloadName) -> Result<Vec<Value>, ApiError> {
        let world = self.reached()?;
        let objects = world.spaces.get(workload).into_iter().flat_map(|space| &space.objects);
        let claims = objects.filter(|(key, _)| key.kind.kind == "PersistentVolumeClaim");
        Ok(claims.map(|(_, live)| Value::clone(live)).collect())
    }

    async fn pod_bodies(&self, workload: &WorkloadName) -> Result<Vec<Value>, ApiError> {
        let world = self.reached()?;
        let pods = world.spaces.get(workload).into_iter().flat_map(|space| space.pods.values());
        Ok(pods.map(|pod| pod.body(world.now)).collect())
    }

    async fn restart_pods(
        &self,
        workload: &WorkloadName,
        pods: &BTreeSet<String>,
        grace: u32,
    ) -> Result<(), ApiError> {
        self.reached()?.end_pods(workload, u64::from(grace), |pod| pods.contains(&pod.name));
        self.tell();
        Ok(())
    }

    async fn stop_stateful_pods(&self, workload: &WorkloadName) -> Result<(), ApiError> {
        self.reached()?.end_pods(workload, 0, |pod| pod.maker.kind.kind == "StatefulSet");
        self.tell();
        Ok(())
    }

    /// Images never run here, so all of them have the same configuration.
    fn images(&self, _: &WorkloadName, questions: &BTreeSet<ImageQuestion>) -> ImageAnswers {
        let config =
            || ImageConfig { entrypoint: vec![CONTAINER.to_owned()], ..ImageConfig::default() };
        questions.iter().map(|question| (question.clone(), Ok(config()))).collect()
    }

    async fn logs(&self, query: &LogQuery) -> Result<Vec<LogLine>, ApiError> {
        let world = self.reached()?;
        let space = world.spaces.get(&query.workload);
        let pods = space.into_iter().flat_map(|space| space.pods.values());
        let pods = pods.filter(|pod| query.pod.as_ref().is_none_or(|wanted| *wanted == pod.name));
        let pods =
            pods.filter(|_| query.container.as_ref().is_none_or(|wanted| wanted == CONTAINER));
        let line = |pod: &crate::pod::Pod| LogLine {
            pod: pod.name.clone(),
            container: CONTAINER.to_owned(),
            time: Some(pod.since),
            text: format!("epoch {}: {:?}", pod.epoch, pod.stage),
        };
        let lines =
            pods.map(line).filter(|line| query.since.is_none_or(|since| line.time >= Some(since)));
        // Each pod has one log line, which describes its current stage.
        Ok(if query.tail == 0 || query.previous { Vec::new() } else { lines.collect() })
    }

    async fn events(&self, workload: &WorkloadName) -> Result<Vec<ClusterEvent>, ApiError> {
        Ok(self.reached()?.events(workload))
    }
}
