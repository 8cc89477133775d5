//! Calls every route and kind as each reader, and looks for the names of another organisation.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use data_encoding::BASE64URL_NOPAD;
use serde_json::{Value, json};
use verbund_kit::api::{Connection, Watch, Watched};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::market::{CUSTOMER, Market, ORDER};
use verbund_kit::web::Visitor;
use verbund_kit::{Author, Federation, Settings, Ui, Workload};
use verbund_model::view::Kind;

use super::{add_member, document, expect, file, set_settings};
use crate::site_loss::{BOUND, PARALLEL};

/// Every name that belongs to the organisation `justiz` contains it.
const MARKER: &str = "geheim";
const WORKLOAD: &str = "geheim-akte";

/// Commands for the routes that need a signed question or a body, or that stream. Others are called
/// directly.
const BY_COMMAND: [(&str, &str); 13] = [
    ("GET /v1/audit/export", "audit list"),
    ("GET /v1/directives/live/watch", "get directives -o wide"),
    ("GET /v1/workloads/{name}/logs", "logs NAME"),
    ("GET /v1/workloads/{name}/events", "get events NAME"),
    ("GET /v1/workloads/{name}/pods", "get pods NAME"),
    ("GET /v1/workloads/{name}/rollout", "describe workload NAME"),
    ("GET /v1/workloads/{name}/data", "describe workload NAME"),
    ("DELETE /v1/workloads/{name}/data", "delete data NAME --cluster s1-1 --yes"),
    ("POST /v1/workloads/{name}/proof", "drill NAME --yes"),
    ("POST /v1/workloads/{name}/dry-run", "plan --server FILE --org justiz"),
    ("POST /v1/plan", "plan FILE --org justiz"),
    ("POST /v1/bundles", "get workload NAME -o yaml"),
    ("POST /v1/reports", "check --cluster s1-1"),
];
/// Routes that answer with nothing but the outcome of what the caller has sent.
const WRITES: [&str; 4] = [
    "POST /v1/envelopes",
    "POST /v1/envelopes/stream",
    "POST /v1/certificates",
    "POST /v1/directives/live",
];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn no_route_shows_the_names_of_another_organisation() -> Result<()> {
    let settings = Settings { need_to_know: false, ..Settings::default() };
    let mut federation = Federation::of(1, settings).await?;
    federation.simulate_clusters().await?;
    let owner = furnish(&federation)?;
    let stranger = add_member(&federation, "stadt", "admin", 0)?;
    let (context, without_role) = add_user_without_role(&federation)?;

    // The search must find the marker while the federation is open.
    let open = leaks(&federation, "stadt", &stranger).await?;
    for part in ["/v1/workloads", "token", "watch", "/v1/status", "audit list", "events", "page"] {
        ensure!(open.keys().any(|what| what.contains(part)), "{part}: {:?}", open.keys());
    }
    expect(&federation, "stadt", "status", 4, "open: every key reads everything")?;

    let mut connection = federation.connect(0, &stranger).await?;
    let mut running = Watch::open(&mut connection, &["workloads"]).await?;
    let told = set_settings(&federation, &json!({ "verbund.de/access": "need-to-know" }))?;
    ensure!(told.contains("stadt: admin") && !told.contains("o1: admin"), "{told}");
    let ended = loop {
        let Err(error) = tokio::time::timeout(BOUND, running.next()).await? else { continue };
        break error.to_string();
    };
    ensure!(ended.contains("shareChanged"), "{ended}");

    for (context, author) in [("stadt", &stranger), (&context, &without_role)] {
        let found = leaks(&federation, context, author).await?;
        ensure!(found.is_empty(), "{context}: {found:#?}");
    }
    let own = leaks(&federation, "justiz", &owner).await?;
    ensure!(own.contains_key("watch"), "{:?}", own.keys());
    expect(&federation, "justiz", "audit list", 1, "auditor")?;

    hidden_is_not_missing(&federation, &context)?;
    customer_sees_the_outline(&federation)?;
    only_a_stated_access_ends_need_to_know(&federation)
}

