//! Commands and options. Their help is in the message files, under ids that [`localise`] derives from the command.

mod admin;
mod agent;
mod alarm;
mod asking;
mod backup;
mod candidates;
mod ceremony;
mod certificates;
mod check;
mod coordinator;
mod crypto;
mod dash;
mod decide;
mod directive;
mod federation;
mod finding;
mod grammar;
mod groups;
mod guard;
mod local;
mod localise;
mod order;
mod placement;
mod recover;
mod resource;
mod rotation;
mod secret;
mod task;
mod usage;

use std::path::PathBuf;

pub use admin::{NodeCommand, OrgCommand, PolicyCommand, ProposalCommand, RoleCommand, UserCommand};
pub use agent::{AgentCommand, AgentRun, ClusterAdd, ClusterEnrol, Facts};
pub use alarm::{AlarmClear, AlarmCommand};
pub use asking::{Events, Logs};
pub use backup::{BackupCommand, BackupRestore};
pub use ceremony::{Ceremony, CeremonyKind};
pub use certificates::{KeysRevoke, RevocationReason, SiteDirectory};
pub use check::Check;
use clap::{Args, Parser, Subcommand};
use clap_complete::ArgValueCandidates;
pub use coordinator::{AppointCommand, CoordinatorCommand};
pub use crypto::{CryptoApply, CryptoChange, CryptoCommand};
pub use dash::misplaced as misplaced_dash;
pub use decide::{Approve, Reject, Submit};
pub use directive::{DirectiveCommand, DirectiveReport, Exclude, Leave, Suspend};
pub use federation::{FoundFederation, Init, InvitationCommand, Invite, Join, NewOrganisation, SiteCommand};
pub use finding::{FindingCommand, FindingOpen, FindingReport};
pub use grammar::as_defined;
pub use guard::GuardCommand;
pub use local::{
    AuditCommand, AuditExport, AuditList, AuditVerify, BackupCheck, ConfigCommand, ContextAdd, ContextCommand, KeyKind,
    KeysCommand, NetworkCommand, Shell,
};
pub use localise::{command, setting_id, value_name};
pub use order::{Declining, Fulfil, OrderCommand, Portal};
pub use placement::{
    Agreed, ChangeCommand, ClusterCommand, ClusterDrain, ClusterUncordon, ConsentCommand, Drill, EvidenceCommand,
    ExceptionCommand, Failback, Failover, FenceCommand, Files, IncidentCommand, Plan, Relocate, Render, SecretsAmong,
    TimingsCommand, TimingsSet, UpgradeCommand, Urgency, Why, WorkloadCommand,
};
pub use recover::{RecoverCommand, RecoverDraw};
pub use resource::{Apply, Delete, Describe, Filter, Get, List, Status, Watch};
pub use rotation::{CaStep, RootStep, RotateCa, RotateCommand, RotateRoot, RotateSealing, SignCa};
pub use secret::{SecretCommand, SecretReseal, SecretSet};
pub use task::TaskCommand;
pub use usage::explain;
use verbund_keys::PassphraseSource;
pub use verbund_operations::documents::duration::Span;
pub use verbund_operations::documents::moment::{EntrySelector, Until};
pub use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values;

use crate::output::Format;

/// The whole command line.
#[derive(Parser)]
#[command(name = "verbund", version, disable_help_subcommand = true)]
pub struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

/// Options of every command.
#[derive(Args, Clone)]
pub struct Global {
    #[arg(
        long,
        global = true,
        env = "VERBUND_CONTEXT",
        value_name = "NAME",
        hide_env = true,
        add = ArgValueCandidates::new(candidates::contexts)
    )]
    pub context: Option<String>,
    /// Evaluated before the command line is parsed, so that the help is in the right language, too.
    #[arg(long, global = true, value_parser = ["de", "en"], value_name = "LANG")]
    pub lang: Option<String>,
    #[arg(short = 'o', long, global = true, value_enum, value_name = "FORMAT")]
    pub output: Option<Format>,
    #[arg(long, global = true, value_enum, value_name = "HOW")]
    pub consistency: Option<Consistency>,
    #[arg(long, global = true, hide = true, conflicts_with = "consistency")]
    pub stale: bool,
    #[arg(long, global = true, value_name = "TIME")]
    pub deadline: Option<Span>,
    #[arg(long, global = true, env = "VERBUND_PASSPHRASE_SOURCE", value_name = "SOURCE", hide_env = true)]
    pub passphrase_source: Option<PassphraseSource>,
}

