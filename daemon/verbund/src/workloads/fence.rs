//! `verbund cluster confirm-stopped`: a person confirms that an old copy of a workload has stopped.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::resource::CopyRole;
use verbund_model::{Accepted, ClusterName, WorkloadName};
use verbund_operations::workloads::{placing, unconfirmed};
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;
use crate::output::warn;

/// `cluster confirm-stopped`
#[derive(Args)]
pub struct ClusterConfirmStopped {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: ClusterName,
    #[arg(long, value_name = "EPOCH")]
    pub epoch: u64,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn confirm_stopped(app: &App, args: ClusterConfirmStopped) -> Result<Exit, Failure> {
    let ClusterConfirmStopped { workload, cluster, epoch, confirm } = args;
    let client = app.client()?;

    let (name, at) = (workload.to_string(), cluster.to_string());
    say(&t!("fence-means", workload = name.as_str(), cluster = at.as_str()));
    app.confirm(
        &t!("confirm-fence", workload = name.as_str(), cluster = at.as_str(), epoch = epoch),
        confirm.yes,
    )?;

    let change = unconfirmed::confirm_stopped(workload.clone(), cluster.clone(), epoch);
    let about = change.about.clone();
    let accepted = client.write_if(change).await?;
    let mut exit = app.tell(&about, &accepted, None)?;
    if !matches!(accepted, Accepted::Unchanged { .. }) {
        return Ok(exit);
    }

    // The log takes a wrong cluster or an earlier epoch for a repeated confirmation.
    let copies = placing::placement(&client, &workload).await?.map(|placement| placement.copies);
    for copy in copies.iter().flatten().filter(|copy| copy.role == CopyRole::Stopping) {
        let command = unconfirmed::confirmation(&workload, &copy.cluster, copy.epoch);
        warn(&t!("fence-other-copy", command = command));
        if copy.cluster == cluster {
            exit = Exit::Warnings;
        }
    }
    Ok(exit)
}
