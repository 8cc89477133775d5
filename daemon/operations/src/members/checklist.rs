//! What is left to do after an exclusion, and by whom.
//!
//! Nothing of it is stored: [`Checklist::of`] computes the open items from the state. The terminal,
//! the page and the report all use it. Work that the state cannot show, such as destroying disks,
//! ends with a task of a fixed name.

pub mod access;
mod facts;
mod item;
mod keys;
mod open;

use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::resource::{Federation, Millis, RecordedDirective};
use verbund_model::view::Kind;
use verbund_model::{Hash, OrgName, SiteName};
use verbund_texts::{listed, t, utc};

pub use self::facts::Facts;
pub use self::item::{Duty, Item, What};
use crate::cache::lists::Lists;
use crate::status::Waits;

/// An exclusion that the log has recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excluded {
    pub number: u64,
    pub hash: Hash,
    /// Log index of its record.
    pub index: u64,
    pub at: Millis,
    pub sites: BTreeSet<SiteName>,
    pub organisations: BTreeSet<OrgName>,
}

impl Excluded {
    fn of(directive: &RecordedDirective, index: u64, at: Millis) -> Option<Self> {
        directive.order.is_exclusion().then(|| Self {
            number: directive.number,
            hash: directive.hash,
            index,
            at,
            sites: directive.order.sites().into_iter().map(|one| one.site).collect(),
            organisations: directive.order.organisations(),
        })
    }

    /// Returns the excluded organisations, or else the site.
    #[must_use]
    pub fn who(&self) -> String {
        if self.organisations.is_empty() {
            listed(&self.sites)
        } else {
            listed(&self.organisations)
        }
    }
}

/// Returns the command that shows the checklist of an exclusion.
#[must_use]
pub fn command(number: u64) -> String {
    format!("verbund describe exclusion {number}")
}

#[derive(Clone, Debug)]
pub struct Checklist {
    pub excluded: Excluded,
    /// The open items, in the order in which they should be done.
    pub items: Vec<Item>,
    /// The commands that invite a successor for each site that has none yet.
    pub invitations: Vec<String>,
}

impl Checklist {
    #[must_use]
    pub fn of(facts: &Facts, excluded: &Excluded) -> Self {
        let scope = open::Scope::new(facts, excluded);
        Self { excluded: excluded.clone(), items: scope.items(), invitations: scope.invitations() }
    }

    /// Returns the checklist of each exclusion, the oldest first. Works without a leader.
    pub async fn read_all(lists: &impl Lists) -> Result<Vec<Self>, Failure> {
        let Some(facts) = Facts::read(lists).await? else { return Ok(Vec::new()) };
        let mut all: Vec<Self> =
            facts.exclusions().iter().map(|one| Self::of(&facts, one)).collect();

        // The items of others depend on hidden resources, and would look open or done by mistake.
        if lists.is_part() {
            let own = lists.own_organisation().await?;
            for checklist in &mut all {
                checklist.items.retain(|item| item.owner.is_some() && item.owner == own);
                checklist.invitations.clear();
            }
        }
        Ok(all)
    }
}

/// The user who reads a checklist.
#[derive(Clone, Debug, Default)]
pub struct Reader {
    pub organisation: Option<OrgName>,
    pub is_coordinator: bool,
}

impl Reader {
    pub async fn read(lists: &impl Lists) -> Result<Self, Failure> {
        let federations = lists.all_typed::<Federation>(Kind::Federation).await?;
        let mut keys = federations.iter().flat_map(|one| &one.coordinators.keys).map(key_id);
        let is_coordinator = lists.own_key().is_some_and(|own| keys.any(|key| key == own));
        Ok(Self { organisation: lists.own_organisation().await?, is_coordinator })
    }

    #[must_use]
    pub fn owns(&self, item: &Item) -> bool {
        if item.owner.is_none() { self.is_coordinator } else { item.owner == self.organisation }
    }
}

/// Returns an entry for each exclusion with open items.
pub async fn waiting(lists: &impl Lists) -> Result<Vec<Waits>, Failure> {
    let mut all = Checklist::read_all(lists).await?;
    all.retain(|checklist| !checklist.items.is_empty());
    if all.is_empty() {
        return Ok(Vec::new());
    }

    let reader = Reader::read(lists).await?;
    let waits = |Checklist { excluded, items, .. }: &Checklist| {
        let own = items.iter().filter(|item| reader.owns(item)).count();
        Waits {
            name: excluded.hash.to_string(),
            since: utc(excluded.at),
            text: t!("checklist-waits", who = excluded.who(), count = items.len(), own = own),
            command: command(excluded.number),
            mine: own > 0,
            urgent: false,
        }
    };
    Ok(all.iter().map(waits).collect())
}
