//! Local time in Germany, without a time zone database. Central European Time is one hour ahead of
//! UTC, and two hours from the last Sunday of March to the last Sunday of October, each at 01:00
//! UTC (Richtlinie 2000/84/EG; valid since 1996).
//!
//! Replicas of two releases must compute the same times. With a library such as jiff, they would
//! depend on each machine's time zone database, or on the one in each release.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::instant::civil;
use crate::resource::Millis;

const MINUTE: Millis = 60_000;
const HOUR: Millis = 60 * MINUTE;
const DAY: Millis = 24 * HOUR;

/// A day of the week.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Weekday {
    /// Monday.
    Mon,
    /// Tuesday.
    Tue,
    /// Wednesday.
    Wed,
    /// Thursday.
    Thu,
    /// Friday.
    Fri,
    /// Saturday.
    Sat,
    /// Sunday.
    Sun,
}

impl Weekday {
    /// All days, from Monday.
    pub const ALL: [Self; 7] =
        [Self::Mon, Self::Tue, Self::Wed, Self::Thu, Self::Fri, Self::Sat, Self::Sun];

    /// Returns the weekday of a day that is counted from 1970-01-01, a Thursday.
    #[must_use]
    pub const fn of(day: u64) -> Self {
        Self::ALL[((day % 7 + 3) % 7) as usize]
    }
}

/// Why a text is not a date, a time of day or a month.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LocalError {
    #[error("\"{0}\" is no date: wanted is one such as 2026-12-18, from the year 1996 on")]
    Date(String),
    #[error("\"{0}\" is no time of day: wanted is one such as 22:00, from 00:00 to 24:00")]
    Time(String),
    #[error("\"{0}\" is not a month; write one such as 2027-01, from the year 1996 on")]
    Month(String),
}

/// Shortens a text for an error message.
fn shown(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(20).collect()
}

/// Parses a text of exactly `length` digits.
fn digits(text: &str, length: usize) -> Option<u64> {
    let all = text.len() == length && text.bytes().all(|byte| byte.is_ascii_digit());
    if all { text.parse().ok() } else { None }
}

/// A date from 1996 to 9999, such as `2026-12-18`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
#[schemars(transparent, extend("format" = "date"))]
pub struct Date {
    /// Days since 1970-01-01.
    #[schemars(with = "String")]
    day: u64,
}

impl Date {
    /// Days since 1970-01-01.
    #[must_use]
    pub const fn day(self) -> u64 {
        self.day
    }
}

impl fmt::Display for Date {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (year, month, day) = civil(self.day);
        write!(f, "{year:04}-{month:02}-{day:02}")
    }
}

impl FromStr for Date {
    type Err = LocalError;

    fn from_str(text: &str) -> Result<Self, LocalError> {
        let parsed = || {
            let mut parts = text.splitn(3, '-');
            let (year, month) = (digits(parts.next()?, 4)?, digits(parts.next()?, 2)?);
            let date = (year, month, digits(parts.next()?, 2)?);
            let day =
                (year >= 1996 && (1..=12).contains(&month) && date.2 >= 1).then(|| day_of(date))?;
            // A date that does not exist, such as February 30, converts back to a different date.
            (civil(day) == date).then_some(Self { day })
        };
        parsed().ok_or_else(|| LocalError::Date(shown(text)))
    }
}

/// A local time of day with minutes, such as `22:00`. `24:00` is the end of the day.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
#[schemars(transparent, extend("pattern" = "^([01][0-9]|2[0-3]):[0-5][0-9]$|^24:00$"))]
pub struct TimeOfDay {
    #[schemars(with = "String")]
    minute: u16,
}

impl TimeOfDay {
    /// The end of a day.
    pub const END: Self = Self { minute: 24 * 60 };

    /// Returns the minutes since midnight by the clock: 0 to 1,440.
    #[must_use]
    pub const fn minute(self) -> u16 {
        self.minute
    }
}

impl fmt::Display for TimeOfDay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:02}:{:02}", self.minute / 60, self.minute % 60)
    }
}

impl FromStr for TimeOfDay {
    type Err = LocalError;

    fn from_str(text: &str) -> Result<Self, LocalError> {
        let parsed = || {
            let (hour, minute) = text.split_once(':')?;
            let (hour, minute) = (digits(hour, 2)?, digits(minute, 2)?);
            let minute = (minute < 60).then_some(hour * 60 + minute)?;
            u16::try_from(minute)
                .ok()
                .filter(|minute| *minute <= Self::END.minute)
                .map(|minute| Self { minute })
        };
        parsed().ok_or_else(|| LocalError::Time(shown(text)))
    }
}

