//! The part of the state from which checklists are computed. It comes from a site, from a page's
//! mirror, or from a replayed audit log.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::{from_resource, now};
use verbund_machine::{Held, State};
use verbund_model::catalogue::{Order, OrderAct, OrderEvent, OrderName};
use verbund_model::resource::{
    ChangeKind, ChangeTicket, Cluster, DataCopy, Millis, Organisation, OrganisationKey, Placement,
    RegisteredKey, ReportedFinding, RoleBinding, Site, Task,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SiteName, WorkloadName};
use verbund_texts::millis_of;

use super::Excluded;
use crate::cache::lists::{Lists, Typed};
use crate::workloads::secret::outline::{Needs, SecretOutline};
use crate::workloads::ticket;

/// The kinds that [`Resources`] is read from.
const KINDS: &[Kind] = &[
    Kind::Directive,
    Kind::Organisation,
    Kind::Site,
    Kind::Cluster,
    Kind::Key,
    Kind::RoleBinding,
    Kind::OrganisationKey,
    Kind::Workload,
    Kind::Placement,
    Kind::Secret,
    Kind::Order,
    Kind::Finding,
    Kind::Change,
    Kind::Task,
];

pub struct Facts {
    pub(super) now: Millis,
    pub(super) resources: Arc<Resources>,
    pub(super) data_copies: Vec<Arc<DataCopy>>,
    /// The log index at which each order last got access data, if its history shows that.
    pub(super) access_set: Arc<BTreeMap<OrderName, u64>>,
}

/// A number beside a resource is the log index of its last change.
#[derive(Default)]
pub(super) struct Resources {
    /// The oldest first.
    pub exclusions: Vec<Excluded>,
    pub organisations: Vec<Arc<Organisation>>,
    /// Each with the time of its admission.
    pub sites: Vec<(Millis, Site)>,
    pub clusters: BTreeMap<ClusterName, SiteName>,
    /// Each with the time of its registration.
    pub keys: Vec<(Millis, u64, RegisteredKey)>,
    pub bindings: Vec<Arc<RoleBinding>>,
    pub order_keys: Vec<Arc<OrganisationKey>>,
    /// Without those that are being deleted.
    pub workloads: BTreeMap<WorkloadName, Needs>,
    pub placements: Vec<Arc<Placement>>,
    pub secrets: Vec<SecretOutline>,
    pub orders: Arc<Vec<(u64, Order)>>,
    pub findings: Vec<Arc<ReportedFinding>>,
    /// The emergency changes without a review.
    pub changes: Vec<(u64, ChangeTicket)>,
    pub tasks: Vec<Arc<Task>>,
}

impl Facts {
    #[must_use]
    pub fn exclusions(&self) -> &[Excluded] {
        &self.resources.exclusions
    }

    #[must_use]
    pub fn of(state: &State) -> Self {
        let directives = state.directives();
        let exclusions =
            directives.filter_map(|one| Excluded::of(&one.value, one.version, one.created));
        let clusters = state.clusters().map(|one| (one.value.name.clone(), one.value.site.clone()));
        let living = state.workloads().map(|one| &one.value).filter(|one| !one.deleting);
        let secrets = state.secrets().map(|one| SecretOutline::of(&one.value, one.version));

        let resources = Resources {
            exclusions: oldest_first(exclusions),
            organisations: shared(state.organisations()),
            sites: state.sites().map(|one| (one.created, one.value.clone())).collect(),
            clusters: clusters.collect(),
            keys: state.keys().map(|one| (one.created, one.version, one.value.clone())).collect(),
            bindings: shared(state.role_bindings()),
            order_keys: shared(state.organisation_keys()),
            workloads: living.map(|one| (one.name.clone(), Needs::of(one))).collect(),
            placements: shared(state.placements()),
            secrets: secrets.collect(),
            orders: Arc::new(versioned(state.orders().filter(|one| !one.value.state.is_final()))),
            findings: shared(state.findings()),
            changes: versioned(state.changes().filter(|one| is_unreviewed(&one.value))),
            tasks: shared(state.tasks()),
        };
        Self {
            now: state.time(),
            resources: Arc::new(resources),
            data_copies: shared(state.data_copies()),
            access_set: Arc::new(access_set(state.order_events().map(|one| &one.value))),
        }
    }

