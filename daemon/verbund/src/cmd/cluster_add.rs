//! `verbund cluster add` and `enrol`: register a cluster of your site, and write the file that its agent needs.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::Asking;
use verbund_operations::workloads::cluster;
use verbund_operations::workloads::cluster::{Description, New, register};
use verbund_texts::t;

use crate::app::App;
use crate::cli::{ClusterAdd, ClusterEnrol, Facts};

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
