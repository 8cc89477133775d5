//! Prices and quantities, without floating point.
//!
//! Replicas of two releases must compute the same bytes, so rounding and formatting cannot depend
//! on the version of a library such as rust_decimal.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// A number with up to 6 decimals, written as text with a point, such as `"12.50"`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, JsonSchema)]
#[schemars(extend("pattern" = "^-?[0-9]{1,13}(\\.[0-9]{1,6})?$"))]
pub struct Decimal(#[schemars(with = "String")] i64);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{got}\" is not a number with up to 6 decimals; write {example}")]
pub struct DecimalError {
    /// The given text, cut to 30 characters.
    pub got: String,
    /// The number that was probably meant, or [`DecimalError::ANY`].
    pub example: String,
}

impl DecimalError {
    /// The advice if the text does not show which number was meant.
    pub const ANY: &str = "it like the example 12.50";
}

impl Decimal {
    /// Millionths in a whole.
    pub const SCALE: i128 = 1_000_000;
    pub const ZERO: Self = Self(0);

    #[must_use]
    pub const fn whole(number: i32) -> Self {
        Self(number as i64 * 1_000_000)
    }

    /// Returns the number with this many millionths, or the nearest one that exists.
    #[must_use]
    pub fn from_millionths(millionths: i128) -> Self {
        Self(i64::try_from(millionths).unwrap_or(if millionths < 0 { -i64::MAX } else { i64::MAX }))
    }

    #[must_use]
    pub const fn millionths(self) -> i128 {
        self.0 as i128
    }

    /// Returns `numerator / denominator`. Halves are rounded away from zero.
    #[must_use]
    pub fn ratio(numerator: i128, denominator: i128) -> Self {
        Self::from_millionths(rounded(numerator.saturating_mul(Self::SCALE), denominator))
    }

    /// Returns the product in whole cents. Halves are rounded away from zero.
    #[must_use]
    pub fn times_in_cents(self, other: Self) -> Self {
        const CENT: i128 = Decimal::SCALE / 100;
        Self::from_millionths(
            rounded(self.millionths() * other.millionths(), Self::SCALE * CENT) * CENT,
        )
    }

    /// Returns both readings of a text such as `1.200` or `1,200`: with decimals, and in thousands.
    /// `None` if it has at most one.
    #[must_use]
    pub fn readings(text: &str) -> Option<[Self; 2]> {
        let (whole, fraction) = text.split_once([',', '.'])?;
        let both = [parse(&format!("{whole}.{fraction}"))?, parse(&format!("{whole}{fraction}"))?];
        groups_thousands(whole, fraction).then_some(both)
    }

    /// Formats the number with at least this many decimals.
    #[must_use]
    pub fn with_decimals(self, least: usize) -> String {
        let (sign, size) = (if self.0 < 0 { "-" } else { "" }, self.0.unsigned_abs());
        let fraction = format!("{:06}", size % 1_000_000);
        let fraction = format!("{:0<least$}", fraction.trim_end_matches('0'));
        let point = if fraction.is_empty() { "" } else { "." };
        format!("{sign}{}{point}{fraction}", size / 1_000_000)
    }
}

fn rounded(numerator: i128, denominator: i128) -> i128 {
    numerator
        .saturating_add(numerator.signum() * (denominator / 2))
        .checked_div(denominator)
        .unwrap_or(0)
}

impl std::iter::Sum for Decimal {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        Self::from_millionths(all.map(Self::millionths).sum())
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.with_decimals(0))
    }
}

fn parse(text: &str) -> Option<Decimal> {
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let is_number = |digits: &str, most| {
        (1..=most).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
    };
    if !is_number(whole, 13) || !is_number(fraction, 6) {
        return None;
    }
    format!("{whole}{fraction:0<6}")
        .parse::<i64>()
        .ok()
        .map(|millionths| Decimal(sign * millionths))
}

