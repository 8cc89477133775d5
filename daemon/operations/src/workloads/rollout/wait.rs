//! Waits until the copies that are not held run one version of a workload.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;
use verbund_api::ProblemKind;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::{CopyPhase, PlacedCopy, Placement, Waiting, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{listed, t};

use super::{Heard, active, ask, is_lost};
use crate::workloads::silence::Silences;
use crate::workloads::{placing, secret};

const INTERVAL: Duration = Duration::from_millis(700);
/// How long a failure must last. After a change, a controller may still report that of the earlier
/// version, and the log may be about to replace a lost copy.
const PATIENCE: Duration = Duration::from_secs(5);

/// The state of one copy during a roll-out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Waits {
        reason: String,
    },
    Failed {
        reason: String,
    },
    /// It became ready this long after its step began.
    Ready {
        after: Duration,
    },
    Held,
    /// Its site is lost, so nobody waits for it.
    Lost,
}

enum Outlook {
    Ready(Box<Workload>),
    Waits,
    /// The wait ends with this failure if it lasts.
    Fails(Failure),
}

pub(super) struct Waiter<'a> {
    client: &'a Client,
    name: &'a WorkloadName,
    show: &'a mut (dyn FnMut(&ClusterName, &Step) + Send),
    shown: BTreeMap<ClusterName, Step>,
    began: Instant,
    /// What is known to the user if the time ends now.
    awaited: String,
    /// The clusters that keep the earlier version if the wait fails.
    held: Vec<ClusterName>,
}

impl<'a> Waiter<'a> {
    pub(super) fn new(
        client: &'a Client,
        name: &'a WorkloadName,
        show: &'a mut (dyn FnMut(&ClusterName, &Step) + Send),
    ) -> Self {
        let (shown, began) = (BTreeMap::new(), Instant::now());
        Self { client, name, show, shown, began, awaited: String::new(), held: Vec::new() }
    }

    /// Returns the workload once it is ready in this version. Fails if a copy fails, if the time
    /// ends, or if somebody else changes the workload.
    pub(super) async fn until_ready(
        &mut self,
        version: u64,
        limit: Duration,
    ) -> Result<Workload, Failure> {
        self.began = Instant::now();
        self.awaited = t!("rollout-unchecked");

        let result = tokio::time::timeout(limit, self.poll(version)).await.unwrap_or_else(|_| {
            let (workload, reason) = (self.name.as_str(), self.awaited.as_str());
            let late =
                t!("rollout-late", workload = workload, seconds = limit.as_secs(), reason = reason);
            Err(self.failed(late))
        });
        result.map_err(|failure| match self.held.as_slice() {
            [] => failure,
            held => failure.and_remedy(&t!("rollout-stays-held", clusters = listed(held))),
        })
    }

    pub(super) fn show_held(&mut self, workload: &Workload) {
        workload.spec.hold.iter().for_each(|cluster| self.note(cluster, Step::Held));
    }

