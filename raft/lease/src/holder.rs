//! The holder: the agent's side of the lease. Rules 1, 2, 3, 8, 9.

mod error;

use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::MembershipId;
use verbund_model::{ClusterName, NodeId};

use crate::Tick;
use crate::desired::{Desired, Granted, Read};
use crate::membership::Voters;
use crate::number::{Generation, Incarnation, Nonce};
use crate::renewal::{Answer, Renewal};
use crate::settings::Terms;

pub use error::{AdoptError, AnswerError, NoLease, RenewError};

/// The maximum numbers of memberships and unanswered renewals that are remembered. Far fewer can be
/// valid at a time.
const MEMBERSHIPS: usize = 16;
const RENEWALS: usize = 64;

/// Holds the lease of one cluster. Each start of the agent creates a new one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Holder {
    cluster: ClusterName,
    incarnation: Incarnation,
    started: Tick,
    superseded: bool,
    /// Log index and lease of the last desired state.
    known: Option<(u64, Option<Granted>)>,
    memberships: BTreeMap<MembershipId, Voters>,
    count: Nonce,
    sent: BTreeMap<Nonce, Sent>,
    lease: Option<(Generation, Tick)>,
    alone_from: Option<Tick>,
}

/// A renewal that waits for answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Sent {
    at: Tick,
    generation: Generation,
    length: u64,
    answers: BTreeMap<MembershipId, BTreeSet<NodeId>>,
}

impl Holder {
    /// Creates a holder without a lease, even if an earlier one held it (rule 9). `incarnation` is
    /// the number that the log assigned to this start when the agent registered it (rule 2).
    #[must_use]
    pub const fn start(cluster: ClusterName, incarnation: Incarnation, now: Tick) -> Self {
        Self {
            cluster,
            incarnation,
            started: now,
            superseded: false,
            known: None,
            memberships: BTreeMap::new(),
            count: Nonce(0),
            sent: BTreeMap::new(),
            lease: None,
            alone_from: None,
        }
    }

    #[must_use]
    pub const fn cluster(&self) -> &ClusterName {
        &self.cluster
    }

    #[must_use]
    pub const fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Accepts a desired state. The first one must come from a linearizable read that began after
    /// the start (rule 9). Its lease is usable because it is part of the same state (rule 8).
    ///
    /// Fails if the state is outdated. Then the earlier one stays. Also fails if a newer
    /// incarnation of the agent is registered. Then the holder gives up its lease.
    pub fn adopt(&mut self, desired: &Desired, read: Read) -> Result<(), AdoptError> {
        let fresh = matches!(read, Read::Linearizable { begun } if begun >= self.started);
        if self.known.is_none() && !fresh {
            return Err(AdoptError::NotRead);
        }
        if let Some((known, _)) = self.known
            && desired.index < known
        {
            return Err(AdoptError::Older { index: desired.index, known });
        }
        if let Some(granted) = desired.lease {
            if desired.index < granted.opened {
                return Err(AdoptError::BeforeOpening {
                    index: desired.index,
                    opened: granted.opened,
                });
            }
            self.check_incarnation(granted.incarnation)?;
        }

        let generation = desired.lease.map(|granted| granted.generation);
        // The lease continues in the generation that replaces its own, so that nothing stops (rule
        // 14). Each voter that granted it sees the opening only afterwards, and waits L + m from
        // then on (rule 6).
        let continues = |(held, until): (Generation, Tick)| {
            generation
                .filter(|open| matches!(open.0.checked_sub(held.0), Some(0 | 1)))
                .map(|open| (open, until))
        };

        self.lease = self.lease.and_then(continues);
        self.sent.retain(|_, sent| Some(sent.generation) == generation);
        self.known = Some((desired.index, desired.lease));
        Ok(())
    }

    /// Stores the voters of a membership, as reported by the daemon of this site. Earlier answers
    /// under this membership now count.
    pub fn know(&mut self, membership: MembershipId, voters: Voters, now: Tick) {
        self.memberships.insert(membership, voters);
        while self.memberships.len() > MEMBERSHIPS {
            let oldest = self.memberships.keys().min_by_key(|id| id.index).copied();
            oldest.map(|id| self.memberships.remove(&id));
        }
        let nonces: Vec<Nonce> = self.sent.keys().copied().collect();
        for nonce in nonces {
            self.count_answers(nonce, now);
        }
    }

