//! An open page while an agent, a site, the page's own daemon and `verbund ui` itself are killed.
//! The page says so above its heading without a reload, and shows nothing that is unknown as good.

use anyhow::{Result, ensure};
use verbund_kit::{Browser, Federation, Operator, Placements, Settings, Ui, Workload};
use verbund_model::resource::Mode;

const MESSAGES: &str = "#frame-messages";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn page_is_never_green_without_proof() {
    let mut federation = Federation::of(3, Settings::default()).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    furnish(&federation).await.unwrap();
    let ui = Ui::start(&federation.cli, "s1").await.unwrap();
    let page = Browser::open(&federation.cli, &ui).await.unwrap();
    full_cluster(&page).await.unwrap();
    silent_agent(&mut federation, &page).await.unwrap();
    lost_site(&mut federation, &page).await.unwrap();
    lost_daemon(&mut federation, &page).await.unwrap();
    page.go("/").await.unwrap();
    page.until("#where table .good", "answers").await.unwrap();
    drop(ui);
    page.until("#frame-ended", "This session has ended").await.unwrap();
    assert_eq!(page.run("return document.body.className").await.unwrap(), "ended");
}

/// Runs `fixed-1` to `fixed-4`, which fit only at s3, and `aaa` with a standby. Tells users the
/// address of s2.
async fn furnish(federation: &Federation) -> Result<()> {
    federation.advertise_api(1)?;
    let operator = Operator::new(federation, "ops", 0).await?;
    operator
        .settle_at(federation, 0, &[Workload::new("aaa", Mode::Parallel { copies: 1 })?])
        .await?;
    let mut all = Vec::new();
    for number in 1..=4 {
        let mut fixed = Workload::new(&format!("fixed-{number}"), Mode::Parallel { copies: 1 })?
            .only_at(&["s3"])?;
        (fixed.spec.standby, fixed.spec.requirements.amounts.cpu_millis) = (None, 15_000);
        all.push(fixed);
    }
    operator.apply(federation, 0, &all).await?;
    let ready = |now: &verbund_kit::placements::All| {
        ensure!(
            now.values().filter(|placed| placed.ready().next().is_some()).count() == 5,
            "{now:?}"
        );
        Ok(())
    };
    let mut placements = Placements::follow(federation, 0, &operator.author).await?;
    placements.until("all workloads running", verbund_testbed::WAIT_TIMEOUT, ready).await.map(drop)
}

async fn full_cluster(page: &Browser) -> Result<()> {
    page.until("#frame-lead .warning", "for lack of room if one of these sites were lost: s3")
        .await?;
    page.go("/sites").await?;
    page.until("#clusters .warning", "CPU: 93 % in use").await?;
    page.until(
        "#clusters",
        "internal · protection need normal · internal data of the administration · production",
    )
    .await?;
    page.go("/clusters/s3-1").await?;
    page.until("#capacity", "of 64 cores. Verbund: 60 cores").await.map(drop)
}

async fn silent_agent(federation: &mut Federation, page: &Browser) -> Result<()> {
    page.until(".state .good", "ready").await?;
    federation.sites[2].clusters[0].kill()?;
    println!(
        "a killed agent: {:?}",
        page.until(MESSAGES, "Cluster s3-1: no report from the agent since").await?
    );
    page.until_gone("main .good").await?;
    page.go("/sites").await?;
    page.until("#where table .warning", "answers, but a cluster is not ready").await?;
    page.go("/workloads").await?;
    page.until("#frame-lead .bad", "4 unknown").await?;
    federation.sites[2].clusters[0].launch(&federation.cli)?;
    page.until("#frame-lead .good", "5 ready").await?;
    page.until_gone("#frame-messages .alert").await.map(drop)
}

async fn lost_site(federation: &mut Federation, page: &Browser) -> Result<()> {
    page.go("/").await?;
    federation.lose(2)?;
    println!("a killed site: {:?}", page.until(MESSAGES, "s3: site lost since").await?);
    page.until("#frame-lead li", "4 workloads are down because s3 is lost").await?;
    page.until("#frame-lead li", "No cluster has room for 4 of them").await?;
    let status = federation.cli.say(&["--context", "s1", "status"])?.out;
    ensure!(
        status.contains("4 workloads are down because s3 is lost") && !status.contains("fixed-2"),
        "{status}"
    );
    page.click("#frame-lead li a").await?;
    page.until("#list tbody tr", "fixed-1").await?;
    page.click("#frame-lead [href$='state=down']").await?;
    page.until("#list h2", "4 entries").await?;
    page.go("/workloads?q=s1-1").await?;
    page.until("#list h2", "One entry").await?;
    federation.bring_back(2).await?;
    page.until_gone("#frame-messages .alert").await.map(drop)
}

/// The page continues through s2. Then that daemon hangs, which causes no error.
async fn lost_daemon(federation: &mut Federation, page: &Browser) -> Result<()> {
    page.go("/").await?;

    federation.sites[0].kill()?;
    println!("the page's daemon killed: {:?}", page.until(MESSAGES, "s1: ").await?);
    page.until("#frame-source", "Reported by s2").await?;
    page.until("#where .good", "").await?;

    federation.sites[1].freeze()?;
    println!(
        "its last daemon frozen: {:?}",
        page.until(MESSAGES, "No connection to s2 since").await?
    );
    page.until_gone("main .good").await?;
    page.go("/workloads").await?;
    page.until(MESSAGES, "No connection to s2 since").await?;
    page.until_gone("main .good").await?;

    // The reason is in the language of the page, too.
    page.go("/").await?;
    page.click(".languages [value=de]").await?;
    page.until(MESSAGES, "Keine Verbindung zu s2 seit").await?;
    let german = page.text("body").await?;
    // Agents report in English why a copy is not ready.
    let mut words =
        german.lines().filter(|line| !line.contains("apps/v1/")).flat_map(str::split_whitespace);
    let english =
        words.find(|word| ["the", "is", "are", "not", "no", "of", "reading"].contains(word));
    ensure!(english.is_none(), "{english:?} in {german}");

    page.click(".languages [value=en]").await?;
    page.until(MESSAGES, "No connection to s2 since").await?;
    federation.sites[1].thaw()?;
    page.until("#frame-source:not(.stale)", "Reported by").await.map(drop)
}
