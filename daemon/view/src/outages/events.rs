//! Describes the steps of an outage.

use verbund_model::resource::{Millis, Outage, OutageCause, OutageEvent, OutageStep};
use verbund_operations::audit::listing::Author;
use verbund_operations::audit::outage::Report;
use verbund_operations::workloads::placing;
use verbund_texts::{local, t};

use crate::Tone;

/// A point on the time axis of an outage.
pub struct Step {
    pub at: Millis,
    /// The entry of the audit log that proves it.
    pub index: Option<u64>,
    pub text: String,
    pub tone: Option<Tone>,
}

/// Returns the beginning of an outage, and its steps.
pub fn steps(Report { outage, .. }: &Report) -> Vec<Step> {
    let mut all: Vec<Step> = beginning(outage).into_iter().collect();

    // One entry can stop the old copy and start the new one. Readers expect them in that order.
    let mut recorded = Vec::from_iter(&outage.steps);
    recorded.sort_by_key(|one| (one.index, matches!(one.event, OutageEvent::Started(_))));
    all.extend(recorded.into_iter().map(step));

    if outage.omitted > 0 {
        let middle = all.len() / 2;
        let at = all.get(middle).map_or(outage.began, |step| step.at);
        let text = t!("outage-omitted", count = outage.omitted);
        all.insert(middle, Step { at, index: None, text, tone: None });
    }
    all
}

/// Returns the beginning, if it lies before the first entry.
fn beginning(outage: &Outage) -> Option<Step> {
    let first = outage.steps.first().filter(|first| first.at > outage.began)?;
    let stop = outage.steps.iter().find(|step| matches!(step.event, OutageEvent::NoLease { .. }));
    let cluster = outage.cluster.as_str();

    let (text, proof) = match (&outage.cause, &first.event) {
        _ if !outage.is_begin_known => (t!("outage-step-latest"), first),
        (OutageCause::NoLease, _) | (_, OutageEvent::NoLease { .. }) => {
            (t!("outage-step-began-to-stop", cluster = cluster), stop.unwrap_or(first))
        }
        (OutageCause::SiteLost { site }, _) => {
            (t!("outage-step-last-contact", site = site.as_str()), first)
        }
        _ => (t!("outage-step-last-renewal", cluster = cluster), first),
    };
    Some(Step { at: outage.began, index: Some(proof.index), text, tone: Some(Tone::Bad) })
}

fn step(step: &OutageStep) -> Step {
    use OutageEvent as E;
    let by = step.by.as_ref().map(|by| Author::from(by).shown());
    let person = by.clone().unwrap_or_default();

    let text = match &step.event {
        E::SiteLost(site) => t!("outage-step-lost", site = site.as_str()),
        E::SiteReturned(site) => t!("outage-step-returned", site = site.as_str()),
        E::Excluded(site) => t!("outage-step-excluded", site = site.as_str()),
        E::LeaseEnded(cluster) => t!("outage-step-lease", cluster = cluster.as_str()),
        E::NoLease { cluster, since } => {
            t!("outage-step-no-lease", cluster = cluster.as_str(), since = local(*since))
        }
        E::NotReady { cluster, reason } => {
            t!("outage-step-not-ready", cluster = cluster.as_str(), reason = reason.as_str())
        }
        E::Waiting(waiting) => t!("outage-step-waits", waits = placing::waiting(waiting)),
        E::FailoverOrdered => t!("outage-step-failover", person = person),
        E::MoveOrdered => t!("outage-step-move", person = person),
        E::DrillOrdered => t!("outage-step-drill", person = person),
        E::Stopping(cluster) => t!("outage-step-stop", cluster = cluster.as_str()),
        E::Stopped(cluster) if by.is_some() => {
            t!("outage-step-confirmed", cluster = cluster.as_str(), person = person)
        }
        E::Stopped(cluster) => t!("outage-step-stopped", cluster = cluster.as_str()),
        E::Started(cluster) => t!("outage-step-start", cluster = cluster.as_str()),
        E::Ready(cluster) => t!("outage-step-ready", cluster = cluster.as_str()),
    };

    let tone = match step.event {
        E::SiteLost(_) | E::Excluded(_) | E::LeaseEnded(_) => Some(Tone::Bad),
        E::NoLease { .. } | E::NotReady { .. } => Some(Tone::Bad),
        E::Ready(_) => Some(Tone::Good),
        _ => None,
    };
    Step { at: step.at, index: Some(step.index), text, tone }
}
