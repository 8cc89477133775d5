//! Finds workloads whose placement may have to change: those that lack a copy, are being moved, or
//! are in a place that breaks a rule.
//!
//! Only a plan shows whether a change **is** due ([`State::is_due`]), and planning is expensive. So
//! callers first narrow the search to workloads that lack something ([`State::restless`]), that are
//! affected by changes since an earlier state ([`State::concerned_since`]), or for which time alone
//! ended something ([`State::ended_between`]). None of these finds a place that became free for a
//! workload whose own place breaks a rule. For that, check all workloads in turn
//! ([`State::placed_after`]). Rules that only score never make a change due: a copy stays where
//! every rule is kept.

use std::collections::BTreeSet;

use verbund_model::resource::{
    Cause, Cluster, CopyRole, Evidence, EvidenceSubject, Exception, Millis, Observation, Placement,
    Verdict, Waiting, Workload,
};
use verbund_model::{ClusterName, OrgName, SiteName, WorkloadName};
use verbund_planner::{Request, would_change};

use crate::format::BUNDLES;
use crate::plans::dry_ticket;
use crate::state::State;

/// How long a site has to seal its secrets again after it has replaced its key.
pub const RESEALING_TIME: Millis = 60_000;

impl State {
    /// Returns true if replanning the workload at `now` would change anything. Runs the planner.
    #[must_use]
    pub fn is_due(&self, name: &WorkloadName, now: Millis) -> bool {
        let (Ok(workload), Ok(change)) = (self.living(name), dry_ticket()) else { return false };
        let cause = self.due_cause(workload, now);
        self.plan_due(workload, cause, now, change).is_ok_and(|plan| plan.changed)
    }

    /// Returns the workloads for which [`Self::is_due`] is true. This is cheap if nothing is due
    /// for most of them.
    #[must_use]
    pub fn due_among(&self, names: &BTreeSet<WorkloadName>, now: Millis) -> BTreeSet<WorkloadName> {
        let Ok(change) = dry_ticket() else { return BTreeSet::new() };
        let request = |name: &WorkloadName| {
            let workload = self.living(name).ok()?;
            let (cause, held) = (self.due_cause(workload, now), self.is_held(workload, now));
            Some(Request {
                workload: name.clone(),
                cause,
                now,
                target: None,
                change: change.clone(),
                held,
            })
        };
        let requests: Vec<Request> = names.iter().filter_map(request).collect();
        let changes = would_change(&self.index.inventory, &requests);
        let suspects = requests.into_iter().zip(changes).filter(|(_, changes)| *changes);
        suspects
            .map(|(request, _)| request.workload)
            .filter(|name| self.is_due(name, now))
            .collect()
    }

    /// Returns true if a site with a copy has just replaced its sealing key, and has not sealed the
    /// workload's secrets for the new one yet. Replanning now would move the copy away.
    #[must_use]
    pub fn awaits_resealing(&self, name: &WorkloadName, now: Millis) -> bool {
        let copies = self.placement(name).into_iter().flat_map(|held| &held.value.copies);
        let sites = copies.filter_map(|copy| self.site(&self.cluster(&copy.cluster)?.value.site));
        let mut recent = sites.filter(|site| now < site.changed.saturating_add(RESEALING_TIME));

        self.format() >= BUNDLES
            && recent.any(|site| {
                let sealed = self.secrets_of(name).map(|secret| &secret.value.sealed);
                let mut keys = sealed.filter_map(|sealed| sealed.recipients.get(&site.value.name));
                keys.any(|recipient| recipient.key != site.value.sealing_key)
            })
    }

    /// Returns the workloads that verdicts have yet to plan, batch by batch.
    #[must_use]
    pub fn left_to_verdicts(&self) -> BTreeSet<&WorkloadName> {
        let pending = self.index.pending.iter().filter_map(|index| self.find::<Verdict>(index));
        pending.flat_map(|verdict| &verdict.value.remaining).collect()
    }

