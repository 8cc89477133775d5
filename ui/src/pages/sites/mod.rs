//! Sites and their clusters.

pub mod clusters;
pub mod site;
