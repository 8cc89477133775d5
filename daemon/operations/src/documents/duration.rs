//! Durations as people write them.

use std::str::FromStr;
use std::time::Duration;

use jiff::SpanRelativeTo;

/// A duration such as `90s`, `24h` or `7d`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span(pub Duration);

impl Span {
    #[must_use]
    pub fn millis(self) -> u64 {
        u64::try_from(self.0.as_millis()).unwrap_or(u64::MAX)
    }
}

impl FromStr for Span {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let length = parse(text).filter(|length| !length.is_zero());
        length.map(Self).ok_or_else(|| verbund_texts::t!("cli-not-a-time", got = text))
    }
}

/// Parses a duration that may be zero. Returns `None` if it is negative, has no unit, or counts
/// months or years.
pub(super) fn parse(text: &str) -> Option<Duration> {
    let span: jiff::Span = text.parse().ok()?;
    Duration::try_from(span.to_duration(SpanRelativeTo::days_are_24_hours()).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_durations_with_units() {
        for (text, seconds) in [
            ("90s", 90),
            ("24h", 86_400),
            ("7d", 604_800),
            ("1h 30m", 5_400),
            ("2 weeks", 1_209_600),
        ] {
            assert_eq!(text.parse::<Span>().unwrap().0.as_secs(), seconds, "{text}");
        }
        for text in ["", "0s", "-5m", "soon", "24", "1 month"] {
            assert!(text.parse::<Span>().is_err(), "{text}");
        }
    }
}
