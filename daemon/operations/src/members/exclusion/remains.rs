//! The voters, users and customers that remain after an exclusion.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_machine::Impact;
use verbund_model::catalogue::{Order, OrderName, OrderState};
use verbund_model::resource::{KeyOwner, Node, RegisteredKey, Site};
use verbund_model::view::Kind;
use verbund_model::{OrgName, SiteName, UserId};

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

/// The remaining members whose orders an exclusion affects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Customers {
    /// The customers of excluded organisations.
    pub names: BTreeSet<OrgName>,
    /// Services that continue without a provider, who still knows their access data.
    pub running: usize,
    /// Orders that fail, because they are not active yet.
    pub failing: usize,
    /// The orders of other providers whose secrets the excluded sites can open.
    pub exposed: BTreeMap<OrderName, OrgName>,
}

impl Customers {
    pub fn of<'a>(impact: &Impact, orders: impl Iterator<Item = &'a Order>) -> Self {
        let (mut all, excluded) = (Self::default(), &impact.organisations);
        let known: BTreeSet<&str> =
            impact.secrets.iter().filter_map(|secret| Some(secret.split_once('.')?.0)).collect();

        for order in orders.filter(|one| !excluded.contains(&one.customer)) {
            if !excluded.contains(&order.provider) {
                if order.access.is_some() && known.contains(order.name.as_str()) {
                    all.exposed.insert(order.name.clone(), order.customer.clone());
                }
                continue;
            }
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

    async fn read(lists: &impl Lists, impact: &Impact) -> Result<Self, Failure> {
        if impact.organisations.is_empty() && impact.secrets.is_empty() {
            return Ok(Self::default());
        }
        let orders = lists.selected(Kind::Order, "status.state!=closed", |_: &Order| true).await?;
        Ok(Self::of(impact, orders.iter().map(Arc::as_ref)))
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

    /// Computes the lists from the nodes, sites and keys.
    pub async fn read(lists: &impl Lists, impact: &Impact) -> Result<Self, Failure> {
        let (nodes, sites, keys, customers) = tokio::try_join!(
            lists.all_typed::<Node>(Kind::Node),
            lists.all_typed::<Site>(Kind::Site),
            lists.all_typed::<RegisteredKey>(Kind::Key),
            Customers::read(lists, impact)
        )?;
        let (nodes, sites) = (nodes.iter().map(Arc::as_ref), sites.iter().map(Arc::as_ref));
        Ok(Self::of(impact, nodes, sites, keys.iter().map(Arc::as_ref), customers))
    }
}
