//! Revocation lists. This site signs its own when they are due, and gets those of other sites.
//! Nodes exchange all of them.
//!
//! The lists are signed, so nodes that are not connected exchange them without a client
//! certificate, as in the join protocol. Otherwise, a site whose list expired while it was offline
//! could not return.

mod closed;
mod exchange;
mod rows;

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use time::OffsetDateTime;
use tokio::sync::watch;
use verbund_identity::{TrustDomain, sha256};
use verbund_keys::{RevocationList, SiteKeys};
use verbund_model::Hash;
use verbund_store::Tables;
use verbund_tls::{HeldList, ListUpdate, RevocationError, Trust};

pub use closed::{Closing, closed, refusal};
pub use exchange::{Exchange, reply, router};

use super::ServeError;
use super::start::waiting;

/// Interval between two checks whether something was revoked or a list is due.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_secs(10);

/// The revocation lists that this node knows, in force and on disk.
pub struct Lists {
    trust: Arc<Trust>,
    keys: Arc<Mutex<SiteKeys>>,
    own: TrustDomain,
    tables: Tables,
    /// Increases with every list that is new here.
    changed: watch::Sender<u64>,
}

impl Lists {
    /// Loads the lists of earlier runs, before the first handshake. Also imports those in `old`,
    /// where earlier releases stored them.
    pub fn open(
        trust: Arc<Trust>,
        keys: Arc<Mutex<SiteKeys>>,
        tables: Tables,
        old: &Path,
    ) -> Result<Arc<Self>, ServeError> {
        rows::take_over(&tables, old)?;
        trust.restore_lists(rows::read(&tables)?);
        // A panic while the lock was held leaves the keys as they were.
        let own = keys.lock().unwrap_or_else(PoisonError::into_inner).trust_domain().clone();
        Ok(Arc::new(Self { trust, keys, own, tables, changed: watch::Sender::new(0) }))
    }

    /// Returns a counter that increases with every list that is new here.
    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }

    /// Returns the lists in force.
    pub fn all(&self) -> Vec<HeldList> {
        self.trust.lists()
    }

    /// Returns a hash that is equal at nodes with the same lists.
    pub fn digest(&self) -> Hash {
        let mut hashes: Vec<_> = self.all().iter().map(|held| sha256(&held.der).0).collect();
        hashes.sort_unstable();
        sha256(hashes.as_flattened())
    }

    /// Adds a list from any source. Returns true if it is new. Fails if it is invalid or a replay.
    pub fn take(
        &self,
        domain: &TrustDomain,
        list: &[u8],
        issuer: &[u8],
    ) -> Result<bool, RevocationError> {
        let ListUpdate::New(ca) = self.trust.take_list(domain, list, issuer)? else {
            return Ok(false);
        };
        let held: Vec<HeldList> =
            self.trust.lists().into_iter().filter(|held| held.list.issuer == ca).collect();
        if let Err(error) = rows::keep(&self.tables, &ca, &held) {
            // The list is in force. After a restart, it is fetched again.
            tracing::warn!(%domain, %error,
                "cannot write a revocation list to disk; fetching it again after a restart");
        }

        if *domain == self.own
            && let Ok(list) = RevocationList::from_der(list)
        {
            // Signed by another node of this site, or by this one before its data directory was
            // restored.
            let keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
            match keys.adopt(ca, &list, OffsetDateTime::now_utc()) {
                Ok(0) => {}
                Ok(count) => {
                    tracing::info!(count, "adopted revocations of another node of this site")
                }
                Err(error) => {
                    tracing::error!(%error,
                        "cannot store revocations of another node of this site; check the disk, then revoke them here \
                         again with \"verbund keys revoke\"")
                }
            }
        }

        tracing::info!(%domain, %ca, "new revocation list in effect");
        self.changed.send_modify(|number| *number += 1);
        Ok(true)
    }

    /// Signs the lists that are due and puts them in force. Blocks on the CA's key and on the disk,
    /// and fails if one of them does.
    pub fn renew(&self) -> Result<(), verbund_keys::SiteKeysError> {
        let (renewed, lists) = {
            let keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
            let renewed = keys.renew_lists(OffsetDateTime::now_utc());
            (renewed, keys.lists()?)
        };
        for (ca, list) in lists {
            if let Err(error) = self.take(&self.own, list.der(), ca.certificate().der()) {
                tracing::debug!(%error, "a newer revocation list of this site is already known");
            }
        }
        renewed.map(drop)
    }

    /// Keeps this site's lists current, until `stop`.
    pub async fn keep_current(self: Arc<Self>, mut stop: watch::Receiver<bool>) {
        let mut reported = false;
        loop {
            let pause = match waiting(|| self.renew()) {
                Ok(()) => {
                    reported = false;
                    POLL_INTERVAL
                }
                Err(error) => {
                    if !std::mem::replace(&mut reported, true) {
                        tracing::error!(%error,
                            "cannot sign this site's revocation list; retrying every few seconds. Check the CA's key: \
                             once the current list expires, other sites reject this site's certificates");
                    }
                    RETRY_DELAY
                }
            };

            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                _ = stop.wait_for(|stop| *stop) => return,
            }
        }
    }
}
