//! Keeps the names of one zone up to date on its server: sends changes, retries, and checks the
//! records now and then.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use hickory_proto::op::ResponseCode;
use verbund_config::UpdateKey;
use verbund_model::HostName;
use verbund_texts::Lang;
use verbund_tls::Backoff;

use super::{Entry, Fault, Plan, Primary, Stamp};

/// Interval at which unchanged names are checked, in case the server was restored or edited.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// The delays before retries.
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(500), Duration::from_secs(10));
/// Names in one round. A new change waits for at most that many checks.
const ROUND: usize = 32;
/// Attempts for one name in a round. Another sender that was faster costs one.
const ATTEMPTS: usize = 4;

pub struct Publisher {
    zone: HostName,
    server: String,
    key: UpdateKey,
    names: BTreeMap<HostName, Tracked>,
}

struct Tracked {
    /// `None` if the name is to be removed.
    entry: Option<Entry>,
    /// Time of the next attempt. `None` after a change, which comes before all checks and retries.
    due: Option<Instant>,
    backoff: Backoff,
    fault: Option<Fault>,
    /// The marker that was newer than the state in the last round.
    newer: Option<Stamp>,
}

impl Tracked {
    fn is_between_copies(&self) -> bool {
        self.entry.as_ref().is_some_and(|entry| entry.addresses.is_empty() && !entry.withdraws)
    }

    fn is_due(&self, now: Instant) -> bool {
        !self.is_between_copies() && self.due.is_none_or(|due| due <= now)
    }
}

/// The numbers of one round.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sent {
    /// Updates that the server accepted.
    pub accepted: u64,
    pub failed: u64,
}

/// The names of a zone that are not up to date.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub names: usize,
    /// The reason for the first of them.
    pub fault: Fault,
}

enum Outcome {
    Done,
    Newer(Stamp),
}

impl Publisher {
    /// `server` is `host:port`.
    #[must_use]
    pub const fn new(zone: HostName, server: String, key: UpdateKey) -> Self {
        Self { zone, server, key, names: BTreeMap::new() }
    }

    /// Sets all names that the zone should have. Names that are no longer among them will be
    /// removed.
    pub fn want(&mut self, mut entries: BTreeMap<HostName, Entry>) {
        for (host, tracked) in &mut self.names {
            let entry = entries.remove(host);
            if entry != tracked.entry {
                (tracked.entry, tracked.due, tracked.backoff) = (entry, None, BACKOFF);
            }
            if tracked.is_between_copies() {
                tracked.fault = None;
            }
        }
        let new = |entry| Tracked {
            entry: Some(entry),
            due: None,
            backoff: BACKOFF,
            fault: None,
            newer: None,
        };
        self.names.extend(entries.into_iter().map(|(host, entry)| (host, new(entry))));
    }

    /// Forgets the names for which `keep` returns false. Their records stay on the server.
    pub fn retain(&mut self, keep: impl Fn(&HostName) -> bool) {
        self.names.retain(|host, _| keep(host));
    }

    /// Returns true if [`Self::round`] has work to do.
    #[must_use]
    pub fn is_due(&self, now: Instant) -> bool {
        self.names.values().any(|tracked| tracked.is_due(now))
    }

    #[must_use]
    pub fn failure(&self) -> Option<Failure> {
        let mut faults = self.names.values().filter_map(|tracked| tracked.fault.as_ref());
        let fault = faults.next()?.clone();
        Some(Failure { names: 1 + faults.count(), fault })
    }

