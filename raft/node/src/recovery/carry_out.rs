//! Carries out a recovery in the store of its survivor, while no node runs over it.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use verbund_identity::{Directive, Envelope, Statement};
use verbund_machine::Entry;
use verbund_model::resource::{LogEnd, Recovery, SignedDirective};
use verbund_model::{Hash, NodeId};
use verbund_store::{
    Header, LogId, LogRecord, OpenError, Store, StoreFailure, StoreOptions, replace_file,
};

use super::restore::settle;
use crate::consensus::raft::log::{candidacy, term_of};
use crate::consensus::raft::{Body, Membership, Payload, codec};

#[derive(Debug, thiserror::Error)]
pub enum CarryOutError {
    /// The file with the accepted recovery is invalid.
    #[error(
        "cannot carry out the recovery in {path}: {why}; to continue in the old generation, remove the file"
    )]
    Pending { path: PathBuf, why: String },
    /// The store cannot be opened or handed over.
    #[error(transparent)]
    Store(#[from] OpenError),
    #[error(transparent)]
    Failed(#[from] StoreFailure),
    #[error("cannot read the log in {path}: {source}")]
    Log {
        /// The store's directory.
        path: PathBuf,
        source: StoreFailure,
    },
    /// This build cannot read an entry of the log.
    #[error(
        "cannot read entry {index} of the log in {path}: {why}; use the release that the node ran with, or a later one"
    )]
    Entry {
        /// The store's directory.
        path: PathBuf,
        /// The entry's index.
        index: u64,
        why: String,
    },
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: io::Error },
}

fn pending(dir: &Path) -> PathBuf {
    dir.join("recovery.json")
}

/// Writes a recovery to disk that this node has accepted, so that it is carried out.
pub(crate) fn write_pending(dir: &Path, signed: &SignedDirective) -> io::Result<()> {
    replace_file(&pending(dir), &serde_json::to_vec_pretty(signed)?, None)
}

/// Carries out the recovery that this store's node has accepted, if there is one. Appends the
/// founding entry to the whole log, which then continues under the founder's id. Returns that id,
/// even if this was done before. If the log has grown since the recovery was accepted, does
/// nothing, and the node continues in its old generation. That is safe, because other nodes do not
/// act on the recovery before the founding entry is applied.
///
/// No node may have the store open. `old` names the id under which the node ran. Can be repeated
/// after an interruption.
pub fn carry_out(dir: &Path, old: Header) -> Result<Option<NodeId>, CarryOutError> {
    let path = pending(dir);
    let bytes = match fs::read(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        read => read.map_err(|source| CarryOutError::Io { path: path.clone(), source })?,
    };

    let wrong = |why: String| CarryOutError::Pending { path: path.clone(), why };
    let signed: SignedDirective =
        serde_json::from_slice(&bytes).map_err(|error| wrong(error.to_string()))?;
    let directive =
        Directive::from_payload(&signed.payload.0).map_err(|error| wrong(error.to_string()))?;
    let recovery =
        directive.order.recovery().ok_or_else(|| wrong("it is not a recovery".to_owned()))?;

    let founder = Recovery::founder(directive.generation);
    if old.node == founder.0 {
        return Ok(None); // It was carried out, and the node runs under its new id.
    }
    let new = Header { node: founder.0, ..old };
    if Store::header_of(dir)? == Some(new) {
        settle(dir, new)?;
        return Ok(Some(founder));
    }

    let end = recovery.survivors_end().filter(|end| end.node.0 == old.node);
    let end = end.ok_or_else(|| {
        wrong(format!("it names another survivor than node {}", NodeId(old.node)))
    })?;
    let at = LogId { term: end.term, node: end.leader.0, index: end.index };
    let term = match term(dir, old, at, &Directive::hash_of(&signed))? {
        Prepared::Term(term) => term,
        Prepared::Moved(found) => {
            tracing::error!(wanted = %at, found,
                "log continued after the recovery was prepared; recovery not carried out, prepare it again");
            fs::rename(&path, path.with_extension("refused"))
                .map_err(|source| CarryOutError::Io { path, source })?;
            return Ok(None);
        }
    };

    let members = BTreeMap::from([(founder.0, ())]);
    let membership = Membership::new(vec![[founder.0].into()], members)
        .map_err(|error| wrong(error.to_string()))?;
    let body = Body::Founding { membership, directive: signed };
    let payload = codec::encode(&Payload { body, basis: at.index });
    let record = LogRecord { id: LogId { term, node: founder.0, index: at.index + 1 }, payload };
    let vote = candidacy(term, founder.0);

    Store::hand_over(dir, (old, new), &record, &vote, &StoreOptions::default())?;
    settle(dir, new)?;
    tracing::warn!(%founder, index = record.id.index,
        "recovery carried out; this node founds the next federation generation");
    Ok(Some(founder))
}

