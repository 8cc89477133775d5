//! The resources of the replicated state.
//!
//! No type here skips fields or is untagged, because the same derives serve JSON and the binary
//! snapshot. Only [`WorkloadSpec`] has a binary form of its own.

mod address;
mod admission;
mod agent_report;
mod amounts;
mod authority;
mod away;
mod bundle;
mod catalogue;
mod change;
mod clearing;
mod cluster;
mod coordinator;
mod crypto;
mod data;
mod data_copy;
mod database_check;
mod directive;
mod exception;
mod federation;
mod finding;
mod hosting;
mod kind_names;
mod land;
mod maintenance;
mod names;
mod organisation;
mod outage;
mod place;
mod placement;
mod recovery;
mod repair;
mod replication;
mod review;
mod sealing;
mod secret;
mod settings;
mod sign_in;
mod site;
mod stored_data;
mod succession;
mod suspension;
mod task;
mod user;
mod words;
mod workload;

pub use address::{API_NETWORK, Address, AddressError};
pub use admission::{
    Admission, AdmissionRefusal, AdmissionRequest, Invitation, InvitationUse, Proofs,
};
pub use agent_report::{ObservationUpdate, RulesReport, StoredReport};
pub use amounts::Amounts;
pub use authority::{AuthorityPhase, AuthorityStep, SiteAuthority};
pub use away::NodeAbsence;
pub use bundle::{Bundle, BundlePart};
pub use catalogue::{CatalogueEntry, Policy};
pub use change::{ChangeKind, ChangeTicket, Coverage};
pub use clearing::Clearing;
pub use cluster::{
    Cluster, ClusterSpec, ClusterStanding, Evidence, EvidenceSubject, Lease, LicenceVeto,
    Observation, Presence,
};
pub use coordinator::{Appointment, CoordinatorLife, CoordinatorName, SiteSignature};
pub use crypto::{
    AlgorithmError, CryptoAbility, CryptoProfile, Group, NotUpwards, ProfileField, Suite,
};
pub use data::{Data, SnapshotClaim};
pub use data_copy::{
    CopiedSecret, DataCopy, DataReport, Discard, Discarded, FileGap, FileTrouble, Files,
    FilesReport, Handover, HandoverKind,
};
pub use database_check::{DatabaseCheck, Lag, Measurement, Stuck, WalEnd};
pub use directive::{
    DirectiveSignature, ExcludedSite, Order as DirectiveAction, RecordedDirective, SignedDirective,
};
pub use exception::{Exception, ExceptionSubject};
pub use federation::{
    Action, CoordinatorSet, Federation, Proposal, Timings, TimingsInForce, TimingsProfile,
};
pub use finding::ReportedFinding;
pub use hosting::{Allowance, Guest, Hosting, Share};
pub use kind_names::KindNames;
pub use land::{LAENDER, Land, LandError};
pub use maintenance::{Closed, Freeze, Maintenance, MaintenanceOf, Window, next_open};
pub use names::{ClusterAddresses, DnsZone, ServedName, ZoneUpdates};
pub use organisation::{Contact, LeaveStep, OrgRole, Organisation, Standing};
pub use outage::{Decider, LeaseLoss, Missing, Outage, OutageCause, OutageEvent, OutageStep};
pub use place::{
    ApiKind, Confidentiality, Coordinates, DistanceClass, EvidenceKind, KubernetesVersion, Network,
    Operator, Requirements, Schutzbedarf, SiteFacts, Stage, Zone,
};
pub use placement::{
    AwaitedDecision, Cause, CopyPhase, CopyReport, CopyRole, Incident, MembershipId, PlacedCopy,
    Placement, SignedFinding, Verdict, VoterFinding, Waiting,
};
pub use recovery::{Absence, AbsentNode, LogEnd, Recovery, SignedLogEnd};
pub use repair::{NewRoot, Repair};
pub use replication::{DatabaseCopy, DatabaseReport, Postgres, ReplicaState, Replication, Rows};
pub use review::EvidenceReview;
pub use sealing::{OrganisationKey, PublicSealingKey, SealedSignature};
pub use secret::{Recipient, Replacement, Sealed, SealedSecret};
pub use settings::{Access, BadSetting, Budget, Settings};
pub use sign_in::SignIn;
pub use site::{Der, Node, NodeStanding, Site};
pub use stored_data::{StoredData, StoredObject, Usage};
pub use succession::{Succession, Voucher};
pub use suspension::Suspension;
pub use task::Task;
pub use user::{KeyOwner, RegisteredKey, RoleBinding, User, UserRole};
pub(crate) use words::words;
pub use workload::{Consent, FailoverAuthority, FenceLevel, Mode, Standby, Workload, WorkloadSpec};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Milliseconds since 1970-01-01T00:00:00Z, as the log stamps them.
pub type Millis = u64;

/// A resource with its version and times.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Versioned<T> {
    /// Log index of the last change, which is the resource version for compare-and-set.
    pub version: u64,
    /// Time of the creation, in milliseconds since 1970.
    pub created: Millis,
    /// Time of the last change, in milliseconds since 1970.
    pub changed: Millis,
    /// The resource.
    pub value: T,
}

/// Reads an optional field of a command. Refuses `null`, as earlier releases refuse the whole field.
pub(crate) fn some<'de, T: Deserialize<'de>, D: serde::Deserializer<'de>>(
    from: D,
) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}
