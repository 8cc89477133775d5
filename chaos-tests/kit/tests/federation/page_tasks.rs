//! Tasks that users finish on the page, in a real browser.

use std::process::Command;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::{Browser, Federation, Operator, Settings, Ui, Workload, helm};
use verbund_model::resource::Mode;

const MESSAGES: &str = "#frame-messages";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn users_finish_their_tasks_on_the_page() {
    let mut federation = Federation::of(3, Settings::default()).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    federation
        .cli
        .run(&["--context", "s1", "create", "role", "admin", "softwarebetreiber", "--org", "o1"])
        .unwrap();
    let operator = Operator::new(&federation, "ops", 0).await.unwrap();
    let all = ["kfz", "melde", "wohngeld"]
        .map(|name| Workload::new(name, Mode::Parallel { copies: 1 }).unwrap());
    operator.settle_at(&federation, 0, &all).await.unwrap();
    let ui = Ui::start(&federation.cli, "s1").await.unwrap();
    let page = Browser::open(&federation.cli, &ui).await.unwrap();
    let decides = Ui::start(&federation.cli, COORDINATOR).await.unwrap();
    let coordinator = Browser::open(&federation.cli, &decides).await.unwrap();

    frame(&federation, &page).await.unwrap();
    only_own_actions(&page, &coordinator).await.unwrap();
    drill_preview(&page).await.unwrap();
    drain(&page).await.unwrap();
    move_without_standby(&federation, &page).await.unwrap();
    create_and_delete(&page, &all[0]).await.unwrap();
    create_from_a_chart(&federation, &page).await.unwrap();
    outgrown_standby(&federation, &page, &all[1]).await.unwrap();
    rejection(&federation, &page, &coordinator).await.unwrap();
    operator.settle_at(&federation, 2, &all).await.unwrap();
    reviews(&mut federation, &page).await.unwrap();
    timeline(&page).await.unwrap();
    audit_log(&page).await.unwrap();
    hand_over(&federation, &page, &coordinator, &all[0]).await.unwrap();
}

async fn frame(federation: &Federation, page: &Browser) -> Result<()> {
    page.until("#frame-person", "o1: ").await?;
    page.until("#own-workloads .good", "3 ready").await?;
    page.until("#own-clusters", "s1-1").await?;
    ensure!(page.run("return document.querySelectorAll('header nav a').length").await? == 6);
    ensure!(
        page.run("return document.querySelectorAll('.wide[tabindex]').length").await? == 0,
        "no table scrolls"
    );
    ensure!(
        page.run("return [...document.querySelectorAll('caption')].some((one) => one.textContent === one.closest('section').querySelector('h2').textContent)").await? == false,
        "a table is named twice"
    );
    page.press("/").await?;
    page.type_text("wohn\u{e007}").await?;
    page.until("#list", "wohngeld").await?;
    page.appear(390, false).await?;
    page.until_true("a low header", "return document.querySelector('header').offsetHeight < 150")
        .await?;
    page.appear(1280, false).await?;

    let other = Ui::start(&federation.cli, "s1").await?;
    let known = other.let_in().await?;
    let german =
        other.raw("GET /workloads", &format!("{known}Accept-Language: de-DE,en;q=0.5\r\n")).await?;
    ensure!(german.contains("<html lang=\"de\">") && german.contains("Zu erledigen"), "{german}");
    // As if another tab had changed the language.
    for (language, title) in [("de", "Alles durchsuchen"), ("en", "Search everything")] {
        page.run(&format!("fetch('/language', {{ method: 'POST', body: 'language={language}' }})"))
            .await?;
        page.until(&format!("html[lang={language}] h1"), title).await?;
    }
    Ok(())
}

async fn only_own_actions(page: &Browser, coordinator: &Browser) -> Result<()> {
    page.go("/clusters/s2-1").await?;
    page.until("#maintenance", "Only a Plattformbetreiber of s2").await?;
    page.until_gone("#maintenance form").await?;
    page.go("/sites/s1").await?;
    page.until("#maintenance", "Start maintenance").await?;
    page.until_gone("main [href^='/exclusion']").await?;
    coordinator.go("/workloads/kfz").await?;
    coordinator.until("#ways", "Only a Softwarebetreiber of o1").await?;
    coordinator.until_gone("main [href*='/move']").await.map(drop)
}

