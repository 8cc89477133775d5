//! A site with an offline root replaces its issuing CA step by step while three sites write. No
//! write fails.

use verbund_kit::{Said, Site, UserCli, until_true};

use crate::sites::{found, issuers, join, site_with_pki};
use crate::writers::Writers;

/// Returns phase and key of each CA of nord.
fn phases(cli: &UserCli) -> Vec<(String, String)> {
    let data = cli.text("nord/data");
    let said = cli.call(&[
        "--context",
        "anna",
        "keys",
        "rotate",
        "ca",
        "status",
        "--data-dir",
        &data,
        "-o",
        "json",
    ]);

    let all = said.expect(0).json();
    let one = |ca: &serde_json::Value| {
        (ca["phase"].as_str().unwrap().to_owned(), ca["key"].as_str().unwrap().to_owned())
    };
    all.as_array().unwrap().iter().map(one).collect()
}

fn step(cli: &UserCli, arguments: &[&str]) -> Said {
    let data = cli.text("nord/data");
    cli.call(
        &[
            &["--lang", "en", "--context", "anna", "keys", "rotate", "ca"],
            arguments,
            &["--data-dir", &data],
        ]
        .concat(),
    )
}

/// Returns the issuer of the node's certificate.
fn issuer(site: &Site) -> String {
    issuers(site).into_iter().next().unwrap_or_default()
}

