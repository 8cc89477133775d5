//! Commands about the catalogue and orders.

pub mod order;
pub mod portal;
