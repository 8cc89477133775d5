//! Volumes do not move with a workload. Users must accept that when they apply or move one.

use std::io::IsTerminal as _;

use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_operations::action::Loss;
use verbund_operations::documents::document::Described;
use verbund_operations::workloads::volumes::{MissingVolumes, applied};
use verbund_texts::t;

use super::apply::Apply;
use super::moves::Agreed;
use crate::app::App;

/// Asks in one question whether to move a workload and, if so, whether it may start with empty
/// volumes. Fails if the user declines or has not agreed to empty volumes. With `--dry-run`, the
/// command ends here without a message.
pub fn agree(
    app: &App,
    question: &str,
    without: Option<&MissingVolumes>,
    agreed: &Agreed,
) -> Result<(), Failure> {
    if agreed.dry_run {
        return Err(Failure::silent());
    }
    match without.filter(|_| !agreed.accept.contains(&Loss::EmptyVolumes)) {
        None => app.confirm(question, agreed.yes),
        Some(without) if agreed.yes => Err(not_agreed(without, "--accept empty-volumes")),
        Some(without) => ask(app, without, "--yes --accept empty-volumes"),
    }
}

/// Asks the same before workloads are applied, if that would move one. Fails like [`agree`], or if
/// there is no plan.
pub async fn agree_to_apply(
    app: &App,
    client: &Client,
    workloads: impl Iterator<Item = &Described>,
    apply: &Apply,
) -> Result<(), Failure> {
    for described in workloads.filter(|_| !apply.accept.contains(&Loss::EmptyVolumes)) {
        if let Some(without) = applied(client, described, &apply.secrets.how()).await? {
            say(&without.text());
            ask(app, &without, "--accept empty-volumes")?;
        }
    }
    Ok(())
}

/// Asks whether a workload may start with empty volumes. Without a terminal, fails and names the
/// `flags` for that.
fn ask(app: &App, without: &MissingVolumes, flags: &str) -> Result<(), Failure> {
    if !std::io::stdin().is_terminal() {
        return Err(not_agreed(without, flags));
    }
    app.confirm(&t!("confirm-start-empty", workload = without.workload.as_str()), false)
}

fn not_agreed(without: &MissingVolumes, flags: &str) -> Failure {
    let problem = t!(
        "volumes-not-agreed",
        workload = without.workload.as_str(),
        objects = without.objects.as_str()
    );
    Failure::usage(problem).remedy(t!("volumes-not-agreed-remedy", flags = flags))
}
