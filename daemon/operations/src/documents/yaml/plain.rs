//! Converts values without quotes.

use serde_json::{Number, Value};
use verbund_model::view::API_VERSION;
use verbund_texts::t;

/// How a value is read, which depends on who uses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// `kubectl` and `helm`: YAML 1.1 as in `sigs.k8s.io/yaml`, where `0400` is 256 and `no` is
    /// false, in keys, too.
    Kubernetes,
    /// The fields of our own documents. Each knows whether it wants a number, and no number is
    /// written with a leading zero.
    Fields,
    /// Programs that read the catalogue. Numbers and truth values are converted, but a code such as
    /// `01067` stays a text.
    Typed,
}

impl Reading {
    /// Returns how a document with this `apiVersion` is read, or `None` without one.
    pub fn of(api_version: Option<&str>) -> Option<Self> {
        let group = |version: &str| version.split('/').next().map(str::to_owned);
        api_version.map(|found| {
            if group(found) == group(API_VERSION) { Self::Fields } else { Self::Kubernetes }
        })
    }

    /// Converts a value. Fails if JSON cannot represent it.
    pub fn value(self, text: String) -> Result<Value, String> {
        let found = resolved(&text);
        let kept = match self {
            Self::Kubernetes => return found.map(settled).map_or_else(|| none(&text), Ok),
            Self::Fields => {
                text.trim_start_matches(['+', '-']).strip_prefix('0').is_some_and(is_digits)
            }
            Self::Typed => matches!(&found, Some(Value::Number(number)) if is_code(&text, number)),
        };
        if kept { Ok(Value::String(text)) } else { found.map_or_else(|| none(&text), Ok) }
    }

    /// Converts a key. Fails if it cannot be a key.
    pub fn key(self, text: String) -> Result<String, String> {
        if self != Self::Kubernetes {
            return Ok(text);
        }
        match self.value(text)? {
            Value::String(text) => Ok(text),
            Value::Null => Err(t!("yaml-no-key")),
            value => Ok(value.to_string()),
        }
    }
}

fn none(text: &str) -> Result<Value, String> {
    Err(t!("yaml-infinite", found = text))
}

/// Returns true if the number would lack digits or the sign of what was typed: a postal code, a
/// telephone number, a long id.
fn is_code(text: &str, number: &Number) -> bool {
    let digits = text.strip_prefix('-').unwrap_or(text).as_bytes();
    let is_vanishing =
        number.as_f64() == Some(0.0) && digits.iter().any(|digit| matches!(digit, b'1'..=b'9'));
    matches!(digits, [b'+', ..] | [b'0', b'0'..=b'9' | b'_', ..])
        || (is_digits(text) && number.is_f64())
        || is_vanishing
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit())
}

/// Writes whole numbers without a fraction. Kubernetes knows no other form, and would not accept
/// `400.0` as a file mode.
pub fn settled(value: Value) -> Value {
    match value {
        Value::Number(number) => {
            let float = number
                .as_f64()
                .filter(|float| number.is_f64() && float.fract() == 0.0 && float.abs() < 1e15);
            // At most fifteen digits, so the cast keeps every one.
            #[allow(clippy::cast_possible_truncation, reason = "checked against its bound above")]
            float.map_or(Value::Number(number), |float| Value::from(float as i64))
        }
        Value::Array(items) => items.into_iter().map(settled).collect(),
        Value::Object(fields) => {
            fields.into_iter().map(|(key, value)| (key, settled(value))).collect()
        }
        other => other,
    }
}

/// Converts a value as go-yaml 2 does. Returns `None` for numbers that JSON does not have (`.inf`,
/// `.nan`).
fn resolved(text: &str) -> Option<Value> {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => return Some(Value::Null),
        "y" | "Y" | "yes" | "Yes" | "YES" | "true" | "True" | "TRUE" | "on" | "On" | "ON" => {
            return Some(true.into());
        }
        "n" | "N" | "no" | "No" | "NO" | "false" | "False" | "FALSE" | "off" | "Off" | "OFF" => {
            return Some(false.into());
        }
        _ => {}
    }

    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if matches!(unsigned, ".inf" | ".Inf" | ".INF") || matches!(text, ".nan" | ".NaN" | ".NAN") {
        return None;
    }

    let number = match text.bytes().next() {
        Some(b'0'..=b'9' | b'+' | b'-') => {
            let bare = text.replace('_', "");
            whole(&bare).or_else(|| fraction(&bare))
        }
        Some(b'.') => fraction(text),
        _ => None,
    };
    Some(number.map_or_else(|| Value::String(text.to_owned()), Value::Number))
}

/// Parses an integer of 64 bits. The prefix determines whether its base is 2, 8, 10 or 16.
fn whole(text: &str) -> Option<Number> {
    let (negative, digits) = match text.as_bytes().first()? {
        b'-' => (true, &text[1..]),
        b'+' => (false, &text[1..]),
        _ => (false, text),
    };
    let (base, digits) = match digits.as_bytes() {
        [b'0', b'x' | b'X', ..] => (16, &digits[2..]),
        [b'0', b'o' | b'O', ..] => (8, &digits[2..]),
        [b'0', b'b' | b'B', ..] => (2, &digits[2..]),
        [b'0', _, ..] => (8, &digits[1..]),
        _ => (10, digits),
    };

    // The parser would accept a second sign.
    let digits = Some(digits).filter(|digits| digits.bytes().all(|b| b.is_ascii_alphanumeric()))?;
    if negative {
        i64::from_str_radix(&format!("-{digits}"), base).ok().map(Number::from)
    } else {
        u64::from_str_radix(digits, base).ok().map(Number::from)
    }
}

fn fraction(text: &str) -> Option<Number> {
    let shaped =
        text.bytes().all(|b| b.is_ascii_digit() || matches!(b, b'+' | b'-' | b'.' | b'e' | b'E'));
    let number: f64 = shaped.then_some(text)?.parse().ok()?;
    Number::from_f64(number)
}
