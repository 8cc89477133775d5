//! The objects and pods of a workload's copy, as the rows of a tree.

use verbund_agent_core::inventory::{
    ContainerExit, Health, Inventory, LiveContainer, LiveObject, LivePod, ReadyCount,
};
use verbund_api::wire::Answers;
use verbund_model::ClusterName;
use verbund_model::resource::CopyRole;
use verbund_operations::workloads::placing;
use verbund_texts::{listed, t};

use crate::{Cell, Paint, Table, Tone, clean_line};

/// The hexadecimal digits of an image's digest that are shown.
const DIGEST: usize = 12;

/// An object, a pod or a container.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// The number of rows above it in the tree.
    pub depth: usize,
    pub kind: String,
    pub name: String,
    pub state: Cell,
    /// Why it does not run, or why it was restarted.
    pub reasons: Vec<String>,
    pub ready: String,
    pub restarts: String,
    pub images: Vec<String>,
    /// True if it has logs under its name.
    pub is_pod: bool,
}

/// Names a copy.
#[must_use]
pub fn title(cluster: &ClusterName, role: Option<CopyRole>) -> String {
    role.map_or_else(|| cluster.to_string(), |role| format!("{cluster} ({})", placing::role(role)))
}

/// Returns the rows of an object, its pods, and the containers of a pod that has several and a
/// problem or restarts.
#[must_use]
pub fn rows(object: &LiveObject, role: Option<CopyRole>) -> Vec<Row> {
    if object.kind == "Pod" {
        return object.pods.iter().flat_map(|pod| of_pod(pod, 0)).collect();
    }

    // The agent's quota and admission policy keep the pods of a standby from starting.
    let is_held = role == Some(CopyRole::Standby)
        && object.pods.is_empty()
        && !object.images.is_empty()
        && object.health < Health::Ready;
    let state = match object.health {
        _ if is_held => Cell::marked(Tone::Faint, t!("pods-held")),
        Health::Failed => Cell::marked(Tone::Bad, t!("pods-failed")),
        Health::Waiting => Cell::marked(Tone::Warning, t!("pods-not-ready")),
        Health::Ready => Cell::marked(Tone::Good, t!("pods-ready")),
        Health::Done => Cell::marked(Tone::Faint, t!("pods-done")),
    };
    // The pods say better what the object waits for.
    let is_told = object.health == Health::Waiting && object.pods.iter().any(has_problem);
    let reason = Some(&object.message).filter(|text| !text.is_empty() && !is_held && !is_told);

    let first = Row {
        kind: object.kind.clone(),
        name: object.name.clone(),
        state,
        reasons: reason.cloned().into_iter().collect(),
        ready: object.replicas.map(count).unwrap_or_default(),
        images: object
            .images
            .iter()
            .filter(|_| object.pods.is_empty())
            .map(|one| image(one))
            .collect(),
        ..Row::default()
    };
    [first].into_iter().chain(object.pods.iter().flat_map(|pod| of_pod(pod, 1))).collect()
}

fn has_problem(pod: &LivePod) -> bool {
    pod.health < Health::Ready
}

fn of_pod(pod: &LivePod, depth: usize) -> Vec<Row> {
    let mut row = Row {
        depth,
        kind: "Pod".to_owned(),
        name: pod.name.clone(),
        state: state(pod.health, &pod.status),
        reasons: Vec::new(),
        ready: count(pod.ready),
        restarts: pod.restarts.to_string(),
        images: Vec::new(),
        is_pod: true,
    };
    row.reasons.extend((pod.status == "Unschedulable").then(|| t!("pods-unschedulable")));
    row.reasons.extend((!pod.message.is_empty()).then(|| pod.message.clone()));

    let shown: Vec<_> = pod.containers.iter().filter(|one| !one.is_finished_init()).collect();
    if shown.len() == 1 || (!has_problem(pod) && pod.restarts == 0) {
        row.reasons.extend(shown.iter().flat_map(|one| reasons(one)));
        row.images.extend(shown.iter().map(|one| image(&one.image)));
        return vec![row];
    }

    let container = |one: &LiveContainer| Row {
        depth: depth + 1,
        kind: if one.init { t!("pods-init-container") } else { "Container".to_owned() },
        name: one.name.clone(),
        state: state(one.health, &one.status),
        reasons: reasons(one),
        restarts: one.restarts.to_string(),
        images: vec![image(&one.image)],
        ..Row::default()
    };
    [row].into_iter().chain(shown.into_iter().map(container)).collect()
}

