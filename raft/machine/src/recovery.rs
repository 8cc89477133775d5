//! Recovery from a permanently lost quorum: the one entry that starts the next federation
//! generation.
//!
//! ```text
//! generation g   … N-1   N │ N+1: founding of g+1 by the directive     │ N+2 … generation g+1
//!                  the     │ the survivor alone votes, under a new id; │
//!             survivor's   │ every other node of g is removed          │
//!               whole log  │                                           │
//! ```
//!
//! Earlier entries are never rewritten. The coordinators' signatures prove the entry, and it fits
//! only one log: the one that ends exactly where the directive specifies, with that chain and that
//! state. So no leader can append it at any other time, and a log never contains two recoveries of
//! the same generation.

use std::collections::BTreeSet;

use verbund_identity::{
    Directive, Head, SignatureVerifier, Statement, is_fixed_form, log_end_message,
};
use verbund_model::resource::{
    Address, CryptoAbility, DataCopy, DirectiveAction, Federation, Handover, KeyOwner, Node,
    NodeStanding, Placement, RecordedDirective, Recovery, RegisteredKey, Replication,
    SignedDirective, SignedLogEnd,
};
use verbund_model::{
    Accepted, Command, Hash, KeyId, NodeId, Outcome, Phrase, Refusal, SiteName, WorkloadName,
};

use crate::alarm::Alarm;
use crate::apply::Applied;
use crate::authenticate::Authenticated;
use crate::command_context::CommandContext;
use crate::log::{LogId, Membership};
use crate::record::RecordedEntry;
use crate::state::State;
use crate::tables::Single;

/// From this log format on, a recovery raises all epochs.
const RECOVERIES_RAISE_EPOCHS: u32 = 7;
/// A recovery raises epochs by this number, which is more than one workload's activations in the
/// lost entries.
const EPOCH_STEP: u64 = 1_000_000;

/// Why a recovery is refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecoveryError {
    /// The directive is invalid.
    #[error("{0}")]
    Directive(String),
    #[error("the directive orders no recovery")]
    NoRecovery,
    #[error("the recovery is one of federation generation {found}, but this is {current}")]
    Generation {
        /// The generation that the recovery ends.
        found: u32,
        /// The generation in force.
        current: u32,
    },
    /// A node answered that is not an active member here.
    #[error(
        "node {node} answered for site {site}, but is not one of the site's active nodes in this state"
    )]
    NoMember { node: NodeId, site: SiteName },
    /// An excluded node answered.
    #[error(
        "node {node} of site {site}, which answered, was excluded: what it says counts for nothing"
    )]
    Excluded { node: NodeId, site: SiteName },
    #[error("the end of its log that node {node} is said to have signed is not signed by it")]
    NotSigned { node: NodeId },
    #[error(
        "voter {node} neither answered nor stands among the absent: say whether it is destroyed, or that the risk of a fork is accepted"
    )]
    VoterNotNamed { node: NodeId },
    #[error(
        "{have} of {voters} voters answered, and not half of the sites stand among the absent: the quorum is not lost, and nothing is to be recovered"
    )]
    QuorumStands {
        /// How many voters answered.
        have: usize,
        voters: usize,
    },
    /// The log does not end where the directive specifies.
    #[error(
        "the survivor's log is to end at {wanted} (chain {chain}), but here it ends at {found}: draw the recovery up anew"
    )]
    OtherLog {
        /// Where the log should end.
        wanted: LogId,
        /// The beginning of the expected chain hash.
        chain: String,
        /// Where the log ends, or what else differs.
        found: String,
    },
    /// The entry names other members than the survivor alone.
    #[error("a generation is founded by its first node alone, {wanted}, and not by others")]
    Members {
        /// The survivor's new id.
        wanted: NodeId,
    },
}

/// A verified recovery that may be carried out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Founding {
    pub directive: Directive,
    /// The survivor's id in the generation that it founds.
    pub founder: NodeId,
}

