//! The voters and users that remain after an exclusion, and the secrets and findings that excluded
//! sites still know.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_machine::Impact;
use verbund_model::resource::{KeyOwner, Node, RegisteredKey, ReportedFinding, SealedSecret, Site};
use verbund_model::view::Kind;
use verbund_model::{FindingName, OrgName, SecretName, SiteName, UserId, WorkloadName};

use crate::cache::lists::Lists;

/// The voters and users that remain after an exclusion. [`Impact`] contains only what changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unchanged {
    /// The sites that vote afterwards.
    pub voters: BTreeSet<SiteName>,
    /// The organisations that lose a site and stay members, with those of their users who keep a
    /// key.
    pub owners: BTreeMap<OrgName, BTreeSet<UserId>>,
}

impl Unchanged {
    /// Computes the lists from the nodes, sites and keys in the state before the exclusion.
    pub fn of<'a>(
        impact: &Impact,
        nodes: impl Iterator<Item = &'a Node>,
        sites: impl Iterator<Item = &'a Site>,
        keys: impl Iterator<Item = &'a RegisteredKey>,
    ) -> Self {
        let voters = nodes
            .filter(|node| impact.quorum.after.contains(&node.id))
            .map(|node| node.site.clone())
            .collect();

        let lose = sites
            .filter(|site| impact.sites.contains(&site.name))
            .map(|site| site.organisation.clone());
        let stay = lose.filter(|organisation| !impact.organisations.contains(organisation));
        let mut owners: BTreeMap<OrgName, BTreeSet<UserId>> =
            stay.map(|name| (name, BTreeSet::new())).collect();

        for key in keys.filter(|key| !key.revoked && !impact.keys.contains(&key.id)) {
            if let KeyOwner::User { organisation, user } = &key.owner
                && let Some(people) = owners.get_mut(organisation)
            {
                people.insert(user.clone());
            }
        }
        Self { voters, owners }
    }

    /// Computes the lists from the nodes, sites and keys. Empty if these cannot be read, because
    /// signing does not need them.
    pub async fn read(lists: &impl Lists, impact: &Impact) -> Self {
        let read = async {
            let (nodes, sites, keys) = tokio::try_join!(
                lists.all_typed::<Node>(Kind::Node),
                lists.all_typed::<Site>(Kind::Site),
                lists.all_typed::<RegisteredKey>(Kind::Key)
            )?;
            let (nodes, sites) = (nodes.iter().map(Arc::as_ref), sites.iter().map(Arc::as_ref));
            Ok::<_, Failure>(Self::of(impact, nodes, sites, keys.iter().map(Arc::as_ref)))
        };
        read.await.unwrap_or_default()
    }
}

/// Information that excluded sites have about those that stay, until the secrets are changed and
/// the findings are fixed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StillKnown {
    /// Secrets whose values they could open.
    pub secrets: BTreeSet<(WorkloadName, SecretName)>,
    /// Findings about others whose details they can open.
    pub findings: BTreeSet<FindingName>,
}

impl StillKnown {
    /// Reads what these sites know now.
    pub async fn read(lists: &impl Lists, excluded: &BTreeSet<SiteName>) -> Result<Self, Failure> {
        let (secrets, findings) = tokio::try_join!(
            lists.all_typed::<SealedSecret>(Kind::Secret),
            lists.all_typed::<ReportedFinding>(Kind::Finding)
        )?;
        let is_open = |finding: &&Arc<ReportedFinding>| {
            let mut recipients = finding.sealed.iter().flat_map(|sealed| sealed.recipients.keys());
            !excluded.contains(&finding.site) && recipients.any(|site| excluded.contains(site))
        };
        Ok(Self {
            secrets: secrets
                .iter()
                .filter(|secret| !secret.exposed.is_disjoint(excluded))
                .map(|secret| (secret.workload.clone(), secret.name.clone()))
                .collect(),
            findings: findings.iter().filter(is_open).map(|finding| finding.name.clone()).collect(),
        })
    }
}
