//! The page of one order.

use std::sync::Arc;
use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{MonthlyStatement, Offer, OrderEvent, OrderState, Unit};
use verbund_model::resource::Incident;
use verbund_model::view::{Kind, Resource};
use verbund_operations::members::checklist::access::{Access, Notice};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::{Due, Found, history, statement};
use verbund_texts::{local, t};
use verbund_view::{numbers, orders as view};

use crate::WebUi;
use crate::html::{Block, Cell, Head, Page, Post, Section, Tone};
use crate::pages::services::{incidents, order_form, order_steps, statements};
use crate::parts::health::Health;
use crate::parts::shop::{Party, Shop};
use crate::parts::{
    costs, fact_rows, heading, listing, offers, orders, path, section, sites, workloads,
};

/// How long the page waits for the history. All other parts need no site.
const PATIENCE: Duration = Duration::from_secs(2);

/// What the sections of the page need.
pub struct Opened<'a> {
    pub shop: &'a Shop<'a>,
    pub found: &'a Found,
    pub party: Party,
    /// `None` if the user cannot read the sealed parts.
    pub keys: Option<&'a OrderKeys>,
    /// The version that the order has.
    pub offer: Option<&'a Offer>,
    /// `None` if no site has answered.
    pub history: Option<&'a [OrderEvent]>,
    pub incidents: Vec<(Arc<Resource>, Incident)>,
}

pub async fn page(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let shop = Shop::of(ui);
    let Some(found) = shop.order(name) else { return Ok(None) };
    let order = &found.order;
    let party = shop.party(&order.customer, &order.provider);

    let keys = orders::keys(ui, &shop.me).await?.filter(|_| party.is_any());
    if keys.is_some() {
        ui.note_opened(&order.name);
    }
    let offer = shop.published(&order.entry, Some(&order.version)).ok().map(|found| found.offer);
    let read = async {
        tokio::join!(
            history::read(&ui.client, &order.name),
            ui.live.read_history(order.name.as_str())
        )
    };
    let read = tokio::time::timeout(PATIENCE, read).await.ok();
    let history = read.and_then(|(history, incidents)| incidents.and(history).ok());

    let (keys, offer, history) = (keys.as_ref(), offer.as_deref(), history.as_deref());
    let (shop, found, incidents) = (&shop, &found, incidents::of(&shop, order));
    let opened = Opened { shop, found, party, keys, offer, history, incidents };
    let statements = ui.live.typed_below::<MonthlyStatement>(Kind::Statement, &format!("{name}."));
    let statements: Vec<_> =
        statements.iter().map(|one| statement::at(one, now()).into_owned()).collect();

    let mut sections = Vec::from_iter(order_steps::providers_work(&opened));
    sections.extend(opened.access());
    sections.extend(opened.contract());
    sections.extend(opened.wanted());
    let placement = orders::placement(ui, order).filter(|_| !shop.me.is_only_customer());
    sections.extend(placement.map(|placement| workloads::runs(ui, Some(&placement))));
    sections.extend(costs(&statements));
    sections.extend(order_steps::usage(&opened));
    sections.extend(incidents::section(&opened));
    sections.push(opened.history());
    sections.extend(order_steps::ending(&opened).await);

    let (head, mut lead) = opened.head(statements.last());
    let notice = Notice::read(&ui.live, order, found.version, history.unwrap_or_default()).await?;
    lead.extend(notice.map(|notice| {
        let is_renewed = matches!(notice.access, Access::Renewed(_));
        Block::alert(if is_renewed { Tone::Info } else { Tone::Bad }, notice.text())
    }));
    Ok(Some(Page {
        title: t!("page-order-title", order = name),
        head,
        lead,
        sections,
        ..Page::default()
    }))
}

