//! Translates errors about the form of a document, a query or a value to German. The parsers that
//! report them know only English.
//!
//! Errors of the model are translated by their type, in `verbund_errors`. But serde keeps only the
//! text of an error that occurs inside a document, so [`of_model`] must recognise that text. A test
//! builds each of these errors from its type, and fails if one is reworded.

use verbund_model::HostName;

use crate::{Lang, lang, t};

/// Templates of their messages, with the German text.
const MESSAGES: &[(&str, &str)] = &[
    ("unknown field `{}`, expected one of {}", "das Feld „{0}“ gibt es hier nicht; möglich: {1}"),
    ("unknown field `{}`, expected {}", "das Feld „{0}“ gibt es hier nicht; möglich: {1}"),
    (
        "unknown field `{}`, there are no fields",
        "das Feld „{0}“ gibt es hier nicht, und auch kein anderes",
    ),
    ("missing field `{}`", "das Feld „{0}“ fehlt"),
    ("duplicate field `{}`", "das Feld „{0}“ steht zweimal da"),
    ("unknown variant `{}`, expected one of {}", "„{0}“ ist hier nicht möglich; möglich: {1}"),
    ("unknown variant `{}`, expected {}", "„{0}“ ist hier nicht möglich; möglich: {1}"),
    ("invalid digit found in string", "das ist keine ganze Zahl"),
    ("cannot parse integer from empty string", "hier fehlt eine ganze Zahl"),
    ("number too large to fit in target type", "die Zahl ist zu groß"),
    ("number too small to fit in target type", "die Zahl ist zu klein"),
    ("provided string was not `true` or `false`", "möglich sind true und false"),
    ("EOF while parsing {}", "der Text endet zu früh"),
    ("expected value", "hier steht kein gültiger Wert"),
    ("expected ident", "hier steht kein gültiger Wert"),
    ("expected `{}`", "hier fehlt `{0}`"),
    ("key must be a string", "der Name eines Feldes muss in Anführungszeichen stehen"),
    ("trailing comma", "das letzte Komma ist zu viel"),
    ("trailing characters", "nach dem Ende steht noch mehr Text"),
    ("invalid IP address syntax", "das ist keine IP-Adresse"),
];

/// Templates of messages with a value and the expected type, which are in [`TYPES`].
const MISFITS: &[(&str, &str)] = &[
    ("invalid type: {}, expected {}", "hier steht {0}, verlangt ist {1}"),
    ("invalid value: {}, expected {}", "hier steht {0}, verlangt ist {1}"),
    ("invalid length {}, expected {}", "hier stehen {0}, verlangt ist {1}"),
];

/// Beginnings of values and types, with the German text.
const TYPES: &[(&str, &str)] = &[
    ("integer ", "die ganze Zahl "),
    ("floating point ", "die Zahl "),
    ("boolean ", "der Wahrheitswert "),
    ("string or map", "ein Text oder eine Gruppe von Feldern"),
    ("string ", "der Text "),
    ("null", "nichts"),
    ("unit variant", "nur ein Name"),
    ("unit value", "nichts"),
    ("map with a single key", "eine Gruppe mit genau einem Feld"),
    ("map", "eine Gruppe"),
    ("sequence", "eine Liste"),
    ("a string", "ein Text"),
    ("a boolean", "true oder false"),
    ("a map", "eine Gruppe"),
    ("a sequence", "eine Liste"),
    ("u8", "eine ganze Zahl von 0 bis 255"),
    ("u16", "eine ganze Zahl ab 0"),
    ("u32", "eine ganze Zahl ab 0"),
    ("u64", "eine ganze Zahl ab 0"),
    ("i64", "eine ganze Zahl"),
];

/// Returns a parser's message in the current language. It may start with the name of a field and
/// end with a line and a column.
#[must_use]
pub fn parse_error(message: &str) -> String {
    let unknown = || format!("ungültiger Wert ({message})");
    if lang() == Lang::En { message.to_owned() } else { german(message).unwrap_or_else(unknown) }
}

