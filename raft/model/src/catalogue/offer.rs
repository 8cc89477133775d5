//! The document of a catalogue entry that can be ordered, with the attributes of the Rahmenwerk
//! (5.4).

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::{Decimal, Order, Parameters, Unit};
use crate::Document;
use crate::id::{CatalogueName, OrgName, PlanName, ResourceKey, UnitName, WorkloadName};
use crate::local::{Date, day_at, months_later};
use crate::resource::{
    Confidentiality, EvidenceKind, Millis, Network, Schutzbedarf, Stage, Zone, words,
};

/// A service as its provider describes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Offer {
    /// Name of the service as people write it.
    pub title: String,
    /// Short description.
    pub summary: String,
    pub category: Category,
    /// Customers or projects that the provider names as references.
    #[serde(default)]
    pub references: Vec<String>,
    pub version: OfferVersion,
    /// First day on which the service can be ordered.
    pub orderable_from: Date,
    /// Last day on which the service can be ordered. Without it, that is the last day of support.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub orderable_until: Option<Date>,
    /// Last day on which the provider supports this version.
    pub supported_until: Date,
    /// Services that the price includes.
    pub includes: Vec<String>,
    pub promises: Promises,
    /// How data is protected. Required from the protection need `hoch` on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protection: Option<String>,
    /// Names of the catalogue entries that the service needs.
    pub depends_on: BTreeSet<CatalogueName>,
    /// Subcontractors outside the federation. The list may be empty.
    pub subcontractors: Vec<String>,
    /// Licences, as SPDX expressions.
    pub licences: Vec<String>,
    /// Open formats in which customers get their data. At least one is required (DVS-014-R02).
    #[serde(default)]
    pub export_formats: Vec<String>,
    /// URL of the documentation.
    pub documentation: String,
    pub service: ServiceLevel,
    pub support: Support,
    pub terms: OrderTerms,
    /// The variants that customers can order, from 1 to 32.
    pub plans: Vec<ServicePlan>,
    /// Name of the provider's workload, if all customers share it. Its availability then counts for
    /// every order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub workload: Option<WorkloadName>,
}

impl Offer {
    /// The `schemaVersion` of entries whose document is an offer.
    pub const SCHEMA: u32 = 2;

    /// Returns `None` if the document does not have the form of an offer.
    #[must_use]
    pub fn read(document: &Document) -> Option<Self> {
        // Offers cannot promise these kinds, because earlier releases do not know them.
        let is_known =
            |offer: &Self| !offer.promises.evidence.iter().any(|kind| kind.is_of_rules());
        serde_json::from_str(document.as_str()).ok().filter(is_known)
    }

    /// Returns true if a document is meant as an offer. Earlier releases accepted any document with
    /// any `schemaVersion`, so that number alone does not decide.
    #[must_use]
    pub fn is_meant(schema_version: u32, document: &Document) -> bool {
        schema_version == Self::SCHEMA
            && document
                .to_value()
                .as_object()
                .is_some_and(|all| all.contains_key("plans") || all.contains_key("promises"))
    }

    #[must_use]
    pub fn plan(&self, name: &PlanName) -> Option<&ServicePlan> {
        self.plans.iter().find(|plan| plan.name == *name)
    }

    /// Returns true if a person of the provider must approve that an order of this offer changes to
    /// a plan of `next`, although that plan needs no approval. Otherwise a customer could escape
    /// the minimum term through a cheaper plan, or through a version with a shorter term.
    #[must_use]
    pub fn binds(&self, order: &Order, (next, plan): (&Self, &PlanName), now: Millis) -> bool {
        let plans = self.plan(&order.plan).zip(next.plan(plan));
        let is_same = (&self.version, &order.plan) == (&next.version, plan);
        let is_upgrade = plans.is_some_and(|(present, next)| next.costs_more_than(present))
            && next.terms.minimum_months >= self.terms.minimum_months;

        let is_bound = order.activated.is_some_and(|since| now < self.terms.bound_until(since));
        is_bound && !is_same && !is_upgrade
    }

    #[must_use]
    pub fn life_cycle(&self, now: Millis) -> LifeCycle {
        LifeCycle::at((self.orderable_from, self.orderable_until, self.supported_until), now)
    }
}

impl LifeCycle {
    /// Returns the phase of a version that can be ordered `from` one day `until` another.
    #[must_use]
    pub fn at((from, until, supported): (Date, Option<Date>, Date), now: Millis) -> Self {
        let today = day_at(now);
        if today > supported.day() {
            Self::Ended
        } else if until.is_some_and(|last| today > last.day()) {
            Self::NoNewOrders
        } else if today < from.day() {
            Self::Announced
        } else {
            Self::Orderable
        }
    }
}

words! {
    /// The phase of a version. It follows from its dates, in German local time.
    LifeCycle {
        /// The service cannot be ordered yet.
        Announced = "announced",
        /// The service can be ordered.
        Orderable = "orderable",
        /// Existing orders are supported, but there are no new ones.
        NoNewOrders = "no-new-orders",
        /// The support has ended.
        Ended = "ended",
    }
}

