//! `verbund create consent` and `verbund delete consent`: a customer allows that sites process its data (Rahmenwerk
//! 4.2).

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::Command;
use verbund_model::resource::Consent;
use verbund_model::view::Kind;
use verbund_operations::changes::change;
use verbund_texts::t;

use crate::app::App;
use crate::cli::ConsentCommand;

pub async fn run(app: &App, command: ConsentCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (about, command) = match command {
        ConsentCommand::List => return super::resource::print_list(app, &client, Kind::Consent).await,
        ConsentCommand::Give { workload, customer, sites } => {
            let about = t!("about-consent", workload = workload.to_string());
            let consent = Consent { customer, workload, sites: sites.into_iter().collect() };
            (about, Command::GiveConsent { consent })
        }
        ConsentCommand::Withdraw { workload, confirm } => {
            app.confirm(&t!("confirm-withdraw", workload = workload.to_string()), confirm.yes)?;
            (t!("about-withdraw", workload = workload.to_string()), Command::WithdrawConsent { workload })
        }
    };
    app.change(&client, change(about, command)).await
}
