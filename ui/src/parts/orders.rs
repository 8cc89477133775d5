//! What the pages about services, orders and statements share.

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::OrgName;
use verbund_model::catalogue::{Order, OrderState};
use verbund_model::resource::{OrganisationKey, Placement, UserRole};
use verbund_model::view::Kind;
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::t;
use verbund_view::orders;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Tone};
use crate::parts::health::{self, Health};
use crate::parts::me::Me;
use crate::server::input::Input;

/// Returns the tabs of this area. Customers have them in the navigation.
pub fn areas(me: &Me, here: &str) -> Option<Block> {
    let all = [
        (t!("kind-catalogue"), "/catalogue"),
        (t!("kind-orders"), "/orders"),
        (t!("page-costs"), "/statements"),
    ];
    let tab =
        |(text, to): (String, &str)| if to == here { text.into() } else { Cell::link(text, to) };
    (!me.is_only_customer()).then(|| Block::Tabs(all.into_iter().map(tab).collect()))
}

/// Returns the placement of the workload that provides an order's service.
pub fn placement(ui: &WebUi, order: &Order) -> Option<std::sync::Arc<Placement>> {
    let workload = order.shared_workload.as_ref().or(order.has_workload.then_some(&order.name))?;
    ui.live.one_typed(Kind::Placement, workload.as_str()).filter(|_| !order.state.is_final())
}

/// Returns whether an order's service runs. `None` if it should not, or nobody measures it.
pub fn health(ui: &WebUi, order: &Order, silences: &Silences) -> Option<Health> {
    let placement = placement(ui, order).filter(|_| order.serves(now()))?;
    Some(health::of(Some(&placement), silences).0)
}

/// Only an order whose workload is ready is green.
pub fn state(ui: &WebUi, order: &Order, silences: &Silences) -> Cell {
    let (text, health) = (orders::state(order), health(ui, order, silences));
    let tone = match (order.state, health) {
        (state, _) if order.provider_excluded && !state.is_final() => Some(Tone::Bad),
        (_, Some(Health::Down)) => return Cell::marked(Tone::Bad, t!("page-service-down")),
        (_, Some(Health::Unknown)) => {
            return Cell::marked(Tone::Warning, t!("page-service-unknown"));
        }
        (OrderState::Providing, _) if orders::is_overdue(order) => Some(Tone::Warning),
        (OrderState::Waiting | OrderState::Providing, _) => Some(Tone::Info),
        (OrderState::Ending | OrderState::Retained, _) => Some(Tone::Warning),
        (OrderState::Refused | OrderState::Failed, _) => Some(Tone::Bad),
        (OrderState::Active, _) if order.wanted.is_some() => Some(Tone::Info),
        (OrderState::Active, Some(Health::Waits)) => {
            return Cell::marked(Tone::Warning, t!("page-service-waits"));
        }
        (OrderState::Active, Some(_)) => Some(Tone::Good),
        (OrderState::Active | OrderState::Closed | OrderState::Withdrawn, _) => None,
    };
    Cell { tone, ..text.into() }
}

fn stored_key(ui: &WebUi, me: &Me) -> Option<std::sync::Arc<OrganisationKey>> {
    ui.live.one_typed(Kind::OrganisationKey, me.organisation.as_ref()?.as_str())
}

/// Returns the keys of the user's organisation, if the user holds them. Does not wait for a site.
pub async fn keys(ui: &WebUi, me: &Me) -> Result<Option<OrderKeys>, Failure> {
    match stored_key(ui, me) {
        Some(stored) => OrderKeys::of(&ui.client, &stored).await,
        None => Ok(None),
    }
}

/// Returns the form that gets the key for orders, if the user has a role that needs it, but does
/// not hold it.
pub fn missing_key(ui: &WebUi, me: &Me, back: String) -> Vec<Block> {
    let needs = me.has(UserRole::CloudServiceKunde) || me.has(UserRole::CloudServiceAnbieter);
    if !needs || stored_key(ui, me).is_some_and(|stored| stored.holders.contains_key(&ui.key)) {
        return Vec::new();
    }
    if me.is_visitor {
        return vec![Block::alert(Tone::Warning, t!("page-portal-key-missing"))];
    }
    vec![Block::alert(Tone::Warning, t!("page-order-key-missing")), key_form(me, back)]
}

pub fn key_form(me: &Me, back: String) -> Block {
    let button = if me.has(UserRole::Administrator) {
        t!("page-order-key-share")
    } else {
        t!("page-order-key-ask")
    };
    Block::Form(Form {
        action: "/order-key".to_owned(),
        fields: vec![Field::Hidden("back", back)],
        button,
        ..Form::default()
    })
}

/// Returns the organisation whose orders or statements a list shows, and the field that chooses
/// between those and all.
pub fn scope<'a>(me: &'a Me, input: &Input) -> (Option<&'a OrgName>, Option<Field>) {
    let own = me.organisation.as_ref();
    if me.is_visitor {
        return (own, None);
    }

    let options = vec![(String::new(), t!("page-own")), ("all".to_owned(), t!("page-all"))];
    let (label, value) = (t!("column-organisation"), input.get("of").to_owned());
    (
        own.filter(|_| value != "all"),
        own.map(|_| Field::Choice { name: "of", label, options, value }),
    )
}
