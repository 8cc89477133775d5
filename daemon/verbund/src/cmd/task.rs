//! `verbund create task` and `verbund close task`: tasks of organisations, with a due date.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::Task;
use verbund_model::view::Kind;
use verbund_operations::members::task::{finish, set};
use verbund_operations::resource::none;

use super::resource::print_list;
use crate::app::App;
use crate::cli::TaskCommand;

pub async fn run(app: &App, command: TaskCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        TaskCommand::List => print_list(app, &client, Kind::Task).await,
        TaskCommand::Set { name, summary, due, organisation, directive } => {
            let task = Task { name, organisation, summary, due: due.0, directive, done: None };
            app.change(&client, set(task)).await
        }
        TaskCommand::Done { name, what } => {
            let found = client.get(Kind::Task, name.as_str()).await?;
            let resource = found.ok_or_else(|| none(Kind::Task, name.as_str()))?.value;
            app.change(&client, finish(&resource, what)?).await
        }
    }
}
