//! Reads services, and lists orders and statements in pages.

use std::sync::Arc;

use http::StatusCode;
use http::header::LINK;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{escape, from_resource, now};
use verbund_model::CatalogueName;
use verbund_model::catalogue::MonthlyStatement;
use verbund_model::resource::{SignIn, UserRole};
use verbund_model::view::{Kind, Resource};
use verbund_operations::services::catalogue::Entry;
use verbund_operations::services::catalogue::facts::FactSources;
use verbund_operations::services::order::{Found, statement};
use verbund_texts::t;
use verbund_view::focus;

use super::wire::{ListQuery, MAX_PAGE, Order, Page, Party, Service, Statement};
use crate::exchange::{Call, Reply, not_found};

pub const CSV: &str = "text/csv";

/// A page of resources, with the index of the state.
pub struct Listed {
    pub resources: Vec<Resource>,
    next: Option<String>,
    index: u64,
}

impl Listed {
    /// Reads the page that a request asks for. Of orders and statements, it has only those of the
    /// client.
    pub async fn read(call: &Call, kind: Kind) -> Result<Self, Failure> {
        let query: ListQuery = call.query()?;
        let limit = query.limit.unwrap_or(MAX_PAGE);
        let bad = |problem| Err(Failure::new(problem).of_kind(ProblemKind::BadQuery));
        if !(1..=MAX_PAGE).contains(&limit) {
            return bad(t!("problem-query-limit", max = MAX_PAGE));
        }

        match (kind, query.role) {
            (Kind::CatalogueEntry, _) => {}
            (Kind::Order | Kind::Statement, Some(Party::Provider)) => {
                call.needs(&[UserRole::CloudServiceAnbieter])?
            }
            (Kind::Order | Kind::Statement, _) => call.needs(&[UserRole::CloudServiceKunde])?,
            _ => call.needs(&SignIn::ROLES)?,
        }

        let own = &call.caller.organisation;
        let selector = match (kind, query.role, query.month) {
            (Kind::Order, Some(Party::Provider), None) => format!("status.provider={own}"),
            (Kind::Order, _, None) => format!("spec.customer={own}"),
            (Kind::Statement, role, month) => {
                let party = if role == Some(Party::Provider) { "provider" } else { "customer" };
                format!(
                    "spec.{party}={own}{}",
                    month.map(|month| format!(",spec.month={month}")).unwrap_or_default()
                )
            }
            (_, None, None) => String::new(),
            _ => return bad(t!("portal-query-other")),
        };

        let after = query.next.as_deref().filter(|next| !next.is_empty());
        // A token that no page has returned still fits the description.
        let read =
            call.client().page(kind, &selector, limit, after).await.map_err(
                |failure| match failure.kind() {
                    Some(ProblemKind::BadQuery) => failure.of_kind(ProblemKind::Invalid),
                    _ => failure,
                },
            )?;
        Ok(Self { resources: read.value.0, next: read.value.1, index: read.index })
    }

    pub fn reply<T: serde::Serialize>(self, items: Vec<T>) -> Reply {
        Reply::json(StatusCode::OK, &Page { items, next: self.next }).at(self.index)
    }
}

/// Returns `None` for an entry that portals do not show.
fn shown(call: &Call, known: &FactSources, entry: Entry) -> Option<Service> {
    let offer =
        entry.offer.as_deref().filter(|offer| call.shows(offer) && known.is_offered(&entry))?;
    Some(Service {
        facts: known.of(&entry, offer),
        offer: offer.clone(),
        digest: entry.digest,
        name: entry.name,
    })
}

pub async fn services(call: Arc<Call>) -> Result<Reply, Failure> {
    let (listed, known) = (
        Listed::read(&call, Kind::CatalogueEntry).await?,
        FactSources::read(call.mirror(), None).await?,
    );
    let entries = listed.resources.iter().map(from_resource).collect::<Result<Vec<Entry>, _>>()?;
    Ok(listed.reply(entries.into_iter().filter_map(|entry| shown(&call, &known, entry)).collect()))
}

pub async fn service(call: Arc<Call>) -> Result<Reply, Failure> {
    let name: CatalogueName = call.name()?;
    let read =
        call.client().get(Kind::CatalogueEntry, name.as_str()).await?.ok_or_else(not_found)?;
    let known = FactSources::read(call.mirror(), Some(&name)).await?;
    let service = shown(&call, &known, from_resource(&read.value)?).ok_or_else(not_found)?;
    Ok(Reply::json(StatusCode::OK, &service).at(read.index))
}

pub async fn orders(call: Arc<Call>) -> Result<Reply, Failure> {
    let (listed, mut items) = (Listed::read(&call, Kind::Order).await?, Vec::new());
    for resource in &listed.resources {
        let found = Found::of(resource)?;
        if call.shows_version(&found.order.entry, Some(&found.order.version)).await {
            items.push(Order::of(found, None));
        }
    }
    Ok(listed.reply(items))
}

pub async fn statements(call: Arc<Call>) -> Result<Reply, Failure> {
    let (listed, now, mut all) = (Listed::read(&call, Kind::Statement).await?, now(), Vec::new());
    for resource in &listed.resources {
        let stored: MonthlyStatement = from_resource(resource)?;
        if call.shows_order(&stored.order).await {
            all.push(statement::at(&stored, now).into_owned());
        }
    }
    if !call.header("accept").contains(CSV) {
        return Ok(listed.reply(all.into_iter().map(Statement::from).collect()));
    }

    let mirror = call.mirror();
    let orders = all.iter().filter_map(|one| mirror.one_typed(Kind::Order, one.order.as_str()));
    let requests = match call.caller.keys().await? {
        Some(keys) => {
            statement::requests(
                &keys,
                orders
                    .filter(|order| call.is_party(order))
                    .inspect(|order| call.note_opened(order.name.as_str())),
            )
            .await
        }
        None => statement::Requests::new(),
    };
    let csv = focus::csv(mirror, &all, &requests).await?;
    let reply =
        Reply::bytes(StatusCode::OK, &format!("{CSV}; charset=utf-8"), csv).at(listed.index);
    let Some(next) = listed.next else { return Ok(reply) };
    let same = call.parameters().filter(|(name, _)| name != "continue");
    let query: String =
        same.map(|(name, value)| format!("{}={}&", escape(&name), escape(&value))).collect();
    Ok(reply
        .header(LINK, &format!("</v1/statements?{query}continue={}>; rel=\"next\"", escape(&next))))
}
