//! Submits a directive to sites, and follows its enforcement.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use hyper::body::Bytes;
use serde::Serialize;
use tokio::time::Instant;
use verbund_api::port::DirectiveView;
use verbund_client::failure::Failure;
use verbund_client::{Client, SiteEndpoint};
use verbund_identity::directive::from_file;
use verbund_model::{NodeId, SiteName};
use verbund_texts::t;

use crate::members::directive;

/// Timeout for reaching a site.
pub const REACH: Duration = Duration::from_secs(10);
/// How long to wait for the excluded sites to receive the directive.
const FAREWELL: Duration = Duration::from_millis(200);
/// Polling interval in the first seconds, when most receipts arrive.
const FAST_POLL: Duration = Duration::from_millis(50);
/// Polling interval after that.
const SLOW_POLL: Duration = Duration::from_millis(500);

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

/// Submits a directive to all sites that the client knows, and returns the answer of the first one
/// that accepts it. Fails if none does.
pub async fn hand_in_anywhere(
    client: &Client,
    file: &[u8],
    tell: &(dyn Fn(&str) + Sync),
) -> Result<DirectiveView, Failure> {
    let directive = directive::parse(&from_file(file)?)?;
    let excluded = directive.order.sites().iter().map(|site| site.site.clone()).collect();
    let mut progress = Progress::default();
    hand_in(
        &client.endpoints(),
        &Bytes::copy_from_slice(file),
        &excluded,
        Instant::now(),
        &mut progress,
        tell,
    )
    .await?;
    progress.directive.ok_or_else(|| Failure::new(t!("directive-nowhere")))
}

/// Submits a directive to all sites at the same time. Returns as soon as a site that stays has
/// accepted it, because that site informs the others. Only this submission informs the excluded
/// sites, because the others no longer answer them afterwards. Fails if no site that stays accepts
/// it.
pub async fn hand_in<'a>(
    endpoints: &'a [SiteEndpoint],
    bytes: &Bytes,
    excluded: &BTreeSet<SiteName>,
    begun: Instant,
    progress: &mut Progress,
    tell: &(dyn Fn(&str) + Sync),
) -> Result<&'a SiteEndpoint, Failure> {
    let hand = |endpoint: &'a SiteEndpoint| async move {
        let handed = tokio::time::timeout(REACH, endpoint.hand_in(bytes.clone())).await;
        let leaves = endpoint.answered().await.is_some_and(|site| excluded.contains(&site));
        (endpoint, handed, leaves)
    };
    let mut handed: FuturesUnordered<_> = endpoints.iter().map(hand).collect();
    let mut last = None;
    while let Some((endpoint, result, leaves)) = handed.next().await {
        let name = endpoint.name();
        match result {
            Ok(Ok(_)) if leaves => drop(progress.handed_in.insert(name, "taken".to_owned())),
            Ok(Ok(view)) => {
                tell(&t!("directive-taken", site = name.as_str(), ms = millis(begun)));
                progress.handed_in.insert(name, "taken".to_owned());
                note(&view, begun, progress, tell);
                progress.directive = Some(view);
                let farewell = async { while handed.next().await.is_some() {} };
                if !excluded.is_empty() {
                    let _ = tokio::time::timeout(FAREWELL, farewell).await;
                }
                return Ok(endpoint);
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
        None => Failure::new(t!("directive-nowhere")).remedy(t!("client-unreachable-remedy")),
    })
}

/// Polls until all nodes have enforced the directive and the log has recorded it. Returns false if
/// the time runs out first.
pub async fn follow(
    endpoint: &mut &SiteEndpoint,
    bytes: &Bytes,
    (begun, end): (Instant, Instant),
    progress: &mut Progress,
    tell: &(dyn Fn(&str) + Sync),
) -> bool {
    loop {
        if progress.directive.as_ref().is_some_and(|view| view.awaited.is_empty() && view.recorded)
        {
            return true;
        }
        if Instant::now() >= end {
            return false;
        }
        tokio::time::sleep(if begun.elapsed() < Duration::from_secs(3) {
            FAST_POLL
        } else {
            SLOW_POLL
        })
        .await;
        // Submitting it again changes nothing, and returns the latest receipts.
        if let Ok(view) = endpoint.hand_in(bytes.clone()).await {
            note(&view, begun, progress, tell);
            progress.directive = Some(view);
        }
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