/// Returns the number behind a text such as `1.200,50 €` or `80,-`, unless it has two readings.
fn meant(text: &str) -> Option<String> {
    let text = text.trim_matches(|c: char| c.is_whitespace() || c == '€' || c == '%');
    let text = text.trim_end_matches("EUR").trim_end().trim_end_matches(['-', '–']);
    let text = text.trim_end_matches([',', '.']);

    // The last separator comes before the decimals. The other one groups the thousands.
    let (whole, fraction) = text.rsplit_once([',', '.']).unwrap_or((text, ""));
    let separator = &text[whole.len()..text.len() - fraction.len()];
    let is_grouped = !separator.is_empty() && whole.contains(separator);
    if is_grouped || groups_thousands(whole, fraction) {
        return None;
    }

    let point = if fraction.is_empty() { "" } else { "." };
    let number = format!("{}{point}{fraction}", whole.replace([',', '.'], ""));
    parse(&number).map(|_| number)
}

/// Returns true if the separator between these digits could also group thousands.
fn groups_thousands(whole: &str, fraction: &str) -> bool {
    (1..=3).contains(&whole.len()) && !whole.starts_with('0') && fraction.len() == 3
}

impl FromStr for Decimal {
    type Err = DecimalError;

    fn from_str(text: &str) -> Result<Self, DecimalError> {
        parse(text).ok_or_else(|| {
            let example = meant(text).unwrap_or_else(|| DecimalError::ANY.to_owned());
            DecimalError {
                got: text.chars().filter(|c| !c.is_control()).take(30).collect(),
                example,
            }
        })
    }
}

impl Serialize for Decimal {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(self)
        } else {
            self.0.serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Decimal {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
        } else {
            i64::deserialize(deserializer).map(Self)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn number(text: &str) -> Decimal {
        text.parse().unwrap()
    }

    #[test]
    fn text_survives_parsing() {
        for text in ["0", "80", "0.0002", "-12.5", "9223372036854.775807"] {
            assert_eq!(number(text).to_string(), text);
        }
        assert_eq!(
            [number("12.5").with_decimals(2), number("0.0002").with_decimals(2)],
            ["12.50", "0.0002"]
        );
    }

    #[test]
    fn other_forms_are_refused() {
        for text in [
            "",
            "-",
            ".5",
            "1.",
            "+1",
            "1e3",
            "0.0000001",
            " 1",
            "1.2.3",
            "9223372036854.775808",
            "１",
        ] {
            assert!(text.parse::<Decimal>().is_err(), "{text}");
        }
    }

    #[test]
    fn error_suggests_the_number_that_was_meant() {
        for (text, meant) in [
            ("7,25", "7.25"),
            ("1.200,00", "1200.00"),
            ("1,200.50", "1200.50"),
            ("80 €", "80"),
            ("80,-", "80"),
            ("0,125 EUR", "0.125"),
            ("1,200", DecimalError::ANY),
            ("1.200.000", DecimalError::ANY),
            ("viel", DecimalError::ANY),
        ] {
            assert_eq!(text.parse::<Decimal>().unwrap_err().example, meant, "{text}");
        }
    }

    #[test]
    fn three_decimals_can_be_thousands() {
        assert_eq!(Decimal::readings("1.200"), Some([number("1.2"), number("1200")]));
        assert_eq!(Decimal::readings("120,500"), Some([number("120.5"), number("120500")]));
        for clear in ["0.125", "1.2", "1.2000", "1200.500", "1200", "a.bcd"] {
            assert_eq!(Decimal::readings(clear), None, "{clear}");
        }
    }

    #[test]
    fn halves_are_rounded_away_from_zero() {
        assert_eq!(
            [Decimal::ratio(2, 3), Decimal::ratio(1, 2_000_000)],
            [number("0.666667"), number("0.000001")]
        );
        for (quantity, cents) in [("0.005", "0.01"), ("0.004999", "0"), ("-0.005", "-0.01")] {
            assert_eq!(number(quantity).times_in_cents(Decimal::whole(1)), number(cents));
        }
    }

    #[test]
    fn largest_numbers_do_not_overflow() {
        let most = Decimal::ratio(i128::MAX, 1);
        assert_eq!(most.times_in_cents(most), most);
        assert_eq!([most, most].into_iter().sum::<Decimal>(), most);
    }
}
