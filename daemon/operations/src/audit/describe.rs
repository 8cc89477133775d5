//! Describes records in sentences: what was done, with whom and why. The author's name comes before
//! the sentence.

use verbund_audit::Said;
use verbund_identity::{Directive, key_id};
use verbund_machine::State;
use verbund_model::resource::{
    Action, Clearing, DataReport, DatabaseReport, Discarded, FileTrouble, KeyOwner, Measurement,
    ObservationUpdate, RulesReport, SignedDirective, StoredReport, VoterFinding,
};
use verbund_model::view::Kind;
use verbund_model::{
    ClusterName, Command, Hash, KeyId, OrgName, UserId, WorkloadName, WrittenResource,
};
use verbund_texts::{listed, local, t, word};

use crate::members::directive::act as ordered;
use crate::members::proposal::act;

/// Returns what was done, in the reader's language. `state` is the state before the record.
#[must_use]
pub fn told(state: &State, said: &Said<'_>) -> String {
    match said {
        Said::Lead => t!("did-lead"),
        Said::Membership => t!("did-membership"),
        Said::Founding(directive) => directed(state, directive),
        Said::Command(_, command) => command_told(state, command),
        Said::Unreadable(_) => t!("did-unreadable"),
    }
}

#[allow(clippy::too_many_lines, reason = "a table with a line for each command")]
fn command_told(state: &State, command: &Command) -> String {
    use Command as C;
    match command {
        C::RecordDirective { directive } => directed(state, directive),
        C::OpenSession {} => t!("did-session"),
        C::Propose { action } => t!("did-propose", what = action_of(action)),
        C::Approve { subject } => t!("did-approve", what = subject_of(state, subject)),
        C::SignDirective { proposal, .. } => {
            t!("did-sign-directive", what = subject_of(state, proposal))
        }
        C::DeclareLost { keys, site } => {
            let keys = listed(keys.iter().map(|key| key.0.short()));
            match site {
                Some(site) => t!("did-declare-lost-for", keys = keys, site = site.to_string()),
                None => t!("did-declare-lost", keys = keys),
            }
        }
        C::UpdateOrganisation { organisation, .. } => {
            t!("did-update-org", name = organisation.to_string())
        }
        C::SetOrganisationRoles { organisation, roles } => {
            t!(
                "did-org-roles",
                name = organisation.to_string(),
                roles = listed(roles.iter().map(word))
            )
        }
        C::TakeWorkload { proposal } => t!("did-take-workload", what = subject_of(state, proposal)),
        C::WithdrawApproval { proposal } => {
            t!("did-withdraw-approval", what = subject_of(state, proposal))
        }
        C::Invite { site, organisation, .. } => {
            t!("did-invite", site = site.to_string(), organisation = organisation.to_string())
        }
        C::RevokeInvitation { invitation } => {
            t!("did-revoke-invitation", invitation = invitation.0.short())
        }
        C::RefuseAdmission { request, reason } => {
            t!("did-refuse", what = subject_of(state, request), reason = reason.as_str())
        }
        C::CreateOrganisation { name, display_name, .. } => {
            t!("did-create-org", name = name.to_string(), title = display_name.as_str())
        }
        C::CreateSubOrganisation { parent, name, .. } => {
            t!("did-create-sub-org", name = name.to_string(), parent = parent.to_string())
        }
        C::SuspendOrganisation { name } => t!("did-suspend-org", name = name.to_string()),
        C::ResumeOrganisation { name } => t!("did-resume-org", name = name.to_string()),
        C::SuspendSite { name } => t!("did-suspend-site", name = name.to_string()),
        C::ResumeSite { name } => t!("did-resume-site", name = name.to_string()),
        C::CreateUser { organisation, user, .. } => {
            t!("did-create-user", user = person(organisation, user))
        }
        C::DeleteUser { organisation, user } => {
            t!("did-delete-user", user = person(organisation, user))
        }
        C::AddUserKey { organisation, user, .. } => {
            t!("did-add-key", user = person(organisation, user))
        }
        C::RevokeUserKey { key, .. } => t!("did-revoke-key", owner = owner_of(state, key)),
        C::BindRole { organisation, user, role, .. } => {
            t!("did-bind-role", user = person(organisation, user), role = word(role))
        }
        C::UnbindRole { organisation, user, role } => {
            t!("did-unbind-role", user = person(organisation, user), role = word(role))
        }
        C::Leave { organisation, site, step } => t!(
            "did-leave",
            who = site.as_ref().map_or_else(|| organisation.to_string(), ToString::to_string),
            step = word(step)
        ),
        C::RequestAdmission { request, .. } => {
            t!("did-request-admission", site = request.site.to_string())
        }
        C::UpdateSite { site, .. }
        | C::SetSiteFacts { site, .. }
        | C::SetSiteMaintenance { site, .. } => {
            t!("did-change-site", site = site.to_string())
        }
        C::RotateAuthority { site, .. } => t!("did-rotate-ca", site = site.to_string()),
        C::ReplaceSealingKey { site, .. } => t!("did-sealing-key", site = site.to_string()),
        C::AddNode { site, .. } => t!("did-add-node", site = site.to_string()),
        C::UpdateNode { node, .. } => t!("did-update-node", node = node.to_string()),
        C::RemoveNode { node } => t!("did-remove-node", node = node.to_string()),
        C::ApplyCatalogueEntry { name, .. } => t!("did-apply-entry", name = name.to_string()),
        C::DeleteCatalogueEntry { name } => t!("did-delete-entry", name = name.to_string()),
        C::SetOrganisationMaintenance { organisation, .. } => {
            t!("did-org-windows", name = organisation.to_string())
        }
        C::ApplyCluster { name, site, .. } => {
            t!("did-apply-cluster", name = name.to_string(), site = site.to_string())
        }
        C::CordonCluster { name, cordoned: true } => t!("did-cordon", name = name.to_string()),
        C::CordonCluster { name, cordoned: false } => t!("did-uncordon", name = name.to_string()),
        C::RemoveCluster { name } => t!("did-remove-cluster", name = name.to_string()),
        C::ApplyEvidence { evidence } => t!("did-apply-evidence", name = evidence.name.to_string()),
        C::DeleteEvidence { name } => t!("did-delete-evidence", name = name.to_string()),
        C::ReviewEvidence { name, accepted: true, .. } => {
            t!("did-accept-evidence", name = name.to_string())
        }
        C::ReviewEvidence { name, accepted: false, reason } => {
            t!("did-reject-evidence", name = name.to_string(), reason = reason.as_str())
        }
        C::SetLicenceVeto { veto } => t!(
            "did-veto",
            workload = veto.workload.to_string(),
            site = veto.site.to_string(),
            reason = veto.reason.as_str()
        ),
        C::LiftLicenceVeto { site, workload } => {
            t!("did-lift-veto", workload = workload.to_string(), site = site.to_string())
        }
        C::ConfirmFence { workload, cluster, .. } => {
            t!("did-fence", workload = workload.to_string(), cluster = cluster.to_string())
        }
        C::ApplyWorkload { name, emergency: None, .. } => {
            t!("did-apply-workload", name = name.to_string())
        }
        C::ApplyWorkload { name, emergency: Some(reason), .. } => {
            t!("did-apply-workload-now", name = name.to_string(), reason = reason.as_str())
        }
        C::DeleteWorkload { name } => t!("did-delete-workload", name = name.to_string()),
        C::ApplySecret { workload, name, .. } => {
            t!("did-apply-secret", name = format!("{workload}.{name}"))
        }
        C::UploadBundle(part) => {
            let (workload, number) = (part.workload.as_str(), u32::from(part.number) + 1);
            t!(
                "did-upload-bundle",
                workload = workload,
                number = number,
                count = u32::from(part.count)
            )
        }
        C::ResealSecret { workload, name, .. } => {
            t!("did-reseal-secret", name = format!("{workload}.{name}"))
        }
        C::ConfirmReplacement(secret) => {
            t!("did-confirm-replacement", name = format!("{}.{}", secret.workload, secret.name))
        }
        C::DeleteSecret { workload, name } => {
            t!("did-delete-secret", name = format!("{workload}.{name}"))
        }
        C::Failover { workload, .. } => t!("did-failover", workload = workload.to_string()),
        C::Relocate { workload, to, .. } => {
            t!("did-relocate", workload = workload.to_string(), to = to.to_string())
        }
        C::RelocateWithKeptFiles { workload, to, .. } => {
            t!("did-relocate-kept", workload = workload.to_string(), to = to.to_string())
        }
        C::ChooseStandby { workload, cluster } => {
            t!("did-choose-standby", workload = workload.to_string(), cluster = cluster.to_string())
        }
        C::DiscardFiles { workload, cluster, what } => discard_told(cluster, workload, *what),
        C::DeleteData(order) => clearing_told(order),
        C::ReportVulnerability { cluster, workload } => {
            t!(
                "did-report-vulnerability",
                workload = workload.to_string(),
                cluster = cluster.to_string()
            )
        }
        C::ReportRules(RulesReport { cluster, workload, kept }) => {
            let (workload, cluster) = (workload.as_str(), cluster.as_str());
            match kept {
                true => t!("did-report-rules-kept", workload = workload, cluster = cluster),
                false => t!("did-report-rules-broken", workload = workload, cluster = cluster),
            }
        }
        C::Failback { workload, .. } => t!("did-failback", workload = workload.to_string()),
        C::StartDrill { workload, .. } => t!("did-drill", workload = workload.to_string()),
        C::RequestException { name, subject: workload, reason, .. } => t!(
            "did-request-exception",
            name = name.to_string(),
            workload = workload.to_string(),
            reason = reason.as_str()
        ),
        C::ApproveException { name } => t!("did-approve-exception", name = name.to_string()),
        C::EndException { name, reason } => {
            t!("did-end-exception", name = name.to_string(), reason = reason.as_str())
        }
        C::Apply { resource: WrittenResource::Task(task) } => match &task.done {
            Some(done) => t!("did-finish-task", name = task.name.to_string(), done = done.as_str()),
            None => {
                t!("did-set-task", name = task.name.to_string(), summary = task.summary.as_str())
            }
        },
        C::Apply { resource: WrittenResource::Suspension(suspension) } => {
            let organisations = suspension.organisations.iter().map(ToString::to_string);
            let members =
                listed(organisations.chain(suspension.sites.iter().map(ToString::to_string)));
            let reason = suspension.reason.as_str();
            match suspension.until {
                Some(until) => t!(
                    "did-suspend-until",
                    members = members,
                    reason = reason,
                    until = local(until)
                ),
                None => t!("did-suspend", members = members, reason = reason),
            }
        }
        C::Apply { resource: WrittenResource::CoordinatorName(named) } => {
            t!("did-name-coordinator", name = named.display_name.as_str())
        }
        C::Apply { resource: WrittenResource::Zone(zone) } => {
            t!(
                "did-apply-zone",
                name = zone.name.to_string(),
                organisations = listed(&zone.organisations)
            )
        }
        C::Apply { resource: WrittenResource::ClusterAddresses(set) } => {
            let addresses = listed(set.addresses.values().flatten());
            t!("did-apply-addresses", cluster = set.cluster.to_string(), addresses = addresses)
        }
        C::Apply { resource: WrittenResource::Hosting(hosting) } => t!(
            "did-apply-hosting",
            site = hosting.name.as_str(),
            organisations = listed(hosting.allow.iter().map(|entry| &entry.organisation)),
            stopped = listed(&hosting.stop)
        ),
        C::Apply { resource: WrittenResource::SealingKey(_) } => t!("did-register-sealing-key"),
        C::Apply { resource: WrittenResource::SealedSignature(sealed) } => {
            t!("did-seal-signature", hash = sealed.draft.short())
        }
        C::Apply { resource: WrittenResource::OrganisationKey(key) } => {
            t!("did-order-key", organisation = key.organisation.as_str(), count = key.holders.len())
        }
        C::Apply { resource: WrittenResource::NodeAbsence(absence) } => {
            t!("did-node-away", node = absence.node.to_string(), until = local(absence.until))
        }
        C::Delete { kind: Kind::NodeAbsence, name } => t!("did-node-back", node = name.as_str()),
        C::Apply { resource: WrittenResource::SignIn(sign_in) } => {
            let roles = listed(sign_in.roles.iter().map(word));
            t!("did-sign-in", subject = sign_in.subject.as_str(), roles = roles)
        }
        C::Order { name, step } => {
            t!("did-order", order = name.as_str(), step = crate::services::order::step_word(step))
        }
        C::CloseMonth {} => t!("did-close-month"),
        C::Delete { kind: Kind::Suspension, name } => {
            t!("did-end-suspension", name = name.as_str())
        }
        C::Delete { kind, name } => t!("did-delete", what = format!("{}/{name}", kind.plural())),
        C::OpenChange { name, workload, .. } => {
            t!("did-open-change", name = name.to_string(), workload = workload.to_string())
        }
        C::CloseChange { name, .. } => t!("did-close-change", name = name.to_string()),
        C::OpenIncident { workload, reason, .. } => {
            t!("did-open-incident", workload = workload.to_string(), reason = reason.as_str())
        }
        C::CloseIncident { name } => t!("did-close-incident", name = name.to_string()),
        C::GiveConsent { consent } => {
            t!(
                "did-consent",
                workload = consent.workload.to_string(),
                customer = consent.customer.to_string()
            )
        }
        C::WithdrawConsent { workload } => {
            t!("did-withdraw-consent", workload = workload.to_string())
        }
        C::SubmitVerdict { finding: VoterFinding::Unreachable { site, .. }, .. } => {
            t!("did-lost", site = site.to_string())
        }
        C::SubmitVerdict { finding: VoterFinding::Returned { site, .. }, .. } => {
            t!("did-returned", site = site.to_string())
        }
        C::SubmitVerdict { finding: VoterFinding::LeaseEnded { cluster, .. }, .. } => {
            t!("did-lease-ended", cluster = cluster.to_string())
        }
        C::SubmitVerdict { finding: VoterFinding::NodeProgress { node, stalled, .. }, .. } => {
            let node = node.to_string();
            if *stalled { t!("did-stalled", node = node) } else { t!("did-follows", node = node) }
        }
        C::OpenLease { cluster, .. } => t!("did-open-lease", cluster = cluster.to_string()),
        C::PlanNext { .. } => t!("did-plan-next"),
        C::Replan { workload } => t!("did-replan", workload = workload.to_string()),
        C::ReportCrypto { .. } => t!("did-report-crypto"),
        C::RegisterStart { cluster } => t!("did-agent-start", cluster = cluster.to_string()),
        C::ConfirmObservations { .. } => t!("did-confirm-observations"),
        C::Observe { cluster, .. } | C::UpdateObservation(ObservationUpdate { cluster, .. }) => {
            t!("did-observe", cluster = cluster.to_string())
        }
        C::ReportCopies { cluster, .. } => t!("did-report-copies", cluster = cluster.to_string()),
        C::Receipt { cluster, workload, .. } => {
            t!("did-receipt", workload = workload.to_string(), cluster = cluster.to_string())
        }
        C::ReportDatabase { cluster, workload, report } => database_told(cluster, workload, report),
        C::ReportData { cluster, workload, report } => data_told(cluster, workload, report),
        C::ReportStored(report) => stored_told(report),
        C::ProveCoordinator {} => t!("did-prove"),
        C::RetireCoordinator { key } => t!("did-retire-coordinator", key = key.0.short()),
        C::AppointCoordinators { signatures, .. } => {
            t!("did-appoint", sites = listed(signatures.iter().map(|one| &one.site)))
        }
        C::WithdrawAppointment { site, .. } => {
            t!("did-withdraw-appointment", site = site.to_string())
        }
        C::ObjectToAppointment { .. } => t!("did-object"),
        C::InstallCoordinators { .. } => t!("did-install"),
        C::ConfirmAnchor { site, .. } => t!("did-confirm-anchor", site = site.to_string()),
        C::ReportFinding { finding } => {
            t!(
                "did-report-finding",
                name = finding.name.to_string(),
                site = finding.site.to_string()
            )
        }
        C::DeleteFinding { name } => t!("did-delete-finding", name = name.to_string()),
    }
}

