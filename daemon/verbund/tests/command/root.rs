//! A site replaces its offline root while three sites write. No write fails, not even for clients
//! that know only the old root.

use std::sync::Arc;

use serde_json::Value;

use crate::cli::load::Load;
use crate::cli::sites::{Site, found, join};
use crate::cli::{Said, UserCli, json, until};

/// Runs `keys rotate` as the operator of nord.
fn keys(cli: &UserCli, arguments: &[&str]) -> Said {
    let data = cli.text("nord/data");
    cli.run(
        &[
            &["--lang", "en", "--context", "anna", "keys", "rotate"],
            arguments,
            &["--data-dir", &data],
        ]
        .concat(),
    )
}

fn spec(cli: &UserCli, context: &str) -> Value {
    json(&cli.run(&["--context", context, "get", "sites", "nord", "-o", "json"]).expect(0))
}

fn issuing(cli: &UserCli) -> String {
    let all = json(&keys(cli, &["ca", "status", "-o", "json"]).expect(0));
    let issues =
        all.as_array().unwrap().iter().find(|ca| ca["phase"] == "issuing").unwrap().clone();
    issues["key"].as_str().unwrap().to_owned()
}

fn pin(cli: &UserCli, context: &str) -> String {
    let shown = json(&cli.run(&["context", "show", context, "-o", "json"]).expect(0));
    shown["context"]["pin"].as_str().unwrap().to_owned()
}

