//! Moves of a workload: the choice of a target, the preview, and what the user has to accept.

use verbund_client::failure::Failure;
use verbund_client::{Move, now, say};
use verbund_machine::DryRun;
use verbund_machine::planner::{ClusterReport, Reason};
use verbund_model::resource::{CopyRole, Placement};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, Command, WorkloadName};
use verbund_operations::workloads::database::Successor;
use verbund_operations::workloads::{drill, moves, why};
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Tone};
use crate::pages::Done;
use crate::parts::workloads::places;
use crate::parts::{failed, path, section};
use crate::server::input::Input;

/// Shows what a move would do and what may be lost, with the form that starts it.
pub async fn page(ui: &WebUi, name: &str, input: &Input) -> Result<Page, Failure> {
    let workload: WorkloadName = name.parse()?;
    let how = how(input.get("how"));
    let to = input.get("to");
    let title = t!("page-move-title", what = verb(how), workload = name);
    let back = Block::Links(vec![Cell::link(name, path("/workloads", name))]);

    let clusters =
        if matches!(how, Move::Failover | Move::Relocate) { targets(ui, &workload).await? } else { Vec::new() };
    if how == Move::Relocate && clusters.is_empty() {
        return Ok(Page { title, lead: vec![back, Block::Text(t!("page-relocate-none"))], ..Page::default() });
    }

    let mut sections = Vec::new();
    if matches!(how, Move::Failover | Move::Relocate) {
        let first = if how == Move::Relocate { t!("page-choose") } else { t!("page-where-it-fits") };
        let names = clusters.into_iter().map(|name| (name.clone(), name));
        let options = std::iter::once((String::new(), first)).chain(names).collect();
        let choice = Field::Choice { name: "to", label: t!("page-to"), options, value: to.to_owned() };
        let action = path("/workloads", name) + "/move";
        let fields = vec![Field::Hidden("how", how.as_str().to_owned()), choice];
        let form = Form { action, kind: FormKind::Search, fields, button: t!("page-look") };
        sections.push(section("target", t!("page-to"), vec![Block::Form(form)]));
    }
    if how == Move::Relocate && to.is_empty() {
        return Ok(Page {
            title,
            lead: vec![back, Block::Text(t!("page-choose-target"))],
            sections,
            ..Page::default()
        });
    }

    let plan = match move_plan(ui, &workload, how, to).await {
        Ok(plan) => plan,
        // Keeps the choice of a target, so that the user can try another one.
        Err(failure) => {
            return Ok(Page { title, lead: [vec![back], failed(&failure)].concat(), sections, ..Page::default() });
        }
    };

    let mut blocks = vec![Block::Table(places(t!("page-would-happen"), plan.known.1.as_ref(), &plan.after))];
    if how == Move::Drill {
        blocks.push(Block::Text(format!("{} {}", t!("page-drill-is-real"), drill::predicted(&plan.known.0))));
    }
    let mut fields = vec![Field::Hidden("how", how.as_str().to_owned()), Field::Hidden("to", to.to_owned())];
    let warning = |text: String| Block::alert(Tone::Warning, text);
    blocks.extend(plan.closed.clone().map(warning));
    blocks.push(if plan.harmless() { Block::Text(plan.loss.clone()) } else { warning(plan.loss.clone()) });

    if !plan.alive.is_empty() {
        fields
            .push(Field::Tick { name: "accept-loss", label: t!("page-accept-loss", clusters = plan.alive.join(", ")) });
    } else if let Some(lacking) = &plan.lacking {
        let label = t!("page-accept-rows", cluster = lacking.cluster.to_string());
        fields.push(Field::Tick { name: "accept-loss", label });
    }
    if let Some(text) = &plan.no_standby {
        blocks.push(warning(text.clone()));
        fields.push(Field::Tick { name: "no-standby", label: t!("page-accept-no-standby") });
    }
    if plan.starts_empty {
        fields.push(Field::Tick { name: "start-empty", label: t!("page-start-empty", workload = name) });
    }
    if plan.closed.is_some() {
        fields.push(Field::Line {
            name: "emergency",
            label: t!("page-emergency"),
            hint: t!("page-emergency-hint"),
            value: String::new(),
            required: true,
        });
    }

    let action = path("/workloads", name) + "/move";
    blocks.push(Block::Form(Form {
        action,
        fields,
        button: verb(how),
        kind: if plan.harmless() { FormKind::Change } else { FormKind::Destructive },
    }));
    sections.push(section("plan", t!("page-would-happen"), blocks));
    Ok(Page { title, lead: vec![back], sections, ..Page::default() })
}

/// Returns the clusters to which a workload fits, without those where it is active.
async fn targets(ui: &WebUi, workload: &WorkloadName) -> Result<Vec<String>, Failure> {
    // The copy that moves need not keep a distance from the place that it leaves.
    let is_relative = |reason: &Reason| matches!(reason, Reason::SameSite { .. } | Reason::Distance { .. });
    let fits = |one: &ClusterReport| one.holds != Some(CopyRole::Active) && why::failed(one).all(is_relative);
    Ok(ui
        .client
        .why(workload)
        .await?
        .value
        .clusters
        .into_iter()
        .filter(fits)
        .map(|one| one.cluster.to_string())
        .collect())
}

pub fn verb(how: Move) -> String {
    match how {
        Move::Failover => t!("page-failover"),
        Move::Relocate => t!("page-relocate"),
        Move::Failback => t!("page-failback"),
        Move::Drill => t!("page-drill"),
    }
}

