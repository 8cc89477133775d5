//! Monthly statements. The statement of the running month is also the order's meter: apply advances
//! it at each change, and readers advance their copy to the present with the same function.

mod stored;

use std::ops::Range;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::{Decimal, OfferVersion, OrderName};
use crate::id::{CatalogueName, OrgName, PlanName, UnitName};
use crate::local::Month;
use crate::resource::{Millis, words};

const HOUR: i128 = 3_600_000;

/// The usage, costs and availability of an order in one month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "MonthlyStatement")]
pub struct MonthlyStatement {
    /// Name of the order.
    pub order: OrderName,
    /// The month, in German local time.
    pub month: Month,
    /// Name of the organisation that ordered.
    pub customer: OrgName,
    /// Name of the organisation that provided the service last.
    pub provider: OrgName,
    /// Name of the catalogue entry.
    pub entry: CatalogueName,
    /// Whether the month is over. A closed statement never changes.
    pub closed: bool,
    /// Time up to which the figures count.
    pub until: Millis,
    /// One line for each price of each plan that the order had.
    pub lines: Vec<StatementLine>,
    /// Sum of the lines' costs, net, in euros.
    pub total: Decimal,
    /// Milliseconds in which the availability was measured.
    pub measured_millis: u64,
    /// Milliseconds that were not measured, because the federation had no quorum or an agent did
    /// not report. Absent if there were none.
    #[serde(default, skip_serializing_if = "stored::is_zero")]
    pub unmeasured_millis: u64,
    /// Milliseconds without a ready copy after a planned change or move.
    pub planned_downtime_millis: u64,
    /// All other milliseconds without a ready copy.
    pub downtime_millis: u64,
    /// Availability in percent, rounded down to 3 decimals. `null` if nothing was measured.
    pub availability: Option<Decimal>,
    /// What counts from `until` on. `null` if nothing does.
    pub meter: Option<Meter>,
}

/// A quantity with its price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StatementLine {
    /// Name of the organisation that charges.
    pub provider: OrgName,
    /// Version of the entry.
    pub version: OfferVersion,
    /// Name of the plan.
    pub plan: PlanName,
    /// Unit of the quantity.
    pub unit: UnitName,
    /// Net price of one unit, in euros.
    pub price: Decimal,
    /// The closed month that this line corrects. `null` for other lines.
    pub corrects: Option<Month>,
    /// The quantity before rounding.
    pub measure: Measure,
    /// The quantity, rounded to 6 decimals.
    pub quantity: Decimal,
    /// Price times quantity, rounded to cents.
    pub cost: Decimal,
}

/// An exact quantity, as a whole number in the smallest parts of its unit, such as
/// byte-milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(extend("pattern" = "^-?[0-9]+$"))]
pub struct Measure(#[schemars(with = "String")] pub i128);

/// What an order has reserved at present.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Meter {
    /// Version of the entry.
    pub version: OfferVersion,
    /// Name of the plan.
    pub plan: PlanName,
    /// End of the service, in milliseconds since 1970. Only storage counts after it.
    pub service_until: Option<Millis>,
    /// End of the retention, in milliseconds since 1970. Nothing counts after it.
    pub storage_until: Option<Millis>,
    /// CPU of all active copies, in thousandths of a core.
    pub cpu_millis: u64,
    /// Memory of all active copies.
    pub memory_bytes: u64,
    /// Storage of all active copies and standbys.
    pub storage_bytes: u64,
    /// Whether the service has a ready copy.
    pub health: Health,
    /// Downtime before this time is planned. In milliseconds since 1970.
    pub planned_until: Millis,
}

words! {
    /// Whether the workload of an order has a ready copy.
    Health {
        /// The order has no workload, so nothing is measured.
        Unmeasured = "unmeasured",
        /// An active copy is ready.
        Up = "up",
        /// No active copy is ready.
        Down = "down",
        /// A copy was ready, but its agent no longer reports.
        Unknown = "unknown",
    }
}

words! {
    /// A unit that the federation measures. The provider reports all others.
    Unit {
        /// One when the order becomes active.
        Once = "once",
        /// Active time divided by the length of the month.
        Month = "month",
        /// Reserved cores times hours.
        CpuHour = "cpu-hour",
        /// Reserved GiB of memory times hours.
        MemoryGibHour = "memory-gib-hour",
        /// Reserved GiB of storage times hours.
        StorageGibHour = "storage-gib-hour",
    }
}

impl Unit {
    #[must_use]
    pub fn named(name: &UnitName) -> Option<Self> {
        Self::ALL.iter().copied().find(|unit| unit.as_str() == name.as_str())
    }
}

impl StatementLine {
    /// Returns true if the line charges for the plan that a meter counts.
    #[must_use]
    pub fn is_of(&self, provider: &OrgName, meter: &Meter) -> bool {
        self.corrects.is_none()
            && self.provider == *provider
            && self.version == meter.version
            && self.plan == meter.plan
    }
}

/// Whether the federation could observe a service during some time.
#[derive(Clone, Copy)]
enum Period {
    Observed,
    WithoutQuorum { is_exclusive: bool },
}

