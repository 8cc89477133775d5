//! Orders, their states, and the steps between these.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};

use super::{Decimal, IncidentMessage, OfferVersion, OrderName};
use crate::id::{CatalogueName, Hash, OrgName, PlanName, SiteName, UnitName, WorkloadName};
use crate::local::Month;
use crate::resource::{Der, Millis, Recipient, words};

/// A customer's order of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename = "ServiceOrder", rename_all = "camelCase", deny_unknown_fields)]
pub struct Order {
    /// Name of the order and of its workload.
    pub name: OrderName,
    /// Name of the organisation that orders.
    pub customer: OrgName,
    /// Name of the catalogue entry.
    pub entry: CatalogueName,
    /// Version of the entry.
    pub version: OfferVersion,
    /// Name of the plan.
    pub plan: PlanName,
    /// Sites that may process the customer's data. Empty for all sites.
    pub consent: BTreeSet<SiteName>,
    /// The parameters and the details of the procurement.
    pub request: SealedPart,
    /// Name of the organisation that provides the service.
    pub provider: OrgName,
    /// Whether the provider is no longer a member. The service then costs nothing until another
    /// operator takes it over.
    pub provider_excluded: bool,
    /// Whether the service had a workload with the order's name when it was provided.
    pub has_workload: bool,
    /// Name of the workload that all customers share. `null` if there is none.
    pub shared_workload: Option<WorkloadName>,
    /// State of the order.
    pub state: OrderState,
    /// Time at which the order got its state.
    pub since: Millis,
    /// End of the service while the order is `ending`, and of the retention while it is `retained`.
    /// Otherwise `null`.
    pub until: Option<Millis>,
    /// Time at which the order became active. `null` if it never did.
    pub activated: Option<Millis>,
    /// The provider's reason for a refusal, a failure or a notice. Every member can read it.
    pub reason: Option<String>,
    /// Addresses and credentials. `null` until the provider has set them.
    pub access: Option<SealedPart>,
    /// A change that the provider has not made yet.
    pub wanted: Option<WantedChange>,
    /// The last export of the customer's data.
    pub export: Option<OrderExport>,
    /// The last successful restore drill.
    pub drill: Option<RestoreDrill>,
}

words! {
    /// The state of an order.
    OrderState {
        /// A person of the provider must approve the order.
        Waiting = "waiting",
        /// The provider sets the service up.
        Providing = "providing",
        /// The customer can use the service.
        Active = "active",
        /// The service stops at `until`.
        Ending = "ending",
        /// The service has stopped. The provider keeps the data until `until`.
        Retained = "retained",
        /// The service has stopped, and its data is deleted.
        Closed = "closed",
        /// The provider has refused the order.
        Refused = "refused",
        /// The customer has withdrawn the order.
        Withdrawn = "withdrawn",
        /// The provider could not set the service up, or was excluded before it did.
        Failed = "failed",
    }
}

impl OrderState {
    /// Returns true if the order ended before it was provided. Its customer may then place it
    /// again.
    #[must_use]
    pub const fn is_abandoned(self) -> bool {
        matches!(self, Self::Refused | Self::Withdrawn | Self::Failed)
    }

    /// Returns true if nobody has to do anything about the order any longer.
    #[must_use]
    pub const fn is_final(self) -> bool {
        self.is_abandoned() || matches!(self, Self::Closed)
    }
}

impl Order {
    /// Returns true if the customer can use the service at `now`.
    #[must_use]
    pub fn serves(&self, now: Millis) -> bool {
        self.state == OrderState::Active || (self.state == OrderState::Ending && !self.is_over(now))
    }

    /// Returns true if the service was provided without a workload of its own. Only a person can
    /// change or stop it.
    #[must_use]
    pub const fn is_by_hand(&self) -> bool {
        self.activated.is_some() && !self.has_workload
    }

    /// Returns true if the notice period or the retention has ended at `now`.
    #[must_use]
    pub fn is_over(&self, now: Millis) -> bool {
        self.until.is_some_and(|until| until <= now)
    }

    /// Returns the provider's reason if it has refused the customer's last change.
    #[must_use]
    pub fn refused_change(&self) -> Option<&str> {
        self.reason.as_deref().filter(|_| self.state == OrderState::Active)
    }

    /// Returns the version, plan and request that the customer asked for last.
    #[must_use]
    pub fn latest(&self) -> (&OfferVersion, &PlanName, &SealedPart) {
        let present = (&self.version, &self.plan, &self.request);
        self.wanted
            .as_ref()
            .map_or(present, |wanted| (&wanted.version, &wanted.plan, &wanted.request))
    }

    /// Returns the versions of the entry to which the order refers.
    pub fn versions(&self) -> impl Iterator<Item = &OfferVersion> {
        std::iter::once(&self.version).chain(self.wanted.iter().map(|wanted| &wanted.version))
    }
}

