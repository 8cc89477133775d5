//! Runs one authenticated statement through the rules: session, authority, precondition, command.

use std::sync::Arc;

use verbund_identity::SignatureVerifier;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    Federation, KeyOwner, Millis, Node, ObservationUpdate, Site, Standing, Versioned, Workload,
};
use verbund_model::view::{Change, Kind};
use verbund_model::{Accepted, Algorithm, Command, KeyId, Outcome, PublicKey, Refusal};

use crate::authenticate::Authenticated;
use crate::command::Values;
use crate::event::StateEvent;
use crate::format::SUSPENDED_LOSE_VOTES;
use crate::object::{Held, Object, Stored, label};
use crate::state::State;
use crate::{authority, precondition};

/// The result of a command.
pub(crate) type Decision = Result<Accepted, Refusal>;

/// The context of a command: the data that its rules can read, and the functions that change the
/// state. Each rule completes all checks before it changes anything, so a refusal leaves nothing
/// behind.
pub(crate) struct CommandContext<'a> {
    pub(crate) state: &'a mut State,
    pub(crate) verifier: &'a dyn SignatureVerifier,
    pub(crate) author: &'a Authenticated,
    /// The log's time at this entry.
    pub(crate) now: Millis,
    /// The entry's index, which becomes the version of everything it changes.
    pub(crate) index: u64,
    pub(crate) events: Vec<StateEvent>,
    /// The earlier values of the resources that this entry has replaced, in the order of the changes.
    pub(crate) replaced: Vec<Object>,
    /// Set if no honest node would submit this command, not even one that lags behind.
    pub(crate) false_cause: bool,
    /// The number of the recorded directive, if another one already had it.
    pub(crate) forked: Option<u64>,
    /// The earliest time to which a directive lets the log return after this entry.
    pub(crate) back_to: Option<Millis>,
}

impl<'a> CommandContext<'a> {
    pub(crate) const fn new(
        state: &'a mut State,
        verifier: &'a dyn SignatureVerifier,
        author: &'a Authenticated,
        now: Millis,
        index: u64,
    ) -> Self {
        Self {
            state,
            verifier,
            author,
            now,
            index,
            events: Vec::new(),
            replaced: Vec::new(),
            false_cause: false,
            forked: None,
            back_to: None,
        }
    }
}

