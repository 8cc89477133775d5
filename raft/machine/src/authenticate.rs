//! Finds out who signed an entry: all checks up to the signature. Nothing is stored here, so that
//! nobody without a registered key can fill up the state.
//!
//! The error texts are this crate's own instead of a decoder's, because they are part of the audit
//! log. The API that accepts envelopes gives authors more detail.

use std::borrow::Cow;

use verbund_identity::envelope::EnvelopeError;
use verbund_identity::statement::StatementError;
use verbund_identity::{Authentication, Envelope, SignatureVerifier, Statement, is_fixed_form};
use verbund_model::catalogue::OrderState;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{KeyOwner, Millis, NodeStanding, RegisteredKey, Standing, UserRole};
use verbund_model::{Command, Hash, KeyId, Refusal, WorkloadName};

use crate::authority::{Needed, Scope};
use crate::entry::{EntryError, MAX_ENTRY};
use crate::object::label;
use crate::state::State;

/// A statement whose author was verified.
#[derive(Clone, Debug)]
pub(crate) struct Authenticated {
    pub(crate) statement: Statement,
    /// SHA-256 of the bytes that the author signed.
    pub(crate) payload: Hash,
    pub(crate) key: KeyId,
    pub(crate) owner: KeyOwner,
}

impl State {
    /// Returns the statement in an envelope's bytes. Fails unless a registered key in good standing
    /// signed it.
    pub(crate) fn authenticate(
        &self,
        envelope: &[u8],
        verifier: &dyn SignatureVerifier,
        now: Millis,
    ) -> Result<Authenticated, Refusal> {
        let envelope = Envelope::from_bytes(envelope).map_err(envelope_refusal)?;
        let signature = match &envelope.authentication {
            Authentication::Direct { signature } | Authentication::Batch { signature, .. } => {
                signature
            }
            Authentication::Passkey { .. } => return Err(not_enabled(phrase::passkey_authors())),
            Authentication::Gateway { .. } => return Err(not_enabled(phrase::gateway_authors())),
        };

        let statement = self.read_statement(&envelope.payload).map_err(statement_refusal)?;
        Self::check_statement_form(&envelope, &statement)?;
        self.check_federation(&statement)?;

        let registered = &self.check_key(&envelope.key, now)?;
        self.check_algorithm(registered)?;
        let author = &registered.key;
        if !is_fixed_form(author.algorithm(), signature)
            || !verifier.verify_envelope(author, &envelope)
        {
            return Err(Refusal::BadSignature { key: envelope.key });
        }

        let owner = registered.owner.clone();
        let payload = verifier.sha256(&[&envelope.payload]);
        Ok(Authenticated { payload, key: envelope.key, owner, statement })
    }

    /// Fails if a statement has sealed parts, or names another key than its envelope. A leader must
    /// check this before it appends the envelope. Otherwise replicas raise an alarm against it.
    pub fn check_statement_form(envelope: &Envelope, statement: &Statement) -> Result<(), Refusal> {
        if !statement.sealed.is_empty() {
            return Err(not_enabled(phrase::sealed_parts()));
        }
        if statement.key != envelope.key {
            return Err(malformed(phrase::other_author()));
        }
        Ok(())
    }

    /// Checks whether the owner of a registered key could submit this command at `now`. Used for
    /// requests that are not commands but need the same right. Fails with the refusal that the
    /// command would get.
    pub fn authorise(&self, key: &KeyId, command: &Command, now: Millis) -> Result<(), Refusal> {
        let registered = &self.check_key(key, now)?;
        self.check_algorithm(registered)?;
        crate::authority::check(self, command, key, &registered.owner, now)
    }

    /// Like [`State::authorise`], for the right to delete the data that a workload left, also after
    /// the workload was deleted. Fails while an order's provider must keep that data.
    pub fn authorise_clearing(
        &self,
        key: &KeyId,
        name: &WorkloadName,
        now: Millis,
    ) -> Result<(), Refusal> {
        self.check_personal(key)?;
        let Some(owner) = self.last_owner(name).filter(|_| self.workload(name).is_none()) else {
            return self.authorise(key, &Command::DeleteWorkload { name: name.clone() }, now);
        };
        let registered = &self.check_key(key, now)?;
        self.check_algorithm(registered)?;
        let needed = Needed::Role(UserRole::Softwarebetreiber, Scope::Organisation(owner));
        crate::authority::may(self, needed, key, &registered.owner, now)?;
        match self.open_order(name) {
            Some(order) if order.state != OrderState::Retained || !order.is_over(now) => {
                Err(Refusal::Conflict { what: phrase::data_is_retained(name) })
            }
            _ => Ok(()),
        }
    }

