use verbund_agent_core::files::protocol::{KeptFiles, Status};
use verbund_model::resource::{FileTrouble, Files, HandoverKind, Lag};

use super::*;
use crate::workloads::files::Since;
use crate::workloads::files::overview::Volume;
use crate::workloads::files::tests::{copy, current, handover, list_claim, list_snapshot};
use crate::workloads::moves::preparation::{Lack, Progress, needed};

/// Returns the facts of a workload that also copies a claim, of which the standby has these files.
fn with_files(at_standby: Files) -> Facts {
    let mut facts = facts();
    list_claim(&mut facts.before.workload);
    facts.copy = Some(copy(at_standby));
    facts
}

fn list_secret(facts: &mut Facts) {
    facts.before.workload.spec.data.as_mut().unwrap().secrets.insert("tls".to_owned());
}

fn failover(mut facts: Facts) -> Preview {
    site_is_lost(&mut facts);
    Preview::of(request(Move::Failover), facts)
}

#[test]
fn failover_needs_consent_unless_the_standby_has_answered_within_rpo() {
    let behind = Files { is_current: false, ..current() };
    let table = [
        (current(), handover(HandoverKind::Failover, Some(true)), Some((Since::Time(5), false))),
        (current(), handover(HandoverKind::Failover, None), Some((Since::Time(5), true))),
        (current(), None, Some((Since::Last(60), true))),
        (behind, handover(HandoverKind::Failover, Some(false)), Some((Since::Time(5), true))),
        (Files::default(), None, Some((Since::Ever, true))),
        (current(), handover(HandoverKind::Planned, Some(true)), None),
    ];

    for (files, handover, expected) in table {
        let mut facts = with_files(files);
        facts.copy.as_mut().unwrap().handover = handover;
        let preview = failover(facts);

        let data = Box::new(preview.before.workload.spec.data.clone().unwrap());
        let risk = expected.map(|(since, needs_consent)| {
            Risk::MissingFiles(FileLoss { cluster: name("sued-1"), since, needs_consent, data })
        });
        assert_eq!(preview.risks, Vec::from_iter(risk), "{files:?} {handover:?}");
        assert_eq!(preview.change(&[]).is_err(), expected.is_some_and(|(_, needs)| needs));
    }
}

#[test]
fn failover_needs_consent_for_a_missing_secret() {
    let starts = |has_arrived: bool, accepted: &[Loss]| {
        let mut facts = with_files(current());
        list_secret(&mut facts);
        facts.copy.as_mut().unwrap().handover = handover(HandoverKind::Failover, Some(true));
        let cluster = if has_arrived { "sued-1" } else { "nord-1" };
        facts.arrived.0.insert("fach.copy-of-tls".to_owned(), [name(cluster)].into());

        failover(facts).change(accepted).is_ok()
    };

    assert!(starts(true, &[]) && starts(false, &[Loss::DataLoss]));
    assert!(!starts(false, &[]));
}

#[test]
fn kept_files_return_only_on_request() {
    let preview = |kept_files: bool, count: u64| {
        let mut facts = with_files(Files { kept: count, ..current() });
        let listing = KeptFiles { count, returning: 5, replacing: 2, ..KeptFiles::default() };
        facts.kept.extend((count > 0).then_some(listing));
        Preview::of(Request { kept_files, ..request(Move::Failback) }, facts)
    };
    let command = |preview: &Preview| preview.change(&[]).unwrap().command;

    let plain = preview(false, 6);
    assert_eq!(plain.risks, [Risk::KeptFilesStay { cluster: name("sued-1"), count: 6 }]);
    assert!(plain.effects.contains(&Effect::LastFiles(120)));
    assert!(matches!(command(&plain), Command::Failback { .. }));

    let asked = preview(true, 6);
    let text = asked.risks[0].text();
    assert!(
        ["Return: 3", "kept: 2", "Stay kept: 1"].iter().all(|part| text.contains(part)),
        "{text}"
    );
    assert!(
        matches!(command(&asked), Command::RelocateWithKeptFiles { to, .. } if to.as_str() == "sued-1")
    );

    let none = preview(true, 0);
    assert!(none.effects.contains(&Effect::NoKeptFiles));
    assert!(matches!(command(&none), Command::Failback { .. }));
}

#[test]
fn only_a_third_cluster_must_first_become_the_standby() {
    let to = |cluster: &str| Request { to: Some(name(cluster)), ..request(Move::Relocate) };
    let mut facts = facts();

    let first = needed(&to("ost-1"), &facts).unwrap();
    assert_eq!(
        (first.standby.clone(), first.loss()),
        (Some(name("sued-1")), Some(Loss::NoStandby))
    );
    assert!(first.text().contains("nothing protects fach"), "{}", first.text());
    assert_eq!([needed(&to("sued-1"), &facts), needed(&to("nord-1"), &facts)], [None, None]);

    facts.before.placement.as_mut().unwrap().home = Some(name("ost-1"));
    assert_eq!(needed(&Request { to: None, ..request(Move::Failback) }, &facts), Some(first));

    facts.replication = None;
    assert_eq!(needed(&to("ost-1"), &facts), None, "without data, it can go anywhere");
}

