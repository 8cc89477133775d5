//! A customer finds a service on the page and orders it. Its provider sees the same order and the
//! same statement.

use anyhow::Result;
use verbund_kit::market::{CUSTOMER, DELIVERY, ENTRY, Market, PROVIDER, TEMPLATE};
use verbund_kit::{Browser, Federation, Settings, Ui};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn customer_and_provider_finish_an_order_on_their_pages() -> Result<()> {
    let mut federation = Federation::of(1, Settings::restricted()).await?;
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
    page.until("#request", "120").await?;
    page.click("#work form[action$=approve] button").await?;
    page.until("main", "The service is provided").await?;
    page.choose("Costs").await?;
    page.until("#costs", "25.00 €").await?;

    page.return_to(&customer);
    page.go("/orders/melde-db#costs").await?;
    page.until("#costs", "25.00 €").await?;
    page.click(".actions [href='#access']").await?;
    page.until("#access", "melde-db.db.dataport.example").await?;

    page.click(".actions [href='#incidents']").await?;
    page.type_text("<b>langsam</b>").await?;
    page.click("#incidents form button").await?;
    page.until("#incidents", "<b>langsam</b>").await?;

    page.click(".actions [href$=change]").await?;
    page.until_true(
        "the earlier value",
        "return document.getElementById('parameter')?.value === '120'",
    )
    .await?;
    page.go("/orders/melde-db#change").await?;
    page.until("#change", "The service stops at once").await?;
    page.click("#change [name=sure]").await?;
    page.click("#change form button").await?;
    page.until("main", "keeps the data until").await?;
    page.go("/statements").await?;
    page.until("main", "melde-db").await?;

    page.return_to(&provider);
    draft(&market, &page).await
}

async fn order(page: &Browser) -> Result<()> {
    page.choose("Order a service").await?;
    page.fill("main [name=q]", "sicherung\u{e007}").await?;
    page.until_true("the search", "return location.search.includes('sicherung')").await?;
    page.choose("PostgreSQL").await?;
    page.until("#plans", "140.00 €").await?;

    page.choose("Choose plan m").await?;
    page.until("main", "You do not have your organisation's key").await?;
    page.click("main form button").await?;
    page.until("main", "Verbindungen").await?;

    page.run("document.getElementById('name').value = 'melde-db'").await?;
    page.run("document.getElementById('parameter').value = '120'").await?;
    page.fill("#leitweg", "04011000-1234512345-07").await?;
    page.choose("Continue").await?;
    page.until("main", "Please correct one field").await?;

    page.run("document.querySelector('[aria-invalid]').value = '04011000-1234512345-06'").await?;
    page.choose("Continue").await?;
    page.until("main", "Step 2 of 2").await?;
    page.click("form[action='/orders'] button.main").await?;
    page.until("main", "approves it").await.map(drop)
}

/// A free-form entry is readable, and its title is carried over into an offer.
async fn draft(market: &Market<'_>, page: &Browser) -> Result<()> {
    let head =
        ENTRY.split("  schemaVersion").next().unwrap_or_default().replace("postgresql", "ablage");
    let draft = head
        + "  schemaVersion: 1\n  document: {Titel: Einfache Ablage, Schutzbedarf: Sehr hoch}\n";
    market.run(PROVIDER, &format!("apply --org o1 -f {}", market.file("draft.yaml", &draft)?))?;

    page.go("/catalogue/ablage").await?;
    page.until("main", "It cannot be ordered").await?;
    page.click("main [href^='/offer']").await?;
    page.until_true(
        "the title",
        "return document.getElementById('title')?.value === 'Einfache Ablage'",
    )
    .await
    .map(drop)
}
