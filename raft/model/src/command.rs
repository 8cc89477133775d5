//! The changes that an author can request. `verbund-machine::authority` defines who may use which.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::catalogue::{OrderName, OrderStep};
use crate::document::Document;
use crate::id::{
    CatalogueName, ClusterName, EvidenceName, ExceptionName, FindingName, Hash, KeyId, NodeId,
    OrgName, SecretName, SiteName, TicketName, UserId, WorkloadName,
};
use crate::key::PublicKey;
use crate::resource::{
    Action, Address, AdmissionRequest, AuthorityStep, BundlePart, Clearing, ClusterSpec, Consent,
    CoordinatorSet, CopyReport, Coverage, DataReport, DatabaseReport, Der, Discarded, Evidence,
    ExceptionSubject, Group, Land, LeaveStep, LicenceVeto, Maintenance, Millis, Observation,
    ObservationUpdate, OrgRole, Proofs, Recipient, Replacement, ReportedFinding, RulesReport,
    Sealed, SignedDirective, SignedFinding, SiteFacts, SiteSignature, StoredReport, Suite,
    UserRole, VoterFinding, WorkloadSpec,
};
use crate::view::Kind;
use crate::written::WrittenResource;

/// A change that an author requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
#[allow(clippy::large_enum_variant, reason = "only one command is in memory at a time")]
pub enum Command {
    /// Any author except an invitation opens the session that the statement names.
    OpenSession {},

    /// A coordinator proposes an action on which m coordinators must agree, and approves it first.
    Propose {
        /// The proposed action.
        action: Action,
    },
    /// A coordinator approves a request for admission or a proposal. Each needs m approvals.
    Approve {
        /// Hash of the request or proposal.
        subject: Hash,
    },

    /// A coordinator invites a site.
    Invite {
        /// The one-time key of the invitation (P-256).
        key: PublicKey,
        /// Name of the site.
        site: SiteName,
        /// Name of the organisation that runs the site. It must exist.
        organisation: OrgName,
        /// End of the invitation, in milliseconds since 1970.
        expires: Millis,
    },
    /// A coordinator withdraws an open invitation.
    RevokeInvitation {
        /// Id of the invitation's one-time key.
        invitation: KeyId,
    },
    /// A coordinator permanently refuses a request for admission. The site can apply again with a
    /// new invitation.
    RefuseAdmission {
        /// Hash of the request. It must not have been admitted.
        request: Hash,
        /// Reason that the site sees, 1 to 1,000 characters.
        reason: String,
    },
    /// A coordinator creates an organisation with its first administrator.
    CreateOrganisation {
        /// Name of the organisation.
        name: OrgName,
        /// Name of the organisation as people write it.
        display_name: String,
        /// Roles of the organisation.
        roles: BTreeSet<OrgRole>,
        /// Id of the first administrator.
        administrator: UserId,
        /// Key of the administrator (P-256).
        administrator_key: PublicKey,
    },
    /// A coordinator suspends an organisation.
    SuspendOrganisation {
        /// Name of the organisation.
        name: OrgName,
    },
    /// A coordinator resumes a suspended organisation.
    ResumeOrganisation {
        /// Name of the organisation.
        name: OrgName,
    },

    /// A coordinator suspends a site. The site stays a member. Nothing new is placed there, and
    /// running workloads leave by planned moves.
    SuspendSite {
        /// Name of the site.
        name: SiteName,
    },
    /// A coordinator resumes a suspended site.
    ResumeSite {
        /// Name of the site.
        name: SiteName,
    },
    /// A node or coordinator records a directive that m coordinators have signed. The daemons
    /// already enforce it. Its signatures are the proof, so any node or coordinator may submit it.
    RecordDirective {
        /// The signed directive.
        directive: SignedDirective,
    },

