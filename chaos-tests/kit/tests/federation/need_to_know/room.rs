//! No member can stop the failover of others, neither by its writes nor by filling the disks.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::api::Answer;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::market::Market;
use verbund_kit::placements::Placed;
use verbund_kit::{Author, Federation, Operator, Settings, Workload, metrics, until_async};
use verbund_model::resource::{CopyRole, FailoverAuthority, FenceLevel, Mode};
use verbund_model::{Command, Document};

use super::{add_member, document, expect, file, set_settings};
use crate::site_loss::{BOUND, PARALLEL};

#[tokio::test(flavor = "multi_thread")]
async fn flood_of_refused_changes_stops_only_its_organisation() -> Result<()> {
    let federation =
        Federation::of(1, Settings { need_to_know: true, ..Settings::default() }).await?;
    add_member(&federation, "stadt", "admin", 0)?;
    add_member(&federation, "kreis", "admin", 0)?;
    let budgets = |mib| json!({ "verbund.de/access": "need-to-know", "verbund.de/budgets": { "stadt": { "dailyMiB": mib } } });
    set_settings(&federation, &budgets(1))?;

    let thief = Author::new(federation.id)?;
    expect(
        &federation,
        "stadt",
        &format!("create user thief --org stadt --key {}", thief.public_key()),
        0,
        "",
    )?;
    Operator::of(&federation, thief.clone(), 0).await?;
    let mut connection = federation.connect(0, &thief).await?;

    // Large envelopes use the budget, and small ones its rest.
    let (mut sequence, before) =
        (0, federation.status(0)?["applied"].as_u64().context("no index")?);
    for bytes in [60_000, 1_000, 0] {
        let last = loop {
            sequence += 1;
            ensure!(sequence < 200, "the flood is not stopped");
            let envelope = thief.sign(&thief.statement((1, sequence), None, entry(bytes)?))?;
            let answer: Answer = connection
                .post("/v1/envelopes", "application/json", json!(envelope).to_string().into())
                .await?;
            if answer.status != 403 {
                break answer;
            }
        };
        ensure!(last.status == 429 && last.problem().as_deref() == Some("over-budget"), "{last:?}");
    }
    let written = federation.status(0)?["applied"].as_u64().context("no index")? - before;
    ensure!(written < sequence, "{written} entries for {sequence} envelopes");

    let workload = file(&federation, &document(&Workload::new("web", PARALLEL)?))?;
    let key = Author::new(federation.id)?.public_key().to_string();
    expect(&federation, "kreis", &format!("create user next --org kreis --key {key}"), 0, "")?;
    expect(
        &federation,
        "stadt",
        &format!("apply --org stadt {workload}"),
        1,
        "coordinators can raise dailyMiB",
    )?;
    expect(&federation, "stadt", "delete user thief --org stadt --yes", 0, "")?;

    set_settings(&federation, &budgets(2))?;
    expect(&federation, "stadt", "create role admin auditor --org stadt", 0, "").map(drop)
}

