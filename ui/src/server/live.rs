//! The latest known state of the federation. A watch keeps it up to date, so that pages need not
//! wait for a site.

mod omitted;
mod polled;

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde::de::DeserializeOwned;
use tokio::sync::{Notify, watch};
use verbund_api::Status;
use verbund_api::port::{Consistency, Formats};
use verbund_api::wire::Omit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Watched, now};
use verbund_machine::planner::SiteLoss;
use verbund_model::resource::{Millis, Workload};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, KeyId, OrgName, SiteName};
use verbund_operations::cache::lists::{Lists, organisation_of};
use verbund_operations::cache::mirror::Mirror;

use self::omitted::Fetched;
use self::polled::Polled;
use crate::server::drills::Drills;

/// How often a site is asked for its status.
const STATUS_INTERVAL: Duration = Duration::from_secs(1);
/// A status that is older is marked as outdated, and nobody should base decisions on it.
const STALE_MS: Millis = 6_000;
/// How often pages are updated without a change.
const DETAILS_INTERVAL: Duration = Duration::from_secs(10);

/// How long pages are updated frequently after the user has changed something.
const HURRY_MS: Millis = 30_000;

/// The known state of the federation, for one user.
#[derive(Clone)]
pub struct Live {
    /// The user's key.
    me: KeyId,
    client: Client,
    known: Arc<Known>,
}

/// The known state of the federation. All users of a portal share it.
#[derive(Default)]
pub struct Known {
    pub drills: Drills,
    resources: Arc<Mirror>,
    /// True if the mirror has all closed changes and incidents.
    has_closed: bool,
    fetched: Mutex<Fetched>,
    last_status: Mutex<Option<Arc<LastStatus>>>,
    /// The latest statuses of the other sites.
    others: Mutex<Polled<Vec<Status>>>,
    losses: Mutex<Polled<Vec<SiteLoss>>>,
    formats: Mutex<Polled<Option<Formats>>>,
    /// Why the last requests for the formats and for the losses have failed.
    unread: Mutex<[Option<String>; 2]>,
    update_error: Mutex<Option<String>>,
    version: watch::Sender<u64>,
    /// Until when pages are updated frequently, because the user waits for something that is not in
    /// the log yet.
    hurried: AtomicU64,
    /// Another site answers now. The watch has to start again, as it may hang at the old one.
    site_changed: Notify,
}

pub struct LastStatus {
    pub status: Status,
    /// When it was received, by the clock of this machine.
    pub at: Millis,
}

impl Live {
    pub const fn new(me: KeyId, client: Client, known: Arc<Known>) -> Self {
        Self { me, client, known }
    }
}

impl Known {
    /// Uses a mirror that the caller keeps up to date. It must report each change to [`Self::note`].
    pub fn beside(resources: Arc<Mirror>) -> Self {
        Self { resources, has_closed: true, ..Self::default() }
    }

    /// Notes that a resource of the mirror has changed. With `None`, any may have.
    pub fn note(&self, change: Option<(Kind, &str)>) {
        match change {
            Some((Kind::Placement, name)) => {
                self.one(Kind::Placement, name).iter().for_each(|one| self.drills.see(one))
            }
            Some((Kind::Proposal, _)) => self.formats.lock().outdate(),
            Some(_) => {}
            None => {
                *self.fetched.lock() = Fetched::default();
                self.every(Kind::Placement).iter().for_each(|one| self.drills.see(one))
            }
        }
        self.changed();
    }

    /// Keeps up to date what is not in the caller's mirror. Never returns.
    pub async fn follow_beside(&self, client: &Client) {
        tokio::join!(self.poll_status(client), self.poll_formats(client));
    }

    /// Returns a receiver that is notified of each change.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }

