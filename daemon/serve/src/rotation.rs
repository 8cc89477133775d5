//! Follows the rotation of the site's issuing CA and root, as the log contains it. The new CA
//! issues certificates within a second, first a new one for this node. Retired keys are deleted.
//! Connections stay open.
//!
//! A node that was off during a rotation cannot read it in the log, because the others refuse its
//! old CA. It tries the other CAs in its directory.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use time::OffsetDateTime;
use tokio::sync::watch;
use verbund_config::Config;
use verbund_identity::key_id;
use verbund_join::client::clock_of;
use verbund_join::{KEYS, RENEW, needs_passphrase};
use verbund_keys::{Access, Asking, Certificate, PassphraseSource, SiteKeys, SiteKeysError};
use verbund_model::resource::{AuthorityPhase, Site};
use verbund_model::{KeyId, SiteName};
use verbund_node::NodeHandle;
use verbund_tls::{Dialer, LiveIdentity};

use super::identity::{self, Certified, IdentityError};
use super::lists::Lists;
use super::standing::members;
use super::start::{Started, waiting};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
const RETRY_DELAY: Duration = Duration::from_secs(30);
/// Maximum age of the state. An older one may not contain the current CA.
const FRESH: Duration = Duration::from_secs(5);
/// How long a node goes without a fresh state before it suspects its CA, and how long it tries each
/// other one.
const TRIAL: Duration = Duration::from_secs(10);

