//! The page of `verbund ui` in a real browser. It shows how a workload moves when its site is lost,
//! or by a button. An administrator binds a role, practises a failover and registers a cluster, and
//! two coordinators exclude a site on their pages, from the reason to the last receipt, mostly with
//! the keyboard alone. Text of other members is never interpreted as HTML, and clients without a
//! ticket get no access.

use anyhow::{Result, ensure};
use verbund_kit::cli::PASSPHRASE;
use verbund_kit::{Browser, Federation, Operator, Settings, Ui};

use crate::site_loss::{PARALLEL, cluster_of, settle_at};

const NAME: &str = "melderegister";
/// A kubeconfig that every agent refuses.
const RUNS_A_PROGRAM: &str = "apiVersion: v1
kind: Config
current-context: one
contexts: [{name: one, context: {cluster: one, user: one}}]
clusters: [{name: one, cluster: {server: 'https://api.example:6443'}}]
users: [{name: one, user: {exec: {apiVersion: client.authentication.k8s.io/v1, command: helper, interactiveMode: Never}}}]
";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn page_shows_a_failover_and_excludes_a_site() {
    let settings = Settings { coordinators: 3, threshold: 2, ..Settings::default() };
    let mut federation = Federation::of(3, settings).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    let operator = Operator::new(&federation, "ops", 0).await.unwrap();
    let lost = 2;
    settle_at(&federation, &operator, lost, &[(NAME.to_owned(), PARALLEL)]).await;

    // The deletion warns that the workload runs, and has no effect without an answer.
    let deleted = federation.cli.say(&["--context", "s1", "delete", "workloads", NAME]).unwrap();
    assert!(deleted.code == 2 && deleted.err.contains(&format!("{NAME} runs: ")), "{deleted:?}");

    strangers(&Ui::start(&federation.cli, "coordinator-1").await.unwrap()).await.unwrap();
    let first = Ui::start(&federation.cli, "coordinator-1").await.unwrap();
    let mut one = Browser::open(&federation.cli, &first).await.unwrap();
    one.until("#frame-head", "The federation works").await.unwrap();
    keyboard_and_telephone(&one).await.unwrap();
    other_time_zone(&one).await.unwrap();
    by_keys_alone(&federation, &mut one, &cluster_of(&federation, lost)).await.unwrap();
    one.return_to(&first);

    one.go(&format!("/workloads/{NAME}")).await.unwrap();
    one.until("#runs", &cluster_of(&federation, lost)).await.unwrap();
    federation.lose(lost).unwrap();
    // This variable shows later that the page was not reloaded, but updated itself.
    one.run("window.untouched = true").await.unwrap();
    let there = federation.another(lost).unwrap();
    let took = one.until("#history", "so its copies were placed again").await.unwrap();
    println!("on the screen {took:?} after the loss");
    assert_eq!(one.run("return window.untouched").await.unwrap(), true);

    // The first coordinator prepares the exclusion.
    federation.register_sealing_keys().unwrap();
    let reason = "<img src=x onerror=document.title='hacked'>sold";
    one.go(&format!("/sites/{}", federation.sites[lost].name)).await.unwrap();
    // The agent's last report is no longer current.
    one.until("#clusters", "site lost since").await.unwrap();
    one.enter(".actions [href^='/exclusion']").await.unwrap();
    one.tab_to("#reason").await.unwrap();
    one.type_text(reason).await.unwrap();
    one.enter("#begin button").await.unwrap();
    one.until("#what", reason).await.unwrap();
    assert_eq!(
        one.run("return document.querySelectorAll('main img').length").await.unwrap(),
        0,
        "the page interprets another member's text as HTML"
    );
    one.tab_to("#sign [name=sure]").await.unwrap();
    one.press(" ").await.unwrap();
    one.enter("#sign button.grave").await.unwrap();
    one.until("#frame-lead", "You have signed").await.unwrap();
    // The second coordinator may also receive a file.
    let (_, file) = federation.draw_up(lost, &[]).unwrap();

    // The second coordinator, with their own page.
    let second = Ui::start(&federation.cli, "coordinator-2").await.unwrap();
    let two = Browser::open(&federation.cli, &second).await.unwrap();
    two.go("/exclusion").await.unwrap();
    two.fill("#directive", &file).await.unwrap();
    two.click("#second button").await.unwrap();
    two.until("#impact", "2 of 3").await.unwrap();
    two.click("#sign [name=sure]").await.unwrap();
    two.click("#sign button.grave").await.unwrap();
    two.until("#sign", "2 of 2").await.unwrap();
    two.click("#sign [name=sure]").await.unwrap();
    two.click("#sign button.grave").await.unwrap();
    for site in [0, 1] {
        two.until("#receipts", &federation.sites[site].name).await.unwrap();
    }
    two.until("#frame-lead .good", "").await.unwrap();
    let name = federation.sites[lost].name.as_str();
    let standing = federation
        .cli
        .json(&["--context", &federation.sites[there].name, "get", "sites", name])
        .unwrap();
    assert_eq!(standing["status"]["standing"], "excluded");
}

