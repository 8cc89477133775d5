//! The federation, and the actions that need several coordinators.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CryptoProfile, Der, SignedDirective, Voucher, words};
use crate::document::Document;
use crate::id::{
    FederationId, Hash, KeyId, NodeId, OrgName, PolicyName, SiteName, UserId, WorkloadName,
};
use crate::key::PublicKey;

/// The n coordinators, of whom m must agree. m is more than half of n.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CoordinatorSet {
    /// Version of the set. It rises with every change.
    pub version: u64,
    /// Keys of the coordinators (P-384).
    pub keys: Vec<PublicKey>,
    /// Number of coordinators that must agree (m).
    pub threshold: u32,
}

impl CoordinatorSet {
    /// Returns true if m > n/2 and m ≤ n, and no key is listed twice.
    #[must_use]
    pub fn is_sound(&self) -> bool {
        let distinct: BTreeSet<_> = self.keys.iter().collect();
        let (m, n) = (self.threshold as usize, self.keys.len());
        distinct.len() == n && m <= n && m * 2 > n
    }
}

/// The federation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Federation {
    /// Id of the federation, which is the SHA-256 of the genesis document.
    pub id: FederationId,
    /// Name of the federation. Every trust domain ends with it.
    pub name: SiteName,
    /// Generation of the federation. It rises only when the federation is founded again after a
    /// lost quorum.
    pub generation: u32,
    /// The present coordinators.
    pub coordinators: CoordinatorSet,
}

/// An action on which m coordinators decide together by proposal and approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Action {
    /// Creates or replaces a policy.
    SetPolicy {
        /// Name of the policy.
        name: PolicyName,
        /// Content of the policy.
        document: Document,
    },
    /// Deletes a policy.
    DeletePolicy {
        /// Name of the policy.
        name: PolicyName,
    },
    /// Permanently removes a lost node, so that another node replaces it.
    ReplaceVoter {
        /// Id of the lost node.
        lost: NodeId,
    },
    /// Replaces the set of coordinators.
    SetCoordinators {
        /// Keys of all new coordinators (P-384).
        keys: Vec<PublicKey>,
        /// Number of coordinators that must agree from then on (m).
        threshold: u32,
    },
    /// Switches on the log formats and the behaviour of a later release. Update all nodes first,
    /// because a daemon that does not support them stops at this entry until it is updated.
    SwitchOn {
        /// The newest log format to switch on. While one of the formats 1 to 5 is in use, only the
        /// next one is accepted.
        format: u32,
    },
    /// Sets the duration of leases, and the time after which a site counts as lost.
    SetTimings {
        /// The new timings.
        timings: Timings,
    },
    /// Sets the next crypto profile, which must be stronger than the present one.
    SetCryptoProfile {
        /// The new profile. Its version must be the present one plus 1.
        profile: CryptoProfile,
        /// Ids of the nodes that cannot follow and are knowingly cut off. Their new connections
        /// fail from then on.
        #[serde(default)]
        leave_behind: BTreeSet<NodeId>,
    },
    /// Adds a new trust anchor of a site, which will replace the present one. Both are valid until
    /// the site removes the old one.
    ReplaceAnchor {
        /// Name of the site.
        site: SiteName,
        /// Certificate of the new anchor. This is the site's next root, or its next CA if the CA is
        /// below an authority's PKI.
        certificate: Der,
        /// Confirmation of the new anchor by the present one.
        voucher: Voucher,
    },
    /// Issues a directive. The coordinators agree by signing the directive itself with
    /// `signDirective`, so that it can be verified without the log.
    IssueDirective {
        /// The directive, with the signatures so far.
        directive: SignedDirective,
    },
    /// Hands a workload of an excluded organisation over to another organisation. That organisation
    /// must agree with `takeWorkload`.
    HandOverWorkload {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the organisation that takes over the workload.
        organisation: OrgName,
    },
    /// Gives an organisation another administrator, because its last administrator has lost the
    /// key. All present roles and keys stay valid.
    AppointAdministrator {
        /// Name of the organisation.
        organisation: OrgName,
        /// Id of the administrator. This can be a new user, an administrator who gets another key,
        /// or the user who already has this key.
        user: UserId,
        /// Key of the administrator (P-256).
        key: PublicKey,
    },
}

