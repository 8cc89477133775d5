//! The two forms of a [`MonthlyStatement`]: JSON, and the binary form of snapshots and of the
//! state's hash.
//!
//! The binary form has no names of fields, so it cannot get optional ones. A statement with
//! unmeasured time stores it in a third variant of its meter. All other statements keep their
//! bytes.

use std::borrow::Cow;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Meter, MonthlyStatement, StatementLine};
use crate::catalogue::{Decimal, OrderName};
use crate::id::{CatalogueName, OrgName};
use crate::local::Month;
use crate::resource::Millis;

/// The first two variants have the bytes of an `Option<Meter>`.
#[derive(Serialize, Deserialize)]
enum StoredMeter {
    None,
    Some(Meter),
    WithUnmeasured(Option<Meter>, u64),
}

#[derive(Serialize, Deserialize)]
struct Stored<'a> {
    order: OrderName,
    month: Month,
    customer: OrgName,
    provider: OrgName,
    entry: CatalogueName,
    closed: bool,
    until: Millis,
    lines: Cow<'a, [StatementLine]>,
    total: Decimal,
    measured_millis: u64,
    planned_downtime_millis: u64,
    downtime_millis: u64,
    availability: Option<Decimal>,
    meter: StoredMeter,
}

impl Serialize for MonthlyStatement {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return Self::serialize(self, serializer);
        }

        let meter = match (self.meter.clone(), self.unmeasured_millis) {
            (None, 0) => StoredMeter::None,
            (Some(meter), 0) => StoredMeter::Some(meter),
            (meter, unmeasured) => StoredMeter::WithUnmeasured(meter, unmeasured),
        };
        let stored = Stored {
            order: self.order.clone(),
            month: self.month,
            customer: self.customer.clone(),
            provider: self.provider.clone(),
            entry: self.entry.clone(),
            closed: self.closed,
            until: self.until,
            lines: Cow::Borrowed(&self.lines),
            total: self.total,
            measured_millis: self.measured_millis,
            planned_downtime_millis: self.planned_downtime_millis,
            downtime_millis: self.downtime_millis,
            availability: self.availability,
            meter,
        };
        stored.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for MonthlyStatement {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            return Self::deserialize(deserializer);
        }

        let stored = Stored::deserialize(deserializer)?;
        let (meter, unmeasured_millis) = match stored.meter {
            StoredMeter::None => (None, 0),
            StoredMeter::Some(meter) => (Some(meter), 0),
            StoredMeter::WithUnmeasured(meter, unmeasured) => (meter, unmeasured),
        };
        Ok(Self {
            order: stored.order,
            month: stored.month,
            customer: stored.customer,
            provider: stored.provider,
            entry: stored.entry,
            closed: stored.closed,
            until: stored.until,
            lines: stored.lines.into_owned(),
            total: stored.total,
            measured_millis: stored.measured_millis,
            unmeasured_millis,
            planned_downtime_millis: stored.planned_downtime_millis,
            downtime_millis: stored.downtime_millis,
            availability: stored.availability,
            meter,
        })
    }
}

pub(super) const fn is_zero(millis: &u64) -> bool {
    *millis == 0
}