/// Describes an agent's report about a database.
fn database_told(
    cluster: &ClusterName,
    workload: &WorkloadName,
    report: &DatabaseReport,
) -> String {
    let (workload, cluster) = (workload.to_string(), cluster.to_string());
    match report {
        DatabaseReport::Serving { .. } => {
            t!("did-database-serving", workload = workload, cluster = cluster)
        }
        DatabaseReport::Reachable { address } => {
            t!(
                "did-database-reachable",
                workload = workload,
                cluster = cluster,
                address = address.to_string()
            )
        }
        DatabaseReport::Standby { state, .. } => {
            t!(
                "did-database-standby",
                workload = workload,
                state = crate::workloads::database::state(*state)
            )
        }
        DatabaseReport::Measured(measurement) => match measurement {
            Measurement::Lag { .. } => {
                t!("did-database-lag", workload = workload, cluster = cluster)
            }
            Measurement::Stuck { .. } => {
                t!("did-database-stuck", workload = workload, cluster = cluster)
            }
            Measurement::Compared { .. } => {
                t!("did-database-compared", workload = workload, cluster = cluster)
            }
            Measurement::Upgrading { .. } => t!("did-database-upgrading", workload = workload),
            Measurement::Settings { .. } => t!("did-database-settings", workload = workload),
        },
        DatabaseReport::Port { closed: true, .. } => {
            t!("did-database-closed", workload = workload, cluster = cluster)
        }
        DatabaseReport::Port { closed: false, .. } => {
            t!("did-database-opened", workload = workload, cluster = cluster)
        }
        DatabaseReport::Demoted { .. } => {
            t!("did-database-demoted", workload = workload, cluster = cluster)
        }
        DatabaseReport::Discarded { .. } => {
            t!("did-database-discarded", workload = workload, cluster = cluster)
        }
    }
}

