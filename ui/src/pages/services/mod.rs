//! The catalogue of services, orders and their statements.

pub mod catalogue;
pub mod order_form;
pub mod orders;
pub mod statements;
