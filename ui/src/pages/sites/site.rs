//! Sites: their location, their state, and the connections between them.

use std::sync::Arc;

use verbund_api::Status;
use verbund_api::status::{NodeStatus, SiteStatus};
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::SiteName;
use verbund_model::resource::{Cluster, EvidenceSubject, Millis, Site};
use verbund_model::view::{Kind, Resource};
use verbund_operations::members::member::Member;
use verbund_operations::status::{role, words};
use verbund_operations::workloads::placing;
use verbund_texts::{age, local, local_of, t};
use verbund_view::kinds::{of_resources, standing};

use crate::WebUi;
use crate::html::{Block, Cell, Head, Page, Section, Table, Tone};
use crate::pages::members::suspensions;
use crate::pages::sites::clusters::{cordon, of_site};
use crate::parts::me::Me;
use crate::parts::shop::Shop;
use crate::parts::sites::{everywhere, silences, state};
use crate::parts::{
    clusters, decides, documents, evidence, exclusion, listing, path, section, tenths,
};
use crate::server::input::Input;
use crate::server::live::LastStatus;

pub fn list(ui: &WebUi) -> Page {
    let title = t!("page-sites");
    let Some(last) = ui.live.last_status() else {
        return Page { title, lead: vec![Block::Text(t!("page-asking"))], ..Page::default() };
    };
    let clusters =
        section("clusters", t!("page-clusters"), vec![Block::Table(clusters::table(ui, |_| true))]);
    Page { title, sections: vec![everywhere(ui, &last.status), clusters], ..Page::default() }
}

/// Shows whose workloads a site runs, if it has a hosting.
fn hosting(ui: &WebUi, site: &str, is_mine: bool) -> Option<Section> {
    let table = listing(t!("kind-hostings"), of_resources(&[ui.live.one(Kind::Hosting, site)?]));
    let change = Cell::link(t!("page-change-this"), documents::editing(Kind::Hosting, site));

    let mut blocks = vec![Block::Table(table)];
    blocks.extend(is_mine.then(|| Block::Links(vec![change])));
    Some(section("hosting", t!("kind-hostings"), blocks))
}

pub fn one(ui: &WebUi, name: &str) -> Option<Page> {
    let site = ui.live.one_typed::<Site>(Kind::Site, name)?;
    let last = ui.live.last_status()?;
    let site_status = last.status.sites.iter().find(|one| one.site == site.name);
    let reported = ui.live.status_of(&site.name);

    let (mut lead, mut sections) = (Vec::new(), Vec::new());
    let (is_member, is_mine) = (site.standing.is_member(), Me::of(ui).operates(&site));
    match &reported {
        _ if !is_member => {
            let title =
                t!("page-site-former", standing = standing(&serde_json::json!(site.standing)));
            let lines = exclusion::of_site(ui, &site.name).into_iter().collect();
            lead.push(Block::Alert { tone: Tone::Info, title, lines });
        }
        Some((_, reported)) => lead.extend(complaints(reported)),
        None => lead.push(Block::alert(Tone::Warning, t!("page-site-says-nothing"))),
    }

    sections.push(section("facts", t!("page-facts"), about(ui, &site, reported.as_ref())));
    sections.push(section(
        "nodes",
        t!("page-nodes"),
        vec![Block::Table(nodes(&last, site_status))],
    ));
    if let Some((at, reported)) = &reported {
        let source = Block::Text(source(&site.name, *at));
        sections.push(section(
            "lines",
            t!("page-lines"),
            vec![source, Block::Table(lines(reported))],
        ));
    }

    let table = clusters::table(ui, |of| *of == site.name);
    let figures = vec![
        (t!("page-clusters"), table.rows.len().to_string().into()),
        (t!("page-nodes"), site_status.map_or(0, |one| one.nodes.len()).to_string().into()),
        (
            t!("column-organisation"),
            Cell::link(
                Shop::of(ui).called(&site.organisation),
                path("/people", site.organisation.as_str()),
            ),
        ),
    ];
    sections.push(section("clusters", t!("page-clusters"), vec![Block::Table(table)]));
    sections.extend(is_mine.then(|| clusters::maintenance_of(ui, &site)));
    sections.extend(hosting(ui, name, is_mine));
    let is_about = |subject: &EvidenceSubject| match subject {
        EvidenceSubject::Site(about) => *about == site.name,
        EvidenceSubject::Cluster(cluster) => ui
            .live
            .one_typed::<Cluster>(Kind::Cluster, cluster.as_str())
            .is_some_and(|one| one.site == site.name),
    };
    sections.push(section(
        "evidence",
        t!("kind-evidence"),
        vec![
            Block::Table(evidence::evidence(ui, is_about)),
            super::rules::link(&EvidenceSubject::Site(site.name.clone())),
        ],
    ));
    sections.push(section(
        "findings",
        t!("page-findings"),
        vec![Block::Table(findings(ui, &site.name))],
    ));
    sections.extend(suspensions::of(ui, &Member::Site(site.name.clone()), site.standing));

    let all = [
        (is_mine, t!("page-add-cluster"), path("/sites", name) + "/add-cluster"),
        (is_mine, t!("page-change-this"), documents::editing(Kind::Site, name)),
        (true, t!("page-as-document"), path("/resources/sites", name)),
        (
            is_member && decides(ui),
            t!("page-exclude-this"),
            format!("/exclusion?site={}", site.name),
        ),
    ];
    let mut more: Vec<Cell> =
        all.into_iter().filter(|one| one.0).map(|(_, text, to)| Cell::link(text, to)).collect();
    let head = Head {
        state: site_status.map(|one| state(ui, &last.status, one, &silences(ui))),
        figures,
        action: is_mine.then(|| more.remove(0)),
        more,
        tabs: vec![
            (t!("page-clusters"), &["clusters", "maintenance"]),
            (t!("page-nodes"), &["nodes", "lines"]),
            (t!("kind-evidence"), &["evidence", "findings"]),
            (t!("page-facts"), &["facts", "suspension"]),
        ],
        ..Head::default()
    };
    Some(Page { title: t!("page-site", site = name), head, lead, sections, ..Page::default() })
}

