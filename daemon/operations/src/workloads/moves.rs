//! Moves of a workload: `move`, `failover` and `drill`. [`preview`] says what a move does and
//! risks, and [`submit`] starts it. `Preview::of` decides the effects and risks; `facts` reads the
//! state for it. What every replica checks is in `raft/machine/src/command/moves.rs`.
//!
//! In the API and the log, `move --to` is called `Relocate`, and `move --back` is `Failback`.

mod facts;
mod files;
mod lost;
pub mod preparation;
pub mod site;
#[cfg(test)]
mod tests;

use verbund_agent_core::claims::{self, Way};
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, Move};
use verbund_machine::DryRun;
use verbund_model::resource::{CopyRole, Millis, Mode, Placement, Workload};
use verbund_model::{Accepted, ClusterName, Command, Refusal, WorkloadName};
use verbund_texts::{age, listed, t};

use self::facts::Facts;
pub use self::facts::targets;
pub use self::files::Returning;
pub use self::lost::LostSites;
use crate::action::{self, Loss, SubmitError};
use crate::changes::change;
use crate::rules::Breach;
use crate::workloads::classes::{self, MissingClass};
use crate::workloads::database::Successor;
use crate::workloads::files::FileLoss;
use crate::workloads::placing::PlacedWorkload;
use crate::workloads::suspect::Suspicion;
use crate::workloads::volumes::{self, MissingVolumes, Moving, Unchecked};

const KINDS: [Move; 4] = [Move::Relocate, Move::Failback, Move::Failover, Move::Drill];

/// A move that a user asks for.
#[derive(Clone, Debug)]
pub struct Request {
    pub workload: WorkloadName,
    pub how: Move,
    /// [`Move::Relocate`] needs it. A failover without it goes where the workload fits.
    pub to: Option<ClusterName>,
    /// Why a planned move cannot wait for a maintenance window.
    pub emergency: Option<String>,
    /// True if the target of a planned move is to put its kept files back.
    pub kept_files: bool,
}

/// What a move would do.
#[derive(Debug)]
pub struct Preview {
    request: Request,
    pub before: PlacedWorkload,
    /// The first step. `None` if the workload is already placed at the target, and only waits there
    /// for its last rows.
    pub plan: Option<DryRun>,
    /// The placement at the end of the move. `None` if the site does not tell.
    pub after: Option<Placement>,
    pub effects: Vec<Effect>,
    pub risks: Vec<Risk>,
}

