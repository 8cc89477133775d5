//! The commands, each with its rules. A command completes all checks before it changes anything.

mod administrator;
mod admission;
mod appointment;
mod catalogue;
mod cluster;
mod consent;
mod coordinator_name;
mod coordinators;
mod copies;
mod crypto;
mod data_form;
mod directive;
mod draft;
mod evidence;
mod exception;
mod exclusion;
mod finding;
mod form;
mod handover;
mod incident;
mod lease;
mod leaving;
mod life;
mod loss;
mod maintenance;
mod manifest;
mod moves;
mod names;
mod offer_form;
mod order;
mod organisation;
mod planning;
mod replication;
mod review;
mod rotation;
mod sealing;
mod secret;
mod site;
mod succession;
mod suspension;
mod task;
mod ticket;
mod timings;
mod user;
mod verdict;
mod veto;
mod workload;
mod workload_form;

pub use catalogue::offer_of;
pub(crate) use planning::sound_plan;
pub(crate) use timings::check_timings;
pub use workload_form::check_manifest;

#[cfg(test)]
mod quota_tests;
