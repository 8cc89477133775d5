//! Signs in the name of the whole site, with its trust anchor.

use std::path::Path;
use std::sync::Arc;

use verbund_identity::TrustDomain;

use super::{Anchor, ROOT_KEY, SiteKeys, SiteKeysError, authorities, read_site, unlock};
use crate::custody::{Access, KeyLabel, Signer};

impl SiteKeys {
    /// Signs `message` with the root in `dir`, which may be the place where the root is kept
    /// offline. If an authority's PKI signed the site's CA, that CA is the trust anchor and signs
    /// instead. Returns the site's trust domain and the signature.
    pub fn sign_for_site(
        dir: &Path,
        message: &[u8],
        access: &Access<'_>,
    ) -> Result<(TrustDomain, Vec<u8>), SiteKeysError> {
        let site = read_site(dir)?;
        let key: Arc<dyn Signer> = match site.anchor {
            Anchor::OwnRoot => unlock(&dir.join(ROOT_KEY), KeyLabel::SiteRoot, access)?,
            Anchor::AuthorityPki => authorities::open(dir, &site, access)?.0.signer().clone(),
        };
        Ok((site.trust_domain, key.sign(message)?))
    }
}