/// Describes an agent's report about files or Secrets.
fn data_told(cluster: &ClusterName, workload: &WorkloadName, report: &DataReport) -> String {
    let (workload, cluster) = (workload.to_string(), cluster.to_string());
    match report {
        DataReport::Reachable { claim, address } => t!(
            "did-files-reachable",
            workload = workload,
            cluster = cluster,
            claim = claim.as_str(),
            address = address.to_string()
        ),
        DataReport::Files(_) => t!("did-files-measured", workload = workload, cluster = cluster),
        DataReport::Stopped { .. } => {
            t!("did-files-stopped", workload = workload, cluster = cluster)
        }
        DataReport::Snapshots { trouble: None, .. } => {
            t!("did-snapshots-offered", workload = workload, cluster = cluster)
        }
        DataReport::Snapshots { trouble: Some(FileTrouble::CheckFailed), .. } => {
            t!("did-snapshots-rejected", workload = workload, cluster = cluster)
        }
        DataReport::Snapshots { .. } => {
            t!("did-snapshots-failed", workload = workload, cluster = cluster)
        }
        DataReport::Secret { name, .. } => {
            t!("did-copy-secret", workload = workload, cluster = cluster, secret = name.as_str())
        }
        DataReport::CutOff { at } => {
            t!("did-cut-off", workload = workload, cluster = cluster, time = local(*at))
        }
        DataReport::SecretTooLarge { name, .. } => {
            t!("did-drop-secret", workload = workload, cluster = cluster, secret = name.as_str())
        }
    }
}

