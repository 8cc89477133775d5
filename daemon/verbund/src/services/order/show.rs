//! Shows services, orders and statements, with what the stored resources lack.

use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, now, say};
use verbund_model::catalogue::{MonthlyStatement, Order, OrderEvent, OrderName};
use verbund_model::resource::Incident;
use verbund_model::view::{Kind, Resource};
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::members::checklist::access::Notice;
use verbund_operations::services::catalogue::Entry;
use verbund_operations::services::catalogue::facts::FactSources;
use verbund_operations::services::order::Found;
use verbund_operations::services::order::history::{self, Message};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::statement::{self, Requests};
use verbund_texts::{happened, local, t};
use verbund_view::{Table, clean_text, focus, offers, orders};

use crate::output::print_bytes;

/// Returns the reader's keys if the reader's organisation is a party to the order. Says why, if the
/// reader lacks them.
async fn keys(client: &Client, order: &Order) -> Option<OrderKeys> {
    let own = client.own_organisation().await.inspect_err(say_sealed).ok()?;
    own.filter(|own| [&order.customer, &order.provider].contains(&own))?;
    OrderKeys::open(client).await.inspect_err(say_sealed).ok()
}

fn say_sealed(failure: &Failure) {
    say(&t!("order-stays-sealed", reason = failure.problem()));
}

/// Replaces the sealed parts of an order by their content, if the reader can open them.
pub async fn unseal(client: &Client, resource: &mut Resource) -> Result<(), Failure> {
    keys(client, &from_resource(resource)?).await.map_or(Ok(()), |keys| keys.unseal(resource))
}

/// Describes an order with its requests, as a person must see it before approving it.
pub async fn summary(client: &Client, order: &Order) -> String {
    with_requests(order, keys(client, order).await.as_ref())
}

fn with_requests(order: &Order, keys: Option<&OrderKeys>) -> String {
    let mut text = format!("{}\n\n{}", orders::meaning(order), orders::facts(order).render());
    let wanted = order.wanted.iter().map(|wanted| (t!("order-wanted"), &wanted.request));
    for (title, part) in [(t!("order-request"), &order.request)].into_iter().chain(wanted) {
        if let Some(request) = keys.and_then(|keys| keys.request(order, part)) {
            text += &section(&title, &orders::request(&request));
        }
    }
    text
}

fn section(title: &str, table: &Table) -> String {
    format!("\n{title}:\n{}", table.render())
}

/// Describes a service, an order or a statement. Returns `None` for other resources, and for
/// drafts.
pub async fn described(client: &Client, resource: &Resource) -> Result<Option<String>, Failure> {
    Ok(match resource.kind {
        Kind::CatalogueEntry => service(client, &from_resource(resource)?).await?,
        Kind::Order => Some(order(client, &Found::of(resource)?).await?),
        Kind::Statement => Some(costs(&from_resource(resource)?)),
        _ => None,
    })
}

async fn service(client: &Client, entry: &Entry) -> Result<Option<String>, Failure> {
    let Some(offer) = &entry.offer else { return Ok(None) };
    let facts = FactSources::read(client, Some(&entry.name)).await?.of(entry, offer);
    Ok(Some(
        clean_text(&format!("{}\n{}\n\n", offer.title, offer.summary))
            + &offers::service(offer, &facts).render()
            + &format!("\n{}\n", t!("offer-digest", digest = entry.digest.to_string()))
            + &section(&t!("offer-plans"), &offers::plans(offer))
            + &section(&t!("offer-service-level"), &offers::service_level(offer, &facts))
            + &section(&t!("page-provider"), &offers::provider(offer, &facts)),
    ))
}

async fn order(client: &Client, Found { order, version }: &Found) -> Result<String, Failure> {
    let keys = keys(client, order).await;
    let events = history::read(client, &order.name).await?;
    let notice = Notice::read(client, order, *version, &events).await?;

    let mut text = notice.map(|notice| format!("! {}\n\n", notice.text())).unwrap_or_default();
    text += &with_requests(order, keys.as_ref());
    match keys.as_ref().map(|keys| keys.access(order)) {
        Some(Some(access)) => {
            let mut table = Table::plain();
            access.into_iter().for_each(|(name, value)| table.row(vec![name, value]));
            text += &section(&t!("order-access"), &table);
        }
        Some(None) => {}
        None => text += &format!("\n{}\n", t!("order-is-sealed")),
    }

    text += &incidents(client, order, &events, keys.as_ref()).await?;

    let mut steps = Table::plain();
    for event in events.iter().filter(|event| event.message.is_none()) {
        steps.row(vec![local(event.at), author(event), orders::event(event)]);
    }
    if events.iter().any(|event| event.message.is_none()) {
        text += &section(&t!("order-history"), &steps);
    }

    let all = client
        .selected(Kind::Statement, &format!("spec.order={}", order.name), |_: &MonthlyStatement| {
            true
        })
        .await?;
    Ok(all.last().map_or_else(|| text.clone(), |last| format!("{text}\n{}", costs(last))))
}

fn author(event: &OrderEvent) -> String {
    format!("{}/{}", event.organisation, event.author)
}

/// Describes the open incidents of an order, with the messages that the keys can open.
async fn incidents(
    client: &Client,
    order: &Order,
    events: &[OrderEvent],
    keys: Option<&OrderKeys>,
) -> Result<String, Failure> {
    let selector = format!("spec.workload={}", order.name);
    let open = client.selected(Kind::Incident, &selector, |one: &Incident| !one.resolved).await?;

    let mut table = Table::plain();
    for incident in &open {
        table.row(vec![incident.name.to_string(), happened(&incident.reason)]);
        for Message { event, text, .. } in
            history::conversation(order, events, &incident.name, keys)
        {
            let said = text.map(|text| format!("{} {}: {text}", local(event.at), author(event)));
            said.into_iter().for_each(|said| table.row(vec![String::new(), said]));
        }
    }
    Ok(if open.is_empty() { String::new() } else { section(&t!("offer-incidents"), &table) })
}

fn costs(stored: &MonthlyStatement) -> String {
    let statement = statement::at(stored, now());
    format!("{}\n{}", orders::sums(&statement).render(), orders::lines(&statement).render())
}

/// Prints statements in the format FOCUS.
pub async fn print_csv(client: &Client, resources: &[Resource]) -> Result<(), Failure> {
    let statements =
        resources.iter().map(from_resource).collect::<Result<Vec<MonthlyStatement>, _>>()?;

    // The order key needs the passphrase, and scripts that only read do not have one.
    let mut requests = Requests::new();
    if client.can_sign_unattended()
        && let Ok(keys) = OrderKeys::open(client).await.inspect_err(say_sealed)
    {
        let named: BTreeSet<&OrderName> = statements.iter().map(|one| &one.order).collect();
        let orders =
            client.selected(Kind::Order, "", |one: &Order| named.contains(&one.name)).await?;
        requests = statement::requests(&keys, orders.into_iter()).await;
    } else if !statements.is_empty() {
        say(&t!("statements-without-requests"));
    }
    print_bytes(&focus::csv(client, &statements, &requests).await?)
}
