//! Shared helpers of this crate's tests: keys, certificates, a genesis, and a verifier for both
//! kinds of keys.
//!
//! There are two kinds of keys. Real ones sign by RFC 6979, so golden bytes never change. Cheap
//! ones have a real point, but their signature is only a hash. The verifier recognises the kind by
//! the key.

#![allow(dead_code)] // each test binary uses its part

pub mod build;
pub mod keys;
pub mod random;
pub mod recorder;
pub mod recording;
pub mod watcher;
