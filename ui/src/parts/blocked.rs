//! Workloads that cannot go on without a person.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_model::resource::{
    Cluster, ClusterStanding, CopyRole, FenceLevel, Mode, Placement, Presence, Site, Standing,
    Waiting, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SiteName, WorkloadName};
use verbund_operations::workloads::moves::LostSites;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::t;

use crate::WebUi;
use crate::parts::decides;
use crate::parts::me::Me;

/// The old copy of this mode counts as stopped only after a receipt of its agent, or a person's
/// confirmation.
const NEEDS_RECEIPT: Mode = Mode::Exclusive { fence: FenceLevel::Agent };

/// Who can confirm that a copy has stopped.
pub struct Confirmer {
    pub is_me: bool,
    /// Says who, and whether the agent's receipt can still arrive.
    pub text: String,
}

/// Returns who can confirm that the copy in a cluster has stopped.
pub fn confirmer(ui: &WebUi, me: &Me, cluster: &ClusterName) -> Option<Confirmer> {
    let site = site_of(ui, cluster)
        .and_then(|site| ui.live.one_typed::<Site>(Kind::Site, site.as_str()))?;
    let (name, cluster) = (site.name.as_str(), cluster.as_str());
    Some(if site.standing == Standing::Excluded {
        Confirmer {
            is_me: decides(ui),
            text: t!("page-coordinator-confirms", site = name, cluster = cluster),
        }
    } else {
        Confirmer {
            is_me: me.operates(&site),
            text: t!("page-operator-confirms", site = name, cluster = cluster),
        }
    })
}

/// A reason why workloads wait for a person.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// The owner must decide about a failover, away from this site if it is lost.
    Decision(Option<SiteName>),
    /// Somebody must confirm that the copy in this cluster has stopped.
    Confirmation(ClusterName),
    /// The owner should move them out of this cluster, which is in maintenance.
    Move(ClusterName),
}

/// Returns the workloads that wait for a person, by what they need and by whether that person is
/// the user.
pub fn needs(
    ui: &WebUi,
    me: &Me,
    silences: &Silences,
) -> BTreeMap<(Need, bool), Vec<WorkloadName>> {
    let (sites, presences) =
        (ui.live.typed::<Site>(Kind::Site), ui.live.typed::<Presence>(Kind::Presence));
    let mut cordoned = ui.live.typed::<Cluster>(Kind::Cluster);
    let lost = LostSites::of(&sites, &presences, &cordoned);
    cordoned.retain(|cluster| cluster.standing == ClusterStanding::Cordoned);

    let mut all = BTreeMap::<_, Vec<_>>::new();
    for placement in ui.live.typed::<Placement>(Kind::Placement) {
        let workload = || workload_of(ui, &placement);
        let is_mine =
            || workload().is_some_and(|one| me.runs_workloads_of() == Some(&one.organisation));
        let need = match &placement.waiting {
            Some(Waiting::Person) => {
                Some((Need::Decision(lost.awaited(&placement).cloned()), is_mine()))
            }
            Some(Waiting::Fence { cluster })
                if workload().is_some_and(|one| one.spec.mode == NEEDS_RECEIPT) =>
            {
                let confirmer = confirmer(ui, me, cluster)
                    .filter(|_| silences.of_cluster(cluster).is_some() || is_excluded(ui, cluster));
                confirmer.map(|confirmer| (Need::Confirmation(cluster.clone()), confirmer.is_me))
            }
            _ => active(&placement)
                .find(|cluster| cordoned.iter().any(|one| one.name == **cluster))
                .filter(|_| placement.target.is_none() && is_mine())
                .map(|cluster| (Need::Move(cluster.clone()), true)),
        };

        if let Some(need) = need {
            all.entry(need).or_default().push(placement.workload.clone());
        }
    }
    all
}

/// Returns, for each site, the workloads that would be down after its loss until a person acts.
pub fn after_loss(ui: &WebUi) -> BTreeMap<SiteName, Vec<WorkloadName>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for placement in ui.live.typed::<Placement>(Kind::Placement) {
        let waits = |one: Arc<Workload>| {
            !one.spec.failover.is_automatic()
                || one.spec.mode == NEEDS_RECEIPT
                || placement.waiting == Some(Waiting::Person)
        };
        if !workload_of(ui, &placement).is_some_and(waits) {
            continue;
        }
        let mut sites = active(&placement).filter_map(|cluster| site_of(ui, cluster));
        if let Some(site) = sites.next().filter(|first| sites.all(|other| other == *first)) {
            all.entry(site).or_default().push(placement.workload.clone());
        }
    }
    all
}

fn active(placement: &Placement) -> impl Iterator<Item = &ClusterName> {
    placement.copies.iter().filter(|copy| copy.role == CopyRole::Active).map(|copy| &copy.cluster)
}

fn workload_of(ui: &WebUi, placement: &Placement) -> Option<Arc<Workload>> {
    ui.live.one_typed(Kind::Workload, placement.workload.as_str())
}

fn site_of(ui: &WebUi, cluster: &ClusterName) -> Option<SiteName> {
    ui.live
        .one_typed::<Cluster>(Kind::Cluster, cluster.as_str())
        .map(|cluster| cluster.site.clone())
}

fn is_excluded(ui: &WebUi, cluster: &ClusterName) -> bool {
    let site =
        site_of(ui, cluster).and_then(|site| ui.live.one_typed::<Site>(Kind::Site, site.as_str()));
    site.is_some_and(|site| site.standing == Standing::Excluded)
}
