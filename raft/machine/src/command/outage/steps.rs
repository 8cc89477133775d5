//! Derives the steps of an outage from an entry.

use verbund_model::resource::{
    CopyPhase, CopyRole, Decider, KeyOwner, Outage, OutageEvent, OutageStep, VoterFinding,
};
use verbund_model::{ClusterName, Command, SiteName};

use super::{Transition, active, same};
use crate::command_context::CommandContext;
use crate::limits::MAX_OUTAGE_STEPS;

/// The number of characters of an agent's reason that a step keeps.
const REASON: usize = 200;

impl CommandContext<'_> {
    pub(super) fn add_steps(&self, outage: &mut Outage, transition: &Transition<'_>) {
        let step = |event, by| OutageStep { index: self.index, at: self.now, event, by };
        let has = |event: &OutageEvent| outage.steps.iter().any(|step| step.event == *event);

        // These are facts of the state, or reports that an agent may repeat.
        let once = self.exclusion_event(outage).into_iter().chain(lease_loss(outage, transition));
        let facts = once.filter(|event| !has(event)).chain(self.verdict_event(outage, transition));
        let mut steps: Vec<OutageStep> = facts.map(|event| step(event, None)).collect();

        if outage.ended.is_none() {
            steps.extend(self.order_event(transition).map(|event| step(event, self.decider())));
            steps.extend(changes(transition).into_iter().map(|event| step(event, None)));
        }

        for step in steps {
            if matches!(step.event, OutageEvent::Started(_)) {
                outage.change = Some(transition.new.change.clone());
            }
            push(outage, step);
        }
    }

    fn site_of(&self, cluster: &ClusterName) -> Option<&SiteName> {
        self.state.cluster(cluster).map(|cluster| &cluster.value.site)
    }

    fn exclusion_event(&self, outage: &Outage) -> Option<OutageEvent> {
        let site = self.site_of(&outage.cluster).filter(|site| self.state.is_excluded_site(site));
        site.filter(|_| outage.ended.is_none()).cloned().map(OutageEvent::Excluded)
    }

    /// Returns the entry's verdict, if it is about a place where the workload was active.
    fn verdict_event(&self, outage: &Outage, transition: &Transition<'_>) -> Option<OutageEvent> {
        let Command::SubmitVerdict { finding, .. } = &self.author.statement.command else {
            return None;
        };
        let clusters = || active(transition.old).map(|copy| &copy.cluster).chain([&outage.cluster]);
        let is_at = |site| clusters().any(|cluster| self.site_of(cluster) == Some(site));

        match finding {
            VoterFinding::Unreachable { site, .. } if is_at(site) => {
                Some(OutageEvent::SiteLost(site.clone()))
            }
            VoterFinding::Returned { site, .. } if is_at(site) => {
                Some(OutageEvent::SiteReturned(site.clone()))
            }
            VoterFinding::LeaseEnded { cluster, .. } if clusters().any(|one| one == cluster) => {
                Some(OutageEvent::LeaseEnded(cluster.clone()))
            }
            _ => None,
        }
    }

    /// Returns the order or confirmation in the entry, if it has changed the workload's copies.
    fn order_event(&self, transition: &Transition<'_>) -> Option<OutageEvent> {
        use Command as C;
        let has_moved = transition.old.copies != transition.new.copies;

        match &self.author.statement.command {
            C::Failover { .. } => Some(OutageEvent::FailoverOrdered),
            C::StartDrill { .. } => Some(OutageEvent::DrillOrdered),
            C::Relocate { .. } | C::RelocateWithKeptFiles { .. } | C::Failback { .. } => {
                Some(OutageEvent::MoveOrdered)
            }
            C::ApplyWorkload { .. } if has_moved => Some(OutageEvent::MoveOrdered),
            C::ConfirmFence { cluster, .. } | C::Receipt { cluster, .. } if has_moved => {
                Some(OutageEvent::Stopped(cluster.clone()))
            }
            _ => None,
        }
    }

    /// Returns the entry's author, unless it is a node or an agent.
    fn decider(&self) -> Option<Decider> {
        let (key, owner) = (self.author.key, self.author.owner.clone());
        let subject = self.state.sign_in(&key).map(|held| held.value.subject.clone());

        matches!(owner, KeyOwner::User { .. } | KeyOwner::Coordinator).then_some(Decider {
            key,
            owner,
            subject,
        })
    }
}

/// Returns an agent's report of a stop. An outage that has ended takes only one.
fn lease_loss(outage: &Outage, transition: &Transition<'_>) -> Option<OutageEvent> {
    let (cluster, loss) = transition.before.lease_loss.clone()?;
    let has_one = outage.steps.iter().any(|step| matches!(step.event, OutageEvent::NoLease { .. }));

    (outage.ended.is_none() || !has_one)
        .then_some(OutageEvent::NoLease { cluster, since: loss.since })
}

/// Returns the differences between the placements before and after the entry.
fn changes(Transition { old, new, before, .. }: &Transition<'_>) -> Vec<OutageEvent> {
    let mut events = Vec::new();

    for copy in new.copies.iter().filter(|copy| copy.role != CopyRole::Standby) {
        let cluster = copy.cluster.clone();
        let earlier = same(old, copy).map(|copy| &copy.phase);
        let had_no_lease = before.lease_loss.as_ref().is_some_and(|(at, _)| *at == cluster);

        events.extend(match (copy.role, earlier, &copy.phase) {
            (CopyRole::Stopping, None, _) => Some(OutageEvent::Stopping(cluster)),
            (CopyRole::Stopping, ..) => None,
            (_, None, _) => Some(OutageEvent::Started(cluster)),
            (_, _, CopyPhase::Ready) if earlier != Some(&copy.phase) || had_no_lease => {
                Some(OutageEvent::Ready(cluster))
            }
            _ if earlier == Some(&copy.phase) || had_no_lease => None,
            (_, Some(CopyPhase::Ready), CopyPhase::Starting { reason })
            | (_, _, CopyPhase::Failed { reason }) => Some(OutageEvent::NotReady {
                cluster,
                reason: reason.chars().take(REASON).collect(),
            }),
            _ => None,
        });
    }

    let waits = new.waiting.clone().filter(|_| new.waiting != old.waiting);
    events.extend(waits.map(OutageEvent::Waiting));
    events
}

/// Adds a step. A full list loses one from its middle, but a decision only if nothing else is left.
fn push(outage: &mut Outage, step: OutageStep) {
    if outage.steps.len() >= MAX_OUTAGE_STEPS {
        let middle = MAX_OUTAGE_STEPS / 2;
        let later = outage.steps.iter().skip(middle).position(|step| step.by.is_none());

        outage.steps.remove(middle + later.unwrap_or(0));
        outage.omitted = outage.omitted.saturating_add(1);
    }
    outage.steps.push(step);
}
