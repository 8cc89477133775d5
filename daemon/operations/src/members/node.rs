//! Nodes that are away for a while, or lost.

pub mod away;
pub mod lost;
