//! Short-lived keys to which a portal lends some of its roles.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Millis, UserRole};
use crate::id::{KeyId, OrgName, UserId, WorkloadName};
use crate::key::PublicKey;

/// A short-lived key of a person or a program that has signed in at a portal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "SignInDocument")]
pub struct SignIn {
    /// Id of the key.
    pub name: KeyId,
    /// The public key.
    pub key: PublicKey,
    /// Id of the portal's key, which has signed this entry.
    pub by: KeyId,
    /// Name of the organisation of the portal's user.
    pub organisation: OrgName,
    /// Id of the portal's user.
    pub user: UserId,
    /// A pseudonym. Only the portal knows whose it is.
    pub subject: UserId,
    /// Project and commit of a pipeline's job, up to 200 characters. Otherwise empty.
    pub source: String,
    /// The roles that the portal lends.
    pub roles: BTreeSet<UserRole>,
    /// Up to 16 names of workloads, which may end in `*`. The role `softwarebetreiber` counts only
    /// for these.
    pub workloads: BTreeSet<String>,
    /// End of the sign-in, at most one hour after its start.
    pub until: Millis,
}

impl SignIn {
    /// The roles that a portal can lend.
    pub const ROLES: [UserRole; 3] =
        [UserRole::CloudServiceKunde, UserRole::CloudServiceAnbieter, UserRole::Softwarebetreiber];

    /// Returns true for the name of a workload, and for the beginning of one before `*`.
    #[must_use]
    pub fn is_pattern(text: &str) -> bool {
        let name =
            text.strip_suffix('*').map_or_else(|| text.to_owned(), |start| format!("{start}a"));
        WorkloadName::new(name).is_ok()
    }

    /// Returns true if one of the patterns matches a workload.
    #[must_use]
    pub fn matches(patterns: &BTreeSet<String>, workload: &WorkloadName) -> bool {
        let name = workload.as_str();
        patterns.iter().any(|pattern| {
            pattern.strip_suffix('*').map_or(pattern == name, |start| name.starts_with(start))
        })
    }
}
