//! Signs an appointment of coordinators for a site.

use verbund_client::failure::Failure;
use verbund_identity::AppointmentFile;
use verbund_keys::{PassphraseSource, SiteKeys};
use verbund_model::SiteName;
use verbund_model::resource::{Der, SiteSignature};

use crate::local_site::LocalSite;
use crate::unlocking::Unlocking;

/// Adds the signature of the site's root, and returns the site's name. Needs no network, because
/// the directory may be on an offline medium with only the root.
pub fn sign(
    file: &mut AppointmentFile,
    local: &LocalSite,
    source: PassphraseSource,
) -> Result<SiteName, Failure> {
    let keys = local.keys();
    let unlocking = Unlocking::of_root(source, &keys, None)?;
    let (domain, signature) =
        SiteKeys::sign_for_site(&keys, &file.binding(), &unlocking.as_stored())?;

    file.add(SiteSignature { site: domain.site.clone(), signature: Der(signature) });
    Ok(domain.site)
}
