//! The way from an area to the present page. It follows from the address.

use verbund_texts::t;

use crate::html::Cell;
use crate::parts::shop::Shop;

/// Returns the pages above the one at `address`.
pub fn of(shop: &Shop<'_>, address: &str) -> Vec<Cell> {
    let path = address.split('?').next().unwrap_or_default();
    let parts: Vec<&str> = path.split('/').skip(1).collect();
    let Some(&first) = parts.first() else { return Vec::new() };

    let (mut all, list) = match first {
        "workloads" | "new" => (Vec::new(), Cell::link(t!("page-workloads"), "/workloads")),
        "sites" | "clusters" => (Vec::new(), Cell::link(t!("page-sites"), "/sites")),
        "catalogue" | "offer" => (Vec::new(), Cell::link(t!("kind-catalogue"), "/catalogue")),
        "orders" => (Vec::new(), Cell::link(t!("kind-orders"), "/orders")),
        "statements" => (Vec::new(), Cell::link(t!("page-costs"), "/statements")),
        "changes" | "proposals" | "admissions" | "tasks" => {
            (Vec::new(), Cell::link(t!("page-waiting"), "/todo"))
        }
        "people" => below_administration(t!("page-people"), "/people"),
        "evidence" | "exceptions" => below_administration(t!("page-proofs"), "/evidence"),
        "resources" => below_administration(t!("page-resources"), "/resources"),
        "rules" => below_administration(t!("page-rules"), "/rules"),
        "exclusion" | "directives" => below_administration(t!("page-exclusion"), "/exclusion"),
        "coordinators" | "record" => return below_administration(String::new(), "").0,
        _ => return Vec::new(),
    };
    all.extend((list.href.as_deref() != Some(path)).then_some(list));

    if let [_, name, _, ..] = parts[..] {
        let text = match first {
            "catalogue" => shop.card(name).map(|card| card.title.clone()),
            // The second part of these is no page.
            "rules" => None,
            _ => Some(name.to_owned()),
        };
        all.extend(text.map(|text| Cell::link(text, format!("/{first}/{name}"))));
    }
    all
}

fn below_administration(text: String, href: &str) -> (Vec<Cell>, Cell) {
    (vec![Cell::link(t!("page-administration"), "/administration")], Cell::link(text, href))
}
