//! The filters: one function for each hard rule, which returns a reason if a place does not fit.

use std::collections::BTreeSet;
use std::rc::Rc;

use verbund_model::resource::{
    Cluster, ClusterStanding, Consent, Coordinates, CopyRole, DistanceClass, EvidenceKind,
    LicenceVeto, Millis, Operator, PlacedCopy, Standing,
};
use verbund_model::{ClusterName, SecretName, SiteName};

use crate::demand::{Demand, Shape};
use crate::distance::{GEOREDUNDANT, WITH_REASON, kilometres};
use crate::hosting::Shares;
use crate::inventory::{Inventory, Secrets, sealed_for};
use crate::reason::{Compute, Reason};
use crate::rule::Rule;
use crate::view::ClusterView;

/// The input of filters that do not depend on the workload's other copies.
pub(crate) struct Ask<'a> {
    pub(crate) shape: &'a Shape,
    pub(crate) inventory: &'a Inventory,
    pub(crate) now: Millis,
}

/// A filter that does not depend on the workload's other copies. Its variant shows what it reads,
/// so that results can be reused.
enum Filter {
    /// Reads what the cluster itself offers: [`crate::offer::Offer`].
    Cluster(fn(&Shape, &Cluster) -> Option<Reason>),
    /// Reads the site, and the evidence for it and for the cluster: [`Shape::of_site`].
    Site(fn(&Ask<'_>, &ClusterView<'_>) -> Option<Reason>),
    /// Reads whether the site is lost. That can change within a batch, when a loss is tried.
    Presence(fn(&ClusterView<'_>) -> Option<Reason>),
}

/// The filters that do not depend on other copies, in the order in which reasons are reported.
const FILTERS: &[(Rule, Filter)] = &[
    (Rule::Membership, Filter::Site(membership)),
    (Rule::SiteStanding, Filter::Site(site_standing)),
    (Rule::OrganisationStanding, Filter::Site(organisation_standing)),
    (Rule::SitePresent, Filter::Presence(site_present)),
    (Rule::ClusterStanding, Filter::Cluster(cluster_standing)),
    (Rule::Observation, Filter::Cluster(observation)),
    (Rule::Zone, Filter::Cluster(zone)),
    (Rule::Schutzbedarf, Filter::Cluster(schutzbedarf)),
    (Rule::Confidentiality, Filter::Cluster(confidentiality)),
    (Rule::Stage, Filter::Cluster(stage)),
    (Rule::Country, Filter::Site(country)),
    (Rule::PublicControl, Filter::Site(public_control)),
    (Rule::Iso27001, Filter::Site(|ask, view| evidence(ask, view, EvidenceKind::Iso27001))),
    (Rule::C5, Filter::Site(|ask, view| evidence(ask, view, EvidenceKind::C5))),
    (
        Rule::CncfConformance,
        Filter::Site(|ask, view| evidence(ask, view, EvidenceKind::CncfConformance)),
    ),
    (Rule::ScsKaas, Filter::Site(|ask, view| evidence(ask, view, EvidenceKind::ScsKaas))),
    (Rule::Networks, Filter::Cluster(networks)),
    (Rule::Kubernetes, Filter::Cluster(kubernetes)),
    (Rule::ApiKinds, Filter::Cluster(api_kinds)),
    (Rule::ClusterKinds, Filter::Cluster(cluster_kinds)),
    (Rule::StorageClasses, Filter::Cluster(storage_classes)),
    (Rule::IngressClasses, Filter::Cluster(ingress_classes)),
    (Rule::Labels, Filter::Cluster(labels)),
    (Rule::AllowedSites, Filter::Site(allowed_sites)),
];

/// Returns true if the cluster itself fits.
pub(crate) fn cluster_fits(shape: &Shape, cluster: &Cluster) -> bool {
    FILTERS.iter().all(|(_, filter)| match filter {
        Filter::Cluster(filter) => filter(shape, cluster).is_none(),
        Filter::Site(_) | Filter::Presence(_) => true,
    })
}

/// Returns true if the site of a place fits, lost or not.
pub(crate) fn site_fits(ask: &Ask<'_>, view: &ClusterView<'_>) -> bool {
    FILTERS.iter().all(|(_, filter)| match filter {
        Filter::Site(filter) => filter(ask, view).is_none(),
        Filter::Cluster(_) | Filter::Presence(_) => true,
    })
}

/// Returns the reason if the site is lost. Used for places that fit otherwise.
pub(crate) fn absence(view: &ClusterView<'_>) -> Vec<Reason> {
    site_present(view).into_iter().collect()
}

/// Returns every reason why a place does not fit, apart from other copies.
pub(crate) fn reasons(ask: &Ask<'_>, view: &ClusterView<'_>) -> Vec<Reason> {
    let reason = |(_, filter): &(Rule, Filter)| match filter {
        Filter::Cluster(filter) => filter(ask.shape, view.cluster),
        Filter::Site(filter) => filter(ask, view),
        Filter::Presence(filter) => filter(view),
    };
    FILTERS.iter().filter_map(reason).collect()
}

fn membership(_: &Ask<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    view.is_excluded().then(|| Reason::Excluded { site: view.site_name().clone() })
}

fn site_standing(_: &Ask<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let found = view.site.map(|site| site.standing);
    // The rule `Membership` reports excluded sites.
    (!matches!(found, Some(Standing::Active | Standing::Excluded)))
        .then_some(Reason::SiteStanding { found })
}

fn organisation_standing(_: &Ask<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let organisation = || view.site.map(|site| site.organisation.clone());
    let found = view.organisation;
    let fits = matches!(found, Some(Standing::Active | Standing::Excluded));
    (!fits).then(|| Reason::OrganisationStanding { organisation: organisation(), found })
}

fn site_present(view: &ClusterView<'_>) -> Option<Reason> {
    view.is_lost().then(|| Reason::SiteLost { site: view.site_name().clone() })
}

fn cluster_standing(_: &Shape, cluster: &Cluster) -> Option<Reason> {
    let found = cluster.standing;
    (found != ClusterStanding::Active).then_some(Reason::ClusterStanding { found })
}

fn observation(_: &Shape, cluster: &Cluster) -> Option<Reason> {
    match &cluster.observation {
        None => Some(Reason::NotObserved),
        Some(seen) => {
            (!seen.ready).then(|| Reason::NotReady { impairment: seen.impairment.clone() })
        }
    }
}

fn zone(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let (found, wanted) = (cluster.spec.zone, shape.zone);
    (found != wanted).then_some(Reason::Zone { found, wanted })
}

fn schutzbedarf(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let (found, wanted) = (cluster.spec.schutzbedarf, shape.schutzbedarf);
    (found != wanted).then_some(Reason::Schutzbedarf { found, wanted })
}

fn confidentiality(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let (found, wanted) = (cluster.spec.confidentiality, shape.confidentiality);
    (found < wanted).then_some(Reason::Confidentiality { found, wanted })
}

fn stage(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let (found, wanted) = (cluster.spec.stage, shape.stage);
    (found != wanted).then_some(Reason::Stage { found, wanted })
}

fn country(_: &Ask<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let found = view.facts.map(|facts| &facts.country);
    (found.map(String::as_str) != Some("DE")).then(|| Reason::Country { found: found.cloned() })
}

fn public_control(ask: &Ask<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let found = view.facts.map(|facts| facts.operator);
    (ask.shape.important && found != Some(Operator::Public))
        .then_some(Reason::PublicControl { found })
}

fn evidence(ask: &Ask<'_>, view: &ClusterView<'_>, kind: EvidenceKind) -> Option<Reason> {
    if !ask.shape.evidence.contains(&kind) {
        return None;
    }
    match ask.inventory.attested_until(view.cluster, kind) {
        Some(until) if until > ask.now => None,
        expired => Some(Reason::Evidence { kind, expired }),
    }
}

fn networks(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let found = &cluster.spec.networks;
    let missing = missing(&shape.networks, found)?;
    Some(Reason::Networks { found: found.clone(), missing })
}

fn kubernetes(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    // The rule `Observation` reports clusters without an observation.
    let found = cluster.observation.as_ref()?.kubernetes;
    let (min, max) = (shape.kubernetes_min, shape.kubernetes_max);
    let fits = min.is_none_or(|min| found >= min) && max.is_none_or(|max| found <= max);
    (!fits).then_some(Reason::Kubernetes { found, min, max })
}

fn api_kinds(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let known = &cluster.observation.as_ref()?.kinds;
    missing(&shape.kinds, known).map(|missing| Reason::ApiKinds { missing })
}

fn cluster_kinds(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let found = &cluster.spec.cluster_kinds;
    let missing = missing(&shape.cluster_kinds, found)?;
    Some(Reason::ClusterKinds { found: found.clone(), missing })
}

fn storage_classes(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let found = &cluster.observation.as_ref()?.storage_classes;
    let missing = missing(&shape.storage_classes, found)?;
    Some(Reason::StorageClasses { found: found.clone(), missing })
}

fn ingress_classes(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let found = &cluster.observation.as_ref()?.ingress_classes;
    let missing = missing(&shape.ingress_classes, found)?;
    Some(Reason::IngressClasses { found: found.clone(), missing })
}

fn labels(shape: &Shape, cluster: &Cluster) -> Option<Reason> {
    let has = &cluster.spec.labels;
    let (key, wanted) = shape.labels.iter().find(|(key, wanted)| has.get(*key) != Some(wanted))?;
    Some(Reason::Label { key: key.clone(), found: has.get(key).cloned(), wanted: wanted.clone() })
}

fn allowed_sites(ask: &Ask<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let wanted = &ask.shape.sites;
    let found = view.site_name();
    (!wanted.is_empty() && !wanted.contains(found))
        .then(|| Reason::AllowedSites { found: found.clone(), wanted: wanted.clone() })
}

/// Returns the items of `wanted` that are not in `found`; `None` if there are none.
fn missing<T: Ord + Clone>(wanted: &BTreeSet<T>, found: &BTreeSet<T>) -> Option<BTreeSet<T>> {
    if wanted.iter().all(|item| found.contains(item)) {
        return None;
    }
    Some(wanted.difference(found).cloned().collect())
}

/// Another copy of the workload, whose place affects the search.
#[derive(Clone, Debug)]
pub(crate) struct Other<'a> {
    pub(crate) cluster: &'a ClusterName,
    pub(crate) site: &'a SiteName,
    pub(crate) organisation: Option<&'a verbund_model::OrgName>,
    pub(crate) coordinates: Option<Coordinates>,
}

/// A workload with the data that each search for a place needs. The data is looked up only once.
pub(crate) struct Subject<'a> {
    pub(crate) demand: &'a Demand,
    /// Its amounts without extended resources.
    pub(crate) amounts: [u64; 4],
    /// The indexes of the places in its group that fit, apart from other copies and lost sites.
    pub(crate) fits: Rc<[usize]>,
    /// True if an exception allows its standby to be 100 to 200 km away.
    pub(crate) excepted: bool,
    /// The inventory and the time, if measured evidence is demanded.
    pub(crate) measured: Option<(&'a Inventory, Millis)>,
    /// The cluster whose files count.
    pub(crate) source: Option<&'a ClusterName>,
    pub(crate) consent: Option<&'a Consent>,
    pub(crate) vetoes: Option<&'a imbl::OrdMap<SiteName, LicenceVeto>>,
    /// `None` if no site has a hosting.
    pub(crate) shares: Option<Rc<Shares<'a>>>,
    pub(crate) secrets: Option<&'a Secrets>,
}

/// A search for a place for one copy of a workload.
pub(crate) struct Seek<'a> {
    pub(crate) subject: &'a Subject<'a>,
    pub(crate) role: CopyRole,
    /// Copies that must be at other sites, and from which distances are measured.
    pub(crate) others: Vec<Other<'a>>,
    /// All copies that the workload has, in any role. Its amounts are already reserved there.
    pub(crate) holds: &'a [PlacedCopy],
    /// Clusters that must not be chosen.
    pub(crate) avoid: &'a [ClusterName],
    /// Where the workload was active before.
    pub(crate) home: Option<&'a ClusterName>,
}

