//! The properties of sites and clusters, and the requirements of workloads, in the terms of the
//! Rahmenwerk.

use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Millis, words};

words! {
    /// A zone of the zone model (DVS-012-R02, Rahmenwerk 5.3.2). Each cluster is in exactly one.
    Zone {
        /// The cluster can be reached from the internet.
        External = "external",
        /// The cluster can be reached from networks of the administration.
        Internal = "internal",
        /// The cluster has raised protection.
        Raised = "raised",
    }
}

words! {
    /// The protection need by BSI standard 200-2. Each cluster has exactly one (Rahmenwerk 5.3.4),
    /// and runs only workloads with the same one.
    Schutzbedarf {
        /// Damage would be limited.
        Normal = "normal",
        /// Damage could be considerable.
        Hoch = "hoch",
        /// Damage could threaten the existence of the organisation.
        SehrHoch = "sehr-hoch",
    }
}

words! {
    /// The confidentiality of data, from the lowest level to the highest. A cluster may process
    /// data up to its own level.
    Confidentiality {
        /// Data for everybody.
        Public = "public",
        /// Data for use within the administration.
        Internal = "internal",
        /// Personal data and other official secrets.
        Confidential = "confidential",
        /// Classified data for official use only (Verschlusssache – nur für den Dienstgebrauch).
        VsNfd = "vs-nfd",
    }
}

words! {
    /// The purpose of a cluster or workload. Development and production never share a cluster
    /// (Rahmenwerk 5.3.4).
    Stage {
        /// Development.
        Development = "development",
        /// Tests and acceptance.
        Test = "test",
        /// Production.
        Production = "production",
    }
}

words! {
    /// A network from which a cluster can be reached (DVS-011-R02).
    Network {
        /// The internet.
        Internet = "internet",
        /// The networks of the Bund (Netze des Bundes).
        Ndb = "ndb",
        /// The network that connects Bund and Länder (Netze des Bundes – Verbindungsnetz,
        /// IT-NetzG).
        NdbVn = "ndb-vn",
        /// The network of a Land.
        Landesnetz = "landesnetz",
        /// A municipal network.
        Kommunalnetz = "kommunalnetz",
    }
}

words! {
    /// The kind of organisation that runs a site (DVS-003-R02).
    Operator {
        /// The public sector.
        Public = "public",
        /// A private company.
        Private = "private",
    }
}

words! {
    /// The distance between two sites (BSI, Kriterien für die Standortwahl).
    DistanceClass {
        /// Any other site.
        Betriebsredundant = "betriebsredundant",
        /// 100 to 200 km. This requires a written reason and an exception.
        GeoredundantMitBegruendung = "georedundant-mit-begruendung",
        /// At least 200 km.
        Georedundant = "georedundant",
    }
}

words! {
    /// A standard that evidence attests.
    EvidenceKind {
        /// ISO 27001 on the basis of IT-Grundschutz (DVS-005-R01).
        Iso27001 = "iso-27001-grundschutz",
        /// C5 of the BSI (DVS-006-R01).
        C5 = "c5",
        /// Conformance of a cluster with Kubernetes, as certified by the CNCF (DVS-004-R01).
        CncfConformance = "cncf-conformance",
        /// The standard of Sovereign Cloud Stack (SCS) for Kubernetes as a service.
        ScsKaas = "scs-kaas",
        /// A measurement has shown that a cluster keeps the federation's rules. Only nodes of its
        /// site write it.
        DvsCluster = "dvs-cluster",
        /// The same for a site.
        DvsSite = "dvs-site",
        /// A document that a rule of the federation asks for.
        Document = "document",
    }
}

impl EvidenceKind {
    /// The kinds that nodes write and renew.
    pub const MEASURED: [Self; 2] = [Self::DvsCluster, Self::DvsSite];

    #[must_use]
    pub fn is_measured(self) -> bool {
        Self::MEASURED.contains(&self)
    }

    /// Returns true if it belongs to the federation's rules, which need log format 7.
    #[must_use]
    pub fn is_of_rules(self) -> bool {
        self.is_measured() || self == Self::Document
    }

