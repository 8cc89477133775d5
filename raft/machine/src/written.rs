//! Resources that people write as a whole: the rules that all kinds share. The rules of a single
//! kind are in its implementation of [`Written`].

use verbund_model::id::ResourceKey as _;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::Millis;
use verbund_model::view::Kind;
use verbund_model::{Accepted, Refusal, WrittenResource};

use crate::authority::{self, Needed};
use crate::command_context::{CommandContext, Decision, invalid, within};
use crate::object::Stored;
use crate::precondition::{Primary, about};
use crate::state::State;

/// A kind whose resources are written as a whole.
pub(crate) trait Written: Stored {
    /// The maximum number in a federation.
    const MAX_COUNT: u64;

    /// Returns who may write it. A change also needs the right to write the old content.
    fn writer<'a>(&'a self, state: &'a State) -> Needed<'a>;

    /// Checks the content that replaces `before`.
    fn check(&self, before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal>;

    /// Returns who may delete it.
    fn deleter<'a>(&'a self, state: &'a State) -> Needed<'a> {
        self.writer(state)
    }

    /// Checks the other conditions for a deletion.
    fn check_deletion(&self, _context: &CommandContext<'_>) -> Result<(), Refusal> {
        Ok(())
    }

    /// Returns what stays after a deletion at `now`. `None` if nothing does.
    fn ended(&self, _now: Millis) -> Option<Self> {
        None
    }

    /// Applies the other changes that follow. `None` stands for a resource that does not exist yet,
    /// or was deleted.
    fn follow(_before: Option<&Self>, _after: Option<&Self>, _context: &mut CommandContext<'_>) {}
}

macro_rules! written {
    ({} $($kind:ident: $value:ty, $format:literal, $named:ident;)*) => {
        /// Returns who may write over the current resource, or create this one.
        pub(crate) fn writer<'a>(state: &'a State, resource: &'a WrittenResource) -> Needed<'a> {
            match resource {
                $(WrittenResource::$kind(new) => state.find::<$value>(&new.key()).map_or(new, |old| &old.value).writer(state),)*
            }
        }

        /// Returns who may delete the resource with this name. Any member may learn that it does
        /// not exist.
        pub(crate) fn deleter<'a>(state: &'a State, kind: Kind, name: &str) -> Needed<'a> {
            match kind {
                $(Kind::$kind => named::<$value>(state, name).map_or(Needed::Member, |found| found.value.deleter(state)),)*
                _ => Needed::Member,
            }
        }

        /// Returns the resource that a precondition is about.
        pub(crate) fn primary(state: &State, kind: Kind, name: &str) -> Option<Primary> {
            match kind {
                $(Kind::$kind => Some(about::<$value>(state, &<$value as Stored>::Key::parse(name)?)),)*
                _ => None,
            }
        }

        impl CommandContext<'_> {
            pub(crate) fn apply(&mut self, resource: &WrittenResource) -> Decision {
                match resource { $(WrittenResource::$kind(value) => self.apply_one(value),)* }
            }

            pub(crate) fn delete_named(&mut self, kind: Kind, name: &str) -> Decision {
                match kind {
                    $(Kind::$kind => self.delete_one::<$value>(name),)*
                    _ => Err(invalid("kind", phrase::deleted_otherwise(kind))),
                }
            }
        }
    };
}

verbund_model::written_kinds!(written! {});

fn named<'a, T: Stored>(
    state: &'a State,
    name: &str,
) -> Option<&'a verbund_model::resource::Versioned<T>> {
    T::Key::parse(name).and_then(|key| state.find::<T>(&key))
}

impl CommandContext<'_> {
    fn apply_one<T: Written>(&mut self, value: &T) -> Decision {
        let old = self.state.find::<T>(&value.key()).cloned();
        if let Some(old) = old.as_ref().filter(|old| old.value == *value) {
            return Ok(Accepted::Unchanged { version: old.version });
        }

        // The right to write the old content was checked before. The new content needs it, too, so
        // that nobody writes on behalf of others.
        authority::may(
            self.state,
            value.writer(self.state),
            &self.author.key,
            &self.author.owner,
            self.now,
        )?;
        let old = old.map(|old| old.value);
        value.check(old.as_ref(), self)?;
        if old.is_none() {
            within(
                || phrase::number_of(T::KIND.plural()),
                T::table(&self.state.tables).len() as u64 + 1,
                T::MAX_COUNT,
            )?;
        }

        self.put(value.clone());
        T::follow(old.as_ref(), Some(value), self);
        Ok(self.changed())
    }

    fn delete_one<T: Written>(&mut self, name: &str) -> Decision {
        let missing = || Refusal::NotFound { what: Phrase::Resource(T::KIND, shown(name)) };
        let found = named::<T>(self.state, name).ok_or_else(missing)?.value.clone();
        found.check_deletion(self)?;
        match found.ended(self.now) {
            Some(ended) => self.put(ended),
            None => self.delete::<T>(&found.key()),
        }
        T::follow(Some(&found), None, self);
        Ok(self.changed())
    }
}

/// Returns a name that may be invalid in a printable form.
fn shown(name: &str) -> String {
    name.chars().filter(|c| !c.is_control()).take(80).collect()
}
