//! All resources of the federation, as the command line lists them.

use std::sync::Arc;

use verbund_client::escape;
use verbund_client::failure::Failure;
use verbund_model::view::{Kind, Resource};
use verbund_operations::documents::yaml;
use verbund_operations::workloads::ticket;
use verbund_texts::t;
use verbund_view::kinds;

use crate::WebUi;
use crate::html::{Block, Cell, Page, Table};
use crate::parts::{documents, listing, path, search, section, sites};
use crate::server::input::Input;
use crate::server::live::is_mirrored;

/// Lists all kinds, with their number of resources.
pub fn kinds(ui: &WebUi) -> Page {
    let counts = ui.live.counts();
    let row = |kind: Kind| {
        let count = if matches!(kind, Kind::Change | Kind::Incident) {
            let open = ui.live.every(kind).iter().filter(|one| ticket::is_open(one)).count();
            t!("page-count-open", count = open)
        } else if is_mirrored(kind) {
            counts.get(&kind).copied().unwrap_or_default().to_string()
        } else {
            "-".to_owned()
        };
        vec![Cell::link(name(kind), path("/resources", kind.plural())), count.into()]
    };
    let table = Table {
        caption: t!("page-resources"),
        head: vec![t!("column-kind"), t!("page-number")],
        rows: Kind::ALL.iter().copied().map(row).collect(),
        empty: String::new(),
    };
    let title = t!("page-resources");
    Page {
        title: title.clone(),
        sections: vec![section("kinds", title, vec![Block::Table(table)])],
        ..Page::default()
    }
}

/// Returns the name of a kind in the current language.
pub fn name(kind: Kind) -> String {
    let id = format!("kind-{}", kind.plural());
    verbund_texts::text(&id, &[])
}

pub async fn list(ui: &WebUi, kind: &str, input: &Input) -> Result<Option<Page>, Failure> {
    let Ok(kind) = kind.parse::<Kind>() else { return Ok(None) };
    let (wanted, from) = (input.get("q").to_lowercase(), search::first_row(input));
    let to = path("/resources", kind.plural());
    let to_all = whole_list(kind, &wanted);

    let asks_site = input.has("all") || !is_mirrored(kind);
    let (mut shown, count, further) = if asks_site {
        let (found, next) = search_at_site(ui, kind, &wanted, input.get("continue")).await?;
        let next = next.map(|token| format!("{to_all}&continue={}", escape(&token)));
        let count = found.len();
        (found, count, next.map(|to| Block::Links(vec![Cell::link(t!("page-behind"), to)])))
    } else {
        let all = ui.live.mentioning(kind, &wanted);
        let rows = all.iter().skip(from).take(search::ROWS);
        let found = rows.filter_map(|name| ui.live.one(kind, name)).map(Arc::unwrap_or_clone);
        (found.collect(), all.len(), search::further(&to, input, from, all.len()))
    };

    let silences = sites::silences(ui);
    for one in &mut shown {
        silences.note(one, |name| ui.live.one(Kind::Placement, name));
    }

    let mut table = listing(name(kind), kinds::of_resources(&shown));
    for row in &mut table.rows {
        if let Some(first) = row.first_mut() {
            first.text = shortened(&first.text);
        }
    }
    let mut blocks = vec![Block::Table(table)];
    blocks.extend(further);

    let mut lead = vec![
        Block::Links(vec![Cell::link(t!("page-resources"), "/resources")]),
        search::form(&to, input),
    ];
    let omitted = match kind {
        Kind::Workload if !wanted.is_empty() => Some(t!("page-without-manifests")),
        Kind::Change | Kind::Incident => Some(t!("page-without-closed")),
        _ => None,
    };
    if let Some(text) = omitted.filter(|_| !asks_site) {
        lead.extend([
            Block::Text(text),
            Block::Links(vec![Cell::link(t!("page-read-all"), to_all)]),
        ]);
    }

    Ok(Some(Page {
        title: name(kind),
        still: asks_site,
        lead,
        sections: vec![section("list", t!("page-count", count = count), blocks)],
        ..Page::default()
    }))
}

/// Returns the address of a search that includes the parts which the watch leaves out.
pub fn whole_list(kind: Kind, wanted: &str) -> String {
    format!("/resources/{}?all=yes&q={}", kind.plural(), escape(wanted))
}

/// Reads whole resources from the position `token` on, until enough of them contain a text. Returns
/// those, and the position of the rest.
async fn search_at_site(
    ui: &WebUi,
    kind: Kind,
    wanted: &str,
    token: &str,
) -> Result<(Vec<Resource>, Option<String>), Failure> {
    let mentions = |one: &Resource| {
        format!("{} {} {}", one.metadata.name, one.spec, one.status).to_lowercase().contains(wanted)
    };
    let (mut found, mut token) = (Vec::new(), (!token.is_empty()).then(|| token.to_owned()));

    loop {
        let (page, next) = ui.client.page(kind, "", search::ROWS, token.as_deref()).await?.value;
        found.extend(page.into_iter().filter(mentions));
        if next.is_none() || found.len() >= search::ROWS {
            return Ok((found, next));
        }
        token = next;
    }
}

/// Shortens a name that is a hash.
fn shortened(name: &str) -> String {
    let is_hash = name.len() == 64 && name.chars().all(|c| c.is_ascii_hexdigit());
    if is_hash { format!("{}…", &name[..12]) } else { name.to_owned() }
}

pub async fn one(ui: &WebUi, kind: &str, named: &str) -> Result<Option<Page>, Failure> {
    let Ok(kind) = kind.parse::<Kind>() else { return Ok(None) };
    let Some(resource) = ui.live.whole(kind, named).await? else { return Ok(None) };
    let document = Block::Code(yaml::text(&*resource)?);
    let mut links = vec![Cell::link(name(kind), path("/resources", kind.plural()))];
    if documents::CHANGEABLE.contains(&kind) {
        links.push(Cell::link(t!("page-change-this"), documents::editing(kind, named)));
    }
    let lead = vec![Block::Links(links)];
    let sections = vec![section("document", t!("page-as-document"), vec![document])];
    Ok(Some(Page { title: named.to_owned(), lead, sections, ..Page::default() }))
}