/// Gives `justiz` a workload with much that belongs to it, and an order.
fn furnish(federation: &Federation) -> Result<Author> {
    let (market, owner) = (Market(federation), add_member(federation, "justiz", "geheim-chef", 0)?);
    market.open()?;

    for name in [WORKLOAD, "geheim-zwei"] {
        let mut workload = document(&Workload::new(name, PARALLEL)?);
        workload["spec"]["failover"] = "manual".into();
        workload["spec"]["standby"] = Value::Null;
        let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "geheim-daten" },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Mi" } } } });
        workload["spec"]["manifests"].as_array_mut().context("no manifests")?.push(claim);
        workload["spec"]["requirements"]
            .as_object_mut()
            .context("no requirements")?
            .remove("amounts");
        market.run(
            "justiz",
            &format!("apply --org justiz --wait {}", file(federation, &workload)?),
        )?;
    }

    let order = ORDER.replace("melde-db", "geheim-db").replace(CUSTOMER, "justiz");
    let value = market.file("value", "1")?;
    for line in [
        format!("secret set geheim-pw --workload {WORKLOAD} --from-file geheim={value} --yes"),
        format!("create change geheim-plan --workload {WORKLOAD} --description geheim"),
        format!("create incident geheim-fall --workload {WORKLOAD} --reason geheim"),
        "create order-key".to_owned(),
        format!("apply -f {}", market.file("order.yaml", &order)?),
    ] {
        market.run("justiz", &line)?;
    }
    Ok(owner)
}

/// Creates a user of `justiz` with a generated id. Returns its context.
fn add_user_without_role(federation: &Federation) -> Result<(String, Author)> {
    let key = federation.cli.new_key("user", "new")?;
    let line = format!("create user --org justiz --key {key} -o json");
    let created: Value = serde_json::from_str(&Market(federation).run("justiz", &line)?)?;
    let id = created["user"].as_str().context("no id")?;
    expect(federation, "justiz", &format!("get user {id} --org justiz"), 0, id)?;

    federation.add_context(id, 0, "new")?;
    let path = federation.cli.path("new");
    Ok((id.to_owned(), Author::from_file(&path, verbund_kit::cli::PASSPHRASE, federation.id)?))
}

fn hidden_is_not_missing(federation: &Federation, without_role: &str) -> Result<()> {
    let own = file(federation, &document(&Workload::new("own", PARALLEL)?))?;
    let taken = file(federation, &document(&Workload::new(WORKLOAD, PARALLEL)?))?;

    expect(federation, without_role, "status", 4, "this key has no role")?;
    expect(federation, without_role, "get workloads", 0, "so others may exist")?;
    expect(federation, without_role, "get workload geheim-akte", 1, "any role")?;
    expect(
        federation,
        without_role,
        &format!("plan {own} --org justiz --prune geheim-*"),
        1,
        "role",
    )?;

    for command in ["get workload", "describe workload", "why", "logs", "failover --yes"] {
        expect(federation, "stadt", &format!("{command} {WORKLOAD}"), 1, "It may exist anyway")?;
    }
    let refused =
        expect(federation, "stadt", &format!("apply {taken} --org stadt"), 6, "another name")?;
    ensure!(!refused.contains("justiz"), "{refused}");
    expect(
        federation,
        "stadt",
        &format!("apply {own} --org stadt --prune geheim-*"),
        0,
        "created",
    )?;
    expect(federation, "justiz", "get workloads", 0, WORKLOAD)?;

    let data = federation.sites[0].data_dir();
    let forget = format!("keys rotate sealing --forget --data-dir {} --yes", data.display());
    expect(federation, "stadt", &forget, 1, "does not see the secrets")?;
    expect(federation, "stadt", "describe catalogue postgresql", 0, "AVAILABILITY (YOUR ORDERS)")?;

    expect(federation, "stadt", "backup create --out stadt.backup", 1, "auditor")?;
    expect(federation, "s1", "backup create --out s1.backup", 0, "")?;
    let log = std::fs::read_to_string(federation.sites[0].log())?;
    ensure!(log.contains("exporting the audit log"));
    Ok(())
}

fn customer_sees_the_outline(federation: &Federation) -> Result<()> {
    let mut served = document(&Workload::new("served", PARALLEL)?);
    served["spec"]["customer"] = "stadt".into();
    served["spec"]["manifests"][0]["metadata"]["labels"]["x"] = MARKER.into();
    let apply = format!("apply {} --org justiz --seal=false", file(federation, &served)?);
    Market(federation).say("justiz", &apply)?;
    expect(federation, "stadt", "create consent served --customer stadt --site s1", 0, "")?;

    for line in ["describe workload served", "get workload served -o yaml", "why served"] {
        let text = expect(federation, "stadt", line, 0, "served")?;
        ensure!(!text.contains(MARKER), "{text}");
    }
    Ok(())
}

