//! The columns of each kind of resource.

use std::borrow::Borrow;

use jiff::Timestamp;
use serde_json::Value;
use verbund_client::from_resource;
use verbund_model::catalogue::Decimal;
use verbund_model::resource::{
    Action, Address, CopyRole, DataCopy, DirectiveAction, KeyOwner, PlacedCopy, Waiting,
};
use verbund_model::view::{Kind, Metadata, Resource};
use verbund_operations::members::proposal::act;
use verbund_operations::services::catalogue::{Card, Entry};
use verbund_operations::workloads::silence::Silences;
use verbund_operations::workloads::{database, files, placing, silence};
use verbund_texts::{listed, local_of, t};

use crate::{Cell, Table, numbers};

/// Returns a table of resources, with the columns of their kind.
pub fn of_resources<R: Borrow<Resource>>(resources: &[R]) -> Table {
    let resources: Vec<&Resource> = resources.iter().map(Borrow::borrow).collect();
    let kinds: std::collections::BTreeSet<Kind> = resources.iter().map(|r| r.kind).collect();
    // Drafts have no plans, so the columns of offers would be empty.
    let has_offers = resources
        .iter()
        .any(|one| one.kind == Kind::CatalogueEntry && one.spec["document"]["plans"].is_array());
    let columns: &[Column] = match kinds.first() {
        Some(_) if kinds.len() == 1 && has_offers => OFFER_COLUMNS,
        Some(kind) if kinds.len() == 1 => columns(*kind),
        _ => &[],
    };

    let mut heading = vec![if kinds.len() > 1 { t!("column-resource") } else { t!("column-name") }];
    heading.extend(columns.iter().map(|column| (column.heading)()));
    // Offers and orders have a version of their own.
    let has_metadata = kinds.len() != 1
        || !(has_offers || kinds.contains(&Kind::Order) || kinds.contains(&Kind::CatalogueVersion));
    heading
        .extend([t!("column-version"), t!("column-changed")].into_iter().filter(|_| has_metadata));

    let mut table = Table::new(heading);
    for resource in resources {
        let name = resource.metadata.name.clone();
        let text = if kinds.len() > 1 {
            format!("{}/{name}", resource.kind.plural())
        } else {
            name.clone()
        };

        let mut row = vec![Cell { text, tone: None, resource: Some((resource.kind, name)) }];
        row.extend(columns.iter().map(|column| column.cell(resource).into()));
        if has_metadata {
            let Metadata { resource_version, changed, .. } = &resource.metadata;
            row.extend([resource_version.to_string().into(), local_of(changed).into()]);
        }
        table.row(row);
    }
    table
}

struct Column {
    heading: fn() -> String,
    /// JSON pointer (RFC 6901) into the resource.
    pointer: &'static str,
    show: fn(&Value) -> String,
    /// Computes the text from the whole resource, instead of using the pointer.
    whole: Option<fn(&Resource) -> String>,
}

impl Column {
    fn cell(&self, resource: &Resource) -> String {
        if let Some(whole) = self.whole {
            return whole(resource);
        }
        let value = match self.pointer.strip_prefix("/spec") {
            Some(below) => resource.spec.pointer(below),
            None => self
                .pointer
                .strip_prefix("/status")
                .and_then(|below| resource.status.pointer(below)),
        };
        value.map_or_else(|| "-".to_owned(), self.show)
    }
}

/// Formats a JSON value for a cell.
fn text(value: &Value) -> String {
    match value {
        Value::Null => "-".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(items) if items.is_empty() => "-".to_owned(),
        Value::Array(items) => items.iter().map(text).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    }
}

fn addresses(value: &Value) -> String {
    let parsed = serde_json::from_value::<Vec<Address>>(value.clone()).unwrap_or_default();
    let texts: Vec<String> = parsed.iter().map(ToString::to_string).collect();
    if texts.is_empty() { "-".to_owned() } else { texts.join(",") }
}

/// Formats the addresses of a cluster: `internet=192.0.2.1,ndb=10.0.0.1`.
fn by_network(value: &Value) -> String {
    let each = value.as_object().into_iter().flatten().flat_map(|(network, all)| {
        all.as_array()
            .into_iter()
            .flatten()
            .map(move |address| Value::from(format!("{network}={}", text(address))))
    });
    text(&each.collect())
}