impl Opened<'_> {
    /// Returns the head, and the message below it if the state needs one.
    fn head(&self, statement: Option<&MonthlyStatement>) -> (Head, Vec<Block>) {
        let (shop, order) = (self.shop, &self.found.order);
        let (silences, provider) = (sites::silences(shop.ui), shop.called(&order.provider));
        let state = orders::state(shop.ui, order, &silences);

        let mut meaning = view::meaning_with(order, &provider);
        let mut lines: Vec<Cell> =
            order.reason.iter().map(|reason| reason.as_str().into()).collect();
        let mut tone = state.tone.filter(|tone| *tone != Tone::Good);
        if order.refused_change().is_some() {
            (lines, tone) = (Vec::new(), Some(Tone::Warning));
        }
        match orders::health(shop.ui, order, &silences).filter(|_| !order.provider_excluded) {
            Some(Health::Down) => meaning = t!("page-means-down"),
            Some(Health::Unknown) => meaning = t!("page-means-unknown"),
            _ if order.wanted.is_some() && order.state == OrderState::Active => {
                meaning = t!("page-means-changing", provider = provider.as_str());
            }
            Some(Health::Waits) if order.state == OrderState::Active => {
                meaning = t!("page-means-waits")
            }
            _ => {}
        }

        let mut text =
            t!("page-service-of", service = shop.title(&order.entry), provider = provider);
        let has_work = self.party.is_provider && Due::of(order, now()).is_some();
        let mut lead = match tone {
            // The provider's section says the same.
            Some(Tone::Info) if has_work => Vec::new(),
            Some(tone) => vec![Block::Alert { tone, title: meaning, lines }],
            None => {
                text = format!("{text}. {meaning}");
                Vec::new()
            }
        };

        lead.extend(incidents::alert(self));

        let end = if order.serves(now()) { t!("page-order-notice") } else { t!("page-order-end") };
        let mut buttons = self.buttons().into_iter();
        let head = Head {
            state: Some(state),
            text,
            figures: self.figures(statement),
            action: buttons.next(),
            more: buttons.collect(),
            tabs: vec![
                (t!("page-overview"), &["access", "wanted", "facts", "request", "runs"]),
                (t!("page-costs"), &["costs", "usage"]),
                (t!("offer-incidents"), &["incidents"]),
                (t!("page-order-history"), &["history"]),
                (end, &["change"]),
            ],
        };
        (head, lead)
    }

    fn figures(&self, statement: Option<&MonthlyStatement>) -> Vec<(String, Cell)> {
        let order = &self.found.order;
        let plan = self.offer.and_then(|offer| offer.plan(&order.plan));
        let is_charged = order.serves(now()) || self.is_waiting();
        let monthly = plan
            .filter(|_| is_charged)
            .map(|plan| numbers::euros(plan.price(Unit::Month).unwrap_or_default()));

        let others = match statement {
            Some(one) => [
                (costs::title(one.month, one.closed), numbers::euros(one.total)),
                (t!("column-availability"), view::availability(one)),
            ],
            None => [
                (
                    t!("column-plan"),
                    plan.map_or_else(|| order.plan.to_string(), |plan| plan.summary.clone()),
                ),
                (t!("column-since"), local(order.since)),
            ],
        };
        offers::rows(
            monthly
                .map(|euros| (heading(&t!("page-price-monthly")), euros))
                .into_iter()
                .chain(others),
        )
    }

    const fn is_waiting(&self) -> bool {
        matches!(self.found.order.state, OrderState::Waiting | OrderState::Providing)
    }

    /// Returns what the user can do, the most likely first.
    fn buttons(&self) -> Vec<Cell> {
        let (Party { is_customer, is_provider }, order) = (self.party, &self.found.order);
        let (here, serves) = (path("/orders", order.name.as_str()), order.serves(now()));
        let has_access = serves && order.access.is_some() && self.keys.is_some();

        let all = [
            (
                is_provider && Due::of(order, now()).is_some(),
                t!("page-order-work"),
                "#work".to_owned(),
            ),
            (is_customer && has_access, t!("page-order-show-access"), "#access".to_owned()),
            (is_customer && serves, t!("page-order-change"), format!("{here}/change")),
            (
                is_customer && order.state.is_abandoned(),
                t!("page-order-again"),
                format!("{here}/change"),
            ),
            (is_customer && serves, t!("page-order-incident"), "#incidents".to_owned()),
            (is_customer && self.is_waiting(), t!("page-to-home"), "/".to_owned()),
            (
                is_customer && order.state == OrderState::Closed,
                t!("page-order-service"),
                "/catalogue".to_owned(),
            ),
        ];
        all.into_iter()
            .filter(|(is_shown, ..)| *is_shown)
            .map(|(_, text, to)| Cell::link(text, to))
            .collect()
    }

    fn access(&self) -> Option<Section> {
        let (shop, order) = (self.shop, &self.found.order);
        let blocks = match self.keys {
            Some(keys) => {
                let access = keys.access(order).filter(|_| order.serves(now()))?;
                // Collapsed, because others may see the screen.
                vec![Block::Details(
                    t!("page-order-show-access"),
                    vec![Block::Copyable(access.into_iter().collect())],
                )]
            }
            None if self.party.is_any() => {
                orders::missing_key(shop.ui, &shop.me, path("/orders", order.name.as_str()))
            }
            None => return None,
        };
        Some(section("access", t!("order-access"), blocks))
    }

    /// Returns what was agreed: service, prices and terms, and the sealed request.
    fn contract(&self) -> Vec<Section> {
        let (shop, order) = (self.shop, &self.found.order);
        let service = Cell::from(shop.title(&order.entry));
        let is_listed = shop.card(order.entry.as_str()).is_some();

        let mut rows = vec![
            (
                t!("page-service"),
                if is_listed {
                    service.to(path("/catalogue", order.entry.as_str()))
                } else {
                    service
                },
            ),
            (t!("page-provider"), shop.called(&order.provider).into()),
            (t!("column-customer"), shop.called(&order.customer).into()),
        ];
        let agreed = self
            .offer
            .and_then(|offer| Some(order_form::conditions(offer, offer.plan(&order.plan)?)));
        rows.extend(offers::rows(agreed.unwrap_or_default()));
        rows.extend(order.activated.map(|since| (t!("page-active-since"), local(since).into())));

        let until = if order.state == OrderState::Retained {
            t!("page-data-until")
        } else {
            t!("page-runs-until")
        };
        rows.extend(order.until.map(|at| (until, local(at).into())));

        let wanted = [t!("order-consent"), t!("order-export"), t!("offer-last-drill")];
        let is_shown =
            |name: &String| wanted.contains(name) && !(shop.is_internet && *name == wanted[0]);
        rows.extend(fact_rows(view::facts(order)).into_iter().filter(|(name, _)| is_shown(name)));

        let request = self.keys.map(|keys| match keys.request(order, &order.request) {
            Some(request) => {
                let plan = self.offer.and_then(|offer| offer.plan(&order.plan));
                Block::Facts(offers::rows(order_form::request_rows(plan, &request)))
            }
            None => Block::Text(t!("page-order-unreadable")),
        });
        let request = request.filter(|block| *block != Block::Facts(Vec::new()));
        let request =
            request.map(|block| section("request", t!("page-order-details"), vec![block]));
        [section("facts", t!("page-order-agreed"), vec![Block::Facts(rows)])]
            .into_iter()
            .chain(request)
            .collect()
    }

    /// Shows the change that the customer has asked for, beside the present order.
    fn wanted(&self) -> Option<Section> {
        let order = &self.found.order;
        let rows = |version, plan, part| {
            let offer = self.shop.published(&order.entry, Some(version)).ok()?.offer;
            let (plan, request) =
                (offer.plan(plan)?, self.keys.and_then(|keys| keys.request(order, part)));
            let request = request.map(|request| order_form::request_rows(Some(plan), &request));
            Some([order_form::conditions(&offer, plan), request.unwrap_or_default()].concat())
        };

        let wanted = order.wanted.as_ref()?;
        let before = rows(&order.version, &order.plan, &order.request)?;
        let after = rows(&wanted.version, &wanted.plan, &wanted.request)?;

        let mut blocks = vec![order_form::compared(&before, &after)];
        if self.party.is_customer && self.keys.is_some() && !wanted.approved && before != after {
            let form = order_steps::form(self.found, "undo", Vec::new(), t!("page-undo-change"));
            blocks.extend([Block::Text(t!("page-undo-change-text")), Block::Form(form)]);
        }
        Some(section("wanted", t!("order-wanted"), blocks))
    }

    fn history(&self) -> Section {
        let post = |event: &OrderEvent| Post {
            author: self.shop.called(&event.organisation),
            time: local(event.at),
            text: heading(&view::event(event)),
            is_own: self.shop.me.organisation.as_ref() == Some(&event.organisation),
        };

        let block = match self.history {
            Some([]) => Block::Text(t!("page-no-history")),
            Some(all) => Block::Thread(all.iter().rev().map(post).collect()),
            None => Block::Text(t!("page-history-unread")),
        };
        section("history", t!("page-order-history"), vec![block])
    }
}

fn costs(all: &[MonthlyStatement]) -> Option<Section> {
    let last = all.last()?;
    let by_month = all.iter().map(|one| (one.month, one.total)).collect();

    let mut blocks = vec![
        statements::sums(last),
        Block::Table(listing(t!("page-order-costs"), view::lines(last))),
    ];
    blocks.push(costs::chart(&by_month, |month| statements::address(&last.order, month)));
    Some(section("costs", t!("page-order-costs"), blocks))
}
