//! Volumes do not move with a workload. Users must accept that when they apply or move one.

use std::io::IsTerminal as _;

use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_operations::action::Loss;
use verbund_operations::workloads::volumes::MissingVolumes;
use verbund_texts::t;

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

/// Asks the same for each workload that `apply` would move, and returns the accepted losses. Fails
/// like [`agree`].
pub fn ask_each(app: &App, risks: &[MissingVolumes]) -> Result<Vec<Loss>, Failure> {
    for without in risks {
        say(&without.text());
        ask(app, without, "--accept empty-volumes")?;
    }
    Ok(risks.first().map(|_| Loss::EmptyVolumes).into_iter().collect())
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
