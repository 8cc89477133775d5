//! The list of workloads, with the worst first. Its filters are in the address.

use verbund_client::failure::Failure;
use verbund_model::resource::{Cluster, CopyRole, PlacedCopy};
use verbund_model::view::Kind;
use verbund_operations::workloads::kept::Stored;
use verbund_texts::{listed, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Table};
use crate::parts::health::{self, Assessed, Health};
use crate::parts::none_seen;
use crate::parts::shop::Shop;
use crate::parts::{kept, path, search, section};
use crate::server::input::Input;

pub async fn page(ui: &WebUi, input: &Input) -> Result<Option<Page>, Failure> {
    let shop = Shop::of(ui);
    if !shop.has_workloads() {
        return Ok(None);
    }

    let mut all = health::all(ui).await?;
    let (is_first, wanted) = (all.is_empty(), input.get("q").to_lowercase());
    all.retain(|one| fits(&shop, one, input, &wanted));

    let others = form_urlencoded::Serializer::new(String::new())
        .extend_pairs(
            input
                .pairs()
                .filter(|(name, value)| !["state", "skip"].contains(name) && !value.is_empty()),
        )
        .finish();
    let counts = health::counts(
        &all,
        &format!("/workloads?{others}{}", if others.is_empty() { "" } else { "&" }),
    );
    if let Some((health, _)) = Health::ALL.into_iter().find(|(_, name)| *name == input.get("state"))
    {
        all.retain(|one| one.health == health);
    }
    if input.get("sort") == "name" {
        all.sort_by(|one, other| one.workload.name.cmp(&other.workload.name));
    }

    let (from, caption) = (search::first_row(input), t!("page-count", count = all.len()));
    let table = Table {
        caption: caption.clone(),
        head: vec![
            t!("column-workload"),
            t!("column-state"),
            t!("page-runs-on"),
            t!("column-standby"),
            t!("column-organisation"),
        ],
        rows: all.iter().skip(from).take(search::ROWS).map(|one| row(&shop, one)).collect(),
        empty: if is_first {
            none_seen(ui, t!("page-no-workloads"))
        } else {
            t!("page-nothing-found")
        },
    };
    let blocks = [Block::Table(table)].into_iter().chain(search::further(
        "/workloads",
        input,
        from,
        all.len(),
    ));
    let action = shop.me.runs_workloads_of().map(|_| Cell::link(t!("page-new-workload"), "/new"));
    let lead = vec![Block::Links(counts), filters(ui, input)];
    let mut sections = vec![section("list", caption, blocks.collect())];
    // Visitors see only the workloads that their sign-in names.
    if !shop.me.is_visitor {
        sections.extend(kept::show(&Stored::read(&ui.live).await?.kept_data));
    }
    Ok(Some(Page {
        title: t!("page-workloads"),
        head: Head { action, ..Head::default() },
        lead,
        sections,
        ..Page::default()
    }))
}

fn copies(one: &Assessed) -> impl Iterator<Item = &PlacedCopy> {
    one.placement.iter().flat_map(|placement| &placement.copies)
}

/// Returns true if a workload passes all filters but that for the state. `wanted` is the search
/// text in lower case.
fn fits(shop: &Shop<'_>, one: &Assessed, input: &Input, wanted: &str) -> bool {
    let (workload, site, organisation) = (&one.workload, input.get("site"), input.get("org"));
    let is_at_site = |copy: &PlacedCopy| {
        let cluster = shop.ui.live.one_typed::<Cluster>(Kind::Cluster, copy.cluster.as_str());
        cluster.is_some_and(|cluster| cluster.site.as_str() == site)
    };
    let names = [workload.name.as_str(), workload.organisation.as_str()].into_iter();
    let names = names.chain(workload.customer.as_ref().map(|name| name.as_str()));
    let mut names = names.chain(copies(one).map(|copy| copy.cluster.as_str()));

    (names.any(|name| name.contains(wanted))
        || shop.called(&workload.organisation).to_lowercase().contains(wanted))
        && (organisation.is_empty() || workload.organisation.as_str() == organisation)
        && (site.is_empty() || copies(one).any(is_at_site))
}

fn row(shop: &Shop<'_>, one: &Assessed) -> Vec<Cell> {
    let name = one.workload.name.as_str();
    let at = |role| listed(copies(one).filter(|copy| copy.role == role).map(|copy| &copy.cluster));
    let state = one
        .detail
        .as_ref()
        .map_or_else(|| one.health.text(), |why| format!("{}: {why}", one.health.text()));
    vec![
        Cell::link(name, path("/workloads", name)),
        Cell::marked(one.health.tone(), state),
        at(CopyRole::Active).into(),
        at(CopyRole::Standby).into(),
        shop.called(&one.workload.organisation).into(),
    ]
}

fn filters(ui: &WebUi, input: &Input) -> Block {
    let choice = |name, label, first: String, others: Vec<(String, String)>| {
        let options = [(String::new(), first)].into_iter().chain(others).collect();
        Field::Choice { name, label, options, value: input.get(name).to_owned() }
    };
    let names = |kind| {
        ui.live
            .every(kind)
            .iter()
            .map(|one| (one.metadata.name.clone(), one.metadata.name.clone()))
            .collect()
    };
    let states =
        Health::ALL.iter().map(|(health, name)| ((*name).to_owned(), health.text())).collect();

    let fields = vec![
        search::field(input),
        choice("state", t!("column-state"), t!("page-any"), states),
        choice("site", t!("column-site"), t!("page-any"), names(Kind::Site)),
        choice("org", t!("column-organisation"), t!("page-any"), names(Kind::Organisation)),
        choice(
            "sort",
            t!("page-sorting"),
            t!("page-worst-first"),
            vec![("name".to_owned(), t!("page-by-name"))],
        ),
    ];

    Block::Form(Form {
        action: "/workloads".to_owned(),
        kind: FormKind::Search,
        fields,
        button: t!("page-find"),
    })
}
