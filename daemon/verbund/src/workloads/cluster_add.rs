//! `verbund cluster add` and `enrol`: register a cluster of your site, and write the file that its
//! agent needs.

use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::Asking;
use verbund_model::resource::{
    ApiKind, Confidentiality, Coordinates, Network, Operator, Schutzbedarf, Stage, Zone,
};
use verbund_model::{ClusterName, SiteName};
use verbund_operations::documents::values::coordinates;
use verbund_operations::workloads::cluster::{self, Description, New, register};
use verbund_texts::t;

use crate::app::App;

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

pub async fn run(app: &App, add: ClusterAdd) -> Result<Exit, Failure> {
    let client = app.client()?;
    let passphrase = |what: &str| Ok(app.passphrase().obtain(what, Asking::New)?);
    let added = register(&client, new(add), passphrase, &mut say).await?;
    let exit = app.tell(&added.about, &added.accepted, None)?;
    match added.agent {
        Some(agent) => {
            say(&t!("agent-calls", addresses = agent.agents.join(", ")));
            say(&t!("agent-next", path = agent.directory.display().to_string()));
        }
        None => say(&t!("agent-kept")),
    }
    Ok(exit)
}

/// Writes only the agent's file.
pub async fn enrol(app: &App, enrol: ClusterEnrol) -> Result<Exit, Failure> {
    let client = app.client()?;
    let enrolled = cluster::enrol(&client, &enrol.name, enrol.agent_dir, enrol.agents).await?;
    let path = enrolled.directory.display().to_string();
    say(&t!("agent-enrolled", path = path.as_str()));
    say(&t!("agent-calls", addresses = enrolled.agents.join(", ")));
    if !enrolled.has_key {
        say(&format!(
            "{}: {}",
            t!("warning-prefix"),
            t!("agent-no-key", path = path, cluster = enrol.name.to_string())
        ));
    }
    Ok(Exit::Ok)
}

fn new(add: ClusterAdd) -> New {
    let Facts { coordinates, country, operator, fallback } = add.facts;
    let description = Description {
        zone: add.zone,
        schutzbedarf: add.schutzbedarf,
        confidentiality: add.confidentiality,
        stage: add.stage,
        networks: named(add.networks),
        labels: named(add.labels),
        cluster_kinds: named(add.cluster_kinds),
        price: add.price,
    };

    let ClusterEnrol { name, agent_dir, agents } = add.enrol;
    New {
        name,
        site: add.site,
        folder: agent_dir,
        agents,
        facts: cluster::Facts { coordinates, country, operator, fallback },
        description,
    }
}

/// Returns `None` for a flag that was not named.
fn named<T, All: FromIterator<T>>(all: Vec<T>) -> Option<All> {
    (!all.is_empty()).then(|| all.into_iter().collect())
}
