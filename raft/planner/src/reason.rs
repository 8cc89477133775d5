//! The typed reasons why a cluster does not fit, with what was found and what was wanted.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{
    ApiKind, ClusterStanding, Confidentiality, EvidenceKind, KubernetesVersion, Millis, Network,
    Operator, Schutzbedarf, Stage, Standing, Zone,
};
use verbund_model::{ClusterName, OrgName, SecretName, SiteName};

use crate::rule::Rule;

/// A reason why a cluster is not suitable for a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Reason {
    /// The site, or the organisation that runs it, was excluded.
    Excluded {
        /// Name of the site.
        site: SiteName,
    },
    /// The site is suspended, leaving or unknown.
    SiteStanding {
        /// Standing of the site. `null` if there is no such site.
        found: Option<Standing>,
    },
    /// The organisation that runs the site is not in good standing.
    OrganisationStanding {
        /// Name of the organisation. `null` if the site is not known.
        organisation: Option<OrgName>,
        /// Standing of the organisation. `null` if there is no such organisation.
        found: Option<Standing>,
    },
    /// A majority of voters has found the site lost.
    SiteLost {
        /// Name of the site.
        site: SiteName,
    },
    /// The cluster accepts no new workloads.
    ClusterStanding {
        /// Standing of the cluster.
        found: ClusterStanding,
    },
    /// The cluster's agent has not measured it yet.
    NotObserved,
    /// The cluster is not ready, as reported by its agent.
    NotReady {
        /// Problem of the cluster, as described by the agent.
        impairment: String,
    },
    /// The cluster is in another zone.
    Zone {
        /// Zone of the cluster.
        found: Zone,
        /// Required zone.
        wanted: Zone,
    },
    /// The cluster has another protection need.
    Schutzbedarf {
        /// Protection need of the cluster.
        found: Schutzbedarf,
        /// Required protection need.
        wanted: Schutzbedarf,
    },
    /// The cluster is not approved for data with this confidentiality.
    Confidentiality {
        /// Highest confidentiality for which the cluster is approved.
        found: Confidentiality,
        /// Required confidentiality.
        wanted: Confidentiality,
    },
    /// The cluster has another purpose.
    Stage {
        /// Purpose of the cluster.
        found: Stage,
        /// Required purpose.
        wanted: Stage,
    },
    /// The site is not in Germany, or its country is not known.
    Country {
        /// Country of the site. `null` if it is not known.
        found: Option<String>,
    },
    /// The site is not run by the public sector, or its operator is not known.
    PublicControl {
        /// Operator of the site. `null` if it is not known.
        found: Option<Operator>,
    },
    /// Required evidence is missing or has expired.
    Evidence {
        /// Standard that the evidence must attest.
        kind: EvidenceKind,
        /// End of the last evidence's validity, in milliseconds since 1970. `null` if there never
        /// was any.
        expired: Option<Millis>,
    },
    /// The cluster cannot be reached from all required networks.
    Networks {
        /// Networks from which the cluster can be reached.
        found: BTreeSet<Network>,
        /// Required networks from which it cannot be reached.
        missing: BTreeSet<Network>,
    },
    /// The cluster's Kubernetes version is too old or too new.
    Kubernetes {
        /// Version of the cluster.
        found: KubernetesVersion,
        /// Oldest version that the workload supports. `null` for no limit.
        min: Option<KubernetesVersion>,
        /// Newest version that the workload supports. `null` for no limit.
        max: Option<KubernetesVersion>,
    },
    /// The cluster does not support all required kinds of objects.
    ApiKinds {
        /// Kinds that the cluster does not support.
        missing: BTreeSet<ApiKind>,
    },
    /// The cluster does not allow all cluster-scoped kinds that the workload contains.
    ClusterKinds {
        /// Allowed kinds.
        found: BTreeSet<ApiKind>,
        /// Kinds of the workload that are not allowed.
        missing: BTreeSet<ApiKind>,
    },
    /// The cluster lacks required storage classes.
    StorageClasses {
        /// Storage classes of the cluster.
        found: BTreeSet<String>,
        /// Missing storage classes.
        missing: BTreeSet<String>,
    },
    /// The cluster lacks required ingress classes.
    IngressClasses {
        /// Ingress classes of the cluster.
        found: BTreeSet<String>,
        /// Missing ingress classes.
        missing: BTreeSet<String>,
    },
    /// The cluster lacks a required label, or has another value for it.
    Label {
        /// Key of the label.
        key: String,
        /// Value in the cluster. `null` if the cluster does not have the label.
        found: Option<String>,
        /// Required value.
        wanted: String,
    },
    /// The cluster's site is not among the sites that the workload allows.
    AllowedSites {
        /// Name of the cluster's site.
        found: SiteName,
        /// Names of the allowed sites.
        wanted: BTreeSet<SiteName>,
    },
    /// The Plattformbetreiber of the site refuses the workload because of its licence.
    LicenceVeto {
        /// Reason for the refusal.
        reason: String,
    },
    /// The customer has not consented to the processing of its data at the site.
    Consent {
        /// Name of the customer's organisation.
        customer: OrgName,
        /// Sites to which the customer has consented. `null` if there is no consent.
        found: Option<BTreeSet<SiteName>>,
        /// Name of the cluster's site.
        wanted: SiteName,
    },
    /// The cluster's site cannot open all secrets that the workload needs.
    Secrets {
        /// Name of the site.
        site: SiteName,
        /// Secrets that the site can open.
        found: BTreeSet<SecretName>,
        /// Secrets that are not sealed for the site, or not sealed at all yet.
        missing: BTreeSet<SecretName>,
    },
    /// The cluster does not have enough of an extended resource.
    ExtendedResource {
        /// Name of the resource.
        name: String,
        /// Free amount.
        found: u64,
        /// Required amount.
        wanted: u64,
    },
    /// The cluster does not have enough free capacity.
    Capacity {
        /// The resource that is short.
        resource: Compute,
        /// Free amount.
        found: u64,
        /// Required amount.
        wanted: u64,
    },
    /// The cluster has no open lease, so it may not run exclusive workloads.
    Lease {
        /// Last lease generation. `null` if the cluster never had a lease.
        closed: Option<u64>,
    },
    /// Another copy of the workload is at the same site.
    SameSite {
        /// Name of the site.
        site: SiteName,
        /// Name of the other copy's cluster.
        other: ClusterName,
    },
    /// The site is too close to the other copy.
    Distance {
        /// Name of the other copy's site.
        other: SiteName,
        /// Distance in whole kilometres. `null` if the position of one of the sites is not known.
        found: Option<u32>,
        /// Minimum distance in whole kilometres.
        wanted: u32,
        /// Whether an exception would allow this distance.
        exception: bool,
    },
    /// The cluster cannot take the snapshots of `data.snapshots`. Its agent is too old, or it has no
    /// default VolumeSnapshotClass.
    Snapshots {
        /// Storage classes of which it can take snapshots.
        found: BTreeSet<String>,
        /// Storage classes of which one must have snapshots. Empty for any.
        wanted: BTreeSet<String>,
    },
    /// The site does not host the workload's organisation on this cluster.
    NotHosted {
        /// Name of the site.
        site: SiteName,
        /// Name of the workload's organisation.
        organisation: OrgName,
    },
    /// The site has stopped the workload.
    Stopped {
        /// Name of the site.
        site: SiteName,
    },
    /// The workload does not fit into its organisation's share at the site.
    Share {
        /// The resource that the site limits.
        resource: Compute,
        /// Free amount of the share.
        found: u64,
        /// Required amount. A workload with 0 would have no quota, and is refused.
        wanted: u64,
    },
}

