//! Finds the cause and the beginning of an outage.

use verbund_model::resource::{
    Cause, CopyPhase, FenceLevel, Millis, Mode, Outage, OutageCause, PlacedCopy, VoterFinding,
};
use verbund_model::{ClusterName, Command, WorkloadName};

use super::{Transition, active, same};
use crate::command_context::CommandContext;
use crate::object::Object;

/// A reason for an outage that an entry shows.
pub(super) struct Trigger {
    pub(super) cause: OutageCause,
    pub(super) cluster: ClusterName,
    pub(super) began: Millis,
    pub(super) is_begin_known: bool,
}

impl CommandContext<'_> {
    /// Returns the most serious reason for an outage that this entry shows.
    pub(super) fn outage_trigger(
        &self,
        transition: &Transition<'_>,
        last: Option<&Outage>,
        is_up: bool,
    ) -> Option<Trigger> {
        // The entry may have moved a copy to the lease that replaces its own.
        let serves =
            |copy: &&PlacedCopy| self.state.serves(same(transition.new, copy).unwrap_or(copy));
        let copies = active(transition.old).filter(|_| !is_up);
        let (serving, gone): (Vec<_>, Vec<_>) = copies.partition(serves);

        let lost =
            gone.iter().filter_map(|copy| self.loss_of_copy(copy, self.begin_of_loss(copy)?));
        let stopped = serving.iter().filter_map(|copy| self.interruption(transition, copy));
        let all = lost.chain(stopped).chain(self.without_lease(transition, last));

        // An outage may be older than the log format that records it.
        let is_recorded = last.is_some_and(|last| last.ended.is_none());
        let older = || self.loss_of_copy(gone.first().filter(|_| !is_recorded)?, (self.now, false));
        all.max_by_key(|trigger| rank(&trigger.cause)).or_else(older)
    }

    /// Returns the trigger for a copy whose site or lease is gone.
    fn loss_of_copy(
        &self,
        copy: &PlacedCopy,
        (began, is_begin_known): (Millis, bool),
    ) -> Option<Trigger> {
        let cause = match self.state.cluster(&copy.cluster)?.value.site.clone() {
            site if self.state.is_excluded_site(&site) => OutageCause::Excluded { site },
            site if self.state.is_lost(&site) => OutageCause::SiteLost { site },
            _ => OutageCause::LeaseEnded,
        };

        let began = began.max(copy.since);
        Some(Trigger { cause, cluster: copy.cluster.clone(), began, is_begin_known })
    }

    /// Returns when a copy was lost, and whether that is known. Returns `None` unless this entry
    /// states the loss.
    fn begin_of_loss(&self, copy: &PlacedCopy) -> Option<(Millis, bool)> {
        let at = &self.state.cluster(&copy.cluster)?.value.site;
        let Command::SubmitVerdict { finding, last_contact, .. } = &self.author.statement.command
        else {
            let mut objects = self.events.iter().map(|event| &event.object);
            let has_site =
                objects.any(|one| matches!(one, Object::Site(held) if held.value.name == *at));
            return (has_site && self.state.is_excluded_site(at)).then_some((self.now, true));
        };

        let timings = self.state.timings().value.timings;
        let least_silence = match finding {
            VoterFinding::Unreachable { site, .. } if site == at => timings.unreachable_after,
            VoterFinding::LeaseEnded { cluster, .. } if *cluster == copy.cluster => {
                timings.lease.saturating_add(timings.margin)
            }
            _ => return None,
        };

        let latest = self.now.saturating_sub(least_silence.into());
        Some((last_contact.map_or(latest, |at| at.min(latest)), last_contact.is_some()))
    }

    /// Returns the trigger for a copy that was ready, and that this entry moves or reports as not
    /// ready.
    fn interruption(&self, transition: &Transition<'_>, copy: &PlacedCopy) -> Option<Trigger> {
        let cause = match (same(transition.new, copy), &transition.new.cause) {
            _ if copy.phase != CopyPhase::Ready => return None,
            (Some(_), _) if self.rolls_out(&transition.workload.name) => OutageCause::Rollout,
            (Some(_), _) => OutageCause::NotReady,
            (None, Cause::Drill) => OutageCause::Drill,
            (None, Cause::Relocate | Cause::Failback | Cause::Failover | Cause::Applied) => {
                OutageCause::Move
            }
            (None, _) => OutageCause::Rules,
        };
        Some(Trigger {
            cause,
            cluster: copy.cluster.clone(),
            began: self.now,
            is_begin_known: true,
        })
    }

    /// Returns true if the workload or one of its secrets has just changed.
    fn rolls_out(&self, name: &WorkloadName) -> bool {
        let secrets = self.state.index.secrets.of(name).into_iter();
        let secrets = secrets.filter_map(|secret| self.state.secret(&(name.clone(), secret)));
        let document = self.state.workload(name).map(|held| held.changed);

        let mut changes = secrets.map(|held| held.changed).chain(document);
        changes.any(|changed| self.now < changed.saturating_add(Outage::ROLLOUT))
    }

    /// Returns the trigger for an exclusive copy that its agent has stopped.
    fn without_lease(&self, transition: &Transition<'_>, last: Option<&Outage>) -> Option<Trigger> {
        let (cluster, loss) = transition.before.lease_loss.as_ref()?;
        let spec = &transition.workload.spec;
        let Mode::Exclusive { fence } = spec.mode else { return None };

        let is_about = |last: &&Outage| {
            last.cluster == *cluster && last.ended.is_none_or(|ended| loss.since <= ended)
        };
        let was_ready =
            |copy: &&PlacedCopy| copy.cluster == *cluster && copy.phase == CopyPhase::Ready;
        let earliest = match last.filter(is_about) {
            Some(last) if last.is_begin_known => last.began,
            Some(last) => self.state.workload(&last.workload)?.created,
            None => active(transition.old).find(was_ready)?.since,
        };

        // A guard begins to stop its program early enough to finish before the lease ends.
        let budget = if fence == FenceLevel::Guard { spec.stop_budget } else { 0 };
        Some(Trigger {
            cause: OutageCause::NoLease,
            cluster: cluster.clone(),
            began: loss.since.saturating_sub(budget.into()).max(earliest),
            is_begin_known: loss.is_observed,
        })
    }
}

