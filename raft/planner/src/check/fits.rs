//! Checks the cluster and the site of each copy.

use verbund_model::SecretName;
use verbund_model::resource::{
    Cluster, ClusterStanding, CopyRole, DistanceClass, EvidenceKind, HandoverKind, Mode,
    Observation, Operator, PlacedCopy, Standing,
};

use super::{Case, Violation};
use crate::distance::{class, kilometres};
use crate::exception::GEOREDUNDANCY;
use crate::rule::Rule;

impl Case<'_> {
    pub(super) fn places(&self) -> Result<(), Violation> {
        let stays = |copy: &&PlacedCopy| copy.role != CopyRole::Stopping;
        for copy in self.placement.copies.iter().filter(stays) {
            let cluster = self.inventory.clusters.get(&copy.cluster);
            let cluster = cluster.ok_or_else(|| Violation::UnknownCluster(copy.cluster.clone()))?;
            self.binding(cluster)?;
            let fresh = self.is_activated(copy) || self.old(&copy.cluster).is_none();
            let resumes =
                copy.role == CopyRole::Active && self.stays_with_suspect_data(&copy.cluster);
            if fresh && !resumes && !self.ends_move(copy) {
                self.site(cluster)?;
                self.cluster(cluster)?;
                self.room(cluster)?;
            }
            if self.old(&copy.cluster).is_none() {
                self.measured(cluster)?;
                self.snapshots(cluster)?;
                self.hold(cluster, &[(Rule::Share, self.keeps_share(cluster))])?;
            }
            if copy.role == CopyRole::Standby && self.is_fallback(copy) {
                self.far_enough(cluster)?;
            }
        }
        Ok(())
    }

    /// Returns true if a copy starts again where it was stopped for a planned move (files.md 6).
    fn ends_move(&self, copy: &PlacedCopy) -> bool {
        self.inventory.data_copy(&self.placement.workload).is_some_and(|data| {
            copy.role == CopyRole::Active
                && data.source == copy.cluster
                && data.handover_of(HandoverKind::Planned).is_some()
        })
    }

    /// Returns true if a standby is the fallback of an active copy. Without an active copy, the
    /// workload will continue there.
    fn is_fallback(&self, copy: &PlacedCopy) -> bool {
        let active = self.placement.copies.iter().any(|other| other.role == CopyRole::Active);
        active && self.placement.target.as_ref() != Some(&copy.cluster)
    }

    fn hold(&self, cluster: &Cluster, rules: &[(Rule, bool)]) -> Result<(), Violation> {
        match rules.iter().find(|(_, kept)| !kept) {
            Some((rule, _)) => Err(Violation::Place { cluster: cluster.name.clone(), rule: *rule }),
            None => Ok(()),
        }
    }

    /// Returns true if neither the cluster's site nor the site's organisation was excluded.
    pub(super) fn is_member(&self, cluster: &Cluster) -> bool {
        let site = self.inventory.sites.get(&cluster.site);
        let organisation =
            site.and_then(|site| self.inventory.organisations.get(&site.organisation));
        let standings = [site.map(|site| &site.standing), organisation];
        standings.into_iter().flatten().all(|standing| *standing != Standing::Excluded)
    }

    /// Checks the rules that also bind running copies.
    fn binding(&self, cluster: &Cluster) -> Result<(), Violation> {
        let (spec, wanted) = (&cluster.spec, &self.demand.shape);
        let consented = self.demand.customer.as_ref().is_none_or(|customer| {
            let consent = self.inventory.consents.get(&self.demand.name);
            consent.is_some_and(|given| {
                given.customer == *customer
                    && (given.sites.is_empty() || given.sites.contains(&cluster.site))
            })
        });

        self.hold(
            cluster,
            &[
                (Rule::Membership, self.is_member(cluster)),
                (Rule::Zone, spec.zone == wanted.zone),
                (Rule::Schutzbedarf, spec.schutzbedarf == wanted.schutzbedarf),
                (Rule::Confidentiality, spec.confidentiality >= wanted.confidentiality),
                (Rule::Stage, spec.stage == wanted.stage),
                (Rule::Consent, consented),
                (Rule::Stopped, !self.is_stopped(cluster)),
            ],
        )
    }

    fn site(&self, cluster: &Cluster) -> Result<(), Violation> {
        let site = self.inventory.sites.get(&cluster.site);
        let organisation =
            site.and_then(|site| self.inventory.organisations.get(&site.organisation));
        let facts = self.inventory.facts.get(&cluster.site);
        let vetoed = self
            .inventory
            .vetoes
            .get(&self.demand.name)
            .is_some_and(|sites| sites.contains_key(&cluster.site));

        let sealed = self.inventory.secrets.get(&self.demand.name);
        let can_open = |secret: &SecretName| {
            let key = sealed
                .and_then(|all| all.get(secret))
                .and_then(|secret| secret.value.sealed.recipients.get(&cluster.site))
                .map(|to| &to.key);
            key.is_some() && key == site.map(|site| &site.sealing_key)
        };
        let allowed = &self.demand.shape.sites;
        let public = facts.is_some_and(|facts| facts.operator == Operator::Public);

        self.hold(
            cluster,
            &[
                (Rule::SiteStanding, site.is_some_and(|site| site.standing == Standing::Active)),
                (Rule::OrganisationStanding, organisation == Some(&Standing::Active)),
                (Rule::SitePresent, !self.inventory.absent.contains(&cluster.site)),
                (Rule::Country, facts.is_some_and(|facts| facts.country == "DE")),
                (Rule::PublicControl, public || !self.demand.shape.important),
                (Rule::AllowedSites, allowed.is_empty() || allowed.contains(&cluster.site)),
                (Rule::LicenceVeto, !vetoed),
                (Rule::Hosting, self.is_hosted(cluster)),
                (Rule::Secrets, self.demand.secrets.iter().all(can_open)),
                (Rule::Iso27001, self.attested(cluster, EvidenceKind::Iso27001)),
                (Rule::C5, self.attested(cluster, EvidenceKind::C5)),
                (Rule::CncfConformance, self.attested(cluster, EvidenceKind::CncfConformance)),
                (Rule::ScsKaas, self.attested(cluster, EvidenceKind::ScsKaas)),
            ],
        )
    }

    /// Checks the evidence that only a new copy needs.
    fn measured(&self, cluster: &Cluster) -> Result<(), Violation> {
        let inventory = self.inventory;
        let is_kept = |kind| {
            !inventory.demands(self.demand, kind)
                || inventory.has_data_at(&self.demand.name, &cluster.name)
                || inventory.attested_until(cluster, kind).is_some_and(|until| self.now < until)
        };
        self.hold(
            cluster,
            &[
                (Rule::DvsCluster, is_kept(EvidenceKind::DvsCluster)),
                (Rule::DvsSite, is_kept(EvidenceKind::DvsSite)),
            ],
        )
    }

    /// Checks the snapshots that only a new copy needs.
    fn snapshots(&self, cluster: &Cluster) -> Result<(), Violation> {
        let (wanted, data) = (&self.demand.shape, self.inventory.data_copy(&self.demand.name));
        let is_wanted = |class: &String| {
            wanted.storage_classes.is_empty() || wanted.storage_classes.contains(class)
        };
        let fits = !wanted.snapshots
            || data.is_some_and(|data| data.source == cluster.name)
            || cluster.observation.iter().flat_map(Observation::snapshot_classes).any(is_wanted);
        self.hold(cluster, &[(Rule::ApiKinds, fits)])
    }

    fn attested(&self, cluster: &Cluster, kind: EvidenceKind) -> bool {
        !self.demand.shape.evidence.contains(&kind)
            || self.inventory.attested_until(cluster, kind).is_some_and(|until| self.now < until)
    }

    fn cluster(&self, cluster: &Cluster) -> Result<(), Violation> {
        let (spec, wanted) = (&cluster.spec, &self.demand.shape);
        let ready = cluster.observation.as_ref().filter(|seen| seen.ready);
        self.hold(
            cluster,
            &[
                (Rule::ClusterStanding, cluster.standing == ClusterStanding::Active),
                (Rule::Observation, ready.is_some()),
                (Rule::Networks, wanted.networks.is_subset(&spec.networks)),
                (Rule::ClusterKinds, wanted.cluster_kinds.is_subset(&spec.cluster_kinds)),
                (
                    Rule::Labels,
                    wanted
                        .labels
                        .iter()
                        .all(|pair| spec.labels.get_key_value(pair.0) == Some(pair)),
                ),
            ],
        )?;
        ready.map_or(Ok(()), |seen| self.software(cluster, seen))
    }

    fn software(&self, cluster: &Cluster, seen: &Observation) -> Result<(), Violation> {
        let wanted = &self.demand.shape;
        let version = seen.kubernetes;
        let too_old = wanted.kubernetes_min.is_some_and(|least| version < least);
        let too_new = wanted.kubernetes_max.is_some_and(|most| version > most);
        self.hold(
            cluster,
            &[
                (Rule::Kubernetes, !too_old && !too_new),
                (Rule::ApiKinds, wanted.kinds.is_subset(&seen.kinds)),
                (Rule::StorageClasses, wanted.storage_classes.is_subset(&seen.storage_classes)),
                (Rule::IngressClasses, wanted.ingress_classes.is_subset(&seen.ingress_classes)),
            ],
        )
    }

    /// Checks the capacity: what the cluster has, minus what others use, minus what every other
    /// workload has reserved there.
    fn room(&self, cluster: &Cluster) -> Result<(), Violation> {
        let exclusive = matches!(self.demand.mode, Mode::Exclusive { .. });
        let leased = self.inventory.leases.get(&cluster.name).is_some_and(|lease| lease.open);
        self.hold(cluster, &[(Rule::Lease, leased || !exclusive)])?;

        let Some(seen) = &cluster.observation else { return Ok(()) };
        let mut reserved = self.inventory.reserved.get(&cluster.name).cloned().unwrap_or_default();
        if self.old(&cluster.name).is_some() {
            reserved.take(&self.demand.amounts);
        }

        // The demand is added to everything else. The nodes must be able to provide the sum.
        reserved.add(&self.demand.amounts);
        reserved.add(&seen.foreign);
        let can =
            |of: fn(&verbund_model::resource::Amounts) -> u64| u128::from(of(&seen.allocatable));
        let wants = &self.demand.amounts;
        let plain = [
            (wants.cpu_millis, can(|a| a.cpu_millis)),
            (wants.memory_bytes, can(|a| a.memory_bytes)),
            (wants.storage_bytes, can(|a| a.storage_bytes)),
            (wants.pods, can(|a| a.pods)),
        ];
        let fits = plain
            .iter()
            .zip(reserved.plain)
            .all(|((want, has), needed)| *want == 0 || needed <= *has);
        let extended = wants.extended.iter().filter(|(_, want)| **want > 0).all(|(name, _)| {
            let needed = reserved.extended.get(name).copied().unwrap_or(0);
            needed <= u128::from(seen.allocatable.extended_of(name))
        });

        self.hold(cluster, &[(Rule::Capacity, fits), (Rule::ExtendedResources, extended)])
    }

    /// Checks that a standby is at another site than each active copy, and in the demanded distance
    /// class.
    fn far_enough(&self, cluster: &Cluster) -> Result<(), Violation> {
        for active in self.placement.copies.iter().filter(|copy| copy.role == CopyRole::Active) {
            let Some(other) = self.inventory.clusters.get(&active.cluster) else { continue };
            if other.site == cluster.site {
                return Err(Violation::SameSite(cluster.site.clone()));
            }
            let demanded = self
                .demand
                .standby
                .map_or(DistanceClass::Betriebsredundant, |standby| standby.distance);
            if demanded == DistanceClass::Betriebsredundant {
                continue;
            }

            let place = |cluster: &Cluster| {
                self.inventory.facts.get(&cluster.site).map(|facts| facts.coordinates)
            };
            let reached =
                place(other).zip(place(cluster)).map(|(from, to)| class(kilometres(from, to)));
            let kept = match reached {
                Some(DistanceClass::Georedundant) => true,
                Some(DistanceClass::GeoredundantMitBegruendung) => self.has_exception(),
                Some(DistanceClass::Betriebsredundant) | None => false,
            };
            self.hold(cluster, &[(Rule::Distance, kept)])?;
        }
        Ok(())
    }

    fn has_exception(&self) -> bool {
        let mut all = self.inventory.exceptions_of(&self.demand.name);
        all.any(|one| {
            one.rule == GEOREDUNDANCY
                && one.approvals.iter().nth(1).is_some()
                && self.now < one.until
        })
    }
}