fn only_a_stated_access_ends_need_to_know(federation: &Federation) -> Result<()> {
    let set = |policy: &Value| {
        anyhow::Ok(format!("federation set-policy federation {}", file(federation, policy)?))
    };
    let printed = Market(federation).get(COORDINATOR, "policy federation")?;
    expect(federation, COORDINATOR, &set(&printed)?, 0, "")?;
    expect(federation, COORDINATOR, &set(&json!({ "access": "open" }))?, 2, "would end")?;
    expect(federation, "stadt", "get workload geheim-akte", 1, "share")?;

    let told = set_settings(federation, &json!({ "verbund.de/access": "open", "keepDays": 1 }))?;
    ensure!(told.contains("ends need-to-know") && told.contains("has no effect"), "{told}");
    expect(federation, "stadt", "get workloads", 0, WORKLOAD).map(drop)
}

/// The answers that contain the marker, by their request.
#[derive(Default)]
struct Leaks(BTreeMap<String, String>);

impl Leaks {
    /// An answer may repeat the name that was asked for.
    fn search(&mut self, what: &str, answer: &str, asked: &str) {
        let rest = if asked.is_empty() { answer.to_owned() } else { answer.replace(asked, "") };
        if let Some(at) = rest.find(MARKER) {
            self.0.insert(what.to_owned(), rest[at..].chars().take(200).collect());
        }
    }
}

async fn leaks(
    federation: &Federation,
    context: &str,
    author: &Author,
) -> Result<BTreeMap<String, String>> {
    let (mut found, mut connection) = (Leaks::default(), federation.connect(0, author).await?);
    let mut called: BTreeSet<String> = WRITES.map(str::to_owned).into();

    called.extend(read_directly(federation, &mut connection, &mut found).await?);
    called.insert(watch(federation, &mut connection, &mut found).await?);

    let document = file(federation, &document(&Workload::new(WORKLOAD, PARALLEL)?))?;
    let others =
        ["status", "get capacity", "why NAME", "failover NAME --yes", "get secrets -o wide"];
    for line in BY_COMMAND.map(|(_, line)| line).into_iter().chain(others) {
        // The owner would carry these out.
        if context == "justiz" && line.contains("--yes") {
            continue;
        }

        let whole = line.replace("NAME", WORKLOAD).replace("FILE", &document);
        let said = Market(federation).say(context, &whole)?;
        ensure!(said.code != 2, "{whole}: {said:?}");

        let is_asked = whole != line;
        found.search(line, &said.all(), if is_asked { WORKLOAD } else { "" });
        if line.contains("NAME") {
            let missing = Market(federation).say(context, &line.replace("NAME", "not-there"))?;
            if said.all().replace(WORKLOAD, "not-there") != missing.all() {
                found.0.insert(line.to_owned(), said.all());
            }
        }
    }
    called.extend(BY_COMMAND.map(|(route, _)| route.to_owned()));

    let page = Ui::start(&federation.cli, context).await?;
    let mut visitor = Visitor::of(&page)?;
    visitor.until("/sites", &["s1"])?;
    for path in ["/", "/workloads", "/orders?of=all", "/changes", "/search?q=akte", "/sites/s1"] {
        found.search(&format!("page {path}"), &visitor.until(path, &[])?.text(), "");
    }

    let uncalled: Vec<String> =
        routes(&mut connection).await?.difference(&called).cloned().collect();
    ensure!(uncalled.is_empty(), "this test must call these routes, too: {uncalled:?}");
    Ok(found.0)
}

/// Returns the routes in the description of the API.
async fn routes(connection: &mut Connection) -> Result<BTreeSet<String>> {
    let description: Value = connection.get_json("/v1/openapi.json").await?;
    let mut all = BTreeSet::new();
    for (path, methods) in description["paths"].as_object().context("no paths")? {
        let methods = methods.as_object().into_iter().flat_map(|methods| methods.keys());
        all.extend(methods.map(|method| format!("{} {path}", method.to_uppercase())));
    }
    Ok(all)
}

