//! The steps for a database that differ from those for other objects: its handover, and its deletion at a standby.

use verbund_model::resource::{CopyPhase, DatabaseReport};

use super::Work;
use super::activate::differs;
use super::own_objects::OwnObjects;
use crate::action::{Act, Why};
use crate::desired::DesiredCopy;
use crate::facts::Facts;
use crate::observed::ObservedCopy;
use crate::postgres::{self, Database, Task};
use crate::render::{Context, render};

impl Work<'_> {
    /// Stops or deletes the database of a standby if it cannot follow the primary. Returns false if it can.
    pub(super) fn retire_database(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) -> bool {
        let Some(database) = context.database else { return false };
        let replacing = || CopyPhase::Starting { reason: "deleting the database to copy it again".to_owned() };
        let (act, phase) = match database.task() {
            Task::Follow => return false,
            Task::Wait(reason) => (None, CopyPhase::Starting { reason }),
            Task::Keep(reason) => (None, CopyPhase::Failed { reason }),
            Task::Ask(report) => (Some(Act::ReportDatabase { report }), replacing()),
            Task::Delete => (Some(Act::Prune { objects: vec![postgres::key(copy, database.data())] }), replacing()),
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
        let (own, key) = (OwnObjects::of(self.workload.as_str(), observed), postgres::key(copy, database.data()));
        let reason = match render(copy, context) {
            Ok(objects) => {
                let cluster = objects.into_iter().filter(|one| one.object.key.identity() == key.identity());
                for one in cluster.map(|one| own.keep(one)) {
                    if let Some(why) = differs(&one.object, own.get(&key)) {
                        self.push(Act::Apply { object: one.object }, why);
                    }
                }
                "waiting until CloudNativePG has stopped the primary".to_owned()
            }
            Err(unfit) => format!("cannot stop the primary: {unfit}").chars().take(500).collect(),
        };
        self.report(copy.epoch, CopyPhase::Starting { reason });
        false
    }
}
