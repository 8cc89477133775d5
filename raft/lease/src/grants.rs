//! The agent's part in guarding containers. It answers the guards' questions, and knows which
//! containers may still run (rules 10 and 11).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use verbund_model::{ClusterName, WorkloadName};

use crate::Tick;
use crate::desired::Desired;
use crate::holder::{Holder, NoLease};
use crate::number::{Epoch, Incarnation};
use crate::renewal::{Grant, Question};

/// The reason why a guard does not get a grant.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, thiserror::Error,
)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Denied {
    /// Another epoch is active here, or none. The container must end immediately
    /// ([`crate::Guard::denied`]).
    #[error("epoch {epoch} of {workload} is not active here: the container must end")]
    NotHere { workload: WorkloadName, epoch: Epoch },
    /// The guard should ask again. Earlier grants stay valid.
    #[error("the agent of this cluster holds no lease now: ask again")]
    NoLease,
}

/// The reason why the agent knows that a workload's containers have stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Gone {
    /// The kubelet confirmed that the pods are gone, and no new ones can start. This is required at
    /// fence level `agent`. At level `guard`, it is faster than waiting.
    Confirmed,
    /// The kubelet did not confirm anything. But every container runs under a guard (fence level
    /// `guard`), and the guards have ended them by now.
    Expired,
}

/// The content of a receipt. It counts only if its epoch is the one that has to stop.
///
/// No other check is needed, because the log registers incarnations. A replaced process learns that
/// it is superseded from the same desired state that tells it to stop. Without registration, a
/// receipt from an older process could not be recognised. The model shows the consequence.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Stopped {
    pub cluster: ClusterName,
    pub workload: WorkloadName,
    pub epoch: Epoch,
    /// The start of the agent that signs the receipt.
    pub incarnation: Incarnation,
}

/// Why a receipt is not signed yet.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum NotYet {
    #[error("{workload} is to run here with epoch {epoch}: there is nothing to sign")]
    Wanted { workload: WorkloadName, epoch: Epoch },
    #[error("the desired state was not read since the start: read it first")]
    NotRead,
    /// This incarnation has never had a lease, so an earlier one may still hold it.
    #[error("an earlier incarnation of this agent may still grant: renew the lease first")]
    EarlierMayHold,
    #[error("a lease of an earlier incarnation of this agent may last until tick {until}")]
    EarlierMayGrant { until: Tick },
    #[error("a container may run by its grant until tick {until}")]
    Granted { until: Tick },
    #[error(
        "a newer incarnation of this agent has started: it signs receipts, this process must end"
    )]
    Superseded,
}

/// Answers the guards of a cluster. Each start of the agent creates a new one. It is used together
/// with a [`Holder`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct GuardGrants {
    /// The log index of the last desired state, or `None` before the first one.
    index: Option<u64>,
    active: BTreeMap<WorkloadName, Epoch>,
    /// Epochs up to this one do not get a grant.
    stopped: BTreeMap<WorkloadName, Epoch>,
    /// When the last grant ends, by the agent's clock.
    ends: BTreeMap<WorkloadName, Tick>,
}

impl GuardGrants {
    /// Creates a grants that has not granted anything yet.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Applies a desired state that [`Holder::adopt`] accepted. An epoch that is no longer active
    /// never gets a grant again, even if a later state names it. A restart after a stop is a new
    /// activation, with a new epoch (rule 11).
    pub fn adopt(&mut self, desired: &Desired) {
        if self.index.is_some_and(|known| desired.index < known) {
            return;
        }
        self.index = Some(desired.index);
        let before = std::mem::replace(&mut self.active, desired.active.clone());
        for (workload, epoch) in before {
            if self.active.get(&workload) != Some(&epoch) {
                self.stop(&workload, epoch);
            }
        }
    }

