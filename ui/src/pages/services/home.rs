//! The first page of a customer: what needs attention, the services, and their costs.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::join_all;
use verbund_api::alerts::Alert;
use verbund_client::now;
use verbund_model::catalogue::{Order, OrderName, OrderState};
use verbund_model::local::Month;
use verbund_model::resource::{Incident, Millis, UserRole};
use verbund_model::view::Kind;
use verbund_operations::services::order::Due;
use verbund_operations::workloads::alerts::for_customer;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::{local, t};
use verbund_view::{numbers, orders as view};

use crate::html::{Block, Card, Cell, Head, Page, Section, Tone};
use crate::parts::costs::{self, Sums};
use crate::parts::health::Health;
use crate::parts::news::{self, SHOWN};
use crate::parts::shop::Shop;
use crate::parts::{heading, offers, orders, path, section, sites};
use crate::{WebUi, pages};

/// How long an order that was refused or has failed is named.
const NEWS_MS: Millis = 14 * 24 * 60 * 60 * 1000;

/// The orders of the user's organisation.
pub struct Own {
    /// Those of which it is the customer, the newest first.
    ordered: Vec<Arc<Order>>,
    /// Those for which a person at the provider has work.
    due: Vec<(Due, Arc<Order>)>,
    /// The number of open incidents of each order that has some.
    pub incidents: BTreeMap<OrderName, usize>,
}

impl Own {
    pub fn of(shop: &Shop<'_>) -> Arc<Self> {
        let (live, now) = (&shop.ui.live, now());

        live.derived(format!("home of {}", shop.key()), &[Kind::Order, Kind::Incident], || {
            let mut incidents = BTreeMap::new();
            for one in live.typed::<Incident>(Kind::Incident).iter().filter(|one| !one.resolved) {
                *incidents.entry(one.workload.clone()).or_default() += 1;
            }

            let own = shop.me.organisation.as_ref();
            let mut ordered = own.map(|own| shop.orders(Some(own))).unwrap_or_default();
            let provided =
                ordered.iter().filter(|one| shop.party(&one.customer, &one.provider).is_provider);
            let due = provided.filter_map(|one| {
                let incident = incidents.contains_key(&one.name).then_some(Due::Incident);
                let due = Due::of(one, now).filter(|due| due.needs_a_person(one)).or(incident)?;
                Some((due, Arc::clone(one)))
            });
            let due = due.collect();

            ordered.retain(|one| shop.party(&one.customer, &one.provider).is_customer);
            ordered.sort_by_key(|one| Reverse(one.since));
            Self { ordered, due, incidents }
        })
    }

    fn open(&self) -> impl Iterator<Item = &Arc<Order>> {
        self.ordered.iter().filter(|one| !one.state.is_final())
    }
}

pub async fn page(ui: &WebUi) -> Page {
    if !ui.live.is_known() {
        return pages::asking();
    }
    let shop = Shop::of(ui);
    let (own, sums) = (Own::of(&shop), Sums::of(&shop));
    let (news, is_customer) = (news(&shop).await, shop.me.has(UserRole::CloudServiceKunde));

    let mut sections = Vec::from_iter(work(&shop, &own));
    sections.extend(is_customer.then(|| services(&shop, &own)));
    if !sums.costs.is_empty() {
        sections.push(section(
            "costs",
            t!("page-costs-by-month"),
            vec![costs::chart(&sums.costs, costs::list_of)],
        ));
    }

    let mut head = Head { text: t!("page-home-reader"), ..Head::default() };
    head.action = Some(Cell::link(t!("page-to-catalogue"), "/catalogue"));
    if is_customer {
        let month = Month::of(now());
        let costs = numbers::euros(sums.costs.get(&month).copied().unwrap_or_default());
        let incidents: usize = own.open().filter_map(|one| own.incidents.get(&one.name)).sum();

        head = Head {
            state: match (news.first(), own.open().next()) {
                (Some(_), _) => Some(Cell::marked(Tone::Warning, t!("page-home-attention"))),
                (None, Some(_)) if !ui.live.is_old() => {
                    Some(Cell::marked(Tone::Good, t!("page-home-fine")))
                }
                _ => None,
            },
            figures: vec![
                (t!("page-services"), Cell::link(own.open().count().to_string(), "/orders")),
                (costs::title(month, false), Cell::link(costs, "/statements")),
                (t!("page-open-incidents"), incidents.to_string().into()),
            ],
            action: Some(Cell::link(t!("page-order-service"), "/catalogue")),
            ..Head::default()
        };
    }

    let lead = orders::missing_key(ui, &shop.me, "/".to_owned()).into_iter().chain(news).collect();
    let title = if is_customer { t!("page-your-services") } else { t!("page-welcome") };
    Page { title, head, lead, sections, ..Page::default() }
}