/// Describes how closely a standby follows its primary.
fn replica(value: &Value) -> String {
    serde_json::from_value(value.clone()).map_or_else(|_| text(value), database::state)
}

fn lag(value: &Value) -> String {
    let now = verbund_client::now();
    serde_json::from_value(value.clone())
        .map_or_else(|_| text(value), |lag| database::lag(lag, now))
}

/// Describes the standby's copy of the files.
fn copied_files(resource: &Resource) -> String {
    let copy = from_resource::<DataCopy>(resource).ok().filter(|copy| !copy.volumes.is_empty());
    let Some(copy @ DataCopy { standby: Some(standby), .. }) = &copy else { return "-".to_owned() };

    let cause = files::trouble(copy, standby).map(|trouble| format!(": {}", files::cause(trouble)));
    files::state(copy.files_at(standby)) + &cause.unwrap_or_default()
}

fn kept_files(clusters: &Value) -> String {
    let all = clusters.as_object().into_iter().flatten();
    all.filter_map(|(_, files)| files["kept"].as_u64()).fold(0, u64::saturating_add).to_string()
}

/// Returns the names of the stored objects that are kept, or of the others.
fn stored_objects(objects: &Value, kept: bool) -> String {
    let all = objects.as_array().into_iter().flatten();
    text(
        &all.filter(|one| (one["usage"] == "kept") == kept)
            .map(|one| one["name"].clone())
            .collect(),
    )
}

fn used_objects(objects: &Value) -> String {
    stored_objects(objects, false)
}

fn kept_objects(objects: &Value) -> String {
    stored_objects(objects, true)
}

fn outage_cause(resource: &Resource) -> String {
    from_resource(resource).map_or_else(|_| "-".to_owned(), |outage| crate::outages::cause(&outage))
}

fn millis(value: &Value) -> String {
    value.as_u64().map_or_else(|| text(value), verbund_texts::local)
}

fn count(value: &Value) -> String {
    value.as_array().map_or_else(|| "-".to_owned(), |items| items.len().to_string())
}

fn time(value: &Value) -> String {
    value.as_str().map_or_else(|| text(value), local_of)
}

fn owner(value: &Value) -> String {
    match serde_json::from_value::<KeyOwner>(value.clone()) {
        Ok(KeyOwner::User { organisation, user }) => format!("{organisation}.{user}"),
        Ok(KeyOwner::Node { node }) => format!("node {node}"),
        Ok(KeyOwner::Agent { cluster }) => format!("agent {cluster}"),
        _ => text(value),
    }
}

/// Describes an action. Unknown actions are shown as JSON.
fn action(value: &Value) -> String {
    let known = serde_json::from_value::<Action>(value.clone()).ok();
    known.and_then(|action| act(&action).ok()).unwrap_or_else(|| text(value))
}

/// Returns the clusters with copies of a workload, except standbys.
fn copies(placement: &Resource) -> String {
    let copies = serde_json::from_value::<Vec<PlacedCopy>>(placement.status["copies"].clone())
        .unwrap_or_default();
    let (shown, silences) =
        (copies.iter().filter(|copy| copy.role != CopyRole::Standby), Silences::noted(placement));
    listed(shown.map(|copy| match (copy.role, silences.of_cluster(&copy.cluster)) {
        (CopyRole::Stopping, _) => format!("{} ({})", copy.cluster, t!("copy-stopping")),
        (_, None) if !silences.lacks_lease(copy) => copy.cluster.to_string(),
        _ => format!("{} ({})", copy.cluster, placing::state(copy, &silences)),
    }))
}

/// Returns what a directive orders, with a remark if the log has not recorded it. Only such a
/// directive has the field.
fn directive_order(directive: &Resource) -> String {
    let ordered = order(&directive.spec["order"]);
    match directive.status["recorded"].as_bool() {
        Some(false) => {
            format!("{ordered} ({})", verbund_operations::members::directive::state(false))
        }
        _ => ordered,
    }
}

