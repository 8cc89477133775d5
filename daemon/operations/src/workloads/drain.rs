//! Draining a cluster before maintenance, and bringing back what ran there.
//!
//! [`preview`] returns where each copy goes, and which ones stay and why. [`submit`] plans each
//! copy again when its turn comes, so that an interrupted drain can continue. The rules are here:
//!
//! | question | rules |
//! |---|---|
//! | In which order do copies move? | `Survey::copies`, [`Course`] |
//! | Where does a copy go? | `Survey::way` asks the planner |
//! | Why does a copy stay? | `Survey::plan`, [`Obstacle`]; for volumes, `objection` in `moving` |
//! | How does a standby or a parallel copy move? | `narrowing` |
//! | What comes back afterwards? | [`moved_away`], [`bring_back`] |
//!
//! The log has no command for a drain. It decides each step, in `raft/machine/src/command`:
//! `cluster.rs` cordons, `moves.rs` moves, and `maintenance.rs` checks windows and freezes. The
//! rules for a place are in `raft/planner/src/rule.rs`.

mod moving;
mod narrowing;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use moving::a_few;
pub use moving::{bring_back, submit};
use narrowing::Departure;
pub use narrowing::put_all_back;
use serde::{Serialize, Serializer};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Move, from_resource, read_all};
use verbund_errors::{phrase, refusal};
use verbund_machine::DryRun;
use verbund_machine::planner::{ClusterReport, Reason};
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{
    Cluster, ClusterStanding, CopyRole, KeyOwner, Mode, Placement, RegisteredKey, RoleBinding,
    Waiting, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, Command, OrgName, Refusal, SiteName, WorkloadName};
use verbund_texts::t;

use crate::action::Risk as _;
use crate::cache::lists::runs_workloads;
use crate::workloads::placing::PlacedWorkload;
use crate::workloads::progress::Origin;
use crate::workloads::volumes::{MissingVolumes, Moving, Unchecked};
use crate::workloads::{moves, placing, volumes, why};

/// The maximum number of clusters that are listed for a copy without a place.
const SHOWN: usize = 3;

/// A cluster that is to be drained, or was drained as far as possible.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Drain {
    pub cluster: ClusterName,
    /// Whether it accepts no new copies.
    pub cordoned: bool,
    /// Its copies, in the order in which they move.
    pub copies: Vec<CopyMove>,
}

/// A copy that moves, or should.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CopyMove {
    pub workload: WorkloadName,
    /// The organisation that runs the workload.
    pub organisation: OrgName,
    pub role: CopyRole,
    /// How the move affects the workload.
    pub course: Course,
    /// Where it goes, or would go; `None` if no place is known.
    pub to: Option<ClusterName>,
    /// The objects whose volumes start empty there.
    #[serde(rename = "startsEmpty", serialize_with = "objects")]
    pub without: Option<MissingVolumes>,
    /// Translated texts about what is unknown about its volumes.
    #[serde(skip)]
    pub unknown: Vec<String>,
    /// Whether the workload demands a standby, and has none after the move.
    pub loses_standby: bool,
    /// Why it stays; `None` if it moves.
    pub stays: Option<Obstacle>,
}

/// How a move affects a workload. Copies move in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Course {
    /// The copy stops before it starts elsewhere.
    StopsFirst,
    /// The workload serves without interruption.
    KeepsServing,
    /// Nothing runs there; only a reserved place moves.
    Reserved,
    /// The copy is already moving.
    UnderWay,
}

impl Course {
    #[must_use]
    pub fn text(self) -> String {
        match self {
            Self::StopsFirst => t!("drain-stops-first"),
            Self::KeepsServing => t!("drain-keeps-serving"),
            Self::Reserved => t!("drain-reserved"),
            Self::UnderWay => t!("drain-under-way"),
        }
    }
}

/// Why a copy stays.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Obstacle {
    /// No other place fits.
    NoPlace {
        /// The clusters that do not fit, each with the reasons.
        clusters: Vec<Unfit>,
    },
    /// It may not move now.
    NotNow {
        /// The refusal. It contains the time from which the copy may move.
        refusal: Refusal,
    },
    /// Only the organisation that runs it may move it.
    Foreign,
    /// The user has not agreed that its volumes start empty.
    Volumes,
    /// It has stopped, and waits for something before it can run elsewhere.
    Waits { waiting: Waiting },
    /// The command ended before the copy moved.
    Interrupted,
    /// Something else went wrong.
    Failed { reason: String },
}

/// A cluster that is not suitable for a copy.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Unfit {
    pub cluster: ClusterName,
    /// The rules that it violates.
    pub reasons: Vec<Reason>,
}

