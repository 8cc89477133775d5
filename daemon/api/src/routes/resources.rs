//! `/v1/{kind}` and `/v1/{kind}/{name}`: the resources.
//!
//! In the description, each kind also has a list and a single resource with types of their own.
//! Only the routes for all kinds can select fields.

use std::sync::Arc;

use axum::Json;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use http::HeaderMap;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};
use verbund_model::view::{API_VERSION, Kind, Metadata, Resource};
use verbund_texts::t;

use crate::body::{bad_query, query};
use crate::caller::Caller;
use crate::conditional::{etag, tagged};
use crate::description::{Description, MARKS, schema};
use crate::fields::Fields;
use crate::page::{Continue, DEFAULT_LIMIT, MAX_LIMIT};
use crate::port::{Among, Consistency, Detail, Federation, Needs, ReadState};
use crate::problem::{Problem, ProblemKind};
use crate::selector::Selector;
use crate::service::{Service, reader_name};
use crate::share::{SHARE_FIELD, Share};
use crate::wire::{ListMetadata, ResourceList};

/// Maximum number of resources that one request with a selector reads.
const MAX_CHECKED: usize = 10 * MAX_LIMIT;

/// Headers of every answer with resources.
const TAGGED: [&str; 6] = ["ETag", MARKS[0], MARKS[1], MARKS[2], MARKS[3], MARKS[4]];

/// The query for a list of resources.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListQuery {
    /// Maximum number of resources on the page (default: 100).
    #[schemars(range(min = 1, max = MAX_LIMIT))]
    limit: Option<usize>,
    /// Start of the page. Use the value of `metadata.continue` from the previous page.
    #[serde(rename = "continue")]
    next: Option<String>,
    /// Returns only resources whose fields match all conditions. A condition is `path=value` or
    /// `path!=value`; commas separate several, such as
    /// `spec.organisation=dataport,status.standing=active`. A page can then have fewer resources than `limit`,
    /// or none. More pages follow as long as the answer contains `metadata.continue`.
    #[serde(rename = "fieldSelector")]
    selector: Option<String>,
    /// Comma-separated paths below `metadata`, `spec` or `status`, such as `spec.land`. The answer
    /// contains only these fields and those that identify the resource.
    fields: Option<String>,
    /// Required freshness of the answer.
    #[serde(default)]
    consistency: Consistency,
}

/// The query for one resource.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GetQuery {
    /// Comma-separated paths below `metadata`, `spec` or `status`, such as `spec.land`. The answer
    /// contains only these fields and those that identify the resource.
    fields: Option<String>,
    /// Required freshness of the answer.
    #[serde(default)]
    consistency: Consistency,
}

pub fn describe(to: &mut Description) {
    describe_any(to);
    let kinds = Value::from(Kind::json_schema(&mut to.answered));
    for kind in Kind::ALL {
        let of_kind = kinds["oneOf"]
            .as_array()
            .into_iter()
            .flatten()
            .find(|choice| choice["const"] == kind.as_str());
        let description = of_kind.map(|choice| choice["description"].clone()).unwrap_or_default();
        describe_kind(to, *kind, &description);
    }
}

/// Returns the name of a kind's schema. Many languages have a built-in type `Exception`. `Zone` is
/// the zone of a cluster, `Order` that of a directive, and `Statement` what an author signs.
fn schema_name(kind: Kind) -> String {
    let is_taken = matches!(kind, Kind::Exception | Kind::Zone | Kind::Order | Kind::Statement);
    if is_taken { format!("{kind}Resource") } else { kind.to_string() }
}

/// Converts a plural to Pascal case: `role-bindings` becomes `RoleBindings`.
fn pascal(plural: &str) -> String {
    let word = |word: &str| word[..1].to_uppercase() + &word[1..];
    plural.split('-').map(word).collect()
}

