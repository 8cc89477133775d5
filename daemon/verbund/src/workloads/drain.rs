//! `verbund cluster drain` and `uncordon`: shows where copies go, asks, and follows them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::IsTerminal as _;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::resource::Placement;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::action::Loss;
use verbund_operations::unread;
use verbund_operations::workloads::cluster::cordon;
use verbund_operations::workloads::drain::{
    self, Agreement, CopyMove, Drain, bring_back, ended, moved_away, put_all_back,
};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::silence::{self, Silences};
use verbund_texts::{listed, local, t};
use verbund_view::{Cell, Paint, Table, Tone};

use super::moves::{Agreed, Urgency};
use crate::app::App;

/// `cluster drain`
#[derive(Args, Clone)]
pub struct ClusterDrain {
    #[arg(value_name = "CLUSTER")]
    pub name: ClusterName,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `cluster uncordon`
#[derive(Args, Clone)]
pub struct ClusterUncordon {
    #[arg(value_name = "CLUSTER")]
    pub name: ClusterName,
    #[arg(long)]
    pub bring_back: bool,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub agreed: Agreed,
}

pub async fn run(app: &App, args: ClusterDrain) -> Result<Exit, Failure> {
    let client = app.client()?;
    let mut agreement = agreement(&args.urgency, &args.agreed);
    let planned = drain::preview(&client, &args.name, &agreement).await?;

    let silences = Silences::ask(&client).await?;
    if let Some(silence) = silences.of_cluster(&args.name) {
        say(&t!("drain-silent", cluster = args.name.to_string(), why = silence::text(silence)));
    }

    if args.agreed.dry_run {
        app.output.value(&planned, || preview(&planned, app.output.paint()))?;
        return Ok(planned.planned());
    }

    say(preview(&planned, Paint::new(false)).trim_end());
    if !planned.cordoned || !planned.copies.is_empty() {
        app.confirm(&t!("confirm-drain", cluster = args.name.to_string()), args.agreed.yes)?;
        agreement.start_empty |= starts_empty(app, &planned.copies, &args.agreed);
    }

    let drained = drain::submit(&client, planned, &agreement, interrupted(), &progress()).await?;
    app.output.value(&drained, || {
        let cluster = drained.cluster.to_string();
        match drained.staying().count() {
            0 => t!("drain-done", cluster = cluster) + "\n",
            count => {
                t!("drain-left", cluster = cluster, count = count)
                    + "\n"
                    + &staying(&drained.copies, &again(&args))
            }
        }
    })?;
    Ok(ended(&drained.copies))
}

pub async fn uncordon(app: &App, args: ClusterUncordon) -> Result<Exit, Failure> {
    let client = app.client()?;
    let name = args.name.to_string();
    let away = match moved_away(&client, &args.name).await {
        // Uncordoning does not depend on this list.
        Err(failure) if !args.bring_back && !args.agreed.dry_run => {
            say(&unread::text(&failure));
            return app.change(&client, cordon(args.name, false)).await;
        }
        away => away?,
    };

    if !away.is_empty() {
        say(&t!("drain-back-title", cluster = name.as_str()));
        for placement in away.iter().filter_map(|placed| placed.placement.as_ref()) {
            say(&format!(
                "  {}: {}",
                placement.workload,
                placing::line(placement, &Silences::default())
            ));
        }
    }
    if args.agreed.dry_run {
        return Ok(Exit::Ok);
    }

    let question = t!("confirm-bring-back", cluster = name.as_str());
    if args.bring_back && !away.is_empty() {
        app.confirm(&question, args.agreed.yes)?;
    }
    let exit = app.change(&client, cordon(args.name.clone(), false)).await?;
    if away.is_empty() {
        return Ok(exit);
    }

    let asks = !args.agreed.yes && std::io::stdin().is_terminal();
    let again = format!("verbund cluster uncordon {name} --bring-back");
    let wanted = args.bring_back || asks && app.confirm(&question, false).is_ok();
    if !wanted {
        for workload in away.iter().map(|placed| &placed.workload) {
            let command = format!("verbund move {} --back", workload.name);
            say(&t!("drain-back-one", workload = workload.name.to_string(), command = command));
        }
        say(&t!("drain-back-all", command = again));
        return Ok(exit);
    }

    put_all_back(&client).await?;
    let agreement = agreement(&args.urgency, &args.agreed);
    let moved = bring_back(&client, &args.name, away, &agreement, interrupted(), &progress()).await;

    let left = moved.iter().filter(|copy| copy.stays.is_some()).count();
    if left < moved.len() {
        say(&t!("drain-back-done", cluster = name.as_str(), count = moved.len() - left));
    }
    if left > 0 {
        say(&t!("drain-back-left", cluster = name.as_str(), count = left));
        say(staying(&moved, &again).trim_end());
    }
    Ok(ended(&moved))
}

fn agreement(urgency: &Urgency, agreed: &Agreed) -> Agreement {
    Agreement {
        emergency: urgency.emergency(),
        start_empty: agreed.accept.contains(&Loss::EmptyVolumes),
    }
}

/// Asks on a terminal whether workloads may start with empty volumes. If the user declines, only
/// these workloads stay.
fn starts_empty(app: &App, copies: &[CopyMove], agreed: &Agreed) -> bool {
    let with_volumes = copies.iter().filter(|copy| copy.without.is_some() && copy.stays.is_none());
    let names: Vec<&WorkloadName> = with_volumes.map(|copy| &copy.workload).collect();
    let asks = !names.is_empty()
        && !agreed.accept.contains(&Loss::EmptyVolumes)
        && !agreed.yes
        && std::io::stdin().is_terminal();
    asks && app.confirm(&t!("confirm-drain-volumes", workloads = listed(names)), false).is_ok()
}

/// Waits for Ctrl-C.
async fn interrupted() {
    // Without a signal handler, Ctrl-C ends the process anyway.
    if tokio::signal::ctrl_c().await.is_err() {
        std::future::pending().await
    }
}

/// Prints each state of each workload once.
fn progress() -> impl Fn(&Placement) {
    let last: RefCell<BTreeMap<WorkloadName, String>> = RefCell::default();
    move |placement| {
        let line = placing::line(placement, &Silences::default());
        let before = last.borrow_mut().insert(placement.workload.clone(), line.clone());
        if before.as_ref() != Some(&line) {
            say(&format!("{}  {}: {line}", local(verbund_client::now()), placement.workload));
        }
    }
}

/// Returns the command that continues the drain.
fn again(args: &ClusterDrain) -> String {
    format!("verbund cluster drain {}", args.name)
}

fn preview(drain: &Drain, paint: Paint) -> String {
    let cluster = drain.cluster.to_string();
    if drain.copies.is_empty() {
        return t!("drain-empty", cluster = cluster) + "\n";
    }

    let mut table = Table::new(vec![
        t!("column-workload"),
        t!("column-copy"),
        t!("column-to"),
        t!("column-course"),
    ]);
    for copy in &drain.copies {
        let course = copy
            .reason()
            .map_or_else(|| copy.course.text().into(), |reason| Cell::marked(Tone::Bad, reason));
        let to = copy.to.as_ref().map_or_else(|| "-".to_owned(), ClusterName::to_string);
        table.row(vec![
            copy.workload.to_string().into(),
            placing::role(copy.role).into(),
            to.into(),
            course,
        ]);
    }

    let mut text = t!("drain-title", cluster = cluster) + "\n" + &table.painted(paint);
    for copy in &drain.copies {
        let volumes = copy.without.as_ref().map(|without| without.text());
        for line in volumes.iter().chain(&copy.unknown).flat_map(|text| text.lines()) {
            text += &format!("{}: {line}\n", copy.workload);
        }
        text.extend(copy.standby_warning().map(|warning| warning + "\n"));
    }
    if drain.copies.iter().filter(|copy| copy.stays.is_none()).count() > 1 {
        text += &(t!("plan-each-alone") + "\n");
    }
    text
}

/// Lists the copies that stay, each with a reason and advice.
fn staying(copies: &[CopyMove], again: &str) -> String {
    let mut text = String::new();
    for copy in copies {
        if let (Some(reason), Some(remedy)) = (copy.reason(), copy.remedy(again)) {
            text += &format!(
                "  {} ({}): {reason}\n    {remedy}\n",
                copy.workload,
                placing::role(copy.role)
            );
        }
    }
    text
}
