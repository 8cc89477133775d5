//! The pages of customers keep their word about money, time and state.

use anyhow::{Result, ensure};
use verbund_kit::canary::Canary;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::identity_provider::IdentityProvider;
use verbund_kit::market::{CUSTOMER, DELIVERY, ENTRY, Market, ORDER, PROVIDER, TEMPLATE};
use verbund_kit::portal::{BUYERS, USER};
use verbund_kit::web::Visitor;
use verbund_kit::{Federation, Portal, Settings, Ui};

const FORM: &str = "/catalogue/postgresql/order?plan=s";
const REVIEW: &str = "/orders/review";
const LEITWEG: &str = "04011000-1234512345-06";
const DB: &str = "/orders/melde-db";

fn publish(market: &Market<'_>, entry: &str) -> Result<()> {
    market
        .run(PROVIDER, &format!("apply --org o1 -f {}", market.file("entry.yaml", entry)?))
        .map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn customer_is_bound_only_to_what_she_has_seen() -> Result<()> {
    let mut federation = Federation::of(1, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    let _serve = market.serve(TEMPLATE, DELIVERY)?;
    let pages =
        [Ui::start(&federation.cli, CUSTOMER).await?, Ui::start(&federation.cli, PROVIDER).await?];
    let [customer, provider] = &mut [Visitor::of(&pages[0])?, Visitor::of(&pages[1])?];

    customer.until("/search?q=Datenbank", &["PostgreSQL"])?;
    draft(&market, customer, provider)?;
    mistakes(customer)?;
    changed_offer(&market, customer)?;
    stale_form(&market, customer)?;
    change_taken_back(customer)?;
    cheaper_plan(customer, provider)?;
    conversation(&market, customer, provider)?;
    command_line(&market)?;

    let page = provider.go(DB)?;
    provider
        .submit(&page, "/usage", &[("quantity", "1.200")])?
        .says(&["1.200 can be read in two ways"])?;
    provider.submit(&page, "/usage", &[("quantity", "1,5")])?;
    let costs = customer.until("/statements", &["melde-db"])?;
    customer.until(DB, &["60.00 €", " days 800.00 €", "Customer Kiel", "Verbindungen 50"])?;
    let table = customer.submit(&costs, "/statements", &[])?.answer.body;
    ensure!(table.contains("B-2") && table.contains(LEITWEG), "{table}");
    let statement = market.get(CUSTOMER, "statements")?["items"][0]["metadata"]["name"].take();
    customer
        .go(&format!("/statements/{}", statement.as_str().unwrap_or_default()))?
        .says(&["B-2", LEITWEG])?;

    customer.go(DB)?.says(&["The service runs until", "The data is deleted on"])?;
    change_made_meanwhile(customer, provider)?;
    stale_answer(&market, provider)
}

/// A form on the page that answered an earlier one is refused once after its subject has changed.
fn stale_answer(market: &Market<'_>, operator: &mut Visitor) -> Result<()> {
    const ADD: &str = "/add-cluster";
    let (form, wrong) = (operator.go("/sites/s1/add-cluster")?, [("name", "Kein Name")]);
    let answer = operator.submit(&form, ADD, &wrong)?;
    market.run(PROVIDER, "update site s1 --land DE-SL")?;
    operator.until("/resources/sites/s1", &["DE-SL"])?;

    let refused = operator.submit(&answer, ADD, &wrong)?;
    refused.says(&["is now DE-SL"])?;
    let again = operator.submit(&refused, ADD, &wrong)?.text();
    ensure!(!again.contains("is now DE-SL") && again.contains("Kein Name"), "{again}");
    Ok(())
}

/// The provider makes a waiting change while the review of the next one is open.
fn change_made_meanwhile(customer: &mut Visitor, provider: &mut Visitor) -> Result<()> {
    customer.order(&format!("{DB}/change?plan=m"), &[("reference", "B-5")])?;
    let form = customer.go(&format!("{DB}/change?plan=s"))?;
    let review = customer.submit(&form, REVIEW, &[])?;

    let page = provider.until(DB, &["B-5", "waits for approval"])?;
    provider.submit(&page, "/approve", &[])?;
    customer.until(DB, &["The service is provided"])?;

    customer.submit(&review, "/orders", &[])?.says(&["Present plan: was s", "is now m"]).map(drop)
}

/// Only its provider sees a draft in the catalogue.
fn draft(market: &Market<'_>, customer: &mut Visitor, provider: &mut Visitor) -> Result<()> {
    let spec = "{schemaVersion: 1, document: {titel: Entwurf}}";
    publish(
        market,
        &format!(
            "apiVersion: verbund.de/v1\nkind: CatalogueEntry\nmetadata: {{name: entwurf}}\nspec: {spec}"
        ),
    )?;

    provider.until("/catalogue", &["Entwurf"])?;
    customer.until("/resources/catalogue", &["entwurf"])?;
    ensure!(!customer.go("/catalogue")?.text().contains("Entwurf"));
    Ok(())
}

/// Numbers that can be misread cause a warning, and messages stay readable.
fn command_line(market: &Market<'_>) -> Result<()> {
    let odd = ENTRY.replace("postgresql", "odd").replace("\"80\"", "\"1.200\"");
    let odd = odd.replace("unit: restore", "unit: monthly").replace("99.9", "0.999");
    let apply = format!("apply --org o1 -f {}", market.file("odd.yaml", &odd)?);

    for (context, line, all) in [
        (PROVIDER, &*apply, &["write 1200", "the unit monthly", "99.9"][..]),
        (PROVIDER, "order report melde-db restore 1.500", &["write 1500"]),
        (CUSTOMER, "order message melde-db erste\nzweite", &["report-melde-db-"]),
        (PROVIDER, "describe order melde-db", &["erste zweite"]),
        (COORDINATOR, "describe order melde-db", &["are sealed"]),
        (COORDINATOR, "get statements -o csv", &["Leitweg-ID and reference stay empty"]),
    ] {
        let said = market.say(context, line)?;
        let text = format!("{}{}", said.out, said.err);
        ensure!(said.code == 0 && all.iter().all(|one| text.contains(one)), "{line}: {text}");
    }
    Ok(())
}

/// All mistakes are named at once, with the labels of their fields, and the input stays.
fn mistakes(customer: &mut Visitor) -> Result<()> {
    let form = customer.until(FORM, &["Verbindungen"])?;
    let typed = [
        ("name", "Wohngeld Datenbank"),
        ("parameter", "500"),
        ("leitweg", "04011000-1234512345-07"),
        ("reference", "B-1"),
    ];

    let page = customer.submit(&form, REVIEW, &typed)?;
    page.says(&["correct 3", "Name of the order:", "Verbindungen: Enter", "Leitweg-ID:"])?;
    ensure!(
        page.field(REVIEW, "reference")? == "B-1"
            && page.answer.body.matches("aria-invalid").count() == 3
    );
    Ok(())
}

/// The provider raises price and term while the form and its review are open.
fn changed_offer(market: &Market<'_>, customer: &mut Visitor) -> Result<()> {
    let form = customer.go(FORM)?;
    let review = customer.submit(&form, REVIEW, &[("name", "melde-db")])?;
    review.says(&["80.00 €"])?;

    publish(
        market,
        &ENTRY.replace("\"80\"", "\"800\"").replace("minimumMonths: 0", "minimumMonths: 36"),
    )?;
    ensure!(
        customer.submit(&review, "/orders", &[])?.url.contains("/answers/"),
        "the order was placed"
    );
    customer.until("/catalogue/postgresql", &["800.00 €"])?;
    for (page, action) in [(&review, "/orders"), (&form, REVIEW)] {
        customer
            .submit(page, action, &[])?
            .says(&["was 80.00 €, is now 800.00 €", "was none, is now 36 months"])?;
    }
    ensure!(market.say(CUSTOMER, "get order melde-db")?.code != 0);

    // The refusal comes with the new summary, which can be confirmed.
    let renewed = customer.submit(&review, "/orders", &[])?;
    renewed.says(&["Step 2 of 2", "Net per month 800.00 €"])?;
    customer.submit(&renewed, "/orders", &[])?.says(&["800.00 €", "36 months"])?;
    customer.until(DB, &["The service is provided"]).map(drop)
}

/// A colleague changes the order while its form is open.
fn stale_form(market: &Market<'_>, customer: &mut Visitor) -> Result<()> {
    let path = format!("{DB}/change");
    let old = customer.go(&path)?;
    customer.submit(&old, REVIEW, &[])?.says(&["You have changed nothing"])?;
    let review = customer.submit(&old, REVIEW, &[("ground", "§ 108 GWB")])?;
    customer.order(&path, &[("reference", "B-2"), ("leitweg", LEITWEG)])?;
    market.until("order melde-db", "/spec/request/reference", "B-2")?;

    // Both steps lead to the form, so that the colleague's change is not overwritten.
    let merged = customer.submit(&old, REVIEW, &[("ground", "§ 108 GWB")])?;
    for merged in [merged, customer.submit(&review, "/orders", &[])?] {
        merged.says(&["is now B-2"])?;
        ensure!(
            [merged.field(REVIEW, "reference")?, merged.field(REVIEW, "ground")?]
                == ["B-2", "§ 108 GWB"]
        );
    }
    Ok(())
}

fn change_taken_back(customer: &mut Visitor) -> Result<()> {
    customer.order(&format!("{DB}/change?plan=m"), &[("reference", "B-3")])?;
    let page = customer.until(DB, &["800.00 € 140.00 €", "Take the change back"])?;

    // The review of a further change compares with the present plan, not with the waiting one.
    let form = customer.go(&format!("{DB}/change"))?;
    form.says(&["you replace it"])?;
    let review = customer.submit(&form, REVIEW, &[("reference", "B-4")])?;
    review.says(&["800.00 € 140.00 €", "B-2 B-4", "you replace it"])?;
    customer.submit(&form, REVIEW, &[("consent", "s1")])?.says(&["last change still waits"])?;

    customer.submit(&page, "/undo", &[])?.says(&["You have taken the change back"])?;

    let page = customer.until(DB, &["The service is provided", "B-2"])?.text();
    ensure!(!page.contains("140.00 €") && !page.contains("B-3"), "{page}");
    Ok(())
}

/// A change that needs approval is rejected.
fn cheaper_plan(customer: &mut Visitor, provider: &mut Visitor) -> Result<()> {
    let form = customer.go(&format!("{DB}/change?plan=m"))?;
    let review = customer.submit(&form, REVIEW, &[])?;
    review.says(&[
        "800.00 € 140.00 €",
        "The minimum term has not ended",
        "not charged the set-up price",
    ])?;
    customer.submit(&review, "/orders", &[])?;

    let page = provider.until(DB, &["800.00 € 140.00 €", "waits for approval"])?;
    provider.submit(&page, "/refuse", &[("reason", "nicht möglich"), ("sure", "yes")])?;
    for path in ["/", DB] {
        customer.until(path, &["has refused the change: nicht möglich"])?;
    }
    Ok(())
}

fn conversation(market: &Market<'_>, customer: &mut Visitor, provider: &mut Visitor) -> Result<()> {
    let (secret, page) = (Canary::new(), customer.go(DB)?);
    customer.submit(&page, "/message", &[("text", &format!("Az. {}", secret.value))])?;
    customer.until("/", &["melde-db: One incident is open"])?;
    customer.go(DB)?.says(&["One incident is open", "Show the incidents"])?;

    // The provider's work has waited since the report, not since the order began.
    let opened = market.get(PROVIDER, "incidents")?["items"][0]["metadata"]["created"].take();
    let opened = verbund_texts::local_of(opened.as_str().unwrap_or_default());
    let clock = opened.split(' ').nth(1).unwrap_or("-");
    let todo = provider.until("/todo", &["(melde-db)"])?.text();
    ensure!(
        todo.split("(melde-db)").nth(1).is_some_and(|rest| format!("{rest:.40}").contains(clock)),
        "{todo}"
    );

    let page = provider.until(DB, &[&secret.value, "react in 60 min"])?;
    ensure!(!customer.go("/")?.text().contains("has replied"));
    provider.submit(&page, "/message", &[("text", "Wir suchen")])?;
    let news = ["has replied to an open incident", "has refused the change", "One incident"];
    customer.until("/", &news)?;

    let page = provider.go(DB)?;
    provider.submit(&page, "/message", &[("text", "Index repariert"), ("closes", "yes")])?;
    customer.until(DB, &["No incident is open", &secret.value, "Index repariert"])?;

    let (found, searched) = secret.below(market.0.sites[0].directory())?;
    ensure!(found.is_empty() && searched > 0, "{found:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn page_portal_and_delivery_wait_for_a_quorum_and_outlive_their_site() -> Result<()> {
    let mut federation = Federation::of(3, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let identity = IdentityProvider::start()?;
    let config = Portal::config(&identity.issuer, USER)?;

    let market = Market(&federation);
    market.open()?;
    market.add_portal_user()?;
    drop((market.start_portal(&config)?, market.serve(TEMPLATE, DELIVERY)?));
    market.order(&format!("{ORDER}  consent: [s2]\n"))?;

    // All three start without a quorum, and their contexts name the first site.
    federation.lose(1)?;
    federation.lose(2)?;
    let (portal, page) =
        (Portal::launch(&federation.cli, &config)?, Ui::start(&federation.cli, CUSTOMER).await?);
    let _serve = Market(&federation).start_serving()?;
    portal.until_logged("waiting for the federation")?;
    federation.bring_back(1).await?;
    federation.bring_back(2).await?;

    portal.ready()?;
    let [clerk, own] = &mut [portal.sign_in(0, &identity, "clerk", BUYERS)?, Visitor::of(&page)?];
    clerk.until(DB, &["The service is provided"])?;
    own.until(DB, &["The service is provided"])?;

    // The other sites get addresses for users only now, as if they had joined later.
    (1..3).try_for_each(|site| federation.advertise_api(site))?;
    until_learned(&federation, &federation.sites[2].admin_address())?;
    federation.lose(0)?;
    verbund_kit::until_blocking("an order", std::time::Duration::from_secs(120), || {
        clerk.order(FORM, &[("name", "later-db")]).ok();
        clerk.go("/orders/later-db")?.says(&["Agreed"]).map(drop)
    })?;
    own.until("/orders/later-db", &["The service is provided"])?;

    // Without a quorum, pages are still read, and changes are refused.
    federation.lose(1)?;
    clerk.until(DB, &["It is unknown at the moment whether the service runs"])?;
    let form = clerk.go(FORM)?;
    clerk.submit(&form, REVIEW, &[])?.says(&["Nothing was changed"]).map(drop)
}

/// Waits until page, portal and delivery have stored an address in their contexts.
fn until_learned(federation: &Federation, address: &str) -> Result<()> {
    verbund_kit::until_blocking("the other sites", std::time::Duration::from_secs(60), || {
        for context in [CUSTOMER, USER, PROVIDER] {
            let stored = federation.cli.json(&["context", "show", context])?.to_string();
            ensure!(stored.contains(address), "{stored}");
        }
        Ok(())
    })
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn provider_offers_a_running_workload_with_a_form() -> Result<()> {
    let mut federation = Federation::of(1, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    drop(market.serve(TEMPLATE, DELIVERY)?);
    let pages =
        [Ui::start(&federation.cli, CUSTOMER).await?, Ui::start(&federation.cli, PROVIDER).await?];
    let [customer, provider] = &mut [Visitor::of(&pages[0])?, Visitor::of(&pages[1])?];

    market.run(PROVIDER, "update org o1 --display-name Landesrechenzentrum")?;
    provider.until("/workloads?q=landesrechen", &["postgresql-muster", "Sort"])?;
    provider.go("/workloads/postgresql-muster")?.says(&["Offer as a service", "no RTO stated"])?;
    let form = provider.go("/offer?workload=postgresql-muster")?;
    let mut typed = vec![
        ("name", "akte"),
        ("title", "E-Akte"),
        ("summary", "Akten führen"),
        ("includes", "Betrieb"),
        ("licences", "EUPL"),
        ("exports", "PDF"),
        ("documentation", "https://akte.example"),
        ("desk", "desk@akte.example"),
        ("changes", "5 Tage"),
        ("plan-summary", "Für ein Amt"),
        ("approval", "automatic"),
        ("month", "1.200"),
    ];
    provider.submit(&form, "/offer", &typed)?.says(&["1.200 can be read in two ways"])?;

    typed.push(("month", "1200"));
    let preview = provider.submit(&form, "/offer", &typed)?;
    provider.submit(preview.says(&["E-Akte", "1200.00 €"])?, "/apply/do", &[])?;
    let entry = provider.until("/catalogue/akte", &["1200.00 €"])?;
    let delivery =
        provider.submit(&entry, "/offer/delivery", &[("workload", "postgresql-muster")])?;
    market.file("delivery.yaml", &delivery.answer.body)?;
    let _serve = market.start_serving()?;

    customer.until("/catalogue", &["E-Akte"])?;
    customer.order("/catalogue/akte/order", &[("name", "akte-kiel")])?;
    customer.until("/orders/akte-kiel", &["The service is provided"])?;
    ensure!(
        !std::fs::read_to_string(federation.cli.path("serve.log"))?.contains("no cluster fits")
    );
    Ok(())
}