    /// Returns `None` if nobody was excluded, and then reads nothing else.
    pub async fn read(lists: &impl Lists) -> Result<Option<Self>, Failure> {
        let exclusions = exclusions(lists).await?;
        if exclusions.is_empty() {
            return Ok(None);
        }
        let read = Resources::read(lists, exclusions);
        let resources = lists.remembered("checklists".to_owned(), KINDS, read).await?;

        let data_copies = lists.all_typed(Kind::DataCopy).await?;
        let mut known = Arc::default();
        if let Some(newest) = resources.orders.iter().map(|(version, _)| version).max() {
            let read = async {
                let events = lists.matching(Kind::OrderEvent, "spec.act=access-set").await?;
                let events: Vec<OrderEvent> =
                    events.iter().map(|one| from_resource(one)).collect::<Result<_, _>>()?;
                Ok(access_set(events.iter()))
            };
            // A site is asked, so an order may change meanwhile. That leads to another key.
            known = lists.remembered(format!("access at {newest}"), &[Kind::Order], read).await?;
        }
        Ok(Some(Self { now: now(), resources, data_copies, access_set: known }))
    }
}

impl Resources {
    async fn read(lists: &impl Lists, exclusions: Vec<Excluded>) -> Result<Self, Failure> {
        let mut sites = Vec::new();
        for one in lists.all(Kind::Site).await? {
            let created = millis_of(&one.metadata.created).unwrap_or_default();
            sites.push((created, from_resource(&one)?));
        }

        let mut keys = Vec::new();
        for one in lists.all(Kind::Key).await? {
            let created = millis_of(&one.metadata.created).unwrap_or_default();
            keys.push((created, one.metadata.resource_version, from_resource(&one)?));
        }

        let mut workloads = BTreeMap::new();
        for one in lists.parts(Kind::Workload, &Needs::FIELDS).await? {
            if one.status["deleting"] != true {
                workloads.insert(one.metadata.name.parse()?, Needs::parse(&one)?);
            }
        }

        let clusters = lists.all_typed::<Cluster>(Kind::Cluster).await?;
        let mut changes = matching(lists, Kind::Change, ticket::UNREVIEWED).await?;
        changes.retain(|(_, change)| is_unreviewed(change));
        // A mirror has to unpack each order, so they are kept while other kinds change.
        let orders = matching(lists, Kind::Order, "status.state!=closed");

        Ok(Self {
            exclusions,
            organisations: lists.all_typed(Kind::Organisation).await?,
            sites,
            clusters: clusters.iter().map(|one| (one.name.clone(), one.site.clone())).collect(),
            keys,
            bindings: lists.all_typed(Kind::RoleBinding).await?,
            order_keys: lists.all_typed(Kind::OrganisationKey).await?,
            workloads,
            placements: lists.all_typed(Kind::Placement).await?,
            secrets: SecretOutline::all(lists).await?,
            orders: lists.remembered("open orders".to_owned(), &[Kind::Order], orders).await?,
            findings: lists.all_typed(Kind::Finding).await?,
            changes,
            tasks: lists.all_typed(Kind::Task).await?,
        })
    }
}

/// Returns the recorded exclusions, the oldest first.
pub(super) async fn exclusions(lists: &impl Lists) -> Result<Vec<Excluded>, Failure> {
    let mut all = Vec::new();
    for one in lists.all(Kind::Directive).await? {
        let at = millis_of(&one.metadata.created).unwrap_or_default();
        all.extend(Excluded::of(&from_resource(&one)?, one.metadata.resource_version, at));
    }
    Ok(oldest_first(all.into_iter()))
}

fn oldest_first(all: impl Iterator<Item = Excluded>) -> Vec<Excluded> {
    let mut all: Vec<Excluded> = all.collect();
    all.sort_by_key(|one| one.index);
    all
}

/// `events` has those of each order in the order of the log.
fn access_set<'a>(events: impl Iterator<Item = &'a OrderEvent>) -> BTreeMap<OrderName, u64> {
    let events = events.filter(|one| one.act == OrderAct::AccessSet);
    events.map(|one| (one.order.clone(), one.index)).collect()
}

fn is_unreviewed(change: &ChangeTicket) -> bool {
    change.kind == ChangeKind::Emergency && !change.closed
}

async fn matching<T: Typed>(
    lists: &impl Lists,
    kind: Kind,
    selector: &str,
) -> Result<Vec<(u64, T)>, Failure> {
    let all = lists.matching(kind, selector).await?;
    all.iter().map(|one| Ok((one.metadata.resource_version, from_resource(one)?))).collect()
}

fn shared<'a, T: Clone + 'a>(all: impl Iterator<Item = &'a Held<T>>) -> Vec<Arc<T>> {
    all.map(|one| Arc::new(one.value.clone())).collect()
}

fn versioned<'a, T: Clone + 'a>(all: impl Iterator<Item = &'a Held<T>>) -> Vec<(u64, T)> {
    all.map(|one| (one.version, one.value.clone())).collect()
}