    /// An administrator creates an organisation below its own.
    CreateSubOrganisation {
        /// Name of the parent organisation, which is the author's.
        parent: OrgName,
        /// Name of the new organisation.
        name: OrgName,
        /// Name of the new organisation as people write it.
        display_name: String,
        /// Roles of the new organisation. The parent organisation must have all of them.
        roles: BTreeSet<OrgRole>,
        /// Id of the first administrator.
        administrator: UserId,
        /// Key of the administrator (P-256).
        administrator_key: PublicKey,
    },
    /// An administrator creates a user with a first key.
    CreateUser {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the new user.
        user: UserId,
        /// Key of the user (P-256).
        key: PublicKey,
    },
    /// An administrator deletes a user with all role bindings, and revokes all keys of the user.
    DeleteUser {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the user.
        user: UserId,
    },
    /// An administrator registers another key of a user.
    AddUserKey {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the user.
        user: UserId,
        /// The new key (P-256).
        key: PublicKey,
    },
    /// An administrator permanently revokes a user's key.
    RevokeUserKey {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the key.
        key: KeyId,
    },
    /// An administrator gives a user a role. If the user already has it, the sites are replaced.
    BindRole {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the user.
        user: UserId,
        /// The role.
        role: UserRole,
        /// Sites to which the role is limited. Empty for all sites of the organisation.
        sites: BTreeSet<SiteName>,
    },
    /// An administrator withdraws a role from a user.
    UnbindRole {
        /// Name of the user's organisation.
        organisation: OrgName,
        /// Id of the user.
        user: UserId,
        /// The role.
        role: UserRole,
    },

    /// An administrator carries out one step by which the organisation, or one of its sites, leaves
    /// the federation in good order.
    Leave {
        /// Name of the organisation.
        organisation: OrgName,
        /// Name of the site that leaves. `null` if the organisation leaves with all its sites.
        site: Option<SiteName>,
        /// The step.
        step: LeaveStep,
    },

    /// An invitation requests the admission of the invited site.
    RequestAdmission {
        /// The site's description of itself.
        request: AdmissionRequest,
        /// Proofs that the site has the keys in the request.
        proofs: Proofs,
    },

    /// A Plattformbetreiber changes the Land of its site.
    UpdateSite {
        /// Name of the site.
        site: SiteName,
        /// Land in which the site is located.
        land: Land,
    },
    /// A Plattformbetreiber carries out one step to replace the issuing CA of its site.
    RotateAuthority {
        /// Name of the site.
        site: SiteName,
        /// The step.
        step: AuthorityStep,
    },
    /// A Plattformbetreiber replaces the sealing key of its site. From then on, others seal secrets
    /// for the new key.
    ReplaceSealingKey {
        /// Name of the site.
        site: SiteName,
        /// The new sealing key (P-384).
        key: PublicKey,
    },
    /// A Plattformbetreiber adds a node to its site.
    AddNode {
        /// Name of the site.
        site: SiteName,
        /// Signing key of the node (P-256).
        key: PublicKey,
        /// Addresses of the node.
        addresses: Vec<Address>,
        /// Signature of the site's issuing CA. It covers
        /// `PAE("application/vnd.verbund.node.v1", body)`, where the body consists of the
        /// federation's id, the site's name and the node's key, separated by line feeds.
        issuing_proof: Der,
        /// Signature of the node's key over the same bytes.
        node_proof: Der,
    },
    /// A Plattformbetreiber changes the addresses of a node of its site.
    UpdateNode {
        /// Id of the node.
        node: NodeId,
        /// All addresses of the node.
        addresses: Vec<Address>,
    },
    /// A Plattformbetreiber permanently removes a node of its site.
    RemoveNode {
        /// Id of the node.
        node: NodeId,
    },

    /// A Cloud-Service-Anbieter creates or replaces a catalogue entry of its organisation.
    ApplyCatalogueEntry {
        /// Name of the entry.
        name: CatalogueName,
        /// Name of the author's organisation.
        organisation: OrgName,
        /// Version of the schema that the document follows. With 2, a document with `plans` or
        /// `promises` must be a complete offer, which customers can order.
        schema_version: u32,
        /// Description of the offered service.
        document: Document,
    },
    /// A Cloud-Service-Anbieter deletes a catalogue entry of its organisation; a coordinator any entry.
    DeleteCatalogueEntry {
        /// Name of the entry.
        name: CatalogueName,
    },

