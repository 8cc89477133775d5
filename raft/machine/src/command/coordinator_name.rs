//! The names of coordinators.

use verbund_model::Refusal;
use verbund_model::phrase::{self};
use verbund_model::resource::{CoordinatorName, KeyOwner, Organisation, RegisteredKey};

use super::form;
use super::organisation::check_display_name;
use crate::authority::Needed;
use crate::command_context::{CommandContext, conflict};
use crate::limits::MAX_COORDINATOR_NAMES;
use crate::state::State;
use crate::written::Written;

impl Written for CoordinatorName {
    const MAX_COUNT: u64 = MAX_COORDINATOR_NAMES;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Coordinator
    }

    /// Coordinators can only name themselves, because others rely on the name to see who signed.
    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        if context.author.key != self.key {
            return Err(conflict(phrase::own_name_only()));
        }
        check_display_name(&self.display_name)?;
        if !self.contact.is_empty() {
            form::line("contact", &self.contact)?;
        }
        self.organisation
            .as_ref()
            .map_or(Ok(()), |name| context.existing::<Organisation>(name).map(drop))
    }

    /// Any coordinator may delete the name of a key that no longer counts.
    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        let key = context.state.find::<RegisteredKey>(&self.key).map(|found| &found.value);
        let counts = key.is_some_and(|key| key.owner == KeyOwner::Coordinator && !key.revoked);
        if counts && context.author.key != self.key {
            return Err(conflict(phrase::own_name_only()));
        }
        Ok(())
    }
}
