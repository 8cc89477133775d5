//! Changes of responsibility, with the commands that users type. An organisation gets a missing
//! role, and changes its contact. A workload of an excluded organisation is handed over to another.
//! When coordinators' keys are declared lost, the owner of a key can prove that it still exists.

use std::time::Duration;

use anyhow::Context as _;
use serde_json::{Value, json};
use verbund_kit::cli::Said;
use verbund_kit::{Federation, Settings, Workload, until_blocking};
use verbund_model::resource::Mode;

struct Scene(Federation);

impl Scene {
    fn say(&self, context: &str, arguments: &[&str]) -> Said {
        self.0.cli.say(&[&["--context", context], arguments].concat()).unwrap()
    }

    /// Runs a command that must end with one of these exit codes.
    fn run(&self, context: &str, arguments: &[&str], codes: &[i32]) -> Said {
        let said = self.say(context, arguments);
        assert!(codes.contains(&said.code), "{arguments:?}: {said:?}");
        said
    }

    /// Runs a command, and returns the proposal that it creates.
    fn proposed(&self, context: &str, arguments: &[&str]) -> String {
        let said = self.run(context, &[arguments, &["--yes", "-o", "json"]].concat(), &[8]);
        let value: Value = serde_json::from_str(&said.out).unwrap();
        let proposal = value["proposal"].as_str().or_else(|| value["waiting"]["subject"].as_str());
        proposal.unwrap_or_else(|| panic!("{said:?}")).to_owned()
    }

    /// Waits until the status at a site contains a text `count` times, because decisions at another
    /// site arrive a moment later.
    fn until_status(&self, context: &str, text: &str, count: usize) {
        let contains = || {
            let status = self.run(context, &["status"], &[0, 3, 4]).out;
            (status.matches(text).count() == count).then_some(()).with_context(|| status)
        };
        until_blocking(
            &format!("{text} is in the status {count} times"),
            Duration::from_secs(60),
            contains,
        )
        .unwrap();
    }

    fn owner(&self) -> Value {
        self.0.cli.json(&["--context", "s1", "get", "workloads", "kfz"]).unwrap()["spec"]["organisation"].clone()
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn roles_owners_and_coordinator_keys_can_be_replaced() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let scene = Scene(Federation::of(3, settings).await.unwrap());
    let bind = ["create", "role", "admin", "softwarebetreiber", "--org", "o3"];
    let said = scene.run("s3", &bind, &[1]);
    assert!(said.err.contains("verbund update org"), "{said:?}");
    scene.run("coordinator-1", &["update", "org", "o3", "--add-role", "softwarebetreiber"], &[0]);
    scene.run("s3", &bind, &[0]);
    scene.run(
        "s3",
        &[
            "update",
            "org",
            "o3",
            "--display-name",
            "Amt 3",
            "--contact",
            "office, cloud@o3.example",
        ],
        &[0],
    );
    let shown = scene.run("s1", &["describe", "org", "o3"], &[0]).out;
    assert!(shown.contains("Amt 3") && shown.contains("cloud@o3.example"), "{shown}");
    let said = scene.run(
        "coordinator-1",
        &["update", "org", "o3", "--remove-role", "softwarebetreiber"],
        &[1],
    );
    assert!(said.err.contains("o3.admin still has the role"), "{said:?}");

    let mut spec =
        serde_json::to_value(Workload::new("kfz", Mode::Parallel { copies: 1 }).unwrap().spec)
            .unwrap();
    spec["organisation"] = json!("o3");
    let document = json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": "kfz" }, "spec": spec });
    let file = scene.0.cli.path("kfz.json");
    std::fs::write(&file, document.to_string()).unwrap();
    // Exit code 6 means that there is no cluster.
    scene.run("s3", &["apply", "-f", &file.display().to_string()], &[0, 6]);
    assert_eq!(scene.owner(), "o3");
    let out = scene.0.cli.path("o3.json").display().to_string();
    scene.0.register_sealing_keys().unwrap();
    let exclude = ["exclude", "org", "o3", "--reason", "sold the keys"];
    let said =
        scene.run("coordinator-1", &[&exclude[..], &["--out", &out, "--yes"]].concat(), &[8]);
    let (_, hash) = said.err.split_once("begins with ").unwrap_or_else(|| panic!("{said:?}"));
    // Signing twice counts once, and a second exclusion leads to the first one.
    let said = scene.run("coordinator-1", &["approve", hash.trim(), "--yes"], &[8]);
    assert!(said.err.contains("You have approved this already"), "{said:?}");
    let warned = || {
        let said = scene.say("coordinator-2", &exclude);
        let is_warned = said.code != 0 && said.err.contains("answer no and run: verbund approve ");
        is_warned.then_some(()).with_context(|| format!("{said:?}"))
    };
    until_blocking("the warning about the first exclusion", Duration::from_secs(60), warned)
        .unwrap();
    scene.run("coordinator-2", &["approve", hash.trim(), "--yes"], &[0, 4]);
    scene.until_status("s1", "verbund update workload", 1);
    let report = scene.0.cli.path("report.html");
    let signers = || {
        let _none = std::fs::remove_file(&report);
        let said =
            scene.say("s1", &["audit", "report", "1", "--out", &report.display().to_string()]);
        std::fs::read_to_string(&report).with_context(|| format!("{said:?}"))
    };
    let told =
        until_blocking("the report of the exclusion", Duration::from_secs(60), signers).unwrap();
    for coordinator in ["coordinator 1 (key", "coordinator 2 (key"] {
        assert_eq!(told.matches(coordinator).count(), 1, "{told}");
    }
    scene.run("s1", &["create", "role", "admin", "softwarebetreiber", "--org", "o1"], &[0]);
    let proposal = scene.proposed("coordinator-1", &["update", "workload", "kfz", "--org", "o1"]);
    scene.run("coordinator-2", &["approve", &proposal, "--yes"], &[8]);
    assert_eq!(scene.owner(), "o3", "the new owner must approve the change first");
    scene.run("s1", &["approve", &proposal, "--yes"], &[0]);
    assert_eq!(scene.owner(), "o1");
    scene.until_status("s1", "verbund update workload", 0);

    let said = scene.run("coordinator-1", &["coordinator", "declare-lost", "2", "--yes"], &[1]);
    assert!(said.err.contains("they can replace the missing ones"), "{said:?}");
    scene.run("coordinator-1", &["coordinator", "declare-lost", "2", "3", "--yes"], &[0]);
    scene.until_status("s2", "coordinator-declared-lost", 2);
    scene.run("coordinator-3", &["coordinator", "prove"], &[0]);
    scene.until_status("s2", "coordinator-declared-lost", 1);
    // The list ends with the newest entry that a majority has confirmed.
    let told = || {
        let audit = scene.run("s1", &["audit", "list"], &[0]).out;
        let all = audit.contains("reported keys of coordinators as lost")
            && audit.contains("took over: ");
        all.then_some(()).with_context(|| audit)
    };
    until_blocking("both entries in the audit log", Duration::from_secs(60), told).unwrap();
}
