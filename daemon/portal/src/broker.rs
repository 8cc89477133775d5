//! The Open Service Broker API 2.17 below `/v2`. An instance is an order, and each binding returns
//! its access data.
//!
//! The broker matches its paths itself. The names of stored orders are hashes of ids as they were
//! sent, and axum would decode those ids.

mod catalog;

use std::sync::Arc;

use http::{Method, StatusCode as Status};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_identity::sha256;
use verbund_model::Hash;
use verbund_model::catalogue::{OrderName, OrderState};
use verbund_model::view::Kind;
use verbund_operations::services::order::Found;
use verbund_operations::services::order::customer::{IfAbandoned, OrderSpec, Placing};
use verbund_operations::services::order::ending::{self, Request};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::request::OrderRequest;
use verbund_texts::t;

use crate::exchange::{Call, Reply, not_found};

/// The fields of all requests with a body. The specification demands that unknown ones are ignored.
#[derive(Deserialize, JsonSchema)]
pub struct Body {
    service_id: String,
    plan_id: Option<String>,
    organization_guid: Option<String>,
    space_guid: Option<String>,
    /// It replaces the two fields above.
    context: Option<Value>,
    parameters: Option<Map<String, Value>>,
}

impl Body {
    fn hash(&self) -> Hash {
        let all = json!([
            self.service_id,
            self.plan_id,
            self.organization_guid,
            self.space_guid,
            self.parameters.clone().unwrap_or_default()
        ]);
        sha256(all.to_string().as_bytes())
    }
}

pub fn error(failure: &Failure) -> Reply {
    let (status, code) = match failure.kind().unwrap_or(ProblemKind::Internal) {
        ProblemKind::Invalid | ProblemKind::UnsupportedMediaType => (Status::BAD_REQUEST, None),
        ProblemKind::VersionMismatch => (Status::UNPROCESSABLE_ENTITY, Some("ConcurrencyError")),
        // Here, 409 means that the instance exists with other attributes.
        ProblemKind::Conflict => (Status::UNPROCESSABLE_ENTITY, None),
        kind => (kind.status(), None),
    };
    refusal(status, code, failure.problem())
}

fn refusal(status: Status, code: Option<&str>, description: &str) -> Reply {
    let mut body = json!({ "description": description });
    code.into_iter().for_each(|code| body["error"] = json!(code));
    Reply::json(status, &body)
}

fn empty(status: Status) -> Reply {
    Reply::json(status, &json!({}))
}

fn accepted(operation: &str) -> Reply {
    Reply::json(Status::ACCEPTED, &json!({ "operation": operation }))
}

fn required<T: AsRef<str>>(field: &str, value: Option<T>) -> Result<T, Failure> {
    let missing =
        || Failure::new(t!("document-missing", field = field)).of_kind(ProblemKind::Malformed);
    value.filter(|value| !value.as_ref().is_empty()).ok_or_else(missing)
}

fn busy() -> Failure {
    Failure::new(t!("broker-busy")).of_kind(ProblemKind::VersionMismatch)
}

pub async fn answer(call: Arc<Call>) -> Result<Reply, Failure> {
    if call.borrowed.is_some() {
        return Ok(refusal(Status::UNAUTHORIZED, None, &t!("portal-login")));
    }
    if !call.header("x-broker-api-version").starts_with("2.") {
        return Ok(refusal(Status::PRECONDITION_FAILED, None, &t!("broker-version")));
    }

    let (method, segments) = (call.head.method.as_str(), call.segments());
    let (id, rest) = match &segments[..] {
        ["catalog"] if method == "GET" => return catalog::all(&call).await,
        ["service_instances", id, rest @ ..] if !id.is_empty() => (*id, rest),
        _ => return Err(not_found()),
    };

    let instance = Instance::read(&call, id).await?;
    if method != "GET"
        && rest.is_empty()
        && instance.parameter("accepts_incomplete").as_deref() != Some("true")
    {
        return Ok(refusal(
            Status::UNPROCESSABLE_ENTITY,
            Some("AsyncRequired"),
            &t!("broker-async"),
        ));
    }
    if method == "DELETE" {
        ["service_id", "plan_id"]
            .into_iter()
            .try_for_each(|field| required(field, instance.parameter(field)).map(drop))?;
    }

    match (method, rest) {
        ("PUT", []) => instance.provision().await,
        ("PATCH", []) => instance.update().await,
        ("GET", []) => instance.fetch().await,
        ("DELETE", []) => instance.deprovision().await,
        ("GET", ["last_operation"]) => Ok(instance.last_operation()),
        ("PUT" | "GET" | "DELETE", ["service_bindings", id]) => instance.binding(method, id).await,
        _ => Err(not_found()),
    }
}