    /// Returns the latest status, or `None` if no site has answered yet. If it is outdated, it
    /// shows all nodes as disconnected.
    pub fn last_status(&self) -> Option<Arc<LastStatus>> {
        let last = self.last_status.lock().clone()?;
        let old = now().saturating_sub(last.at);
        if old <= STALE_MS {
            return Some(last);
        }
        Some(Arc::new(LastStatus { status: outdated(last.status.clone(), old), at: last.at }))
    }

    /// Returns true if no site has answered for a while, so that everything may be out of date.
    pub fn is_old(&self) -> bool {
        self.last_status
            .lock()
            .as_ref()
            .is_some_and(|last| now().saturating_sub(last.at) > STALE_MS)
    }

    /// Returns the latest statuses of the other sites.
    pub fn others(&self) -> Vec<Status> {
        self.others.lock().show().clone()
    }

    /// Returns what a site last reported about itself, and when.
    pub fn status_of(&self, site: &SiteName) -> Option<(Millis, Status)> {
        if let Some(last) = self.last_status().filter(|last| last.status.site == *site) {
            return Some((last.at, last.status.clone()));
        }
        let mut others = self.others.lock();
        let status = others.show().iter().find(|status| status.site == *site)?.clone();
        Some((others.at, status))
    }

    /// Returns what the loss of each site would mean.
    pub fn losses(&self) -> Vec<SiteLoss> {
        self.losses.lock().show().clone()
    }

    /// Returns which log formats the nodes support.
    pub fn formats(&self) -> Option<Formats> {
        self.formats.lock().show().clone()
    }

    /// Returns why [`Self::formats`] and [`Self::losses`] are missing or outdated.
    pub fn unread(&self) -> Vec<Failure> {
        self.unread.lock().iter().flatten().map(Failure::new).collect()
    }

    /// Returns why the state cannot be updated at the moment.
    pub fn update_error(&self) -> Option<String> {
        self.update_error.lock().clone()
    }

    /// Waits a moment until a resource has this version, so that the next page does not show it as
    /// it was before.
    pub async fn reach(&self, kind: Kind, name: &str, version: u64) {
        let mut changes = self.changes();
        let is_there = |_: &u64| self.version(kind, name).is_some_and(|(now, _)| now >= version);
        let _late = tokio::time::timeout(STATUS_INTERVAL, changes.wait_for(is_there)).await;
    }

    /// Like [`Self::reach`], for the result of a change.
    pub async fn reach_accepted(&self, kind: Kind, name: &str, accepted: &Accepted) {
        if let Accepted::Changed { version } = accepted {
            self.reach(kind, name, *version).await;
        }
    }

    /// Updates pages frequently for a while.
    pub fn hurry(&self) {
        self.hurried.store(now() + HURRY_MS, Ordering::Relaxed);
        self.changed();
    }

    /// Keeps the state up to date. Never returns.
    pub async fn follow(&self, client: &Client) {
        tokio::join!(
            self.watch(client),
            self.poll_status(client),
            self.poll_details(client),
            self.poll_formats(client),
            self.tick(),
            client.follow_sites()
        );
    }

    async fn tick(&self) {
        let mut was_old = false;
        loop {
            tokio::time::sleep(STATUS_INTERVAL / 4).await;
            // A site that hangs causes no error, so only the time shows it.
            if std::mem::replace(&mut was_old, self.is_old()) != was_old
                || now() < self.hurried.load(Ordering::Relaxed)
            {
                self.changed();
            }
        }
    }

