//! The settings of leases, and the conditions that they must meet together.

use serde::{Deserialize, Serialize};
use verbund_model::resource::TimingsInForce;

/// The length and margin with which the federation grants leases. They are part of the replicated
/// state (rule 12).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Terms {
    /// L: how long a lease lasts after its renewal was sent, in milliseconds.
    pub length: u64,
    /// m: how much longer a voter waits, by its own clock, in milliseconds.
    pub margin: u64,
}

impl Terms {
    /// Returns the terms of new leases, from the current timings.
    #[must_use]
    pub fn now(in_force: &TimingsInForce) -> Self {
        Self { length: in_force.timings.lease.into(), margin: in_force.timings.margin.into() }
    }

    /// Returns the longest earlier terms of a lease that may still be valid (rule 12).
    #[must_use]
    pub fn before(in_force: &TimingsInForce) -> Self {
        Self { length: in_force.lease_before.into(), margin: in_force.margin_before.into() }
    }

    /// Returns L + m: how long a voter waits after its last answer.
    #[must_use]
    pub const fn hold(&self) -> u64 {
        self.length.saturating_add(self.margin)
    }

    /// Returns the larger L and the larger m of both.
    #[must_use]
    pub fn longer(self, other: Self) -> Self {
        Self { length: self.length.max(other.length), margin: self.margin.max(other.margin) }
    }
}

/// All settings that affect the time to a failover. All but the drift are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct LeaseSettings {
    /// L: how long a lease lasts.
    pub length: u64,
    /// m: how much longer voters wait.
    pub margin: u64,
    /// ρ: the largest drift of each clock from true time, in millionths, while NTP slews it. The
    /// default covers chrony's `maxslewrate` of one twelfth.
    pub drift_ppm: u32,
    /// The resolution of the coarsest clock.
    pub granule: u64,
    /// How often a holder renews.
    pub renewal_interval: u64,
    /// The longest round trip from an agent to a majority of voters that must not end a lease.
    pub renewal_round_trip: u64,
    /// How often a guard asks.
    pub guard_interval: u64,
    /// The longest round trip from a guard to its agent.
    pub guard_round_trip: u64,
    /// The longest stop budget of a workload: the time to end its program before its lease ends.
    pub stop_budget: u64,
    /// How long statements, verdict and activation elsewhere may take after the voters have waited.
    pub activation: u64,
}

impl Default for LeaseSettings {
    fn default() -> Self {
        Self {
            length: 8_400,
            margin: 1_600,
            drift_ppm: 84_000,
            granule: 10,
            renewal_interval: 1_000,
            renewal_round_trip: 500,
            guard_interval: 1_000,
            guard_round_trip: 250,
            stop_budget: 3_000,
            activation: 2_000,
        }
    }
}

/// Why settings are invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    /// With such clocks, no duration can be guaranteed.
    #[error(
        "clocks that drift by {drift_ppm} ppm keep no lease: the drift must be below 500000 ppm"
    )]
    Drift { drift_ppm: u32 },
    /// A voter could end a lease on which its holder still relies.
    #[error(
        "a margin of {margin} ms is too small for a lease of {length} ms and a drift of {drift_ppm} ppm: at least {needed} ms are needed"
    )]
    Margin { margin: u64, length: u64, drift_ppm: u32, needed: u64 },
    /// Leases would end although there is no failure.
    #[error(
        "a lease of {length} ms is too short: renewal interval, guard interval, both round trips and the stop budget take {used} ms, which must be less"
    )]
    Length {
        length: u64,
        /// The part of the lease that is used up in the worst case ([`LeaseSettings::used`]).
        used: u64,
    },
    #[error("{what} must be at least 1 ms")]
    Zero { what: &'static str },
    #[error("{what} of {value} ms is too long: at most one day is allowed")]
    TooLong { what: &'static str, value: u64 },
}

const MILLION: u64 = 1_000_000;
const DAY: u64 = 86_400_000;

/// The longest time until an exclusive workload may run elsewhere, and its parts, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Sum {
    pub length: u64,
    pub margin: u64,
    /// The time for statements, verdict and activation.
    pub activation: u64,
    pub total: u64,
}

impl LeaseSettings {
    #[must_use]
    pub const fn terms(&self) -> Terms {
        Terms { length: self.length, margin: self.margin }
    }

    /// Returns the smallest safe margin: 2ρL/(1−ρ), rounded up, plus one granule.
    ///
    /// The fastest voter must wait until the slowest holder's lease is over: (L + m)/(1 + ρ) ≥ L/(1
    /// − ρ). The time that messages take does not matter, because each side counts from the moment
    /// at which it sent its own.
    #[must_use]
    pub fn least_margin(&self) -> u64 {
        let drift = u64::from(self.drift_ppm).min(MILLION - 1);
        (2 * drift)
            .saturating_mul(self.length)
            .div_ceil(MILLION - drift)
            .saturating_add(self.granule)
    }

    /// Returns how much of a lease is used up in the worst case during normal operation, by
    /// intervals, round trips and the stop budget.
    #[must_use]
    pub const fn used(&self) -> u64 {
        self.renewal_interval
            .saturating_add(self.guard_interval)
            .saturating_add(self.renewal_round_trip)
            .saturating_add(self.guard_round_trip)
            .saturating_add(self.stop_budget)
    }

    /// Returns the longest time from a loss to the activation elsewhere. Operators see it before
    /// they choose settings.
    #[must_use]
    pub const fn sum(&self) -> Sum {
        let total = self.terms().hold().saturating_add(self.activation);
        Sum { length: self.length, margin: self.margin, activation: self.activation, total }
    }

    /// Checks all conditions. Fails with the first one that is not met.
    pub fn validate(&self) -> Result<(), SettingsError> {
        let spans = [
            ("the length", self.length),
            ("the granule", self.granule),
            ("the renewal interval", self.renewal_interval),
            ("the guard interval", self.guard_interval),
            ("the margin", self.margin),
            ("the renewal round trip", self.renewal_round_trip),
            ("the guard round trip", self.guard_round_trip),
            ("the stop budget", self.stop_budget),
            ("the activation", self.activation),
        ];

        if let Some((what, _)) = spans[..4].iter().find(|(_, value)| *value == 0) {
            return Err(SettingsError::Zero { what });
        }
        if let Some(&(what, value)) = spans.iter().find(|(_, value)| *value > DAY) {
            return Err(SettingsError::TooLong { what, value });
        }
        if self.drift_ppm >= 500_000 {
            return Err(SettingsError::Drift { drift_ppm: self.drift_ppm });
        }

        let needed = self.least_margin();
        if self.margin < needed {
            let Self { margin, length, drift_ppm, .. } = *self;
            return Err(SettingsError::Margin { margin, length, drift_ppm, needed });
        }
        let used = self.used();
        if used >= self.length {
            return Err(SettingsError::Length { length: self.length, used });
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