/// The user's consent, given before anything moves.
#[derive(Clone, Debug, Default)]
pub struct Agreement {
    /// The reason for not waiting for maintenance windows; `None` to wait.
    pub emergency: Option<String>,
    /// Whether workloads may start without the content of their volumes.
    pub start_empty: bool,
}

fn objects<S: Serializer>(
    without: &Option<MissingVolumes>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    without.as_ref().map(|without| &without.objects).serialize(serializer)
}

impl Drain {
    /// Returns the copies that stay, each with the reason.
    pub fn staying(&self) -> impl Iterator<Item = (&CopyMove, &Obstacle)> {
        self.copies.iter().filter_map(|copy| Some((copy, copy.stays.as_ref()?)))
    }

    /// Returns the exit code of a command that only shows the drain, as for `verbund plan`.
    #[must_use]
    pub fn planned(&self) -> Exit {
        match self.staying().next() {
            Some(_) => Exit::NotPlaceable,
            None if self.copies.is_empty() && self.cordoned => Exit::Ok,
            None => Exit::Differences,
        }
    }
}

/// Returns the exit code after copies were moved.
#[must_use]
pub fn ended(copies: &[CopyMove]) -> Exit {
    let stays =
        |is: fn(&Obstacle) -> bool| copies.iter().filter_map(|copy| copy.stays.as_ref()).any(is);
    if stays(|obstacle| matches!(obstacle, Obstacle::Interrupted)) {
        Exit::Unknown
    } else if stays(|_| true) {
        Exit::NotPlaceable
    } else {
        Exit::Ok
    }
}

impl CopyMove {
    fn of(workload: &Workload, role: CopyRole) -> Self {
        let course = match (role, &workload.spec.mode) {
            (CopyRole::Standby, _) => Course::Reserved,
            (_, Mode::Exclusive { .. }) => Course::StopsFirst,
            (_, Mode::Parallel { .. }) => Course::KeepsServing,
        };
        let unknown =
            Vec::from_iter(volumes::sealed(workload).filter(|_| role == CopyRole::Active));
        let (workload, organisation) = (workload.name.clone(), workload.organisation.clone());
        Self {
            workload,
            organisation,
            role,
            course,
            to: None,
            without: None,
            unknown,
            loses_standby: false,
            stays: None,
        }
    }

    /// Finds the volumes whose content a plan would leave behind.
    async fn check_volumes(&mut self, client: &Client, placed: &PlacedWorkload, dry: &DryRun) {
        let before = placed.placement.as_ref();
        let workload = super::bundle::open_if_possible(client, placed.workload.clone()).await;
        let moving = Moving::read(client, &workload, before, &dry.plan.placement).await;
        self.without = moving.missing;
        self.unknown.extend(moving.unchecked.iter().map(Unchecked::text));
        self.unknown.extend(super::volumes::sealed(&workload));
    }

    /// Returns a warning if the copy moves, and leaves its workload without a standby.
    #[must_use]
    pub fn standby_warning(&self) -> Option<String> {
        (self.loses_standby && self.stays.is_none())
            .then(|| moves::Risk::NoStandby(self.workload.clone()).text())
    }

    /// Describes why the copy stays.
    #[must_use]
    pub fn reason(&self) -> Option<String> {
        Some(match self.stays.as_ref()? {
            Obstacle::NoPlace { clusters } => {
                let none = match self.role {
                    CopyRole::Standby => t!("drain-no-standby-place"),
                    _ => t!("drain-no-place"),
                };

                let first = |unfit: &Unfit| {
                    Some(format!(
                        "{}: {}",
                        unfit.cluster,
                        phrase(&unfit.reasons.first()?.to_phrase())
                    ))
                };
                let against: Vec<String> = clusters.iter().filter_map(first).take(SHOWN).collect();
                if against.is_empty() { none } else { format!("{none} ({})", against.join("; ")) }
            }
            Obstacle::NotNow { refusal: not_now } => refusal(not_now),
            Obstacle::Foreign => t!("drain-foreign", organisation = self.organisation.to_string()),
            Obstacle::Volumes => {
                let objects = self
                    .without
                    .as_ref()
                    .map(|without| without.objects.clone())
                    .unwrap_or_default();
                t!("drain-volumes", objects = objects)
            }
            Obstacle::Waits { waiting } => placing::waiting(waiting),
            Obstacle::Interrupted => t!("drain-interrupted"),
            Obstacle::Failed { reason } => reason.clone(),
        })
    }

