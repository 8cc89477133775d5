//! Verifies an export. The result depends only on its bytes.
//!
//! The verifier trusts only the anchor. It replays every entry as a replica does, and so checks
//! each author's signature and rights again. Then it compares chain and state with the heads that
//! several sites signed:
//!
//! | manipulation | detected by |
//! |---|---|
//! | changed byte | the record's chain hash, its replay, the head's signature, or the last frame |
//! | missing record | the gap in the indexes |
//! | missing record, the rest renumbered and rehashed | the next head that another site signed |
//! | missing end | no last frame, or no majority for the last index; if it ends at a checkpoint: `at_least`, its age |
//! | history rewritten by one site | no head that a majority of sites signed |

mod error;

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::io::Read;

use verbund_identity::{
    BackupManifest, Genesis, Head, SignatureVerifier, SignedHead, SignedManifest, backup,
    is_fixed_form, key_id,
};
use verbund_machine::{AuditRecord, LogEntry, RecordedEntry, Restore, State};
use verbund_model::resource::Millis;
use verbund_model::{FederationId, Hash, KeyId, NodeId, SiteName};

use super::format::{
    END, Frame, FrameError, FrameReader, GENESIS, HEAD, MANIFEST, RECORD, SNAPSHOT, START,
    STATE_SIGNATURE,
};
use crate::{StateSignature, members_hash, state_digest};
use verbund_texts::t;

pub use error::Bad;

/// Conditions that the export must meet.
#[derive(Clone, Copy, Debug, Default)]
pub struct Options {
    /// The federation to which the export must belong.
    pub federation: Option<FederationId>,
    /// The index that the export must reach.
    pub at_least: Option<u64>,
}

/// The basis of the trust in an export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchored {
    /// The genesis document, whose hash is the federation's id.
    Genesis,
    /// A later state. Its head must come from an earlier verification.
    Head(Head),
}

/// The result of a successful verification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    pub federation: FederationId,
    pub name: SiteName,
    pub anchored: Anchored,
    /// Number of replayed records.
    pub records: u64,
    /// The head at the end of the export, which a majority of sites signed.
    pub head: Head,
    /// The log's time at the end of the export.
    pub time: Millis,
    /// Version of the crypto profile at the end of the export. Each entry was checked with the
    /// profile in force at its own index.
    pub crypto: u64,
    /// The sites that signed `head`.
    pub signed_by: BTreeSet<SiteName>,
    /// Number of active sites.
    pub sites: usize,
    /// Registered nodes that signed a different head although a majority agrees, each with the
    /// index. These nodes have diverged.
    pub dissent: Vec<(NodeId, u64)>,
    /// Present if the export is a backup.
    pub manifest: Option<BackupManifest>,
    /// True if it has no history, and a majority of sites signed the whole state instead.
    pub is_short: bool,
    /// The [`members_hash`] at the end. Only an export from the genesis proves it.
    pub members: Hash,
    /// The keys of active nodes that signed the manifest, or the state of a short backup.
    pub content_keys: BTreeSet<KeyId>,
}

/// Receives each record, with the state before it. The records are valid only if the verification
/// succeeds.
pub type Visit<'a> = &'a mut dyn FnMut(&State, &AuditRecord);

/// Verifies an export. Fails with the first error found.
pub fn verify(
    export: impl Read,
    options: &Options,
    verifier: &dyn SignatureVerifier,
) -> Result<Report, Bad> {
    verify_state(export, options, verifier, &mut |_, _| {}).map(|(report, _)| report)
}

/// Verifies an export, passes each record to `visit`, and also returns the state at the end. Fails
/// with the first error found.
pub fn verify_state(
    export: impl Read,
    options: &Options,
    verifier: &dyn SignatureVerifier,
    visit: Visit<'_>,
) -> Result<(Report, State), Bad> {
    let mut frames = open(export)?;
    let (state, federation) = genesis(next(&mut frames, None)?, options)?;
    let mut replay = Replay::new(state, federation, verifier);
    let mut frame = next(&mut frames, None)?;
    if frame.kind == START {
        frame = replay.restore(frame, &mut frames)?;
        frame = replay.state_signatures(frame, &mut frames)?;
    }
    replay.follow(frame, &mut frames, visit)?;
    replay.finish(options)
}

/// Verifies an export that continues a verified one. Returns the report and the state of both
/// together. Fails with the first error found.
pub fn verify_behind(
    export: impl Read,
    (before, state): (Report, State),
    verifier: &dyn SignatureVerifier,
    visit: Visit<'_>,
) -> Result<(Report, State), Bad> {
    let mut frames = open(export)?;
    let first = next(&mut frames, None)?;
    if first.kind != GENESIS || first.payload != state.genesis() {
        return Err(Bad::Genesis { reason: t!("why-other-state") });
    }
    let mut replay = Replay::new(state, before.federation, verifier);
    let frame = next(&mut frames, replay.last_record())?;
    replay.follow(frame, &mut frames, visit)?;
    let (more, state) = replay.finish(&Options::default())?;
    let dissent = [before.dissent, more.dissent].concat();
    Ok((
        Report {
            anchored: before.anchored,
            records: before.records + more.records,
            dissent,
            ..more
        },
        state,
    ))
}

