//! The calls of other nodes that concern the log: Raft's own, forwarded writes and reads, and audit
//! records.

pub(crate) mod archive;
pub(crate) mod forward;
pub(crate) mod intake;
pub(crate) mod raft;
