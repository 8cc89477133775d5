//! The owner's own site is lost with forty workloads, and later excluded. Owner and customer are
//! told by mail, by webhook and on their pages, and nobody else is.
//!
//! The test prints how long the mail took. `VERBUND_KIT_TIMINGS=standard` measures that with the
//! default timings.

mod monitoring;

use std::sync::mpsc::Receiver;

use anyhow::{Context as _, Result, ensure};
use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::market::{CUSTOMER, DELIVERY, Market, ORDER, PROVIDER, TEMPLATE};
use verbund_kit::web::{Message, Visitor};
use verbund_kit::{
    Federation, Operator, Portal, Ports, Settings, Ui, Workload, metrics, until_async,
};
use verbund_model::resource::{FailoverAuthority, FenceLevel, Mode};

use self::monitoring::Monitoring;
use crate::portal::receiver;
use crate::site_loss::{BOUND, PARALLEL};

const OWNER_MAIL: &str = "bereitschaft@o1.example";
const OTHER_MAIL: &str = "on-call@o2.example";
/// The number of workloads that wait for a decision. Two more fail over by themselves.
const ASKING: usize = 38;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn owner_and_customer_are_told_of_an_outage_and_an_exclusion() -> Result<()> {
    let is_standard = std::env::var("VERBUND_KIT_TIMINGS").is_ok_and(|name| name == "standard");
    let timings = if is_standard { "standard" } else { "quick" };
    let mut federation = Federation::of(3, Settings { timings, ..Settings::restricted() }).await?;
    federation.simulate_clusters().await?;
    furnish(&federation).await?;
    let monitoring = Monitoring::start(&federation)?;
    let (_portal, owner, customer) = portal(&federation)?;

    Market(&federation).run(PROVIDER, "cluster cordon s1-1")?;
    until_metric(&federation, 0, r#"event="drain-waits",organisation="o1",workload="asks-1""#)
        .await?;

    monitoring.lose(0)?;
    let lost = federation.lose(0)?;
    monitoring.until_mails(OWNER_MAIL, 1)?;
    println!("{timings} timings: the owner has her mail {:.1?} after the loss", lost.elapsed());
    expect_one_mail(&monitoring)?;

    let asked = until_event(&owner, "asks-1", Some("decision-awaited"))?;
    ensure!(asked["data"]["text"].to_string().contains("verbund failover asks-1"), "{asked}");
    Market(&federation).run("owner", "failover asks-1 --yes")?;
    ensure!(until_event(&owner, "asks-1", None)?["id"] != asked["id"]);
    let page = Ui::start(&federation.cli, "owner").await?;
    Visitor::of(&page)?.until("/", &["guarded: It has moved away from the site s1"])?;

    exclusion(&federation, &customer).await?;

    // The state of the excluded daemon still has the cordoned cluster with its copies.
    let cli = federation.cli.clone();
    federation.sites[0].launch(&cli)?;
    let page = until_metric(&federation, 0, "\nverbund_state_current 0").await?;
    ensure!(metrics::value(&page, "verbund_workload_alert").is_none(), "{page}");
    Ok(())
}

/// Runs the workloads of o1 at its site s1, and fulfils an order of its customer. Adds contexts at
/// s2.
async fn furnish(federation: &Federation) -> Result<()> {
    let market = Market(federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    let _serve = market.serve(TEMPLATE, DELIVERY)?;
    market.order(ORDER)?;

    let guard = Mode::Exclusive { fence: FenceLevel::Guard };
    let mut all = vec![Workload::new("guarded", guard.clone())?, Workload::new("web", PARALLEL)?];
    for number in 1..=ASKING {
        let workload = Workload::new(&format!("asks-{number}"), guard.clone())?;
        all.push(workload.moved_by(FailoverAuthority::Ask, 30));
    }
    Operator::new(federation, "ops", 0).await?.settle_at(federation, 0, &all).await?;
    market.until_state("melde-db", "active")?;

    for (context, key) in [("owner", "admin-o1"), ("customer", "kiel.key"), ("board", COORDINATOR)]
    {
        federation.add_context(context, 1, key)?;
    }
    Ok(())
}

/// Starts a portal. Returns it with the events of the owner and of the customer.
fn portal(federation: &Federation) -> Result<(Portal, Receiver<Message>, Receiver<Message>)> {
    let hash = federation.cli.json(&["portal", "--new-secret"])?["hash"].take();
    let [own, owner, customer] = [Ports::free()?, Ports::free()?, Ports::free()?];
    Market(federation).file("hook.key", &BASE64.encode(&[7; 32]))?;

    let client = |context| json!({"context": context, "secret": hash});
    let hook = |client, port| json!({"client": client, "url": format!("http://127.0.0.1:{port}/"), "kinds": ["alerts"], "secretFile": "hook.key"});
    let config = json!({
        "listen": [{"address": format!("127.0.0.1:{own}"), "network": "landesnetz"}],
        "clients": {"owner": client("owner"), "customer": client("customer")},
        "events": [hook("owner", owner), hook("customer", customer)],
    });
    let (owner, customer) = (receiver(owner)?, receiver(customer)?);
    Ok((Portal::start(&federation.cli, &config)?, owner, customer))
}

fn expect_one_mail(monitoring: &Monitoring) -> Result<()> {
    // Alertmanagers take turns. Once each has sent a test alert, each has had its turn for the
    // outage. A start in the past skips `group_wait`.
    for site in [1, 2] {
        let (label, start) = (format!("site=test-{site}"), "--start=2020-01-01T00:00:00Z");
        monitoring
            .amtool(site, &["alert", "add", "VerbundTest", "organisation=o2", &label, start])?;
    }
    for mail in monitoring.until_mails(OTHER_MAIL, 2)? {
        ensure!(mail.text.contains("This is a test alert. Alerts for o2"), "{}", mail.text);
    }

    let (own, others): (Vec<_>, Vec<_>) =
        monitoring.mails().into_iter().partition(|mail| mail.to == OWNER_MAIL);
    ensure!(others.iter().all(|mail| !mail.text.contains("asks-")), "{others:#?}");
    let [mail] = &own[..] else { anyhow::bail!("not one mail: {own:#?}") };
    println!("{}", mail.text);

    let count = |text: &str| mail.text.matches(text).count();
    ensure!(count("wartet auf Ihre Entscheidung (Standort s1)") == ASKING, "{}", mail.text);
    ensure!(count("[Verbund]_Bitte_entscheiden:") == 1, "{}", mail.text);
    for command in ["failover --site s1", "audit report --workload guarded", "--workload web"] {
        ensure!(count(command) == 1, "{command}: {}", mail.text);
    }
    Ok(())
}

async fn exclusion(federation: &Federation, events: &Receiver<Message>) -> Result<()> {
    let market = Market(federation);
    let page = Ui::start(&federation.cli, "customer").await?;
    let mut visitor = Visitor::of(&page)?;
    let exposed = "melde-db: An excluded member could read the credentials";
    ensure!(!visitor.until("/", &["melde-db"])?.text().contains(exposed));

    let said = market.say("board", "exclude site s1 --reason copied --yes")?;
    ensure!([0, 4].contains(&said.code), "{said:?}");
    let event = until_event(events, "melde-db", Some("secret-exposed"))?;
    ensure!(event["type"] == "de.verbund.alert.changed", "{event}");
    visitor.until("/", &[exposed])?;

    let series = r#"event="secret-exposed",organisation="o1",workload="melde-db",site="s1""#;
    until_metric(federation, 1, series).await?;

    // The customer does not get values that are set by hand.
    let value = market.file("new-value", "changed")?;
    let values = format!("--from-file POSTGRES_USER={value} --from-file POSTGRES_PASSWORD={value}");
    market.run("owner", &format!("secret set zugang --workload melde-db --yes {values}"))?;
    market.run("owner", "secret confirm-replaced zugang --workload melde-db --yes")?;
    until_event(events, "melde-db", Some("access-outdated")).map(drop)
}

/// Returns the next event about a name that has this alert, or with `None` that has no alert. Fails
/// if a customer gets an event about anything but the order.
fn until_event(events: &Receiver<Message>, name: &str, wanted: Option<&str>) -> Result<Value> {
    loop {
        let message =
            events.recv_timeout(BOUND).with_context(|| format!("{wanted:?} of {name}"))?;
        let event: Value = serde_json::from_str(&message.body)?;
        let is_about = event["subject"] == format!("alerts/{name}");
        ensure!(is_about || name != "melde-db", "{event}");

        let alerts = event["data"]["alerts"].as_array().context("no alerts")?;
        let fits = match wanted {
            Some(wanted) => alerts.iter().any(|alert| alert["event"] == wanted),
            None => alerts.is_empty() && event["data"]["closed"] == true,
        };
        if is_about && fits {
            return Ok(event);
        }
    }
}

/// Waits until the metrics of a site contain a text, and returns them.
async fn until_metric(federation: &Federation, site: usize, text: &str) -> Result<String> {
    let look = || async {
        let page = metrics::read(federation.sites[site].metrics_port).await?;
        ensure!(page.contains(text), "{page}");
        Ok(page)
    };
    Ok(until_async(text, BOUND, look).await?.0)
}