fn state(health: Health, status: &str) -> Cell {
    match health {
        Health::Failed => Cell::marked(Tone::Bad, status),
        Health::Waiting => Cell::marked(Tone::Warning, status),
        Health::Ready => Cell::marked(Tone::Good, status),
        Health::Done => Cell::marked(Tone::Faint, status),
    }
}

fn reasons(container: &LiveContainer) -> Vec<String> {
    let LiveContainer { health, status, message, exit, init, .. } = container;
    let cause = match status.as_str() {
        "CrashLoopBackOff" => Some(t!("pods-crash-loop")),
        "ImagePullBackOff" | "ErrImagePull" => Some(t!("pods-no-image")),
        "Running" if *health == Health::Waiting && !init => Some(t!("pods-probe")),
        _ => None,
    };
    let exit = exit.as_ref().filter(|_| *health != Health::Done);
    let exit = exit.map(|ContainerExit { reason, code }| match reason.as_str() {
        "OOMKilled" => t!("pods-out-of-memory"),
        _ => t!("pods-exit", code = code.to_string()),
    });

    // For a crash loop, the kubelet only repeats the names.
    let message = Some(message).filter(|text| !text.is_empty() && status != "CrashLoopBackOff");
    cause.into_iter().chain(exit).chain(message.cloned()).collect()
}

fn count(ReadyCount { ready, wanted }: ReadyCount) -> String {
    format!("{ready}/{wanted}")
}

/// Shortens the digest of an image.
fn image(name: &str) -> String {
    match name.split_once("@sha256:") {
        Some((name, digest)) if digest.len() > DIGEST => {
            format!("{name}@sha256:{digest:.DIGEST$}…")
        }
        _ => name.to_owned(),
    }
}

/// Returns what the rows do not show.
#[must_use]
pub fn remarks(Inventory { objects, omitted, unread }: &Inventory) -> Vec<String> {
    let all = [
        objects.is_empty().then(|| t!("pods-none")),
        (*omitted > 0).then(|| t!("pods-omitted", count = *omitted)),
        (!unread.is_empty()).then(|| t!("pods-unread", kinds = listed(unread))),
    ];
    all.into_iter().flatten().collect()
}

/// Returns the names of the columns.
#[must_use]
pub fn heading() -> Vec<String> {
    vec![
        t!("column-object"),
        t!("column-state"),
        t!("column-ready"),
        t!("column-restarts"),
        t!("column-image"),
    ]
}

/// Returns the text for a terminal: a table for each copy that answered, with the reasons below it.
#[must_use]
pub fn screen(answers: &Answers<Inventory>, paint: Paint) -> String {
    let mut parts = Vec::new();
    for copy in &answers.copies {
        for inventory in copy.found.iter().flatten() {
            let (mut table, mut notes) = (Table::new(heading()), Vec::new());
            for row in inventory.objects.iter().flat_map(|object| rows(object, copy.role)) {
                let Row { depth, kind, name, state, reasons, ready, restarts, images, .. } = row;
                notes.extend(
                    (!reasons.is_empty()).then(|| format!("{name}: {}", reasons.join(" "))),
                );

                let name = format!("{}{kind}/{name}", "  ".repeat(depth));
                let rest = [ready, restarts, images.join(", ")].map(Cell::from);
                table.row([name.into(), state].into_iter().chain(rest).collect());
            }

            let mut text = paint.paint(Tone::Strong, &title(&copy.cluster, copy.role)) + "\n";
            text.extend((!inventory.objects.is_empty()).then(|| table.painted(paint)));
            notes.extend(remarks(inventory));
            text.extend(notes.iter().map(|note| clean_line(note) + "\n"));
            parts.push(text);
        }
    }
    parts.join("\n")
}
