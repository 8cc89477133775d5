//! The TSIG keys that `names.keyFiles` names, in the format that BIND's `tsig-keygen` writes:
//!
//! ```text
//! key "verbund" {
//!     algorithm hmac-sha256;
//!     secret "…";
//! };
//! ```
//!
//! The formats of Knot are read, too.
//!
//! Errors never quote the file, because any word in it may be the secret.

mod knot;

use std::fmt;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use verbund_keys::FileError;
use verbund_model::DnsName;
use verbund_model::FileText;
use verbund_texts::t;
use zeroize::Zeroizing;

/// Maximum size of a key file, in bytes.
const MAX_FILE: u64 = 64 << 10;
/// Minimum length of a secret, in bytes.
const MIN_SECRET: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdateAlgorithm {
    HmacSha256,
    HmacSha384,
    HmacSha512,
}

/// A key that signs updates for a name server (RFC 8945).
#[derive(Clone)]
pub struct UpdateKey {
    pub name: DnsName,
    pub algorithm: UpdateAlgorithm,
    secret: Zeroizing<Vec<u8>>,
}

impl UpdateKey {
    #[must_use]
    pub fn secret(&self) -> &[u8] {
        &self.secret
    }
}

impl fmt::Debug for UpdateKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UpdateKey").field("name", &self.name).finish_non_exhaustive()
    }
}

/// A key file that cannot be used. Its texts are in the language of the process.
#[derive(Debug)]
pub struct UpdateKeyError {
    path: PathBuf,
    fault: Fault,
}

/// The numbers are lines of the file.
#[derive(Debug)]
enum Fault {
    File(FileError),
    NoKey,
    /// A file `K….private` of `dnssec-keygen`, which lacks the name of the key.
    Private,
    Syntax(usize),
    Name(usize),
    Algorithm(usize),
    Secret(usize),
    Twice(DnsName),
}

impl UpdateKeyError {
    #[must_use]
    pub fn problem(&self) -> String {
        let path = self.path.display().to_string();
        match &self.fault {
            Fault::File(error) => verbund_errors::chain(error),
            Fault::NoKey => t!("config-tsig-no-key", path = path),
            Fault::Private => t!("config-tsig-private", path = path),
            Fault::Syntax(line) => t!("config-tsig-syntax", path = path, line = *line),
            Fault::Name(line) => t!("config-tsig-name", path = path, line = *line),
            Fault::Algorithm(line) => t!("config-tsig-algorithm", path = path, line = *line),
            Fault::Secret(line) => t!("config-tsig-secret", path = path, line = *line),
            Fault::Twice(name) => t!("config-tsig-twice", path = path, name = name.as_str()),
        }
    }

    #[must_use]
    pub fn remedy(&self) -> String {
        match self.fault {
            Fault::File(_) => t!("config-tsig-file-remedy"),
            Fault::Private => t!("config-tsig-private-remedy"),
            Fault::Twice(_) => t!("config-tsig-twice-remedy"),
            _ => t!("config-tsig-remedy"),
        }
    }
}

impl fmt::Display for UpdateKeyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "names.keyFiles: {}. {}", self.problem(), self.remedy())
    }
}

impl std::error::Error for UpdateKeyError {}

/// Reads all keys in these files. Fails if a file cannot be used, or if two keys have the same
/// name.
pub fn read_update_keys(paths: &[PathBuf]) -> Result<Vec<UpdateKey>, UpdateKeyError> {
    let mut all: Vec<UpdateKey> = Vec::new();
    for path in paths {
        let error = |fault| UpdateKeyError { path: path.clone(), fault };
        let bytes = read_private(path).map_err(|source| error(Fault::File(source)))?;
        // Comments may be in any encoding.
        let text = Zeroizing::new(FileText::decode(&bytes).lossy().into_owned());
        for key in parse(&text).map_err(error)? {
            if all.iter().any(|other| other.name == key.name) {
                return Err(error(Fault::Twice(key.name)));
            }
            all.push(key);
        }
    }
    Ok(all)
}

fn read_private(path: &Path) -> Result<Zeroizing<Vec<u8>>, FileError> {
    let unreadable = |source| FileError::Io { verb: "read", path: path.to_owned(), source };
    let metadata = std::fs::metadata(path).map_err(unreadable)?;
    let mode = metadata.permissions().mode() & 0o7777;
    if !metadata.is_file() {
        return Err(FileError::Kind { path: path.to_owned() });
    }
    if mode & 0o077 != 0 {
        return Err(FileError::Mode { path: path.to_owned(), mode });
    }
    if metadata.len() > MAX_FILE {
        return Err(FileError::Size { path: path.to_owned(), max: MAX_FILE });
    }
    crate::files::read_bytes(path, MAX_FILE).map(Zeroizing::new).map_err(unreadable)
}

