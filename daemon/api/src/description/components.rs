//! Parts that operations share: their groups, and headers and parameters that belong to no type.

use serde_json::{Value, json};
use verbund_model::view::Kind;

use crate::port::Consistency;

/// Returns the groups of operations.
pub fn tags() -> Value {
    json!([
        {"name": "resources", "description": "The resources of the federation."},
        {"name": "changes", "description": "Signed changes."},
        {"name": "access", "description": "Certificates for read access."},
        {"name": "audit", "description": "The audit log: who did what."},
        {"name": "operation", "description": "Status and health."},
        {"name": "placement", "description": "Where workloads run, and why."},
        {"name": "directives", "description": "Decisions of m of n coordinators, which take effect with or without a \
            quorum."},
    ])
}

/// Returns the headers of answers.
pub fn headers() -> Value {
    let index = json!({"type": "integer", "format": "int64", "minimum": 0});
    let words = [Consistency::Linearizable, Consistency::Stale].map(Consistency::as_str);

    json!({
        "Verbund-Index": {
            "description": "Index of the state that the answer shows, or of the entry that it describes.",
            "schema": index,
        },
        "Verbund-Directory": {
            "description": "The highest resource version of sites and nodes in this state. When it increases, clients \
                that store addresses and trust anchors should read them again.",
            "schema": index,
        },
        "Verbund-Consistency": {"description": "Whether the answer is linearizable or \
            stale.", "schema": {"type": "string", "enum": words}},
        "Verbund-Age-Ms": {
            "description": "Maximum age of a stale answer in milliseconds. Missing in linearizable answers.",
            "schema": index,
        },
        "Verbund-Share": {
            "description": "The part of the state that the caller sees. Unless it is `all`, lists omit resources, and a \
                missing resource may be hidden. Missing in a federation without `need-to-know`.",
            "schema": {"type": "string", "enum": crate::share::Share::ALL.map(crate::share::Share::as_str)},
        },
        "ETag": {
            "description": "The version of a resource in quotes, or the index of the state for a list.",
            "schema": {"type": "string", "pattern": "^\".*\"$"},
        },
        "Verbund-Format": {
            "description": "The newest log format that the daemon knows.",
            "schema": {"type": "string", "pattern": "^[0-9]+$"},
        },
        "Verbund-Request": {
            "description": "Id of the request, also in the daemon's log.",
            "schema": {"type": "string"},
        },
    })
}

/// Returns the parameters that several operations share, or that are not a field of a type.
pub fn parameters() -> Value {
    let header = |name: &str, description: &str| json!({"name": name, "in": "header", "description": description, "schema": {"type": "string"}});
    let plurals: Vec<&str> = Kind::ALL.iter().map(|kind| kind.plural()).collect();
    let mut asked = header(
        "Verbund-Asked",
        "Proof of the caller's identity: base64url (without padding) of the JSON of login (the certificate request \
         signed with the registered key), time (milliseconds since 1970) and signature. The key in the request's csr \
         signs PAE('application/vnd.verbund.asked.v1', federation || key || time (8 bytes, big-endian) || question). \
         The question is the JSON {\"logs\":{workload,pod,container,tail[,since][,previous]}}, {\"events\":workload}, \
         {\"data\":workload}, {\"clear\":{workload,cluster,epoch}} or {\"dryRun\":{cluster,workload}} with the whole \
         workload, or for a report {subject[,until][,run][,trial]} with the keys of trial sorted, without spaces and \
         in this order. The proof is valid for 5 minutes, its login for 12 hours.",
    );
    asked["required"] = json!(true);

    json!({
        "Kind": {
            "name": "kind", "in": "path", "required": true, "description": "The plural name of a kind.",
            "schema": {"type": "string", "enum": plurals},
        },
        "IfNoneMatch": header("If-None-Match", "Entity tags that the caller already has; the answer is 304 if one of \
            them is current."),
        "AcceptLanguage": header("Accept-Language", "The language of error messages: de or en."),
        "Asked": asked,
        "IdempotencyKey": header("Idempotency-Key", "Optional; must equal the envelope's session.sequence, such as \
            \"3.14\"."),
        "IfMatch": header("If-Match", "Optional; must equal the envelope's precondition: a version in quotes, or *."),
        "IfAbsent": header("If-None-Match", "Optional; must be *, and the envelope's precondition must be \"absent\"."),
        "KnownFormat": header("Verbund-Format", "Optional; the newest log format that the caller knows."),
        "LastEventId": header("Last-Event-ID", "The id of the last received event; takes precedence over `from`."),
    })
}
