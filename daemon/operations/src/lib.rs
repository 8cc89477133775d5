//! The operations behind the commands of `verbund`, as functions with typed results. The command
//! line and the page each show the results in their own way.
//!
//! Functions report progress and warnings to `tell`, which the caller provides.
//!
//! **Never in this crate**: names and flags of commands, tables, questions to the user, standard
//! output.

pub mod action;
pub mod audit;
pub mod cache;
pub mod changes;
pub mod documents;
pub mod key_cost;
pub mod members;
pub mod patience;
pub mod resource;
pub mod rules;
pub mod services;
pub mod shell;
pub mod status;
pub mod unread;
pub mod web;
pub mod workloads;
