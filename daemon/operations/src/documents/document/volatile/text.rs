//! Separates the random text of a generated value from its fixed text, by comparing two renderings.

use std::collections::BTreeSet;

use data_encoding::BASE64;
use serde_json::Value;

/// Texts are compared in pieces of this many bytes. Shorter ones are often equal by chance.
const PIECE: usize = 6;

/// The part of a generated value that is the same in each rendering.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fixed {
    Nothing,
    /// Text on the line of the random text, as in a URL with a password.
    Text,
    /// Whole lines, as in a configuration file.
    Lines,
}

/// A value that differs at each rendering.
pub struct GeneratedText {
    /// The pieces of random text in each of the two renderings.
    random: [BTreeSet<Vec<u8>>; 2],
    pub fixed: Fixed,
}

impl GeneratedText {
    /// Compares the two renderings of a value.
    pub fn of(one: &Value, other: &Value) -> Self {
        let (one, other) = decoded(one, other);
        let [(one, blocks), (other, other_blocks)] =
            [without_pem(&one, &other), without_pem(&other, &one)];

        let lines: BTreeSet<&str> = other.lines().filter(|line| !line.trim().is_empty()).collect();
        let fixed = if one.lines().any(|line| lines.contains(line)) {
            Fixed::Lines
        } else if fixed_bytes(&one, &other).contains(&true) {
            Fixed::Text
        } else {
            Fixed::Nothing
        };

        let random = [
            random_pieces(&one, &other).into_iter().chain(blocks).collect(),
            random_pieces(&other, &one).into_iter().chain(other_blocks).collect(),
        ];
        Self { random, fixed }
    }

    /// Returns true if both values contain the same random text. That must be so in both
    /// renderings, which rules out chance.
    pub fn shares_with(&self, other: &Self) -> bool {
        self.random.iter().zip(&other.random).all(|(own, other)| !own.is_disjoint(other))
    }
}

/// Returns true if each line of `old` begins and ends with the text that two new renderings have in
/// common there.
pub(super) fn is_alike(old: &Value, one: &Value, other: &Value) -> bool {
    let lines = |value: &Value, other: &Value| -> Vec<String> {
        let (value, other) = decoded(value, other);
        without_pem(&value, &other).0.lines().map(str::to_owned).collect()
    };
    let (old, one, other) = (lines(old, other), lines(one, other), lines(other, one));

    let fits = |((old, one), other): ((&String, &String), &String)| {
        if one == other {
            return old == one;
        }
        let [old, one, other] = [old, one, other].map(|line| words(line));
        let start = one.iter().zip(&other).take_while(|(a, b)| a == b).count();
        let end = one.iter().rev().zip(other.iter().rev()).take_while(|(a, b)| a == b).count();
        old.starts_with(&one[..start]) && old.ends_with(&one[one.len() - end..])
    };
    old.len() == one.len() && old.iter().zip(&one).zip(&other).all(fits)
}

/// Splits a line at the characters that usual random texts do not contain.
fn words(line: &str) -> Vec<&str> {
    let is_separator = |c: char| !c.is_alphanumeric() && !"+/-_".contains(c);
    line.split(is_separator).filter(|word| !word.is_empty()).collect()
}

/// Returns both values as texts, without the layers of base64 that both have.
fn decoded(one: &Value, other: &Value) -> (String, String) {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let decode = |text: &str| {
        let bytes = BASE64.decode(text.replace(['\r', '\n'], "").as_bytes()).ok()?;
        String::from_utf8(bytes).ok().filter(|text| !text.is_empty())
    };

    let mut both = (text(one), text(other));
    while let Some(inner) = decode(&both.0).zip(decode(&both.1)) {
        both = inner;
    }
    both
}

