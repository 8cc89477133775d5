//! The rules of authority: for each kind of author, the commands that it may submit.
//!
//! | author | may |
//! |---|---|
//! | m coordinators | propose and approve: admissions; handovers of an excluded organisation's workloads; policies, timings, the crypto profile, formats and directives; replacing a voter by hand; the set of coordinators; an organisation's new administrator; a site's next trust anchor |
//! | one coordinator | invite, revoke an invitation, refuse a request for admission; prove that its own key is in use; declare other coordinators' keys lost; create an organisation with its first administrator, set its roles, suspend and resume members; set its own name; delete catalogue entries; give one of two approvals of an exception, end an exception; accept and reject evidence; manage tasks and DNS zones; `ConfirmFence` at clusters of an excluded site; delete workloads of an excluded organisation |
//! | organisation's administrator | its name and contact, users, keys, role bindings, its key for orders, ending sign-ins, sub-organisations with their roles, windows and freezes; reporting its tasks as done; leaving |
//! | Plattformbetreiber | its own sites: facts, windows and freezes, issuing CAs, sealing key, nodes and their absences, clusters and their addresses, evidence, requesting exceptions, findings, licence vetoes, `ConfirmFence` at its clusters; sealing delegated secrets to further sites; withdrawing a site's signature for an appointment; declaring coordinators' keys lost |
//! | Softwarebetreiber | its own workloads: apply, delete, secrets, failover, relocate, failback, drill, changes, incidents, requesting exceptions; taking over workloads that are handed to its organisation |
//! | Cloud-Service-Anbieter | its own offerings; the provider's steps and the incidents of their orders |
//! | Cloud-Service-Kunde | its own orders and consents; reporting incidents of workloads that hold its data |
//! | user | write its own sealing key |
//! | portal | write and end its sign-ins, and write its sealing key; nothing else, whatever other roles it has |
//! | sign-in | with the roles that were lent: steps of orders except releasing data; incidents, except closing those about vulnerabilities; applying and deleting the named workloads and their secrets, within the limits of a release |
//! | node | verdicts, leases and due work, including that of the coordinators, the end of suspensions and of months, each with a proof that apply checks; ending absences; its crypto abilities; confirming that it trusts a new anchor; measured evidence about its site and that site's clusters; vulnerabilities in these clusters |
//! | node, coordinator | submit a directive, which proves itself |
//! | coordinator, also with a lapsed key | submit a directive, sign a proposed one; write its own sealing key and sealed signatures; one of m objections to an appointment |
//! | agent | its starts; observations, reports and receipts of its cluster |
//! | invitation | one request for admission |
//! | anyone but an invitation | open sessions; submit sites' signatures for an appointment of coordinators; withdraw its own approval |
//!
//! Everything else is refused.

use verbund_model::catalogue::{Order, OrderStep};
use verbund_model::phrase::{self, Phrase, ToPhrase};
use verbund_model::resource::{
    Action, Evidence, EvidenceSubject, ExceptionSubject, KeyOwner, Millis, Node, ObservationUpdate,
    Proposal, Replacement, Site, StoredReport, User, UserRole,
};
use verbund_model::{ClusterName, Command, KeyId, OrgName, Refusal, SiteName, WorkloadName};

use crate::format::{COORDINATORS_DELETE_ENTRIES, ORDERS, SIGN_INS};
use crate::object::label;
use crate::reader::Reader;
use crate::state::State;
use crate::{sign_in, written};