/// Returns where a workload runs, and its status there if that was read, too.
fn runs(workload: &Resource) -> String {
    let Some((copies, waiting)) = silence::placed(workload) else { return "-".to_owned() };
    placing::told(&copies, waiting.as_ref(), &Silences::noted(workload))
}

/// Returns whether a site or a cluster may act, and whether it answers.
fn heard_standing(resource: &Resource) -> String {
    let standing = standing(&resource.status["standing"]);
    match silence::noted(resource) {
        Some(silence) => format!("{standing}, {}", silence::text(&silence)),
        None => standing,
    }
}

/// Describes what a placement waits for.
fn waiting(value: &Value) -> String {
    let known = serde_json::from_value::<Option<Waiting>>(value.clone()).ok();
    known.map_or_else(
        || text(value),
        |waiting| waiting.as_ref().map_or_else(|| "-".to_owned(), placing::waiting),
    )
}

/// Returns why something was refused, or `-`.
fn reason(value: &Value) -> String {
    value["reason"].as_str().map_or_else(|| "-".to_owned(), |reason| reason.replace('\n', " "))
}

/// Returns the names of an object's fields.
fn fields(value: &Value) -> String {
    let names =
        value.as_object().map(|fields| fields.keys().cloned().collect::<Vec<_>>().join(","));
    names.filter(|names| !names.is_empty()).unwrap_or_else(|| "-".to_owned())
}

/// Formats the entries of a hosting: `justiz (nord-2), *`.
fn guests(allow: &Value) -> String {
    listed(allow.as_array().into_iter().flatten().map(|entry| {
        let (name, clusters) = (text(&entry["organisation"]), &entry["clusters"]);
        if clusters[0].is_null() { name } else { format!("{name} ({})", text(clusters)) }
    }))
}

/// Formats an object with one field, such as the subject of evidence: `site nord`.
fn one(value: &Value) -> String {
    let field = value.as_object().and_then(|fields| fields.iter().next());
    field.map_or_else(|| text(value), |(name, inner)| format!("{name} {}", text(inner)))
}

/// Describes whom a directive excludes.
fn order(value: &Value) -> String {
    match serde_json::from_value::<DirectiveAction>(value.clone()) {
        Ok(DirectiveAction::ExcludeSite { site, .. }) => {
            t!("order-exclude-site", site = site.to_string())
        }
        Ok(DirectiveAction::ExcludeOrganisation { organisation, .. }) => {
            t!("order-exclude-organisation", organisation = organisation.to_string())
        }
        Ok(DirectiveAction::Repair { repair, .. }) => {
            verbund_operations::members::repair::act(&repair)
        }
        Ok(DirectiveAction::Recover(_)) | Err(_) => one(value),
    }
}

/// Returns whether a member or a cluster may act.
#[must_use]
pub fn standing(value: &Value) -> String {
    match value.as_str() {
        Some("active") => t!("standing-active"),
        Some("suspended") => t!("standing-suspended"),
        Some("leaving") => t!("standing-leaving"),
        Some("left") => t!("standing-left"),
        Some("excluded") => t!("standing-excluded"),
        Some("removed") => t!("standing-removed"),
        Some("cordoned") => t!("standing-cordoned"),
        _ => text(value),
    }
}

/// Returns the kind of a change.
fn kind_of_change(value: &Value) -> String {
    match value.as_str() {
        Some("standard") => t!("change-standard"),
        Some("normal") => t!("change-normal"),
        Some("emergency") => t!("change-emergency"),
        _ => text(value),
    }
}

/// Translates the log's description of an incident.
fn happened(value: &Value) -> String {
    value.as_str().map_or_else(|| text(value), verbund_texts::happened)
}

/// Returns true for a time in the past, and false for a value that is not a time.
fn is_past(value: &Value) -> bool {
    value
        .as_str()
        .and_then(|text| text.parse().ok())
        .is_some_and(|time: Timestamp| time < Timestamp::now())
}

/// Returns the end of evidence, and whether it has expired.
fn valid_until(value: &Value) -> String {
    if is_past(value) { t!("evidence-expired", until = time(value)) } else { time(value) }
}