    fn check_federation(&self, statement: &Statement) -> Result<(), Refusal> {
        let federation = &self.federation().value;
        if statement.federation != federation.id {
            return Err(Refusal::WrongFederation { found: statement.federation });
        }
        if statement.generation != federation.generation {
            return Err(Refusal::WrongGeneration {
                found: statement.generation,
                current: federation.generation,
            });
        }
        Ok(())
    }

    /// Returns the key as registered at this index. Fails if it was revoked or its owner may not
    /// act.
    fn check_key(&self, key: &KeyId, now: Millis) -> Result<Cow<'_, RegisteredKey>, Refusal> {
        let registered = self.author_key(key, now).ok_or(Refusal::UnknownKey { key: *key })?;
        if registered.revoked {
            return Err(Refusal::KeyRevoked { key: *key });
        }

        match &registered.owner {
            KeyOwner::Coordinator | KeyOwner::Invitation => {}
            KeyOwner::User { organisation, .. } => self.check_organisation(organisation)?,
            KeyOwner::Node { node } => {
                // Removing a node also revokes its key. This check holds even if that was missed.
                let node =
                    self.node(node).filter(|node| node.value.standing == NodeStanding::Active);
                let node = node.ok_or(Refusal::KeyRevoked { key: *key })?;
                self.check_site(&node.value.site)?;
            }
            KeyOwner::Agent { cluster } => {
                // As with nodes, removing a cluster also revokes its key.
                let cluster = self.cluster(cluster).ok_or(Refusal::KeyRevoked { key: *key })?;
                self.check_site(&cluster.value.site)?;
            }
        }
        Ok(registered)
    }

    /// Fails if the current crypto profile does not allow the key's algorithm. Coordinators' keys
    /// always use the same one.
    fn check_algorithm(&self, registered: &RegisteredKey) -> Result<(), Refusal> {
        let algorithm = registered.key.algorithm();
        if registered.owner == KeyOwner::Coordinator || self.allows_author(algorithm) {
            return Ok(());
        }
        Err(Refusal::AlgorithmRetired {
            key: registered.id,
            algorithm,
            profile: self.crypto_version(),
        })
    }

    fn check_site(&self, name: &verbund_model::SiteName) -> Result<(), Refusal> {
        match self.site(name) {
            // A suspended site is still a member: its nodes may vote, and its agents report.
            Some(site) if site.value.standing.is_member() => Ok(()),
            _ => Err(Refusal::Excluded { what: label::<verbund_model::resource::Site>(name) }),
        }
    }

    /// Fails if the organisation does not exist or may not act.
    pub(crate) fn check_organisation(
        &self,
        organisation: &verbund_model::OrgName,
    ) -> Result<(), Refusal> {
        let what = || label::<verbund_model::resource::Organisation>(organisation);
        match self.organisation(organisation).map(|found| found.value.standing) {
            Some(Standing::Active | Standing::Leaving) => Ok(()),
            Some(Standing::Suspended) => Err(Refusal::Suspended { what: what() }),
            Some(standing @ (Standing::Left | Standing::Excluded)) => {
                Err(crate::command_context::gone(standing, what()))
            }
            None => Err(Refusal::NotFound { what: what() }),
        }
    }
}

/// Returns the refusal for bytes that are not a valid log entry.
pub(crate) fn entry_refusal(error: EntryError) -> Refusal {
    match error {
        EntryError::TooLarge { found } => {
            too_large(phrase::log_entry(), found as u64, MAX_ENTRY as u64)
        }
        EntryError::Version { .. } => malformed(phrase::entry_version()),
        EntryError::Form => malformed(phrase::entry_form()),
    }
}

fn envelope_refusal(error: EnvelopeError) -> Refusal {
    match error {
        EnvelopeError::TooLarge { found } => too_large(
            phrase::envelope(),
            found as u64,
            verbund_identity::envelope::MAX_ENVELOPE as u64,
        ),
        EnvelopeError::Form { .. } => malformed(phrase::envelope_form()),
    }
}

fn statement_refusal(error: StatementError) -> Refusal {
    match error {
        StatementError::TooLarge { found } => too_large(
            phrase::statement(),
            found as u64,
            verbund_identity::envelope::MAX_PAYLOAD as u64,
        ),
        StatementError::Form { .. } => malformed(phrase::statement_form()),
        StatementError::Version { .. } => malformed(phrase::statement_version()),
    }
}

const fn malformed(reason: Phrase) -> Refusal {
    Refusal::Malformed { reason }
}

const fn not_enabled(what: Phrase) -> Refusal {
    Refusal::NotEnabled { what }
}

pub(crate) const fn too_large(what: Phrase, found: u64, limit: u64) -> Refusal {
    Refusal::TooLarge { what, found, limit }
}
