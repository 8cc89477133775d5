//! Command lines that users copy from a message into their shell.

/// Returns the command line of this process, followed by `more`.
#[must_use]
pub fn again(more: &[String]) -> String {
    let own = std::env::args().skip(1);
    let words = std::iter::once("verbund".to_owned()).chain(own).chain(more.iter().cloned());
    words.map(|word| quoted(&word)).collect::<Vec<_>>().join(" ")
}

/// Quotes a word for the shell, if necessary.
#[must_use]
pub fn quoted(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "/._-:=@%+,".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_words_for_the_shell() {
        assert_eq!(quoted("/srv/verbund/mitte"), "/srv/verbund/mitte");
        assert_eq!(quoted("/srv/mein Verbund"), "'/srv/mein Verbund'");
        assert_eq!(quoted("a'b"), r"'a'\''b'");
        assert_eq!(quoted(""), "''");
    }
}