    /// Returns the workloads that lack something, or are on their way to a place that a person
    /// chose.
    pub fn restless(&self) -> impl Iterator<Item = &WorkloadName> {
        self.index.inventory.unsettled().chain(self.index.moving.iter())
    }

    /// Returns the workloads with a placement, by name, starting after `after`.
    pub fn placed_after(
        &self,
        after: Option<&WorkloadName>,
    ) -> impl Iterator<Item = &WorkloadName> {
        use std::ops::Bound::{Excluded, Unbounded};
        let from = after.cloned().map_or(Unbounded, Excluded);
        self.tables.placements.range((from, Unbounded)).map(|(name, _)| name)
    }

    /// Returns the workloads for which evidence of their place, or an exception, ended after
    /// `after` and no later than `until`.
    #[must_use]
    pub fn ended_between(&self, after: Millis, until: Millis) -> BTreeSet<WorkloadName> {
        let evidence = self.index.evidence_ends.iter().rev().skip_while(|(end, _)| *end > until);
        let evidence = evidence
            .take_while(|(end, _)| *end > after)
            .filter_map(|(_, name)| self.find::<Evidence>(name));
        let exceptions = self.index.exception_ends.iter().rev().skip_while(|(end, _)| *end > until);
        let exceptions = exceptions
            .take_while(|(end, _)| *end > after)
            .filter_map(|(_, name)| self.find::<Exception>(name));
        let mut found: BTreeSet<WorkloadName> =
            exceptions.filter_map(|held| held.value.subject.workload().cloned()).collect();
        evidence.for_each(|held| self.copies_under(&held.value.subject, &mut found));
        found
    }

    /// Returns the workloads that run where something changed since `before`, an earlier state of
    /// the same log, so that replanning them may be due. Ignores short-lived values such as free
    /// capacity, because they never move a running copy.
    #[must_use]
    pub fn concerned_since(&self, before: &Self) -> BTreeSet<WorkloadName> {
        let mut found = BTreeSet::new();
        let (now, before) = (&self.tables, &before.tables);

        found.extend(
            now.consents
                .differences(&before.consents)
                .filter_map(either)
                .map(|c| c.value.workload.clone()),
        );
        found.extend(
            now.licence_vetoes
                .differences(&before.licence_vetoes)
                .filter_map(either)
                .map(|v| v.value.workload.clone()),
        );
        found.extend(
            now.exceptions
                .differences(&before.exceptions)
                .filter_map(either)
                .filter_map(|e| e.value.subject.workload().cloned()),
        );
        found.extend(
            now.secrets
                .differences(&before.secrets)
                .filter_map(either)
                .map(|s| s.value.workload.clone()),
        );
        found.extend(
            now.workloads
                .differences(&before.workloads)
                .filter_map(either)
                .map(|w| w.value.name.clone()),
        );

        let closed = before.closed_databases.iter().map(|(name, _)| name);
        found.extend(closed.filter(|name| !now.closed_databases.contains(name)).cloned());

        for (old, new) in now.evidence.differences(&before.evidence) {
            for evidence in [old, new].into_iter().flatten() {
                self.copies_under(&evidence.value.subject, &mut found);
            }
        }
        for (old, new) in now.evidence_reviews.differences(&before.evidence_reviews) {
            let evidence =
                new.or(old).and_then(|review| self.find::<Evidence>(&review.value.evidence));
            evidence
                .into_iter()
                .for_each(|held| self.copies_under(&held.value.subject, &mut found));
        }

        for (old, new) in now.clusters.differences(&before.clusters) {
            if old.map(|held| lasting(&held.value)) != new.map(|held| lasting(&held.value)) {
                new.or(old)
                    .into_iter()
                    .for_each(|held| self.copies_on(&held.value.name, &mut found));
            }
        }
        for (old, new) in now.leases.differences(&before.leases) {
            new.or(old)
                .into_iter()
                .for_each(|held| self.copies_on(&held.value.cluster, &mut found));
        }
        for (old, new) in now.sites.differences(&before.sites) {
            new.or(old).into_iter().for_each(|held| self.copies_at(&held.value.name, &mut found));
        }
        for held in now.hostings.differences(&before.hostings).filter_map(either) {
            self.copies_at(&held.value.name, &mut found);
        }
        for (old, new) in now.organisations.differences(&before.organisations) {
            if old.map(|held| held.value.standing) != new.map(|held| held.value.standing) {
                let own = |organisation: OrgName| {
                    self.sites().filter(move |site| site.value.organisation == organisation)
                };
                let names = new.or(old).map(|held| held.value.name.clone());
                names
                    .into_iter()
                    .flat_map(own)
                    .for_each(|site| self.copies_at(&site.value.name, &mut found));
            }
        }

        found
    }

