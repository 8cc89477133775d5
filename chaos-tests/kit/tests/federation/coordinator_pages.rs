//! Decisions of coordinators in a real browser. The second coordinator finds an exclusion among the
//! waiting tasks, sees the same consequences as the first one, and signs it there, so that it takes
//! effect. Before that, a form without its confirmation tick has no effect. Afterwards, every page
//! shows the exclusion. Coordinators also reject evidence, accept its replacement, end an
//! exception, and set a task.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use verbund_kit::{Browser, Federation, Operator, Settings, Ui, Workload, until_async};
use verbund_model::resource::Mode;

const EVIDENCE: &str = "apiVersion: verbund.de/v1
kind: Evidence
metadata: {name: c5-s1}
spec: {subject: {site: s1}, kind: c5, issuer: Example Audit GmbH, document: DOCUMENT, validUntil: '2099-12-31T00:00:00Z'}
";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn two_coordinators_decide_in_their_browsers() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let federation = Federation::of(3, settings).await.unwrap();
    let first = Ui::start(&federation.cli, "coordinator-1").await.unwrap();
    let second = Ui::start(&federation.cli, "coordinator-2").await.unwrap();
    let one = Browser::open(&federation.cli, &first).await.unwrap();
    let two = Browser::open(&federation.cli, &second).await.unwrap();
    evidence(&federation, &one, &two).await.unwrap();
    exception(&federation, &one).await.unwrap();
    name(&federation, &one, &two).await.unwrap();
    suspension(&federation, &one, &two).await.unwrap();
    sealing_keys(&one, &two).await.unwrap();
    directive_as_file(&federation, &one, &two).await.unwrap();
    exclusion(&federation, &one, &two).await.unwrap();
    task(&federation, &one, &two).await.unwrap();
    replacement(&federation, &one, &two).await.unwrap();
}

/// The first coordinator rejects the evidence, and the second one accepts its replacement.
async fn evidence(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    let register = |document: &str| {
        let file = federation.cli.path("evidence.yaml");
        std::fs::write(&file, EVIDENCE.replace("DOCUMENT", &document.repeat(32)))?;
        federation.cli.run(&["--context", "s1", "apply", "-f", &file.display().to_string()])
    };
    federation.cli.run(&[
        "--context",
        "s1",
        "create",
        "role",
        "admin",
        "plattformbetreiber",
        "--org",
        "o1",
    ])?;
    register("ab")?;
    two.until("#waiting", "Nothing waits for you").await?;
    one.go("/evidence").await?;
    one.until("#evidence", "not reviewed yet").await?;
    one.click("#evidence [href='/evidence/c5-s1']").await?;
    one.fill("#review form:has(.grave) [name=reason]", "it is of another building").await?;
    one.click("#review button.grave").await?;
    one.until(".refusal", "").await?;
    one.go("/evidence/c5-s1").await?;
    one.until("#review", "not reviewed yet").await?;
    one.fill("#review form:has(.grave) [name=reason]", "it is of another building").await?;
    one.click("#review [name=sure]").await?;
    one.click("#review button.grave").await?;
    one.until("#review", "rejected, does not count").await?;
    one.until("#review", "Coordinator 1").await?;
    let status = federation.cli.say(&["--context", "s1", "status"])?;
    ensure!(status.out.contains("was rejected (it is of another building)"), "{status:?}");
    let deleted =
        federation.cli.say(&["--context", "s1", "delete", "evidence", "c5-s1", "--yes"])?;
    ensure!(
        deleted.code == 1 && deleted.err.contains("until a coordinator accepts it"),
        "{deleted:?}"
    );

    // The overview updates without a reload.
    register("cd")?;
    two.until("#waiting", "replaced after a rejection").await?;
    two.click("#waiting [href='/evidence/c5-s1']").await?;
    two.until("#review", "counts once it is accepted").await?;
    two.click("#review form:not(:has(.grave)) button").await?;
    two.until("#review .good", "accepted").await?;
    let listed = federation.cli.run(&["--context", "s1", "get", "evidence", "-o", "wide"])?;
    ensure!(
        listed.lines().any(|line| line.starts_with("c5-s1") && line.contains("accepted")),
        "{listed}"
    );
    // The command has the same effect as the button.
    let reject = [
        "--context",
        "coordinator-1",
        "reject",
        "evidence",
        "c5-s1",
        "--reason",
        "expired",
        "--yes",
    ];
    federation.cli.run(&reject)?;
    two.until("#review", "rejected, does not count").await?;
    federation
        .cli
        .run(&["--context", "coordinator-1", "approve", "evidence", "c5-s1", "--yes"])
        .map(drop)
}

