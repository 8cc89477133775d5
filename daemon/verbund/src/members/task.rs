//! `verbund create task` and `verbund close task`: tasks of organisations, with a due date.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::Task;
use verbund_model::view::Kind;
use verbund_model::{OrgName, TaskName};
use verbund_operations::documents::moment::Until;
use verbund_operations::members::task::{finish, set};
use verbund_operations::resource::none;

use crate::app::App;

/// `close task`
#[derive(Args)]
pub struct CloseTask {
    #[arg(value_name = "TASK")]
    pub name: TaskName,
    #[arg(long, value_name = "TEXT")]
    pub what: String,
}

pub async fn close_task(app: &App, args: CloseTask) -> Result<Exit, Failure> {
    let CloseTask { name, what } = args;
    let client = app.client()?;

    let found = client.get(Kind::Task, name.as_str()).await?;
    let resource = found.ok_or_else(|| none(Kind::Task, name.as_str()))?.value;
    app.change(&client, finish(&resource, what)?).await
}

/// `create task`
#[derive(Args)]
pub struct CreateTask {
    #[arg(value_name = "TASK")]
    pub name: TaskName,
    #[arg(long, value_name = "TEXT")]
    pub summary: String,
    #[arg(long, value_name = "TIME", default_value = "14d")]
    pub due: Until,
    #[arg(long, value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "NUMBER")]
    pub directive: Option<u64>,
}

pub async fn create_task(app: &App, args: CreateTask) -> Result<Exit, Failure> {
    let CreateTask { name, summary, due, organisation, directive } = args;
    let client = app.client()?;
    let task = Task { name, organisation, summary, due: due.0, directive, done: None };
    app.change(&client, set(task)).await
}
