//! `verbund create finding`, `verbund get findings` and `verbund describe finding`: weaknesses of
//! sites.

use std::collections::BTreeSet;
use std::io::{IsTerminal as _, stdout};
use std::path::{Path, PathBuf};

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_all};
use verbund_model::resource::{ReportedFinding, Site};
use verbund_model::view::Kind;
use verbund_model::{FindingName, SiteName};
use verbund_operations::members::finding::{self, Request, find};
use verbund_texts::{listed, t};
use verbund_view::{Table, clean_line};

use crate::app::App;
use crate::output::{print, print_bytes};
use crate::resources::get::print_list;

/// `create finding`
#[derive(Args, Clone)]
pub struct CreateFinding {
    #[arg(value_name = "FINDING")]
    pub name: FindingName,
    #[arg(long, value_name = "SITE")]
    pub site: SiteName,
    #[arg(long, value_name = "TEXT")]
    pub summary: String,
    #[arg(long, value_name = "FILE")]
    pub details: Option<PathBuf>,
    #[arg(long = "to", value_name = "SITE", requires = "details")]
    pub sites: Vec<SiteName>,
}

pub async fn create_finding(app: &App, args: CreateFinding) -> Result<Exit, Failure> {
    let CreateFinding { name, site, summary, details, sites } = args;
    let client = app.client()?;

    let request = Request { name, site, summary, details, readers: sites };
    let (report, recipients) = finding::report(&client, request).await?;
    if let Some(recipients) = &recipients {
        crate::workloads::secret::recipients::show(recipients);
    }
    app.change(&client, report).await
}

/// Lists all findings, with the former members that know the details. Those weaknesses must be
/// fixed first.
pub async fn list(app: &App, client: &Client) -> Result<Exit, Failure> {
    let findings: Vec<ReportedFinding> = read_all(client, Kind::Finding).await?;
    if findings.is_empty() {
        return print_list(app, client, Kind::Finding).await;
    }

    let sites: Vec<Site> = read_all(client, Kind::Site).await?;
    let gone: BTreeSet<&SiteName> =
        sites.iter().filter(|site| !site.standing.is_member()).map(|s| &s.name).collect();

    let mut table = Table::new(vec![
        t!("column-name"),
        t!("column-site"),
        t!("column-summary"),
        t!("column-recipients"),
        t!("column-known-to-excluded"),
    ]);
    for finding in &findings {
        let recipients: Vec<&SiteName> = recipients_of(finding).collect();
        table.row(vec![
            finding.name.to_string(),
            finding.site.to_string(),
            finding.summary.clone(),
            listed(&recipients),
            listed(recipients.iter().filter(|site| gone.contains(*site))),
        ]);
    }
    print(&table.render())?;
    Ok(Exit::Ok)
}

fn recipients_of(finding: &ReportedFinding) -> impl Iterator<Item = &SiteName> {
    finding.sealed.iter().flat_map(|sealed| sealed.recipients.keys())
}

pub async fn show(client: &Client, name: &FindingName) -> Result<Exit, Failure> {
    let finding = find(client, name).await?;
    let mut table = Table::plain();
    table.fact(t!("column-site"), finding.site.to_string());
    table.fact(t!("column-recipients"), listed(recipients_of(&finding)));
    table.fact(t!("column-summary"), finding.summary);
    print(&table.render())?;
    Ok(Exit::Ok)
}

/// Prints the details.
pub async fn open(app: &App, name: &FindingName, data_dir: &Path) -> Result<Exit, Failure> {
    let client = app.client()?;
    let values = verbund_site::finding::open(&client, name, data_dir, app.passphrase()).await?;
    for (_, details) in values.iter() {
        write(details)?;
    }
    Ok(Exit::Ok)
}

/// Writes the details unchanged to a file or pipe. For a terminal, removes control characters,
/// because another site wrote them.
fn write(details: &[u8]) -> Result<(), Failure> {
    if !stdout().is_terminal() {
        return print_bytes(details);
    }
    let text = std::str::from_utf8(details).map_err(|_| Failure::usage(t!("finding-no-text")))?;
    print(&text.lines().map(|line| clean_line(line) + "\n").collect::<String>())
}
