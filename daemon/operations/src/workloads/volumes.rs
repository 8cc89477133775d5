//! Volumes never move. This module describes what that means when a workload is applied, moved or
//! shown.

use verbund_agent_core::{WorkloadData, claims};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, FailoverAuthority, PlacedCopy, Placement, Workload};
use verbund_texts::{listed, t};

use crate::documents::document::Described;
use crate::workloads::apply::SecretsAmong;
use crate::workloads::placing::PlacedWorkload;
use crate::workloads::prepare::{holds_only_secrets, ready};
use crate::workloads::{data, placing};

/// The maximum number of objects that are named. Further ones are counted.
const SHOWN: usize = 5;

/// Returns the objects of a workload that claim volumes whose content is not transferred to another
/// place. Returns `None` if there are none.
pub fn staying(workload: &Workload) -> Option<String> {
    let mut objects = claims::staying(&workload.spec);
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
/// elsewhere, only a person may move it, whatever its document says. Returns a message about that,
/// with the alternatives.
pub fn leave_to_a_person(workload: &mut Workload) -> Option<String> {
    if !workload.spec.failover.is_automatic() {
        return None;
    }
    let name = workload.name.to_string();
    if let Some(objects) = staying(workload) {
        workload.spec.failover = FailoverAuthority::Ask;
        return Some(t!("volumes-ask", workload = name, objects = objects));
    }
    unseen(workload)
        .map(|secrets| t!("volumes-sealed-automatic", workload = name, secrets = secrets))
}

/// Returns what a user should know about a workload's volumes before it is moved, in a paragraph of
/// its own. Empty if there is nothing to know.
pub fn note(workload: &Workload) -> String {
    let name = workload.name.to_string();
    let Some(objects) = staying(workload) else {
        return sealed(workload).map_or_else(String::new, |text| format!("\n{text}\n"));
    };
    let text = t!("volumes-stay", workload = name.as_str(), objects = objects);
    // An older release stored it like this.
    if workload.spec.failover.is_automatic() {
        return format!("\n{text}\n{}\n", t!("volumes-automatic"));
    }
    format!("\n{text}\n")
}

/// A workload that would start elsewhere without the content of its volumes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingVolumes {
    pub workload: String,
    /// The objects that claim the volumes.
    pub objects: String,
    /// Where the content stays.
    from: Vec<ClusterName>,
    /// Where it would start; empty if any place may be chosen.
    to: Vec<ClusterName>,
    /// Translated texts about the volumes that the agents there report.
    there: Vec<String>,
}

impl MissingVolumes {
    /// Returns how a plan affects the volumes. Returns `None` if no copy starts elsewhere, or if
    /// the workload's author has declared what happens to the data there.
    pub fn of(workload: &Workload, before: Option<&Placement>, after: &Placement) -> Option<Self> {
        let before = before.map_or(&[][..], |placement| &placement.copies);
        let from = last_running(before);
        if from.is_empty() {
            return None;
        }

        let of = |role| {
            after.copies.iter().filter(move |copy| copy.role == role).map(|copy| &copy.cluster)
        };
        let active = of(CopyRole::Active).chain(&after.target);
        let mut to: Vec<ClusterName> =
            active.filter(|cluster| !from.contains(cluster)).cloned().collect();
        if to.is_empty() {
            if of(CopyRole::Active).next().is_some() {
                return None;
            }
            // It waits, for example until the old copy has stopped for certain.
            to = of(CopyRole::Standby).cloned().collect();
        }

        to.sort();
        to.dedup();
        Some(Self {
            workload: workload.name.to_string(),
            objects: staying(workload)?,
            from,
            to,
            there: vec![],
        })
    }

    /// Describes what happens to the content.
    pub fn text(&self) -> String {
        let objects = self.objects.as_str();
        let stays = t!("volumes-content-stays", objects = objects, clusters = listed(&self.from));
        if !self.there.is_empty() {
            return format!("{stays}\n{}", self.there.join("\n"));
        }
        let place = if self.to.is_empty() { t!("volumes-new-place") } else { listed(&self.to) };
        format!("{stays}\n{}", t!("volumes-start-empty", clusters = place))
    }

    /// Like [`Self::of`], and asks the agents at the new places which data they have.
    pub async fn read(client: &Client, before: &PlacedWorkload, after: &Placement) -> Option<Self> {
        let mut missing = Self::of(&before.workload, before.placement.as_ref(), after)?;
        for cluster in &missing.to {
            let found = data::at(client, &before.workload.name, cluster).await;
            missing.there.push(there(cluster, found.as_ref()));
        }
        Some(missing)
    }
}

/// Returns what applying a workload means for its volumes, or `None` as [`MissingVolumes::of`]
/// does. Fails if no plan can be made.
pub async fn applied(
    client: &Client,
    described: &Described,
    secrets: &SecretsAmong,
) -> Result<Option<MissingVolumes>, Failure> {
    let workload = &described.workload;
    if staying(workload).is_none() {
        return Ok(None);
    }
    let Some(before) = placing::placement(client, &workload.name).await? else { return Ok(None) };
    // The Secrets among its manifests are left out, because a plan is requested unencrypted.
    let planned = ready(client, described, secrets).await?.planned();
    let after = client.plan(&planned).await?.value.plan.placement;
    Ok(MissingVolumes::of(workload, Some(&before), &after))
}