impl State {
    /// Checks whether a directive founds the next generation here. This state must be at the end of
    /// the survivor's log, with the last entry applied.
    pub fn check_founding(
        &self,
        signed: &SignedDirective,
        verifier: &dyn SignatureVerifier,
    ) -> Result<Founding, RecoveryError> {
        let federation = &self.federation().value;
        let directive = Directive::verify(signed, federation, verifier);
        let directive = directive.map_err(|error| RecoveryError::Directive(error.to_string()))?;
        let recovery = directive.order.recovery().ok_or(RecoveryError::NoRecovery)?;
        if directive.generation != federation.generation {
            let (found, current) = (directive.generation, federation.generation);
            return Err(RecoveryError::Generation { found, current });
        }
        self.check_answers(recovery, verifier)?;
        self.check_voters(recovery)?;
        self.check_end(recovery)?;
        Ok(Founding { founder: Recovery::founder(directive.generation), directive })
    }

    fn check_answers(
        &self,
        recovery: &Recovery,
        verifier: &dyn SignatureVerifier,
    ) -> Result<(), RecoveryError> {
        for SignedLogEnd { end, signature } in &recovery.ends {
            let (node, site) = (end.node, end.site.clone());
            if self.is_excluded_node(node) || self.is_excluded_site(&site) {
                return Err(RecoveryError::Excluded { node, site });
            }
            let member = self.node(&node).filter(|found| {
                let at_home = self.site(&site).is_some_and(|site| site.value.standing.is_member());
                found.value.site == site && found.value.standing == NodeStanding::Active && at_home
            });
            let key = member
                .and_then(|member| self.key(&member.value.key))
                .filter(|key| !key.value.revoked);
            let key = &key.ok_or(RecoveryError::NoMember { node, site })?.value.key;
            let message = log_end_message(end);
            if !is_fixed_form(key.algorithm(), &signature.0)
                || !verifier.verify(key, &message, &signature.0)
            {
                return Err(RecoveryError::NotSigned { node });
            }
        }
        Ok(())
    }

    fn check_voters(&self, recovery: &Recovery) -> Result<(), RecoveryError> {
        let answered: BTreeSet<NodeId> =
            recovery.ends.iter().map(|signed| signed.end.node).collect();
        let absent: BTreeSet<NodeId> = recovery.absent.iter().map(|absent| absent.node).collect();
        let (membership, _) = self.membership();
        if let Some(node) = membership
            .voters()
            .into_iter()
            .find(|node| !answered.contains(node) && !absent.contains(node))
        {
            return Err(RecoveryError::VoterNotNamed { node });
        }
        // In a joint membership each set needs a majority, so the quorum is lost if one set has
        // none.
        let stands =
            |config: &BTreeSet<NodeId>| config.intersection(&answered).count() * 2 > config.len();
        match membership.configs.iter().min_by_key(|config| config.intersection(&answered).count())
        {
            Some(least)
                if membership.configs.iter().all(stands)
                    && self.sites_stand(&answered, &absent) =>
            {
                let (have, voters) = (least.intersection(&answered).count(), least.len());
                Err(RecoveryError::QuorumStands { have, voters })
            }
            _ => Ok(()),
        }
    }

    /// Returns true if a majority of sites remains, not counting sites where no node answered and
    /// at least one is named as absent. Without that majority, restarted nodes never vote again,
    /// because none can know which directives exist. Then the quorum is lost even if a majority of
    /// voters is left.
    fn sites_stand(&self, answered: &BTreeSet<NodeId>, absent: &BTreeSet<NodeId>) -> bool {
        let sites = |counts: &dyn Fn(NodeId) -> bool| -> BTreeSet<SiteName> {
            let nodes = self.active_nodes().filter(|(node, _)| counts(node.value.id));
            nodes.map(|(_, site)| site.value.name.clone()).collect()
        };
        let (all, there) = (sites(&|_| true), sites(&|node| answered.contains(&node)));
        let gone = sites(&|node| absent.contains(&node));
        2 * gone.difference(&there).count() < all.len()
    }

