//! The table of clusters, and their maintenance.

use std::sync::Arc;

use verbund_client::now;
use verbund_model::SiteName;
use verbund_model::resource::{Cluster, ClusterStanding, Site};
use verbund_model::view::Kind;
use verbund_operations::workloads::silence;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::{age, t};
use verbund_view::kinds::standing;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Section, Table, Tone};
use crate::parts::capacity::Reserved;
use crate::parts::{documents, none_seen, path, section, sites, terms};

/// Lists the clusters of the sites that are `wanted`.
pub fn table(ui: &WebUi, wanted: impl Fn(&SiteName) -> bool) -> Table {
    let (silences, reserved) = (sites::silences(ui), Reserved::read(ui));
    let row = |cluster: &Arc<Cluster>| {
        let (name, site) = (cluster.name.as_str(), cluster.site.as_str());
        vec![
            Cell::link(name, path("/clusters", name)),
            state(ui, cluster, &silences),
            reserved.usage([&**cluster]).scarcest(),
            Cell::link(site, path("/sites", site)),
            terms::approved(&cluster.spec).into(),
        ]
    };

    let mut all = ui.live.typed::<Cluster>(Kind::Cluster);
    all.retain(|cluster| wanted(&cluster.site));
    let mut rows: Vec<Vec<Cell>> = all.iter().map(row).collect();
    rows.sort_by_key(|row| !matches!(row[1].tone, Some(Tone::Bad | Tone::Warning)));

    Table {
        caption: t!("page-clusters"),
        head: vec![
            t!("column-cluster"),
            t!("column-state"),
            t!("page-capacity"),
            t!("column-site"),
            t!("page-approved"),
        ],
        rows,
        empty: none_seen(ui, t!("page-no-clusters")),
    }
}

/// Returns the standing of a cluster's site if it is no longer a member. Nothing new is known about
/// such a cluster.
pub fn former_site(ui: &WebUi, cluster: &Cluster) -> Option<String> {
    let site = ui
        .live
        .one_typed::<Site>(Kind::Site, cluster.site.as_str())
        .filter(|site| !site.standing.is_member())?;
    Some(standing(&serde_json::json!(site.standing)))
}

/// Returns the state that the cluster's agent last reported, and its age.
pub fn state(ui: &WebUi, cluster: &Cluster, silences: &Silences) -> Cell {
    if let Some(former) = former_site(ui, cluster) {
        return former.into();
    }
    if let Some(silence) = silences.of_cluster(&cluster.name) {
        return Cell::marked(Tone::Warning, silence::text(silence));
    }
    let Some(seen) = &cluster.observation else {
        return Cell::marked(Tone::Warning, t!("silence-agent-never"));
    };

    let old = age(now().saturating_sub(seen.measured));
    match cluster.standing {
        _ if !seen.ready => Cell::marked(
            Tone::Bad,
            t!("page-cluster-not", why = seen.impairment.as_str(), age = old),
        ),
        ClusterStanding::Cordoned => {
            Cell::marked(Tone::Warning, t!("page-cluster-cordoned", age = old))
        }
        ClusterStanding::Active => Cell::marked(Tone::Good, t!("page-cluster-ready", age = old)),
    }
}

/// Shows the maintenance of a site, with forms to start and end it for all clusters.
pub fn maintenance_of(ui: &WebUi, site: &Site) -> Section {
    let mut all = ui.live.typed::<Cluster>(Kind::Cluster);
    all.retain(|cluster| cluster.site == site.name);
    let cordoned =
        all.iter().filter(|cluster| cluster.standing == ClusterStanding::Cordoned).count();
    let action = || path("/sites", site.name.as_str()) + "/maintenance";
    let mut blocks =
        vec![Block::Text(t!("page-maintenance-site", cordoned = cordoned, all = all.len()))];
    blocks.extend((cordoned < all.len()).then(|| Block::Form(switch(action(), true))));
    blocks.extend((cordoned > 0).then(|| Block::Form(switch(action(), false))));
    blocks.push(Block::Links(vec![Cell::link(
        t!("page-change-windows"),
        documents::editing(Kind::Site, site.name.as_str()),
    )]));
    section("maintenance", t!("page-maintenance"), blocks)
}

/// Returns the form that starts or ends maintenance.
pub fn switch(action: String, on: bool) -> Form {
    let fields = vec![Field::Hidden("on", if on { "yes" } else { "no" }.to_owned())];
    let button = if on { t!("page-maintenance-begin") } else { t!("page-maintenance-end") };
    Form { action, fields, button, ..Form::default() }
}
