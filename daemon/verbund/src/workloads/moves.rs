//! `verbund move` and `verbund failover`: show what will happen and what may be lost, ask for
//! confirmation, and wait until the move is complete. The rules are in
//! [`verbund_operations::workloads::moves`].

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Move as How, say};
use verbund_machine::DryRun;
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, SiteName, WorkloadName};
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::workloads::files::{FileLoss, late};
use verbund_operations::workloads::moves::preparation::{self, Preparation};
use verbund_operations::workloads::moves::{self, Preview, Request, Returning, Risk};
use verbund_operations::workloads::placing::{self, PlacedWorkload};
use verbund_operations::workloads::progress::{Goal, Origin};
use verbund_texts::{listed, local, t};
use verbund_view::files::kept;
use verbund_view::placements::difference;

use super::{files, progress, site_failover, volumes};
use crate::app::App;
use crate::cli::losses;

/// Whether a move is followed to its end.
#[derive(Args, Clone, Default)]
pub struct Follow {
    #[arg(long)]
    pub no_wait: bool,
}

/// Whether a planned move waits for its windows.
#[derive(Args, Clone, Default)]
pub struct Urgency {
    #[arg(long, requires = "reason")]
    pub emergency: bool,
    #[arg(long, value_name = "TEXT", requires = "emergency")]
    pub reason: Option<String>,
}

impl Urgency {
    /// Returns the reason for not waiting. `None` means that the move waits.
    #[must_use]
    pub fn emergency(&self) -> Option<String> {
        self.reason.clone().filter(|_| self.emergency)
    }
}

/// Consent before a workload moves. Has no argument group, like `Confirm`.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct Agreed {
    #[arg(long)]
    pub yes: bool,
    #[arg(long)]
    pub dry_run: bool,
    #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::EmptyVolumes]))]
    pub accept: Vec<Loss>,
}

