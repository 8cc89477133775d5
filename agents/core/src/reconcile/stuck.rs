//! Pods that block the repair of a release. A StatefulSet does not replace a pod that never becomes
//! ready, not even after its template is corrected.

use std::collections::BTreeSet;

use serde_json::Value;

use super::Work;
use crate::action::{Act, Why};
use crate::desired::DesiredCopy;
use crate::observed::{ObservedCopy, ObservedPod};
use crate::own_objects::OwnObjects;
use crate::readiness;

impl Work<'_> {
    pub(super) fn restart_stuck_pods(&mut self, copy: &DesiredCopy, observed: &ObservedCopy) {
        let own = OwnObjects::of(copy.workload.as_str(), observed);
        let sets = own
            .of_manifests()
            .filter(|(key, _)| key.kind.group == "apps" && key.kind.kind == "StatefulSet");

        let mut pods = BTreeSet::new();
        for (key, set) in sets {
            let stuck = observed.pods.iter().filter(|pod| is_stuck(pod, &key.name, &set.live));
            pods.extend(stuck.map(|pod| pod.name.clone()));
        }
        if !pods.is_empty() {
            self.push(Act::RestartPods { pods, grace: copy.stop_budget }, Why::Stuck);
        }
    }
}

fn is_stuck(pod: &ObservedPod, name: &str, set: &Value) -> bool {
    let Some(revision) = pod.revision.as_deref() else { return false };
    let (strategy, status) = (&set["spec"]["updateStrategy"], &set["status"]);
    let is_of_set = |text: &str| text.rsplit_once('-').is_some_and(|(start, _)| start == name);

    let replaces_all = strategy["type"] == "RollingUpdate"
        && strategy["rollingUpdate"]["partition"].as_u64().unwrap_or(0) == 0;
    let is_replaced = !readiness::is_outdated(set)
        && status["updateRevision"].as_str().is_some_and(|newest| newest != revision);
    // A pod of the last good version may only be unwell. Its successor could be worse.
    let is_hopeless = status["currentRevision"] != revision
        || (status["readyReplicas"].as_u64().unwrap_or(0) == 0 && !pod.trouble.is_empty());

    let is_waited_for =
        is_of_set(&pod.name) && is_of_set(revision) && !pod.ready && !pod.terminating;
    is_waited_for && pod.confirmed && replaces_all && is_replaced && is_hopeless
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_pods_of_an_abandoned_version_are_stuck() {
        let stuck = |revision: &str, ready: bool, others_ready: u32, strategy: &str| {
            let (name, trouble) = ("db-0".to_owned(), "CrashLoopBackOff".to_owned());
            let revision = Some(revision.to_owned());
            let pod = ObservedPod {
                name,
                revision,
                ready,
                trouble,
                confirmed: true,
                ..ObservedPod::default()
            };
            let set = json!({ "spec": { "updateStrategy": { "type": strategy } },
                "status": { "currentRevision": "db-a", "updateRevision": "db-c", "readyReplicas": others_ready } });
            is_stuck(&pod, "db", &set)
        };

        assert!(
            stuck("db-b", false, 1, "RollingUpdate") && stuck("db-a", false, 0, "RollingUpdate")
        );
        assert!(!stuck("db-b", true, 1, "RollingUpdate") && !stuck("db-b", false, 1, "OnDelete"));
        for other in ["db-a", "db-c", "db-2-b"] {
            assert!(!stuck(other, false, 1, "RollingUpdate"), "{other}");
        }
    }
}
