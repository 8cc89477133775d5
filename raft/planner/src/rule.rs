//! The hard rules for places, each with the standard behind it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

macro_rules! rules {
    ($($(#[$doc:meta])* $name:ident => $standard:literal,)*) => {
        /// A rule that every place for a workload must meet.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "camelCase")]
        pub enum Rule {
            $($(#[$doc])* $name,)*
        }

        impl Rule {
            /// Every rule, in the order in which they are tried.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// Returns the id of the standard behind it: a DVS or BSI id, a chapter of the
            /// Rahmenwerk, an invariant of Verbund, or `Verbund` for a rule of its own.
            #[must_use]
            pub const fn standard(self) -> &'static str {
                match self { $(Self::$name => $standard,)* }
            }
        }
    };
}

rules! {
    /// Neither the site nor its organisation was excluded.
    Membership => "I7",
    /// The site is in good standing.
    SiteStanding => "Rahmenwerk 4.3",
    /// The organisation that runs the site is in good standing.
    OrganisationStanding => "Rahmenwerk 4.3",
    /// The site is not lost.
    SitePresent => "I14",
    /// The cluster accepts new workloads.
    ClusterStanding => "DVS-008-R01",
    /// The cluster's agent has measured it and reports it as ready.
    Observation => "DVS-004-R01",
    /// The cluster is in the required zone.
    Zone => "DVS-012-R02",
    /// The cluster has exactly the protection need of the workload.
    Schutzbedarf => "Rahmenwerk 5.3.4",
    /// The cluster is approved for data with the workload's confidentiality.
    Confidentiality => "Rahmenwerk 5.3.4",
    /// The cluster has the same purpose as the workload. Development and production never share a
    /// cluster.
    Stage => "Rahmenwerk 5.3.4",
    /// The site is in Germany.
    Country => "DVS-002-R01",
    /// The site is run by the public sector, if the workload is important.
    PublicControl => "DVS-003-R02",
    /// There is a valid ISO 27001 certificate on the basis of IT-Grundschutz, if the workload
    /// requires it.
    Iso27001 => "DVS-005-R01",
    /// There is a valid C5 attestation, if the workload requires it.
    C5 => "DVS-006-R01",
    /// The cluster is certified by the CNCF as conformant, if the workload requires it.
    CncfConformance => "DVS-004-R01",
    /// The cluster meets the SCS standard for Kubernetes as a service, if the workload requires it.
    ScsKaas => "SCS-KaaS",
    /// The cluster keeps the federation's rules, if the workload or the federation requires it.
    DvsCluster => "Rahmenwerk U7",
    /// The site keeps the federation's rules, if the workload or the federation requires it.
    DvsSite => "Rahmenwerk U7",
    /// The cluster can be reached from all required networks.
    Networks => "DVS-011-R02",
    /// The workload supports the cluster's Kubernetes version.
    Kubernetes => "DVS-004-R01",
    /// The cluster supports all required kinds of objects.
    ApiKinds => "DVS-004-R01",
    /// The Plattformbetreiber allows all cluster-scoped kinds that the workload contains.
    ClusterKinds => "APP.4.4.A1",
    /// The cluster has all required storage classes.
    StorageClasses => "DVS-004-R01",
    /// The cluster has all required ingress classes.
    IngressClasses => "DVS-004-R01",
    /// The cluster has all required labels.
    Labels => "DVS-009-R01",
    /// The site is among those that the Softwarebetreiber allows.
    AllowedSites => "DVS-009-R01",
    /// The Plattformbetreiber has not refused the workload because of its licence.
    LicenceVeto => "Rahmenwerk 5.4",
    /// The site hosts the workload's organisation, or one above it, on this cluster.
    Hosting => "Verbund",
    /// The site has not stopped the workload.
    Stopped => "Verbund",
    /// The workload fits into its organisation's share at the site.
    Share => "Verbund",
    /// The customer has consented to the processing of its data at the site.
    Consent => "Rahmenwerk 4.2",
    /// The site can open all secrets that the workload needs.
    Secrets => "I9",
    /// The cluster has enough free extended resources, such as accelerators.
    ExtendedResources => "DVS-008-R01",
    /// The cluster has enough measured capacity that others neither use nor have reserved.
    Capacity => "DVS-008-R01",
    /// The cluster has an open lease, if the workload is exclusive.
    Lease => "I5",
    /// The copies of a workload are at different sites.
    DistinctSites => "APP.4.4.A19",
    /// The standby is far enough from the active copy.
    Distance => "DVS-020-R01/ARZ",
}

impl Rule {
    /// Returns true if running copies must leave when this rule is broken, even if there is no
    /// other place. The other rules only keep new copies away, and move running ones if another
    /// place is found.
    #[must_use]
    pub const fn binds_what_runs(self) -> bool {
        matches!(
            self,
            Self::Membership
                | Self::Zone
                | Self::Schutzbedarf
                | Self::Confidentiality
                | Self::Stage
                | Self::Consent
                | Self::Stopped
        )
    }

    /// Returns true if the rule is about a temporary condition. Running copies are not moved
    /// because of it.
    #[must_use]
    pub const fn is_momentary(self) -> bool {
        matches!(
            self,
            Self::SitePresent
                | Self::DvsCluster
                | Self::DvsSite
                | Self::ClusterStanding
                | Self::Observation
                | Self::ExtendedResources
                | Self::Capacity
                | Self::Share
                | Self::Lease
        )
    }
}
