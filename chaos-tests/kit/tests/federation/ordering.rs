//! Customers order a service with the command line, and its provider delivers it.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::canary::Canary;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::market::{CUSTOMER, DELIVERY, ENTRY, Market, ORDER, PROVIDER, TEMPLATE};
use verbund_kit::{Federation, Said, Settings};

/// The jobs stand in for a database's tools. They keep each workload's data in a file that is named
/// after it.
const JOBS: &str = r#"
jobs:
  export: [/bin/sh, -c, 'cp "$VERBUND_WORKLOAD.rows" "$VERBUND_DATA/rows"']
  restore: [/bin/sh, -c, 'cp "$VERBUND_DATA/rows" "$VERBUND_WORKLOAD.rows"']
  check: [/bin/sh, -c, 'test -n "$VERBUND_ACCESS_PASSWORD" && grep -q Meier "$VERBUND_WORKLOAD.rows"']
"#;

#[track_caller]
fn refused(said: &Said, parts: &[&str]) {
    assert!(
        said.code != 0 && parts.iter().all(|part| said.err.contains(part)),
        "{parts:?}: {said:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn bad_input_is_explained_in_both_languages() -> Result<()> {
    let federation = Federation::of(1, Settings::default()).await?;
    let market = Market(&federation);
    market.open()?;
    let entry = |name: &str, from: &str, to: &str| {
        ENTRY.replace("name: postgresql", &format!("name: {name}")).replace(from, to)
    };
    let check = |context, document: &str, english: &[&str], german: &[&str]| -> Result<()> {
        let file = market.file("wrong.yaml", document)?;
        for (language, parts) in [("en", english), ("de", german)] {
            refused(
                &market.say(context, &format!("apply --org o1 -f {file} --lang {language}"))?,
                parts,
            );
        }
        Ok(())
    };
    let incomplete = entry("a", "licences:", "licenses:")
        .replace(" reaction: 1h,", "")
        .replace("        approval: manual\n", "");
    let english = [
        "3 fields",
        "spec.document.licenses",
        "licences",
        "service.reactionMinutes is missing",
        "plans[1].approval is missing",
    ];
    check(
        PROVIDER,
        &incomplete,
        &english,
        &["3 Felder", "spec.document.licenses", "service.reactionMinutes fehlt"],
    )?;
    check(
        PROVIDER,
        &entry("a", "schutzbedarf: normal", "schutzbedarf: hoch"),
        &["must describe", "Rahmenwerk 5.4"],
        &["Schutzbedarf", "Rahmenwerk 5.4"],
    )?;
    check(
        PROVIDER,
        &entry("a", "    exportFormats: [SQL]\n", ""),
        &["open format", "DVS-014-R02"],
        &["Format", "DVS-014-R02"],
    )?;
    check(
        PROVIDER,
        &entry("a", "dependsOn: []", "dependsOn: [dns]"),
        &["a → dns", "does not exist"],
        &["a → dns", "Entwurf"],
    )?;
    market.run(
        PROVIDER,
        &format!(
            "apply --org o1 -f {}",
            market.file("b.yaml", &entry("b", "dependsOn: []", "dependsOn: [postgresql]"))?
        ),
    )?;
    let chain = "postgresql → b → postgresql";
    check(
        PROVIDER,
        &entry("postgresql", "dependsOn: []", "dependsOn: [b]"),
        &[chain, "circle"],
        &[chain, "Kreis"],
    )?;
    let public =
        entry("a", "dependsOn: []", "dependsOn: [b]").replace("[landesnetz]", "[internet]");
    check(PROVIDER, &public, &["a → b", "network internet"], &["a → b", "Netz internet"])?;
    check(
        PROVIDER,
        &entry("a", "\"80\"", "\"12,50\""),
        &["prices[1].euros", "write 12.50"],
        &["prices[1].euros", "Schreiben Sie 12.50"],
    )?;

    let command = "verbund create order-key";
    check(CUSTOMER, ORDER, &["kiel has no key", command], &["kiel hat keinen Schlüssel", command])?;
    market.run(CUSTOMER, "create order-key")?;
    check(
        CUSTOMER,
        &ORDER.replace("-06", "-07"),
        &["was not sent", "check digits"],
        &["nicht gesendet", "Prüfziffern"],
    )?;
    check(
        CUSTOMER,
        &ORDER.replace("connections: 80", "connections: 800"),
        &["from 10 to 200"],
        &["von 10 bis 200"],
    )?;
    check(CUSTOMER, &ORDER.replace("plan: s", "plan: xl"), &["one of s, m"], &["möglich: s, m"])?;
    ensure!(market.get(CUSTOMER, "orders")?["items"] == json!([]));

    // Without a cluster, no site could be a recipient.
    let template = market.file("template.yaml", TEMPLATE)?;
    market.run(PROVIDER, &format!("apply --org o1 --seal=false -f {template}"))?;
    let wrong = DELIVERY.replace("command/2", "command/9").replace("  zugang: {", "  anderes: {");
    let said = market
        .say(PROVIDER, &format!("order serve -f {}", market.file("delivery.yaml", &wrong)?))?;
    refused(
        &said,
        &["command/9 finds nothing", "has the secret zugang", "does not need the secret anderes"],
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn order_is_delivered_billed_and_ended() -> Result<()> {
    let mut federation = Federation::of(3, Settings::restricted()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    let mut serve = market.serve(TEMPLATE, &format!("{DELIVERY}{JOBS}"))?;

    let (request, access) = (Canary::new(), Canary::new());
    let document = ORDER.replace("B-2027-0815", &request.value);
    delivery(&market, &document, &request)?;
    new_secrets(&market, &document)?;
    // A later template must not reach an order that keeps its version.
    let later =
        market.file("later.yaml", &TEMPLATE.replace("example/postgresql@", "example/later@"))?;
    market.run(PROVIDER, &format!("apply --org o1 -f {later}"))?;
    change(&market, &document)?;
    ensure!(!market.run(CUSTOMER, "get workload melde-db -o yaml")?.contains("example/later@"));
    incident(&market)?;
    statements(&market)?;
    drill(&market)?;
    key_holders(&market, &request)?;
    by_hand(&market, &access)?;
    serve.expect_running()?;
    // Orders outlive their entry, and `order serve` still starts for them.
    serve.kill()?;
    ensure!(
        market
            .say(PROVIDER, "delete catalogue postgresql --yes")?
            .err
            .contains("One order of this entry continues")
    );
    let _serve = market.serve(TEMPLATE, DELIVERY)?;
    ending(&market, &document)?;

    // Control: the same search finds a reason, which is not sealed.
    let public = Canary::new();
    market.run(PROVIDER, &format!("order terminate extern --reason {} --yes", public.value))?;
    for site in 0..3 {
        federation.cli.run(&["--context", &federation.sites[site].name, "get", "orders"])?;
        let site = &mut federation.sites[site];
        let pid = site.process()?.id().pid;
        let knows = |canary: &Canary| {
            Ok::<_, anyhow::Error>(
                !canary.below(site.directory())?.0.is_empty() || canary.in_memory_of(pid)?.0 > 0,
            )
        };
        ensure!(!knows(&request)? && !knows(&access)?, "{} can read a sealed part", site.name);
        ensure!(knows(&public)?, "VOID: the search finds nothing at {}", site.name);
    }
    Ok(())
}

fn delivery(market: &Market<'_>, document: &str, request: &Canary) -> Result<()> {
    ensure!(market.order(document)?.out.contains("created"));
    ensure!(market.order(document)?.out.contains("unchanged"));

    let order = market.until_state("melde-db", "active")?;
    let access = &order["status"]["access"];
    ensure!(
        access["host"] == "melde-db.db.dataport.example"
            && access["password"].as_str().is_some_and(|it| it.len() == 32),
        "{order}"
    );

    ensure!(
        market.get(PROVIDER, "order melde-db")? == order
            && order["spec"]["request"]["reference"] == request.value
    );
    let theirs = market.get("s3", "order melde-db")?;
    ensure!(
        theirs["status"]["access"]["ciphertext"].is_string()
            && !request.occurs_in(theirs.to_string()),
        "{theirs}"
    );

    ensure!(market.get(CUSTOMER, "workload melde-db")?["spec"]["customer"] == "kiel");
    let workload = market.get(PROVIDER, "workload melde-db")?;
    ensure!(workload.to_string().contains("max_connections=80"), "{workload}");

    // The output of `get` is a document again.
    ensure!(
        market
            .order(&market.run(CUSTOMER, "get order melde-db -o yaml")?)?
            .out
            .contains("unchanged")
    );
    Ok(())
}

fn change(market: &Market<'_>, document: &str) -> Result<()> {
    let before = market.get(CUSTOMER, "order melde-db")?;
    ensure!(market.order(&document.replace("plan: s", "plan: m"))?.out.contains("updated"));
    let waits = market.say(PROVIDER, "approve")?;
    ensure!(waits.code == 8 && waits.out.contains("verbund approve order melde-db"), "{waits:?}");
    market.run(PROVIDER, "reject order melde-db --reason Platzmangel --yes")?;
    ensure!(market.run(CUSTOMER, "describe order melde-db")?.contains("Platzmangel"));
    market.order(&document.replace("plan: s", "plan: m"))?;
    market.run(PROVIDER, "approve melde-db --yes")?;
    let after = market.until("order melde-db", "/spec/plan", "m")?;
    ensure!(
        after["status"]["access"] == before["status"]["access"],
        "a change must keep the password"
    );
    market
        .until("workload melde-db", "/spec/requirements/amounts/storageBytes", 4_u64 << 30)
        .map(drop)
}

fn incident(market: &Market<'_>) -> Result<()> {
    market.run(CUSTOMER, "create incident langsam --workload melde-db --reason Wartezeit")?;
    ensure!(
        market.say(PROVIDER, "status")?.out.contains("one order has an open incident (melde-db)")
    );
    ensure!(market.run(PROVIDER, "describe order melde-db")?.contains("Wartezeit"));
    market.run(PROVIDER, "close incident langsam").map(drop)
}

/// The access data loses the password. A change must then not invent one that the workload does not
/// have.
fn new_secrets(market: &Market<'_>, document: &str) -> Result<()> {
    let password = || {
        Ok::<_, anyhow::Error>(
            market.get(CUSTOMER, "order melde-db")?["status"]["access"]["password"].take(),
        )
    };
    let (before, fulfil) = (
        password()?,
        format!("order fulfil melde-db -f {}", market.0.cli.path("delivery.yaml").display()),
    );
    market.run(
        PROVIDER,
        &format!("order fulfil melde-db --access {}", market.file("host.yaml", "host: db")?),
    )?;
    market.order(&document.replace("Bürgeramt", "Standesamt"))?;
    refused(&market.say(PROVIDER, &fulfil)?, &["--new-secrets"]);
    market.run(PROVIDER, &format!("{fulfil} --new-secrets --yes"))?;
    ensure!(password()?.is_string() && password()? != before);
    market.until("secret melde-db.zugang", "/spec/revision", 2).map(drop)
}

fn statements(market: &Market<'_>) -> Result<()> {
    market.run(PROVIDER, "order report melde-db restore 2")?;
    let rows = |context| -> Result<Vec<String>> {
        let csv = market.run(context, "get statements -o csv")?;
        Ok(csv
            .lines()
            .filter(|row| row.contains("/restore") || row.contains("/once"))
            .map(str::to_owned)
            .collect())
    };
    let own = rows(CUSTOMER)?;
    ensure!(
        own.len() == 2
            && own[0].starts_with(",25.00,kiel,Kiel,EUR")
            && own[1].starts_with(",80.00,"),
        "{own:?}"
    );
    ensure!(own == rows(PROVIDER)?);
    refused(&market.say(CUSTOMER, "get orders -o csv")?, &["verbund get statements"]);
    let described = market.run("s3", "describe catalogue postgresql")?;
    ensure!(described.contains("s1 (DE-") && described.contains("100 %"), "{described}");
    Ok(())
}

fn drill(market: &Market<'_>) -> Result<()> {
    let drill = format!(
        "order fulfil melde-db --drill -f {}",
        market.0.cli.path("delivery.yaml").display()
    );
    market.file("melde-db.rows", "beschädigt")?;
    refused(&market.say(PROVIDER, &drill)?, &["/bin/sh has failed"]);
    ensure!(
        market.get(CUSTOMER, "order melde-db")?["status"]["drill"].is_null(),
        "a failed drill was recorded"
    );
    market.file("melde-db.rows", "Meier")?;
    market.run(PROVIDER, &drill)?;
    ensure!(market.get(CUSTOMER, "order melde-db")?["status"]["drill"]["seconds"].is_u64());
    ensure!(
        !market.run(CUSTOMER, "get workloads")?.contains("drill-"),
        "the drill has left its workload"
    );
    Ok(())
}

/// A new user gets the key, and loses it again. Orders from before stay readable for the others.
fn key_holders(market: &Market<'_>, request: &Canary) -> Result<()> {
    // With need to know, a user without a role is refused.
    let reads = |context| {
        market.say(context, "get order melde-db -o json").map(|said| request.occurs_in(said.out))
    };
    let key = market.0.cli.new_key("user", "bea.key")?;
    market.run(CUSTOMER, &format!("create user bea --org kiel --key {key}"))?;
    market.run(CUSTOMER, "create role bea cloud-service-kunde --org kiel")?;
    market.0.add_context("bea", 0, "bea.key")?;
    ensure!(market.say("bea", "create order-key")?.code == 8 && !reads("bea")?);
    ensure!(market.run(CUSTOMER, "create order-key")?.contains("admin, bea") && reads("bea")?);
    market.run(CUSTOMER, "delete role bea cloud-service-kunde --org kiel --yes")?;
    ensure!(market.say(CUSTOMER, "status")?.out.contains("a former user still holds the key"));
    ensure!(market.run(CUSTOMER, "create order-key")?.contains("A new key has replaced"));
    ensure!(reads(CUSTOMER)? && !reads("bea")?);
    refused(&market.say(COORDINATOR, "create order-key")?, &["only users"]);
    Ok(())
}

/// A service outside the federation has no workload.
fn by_hand(market: &Market<'_>, access: &Canary) -> Result<()> {
    let entry = market.file("entry.yaml", &ENTRY.replace("name: postgresql", "name: beratung"))?;
    market.run(PROVIDER, &format!("apply --org o1 -f {entry}"))?;
    market.order(
        &ORDER.replace("melde-db", "extern").replace("entry: postgresql", "entry: beratung"),
    )?;
    refused(&market.say(PROVIDER, "order fulfil extern")?, &["--access"]);
    let file = market.file("access.yaml", &format!("port: 5432\npassword: {}\n", access.value))?;
    market.run(PROVIDER, &format!("order fulfil extern --access {file}"))?;
    let order = market.until_state("extern", "active")?;
    ensure!(
        order["status"]["access"] == json!({"port": "5432", "password": access.value}),
        "{order}"
    );
    // A recipe must not take over an order that has no workload.
    market.order(
        &ORDER
            .replace("melde-db", "extern")
            .replace("entry: postgresql", "entry: beratung")
            .replace("80}", "90}"),
    )?;
    let file =
        market.file("beratung.yaml", &DELIVERY.replace("entry: postgresql", "entry: beratung"))?;
    ensure!(
        market
            .run(PROVIDER, &format!("order fulfil extern -f {file}"))?
            .contains("Do the work yourself")
    );
    Ok(())
}

fn ending(market: &Market<'_>, document: &str) -> Result<()> {
    refused(
        &market.say(CUSTOMER, "delete order melde-db --accept data-loss --yes")?,
        &["still runs"],
    );
    market.run(CUSTOMER, "delete order melde-db --yes")?;
    ensure!(market.until_state("melde-db", "retained")?["status"]["access"].is_null());
    let again = market.say(CUSTOMER, "delete order melde-db --yes")?;
    ensure!(again.code == 0 && again.err.contains("--accept data-loss"), "{again:?}");
    market.until_state("melde-db", "retained")?;
    market.run(CUSTOMER, "delete order melde-db --accept data-loss --yes")?;
    market.until_state("melde-db", "closed")?;
    refused(&market.order(document)?, &["has ended"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn order_becomes_active_although_its_provider_restarts_and_its_site_is_lost() -> Result<()> {
    let mut federation = Federation::of(3, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    // While the clusters are cordoned, the order cannot become active.
    let cordon = |verb: &str| {
        ["s2", "s3"]
            .into_iter()
            .try_for_each(|site| market.run(site, &format!("cluster {verb} {site}-1")).map(drop))
    };
    cordon("cordon")?;
    let serve = market.serve(TEMPLATE, DELIVERY)?;
    market.order(&ORDER.replace("  plan: s", "  plan: s\n  consent: [s2, s3]"))?;
    market.until("secret melde-db.zugang", "/spec/revision", 1)?;
    serve.kill()?;
    cordon("uncordon")?;
    let cluster = |placement: Value| {
        placement["status"]["copies"][0]["cluster"].as_str().map(str::to_owned).context("no copy")
    };
    let first = cluster(market.until("placement melde-db", "/status/copies/0/role", "active")?)?;
    let before = market.until_state("melde-db", "providing")?;
    federation.lose(federation.site_of(&first)?)?;

    let market = Market(&federation);
    // Until the verdict, the lost copy may still count as ready.
    market.until("placement melde-db", &format!("/status/silence/{first}/state"), "lost")?;
    let _serve = market.serve(TEMPLATE, DELIVERY)?;
    let after = market.until_state("melde-db", "active")?;
    let placement = market.get(CUSTOMER, "placement melde-db")?;
    let placed = verbund_kit::placements::Placed::read(&placement)?;
    ensure!(
        placed.serving().is_some_and(|cluster| cluster != first && cluster != "s1-1"),
        "{placement}"
    );
    ensure!(
        after["status"]["access"] == before["status"]["access"],
        "the restart has changed the password"
    );
    market.until("secret melde-db.zugang", "/spec/revision", 1).map(drop)
}
