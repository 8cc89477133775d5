//! The description of a new federation, from a file or from the caller.

use std::path::{Path, PathBuf};

use serde::Deserialize;
use verbund_client::failure::Failure;
use verbund_model::resource::{Land, OrgRole, TimingsProfile};
use verbund_model::{Document, OrgName, PublicKey, SiteName, UserId};
use verbund_operations::documents::values;
use verbund_texts::t;

/// Maximum size of a description in bytes.
const MAX_FILE: u64 = 256 * 1024;

/// The description of a new federation. Every part is optional. The caller's values take precedence
/// over the file, and the file over the daemon's configuration.
#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Description {
    pub name: Option<SiteName>,
    pub coordinators: Coordinators,
    pub organisation: Organisation,
    pub site: Site,
    /// The data directory of the site.
    pub data_dir: Option<PathBuf>,
    pub policy: Option<Document>,
    /// Adds `verbund.de/access: need-to-know` to the policy.
    pub need_to_know: bool,
    pub timings: Option<TimingsProfile>,
}

/// The first coordinators.
#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Coordinators {
    #[serde(deserialize_with = "keys")]
    pub keys: Vec<PublicKey>,
    /// How many of them must agree.
    pub threshold: Option<u32>,
}

/// The first organisation.
#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Organisation {
    pub name: Option<OrgName>,
    pub display_name: Option<String>,
    pub roles: Vec<OrgRole>,
    /// The pseudonym of its first administrator.
    pub administrator: Option<UserId>,
    #[serde(deserialize_with = "keys")]
    pub administrator_keys: Vec<PublicKey>,
}

/// The first site.
#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Site {
    pub name: Option<SiteName>,
    pub land: Option<Land>,
    /// The addresses at which others reach its node.
    pub addresses: Vec<String>,
}

/// Reads public keys as the command line does: each text is a key, or the path of a file with one.
fn keys<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Vec<PublicKey>, D::Error> {
    let texts = Vec::<String>::deserialize(deserializer)?;
    texts.iter().map(|text| values::public_key(text).map_err(serde::de::Error::custom)).collect()
}

impl Description {
    pub(super) fn read(path: &Path) -> Result<Self, Failure> {
        let text = verbund_client::read_argument(path, MAX_FILE)?;
        let options = serde_saphyr::options! {
            budget: serde_saphyr::budget! { max_depth: 40, max_nodes: 16_384, max_documents: 1 },
            with_snippet: false,
        };
        serde_saphyr::from_str_with_options(&text, options).map_err(|error| {
            Failure::new(t!(
                "file-form",
                path = path.display().to_string(),
                reason = verbund_texts::yaml(&error.to_string())
            ))
        })
    }
}
