//! The services and plans that a broker offers. Its platforms expect that no person must approve,
//! and that they can delete an instance at any time.

use std::sync::Arc;

use http::StatusCode;
use serde_json::{Value, json};
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_identity::sha256;
use verbund_model::catalogue::{Approval, Decimal, LifeCycle, Offer, OfferVersion, ServicePlan};
use verbund_model::resource::Organisation;
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, PlanName};
use verbund_operations::services::catalogue::Entry;
use verbund_operations::services::order::key;
use verbund_texts::t;

use crate::exchange::{Call, Reply};

/// Returns the id of a service or of its plan: a UUID of version 8, from SHA-256 over the
/// federation's id and the names.
pub fn id(call: &Call, entry: &CatalogueName, plan: Option<&PlanName>) -> String {
    let names = format!(
        "{}\n{entry}\n{}",
        call.client().context().federation,
        plan.map_or("", PlanName::as_str)
    );
    let mut hash = sha256(names.as_bytes());
    hash.0[6] = hash.0[6] & 0x0f | 0x80;
    hash.0[8] = hash.0[8] & 0x3f | 0x80;
    let hex = hash.to_string();
    [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..32]].join("-")
}

fn plans(offer: &Offer) -> impl Iterator<Item = &ServicePlan> {
    let can_end = offer.terms.minimum_months == 0 && offer.terms.notice_days == 0;
    offer.plans.iter().filter(move |plan| can_end && plan.approval == Approval::Automatic)
}

/// Returns the entries that can be ordered here.
fn offered(call: &Call) -> impl Iterator<Item = (Arc<Entry>, Arc<Offer>)> {
    let (mirror, now) = (call.mirror(), now());
    mirror.typed::<Entry>(Kind::CatalogueEntry).into_iter().filter_map(move |entry| {
        let offer = entry
            .offer
            .clone()
            .filter(|offer| call.shows(offer) && offer.life_cycle(now) == LifeCycle::Orderable)?;
        let provider =
            mirror.one_typed::<Organisation>(Kind::Organisation, entry.provider.as_str())?;
        (provider.standing.is_member() && plans(&offer).count() > 0).then_some((entry, offer))
    })
}

fn unknown(field: &str) -> Failure {
    Failure::new(t!("broker-unknown", field = field)).of_kind(ProblemKind::Malformed)
}

pub fn check_service(call: &Call, service: &str, entry: &CatalogueName) -> Result<(), Failure> {
    if service == id(call, entry, None) { Ok(()) } else { Err(unknown("service_id")) }
}

/// Returns the entry, its version and the plan with these ids.
pub fn find(
    call: &Call,
    service: &str,
    plan: &str,
) -> Result<(CatalogueName, OfferVersion, PlanName), Failure> {
    let (entry, offer) = offered(call)
        .find(|(entry, _)| id(call, &entry.name, None) == service)
        .ok_or_else(|| unknown("service_id"))?;
    let plan = plans(&offer)
        .find(|one| id(call, &entry.name, Some(&one.name)) == plan)
        .ok_or_else(|| unknown("plan_id"))?;
    Ok((entry.name.clone(), offer.version.clone(), plan.name.clone()))
}

pub async fn all(call: &Call) -> Result<Reply, Failure> {
    // The mirror does not notice that the client's key was revoked.
    key::user(call.client()).await?;
    let service = |(entry, offer): (Arc<Entry>, Arc<Offer>)| {
        json!({
            "id": id(call, &entry.name, None),
            "name": entry.name,
            "description": offer.summary,
            "tags": [offer.category],
            "bindable": true,
            "instances_retrievable": true,
            "bindings_retrievable": true,
            "plan_updateable": true,
            "metadata": {"displayName": offer.title, "providerDisplayName": entry.provider, "documentationUrl": offer.documentation},
            "plans": plans(&offer).map(|one| plan(call, &entry.name, one)).collect::<Vec<_>>(),
        })
    };
    Ok(Reply::json(
        StatusCode::OK,
        &json!({ "services": offered(call).map(service).collect::<Vec<_>>() }),
    ))
}

fn plan(call: &Call, entry: &CatalogueName, plan: &ServicePlan) -> Value {
    let mut create = json!(plan.parameters);
    create["$schema"] = json!("http://json-schema.org/draft-04/schema#");
    create["additionalProperties"] = json!(false);
    // An update has only the parameters that change.
    let mut update = create.clone();
    update.as_object_mut().map(|schema| schema.remove("required"));
    json!({
        "id": id(call, entry, Some(&plan.name)),
        "name": plan.name,
        "description": plan.summary,
        "free": plan.prices.iter().all(|price| price.euros == Decimal::ZERO),
        "metadata": {"bullets": [verbund_view::numbers::prices(&plan.prices)]},
        "schemas": {"service_instance": {"create": {"parameters": create}, "update": {"parameters": update}}},
    })
}
