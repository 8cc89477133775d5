//! Findings: weaknesses of sites. Details that help an attacker are sealed before they leave this
//! process. Only the sites for which they were sealed can open them.

use std::path::{Path, PathBuf};

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_keys::secret::{SealingContext, What};
use verbund_keys::{SecretValues, seal_secret};
use verbund_model::resource::{ReportedFinding, Sealed};
use verbund_model::view::Kind;
use verbund_model::{Command, FindingName, SiteName};
use verbund_texts::t;

use crate::changes::change;
use crate::resource::none;
use crate::workloads::secret::recipients::{self, Recipients};
use crate::workloads::secret::values;

/// The key of the sealed details. Keys are not encrypted, and a file's name could reveal too much.
const DETAILS: &str = "details";

/// A finding that a user reports.
#[derive(Clone, Debug)]
pub struct Request {
    pub name: FindingName,
    pub site: SiteName,
    pub summary: String,
    /// The file with the details.
    pub details: Option<PathBuf>,
    /// The sites that can open the details, besides the affected one.
    pub readers: Vec<SiteName>,
}

/// Returns the report, and the sites for which its details are sealed, if it has any.
pub async fn report(
    client: &Client,
    request: Request,
) -> Result<(Change, Option<Recipients>), Failure> {
    let (sealed, recipients) = match &request.details {
        Some(file) => Some(seal(client, &request, file).await?).unzip(),
        None => (None, None),
    };

    let Request { name, site, summary, .. } = request;
    let about = t!("about-finding", name = name.to_string(), site = site.to_string());
    let finding = ReportedFinding { name, site, summary, sealed };
    Ok((change(about, Command::ReportFinding { finding }), recipients))
}

async fn seal(
    client: &Client,
    request: &Request,
    details: &Path,
) -> Result<(Sealed, Recipients), Failure> {
    let Request { name, site, summary, readers, .. } = request;
    let mut values = SecretValues::default();
    values.insert(DETAILS.to_owned(), values::bytes(details)?);
    let sites: Vec<_> = std::iter::once(site).chain(readers).cloned().collect();
    let to = recipients::named(client, &sites).await?;

    // The federation comes from the context, not from the answer of a daemon.
    let (federation, what) = (&client.context().federation, What::Finding { site, name, summary });
    let sealed = seal_secret(&SealingContext { federation, what, revision: 1 }, &values, &to)?;
    Ok((sealed, to))
}

/// Reads a finding. Fails if there is none with this name.
pub async fn find(client: &Client, name: &FindingName) -> Result<ReportedFinding, Failure> {
    let read = client.get(Kind::Finding, name.as_str()).await?;
    from_resource(&read.ok_or_else(|| none(Kind::Finding, name.as_str()))?.value)
}

#[must_use]
pub fn delete(name: FindingName) -> Change {
    change(t!("about-delete", what = format!("findings/{name}")), Command::DeleteFinding { name })
}
