//! Tables about the files that follow a workload. Names of files and messages of rsync come from
//! others, so they appear only in cells, which hide control characters.

use verbund_agent_core::files::protocol::{Fate, KeptFiles};
use verbund_model::resource::{CopyRole, FileTrouble};
use verbund_operations::workloads::files::overview::{InCluster, Overview, Volume};
use verbund_operations::workloads::files::snapshots;
use verbund_operations::workloads::{files, placing};
use verbund_texts::{age, local, t};

use crate::{Table, clean_line};

/// Returns why there is nothing to show, if that is so.
#[must_use]
pub fn nothing(overview: &Overview) -> Option<String> {
    let workload = overview.workload.as_str();
    if overview.claims.is_empty() {
        return Some(t!("files-none-listed", workload = workload));
    }
    overview.clusters.is_empty().then(|| t!("files-none-here", workload = workload))
}

/// Returns a row for each cluster and claim.
#[must_use]
pub fn volumes(overview: &Overview) -> Table {
    let mut head = vec![t!("column-cluster"), t!("column-copy"), t!("column-claim")];
    head.extend((!overview.modes.is_empty()).then(|| t!("column-copied-from")));
    head.extend([t!("column-files"), t!("column-pass"), t!("column-kept"), t!("column-state")]);
    let mut table = Table::new(head);

    for one in &overview.clusters {
        let role = one.role.map_or_else(|| t!("data-left"), placing::role);
        for claim in &overview.claims {
            let volume = one.volumes.iter().find(|volume| volume.status.claim == *claim);
            let cells = volume.map_or_else(|| unknown(one), |volume| cells(volume, one, overview));
            let place = [one.cluster.to_string(), role.clone(), claim.clone()];
            let mode = overview.modes.get(claim).map(|mode| mode.text());
            table.row(place.into_iter().chain(mode).chain(cells).collect());
        }
    }
    table
}

fn cells(Volume { status, .. }: &Volume, one: &InCluster, overview: &Overview) -> [String; 4] {
    let state = match (status.snapshot, status.complete_until) {
        _ if status.is_sender => t!("files-source"),
        (Some(snapshot), _) => t!(
            "snapshot-age",
            time = local(snapshot.time),
            check = snapshots::check(snapshot.is_checked),
            ago = age(overview.now.saturating_sub(snapshot.time)),
            rpo = overview.rpo
        ),
        (None, Some(until)) => {
            let ago = age(overview.now.saturating_sub(until));
            t!("standby-files-age", ago = ago, rpo = overview.rpo)
        }
        (None, None) => t!("files-incomplete"),
    };

    // Between two cycles, no pod offers a snapshot, so the standby cannot connect. That matters only
    // once it is the reason why the copy is not current.
    let is_pause = status.snapshot.is_some() && one.trouble != Some(FileTrouble::Unreachable);
    let state = match status.trouble {
        Some(FileTrouble::Unreachable) if is_pause => state,
        Some(trouble) if status.detail.is_empty() => format!("{state}; {}", files::cause(trouble)),
        Some(trouble) => format!("{state}; {}: {}", files::cause(trouble), status.detail),
        None => state,
    };

    // Only a complete pass counts the files.
    let measured =
        |text: String| if status.took == 0 && status.files == 0 { "-".to_owned() } else { text };
    [measured(status.files.to_string()), measured(age(status.took)), status.kept.to_string(), state]
}

/// Returns the cells of a volume about which only the log knows something.
fn unknown(one: &InCluster) -> [String; 4] {
    let state = match one.role {
        None => t!("files-not-copied"),
        Some(CopyRole::Standby) if one.failed.is_some() => files::state(one.log),
        Some(_) if one.failed.is_some() => t!("page-standby-unknown"),
        Some(_) => t!("files-no-status"),
    };
    ["-".to_owned(), "-".to_owned(), "-".to_owned(), state]
}

