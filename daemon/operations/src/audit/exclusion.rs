//! An exclusion as the verified audit log shows it: who ordered it and why, what it did, and what
//! became of the tasks that it left.
//!
//! No report of it is stored. The log is replayed: the state before the directive shows its impact,
//! and each later state shows what is done. The entry before that state shows who did it. So
//! everybody who has an export gets the same result.

use std::collections::BTreeSet;
use std::io::Read;

use verbund_audit::{Bad, Options, Report, Said, verify_state};
use verbund_identity::{Directive, Head, SignatureVerifier, SignedReceipt};
use verbund_machine::{AuditRecord, Impact, State};
use verbund_model::resource::{Cause, ChangeKind, CopyRole, Millis, PlacedCopy, Waiting};
use verbund_model::{
    Accepted, ClusterName, FindingName, Hash, Outcome, SecretName, TaskName, TicketName,
    WorkloadName,
};
use verbund_texts::{Lang, Localised};

use super::concerned;
use super::listing::{Author, Recorded};
use crate::members::exclusion::{Customers, Unchanged};

/// An exclusion, from its directive to the end of the audit log.
pub struct Exclusion {
    /// The result of the verification.
    pub record: Report,
    pub directive: Directive,
    /// The hash of the directive.
    pub hash: Hash,
    /// The signers, as they were registered then.
    pub signers: Vec<Author>,
    /// The required number of signatures, and the number of coordinators.
    pub needed: (u32, usize),
    /// When the directive was recorded.
    pub at: Millis,
    /// The head after the directive. Its index is the directive's place in the log.
    pub head: Head,
    pub impact: Impact,
    pub unchanged: Unchanged,
    /// Tasks that remained after it.
    pub matters: Vec<Matter>,
    /// Where the workloads that it moved are at the end of the log.
    pub locations: Vec<WorkloadLocation>,
    /// The state at the end of the log.
    end: State,
}

/// A task that remained after an exclusion.
pub struct Matter {
    pub what: What,
    /// The entry that completed it; `None` while it is open.
    pub done: Option<Done>,
}

/// The kind and the subject of a task that remains after an exclusion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum What {
    /// The excluded members know the values of a secret.
    Secret(WorkloadName, SecretName),
    /// The excluded members know a weakness of a site that stays.
    Finding(FindingName),
    /// The workload's own organisation may no longer change it.
    Orphan(WorkloadName),
    /// A workload had to move.
    Place(WorkloadName),
    /// An emergency change has to be reviewed.
    Change(TicketName, WorkloadName),
    /// Coordinators created a task for the exclusion, with this summary.
    Task(TaskName, String),
}

/// An entry of the audit log.
#[derive(Clone, Debug)]
pub struct Done {
    pub index: u64,
    pub at: Millis,
    pub author: Option<Author>,
    told: Localised,
}

impl Done {
    /// Returns what was done, in the reader's language. The text follows the author's name.
    #[must_use]
    pub fn told(&self) -> &str {
        if verbund_texts::lang() == Lang::De { &self.told.de } else { &self.told.en }
    }
}

pub struct WorkloadLocation {
    pub workload: WorkloadName,
    /// The clusters where it is active.
    pub active: BTreeSet<ClusterName>,
    pub waiting: Option<Waiting>,
}

/// Reads an export and returns the first exclusion in it for which `wanted` holds, if there is one.
/// Fails with the first error in the export.
pub fn read(
    export: impl Read,
    options: &Options,
    verifier: &dyn SignatureVerifier,
    wanted: &dyn Fn(&Directive, &Hash) -> bool,
) -> Result<Option<Exclusion>, Bad> {
    let mut watcher = Watcher { wanted, found: None, last: None };
    let (record, end) =
        verify_state(export, options, verifier, &mut |state, entry| watcher.visit(state, entry))?;
    watcher.look(&end);
    let Some(found) = watcher.found else { return Ok(None) };

    let ReplayedExclusion {
        directive,
        hash,
        signers,
        needed,
        at,
        impact,
        unchanged,
        matters,
        head,
    } = found;
    let locations = impact
        .workloads
        .iter()
        .filter_map(|moved| WorkloadLocation::of(&end, &moved.workload))
        .collect();
    // The watcher has seen the end state, so it has a head.
    let head = head.unwrap_or(record.head);

    Ok(Some(Exclusion {
        record,
        directive,
        hash,
        signers,
        needed,
        at,
        head,
        impact,
        unchanged,
        matters,
        locations,
        end,
    }))
}

