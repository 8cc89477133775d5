//! Opens the sealed details of a finding.

use std::path::Path;

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_keys::secret::{SealingContext, What};
use verbund_keys::{PassphraseSource, SecretValues, SiteKeys, open_secret};
use verbund_model::FindingName;
use verbund_model::resource::ReportedFinding;
use verbund_operations::members::finding::find;
use verbund_texts::t;

use crate::local_site::{keys_directory, own_site};
use crate::unlocking::Unlocking;

/// Decrypts the details in this process, with the site's sealing key. Fails if there are none, or
/// if they were not sealed for the site.
pub async fn open(
    client: &Client,
    name: &FindingName,
    data_dir: &Path,
    source: PassphraseSource,
) -> Result<SecretValues, Failure> {
    let reader = own_site(client, data_dir).await?.name;
    let ReportedFinding { name, site, summary, sealed } = find(client, name).await?;
    let sealed =
        sealed.ok_or_else(|| Failure::new(t!("finding-no-details", name = name.to_string())))?;

    let keys = keys_directory(data_dir);
    let keys = SiteKeys::open(&keys, Unlocking::to_open(source, &keys)?.access())?;

    let federation = &client.context().federation;
    let what = What::Finding { site: &site, name: &name, summary: &summary };
    let context = SealingContext { federation, what, revision: sealed.revision };
    Ok(open_secret(&*keys.opener_of(&sealed), &reader, &context, &sealed)?)
}
