//! The HTTP API, version 1: an axum router over the port [`Federation`], which the daemon
//! implements over the node.
//!
//! Reads return a consistent copy of the state, and how fresh it is. Changes are signed envelopes,
//! which this crate forwards and never creates. Every error is a problem document (RFC 9457) with a
//! stable type, in German or English. [`openapi`] describes every route, from the types of this
//! crate and the model; tests compare it with the running router.
//!
//! **Never in this crate**: consensus, transport security, private keys, the decision whether an
//! author may do something (made when the entry is applied), and any dependency that brings
//! openraft or tonic.

pub mod alerts;
mod body;
mod caller;
mod conditional;
pub mod description;
mod fields;
mod frames;
mod gate;
mod language;
mod layer;
mod page;
pub mod port;
mod position;
mod problem;
mod routes;
mod selector;
mod service;
mod settings;
pub mod share;
pub mod silence;
pub mod status;
mod too_old;
pub mod wire;

pub use caller::Caller;
pub use conditional::IDEMPOTENCY_KEY;
pub use description::openapi;
pub use language::{Localised, preferred_language, size};
pub use layer::VERBUND_REQUEST;
pub use page::{Continue, DEFAULT_LIMIT, MAX_LIMIT};
pub use port::{Federation, ReadState, View};
pub use problem::{PROBLEM_TYPE, Problem, ProblemDocument, ProblemKind};
pub use routes::planning::Move;
pub use routes::router;
pub use service::{VERBUND_AGE_MS, VERBUND_CONSISTENCY, VERBUND_DIRECTORY, VERBUND_INDEX};
pub use settings::Settings;
pub use status::Status;
