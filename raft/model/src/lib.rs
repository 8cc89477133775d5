//! The types that every part of Verbund shares: ids, resources, commands, outcomes, refusals.
//!
//! This crate has only data: no function here decides, verifies, stores or sends anything.
//! Constructors check the form (lengths, alphabets), so that every value is well-formed.
//! `verbund-machine` decides whether a change is *allowed*. [`local`] converts times to German
//! local time, which needs no clock.
//!
//! **Never in this crate**: I/O, clocks, randomness, tokio, cryptography, and any dependency that
//! brings them.

pub mod catalogue;
pub mod command;
pub mod crypto;
pub mod document;
mod file_text;
pub mod id;
pub mod instant;
pub mod key;
mod kinds;
pub mod local;
pub mod neighbours;
pub mod outcome;
pub mod phrase;
pub mod quantity;
pub mod resource;
pub mod view;
mod written;

pub use command::Command;
pub use document::Document;
pub use file_text::FileText;
pub use id::{
    CatalogueName, ClusterName, DnsName, EvidenceName, ExceptionName, FederationId, FindingName,
    Hash, HostName, KeyId, NodeId, OrgName, PlanName, PolicyName, SecretName, SiteName,
    SuspensionName, TaskName, TicketName, UnitName, UserId, WorkloadName,
};
pub use key::{Algorithm, PublicKey};
pub use outcome::{Accepted, Outcome, Refusal};
pub use phrase::Phrase;
pub use written::WrittenResource;