fn open<R: Read>(export: R) -> Result<FrameReader<R>, Bad> {
    FrameReader::new(export).map_err(|e| Bad::Io { reason: e.to_string() })?.ok_or(Bad::NoExport)
}

fn next<R: Read>(frames: &mut FrameReader<R>, after: Option<u64>) -> Result<Frame, Bad> {
    frames.next().map_err(|error| match error {
        FrameError::End | FrameError::Cut => Bad::Cut { after },
        FrameError::Size(length) => Bad::FrameSize { length, after },
        FrameError::Io(error) => Bad::Io { reason: error.to_string() },
    })
}

fn genesis(frame: Frame, options: &Options) -> Result<(State, FederationId), Bad> {
    let wrong = |reason: String| Bad::Genesis { reason };
    if frame.kind != GENESIS {
        return Err(Bad::Frame { kind: frame.kind, after: None });
    }
    let (_, federation) = Genesis::from_bytes(&frame.payload).map_err(|e| wrong(e.to_string()))?;
    if let Some(wanted) = options.federation.filter(|wanted| *wanted != federation) {
        return Err(Bad::Federation { found: federation, wanted });
    }
    Ok((State::from_genesis(&frame.payload).map_err(|e| wrong(e.to_string()))?, federation))
}

/// Applies the entry of a record to the state. Returns `false` if the result is not this record.
pub fn carry_out(
    state: &mut State,
    record: &AuditRecord,
    verifier: &dyn SignatureVerifier,
) -> bool {
    let entry = match &record.entry {
        RecordedEntry::Blank => LogEntry::Blank,
        RecordedEntry::Membership { membership, basis } => {
            LogEntry::Membership { membership, basis: *basis }
        }
        RecordedEntry::Command(bytes) => LogEntry::Command(bytes),
        RecordedEntry::Founding { membership, directive } => {
            LogEntry::Founding { membership, directive }
        }
    };
    state.apply(record.at, entry, verifier).record == *record
}

/// The replayed state, and the sites that confirm it.
struct Replay<'a> {
    state: State,
    federation: FederationId,
    verifier: &'a dyn SignatureVerifier,
    anchored: Anchored,
    records: u64,
    /// The last index for which a majority of sites signed the replayed head.
    confirmed: u64,
    /// Sites that signed the head at the current index.
    signers: BTreeSet<SiteName>,
    /// Signed heads that differ from the replayed one: node, index, and `confirmed` at that time.
    dissent: Vec<(NodeId, u64, u64)>,
    manifest: Option<BackupManifest>,
    /// The digest of the state, if this is a short backup.
    digest: Option<Hash>,
    content_keys: BTreeSet<KeyId>,
}

impl<'a> Replay<'a> {
    fn new(state: State, federation: FederationId, verifier: &'a dyn SignatureVerifier) -> Self {
        let (signers, dissent) = (BTreeSet::new(), Vec::new());
        let (anchored, confirmed) = (Anchored::Genesis, state.applied().index);
        let manifest = None;
        Self {
            state,
            federation,
            verifier,
            anchored,
            records: 0,
            confirmed,
            signers,
            dissent,
            manifest,
            digest: None,
            content_keys: BTreeSet::new(),
        }
    }

    fn last_index(&self) -> u64 {
        self.state.head().index
    }

    /// Returns the index of the last record, or `None` before the first one.
    fn last_record(&self) -> Option<u64> {
        (self.state.entries() > 0).then(|| self.last_index())
    }

    fn next_record(&self) -> u64 {
        self.last_record().map_or(0, |last| last + 1)
    }

    /// Restores the state at which the export begins. Returns the frame after its snapshot.
    fn restore<R: Read>(
        &mut self,
        start: Frame,
        frames: &mut FrameReader<R>,
    ) -> Result<Frame, Bad> {
        let wrong = |reason: String| Bad::Start { reason };
        let Ok(head) = serde_json::from_slice::<Head>(&start.payload) else {
            return Err(Bad::Frame { kind: start.kind, after: None });
        };

        let mut restore = Restore::new();
        let behind = loop {
            let frame = next(frames, Some(head.index))?;
            if frame.kind != SNAPSHOT {
                break frame;
            }
            restore.push(&frame.payload).map_err(|e| wrong(e.to_string()))?;
        };
        let state = restore.finish().map_err(|e| wrong(e.to_string()))?;

        if state.genesis() != self.state.genesis() {
            return Err(wrong(t!("why-other-state")));
        }
        if state.head() != head || state.recompute_hash() != head.state {
            return Err(wrong(t!("why-head-state")));
        }

        self.state = state;
        self.anchored = Anchored::Head(head);
        self.confirmed = head.index;
        Ok(behind)
    }

