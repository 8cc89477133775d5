//! Checks answers against the description. Every answer that a test receives goes through here.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock, Mutex};

use http::Method;
use jsonschema::{Draft, Validator};
use serde_json::{Value, json};
use verbund_model::view::Kind;

use crate::client::Answer;

pub static DOCUMENT: LazyLock<Value> =
    LazyLock::new(|| serde_json::from_str(verbund_api::openapi()).unwrap());

/// Follows a `$ref`, or returns the value itself.
pub fn resolve(value: &'static Value) -> &'static Value {
    match value["$ref"].as_str() {
        Some(reference) => DOCUMENT
            .pointer(reference.strip_prefix('#').unwrap())
            .unwrap_or_else(|| panic!("{reference}")),
        None => value,
    }
}

/// Returns a validator for a schema within the description (JSON Schema 2020-12, the default
/// dialect of OpenAPI 3.1).
pub fn validator(schema: &Value) -> Arc<Validator> {
    static BUILT: LazyLock<Mutex<HashMap<String, Arc<Validator>>>> = LazyLock::new(Mutex::default);
    let mut built = BUILT.lock().unwrap();
    let build = || {
        let root = json!({"allOf": [schema], "components": DOCUMENT["components"]});
        let options =
            jsonschema::options().with_draft(Draft::Draft202012).should_validate_formats(true);
        Arc::new(options.build(&root).unwrap_or_else(|e| panic!("{schema}: {e}")))
    };
    Arc::clone(built.entry(schema.to_string()).or_insert_with(build))
}

pub fn named(schema: &str) -> Arc<Validator> {
    assert!(DOCUMENT["components"]["schemas"][schema].is_object(), "{schema}");
    validator(&json!({"$ref": format!("#/components/schemas/{schema}")}))
}

/// Checks a whole resource against the schema of its kind and against the schema for all kinds.
#[track_caller]
pub fn assert_resource(value: &Value) {
    let kind = value["kind"].as_str().unwrap();
    let name = if matches!(kind, "Exception" | "Zone" | "Order" | "Statement") {
        format!("{kind}Resource")
    } else {
        kind.to_owned()
    };
    for schema in [name.as_str(), "Resource", "WholeResource"] {
        assert_valid(&named(schema), value);
    }
}

#[track_caller]
pub fn assert_valid(validator: &Validator, value: &Value) {
    let errors: Vec<String> =
        validator.iter_errors(value).map(|e| format!("{} at {}", e, e.instance_path())).collect();
    assert!(errors.is_empty(), "{value:#}\n{}", errors.join("\n"));
}

/// Returns the described path that matches a request's path. Prefers a path without parameters.
pub fn template(path: &str) -> Option<&'static str> {
    let parts: Vec<&str> = path.split('/').collect();
    let fits = |template: &&String| {
        let wanted: Vec<&str> = template.split('/').collect();
        wanted.len() == parts.len()
            && wanted
                .iter()
                .zip(&parts)
                .all(|(w, p)| w == p || (w.starts_with('{') && !p.is_empty()))
    };
    let paths = DOCUMENT["paths"].as_object().unwrap();
    paths.keys().filter(fits).min_by_key(|t| t.matches('{').count()).map(String::as_str)
}

/// Checks that the description allows an answer's status, media type, body and headers. Whole
/// resources must match two operations: that of their kind and that of all kinds.
#[track_caller]
pub fn check_answer(method: &Method, uri: &str, answer: &Answer) {
    let (path, query) = uri.split_once('?').unwrap_or((uri, ""));
    let Some(first) = template(path) else { return };
    let of_any = of_any_kind(first);
    if of_any.is_none() || !query.contains("fields=") {
        check_operation(method, first, answer);
    }
    if let Some(template) = of_any {
        check_operation(method, template, answer);
    }
}

/// Returns the path for resources of all kinds, if `template` is the path of one kind.
pub fn of_any_kind(template: &str) -> Option<&'static str> {
    let rest = template.strip_prefix("/v1/")?;
    let (plural, path) = match rest.strip_suffix("/{name}") {
        Some(plural) => (plural, "/v1/{kind}/{name}"),
        None => (rest, "/v1/{kind}"),
    };
    Kind::ALL.iter().any(|kind| kind.plural() == plural).then_some(path)
}

#[track_caller]
fn check_operation(method: &Method, template: &str, answer: &Answer) {
    let item: &'static Value = &DOCUMENT["paths"][template];
    let operation = &item[method.as_str().to_ascii_lowercase()];
    if !operation.is_object() {
        assert!(
            *method == Method::HEAD || answer.status == 405,
            "{method} {template}: {}",
            answer.status
        );
        return;
    }

    let what = format!(
        "{method} {template}: {} {:?}",
        answer.status,
        String::from_utf8_lossy(&answer.body)
    );
    let response = resolve(&operation["responses"][answer.status.as_str()]);
    assert!(response.is_object(), "not described: {what}");
    for name in answer.headers.keys().filter(|n| n.as_str().starts_with("verbund-") || *n == "etag")
    {
        let described = response["headers"]
            .as_object()
            .unwrap()
            .keys()
            .any(|d| d.eq_ignore_ascii_case(name.as_str()));
        assert!(described || answer.status.as_u16() >= 400, "header {name} not described: {what}");
    }

    let Some(content) = response["content"].as_object() else {
        assert!(answer.body.is_empty(), "{what}");
        return;
    };
    let media_type = answer.header("content-type").unwrap().split(';').next().unwrap();
    let schema = &content
        .get(media_type)
        .unwrap_or_else(|| panic!("{media_type} not described: {what}"))["schema"];

    if media_type.ends_with("/json") || media_type.ends_with("problem+json") {
        assert_valid(&validator(schema), &answer.json());
    }
    if media_type.ends_with("problem+json") {
        let name = answer.json()["type"].as_str().unwrap().rsplit(':').next().unwrap().to_owned();
        let description = response["description"].as_str().unwrap();
        let names: Vec<&str> =
            description.trim_start_matches("Problem: ").trim_end_matches('.').split(", ").collect();
        assert!(names.contains(&name.as_str()), "problem {name} not described: {what}");
    }
}

/// Checks that the validation itself can fail.
#[test]
fn undescribed_answers_fail_the_check() {
    let answer = |status: u16, media_type: &str, body: &str| {
        let headers =
            [(http::header::CONTENT_TYPE, media_type.parse().unwrap())].into_iter().collect();
        Answer {
            status: http::StatusCode::from_u16(status).unwrap(),
            headers,
            body: body.to_owned().into(),
        }
    };
    let problem = |name: &str| {
        let document = json!({"type": format!("urn:verbund:problem:{name}"), "title": "t", "status": 404, "detail": "d", "instance": "urn:x"});
        answer(404, "application/problem+json", &document.to_string())
    };

    let passes = |answer: Answer| {
        std::panic::catch_unwind(move || check_answer(&Method::GET, "/v1/sites/nord", &answer))
            .is_ok()
    };

    assert!(passes(problem("not-found")));
    for wrong in [
        problem("range-not-held"),
        problem("unheard-of"),
        answer(404, "application/json", "{}"),
        answer(418, "application/problem+json", "{}"),
        answer(200, "application/json", "{}"),
        answer(200, "text/plain", "ok"),
    ] {
        let status = wrong.status;
        assert!(!passes(wrong), "{status}");
    }
}
