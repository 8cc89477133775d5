use verbund_agent_core::files::protocol::{Snapshot, Status};
use verbund_model::resource::{CopiedSecret, DataCopy, FileTrouble, Files};

use super::*;
use crate::workloads::files::overview::Volume;
use crate::workloads::files::tests::{copy, current, list_claim, list_snapshot, name};

const DAY: Millis = 86_400_000;

fn with_copy(copy: DataCopy) -> Scene {
    let mut scene = Scene::new(&[]);
    list_claim(&mut scene.details.workload);
    scene.facts.data_copies.insert(name("fach"), Arc::new(copy));
    scene
}

#[test]
fn current_files_are_shown_with_their_age() {
    let mut scene = with_copy(copy(current()));
    assert_eq!((scene.assess().exit(), scene.warns()), (Exit::Ok, false));
    assert!(scene.worst(Subject::Files).1.contains("at most the last 60 s"));

    let status = Status { complete_until: Some(NOW - 14_000), ..Status::default() };
    scene.details.volumes.push(Volume { status, kept_files: None });
    assert_eq!(scene.worst(Subject::Files).1, "complete as of 14 s ago (rpo 60 s)");
}

#[test]
fn rpo_of_files_does_not_excuse_missing_rows() {
    let mut scene = with_copy(copy(current()));
    scene.replicate(replication("streaming", Some(1)));
    assert!(scene.warns());
}

#[test]
fn status_warns_about_a_first_copy_only_after_the_rpo() {
    let mut scene = with_copy(copy(Files::default()));
    assert_eq!((scene.assess().exit(), scene.warns()), (Exit::CheckFailed, false));

    scene.standby(json!("ready"), NOW - 61_000);
    assert!(scene.warns());
}

#[test]
fn each_trouble_has_its_cause_and_way_out() {
    let table = [
        (
            FileTrouble::OtherVolume,
            "not from the active volume",
            "delete data fach --cluster sued-1",
        ),
        (FileTrouble::OlderSource, "after a restore", "failover fach --to sued-1"),
        (FileTrouble::Full, "is full", "more storage"),
        (FileTrouble::Unreadable, "cannot be read", "describe files fach"),
        (FileTrouble::Unreachable, "cannot reach", "firewall"),
        (FileTrouble::NotRunning, "does not run", "get events fach"),
        (FileTrouble::Failed, "has failed", "describe files fach"),
        (FileTrouble::Slow, "too long", "Raise rpo"),
    ];
    for (trouble, cause, way_out) in table {
        let files = Files { is_current: false, trouble: Some(trouble), ..current() };
        let (state, text) = with_copy(copy(files)).worst(Subject::Files);
        assert!(
            state == State::DataLoss && text.contains(cause) && text.contains(way_out),
            "{text}"
        );
    }
}

#[test]
fn snapshot_is_shown_with_its_time_and_check() {
    for (is_checked, check) in [(true, "(checked)"), (false, "(not checked)")] {
        let mut scene = with_copy(copy(current()));
        list_snapshot(&mut scene.details.workload, is_checked);
        let shows = |scene: &Scene, text: String| {
            scene.assess().checks.iter().any(|check| check.text() == text)
        };
        assert_eq!((scene.assess().exit(), scene.warns()), (Exit::Ok, false));
        assert!(shows(&scene, format!("files: copied from snapshots {check}")));

        let snapshot = Some(Snapshot { time: NOW - 14_000, is_checked });
        let status = Status { claim: "files".into(), snapshot, ..Status::default() };
        scene.details.volumes.push(Volume { status, kept_files: None });
        assert!(shows(&scene, format!("files: snapshot of {} {check}", local(NOW - 14_000))));
    }
}

#[test]
fn trouble_with_snapshots_has_its_cause_and_way_out() {
    let table = [
        (FileTrouble::SnapshotFailed, "has not taken a snapshot", "get events fach"),
        (FileTrouble::CheckFailed, "check of a snapshot", "logs fach --container verbund-check"),
    ];
    for (trouble, cause, way_out) in table {
        let behind = Files { is_current: false, trouble: Some(FileTrouble::Slow), ..current() };
        let mut copy = copy(behind);
        copy.clusters.insert(name("nord-1"), Files { trouble: Some(trouble), ..Files::default() });

        let mut scene = with_copy(copy);
        list_snapshot(&mut scene.details.workload, true);
        scene.standby(json!("ready"), NOW - 61_000);
        let text = scene.worst(Subject::Files).1;
        assert!(scene.warns() && text.contains(cause) && text.contains(way_out), "{text}");

        let names_the_claim = |check: &Check| check.text().starts_with("files: ");
        assert!(!scene.assess().checks.iter().any(names_the_claim), "its snapshot is not ready");
    }
}

#[test]
fn secret_is_a_gap_until_it_arrives_and_when_its_certificate_ends() {
    let scene = |ends: Option<Millis>| {
        let mut copy = copy(current());
        let secret = CopiedSecret { from: name("nord-1"), certificate_ends: ends };
        copy.secrets.extend(ends.map(|_| ("tls".to_owned(), secret)));

        let mut scene = with_copy(copy);
        scene.standby(json!("ready"), NOW - DAY);
        scene.details.workload.spec.data.as_mut().unwrap().secrets.insert("tls".to_owned());
        scene
            .facts
            .arrived
            .0
            .extend(ends.map(|_| ("fach.copy-of-tls".to_owned(), [name("sued-1")].into())));
        scene
    };

    let missing = scene(None);
    assert!(missing.warns() && missing.worst(Subject::Secret).1.contains("exists on nord-1"));

    let valid = scene(Some(NOW + 15 * DAY));
    assert_eq!((valid.assess().exit(), valid.warns()), (Exit::Ok, false));
    assert!(valid.worst(Subject::Certificate).1.contains(&local(NOW + 15 * DAY)));

    let ending = scene(Some(NOW + DAY));
    assert!(ending.warns() && ending.worst(Subject::Certificate).1.contains("expires soon"));
}
