//! Creates the keys of a site, on the site's own machine.

use std::path::{Path, PathBuf};

use time::OffsetDateTime;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_identity::TrustDomain;
use verbund_keys::{
    Anchor, CertificateIssue, InitOptions, InitReport, Publication, SiteKeys, TokenUri,
};
use verbund_model::{Hash, SiteName};
use verbund_texts::t;

use crate::local_site::{anchor_pin, configuration, data_dir, keys_directory};
use crate::passphrases::Passphrases;
use crate::unlocking::Unlocking;

/// Maximum size of a certificate in bytes.
const MAX_CERTIFICATE: u64 = 128 * 1024;

/// Options for creating a site's keys.
pub struct Options {
    /// The site's data directory, if the daemon's configuration does not name it.
    pub data_dir: Option<PathBuf>,
    /// The path of the daemon's configuration.
    pub config: Option<PathBuf>,
    /// The name of the site, if the daemon's configuration does not have it.
    pub site: Option<SiteName>,
    /// The federation that it wants to join.
    pub federation: SiteName,
    /// Where to write the request to an authority's PKI, if the site is to be below one.
    pub request: Option<PathBuf>,
    /// The token that is to hold the keys.
    pub custody: Option<TokenUri>,
    /// The public URL of the site's revocation lists.
    pub pki_url: Option<Publication>,
}

/// The keys of a site.
pub struct SiteKeysReport {
    /// The directory of the keys.
    pub keys: PathBuf,
    /// Which keys were created, and which existed.
    pub report: InitReport,
    /// The pin of the site's trust anchor; `None` while an authority's PKI has not answered.
    pub pin: Option<Hash>,
}

/// Creates those keys of a site that do not exist yet.
pub fn make(
    options: Options,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<SiteKeysReport, Failure> {
    let config = configuration(options.config.as_deref())?;
    let keys = keys_directory(&data_dir(options.data_dir, config.as_ref())?);
    let site = options.site.or_else(|| config.as_ref()?.site.clone());
    let site = site.ok_or_else(|| Failure::usage(t!("found-missing", missing = "--site")))?;
    let trust_domain = TrustDomain { site, federation: options.federation };
    let anchor = if options.request.is_some() { Anchor::AuthorityPki } else { Anchor::OwnRoot };
    let unlocking = Unlocking::to_make(passphrases, config.as_ref(), &keys, options.custody, tell)?;
    let report = make_missing(&keys, &trust_domain, anchor, options.pki_url, &unlocking)?;
    if let Some(path) = &options.request {
        write_request(&keys, path)?;
    }
    Ok(SiteKeysReport { pin: anchor_pin(&keys)?, keys, report })
}

pub(crate) fn make_missing(
    keys: &Path,
    trust_domain: &TrustDomain,
    anchor: Anchor,
    publication: Option<Publication>,
    unlocking: &Unlocking,
) -> Result<InitReport, Failure> {
    let options = InitOptions {
        anchor,
        publication,
        kdf: verbund_operations::key_cost::passphrase_cost(),
        ..InitOptions::default()
    };
    Ok(SiteKeys::init(keys, trust_domain, unlocking.access(), &options, OffsetDateTime::now_utc())?)
}

fn write_request(keys: &Path, path: &Path) -> Result<(), Failure> {
    let request = std::fs::read(keys.join("ca.csr"))?;
    if std::fs::read(path).is_ok_and(|there| there == request) {
        return Ok(());
    }
    files::create(path, &request).map_err(|error| {
        Failure::new(t!(
            "file-unwritable",
            path = path.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })
}

/// Accepts the certificate with which an authority's PKI answered. Returns the pin of the site's
/// trust anchor, and warnings about the certificate.
pub fn accept(
    said: Option<PathBuf>,
    config: Option<&Path>,
    answer: &Path,
) -> Result<(Option<Hash>, Vec<CertificateIssue>), Failure> {
    let keys = keys_directory(&data_dir(said, configuration(config)?.as_ref())?);
    let answer_file = files::read_bytes(answer, MAX_CERTIFICATE).map_err(|error| {
        Failure::new(t!(
            "file-unreadable",
            path = answer.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })?;
    let issues = SiteKeys::accept_ca_certificate(&keys, answer_file, OffsetDateTime::now_utc())?;
    Ok((anchor_pin(&keys)?, issues))
}