fn describe_kind(to: &mut Description, kind: Kind, description: &Value) {
    let verbund_machine::Schemas { spec, status } =
        verbund_machine::schemas(kind, &mut to.answered);
    let metadata = to.answer::<Metadata>();
    let (name, list) = (schema_name(kind), format!("{}List", schema_name(kind)));
    // `SiteStatus` and `ClusterSpec` are names of other types.
    let (spec_name, status_name) = (format!("{kind}ResourceSpec"), format!("{kind}ResourceStatus"));
    let status_schema = match status {
        Some(status) => {
            to.schemas.insert(status_name.clone(), status.into());
            schema(&status_name)
        }
        None => {
            json!({"type": ["object", "null"], "description": "`null`: this resource has no status."})
        }
    };
    to.schemas.insert(spec_name.clone(), spec.into());
    to.schemas.insert(
        name.clone(),
        json!({
            "type": "object",
            "description": description,
            "properties": {
                "apiVersion": {"type": "string", "const": API_VERSION},
                "kind": {"type": "string", "const": kind},
                "metadata": metadata,
                "spec": schema(&spec_name),
                "status": status_schema,
            },
            "required": ["apiVersion", "kind", "metadata", "spec", "status"],
            "additionalProperties": false,
        }),
    );
    let page = page_schema(to, json!({"type": "string", "const": format!("{kind}List")}), &name);
    to.schemas.insert(list.clone(), page);

    let plural = kind.plural();
    let summary = format!("Lists {}, ordered by name, in pages.", plural.replace('-', " "));
    to.get(&format!("/v1/{plural}"), &format!("list{}", pascal(plural)), "resources", &summary)
        .for_users()
        .reads()
        .common(if kind == Kind::Directive { &["KnownFormat"] } else { &[] })
        .query::<ListQuery>()
        .problems(&[ProblemKind::BadHeader])
        .without("fields")
        .unless_known(&TAGGED)
        .answers_as((200, "A page."), "application/json", schema(&list), &TAGGED)
        .end();
    let summary = description.as_str().unwrap_or_default();
    to.get(&format!("/v1/{plural}/{{name}}"), &format!("get{kind}"), "resources", summary)
        .for_users()
        .reads()
        .path::<String>("name", "Its name.")
        .query::<GetQuery>()
        .without("fields")
        .problems(&[ProblemKind::NotFound])
        .unless_known(&TAGGED)
        .answers_as((200, "The resource."), "application/json", schema(&name), &TAGGED)
        .end();
}

fn page_schema(to: &mut Description, kind: Value, item: &str) -> Value {
    let metadata = to.answer::<ListMetadata>();
    json!({
        "type": "object",
        "description": "A page of resources, ordered by name.",
        "properties": {
            "apiVersion": {"type": "string", "const": API_VERSION},
            "kind": kind,
            "metadata": metadata,
            "items": {"type": "array", "items": schema(item)},
        },
        "required": ["apiVersion", "kind", "metadata", "items"],
        "additionalProperties": false,
    })
}