impl Seek<'_> {
    /// Returns true if the workload has a copy at this place.
    fn has_at(&self, view: &ClusterView<'_>) -> bool {
        self.holds.iter().any(|copy| copy.cluster == view.cluster.name)
    }
}

type Search = fn(&Seek<'_>, &ClusterView<'_>) -> Option<Reason>;

/// The filters that depend on the workload itself and on its other copies.
const SEARCHES: &[(Rule, Search)] = &[
    (Rule::DvsCluster, |seek, view| measured(seek, view, EvidenceKind::DvsCluster)),
    (Rule::DvsSite, |seek, view| measured(seek, view, EvidenceKind::DvsSite)),
    (Rule::ApiKinds, snapshots),
    (Rule::LicenceVeto, licence_veto),
    (Rule::Hosting, hosting),
    (Rule::Stopped, stopped),
    (Rule::Share, share),
    (Rule::Consent, consent),
    (Rule::Secrets, secrets),
    (Rule::Lease, lease),
    (Rule::Capacity, capacity),
    (Rule::ExtendedResources, extended_resources),
    (Rule::DistinctSites, distinct_sites),
];

/// Returns true if a place from [`Subject::fits`] also fits this search. `away` returns the
/// kilometres to another copy.
pub(crate) fn suits(
    seek: &Seek<'_>,
    view: &ClusterView<'_>,
    away: impl Fn(&Other<'_>) -> Option<u32>,
) -> bool {
    SEARCHES.iter().all(|(_, search)| search(seek, view).is_none())
        && distance(seek, away).is_none()
}

/// Returns every reason why a place does not fit this search.
pub(crate) fn objections(seek: &Seek<'_>, view: &ClusterView<'_>) -> Vec<Reason> {
    let away = |other: &Other<'_>| {
        other.coordinates.zip(view.coordinates()).map(|(from, to)| kilometres(from, to))
    };
    let searched = SEARCHES.iter().filter_map(|(_, search)| search(seek, view));
    searched.chain(distance(seek, away)).collect()
}

