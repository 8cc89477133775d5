//! The sites that were active at an index. Auditors require a majority of these, not of today's
//! sites.

use std::collections::{BTreeMap, VecDeque};

use verbund_machine::State;
use verbund_model::{NodeId, SiteName};

use crate::peers::missed_members::last_change;

/// The number of changes of sites and nodes that are kept.
const KEPT: usize = 64;

/// The active nodes and their sites after each of the last changes.
#[derive(Debug, Default)]
pub(super) struct ActiveSites(VecDeque<Period>);

#[derive(Debug)]
struct Period {
    /// The index of the change with which it began.
    from: u64,
    /// The last index that is known to belong to it.
    to: u64,
    nodes: BTreeMap<NodeId, SiteName>,
}

impl ActiveSites {
    /// Notes the active nodes of a state.
    pub(super) fn note(&mut self, state: &State) {
        let (from, to) = (last_change(state), state.applied().index);
        match self.0.back_mut() {
            // Another thread has noted a newer state.
            Some(last) if last.from > from => return,
            Some(last) if last.from == from => {
                last.to = last.to.max(to);
                return;
            }
            _ => {}
        }
        let nodes = state
            .active_nodes()
            .map(|(node, site)| (node.value.id, site.value.name.clone()))
            .collect();
        self.0.push_back(Period { from, to, nodes });
        if self.0.len() > KEPT {
            self.0.pop_front();
        }
    }

    /// Returns the nodes that were active at `index`, or `None` if this node has not seen the state
    /// there.
    pub(super) fn at(&self, index: u64) -> Option<&BTreeMap<NodeId, SiteName>> {
        let period = self.0.iter().rev().find(|period| period.from <= index)?;
        (index <= period.to).then_some(&period.nodes)
    }
}
