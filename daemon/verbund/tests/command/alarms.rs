//! A fork alarm blocks writes until an operator clears it. Its message names the command for that.

use verbund_identity::{Head, SignedHead};
use verbund_kit::UserCli;
use verbund_model::{FederationId, Hash, NodeId};
use verbund_node::{Alarm, RaisedAlarm};

use crate::sites::{found, site_with_pki};

/// Returns the alarm that a node stores after it saw two voters with different histories.
fn fork() -> RaisedAlarm {
    let head = |node, byte| {
        let head = Head { index: 3, chain: Hash([byte; 32]), state: Hash([byte; 32]) };
        let federation = FederationId(Hash([0; 32]));
        Box::new(SignedHead {
            federation,
            generation: 0,
            head,
            node: NodeId(node),
            signature: vec![1],
        })
    };
    RaisedAlarm {
        alarm: Alarm::Fork { index: 3, one: head(1, 1), other: head(2, 2) },
        since: 1,
        times: 1,
        last: 1,
    }
}

#[test]
#[ignore = "system: make test-system"]
fn writes_continue_after_clearing_a_fork_alarm() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    drop(found(&cli, &nord));
    let kept = cli.path("nord/data/state/alarms/fork-1-0.json");
    std::fs::write(&kept, serde_json::to_vec(&fork()).unwrap()).unwrap();
    let running = nord.serve(&cli).unwrap();

    let (key, data) = (cli.new_key("user", "paul").unwrap(), cli.text("nord/data"));
    let mut create =
        vec!["--lang", "en", "--context", "one", "create", "org", "amt", "--display-name", "Amt"];
    create.extend([
        "--role",
        "plattformbetreiber",
        "--administrator",
        "paul",
        "--administrator-key",
        &key,
    ]);
    let said = cli.until(&create, |said| said.err.contains("forked"));
    assert!(said.err.contains("verbund node clear-alarms"), "{}", said.all());

    let clear = ["--lang", "en", "node", "clear-alarms", "--data-dir", &data];
    let said = cli.call(&clear).expect(2);
    assert!(
        said.err.contains("forked") && said.err.contains("--yes"),
        "without a terminal, the command needs --yes: {}",
        said.all()
    );
    assert!(kept.exists());
    let said = cli.call(&[&clear[..], &["--yes"]].concat()).expect(0);
    assert!(said.out.contains("writes again"), "{}", said.all());
    cli.until(&create, |said| said.code == 0);
    assert!(kept.with_extension("cleared").exists(), "the cleared alarm is kept as evidence");
    assert!(cli.call(&clear).expect(0).out.contains("no alarms to clear"));

    // With the daemon stopped.
    drop(running);
    std::fs::write(&kept, serde_json::to_vec(&fork()).unwrap()).unwrap();
    let said = cli.call(&[&clear[..], &["--yes"]].concat()).expect(0);
    assert!(said.out.contains("when it starts"), "{}", said.all());
    let _running = nord.serve(&cli).unwrap();
    cli.until(&["--context", "one", "status"], |said| matches!(said.code, 0 | 4));
    assert!(!kept.exists());
}
