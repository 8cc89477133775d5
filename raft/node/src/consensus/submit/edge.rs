//! Refuses envelopes that no replica would accept, so that strangers cannot fill the log, or cause
//! an alarm against the leader. Every replica checks each entry again when it applies it.
//!
//! Below [`MIN_FORMAT`], it also refuses most changes of users. Replicas would apply them by the rules
//! of that format, which no preview knows.

use std::sync::Arc;

use verbund_identity::{
    Authentication, Envelope, SignatureVerifier as _, Statement, is_fixed_form,
};
use verbund_machine::{MIN_FORMAT, State};
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::KeyOwner;
use verbund_model::{Command, Refusal};

use super::SubmitError;
use crate::consensus::read::Reads;
use crate::directive_store::DirectiveStore;
use crate::local::Local;

#[derive(Clone)]
pub(crate) struct Edge {
    pub(crate) local: Arc<Local>,
    pub(crate) reads: Reads,
    pub(crate) directive_store: Arc<DirectiveStore>,
}

impl Edge {
    /// Checks an envelope, and returns its statement. If its key is unknown or it conflicts with the state, this node first
    /// catches up, because either may have changed a moment ago. Fails with
    /// [`SubmitError::Refused`], or if there is no leader to catch up with.
    pub(crate) async fn check(&self, bytes: &[u8]) -> Result<Statement, SubmitError> {
        // Until this node has applied the recovery that began its generation, its state is that of
        // the one before.
        if self.local.published.state().federation().value.generation < self.local.generation {
            self.reads.linearize().await.map_err(|_| SubmitError::NoLeader)?;
        }

        let refusal = match self.judge(&self.local.published.state(), bytes) {
            Ok(statement) => return Ok(statement),
            Err(Refusal::UnknownKey { .. } | Refusal::Conflict { .. }) => {
                self.reads.linearize().await.map_err(|_| SubmitError::NoLeader)?;
                match self.judge(&self.local.published.state(), bytes) {
                    Ok(statement) => return Ok(statement),
                    Err(refusal) => refusal,
                }
            }
            Err(refusal) => refusal,
        };
        self.local.counters.refused_at_edge.add(1);
        Err(SubmitError::Refused(refusal))
    }

    fn judge(&self, state: &State, bytes: &[u8]) -> Result<Statement, Refusal> {
        let malformed = |reason: String| Refusal::Malformed { reason: Phrase::Text(reason) };
        let envelope = Envelope::from_bytes(bytes).map_err(|e| malformed(e.to_string()))?;
        let statement =
            Statement::from_payload(&envelope.payload).map_err(|e| malformed(e.to_string()))?;

        let federation = &state.federation().value;
        if statement.federation != federation.id {
            return Err(Refusal::WrongFederation { found: statement.federation });
        }
        if statement.generation != federation.generation {
            return Err(Refusal::WrongGeneration {
                found: statement.generation,
                current: federation.generation,
            });
        }

        let key = envelope.key;
        let registered = state.author_key(&key, self.local.clock.now());
        let registered = registered.ok_or(Refusal::UnknownKey { key })?;
        let mut keys = [key, state.lender_of(&key)].into_iter();
        if registered.revoked || keys.any(|key| self.directive_store.distrusts_key(&key)) {
            return Err(Refusal::KeyRevoked { key });
        }

        let (Authentication::Direct { signature } | Authentication::Batch { signature, .. }) =
            &envelope.authentication
        else {
            return Err(Refusal::NotEnabled { what: phrase::passkey_authors() });
        };
        let is_fixed = is_fixed_form(registered.key.algorithm(), signature);
        if !is_fixed || !self.local.verifier.verify_envelope(&registered.key, &envelope) {
            return Err(Refusal::BadSignature { key });
        }

        State::check_statement_form(&envelope, &statement)?;
        let is_user = matches!(registered.owner, KeyOwner::User { .. });
        if state.format() < MIN_FORMAT && is_user && !may_precede_upgrade(&statement.command) {
            return Err(Refusal::NotEnabled { what: phrase::commands_of_format(MIN_FORMAT) });
        }
        // Replicas would only report the envelope as malformed. Here the author gets a helpful
        // reason.
        if let Some(format) = state.lacks_format(&statement.command) {
            return Err(Refusal::NotEnabled { what: phrase::commands_of_format(format) });
        }
        // Replicas would enable any later format. One that no release supports would halt all of
        // them permanently.
        let known = self.local.known_format();
        if let Some(format) = state.switches_on(&statement.command).filter(|format| *format > known)
        {
            let reason = phrase::unknown_format(format, known);
            return Err(Refusal::Invalid { field: "action.switchOn.format".to_owned(), reason });
        }
        Ok(statement)
    }
}

/// Returns true for the commands that users may need before coordinators can switch on a format. All
/// nodes must answer for that, and enough coordinators must have their keys. A stolen key cannot wait.
const fn may_precede_upgrade(command: &Command) -> bool {
    matches!(
        command,
        Command::OpenSession {}
            | Command::UpdateNode { .. }
            | Command::RemoveNode { .. }
            | Command::DeclareLost { .. }
            | Command::AppointCoordinators { .. }
            | Command::WithdrawAppointment { .. }
            | Command::RevokeUserKey { .. }
    )
}
