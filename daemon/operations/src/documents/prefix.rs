//! A digest as people write it: whole, or only as many of its first digits as make it unique.

use std::fmt;
use std::str::FromStr;

use verbund_model::Hash;
use verbund_model::view::Kind;
use verbund_texts::t;

/// The minimum number of digits. A shorter prefix may soon fit several digests.
const LEAST: usize = 8;

/// The first digits of a digest, or all of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HashPrefix(String);

impl HashPrefix {
    /// Returns the whole digest, if all of its digits were given.
    #[must_use]
    pub fn whole(&self) -> Option<Hash> {
        self.0.parse().ok()
    }

    /// Returns true if the digest begins with these digits.
    #[must_use]
    pub fn fits(&self, digest: &str) -> bool {
        digest.starts_with(&self.0)
    }
}

impl fmt::Display for HashPrefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl FromStr for HashPrefix {
    type Err = String;

    /// Also accepts groups with spaces, as fingerprints are shown, and names with their kind, as
    /// `-o name` prints them.
    fn from_str(text: &str) -> Result<Self, String> {
        let of_kind = text.split_once('/').filter(|(kind, _)| kind.parse::<Kind>().is_ok());
        let text = of_kind.map_or(text, |(_, name)| name);
        let digits: String = text.chars().filter(|c| *c != ' ').collect::<String>().to_lowercase();
        let fits =
            (LEAST..=64).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_hexdigit());
        if fits {
            Ok(Self(digits))
        } else {
            Err(t!("words-hash-prefix", got = text, least = LEAST))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_digests_and_prefixes() {
        let whole = Hash([0xab; 32]);
        let given: HashPrefix = whole.to_string().parse().unwrap();
        assert_eq!(given.whole(), Some(whole));
        let part: HashPrefix = "ABAB abab abab".parse().unwrap();
        assert_eq!(part.whole(), None);
        assert!(part.fits(&whole.to_string()) && !part.fits(&Hash([0xac; 32]).to_string()));
        assert!(
            whole.short().parse::<HashPrefix>().unwrap().fits(&whole.to_string()),
            "the beginning that lists show is accepted"
        );
        let printed: HashPrefix = format!("invitations/{whole}").parse().unwrap();
        assert_eq!(printed.whole(), Some(whole));
        for wrong in ["", "abcdef0", "xyzxyzxyz", "nothing/abababab", &"a".repeat(65)] {
            assert!(wrong.parse::<HashPrefix>().is_err(), "{wrong}");
        }
    }
}
