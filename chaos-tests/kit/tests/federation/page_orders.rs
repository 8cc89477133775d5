//! A customer finds a service on the page and orders it. Its provider sees the same order and the
//! same statement.

use anyhow::{Result, ensure};
use verbund_kit::market::{CUSTOMER, DELIVERY, ENTRY, Market, PROVIDER, TEMPLATE};
use verbund_kit::{Browser, Federation, Settings, Ui};

const MESSAGES: &str = "#frame-messages";

#[tokio::test(flavor = "multi_thread")]
async fn customer_and_provider_finish_an_order_on_their_pages() -> Result<()> {
    let mut federation = Federation::of(1, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    let _serve = market.serve(TEMPLATE, DELIVERY)?;
    let (customer, provider) =
        (Ui::start(&federation.cli, CUSTOMER).await?, Ui::start(&federation.cli, PROVIDER).await?);
    let mut page = Browser::open(&federation.cli, &customer).await?;

    order(&page).await?;
    page.visit(&provider).await?;
    page.go("/todo").await?;
    page.until("#waiting", "One order waits for approval (melde-db)").await?;
    page.click("#waiting [href='/orders/melde-db']").await?;
    page.until("#request", "connections = 120").await?;
    page.click("#work form[action$=approve] button").await?;
    page.until("main", "The service is provided").await?;
    page.until("#costs", "25.00 €").await?;

    page.return_to(&customer);
    page.go("/orders/melde-db").await?;
    page.until("#costs", "25.00 €").await?;
    page.click("#access summary").await?;
    page.until("#access", "melde-db.db.dataport.example").await?;
    page.click("#incidents summary").await?;
    page.fill("#incidents [name=reason]", "<b>langsam</b>").await?;
    page.click("#incidents button").await?;
    page.until("#incidents", "<b>langsam</b>").await?;
    page.click("#change [href$=change]").await?;
    page.until_true(
        "the earlier value",
        "return document.getElementById('parameter')?.value === '120'",
    )
    .await?;
    page.click("#order button").await?;
    page.until(MESSAGES, "You have changed nothing").await?;
    page.click("#change summary").await?;
    page.click("#change [name=sure]").await?;
    page.click("#change button").await?;
    page.until("main", "o1 keeps the data until").await?;
    page.go("/statements").await?;
    page.until("#list", "Net costs as a customer").await?;

    page.return_to(&provider);
    draft(&market, &page).await
}

async fn order(page: &Browser) -> Result<()> {
    page.click("nav [href='/catalogue']").await?;
    page.fill("main [name=q]", "sicherung\u{e007}").await?;
    page.until("#list", "PostgreSQL").await?;
    page.click("#list [href='/catalogue/postgresql']").await?;
    page.until("#plans", "140.00 € per month").await?;

    page.click("#plans [value=m]").await?;
    page.click("#plans button").await?;
    page.until("#key", "You do not have your organisation's key").await?;
    page.click("#key button").await?;
    page.until("#order", "Verbindungen").await?;

    page.fill("#name", "melde-db").await?;
    page.run("document.getElementById('parameter').value = '120'").await?;
    page.fill("#leitweg", "04011000-1234512345-07").await?;
    page.click("#order button").await?;
    page.until("main", "wrong check digits").await?;

    page.click("main .links a").await?;
    page.until_true(
        "the typed values",
        "return document.getElementById('parameter')?.value === '120'",
    )
    .await?;
    page.run("document.getElementById('leitweg').value = '04011000-1234512345-06'").await?;
    page.click("#order button").await?;
    page.until("main", "until a person at o1 approves it").await.map(drop)
}

/// An entry of an earlier release is readable, and its values are carried over into an offer.
async fn draft(market: &Market<'_>, page: &Browser) -> Result<()> {
    let head =
        ENTRY.split("  schemaVersion").next().unwrap_or_default().replace("postgresql", "ablage");
    let draft = head
        + "  schemaVersion: 1\n  document: {Titel: Einfache Ablage, Schutzbedarf: Sehr hoch}\n";
    market.run(PROVIDER, &format!("apply --org o1 -f {}", market.file("draft.yaml", &draft)?))?;
    page.go("/catalogue/ablage").await?;
    page.until("main", "It cannot be ordered").await?;
    page.click("main [href$='outline=yes']").await?;
    page.until("#write", "Document").await?;
    let outline = page.run("return document.getElementById('document').value").await?.to_string();
    ensure!(
        outline.contains("title: Einfache Ablage") && outline.contains("schutzbedarf: sehr-hoch"),
        "{outline}"
    );
    page.click("#write button").await?;
    page.until("main", "spec.document.supportedUntil is missing").await.map(drop)
}