/// Replaces the only coordinator by three, of whom two must approve. They have the contexts `one`
/// and `two`.
fn two_of_three(cli: &UserCli, nord: &Site) {
    let all = ["c1", "c2", "c3"].map(|name| match name {
        "c1" => cli.run(&["keys", "show", &cli.text("c1")]).expect(0).out.trim().to_owned(),
        new => cli.key("coordinator", new),
    });
    let mut set =
        vec!["--context", "one", "proposal", "set-coordinators", "--threshold", "2", "--yes"];
    set.extend(all.iter().flat_map(|key| ["--coordinator", key]));
    cli.run(&set).expect(0);
    let (address, key) = (format!("127.0.0.1:{}", nord.admin), format!("file:{}", cli.text("c2")));
    let data = cli.text("nord/data");
    cli.run(&["context", "add", "two", "--address", &address, "--data-dir", &data, "--key", &key])
        .expect(0);
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn writes_continue_while_a_root_is_replaced() {
    let cli = Arc::new(UserCli::new());
    let sites = ["nord", "sued", "west"].map(|name| Site::new(&cli, name));
    let [nord, sued, west] = &sites;
    let at_nord = found(&cli, nord);
    let _at_sued = join(&cli, sued, "DE-BY");
    let _at_west = join(&cli, west, "DE-NW");
    two_of_three(&cli, nord);
    let load = Load::start(&cli, &[("anna", "nord"), ("sued", "sued"), ("west", "west")]);
    load.wait_for_writes();

    // Move the root key to a safe, with only its certificate and the name of its site.
    let (here, safe) = (cli.path("nord/data/keys"), cli.path("safe/keys"));
    std::fs::create_dir_all(&safe).unwrap();
    for name in ["root.key", "root.pem", "site.json"] {
        std::fs::copy(here.join(name), safe.join(name)).unwrap();
    }
    std::fs::remove_file(here.join("root.key")).unwrap();

    // In the safe, the old root signs the new one. This needs no connection to the federation.
    let (asked, safe) = (cli.text("root.json"), cli.text("safe"));
    let prepare =
        ["keys", "rotate", "root", "prepare", "--out", &asked, "--data-dir", &safe, "-o", "json"];
    let new_pin = json(&cli.run(&prepare).expect(8))["pin"].as_str().unwrap().to_owned();
    let old_pin = pin(&cli, "anna");
    assert_ne!(new_pin, old_pin);

    // One approval changes nothing. After the second one, all sites have the new root.
    let propose = [
        "--lang",
        "en",
        "--context",
        "one",
        "site",
        "replace-root",
        &asked,
        "--yes",
        "--fingerprint",
    ];
    assert!(cli.run(&[&propose[..], &[&old_pin]].concat()).expect(1).talk.contains("fingerprint"));
    let said = cli.run(&[&propose[..], &[&new_pin, "-o", "json"]].concat()).expect(8);
    let proposal = json(&said)["waiting"]["subject"].as_str().unwrap().to_owned();
    assert_eq!(spec(&cli, "sued")["spec"]["anchors"].as_array().unwrap().len(), 1);
    cli.run(&["--context", "two", "proposal", "approve", &proposal, "--yes"]).expect(0);
    assert_eq!(spec(&cli, "sued")["spec"]["anchors"].as_array().unwrap().len(), 2);
    until("not every node trusted the new root", || {
        json(&keys(&cli, &["root", "status", "-o", "json"]).expect(0))["awaitedNodes"]
            == serde_json::json!([])
    });
    load.wait_for_writes();

    // Switch to a CA of the new root, back to the old CA, and to the new one again.
    let (request, answer) = (cli.text("nord.csr"), cli.text("nord-new.pem"));
    keys(&cli, &["ca", "prepare", "--request", &request]).expect(8);
    cli.run(&["keys", "sign-ca", &request, "--out", &answer, "--data-dir", &safe]).expect(0);
    keys(&cli, &["ca", "prepare", "--certificate", &answer]).expect(0);
    let (old_ca, before) = (issuing(&cli), nord.issuers());
    keys(&cli, &["ca", "activate"]).expect(0);
    until("the node did not switch to the new root", || nord.issuers() != before);
    let new_ca = issuing(&cli);
    load.wait_for_writes();
    keys(&cli, &["ca", "activate", "--key", &old_ca]).expect(0);
    until("the node did not return to the old root", || nord.issuers() == before);
    load.wait_for_writes();
    keys(&cli, &["ca", "activate", "--key", &new_ca]).expect(0);
    until("the node did not switch to the new root again", || nord.issuers() != before);
    load.wait_for_writes();

    // The old root can be dropped only after all its CAs were revoked.
    assert!(
        keys(&cli, &["root", "drop", "--yes"])
            .expect(1)
            .talk
            .contains("issued a CA that the site still has")
    );
    keys(&cli, &["ca", "taint"]).expect(0);
    keys(&cli, &["ca", "revoke", "--yes"]).expect(0);
    load.wait_for_writes();
    assert!(
        keys(&cli, &["root", "drop"]).expect(2).talk.contains("--yes"),
        "without a terminal, the command needs --yes"
    );
    keys(&cli, &["root", "drop", "--yes"]).expect(0);
    let site = spec(&cli, "west");
    assert_eq!(
        (site["spec"]["anchors"].as_array().unwrap().len(), &site["status"]["succession"]),
        (1, &Value::Null)
    );
    load.wait_for_writes();
    assert!(load.end() > 40);

    // A context that pins the old root still works, and learns the new pin.
    assert_eq!(pin(&cli, "two"), old_pin);
    // On a busy machine, a command may end before it has stored the new pin. The next one stores
    // it.
    cli.until(&["--lang", "en", "--context", "two", "get", "sites"], |said| {
        said.talk.contains(&new_pin)
    });
    assert_eq!(pin(&cli, "two"), new_pin);
    until("anna's context did not learn the new pin", || {
        cli.run(&["--context", "anna", "get", "sites"]).expect(0);
        pin(&cli, "anna") == new_pin
    });

    // The key directory has only one root again, and nord works after a restart.
    until("the certificate of the new root did not replace the old one", || {
        !here.join("root-new.pem").exists()
    });
    let shown_pin =
        json(&cli.run(&["--context", "sued", "site", "show", "nord", "-o", "json"]).expect(0));
    assert_eq!(shown_pin["fingerprints"][0]["sha256"], new_pin.as_str());
    drop(at_nord);
    let _again = nord.serve(&cli);
    cli.until(&["--context", "anna", "get", "sites"], |said| said.code == Some(0));
    assert_ne!(nord.issuers(), before);
}
