//! Coordinators switch on the log formats of later releases.

use verbund_identity::{Genesis, PureVerifier, sha256};
use verbund_machine::{FORMAT, LogEntry, Restore, RestoreError, State};
use verbund_model::resource::Action;
use verbund_model::{Accepted, Command, FederationId, Hash, Outcome, Refusal};

use crate::golden::{WrittenLog, founders};
use crate::support::build::at;
use crate::support::keys::Signer;

/// The log of a federation in which two coordinators decide.
struct Log {
    genesis: Vec<u8>,
    written: WrittenLog,
    first: Signer,
    second: Signer,
}

impl Log {
    /// Creates a log in which `format` is in force from the start.
    fn from_format(format: u32) -> Self {
        let genesis = Genesis { format, ..founders().genesis(2) }.to_bytes();
        let written = WrittenLog::new(FederationId(sha256(&genesis)));
        let mut log =
            Self { genesis, written, first: Signer::real384(1), second: Signer::real384(2) };
        log.written.push(&log.first, Command::OpenSession {});
        log.written.push(&log.second, Command::OpenSession {});
        log
    }

    fn propose(&mut self, format: u32) -> Hash {
        self.written.push(&self.first, propose(format))
    }

    fn approve(&mut self, subject: Hash) {
        self.written.push(&self.second, Command::Approve { subject });
    }

    fn switch_on(&mut self, format: u32) {
        let subject = self.propose(format);
        self.approve(subject);
    }
}

fn propose(format: u32) -> Command {
    Command::Propose { action: Action::SwitchOn { format } }
}

/// A replica of a release that knows formats up to `knows`. Like a node, it discards an entry that
/// switches on a later format.
struct Replica {
    knows: u32,
    state: State,
}

impl Replica {
    fn new(log: &Log, knows: u32) -> Self {
        Self { knows, state: State::from_genesis(&log.genesis).unwrap() }
    }

    /// Applies the new entries of the log, and returns the last outcome. Fails with the format at
    /// which the replica halts.
    fn replay(&mut self, log: &Log) -> Result<Outcome, u32> {
        let mut last = None;
        for (index, bytes) in (0..).zip(&log.written.entries).skip(self.state.entries() as usize) {
            let mut next = self.state.clone();
            last = next.apply(at(index), LogEntry::Command(bytes), &PureVerifier).outcome;
            if next.format() > self.knows {
                return Err(next.format());
            }
            self.state = next;
        }
        Ok(last.unwrap())
    }
}

/// Returns the last outcome and the format in force, as a replica sees them that knows every
/// format.
fn outcome(log: &Log) -> (Outcome, u32) {
    let mut replica = Replica::new(log, u32::MAX);
    let last = replica.replay(log).unwrap();
    (last, replica.state.format())
}

fn is_invalid(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Refused(Refusal::Invalid { .. }))
}

/// Released nodes accept only the next format, even if later releases know more.
#[test]
fn formats_1_to_5_accept_only_the_next() {
    for current in 1..=5 {
        for format in [0, current, current + 2, u32::MAX] {
            let mut log = Log::from_format(current);
            log.propose(format);
            assert!(is_invalid(&outcome(&log).0), "{format} after {current}");
        }
        let mut log = Log::from_format(current);
        log.switch_on(current + 1);
        assert_eq!(outcome(&log).1, current + 1);
    }
}

#[test]
fn format_6_accepts_any_later_one_in_one_approval() {
    for format in [7, 8, 20] {
        let mut log = Log::from_format(6);
        let subject = log.propose(format);
        assert_eq!(
            outcome(&log),
            (Outcome::Accepted(Accepted::Waiting { subject, have: 1, need: 2 }), 6)
        );
        log.approve(subject);
        assert_eq!(outcome(&log).1, format);
    }
}

#[test]
fn format_6_refuses_current_and_older_formats() {
    for format in [0, 5, 6] {
        let mut log = Log::from_format(6);
        log.propose(format);
        assert!(is_invalid(&outcome(&log).0), "{format}");
    }
}

