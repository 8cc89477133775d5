//! A site replaces its offline root while three sites write. No write fails, not even for clients
//! that know only the old root.

use serde_json::Value;
use verbund_kit::{Said, Site, UserCli, until_true};

use crate::sites::{found, issuers, join, site_with_pki};
use crate::writers::Writers;

/// Runs `keys rotate` as the operator of nord.
fn keys(cli: &UserCli, arguments: &[&str]) -> Said {
    let data = cli.text("nord/data");
    cli.call(
        &[
            &["--lang", "en", "--context", "anna", "keys", "rotate"],
            arguments,
            &["--data-dir", &data],
        ]
        .concat(),
    )
}

fn spec(cli: &UserCli, context: &str) -> Value {
    cli.call(&["--context", context, "get", "sites", "nord", "-o", "json"]).expect(0).json()
}

fn issuing(cli: &UserCli) -> String {
    let all = keys(cli, &["ca", "status", "-o", "json"]).expect(0).json();
    let issues =
        all.as_array().unwrap().iter().find(|ca| ca["phase"] == "issuing").unwrap().clone();
    issues["key"].as_str().unwrap().to_owned()
}

fn pin(cli: &UserCli, context: &str) -> String {
    let shown = cli.call(&["context", "show", context, "-o", "json"]).expect(0).json();
    shown["context"]["pin"].as_str().unwrap().to_owned()
}

/// Replaces the only coordinator by three, of whom two must approve. They have the contexts `one`
/// and `two`.
fn two_of_three(cli: &UserCli, nord: &Site) {
    let all = ["c1", "c2", "c3"].map(|name| match name {
        "c1" => cli.call(&["keys", "show", &cli.text("c1")]).expect(0).out.trim().to_owned(),
        new => cli.new_key("coordinator", new).unwrap(),
    });
    let mut set = vec!["--context", "one", "coordinator", "set", "--threshold", "2", "--yes"];
    set.extend(all.iter().flat_map(|key| ["--coordinator", key]));
    cli.call(&set).expect(0);
    nord.add_context(cli, "two", "c2").unwrap();
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn writes_continue_while_a_root_is_replaced() {
    let cli = UserCli::temporary().unwrap();
    let sites = ["nord", "sued", "west"].map(|name| site_with_pki(&cli, name));
    let [nord, sued, west] = &sites;
    let at_nord = found(&cli, nord);
    let _at_sued = join(&cli, sued, "DE-BY");
    let _at_west = join(&cli, west, "DE-NW");
    two_of_three(&cli, nord);
    let load = Writers::start(&cli, &[("anna", "nord"), ("sued", "sued"), ("west", "west")]);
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
    let new_pin = cli.call(&prepare).expect(8).json()["pin"].as_str().unwrap().to_owned();
    let old_pin = pin(&cli, "anna");
    assert_ne!(new_pin, old_pin);

    // One approval changes nothing. After the second one, all sites have the new root.
    let propose = [
        "--lang",
        "en",
        "--context",
        "one",
        "federation",
        "replace-root",
        &asked,
        "--yes",
        "--fingerprint",
    ];
    assert!(cli.call(&[&propose[..], &[&old_pin]].concat()).expect(1).err.contains("fingerprint"));
    let said = cli.call(&[&propose[..], &[&new_pin, "-o", "json"]].concat()).expect(8);
    let proposal = said.json()["waiting"]["subject"].as_str().unwrap().to_owned();
    assert_eq!(spec(&cli, "sued")["spec"]["anchors"].as_array().unwrap().len(), 1);
    cli.call(&["--context", "two", "approve", &proposal, "--yes"]).expect(0);
    assert_eq!(spec(&cli, "sued")["spec"]["anchors"].as_array().unwrap().len(), 2);
    until_true("not every node trusted the new root", || {
        keys(&cli, &["root", "status", "-o", "json"]).expect(0).json()["awaitedNodes"]
            == serde_json::json!([])
    });
    load.wait_for_writes();

    // Switch to a CA of the new root, back to the old CA, and to the new one again.
    let (request, answer) = (cli.text("nord.csr"), cli.text("nord-new.pem"));
    keys(&cli, &["ca", "prepare", "--request", &request]).expect(8);
    cli.call(&["keys", "sign-ca", &request, "--out", &answer, "--data-dir", &safe]).expect(0);
    keys(&cli, &["ca", "prepare", "--certificate", &answer]).expect(0);
    let (old_ca, before) = (issuing(&cli), issuers(nord));
    keys(&cli, &["ca", "activate"]).expect(0);
    until_true("the node did not switch to the new root", || issuers(nord) != before);
    let new_ca = issuing(&cli);
    load.wait_for_writes();
    keys(&cli, &["ca", "activate", "--key", &old_ca]).expect(0);
    until_true("the node did not return to the old root", || issuers(nord) == before);
    load.wait_for_writes();
    keys(&cli, &["ca", "activate", "--key", &new_ca]).expect(0);
    until_true("the node did not switch to the new root again", || issuers(nord) != before);
    load.wait_for_writes();

    // The old root can be dropped only after all its CAs were revoked.
    assert!(
        keys(&cli, &["root", "drop", "--yes"])
            .expect(1)
            .err
            .contains("issued a CA that the site still has")
    );
    keys(&cli, &["ca", "taint"]).expect(0);
    keys(&cli, &["ca", "revoke", "--yes"]).expect(0);
    load.wait_for_writes();
    assert!(
        keys(&cli, &["root", "drop"]).expect(2).err.contains("--yes"),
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
        said.err.contains(&new_pin)
    });
    assert_eq!(pin(&cli, "two"), new_pin);
    until_true("anna's context did not learn the new pin", || {
        cli.call(&["--context", "anna", "get", "sites"]).expect(0);
        pin(&cli, "anna") == new_pin
    });

    // The key directory has only one root again, and nord works after a restart.
    until_true("the certificate of the new root did not replace the old one", || {
        !here.join("root-new.pem").exists()
    });
    let shown = cli.call(&["--context", "sued", "describe", "site", "nord"]).expect(0);
    assert!(shown.out.contains(new_pin.as_str()), "{}", shown.all());
    drop(at_nord);
    let _again = nord.serve(&cli).unwrap();
    cli.until(&["--context", "anna", "get", "sites"], |said| said.code == 0);
    assert_ne!(issuers(nord), before);
}
