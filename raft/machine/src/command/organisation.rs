//! Organisations: creating and changing them.

use std::collections::BTreeSet;
use verbund_model::phrase::{self};

use verbund_model::resource::{Contact, Maintenance, OrgRole, Organisation, Standing, UserRole};
use verbund_model::{Accepted, OrgName, PublicKey, Refusal, UserId};

use super::form;
use crate::authority::can_give;
use crate::command_context::{CommandContext, Decision, conflict, gone, invalid, within};
use crate::limits::{MAX_DISPLAY_NAME, MAX_ORGANISATION_DEPTH, MAX_SUB_ORGANISATIONS};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn create_organisation(
        &mut self,
        name: &OrgName,
        display_name: &str,
        roles: &BTreeSet<OrgRole>,
        parent: Option<&OrgName>,
        administrator: &UserId,
        administrator_key: &PublicKey,
    ) -> Decision {
        self.state.never_excluded_organisation(name)?;
        self.absent::<Organisation>(name)?;
        check_display_name(display_name)?;
        if roles.is_empty() {
            return Err(invalid("roles", phrase::no_role_left()));
        }
        if let Some(parent) = parent {
            self.check_parent(parent, roles)?;
        }
        self.fresh_author("administratorKey", administrator_key)?;

        self.put(Organisation {
            name: name.clone(),
            display_name: display_name.to_owned(),
            roles: roles.clone(),
            parent: parent.cloned(),
            maintenance: Maintenance::default(),
            standing: Standing::Active,
        });
        self.appoint_administrator(name, administrator, administrator_key);
        Ok(self.changed())
    }

    fn check_parent(&self, parent: &OrgName, roles: &BTreeSet<OrgRole>) -> Result<(), Refusal> {
        let above = &self.existing::<Organisation>(parent)?.value;
        check_given(above, roles)?;
        let children = self.state.index.counts_of(parent).sub_organisations;
        within(phrase::organisations_below, children + 1, MAX_SUB_ORGANISATIONS)?;
        within(phrase::depth_of_organisations, self.depth(above) + 1, MAX_ORGANISATION_DEPTH)
    }

    /// Returns the number of organisations above, counted no further than the limit.
    fn depth(&self, organisation: &Organisation) -> u64 {
        let (mut depth, mut at) = (0, organisation);
        while depth <= MAX_ORGANISATION_DEPTH {
            let parent =
                at.parent.as_ref().and_then(|parent| self.state.find::<Organisation>(parent));
            let Some(parent) = parent else { break };
            (depth, at) = (depth + 1, &parent.value);
        }
        depth
    }

    /// Changes an organisation's name and contact.
    pub(crate) fn update_organisation(
        &mut self,
        name: &OrgName,
        display_name: Option<&str>,
        contact: Option<&str>,
    ) -> Decision {
        let found = self.existing::<Organisation>(name)?;
        let (version, organisation) = (found.version, found.value.clone());
        let display_name = display_name.filter(|new| **new != organisation.display_name);
        display_name.map_or(Ok(()), check_display_name)?;

        let before = self.state.find::<Contact>(name).map_or("", |found| &found.value.contact);
        let contact = contact.filter(|new| *new != before);
        contact.filter(|new| !new.is_empty()).map_or(Ok(()), |new| form::line("contact", new))?;

        if display_name.is_none() && contact.is_none() {
            return Ok(Accepted::Unchanged { version });
        }

        match contact {
            Some("") => self.delete::<Contact>(name),
            Some(contact) => {
                self.put(Contact { organisation: name.clone(), contact: contact.to_owned() })
            }
            None => {}
        }
        if let Some(display_name) = display_name {
            self.put(Organisation { display_name: display_name.to_owned(), ..organisation });
        }
        Ok(self.changed())
    }

    /// Changes an organisation's roles. Fails if something that it has, or grants to others, needs
    /// a role that would be removed.
    pub(crate) fn set_organisation_roles(
        &mut self,
        name: &OrgName,
        roles: &BTreeSet<OrgRole>,
    ) -> Decision {
        let found = self.existing::<Organisation>(name)?;
        let (version, organisation) = (found.version, found.value.clone());
        if !organisation.standing.is_member() {
            return Err(gone(organisation.standing, label::<Organisation>(name)));
        }
        if organisation.roles == *roles {
            return Ok(Accepted::Unchanged { version });
        }
        if roles.is_empty() {
            return Err(invalid("roles", phrase::no_role_left()));
        }
        if let Some(parent) = &organisation.parent {
            check_given(&self.existing::<Organisation>(parent)?.value, roles)?;
        }
        self.check_unused(&organisation, roles)?;
        self.put(Organisation { roles: roles.clone(), ..organisation });
        Ok(self.changed())
    }

    /// Fails if something needs a role that would be removed.
    fn check_unused(
        &self,
        organisation: &Organisation,
        roles: &BTreeSet<OrgRole>,
    ) -> Result<(), Refusal> {
        let name = &organisation.name;
        let format = self.state.format();
        let goes = |role: UserRole| {
            can_give(&organisation.roles, role, format) && !can_give(roles, role, format)
        };

        let below = |one: &&crate::Held<Organisation>| {
            one.value.parent.as_ref() == Some(name)
                && one.value.standing.is_member()
                && !one.value.roles.is_subset(roles)
        };
        if let Some(below) = self.state.organisations().find(below) {
            return Err(conflict(phrase::role_needed_below(&below.value.name)));
        }

        let bound = self.state.role_bindings().map(|binding| &binding.value);
        let mut bound = bound.filter(|binding| binding.organisation == *name && goes(binding.role));
        if let Some(binding) = bound.next() {
            let role = binding.role.as_str();
            return Err(conflict(phrase::role_is_bound(name, &binding.user, role)));
        }

        let counts = self.state.index.counts_of(name);
        let site = self
            .state
            .sites()
            .find(|site| site.value.organisation == *name && site.value.standing.is_member());
        let rests = [
            (UserRole::Softwarebetreiber, counts.workloads > 0, phrase::has_workloads(name)),
            (
                UserRole::CloudServiceAnbieter,
                counts.catalogue_entries > 0,
                phrase::has_entries(name),
            ),
            (UserRole::Plattformbetreiber, site.is_some(), phrase::has_site(name)),
        ];
        match rests.into_iter().find(|(role, has, _)| *has && goes(*role)) {
            Some((_, _, why)) => Err(conflict(why)),
            None => Ok(()),
        }
    }

    pub(crate) fn set_standing(&mut self, name: &OrgName, standing: Standing) -> Decision {
        let found = self.existing::<Organisation>(name)?;
        let (version, found) = (found.version, found.value.clone());
        let changes = found.standing != standing;
        if changes && !found.standing.is_member() {
            return Err(gone(found.standing, label::<Organisation>(name)));
        }
        if changes && standing == Standing::Suspended {
            self.may_suspend(name)?;
        }
        let released = self.lift_suspensions(|suspension| suspension.organisations.remove(name));
        if changes {
            self.put(Organisation { standing, ..found });
        }
        Ok(if changes || released { self.changed() } else { Accepted::Unchanged { version } })
    }
}

/// Fails if an organisation would give one below it a role that it does not have itself.
fn check_given(above: &Organisation, roles: &BTreeSet<OrgRole>) -> Result<(), Refusal> {
    if roles.is_subset(&above.roles) {
        return Ok(());
    }
    Err(invalid("roles", phrase::only_own_roles(&above.name)))
}

pub(super) fn check_display_name(name: &str) -> Result<(), Refusal> {
    within(phrase::display_name, name.chars().count() as u64, MAX_DISPLAY_NAME)?;
    if name.trim().is_empty() || name.chars().any(char::is_control) {
        return Err(invalid("displayName", phrase::plain_text()));
    }
    Ok(())
}