    async fn watch(&self, client: &Client) {
        let kinds: Vec<Kind> =
            Kind::ALL.iter().copied().filter(|kind| is_mirrored(*kind)).collect();

        loop {
            self.begin_watch();
            let each = |item: Watched| {
                let change = match &item {
                    Watched::Resource(_) => None,
                    Watched::Live => Some(None),
                    Watched::Change(event) => {
                        Some(Some((event.resource.kind, event.resource.metadata.name.clone())))
                    }
                };
                self.see(item);
                if let Some(change) = change {
                    self.note(change.as_ref().map(|(kind, name)| (*kind, name.as_str())));
                }
                Ok(true)
            };

            tokio::select! {
                // Old data is good enough here: pages show its age, and data for decisions is
                // requested again.
                ended = client.watch_at(Consistency::Stale, &kinds, &Omit::ALL, None, each) => {
                    if let Err(failure) = ended {
                        self.update_error.lock().replace(failure.problem().to_owned());
                    }
                    tokio::time::sleep(STATUS_INTERVAL).await;
                }
                () = self.site_changed.notified() => {}
            }
        }
    }

    async fn poll_formats(&self, client: &Client) {
        loop {
            tokio::time::sleep(STATUS_INTERVAL).await;
            let Some(last) = self.last_status() else { continue };

            if self.formats.lock().is_due(now(), last.status.sites.len()) {
                let answer = client.formats().await;
                self.unread.lock()[0] = answer.as_ref().err().map(|one| one.problem().to_owned());
                self.formats.lock().set(now(), answer.ok().map(Some));
                self.changed();
            }
        }
    }

    async fn poll_status(&self, client: &Client) {
        loop {
            match client.status_with_delays().await {
                Ok(status) => {
                    let before =
                        self.last_status.lock().replace(Arc::new(LastStatus { at: now(), status }));
                    let after = self.last_status();
                    let of = |last: &Option<Arc<LastStatus>>| {
                        last.as_ref().map(|last| last.status.site.clone())
                    };
                    if before.is_some() && of(&before) != of(&after) {
                        self.site_changed.notify_one();
                    }

                    let update_error = self.update_error.lock().take();
                    if update_error.is_some()
                        || before.map(|one| summary(&one.status))
                            != after.map(|one| summary(&one.status))
                    {
                        self.others.lock().outdate();
                        self.formats.lock().outdate();
                        self.losses.lock().outdate();
                        self.changed();
                    }
                }
                Err(failure) => {
                    if self.update_error.lock().replace(failure.problem().to_owned()).is_none() {
                        self.changed();
                    }
                }
            }

            tokio::time::sleep(STATUS_INTERVAL).await;
        }
    }

    async fn poll_details(&self, client: &Client) {
        let mut updated = Instant::now();
        loop {
            tokio::time::sleep(STATUS_INTERVAL).await;
            let Some(last) = self.last_status() else { continue };

            // Pages also show ages, which have changed in any case.
            if self.ask_details(client, &last.status).await || updated.elapsed() >= DETAILS_INTERVAL
            {
                updated = Instant::now();
                self.changed();
            }
        }
    }

    /// Requests the answers that are due. Returns false if none is.
    async fn ask_details(&self, client: &Client, status: &Status) -> bool {
        let sites = status.sites.len();
        let others = self.others.lock().is_due(now(), sites);
        let losses = status.quorum.held && self.losses.lock().is_due(now(), sites);

        if others {
            let answer = client.other_statuses(&status.site).await;
            self.others.lock().set(now(), Some(answer));
        }
        if losses {
            let answer = client.capacity().await;
            self.unread.lock()[1] = answer.as_ref().err().map(|one| one.problem().to_owned());
            self.losses.lock().set(now(), answer.ok().map(|read| read.value));
        }
        others || losses
    }

    /// Updates all open pages.
    pub fn changed(&self) {
        self.version.send_modify(|version| *version += 1);
    }
}

impl Deref for Live {
    type Target = Known;

    fn deref(&self) -> &Known {
        &self.known
    }
}

impl Deref for Known {
    type Target = Mirror;

    fn deref(&self) -> &Mirror {
        &self.resources
    }
}

/// Returns false for the history of orders, which is too large for a mirror.
#[must_use]
pub fn is_mirrored(kind: Kind) -> bool {
    kind != Kind::OrderEvent
}

