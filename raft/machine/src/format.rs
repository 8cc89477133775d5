//! Log formats. Commands and rules of later releases have no effect until their format is switched
//! on.
//!
//! A build that does not know a command cannot read the statement that contains it, and refuses it
//! as malformed. Until the command's format is switched on, builds that know the command must give
//! exactly the same answer.

use verbund_identity::{Statement, StatementError};
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{
    Access, Action, DataReport, DatabaseReport, ExceptionSubject, FailoverAuthority, FileTrouble,
    StoredReport, UserRole, VoterFinding,
};
use verbund_model::view::Kind;
use verbund_model::{Command, WrittenResource};

use crate::limits::WorkloadLimits;
use crate::state::State;

/// The latest log format that this build knows. Later formats are first switched on through the log
/// ([`verbund_model::resource::Action::SwitchOn`]). Until then every build refuses them in the same
/// words, so that nobody can halt a federation with bytes of a version that does not exist.
///
/// | format | changes |
/// |---|---|
/// | 1 | |
/// | 2 | the audit log and the state contain refusals without their text, so that releases may word them differently |
/// | 3 | coordinators sign directives in the log; approvals of proposals can be withdrawn; workloads of excluded organisations are handed over; organisations change name, contact and roles; coordinators' keys are declared lost |
/// | 4 | coordinators accept and reject evidence, and end exceptions; exceptions exist only for rules that allow them; there are tasks |
/// | 5 | the reasons for changes and incidents that the federation opens are stored as values; several members are suspended at once, with a reason and an end, and lose their votes to others; coordinators have names; people report incidents; coordinators delete catalogue entries; a change that only adds a standby needs no emergency change |
/// | 6 | coordinators appoint another administrator for an organisation; one approval switches on any later format; workloads have `data` and `names`; there are zones and addresses of clusters; coordinators have sealing keys, and seal exclusions for each other; there are offers, orders and statements, and keys of organisations; the name of a deleted workload stays with its owner |
/// | 7 | operators announce absences of nodes; statements list time that was not measured; a recovery raises all epochs; zones have ACME aliases, and underscores in the names of keys; agents measure databases, and a database can fail over within its `rpo`; files and Secrets are copied to the standby; nodes write evidence about rules and report vulnerabilities, clusters and sites have exceptions, and the policy `minimum` counts; portals write sign-ins; orders have a history and sealed messages, bind to the offer that was shown, and keep their minimum term; a refused change is rolled back; workloads have `hold`; changes cover releases; a new session ends the oldest |
/// | 8 | agents report stored data, and only changes of their observations; a workload with local claims does not move by itself, and a deleted one keeps its secrets and returns to its kept data; a sign-in changes only listed fields of a workload, and closes no incidents about vulnerabilities; only the customer releases a consent; rolling back an order does not move a workload with volumes; directives set the time, replace expired roots and waive the wait for sites; a new anchor does not wait for lost sites; workloads have higher limits and `data.configMaps`, and kinds may have any name that Kubernetes allows; outages are recorded; workloads have `data.snapshots`, and the last pass of a move has at least two minutes; manifests can be in bundles, and a site seals secrets for its own new key; the policy `federation` restricts reads, and sets budgets and retention; a host name in manifests belongs to one organisation, and a namespace gets only allowed keys; a site has a hosting |
/// | 9 | data from an excluded or suspended site starts nowhere else without its owner, and a new standby of a workload with `data` avoids the organisation of the active site; orders to delete data are in the log, and reports name the volumes that outlive it; a secret stays exposed until its owner confirms the replacement; a database that an exclusion may close does not move until its agent reports it open |
pub const FORMAT: u32 = 9;
/// The format of the previous release. Only apply knows the rules of earlier formats, so below this
/// one a node accepts only what coordinators need to switch it on.
pub const MIN_FORMAT: u32 = 8;
/// From this format on, data from an excluded or suspended site is suspect.
pub const SUSPECT_DATA: u32 = 9;
/// From this format on, a site deletes data only on an order that the log has.
pub const RECORDED_CLEARINGS: u32 = 9;
/// From this format on, new values end the exposure of a secret only once its owner confirms them.
pub const CONFIRMED_REPLACEMENTS: u32 = 9;
/// From this format on, a sign-in changes only listed fields of a workload, moves no copy in
/// production, and closes no incident about a vulnerability.
pub(crate) const LISTED_RELEASES: u32 = 8;
/// From this format on, a stalled node loses its vote, and lost or stalled nodes do not add to the
/// number of voters.
pub(crate) const STALLED_LOSE_VOTES: u32 = 8;
/// From this format on, a workload keeps its customer until the customer withdraws its consent.
pub(crate) const CONSENT_BINDS_CUSTOMER: u32 = 8;
/// From this format on, agents report the data in their clusters. Plans follow it, and it keeps the
/// secrets of a deleted workload.
pub(crate) const STORED_DATA: u32 = 8;
/// From this format on, agents report only changes of their observations, and the leader confirms
/// the rest.
pub(crate) const QUIET_AGENTS: u32 = 8;
/// From this format on, directives order repairs, and a new anchor does not wait for lost sites.
pub(crate) const REPAIRS: u32 = 8;
/// From this format on, workloads have [higher limits](crate::limits::WorkloadLimits) and
/// `data.configMaps`, and kinds may have any name that Kubernetes allows.
pub(crate) const SUITES: u32 = 8;
/// From this format on, manifests can be in bundles, and a site can seal any secret that it has for
/// its own new key.
pub(crate) const BUNDLES: u32 = 8;