    /// Returns what to do about a copy that stays. `again` is the command that moves the rest.
    #[must_use]
    pub fn remedy(&self, again: &str) -> Option<String> {
        let workload = self.workload.as_str();

        Some(match self.stays.as_ref()? {
            Obstacle::NoPlace { .. } | Obstacle::Waits { waiting: Waiting::NotPlaceable } => {
                t!("drain-remedy-no-place", why = format!("verbund why {workload}"), again = again)
            }
            Obstacle::NotNow { .. } => t!("drain-remedy-not-now", again = again),
            Obstacle::Foreign => {
                t!(
                    "drain-remedy-foreign",
                    organisation = self.organisation.to_string(),
                    again = again
                )
            }
            Obstacle::Volumes => {
                t!("drain-remedy-volumes", command = format!("{again} --accept empty-volumes"))
            }
            Obstacle::Waits { .. } => t!("progress-person", workload = workload),
            Obstacle::Interrupted | Obstacle::Failed { .. } => {
                t!("drain-remedy-again", again = again)
            }
        })
    }
}

/// Plans what draining a cluster would do, and changes nothing. Fails if there is no such cluster.
pub async fn preview(
    client: &Client,
    cluster: &ClusterName,
    agreed: &Agreement,
) -> Result<Drain, Failure> {
    let survey = Survey::read(client, cluster).await?;
    let copies = survey.copies(&BTreeSet::new(), agreed).await?;
    let cordoned = survey.cluster.standing == ClusterStanding::Cordoned;
    Ok(Drain { cluster: cluster.clone(), cordoned, copies })
}

/// Returns the workloads that this person may move and that ran on the cluster before they were
/// last moved.
pub async fn moved_away(
    client: &Client,
    cluster: &ClusterName,
) -> Result<Vec<PlacedWorkload>, Failure> {
    let Some(own) = operated(client).await? else { return Ok(Vec::new()) };

    let mut found = Vec::new();
    for placement in read_all::<Placement>(client, Kind::Placement).await? {
        if !is_away(&placement, cluster) {
            continue;
        }
        let Some(read) = client.get(Kind::Workload, placement.workload.as_str()).await? else {
            continue;
        };
        let workload: Workload = from_resource(&read.value)?;
        if workload.organisation == own && !workload.deleting {
            found.push(PlacedWorkload { workload, placement: Some(placement) });
        }
    }

    Ok(found)
}

/// Returns true if a workload runs elsewhere, and would return to the cluster.
fn is_away(placement: &Placement, cluster: &ClusterName) -> bool {
    placement.home.as_ref() == Some(cluster)
        && placement.target.is_none()
        && !placement
            .copies
            .iter()
            .any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Active)
}

/// Returns the organisation whose workloads this person may move.
async fn operated(client: &Client) -> Result<Option<OrgName>, Failure> {
    let key = match client.known_key() {
        Some(key) => key,
        None => client.author().await?.id(),
    };
    let Some(key) = client.get(Kind::Key, &key.to_string()).await? else { return Ok(None) };
    let KeyOwner::User { organisation, user } = from_resource::<RegisteredKey>(&key.value)?.owner
    else {
        return Ok(None);
    };
    let bindings: Vec<RoleBinding> = read_all(client, Kind::RoleBinding).await?;
    let runs = |one: &RoleBinding| {
        one.organisation == organisation && one.user == user && runs_workloads(one)
    };
    Ok(bindings.iter().any(runs).then(|| organisation.clone()))
}

/// The data from which the moves of the copies on a cluster are planned.
struct Survey<'a> {
    client: &'a Client,
    cluster: Cluster,
    /// The other clusters of its site.
    siblings: Vec<ClusterName>,
    /// The sites that have clusters.
    sites: BTreeSet<SiteName>,
    /// The organisation whose workloads this person may move.
    own: Option<OrgName>,
}

/// The plan for a copy, and the step that carries it out.
struct Planned {
    copy: CopyMove,
    priority: u16,
    /// `None` if the copy stays, or is already moving.
    step: Option<Step>,
    origin: Option<Origin>,
}

/// How a copy is moved.
enum Step {
    /// The command that `verbund move` sends. A drain has its own checks: see [`Obstacle`].
    Move(Box<Command>),
    /// The workload leaves the site for a moment, so that the planner moves the copy.
    Leave(Box<Departure>),
}

/// A place for a copy, and the step that moves it there.
struct Way {
    to: ClusterName,
    dry: DryRun,
    step: Step,
}

