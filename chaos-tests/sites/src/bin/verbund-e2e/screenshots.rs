//! Takes screenshots of every page of `verbund ui`, in both languages, light and dark, wide and
//! narrow, for a federation of three sites that it starts itself. With axe-core, it also prints
//! accessibility problems.

use std::path::PathBuf;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use serde_json::{Value, json};
use verbund_kit::market::{CUSTOMER, DELIVERY, ENTRY, Market, ORDER, TEMPLATE};
use verbund_kit::placements::All;
use verbund_kit::{Browser, Federation, Operator, Placements, Process, Settings, Ui, Workload};
use verbund_model::resource::{FailoverAuthority, FenceLevel, Mode, Waiting};

/// Widths of a screen and of a telephone, in pixels.
const WIDTHS: [u32; 2] = [1440, 390];
const MAIN_PAGES: [&str; 6] =
    ["/", "/workloads", "/sites", "/catalogue", "/todo", "/administration"];
/// How long a page may take until it no longer changes.
const SETTLE: Duration = Duration::from_millis(500);
/// How long it may take until the workloads of a lost site wait for a decision.
const LOSS_TIMEOUT: Duration = Duration::from_secs(120);

/// Sets of rules, each with the prefix of its screenshots.
const RULES: [(&str, &str); 2] = [
    ("few-", include_str!("../../../../../deploy/demo/rules.yaml")),
    ("many-", include_str!("../../../../../deploy/rules/default-rules.yaml")),
];

/// Realistic offers and evidence.
const FURNITURE: &str = r#"
apiVersion: verbund.de/v1
kind: CatalogueEntry
metadata: {name: geodaten}
spec:
  organisation: o1
  schemaVersion: 1
  document:
    titel: Geodaten für Kommunen
    beschreibung: Karten, Luftbilder und Flurstücke als Dienste nach OGC, täglich erneuert.
    zone: internal
    schutzbedarf: normal
    kategorie: Fachdaten
    servicezeit: Montag bis Freitag, 7 bis 18 Uhr
---
apiVersion: verbund.de/v1
kind: CatalogueEntry
metadata: {name: melderegister-auskunft}
spec:
  organisation: o1
  schemaVersion: 1
  document: {titel: Auskunft aus dem Melderegister, zone: raised, schutzbedarf: hoch, kategorie: Register}
---
apiVersion: verbund.de/v1
kind: Evidence
metadata: {name: c5-s1}
spec:
  subject: {site: s1}
  kind: c5
  issuer: Example Audit GmbH
  document: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
  validUntil: "END"
"#;

/// Further offers: name, title, summary, category, lowest price and network.
const OFFERS: [[&str; 6]; 5] = [
    [
        "akte",
        "E-Akte",
        "Akten führen, zeichnen und aussondern",
        "Business Applications",
        "95",
        "landesnetz",
    ],
    ["ablage", "Dateiablage", "Dateien mit anderen Behörden teilen", "Storage", "45", "internet"],
    [
        "anmeldung",
        "Anmeldedienst",
        "Ein Konto für alle Fachverfahren",
        "Identity",
        "120",
        "landesnetz",
    ],
    [
        "konferenz",
        "Videokonferenz",
        "Besprechungen mit bis zu 200 Personen",
        "Media",
        "60",
        "internet",
    ],
    [
        "webauftritt",
        "Webauftritt",
        "Barrierefreie Seiten mit Redaktionssystem",
        "Web",
        "30",
        "internet",
    ],
];

/// Soon enough to cause a warning.
const ENDS_IN: Duration = Duration::from_hours(40 * 24);

/// Takes screenshots of every page of `verbund ui`.
#[derive(Args, Clone)]
pub struct Options {
    /// Directory for the screenshots.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// axe.min.js of axe-core: each page is checked against WCAG 2.2 AA.
    #[arg(long, value_name = "FILE")]
    axe: Option<PathBuf>,
    /// Only pages whose name contains one of these texts, separated by commas.
    #[arg(long, value_name = "TEXT", default_value = "")]
    only: String,
    /// Only the screenshots of the manual: the first screen of the main pages.
    #[arg(long, conflicts_with = "only")]
    manual: bool,
}

