//! The report of a drill: what the plan predicted, what was observed, and how long it took.

pub mod proof;

use serde::Serialize;
use verbund_agent_core::files::proof::Proof;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_machine::DryRun;
use verbund_model::resource::{
    CopyPhase, CopyRole, Millis, Mode, PlacedCopy, Placement, Waiting, Workload,
};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{t, utc};

use crate::audit;
use crate::cache::lists::Lists;
use crate::workloads::outage::Outage;
use crate::workloads::placing::PlacedWorkload;
use crate::workloads::progress::{Goal, Origin, settled};

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub workload: WorkloadName,
    from: Vec<ClusterName>,
    predicted: Predicted,
    /// The proof of each claim in `data.snapshots`. Unless all have passed, nothing was moved.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub proofs: Vec<Proof>,
    /// When the drill was logged.
    pub began: String,
    /// Milliseconds until the old copy had stopped; `None` if it did not stop.
    pub stopped_after: Option<u64>,
    /// Milliseconds until the copy at the standby served; `None` if it did not.
    pub ready_after: Option<u64>,
    /// Whether the workload serves at the standby, and nowhere else.
    pub finished: bool,
    /// The required RTO in seconds; 0 for none.
    pub rto: u32,
    /// Whether the RTO was met; `None` if none is required, or if the standby did not serve.
    pub within_rto: Option<bool>,
    /// The observed states, in order.
    pub seen: Vec<PlacementSnapshot>,
    /// What visitors noticed; `None` if that was not measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outage: Option<Outage>,
    /// The federation's record of the drill; `None` if a copy was ready all the time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<audit::outage::Report>,
    /// The placement in which the log gave up the move.
    #[serde(skip)]
    ended: Option<Placement>,
    #[serde(skip)]
    origin: Option<Origin>,
}

/// The prediction of the plan.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Predicted {
    index: u64,
    to: Option<ClusterName>,
    stop_budget: u32,
    copies: Vec<PlacedCopy>,
    waiting: Option<Waiting>,
}

/// An observed state of the placement.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PlacementSnapshot {
    /// Milliseconds since the drill was logged.
    pub after: u64,
    pub copies: Vec<PlacedCopy>,
    pub waiting: Option<Waiting>,
}

fn active(placement: Option<&Placement>) -> Vec<ClusterName> {
    let copies = placement.map_or(&[][..], |placement| &placement.copies);
    copies
        .iter()
        .filter(|copy| copy.role == CopyRole::Active)
        .map(|copy| copy.cluster.clone())
        .collect()
}

impl Report {
    /// Creates the report of a drill that was logged at `began`, before anything is observed.
    pub fn new(before: &PlacedWorkload, dry: &DryRun, began: Millis) -> Self {
        let origin = Origin::of(before);
        let PlacedWorkload { workload, placement: before } = before;
        let (after, from) = (dry.plan.placement.clone(), active(before.as_ref()));
        let to = after.target.clone();
        let to =
            to.or_else(|| active(Some(&after)).into_iter().find(|cluster| !from.contains(cluster)));
        let (stop_budget, copies, waiting) =
            (workload.spec.stop_budget, after.copies, after.waiting);

        Self {
            workload: workload.name.clone(),
            from,
            predicted: Predicted { index: dry.index, to, stop_budget, copies, waiting },
            proofs: Vec::new(),
            began: utc(began),
            stopped_after: None,
            ready_after: None,
            finished: false,
            rto: workload.spec.rto,
            within_rto: None,
            seen: Vec::new(),
            outage: None,
            record: None,
            ended: None,
            origin,
        }
    }

    /// Returns the failure of a drill whose proof has not passed, or whose move the log has given up.
    pub fn failure(&self) -> Option<Failure> {
        proof::failure(&self.workload, &self.proofs)
            .or_else(|| self.origin.as_ref()?.failure(self.ended.as_ref()?))
    }

    /// Returns a file name that no other drill has.
    pub fn file_name(&self) -> String {
        let stamp: String = self.began.chars().filter(char::is_ascii_alphanumeric).collect();
        format!("drill-{}-{stamp}.json", self.workload)
    }