impl<'a> Survey<'a> {
    async fn read(client: &'a Client, name: &ClusterName) -> Result<Self, Failure> {
        let clusters: Vec<Cluster> = read_all(client, Kind::Cluster).await?;
        let Some(cluster) = clusters.iter().find(|cluster| cluster.name == *name).cloned() else {
            return Err(crate::resource::missing(client, Kind::Cluster, name.as_str()).await);
        };
        let siblings = clusters.iter().filter(|one| one.site == cluster.site && one.name != *name);
        let siblings = siblings.map(|one| one.name.clone()).collect();
        let sites = clusters.iter().map(|one| one.site.clone()).collect();
        Ok(Self { client, cluster, siblings, sites, own: operated(client).await? })
    }

    /// Plans all copies on the cluster, except those of the workloads in `without`. Running copies
    /// come first, ordered by priority, because reserved places must not take the room that a
    /// running copy needs.
    async fn copies(
        &self,
        without: &BTreeSet<WorkloadName>,
        agreed: &Agreement,
    ) -> Result<Vec<CopyMove>, Failure> {
        let placements: Vec<Placement> = read_all(self.client, Kind::Placement).await?;
        let is_here =
            |one: &Placement| one.copies.iter().any(|copy| copy.cluster == self.cluster.name);
        let names = placements.into_iter().filter(is_here).map(|placement| placement.workload);
        let names: Vec<_> = names.filter(|name| !without.contains(name)).collect();
        let planned = a_few(names, |name| async move { self.plan(&name, agreed).await }).await;
        let mut planned: Vec<Planned> =
            planned.into_iter().filter_map(Result::transpose).collect::<Result<_, _>>()?;
        planned
            .sort_by_key(|one| (one.copy.course, Reverse(one.priority), one.copy.workload.clone()));
        Ok(planned.into_iter().map(|one| one.copy).collect())
    }

    /// Plans the copy of a workload on the cluster. Returns `None` if the workload has no copy
    /// there.
    async fn plan(
        &self,
        name: &WorkloadName,
        agreed: &Agreement,
    ) -> Result<Option<Planned>, Failure> {
        let (client, here) = (self.client, &self.cluster.name);
        let Some(before) = placing::placement(client, name).await? else { return Ok(None) };
        let Some(role) =
            before.copies.iter().find(|copy| copy.cluster == *here).map(|copy| copy.role)
        else {
            return Ok(None);
        };
        let Some(read) = client.get(Kind::Workload, name.as_str()).await? else { return Ok(None) };
        let (version, workload) =
            (read.value.metadata.resource_version, from_resource::<Workload>(&read.value)?);

        let (mut copy, priority) = (CopyMove::of(&workload, role), workload.spec.priority);
        if workload.deleting || is_under_way(&before, here) {
            copy.course = Course::UnderWay;
            copy.to = before.target.filter(|target| target != here);
            return Ok(Some(Planned { copy, priority, step: None, origin: None }));
        }

        let placed = PlacedWorkload { workload, placement: Some(before) };
        let mut step = None;
        match self.way(&placed, version, role, agreed).await {
            Ok(Some(way)) => {
                copy.loses_standby = self.loses_standby(&placed.workload, &way).await?;
                copy.to = Some(way.to);
                copy.check_volumes(client, &placed, &way.dry).await;
                copy.stays = match way.dry.closed {
                    _ if self.own.as_ref() != Some(&copy.organisation) => Some(Obstacle::Foreign),
                    Some(refusal) if agreed.emergency.is_none() => {
                        Some(Obstacle::NotNow { refusal })
                    }
                    _ => None,
                };
                step = copy.stays.is_none().then_some(way.step);
            }
            Ok(None) => copy.stays = Some(Obstacle::NoPlace { clusters: self.unfit(name).await? }),
            Err(failure) => {
                copy.stays = Some(Obstacle::Failed { reason: failure.problem().to_owned() })
            }
        }

        let origin = Origin::of(&placed).filter(|_| role == CopyRole::Active);
        Ok(Some(Planned { copy, priority, step, origin }))
    }

