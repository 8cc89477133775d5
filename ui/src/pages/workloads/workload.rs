//! The page of a workload: where it runs and why, what happened to it, and what the user can do.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::{Move, from_resource};
use verbund_errors::phrase;
use verbund_machine::planner::{ClusterReport, Report};
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{
    ChangeKind, ChangeTicket, CopyRole, Incident, Placement, UserRole, Workload,
};
use verbund_model::view::Kind;
use verbund_operations::audit::outage;
use verbund_operations::resource::deletion;
use verbund_operations::workloads::kept::{KeptData, LocalClaims, rows_of};
use verbund_operations::workloads::{placing, unconfirmed, volumes, why};
use verbund_texts::{listed, local_of, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Section, Table, Tone};
use crate::pages::gone;
use crate::pages::workloads::moves::verb;
use crate::parts::health::{self, Assessed, Health};
use crate::parts::shop::Shop;
use crate::parts::sites::silences;
use crate::parts::workloads::runs;
use crate::parts::{
    documents, exceptions, heading, kept, path, reviews, section, standby, terms, timeline,
};
use crate::server::input::Input;

/// The number of moves and incidents shown. Others are only counted.
const EVENTS: usize = 30;

pub async fn one(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let shop = Shop::of(ui);
    let Some(workload) = shop.workload(name) else { return Ok(None) };
    let placement: Option<Placement> =
        ui.live.one(Kind::Placement, name).map(|resource| from_resource(&resource)).transpose()?;
    let (report, whole, has_history) = tokio::join!(
        ui.client.why(&workload.name),
        ui.live.with_manifests(name),
        ui.live.read_history(name)
    );
    let report = report.map(|read| read.value);
    let whole =
        whole.and_then(|whole| whole.filter(|one| shop.shows_workload(one)).ok_or_else(gone));

    // The rest of the page is useful even if no site answers.
    let unread = |failure: Failure| Block::Text(ui.explained(failure).problem().to_owned());
    let whole = whole.map_err(unread);
    let standby = match &whole {
        Ok(whole) => standby::show(ui, whole, report.as_ref()).await?,
        Err(reason) => section("standby", t!("page-standby"), vec![reason.clone()]),
    };
    let is_mine = shop.me.runs_workloads_of() == Some(&workload.organisation);

    let moves = if is_mine { moves(ui, &workload, placement.as_ref()) } else { Vec::new() };
    let mut sections = vec![runs(ui, placement.as_ref())];
    sections.push(super::pods::overview(ui, &workload.name).await);
    sections.extend((!shop.me.is_visitor).then(|| ways(&workload, moves.clone(), is_mine)));
    let outages = outage::of_workload(&ui.live, &workload.name).await?;
    sections.extend(outages.first().map(timeline::show));
    sections.push(standby);
    sections.push(match report {
        Ok(report) => matrix(&report),
        Err(failure) => {
            section("why", t!("page-why"), vec![Block::Text(failure.problem().to_owned())])
        }
    });
    sections.push(timeline::list(&outages));
    sections.push(match has_history {
        Ok(()) => history(ui, name),
        Err(failure) => section("history", t!("page-history"), vec![unread(failure)]),
    });

    let reported = rows_of(&ui.live, &workload.name).await?;
    let kept_data: Vec<KeptData> = reported.iter().filter_map(|row| KeptData::of(row)).collect();
    sections.extend(kept::show(&kept_data));

    let note = whole.as_deref().map(volumes::note).unwrap_or_default();
    let mut about = vec![match whole {
        Ok(whole) => terms::of_workload(&whole, placement.as_ref()),
        Err(reason) => reason,
    }];
    about.extend((!note.is_empty()).then(|| Block::Text(note.trim().to_owned())));
    let local = reported
        .iter()
        .filter_map(|row| LocalClaims::of(row, placement.as_ref()?, workload.spec.failover));
    about.extend(local.map(|claims| Block::Text(claims.text())));
    let mut links = vec![Cell::link(t!("page-as-document"), path("/resources/workloads", name))];
    if is_mine {
        links.push(Cell::link(t!("page-change-this"), documents::editing(Kind::Workload, name)));
        links.push(Cell::link(t!("page-secrets"), path("/workloads", name) + "/secrets"));
    }
    if is_mine && shop.me.has(UserRole::CloudServiceAnbieter) {
        links.push(Cell::link(t!("page-offer-this"), format!("/offer?workload={}", workload.name)));
    }
    about.push(Block::Links(links));
    about.extend((is_mine && !workload.deleting).then(|| delete_form(name)));
    sections.push(section("facts", t!("page-facts"), about));

    let mut lead: Vec<Block> =
        exceptions::rejected(ui, |of| *of == workload.name).into_iter().collect();
    let awaits = |incident: &Arc<Incident>| {
        incident.workload == workload.name && incident.awaits.is_some() && !incident.resolved
    };
    if let Some(incident) = ui.live.typed::<Incident>(Kind::Incident).into_iter().find(awaits) {
        let decide = Cell::link(
            t!("page-decide"),
            format!("{}?how=failover", path("/workloads", name) + "/move"),
        );
        let title = t!("page-awaits", reason = verbund_texts::happened(&incident.reason));
        lead.push(Block::Alert {
            tone: Tone::Bad,
            title,
            lines: is_mine.then_some(decide).into_iter().collect(),
        });
    }
    let is_due = |change: &Arc<ChangeTicket>| {
        change.workload == workload.name && change.kind == ChangeKind::Emergency && !change.closed
    };
    let due =
        ui.live.typed::<ChangeTicket>(Kind::Change).into_iter().rfind(is_due).filter(|_| is_mine);
    lead.extend(due.iter().map(|change| Block::Alert {
        tone: Tone::Info,
        title: t!("status-unreviewed-plain", count = 1),
        lines: vec![heading(&reviews::cause(ui, &change.description)).into()],
    }));

    let review = due.map(|_| Cell::link(t!("page-review-due"), "/todo#reviews"));
    let head = head(ui, &workload, placement.as_ref(), moves.into_iter().next(), review).await?;
    Ok(Some(Page { title: name.to_owned(), head, lead, sections, ..Page::default() }))
}

