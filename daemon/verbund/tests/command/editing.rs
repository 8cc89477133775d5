//! Changes by `apply` and by options are stored completely, and keep all other fields.

use std::io::Write as _;
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use verbund_kit::{Said, UserCli};

use crate::sites::{found, site_with_pki};

const ANNA: [&str; 4] = ["--lang", "en", "--context", "anna"];

fn anna(cli: &UserCli, arguments: &[&str]) -> Said {
    cli.call(&[&ANNA[..], arguments].concat())
}

/// Returns a resource as `get` prints it.
fn shown(cli: &UserCli, kind: &str, name: &str) -> Value {
    anna(cli, &["get", kind, name, "-o", "json"]).expect(0).json()
}

/// Applies a document from standard input.
fn apply(cli: &UserCli, document: &Value) -> Said {
    let mut child = cli
        .command(&[&ANNA[..], &["apply", "-f", "-"]].concat())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(document.to_string().as_bytes()).unwrap();
    child.wait_with_output().unwrap().into()
}

#[test]
#[ignore = "system: make test-system"]
fn edits_change_only_the_given_fields() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let _running = found(&cli, &nord);
    sites(&cli);
    clusters(&cli);
    files(&cli);
    backups(&cli);
    without_a_cache(&cli);
}

/// Applying the document of a site can take several changes.
fn sites(cli: &UserCli) {
    // Coordinates can be whole degrees.
    let facts = json!({ "coordinates": { "latitude": 54, "longitude": 10 }, "country": "DE", "operator": "public", "fallback": true });
    let new = json!({ "apiVersion": "verbund.de/v1", "kind": "Site", "metadata": { "name": "nord" }, "spec": { "facts": facts } });
    apply(cli, &new).expect(0);
    let mut site = shown(cli, "sites", "nord");
    assert_eq!(
        site["spec"]["facts"]["coordinates"],
        json!({ "latitude": 54_000_000, "longitude": 10_000_000 })
    );

    // This document needs three changes. It contains the version that was read.
    site["spec"]["facts"]["fallback"] = json!(false);
    site["spec"]["land"] = json!("DE-NI");
    let window = json!({ "days": ["sun"], "from": "02:00", "to": "04:00" });
    site["spec"]["maintenance"] = json!({ "windows": [window], "freezes": [] });
    apply(cli, &site).expect(0);
    let now = shown(cli, "sites", "nord");
    for field in ["land", "facts", "maintenance"] {
        assert_eq!(now["spec"][field], site["spec"][field], "{field}");
    }
    // A document with an outdated version is rejected as a whole.
    site["spec"]["land"] = json!("DE-HH");
    let said = apply(cli, &site).expect(1);
    assert!(said.err.contains("version"), "{}", said.err);
    assert_eq!(shown(cli, "sites", "nord")["spec"]["land"], "DE-NI");
    // A document with one wrong field is rejected as a whole.
    let mut wrong = now.clone();
    wrong["spec"]["land"] = json!("DE-HH");
    wrong["spec"]["facts"]["country"] = json!("Germany");
    apply(cli, &wrong).expect(1);
    assert_eq!(shown(cli, "sites", "nord"), now);
    let said = apply(cli, &now).expect(0);
    assert!(said.out.contains("unchanged"), "{}", said.all());
}

fn clusters(cli: &UserCli) {
    let folder = cli.text("nord-1");
    let add = ["cluster", "add", "nord-1", "--agent-dir", &folder];
    let described =
        ["--network", "landesnetz", "--price", "4200", "--label", "gpu=yes", "--stage", "test"];
    anna(cli, &[&add[..], &described].concat()).expect(0);
    let before = shown(cli, "clusters", "nord-1")["spec"].clone();
    assert_eq!((&before["price"], &before["labels"]["gpu"]), (&json!(4200), &json!("yes")));
    let facts = shown(cli, "sites", "nord")["spec"]["facts"].clone();
    // Without options, the cluster and its site stay the same.
    std::fs::remove_file(cli.path("nord-1/agent.json")).unwrap();
    anna(cli, &add).expect(0);
    assert_eq!(shown(cli, "clusters", "nord-1")["spec"], before);
    assert!(cli.path("nord-1/agent.json").exists());
    anna(cli, &[&add[..], &["--price", "17", "--fallback"]].concat()).expect(0);
    let mut wanted = (before, facts);
    (wanted.0["price"], wanted.1["fallback"]) = (json!(17), json!(true));
    assert_eq!(shown(cli, "clusters", "nord-1")["spec"], wanted.0);
    assert_eq!(shown(cli, "sites", "nord")["spec"]["facts"], wanted.1);

    // A change of the status, as after each measurement, does not make a document outdated.
    let mut document = shown(cli, "clusters", "nord-1");
    anna(cli, &["cluster", "cordon", "nord-1"]).expect(0);
    assert_ne!(shown(cli, "clusters", "nord-1")["metadata"], document["metadata"]);
    document["spec"]["price"] = json!(18);
    apply(cli, &document).expect(0);
    assert_eq!(shown(cli, "clusters", "nord-1")["spec"]["price"], 18);
    document["spec"]["price"] = json!(19);
    assert!(
        apply(cli, &document).expect(1).err.contains("version"),
        "control: an outdated version is rejected"
    );

    // `enrol` writes only the agent's file.
    let enrol =
        ["cluster", "enrol", "nord-1", "--agent-dir", &folder, "--agents", "nord-new.example:7103"];
    anna(cli, &enrol).expect(0);
    let file = std::fs::read_to_string(cli.path("nord-1/agent.json")).unwrap();
    assert!(file.contains("nord-new.example:7103"), "{file}");
    anna(cli, &enrol[..5]).expect(0);
    assert_eq!(
        std::fs::read_to_string(cli.path("nord-1/agent.json")).unwrap(),
        file,
        "the file keeps its address"
    );
    anna(cli, &["cluster", "enrol", "nord-2"]).expect(1);

    // The agent of an existing cluster keeps its key, unless its folder is named.
    let agent = |name: &str| shown(cli, "clusters", name)["status"]["agent"].clone();
    anna(cli, &["cluster", "add", "nord-2", "--agent-dir", &cli.text("agent-2")]).expect(0);
    let registered = agent("nord-2");
    assert!(registered.is_string(), "{registered}");
    let said = anna(cli, &["cluster", "add", "nord-2", "--price", "18"]).expect(0);
    assert!(said.err.contains("stays the same") && !cli.path("nord-2").exists(), "{}", said.all());
    assert_eq!(
        (agent("nord-2"), &shown(cli, "clusters", "nord-2")["spec"]["price"]),
        (registered.clone(), &json!(18))
    );
    anna(cli, &["cluster", "add", "nord-2", "--agent-dir", &cli.text("agent-3")]).expect(0);
    assert_ne!(agent("nord-2"), registered, "control: another folder has another key");
}

