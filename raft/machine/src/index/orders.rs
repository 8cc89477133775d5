//! The indexes of orders, statements and earlier versions of catalogue entries.

use imbl::{OrdMap, OrdSet};
use verbund_model::catalogue::{MonthlyStatement, OfferVersion, Order, OrderName};
use verbund_model::local::Month;
use verbund_model::resource::Millis;
use verbund_model::{CatalogueName, OrgName, WorkloadName};

use super::Sets;
use crate::limits::KEPT_MONTHS;

#[derive(Clone, Debug, Default)]
pub(crate) struct Orders {
    /// The earlier versions of each entry.
    pub(crate) versions: Sets<CatalogueName, OfferVersion>,
    pub(crate) of_version: Sets<(CatalogueName, OfferVersion), OrderName>,
    /// The orders that have not ended, by customer and by provider.
    pub(crate) open: Sets<OrgName, OrderName>,
    /// The orders that have not ended, by the workload that they share.
    pub(crate) sharing: Sets<WorkloadName, OrderName>,
    /// The month of each order's statement that is not closed.
    pub(crate) open_months: OrdMap<OrderName, Month>,
    /// The orders whose availability is being measured, by the time up to which their statement
    /// counts.
    pub(crate) measuring: OrdSet<(Millis, OrderName)>,
    pub(crate) due: OrdSet<(Millis, Due)>,
}

/// Work that becomes due with time. At the same time, it is done in this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Due {
    /// Close the order's statement.
    Closing(OrderName),
    /// Delete a closed statement.
    Statement(OrderName, Month),
    /// Delete an order that has ended.
    Order(OrderName),
}

impl Orders {
    pub(super) fn order(&mut self, order: &Order, present: bool) {
        let name = &order.name;
        for version in order.versions() {
            self.of_version.set(&(order.entry.clone(), version.clone()), name.clone(), present);
        }
        if order.state.is_final() {
            return self.set_due(
                Month::of(order.since).plus(KEPT_MONTHS).end(),
                Due::Order(name.clone()),
                present,
            );
        }
        [&order.customer, &order.provider]
            .into_iter()
            .for_each(|party| self.open.set(party, name.clone(), present));
        order
            .shared_workload
            .iter()
            .for_each(|workload| self.sharing.set(workload, name.clone(), present));
    }

    pub(super) fn statement(&mut self, statement: &MonthlyStatement, present: bool) {
        let (order, month) = (statement.order.clone(), statement.month);
        if statement.closed {
            return self.set_due(
                month.plus(KEPT_MONTHS).end(),
                Due::Statement(order, month),
                present,
            );
        }
        self.set_due(month.end(), Due::Closing(order.clone()), present);
        if present {
            self.measuring
                .extend(statement.is_measuring().then(|| (statement.until, order.clone())));
            self.open_months.insert(order, month);
        } else {
            self.open_months.remove(&order);
            self.measuring.remove(&(statement.until, order));
        }
    }

    fn set_due(&mut self, at: Millis, due: Due, present: bool) {
        if present {
            self.due.insert((at, due));
        } else {
            self.due.remove(&(at, due));
        }
    }
}
