//! Workloads: where they run and why, what happened to them, and how to move them.

use std::rc::Rc;

use verbund_client::failure::Failure;
use verbund_client::{Move, from_resource, say};
use verbund_errors::phrase;
use verbund_machine::DryRun;
use verbund_machine::planner::{ClusterReport, Report};
use verbund_model::WorkloadName;
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{
    ChangeTicket, Cluster, CopyPhase, CopyRole, Incident, PlacedCopy, Placement, Site, Waiting, Workload,
};
use verbund_model::view::Kind;
use verbund_operations::database::Successor;
use verbund_operations::silence::Silences;
use verbund_operations::{drill, moves, placing, volumes, why};
use verbund_texts::{listed, local_of, t};
use verbund_view::workloads;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Section, Table, Tone};
use crate::parts::sites::silences;
use crate::parts::workloads::{places, runs};
use crate::parts::{documents, facts, path, search, section, standby};
use crate::server::input::Input;

/// The number of moves and incidents shown. Others are only counted.
const EVENTS: usize = 30;

pub fn list(ui: &WebUi, input: &Input) -> Page {
    let (wanted, from) = (input.get("q").to_lowercase(), input.get("from").parse().unwrap_or(0_usize));
    let mut all = ui.live.typed::<Workload>(Kind::Workload);
    let fits = |one: &Workload| {
        let names =
            [one.name.as_str(), one.organisation.as_str(), one.customer.as_ref().map_or("", |name| name.as_str())];
        names.iter().any(|name| name.contains(&wanted))
    };
    all.retain(|one| fits(one));
    let (count, silences) = (all.len(), silences(ui));
    let row = |one: &Rc<Workload>| {
        let name = one.name.to_string();
        let placed = ui.live.one_typed::<Placement>(Kind::Placement, &name);
        let of = |role: CopyRole| {
            let copies = placed.iter().flat_map(|placement| &placement.copies).filter(move |copy| copy.role == role);
            listed(copies.map(|copy| copy.cluster.to_string()))
        };
        vec![
            Cell::link(name.as_str(), path("/workloads", &name)),
            state(placed.as_deref(), &silences),
            of(CopyRole::Active).into(),
            of(CopyRole::Standby).into(),
            one.organisation.to_string().into(),
        ]
    };
    let table = Table {
        caption: t!("page-workloads"),
        head: vec![
            t!("column-workload"),
            t!("column-state"),
            t!("column-runs"),
            t!("column-standby"),
            t!("column-organisation"),
        ],
        rows: all.iter().skip(from).take(search::ROWS).map(row).collect(),
        empty: if wanted.is_empty() { t!("page-no-workloads") } else { t!("page-nothing-found") },
    };
    let mut blocks = vec![Block::Table(table)];
    blocks.extend(search::further("/workloads", input, from, count));
    let new = Block::Links(vec![Cell::link(t!("page-new-workload"), "/apply")]);
    let title = t!("page-workloads");
    Page {
        title,
        lead: vec![new, search::form("/workloads", input)],
        sections: vec![section("list", t!("page-count", count = count), blocks)],
        ..Page::default()
    }
}

/// Returns the state of a workload in a few words.
fn state(placement: Option<&Placement>, silences: &Silences) -> Cell {
    let Some(placement) = placement else { return Cell::marked(Tone::Warning, t!("copy-none")) };
    let active: Vec<&PlacedCopy> = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active).collect();
    let ready = !active.is_empty() && active.iter().all(|copy| copy.phase == CopyPhase::Ready);
    // One copy that answers is enough.
    let heard = active.iter().any(|copy| silences.of_cluster(&copy.cluster).is_none());
    if let Some(copy) = active.first().filter(|_| !heard) {
        return Cell::marked(Tone::Bad, placing::state(copy, silences));
    }
    match &placement.waiting {
        Some(waiting) if active.is_empty() => Cell::marked(Tone::Bad, placing::waiting(waiting)),
        Some(Waiting::Window) | None if ready => Cell::marked(Tone::Good, t!("phase-ready")),
        Some(waiting) => Cell::marked(Tone::Warning, placing::waiting(waiting)),
        None => match active.iter().find(|copy| copy.phase != CopyPhase::Ready) {
            Some(copy) if matches!(copy.phase, CopyPhase::Failed { .. }) => {
                Cell::marked(Tone::Bad, placing::phase(&copy.phase))
            }
            Some(copy) => Cell::marked(Tone::Warning, placing::phase(&copy.phase)),
            None => Cell::marked(Tone::Warning, t!("copy-none")),
        },
    }
}

