//! Voters' statements about leases and sites (lease.md 7): which ones count now, and whether they
//! are enough.

use std::collections::BTreeSet;

use verbund_identity::{SignatureVerifier, is_fixed_form};
use verbund_lease::{CountError, Demand, Statement, Strictness, Voters, count};
use verbund_model::resource::{
    MembershipId, Node, NodeStanding, RegisteredKey, SignedFinding, VoterFinding,
};
use verbund_model::{NodeId, Refusal};

use crate::log::LogId;
use crate::object::label;
use crate::state::State;

impl State {
    /// Returns the statements that count now, one for each voter under the membership in force.
    /// Returns `None` if they are too few for a verdict. Does not check signatures: see
    /// [`State::check_statement`].
    #[must_use]
    pub fn counted(
        &self,
        finding: &VoterFinding,
        statements: &[SignedFinding],
    ) -> Option<Vec<SignedFinding>> {
        let (membership, in_force) = self.membership();
        let (in_force, voters, mut seen) =
            (membership_id(in_force), membership.voters(), BTreeSet::new());
        let counts = |signed: &&SignedFinding| {
            signed.membership == in_force && voters.contains(&signed.node)
        };
        let fitting: Vec<SignedFinding> = statements
            .iter()
            .filter(counts)
            .filter(|signed| seen.insert(signed.node))
            .cloned()
            .collect();
        self.check_count(finding, &fitting).is_ok().then_some(fitting)
    }

    /// Fails unless the node that the statement names signed it with its registered key, and may
    /// still make statements.
    pub fn check_statement(
        &self,
        finding: &VoterFinding,
        signed: &SignedFinding,
        verifier: &dyn SignatureVerifier,
    ) -> Result<(), Refusal> {
        let key = self.node_key(signed.node)?;
        let message = self.stated(finding, signed).message();
        let holds = is_fixed_form(key.key.algorithm(), &signed.signature.0)
            && verifier.verify(&key.key, &message, &signed.signature.0);
        if holds { Ok(()) } else { Err(Refusal::BadSignature { key: key.id }) }
    }

    /// Fails unless all of the statements count and are enough.
    pub(crate) fn check_count(
        &self,
        finding: &VoterFinding,
        statements: &[SignedFinding],
    ) -> Result<(), CountError> {
        let strict = self.timings().value.timings.one_liar;
        self.count_with(
            finding,
            statements,
            if strict { Strictness::OneLiar } else { Strictness::Majority },
        )
    }

    /// Returns true if the statements are enough when no voter is assumed to lie.
    pub(crate) fn has_majority(
        &self,
        finding: &VoterFinding,
        statements: &[SignedFinding],
    ) -> bool {
        self.count_with(finding, statements, Strictness::Majority).is_ok()
    }

    fn count_with(
        &self,
        finding: &VoterFinding,
        statements: &[SignedFinding],
        strictness: Strictness,
    ) -> Result<(), CountError> {
        let (membership, in_force) = self.membership();
        let voters = Voters::new(membership.configs.clone());
        let federation = &self.federation().value;

        let demand = Demand {
            federation: federation.id,
            federation_generation: federation.generation,
            finding,
            membership: membership_id(in_force),
            voters: &voters,
            strictness,
        };

        let stated: Vec<Statement> =
            statements.iter().map(|signed| self.stated(finding, signed)).collect();
        count(&stated, &demand)
    }

    fn stated(&self, finding: &VoterFinding, signed: &SignedFinding) -> Statement {
        let federation = &self.federation().value;
        Statement {
            federation: federation.id,
            federation_generation: federation.generation,
            finding: finding.clone(),
            membership: signed.membership,
            node: signed.node,
        }
    }

    fn node_key(&self, id: NodeId) -> Result<&RegisteredKey, Refusal> {
        let node = self.node(&id).ok_or_else(|| Refusal::NotFound { what: label::<Node>(&id) })?;
        let key = self.key(&node.value.key).ok_or(Refusal::UnknownKey { key: node.value.key })?;
        if node.value.standing == NodeStanding::Removed || key.value.revoked {
            return Err(Refusal::KeyRevoked { key: key.value.id });
        }
        Ok(&key.value)
    }
}

/// Returns the id of a membership as statements name it.
pub(crate) const fn membership_id(id: LogId) -> MembershipId {
    MembershipId { term: id.term, node: id.node, index: id.index }
}