/// Measured evidence only keeps new copies away. If it moved copies, a workload that breaks a rule
/// would end the evidence of one cluster after the other. A standby can still take over, and a
/// workload can return to its data.
fn measured(seek: &Seek<'_>, view: &ClusterView<'_>, kind: EvidenceKind) -> Option<Reason> {
    let ((inventory, now), demand) = (seek.subject.measured?, seek.subject.demand);
    let is_there = seek.has_at(view) || inventory.has_data_at(&demand.name, &view.cluster.name);
    if is_there || !inventory.demands(demand, kind) {
        return None;
    }

    let expired = inventory.attested_until(view.cluster, kind);
    expired.is_none_or(|until| until <= now).then_some(Reason::Evidence { kind, expired })
}

/// A lack of snapshots only keeps new copies away, because a workload runs and fails over without
/// them. Claims may be in sealed manifests, so only a dry run checks the class of each.
fn snapshots(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let shape = &seek.subject.demand.shape;
    let seen = view.cluster.observation.as_ref().filter(|_| shape.snapshots)?;
    if seek.has_at(view) || seek.subject.source == Some(&view.cluster.name) {
        return None;
    }

    let (found, wanted): (BTreeSet<String>, _) =
        (seen.snapshot_classes().cloned().collect(), &shape.storage_classes);
    let fits = found.iter().any(|class| wanted.is_empty() || wanted.contains(class));
    (!fits).then(|| Reason::Snapshots { found, wanted: wanted.clone() })
}