pub async fn one(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(resource) = ui.live.one(Kind::Workload, name) else { return Ok(None) };
    let workload: Workload = from_resource(&resource)?;
    let placement: Option<Placement> =
        ui.live.one(Kind::Placement, name).map(|resource| from_resource(&resource)).transpose()?;
    let report = ui.client.why(&workload.name).await.map(|read| read.value);
    let standby = standby::show(ui, &workload, report.as_ref()).await?;
    let mut sections = vec![runs(ui, placement.as_ref()), standby, ways(name)];
    // The rest of the page is useful even if no site answers.
    sections.push(match report {
        Ok(report) => matrix(&report),
        Err(failure) => section("why", t!("page-why"), vec![Block::Text(failure.problem().to_owned())]),
    });
    sections.push(history(ui, name));
    let note = volumes::note(&workload);
    let mut about = vec![facts(workloads::facts(&workload, placement.as_ref()))];
    about.extend((!note.is_empty()).then(|| Block::Text(note.trim().to_owned())));
    about.push(Block::Links(vec![
        Cell::link(t!("page-change-this"), documents::editing(Kind::Workload, name)),
        Cell::link(t!("page-secrets"), path("/workloads", name) + "/secrets"),
        Cell::link(t!("page-as-document"), path("/resources/workloads", name)),
    ]));
    sections.push(section("facts", t!("page-facts"), about));
    let mut lead = Vec::new();
    let awaits =
        |incident: &Rc<Incident>| incident.workload == workload.name && incident.awaits.is_some() && !incident.resolved;
    if let Some(incident) = ui.live.typed::<Incident>(Kind::Incident).into_iter().find(awaits) {
        let decide = Cell::link(t!("page-decide"), format!("{}?how=failover", path("/workloads", name) + "/move"));
        let title = t!("page-awaits", reason = verbund_texts::happened(&incident.reason));
        lead.push(Block::Alert { tone: Tone::Bad, title, lines: vec![decide] });
    }
    Ok(Some(Page { title: name.to_owned(), lead, sections, ..Page::default() }))
}

/// Returns the links to move or drill a workload, and to its past drills and logs.
fn ways(name: &str) -> Section {
    let way = |how: Move| Cell::link(verb(how), format!("{}/move?how={}", path("/workloads", name), how.as_str()));
    let output = Cell::link(t!("page-output"), path("/workloads", name) + "/output");
    let drills = Cell::link(t!("page-drills"), path("/workloads", name) + "/drill");
    let links = vec![way(Move::Failover), way(Move::Relocate), way(Move::Failback), way(Move::Drill), drills, output];
    section("ways", t!("page-move"), vec![Block::Text(t!("page-move-text")), Block::Links(links)])
}

fn verb(how: Move) -> String {
    match how {
        Move::Failover => t!("page-failover"),
        Move::Relocate => t!("page-relocate"),
        Move::Failback => t!("page-failback"),
        Move::Drill => t!("page-drill"),
    }
}

/// Lists all clusters with the reasons why the workload cannot run there.
fn matrix(report: &Report) -> Section {
    let row = |cluster: &ClusterReport| {
        let name = cluster.cluster.to_string();
        let reasons: Vec<String> = why::failed(cluster).map(|reason| phrase(&reason.to_phrase())).collect();
        let verdict = match (cluster.holds, reasons.is_empty()) {
            (Some(role), true) => Cell::marked(Tone::Good, placing::role(role)),
            (Some(role), false) => Cell::marked(Tone::Warning, placing::role(role)),
            (None, true) => Cell::marked(Tone::Good, t!("why-fits")),
            (None, false) => Cell::marked(Tone::Bad, t!("page-does-not-fit")),
        };
        let why = if reasons.is_empty() { t!("page-every-rule") } else { reasons.join(" ") };
        vec![Cell::link(name.as_str(), path("/clusters", &name)), cluster.site.to_string().into(), verdict, why.into()]
    };
    let table = Table {
        caption: t!("page-why"),
        head: vec![t!("column-cluster"), t!("column-site"), t!("column-state"), t!("column-reason")],
        rows: report.clusters.iter().map(row).collect(),
        empty: t!("why-no-cluster"),
    };
    // The report is about the next copy to place, which may be the standby.
    let sought = t!("why-sought", workload = report.workload.to_string(), role = placing::role(report.sought));
    section("why", t!("page-why"), vec![Block::Text(sought), Block::Table(table)])
}

/// Lists moves and incidents, the newest first.
fn history(ui: &WebUi, name: &str) -> Section {
    let mut all: Vec<(String, String, Cell)> = Vec::new();
    for kind in [Kind::Change, Kind::Incident] {
        for resource in ui.live.of_workload(kind, name) {
            let (what, state) = if let Ok(change) = from_resource::<ChangeTicket>(&resource) {
                let state = if change.closed { t!("page-change-closed") } else { t!("page-change-open") };
                (t!("page-change", what = verbund_texts::happened(&change.description)), state.into())
            } else if let Ok(incident) = from_resource::<Incident>(&resource) {
                let what = verbund_texts::happened(&incident.reason);
                let over = if incident.resolved {
                    t!("page-incident-over").into()
                } else {
                    Cell::marked(Tone::Warning, t!("page-incident-open"))
                };
                (t!("page-incident", what = what, cluster = incident.cluster.to_string()), over)
            } else {
                continue;
            };
            all.push((resource.metadata.created.clone(), what, state));
        }
    }
    all.sort_by(|one, other| other.0.cmp(&one.0));
    let more = all.len().saturating_sub(EVENTS);
    let row = |(at, what, state): (String, String, Cell)| vec![local_of(&at).into(), what.into(), state];
    let table = Table {
        caption: t!("page-history"),
        head: vec![t!("column-created"), t!("page-what"), t!("column-state")],
        rows: all.into_iter().take(EVENTS).map(row).collect(),
        empty: t!("page-no-history"),
    };
    let rest = (more > 0).then(|| Block::Text(t!("page-more", count = more)));
    section("history", t!("page-history"), [Block::Table(table)].into_iter().chain(rest).collect())
}

