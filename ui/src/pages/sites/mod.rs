//! Sites and their clusters.

pub mod clusters;
pub mod rules;
pub mod site;
