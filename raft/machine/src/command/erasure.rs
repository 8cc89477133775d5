//! Removes the id of a deleted user from the resources that outlive it.

use verbund_model::catalogue::OrderEvent;
use verbund_model::resource::{Access, Action, KeyOwner, Outage, Proposal, RegisteredKey, SignIn};
use verbund_model::{OrgName, UserId};

use crate::command_context::CommandContext;
use crate::object::Stored;

/// The id that replaces those of deleted users.
const DELETED: &str = "deleted";

impl CommandContext<'_> {
    /// Replaces the id of a user whose keys are revoked. Does nothing in an open federation.
    pub(super) fn erase_user(&mut self, organisation: &OrgName, user: &UserId) {
        let Ok(deleted) = UserId::new(DELETED) else { return };
        if self.state.access() == Access::Open || *user == deleted {
            return;
        }

        let is_user = |of: &OrgName, id: &UserId| of == organisation && id == user;
        let owner = KeyOwner::User { organisation: organisation.clone(), user: user.clone() };
        let nobody = KeyOwner::User { organisation: organisation.clone(), user: deleted.clone() };

        self.rewrite(|key: &RegisteredKey| {
            (key.owner == owner).then(|| RegisteredKey { owner: nobody.clone(), ..key.clone() })
        });
        self.rewrite(|one: &SignIn| {
            is_user(&one.organisation, &one.user)
                .then(|| SignIn { user: deleted.clone(), ..one.clone() })
        });
        self.rewrite(|event: &OrderEvent| {
            is_user(&event.organisation, &event.author)
                .then(|| OrderEvent { author: deleted.clone(), ..event.clone() })
        });

        self.rewrite(|outage: &Outage| {
            outage.steps.iter().flat_map(|step| &step.by).find(|by| by.owner == owner)?;

            let mut outage = outage.clone();
            let deciders = outage.steps.iter_mut().flat_map(|step| &mut step.by);
            deciders.filter(|by| by.owner == owner).for_each(|by| by.owner = nobody.clone());
            Some(outage)
        });

        // An open proposal would still appoint the user.
        self.rewrite(|proposal: &Proposal| match &proposal.action {
            Action::AppointAdministrator { organisation, user, key }
                if proposal.done && is_user(organisation, user) =>
            {
                let (organisation, key) = (organisation.clone(), key.clone());
                let action =
                    Action::AppointAdministrator { organisation, user: deleted.clone(), key };
                Some(Proposal { action, ..proposal.clone() })
            }
            _ => None,
        });
    }

    /// Replaces each resource of a kind for which `changed` returns a value.
    fn rewrite<T: Stored>(&mut self, changed: impl Fn(&T) -> Option<T>) {
        let all = T::table(&self.state.tables).iter();
        let all: Vec<T> = all.filter_map(|(_, held)| changed(&held.value)).collect();
        all.into_iter().for_each(|value| self.put(value));
    }
}
