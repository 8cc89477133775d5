//! `verbund create finding`, `verbund get findings` and `verbund describe finding`: weaknesses of
//! sites. Details that help an attacker are sealed before they leave this process. Only the sites
//! for which they were sealed can open them.

use std::collections::BTreeSet;
use std::io::{IsTerminal as _, stdout};
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, read_all};
use verbund_keys::secret::{SealingContext, What};
use verbund_keys::{SecretValues, SiteKeys, open_secret, seal_secret};
use verbund_model::resource::{ReportedFinding, Sealed, Site};
use verbund_model::view::Kind;
use verbund_model::{Command, FindingName, SiteName};
use verbund_operations::changes::change;
use verbund_operations::resource::none;
use verbund_operations::workloads::secret::{recipients, values};
use verbund_site::local_site::{keys_directory, own_site};
use verbund_site::unlocking::Unlocking;
use verbund_texts::{listed, t};
use verbund_view::{Table, clean_line};

use crate::app::App;
use crate::cli::Confirm;
use crate::output::{Format, print, print_bytes};
use crate::resources::get::{print_list, print_one};

/// The key of the sealed details. Keys are not encrypted, and a file's name could reveal too much.
const DETAILS: &str = "details";

/// `finding`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum FindingCommand {
    List,
    Show {
        #[arg(value_name = "FINDING")]
        name: FindingName,
    },
    Open(FindingOpen),
    Delete {
        #[arg(value_name = "FINDING")]
        name: FindingName,
        #[command(flatten)]
        confirm: Confirm,
    },
}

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

/// `finding open`
#[derive(Args, Clone)]
pub struct FindingOpen {
    #[arg(value_name = "FINDING")]
    pub name: FindingName,
    #[arg(long, value_name = "DIR")]
    pub data_dir: PathBuf,
}

pub async fn run(app: &App, command: FindingCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        FindingCommand::List => list(app, &client).await,
        FindingCommand::Show { name } => show(app, &client, &name).await,
        FindingCommand::Open(open) => self::open(app, &client, &open).await,
        FindingCommand::Delete { name, confirm } => {
            let what = format!("findings/{name}");
            app.confirm(&t!("confirm-delete", what = what.as_str()), confirm.yes)?;
            app.change(
                &client,
                change(t!("about-delete", what = what), Command::DeleteFinding { name }),
            )
            .await
        }
    }
}

pub async fn create_finding(app: &App, finding: CreateFinding) -> Result<Exit, Failure> {
    let client = app.client()?;
    report(app, &client, finding).await
}

async fn report(app: &App, client: &Client, report: CreateFinding) -> Result<Exit, Failure> {
    let sealed = match &report.details {
        Some(file) => Some(seal(client, &report, file).await?),
        None => None,
    };
    let CreateFinding { name, site, summary, .. } = report;
    let about = t!("about-finding", name = name.to_string(), site = site.to_string());
    let finding = ReportedFinding { name, site, summary, sealed };
    app.change(client, change(about, Command::ReportFinding { finding })).await
}

/// Seals the details for the affected site and the named ones.
async fn seal(client: &Client, report: &CreateFinding, details: &Path) -> Result<Sealed, Failure> {
    let mut values = SecretValues::default();
    values.insert(DETAILS.to_owned(), values::bytes(details)?);
    let sites: Vec<_> = std::iter::once(&report.site).chain(&report.sites).cloned().collect();
    let to = recipients::named(client, &sites).await?;
    crate::workloads::secret::recipients::show(&to);
    let what = What::Finding { site: &report.site, name: &report.name, summary: &report.summary };
    // The federation comes from the context, not from the answer of a daemon.
    Ok(seal_secret(
        &SealingContext { federation: &client.context().federation, what, revision: 1 },
        &values,
        &to,
    )?)
}

/// Lists all findings, with the former members that know the details. Those weaknesses must be
/// fixed first.
async fn list(app: &App, client: &Client) -> Result<Exit, Failure> {
    let is_table = app.output.format() == Format::Table;
    let findings: Vec<ReportedFinding> =
        if is_table { read_all(client, Kind::Finding).await? } else { Vec::new() };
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

async fn find(client: &Client, name: &FindingName) -> Result<ReportedFinding, Failure> {
    let read = client.get(Kind::Finding, name.as_str()).await?;
    from_resource(&read.ok_or_else(|| none(Kind::Finding, name.as_str()))?.value)
}

async fn show(app: &App, client: &Client, name: &FindingName) -> Result<Exit, Failure> {
    if app.output.format() != Format::Table {
        return print_one(app, client, Kind::Finding, name.as_str()).await;
    }
    let finding = find(client, name).await?;
    let mut table = Table::plain();
    table.fact(t!("column-site"), finding.site.to_string());
    table.fact(t!("column-recipients"), listed(recipients_of(&finding)));
    table.fact(t!("column-summary"), finding.summary);
    print(&table.render())?;
    Ok(Exit::Ok)
}

/// Prints the details. Decrypts them in this process, with the site's sealing key.
async fn open(app: &App, client: &Client, open: &FindingOpen) -> Result<Exit, Failure> {
    let site = own_site(client, &open.data_dir).await?.name;
    let ReportedFinding { name, site: about, summary, sealed } = find(client, &open.name).await?;
    let Some(sealed) = sealed else {
        return Err(Failure::new(t!("finding-no-details", name = name.to_string())));
    };
    let keys = keys_directory(&open.data_dir);
    let keys = SiteKeys::open(&keys, Unlocking::to_open(app.passphrase(), &keys)?.access())?;
    let what = What::Finding { site: &about, name: &name, summary: &summary };
    let context = SealingContext {
        federation: &client.context().federation,
        what,
        revision: sealed.revision,
    };
    let values = open_secret(&*keys.opener_of(&sealed), &site, &context, &sealed)?;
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
