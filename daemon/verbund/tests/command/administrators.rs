//! Coordinators help an organisation whose only administrator has lost the key.

use verbund_kit::UserCli;

use crate::sites::{found, site_with_pki};

#[test]
#[ignore = "system: make test-system"]
fn coordinators_appoint_an_administrator() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let _running = found(&cli, &nord);
    let by = |context: &str, arguments: &[&str]| {
        cli.call(&[&["--lang", "en", "--context", context], arguments].concat())
    };
    let context = |name: &str| nord.add_context(&cli, name, name).unwrap();
    let federation = by("one", &["get", "federations", "-o", "json"]).expect(0).json();
    let first =
        federation["items"][0]["spec"]["coordinators"]["keys"][0].as_str().unwrap().to_owned();
    let second = cli.new_key("coordinator", "two").unwrap();
    context("two");
    let two = [
        "coordinator",
        "set",
        "--coordinator",
        &first,
        "--coordinator",
        &second,
        "--threshold",
        "2",
        "--yes",
    ];
    by("one", &two).expect(0);
    let said = by("anna", &["status"]);
    assert!(said.out.contains("administrator-alone"), "{}", said.all());

    // Coordinators cannot add a key as administrators do. The error names the command for them.
    let new = cli.new_key("user", "berta").unwrap();
    let said = by("one", &["create", "key", "anna", "--org", "dataport", "--key", &new]).expect(1);
    assert!(said.err.contains("verbund create administrator dataport"), "{}", said.all());
    let appoint =
        ["create", "administrator", "dataport", "--user", "berta", "--key", &new, "--yes"];
    by("one", &appoint).expect(8);
    let proposals = by("two", &["get", "proposals", "-o", "json"]).expect(0).json();
    let waits = proposals["items"]
        .as_array()
        .unwrap()
        .iter()
        .find(|one| one["status"]["done"] == false)
        .unwrap();
    let hash = &waits["metadata"]["name"].as_str().unwrap()[..12];
    let said = by("two", &["describe", "proposal", hash]).expect(0);
    assert!(said.out.contains("appoints berta as an administrator of dataport"), "{}", said.all());
    let said = by("two", &["approve", hash, "--yes"]).expect(0);
    assert!(said.out.contains("berta"), "{}", said.all());

    let said = by("anna", &["status"]);
    assert!(said.out.contains("administrator-appointed"), "{}", said.all());
    // The list ends at the last entry that a majority of sites has signed, which takes a moment.
    cli.until(
        &["--lang", "en", "--context", "anna", "audit", "list", "--member", "dataport"],
        |said| said.out.contains("appoints berta as an administrator of dataport"),
    );
    context("berta");
    let keys = by("berta", &["get", "keys", "-o", "json"]).expect(0).json();
    let is_lost = |key: &&serde_json::Value| key["spec"]["owner"]["user"]["user"] == "anna";
    let lost = keys["items"].as_array().unwrap().iter().find(is_lost).unwrap();
    let lost = &lost["metadata"]["name"].as_str().unwrap()[..12];
    by("berta", &["delete", "key", lost, "--org", "dataport", "--yes"]).expect(0);
}