fn licence_veto(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let veto = seek.subject.vetoes?.get(view.site_name())?;
    Some(Reason::LicenceVeto { reason: veto.reason.clone() })
}

fn hosting(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    seek.subject.shares.as_ref()?.inventory.not_hosted(seek.subject.demand, view.cluster)
}

fn stopped(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    seek.subject.shares.as_ref()?.inventory.stopped(seek.subject.demand, view.cluster)
}

/// A standby already counts for its share, so it can always take over.
fn share(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    seek.subject.shares.as_ref()?.lack(seek.subject.demand, seek.holds, &view.cluster.name)
}

fn consent(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let customer = seek.subject.demand.customer.as_ref()?;
    let given = seek
        .subject
        .consent
        .filter(|consent| consent.customer == *customer)
        .map(|consent| &consent.sites);
    let wanted = view.site_name();
    let covered = given.is_some_and(|sites| sites.is_empty() || sites.contains(wanted));
    (!covered).then(|| Reason::Consent {
        customer: customer.clone(),
        found: given.cloned(),
        wanted: wanted.clone(),
    })
}

/// A site can open only what was sealed for its current key.
fn secrets(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let needed = &seek.subject.demand.secrets;
    if needed.is_empty() {
        return None;
    }
    let opens = |name: &&SecretName| {
        let key = sealed_for(seek.subject.secrets, name, view.site_name());
        key.zip(view.site).is_some_and(|(key, site)| *key == site.sealing_key)
    };
    let found: BTreeSet<SecretName> = needed.iter().filter(opens).cloned().collect();
    let missing = missing(needed, &found)?;
    Some(Reason::Secrets { site: view.site_name().clone(), found, missing })
}

