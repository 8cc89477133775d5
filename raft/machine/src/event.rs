//! Events: one for each resource that an entry created, changed or deleted.

use verbund_model::view;

use crate::object::Object;
use crate::render::Detail;

/// A change of one resource. It shares the typed value with the state, and is rendered only for a
/// client that watches.
#[derive(Clone, Debug, PartialEq)]
pub struct StateEvent {
    /// Log index of the entry.
    pub index: u64,
    /// Position among the changes of that entry, from 0.
    pub part: u32,
    pub change: view::Change,
    /// The resource after the change, or before it if it was deleted.
    pub object: Object,
}

impl StateEvent {
    /// Renders the event as a watch reports it.
    #[must_use]
    pub fn render(&self) -> view::Event {
        self.render_with(Detail::Whole)
    }

    /// Like [`StateEvent::render`], but may leave out a part of the resource.
    #[must_use]
    pub fn render_with(&self, detail: Detail) -> view::Event {
        view::Event {
            index: self.index,
            part: self.part,
            change: self.change,
            resource: self.object.render_with(detail),
        }
    }
}