/// Calls the routes that need no signature. Returns them.
async fn read_directly(
    federation: &Federation,
    connection: &mut Connection,
    found: &mut Leaks,
) -> Result<Vec<String>> {
    let mut called = ["GET /v1/{kind}", "GET /v1/{kind}/{name}"].map(str::to_owned).to_vec();
    let coordinator = federation.cli.path(COORDINATOR);
    let coordinator = Author::from_file(&coordinator, verbund_kit::cli::PASSPHRASE, federation.id)?;
    let mut overseer = federation.connect(0, &coordinator).await?;

    for kind in Kind::ALL.iter().map(|kind| kind.plural()) {
        list(connection, kind, found).await?;

        let all: Value = overseer.get_json(&format!("/v1/{kind}?limit=1000")).await?;
        let all = all["items"].as_array().into_iter().flatten();
        for one in all.filter(|one| one.to_string().contains(MARKER)) {
            let name = one["metadata"]["name"].as_str().context("no name")?;
            let paths = [format!("/v1/{kind}/{name}"), format!("/v1/sessions/{name}")];
            for path in &paths[..if kind == "keys" { 2 } else { 1 }] {
                if connection.get(path).await?.status.is_success() {
                    found.0.insert(path.clone(), "is shown".to_owned());
                }
            }
        }
        called.extend([format!("GET /v1/{kind}"), format!("GET /v1/{kind}/{{name}}")]);
    }
    called.push("GET /v1/sessions/{key}".to_owned());

    let (why, plan) =
        (format!("/v1/why/{WORKLOAD}"), format!("/v1/plan?workload={WORKLOAD}&cause=drill"));
    let plain = "/livez /readyz /v1/openapi.json /v1/status /v1/genesis /v1/capacity /v1/formats \
        /v1/directives/live /v1/directives/log-end";
    let with_values = [
        ("/v1/why/{workload}", &*why),
        ("/v1/plan", &plan),
        ("/v1/directives/live/{directive}", "/v1/directives/live/1"),
    ];
    for (route, path) in plain.split(' ').map(|path| (path, path)).chain(with_values) {
        let answer = connection.get(path).await?;
        let asked = if answer.status.is_success() { "" } else { WORKLOAD };
        found.search(path, &String::from_utf8_lossy(&answer.body), asked);
        called.push(format!("GET {route}"));
    }

    let profile = json!({ "version": 2, "groups": ["secp384r1"], "suites": ["TLS_AES_256_GCM_SHA384"], "authors": ["p384"] });
    let exclusion = json!({ "excludeOrganisation": { "organisation": "justiz", "reason": "test", "acceptQuorumLoss": false } });
    let hosting = json!({ "name": "s1", "allow": [] });
    for (path, body) in [
        ("/v1/crypto/plan", profile),
        ("/v1/hosting/plan", hosting),
        ("/v1/directives/impact", exclusion),
    ] {
        let answer = connection.post(path, "application/json", body.to_string().into()).await?;
        ensure!(answer.status != 400, "{answer:?}");
        found.search(path, &String::from_utf8_lossy(&answer.body), "");
        called.push(format!("POST {path}"));
    }
    Ok(called)
}

/// Reads a list in pages of one resource, with and without a selector.
async fn list(connection: &mut Connection, kind: &str, found: &mut Leaks) -> Result<()> {
    for selector in ["", "&fieldSelector=spec.organisation!%3Dstadt"] {
        let mut next = String::new();
        loop {
            let page: Value =
                connection.get_json(&format!("/v1/{kind}?limit=1{selector}{next}")).await?;
            found.search(&format!("/v1/{kind}"), &page.to_string(), "");

            let Some(token) = page["metadata"]["continue"].as_str() else { break };
            let content = String::from_utf8(BASE64URL_NOPAD.decode(token.as_bytes())?)?;
            found.search(&format!("token of {kind}"), &content, "");
            next = format!("&continue={token}");
        }
    }
    Ok(())
}

/// Watches from the state, from a moment ago, and from the beginning of the log.
async fn watch(
    federation: &Federation,
    connection: &mut Connection,
    found: &mut Leaks,
) -> Result<String> {
    let (market, kinds) =
        (Market(federation), Vec::from_iter(Kind::ALL.iter().map(|kind| kind.plural())));
    let before = connection.get("/v1/sites").await?.number("verbund-index").context("no index")?;
    let fresh = Watch::open(connection, &kinds).await?;

    let ticket = format!("geheim-{before}");
    market.run(
        "justiz",
        &format!("create change {ticket} --workload {WORKLOAD} --description geheim"),
    )?;
    market.run("justiz", &format!("close change {ticket}"))?;
    let end = format!("end-{before}");
    market.run(
        COORDINATOR,
        &format!("federation set-policy {end} {}", file(federation, &json!({}))?),
    )?;

    let resumed = [
        Watch::resume(connection, &kinds, before).await?,
        Watch::resume(connection, &kinds, 1).await?,
    ];
    for mut watch in resumed.into_iter().chain([fresh]) {
        // A watch from before the switch ends with an error.
        while let Ok(item) = tokio::time::timeout(Duration::from_secs(60), watch.next()).await? {
            found.search("watch", &format!("{item:?}"), "");
            if matches!(item, Watched::Is(resource) if resource.metadata.name == end) {
                break;
            }
        }
    }
    Ok("GET /v1/watch".to_owned())
}