    /// Returns why a change could be due for a workload.
    pub(crate) fn due_cause(&self, workload: &Workload, now: Millis) -> Cause {
        let Some(placement) = self.find::<Placement>(&workload.name).map(|found| &found.value)
        else {
            return Cause::Room;
        };
        let mut held = placement.copies.iter().filter(|copy| copy.role != CopyRole::Stopping);
        if held.any(|copy| self.is_at_excluded_site(&copy.cluster)) {
            return Cause::Excluded;
        }
        let mut active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        if active.any(|copy| self.lacks_evidence(workload, &copy.cluster, now)) {
            Cause::EvidenceExpired
        } else if placement.target.is_some() {
            Cause::Released
        } else if placement.waiting == Some(Waiting::Window)
            || self.index.inventory.is_settled(&workload.name)
        {
            Cause::Misplaced
        } else {
            Cause::Room
        }
    }

    /// Returns true if evidence that the workload demands has expired or was rejected.
    fn lacks_evidence(&self, workload: &Workload, cluster: &ClusterName, now: Millis) -> bool {
        let Some(site) = self.cluster(cluster).map(|cluster| cluster.value.site.clone()) else {
            return false;
        };
        let subjects = [EvidenceSubject::Site(site), EvidenceSubject::Cluster(cluster.clone())];
        let held: Vec<_> = subjects
            .iter()
            .flat_map(|subject| self.index.evidence.of(subject))
            .filter_map(|name| {
                let found = &self.find::<Evidence>(&name)?.value;
                Some((found.kind, if self.is_rejected(&name) { 0 } else { found.valid_until }))
            })
            .collect();
        // Measured evidence moves no copy.
        let demanded = workload.spec.requirements.evidence.iter();
        demanded.filter(|kind| !kind.is_measured()).any(|wanted| {
            let mut ends =
                held.iter().filter(|(kind, _)| kind == wanted).map(|(_, until)| *until).peekable();
            ends.peek().is_some() && ends.all(|until| until <= now)
        })
    }

    fn copies_on(&self, cluster: &ClusterName, found: &mut BTreeSet<WorkloadName>) {
        found.extend(self.index.copies.of(cluster));
    }

    fn copies_at(&self, site: &SiteName, found: &mut BTreeSet<WorkloadName>) {
        self.clusters_of(site).for_each(|cluster| self.copies_on(&cluster, found));
    }

    fn copies_under(&self, subject: &EvidenceSubject, found: &mut BTreeSet<WorkloadName>) {
        match subject {
            EvidenceSubject::Site(site) => self.copies_at(site, found),
            EvidenceSubject::Cluster(cluster) => self.copies_on(cluster, found),
        }
    }
}

/// Returns the new row, or the old one if it was deleted.
fn either<'a, R>((old, new): (Option<&'a R>, Option<&'a R>)) -> Option<&'a R> {
    new.or(old)
}

/// Returns the part of a cluster that matters to its copies and rarely changes. Agents report new
/// measurements all the time.
fn lasting(cluster: &Cluster) -> impl PartialEq + '_ {
    let measured = |seen: &Observation| {
        let Observation { kubernetes, kinds, storage_classes, ingress_classes, .. } = seen.clone();
        (kubernetes, kinds, storage_classes, ingress_classes)
    };
    (&cluster.site, &cluster.spec, cluster.observation.as_ref().map(measured))
}
