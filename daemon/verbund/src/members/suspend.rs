//! `verbund suspend`: suspends members, after showing which workloads will move away.

use std::collections::BTreeSet;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_machine::Moved;
use verbund_model::resource::Waiting;
use verbund_operations::documents::moment::Until;
use verbund_operations::members::member::Member;
use verbund_operations::members::suspension::{self, Preview};
use verbund_texts::{listed, t};
use verbund_view::Table;
use verbund_view::directives::comes_from;

use crate::app::App;
use crate::cli::Confirm;

/// Options of every suspension.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Suspend {
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
    #[arg(long, value_name = "TIME")]
    pub until: Option<Until>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// Shows which workloads would move, asks for confirmation, and suspends the members.
pub async fn suspend(
    app: &App,
    members: BTreeSet<Member>,
    options: Suspend,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let Preview { moved, unknown } = suspension::preview(&client, &members).await;

    unknown.iter().for_each(|failure| say(&t!("suspend-unknown", reason = failure.problem())));
    if !moved.is_empty() {
        say(&format!("{}\n{}", t!("suspend-moves"), moves(&moved, members.len() == 1)));
    } else if unknown.is_empty() {
        say(&t!("suspend-moves-nothing"));
    }
    let names = listed(members.iter().map(Member::name));
    app.confirm(&t!("confirm-suspend", members = names), options.confirm.yes)?;

    let until = options.until.map(|until| until.0);
    app.change(&client, suspension::suspend(&*client, members, options.reason, until).await?).await
}

/// Lists what happens to each workload. Names targets only if a single member is suspended, because
/// workloads of several members may compete for the same space.
fn moves(workloads: &[Moved], is_one: bool) -> String {
    let mut table = Table::new(vec![t!("column-workload"), t!("column-from"), t!("column-to")]);
    for one in workloads {
        let to = match &one.waiting {
            Some(Waiting::Person) if one.active => t!("suspend-undecided"),
            _ if one.to.is_empty() && one.active => t!("suspend-stays"),
            _ if one.to.is_empty() => t!("impact-no-standby"),
            _ if is_one => listed(&one.to),
            _ => "-".to_owned(),
        };
        table.row(vec![one.workload.to_string(), comes_from(one), to]);
    }
    table.render()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn moving_and_staying_workloads_are_listed() {
        let moved = |workload: &str, to: &[&str]| {
            json!({ "workload": workload, "organisation": "o", "from": ["ost-1"], "active": true, "to": to,
                "waiting": null, "fits": !to.is_empty(), "protection": "parallel" })
        };
        let all = serde_json::from_value::<Vec<Moved>>(json!([
            moved("kfz", &["nord-1"]),
            moved("wiki", &[])
        ]))
        .unwrap();
        let text = moves(&all, true);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[1].starts_with("kfz") && lines[1].ends_with("nord-1"), "{text}");
        assert!(lines[2].starts_with("wiki") && lines[2].ends_with(&t!("suspend-stays")), "{text}");
        let text = moves(&all, false);
        assert!(!text.contains("nord-1"), "{text}");
    }
}