/// Returns a library's message about the form of a text, in the current language and without names
/// of Rust types. Unknown messages do not change.
#[must_use]
pub fn form(message: &str) -> String {
    let host = parts(message, "\"{}\" is not a DNS name such as {}")
        .and_then(|parts| not_ascii(parts.first()?));
    if let Some(advice) = host {
        return advice;
    }

    (lang() == Lang::De).then(|| german(message)).flatten().unwrap_or_else(|| english(message))
}

/// Returns the advice for a host name with umlauts. Replacing `ü` by `ue` would name another
/// domain.
fn not_ascii(got: &str) -> Option<String> {
    // For letters beyond Latin-1, IDNA needs more than lower case. Errors cut names at 80
    // characters.
    let is_simple = |c: char| c.is_ascii() || (c.is_alphabetic() && ('À'..='ÿ').contains(&c));
    if got.is_ascii() || !got.chars().all(is_simple) || got.chars().count() >= 80 {
        return None;
    }

    let label = |label: &str| match label.is_ascii() {
        true => Some(label.to_owned()),
        false => Some(format!("xn--{}", idna::punycode::encode_str(label)?)),
    };
    let labels: Vec<String> = got.to_lowercase().split('.').map(label).collect::<Option<_>>()?;
    let ascii: HostName = labels.join(".").parse().ok()?;
    Some(t!("document-host-not-ascii", got = got, ascii = ascii.as_str()))
}

/// Returns the library's message without names of Rust types.
fn english(reason: &str) -> String {
    let fields = |(found, _): (&str, &str)| format!("{found}expected a group of fields");
    let text = reason.split_once("expected struct ").map_or_else(|| reason.to_owned(), fields);
    text.replace("unit variant", "only a name")
}

fn german(message: &str) -> Option<String> {
    let (text, place) = match split_place(message) {
        Some((text, line, column)) => (text, format!(" (Zeile {line}, Spalte {column})")),
        None => (message, String::new()),
    };
    // Other messages also contain colons, but only after several words.
    let (field, text) =
        text.split_once(": ").filter(|(field, _)| !field.contains(' ')).unwrap_or(("", text));
    let or = |part: &str| part.replace(" or ", " oder ");
    let value = |part: &str| match part.strip_prefix("struct ") {
        // The next word is the name of a Rust type.
        Some(_) => "eine Gruppe von Feldern".to_owned(),
        None => by_beginning(part, TYPES).unwrap_or_else(|| or(part)),
    };

    let words = of_model(text)
        .or_else(|| translated(text, MESSAGES, or))
        .or_else(|| translated(text, MISFITS, value))?;
    let names_field = field.is_empty() || words.contains(&format!("„{field}“"));
    Some(if names_field { words + &place } else { format!("{field}: {words}{place}") })
}

/// Translates the text that serde has kept of an error of the model.
fn of_model(text: &str) -> Option<String> {
    let quoted = |got: &str| format!("„{got}“");
    if let Some([_, got, max, _]) =
        parts(text, "{} \"{}\" is not allowed: use 1 to {} of the characters {}").as_deref()
    {
        return Some(t!("words-name", got = quoted(got), max = *max));
    }

    let (got, reason) = text.strip_prefix('"')?.rsplit_once("\" is ")?;
    if let Some(example) = reason.strip_prefix("not a number with up to 6 decimals; write ") {
        return Some(not_decimal(got, example));
    }

    Some(match reason.split([':', ';']).next()? {
        "not a DNS name such as fach.example" => t!("words-host", got = quoted(got)),
        "not a DNS name" => t!("words-dns-name", got = got),
        "not a version" => t!("words-not-version", got = got),
        "no date" => t!("words-not-date", got = got),
        "no time of day" => t!("words-not-time", got = got),
        "not a month" => t!("words-not-month", got = got),
        _ => return None,
    })
}