/// Returns which site reported the data, and how long ago.
fn source(site: &SiteName, at: Millis) -> String {
    t!("page-says-itself", site = site.to_string(), age = age(now().saturating_sub(at)))
}

/// Shows the alarms and warnings that the site's own daemon reports.
fn complaints(reported: &Status) -> Option<Block> {
    let alarms = reported.alarms.iter().map(|one| Cell::marked(Tone::Bad, words(one)));
    let lines: Vec<Cell> =
        alarms.chain(reported.warnings.iter().map(|one| words(one).into())).collect();
    let tone = if reported.alarms.is_empty() { Tone::Warning } else { Tone::Bad };
    (!lines.is_empty()).then(|| Block::Alert { tone, title: t!("page-site-says"), lines })
}

fn about(ui: &WebUi, site: &Site, reported: Option<&(Millis, Status)>) -> Vec<Block> {
    let mut rows = vec![
        (t!("column-land"), site.land.to_string().into()),
        (t!("column-standing"), standing(&serde_json::json!(site.standing)).into()),
    ];
    let windows = placing::maintenance(&site.maintenance);
    rows.extend((!windows.is_empty()).then(|| (t!("page-windows"), windows.join("\n").into())));

    let Some((at, reported)) = reported else { return vec![Block::Facts(rows)] };
    rows.push((t!("status-version"), reported.version.clone().into()));
    let (free, total) =
        (verbund_api::size(reported.disk.free), verbund_api::size(reported.disk.total));
    rows.push((t!("status-disk-free"), format!("{free} / {total}").into()));
    rows.extend(reported.certificate_not_after.map(|end| (t!("status-tls"), local(end).into())));
    let apart = ui.client.clock_difference(&site.name).unwrap_or_default();
    let clock = if apart > 5_000 {
        Cell::marked(Tone::Warning, age(apart))
    } else {
        t!("page-clock-good").into()
    };
    rows.push((t!("page-clock"), clock));
    vec![Block::Text(source(&site.name, *at)), Block::Facts(rows)]
}

/// Lists the nodes of a site, as seen by the site that answers.
fn nodes(last: &LastStatus, site_status: Option<&SiteStatus>) -> Table {
    let row = |node: &NodeStatus| {
        vec![node.node.to_string().into(), role(node.role).into(), seen(&last.status, node)]
    };
    Table {
        caption: t!("page-nodes"),
        head: vec![t!("column-node"), t!("column-part"), t!("column-seen")],
        rows: site_status
            .map(|site_status| site_status.nodes.as_slice())
            .unwrap_or_default()
            .iter()
            .map(row)
            .collect(),
        empty: t!("page-site-no-node"),
    }
}

/// Returns how long ago a node was last seen.
fn seen(status: &Status, node: &NodeStatus) -> Cell {
    match node.last_seen_ms {
        _ if Some(node.node) == status.node => Cell::marked(Tone::Good, t!("status-here")),
        Some(ms) if status.answers(node) => Cell::marked(Tone::Good, t!("page-ago", age = age(ms))),
        Some(ms) => Cell::marked(Tone::Bad, t!("page-ago", age = age(ms))),
        None => Cell::marked(Tone::Bad, t!("status-never")),
    }
}

/// Lists all other nodes, with the delay and the last contact that the site's daemon measured.
fn lines(reported: &Status) -> Table {
    let others =
        reported.sites.iter().flat_map(|site| site.nodes.iter().map(move |node| (site, node)));
    let row = |(site, node): (&SiteStatus, &NodeStatus)| {
        let name = site.site.to_string();
        let delay =
            node.delay_us.map_or_else(|| "-".to_owned(), |us| format!("{} ms", tenths(us / 100)));
        let to = path("/sites", &name);
        vec![
            Cell::link(name, to),
            node.node.to_string().into(),
            role(node.role).into(),
            delay.into(),
            seen(reported, node),
        ]
    };

    Table {
        caption: t!("page-lines"),
        head: vec![
            t!("column-to"),
            t!("column-node"),
            t!("column-part"),
            t!("page-delay"),
            t!("column-seen"),
        ],
        rows: others.filter(|(_, node)| Some(node.node) != reported.node).map(row).collect(),
        empty: t!("page-no-lines"),
    }
}

/// Lists the findings at a site, the newest first.
fn findings(ui: &WebUi, site: &SiteName) -> Table {
    let mut all = ui.live.every(Kind::Finding);
    all.retain(|one| one.spec["site"] == site.as_str());
    all.sort_by(|one, other| other.metadata.created.cmp(&one.metadata.created));
    let row = |one: &Arc<Resource>| {
        let name = one.metadata.name.as_str();
        let summary = one.spec["summary"].as_str().unwrap_or_default();
        let link = Cell::link(name, path("/resources/findings", name));
        vec![link, summary.into(), local_of(&one.metadata.created).into()]
    };
    Table {
        caption: t!("page-findings"),
        head: vec![t!("column-name"), t!("column-summary"), t!("column-since")],
        rows: all.iter().map(row).collect(),
        empty: t!("page-no-findings"),
    }
}

/// Starts or ends the maintenance of all clusters of a site.
pub async fn switch_maintenance(ui: &WebUi, site: &str, form: &Input) -> Result<String, Failure> {
    cordon(ui, of_site(ui, site), form.has("on")).await?;
    Ok(format!("/sites/{site}"))
}
