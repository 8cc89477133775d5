//! The description of the JSON API (OpenAPI 3.1), generated from the types in `wire`.

use std::sync::LazyLock;

use serde_json::{Value, json};
use verbund_api::description::{Description, Operation, finish};
use verbund_api::{ProblemDocument, ProblemKind as P};
use verbund_model::catalogue::OrderName;
use verbund_model::{CatalogueName, TicketName};
use verbund_operations::members::job::{NewSignIn, SignedIn};

use super::lists::CSV;
use super::wire::{
    CloseQuery, ListQuery, NewMessage, NewOrder, NewTicket, Order, OrderPatch, Page, PlaceQuery,
    Provided, Reason, Service, Statement, StepQuery, Ticket, Usage,
};
use crate::sign_in::jobs;

pub static DOCUMENT: LazyLock<Value> = LazyLock::new(document);

const INDEX: &[&str] = &["Verbund-Index"];
const READING: &[P] =
    &[P::Unauthenticated, P::NotAuthorised, P::TooManyRequests, P::NoQuorum, P::Internal];
const WRITING: &[P] = &[
    P::NotFound,
    P::Conflict,
    P::AlreadyExists,
    P::Invalid,
    P::NotEnabled,
    P::TooLarge,
    P::VersionMismatch,
    P::Suspended,
    P::OutcomeUnknown,
];