words! {
    /// The category of a service, as in FOCUS 1.2.
    Category {
        Ai = "AI and Machine Learning",
        Analytics = "Analytics",
        BusinessApplications = "Business Applications",
        Compute = "Compute",
        Databases = "Databases",
        DeveloperTools = "Developer Tools",
        Multicloud = "Multicloud",
        Identity = "Identity",
        Integration = "Integration",
        InternetOfThings = "Internet of Things",
        Management = "Management and Governance",
        Media = "Media",
        Migration = "Migration",
        Mobile = "Mobile",
        Networking = "Networking",
        Security = "Security",
        Storage = "Storage",
        Web = "Web",
        Other = "Other",
    }
}

/// The properties of the places where a service runs. The workload of each order must require them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Promises {
    pub zone: Zone,
    pub schutzbedarf: Schutzbedarf,
    pub confidentiality: Confidentiality,
    pub stage: Stage,
    /// Networks from which the service can be reached.
    pub networks: BTreeSet<Network>,
    /// Evidence that the clusters or their sites have.
    #[serde(default)]
    pub evidence: BTreeSet<EvidenceKind>,
}

/// The service level agreement (SLA).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ServiceLevel {
    /// Service hours, such as `Mo-Fr 7-18`.
    pub hours: String,
    /// Minutes until the provider reacts to an incident.
    pub reaction_minutes: u32,
    /// Minutes until the service is restored.
    pub recovery_minutes: u32,
    /// Promised availability in percent.
    pub availability: Decimal,
}

/// How customers reach the provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Support {
    /// Contact details of the service desk.
    pub desk: String,
    /// How change requests are handled.
    pub changes: String,
}

/// The periods of an order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OrderTerms {
    /// Minimum term in months, from the day on which the order becomes active.
    pub minimum_months: u16,
    /// Notice period in days.
    pub notice_days: u16,
    /// Days for which the provider keeps the data after the service has stopped.
    pub retention_days: u16,
}

impl OrderTerms {
    const DAY: Millis = 24 * 60 * 60 * 1000;

    /// Returns the end of the minimum term of an order that became active at `activated`.
    #[must_use]
    pub fn bound_until(self, activated: Millis) -> Millis {
        months_later(activated, self.minimum_months)
    }

    /// Returns when the service of such an order stops if one side gives notice at `now`.
    #[must_use]
    pub fn end(self, activated: Millis, now: Millis) -> Millis {
        self.bound_until(activated).max(now + u64::from(self.notice_days) * Self::DAY)
    }

    /// Returns how long the data is kept after the service has stopped.
    #[must_use]
    pub fn retention(self) -> Millis {
        u64::from(self.retention_days) * Self::DAY
    }
}

/// A variant of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ServicePlan {
    pub name: PlanName,
    /// Short description.
    pub summary: String,
    pub approval: Approval,
    #[serde(default)]
    pub parameters: Parameters,
    /// Net prices, up to 16.
    pub prices: Vec<Price>,
}

impl ServicePlan {
    /// Returns true if its monthly price is higher, and none of the measured units costs less.
    fn costs_more_than(&self, other: &Self) -> bool {
        let [own, others] =
            [self, other].map(|plan| move |unit| plan.price(unit).unwrap_or_default());
        let mut measured = other.prices.iter().filter_map(|price| Unit::named(&price.unit));
        own(Unit::Month) > others(Unit::Month)
            && measured.all(|unit| unit == Unit::Once || own(unit) >= others(unit))
    }

    /// Returns the price of a unit that the federation measures, if the plan has one.
    #[must_use]
    pub fn price(&self, unit: Unit) -> Option<Decimal> {
        let found = self.prices.iter().find(|price| Unit::named(&price.unit) == Some(unit));
        found.map(|price| price.euros)
    }
}

words! {
    /// Whether a person of the provider must approve orders and their changes.
    Approval {
        /// No approval is needed.
        Automatic = "automatic",
        /// A person approves or refuses.
        Manual = "manual",
    }
}

/// The net price of one unit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Price {
    pub unit: UnitName,
    pub euros: Decimal,
}

/// An earlier version of a catalogue entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "CatalogueVersionDocument")]
pub struct CatalogueVersion {
    /// Name of the entry.
    pub entry: CatalogueName,
    /// The version.
    pub version: OfferVersion,
    /// Name of the organisation that offered this version.
    pub organisation: OrgName,
    /// The entry's document as it was.
    pub document: Document,
}

/// The version of a service, such as `17.1`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(transparent)]
#[schemars(extend("pattern" = "^[a-z0-9]+(\\.[a-z0-9]+)*$", "maxLength" = 32))]
pub struct OfferVersion(String);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"{0}\" is not a version; use up to 32 of the characters a-z, 0-9 and '.', such as \"17.1\""
)]
pub struct VersionError(pub String);

impl FromStr for OfferVersion {
    type Err = VersionError;

    fn from_str(text: &str) -> Result<Self, VersionError> {
        let is_part = |part: &str| {
            !part.is_empty() && part.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
        };
        if text.len() <= 32 && text.split('.').all(is_part) {
            return Ok(Self(text.to_owned()));
        }
        Err(VersionError(text.chars().filter(|c| !c.is_control()).take(40).collect()))
    }
}

impl fmt::Display for OfferVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for OfferVersion {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

/// Dots separate the parts of a resource's name, so a version has hyphens there.
impl ResourceKey for OfferVersion {
    fn text(&self) -> String {
        self.0.replace('.', "-")
    }

    fn parse(text: &str) -> Option<Self> {
        text.replace('-', ".").parse().ok().filter(|version: &Self| version.text() == text)
    }
}