async fn drill_preview(page: &Browser) -> Result<()> {
    page.go("/workloads/kfz").await?;
    ensure!(page.text("#ways a").await? == "Move", "the first link is not the safe way");
    page.click("#ways [href$='how=drill']").await?;
    page.until("#plan", "A drill really moves the running workload").await.map(drop)
}

async fn drain(page: &Browser) -> Result<()> {
    page.go("/clusters/s1-1").await?;
    page.click("#maintenance [href$='/drain']").await?;
    page.until(
        "#plan",
        "Copies that move: 3. Of these, with an interruption: 0. Copies that stay: 0.",
    )
    .await?;
    page.click("#plan button").await?;
    page.until("#maintenance .good", "The drain of s1-1 is complete").await?;
    page.until("#there", "None.").await?;
    page.click("#maintenance [name=back]").await?;
    page.click("#maintenance button").await?;
    page.until(MESSAGES, "The maintenance of s1-1 has ended").await?;
    page.until("#maintenance .good", "3 ").await?;
    page.go("/workloads/kfz").await?;
    page.until_true(
        "kfz being back",
        "return /s1-1.*active.*ready/s.test(document.querySelector('#runs').textContent)",
    )
    .await?;
    page.until("#ways a", "Move").await.map(drop)
}

/// The preview names the standby at the end of the move. If there is none, the user must accept
/// that.
async fn move_without_standby(federation: &Federation, page: &Browser) -> Result<()> {
    let placement = || federation.cli.json(&["--context", "s1", "get", "placements", "kfz"]);
    page.until("#standby", "no gap found").await?;
    let copies = placement()?["status"]["copies"].as_array().cloned().unwrap_or_default();
    let is_at_s2 = copies.iter().any(|copy| copy["cluster"] == "s2-1");
    let (standby, third) = if is_at_s2 { ("s2", "s3") } else { ("s3", "s2") };
    let preview = format!("/workloads/kfz/move?how=relocate&to={standby}-1");
    page.go(&preview).await?;
    let has_standby = "return [...document.querySelectorAll('#plan td:last-child')].some((cell) => cell.innerText === 'standby')";
    page.until_true("a standby afterwards", has_standby).await?;
    page.until_gone("#plan [name=no-standby]").await?;

    let cordon = |verb: &str| {
        let one = |site: &str| {
            federation
                .cli
                .run(&["--context", site, "cluster", verb, &format!("{site}-1")])
                .map(drop)
        };
        one("s1").and_then(|()| one(third))
    };
    cordon("cordon")?;
    page.go(&preview).await?;
    page.until("#plan .warning", "Afterwards kfz has no standby").await?;
    page.until_gone(&format!("#target option[value='{third}-1']")).await?;
    page.click("#plan button").await?;
    page.until("#plan .refusal", "Tick the box").await?;
    page.go(&preview).await?;
    page.click("#plan [name=no-standby]").await?;
    page.click("#plan button").await?;
    page.until(MESSAGES, "Started: moving the workload kfz").await?;
    page.until_true(
        "the end of the move",
        "return document.querySelectorAll('#runs tbody tr').length === 1",
    )
    .await?;
    page.go("/workloads").await?;
    page.until("#list tbody tr:has(.warning)", "kfz").await?;
    page.until("#frame-lead .warning", "1 without a ready standby").await?;
    cordon("uncordon")
}

async fn create_and_delete(page: &Browser, sample: &Workload) -> Result<()> {
    page.go("/apply").await?;
    page.fill("#document", sample.spec.manifests[0].as_str()).await?;
    page.click("#write button").await?;
    page.until("h1", "Create a workload").await?;
    page.fill("#name", "kfz").await?;
    page.click("#new button").await?;
    page.until("#new form", "kfz already exists").await?;
    page.run("document.querySelector('#name').value = 'bauamt'").await?;
    page.click("#new button").await?;
    page.until("#would", "standby").await?;
    ensure!(!page.text("#would").await?.contains('{'), "the preview shows JSON");
    page.click("#would button").await?;
    page.until("#done", "bauamt").await?;
    page.click("#done a").await?;
    page.until("#runs .good", "ready").await?;
    // The form's default asks a person before a failover, and the forecast says so.
    page.go("/").await?;
    page.until("#losses tr:has(.warning)", "one workload is down until a person").await?;
    page.go("/workloads/bauamt").await?;

    page.click(".actions [href$='/output']").await?;
    page.until("#wrote pre", "-1 ").await?;
    page.until_true(
        "a time in each line",
        r"return /^\d{4}-.* s\d-1 /.test(document.querySelector('#wrote pre').innerText)",
    )
    .await?;
    page.until("#wrote [name=container]", "").await?;
    page.until("#wrote form[method=post] button", "Save").await?;
    page.until("#noted", "Started").await?;
    ensure!(!page.text("#noted").await?.contains("Warning"), "a healthy standby causes a warning");
    page.fill("#wrote [name=q]", "no such line\u{e007}").await?;
    page.until("#wrote", "Nothing found").await?;

    page.go("/workloads/bauamt").await?;
    page.click("#facts summary").await?;
    page.click("#facts [name=sure]").await?;
    page.click("#facts button").await?;
    page.until(MESSAGES, "Done: deleting bauamt").await?;
    page.until("#list h2", "3 entries").await.map(drop)
}