/// Shows what a move would do and what may be lost, with the form that starts it.
pub async fn asked(ui: &WebUi, name: &str, input: &Input) -> Result<Page, Failure> {
    let workload: WorkloadName = name.parse()?;
    let how = how(input.get("how"));
    let to = input.get("to");
    let title = t!("page-move-title", what = verb(how), workload = name);
    let clusters = others(ui, name);
    if how == Move::Relocate && clusters.is_empty() {
        return Ok(Page { title, lead: vec![Block::Text(t!("page-relocate-none"))], ..Page::default() });
    }
    let mut sections = Vec::new();
    if matches!(how, Move::Failover | Move::Relocate) {
        let first = if how == Move::Relocate { t!("page-choose") } else { t!("page-where-it-fits") };
        let names = clusters.into_iter().map(|name| (name.clone(), name));
        let options = std::iter::once((String::new(), first)).chain(names).collect();
        let choice = Field::Choice { name: "to", label: t!("page-to"), options, value: to.to_owned() };
        let action = path("/workloads", name) + "/move";
        let fields = vec![Field::Hidden("how", how.as_str().to_owned()), choice];
        let form = Form { action, asks: true, fields, button: t!("page-look"), grave: false };
        sections.push(section("target", t!("page-to"), vec![Block::Form(form)]));
    }
    if how == Move::Relocate && to.is_empty() {
        return Ok(Page { title, lead: vec![Block::Text(t!("page-choose-target"))], sections, ..Page::default() });
    }
    let plan = move_plan(ui, &workload, how, to).await?;
    let places = places(t!("page-would-happen"), plan.known.1.as_ref(), &plan.dry.plan.placement);
    let mut blocks = vec![Block::Table(places)];
    blocks.extend((how == Move::Drill).then(|| Block::Text(drill::predicted(&plan.known.0))));
    let mut fields = vec![Field::Hidden("how", how.as_str().to_owned()), Field::Hidden("to", to.to_owned())];
    let warning = |text: String| Block::Alert { tone: Tone::Warning, title: text, lines: Vec::new() };
    blocks.extend(plan.closed.clone().map(warning));
    blocks.push(if plan.harmless() { Block::Text(plan.loss.clone()) } else { warning(plan.loss.clone()) });
    if !plan.alive.is_empty() {
        fields
            .push(Field::Tick { name: "accept-loss", label: t!("page-accept-loss", clusters = plan.alive.join(", ")) });
    } else if let Some(lacking) = &plan.lacking {
        let label = t!("page-accept-rows", cluster = lacking.cluster.to_string());
        fields.push(Field::Tick { name: "accept-loss", label });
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
    blocks.push(Block::Form(Form { action, asks: false, fields, button: verb(how), grave: !plan.harmless() }));
    sections.push(section("plan", t!("page-would-happen"), blocks));
    Ok(Page {
        title,
        lead: vec![Block::Links(vec![Cell::link(name, path("/workloads", name))])],
        sections,
        ..Page::default()
    })
}

/// Returns the clusters of members on which a workload is not active.
fn others(ui: &WebUi, workload: &str) -> Vec<String> {
    let placement = ui.live.one_typed::<Placement>(Kind::Placement, workload);
    let is_there = |cluster: &Cluster| {
        let mut copies = placement.iter().flat_map(|placement| &placement.copies);
        copies.any(|copy| copy.cluster == cluster.name && copy.role == CopyRole::Active)
    };
    let is_member = |cluster: &Cluster| {
        let site = ui.live.one_typed::<Site>(Kind::Site, cluster.site.as_str());
        site.is_some_and(|site| site.standing.is_member())
    };
    let mut all = ui.live.typed::<Cluster>(Kind::Cluster);
    all.retain(|cluster| is_member(cluster) && !is_there(cluster));
    all.iter().map(|cluster| cluster.name.to_string()).collect()
}

/// Returns the move with this name in the address, or a failover if the name is unknown.
pub fn how(name: &str) -> Move {
    match name {
        "relocate" => Move::Relocate,
        "failback" => Move::Failback,
        "drill" => Move::Drill,
        _ => Move::Failover,
    }
}

/// The consequences of a move, and what the user has to accept.
pub struct MovePlan {
    /// The workload and its current placement.
    pub known: moves::Known,
    pub dry: DryRun,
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
pub async fn move_plan(ui: &WebUi, name: &WorkloadName, how: Move, to: &str) -> Result<MovePlan, Failure> {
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
    Ok(MovePlan { known, dry, alive, lacking, starts_empty: without.is_some(), closed, loss })
}
