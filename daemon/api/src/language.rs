//! The languages of the API: German and English.

use http::HeaderMap;
use http::header::ACCEPT_LANGUAGE;
use verbund_model::Phrase;
use verbund_texts::{Lang, lang};

pub use verbund_texts::Localised;

/// Returns the language that `Accept-Language` prefers (RFC 9110, 12.5.4). If two are equal, the
/// first one wins. Callers that ask for neither language get English.
#[must_use]
pub fn preferred_language(headers: &HeaderMap) -> Lang {
    let values = headers.get_all(ACCEPT_LANGUAGE).iter().filter_map(|v| v.to_str().ok());
    let ranges = values.flat_map(|v| v.split(',')).take(32).filter_map(range);
    let mut best = (0, Lang::En);
    for (language, weight) in ranges {
        if weight > best.0 {
            best = (weight, language);
        }
    }
    best.1
}

/// Returns the language and weight (in thousandths) of a language range. `None` if the API does not
/// have that language.
fn range(text: &str) -> Option<(Lang, u16)> {
    let mut parts = text.split(';').map(str::trim);
    let tag = parts.next()?.to_ascii_lowercase();
    let language = match tag.split('-').next()? {
        "de" => Lang::De,
        "en" | "*" => Lang::En,
        _ => return None,
    };
    let weight = match parts.find_map(|p| p.strip_prefix("q=").or_else(|| p.strip_prefix("Q="))) {
        None => 1000,
        Some(q) => thousandths(q)?,
    };
    Some((language, weight))
}

/// Parses a quality value (RFC 9110, 12.4.2): 0 to 1 with at most three decimals.
fn thousandths(q: &str) -> Option<u16> {
    let (whole, fraction) = q.split_once('.').unwrap_or((q, ""));
    let digits = fraction.len() <= 3 && fraction.bytes().all(|b| b.is_ascii_digit());
    let fraction: u16 = if digits { format!("{fraction:0<3}").parse().ok()? } else { return None };
    match (whole, fraction) {
        ("0", fraction) => Some(fraction),
        ("1", 0) => Some(1000),
        _ => None,
    }
}

/// Formats a number of bytes as human-readable text, in powers of two.
#[must_use]
pub fn size(bytes: u64) -> String {
    let mut value = bytes;
    for unit in ["B", "KiB", "MiB"] {
        if value < 10_240 {
            return format!("{value} {unit}");
        }
        value /= 1024;
    }
    format!("{value} GiB")
}

/// Returns a phrase in both languages.
pub(crate) fn both(said: &Phrase) -> Localised {
    verbund_texts::both(|| verbund_texts::phrase(lang(), said, &verbund_model::local::text))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(value: &str) -> Lang {
        let mut headers = HeaderMap::new();
        headers.insert(ACCEPT_LANGUAGE, value.parse().unwrap());
        preferred_language(&headers)
    }

    #[test]
    fn preferred_language_wins() {
        for (value, wanted) in [
            ("de", Lang::De),
            ("de-DE,de;q=0.9,en;q=0.8", Lang::De),
            ("en-GB, de;q=0.9", Lang::En),
            ("fr, de;q=0.3, en;q=0.2", Lang::De),
            ("de;q=0.5, en;q=0.5", Lang::De),
            ("DE-at", Lang::De),
            ("fr", Lang::En),
            ("*", Lang::En),
            ("de;q=0", Lang::En),
            ("de;q=0.1234", Lang::En),
            ("de;q=2, en", Lang::En),
            ("den, dee", Lang::En),
            ("", Lang::En),
            (";;;,,,=", Lang::En),
        ] {
            assert_eq!(of(value), wanted, "{value:?}");
        }

        assert_eq!(preferred_language(&HeaderMap::new()), Lang::En);
    }
}
