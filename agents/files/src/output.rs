//! Parses the output of rsync. This module is pure.

use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt as _;
use std::path::PathBuf;

use jiff::civil::DateTime;
use jiff::tz::Offset;
use verbund_model::resource::FileTrouble;

use crate::trouble::{Result, Trouble};

/// The format of an [`Item`]. rsync does not escape a line break at the end, hence the last bar.
pub const FORMAT: &str = "|%i|%l|%M|%n|";
/// The length of the time at the start of a message of stunnel.
const TIME_OF_STUNNEL: usize = "2000.01.01 00:00:00 ".len();

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    None,
    Attributes,
    /// The file, symlink or folder is new or has other content.
    Content,
    /// The source does not have it.
    Gone,
}

/// Size and second of the last change. A file keeps both when it moves.
pub type Mark = (u64, i64);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// Relative, without `.` and `..`. It is empty for the root.
    pub path: PathBuf,
    pub change: Change,
    /// `None` unless it is a file or symlink with new content.
    pub mark: Option<Mark>,
}

impl Item {
    /// Parses a line without its line break. Returns `None` for other messages. Fails for a
    /// malformed item, because a pass must not overlook one.
    pub fn parse(line: &[u8]) -> Result<Option<Self>> {
        let Some(fields) = line.strip_prefix(b"|") else { return Ok(None) };
        Self::of(fields).map(Some).ok_or_else(|| {
            let detail = format!("cannot parse the output of rsync: {}", line.escape_ascii());
            Trouble::new(FileTrouble::Failed, detail)
        })
    }

    fn of(fields: &[u8]) -> Option<Self> {
        let mut fields = fields.strip_suffix(b"|")?.splitn(4, |byte| *byte == b'|');
        let (flags, size, time) = (fields.next()?, fields.next()?, fields.next()?);

        let (change, has_mark) = match flags {
            b"*deleting  " => (Change::Gone, false),
            [b'.', _, rest @ ..] if rest.trim_ascii().is_empty() => (Change::None, false),
            [b'.', _, ..] => (Change::Attributes, false),
            [b'>' | b'c', kind, ..] => (Change::Content, *kind != b'd'),
            _ => return None,
        };
        let mark = if has_mark { mark(size, time) } else { None };
        Some(Self { path: path(fields.next()?)?, change, mark })
    }
}

/// rsync must run in UTC.
fn mark(size: &[u8], time: &[u8]) -> Option<Mark> {
    let time = DateTime::strptime("%Y/%m/%d-%H:%M:%S", time).ok()?;
    let seconds = Offset::UTC.to_timestamp(time).ok()?.as_second();
    Some((str::from_utf8(size).ok()?.parse().ok()?, seconds))
}

/// rsync writes a control character as `\#ooo`, and also a backslash that looks like such an escape.
fn path(mut name: &[u8]) -> Option<PathBuf> {
    if name == b"./" {
        return Some(PathBuf::new());
    }
    name = name.strip_suffix(b"/").unwrap_or(name);

    let mut bytes = Vec::with_capacity(name.len());
    while let [first, rest @ ..] = name {
        let (byte, rest) = match name {
            [b'\\', b'#', a @ b'0'..=b'3', b @ b'0'..=b'7', c @ b'0'..=b'7', rest @ ..] => {
                ((a - b'0') << 6 | (b - b'0') << 3 | (c - b'0'), rest)
            }
            _ => (*first, rest),
        };
        bytes.push(byte);
        name = rest;
    }

    let is_name = |name: &[u8]| !matches!(name, b"" | b"." | b"..") && !name.contains(&0);
    bytes.split(|byte| *byte == b'/').all(is_name).then(|| OsString::from_vec(bytes).into())
}

/// The end of a run in which rsync has read the whole source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Done,
    /// A folder with content is in the way of a file.
    Blocked,
}

/// The messages of one run on standard error.
#[derive(Debug, Default)]
pub struct Errors {
    /// The first of the most specific kind.
    worst: Option<Trouble>,
    /// The first error of stunnel. It explains a lost connection, and means nothing otherwise.
    tunnel: Option<Trouble>,
    is_blocked: bool,
    has_harmless: bool,
}

impl Errors {
    /// Looks only at the start and the end of a line, because names of files are in the middle.
    pub fn see(&mut self, line: &str) {
        let starts = |starts: &[&str]| starts.iter().any(|start| line.starts_with(start));

        if let Some(message) = line.get(TIME_OF_STUNNEL..).filter(|rest| rest.starts_with("LOG"))
            && line.starts_with(|first: char| first.is_ascii_digit())
        {
            if self.tunnel.is_none() && !message.contains("TIMEOUTclose") {
                self.tunnel =
                    Some(Trouble::new(FileTrouble::Unreachable, format!("stunnel: {message}")));
            }
            return;
        }

        let kind = if line.ends_with(" (28)") || line.ends_with(" (122)") {
            FileTrouble::Full
        } else if starts(&["rsync: [generator] failed to set permissions on "]) {
            // Only the owner may change a mode, and the root of a volume often belongs to root.
            self.has_harmless = true;
            return;
        } else if starts(&["could not make way for new "]) {
            self.is_blocked = true;
            return;
        } else if line.is_empty() || starts(&NOTICES) {
            return;
        } else if starts(&["rsync: [sender] "]) && !line.ends_with(" (32)") {
            FileTrouble::Unreadable
        } else {
            FileTrouble::Failed
        };

        if self.worst.as_ref().is_none_or(|worst| kind < worst.kind) {
            self.worst = Some(Trouble::new(kind, line));
        }
    }

    /// Combines the messages with the exit code, which is `None` after a signal.
    pub fn outcome(self, code: Option<i32>) -> Result<Outcome> {
        let unexplained = || {
            let detail = code.map(|code| format!("rsync has ended with exit code {code}"));
            Trouble::new(FileTrouble::Failed, detail.as_deref().unwrap_or("rsync was killed"))
        };

        match (code, self.worst) {
            (Some(0 | 24), _) => Ok(Outcome::Done),
            (Some(23), None) if self.is_blocked => Ok(Outcome::Blocked),
            (Some(23), None) if self.has_harmless => Ok(Outcome::Done),
            (_, Some(full)) if full.kind == FileTrouble::Full => Err(full),
            (Some(1 | 5 | 10 | 12 | 30 | 35), worst) => Err(Trouble {
                kind: FileTrouble::Unreachable,
                ..self.tunnel.or(worst).unwrap_or_else(unexplained)
            }),
            (_, worst) => Err(worst.unwrap_or_else(unexplained)),
        }
    }
}

/// Messages about vanished files, which do not fail a pass (files.md 4), summaries, and the progress
/// that stunnel prints before an error.
const NOTICES: [&str; 6] = [
    "[ ] ",
    "[.] ",
    "file has vanished: ",
    "directory has vanished: ",
    "rsync warning: some files vanished ",
    "rsync error: some files/attrs were not transferred ",
];
