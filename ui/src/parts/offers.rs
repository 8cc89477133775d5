//! Offers as customers see them: cards, plans with their prices, and terms.

use verbund_client::now;
use verbund_model::catalogue::{
    Approval, Category, Decimal, LifeCycle, Offer, OrderTerms, Price, ServicePlan, Unit,
};
use verbund_operations::services::catalogue;
use verbund_texts::t;
use verbund_view::{numbers, offers, terms};

use crate::html::{Card, Cell, Icon, Tone};
use crate::parts::shop::Shop;
use crate::parts::{heading, path};

/// The number of characters after which a card cuts the description.
const SHORT: usize = 160;
/// The hours of an average month.
const HOURS: i128 = 730;

pub fn icon(category: &str) -> Icon {
    match Category::ALL.iter().find(|one| one.as_str() == category) {
        Some(Category::Databases) => Icon::Database,
        Some(Category::Storage) => Icon::Storage,
        Some(Category::Media) => Icon::Media,
        Some(Category::Compute | Category::Multicloud) => Icon::Compute,
        Some(Category::Networking | Category::Integration | Category::InternetOfThings) => {
            Icon::Network
        }
        Some(Category::Security) => Icon::Security,
        Some(Category::Identity) => Icon::Identity,
        Some(Category::Web | Category::Mobile) => Icon::Web,
        Some(Category::BusinessApplications) => Icon::Application,
        Some(Category::Analytics | Category::Ai) => Icon::Analytics,
        Some(Category::DeveloperTools | Category::Management | Category::Migration) => Icon::Tools,
        Some(Category::Other) | None => Icon::Other,
    }
}

pub fn card(shop: &Shop<'_>, entry: &catalogue::Card) -> Card {
    let state = match entry.offered.as_ref().map(|offered| offered.life_cycle(now())) {
        Some(LifeCycle::Orderable) => None,
        Some(other) => Some(offers::life_cycle(other)),
        None => Some(t!("page-draft")),
    };
    let need = (!entry.schutzbedarf.is_empty())
        .then(|| t!("page-need", need = terms::name_or_word("schutzbedarf", &entry.schutzbedarf)));
    let category =
        (!entry.category.is_empty()).then(|| terms::name_or_word("category", &entry.category));
    let networks = entry
        .offered
        .iter()
        .flat_map(|offered| &offered.networks)
        .map(|one| terms::name("network", one));
    let tags = category.into_iter().chain(need).chain(networks).map(Cell::from);

    Card {
        icon: Some(icon(&entry.category)),
        title: Cell::link(entry.title.as_str(), path("/catalogue", entry.name.as_str())),
        by: shop.called(&entry.provider),
        text: match entry.summary.char_indices().nth(SHORT) {
            Some((end, _)) => format!("{}…", entry.summary[..end].trim_end()),
            None => entry.summary.clone(),
        },
        tags: state.map(|state| Cell::marked(Tone::Info, state)).into_iter().chain(tags).collect(),
        price: entry.offered.as_ref().map(lowest_price),
        cue: entry.offered.is_some().then(|| t!("page-show-plans")),
        ..Card::default()
    }
}

/// Returns the lowest monthly price, and what it is.
pub fn lowest_price(offered: &catalogue::Offered) -> (String, String) {
    let euros = numbers::euros(offered.monthly);
    match (offered.monthly > Decimal::ZERO, offered.costs_more) {
        (true, true) => (t!("page-price-from", euros = euros), t!("page-price-monthly")),
        (true, false) => (euros, t!("page-price-monthly")),
        (false, true) => (t!("page-price-by-plan"), String::new()),
        (false, false) => (heading(&t!("price-free")), String::new()),
    }
}

/// Returns the plans side by side. `button` leads to the form of a plan.
pub fn plans(offer: &Offer, button: impl Fn(&ServicePlan) -> Option<Cell>) -> Vec<Card> {
    let one = |plan: &ServicePlan| {
        let others =
            plan.prices.iter().filter(|price| Unit::named(&price.unit) != Some(Unit::Month));
        let approval = match plan.approval {
            Approval::Manual => t!("page-after-approval"),
            Approval::Automatic => t!("page-without-approval"),
        };
        let monthly = plan.price(Unit::Month).unwrap_or_default();

        Card {
            title: plan.summary.as_str().into(),
            by: t!("page-plan-name", plan = plan.name.as_str()),
            price: Some((numbers::euros(monthly), t!("page-price-monthly"))),
            facts: others.map(price).chain([(t!("page-start"), approval)]).collect(),
            action: button(plan),
            ..Card::default()
        }
    };
    offer.plans.iter().map(one).collect()
}

/// Returns a price with its name. That of an hour also says what it makes in a month.
pub fn price(Price { unit, euros }: &Price) -> (String, String) {
    let (name, amount) =
        (t!("page-price-each", unit = numbers::unit(unit)), numbers::euros(*euros));
    match Unit::named(unit) {
        Some(Unit::Once) => (t!("page-price-once"), amount),
        Some(Unit::Month) => (t!("page-price-month"), amount),
        Some(hourly) => {
            let month = numbers::euros(Decimal::ratio(HOURS, 1).times_in_cents(*euros));
            let unit = if hourly == Unit::CpuHour { "CPU" } else { "GiB" };
            (name, t!("page-price-estimate", euros = amount, month = month, unit = unit))
        }
        None => (name, amount),
    }
}

pub fn minimum_term(terms: OrderTerms) -> (String, String) {
    let text = match terms.minimum_months {
        0 => t!("page-no-period"),
        count => t!("page-in-months", count = count),
    };
    (t!("page-minimum-term"), text)
}

pub fn periods(terms: OrderTerms) -> [(String, String); 3] {
    let days = |count: u16| {
        if count == 0 { t!("page-no-period") } else { t!("page-in-days", count = count) }
    };
    [
        minimum_term(terms),
        (t!("page-notice-period"), days(terms.notice_days)),
        (t!("page-retention"), days(terms.retention_days)),
    ]
}

/// Converts names and texts for a list of facts.
pub fn rows(all: impl IntoIterator<Item = (String, String)>) -> Vec<(String, Cell)> {
    all.into_iter().map(|(name, value)| (name, value.into())).collect()
}
