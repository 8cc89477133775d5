//! Compare-and-set: a command can depend on the version or existence of its resource.

use verbund_identity::Precondition;
use verbund_model::catalogue::Order;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::Action;
use verbund_model::resource::{
    Admission, Appointment, CatalogueEntry, ChangeTicket, Cluster, Consent, CryptoProfile,
    Evidence, Exception, Federation, Incident, Invitation, Lease, LicenceVeto, Node,
    ObservationUpdate, Organisation, Placement, Policy, Proposal, RecordedDirective, RegisteredKey,
    Replacement, ReportedFinding, RoleBinding, SealedSecret, Site, TimingsInForce, User, Verdict,
    Workload,
};
use verbund_model::{Command, Refusal};

use crate::object::{Stored, label};
use crate::state::State;
use crate::written;

/// The resource that a command is about, and its version if it exists.
pub(crate) struct Primary {
    what: Phrase,
    version: Option<u64>,
}

/// Fails unless the condition holds: with [`Refusal::VersionMismatch`], [`Refusal::AlreadyExists`]
/// or [`Refusal::NotFound`], or with [`Refusal::Invalid`] if the command is not about one resource.
pub(crate) fn check(
    state: &State,
    condition: Option<Precondition>,
    command: &Command,
) -> Result<(), Refusal> {
    let Some(condition) = condition else { return Ok(()) };
    let Some(Primary { what, version }) = primary(state, command) else {
        let reason = phrase::has_no_version();
        return Err(Refusal::Invalid { field: "precondition".to_owned(), reason });
    };
    match (condition, version) {
        (Precondition::Version(expected), found) if found != Some(expected) => {
            Err(Refusal::VersionMismatch { what, expected, found: found.unwrap_or(0) })
        }
        (Precondition::Absent, Some(version)) => Err(Refusal::AlreadyExists { what, version }),
        (Precondition::Exists, None) => Err(Refusal::NotFound { what }),
        _ => Ok(()),
    }
}