/// `failover`
#[derive(Args, Clone)]
#[command(mut_arg("accept", |accept| accept.value_parser(losses(&[Loss::DataLoss, Loss::EmptyVolumes]))))]
pub struct Failover {
    #[arg(value_name = "WORKLOAD", required_unless_present = "site")]
    pub workload: Option<WorkloadName>,
    #[arg(long, value_name = "SITE", conflicts_with_all = ["workload", "to"])]
    pub site: Option<SiteName>,
    #[arg(long, value_name = "CLUSTER")]
    pub to: Option<ClusterName>,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `move`: to a cluster, or back to where the workload was.
#[derive(Args, Clone)]
pub struct Move {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER", required_unless_present = "back")]
    pub to: Option<ClusterName>,
    #[arg(long, conflicts_with = "to")]
    pub back: bool,
    #[arg(long)]
    pub kept_files: bool,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

pub async fn run(app: &App, args: Move) -> Result<Exit, Failure> {
    let how = if args.to.is_some() { How::Relocate } else { How::Failback };
    let (emergency, kept_files) = (args.urgency.emergency(), args.kept_files);
    let request = Request { workload: args.workload, how, to: args.to, emergency, kept_files };
    carry_out(app, &*app.client()?, request, &args.agreed, &args.follow).await
}

pub async fn failover(app: &App, args: Failover) -> Result<Exit, Failure> {
    if let Some(site) = &args.site {
        return site_failover::run(app, site, &args.agreed, &args.follow).await;
    }

    let request = Request {
        workload: args.workload.ok_or_else(|| Failure::internal("no workload"))?,
        how: How::Failover,
        to: args.to,
        emergency: None,
        kept_files: false,
    };
    carry_out(app, &*app.client()?, request, &args.agreed, &args.follow).await
}

/// Shows a move, asks, starts it and follows it.
pub async fn carry_out(
    app: &App,
    client: &Client,
    request: Request,
    agreed: &Agreed,
    follow: &Follow,
) -> Result<Exit, Failure> {
    let workload = request.workload.clone();
    let (question, goal) = match request.how {
        How::Failover => (t!("confirm-failover", workload = workload.to_string()), Goal::Serving),
        _ => (t!("confirm-move", workload = workload.to_string()), Goal::Moved),
    };

    let first = preparation::preview(client, &request).await?;
    if let Some(first) = &first {
        let accepted = begin(app, client, first, agreed).await?;
        let later = t!("prepare-later", command = command_line(&request, &first.target));
        if follow.no_wait {
            let exit = app.tell(&first.about(), &accepted, None)?;
            say(&later);
            return Ok(exit);
        }
        say(&t!("prepare-begun", about = first.about(), later = later));
        wait(client, &workload, &first.target).await?;
    }

    let preview = moves::preview(client, request).await?;
    show(&preview);
    // The answer to the first question covers the move, unless there is more to know.
    let yes = agreed.yes || (first.is_some() && preview.risks.is_empty());
    let losses = agree(app, &preview, &question, &Agreed { yes, ..agreed.clone() })?;
    let accepted = submit(client, &preview, &losses).await?;

    if follow.no_wait {
        let exit = app.tell(&preview.about(), &accepted, None)?;
        say(&t!(
            "progress-later",
            command = format!("verbund describe workload {workload} --watch")
        ));
        return Ok(exit);
    }
    say(&t!("progress-begun", about = preview.about()));
    let version = version(client, &workload, &accepted).await?;
    let origin = Origin::of(&preview.before).filter(|_| goal == Goal::Moved);
    let exit = progress::follow(app, client, &workload, Some(version), goal, origin).await?;

    let rewinds = preview.risks.iter().any(|risk| matches!(risk, Risk::MissingFiles(_)));
    if rewinds
        && exit == Exit::Ok
        && let Some(text) = late::after_failover(client, &preview.before.workload).await
    {
        say(&text);
    }
    Ok(exit)
}

/// Shows the first step of a move, asks, and makes the target the standby.
async fn begin(
    app: &App,
    client: &Client,
    first: &Preparation,
    agreed: &Agreed,
) -> Result<Accepted, Failure> {
    say(&first.text());
    let question =
        t!("confirm-prepare", workload = first.workload.as_str(), target = first.target.as_str());
    volumes::agree(app, &question, None, agreed)?;

    Ok(preparation::submit(client, first, &[Loss::NoStandby]).await?)
}

/// Waits until a new standby has the data, and prints what it lacks whenever that changes.
pub async fn wait(
    client: &Client,
    workload: &WorkloadName,
    standby: &ClusterName,
) -> Result<(), Failure> {
    let mut last = String::new();
    preparation::wait(client, workload, standby, |progress| {
        let line = progress.text();
        if line != last {
            say(&format!("{}  {line}", local(verbund_client::now())));
            last = line;
        }
    })
    .await
}

/// Returns the command that continues a move after its first step.
fn command_line(request: &Request, target: &ClusterName) -> String {
    let target = if request.to.is_some() { format!("--to {target}") } else { "--back".to_owned() };
    let flag = if request.kept_files { " --kept-files" } else { "" };
    format!("verbund move {} {target}{flag}", request.workload)
}

/// Prints the plan, the effects and the risks of a move.
pub fn show(preview: &Preview) {
    if let Some(plan) = &preview.plan {
        say(&planned(&preview.before, plan));
    }
    preview.effects.iter().for_each(|effect| say(&effect.text()));
    preview.risks.iter().for_each(|risk| say(&risk.text()));

    if let Some(Returning { cluster, volumes }) = preview.returning() {
        let each = volumes.iter().map(|volume| files::listing(kept(cluster.as_str(), volume)));
        each.for_each(|listing| say(listing.trim_end()));
    }
}

/// Asks whether to move, and returns the losses that the user has accepted. Fails without asking if
/// `--accept` is missing.
pub fn agree(
    app: &App,
    preview: &Preview,
    question: &str,
    agreed: &Agreed,
) -> Result<Vec<Loss>, Failure> {
    // Empty volumes have a question of their own. The answer or `--yes` accepts the loss of the
    // standby, which the preview has shown. No data is lost with it.
    let accepted = [agreed.accept.as_slice(), &[Loss::NoStandby]].concat();
    let losses =
        preview.with_missing_volumes(&accepted).map_err(|error| error.explain(not_accepted))?;

    volumes::agree(app, question, preview.missing_volumes(), agreed)?;
    Ok(losses)
}

pub async fn submit(
    client: &Client,
    preview: &Preview,
    losses: &[Loss],
) -> Result<Accepted, Failure> {
    moves::submit(client, preview, losses).await.map_err(|error| error.explain(not_accepted))
}

pub(super) fn not_accepted(risk: Risk) -> Failure {
    match risk {
        Risk::CopyMayRun(clusters) => {
            Failure::new(t!("failover-alive", clusters = listed(clusters)))
                .remedy(t!("failover-alive-remedy"))
        }
        Risk::MissingRows(successor) => {
            Failure::new(t!("failover-rows", cluster = successor.cluster.to_string()))
                .remedy(t!("failover-rows-remedy"))
        }
        Risk::MissingFiles(loss) if loss.starts_empty() => {
            Failure::new(t!("failover-no-snapshot", cluster = loss.cluster.as_str()))
                .remedy(t!("failover-no-snapshot-remedy"))
        }
        Risk::MissingFiles(FileLoss { cluster, .. }) | Risk::MissingSecrets { cluster, .. } => {
            Failure::new(t!("failover-files", cluster = cluster.as_str()))
                .remedy(t!("failover-files-remedy"))
        }
        other => Failure::new(other.text())
            .remedy(t!("accept-remedy", loss = other.loss().map_or("", Loss::name))),
    }
}

/// Returns the log index from which the placement shows the move.
pub async fn version(
    client: &Client,
    workload: &WorkloadName,
    accepted: &Accepted,
) -> Result<u64, Failure> {
    match accepted {
        Accepted::Changed { version } | Accepted::Unchanged { version } => Ok(*version),
        _ => Ok(client.get(Kind::Placement, workload.as_str()).await?.map_or(0, |read| read.index)),
    }
}

/// Describes the planned placement.
fn planned(before: &PlacedWorkload, dry: &DryRun) -> String {
    let after = &dry.plan.placement;
    let mut text =
        t!("move-plan", workload = before.workload.name.to_string(), index = dry.index) + "\n";
    for row in difference(before.placement.as_ref(), after).render().lines() {
        text += &format!("  {row}\n");
    }

    if let Some(target) = &after.target {
        text += &format!("  {}\n", t!("move-target", cluster = target.to_string()));
    }
    if let Some(waiting) = &after.waiting {
        text += &format!("  {}\n", placing::waiting(waiting));
    }
    text.trim_end().to_owned()
}
