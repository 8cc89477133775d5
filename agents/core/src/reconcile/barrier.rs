//! Ends the exchange of data with an excluded or suspended site (I7).
//!
//! Network policies end no open connection, and the other site may hide behind any address. So the
//! pods that copy are stopped, and the namespace admits none until they are safe to run again.

use std::sync::Arc;

use verbund_model::ClusterName;
use verbund_model::resource::{CopyPhase, DataReport};

use super::{Work, fence};
use crate::action::{Act, Action, Why};
use crate::base;
use crate::deletion::Deletion;
use crate::desired::DesiredCopy;
use crate::facts::Facts;
use crate::observed::ObservedCopy;
use crate::own_objects::OwnObjects;
use crate::render::Context;

impl Work<'_> {
    /// Stops everything in a namespace, and leaves its data as it is. Records when that was done.
    pub(super) fn bar(&mut self, facts: &Facts, observed: &ObservedCopy) {
        // Each moment of a graceful stop would let more data pass.
        self.fence_all_within(facts, None, observed, &Why::Distrusted, 0);

        if facts.cut_off == 0 && !facts.standby && fence::is_quiet(observed) {
            let marked = base::namespace(&Facts { cut_off: self.now, ..facts.clone() });
            self.push(Act::Apply { object: Arc::new(marked) }, Why::Distrusted);
        }
    }

    /// Keeps a standby away from its source. Nothing is written, neither Secrets nor manifests.
    pub(super) fn cut_off(
        &mut self,
        copy: &DesiredCopy,
        source: &ClusterName,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
    ) {
        if let Some(facts) = facts {
            self.bar(facts, observed);
            // Their controllers would back off while pods are rejected, and start them again as
            // soon as the namespace opens.
            self.remove_copiers(observed);

            if copy.distrust.awaits_cut_off && facts.cut_off > 0 {
                let report = DataReport::CutOff { at: facts.cut_off };
                self.push(Act::ReportData { report }, Why::Distrusted);
            }
        }

        let reason =
            format!("copies nothing, because the site of {source} is excluded or suspended");
        self.report(copy.epoch, CopyPhase::Starting { reason });
    }

    /// Keeps the database of a new active copy stopped until its `Cluster` no longer leads to a
    /// distrusted primary. It would catch up with that one before its promotion.
    pub(super) fn detach_stopped(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        self.fence_all_within(facts, None, observed, &Why::Distrusted, 0);
        self.keep_replicating(copy, observed, context);

        let reason = "detaching the database from an excluded or suspended site".to_owned();
        self.report(copy.epoch, CopyPhase::Starting { reason });
    }

    /// Removes the pods that send or receive files, before anything but a fence.
    pub(super) fn remove_copiers(&mut self, observed: &ObservedCopy) {
        let own = OwnObjects::of(self.workload.as_str(), observed);
        let runs_pods = own.in_order_of_removal(|key| {
            own.is_copier(key) && ["Deployment", "Job"].contains(&key.kind.kind.as_str())
        });
        let permit = |key| Deletion::without_data(key, observed, false);
        let objects: Vec<Deletion> = runs_pods.into_iter().filter_map(permit).collect();

        if !objects.is_empty() {
            let at = self.actions.iter().take_while(|action| action.act.is_fencing()).count();
            let (workload, act) = (self.workload.clone(), Act::Prune { objects });
            self.actions.insert(at, Action { workload, act, why: Why::Distrusted });
        }
    }
}
