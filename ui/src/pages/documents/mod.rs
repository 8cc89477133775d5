//! Resources of all kinds: finding, reading and applying them as documents.

pub mod editor;
pub mod resources;
pub mod search;