    /// A Plattformbetreiber sets the properties of its site that determine which workloads it may run.
    SetSiteFacts {
        /// Name of the site.
        site: SiteName,
        /// Coordinates, country and operator of the site, and whether it is a fallback data centre.
        facts: SiteFacts,
    },
    /// A Plattformbetreiber sets the times at which planned moves to and from its site may happen.
    SetSiteMaintenance {
        /// Name of the site.
        site: SiteName,
        /// Maintenance windows and freezes. Without any, planned moves may happen at any time.
        maintenance: Maintenance,
    },
    /// An administrator sets the times for planned moves of the organisation's workloads.
    SetOrganisationMaintenance {
        /// Name of the organisation.
        organisation: OrgName,
        /// Maintenance windows and freezes. Without any, planned moves may happen at any time.
        maintenance: Maintenance,
    },
    /// A Plattformbetreiber registers a cluster of its site, or changes its description.
    ApplyCluster {
        /// Name of the cluster.
        name: ClusterName,
        /// Name of the cluster's site. It cannot be changed later.
        site: SiteName,
        /// Description of the cluster.
        spec: ClusterSpec,
        /// Signing key of the cluster's agent (P-256). A new key revokes the previous one.
        agent_key: PublicKey,
    },
    /// A Plattformbetreiber stops or resumes the placement of workloads on a cluster of its site.
    CordonCluster {
        /// Name of the cluster.
        name: ClusterName,
        /// Whether new workloads are kept away from the cluster.
        cordoned: bool,
    },
    /// A Plattformbetreiber removes a cluster of its site. It must not have copies of workloads.
    RemoveCluster {
        /// Name of the cluster.
        name: ClusterName,
    },
    /// A Plattformbetreiber registers or replaces evidence of its site or cluster.
    ApplyEvidence {
        /// The evidence.
        evidence: Evidence,
    },
    /// A Plattformbetreiber deletes evidence of its site or cluster.
    DeleteEvidence {
        /// Name of the evidence.
        name: EvidenceName,
    },
    /// A Plattformbetreiber refuses to run a workload at its site because of its licence.
    SetLicenceVeto {
        /// The licence veto.
        veto: LicenceVeto,
    },
    /// A Plattformbetreiber withdraws a licence veto.
    LiftLicenceVeto {
        /// Name of the site.
        site: SiteName,
        /// Name of the workload.
        workload: WorkloadName,
    },
    /// A Plattformbetreiber confirms that a copy in a cluster of its site has stopped and will not
    /// start again. For an excluded site, a coordinator confirms it.
    ConfirmFence {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the cluster.
        cluster: ClusterName,
        /// Epoch of the copy.
        epoch: u64,
    },

