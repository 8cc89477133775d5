//! Fencing: prevents pods from starting, cuts traffic and stops running pods. A pod counts as
//! stopped only once the kubelet confirms it.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_model::resource::CopyPhase;

use super::Work;
use crate::action::{Act, Why};
use crate::desired::DesiredCopy;
use crate::facts::Facts;
use crate::observed::{NamespaceState, ObservedCopy};
use crate::own_objects::OwnObjects;
use crate::postgres::{self, Database};
use crate::readiness::with_trouble;
use crate::render::{Context, cut, render};
use crate::{base, files, names};

/// How long a namespace must be quiet before a receipt is signed, in milliseconds. A pod that was
/// admitted just before the quota took effect may be stored shortly after.
pub const SETTLE: u64 = 1_000;

/// Returns true if nothing runs in a workload's namespace and nothing can start. All pods have
/// ended, and the quota allows none. The quota's status must show that, too, because the API server
/// admits pods by the status.
#[must_use]
pub fn is_quiet(observed: &ObservedCopy) -> bool {
    match &observed.namespace {
        NamespaceState::Ours(namespace) => {
            is_fenced(&Facts::read(&namespace.live), observed) && is_gone(observed)
        }
        NamespaceState::Absent => is_gone(observed),
        NamespaceState::Foreign | NamespaceState::Terminating { .. } => false,
    }
}

/// Returns true if nothing runs or can start in a workload's namespace, except the replicas
/// that outlast the fence.
#[must_use]
pub fn has_stopped(
    observed: &ObservedCopy,
    copy: Option<&DesiredCopy>,
    database: Option<&Database<'_>>,
) -> bool {
    let NamespaceState::Ours(namespace) = &observed.namespace else { return is_quiet(observed) };
    let facts = Facts::read(&namespace.live);
    if copy.is_some_and(|copy| spares_replicas(&facts, copy, database)) {
        stands_by(&facts, observed)
    } else {
        is_quiet(observed)
    }
}

/// Returns true if a fence lets the database and the senders of files run. A database that must
/// stop takes the senders with it. A fence never opens a namespace that is closed for replicas, too.
pub(super) fn spares_replicas(
    facts: &Facts,
    copy: &DesiredCopy,
    database: Option<&Database<'_>>,
) -> bool {
    facts.admits(true) && database.map_or(files::outlast_fence(copy), Database::outlasts_fence)
}

/// Returns true if every pod has ended, as confirmed by the kubelet.
pub(super) fn is_gone(observed: &ObservedCopy) -> bool {
    observed.pods.iter().all(|pod| pod.ended && pod.confirmed)
}

/// Returns true if no pod can start.
pub(super) fn is_fenced(facts: &Facts, observed: &ObservedCopy) -> bool {
    facts.fenced && quota_is(&facts.workload, observed, true)
}

/// Returns true if only replicas run in a workload's namespace, and only replicas can start.
pub(super) fn stands_by(facts: &Facts, observed: &ObservedCopy) -> bool {
    facts.fenced
        && facts.standby
        && observed.pods.iter().all(|pod| pod.is_replica || pod.ended && pod.confirmed)
}

/// Returns true if spec and status of the quota allow no pods (`zero`), or if both allow some.
pub(super) fn quota_is(workload: &str, observed: &ObservedCopy, zero: bool) -> bool {
    let own = OwnObjects::of(workload, observed);
    own.get(&base::quota_key(workload)).is_some_and(|quota| {
        ["spec", "status"].into_iter().all(|part| {
            let pods = quota.live[part]["hard"]["pods"].as_str();
            pods.is_some_and(|pods| (pods == "0") == zero)
        })
    })
}

