//! Tests the name server with BIND's `dig`, and the updates with BIND's `named`, all on loopback.

#![allow(clippy::unwrap_used, reason = "in tests a failure is the message")]

mod answers;
mod bind;
mod key_files;
mod limits;
mod packets;
mod probes;
mod updates;
mod zones;
