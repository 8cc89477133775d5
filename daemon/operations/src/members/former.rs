//! Former members: sites and organisations that were excluded or have left.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::{Client, read_all};
use verbund_model::resource::{Organisation, SealedSecret, Site};
use verbund_model::view::{Kind, Resource};
use verbund_model::{OrgName, SiteName};

use crate::cache::lists::Lists;

/// Former members. Nothing is sealed for these sites, and their clusters no longer report. Nobody
/// can change anything that belongs to these organisations.
#[derive(Default)]
pub struct Former {
    pub sites: BTreeSet<SiteName>,
    pub organisations: BTreeSet<OrgName>,
}

impl Former {
    /// Reads the former members from the federation.
    pub async fn read(client: &Client) -> Result<Self, Failure> {
        let sites: Vec<Site> = read_all(client, Kind::Site).await?;
        let organisations: Vec<Organisation> = read_all(client, Kind::Organisation).await?;
        Ok(Self::of(sites.iter(), organisations.iter()))
    }

    /// Reads the former members from the node's own state, so that the status works without a
    /// leader.
    pub async fn read_stale(lists: &impl Lists) -> Result<Self, Failure> {
        let sites = lists.all_typed::<Site>(Kind::Site).await?;
        let organisations = lists.all_typed::<Organisation>(Kind::Organisation).await?;
        Ok(Self::of(sites.iter().map(Arc::as_ref), organisations.iter().map(Arc::as_ref)))
    }

    fn of<'a>(
        sites: impl Iterator<Item = &'a Site>,
        organisations: impl Iterator<Item = &'a Organisation>,
    ) -> Self {
        let sites = sites.filter(|site| !site.standing.is_member());
        let organisations = organisations.filter(|organisation| !organisation.standing.is_member());
        Self {
            sites: sites.map(|site| site.name.clone()).collect(),
            organisations: organisations.map(|organisation| organisation.name.clone()).collect(),
        }
    }

    /// Returns true if the resource belongs to a former organisation.
    #[must_use]
    pub fn owns(&self, resource: &Resource) -> bool {
        let owner = resource.spec["organisation"].as_str();
        self.organisations.iter().any(|organisation| Some(organisation.as_str()) == owner)
    }

    /// Returns the names of the former sites and owners that may know values of a secret.
    pub fn knowing<'a>(&'a self, secret: &'a SealedSecret) -> BTreeSet<&'a str> {
        let sites = secret.exposed.intersection(&self.sites).map(SiteName::as_str);
        let owners = secret.owners().filter(|owner| self.organisations.contains(*owner));
        sites.chain(owners.map(OrgName::as_str)).collect()
    }
}
