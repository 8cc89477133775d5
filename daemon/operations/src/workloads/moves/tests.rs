mod files;

use serde_json::{Value, from_value, json};
use verbund_model::resource::Rows;

use super::*;
use crate::action::Risk as _;
use crate::workloads::database::tests::{cluster, replication, workload};

fn name<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    text.parse().unwrap()
}

fn placement(active: &str, standby: Option<&str>) -> Placement {
    let copy = |cluster, role| json!({ "cluster": cluster, "role": role, "epoch": 1, "generation": 1, "since": 1, "phase": "ready" });
    let mut copies = vec![copy(active, "active")];
    copies.extend(standby.map(|cluster| copy(cluster, "standby")));

    let placement = json!({ "workload": "fach", "epoch": 1, "copies": copies, "waiting": null, "target": null,
        "cause": "applied", "home": null, "change": "chg-1" });
    from_value(placement).unwrap()
}

/// Returns a workload with a database that runs on `nord-1`, and would change places with its
/// standby on `sued-1`.
fn facts() -> Facts {
    let after = placement("sued-1", Some("nord-1"));
    let report = json!({ "workload": "fach", "refused": null, "choices": [], "lacks": [], "sought": "active",
        "clusters": [] });
    let plan = json!({ "index": 1, "hash": "00".repeat(32), "closed": null,
        "plan": { "placement": after, "changed": true, "report": report } });

    let placement = Some(placement("nord-1", Some("sued-1")));
    Facts {
        before: PlacedWorkload { workload: workload(&[cluster("db")]), placement },
        running: vec![name("nord-1")],
        replication: Some(replication("current", Some(5))),
        plan: Some(from_value(plan).unwrap()),
        after: Some(after),
        destination: None,
        breaches: Vec::new(),
        volumes: Moving::default(),
        copy: None,
        suspicion: None,
        arrived: Default::default(),
        kept: Vec::new(),
        not_ready: None,
        unread: Vec::new(),
        passes: Vec::new(),
    }
}

fn request(how: Move) -> Request {
    Request {
        workload: name("fach"),
        how,
        to: Some(name("sued-1")),
        emergency: None,
        kept_files: false,
    }
}

fn claim(annotations: &Value) -> Value {
    json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": {},
        "metadata": { "name": "files", "annotations": annotations } })
}

fn site_is_lost(facts: &mut Facts) {
    facts.running.clear();
}

fn standby_lags(facts: &mut Facts) {
    facts.replication = Some(replication("detached", Some(5)));
}

fn no_cluster_is_left(facts: &mut Facts) {
    facts.after = Some(placement("sued-1", None));
}

fn target_waits_for_its_last_rows(facts: &mut Facts) {
    let replication = facts.replication.as_mut().unwrap();
    (replication.primary, replication.serving, replication.token) =
        (name("sued-1"), false, Some("token".into()));
    (facts.running, facts.plan, facts.after) = (vec![name("sued-1")], None, None);
}

fn has_a_volume(facts: &mut Facts) {
    facts.before.workload = workload(&[cluster("db"), claim(&json!({}))]);
    let PlacedWorkload { workload, placement } = &facts.before;
    facts.volumes.missing =
        MissingVolumes::of(workload, [], placement.as_ref(), facts.after.as_ref().unwrap());
}

fn has_sealed_manifests(facts: &mut Facts) {
    facts.before.workload.spec.sealed_manifests = from_value(json!(["rest"])).unwrap();
}

