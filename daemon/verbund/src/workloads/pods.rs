//! `verbund get pods`: prints the objects and pods of each copy of a workload.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::workloads::pods;

use crate::app::App;

/// `get pods`
#[derive(Args, Clone)]
pub struct GetPods {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
}

pub async fn run(app: &App, GetPods { workload, cluster }: GetPods) -> Result<Exit, Failure> {
    let answers = pods::ask(&*app.client()?, &workload, cluster.as_ref()).await?;
    app.output.value(&answers, || verbund_view::pods::screen(&answers, app.output.paint()))?;
    Ok(super::answers::tell(&answers))
}