/// From this format on, the state records the outages of workloads.
pub(crate) const OUTAGES: u32 = 8;
/// From this format on, workloads have `data.snapshots`, and agents report about snapshots.
pub(crate) const SNAPSHOTS: u32 = 8;
/// From this format on, the last pass of a move has [its own limit](crate::limits::move_limit), and
/// a copy that leaves its `rpo` during a move does not end it.
pub(crate) const MOVE_LIMITS: u32 = 8;
/// From this format on, the policy `federation` can restrict reads, and sets budgets.
pub(crate) const NEED_TO_KNOW: u32 = 8;
/// From this format on, a host name in manifests belongs to one organisation, and a namespace gets
/// only the labels and annotations that its cluster allows.
pub(crate) const NEIGHBOURS: u32 = 8;
/// From this format on, a workload that breaks a binding rule gets an incident, and can have an
/// exception from any rule.
pub(crate) const RULES_OF_WORKLOADS: u32 = 8;
/// From this format on, no person or branch can use up the sign-ins of the others.
pub(crate) const SHARES_OF_SIGN_INS: u32 = 8;
/// From this format on, agents report measurements of databases.
pub(crate) const DATABASE_CHECKS: u32 = 7;
/// From this format on, workloads have `data.volumes` and `data.secrets`.
pub(crate) const DATA_COPIES: u32 = 7;
/// From this format on, the state contains evidence about rules, and exceptions from them.
pub(crate) const RULES: u32 = 7;
/// From this format on, users can have the role `portal`, and write sign-ins.
pub(crate) const SIGN_INS: u32 = 7;
/// From this format on, workloads have `hold`, changes can cover releases, and a session beyond the
/// limit ends the oldest one.
pub(crate) const RELEASES: u32 = 7;
/// From this format on, orders have a history with sealed messages, and steps can name the digest
/// of an offer. A change of the sites alone needs no approval, a minimum term binds the plan, and a
/// refused change is rolled back.
pub(crate) const ORDER_HISTORY: u32 = 7;
/// From this format on, statements do not count time without a quorum or an agent as available.
pub(crate) const GAPS_ARE_UNMEASURED: u32 = 7;
/// From this format on, catalogue entries can be offers that customers order.
pub(crate) const ORDERS: u32 = 6;
/// From this format on, the state keeps the owner of a deleted workload. No other organisation can
/// use its name.
pub(crate) const LAST_OWNERS: u32 = 6;
/// From this format on, one approval switches on any later format, including all between.
pub(crate) const FORMATS_CAN_BE_SKIPPED: u32 = 6;
/// From this format on, the state stores the federation's reasons for changes and incidents as
/// values instead of text.
pub(crate) const REASONS_ARE_VALUES: u32 = 5;
/// From this format on, suspended members lose their votes to others.
pub(crate) const SUSPENDED_LOSE_VOTES: u32 = 5;
/// From this format on, coordinators can delete catalogue entries.
pub(crate) const COORDINATORS_DELETE_ENTRIES: u32 = 5;
/// From this format on, a change that only adds a standby needs no emergency change.
pub(crate) const STANDBYS_ARE_ROUTINE: u32 = 5;
/// From this format on, exceptions can only be requested for rules that allow them.
pub(crate) const EXCEPTIONS_NEED_A_RULE: u32 = 4;
/// From this format on, the audit log and the state contain refusals without their text.
pub(crate) const REFUSALS_WITHOUT_TEXT: u32 = 2;

