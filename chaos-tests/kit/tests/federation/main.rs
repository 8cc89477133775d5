//! Tests of whole federations, with faults and attacks.

#![allow(clippy::unwrap_used, reason = "in tests a failure is the message")]

mod agent_certificates;
mod alerts;
mod audit_export;
mod backup_recovery;
mod bundles;
mod client_traffic;
mod communities;
mod coordinator_pages;
mod daemon_restart;
mod exclusion_by_file;
mod exclusion_by_proposal;
mod exclusion_sealed;
mod forged_requests;
mod joining;
mod leaving;
mod manual_program;
mod missing_lease;
mod need_to_know;
mod order_changes;
mod ordering;
mod page_decisions;
mod page_faults;
mod page_orders;
mod page_promises;
mod page_tasks;
mod portal;
mod providers;
mod quorum_recovery;
mod released_data;
mod releases;
mod replaced_responsibilities;
mod sealed_secrets;
mod sign_in;
mod site_decision;
mod site_loss;
mod standby_objects;
mod web_page;
mod write_durability;