/// Splits off the line and the column at the end of a message.
fn split_place(message: &str) -> Option<(&str, u64, u64)> {
    let (text, place) = message.rsplit_once(" at line ")?;
    let (line, column) = place.split_once(" column ")?;
    Some((text, line.parse().ok()?, column.parse().ok()?))
}

/// Translates the beginning of a text. Returns `None` if it is not in the table.
#[must_use]
pub fn by_beginning(text: &str, table: &[(&str, &str)]) -> Option<String> {
    table.iter().find_map(|(en, de)| Some(format!("{de}{}", text.strip_prefix(en)?)))
}

/// Translates a text by the first template that matches. `value` translates the values in it.
/// Returns `None` if no template matches.
pub fn translated(
    text: &str,
    templates: &[(&str, &str)],
    value: impl Fn(&str) -> String,
) -> Option<String> {
    let (parts, words) =
        templates.iter().find_map(|(template, words)| Some((parts(text, template)?, words)))?;
    // In one pass, because a value may itself contain `{1}`.
    let mut pieces = words.split('{');
    let mut text = pieces.next()?.to_owned();
    for piece in pieces {
        let (number, rest) = piece.split_once('}')?;
        text += &value(parts.get(number.parse::<usize>().ok()?)?);
        text += rest;
    }
    Some(text)
}

/// Returns what `text` contains in place of each `{}` in `template`. Returns `None` if the template
/// does not match.
fn parts<'a>(text: &'a str, template: &str) -> Option<Vec<&'a str>> {
    let mut fixed = template.split("{}");
    let mut rest = text.strip_prefix(fixed.next()?)?;
    let mut parts = Vec::new();
    let mut fixed = fixed.peekable();
    while let Some(words) = fixed.next() {
        // The last words must be at the end, even if they also occur earlier.
        let end = if fixed.peek().is_none() {
            rest.strip_suffix(words)?.len()
        } else {
            rest.find(words)?
        };
        parts.push(&rest[..end]);
        rest = &rest[end + words.len()..];
    }
    rest.is_empty().then_some(parts)
}

