//! The options of the commands that run an agent and register its cluster.

use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use verbund_config::{LogFormat, LogLevel};
use verbund_model::resource::{ApiKind, Confidentiality, Coordinates, Network, Operator, Schutzbedarf, Stage, Zone};
use verbund_model::{ClusterName, SiteName};
use verbund_operations::documents::values::coordinates;

/// `agent`
#[derive(Subcommand)]
pub enum AgentCommand {
    Init {
        #[arg(long, value_name = "DIR")]
        data_dir: PathBuf,
    },
    Run(Box<AgentRun>),
}

/// `agent run`
#[derive(Args)]
pub struct AgentRun {
    #[arg(long, value_name = "DIR")]
    pub data_dir: PathBuf,
    #[arg(long, value_name = "DIR")]
    pub enrolment: Option<PathBuf>,
    #[arg(long, conflicts_with_all = ["kubeconfig", "kube_context"])]
    pub simulated: bool,
    #[arg(long, value_name = "FILE")]
    pub kubeconfig: Option<PathBuf>,
    #[arg(long, value_name = "NAME", requires = "kubeconfig")]
    pub kube_context: Option<String>,
    #[arg(long, value_name = "FILE", requires = "kubeconfig")]
    pub token_file: Option<PathBuf>,
    #[arg(long, conflicts_with = "simulated")]
    pub leader_elect: bool,
    #[arg(long, value_name = "ADDRESS")]
    pub guard_listen: Option<SocketAddr>,
    #[arg(long, value_name = "ADDRESS", value_delimiter = ',')]
    pub guard_desk: Vec<SocketAddr>,
    #[arg(long, value_name = "IMAGE")]
    pub guard_image: Option<String>,
    #[arg(long)]
    pub guard_image_present: bool,
    #[arg(long, value_name = "USER", value_parser = guard_user, default_value = "65532")]
    pub guard_user: GuardUser,
    #[arg(long, value_name = "FILE")]
    pub registry_ca: Option<PathBuf>,
    #[arg(long, value_name = "REGISTRY")]
    pub images_to: Option<String>,
    #[arg(long, value_name = "FILE", requires = "images_to")]
    pub images_login: Option<PathBuf>,
    #[arg(long, value_name = "CIDR", value_delimiter = ',')]
    pub database_sources: Vec<ipnet::IpNet>,
    #[arg(long, value_name = "HOST:PORT")]
    pub proxy_address: Option<String>,
    #[arg(long, value_name = "FILE", requires = "proxy_address")]
    pub proxy_credentials_file: Option<PathBuf>,
    #[arg(long, value_name = "HOST", value_delimiter = ',', requires = "proxy_address")]
    pub proxy_except: Vec<String>,
    #[arg(long, value_name = "ADDRESS")]
    pub metrics_listen: Option<SocketAddr>,
    #[arg(long, value_name = "LEVEL", env = "VERBUND_LOG_LEVEL", hide_env = true, default_value = "info")]
    pub log_level: LogLevel,
    #[arg(long, value_name = "FORMAT", env = "VERBUND_LOG_FORMAT", hide_env = true, default_value = "text")]
    pub log_format: LogFormat,
}

/// User id with which the guard is copied in each pod. With `None`, the cluster chooses it.
#[derive(Clone, Copy)]
pub struct GuardUser(pub Option<NonZeroU32>);

fn guard_user(text: &str) -> Result<GuardUser, String> {
    match text {
        "cluster" => Ok(GuardUser(None)),
        _ => text
            .parse()
            .map(|user| GuardUser(Some(user)))
            .map_err(|_| verbund_texts::t!("agent-no-guard-user", got = text)),
    }
}

/// `cluster enrol`
#[derive(Args)]
pub struct ClusterEnrol {
    #[arg(value_name = "CLUSTER")]
    pub name: ClusterName,
    #[arg(long, value_name = "DIR")]
    pub agent_dir: Option<PathBuf>,
    #[arg(long = "agents", value_name = "HOST:PORT")]
    pub agents: Vec<String>,
}

/// `cluster add`: fields without an option stay the same.
#[derive(Args)]
pub struct ClusterAdd {
    #[command(flatten)]
    pub enrol: ClusterEnrol,
    #[arg(long, value_name = "SITE")]
    pub site: Option<SiteName>,
    #[command(flatten)]
    pub facts: Facts,
    #[arg(long, value_name = "ZONE", value_parser = zone)]
    pub zone: Option<Zone>,
    #[arg(long, value_name = "NEED", value_parser = schutzbedarf)]
    pub schutzbedarf: Option<Schutzbedarf>,
    #[arg(long, value_name = "LEVEL", value_parser = confidentiality)]
    pub confidentiality: Option<Confidentiality>,
    #[arg(long, value_name = "STAGE", value_parser = stage)]
    pub stage: Option<Stage>,
    #[arg(long = "network", value_name = "NETWORK", value_parser = network)]
    pub networks: Vec<Network>,
    #[arg(long = "label", value_name = "KEY=VALUE", value_parser = label)]
    pub labels: Vec<(String, String)>,
    #[arg(long = "cluster-kind", value_name = "GROUP/VERSION/KIND", value_parser = api_kind)]
    pub cluster_kinds: Vec<ApiKind>,
    #[arg(long, value_name = "CENTS")]
    pub price: Option<u32>,
}

/// Facts about the cluster's site, which the same command can set.
#[derive(Args)]
pub struct Facts {
    #[arg(long, value_name = "LATITUDE,LONGITUDE", value_parser = coordinates, allow_hyphen_values = true)]
    pub coordinates: Option<Coordinates>,
    #[arg(long, value_name = "COUNTRY")]
    pub country: Option<String>,
    #[arg(long, value_name = "WHO", value_parser = operator)]
    pub operator: Option<Operator>,
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    pub fallback: Option<bool>,
}

macro_rules! words {
    ($($name:ident: $type:ty;)*) => {
        $(
            fn $name(text: &str) -> Result<$type, String> {
                let all = <$type>::ALL;
                let words = || all.iter().map(|word| word.as_str()).collect::<Vec<_>>().join(", ");
                let found = all.iter().find(|word| word.as_str() == text).copied();
                found.ok_or_else(|| verbund_texts::t!("words-role", got = text, all = words()))
            }
        )*
    };
}

words! {
    zone: Zone;
    schutzbedarf: Schutzbedarf;
    confidentiality: Confidentiality;
    stage: Stage;
    network: Network;
    operator: Operator;
}

fn label(text: &str) -> Result<(String, String), String> {
    let pair = text.split_once('=').filter(|(key, _)| !key.is_empty());
    pair.map(|(key, value)| (key.to_owned(), value.to_owned()))
        .ok_or_else(|| verbund_texts::t!("agent-no-label", got = text))
}

/// `v1/Namespace` or `apiextensions.k8s.io/v1/CustomResourceDefinition`.
fn api_kind(text: &str) -> Result<ApiKind, String> {
    let parts: Vec<&str> = text.split('/').collect();
    let (group, version, kind) = match parts[..] {
        [version, kind] => ("", version, kind),
        [group, version, kind] => (group, version, kind),
        _ => return Err(verbund_texts::t!("agent-no-kind", got = text)),
    };
    if version.is_empty() || kind.is_empty() {
        return Err(verbund_texts::t!("agent-no-kind", got = text));
    }
    Ok(ApiKind { group: group.to_owned(), version: version.to_owned(), kind: kind.to_owned() })
}
