//! Recovery from backups. All sites are lost, and only backups and keys of two of them remain. The
//! coordinators found the next federation generation from the longer backup, never from the shorter
//! one. Before that, no node votes. The site with the shorter backup halts when it learns of the
//! new generation. It returns with a new node that starts from a backup and has all records.

use std::time::Duration;

use anyhow::ensure;
use serde_json::Value;
use verbund_kit::{Federation, Operator, Settings, UserCli, until_async};

/// How long automatic changes may take on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Binds a role to the administrator of a site's organisation. This is a write that is
/// acknowledged.
fn write(federation: &Federation, site: usize, role: &str) {
    let (context, organisation) =
        (&federation.sites[site].name, &federation.sites[site].organisation);
    federation
        .cli
        .run(&["--context", context, "create", "role", "admin", role, "--org", organisation])
        .unwrap();
}

fn bindings(federation: &Federation, site: usize) -> String {
    federation
        .cli
        .run(&["--context", &federation.sites[site].name, "get", "role-bindings", "-o", "json"])
        .unwrap()
}

/// Creates a backup that reaches at least `index`. Returns its path and the index at its end.
async fn backup(federation: &Federation, site: usize, name: &str, index: u64) -> (String, u64) {
    let mut number = 0;
    let made = || {
        number += 1;
        let out = federation.cli.path(&format!("{name}.{number}")).display().to_string();
        let context = &federation.sites[site].name;
        let shown = federation.cli.json(&["--context", context, "backup", "create", "--out", &out]);
        std::future::ready(shown.and_then(|shown| {
            let end = shown["head"]["index"].as_u64().unwrap_or(0);
            ensure!(end >= index, "the backup ends at {end}, not {index}");
            Ok((out, end))
        }))
    };
    until_async("a backup that reaches far enough", TIMEOUT, made).await.unwrap().0
}

fn applied(federation: &Federation, site: usize) -> u64 {
    federation.status(site).unwrap()["applied"].as_u64().unwrap()
}