    /// Finds a place for a copy, and how it gets there. The planner chooses the place. A person can
    /// only choose one for a single active copy, or another cluster at the same site for one of
    /// several copies.
    async fn way(
        &self,
        placed: &PlacedWorkload,
        version: u64,
        role: CopyRole,
        agreed: &Agreement,
    ) -> Result<Option<Way>, Failure> {
        let PlacedWorkload { workload, placement: Some(before) } = placed else { return Ok(None) };
        let several = matches!(workload.spec.mode, Mode::Parallel { copies } if copies > 1);

        if role == CopyRole::Active && !several {
            let found = possible(
                self.client
                    .plan_move(&workload.name, Move::Failover, None)
                    .await
                    .map(|read| read.value),
            )?;
            return match found.and_then(|dry| destination(before, &dry.plan.placement)) {
                Some(to) => self.relocation(&workload.name, &to, agreed).await,
                None => Ok(None),
            };
        }

        if role == CopyRole::Active {
            for sibling in &self.siblings {
                let way =
                    possible(self.relocation(&workload.name, sibling, agreed).await)?.flatten();
                if way.is_some() {
                    return Ok(way);
                }
            }
        }

        let Some(narrowed) = narrowing::without_site(workload, &self.cluster.site, &self.sites)
        else {
            return Ok(None);
        };
        let Some(dry) = possible(self.client.plan(&narrowed).await.map(|read| read.value))? else {
            return Ok(None);
        };
        let to = narrowing::arrival(before, &dry.plan.placement, &self.cluster.name, role);

        Ok(to.map(|to| {
            let emergency = agreed.urgent(&dry);
            let departure = Departure {
                workload: workload.clone(),
                version,
                narrowed,
                expect: dry.hash,
                emergency,
            };
            Way { to, dry, step: Step::Leave(Box::new(departure)) }
        }))
    }

    /// Plans a move of the copy on this cluster to another one. Returns `None` if another copy would
    /// move instead. Fails with the log's reason if the move is refused.
    async fn relocation(
        &self,
        name: &WorkloadName,
        to: &ClusterName,
        agreed: &Agreement,
    ) -> Result<Option<Way>, Failure> {
        let dry = self.client.plan_move(name, Move::Relocate, Some(to)).await?.value;
        let dry =
            Some(dry).filter(|dry| dry.plan.placement.home.as_ref() == Some(&self.cluster.name));
        Ok(dry.map(|dry| {
            let (workload, to, emergency) = (name.clone(), to.clone(), agreed.urgent(&dry));
            let command = Command::Relocate { workload, to: to.clone(), emergency };
            Way { to, dry, step: Step::Move(Box::new(command)) }
        }))
    }

    /// Returns true if no standby is left at the end of a way. This cluster does not count, although
    /// it may not be cordoned yet.
    async fn loses_standby(&self, workload: &Workload, way: &Way) -> Result<bool, Failure> {
        let end = match way.step {
            _ if workload.spec.standby.is_none() => None,
            Step::Move(_) => {
                Some(self.client.end_of_drain(&workload.name, &self.cluster.name, &way.to).await?)
            }
            Step::Leave(_) => Some(way.dry.plan.placement.clone()),
        };
        Ok(end.is_some_and(|end| moves::no_standby(workload, &end).is_some()))
    }

    /// Returns the reasons why other clusters are not suitable for a workload.
    async fn unfit(&self, name: &WorkloadName) -> Result<Vec<Unfit>, Failure> {
        let others = self.client.why(name).await?.value.clusters.into_iter();
        let others = others.filter(|one| one.cluster != self.cluster.name);
        // The copy that leaves does not block a place for itself.
        let is_itself = |reason: &&Reason| matches!(reason, Reason::SameSite { other, .. } if *other == self.cluster.name);
        let reasons = |one: &ClusterReport| {
            why::failed(one).filter(|reason| !is_itself(reason)).cloned().collect()
        };
        let against = others.map(|one| Unfit { reasons: reasons(&one), cluster: one.cluster });
        Ok(against.filter(|unfit| !unfit.reasons.is_empty()).collect())
    }
}

impl Agreement {
    /// Returns the reason of an emergency, if the move would otherwise have to wait.
    fn urgent(&self, dry: &DryRun) -> Option<String> {
        self.emergency.clone().filter(|_| dry.closed.is_some())
    }
}

/// Returns true if the copy on a cluster is being stopped, or if its workload is moving. That has
/// to end first.
fn is_under_way(placement: &Placement, cluster: &ClusterName) -> bool {
    placement.copies.iter().any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Stopping)
        || placement.target.is_some()
        || matches!(placement.waiting, Some(Waiting::Fence { .. } | Waiting::Turn))
}

/// Returns where a plan moves the only active copy.
fn destination(before: &Placement, after: &Placement) -> Option<ClusterName> {
    let was = |cluster: &ClusterName| {
        before.copies.iter().any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Active)
    };
    let active =
        after.copies.iter().filter(|copy| copy.role == CopyRole::Active).map(|copy| &copy.cluster);
    after.target.iter().chain(active).find(|cluster| !was(cluster)).cloned()
}

/// Returns the plan, or `None` if the planner finds none.
fn possible<T>(answer: Result<T, Failure>) -> Result<Option<T>, Failure> {
    match answer {
        Ok(dry) => Ok(Some(dry)),
        Err(failure) if failure.exit() == Exit::NotPlaceable => Ok(None),
        Err(failure) => Err(failure),
    }
}
