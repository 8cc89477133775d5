//! Tracks whether the SIEM gets its audit records, for the status and for metrics.

use std::sync::{Arc, Mutex, PoisonError};

use verbund_api::status::Notice;
use verbund_config::Authority;
use verbund_model::resource::Millis;
use verbund_texts::t;

use crate::notice::notice;
use crate::syslog::SinkError;

/// Delay of the warning, in milliseconds. A collector that restarts is back earlier.
const GRACE_PERIOD: Millis = 60_000;

/// How far the SIEM has acknowledged the records, and why it does not accept more.
#[derive(Clone, Debug)]
pub struct Delivery {
    address: Authority,
    seen: Arc<Mutex<Seen>>,
}

#[derive(Debug, Default)]
struct Seen {
    acknowledged: Option<u64>,
    failing: Option<(Millis, SinkError)>,
}

impl Delivery {
    /// For the collector at `address`.
    pub fn new(address: Authority) -> Self {
        Self { address, seen: Arc::default() }
    }

    fn seen<T>(&self, change: impl FnOnce(&mut Seen) -> T) -> T {
        change(&mut self.seen.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Notes that everything after `index` is still to be sent, or to be sent again.
    pub fn resumes_after(&self, index: u64) {
        self.seen(|seen| seen.acknowledged = Some(index));
    }

    /// Notes that the collector's system acknowledged the records up to `index`.
    pub fn acknowledged(&self, index: u64) {
        self.seen(|seen| *seen = Seen { acknowledged: Some(index), failing: None });
    }

    /// Notes that the connection failed at `now`.
    pub fn failed(&self, error: SinkError, now: Millis) {
        self.seen(|seen| {
            let since = seen.failing.as_ref().map_or(now, |(since, _)| *since);
            seen.failing = Some((since, error));
        });
    }

    /// Returns how many of the records up to `newest` wait. `None` until the cursor was read.
    pub fn waiting(&self, newest: u64) -> Option<u64> {
        self.seen(|seen| seen.acknowledged.map(|index| newest.saturating_sub(index)))
    }

    /// Returns a warning if records wait and the collector has accepted none for a minute.
    pub fn warning(&self, newest: u64, now: Millis) -> Option<Notice> {
        if self.waiting(newest) == Some(0) {
            return None;
        }
        self.seen(|seen| {
            let (since, error) =
                seen.failing.as_ref().filter(|(since, _)| now >= since + GRACE_PERIOD)?;
            let address = self.address.to_string();
            Some(notice("siem-behind", *since, None, || {
                t!("notice-siem-behind", address = address.as_str(), reason = error.reason())
            }))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn delivery() -> Delivery {
        let delivery = Delivery::new(Authority { host: "siem".to_owned(), port: 6514 });
        delivery.resumes_after(5);
        delivery.failed(SinkError::Records("first".to_owned()), 1_000);
        delivery.failed(SinkError::Records("second".to_owned()), 9_000);
        delivery
    }

    #[test]
    fn warning_starts_after_a_minute() {
        let delivery = delivery();
        assert_eq!(delivery.warning(7, 60_999), None);
        let warning = delivery.warning(7, 61_000).unwrap();
        assert_eq!((warning.name.as_str(), warning.since), ("siem-behind", 1_000));
        for text in [&warning.message.de, &warning.message.en] {
            assert!(text.contains("siem:6514") && text.contains("second"), "{text}");
        }
    }

    #[test]
    fn warning_ends_with_an_acknowledgement() {
        let delivery = delivery();
        assert_eq!(delivery.waiting(7), Some(2));
        delivery.acknowledged(6);
        assert_eq!((delivery.warning(7, 99_000), delivery.waiting(7)), (None, Some(1)));
    }

    #[test]
    fn failure_without_waiting_records_gives_no_warning() {
        assert_eq!(delivery().warning(5, 99_000), None);
    }
}