struct Instance<'a> {
    call: &'a Call,
    name: OrderName,
    /// `None` if the client has no such order.
    found: Option<Found>,
}

impl<'a> Instance<'a> {
    async fn read(call: &'a Call, id: &str) -> Result<Self, Failure> {
        let (caller, client) = (&call.caller, call.client());
        let name_under = |login: &str| {
            let hash =
                sha256(format!("{}\n{login}\n{id}", caller.organisation).as_bytes()).to_string();
            format!("osb-{hash:.32}")
        };

        let exists =
            |login: &&String| call.mirror().version(Kind::Order, &name_under(login)).is_some();
        let own = [&caller.name].into_iter().chain(&caller.former_names).find(exists);
        let name: OrderName = name_under(own.unwrap_or(&caller.name)).parse()?;

        // The platform would take a missing instance as deleted, while the order is still billed.
        let other = call.portal.known_clients.iter().find(exists);
        if let Some(other) = other.filter(|_| own.is_none() && call.head.method == Method::DELETE) {
            let problem = t!("broker-other-client", client = other.as_str());
            return Err(Failure::new(problem).of_kind(ProblemKind::AlreadyExists));
        }

        let found = Found::find(client, &name).await?;
        let mut found = found.filter(|found| found.order.customer == caller.organisation);
        if let Some(Found { order, .. }) = &found
            && !call.shows_version(&order.entry, Some(&order.version)).await
        {
            found = None;
        }
        Ok(Self { call, name, found })
    }

    fn parameter(&self, name: &str) -> Option<String> {
        self.call.parameters().find(|(found, _)| found == name).map(|(_, value)| value)
    }

    /// Returns the order if its service can be used.
    fn serving(&self) -> Result<&Found, Failure> {
        self.found.as_ref().filter(|found| found.order.serves(now())).ok_or_else(not_found)
    }

    async fn provision(&self) -> Result<Reply, Failure> {
        let (body, client): (Body, _) = (self.call.json()?, self.call.client());
        if body.context.is_none() {
            required("organization_guid", body.organization_guid.as_ref())?;
            required("space_guid", body.space_guid.as_ref())?;
        }
        let (entry, version, plan) = catalog::find(
            self.call,
            &body.service_id,
            required("plan_id", body.plan_id.as_ref())?,
        )?;

        let hash = Some(body.hash());
        let request = OrderRequest {
            broker: hash,
            parameters: body.parameters.unwrap_or_default(),
            ..OrderRequest::default()
        };
        let spec = OrderSpec {
            customer: None,
            entry,
            version: Some(version),
            offer: None,
            plan,
            consent: [].into(),
            request,
        };

        let keys = OrderKeys::open(client).await?;
        let (name, seen) = (&self.name, self.found.as_ref());
        let order =
            match spec.place_over(client, &keys, name, seen, IfAbandoned::PlaceAgain).await? {
                Placing::New(step) => {
                    return client.write_if(*step).await.map(|_| accepted("provision"));
                }
                Placing::Exists(order) => order,
            };

        let is_same = order.customer == keys.organisation
            && keys.request(&order, &order.request).is_some_and(|request| request.broker == hash);
        Ok(match order.state {
            OrderState::Active if is_same => empty(Status::OK),
            OrderState::Providing if is_same => accepted("provision"),
            _ => refusal(Status::CONFLICT, None, &t!("broker-exists")),
        })
    }

    async fn update(&self) -> Result<Reply, Failure> {
        let (body, client): (Body, _) = (self.call.json()?, self.call.client());
        let found = self.found.as_ref().ok_or_else(not_found)?;
        let keys = OrderKeys::open(client).await?;
        let mut spec = OrderSpec::of(&found.order, &keys)
            .ok_or_else(|| Failure::new(t!("order-unreadable")).of_kind(ProblemKind::Conflict))?;
        catalog::check_service(self.call, &body.service_id, &spec.entry)?;

        // The version stays, unless the plan changes. Then it is the one whose prices the catalog
        // shows.
        if let Some(id) =
            body.plan_id.filter(|id| *id != catalog::id(self.call, &spec.entry, Some(&spec.plan)))
        {
            let (_, version, plan) = catalog::find(self.call, &body.service_id, &id)?;
            spec.switch_plan(client, version, plan).await?;
        }
        spec.request.parameters.extend(body.parameters.unwrap_or_default());

        let is_changing = found.order.wanted.is_some();
        if found.order.state != OrderState::Active {
            return Err(busy());
        }
        match spec.step(client, &keys, &self.name, Some(found)).await? {
            None if !is_changing => return Ok(empty(Status::OK)),
            None => {}
            Some(_) if is_changing => return Err(busy()),
            Some(step) => client.write_if(step).await.map(drop)?,
        }
        Ok(accepted("update"))
    }

