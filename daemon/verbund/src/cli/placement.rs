//! The options of the commands about workloads, clusters, and the evidence and exceptions that placement considers.

use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use verbund_model::resource::{Network, TimingsProfile};
use verbund_model::{ClusterName, EvidenceName, ExceptionName, OrgName, SiteName, TicketName, WorkloadName};
use verbund_operations::shell::quoted;
use verbund_operations::workloads::apply;

use super::agent::{ClusterAdd, ClusterEnrol};
use super::{Confirm, Span, Until};

/// `plan`
#[derive(Args, Clone)]
pub struct Plan {
    #[command(flatten)]
    pub of: Render,
    #[command(flatten)]
    pub secrets: SecretsAmong,
    #[arg(long)]
    pub server: bool,
    #[arg(long, conflicts_with_all = ["server", "plain_secrets", "renew_secrets"])]
    pub render: bool,
}

/// `workload render`
#[derive(Args, Clone)]
pub struct Render {
    #[command(flatten)]
    pub files: Files,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
}

/// Files with documents, and folders of them.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Files {
    #[arg(short = 'f', long = "file", value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    #[arg(short = 'R', long)]
    pub recursive: bool,
}

/// Writes the options as users type them.
impl fmt::Display for Files {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let files = self.files.iter().map(|file| format!("-f {}", quoted(&file.display().to_string())));
        let recursive = self.recursive.then(|| "-R".to_owned());
        f.write_str(&files.chain(recursive).collect::<Vec<_>>().join(" "))
    }
}

/// Treatment of Secrets among the manifests.
#[derive(Args, Clone, Default)]
pub struct SecretsAmong {
    #[arg(long)]
    pub plain_secrets: bool,
    #[arg(long)]
    pub renew_secrets: bool,
}

impl SecretsAmong {
    #[must_use]
    pub const fn how(&self) -> apply::SecretsAmong {
        apply::SecretsAmong { plain_secrets: self.plain_secrets, renew_secrets: self.renew_secrets }
    }
}

/// `why`
#[derive(Args, Clone)]
pub struct Why {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
}

/// Whether a move is followed to its end.
#[derive(Args, Clone, Default)]
pub struct Follow {
    #[arg(long)]
    pub no_wait: bool,
}

/// Whether a planned move waits for its windows.
#[derive(Args, Clone, Default)]
pub struct Urgency {
    #[arg(long, requires = "reason")]
    pub emergency: bool,
    #[arg(long, value_name = "TEXT", requires = "emergency")]
    pub reason: Option<String>,
}

impl Urgency {
    /// Returns the reason for not waiting. `None` means that the move waits.
    #[must_use]
    pub fn emergency(&self) -> Option<String> {
        self.reason.clone().filter(|_| self.emergency)
    }
}

/// Consent before a workload moves. Has no argument group, like [`Confirm`].
#[derive(Args, Clone, Copy, Default)]
#[group(skip)]
pub struct Agreed {
    #[arg(long)]
    pub yes: bool,
    #[arg(long)]
    pub start_empty: bool,
    #[arg(long)]
    pub dry_run: bool,
}