/// Takes screenshots for one user after another.
struct Camera {
    browser: Browser,
    out: PathBuf,
    axe: Option<String>,
    only: String,
    pages: usize,
    found: usize,
}

impl Camera {
    /// Takes each page in both languages, light and dark, wide and narrow. `whose` is the prefix of
    /// the file names.
    async fn take(&mut self, ui: &Ui, whose: &str, pages: &[&str]) -> Result<()> {
        let names = pages.iter().map(|page| (*page, format!("{whose}{}", named(page))));
        let pages: Vec<_> = names
            .filter(|(_, name)| self.only.split(',').any(|part| name.contains(part)))
            .collect();
        if pages.is_empty() {
            return Ok(());
        }

        self.browser.visit(ui).await?;
        for language in ["de", "en"] {
            self.browser.go("/").await?;
            self.browser.click(&format!("[name=language][value={language}]")).await?;

            for (width, dark) in
                WIDTHS.into_iter().flat_map(|width| [(width, false), (width, true)])
            {
                self.browser.appear(width, dark).await?;
                for (page, name) in &pages {
                    self.browser.go(page).await?;
                    tokio::time::sleep(SETTLE).await;
                    let theme = if dark { "dark" } else { "light" };
                    let name = format!("{name}-{language}-{theme}-{width}.png");
                    std::fs::write(self.out.join(&name), self.browser.picture(true).await?)?;
                    self.check(&name).await?;
                }
            }
        }

        self.pages += pages.len();
        Ok(())
    }

    /// Prints and counts the problems that axe finds on the open page, in each of its tabs.
    async fn check(&mut self, name: &str) -> Result<()> {
        let Some(axe) = &self.axe else { return Ok(()) };
        let tabs =
            self.browser.run("return document.querySelectorAll('#frame-tabs a').length").await?;

        for tab in 0..tabs.as_u64().unwrap_or(0).max(1) {
            self.browser
                .run(&format!("document.querySelectorAll('#frame-tabs a')[{tab}]?.click()"))
                .await?;
            for problem in self.browser.barriers(axe).await? {
                println!("{name}, tab {tab}: {problem}");
                self.found += 1;
            }
        }
        Ok(())
    }

    /// Takes the screenshots of the manual.
    async fn take_for_manual(&self) -> Result<()> {
        for language in ["de", "en"] {
            self.browser.go("/").await?;
            self.browser.click(&format!("[name=language][value={language}]")).await?;
            for (width, page) in
                WIDTHS.into_iter().flat_map(|width| MAIN_PAGES.map(|page| (width, page)))
            {
                self.browser.appear(width, false).await?;
                self.browser.go(page).await?;
                tokio::time::sleep(SETTLE).await;
                let name = format!("{}-{language}-{width}.png", named(page));
                std::fs::write(self.out.join(name), self.browser.picture(false).await?)?;
            }
        }
        Ok(())
    }
}

