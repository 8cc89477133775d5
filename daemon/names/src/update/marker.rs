//! The text of the TXT record `_verbund.HOST`.

use std::collections::BTreeSet;
use std::net::IpAddr;

use hickory_proto::rr::Name;
use hickory_proto::rr::rdata::TXT;
use verbund_model::HostName;

use super::Stamp;
use crate::wire;

/// The text with which an administrator hands the existing addresses of a name over to Verbund.
const ADOPT: &str = "adopt";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Marker {
    Adopt,
    Written { stamp: Stamp, epoch: u64, addresses: BTreeSet<IpAddr> },
}

impl Marker {
    /// Returns the name of the marker of `host`.
    pub fn name(host: &HostName) -> Name {
        // A `HostName` leaves room for this label.
        wire::name(host).prepend_label(&b"_verbund"[..]).unwrap_or_default()
    }

    /// Returns `None` if `record` is not a marker.
    pub fn parse(record: &TXT) -> Option<Self> {
        let mut strings = record.txt_data.iter().map(|bytes| std::str::from_utf8(bytes).ok());
        let first = strings.next()??;
        if first == ADOPT {
            return Some(Self::Adopt);
        }
        // Unknown fields are ignored, so that a later release can add some.
        let field = |name: &str| {
            first.split(' ').find_map(|field| field.strip_prefix(name)?.strip_prefix('='))
        };
        let stamp = Stamp {
            federation: field("federation")?.parse().ok()?,
            generation: field("generation")?.parse().ok()?,
            index: field("index")?.parse().ok()?,
        };
        let addresses = strings.map(|address| address?.parse().ok()).collect::<Option<_>>()?;
        Some(Self::Written { stamp, epoch: field("epoch")?.parse().ok()?, addresses })
    }

    /// Returns the record of [`Self::Written`].
    pub fn record(stamp: &Stamp, epoch: u64, addresses: &BTreeSet<IpAddr>) -> Option<TXT> {
        let Stamp { federation, generation, index } = stamp;
        let first =
            format!("federation={federation} generation={generation} index={index} epoch={epoch}");
        let strings = std::iter::once(first).chain(addresses.iter().map(IpAddr::to_string));
        TXT::try_new(strings.map(String::into_bytes)).ok()
    }
}
