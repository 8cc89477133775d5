//! Organisations: the legal members of a federation.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Maintenance;
use crate::id::OrgName;

/// A role of an organisation (Rahmenwerk 4.3). Many organisations have several.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum OrgRole {
    /// Orders and uses services.
    CloudServiceKunde,
    /// Buys services for others.
    CloudServiceVermittler,
    /// Runs sites and clusters, and is a Cloud-Service-Anbieter.
    Plattformbetreiber,
    /// Runs Fachverfahren at sites of Plattformbetreiber, and is a Cloud-Service-Anbieter.
    Softwarebetreiber,
    /// Integrates services of external providers, and is a Cloud-Service-Anbieter.
    CloudIntegrator,
    /// Uses the Cloud-Service-Portal.
    PortalNutzende,
    /// Steers the federation.
    Koordinierungsstelle,
    /// Develops and delivers software.
    Softwarelieferant,
    /// Decides on standards and exceptions.
    Architekturboard,
}

/// The standing of an organisation or site as a member.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Standing {
    /// The member is in good standing.
    Active,
    /// A coordinator has suspended the member until it is resumed. Users of a suspended
    /// organisation cannot change anything, and nothing new is placed at a suspended site.
    Suspended,
    /// A directive has permanently excluded the member.
    Excluded,
    /// The site is about to leave, as its organisation wants. Nothing new is placed there, running
    /// workloads leave by planned moves, and another node gets its vote.
    Leaving,
    /// The member has left in good order. To return, it needs a new invitation, a new name and new
    /// keys.
    Left,
}

impl Standing {
    /// Returns false if the member has left or was excluded.
    #[must_use]
    pub const fn is_member(self) -> bool {
        !matches!(self, Self::Left | Self::Excluded)
    }
}

/// One step by which an organisation or a site leaves in good order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LeaveStep {
    /// Workloads begin to move away from the sites.
    Begin,
    /// The sites stay members after all.
    Stay,
    /// The membership ends, with all keys, nodes and votes. Nothing may run at the sites any
    /// longer.
    Finish,
}

/// The contact details of an organisation. They name an office, never a person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ContactDocument")]
pub struct Contact {
    /// Name of the organisation.
    pub organisation: OrgName,
    /// Contact details such as an address and a telephone number, in one line of 1 to 1,000
    /// characters.
    pub contact: String,
}

/// An organisation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Organisation {
    /// Name of the organisation.
    pub name: OrgName,
    /// Name of the organisation as people write it.
    pub display_name: String,
    /// Roles of the organisation.
    pub roles: BTreeSet<OrgRole>,
    /// Name of the organisation whose administrator created this one. `null` if a coordinator
    /// created it.
    pub parent: Option<OrgName>,
    /// Times at which planned moves of the organisation's workloads may happen.
    #[serde(default)]
    pub maintenance: Maintenance,
    /// Standing of the organisation as a member.
    pub standing: Standing,
}
