//! What the pages about services, orders and statements share.

use verbund_client::failure::Failure;
use verbund_model::catalogue::{Order, OrderState};
use verbund_model::resource::{OrganisationKey, UserRole};
use verbund_model::view::Kind;
use verbund_operations::services::order::key::OrderKeys;
use verbund_texts::t;
use verbund_view::orders;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Tone};
use crate::parts::me::Me;
use crate::server::input::Input;

/// Returns links to the other lists of this area.
pub fn areas(here: &str) -> Vec<Cell> {
    let all = [
        (t!("kind-catalogue"), "/catalogue"),
        (t!("kind-orders"), "/orders"),
        (t!("kind-statements"), "/statements"),
    ];
    all.into_iter().filter(|(_, to)| *to != here).map(|(text, to)| Cell::link(text, to)).collect()
}

/// An active order is not green: its state does not prove that the service runs.
pub fn state(order: &Order) -> Cell {
    let tone = match order.state {
        state if order.provider_excluded && !state.is_final() => Some(Tone::Bad),
        OrderState::Waiting | OrderState::Providing => Some(Tone::Info),
        OrderState::Ending | OrderState::Retained => Some(Tone::Warning),
        OrderState::Refused | OrderState::Failed => Some(Tone::Bad),
        OrderState::Active | OrderState::Closed | OrderState::Withdrawn => None,
    };
    Cell { tone, ..orders::state(order).into() }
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
pub fn scope<'a>(me: &'a Me, input: &Input) -> (Option<&'a verbund_model::OrgName>, Option<Field>) {
    let options = |own: &verbund_model::OrgName| {
        vec![(String::new(), own.to_string()), ("all".to_owned(), t!("page-all"))]
    };
    let (label, value) = (t!("column-organisation"), input.get("of").to_owned());
    let own = me.organisation.as_ref();
    (
        own.filter(|_| value != "all"),
        own.map(|own| Field::Choice { name: "of", label, options: options(own), value }),
    )
}
