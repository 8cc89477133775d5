//! The sites to ask: the one that the user pinned, and those that were learned from it. Excluded
//! sites are left out.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, PoisonError, RwLock};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_model::SiteName;
use verbund_model::resource::Millis;
use verbund_texts::t;
use verbund_tls::{Address, AttemptError, DialError, PeerConnection, Pin, Pinned, TrustError};

use super::error::ApiError;
use super::exclusions::{Exclusion, Exclusions};
use crate::context::Context;

/// How long to wait for a connection to one site before the next one is tried at the same time.
const HEAD_START: Duration = Duration::from_secs(1);

/// A site, identified by a pin.
#[derive(Clone)]
pub struct Target {
    /// Its name, or `None` for the pinned site, because the context does not contain that name.
    pub site: Option<SiteName>,
    /// The HTTP APIs of its nodes.
    pub addresses: Vec<Address>,
    /// The pin and trust domain that its certificate must match.
    pub pinned: Pinned,
}

/// The sites in the order in which they are asked. All connections of a command share this order,
/// so that an unresponsive site delays the command only once.
pub struct Routes {
    /// The pinned site comes first.
    targets: RwLock<Arc<[Target]>>,
    first: AtomicUsize,
    told: AtomicBool,
    proven: AtomicBool,
    directory: AtomicU64,
    site: OnceLock<SiteName>,
    exclusions: Arc<Exclusions>,
    told_excluded: AtomicBool,
    last_answered: RwLock<Option<SiteName>>,
}

impl Routes {
    /// Returns all sites of a context.
    #[must_use]
    pub fn of(context: &Context, now: Millis, exclusions: Arc<Exclusions>) -> Self {
        Self::to(targets(context, now), exclusions)
    }

    /// Returns the pinned site of a context alone. `site` is its name, if it is not the site that
    /// the user has pinned.
    #[must_use]
    pub fn pinned(&self, context: &Context, site: Option<SiteName>) -> Self {
        self.alone(Target { site, ..pinned(context) })
    }

    fn alone(&self, target: Target) -> Self {
        Self::to(vec![target], Arc::clone(&self.exclusions))
    }

    #[must_use]
    pub const fn exclusions(&self) -> &Arc<Exclusions> {
        &self.exclusions
    }

    fn exclusion(&self, target: &Target) -> Option<Exclusion> {
        target.site.as_ref().map_or_else(|| self.exclusions.own(), |site| self.exclusions.get(site))
    }

    /// Returns the error for a request that only an excluded site could answer.
    pub fn refusal(&self, exclusion: &Exclusion) -> ApiError {
        let remedy = self.exclusions.remedy(&exclusion.site);
        ApiError::Excluded { text: exclusion.text(), remedy }
    }

    /// Records the site that has answered a read.
    pub fn note_answer(&self, site: &SiteName) {
        *self.last_answered.write().unwrap_or_else(PoisonError::into_inner) = Some(site.clone());
    }