impl Work<'_> {
    /// Fences a namespace: first the quota, then traffic and pods. Steps that are already done are
    /// skipped.
    pub(super) fn fence(
        &mut self,
        facts: &Facts,
        copy: Option<(&DesiredCopy, &Context<'_>)>,
        observed: &ObservedCopy,
        why: &Why,
    ) {
        if let Some((copy, context)) =
            copy.filter(|(copy, context)| spares_replicas(facts, copy, context.database))
        {
            return self.fence_all_but_replicas(facts, copy, observed, context, why);
        }
        self.fence_all(facts, copy, observed, why);
    }

    /// Fences an exclusive copy whose cluster does not hold the lease. Replicas continue, unless
    /// one of them is a database that acknowledges rows by itself.
    pub(super) fn fence_without_lease(
        &mut self,
        facts: &Facts,
        copy: Option<(&DesiredCopy, &Context<'_>)>,
        observed: &ObservedCopy,
    ) {
        if postgres::needs_lease(observed, copy.and_then(|(_, context)| context.database)) {
            self.fence_all(facts, copy, observed, &Why::NoLease);
        } else if !stands_by(facts, observed) {
            self.fence(facts, copy, observed, &Why::NoLease);
        }
    }

    /// Reports the way out if a copy that stops waits for a pod on a lost node. At level `guard`,
    /// time ends that wait, and the last pass begins. So the senders must be ready for it.
    pub(super) fn await_stranded(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        if !observed.pods.iter().any(|pod| pod.stranded) {
            return;
        }
        if spares_replicas(facts, copy, context.database) && files::await_final_pass(copy) {
            self.copy_files(copy, facts, observed, context);
        }

        let reason = with_trouble("waiting until its pods have stopped".to_owned(), &observed.pods);
        self.report(copy.epoch, CopyPhase::Starting { reason });
    }

    fn fence_all(
        &mut self,
        facts: &Facts,
        copy: Option<(&DesiredCopy, &Context<'_>)>,
        observed: &ObservedCopy,
        why: &Why,
    ) {
        self.fence_all_within(facts, copy, observed, why, facts.stop_budget);
    }

    /// Closes a namespace for all pods, which get `grace` milliseconds to stop.
    pub(super) fn fence_all_within(
        &mut self,
        facts: &Facts,
        copy: Option<(&DesiredCopy, &Context<'_>)>,
        observed: &ObservedCopy,
        why: &Why,
        grace: u32,
    ) {
        if !is_fenced(facts, observed) || facts.standby {
            let fenced = Facts { fenced: true, standby: false, ..facts.clone() };
            let objects = vec![
                Arc::new(base::namespace(&fenced)),
                Arc::new(base::quota(&facts.workload, None)),
            ];
            self.push(Act::ForbidPods { objects }, why.clone());
        }
        if let Some((copy, context)) = copy {
            self.cut(copy, observed, context, why);
        }
        if observed.pods.iter().any(|pod| !pod.ended && !pod.terminating) {
            self.push(Act::DeletePods { grace }, why.clone());
        }
    }

    /// Turns a namespace into that of a standby. The admission policy then rejects all pods but
    /// replicas.
    fn fence_all_but_replicas(
        &mut self,
        facts: &Facts,
        copy: &DesiredCopy,
        observed: &ObservedCopy,
        context: &Context<'_>,
        why: &Why,
    ) {
        if !facts.fenced {
            let closed = base::namespace(&Facts { fenced: true, standby: true, ..facts.clone() });
            self.push(Act::ForbidPods { objects: vec![Arc::new(closed)] }, why.clone());
        }
        self.cut(copy, observed, context, why);
        let running =
            observed.pods.iter().filter(|pod| !pod.is_replica && !pod.ended && !pod.terminating);
        let pods: BTreeSet<String> = running.map(|pod| pod.name.clone()).collect();
        if !pods.is_empty() {
            self.push(Act::StopPods { pods, grace: facts.stop_budget }, why.clone());
        }
    }

    fn cut(
        &mut self,
        copy: &DesiredCopy,
        observed: &ObservedCopy,
        context: &Context<'_>,
        why: &Why,
    ) {
        let own = OwnObjects::of(self.workload.as_str(), observed);
        // Manifests that cannot be rendered were never applied, so they have no traffic to cut.
        let services = render(copy, context)
            .unwrap_or_default()
            .into_iter()
            .filter_map(|desired| cut(&desired));
        let open = services.filter(|service| {
            let live = own.get(&service.key);
            live.is_some_and(|there| there.live["spec"]["selector"][names::CUT] != "true")
        });
        let objects: Vec<_> = open.map(Arc::new).collect();
        if !objects.is_empty() {
            self.push(Act::CutTraffic { objects }, why.clone());
        }
    }
}
