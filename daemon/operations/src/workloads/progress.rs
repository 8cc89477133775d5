//! Follows a placement until it is settled. The move continues whether or not anybody watches.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Watched, from_resource};
use verbund_model::resource::{CopyPhase, CopyRole, Placement, Waiting, Workload};
use verbund_model::view::{Change as Happened, Kind};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use crate::workloads::placing::PlacedWorkload;
use crate::workloads::unconfirmed::confirmation;

/// When a move counts as finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// The active copies are ready. An old copy may still have to stop, for example at a lost site.
    Serving,
    /// The same, and every old copy has stopped.
    Moved,
}

/// The copy from which a planned move of a workload with `data` begins. The log starts it again if
/// the target does not get the data (files.md 6).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    workload: WorkloadName,
    cluster: ClusterName,
    epoch: u64,
    has_files: bool,
}

impl Origin {
    /// Returns `None` for a workload without `data`, or without an active copy.
    #[must_use]
    pub fn of(before: &PlacedWorkload) -> Option<Self> {
        let Workload { name, spec, .. } = &before.workload;
        let copy = before.active_copies().next().filter(|_| spec.data.is_some())?;
        let (cluster, epoch) = (copy.cluster.clone(), copy.epoch);
        Some(Self { workload: name.clone(), cluster, epoch, has_files: spec.copies_files() })
    }

    /// Returns the failure of the move, if the log has given up its target.
    #[must_use]
    pub fn failure(&self, placement: &Placement) -> Option<Failure> {
        let (workload, cluster) = (self.workload.as_str(), self.cluster.as_str());
        let here = placement.copies.iter().find(|copy| copy.cluster == self.cluster)?;
        let runs = placement.copies.iter().any(|copy| copy.role == CopyRole::Active);

        let (outcome, remedy) = match here.role {
            CopyRole::Active if here.epoch > self.epoch => {
                let command = format!("verbund describe standby {workload}");
                let back = t!("move-ended-back", workload = workload, cluster = cluster);
                (back, t!("move-ended-remedy", command = command))
            }
            CopyRole::Stopping if self.has_files && placement.target.is_none() && !runs => {
                let down = t!("move-ended-down", workload = workload, cluster = cluster);
                (down, t!("move-ended-down-remedy", workload = workload))
            }
            _ => return None,
        };

        let problem = if self.has_files {
            t!("move-ended-files", outcome = outcome)
        } else {
            t!("move-ended", outcome = outcome)
        };
        Some(Failure::new(problem).remedy(remedy))
    }
}

/// Returns how the move ended, or `None` while it continues.
#[must_use]
pub fn settled(placement: &Placement, goal: Goal) -> Option<Exit> {
    let of = |role| placement.copies.iter().filter(move |copy| copy.role == role);
    match placement.waiting {
        Some(Waiting::NotPlaceable) => return Some(Exit::NotPlaceable),
        Some(Waiting::Person) => return Some(Exit::Waiting),
        Some(Waiting::Fence { .. } | Waiting::Turn | Waiting::Return { .. } | Waiting::Files) => {
            return None;
        }
        // The workload runs. Only a later move waits.
        Some(Waiting::Window) | None => {}
    }
    let ready = of(CopyRole::Active).all(|copy| copy.phase == CopyPhase::Ready)
        && of(CopyRole::Active).count() > 0;
    let stopped = of(CopyRole::Stopping).count() == 0;
    (ready && placement.target.is_none() && (stopped || goal == Goal::Serving)).then_some(Exit::Ok)
}

/// Passes each state of a placement to `each`, until that returns false or the placement is gone.
/// Begins with the change at the index `from`, or else with the state now.
pub async fn each_state(
    client: &Client,
    name: &WorkloadName,
    from: Option<u64>,
    mut each: impl FnMut(&Placement) -> Result<bool, Failure>,
) -> Result<(), Failure> {
    let on_item = |item| {
        let resource = match item {
            Watched::Resource(resource) => *resource,
            Watched::Change(event) if event.change != Happened::Deleted => event.resource,
            Watched::Change(event) => return Ok(event.resource.metadata.name != name.as_str()),
            Watched::Live => return Ok(true),
        };
        if resource.metadata.name != name.as_str() {
            return Ok(true);
        }
        each(&from_resource(&resource)?)
    };

    // A watch starts after the index that it gets. A failover that waits for a person may have no
    // later change to show.
    let after = from.map(|index| index.saturating_sub(1).to_string());
    client.watch(&[Kind::Placement], after, on_item).await
}

