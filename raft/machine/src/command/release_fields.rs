//! The fields of a workload that a sign-in may change.
//!
//! The list counts in production, and for every workload with a customer. A sign-in can delete and
//! create any other workload, so there a list would protect nothing.
//!
//! Each type is destructured in full: a new field does not compile until it is put on one side.

use verbund_model::resource::{Maintenance, Requirements, Workload, WorkloadSpec};
use verbund_model::{Refusal, phrase};

use super::release::is_production;
use crate::command_context::conflict;
use crate::format::LISTED_RELEASES;

/// Fails if a sign-in may not turn `old` into `new`, or delete it if `new` is `None`. In formats
/// before the list, it protects only the customer and the requirements.
pub fn check_lent_fields(
    old: &Workload,
    new: Option<&Workload>,
    format: u32,
) -> Result<(), Refusal> {
    let Some(new) = new else {
        // The consent would go with the workload, and the next one of that name gets its data.
        return old.customer.as_ref().map_or(Ok(()), |customer| {
            Err(conflict(phrase::release_deletes_consent(&old.name, customer)))
        });
    };
    if !is_production(old) && old.customer.is_none() {
        return Ok(());
    }

    // No document changes the first three.
    let Workload { name: _, organisation: _, deleting: _, customer, spec } = old;
    let changed = first([("spec.customer", *customer != new.customer)])
        .or_else(|| changed_requirement(&spec.requirements, &new.spec.requirements))
        .or_else(|| changed_setting(spec, &new.spec).filter(|_| format >= LISTED_RELEASES));

    changed.map_or(Ok(()), |field| Err(conflict(phrase::release_changes_field(field, &old.name))))
}

fn changed_requirement(old: &Requirements, new: &Requirements) -> Option<&'static str> {
    let Requirements {
        amounts: _,
        zone,
        schutzbedarf,
        confidentiality,
        stage,
        networks,
        important,
        kubernetes_min,
        kubernetes_max,
        kinds,
        storage_classes,
        ingress_classes,
        evidence,
        sites,
        labels,
    } = old;

    first([
        ("spec.requirements.zone", *zone != new.zone),
        ("spec.requirements.schutzbedarf", *schutzbedarf != new.schutzbedarf),
        ("spec.requirements.confidentiality", *confidentiality != new.confidentiality),
        ("spec.requirements.stage", *stage != new.stage),
        ("spec.requirements.networks", *networks != new.networks),
        ("spec.requirements.important", *important != new.important),
        ("spec.requirements.kubernetesMin", *kubernetes_min != new.kubernetes_min),
        ("spec.requirements.kubernetesMax", *kubernetes_max != new.kubernetes_max),
        ("spec.requirements.kinds", *kinds != new.kinds),
        ("spec.requirements.storageClasses", *storage_classes != new.storage_classes),
        ("spec.requirements.ingressClasses", *ingress_classes != new.ingress_classes),
        ("spec.requirements.evidence", *evidence != new.evidence),
        ("spec.requirements.sites", *sites != new.sites),
        ("spec.requirements.labels", *labels != new.labels),
    ])
}

fn changed_setting(old: &WorkloadSpec, new: &WorkloadSpec) -> Option<&'static str> {
    let WorkloadSpec {
        manifests: _,
        sealed_manifests: _,
        secrets: _,
        hold: _,
        // See `changed_requirement`.
        requirements: _,
        // A release may add a freeze. `prepare_release` keeps the coming ones.
        maintenance: Maintenance { freezes: _, windows },
        mode,
        standby,
        priority,
        stop_budget,
        rto,
        rpo,
        failover,
        data,
        names,
    } = old;

    first([
        ("spec.mode", *mode != new.mode),
        ("spec.data", *data != new.data),
        ("spec.standby", *standby != new.standby),
        ("spec.priority", *priority != new.priority),
        ("spec.stopBudget", *stop_budget != new.stop_budget),
        ("spec.rto", *rto != new.rto),
        ("spec.rpo", *rpo != new.rpo),
        ("spec.failover", *failover != new.failover),
        ("spec.names", *names != new.names),
        ("spec.maintenance.windows", *windows != new.maintenance.windows),
    ])
}

/// Returns the first field that has changed.
fn first<const N: usize>(fields: [(&'static str, bool); N]) -> Option<&'static str> {
    fields.into_iter().find_map(|(field, has_changed)| has_changed.then_some(field))
}
