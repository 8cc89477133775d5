//! What the agent and the program `verbund-files` tell each other. The agent puts a [`Task`] into
//! the environment of the pod, and reads each [`Line`] from its log. Both are JSON.

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Address, Discard, FileTrouble, Millis};

/// Path of the program in the agent's image.
pub const PROGRAM: &str = "/usr/bin/verbund-files";
/// Name of the container that runs it.
pub const CONTAINER: &str = "verbund-files";
/// Name of the init container that runs the `check` of a snapshot.
pub const CHECK_CONTAINER: &str = "verbund-check";
/// The environment variable with the [`Task`].
pub const ENV_TASK: &str = "VERBUND_FILES_TASK";
/// The capabilities that the program needs as root: to read the files of all users, and to keep
/// their owners and modes. rsync's daemon also sets its groups.
pub const ROOT_CAPABILITIES: [&str; 5] = ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "SETGID"];
/// The most lines that the program writes between two [`Line::Kept`], while it keeps files.
pub const LISTING_INTERVAL: u32 = 100;
/// The most files in a [`Line::Kept`].
pub const MAX_LISTED: usize = 1_000;

/// The task of one pod, for one volume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Task {
    pub claim: String,
    /// The folder at which the volume is mounted.
    pub volume: String,
    /// The file with the key that both sites have: 64 hexadecimal digits.
    pub key: String,
    /// A folder for temporary files, outside the volume.
    pub scratch: String,
    /// The last epoch in which the application may have run on this volume, or 0.
    pub epoch: u64,
    pub discard: Option<Discard>,
    pub side: Side,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Side {
    /// Offers the files. The application may be running.
    Sender { port: u16 },
    /// Pulls the files. No other pod uses the volume.
    Receiver {
        /// `None` while the address of the sender is unknown.
        source: Option<Address>,
        /// The pause between two passes, in milliseconds.
        pause: u64,
        final_pass: Option<FinalPass>,
    },
    /// Offers the files of a snapshot. Exits with 0 once the standby has them.
    Reader {
        port: u16,
        snapshot: Snapshot,
        /// The milliseconds without a connection after which it gives up.
        idle_limit: u64,
    },
    /// Like `Receiver`, but pulls only snapshots and the last pass of a move. It is a task of
    /// its own, so that a program that does not know it never copies a running database instead.
    SnapshotReceiver {
        source: Option<Address>,
        /// The pause between two looks for a snapshot, in milliseconds.
        pause: u64,
        /// True if only a checked snapshot counts.
        needs_check: bool,
        final_pass: Option<FinalPass>,
    },
    /// Puts the copy of a snapshot in place for the application, and then exits with 0.
    Restorer {
        /// True after a planned move.
        takes_final_pass: bool,
    },
}

impl Side {
    /// Returns false for a receiver.
    #[must_use]
    pub const fn is_at_source(&self) -> bool {
        !matches!(self, Self::Receiver { .. } | Self::SnapshotReceiver { .. })
    }
}

/// One snapshot of a volume.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    /// The time at which the agent requested it.
    pub time: Millis,
    /// True if the claim's `check` has passed on it.
    pub is_checked: bool,
}

/// The last pass of a planned move. The application has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FinalPass {
    pub round: u64,
    /// True if the owner wants the kept files back in their places after the pass.
    pub returns_kept_files: bool,
}

/// A line in the log of the program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Line {
    /// The last line is always a status, except for a moment.
    Status(Status),
    Kept(KeptFiles),
}

/// The state of one volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Status {
    pub claim: String,
    pub is_sender: bool,
    /// As in the task.
    pub epoch: u64,
    /// The last snapshot that a receiver has, if it counts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<Snapshot>,
    /// A receiver has every file from before this time.
    pub complete_until: Option<Millis>,
    /// The round of the task, once its final pass is complete.
    pub final_pass: Option<u64>,
    /// Why the last pass failed.
    pub trouble: Option<FileTrouble>,
    /// The cause in the words of rsync or of the system. It may name files.
    pub detail: String,
    /// The duration of the last complete pass, in milliseconds.
    pub took: u64,
    /// The number of files in the volume after that pass.
    pub files: u64,
    /// The number of kept files.
    pub kept: u64,
    /// The index of the last order to discard that was carried out, or 0.
    pub discarded: u64,
}

/// The kept files of one volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct KeptFiles {
    pub claim: String,
    /// The number of all kept files.
    pub count: u64,
    /// How many of them may return to their places.
    pub returning: u64,
    /// How many of those would replace a file.
    pub replacing: u64,
    /// The first of them, at most [`MAX_LISTED`].
    pub files: Vec<KeptFile>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeptFile {
    /// Its former path in the volume. Bytes that are not UTF-8 are replaced.
    pub path: String,
    /// The folder in the volume below which it is kept, with that path.
    pub folder: String,
    pub size: u64,
    pub modified: Millis,
    pub fate: Fate,
}

/// What happens to a kept file if the owner wants the kept files back (files.md 8).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Fate {
    /// It returns to its path, which is free.
    Returns,
    /// It replaces an older version, which is then kept.
    Replaces,
    /// It stays kept, because its path or its folder has changed since the failover.
    Stays,
}