/// A consequence of a move that needs no warning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// The standby is on this cluster afterwards.
    Standby(ClusterName),
    /// A planned move. It `loses_nothing` if the manifests and the agents prove that all data
    /// follows.
    HandsOver { stops_first: bool, loses_nothing: bool },
    /// Verbund cannot check whether the data of these objects has reached the target.
    Replicated(Vec<String>),
    /// The data of these objects stays behind, as their owner has allowed.
    Disposable(Vec<String>),
    /// The workload continues on a database that has every row.
    AllRows(Successor),
    /// A failover of a workload that replicates its data itself, with this RPO in seconds.
    Rpo(u32),
    /// No maintenance window is open, so the move is an emergency change.
    Emergency,
    /// A planned move ends if the last files need more than this many seconds.
    LastFiles(u32),
    /// The workload is down for about this long in addition, while its last pass runs. `None` if the
    /// standby has not reported its passes.
    LastPass(Option<Millis>),
    /// The target keeps the volumes of these claims from before a failover.
    OldVolumesStay(ClusterName, String),
    /// The user has asked for kept files, and the target has none.
    NoKeptFiles,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// A failover leaves copies on these clusters, which are not lost and may still accept writes.
    CopyMayRun(Vec<ClusterName>),
    /// The workload continues on data from an excluded or suspended site.
    SuspectData(Suspicion),
    /// The workload continues on a database that may lack rows.
    MissingRows(Successor),
    MissingFiles(FileLoss),
    /// These Secrets of `data.secrets` have not reached the target.
    MissingSecrets {
        cluster: ClusterName,
        secrets: Vec<String>,
    },
    /// The target has this many kept files, which the move does not put back.
    KeptFilesStay {
        cluster: ClusterName,
        count: u64,
    },
    KeptFilesReturn(Returning),
    MissingVolumes(MissingVolumes),
    /// These sealed manifests may claim further volumes.
    SealedManifests(String),
    UncheckedVolumes(Unchecked),
    /// These claims seem to hold a database, whose copy a failover may find damaged.
    DamagedDatabase(String),
    /// The same claims in a drill. It stops the database first, so it cannot show that damage.
    DrillHidesDamage(String),
    /// The target lacks a class that the manifests need.
    MissingClass(ClusterName, MissingClass),
    /// The target, or its site, does not keep the binding rules.
    BrokenRules(Breach),
    /// The last version is not ready, for this reason. An earlier one may still serve.
    VersionNotReady(String),
    /// The workload demands a standby, and has none afterwards.
    NoStandby(WorkloadName),
    /// A read has failed, so other risks may be missing. Translated.
    Unread(String),
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        match self {
            Self::CopyMayRun(_)
            | Self::SuspectData(_)
            | Self::MissingRows(_)
            | Self::MissingSecrets { .. } => Some(Loss::DataLoss),
            Self::MissingFiles(loss) => loss.loss(),
            Self::MissingVolumes(_) => Some(Loss::EmptyVolumes),
            Self::NoStandby(_) => Some(Loss::NoStandby),
            Self::SealedManifests(_)
            | Self::UncheckedVolumes(_)
            | Self::MissingClass(..)
            | Self::BrokenRules(_)
            | Self::VersionNotReady(_)
            | Self::Unread(_)
            | Self::DamagedDatabase(_)
            | Self::DrillHidesDamage(_)
            | Self::KeptFilesStay { .. }
            | Self::KeptFilesReturn(_) => None,
        }
    }

    fn text(&self) -> String {
        match self {
            Self::CopyMayRun(clusters) => t!("failover-may-run", clusters = listed(clusters)),
            Self::SuspectData(suspicion) => suspicion.text(),
            Self::MissingRows(successor) => successor.text(),
            Self::MissingFiles(loss) => loss.text(),
            Self::MissingSecrets { cluster, secrets } => {
                t!("failover-secrets", cluster = cluster.as_str(), secrets = listed(secrets))
            }
            Self::KeptFilesStay { cluster, count } => {
                t!("kept-stay", cluster = cluster.as_str(), count = *count)
            }
            Self::KeptFilesReturn(returning) => returning.text(),
            Self::MissingVolumes(volumes) => volumes.text(),
            Self::SealedManifests(secrets) => t!("volumes-sealed", secrets = secrets.as_str()),
            Self::UncheckedVolumes(unchecked) => unchecked.text(),
            Self::DamagedDatabase(claims) => t!("volumes-database", claims = claims.as_str()),
            Self::DrillHidesDamage(claims) => {
                t!("volumes-database-drill", claims = claims.as_str())
            }
            Self::MissingClass(cluster, class) => class.text(cluster.as_str()),
            Self::BrokenRules(breach) => breach.text(),
            Self::Unread(text) => text.clone(),
            Self::VersionNotReady(reason) => t!("move-not-ready", reason = reason.as_str()),
            Self::NoStandby(workload) => t!("move-no-standby", workload = workload.to_string()),
        }
    }
}

