//! Commands about the members of the federation, and what they decide together.

pub mod checklist;
pub mod coordinator;
pub mod crypto;
pub mod decide;
pub mod directive;
pub mod evidence;
pub mod exception;
pub mod finding;
pub mod invitation;
pub mod leaving;
pub mod node;
pub mod org;
pub mod policy;
pub mod proposal;
pub mod recover;
pub mod role;
pub mod site;
pub mod suspend;
pub mod task;
pub mod timings;
pub mod upgrade;
pub mod user;