/// The term of the founding entry, on disk.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Decided {
    directive: Hash,
    term: u64,
}

enum Prepared {
    Term(u64),
    /// The log does not end where the recovery expects it, but at this entry.
    Moved(String),
}

/// Returns the founder's first term, which is above every term that this node has seen. It is
/// written to disk before the store changes, so that a repetition creates the same entry.
fn term(dir: &Path, old: Header, at: LogId, directive: &Hash) -> Result<Prepared, CarryOutError> {
    let path = dir.join("recovery.term");
    let decided =
        fs::read(&path).ok().and_then(|bytes| serde_json::from_slice::<Decided>(&bytes).ok());
    if let Some(decided) = decided.filter(|decided| decided.directive == *directive) {
        return Ok(Prepared::Term(decided.term));
    }
    let store = Store::open(dir, old, StoreOptions::default())?;
    let (last, vote) = (store.log().last()?, store.log().vote()?);
    store.close()?;
    if last != Some(at) {
        return Ok(Prepared::Moved(
            last.map_or_else(|| "nothing".to_owned(), |last| last.to_string()),
        ));
    }
    let voted = vote.as_deref().and_then(term_of).unwrap_or(0);
    let decided = Decided { directive: *directive, term: voted.max(at.term) + 1 };
    let written = serde_json::to_vec(&decided)
        .map_err(io::Error::from)
        .and_then(|b| replace_file(&path, &b, None));
    written.map_err(|source| CarryOutError::Io { path, source })?;
    Ok(Prepared::Term(decided.term))
}

/// An entry that the survivor's log lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LostEntry {
    pub index: u64,
    /// The leader's timestamp, or `None` for an entry without an author.
    pub stamp: Option<u64>,
    /// The request of its author.
    pub statement: Option<Statement>,
}

/// Returns the entries in the log of a stopped node that the survivor's log, which ends at `end`,
/// lacks. These entries were lost in the recovery.
///
/// They can have lower indexes than `end`, too. If the survivor has a long uncommitted end, the
/// entries of a later leader may have the same indexes.
pub fn lost_entries(
    dir: &Path,
    header: Header,
    end: &LogEnd,
) -> Result<Vec<LostEntry>, CarryOutError> {
    let store = Store::open(dir, header, StoreOptions::default())?;
    let mut lost = Vec::new();
    let mut next = first_beyond(&store, dir, end)?;

    loop {
        let records = read(&store, dir, next..u64::MAX)?;
        let Some(last) = records.last() else { break };
        next = last.id.index + 1;
        for record in &records {
            let payload = codec::decode(&record.payload).map_err(|error| CarryOutError::Entry {
                path: dir.to_owned(),
                index: record.id.index,
                why: error.to_string(),
            })?;
            let entry = match &payload.body {
                Body::Command(command) => Entry::from_bytes(&command.0).ok(),
                _ => None,
            };
            let statement =
                entry.as_ref().and_then(|entry| Envelope::from_bytes(&entry.envelope).ok());
            let statement =
                statement.and_then(|envelope| Statement::from_payload(&envelope.payload).ok());
            lost.push(LostEntry {
                index: record.id.index,
                stamp: entry.map(|entry| entry.stamp),
                statement,
            });
        }
    }

    store.close()?;
    Ok(lost)
}

/// Returns the first index from which on all entries are missing in the log that ends at `end`.
/// Terms never decrease along a log.
fn first_beyond(store: &Store, dir: &Path, end: &LogEnd) -> Result<u64, CarryOutError> {
    let last = store.log().last()?.map_or(0, |last| last.index);
    let mut first = end.index.min(last) + 1;
    while first > 0 {
        let before = read(store, dir, first - 1..first)?;
        if before.iter().all(|record| (record.id.term, record.id.node) <= (end.term, end.leader.0))
        {
            break;
        }
        first -= 1;
    }
    Ok(first)
}

fn read(store: &Store, dir: &Path, range: Range<u64>) -> Result<Vec<LogRecord>, CarryOutError> {
    let read = store.log().read(range, 4 * 1024 * 1024);
    read.map_err(|source| CarryOutError::Log { path: dir.to_owned(), source })
}