async fn exception(federation: &Federation, one: &Browser) -> Result<()> {
    let operator = Operator::new(federation, "ops", 0).await?;
    operator.apply(federation, 0, &[Workload::new("kfz", Mode::Parallel { copies: 1 })?]).await?;
    federation.cli.run(&[
        "--context",
        "s1",
        "create",
        "role",
        "admin",
        "softwarebetreiber",
        "--org",
        "o1",
    ])?;
    for name in ["near", "nearer"] {
        let ask = [
            "create",
            "exception",
            name,
            "--workload",
            "kfz",
            "--reason",
            "the other one is being built",
        ];
        federation.cli.run(&[&["--context", "s1"][..], &ask].concat())?;
    }

    // Exit code 8: another approval is needed.
    for (coordinator, code) in [("coordinator-1", 8), ("coordinator-2", 0)] {
        federation.cli.run_to(
            &["--context", coordinator, "approve", "exception", "near", "--yes"],
            &[code],
        )?;
    }

    one.go("/evidence").await?;
    one.until("#exceptions .good", "in force").await?;
    one.click("#exceptions [href='/exceptions/near']").await?;
    one.fill("#end [name=reason]", "it is built").await?;
    one.click("#end [name=sure]").await?;
    one.click("#end button.grave").await?;
    one.until("#end", "The exception ended at").await?;

    // Ending an exception that was never approved refuses it.
    let end = [
        "--context",
        "coordinator-2",
        "reject",
        "exception",
        "nearer",
        "--reason",
        "too near",
        "--yes",
    ];
    federation.cli.run(&end)?;
    one.go("/record").await?;
    one.until("main", "too near").await.map(drop)
}

/// The first coordinator sets a name, and the second one sees it.
async fn name(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    one.go("/coordinators").await?;
    one.fill("#name [name=name]", "Leitstelle Nord").await?;
    one.fill("#name [name=contact]", "0511 120-0").await?;
    one.click("#name button").await?;
    two.go("/coordinators").await?;
    two.until("#list", "Leitstelle Nord").await?;
    let listed = federation.cli.run(&["--context", "coordinator-2", "get", "coordinators"])?;
    ensure!(listed.contains("Leitstelle Nord"), "{listed}");
    federation.cli.run(&["--context", "coordinator-1", "coordinator", "prove"])?;
    one.go("/record?author=coordinator").await?;
    one.until("main", "Leitstelle Nord (key").await.map(drop)
}

/// One coordinator suspends a site, and another one ends the suspension. A suspension with a time
/// limit ends by itself.
async fn suspension(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    let standing = || federation.cli.json(&["--context", "s1", "get", "sites", "s3"]);
    one.go("/sites/s3").await?;
    one.fill("#suspension [name=reason]", "odd sign-ins").await?;
    one.click("#suspension button").await?;
    one.until(".refusal", "").await?;
    ensure!(
        standing()?["status"]["standing"] == "active",
        "the site was suspended without confirmation"
    );
    one.go("/sites/s3").await?;
    one.fill("#suspension [name=reason]", "odd sign-ins").await?;
    one.click("#suspension [name=sure]").await?;
    one.click("#suspension button").await?;
    one.until("#suspension", "odd sign-ins").await?;
    two.go("/sites/s3").await?;
    two.until("#suspension", "odd sign-ins").await?;
    two.click("#suspension button").await?;
    two.until("#suspension", "Suspend now").await?;
    ensure!(standing()?["status"]["standing"] == "active", "the site is still suspended");

    // Long enough to be signed on a busy machine.
    let both = ["suspend", "site", "s2", "s3", "--reason", "a worm", "--until", "15s", "--yes"];
    federation.cli.run(&[&["--context", "coordinator-1"][..], &both].concat())?;
    two.until("#suspension", "a worm").await?;
    two.until("#suspension", "Suspend now").await?;
    one.go("/record?act=suspension").await?;
    one.until("main", "a worm").await?;
    one.until("main", "ended the suspension s2").await.map(drop)
}