#[test]
fn situation_decides_the_risks() {
    let rows = |rows| Risk::MissingRows(Successor { cluster: name("sued-1"), rows });
    let volumes = {
        let mut facts = facts();
        has_a_volume(&mut facts);
        Risk::MissingVolumes(facts.volumes.missing.unwrap())
    };
    let lost = || Err(Impossible::SitesLost(name("fach")));

    type Situation<'a> = &'a [fn(&mut Facts)];
    type Expected = Result<Vec<Risk>, Impossible>;
    let table: [(&str, Situation<'_>, Expected); _] = [
        ("relocate", &[], Ok(vec![])),
        // A planned move waits for the last rows.
        ("relocate", &[standby_lags], Ok(vec![])),
        ("relocate", &[has_a_volume], Ok(vec![volumes.clone()])),
        ("relocate", &[has_sealed_manifests], Ok(vec![Risk::SealedManifests("rest".into())])),
        ("failover", &[], Ok(vec![Risk::CopyMayRun(vec![name("nord-1")])])),
        ("failover", &[site_is_lost], Ok(vec![])),
        (
            "failover",
            &[site_is_lost, standby_lags, has_a_volume],
            Ok(vec![rows(Rows::Until(5)), volumes]),
        ),
        // Only a failover leaves a lost site.
        ("relocate", &[site_is_lost], lost()),
        ("failback", &[site_is_lost], lost()),
        ("drill", &[site_is_lost], lost()),
        // A failover ends the wait of a new primary.
        ("failover", &[target_waits_for_its_last_rows], Ok(vec![rows(Rows::AllButTheLast)])),
        // Every kind of move can cost the standby.
        ("relocate", &[no_cluster_is_left], Ok(vec![Risk::NoStandby(name("fach"))])),
        ("drill", &[no_cluster_is_left], Ok(vec![Risk::NoStandby(name("fach"))])),
        ("failover", &[site_is_lost, no_cluster_is_left], Ok(vec![Risk::NoStandby(name("fach"))])),
        // An unknown kind is never taken for a failover.
        ("Failover", &[], Err(Impossible::UnknownKind("Failover".into()))),
        ("", &[], Err(Impossible::UnknownKind(String::new()))),
    ];

    for (row, (how, situation, expected)) in table.into_iter().enumerate() {
        let mut facts = facts();
        situation.iter().for_each(|change| change(&mut facts));

        let found = kind(how).map(request).and_then(|request| {
            facts.check(&request)?;
            Ok(Preview::of(request, facts).risks)
        });

        assert_eq!(found, expected, "row {row}");
    }
}

#[test]
fn move_starts_only_when_every_loss_is_accepted() {
    let mut facts = facts();
    has_a_volume(&mut facts);
    has_sealed_manifests(&mut facts);
    no_cluster_is_left(&mut facts);
    let preview = Preview::of(request(Move::Failover), facts);
    let all = [Loss::DataLoss, Loss::EmptyVolumes, Loss::NoStandby];

    for missing in all {
        let others: Vec<Loss> = all.into_iter().filter(|loss| *loss != missing).collect();
        let refused = preview.change(&others);
        assert!(
            matches!(&refused, Err(SubmitError::NotAccepted(risk)) if risk.loss() == Some(missing)),
            "{refused:?}"
        );
    }

    assert!(matches!(
        preview.change(&all).unwrap().command,
        Command::Failover { accept_loss: true, .. }
    ));
}

/// Rows can be lost between preview and submission. Then the log must refuse the failover.
#[test]
fn failover_without_risks_accepts_no_loss() {
    let mut facts = facts();
    site_is_lost(&mut facts);

    let change = Preview::of(request(Move::Failover), facts).change(&[]).unwrap();

    assert!(matches!(change.command, Command::Failover { accept_loss: false, .. }));
}

fn failover_from_lost_site(state: &str, rows_until: u64) -> Preview {
    let mut facts = facts();
    site_is_lost(&mut facts);
    facts.replication = Some(replication(state, Some(rows_until)));
    Preview::of(request(Move::Failover), facts)
}

#[test]
fn site_failover_accepts_data_loss_only_where_the_preview_names_it() {
    let command = |state: &str, accepted: &[Loss]| {
        let preview = failover_from_lost_site(state, 5);
        preview.change_as_shown(preview.terms(), accepted).map(|change| change.command)
    };

    let (lagging, current) =
        (command("detached", &[Loss::DataLoss]), command("current", &[Loss::DataLoss]));
    assert!(matches!(lagging, Ok(Command::Failover { accept_loss: true, .. })));
    assert!(matches!(current, Ok(Command::Failover { accept_loss: false, .. })));
    assert!(matches!(command("detached", &[]), Err(SubmitError::NotAccepted(_))));
}

#[test]
fn site_failover_refuses_a_loss_that_has_grown_since_the_preview() {
    for shown in [failover_from_lost_site("current", 5), failover_from_lost_site("detached", 9)] {
        let present = failover_from_lost_site("detached", 5);
        let refused = present.change_as_shown(shown.terms(), &[Loss::DataLoss]);
        assert!(matches!(refused, Err(SubmitError::Failed(_))), "{refused:?}");
    }
}

#[test]
fn only_an_emergency_moves_outside_a_window() {
    let preview = |emergency: Option<&str>| {
        let not_now = json!({ "notNow": { "workload": "fach", "by": { "site": "nord" }, "freeze": "Umbau",
            "next": 1_767_474_000_000_u64 } });
        let mut facts = facts();
        facts.plan.as_mut().unwrap().closed = Some(from_value(not_now).unwrap());
        Preview::of(
            Request { emergency: emergency.map(str::to_owned), ..request(Move::Failback) },
            facts,
        )
    };

    let text =
        preview(None).change(&[]).unwrap_err().explain(|risk| panic!("{risk:?}")).to_string();
    assert!(
        text.contains("2026-01-03 22:00 +01:00") && text.contains("Umbau") && text.contains("nord"),
        "{text}"
    );

    let urgent = preview(Some("Strom"));
    assert!(urgent.effects.contains(&Effect::Emergency));
    assert!(matches!(
        urgent.change(&[]).unwrap().command,
        Command::Failback { emergency: Some(_), .. }
    ));
}

#[test]
fn move_promises_no_loss_only_with_a_proof() {
    fn declares(facts: &mut Facts, way: &str) {
        facts.before.workload = workload(&[claim(&json!({ "verbund.de/data": way }))]);
    }
    fn unchecked(facts: &mut Facts, why: Unchecked) {
        facts.volumes.unchecked.push(why);
    }
    let said = |change: fn(&mut Facts)| {
        let mut facts = facts();
        change(&mut facts);
        let Preview { effects, risks, .. } = Preview::of(request(Move::Relocate), facts);
        effects.iter().map(Effect::text).chain(risks.iter().map(Risk::text)).collect::<String>()
    };
    assert!(said(|_| {}).contains("No data is lost"));

    type Change = fn(&mut Facts);
    let table: [(Change, &str); _] = [
        (has_a_volume, "PersistentVolumeClaim files"),
        (has_sealed_manifests, "sealed manifests rest"),
        (|facts| declares(facts, "replicated"), "arrived there: PersistentVolumeClaim files"),
        (|facts| declares(facts, "disposable"), "stays behind: PersistentVolumeClaim files"),
        (|facts| facts.volumes.declared.push("own".into()), "PersistentVolumeClaim own"),
        (
            |facts| {
                unchecked(facts, Unchecked::NoAnswer { cluster: name("a"), reason: "busy".into() })
            },
            "busy",
        ),
        (
            |facts| {
                unchecked(
                    facts,
                    Unchecked::NoUsage { cluster: name("a"), claims: vec!["db-1".into()] },
                )
            },
            "db-1",
        ),
    ];
    for (change, part) in table {
        let text = said(change);
        assert!(!text.contains("No data is lost") && text.contains(part), "{text}");
    }
}

#[test]
fn failover_and_drill_name_a_suspected_database() {
    let risks = |how| {
        let mut facts = facts();
        facts.before.workload.spec.data = from_value(json!({ "volumes": ["mariadb"] })).unwrap();
        Preview::of(request(how), facts).risks
    };

    assert!(risks(Move::Failover).contains(&Risk::DamagedDatabase("mariadb".into())));
    assert_eq!(risks(Move::Drill), [Risk::DrillHidesDamage("mariadb".into())]);
    assert_eq!(risks(Move::Relocate), [], "the last pass follows the stop");
}

#[test]
fn failover_without_a_database_names_the_rpo() {
    let mut facts = facts();
    (facts.replication, facts.before.workload.spec.rpo) = (None, 30);

    assert!(Preview::of(request(Move::Failover), facts).effects.contains(&Effect::Rpo(30)));
}
