//! A workload that needs people for its failover appears on the to-do page of the one who can act
//! next.

use anyhow::Result;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::{Browser, Federation, Operator, Settings, Ui, Workload};
use verbund_model::resource::{FailoverAuthority, FenceLevel, Mode};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn to_do_page_leads_owner_and_coordinator_through_a_failover() -> Result<()> {
    let mut federation = Federation::of(3, Settings::default()).await?;
    federation.simulate_clusters().await?;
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
    let workload = Workload::new("kasse", Mode::Exclusive { fence: FenceLevel::Agent })?;
    let operator = Operator::new(&federation, "ops", 0).await?;
    operator.settle_at(&federation, 2, &[workload.moved_by(FailoverAuthority::Ask, 0)]).await?;
    let (owner, coordinator) =
        (Ui::start(&federation.cli, "s1").await?, Ui::start(&federation.cli, COORDINATOR).await?);
    let mut page = Browser::open(&federation.cli, &owner).await?;

    page.go("/todo").await?;
    federation.cli.run(&["--context", "s3", "cluster", "cordon", "s3-1"])?;
    page.until("#waiting", "runs on s3-1, which is in maintenance: kasse").await?;
    federation.lose(2)?;
    page.until("#waiting", "waits for its owner's decision: kasse").await?;
    page.click("#waiting [href$='how=failover']").await?;
    page.until("#plan", "standby").await?;
    page.run("document.querySelectorAll('#plan [type=checkbox]').forEach((box) => { box.checked = true; })").await?;
    page.click("#plan button").await?;
    page.until("#runs", "a Plattformbetreiber of s3 can confirm it").await?;

    page.until("#timeline .axis li:first-child", "Last contact with s3").await?;
    federation.exclude(2, 0, &[])?;
    page.until("#runs", "A coordinator must confirm").await?;
    page.until_gone("#runs form").await?;

    page.visit(&coordinator).await?;
    page.go("/todo").await?;
    page.until("#waiting", "its copy on s3-1 has stopped: kasse").await?;
    page.click("#waiting [href$='#runs']").await?;
    page.click("#runs [name=stopped]").await?;
    page.click("#runs button").await?;
    page.until("#runs .good", "ready").await?;
    page.until("#timeline .axis", "The other sites found s3 lost").await?;
    page.until("#timeline .axis li:last-child", "was ready").await?;
    page.click("#timeline a[href*='/outages/']").await?;
    page.until("#facts", "o1/admin").await?;
    page.until("#doubts", "whether users still reached s3-1").await.map(drop)
}
