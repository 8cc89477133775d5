use serde_json::{Value, json};
use verbund_agent_core::{ObjectKey, ObservedPod};

use crate::script::Script;

/// Milliseconds between two restarts of a crashed pod: the longest back-off of a kubelet.
const BACK_OFF: u64 = 300_000;

/// The stages in the life of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// No node has enough capacity.
    Unscheduled,
    /// The containers are starting.
    Starting,
    Ready,
    /// The pod has crashed, and is restarted again and again.
    Crashed,
    /// The image cannot be pulled.
    NoImage,
    /// All containers ended successfully.
    Done,
}

#[derive(Clone, Debug)]
pub(crate) struct Pod {
    pub(crate) name: String,
    /// The object that the pod belongs to, such as a Deployment.
    pub(crate) maker: ObjectKey,
    /// The pod template of its maker when the pod was created.
    pub(crate) revision: String,
    /// The name and the image of each container.
    pub(crate) containers: Vec<(String, String)>,
    pub(crate) epoch: u64,
    /// True if it may run at a standby.
    pub(crate) is_replica: bool,
    pub(crate) is_standby_only: bool,
    pub(crate) hook_run: Option<String>,
    pub(crate) script: Script,
    pub(crate) cpu: u64,
    pub(crate) memory: u64,
    pub(crate) stage: Stage,
    /// When the pod reached its stage.
    pub(crate) since: u64,
    pub(crate) terminating: bool,
}

impl Pod {
    pub(crate) fn observed(&self) -> ObservedPod {
        let trouble = match self.stage {
            Stage::Unscheduled => "Unschedulable: no node has enough capacity",
            Stage::Crashed => "container: CrashLoopBackOff: exit code 1",
            Stage::NoImage => "container: ImagePullBackOff: cannot pull the image",
            Stage::Starting | Stage::Ready | Stage::Done => "",
        };

        ObservedPod {
            name: self.name.clone(),
            epoch: self.epoch,
            is_replica: self.is_replica,
            is_standby_only: self.is_standby_only,
            terminating: self.terminating,
            ended: self.stage == Stage::Done,
            ready: self.stage == Stage::Ready && !self.terminating,
            had_no_lease: false,
            hook_run: self.hook_run.clone(),
            confirmed: true,
            trouble: trouble.to_owned(),
            ..ObservedPod::default()
        }
    }

    /// Returns the pod as an API server shows it at `now`, as far as the simulation knows it.
    pub(crate) fn body(&self, now: u64) -> Value {
        let waiting = |reason: &str| json!({ "state": { "waiting": { "reason": reason } } });
        let exit = |reason: &str, code: u8| json!({ "terminated": { "reason": reason, "exitCode": code } });
        let (phase, mut status) = match self.stage {
            Stage::Unscheduled => ("Pending", json!({})),
            Stage::Starting => ("Pending", waiting("ContainerCreating")),
            Stage::NoImage => ("Pending", waiting("ImagePullBackOff")),
            Stage::Crashed => ("Running", waiting("CrashLoopBackOff")),
            Stage::Ready => ("Running", json!({ "ready": true, "state": { "running": {} } })),
            Stage::Done => ("Succeeded", json!({ "state": exit("Completed", 0) })),
        };
        if self.stage == Stage::Crashed {
            status["lastState"] = exit("Error", 1);
            status["restartCount"] = (1 + now.saturating_sub(self.since) / BACK_OFF).into();
        }

        let conditions = match self.stage {
            Stage::Ready => json!([{ "type": "Ready", "status": "True" }]),
            Stage::Unscheduled => json!([{ "type": "PodScheduled", "status": "False",
                "reason": "Unschedulable", "message": "no node has enough capacity" }]),
            _ => json!([]),
        };
        let owner =
            json!({ "kind": self.maker.kind.kind, "name": self.maker.name, "controller": true });
        let container = |(name, image): &(String, String)| {
            let mut status = status.clone();
            status["name"] = name.as_str().into();
            (json!({ "name": name, "image": image }), status)
        };
        let (containers, statuses): (Vec<_>, Vec<_>) =
            self.containers.iter().map(container).unzip();

        json!({
            "metadata": {
                "name": self.name, "ownerReferences": [owner],
                "deletionTimestamp": self.terminating.then(|| verbund_model::instant::rfc3339(now)),
            },
            "spec": { "containers": containers },
            "status": { "phase": phase, "conditions": conditions, "containerStatuses": statuses },
        })
    }

    /// Returns true if the pod uses capacity of a node.
    pub(crate) fn is_placed(&self) -> bool {
        !matches!(self.stage, Stage::Unscheduled | Stage::Done)
    }
}
