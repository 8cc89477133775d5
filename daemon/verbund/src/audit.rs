//! `verbund audit`: lists, exports and verifies the audit log.

mod list;
mod outage;
pub mod report;

use std::io::{BufReader, Write as _};
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};
use verbund_audit::{Anchored, Options, Report, verify};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::AwsVerifier;
use verbund_keys::files::is_free;
use verbund_model::{FederationId, Hash};
use verbund_operations::audit::{ExportKind, export, failure, open, verified};
use verbund_operations::documents::duration::Span;
use verbund_site::backup::check_members;
use verbund_texts::{age, local, t, utc};
use verbund_view::Table;

use self::list::AuditList;
use self::report::AuditReport;
use crate::app::App;

/// `audit`
#[derive(Subcommand)]
pub enum AuditCommand {
    List(AuditList),
    Export(AuditExport),
    Verify(AuditVerify),
    Report(AuditReport),
}

/// `audit export`
#[derive(Args, Clone)]
pub struct AuditExport {
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    #[arg(long, value_name = "INDEX")]
    pub to: Option<u64>,
}

/// `audit verify`
#[derive(Args, Clone)]
pub struct AuditVerify {
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    #[arg(long, value_name = "HASH")]
    pub federation: Option<FederationId>,
    #[arg(long, value_name = "HASH")]
    pub members: Option<Hash>,
    #[arg(long, value_name = "INDEX")]
    pub at_least: Option<u64>,
    #[arg(long, value_name = "TIME")]
    pub max_age: Option<Span>,
}

pub async fn run(app: &App, command: AuditCommand) -> Result<Exit, Failure> {
    match command {
        AuditCommand::List(args) => list::run(app, &args).await,
        AuditCommand::Export(export) => write(app, &export).await,
        AuditCommand::Verify(args) => check(app, &args),
        AuditCommand::Report(args) => report::run(app, &args).await,
    }
}

async fn write(app: &App, args: &AuditExport) -> Result<Exit, Failure> {
    let report = fetch(app, &args.out, ExportKind::Log { to: args.to }).await?;
    show_beside(app, &args.out, &report)?;
    Ok(match shorter(args.to, report.head.index) {
        None => Exit::Ok,
        Some(warning) => {
            say(&format!("{}: {warning}", t!("warning-prefix")));
            Exit::Warnings
        }
    })
}

/// Fails if the file exists, so that nothing is overwritten.
pub fn not_there(out: &Path) -> Result<(), Failure> {
    if !is_free(out) {
        let path = out.display().to_string();
        return Err(
            Failure::usage(t!("audit-exists", path = path)).remedy(t!("keys-exists-remedy"))
        );
    }
    Ok(())
}

/// Writes an export, which gets a manifest if it is a backup. Ctrl-C cancels it.
pub async fn fetch(app: &App, out: &Path, kind: ExportKind) -> Result<Report, Failure> {
    let to_stdout = out == Path::new("-");
    if !to_stdout {
        not_there(out)?;
    }

    let client = app.client()?;
    // This may ask for a passphrase, and the user may cancel that. So no file is created before a
    // site has answered.
    client.status().await?;

    let mut broken_off = signal(SignalKind::interrupt())?;
    let made = async {
        if to_stdout {
            let (file, report) = verified(&client, kind, &std::env::temp_dir()).await?;
            return Ok((Some(file.reopen()?), report));
        }
        Ok::<_, Failure>((None, export(&client, kind, out).await?))
    };
    let (whole, report) = tokio::select! {
        // A complete export is not cancelled.
        biased;
        made = made => made?,
        _ = broken_off.recv() => return Err(Failure::new(t!("audit-broken-off"))),
    };

    if let Some(mut whole) = whole {
        let mut to = std::io::stdout().lock();
        // A closed pipe is an error, too, because half a backup is useless.
        let written = std::io::copy(&mut whole, &mut to).and_then(|_| to.flush());
        written.map_err(|error| {
            Failure::new(t!("audit-broken", reason = verbund_errors::chain(&error)))
        })?;
        return Ok(report);
    }

    say(&t!("audit-written", path = out.display().to_string()));
    Ok(report)
}

