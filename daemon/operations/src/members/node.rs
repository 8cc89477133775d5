//! Nodes of a site: their addresses, their removal, and nodes that are away or lost.

pub mod away;
pub mod lost;

use verbund_client::Change;
use verbund_model::resource::Address;
use verbund_model::{Command, NodeId};
use verbund_texts::t;

use crate::changes::change;

#[must_use]
pub fn set_addresses(node: NodeId, addresses: Vec<Address>) -> Change {
    change(
        t!("about-update-node", node = node.to_string()),
        Command::UpdateNode { node, addresses },
    )
}

#[must_use]
pub fn remove(node: NodeId) -> Change {
    change(t!("about-remove-node", node = node.to_string()), Command::RemoveNode { node })
}
