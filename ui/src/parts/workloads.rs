//! Shows where a workload runs, and where a plan would place it.

use std::collections::BTreeSet;

use verbund_machine::planner::Protection;
use verbund_model::resource::{
    Cluster, CopyPhase, CopyRole, PlacedCopy, Placement, Waiting, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SecretName};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::secret::lacking;
use verbund_operations::workloads::secret::outline::{Needs, Source};
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Section, Table, Tone};
use crate::parts::me::Me;
use crate::parts::sites::silences;
use crate::parts::{blocked, path, section};

/// Shows the copies of a workload, and what it waits for.
pub fn runs(ui: &WebUi, placement: Option<&Placement>) -> Section {
    let silences = silences(ui);
    let row = |copy: &PlacedCopy| {
        let cluster = copy.cluster.to_string();
        let site = ui
            .live
            .one_typed::<Cluster>(Kind::Cluster, &cluster)
            .map(|cluster| cluster.site.clone());
        let (is_silent, state) =
            (silences.of_cluster(&copy.cluster).is_some(), placing::state(copy, &silences));
        let tone = match (copy.role, &copy.phase) {
            _ if is_silent => Some(Tone::Warning),
            _ if silences.lacks_lease(copy) => Some(Tone::Bad),
            (CopyRole::Active, CopyPhase::Ready) => Some(Tone::Good),
            (CopyRole::Active, CopyPhase::Failed { .. }) => Some(Tone::Bad),
            (CopyRole::Active | CopyRole::Stopping, _) => Some(Tone::Warning),
            (CopyRole::Standby, CopyPhase::Failed { .. }) => Some(Tone::Warning),
            (CopyRole::Standby, _) => None,
        };

        vec![
            Cell::link(cluster.as_str(), path("/clusters", &cluster)),
            site.map_or_else(|| "-".to_owned(), |site| site.to_string()).into(),
            placing::role(copy.role).into(),
            Cell { tone, ..state.into() },
            local(copy.since).into(),
        ]
    };

    let mut copies: Vec<_> = placement.iter().flat_map(|placement| &placement.copies).collect();
    copies.sort_by_key(|copy| copy.role);
    let table = Table {
        caption: t!("page-runs"),
        head: vec![
            t!("column-cluster"),
            t!("column-site"),
            t!("column-copy"),
            t!("column-state"),
            t!("column-since"),
        ],
        rows: copies.into_iter().map(row).collect(),
        empty: t!("copy-none"),
    };

    let waiting = placement.and_then(|placement| placement.waiting.as_ref());
    let confirmer = match waiting {
        Some(Waiting::Fence { cluster }) => blocked::confirmer(ui, &Me::of(ui), cluster),
        _ => None,
    };
    let workload = placement
        .and_then(|one| ui.live.one_typed::<Workload>(Kind::Workload, one.workload.as_str()));
    let protection =
        workload.as_ref().map_or(Protection::Confirmation, |one| Protection::of(&one.spec.mode));
    let mut lines: Vec<Cell> = confirmer.iter().map(|one| one.text.as_str().into()).collect();
    lines.extend(workload.iter().flat_map(|workload| unset_secrets(ui, workload)));
    let alert = waiting.map(|waiting| Block::Alert {
        tone: Tone::Warning,
        title: placing::waiting_with(waiting, protection),
        lines,
    });
    let confirm = placement
        .filter(|_| confirmer.is_some_and(|confirmer| confirmer.is_me))
        .and_then(confirm_stopped);
    section(
        "runs",
        t!("page-runs"),
        alert.into_iter().chain([Block::Table(table)]).chain(confirm).collect(),
    )
}

/// Returns a link for each secret that keeps a workload from every cluster.
fn unset_secrets(ui: &WebUi, workload: &Workload) -> Vec<Cell> {
    let (needs, page) = (Needs::of(workload), path("/workloads", workload.name.as_str()));
    let is_unset = |name: &&SecretName| {
        needs.source(name) == Source::Given
            && ui.live.version(Kind::Secret, &format!("{}.{name}", workload.name)).is_none()
    };
    let link =
        |name| Cell::link(lacking::unset(&workload.name, &needs, name), format!("{page}/secrets"));
    needs.sealed().filter(is_unset).map(link).collect()
}

/// Returns the form to confirm that the old copy has stopped, if the next copy waits for that.
fn confirm_stopped(placement: &Placement) -> Option<Block> {
    let Some(Waiting::Fence { cluster }) = &placement.waiting else { return None };
    let epoch = placement.copies.iter().find(|copy| copy.cluster == *cluster)?.epoch;
    let (workload, at) = (placement.workload.to_string(), cluster.to_string());
    let fields = vec![
        Field::Hidden("cluster", at.clone()),
        Field::Hidden("epoch", epoch.to_string()),
        Field::Tick {
            name: "stopped",
            label: t!("fence-means", workload = workload.as_str(), cluster = at.as_str()),
        },
    ];
    let (action, button) =
        (path("/workloads", &workload) + "/stopped", t!("page-it-has-stopped", cluster = at));
    Some(Block::Form(Form { action, fields, button, kind: FormKind::Destructive }))
}

/// Shows what a plan changes for each copy.
pub fn places(caption: String, before: Option<&Placement>, after: &Placement) -> Table {
    let all = before.into_iter().chain([after]).flat_map(|placement| &placement.copies);
    let row = |cluster: &ClusterName| {
        let role = |placement: Option<&Placement>| {
            let copy = placement.and_then(|placement| {
                placement.copies.iter().find(|copy| copy.cluster == *cluster)
            });
            copy.map_or_else(|| t!("page-no-copy"), |copy| placing::role(copy.role))
        };
        vec![cluster.to_string().into(), role(before).into(), role(Some(after)).into()]
    };
    Table {
        caption,
        head: vec![t!("column-cluster"), t!("page-now"), t!("page-afterwards")],
        rows: all.map(|copy| &copy.cluster).collect::<BTreeSet<_>>().into_iter().map(row).collect(),
        empty: t!("copy-none"),
    }
}
