//! Decides what an agent does: derives actions, each with its reason, from the desired state, the
//! observed state and the lease (architecture/lease.md). `verbund-agent` carries them out through a
//! [`Driver`]. There are two drivers: Kubernetes and the simulated cluster.
//!
//! The path of a workload: [`manifest`] rejects objects that may not run, [`mod@render`] turns
//! manifests into the objects to apply, [`mod@reconcile`] compares these with the cluster, and
//! [`readiness`] determines whether they are ready.
//!
//! Invariants:
//! - An exclusive copy is applied only while the cluster holds the lease of the generation that the
//!   copy names. The desired state must have been read linearizably in this run of the agent, at or
//!   after the log entry that opened the generation (lease.md 8 and 9). Otherwise the copy is
//!   fenced.
//! - An epoch is never applied after a later one, or after a receipt that it has stopped (lease.md
//!   11).
//! - Only objects with the owner's label are changed or removed, and claims that an order names.
//! - Nothing is deleted without a [`Deletion`]. Absence from the desired state permits none of data.
//!
//! **Never in this crate**: tokio, clocks, randomness, files, the network or Kubernetes clients.
//! The trait [`Driver`] only declares what a driver can do.

// A module imports only from the groups above its own.
mod address;
pub mod names;
pub mod registry;
pub mod settings;

pub mod requests;

pub mod object;
pub mod pods;

pub mod distrust;
pub mod pod_security;

pub mod desired;

pub mod facts;
pub mod guard;

pub mod content;
pub mod observed;
pub mod role;
pub mod stranded;

pub mod deletion;

pub mod action;
pub mod hooks;

mod copied;

pub mod secret;

pub mod stages;

pub mod manifest;
pub mod readiness;

pub mod answers;
pub mod base;
pub mod files;

pub mod claims;
mod own_objects;

pub mod classes;
mod hold;
pub mod survey;

pub mod stored;

pub mod images;

pub mod mirror;
pub mod postgres;

pub mod data;
pub mod render;

pub mod reconcile;

pub mod dry_run;
pub mod inventory;

pub mod driver;

pub mod question;
pub mod rollout;

#[cfg(test)]
mod samples;

pub use action::{Act, Action, Why};
pub use answers::{Answers, ImageQuestion};
pub use data::{DataObject, WorkloadData};
pub use deletion::{Clearing, Deletion};
pub use desired::{
    Desired, DesiredCopy, DesiredData, DesiredDatabase, DesiredLease, DesiredRole, DesiredSecret,
    Measuring, Release, SealedCopy, SecretContent, SecretText,
};
pub use distrust::Distrust;
pub use driver::{ClusterEvent, Driver, LogLine, LogQuery, Measured, ObjectPage};
pub use dry_run::{ServerDryRun, TriedObject, TryOutcome};
pub use facts::{Facts, Membership, Owner};
pub use images::{ImageAnswers, ImageConfig, ImageNeeds, Images};
pub use inventory::Inventory;
pub use manifest::Cluster;
pub use mirror::{Mirror, MirrorAnswers, MirrorNeeds};
pub use object::{Object, ObjectKey, Origin, Scope, Scopes};
pub use observed::{
    NamespaceState, Observed, ObservedCopy, ObservedObject, ObservedPod, ObservedVolume, Since,
};
pub use question::{AgentAnswer, ProofQuery, Proofs, Question};
pub use reconcile::{Given, Right, has_new_credentials, is_handed_over, keys, reconcile};
pub use render::Context;
pub use rollout::Rollout;
pub use settings::{Copiers, PullPolicy, Settings};
