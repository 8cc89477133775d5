//! Summarises the status of a pod, in the words of `kubectl get pods`. Where that only says
//! `Pending` or `Error`, the summary names the cause, such as `Unschedulable` or `Evicted`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Health, ReadyCount, items, text};

/// Reasons for which containers wait during a normal start.
const USUAL: [&str; 2] = ["ContainerCreating", "PodInitializing"];

/// A pod of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LivePod {
    /// Name of the pod.
    pub name: String,
    /// State of the pod.
    pub health: Health,
    /// Status in one word, such as `Running`, `Unschedulable` or `Init:CrashLoopBackOff`.
    pub status: String,
    /// Message of the scheduler or the kubelet about the whole pod. May be empty.
    pub message: String,
    /// Its containers that are ready, including sidecars.
    pub ready: ReadyCount,
    /// Number of restarts of its containers, without init containers that are done.
    pub restarts: u64,
    /// Its containers, init containers first.
    pub containers: Vec<LiveContainer>,
}

/// A container of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LiveContainer {
    /// Name of the container.
    pub name: String,
    /// Its image, as the pod names it.
    pub image: String,
    /// Whether it must end before the other containers start. False for a sidecar.
    pub init: bool,
    /// State of the container.
    pub health: Health,
    /// Status in one word, such as `Running`, `ImagePullBackOff` or `OOMKilled`.
    pub status: String,
    /// The kubelet's message about why it waits. May be empty.
    pub message: String,
    /// Number of its restarts.
    pub restarts: u64,
    /// How it ended the last time. `null` if it has never ended.
    pub exit: Option<ContainerExit>,
}

/// How a container ended.
// Without the termination message: a container writes it, so it is for readers of logs only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ContainerExit {
    /// Reason in one word, such as `Error` or `OOMKilled`. May be empty.
    pub reason: String,
    /// Exit code of the container.
    pub code: i64,
}

impl LivePod {
    pub(super) fn of(pod: &Value) -> Self {
        let read = |specs: &str, statuses: &str, is_init: bool| -> Vec<LiveContainer> {
            let one = |spec: &Value| {
                let status =
                    items(&pod["status"][statuses]).find(|one| one["name"] == spec["name"]);
                let init = is_init && spec["restartPolicy"] != "Always";
                LiveContainer::of(spec, status.unwrap_or(&Value::Null), init)
            };
            items(&pod["spec"][specs]).map(one).collect()
        };
        let first = read("initContainers", "initContainerStatuses", true);
        let main = read("containers", "containerStatuses", false);
        let (health, status, message) = summary(pod, &first, &main);

        let containers = [first, main].concat();
        let lasting = || containers.iter().filter(|one| !one.init);
        let ready = ReadyCount {
            ready: lasting().filter(|one| one.health == Health::Ready).count() as u64,
            wanted: lasting().count() as u64,
        };
        let counted = containers.iter().filter(|one| !one.is_finished_init());
        let restarts = counted.map(|one| one.restarts).fold(0, u64::saturating_add);

        let name = text(&pod["metadata"]["name"]);
        Self { name, health, status, message, ready, restarts, containers }
    }
}

/// Returns the health, status and message of a pod. `first` has its init containers and sidecars.
fn summary(
    pod: &Value,
    first: &[LiveContainer],
    main: &[LiveContainer],
) -> (Health, String, String) {
    let status = &pod["status"];
    let condition = |name: &str, value: &str| {
        items(&status["conditions"]).find(|one| one["type"] == name && one["status"] == value)
    };
    let phase = status["phase"].as_str().unwrap_or("Pending");
    let plain = |health, word: &str| (health, word.to_owned(), String::new());

    if phase == "Succeeded" {
        return plain(Health::Done, "Completed");
    }
    if status["reason"].is_string() {
        return (Health::Failed, text(&status["reason"]), text(&status["message"]));
    }
    if phase != "Failed" && !pod["metadata"]["deletionTimestamp"].is_null() {
        return plain(Health::Waiting, "Terminating");
    }
    if let Some(why) = condition("PodScheduled", "False").filter(|why| why["reason"].is_string()) {
        let is_gated = why["reason"] == "SchedulingGated";
        let health = if is_gated { Health::Waiting } else { Health::Failed };
        return (health, text(&why["reason"]), text(&why["message"]));
    }

    let blocks =
        |one: &LiveContainer| one.health != Health::Done && (one.init || one.status != "Running");
    let blocking =
        first.iter().position(blocks).filter(|_| condition("Initialized", "True").is_none());
    match blocking.map(|at| (at, &first[at])) {
        Some((_, one)) if one.health == Health::Failed => {
            return plain(Health::Failed, &format!("Init:{}", one.status));
        }
        Some((at, _)) => return plain(Health::Waiting, &format!("Init:{at}/{}", first.len())),
        None => {}
    }

    let lasting = || main.iter().chain(first.iter().filter(|one| !one.init));
    let failed = lasting().find(|one| one.health == Health::Failed);
    let starting = lasting().find(|one| one.health == Health::Waiting && one.status != "Running");
    match failed.or(starting) {
        Some(one) if phase == "Failed" => plain(Health::Failed, &one.status),
        Some(one) => plain(one.health, &one.status),
        None if phase == "Failed" => plain(Health::Failed, phase),
        None if condition("Ready", "True").is_some() => plain(Health::Ready, phase),
        None => plain(Health::Waiting, phase),
    }
}

impl LiveContainer {
    fn of(spec: &Value, status: &Value, init: bool) -> Self {
        let (state, waiting) = (&status["state"], &status["state"]["waiting"]);
        let ended = ContainerExit::of(&state["terminated"]);

        let (health, word) = match &ended {
            Some(ContainerExit { reason, code }) => (
                if *code == 0 { Health::Done } else { Health::Failed },
                if reason.is_empty() { format!("ExitCode:{code}") } else { reason.clone() },
            ),
            None if state["running"].is_object() => {
                let is_ready = status["ready"] == true && !init;
                (if is_ready { Health::Ready } else { Health::Waiting }, "Running".to_owned())
            }
            None => match text(&waiting["reason"]) {
                reason if reason.is_empty() => (Health::Waiting, "Pending".to_owned()),
                reason if USUAL.contains(&reason.as_str()) => (Health::Waiting, reason),
                reason => (Health::Failed, reason),
            },
        };

        Self {
            name: text(&spec["name"]),
            image: text(&spec["image"]),
            init,
            health,
            status: word,
            message: text(&waiting["message"]),
            restarts: status["restartCount"].as_u64().unwrap_or(0),
            exit: ended.or_else(|| ContainerExit::of(&status["lastState"]["terminated"])),
        }
    }

    /// Returns true for an init container that has done its work.
    #[must_use]
    pub fn is_finished_init(&self) -> bool {
        self.init && self.health == Health::Done
    }
}

impl ContainerExit {
    fn of(terminated: &Value) -> Option<Self> {
        Some(Self { reason: text(&terminated["reason"]), code: terminated["exitCode"].as_i64()? })
    }
}