    /// Returns a renewal, which must be sent to every voter **now**, because the lease counts from
    /// this call (rule 1). Fails if there is no lease to renew.
    pub fn renew(&mut self, now: Tick) -> Result<Renewal, RenewError> {
        if self.superseded {
            return Err(RenewError::Superseded);
        }
        let (_, granted) = self.known.ok_or(RenewError::NotRead)?;
        let Granted { generation, terms, .. } = granted.ok_or(RenewError::NoneOpen)?;

        self.sent.retain(|_, sent| now < sent.until());
        while self.sent.len() >= RENEWALS {
            self.sent.pop_first();
        }

        self.count.0 += 1;
        let sent = Sent { at: now, generation, length: terms.length, answers: BTreeMap::new() };
        self.sent.insert(self.count, sent);
        Ok(Renewal {
            cluster: self.cluster.clone(),
            generation,
            length: terms.length,
            nonce: self.count,
            incarnation: self.incarnation,
        })
    }

    /// Accepts an answer, which must come from the voter that it names. Returns when the lease
    /// ends, if it is held now. Fails if no renewal waits for this answer.
    pub fn answered(&mut self, answer: &Answer, now: Tick) -> Result<Option<Tick>, AnswerError> {
        let Renewal { cluster, generation, length, nonce, incarnation } = &answer.renewal;
        if *cluster != self.cluster || *incarnation != self.incarnation {
            return Err(AnswerError::Foreign);
        }
        let sent = self.sent.get_mut(nonce).ok_or(AnswerError::NotWaitedFor)?;
        if sent.generation != *generation || sent.length != *length {
            return Err(AnswerError::Foreign);
        }
        if sent.answers.len() >= MEMBERSHIPS && !sent.answers.contains_key(&answer.membership) {
            return Err(AnswerError::NotWaitedFor);
        }
        sent.answers.entry(answer.membership).or_default().insert(answer.voter);
        self.count_answers(*nonce, now);
        Ok(self.lease_until().filter(|until| now < *until))
    }

    /// Returns when the lease ends. That may be in the past (see [`Holder::holds`]).
    #[must_use]
    pub fn lease_until(&self) -> Option<Tick> {
        self.lease.map(|(_, until)| until)
    }

    #[must_use]
    pub fn holds(&self, now: Tick) -> bool {
        self.lease_until().is_some_and(|until| now < until)
    }

    /// Returns L and m of the open lease.
    #[must_use]
    pub fn terms(&self) -> Option<Terms> {
        self.known.and_then(|(_, granted)| granted).map(|granted| granted.terms)
    }

    /// Returns the time until which the workloads that are active in the desired state may start
    /// and run. Fails if the lease is not held. Also fails if `index` is not the log index of the
    /// last accepted desired state, because an agent must not act on an outdated one.
    pub fn may_activate(&self, index: u64, now: Tick) -> Result<Tick, NoLease> {
        if self.superseded {
            return Err(NoLease::Superseded);
        }
        let (known, _) = self.known.ok_or(NoLease::NotRead)?;
        if index != known {
            return Err(NoLease::NotLatest { index, known });
        }
        self.lease_until().filter(|until| now < *until).ok_or(NoLease::NotHeld)
    }

    /// Returns the time from which no earlier incarnation of this agent can hold a lease. That is
    /// L + m after this incarnation got its first lease, because from then on a majority refuses
    /// the earlier ones. Returns `None` before the first lease.
    #[must_use]
    pub const fn alone_from(&self) -> Option<Tick> {
        self.alone_from
    }

    /// Returns true if a newer incarnation was registered. Then this process must end.
    #[must_use]
    pub const fn superseded(&self) -> bool {
        self.superseded
    }

    fn check_incarnation(&mut self, registered: Incarnation) -> Result<(), AdoptError> {
        let own = self.incarnation;
        if registered > own {
            self.superseded = true;
            self.lease = None;
            self.sent.clear();
            return Err(AdoptError::Superseded { own, registered });
        }
        if registered < own {
            return Err(AdoptError::Unregistered { own, registered });
        }
        Ok(())
    }

    /// Takes the lease if a majority answered under one membership (rule 3).
    fn count_answers(&mut self, nonce: Nonce, now: Tick) {
        let Some(sent) = self.sent.get(&nonce) else { return };
        let granted =
            |(id, nodes)| self.memberships.get(id).is_some_and(|voters| voters.is_majority(nodes));
        let until = sent.until();
        if now >= until || !sent.answers.iter().any(granted) {
            return;
        }
        let generation = sent.generation;
        let before =
            self.lease.filter(|(held, _)| *held == generation).map_or(0, |(_, until)| until);
        self.lease = Some((generation, until.max(before)));
        self.sent.retain(|&other, _| other > nonce);
        if self.alone_from.is_none() {
            let longest = self
                .known
                .and_then(|(_, granted)| granted)
                .map_or(0, |granted| granted.longest.hold());
            self.alone_from = Some(now.saturating_add(longest));
        }
    }
}

impl Sent {
    const fn until(&self) -> Tick {
        self.at.saturating_add(self.length)
    }
}

#[cfg(test)]
mod tests;