/// Returns the move with this name in the address, or a failover if the name is unknown.
fn how(name: &str) -> Move {
    match name {
        "relocate" => Move::Relocate,
        "failback" => Move::Failback,
        "drill" => Move::Drill,
        _ => Move::Failover,
    }
}

/// The consequences of a move, and what the user has to accept.
struct MovePlan {
    /// The workload and its current placement.
    pub known: moves::Known,
    pub dry: DryRun,
    /// The placement at the end of the move.
    after: Placement,
    /// A warning if the workload loses its standby.
    pub no_standby: Option<String>,
    /// Clusters where an active copy may still run, because their loss is not confirmed.
    pub alive: Vec<String>,
    /// The database on which the workload would continue, if it may lack rows.
    pub lacking: Option<Successor>,
    /// Whether the workload would start without the content of its volumes.
    pub starts_empty: bool,
    /// Why the move is not allowed now, and when it will be.
    pub closed: Option<String>,
    loss: String,
}

impl MovePlan {
    /// Returns true if nothing can be lost.
    fn harmless(&self) -> bool {
        self.alive.is_empty() && self.lacking.is_none() && !self.starts_empty
    }
}

/// Plans a move without starting it. Fails if the move is not possible.
async fn move_plan(ui: &WebUi, name: &WorkloadName, how: Move, to: &str) -> Result<MovePlan, Failure> {
    let to = if to.is_empty() { None } else { Some(to.parse()?) };
    let known = moves::known(&ui.client, name).await?;
    let dry = ui.client.plan_move(name, how, to.as_ref()).await?.value;
    // A planned move waits until the old copy has stopped.
    let alive = if how == Move::Failover { moves::alive(&ui.client, known.1.as_ref()).await? } else { Vec::new() };
    let without = moves::without(&ui.client, &known, &dry, &say).await;
    let successor = if how == Move::Failover { moves::successor(&ui.client, &known.0, &dry).await? } else { None };
    let loss = match (&without, how) {
        (Some(without), Move::Relocate | Move::Failback | Move::Drill) => without.text(),
        (None, Move::Relocate | Move::Failback | Move::Drill) => moves::order_of_copies(&known.0),
        (without, Move::Failover) => moves::losses(&known.0, &alive, without.as_ref(), successor.as_ref()),
    };
    let closed = dry.closed.as_ref().filter(|_| how != Move::Failover).map(verbund_errors::refusal);
    let lacking = successor.filter(Successor::loses_rows);
    let after = ui.client.end_of_move(name, how, to.as_ref()).await.unwrap_or_else(|| dry.plan.placement.clone());
    let no_standby = moves::lacks_standby(&known.0, &after);
    Ok(MovePlan { known, dry, after, no_standby, alive, lacking, starts_empty: without.is_some(), closed, loss })
}

/// Starts the move that the page showed.
pub async fn submit(ui: &WebUi, name: &str, form: &Input) -> Result<Done, Failure> {
    let name: &WorkloadName = &name.parse()?;
    let (how, to) = (how(form.get("how")), form.get("to"));
    let plan = move_plan(ui, name, how, to).await?;

    if !plan.alive.is_empty() && !form.has("accept-loss") {
        return Err(Failure::new(t!("failover-alive", clusters = plan.alive.join(", "))).remedy(t!("page-tick")));
    }
    if let Some(lacking) = plan.lacking.as_ref().filter(|_| !form.has("accept-loss")) {
        return Err(Failure::new(t!("failover-rows", cluster = lacking.cluster.to_string())).remedy(t!("page-tick")));
    }
    if plan.starts_empty && !form.has("start-empty") {
        return Err(Failure::new(t!("page-not-agreed", workload = name.to_string())).remedy(t!("page-tick")));
    }
    if let Some(warning) = plan.no_standby.as_ref().filter(|_| !form.has("no-standby")) {
        return Err(Failure::new(warning.as_str()).remedy(t!("page-tick")));
    }
    let emergency = Some(form.get("emergency")).filter(|reason| !reason.is_empty()).map(str::to_owned);
    if let Some(not_now) = plan.closed.filter(|_| emergency.is_none()) {
        return Err(Failure::new(not_now));
    }

    let target: Option<ClusterName> = if to.is_empty() { None } else { Some(to.parse()?) };
    let workload = name.clone();
    let (about, command) = match (how, target) {
        (Move::Relocate, Some(to)) => {
            let about = t!("about-relocate", workload = name.to_string(), cluster = to.to_string());
            (about, Command::Relocate { workload, to, emergency })
        }
        (Move::Relocate, None) => return Err(Failure::usage(t!("page-choose-target"))),
        (Move::Failback, _) => {
            (t!("about-failback", workload = name.to_string()), Command::Failback { workload, emergency })
        }
        (Move::Drill, _) => {
            let about = t!("about-drill", workload = name.to_string());
            let accepted = ui.client.write(about, Command::StartDrill { workload, emergency }).await?;
            if let Accepted::Changed { version } = accepted {
                let placed = ui.live.one(Kind::Placement, name.as_str());
                ui.live.drills.begin(drill::Report::new(&plan.known, &plan.dry, now()), version, placed.as_deref());
            }
            ui.live.hurry();
            return Ok(Done::Redirect(format!("/workloads/{name}/drill")));
        }
        (Move::Failover, to) => {
            let accept_loss = form.has("accept-loss");
            (t!("about-failover", workload = name.to_string()), Command::Failover { workload, to, accept_loss })
        }
    };

    ui.write(about.as_str(), command).await?;
    ui.results.tell(Tone::Info, t!("page-started", about = about));
    ui.live.hurry();
    Ok(Done::Redirect(format!("/workloads/{name}")))
}
