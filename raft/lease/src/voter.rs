//! The voter grants leases by answering renewals, and ends them with statements. Rules 2, 4, 5, 6,
//! 12, 13.

mod entry;
mod refusal;

use std::collections::BTreeMap;

use verbund_model::resource::{MembershipId, VoterFinding};
use verbund_model::{ClusterName, FederationId, NodeId, SiteName};

use crate::Tick;
use crate::leader::Expiry;
use crate::number::{Generation, Incarnation};
use crate::renewal::{Answer, Refused, Renewal};
use crate::statement::Statement;
use crate::view::{OpenLease, View};

use entry::Entry;
pub use refusal::{CannotClose, Closing, Memory, Refusal};

/// The identity in a voter's statements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct VoterIdentity {
    pub federation: FederationId,
    /// The generation of the federation.
    pub federation_generation: u32,
    pub node: NodeId,
}

impl VoterIdentity {
    /// Returns the statement that `site` is unreachable, and that its presence with this number has
    /// ended ([`crate::Liveness::unreachable`]).
    #[must_use]
    pub const fn unreachable(
        &self,
        site: SiteName,
        presence: u64,
        membership: MembershipId,
    ) -> Statement {
        self.state(VoterFinding::Unreachable { site, presence }, membership)
    }

    /// Returns the statement that `site` has returned, and that its absence with this number has
    /// ended.
    #[must_use]
    pub const fn returned(
        &self,
        site: SiteName,
        presence: u64,
        membership: MembershipId,
    ) -> Statement {
        self.state(VoterFinding::Returned { site, presence }, membership)
    }

    /// Returns the statement that `node` has stalled, or follows the log again.
    #[must_use]
    pub const fn progress(
        &self,
        node: NodeId,
        number: u64,
        stalled: bool,
        membership: MembershipId,
    ) -> Statement {
        self.state(VoterFinding::NodeProgress { node, number, stalled }, membership)
    }

    /// This is private, because only [`Voter::close`] may state that a lease has ended.
    const fn state(&self, finding: VoterFinding, membership: MembershipId) -> Statement {
        let Self { federation, federation_generation, node } = *self;
        Statement { federation, federation_generation, finding, membership, node }
    }
}

/// A node's table of leases.
///
/// Every function reads the [`View`] first, so that it does not miss a change of membership, an
/// opening or a closing. [`Voter::observe`] only does that. The earlier it is called, the earlier
/// the waiting times begin.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Voter {
    identity: VoterIdentity,
    /// If true, the voter does not grant leases or sign statements (rule 13).
    lost: bool,
    /// The voter does not answer before this index is applied. An answer of its previous process
    /// may have depended on that entry.
    catch_up: u64,
    /// The effective membership, and when this voter first saw it.
    effective: Option<(MembershipId, Tick)>,
    /// Every generation up to this one is refused. These refusals are durable.
    refused: BTreeMap<ClusterName, Generation>,
    /// The same for refusals that are not durable yet.
    refusing: BTreeMap<ClusterName, Generation>,
    entries: BTreeMap<ClusterName, Entry>,
}

impl Voter {
    /// Creates the voter of a process that starts. `catch_up` is the last index of the log that it
    /// found.
    ///
    /// Everything on which earlier answers depended, and so everything that was closed or
    /// registered by then, is at or below that index. The voter does not answer until it has
    /// applied that index. For this to be safe, an answer may only be sent once the applied entries
    /// on which it depends are durable in the log.
    #[must_use]
    pub fn start(identity: VoterIdentity, memory: Memory, catch_up: u64) -> Self {
        let (lost, refusals) = match memory {
            Memory::Intact(refusals) => (false, refusals),
            Memory::Lost => (true, Vec::new()),
        };
        let mut refused = BTreeMap::new();
        for Refusal { cluster, generation } in refusals {
            let highest: &mut Generation = refused.entry(cluster).or_default();
            *highest = generation.max(*highest);
        }
        Self {
            identity,
            lost,
            catch_up,
            effective: None,
            refused,
            refusing: BTreeMap::new(),
            entries: BTreeMap::new(),
        }
    }