/// Returns the clusters that did not answer, the troubles with their ways out, and the late files.
#[must_use]
pub fn notes(overview: &Overview) -> Vec<String> {
    let mut all = Vec::new();
    for one in &overview.clusters {
        all.extend(one.failed.as_deref().map(|reason| {
            t!("files-no-answer", cluster = one.cluster.as_str(), reason = clean_line(reason))
        }));
        all.extend(one.trouble.map(|trouble| {
            let remedy = files::way_out(trouble, &overview.workload, &one.cluster);
            format!("{}: {}. {remedy}", one.cluster, files::cause(trouble))
        }));
    }
    all.extend(overview.late.iter().map(files::late::LateFiles::text));
    all
}

/// Returns the heading and the table for the kept files of each volume.
pub fn all_kept(overview: &Overview) -> impl Iterator<Item = (String, Table)> {
    overview.clusters.iter().flat_map(|one| {
        let listings = one.volumes.iter().filter_map(|volume| volume.kept_files.as_ref());
        listings.map(|listing| kept(one.cluster.as_str(), listing))
    })
}

/// Returns the heading and the table for the kept files of one volume.
#[must_use]
pub fn kept(cluster: &str, listing: &KeptFiles) -> (String, Table) {
    let mut table = Table::new(vec![
        t!("column-fate"),
        t!("column-bytes"),
        t!("column-changed"),
        t!("column-kept-in"),
        t!("column-path"),
    ]);
    for file in &listing.files {
        let fate = match file.fate {
            Fate::Returns => t!("fate-returns"),
            Fate::Replaces => t!("fate-replaces"),
            Fate::Stays => t!("fate-stays"),
        };
        let (size, modified) = (file.size.to_string(), local(file.modified));
        table.row(vec![fate, size, modified, file.folder.clone(), file.path.clone()]);
    }

    let (claim, shown, count) = (listing.claim.as_str(), listing.files.len(), listing.count);
    (t!("kept-heading", cluster = cluster, claim = claim, shown = shown, count = count), table)
}

#[cfg(test)]
mod tests {
    use verbund_agent_core::files::protocol::{Snapshot, Status};
    use verbund_operations::workloads::files::snapshots::CopyMode;

    use super::*;

    /// Returns an overview in which the standby has a snapshot of `db`.
    fn with_snapshot() -> Overview {
        let snapshot = Some(Snapshot { time: 6_000, is_checked: false });
        let status = Status { claim: "db".into(), snapshot, ..Status::default() };
        let standby = InCluster {
            cluster: "sued-1".parse().unwrap(),
            role: Some(CopyRole::Standby),
            log: Default::default(),
            trouble: None,
            volumes: vec![Volume { status, kept_files: None }],
            failed: None,
        };
        Overview {
            workload: "fach".parse().unwrap(),
            rpo: 60,
            now: 20_000,
            claims: ["db".into(), "media".into()].into(),
            modes: [("db".into(), CopyMode::Snapshots), ("media".into(), CopyMode::Files)].into(),
            clusters: vec![standby],
            late: Vec::new(),
        }
    }

    #[test]
    fn pause_between_cycles_is_no_trouble() {
        let mut overview = with_snapshot();
        overview.clusters[0].volumes[0].status.trouble = Some(FileTrouble::Unreachable);
        assert!(!volumes(&overview).render().contains("cannot reach"));

        overview.clusters[0].trouble = Some(FileTrouble::Unreachable);
        assert!(volumes(&overview).render().contains("cannot reach"));
    }

    #[test]
    fn each_claim_has_its_mode_and_the_time_of_its_snapshot() {
        let mut overview = with_snapshot();
        let text = volumes(&overview).render();
        let state = format!("snapshot of {} (not checked), 14 s ago", local(6_000));
        for part in ["COPIED FROM", "snapshots (not checked)", "live files", &state] {
            assert!(text.contains(part), "{text}");
        }

        let json = serde_json::json!(overview);
        assert_eq!(json["modes"], serde_json::json!({ "db": "snapshots", "media": "files" }));
        assert_eq!(json["clusters"][0]["volumes"][0]["snapshot"]["time"], 6_000);

        overview.modes.clear();
        assert!(!volumes(&overview).render().contains("COPIED FROM"));
    }
}