    /// A Softwarebetreiber creates or replaces a workload of its organisation. It is placed at once.
    ApplyWorkload {
        /// Name of the workload.
        name: WorkloadName,
        /// Name of the author's organisation.
        organisation: OrgName,
        /// Name of the organisation whose data the workload processes. `null` if this is the
        /// author's organisation.
        customer: Option<OrgName>,
        /// The desired state of the workload.
        spec: WorkloadSpec,
        /// Hash of the plan that the author has seen. The command is refused if the plan has
        /// changed. `null` accepts any plan.
        expect: Option<Hash>,
        /// Reason for an emergency change. With it, running copies may move outside of the
        /// maintenance windows if necessary.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        emergency: Option<String>,
    },
    /// A Softwarebetreiber deletes its workload. Its copies stop, and its placement ends with them.
    DeleteWorkload {
        /// Name of the workload.
        name: WorkloadName,
    },
    /// A Softwarebetreiber seals a secret of its workload. This creates the secret, replaces its
    /// values, or seals the same values again.
    ApplySecret {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the secret.
        name: SecretName,
        /// The sealed values. The author seals them before sending them.
        sealed: Sealed,
        /// Whether the author declares that the values are the same as in the previous revision.
        /// Pods then do not restart, and `confirmReplacement` does not count the values as new.
        same_values: bool,
        /// Whether the Plattformbetreiber of a recipient may seal the secret for further sites.
        delegated: bool,
    },
    /// A recipient's Plattformbetreiber seals a secret for its new key, or if delegated for others.
    ResealSecret {
        /// Name of the author's site, which must be a recipient.
        site: SiteName,
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the secret.
        name: SecretName,
        /// Present revision of the secret. It stays the same.
        revision: u64,
        /// The additional recipients, by name of the site.
        recipients: BTreeMap<SiteName, Recipient>,
    },
    /// A Softwarebetreiber deletes a secret that its workload no longer needs.
    DeleteSecret {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the secret.
        name: SecretName,
    },
    /// A Softwarebetreiber moves a workload without waiting for the old copy to stop, usually
    /// because its cluster is lost.
    Failover {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the target cluster. `null` selects the standby, or the best place.
        to: Option<ClusterName>,
        /// Whether recent writes may be lost that the old copy has not passed on. Must be `true` if
        /// the old copy is not lost.
        accept_loss: bool,
    },
    /// A Softwarebetreiber moves a workload as planned. The old copy stops before the new one
    /// starts, and no data is lost.
    Relocate {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the target cluster.
        to: ClusterName,
        /// Reason for an emergency change. With it, the move waits for no maintenance window.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        emergency: Option<String>,
    },
    /// A Softwarebetreiber begins a planned move back to the cluster where a workload ran before.
    Failback {
        /// Name of the workload.
        workload: WorkloadName,
        /// Reason for an emergency change. With it, the move waits for no maintenance window.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        emergency: Option<String>,
    },
    /// A Softwarebetreiber moves a workload to its standby, for practice. This is a planned move.
    StartDrill {
        /// Name of the workload.
        workload: WorkloadName,
        /// Reason for an emergency change. With it, the move waits for no maintenance window.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        emergency: Option<String>,
    },
    /// A Softwarebetreiber requests an exception from a rule for its workload, or a
    /// Plattformbetreiber for its cluster or site.
    RequestException {
        /// Name of the exception.
        name: ExceptionName,
        /// The rule, such as `georedundancy`.
        rule: String,
        /// Name of the workload, or `cluster/NAME`, or `site/NAME`.
        #[serde(rename = "workload")]
        subject: ExceptionSubject,
        /// Reason for the exception.
        reason: String,
        /// End of the exception, in milliseconds since 1970.
        until: Millis,
    },
    /// A coordinator approves an exception. Two coordinators must approve it.
    ApproveException {
        /// Name of the exception.
        name: ExceptionName,
    },
    /// A Softwarebetreiber opens a standard change. Automatic moves or releases use it until it ends.
    OpenChange {
        /// Name of the change. The beginnings `chg-` and `inc-` are reserved for the federation.
        name: TicketName,
        /// Name of the workload.
        workload: WorkloadName,
        /// Description of the change.
        description: String,
        /// What the change allows (default: `failovers`). Needs log format 7.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[serde(deserialize_with = "crate::resource::some")]
        #[schemars(with = "Coverage")]
        covers: Option<Coverage>,
    },
    /// A Softwarebetreiber closes a standard change, or an emergency change after its review.
    CloseChange {
        /// Name of the change.
        name: TicketName,
        /// Result of the review. Required for an emergency change.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        review: String,
    },
    /// A Softwarebetreiber closes an incident that does not end by itself.
    CloseIncident {
        /// Name of the incident.
        name: TicketName,
    },

    /// A Cloud-Service-Kunde consents to the processing of its data at certain sites, or changes them.
    GiveConsent {
        /// The consent.
        consent: Consent,
    },
    /// A Cloud-Service-Kunde withdraws its consent.
    WithdrawConsent {
        /// Name of the workload.
        workload: WorkloadName,
    },

    /// A node submits a verdict, with the statements of enough voters.
    SubmitVerdict {
        /// The fact that the voters state.
        finding: VoterFinding,
        /// The signed statements of the voters.
        statements: Vec<SignedFinding>,
        /// When the node last heard the site or agent, in milliseconds since 1970. Needs log format 8.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[serde(deserialize_with = "crate::resource::some")]
        #[schemars(with = "Millis")]
        last_contact: Option<Millis>,
    },
    /// A node opens the next generation of a cluster's lease.
    OpenLease {
        /// Name of the cluster.
        cluster: ClusterName,
        /// The new lease generation, which is the last one plus 1.
        generation: u64,
        /// Statement of a voter that it refuses the present generation. Required if that generation
        /// is still open. The new generation then replaces it, and the copies continue under the
        /// new one.
        refusal: Option<SignedFinding>,
    },
    /// A node requests plans for the next workloads that a verdict affects.
    PlanNext {
        /// Log index of the verdict.
        verdict: u64,
    },
    /// A node requests a new plan for a workload whose placement is due for a change.
    Replan {
        /// Name of the workload.
        workload: WorkloadName,
    },

    /// A node reports the algorithms that it supports, if the state does not list exactly these.
    ReportCrypto {
        /// Supported key exchange groups.
        groups: BTreeSet<Group>,
        /// Supported cipher suites.
        suites: BTreeSet<Suite>,
    },