impl Effect {
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::Standby(cluster) => t!("move-standby", cluster = cluster.to_string()),
            Self::HandsOver { stops_first, loses_nothing } => {
                let order = if *stops_first { t!("move-stops-first") } else { t!("move-overlaps") };
                if *loses_nothing { t!("move-loses-nothing", order = order) } else { order }
            }
            Self::Replicated(objects) => t!("move-unchecked", objects = listed(objects)),
            Self::Disposable(objects) => t!("move-disposable", objects = listed(objects)),
            Self::AllRows(successor) => successor.text(),
            Self::Rpo(0) => t!("failover-rpo-none"),
            Self::Rpo(seconds) => t!("failover-rpo", seconds = *seconds),
            Self::Emergency => t!("move-emergency"),
            Self::LastFiles(seconds) => t!("move-last-files", seconds = *seconds),
            Self::LastPass(Some(took)) => t!("move-last-pass", took = age(*took)),
            Self::LastPass(None) => t!("move-last-pass-unknown"),
            Self::OldVolumesStay(cluster, claims) => {
                t!("move-old-volumes", cluster = cluster.as_str(), claims = claims.as_str())
            }
            Self::NoKeptFiles => t!("kept-none-at-target"),
        }
    }
}

/// The reason why a move cannot start, whatever the user accepts.
#[derive(Debug, PartialEq, Eq)]
pub enum Impossible {
    /// Every site where the workload runs is lost. A lost copy can neither stop properly nor hand
    /// over its work.
    SitesLost(WorkloadName),
    NoTarget,
    UnknownKind(String),
    /// No maintenance window is open, and the move is not an emergency.
    NotNow(Box<Refusal>),
}

impl From<Impossible> for Failure {
    fn from(impossible: Impossible) -> Self {
        match impossible {
            Impossible::SitesLost(workload) => Self::new(t!(
                "move-lost",
                workload = workload.to_string()
            ))
            .remedy(t!("move-lost-remedy", command = format!("verbund failover {workload}"))),
            Impossible::NoTarget => Self::usage(t!("move-no-target")),
            Impossible::UnknownKind(name) => Self::usage(t!(
                "move-unknown-kind",
                name = name,
                kinds = listed(KINDS.map(Move::as_str))
            )),
            Impossible::NotNow(refusal) => {
                Self::new(verbund_errors::refusal(&refusal)).remedy(t!("client-not-now-remedy"))
            }
        }
    }
}

/// Returns the kind of move with this name.
pub fn kind(name: &str) -> Result<Move, Impossible> {
    KINDS
        .into_iter()
        .find(|how| how.as_str() == name)
        .ok_or_else(|| Impossible::UnknownKind(name.to_owned()))
}

/// Plans a move, and changes nothing. Fails if the move is impossible.
pub async fn preview(client: &Client, request: Request) -> Result<Preview, Failure> {
    let mut facts = Facts::read(client, &request.workload).await?;
    facts.check(&request)?;

    if let Err(failure) = facts.plan(client, &request).await {
        let Some(cluster) = facts.stopping_at_target(&request) else { return Err(failure) };
        return Err(failure.and_remedy(&t!("move-still-stopping", cluster = cluster.as_str())));
    }
    if request.how != Move::Failover {
        let clusters = facts.running.iter().chain(facts.target()).collect();
        super::stranded::check(client, &request.workload, clusters).await?;
    }
    Ok(Preview::of(request, facts))
}

/// Starts the move. Fails if a risk is not accepted, or if the move has to wait for a maintenance
/// window.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    accepted: &[Loss],
) -> Result<Accepted, SubmitError<Risk>> {
    Ok(client.write_if(preview.change(accepted)?).await?)
}

impl Preview {
    /// Returns true if the workload has changed since. Fails if the move has become impossible.
    pub async fn is_outdated(&self, client: &Client) -> Result<bool, Failure> {
        let now = preview(client, self.request.clone()).await?;
        Ok(now.before.workload.spec != self.before.workload.spec)
    }