/// Says that a text is not a number, and what to write instead.
#[must_use]
pub fn not_decimal(got: &str, example: &str) -> String {
    if example == verbund_model::catalogue::DecimalError::ANY {
        return t!("words-not-decimal-at-all", got = got);
    }
    t!("words-not-decimal", got = got, example = example)
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;
    use serde::de::Error as _;
    use verbund_model::catalogue::{DecimalError, VersionError};
    use verbund_model::id::{DnsNameError, HostError, NameError};
    use verbund_model::local::LocalError;

    use super::*;
    use crate::within;

    #[test]
    fn parts_returns_the_inserted_values() {
        let owned = "workload {} belongs to organisation {}";
        assert_eq!(
            parts("workload kfz belongs to organisation lgln", owned),
            Some(vec!["kfz", "lgln"])
        );
        assert_eq!(parts("it is so", "it is so"), Some(vec![]));
        assert_eq!(parts("it is so yet", "it is so"), None);
        assert_eq!(parts("a: b: c", "{}: {}"), Some(vec!["a", "b: c"]));
        assert_eq!(parts("x is no voter", "{} is no voter"), Some(vec!["x"]));
    }

    #[test]
    fn parser_errors_are_translated_to_german() {
        for (message, german) in [
            (
                "missing field `limit` at line 1 column 2",
                "das Feld „limit“ fehlt (Zeile 1, Spalte 2)",
            ),
            ("limit: invalid digit found in string", "limit: das ist keine ganze Zahl"),
            (
                "limt: unknown field `limt`, expected `limit` or `from`",
                "das Feld „limt“ gibt es hier nicht; möglich: `limit` oder `from`",
            ),
            (
                "unknown field `{1}`, expected `limit`",
                "das Feld „{1}“ gibt es hier nicht; möglich: `limit`",
            ),
            ("duplicate field `map`", "das Feld „map“ steht zweimal da"),
            (
                "invalid type: null, expected struct Metadata",
                "hier steht nichts, verlangt ist eine Gruppe von Feldern",
            ),
            (
                "invalid value: map, expected map with a single key",
                "hier steht eine Gruppe, verlangt ist eine Gruppe mit genau einem Feld",
            ),
            (
                "expected `,` or `}` at line 3 column 7",
                "hier fehlt `,` oder `}` (Zeile 3, Spalte 7)",
            ),
            ("no parser reports this", "ungültiger Wert (no parser reports this)"),
        ] {
            assert_eq!(within(Lang::De, || parse_error(message)), german);
            assert_eq!(within(Lang::En, || parse_error(message)), message);
        }
    }

    /// Returns the message that serde makes of an error, in German.
    fn through_serde(error: impl std::fmt::Display) -> String {
        within(Lang::De, || form(&serde_json::Error::custom(error).to_string()))
    }

    #[test]
    fn errors_of_the_model_are_recognised_by_their_text() {
        let got = || "X".to_owned();
        let name = NameError { what: "site name", got: got(), max: 40 };
        let decimal = DecimalError { got: got(), example: "1.5".to_owned() };

        for (text, part) in [
            (through_serde(name), "kein gültiger Name. Erlaubt sind 1 bis 40 "),
            (through_serde(HostError { got: got() }), "kein DNS-Name wie fach.example"),
            (through_serde(DnsNameError { got: got() }), "kein DNS-Name. "),
            (through_serde(decimal), "Nachkommastellen. Schreiben Sie 1.5"),
            (through_serde(VersionError(got())), "keine Version"),
            (through_serde(LocalError::Date(got())), "kein Datum"),
            (through_serde(LocalError::Time(got())), "keine Uhrzeit"),
            (through_serde(LocalError::Month(got())), "kein Monat"),
        ] {
            assert!(text.starts_with("„X“ ist ") && text.contains(part), "{text}");
        }
    }

    #[test]
    fn host_with_an_umlaut_gets_its_ascii_form() {
        let text = through_serde(HostError { got: "lübeck.example".to_owned() });
        assert!(text.ends_with("xn--lbeck-kva.example"), "{text}");
    }

    #[derive(Deserialize, Debug)]
    #[serde(deny_unknown_fields)]
    struct Fields {
        #[allow(dead_code, reason = "it is read only")]
        name: String,
        #[allow(dead_code, reason = "it is read only")]
        count: u64,
    }

    #[test]
    fn library_errors_are_translated() {
        let in_german = |message: &str| within(Lang::De, || form(message));
        let said = |text: &str| {
            in_german(
                &serde_json::from_value::<Fields>(serde_json::from_str(text).unwrap())
                    .unwrap_err()
                    .to_string(),
            )
        };

        assert_eq!(
            said(r#"{"nane": "x"}"#),
            "das Feld „nane“ gibt es hier nicht; möglich: `name` oder `count`"
        );
        assert_eq!(said(r#"{"count": 1}"#), "das Feld „name“ fehlt");
        assert_eq!(said(r#"{"name": 7}"#), "hier steht die ganze Zahl `7`, verlangt ist ein Text");
        assert_eq!(
            said(r#"{"name": "x", "count": "1"}"#),
            "hier steht der Text \"1\", verlangt ist eine ganze Zahl ab 0"
        );

        let (name_alone, no_fields) = (
            "invalid type: unit variant, expected struct variant",
            "invalid type: null, expected struct Metadata",
        );
        assert_eq!(
            in_german(name_alone),
            "hier steht nur ein Name, verlangt ist eine Gruppe von Feldern"
        );
        assert_eq!(in_german(no_fields), "hier steht nichts, verlangt ist eine Gruppe von Feldern");
        assert_eq!(english(name_alone), "invalid type: only a name, expected a group of fields");

        assert_eq!(
            in_german(&"x".parse::<u64>().unwrap_err().to_string()),
            "das ist keine ganze Zahl"
        );
        assert_eq!(
            in_german(&"x".parse::<bool>().unwrap_err().to_string()),
            "möglich sind true und false"
        );
    }
}
