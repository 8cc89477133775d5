//! Volumes never move. This module describes what that means when a workload is applied, moved or
//! shown.

mod applying;
mod existing;
mod kept;
mod leaving;
mod moving;

use verbund_agent_core::claims::{self, databases};
use verbund_model::resource::{FailoverAuthority, Workload};
use verbund_texts::{listed, t};

pub use self::applying::Applying;
pub use self::existing::Unchecked;
pub use self::leaving::Leaving;
pub use self::moving::{MissingVolumes, Moving};
use crate::workloads::prepare::holds_only_secrets;

/// The maximum number of objects that are named. Further ones are counted.
const SHOWN: usize = 5;

/// Returns the objects of a workload that claim volumes whose content is not transferred to another
/// place. Returns `None` if there are none.
pub fn staying(workload: &Workload) -> Option<String> {
    some_of(claims::staying(&workload.spec))
}

/// Returns the claims in `data.volumes` that seem to hold a running database, or `None`.
pub fn suspected(workload: &Workload) -> Option<String> {
    some_of(databases::suspected(&workload.spec))
}

/// Joins the first few names, and counts the others. Returns `None` if there are none.
pub(super) fn some_of(mut objects: Vec<String>) -> Option<String> {
    let more = objects.len().saturating_sub(SHOWN);
    objects.truncate(SHOWN);
    let named = objects.join(", ");
    match (named.is_empty(), more) {
        (true, _) => None,
        (false, 0) => Some(named),
        (false, more) => Some(t!("volumes-more", objects = named, count = more)),
    }
}

/// Restricts failover before a workload is applied or planned. If its volumes would start empty
/// elsewhere, or with a damaged database, only a person may move it, whatever its document says.
/// Returns a message about that, with the alternatives.
pub fn leave_to_a_person(workload: &mut Workload) -> Option<String> {
    if !workload.spec.failover.is_automatic() {
        return None;
    }
    let name = workload.name.to_string();
    if let Some(objects) = staying(workload) {
        workload.spec.failover = FailoverAuthority::Ask;
        return Some(t!("volumes-ask", workload = name, objects = objects));
    }
    if let Some(claims) = suspected(workload) {
        workload.spec.failover = FailoverAuthority::Ask;
        return Some(t!("volumes-database-ask", workload = name, claims = claims));
    }
    unseen(workload)
        .map(|secrets| t!("volumes-sealed-automatic", workload = name, secrets = secrets))
}

/// Returns what a user should know about a workload's volumes before it is moved, in a paragraph of
/// its own. Empty if there is nothing to know.
pub fn note(workload: &Workload) -> String {
    let name = workload.name.as_str();
    let stay = staying(workload).map(|all| t!("volumes-stay", workload = name, objects = all));
    let database = suspected(workload).map(|claims| t!("volumes-database", claims = claims));
    let mut lines: Vec<String> = stay.into_iter().chain(database).collect();

    // STORED: note_names_the_volumes_that_stay
    if !lines.is_empty() && workload.spec.failover.is_automatic() {
        lines.push(t!("volumes-automatic"));
    }
    lines.extend(sealed(workload));

    if lines.is_empty() { String::new() } else { format!("\n{}\n", lines.join("\n")) }
}

/// Describes what is unknown about a workload's volumes because its manifests are sealed. Returns
/// `None` if only Secrets are sealed.
pub fn sealed(workload: &Workload) -> Option<String> {
    unseen(workload).map(|secrets| t!("volumes-sealed", secrets = secrets))
}

/// Returns the sealed manifests that may claim volumes.
pub(crate) fn unseen(workload: &Workload) -> Option<String> {
    let mut secrets =
        workload.spec.sealed_manifests.iter().filter(|name| !holds_only_secrets(name)).peekable();
    secrets.peek().is_some().then(|| listed(secrets))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};
    use verbund_model::resource::Placement;

    use super::*;

    pub(super) fn workload(failover: &str, way: Option<&str>, sealed: &[&str]) -> Workload {
        let annotations = way.map_or_else(|| json!({}), |way| json!({ "verbund.de/data": way }));
        let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": { "name": "data", "annotations": annotations }, "spec": {} });
        serde_json::from_value(json!({
            "name": "kfz", "organisation": "dataport", "customer": null, "deleting": false, "spec": {
                "requirements": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
                    "stage": "production", "amounts": {} },
                "mode": { "exclusive": { "fence": "guard" } }, "stopBudget": 2000, "failover": failover,
                "sealedManifests": sealed, "manifests": [claim] },
        }))
        .unwrap()
    }

    pub(super) fn placed(copies: &[(&str, &str, u64)], target: Value) -> Placement {
        let copy = |(cluster, role, epoch): &(&str, &str, u64)| json!({ "cluster": cluster, "role": role, "epoch": epoch, "generation": 1, "since": 1, "phase": "ready" });
        let copies: Vec<Value> = copies.iter().map(copy).collect();
        serde_json::from_value(
            json!({ "workload": "kfz", "epoch": 3, "copies": copies, "waiting": null, "target": target,
            "cause": "relocate", "home": null, "change": "chg-1" }),
        )
        .unwrap()
    }

    #[test]
    fn undeclared_volumes_disable_automatic_failover() {
        let left = |failover: &str, way: Option<&str>| {
            let mut workload = workload(failover, way, &[]);
            leave_to_a_person(&mut workload);
            workload.spec.failover
        };
        assert_eq!(left("automatic", None), FailoverAuthority::Ask);
        assert_eq!(
            left("automatic", Some("disposible")),
            FailoverAuthority::Ask,
            "a misspelled value declares nothing"
        );
        assert_eq!(left("automatic", Some("files")), FailoverAuthority::Ask);
        assert_eq!(left("automatic", Some("disposable")), FailoverAuthority::Automatic);
        assert_eq!(left("automatic", Some("replicated")), FailoverAuthority::Automatic);
        assert_eq!(left("manual", None), FailoverAuthority::Manual);
    }

    #[test]
    fn suspected_database_disables_automatic_failover() {
        let left = |name: &str, way: &str| {
            let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim",
                "metadata": { "name": name, "annotations": { "verbund.de/data": way } } });
            let mut workload = workload("automatic", None, &[]);
            workload.spec.manifests = serde_json::from_value(json!([claim])).unwrap();
            workload.spec.data = serde_json::from_value(json!({ "volumes": [name] })).unwrap();

            let said = leave_to_a_person(&mut workload);
            assert_eq!(said.is_some(), note(&workload).contains(name));
            workload.spec.failover
        };

        assert_eq!(left("mariadb", ""), FailoverAuthority::Ask);
        assert_eq!(left("mariadb", "files"), FailoverAuthority::Automatic);
        assert_eq!(left("uploads", ""), FailoverAuthority::Automatic);
    }

    #[test]
    fn note_names_the_volumes_that_stay() {
        let text = note(&workload("ask", None, &[]));
        assert!(text.contains("kfz") && text.contains("PersistentVolumeClaim data"), "{text}");
        assert!(!text.contains(&t!("volumes-automatic")));
        assert!(note(&workload("automatic", None, &[])).contains(&t!("volumes-automatic")));
        assert_eq!(note(&workload("automatic", Some("replicated"), &[])), "");
        assert!(
            note(&workload("automatic", Some("replicated"), &["net"])).contains("net"),
            "sealed manifests cannot be read here"
        );
    }
}
