//! Points in time as people write them.

use std::str::FromStr;

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use verbund_model::resource::Millis;
use verbund_texts::t;

use crate::documents::duration::Span;

/// The end of a period: `90d` from now on, or `2027-03-31` including that day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Until(pub Millis);

impl FromStr for Until {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Ok(span) = text.parse::<Span>() {
            return Ok(Self(verbund_client::now().saturating_add(span.millis())));
        }
        let moment = Moment::read(text, &TimeZone::system());
        moment.map(|moment| Self(moment.last)).ok_or_else(|| t!("cli-not-an-end", got = text))
    }
}

/// Selects an entry of the log by its index or its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntrySelector {
    Index(u64),
    /// A day, a minute or a second.
    Time(Moment),
}

impl FromStr for EntrySelector {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Ok(index) = text.parse() {
            return Ok(Self::Index(index));
        }
        let moment = Moment::read(text, &TimeZone::system());
        moment.map(Self::Time).ok_or_else(|| t!("cli-not-an-entry", got = text))
    }
}

/// A time as exact as it was written, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// Its first millisecond.
    pub first: Millis,
    /// Its last one.
    pub last: Millis,
}

impl FromStr for Moment {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::read(text, &TimeZone::system()).ok_or_else(|| t!("rules-not-a-time", got = text))
    }
}

impl Moment {
    /// Parses a date, a time of day in `zone` with or without a date, or a time in RFC 3339.
    fn read(text: &str, zone: &TimeZone) -> Option<Self> {
        let mut text = in_iso_order(text);
        // The web interface prints the times of today without their date.
        if text.find(':') == Some(2) {
            text = format!("{} {text}", zone.to_datetime(Timestamp::now()).date());
        }

        // Verbund prints a space before the offset.
        if let Ok(at) = text.replace(" +", "+").replace(" -", "-").parse::<Timestamp>() {
            return Self::between(at, at.checked_add(1.second()).ok()?);
        }
        let in_zone = |time: DateTime| zone.to_ambiguous_timestamp(time).compatible().ok();
        // A date with a time of day can also be parsed as a date. The length distinguishes them.
        if text.len() == "2026-12-15".len() {
            let day: Date = text.parse().ok()?;
            return Self::between(in_zone(day.into())?, in_zone(day.tomorrow().ok()?.into())?);
        }
        let time: DateTime = text.parse().ok()?;
        let length = if text.matches(':').count() > 1 { 1.second() } else { 1.minute() };
        Self::between(in_zone(time)?, in_zone(time.checked_add(length).ok()?)?)
    }

    fn between(first: Timestamp, next: Timestamp) -> Option<Self> {
        let millis = |time: Timestamp| u64::try_from(time.as_millisecond()).ok();
        Some(Self { first: millis(first)?, last: millis(next)?.checked_sub(1)? })
    }
}

/// Rewrites a German date, as in `07.01.2027` or `7.1.2027, 14:30 Uhr`, in the order of ISO 8601.
/// Leaves other forms as they are.
#[must_use]
pub fn in_iso_order(text: &str) -> String {
    let text = text.trim().trim_end_matches("Uhr").trim_end();
    let (date, time) = text.split_once([',', ' ']).unwrap_or((text, ""));
    match date.split('.').collect::<Vec<_>>()[..] {
        [day, month, year] if year.len() == 4 => {
            format!("{year}-{month:0>2}-{day:0>2} {}", time.trim()).trim_end().to_owned()
        }
        _ => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn date_covers_the_whole_day_and_time_its_last_unit() {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        let utc = |text: &str| {
            u64::try_from(text.parse::<Timestamp>().unwrap().as_millisecond()).unwrap()
        };
        let read = |text: &str| Moment::read(text, &berlin);
        let between = |first: &str, last: &str| Some(Moment { first: utc(first), last: utc(last) });

        assert_eq!(read("2026-12-15"), between("2026-12-14T23:00:00Z", "2026-12-15T22:59:59.999Z"));
        // The day on which clocks go back has 25 hours.
        assert_eq!(read("2026-10-25"), between("2026-10-24T22:00:00Z", "2026-10-25T22:59:59.999Z"));
        assert_eq!(
            read("2026-12-15 03:10"),
            between("2026-12-15T02:10:00Z", "2026-12-15T02:10:59.999Z")
        );
        assert_eq!(
            read("2026-12-15T03:10:07"),
            between("2026-12-15T02:10:07Z", "2026-12-15T02:10:07.999Z")
        );
        assert_eq!(
            read("2026-12-15T03:10:07Z"),
            between("2026-12-15T03:10:07Z", "2026-12-15T03:10:07.999Z")
        );
        assert_eq!(read("2026-12-15 04:10:07 +01:00"), read("2026-12-15T03:10:07Z"));

        for wrong in ["", "yesterday", "2026-13-01", "31.02.2026", "15.12.26", "2026-12"] {
            assert_eq!(read(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn times_are_read_as_the_page_prints_them() {
        let read = |text: &str| Moment::read(text, &TimeZone::UTC).unwrap();
        assert_eq!([read("07.01.2027"), read("7.1.2027")], [read("2027-01-07"); 2]);

        for lang in [verbund_texts::Lang::De, verbund_texts::Lang::En] {
            let (full, today) = verbund_texts::within(lang, || {
                let full = t!("page-time", year = "2027", month = "01", day = "07", time = "14:30");
                (full, t!("page-time-today", time = "14:30:07"))
            });
            assert_eq!(read(&full), read("2027-01-07T14:30"));

            let first = read(&today).first;
            assert_eq!(first % 86_400_000, 52_207_000);
            assert!(first.abs_diff(verbund_client::now()) < 86_400_000);
        }
    }

    #[test]
    fn end_can_be_a_duration_or_a_date() {
        let now = verbund_client::now();
        let Until(end) = "90d".parse().unwrap();
        assert!((now + 90 * 86_400_000..=now + 90 * 86_400_000 + 60_000).contains(&end));
        assert!("2026-12-15".parse::<Until>().is_ok() && "soon".parse::<Until>().is_err());
        assert_eq!("1234".parse(), Ok(EntrySelector::Index(1234)));
        assert!(matches!("2026-12-15".parse(), Ok(EntrySelector::Time(_))));
    }
}