/// Describes the data that a workload finds on a cluster instead of its latest content.
fn there(cluster: &ClusterName, found: Result<&Option<WorkloadData>, &String>) -> String {
    let cluster = cluster.to_string();
    let claims = |data: &WorkloadData| {
        let claims = data.objects.iter().filter(|object| object.kind == "PersistentVolumeClaim");
        claims.map(data::named).collect::<Vec<_>>()
    };
    match found {
        Err(reason) => t!("volumes-unknown", cluster = cluster, reason = reason.as_str()),
        Ok(Some(data)) if data.epoch > 0 && !claims(data).is_empty() => {
            let claims = listed(claims(data));
            match data::left(data) {
                Some(ago) => t!("volumes-left", cluster = cluster, ago = ago, claims = claims),
                None => t!("volumes-left-once", cluster = cluster, claims = claims),
            }
        }
        Ok(_) => t!("volumes-empty", cluster = cluster),
    }
}

/// Returns the clusters whose volumes have the latest content: those with active copies, or
/// otherwise those with copies of the last epoch.
fn last_running(copies: &[PlacedCopy]) -> Vec<ClusterName> {
    let has = |role| copies.iter().any(|copy| copy.role == role);
    let role = if has(CopyRole::Active) { CopyRole::Active } else { CopyRole::Stopping };
    let epoch = copies.iter().filter(|copy| copy.role == role).map(|copy| copy.epoch).max();
    let last = |copy: &&PlacedCopy| {
        copy.role == role && (role == CopyRole::Active || Some(copy.epoch) == epoch)
    };
    copies.iter().filter(last).map(|copy| copy.cluster.clone()).collect()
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

    use super::*;

    fn workload(failover: &str, way: Option<&str>, sealed: &[&str]) -> Workload {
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

    fn placed(copies: &[(&str, &str, u64)], target: Value) -> Placement {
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
        assert_eq!(left("automatic", Some("disposable")), FailoverAuthority::Automatic);
        assert_eq!(left("automatic", Some("replicated")), FailoverAuthority::Automatic);
        assert_eq!(left("manual", None), FailoverAuthority::Manual);
    }

    #[test]
    fn note_names_the_volumes_that_stay() {
        let text = note(&workload("ask", None, &[]));
        assert!(text.contains("kfz") && text.contains("PersistentVolumeClaim data"), "{text}");
        assert!(!text.contains(&t!("volumes-automatic")));
        // An older release stored it like this.
        assert!(note(&workload("automatic", None, &[])).contains(&t!("volumes-automatic")));
        assert_eq!(note(&workload("automatic", Some("replicated"), &[])), "");
        assert!(
            note(&workload("automatic", Some("replicated"), &["net"])).contains("net"),
            "sealed manifests cannot be read here"
        );
    }

    #[test]
    fn workload_starts_elsewhere_without_its_volumes() {
        let before = placed(&[("nord", "active", 3), ("sued", "standby", 0)], Value::Null);
        let of = |way: Option<&str>, after: &Placement| {
            MissingVolumes::of(&workload("ask", way, &[]), Some(&before), after)
        };
        let names = |without: Option<MissingVolumes>| {
            let without = without.unwrap();
            (listed(&without.from), listed(&without.to))
        };
        let both = |from: &str, to: &str| (from.to_owned(), to.to_owned());

        let moving = placed(&[("nord", "stopping", 3), ("sued", "standby", 0)], json!("sued"));
        assert_eq!(names(of(None, &moving)), both("nord", "sued"));
        let waits = placed(&[("nord", "stopping", 3), ("ost", "standby", 0)], Value::Null);
        assert_eq!(
            names(of(None, &waits)),
            both("nord", "ost"),
            "the new copy starts once the old one has certainly stopped"
        );
        let moved = placed(&[("nord", "stopping", 3), ("ost", "active", 4)], Value::Null);
        assert_eq!(names(of(None, &moved)), both("nord", "ost"));
        assert_eq!(
            names(of(None, &placed(&[("nord", "stopping", 3)], Value::Null))),
            both("nord", "-")
        );

        // Nothing starts elsewhere, or the author has declared what happens to the data.
        assert_eq!(of(None, &placed(&[("nord", "active", 4)], Value::Null)), None);
        assert_eq!(of(Some("disposable"), &moved), None);
        assert_eq!(
            MissingVolumes::of(&workload("ask", None, &[]), None, &moved),
            None,
            "the workload has not run before"
        );

        // The workload returns to where it ran last, and its content is still there.
        let lost = placed(&[("nord", "stopping", 3), ("west", "stopping", 2)], Value::Null);
        let back = placed(&[("nord", "active", 4), ("west", "stopping", 2)], Value::Null);
        assert_eq!(MissingVolumes::of(&workload("ask", None, &[]), Some(&lost), &back), None);
    }

    #[test]
    fn data_at_the_new_place_is_shown_with_its_age() {
        let claim = json!({ "kind": "PersistentVolumeClaim", "name": "data", "size": "1Gi", "class": null, "phase": "Bound", "created": null });
        let closed = verbund_texts::utc(verbund_client::now() - 3 * 86_400_000);
        let data = |epoch: u64| -> WorkloadData {
            serde_json::from_value(
                json!({ "epoch": epoch, "closed": closed, "removing": null, "objects": [claim] }),
            )
            .unwrap()
        };
        let cluster: ClusterName = "sued".parse().unwrap();

        let text = there(&cluster, Ok(&Some(data(2))));
        assert!(
            text.contains("3 d") && text.contains("PersistentVolumeClaim data (1Gi)"),
            "{text}"
        );

        let empty = t!("volumes-empty", cluster = "sued");
        assert_eq!(
            there(&cluster, Ok(&Some(data(0)))),
            empty,
            "a standby's volumes were never used"
        );
        assert_eq!(there(&cluster, Ok(&None)), empty);
        assert!(there(&cluster, Err(&"no route".to_owned())).contains("no route"));
    }
}