/// Replaces the cause of an outage with a more serious one.
pub(super) fn escalate(outage: &mut Outage, trigger: Trigger) {
    if rank(&trigger.cause) <= rank(&outage.cause) {
        return;
    }

    if (&outage.cause, &trigger.cause) == (&OutageCause::LeaseEnded, &OutageCause::NoLease) {
        // Only an agent that saw its lease end shows that its copy ran until then. That was before
        // the verdict.
        if !trigger.is_begin_known {
            return;
        }
        let verdict = outage.steps.first().map_or(trigger.began, |step| step.at);
        (outage.began, outage.is_begin_known) = (trigger.began.min(verdict), true);
    } else if trigger.began < outage.began || outage.cause == OutageCause::Rollout {
        // The old pods of a stuck rollout may have answered for days.
        (outage.began, outage.is_begin_known) = (trigger.began, trigger.is_begin_known);
    }

    (outage.cause, outage.cluster) = (trigger.cause, trigger.cluster);
}

/// Orders causes by how well they explain an outage.
const fn rank(cause: &OutageCause) -> u8 {
    match cause {
        OutageCause::NotReady
        | OutageCause::Rollout
        | OutageCause::Drill
        | OutageCause::Move
        | OutageCause::Rules => 0,
        OutageCause::LeaseEnded => 1,
        OutageCause::NoLease => 2,
        OutageCause::SiteLost { .. } | OutageCause::Excluded { .. } => 3,
    }
}