fn stored_told(report: &StoredReport) -> String {
    let (workload, cluster) = (report.workload.as_str(), report.cluster.as_str());
    if !report.retained.is_empty() {
        let volumes = listed(&report.retained);
        t!("did-report-retained", workload = workload, cluster = cluster, volumes = volumes)
    } else if report.objects.is_empty() {
        t!("did-report-stored-none", workload = workload, cluster = cluster)
    } else {
        t!("did-report-stored", workload = workload, cluster = cluster)
    }
}

fn clearing_told(order: &Clearing) -> String {
    let (workload, cluster) = (order.workload.as_str(), order.cluster.as_str());
    if order.objects.is_empty() {
        return t!("did-delete-data", workload = workload, cluster = cluster);
    }
    let objects = listed(&order.objects);
    t!("did-delete-objects", workload = workload, cluster = cluster, objects = objects)
}

fn discard_told(cluster: &ClusterName, workload: &WorkloadName, what: Discarded) -> String {
    let (workload, cluster) = (workload.to_string(), cluster.to_string());
    match what {
        Discarded::KeptFiles => t!("did-discard-kept", workload = workload, cluster = cluster),
        Discarded::Copy => t!("did-discard-copy", workload = workload, cluster = cluster),
        Discarded::Everything => t!("did-discard-files", workload = workload, cluster = cluster),
    }
}