fn parse(text: &str) -> Result<Vec<UpdateKey>, Fault> {
    match knot::lines(text).next().map_or("", |(_, first)| first) {
        "key:" => knot::parse_section(text),
        first if first.starts_with("hmac-") => knot::lines(text).map(knot::parse_line).collect(),
        first if first.starts_with("Private-key-format:") => Err(Fault::Private),
        _ => parse_bind(text),
    }
}

fn parse_bind(text: &str) -> Result<Vec<UpdateKey>, Fault> {
    let mut words = Words { rest: text, line: 1 };
    let mut keys = Vec::new();
    while let Some(word) = words.next() {
        if !word.eq_ignore_ascii_case("key") {
            return Err(Fault::Syntax(words.line));
        }
        keys.push(parse_key(&mut words)?);
    }
    if keys.is_empty() { Err(Fault::NoKey) } else { Ok(keys) }
}

/// Parses everything after the word `key`.
fn parse_key(words: &mut Words<'_>) -> Result<UpdateKey, Fault> {
    let name = parse_name(words.required()?).ok_or(Fault::Name(words.line))?;
    words.expect("{")?;

    let (mut algorithm, mut secret) = (None, None);
    loop {
        match words.required()? {
            "}" => break,
            word if word.eq_ignore_ascii_case("algorithm") && algorithm.is_none() => {
                algorithm =
                    Some(parse_algorithm(words.required()?).ok_or(Fault::Algorithm(words.line))?);
            }
            word if word.eq_ignore_ascii_case("secret") && secret.is_none() => {
                secret = Some(parse_secret(words.required()?).ok_or(Fault::Secret(words.line))?);
            }
            _ => return Err(Fault::Syntax(words.line)),
        }
        words.expect(";")?;
    }
    words.expect(";")?;

    let (algorithm, secret) =
        (algorithm.ok_or(Fault::Algorithm(words.line))?, secret.ok_or(Fault::Secret(words.line))?);
    Ok(UpdateKey { name, algorithm, secret })
}

fn parse_name(word: &str) -> Option<DnsName> {
    word.strip_suffix('.').unwrap_or(word).to_ascii_lowercase().parse().ok()
}

fn parse_algorithm(word: &str) -> Option<UpdateAlgorithm> {
    match word.to_ascii_lowercase().as_str() {
        "hmac-sha256" => Some(UpdateAlgorithm::HmacSha256),
        "hmac-sha384" => Some(UpdateAlgorithm::HmacSha384),
        "hmac-sha512" => Some(UpdateAlgorithm::HmacSha512),
        _ => None,
    }
}

fn parse_secret(word: &str) -> Option<Zeroizing<Vec<u8>>> {
    // Some of BIND's tools put spaces into long secrets.
    let compact = Zeroizing::new(word.split_whitespace().collect::<String>());
    let secret = Zeroizing::new(data_encoding::BASE64.decode(compact.as_bytes()).ok()?);
    (secret.len() >= MIN_SECRET).then_some(secret)
}

/// The words of a file in the syntax of `named.conf`, without comments and quotation marks.
struct Words<'a> {
    rest: &'a str,
    /// Line on which the last word ended.
    line: usize,
}

impl<'a> Words<'a> {
    fn next(&mut self) -> Option<&'a str> {
        loop {
            self.take(self.rest.len() - self.rest.trim_start().len());
            let end_of =
                |mark: &str| self.rest.find(mark).map_or(self.rest.len(), |at| at + mark.len());
            let comment = match self.rest.as_bytes() {
                [b'#', ..] | [b'/', b'/', ..] => end_of("\n"),
                [b'/', b'*', ..] => end_of("*/"),
                _ => break,
            };
            self.take(comment);
        }
        let is_mark = |c: char| matches!(c, '{' | '}' | ';' | '"');
        let length = match self.rest.chars().next()? {
            '"' => self.rest[1..].find('"').map_or(1, |at| at + 2),
            first if is_mark(first) => 1,
            _ => {
                self.rest.find(|c: char| c.is_whitespace() || is_mark(c)).unwrap_or(self.rest.len())
            }
        };
        Some(self.take(length).trim_matches('"'))
    }

    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        // Errors at the end of the file belong to its last line with text.
        if !rest.is_empty() {
            self.line += taken.matches('\n').count();
        }
        taken
    }

    fn required(&mut self) -> Result<&'a str, Fault> {
        self.next().ok_or(Fault::Syntax(self.line))
    }

    fn expect(&mut self, mark: &str) -> Result<(), Fault> {
        if self.required()? == mark { Ok(()) } else { Err(Fault::Syntax(self.line)) }
    }
}