/// Returns what a person can do about an old copy that may still be running.
pub fn hint(placement: &Placement) -> Option<String> {
    let Some(Waiting::Fence { cluster }) = &placement.waiting else { return None };
    let epoch = placement.copies.iter().find(|copy| copy.cluster == *cluster)?.epoch;
    let command = confirmation(&placement.workload, cluster, epoch);
    Some(t!("progress-fence", cluster = cluster.to_string(), command = command))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn placed(copies: &[(&str, &str, Value)], waiting: Value, target: Value) -> Placement {
        let copies: Vec<Value> = copies
            .iter()
            .map(|(cluster, role, phase)| {
                json!({ "cluster": cluster, "role": role, "epoch": 3, "generation": 1, "since": 1, "phase": phase })
            })
            .collect();
        serde_json::from_value(json!({
            "workload": "kfz", "epoch": 3, "copies": copies, "waiting": waiting, "target": target, "cause": "failover",
            "home": null, "change": "chg-1",
        }))
        .unwrap()
    }

    #[test]
    fn move_fails_when_the_log_gives_up_its_target() {
        let (workload, cluster) = ("kfz".parse().unwrap(), "nord".parse().unwrap());
        let origin = Origin { workload, cluster, epoch: 2, has_files: true };
        let problem = |roles: [&str; 2], target: Value| {
            let copies = [("nord", roles[0], json!("ready")), ("sued", roles[1], json!("ready"))];
            origin
                .failure(&placed(&copies, Value::Null, target))
                .map(|one| one.problem().to_owned())
        };

        assert_eq!(problem(["stopping", "standby"], json!("sued")), None);
        assert_eq!(problem(["stopping", "active"], Value::Null), None);
        assert!(
            problem(["active", "standby"], Value::Null).unwrap().contains("active on nord again")
        );
        assert!(problem(["stopping", "standby"], Value::Null).unwrap().contains("is down"));
    }

    #[test]
    fn ends_when_active_copies_are_ready() {
        let (none, ready) = (Value::Null, json!("ready"));
        let both = |placement: &Placement| {
            (settled(placement, Goal::Serving), settled(placement, Goal::Moved))
        };

        let at = placed(&[("sued", "active", ready.clone())], none.clone(), none.clone());
        assert_eq!(both(&at), (Some(Exit::Ok), Some(Exit::Ok)));
        let old = placed(
            &[("nord", "stopping", ready.clone()), ("sued", "active", ready.clone())],
            none.clone(),
            none.clone(),
        );
        assert_eq!(both(&old), (Some(Exit::Ok), None));

        let starting = placed(
            &[("sued", "active", json!({ "starting": { "reason": "image" } }))],
            none.clone(),
            none.clone(),
        );
        assert_eq!(both(&starting), (None, None));
        let on_its_way = placed(&[("sued", "active", ready.clone())], none.clone(), json!("ost"));
        assert_eq!(both(&on_its_way), (None, None));

        let fenced = placed(
            &[("nord", "stopping", ready)],
            json!({ "fence": { "cluster": "nord" } }),
            none.clone(),
        );
        assert_eq!(both(&fenced), (None, None));
        assert!(
            hint(&fenced)
                .unwrap()
                .contains("verbund cluster confirm-stopped kfz --cluster nord --epoch 3")
        );

        assert_eq!(
            both(&placed(&[], json!("notPlaceable"), none.clone())).0,
            Some(Exit::NotPlaceable)
        );
        assert_eq!(both(&placed(&[], json!("person"), none.clone())).1, Some(Exit::Waiting));
        assert_eq!(both(&placed(&[], none.clone(), none)).0, None, "no copy is active");
    }
}