/// Restores a site's own node, to found the next generation from it.
fn restore(federation: &Federation, site: usize, backup: &str) {
    federation.lose_all_but_keys(site).unwrap();
    let data = federation.sites[site].data_dir();
    let keys = format!("{backup}.keys");
    std::fs::rename(&data, &keys).unwrap();
    let (data, id) = (data.display().to_string(), federation.id.to_string());
    let arguments = [
        "backup",
        "restore",
        backup,
        "--found",
        "--data-dir",
        &data,
        "--ca-dir",
        &keys,
        "--federation",
        &id,
    ];
    federation.cli.run(&arguments).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn longest_backup_founds_the_next_generation() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(3, settings).await.unwrap();
    federation.note_every_site().unwrap();
    let cli = federation.cli.clone();
    let (older, ends) = backup(&federation, 0, "older", 0).await;
    write(&federation, 0, "auditor");
    let (newer, reached) =
        backup(&federation, 1, "newer", applied(&federation, 0).max(ends + 1)).await;
    write(&federation, 0, "cloud-service-anbieter");
    for site in &mut federation.sites[..3] {
        site.kill().unwrap();
    }
    restore(&federation, 0, &older);
    restore(&federation, 1, &newer);
    for site in &mut federation.sites[..2] {
        site.launch(&cli).unwrap();
    }

    // Two of three voters run, but there is no leader, because they have forgotten their votes.
    let found = || async {
        let plan = federation.recover_plan(1)?;
        ensure!(
            plan["answered"][0]["signed"]["end"]["site"] == "s2",
            "the longer backup is not first yet: {plan}"
        );
        Ok(plan)
    };
    let (plan, _) = until_async("the ends of the backups", TIMEOUT, found).await.unwrap();
    assert_eq!((&plan["quorumStands"], &plan["have"]), (&false.into(), &0.into()), "{plan}");
    assert_eq!(plan["answered"][0]["signed"]["end"]["index"].as_u64(), Some(reached), "{plan}");
    for site in 0..2 {
        let status = federation.status(site).unwrap();
        assert!(
            status["leader"].is_null() && status.to_string().contains("restored from a backup"),
            "{status}"
        );
    }
    let absent = ["s1=destroyed".to_owned(), "s3=destroyed".to_owned()];
    let (said, _) = federation.draw_recovery(&absent, &["--survivor", "s1"]).unwrap();
    assert!(said.code == 1 && said.err.contains("older backup"), "{said:?}");
    let (said, _) = federation.draw_recovery(&absent[..1], &[]).unwrap();
    assert!(
        said.code == 3 && said.err.contains("s3"),
        "the directive must list every absent site: {said:?}"
    );
    let (said, file) = federation.draw_recovery(&absent, &[]).unwrap();
    assert_eq!(said.code, 8, "the directive must wait for a second signature: {said:?}");
    assert_eq!(
        federation.hand_in(1, &file, "1s").unwrap().code,
        1,
        "one of two signatures had an effect"
    );
    federation.sign_directive(2, &file).unwrap();
    let said = federation.hand_in(1, &file, "60s").unwrap();
    assert!([0, 4].contains(&said.code), "{said:?}");
    let founded = || async {
        let status = federation.status(1)?;
        ensure!(status["federation"]["generation"] == 1 && !status["leader"].is_null(), "{status}");
        Ok(())
    };
    until_async("the next generation", TIMEOUT, founded).await.unwrap();
    let bound = bindings(&federation, 1);
    assert!(
        bound.contains("auditor") && !bound.contains("cloud-service-anbieter"),
        "only the roles of the backup must exist: {bound}"
    );

    // The other site learns of the new generation. It returns with a new node and a backup of that
    // generation.
    let log = federation.ended_by_itself(0, TIMEOUT).unwrap();
    assert!(log.contains("federation generation 0 has ended"), "{log}");
    write(&federation, 1, "auditor");
    let (latest, _) = backup(&federation, 1, "latest", applied(&federation, 1)).await;
    federation.return_from_backup(0, 1, &latest).await.unwrap();
    let caught_up = || async {
        let (own, other): (Value, Value) = (federation.status(0)?, federation.status(1)?);
        ensure!(own["applied"] == other["applied"] && !own["leader"].is_null(), "{own}");
        Ok(())
    };
    until_async("the new node having caught up", TIMEOUT, caught_up).await.unwrap();
    // The backup of the first site starts with the genesis document, so it has all records.
    let (own, _) = backup(&federation, 0, "own", applied(&federation, 0)).await;

    // The restored node must report the directive of the first recovery, so that a second one gets
    // the next number.
    federation.sites[..2].iter_mut().try_for_each(verbund_kit::Site::kill).unwrap();
    restore(&federation, 0, &own);
    federation.sites[0].launch(&cli).unwrap();
    let (plan, _) =
        until_async("the end of the backup", TIMEOUT, || async { federation.recover_plan(1) })
            .await
            .unwrap();
    assert_eq!(plan["answered"][0]["lastDirective"][0], 1, "{plan}");
}