fn list<T: schemars::JsonSchema>(operation: Operation<'_>) -> Operation<'_> {
    operation
        .problems(READING)
        .problems(&[P::Invalid])
        .query::<ListQuery>()
        .answers::<Page<T>>(200, "A page.", INDEX)
}

fn writing(operation: Operation<'_>) -> Operation<'_> {
    operation.problems(READING).problems(WRITING)
}

fn step(operation: Operation<'_>) -> Operation<'_> {
    let operation =
        writing(operation).path::<OrderName>("name", "Name of the order.").query::<StepQuery>();
    operation.answers::<Order>(200, "The order after the step.", INDEX)
}

fn creating<B: schemars::JsonSchema, T: schemars::JsonSchema>(
    operation: Operation<'_>,
) -> Operation<'_> {
    let operation = writing(operation).body::<B>().answers::<T>(201, "It was created.", INDEX);
    operation.answers::<T>(200, "It exists with this name and content. Nothing has changed.", INDEX)
}

fn orders(to: &mut Description) {
    let summary = "Lists the client's orders, without their sealed parts.";
    list::<Order>(to.get("/v1/orders", "listOrders", "orders", summary)).without("month").end();
    creating::<NewOrder, Order>(to.post("/v1/orders", "placeOrder", "orders", "Places an order."))
        .query::<PlaceQuery>()
        .end();

    to.get(
        "/v1/orders/{name}",
        "getOrder",
        "orders",
        "Returns an order with its request and access data.",
    )
    .path::<OrderName>("name", "Name of the order.")
    .problems(READING)
    .problems(&[P::NotFound])
    .answers::<Order>(200, "The order.", INDEX)
    .end();
    step(to.patch("/v1/orders/{name}", "changeOrder", "orders", "Changes an order."))
        .body::<OrderPatch>()
        .end();
    step(to.delete(
        "/v1/orders/{name}",
        "endOrder",
        "orders",
        "Withdraws an order, or gives notice. The order stays readable.",
    ))
    .end();

    for (path, id, tag, summary) in [
        (
            "release-data",
            "releaseData",
            "orders",
            "Lets the provider delete the retained data now.",
        ),
        ("approve", "approveOrder", "providing", "Approves an order or its change."),
        ("refuse", "refuseOrder", "providing", "Refuses an order or its change."),
        (
            "provided",
            "reportProvided",
            "providing",
            "Reports that the service is set up or changed, or replaces its access data.",
        ),
        (
            "usage",
            "reportUsage",
            "providing",
            "Reports the quantity of a unit that the federation does not measure.",
        ),
        ("terminate", "terminateOrder", "providing", "Gives notice as the provider."),
        (
            "stopped",
            "reportStopped",
            "providing",
            "Reports that the service has stopped, and that its data is kept.",
        ),
        ("cleared", "reportCleared", "providing", "Reports that the data is deleted."),
    ] {
        let operation = step(to.post(&format!("/v1/orders/{{name}}/{path}"), id, tag, summary));
        match path {
            "refuse" | "terminate" => operation.body::<Reason>(),
            "provided" => operation.body::<Provided>(),
            "usage" => operation.body::<Usage>(),
            _ => operation,
        }
        .end();
    }
}

fn describe(to: &mut Description) {
    to.answer::<ProblemDocument>();

    let summary = "Lists the services in the catalogue.";
    list::<Service>(to.get("/v1/catalogue", "listServices", "catalogue", summary))
        .without("role")
        .without("month")
        .end();
    to.get("/v1/catalogue/{name}", "getService", "catalogue", "Returns one service.")
        .path::<CatalogueName>("name", "Name of the entry.")
        .problems(READING)
        .problems(&[P::NotFound])
        .answers::<Service>(200, "The service.", INDEX)
        .end();

    orders(to);
    list::<Statement>(to.get(
        "/v1/statements",
        "listStatements",
        "statements",
        "Lists the client's monthly statements.",
    ))
    .more("With `Accept: text/csv`, the answer has the format FOCUS 1.2, and the header `Link` leads to the next page.")
    .answers_as((200, ""), CSV, json!({"type": "string"}), INDEX)
    .end();

    for (plural, kind, one) in
        [("incidents", "Incident", "an incident"), ("changes", "Change", "a change")]
    {
        let (path, summary) = (
            format!("/v1/{plural}"),
            format!("Lists the {plural} of the client's orders and workloads."),
        );
        list::<Ticket>(to.get(&path, &format!("list{kind}s"), "tickets", &summary))
            .without("role")
            .without("month")
            .end();
        creating::<NewTicket, Ticket>(to.post(
            &path,
            &format!("open{kind}"),
            "tickets",
            &format!("Opens {one}."),
        ))
        .end();
        writing(to.delete(
            &format!("{path}/{{name}}"),
            &format!("close{kind}"),
            "tickets",
            &format!("Closes {one}."),
        ))
        .path::<TicketName>("name", "Its name.")
        .query::<CloseQuery>()
        .answers::<Ticket>(200, "It is closed.", INDEX)
        .end();
    }

    let summary =
        "Sends a message about an incident of an order. Only customer and provider can read it.";
    writing(to.post("/v1/incidents/{name}/messages", "sendMessage", "tickets", summary))
        .path::<TicketName>("name", "Name of the incident.")
        .body::<NewMessage>()
        .answers::<Ticket>(200, "The incident with its messages.", INDEX)
        .end();

    let summary = "Gives a job's own key the role softwarebetreiber, until its token ends.";
    writing(to.post(jobs::PATH, "signIn", "jobs", summary))
        .body::<NewSignIn>()
        .answers::<SignedIn>(201, "The key has signed in.", &[])
        .answers::<SignedIn>(200, "The key has signed in with this token before.", &[])
        .more("Needs a token. It gets one key, for at most an hour, and then opens no other route.")
        .end();

    to.get("/v1/openapi.json", "getDescription", "catalogue", "Returns this description.")
        .problems(READING)
        .answers_as((200, "The description."), "application/json", json!({"type": "object"}), &[])
        .end();
}

fn document() -> Value {
    let mut description = Description::default();
    describe(&mut description);
    let mut document = finish(description, &[]);

    document["info"]["title"] = json!("Verbund portal");
    document["info"]["summary"] = json!("The catalogue, orders and statements of a federation.");
    document["info"]["description"] = json!(
        "The Cloud-Service-Portal of the Rahmenwerk has no public schema, so this API is a proposal. Reads are linearizable. \
         Errors are problem documents (RFC 9457), in German or English according to Accept-Language."
    );
    document["servers"] =
        json!([{"url": "/", "description": "The portal that returned this document."}]);
    document["tags"] = json!([
        {"name": "catalogue", "description": "The services that can be ordered."},
        {"name": "orders", "description": "The steps of a customer."},
        {"name": "providing", "description": "The steps of a provider."},
        {"name": "statements", "description": "Usage, costs and availability."},
        {"name": "tickets", "description": "Incidents and changes."},
        {"name": "jobs", "description": "The sign-in of a pipeline's job."},
    ]);

    let items = document["paths"].as_object_mut().into_iter().flat_map(|paths| paths.values_mut());
    for operation in items.filter_map(Value::as_object_mut).flat_map(|item| item.values_mut()) {
        operation["security"] = json!([{"client": []}, {"token": []}]);
        omit_format(&mut operation["responses"]);
    }

    let components = &mut document["components"];
    omit_format(&mut components["responses"]);
    components["securitySchemes"] = json!({
        "client": {"type": "http", "scheme": "basic"},
        "token": {"type": "http", "scheme": "bearer", "bearerFormat": "JWT"},
    });
    for (part, kept) in [
        ("headers", &["Verbund-Index", "Verbund-Request"][..]),
        ("parameters", &["AcceptLanguage"]),
    ] {
        components[part]
            .as_object_mut()
            .into_iter()
            .for_each(|all| all.retain(|name, _| kept.contains(&name.as_str())));
    }
    document
}

/// Removes the header with the log format, which only daemons send.
fn omit_format(answers: &mut Value) {
    let answers = answers.as_object_mut().into_iter().flat_map(|all| all.values_mut());
    for headers in answers.filter_map(|answer| answer.get_mut("headers")?.as_object_mut()) {
        headers.remove("Verbund-Format");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reference_leads_somewhere() {
        let text = DOCUMENT.to_string();
        let references: Vec<&str> =
            text.split("\"$ref\":\"#").skip(1).filter_map(|rest| rest.split('"').next()).collect();
        assert!(references.len() > 100);
        assert_eq!(references.iter().find(|to| DOCUMENT.pointer(to).is_none()), None);
    }
}