fn yes(value: &Value) -> String {
    match value {
        Value::Bool(true) => t!("word-yes"),
        Value::Bool(false) => t!("word-no"),
        other => text(other),
    }
}

/// Returns true if a site can still join with an invitation. When an invitation expires, the state
/// does not change, so this checks the time.
pub fn is_open_invitation(resource: &Resource) -> bool {
    !is_past(&resource.spec["expires"])
        && resource.status.pointer("/used/state").and_then(Value::as_str) == Some("open")
}

/// Returns the status of an invitation.
fn invitation(resource: &Resource) -> String {
    match resource.status.pointer("/used/state").and_then(Value::as_str).unwrap_or("-") {
        "open" if is_open_invitation(resource) => t!("invitation-open"),
        "open" => t!("invitation-expired"),
        "used" => t!("invitation-used"),
        "revoked" => t!("invitation-revoked"),
        other => other.to_owned(),
    }
}

fn order_state(order: &Resource) -> String {
    from_resource(order)
        .map_or_else(|_| text(&order.status["state"]), |order| crate::orders::state(&order))
}

fn availability(statement: &Resource) -> String {
    let share = |_| decimal(&statement.status["availability"], numbers::percent);
    from_resource(statement).map_or_else(share, |statement| crate::orders::availability(&statement))
}

fn entry_title(entry: &Resource) -> String {
    from_resource(entry).map(|entry| Card::from(&entry).title).unwrap_or_default()
}

fn entry_state(entry: &Resource) -> String {
    let offer = from_resource(entry).ok().and_then(|entry: Entry| entry.offer);
    offer.map_or_else(
        || t!("page-draft"),
        |offer| crate::offers::life_cycle(offer.life_cycle(verbund_client::now())),
    )
}

fn decimal(value: &Value, show: fn(Decimal) -> String) -> String {
    value.as_str().and_then(|number| number.parse().ok()).map_or_else(|| text(value), show)
}

macro_rules! column {
    ($id:literal: $pointer:literal) => { column!($id: $pointer, text) };
    ($id:literal: $pointer:literal, $show:expr) => {
        Column { heading: || t!($id), pointer: $pointer, show: $show, whole: None }
    };
    ($id:literal, $whole:expr) => { Column { heading: || t!($id), pointer: "", show: text, whole: Some($whole) } };
}

const OFFER_COLUMNS: &[Column] = &[
    column!("page-provider": "/spec/organisation"),
    column!("page-offer", entry_title),
    column!("column-version": "/spec/document/version"),
    column!("column-state", entry_state),
];