/// Describes a directive that coordinators have signed.
fn directed(state: &State, signed: &SignedDirective) -> String {
    let Ok(directive) = Directive::from_payload(&signed.payload.0) else {
        return t!("did-unreadable");
    };
    let keys = &state.federation().value.coordinators.keys;
    let name = |key: &KeyId| {
        let said = state.coordinator_name(key).map(|named| named.value.display_name.clone());
        let number =
            || keys.iter().position(|one| key_id(one) == *key).map(|at| (at + 1).to_string());
        said.or_else(number).unwrap_or_else(|| key.0.short())
    };
    let signers = listed(signed.signatures.iter().map(|one| name(&one.key)));
    let (what, reason) = (ordered(&directive.order), directive.order.reason().to_owned());
    t!("did-direct", signers = signers, what = what, reason = reason)
}

fn action_of(action: &Action) -> String {
    act(action).unwrap_or_default()
}

/// Describes what was approved or refused: a site's request for admission, or a proposal.
fn subject_of(state: &State, subject: &Hash) -> String {
    if let Some(admission) = state.admission(subject) {
        let request = &admission.value.request;
        return t!(
            "did-of-admission",
            site = request.site.to_string(),
            organisation = request.organisation.to_string()
        );
    }
    state
        .proposal(subject)
        .map_or_else(|| subject.short(), |proposal| action_of(&proposal.value.action))
}

fn owner_of(state: &State, key: &KeyId) -> String {
    match state.key(key).map(|held| &held.value.owner) {
        Some(KeyOwner::User { organisation, user }) => person(organisation, user),
        _ => key.0.short(),
    }
}

fn person(organisation: &OrgName, user: &UserId) -> String {
    format!("{organisation}/{user}")
}