/// Creates a short backup that so many sites have signed, and returns its path. On a busy machine,
/// a site may answer too late.
fn short_backup(cli: &UserCli, site: &str, name: &str, signers: usize) -> String {
    let is_signed = |out: &String| {
        let report = cli.json(&["--context", site, "backup", "create", "--short", "--out", out]);
        let report = report.unwrap();
        assert_eq!(report["records"], 0, "{report}");
        report["signedBy"].as_array().unwrap().len() == signers
    };
    let mut files = (0..5).map(|attempt| cli.text(&format!("{name}.{attempt}")));
    files.find(is_signed).expect("a running site does not sign")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn short_backup_founds_the_next_generation() {
    let mut federation = Federation::of(3, Settings::default()).await.unwrap();
    federation.note_every_site().unwrap();
    let cli = federation.cli.clone();
    write(&federation, 0, "auditor");
    let file = short_backup(&cli, "s1", "short", 3);

    federation.sites[1..].iter_mut().try_for_each(verbund_kit::Site::kill).unwrap();
    let alone =
        ["--context", "s1", "--deadline", "5s", "backup", "create", "--short", "--out", "-"];
    let said = cli.say(&alone).unwrap();
    assert!(said.out.is_empty() && said.err.contains("only 1 of 3"), "{said:?}");

    // The second site has signed the first one's backup, so it needs no hash of the members.
    federation.sites[0].kill().unwrap();
    restore(&federation, 1, &file);
    federation.sites[1].launch(&cli).unwrap();
    until_async("the end of the backup", TIMEOUT, || async { federation.recover_plan(1) })
        .await
        .unwrap();

    let absent = ["s1=destroyed".to_owned(), "s3=destroyed".to_owned()];
    let (_, directive) = federation.draw_recovery(&absent, &[]).unwrap();
    let said = federation.hand_in(1, &directive, "60s").unwrap();
    let founded = || async {
        let status = federation.status(1)?;
        ensure!(status["federation"]["generation"] == 1 && !status["leader"].is_null(), "{said:?}");
        Ok(())
    };
    until_async("the next generation", TIMEOUT, founded).await.unwrap();
    assert!(bindings(&federation, 1).contains("auditor"));

    // Another site returns, and can back up although no node has the earlier history.
    federation.return_as_new(0, 1).await.unwrap();
    let (later, _) = backup(&federation, 0, "later", applied(&federation, 1)).await;

    // Only its own node signs the state with which that backup begins, so other sites get a warning.
    let id = federation.id.to_string();
    for (site, code) in federation.sites.iter().zip([0, 4]) {
        let (keys, to) = (site.data_dir().display().to_string(), cli.text(&format!("try-{code}")));
        let restore = ["backup", "restore", &later, "--found", "--federation", &id];
        cli.call(&[&restore[..], &["--ca-dir", &keys, "--data-dir", &to]].concat()).expect(code);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn node_from_a_short_backup_copies_the_history() {
    let mut federation = Federation::of(3, Settings::default()).await.unwrap();
    let (cli, id) = (federation.cli.clone(), federation.id.to_string());
    let writer = federation.new_provider("writer").unwrap();
    let writer = Operator::of(&federation, writer, 0).await.unwrap();

    // All sites sign the same state while the log grows.
    let creator = cli.clone();
    let busy = std::thread::spawn(move || short_backup(&creator, "s2", "busy", 3));
    for first in (0..).step_by(10).take_while(|_| !busy.is_finished()) {
        federation.write_history(&writer, first..first + 10).await.unwrap();
    }
    let signed = busy.join().unwrap();

    // A whole backup proves the members of a short one.
    let (whole, _) = backup(&federation, 0, "whole", applied(&federation, 0)).await;
    let proven = cli.json(&["backup", "verify", &whole, "--federation", &id]).unwrap();
    let (members, other) = (proven["members"].as_str().unwrap(), "0".repeat(64));

    federation.sites[2].kill().unwrap();
    let unsigned = short_backup(&cli, "s1", "without-s3", 2);
    let (keys, to) = (federation.sites[2].data_dir().display().to_string(), cli.text("practice"));
    let verify = ["backup", "verify", &unsigned, "--federation", &id];
    let restore = ["backup", "restore", &unsigned, "--federation", &id, "--found"];
    let restore = [&restore[..], &["--ca-dir", &keys, "--data-dir", &to]].concat();
    for command in [&verify[..], &restore] {
        let said = cli.say(command).unwrap();
        assert!(said.code != 0 && said.err.contains("could be invented"), "{said:?}");
        let said = cli.say(&[command, &["--members", &other]].concat()).unwrap();
        assert!(said.code != 0 && said.err.contains(&other), "{said:?}");

        assert!(!std::path::Path::new(&to).exists());
        cli.run(&[command, &["--members", members]].concat()).unwrap();
    }

    federation.return_from_backup(2, 0, &signed).await.unwrap();
    let (own, _) = backup(&federation, 2, "own", applied(&federation, 0)).await;
    let report = cli.json(&["backup", "verify", &own, "--federation", &id]).unwrap();
    assert_eq!(report["anchoredTo"], "genesis");
}
