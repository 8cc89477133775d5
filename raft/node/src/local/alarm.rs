//! Alarms for operators. Some of them stop writes, or the node, until an operator clears them.

use std::collections::VecDeque;
use std::fs;
use std::io;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

use serde::{Deserialize, Serialize};
use verbund_identity::{Head, SignedHead};
use verbund_model::NodeId;
use verbund_model::resource::Millis;
use verbund_store::replace_file;

/// The maximum number of alarms in memory. The oldest are dropped first, except those that are also
/// on disk.
const KEPT: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Process {
    /// When it started, by its own clock. Identifies it among the processes of its node.
    pub start: Millis,
    /// The address from which it calls.
    pub address: IpAddr,
}

/// An alarm, with the evidence if there is any.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "kebab-case", rename_all_fields = "camelCase", tag = "alarm")]
pub enum Alarm {
    /// A leader appended an entry that no registered author signed. Replicas refused it.
    #[error("{what}")]
    UnauthorisedEntry {
        index: u64,
        leader: NodeId,
        /// The reason, as the state machine words it.
        what: String,
    },
    /// A node submitted a command whose cause does not exist. An honest node never does that.
    /// Replicas refused the command.
    #[error("{what}")]
    FalseCause {
        index: u64,
        leader: NodeId,
        /// The node that signed the command.
        author: NodeId,
        /// The reason, as the state machine words it.
        what: String,
    },
    /// The coordinators issued two directives with the same number. Both apply.
    #[error("{what}")]
    ForkedDirectives {
        /// The index of the entry with the second directive.
        index: u64,
        /// The number of both directives.
        number: u64,
        /// The reason, as the state machine words it.
        what: String,
    },
    /// A leader proposed Raft members that do not follow from the state. This node rejected the
    /// entry.
    #[error(
        "node {leader} proposed Raft members at index {index} that do not follow from the state: {why}. The entry was \
         rejected; examine that node"
    )]
    ForgedMembership {
        leader: NodeId,
        index: u64,
        /// The difference between the expected and the proposed members.
        why: String,
    },
    /// A node's clock is far ahead. Its entries are rejected, and it resigns if it leads.
    #[error(
        "the clock of node {node} is {ahead} ms ahead of the clock of node {seen_by}; check the time source of node \
         {node}"
    )]
    ClockAhead {
        /// The node with the fast clock.
        node: NodeId,
        /// The difference in milliseconds.
        ahead: Millis,
        /// The node whose clock was compared.
        seen_by: NodeId,
    },
    /// Two voters have different histories. Writes stop until an operator clears the alarm.
    #[error(
        "the federation has forked: nodes {one} and {other} have different histories at index {index}. Writes are \
         stopped. Find the node whose history is wrong and stop it, then run \"verbund node clear-alarms\" on each of \
         the others",
        one = .one.node, other = .other.node
    )]
    Fork {
        /// The index at which they differ.
        index: u64,
        one: Box<SignedHead>,
        other: Box<SignedHead>,
    },
    /// This node has no vote, and its history differs from that of the voters. It halts, and the
    /// others continue.
    #[error(
        "this node's history at index {} differs from that of a majority of voters ({}). The node has halted; replace \
         it by a new one",
        own.index, list(voters)
    )]
    Diverged {
        own: Head,
        /// The voters whose histories differ from this node's.
        voters: Vec<NodeId>,
    },
    /// A node without a vote has a different history from this one.
    #[error(
        "node {node}, which has no vote, has a different history from this node at index {index}; replace it by a new \
         one"
    )]
    LearnerDiffers { node: NodeId, index: u64 },
    /// A node signed two different heads for one index, which proves that it is compromised.
    #[error(
        "node {node} signed two different heads for index {index}. It is compromised, or its key was stolen; exclude \
         its site",
        node = .one.node, index = .one.head.index
    )]
    Equivocation { one: Box<SignedHead>, other: Box<SignedHead> },
    /// `from` sent a log head in the name of `node`, with an invalid signature.
    #[error(
        "node {from} sent a head of node {node} with an invalid signature; examine node {from}"
    )]
    ForgedHead {
        /// The node that sent it.
        from: NodeId,
        /// The node named in it.
        node: NodeId,
    },
    /// The federation enabled a log format that this build does not support. The node halts before
    /// that entry, and continues from there after an update.
    #[error(
        "entry {index} enabled log format {format} in this federation, but this daemon supports only formats up to \
         {known}; update it and start it again"
    )]
    UnknownFormat {
        /// The index of the entry. Neither it nor any later entry was applied.
        index: u64,
        format: u32,
        /// The latest format that this build supports.
        known: u32,
    },
    #[error(
        "two processes run as node {node}, at {} and at {}. One of them uses a copy of the data directory; stop it and \
         delete the copy",
        first.address, second.address
    )]
    RunsTwice {
        node: NodeId,
        /// The process that started earlier.
        first: Process,
        /// The process that started later.
        second: Process,
    },
    /// The disk is nearly full, so this node refuses writes.
    #[error(
        "the disk of this node is nearly full ({free} bytes free), so writes are refused; free some space"
    )]
    LowDisk { free: u64 },
}

