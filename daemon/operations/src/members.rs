//! Members and their common decisions: admission, users, coordinators, evidence, suspension and
//! exclusion.

pub mod access;
pub mod admission;
pub mod appointment;
pub mod checklist;
pub mod coordinators;
pub mod crypto;
pub mod directive;
pub mod evidence;
pub mod exception;
pub mod exclusion;
pub mod finding;
pub mod fingerprint;
pub mod former;
pub mod hand_over;
pub mod invitation;
pub mod job;
pub mod leaving;
pub mod member;
pub mod node;
pub mod organisation;
pub mod own_key;
pub mod policy;
pub mod proposal;
pub mod readmission;
pub mod recovery;
pub mod repair;
pub mod review;
pub mod sign_in;
pub mod site;
pub mod subject;
pub mod suspension;
pub mod task;
pub mod timings;
pub mod upgrade;
pub mod user;