/// The author that a command needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needed<'a> {
    /// Any registered key except an invitation's.
    Member,
    /// A coordinator whose key has not lapsed. Where m must agree, the command counts them.
    Coordinator,
    /// A coordinator, even if the key has lapsed.
    AnyCoordinator,
    /// A coordinator whose key has not lapsed, or a user with this role in this scope.
    CoordinatorOr(UserRole, Scope<'a>),
    /// The one-time key of an invitation.
    Invitation,
    /// A user with this role in this scope.
    Role(UserRole, Scope<'a>),
    /// A user with one of these roles in this scope.
    EitherRole([UserRole; 2], Scope<'a>),
    /// A user, or a coordinator even if the key has lapsed.
    Person,
    /// Any node. The command contains its own proof.
    Node,
    /// A node of this site.
    NodeOf(&'a SiteName),
    /// A node or a coordinator. The command contains its own proof.
    NodeOrCoordinator,
    Agent(&'a ClusterName),
}

/// The scope in which a user must have a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    /// An organisation as a whole.
    Organisation(&'a OrgName),
    /// One site of an organisation.
    Site(&'a OrgName, &'a SiteName),
    /// Something that does not exist. Any user with the role may learn that it is missing.
    Nothing,
}

/// Returns who may submit a command.
#[must_use]
pub fn needed<'a>(command: &'a Command, state: &'a State) -> Needed<'a> {
    use Command as C;
    use UserRole::{
        Administrator, CloudServiceAnbieter, CloudServiceKunde, Plattformbetreiber,
        Softwarebetreiber,
    };
    match command {
        // Signatures of sites prove themselves, and an author can only withdraw its own approval.
        C::OpenSession {} | C::AppointCoordinators { .. } | C::WithdrawApproval { .. } => {
            Needed::Member
        }
        C::ObjectToAppointment { .. } => Needed::AnyCoordinator,

        C::Propose { .. } | C::Approve { .. } => Needed::Coordinator,
        C::ApproveException { .. }
        | C::EndException { .. }
        | C::ReviewEvidence { .. }
        | C::Invite { .. }
        | C::RevokeInvitation { .. }
        | C::RefuseAdmission { .. }
        | C::CreateOrganisation { .. }
        | C::SuspendOrganisation { .. }
        | C::ResumeOrganisation { .. }
        | C::SuspendSite { .. }
        | C::ResumeSite { .. }
        | C::ProveCoordinator {} => Needed::Coordinator,
        C::RecordDirective { .. } => Needed::NodeOrCoordinator,
        // A lapsed key also counts for exclusions as long as it is in the set.
        C::SignDirective { .. } => Needed::AnyCoordinator,

        C::DeclareLost { site: None, .. } => Needed::Coordinator,
        C::DeclareLost { site: Some(site), .. } => {
            Needed::Role(Plattformbetreiber, site_of(state, site))
        }
        C::SetOrganisationRoles { organisation, .. } => {
            let above =
                state.organisation(organisation).and_then(|found| found.value.parent.as_ref());
            above.map_or(Needed::Coordinator, |above| {
                Needed::Role(Administrator, Scope::Organisation(above))
            })
        }
        C::CreateSubOrganisation { parent: organisation, .. }
        | C::UpdateOrganisation { organisation, .. }
        | C::CreateUser { organisation, .. }
        | C::DeleteUser { organisation, .. }
        | C::AddUserKey { organisation, .. }
        | C::RevokeUserKey { organisation, .. }
        | C::BindRole { organisation, .. }
        | C::UnbindRole { organisation, .. }
        | C::SetOrganisationMaintenance { organisation, .. }
        | C::Leave { organisation, .. } => {
            Needed::Role(Administrator, Scope::Organisation(organisation))
        }

        C::RequestAdmission { .. } => Needed::Invitation,

        C::UpdateSite { site, .. }
        | C::RotateAuthority { site, .. }
        | C::ReplaceSealingKey { site, .. }
        | C::AddNode { site, .. } => Needed::Role(Plattformbetreiber, site_of(state, site)),
        C::UpdateNode { node, .. } | C::RemoveNode { node } => {
            let site = state.node(node).map(|node| &node.value.site);
            Needed::Role(
                Plattformbetreiber,
                site.map_or(Scope::Nothing, |site| site_of(state, site)),
            )
        }

        C::ApplyCatalogueEntry { organisation, .. } => {
            Needed::Role(CloudServiceAnbieter, Scope::Organisation(organisation))
        }
        C::DeleteCatalogueEntry { name } => {
            let owner = state.catalogue_entry(name).map(|entry| &entry.value.organisation);
            let scope = owner.map_or(Scope::Nothing, Scope::Organisation);
            if state.format() < COORDINATORS_DELETE_ENTRIES {
                return Needed::Role(CloudServiceAnbieter, scope);
            }
            Needed::CoordinatorOr(CloudServiceAnbieter, scope)
        }

        C::SetSiteFacts { site, .. }
        | C::SetSiteMaintenance { site, .. }
        | C::ApplyCluster { site, .. }
        | C::LiftLicenceVeto { site, .. }
        | C::WithdrawAppointment { site, .. }
        | C::ResealSecret { site, .. } => Needed::Role(Plattformbetreiber, site_of(state, site)),
        C::SetLicenceVeto { veto } => Needed::Role(Plattformbetreiber, site_of(state, &veto.site)),
        // An excluded site's own confirmation is worthless, so a coordinator gives it.
        C::ConfirmFence { cluster, .. } if state.is_at_excluded_site(cluster) => {
            Needed::Coordinator
        }
        C::CordonCluster { name: cluster, .. }
        | C::RemoveCluster { name: cluster }
        | C::ConfirmFence { cluster, .. } => {
            Needed::Role(Plattformbetreiber, cluster_of(state, cluster))
        }
        C::ApplyEvidence { evidence } if evidence.kind.is_measured() => {
            node_of(subject_of(state, &evidence.subject))
        }
        C::ReportVulnerability { cluster, .. } => node_of(cluster_of(state, cluster)),
        C::ReportRules(report) => node_of(cluster_of(state, &report.cluster)),
        C::ApplyEvidence { evidence: Evidence { subject, .. } }
        | C::RequestException { subject: ExceptionSubject::Place(subject), .. } => {
            Needed::Role(Plattformbetreiber, subject_of(state, subject))
        }
        C::DeleteEvidence { name } => {
            let subject = state.evidence_named(name).map(|evidence| &evidence.value.subject);
            Needed::Role(
                Plattformbetreiber,
                subject.map_or(Scope::Nothing, |subject| subject_of(state, subject)),
            )
        }

        C::ReportFinding { finding } => {
            Needed::Role(Plattformbetreiber, site_of(state, &finding.site))
        }
        C::DeleteFinding { name } => {
            let site = state.finding(name).map(|finding| &finding.value.site);
            Needed::Role(
                Plattformbetreiber,
                site.map_or(Scope::Nothing, |site| site_of(state, site)),
            )
        }

        C::TakeWorkload { proposal } => {
            let new_owner =
                state.proposal(proposal).and_then(|proposal| new_owner(&proposal.value));
            Needed::Role(Softwarebetreiber, new_owner.map_or(Scope::Nothing, Scope::Organisation))
        }
        C::ApplyWorkload { organisation, .. } => {
            Needed::Role(Softwarebetreiber, Scope::Organisation(organisation))
        }
        C::UploadBundle(part) => {
            Needed::Role(Softwarebetreiber, Scope::Organisation(&part.organisation))
        }
        C::DeleteWorkload { name } if is_orphaned(state, name) => Needed::Coordinator,
        // The secrets of a deleted workload stay with its kept data.
        C::DeleteSecret { workload, .. } if state.index.secrets.count(workload) > 0 => {
            let owner = state.last_owner(workload);
            Needed::Role(Softwarebetreiber, owner.map_or(Scope::Nothing, Scope::Organisation))
        }
        C::DeleteData(order) => {
            let owner = state.last_owner(&order.workload);
            Needed::Role(Softwarebetreiber, owner.map_or(Scope::Nothing, Scope::Organisation))
        }
        C::DeleteWorkload { name: workload }
        | C::ApplySecret { workload, .. }
        | C::ConfirmReplacement(Replacement { workload, .. })
        | C::DeleteSecret { workload, .. }
        | C::Failover { workload, .. }
        | C::Relocate { workload, .. }
        | C::Failback { workload, .. }
        | C::ChooseStandby { workload, .. }
        | C::RelocateWithKeptFiles { workload, .. }
        | C::DiscardFiles { workload, .. }
        | C::StartDrill { workload, .. }
        | C::RequestException { subject: ExceptionSubject::Workload(workload), .. }
        | C::OpenChange { workload, .. } => {
            Needed::Role(Softwarebetreiber, workload_of(state, workload))
        }
        C::OpenIncident { customer: Some(customer), .. } => {
            Needed::Role(CloudServiceKunde, Scope::Organisation(customer))
        }
        C::OpenIncident { workload, .. } => {
            operator_or_provider(state, workload, workload_of(state, workload))
        }
        C::CloseChange { name, .. } => {
            let owner = state.change(name).map(|change| &change.value.organisation);
            Needed::Role(Softwarebetreiber, owner.map_or(Scope::Nothing, Scope::Organisation))
        }
        C::CloseIncident { name } => match state.incident(name).map(|incident| &incident.value) {
            Some(found) => operator_or_provider(
                state,
                &found.workload,
                Scope::Organisation(&found.organisation),
            ),
            None => Needed::Role(Softwarebetreiber, Scope::Nothing),
        },

        C::Order { step: OrderStep::Place { customer, .. }, .. } => {
            Needed::Role(CloudServiceKunde, Scope::Organisation(customer))
        }
        C::Order { name, step } => {
            let order = state.order(name).map(|order| &order.value);
            let (role, party) = if step.is_customers() {
                (CloudServiceKunde, order.map(|order| &order.customer))
            } else {
                (CloudServiceAnbieter, order.map(|order| &order.provider))
            };
            Needed::Role(role, party.map_or(Scope::Nothing, Scope::Organisation))
        }

        C::Apply { resource } => written::writer(state, resource),
        C::Delete { kind, name } => written::deleter(state, *kind, name),

        C::GiveConsent { consent } => {
            Needed::Role(CloudServiceKunde, Scope::Organisation(&consent.customer))
        }
        C::WithdrawConsent { workload } => {
            let customer = state.consent(workload).map(|consent| &consent.value.customer);
            Needed::Role(CloudServiceKunde, customer.map_or(Scope::Nothing, Scope::Organisation))
        }

        C::SubmitVerdict { .. }
        | C::OpenLease { .. }
        | C::PlanNext { .. }
        | C::Replan { .. }
        | C::CloseMonth {}
        | C::ConfirmObservations { .. }
        | C::ReportCrypto { .. }
        | C::RetireCoordinator { .. }
        | C::InstallCoordinators { .. }
        | C::ConfirmAnchor { .. } => Needed::Node,
        C::RegisterStart { cluster }
        | C::Observe { cluster, .. }
        | C::UpdateObservation(ObservationUpdate { cluster, .. })
        | C::ReportCopies { cluster, .. }
        | C::ReportDatabase { cluster, .. }
        | C::ReportData { cluster, .. }
        | C::ReportStored(StoredReport { cluster, .. })
        | C::Receipt { cluster, .. } => Needed::Agent(cluster),
    }
}

/// Returns who may open and close the incidents of a workload that belongs to `scope`, or of an
/// order.
fn operator_or_provider<'a>(state: &'a State, name: &WorkloadName, scope: Scope<'a>) -> Needed<'a> {
    // After an order has ended, another organisation may use its name for a workload.
    let is_ordered =
        |order: &&Order| scope == Scope::Nothing || scope == Scope::Organisation(&order.provider);
    match state.order(name).map(|order| &order.value).filter(is_ordered) {
        Some(order) => {
            let roles = [UserRole::Softwarebetreiber, UserRole::CloudServiceAnbieter];
            Needed::EitherRole(roles, Scope::Organisation(&order.provider))
        }
        None => Needed::Role(UserRole::Softwarebetreiber, scope),
    }
}

/// Returns the organisation that a proposal would hand a workload over to.
pub(crate) const fn new_owner(proposal: &Proposal) -> Option<&OrgName> {
    match &proposal.action {
        Action::HandOverWorkload { organisation, .. } => Some(organisation),
        _ => None,
    }
}

/// Returns true if the workload's organisation was excluded, so none of its users can delete it.
fn is_orphaned(state: &State, workload: &WorkloadName) -> bool {
    state
        .workload(workload)
        .is_some_and(|found| state.is_excluded_organisation(&found.value.organisation))
}

pub(crate) fn cluster_of<'a>(state: &'a State, cluster: &ClusterName) -> Scope<'a> {
    state.cluster(cluster).map_or(Scope::Nothing, |cluster| site_of(state, &cluster.value.site))
}

fn subject_of<'a>(state: &'a State, subject: &EvidenceSubject) -> Scope<'a> {
    match subject {
        EvidenceSubject::Site(site) => site_of(state, site),
        EvidenceSubject::Cluster(cluster) => cluster_of(state, cluster),
    }
}

