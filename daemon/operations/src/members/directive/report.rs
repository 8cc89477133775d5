//! Reports on exclusions, from the audit log and from what the sites know.

use std::fs::File;
use std::io::{BufReader, Seek as _};
use std::time::{Duration, Instant};

use verbund_api::port::DirectiveView;
use verbund_audit::Options;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_identity::Directive;
use verbund_keys::AwsVerifier;
use verbund_model::Hash;
use verbund_texts::t;

use crate::audit::exclusion::{self, Exclusion};
use crate::audit::{ExportKind, download, failure};
use crate::documents::prefix::HashPrefix;

/// How long to wait until a majority of sites has signed a new record.
const SIGNING_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

pub struct Report {
    pub exclusion: Exclusion,
    /// The directive at the client's site, with its receipts.
    pub view: Option<DirectiveView>,
}

impl Report {
    /// Reads the audit log of the client's site. `wanted` is a number or a hash. Fails if the log
    /// does not contain the exclusion.
    pub async fn of(client: &Client, wanted: &str) -> Result<Self, Failure> {
        let end = Instant::now() + SIGNING_TIMEOUT;
        loop {
            match Self::now(client, wanted).await? {
                Some(report) => return Ok(report),
                None if Instant::now() < end => tokio::time::sleep(POLL_INTERVAL).await,
                None => return Err(none(wanted, Some(false))),
            }
        }
    }

    /// Returns `None` if the exclusion is in force, but a majority of sites has not signed its
    /// record yet. They do so a moment after it was written.
    async fn now(client: &Client, wanted: &str) -> Result<Option<Self>, Failure> {
        let view = held(client, wanted).await?;
        let named = view.as_ref().map_or_else(|| wanted.to_owned(), |view| view.hash.to_string());
        let mut file = tempfile::tempfile()?;
        download(client, ExportKind::Log { to: None }, &mut file).await?;
        file.rewind()?;
        let options = Options { federation: Some(client.context().federation), at_least: None };
        // Verifying a long log takes a while, and the page must keep answering.
        let exclusion = tokio::task::spawn_blocking(move || read(file, &options, &named)).await??;
        let is_other = view.as_ref().map(|view| !view.order.is_exclusion());
        match exclusion {
            Some(exclusion) => Ok(Some(Self { exclusion, view })),
            None if is_other == Some(false) => Ok(None),
            None => Err(none(wanted, is_other)),
        }
    }

    /// Reads an export alone.
    pub fn of_export(export: File, wanted: &str) -> Result<Self, Failure> {
        let exclusion = read(export, &Options::default(), wanted)?;
        Ok(Self { exclusion: exclusion.ok_or_else(|| none(wanted, None))?, view: None })
    }
}

/// Returns the exclusion with this number or hash, if the export contains it.
fn read(export: File, options: &Options, wanted: &str) -> Result<Option<Exclusion>, Failure> {
    let (number, prefix) = (wanted.parse::<u64>().ok(), wanted.parse::<HashPrefix>().ok());
    let fits = |directive: &Directive, hash: &Hash| match &prefix {
        Some(prefix) => prefix.fits(&hash.to_string()),
        None => number == Some(directive.number),
    };
    exclusion::read(BufReader::new(export), options, &AwsVerifier, &fits)
        .map_err(|bad| failure(&bad))
}

/// Returns the failure if there is nothing to report. `is_other` is true if the site's directive is
/// not an exclusion, and `None` if the site has no such directive.
fn none(wanted: &str, is_other: Option<bool>) -> Failure {
    match is_other {
        Some(true) => Failure::new(t!("report-recovery", directive = wanted)),
        Some(false) => Failure::new(t!("report-not-yet", directive = wanted))
            .remedy(t!("report-not-yet-remedy")),
        None => {
            Failure::new(t!("report-none", directive = wanted)).remedy(t!("directive-none-remedy"))
        }
    }
}

/// Returns the site's directive with this number or hash. The first digits of a hash are enough.
pub async fn held(client: &Client, wanted: &str) -> Result<Option<DirectiveView>, Failure> {
    match wanted.parse::<HashPrefix>() {
        Ok(prefix) if prefix.whole().is_none() => {
            let mut fitting = client.directives().await?;
            fitting.retain(|view| prefix.fits(&view.hash.to_string()));
            Ok(fitting.pop().filter(|_| fitting.is_empty()))
        }
        _ => client.directive(wanted).await,
    }
}