fn columns(kind: Kind) -> &'static [Column] {
    match kind {
        Kind::Federation => &[
            column!("column-id": "/status/id"),
            column!("column-generation": "/status/generation"),
            column!("column-threshold": "/spec/coordinators/threshold"),
        ],
        Kind::Organisation => &[
            column!("column-display-name": "/spec/displayName"),
            column!("column-roles": "/spec/roles"),
            column!("column-parent": "/spec/parent"),
            column!("column-standing": "/status/standing", standing),
        ],
        Kind::Site => &[
            column!("column-organisation": "/spec/organisation"),
            column!("column-land": "/spec/land"),
            column!("column-standing", heard_standing),
        ],
        Kind::Node => &[
            column!("column-site": "/spec/site"),
            column!("column-addresses": "/spec/addresses", addresses),
            column!("column-standing": "/status/standing", standing),
        ],
        Kind::User => &[column!("column-organisation": "/spec/organisation")],
        Kind::RoleBinding => &[
            column!("column-organisation": "/spec/organisation"),
            column!("column-user": "/spec/user"),
            column!("column-role": "/spec/role"),
            column!("column-sites": "/spec/sites"),
        ],
        Kind::Key => &[
            column!("column-owner": "/spec/owner", owner),
            column!("column-revoked": "/status/revoked", yes),
        ],
        Kind::Invitation => &[
            column!("column-site": "/spec/site"),
            column!("column-organisation": "/spec/organisation"),
            column!("column-expires": "/spec/expires", time),
            column!("column-used", invitation),
        ],
        Kind::Admission => &[
            column!("column-site": "/spec/request/site"),
            column!("column-organisation": "/spec/request/organisation"),
            column!("column-approvals": "/status/approvals", count),
            column!("column-admitted": "/status/admitted"),
            column!("column-refused": "/status/refused", reason),
        ],
        Kind::Proposal => &[
            column!("column-action": "/spec/action", action),
            column!("column-approvals": "/status/approvals", count),
            column!("column-done": "/status/done", yes),
        ],
        Kind::Policy => &[],
        Kind::CatalogueEntry => &[
            column!("column-organisation": "/spec/organisation"),
            column!("column-schema": "/spec/schemaVersion"),
        ],
        Kind::Cluster => &[
            column!("column-site": "/spec/site"),
            column!("column-zone": "/spec/zone"),
            column!("column-schutzbedarf": "/spec/schutzbedarf"),
            column!("column-stage": "/spec/stage"),
            column!("column-standing", heard_standing),
        ],
        Kind::Workload => &[
            column!("column-organisation": "/spec/organisation"),
            column!("column-customer": "/spec/customer"),
            column!("column-priority": "/spec/priority"),
            column!("column-runs", runs),
        ],
        Kind::Placement => {
            &[column!("column-runs", copies), column!("column-waiting": "/status/waiting", waiting)]
        }
        Kind::Evidence => &[
            column!("column-subject": "/spec/subject", one),
            column!("column-kind": "/spec/kind"),
            column!("column-issuer": "/spec/issuer"),
            column!("column-until": "/spec/validUntil", valid_until),
        ],
        Kind::Lease => &[
            column!("column-generation": "/status/generation"),
            column!("column-open": "/status/open", yes),
        ],
        Kind::Presence => &[
            column!("column-number": "/status/number"),
            column!("column-lost": "/status/lost", yes),
        ],
        Kind::Verdict => &[
            column!("column-finding": "/spec/finding"),
            column!("column-remaining": "/status/remaining", count),
        ],
        Kind::Change => &[
            column!("column-workload": "/spec/workload"),
            column!("column-kind": "/status/kind", kind_of_change),
            column!("column-closed": "/status/closed", yes),
        ],
        Kind::Incident => &[
            column!("column-workload": "/spec/workload"),
            column!("column-cluster": "/spec/cluster"),
            column!("column-reason": "/spec/reason", happened),
            column!("column-resolved": "/status/resolved", yes),
        ],
        Kind::Exception => &[
            column!("column-rule": "/spec/rule"),
            column!("column-workload": "/spec/workload"),
            column!("column-until": "/spec/until", time),
            column!("column-approvals": "/status/approvals", count),
        ],
        Kind::Consent => {
            &[column!("column-customer": "/spec/customer"), column!("column-sites": "/spec/sites")]
        }
        Kind::LicenceVeto => &[column!("column-reason": "/spec/reason")],
        Kind::Finding => &[
            column!("column-site": "/spec/site"),
            column!("column-summary": "/spec/summary"),
            column!("column-recipients": "/spec/sealed/recipients", fields),
        ],
        Kind::Contact => &[column!("column-contact": "/spec/contact")],
        Kind::Task => &[
            column!("column-summary": "/spec/summary"),
            column!("column-organisation": "/spec/organisation"),
            column!("column-due": "/spec/due", time),
            column!("column-done": "/spec/done"),
        ],
        Kind::Suspension => &[
            column!("column-organisations": "/spec/organisations"),
            column!("column-sites": "/spec/sites"),
            column!("column-reason": "/spec/reason"),
            column!("column-until": "/spec/until", time),
        ],
        Kind::CoordinatorName => &[
            column!("column-name": "/spec/displayName"),
            column!("column-organisation": "/spec/organisation"),
            column!("column-contact": "/spec/contact"),
        ],
        Kind::EvidenceReview => &[
            column!("column-accepted": "/spec/accepted", yes),
            column!("column-reason": "/spec/reason"),
        ],
        Kind::Secret => &[
            column!("column-revision": "/spec/revision"),
            column!("column-keys": "/spec/keys"),
            column!("column-recipients": "/spec/recipients", fields),
        ],
        Kind::CryptoProfile => &[
            column!("crypto-groups": "/spec/groups"),
            column!("crypto-suites": "/spec/suites"),
            column!("crypto-authors": "/spec/authors"),
        ],
        Kind::CryptoAbility => &[column!("crypto-can": "/spec/groups")],
        Kind::Appointment => &[
            column!("column-sites": "/status/sites", fields),
            column!("column-effective": "/status/effective", time),
            column!("column-stopped": "/status/stopped", yes),
        ],
        Kind::Replication => &[
            column!("column-primary": "/status/primary"),
            column!("column-standby": "/status/standby"),
            column!("column-state": "/status/state", replica),
        ],
        Kind::DatabaseCheck => &[
            column!("column-standby": "/status/standby"),
            column!("column-lag": "/status/lag", lag),
        ],
        Kind::DataCopy => &[
            column!("column-source": "/status/source"),
            column!("column-standby": "/status/standby"),
            column!("column-volumes": "/status/volumes", fields),
            column!("column-files", copied_files),
            column!("column-kept": "/status/clusters", kept_files),
            column!("workload-copied-secrets": "/status/secrets", fields),
        ],
        Kind::Outage => &[
            column!("outage-began": "/status/began", millis),
            column!("outage-ended": "/status/ended", millis),
            column!("outage-cause", outage_cause),
        ],
        Kind::StoredData => &[
            column!("column-organisation": "/spec/organisation"),
            column!("column-in-use": "/status/objects", used_objects),
            column!("column-kept": "/status/objects", kept_objects),
            column!("column-kept-since": "/status/keptSince", millis),
        ],
        Kind::Zone => &[
            column!("column-organisations": "/spec/organisations"),
            column!("column-zone-network": "/spec/network"),
            column!("column-name-servers": "/spec/servers", fields),
            column!("column-updates": "/spec/updates/server"),
        ],
        Kind::ClusterAddresses => &[column!("column-addresses": "/spec/addresses", by_network)],
        Kind::Hosting => &[
            column!("column-hosted": "/spec/allow", guests),
            column!("column-stopped-workloads": "/spec/stop"),
        ],
        Kind::NodeAbsence => &[column!("column-until": "/spec/until", time)],
        Kind::SignIn => &[
            column!("column-organisation": "/spec/organisation"),
            column!("column-user": "/spec/user"),
            column!("column-pseudonym": "/spec/subject"),
            column!("column-roles": "/spec/roles"),
            column!("column-until": "/spec/until", time),
        ],
        Kind::OrderEvent => &[
            column!("column-time": "/spec/at", time),
            column!("column-what": "/spec/act"),
            column!("column-organisation": "/spec/organisation"),
            column!("column-author": "/spec/author"),
        ],
        Kind::OrganisationKey => &[column!("column-key": "/spec/key")],
        Kind::CatalogueVersion => &[
            column!("page-provider": "/spec/organisation"),
            column!("page-offer": "/spec/document/title"),
            column!("column-version": "/spec/version"),
        ],
        Kind::Order => &[
            column!("column-entry": "/spec/entry"),
            column!("column-version": "/spec/version"),
            column!("column-plan": "/spec/plan"),
            column!("page-provider": "/status/provider"),
            column!("column-customer": "/spec/customer"),
            column!("column-state", order_state),
            column!("column-since": "/status/since", time),
        ],
        Kind::Statement => &[
            column!("page-provider": "/spec/provider"),
            column!("column-customer": "/spec/customer"),
            column!("column-net-costs": "/status/total", |total| decimal(total, numbers::euros)),
            column!("column-availability", availability),
            column!("column-closed": "/status/closed", yes),
        ],
        Kind::SealingKey => &[column!("column-key": "/spec/key")],
        Kind::SealedSignature => {
            &[column!("column-proposal": "/spec/draft"), column!("column-signer": "/spec/signer")]
        }
        Kind::Directive => {
            &[column!("column-number": "/spec/number"), column!("column-order", directive_order)]
        }
        Kind::Timings => &[
            column!("column-lease": "/spec/timings/lease"),
            column!("column-margin": "/spec/timings/margin"),
        ],
    }
}
