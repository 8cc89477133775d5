//! The history of an order: who did what and why, and the messages about its incidents.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{OfferVersion, OrderName, SealedPart};
use crate::id::{OrgName, PlanName, TicketName, UserId};
use crate::resource::{Millis, words};

/// A step that a customer or a provider has taken.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OrderEvent {
    /// Name of the order.
    pub order: OrderName,
    /// Log index of the step.
    pub index: u64,
    /// Time of the step.
    pub at: Millis,
    /// What was done.
    pub act: OrderAct,
    /// Name of the author's organisation.
    pub organisation: OrgName,
    /// Id of the author, or the pseudonym of a sign-in.
    pub author: UserId,
    /// Version of the entry that the step is about.
    pub version: OfferVersion,
    /// Name of the plan that the step is about.
    pub plan: PlanName,
    /// The provider's reason. Every member can read it.
    pub reason: Option<String>,
    /// What was written about an incident.
    pub message: Option<IncidentMessage>,
}

words! {
    /// What a step has done to an order.
    OrderAct {
        /// The customer has placed the order.
        Placed = "placed",
        /// The customer has asked for a change.
        ChangeRequested = "change-requested",
        /// The customer has changed only the sites that may process its data.
        ConsentChanged = "consent-changed",
        /// The customer has withdrawn the order before it became active.
        Withdrawn = "withdrawn",
        /// One side has given notice.
        Notice = "notice",
        /// The customer has given up the retained data.
        DataReleased = "data-released",
        /// The provider has approved the order or its change.
        Approved = "approved",
        /// The provider has refused the order, or could not set the service up.
        Refused = "refused",
        /// The provider has refused a change.
        ChangeRefused = "change-refused",
        /// The provider has set or replaced the access data.
        AccessSet = "access-set",
        /// The provider has set the service up.
        Provided = "provided",
        /// The provider has made a change.
        Changed = "changed",
        /// The provider has stopped the service.
        Stopped = "stopped",
        /// The provider has deleted the data.
        Cleared = "cleared",
        /// The provider has exported the data.
        Exported = "exported",
        /// The provider has tested a restore.
        Drilled = "drilled",
        /// The customer has written about an incident.
        Reported = "reported",
        /// The provider has written about an incident.
        Replied = "replied",
    }
}

/// A text about an incident that only customer and provider can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct IncidentMessage {
    /// Name of the incident. The first message opens it.
    pub incident: TicketName,
    /// The text as a JSON string of at most 8 KiB, sealed.
    pub text: SealedPart,
    /// Whether the message closes the incident. Any other one opens it again.
    pub closes: bool,
}

impl IncidentMessage {
    /// The public reason of an incident that a message has opened.
    pub const REASON: &str =
        "the description is sealed; customer and provider find it in the order";
}
