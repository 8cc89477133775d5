//! An exclusion through an unsealed proposal in the log: the next coordinator finds it in the
//! federation, sees its consequences, and signs it there with one command. It takes effect with the
//! last signature, as if it had been submitted as a file. A site that is rebuilt later takes the
//! directive's record from the state, although its signers are no longer coordinators.

use std::time::Duration;

use anyhow::ensure;
use serde_json::Value;
use verbund_kit::{Federation, Settings, until_async};

const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn last_signature_enforces_a_proposed_exclusion() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(4, settings).await.unwrap();
    let out = 3;
    let (said, _) = federation.draw_up(out, &["--unsealed"]).unwrap();
    assert_eq!(said.code, 8, "{said:?}");
    let drawn: Value = serde_json::from_str(&said.out).unwrap();
    let proposal =
        drawn["proposal"].as_str().unwrap_or_else(|| panic!("{said:?}"))[..12].to_owned();
    let second = |arguments: &[&str]| {
        federation.cli.say(&[&["--context", "coordinator-2"], arguments].concat())
    };
    let status = second(&["status"]).unwrap();
    let waits = status
        .out
        .lines()
        .find(|line| line.contains(&proposal))
        .unwrap_or_else(|| panic!("{status:?}"));
    for part in
        ["exclude the site s4", "its operator sold the keys", "waits for you", "verbund approve"]
    {
        assert!(waits.contains(part), "{part} is missing: {waits}");
    }
    let ours = federation.administrator_of(0).await.unwrap();
    let theirs = federation.administrator_of(out).await.unwrap();
    federation.reads(0, &theirs).await.unwrap();

    let said = second(&["approve", &proposal, "--yes", "-o", "json"]).unwrap();
    assert!([0, 4].contains(&said.code), "{said:?}");
    assert!(
        said.err.contains("voters remain"),
        "the second coordinator must see the consequences: {said:?}"
    );
    let seen: Value = serde_json::from_str(&said.out).unwrap();
    assert!(seen["enforced"].as_array().is_some_and(|all| !all.is_empty()), "{seen}");
    for site in 0..out {
        federation.reads(site, &theirs).await.unwrap_err();
        assert!(!federation.is_connected(site, out).unwrap());
    }
    federation.reads(0, &ours).await.unwrap();
    let done = || async {
        let proposals = federation.cli.json(&["--context", "s1", "get", "proposals"])?;
        let all = proposals["items"].as_array().cloned().unwrap_or_default();
        let ours = all
            .iter()
            .find(|one| one["metadata"]["name"].as_str().is_some_and(|n| n.starts_with(&proposal)));
        ensure!(ours.is_some_and(|one| one["status"]["done"] == true), "{proposals}");
        Ok(())
    };
    until_async("the proposal being done", TIMEOUT, done).await.unwrap();
    let again = second(&["approve", &proposal, "--yes"]).unwrap();
    assert!(again.code == 0 && again.out.contains("Carried out"), "{again:?}");
    // The list ends at the last entry that a majority of sites has signed.
    let recorded = || async {
        let record = federation.cli.run(&[
            "--context",
            "s1",
            "audit",
            "list",
            "--act",
            "recordDirective",
        ])?;
        for part in ["the coordinators 1, 2 issued a directive", "s4", "its operator sold the keys"]
        {
            ensure!(record.contains(part), "{part} is missing: {record}");
        }
        Ok(())
    };
    until_async("the directive in the audit log", TIMEOUT, recorded).await.unwrap();

    // Replace a coordinator, and rebuild a site of which only the keys are left.
    let key = federation.cli.new_key("coordinator", "coordinator-4").unwrap();
    let replace = [
        "--context",
        "coordinator-2",
        "coordinator",
        "replace",
        "1",
        "--key",
        &key,
        "--yes",
        "-o",
        "json",
    ];
    let said = federation.cli.run_to(&replace, &[8]).unwrap();
    let subject = serde_json::from_str::<Value>(&said).unwrap()["waiting"]["subject"].clone();
    let approve = ["--context", "coordinator-3", "approve", subject.as_str().unwrap(), "--yes"];
    federation.cli.run(&approve).unwrap();
    federation.sites[2].kill().unwrap();
    federation.return_as_new(2, 0).await.unwrap();
    // Exit code 0 means that the log has the directive, and that no receipt is missing.
    let answered =
        || async { federation.cli.run(&["--context", "s3", "describe", "directive", "1"]) };
    until_async("the receipt of the rebuilt site", TIMEOUT, answered).await.unwrap();
}