pub async fn run(Options { out, axe, only, manual }: Options) -> Result<()> {
    std::fs::create_dir_all(&out)?;
    let axe = axe
        .map(|file| std::fs::read_to_string(&file).context(file.display().to_string()))
        .transpose()?;

    let pki_url = Some("http://pki.s1.example");
    let settings = Settings { coordinators: 3, threshold: 2, pki_url, ..Settings::default() };
    let mut federation = Federation::of(3, settings).await?;
    federation.simulate_clusters().await?;
    let operator = Operator::new(&federation, "ops", 0).await?;
    let names = ["bauantrag", "kfz-zulassung", "melderegister", "wohngeld"];
    let workloads = names.into_iter().map(|name| Workload::new(name, Mode::Parallel { copies: 1 }));
    let mut workloads = workloads.collect::<Result<Vec<_>>>()?;
    workloads.iter_mut().for_each(|one| one.spec.requirements.amounts.cpu_millis = 8_000);
    operator.settle_at(&federation, 2, &workloads).await?;
    furnish(&federation)?;
    let _serve = order(&Market(&federation))?;

    // Administrators see buttons that other users do not have.
    let ui = Ui::start(&federation.cli, "s1").await?;
    let browser = Browser::open(&federation.cli, &ui).await?;
    let cluster = federation.sites[0]
        .clusters
        .first()
        .map(|cluster| cluster.name.clone())
        .unwrap_or_default();
    browser.go("/workloads/melderegister").await?;
    browser.until("#runs", "ready").await?;

    // An outage leaves a timeline, and changes to review.
    federation.lose(2)?;
    browser.until("#timeline .axis li:last-child", "was ready").await?;
    federation.bring_back(2).await?;
    browser.until_gone("#frame-messages .alert").await?;

    let pages = [
        "/",
        "/workloads",
        "/new",
        "/offer",
        "/new?from=chart",
        "/todo",
        "/search?q=melde",
        "/administration",
        "/workloads/melderegister",
        "/workloads/melderegister/move?how=failover",
        "/workloads/melderegister/move?how=drill",
        "/workloads/melderegister/move?how=relocate",
        "/workloads/melderegister/drill",
        "/workloads/melderegister/outages",
        "/workloads/melderegister/secrets",
        "/workloads/melderegister/output",
        "/coordinators",
        "/sites",
        "/sites/s1",
        "/sites/s1/add-cluster",
        &format!("/clusters/{cluster}"),
        &format!("/clusters/{cluster}/drain"),
        "/people",
        "/people/o1",
        "/people/o1/admin",
        "/evidence",
        "/evidence/c5-s1",
        "/exceptions/nah",
        "/catalogue",
        "/catalogue?q=register",
        "/catalogue/geodaten",
        "/catalogue/postgresql",
        "/orders",
        "/orders/archiv-db",
        "/statements",
        "/exclusion",
        "/exclusion?site=s3",
        "/apply?kind=workloads&name=melderegister",
        "/record",
        "/resources",
        "/resources/keys",
        "/resources/workloads/melderegister",
        "/accessibility",
        "/nothing",
    ];

    let mut camera = Camera { browser, out, axe, only, pages: 0, found: 0 };
    if manual {
        return camera.take_for_manual().await;
    }
    camera.take(&ui, "", &pages).await?;
    let theirs = [
        "/",
        "/catalogue",
        "/statements",
        "/catalogue/postgresql",
        "/catalogue/postgresql/order?plan=s",
        "/orders/melde-db",
        "/orders/melde-db/change",
    ];
    camera.take(&Ui::start(&federation.cli, CUSTOMER).await?, "customer-", &theirs).await?;
    operator.apply(&federation, 0, &[failing()?]).await?;
    let pages = [
        "/workloads/elterngeld",
        "/workloads/elterngeld/pods",
        "/workloads/elterngeld/output?cluster=s3-1&pod=bescheide-3",
    ];
    camera.take(&Ui::start(&federation.cli, "s1").await?, "failing-", &pages).await?;
    lost_site(&mut federation, &operator, &mut camera).await?;
    rules(&federation, &mut camera).await?;
    exclusion(&federation, &mut camera).await?;

    let Camera { out, pages, found, .. } = camera;
    println!(
        "{}: {pages} pages, each in both languages, light and dark, wide and narrow",
        out.display()
    );
    ensure!(found == 0, "axe found {found} faults");
    Ok(())
}