    /// Records what visitors noticed. They decide whether the RTO was met.
    pub fn add(&mut self, outage: Outage) {
        let is_short = outage.over && outage.longest <= u64::from(self.rto) * 1_000;
        self.within_rto = self.within_rto.map(|_| is_short);
        self.outage = Some(outage);
    }

    /// Returns true if the standby serves, did so in time, and visitors get answers again.
    pub fn has_passed(&self) -> bool {
        let is_answering = self.outage.as_ref().is_none_or(|outage| outage.over);
        self.finished && self.within_rto != Some(false) && is_answering
    }

    /// Records a state. Returns true while there is more to wait for.
    pub fn note(&mut self, placement: &Placement, after: u64) -> bool {
        let is_new = self.seen.last().is_none_or(|last| {
            last.copies != placement.copies || last.waiting != placement.waiting
        });
        if is_new {
            let (copies, waiting) = (placement.copies.clone(), placement.waiting.clone());
            self.seen.push(PlacementSnapshot { after, copies, waiting });
        }

        if self.origin.as_ref().is_some_and(|origin| origin.failure(placement).is_some()) {
            self.ended = Some(placement.clone());
            return false;
        }

        let moved = |copy: &&PlacedCopy| {
            copy.role == CopyRole::Active && !self.from.contains(&copy.cluster)
        };
        let left = !placement.copies.iter().any(|copy| {
            copy.role == CopyRole::Stopping
                || copy.role == CopyRole::Active
                    && self.from.len() == 1
                    && self.from.contains(&copy.cluster)
        });
        let ready =
            placement.copies.iter().filter(moved).any(|copy| copy.phase == CopyPhase::Ready);

        if left && self.stopped_after.is_none() {
            self.stopped_after = Some(after);
        }
        if ready && self.ready_after.is_none() {
            self.ready_after = Some(after);
            self.within_rto = (self.rto > 0).then(|| after <= u64::from(self.rto) * 1_000);
        }

        match settled(placement, Goal::Moved) {
            Some(Exit::Ok) if left && ready => {
                self.finished = true;
                false
            }
            Some(Exit::NotPlaceable | Exit::Waiting) => false,
            _ => true,
        }
    }
}

/// Returns the federation's record of the drill that the log has accepted at `index`. Prints a
/// failed read, because the drill has already run.
pub async fn record(
    lists: &impl Lists,
    workload: &WorkloadName,
    index: u64,
) -> Option<audit::outage::Report> {
    let all = crate::unread::or_warn(audit::outage::of_workload(lists, workload).await);
    all.into_iter().find(|report| report.outage.steps.iter().any(|step| step.index == index))
}

