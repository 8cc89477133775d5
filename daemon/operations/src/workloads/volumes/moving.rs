//! What a plan that starts a copy elsewhere means for the workload's volumes.

use verbund_agent_core::{WorkloadData, claims};
use verbund_client::Client;
use verbund_model::resource::{CopyRole, PlacedCopy, Placement, Workload};
use verbund_model::{ClusterName, SiteName, WorkloadName};
use verbund_texts::{listed, t};

use super::existing::{self, Existing, Unchecked, claims_in};
use super::kept::Kept;
use super::some_of;
use crate::workloads::data;

/// The result of checking a plan against the manifests and the claims that really exist.
#[derive(Debug, Default)]
pub struct Moving {
    pub missing: Option<MissingVolumes>,
    /// Claims that only the agents know as disposable or replicated.
    pub declared: Vec<String>,
    pub unchecked: Vec<Unchecked>,
}

impl Moving {
    /// Asks the agents at the old and the new places, unless no copy starts elsewhere.
    pub async fn read(
        client: &Client,
        workload: &Workload,
        before: Option<&Placement>,
        after: &Placement,
    ) -> Self {
        if before.is_some_and(|before| before.epoch > 0) && last_running(before).is_empty() {
            let kept = Kept::read(client, workload).await.without_copied(workload);
            return kept.check(client, workload, after).await;
        }

        let Some((from, _)) = places(before, after) else { return Self::default() };
        let Existing { local, declared, unchecked } = Existing::read(client, workload, &from).await;

        let mut missing = MissingVolumes::of(workload, local, before, after);
        if let Some(missing) = &mut missing {
            missing.look_at_new_places(client, &workload.name).await;
        }
        Self { missing, declared: declared.into_iter().collect(), unchecked }
    }
}

/// A workload that would start elsewhere without the content of its volumes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingVolumes {
    pub workload: String,
    /// The objects that claim the volumes.
    pub objects: String,
    /// Where the content stays.
    from: Box<[ClusterName]>,
    /// Where it would start; empty if any place may be chosen.
    to: Vec<ClusterName>,
    /// Translated texts about the volumes that the agents there report.
    there: Vec<String>,
    /// The place with the latest content, if the workload has no copy.
    pub(super) kept_at: Option<Box<(ClusterName, SiteName)>>,
}

impl MissingVolumes {
    /// Returns `None` if there are no objects.
    pub(super) fn new(
        workload: &Workload,
        objects: Vec<String>,
        from: Vec<ClusterName>,
        to: Vec<ClusterName>,
    ) -> Option<Self> {
        let (workload, objects) = (workload.name.to_string(), some_of(objects)?);
        Some(Self { workload, objects, from: from.into(), to, there: Vec::new(), kept_at: None })
    }

    /// Returns how a plan affects the volumes of the manifests, and some `further` claims. Returns
    /// `None` if no copy starts elsewhere, or if the workload's author has declared what happens to
    /// the data there.
    pub(in crate::workloads) fn of(
        workload: &Workload,
        further: impl IntoIterator<Item = String>,
        before: Option<&Placement>,
        after: &Placement,
    ) -> Option<Self> {
        let (from, to) = places(before, after)?;
        let mut objects = claims::staying(&workload.spec);
        objects.extend(further.into_iter().map(|claim| format!("{} {claim}", claims::KIND)));
        Self::new(workload, objects, from, to)
    }

    pub(super) async fn look_at_new_places(&mut self, client: &Client, workload: &WorkloadName) {
        for cluster in &self.to {
            let found = existing::ask(client, workload, cluster).await;
            self.there.push(there(cluster, found.as_ref()));
        }
    }

    /// Describes what happens to the content.
    pub fn text(&self) -> String {
        let objects = self.objects.as_str();
        let mut lines =
            vec![t!("volumes-content-stays", objects = objects, clusters = listed(&self.from))];

        lines.extend(self.there.iter().cloned());
        if self.there.is_empty() {
            let place = if self.to.is_empty() { t!("volumes-new-place") } else { listed(&self.to) };
            lines.push(t!("volumes-start-empty", clusters = place));
        }

        lines.extend(self.kept_at.as_deref().map(|(cluster, site)| {
            t!(
                "volumes-kept-elsewhere",
                cluster = cluster.as_str(),
                site = site.as_str(),
                command = format!("verbund delete data {}", self.workload)
            )
        }));
        lines.join("\n")
    }
}

/// Returns where the content is, and where the workload would start without it. Returns `None` if
/// no copy starts elsewhere.
fn places(
    before: Option<&Placement>,
    after: &Placement,
) -> Option<(Vec<ClusterName>, Vec<ClusterName>)> {
    let from = last_running(before);
    if from.is_empty() {
        return None;
    }

    let mut to = starting(after);
    to.retain(|cluster| !from.contains(cluster));
    if to.is_empty() {
        if with_role(after, CopyRole::Active).next().is_some() {
            return None;
        }
        // It waits, for example until the old copy has stopped for certain.
        to = with_role(after, CopyRole::Standby).cloned().collect();
    }
    Some((from, to))
}

/// Returns the clusters on which a placement runs the workload, or is about to.
pub(super) fn starting(placement: &Placement) -> Vec<ClusterName> {
    let mut all: Vec<ClusterName> =
        with_role(placement, CopyRole::Active).chain(&placement.target).cloned().collect();
    all.sort();
    all.dedup();
    all
}

fn with_role(placement: &Placement, role: CopyRole) -> impl Iterator<Item = &ClusterName> {
    placement.copies.iter().filter(move |copy| copy.role == role).map(|copy| &copy.cluster)
}

/// Describes the data that a workload finds on a cluster instead of its latest content.
fn there(cluster: &ClusterName, found: Result<&Option<WorkloadData>, &String>) -> String {
    let cluster = cluster.to_string();
    let claims = |data: &WorkloadData| claims_in(data).map(data::named).collect::<Vec<_>>();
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
pub(super) fn last_running(placement: Option<&Placement>) -> Vec<ClusterName> {
    let copies = placement.map_or(&[][..], |placement| &placement.copies);
    let has = |role| copies.iter().any(|copy| copy.role == role);
    let role = if has(CopyRole::Active) { CopyRole::Active } else { CopyRole::Stopping };
    let epoch = copies.iter().filter(|copy| copy.role == role).map(|copy| copy.epoch).max();
    let last = |copy: &&PlacedCopy| {
        copy.role == role && (role == CopyRole::Active || Some(copy.epoch) == epoch)
    };
    copies.iter().filter(last).map(|copy| copy.cluster.clone()).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::workloads::volumes::tests::{placed, workload};

    #[test]
    fn workload_starts_elsewhere_without_its_volumes() {
        let before = placed(&[("nord", "active", 3), ("sued", "standby", 0)], Value::Null);
        let of = |way: Option<&str>, after: &Placement| {
            MissingVolumes::of(&workload("ask", way, &[]), [], Some(&before), after)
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
            MissingVolumes::of(&workload("ask", None, &[]), [], None, &moved),
            None,
            "the workload has not run before"
        );

        // The workload returns to where it ran last, and its content is still there.
        let lost = placed(&[("nord", "stopping", 3), ("west", "stopping", 2)], Value::Null);
        let back = placed(&[("nord", "active", 4), ("west", "stopping", 2)], Value::Null);
        assert_eq!(MissingVolumes::of(&workload("ask", None, &[]), [], Some(&lost), &back), None);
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
