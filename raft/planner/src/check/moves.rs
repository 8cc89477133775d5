//! Checks the changes of copies: counts, epochs, generations, fencing and authority.

use std::collections::BTreeMap;

use verbund_model::resource::{
    Cause, CopyRole, FailoverAuthority, FenceLevel, HandoverKind, Lag, Mode, PlacedCopy,
    ReplicaState, Waiting,
};

use super::{Case, Violation};

impl Case<'_> {
    pub(super) fn moves(&self) -> Result<(), Violation> {
        let copies = &self.placement.copies;
        if copies.windows(2).any(|pair| pair[0].cluster >= pair[1].cluster) {
            return Err(Violation::Order(self.placement.workload.clone()));
        }
        self.counts()?;
        self.apart()?;
        self.epochs()?;
        self.remains()?;
        self.waiting()?;
        let activated = copies.iter().filter(|copy| self.is_activated(copy));
        activated.into_iter().try_for_each(|copy| self.activation(copy))
    }

    /// Returns true if a copy is newly active, or has another epoch or generation than before.
    pub(super) fn is_activated(&self, copy: &PlacedCopy) -> bool {
        let same = |old: &PlacedCopy| {
            old.role == CopyRole::Active
                && old.epoch == copy.epoch
                && old.generation == copy.generation
        };
        copy.role == CopyRole::Active && !self.old(&copy.cluster).is_some_and(same)
    }

    fn role(&self, role: CopyRole) -> impl Iterator<Item = &PlacedCopy> {
        self.placement.copies.iter().filter(move |copy| copy.role == role)
    }

    fn counts(&self) -> Result<(), Violation> {
        let moving = usize::from(self.placement.target.is_some());
        let wanted = match self.demand.mode {
            Mode::Exclusive { .. } => 1,
            // A relocation starts the new copy first. A copy at a lost site stays until another one
            // replaces it.
            Mode::Parallel { copies } => usize::from(copies) + moving,
        };
        let found = self.role(CopyRole::Active).count();
        if found > wanted {
            return Err(Violation::TooManyActive { found, wanted });
        }
        // While the workload waits, its next place is reserved in addition to the standby.
        let waits =
            self.placement.waiting.as_ref().is_some_and(|waiting| *waiting != Waiting::Window);
        let reserved = usize::from(waits);
        let wanted = usize::from(self.demand.standby.is_some()) + reserved.max(moving);
        let found = self.role(CopyRole::Standby).count();
        if found > wanted { Err(Violation::TooManyStandbys { found, wanted }) } else { Ok(()) }
    }

    /// Checks that active copies are at different sites. One that moves to another cluster of its
    /// site does not count.
    fn apart(&self) -> Result<(), Violation> {
        let leaving = self.placement.home.as_ref().filter(|_| self.placement.target.is_some());
        let mut seen = BTreeMap::new();
        for copy in self.role(CopyRole::Active).filter(|copy| Some(&copy.cluster) != leaving) {
            let Some(cluster) = self.inventory.clusters.get(&copy.cluster) else { continue };
            if seen.insert(cluster.site.clone(), ()).is_some() {
                return Err(Violation::SameSite(cluster.site.clone()));
            }
        }
        Ok(())
    }

    fn epochs(&self) -> Result<(), Violation> {
        let before = self.before.map_or(0, |before| before.epoch);
        let after = self.placement.epoch;

        let mut fresh: Vec<u64> = vec![];
        for copy in &self.placement.copies {
            let wrong = || Violation::Epoch { cluster: copy.cluster.clone() };
            if self.is_activated(copy) {
                fresh.push(copy.epoch);
            } else if copy.epoch != self.old(&copy.cluster).map_or(0, |old| old.epoch) {
                return Err(wrong());
            }
            if copy.epoch > after {
                return Err(wrong());
            }
        }

        fresh.sort_unstable();
        let expected = (before + 1..).take(fresh.len());
        if !fresh.iter().copied().eq(expected) || after != before + fresh.len() as u64 {
            return Err(Violation::PlacementEpoch { before, after, activations: fresh.len() });
        }
        Ok(())
    }

    /// Checks that a copy that ran stays until it is proven stopped, and that only such copies are
    /// stopped.
    fn remains(&self) -> Result<(), Violation> {
        let ran = |role| matches!(role, CopyRole::Active | CopyRole::Stopping);
        for old in self.before.map_or(&[][..], |before| &before.copies) {
            let now = self.placement.copies.iter().find(|copy| copy.cluster == old.cluster);
            // No agent can stop a copy at a removed cluster, and reports from an excluded site are
            // not trusted.
            let excluded = |cluster| !self.is_member(cluster) && old.generation == 0;
            let removed =
                self.inventory.clusters.get(&old.cluster).is_none_or(|cluster| excluded(cluster));
            let parallel = matches!(self.demand.mode, Mode::Parallel { .. });
            let stays = now.is_some_and(|copy| ran(copy.role)) || (parallel && removed);
            if ran(old.role) && !stays {
                return Err(Violation::Vanished(old.cluster.clone()));
            }
        }
        let unfounded =
            |copy: &&PlacedCopy| !self.old(&copy.cluster).is_some_and(|old| ran(old.role));
        match self.role(CopyRole::Stopping).find(unfounded) {
            Some(copy) => Err(Violation::NothingToStop(copy.cluster.clone())),
            None => Ok(()),
        }
    }

    fn waiting(&self) -> Result<(), Violation> {
        let wrong = match &self.placement.waiting {
            Some(Waiting::Fence { cluster }) => {
                !self.placement.copies.iter().any(|copy| copy.cluster == *cluster)
            }
            Some(Waiting::Person) => self.is_automatic() && self.demand.data_wait.is_none(),
            Some(Waiting::Return { .. } | Waiting::Files) => self.demand.data_wait.is_none(),
            Some(Waiting::NotPlaceable | Waiting::Turn) => false,
            None | Some(Waiting::Window) => self.role(CopyRole::Active).next().is_none(),
        };
        if wrong { Err(Violation::Waiting) } else { Ok(()) }
    }

    /// Checks the authority, the generation and the fencing of an activation.
    fn activation(&self, copy: &PlacedCopy) -> Result<(), Violation> {
        self.authority(copy)?;
        self.owner_decided(copy)?;
        self.rows(copy)?;
        self.files(copy)?;
        let open = self
            .inventory
            .leases
            .get(&copy.cluster)
            .filter(|lease| lease.open)
            .map(|lease| lease.generation);
        let generation_fits = match self.demand.mode {
            Mode::Exclusive { .. } => open == Some(copy.generation),
            Mode::Parallel { .. } => copy.generation == 0,
        };
        if !generation_fits {
            return Err(Violation::Generation {
                cluster: copy.cluster.clone(),
                found: copy.generation,
                open,
            });
        }
        match self.demand.mode {
            Mode::Exclusive { fence } => self.fenced(copy, fence),
            Mode::Parallel { .. } => Ok(()),
        }
    }

    /// Checks that an exclusive copy starts only when every other one is proven stopped (lease.md
    /// 5, 8, 11).
    fn fenced(&self, started: &PlacedCopy, fence: FenceLevel) -> Result<(), Violation> {
        for old in self.before.map_or(&[][..], |before| &before.copies) {
            if old.role == CopyRole::Standby
                || old.cluster == started.cluster
                || self.commits_through(old, started)
            {
                continue;
            }
            let closed = self.inventory.leases.get(&old.cluster).is_some_and(|lease| {
                old.generation != 0
                    && old.generation
                        <= lease.generation - u64::from(lease.open && lease.generation > 0)
            });
            if !closed || fence == FenceLevel::Agent {
                return Err(Violation::NotFenced(old.cluster.clone()));
            }
        }
        Ok(())
    }

    /// Returns true if every commit of `old` waits for the database of `started`, which has all
    /// earlier ones. Then `old` commits nothing after the promotion (data.md 1).
    fn commits_through(&self, old: &PlacedCopy, started: &PlacedCopy) -> bool {
        self.inventory.replication(&self.placement.workload).is_some_and(|replication| {
            replication.primary == old.cluster
                && replication.standby.as_ref() == Some(&started.cluster)
                && replication.state == ReplicaState::Current
        })
    }

    /// Checks that a workload starts where its rows are, unless a person or its owner accepts their
    /// loss (data.md 3).
    fn rows(&self, started: &PlacedCopy) -> Result<(), Violation> {
        let Some(replication) = self.inventory.replication(&self.placement.workload) else {
            return Ok(());
        };
        let cluster = &started.cluster;
        let handed_over = replication.serving && replication.token.is_some();
        let gets_all = replication.standby.as_ref() == Some(cluster)
            && (replication.state == ReplicaState::Current || handed_over);
        let has_some =
            replication.copies.get(cluster).is_some_and(|copy| copy.complete_until.is_some());
        let accepted = self.placement.cause == Cause::Failover
            || replication.loss_accepted.as_ref() == Some(cluster);
        let lacks_little =
            match (self.inventory.lag(&self.placement.workload), self.demand.allowed_loss) {
                (Some(Lag::Since(since)), Some(allowed)) => {
                    replication.standby.as_ref() == Some(cluster)
                        && started.since <= since.saturating_add(allowed)
                }
                _ => false,
            };
        if replication.primary == *cluster || gets_all || (has_some && (accepted || lacks_little)) {
            return Ok(());
        }
        Err(Violation::LacksData(cluster.clone()))
    }

    /// Checks the same for files and Secrets (files.md 5 and 6).
    fn files(&self, started: &PlacedCopy) -> Result<(), Violation> {
        let (workload, cluster) = (&self.placement.workload, &started.cluster);
        let Some(copy) = self.inventory.data_copy(workload) else { return Ok(()) };

        let accepted =
            self.placement.cause == Cause::Failover || copy.loss_accepted.as_ref() == Some(cluster);
        let handed_over = copy.handover.is_some_and(|handover| {
            let may_lose = self.is_automatic();
            handover.is_done == Some(true) && (handover.kind == HandoverKind::Planned || may_lose)
        });
        let has_copy = copy.standby.as_ref() == Some(cluster)
            && (copy.volumes.is_empty() || handed_over)
            && self.inventory.has_copied_secrets(workload, cluster);

        if copy.source == *cluster || accepted || has_copy {
            return Ok(());
        }
        Err(Violation::LacksData(cluster.clone()))
    }

    /// Checks that a lost copy is replaced only with the authority that the workload demands.
    fn authority(&self, started: &PlacedCopy) -> Result<(), Violation> {
        let asked = matches!(
            self.placement.cause,
            Cause::Failover | Cause::Relocate | Cause::Failback | Cause::Drill | Cause::Applied
        );
        if asked || self.is_automatic() || self.stays_with_suspect_data(&started.cluster) {
            return Ok(());
        }

        let Some(before) = self.before else { return Ok(()) };
        let waited = before.waiting == Some(Waiting::Person);
        let stopped_now = self.role(CopyRole::Stopping).find(|copy| {
            self.old(&copy.cluster).is_some_and(|old| old.role == CopyRole::Active)
                && self.was_lost(copy)
        });

        let elsewhere = self.old(&started.cluster).is_none_or(|old| old.role != CopyRole::Active);
        // A workload that waits for a place already has permission to continue.
        let let_go = before.waiting == Some(Waiting::NotPlaceable);
        let left_claims = before.target.is_none()
            && before.copies.iter().any(|old| self.leaves_local_claims(old));
        if elsewhere && (waited || ((stopped_now.is_some() || left_claims) && !let_go)) {
            return Err(Violation::Authority(started.cluster.clone()));
        }
        Ok(())
    }

    /// Returns true if the owner allows a failover without a person, and no claim would stay
    /// behind.
    fn is_automatic(&self) -> bool {
        self.demand.failover == FailoverAuthority::Automatic
            && self.inventory.local_claims(&self.placement.workload).is_none()
    }

    /// Returns true if a copy was active beside local claims, and no longer is.
    fn leaves_local_claims(&self, old: &PlacedCopy) -> bool {
        let local = self.inventory.local_claims(&self.placement.workload);
        old.role == CopyRole::Active
            && local.is_some_and(|clusters| clusters.contains(&old.cluster))
            && !self.role(CopyRole::Active).any(|copy| copy.cluster == old.cluster)
    }

    /// Returns true if the copy was lost, and not merely at the wrong place.
    fn was_lost(&self, copy: &PlacedCopy) -> bool {
        let Some(cluster) = self.inventory.clusters.get(&copy.cluster) else { return false };
        match self.demand.mode {
            Mode::Exclusive { .. } => {
                let lease = self.inventory.leases.get(&copy.cluster);
                !lease.is_some_and(|lease| lease.open && lease.generation == copy.generation)
            }
            Mode::Parallel { .. } => {
                self.inventory.absent.contains(&cluster.site) && self.is_member(cluster)
            }
        }
    }
}
