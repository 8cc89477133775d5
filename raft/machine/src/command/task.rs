//! Tasks: coordinators set them, and the organisation in charge reports what was done.

use verbund_model::Refusal;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{KeyOwner, Organisation, Task, UserRole};

use super::form;
use crate::authority::{Needed, Scope};
use crate::command_context::{CommandContext, conflict, invalid};
use crate::limits::MAX_TASKS;
use crate::state::State;
use crate::written::Written;

impl Written for Task {
    const MAX_COUNT: u64 = MAX_TASKS;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        let of = |organisation| {
            Needed::CoordinatorOr(UserRole::Administrator, Scope::Organisation(organisation))
        };
        self.organisation.as_ref().map_or(Needed::Coordinator, of)
    }

    fn check(&self, before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        if before.is_none_or(|before| Self { done: self.done.clone(), ..before.clone() } != *self) {
            only_coordinators(context)?;
        }
        if let Some(organisation) = &self.organisation {
            context.existing::<Organisation>(organisation)?;
        }
        form::line("summary", &self.summary)?;
        self.done.as_ref().map_or(Ok(()), |done| form::text("done", done, true))?;
        if self.due <= context.now && before.is_none_or(|before| before.due != self.due) {
            let (found, now) = (Phrase::Time(self.due), Phrase::Time(context.now));
            return Err(invalid("due", phrase::allowed_after(found, now)));
        }
        let known =
            |number| context.state.directives().any(|directive| directive.value.number == number);
        match self.directive {
            Some(number) if !known(number) => {
                Err(Refusal::NotFound { what: phrase::directive_number(number) })
            }
            _ => Ok(()),
        }
    }

    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        only_coordinators(context)
    }
}

fn only_coordinators(context: &CommandContext<'_>) -> Result<(), Refusal> {
    if context.author.owner == KeyOwner::Coordinator {
        return Ok(());
    }
    Err(conflict(phrase::coordinators_set_tasks()))
}