/// The first coordinator hands over the office. The page shows the old and the new coordinator
/// before the proposal, and to those who approve it.
async fn replacement(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    let key = federation.cli.new_key("coordinator", "next")?;
    one.go("/coordinators").await?;
    one.fill("#replace [name=key]", &key).await?;
    one.click("#replace button").await?;
    one.until("#next", "Leitstelle Nord").await?;
    one.click("#next [name=sure]").await?;
    one.click("#next button").await?;
    two.go("/").await?;
    two.until("#waiting", "coordinators").await?;
    two.click("#waiting [href^='/proposals/']").await?;
    two.until("#details", "Leitstelle Nord").await?;
    two.click("#approve button").await?;
    // Leaving the page before the answer could cancel the approval.
    two.until_true(
        "the proposal being approved",
        "return !document.querySelector('#approve button')",
    )
    .await?;
    two.go("/coordinators").await?;
    let gone = "return !document.querySelector('#list').innerText.includes('Leitstelle Nord')";
    two.until_true("the former coordinator leaving the list", gone).await.map(drop)
}

/// Without sealing keys, the page says that an exclusion is passed on as a file. Both coordinators
/// register theirs.
async fn sealing_keys(one: &Browser, two: &Browser) -> Result<()> {
    // The page knows no site but s1, so it asks before it tells s1 of its own exclusion.
    one.go("/exclusion?site=s1&reason=sold").await?;
    one.click("#begin button").await?;
    one.until("#frame-lead .warning", "it learns of the exclusion").await?;
    one.click("#target [name=ask-target]").await?;
    one.click("#target button").await?;
    one.until("#sign", "It cannot be sealed").await?;
    let register = "form[action='/coordinators/sealing-key'] button";
    for page in [one, two] {
        page.go("/exclusion").await?;
        page.click(register).await?;
        page.until("#list", "").await?;
        page.until_gone(register).await?;
    }
    Ok(())
}

/// An exclusion that must leave no trace in advance. The second coordinator signs its file, and
/// neither signature is written to the log.
async fn directive_as_file(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    let proposals = || federation.cli.json(&["--context", "s1", "get", "sealed-signatures"]);
    let before = proposals()?;

    one.go("/exclusion?site=s3").await?;
    one.fill("#reason", "they read along").await?;
    one.click("#begin button").await?;
    one.until("#impact", "2 of 3").await?;
    one.click("#sign [name=file-only]").await?;
    one.click("#sign [name=sure]").await?;
    one.click("#sign button.grave").await?;
    one.until("#sign", "One signature is missing. Save the file").await?;

    one.click("#sign form[action='/exclusion/file'] button").await?;
    let saved = || async {
        let mut files = std::fs::read_dir(federation.cli.path("downloads"))?.filter_map(Result::ok);
        let file = files.find(|file| file.path().extension().is_some_and(|kind| kind == "json"));
        Ok(file.context("no file was saved")?.path().display().to_string())
    };
    let (file, _) = until_async("the file", Duration::from_secs(60), saved).await?;

    two.go("/exclusion").await?;
    two.fill("#second [name=directive]", &file).await?;
    two.click("#second button").await?;
    two.until("#what", "they read along").await?;
    two.click("#sign [name=sure]").await?;
    two.click("#sign button.grave").await?;
    two.until("#sign", "Enough coordinators have signed").await?;

    ensure!(proposals()? == before, "the log contains the secret proposal");
    Ok(())
}