    fn of(request: Request, facts: Facts) -> Self {
        let (mut effects, mut risks) = (Vec::new(), Vec::new());
        let workload = &facts.before.workload;

        if request.how == Move::Failover {
            let is_left = |cluster: &&ClusterName| request.to.as_ref() != Some(cluster);
            let left: Vec<ClusterName> = facts.running.iter().filter(is_left).cloned().collect();
            risks.extend(facts.suspicion.clone().map(Risk::SuspectData));
            risks.extend((!left.is_empty()).then_some(Risk::CopyMayRun(left)));

            match facts.successor(&request) {
                Some(successor) if successor.loses_rows() => {
                    risks.push(Risk::MissingRows(successor))
                }
                _ if facts.suspicion.is_some() => {}
                Some(successor) => effects.push(Effect::AllRows(successor)),
                None if facts.volumes.missing.is_none() && !workload.spec.copies_files() => {
                    effects.push(Effect::Rpo(workload.spec.rpo))
                }
                None => {}
            }
            risks.extend(files::of_failover(&facts));
            risks.extend(volumes::suspected(workload).map(Risk::DamagedDatabase));
        } else {
            effects.extend(hand_over(workload, &facts.volumes));
            effects.extend(files::of_move(&facts));

            let kept = files::kept(&request, &facts);
            effects.extend((request.kept_files && kept.is_none()).then_some(Effect::NoKeptFiles));
            risks.extend(kept);

            let suspected = volumes::suspected(workload).filter(|_| request.how == Move::Drill);
            risks.extend(suspected.map(Risk::DrillHidesDamage));
        }

        risks.extend(facts.unread.into_iter().map(Risk::Unread));
        risks.extend(facts.not_ready.map(Risk::VersionNotReady));
        risks.extend(facts.breaches.into_iter().map(Risk::BrokenRules));
        risks.extend(facts.volumes.missing.map(Risk::MissingVolumes));
        risks.extend(facts.volumes.unchecked.into_iter().map(Risk::UncheckedVolumes));
        risks.extend(volumes::unseen(workload).map(Risk::SealedManifests));
        if let Some(target) = &facts.destination {
            let missing = classes::missing(workload, target).into_iter();
            risks.extend(missing.map(|class| Risk::MissingClass(target.name.clone(), class)));
        }

        // A placement with a target is still under way, and gets its standby later.
        if let Some(after) = facts.after.as_ref().filter(|after| after.target.is_none()) {
            let standby = after.copies.iter().find(|copy| copy.role == CopyRole::Standby);
            effects.extend(standby.map(|copy| Effect::Standby(copy.cluster.clone())));
            risks.extend(no_standby(workload, after));
        }

        let is_closed = facts.plan.as_ref().is_some_and(|plan| plan.closed.is_some());
        if is_closed && request.emergency.is_some() {
            effects.push(Effect::Emergency);
        }

        Self { request, before: facts.before, plan: facts.plan, after: facts.after, effects, risks }
    }

    #[must_use]
    pub fn missing_volumes(&self) -> Option<&MissingVolumes> {
        self.risks.iter().find_map(|risk| match risk {
            Risk::MissingVolumes(volumes) => Some(volumes),
            _ => None,
        })
    }

    /// Returns the kept files that the move puts back.
    #[must_use]
    pub fn returning(&self) -> Option<&Returning> {
        self.risks.iter().find_map(|risk| match risk {
            Risk::KeptFilesReturn(returning) => Some(returning),
            _ => None,
        })
    }

    /// Returns why the move has to wait for a maintenance window, and until when.
    #[must_use]
    pub fn not_now(&self) -> Option<&Refusal> {
        let may_wait = self.request.how != Move::Failover && self.request.emergency.is_none();
        self.plan.as_ref()?.closed.as_ref().filter(|_| may_wait)
    }

