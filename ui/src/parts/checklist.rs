//! The checklist of an exclusion.

use verbund_model::Hash;
use verbund_operations::members::checklist::{self, Checklist, Excluded, Item, Reader, What};
use verbund_texts::t;
use verbund_view::checklist::{exposure, headline, hint, owner, title};

use crate::WebUi;
use crate::html::{Block, Cell, Table, Tone};
use crate::parts::path;

/// The most items in one list. Others are only counted.
const SHOWN: usize = 100;

/// Shows the open items of an exclusion, the user's first.
pub async fn of_directive(ui: &WebUi, hash: &Hash) -> Vec<Block> {
    let read = tokio::try_join!(Checklist::read_all(&ui.live), Reader::read(&ui.live));
    let (all, reader) = match read {
        Ok(read) => read,
        Err(failure) => return vec![Block::alert(Tone::Warning, failure.problem())],
    };
    let Some(list) = all.iter().find(|one| one.excluded.hash == *hash) else {
        return vec![Block::Text(t!("checklist-not-yet"))];
    };

    let tone = if list.items.is_empty() { Tone::Good } else { Tone::Warning };
    let mut blocks = vec![Block::alert(tone, headline(list))];
    let (own, others): (Vec<&Item>, Vec<_>) = list.items.iter().partition(|item| reader.owns(item));
    if !own.is_empty() {
        blocks.push(Block::Text(t!("checklist-yours") + ":"));
        blocks.extend(items(t!("checklist-yours"), &own, &list.excluded));
    }
    if !others.is_empty() {
        let heading = format!("{} ({})", t!("checklist-others"), others.len());
        blocks.push(Block::Details(heading.clone(), items(heading, &others, &list.excluded)));
    }

    blocks.push(Block::Text(exposure(&list.excluded)));
    if !list.invitations.is_empty() {
        blocks.push(Block::Text(t!("checklist-readmission")));
        blocks.push(Block::Code(list.invitations.join("\n")));
    }
    blocks
}

fn items(caption: String, all: &[&Item], excluded: &Excluded) -> Vec<Block> {
    let (shown, rest) = all.split_at(all.len().min(SHOWN));
    let row = |item: &&Item| {
        let what = Cell { href: page(&item.what), ..title(item, excluded).into() };
        vec![what, owner(item).into(), hint(item, excluded).into()]
    };
    let table = Table {
        caption,
        head: vec![t!("checklist-column-item"), t!("column-whose"), t!("checklist-column-hint")],
        rows: shown.iter().map(row).collect(),
        empty: String::new(),
    };

    let script = |item: &&Item| {
        // Not every shell knows comments, so a user's text must not be in one.
        let is_task = matches!(item.what, What::Task { .. });
        let title = if is_task { item.id(excluded) } else { title(item, excluded) };
        format!("# {title}\n{}", item.commands(excluded).join("\n"))
    };
    let scripts: Vec<String> = shown.iter().map(script).collect();

    let mut blocks = vec![Block::Table(table), Block::Code(scripts.join("\n\n"))];
    if !rest.is_empty() {
        let command = checklist::command(excluded.number);
        blocks.push(Block::Text(t!("checklist-more", count = rest.len(), command = command)));
    }
    blocks
}

/// Returns the page on which an item can be done or followed.
fn page(what: &What) -> Option<String> {
    Some(match what {
        What::Copy { workload, .. }
        | What::Place { workload, .. }
        | What::SuspectData(workload)
        | What::Orphan { workload, .. }
        | What::Standby { workload, .. }
        | What::Files { workload, .. } => path("/workloads", workload.as_str()),
        What::Secret { secret, .. } => path("/workloads", secret.workload.as_str()) + "/secrets",
        What::Access { order, .. } | What::Provider { order } => path("/orders", order.as_str()),
        What::OrderKey => "/orders#key".to_owned(),
        What::Finding(name) => path("/resources/findings", name.as_str()),
        What::Change { .. } => "/todo#reviews".to_owned(),
        What::Task { name, .. } => path("/tasks", name.as_str()),
        What::Key { .. } | What::LaterKey { .. } | What::Duty { .. } => return None,
    })
}
