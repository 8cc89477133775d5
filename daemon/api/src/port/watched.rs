//! The changes that one watch gets.

use verbund_machine::{Detail, State, StateEvent};
use verbund_model::KeyId;
use verbund_model::view::{Event, Kind};

use super::{WatchInterrupted, WatchItem, WatchResult};

/// The subject of a watch, and its reader.
#[derive(Clone, Debug)]
pub struct Watched {
    /// The index of the first entry.
    pub from: u64,
    pub kinds: Vec<Kind>,
    pub detail: Detail,
    pub key: KeyId,
}

impl Watched {
    /// Returns the events that the reader sees. `state` must be at least as new as they are. Fails if
    /// the reader's share has changed since the watch's beginning.
    pub fn items<'a>(
        &self,
        state: &State,
        events: impl IntoIterator<Item = &'a StateEvent>,
    ) -> Result<Vec<WatchResult>, WatchInterrupted> {
        if state.share_changed(&self.key) >= self.from.max(1) {
            return Err(WatchInterrupted::ShareChanged);
        }

        let reader = state.reader(&self.key);
        let item = |StateEvent { index, part, change, object }: &StateEvent| {
            let resource = state.shown(&reader, object, self.detail)?;
            let event = Event { index: *index, part: *part, change: *change, resource };
            Some(Ok(WatchItem::Event(Box::new(event))))
        };
        let wanted = events.into_iter().filter(|event| self.kinds.contains(&event.object.kind()));
        Ok(wanted.filter_map(item).collect())
    }
}