    async fn poll(&mut self, version: u64) -> Result<Workload, Failure> {
        let mut fails_since = None;

        loop {
            match self.look(version).await {
                Ok(Outlook::Ready(workload)) => return Ok(*workload),
                Ok(Outlook::Waits) => fails_since = None,
                Ok(Outlook::Fails(failure)) => {
                    if fails_since.get_or_insert_with(Instant::now).elapsed() >= PATIENCE {
                        return Err(failure);
                    }
                }
                Err(failure) if failure.is_passing() => self.awaited = failure.problem().to_owned(),
                Err(failure) => return Err(self.explained(failure)),
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }

    async fn look(&mut self, version: u64) -> Result<Outlook, Failure> {
        let (client, name) = (self.client, self.name);
        let Some((workload, wanted)) = self.read(version).await? else { return Ok(Outlook::Waits) };
        let placement = placing::placement(client, name).await?;
        let silences = Silences::ask(client).await?;

        let (mut copies, mut asking) = (Vec::new(), Vec::new());
        for copy in active(placement.as_ref()) {
            if is_lost(&silences, &copy.cluster) {
                self.note(&copy.cluster, Step::Lost);
            } else if !workload.spec.hold.contains(&copy.cluster) {
                copies.push(copy);
                asking.push(ask(client, name, &copy.cluster));
            }
        }

        let mut steps = Vec::new();
        for (copy, heard) in copies.into_iter().zip(futures::future::try_join_all(asking).await?) {
            let step = self.step(copy, heard, wanted);
            self.note(&copy.cluster, step.clone());
            steps.push((&copy.cluster, step));
        }
        Ok(self.outlook(workload, placement.as_ref(), &steps))
    }

    /// Returns the workload, and the version that its agents must report. `None` if the site does not
    /// have `version` yet.
    async fn read(&mut self, version: u64) -> Result<Option<(Workload, u64)>, Failure> {
        let read = self.client.get(Kind::Workload, self.name.as_str()).await?;
        let read = read.ok_or_else(|| crate::resource::none(Kind::Workload, self.name.as_str()))?;
        let found = read.value.metadata.resource_version;
        if found < version {
            return Ok(None);
        }
        if found > version {
            self.held.clear();
            return Err(Failure::new(t!("rollout-replaced", workload = self.name.as_str())));
        }

        let workload: Workload = from_resource(&read.value)?;
        self.held = workload.spec.hold.iter().cloned().collect();
        let mut wanted = version;
        for name in workload.spec.sealed() {
            let found = secret::find(self.client, self.name, name).await?;
            wanted = wanted.max(found.map_or(0, |(version, _)| version));
        }
        Ok(Some((workload, wanted)))
    }

    fn step(&self, copy: &PlacedCopy, heard: Heard, wanted: u64) -> Step {
        let phase = match heard {
            Heard::Nothing(reason) => return Step::Waits { reason },
            Heard::Progress(one) if one.version >= wanted && one.epoch == copy.epoch => one.phase,
            Heard::Progress(_) => CopyPhase::Pending,
        };

        match phase {
            CopyPhase::Pending => Step::Waits { reason: t!("rollout-unchecked") },
            CopyPhase::Starting { reason } => Step::Waits { reason },
            CopyPhase::Failed { reason } => Step::Failed { reason },
            // Names follow the log. They must lead here before the next cluster begins.
            CopyPhase::Ready if !self.held.is_empty() && copy.phase != CopyPhase::Ready => {
                Step::Waits { reason: t!("rollout-unreported") }
            }
            CopyPhase::Ready => Step::Ready { after: self.began.elapsed() },
        }
    }

    fn outlook(
        &mut self,
        workload: Workload,
        placement: Option<&Placement>,
        steps: &[(&ClusterName, Step)],
    ) -> Outlook {
        let name = self.name.as_str();
        let (mut awaited, mut failed) = (Vec::new(), Vec::new());
        for (cluster, step) in steps {
            match step {
                Step::Waits { reason } => awaited.push(format!("{cluster}: {reason}")),
                Step::Failed { reason } => failed.push(format!("{cluster}: {reason}")),
                Step::Ready { .. } | Step::Held | Step::Lost => {}
            }
        }

        let waiting = placement.and_then(|placement| placement.waiting.as_ref());
        let target = placement.and_then(|placement| placement.target.as_ref());
        awaited.extend(target.map(|target| t!("rollout-moves", cluster = target.as_str())));
        if steps.is_empty() {
            awaited.push(waiting.map_or_else(|| t!("copy-none"), placing::waiting));
        }
        self.awaited = [failed.clone(), awaited.clone()].concat().join("; ");

        if !failed.is_empty() {
            Outlook::Fails(self.failed(t!(
                "rollout-failed",
                workload = name,
                reason = failed.join("; ")
            )))
        } else if awaited.is_empty() {
            Outlook::Ready(Box::new(workload))
        } else if steps.is_empty() && !self.held.is_empty() {
            // The next cluster would get a version that has run nowhere.
            Outlook::Fails(self.failed(t!("rollout-unproven", workload = name)))
        } else if steps.is_empty() && waiting == Some(&Waiting::NotPlaceable) {
            Outlook::Fails(
                Failure::new(t!("apply-nowhere", workload = name)).exit_with(Exit::NotPlaceable),
            )
        } else {
            Outlook::Waits
        }
    }

    fn note(&mut self, cluster: &ClusterName, step: Step) {
        // Each step is a new version for the copies that are ready already.
        let is_known = |known: &Step| match (known, &step) {
            (Step::Ready { .. }, Step::Ready { .. }) => true,
            (Step::Ready { .. }, Step::Waits { reason }) => *reason == t!("rollout-unchecked"),
            _ => *known == step,
        };
        if !self.shown.get(cluster).is_some_and(is_known) {
            (self.show)(cluster, &step);
            self.shown.insert(cluster.clone(), step);
        }
    }

    fn failed(&self, problem: String) -> Failure {
        Failure::new(problem)
            .remedy(t!("rollout-failed-remedy", workload = self.name.as_str()))
            .exit_with(Exit::CheckFailed)
    }

    /// The roll-out continues when a sign-in ends, so its outcome is unknown.
    fn explained(&self, failure: Failure) -> Failure {
        use ProblemKind as K;
        let is_refused = matches!(failure.kind(), Some(K::KeyRevoked | K::Unauthenticated));
        if is_refused && self.client.is_signed_in() {
            Failure::new(t!("rollout-signed-out", workload = self.name.as_str()))
                .exit_with(Exit::Unknown)
        } else {
            failure
        }
    }
}
