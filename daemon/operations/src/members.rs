//! Members and their common decisions: admission, users, coordinators, evidence, suspension and
//! exclusion.

pub mod admission;
pub mod coordinators;
pub mod directive;
pub mod exception;
pub mod exclusion;
pub mod fingerprint;
pub mod former;
pub mod leaving;
pub mod node;
pub mod proposal;
pub mod review;
pub mod suspension;
pub mod task;
pub mod upgrade;
