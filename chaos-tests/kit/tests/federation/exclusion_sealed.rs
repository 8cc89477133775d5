//! A sealed exclusion does not warn its target, even if that site leads and the coordinators'
//! contexts name it.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_kit::canary::Canary;
use verbund_kit::{Federation, Said, Settings, until_blocking};

const TARGET: usize = 0;

fn run(federation: &Federation, context: &str, arguments: &[&str], codes: &[i32]) -> Said {
    let said = federation.cli.say(&[&["--context", context], arguments].concat()).unwrap();
    assert!(codes.contains(&said.code), "{arguments:?}: {said:?}");
    said
}

/// Waits until the status of a context contains a text, or no longer does.
fn until_status(federation: &Federation, context: &str, text: &str, contains: bool) {
    let check = || -> Result<()> {
        let status = run(federation, context, &["status"], &[0, 3, 4]).out;
        ensure!(status.contains(text) == contains, "{status}");
        Ok(())
    };
    until_blocking(
        &format!("the status of {context} about {text}"),
        Duration::from_secs(60),
        check,
    )
    .unwrap();
}

/// Drafts an exclusion as the first coordinator. Returns the name of its proposal, if it has one,
/// and the messages.
fn draft(
    federation: &Federation,
    site: &str,
    reason: &str,
    more: &[&str],
) -> (Option<String>, String) {
    let file =
        federation.cli.path(&format!("{site}{}.json", Canary::new().value)).display().to_string();
    let exclude =
        ["exclude", "site", site, "--reason", reason, "--out", &file, "--yes", "-o", "json"];
    let said = run(federation, "coordinator-1", &[&exclude, more].concat(), &[8]);
    let value: Value = serde_json::from_str(&said.out).unwrap();
    (value["proposal"].as_str().map(|name| name[..12].to_owned()), said.err)
}

