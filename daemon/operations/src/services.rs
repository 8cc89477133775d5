//! The catalogue of services, and their orders.

pub mod catalogue;
pub mod order;