    /// An agent registers its start. The start's number is the `version` in the outcome, which is
    /// the log index of the entry. From then on, voters renew the cluster's lease only for this
    /// start.
    RegisterStart {
        /// Name of the cluster.
        cluster: ClusterName,
    },
    /// An agent reports the measured state of its cluster.
    Observe {
        /// Name of the cluster.
        cluster: ClusterName,
        /// The measured state.
        observation: Observation,
    },
    /// An agent reports the state of copies in its cluster.
    ReportCopies {
        /// Name of the cluster.
        cluster: ClusterName,
        /// The state of each copy.
        copies: Vec<CopyReport>,
    },
    /// An agent confirms that a copy has stopped. Either the kubelet confirmed this, or all
    /// permissions of its guards have expired.
    Receipt {
        /// Name of the cluster.
        cluster: ClusterName,
        /// Name of the workload.
        workload: WorkloadName,
        /// Epoch of the copy.
        epoch: u64,
    },

    /// A coordinator shows that its key is in use, after a year without any change or approval.
    ProveCoordinator {},
    /// A node removes a coordinator's key from the set of coordinators, because it lapsed long ago.
    RetireCoordinator {
        /// Id of the key.
        key: KeyId,
    },
    /// Any author except an invitation submits signatures of sites that appoint coordinators
    /// because fewer than m are left. The signatures are the proof, so they may come from any of
    /// these authors.
    AppointCoordinators {
        /// The new coordinators. The version must be the present one plus 1.
        coordinators: CoordinatorSet,
        /// Signatures of the sites.
        signatures: Vec<SiteSignature>,
    },
    /// A Plattformbetreiber withdraws the signature of its site from an appointment.
    WithdrawAppointment {
        /// Name of the site.
        site: SiteName,
        /// Hash of the appointment.
        appointment: Hash,
    },
    /// A coordinator objects to an appointment, also with a lapsed key. The objections of m
    /// coordinators stop it.
    ObjectToAppointment {
        /// Hash of the appointment.
        appointment: Hash,
    },
    /// A node puts appointed coordinators into office after the notice period.
    InstallCoordinators {
        /// Hash of the appointment.
        appointment: Hash,
    },
    /// A node confirms that it trusts the new trust anchor of a site.
    ConfirmAnchor {
        /// Name of the site.
        site: SiteName,
        /// Id of the new anchor's key.
        anchor: KeyId,
    },
    /// A Plattformbetreiber reports a weakness at its site.
    ReportFinding {
        /// The finding.
        finding: ReportedFinding,
    },
    /// A Plattformbetreiber deletes a finding about its site after the weakness has been fixed.
    DeleteFinding {
        /// Name of the finding.
        name: FindingName,
    },
    /// A coordinator signs a proposed directive. The directive takes effect with the signature of
    /// the m-th coordinator.
    SignDirective {
        /// Hash of the proposal.
        proposal: Hash,
        /// Raw signature `r ‖ s` with the smaller `s`, by the author's key. It covers
        /// `PAE("application/vnd.verbund.directive.v1+json", payload)`, with the payload of the
        /// proposed directive.
        signature: Der,
    },
    /// A coordinator, or the Plattformbetreiber of a site, declares the keys of other coordinators
    /// lost, because fewer than m are left. If such a key signs anything within 30 days, its
    /// declaration ends.
    DeclareLost {
        /// Ids of the lost keys.
        keys: BTreeSet<KeyId>,
        /// Name of the site for which a Plattformbetreiber makes the declaration. Absent if the
        /// author is a coordinator.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        site: Option<SiteName>,
    },
    /// An administrator changes the name or contact of its organisation. Missing fields stay.
    UpdateOrganisation {
        /// Name of the organisation.
        organisation: OrgName,
        /// Name of the organisation as people write it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        display_name: Option<String>,
        /// Contact details for people. An empty text deletes them.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        contact: Option<String>,
    },
    /// A coordinator sets the roles of an organisation. For a sub-organisation, the administrator
    /// of its parent organisation sets them.
    SetOrganisationRoles {
        /// Name of the organisation.
        organisation: OrgName,
        /// The new roles, which replace all previous ones.
        roles: BTreeSet<OrgRole>,
    },
    /// A Softwarebetreiber agrees to take over a workload that is proposed for its organisation.
    TakeWorkload {
        /// Hash of the proposal.
        proposal: Hash,
    },
    /// An author withdraws its approval of a proposal that is not complete yet. A proposal without
    /// approvals is deleted.
    WithdrawApproval {
        /// Hash of the proposal.
        proposal: Hash,
    },
    /// A coordinator accepts or rejects evidence. Rejected evidence is invalid until a coordinator
    /// accepts it or its replacement.
    ReviewEvidence {
        /// Name of the evidence.
        name: EvidenceName,
        /// Whether the evidence is accepted.
        accepted: bool,
        /// Reason, up to 1,000 characters. Required for a rejection.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        reason: String,
    },
    /// A Softwarebetreiber reports a problem with its workload, or a Cloud-Service-Kunde with a
    /// workload that processes its data. The incident stays open until it is closed.
    OpenIncident {
        /// Name of the incident. Names that begin with `chg-` or `inc-` are reserved for the
        /// federation.
        name: TicketName,
        /// Name of the workload.
        workload: WorkloadName,
        /// Description of the problem.
        reason: String,
        /// Name of the customer that reports the incident. Absent if the workload's organisation
        /// reports it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        customer: Option<OrgName>,
    },
    /// Creates a resource that is written as a whole, or replaces the resource of the same name.
    /// The kind determines the required role.
    Apply {
        /// The resource.
        resource: WrittenResource,
    },
    /// Deletes a resource that is written as a whole. The kind determines the required role.
    Delete {
        /// Kind of the resource.
        kind: Kind,
        /// Name of the resource.
        name: String,
    },
    /// A coordinator ends an exception at once, or refuses one that has not been approved yet.
    EndException {
        /// Name of the exception.
        name: ExceptionName,
        /// Reason, 1 to 1,000 characters.
        reason: String,
    },
    /// An agent reports on the database of a workload in its cluster.
    ReportDatabase {
        /// Name of the cluster.
        cluster: ClusterName,
        /// Name of the workload.
        workload: WorkloadName,
        /// The report.
        report: DatabaseReport,
    },
    /// A Cloud-Service-Kunde or a Cloud-Service-Anbieter takes one step of an order.
    Order {
        /// Name of the order.
        name: OrderName,
        /// The step.
        step: OrderStep,
    },
    /// A node closes statements whose month is over, and deletes statements and orders that ended
    /// 13 months ago.
    CloseMonth {},
    /// An agent reports on the files or Secrets of a workload in its cluster.
    ReportData {
        /// Name of the cluster.
        cluster: ClusterName,
        /// Name of the workload.
        workload: WorkloadName,
        /// The report.
        report: DataReport,
    },
    /// A Softwarebetreiber moves the standby of a running workload to another cluster.
    ChooseStandby {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the cluster.
        cluster: ClusterName,
    },
    /// Like `relocate`. The target also puts its kept files back before the workload starts there.
    RelocateWithKeptFiles {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the target cluster.
        to: ClusterName,
        /// Reason for an emergency change. With it, the move waits for no maintenance window.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        emergency: Option<String>,
    },
    /// A Softwarebetreiber gives up files that only one cluster has.
    DiscardFiles {
        /// Name of the workload.
        workload: WorkloadName,
        /// Name of the cluster.
        cluster: ClusterName,
        /// The files.
        what: Discarded,
    },
    /// A node opens an incident about a new critical vulnerability in its site's report on an image.
    ReportVulnerability {
        /// Name of the cluster.
        cluster: ClusterName,
        /// Name of the workload.
        workload: WorkloadName,
    },
    /// A node opens or resolves the incident of a workload that breaks binding rules on a cluster.
    ReportRules(RulesReport),
    /// An agent reports the claims and kept objects that a workload has in its cluster.
    ReportStored(StoredReport),
    /// An agent replaces those parts of its last observation that change often.
    UpdateObservation(ObservationUpdate),
    /// A node gives the current time to the observations of quiet agents that renew their leases.
    ConfirmObservations {
        /// Names of the clusters from whose agents the node has received no renewal.
        except: BTreeSet<ClusterName>,
    },
    /// A Softwarebetreiber uploads a part of the sealed manifests of its workload.
    UploadBundle(BundlePart),
    /// A Softwarebetreiber records its order to delete data, before it sends the order to the site.
    DeleteData(Clearing),
    /// A Softwarebetreiber confirms that it has replaced all confidential values of a secret.
    ConfirmReplacement(Replacement),
}