/// Returns a workload with pods that run, crash, and lack their image.
fn failing() -> Result<Workload> {
    let mut workload =
        Workload::new("elterngeld", Mode::Parallel { copies: 1 })?.only_at(&["s1", "s3"])?;
    let web = workload.spec.manifests[0].to_value();
    let deployment = |(name, script, containers): (&str, &str, &[&str])| {
        let mut body: Value = serde_json::from_str(&web.to_string().replace("web", name))?;
        body["spec"]["replicas"] = if script.is_empty() { 2 } else { 1 }.into();

        let pod = &mut body["spec"]["template"];
        pod["metadata"]["annotations"] = json!({ "verbund.de/simulate": script });
        let container = |name: &&str| {
            let mut one = pod["spec"]["containers"][0].clone();
            (one["name"], one["image"]) =
                (json!(name), json!(format!("registry.example/{name}:2.4.1")));
            one
        };
        pod["spec"]["containers"] = containers.iter().map(container).collect();
        Ok(body)
    };

    let kinds: [(_, _, &[_]); 3] = [
        ("antrag", "", &["antrag", "proxy"]),
        ("bescheide", "crash", &["bescheide", "proxy"]),
        ("export", "fail", &["export"]),
    ];
    let mut all = kinds.into_iter().map(deployment).collect::<Result<Vec<Value>>>()?;
    all.push(
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "settings" } }),
    );

    workload.spec.manifests = serde_json::from_value(all.into())?;
    let amounts = &mut workload.spec.requirements.amounts;
    (amounts.cpu_millis, amounts.memory_bytes, amounts.pods) = (100, 256 << 20, 4);
    Ok(workload)
}

/// Takes an owner's pages while two workloads wait for a decision about a lost site.
async fn lost_site(
    federation: &mut Federation,
    operator: &Operator,
    camera: &mut Camera,
) -> Result<()> {
    let asks = |name: &str| -> Result<Workload> {
        let workload = Workload::new(name, Mode::Exclusive { fence: FenceLevel::Guard })?;
        Ok(workload.moved_by(FailoverAuthority::Ask, 30))
    };
    let workloads = [asks("gewerbe")?, asks("standesamt")?];
    operator.settle_at(federation, 2, &workloads).await?;

    let mut placements = Placements::follow(federation, 0, &operator.author).await?;
    federation.lose(2)?;
    let both_wait = |all: &All| {
        let waiting = all.values().filter(|one| one.waiting == Some(Waiting::Person));
        ensure!(waiting.count() >= workloads.len(), "{all:?}");
        Ok(())
    };
    placements.until("workloads that wait for a decision", LOSS_TIMEOUT, both_wait).await?;

    let pages = [
        "/",
        "/sites/s3/failover",
        "/workloads/gewerbe/outages",
        "/workloads/melderegister#outages",
    ];
    camera.take(&Ui::start(&federation.cli, "s1").await?, "lost-", &pages).await?;
    federation.bring_back(2).await
}

/// Takes a coordinator's pages with the few rules of the demo, and then with the default rules.
async fn rules(federation: &Federation, camera: &mut Camera) -> Result<()> {
    let (cli, file) = (&federation.cli, federation.cli.path("rules.yaml").display().to_string());
    (0..federation.sites.len()).try_for_each(|site| federation.advertise_api(site))?;

    for (whose, rules) in RULES {
        std::fs::write(&file, rules)?;
        let said = cli.say(&["--context", "coordinator-1", "apply", "-f", &file])?;
        let proposal = said.err.split_whitespace().last().context("a proposal")?;
        cli.run(&["--context", "coordinator-2", "approve", proposal, "--yes"])?;

        for site in &federation.sites {
            let (name, cluster) = (site.name.as_str(), site.clusters[0].name.as_str());
            for subject in [["--site", name], ["--cluster", cluster]] {
                cli.run_to(
                    &[&["--context", name, "check", "--now"][..], &subject].concat(),
                    &[0, 3, 4],
                )?;
            }
        }
        let pages = ["/", "/rules", "/rules/cluster/s1-1"];
        camera.take(&Ui::start(cli, "coordinator-1").await?, whose, &pages).await?;
    }
    Ok(())
}