/// A part of an order that only customer and provider can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SealedPart {
    /// A JSON object of at most 16 KiB, sealed for a content key (HPKE, RFC 9180).
    pub ciphertext: Der,
    /// The private half of the content key, sealed for the key of each organisation.
    pub recipients: BTreeMap<OrgName, Recipient>,
}

/// The version, plan and request that a customer wants for a running order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct WantedChange {
    /// Version of the entry.
    pub version: OfferVersion,
    /// Name of the plan.
    pub plan: PlanName,
    /// The parameters and the details of the procurement.
    pub request: SealedPart,
    /// Whether the plan needs no approval, or a person of the provider has given it.
    pub approved: bool,
    /// Whether the provider has exported the data for this change.
    pub exported: bool,
}

/// An export of a customer's data to an OCI registry (DVS-014).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OrderExport {
    /// SHA-256 of the artifact's manifest.
    pub digest: Hash,
    /// Time of the export, in milliseconds since 1970.
    pub at: Millis,
}

/// A test in which the provider restored an order's data into a second workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RestoreDrill {
    /// End of the drill, in milliseconds since 1970.
    pub at: Millis,
    /// Seconds from the start of the export until the restored data was checked.
    pub seconds: u32,
}

/// A step of a customer or a provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum OrderStep {
    /// The customer places the order.
    Place {
        /// Name of the author's organisation.
        customer: OrgName,
        /// Name of the catalogue entry.
        entry: CatalogueName,
        /// Present version of the entry.
        version: OfferVersion,
        /// Name of the plan.
        plan: PlanName,
        /// Sites that may process the customer's data. Empty for all sites.
        consent: BTreeSet<SiteName>,
        /// The parameters and the details of the procurement.
        request: SealedPart,
        /// Digest of the offer that the customer has seen. The step is refused if the offer differs.
        #[serde(default, deserialize_with = "some_hash", skip_serializing_if = "Option::is_none")]
        #[schemars(with = "Hash")]
        offer: Option<Hash>,
    },
    /// The customer asks for another version, plan or request.
    Change {
        /// Version of the order, or present version of the entry.
        version: OfferVersion,
        /// Name of the plan.
        plan: PlanName,
        /// Sites that may process the customer's data. They take effect at once.
        consent: BTreeSet<SiteName>,
        /// The parameters and the details of the procurement. If these bytes, version and plan are
        /// the customer's last ones, only the sites change, and the provider has nothing to do.
        request: SealedPart,
        /// Digest of the offer that the customer has seen. The step is refused if the offer differs.
        #[serde(default, deserialize_with = "some_hash", skip_serializing_if = "Option::is_none")]
        #[schemars(with = "Hash")]
        offer: Option<Hash>,
    },
    /// The customer withdraws an order that waits, or gives notice.
    End {},
    /// The customer gives up the retained data.
    ReleaseData {},
    /// The provider approves the order or its change.
    Approve {},
    /// The provider refuses the order or its change.
    Refuse {
        /// Reason, 1 to 1,000 characters.
        reason: String,
    },
    /// The provider sets or replaces addresses and credentials.
    SetAccess {
        /// The addresses and credentials.
        access: SealedPart,
    },
    /// The provider has set the service up, or has made the change.
    Provided {},
    /// The provider cannot set the service up. If it has had a workload, it must stop and clear
    /// that before the order fails.
    Fail {
        /// Reason, 1 to 1,000 characters.
        reason: String,
    },
    /// The provider gives notice.
    Terminate {
        /// Reason, 1 to 1,000 characters.
        reason: String,
    },
    /// The provider has stopped the service, and keeps its data.
    Stopped {},
    /// The provider has deleted the data.
    Cleared {},
    /// The provider reports the quantity of a unit that the federation does not measure.
    Usage {
        /// The unit of one of the plan's prices.
        unit: UnitName,
        /// Quantity of the whole month so far. It replaces the one that was reported before.
        quantity: Decimal,
        /// The month. `null` for the running one. For a closed month, the running one gets a
        /// correction.
        month: Option<Month>,
    },
    /// The provider has exported the customer's data.
    Exported {
        /// SHA-256 of the artifact's manifest.
        digest: Hash,
    },
    /// The provider has restored the data into a second workload, and has checked it.
    Drilled {
        /// Duration of the drill.
        seconds: u32,
    },
    /// The customer reports an incident, or adds to it.
    Report(IncidentMessage),
    /// The provider announces an incident, or answers.
    Reply(IncidentMessage),
}

/// Refuses `null`, as earlier releases do. All replicas must give the same answer.
fn some_hash<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Hash>, D::Error> {
    Hash::deserialize(deserializer).map(Some)
}

impl OrderStep {
    /// Returns true for the customer's steps, and false for the provider's.
    #[must_use]
    pub const fn is_customers(&self) -> bool {
        matches!(
            self,
            Self::Place { .. }
                | Self::Change { .. }
                | Self::End {}
                | Self::ReleaseData {}
                | Self::Report(_)
        )
    }
}
