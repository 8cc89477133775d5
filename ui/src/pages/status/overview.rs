//! The overview: first whether everything is all right, then what concerns the user, then the whole
//! federation.

use verbund_api::Status;
use verbund_client::exit::Exit;
use verbund_machine::planner::SiteLoss;
use verbund_model::resource::{ChangeTicket, Site, Workload};
use verbund_model::view::Kind;
use verbund_model::{SiteName, WorkloadName};
use verbund_operations::status::{
    StatusIssue, assess, format_alarm, stops_writes, to_prove, verdict, with_own,
};
use verbund_texts::{listed, local_of, t};

use crate::WebUi;
use crate::html::{Block, Cell, Head, Page, Section, Table, Tone};
use crate::pages::services::home;
use crate::parts::health::{Assessed, Health};
use crate::parts::me::Me;
use crate::parts::shop::Shop;
use crate::parts::status::{line, urgent};
use crate::parts::waiting::ToDo;
use crate::parts::{blocked, clusters, exceptions, health, path, reviews, section, sites};

/// The number of issues shown at first. Others are folded.
const SHOWN: usize = 8;
/// The number of changes shown.
const RECENT: usize = 10;

pub async fn page(ui: &WebUi) -> Page {
    let title = t!("page-overview");
    let Some(last) = ui.live.last_status() else {
        let lines = ui.live.update_error().into_iter().map(Cell::from).collect();
        let lead = vec![Block::Alert { tone: Tone::Info, title: t!("page-asking"), lines }];
        return Page { title, lead, ..Page::default() };
    };

    let mut status = last.status.clone();
    status.alarms.splice(0..0, ui.live.formats().and_then(|all| format_alarm(&all, &last.status)));
    let issues = assess(&ui.live, &status, &ui.live.others()).await;
    let mut issues = with_own(&ui.client, &last.status, issues);
    issues.splice(0..0, to_prove(&last.status, Some(ui.key)));
    let (to_do, me, all_losses) = (ToDo::read(ui).await, Me::of(ui), ui.live.losses());

    let workloads = health::all(ui).await;
    let unread = ui.live.unread();
    for failure in to_do.waiting.unread.iter().chain(&unread).chain(workloads.as_ref().err()) {
        let issue = StatusIssue::unread(failure);
        if !issues.contains(&issue) {
            issues.push(issue);
        }
    }

    let mut lead: Vec<Block> = urgent(&to_do.waiting).into_iter().collect();
    let mut state = None;
    // Nothing is known to be all right while an exclusion waits for signatures, the state is old,
    // or it has not arrived.
    if !ui.live.is_old() && ui.live.is_known() && (lead.is_empty() || !issues.is_empty()) {
        let (verdict, blocks) = answer(&issues, &all_losses);
        state = Some(verdict);
        lead.extend(blocks);
    }
    lead.extend(home::news(&Shop::of(ui)).await);
    let is_mine = |name: &WorkloadName| {
        let workload = ui.live.one_typed::<Workload>(Kind::Workload, name.as_str());
        workload.is_some_and(|workload| me.runs_workloads_of() == Some(&workload.organisation))
    };
    lead.extend(exceptions::rejected(ui, is_mine));

    let workloads = workloads.unwrap_or_default();
    let head = Head { state, ..head(&me, &last.status, &workloads, &to_do) };

    let mut sections = to_do.sections();
    sections.extend(own_workloads(&me, workloads));
    sections.extend(own_clusters(ui, &me));
    sections.push(sites::everywhere(ui, &last.status));
    sections.extend(losses(ui, &all_losses, &last.status));
    sections.extend(activity(ui));
    Page { title, head, lead, sections, ..Page::default() }
}

fn head(me: &Me, status: &Status, workloads: &[Assessed], to_do: &ToDo) -> Head {
    let share = |part: usize, all: usize| t!("page-part-of", part = part, all = all);
    let running = workloads.iter().filter(|one| one.health >= Health::NoStandby).count();
    let members: Vec<_> = status.sites.iter().filter(|site| site.standing.is_member()).collect();
    let answering =
        members.iter().filter(|site| status.silence_of_site(&site.site).is_none()).count();

    let action = if !to_do.mine.is_empty() {
        Cell::link(t!("page-do-what-waits"), "/todo")
    } else if me.runs_workloads_of().is_some() {
        Cell::link(t!("page-new-workload"), "/new")
    } else {
        Cell::link(t!("page-show-workloads"), "/workloads")
    };
    let figures = vec![
        (t!("page-workloads-running"), Cell::link(share(running, workloads.len()), "/workloads")),
        (t!("page-sites-answering"), Cell::link(share(answering, members.len()), "/sites")),
        (t!("page-waiting-me"), Cell::link(to_do.mine.len().to_string(), "/todo")),
    ];
    let tabs: Vec<(_, &[_])> = vec![
        (t!("page-sites"), &["where", "losses"]),
        (t!("page-own-operation"), &["own-workloads", "own-clusters"]),
        (t!("page-activity"), &["activity"]),
    ];
    Head { figures, action: Some(action), tabs, ..Head::default() }
}

