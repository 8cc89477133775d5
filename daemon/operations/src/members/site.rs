//! Changes to a site that is a member: its Land, and its trust anchor.

use std::path::Path;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, read_argument};
use verbund_model::resource::{Action, Land, Site};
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

/// Reads the file in which a site asks for a new trust anchor. Fails if the file contains another
/// action, or if `fingerprint` does not belong to the new anchor.
pub async fn replace_root(
    client: &Client,
    file: &Path,
    fingerprint: Option<&str>,
) -> Result<RootReplacement, Failure> {
    let text = read_argument(file, MAX_FILE)?;
    let malformed = |reason: String| {
        Failure::new(t!("replace-root-form", path = file.display().to_string(), reason = reason))
    };
    let action: Action =
        serde_json::from_str(&text).map_err(|error| malformed(error.to_string()))?;
    let Action::ReplaceAnchor { site, certificate, .. } = &action else {
        return Err(malformed(proposal::act(&action)?));
    };

    let next = of_anchors(std::slice::from_ref(certificate))?;
    if let Some(read_out) = fingerprint {
        check_fingerprint(read_out, &next)?;
    }

    let Some(found) = client.named::<Site>(Kind::Site, site.as_str()).await? else {
        return Err(resource::none(Kind::Site, site.as_str()));
    };
    let about = t!("about-replace-root", site = site.to_string());
    Ok(RootReplacement {
        site: site.clone(),
        present: of_anchors(&found.anchors)?,
        next,
        change: change(about, Command::Propose { action }),
    })
}
