//! An exclusion as the verified audit log shows it: who ordered it and why, what it did, and what
//! became of the tasks that it left.
//!
//! No report of it is stored. The log is replayed: the state before the directive shows its impact,
//! and each later state shows what is done. The entry before that state shows who did it. So
//! everybody who has an export gets the same result.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

use verbund_audit::{Bad, Options, Report, Said, verify_state};
use verbund_identity::{Directive, Head, SignatureVerifier, SignedReceipt};
use verbund_machine::{AuditRecord, Impact, State};
use verbund_model::resource::{CopyRole, Millis, Waiting};
use verbund_model::{Accepted, ClusterName, Command, Hash, Outcome, WorkloadName, WrittenResource};
use verbund_texts::{Lang, Localised};

use super::concerned;
use super::listing::{Author, Recorded};
use crate::members::checklist::{Checklist, Excluded, Facts, Item};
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
    pub excluded: Excluded,
    /// Every item that its checklist has had.
    pub matters: Vec<Matter>,
    /// Where the workloads that it moved are at the end of the log.
    pub locations: Vec<WorkloadLocation>,
    /// The state at the end of the log.
    end: State,
}

/// An item that was on the exclusion's checklist.
pub struct Matter {
    /// The item as it was last open.
    pub item: Item,
    /// The entry that completed it; `None` while it is open.
    pub done: Option<Done>,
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
    let mut watcher = Watcher { wanted, found: None, last: None, is_due: false };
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
        excluded: Some(excluded),
    } = found
    else {
        return Ok(None);
    };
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
        excluded,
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
    excluded: Option<Excluded>,
}

struct Watcher<'a> {
    wanted: &'a dyn Fn(&Directive, &Hash) -> bool,
    found: Option<ReplayedExclusion>,
    /// The last entry since the directive.
    last: Option<Done>,
    /// True if that entry may have changed the checklist.
    is_due: bool,
}

impl Watcher<'_> {
    fn visit(&mut self, state: &State, record: &AuditRecord) {
        if self.is_due {
            self.look(state);
        }
        if self.found.is_none() {
            self.found = self.order(state, record);
        }
        if let Some(found) = &self.found {
            // Once all is done, only a new task is worth a look before the end of the log.
            let number = Some(found.directive.number);
            let is_open = found.matters.iter().any(|matter| matter.done.is_none());
            let sets_task = || {
                matches!(Said::of(record), Said::Command(_, command) if matches!(&*command,
                    Command::Apply { resource: WrittenResource::Task(task) } if task.directive == number))
            };
            self.is_due =
                found.head.is_none() || if is_open { may_end_an_item(record) } else { sets_task() };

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
        let customers = Customers::of(&impact, state.orders().map(|one| &one.value));
        let unchanged =
            Unchanged::of(&impact, nodes, sites, state.keys().map(|key| &key.value), customers);
        let coordinators = &state.federation().value.coordinators;

        Some(ReplayedExclusion {
            signers: signed.signatures.iter().map(|one| Author::of(state, one.key)).collect(),
            needed: (coordinators.threshold, coordinators.keys.len()),
            at: record.time,
            matters: Vec::new(),
            excluded: None,
            head: None,
            directive,
            hash,
            impact,
            unchanged,
        })
    }

    /// Adds the new items of the checklist, and marks those as done that the last entry has
    /// completed.
    fn look(&mut self, state: &State) {
        let (Some(found), Some(last)) = (&mut self.found, &self.last) else { return };
        found.head.get_or_insert_with(|| state.head());

        let facts = Facts::of(state);
        let Some(excluded) = facts.exclusions().iter().find(|one| one.hash == found.hash) else {
            return;
        };
        let items = Checklist::of(&facts, excluded).items;
        let ids: Vec<String> = items.iter().map(|item| item.id(excluded)).collect();
        let mut open: BTreeMap<&String, Item> = ids.iter().zip(items).collect();

        for matter in &mut found.matters {
            match open.remove(&matter.item.id(excluded)) {
                Some(item) => *matter = Matter { item, done: None },
                None => drop(matter.done.get_or_insert_with(|| last.clone())),
            }
        }
        let new = ids.iter().filter_map(|id| open.remove(id));
        found.matters.extend(new.map(|item| Matter { item, done: None }));
        found.excluded = Some(excluded.clone());
    }
}

/// Returns false for the frequent entries that end no item. Computing a checklist reads most of the
/// state, which is too slow for each entry of a long log.
fn may_end_an_item(record: &AuditRecord) -> bool {
    let Said::Command(_, command) = Said::of(record) else { return false };
    !matches!(
        *command,
        Command::OpenSession {}
            | Command::Observe { .. }
            | Command::UpdateObservation(_)
            | Command::ConfirmObservations { .. }
            | Command::ReportCopies { .. }
            | Command::ReportDatabase { .. }
            | Command::ReportStored(_)
    )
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
