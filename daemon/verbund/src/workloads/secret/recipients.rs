//! Shows the sites for which a secret will be sealed.

use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::SiteName;
use verbund_operations::workloads::secret::recipients::Recipients;
use verbund_texts::t;
use verbund_view::secrets::table;

use crate::app::App;
use crate::cli::Confirm;

/// Shows the recipients and asks for confirmation, unless the user has named them.
pub fn confirm(
    app: &App,
    to: &Recipients,
    named: &[SiteName],
    confirm: &Confirm,
) -> Result<(), Failure> {
    show(to);
    if named.is_empty() {
        app.confirm(&t!("secret-question", count = to.len()), confirm.yes)
    } else {
        Ok(())
    }
}

/// Shows the recipients, each with its sealing key.
pub fn show(to: &Recipients) {
    say(&t!("secret-recipients"));
    say(table(to).render().trim_end());
}
