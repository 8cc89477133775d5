//! Compares the rule with the time zone database of IANA.

use jiff::civil::DateTime;
use jiff::tz::{AmbiguousOffset, TimeZone, TimeZoneDatabase};
use jiff::{Timestamp, ToSpan};

use super::*;

fn berlin() -> TimeZone {
    TimeZoneDatabase::bundled().get("Europe/Berlin").unwrap()
}

fn known_offset(zone: &TimeZone, time: Millis) -> Millis {
    let time = Timestamp::from_millisecond(i64::try_from(time).unwrap()).unwrap();
    u64::try_from(zone.to_offset(time).seconds()).unwrap() * 1_000
}

/// Checks every quarter of an hour, and the millisecond before.
#[test]
fn offset_matches_the_time_zone_database() {
    let zone = berlin();
    let (from, to) = (day_of((2024, 1, 1)), day_of((2041, 1, 1)));
    for quarter in from * 96..to * 96 {
        for time in [quarter * 15 * MINUTE - 1, quarter * 15 * MINUTE] {
            assert_eq!(offset(time), known_offset(&zone, time), "{time}");
        }
    }
    // The rule is valid from 1996.
    for hour in day_of((1996, 1, 1)) * 24..from * 24 {
        assert_eq!(offset(hour * HOUR), known_offset(&zone, hour * HOUR), "{hour}");
    }
}

/// Checks every minute of days on which the clocks change, and every half hour of all others.
#[test]
fn local_times_match_the_time_zone_database() {
    let zone = berlin();
    let (mut twice, mut skipped) = (0, 0);
    let mut date: jiff::civil::Date = "2024-01-01".parse().unwrap();

    for day in day_of((2024, 1, 1))..day_of((2041, 1, 1)) {
        let changes = offset(day * DAY) != offset((day + 1) * DAY);
        for minute in (0..24 * 60).step_by(if changes { 1 } else { 30 }) {
            let (hour, rest) =
                (i8::try_from(minute / 60).unwrap(), i8::try_from(minute % 60).unwrap());
            let wanted: DateTime = date.at(hour, rest, 0, 0);
            let ambiguous = zone.to_ambiguous_timestamp(wanted);
            let known = match ambiguous.offset() {
                AmbiguousOffset::Unambiguous { .. } => ambiguous.unambiguous().unwrap(),
                AmbiguousOffset::Fold { before, .. } => {
                    twice += 1;
                    before.to_timestamp(wanted).unwrap()
                }
                // The first instant after the gap.
                AmbiguousOffset::Gap { .. } => {
                    skipped += 1;
                    zone.following(
                        date.at(0, 0, 0, 0).to_zoned_datetime(zone.clone()).unwrap().timestamp(),
                    )
                    .next()
                    .unwrap()
                    .timestamp()
                }
            };

            let found = instant(day, TimeOfDay { minute: u16::try_from(minute).unwrap() });
            assert_eq!(i64::try_from(found).unwrap(), known.as_millisecond(), "{wanted}");
            if !matches!(ambiguous.offset(), AmbiguousOffset::Gap { .. }) {
                assert_eq!(day_at(found), day);
                let shown = known
                    .to_zoned_datetime(zone.clone())
                    .strftime("%Y-%m-%d %H:%M %:z")
                    .to_string();
                assert_eq!(text(found), shown);
            }
        }

        let end = instant(day, TimeOfDay::END);
        assert_eq!(end, instant(day + 1, "00:00".parse().unwrap()));
        assert_eq!((day_at(end - 1), day_at(end)), (day, day + 1));
        assert_eq!(Date { day }.to_string(), date.to_string());
        assert_eq!(date.to_string().parse(), Ok(Date { day }));
        date = date.checked_add(1.day()).unwrap();
    }

    assert_eq!((twice, skipped), (17 * 60, 17 * 60), "an hour each year");
}

#[test]
fn weekdays_match_known_dates() {
    assert_eq!(Weekday::of(0), Weekday::Thu);
    assert_eq!(Weekday::of(day_of((2026, 11, 28))), Weekday::Sat);
    assert_eq!(serde_json::to_string(&Weekday::Sun).unwrap(), r#""sun""#);
}

#[test]
fn rejects_invalid_dates_and_times() {
    for bad in [
        "",
        "2026-02-29",
        "2026-13-01",
        "2026-00-10",
        "2026-01-00",
        "1995-12-31",
        "2026-1-1",
        "+026-01-01",
    ] {
        assert_eq!(bad.parse::<Date>(), Err(LocalError::Date(bad.to_owned())));
    }
    for good in ["1996-02-29", "2026-12-18", "9999-12-31"] {
        assert_eq!(good.parse::<Date>().unwrap().to_string(), good);
    }
    for bad in ["", "24:01", "25:00", "9:00", "12:60", "12", "12:0", "-1:00", "12:00:00"] {
        assert_eq!(bad.parse::<TimeOfDay>(), Err(LocalError::Time(bad.to_owned())));
    }
    for good in ["00:00", "09:05", "24:00"] {
        assert_eq!(good.parse::<TimeOfDay>().unwrap().to_string(), good);
    }
    let error = "2026-02-30".parse::<Date>().unwrap_err().to_string();
    assert!(error.contains("2026-02-30") && error.contains("2026-12-18"), "{error}");
}

#[test]
fn largest_time_does_not_overflow() {
    for time in [0, u64::MAX / 2, u64::MAX] {
        let day = day_at(time);
        let _ = (
            instant(day, TimeOfDay::END),
            instant(u64::MAX, TimeOfDay::END),
            text(time),
            Weekday::of(day),
        );
    }
}

#[test]
fn months_with_a_change_of_clocks_differ_by_an_hour() {
    let hours = |text: &str| {
        let month: Month = text.parse().unwrap();
        assert_eq!(
            (Month::of(month.start()), Month::of(month.end() - 1), month.to_string()),
            (month, month, text.into())
        );
        (month.end() - month.start()) / HOUR
    };
    assert_eq!(["2027-01", "2027-03", "2027-10", "2027-12"].map(hours), [744, 743, 745, 744]);
    assert!(
        ["2027-13", "2027-1", "2027-01-01", "1995-12", ""]
            .iter()
            .all(|text| text.parse::<Month>().is_err())
    );
}

#[test]
fn term_ends_with_a_month_that_is_too_short() {
    let noon = |date: &str| midnight(date.parse::<Date>().unwrap().day) + 12 * HOUR;
    assert_eq!(text(months_later(noon("2027-01-11"), 3)), "2027-04-11 00:00 +02:00");
    assert_eq!(text(months_later(noon("2027-01-31"), 1)), "2027-03-01 00:00 +01:00");
}
