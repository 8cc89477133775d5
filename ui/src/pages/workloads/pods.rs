//! The objects and pods of each copy of a workload, as a tree.

use futures::future::join_all;
use verbund_agent_core::Inventory;
use verbund_agent_core::inventory::{Health, LiveObject};
use verbund_api::silence::Silence;
use verbund_model::WorkloadName;
use verbund_model::resource::{CopyRole, PlacedCopy, Placement};
use verbund_model::view::Kind;
use verbund_operations::workloads::silence;
use verbund_texts::t;
use verbund_view::pods::{self as view, Row};

use crate::WebUi;
use crate::html::{Block, Cell, Page, Section, Tone, Tree, TreeRow};
use crate::pages::workloads::logs;
use crate::parts::shop::Shop;
use crate::parts::sites::silences;
use crate::parts::{path, section};
use crate::server::inventories::Unreported;

/// Returns the section for the workload's page. A portal writes a sign-in into the log before it
/// asks an agent, so there it only has a link.
pub async fn overview(ui: &WebUi, workload: &WorkloadName) -> Section {
    if ui.visitor.is_none() {
        return copies(ui, workload).await;
    }
    let link = Cell::link(t!("page-pods-show"), path("/workloads", workload.as_str()) + "/pods");
    section("pods", t!("page-pods"), vec![Block::Links(vec![link])])
}

pub async fn page(ui: &WebUi, name: &str) -> Option<Page> {
    let workload = Shop::of(ui).workload(name)?.name.clone();
    let sections = vec![copies(ui, &workload).await];
    Some(Page { title: t!("page-pods-of", workload = name), sections, ..Page::default() })
}

async fn copies(ui: &WebUi, workload: &WorkloadName) -> Section {
    let placement = ui.live.one_typed::<Placement>(Kind::Placement, workload.as_str());
    let mut copies: Vec<&PlacedCopy> = placement.iter().flat_map(|one| &one.copies).collect();
    copies.sort_by_key(|copy| copy.role);

    let mut each = Vec::new();
    for copy in copies {
        each.push(of_copy(ui, workload, copy));
    }
    let mut blocks = join_all(each).await.concat();
    if blocks.is_empty() {
        blocks.push(Block::Text(t!("asking-nowhere", workload = workload.as_str())));
    }
    section("pods", t!("page-pods"), blocks)
}

async fn of_copy(ui: &WebUi, workload: &WorkloadName, copy: &PlacedCopy) -> Vec<Block> {
    let title = view::title(&copy.cluster, Some(copy.role));
    let silent = silences(ui).of_cluster(&copy.cluster).cloned();

    let mut is_calm = false;
    let blocks = match silent {
        // An agent without a lease may still answer.
        Some(why @ (Silence::Lost { .. } | Silence::SiteSilent { .. })) => {
            vec![Block::alert(Tone::Warning, t!("page-pods-silent", reason = silence::text(&why)))]
        }
        _ => match ui.inventory(workload, &copy.cluster).await {
            None => vec![Block::Text(t!("page-pods-asking"))],
            Some(Err(Unreported::Refused)) => vec![Block::Text(t!("page-pods-refused"))],
            Some(Err(Unreported::Failed(reason))) => vec![Block::alert(Tone::Warning, reason)],
            Some(Ok(inventory)) => {
                is_calm = inventory.objects.iter().all(|object| object.pods.is_empty());
                trees(workload, copy, &inventory, &title)
            }
        },
    };

    // Most standbys run nothing.
    if is_calm && copy.role == CopyRole::Standby {
        return vec![Block::Details(title, blocks)];
    }
    [Block::Heading(title)].into_iter().chain(blocks).collect()
}

/// Folds away the objects that neither run anything nor have a problem, unless there are no others.
fn trees(
    workload: &WorkloadName,
    copy: &PlacedCopy,
    inventory: &Inventory,
    title: &str,
) -> Vec<Block> {
    let row = |row: Row| {
        let logs = logs::of_pod(workload.as_str(), copy.cluster.as_str(), &row.name, false);
        let tone = match row.state.tone {
            Some(verbund_view::Tone::Good) => Some(Tone::Good),
            Some(verbund_view::Tone::Warning) => Some(Tone::Warning),
            Some(verbund_view::Tone::Bad) => Some(Tone::Bad),
            _ => None,
        };
        TreeRow {
            link: row.is_pod.then(|| Cell::link(t!("page-output"), logs)),
            depth: row.depth,
            kind: row.kind,
            name: row.name,
            state: Cell { tone, ..row.state.text.into() },
            reasons: row.reasons,
            figures: vec![row.ready, row.restarts],
            images: row.images,
        }
    };
    let tree = |caption: String, objects: &[&LiveObject]| {
        let rows = objects.iter().flat_map(|object| view::rows(object, Some(copy.role)));
        Block::Tree(Tree { caption, head: view::heading(), rows: rows.map(row).collect() })
    };

    let matters = |object: &&LiveObject| {
        !object.pods.is_empty() || !object.images.is_empty() || object.health < Health::Ready
    };
    let (mut shown, mut others): (Vec<_>, Vec<_>) = inventory.objects.iter().partition(matters);
    if shown.is_empty() || copy.role == CopyRole::Standby {
        shown.append(&mut others);
    }

    let mut blocks = Vec::from_iter((!shown.is_empty()).then(|| tree(title.to_owned(), &shown)));
    blocks.extend(view::remarks(inventory).into_iter().map(Block::Text));
    if !others.is_empty() {
        let words = t!("page-pods-others", count = others.len());
        blocks
            .push(Block::Details(words.clone(), vec![tree(format!("{title}: {words}"), &others)]));
    }
    blocks
}
