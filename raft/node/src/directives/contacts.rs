//! The sites with which a voter had contact before it stopped.
//!
//! A running voter keeps its vote when sites fall silent. A short restart must not take the vote
//! away, so afterwards the node does not wait for the sites that were silent already.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use verbund_model::resource::Millis;
use verbund_model::{NodeId, SiteName};
use verbund_store::{DiskWatch, Store, StoreFailure, Table, Tables};

use crate::integrity::HeadTracker;
use crate::local::Local;

const CONTACTS: Table<Record> = Table::new("contacts", 1);

/// The longest restart that counts as short.
const SHORT_RESTART: Millis = 15 * 60_000;
/// The age at which an unchanged record is written again.
const REFRESH: Millis = 60_000;
const LOOK: Duration = Duration::from_secs(1);
/// A node that has just started has not heard all running sites yet.
const SETTLE: Duration = Duration::from_secs(5);

#[derive(Clone, Serialize, Deserialize)]
struct Record {
    node: NodeId,
    time: Millis,
    /// The silent ones are listed, so that a site that was admitted later counts as a contact.
    silent: BTreeSet<SiteName>,
}

pub(crate) struct Contacts {
    local: Arc<Local>,
    head_tracker: Arc<HeadTracker>,
    tables: Tables,
    disk: Arc<DiskWatch>,
    last: Option<Record>,
}

impl Contacts {
    pub(crate) fn open(
        local: Arc<Local>,
        head_tracker: Arc<HeadTracker>,
        store: &Store,
    ) -> Result<Self, StoreFailure> {
        let rows = store.tables().rows(&CONTACTS)?.unwrap_or_default();
        let last = rows.into_iter().find_map(|row| row.value.ok());
        let (tables, disk) = (store.tables().clone(), store.disk().clone());
        Ok(Self { local, head_tracker, tables, disk, last })
    }

    /// Returns the sites that were silent before a short restart. Returns none after a long one.
    pub(crate) fn silent_before(&self) -> BTreeSet<SiteName> {
        let is_recent = |last: &Record| {
            last.node == self.local.id
                && last.time.abs_diff(self.local.start) <= SHORT_RESTART + REFRESH
        };
        self.last.clone().filter(is_recent).map(|last| last.silent).unwrap_or_default()
    }

    /// Keeps the record current. Runs until it is cancelled.
    pub(crate) async fn run(mut self) {
        while !self.local.participation.has_heard() {
            tokio::time::sleep(LOOK).await;
        }
        tokio::time::sleep(SETTLE).await;

        loop {
            let record = self.current();
            // If the disk is full, a failed write would stop the node.
            if self.is_due(&record) && !self.disk.is_full() {
                self.last = Some(record.clone());
                let tables = self.tables.clone();
                let write = move || tables.write(&CONTACTS, [("last", Some(&record))]);
                // A store that cannot write ends the process.
                let _ = tokio::task::spawn_blocking(write).await;
            }
            tokio::time::sleep(LOOK).await;
        }
    }

    fn current(&self) -> Record {
        let (state, node) = (self.local.published.state(), self.local.id);
        let mut silent = BTreeSet::new();

        if state.membership().0.voters().contains(&node) {
            silent.extend(state.active_nodes().map(|(node, _)| node.value.site.clone()));
            let answering = self.head_tracker.answering().into_iter().chain([node]);
            for answering in answering.filter_map(|node| state.node(&node)) {
                silent.remove(&answering.value.site);
            }
        }

        Record { node, time: self.local.clock.now(), silent }
    }

    /// While all sites answer, nothing is written.
    fn is_due(&self, record: &Record) -> bool {
        let has_silent = !record.silent.is_empty();
        self.last.as_ref().map_or(has_silent, |last| {
            last.silent != record.silent
                || (has_silent && last.time.abs_diff(record.time) >= REFRESH)
        })
    }
}