fn lease(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let fits = !seek.subject.demand.is_exclusive() || view.open_generation().is_some();
    (!fits).then(|| Reason::Lease { closed: view.lease.map(|lease| lease.generation) })
}

fn capacity(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let holds = seek.has_at(view);
    Compute::ALL.into_iter().zip(seek.subject.amounts).enumerate().find_map(
        |(i, (resource, wanted))| {
            let found = view.free(i, if holds { wanted } else { 0 });
            (found < wanted).then_some(Reason::Capacity { resource, found, wanted })
        },
    )
}

fn extended_resources(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    seek.subject.demand.amounts.extended.iter().find_map(|(name, wanted)| {
        let found = view.free_extended(name, if seek.has_at(view) { *wanted } else { 0 });
        (found < *wanted).then(|| Reason::ExtendedResource {
            name: name.clone(),
            found,
            wanted: *wanted,
        })
    })
}

fn distinct_sites(seek: &Seek<'_>, view: &ClusterView<'_>) -> Option<Reason> {
    let other = seek.others.iter().find(|other| other.site == view.site_name())?;
    Some(Reason::SameSite { site: other.site.clone(), other: other.cluster.clone() })
}

fn distance(seek: &Seek<'_>, away: impl Fn(&Other<'_>) -> Option<u32>) -> Option<Reason> {
    if seek.role != CopyRole::Standby {
        return None;
    }
    match seek.subject.demand.standby?.distance {
        DistanceClass::Betriebsredundant => return None,
        DistanceClass::GeoredundantMitBegruendung | DistanceClass::Georedundant => {}
    }
    let excepted = seek.subject.excepted;
    seek.others.iter().find_map(|other| {
        let found = away(other);
        let wanted = if excepted { WITH_REASON } else { GEOREDUNDANT };
        let exception = !excepted && found.is_some_and(|found| found >= WITH_REASON);
        let near = found.is_none_or(|found| found < wanted);
        near.then(|| Reason::Distance { other: other.site.clone(), found, wanted, exception })
    })
}