/// Returns whether everything is all right, with the issues. It is not if the loss of a site would
/// stop workloads.
fn answer(issues: &[StatusIssue], losses: &[SiteLoss]) -> (Cell, Vec<Block>) {
    let needed: Vec<&SiteName> =
        losses.iter().filter(|loss| !loss.can_be_lost).map(|loss| &loss.site).collect();
    let (tone, title) = match verdict(issues) {
        Exit::Ok if needed.is_empty() => (Tone::Good, t!("status-good")),
        Exit::Ok => (Tone::Warning, t!("page-runs-without-reserve")),
        Exit::Warnings => (Tone::Warning, t!("status-warnings")),
        _ => (Tone::Bad, t!("status-bad")),
    };

    let mut issues: Vec<&StatusIssue> = issues.iter().collect();
    // Workloads that are down are the greatest harm.
    issues.sort_by_key(|issue| (!issue.is_error(), !issue.is_about_workloads));
    let mut lines: Vec<Cell> = issues.into_iter().map(line).collect();
    if !needed.is_empty() && tone != Tone::Bad {
        lines.push(Cell::link(t!("page-sites-needed", sites = listed(needed)), "/overview#losses"));
    }

    let rest = lines.split_off(lines.len().min(SHOWN));
    let more = |lines: Vec<Cell>| {
        let title = t!("page-more", count = lines.len());
        Block::Details(title.clone(), vec![Block::Alert { tone: Tone::Warning, title, lines }])
    };
    let first =
        (!lines.is_empty()).then(|| Block::Alert { tone, title: t!("page-to-know"), lines });
    (
        Cell::marked(tone, title.trim_end_matches([':', '.'])),
        first.into_iter().chain((!rest.is_empty()).then(|| more(rest))).collect(),
    )
}

/// Counts the workloads that the user runs, by state.
fn own_workloads(me: &Me, mut all: Vec<Assessed>) -> Option<Section> {
    let organisation = me.runs_workloads_of()?;
    all.retain(|one| one.workload.organisation == *organisation);
    let mut links = health::counts(&all, &format!("/workloads?org={organisation}&"));
    links.push(Cell::link(t!("page-new-workload"), "/new"));
    Some(section("own-workloads", t!("page-own-workloads"), vec![Block::Links(links)]))
}

/// Lists the clusters that the user operates, those with a problem first.
fn own_clusters(ui: &WebUi, me: &Me) -> Option<Section> {
    let mut own = ui.live.typed::<Site>(Kind::Site);
    own.retain(|site| me.operates(site));
    let first = own.first()?;
    let mut table = clusters::table(ui, |name| own.iter().any(|site| site.name == *name));
    table.rows.truncate(SHOWN);
    let site = Cell::link(
        t!("page-site", site = first.name.as_str()),
        path("/sites", first.name.as_str()),
    );
    Some(section(
        "own-clusters",
        t!("page-own-clusters"),
        vec![Block::Table(table), Block::Links(vec![site])],
    ))
}

/// Lists the latest changes of workloads.
fn activity(ui: &WebUi) -> Option<Section> {
    let mut all = ui.live.every(Kind::Change);
    all.sort_by(|one, other| other.metadata.created.cmp(&one.metadata.created));
    let rows = all.iter().take(RECENT).filter_map(|one| {
        let change = ui.live.one_typed::<ChangeTicket>(Kind::Change, &one.metadata.name)?;
        let name = change.workload.as_str();
        let what = reviews::cause(ui, &change.description);
        Some(vec![
            Cell::link(name, path("/workloads", name)),
            what.into(),
            local_of(&one.metadata.created).into(),
        ])
    });
    let head = vec![t!("column-workload"), t!("page-what"), t!("column-time")];
    let table =
        Table { caption: t!("page-activity"), head, rows: rows.collect(), ..Table::default() };
    (!all.is_empty()).then(|| section("activity", t!("page-activity"), vec![Block::Table(table)]))
}

/// Shows what the loss of each site would mean.
fn losses(ui: &WebUi, all: &[SiteLoss], status: &Status) -> Option<Section> {
    let waiting = blocked::after_loss(ui);
    let lost = |loss: &SiteLoss| {
        status.sites.iter().any(|site| site.site == loss.site && site.lost.is_some())
    };

    let row = |loss: &SiteLoss| {
        let waiting = waiting.get(&loss.site).map_or(&[][..], Vec::as_slice);
        let outcome = match (loss.can_be_lost, loss.without_standby.len()) {
            _ if lost(loss) => Cell::marked(Tone::Warning, t!("capacity-is-lost")),
            (true, _) if !waiting.is_empty() => {
                Cell::marked(Tone::Warning, t!("page-loss-waits", count = waiting.len()))
            }
            (true, 0) => Cell::marked(Tone::Good, t!("page-loss-fine")),
            (true, count) => Cell::marked(Tone::Warning, t!("page-loss-standby", count = count)),
            (false, _) => {
                Cell::marked(Tone::Bad, t!("page-loss-stops", count = loss.would_not_fit.len()))
            }
        };
        let needed = status
            .sites
            .iter()
            .any(|site| site.site == loss.site && !lost(loss) && stops_writes(status, site));
        let outcome = if needed {
            Cell::marked(Tone::Bad, t!("page-loss-writes", active = loss.active))
        } else {
            outcome
        };
        let site = loss.site.to_string();
        let names = [&loss.would_not_fit[..], waiting, &loss.without_standby]
            .into_iter()
            .find(|all| !all.is_empty());
        let names = names.unwrap_or_default().iter().take(5).map(ToString::to_string);
        let names = names.collect::<Vec<_>>().join(", ");
        vec![
            Cell::link(site.as_str(), path("/sites", &site)),
            loss.active.to_string().into(),
            outcome,
            names.into(),
        ]
    };

    let table = Table {
        caption: t!("page-losses"),
        head: vec![t!("column-site"), t!("page-active-there"), t!("page-then"), t!("page-whom")],
        rows: all.iter().map(row).collect(),
        empty: String::new(),
    };
    (!all.is_empty()).then(|| section("losses", t!("page-losses"), vec![Block::Table(table)]))
}
