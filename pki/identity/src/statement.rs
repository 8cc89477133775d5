//! The payload of an envelope: a command with its author, session, deadline and precondition.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::Millis;
use verbund_model::{Command, FederationId, KeyId};

use crate::envelope::MAX_PAYLOAD;

/// Version of the statement's schema.
pub const SCHEMA: u32 = 1;

/// A condition for carrying out the command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum Precondition {
    /// The resource must have this version.
    Version(u64),
    /// The resource must not exist.
    Absent,
    /// The resource must exist, with any version.
    Exists,
}

/// A statement that an author signs to request a change. Unknown and duplicate fields are refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Statement {
    /// Version of this schema, which is 1.
    pub v: u32,
    /// Id of the federation for which the statement is valid.
    pub federation: FederationId,
    /// Generation of the federation for which the statement is valid.
    pub generation: u32,
    /// Id of the author's key.
    pub key: KeyId,
    /// Number of the author's session. 0 for the only request of an invitation.
    pub session: u64,
    /// Number of the statement within the session. Each number is used for one statement only.
    pub sequence: u64,
    /// Time until which the statement may be applied, in milliseconds since 1970. It may be at most
    /// 15 minutes ahead of the log's time.
    pub not_after: Millis,
    /// Condition for carrying out the command. Without it, the command has no condition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub precondition: Option<Precondition>,
    /// The requested change.
    pub command: Command,
    /// Reserved for parts that are sealed for named recipients, in base64. The federation refuses
    /// them as "not enabled".
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sealed: Vec<String>,
}

/// Why a payload cannot be parsed as a statement.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StatementError {
    /// The payload is longer than [`MAX_PAYLOAD`].
    #[error("a statement has at most {MAX_PAYLOAD} bytes, but this one has {found}")]
    TooLarge { found: usize },
    /// The payload is not JSON of the expected schema.
    #[error("{reason}")]
    Form {
        /// Error message of the JSON parser, with line and column.
        reason: String,
    },
    /// This release does not know the schema version.
    #[error("the statement has schema version {found}, and this daemon knows version {SCHEMA}")]
    Version { found: u32 },
}

impl Statement {
    /// Creates a statement without precondition. `federation` is its id and generation, `session`
    /// its id and the statement's number.
    #[must_use]
    pub fn new(
        federation: (FederationId, u32),
        key: KeyId,
        session: (u64, u64),
        not_after: Millis,
        command: Command,
    ) -> Self {
        let ((federation, generation), (session, sequence)) = (federation, session);
        let (v, precondition, sealed) = (SCHEMA, None, Vec::new());
        Self {
            v,
            federation,
            generation,
            key,
            session,
            sequence,
            not_after,
            precondition,
            command,
            sealed,
        }
    }

    /// Parses the payload of an envelope.
    pub fn from_payload(payload: &[u8]) -> Result<Self, StatementError> {
        if payload.len() > MAX_PAYLOAD {
            return Err(StatementError::TooLarge { found: payload.len() });
        }
        let statement: Self = serde_json::from_slice(payload)
            .map_err(|e| StatementError::Form { reason: e.to_string() })?;
        if statement.v == SCHEMA {
            Ok(statement)
        } else {
            Err(StatementError::Version { found: statement.v })
        }
    }

    /// Returns the payload bytes to sign.
    #[must_use]
    pub fn to_payload(&self) -> Vec<u8> {
        // This cannot fail: all maps have string keys, and no field has a serialiser that fails.
        serde_json::to_vec(self).unwrap_or_default()
    }
}