    /// Returns `accepted` with the loss of the volumes that are never copied, for a caller that asks
    /// about them next. Fails like [`submit`] otherwise: that question covers no missing snapshot.
    pub fn with_missing_volumes(&self, accepted: &[Loss]) -> Result<Vec<Loss>, SubmitError<Risk>> {
        let mut losses = accepted.to_vec();
        losses.extend(self.missing_volumes().map(|_| Loss::EmptyVolumes));
        self.change(&losses)?;

        let others = self.risks.iter().filter(|risk| !matches!(risk, Risk::MissingVolumes(_)));
        action::check(&others.cloned().collect::<Vec<_>>(), accepted)?;
        Ok(losses)
    }

    /// Returns the change that starts the move. Fails like [`submit`], so that a caller can stop
    /// before it asks the user.
    pub fn change(&self, accepted: &[Loss]) -> Result<Change, SubmitError<Risk>> {
        if let Some(refusal) = self.not_now() {
            return Err(Failure::from(Impossible::NotNow(Box::new(refusal.clone()))).into());
        }
        action::check(&self.risks, accepted)?;

        let Request { workload, how, to, emergency, .. } = self.request.clone();
        if let Some(returning) = self.returning() {
            let to = returning.cluster.clone();
            return Ok(change(
                self.about(),
                Command::RelocateWithKeptFiles { workload, to, emergency },
            ));
        }

        let command = match how {
            Move::Failover => {
                // The log knows only one kind of loss.
                let is_missing =
                    |risk: &Risk| matches!(risk, Risk::MissingFiles(loss) if loss.needs_consent);
                let accept_loss =
                    accepted.contains(&Loss::DataLoss) || self.risks.iter().any(is_missing);
                Command::Failover { workload, to, accept_loss }
            }
            Move::Relocate => {
                let to = to.ok_or_else(|| Failure::from(Impossible::NoTarget))?;
                Command::Relocate { workload, to, emergency }
            }
            Move::Failback => Command::Failback { workload, emergency },
            Move::Drill => Command::StartDrill { workload, emergency },
        };
        Ok(change(self.about(), command))
    }

    /// Names the move in messages about it.
    #[must_use]
    pub fn about(&self) -> String {
        let workload = self.request.workload.to_string();
        match self.request.how {
            Move::Failover => t!("about-failover", workload = workload),
            Move::Relocate => {
                t!("about-relocate", workload = workload, cluster = listed(&self.request.to))
            }
            Move::Failback => t!("about-failback", workload = workload),
            Move::Drill => t!("about-drill", workload = workload),
        }
    }
}

/// Returns the risk of a workload that demands a standby, and runs without one in this placement.
#[must_use]
pub fn no_standby(workload: &Workload, placement: &Placement) -> Option<Risk> {
    let has = |role| placement.copies.iter().any(|copy| copy.role == role);
    let lacks = workload.spec.standby.is_some() && has(CopyRole::Active) && !has(CopyRole::Standby);
    lacks.then(|| Risk::NoStandby(workload.name.clone()))
}

/// Returns the effects of a planned move on the data.
fn hand_over(workload: &Workload, moving: &Moving) -> Vec<Effect> {
    let claims = claims::of(&workload.spec);
    let objects = |way| -> Vec<String> {
        claims.iter().filter(|one| one.way == Some(way)).map(|one| one.object.clone()).collect()
    };
    let (mut replicated, disposable) = (objects(Way::Replicated), objects(Way::Disposable));
    // The claims of a custom resource are already named by that resource.
    if claims.is_empty() {
        replicated.extend(moving.declared.iter().map(|claim| format!("{} {claim}", claims::KIND)));
    }

    let loses_nothing = claims.is_empty()
        && moving.missing.is_none()
        && moving.declared.is_empty()
        && moving.unchecked.is_empty()
        && volumes::unseen(workload).is_none();
    let stops_first = matches!(workload.spec.mode, Mode::Exclusive { .. });

    let mut effects = vec![Effect::HandsOver { stops_first, loses_nothing }];
    effects.extend((!replicated.is_empty()).then_some(Effect::Replicated(replicated)));
    effects.extend((!disposable.is_empty()).then_some(Effect::Disposable(disposable)));
    effects
}
