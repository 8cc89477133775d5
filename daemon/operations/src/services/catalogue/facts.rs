//! What the federation knows about an entry, so that its provider does not have to type it
//! (Rahmenwerk 5.4).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use schemars::JsonSchema;
use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_client::{from_resource, now};
use verbund_model::catalogue::{
    CatalogueVersion, Decimal, LifeCycle, MonthlyStatement, Offer, OfferVersion, Order,
    availability,
};
use verbund_model::resource::{
    Cluster, Contact, Evidence, EvidenceKind, EvidenceSubject, Land, Millis, Organisation,
    Placement, Site,
};
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, ClusterName, OrgName, SiteName, WorkloadName};
use verbund_texts::utc;

use super::Entry;
use crate::cache::lists::Lists;
use crate::members::review;
use crate::members::review::Reviewed;
use crate::services::order::statement;

/// The kinds from which the facts are read.
pub const KINDS: [Kind; 10] = [
    Kind::Organisation,
    Kind::Contact,
    Kind::Site,
    Kind::Cluster,
    Kind::Evidence,
    Kind::EvidenceReview,
    Kind::Placement,
    Kind::CatalogueVersion,
    Kind::Order,
    Kind::Statement,
];

/// What the federation knows about a service.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Facts {
    pub provider: Provider,
    pub life_cycle: LifeCycle,
    /// Earlier versions that are still kept.
    pub earlier_versions: Vec<OfferVersion>,
    /// Organisations that operate the sites where orders of the service run.
    pub operators: BTreeSet<OrgName>,
    /// Availability of all orders in the kept statements, in percent. `null` if nothing was
    /// measured.
    pub measured_availability: Option<Decimal>,
    /// Time of the last restore drill of any order. `null` if there was none.
    #[schemars(extend("format" = "date-time"))]
    pub last_drill: Option<String>,
    /// True if the last three fields count only the reader's orders, because others are hidden.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schemars(default)]
    pub own_orders_only: bool,
}

/// The organisation that offers a service.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Provider {
    pub name: OrgName,
    /// Name as people write it.
    pub display_name: String,
    /// Contact details. `null` if the organisation has given none.
    pub contact: Option<String>,
    /// The Land of each of its sites.
    pub sites: BTreeMap<SiteName, Land>,
    /// Valid evidence about its sites and clusters.
    pub evidence: Vec<ValidEvidence>,
}

/// A certificate or an attestation.
#[derive(Clone, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ValidEvidence {
    /// Name of the site that it is about.
    pub site: SiteName,
    pub kind: EvidenceKind,
    /// Who has issued it.
    pub issuer: String,
    /// End of its validity.
    #[schemars(extend("format" = "date-time"))]
    pub valid_until: String,
}

/// What the orders of one entry add up to.
#[derive(Default)]
struct Usage {
    operators: BTreeSet<OrgName>,
    measured: Millis,
    downtime: Millis,
    drill: Option<Millis>,
}

/// The resources from which the facts of many entries are derived.
pub struct FactSources {
    organisations: Vec<Arc<Organisation>>,
    contacts: Vec<Arc<Contact>>,
    sites: Vec<Arc<Site>>,
    evidence: Vec<ValidEvidence>,
    versions: Vec<Arc<CatalogueVersion>>,
    usage: Arc<BTreeMap<CatalogueName, Usage>>,
    /// True if the reader sees only the orders of its organisation.
    is_part: bool,
    reader: Option<OrgName>,
}

impl FactSources {
    /// Reads what is known about one entry, or about all.
    pub async fn read(lists: &impl Lists, only: Option<&CatalogueName>) -> Result<Self, Failure> {
        let selector = only.map(|entry| format!("spec.entry={entry}")).unwrap_or_default();
        let fits = |entry: &CatalogueName| only.is_none_or(|only| only == entry);

        let mut sites = lists.all_typed::<Site>(Kind::Site).await?;
        sites.retain(|site| site.standing.is_member());
        let clusters = lists.all_typed::<Cluster>(Kind::Cluster).await?;
        let site_of = |cluster: &Arc<Cluster>| {
            Some((
                cluster.name.clone(),
                sites.iter().find(|site| site.name == cluster.site)?.clone(),
            ))
        };
        let places: BTreeMap<ClusterName, Arc<Site>> =
            clusters.iter().filter_map(site_of).collect();

        const SOURCES: &[Kind] =
            &[Kind::Order, Kind::Statement, Kind::Placement, Kind::Cluster, Kind::Site];
        let usage = lists
            .remembered(
                format!("usage {selector}"),
                SOURCES,
                usage(lists, &selector, fits, &places),
            )
            .await?;

        let is_part = lists.is_part();
        Ok(Self {
            reader: if is_part { lists.own_organisation().await? } else { None },
            is_part,
            organisations: lists.all_typed(Kind::Organisation).await?,
            contacts: lists.all_typed(Kind::Contact).await?,
            evidence: valid_evidence(lists, &places).await?,
            versions: lists
                .selected(Kind::CatalogueVersion, &selector, |one: &CatalogueVersion| {
                    fits(&one.entry)
                })
                .await?,
            sites,
            usage,
        })
    }