/// Returns a command of about this size that needs a role.
fn entry(bytes: usize) -> Result<Command> {
    let document =
        Document::from_value(&json!({ "text": "x".repeat(bytes) })).context("no document")?;
    let (name, organisation) = ("junk".parse()?, "stadt".parse()?);
    Ok(Command::ApplyCatalogueEntry { name, organisation, schema_version: 1, document })
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn owner_without_a_site_fails_over_while_all_disks_are_low() -> Result<()> {
    let mut federation = Federation::of(3, Settings::restricted()).await?;
    federation.simulate_clusters().await?;
    federation.register_sealing_keys()?;
    add_member(&federation, "justiz", "admin", 1)?;
    federation.add_context("board", 1, COORDINATOR)?;
    run_at_first_site(&federation).await?;

    // Each disk is low, but has room for the log and for the state.
    let free = federation.status(0)?["disk"]["free"].as_u64().context("no disk")?;
    for site in 0..3 {
        federation.sites[site].terminate()?;
        federation.configure(site, &format!("lowDiskBytes: {}MiB", (free + free / 2) >> 20))?;
        federation.start(site).await?;
        federation.settle().await?;
    }
    federation.clusters_ready().await?;
    let new = file(&federation, &document(&Workload::new("new", PARALLEL)?))?;
    expect(&federation, "justiz", &format!("apply --org justiz {new}"), 1, "free some space")?;

    for name in ["auto", "asks", "unfenced"] {
        until_ready(&federation, name, |cluster| cluster == "s1-1").await?;
    }
    federation.lose(0)?;
    let is_elsewhere = |cluster: &str| cluster != "s1-1";
    until_ready(&federation, "auto", is_elsewhere).await?;

    // Each surviving site alerts the owner.
    for site in &federation.sites[1..] {
        until_async("the alert", BOUND, || async {
            let page = metrics::read(site.metrics_port).await?;
            ensure!(
                page.contains(r#"event="decision-awaited",organisation="justiz",workload="asks""#)
            );
            Ok(())
        })
        .await?;
    }
    expect(&federation, "justiz", "failover asks --yes", 0, "")?;
    until_ready(&federation, "asks", is_elsewhere).await?;
    expect(&federation, "justiz", "audit report --workload asks", 0, "justiz.admin")?;

    federation.add_context("operator", 1, "admin-o1")?;
    let old = Placed::read(&Market(&federation).get("justiz", "placement unfenced")?)?;
    let epoch = old.of(CopyRole::Stopping).next().context("no old copy")?.epoch;
    let confirm = format!("cluster confirm-stopped unfenced --cluster s1-1 --epoch {epoch} --yes");
    expect(&federation, "operator", &confirm, 0, "")?;
    until_ready(&federation, "unfenced", is_elsewhere).await?;
    expect(&federation, "justiz", "delete workload auto --yes", 0, "")?;

    let excluded = Market(&federation).say("board", "exclude site s1 --reason copied --yes")?;
    ensure!([0, 4].contains(&excluded.code), "{excluded:?}");
    let (all, own) = (open_items(&federation, "board")?, open_items(&federation, "justiz")?);
    let of_owner: Vec<&Value> =
        all.iter().filter(|item| item["owner"] == "justiz").map(|item| &item["id"]).collect();
    ensure!(!of_owner.is_empty() && of_owner.len() < all.len(), "{all:?}");
    ensure!(own.iter().map(|item| &item["id"]).eq(of_owner), "{own:?}");
    Ok(())
}

/// Runs three workloads of `justiz` at the first site. All sites may run them later.
async fn run_at_first_site(federation: &Federation) -> Result<()> {
    let (market, fenced) = (Market(federation), |fence| Mode::Exclusive { fence });
    let all = [
        Workload::new("auto", fenced(FenceLevel::Guard))?,
        Workload::new("asks", fenced(FenceLevel::Guard))?.moved_by(FailoverAuthority::Ask, 30),
        Workload::new("unfenced", fenced(FenceLevel::Agent))?,
    ];

    let value = market.file("value", "1")?;
    for workload in all {
        let name = workload.name.clone();
        let workload = file(federation, &document(&workload.only_at(&["s1", "s2", "s3"])?))?;
        market.run("justiz", &format!("apply --org justiz --wait {workload}"))?;
        market.run(
            "justiz",
            &format!("secret set pw --workload {name} --from-file pw={value} --yes"),
        )?;

        if Placed::read(&market.get("justiz", &format!("placement {name}"))?)?.serving()
            != Some("s1-1")
        {
            market.run("justiz", &format!("move {name} --to s1-1 --yes"))?;
        }
    }
    Ok(())
}

async fn until_ready(
    federation: &Federation,
    name: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<()> {
    until_async(&format!("a ready copy of {name}"), BOUND, || async {
        let placed =
            Placed::read(&Market(federation).get("justiz", &format!("placement {name}"))?)?;
        ensure!(placed.serving().is_some_and(&is_wanted), "{placed:?}");
        Ok(())
    })
    .await
    .map(drop)
}

fn open_items(federation: &Federation, context: &str) -> Result<Vec<Value>> {
    let said = Market(federation).say(context, "describe exclusion -o json")?;
    Ok(said.json()["exclusions"][0]["open"].as_array().context("no checklist")?.clone())
}