/// A compute resource of a cluster.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
pub enum Compute {
    /// CPU in thousandths of a core.
    CpuMillis,
    /// Memory in bytes.
    MemoryBytes,
    /// Persistent storage in bytes.
    StorageBytes,
    /// Number of pods.
    Pods,
}

impl Compute {
    /// All resources, in the order in which the planner stores amounts.
    pub const ALL: [Self; 4] = [Self::CpuMillis, Self::MemoryBytes, Self::StorageBytes, Self::Pods];
}

impl Reason {
    /// Returns the broken rule.
    #[must_use]
    pub const fn rule(&self) -> Rule {
        match self {
            Self::Excluded { .. } => Rule::Membership,
            Self::SiteStanding { .. } => Rule::SiteStanding,
            Self::OrganisationStanding { .. } => Rule::OrganisationStanding,
            Self::SiteLost { .. } => Rule::SitePresent,
            Self::ClusterStanding { .. } => Rule::ClusterStanding,
            Self::NotObserved | Self::NotReady { .. } => Rule::Observation,
            Self::Zone { .. } => Rule::Zone,
            Self::Schutzbedarf { .. } => Rule::Schutzbedarf,
            Self::Confidentiality { .. } => Rule::Confidentiality,
            Self::Stage { .. } => Rule::Stage,
            Self::Country { .. } => Rule::Country,
            Self::PublicControl { .. } => Rule::PublicControl,
            Self::Evidence { kind, .. } => match kind {
                EvidenceKind::Iso27001 => Rule::Iso27001,
                EvidenceKind::C5 => Rule::C5,
                EvidenceKind::CncfConformance => Rule::CncfConformance,
                EvidenceKind::ScsKaas => Rule::ScsKaas,
                EvidenceKind::DvsCluster => Rule::DvsCluster,
                // Workloads cannot demand documents.
                EvidenceKind::DvsSite | EvidenceKind::Document => Rule::DvsSite,
            },
            Self::Networks { .. } => Rule::Networks,
            Self::Kubernetes { .. } => Rule::Kubernetes,
            Self::ApiKinds { .. } | Self::Snapshots { .. } => Rule::ApiKinds,
            Self::ClusterKinds { .. } => Rule::ClusterKinds,
            Self::StorageClasses { .. } => Rule::StorageClasses,
            Self::IngressClasses { .. } => Rule::IngressClasses,
            Self::Label { .. } => Rule::Labels,
            Self::AllowedSites { .. } => Rule::AllowedSites,
            Self::LicenceVeto { .. } => Rule::LicenceVeto,
            Self::NotHosted { .. } => Rule::Hosting,
            Self::Stopped { .. } => Rule::Stopped,
            Self::Share { .. } => Rule::Share,
            Self::Consent { .. } => Rule::Consent,
            Self::Secrets { .. } => Rule::Secrets,
            Self::ExtendedResource { .. } => Rule::ExtendedResources,
            Self::Capacity { .. } => Rule::Capacity,
            Self::Lease { .. } => Rule::Lease,
            Self::SameSite { .. } => Rule::DistinctSites,
            Self::Distance { .. } => Rule::Distance,
        }
    }

    /// Returns the id of the standard behind the rule.
    #[must_use]
    pub const fn standard(&self) -> &'static str {
        self.rule().standard()
    }
}
