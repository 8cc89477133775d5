use serde::Serialize;
use verbund_model::view::Kind;

/// Formats a fingerprint for comparison by people, in groups of four digits.
#[must_use]
pub fn groups(hex: &str) -> String {
    hex.as_bytes().chunks(4).map(String::from_utf8_lossy).collect::<Vec<_>>().join(" ")
}

/// Joins values in one line. Returns `-` if there are none.
#[must_use]
pub fn listed<T: ToString>(all: impl IntoIterator<Item = T>) -> String {
    let texts: Vec<String> = all.into_iter().map(|one| one.to_string()).collect();
    if texts.is_empty() { "-".to_owned() } else { texts.join(", ") }
}

/// Returns the name of an enum value, as in documents.
#[must_use]
pub fn word(value: &impl Serialize) -> String {
    serde_json::to_value(value)
        .ok()
        .and_then(|value| value.as_str().map(str::to_owned))
        .unwrap_or_default()
}

/// Returns the kinds of resources, as in URLs and on the command line.
#[must_use]
pub fn kinds() -> Vec<&'static str> {
    Kind::ALL.iter().map(|kind| kind.plural()).collect()
}
