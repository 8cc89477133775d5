//! Reads the state on which a move depends.

use std::sync::Arc;

use verbund_agent_core::files::protocol::KeptFiles;
use verbund_client::failure::Failure;
use verbund_client::{Client, Move, from_resource};
use verbund_machine::DryRun;
use verbund_machine::planner::{ClusterReport, Reason};
use verbund_model::resource::{
    Cluster, CopyRole, DataCopy, Lease, PlacedCopy, Placement, Presence, Replication,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};

use super::{Impossible, Request};
use crate::cache::lists::Lists as _;
use crate::rules::Breach;
use crate::unread;
use crate::workloads::database::{self, Successor};
use crate::workloads::files::overview::{self, Volume};
use crate::workloads::files::{self, Arrived};
use crate::workloads::placing::PlacedWorkload;
use crate::workloads::suspect::Suspicion;
use crate::workloads::volumes::Moving;
use crate::workloads::{rollout, why};

pub(super) struct Facts {
    pub before: PlacedWorkload,
    /// The clusters with an active copy that may still be running.
    pub running: Vec<ClusterName>,
    pub replication: Option<Replication>,
    pub copy: Option<DataCopy>,
    pub arrived: Arrived,
    pub suspicion: Option<Suspicion>,
    // `Facts::plan` sets the rest.
    pub plan: Option<DryRun>,
    pub after: Option<Placement>,
    /// The cluster on which the plan starts the workload.
    pub destination: Option<Arc<Cluster>>,
    /// The binding rules that are not kept there.
    pub breaches: Vec<Breach>,
    pub volumes: Moving,
    /// The kept files at the target, if the user wants them back.
    pub kept: Vec<KeptFiles>,
    /// Why the last version is not ready in the cluster that a planned move leaves.
    pub not_ready: Option<String>,
    /// The failed reads on which only warnings depend. Translated.
    pub unread: Vec<String>,
    /// The last passes at the target of a planned move, if the workload has `data.snapshots`.
    pub passes: Vec<Volume>,
}

impl Facts {
    pub async fn read(client: &Client, name: &WorkloadName) -> Result<Self, Failure> {
        let before = PlacedWorkload::read_opened(client, name).await?;
        let replication = database::replication(client, &before.workload).await?;
        let copy = files::data_copy(client, &before.workload).await?;
        let arrived =
            Arrived::read(client, before.workload.spec.copied().map(|data| (name, data))).await?;

        let suspicion = Suspicion::read(client, name, replication.as_ref(), copy.as_ref()).await?;

        let mut running = Vec::new();
        for copy in before.active_copies() {
            if may_run(client, copy).await? {
                running.push(copy.cluster.clone());
            }
        }

        let (plan, after, destination) = (None, None, None);
        let (volumes, kept) = (Moving::default(), Vec::new());
        Ok(Self {
            before,
            running,
            replication,
            copy,
            arrived,
            suspicion,
            plan,
            after,
            destination,
            breaches: Vec::new(),
            volumes,
            kept,
            not_ready: None,
            unread: Vec::new(),
            passes: Vec::new(),
        })
    }

    /// Fails if there is no point in planning the move.
    pub fn check(&self, request: &Request) -> Result<(), Impossible> {
        let is_lost = self.running.is_empty() && self.before.active_copies().next().is_some();
        match request.how {
            Move::Failover => Ok(()),
            _ if is_lost => Err(Impossible::SitesLost(request.workload.clone())),
            Move::Relocate if request.to.is_none() => Err(Impossible::NoTarget),
            _ => Ok(()),
        }
    }

    /// Asks a site what the move would do. Fails if the workload fits nowhere.
    pub async fn plan(&mut self, client: &Client, request: &Request) -> Result<(), Failure> {
        // The workload is already placed there, so there is nothing to plan.
        if self.waiting_at_target(request).is_some() {
            return Ok(());
        }

        let (name, to) = (&request.workload, request.to.as_ref());
        let (plan, after) = tokio::join!(
            client.plan_move(name, request.how, to),
            client.end_of_move(name, request.how, to)
        );
        let plan = plan?.value;
        self.after = match after {
            Err(failure) if request.how != Move::Failover => return Err(failure),
            after => self.or_note(after.map(Some)),
        };
        let PlacedWorkload { workload, placement } = &self.before;
        self.volumes =
            Moving::read(client, workload, placement.as_ref(), &plan.plan.placement).await;
        self.plan = Some(plan);
        if let Some(target) = self.target() {
            let destination = client.named(Kind::Cluster, target.as_str()).await;
            self.destination = self.or_note(destination);
        }
        if let Some(cluster) = &self.destination {
            let breaches = Breach::of_cluster(client, cluster).await;
            self.breaches = self.or_note(breaches);
        }

        // A failover must not wait for an agent. Of several copies, the others keep running.
        if let ([only], false) = (&self.running[..], request.how == Move::Failover) {
            let not_ready = rollout::why_not_ready(client, name, only).await;
            self.not_ready = self.or_note(not_ready);
        }

        if let (true, Some(copy), Some(target)) = (request.kept_files, &self.copy, self.target())
            && copy.files_at(target).kept > 0
        {
            self.kept = overview::kept_files(client, copy, target).await?;
        }
        if request.how != Move::Failover {
            self.read_passes(client).await;
        }
        Ok(())
    }

