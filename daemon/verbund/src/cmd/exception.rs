//! `verbund create exception`, `verbund approve exception` and `verbund reject exception`: exceptions from a rule,
//! with a reason and an end, approved by two coordinators.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_machine::planner::EXCEPTION_APPROVALS as APPROVALS;
use verbund_model::Command;
use verbund_model::view::Kind;
use verbund_operations::changes::change;
use verbund_operations::documents::yaml;
use verbund_operations::members::exception::waiting;
use verbund_operations::resource::none;
use verbund_texts::t;

use super::resource::{print_list, print_one};
use crate::app::App;
use crate::cli::ExceptionCommand;

pub async fn run(app: &App, command: ExceptionCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        ExceptionCommand::List => print_list(app, &client, Kind::Exception).await,
        ExceptionCommand::Show { name } => print_one(app, &client, Kind::Exception, name.as_str()).await,
        ExceptionCommand::Request { name, workload, rule, reason, expires } => {
            let about = t!("about-exception", name = name.to_string());
            let command = Command::RequestException { name: name.clone(), rule, workload, reason, until: expires.0 };
            let exit = app.change(&client, change(about, command)).await?;
            say(&t!("exception-next", need = APPROVALS, command = format!("verbund approve exception {name}")));
            Ok(exit)
        }
        ExceptionCommand::Approve { name, confirm } => {
            let found = client.get(Kind::Exception, name.as_str()).await?;
            let resource = found.ok_or_else(|| none(Kind::Exception, name.as_str()))?.value;
            // Coordinators read the exception before they approve it.
            say(&yaml::text(&resource.spec)?);
            app.confirm(&t!("confirm-approve"), confirm.yes)?;
            let about = t!("about-approve-exception", name = name.to_string());
            let accepted = client.write(about.clone(), Command::ApproveException { name: name.clone() }).await?;
            // The answer is the same for each approval, so the exception shows whether others are missing.
            let now = client.get(Kind::Exception, name.as_str()).await?;
            match now.as_ref().map(|read| waiting(&read.value)).transpose()?.flatten() {
                None => app.tell(&about, &accepted, None),
                Some(have) => {
                    let command = format!("verbund approve exception {name}");
                    let text = t!("done-waiting", about = about, have = have, need = APPROVALS, command = command);
                    app.output.value(&accepted, || text + "\n")?;
                    Ok(Exit::Waiting)
                }
            }
        }
        ExceptionCommand::End { name, reason, confirm } => {
            let found = client.get(Kind::Exception, name.as_str()).await?;
            let resource = found.ok_or_else(|| none(Kind::Exception, name.as_str()))?.value;
            say(&yaml::text(&resource.spec)?);
            app.confirm(&t!("confirm-end-exception", name = name.to_string()), confirm.yes)?;
            let about = t!("about-end-exception", name = name.to_string());
            app.change(&client, change(about, Command::EndException { name, reason })).await
        }
    }
}
