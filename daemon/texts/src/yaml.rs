//! Explains errors in a YAML text. The parser reports them in English, in terms of the
//! specification.

use crate::t;

/// Returns an explanation of the parser's message that names the correction. Unknown messages do
/// not change.
#[must_use]
pub fn yaml(message: &str) -> String {
    let twice = message
        .split_once("duplicate mapping key: ")
        .and_then(|(_, rest)| rest.split_once(", set "));
    if let Some((key, _)) = twice {
        return t!("words-yaml-twice", key = key);
    }

    let says = |any: &[&str]| any.iter().any(|part| message.contains(part));
    if says(&["tabs disallowed", "tab cannot be used", "start with a tab", "found a tab"]) {
        t!("words-yaml-tab")
    } else if says(&["unclosed quote", "trailing content after"]) {
        t!("words-yaml-quote")
    } else if says(&["bracket", "expected ',' or", "parsing a flow", "parsing an implicit flow"]) {
        t!("words-yaml-bracket")
    } else if says(&["unknown escape", "expected hexadecimal"]) {
        t!("words-yaml-escape")
    } else if says(&["unexpected character", "unknown anchor", "scanning an anchor"]) {
        t!("words-yaml-character")
    } else if says(&["mapping values are not allowed"]) {
        t!("words-yaml-colon")
    } else if says(&[
        "indentation",
        "indented",
        "expected key",
        "expected '-'",
        "simple key",
        "sequence entries are not",
    ]) {
        t!("words-yaml-indentation")
    } else {
        message.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_key_is_named() {
        // A message of serde-saphyr.
        let message = "duplicate mapping key: listen, set DuplicateKeyPolicy in Options if acceptable at line 15, column 1";
        assert_eq!(yaml(message), t!("words-yaml-twice", key = "listen"));
    }
}