/// Any node may learn that a site or cluster does not exist.
const fn node_of(scope: Scope<'_>) -> Needed<'_> {
    match scope {
        Scope::Site(_, site) => Needed::NodeOf(site),
        Scope::Organisation(_) | Scope::Nothing => Needed::Node,
    }
}

fn workload_of<'a>(state: &'a State, workload: &WorkloadName) -> Scope<'a> {
    let owner = state.workload(workload).map(|workload| &workload.value.organisation);
    owner.map_or(Scope::Nothing, Scope::Organisation)
}

pub(crate) fn site_of<'a>(state: &'a State, site: &SiteName) -> Scope<'a> {
    state
        .site(site)
        .map_or(Scope::Nothing, |site| Scope::Site(&site.value.organisation, &site.value.name))
}

/// Checks whether the owner of `key` may submit the command at `now`. Fails with
/// [`Refusal::NotAuthorised`], which names the author and the required role. Also fails if the site
/// is excluded or the key has lapsed.
pub(crate) fn check(
    state: &State,
    command: &Command,
    key: &KeyId,
    owner: &KeyOwner,
    now: Millis,
) -> Result<(), Refusal> {
    state.check_lending(command, key, owner)?;
    may(state, needed(command, state), key, owner, now)
}

/// Checks whether the owner of `key` is the needed author. Fails as [`check`] does.
pub(crate) fn may(
    state: &State,
    needed: Needed<'_>,
    key: &KeyId,
    owner: &KeyOwner,
    now: Millis,
) -> Result<(), Refusal> {
    let allowed = match (&needed, owner) {
        (Needed::Member, KeyOwner::Invitation) => false,
        (Needed::Member, _) => true,
        (Needed::CoordinatorOr(..), KeyOwner::Coordinator) => true,
        (Needed::Coordinator | Needed::AnyCoordinator, owner) => *owner == KeyOwner::Coordinator,
        (Needed::Invitation, owner) => *owner == KeyOwner::Invitation,
        (
            Needed::Role(role, scope) | Needed::CoordinatorOr(role, scope),
            KeyOwner::User { organisation, user },
        ) => {
            let binding = state.role_of(key, (organisation, user), *role);
            binding.is_some_and(|binding| counts(organisation, &binding.sites, *scope))
        }
        (Needed::EitherRole(roles, scope), _) => roles
            .iter()
            .any(|role| may(state, Needed::Role(*role, *scope), key, owner, now).is_ok()),
        (Needed::Person, owner) => matches!(owner, KeyOwner::User { .. } | KeyOwner::Coordinator),
        (Needed::Node, owner) => matches!(owner, KeyOwner::Node { .. }),
        (Needed::NodeOf(site), KeyOwner::Node { node }) => {
            state.node(node).is_some_and(|node| node.value.site == **site)
        }
        (Needed::NodeOrCoordinator, owner) => {
            matches!(owner, KeyOwner::Node { .. } | KeyOwner::Coordinator)
        }
        (Needed::Agent(wanted), KeyOwner::Agent { cluster }) => cluster == *wanted,
        (
            Needed::Role(..) | Needed::CoordinatorOr(..) | Needed::NodeOf(_) | Needed::Agent(_),
            _,
        ) => false,
    };

    if allowed {
        return match needed {
            // The operator of an excluded site may still be an active member, but the site's
            // resources can no longer be changed.
            Needed::Role(_, Scope::Site(_, site))
            | Needed::CoordinatorOr(_, Scope::Site(_, site))
                if state.is_excluded_site(site) =>
            {
                Err(Refusal::Excluded { what: label::<Site>(site) })
            }
            Needed::Coordinator | Needed::CoordinatorOr(..)
                if *owner == KeyOwner::Coordinator && !state.life_of(*key).lives(now) =>
            {
                Err(Refusal::KeyLapsed { key: *key, since: state.life_of(*key).expires })
            }
            _ => Ok(()),
        };
    }

    let lent = state.sign_in(key).map(|held| sign_in::author(&held.value));
    let author = lent.unwrap_or_else(|| author(key, owner));
    Err(Refusal::NotAuthorised { author, needed: words_for(state, needed, key, owner) })
}