/// Takes the pages of two coordinators, from the first signature of an exclusion on, and pages of
/// their other decisions.
async fn exclusion(federation: &Federation, camera: &mut Camera) -> Result<()> {
    let first = Ui::start(&federation.cli, "coordinator-1").await?;
    let second = Ui::start(&federation.cli, "coordinator-2").await?;
    federation.register_sealing_keys()?;

    let proposed = || {
        let (said, _) = federation.draw_up(2, &[])?;
        let proposal = serde_json::from_str::<Value>(&said.out)?["proposal"].clone();
        Ok::<_, anyhow::Error>(proposal.as_str().with_context(|| format!("{said:?}"))?.to_owned())
    };

    let (signed, other) = (proposed()?, proposed()?);
    let (page, void) = (format!("/proposals/{signed}"), format!("/proposals/{other}"));
    camera.take(&first, "signed-", &[&page]).await?;

    // Some actions are only on the pages of coordinators.
    let theirs = [
        "/",
        &page,
        "/exclusion",
        "/coordinators",
        "/sites/s1",
        "/people/o1",
        "/evidence/c5-s1",
        "/exceptions/nah",
    ];
    camera.take(&second, "waiting-", &theirs).await?;

    federation.cli.run_to(&["--context", "coordinator-2", "approve", &signed, "--yes"], &[0, 4])?;
    let task = [
        "create",
        "task",
        "bsi",
        "--summary",
        "Das BSI benachrichtigen",
        "--due",
        "3d",
        "--directive",
        "1",
    ];
    federation.cli.run(&[&["--context", "coordinator-1"][..], &task].concat())?;

    camera.take(&second, "in-force-", &[&page, "/directives/1", "/tasks/bsi"]).await?;
    camera.take(&second, "void-", &[&void]).await?;

    // The excluded site could open the credentials of the customer's order.
    let customer = Ui::start(&federation.cli, CUSTOMER).await?;
    camera.take(&customer, "exposed-", &["/", "/orders/melde-db"]).await
}

/// Creates content for pages that would otherwise be empty.
fn furnish(federation: &Federation) -> Result<()> {
    let cli = &federation.cli;
    Market(federation).open()?;
    Market(federation).run("s1", "update org o1 --display-name Landesrechenzentrum")?;
    let end = SystemTime::now().duration_since(UNIX_EPOCH)? + ENDS_IN;
    let end = verbund_model::instant::rfc3339(u64::try_from(end.as_millis())?);
    let file = cli.path("furniture.yaml");
    std::fs::write(&file, FURNITURE.replace("END", &end))?;
    cli.run(&["--context", "s1", "apply", "-f", &file.display().to_string()])?;

    for [name, title, summary, category, euros, network] in OFFERS {
        let offer = ENTRY
            .replace("postgresql", name)
            .replace("title: PostgreSQL", &format!("title: {title}"));
        let offer = offer.replace("Datenbank für Fachverfahren mit täglicher Sicherung", summary);
        let offer = offer.replace("Databases", category).replace("landesnetz", network);
        std::fs::write(&file, offer.replace("\"80\"", &format!("\"{euros}\"")))?;
        cli.run(&["--context", "s1", "apply", "--org", "o1", "-f", &file.display().to_string()])?;
    }

    let reason = "Das zweite Rechenzentrum im Norden ist noch im Bau.";
    let exception =
        ["create", "exception", "nah", "--workload", "melderegister", "--reason", reason];
    cli.run(&[&["--context", "s1"][..], &exception].concat()).map(drop)
}

/// Places an order that becomes active, and one that waits for approval. Returns the process that
/// delivers them.
fn order(market: &Market<'_>) -> Result<Process> {
    let serve = market.serve(TEMPLATE, DELIVERY)?;
    market.run(CUSTOMER, "create order-key")?;
    market.order(ORDER)?;
    market.order(&ORDER.replace("melde-db", "archiv-db").replace("plan: s", "plan: m"))?;
    market.until_state("melde-db", "active").map(|_| serve)
}

/// Returns the file name for a page. Digests are left out, because they differ between runs.
fn named(page: &str) -> String {
    let page = if page.starts_with("/proposals/") { "/proposal" } else { page };
    let name: String =
        page.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).collect();
    let name = name.trim_matches('-');
    if name.is_empty() { "overview".to_owned() } else { name.to_owned() }
}
