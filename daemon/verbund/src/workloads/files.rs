//! `verbund describe files`: shows the age of the standby's files, and the kept files.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::workloads::files::overview::Overview;
use verbund_view::{Table, files};

use crate::app::App;

/// `describe files`
#[derive(Args)]
pub struct DescribeFiles {
    #[arg(value_name = "WORKLOAD")]
    pub name: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
}

pub async fn run(app: &App, args: DescribeFiles) -> Result<Exit, Failure> {
    let overview = Overview::read(&*app.client()?, &args.name, args.cluster.as_ref()).await?;

    app.output.value(&overview, || screen(&overview))?;
    files::nothing(&overview)
        .into_iter()
        .chain(files::notes(&overview))
        .for_each(|text| say(&text));
    Ok(Exit::Ok)
}

fn screen(overview: &Overview) -> String {
    if overview.clusters.is_empty() {
        return String::new();
    }
    let kept = files::all_kept(overview).map(|kept| format!("\n{}", listing(kept)));
    std::iter::once(files::volumes(overview).render()).chain(kept).collect()
}

/// Returns a table of kept files below its heading.
pub fn listing((heading, table): (String, Table)) -> String {
    let rows: String = table.render().lines().map(|row| format!("  {row}\n")).collect();
    format!("{heading}\n{rows}")
}