    /// Stops granting to this epoch and all earlier ones.
    pub fn stop(&mut self, workload: &WorkloadName, epoch: Epoch) {
        let stopped = self.stopped.entry(workload.clone()).or_default();
        *stopped = epoch.max(*stopped);
    }

    /// Answers a guard for its workload **and epoch** (rule 10). Fails if that epoch is not active
    /// here, or if the lease is not held.
    pub fn answer(
        &mut self,
        question: &Question,
        holder: &Holder,
        now: Tick,
    ) -> Result<Grant, Denied> {
        let Question { workload, epoch, .. } = question;
        let not_here = || Denied::NotHere { workload: workload.clone(), epoch: *epoch };
        let index = self.index.ok_or(Denied::NoLease)?;
        if self.runs(workload) != Some(*epoch) {
            return Err(not_here());
        }
        let until = holder.may_activate(index, now).map_err(|why| match why {
            NoLease::Superseded
            | NoLease::NotRead
            | NoLease::NotLatest { .. }
            | NoLease::NotHeld => Denied::NoLease,
        })?;
        // The guard counts `remaining` by its own clock, which may be slower. The margin m covers
        // that for a whole lease.
        let margin = holder.terms().map_or(0, |terms| terms.margin);
        let end = self.ends.entry(workload.clone()).or_default();
        *end = until.saturating_add(margin).max(*end);
        Ok(Grant { question: question.clone(), remaining: until.saturating_sub(now) })
    }

    /// Returns the epoch that may run here now.
    #[must_use]
    pub fn runs(&self, workload: &WorkloadName) -> Option<Epoch> {
        let epoch = self.active.get(workload).copied()?;
        let stopped = self.stopped.get(workload).copied().unwrap_or_default();
        (epoch > stopped).then_some(epoch)
    }

    /// Returns the receipt "stopped `workload`, `epoch`" if it may be signed now (rule 11). After
    /// that, this epoch does not get any grants. Fails if a copy may still run, with the time to
    /// ask again if that is known.
    ///
    /// Earlier incarnations must have ended even if the kubelet confirmed the stop. One that still
    /// runs and holds a lease would start the workload again.
    pub fn may_sign_receipt(
        &mut self,
        workload: &WorkloadName,
        epoch: Epoch,
        gone: Gone,
        holder: &Holder,
        now: Tick,
    ) -> Result<Stopped, NotYet> {
        if holder.superseded() {
            return Err(NotYet::Superseded);
        }
        if self.index.is_none() {
            return Err(NotYet::NotRead);
        }
        if let Some(epoch) = self.runs(workload) {
            return Err(NotYet::Wanted { workload: workload.clone(), epoch });
        }
        is_alone(holder, now)?;
        if gone == Gone::Expired {
            self.have_ended(workload, now)?;
        }

        self.stop(workload, epoch);
        let (cluster, incarnation) = (holder.cluster().clone(), holder.incarnation());
        Ok(Stopped { cluster, workload: workload.clone(), epoch, incarnation })
    }

    /// Returns true if guards have ended every container of `workload` that ever got a grant here,
    /// including grants of earlier incarnations (rule 11).
    #[must_use]
    pub fn nothing_runs(&self, workload: &WorkloadName, holder: &Holder, now: Tick) -> bool {
        is_alone(holder, now).is_ok() && self.have_ended(workload, now).is_ok()
    }

    /// Fails while a grant of this incarnation is valid.
    fn have_ended(&self, workload: &WorkloadName, now: Tick) -> Result<(), NotYet> {
        let until = self.ends.get(workload).copied().unwrap_or_default();
        if now < until { Err(NotYet::Granted { until }) } else { Ok(()) }
    }
}

/// Fails while an earlier incarnation may hold the lease.
fn is_alone(holder: &Holder, now: Tick) -> Result<(), NotYet> {
    let earlier = holder.alone_from().ok_or(NotYet::EarlierMayHold)?;
    if now < earlier { Err(NotYet::EarlierMayGrant { until: earlier }) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