impl Exclusion {
    /// Returns true if the receipt is for this directive and was signed by the node that it names.
    #[must_use]
    pub fn proves(&self, signed: &SignedReceipt, verifier: &dyn SignatureVerifier) -> bool {
        let receipt = &signed.receipt;
        let node = self.end.node(&receipt.node).filter(|node| node.value.site == receipt.site);
        let key = node.and_then(|node| self.end.key(&node.value.key));
        receipt.directive == self.hash
            && receipt.federation == self.record.federation
            && key.is_some_and(|key| {
                verifier.verify(&key.value.key, &receipt.message(), &signed.signature)
            })
    }
}

/// The exclusion, as far as the replayed part of the log shows it.
struct ReplayedExclusion {
    directive: Directive,
    hash: Hash,
    signers: Vec<Author>,
    needed: (u32, usize),
    at: Millis,
    impact: Impact,
    unchanged: Unchanged,
    matters: Vec<Matter>,
    head: Option<Head>,
}

struct Watcher<'a> {
    wanted: &'a dyn Fn(&Directive, &Hash) -> bool,
    found: Option<ReplayedExclusion>,
    /// The last entry since the directive.
    last: Option<Done>,
}

impl Watcher<'_> {
    fn visit(&mut self, state: &State, record: &AuditRecord) {
        self.look(state);
        if self.found.is_none() {
            self.found = self.order(state, record);
        }
        if self.found.is_some() {
            let (entry, told) = Recorded::of(state, record);
            self.last = Some(Done { index: entry.index, at: entry.at, author: entry.author, told });
        }
    }

    /// Returns the exclusion if this record puts it into force.
    fn order(&self, state: &State, record: &AuditRecord) -> Option<ReplayedExclusion> {
        let signed = concerned::directive(state, &Said::of(record))?;
        let directive = Directive::from_payload(&signed.payload.0).ok()?;
        let hash = Directive::hash_of(&signed);

        // The directive may still need signatures, or a coordinator may have signed it twice.
        let is_in_force =
            matches!(record.outcome, Some(Outcome::Accepted(Accepted::Changed { .. })));
        let counts = is_in_force && state.directive(&hash).is_none();
        if !counts || !directive.order.is_exclusion() || !(self.wanted)(&directive, &hash) {
            return None;
        }

        let impact = state.impact(&directive.order, record.time);
        let (nodes, sites) =
            (state.nodes().map(|node| &node.value), state.sites().map(|site| &site.value));
        let customers = Customers::of(&impact.organisations, state.orders().map(|one| &one.value));
        let unchanged =
            Unchanged::of(&impact, nodes, sites, state.keys().map(|key| &key.value), customers);
        let coordinators = &state.federation().value.coordinators;

        Some(ReplayedExclusion {
            signers: signed.signatures.iter().map(|one| Author::of(state, one.key)).collect(),
            needed: (coordinators.threshold, coordinators.keys.len()),
            at: record.time,
            matters: What::left_by(state, &impact)
                .map(|what| Matter { what, done: None })
                .collect(),
            head: None,
            directive,
            hash,
            impact,
            unchanged,
        })
    }

    /// Adds new matters, and marks those as done that the last entry has completed.
    fn look(&mut self, state: &State) {
        let (Some(found), Some(last)) = (&mut self.found, &self.last) else { return };
        found.head.get_or_insert_with(|| state.head());

        for moved in &found.impact.workloads {
            let Some(change) = What::change_of(state, &moved.workload) else { continue };
            if found.matters.iter().all(|matter| matter.what != change) {
                found.matters.push(Matter { what: change, done: None });
            }
        }

        for task in state.tasks().map(|task| &task.value) {
            let what = What::Task(task.name.clone(), task.summary.clone());
            if task.directive == Some(found.directive.number)
                && found.matters.iter().all(|matter| matter.what != what)
            {
                found.matters.push(Matter { what, done: None });
            }
        }

        for matter in found.matters.iter_mut().filter(|matter| matter.done.is_none()) {
            if !matter.what.is_open(state, &found.impact) {
                matter.done = Some(last.clone());
            }
        }
    }
}