/// `first_move` is the most fitting one that the user may start. A `review` that is due comes before
/// it, unless the workload needs help.
async fn head(
    ui: &WebUi,
    workload: &Arc<Workload>,
    placement: Option<&Placement>,
    first_move: Option<Cell>,
    review: Option<Cell>,
) -> Result<Head, Failure> {
    let Assessed { health, detail, .. } = health::one(ui, workload).await?;
    let at = |role| {
        let copies = placement.iter().flat_map(|placement| &placement.copies);
        Cell::from(listed(copies.filter(|copy| copy.role == role).map(|copy| &copy.cluster)))
    };

    let here = path("/workloads", workload.name.as_str());
    let files = workload
        .spec
        .copies_files()
        .then(|| Cell::link(t!("column-files"), format!("{here}/files")));
    let output = Cell::link(t!("page-output"), format!("{here}/output"));
    let first = if health == Health::Ready { [review, first_move] } else { [first_move, review] };
    let mut buttons = first.into_iter().flatten().chain([output]).chain(files);

    Ok(Head {
        state: Some(Cell::marked(health.tone(), health.text())),
        text: detail.map(|detail| heading(&detail)).unwrap_or_default(),
        figures: vec![
            (t!("page-runs-on"), at(CopyRole::Active)),
            (t!("column-standby"), at(CopyRole::Standby)),
            (t!("column-organisation"), Shop::of(ui).called(&workload.organisation).into()),
        ],
        action: buttons.next(),
        more: buttons.collect(),
        tabs: vec![
            (t!("page-overview"), &["runs", "pods", "timeline", "ways", "kept"]),
            (t!("column-standby"), &["standby"]),
            (t!("page-placement"), &["why"]),
            (t!("page-order-history"), &["outages", "history"]),
            (t!("page-facts"), &["facts"]),
        ],
    })
}

/// Returns the links to the moves that are possible now, the most fitting one first.
fn moves(ui: &WebUi, workload: &Workload, placement: Option<&Placement>) -> Vec<Cell> {
    let here = path("/workloads", workload.name.as_str());
    let (copies, silences) =
        (placement.map_or(&[][..], |placement| &placement.copies), silences(ui));
    let answers = copies
        .iter()
        .any(|copy| copy.role == CopyRole::Active && silences.of_cluster(&copy.cluster).is_none());

    let way = |how: Move, text| Cell::link(text, format!("{here}/move?how={}", how.as_str()));
    let has_standby = copies.iter().any(|copy| copy.role == CopyRole::Standby);
    let mut links = Vec::new();
    if answers {
        links.push(way(Move::Relocate, verb(Move::Relocate)));
        let home = placement.and_then(|placement| placement.home.as_ref());
        let home = home.filter(|home| {
            !copies.iter().any(|copy| copy.cluster == **home && copy.role == CopyRole::Active)
        });
        let home = home.filter(|home| silences.of_cluster(home).is_none());
        links.extend(
            home.map(|home| {
                way(Move::Failback, t!("page-failback-to", cluster = home.to_string()))
            }),
        );
        links.extend(has_standby.then(|| way(Move::Drill, verb(Move::Drill))));
    }
    links.extend((has_standby || !answers).then(|| way(Move::Failover, verb(Move::Failover))));
    links
}

