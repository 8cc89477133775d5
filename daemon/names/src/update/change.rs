//! Decides which update turns the records on the server into the wanted ones.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use hickory_proto::rr::rdata::TXT;
use hickory_proto::rr::{DNSClass, Name, RData, Record, RecordType};
use verbund_model::HostName;

use super::marker::Marker;
use super::{Entry, Stamp};
use crate::wire::{self, address_data};

/// The records of a name on the server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Records {
    pub(super) host: HostName,
    /// The TXT records at the name of the marker.
    pub(super) texts: Vec<TXT>,
    /// Each address with its TTL.
    pub(super) addresses: BTreeMap<IpAddr, u32>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Plan {
    /// The server has the wanted records.
    Keep,
    Send(Change),
    /// A sender with this newer state has written the records.
    Newer(Stamp),
    /// The name belongs to another federation.
    Foreign,
}

/// The sections of an update.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    pub(super) prerequisites: Vec<Record>,
    pub(super) updates: Vec<Record>,
}

impl Records {
    fn marker(&self) -> Option<(&TXT, Marker)> {
        let [text] = self.texts.as_slice() else { return None };
        Some((text, Marker::parse(text)?))
    }

    /// Returns the addresses that Verbund may delete.
    fn owned(&self) -> BTreeSet<IpAddr> {
        match self.marker() {
            Some((_, Marker::Adopt)) => self.addresses.keys().copied().collect(),
            Some((_, Marker::Written { addresses, .. })) => addresses,
            None => BTreeSet::new(),
        }
    }

    /// Returns the addresses that somebody added to those of Verbund.
    pub(super) fn added_by_others(&self) -> BTreeSet<IpAddr> {
        let owned = self.owned();
        // Without own addresses, these may come from a wildcard. The prerequisites of the update
        // find real ones.
        self.addresses
            .keys()
            .filter(|address| !owned.is_empty() && !owned.contains(*address))
            .copied()
            .collect()
    }

    /// Returns what a sender with the state `stamp` must do. Without `entry`, the name is to be
    /// removed.
    #[must_use]
    pub fn plan(&self, stamp: &Stamp, entry: Option<&Entry>) -> Plan {
        let written = match self.marker() {
            Some((_, Marker::Written { stamp, epoch, .. })) => Some((stamp, epoch)),
            _ => None,
        };
        let owned = self.owned();

        match (written, entry) {
            (Some((theirs, _)), Some(_)) if theirs.federation != stamp.federation => Plan::Foreign,
            (Some((theirs, _)), None) if theirs.federation != stamp.federation => Plan::Keep,
            (Some((theirs, epoch)), Some(entry))
                if theirs.position() > stamp.position()
                    && !owned.is_disjoint(&entry.distrusted) =>
            {
                self.change(&theirs, epoch, &(&owned - &entry.distrusted), entry.ttl)
            }
            (Some((theirs, _)), _) if theirs.position() > stamp.position() => Plan::Newer(theirs),
            (Some((_, epoch)), None) if !owned.is_empty() => {
                self.change(stamp, epoch, &BTreeSet::new(), 0)
            }
            (_, None) => Plan::Keep,
            (_, Some(entry)) => {
                let wanted = &entry.addresses - &self.added_by_others();
                let is_recent = written.is_some_and(|(theirs, _)| {
                    theirs.position() >= (stamp.generation, entry.changed)
                });
                let is_there = |address: &IpAddr| self.addresses.get(address) == Some(&entry.ttl);
                if is_recent && owned == wanted && wanted.iter().all(is_there) {
                    return Plan::Keep;
                }
                self.change(stamp, entry.epoch, &wanted, entry.ttl)
            }
        }
    }

    fn change(&self, stamp: &Stamp, epoch: u64, wanted: &BTreeSet<IpAddr>, ttl: u32) -> Plan {
        let (host, marker, owned) =
            (wire::name(&self.host), Marker::name(&self.host), self.owned());
        // A marker has room for a thousand addresses, and a name has far fewer.
        let Some(text) = Marker::record(stamp, epoch, wanted) else { return Plan::Keep };

        let mut prerequisites = vec![match self.marker() {
            Some((old, _)) => Record::from_rdata(marker.clone(), 0, RData::TXT(old.clone())),
            None => absent(&marker, RecordType::ANY),
        }];
        if !wanted.is_empty() {
            // A server silently ignores addresses for an alias.
            prerequisites.push(absent(&host, RecordType::CNAME));
        }
        if owned.is_empty() {
            prerequisites.extend([absent(&host, RecordType::A), absent(&host, RecordType::AAAA)]);
        }

        let address =
            |address: &IpAddr, ttl| Record::from_rdata(host.clone(), ttl, address_data(*address));
        let mut updates: Vec<Record> =
            owned.iter().map(|old| in_class(address(old, 0), DNSClass::NONE)).collect();
        updates.extend(wanted.iter().map(|new| address(new, ttl)));
        updates.push(in_class(Record::update0(marker.clone(), 0, RecordType::TXT), DNSClass::ANY));
        updates.push(Record::from_rdata(marker, ttl, RData::TXT(text)));
        Plan::Send(Change { prerequisites, updates })
    }
}

/// Returns the prerequisite that `name` has no record of this type (RFC 2136, 2.4.3 and 2.4.5).
fn absent(name: &Name, kind: RecordType) -> Record {
    in_class(Record::update0(name.clone(), 0, kind), DNSClass::NONE)
}

/// In the update section, class NONE deletes one record, and class ANY deletes all of a type (RFC
/// 2136, 2.5).
fn in_class(mut record: Record, class: DNSClass) -> Record {
    record.dns_class = class;
    record
}
