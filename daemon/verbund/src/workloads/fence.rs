//! `verbund cluster confirm-stopped`: a person confirms that an old copy of a workload has stopped.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::workloads::unconfirmed;
use verbund_texts::t;

use crate::app::App;
use crate::cli::Confirm;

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

    app.change(&client, unconfirmed::confirm_stopped(workload, cluster, epoch)).await
}
