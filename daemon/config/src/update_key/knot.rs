//! TSIG keys as Knot's `keymgr -t` writes them. The first line alone, without `#`, is the format of
//! `knsupdate -k`.
//!
//! ```text
//! # hmac-sha256:verbund:…
//! key:
//!   - id: verbund
//!     algorithm: hmac-sha256
//!     secret: …
//! ```

use super::{Fault, UpdateKey, parse_algorithm, parse_name, parse_secret};

/// A text with the number of its line.
type Line<'a> = (usize, &'a str);

/// Returns the lines without comments, and leaves out empty ones.
pub(super) fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let lines = text.lines().map(|line| line.split('#').next().unwrap_or_default().trim());
    (1..).zip(lines).filter(|(_, line)| !line.is_empty())
}

/// Parses `algorithm:name:secret`.
pub(super) fn parse_line((number, line): Line<'_>) -> Result<UpdateKey, Fault> {
    match line.split(':').collect::<Vec<_>>()[..] {
        [algorithm, name, secret] => key((number, name), (number, algorithm), (number, secret)),
        _ => Err(Fault::Syntax(number)),
    }
}

/// Parses the section `key` of Knot's configuration.
pub(super) fn parse_section(text: &str) -> Result<Vec<UpdateKey>, Fault> {
    // Name, algorithm and secret of each key. Missing ones are empty.
    let mut keys: Vec<[Line<'_>; 3]> = Vec::new();

    for (number, line) in lines(text).filter(|(_, line)| *line != "key:") {
        let (field, value) = line.split_once(':').ok_or(Fault::Syntax(number))?;
        let value = (number, value.trim().trim_matches('"'));
        match (field.trim_start_matches(['-', ' ']), keys.last_mut()) {
            ("id", _) => keys.push([value, (number, ""), (number, "")]),
            ("algorithm", Some([_, algorithm, _])) => *algorithm = value,
            ("secret", Some([_, _, secret])) => *secret = value,
            _ => return Err(Fault::Syntax(number)),
        }
    }

    if keys.is_empty() {
        return Err(Fault::NoKey);
    }
    keys.into_iter().map(|[name, algorithm, secret]| key(name, algorithm, secret)).collect()
}

fn key(name: Line<'_>, algorithm: Line<'_>, secret: Line<'_>) -> Result<UpdateKey, Fault> {
    Ok(UpdateKey {
        name: parse_name(name.1).ok_or(Fault::Name(name.0))?,
        algorithm: parse_algorithm(algorithm.1).ok_or(Fault::Algorithm(algorithm.0))?,
        secret: parse_secret(secret.1).ok_or(Fault::Secret(secret.0))?,
    })
}