    /// Updates or checks some of the names that are due. `stamp` is the state that [`Self::want`]
    /// got last. It must come from a linearizable read after the previous round, so that it is at
    /// least as new as every marker seen in that round.
    pub async fn round(&mut self, stamp: &Stamp, now: Instant) -> Sent {
        let due = self.names.iter().filter(|(_, tracked)| tracked.is_due(now));
        let mut due: Vec<_> =
            due.map(|(host, tracked)| (tracked.due, host.clone(), tracked.entry.clone())).collect();
        due.sort_by_key(|(due, ..)| *due);
        let (mut sent, was_failing) = (Sent::default(), self.failure().is_some());
        if due.is_empty() {
            return sent;
        }

        let mut primary = Primary::connect(&self.server, &self.zone, &self.key).await;
        for (position, (_, host, entry)) in due.into_iter().enumerate() {
            let result = match &mut primary {
                Ok(_) if position >= ROUND => break,
                Ok(primary) => publish(primary, &host, stamp, entry.as_ref(), &mut sent).await,
                Err(fault) => Err(fault.clone()),
            };
            if let Some(fault) = result.as_ref().err().filter(|fault| fault.affects_all()) {
                primary = Err(fault.clone());
            }
            sent.failed += u64::from(!self.record(&host, result, now));
        }

        if was_failing && self.failure().is_none() {
            tracing::info!(zone = %self.zone, server = %self.server, "name server accepts updates again");
        }
        sent
    }

    /// Records the result for one name, and schedules its next attempt. Returns false if it failed.
    fn record(&mut self, host: &HostName, result: Result<Outcome, Fault>, now: Instant) -> bool {
        let seen_before = self.names.get(host).and_then(|tracked| tracked.newer);
        let (fault, newer) = match result {
            Ok(Outcome::Done) => (None, None),
            Ok(Outcome::Newer(marker)) => {
                ((seen_before == Some(marker)).then(|| Fault::Ahead(host.clone())), Some(marker))
            }
            Err(fault) => (Some(fault), None),
        };

        if let Some(fault) = &fault
            && !self.names.values().any(|tracked| tracked.fault.as_ref() == Some(fault))
        {
            let reason = verbund_texts::within(Lang::En, || fault.explain());
            tracing::warn!(zone = %self.zone, server = %self.server, %host, %reason,
                "cannot update a DNS name; it may lead to a former site until a retry succeeds");
        }

        let (is_ok, is_settled) = (fault.is_none(), fault.is_none() && newer.is_none());
        let Some(tracked) = self.names.get_mut(host) else { return is_ok };
        let wait = if is_settled {
            tracked.backoff.reset();
            CHECK_INTERVAL
        } else {
            tracked.backoff.next_delay()
        };
        (tracked.due, tracked.fault, tracked.newer) = (Some(now + wait), fault, newer);

        if is_settled && tracked.entry.is_none() {
            self.names.remove(host);
        }
        is_ok
    }
}

/// Reads the records of a name, and updates them if necessary.
async fn publish(
    primary: &mut Primary,
    host: &HostName,
    stamp: &Stamp,
    entry: Option<&Entry>,
    sent: &mut Sent,
) -> Result<Outcome, Fault> {
    let mut rejected = None;
    for _ in 0..ATTEMPTS {
        let Some(records) = primary.read(host).await? else { continue };
        match records.plan(stamp, entry) {
            Plan::Keep => {}
            Plan::Newer(marker) => return Ok(Outcome::Newer(marker)),
            Plan::Foreign => return Err(Fault::Foreign(host.clone())),
            // The marker is the same as before, so the prerequisite did not fail because of another
            // sender.
            Plan::Send(change) if rejected.as_ref() == Some(&change) => {
                return Err(Fault::Foreign(host.clone()));
            }
            Plan::Send(change) => match primary.send(change.clone()).await? {
                ResponseCode::NoError => {
                    sent.accepted += 1;
                    match entry {
                        Some(Entry { addresses, epoch, .. }) => {
                            tracing::info!(%host, ?addresses, epoch, "updated a DNS name")
                        }
                        None => tracing::info!(%host, "removed a DNS name"),
                    }
                }
                ResponseCode::NXRRSet | ResponseCode::YXRRSet | ResponseCode::YXDomain => {
                    rejected = Some(change);
                    continue;
                }
                code => return Err(Fault::Refused(host.clone(), code)),
            },
        }

        // The name follows the workload, but the other addresses still lead users elsewhere.
        let is_shared = entry.is_some() && !records.added_by_others().is_empty();
        return if is_shared { Err(Fault::Foreign(host.clone())) } else { Ok(Outcome::Done) };
    }

    Err(Fault::Contended(host.clone()))
}