    /// Notes a failed read instead of passing it on, because it must not stop a failover.
    fn or_note<T: Default>(&mut self, read: Result<T, Failure>) -> T {
        read.map_err(|failure| self.unread.push(unread::text(&failure))).unwrap_or_default()
    }

    /// Reads how long the last pass of a planned move will probably take. After a failure, the
    /// preview says that this is unknown.
    async fn read_passes(&mut self, client: &Client) {
        let copied = self.before.workload.spec.copied();
        if copied.is_some_and(|data| !data.snapshots.is_empty())
            && let Some((copy, target)) = self.copy.as_ref().zip(self.target())
        {
            let passes = overview::volumes(client, copy, target, overview::WITH_STATUS).await;
            self.passes = passes.unwrap_or_default();
        }
    }

    /// Returns the cluster on which the plan starts the workload.
    pub fn target(&self) -> Option<&ClusterName> {
        let planned = &self.plan.as_ref()?.plan.placement;
        let active = planned.copies.iter().find(|copy| copy.role == CopyRole::Active);
        planned.target.as_ref().or(active.map(|copy| &copy.cluster))
    }

    /// Returns the target of a planned move if an old copy is still stopping there. The target
    /// can receive the data only afterwards.
    pub fn stopping_at_target(&self, request: &Request) -> Option<&ClusterName> {
        let target = self.new_place_for_data(request)?;
        let mut copies = self.before.placement.as_ref()?.copies.iter();
        let old = copies.find(|copy| copy.cluster == *target && copy.role == CopyRole::Stopping)?;
        Some(&old.cluster)
    }

    /// Returns the target of a planned move, if the workload runs and its data is copied.
    pub fn new_place_for_data<'a>(&'a self, request: &'a Request) -> Option<&'a ClusterName> {
        let is_planned = matches!(request.how, Move::Relocate | Move::Failback);
        let follows_data = self.replication.is_some() || self.copy.is_some();

        let target = request.to.as_ref().or(self.before.placement.as_ref()?.home.as_ref());
        target.filter(|_| is_planned && follows_data && !self.running.is_empty())
    }

    /// Returns the listed Secrets that a cluster lacks.
    pub fn missing_secrets(&self, cluster: &ClusterName) -> Vec<String> {
        let workload = &self.before.workload;
        let data = workload.spec.copied();
        data.map(|data| self.arrived.missing(&workload.name, data, cluster)).unwrap_or_default()
    }

    /// Returns the database on which the workload continues after a failover, if it has one.
    pub fn successor(&self, request: &Request) -> Option<Successor> {
        let planned =
            || Successor::of(self.replication.as_ref()?, &self.plan.as_ref()?.plan.placement);
        self.waiting_at_target(request).or_else(planned)
    }

    /// Returns the target of a failover if an earlier move has made it the primary, and it still
    /// waits for its last rows.
    fn waiting_at_target(&self, request: &Request) -> Option<Successor> {
        let waiting = Successor::waiting(self.replication.as_ref()?)?;
        (request.how == Move::Failover && request.to.as_ref() == Some(&waiting.cluster))
            .then_some(waiting)
    }
}

/// Returns true unless the copy's site is lost, or the lease that it needs has ended.
async fn may_run(client: &Client, copy: &PlacedCopy) -> Result<bool, Failure> {
    let name = copy.cluster.as_str();
    let Some(cluster) = client.get(Kind::Cluster, name).await? else { return Ok(false) };
    let cluster: Cluster = from_resource(&cluster.value)?;

    let is_lost = match client.get(Kind::Presence, cluster.site.as_str()).await? {
        Some(read) => from_resource::<Presence>(&read.value)?.lost,
        None => false,
    };
    let has_ended = match client.get(Kind::Lease, name).await? {
        Some(read) if copy.generation > 0 => {
            let lease: Lease = from_resource(&read.value)?;
            !lease.open || lease.generation > copy.generation
        }
        _ => false,
    };

    Ok(!is_lost && !has_ended)
}

/// Returns the clusters that a user can choose for a move.
pub async fn targets(
    client: &Client,
    name: &WorkloadName,
    how: Move,
) -> Result<Vec<ClusterName>, Failure> {
    let mut waiting = None;
    if how == Move::Failover {
        let workload = PlacedWorkload::read(client, name).await?.workload;
        waiting =
            database::replication(client, &workload).await?.as_ref().and_then(Successor::waiting);
    }
    let waits = |one: &ClusterReport| {
        waiting.as_ref().is_some_and(|waiting| waiting.cluster == one.cluster)
    };

    // The copy that moves need not keep a distance from the place that it leaves.
    let is_relative =
        |reason: &Reason| matches!(reason, Reason::SameSite { .. } | Reason::Distance { .. });
    let fits = |one: &ClusterReport| {
        one.holds != Some(CopyRole::Active) && why::failed(one).all(is_relative)
    };

    let clusters = client.why(name).await?.value.clusters;
    Ok(clusters.into_iter().filter(|one| fits(one) || waits(one)).map(|one| one.cluster).collect())
}