fn list(nodes: &[NodeId]) -> String {
    nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

impl Alarm {
    /// Returns a stable name for metrics and tests.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        match self {
            Self::UnauthorisedEntry { .. } => "unauthorised-entry",
            Self::FalseCause { .. } => "false-cause",
            Self::ForkedDirectives { .. } => "forked-directives",
            Self::ForgedMembership { .. } => "forged-membership",
            Self::ClockAhead { .. } => "clock-ahead",
            Self::Fork { .. } => "fork",
            Self::Diverged { .. } => "diverged",
            Self::LearnerDiffers { .. } => "learner-differs",
            Self::Equivocation { .. } => "equivocation",
            Self::ForgedHead { .. } => "forged-head",
            Self::UnknownFormat { .. } => "unknown-format",
            Self::RunsTwice { .. } => "runs-twice",
            Self::LowDisk { .. } => "low-disk",
        }
    }

    const fn is_kept_on_disk(&self) -> bool {
        matches!(self, Self::Fork { .. } | Self::Diverged { .. } | Self::Equivocation { .. })
    }

    /// Returns true if both alarms report the same problem. Then only one of them is raised.
    fn is_same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::ClockAhead { node: a, .. }, Self::ClockAhead { node: b, .. })
            | (Self::LearnerDiffers { node: a, .. }, Self::LearnerDiffers { node: b, .. })
            | (Self::ForgedHead { from: a, .. }, Self::ForgedHead { from: b, .. }) => a == b,
            (Self::LowDisk { .. }, Self::LowDisk { .. })
            | (Self::Diverged { .. }, Self::Diverged { .. }) => true,
            (Self::Equivocation { one: a, .. }, Self::Equivocation { one: b, .. }) => {
                a.node == b.node
            }
            (Self::Fork { one: a, other: b, .. }, Self::Fork { one: c, other: d, .. }) => {
                (a.node, b.node) == (c.node, d.node) || (a.node, b.node) == (d.node, c.node)
            }
            (
                Self::ForgedMembership { leader: a, index: i, .. },
                Self::ForgedMembership { leader: b, index: j, .. },
            ) => (a, i) == (b, j),
            _ => self == other,
        }
    }
}

/// An alarm, and when it occurred.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaisedAlarm {
    #[serde(flatten)]
    pub alarm: Alarm,
    /// When this node first raised it, by its own clock.
    pub since: Millis,
    /// How often it occurred.
    pub times: u64,
    /// When it last occurred, by this node's clock.
    #[serde(default)]
    pub last: Millis,
}

/// The name of a file in the alarms directory. An operator creates it to clear the alarms, and the
/// node removes it afterwards.
const REQUEST: &str = "clear";

/// The alarms that a node keeps across restarts. Commands on its machine read them from disk,
/// whether the node runs or not.
#[derive(Debug)]
pub struct KeptAlarms {
    dir: PathBuf,
}

impl KeptAlarms {
    /// Returns the alarms of the node whose store is in `store`.
    #[must_use]
    pub fn of(store: &Path) -> Self {
        Self { dir: directory(store) }
    }

