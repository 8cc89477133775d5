//! Verdicts: statements of a majority of voters close a lease, or declare a site lost or returned
//! (lease.md 7 and 8). The workloads there are moved in batches of limited size.

use verbund_lease::CountError;
use verbund_model::phrase::{self};
use verbund_model::resource::{
    Cause, Lease, Mode, Node, Presence, SignedFinding, Site, Verdict, VoterFinding, Workload,
};
use verbund_model::{Refusal, SiteName, WorkloadName};
use verbund_planner::{BATCH, Request, check, lost, plan_batch};

use super::planning::Ticket;
use crate::command_context::{CommandContext, Decision, conflict, within};
use crate::limits::KEPT_VERDICTS;
use crate::object::label;
use crate::reason::Purpose;
use crate::statements::membership_id;
use crate::voters::MAX_VOTERS;

impl CommandContext<'_> {
    pub(crate) fn submit_verdict(
        &mut self,
        finding: &VoterFinding,
        statements: &[SignedFinding],
    ) -> Decision {
        self.check_finding(finding)?;
        within(phrase::statements, statements.len() as u64, 2 * MAX_VOTERS as u64)?;
        self.check_majority(finding, statements)?;

        self.record(finding);
        if matches!(finding, VoterFinding::NodeProgress { .. }) {
            return Ok(self.changed());
        }

        let living = |name: &WorkloadName| self.state.living(name).is_ok();
        let concerned = lost(&self.state.index.inventory, finding)
            .into_iter()
            .chain(self.reported_only(finding));
        let remaining = concerned.filter(living).collect();
        let (index, finding, by) = (self.index, finding.clone(), statements.to_vec());
        self.plan_some(Verdict { index, finding, by, remaining });
        self.forget_verdicts();
        Ok(self.changed())
    }

    pub(crate) fn plan_next(&mut self, verdict: u64) -> Decision {
        // Verdicts are only deleted once there are many.
        let forgotten = self.state.tables.verdicts.len() >= KEPT_VERDICTS;
        self.false_cause |= !forgotten && self.state.find::<Verdict>(&verdict).is_none();
        let found = self.existing::<Verdict>(&verdict)?;
        if found.value.remaining.is_empty() {
            return Err(conflict(phrase::nothing_due_for(label::<Verdict>(&verdict))));
        }
        let verdict = found.value.clone();
        self.plan_some(verdict);
        Ok(self.changed())
    }

    /// Fails unless the finding is about the current situation: the open generation, or the last
    /// known presence (rule 8).
    fn check_finding(&self, finding: &VoterFinding) -> Result<(), Refusal> {
        match finding {
            VoterFinding::LeaseEnded { cluster, generation } => {
                let lease = &self.existing::<Lease>(cluster)?.value;
                if lease.open && lease.generation == *generation {
                    return Ok(());
                }
                let (what, found) = (label::<Lease>(cluster), lease.generation);
                Err(conflict(if lease.open {
                    phrase::generation_is_open(generation, what, found)
                } else {
                    phrase::generation_is_closed(generation, what, found)
                }))
            }
            VoterFinding::Unreachable { site, presence } => {
                self.check_presence(site, *presence, false)
            }
            VoterFinding::Returned { site, presence } => self.check_presence(site, *presence, true),
            VoterFinding::NodeProgress { node, .. } => self.check_stall(*node, finding),
        }
    }

    fn check_presence(&self, site: &SiteName, number: u64, lost: bool) -> Result<(), Refusal> {
        self.existing::<Site>(site)?;
        let found = self.presence(site);
        if found.number == number && found.lost == lost {
            return Ok(());
        }
        let what = label::<Site>(site);
        Err(conflict(if found.lost {
            phrase::site_is_lost(what, found.number, number)
        } else {
            phrase::site_is_there(what, found.number, number)
        }))
    }

    fn presence(&self, site: &SiteName) -> Presence {
        let known = self.state.find::<Presence>(site).map(|found| found.value.clone());
        known.unwrap_or_else(|| Presence { site: site.clone(), number: 0, lost: false })
    }

    /// Fails unless enough voters of the membership in force at this index signed the statements
    /// (rule 7).
    ///
    /// Nodes count and check statements before they submit them ([`State::counted`],
    /// [`State::check_statement`]). An honest node can still be late, after a change of members or
    /// the removal of a node: then the statements name an older membership, or a key that no longer
    /// counts. Any other fault raises an alarm.
    fn check_majority(
        &mut self,
        finding: &VoterFinding,
        statements: &[SignedFinding],
    ) -> Result<(), Refusal> {
        let checked = self.state.check_count(finding, statements).map_err(|error| {
            let overtaken = match &error {
                CountError::Membership { named, in_force, .. } => named < in_force,
                // More may be required now than when they were collected, but a majority always is.
                CountError::TooFew { .. } => self.state.has_majority(finding, statements),
                _ => false,
            };
            (conflict(phrase::no_verdict(error.to_string())), overtaken)
        });
        if let Err((refusal, overtaken)) = checked {
            self.false_cause |= !overtaken;
            return Err(refusal);
        }
        statements.iter().try_for_each(|signed| self.check_signature(finding, signed))
    }

    fn check_signature(
        &mut self,
        finding: &VoterFinding,
        signed: &SignedFinding,
    ) -> Result<(), Refusal> {
        let checked = self.state.check_statement(finding, signed, self.verifier);
        self.false_cause |= matches!(checked, Err(Refusal::BadSignature { .. }));
        checked
    }

    /// Fails unless a voter of the membership in force refuses the generation (rule 14).
    pub(crate) fn check_refusal(
        &mut self,
        finding: &VoterFinding,
        signed: &SignedFinding,
    ) -> Result<(), Refusal> {
        let (membership, in_force) = self.state.membership();
        if signed.membership != membership_id(in_force) {
            return Err(conflict(phrase::other_membership()));
        }
        if !membership.voters().contains(&signed.node) {
            return Err(conflict(phrase::no_voter(label::<Node>(&signed.node))));
        }
        self.check_signature(finding, signed)
    }

    /// Closes the lease, or updates what is known about the site or node.
    fn record(&mut self, finding: &VoterFinding) {
        match finding {
            VoterFinding::NodeProgress { node, stalled, .. } => self.record_stall(*node, *stalled),
            VoterFinding::LeaseEnded { cluster, .. } => {
                let Some(lease) =
                    self.state.find::<Lease>(cluster).map(|found| found.value.clone())
                else {
                    return;
                };
                self.put(Lease { open: false, ..lease });
            }
            VoterFinding::Unreachable { site, .. } => {
                let before = self.presence(site);
                self.put(Presence {
                    number: before.number.saturating_add(1),
                    lost: true,
                    ..before
                });
            }
            VoterFinding::Returned { site, .. } => {
                let before = self.presence(site);
                self.put(Presence {
                    number: before.number.saturating_add(1),
                    lost: false,
                    ..before
                });
                for cluster in self.state.index.clusters.of(site) {
                    self.resolve_if_well(&cluster);
                }
            }
        }
    }

    /// Returns the workloads that stay where they are in spite of a finding, but get an incident:
    /// parallel ones keep running while their agent does not answer and their site is present.
    fn reported_only(&self, finding: &VoterFinding) -> Vec<WorkloadName> {
        match finding {
            VoterFinding::LeaseEnded { cluster, .. } if !self.is_lost(cluster) => {
                let here = self.state.index.copies.of(cluster).into_iter();
                here.filter(|name| !self.is_exclusive(name) && self.is_active_at(name, cluster))
                    .collect()
            }
            _ => Vec::new(),
        }
    }

    fn is_exclusive(&self, name: &WorkloadName) -> bool {
        self.state
            .find::<Workload>(name)
            .is_some_and(|found| matches!(found.value.spec.mode, Mode::Exclusive { .. }))
    }

    /// Opens incidents for the next batch of a verdict's workloads and plans it, the most urgent
    /// first. Keeps the rest.
    fn plan_some(&mut self, mut verdict: Verdict) {
        let rest = verdict.remaining.split_off(verdict.remaining.len().min(BATCH));
        let mut batch = std::mem::replace(&mut verdict.remaining, rest);
        self.note_finding(&verdict.finding, &batch);
        if matches!(verdict.finding, VoterFinding::LeaseEnded { .. }) {
            batch.retain(|name| self.is_exclusive(name));
        }
        let index = verdict.index;
        self.move_batch(&batch, &Cause::Verdict { index }, &Purpose::Verdict { index });
        self.put(verdict);
    }

    /// Plans a batch of workloads for one cause, one after the other.
    pub(crate) fn move_batch(&mut self, batch: &[WorkloadName], cause: &Cause, purpose: &Purpose) {
        let mut moves: Vec<(Request, Ticket)> = Vec::with_capacity(batch.len());
        // Only the plan shows which sites a move concerns. So while any site is closed, moves to a
        // merely better place are left to `Replan`, which asks the sites.
        let closed = self.state.any_site_closed(self.now);
        for name in batch {
            let Some(workload) = self.state.living(name).ok().cloned() else { continue };
            let Ok(ticket) = self.automatic_change(&workload, purpose.clone()) else { continue };
            let (held, change) =
                (closed || self.state.is_held(&workload, self.now), ticket.name.clone());
            let (workload, cause) = (name.clone(), cause.clone());
            moves.push((
                Request { workload, cause, now: self.now, target: None, change, held },
                ticket,
            ));
        }

        let requests: Vec<Request> = moves.iter().map(|(request, _)| request.clone()).collect();
        let mut inventory = self.state.index.inventory.clone();
        let plans = plan_batch(&inventory, &requests);

        for (plan, (_, ticket)) in plans.into_iter().zip(moves) {
            // If the checker rejects a plan, the workload stays as it is. `Replan` returns the
            // reason.
            if plan.changed && check(&inventory, &plan.placement, self.now).is_ok() {
                inventory.put_placement(&plan.placement);
                self.put_plan(plan, ticket);
            }
        }
    }

    /// Deletes the oldest verdicts whose workloads are all planned.
    fn forget_verdicts(&mut self) {
        let surplus = self.state.tables.verdicts.len().saturating_sub(KEPT_VERDICTS);
        let done = self
            .state
            .tables
            .verdicts
            .iter()
            .filter(|(_, verdict)| verdict.value.remaining.is_empty());
        let oldest: Vec<u64> = done.map(|(index, _)| *index).take(surplus).collect();
        for index in oldest {
            self.delete::<Verdict>(&index);
        }
    }
}