#[test]
#[ignore = "system: make test-system"]
fn writes_continue_while_an_issuing_ca_is_replaced() {
    let cli = UserCli::temporary().unwrap();
    let sites = ["nord", "sued", "west"].map(|name| site_with_pki(&cli, name));
    let [nord, sued, west] = &sites;
    let _at_nord = found(&cli, nord);
    let _at_sued = join(&cli, sued, "DE-BY");
    let _at_west = join(&cli, west, "DE-NW");
    let load = Writers::start(&cli, &[("anna", "nord"), ("sued", "sued"), ("west", "west")]);
    load.wait_for_writes();

    // Move the root key to a safe. Its certificate is in both places.
    let keys = cli.path("nord/data/keys");
    std::fs::create_dir_all(cli.path("safe/keys")).unwrap();
    let private = std::os::unix::fs::PermissionsExt::from_mode(0o700);
    std::fs::set_permissions(cli.path("safe/keys"), private).unwrap();
    for name in ["root.key", "root.pem", "site.json"] {
        std::fs::copy(keys.join(name), cli.path("safe/keys").join(name)).unwrap();
    }
    std::fs::remove_file(keys.join("root.key")).unwrap();

    // The root in the safe renews the certificate of the current CA. No coordinator has to approve
    // that.
    let (request, answer) = (cli.text("renewal.csr"), cli.text("renewal.pem"));
    let before = std::fs::read(keys.join("ca.pem")).unwrap();
    step(&cli, &["renew", "--request", &request]).expect(8);
    cli.call(&["keys", "sign-ca", &request, "--out", &answer, "--data-dir", &cli.text("safe")])
        .expect(0);
    step(&cli, &["renew", "--certificate", &answer]).expect(0);
    assert_ne!(std::fs::read(keys.join("ca.pem")).unwrap(), before);
    load.wait_for_writes();

    // Prepare: the root signs the request of a new CA. The site announces the CA, but does not use
    // it yet.
    let (request, answer) = (cli.text("nord.csr"), cli.text("nord-new.pem"));
    step(&cli, &["prepare", "--request", &request]).expect(8);
    assert_eq!(phases(&cli).iter().filter(|(phase, _)| phase == "unannounced").count(), 1);
    cli.call(&["keys", "sign-ca", &request, "--out", &answer, "--data-dir", &cli.text("safe")])
        .expect(0);
    step(&cli, &["prepare", "--certificate", &answer]).expect(0);
    let announced = phases(&cli);
    let named = |phase: &str| announced.iter().find(|(found, _)| found == phase).unwrap().1.clone();
    let (old, new) = (named("issuing"), named("prepared"));
    let before = issuer(nord);
    load.wait_for_writes();

    // Steps in the wrong order are rejected.
    let said = step(&cli, &["revoke", "--key", &old, "--yes"]);
    assert_ne!(said.code, 0, "{}", said.all());
    let said = step(&cli, &["taint", "--key", &new]).expect(1);
    assert!(said.err.contains("withdraw"), "{}", said.all());

    // Activate the new CA, then the old one, then the new one again.
    step(&cli, &["activate"]).expect(0);
    until_true("the node did not switch to the new CA", || issuer(nord) != before);
    load.wait_for_writes();
    step(&cli, &["activate", "--key", &old]).expect(0);
    until_true("the node did not return to the first CA", || issuer(nord) == before);
    load.wait_for_writes();
    step(&cli, &["activate", "--key", &new]).expect(0);
    until_true("the node did not switch to the new CA again", || issuer(nord) != before);
    let both: Vec<String> = phases(&cli).into_iter().map(|(phase, _)| phase).collect();
    assert_eq!(both, ["issuing", "previous"], "both CAs are valid during the rotation");
    load.wait_for_writes();

    // Revoke is rejected before taint. After it, all sites reject the old CA, and nord deletes its
    // key.
    assert!(step(&cli, &["revoke", "--key", &old, "--yes"]).expect(1).err.contains("taint"));
    step(&cli, &["taint"]).expect(0);
    load.wait_for_writes();
    assert!(
        step(&cli, &["revoke"]).expect(2).err.contains("--yes"),
        "without a terminal, the command needs --yes"
    );
    step(&cli, &["revoke", "--yes"]).expect(0);
    load.wait_for_writes();
    assert_eq!(phases(&cli), [("issuing".to_owned(), new.clone())]);
    let said = cli.call(&["--context", "sued", "get", "sites", "nord", "-o", "json"]).expect(0);
    assert_eq!(said.json()["spec"]["retired"], serde_json::json!([old]), "{}", said.out);
    until_true("the old key was not deleted", || {
        !std::fs::read_dir(&keys)
            .unwrap()
            .any(|e| e.unwrap().file_name().to_string_lossy().starts_with("ca-"))
    });
    assert_ne!(
        step(&cli, &["activate", "--key", &old]).code,
        0,
        "a revoked CA cannot be activated again"
    );
    assert!(load.end() > 30);

    // Renew the node's certificate at once.
    cli.call(&["keys", "rotate", "node", "--data-dir", &cli.text("nord/data")]).expect(0);

    // After a restart, nord still uses the new CA.
    drop(_at_nord);
    let _again = nord.serve(&cli).unwrap();
    cli.until(&["--context", "anna", "get", "sites"], |said| said.code == 0);
    assert_ne!(issuer(nord), before);
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn node_that_was_off_during_a_rotation_returns() {
    let cli = UserCli::temporary().unwrap();
    let [nord, sued, west] = &["nord", "sued", "west"].map(|name| site_with_pki(&cli, name));
    let at_nord = found(&cli, nord);
    let _others = [join(&cli, sued, "DE-BY"), join(&cli, west, "DE-NW")];
    cli.until(&["--lang", "en", "--context", "sued", "status"], |said| {
        said.out.contains("3 of 3 voters")
    });
    let before = issuer(nord);

    drop(at_nord);
    let (address, key) = (sued.admin_address(), format!("file:{}", cli.text("anna")));
    let add = ["context", "add", "anna", "--replace", "--address", &address, "--key", &key];
    cli.call(&[&add[..], &["--data-dir", &cli.text("sued/data")]].concat()).expect(0);
    cli.until(&["--context", "anna", "get", "sites"], |said| said.code == 0);
    for arguments in [&["prepare"][..], &["activate"], &["taint"], &["revoke", "--yes"]] {
        step(&cli, arguments).expect(0);
    }

    let _again = nord.serve(&cli).unwrap();
    until_true("the node did not find the new CA", || {
        ![before.as_str(), ""].contains(&issuer(nord).as_str())
    });
    cli.until(&["--lang", "en", "--context", "sued", "status"], |said| {
        said.out.contains("3 of 3 voters")
    });
}
