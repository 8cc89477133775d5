//! Objects of a manifest that exist at the active copy, at the standby, or at both.
//!
//! By default, a standby gets only objects that neither create pods nor route traffic. Some data
//! must arrive there before a failover needs it. Then the owner declares which objects run at the
//! standby.

use serde_json::Value;
use verbund_model::resource::ApiKind;

use crate::desired::DesiredRole;
use crate::object::declared;
use crate::{names, pods};

/// The value of [`Role::Both`]. Pods with this label may run at a standby.
pub(crate) const BOTH: &str = "both";
/// The value of [`Role::Standby`]. Pods with this label may run only at a standby.
pub(crate) const STANDBY: &str = "standby";

/// The copies at which an object exists. The annotation [`names::ROLE`] declares it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Active,
    /// The object is deleted before the copy starts, whatever its kind.
    Standby,
    Both,
}

impl Role {
    /// All values of the annotation.
    pub const ALL: [(&str, Self); 3] =
        [("active", Self::Active), (STANDBY, Self::Standby), (BOTH, Self::Both)];

    /// Reads the annotation of an object. Returns `None` if it is missing or unknown.
    #[must_use]
    pub fn of(body: &Value) -> Option<Self> {
        declared(body, names::ROLE, &Self::ALL)
    }

    /// Returns the label that admits the pods of an object at a standby, or `None` if they do not
    /// run there.
    pub(crate) fn label(body: &Value) -> Option<&'static str> {
        match Self::of(body)? {
            Self::Active => None,
            Self::Standby => Some(STANDBY),
            Self::Both => Some(BOTH),
        }
    }
}

/// Returns true if a pod may run at a standby.
#[must_use]
pub fn is_replica(pod: &Value) -> bool {
    pod["metadata"]["labels"][names::ROLE] == BOTH || is_standby_only(pod)
}

/// Returns true if a pod must have ended before its copy starts.
#[must_use]
pub fn is_standby_only(pod: &Value) -> bool {
    pod["metadata"]["labels"][names::ROLE] == STANDBY
}

/// Returns true if an object exists at a copy with this role.
pub(crate) fn exists_at(body: &Value, kind: &ApiKind, copy: DesiredRole) -> bool {
    let is_standby = copy == DesiredRole::Standby;
    match Role::of(body) {
        Some(Role::Active) => !is_standby,
        Some(Role::Standby) => is_standby,
        Some(Role::Both) => true,
        None => !is_standby || pods::is_inert(kind),
    }
}
