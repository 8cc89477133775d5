//! Exceptions from standards: requested with a reason and an end, approved by two coordinators
//! (Rahmenwerk 2.2).

use std::collections::BTreeSet;
use verbund_model::phrase::{self, Phrase};

use verbund_model::resource::{Exception, Millis, Workload};
use verbund_model::{Accepted, ExceptionName, WorkloadName};
use verbund_planner::{EXCEPTION_APPROVALS, GEOREDUNDANCY};

use super::form;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::EXCEPTIONS_NEED_A_RULE;
use crate::limits::{MAX_EXCEPTION, MAX_EXCEPTIONS};

impl CommandContext<'_> {
    pub(crate) fn request_exception(
        &mut self,
        name: &ExceptionName,
        rule: &str,
        workload: &WorkloadName,
        reason: &str,
        until: Millis,
    ) -> Decision {
        self.existing::<Workload>(workload)?;
        self.absent::<Exception>(name)?;

        form::subdomain("rule", rule)?;
        // Earlier formats accept any rule. An exception from a rule that allows none has no effect.
        if self.state.format() >= EXCEPTIONS_NEED_A_RULE && rule != GEOREDUNDANCY {
            return Err(invalid("rule", phrase::allowed_is(rule, GEOREDUNDANCY)));
        }
        form::text("reason", reason, true)?;

        let latest = self.now.saturating_add(MAX_EXCEPTION);
        if until <= self.now || until > latest {
            let (found, now, latest) =
                (Phrase::Time(until), Phrase::Time(self.now), Phrase::Time(latest));
            return Err(invalid("until", phrase::allowed_between(found, now, latest)));
        }
        let count = self.state.index.exceptions.count(workload);
        within(phrase::exceptions_of_workload, count + 1, MAX_EXCEPTIONS)?;

        self.put(Exception {
            name: name.clone(),
            rule: rule.to_owned(),
            workload: workload.clone(),
            reason: reason.to_owned(),
            until,
            approvals: BTreeSet::new(),
        });
        Ok(self.changed())
    }

    pub(crate) fn approve_exception(&mut self, name: &ExceptionName) -> Decision {
        let found = self.existing::<Exception>(name)?;
        if found.value.approvals.contains(&self.author.key) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        if found.value.until <= self.now {
            return Err(conflict(phrase::exception_ended(name, Phrase::Time(found.value.until))));
        }
        let mut exception = found.value.clone();
        // An exception in force stays valid, even if the keys of its approvers lapse.
        if exception.approvals.len() < EXCEPTION_APPROVALS {
            self.keep_living(&mut exception.approvals);
        }
        exception.approvals.insert(self.author.key);
        self.put(exception);
        Ok(self.changed())
    }

    /// Placements that rely on the exception are planned again, as when it expires.
    pub(crate) fn end_exception(&mut self, name: &ExceptionName, reason: &str) -> Decision {
        let found = self.existing::<Exception>(name)?;
        form::text("reason", reason, true)?;
        if found.value.until <= self.now {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let ended = Exception { until: self.now, ..found.value.clone() };
        self.put(ended);
        Ok(self.changed())
    }
}
