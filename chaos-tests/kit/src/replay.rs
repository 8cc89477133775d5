//! Applies an audit export again. This shows which entry moved which workload, and whether each
//! move had a recorded cause. Only `verbund audit verify` checks whether the export is *true*.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, bail, ensure};
use verbund_keys::AwsVerifier;
use verbund_machine::{LogEntry, Object, RecordedEntry, State};
use verbund_model::resource::{Cause, CopyRole, Millis, Mode, Placement, Verdict, VoterFinding};
use verbund_model::{ClusterName, NodeId, Outcome, WorkloadName};

use crate::audit::Parts;

/// The activation of a copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Move {
    /// Log index of the entry that activated it.
    pub index: u64,
    pub workload: WorkloadName,
    pub cluster: ClusterName,
    pub epoch: u64,
    /// Cause in the placement.
    pub cause: Cause,
    /// The log's time of the activation.
    pub time: Millis,
}

/// Results of applying an export again.
pub struct Replay {
    /// The state after the last record.
    pub state: State,
    /// All activations, in order.
    pub moves: Vec<Move>,
    /// Positions in `moves`, by workload.
    of: BTreeMap<WorkloadName, Vec<usize>>,
    /// All verdicts, by log index.
    pub verdicts: BTreeMap<u64, Verdict>,
}

impl Replay {
    /// Applies an export from the start. Fails if an outcome differs from the recorded one, if an
    /// exclusive workload has two active copies, or if an epoch decreases.
    pub fn of(export: &[u8]) -> Result<Self> {
        let parts = Parts::of(export)?;
        let state = State::from_genesis(parts.genesis()?)?;
        let mut replay =
            Self { state, moves: Vec::new(), of: BTreeMap::new(), verdicts: BTreeMap::new() };
        let mut epochs: BTreeMap<WorkloadName, u64> = BTreeMap::new();

        for record in parts.records()? {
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

            let applied = replay.state.apply(record.at, entry, &AwsVerifier);
            let index = record.at.index;
            // Records do not contain the text of a refusal.
            let outcomes = [&applied.outcome, &record.outcome]
                .map(|one| one.as_ref().map(Outcome::without_words));
            ensure!(outcomes[0] == outcomes[1], "entry {index} comes to {:?} now", applied.outcome);

            for event in applied.events {
                match event.object {
                    Object::Placement(held) => {
                        replay.note((index, record.time), &held.value, &mut epochs)?
                    }
                    Object::Verdict(held) => {
                        // Later changes only reduce the verdict.
                        replay
                            .verdicts
                            .entry(held.value.index)
                            .or_insert_with(|| held.value.clone());
                    }
                    _ => {}
                }
            }
        }
        Ok(replay)
    }

    fn note(
        &mut self,
        (index, time): (u64, Millis),
        placement: &Placement,
        epochs: &mut BTreeMap<WorkloadName, u64>,
    ) -> Result<()> {
        let name = &placement.workload;
        let before = epochs.insert(name.clone(), placement.epoch).unwrap_or(0);
        ensure!(
            placement.epoch >= before,
            "the epoch of {name} fell from {before} at entry {index}"
        );
        let active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let exclusive = self
            .state
            .workload(name)
            .is_some_and(|w| matches!(w.value.spec.mode, Mode::Exclusive { .. }));
        ensure!(
            !exclusive || active.clone().count() <= 1,
            "two active copies of {name} at entry {index}"
        );

        for copy in active.filter(|copy| copy.epoch > before) {
            self.of.entry(name.clone()).or_default().push(self.moves.len());
            self.moves.push(Move {
                index,
                workload: name.clone(),
                cluster: copy.cluster.clone(),
                epoch: copy.epoch,
                cause: placement.cause.clone(),
                time,
            });
        }
        Ok(())
    }

    /// Returns the activations of a workload, in order.
    pub fn moves_of(&self, workload: &str) -> impl Iterator<Item = &Move> + use<'_> {
        let name = WorkloadName::new(workload).ok();
        let places = name.and_then(|name| self.of.get(&name)).map_or(&[][..], Vec::as_slice);
        places.iter().map(|at| &self.moves[*at])
    }

    /// Returns the finding on which a move is based, if its cause is a verdict. Fails if the
    /// verdict is not recorded, or if too few distinct voters stated it.
    pub fn finding(&self, moved: &Move, voters: usize) -> Result<Option<&VoterFinding>> {
        let Cause::Verdict { index } = moved.cause else { return Ok(None) };
        let verdict = self
            .verdicts
            .get(&index)
            .with_context(|| format!("{moved:?} is based on a verdict that is not recorded"))?;
        ensure!(index <= moved.index, "{moved:?} came before its verdict");
        let mut by: Vec<NodeId> = verdict.by.iter().map(|signed| signed.node).collect();
        by.sort_unstable();
        by.dedup();
        if by.len() <= voters / 2 {
            bail!("verdict {index} has statements of {} of {voters} voters", by.len());
        }
        Ok(Some(&verdict.finding))
    }
}