/// Takes the generated keys and certificates out of a text, and returns them without white space.
/// They are compared as a whole, because unrelated ones have long parts in common.
fn without_pem(text: &str, other: &str) -> (String, Vec<Vec<u8>>) {
    const END: &str = "-----END ";
    let block = |(start, _): (usize, &str)| {
        let label = start + text[start..].find(END)? + END.len();
        let end = label + text[label..].find("-----")? + "-----".len();
        Some(&text[start..end])
    };

    let (mut rest, mut blocks) = (text.to_owned(), Vec::new());
    for block in text.match_indices("-----BEGIN ").filter_map(block) {
        if !other.contains(block) {
            rest = rest.replace(block, "");
            blocks.push(block.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect());
        }
    }
    (rest, blocks)
}

/// Returns for each byte of a text whether it is in a piece that the other rendering has, too.
fn fixed_bytes(text: &str, other: &str) -> Vec<bool> {
    let pieces: BTreeSet<&[u8]> = other.as_bytes().windows(PIECE).collect();

    let mut fixed = vec![false; text.len()];
    for (at, piece) in text.as_bytes().windows(PIECE).enumerate() {
        if pieces.contains(piece) {
            fixed[at..at + PIECE].fill(true);
        }
    }
    fixed
}

fn random_pieces(text: &str, other: &str) -> Vec<Vec<u8>> {
    let fixed = fixed_bytes(text, other);
    let pieces = text.as_bytes().windows(PIECE).zip(fixed.windows(PIECE));
    pieces.filter(|(_, fixed)| !fixed.contains(&true)).map(|(piece, _)| piece.to_vec()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PASSWORD: [&str; 2] = ["Zk3v9TbAq7Lw0pXe", "m5Rc1yUdH8sNo2Gj"];
    /// Its first characters are those of [`PASSWORD`], as happens by chance.
    const ANOTHER: [&str; 2] = ["Zf6Vi4KxB0tEa9Wu", "mY2nQ7hDs1Pg8CrL"];

    fn generated(random: [&str; 2], template: impl Fn(&str) -> String) -> GeneratedText {
        GeneratedText::of(&template(random[0]).into(), &template(random[1]).into())
    }

    fn base64(text: &str) -> String {
        BASE64.encode(text.as_bytes())
    }

    fn url(password: &str) -> String {
        format!("postgres://kfz:{password}@db.example/kfz")
    }

    fn file(password: &str) -> String {
        format!("level=info\npassword={password}\n")
    }

    fn pem(random: &str) -> String {
        format!("-----BEGIN CERTIFICATE-----\nMIIDAzCCAeug\n{random}\n-----END CERTIFICATE-----\n")
    }

    #[test]
    fn fixed_text_is_found_in_any_encoding() {
        type Template = fn(&str) -> String;
        let templates: [(Template, Fixed); 5] = [
            (str::to_owned, Fixed::Nothing),
            (pem, Fixed::Nothing),
            (url, Fixed::Text),
            (file, Fixed::Lines),
            (|random| format!("level=info\n{}", pem(random)), Fixed::Lines),
        ];
        for (template, fixed) in templates {
            assert_eq!(generated(PASSWORD, template).fixed, fixed, "{}", template("…"));
            assert_eq!(generated(PASSWORD, |random| base64(&template(random))).fixed, fixed);
        }
    }

    #[test]
    fn only_the_same_password_counts_as_shared() {
        let templates: [fn(&str) -> String; 4] =
            [str::to_owned, url, file, |random| base64(&base64(&url(random)))];
        for (one, other) in templates.iter().flat_map(|one| templates.map(|other| (one, other))) {
            assert!(generated(PASSWORD, one).shares_with(&generated(PASSWORD, other)));
            assert!(!generated(PASSWORD, one).shares_with(&generated(ANOTHER, other)));
        }
    }

    #[test]
    fn certificates_are_compared_as_a_whole() {
        let certificate = generated(PASSWORD, pem);
        assert!(certificate.shares_with(&generated(PASSWORD, |random| base64(&pem(random)))));
        assert!(!certificate.shares_with(&generated(PASSWORD, |start| pem(&format!("{start}x")))));
    }
}
