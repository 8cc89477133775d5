//! Node ids. Apply assigns them, and never assigns one twice (I10).

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::key_by_text;

/// Why a text is not a node id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a node id is written as generation.counter, such as 0.3, but got {got:?}")]
pub struct NodeIdError {
    /// The given text, cut to 80 characters.
    pub got: String,
}

/// The id of a node as a number: `federationGeneration << 32 | counter`. People and names of
/// resources use the text form `generation.counter`, such as `0.3`.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, JsonSchema,
)]
#[serde(transparent)]
pub struct NodeId(pub u64);

impl NodeId {
    /// Returns the id of the `counter`-th node of a generation.
    #[must_use]
    pub const fn mint(federation_generation: u32, counter: u32) -> Self {
        Self(((federation_generation as u64) << 32) | counter as u64)
    }

    /// Returns the federation generation in which the id was assigned.
    #[must_use]
    pub const fn generation(self) -> u32 {
        (self.0 >> 32) as u32
    }

    /// Returns the count within the generation, from 1.
    #[must_use]
    pub const fn counter(self) -> u32 {
        (self.0 & 0xffff_ffff) as u32
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.generation(), self.counter())
    }
}

impl fmt::Debug for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for NodeId {
    type Err = NodeIdError;

    fn from_str(text: &str) -> Result<Self, NodeIdError> {
        let parse = || {
            let (generation, counter) = text.split_once('.')?;
            Some(Self::mint(generation.parse().ok()?, counter.parse().ok()?))
        };
        let id = parse().ok_or_else(|| NodeIdError { got: text.chars().take(80).collect() })?;
        // Rejects other spellings, such as "00.1" and "+0.1".
        if id.to_string() == text {
            Ok(id)
        } else {
            Err(NodeIdError { got: text.chars().take(80).collect() })
        }
    }
}

key_by_text!(NodeId);
