//! `verbund suspend`: suspends members, after showing which workloads will move away.

use clap::Args;
use verbund_api::port::{Drawn, WantedExclusion};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, say};
use verbund_machine::Moved;
use verbund_model::Command;
use verbund_operations::changes::change;
use verbund_operations::documents::moment::Until;
use verbund_operations::members::suspension::{self, Members};
use verbund_texts::{listed, t};
use verbund_view::Table;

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
    client: &Client,
    members: Members,
    options: Suspend,
) -> Result<Exit, Failure> {
    let mut moved: Vec<Moved> = Vec::new();
    let likes = likes(&members);
    let is_one = likes.len() == 1;
    for like in likes {
        match client.draw_up(&like).await {
            Ok(Drawn { impact, .. }) => moved.extend(impact.workloads),
            // If there is no such member, the log rejects the suspension itself.
            Err(failure) => say(&t!("suspend-unknown", reason = failure.problem())),
        }
    }
    moved.sort_by(|one, other| one.workload.cmp(&other.workload));
    moved.dedup_by(|one, other| one.workload == other.workload);
    if moved.is_empty() {
        say(&t!("suspend-moves-nothing"));
    } else {
        say(&format!("{}\n{}", t!("suspend-moves"), moves(&moved, is_one)));
    }
    app.confirm(&t!("confirm-suspend", members = members.listed()), options.confirm.yes)?;
    app.change(client, wanted(client, members, options).await?).await
}

/// Returns the change. Without a reason and an end, uses the command that all releases support.
async fn wanted(client: &Client, members: Members, options: Suspend) -> Result<Change, Failure> {
    let about = t!("about-suspend", members = members.listed());
    let (organisations, sites) = (members.organisations.len(), members.sites.len());
    if options.reason.is_none() && options.until.is_none() && organisations + sites == 1 {
        let organisation = members
            .organisations
            .into_iter()
            .next()
            .map(|name| Command::SuspendOrganisation { name });
        let site = members.sites.into_iter().next().map(|name| Command::SuspendSite { name });
        let command = organisation.or(site).ok_or_else(|| Failure::internal("nobody is named"))?;
        return Ok(change(about, command));
    }
    let reason = options.reason.ok_or_else(|| Failure::usage(t!("suspend-why")))?;
    suspension::suspend(client, members, reason, options.until.map(|until| until.0)).await
}

/// Returns exclusions of the same members, because sites can predict the impact of those.
fn likes(members: &Members) -> Vec<WantedExclusion> {
    let (reason, accept_quorum_loss) = (t!("suspend-reason"), true);
    let organisation = |organisation: &verbund_model::OrgName| {
        let (organisation, reason) = (organisation.clone(), reason.clone());
        WantedExclusion::ExcludeOrganisation { organisation, reason, accept_quorum_loss }
    };
    let site = |site: &verbund_model::SiteName| {
        let (site, reason) = (site.clone(), reason.clone());
        WantedExclusion::ExcludeSite { site, reason, accept_quorum_loss }
    };
    members.organisations.iter().map(organisation).chain(members.sites.iter().map(site)).collect()
}

/// Lists the workloads that move. Shows their targets only if a single member is suspended, because
/// workloads of several members may compete for the same space. Workloads without another place
/// stay.
fn moves(workloads: &[Moved], is_one: bool) -> String {
    let mut heads = vec![t!("column-workload"), t!("column-from")];
    heads.extend(is_one.then(|| t!("column-to")));
    let mut table = Table::new(heads);
    for one in workloads {
        let mut row = vec![one.workload.to_string(), listed(&one.from)];
        let to = || if one.to.is_empty() { t!("suspend-stays") } else { listed(&one.to) };
        row.extend(is_one.then(to));
        table.row(row);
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