#[test]
fn replica_halts_before_a_jump_to_an_unknown_format() {
    let mut log = Log::from_format(6);
    let subject = log.propose(8);
    let (mut old, mut new) = (Replica::new(&log, 7), Replica::new(&log, 8));
    old.replay(&log).unwrap();
    let before = old.state.head();
    log.approve(subject);
    log.propose(9);
    assert_eq!(old.replay(&log), Err(8));
    assert_eq!(
        (old.state.head(), old.state.format()),
        (before, 6),
        "a halted replica must keep its state"
    );

    new.replay(&log).unwrap();
    old.knows = 8;
    old.replay(&log).unwrap();
    assert_eq!(old.state.head(), new.state.head(), "an updated replica must continue");
}

#[test]
fn snapshot_after_a_jump_names_the_unknown_format() {
    let mut log = Log::from_format(FORMAT);
    log.switch_on(FORMAT + 2);
    let mut replica = Replica::new(&log, FORMAT + 2);
    replica.replay(&log).unwrap();
    let mut restore = Restore::new();
    replica.state.records().for_each(|record| restore.push(&record).unwrap());
    let error = restore.finish().unwrap_err();
    assert_eq!(error, RestoreError::SwitchedOn { found: FORMAT + 2, known: FORMAT });
}

#[test]
fn replay_from_the_start_gives_the_same_state() {
    let mut log = Log::from_format(4);
    let mut present = Replica::new(&log, 5);
    for format in [5, 6, 8, 9] {
        log.switch_on(format);
        present.knows = format;
        present.replay(&log).unwrap();
        assert_eq!(present.state.format(), format);
    }
    let mut late = Replica::new(&log, 9);
    late.replay(&log).unwrap();
    assert_eq!(late.state.head(), present.state.head());
    assert_eq!(
        Replica::new(&log, 5).replay(&log),
        Err(6),
        "a released node halts at the first format that it does not know"
    );
}

#[test]
fn lower_of_two_proposals_is_refused_after_the_higher() {
    let mut log = Log::from_format(6);
    let (lower, higher) = (log.propose(7), log.propose(8));
    log.approve(higher);
    log.approve(lower);
    let (last, format) = outcome(&log);
    assert!(is_invalid(&last) && format == 8, "{last:?}");
}

#[test]
fn higher_of_two_proposals_counts_after_the_lower() {
    let mut log = Log::from_format(6);
    let (lower, higher) = (log.propose(7), log.propose(8));
    log.approve(lower);
    assert_eq!(outcome(&log).1, 7);
    log.approve(higher);
    assert_eq!(outcome(&log).1, 8);
}

#[test]
fn repeated_approval_changes_nothing() {
    let mut log = Log::from_format(6);
    let subject = log.propose(8);
    log.written.push(&log.first, Command::Approve { subject });
    let (last, format) = outcome(&log);
    assert!(
        matches!(last, Outcome::Accepted(Accepted::Unchanged { .. })) && format == 6,
        "one coordinator counts once"
    );
    log.approve(subject);
    log.approve(subject);
    let (last, format) = outcome(&log);
    assert!(
        matches!(last, Outcome::Accepted(Accepted::Unchanged { .. })) && format == 8,
        "{last:?}"
    );
}

#[test]
fn proposal_and_approval_name_their_format() {
    let mut log = Log::from_format(6);
    let subject = log.propose(8);
    let mut replica = Replica::new(&log, 6);
    replica.replay(&log).unwrap();
    let state = &replica.state;
    assert_eq!(state.switches_on(&propose(7)), Some(7));
    assert_eq!(state.switches_on(&Command::Approve { subject }), Some(8));
    assert_eq!(state.switches_on(&Command::Approve { subject: Hash([0; 32]) }), None);
    assert_eq!(state.switches_on(&Command::ProveCoordinator {}), None);
}
