//! `verbund get capacity`: shows for each site whether the federation can lose it now.

use std::collections::BTreeSet;

use verbund_api::status::SiteStatus;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::SiteName;
use verbund_operations::status::stops_writes;
use verbund_texts::{listed, t};
use verbund_view::{Cell, Table, Tone};

use crate::app::App;

/// Maximum number of workloads in a cell. The others are only counted.
const SHOWN: usize = 5;

pub async fn run(app: &App) -> Result<Exit, Failure> {
    let client = app.client()?;
    let losses = client.capacity().await?.value;
    let is_part = client.sees_part();
    let status = client.status().await?;

    let those = |which: &dyn Fn(&SiteStatus) -> bool| -> BTreeSet<&SiteName> {
        status.sites.iter().filter(|site| which(site)).map(|site| &site.site).collect()
    };
    let lost = those(&|site| site.lost.is_some());
    let needed = those(&|site| site.lost.is_none() && stops_writes(&status, site));

    app.output.value(&losses, || {
        let mut table = Table::new(vec![
            t!("column-site"),
            t!("column-can-be-lost"),
            t!("column-active"),
            t!("column-standby"),
            t!("column-would-not-fit"),
            t!("column-without-standby"),
        ]);

        for loss in &losses {
            let word = if lost.contains(&loss.site) {
                // The site is lost already, so the forecast does not matter.
                Cell::marked(Tone::Warning, t!("capacity-is-lost"))
            } else if needed.contains(&loss.site) {
                Cell::marked(Tone::Bad, t!("capacity-needed"))
            } else if loss.can_be_lost {
                Cell::marked(Tone::Good, t!("word-yes"))
            } else {
                Cell::marked(Tone::Bad, t!("word-no"))
            };
            table.row(vec![
                loss.site.to_string().into(),
                word,
                loss.active.to_string().into(),
                loss.standby.to_string().into(),
                names(&loss.would_not_fit).into(),
                names(&loss.without_standby).into(),
            ]);
        }
        table.painted(app.output.paint())
    })?;

    if is_part {
        verbund_client::say(&t!("access-own-workloads"));
    }

    let fine = needed.is_empty()
        && losses.iter().all(|loss| loss.can_be_lost && loss.without_standby.is_empty());
    Ok(if fine { Exit::Ok } else { Exit::Warnings })
}

fn names<T: ToString>(all: &[T]) -> String {
    let mut shown: Vec<String> = all.iter().take(SHOWN).map(ToString::to_string).collect();
    if all.len() > SHOWN {
        shown.push(format!("+{}", all.len() - SHOWN));
    }
    listed(shown)
}
