//! How a client learns of exclusions: from each site to which it connects for reading, from the
//! other sites in turn while it keeps running, and from the directives that it submits.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use serde::Deserialize;
use tokio::time::timeout;
use verbund_api::ProblemKind;
use verbund_api::wire::ResourceList;
use verbund_model::SiteName;
use verbund_model::resource::{Federation, SignedDirective};
use verbund_model::view::Kind;
use verbund_tls::LiveIdentity;

use super::{Exclusion, Exclusions};
use crate::directives::LIVE;
use crate::failure::Failure;
use crate::http::Connection;
use crate::read::is_refused_handshake;
use crate::{ApiError, Client, Http, Routes, from_resource};

/// How often a process that keeps running asks the next site, and how long it waits for an answer.
const INTERVAL: Duration = Duration::from_secs(3);

/// The only part of a site's list of directives that can be verified.
#[derive(Deserialize)]
struct Held {
    signed: SignedDirective,
}

impl Exclusions {
    /// Asks a site for its directives, and for the coordinators who have signed them. `witness` is
    /// `None` for the pinned site. Fails only if the connection does.
    pub(crate) async fn ask(
        &self,
        connection: &Connection,
        witness: Option<&SiteName>,
    ) -> Result<(), ApiError> {
        self.load();
        let held = connection.get(LIVE).await?.unwrap_or_default();
        let held: Vec<Held> = serde_json::from_slice(&held).unwrap_or_default();

        let (has_genesis, lacks_set) = {
            let known = self.known.borrow();
            let all = held.iter().map(|one| &one.signed).chain(&known.pending);
            let newest = all.filter_map(|one| Some(known.news(one)?.coordinator_set_version)).max();
            (known.sets.contains_key(&1), newest > Some(known.newest_set()))
        };
        if !has_genesis && let Some(genesis) = connection.get("/v1/genesis").await? {
            self.note_genesis(&genesis);
        }
        if lacks_set && witness.is_none() {
            self.ask_coordinators(connection).await?;
        }

        held.iter().for_each(|one| self.hear(&one.signed, witness));
        Ok(())
    }

    /// Asks the pinned site for its coordinators. Needs no quorum.
    pub(crate) async fn ask_coordinators(&self, pinned: &Connection) -> Result<(), ApiError> {
        let path = format!("/v1/{}?consistency=stale", Kind::Federation.plural());
        if let Some(found) = pinned.get(&path).await?.and_then(|list| federation(&list)) {
            self.note_coordinators(&found.coordinators);
        }
        Ok(())
    }
}

fn federation(list: &[u8]) -> Option<Federation> {
    let item = serde_json::from_slice::<ResourceList>(list).ok()?.items.pop()?;
    from_resource(&serde_json::from_value(item).ok()?).ok()
}

impl Client {
    /// Returns the sites that this client does not ask, because they are excluded.
    #[must_use]
    pub fn exclusions(&self) -> Vec<Exclusion> {
        self.routes.exclusions().all()
    }

    /// Returns the exclusion of the context's own site, and how to change the context.
    #[must_use]
    pub fn own_exclusion(&self) -> Option<(Exclusion, String)> {
        let exclusion = self.routes.exclusions().own()?;
        let remedy = self.routes.exclusions().remedy(&exclusion.site);
        Some((exclusion, remedy))
    }

    /// Notes an exclusion that the user has submitted, and that a site has accepted.
    pub fn note_submitted(&self, signed: &SignedDirective) {
        let exclusions = self.routes.exclusions();
        let is_new = exclusions.known.borrow().news(signed).is_some();
        if is_new {
            exclusions.store(signed);
        }
    }

    /// Fails if the last answer came from a site that is now excluded. Call it before showing what
    /// was read earlier.
    pub fn check_source(&self) -> Result<(), Failure> {
        let source = self.routes.last_answered();
        let Some(exclusion) = source.and_then(|site| self.routes.exclusions().get(&site)) else {
            return Ok(());
        };

        let failure = Failure::new(exclusion.text()).of_kind(ProblemKind::NoQuorum);
        Err(match self.own_exclusion() {
            Some((_, remedy)) => failure.remedy(remedy),
            None => failure,
        })
    }

    /// Asks one site after the other, because an excluded site may deny its exclusion. Never
    /// returns. Only one call for a context works at a time; the others wait.
    pub(crate) fn follow_exclusions<T>(&self) -> BoxFuture<'_, T> {
        async move {
            let exclusions = self.routes.exclusions();
            let _only_one = exclusions.following.lock().await;
            let mut spare = None;

            loop {
                tokio::time::sleep(INTERVAL).await;
                exclusions.load();

                let mut all = self.routes.each();
                let turn = exclusions.turn.fetch_add(1, Ordering::Relaxed) % all.len();
                let site = Arc::new(all.swap_remove(turn).1);
                let own = self.cached_identity().ok().flatten();

                if !accepts(&site, own).await && !accepts(&site, spare.clone()).await {
                    spare = self.log_in_and_ask(&site, self.can_sign_unattended()).await;
                }
            }
        }
        .boxed()
    }

    /// Asks a site that refuses our certificate, as all do whose issuer they have excluded. Returns
    /// the certificate that this site has issued instead.
    pub(crate) async fn log_in_and_ask(
        &self,
        site: &Arc<Routes>,
        may_open_key: bool,
    ) -> Option<Arc<LiveIdentity>> {
        let has_tried = &self.routes.exclusions().has_tried_key;
        if !self.author.initialized() && (!may_open_key || has_tried.swap(true, Ordering::Relaxed))
        {
            return None;
        }

        self.author().await.ok()?;
        let identity = timeout(INTERVAL, self.identity_from(site)).await.ok()?.ok()?;
        accepts(site, Some(Arc::clone(&identity))).await.then_some(identity)
    }
}

/// Connects to a site, which asks it for exclusions. Returns false if another certificate is needed.
async fn accepts(site: &Arc<Routes>, identity: Option<Arc<LiveIdentity>>) -> bool {
    if identity.is_none() {
        return false;
    }
    let http = Http::new(Arc::clone(site), identity);
    let connected = timeout(INTERVAL, http.connection()).await;
    http.learn_coordinators().await;
    !matches!(connected, Ok(Err(error)) if is_refused_handshake(&error))
}