impl What {
    /// Returns the tasks that remain after an exclusion. `state` is the state before it.
    fn left_by<'a>(state: &'a State, impact: &'a Impact) -> impl Iterator<Item = Self> + 'a {
        let known = |secret: &(WorkloadName, SecretName)| {
            impact.secrets.contains(&format!("{}.{}", secret.0, secret.1))
        };
        let secrets = state
            .secrets()
            .map(|secret| (secret.value.workload.clone(), secret.value.name.clone()));
        let places = impact.workloads.iter().map(|moved| Self::Place(moved.workload.clone()));
        places
            .chain(secrets.filter(known).map(|(workload, name)| Self::Secret(workload, name)))
            .chain(impact.findings.iter().cloned().map(Self::Finding))
            .chain(impact.orphaned.iter().cloned().map(Self::Orphan))
    }

    /// Returns the emergency change that moved a workload away from the excluded members, until the
    /// workload moves again.
    fn change_of(state: &State, workload: &WorkloadName) -> Option<Self> {
        let placement = &state.placement(workload)?.value;
        let change =
            state.change(&placement.change).filter(|_| placement.cause == Cause::Excluded)?;
        (change.value.kind == ChangeKind::Emergency)
            .then(|| Self::Change(change.value.name.clone(), workload.clone()))
    }

    fn is_open(&self, state: &State, impact: &Impact) -> bool {
        match self {
            Self::Secret(workload, name) => {
                let secret = state.secret(&(workload.clone(), name.clone()));
                secret.is_some_and(|secret| !secret.value.exposed.is_disjoint(&impact.sites))
            }
            Self::Finding(name) => state.finding(name).is_some(),
            Self::Orphan(name) => {
                let workload = state.workload(name).map(|workload| &workload.value);
                workload.is_some_and(|one| {
                    !one.deleting && impact.organisations.contains(&one.organisation)
                })
            }
            Self::Place(name) => state.placement(name).is_some_and(|placement| {
                // Workloads of later batches have not moved yet.
                let is_there = |copy: &PlacedCopy| {
                    let cluster = state.cluster(&copy.cluster);
                    cluster.is_some_and(|cluster| impact.sites.contains(&cluster.value.site))
                };
                let mut active =
                    placement.value.copies.iter().filter(|copy| copy.role == CopyRole::Active);
                placement.value.waiting.is_some() || active.any(is_there)
            }),
            // A task that was deleted or given another summary is no longer open.
            Self::Task(name, summary) => state
                .task(name)
                .is_some_and(|task| task.value.done.is_none() && task.value.summary == *summary),
            Self::Change(name, _) => state.change(name).is_some_and(|change| !change.value.closed),
        }
    }
}

impl WorkloadLocation {
    fn of(state: &State, workload: &WorkloadName) -> Option<Self> {
        let placement = &state.placement(workload)?.value;
        let active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let active = active.map(|copy| copy.cluster.clone()).collect();
        Some(Self { workload: workload.clone(), active, waiting: placement.waiting.clone() })
    }
}

#[cfg(test)]
mod tests;
