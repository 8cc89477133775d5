//! `verbund approve`: signs a directive that was proposed in the log.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::resource::{Federation, Proposal};
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::proposed::{Signed, add_signature};
use verbund_operations::members::directive::signing::{self, Received};
use verbund_operations::members::directive::{self, drafted};
use verbund_texts::t;
use verbund_view::directives;

use super::{sign, submit};
use crate::app::App;
use crate::cli::Confirm;

/// Shows a proposed directive with its impact, asks for confirmation, and signs it. After the last
/// signature, submits it to every site.
pub async fn approve(
    app: &App,
    client: &Client,
    federation: &Federation,
    proposal: &Proposal,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let draft = drafted(proposal).ok_or_else(|| Failure::internal("no directive"))?;
    let received = Received::new(draft.clone(), client, &app.context()?.0)?;
    say(&directives::directive(
        received.directive(),
        draft,
        &CoordinatorNames::read(client).await?,
    ));
    let what = directive::act(&received.directive().order);
    if proposal.done {
        return app
            .output
            .value(proposal, || t!("proposal-carried-out", what = what) + "\n")
            .map(|()| Exit::Ok);
    }

    let preview = signing::preview(client, received).await;
    sign::show_impact(&preview)?;
    sign::confirm_signature(app, &preview, confirm)?;

    match add_signature(client, federation, proposal, &preview).await? {
        Signed::Waits(accepted) => {
            app.tell(&t!("about-sign-directive", what = what.as_str()), &accepted, None)
        }
        Signed::Complete(signed) => {
            submit::everywhere(app, client, &signed, preview.outlook.impact.as_ref(), &[], None)
                .await
        }
    }
}
