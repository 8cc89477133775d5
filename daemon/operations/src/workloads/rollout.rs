//! Roll-outs: waits until a version of a workload is ready, and takes its clusters out of `hold` one
//! after the other. Only the workload's document stores how far that has come, so a job may end at
//! any time, and the next one continues.

mod wait;

use std::collections::BTreeSet;
use std::time::Duration;

use verbund_agent_core::{Question, Rollout};
use verbund_api::ProblemKind;
use verbund_api::silence::Silence;
use verbund_client::failure::Failure;
use verbund_client::{ApiError, Change, Client};
use verbund_identity::Precondition;
use verbund_model::resource::{CopyPhase, CopyRole, Mode, PlacedCopy, Placement, Workload};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, WorkloadName};
use verbund_texts::{listed, t};

pub use self::wait::Step;
use self::wait::Waiter;
use crate::unread;
use crate::workloads::apply::apply_workload;
use crate::workloads::placing;
use crate::workloads::prepare::Ready;
use crate::workloads::silence::Silences;

/// How long an agent may take to answer. The site may be lost without the log knowing it yet.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// How long name servers may take to learn that a copy is ready.
const NAME_UPDATE: Duration = Duration::from_secs(1);

/// How `apply` waits for workloads.
#[derive(Clone, Copy, Debug)]
pub struct Pace {
    /// The time limit for each step.
    pub limit: Duration,
    pub one_by_one: bool,
}

/// Waits until `version` of a workload is ready. With [`Pace::one_by_one`], then takes the next
/// cluster out of its hold, until none is left.
pub async fn follow(
    client: &Client,
    name: &WorkloadName,
    mut version: u64,
    pace: Pace,
    show: &mut (dyn FnMut(&ClusterName, &Step) + Send),
) -> Result<(), Failure> {
    let mut waiter = Waiter::new(client, name, show);

    loop {
        let workload = waiter.until_ready(version, pace.limit).await?;
        if !pace.one_by_one {
            waiter.show_held(&workload);
        }
        if !pace.one_by_one || workload.spec.hold.is_empty() {
            return Ok(());
        }

        // Resolvers may still send everybody to the copies that come next.
        if let Some(ttl) = workload.spec.names.iter().map(|name| name.ttl).max() {
            tokio::time::sleep(Duration::from_secs(ttl.into()) + NAME_UPDATE).await;
        }

        let mut waiting = in_order(client, &workload).await?;
        waiting.retain(|cluster| workload.spec.hold.contains(cluster));
        version =
            set_hold(client, &workload, waiting.into_iter().skip(1).collect(), version).await?;
    }
}

/// The start of a release that goes to one cluster after the other.
pub(super) struct FirstStep {
    /// The clusters with an active copy.
    pub(super) all: BTreeSet<ClusterName>,
    /// Those that keep their version for now.
    pub(super) held: BTreeSet<ClusterName>,
}

impl FirstStep {
    /// Returns it with the present workload. `None` unless several parallel copies run and change.
    pub(super) async fn of<'a>(
        client: &Client,
        ready: &'a Ready,
    ) -> Result<Option<(&'a Workload, Self)>, Failure> {
        let Some(old) = ready.now.as_ref().filter(|_| !ready.is_unchanged()) else {
            return Ok(None);
        };
        if [old, &ready.workload].iter().any(|one| !matches!(one.spec.mode, Mode::Parallel { .. }))
        {
            return Ok(None);
        }

        let order = in_order(client, old).await?;
        let held: BTreeSet<ClusterName> = order.iter().skip(1).cloned().collect();
        Ok((!held.is_empty()).then(|| (old, Self { all: order.into_iter().collect(), held })))
    }
}

/// Fails if the log would refuse the first step, or would stop a held copy before the new version
/// has run anywhere. A hold does not keep a copy in its place.
pub(super) async fn check_first_step(client: &Client, ready: &Ready) -> Result<(), Failure> {
    let Some((old, first)) = FirstStep::of(client, ready).await? else { return Ok(()) };
    let mut planned = ready.planned();
    // Their zone may be among the same documents.
    planned.spec.names.clear();
    let after = client.plan(&planned).await?.value.plan.placement;

    let silences = Silences::ask(client).await?;
    let stays = |cluster: &ClusterName| active(Some(&after)).any(|copy| copy.cluster == *cluster);
    let stopped: Vec<_> =
        first.held.iter().filter(|one| !stays(one) && !is_lost(&silences, one)).collect();

    let is_proven = old.spec.hold.is_empty() && old.spec.manifests == ready.workload.spec.manifests;
    if stopped.is_empty() || is_proven {
        return Ok(());
    }
    let problem = t!("rollout-stops", workload = old.name.as_str(), clusters = listed(stopped));
    Err(Failure::new(problem).remedy(t!("rollout-stops-remedy")))
}

