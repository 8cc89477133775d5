//! The portal does not take a hidden ticket for a deleted one.

use anyhow::{Context as _, Result, ensure};
use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_kit::market::{CUSTOMER, Market};
use verbund_kit::portal::USER;
use verbund_kit::{Federation, Portal, Ports, Settings};

use crate::portal::{Caller, receiver};
use crate::site_loss::BOUND;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn hidden_ticket_stays_open_at_the_receiver() -> Result<()> {
    let settings = Settings { need_to_know: true, ..Settings::default() };
    let federation = Federation::of(1, settings).await?;
    let market = Market(&federation);
    market.open()?;
    market.add_portal_user()?;
    market.run(CUSTOMER, "create order-key")?;

    let new = federation.cli.json(&["portal", "--new-secret"])?;
    let [port, hook] = [Ports::free()?, Ports::free()?];
    let events = receiver(hook)?;
    market.file("hook.key", &BASE64.encode(&[7; 32]))?;
    let config = json!({
        "listen": [{"address": format!("127.0.0.1:{port}"), "network": "landesnetz"}],
        "clients": {"shop": {"context": CUSTOMER, "secret": new["hash"]},
                    "reader": {"context": USER, "secret": new["hash"]}},
        "events": [{"client": "reader", "url": format!("http://127.0.0.1:{hook}/"), "kinds": ["incidents"],
                    "secretFile": "hook.key"}],
    });
    let portal = Portal::start(&federation.cli, &config)?;

    let shop = Caller::new(port, "shop", new["secret"].as_str().context("no secret")?);
    let order = json!({"name": "melde-db", "entry": "postgresql", "plan": "m"});
    shop.send("POST /v1/orders", &order)?.expect(201);
    let incident = json!({"name": "langsam", "order": "melde-db", "text": "langsam"});
    shop.send("POST /v1/incidents", &incident)?.expect(201);
    let opened: Value = serde_json::from_str(&events.recv_timeout(BOUND)?.body)?;
    ensure!(opened["data"]["closed"] == false, "{opened}");

    for role in ["cloud-service-kunde", "portal"] {
        market.run(CUSTOMER, &format!("delete role {USER} {role} --org {CUSTOMER} --yes"))?;
    }

    let logged = portal.until_logged("cannot deliver incidents/langsam");
    let sent = Vec::from_iter(events.try_iter().map(|event| event.body));
    ensure!(sent.is_empty(), "the receiver got an event about a hidden ticket: {sent:?}");
    logged.map(drop)
}
