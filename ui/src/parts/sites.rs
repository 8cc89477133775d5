//! Sites on the map and in a table, and which of them do not answer.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_api::Status;
use verbund_api::status::SiteStatus;
use verbund_model::SiteName;
use verbund_model::resource::{Cluster, ClusterStanding, CopyRole, Placement};
use verbund_model::view::Kind;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::{local, t};
use verbund_view::kinds::standing;

use crate::WebUi;
use crate::html::{Block, Cell, Section, SiteOnMap, SitesOnMap, Table, Tone};
use crate::parts::capacity::Reserved;
use crate::parts::shop::Shop;
use crate::parts::{path, section};

/// Shows all sites on the map and in a table.
pub fn everywhere(ui: &WebUi, status: &Status) -> Section {
    let blocks = vec![map(ui, status), Block::Table(table(ui, status))];
    section("where", t!("page-where"), blocks)
}

/// Shows the member sites on the map.
fn map(ui: &WebUi, status: &Status) -> Block {
    let (members, silences) =
        (status.sites.iter().filter(|site| site.standing.is_member()), silences(ui));
    let on_map = |site: &SiteStatus| SiteOnMap {
        name: site.site.to_string(),
        land: site.land.to_string(),
        tone: state(ui, status, site, &silences).tone.unwrap_or(Tone::Good),
        href: path("/sites", site.site.as_str()),
    };
    Block::Map(SitesOnMap { sites: members.map(on_map).collect() })
}

fn clusters_of(ui: &WebUi, site: &SiteName) -> Vec<Arc<Cluster>> {
    let mut all = ui.live.typed::<Cluster>(Kind::Cluster);
    all.retain(|cluster| cluster.site == *site);
    all
}

/// Returns the state of a site and its clusters, as seen by the site that answers.
pub fn state(ui: &WebUi, status: &Status, site: &SiteStatus, silences: &Silences) -> Cell {
    let clusters = clusters_of(ui, &site.site);
    let is_down = |cluster: &&Arc<Cluster>| {
        silences.of_cluster(&cluster.name).is_some()
            || cluster.observation.as_ref().is_some_and(|seen| !seen.ready)
    };
    let down = clusters.iter().filter(is_down).count();
    let cordoned =
        clusters.iter().filter(|cluster| cluster.standing == ClusterStanding::Cordoned).count();
    let silent = site.nodes.iter().filter(|node| !status.answers(node)).count();

    match &site.lost {
        _ if !site.standing.is_member() => standing(&serde_json::json!(site.standing)).into(),
        _ if ui.live.is_old() => Cell::marked(Tone::Unknown, t!("page-health-unknown")),
        _ if !site.started => Cell::marked(Tone::Warning, t!("page-site-not-started")),
        Some(loss) => Cell::marked(Tone::Bad, t!("page-site-lost", since = local(loss.since))),
        None if site.nodes.is_empty() => Cell::marked(Tone::Warning, t!("page-site-no-node")),
        None if silent > 0 => Cell::marked(Tone::Warning, t!("page-site-silent")),
        None if site.standing != verbund_model::resource::Standing::Active => {
            Cell::marked(Tone::Warning, standing(&serde_json::json!(site.standing)))
        }
        None if down > 0 => {
            Cell::marked(Tone::Warning, t!("page-site-clusters-down", count = down))
        }
        None if cordoned > 0 => {
            Cell::marked(Tone::Warning, t!("page-site-maintenance", count = cordoned))
        }
        None => Cell::marked(Tone::Good, t!("page-site-answers")),
    }
}

/// Returns the sites and agents that do not answer. What they last reported about clusters and
/// copies may be out of date.
pub fn silences(ui: &WebUi) -> Silences {
    let Some(last) = ui.live.last_status() else { return Silences::default() };
    Silences::of(
        &last.status,
        &ui.live.typed::<Cluster>(Kind::Cluster),
        &ui.live.every(Kind::Lease),
    )
}

/// Lists all sites with their number of active workloads.
pub fn table(ui: &WebUi, status: &Status) -> Table {
    let mut active: BTreeMap<SiteName, usize> = BTreeMap::new();
    let clusters = ui.live.typed::<Cluster>(Kind::Cluster);
    let of_cluster: BTreeMap<_, _> =
        clusters.iter().map(|cluster| (&cluster.name, &cluster.site)).collect();
    for placement in ui.live.typed::<Placement>(Kind::Placement) {
        for copy in placement.copies.iter().filter(|copy| copy.role == CopyRole::Active) {
            if let Some(site) = of_cluster.get(&copy.cluster) {
                *active.entry((*site).clone()).or_default() += 1;
            }
        }
    }

    let (silences, reserved, shop) = (silences(ui), Reserved::read(ui), Shop::of(ui));
    let row = |site: &SiteStatus| {
        let name = site.site.to_string();
        let count = active.get(&site.site).copied().unwrap_or_default();
        vec![
            Cell::link(name.as_str(), path("/sites", &name)),
            state(ui, status, site, &silences),
            reserved.usage(clusters_of(ui, &site.site).iter().map(Arc::as_ref)).scarcest(),
            site.land.to_string().trim_start_matches("DE-").into(),
            shop.called(&site.organisation).into(),
            count.to_string().into(),
        ]
    };

    Table {
        caption: t!("page-sites"),
        head: vec![
            t!("column-site"),
            t!("column-state"),
            t!("page-capacity"),
            t!("column-land"),
            t!("column-organisation"),
            t!("page-active-there"),
        ],
        rows: status.sites.iter().map(row).collect(),
        empty: t!("page-none"),
    }
}