    /// Checks the signatures of a short backup's state, if any. Returns the frame after them.
    fn state_signatures<R: Read>(
        &mut self,
        mut frame: Frame,
        frames: &mut FrameReader<R>,
    ) -> Result<Frame, Bad> {
        while frame.kind == STATE_SIGNATURE {
            let digest = *self.digest.get_or_insert_with(|| state_digest(&self.state));
            let signer = frame.payload.split_first_chunk().and_then(|(node, signature)| {
                let (node, signature) = (NodeId(u64::from_be_bytes(*node)), signature.to_vec());
                StateSignature { node, signature }.check(&self.state, &digest, self.verifier)
            });
            let (site, key) = signer.ok_or_else(|| Bad::Start { reason: t!("why-signature") })?;

            self.signers.insert(site);
            self.content_keys.insert(key);
            frame = next(frames, self.last_record())?;
        }

        if self.digest.is_some() && !self.has_majority() {
            let (signed, sites) = (self.signers.len(), self.active_sites().len());
            return Err(Bad::Start {
                reason: t!("why-few-signed", signed = signed, sites = sites),
            });
        }
        Ok(frame)
    }

    /// Replays the records and checks the heads, from this frame to the end.
    fn follow<R: Read>(
        &mut self,
        mut frame: Frame,
        frames: &mut FrameReader<R>,
        visit: Visit<'_>,
    ) -> Result<(), Bad> {
        loop {
            match frame.kind {
                // Only the end may follow a manifest.
                RECORD | HEAD | MANIFEST if self.manifest.is_some() => {
                    return Err(Bad::Frame { kind: frame.kind, after: self.last_record() });
                }
                // The signatures of a short backup cover nothing after its state.
                RECORD | HEAD if self.digest.is_some() => {
                    return Err(Bad::Frame { kind: frame.kind, after: self.last_record() });
                }
                RECORD => self.record(&frame.payload, visit)?,
                HEAD => self.head(&frame.payload)?,
                MANIFEST => self.manifest(&frame)?,
                END if frame.payload != frame.before.0 => {
                    return Err(Bad::End { after: self.last_record() });
                }
                END => {
                    return match frames.next() {
                        Err(FrameError::End) => Ok(()),
                        _ => Err(Bad::Trailing),
                    };
                }
                kind => return Err(Bad::Frame { kind, after: self.last_record() }),
            }
            frame = next(frames, self.last_record())?;
        }
    }

    fn record(&mut self, payload: &[u8], visit: Visit<'_>) -> Result<(), Bad> {
        self.confirm_index();
        let index = self.next_record();
        let bad = |reason: &str| Bad::Record { index, reason: reason.to_owned() };

        let (chain, bytes) = payload.split_at_checked(32).ok_or_else(|| bad(&t!("why-short")))?;
        let record = AuditRecord::from_bytes(bytes).map_err(|e| bad(&e.to_string()))?;
        // The first entry of a log may have index 0 or 1.
        let first = self.state.entries() == 0 && record.at.index <= 1;
        if record.at.index != index && !first {
            return Err(Bad::Missing { wanted: index, found: record.at.index });
        }

        let index = record.at.index;
        let bad = |reason: &str| Bad::Record { index, reason: reason.to_owned() };
        if record.to_bytes() != bytes {
            return Err(bad(&t!("why-form")));
        }
        if record.chain(&self.state.head().chain).0 != *chain {
            return Err(bad(&t!("why-hash")));
        }

        visit(&self.state, &record);
        if !carry_out(&mut self.state, &record, self.verifier) {
            return Err(bad(&t!("why-replay")));
        }
        self.records += 1;
        Ok(())
    }

    /// Notes whether a majority signed the current index, before the next record.
    fn confirm_index(&mut self) {
        if self.has_majority() {
            self.confirmed = self.last_index();
        }
        self.signers.clear();
    }

    /// Returns the sites that can sign. After a recovery, most sites have no node yet.
    fn active_sites(&self) -> BTreeSet<&SiteName> {
        self.state.active_nodes().map(|(_, site)| &site.value.name).collect()
    }

    fn has_majority(&self) -> bool {
        let active = self.active_sites();
        let signed = self.signers.iter().filter(|site| active.contains(site)).count();
        signed * 2 > active.len()
    }

