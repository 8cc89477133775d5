//! Turns results into tables, for the terminal and the page.
//!
//! **Never in this crate**: a question to a person, standard output, or a change to the federation.

pub mod checklist;
pub mod clusters;
pub mod coordinators;
pub mod directives;
pub mod drills;
pub mod events;
pub mod files;
pub mod focus;
pub mod kept;
pub mod kinds;
pub mod numbers;
pub mod offers;
pub mod orders;
pub mod outages;
mod paint;
pub mod placements;
pub mod pods;
pub mod proposals;
pub mod report;
pub mod rules;
pub mod secrets;
pub mod sheet;
pub mod sites;
pub mod standby;
mod table;
pub mod terms;
pub mod workloads;

#[cfg(test)]
mod tests;

pub use paint::{Paint, Tone};
pub use table::{Cell, Table, capitals, clean_line, clean_text};
