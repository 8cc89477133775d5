//! Notices about administrators of organisations, for the status.

use verbund_api::status::Notice;
use verbund_identity::key_id;
use verbund_machine::{Held, Reader, State};
use verbund_model::resource::{Action, Millis, Proposal, UserRole};
use verbund_model::{OrgName, SiteName};
use verbund_texts::t;

use crate::notice::notice;

/// How long a new administrator is reported, in milliseconds.
const RECENT: Millis = 7 * 24 * 60 * 60 * 1000;

/// Notices by their importance to the site.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct AdministratorNotices {
    /// Worth knowing, but harmless.
    pub notes: Vec<Notice>,
    /// To be checked by the site's own organisation.
    pub warnings: Vec<Notice>,
}

/// Returns the notices that a node of `site` shows to a reader at `now`.
pub fn notices(
    state: &State,
    reader: &Reader,
    site: &SiteName,
    now: Millis,
) -> AdministratorNotices {
    let own = state.site(site).map(|site| &site.value.organisation);
    let mut notices = AdministratorNotices::default();

    let appointed = state.proposals().filter_map(|held| appointed(state, held, now));
    for (organisation, notice) in appointed.filter(|(of, _)| reader.knows_users_of(of)) {
        // Only the organisation itself knows whether the appointment is legitimate.
        let list =
            if own == Some(organisation) { &mut notices.warnings } else { &mut notices.notes };
        list.push(notice);
    }

    let own = own.filter(|own| reader.knows_users_of(own));
    notices.notes.extend(own.and_then(|own| alone(state, own)));
    notices
}

/// Returns a notice if coordinators recently appointed an administrator who still has the role and
/// a valid key.
fn appointed<'a>(
    state: &'a State,
    held: &'a Held<Proposal>,
    now: Millis,
) -> Option<(&'a OrgName, Notice)> {
    let Action::AppointAdministrator { organisation, user, key } = &held.value.action else {
        return None;
    };
    let is_new = held.value.done && now.saturating_sub(held.changed) < RECENT;
    let id = key_id(key);
    let counts = state.key(&id).is_some_and(|key| !key.value.revoked)
        && state
            .role_binding(&(organisation.clone(), user.clone(), UserRole::Administrator))
            .is_some();
    (is_new && counts).then(|| {
        let subject = Some(format!("user {organisation}.{user}"));
        let notice = notice("administrator-appointed", held.changed, subject, || {
            let (user, organisation) = (user.to_string(), organisation.to_string());
            t!(
                "notice-administrator-appointed",
                user = user,
                organisation = organisation,
                key = id.0.short()
            )
        });
        (organisation, notice)
    })
}

/// Returns a notice if the organisation has only one administrator. It dates from the last change
/// of that user's role.
fn alone(state: &State, organisation: &OrgName) -> Option<Notice> {
    let mut administrators = state.administrators(organisation);
    let (user, None) = (administrators.next()?, administrators.next()) else { return None };
    let binding =
        state.role_binding(&(organisation.clone(), user.clone(), UserRole::Administrator))?;
    let subject = Some(format!("organisation {organisation}"));
    Some(notice("administrator-alone", binding.changed, subject, || {
        t!(
            "notice-administrator-alone",
            user = user.to_string(),
            organisation = organisation.to_string()
        )
    }))
}

#[cfg(test)]
mod tests {
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::{Algorithm, Command};

    use super::*;
    use verbund_audit::world::World;

    /// Returns the state after coordinators appointed `ben` for the organisation that owns the site
    /// `nord`.
    fn appointed() -> State {
        let key = SoftwareKey::generate(Algorithm::P256).unwrap().public_key().clone();
        let switch_on = (2..=verbund_machine::FORMAT).map(|format| Action::SwitchOn { format });
        let (organisation, user) = ("dataport".parse().unwrap(), "ben".parse().unwrap());
        let appoint = Action::AppointAdministrator { organisation, user, key };
        World::shared()
            .after(switch_on.chain([appoint]).map(|action| Command::Propose { action }).collect())
    }

    fn names(notices: &[Notice]) -> Vec<&str> {
        notices.iter().map(|notice| notice.name.as_str()).collect()
    }

    #[test]
    fn sole_administrator_is_noted() {
        let state = &World::shared().state;
        let found = notices(state, &Reader::Everything, &"nord".parse().unwrap(), state.time());
        assert!(
            found.warnings.is_empty() && names(&found.notes) == ["administrator-alone"],
            "{found:?}"
        );
        let said = &found.notes[0].message;
        assert!(
            said.en.contains("verbund create user") && said.de.contains("verbund create user"),
            "{said:?}"
        );
    }

    #[test]
    fn own_organisation_is_warned_of_an_appointed_administrator() {
        let state = appointed();
        let found = notices(&state, &Reader::Everything, &"nord".parse().unwrap(), state.time());
        assert!(
            found.notes.is_empty() && names(&found.warnings) == ["administrator-appointed"],
            "{found:?}"
        );
        assert!(found.warnings[0].message.en.contains("verbund delete key"), "{found:?}");
        assert_eq!(
            notices(&state, &Reader::Everything, &"nord".parse().unwrap(), state.time() + RECENT),
            AdministratorNotices::default()
        );
    }

    #[test]
    fn other_organisations_get_a_note() {
        let state = appointed();
        let found =
            notices(&state, &Reader::Everything, &"anderswo".parse().unwrap(), state.time());
        assert!(
            found.warnings.is_empty() && names(&found.notes) == ["administrator-appointed"],
            "{found:?}"
        );
    }
}