/// Returns a status as it looks after `old` milliseconds without an answer. No node counts as
/// connected, as that is unknown.
fn outdated(mut status: Status, old: Millis) -> Status {
    let own = status.node.take();
    status.now += old;
    for node in status.sites.iter_mut().flat_map(|site| &mut site.nodes) {
        let seen =
            if Some(node.node) == own || node.connected { Some(0) } else { node.last_seen_ms };
        (node.connected, node.last_seen_ms) = (false, seen.map(|ms| ms + old));
    }
    status
}

/// Returns the parts of a status that pages show, without those that change all the time.
fn summary(status: &Status) -> serde_json::Value {
    let nodes = |site: &verbund_api::status::SiteStatus| {
        let node = |node: &verbund_api::status::NodeStatus| (node.role, status.answers(node));
        site.nodes.iter().map(node).collect::<Vec<_>>()
    };
    let names = |all: &[verbund_api::status::Notice]| {
        all.iter().map(|one| one.name.clone()).collect::<Vec<_>>()
    };
    let sites: Vec<_> = status
        .sites
        .iter()
        .map(|site| (&site.site, site.standing, site.lost.is_some(), nodes(site)))
        .collect();

    serde_json::json!([
        status.leader,
        status.quorum,
        sites,
        names(&status.alarms),
        names(&status.warnings)
    ])
}

impl Lists for Live {
    async fn all(&self, kind: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
        Ok(self.resources.every(kind))
    }

    async fn matching(&self, kind: Kind, selector: &str) -> Result<Vec<Arc<Resource>>, Failure> {
        if !is_mirrored(kind) {
            return self.in_time(self.client.matching(kind, selector)).await;
        }
        self.all(kind).await
    }

    async fn whole_workload(&self, name: &str) -> Result<Option<Arc<Workload>>, Failure> {
        match self.with_manifests(name).await {
            // Lists must work while no site answers. Each page then says that it is outdated.
            Err(_) if self.is_old() => Ok(None),
            read => read,
        }
    }

    async fn all_typed<T: DeserializeOwned + Send + Sync + 'static>(
        &self,
        kind: Kind,
    ) -> Result<Vec<Arc<T>>, Failure> {
        self.resources.all_typed(kind).await
    }

    async fn named<T: DeserializeOwned + Send + Sync + 'static>(
        &self,
        kind: Kind,
        name: &str,
    ) -> Result<Option<Arc<T>>, Failure> {
        self.resources.named(kind, name).await
    }

    async fn remembered<T: Send + Sync + 'static>(
        &self,
        key: String,
        kinds: &'static [Kind],
        compute: impl Future<Output = Result<T, Failure>>,
    ) -> Result<Arc<T>, Failure> {
        self.resources.remembered(key, kinds, compute).await
    }

    async fn own_organisation(&self) -> Result<Option<OrgName>, Failure> {
        Ok(self.one(Kind::Key, &self.me.to_string()).and_then(|key| organisation_of(&key)))
    }

    fn is_part(&self) -> bool {
        self.client.sees_part()
    }

    fn own_key(&self) -> Option<KeyId> {
        Some(self.me)
    }
}

#[cfg(test)]
mod tests {
    use verbund_api::silence::Silence;

    use super::*;

    // SKEW(0.5): its daemons refuse a watch that names a later kind.
    #[test]
    fn watch_names_only_kinds_of_the_previous_release() {
        assert_eq!(Kind::ALL.iter().filter(|kind| is_mirrored(**kind)).count(), 52);
    }

    #[test]
    fn outdated_status_reports_sites_as_silent() {
        let status = verbund_operations::status::example();
        let silence = |status: &Status| status.silence_of_site(&"nord".parse().unwrap());
        assert_eq!(silence(&status), None);
        let since = status.now;
        assert_eq!(
            silence(&outdated(status, 50_000)),
            Some(Silence::SiteSilent { since: Some(since) })
        );
    }
}
