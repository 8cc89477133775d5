//! Notes about announced absences of nodes.

use verbund_api::status::{NODE_AWAY, Notice};
use verbund_machine::State;
use verbund_model::resource::Millis;
use verbund_texts::{local, t};

use crate::notice::notice;

/// Returns a note for each absence that is not over.
pub fn notes(state: &State, now: Millis) -> impl Iterator<Item = Notice> + '_ {
    state.absences().filter(move |held| now < held.value.until).filter_map(|held| {
        let (node, site) = state.active_node(&held.value.node)?;
        let say = || {
            t!("notice-node-away", site = site.value.name.as_str(), until = local(held.value.until))
        };
        Some(notice(NODE_AWAY, held.changed, Some(format!("node {}", node.value.id)), say))
    })
}