/// Returns what the user should know about their orders and their workloads.
pub async fn news(shop: &Shop<'_>) -> Vec<Block> {
    let (own, silences, alerts) = (Own::of(shop), sites::silences(shop.ui), news::alerts(shop));

    let asked = own.open().filter(|order| own.incidents.contains_key(&order.name)).take(SHOWN);
    let replies: Vec<_> =
        asked.map(|order| async move { (&order.name, news::reply(shop, order).await) }).collect();
    let replies: BTreeMap<_, _> = join_all(replies).await.into_iter().collect();

    let mut lines = Vec::new();
    for order in &own.ordered {
        let line = |text: String, part: &str| {
            Cell::link(
                format!("{}: {text}", order.name),
                path("/orders", order.name.as_str()) + part,
            )
        };
        let alerts = alerts.services.get(&order.name).map_or(&[][..], Vec::as_slice);
        lines.extend(about(shop, order, alerts, &silences).into_iter().map(|text| line(text, "")));

        if let Some(count) = own.incidents.get(&order.name).filter(|_| !order.state.is_final()) {
            lines.push(line(t!("page-has-incidents", count = *count), "#incidents"));
        }
        let reply = match replies.get(&order.name) {
            Some(Ok(Some(at))) => {
                Some(t!("alerts-reply", provider = shop.called(&order.provider), at = local(*at)))
            }
            Some(Err(_)) => Some(t!("page-history-unread")),
            Some(Ok(None)) | None => None,
        };
        lines.extend(reply.map(|text| line(text, "#incidents")));
    }

    let of_orders = news::message(t!("page-home-news"), lines, "/orders");
    of_orders.into_iter().chain(news::of_workloads(shop)).collect()
}

/// Returns all news about an order and its service, except for incidents.
fn about(shop: &Shop<'_>, order: &Order, alerts: &[Alert], silences: &Silences) -> Vec<String> {
    let mut texts: Vec<String> = alerts.iter().map(|alert| for_customer(alert.event)).collect();
    // Without a quorum, the state does not show an outage.
    if !alerts.iter().any(|alert| alert.event.is_outage()) {
        match orders::health(shop.ui, order, silences) {
            Some(Health::Down) => texts.insert(0, t!("page-means-down")),
            Some(Health::Unknown) => texts.insert(0, t!("page-means-unknown")),
            _ => {}
        }
    }

    let is_refused = matches!(order.state, OrderState::Refused | OrderState::Failed)
        && now() < order.since + NEWS_MS;
    let is_orphaned = order.provider_excluded && !order.state.is_final();
    if is_refused || is_orphaned || order.refused_change().is_some() || view::is_overdue(order) {
        texts.push(view::meaning_with(order, &shop.called(&order.provider)));
    }
    texts
}

/// Lists what waits for the user as a provider.
fn work(shop: &Shop<'_>, own: &Own) -> Option<Section> {
    let line = |(due, order): &(Due, Arc<Order>)| {
        Cell::link(
            format!("{}: {}", order.name, heading(&due.text(1))),
            path("/orders", order.name.as_str()),
        )
    };
    let lines = news::first(own.due.iter().map(line).collect(), "/orders");
    let block =
        if lines.is_empty() { Block::Text(t!("page-home-no-work")) } else { Block::Links(lines) };
    shop.me
        .has(UserRole::CloudServiceAnbieter)
        .then(|| section("work", t!("page-waiting-me"), vec![block]))
}

fn services(shop: &Shop<'_>, own: &Own) -> Section {
    let silences = sites::silences(shop.ui);
    let card = |order: &Arc<Order>| {
        let offer =
            shop.published(&order.entry, Some(&order.version)).ok().map(|found| found.offer);
        let plan = offer.as_ref().and_then(|offer| offer.plan(&order.plan));

        Card {
            icon: offer.as_ref().map(|offer| offers::icon(offer.category.as_str())),
            title: Cell::link(order.name.as_str(), path("/orders", order.name.as_str())),
            by: t!(
                "page-service-of",
                service = shop.title(&order.entry),
                provider = shop.called(&order.provider)
            ),
            text: plan.map(|plan| plan.summary.clone()).unwrap_or_default(),
            tags: vec![orders::state(shop.ui, order, &silences)],
            ..Card::default()
        }
    };

    let cards: Vec<Card> = own.open().take(SHOWN).map(card).collect();
    let blocks = match cards.len() {
        0 => vec![Block::Text(t!("page-home-empty"))],
        _ => vec![
            Block::Cards(cards),
            Block::Links(vec![Cell::link(t!("page-all-orders"), "/orders")]),
        ],
    };
    section("services", t!("page-ordered"), blocks)
}