/// Returns a warning if an export ends before the wanted index. It ends at the last entry that a
/// majority of sites has signed.
fn shorter(wanted: Option<u64>, ends: u64) -> Option<String> {
    wanted
        .filter(|wanted| ends < *wanted)
        .map(|wanted| t!("audit-shorter", ends = ends, wanted = wanted))
}

fn check(app: &App, args: &AuditVerify) -> Result<Exit, Failure> {
    let report = read(args)?;
    show(app, &report)?;
    judge(args, &report)
}

/// Verifies a file. Fails with the first error in it.
pub fn read(args: &AuditVerify) -> Result<Report, Failure> {
    let options = Options { federation: args.federation, at_least: args.at_least };
    let verified = if args.file == Path::new("-") {
        verify(std::io::stdin().lock(), &options, &AwsVerifier)
    } else {
        verify(BufReader::new(open(&args.file)?), &options, &AwsVerifier)
    };
    let report = verified.map_err(|bad| failure(&bad))?;
    check_members(&report, args.members)?;
    Ok(report)
}

/// Prints warnings about a valid export. Fails if it is too old.
pub fn judge(args: &AuditVerify, report: &Report) -> Result<Exit, Failure> {
    let mut exit = Exit::Ok;
    let mut warn = |text: String| {
        say(&format!("{}: {text}", t!("warning-prefix")));
        exit = Exit::Warnings;
    };

    if args.federation.is_none() {
        warn(t!("audit-no-federation"));
    }
    if report.is_short && args.members.is_none() {
        warn(t!("backup-no-members"));
    }
    if let Anchored::Head(head) = report.anchored
        && !report.is_short
    {
        warn(t!("audit-anchor-head", index = head.index));
    }
    for (node, index) in &report.dissent {
        warn(t!("audit-dissent", node = node.to_string(), index = *index));
    }

    let old = verbund_client::now().saturating_sub(made(report));
    if args.max_age.is_some_and(|limit| old > limit.millis()) {
        return Err(Failure::new(t!("audit-old", age = age(old)))
            .remedy(t!("audit-old-remedy"))
            .exit_with(Exit::CheckFailed));
    }
    Ok(exit)
}

/// Returns when the export was created. If there were no changes for a week, today's backup ends
/// with an old entry, but is complete. So the manifest of a backup contains its own time. For other
/// exports, only the time of the last entry is known.
fn made(report: &Report) -> u64 {
    report.manifest.as_ref().map_or(report.time, |manifest| manifest.made.max(report.time))
}

/// Prints a report, unless the export itself went to standard output.
pub fn show_beside(app: &App, out: &Path, report: &Report) -> Result<(), Failure> {
    if out == Path::new("-") { Ok(()) } else { show(app, report) }
}

