//! Commands for resources of any kind.

pub mod delete;
pub mod describe;
pub mod get;
pub mod retry;
pub mod watch;
