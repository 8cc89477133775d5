//! Submits a directive to sites, and follows its enforcement.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use hyper::body::Bytes;
use serde::Serialize;
use tokio::time::Instant;
use verbund_api::port::DirectiveView;
use verbund_client::failure::Failure;
use verbund_client::{Client, SiteEndpoint};
use verbund_identity::Directive;
use verbund_identity::directive::to_file;
use verbund_model::resource::Repair;
use verbund_model::{Hash, NodeId, SiteName};
use verbund_texts::{local, t};

use super::signing::Received;

/// Timeout for reaching a site.
const REACH: Duration = Duration::from_secs(10);
/// How long to wait for the excluded sites to receive the directive.
const FAREWELL: Duration = Duration::from_millis(200);
/// Polling interval in the first seconds, when most receipts arrive.
const FAST_POLL: Duration = Duration::from_millis(50);
/// Polling interval after that.
const SLOW_POLL: Duration = Duration::from_millis(500);
/// The outcome at a site that has accepted the directive.
const TAKEN: &str = "taken";

/// A node that has enforced the directive.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Enforced {
    site: SiteName,
    node: NodeId,
    /// Milliseconds from the submission until the receipt arrived.
    after_ms: u64,
    /// Milliseconds that the enforcement took, by the node's own clock.
    took_ms: u64,
    lines: u64,
}

/// The state of the submission and the enforcement so far.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Progress {
    handed_in: BTreeMap<String, String>,
    enforced: Vec<Enforced>,
    recorded_after_ms: Option<u64>,
    pub directive: Option<DirectiveView>,
}

/// A directive that a site has accepted.
pub struct Submission {
    pub hash: Hash,
    pub progress: Progress,
    endpoints: Vec<SiteEndpoint>,
    /// The position of the endpoint that has accepted it.
    taken_by: usize,
    excluded: BTreeSet<SiteName>,
    bytes: Bytes,
    begun: Instant,
}

/// Submits a directive to `sites`, or to all sites that the client knows. Needs neither a login nor
/// a quorum. Fails if no site that stays accepts it.
pub async fn submit(
    client: &Client,
    received: &Received,
    sites: &[SiteName],
    tell: &(dyn Fn(&str) + Sync),
) -> Result<Submission, Failure> {
    let Received { directive, signed } = received;
    let roots = directive.order.repair().map(Repair::roots).unwrap_or_default();
    let mut endpoints = client.endpoints_with(roots)?;
    if !sites.is_empty() {
        let names = join_all(endpoints.iter().map(site_of)).await;
        for site in sites.iter().filter(|site| !names.iter().flatten().any(|name| name == *site)) {
            let reason = t!("directive-unknown-site");
            tell(&t!("directive-not-taken", site = site.as_str(), reason = reason));
        }

        let mut names = names.into_iter();
        endpoints.retain(|_| names.next().flatten().is_some_and(|name| sites.contains(&name)));
    }
    let recovery = directive.order.recovery();
    let survivor = recovery.and_then(|recovery| recovery.survivors_end()).map(|end| &end.site);
    prefer_survivor(&mut endpoints, survivor, |endpoint| endpoint.site.as_ref());

    let excluded = directive.order.sites().into_iter().map(|site| site.site).collect();
    let (bytes, begun) = (Bytes::from(to_file(signed)), Instant::now());
    let mut progress = Progress::default();
    let taken_by = hand_in(&endpoints, &bytes, &excluded, begun, &mut progress, tell).await;
    if progress.handed_in.values().any(|outcome| outcome == TAKEN) {
        client.note_submitted(signed);
    }

    let taken_by = taken_by?;
    if !roots.is_empty() {
        // Sites with expired roots cannot pass it on to each other. Missing receipts show failures.
        let each = endpoints.iter().map(|endpoint| endpoint.hand_in(bytes.clone()));
        let _late = tokio::time::timeout(REACH, join_all(each)).await;
    }

    let hash = Directive::hash_of(signed);
    Ok(Submission { hash, progress, endpoints, taken_by, excluded, bytes, begun })
}

async fn site_of(endpoint: &SiteEndpoint) -> Option<SiteName> {
    tokio::time::timeout(REACH, endpoint.find_site()).await.ok().flatten()
}

/// Keeps only the survivor of a recovery, if it is among the endpoints. It decides whether the
/// recovery is carried out, and gives a reason if not.
fn prefer_survivor<T>(
    endpoints: &mut Vec<T>,
    survivor: Option<&SiteName>,
    site: fn(&T) -> Option<&SiteName>,
) {
    let is_survivor = |endpoint: &T| survivor.is_some() && site(endpoint) == survivor;
    if endpoints.iter().any(is_survivor) {
        endpoints.retain(is_survivor);
    }
}

