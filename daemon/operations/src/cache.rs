//! Reads resources from the API, or from a copy that a watch keeps current.

pub mod lists;
pub mod mirror;
mod stored;