/// The duration of leases, and the times after which a site counts as lost or returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "TimingsDocument")]
pub struct Timings {
    /// Duration of a lease in milliseconds, counted from the moment at which its renewal is sent
    /// (L).
    pub lease: u32,
    /// Additional milliseconds that a voter waits before it states that a lease has ended (m). At
    /// least 2ρL / (1 − ρ), and at least one step of the clock.
    pub margin: u32,
    /// Upper limit for the drift of every clock, in millionths (ρ).
    pub drift: u32,
    /// Milliseconds without a message from a site after which a voter states that the site is
    /// unreachable.
    pub unreachable_after: u32,
    /// Milliseconds for which a lost site must be reachable before a voter states that it has
    /// returned.
    pub returned_after: u32,
    /// Whether a verdict must be correct even if one voter lies. With five voters, a verdict then
    /// needs four statements.
    pub one_liar: bool,
}

impl Timings {
    /// The largest error when a clock is read, in milliseconds.
    pub const GRANULE: u32 = 10;

    /// Returns these timings with the durations of a profile. The assumptions about clocks and
    /// voters stay.
    #[must_use]
    pub const fn with_profile(self, profile: TimingsProfile) -> Self {
        let (lease, margin, unreachable_after, returned_after) = match profile {
            TimingsProfile::Standard => (16_000, 3_000, 9_000, 20_000),
            TimingsProfile::Quick => (8_400, 1_600, 2_000, 10_000),
        };
        Self { lease, margin, unreachable_after, returned_after, ..self }
    }

    /// Returns the profile whose durations these timings have, if there is one.
    #[must_use]
    pub fn profile(&self) -> Option<TimingsProfile> {
        TimingsProfile::ALL.iter().copied().find(|profile| self.with_profile(*profile) == *self)
    }

    /// Returns how long a daemon may take for an announced restart before its site is unreachable,
    /// in milliseconds.
    #[must_use]
    pub fn restart(&self) -> u64 {
        (u64::from(self.unreachable_after) + 8_000).max(10_000)
    }

    /// Returns the smallest safe margin for this lease and drift: 2ρL / (1 − ρ), rounded up, plus
    /// one granule of the clock. `None` for a drift of a million millionths or more.
    #[must_use]
    pub const fn least_margin(&self) -> Option<u64> {
        let Some(rest) = 1_000_000_u64.checked_sub(self.drift as u64) else { return None };
        if rest == 0 {
            return None;
        }
        Some((2 * self.drift as u64 * self.lease as u64).div_ceil(rest) + Self::GRANULE as u64)
    }
}

impl Default for Timings {
    /// The timings of a federation whose genesis document names none. They are part of its state's
    /// hash, so they never change. The drift covers NTP's slewing by one twelfth.
    fn default() -> Self {
        Self {
            lease: 8_400,
            margin: 1_600,
            drift: 84_000,
            unreachable_after: 2_000,
            returned_after: 10_000,
            one_liar: false,
        }
    }
}

words! {
    /// A named set of durations for leases and for the detection of lost sites.
    TimingsProfile {
        /// For networks between data centres. A pause or cut of 6 s moves nothing.
        Standard = "standard",
        /// For demonstrations and reliable networks. A pause or cut of 2 s moves workloads.
        Quick = "quick",
    }
}

impl From<TimingsProfile> for Timings {
    fn from(profile: TimingsProfile) -> Self {
        Self::default().with_profile(profile)
    }
}

/// The timings in force.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TimingsInForce {
    /// The timings that were set last.
    pub timings: Timings,
    /// Duration in milliseconds of the longest lease that may still exist from earlier timings. 0
    /// if there is none. A shorter duration takes effect when this time and its margin have passed
    /// since the change.
    pub lease_before: u32,
    /// Margin for `leaseBefore`, in milliseconds.
    pub margin_before: u32,
}

/// An action that is waiting for approvals, or that was carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Proposal {
    /// Hash that coordinators approve. It is the SHA-256 of the payload with the proposal.
    pub hash: Hash,
    /// The proposed action.
    pub action: Action,
    /// Version of the set of coordinators at the time of the proposal. The proposal is void if the
    /// set changes.
    pub coordinator_set_version: u64,
    /// Ids of the keys of the coordinators who agreed, including the proposer.
    pub approvals: BTreeSet<KeyId>,
    /// Whether the action was carried out.
    pub done: bool,
}
