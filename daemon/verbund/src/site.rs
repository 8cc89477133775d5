//! Commands that work on this machine's disk.

pub mod alarm;
pub mod backup;
pub mod ceremony;
pub mod check;
pub mod config;
pub mod context;
pub mod found;
pub mod init;
pub mod join;
pub mod keys;
pub mod network;