/// How fresh reads must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Consistency {
    Linearizable,
    Stale,
}

/// Confirmation of a change. Has no argument group, because its name would be that of the command `fence confirm`.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct Confirm {
    #[arg(long)]
    pub yes: bool,
}

/// Every command under its original name. [`grammar`] defines the names that users see.
#[derive(Subcommand)]
pub enum Command {
    Serve(Serve),
    Found(Box<FoundFederation>),
    Init(Box<Init>),
    Invite(Invite),
    #[command(subcommand)]
    Invitation(InvitationCommand),
    Join(Box<Join>),
    #[command(subcommand)]
    Site(SiteCommand),
    #[command(subcommand)]
    Org(OrgCommand),
    #[command(subcommand)]
    User(UserCommand),
    #[command(subcommand)]
    Role(RoleCommand),
    #[command(subcommand)]
    Node(NodeCommand),
    #[command(subcommand)]
    Directive(DirectiveCommand),
    #[command(subcommand)]
    Recover(RecoverCommand),
    #[command(subcommand)]
    Policy(PolicyCommand),
    #[command(subcommand)]
    Proposal(ProposalCommand),
    #[command(subcommand)]
    Coordinator(CoordinatorCommand),
    #[command(subcommand)]
    Cluster(ClusterCommand),
    #[command(subcommand)]
    Agent(AgentCommand),
    #[command(subcommand)]
    Guard(GuardCommand),
    Get(Get),
    Describe(Describe),
    List(List),
    Apply(Apply),
    Delete(Delete),
    Approve(Approve),
    Reject(Reject),
    Submit(Submit),
    Watch(Watch),
    Status(Status),
    Check(Check),
    Ui(Ui),
    #[command(subcommand)]
    Alarm(AlarmCommand),
    Plan(Plan),
    Why(Why),
    Logs(Logs),
    Events(Events),
    Capacity,
    #[command(subcommand)]
    Workload(WorkloadCommand),
    Failover(Failover),
    Relocate(Relocate),
    Failback(Failback),
    Drill(Drill),
    #[command(subcommand)]
    Fence(FenceCommand),
    #[command(subcommand)]
    Evidence(EvidenceCommand),
    #[command(subcommand)]
    Finding(FindingCommand),
    #[command(subcommand)]
    Task(TaskCommand),
    #[command(subcommand)]
    Exception(ExceptionCommand),
    #[command(subcommand)]
    Consent(ConsentCommand),
    #[command(subcommand)]
    Secret(SecretCommand),
    #[command(subcommand)]
    Change(ChangeCommand),
    #[command(subcommand)]
    Incident(IncidentCommand),
    #[command(subcommand)]
    Order(OrderCommand),
    Portal(Portal),
    #[command(subcommand)]
    Timings(TimingsCommand),
    #[command(subcommand)]
    Upgrade(UpgradeCommand),
    #[command(subcommand)]
    Audit(AuditCommand),
    #[command(subcommand)]
    Backup(BackupCommand),
    #[command(subcommand)]
    Network(NetworkCommand),
    #[command(subcommand)]
    Crypto(CryptoCommand),
    #[command(subcommand)]
    Keys(Box<KeysCommand>),
    Ceremony(Box<Ceremony>),
    #[command(subcommand)]
    Context(ContextCommand),
    #[command(subcommand)]
    Config(ConfigCommand),
    Completion {
        #[arg(value_enum)]
        shell: Shell,
    },
    Man {
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
    Resume {
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    Version,
}

/// `ui`
#[derive(Args, Clone)]
pub struct Ui {
    #[arg(long, value_name = "PORT")]
    pub port: Option<u16>,
    #[arg(long)]
    pub no_browser: bool,
}

/// The daemon. Each setting of the configuration is a flag too.
#[derive(Args, Clone)]
pub struct Serve {
    #[command(flatten)]
    pub config: ConfigFile,
}

/// Path of the configuration.
#[derive(Args, Clone)]
pub struct ConfigFile {
    #[arg(id = "config", long = "config", env = "VERBUND_CONFIG", value_name = "FILE", hide_env = true)]
    pub file: Option<PathBuf>,
}

#[cfg(test)]
mod chart_tests;
#[cfg(test)]
mod manifest_tests;
#[cfg(test)]
mod tests;