/// Describes the needed author. Names another organisation only to those who may know its resources.
fn words_for(state: &State, needed: Needed<'_>, key: &KeyId, owner: &KeyOwner) -> Phrase {
    let (Needed::Role(role, Scope::Organisation(wanted))
    | Needed::EitherRole([role, _], Scope::Organisation(wanted))) = needed
    else {
        return needed.to_phrase();
    };

    let is_own = matches!(owner, KeyOwner::User { organisation, .. } if organisation == wanted);
    if is_own || state.reader(key) == Reader::Everything {
        return needed.to_phrase();
    }
    phrase::user_with_role_at_owner(role)
}

/// Returns true if a role in `organisation`, limited to `sites` (empty: no limit), covers the
/// scope.
fn counts(
    organisation: &OrgName,
    sites: &std::collections::BTreeSet<SiteName>,
    scope: Scope<'_>,
) -> bool {
    match scope {
        Scope::Organisation(wanted) => organisation == wanted && sites.is_empty(),
        Scope::Site(wanted, site) => {
            organisation == wanted && (sites.is_empty() || sites.contains(site))
        }
        Scope::Nothing => true,
    }
}

fn author(key: &KeyId, owner: &KeyOwner) -> Phrase {
    match owner {
        KeyOwner::Coordinator => phrase::coordinator(key.0.short()),
        KeyOwner::User { organisation, user } => {
            label::<User>(&(organisation.clone(), user.clone()))
        }
        KeyOwner::Node { node } => label::<Node>(node),
        KeyOwner::Invitation => phrase::invitations_key(),
        KeyOwner::Agent { cluster } => phrase::agent(cluster),
    }
}

