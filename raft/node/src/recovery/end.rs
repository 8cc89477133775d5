//! The end of this node's log. Coordinators need its signature to prepare a recovery, and the
//! survivor compares it with the directive.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use verbund_identity::log_end_message;
use verbund_machine::{LogEntry, State};
use verbund_model::resource::{Der, LogEnd, SignedLogEnd};
use verbund_model::{NodeId, SiteName};
use verbund_store::LogStore;

use crate::consensus::raft::{Body, codec, to_machine};
use crate::local::{HeadSigner, Local};

/// The number of bytes of entries that are read together.
const PIECE: usize = 4 * 1024 * 1024;
/// How long a signature is reused. The request does not need a permission, so it must not cost a
/// signature each time.
const FRESH: Duration = Duration::from_secs(60);

/// Reads and signs the end of this node's log.
pub(crate) struct LogEndReader {
    pub(crate) local: Arc<Local>,
    pub(crate) log: LogStore,
    pub(crate) signer: Arc<dyn HeadSigner>,
    pub(crate) site: SiteName,
    pub(crate) signed: Mutex<Option<(Instant, SignedLogEnd)>>,
}

impl LogEndReader {
    /// Returns the state after the last entry of the log, committed or not, because a recovery
    /// keeps the whole log. Does not change the published state. Blocks on the disk. Fails if an
    /// entry cannot be read or applied.
    pub(crate) fn state(&self) -> Result<State, String> {
        let mut state = (*self.local.published.state()).clone();
        let last = self.log.last().map_err(|error| error.to_string())?.ok_or("the log is empty")?;

        let next = |state: &State| if state.entries() == 0 { 0 } else { state.applied().index + 1 };
        while next(&state) <= last.index {
            let records = self
                .log
                .read(next(&state)..last.index + 1, PIECE)
                .map_err(|error| error.to_string())?;
            if records.is_empty() {
                return Err(format!("the log has no entry {}", next(&state)));
            }
            for record in records {
                apply(&mut state, &record, &self.local)?;
            }
        }

        let applied = state.applied();
        if (applied.term, applied.node, applied.index) == (last.term, last.node, last.index) {
            Ok(state)
        } else {
            Err(format!(
                "the log changed while it was read; it ends at {last}, but was read up to {applied}"
            ))
        }
    }

    /// Returns the signed end of the log. Blocks on the disk and the key.
    pub(crate) fn signed(&self) -> Result<SignedLogEnd, String> {
        let state = self.state()?;
        let (applied, head) = (state.applied(), state.head());

        let mut held = self.signed.lock().unwrap_or_else(PoisonError::into_inner);
        let reach = (applied.term, NodeId(applied.node), applied.index);
        if let Some((since, signed)) = held.as_ref()
            && since.elapsed() < FRESH
            && signed.end.reach() == reach
        {
            return Ok(signed.clone());
        }

        let end = LogEnd {
            federation: self.local.federation,
            generation: self.local.generation,
            site: self.site.clone(),
            node: self.local.id,
            term: applied.term,
            leader: NodeId(applied.node),
            index: applied.index,
            chain: head.chain,
            state: head.state,
            at: self.local.clock.now(),
        };

        let signature = Der(self.signer.sign(&log_end_message(&end))?);
        let signed = SignedLogEnd { end, signature };
        *held = Some((Instant::now(), signed.clone()));
        Ok(signed)
    }
}

fn apply(
    state: &mut State,
    record: &verbund_store::LogRecord,
    local: &Local,
) -> Result<(), String> {
    let payload = codec::decode(&record.payload).map_err(|error| error.to_string())?;
    let at = verbund_machine::LogId {
        term: record.id.term,
        node: record.id.node,
        index: record.id.index,
    };
    let members;
    let entry = match &payload.body {
        Body::Blank => LogEntry::Blank,
        Body::Command(command) => LogEntry::Command(&command.0),
        Body::Membership(membership) => {
            members = to_machine(membership);
            LogEntry::Membership { membership: &members, basis: payload.basis }
        }
        Body::Founding { membership, directive } => {
            members = to_machine(membership);
            LogEntry::Founding { membership: &members, directive }
        }
    };

    match state.apply(at, entry, &*local.verifier).unknown_format {
        Some(format) if format > local.known_format() => Err(format!(
            "entry {} enables log format {format}, which this release does not support; update verbund",
            at.index
        )),
        _ => Ok(()),
    }
}
