//! Exit codes.

/// The exit code of the process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Exit {
    Ok = 0,
    Error = 1,
    /// The command line is invalid.
    Usage = 2,
    CheckFailed = 3,
    Warnings = 4,
    Differences = 5,
    /// The workload cannot be placed.
    NotPlaceable = 6,
    /// It is unknown whether the change was made.
    Unknown = 7,
    /// The change waits for another person's approval.
    Waiting = 8,
    /// The daemon's passphrase or PIN was refused. Starting it again does not help, and may lock a
    /// token.
    SecretRefused = 9,
}

impl From<Exit> for std::process::ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit as u8)
    }
}