/// The first coordinator prepares the exclusion, and the second one signs it.
async fn exclusion(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    // Create another proposal with the same number. It cannot be signed once one of them has taken
    // effect.
    let (said, _) = federation.draw_up(2, &[])?;
    let other = serde_json::from_str::<serde_json::Value>(&said.out)?["proposal"].clone();
    let other = format!("/proposals/{}", other.as_str().with_context(|| format!("{said:?}"))?);

    // Without a site, nothing is excluded.
    one.go("/exclusion").await?;
    one.fill("#reason", "the keys were copied").await?;
    one.click("#begin button").await?;
    one.until(".refusal", "").await?;
    let prepare = async || {
        one.go("/exclusion?site=s3").await?;
        one.fill("#reason", "the keys were copied").await?;
        one.click("#begin button").await?;
        one.until("#impact", "2 of 3").await
    };
    // Without the tick, nothing is signed.
    prepare().await?;
    one.click("#sign button.grave").await?;
    one.until(".refusal", "").await?;
    // The page is shown again, with all fields filled in.
    one.until("#impact", "2 of 3").await?;
    let (impact, moves) = (one.text("#impact").await?, one.text("#moves").await?);
    one.click("#sign [name=sure]").await?;
    one.click("#sign button.grave").await?;
    one.until("#frame-lead", "You have signed").await?;
    one.until("#signatures", "You: ").await?;
    one.until("#signatures", "Leitstelle Nord (key").await?;
    let here = one.run("return location.pathname").await?;
    let here = here.as_str().unwrap_or_default();
    ensure!(here.starts_with("/proposals/") && here != other, "{here}");
    // Going back and signing again counts once.
    one.run("history.back()").await?;
    one.until("#impact", "2 of 3").await?;
    // A browser may remember the tick.
    one.run("document.querySelector('#sign [name=sure]').checked = true").await?;
    one.click("#sign button.grave").await?;
    one.until("#frame-lead", "You have signed").await?;
    ensure!(
        one.run("return location.pathname").await? == here,
        "the exclusion was proposed a second time"
    );

    // The member to be excluded finds nothing on its pages, and cannot open the draft.
    let theirs = Ui::start(&federation.cli, "s3").await?;
    let target = Browser::open(&federation.cli, &theirs).await?;
    for (path, text) in
        [(here, "is not sealed for your key"), ("/todo", "To do"), ("/record", "sealed draft")]
    {
        target.go(path).await?;
        target.until("main", text).await?;
        ensure!(
            !target.text("main").await?.contains("the keys were copied"),
            "{path} warns the member"
        );
    }
    drop((target, theirs));

    two.go("/").await?;
    two.until("#frame-lead .bad", "An exclusion waits for your signature").await?;
    two.until("#waiting", "sealed exclusion has 1 of 2").await?;
    two.click(&format!("#waiting [href='{here}']")).await?;
    two.until("#frame-lead .bad", "Yours is the last signature").await?;
    two.until("#what", "the keys were copied").await?;
    ensure!(
        (two.text("#impact").await?, two.text("#moves").await?) == (impact, moves),
        "the second coordinator sees other consequences"
    );
    // Without the tick, nothing is signed.
    two.click("#sign button.grave").await?;
    two.until(".refusal", "").await?;
    let standing = || federation.cli.json(&["--context", "s1", "get", "sites", "s3"]);
    ensure!(
        standing()?["status"]["standing"] == "active",
        "the site was excluded without confirmation"
    );
    two.go(here).await?;
    two.click("#sign [name=sure]").await?;
    two.click("#sign button.grave").await?;
    for site in ["s1", "s2"] {
        two.until("#receipts", site).await?;
    }
    two.until("#frame-lead .good", "").await?;
    ensure!(standing()?["status"]["standing"] == "excluded", "the site is not excluded");

    // The first coordinator's page updates without a reload.
    one.until("#frame-lead .good", "The exclusion is in force").await?;
    one.until("#sign", "Nothing is left to sign").await?;
    two.go(&other).await?;
    two.until("#frame-lead", "another directive is in force").await?;
    two.go("/").await?;
    two.until("#waiting", "open after the exclusion").await.map(drop)
}

/// On the page of the exclusion, the second coordinator sets a member a task. The member sees it in
/// their status, and closes it.
async fn task(federation: &Federation, one: &Browser, two: &Browser) -> Result<()> {
    two.go("/exclusion").await?;
    two.click("#past a").await?;
    two.until("#tasks", "There are no tasks").await?;
    two.fill("#tasks [name=summary]", "Replace the shared printer").await?;
    two.run("document.querySelector('#tasks [name=organisation]').value = 'o1'").await?;
    two.click("#tasks form[action='/tasks'] button").await?;
    two.until("h1", "Replace the shared printer").await?;

    one.go("/").await?;
    one.until("#waiting-others", "Replace the shared printer").await?;
    let status = federation.cli.say(&["--context", "s1", "status"])?;
    ensure!(
        status.out.contains("Replace the shared printer")
            && status.out.contains("close task directive-1-1"),
        "{status:?}"
    );

    federation.cli.run(&[
        "--context",
        "s1",
        "close",
        "task",
        "directive-1-1",
        "--what",
        "It is a new one",
    ])?;
    two.until("main", "It is a new one").await?;

    // The report is as recent as the answering site's records, which may be a moment behind.
    let report = || async {
        let out = federation.cli.path("exclusion.html");
        federation.cli.run(&[
            "--context",
            "coordinator-1",
            "audit",
            "report",
            "1",
            "--out",
            &out.display().to_string(),
        ])?;
        let report = std::fs::read_to_string(&out)?;
        std::fs::remove_file(&out)?;
        ensure!(report.contains("Replace the shared printer"), "the report lacks the task");
        Ok(())
    };
    until_async("the task in the report", Duration::from_secs(60), report).await?;

    federation.cli.run(&[
        "--context",
        "coordinator-1",
        "delete",
        "tasks",
        "directive-1-1",
        "--yes",
    ])?;
    one.go("/record?member=o1").await?;
    one.until("main", "closed the task directive-1-1").await.map(drop)
}
