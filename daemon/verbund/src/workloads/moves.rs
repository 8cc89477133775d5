//! `verbund move` and `verbund failover`: show what will happen and what may be lost, ask for confirmation, and wait
//! until the move is complete.

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Move as MoveKind, say};
use verbund_machine::DryRun;
use verbund_model::resource::CopyRole;
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, Command, WorkloadName};
use verbund_operations::workloads::database::{self, Successor};
use verbund_operations::workloads::moves::{
    Known, alive, known, losses, order_of_copies, standby_after, successor, without,
};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::progress::Goal;
use verbund_operations::workloads::volumes::Without;
use verbund_texts::t;
use verbund_view::placements::difference;

use super::{progress, volumes};
use crate::app::App;
use crate::cli::Loss;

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

/// Consent before a workload moves. Has no argument group, like [`Confirm`].
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct Agreed {
    #[arg(long)]
    pub yes: bool,
    #[arg(long)]
    pub dry_run: bool,
    #[arg(long, value_name = "LOSS", value_parser = Loss::among(&[Loss::EmptyVolumes]))]
    pub accept: Vec<Loss>,
}

/// `failover`
#[derive(Args, Clone)]
#[command(mut_arg("accept", |accept| accept.value_parser(Loss::among(&[Loss::DataLoss, Loss::EmptyVolumes]))))]
pub struct Failover {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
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
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

/// `failback`
#[derive(Args, Clone)]
pub struct Failback {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub follow: Follow,
    #[command(flatten)]
    pub agreed: Agreed,
}

pub async fn failover(app: &App, args: Failover) -> Result<Exit, Failure> {
    let client = app.client()?;
    let Failover { workload, to, follow, agreed } = args;
    let accept_loss = agreed.accept.contains(&Loss::DataLoss);

    let known = known(&client, &workload).await?;
    let alive = alive(&client, known.1.as_ref()).await?;
    let waiting = database::replication(&client, &known.0).await?.as_ref().and_then(Successor::waiting);
    let (without, successor) = match waiting.filter(|waiting| to.as_ref() == Some(&waiting.cluster)) {
        // The workload is already placed there, so there is no move to plan.
        Some(waiting) => (None, Some(waiting)),
        None => {
            let dry = client.plan_move(&workload, MoveKind::Failover, to.as_ref()).await?.value;
            say(&predicted(&known, &dry));
            standby_after(&client, &known.0, MoveKind::Failover, to.as_ref()).await.iter().for_each(|text| say(text));
            (without(&client, &known, &dry, &say).await, successor(&client, &known.0, &dry).await?)
        }
    };
    let alive: Vec<String> = alive.into_iter().filter(|one| to.as_ref().is_none_or(|to| to.as_str() != one)).collect();
    say(&losses(&known.0, &alive, without.as_ref(), successor.as_ref()));
    if !alive.is_empty() && !accept_loss {
        return Err(Failure::new(t!("failover-alive", clusters = alive.join(", "))).remedy(t!("failover-alive-remedy")));
    }
    if let Some(successor) = successor.filter(|successor| successor.loses_rows() && !accept_loss) {
        return Err(Failure::new(t!("failover-rows", cluster = successor.cluster.to_string()))
            .remedy(t!("failover-rows-remedy")));
    }
    volumes::agree(app, &t!("confirm-failover", workload = workload.to_string()), without.as_ref(), &agreed)?;
    let command = Command::Failover { workload: workload.clone(), to, accept_loss };
    ask(app, &client, &workload, t!("about-failover", workload = workload.to_string()), command)
        .await?
        .follow(app, &client, &workload, follow.no_wait, Goal::Serving)
        .await
}

/// Moves a workload to a cluster, or back to where it was.
pub async fn run(app: &App, args: Move) -> Result<Exit, Failure> {
    let Move { workload, to, urgency, follow, agreed, .. } = args;
    let Some(to) = to else { return failback(app, Failback { workload, urgency, follow, agreed }).await };
    let client = app.client()?;
    let about = t!("about-relocate", workload = workload.to_string(), cluster = to.to_string());
    let emergency = urgency.emergency();
    let command = Command::Relocate { workload: workload.clone(), to: to.clone(), emergency };
    planned_move(app, &client, &workload, (MoveKind::Relocate, Some(&to)), (about, command), &agreed, follow.no_wait)
        .await
}

pub async fn failback(app: &App, args: Failback) -> Result<Exit, Failure> {
    let client = app.client()?;
    back(app, &client, &args.workload, args.urgency.emergency(), &args.agreed, args.follow.no_wait).await
}

/// Moves a workload back to where it was.
pub async fn back(
    app: &App,
    client: &Client,
    workload: &WorkloadName,
    emergency: Option<String>,
    agreed: &Agreed,
    no_wait: bool,
) -> Result<Exit, Failure> {
    let about = t!("about-failback", workload = workload.to_string());
    let command = Command::Failback { workload: workload.clone(), emergency };
    planned_move(app, client, workload, (MoveKind::Failback, None), (about, command), agreed, no_wait).await
}

/// Carries out a planned move, which loses only the data in volumes.
async fn planned_move(
    app: &App,
    client: &Client,
    workload: &WorkloadName,
    (how, to): (MoveKind, Option<&ClusterName>),
    (about, command): (String, Command),
    agreed: &Agreed,
    no_wait: bool,
) -> Result<Exit, Failure> {
    let known = known(client, workload).await?;
    let runs = known.1.as_ref().is_some_and(|placed| placed.copies.iter().any(|copy| copy.role == CopyRole::Active));
    // A lost copy can neither be stopped properly nor hand over its work.
    if runs && alive(client, known.1.as_ref()).await?.is_empty() {
        let command = format!("verbund failover {workload}");
        return Err(Failure::new(t!("move-lost", workload = workload.to_string()))
            .remedy(t!("move-lost-remedy", command = command)));
    }
    let dry = client.plan_move(workload, how, to).await?.value;
    say(&predicted(&known, &dry));
    standby_after(client, &known.0, how, to).await.iter().for_each(|text| say(text));
    let without = without(client, &known, &dry, &say).await;
    say(&without.as_ref().map_or_else(|| order_of_copies(&known.0), Without::text));
    timely(&dry, &command)?;
    volumes::agree(app, &t!("confirm-move", workload = workload.to_string()), without.as_ref(), agreed)?;
    ask(app, client, workload, about, command).await?.follow(app, client, workload, no_wait, Goal::Moved).await
}

/// Fails if a planned move is not allowed now and is not an emergency. The error contains the next allowed time.
pub fn timely(dry: &DryRun, command: &Command) -> Result<(), Failure> {
    let urgent = match command {
        Command::Relocate { emergency, .. }
        | Command::Failback { emergency, .. }
        | Command::StartDrill { emergency, .. } => emergency.is_some(),
        _ => false,
    };
    match &dry.closed {
        Some(_) if urgent => say(&t!("move-emergency")),
        Some(not_now) => {
            return Err(Failure::new(verbund_errors::refusal(not_now)).remedy(t!("client-not-now-remedy")));
        }
        None => {}
    }
    Ok(())
}

/// Describes the planned placement.
pub fn predicted((workload, before): &Known, dry: &DryRun) -> String {
    let after = &dry.plan.placement;
    let mut text = t!("move-plan", workload = workload.name.to_string(), index = dry.index) + "\n";
    for row in difference(before.as_ref(), after).render().lines() {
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

pub struct RequestedMove {
    /// The log index of the change, or of the one before if nothing changed.
    pub version: u64,
    accepted: Accepted,
    about: String,
}

/// Requests a move.
pub async fn ask(
    app: &App,
    client: &Client,
    workload: &WorkloadName,
    about: String,
    command: Command,
) -> Result<RequestedMove, Failure> {
    let accepted = client.write(about.clone(), command).await?;
    let version = match accepted {
        Accepted::Changed { version } | Accepted::Unchanged { version } => version,
        _ => {
            app.tell(&about, &accepted, None)?;
            client.get(Kind::Placement, workload.as_str()).await?.map_or(0, |read| read.index)
        }
    };
    Ok(RequestedMove { version, accepted, about })
}

impl RequestedMove {
    async fn follow(
        self,
        app: &App,
        client: &Client,
        workload: &WorkloadName,
        no_wait: bool,
        goal: Goal,
    ) -> Result<Exit, Failure> {
        if no_wait {
            let exit = app.tell(&self.about, &self.accepted, None)?;
            say(&t!("progress-later", command = format!("verbund describe workload {workload} --watch")));
            return Ok(exit);
        }
        say(&t!("progress-begun", about = self.about));
        progress::follow(app, client, workload, Some(self.version), goal).await
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The time is in the local time zone. An emergency need not wait.
    #[test]
    fn early_move_error_contains_the_next_window() {
        let not_now = |next| json!({ "notNow": { "workload": "kfz", "by": { "site": "nord" }, "freeze": "Umbau", "next": next } });
        let placement = json!({ "workload": "kfz", "epoch": 1, "copies": [], "waiting": null, "target": null,
            "cause": "applied", "home": null, "change": "chg-1" });
        let report = json!({ "workload": "kfz", "refused": null, "choices": [], "lacks": [], "sought": "active", "clusters": [] });
        let dry = |closed: serde_json::Value| -> DryRun {
            let plan = json!({ "placement": placement, "changed": true, "report": report });
            serde_json::from_value(json!({ "index": 1, "plan": plan, "hash": "00".repeat(32), "closed": closed }))
                .unwrap()
        };
        let command = |emergency: Option<&str>| Command::Failback {
            workload: "kfz".parse().unwrap(),
            emergency: emergency.map(str::to_owned),
        };
        let closed = dry(not_now(json!(1_767_474_000_000_u64)));
        let text = timely(&closed, &command(None)).unwrap_err().to_string();
        assert!(text.contains("2026-01-03 22:00 +01:00") && text.contains("Umbau") && text.contains("nord"), "{text}");
        assert!(timely(&closed, &command(Some("Strom"))).is_ok());
        assert!(timely(&dry(not_now(serde_json::Value::Null)), &command(None)).is_err());
        assert!(timely(&dry(serde_json::Value::Null), &command(None)).is_ok());
    }
}
