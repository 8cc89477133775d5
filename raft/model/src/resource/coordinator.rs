//! How long a coordinator's key is valid, and the coordinators that sites appoint when too few are
//! left.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CoordinatorSet, Der, Millis};
use crate::id::{Hash, KeyId, OrgName, SiteName};

/// The validity of a coordinator's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CoordinatorLife {
    /// Id of the key.
    pub key: KeyId,
    /// Time at which the key was last used for an accepted change, or registered, in milliseconds
    /// since 1970.
    pub proven: Millis,
    /// Time at which the key lapses unless it is used before, in milliseconds since 1970. A lapsed
    /// key no longer counts for decisions.
    pub expires: Millis,
    /// Time from which a lapsed key no longer counts for exclusions and recoveries either, in
    /// milliseconds since 1970. The key then leaves the set of coordinators.
    pub leaves: Millis,
}

impl CoordinatorLife {
    /// Returns true if the key may decide at `now`, alone or with others.
    #[must_use]
    pub const fn lives(&self, now: Millis) -> bool {
        now < self.expires
    }
}

/// The name of a coordinator, set by the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "CoordinatorNameDocument")]
pub struct CoordinatorName {
    /// Id of the coordinator's key.
    pub key: KeyId,
    /// Name of the person or office, as people write it.
    pub display_name: String,
    /// Name of the coordinator's organisation. `null` if it is not given.
    #[serde(default)]
    pub organisation: Option<OrgName>,
    /// Contact details under which the coordinator can be reached at any time. Empty if they are
    /// not given.
    #[serde(default)]
    pub contact: String,
}

/// A site's signature for an appointment of coordinators, by the key of one of its trust anchors.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SiteSignature {
    /// Name of the site.
    pub site: SiteName,
    /// Raw signature `r ‖ s` with the smaller `s`. It covers
    /// `PAE("application/vnd.verbund.appointment.v1", body)`. The body has one line each for the id
    /// and generation of the federation, the version and threshold of the new set, and every key.
    pub signature: Der,
}

/// An appointment of coordinators by the sites, because fewer than m coordinators are left.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Appointment {
    /// SHA-256 of the bytes that the sites sign.
    pub hash: Hash,
    /// The new coordinators.
    pub coordinators: CoordinatorSet,
    /// Sites that have signed, each with the id of the key that it used.
    pub sites: BTreeMap<SiteName, KeyId>,
    /// Sites that have withdrawn their signature. They cannot sign this appointment again.
    pub withdrawn: BTreeSet<SiteName>,
    /// Ids of the keys of coordinators who object, including lapsed keys.
    pub objections: BTreeSet<KeyId>,
    /// Whether m coordinators object. This stops the appointment permanently.
    pub stopped: bool,
    /// Time at which the appointment takes effect, if two thirds of the sites still support it
    /// then. `null` if fewer sites support it.
    pub effective: Option<Millis>,
}
