//! The entries, orders, statements and workloads that a user sees. Pages that a portal serves get
//! them only from here.
//!
//! | user | sees |
//! |---|---|
//! | with a key of their own | everything, as every member can. Only drafts are for their provider |
//! | of a portal | the orders and statements of the organisation, for a role of that party; the workloads of the rules |
//! | of a portal on the internet | of those, only what belongs to offers that promise this network; no workload, no site |

use std::sync::Arc;

use futures::FutureExt as _;
use verbund_client::failure::Failure;
use verbund_model::catalogue::{MonthlyStatement, OfferVersion, Order, OrderName};
use verbund_model::resource::{Network, Organisation, SignIn, UserRole, Workload};
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, OrgName};
use verbund_operations::resource;
use verbund_operations::services::catalogue::{self, Card, Published};
use verbund_operations::services::order::Found;

use crate::WebUi;
use crate::parts::me::Me;

pub struct Shop<'a> {
    pub ui: &'a WebUi,
    pub me: Me,
    pub is_internet: bool,
}

/// The user's part in an order. An organisation may order its own service.
#[derive(Clone, Copy)]
pub struct Party {
    pub is_customer: bool,
    pub is_provider: bool,
}

impl Party {
    pub const fn is_any(self) -> bool {
        self.is_customer || self.is_provider
    }
}

impl<'a> Shop<'a> {
    pub fn of(ui: &'a WebUi) -> Self {
        let is_internet = ui.visitor.as_ref().is_some_and(|visitor| visitor.is_internet);
        Self { ui, me: Me::of(ui), is_internet }
    }

    /// Names everything on which the selection depends, for results that users share.
    pub fn key(&self) -> String {
        let roles: Vec<_> = self.me.roles.iter().map(|one| one.role).collect();
        format!("{:?}", (&self.me.organisation, roles, self.me.is_visitor, self.is_internet))
    }

    pub fn party(&self, customer: &OrgName, provider: &OrgName) -> Party {
        let is = |party, role| self.me.organisation.as_ref() == Some(party) && self.me.has(role);
        Party {
            is_customer: is(customer, UserRole::CloudServiceKunde),
            is_provider: is(provider, UserRole::CloudServiceAnbieter),
        }
    }

    pub fn shows_card(&self, card: &Card) -> bool {
        match &card.offered {
            Some(offered) => !self.is_internet || offered.networks.contains(&Network::Internet),
            None => {
                let is_own = self.me.organisation.as_ref() == Some(&card.provider);
                !self.me.is_visitor && (is_own || !self.me.is_only_customer())
            }
        }
    }

    pub fn card(&self, name: &str) -> Option<Arc<Card>> {
        self.ui.live.card(name).filter(|card| self.shows_card(card))
    }

    /// Returns the present version of an entry, or the given one.
    pub fn published(
        &self,
        name: &CatalogueName,
        version: Option<&OfferVersion>,
    ) -> Result<Published, Failure> {
        let hidden = || resource::none(Kind::CatalogueEntry, name.as_str());
        // Reading the live state never waits.
        let found =
            catalogue::published(&self.ui.live, name, version).now_or_never().ok_or_else(hidden)?;
        match found {
            Ok(found) if found.offer.promises.networks.contains(&Network::Internet) => Ok(found),
            _ if self.is_internet => Err(hidden()),
            other => other,
        }
    }

    pub fn shows_order(&self, order: &Order) -> bool {
        (!self.me.is_visitor || self.party(&order.customer, &order.provider).is_any())
            && (!self.is_internet || self.published(&order.entry, Some(&order.version)).is_ok())
    }

    /// Returns an order as the page knows it.
    pub fn order(&self, name: &str) -> Option<Found> {
        let resource = self.ui.live.one(Kind::Order, name)?;
        Found::of(&resource).ok().filter(|found| self.shows_order(&found.order))
    }

    /// Returns an order as the federation has it now, for a change.
    pub async fn current(&self, name: &OrderName) -> Result<Option<Found>, Failure> {
        Ok(Found::find(&self.ui.client, name).await?.filter(|found| self.shows_order(&found.order)))
    }

    /// Returns the orders in which an organisation has a part, or all. They lack their sealed parts.
    pub fn orders(&self, of: Option<&OrgName>) -> Vec<Arc<Order>> {
        let mut all = self.ui.live.typed::<Order>(Kind::Order);
        all.retain(|one| has_part(of, [&one.customer, &one.provider]) && self.shows_order(one));
        all
    }

    pub fn shows_statement(&self, one: &MonthlyStatement) -> bool {
        (!self.me.is_visitor || self.party(&one.customer, &one.provider).is_any())
            && (!self.is_internet || self.order(one.order.as_str()).is_some())
    }

    /// Returns the statements in which an organisation has a part, or all.
    pub fn statements(&self, of: Option<&OrgName>) -> Vec<Arc<MonthlyStatement>> {
        let mut all = self.ui.live.typed::<MonthlyStatement>(Kind::Statement);
        all.retain(|one| has_part(of, [&one.customer, &one.provider]) && self.shows_statement(one));
        all
    }

    /// Returns true if the user sees any workloads at all.
    pub fn has_workloads(&self) -> bool {
        !self.me.is_visitor || (!self.is_internet && self.me.has(UserRole::Softwarebetreiber))
    }

    pub fn shows_workload(&self, workload: &Workload) -> bool {
        self.ui.visitor.as_ref().is_none_or(|visitor| {
            self.has_workloads()
                && workload.organisation == visitor.organisation
                && SignIn::matches(&visitor.grant.lock().workloads, &workload.name)
        })
    }

    pub fn workload(&self, name: &str) -> Option<Arc<Workload>> {
        self.ui.live.one_typed(Kind::Workload, name).filter(|one| self.shows_workload(one))
    }

    /// Returns the name under which people know an organisation.
    pub fn called(&self, organisation: &OrgName) -> String {
        let found =
            self.ui.live.one_typed::<Organisation>(Kind::Organisation, organisation.as_str());
        found.map_or_else(|| organisation.to_string(), |one| one.display_name.clone())
    }

    /// Returns the title of an entry. Its present version may be hidden, while an order's is not.
    pub fn title(&self, entry: &CatalogueName) -> String {
        self.card(entry.as_str()).map_or_else(|| entry.to_string(), |card| card.title.clone())
    }
}

fn has_part(organisation: Option<&OrgName>, parties: [&OrgName; 2]) -> bool {
    organisation.is_none_or(|one| parties.contains(&one))
}
