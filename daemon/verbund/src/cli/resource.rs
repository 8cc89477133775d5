//! The options of the commands for resources of any kind, and of `status`.

use std::path::PathBuf;

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_model::local::Month;
use verbund_model::view::Kind;
use verbund_model::{OrgName, WorkloadName};

use super::{Confirm, Span};

/// `get`
#[derive(Args, Clone)]
pub struct Get {
    #[arg(value_name = "KIND", value_parser = super::values::kind, add = ArgValueCandidates::new(super::candidates::kinds))]
    pub kind: Kind,
    #[arg(value_name = "NAME")]
    pub name: Option<String>,
    #[arg(long, value_name = "FIELD")]
    pub sort_by: Option<String>,
    #[arg(short = 'w', long)]
    pub watch: bool,
    #[command(flatten)]
    pub filter: Filter,
}

/// Which resources of a kind are wanted.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct Filter {
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: Option<WorkloadName>,
    #[arg(long, value_name = "MONTH")]
    pub month: Option<Month>,
    #[arg(long)]
    pub open: bool,
    #[arg(long)]
    pub to_rotate: bool,
}

/// `describe`
#[derive(Args, Clone)]
pub struct Describe {
    #[command(flatten)]
    pub get: Get,
    #[arg(long, requires = "data_dir")]
    pub details: bool,
    #[arg(long, value_name = "DIR", requires = "details")]
    pub data_dir: Option<PathBuf>,
}

/// `list`
#[derive(Args, Clone)]
pub struct List {
    #[arg(value_name = "KIND", value_parser = super::values::kind, add = ArgValueCandidates::new(super::candidates::kinds))]
    pub kind: Kind,
    #[arg(long, value_name = "FIELD")]
    pub sort_by: Option<String>,
    #[arg(short = 'w', long)]
    pub watch: bool,
}

/// `apply`
#[derive(Args, Clone)]
pub struct Apply {
    #[command(flatten)]
    pub files: super::Files,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<verbund_model::OrgName>,
    #[arg(long, value_name = "ID")]
    pub plan: Option<verbund_model::Hash>,
    #[arg(long)]
    pub start_empty: bool,
    #[arg(long, conflicts_with = "plan")]
    pub dry_run: bool,
    #[command(flatten)]
    pub secrets: super::SecretsAmong,
    #[command(flatten)]
    pub urgency: super::Urgency,
}

/// `delete`
#[derive(Args, Clone)]
pub struct Delete {
    #[arg(value_name = "KIND", value_parser = super::values::kind, add = ArgValueCandidates::new(super::candidates::deletable))]
    pub kind: Kind,
    #[arg(value_name = "NAME")]
    pub name: String,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: Option<WorkloadName>,
    #[arg(long, value_name = "VERSION")]
    pub resource_version: Option<u64>,
    #[arg(long)]
    pub accept_loss: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `watch`
#[derive(Args, Clone)]
pub struct Watch {
    #[arg(value_name = "KIND", value_parser = super::values::kind, add = ArgValueCandidates::new(super::candidates::kinds))]
    pub kinds: Vec<Kind>,
    #[arg(long, value_name = "INDEX")]
    pub from: Option<u64>,
}

/// `status`
#[derive(Args, Clone)]
pub struct Status {
    #[arg(short = 'w', long)]
    pub watch: bool,
    #[arg(long, value_name = "TIME", default_value = "2s")]
    pub every: Span,
}