    #[must_use]
    pub const fn identity(&self) -> &VoterIdentity {
        &self.identity
    }

    /// Returns every refusal that [`Voter::persisted`] confirmed. A copy of the store must contain
    /// them all.
    pub fn refusals(&self) -> impl Iterator<Item = Refusal> + '_ {
        self.refused
            .iter()
            .map(|(cluster, &generation)| Refusal { cluster: cluster.clone(), generation })
    }

    /// Reads the log and state (rule 6). After a start, an opening, or a change of the effective
    /// membership (including a truncation), the lease counts as granted at `now`. Call this
    /// immediately after each of these events. A later call is safe, but then the voter waits
    /// longer.
    pub fn observe(&mut self, view: &View<'_>, now: Tick) {
        self.see_membership(view, now);
        self.entries.retain(|cluster, _| view.leases.lease(cluster).is_some());
        view.leases.each(&mut |cluster, lease| self.see_lease(cluster, lease, now));
    }

    /// Grants a renewal. From `now` on, and for L + m, the voter does not state that this lease has
    /// ended. Fails without a grant if the renewal is refused.
    pub fn answer(
        &mut self,
        renewal: &Renewal,
        view: &View<'_>,
        now: Tick,
    ) -> Result<Answer, Refused> {
        if self.lost {
            return Err(Refused::Lost);
        }

        self.see_membership(view, now);
        // Rule 4: without the entries before its effective membership, a voter may not know that
        // this membership was committed. It could grant a lease under a membership that others have
        // already left.
        let needed = view.previous.max(self.catch_up);
        if view.applied < needed {
            return Err(Refused::Behind { needed, applied: view.applied });
        }

        let lease = self.open(&renewal.cluster, renewal.generation, view, now)?;
        if self.refuses(&renewal.cluster, renewal.generation) {
            return Err(Refused::Ended { generation: renewal.generation });
        }
        check_incarnation(renewal.incarnation, lease.incarnation)?;
        let allowed = self.entry(&renewal.cluster, lease, now).allowed(now);
        if renewal.length > allowed.length {
            return Err(Refused::TooLong { asked: renewal.length, allowed: allowed.length });
        }

        self.entry(&renewal.cluster, lease, now).grant(now);
        Ok(Answer {
            renewal: renewal.clone(),
            voter: self.identity.node,
            membership: view.effective,
        })
    }

    /// Tries to state that a generation has ended (rule 5). Fails if it must wait, with the time to
    /// ask again.
    ///
    /// The first success returns the refusal that must become durable, and the generation is
    /// refused from then on. Once the refusal is durable, [`Voter::persisted`] returns the
    /// statement. Later calls, for instance under a new membership, return a statement immediately
    /// if enough time has passed under that membership.
    pub fn close(
        &mut self,
        cluster: &ClusterName,
        generation: Generation,
        view: &View<'_>,
        now: Tick,
    ) -> Result<Closing, CannotClose> {
        if self.lost {
            return Err(CannotClose::Lost);
        }

        self.see_membership(view, now);
        let lease = self.open(cluster, generation, view, now).map_err(|refused| match refused {
            Refused::NotOpen { asked, open } => CannotClose::NotOpen { asked, open },
            _ => CannotClose::Lost,
        })?;
        let until = self.ends_at(cluster, lease, now);
        if now < until {
            return Err(CannotClose::Waiting { until });
        }

        if self.refused.get(cluster).is_some_and(|&highest| highest >= generation) {
            let finding =
                VoterFinding::LeaseEnded { cluster: cluster.clone(), generation: generation.0 };
            return Ok(Closing::Statement(self.identity.state(finding, view.effective)));
        }
        self.refusing.insert(cluster.clone(), generation);
        Ok(Closing::MustPersist(Refusal { cluster: cluster.clone(), generation }))
    }

    /// Records that `refusal` is durable, and returns the statement. Fails if the membership or the
    /// generation has changed since then. The refusal stays.
    pub fn persisted(
        &mut self,
        refusal: &Refusal,
        view: &View<'_>,
        now: Tick,
    ) -> Result<Closing, CannotClose> {
        self.stored(refusal);
        self.close(&refusal.cluster, refusal.generation, view, now)
    }

    /// Records that `refusal` is durable. The next call of [`Voter::close`] can then return the
    /// statement.
    pub fn stored(&mut self, refusal: &Refusal) {
        let highest = self.refused.entry(refusal.cluster.clone()).or_default();
        *highest = refusal.generation.max(*highest);
        if self
            .refusing
            .get(&refusal.cluster)
            .is_some_and(|&refusing| refusing <= refusal.generation)
        {
            self.refusing.remove(&refusal.cluster);
        }
    }

    /// Returns the open leases that this voter refuses, or for which half of its wait is over (rule
    /// 14). Unlike [`Voter::close`], it does not refuse anything.
    pub fn expiries(&mut self, view: &View<'_>, now: Tick) -> BTreeMap<ClusterName, Expiry> {
        let mut expiries = BTreeMap::new();
        if self.lost {
            return expiries;
        }

        self.observe(view, now);
        view.leases.each(&mut |cluster, lease| {
            let wait = self.ends_at(cluster, lease, now).saturating_sub(now);
            let refused = self.refuses(cluster, lease.generation);
            if refused || wait <= lease.terms.hold() / 2 {
                expiries.insert(
                    cluster.clone(),
                    Expiry { generation: lease.generation, refused, wait },
                );
            }
        });
        expiries
    }

    /// Returns the time from which this voter may state that the lease has ended (rules 5 and 6).
    fn ends_at(&mut self, cluster: &ClusterName, lease: OpenLease, now: Tick) -> Tick {
        let since = self.effective.map_or(now, |(_, since)| since);
        self.entry(cluster, lease, now)
            .granted_until()
            .max(since.saturating_add(lease.longest.hold()))
    }

    fn refuses(&self, cluster: &ClusterName, generation: Generation) -> bool {
        let reaches = |table: &BTreeMap<ClusterName, Generation>| {
            table.get(cluster).is_some_and(|&to| to >= generation)
        };
        reaches(&self.refused) || reaches(&self.refusing)
    }

    fn see_membership(&mut self, view: &View<'_>, now: Tick) {
        if self.effective.is_none_or(|(id, _)| id != view.effective) {
            self.effective = Some((view.effective, now));
        }
    }

    fn see_lease(&mut self, cluster: &ClusterName, lease: OpenLease, now: Tick) {
        match self.entries.get_mut(cluster) {
            Some(entry) if entry.generation() == lease.generation => entry.see(lease, now),
            _ => {
                self.entries.insert(cluster.clone(), Entry::new(lease, now));
            }
        }
    }

    /// Returns the open lease. Fails if `generation` is not open.
    fn open(
        &mut self,
        cluster: &ClusterName,
        generation: Generation,
        view: &View<'_>,
        now: Tick,
    ) -> Result<OpenLease, Refused> {
        let open = view.leases.lease(cluster);
        match open {
            Some(lease) => self.see_lease(cluster, lease, now),
            None => {
                self.entries.remove(cluster);
            }
        }
        open.filter(|lease| lease.generation == generation)
            .ok_or(Refused::NotOpen { asked: generation, open: open.map(|lease| lease.generation) })
    }

    fn entry(&mut self, cluster: &ClusterName, lease: OpenLease, now: Tick) -> &mut Entry {
        self.entries.entry(cluster.clone()).or_insert_with(|| Entry::new(lease, now))
    }
}

/// Accepts only the registered incarnation (rule 2). This is safe even after a restart. If a voter
/// has answered a newer incarnation, `catch_up` and rule 4 ensure that it applies that registration
/// before it answers again.
fn check_incarnation(asked: Incarnation, registered: Incarnation) -> Result<(), Refused> {
    if asked < registered {
        return Err(Refused::Superseded { asked, newest: registered });
    }
    if asked > registered || registered == Incarnation(0) {
        return Err(Refused::Unregistered { asked, registered });
    }
    Ok(())
}

#[cfg(test)]
mod tests;