/// Describes the generic routes, and the schemas that fit resources of every kind, whole or not.
fn describe_any(to: &mut Description) {
    let lists: Vec<String> = Kind::ALL.iter().map(|kind| format!("{kind}List")).collect();
    let kind = to.answer::<Kind>();
    let metadata = Value::from(Metadata::json_schema(&mut to.answered));

    to.schemas.insert(
        "Resource".to_owned(),
        json!({
            "type": "object",
            "description": "A resource of any kind, or the part of it that `fields` selects.",
            "properties": {
                "apiVersion": {"type": "string", "const": API_VERSION},
                "kind": kind,
                "metadata": {
                    "type": "object",
                    "properties": metadata["properties"],
                    "required": ["name", "resourceVersion"],
                    "additionalProperties": false,
                },
                "spec": {"type": "object", "additionalProperties": true},
                "status": {"type": ["object", "null"], "additionalProperties": true},
            },
            "required": ["apiVersion", "kind", "metadata"],
            "additionalProperties": false,
        }),
    );
    let page = page_schema(to, json!({"type": "string", "enum": lists}), "Resource");
    to.schemas.insert("ResourceList".to_owned(), page);

    to.get("/v1/{kind}", "listResources", "resources", "Lists the resources of a kind, ordered by name, in pages.")
        .more("Each kind also has its own operation with typed answers. Only this operation supports `fields`.")
        .for_users()
        .reads()
        .common(&["Kind", "KnownFormat"])
        .query::<ListQuery>()
        .problems(&[ProblemKind::BadHeader, ProblemKind::NoSuchPath])
        .unless_known(&TAGGED)
        .answers_as((200, "A page."), "application/json", schema("ResourceList"), &TAGGED)
        .end();

    to.get("/v1/{kind}/{name}", "getResource", "resources", "Returns one resource.")
        .more("Each kind also has its own operation with typed answers. Only this operation supports `fields`.")
        .for_users()
        .reads()
        .common(&["Kind"])
        .path::<String>("name", "Its name.")
        .query::<GetQuery>()
        .problems(&[ProblemKind::NoSuchPath, ProblemKind::NotFound])
        .unless_known(&TAGGED)
        .answers_as((200, "The resource."), "application/json", schema("Resource"), &TAGGED)
        .end();
}

/// Returns a page of a kind's resources.
pub async fn list<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<ListQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    let kind = kind(&path.map_err(bad_path)?.0)?;
    reader_name(&caller)?;
    let asked = query(parsed)?;
    let limit = limit(asked.limit)?;
    let fields = fields(asked.fields.as_deref())?;
    let selector = selector(asked.selector.as_deref())?;
    let after = asked.next.as_deref().map(|token| after(token, kind)).transpose()?;

    let reading = service.read_for(&caller, asked.consistency).await?;
    let state = &reading.view.state;
    // At one index, a request always has the same answer, so the index is a strong tag.
    let tag = etag(state.index());
    if crate::conditional::is_known(&headers, &tag) {
        return Ok(tagged(&headers, tag, reading.headers(), ()));
    }

    let page = page(&**state, kind, after, limit, (selector.as_ref(), fields.as_ref()));
    Ok(tagged(&headers, tag, reading.headers(), Json(page)))
}

fn page(
    state: &dyn ReadState,
    kind: Kind,
    mut after: Option<String>,
    limit: usize,
    (selector, fields): (Option<&Selector>, Option<&Fields>),
) -> ResourceList {
    let among = selector.map_or(Among::All, |selector| selector.among(kind));
    let sends_manifests = kind == Kind::Workload && fields.is_none_or(Fields::needs_manifests);
    // Manifests are rendered only for the matches, unless the selector needs them.
    let lists_manifests = selector.map_or(sends_manifests, Selector::needs_manifests);
    let detail = if lists_manifests { Detail::Whole } else { Detail::WithoutManifests };

    let batch_size = if selector.is_some() { MAX_LIMIT } else { limit };
    let (mut items, mut checked, mut more) = (Vec::new(), 0, true);

    while more && items.len() < limit && checked < MAX_CHECKED {
        // Reading one more than needed shows whether there are others.
        let mut batch = state.list_part(kind, (&among, detail), after.as_deref(), batch_size + 1);
        more = batch.len() > batch_size;
        batch.truncate(batch_size);
        checked += batch.len();

        for resource in batch {
            if items.len() == limit {
                more = true;
                break;
            }
            let listed = whole(&resource);
            if selector.is_none_or(|selector| selector.matches(&listed)) {
                let complete = (sends_manifests && !lists_manifests)
                    .then(|| state.get(kind, &resource.metadata.name));
                items.push(selected(complete.flatten().as_ref().map_or(listed, whole), fields));
            }
            after = Some(resource.metadata.name);
        }
    }

    let next = after.filter(|_| more).map(|last| Continue::new(kind, last).to_token());
    ResourceList {
        api_version: API_VERSION.to_owned(),
        kind: format!("{kind}List"),
        metadata: ListMetadata { index: state.index(), time: state.time(), next },
        items,
    }
}

