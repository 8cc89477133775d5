//! The rules of `apply` one by one, golden bytes of all formats, snapshots, the voter plan and the
//! vetting of members.

#![allow(clippy::unwrap_used)] // a test that cannot go on fails

mod absences;
mod administrators;
mod admissions;
mod appointments;
mod authority;
mod bytes;
mod coordinators;
mod crypto;
mod data_copies;
mod database_checks;
mod databases;
mod drafts;
mod exclusions;
mod federation;
mod findings;
mod formats;
mod golden;
mod golden_administrator;
mod golden_reviews;
mod golden_together;
mod golden_values;
mod handovers;
mod leaving;
mod losses;
mod market;
mod names;
mod offers;
mod orders;
mod organisations;
mod placements;
mod random_databases;
mod random_federations;
mod random_files;
mod random_placements;
mod reasons;
mod recoveries;
mod refusals;
mod reviews;
mod rotation;
mod runs;
mod scenario;
mod sealing;
mod secrets;
mod sessions;
mod snapshots;
mod statements;
mod succession;
mod support;
mod suspensions;
mod tasks;
mod timings;
mod views;
mod voters;
