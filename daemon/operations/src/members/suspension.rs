//! Suspending members.

use std::collections::BTreeSet;

use verbund_client::Change;
use verbund_client::failure::Failure;
use verbund_identity::Precondition;
use verbund_model::resource::{Millis, Suspension};
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, SiteName, SuspensionName, WrittenResource};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists;

/// The members to be suspended.
#[derive(Clone, Debug, Default)]
pub struct Members {
    pub organisations: BTreeSet<OrgName>,
    pub sites: BTreeSet<SiteName>,
}

impl Members {
    fn names(&self) -> impl Iterator<Item = &str> {
        self.organisations
            .iter()
            .map(OrgName::as_str)
            .chain(self.sites.iter().map(SiteName::as_str))
    }

    /// Returns all names in one line.
    #[must_use]
    pub fn listed(&self) -> String {
        listed(self.names())
    }
}

/// Returns the change that suspends members at once, until a person ends the suspension or `until`
/// is reached.
pub async fn suspend(
    lists: &impl Lists,
    members: Members,
    reason: String,
    until: Option<Millis>,
) -> Result<Change, Failure> {
    let known = lists.all(Kind::Suspension).await.unwrap_or_default();
    let taken = |name: &str| known.iter().any(|one| one.metadata.name == name);
    let first = members.names().next().unwrap_or_default();
    let name = free_name(first, taken).ok_or_else(|| Failure::internal("every name is taken"))?;
    let about = t!("about-suspend", members = members.listed());
    let Members { organisations, sites } = members;
    let suspension = Suspension { name, organisations, sites, reason, until };
    let command = Command::Apply { resource: WrittenResource::Suspension(suspension) };
    // Somebody else may have taken the name in the meantime.
    Ok(Change { about, command, precondition: Some(Precondition::Absent) })
}

/// Returns a name that no suspension has: that of the first member, with a number if it is taken.
fn free_name(first: &str, taken: impl Fn(&str) -> bool) -> Option<SuspensionName> {
    let name = |count: u64| if count == 1 { first.to_owned() } else { format!("{first}-{count}") };
    (1..=u64::MAX).map(name).find(|name| !taken(name))?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suspension_is_named_after_its_first_member() {
        assert_eq!(free_name("ost", |_| false).unwrap().as_str(), "ost");
        assert_eq!(free_name("ost", |name| name == "ost").unwrap().as_str(), "ost-2");
    }
}