fn files(cli: &UserCli) {
    let site = |land: &str| {
        format!(
            "{{apiVersion: verbund.de/v1, kind: Site, metadata: {{name: nord}}, spec: {{land: {land}}}}}"
        )
    };
    let cluster = "{apiVersion: verbund.de/v1, kind: Cluster, metadata: {name: nord-1}, spec: {zone: internal, schutzbedarf: normal, \
                   confidentiality: internal, stage: production, price: 500}}";

    std::fs::create_dir(cli.path("folder")).unwrap();
    let (one, two) = (cli.text("folder/a.yaml"), cli.text("folder/b.yml"));
    std::fs::write(&one, site("DE-SH")).unwrap();
    std::fs::write(&two, cluster).unwrap();

    anna(cli, &["apply", "-f", &one, "-f", &two]).expect(0);
    let state = || {
        (
            shown(cli, "sites", "nord")["spec"]["land"].clone(),
            shown(cli, "clusters", "nord-1")["spec"]["price"].clone(),
        )
    };
    assert_eq!(state(), (json!("DE-SH"), json!(500)));

    std::fs::write(&one, site("DE-HH")).unwrap();
    std::fs::write(&two, cluster.replace("500", "600")).unwrap();
    anna(cli, &["apply", "-f", &cli.text("folder")]).expect(0);
    assert_eq!(state(), (json!("DE-HH"), json!(600)));

    // An error in the second file names that file, and the first one is not applied either.
    std::fs::write(&one, site("DE-SH")).unwrap();
    std::fs::write(&two, cluster.replace("zone", "zonne")).unwrap();
    let said = anna(cli, &["apply", "-f", &cli.text("folder")]).expect(1);
    assert!(said.err.contains("b.yml") && said.err.contains("zonne"), "{}", said.err);
    assert_eq!(state().0, json!("DE-HH"));
}

fn backups(cli: &UserCli) {
    let create = [&ANNA[..], &["backup", "create", "--out", "-"]].concat();
    let bytes = cli.command(&create).output().unwrap();
    assert!(
        bytes.status.success() && !cli.path("-").exists(),
        "{}",
        String::from_utf8_lossy(&bytes.stderr)
    );
    let mut verify: Command = cli.bare_command(&["backup", "verify", "-"]);
    let mut verify =
        verify.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    verify.stdin.take().unwrap().write_all(&bytes.stdout).unwrap();
    let said: Said = verify.wait_with_output().unwrap().into();
    assert!(matches!(said.code, 0 | 4) && said.out.contains("nord"), "{}", said.all());
    let said = cli.call(&["--lang", "en", "keys", "new", "--out", "-"]).expect(2);
    assert!(said.err.contains("--out"), "{}", said.err);
}

/// If the directory for the cache cannot be created, reading still works.
fn without_a_cache(cli: &UserCli) {
    let read = |arguments: &[&str]| -> Said {
        let mut command = cli.command(&[&ANNA[..], arguments].concat());
        command
            .env("HOME", "/proc/none")
            .env("XDG_CONFIG_HOME", cli.path(".config"))
            .output()
            .unwrap()
            .into()
    };
    assert!(read(&["get", "sites"]).expect(0).out.contains("nord"));
    let said = read(&["update", "site", "nord", "--land", "DE-SH"]).expect(1);
    assert!(said.err.contains("XDG_STATE_HOME"), "{}", said.err);
}
