//! Actions on the disk of a site's own machine: founding, joining, keys, backups, and checks of the
//! machine.
//!
//! Functions report progress and warnings to `tell`, which the caller provides.
//!
//! **Never in this crate**: tables, questions to the user, standard output, and actions that need
//! only the API. Those are in [`verbund_operations`].

pub mod appointment;
pub mod backup;
pub mod check;
pub mod finding;
pub mod first_context;
pub mod found;
pub mod init;
pub mod join;
pub mod keys;
pub mod local_site;
pub mod network;
pub mod new_site;
pub mod next_step;
pub mod node;
pub mod passphrases;
pub mod recovery;
pub mod reseal;
pub mod service;
pub mod unlocking;
