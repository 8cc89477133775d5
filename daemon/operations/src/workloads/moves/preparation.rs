//! A workload with `data` can move only to its standby. For another target, the standby moves there
//! first, and copies the data. [`preview`] finds out whether that is needed, [`submit`] moves the
//! standby, and [`wait`] returns when the move itself can begin.

use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_client::{Client, Move};
use verbund_model::resource::{
    CopyPhase, CopyRole, DatabaseCheck, FileTrouble, Lag, PlacedCopy, Replication,
};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, Command, WorkloadName};
use verbund_texts::{listed, t};

use super::facts::Facts;
use super::{Request, targets};
use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists as _;
use crate::workloads::files;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The number of polls in a row for which a standby may report a failure. Some pass by themselves.
const MAX_FAILED: u32 = 20;

/// The move of the standby to the target. Its risk is that nothing protects the workload until the
/// copy there is complete.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preparation {
    pub workload: WorkloadName,
    pub target: ClusterName,
    /// The standby that is given up.
    pub standby: Option<ClusterName>,
}

impl action::Risk for Preparation {
    fn loss(&self) -> Option<Loss> {
        self.standby.as_ref().map(|_| Loss::NoStandby)
    }

    fn text(&self) -> String {
        let (workload, target) = (self.workload.as_str(), self.target.as_str());
        let steps = t!("prepare-steps", workload = workload, target = target);
        let risk = match &self.standby {
            Some(old) => t!("prepare-unprotected", workload = workload, standby = old.as_str()),
            None => t!("prepare-still-unprotected", workload = workload),
        };
        format!("{steps} {risk}")
    }
}

impl Preparation {
    /// Names the step in messages about it.
    #[must_use]
    pub fn about(&self) -> String {
        t!(
            "about-choose-standby",
            workload = self.workload.as_str(),
            cluster = self.target.as_str()
        )
    }
}

/// Returns `None` if the move needs no such step, or if the step would not make it possible.
pub async fn preview(client: &Client, request: &Request) -> Result<Option<Preparation>, Failure> {
    if !matches!(request.how, Move::Relocate | Move::Failback) {
        return Ok(None);
    }
    let facts = Facts::read(client, &request.workload).await?;
    let Some(preparation) = needed(request, &facts) else { return Ok(None) };

    if !targets(client, &request.workload, request.how).await?.contains(&preparation.target) {
        return Ok(None);
    }

    // The standby must not be given up for a move that cannot finish.
    let clusters = facts.running.iter().chain([&preparation.target]).collect();
    crate::workloads::stranded::check(client, &request.workload, clusters).await?;
    Ok(Some(preparation))
}

pub(super) fn needed(request: &Request, facts: &Facts) -> Option<Preparation> {
    let placement = facts.before.placement.as_ref()?;
    let target = facts.new_place_for_data(request)?;

    let is_placed = placement.copies.iter().any(|copy| copy.cluster == *target);
    let standby = placement.copies.iter().find(|copy| copy.role == CopyRole::Standby);

    (!is_placed).then(|| Preparation {
        workload: request.workload.clone(),
        target: target.clone(),
        standby: standby.map(|copy| copy.cluster.clone()),
    })
}

/// Makes the target the standby. Fails if the risk is not accepted.
pub async fn submit(
    client: &Client,
    preparation: &Preparation,
    accepted: &[Loss],
) -> Result<Accepted, SubmitError<Preparation>> {
    action::check(std::slice::from_ref(preparation), accepted)?;

    let (workload, cluster) = (preparation.workload.clone(), preparation.target.clone());
    Ok(client.write(preparation.about(), Command::ChooseStandby { workload, cluster }).await?)
}

/// Something that the standby has not got yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lack {
    Rows,
    Files(Option<FileTrouble>),
    Secrets(Vec<String>),
}

/// The progress of a new standby.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    pub standby: PlacedCopy,
    pub lacks: Vec<Lack>,
}

