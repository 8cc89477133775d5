//! `verbund federation recover --dry-run`: shows the state of the sites, and what a recovery would
//! keep and lose.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_texts::{local, t};
use verbund_view::Table;

use super::{Assessment, gather};
use crate::app::App;

/// Shows the state. Returns exit code 4 if the quorum or the majority of sites is lost.
pub async fn run(app: &App) -> Result<Exit, Failure> {
    let found = gather(app).await?;
    app.output.value(&found, || ends(&found) + "\n" + &missing(&found))?;
    conclude(&found);
    Ok(if found.quorum_stands { Exit::Ok } else { Exit::Warnings })
}

/// Returns a table with the ends of all known logs.
pub fn ends(found: &Assessment) -> String {
    let mut table = Table::new(vec![
        t!("column-site"),
        t!("column-node"),
        t!("column-term"),
        t!("column-last-index"),
        t!("column-chain"),
        t!("column-signed"),
    ]);

    for view in &found.answered {
        let end = &view.signed.end;
        table.row(vec![
            end.site.to_string(),
            end.node.to_string(),
            end.term.to_string(),
            end.index.to_string(),
            end.chain.short(),
            local(end.at),
        ]);
    }
    table.render()
}

/// Returns a table of the nodes that did not answer, with what is known about their logs.
pub fn missing(found: &Assessment) -> String {
    if found.missing.is_empty() {
        return String::new();
    }

    let mut table = Table::new(vec![
        t!("column-absent"),
        t!("column-node"),
        t!("column-votes"),
        t!("column-signed-to"),
        t!("column-recovery-lost"),
    ]);

    let last = found.longest().index;
    for one in &found.missing {
        let lost = match one.seen {
            Some(seen) if seen > last => t!("recover-lost", first = last + 1, last = seen),
            _ => t!("recover-lost-unknown"),
        };
        table.row(vec![
            one.site.as_ref().map_or_else(|| "-".to_owned(), ToString::to_string),
            one.node.to_string(),
            if one.votes { t!("word-yes") } else { t!("word-no") },
            one.seen.map_or_else(|| "-".to_owned(), |seen| seen.to_string()),
            lost,
        ]);
    }
    table.render()
}

fn conclude(found: &Assessment) {
    let (have, voters, site) = (found.have, found.voters, found.longest().site.to_string());
    if found.quorum_stands {
        say(&t!("recover-quorum-stands", have = have, voters = voters));
    } else {
        if have * 2 > voters {
            say(&t!(
                "recover-sites-lost",
                have = found.sites_answer,
                sites = found.sites,
                site = site.as_str()
            ));
        } else {
            say(&t!("recover-quorum-lost", have = have, voters = voters, site = site.as_str()));
        }
        say(&t!("recover-may-be-lost"));
        if found.lacks_only_sites() {
            say(&t!("recover-waive-instead"));
        }
    }
}
