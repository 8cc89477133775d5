//! Opens the keys of a site, which are in the data directory of its node.

use std::thread;

use verbund_config::Config;
use verbund_keys::{Access, Asking, KeyLabel, SiteKeys, SiteKeysError, SourceError, StoredKey};
use verbund_texts::t;

use crate::enrolment::Enrolment;

/// Folder of the keys in the data directory.
pub const KEYS: &str = "keys";
/// File beside the keys with which a user requests a new certificate for the node. The daemon
/// deletes it afterwards.
pub const RENEW: &str = "node.renew";
/// Name of the warning that a site's CA has expired.
pub const CA_ENDED: &str = "site-ca-ended";

#[derive(Debug, thiserror::Error)]
pub enum OpenKeysError {
    #[error("{}", t!("words-serve-passphrase", reason = verbund_errors::source(.0)))]
    Passphrase(#[from] SourceError),
    #[error("{0}")]
    Keys(#[from] SiteKeysError),
}

/// Returns true if a running site needs the passphrase for this key. It never uses the key of the
/// root.
#[must_use]
pub fn needs_passphrase(key: &StoredKey) -> bool {
    key.label() != KeyLabel::SiteRoot && key.token().is_none()
}

/// Opens the site's keys: encrypted ones with the passphrase, those in a token with its PIN. Asks
/// for the passphrase only if a key needs it. Fails if there is no passphrase, or if a key does not
/// open.
pub fn open_keys(config: &Config, enrolment: &Enrolment) -> Result<SiteKeys, OpenKeysError> {
    let dir = config.data_dir.join(KEYS);
    let stored = SiteKeys::stored(&dir)?;
    let sealed = config.custody.is_none() && stored.iter().any(needs_passphrase);
    let passphrase = if sealed || stored.is_empty() {
        Some(
            config
                .passphrase
                .obtain(&t!("keys-of-site", site = enrolment.site.to_string()), Asking::Existing)?,
        )
    } else {
        None
    };
    let access =
        Access::new(passphrase.as_ref(), config.custody.clone(), config.passphrase.clone());
    let opened = thread::scope(|scope| {
        // Without this thread, only the first certificate takes longer.
        drop(thread::Builder::new().spawn_scoped(scope, prepare_randomness));
        SiteKeys::open(&dir, access)
    });
    Ok(opened?)
}

/// Lets aws-lc measure the processor's jitter, which it does before its first random bytes and for
/// a tenth of a second. The process must not end during that time, because it could be aborted.
fn prepare_randomness() {
    // An error can be ignored here. It occurs again, and is reported, when random bytes are needed.
    drop(rustls::crypto::aws_lc_rs::default_provider().secure_random.fill(&mut [0]));
}