impl Progress {
    /// Returns `None` if the cluster is not the standby.
    pub async fn read(
        client: &Client,
        workload: &WorkloadName,
        cluster: &ClusterName,
    ) -> Result<Option<Self>, Failure> {
        let facts = Facts::read(client, workload).await?;
        let check = match facts.replication {
            Some(_) => {
                client.named::<DatabaseCheck>(Kind::DatabaseCheck, workload.as_str()).await?
            }
            None => None,
        };
        Ok(Self::of(&facts, check.and_then(|check| check.lag), cluster))
    }

    pub(super) fn of(facts: &Facts, lag: Option<Lag>, cluster: &ClusterName) -> Option<Self> {
        let mut copies = facts.before.placement.as_ref()?.copies.iter();
        let standby =
            copies.find(|copy| copy.cluster == *cluster && copy.role == CopyRole::Standby)?;

        let is_asynchronous = facts.before.workload.spec.database_rpo() > 0;
        let has_rows = |database: &Replication| {
            let follower = if is_asynchronous { database.follower() } else { database.current() };
            follower == Some(cluster) && matches!(lag, None | Some(Lag::Small))
        };
        let copy = facts.copy.as_ref().filter(|copy| !copy.volumes.is_empty());
        let behind = copy.filter(|copy| !copy.files_at(cluster).is_current);
        let secrets = facts.missing_secrets(cluster);

        let lacks = [
            facts.replication.as_ref().filter(|database| !has_rows(database)).map(|_| Lack::Rows),
            behind.map(|copy| Lack::Files(files::trouble(copy, cluster))),
            (!secrets.is_empty()).then_some(Lack::Secrets(secrets)),
        ];
        Some(Self { standby: standby.clone(), lacks: lacks.into_iter().flatten().collect() })
    }

    /// Describes what the standby waits for.
    #[must_use]
    pub fn text(&self) -> String {
        let lack = |lack: &Lack| match lack {
            Lack::Rows => t!("prepare-rows"),
            Lack::Files(None) => t!("prepare-files"),
            Lack::Files(Some(trouble)) => {
                format!("{} ({})", t!("prepare-files"), files::cause(*trouble))
            }
            Lack::Secrets(names) => t!("prepare-secrets", secrets = listed(names)),
        };
        let lacks: Vec<String> = self.lacks.iter().map(lack).collect();
        t!("prepare-waits", cluster = self.standby.cluster.as_str(), lacks = lacks.join("; "))
    }

    /// Returns the trouble that only the owner's decision ends.
    fn needs_owner(&self) -> Option<FileTrouble> {
        self.lacks.iter().find_map(|lack| match lack {
            Lack::Files(trouble) => trouble.filter(|trouble| trouble.needs_owner()),
            _ => None,
        })
    }
}

/// Waits until the target has the rows, files and Secrets, and passes each state before that to
/// `tell`. Fails if it cannot get them without a person.
pub async fn wait(
    client: &Client,
    workload: &WorkloadName,
    target: &ClusterName,
    mut tell: impl FnMut(&Progress),
) -> Result<(), Failure> {
    let stuck =
        |cause: String| Failure::new(t!("prepare-stuck", cluster = target.as_str(), cause = cause));
    let see = || t!("move-ended-remedy", command = format!("verbund describe standby {workload}"));

    let mut failed = 0;
    loop {
        let progress = Progress::read(client, workload, target).await?;
        let progress = progress.ok_or_else(|| stuck(t!("prepare-replaced")).remedy(see()))?;
        if progress.lacks.is_empty() {
            return Ok(());
        }

        if let Some(trouble) = progress.needs_owner() {
            return Err(
                stuck(files::cause(trouble)).remedy(files::way_out(trouble, workload, target))
            );
        }
        match &progress.standby.phase {
            CopyPhase::Failed { reason } if failed >= MAX_FAILED => {
                return Err(stuck(reason.clone()).remedy(see()));
            }
            CopyPhase::Failed { .. } => failed += 1,
            _ => failed = 0,
        }

        tell(&progress);
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
