//! Removes a copy that the federation no longer wants here. Its data stays until its owner orders
//! its deletion.

use std::sync::Arc;

use super::{Work, fence};
use crate::action::{Act, Why};
use crate::base;
use crate::deletion::{Clearing, Deletion};
use crate::desired::DesiredCopy;
use crate::facts::{Facts, Owner};
use crate::observed::ObservedCopy;
use crate::own_objects::OwnObjects;

impl Work<'_> {
    pub(super) fn gone(
        &mut self,
        copy: &DesiredCopy,
        deleted: bool,
        facts: Option<&Facts>,
        observed: &ObservedCopy,
        order: Option<&Clearing>,
    ) {
        // The log does not know the workload that ran here if a recovery has lost it. A deletion
        // was then that of an earlier workload of this name. A daemon sends the epoch 0 for a deleted
        // workload whose owner it does not know.
        let is_of_others =
            facts.is_some_and(|facts| facts.owner(copy, self.federation) != Owner::Copy);
        let is_lost =
            |facts: &Facts| if copy.epoch == 0 { !deleted } else { facts.epoch > copy.epoch };
        let is_unknown = is_of_others || facts.is_some_and(is_lost);
        let order = order.filter(|order| order.objects.is_empty() && !is_of_others);

        let marked = facts.map(|facts| {
            // The name may be free, so the namespace itself must keep other organisations out.
            if is_unknown || copy.epoch == 0 {
                return Facts { orphan: true, ..facts.clone() };
            }
            // The workload may have been handed over since the namespace was last written.
            let organisation = copy.organisation.to_string();
            Facts { orphan: deleted, organisation, ..facts.clone() }.within(self.federation)
        });
        if let Some(marked) = &marked {
            self.fence(marked, None, observed, &Why::Gone);
            if !fence::is_gone(observed) {
                return;
            }
        }

        let own = OwnObjects::of(self.workload.as_str(), observed);
        let is_kept = |key: &_| self.stock.as_ref().is_none_or(|stock| stock.is_kept(key));
        let permit = |key| match order {
            Some(order) => Deletion::ordered(order, key),
            None if is_kept(&key) => None,
            None => Deletion::without_data(key, observed, self.has_kept_data()),
        };
        let mut objects: Vec<Deletion> =
            own.in_order_of_removal(|_| true).into_iter().filter_map(permit).collect();

        if objects.is_empty() && facts.is_some() {
            let namespace = base::namespace_key(self.workload.as_str());
            objects.extend(match order {
                Some(order) => Deletion::ordered(order, namespace),
                None if !deleted || is_unknown || self.has_kept_data() => None,
                None => Deletion::of_empty(namespace, observed),
            });
        }

        if let Some(marked) = marked.filter(|marked| marked.fenced && Some(marked) != facts) {
            self.push(Act::Apply { object: Arc::new(base::namespace(&marked)) }, Why::Gone);
        }
        self.prune(objects, Why::Gone);
    }
}
