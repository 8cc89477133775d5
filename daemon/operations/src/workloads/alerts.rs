//! The alerts of one organisation: about the workloads that it runs, and the services that it has
//! ordered.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::FutureExt as _;
use verbund_api::alerts::{Alert, Conditions, Event};
use verbund_client::now;
use verbund_model::catalogue::Order;
use verbund_model::resource::{
    Cluster, Lease, Millis, Organisation, Placement, Presence, SealedSecret, Site, Verdict,
    Workload,
};
use verbund_model::view::Kind;
use verbund_model::{OrgName, WorkloadName};
use verbund_texts::{millis_of, t};

use crate::cache::mirror::Mirror;
use crate::members::checklist::access::{Access, Notice};

/// The kinds that the mirror needs.
pub const KINDS: &[Kind] = &[
    Kind::Cluster,
    Kind::Directive,
    Kind::Lease,
    Kind::Order,
    Kind::Organisation,
    Kind::Placement,
    Kind::Presence,
    Kind::Secret,
    Kind::Site,
    Kind::Verdict,
    Kind::Workload,
];

type ByName = BTreeMap<WorkloadName, Vec<Alert>>;

/// Alerts by the name of a workload or an order. No list is empty.
#[derive(Debug, Default)]
pub struct Alerts {
    /// About the workloads that the organisation runs.
    pub workloads: ByName,
    /// About the services that it has ordered.
    pub services: ByName,
}

impl Alerts {
    #[must_use]
    pub fn of(mirror: &Mirror, own: &OrgName) -> Arc<Self> {
        mirror.derived(format!("alerts of {own}"), KINDS, || Self::compute(mirror, own, now()))
    }

    fn compute(mirror: &Mirror, own: &OrgName, now: Millis) -> Self {
        let (conditions, mut all) = (conditions(mirror, now), Self::default());
        let about = |workload: &Workload| {
            let placement = mirror.one_typed::<Placement>(Kind::Placement, workload.name.as_str());
            conditions.alerts(workload, placement.as_deref(), now)
        };

        let workloads = mirror.typed::<Workload>(Kind::Workload);
        for workload in workloads.iter().filter(|workload| workload.organisation == *own) {
            all.workloads.insert(workload.name.clone(), about(workload));
        }

        let orders = mirror.typed::<Order>(Kind::Order);
        for order in orders.iter().filter(|order| order.customer == *own && order.serves(now)) {
            let shared = order.shared_workload.as_ref();
            let workload = shared
                .or(order.has_workload.then_some(&order.name))
                .and_then(|name| mirror.one_typed::<Workload>(Kind::Workload, name.as_str()));
            let mut alerts = workload.map(|workload| about(&workload)).unwrap_or_default();

            // Only the operator can end a drain. Not every secret is a customer's credential.
            alerts.retain(|alert| !matches!(alert.event, Event::DrainWaits | Event::SecretExposed));
            if conditions.needs_secrets() {
                alerts.extend(about_access(mirror, order));
                alerts.sort();
            }
            all.services.insert(order.name.clone(), alerts);
        }

        all.workloads.retain(|_, alerts| !alerts.is_empty());
        all.services.retain(|_, alerts| !alerts.is_empty());
        all
    }
}

/// Returns the alert that matches the notice on the order's page. A mirror lacks the order's
/// history, so any change of the order after the exclusion counts as new access data.
fn about_access(mirror: &Mirror, order: &Order) -> Option<Alert> {
    let (version, _) = mirror.version(Kind::Order, order.name.as_str())?;
    // A mirror answers at once.
    let notice = Notice::read(mirror, order, version, &[]).now_or_never()?.ok()??;

    let event = match notice.access {
        Access::Known => Event::SecretExposed,
        Access::Outdated => Event::AccessOutdated,
        Access::Renewed(_) => return None,
    };
    Some(Alert { event, site: None, cluster: None })
}

fn conditions(mirror: &Mirror, now: Millis) -> Conditions {
    let mut all = Conditions::default();
    let changed = |kind, name: &str| mirror.version(kind, name).map_or(0, |(_, at)| at);

    for cluster in mirror.typed::<Cluster>(Kind::Cluster) {
        all.add_cluster(&cluster);
    }
    for lease in mirror.typed::<Lease>(Kind::Lease) {
        all.add_lease(&lease, changed(Kind::Lease, lease.cluster.as_str()));
    }
    for presence in mirror.typed::<Presence>(Kind::Presence) {
        all.add_presence(&presence, changed(Kind::Presence, presence.site.as_str()));
    }
    for site in mirror.typed::<Site>(Kind::Site) {
        all.add_site(&site, changed(Kind::Site, site.name.as_str()));
    }
    for organisation in mirror.typed::<Organisation>(Kind::Organisation) {
        all.add_organisation(&organisation);
    }

    let verdicts = mirror.names(Kind::Verdict, |_| true).into_iter();
    for name in verdicts.filter(|name| Conditions::needs_verdict(changed(Kind::Verdict, name), now))
    {
        if let Some(verdict) = mirror.one_typed::<Verdict>(Kind::Verdict, &name)
            && let Some(resource) = mirror.one(Kind::Verdict, &name)
            && let Some(created) = millis_of(&resource.metadata.created)
        {
            all.add_verdict(&verdict.finding, created);
        }
    }
    if all.needs_secrets() {
        mirror.typed::<SealedSecret>(Kind::Secret).iter().for_each(|one| all.add_secret(one));
    }
    all
}

/// Describes an alert to the organisation that runs the workload. Returns what has happened, and
/// the next command.
#[must_use]
pub fn for_operator(workload: &WorkloadName, alert: &Alert) -> (String, String) {
    let site = alert.site.as_ref().map_or("-", |site| site.as_str());
    let cluster = alert.cluster.as_ref().map_or("-", |cluster| cluster.as_str());

    match alert.event {
        Event::DecisionAwaited => {
            (t!("alert-decision-awaited"), format!("verbund failover {workload}"))
        }
        Event::Stopped => (t!("alert-stopped", cluster = cluster), "verbund status".to_owned()),
        Event::Nowhere => (t!("alert-nowhere"), format!("verbund why {workload}")),
        Event::SecretExposed | Event::AccessOutdated => {
            (t!("alert-secret-exposed"), "verbund describe exclusion".to_owned())
        }
        Event::FailedOver => (
            t!("alert-failed-over", site = site),
            format!("verbund audit report --workload {workload}"),
        ),
        Event::DrainWaits => {
            (t!("alert-drain-waits", cluster = cluster), format!("verbund cluster drain {cluster}"))
        }
    }
}

/// Describes an event to a customer, without the names of sites and clusters.
#[must_use]
pub fn for_customer(event: Event) -> String {
    match event {
        Event::DecisionAwaited => t!("alert-service-awaits-decision"),
        Event::SecretExposed => t!("alert-service-exposed"),
        Event::AccessOutdated => t!("alert-service-outdated"),
        Event::FailedOver => t!("alert-service-failed-over"),
        Event::Stopped | Event::Nowhere | Event::DrainWaits => t!("page-means-down"),
    }
}