    /// Returns how long before its end people are warned, if that is `usual` for certificates.
    /// Measured evidence always ends within days, so its node warns when it cannot renew it.
    #[must_use]
    pub fn notice(self, usual: Millis) -> Millis {
        if self.is_measured() { 0 } else { usual }
    }
}

/// A position on the earth (WGS 84), in millionths of a degree.
// The state contains no floating-point numbers.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Coordinates {
    /// Degrees north times 1,000,000, from −90,000,000 to 90,000,000.
    pub latitude: i32,
    /// Degrees east times 1,000,000, from −180,000,000 to 180,000,000.
    pub longitude: i32,
}

impl Coordinates {
    /// Returns true if both are valid degrees.
    #[must_use]
    pub const fn is_well_formed(&self) -> bool {
        self.latitude.unsigned_abs() <= 90_000_000 && self.longitude.unsigned_abs() <= 180_000_000
    }
}

/// The properties of a site that determine which workloads may run there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SiteFacts {
    /// Position of the site.
    pub coordinates: Coordinates,
    /// Country in which the site is located, as an ISO 3166-1 code. Workloads run only in `DE`
    /// (DVS-002-R01).
    pub country: String,
    /// Kind of organisation that runs the site.
    pub operator: Operator,
    /// Whether the site is available as a fallback data centre (DVS-020-R01/ARZ).
    pub fallback: bool,
}

/// A kind of Kubernetes objects.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ApiKind {
    /// API group. Empty for the core group.
    #[serde(default)]
    pub group: String,
    /// API version, such as `v1`.
    pub version: String,
    /// Name of the kind, such as `Deployment`.
    pub kind: String,
}

impl fmt::Display for ApiKind {
    /// Writes `apps/v1/Deployment` or `v1/Service`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.group.is_empty() {
            write!(f, "{}/{}", self.version, self.kind)
        } else {
            write!(f, "{}/{}/{}", self.group, self.version, self.kind)
        }
    }
}

/// A version of Kubernetes.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KubernetesVersion {
    /// Major version.
    pub major: u16,
    /// Minor version.
    pub minor: u16,
}

impl fmt::Display for KubernetesVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)
    }
}

/// A workload's requirements for its clusters and their sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Requirements {
    /// Zone of the cluster (DVS-012).
    pub zone: Zone,
    /// Protection need of the workload. The cluster must have exactly the same one.
    pub schutzbedarf: Schutzbedarf,
    /// Confidentiality of the data. The cluster must be approved for this or a higher level.
    pub confidentiality: Confidentiality,
    /// Purpose of the workload. The cluster must have the same one.
    pub stage: Stage,
    /// Networks from which the cluster must be reachable (DVS-011).
    #[serde(default)]
    pub networks: BTreeSet<Network>,
    /// Whether the workload is important, so that only sites run by the public sector may run it
    /// (DVS-003).
    #[serde(default)]
    pub important: bool,
    /// Oldest Kubernetes version that the workload supports. `null` for no limit.
    #[serde(default)]
    pub kubernetes_min: Option<KubernetesVersion>,
    /// Newest Kubernetes version that the workload supports. `null` for no limit.
    #[serde(default)]
    pub kubernetes_max: Option<KubernetesVersion>,
    /// Kinds of objects that the cluster must support.
    #[serde(default)]
    pub kinds: BTreeSet<ApiKind>,
    /// Storage classes that the cluster must have.
    #[serde(default)]
    pub storage_classes: BTreeSet<String>,
    /// Ingress classes that the cluster must have.
    #[serde(default)]
    pub ingress_classes: BTreeSet<String>,
    /// Valid evidence that the cluster or its site must have.
    #[serde(default)]
    pub evidence: BTreeSet<EvidenceKind>,
    /// Resources that one copy uses.
    pub amounts: super::Amounts,
    /// Only these sites may run the workload. Empty for all sites.
    #[serde(default)]
    pub sites: BTreeSet<crate::SiteName>,
    /// Labels that the cluster must have.
    #[serde(default)]
    pub labels: std::collections::BTreeMap<String, String>,
}