/// Offers the moves, and past drills.
fn ways(workload: &Workload, mut links: Vec<Cell>, is_mine: bool) -> Section {
    links
        .push(Cell::link(t!("page-drills"), path("/workloads", workload.name.as_str()) + "/drill"));

    let organisation = workload.organisation.to_string();
    let text = if is_mine {
        t!("page-move-text")
    } else {
        t!("page-only-owner", organisation = organisation)
    };
    section("ways", t!("page-move"), vec![Block::Text(text), Block::Links(links)])
}

fn delete_form(name: &str) -> Block {
    let fields = vec![Field::Tick {
        name: "sure",
        label: t!("page-delete-workload-means", workload = name),
    }];
    let (action, button) = (path("/workloads", name) + "/delete", t!("page-delete-workload"));
    Block::Details(
        button.clone(),
        vec![Block::Form(Form { action, fields, button, kind: FormKind::Destructive })],
    )
}

/// Lists all clusters with the reasons why the workload cannot run there.
fn matrix(report: &Report) -> Section {
    let row = |cluster: &ClusterReport| {
        let name = cluster.cluster.to_string();
        let reasons: Vec<String> =
            why::failed(cluster).map(|reason| phrase(&reason.to_phrase())).collect();
        let verdict = match (cluster.holds, reasons.is_empty()) {
            (Some(role), true) => Cell::marked(Tone::Good, placing::role(role)),
            (Some(role), false) => Cell::marked(Tone::Warning, placing::role(role)),
            (None, true) => Cell::marked(Tone::Good, t!("why-fits")),
            (None, false) => Cell::marked(Tone::Bad, t!("page-does-not-fit")),
        };
        let why = if reasons.is_empty() { t!("page-every-rule") } else { reasons.join(" ") };
        vec![
            Cell::link(name.as_str(), path("/clusters", &name)),
            cluster.site.to_string().into(),
            verdict,
            why.into(),
        ]
    };

    let table = Table {
        caption: t!("page-why"),
        head: vec![
            t!("column-cluster"),
            t!("column-site"),
            t!("column-state"),
            t!("column-reason"),
        ],
        rows: report.clusters.iter().map(row).collect(),
        empty: t!("why-no-cluster"),
    };
    // The report is about the next copy to place, which may be the standby.
    let sought = t!(
        "why-sought",
        workload = report.workload.to_string(),
        role = placing::role(report.sought)
    );
    section("why", t!("page-why"), vec![Block::Text(sought), Block::Table(table)])
}

/// Lists moves and incidents, the newest first.
fn history(ui: &WebUi, name: &str) -> Section {
    let mut all: Vec<(String, String, Cell)> = Vec::new();
    for kind in [Kind::Change, Kind::Incident] {
        for resource in ui.live.of_workload(kind, name) {
            let (what, state) = if let Ok(change) = from_resource::<ChangeTicket>(&resource) {
                let state =
                    if change.closed { t!("page-change-closed") } else { t!("page-change-open") };
                (t!("page-change", what = reviews::cause(ui, &change.description)), state.into())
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
    let row =
        |(at, what, state): (String, String, Cell)| vec![local_of(&at).into(), what.into(), state];
    let table = Table {
        caption: t!("page-history"),
        head: vec![t!("column-created"), t!("page-what"), t!("column-state")],
        rows: all.into_iter().take(EVENTS).map(row).collect(),
        empty: t!("page-no-history"),
    };
    let rest = (more > 0).then(|| Block::Text(t!("page-more", count = more)));
    section("history", t!("page-history"), [Block::Table(table)].into_iter().chain(rest).collect())
}

/// Deletes a workload.
pub async fn delete(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    form.sure()?;

    let preview = deletion::preview(&ui.client, Kind::Workload, name, &[]).await?;
    let accepted = deletion::submit(&ui.client, &preview, None, &[]).await?;
    ui.results.tell_outcome(&t!("about-delete", what = name), &accepted);
    Ok("/workloads".to_owned())
}

/// Confirms that a copy has stopped.
pub async fn confirm_stopped(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    if !form.has("stopped") {
        return Err(Failure::usage(t!("page-not-vouched")).remedy(t!("page-tick")));
    }

    let (workload, cluster) = (name.parse()?, form.parse("cluster")?);
    let epoch = form.parse("epoch")?;
    ui.write_if(unconfirmed::confirm_stopped(workload, cluster, epoch)).await?;
    ui.live.hurry();
    Ok(format!("/workloads/{name}"))
}
