//! `verbund cluster confirm-stopped`: a person confirms that an old copy of a workload has stopped.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::Command;
use verbund_operations::changes::change;
use verbund_texts::t;

use crate::app::App;
use crate::cli::FenceCommand;

pub async fn run(app: &App, command: FenceCommand) -> Result<Exit, Failure> {
    let FenceCommand::Confirm { workload, cluster, epoch, confirm } = command;
    let client = app.client()?;
    let (name, at) = (workload.to_string(), cluster.to_string());
    say(&t!("fence-means", workload = name.as_str(), cluster = at.as_str()));
    app.confirm(&t!("confirm-fence", workload = name.as_str(), cluster = at.as_str(), epoch = epoch), confirm.yes)?;
    let about = t!("about-fence", workload = name, cluster = at);
    app.change(&client, change(about, Command::ConfirmFence { workload, cluster, epoch })).await
}