impl ToPhrase for Needed<'_> {
    fn to_phrase(&self) -> Phrase {
        match self {
            Self::Member => phrase::every_member(),
            Self::Coordinator | Self::AnyCoordinator => phrase::a_coordinator(),
            Self::Invitation => phrase::invited_site(),
            Self::Node => phrase::a_node(),
            Self::NodeOf(site) => phrase::any_node_of_site(site),
            Self::Person => phrase::coordinator_or(phrase::a_user()),
            Self::EitherRole([one, other], scope) => {
                phrase::either(Self::Role(*one, *scope), Self::Role(*other, *scope))
            }
            Self::NodeOrCoordinator => phrase::node_or_coordinator(),
            Self::Agent(cluster) => phrase::agent(cluster),
            Self::CoordinatorOr(role, scope) => phrase::coordinator_or(Self::Role(*role, *scope)),
            Self::Role(role, Scope::Organisation(organisation)) => {
                phrase::user_with_role_in(role, organisation)
            }
            Self::Role(role, Scope::Site(_, site)) => phrase::user_with_role_for(role, site),
            Self::Role(role, Scope::Nothing) => phrase::user_with_role(role),
        }
    }
}

/// Returns true if an organisation with these roles can give `role` to its users, in a log format.
#[must_use]
pub fn can_give(
    roles: &std::collections::BTreeSet<verbund_model::resource::OrgRole>,
    role: UserRole,
    format: u32,
) -> bool {
    use verbund_model::resource::OrgRole as O;
    let has = |wanted: &[O]| wanted.iter().any(|role| roles.contains(role));
    match role {
        UserRole::Administrator | UserRole::Auditor => true,
        UserRole::Portal => format >= SIGN_INS,
        UserRole::Plattformbetreiber => has(&[O::Plattformbetreiber]),
        UserRole::Softwarebetreiber => has(&[O::Softwarebetreiber]),
        UserRole::CloudServiceAnbieter => {
            has(&[O::Plattformbetreiber, O::Softwarebetreiber, O::CloudIntegrator])
        }
        UserRole::CloudServiceKunde => {
            has(&[O::CloudServiceKunde]) || (format >= ORDERS && has(&[O::CloudServiceVermittler]))
        }
    }
}

pub(crate) fn is_own(site: &Site, organisation: &OrgName) -> bool {
    site.organisation == *organisation
}
