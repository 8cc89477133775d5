//! The incidents of an order, each as a conversation that only customer and provider can read.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::catalogue::{IncidentMessage, Order};
use verbund_model::resource::Incident;
use verbund_model::view::{Kind, Resource};
use verbund_operations::services::order::history::{self, Draft, Message, Party};
use verbund_texts::{happened, local, local_of, t};

use crate::html::{Block, Cell, Field, Post, Section, Tone};
use crate::pages::services::order::Opened;
use crate::pages::services::order_steps::form;
use crate::parts::shop::Shop;
use crate::parts::{self, heading};
use crate::server::input::Input;

/// The number of closed incidents shown.
const SHOWN: usize = 20;

/// Returns the incidents of an order, the newest first.
pub fn of(shop: &Shop<'_>, order: &Order) -> Vec<(Arc<Resource>, Incident)> {
    let mut all = shop.ui.live.of_workload(Kind::Incident, order.name.as_str());
    all.sort_by(|one, other| other.metadata.created.cmp(&one.metadata.created));

    let all = all
        .into_iter()
        .filter_map(|one| from_resource::<Incident>(&one).ok().map(|incident| (one, incident)));
    // After a withdrawn order, another organisation may have a workload of its name.
    all.filter(|(_, incident)| incident.organisation == order.provider).collect()
}

/// Points to the open incidents, because their tab is not the first.
pub fn alert(opened: &Opened<'_>) -> Option<Block> {
    let count = opened.incidents.iter().filter(|(_, incident)| !incident.resolved).count();
    (count > 0).then(|| Block::Alert {
        tone: Tone::Warning,
        title: t!("page-has-incidents", count = count),
        lines: vec![Cell::link(t!("page-to-incidents"), "#incidents")],
    })
}

pub fn section(opened: &Opened<'_>) -> Option<Section> {
    let order = &opened.found.order;
    let (closed, open): (Vec<_>, Vec<_>) =
        opened.incidents.iter().partition(|(_, incident)| incident.resolved);

    let mut blocks = Vec::new();
    if opened.party.is_customer && !order.state.is_final() {
        blocks.push(Block::Details(t!("page-order-incident"), vec![report_form(opened)]));
    }
    if open.is_empty() {
        blocks.push(Block::Text(t!("page-no-open-incident")));
    }

    for (resource, incident) in &open {
        let promise = opened.offer.map(|offer| {
            let level = &offer.service;
            Cell::from(t!(
                "page-incident-promise",
                reaction = level.reaction_minutes,
                recovery = level.recovery_minutes,
                hours = level.hours.as_str()
            ))
        });
        let title = t!("page-incident-since", at = local_of(&resource.metadata.created));
        blocks.push(Block::Alert {
            tone: Tone::Warning,
            title,
            lines: promise.into_iter().collect(),
        });
        blocks.push(thread(opened, resource, incident));
        blocks.extend(reply_form(opened, incident));
    }
    for (resource, incident) in closed.iter().take(SHOWN) {
        let title = t!("page-incident-closed", at = local_of(&resource.metadata.created));
        blocks.push(Block::Details(title, vec![thread(opened, resource, incident)]));
    }

    let is_shown = order.activated.is_some() || !order.state.is_final() || !closed.is_empty();
    is_shown.then(|| parts::section("incidents", t!("offer-incidents"), blocks))
}

fn thread(opened: &Opened<'_>, resource: &Resource, incident: &Incident) -> Block {
    let (shop, order) = (opened.shop, &opened.found.order);
    let post = |message: Message<'_>| {
        let text = message.text.unwrap_or_else(|| t!("page-message-sealed"));
        Post {
            author: shop.called(&message.event.organisation),
            time: local(message.event.at),
            text: if message.closes {
                format!("{text}\n{}", t!("page-message-closes"))
            } else {
                text
            },
            is_own: if message.party == Party::Customer {
                opened.party.is_customer
            } else {
                opened.party.is_provider
            },
        }
    };
    let messages = history::conversation(
        order,
        opened.history.unwrap_or_default(),
        &incident.name,
        opened.keys,
    );

    let reason = match incident.reason.as_str() {
        IncidentMessage::REASON => messages.is_empty().then(|| t!("page-history-unread")),
        // The reasons of the federation name clusters.
        _ if shop.is_internet => Some(t!("page-incident-recorded")),
        reason => Some(heading(&happened(reason))),
    };
    let time = local_of(&resource.metadata.created);
    let first = reason.map(|text| Post { author: String::new(), time, text, is_own: false });
    Block::Thread(first.into_iter().chain(messages.into_iter().map(post)).collect())
}

fn text_field(label: String) -> Field {
    Field::Message { name: "text", label, hint: t!("page-message-hint"), value: String::new() }
}

fn report_form(opened: &Opened<'_>) -> Block {
    let field = text_field(t!("page-order-incident-what"));
    let fields = vec![Field::Hidden("incident", String::new()), field];
    Block::Form(form(opened.found, "message", fields, t!("page-send-report")))
}

fn reply_form(opened: &Opened<'_>, incident: &Incident) -> Option<Block> {
    let mut fields = vec![Field::Hidden("incident", incident.name.to_string())];

    fields.push(text_field(t!("page-your-message")));
    // The federation closes its own incidents when their cause is gone.
    if verbund_machine::is_from_person(incident) {
        fields.push(Field::Tick { name: "closes", label: t!("page-incident-is-over") });
    }
    opened
        .party
        .is_any()
        .then(|| Block::Form(form(opened.found, "message", fields, t!("page-send-message"))))
}

/// Sends the message of a submitted form. It opens an incident unless it names one.
pub async fn send(shop: &Shop<'_>, order: &Order, form: &Input) -> Result<(), Failure> {
    let incident =
        (!form.get("incident").is_empty()).then(|| form.parse("incident")).transpose()?;
    let is_provider =
        shop.party(&order.customer, &order.provider).is_provider && incident.is_some();
    let party = if is_provider { Party::Provider } else { Party::Customer };

    let draft =
        Draft { party, incident, text: form.get("text").to_owned(), closes: form.has("closes") };
    let (step, incident) =
        history::write(&shop.ui.client, order, draft).await.map_err(|failure| {
            match failure.kind() {
                Some(verbund_api::ProblemKind::Invalid) => form.blame("text", failure),
                _ => failure,
            }
        })?;

    let accepted = shop.ui.write_if(step).await?;
    shop.ui.live.reach_accepted(Kind::Incident, incident.as_str(), &accepted).await;
    let other = if is_provider { &order.customer } else { &order.provider };
    shop.ui.results.tell(Tone::Good, t!("page-message-sent", to = shop.called(other)));
    Ok(())
}