impl CommandContext<'_> {
    /// Checks authority and precondition, then runs the command. The session was checked before.
    pub(crate) fn decide(&mut self) -> Decision {
        let (author, statement) = (self.author, &self.author.statement);
        let may =
            authority::check(self.state, &statement.command, &author.key, &author.owner, self.now);
        // An honest daemon submits only what its node may submit.
        self.false_cause |= may.is_err() && matches!(author.owner, KeyOwner::Node { .. });
        may?;
        precondition::check(self.state, statement.precondition, &statement.command)?;
        self.state.check_budget(&author.owner, &statement.command)?;

        let access = self.state.access();
        let accepted = self.run(&statement.command)?;
        self.note_life();
        self.settle_data_copies();
        self.settle_replications();
        self.settle_suspect_data();
        self.settle_outages();
        self.settle_last_places();
        self.settle_incidents();
        self.settle_meters();
        self.settle_bundles();
        self.note_shares(access);
        Ok(accepted)
    }

    fn run(&mut self, command: &Command) -> Decision {
        use Command as C;
        match command {
            C::OpenSession {} => self.open_session(),
            C::Propose { action } => self.propose(action),
            C::Approve { subject } => self.approve(subject),
            C::SignDirective { proposal, signature } => self.sign_directive(proposal, signature),
            C::DeclareLost { keys, site } => self.declare_lost(keys, site.as_ref()),
            C::UpdateOrganisation { organisation, display_name, contact } => {
                self.update_organisation(organisation, display_name.as_deref(), contact.as_deref())
            }
            C::SetOrganisationRoles { organisation, roles } => {
                self.set_organisation_roles(organisation, roles)
            }
            C::TakeWorkload { proposal } => self.take_workload(proposal),
            C::WithdrawApproval { proposal } => self.withdraw_approval(proposal),
            C::Invite { key, site, organisation, expires } => {
                self.invite(key, site, organisation, *expires)
            }
            C::RevokeInvitation { invitation } => self.revoke_invitation(invitation),
            C::RefuseAdmission { request, reason } => self.refuse_admission(request, reason),
            C::CreateOrganisation {
                name,
                display_name,
                roles,
                administrator,
                administrator_key,
            } => self.create_organisation(
                name,
                display_name,
                roles,
                None,
                administrator,
                administrator_key,
            ),
            C::CreateSubOrganisation {
                parent,
                name,
                display_name,
                roles,
                administrator,
                administrator_key,
            } => self.create_organisation(
                name,
                display_name,
                roles,
                Some(parent),
                administrator,
                administrator_key,
            ),
            C::SuspendOrganisation { name } => self.set_standing(name, Standing::Suspended),
            C::ResumeOrganisation { name } => self.set_standing(name, Standing::Active),
            C::SuspendSite { name } => self.set_site_standing(name, Standing::Suspended),
            C::ResumeSite { name } => self.set_site_standing(name, Standing::Active),
            C::RecordDirective { directive } => self.record_directive(directive),
            C::CreateUser { organisation, user, key } => self.create_user(organisation, user, key),
            C::DeleteUser { organisation, user } => self.delete_user(organisation, user),
            C::AddUserKey { organisation, user, key } => self.add_user_key(organisation, user, key),
            C::RevokeUserKey { organisation, key } => self.revoke_user_key(organisation, key),
            C::BindRole { organisation, user, role, sites } => {
                self.bind_role(organisation, user, *role, sites)
            }
            C::UnbindRole { organisation, user, role } => {
                self.unbind_role(organisation, user, *role)
            }
            C::Leave { organisation, site, step } => self.leave(organisation, site.as_ref(), *step),
            C::RequestAdmission { request, proofs } => self.request_admission(request, proofs),
            C::UpdateSite { site, land } => self.update_site(site, *land),
            C::RotateAuthority { site, step } => self.rotate_authority(site, step),
            C::ReplaceSealingKey { site, key } => self.replace_sealing_key(site, key),
            C::AddNode { site, key, addresses, issuing_proof, node_proof } => {
                self.add_node(site, key, addresses, issuing_proof, node_proof)
            }
            C::UpdateNode { node, addresses } => self.update_node(*node, addresses),
            C::RemoveNode { node } => self.remove_node(*node),
            C::ApplyCatalogueEntry { name, organisation, schema_version, document } => {
                self.apply_catalogue_entry(name, organisation, *schema_version, document)
            }
            C::DeleteCatalogueEntry { name } => self.delete_catalogue_entry(name),
            C::Order { name, step } => self.order(name, step),
            C::CloseMonth {} => Ok(self.close_month()),
            C::SetSiteFacts { site, facts } => self.set_site_facts(site, facts),
            C::SetSiteMaintenance { site, maintenance } => {
                self.set_site_maintenance(site, maintenance)
            }
            C::SetOrganisationMaintenance { organisation, maintenance } => {
                self.set_organisation_maintenance(organisation, maintenance)
            }
            C::ApplyCluster { name, site, spec, agent_key } => {
                self.apply_cluster(name, site, spec, agent_key)
            }
            C::CordonCluster { name, cordoned } => self.cordon_cluster(name, *cordoned),
            C::RemoveCluster { name } => self.remove_cluster(name),
            C::ApplyEvidence { evidence } => self.apply_evidence(evidence),
            C::DeleteEvidence { name } => self.delete_evidence(name),
            C::ReviewEvidence { name, accepted, reason } => {
                self.review_evidence(name, *accepted, reason)
            }
            C::ReportFinding { finding } => self.report_finding(finding),
            C::DeleteFinding { name } => self.delete_finding(name),
            C::SetLicenceVeto { veto } => self.set_licence_veto(veto),
            C::LiftLicenceVeto { site, workload } => self.lift_licence_veto(site, workload),
            C::RequestException { name, rule, subject, reason, until } => {
                self.request_exception(name, rule, subject, reason, *until)
            }
            C::ApproveException { name } => self.approve_exception(name),
            C::EndException { name, reason } => self.end_exception(name, reason),
            C::OpenChange { name, workload, description, covers } => {
                self.open_change(name, workload, description, covers.unwrap_or_default())
            }
            C::CloseChange { name, review } => self.close_change(name, review),
            C::CloseIncident { name } => self.close_incident(name),
            C::OpenIncident { name, workload, reason, customer } => {
                self.report_incident(name, workload, reason, customer.as_ref())
            }
            C::ReportVulnerability { cluster, workload } => {
                self.report_vulnerability(cluster, workload)
            }
            C::ReportRules(report) => self.report_rules(report),
            C::Apply { resource } => self.apply(resource),
            C::Delete { kind, name } => self.delete_named(*kind, name),
            C::GiveConsent { consent } => self.give_consent(consent),
            C::WithdrawConsent { workload } => self.withdraw_consent(workload),
            C::RegisterStart { cluster } => self.register_start(cluster),
            C::Observe { cluster, observation } => self.observe(cluster, observation),
            C::UpdateObservation(ObservationUpdate {
                cluster,
                allocatable,
                foreign,
                ready,
                impairment,
            }) => self.update_observation(cluster, allocatable, foreign, *ready, impairment),
            C::ConfirmObservations { except } => Ok(self.confirm_observations(except)),
            C::ApplyWorkload { name, organisation, customer, spec, expect, emergency } => {
                let (organisation, customer, spec) =
                    (organisation.clone(), customer.clone(), spec.clone());
                let workload =
                    Workload { name: name.clone(), organisation, customer, spec, deleting: false };
                self.apply_workload(workload, *expect, emergency.as_deref())
            }
            C::DeleteWorkload { name } => self.delete_workload(name),
            C::ApplySecret { workload, name, sealed, same_values, delegated } => {
                let values = if *same_values { Values::Same } else { Values::Changed };
                self.apply_secret(workload, name, sealed, values, *delegated)
            }
            C::ResealSecret { site, workload, name, revision, recipients } => {
                self.reseal_secret(site, workload, name, *revision, recipients)
            }
            C::DeleteSecret { workload, name } => self.delete_secret(workload, name),
            C::ConfirmReplacement(secret) => self.confirm_replacement(secret),
            C::UploadBundle(part) => self.upload_bundle(part),
            C::Failover { workload, to, accept_loss } => {
                self.failover(workload, to.as_ref(), *accept_loss)
            }
            C::Relocate { workload, to, emergency } => {
                self.relocate(workload, to, emergency.as_deref())
            }
            C::Failback { workload, emergency } => self.failback(workload, emergency.as_deref()),
            C::StartDrill { workload, emergency } => {
                self.start_drill(workload, emergency.as_deref())
            }
            C::SubmitVerdict { finding, statements, .. } => {
                self.submit_verdict(finding, statements)
            }
            C::OpenLease { cluster, generation, refusal } => {
                self.open_lease(cluster, *generation, refusal.as_ref())
            }
            C::PlanNext { verdict } => self.plan_next(*verdict),
            C::Replan { workload } => self.replan(workload),
            C::ReportCrypto { groups, suites } => self.report_crypto(groups, suites),
            C::ReportCopies { cluster, copies } => self.report_copies(cluster, copies),
            C::ReportDatabase { cluster, workload, report } => {
                self.report_database(cluster, workload, report)
            }
            C::ReportData { cluster, workload, report } => {
                self.report_data(cluster, workload, report)
            }
            C::ReportStored(report) => self.report_stored(report),
            C::DeleteData(order) => self.record_clearing(order),
            C::ChooseStandby { workload, cluster } => self.choose_standby(workload, cluster),
            C::RelocateWithKeptFiles { workload, to, emergency } => {
                self.relocate_with_kept_files(workload, to, emergency.as_deref())
            }
            C::DiscardFiles { workload, cluster, what } => {
                self.discard_files(workload, cluster, *what)
            }
            C::ProveCoordinator {} => Ok(self.prove_coordinator()),
            C::RetireCoordinator { key } => self.retire_coordinator(key),
            C::AppointCoordinators { coordinators, signatures } => {
                self.appoint_coordinators(coordinators, signatures)
            }
            C::WithdrawAppointment { site, appointment } => {
                self.withdraw_appointment(site, appointment)
            }
            C::ObjectToAppointment { appointment } => self.object_to_appointment(appointment),
            C::InstallCoordinators { appointment } => self.install_coordinators(appointment),
            C::ConfirmFence { workload, cluster, epoch }
            | C::Receipt { cluster, workload, epoch } => self.stopped(workload, cluster, *epoch),
            C::ConfirmAnchor { site, anchor } => self.confirm_anchor(site, anchor),
        }
    }

    /// Creates a resource, or replaces the one with the same key.
    pub(crate) fn put<T: Stored>(&mut self, value: T) {
        let key = value.key();
        let old = T::table(&self.state.tables).get(&key).cloned();
        if let Some(old) = &old {
            let old = T::object(Arc::clone(old));
            self.state.index.enter(&old, false);
            self.replaced.push(old);
        }
        let created = old.as_ref().map_or(self.now, |old| old.created);
        let held: Held<T> =
            Arc::new(Versioned { version: self.index, created, changed: self.now, value });
        self.state.index.enter(&T::object(Arc::clone(&held)), true);
        T::table_mut(&mut self.state.tables).put(key, Arc::clone(&held));
        self.push_event(if old.is_some() { Change::Updated } else { Change::Created }, held);
    }

    /// Deletes the resource with this key, if there is one.
    pub(crate) fn delete<T: Stored>(&mut self, key: &T::Key) {
        if let Some(old) = T::table_mut(&mut self.state.tables).take(key) {
            self.state.index.enter(&T::object(Arc::clone(&old)), false);
            self.push_event(Change::Deleted, old);
        }
    }

    fn push_event<T: Stored>(&mut self, change: Change, held: Held<T>) {
        let part = u32::try_from(self.events.len()).unwrap_or(u32::MAX);
        self.events.push(StateEvent { index: self.index, part, change, object: T::object(held) });
    }

    /// Returns true if something changed that the voter plan depends on.
    pub(crate) fn moved_voters(&self) -> bool {
        let suspends = self.state.format() >= SUSPENDED_LOSE_VOTES;
        let moves = |kind| match kind {
            Kind::Node | Kind::Site | Kind::Presence | Kind::Verdict | Kind::Lease => true,
            Kind::Organisation => suspends,
            _ => false,
        };
        self.events.iter().any(|event| moves(event.object.kind()))
    }

    pub(crate) const fn changed(&self) -> Accepted {
        Accepted::Changed { version: self.index }
    }

    /// Returns the resource with this key. Fails with [`Refusal::NotFound`].
    pub(crate) fn existing<T: Stored>(&self, key: &T::Key) -> Result<&Versioned<T>, Refusal> {
        self.state.find::<T>(key).ok_or_else(|| Refusal::NotFound { what: label::<T>(key) })
    }

    /// Fails with [`Refusal::AlreadyExists`] if there is a resource with this key.
    pub(crate) fn absent<T: Stored>(&self, key: &T::Key) -> Result<(), Refusal> {
        match self.state.find::<T>(key) {
            None => Ok(()),
            Some(found) => {
                Err(Refusal::AlreadyExists { what: label::<T>(key), version: found.version })
            }
        }
    }

    /// Returns the id of an author's key. Fails unless the key is new, on its curve, and of an
    /// algorithm that the crypto profile allows.
    pub(crate) fn fresh_author(&self, field: &str, key: &PublicKey) -> Result<KeyId, Refusal> {
        self.fresh_key(field, key, &self.state.crypto_profile().authors)
    }

    /// As [`Self::fresh_author`], for a key of one of the `wanted` algorithms.
    pub(crate) fn fresh_key(
        &self,
        field: &str,
        key: &PublicKey,
        wanted: &[Algorithm],
    ) -> Result<KeyId, Refusal> {
        check_key(field, key, wanted)?;
        let id = verbund_identity::key_id(key);
        self.state.never_excluded_key(&id)?;
        self.absent::<verbund_model::resource::RegisteredKey>(&id)?;
        self.absent::<verbund_model::resource::SignIn>(&id)?;
        Ok(id)
    }

    pub(crate) fn federation(&self) -> &Federation {
        &self.state.federation().value
    }

    /// Fails if no node that can vote would be left without `leaving`.
    pub(crate) fn keep_a_voter(&self, leaving: &Node) -> Result<(), Refusal> {
        let remains = self.state.active_nodes().any(|(node, _)| node.value.id != leaving.id);
        if remains { Ok(()) } else { Err(conflict(phrase::last_voter())) }
    }

    /// Returns the site. Fails unless it is active.
    pub(crate) fn active_site(&self, name: &verbund_model::SiteName) -> Result<&Site, Refusal> {
        let site = &self.existing::<Site>(name)?.value;
        match site.standing {
            Standing::Active => Ok(site),
            Standing::Suspended => Err(Refusal::Suspended { what: label::<Site>(name) }),
            Standing::Leaving => Err(conflict(phrase::is_leaving(label::<Site>(name)))),
            Standing::Left | Standing::Excluded => Err(gone(site.standing, label::<Site>(name))),
        }
    }
}

