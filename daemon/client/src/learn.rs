//! Learns the federation's other sites, which are asked when the pinned one does not answer.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use ::http::Method;
use verbund_api::wire::ResourceList;
use verbund_api::{MAX_LIMIT, VERBUND_INDEX};
use verbund_identity::TrustDomain;
use verbund_model::resource::{API_NETWORK, Federation, Node, NodeStanding, Site};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Hash, SiteName};
use verbund_texts::t;
use verbund_tls::{LiveIdentity, Pin};

use super::read::escape;
use super::{Client, Http, Routes, from_resource, now, say};
use crate::context::{Context, Contexts, Learned, Needed, OtherSite};
use crate::failure::Failure;

/// The timeout for learning, which follows the user's own request.
const TIMEOUT: Duration = Duration::from_secs(2);
/// How often a process that keeps running checks whether it must learn again.
const INTERVAL: Duration = Duration::from_secs(2);

/// A new trust anchor of the site, which has replaced the pinned one. The site proves the
/// replacement with a link that the pinned anchor has signed. Following it is safe. The holder of
/// the pinned anchor's key can impersonate the site in this context anyway, and can no longer do so
/// afterwards.
struct Moved {
    site: SiteName,
    pin: Hash,
}

impl Client {
    /// Reads the other sites again and stores them in the context's file, if they are old or the
    /// pinned site's directory of sites and nodes has changed. Asks only the pinned site, and only
    /// while that has a quorum, because a learned site must not add other sites. Ignores errors,
    /// and then keeps the known sites.
    pub async fn keep_learning(&self) {
        if !self.routes.is_proven() || !self.is_due(&self.context) {
            return;
        }
        if let Ok(Some(identity)) = self.cached_identity() {
            self.learn_within(&self.context, identity, TIMEOUT).await;
        }
    }

    /// Like [`Client::keep_learning`], for a process that runs for a long time. It uses the sites at
    /// once, even if the context's file cannot be written, and repeats an attempt that has failed.
    /// It also learns of exclusions.
    pub async fn follow_sites(&self) -> Infallible {
        tokio::select! {
            never = self.follow_directory() => never,
            never = self.follow_exclusions() => never,
        }
    }

    async fn follow_directory(&self) -> Infallible {
        let (mut context, mut has_learned) = (self.context.clone(), false);

        loop {
            if (!has_learned || self.is_due(&context))
                && let Ok(identity) = self.identity().await
                && let Some(next) =
                    self.learn_within(&context, identity, self.unreachable_deadline).await
            {
                self.routes.replace(&next, now());
                (context, has_learned) = (next, true);
            }

            tokio::time::sleep(INTERVAL).await;
            // Only reads report the directory's version, and an idle process makes no others.
            drop(self.list_stale(Kind::Federation).await);
        }
    }

    fn is_due(&self, context: &Context) -> bool {
        let is_old = |known: &Learned| known.is_due(now()) || self.routes.directory() > known.index;
        context.learned.as_ref().is_none_or(is_old)
    }

    /// Returns a context with the sites that its pinned site reports.
    async fn learn_within(
        &self,
        context: &Context,
        identity: Arc<LiveIdentity>,
        timeout: Duration,
    ) -> Option<Context> {
        let routes = Arc::new(self.routes.pinned(context, None));
        let (learned, moved) =
            tokio::time::timeout(timeout, learn(context, routes, identity)).await.ok()?.ok()?;
        let update = |known: &mut Context| {
            known.learn(context, learned.clone());
            let follows = moved.as_ref().filter(|_| known.pin == context.pin);
            known.pin = follows.map_or(known.pin, |moved| moved.pin);
            follows.is_some()
        };

        // Another process may have replaced or removed the context in the meantime, or the file may
        // not be writable.
        let followed = Contexts::change(&self.paths.contexts(), |contexts| {
            Ok(contexts.contexts.get_mut(&self.name).is_some_and(update))
        });
        if let (Ok(true), Some(Moved { site, pin })) = (followed, &moved) {
            let (site, pin) = (site.to_string(), pin.to_string());
            say(&t!("context-follows", site = site, context = self.name.as_str(), pin = pin));
        }

        let mut next = context.clone();
        update(&mut next);
        Some(next)
    }
}

async fn learn(
    context: &Context,
    routes: Arc<Routes>,
    identity: Arc<LiveIdentity>,
) -> Result<(Learned, Option<Moved>), Failure> {
    let http = Http::new(Arc::clone(&routes), Some(identity));

    let (federations, index) = all(&http, Kind::Federation).await?;
    let federation: Federation =
        from_resource(federations.first().ok_or_else(|| Failure::internal(""))?)?;
    let (sites, _) = all(&http, Kind::Site).await?;
    let (nodes, _) = all(&http, Kind::Node).await?;
    let nodes = nodes.iter().map(from_resource).collect::<Result<Vec<Node>, Failure>>()?;

    let (mut others, mut moved) = (Vec::new(), None);
    for resource in &sites {
        let site: Site = from_resource(resource)?;
        let pins = site.anchors.iter().map(|anchor| Ok(Pin::of_certificate(&anchor.0)?.0));
        let pins = pins.collect::<Result<Vec<_>, Failure>>()?;
        if pins.contains(&context.pin) || !site.standing.is_member() {
            continue;
        }
        if routes.pinned_site() == Some(&site.name) {
            // The first anchor is in use for the longest time. Its successor is listed after
            // it.
            moved = pins.first().map(|pin| Moved { site: site.name, pin: *pin });
            continue;
        }

        let of_site =
            nodes.iter().filter(|n| n.site == site.name && n.standing == NodeStanding::Active);
        let addresses =
            of_site.flat_map(|node| &node.addresses).filter(|a| a.network == API_NETWORK);
        let addresses = addresses.cloned().collect();
        let trust_domain = TrustDomain { site: site.name, federation: federation.name.clone() };
        others.push(OtherSite { trust_domain, pins: pins.into_iter().collect(), addresses });
    }

    let coordinators = &federation.coordinators;
    routes.exclusions().note_coordinators(coordinators);
    let needed = Some(Needed { version: coordinators.version, threshold: coordinators.threshold });
    Ok((Learned { index, time: now(), sites: others, needed }, moved))
}

/// Returns all resources of a kind from linearizable reads, and the index of the first page.
async fn all(http: &Http, kind: Kind) -> Result<(Vec<Resource>, u64), Failure> {
    let (mut items, mut next, mut first) = (Vec::new(), String::new(), None);
    loop {
        let path =
            format!("/v1/{}?consistency=linearizable&limit={MAX_LIMIT}{next}", kind.plural());
        let (headers, page) = http.json::<ResourceList>(Method::GET, &path, None).await?;
        let index = headers
            .get(VERBUND_INDEX)
            .and_then(|value| value.to_str().ok())
            .and_then(|text| text.parse().ok());
        let index = *first.get_or_insert(index.unwrap_or(page.metadata.index));

        for item in page.items {
            items.push(serde_json::from_value(item)?);
        }
        match page.metadata.next {
            Some(token) => next = format!("&continue={}", escape(&token)),
            None => return Ok((items, index)),
        }
    }
}
