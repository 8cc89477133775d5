//! Notes when resources enter or leave a share without changing themselves. No event tells a watch
//! of that, so its client must list again.

use imbl::OrdMap;
use verbund_model::resource::{Access, KeyOwner};
use verbund_model::view::Change;
use verbund_model::{KeyId, OrgName, UserId};

use crate::authority::new_owner;
use crate::command_context::CommandContext;
use crate::object::Object;
use crate::state::State;

/// The log index of the last change of each share. A restored state begins without any, because no
/// watch can resume from before it.
#[derive(Clone, Debug, Default)]
pub(crate) struct ShareChanges {
    everybody: u64,
    /// By organisation, and by user for changes of roles.
    members: OrdMap<(OrgName, Option<UserId>), u64>,
}

impl State {
    /// Returns the log index of the last change in what a key may see, or 0.
    #[must_use]
    pub fn share_changed(&self, key: &KeyId) -> u64 {
        let ShareChanges { everybody, members } = &self.index.share_changes;
        let owner = self.key(&self.lender_of(key)).map(|held| &held.value.owner);
        let Some(KeyOwner::User { organisation, user }) = owner.filter(|_| !members.is_empty())
        else {
            return *everybody;
        };

        let own = [None, Some(user.clone())].map(|user| members.get(&(organisation.clone(), user)));
        own.into_iter().flatten().fold(*everybody, |last, index| last.max(*index))
    }
}

impl CommandContext<'_> {
    /// Notes the shares that this entry has changed. `before` is the access before the entry.
    pub(crate) fn note_shares(&mut self, before: Access) {
        let access = self.state.access();
        let changes = &mut self.state.index.share_changes;
        if access != before {
            *changes = ShareChanges { everybody: self.index, members: OrdMap::new() };
        }
        if access == Access::Open {
            return;
        }

        let mut replaced = self.replaced.iter();
        for event in &self.events {
            let (old, new) = match event.change {
                Change::Created => (None, Some(&event.object)),
                Change::Updated => (replaced.next(), Some(&event.object)),
                Change::Deleted => (Some(&event.object), None),
            };
            for share in affected(old, new) {
                changes.members.insert(share, self.index);
            }
        }
    }
}

/// Returns the shares whose other resources depend on this change of one.
fn affected(old: Option<&Object>, new: Option<&Object>) -> Vec<(OrgName, Option<UserId>)> {
    use Object as O;

    let organisations: Vec<&OrgName> = match (old, new) {
        (Some(O::RoleBinding(held)), None) | (None, Some(O::RoleBinding(held))) => {
            return vec![(held.value.organisation.clone(), Some(held.value.user.clone()))];
        }
        (Some(O::Organisation(old)), Some(O::Organisation(new)))
            if (&old.value.roles, old.value.standing) != (&new.value.roles, new.value.standing) =>
        {
            vec![&new.value.name]
        }
        (None, Some(O::Site(new))) => vec![&new.value.organisation],
        (Some(O::Site(old)), Some(O::Site(new))) if old.value.standing != new.value.standing => {
            vec![&new.value.organisation]
        }
        (_, Some(O::Proposal(held))) | (Some(O::Proposal(held)), None) => {
            new_owner(&held.value).into_iter().collect()
        }

        (Some(O::Workload(old)), None) => old.value.customer.iter().collect(),
        (Some(O::Workload(old)), Some(O::Workload(new))) => {
            let (old, new) = (&old.value, &new.value);
            let owners = [&old.organisation, &new.organisation];
            let customers = old.customer.iter().chain(&new.customer);

            let owners = owners.into_iter().filter(|_| old.organisation != new.organisation);
            owners.chain(customers.filter(|_| old.customer != new.customer)).collect()
        }

        (None, Some(O::Order(new))) if new.value.shared_workload.is_some() => {
            vec![&new.value.customer]
        }
        (Some(O::Order(old)), None) => vec![&old.value.customer, &old.value.provider],
        (Some(O::Order(old)), Some(O::Order(new))) => {
            let (old, new) = (&old.value, &new.value);
            if old.provider != new.provider {
                vec![&new.customer, &old.provider, &new.provider]
            } else if (&old.shared_workload, old.state.is_final())
                != (&new.shared_workload, new.state.is_final())
            {
                vec![&new.customer]
            } else {
                Vec::new()
            }
        }
        _ => Vec::new(),
    };
    organisations.into_iter().map(|organisation| (organisation.clone(), None)).collect()
}
