//! Formats times: local with offset for users, UTC for programs.

use jiff::{Timestamp, tz::TimeZone};
use verbund_model::local::Date;
use verbund_model::resource::Millis;

/// Formats a time as local time with its offset: `2026-11-22 17:04:31 +01:00`.
#[must_use]
pub fn local(millis: Millis) -> String {
    in_zone(millis, TimeZone::system())
}

fn in_zone(millis: Millis, zone: TimeZone) -> String {
    timestamp(millis).map_or_else(|| millis.to_string(), |time| zoned(time, zone))
}

fn zoned(time: Timestamp, zone: TimeZone) -> String {
    time.to_zoned_datetime(zone).strftime("%Y-%m-%d %H:%M:%S %:z").to_string()
}

/// Formats a local time for spreadsheets, which do not support offsets: `2026-11-22 17:04:31`.
#[must_use]
pub fn naive(millis: Millis) -> String {
    let text = |time: Timestamp| {
        time.to_zoned_datetime(TimeZone::system()).strftime("%Y-%m-%d %H:%M:%S").to_string()
    };
    timestamp(millis).map_or_else(|| millis.to_string(), text)
}

/// Formats a time for programs: RFC 3339, UTC, milliseconds.
#[must_use]
pub fn utc(millis: Millis) -> String {
    timestamp(millis).map_or_else(|| millis.to_string(), |time| format!("{time:.3}"))
}

/// Formats a time of the API (RFC 3339) as local time with its offset. Returns any other text
/// unchanged.
#[must_use]
pub fn local_of(text: &str) -> String {
    text.parse().map_or_else(|_| text.to_owned(), |time| zoned(time, TimeZone::system()))
}

/// Parses a time of the API (RFC 3339).
#[must_use]
pub fn millis_of(text: &str) -> Option<Millis> {
    u64::try_from(text.parse::<Timestamp>().ok()?.as_millisecond()).ok()
}

/// Formats a day as readers of the current language write it.
#[must_use]
pub fn day(date: Date) -> String {
    let text = date.to_string();
    match text.split('-').collect::<Vec<_>>()[..] {
        [year, month, day] if crate::lang() == crate::Lang::De => format!("{day}.{month}.{year}"),
        _ => text,
    }
}

/// Formats a duration in its largest unit: `340 ms`, `12 s`, `5 min`, `3 h`, `12 d`.
#[must_use]
pub fn age(millis: Millis) -> String {
    match millis {
        0..1_000 => format!("{millis} ms"),
        1_000..120_000 => format!("{} s", millis / 1_000),
        120_000..7_200_000 => format!("{} min", (millis + 30_000) / 60_000),
        7_200_000..172_800_000 => format!("{} h", (millis + 1_800_000) / 3_600_000),
        _ => format!("{} d", millis.saturating_add(43_200_000) / 86_400_000),
    }
}

/// Formats a measured duration: `23.4 s`, `5 min 12 s`, `3 h 5 min`.
#[must_use]
pub fn duration(millis: Millis) -> String {
    let (seconds, minutes) = (millis / 1_000, millis / 60_000);
    let separator = if crate::lang() == crate::Lang::De { ',' } else { '.' };

    match (minutes, millis % 1_000 / 100) {
        (0..2, 0) => format!("{seconds} s"),
        (0..2, tenths) => format!("{seconds}{separator}{tenths} s"),
        (2..120, _) => format!("{minutes} min {} s", seconds % 60),
        _ => format!("{} h {} min", minutes / 60, minutes % 60),
    }
}

fn timestamp(millis: Millis) -> Option<Timestamp> {
    Timestamp::from_millisecond(i64::try_from(millis).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_keep_two_units() {
        let all = [60_000, 23_499, 312_900, 11_130_000].map(duration);
        assert_eq!(all, ["60 s", "23.4 s", "5 min 12 s", "3 h 5 min"]);
    }

    #[test]
    fn times_are_in_the_local_zone() {
        const OTHER: &str = "VERBUND_TEST_OTHER_ZONE";
        if std::env::var_os(OTHER).is_some() {
            println!("{} {}", local(1_795_363_471_250), naive(1_795_363_471_250));
            return;
        }
        // A process has only one time zone, so a child process has to print the time in the other
        // zone.
        let mut other = std::process::Command::new(std::env::current_exe().unwrap());
        other.args(["--exact", "time::tests::times_are_in_the_local_zone", "--nocapture"]);
        let told = other.env(OTHER, "1").env("TZ", "Europe/Berlin").output().unwrap().stdout;
        let told = String::from_utf8(told).unwrap();
        assert!(told.contains("2026-11-22 17:04:31 +01:00 2026-11-22 17:04:31"), "{told}");
    }

    #[test]
    fn times_have_an_offset_for_people_and_utc_for_programs() {
        let zone = jiff::tz::TimeZone::get("Europe/Berlin").unwrap();
        assert_eq!(in_zone(1_795_363_471_250, zone), "2026-11-22 17:04:31 +01:00");
        assert_eq!(utc(1_795_363_471_250), "2026-11-22T16:04:31.250Z");
        assert_eq!(
            [age(340), age(12_000), age(300_000), age(10_800_000), age(1_036_800_000)],
            ["340 ms", "12 s", "5 min", "3 h", "12 d"]
        );
    }
}
