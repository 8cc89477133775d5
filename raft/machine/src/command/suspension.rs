//! Suspends several members together, with a reason and an optional end.

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{KeyOwner, Organisation, Site, Standing, Suspension};
use verbund_model::{OrgName, Refusal, SiteName};

use super::form;
use crate::authority::{self, Needed};
use crate::command_context::{CommandContext, conflict, gone, invalid, within};
use crate::limits::{MAX_SUSPENDED, MAX_SUSPENSIONS};
use crate::object::label;
use crate::state::State;
use crate::written::Written;

impl Written for Suspension {
    const MAX_COUNT: u64 = MAX_SUSPENSIONS;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Coordinator
    }

    /// Nodes end a suspension whose time is over.
    fn deleter<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::NodeOrCoordinator
    }

    fn check(&self, before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        form::text("reason", &self.reason, true)?;
        let members = self.organisations.len() + self.sites.len();
        if members == 0 {
            return Err(invalid("sites", phrase::nobody_suspended()));
        }
        within(phrase::suspended_members, members as u64, MAX_SUSPENDED)?;
        if let Some(until) = self.until.filter(|until| *until <= context.now) {
            let (found, now) = (Phrase::Time(until), Phrase::Time(context.now));
            return Err(invalid("until", phrase::allowed_after(found, now)));
        }

        for name in self
            .organisations
            .iter()
            .filter(|name| before.is_none_or(|it| !it.organisations.contains(*name)))
        {
            let standing = context.existing::<Organisation>(name)?.value.standing;
            let named =
                context.is_suspended_by(|suspension| suspension.organisations.contains(name));
            check_can_suspend(standing, named, label::<Organisation>(name))?;
            context.may_suspend(name)?;
        }

        for name in
            self.sites.iter().filter(|name| before.is_none_or(|it| !it.sites.contains(*name)))
        {
            let standing = context.existing::<Site>(name)?.value.standing;
            let named = context.is_suspended_by(|suspension| suspension.sites.contains(name));
            check_can_suspend(standing, named, label::<Site>(name))?;
        }
        Ok(())
    }

    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        let author = context.author;
        match author.owner {
            KeyOwner::Node { .. } if self.until.is_none_or(|until| until > context.now) => {
                Err(conflict(phrase::not_over(label::<Self>(&self.name))))
            }
            KeyOwner::Node { .. } => Ok(()),
            _ => authority::may(
                context.state,
                Needed::Coordinator,
                &author.key,
                &author.owner,
                context.now,
            ),
        }
    }

    fn follow(before: Option<&Self>, after: Option<&Self>, context: &mut CommandContext<'_>) {
        for suspension in before.into_iter().chain(after) {
            suspension
                .organisations
                .iter()
                .for_each(|name| context.update_organisation_standing(name));
            suspension.sites.iter().for_each(|name| context.update_site_standing(name));
        }
    }
}

/// Fails if a member cannot be suspended for a limited time. A member that was suspended without an
/// end stays so: nothing that expires may resume it.
fn check_can_suspend(standing: Standing, named: bool, what: Phrase) -> Result<(), Refusal> {
    match standing {
        Standing::Left | Standing::Excluded => Err(gone(standing, what)),
        Standing::Suspended if !named => Err(Refusal::Suspended { what }),
        Standing::Active | Standing::Leaving | Standing::Suspended => Ok(()),
    }
}

impl CommandContext<'_> {
    fn is_suspended_by(&self, by: impl Fn(&Suspension) -> bool) -> bool {
        self.state.suspensions().any(|suspension| by(&suspension.value))
    }

    /// Updates an organisation's standing to match the suspensions.
    fn update_organisation_standing(&mut self, name: &OrgName) {
        let standing = suspended_if(
            self.is_suspended_by(|suspension| suspension.organisations.contains(name)),
        );
        let found = self.state.find::<Organisation>(name).map(|found| found.value.clone());
        if let Some(found) =
            found.filter(|found| found.standing.is_member() && found.standing != standing)
        {
            self.put(Organisation { standing, ..found });
        }
    }

    /// Updates a site's standing to match the suspensions.
    fn update_site_standing(&mut self, name: &SiteName) {
        let standing =
            suspended_if(self.is_suspended_by(|suspension| suspension.sites.contains(name)));
        let found = self.state.find::<Site>(name).map(|found| found.value.clone());
        if let Some(found) =
            found.filter(|found| found.standing.is_member() && found.standing != standing)
        {
            self.put(Site { standing, ..found });
        }
    }

    /// Removes a member from every suspension, because a command that sets its standing overrides
    /// them. `remove` returns true if the member was in a suspension. Returns true if it was in
    /// any.
    pub(super) fn lift_suspensions(&mut self, remove: impl Fn(&mut Suspension) -> bool) -> bool {
        let mut changed: Vec<Suspension> =
            self.state.suspensions().map(|held| held.value.clone()).collect();
        changed.retain_mut(|suspension| remove(suspension));
        for suspension in &changed {
            if suspension.organisations.is_empty() && suspension.sites.is_empty() {
                self.delete::<Suspension>(&suspension.name);
            } else {
                self.put(suspension.clone());
            }
        }
        !changed.is_empty()
    }
}

const fn suspended_if(named: bool) -> Standing {
    if named { Standing::Suspended } else { Standing::Active }
}
