//! Valid keys of coordinators, and a key that has lapsed because it was last used thirteen months
//! ago.

use verbund_identity::Genesis;
use verbund_kit::{Process, Site, UserCli};

use crate::sites::{change_genesis, found, page, prepare_founding, site_with_pki};

#[test]
#[ignore = "system: make test-system"]
fn log_format_is_upgraded_step_by_step() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let _running = founded_as(&cli, &nord, |genesis| Genesis { format: 1, ..genesis });
    let one =
        |arguments: &[&str]| cli.call(&[&["--lang", "en", "--context", "one"], arguments].concat());

    let rename = [
        "--lang",
        "en",
        "--context",
        "anna",
        "update",
        "org",
        "dataport",
        "--display-name",
        "Dataport",
    ];
    let said = cli.call(&rename).expect(1);
    assert!(said.err.contains("verbund federation upgrade"), "{}", said.all());

    // From format 6 on, one step reaches the newest.
    for (before, format) in (1..).zip((2..=6).chain([verbund_machine::FORMAT])) {
        let plan = format!("Every node supports log format {format}; {before} is in use");
        assert!(one(&["federation", "upgrade", "--dry-run"]).expect(5).out.contains(&plan));
        one(&["federation", "upgrade", "--yes"]).expect(0);
    }

    cli.call(&rename).expect(0);
    let in_use = format!("Log format {} is in use", verbund_machine::FORMAT);
    assert!(one(&["federation", "upgrade", "--dry-run"]).expect(0).out.contains(&in_use));
    assert!(
        one(&["federation", "upgrade", "--yes"])
            .expect(1)
            .err
            .contains("no node supports a newer one")
    );
}

#[test]
#[ignore = "system: make test-system"]
fn proving_a_key_extends_its_validity() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let _running = found(&cli, &nord);
    let one = |arguments: &[&str]| {
        cli.call(&[&["--lang", "en", "--context", "one", "coordinator"], arguments].concat())
    };

    let said = cli.call(&["--lang", "en", "--context", "one", "get", "coordinators"]).expect(0);
    assert!(
        said.out.contains("valid") && said.out.contains("1 of 1 coordinators can decide"),
        "{}",
        said.all()
    );

    let said = one(&["prove"]).expect(0);
    assert!(said.out.contains("The key is valid until"), "{}", said.all());

    // Sites cannot appoint coordinators while enough are left.
    let said = one(&[
        "appoint",
        "--coordinator",
        &cli.new_key("coordinator", "c2").unwrap(),
        "--threshold",
        "1",
    ])
    .expect(3);
    assert!(said.err.contains("verbund coordinator set"), "{}", said.all());
}

#[test]
#[ignore = "system: make test-system"]
fn new_federation_uses_the_newest_log_format() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let _running = found(&cli, &nord);
    let said = cli
        .call(&["--lang", "en", "--context", "one", "federation", "upgrade", "--dry-run"])
        .expect(0);
    assert!(
        said.out.contains(&format!("Log format {} is in use", verbund_machine::FORMAT)),
        "{}",
        said.all()
    );
}

/// Founds a federation with a date thirteen months ago. Its only coordinator has not been active
/// since.
fn founded_long_ago(cli: &UserCli, site: &Site) -> Process {
    let running = founded_as(cli, site, |genesis| Genesis {
        time: genesis.time - 400 * 24 * 3_600_000,
        ..genesis
    });
    let bind =
        ["--context", "anna", "create", "role", "anna", "plattformbetreiber", "--org", "dataport"];
    cli.until(&bind, |said| said.code == 0);
    running
}

/// Founds a federation and changes its genesis document. Also replaces the federation's id, which
/// is the document's hash.
fn founded_as(cli: &UserCli, site: &Site, change: impl FnOnce(Genesis) -> Genesis) -> Process {
    prepare_founding(cli, site);
    change_genesis(cli, change);

    let running = site.serve(cli).unwrap();
    site.add_context(cli, "anna", "anna").unwrap();
    cli.until(&["--context", "anna", "get", "sites"], |said| said.code == 0);
    running
}

