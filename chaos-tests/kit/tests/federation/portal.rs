//! Programs order through the portal: with its JSON API and as a service broker. Receivers get
//! events.

use std::io::Write as _;
use std::net::TcpListener;
use std::sync::mpsc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_kit::market::{CUSTOMER, DELIVERY, ENTRY, Market, PROVIDER, TEMPLATE};
use verbund_kit::web::Message;
use verbund_kit::{Federation, Portal, Ports, Settings, until_blocking};

const PATIENCE: Duration = Duration::from_secs(90);

#[derive(Clone)]
pub struct Caller {
    pub port: u16,
    pub headers: String,
}

impl Caller {
    pub fn new(port: u16, name: &str, password: &str) -> Self {
        Self {
            port,
            headers: format!(
                "Authorization: Basic {}\r\n",
                BASE64.encode(format!("{name}:{password}").as_bytes())
            ),
        }
    }

    fn with(&self, header: &str) -> Self {
        Self { port: self.port, headers: format!("{}{header}\r\n", self.headers) }
    }

    pub fn send(&self, request: &str, body: &Value) -> Result<Message> {
        let headers = format!("Host: x\r\nContent-Type: application/json\r\n{}", self.headers);
        Message::exchange(self.port, request, &headers, &body.to_string())
    }

    pub fn get(&self, path: &str) -> Result<Message> {
        self.send(&format!("GET {path}"), &json!({}))
    }

    fn until(&self, path: &str, at: &str, wanted: &str) -> Result<Value> {
        until_blocking(&format!("{wanted} in {path}"), PATIENCE, || {
            let found: Value = serde_json::from_str(&self.get(path)?.body)?;
            ensure!(found.pointer(at).is_some_and(|found| found == wanted), "{found}");
            Ok(found)
        })
    }
}

