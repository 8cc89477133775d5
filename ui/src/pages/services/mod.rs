//! The catalogue of services, orders and statements.

pub mod catalogue;
pub mod home;
pub mod incidents;
pub mod offer_form;
pub mod order;
pub mod order_form;
pub mod order_review;
pub mod order_steps;
pub mod orders;
pub mod statements;