#[test]
#[ignore = "system: make test-system"]
fn sites_appoint_coordinators_after_all_keys_lapsed() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let numbers = nord.metrics_port;
    let _running = founded_long_ago(&cli, &nord);
    let by = |context: &str, arguments: &[&str]| {
        cli.call(&[&["--lang", "en", "--context", context], arguments].concat())
    };
    let said = by("one", &["get", "coordinators"]).expect(0);
    assert!(
        said.out.contains("lapsed; for exclusions")
            && said.out.contains("0 of 1 coordinators can decide"),
        "{}",
        said.all()
    );
    let said = by("one", &["coordinator", "prove"]).expect(1);
    assert!(said.err.contains("lapsed"), "{}", said.all());
    let said = by("anna", &["status"]).expect(3);
    assert!(
        said.out.contains("coordinators-too-few") && said.out.contains("coordinator appoint"),
        "{}",
        said.all()
    );
    let before = page(numbers, "/metrics");
    for line in [
        "verbund_alarm_active{alarm=\"coordinators-too-few\"} 1",
        "verbund_warning_active{warning=\"coordinator-lapsed\"} 1",
        "verbund_coordinators_living 0",
        "verbund_coordinators_needed 1",
    ] {
        assert!(before.contains(line), "{line} is missing: {before}");
    }

    // The root is on a separate medium, and signs without a network.
    let medium = cli.path("medium/keys");
    std::fs::create_dir_all(&medium).unwrap();
    std::fs::set_permissions(&medium, std::os::unix::fs::PermissionsExt::from_mode(0o700)).unwrap();
    std::fs::copy(cli.path("nord/data/keys/site.json"), medium.join("site.json")).unwrap();
    std::fs::rename(cli.path("nord/data/keys/root.key"), medium.join("root.key")).unwrap();
    let appoint = |key: &str, file: &str| {
        let (key, file) = (cli.new_key("coordinator", key).unwrap(), cli.text(file));
        let new =
            ["coordinator", "appoint", "--coordinator", &key, "--threshold", "1", "--out", &file];
        by("anna", &new).expect(8);
        by("anna", &["submit", &file]).expect(2);
        let medium = cli.text("medium");
        let said = cli.call(&[
            "--lang",
            "en",
            "approve",
            "appointment",
            &file,
            "--data-dir",
            &medium,
            "--yes",
        ]);
        assert!(said.err.contains("Nothing is in force"), "{}", said.all());
        assert!(
            said.expect(0).err.contains(&key),
            "the command must show each key before it signs"
        );
        let said = by("anna", &["submit", &file, "-o", "json"]).expect(0);
        let value: serde_json::Value = serde_json::from_str(&said.out).unwrap();
        assert!(value["resource"]["status"]["effective"].is_string(), "{}", said.all());
        value["appointment"].as_str().unwrap().to_owned()
    };
    let first = appoint("c2", "first.json");
    let said = by("anna", &["status"]).expect(3);
    assert!(
        said.out.contains("coordinators-appointed") && said.out.contains(&first[..12]),
        "{}",
        said.all()
    );
    assert!(
        page(numbers, "/metrics")
            .contains("verbund_alarm_active{alarm=\"coordinators-appointed\"} 1")
    );

    // The former coordinator objects to the first appointment. The site itself withdraws the second
    // one.
    by("one", &["reject", "appointment", &first[..8]]).expect(0);
    assert!(
        by("one", &["get", "coordinators"]).expect(0).out.contains("stopped by the coordinators")
    );
    let second = appoint("c3", "second.json");
    by("anna", &["reject", "appointment", &second[..8], "--site", "nord"]).expect(0);
    assert!(!by("anna", &["status"]).expect(3).out.contains("coordinators-appointed"));
    // The list ends at the last entry that a majority of sites has signed, which takes a moment.
    let words = [
        "signatures of nord to appoint coordinators",
        "objected to an appointment",
        "withdrew the signature of nord for an appointment",
        "refused: Key expired",
    ];
    cli.until(&["--lang", "en", "--context", "anna", "audit", "list"], |said| {
        words.iter().all(|words| said.out.contains(words))
    });
}