/// Replaces the hold of a workload that has this version. Returns its next version.
pub(super) async fn set_hold(
    client: &Client,
    workload: &Workload,
    hold: BTreeSet<ClusterName>,
    version: u64,
) -> Result<u64, Failure> {
    let mut workload = workload.clone();
    workload.spec.hold = hold;

    let change = Change {
        about: format!("{}/{}", Kind::Workload.plural(), workload.name),
        command: apply_workload(&workload, None, None),
        precondition: Some(Precondition::Version(version)),
    };
    match client.write_if(change).await? {
        Accepted::Changed { version } | Accepted::Unchanged { version } => Ok(version),
        other => Err(Failure::internal(format!("{other:?}"))),
    }
}

/// Returns the clusters with an active copy in the order in which they get a new version. A copy
/// that is not ready has the least to lose. One that is not held may have this version already.
async fn in_order(client: &Client, workload: &Workload) -> Result<Vec<ClusterName>, Failure> {
    let placement = placing::placement(client, &workload.name).await?;
    let silences = Silences::ask(client).await?;

    let mut copies: Vec<&PlacedCopy> = active(placement.as_ref()).collect();
    copies.sort_by_key(|PlacedCopy { cluster, phase, .. }| {
        let is_held = workload.spec.hold.contains(cluster);
        (is_lost(&silences, cluster), *phase == CopyPhase::Ready, is_held, cluster.clone())
    });
    Ok(copies.into_iter().map(|copy| copy.cluster.clone()).collect())
}

fn active(placement: Option<&Placement>) -> impl Iterator<Item = &PlacedCopy> {
    placement.into_iter().flat_map(|one| &one.copies).filter(|copy| copy.role == CopyRole::Active)
}

fn is_lost(silences: &Silences, cluster: &ClusterName) -> bool {
    matches!(silences.of_cluster(cluster), Some(Silence::Lost { .. }))
}

/// The answer to the question for a copy's progress.
enum Heard {
    Progress(Rollout),
    /// The reason may pass.
    Nothing(String),
}

/// Asks the agent of one cluster. Fails if this author may not ask.
async fn ask(
    client: &Client,
    name: &WorkloadName,
    cluster: &ClusterName,
) -> Result<Heard, Failure> {
    use ProblemKind as K;
    let question = Question::Rollout(name.clone());
    let asking = client.ask_agents::<Rollout>(&question, Some(cluster));
    let Ok(answers) = tokio::time::timeout(ANSWER_TIMEOUT, asking).await else {
        return Ok(Heard::Nothing(t!("rollout-silent")));
    };

    let refused = |error: ApiError| match error.kind() {
        Some(K::NotAuthorised | K::KeyRevoked) => Err(super::query::failure(error, name)),
        _ => Ok(Heard::Nothing(error.to_string())),
    };
    answers?.map_or_else(refused, |answers| {
        let copy = answers.copies.into_iter().next().map(|copy| (copy.failed, copy.found));
        Ok(match copy {
            Some((Some(failed), _)) => Heard::Nothing(failed.detail),
            Some((None, Some(mut found))) if !found.is_empty() => Heard::Progress(found.remove(0)),
            _ => Heard::Nothing(t!("rollout-unchecked")),
        })
    })
}

/// Returns why the last version is not ready in a cluster. `None` if it is, or if this author may
/// not ask.
pub(super) async fn why_not_ready(
    client: &Client,
    name: &WorkloadName,
    cluster: &ClusterName,
) -> Result<Option<String>, Failure> {
    let progress = match unread::unless_forbidden(ask(client, name, cluster).await.map(Some))? {
        Some(Heard::Progress(progress)) => progress,
        Some(Heard::Nothing(reason)) => return Err(Failure::new(reason)),
        None => return Ok(None),
    };

    Ok(match progress.phase {
        CopyPhase::Starting { reason } | CopyPhase::Failed { reason } => {
            Some(reason.replace(char::is_control, " "))
        }
        CopyPhase::Pending | CopyPhase::Ready => None,
    })
}

/// Asks the agents why active copies are not ready, which the log does not know for a bundle.
pub async fn add_reasons(client: &Client, placement: &mut Placement) {
    for copy in placement.copies.iter_mut().filter(|copy| copy.role == CopyRole::Active) {
        if let CopyPhase::Starting { reason } | CopyPhase::Failed { reason } = &mut copy.phase
            && let Some(whole) =
                unread::or_warn(why_not_ready(client, &placement.workload, &copy.cluster).await)
        {
            *reason = whole;
        }
    }
}
