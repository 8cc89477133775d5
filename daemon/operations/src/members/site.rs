//! Changes to a site that is a member: its Land, and its trust anchor.

use std::path::{Path, PathBuf};

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, now, read_argument};
use verbund_identity::CaCertificate;
use verbund_model::resource::{Action, Land, NewRoot, Repair, Site, Voucher};
use verbund_model::view::Kind;
use verbund_model::{Command, SiteName};
use verbund_texts::t;

use super::fingerprint::{Fingerprint, check_fingerprint, of_anchors};
use super::proposal;
use crate::cache::lists::Lists as _;
use crate::changes::change;
use crate::resource;

/// Maximum size of the file with a site's new trust anchor, in bytes.
const MAX_FILE: u64 = 128 * 1024;

#[must_use]
pub fn set_land(site: SiteName, land: Land) -> Change {
    change(t!("about-update-site", site = site.to_string()), Command::UpdateSite { site, land })
}

/// The proposal of a new trust anchor, with the fingerprints that a coordinator compares.
pub struct RootReplacement {
    pub site: SiteName,
    pub present: Vec<Fingerprint>,
    pub next: Vec<Fingerprint>,
    pub change: Change,
}

/// The way in which coordinators agree to new trust anchors.
pub enum Agreement {
    Proposal(Box<RootReplacement>),
    /// The present roots have expired, so there may be no quorum.
    Directive(Repair),
}

/// A site's request for a new trust anchor.
struct Request {
    new: NewRoot,
    /// Whether the present anchor has expired. Each node checks that again.
    has_expired: bool,
}

impl Request {
    fn read(file: &Path) -> Result<Self, Failure> {
        let text = read_argument(file, MAX_FILE)?;
        let malformed = |reason: String| {
            Failure::new(t!(
                "replace-root-form",
                path = file.display().to_string(),
                reason = reason
            ))
        };

        if let Ok(new) = serde_json::from_str(&text) {
            return Ok(Self { new, has_expired: true });
        }
        match serde_json::from_str(&text).map_err(|error| malformed(error.to_string()))? {
            Action::ReplaceAnchor { site, certificate, voucher } => {
                let has_expired = has_expired_link(&voucher);
                Ok(Self { new: NewRoot { site, certificate, voucher }, has_expired })
            }
            other => Err(malformed(proposal::act(&other)?)),
        }
    }
}

/// Returns true if the link to a new root has expired, which it does with the present root.
fn has_expired_link(voucher: &Voucher) -> bool {
    let Voucher::Root { link } = voucher else { return false };
    CaCertificate::from_der(&link.0).is_ok_and(|link| link.not_after < (now() / 1000).cast_signed())
}

/// Reads the files in which sites ask for new trust anchors. Several are allowed only for expired
/// roots. Fails if there are `fingerprints`, and they are not those of the new anchors, in order.
pub async fn replace_root(
    client: &Client,
    files: &[PathBuf],
    fingerprints: &[String],
) -> Result<Agreement, Failure> {
    if !fingerprints.is_empty() && fingerprints.len() != files.len() {
        return Err(Failure::usage(t!("replace-root-each")));
    }
    let requests = files.iter().map(|file| Request::read(file)).collect::<Result<Vec<_>, _>>()?;
    for (request, read_out) in requests.iter().zip(fingerprints) {
        check_fingerprint(read_out, &of_anchors(std::slice::from_ref(&request.new.certificate))?)?;
    }

    if requests.iter().all(|request| request.has_expired) {
        let roots = requests.into_iter().map(|request| request.new).collect();
        return Ok(Agreement::Directive(Repair::ReplaceRoots { roots }));
    }
    let Ok([Request { new, .. }]) = <[Request; 1]>::try_from(requests) else {
        return Err(Failure::usage(t!("replace-root-several")));
    };

    let NewRoot { site, certificate, voucher } = new;
    let Some(found) = client.named::<Site>(Kind::Site, site.as_str()).await? else {
        return Err(resource::none(Kind::Site, site.as_str()));
    };
    let about = t!("about-replace-root", site = site.to_string());
    let next = of_anchors(std::slice::from_ref(&certificate))?;
    let action = Action::ReplaceAnchor { site: site.clone(), certificate, voucher };
    Ok(Agreement::Proposal(Box::new(RootReplacement {
        site,
        present: of_anchors(&found.anchors)?,
        next,
        change: change(about, Command::Propose { action }),
    })))
}