    fn head(&mut self, payload: &[u8]) -> Result<(), Bad> {
        let index = self.last_index();
        let bad = |node, reason: &str| Bad::Head { node, index, reason: reason.to_owned() };
        let signed: SignedHead =
            serde_json::from_slice(payload).map_err(|e| bad(None, &e.to_string()))?;
        let node = Some(signed.node);
        if serde_json::to_vec(&signed).ok().as_deref() != Some(payload) {
            return Err(bad(node, &t!("why-form")));
        }

        let generation = self.state.federation().value.generation;
        if signed.federation != self.federation || signed.generation != generation {
            return Err(bad(node, &t!("why-generation")));
        }

        let known = self.state.node(&signed.node).ok_or_else(|| bad(node, &t!("why-no-node")))?;
        let key = self.state.key(&known.value.key).ok_or_else(|| bad(node, &t!("why-no-key")))?;
        if !self.verifier.verify(&key.value.key, &signed.signed_message(), &signed.signature) {
            return Err(bad(node, &t!("why-signature")));
        }

        // A node has signed this index, so the records up to it exist.
        if signed.head.index > index {
            let wanted = self.next_record();
            return Err(Bad::MissingBeforeHead { wanted, head: signed.head.index });
        }
        if signed.head.index < index {
            return Err(bad(node, &t!("why-index")));
        }

        let active = self.state.active_node(&signed.node).filter(|_| !key.value.revoked);
        if signed.head != self.state.head() {
            self.dissent.push((signed.node, index, self.confirmed));
        } else if let Some((_, site)) = active {
            self.signers.insert(site.value.name.clone());
        }
        Ok(())
    }

    /// Checks the manifest of a backup. A node must have signed it for exactly these bytes and the
    /// state that results from them.
    fn manifest(&mut self, frame: &Frame) -> Result<(), Bad> {
        let bad = |reason: String| Bad::Manifest { reason };
        // A changed byte can turn a frame of another kind into this one.
        let none = Bad::Frame { kind: frame.kind, after: self.last_record() };
        let signed: SignedManifest = serde_json::from_slice(&frame.payload).map_err(|_| none)?;
        if serde_json::to_vec(&signed).ok().as_deref() != Some(&frame.payload) {
            return Err(bad(t!("why-form")));
        }
        let SignedManifest { manifest, signature } = signed;
        if manifest.v != backup::SCHEMA {
            return Err(bad(t!(
                "why-manifest-version",
                found = manifest.v,
                known = backup::SCHEMA
            )));
        }

        let known = self.state.node(&manifest.node).filter(|node| node.value.site == manifest.site);
        let key = known
            .and_then(|known| self.state.key(&known.value.key))
            .filter(|key| !key.value.revoked);
        let key = &key.ok_or_else(|| bad(t!("why-no-node")))?.value.key;
        let holds = is_fixed_form(key.algorithm(), &signature.0)
            && self.verifier.verify(key, &manifest.message(), &signature.0);
        if !holds {
            return Err(bad(t!("why-signature")));
        }

        let generation = self.state.federation().value.generation;
        if (manifest.federation, manifest.generation) != (self.federation, generation) {
            return Err(bad(t!("why-generation")));
        }
        let here = (frame.at, frame.before, self.state.head(), self.state.time());
        if (manifest.bytes, manifest.sha256, manifest.head, manifest.time) != here {
            return Err(bad(t!("why-other-content")));
        }

        self.content_keys.extend(self.state.active_node(&manifest.node).map(|_| key_id(key)));
        self.manifest = Some(manifest);
        Ok(())
    }

    fn finish(self, options: &Options) -> Result<(Report, State), Bad> {
        let head = self.state.head();
        if !self.has_majority() {
            return Err(match self.dissent.first() {
                Some((node, index, confirmed)) => {
                    Bad::Rewritten { from: confirmed + 1, to: *index, node: *node }
                }
                None => Bad::Unsigned {
                    from: self.confirmed + 1,
                    to: head.index,
                    signed: self.signers.len(),
                    sites: self.active_sites().len(),
                },
            });
        }
        if let Some(wanted) = options.at_least.filter(|wanted| *wanted > head.index) {
            return Err(Bad::TooShort { ends: head.index, wanted });
        }

        let sites = self.active_sites().len();
        let report = Report {
            federation: self.federation,
            name: self.state.federation().value.name.clone(),
            anchored: self.anchored,
            records: self.records,
            head,
            time: self.state.time(),
            crypto: self.state.crypto_version(),
            signed_by: self.signers,
            sites,
            dissent: self.dissent.into_iter().map(|(node, index, _)| (node, index)).collect(),
            manifest: self.manifest,
            is_short: self.digest.is_some(),
            members: members_hash(&self.state),
            content_keys: self.content_keys,
        };
        Ok((report, self.state))
    }
}