/// Describes how long the drill may take.
pub fn predicted(workload: &Workload) -> String {
    let stop = verbund_texts::age(workload.spec.stop_budget.into());
    let order = match workload.spec.mode {
        Mode::Exclusive { .. } => t!("drill-stops-first", stop = stop),
        Mode::Parallel { .. } => t!("drill-starts-first", stop = stop),
    };
    t!("drill-predicted", order = order, rto = workload.spec.rto)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    pub(super) fn placed(copies: &[(&str, &str, &str)], waiting: Value) -> Placement {
        let copies: Vec<Value> = copies
            .iter()
            .map(|(cluster, role, phase)| {
                json!({ "cluster": cluster, "role": role, "epoch": 2, "generation": 1, "since": 1, "phase": phase })
            })
            .collect();
        serde_json::from_value(json!({
            "workload": "kfz", "epoch": 2, "copies": copies, "waiting": waiting, "target": null, "cause": "drill",
            "home": null, "change": "chg-1",
        }))
        .unwrap()
    }

    fn report(rto: u32) -> Report {
        Report {
            workload: "kfz".parse().unwrap(),
            from: vec!["nord".parse().unwrap()],
            predicted: Predicted {
                index: 1,
                to: None,
                stop_budget: 1,
                copies: vec![],
                waiting: None,
            },
            proofs: vec![],
            began: utc(0),
            stopped_after: None,
            ready_after: None,
            finished: false,
            rto,
            within_rto: None,
            seen: vec![],
            outage: None,
            record: None,
            ended: None,
            origin: None,
        }
    }

    #[test]
    fn measures_until_the_standby_serves() {
        let mut report = report(2);
        let fence = json!({ "fence": { "cluster": "nord" } });
        assert!(report.note(
            &placed(&[("nord", "stopping", "ready"), ("sued", "standby", "ready")], fence),
            10
        ));
        assert!(report.note(&placed(&[("sued", "active", "pending")], Value::Null), 700));
        assert!(report.note(&placed(&[("sued", "active", "pending")], Value::Null), 800));
        assert!(!report.note(&placed(&[("sued", "active", "ready")], Value::Null), 1_500));
        assert_eq!((report.stopped_after, report.ready_after), (Some(700), Some(1_500)));
        assert_eq!((report.within_rto, report.finished, report.seen.len()), (Some(true), true, 3));
    }

    #[test]
    fn late_or_unmoved_workload_does_not_pass() {
        let mut late = report(1);
        assert!(!late.note(&placed(&[("sued", "active", "ready")], Value::Null), 1_001));
        assert_eq!(late.within_rto, Some(false));
        let mut stays = report(0);
        assert!(stays.note(&placed(&[("nord", "active", "ready")], Value::Null), 5));
        assert_eq!((stays.stopped_after, stays.ready_after, stays.finished), (None, None, false));
    }

    #[test]
    fn drill_fails_if_the_old_copy_starts_again() {
        let before = placed(&[("nord", "active", "ready")], Value::Null);
        let mut again = before.clone();
        again.copies[0].epoch += 1;

        let workload = crate::workloads::database::tests::workload(&[]);
        let origin = Origin::of(&PlacedWorkload { workload, placement: Some(before.clone()) });
        let mut report = Report { origin, ..report(0) };

        assert!(report.note(&before, 1) && report.failure().is_none());
        assert!(!report.note(&again, 2) && !report.finished);
        assert!(report.failure().unwrap().problem().contains("on nord again"));
    }

    #[test]
    fn visitors_decide_whether_the_rto_was_met() {
        let outage = |longest, over| {
            let url = "https://kfz.example/".to_owned();
            Outage { url, longest, over, requests: 9, failed: 1, reason: None }
        };
        for (longest, over, within) in
            [(2_000, true, true), (2_001, true, false), (100, false, false)]
        {
            let mut report = report(2);
            report.note(&placed(&[("sued", "active", "ready")], Value::Null), 1_500);
            report.add(outage(longest, over));
            assert_eq!(report.within_rto, Some(within), "{longest} {over}");
        }
    }

    #[test]
    fn silent_address_fails_a_drill_without_an_rto() {
        for over in [true, false] {
            let mut report = report(0);
            report.note(&placed(&[("sued", "active", "ready")], Value::Null), 1_500);
            let url = "https://kfz.example/".to_owned();
            report.add(Outage { url, longest: 900, over, requests: 9, failed: 1, reason: None });

            assert_eq!(report.has_passed(), over);
        }
    }

    #[test]
    fn report_has_the_proofs() {
        use verbund_agent_core::files::proof::Outcome;

        let with =
            |outcome| Report { proofs: vec![Proof { claim: "db".into(), outcome }], ..report(0) };

        assert!(json!(report(0)).get("proofs").is_none());
        assert_eq!(json!(with(Outcome::Checked))["proofs"][0]["claim"], "db");
        assert!(with(Outcome::Checked).failure().is_none());
        assert_eq!(with(Outcome::Pending).failure().unwrap().exit(), Exit::CheckFailed);
    }

    #[test]
    fn file_name_has_workload_and_time() {
        let report = Report { began: utc(1_790_000_000_000), ..report(0) };
        assert_eq!(report.file_name(), "drill-kfz-20260921T141320000Z.json");
    }
}
