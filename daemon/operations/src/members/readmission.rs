//! What coordinators must know before they admit a site that follows an excluded one.

use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_model::resource::{AdmissionRequest, Node, Site};
use verbund_model::view::Kind;
use verbund_model::{KeyId, SiteName, UserId};
use verbund_texts::{listed, local, t};

use super::checklist::{self, Checklist, Excluded, What};
use crate::cache::lists::Lists;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Warning {
    /// The organisation ran an excluded site. Its checklist has this many open items.
    Follows { excluded: Excluded, open: usize },
    /// A key from before the exclusion is still valid.
    OldKey { user: UserId, key: KeyId },
    /// An excluded site had these addresses.
    SameAddresses { site: SiteName, addresses: BTreeSet<String> },
}

impl Warning {
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::Follows { excluded, open } => t!(
                "readmission-follows",
                who = excluded.who(),
                at = local(excluded.at),
                open = *open,
                command = checklist::command(excluded.number)
            ),
            Self::OldKey { user, key } => {
                t!("readmission-old-key", user = user.as_str(), key = key.0.short())
            }
            Self::SameAddresses { site, addresses } => {
                t!("readmission-addresses", site = site.as_str(), addresses = listed(addresses))
            }
        }
    }
}

/// Compares a request with the exclusions. A new name hides neither the organisation nor the
/// addresses.
pub async fn warnings(
    lists: &impl Lists,
    request: &AdmissionRequest,
) -> Result<Vec<Warning>, Failure> {
    let checklists = Checklist::read_all(lists).await?;
    if checklists.is_empty() {
        return Ok(Vec::new());
    }
    let sites = lists.all_typed::<Site>(Kind::Site).await?;
    let nodes = lists.all_typed::<Node>(Kind::Node).await?;
    let wanted: BTreeSet<String> = request.addresses.iter().map(|one| one.authority()).collect();

    let mut all = Vec::new();
    for Checklist { excluded, items, .. } in checklists {
        let mut own = sites.iter().filter(|site| site.organisation == request.organisation);
        if own.any(|site| excluded.sites.contains(&site.name)) {
            all.push(Warning::Follows { excluded: excluded.clone(), open: items.len() });
            for item in items {
                if let What::Key { user, key, .. } = item.what {
                    all.push(Warning::OldKey { user, key });
                }
            }
        }

        for site in excluded.sites {
            let old =
                nodes.iter().filter(|node| node.site == site).flat_map(|node| &node.addresses);
            let addresses: BTreeSet<String> =
                old.map(|one| one.authority()).filter(|one| wanted.contains(one)).collect();
            if !addresses.is_empty() {
                all.push(Warning::SameAddresses { site, addresses });
            }
        }
    }
    Ok(all)
}
