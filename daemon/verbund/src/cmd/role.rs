//! `verbund create role` and `verbund delete role`: roles of users.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::Command;
use verbund_model::view::Kind;
use verbund_operations::changes::{bind_role, change};
use verbund_texts::t;

use crate::app::App;
use crate::cli::RoleCommand;

pub async fn run(app: &App, command: RoleCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    let change = match command {
        RoleCommand::List => return super::resource::print_list(app, &client, Kind::RoleBinding).await,
        RoleCommand::Bind { user, role, organisation, sites } => {
            bind_role(organisation, user, role, sites.into_iter().collect())
        }
        RoleCommand::Unbind { user, role, organisation } => {
            let about = t!("about-unbind-role", name = format!("{organisation}.{user}"));
            change(about, Command::UnbindRole { organisation, user, role })
        }
    };
    app.change(&client, change).await
}