/// Returns true if the target has a canary in its files or in the memory of its daemon.
fn target_knows(federation: &mut Federation, canary: &Canary) -> bool {
    // After this read, the target has applied every earlier change.
    run(federation, "s1", &["get", "sealed-signatures"], &[0]);
    let site = &mut federation.sites[TARGET];
    let in_files = !canary.below(site.directory()).unwrap().0.is_empty();
    in_files || canary.in_memory_of(site.process().unwrap().id().pid).unwrap().0 > 0
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn target_learns_of_a_sealed_exclusion_only_when_it_takes_effect() {
    let settings = Settings { coordinators: 3, threshold: 3, ..Settings::default() };
    let mut federation = Federation::of(4, settings).await.unwrap();
    let listed = run(&federation, "coordinator-1", &["get", "coordinators"], &[0]);
    assert!(listed.err.contains("verbund coordinator sealing-key"), "{listed:?}");
    let (proposal, told) = draft(&federation, "s2", "too early", &[]);
    assert!(proposal.is_none() && told.contains("It cannot be sealed"), "{told}");
    federation.register_sealing_keys().unwrap();
    // A second run changes nothing.
    federation.register_sealing_keys().unwrap();

    // As long as the context knows only the target, the command does not ask it without consent.
    let secret = Canary::new();
    let asked = run(
        &federation,
        "coordinator-1",
        &["exclude", "site", "s1", "--reason", &secret.value],
        &[2],
    );
    assert!(asked.err.contains("it learns of the exclusion"), "{asked:?}");
    run(&federation, "s2", &["create", "role", "admin", "plattformbetreiber", "--org", "o2"], &[0]);
    federation.advertise_api(1).unwrap();
    for context in ["coordinator-1", "coordinator-2"] {
        let knows_s2 = || {
            run(&federation, context, &["status"], &[0, 3, 4]);
            let shown = run(&federation, context, &["context", "show", context], &[0]).out;
            ensure!(shown.contains(&federation.sites[1].admin_address()), "{shown}");
            Ok(())
        };
        until_blocking("the context learning the address of s2", Duration::from_secs(60), knows_s2)
            .unwrap();
    }
    let (name, told) = draft(&federation, "s1", &secret.value, &[]);
    let name = name.unwrap_or_else(|| panic!("{told}"));
    let overtaken = draft(&federation, "s2", "another one", &[]).0.unwrap();
    until_status(&federation, "coordinator-2", "has 1 of 3 signatures, and waits for yours", true);
    let shown = run(&federation, "coordinator-2", &["describe", "proposal", &name], &[0]);
    assert!(shown.out.contains(&secret.value), "{shown:?}");

    // The second coordinator signs, withdraws, and signs again.
    let approve = ["approve", &name, "--yes"];
    run(&federation, "coordinator-2", &approve, &[8]);
    until_status(&federation, "coordinator-3", "has 2 of 3 signatures", true);
    run(&federation, "coordinator-3", &["reject", &name, "--yes"], &[1]);
    run(&federation, "coordinator-2", &["reject", &name, "--yes"], &[0]);
    until_status(&federation, "coordinator-3", "has 2 of 3 signatures", false);
    run(&federation, "coordinator-2", &approve, &[8]);
    until_status(&federation, "coordinator-3", "has 2 of 3 signatures", true);

    until_status(&federation, "s1", "sealed exclusion", false);
    let refused = run(&federation, "s1", &["describe", "proposal", &name], &[1]);
    assert!(refused.err.contains("is not sealed for your key"), "{refused:?}");
    assert!(!target_knows(&mut federation, &secret), "the target can read the sealed exclusion");
    // Control: the same search finds an exclusion that is not sealed.
    let open = Canary::new();
    let unsealed = draft(&federation, "s1", &open.value, &["--unsealed"]).0.unwrap();
    assert!(target_knows(&mut federation, &open), "VOID: the search cannot find an exclusion");

    // A coordinator cannot hide a proposal behind a draft of the same name.
    let sealed = federation.cli.json(&["--context", "s1", "get", "sealed-signatures"]).unwrap();
    let own = |one: &&Value| one["spec"]["draft"].as_str().unwrap().starts_with(&overtaken);
    let mut spec = sealed["items"].as_array().unwrap().iter().find(own).unwrap()["spec"].clone();
    spec["draft"] = format!("{unsealed:0<64}").into();
    let metadata = json!({ "name": "ab".repeat(32) });
    let document = json!({ "apiVersion": "verbund.de/v1", "kind": "SealedSignature", "metadata": metadata, "spec": spec });
    let file = federation.cli.path("squatter.json");
    std::fs::write(&file, document.to_string()).unwrap();
    run(&federation, "coordinator-1", &["apply", "-f", &file.display().to_string()], &[0]);
    let shown = run(&federation, "coordinator-1", &["describe", "proposal", &unsealed], &[0]);
    assert!(shown.out.contains(&open.value), "{shown:?}");
    run(
        &federation,
        "coordinator-1",
        &["delete", "sealed-signatures", &"ab".repeat(32), "--yes"],
        &[0],
    );

    let theirs = federation.administrator_of(TARGET).await.unwrap();
    federation.reads(1, &theirs).await.unwrap();
    let last = run(&federation, "coordinator-3", &approve, &[0, 4]);
    assert!(last.err.contains("uses the excluded site s1"), "{last:?}");
    federation.reads(1, &theirs).await.unwrap_err();

    // The signer of the other draft learns that it is void, and how to draft it again.
    federation.add_context("later", 1, "coordinator-1").unwrap();
    until_status(&federation, "later", "can no longer take effect", true);
    until_status(&federation, "later", &name, false);
    let again = run(&federation, "later", &["approve", &overtaken, "--yes"], &[1]);
    assert!(again.err.contains("verbund exclude site s2"), "{again:?}");
    run(&federation, "later", &["reject", &overtaken, "--yes"], &[0]);
    until_status(&federation, "later", "can no longer take effect", false);
}