/// Returns true if one approval may switch on `format` where `current` is in force.
///
/// Before format 6 that is the next format only, because released builds accept no other. The
/// answer must not depend on
/// [`FORMAT`]: replicas of two releases would differ.
#[must_use]
pub const fn may_follow(current: u32, format: u32) -> bool {
    if current < FORMATS_CAN_BE_SKIPPED { format == current + 1 } else { format > current }
}

/// Returns the format that introduced a command.
#[must_use]
pub fn format_of(command: &Command) -> u32 {
    match command {
        Command::SignDirective { .. }
        | Command::WithdrawApproval { .. }
        | Command::TakeWorkload { .. }
        | Command::DeclareLost { .. }
        | Command::UpdateOrganisation { .. }
        | Command::SetOrganisationRoles { .. }
        | Command::Propose {
            action: Action::IssueDirective { .. } | Action::HandOverWorkload { .. },
        } => 3,
        Command::Apply { resource: WrittenResource::Zone(zone) } if zone.needs_format_7() => 7,
        Command::Apply { resource } => written_from(resource.kind()),
        Command::Delete { kind, .. } => written_from(*kind),
        Command::ReviewEvidence { .. } | Command::EndException { .. } => 4,
        Command::OpenIncident { .. } => 5,
        Command::SubmitVerdict { finding: VoterFinding::NodeProgress { .. }, .. } => {
            STALLED_LOSE_VOTES
        }
        Command::SubmitVerdict { last_contact: Some(_), .. } => OUTAGES,
        Command::ReportCopies { copies, .. }
            if copies.iter().any(|one| one.lease_loss.is_some()) =>
        {
            OUTAGES
        }
        Command::ReportDatabase { report: DatabaseReport::Port { .. }, .. } => {
            DatabaseReport::PORT_FROM
        }
        Command::ReportDatabase { report: DatabaseReport::Measured(_), .. } => DATABASE_CHECKS,
        Command::Propose { action: Action::AppointAdministrator { .. } }
        | Command::ReportDatabase { .. } => 6,
        Command::BindRole { role: UserRole::Portal, .. }
        | Command::UnbindRole { role: UserRole::Portal, .. } => SIGN_INS,
        Command::Order {
            step:
                OrderStep::Place { offer: Some(_), .. }
                | OrderStep::Change { offer: Some(_), .. }
                | OrderStep::Report(_)
                | OrderStep::Reply(_),
            ..
        } => ORDER_HISTORY,
        Command::Order { .. } | Command::CloseMonth {} => ORDERS,
        Command::OpenChange { covers: Some(_), .. } => RELEASES,
        Command::ApplyWorkload { spec, .. }
            if spec.data.as_ref().is_some_and(|data| !data.snapshots.is_empty()) =>
        {
            SNAPSHOTS
        }
        Command::ReportData { report: DataReport::CutOff { .. }, .. } => SUSPECT_DATA,
        Command::DeleteData(_) => RECORDED_CLEARINGS,
        Command::ConfirmReplacement(_) => CONFIRMED_REPLACEMENTS,
        Command::ReportData { report, .. } if is_about_snapshots(report) => SNAPSHOTS,
        Command::ApplyWorkload { spec, .. }
            if spec.data.as_ref().is_some_and(|data| !data.config_maps.is_empty()) =>
        {
            SUITES
        }
        Command::ApplyWorkload { spec, .. } if !spec.hold.is_empty() => RELEASES,
        Command::ApplyWorkload { spec, .. }
            if matches!(spec.failover, FailoverAuthority::WithinRpo) =>
        {
            DATABASE_CHECKS
        }
        Command::ApplyWorkload { spec, .. }
            if spec.data.as_ref().is_some_and(|data| !data.is_only_database()) =>
        {
            DATA_COPIES
        }
        Command::ApplyWorkload { spec, .. }
            if spec.requirements.evidence.iter().any(|kind| kind.is_of_rules()) =>
        {
            RULES
        }
        Command::ApplyEvidence { evidence } if evidence.kind.is_of_rules() => RULES,
        Command::RequestException { subject: ExceptionSubject::Place(_), .. }
        | Command::ReportVulnerability { .. } => RULES,
        Command::UpdateObservation(_) | Command::ConfirmObservations { .. } => QUIET_AGENTS,
        Command::ReportData { .. }
        | Command::ChooseStandby { .. }
        | Command::RelocateWithKeptFiles { .. }
        | Command::DiscardFiles { .. } => DATA_COPIES,
        Command::ReportStored(report) if !report.retained.is_empty() => StoredReport::RETAINED_FROM,
        Command::ReportStored(_) => STORED_DATA,
        Command::ReportRules(_) => RULES_OF_WORKLOADS,
        Command::UploadBundle(_) => BUNDLES,
        Command::ApplyWorkload { spec, .. } if spec.has_data_or_names() => 6,
        _ => 1,
    }
}