pub async fn get<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    headers: HeaderMap,
    path: Result<Path<(String, String)>, PathRejection>,
    parsed: Result<Query<GetQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    let Path((kind_name, name)) = path.map_err(bad_path)?;
    let kind = kind(&kind_name)?;
    reader_name(&caller)?;
    let asked = query(parsed)?;
    let fields = fields(asked.fields.as_deref())?;

    let reading = service.read_for(&caller, asked.consistency).await?;
    let marks = reading.headers();
    let Some(resource) = reading.view.state.get(kind, &name) else {
        reading.check(Needs::Lookup(kind, &name))?;
        return Err(not_found(kind, &name, reading.share()).headers(&marks));
    };

    let tag = etag(resource.metadata.resource_version);
    Ok(tagged(
        &headers,
        tag,
        marks,
        Json(selected(whole(&resource), fields.as_ref())).into_response(),
    ))
}

fn not_found(kind: Kind, name: &str, share: Option<Share>) -> Problem {
    let name: String = name.chars().take(200).collect();
    let (kind, name) = (&kind.to_string(), name.as_str());

    let Some(share) = share.filter(|share| *share != Share::All) else {
        let detail = || t!("problem-no-resource", kind = kind.as_str(), name = name);
        return Problem::with_detail(ProblemKind::NotFound, detail);
    };
    let detail = || t!("problem-no-resource-in-share", kind = kind.as_str(), name = name);
    Problem::with_detail(ProblemKind::NotFound, detail).with(SHARE_FIELD, share.as_str())
}

fn whole(resource: &Resource) -> Value {
    // Serialising a resource cannot fail.
    serde_json::to_value(resource).unwrap_or_default()
}

fn selected(whole: Value, fields: Option<&Fields>) -> Value {
    match fields {
        Some(fields) => fields.select(&whole),
        None => whole,
    }
}

fn kind(plural: &str) -> Result<Kind, Problem> {
    let all: Vec<&str> = Kind::ALL.iter().map(|k| k.plural()).collect();
    Kind::ALL.iter().find(|k| k.plural() == plural).copied().ok_or_else(|| {
        Problem::with_detail(ProblemKind::NoSuchPath, || {
            t!("problem-unknown-kind", kinds = all.join(", "))
        })
        .with("kinds", all.clone())
    })
}

fn limit(asked: Option<usize>) -> Result<usize, Problem> {
    let limit = asked.unwrap_or(DEFAULT_LIMIT);
    if (1..=MAX_LIMIT).contains(&limit) {
        return Ok(limit);
    }
    Err(bad_query("limit", || t!("problem-query-limit", max = MAX_LIMIT)))
}

fn fields(asked: Option<&str>) -> Result<Option<Fields>, Problem> {
    asked.map(Fields::parse).transpose().map_err(|path| {
        let path = format!("{path:?}");
        bad_query("fields", || t!("problem-query-fields", path = path.as_str()))
    })
}

fn selector(asked: Option<&str>) -> Result<Option<Selector>, Problem> {
    asked.map(Selector::parse).transpose().map_err(|condition| {
        let condition = format!("{condition:?}");
        bad_query("fieldSelector", || t!("problem-query-selector", condition = condition.as_str()))
    })
}

fn after(token: &str, kind: Kind) -> Result<String, Problem> {
    Continue::after(token, kind)
        .ok_or_else(|| bad_query("continue", || t!("problem-query-continue")))
}

fn bad_path(_: PathRejection) -> Problem {
    Problem::with_detail(ProblemKind::NoSuchPath, || t!("problem-path-not-utf-8"))
}