    fn check_end(&self, recovery: &Recovery) -> Result<(), RecoveryError> {
        // A well-formed directive contains the survivor's end.
        let end = recovery.survivors_end().ok_or(RecoveryError::NoRecovery)?;
        let (applied, head) = (self.applied(), self.head());
        let wanted = LogId { term: end.term, node: end.leader.0, index: end.index };
        let named = Head { index: end.index, chain: end.chain, state: end.state };
        if self.entries() > 0 && applied == wanted && head == named {
            return Ok(());
        }
        let found = if applied == wanted {
            format!(
                "{applied} with the chain {} and the state {}",
                head.chain.short(),
                head.state.short()
            )
        } else {
            applied.to_string()
        };
        Err(RecoveryError::OtherLog { wanted, chain: end.chain.short(), found })
    }

    /// Checks whether a founding entry with these members may follow here, before a follower
    /// appends it.
    pub fn vet_founding(
        &self,
        proposed: &Membership,
        signed: &SignedDirective,
        verifier: &dyn SignatureVerifier,
    ) -> Result<Founding, RecoveryError> {
        let founding = self.check_founding(signed, verifier)?;
        let wanted = founding.founder;
        let alone = proposed.configs == [BTreeSet::from([wanted])] && proposed.learners.is_empty();
        if alone { Ok(founding) } else { Err(RecoveryError::Members { wanted }) }
    }

    /// Applies a founding entry. A refused one changes nothing, but the node must then halt,
    /// because its log continues with members that nobody ordered.
    pub(crate) fn found(
        &mut self,
        at: LogId,
        membership: &Membership,
        signed: &SignedDirective,
        verifier: &dyn SignatureVerifier,
    ) -> Applied {
        let now = self.progress.time;
        let entry =
            RecordedEntry::Founding { membership: membership.clone(), directive: signed.clone() };

        let founding = match self.vet_founding(membership, signed, verifier) {
            Ok(founding) => founding,
            Err(error) => {
                let refusal = Refusal::BadDirective { reason: Phrase::Text(error.to_string()) };
                let alarm = Some(Alarm::UnauthorisedEntry { at, reason: refusal.clone() });
                return Applied {
                    alarm,
                    ..self.close(at, now, entry, Some(Outcome::Refused(refusal)), verifier)
                };
            }
        };

        let (hash, node) = (Directive::hash_of(signed), founding.founder);
        let author = coordinators(self, hash);
        let mut act = CommandContext::new(self, verifier, &author, now, at.index);
        act.begin_generation(&founding, signed, hash);
        let (events, forked) = (act.events, act.forked);
        self.set_membership(at, membership.clone());

        let outcome = Outcome::Accepted(Accepted::Admitted { node });
        let alarm = forked.map(|number| Alarm::ForkedDirectives { at, number });
        Applied { events, alarm, ..self.close(at, now, entry, Some(outcome), verifier) }
    }

    /// Returns the epoch from which a workload without a placement continues, unless it starts with
    /// the first one. Entries that a recovery dropped may have activated a workload that this log
    /// does not know.
    pub(crate) fn last_epoch(&self, name: &WorkloadName) -> Option<u64> {
        let generation = u64::from(self.federation().value.generation);
        let unknown = (generation > 0 && self.format() >= RECOVERIES_RAISE_EPOCHS)
            .then(|| generation * EPOCH_STEP);
        self.deleted_epoch(name).max(unknown)
    }

    /// Returns the last epoch that a workload of this name had when it was deleted. A recovery does
    /// not raise it, so a cluster can tell that it has run a later workload of that name.
    #[must_use]
    pub fn deleted_epoch(&self, name: &WorkloadName) -> Option<u64> {
        self.tables.last_epochs.get(name).map(|last| last.0)
    }

