//! The voters, users and customers that remain after an exclusion, and the secrets and findings that
//! excluded sites still know.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_machine::Impact;
use verbund_model::catalogue::{Order, OrderState};
use verbund_model::resource::{KeyOwner, Node, RegisteredKey, ReportedFinding, SealedSecret, Site};
use verbund_model::view::Kind;
use verbund_model::{FindingName, OrgName, SecretName, SiteName, UserId, WorkloadName};

use crate::cache::lists::Lists;

/// The voters, users and customers that remain after an exclusion. [`Impact`] contains only what changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unchanged {
    /// The sites that vote afterwards.
    pub voters: BTreeSet<SiteName>,
    /// The organisations that lose a site and stay members, with those of their users who keep a
    /// key.
    pub owners: BTreeMap<OrgName, BTreeSet<UserId>>,
    pub customers: Customers,
}

/// The remaining members that have ordered from excluded organisations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Customers {
    pub names: BTreeSet<OrgName>,
    /// Services that continue without a provider, who still knows their access data.
    pub running: usize,
    /// Orders that fail, because they are not active yet.
    pub failing: usize,
}

impl Customers {
    /// Counts orders before or after the exclusion of these organisations.
    pub fn of<'a>(excluded: &BTreeSet<OrgName>, orders: impl Iterator<Item = &'a Order>) -> Self {
        let mut all = Self::default();
        for order in orders
            .filter(|one| excluded.contains(&one.provider) && !excluded.contains(&one.customer))
        {
            match order.state {
                OrderState::Active | OrderState::Ending => all.running += 1,
                OrderState::Waiting | OrderState::Providing => all.failing += 1,
                OrderState::Failed if order.provider_excluded => all.failing += 1,
                _ => continue,
            }
            all.names.insert(order.customer.clone());
        }
        all
    }

    pub async fn read(lists: &impl Lists, excluded: &BTreeSet<OrgName>) -> Result<Self, Failure> {
        let mut orders = Vec::new();
        for provider in excluded {
            let selector = format!("status.provider={provider},status.state!=closed");
            orders.extend(
                lists
                    .selected(Kind::Order, &selector, |one: &Order| one.provider == *provider)
                    .await?,
            );
        }
        Ok(Self::of(excluded, orders.iter().map(Arc::as_ref)))
    }
}

impl Unchanged {
    /// Computes the lists from the nodes, sites and keys in the state before the exclusion.
    pub fn of<'a>(
        impact: &Impact,
        nodes: impl Iterator<Item = &'a Node>,
        sites: impl Iterator<Item = &'a Site>,
        keys: impl Iterator<Item = &'a RegisteredKey>,
        customers: Customers,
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
        Self { voters, owners, customers }
    }

    /// Computes the lists from the nodes, sites and keys. Empty if these cannot be read, because
    /// signing does not need them.
    pub async fn read(lists: &impl Lists, impact: &Impact) -> Self {
        let read = async {
            let (nodes, sites, keys, customers) = tokio::try_join!(
                lists.all_typed::<Node>(Kind::Node),
                lists.all_typed::<Site>(Kind::Site),
                lists.all_typed::<RegisteredKey>(Kind::Key),
                Customers::read(lists, &impact.organisations)
            )?;
            let (nodes, sites) = (nodes.iter().map(Arc::as_ref), sites.iter().map(Arc::as_ref));
            Ok::<_, Failure>(Self::of(
                impact,
                nodes,
                sites,
                keys.iter().map(Arc::as_ref),
                customers,
            ))
        };
        read.await.unwrap_or_default()
    }
}

/// Information that excluded sites have about those that stay, until the secrets are changed and
/// the findings are fixed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StillKnown {
    /// Secrets whose values they could open, except those of deleted workloads.
    pub secrets: BTreeSet<(WorkloadName, SecretName)>,
    /// Findings about others whose details they can open.
    pub findings: BTreeSet<FindingName>,
}

impl StillKnown {
    /// Reads what these sites know now.
    pub async fn read(lists: &impl Lists, excluded: &BTreeSet<SiteName>) -> Result<Self, Failure> {
        let (workloads, secrets, findings) = tokio::try_join!(
            lists.parts(Kind::Workload, &["organisation"]),
            lists.all_typed::<SealedSecret>(Kind::Secret),
            lists.all_typed::<ReportedFinding>(Kind::Finding)
        )?;
        let workloads: BTreeSet<&str> =
            workloads.iter().map(|one| one.metadata.name.as_str()).collect();
        let is_open = |finding: &&Arc<ReportedFinding>| {
            let mut recipients = finding.sealed.iter().flat_map(|sealed| sealed.recipients.keys());
            !excluded.contains(&finding.site) && recipients.any(|site| excluded.contains(site))
        };
        Ok(Self {
            secrets: secrets
                .iter()
                .filter(|secret| !secret.exposed.is_disjoint(excluded))
                .filter(|secret| workloads.contains(secret.workload.as_str()))
                .map(|secret| (secret.workload.clone(), secret.name.clone()))
                .collect(),
            findings: findings.iter().filter(is_open).map(|finding| finding.name.clone()).collect(),
        })
    }
}