#[test]
fn new_standby_needs_rows_files_and_secrets() {
    let lacks = |facts: &Facts, lag| Progress::of(facts, lag, &name("sued-1")).unwrap().lacks;
    assert_eq!(lacks(&with_files(current()), Some(Lag::Small)), []);
    assert_eq!(lacks(&with_files(current()), Some(Lag::Since(1))), [Lack::Rows]);

    let trouble = Some(FileTrouble::Full);
    let mut facts = with_files(Files { trouble, ..Files::default() });
    facts.replication = Some(replication("streaming", Some(5)));
    list_secret(&mut facts);

    assert_eq!(
        lacks(&facts, None),
        [Lack::Rows, Lack::Files(trouble), Lack::Secrets(vec!["tls".to_owned()])]
    );
    assert_eq!(Progress::of(&facts, None, &name("ost-1")), None);
}

fn with_snapshot(at_standby: Files) -> Facts {
    let mut facts = with_files(at_standby);
    list_snapshot(&mut facts.before.workload, true);
    facts
}

#[test]
fn failover_without_a_complete_snapshot_needs_empty_volumes() {
    let preview = failover(with_snapshot(Files::default()));
    assert!(preview.risks[0].text().contains("no complete snapshot of files"));
    assert!(preview.change(&[Loss::DataLoss]).is_err());

    let command = preview.change(&[Loss::EmptyVolumes]).unwrap().command;
    assert!(matches!(command, Command::Failover { accept_loss: true, .. }));
}

#[test]
fn question_about_other_volumes_covers_no_missing_snapshot() {
    let with_other_volume = |at_standby| {
        let mut other = facts();
        has_a_volume(&mut other);
        failover(Facts { volumes: other.volumes, ..with_snapshot(at_standby) })
    };

    let losses = with_other_volume(current()).with_missing_volumes(&[Loss::DataLoss]).unwrap();
    assert_eq!(losses, [Loss::DataLoss, Loss::EmptyVolumes]);

    let preview = with_other_volume(Files::default());
    let refused = preview.with_missing_volumes(&[Loss::DataLoss]);
    assert!(matches!(refused, Err(SubmitError::NotAccepted(Risk::MissingFiles(_)))), "{refused:?}");
    assert!(preview.with_missing_volumes(&[Loss::EmptyVolumes]).is_ok());
}

#[test]
fn failover_to_an_old_snapshot_needs_data_loss() {
    let preview = failover(with_snapshot(Files { is_current: false, ..current() }));
    let text = preview.risks[0].text();
    assert!(text.contains("files (checked)") && text.contains("cannot be merged"), "{text}");
    assert!(!text.contains("move back"), "{text}");

    assert!(preview.change(&[Loss::EmptyVolumes]).is_err());
    assert!(preview.change(&[Loss::DataLoss]).is_ok());
}

#[test]
fn move_shows_its_outage_and_its_limit() {
    let effects = |passes: &[(&str, u64)]| {
        let mut facts = with_snapshot(current());
        let data = facts.before.workload.spec.data.as_mut().unwrap();
        data.volumes.insert("media".to_owned());
        data.snapshots.push(from_value(json!({ "claim": "ldap" })).unwrap());

        let volume = |&(claim, took): &(&str, u64)| {
            let status = Status { claim: claim.to_owned(), took, ..Status::default() };
            Volume { status, kept_files: None }
        };
        facts.passes = passes.iter().map(volume).collect();
        Preview::of(request(Move::Relocate), facts).effects
    };

    let known = effects(&[("files", 9_000), ("ldap", 2_000), ("media", 4_000)]);
    assert!(known.contains(&Effect::LastPass(Some(11_000))), "{known:?}");
    assert!(known.contains(&Effect::LastFiles(120)), "{known:?}");
    assert!(effects(&[("files", 9_000)]).contains(&Effect::LastPass(None)));
}

#[test]
fn move_does_not_offer_to_return_a_kept_volume() {
    let preview =
        Preview::of(request(Move::Failback), with_snapshot(Files { kept: 6, ..current() }));

    assert_eq!(preview.risks, []);
    assert!(preview.effects.contains(&Effect::OldVolumesStay(name("sued-1"), "files".into())));
}

#[test]
fn only_snapshots_need_a_proof() {
    use crate::workloads::drill::proof::NeededProof;

    let needed = |facts| NeededProof::of(&Preview::of(request(Move::Drill), facts));

    assert!(needed(with_files(current())).is_none());
    assert!(needed(with_snapshot(current())).unwrap().text().contains("sued-1"));
}