pub fn show(app: &App, report: &Report) -> Result<(), Failure> {
    let anchored = match report.anchored {
        Anchored::Genesis => json!("genesis"),
        Anchored::Head(head) => json!({ "head": head }),
    };
    let old = verbund_client::now().saturating_sub(report.time);
    let value = json!({
        "federation": report.federation,
        "name": report.name,
        "anchoredTo": anchored,
        "records": report.records,
        "head": report.head,
        "time": utc(report.time),
        "cryptoProfile": report.crypto,
        "ageMs": old,
        "signedBy": report.signed_by,
        "sites": report.sites,
        "manifest": report.manifest,
        "short": report.is_short,
        "members": report.members,
    });

    app.output.value(&value, || {
        let mut table = Table::plain();
        table.fact(t!("column-federation"), format!("{} ({})", report.name, report.federation));
        let anchor = match report.anchored {
            Anchored::Genesis => t!("audit-genesis"),
            Anchored::Head(head) => {
                t!("audit-head", index = head.index, chain = head.chain.to_string())
            }
        };
        table.row(vec![t!("audit-anchored"), anchor]);
        table.row(vec![t!("audit-records"), report.records.to_string()]);
        table.row(vec![t!("audit-end"), format!("{} ({})", report.head.index, local(report.time))]);
        table.row(vec![t!("audit-age"), age(old)]);
        table.row(vec![t!("audit-crypto"), report.crypto.to_string()]);
        table.row(vec![t!("audit-chain"), report.head.chain.to_string()]);

        let sites = report.signed_by.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        let (signed, all) = (report.signed_by.len(), report.sites);
        table.row(vec![
            t!("audit-signed"),
            t!("audit-signed-value", signed = signed, all = all, sites = sites),
        ]);
        table.row(vec![t!("backup-members"), report.members.to_string()]);

        let Some(manifest) = &report.manifest else {
            return t!("audit-good") + "\n" + &table.render();
        };
        let (site, node, made) =
            (manifest.site.to_string(), manifest.node.to_string(), local(manifest.made));
        table.row(vec![
            t!("backup-made"),
            t!("backup-made-value", site = site, node = node, made = made),
        ]);
        table.row(vec![t!("backup-digest"), manifest.sha256.to_string()]);
        t!("backup-good") + "\n" + &table.render()
    })
}

#[cfg(test)]
mod tests {
    use verbund_audit::Bad;

    use super::*;

    #[test]
    fn shortened_export_gives_a_warning() {
        assert_eq!(shorter(None, 7), None);
        assert_eq!(shorter(Some(7), 7), None);
        let text = shorter(Some(99_999), 7).unwrap();
        assert!(text.contains('7') && text.contains("99"), "{text}");
    }

    #[test]
    fn backup_age_counts_from_its_creation() {
        let (week, day) = (7 * 86_400_000, 86_400_000);
        let (now, site) =
            (verbund_client::now(), "nord".parse::<verbund_model::SiteName>().unwrap());
        let head = verbund_identity::Head { index: 7, chain: Hash([1; 32]), state: Hash([2; 32]) };
        let federation = FederationId(Hash([1; 32]));

        let report = |made: Option<u64>| Report {
            federation,
            name: site.clone(),
            anchored: Anchored::Genesis,
            records: 7,
            head,
            time: now - week,
            crypto: 1,
            signed_by: [site.clone()].into(),
            sites: 1,
            dissent: Vec::new(),
            is_short: false,
            members: Hash([4; 32]),
            content_keys: [].into(),
            manifest: made.map(|made| verbund_identity::BackupManifest {
                v: 1,
                federation,
                generation: 0,
                site: site.clone(),
                node: verbund_model::NodeId(1),
                head,
                time: now - week,
                made,
                bytes: 1,
                sha256: Hash([3; 32]),
            }),
        };

        let args = AuditVerify {
            file: "x".into(),
            federation: Some(federation),
            members: None,
            at_least: None,
            max_age: Some("2d".parse().unwrap()),
        };

        assert_eq!(
            judge(&args, &report(Some(now - day))).unwrap(),
            Exit::Ok,
            "a backup without changes for a week is still new"
        );
        assert!(judge(&args, &report(Some(now - 3 * day))).is_err());
        assert!(judge(&args, &report(None)).is_err());
    }

    #[test]
    fn wrong_federation_is_not_reported_as_damage() {
        let (found, wanted) = (FederationId(Hash([1; 32])), FederationId(Hash([2; 32])));
        let text = failure(&Bad::Federation { found, wanted }).to_string();
        assert!(text.contains(&found.to_string()) && text.contains(&wanted.to_string()), "{text}");
        assert!(!text.contains(&t!("audit-first-bad", index = 0_u64)), "{text}");
        assert!(
            failure(&Bad::Missing { wanted: 3, found: 4 })
                .to_string()
                .contains(&t!("audit-first-bad", index = 3_u64))
        );
    }
}