fn primary(state: &State, command: &Command) -> Option<Primary> {
    use Command as C;
    let user = |organisation: &verbund_model::OrgName, user: &verbund_model::UserId| {
        about::<User>(state, &(organisation.clone(), user.clone()))
    };

    Some(match command {
        C::OpenSession {}
        | C::AddNode { .. }
        | C::SubmitVerdict { .. }
        | C::ReportCopies { .. }
        | C::ReportDatabase { .. }
        | C::ReportData { .. }
        | C::ReportStored(_)
        | C::DeleteData(_)
        | C::UploadBundle(_)
        | C::ReportVulnerability { .. }
        | C::ReportRules(_)
        | C::ReportCrypto { .. }
        | C::CloseMonth {}
        | C::ConfirmObservations { .. }
        | C::ProveCoordinator {}
        | C::RetireCoordinator { .. }
        | C::DeclareLost { .. }
        | C::AppointCoordinators { .. } => return None,
        C::Propose { action } => match action {
            Action::SetPolicy { name, .. } | Action::DeletePolicy { name } => {
                about::<Policy>(state, name)
            }
            Action::ReplaceVoter { lost } => about::<Node>(state, lost),
            Action::SetCoordinators { .. } => about::<Federation>(state, &()),
            Action::SetTimings { .. } => about::<TimingsInForce>(state, &()),
            Action::SetCryptoProfile { profile, .. } => {
                about::<CryptoProfile>(state, &profile.version)
            }
            Action::SwitchOn { .. } | Action::IssueDirective { .. } => return None,
            Action::ReplaceAnchor { site, .. } => about::<Site>(state, site),
            Action::HandOverWorkload { workload, .. } => about::<Workload>(state, workload),
            Action::AppointAdministrator { organisation, user: id, .. } => user(organisation, id),
        },
        C::Approve { subject } if state.admission(subject).is_some() => {
            about::<Admission>(state, subject)
        }
        C::Approve { subject: proposal }
        | C::SignDirective { proposal, .. }
        | C::TakeWorkload { proposal }
        | C::WithdrawApproval { proposal } => about::<Proposal>(state, proposal),
        C::Invite { key, .. } => about::<Invitation>(state, &verbund_identity::key_id(key)),
        C::RevokeInvitation { invitation } => about::<Invitation>(state, invitation),
        C::RefuseAdmission { request, .. } => about::<Admission>(state, request),
        C::CreateOrganisation { name, .. }
        | C::SuspendOrganisation { name }
        | C::ResumeOrganisation { name }
        | C::CreateSubOrganisation { name, .. } => about::<Organisation>(state, name),
        C::SuspendSite { name } | C::ResumeSite { name } | C::Leave { site: Some(name), .. } => {
            about::<Site>(state, name)
        }
        C::Leave { organisation, site: None, .. } => about::<Organisation>(state, organisation),
        C::RecordDirective { directive } => {
            about::<RecordedDirective>(state, &verbund_identity::Directive::hash_of(directive))
        }
        C::CreateUser { organisation, user: id, .. } | C::DeleteUser { organisation, user: id } => {
            user(organisation, id)
        }
        C::AddUserKey { key, .. } => about::<RegisteredKey>(state, &verbund_identity::key_id(key)),
        C::RevokeUserKey { key, .. } => about::<RegisteredKey>(state, key),
        C::BindRole { organisation, user, role, .. }
        | C::UnbindRole { organisation, user, role } => {
            about::<RoleBinding>(state, &(organisation.clone(), user.clone(), *role))
        }
        C::RequestAdmission { request, .. } => about::<Site>(state, &request.site),
        C::UpdateSite { site, .. }
        | C::RotateAuthority { site, .. }
        | C::ReplaceSealingKey { site, .. }
        | C::ConfirmAnchor { site, .. } => about::<Site>(state, site),
        C::UpdateNode { node, .. } | C::RemoveNode { node } => about::<Node>(state, node),
        C::ApplyCatalogueEntry { name, .. } | C::DeleteCatalogueEntry { name } => {
            about::<CatalogueEntry>(state, name)
        }
        C::Order { name, .. } => about::<Order>(state, name),
        C::SetSiteFacts { site, .. } | C::SetSiteMaintenance { site, .. } => {
            about::<Site>(state, site)
        }
        C::SetOrganisationMaintenance { organisation, .. }
        | C::UpdateOrganisation { organisation, .. }
        | C::SetOrganisationRoles { organisation, .. } => {
            about::<Organisation>(state, organisation)
        }
        C::ApplyCluster { name: cluster, .. }
        | C::CordonCluster { name: cluster, .. }
        | C::RemoveCluster { name: cluster }
        | C::RegisterStart { cluster }
        | C::UpdateObservation(ObservationUpdate { cluster, .. })
        | C::Observe { cluster, .. } => about::<Cluster>(state, cluster),
        C::ApplyEvidence { evidence } => about::<Evidence>(state, &evidence.name),
        C::DeleteEvidence { name } | C::ReviewEvidence { name, .. } => {
            about::<Evidence>(state, name)
        }
        C::ReportFinding { finding } => about::<ReportedFinding>(state, &finding.name),
        C::DeleteFinding { name } => about::<ReportedFinding>(state, name),
        C::SetLicenceVeto { veto } => {
            about::<LicenceVeto>(state, &(veto.site.clone(), veto.workload.clone()))
        }
        C::LiftLicenceVeto { site, workload } => {
            about::<LicenceVeto>(state, &(site.clone(), workload.clone()))
        }
        C::ApplyWorkload { name, .. } | C::DeleteWorkload { name } => {
            about::<Workload>(state, name)
        }
        C::ApplySecret { workload, name, .. }
        | C::ResealSecret { workload, name, .. }
        | C::ConfirmReplacement(Replacement { workload, name })
        | C::DeleteSecret { workload, name } => {
            about::<SealedSecret>(state, &(workload.clone(), name.clone()))
        }
        C::ConfirmFence { workload, .. }
        | C::Failover { workload, .. }
        | C::Relocate { workload, .. }
        | C::Failback { workload, .. }
        | C::ChooseStandby { workload, .. }
        | C::RelocateWithKeptFiles { workload, .. }
        | C::DiscardFiles { workload, .. }
        | C::StartDrill { workload, .. }
        | C::Replan { workload }
        | C::Receipt { workload, .. } => about::<Placement>(state, workload),
        C::RequestException { name, .. }
        | C::ApproveException { name }
        | C::EndException { name, .. } => about::<Exception>(state, name),
        C::OpenChange { name, .. } | C::CloseChange { name, .. } => {
            about::<ChangeTicket>(state, name)
        }
        C::OpenIncident { name, .. } | C::CloseIncident { name } => about::<Incident>(state, name),
        C::Apply { resource } => return written::primary(state, resource.kind(), &resource.name()),
        C::Delete { kind, name } => return written::primary(state, *kind, name),
        C::GiveConsent { consent } => about::<Consent>(state, &consent.workload),
        C::WithdrawConsent { workload } => about::<Consent>(state, workload),
        C::OpenLease { cluster, .. } => about::<Lease>(state, cluster),
        C::PlanNext { verdict } => about::<Verdict>(state, verdict),
        C::WithdrawAppointment { appointment, .. }
        | C::ObjectToAppointment { appointment }
        | C::InstallCoordinators { appointment } => about::<Appointment>(state, appointment),
    })
}

pub(crate) fn about<T: Stored>(state: &State, key: &T::Key) -> Primary {
    Primary { what: label::<T>(key), version: state.find::<T>(key).map(|held| held.version) }
}