/// An administrator binds a role, practises a failover and reverts it, registers a cluster and
/// starts its maintenance, with the keyboard alone and while the pages update themselves.
async fn by_keys_alone(federation: &Federation, browser: &mut Browser, home: &str) -> Result<()> {
    let ui = Ui::start(&federation.cli, "s1").await?;
    browser.visit(&ui).await?;
    browser.enter("nav [href='/administration']").await?;
    browser.enter("main [href='/people']").await?;
    browser.enter("#list [href='/people/o1']").await?;
    browser.enter("#people [href='/people/o1/admin']").await?;
    browser.tab_to("#roles select").await?;
    browser.type_text("softw").await?;
    browser.enter("form[action$='/bind'] button").await?;
    browser.until("#roles table", "softwarebetreiber").await?;

    browser.enter("nav [href='/workloads']").await?;
    browser.enter(&format!("#list [href='/workloads/{NAME}']")).await?;
    browser.enter("#ways [href$='how=drill']").await?;
    browser.until("#plan", home).await?;
    browser.enter("#plan button").await?;
    browser.until("#frame-lead", "The drill succeeded").await?;
    browser.enter("#next [href$='how=failback']").await?;
    browser.enter("#plan button").await?;
    let serves = format!(
        "return [...document.querySelectorAll('#runs tr')].some((row) => /{home}.*active.*ready/s.test(row.textContent))"
    );
    browser.until_true("the workload being back", &serves).await?;

    browser.enter("nav [href='/sites']").await?;
    browser.enter("#where [href='/sites/s1']").await?;
    browser.enter(".actions [href$='/add-cluster']").await?;
    browser.tab_to("#name").await?;
    browser.type_text("new-1").await?;
    passphrase(browser).await?;
    let odd = federation.cli.path("odd.kubeconfig");
    std::fs::write(&odd, RUNS_A_PROGRAM)?;
    browser.fill("#kubeconfig", &odd.display().to_string()).await?;
    browser.enter("#add button").await?;
    browser.until("#add .refusal", "uses exec").await?;
    // The form keeps the name. Secrets must be typed again.
    passphrase(browser).await?;
    browser.enter("#add button").await?;
    browser.until("h1", "new-1 is registered").await?;
    browser.enter("#next [href='/clusters/new-1']").await?;
    browser.enter("#maintenance button").await?;
    browser.until("#maintenance", "is in maintenance").await.map(drop)
}

async fn passphrase(browser: &Browser) -> Result<()> {
    for field in ["#passphrase", "#again"] {
        browser.tab_to(field).await?;
        browser.type_text(PASSPHRASE).await?;
    }
    Ok(())
}

/// Times follow the browser's zone, not that of the server.
async fn other_time_zone(browser: &Browser) -> Result<()> {
    browser.travel("Pacific/Chatham").await?;
    browser.go("/").await?;
    browser.until("#frame-zone", "Pacific/Chatham").await?;

    let is_local = "const time = document.querySelector('#frame-source time');
        return time.textContent.includes(new Date(time.dateTime).toTimeString().slice(0, 5))";
    browser.until_true("a time in that zone", is_local).await.map(drop)
}

/// The first Tab leads to a link that skips the header, narrow screens do not cut off content, and
/// a button changes the language.
async fn keyboard_and_telephone(browser: &Browser) -> Result<()> {
    browser.press("\u{e004}").await?;
    ensure!(
        browser.run("return document.activeElement.className").await? == "skip",
        "the first Tab does not lead to the skip link"
    );
    browser.press("\u{e007}").await?;
    ensure!(
        browser.run("return location.hash").await? == "#main",
        "Enter does not follow the skip link"
    );

    browser.appear(320, true).await?;
    let root = "const root = document.documentElement; return root.scrollWidth <= root.clientWidth";
    for path in [
        "/",
        "/workloads",
        &format!("/workloads/{NAME}"),
        "/sites",
        "/exclusion",
        "/resources/keys",
    ] {
        browser.go(path).await?;
        ensure!(browser.run(root).await? == true, "{path} is wider than 320 pixels");
    }
    browser.appear(1280, false).await?;

    browser.click("[name=language][value=de]").await?;
    browser.until("h1", "Schlüssel").await?;
    browser.click("[name=language][value=en]").await?;
    browser.until("h1", "Keys").await.map(drop)
}

/// Requests of other programs on this machine, and of foreign pages in a browser.
async fn strangers(ui: &Ui) -> Result<()> {
    let host = format!("Host: {}\r\n", ui.host());
    let answers = async |request: &str, head: &str, wanted: &str| {
        let answer = ui.raw(request, head).await?;
        ensure!(answer.starts_with(&format!("HTTP/1.1 {wanted}")), "{request} {head}: {answer}");
        anyhow::Ok(answer)
    };

    let page = answers("GET /", &host, "403").await?;
    ensure!(!page.contains("dvc"), "a client without a ticket sees the federation's name");
    answers("GET /changes", &host, "403").await?;
    answers("GET /open/0000", &host, "403").await?;
    answers("GET /", "Host: evil.example\r\n", "421").await?;
    answers("GET /", &format!("Host: 127.0.0.1:{}\r\n", ui.port), "421").await?;

    // Control: public files are available to everyone who knows the host name, with the policy that
    // blocks foreign scripts.
    let style = answers("GET /style.css", &host, "200").await?;
    ensure!(
        style.contains("default-src 'none'") && style.contains("frame-ancestors 'none'"),
        "{style}"
    );

    // Even with the cookie, forms must come from this page.
    let known = ui.let_in().await?;
    answers("GET /", &known, "200").await?;
    answers("POST /language", &known, "403").await?;
    answers("POST /language", &format!("{known}Origin: http://evil.example\r\n"), "403").await?;
    answers("POST /language", &format!("{known}Origin: http://{}\r\n", ui.host()), "303")
        .await
        .map(drop)
}
