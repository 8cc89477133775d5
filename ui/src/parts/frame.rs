//! The content of the frame: who the user is, the navigation, and the messages above the heading.

use futures::FutureExt as _;
use verbund_api::Status;
use verbund_api::silence::Silence;
use verbund_client::now;
use verbund_model::resource::{Cluster, UserRole};
use verbund_model::view::Kind;
use verbund_operations::workloads::silence;
use verbund_texts::{local, t, word};

use crate::html::{Block, Cell, Frame, Icon, Place, Tab, Tone};
use crate::parts::shop::Shop;
use crate::parts::waiting::ToDo;
use crate::parts::{coordinators, heading, path, sites, trail};
use crate::{WebUi, hosted};

/// The number of silent sites and agents that are named. Others are only counted.
const SHOWN: usize = 3;

/// Returns the frame of the page at `path`.
pub fn frame(ui: &WebUi, path: &str) -> Frame {
    let (shop, is_old) = (Shop::of(ui), ui.live.is_old());
    let is_visitor = shop.me.is_visitor;

    let (mut messages, mut source, mut federation) =
        (Vec::new(), t!("page-no-source"), String::new());
    let last = ui.live.last_status();
    if let (None, false, Some((exclusion, remedy))) = (&last, is_visitor, ui.client.own_exclusion())
    {
        let lines = vec![remedy.into()];
        messages.push(Block::Alert { tone: Tone::Bad, title: exclusion.text(), lines });
    }
    if let Some(last) = last.filter(|_| ui.client.check_source().is_ok()) {
        let (site, at) = (last.status.site.as_str(), local(last.at));
        federation = last.status.federation.name.to_string();

        // A portal names no sites.
        let (from, lost) = match is_visitor {
            true => (
                t!("page-portal-source", at = at.as_str()),
                t!("page-portal-no-contact", since = at),
            ),
            false => (
                t!("page-source", site = site, at = at.as_str()),
                t!("page-no-contact", site = site, since = at),
            ),
        };
        source = from;
        if is_old {
            let lines = vec![t!("page-no-contact-next").into()];
            messages.push(Block::Alert { tone: Tone::Bad, title: lost, lines });
        } else if !shop.me.is_only_customer() || area(path, &shop) == "/overview" {
            messages.extend(silent(ui, &last.status));
        }
    }
    messages.extend(ui.results.at(path));

    let (person, roles) = person(&shop);
    Frame {
        place: if is_visitor { Place::Portal(hosted::serves) } else { Place::Local },
        federation,
        person,
        roles,
        tabs: tabs(&shop, path),
        trail: trail::of(&shop, path),
        search: Some(if is_visitor { "/catalogue" } else { "/search" }),
        path: path.to_owned(),
        messages,
        source,
        is_old,
        today: local(now()).split(' ').next().unwrap_or_default().to_owned(),
    }
}

fn tabs(shop: &Shop<'_>, path: &str) -> Vec<Tab> {
    let area = area(path, shop);
    let tab = |icon, text, href| Tab { icon, text, href, count: 0, here: href == area };

    if !shop.me.is_only_customer() {
        // Reading the live state never waits.
        let count = ToDo::read(shop.ui).now_or_never().map_or(0, |to_do| to_do.mine.len());
        return vec![
            tab(Icon::Overview, t!("page-overview"), "/"),
            tab(Icon::Workloads, t!("page-workloads"), "/workloads"),
            tab(Icon::Sites, t!("page-sites"), "/sites"),
            tab(Icon::Catalogue, t!("page-services"), "/catalogue"),
            Tab { count, ..tab(Icon::ToDo, t!("page-waiting"), "/todo") },
            tab(Icon::Administration, t!("page-administration"), "/administration"),
        ];
    }

    let mut all = vec![
        tab(Icon::Home, t!("page-home"), "/"),
        tab(Icon::Catalogue, t!("kind-catalogue"), "/catalogue"),
    ];
    if shop.me.has(UserRole::CloudServiceKunde) || shop.me.has(UserRole::CloudServiceAnbieter) {
        all.extend([
            tab(Icon::Orders, t!("kind-orders"), "/orders"),
            tab(Icon::Costs, t!("page-costs"), "/statements"),
        ]);
    }
    if !shop.me.is_visitor {
        all.push(tab(Icon::Overview, t!("page-federation"), "/overview"));
    } else if shop.has_workloads() {
        all.push(tab(Icon::Workloads, t!("page-workloads"), "/workloads"));
    }
    if shop.me.has(UserRole::Administrator) {
        all.push(tab(Icon::Administration, t!("page-administration"), "/administration"));
    }
    all
}

/// Returns the navigation entry to which a page belongs.
fn area(path: &str, shop: &Shop<'_>) -> &'static str {
    let is_customer = shop.me.is_only_customer();
    match path.split(['/', '?']).nth(1).unwrap_or_default() {
        "" => "/",
        "orders" | "order-key" if is_customer => "/orders",
        "statements" if is_customer => "/statements",
        "catalogue" | "offer" | "orders" | "order-key" | "statements" => "/catalogue",
        "search" | "accessibility" | "messages" => "",
        "administration" | "people" if shop.me.has(UserRole::Administrator) => "/administration",
        _ if is_customer && !shop.me.is_visitor => "/overview",
        "overview" => "/",
        "workloads" | "apply" | "new" => "/workloads",
        "sites" | "clusters" => "/sites",
        "todo" | "changes" | "proposals" | "admissions" | "tasks" => "/todo",
        "administration" | "people" | "evidence" | "exceptions" | "exclusion" | "directives"
        | "coordinators" | "record" | "resources" | "rules" => "/administration",
        _ => "",
    }
}

/// Returns who the user is: a name, or an organisation and the roles in it.
fn person(shop: &Shop<'_>) -> (String, String) {
    let Shop { ui, me, .. } = shop;
    let visitor = ui.visitor.as_ref();
    let name = visitor
        .map(|visitor| format!("{}, {}", visitor.name, shop.called(&visitor.organisation)))
        .or_else(|| coordinators::own_name(ui));
    let (None, Some(organisation)) = (&name, &me.organisation) else {
        return (name.unwrap_or_else(|| ui.context.clone()), String::new());
    };

    let role = |role| word(role).split('-').map(heading).collect::<Vec<_>>().join("-");
    let roles: Vec<_> = me.roles.iter().map(|one| role(&one.role)).collect();
    (shop.called(organisation), roles.join(", "))
}

/// Names the sites and agents that have stopped answering. Those that never ran are no news.
fn silent(ui: &WebUi, status: &Status) -> Option<Block> {
    let line =
        |what: String, silence: &Silence| Cell::from(format!("{what}: {}", silence::text(silence)));
    let sites = status.sites.iter().filter(|site| site.started).filter_map(|site| {
        let (silence, name) = (status.silence_of_site(&site.site)?, site.site.as_str());
        // Its text says that it is about a site.
        Some(line(name.to_owned(), &silence).to(path("/sites", name)))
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