    /// Returns false if the provider is no longer a member. Its entries are then hidden.
    #[must_use]
    pub fn is_offered(&self, entry: &Entry) -> bool {
        self.organisations.iter().any(|one| one.name == entry.provider && one.standing.is_member())
    }

    #[must_use]
    pub fn of(&self, entry: &Entry, offer: &Offer) -> Facts {
        let name = entry.provider.clone();
        let own = self.sites.iter().filter(|site| site.organisation == name);
        let sites: BTreeMap<SiteName, Land> =
            own.map(|site| (site.name.clone(), site.land)).collect();
        let organisation = self.organisations.iter().find(|one| one.name == name);
        let usage = self.usage.get(&entry.name);

        Facts {
            provider: Provider {
                display_name: organisation
                    .map_or_else(|| name.to_string(), |one| one.display_name.clone()),
                contact: self
                    .contacts
                    .iter()
                    .find(|one| one.organisation == name)
                    .map(|one| one.contact.clone()),
                evidence: self
                    .evidence
                    .iter()
                    .filter(|one| sites.contains_key(&one.site))
                    .cloned()
                    .collect(),
                sites,
                name,
            },
            life_cycle: offer.life_cycle(now()),
            earlier_versions: self
                .versions
                .iter()
                .filter(|one| one.entry == entry.name)
                .map(|one| one.version.clone())
                .collect(),
            operators: usage.map(|usage| usage.operators.clone()).unwrap_or_default(),
            measured_availability: usage
                .and_then(|usage| availability(usage.measured, usage.downtime)),
            last_drill: usage.and_then(|usage| usage.drill).map(utc),
            own_orders_only: self.is_part && self.reader.as_ref() != Some(&entry.provider),
        }
    }
}

/// Adds up the orders and statements of the entries that `fits` accepts.
async fn usage(
    lists: &impl Lists,
    selector: &str,
    fits: impl Fn(&CatalogueName) -> bool,
    places: &BTreeMap<ClusterName, Arc<Site>>,
) -> Result<BTreeMap<CatalogueName, Usage>, Failure> {
    let placements = lists.all_typed::<Placement>(Kind::Placement).await?;
    let placements: BTreeMap<&WorkloadName, &Placement> =
        placements.iter().map(|one| (&one.workload, &**one)).collect();

    let mut usage = BTreeMap::<CatalogueName, Usage>::new();
    for order in lists.selected(Kind::Order, selector, |order: &Order| fits(&order.entry)).await? {
        let usage = usage.entry(order.entry.clone()).or_default();
        usage.drill = usage.drill.max(order.drill.map(|drill| drill.at));
        let placement = placements.get(order.shared_workload.as_ref().unwrap_or(&order.name));
        let copies =
            placement.filter(|_| !order.state.is_final()).into_iter().flat_map(|one| &one.copies);
        usage.operators.extend(
            copies.filter_map(|copy| Some(places.get(&copy.cluster)?.organisation.clone())),
        );
    }
    let now = now();
    for stored in
        lists.selected(Kind::Statement, selector, |one: &MonthlyStatement| fits(&one.entry)).await?
    {
        let (usage, one) =
            (usage.entry(stored.entry.clone()).or_default(), statement::at(&stored, now));
        usage.measured = usage.measured.saturating_add(one.measured_millis);
        usage.downtime = usage.downtime.saturating_add(one.downtime_millis);
    }
    Ok(usage)
}

/// Returns the evidence that has not expired, and that no coordinator has rejected.
async fn valid_evidence(
    lists: &impl Lists,
    places: &BTreeMap<ClusterName, Arc<Site>>,
) -> Result<Vec<ValidEvidence>, Failure> {
    let (reviews, mut valid) = (lists.all(Kind::EvidenceReview).await?, Vec::new());

    for resource in lists.all(Kind::Evidence).await? {
        let Evidence { subject, kind, issuer, valid_until, .. } = from_resource(&resource)?;
        if kind.is_of_rules() {
            continue;
        }
        let review = review::find(&reviews, &resource.metadata.name)?;
        let reviewed = Reviewed::of(resource.metadata.resource_version, review.as_ref());
        let site = match subject {
            EvidenceSubject::Site(site) => Some(site),
            EvidenceSubject::Cluster(cluster) => places.get(&cluster).map(|site| site.name.clone()),
        };
        if let Some(site) = site.filter(|_| {
            valid_until > now() && matches!(reviewed, Reviewed::Not | Reviewed::Accepted)
        }) {
            valid.push(ValidEvidence { site, kind, issuer, valid_until: utc(valid_until) });
        }
    }

    Ok(valid)
}
