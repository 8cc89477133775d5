//! `verbund describe cluster`, `verbund cluster cordon` and `uncordon`:
//! clusters with the measurements of their agents and their copies of workloads.

use std::net::IpAddr;

use clap::{Args, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::ClusterName;
use verbund_model::resource::{Cluster, CopyRole, Lease, Network, Placement};
use verbund_model::view::{Kind, Resource};
use verbund_operations::documents::values;
use verbund_operations::resource::missing;
use verbund_operations::workloads::cluster::{cordon, set_addresses};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::t;
use verbund_view::Table;
use verbund_view::clusters::facts;

use super::cluster_add::{ClusterAdd, ClusterEnrol};
use super::drain::{ClusterDrain, ClusterUncordon};
use crate::app::App;

/// `cluster`
#[derive(Subcommand)]
pub enum ClusterCommand {
    Add(Box<ClusterAdd>),
    Enrol(ClusterEnrol),
    Cordon {
        #[arg(value_name = "CLUSTER")]
        name: ClusterName,
    },
    Drain(ClusterDrain),
    Uncordon(ClusterUncordon),
}

pub async fn run(app: &App, command: ClusterCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        ClusterCommand::Add(add) => super::cluster_add::run(app, *add).await,
        ClusterCommand::Enrol(enrol) => super::cluster_add::enrol(app, enrol).await,
        ClusterCommand::Cordon { name } => app.change(&client, cordon(name, true)).await,
        ClusterCommand::Drain(drain) => super::drain::run(app, drain).await,
        ClusterCommand::Uncordon(uncordon) => super::drain::uncordon(app, uncordon).await,
    }
}

/// `update cluster`
#[derive(Args)]
pub struct UpdateCluster {
    #[arg(value_name = "CLUSTER")]
    pub name: ClusterName,
    #[arg(long, value_name = "NETWORK=IP", required = true, value_parser = values::network_address)]
    pub address: Vec<(Network, IpAddr)>,
}

pub async fn update_cluster(app: &App, args: UpdateCluster) -> Result<Exit, Failure> {
    app.change(&*app.client()?, set_addresses(args.name, args.address)).await
}

pub async fn show(client: &Client, name: &ClusterName) -> Result<Exit, Failure> {
    let Some(read) = client.get(Kind::Cluster, name.as_str()).await? else {
        return Err(missing(client, Kind::Cluster, name.as_str()).await);
    };
    let resource = read.value;
    let lease = client.get(Kind::Lease, name.as_str()).await?.map(|read| read.value);
    let placements = client.list(Kind::Placement).await?.value;

    let mut copies = Vec::new();
    for placement in &placements {
        let placement: Placement = from_resource(placement)?;
        if placement.copies.iter().any(|copy| copy.cluster == *name) {
            copies.push(placement);
        }
    }

    let silences = Silences::ask(client).await?;
    crate::output::print(&screen(&resource, lease.as_ref(), &copies, &silences)?)?;
    Ok(Exit::Ok)
}

fn screen(
    resource: &Resource,
    lease: Option<&Resource>,
    placements: &[Placement],
    silences: &Silences,
) -> Result<String, Failure> {
    let cluster: Cluster = from_resource(resource)?;
    let lease: Option<Lease> = lease.map(from_resource).transpose()?;
    let mut text = facts(&cluster, lease.as_ref(), silences).render();

    if !placements.is_empty() {
        let mut table = Table::new(vec![
            t!("column-workload"),
            t!("column-copy"),
            t!("column-epoch"),
            t!("column-state"),
        ]);
        for placement in placements {
            for copy in placement.copies.iter().filter(|copy| copy.cluster == cluster.name) {
                let state = if copy.role == CopyRole::Standby {
                    "-".to_owned()
                } else {
                    placing::state(copy, silences)
                };
                let name = placement.workload.to_string();
                table.row(vec![name, placing::role(copy.role), copy.epoch.to_string(), state]);
            }
        }
        text += &format!("\n{}", table.render());
    }

    Ok(text)
}