#[derive(Debug, thiserror::Error)]
enum RotationError {
    /// Nobody can type a passphrase into a running daemon.
    #[error(
        "a new key of this site is locked, and its passphrase is typed by hand; restart the daemon and enter the \
         passphrase"
    )]
    Prompt,
    #[error("cannot get the passphrase of the site's keys: {0}")]
    Passphrase(#[from] verbund_keys::SourceError),
    #[error(transparent)]
    Keys(#[from] SiteKeysError),
    #[error(transparent)]
    Identity(#[from] IdentityError),
}

pub struct Rotation {
    node: NodeHandle,
    site: SiteName,
    keys: Arc<Mutex<SiteKeys>>,
    certified: Certified,
    identity: Arc<LiveIdentity>,
    lists: Arc<Lists>,
    dialer: Dialer,
    config: Config,
    dir: PathBuf,
    /// True while the active CA is a guess. The state may then look fresh before it has caught up,
    /// and name the refused CA.
    has_guessed: bool,
    /// True until the active CA has issued this node's certificate and the revocation list.
    must_issue: bool,
}

impl Rotation {
    pub fn new(started: &Started, config: &Config, dialer: Dialer) -> Self {
        Self {
            node: started.node.clone(),
            site: started.enrolment.site.clone(),
            keys: started.keys.clone(),
            certified: started.certified.clone(),
            identity: started.identity.clone(),
            lists: started.lists.clone(),
            dialer,
            config: config.clone(),
            dir: config.data_dir.join(KEYS),
            has_guessed: false,
            must_issue: false,
        }
    }

    /// Follows the rotation until `stop`.
    pub async fn run(mut self, mut stop: watch::Receiver<bool>) {
        let (mut reported, mut trial_began) = (None, Instant::now());
        loop {
            let result = tokio::select! {
                result = self.step(&mut trial_began) => result,
                _ = stop.wait_for(|stop| *stop) => return,
            };

            let pause = match result {
                Ok(()) => {
                    reported = None;
                    POLL_INTERVAL
                }
                Err(error) => {
                    let text = error.to_string();
                    if reported.as_ref() != Some(&text) {
                        tracing::error!(%error, "cannot complete the rotation of this site's keys; retrying");
                        reported = Some(text);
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

    async fn step(&mut self, trial_began: &mut Instant) -> Result<(), RotationError> {
        self.has_guessed = self.has_guessed && self.node.read().await.is_err();
        let (state, age) = self.node.read_stale();
        let Some(site) = state.site(&self.site) else { return waiting(|| self.renew_on_request()) };

        if !self.has_guessed && age.is_some_and(|age| age < FRESH) {
            *trial_began = Instant::now();
            waiting(|| self.follow(&site.value))?;
        } else if trial_began.elapsed() > TRIAL {
            self.try_next_ca(&site.value).await?;
            *trial_began = Instant::now();
        }

        waiting(|| self.renew_on_request())
    }

    fn renew_on_request(&self) -> Result<(), RotationError> {
        let asked = self.dir.join(RENEW);
        if asked.exists() {
            identity::renew(&self.keys, &self.certified, &self.identity)?;
            tracing::info!(node = %self.certified.node, "node certificate renewed on request");
            if let Err(error) = std::fs::remove_file(&asked) {
                tracing::warn!(%error, path = %asked.display(),
                    "cannot delete the request for a new certificate; renewing it repeatedly until you delete this file");
            }
        }
        Ok(())
    }

    fn follow(&mut self, site: &Site) -> Result<(), RotationError> {
        if SiteKeys::learn_root(&self.dir, site)? {
            tracing::info!("stored the certificate of this site's next root");
        }

        let wanted = key_id(&site.issuing_key);
        let retired = {
            // A panic while the lock was held leaves the keys as they were.
            let mut keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
            let has_ca = keys.cas().any(|ca| ca.id() == wanted);
            if !has_ca || keys.opener(&site.sealing_key).is_none() {
                self.load(&mut keys)?;
            }
            // The state names an expired CA until the log has recorded its replacement.
            let now = OffsetDateTime::now_utc();
            if !keys.cas().any(|ca| ca.id() == wanted && ca.has_expired(now)) {
                self.must_issue |= keys.activate(&wanted)?;
            }
            let gone = keys.cas().any(|ca| site.retired.contains(&ca.id()));
            if gone { keys.retire(&site.retired)? } else { 0 }
        };

        if self.must_issue {
            self.issue_again()?;
            tracing::info!(ca = %wanted, "switched to another issuing CA of this site; node certificate renewed");
        }
        if retired > 0 {
            tracing::info!(retired, "deleted the keys of retired CAs of this site");
        }
        if SiteKeys::settle_roots(&self.dir, &site.retired)? {
            tracing::info!("deleted a retired root of this site");
        }

        // This comes last, so that everything else is done before. It is an error, so that the keys
        // are not opened twice a second.
        let keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(keys.expect_opener(&site.sealing_key)?)
    }

    /// Switches to another CA if the others seem to refuse this one. The next fresh state corrects
    /// a wrong guess.
    async fn try_next_ca(&mut self, site: &Site) -> Result<(), RotationError> {
        let Some(next) = waiting(|| self.next_ca(site))? else { return Ok(()) };
        if !self.is_refused().await {
            return Ok(());
        }

        tracing::warn!(ca = %next,
            "another site is reachable, but seems to refuse this node; trying another issuing CA of this site");
        self.has_guessed = true;
        waiting(|| {
            {
                let mut keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
                if keys.cas().all(|ca| ca.id() != next) {
                    self.load(&mut keys)?;
                }
                self.must_issue |= keys.activate(&next)?;
            }
            self.issue_again()
        })
    }

    /// Returns the CA in the directory that comes after the active one. Leaves out those that are
    /// known to be unfit.
    fn next_ca(&self, site: &Site) -> Result<Option<KeyId>, RotationError> {
        let active = self.keys.lock().unwrap_or_else(PoisonError::into_inner).ca().id();
        let tainted = site.authorities.iter().filter(|ca| ca.phase == AuthorityPhase::Tainted);
        let unfit: BTreeSet<KeyId> =
            tainted.map(|ca| key_id(&ca.key)).chain(site.retired.iter().copied()).collect();
        let is_valid = |certificate: &Certificate| {
            certificate.info().is_ok_and(|info| info.not_after > OffsetDateTime::now_utc())
        };

        let valid = SiteKeys::authorities(&self.dir)?
            .into_iter()
            .filter(|ca| ca.certificate.iter().any(is_valid));
        let others = valid.map(|ca| ca.id).filter(|id| *id != active && !unfit.contains(id));
        Ok(others.min_by_key(|id| (*id < active, *id)))
    }

    /// Returns true if a site does not talk to this node, although it answers a question that needs
    /// no certificate.
    async fn is_refused(&self) -> bool {
        let status = self.node.status();
        let talks = |site: &SiteName| {
            status
                .peers
                .iter()
                .any(|peer| peer.site == *site && peer.heard.is_some_and(|ago| ago < FRESH))
        };

        for (site, addresses, pinned) in members(&self.node.read_stale().0, status.node) {
            if !talks(&site) && clock_of(&self.dialer, &addresses, &pinned).await.is_ok() {
                return true;
            }
        }
        false
    }

    /// Lets the active CA issue this node's certificate and the revocation list.
    fn issue_again(&mut self) -> Result<(), RotationError> {
        identity::renew(&self.keys, &self.certified, &self.identity)?;
        self.lists.renew()?;

        self.must_issue = false;
        Ok(())
    }

    /// Opens the keys that were added to the directory since the start.
    fn load(&self, keys: &mut SiteKeys) -> Result<(), RotationError> {
        let sealed = self.config.custody.is_none()
            && SiteKeys::stored(&self.dir)?.iter().any(needs_passphrase);
        let passphrase = match (&self.config.passphrase, sealed) {
            (_, false) => None,
            (PassphraseSource::Prompt, true) => return Err(RotationError::Prompt),
            (source, true) => {
                Some(source.obtain(&format!("the keys of {}", self.site), Asking::Existing)?)
            }
        };
        let access = Access::new(
            passphrase.as_ref(),
            self.config.custody.clone(),
            self.config.passphrase.clone(),
        );
        let opened = keys.load_authorities(&access)?;
        keys.load_sealing(&access)?;
        tracing::info!(opened, "loaded new CA and sealing keys of this site");
        Ok(())
    }
}
