//! Reads a site's export of the audit log, and verifies it before anything is shown.

use std::fs::File;
use std::io::{BufReader, Seek as _, Write};
use std::path::Path;
use std::sync::Arc;

use http_body_util::BodyExt as _;
use tempfile::NamedTempFile;
use tokio::sync::Mutex;
use verbund_audit::{Bad, Content, Options, Report, verify};
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_identity::Head;
use verbund_keys::AwsVerifier;
use verbund_keys::files::is_free;
use verbund_machine::AuditRecord;
use verbund_model::Hash;
use verbund_texts::t;

use super::listing::{EntrySelector, Listed};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportKind {
    /// The audit log up to an index, or up to the newest entry.
    Log { to: Option<u64> },
    /// The whole audit log, with a manifest.
    Backup,
    /// The signed state, with a manifest.
    ShortBackup,
}

/// Writes an export as it arrives. Fails if the transfer breaks off.
pub async fn download(
    client: &Client,
    kind: ExportKind,
    out: &mut impl Write,
) -> Result<(), Failure> {
    let body = match kind {
        ExportKind::Log { to } => client.audit_export(to, false).await,
        ExportKind::Backup => client.audit_export(None, true).await,
        ExportKind::ShortBackup => client.short_backup().await,
    };
    copy(body?, out).await
}

async fn copy(mut body: hyper::body::Incoming, out: &mut impl Write) -> Result<(), Failure> {
    while let Some(frame) = body.frame().await {
        let broken = |error: hyper::Error| {
            Failure::new(t!("audit-broken", reason = verbund_client::failure::chain(&error)))
        };
        if let Ok(bytes) = frame.map_err(broken)?.into_data() {
            out.write_all(&bytes)?;
        }
    }
    Ok(())
}

/// Writes a verified export to `out`, with or without the manifest of a backup. It is written to a
/// temporary file beside `out` first, so an interrupted export leaves no partial file.
pub async fn export(client: &Client, kind: ExportKind, out: &Path) -> Result<Report, Failure> {
    let parent =
        out.parent().filter(|p| !p.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."));
    let (file, report) = verified(client, kind, parent).await?;
    file.as_file().sync_all()?;
    if is_free(out) && out.exists() {
        std::fs::remove_file(out)?;
    }
    file.persist_noclobber(out).map_err(|error| Failure::internal(error.error))?;
    Ok(report)
}

/// Returns a temporary file in `directory` with a complete and verified export.
pub async fn verified(
    client: &Client,
    kind: ExportKind,
    directory: &Path,
) -> Result<(NamedTempFile, Report), Failure> {
    let mut file =
        tempfile::Builder::new().prefix(".export-").tempfile_in(directory).map_err(|error| {
            // The error's own text is in English and names the temporary file.
            let reason = verbund_errors::io(&error.kind().into());
            Failure::new(t!(
                "file-unwritable",
                path = directory.display().to_string(),
                reason = reason
            ))
        })?;
    download(client, kind, &mut file).await?;

    let options = Options { federation: Some(client.context().federation), at_least: None };
    let report = verify(BufReader::new(file.reopen()?), &options, &AwsVerifier)
        .map_err(|bad| failure(&bad))?;
    Ok((file, report))
}

pub fn open(path: &Path) -> Result<File, Failure> {
    File::open(path).map_err(|error| {
        let path = path.display().to_string();
        Failure::new(t!("file-unreadable", path = path, reason = verbund_errors::chain(&error)))
    })
}

/// Returns the failure for an export that did not pass verification.
#[must_use]
pub fn failure(bad: &Bad) -> Failure {
    let failure = Failure::new(bad.to_string()).exit_with(Exit::CheckFailed);
    match (bad.first_record(), bad) {
        (Some(index), _) => failure.remedy(t!("audit-first-bad", index = index)),
        (
            None,
            Bad::Genesis { .. }
            | Bad::Start { .. }
            | Bad::Head { .. }
            | Bad::Manifest { .. }
            | Bad::End { .. },
        ) => failure.remedy(t!("audit-damaged-remedy")),
        (None, _) => failure,
    }
}

/// The audit log as it was last read, so that reading it again costs little.
#[derive(Default)]
pub struct RecordCache(Mutex<Option<Arc<Listed>>>);

impl RecordCache {
    /// Returns the log up to a place in it, or all of it. If the cached part ends before that
    /// place, only the newer entries are read and verified. Fails if the log cannot be read or
    /// verified.
    pub(super) async fn read(
        &self,
        client: &Client,
        to: Option<EntrySelector>,
    ) -> Result<Arc<Listed>, Failure> {
        let mut cache = self.0.lock().await;
        if let Some(listed) = cache.as_ref()
            && (to.is_some_and(|to| listed.reaches(to))
                || client.status().await?.applied <= listed.report.head.index)
        {
            return Ok(Arc::clone(listed));
        }
        if let Some(listed) = continued(client, &mut cache).await {
            return Ok(listed);
        }

        let mut file = tempfile::tempfile()?;
        download(client, ExportKind::Log { to: None }, &mut file).await?;
        file.rewind()?;

        let options = Options { federation: Some(client.context().federation), at_least: None };
        // Verifying a long log takes a while, and the page must keep answering.
        let read = tokio::task::spawn_blocking(move || listed(file, &options)).await?;
        let listed = Arc::new(read.map_err(|bad| failure(&bad))?);
        *cache = Some(Arc::clone(&listed));
        Ok(listed)
    }
}

/// Extends the cached log by the entries written since. Returns `None` if nothing is cached, or if
/// that fails, as after a recovery. The whole log must then be read.
async fn continued(client: &Client, cache: &mut Option<Arc<Listed>>) -> Option<Arc<Listed>> {
    let head = cache.as_ref()?.report.head;
    let mut file = tempfile::tempfile().ok()?;
    copy(client.audit_export_after(&head).await.ok()?, &mut file).await.ok()?;
    file.rewind().ok()?;
    let listed = Arc::unwrap_or_clone(cache.take()?);
    let read =
        tokio::task::spawn_blocking(move || listed.and(BufReader::new(file), &AwsVerifier)).await;
    *cache = Some(Arc::new(read.ok()?.ok()?));
    cache.clone()
}

/// Reads all entries of an export. Fails with the first error in it.
pub(super) fn listed(export: File, options: &Options) -> Result<Listed, Bad> {
    Listed::read(BufReader::new(export), options, &AwsVerifier)
}

/// Returns the genesis and the newest records, without verifying them.
pub(super) async fn newest(client: &Client) -> Result<(Vec<u8>, Vec<AuditRecord>), Failure> {
    const RECORDS: u64 = 1_000;
    let index = client.status().await?.applied.saturating_sub(RECORDS);
    // Only a verification would need the hashes.
    let after = Head { index, chain: Hash::default(), state: Hash::default() };

    let (mut export, mut records) = (Vec::new(), Vec::new());
    copy(client.audit_export_after(&after).await?, &mut export).await?;
    verbund_audit::each(&export[..], &mut |content| {
        records.extend(if let Content::Record(record) = content { Some(*record) } else { None });
        Ok(())
    })?;
    Ok((client.genesis().await?, records))
}
