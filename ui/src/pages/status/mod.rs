//! The state of the federation, and what waits for the user.

pub mod overview;
pub mod todo;