async fn create_from_a_chart(federation: &Federation, page: &Browser) -> Result<()> {
    let chart = federation.cli.path("amt");
    std::fs::create_dir_all(chart.join("templates"))?;
    std::fs::write(chart.join("Chart.yaml"), "apiVersion: v2\nname: amt\nversion: 1.0.0\n")?;
    let objects = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: text}\n\
                   data: {a: {{ required \"text is missing\" .Values.text }}}\n---\n\
                   apiVersion: v1\nkind: Secret\nmetadata: {name: zugang}\nstringData: {a: {{ randAlphaNum 24 | quote }}}\n";
    std::fs::write(chart.join("templates/all.yaml"), objects)?;
    let packed = Command::new(helm()?)
        .args(["package", "amt"])
        .current_dir(federation.cli.path(""))
        .output()?;
    ensure!(packed.status.success(), "{packed:?}");

    page.go("/new").await?;
    page.click("[href='/new?from=chart']").await?;
    page.fill("#chart", &federation.cli.path("amt-1.0.0.tgz").display().to_string()).await?;
    page.fill("#name", "amt").await?;
    page.click("#new button").await?;
    // After an error, the form still has the chart.
    page.until("#new form", "text is missing").await?;
    page.fill("#values", "text: guten-tag").await?;
    page.click("#new button").await?;
    page.until("#would", "standby").await?;
    page.click("#would button").await?;
    page.until("#done .good", "created").await?;
    let stored = federation.cli.json(&["--context", "s1", "get", "workloads", "amt"])?.to_string();
    ensure!(
        stored.contains("guten-tag")
            && stored.contains("amt-1.0.0")
            && !stored.contains("stringData"),
        "{stored}"
    );
    let secrets = federation.cli.run(&["--context", "s1", "get", "secrets", "-o", "name"])?;
    ensure!(secrets.contains("secrets/amt."), "the chart's Secret is not sealed: {secrets}");
    federation.cli.run(&["--context", "s1", "delete", "workload", "amt", "--yes"]).map(drop)
}

/// A workload grows until its standby's cluster has no room for it. The page and the command line
/// warn.
async fn outgrown_standby(
    federation: &Federation,
    page: &Browser,
    sample: &Workload,
) -> Result<()> {
    let document = |name: &str, sites: &[&str], cores: u64| {
        let mut spec = json!(sample.spec);
        spec["organisation"] = "o1".into();
        spec["requirements"]["sites"] = json!(sites);
        spec["requirements"]["amounts"]["cpuMillis"] = json!(cores * 1_000);
        if sites.len() == 1 {
            spec["standby"] = Value::Null;
        }
        json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": name }, "spec": spec })
    };

    federation.apply(0, "gross", &document("gross", &["s2"], 50))?;
    federation.apply(0, "klein", &document("klein", &["s1", "s2"], 1))?;
    let grown = document("klein", &["s1", "s2"], 20).to_string();

    page.go("/apply").await?;
    page.run(&format!("document.querySelector('#document').value = {}", json!(grown))).await?;
    page.click("#write button").await?;
    let warning = "The standby of klein on s2-1 could not take over. Not enough CPU";
    page.until("#would", "20000").await?;
    page.click("#would button").await?;
    page.until("#frame-lead", warning).await?;

    let file = federation.cli.path("grown.json");
    std::fs::write(&file, grown)?;
    let said =
        federation.cli.say(&["--context", "s1", "apply", "-f", &file.display().to_string()])?;
    ensure!(said.err.contains(warning), "{said:?}");

    let delete = |name| {
        federation.cli.run(&["--context", "s1", "delete", "workload", name, "--yes"]).map(drop)
    };
    ["klein", "gross"].into_iter().try_for_each(delete)
}

async fn timeline(page: &Browser) -> Result<()> {
    page.go("/workloads/kfz").await?;
    page.until("#timeline", "The site s3 was lost. Duration:").await?;
    page.until("#timeline .axis", "The other sites found s3 lost").await?;
    page.until("#timeline .axis", "was told to").await?;
    page.until("#timeline .axis li:last-child", "was ready").await?;
    let is_short = "const time = document.querySelector('#timeline time'); return time.innerText.length < time.title.length";
    page.until_true("a short time with the exact one as its tooltip", is_short).await.map(drop)
}

async fn audit_log(page: &Browser) -> Result<()> {
    page.go("/record?machines=yes").await?;
    page.until("#frame-lead", "Verified up to index").await?;
    ensure!(page.run("return document.querySelectorAll('#list tbody tr').length").await? == 100);
    page.click("#list [href*='skip=100']").await?;
    page.until("#list [href*='skip=0']", "").await.map(drop)
}

async fn rejection(federation: &Federation, page: &Browser, coordinator: &Browser) -> Result<()> {
    let reason = "the other one is being built";
    federation.cli.run(&[
        "--context",
        "s1",
        "create",
        "exception",
        "near",
        "--workload",
        "kfz",
        "--reason",
        reason,
    ])?;

    coordinator.go("/todo").await?;
    coordinator.until("#waiting", "georedundancy for kfz").await?;
    coordinator.click("#waiting [href='/exceptions/near']").await?;
    coordinator.until("#end button", "Reject").await?;
    coordinator.fill("#end [name=reason]", "<b>too near").await?;
    coordinator.click("#end button").await?;

    for path in ["/", "/workloads/kfz", "/exceptions/near"] {
        page.go(path).await?;
        page.until("main", "rejected by coordinator 1").await?;
        page.until("main", "<b>too near").await?;
    }
    Ok(())
}

/// The moves after an outage have one entry, and one remark closes them all.
async fn reviews(federation: &mut Federation, page: &Browser) -> Result<()> {
    page.go("/todo").await?;
    federation.lose(2)?;
    page.until("#waiting", "3 emergency changes: site s3 was lost").await?;
    page.fill("#reviews [name=review]", "power failure").await?;
    page.click("#reviews button").await?;
    page.until(MESSAGES, "3 changes are closed").await?;
    page.until("#waiting", "Nothing waits for you").await?;
    federation.bring_back(2).await
}

async fn hand_over(
    federation: &Federation,
    page: &Browser,
    coordinator: &Browser,
    sample: &Workload,
) -> Result<()> {
    federation.cli.run(&[
        "--context",
        COORDINATOR,
        "update",
        "org",
        "o3",
        "--add-role",
        "softwarebetreiber",
    ])?;
    federation.cli.run(&[
        "--context",
        "s3",
        "create",
        "role",
        "admin",
        "softwarebetreiber",
        "--org",
        "o3",
    ])?;
    let mut spec = serde_json::to_value(&sample.spec)?;
    spec["organisation"] = "o3".into();
    for name in ["akte", "steuer"] {
        let document = json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": name }, "spec": spec });
        federation.apply(2, name, &document)?;
    }
    coordinator.go("/exclusion?org=o3&reason=sold").await?;
    coordinator.click("#begin button").await?;
    coordinator.until("#moves", "Workloads that lose their owner: 2").await?;
    federation.exclude_organisation_of(2, 0)?;

    coordinator.go("/todo").await?;
    coordinator.until("#orphans", "Workloads of former members: 2").await?;
    coordinator.click("#orphans option[value=o1]").await?;
    coordinator.click("#orphans [name=sure]").await?;
    coordinator.click("#orphans button").await?;
    coordinator.until(MESSAGES, "Hand-overs proposed: 2").await?;
    page.go("/todo").await?;
    page.until("#hand-overs", "2 workloads go to o1").await?;
    page.click("#hand-overs [name=sure]").await?;
    page.click("#hand-overs button").await?;
    page.until(MESSAGES, "You have approved 2 hand-overs").await?;
    page.go("/workloads?org=o1").await?;
    page.until("#list h2", "5 entries").await?;
    coordinator.until_gone("#orphans").await.map(drop)
}