impl MonthlyStatement {
    /// Counts the time up to `now`, but not beyond the end of the month. Then computes quantities,
    /// costs and availability.
    pub fn advance(&mut self, now: Millis) {
        self.count(now, Period::Observed);
    }

    /// Like [`Self::advance`], up to the end of a `gap` in which the federation had no quorum. A
    /// service that was up is not measured in the gap. An exclusive one is down, because its lease
    /// has ended.
    pub fn cross(&mut self, gap: Range<Millis>, is_exclusive: bool) {
        self.count(gap.start, Period::Observed);
        self.count(gap.end, Period::WithoutQuorum { is_exclusive });
    }

    fn count(&mut self, now: Millis, period: Period) {
        let (from, to) = (self.until, now.min(self.month.end()).max(self.until));
        if let Some(meter) = &self.meter {
            let before = |end: Millis| end.clamp(from, to) - from;
            let served = before(meter.service_until.unwrap_or(to));
            for line in self.lines.iter_mut().filter(|line| line.is_of(&self.provider, meter)) {
                let (amount, time) = match Unit::named(&line.unit) {
                    Some(Unit::Month) => (1, served),
                    Some(Unit::CpuHour) => (meter.cpu_millis, served),
                    Some(Unit::MemoryGibHour) => (meter.memory_bytes, served),
                    Some(Unit::StorageGibHour) => {
                        (meter.storage_bytes, before(meter.storage_until.unwrap_or(to)))
                    }
                    Some(Unit::Once) | None => continue,
                };
                line.measure.0 =
                    line.measure.0.saturating_add(i128::from(amount).saturating_mul(time.into()));
            }

            let (measured, unmeasured, down, planned) = match (meter.health, period) {
                (Health::Unmeasured, _) => (0, 0, 0, 0),
                (_, Period::WithoutQuorum { is_exclusive: true }) => (served, 0, served, 0),
                (Health::Down, _) => (served, 0, served, served.min(before(meter.planned_until))),
                (Health::Unknown, _) | (Health::Up, Period::WithoutQuorum { .. }) => {
                    (0, served, 0, 0)
                }
                (Health::Up, Period::Observed) => (served, 0, 0, 0),
            };
            self.measured_millis = self.measured_millis.saturating_add(measured);
            self.unmeasured_millis = self.unmeasured_millis.saturating_add(unmeasured);
            self.planned_downtime_millis = self.planned_downtime_millis.saturating_add(planned);
            self.downtime_millis = self.downtime_millis.saturating_add(down - planned);
        }
        self.until = to;
        self.add_up();
    }

    /// Returns true if the time after `until` counts for the availability.
    #[must_use]
    pub fn is_measuring(&self) -> bool {
        let serves = |meter: &Meter| meter.service_until.is_none_or(|end| self.until < end);
        self.meter.as_ref().is_some_and(|meter| meter.health != Health::Unmeasured && serves(meter))
    }

    fn add_up(&mut self) {
        for line in &mut self.lines {
            let parts = match Unit::named(&line.unit) {
                Some(Unit::Month) => (self.month.end() - self.month.start()).into(),
                Some(Unit::CpuHour) => 1_000 * HOUR,
                Some(Unit::MemoryGibHour | Unit::StorageGibHour) => (1 << 30) * HOUR,
                Some(Unit::Once) | None => Decimal::SCALE,
            };
            line.quantity = Decimal::ratio(line.measure.0, parts);
            line.cost = line.quantity.times_in_cents(line.price);
        }
        self.total = self.lines.iter().map(|line| line.cost).sum();
        self.availability = availability(self.measured_millis, self.downtime_millis);
    }

    /// Closes the statement at the end of its month. Returns that of the next month, if the meter
    /// still runs.
    #[must_use]
    pub fn close(&mut self) -> Option<Self> {
        self.advance(self.month.end());
        self.closed = true;
        let meter = self.meter.take()?;

        let continues = |line: &&StatementLine| {
            line.is_of(&self.provider, &meter) && line.unit.as_str() != Unit::Once.as_str()
        };
        let from_zero =
            |line: &StatementLine| StatementLine { measure: Measure(0), ..line.clone() };

        let mut next = Self {
            month: self.month.plus(1),
            closed: false,
            lines: self.lines.iter().filter(continues).map(from_zero).collect(),
            measured_millis: 0,
            unmeasured_millis: 0,
            planned_downtime_millis: 0,
            downtime_millis: 0,
            meter: Some(meter),
            ..self.clone()
        };
        next.add_up();
        Some(next)
    }
}

/// Returns the share of time without unplanned downtime in percent, rounded down to 3 decimals.
/// `None` without any time.
#[must_use]
pub fn availability(measured: Millis, downtime: Millis) -> Option<Decimal> {
    let thousandths =
        (i128::from(measured.saturating_sub(downtime)) * 100_000).checked_div(measured.into())?;
    Some(Decimal::from_millionths(thousandths * 1_000))
}

impl Serialize for Measure {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(&self.0)
        } else {
            self.0.serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Measure {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            String::deserialize(deserializer)?.parse().map(Self).map_err(de::Error::custom)
        } else {
            i128::deserialize(deserializer).map(Self)
        }
    }
}