    async fn fetch(&self) -> Result<Reply, Failure> {
        let order = &self.serving()?.order;
        if order.wanted.is_some() {
            return Err(busy());
        }
        let request = OrderKeys::open(self.call.client())
            .await?
            .request(order, &order.request)
            .unwrap_or_default();
        let (service, plan) = (
            catalog::id(self.call, &order.entry, None),
            catalog::id(self.call, &order.entry, Some(&order.plan)),
        );
        Ok(Reply::json(
            Status::OK,
            &json!({ "service_id": service, "plan_id": plan, "parameters": request.parameters }),
        ))
    }

    /// Returns the order, unless its service has stopped or has never run.
    fn remaining(&self) -> Option<&Found> {
        self.found.as_ref().filter(|found| {
            !found.order.state.is_final() && found.order.state != OrderState::Retained
        })
    }

    async fn deprovision(&self) -> Result<Reply, Failure> {
        let Some(found) = self.remaining() else { return Ok(empty(Status::GONE)) };

        // The platform names no version, and the provider may take a step at any time.
        let preview = ending::preview(&found.order, Request::End)?;
        ending::submit(self.call.client(), &preview, None, &[]).await?;
        Ok(accepted("deprovision"))
    }

    fn last_operation(&self) -> Reply {
        let operation = self.parameter("operation").unwrap_or_default();
        let Some(Found { order, .. }) = &self.found else {
            return empty(if operation == "deprovision" {
                Status::GONE
            } else {
                Status::NOT_FOUND
            });
        };

        let state = match order.state {
            OrderState::Refused | OrderState::Failed | OrderState::Withdrawn
                if operation != "deprovision" =>
            {
                "failed"
            }
            _ if self.remaining().is_none() && matches!(&*operation, "provision" | "update") => {
                "failed"
            }
            _ if self.remaining().is_none() => "succeeded",
            OrderState::Active if order.wanted.is_some() => "in progress",
            // An active order has a reason only if its last change was refused.
            OrderState::Active if order.reason.is_some() && operation != "provision" => "failed",
            OrderState::Active => "succeeded",
            _ => "in progress",
        };

        let description =
            order.reason.clone().unwrap_or_else(|| verbund_view::orders::meaning(order));
        Reply::json(Status::OK, &json!({ "state": state, "description": description }))
    }

    async fn binding(&self, method: &str, id: &str) -> Result<Reply, Failure> {
        let (store, name) = (&self.call.portal.store, self.name.as_str());
        let stored = store.binding(name, id)?;

        let status = match (method, stored) {
            ("DELETE", None) => return Ok(empty(Status::GONE)),
            ("DELETE", Some(_)) => {
                return store.set_binding(name, id, None).map(|()| empty(Status::OK));
            }
            ("GET", stored) => stored.map(|_| Status::OK).ok_or_else(not_found)?,
            (_, stored) => {
                let (body, order): (Body, _) = (self.call.json()?, &self.serving()?.order);
                catalog::check_service(self.call, &body.service_id, &order.entry)?;
                let plan = required("plan_id", body.plan_id.as_ref())?;
                if *plan != catalog::id(self.call, &order.entry, Some(&order.plan)) {
                    catalog::find(self.call, &body.service_id, plan)?;
                }
                match stored {
                    Some(stored) if stored == body.hash().to_string() => Status::OK,
                    Some(_) => return Ok(refusal(Status::CONFLICT, None, &t!("broker-exists"))),
                    None => store
                        .set_binding(name, id, Some(&body.hash().to_string()))
                        .map(|()| Status::CREATED)?,
                }
            }
        };

        let access = OrderKeys::open(self.call.client())
            .await?
            .access(&self.serving()?.order)
            .ok_or_else(busy)?;
        Ok(Reply::json(status, &json!({ "credentials": access })))
    }
}