/// Submits a directive to all sites at the same time. Returns the position of the first site that
/// stays and accepts it, because that site informs the others. Only this submission informs the
/// excluded sites, because the others no longer answer them afterwards.
async fn hand_in(
    endpoints: &[SiteEndpoint],
    bytes: &Bytes,
    excluded: &BTreeSet<SiteName>,
    begun: Instant,
    progress: &mut Progress,
    tell: &(dyn Fn(&str) + Sync),
) -> Result<usize, Failure> {
    let hand = |at: usize| async move {
        let endpoint = &endpoints[at];
        let handed = tokio::time::timeout(REACH, endpoint.hand_in(bytes.clone())).await;
        let leaves = endpoint.answered().await.is_some_and(|site| excluded.contains(&site));
        (at, handed, leaves)
    };
    let mut handed: FuturesUnordered<_> = (0..endpoints.len()).map(hand).collect();

    let (sent, mut last, mut told_excluded) = (verbund_client::now(), None, false);
    while let Some((at, result, leaves)) = handed.next().await {
        let name = endpoints[at].name();
        match result {
            Ok(Ok(_)) if leaves => {
                progress.handed_in.insert(name, TAKEN.to_owned());
                told_excluded = true;
            }
            Ok(Ok(view)) => {
                // The time alone would not do, because the site has another clock.
                if view.recorded && view.heard < sent {
                    tell(&t!("directive-in-force-already", since = local(view.heard)));
                    note(&view, begun, progress, &|_| {});
                } else {
                    tell(&t!("directive-taken", site = name.as_str(), ms = millis(begun)));
                    note(&view, begun, progress, tell);
                }
                progress.handed_in.insert(name, TAKEN.to_owned());
                progress.directive = Some(view);
                let farewell = async { while handed.next().await.is_some() {} };
                if !excluded.is_empty() {
                    let _ = tokio::time::timeout(FAREWELL, farewell).await;
                }
                return Ok(at);
            }
            Ok(Err(error)) => {
                tell(&t!("directive-not-taken", site = name.as_str(), reason = error.to_string()));
                progress.handed_in.insert(name, error.to_string());
                last = Some(error);
            }
            Err(_) => {
                let reason = t!("client-deadline", seconds = REACH.as_secs());
                tell(&t!("directive-not-taken", site = name.as_str(), reason = reason.as_str()));
                progress.handed_in.insert(name, reason);
            }
        }
    }

    Err(match last {
        Some(error) => error.failure(t!("directive-handing-in")),
        None if told_excluded => {
            Failure::new(t!("directive-only-excluded")).remedy(t!("directive-only-excluded-remedy"))
        }
        None => Failure::new(t!("directive-nowhere")).remedy(t!("client-unreachable-remedy")),
    })
}

impl Submission {
    /// Polls until all nodes have enforced the directive and the log has recorded it. Returns false
    /// if that takes longer than `wait` from the submission.
    pub async fn follow(&mut self, wait: Duration, tell: &(dyn Fn(&str) + Sync)) -> bool {
        let is_done = |view: &DirectiveView| view.awaited.is_empty() && view.recorded;
        while !self.progress.directive.as_ref().is_some_and(is_done) {
            let elapsed = self.begun.elapsed();
            if elapsed >= wait {
                return false;
            }
            let pause = if elapsed < Duration::from_secs(3) { FAST_POLL } else { SLOW_POLL };
            tokio::time::sleep(pause).await;

            // Submitting it again changes nothing, and returns the latest receipts.
            if let Ok(view) = self.endpoints[self.taken_by].hand_in(self.bytes.clone()).await {
                note(&view, self.begun, &mut self.progress, tell);
                self.progress.directive = Some(view);
            }
        }
        true
    }

    /// Returns the context's pinned site, if the directive excludes it.
    pub async fn excluded_own_site(&self) -> Option<SiteName> {
        let pinned = self.endpoints.iter().find(|endpoint| endpoint.site.is_none())?;
        pinned.answered().await.filter(|site| self.excluded.contains(site))
    }
}

/// Reports new receipts, and the record in the log.
fn note(
    view: &DirectiveView,
    begun: Instant,
    progress: &mut Progress,
    tell: &(dyn Fn(&str) + Sync),
) {
    let known: BTreeSet<NodeId> = progress.enforced.iter().map(|one| one.node).collect();
    for signed in view.receipts.iter().filter(|signed| !known.contains(&signed.receipt.node)) {
        let receipt = &signed.receipt;
        let (after_ms, took_ms) = (millis(begun), receipt.done.saturating_sub(receipt.heard));
        let (site, lines) = (receipt.site.to_string(), receipt.lines);
        tell(&t!(
            "directive-enforced",
            site = site.as_str(),
            ms = after_ms,
            took = took_ms,
            lines = lines
        ));
        progress.enforced.push(Enforced {
            site: receipt.site.clone(),
            node: receipt.node,
            after_ms,
            took_ms,
            lines,
        });
    }

    if view.recorded && progress.recorded_after_ms.is_none() {
        progress.recorded_after_ms = Some(millis(begun));
        tell(&t!("directive-recorded", ms = millis(begun)));
    }
}

fn millis(since: Instant) -> u64 {
    u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recovery_goes_only_to_a_known_survivor() {
        let site = |name: &str| name.parse::<SiteName>().ok();
        let all = vec![None, site("nord"), site("ost")];
        let kept = |survivor: Option<SiteName>| {
            let mut endpoints = all.clone();
            prefer_survivor(&mut endpoints, survivor.as_ref(), Option::as_ref);
            endpoints
        };

        assert_eq!(kept(site("ost")), [site("ost")]);
        assert_eq!(kept(site("west")), all);
        assert_eq!(kept(None), all);
    }
}