/// A month in local time, such as `2027-01`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
#[schemars(transparent, extend("pattern" = "^(199[6-9]|[2-9][0-9]{3})-(0[1-9]|1[0-2])$"))]
pub struct Month {
    /// Months since January of the year 0.
    #[schemars(with = "String")]
    number: u64,
}

impl Month {
    #[must_use]
    pub fn of(time: Millis) -> Self {
        Self::of_day(day_at(time))
    }

    fn of_day(day: u64) -> Self {
        let (year, month, _) = civil(day);
        Self { number: year * 12 + month - 1 }
    }

    #[must_use]
    pub fn plus(self, months: u16) -> Self {
        Self { number: self.number + u64::from(months) }
    }

    /// Returns the midnight with which the month begins.
    #[must_use]
    pub fn start(self) -> Millis {
        midnight(self.first_day())
    }

    /// Returns the midnight with which the next month begins.
    #[must_use]
    pub fn end(self) -> Millis {
        self.plus(1).start()
    }

    fn first_day(self) -> u64 {
        day_of((self.number / 12, self.number % 12 + 1, 1))
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:04}-{:02}", self.number / 12, self.number % 12 + 1)
    }
}

impl FromStr for Month {
    type Err = LocalError;

    fn from_str(text: &str) -> Result<Self, LocalError> {
        let first: Date =
            format!("{text}-01").parse().map_err(|_| LocalError::Month(shown(text)))?;
        Ok(Self::of_day(first.day))
    }
}

crate::id::key_by_text!(Month);

/// Returns the start of the same day of the month, `months` later. If that month is too short,
/// returns its end.
#[must_use]
pub fn months_later(time: Millis, months: u16) -> Millis {
    let (now, later) = (Month::of(time), Month::of(time).plus(months));
    midnight(later.first_day() + day_at(time) - now.first_day()).min(later.end())
}

fn midnight(day: u64) -> Millis {
    instant(day, TimeOfDay { minute: 0 })
}

macro_rules! as_text {
    ($($kind:ident),*) => {$(
        impl Serialize for $kind {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $kind {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
            }
        }
    )*};
}
as_text!(Date, TimeOfDay, Month);

/// Returns how far local time is ahead of UTC, in milliseconds.
#[must_use]
pub fn offset(time: Millis) -> Millis {
    let (year, ..) = civil(time / DAY);
    if (change(year, 3)..change(year, 10)).contains(&time) { 2 * HOUR } else { HOUR }
}

/// Returns when the clocks change in March or October of a year: on the last Sunday, at 01:00 UTC.
fn change(year: u64, month: u64) -> Millis {
    let last = day_of((year, month, 31));
    let sunday = last.saturating_sub((Weekday::of(last) as u64 + 1) % 7);
    sunday.saturating_mul(DAY).saturating_add(HOUR)
}

/// Returns the local calendar day, counted from 1970-01-01.
#[must_use]
pub fn day_at(time: Millis) -> u64 {
    time.saturating_add(offset(time)) / DAY
}

/// Returns the first instant at which the local clock shows `time` or a later time on `day`, which
/// is counted from 1970-01-01. If a time occurs twice, that is the first occurrence. If it is
/// skipped, that is the end of the gap.
#[must_use]
pub fn instant(day: u64, time: TimeOfDay) -> Millis {
    let shown = day.saturating_mul(DAY).saturating_add(Millis::from(time.minute) * MINUTE);
    let (summer, winter) = (shown.saturating_sub(2 * HOUR), shown.saturating_sub(HOUR));
    if offset(summer) == 2 * HOUR {
        summer
    } else if offset(winter) == HOUR {
        winter
    } else {
        let (year, ..) = civil(day);
        change(year, 3)
    }
}

/// Formats a time as human-readable local time: `2026-12-19 22:00 +01:00`.
#[must_use]
pub fn text(time: Millis) -> String {
    let offset = offset(time);
    let shown = time.saturating_add(offset);
    let (year, month, day) = civil(shown / DAY);
    let (hour, minute) = (shown % DAY / HOUR, shown % HOUR / MINUTE);
    format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02} +{:02}:00", offset / HOUR)
}

/// Reverses [`civil`], for dates from 1970 on.
fn day_of((year, month, day): (u64, u64, u64)) -> u64 {
    let shifted = year - u64::from(month <= 2);
    let (era, year_of_era) = (shifted / 400, shifted % 400);
    let march_month = if month > 2 { month - 3 } else { month + 9 };
    let day_of_year = (153 * march_month + 2) / 5 + day - 1;
    let day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
    (era.saturating_mul(146_097)).saturating_add(day_of_era).saturating_sub(719_468)
}

#[cfg(test)]
mod tests;