    #[must_use]
    pub fn last_answered(&self) -> Option<SiteName> {
        self.last_answered.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Replaces the sites by those of a context. Open connections stay.
    pub fn replace(&self, context: &Context, now: Millis) {
        *self.targets.write().unwrap_or_else(PoisonError::into_inner) =
            targets(context, now).into();
    }

    fn targets(&self) -> Arc<[Target]> {
        Arc::clone(&self.targets.read().unwrap_or_else(PoisonError::into_inner))
    }

    fn to(targets: Vec<Target>, exclusions: Arc<Exclusions>) -> Self {
        let (first, directory) = (AtomicUsize::new(0), AtomicU64::new(0));
        Self {
            targets: RwLock::new(targets.into()),
            first,
            told: false.into(),
            proven: false.into(),
            directory,
            site: OnceLock::new(),
            exclusions,
            told_excluded: false.into(),
            last_answered: RwLock::default(),
        }
    }

    /// Returns each site that is not excluded separately, with its name if the context contains it.
    /// If all are excluded, returns the first one, whose requests fail with that reason.
    #[must_use]
    pub fn each(&self) -> Vec<(Option<SiteName>, Self)> {
        let targets = self.targets();
        let mut all: Vec<_> = targets.iter().filter(|one| self.exclusion(one).is_none()).collect();
        if all.is_empty() {
            all.extend(targets.first());
        }
        all.into_iter().map(|target| (target.site.clone(), self.alone(target.clone()))).collect()
    }

    /// Returns true if the site with this number is the one that the user has pinned.
    #[must_use]
    pub fn is_own(&self, at: usize) -> bool {
        self.targets().get(at).is_some_and(|target| target.site.is_none())
    }

    /// Returns true if there is more than one site to ask.
    #[must_use]
    pub fn has_others(&self) -> bool {
        self.count() > 1
    }

    /// Makes the next connection start with the next site, or with the next address if there is
    /// only one site.
    pub fn turn(&self) {
        self.first.fetch_add(1, Ordering::Relaxed);
    }

    /// Records that the site with this number has a quorum, because it answered a linearizable read
    /// or reported it.
    pub fn note_proof(&self, at: usize) {
        if at == 0 {
            self.proven.store(true, Ordering::Relaxed);
        }
    }

    /// Records the directory version of the site with this number.
    pub fn note_directory(&self, at: usize, version: u64) {
        if at == 0 {
            self.directory.fetch_max(version, Ordering::Relaxed);
        }
    }

    /// Records the name in the certificate of the site with this number.
    pub fn note_site(&self, at: usize, site: &SiteName) {
        if at == 0 {
            // A pin belongs to one site, so the first name is enough.
            let _known = self.site.set(site.clone());
        }
    }

    /// Returns the name of the pinned site, once it has answered.
    #[must_use]
    pub fn pinned_site(&self) -> Option<&SiteName> {
        self.site.get()
    }

    /// Returns the name of the site with this number, if it is known.
    #[must_use]
    pub fn site(&self, at: usize) -> Option<SiteName> {
        if at == 0 { self.pinned_site().cloned() } else { self.targets().get(at)?.site.clone() }
    }

    #[must_use]
    pub fn count(&self) -> usize {
        self.targets().len()
    }

    /// Suppresses the message that another site answers, because the client changes the site on
    /// purpose.
    pub fn leave_quietly(&self) {
        self.told.store(true, Ordering::Relaxed);
    }

    /// Returns true if the pinned site has a quorum.
    #[must_use]
    pub fn is_proven(&self) -> bool {
        self.proven.load(Ordering::Relaxed)
    }

    /// Returns the newest directory version that the pinned site has reported, or 0 if it has not
    /// reported any.
    #[must_use]
    pub fn directory(&self) -> u64 {
        self.directory.load(Ordering::Relaxed)
    }

    /// Connects to the first site that answers, and returns its number. Tries the sites in order.
    /// Each has a head start before the next one is tried, too. Fails with
    /// [`ApiError::Unreachable`] and the error of each site, or with [`ApiError::Stranger`],
    /// [`ApiError::Clocks`] or [`ApiError::Excluded`]. `found` has sites that have turned out to be
    /// excluded, by their numbers.
    pub async fn race<F>(
        &self,
        found: &BTreeMap<usize, Exclusion>,
        dial: impl Fn(Vec<Address>, Pinned) -> F,
    ) -> Result<(usize, PeerConnection), ApiError>
    where
        F: Future<Output = Result<PeerConnection, DialError>>,
    {
        let targets = self.targets();
        let exclusion =
            |at: usize| found.get(&at).cloned().or_else(|| self.exclusion(&targets[at]));
        let mut order = self.order(&targets);
        order.retain(|(at, _)| exclusion(*at).is_none());
        if let (true, Some(first)) = (order.is_empty(), exclusion(0)) {
            return Err(self.refusal(&first));
        }

        let mut rest = order.into_iter();
        let mut running = FuturesUnordered::new();
        let mut problems = Vec::new();

        loop {
            if let Some((at, addresses)) = rest.next() {
                let dialling = dial(addresses, targets[at].pinned.clone());
                running.push(async move { (at, dialling.await) });
            }

            let more = rest.len() > 0;
            let outcome = if more {
                tokio::time::timeout(HEAD_START, running.next()).await.unwrap_or(None)
            } else {
                running.next().await
            };

            match outcome {
                Some((at, Ok(line))) => {
                    self.reached(&targets, at);
                    return Ok((at, line));
                }
                Some((at, Err(error))) => problems.push((at, error)),
                None if more => {}
                None => {
                    let all = |why: fn(&TrustError) -> bool| {
                        !problems.is_empty()
                            && problems.iter().all(|(_, error)| was_refused(error, why))
                    };
                    let kind = match () {
                        () if all(is_stranger) => ApiError::Stranger,
                        () if all(is_of_another_time) => ApiError::Clocks,
                        () => ApiError::Unreachable,
                    };
                    return Err(kind(Self::describe(&targets, problems)));
                }
            }
        }
    }

    /// Returns the numbers and addresses of the sites, the preferred one first.
    fn order(&self, targets: &[Target]) -> Vec<(usize, Vec<Address>)> {
        let (first, count) = (self.first.load(Ordering::Relaxed), targets.len());
        let turned = |at: usize| {
            let mut addresses = targets[at].addresses.clone();
            let by = (first / count) % addresses.len().max(1);
            addresses.rotate_left(by);
            (at, addresses)
        };
        (0..count).map(|n| turned((first + n) % count)).collect()
    }

    /// Makes the other connections of this command start with the site that answered. If that is
    /// not the pinned site, prints a message once.
    fn reached(&self, targets: &[Target], at: usize) {
        let count = targets.len();
        let first = self.first.load(Ordering::Relaxed);
        self.first.store(first - first % count + at, Ordering::Relaxed);

        // With a single site, the caller knows which one it asks.
        let Some(site) = targets[at].site.as_ref().filter(|_| count > 1) else { return };
        match self.exclusions.own() {
            Some(own) if !self.told_excluded.swap(true, Ordering::Relaxed) => {
                let remedy = self.exclusions.remedy(&own.site);
                crate::say(&t!("excluded-other-answers", site = site.as_str(), remedy = remedy));
            }
            None if !self.told.swap(true, Ordering::Relaxed) => {
                crate::say(&t!("client-elsewhere", site = site.to_string()));
            }
            _ => {}
        }
    }

    fn describe(targets: &[Target], mut problems: Vec<(usize, DialError)>) -> String {
        problems.sort_by_key(|(at, _)| *at);
        let describe = |(at, error): &(usize, DialError)| {
            let text = verbund_errors::dial(error);
            match &targets[*at].site {
                Some(site) => format!("{site}: {text}"),
                None => text,
            }
        };
        problems.iter().map(describe).collect::<Vec<_>>().join("; ")
    }
}

fn pinned(context: &Context) -> Target {
    let pinned = Pinned { pin: Pin(context.pin), domain: None };
    Target { site: None, addresses: parsed(&context.addresses), pinned }
}

fn targets(context: &Context, now: Millis) -> Vec<Target> {
    let mut all = vec![pinned(context)];
    for site in context.other_sites(now) {
        all.extend(site.pins.iter().map(|pin| Target {
            site: Some(site.name.clone()),
            addresses: parsed(&site.addresses),
            pinned: Pinned { pin: Pin(*pin), domain: site.trust_domain.clone() },
        }));
    }
    all
}

/// Returns true if a site answered, but its certificate was rejected with an error that matches
/// `why`.
fn was_refused(error: &DialError, why: fn(&TrustError) -> bool) -> bool {
    error
        .attempts
        .iter()
        .any(|(_, error)| matches!(error, AttemptError::Untrusted(error) if why(error)))
}

/// Returns true if the site has another trust anchor than the pinned one. Waiting does not change
/// that.
const fn is_stranger(error: &TrustError) -> bool {
    matches!(error, TrustError::Pin { .. })
}

/// Returns true if the site's certificate is not valid at this machine's time.
const fn is_of_another_time(error: &TrustError) -> bool {
    matches!(error, TrustError::NotYetValid { .. } | TrustError::Expired { .. })
}

/// Converts addresses of the model. The transport accepts all of them.
fn parsed(addresses: &[verbund_model::resource::Address]) -> Vec<Address> {
    addresses.iter().filter_map(|address| address.authority().parse().ok()).collect()
}