/// `failover`
#[derive(Args, Clone)]
pub struct Failover {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub to: Option<ClusterName>,
    #[arg(long)]
    pub accept_loss: bool,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `move`, earlier `relocate`: to a cluster, or back to where the workload was.
#[derive(Args, Clone)]
pub struct Relocate {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER", required_unless_present = "back")]
    pub to: Option<ClusterName>,
    #[arg(long, conflicts_with = "to")]
    pub back: bool,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `failback`
#[derive(Args, Clone)]
pub struct Failback {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `drill`
#[derive(Args, Clone)]
pub struct Drill {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
    #[arg(long, value_name = "HOST:PORT", requires = "url")]
    pub proxy_address: Option<String>,
    #[arg(long, value_name = "FILE", requires = "proxy_address")]
    pub proxy_credentials_file: Option<PathBuf>,
    #[arg(long)]
    pub failback: bool,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `workload`
#[derive(Subcommand)]
pub enum WorkloadCommand {
    List,
    Show {
        #[arg(value_name = "WORKLOAD")]
        name: WorkloadName,
        #[arg(short = 'w', long)]
        watch: bool,
    },
    Render(Render),
    Standby {
        #[arg(value_name = "WORKLOAD")]
        name: WorkloadName,
    },
    HandOver {
        #[arg(value_name = "WORKLOAD")]
        name: WorkloadName,
        #[arg(long = "org", alias = "to", value_name = "ORG")]
        organisation: OrgName,
        #[command(flatten)]
        confirm: Confirm,
    },
    Clear {
        #[arg(value_name = "WORKLOAD")]
        name: WorkloadName,
        #[arg(long, value_name = "CLUSTER")]
        cluster: ClusterName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `cluster`
#[derive(Subcommand)]
pub enum ClusterCommand {
    Add(Box<ClusterAdd>),
    Enrol(ClusterEnrol),
    List,
    Show {
        #[arg(value_name = "CLUSTER")]
        name: ClusterName,
    },
    Cordon {
        #[arg(value_name = "CLUSTER")]
        name: ClusterName,
    },
    Update {
        #[arg(value_name = "CLUSTER")]
        name: ClusterName,
        #[arg(long, value_name = "NETWORK=IP", required = true, value_parser = super::values::network_address)]
        address: Vec<(Network, IpAddr)>,
    },
    Drain(ClusterDrain),
    Uncordon(ClusterUncordon),
    Remove {
        #[arg(value_name = "CLUSTER")]
        name: ClusterName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `cluster drain`
#[derive(Args, Clone)]
pub struct ClusterDrain {
    #[arg(value_name = "CLUSTER")]
    pub name: ClusterName,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `cluster uncordon`
#[derive(Args, Clone)]
pub struct ClusterUncordon {
    #[arg(value_name = "CLUSTER")]
    pub name: ClusterName,
    #[arg(long)]
    pub bring_back: bool,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `fence`
#[derive(Subcommand)]
pub enum FenceCommand {
    Confirm {
        #[arg(value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[arg(long, value_name = "CLUSTER")]
        cluster: ClusterName,
        #[arg(long, value_name = "EPOCH")]
        epoch: u64,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `evidence`
#[derive(Subcommand)]
pub enum EvidenceCommand {
    List,
    Show {
        #[arg(value_name = "EVIDENCE")]
        name: EvidenceName,
    },
    Accept {
        #[arg(value_name = "EVIDENCE")]
        name: EvidenceName,
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
        #[command(flatten)]
        confirm: Confirm,
    },
    Reject {
        #[arg(value_name = "EVIDENCE")]
        name: EvidenceName,
        #[arg(long, value_name = "TEXT")]
        reason: String,
        #[command(flatten)]
        confirm: Confirm,
    },
    Delete {
        #[arg(value_name = "EVIDENCE")]
        name: EvidenceName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `exception`
#[derive(Subcommand)]
pub enum ExceptionCommand {
    List,
    Show {
        #[arg(value_name = "EXCEPTION")]
        name: ExceptionName,
    },
    Request {
        #[arg(value_name = "EXCEPTION")]
        name: ExceptionName,
        #[arg(long, value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[arg(long, value_name = "RULE", default_value = "georedundancy", add = ArgValueCandidates::new(super::candidates::exception_rules))]
        rule: String,
        #[arg(long, value_name = "TEXT")]
        reason: String,
        #[arg(long, value_name = "TIME", default_value = "90d")]
        expires: Until,
    },
    Approve {
        #[arg(value_name = "EXCEPTION")]
        name: ExceptionName,
        #[command(flatten)]
        confirm: Confirm,
    },
    End {
        #[arg(value_name = "EXCEPTION")]
        name: ExceptionName,
        #[arg(long, value_name = "TEXT")]
        reason: String,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `consent`
#[derive(Subcommand)]
pub enum ConsentCommand {
    List,
    Give {
        #[arg(value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[arg(long, value_name = "ORG")]
        customer: OrgName,
        #[arg(long = "site", value_name = "SITE")]
        sites: Vec<SiteName>,
    },
    Withdraw {
        #[arg(value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `change`
#[derive(Subcommand)]
pub enum ChangeCommand {
    List {
        #[arg(long, value_name = "WORKLOAD")]
        workload: Option<WorkloadName>,
    },
    Show {
        #[arg(value_name = "CHANGE")]
        name: TicketName,
    },
    Open {
        #[arg(value_name = "CHANGE")]
        name: TicketName,
        #[arg(long, value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[arg(long, value_name = "TEXT")]
        description: String,
    },
    Close {
        #[arg(value_name = "CHANGE")]
        name: TicketName,
        #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
        review: String,
    },
}

/// `incident`
#[derive(Subcommand)]
pub enum IncidentCommand {
    List {
        #[arg(long, value_name = "WORKLOAD")]
        workload: Option<WorkloadName>,
        #[arg(long)]
        all: bool,
    },
    Show {
        #[arg(value_name = "INCIDENT")]
        name: TicketName,
    },
    Open {
        #[arg(value_name = "INCIDENT")]
        name: TicketName,
        #[arg(long, value_name = "WORKLOAD")]
        workload: WorkloadName,
        #[arg(long, value_name = "TEXT")]
        reason: String,
        #[arg(long, value_name = "ORG")]
        customer: Option<OrgName>,
    },
    Close {
        #[arg(value_name = "INCIDENT")]
        name: TicketName,
    },
}

/// `upgrade`
#[derive(Subcommand)]
pub enum UpgradeCommand {
    Plan,
    Apply {
        #[arg(long)]
        dry_run: bool,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `timings`
#[derive(Subcommand)]
pub enum TimingsCommand {
    Show,
    Set(TimingsSet),
}

/// `timings set`: values without an option are those of the profile, or stay the same.
#[derive(Args, Clone)]
pub struct TimingsSet {
    #[arg(long, value_name = "NAME", value_parser = super::values::timings_profile, add = ArgValueCandidates::new(super::candidates::timings_profiles))]
    pub profile: Option<TimingsProfile>,
    #[arg(long, value_name = "TIME")]
    pub lease: Option<Span>,
    #[arg(long, value_name = "TIME")]
    pub margin: Option<Span>,
    #[arg(long, value_name = "PPM")]
    pub drift: Option<u32>,
    #[arg(long, value_name = "TIME")]
    pub unreachable_after: Option<Span>,
    #[arg(long, value_name = "TIME")]
    pub returned_after: Option<Span>,
    #[arg(long, value_name = "BOOL")]
    pub one_liar: Option<bool>,
    #[command(flatten)]
    pub confirm: Confirm,
}
