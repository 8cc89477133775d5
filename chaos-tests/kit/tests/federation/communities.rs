//! Follows the manual's page for Vermittler, integrators and closed communities.

use anyhow::{Result, ensure};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::market::{CUSTOMER, DELIVERY, Market, ORDER, PROVIDER, TEMPLATE};
use verbund_kit::{Federation, Settings};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn communities_need_only_ordinary_commands() -> Result<()> {
    let mut federation = Federation::of(2, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    let _serve = market.serve(TEMPLATE, DELIVERY)?;

    vermittler(&market)?;
    closed_community(&market)?;
    integrator(&market)
}

fn vermittler(market: &Market<'_>) -> Result<()> {
    let key = market.0.cli.new_key("user", "standesamt.key")?;
    market.run(COORDINATOR, "update org kiel --add-role cloud-service-vermittler")?;
    market.run(CUSTOMER, &format!("create org standesamt --parent kiel --role cloud-service-kunde --administrator-key {key}"))?;
    market.0.add_context("standesamt", 0, "standesamt.key")?;

    let order = market.file("theirs.yaml", &ORDER.replace("melde-db", "register-db"))?;
    for line in [
        "create role admin cloud-service-kunde --org standesamt",
        "create order-key",
        &format!("apply -f {order}"),
    ] {
        market.run("standesamt", line)?;
    }
    market.until_state("register-db", "active")?;

    let reads_access = |context| {
        anyhow::Ok(market.run(context, "describe order register-db")?.contains("register-db.db."))
    };
    ensure!(reads_access("standesamt")? && !reads_access(CUSTOMER)?);
    Ok(())
}

fn closed_community(market: &Market<'_>) -> Result<()> {
    market.order(&format!("{ORDER}  consent: [s2]\n"))?;
    market.until_state("melde-db", "active")?;
    market.until("placement melde-db", "/status/copies/0/cluster", "s2-1")?;
    market.run(CUSTOMER, "create consent melde-db --customer kiel --site s1 --yes")?;
    market.until("placement melde-db", "/status/copies/0/cluster", "s1-1")?;

    market.order(&ORDER.replace("melde-db", "akte-db").replace("plan: s", "plan: m"))?;
    market.run(PROVIDER, "reject order akte-db --reason members-only --yes")?;
    market.until_state("akte-db", "refused").map(drop)
}

fn integrator(market: &Market<'_>) -> Result<()> {
    let folder = market.0.cli.path("extern-1").display().to_string();
    market.run(COORDINATOR, "update org o2 --add-role cloud-integrator")?;
    market.run("s2", &format!("cluster add extern-1 --agent-dir {folder} --operator private"))?;

    for (name, is_important) in [("wichtig", true), ("sonstige", false)] {
        let requirements =
            format!("  requirements:\n    sites: [s2]\n    important: {is_important}\n");
        let document =
            TEMPLATE.replace("postgresql-muster", name).replace("  requirements:\n", &requirements);
        let said = market.say(
            PROVIDER,
            &format!("plan --org o1 -f {}", market.file("workload.yaml", &document)?),
        )?;
        ensure!(
            format!("{said:?}").contains("required for important workloads") == is_important,
            "{said:?}"
        );
    }
    Ok(())
}