    /// Fails if a file cannot be read.
    pub fn all(&self) -> io::Result<Vec<RaisedAlarm>> {
        files(&self.dir)?.iter().map(|path| Ok(serde_json::from_slice(&fs::read(path)?)?)).collect()
    }

    /// Asks the node to clear the alarms. It does so within a second if it runs, or when it starts.
    pub fn ask_to_clear(&self) -> io::Result<()> {
        fs::write(self.dir.join(REQUEST), b"")?;
        fs::File::open(&self.dir)?.sync_all()
    }

    /// Returns true if the node has cleared the alarms.
    #[must_use]
    pub fn is_done(&self) -> bool {
        matches!(fs::exists(self.dir.join(REQUEST)), Ok(false))
    }
}

/// Returns the directory in which a store keeps alarms.
pub(crate) fn directory(store: &Path) -> PathBuf {
    store.join("alarms")
}

fn files(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir)? {
        found.push(entry?.path());
    }
    found.retain(|path| path.extension().is_some_and(|extension| extension == "json"));
    found.sort_unstable();
    Ok(found)
}

fn is_asked(dir: &Path) -> bool {
    matches!(fs::exists(dir.join(REQUEST)), Ok(true))
}

/// Keeps the files under another extension, as evidence. The request is removed last, so that an
/// interrupted attempt is repeated.
fn set_aside(dir: &Path) -> io::Result<()> {
    for path in files(dir)? {
        fs::rename(&path, path.with_extension("cleared"))?;
    }
    fs::File::open(dir)?.sync_all()?;
    match fs::remove_file(dir.join(REQUEST)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// The alarms of a node. Forks, divergence and equivocation survive restarts. They are files,
/// because a running node locks the store's tables, and operators must be able to read the alarms
/// meanwhile.
#[derive(Debug)]
pub(crate) struct Alarms {
    dir: PathBuf,
    raised: Mutex<VecDeque<RaisedAlarm>>,
    writes_stopped: AtomicBool,
    halted: AtomicBool,
}

impl Alarms {
    /// Opens the directory, creates it if necessary, and loads the alarms of earlier runs. Fails if
    /// a file cannot be read, because that alarm may be one that stops the node.
    pub(crate) fn open(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        if is_asked(dir) {
            set_aside(dir)?;
        }
        let raised = VecDeque::from(KeptAlarms { dir: dir.to_path_buf() }.all()?);
        let alarms = Self {
            dir: dir.to_path_buf(),
            raised: Mutex::default(),
            writes_stopped: AtomicBool::new(false),
            halted: AtomicBool::new(false),
        };
        raised.iter().for_each(|known| alarms.take_effect(&known.alarm));
        *alarms.raised.lock().unwrap_or_else(PoisonError::into_inner) = raised;
        Ok(alarms)
    }

    fn take_effect(&self, alarm: &Alarm) {
        match alarm {
            Alarm::Fork { .. } => self.writes_stopped.store(true, Ordering::SeqCst),
            Alarm::Diverged { .. } => self.halted.store(true, Ordering::SeqCst),
            _ => {}
        }
    }

    /// Raises an alarm, or counts it if it is already known. Returns true if it is new.
    pub(crate) fn raise(&self, alarm: Alarm, now: Millis) -> bool {
        // Do this first, even if the disk fails.
        self.take_effect(&alarm);

        let mut raised = self.raised.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = raised.iter_mut().find(|known| known.alarm.is_same(&alarm)) {
            (known.times, known.last) = (known.times + 1, now);
            return false;
        }

        tracing::error!(alarm = alarm.name(), "{alarm}");
        let known = RaisedAlarm { alarm, since: now, times: 1, last: now };
        if known.alarm.is_kept_on_disk()
            && let Err(error) = self.keep(&known, raised.len())
        {
            tracing::error!(%error, dir = %self.dir.display(),
                "cannot write an alarm to disk; it is lost at the next restart");
        }

        raised.push_back(known);
        if raised.len() > KEPT
            && let Some(at) = raised.iter().position(|known| !known.alarm.is_kept_on_disk())
        {
            raised.remove(at);
        }
        true
    }

    fn keep(&self, known: &RaisedAlarm, number: usize) -> io::Result<()> {
        let name = format!("{}-{}-{number}.json", known.alarm.name(), known.since);
        replace_file(&self.dir.join(name), &serde_json::to_vec_pretty(known)?, None)
    }

    pub(crate) fn all(&self) -> Vec<RaisedAlarm> {
        self.raised.lock().unwrap_or_else(PoisonError::into_inner).iter().cloned().collect()
    }

    /// Returns true if there is a fork, so writes must be refused.
    pub(crate) fn writes_stopped(&self) -> bool {
        self.writes_stopped.load(Ordering::SeqCst)
    }

    /// Returns true if this node must not take part.
    pub(crate) fn halted(&self) -> bool {
        self.halted.load(Ordering::SeqCst)
    }

    pub(crate) fn are_to_be_cleared(&self) -> bool {
        is_asked(&self.dir)
    }

    /// Clears all alarms at an operator's request. If that fails, all of them remain.
    pub(crate) fn clear(&self) -> io::Result<()> {
        let mut raised = self.raised.lock().unwrap_or_else(PoisonError::into_inner);
        set_aside(&self.dir)?;
        raised.clear();
        self.writes_stopped.store(false, Ordering::SeqCst);
        self.halted.store(false, Ordering::SeqCst);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_model::{FederationId, Hash};

    fn head(node: u64, byte: u8) -> Box<SignedHead> {
        Box::new(SignedHead {
            federation: FederationId(Hash([1; 32])),
            generation: 0,
            head: Head { index: 5, chain: Hash([byte; 32]), state: Hash([0; 32]) },
            node: NodeId(node),
            signature: vec![1],
        })
    }

    #[test]
    fn fork_alarm_survives_restarts_until_cleared() {
        let dir = tempfile::tempdir().unwrap();
        let fork = Alarm::Fork { index: 5, one: head(1, 1), other: head(2, 2) };
        let alarms = Alarms::open(dir.path()).unwrap();
        assert!(!alarms.writes_stopped());
        assert!(alarms.raise(fork.clone(), 10));
        assert!(!alarms.raise(Alarm::Fork { index: 9, one: head(2, 2), other: head(1, 3) }, 11));
        assert!(alarms.writes_stopped() && !alarms.halted());
        drop(alarms);
        let again = Alarms::open(dir.path()).unwrap();
        assert!(again.writes_stopped());
        assert_eq!(again.all()[0].alarm, fork);
        again.clear().unwrap();
        assert!(!again.writes_stopped());
        assert!(!Alarms::open(dir.path()).unwrap().writes_stopped());
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1, "the evidence must stay on disk");
    }

    #[test]
    fn alarms_are_cleared_at_the_next_start() {
        let store = tempfile::tempdir().unwrap();
        let dir = directory(store.path());
        let fork = Alarm::Fork { index: 5, one: head(1, 1), other: head(2, 2) };
        Alarms::open(&dir).unwrap().raise(fork.clone(), 10);
        let kept = KeptAlarms::of(store.path());
        assert_eq!(kept.all().unwrap()[0].alarm, fork);
        kept.ask_to_clear().unwrap();
        assert!(!kept.is_done());
        let alarms = Alarms::open(&dir).unwrap();
        assert!(!alarms.writes_stopped() && alarms.all().is_empty());
        assert!(kept.is_done() && kept.all().unwrap().is_empty());
        // An alarm after that counts again.
        alarms.raise(fork, 11);
        assert!(Alarms::open(&dir).unwrap().writes_stopped());
    }

    #[test]
    fn unreadable_alarm_prevents_the_start() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("fork-1-0.json"), b"{").unwrap();
        assert!(Alarms::open(dir.path()).is_err());
    }

    #[test]
    fn number_of_alarms_is_limited() {
        let dir = tempfile::tempdir().unwrap();
        let alarms = Alarms::open(dir.path()).unwrap();
        alarms.raise(Alarm::Equivocation { one: head(1, 1), other: head(1, 2) }, 0);
        for index in 0..1000 {
            alarms.raise(
                Alarm::UnauthorisedEntry { index, leader: NodeId(1), what: String::new() },
                index,
            );
        }
        assert_eq!(alarms.all().len(), KEPT);
        assert_eq!(alarms.all()[0].alarm.name(), "equivocation");
    }
}
