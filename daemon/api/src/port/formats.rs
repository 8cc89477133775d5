//! The log formats that the nodes support.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_machine::format::may_follow;
use verbund_model::{NodeId, SiteName};

/// The log format in use, and the formats that the nodes support.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Formats {
    /// The latest log format that is switched on.
    pub switched_on: u32,
    /// The active nodes, ordered by id.
    pub nodes: Vec<NodeFormat>,
}

/// The latest log format that a node supports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodeFormat {
    /// Id of the node.
    pub node: NodeId,
    /// Name of the node's site.
    pub site: SiteName,
    /// The latest log format that the node supports. `null` if the node did not answer.
    pub known: Option<u32>,
}

impl Formats {
    /// Returns the newest format that the next approval can switch on, with all formats before it.
    /// That is the newest one that every node knows, or, if that is in force already, that any node
    /// knows. A federation at one of the first formats takes only the next one.
    #[must_use]
    pub fn next(&self) -> Option<u32> {
        let next = self.switched_on.checked_add(1)?;
        let newest = self.newest()?;
        let shared =
            self.nodes.iter().map(|node| node.known).min().flatten().filter(|known| *known >= next);
        let wanted = shared.unwrap_or(newest);
        Some(if may_follow(self.switched_on, wanted) { wanted } else { next })
    }

    /// Returns the newest format that any node knows, if it is not in force.
    #[must_use]
    pub fn newest(&self) -> Option<u32> {
        self.nodes
            .iter()
            .filter_map(|node| node.known)
            .max()
            .filter(|known| *known > self.switched_on)
    }

    /// Returns the nodes that do not support a format, and would halt if it were enabled.
    pub fn lacking(&self, format: u32) -> impl Iterator<Item = &NodeFormat> {
        self.nodes.iter().filter(move |node| node.known < Some(format))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the next format if the nodes support these ones.
    fn next(switched_on: u32, known: &[Option<u32>]) -> Option<u32> {
        let node = |known: &Option<u32>| NodeFormat {
            node: NodeId(1),
            site: "nord".parse().unwrap(),
            known: *known,
        };
        Formats { switched_on, nodes: known.iter().map(node).collect() }.next()
    }

    #[test]
    fn first_formats_are_enabled_one_by_one() {
        assert_eq!(next(4, &[Some(8), Some(8)]), Some(5));
        assert_eq!(next(5, &[Some(8), Some(8)]), Some(6));
        assert_eq!(next(5, &[Some(8), None]), Some(6));
    }

    #[test]
    fn later_formats_are_enabled_together() {
        assert_eq!(next(6, &[Some(8), Some(8)]), Some(8));
        assert_eq!(next(6, &[Some(8), Some(7)]), Some(7), "all nodes support format 7");
        assert_eq!(
            next(6, &[Some(8), Some(6)]),
            Some(8),
            "format 8 waits for the update of the second node"
        );
        assert_eq!(next(6, &[Some(8), None]), Some(8));
    }

    #[test]
    fn newest_format_has_no_next_one() {
        assert_eq!(next(6, &[Some(6), Some(5), None]), None);
        assert_eq!(next(u32::MAX, &[Some(u32::MAX)]), None);
        assert_eq!(next(6, &[]), None);
    }
}
