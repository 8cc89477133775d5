//! The steps for a database that differ from those for other objects.

use std::sync::Arc;

use verbund_model::resource::{CopyPhase, DatabaseReport};

use super::Work;
use super::activate::differs;
use crate::action::{Act, Why};
use crate::deletion::Deletion;
use crate::desired::DesiredCopy;
use crate::facts::Facts;
use crate::object::Object;
use crate::observed::ObservedCopy;
use crate::own_objects::OwnObjects;
use crate::postgres::{self, Database, Task};
use crate::render::{Context, accepted_database, render};

impl Work<'_> {
    /// Writes the log's decisions into the existing `Cluster`, while its present manifest cannot be
    /// applied.
    pub(super) fn keep_replicating(
        &mut self,
        copy: &DesiredCopy,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        if let Some(object) = pending_decisions(copy, observed, context) {
            self.push(Act::Apply { object }, Why::Changed);
        }
    }

    /// Does the same if the cluster rejects a planned write of the `Cluster`. So its owner's
    /// mistake blocks no failover.
    pub(super) fn add_fallback(
        &mut self,
        copy: &DesiredCopy,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        let Some(fallback) = pending_decisions(copy, observed, context) else { return };

        for action in &mut self.actions {
            if let Act::Apply { object } = &mut action.act
                && object.key.identity() == fallback.key.identity()
                && object.digest != fallback.digest
            {
                Arc::make_mut(object).fallback = Some(fallback.clone());
            }
        }
    }

    /// Stops the instances that keep the operator from starting the primary again.
    pub(super) fn make_way_for_primary(
        &mut self,
        copy: &DesiredCopy,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) {
        let Some(database) = context.database else { return };
        let mut pods = database.blocking_instances(&observed.pods);
        pods.extend(database.stalled_instance(&observed.pods).map(str::to_owned));

        if !pods.is_empty() {
            self.push(Act::RestartPods { pods, grace: copy.stop_budget }, Why::BlocksPrimary);
        }
    }

    /// Stops or deletes the database of a standby if it cannot follow the primary. Returns false if
    /// it can.
    pub(super) fn retire_database(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) -> bool {
        let Some(database) = context.database else { return false };
        let replacing =
            || CopyPhase::Starting { reason: "deleting the database to copy it again".to_owned() };
        let (act, phase) = match database.task() {
            Task::Follow => return false,
            Task::Wait(reason) => (None, CopyPhase::Starting { reason }),
            Task::Keep(reason) => (None, CopyPhase::Failed { reason }),
            Task::Ask(report) => (Some(Act::ReportDatabase { report }), replacing()),
            Task::Delete => {
                let (key, here) = (postgres::key(copy, database.data()), context.cluster.name);
                let log = copy.database.as_ref().and_then(|wanted| wanted.replication.as_ref());
                let deletion = log.and_then(|log| Deletion::of_replica(key, log, here));
                (deletion.map(|one| Act::Prune { objects: vec![one] }), replacing())
            }
        };

        match act {
            Some(act) => self.push(act, Why::CannotFollow),
            None => self.fence(facts, Some((copy, context)), observed, &Why::CannotFollow),
        }
        self.report(copy.epoch, phase);
        true
    }

    /// Demotes the primary, and reports its token. Returns true once the log has the token.
    pub(super) fn hand_over(
        &mut self,
        copy: &DesiredCopy,
        database: &Database<'_>,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) -> bool {
        if database.is_handed_over() {
            return true;
        }

        if let Some(token) = database.demotion_token() {
            let report = DatabaseReport::Demoted { epoch: copy.epoch, token: token.to_owned() };
            self.push(Act::ReportDatabase { report }, Why::Stopping);
            return false;
        }

        let (own, key) = (
            OwnObjects::of(self.workload.as_str(), observed),
            postgres::key(copy, database.data()),
        );
        let reason = match render(copy, context) {
            Ok(objects) => {
                let cluster =
                    objects.into_iter().filter(|one| one.object.key.identity() == key.identity());
                for one in cluster.map(|one| own.keep(one)) {
                    if let Some(why) = differs(&one.object, own.get(&key)) {
                        self.push(Act::Apply { object: one.object }, why);
                    }
                }
                self.add_fallback(copy, observed, context);
                database.awaited_demotion()
            }
            Err(unfit) => {
                self.keep_replicating(copy, observed, context);
                format!("cannot stop the primary: {unfit}").chars().take(500).collect()
            }
        };

        self.report(copy.epoch, CopyPhase::Starting { reason });
        false
    }
}

/// Returns the `Cluster` from its last accepted manifest, if the log has decided something that the
/// existing one lacks.
fn pending_decisions(
    copy: &DesiredCopy,
    observed: &ObservedCopy,
    context: &Context<'_>,
) -> Option<Arc<Object>> {
    let object = accepted_database(copy, context)?;
    let there = OwnObjects::of(copy.workload.as_str(), observed).get(&object.key);
    (differs(&object, there) == Some(Why::Changed)).then_some(object)
}
