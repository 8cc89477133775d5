//! Lists a part of a kind's resources, without reading the others.

use std::ops::Bound;
use std::sync::Arc;

use imbl::OrdSet;
use verbund_model::id::ResourceKey;
use verbund_model::resource::{ChangeTicket, Incident, Outage, SealedSecret, StoredData};
use verbund_model::view::Kind;
use verbund_model::{TicketName, WorkloadName};

use crate::object::{self, Fits, Object, Stored};
use crate::state::State;

/// A part of a kind's resources. For a kind that a variant does not name, it means all of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Among {
    All,
    /// The open changes, incidents or outages.
    Open,
    /// The changes, incidents, outages, secrets or stored data of a workload.
    Workload(WorkloadName),
    /// This number of closed changes, those that were created last. Finding them visits all changes.
    LatestClosed(usize),
}

impl State {
    /// As [`State::objects`], for those in a part of the resources that `fits` accepts.
    pub(crate) fn objects_among(
        &self,
        kind: Kind,
        (among, fits): (&Among, Fits<'_>),
        after: Option<&str>,
        limit: usize,
    ) -> Vec<Object> {
        let (index, page) = (&self.index, (after, limit, fits));

        match (kind, among) {
            (Kind::Change, Among::Open) => self.page::<ChangeTicket>(&index.open_changes, page),
            (Kind::Incident, Among::Open) => self.page::<Incident>(&index.all_open_incidents, page),
            (Kind::Outage, Among::Open) => self.page::<Outage>(&index.open_outages, page),
            (Kind::Outage, Among::Workload(name)) => {
                let keys = self.outages_of(name).map(|one| (name.clone(), one.number));
                self.page::<Outage>(&keys.collect(), page)
            }
            (Kind::Change, Among::LatestClosed(count)) => {
                self.page::<ChangeTicket>(&self.latest_closed(*count, fits), page)
            }
            (Kind::Change, Among::Workload(name)) => {
                self.page::<ChangeTicket>(&index.changes.of(name), page)
            }
            (Kind::Incident, Among::Workload(name)) => {
                self.page::<Incident>(&index.incidents.of(name), page)
            }
            (Kind::Secret, Among::Workload(name)) => {
                let keys = index.secrets.of(name).into_iter().map(|one| (name.clone(), one));
                self.page::<SealedSecret>(&keys.collect(), page)
            }
            (Kind::StoredData, Among::Workload(name)) => {
                let keys = index.stored_of.of(name).into_iter().map(|one| (name.clone(), one));
                self.page::<StoredData>(&keys.collect(), page)
            }
            _ => object::page(&self.tables, kind, (after, limit, fits)),
        }
    }

    #[must_use]
    pub fn has_open_incident(&self, workload: &WorkloadName) -> bool {
        let mut all = self.index.incidents.members(workload);
        all.any(|name| self.index.all_open_incidents.contains(name))
    }

    fn page<T: Stored>(
        &self,
        keys: &OrdSet<T::Key>,
        (after, limit, fits): (Option<&str>, usize, Fits<'_>),
    ) -> Vec<Object> {
        let from = match after.map(T::Key::parse) {
            None => Bound::Unbounded,
            Some(Some(key)) => Bound::Excluded(key),
            Some(None) => return Vec::new(),
        };

        let keys = keys.range::<_, T::Key>((from, Bound::Unbounded));
        let rows = keys.filter_map(|key| T::table(&self.tables).get(key));
        rows.map(|held| T::object(Arc::clone(held))).filter(fits).take(limit).collect()
    }

    fn latest_closed(&self, count: usize, fits: Fits<'_>) -> OrdSet<TicketName> {
        let closed =
            self.tables.changes.iter().map(|(_, held)| held).filter(|held| held.value.closed);
        let closed = closed.filter(|held| fits(&Object::Change(Arc::clone(held))));
        let mut closed: Vec<_> = closed.map(|held| (held.created, &held.value.name)).collect();
        closed.sort_unstable();
        closed.into_iter().rev().take(count).map(|(_, name)| name.clone()).collect()
    }
}