    /// Returns the recoveries that were carried out, each with the index at which its generation
    /// began.
    pub fn recoveries(&self) -> impl Iterator<Item = (u64, &RecordedDirective, &Recovery)> {
        self.directives()
            .filter_map(|held| Some((held.version, &held.value, held.value.order.recovery()?)))
    }
}

/// Returns the author in whose name a recovery changes the state: all coordinators who signed the
/// directive, not one of them. None of this is checked or stored.
fn coordinators(state: &State, directive: Hash) -> Authenticated {
    let federation = &state.federation().value;
    let statement = Statement::new(
        (federation.id, federation.generation),
        KeyId::default(),
        (0, 0),
        0,
        Command::OpenSession {},
    );
    Authenticated {
        statement,
        payload: directive,
        key: KeyId::default(),
        owner: KeyOwner::Coordinator,
    }
}

impl CommandContext<'_> {
    fn begin_generation(&mut self, founding: &Founding, signed: &SignedDirective, hash: Hash) {
        let DirectiveAction::Recover(recovery) = &founding.directive.order else { return };
        let Some(survivor) = self.state.node(&recovery.survivor).map(|node| node.value.clone())
        else {
            return;
        };
        let federation = self.federation().clone();
        self.put(Federation {
            generation: founding.directive.generation.saturating_add(1),
            ..federation
        });
        self.drop_appointments();
        self.doubt_standbys();
        if self.state.format() >= RECOVERIES_RAISE_EPOCHS {
            self.raise_epochs();
        }
        let single = self.state.single().clone();
        self.state.tables.single.put((), Single { nodes_minted: 1, ..single });
        let nodes = self.state.nodes().filter(|node| node.value.standing == NodeStanding::Active);
        let nodes: Vec<NodeId> =
            nodes.map(|node| node.value.id).filter(|node| *node != recovery.survivor).collect();
        nodes.into_iter().for_each(|node| self.retire(node));
        self.rename(&survivor, founding.founder);
        self.store_directive(hash, founding.directive.clone(), signed);
    }

    /// Raises all epochs above those of the lost entries (I6). Clusters and data stores remember
    /// those, and refuse lower ones.
    fn raise_epochs(&mut self) {
        let raised = |epoch: u64| epoch.saturating_add(EPOCH_STEP);

        let placements: Vec<Placement> =
            self.state.placements().map(|held| held.value.clone()).collect();
        for mut placement in placements {
            placement.epoch = raised(placement.epoch);
            // A standby has no epoch.
            placement
                .copies
                .iter_mut()
                .filter(|copy| copy.epoch > 0)
                .for_each(|copy| copy.epoch = raised(copy.epoch));
            self.put(placement);
        }

        let replications: Vec<Replication> =
            self.state.replications().map(|held| held.value.clone()).collect();
        for replication in replications {
            self.put(Replication { epoch: raised(replication.epoch), ..replication });
        }

        // The dropped entries may have ended a handover.
        let copies: Vec<DataCopy> =
            self.state.data_copies().map(|held| held.value.clone()).collect();
        for copy in copies {
            let handover = copy.handover.map(|handover| Handover { is_done: None, ..handover });
            self.put(DataCopy { epoch: raised(copy.epoch), round: self.index, handover, ..copy });
        }
    }

    /// Gives the survivor a new id. Its key stays the same.
    fn rename(&mut self, survivor: &Node, founder: NodeId) {
        let addresses: Vec<Address> = survivor.addresses.clone();
        self.put(Node { standing: NodeStanding::Removed, ..survivor.clone() });
        // The node reports its crypto abilities again under the new id.
        self.delete::<CryptoAbility>(&survivor.id);
        if let Some(key) = self.state.key(&survivor.key).map(|key| key.value.clone()) {
            self.put(RegisteredKey { owner: KeyOwner::Node { node: founder }, ..key });
        }
        let (site, key, standing) = (survivor.site.clone(), survivor.key, NodeStanding::Active);
        self.put(Node { id: founder, site, key, addresses, standing });
    }
}