/// Fails unless a key is of one of the `wanted` algorithms and on its curve.
pub(crate) fn check_key(field: &str, key: &PublicKey, wanted: &[Algorithm]) -> Result<(), Refusal> {
    if !wanted.contains(&key.algorithm()) {
        let wanted = wanted.iter().map(|algorithm| Phrase::Text(algorithm.as_str().to_owned()));
        let wanted = wanted.reduce(phrase::either).unwrap_or(Phrase::Text(String::new()));
        let found = key.algorithm().as_str();
        return Err(invalid(field, phrase::wrong_algorithm(found, wanted)));
    }
    if verbund_identity::is_on_curve(key) {
        Ok(())
    } else {
        Err(invalid(field, phrase::off_curve()))
    }
}

pub(crate) fn invalid(field: &str, reason: Phrase) -> Refusal {
    Refusal::Invalid { field: field.to_owned(), reason }
}

pub(crate) const fn conflict(what: Phrase) -> Refusal {
    Refusal::Conflict { what }
}

/// Returns the refusal for a member that has left or was excluded.
pub(crate) fn gone(standing: Standing, what: Phrase) -> Refusal {
    if standing == Standing::Left {
        return conflict(phrase::has_left(what));
    }
    Refusal::Excluded { what }
}

/// Fails if `found` exceeds `limit`. Only then calls `what`.
pub(crate) fn within(what: impl FnOnce() -> Phrase, found: u64, limit: u64) -> Result<(), Refusal> {
    if found <= limit { Ok(()) } else { Err(crate::authenticate::too_large(what(), found, limit)) }
}

pub(crate) fn outcome(decision: Decision) -> Outcome {
    match decision {
        Ok(accepted) => Outcome::Accepted(accepted),
        Err(refusal) => Outcome::Refused(refusal),
    }
}
