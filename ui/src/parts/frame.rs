//! The content of the frame: who the user is, the navigation, and the messages above the heading.

use futures::FutureExt as _;
use verbund_api::Status;
use verbund_api::silence::Silence;
use verbund_client::now;
use verbund_model::resource::Cluster;
use verbund_model::view::Kind;
use verbund_operations::workloads::silence;
use verbund_texts::{listed, local, t, word};

use crate::WebUi;
use crate::html::{Block, Cell, Frame, Tab, Tone};
use crate::parts::me::Me;
use crate::parts::waiting::ToDo;
use crate::parts::{coordinators, heading, path, sites};

/// The number of silent sites and agents that are named. Others are only counted.
const SHOWN: usize = 3;

/// Returns the frame of the page at `path`.
pub fn frame(ui: &WebUi, path: &str) -> Frame {
    let (last, is_old, area) = (ui.live.last_status(), ui.live.is_old(), area(path));
    let tab = |text, href, count| Tab { text, href, count, here: href == area };
    // Reading the live state never waits.
    let waits = ToDo::read(ui).now_or_never().map_or(0, |to_do| to_do.mine.len());
    let tabs = vec![
        tab(t!("page-overview"), "/", 0),
        tab(t!("page-workloads"), "/workloads", 0),
        tab(t!("page-sites"), "/sites", 0),
        tab(t!("page-services"), "/catalogue", 0),
        tab(t!("page-waiting"), "/todo", waits),
        tab(t!("page-administration"), "/administration", 0),
    ];

    let (mut messages, mut source, mut federation) =
        (Vec::new(), t!("page-no-source"), String::new());
    if let Some(last) = last {
        let (site, at) = (last.status.site.to_string(), local(last.at));
        source = t!("page-source", site = site.as_str(), at = at.as_str());
        federation = last.status.federation.name.to_string();
        messages.extend(if is_old {
            let lines = vec![t!("page-no-contact-next").into()];
            Some(Block::Alert {
                tone: Tone::Bad,
                title: t!("page-no-contact", site = site, since = at),
                lines,
            })
        } else {
            silent(ui, &last.status)
        });
    }
    messages.extend(ui.results.at(path));

    let today = local(now()).split(' ').next().unwrap_or_default().to_owned();
    Frame {
        federation,
        person: person(ui),
        tabs,
        path: path.to_owned(),
        messages,
        source,
        is_old,
        today,
    }
}

/// Returns the navigation entry to which a page belongs.
fn area(path: &str) -> &'static str {
    match path.split(['/', '?']).nth(1).unwrap_or_default() {
        "workloads" | "apply" | "new" => "/workloads",
        "sites" | "clusters" => "/sites",
        "catalogue" | "orders" | "order-key" | "statements" => "/catalogue",
        "todo" | "changes" | "proposals" | "admissions" | "tasks" => "/todo",
        "administration" | "people" | "evidence" | "exceptions" | "exclusion" | "directives"
        | "coordinators" | "record" | "resources" | "rules" => "/administration",
        "" => "/",
        _ => "",
    }
}

/// Returns the user's name, or organisation and roles.
fn person(ui: &WebUi) -> String {
    let me = Me::of(ui);
    let role = |role| word(role).split('-').map(heading).collect::<Vec<_>>().join("-");
    let roles = listed(me.roles.iter().map(|one| role(&one.role)));
    let user = |organisation| {
        if roles.is_empty() {
            format!("{organisation}")
        } else {
            format!("{organisation}: {roles}")
        }
    };
    coordinators::own_name(ui)
        .or_else(|| me.organisation.as_ref().map(user))
        .unwrap_or_else(|| ui.context.clone())
}

/// Names the sites and agents that have stopped answering. Those that never ran are no news.
fn silent(ui: &WebUi, status: &Status) -> Option<Block> {
    let line =
        |what: String, silence: &Silence| Cell::from(format!("{what}: {}", silence::text(silence)));
    let sites = status.sites.iter().filter(|site| site.started).filter_map(|site| {
        let (silence, name) = (status.silence_of_site(&site.site)?, site.site.as_str());
        Some(line(t!("page-site", site = name), &silence).to(path("/sites", name)))
    });
    let mut lines: Vec<Cell> = sites.collect();
    let tone = if lines.is_empty() { Tone::Warning } else { Tone::Bad };

    let silences = sites::silences(ui);
    for cluster in ui.live.typed::<Cluster>(Kind::Cluster) {
        if let Some(silence @ Silence::AgentSilent { since: Some(_) }) =
            silences.of_cluster(&cluster.name)
            && super::clusters::former_site(ui, &cluster).is_none()
        {
            let name = cluster.name.as_str();
            lines.push(
                line(t!("page-cluster", cluster = name), silence).to(path("/clusters", name)),
            );
        }
    }

    if let more @ 1.. = lines.len().saturating_sub(SHOWN) {
        lines.splice(SHOWN.., [Cell::link(t!("page-more", count = more), "/sites")]);
    }
    (!lines.is_empty()).then(|| Block::Alert { tone, title: t!("page-partly-unknown"), lines })
}