fn is_about_snapshots(report: &DataReport) -> bool {
    match report {
        DataReport::Files(files) => files.trouble.is_some_and(is_of_snapshots),
        _ => matches!(report, DataReport::Snapshots { .. }),
    }
}

/// Returns true for the troubles that exist from [`SNAPSHOTS`] on.
pub(crate) const fn is_of_snapshots(trouble: FileTrouble) -> bool {
    matches!(trouble, FileTrouble::SnapshotFailed | FileTrouble::CheckFailed)
}

/// Returns the format from which on people write resources of a kind as a whole. For kinds that
/// they never write, returns the format that introduced the command, or the kind if that came
/// later.
const fn written_from(kind: Kind) -> u32 {
    match kind.written_from() {
        Some(format) => format,
        None if matches!(
            kind,
            Kind::Replication | Kind::CatalogueVersion | Kind::Order | Kind::Statement
        ) =>
        {
            6
        }
        None if matches!(kind, Kind::DatabaseCheck) => DATABASE_CHECKS,
        None if matches!(kind, Kind::DataCopy) => DATA_COPIES,
        None if matches!(kind, Kind::OrderEvent) => ORDER_HISTORY,
        None if matches!(kind, Kind::StoredData) => STORED_DATA,
        None if matches!(kind, Kind::Outage) => OUTAGES,
        None => 4,
    }
}

impl State {
    pub(crate) fn limits(&self) -> WorkloadLimits {
        WorkloadLimits::of(self.format())
    }

    /// Returns who may read what.
    #[must_use]
    pub fn access(&self) -> Access {
        if self.format() >= NEED_TO_KNOW { self.index.settings.access } else { Access::Open }
    }

    /// Returns the longest time for which a site may keep audit records, in days.
    #[must_use]
    pub fn keep_days(&self) -> Option<u64> {
        self.index.settings.keep_days.filter(|_| self.format() >= NEED_TO_KNOW)
    }

    /// Returns the format that must be switched on before the command can be applied. Returns
    /// `None` if it can be applied now.
    #[must_use]
    pub fn lacks_format(&self, command: &Command) -> Option<u32> {
        Some(format_of(command)).filter(|format| *format > self.format())
    }

    /// Returns the format that a command proposes to switch on, or approves.
    #[must_use]
    pub fn switches_on(&self, command: &Command) -> Option<u32> {
        let action = match command {
            Command::Propose { action } => action,
            Command::Approve { subject } => &self.proposal(subject)?.value.action,
            _ => return None,
        };
        if let Action::SwitchOn { format } = action { Some(*format) } else { None }
    }

    /// Reads the statement in a payload exactly as a build would that knows only the formats
    /// switched on.
    pub(crate) fn read_statement(&self, payload: &[u8]) -> Result<Statement, StatementError> {
        let read = Statement::from_payload(payload);
        let is_later = match &read {
            Ok(statement) => self.lacks_format(&statement.command).is_some(),
            // Such a build fails on the unknown command before it checks the version.
            Err(StatementError::Version { .. }) => serde_json::from_slice::<Statement>(payload)
                .is_ok_and(|it| self.lacks_format(&it.command).is_some()),
            Err(_) => false,
        };
        if is_later { Err(StatementError::Form { reason: String::new() }) } else { read }
    }
}