/// Answers each request with a ticket number, and passes it on.
pub fn receiver(port: u16) -> Result<mpsc::Receiver<Message>> {
    let (listener, (sender, received)) = (TcpListener::bind(("127.0.0.1", port))?, mpsc::channel());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let Ok(message) = Message::read(&stream) else { continue };
            let _gone = stream
                .write_all(b"HTTP/1.1 201 Created\r\nContent-Length: 11\r\n\r\n{\"id\":4711}");
            let _ended = sender.send(message);
        }
    });
    Ok(received)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn programs_order_through_the_portal() -> Result<()> {
    let mut federation = Federation::of(1, Settings::restricted()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    let _serve = market.serve(TEMPLATE, DELIVERY)?;
    let new = federation.cli.json(&["portal", "--new-secret"])?;
    let password = new["secret"].as_str().context("no secret")?;
    let [inner, outer, hook, tickets] =
        [Ports::free()?, Ports::free()?, Ports::free()?, Ports::free()?];
    market.file("hook.key", &BASE64.encode(&[7; 32]))?;
    market.file("ticket.json", r#"{"title": "{{/data/order}}: {{/data/text}}", "ticket": "{{/data/reference}}", "closed": "{{/data/closed}}"}"#)?;
    let mut config = json!({
        "listen": [
            {"address": format!("127.0.0.1:{inner}"), "network": "landesnetz"},
            {"address": format!("127.0.0.1:{outer}"), "network": "internet"},
        ],
        "clients": {"shop": {"context": CUSTOMER, "secret": new["hash"]}, "desk": {"context": PROVIDER, "secret": new["hash"]}},
        "events": [
            {"client": "shop", "url": format!("http://127.0.0.1:{hook}/"), "kinds": ["orders"], "secretFile": "hook.key"},
            {"client": "desk", "url": format!("http://127.0.0.1:{tickets}/"), "kinds": ["incidents"], "template": "ticket.json", "reference": "/id",
             "update": {"url": format!("http://127.0.0.1:{tickets}/{{reference}}"), "method": "PUT"}},
        ],
        "rate": 1000,
    });
    let (shop, desk) = (Caller::new(inner, "shop", password), Caller::new(inner, "desk", password));
    let start =
        |config: &Value| Portal::start(&federation.cli, config).map(|portal| portal.process);
    let portal = start(&config)?;

    guards(&shop, &Caller::new(inner, "shop", "wrong"))?;
    orders(&shop, &desk, &Caller::new(outer, "shop", password))?;
    let tickets = receiver(tickets)?;
    incidents(&shop, &desk, &tickets)?;
    broker(&shop)?;

    // The shop's receiver was away all the time, and the portal restarts. The last state of each
    // order still arrives, once.
    portal.kill()?;
    let (events, portal) = (receiver(hook)?, start(&config)?);
    let all = [events.recv_timeout(PATIENCE)?, events.recv_timeout(PATIENCE)?];
    let event: Value = serde_json::from_str(&all[0].body)?;
    ensure!(
        event["subject"] == "orders/melde-db"
            && event["data"] == shop.get("/v1/orders/melde-db")?.expect(200),
        "{event}"
    );
    ensure!(
        event["id"] == all[0].header("webhook-id")
            && all[0].header("webhook-signature").starts_with("v1,")
    );
    portal.terminate(PATIENCE)?;
    config["rate"] = json!(1);
    let _portal = start(&config)?;
    shop.send("DELETE /v1/orders/melde-db", &json!({}))?.expect(200);
    let next = std::iter::from_fn(|| events.recv_timeout(PATIENCE).ok())
        .find(|one| one.body.contains("orders/melde-db"));
    ensure!(
        next.is_some_and(|next| !next.body.contains("\"state\":\"active\"")),
        "a delivered state was sent again"
    );
    // An open incident outlives the order's workload.
    shop.until("/v1/orders/melde-db", "/state", "retained")?;
    desk.send("DELETE /v1/incidents/offen", &json!({}))?.expect(200);
    let last: Value = serde_json::from_str(&tickets.recv_timeout(PATIENCE)?.body)?;
    ensure!(
        last == json!({"title": "melde-db: bleibt", "ticket": "4711", "closed": true}),
        "{last}"
    );
    let limited =
        (0..100).filter_map(|_| shop.get("/v1/none").ok()).find(|answer| answer.status() == 429);
    ensure!(limited.is_some_and(|answer| answer.header("retry-after") == "1"));

    config["listen"][0]["address"] = json!("0.0.0.0:0");
    config["state"] = json!("other.redb");
    let said = federation.cli.say(&[
        "portal",
        "--config",
        &market.file("open.yaml", &config.to_string())?,
    ])?;
    ensure!(said.code == 1 && said.err.contains("certificate and key are required"), "{said:?}");
    Ok(())
}

fn guards(shop: &Caller, stranger: &Caller) -> Result<()> {
    for path in ["/v1/catalogue", "/v1/openapi.json", "/v2/catalog", "/"] {
        stranger.get(path)?.expect(401);
    }
    shop.with("Origin: https://elsewhere.example").get("/v1/orders")?.expect(403);
    shop.send("POST /v1/orders", &json!({"name": "x".repeat(64 * 1024)}))?.expect(413);
    ensure!(shop.send("PUT /v1/orders", &json!({}))?.header("allow") == "GET, POST");
    let problem = shop
        .with("Accept-Language: de")
        .send("POST /v1/orders", &json!({"name": "a", "entri": "b"}))?
        .expect(400);
    ensure!(
        problem["detail"]
            .as_str()
            .is_some_and(|detail| detail.contains("plan fehlt") && detail.contains("entry")),
        "{problem}"
    );
    Ok(())
}

fn orders(shop: &Caller, desk: &Caller, from_internet: &Caller) -> Result<()> {
    let answer = shop.get("/v1/catalogue")?;
    ensure!(
        answer.expect(200)["items"][0]["facts"]["provider"]["sites"]["s1"].is_string()
            && !answer.header("verbund-index").is_empty()
    );

    let mut order = json!({"name": "melde-db", "entry": "postgresql", "plan": "m", "request": {"reference": "B-1"}});
    from_internet.send("POST /v1/orders", &order)?.expect(404);
    ensure!(shop.send("POST /v1/orders", &order)?.expect(201)["state"] == "waiting");
    let placed = shop.send("POST /v1/orders", &order)?.expect(200);
    order["plan"] = json!("s");
    shop.send("POST /v1/orders", &order)?.expect(409);

    shop.send("POST /v1/orders/melde-db/approve", &json!({}))?.expect(403);
    ensure!(desk.get("/v1/orders?role=provider")?.expect(200)["items"][0]["name"] == "melde-db");
    desk.send("POST /v1/orders/melde-db/approve?resourceVersion=1", &json!({}))?.expect(412);
    desk.send(
        &format!("POST /v1/orders/melde-db/approve?resourceVersion={}", placed["resourceVersion"]),
        &json!({}),
    )?
    .expect(200);

    ensure!(shop.until("/v1/orders/melde-db", "/state", "active")?["access"]["user"] == "app");
    shop.send("PATCH /v1/orders/melde-db", &json!({"plan": "s"}))?.expect(200);
    ensure!(shop.until("/v1/orders/melde-db", "/plan", "s")?["request"]["reference"] == "B-1");
    desk.send("POST /v1/orders/melde-db/usage", &json!({"unit": "restore", "quantity": "1"}))?
        .expect(200);
    ensure!(shop.with("Accept: text/csv").get("/v1/statements")?.body.contains(",40.00,kiel,"));

    from_internet.get("/v1/orders/melde-db")?.expect(404);
    for list in ["catalogue", "orders", "statements"] {
        ensure!(
            from_internet.get(&format!("/v1/{list}"))?.expect(200)["items"] == json!([]),
            "{list}"
        );
    }
    let platform = from_internet.with("X-Broker-API-Version: 2.17");
    ensure!(platform.get("/v2/catalog")?.expect(200)["services"] == json!([]));
    Ok(())
}

fn incidents(shop: &Caller, desk: &Caller, tickets: &mpsc::Receiver<Message>) -> Result<()> {
    let incident = json!({"name": "langsam", "order": "melde-db", "text": "\"sehr\" langsam"});
    shop.send("POST /v1/incidents", &incident)?.expect(201);
    shop.send("POST /v1/incidents", &incident)?.expect(200);
    let ticket = |request: &str| {
        let message = tickets.recv_timeout(PATIENCE)?;
        ensure!(message.head.starts_with(request), "{}", message.head);
        Ok::<Value, anyhow::Error>(serde_json::from_str(&message.body)?)
    };
    ensure!(
        ticket("POST / ")?
            == json!({"title": "melde-db: \"sehr\" langsam", "ticket": null, "closed": false})
    );
    desk.until("/v1/incidents", "/items/0/reference", "4711")?;
    ensure!(desk.send("DELETE /v1/incidents/langsam", &json!({}))?.expect(200)["closed"] == true);
    ensure!(
        ticket("PUT /4711 ")?
            == json!({"title": "melde-db: \"sehr\" langsam", "ticket": "4711", "closed": true})
    );
    shop.send(
        "POST /v1/incidents",
        &json!({"name": "offen", "order": "melde-db", "text": "bleibt"}),
    )?
    .expect(201);
    ensure!(ticket("POST / ")?["closed"] == false);
    Ok(())
}

fn broker(shop: &Caller) -> Result<()> {
    shop.get("/v2/catalog")?.expect(412);
    let platform = shop.with("X-Broker-API-Version: 2.17");
    let service = platform.get("/v2/catalog")?.expect(200)["services"][0].take();
    ensure!(
        service["plans"].as_array().is_some_and(|plans| plans.len() == 1),
        "a plan that needs approval is listed"
    );
    let (service, plan) = (
        service["id"].as_str().context("no id")?,
        service["plans"][0]["id"].as_str().context("no id")?,
    );

    let mut body = json!({"service_id": service, "plan_id": plan, "organization_guid": "o", "space_guid": "s"});
    let (path, later) = ("/v2/service_instances/1", "?accepts_incomplete=true");
    ensure!(platform.send(&format!("PUT {path}"), &body)?.expect(422)["error"] == "AsyncRequired");
    platform.send(&format!("PUT {path}{later}"), &body)?.expect(202);
    platform.until(&format!("{path}/last_operation"), "/state", "succeeded")?;
    platform.send(&format!("PUT {path}{later}"), &body)?.expect(200);

    let binding = format!("{path}/service_bindings/a");
    ensure!(
        platform.send(&format!("PUT {binding}"), &body)?.expect(201)
            == platform.get(&binding)?.expect(200)
    );

    body["parameters"] = json!({"connections": 20});
    platform.send(&format!("PUT {path}{later}"), &body)?.expect(409);
    platform.send(&format!("PATCH {path}{later}"), &body)?.expect(202);
    platform.until(&format!("{path}/last_operation"), "/state", "succeeded")?;
    ensure!(platform.get(path)?.expect(200)["parameters"] == body["parameters"]);

    let delete = format!("DELETE {path}{later}&service_id={service}&plan_id={plan}");
    platform.send(&delete, &json!({}))?.expect(202);
    platform.until(
        &format!("{path}/last_operation?operation=deprovision"),
        "/state",
        "succeeded",
    )?;
    platform.send(&delete, &json!({}))?.expect(410);
    platform.get(&binding)?.expect(404);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn programs_can_order_again_name_the_offer_and_change_their_login() -> Result<()> {
    let federation = Federation::of(1, Settings::default()).await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;

    let [old, new] = [(); 2].map(|()| federation.cli.json(&["portal", "--new-secret"]).unwrap());
    let (port, password) =
        (Ports::free()?, |secret: &Value| secret["secret"].as_str().unwrap().to_owned());
    let client = json!({"context": CUSTOMER, "secret": old["hash"], "otherSecret": new["hash"]});
    let mut config = json!({
        "listen": [{"address": format!("127.0.0.1:{port}"), "network": "landesnetz"}],
        "clients": {"shop": client, "desk": {"context": PROVIDER, "secret": old["hash"]}},
        "rate": 1000,
    });
    let portal = Portal::start(&federation.cli, &config)?;
    let (shop, desk) =
        (Caller::new(port, "shop", &password(&new)), Caller::new(port, "desk", &password(&old)));

    // The price changes after the program has read it.
    let seen = shop.get("/v1/catalogue/postgresql")?.expect(200)["digest"].take();
    let dearer = market.file("entry.yaml", &ENTRY.replace("\"140\"", "\"1400\""))?;
    market.run(PROVIDER, &format!("apply --org o1 -f {dearer}"))?;
    let mut order = json!({"name": "nein-db", "entry": "postgresql", "plan": "m", "offer": seen});
    shop.send("POST /v1/orders", &order)?.expect(409);
    order["offer"] = shop.get("/v1/catalogue/postgresql")?.expect(200)["digest"].take();
    shop.send("POST /v1/orders", &order)?.expect(201);

    desk.send("POST /v1/orders/nein-db/refuse", &json!({"reason": "nein"}))?.expect(200);
    let repeated = shop.send("POST /v1/orders", &order)?.expect(200);
    ensure!(repeated["state"] == "refused" && repeated["hint"].to_string().contains("again=true"));
    ensure!(shop.send("POST /v1/orders?again=true", &order)?.expect(201)["state"] == "waiting");

    shop.send("POST /v1/incidents", &json!({"name": "eilt", "order": "nein-db", "text": "eilt"}))?
        .expect(201);
    desk.until("/v1/incidents", "/items/0/name", "eilt")?;
    desk.send("POST /v1/incidents/eilt/messages", &json!({"text": "morgen", "closes": true}))?
        .expect(200);
    let incident = shop.until("/v1/incidents", "/items/0/latest", "morgen")?["items"][0].take();
    ensure!(incident["closed"] == true && incident["messages"][0]["from"] == "o1", "{incident}");

    // Some platforms send only a context.
    let broker = |name| Caller::new(port, name, &password(&old)).with("X-Broker-API-Version: 2.17");
    let service = broker("shop").get("/v2/catalog")?.expect(200)["services"][0].take();
    let body = json!({"service_id": service["id"], "plan_id": service["plans"][0]["id"], "context": {"platform": "kubernetes"}});
    broker("shop").send("PUT /v2/service_instances/1?accepts_incomplete=true", &body)?.expect(202);

    portal.process.terminate(PATIENCE)?;
    config["clients"] = json!({"platform": client});
    let portal = Portal::start(&federation.cli, &config)?;
    let delete = "DELETE /v2/service_instances/1?accepts_incomplete=true&service_id=a&plan_id=b";
    ensure!(
        broker("platform")
            .send(delete, &json!({}))?
            .expect(409)
            .to_string()
            .contains("formerNames")
    );

    portal.process.terminate(PATIENCE)?;
    config["clients"]["platform"]["formerNames"] = json!(["shop"]);
    let _portal = Portal::start(&federation.cli, &config)?;
    broker("platform").send(delete, &json!({}))?.expect(202);
    Ok(())
}
