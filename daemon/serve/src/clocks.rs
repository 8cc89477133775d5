//! Compares the clocks of this node and the others. Certificates and revocation lists are valid for
//! a limited time. If clocks differ by minutes, no connection is possible, and each side would only
//! see that the other does not answer.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::watch;
use verbund_api::status::Notice;
use verbund_join::client::{CLOCKS_DIFFER, MOST_APART, clock_of};
use verbund_model::SiteName;
use verbund_model::resource::Millis;
use verbund_node::{Clock as _, NodeHandle, SystemClock};
use verbund_texts::age;
use verbund_texts::t;
use verbund_tls::Dialer;

use super::notice::notice;
use super::standing::{members, pause_between_questions};

/// Interval between queries to nodes that are not connected. It is shorter than the time after
/// which a node is reported as unresponsive.
const INTERVAL: Duration = Duration::from_secs(5);
/// Delay of the first queries after the start. The status must soon show why no node is connected.
const INITIAL_DELAY: Duration = Duration::from_secs(1);

/// How many milliseconds this node's clock is ahead of each site's, and since when that is known.
#[derive(Clone, Default)]
pub struct Clocks(Arc<Mutex<BTreeMap<SiteName, (i64, Millis)>>>);

const fn differs(ahead: i64) -> bool {
    ahead.unsigned_abs() > MOST_APART
}

impl Clocks {
    /// Stores how far the clocks differ. `None` means that the site did not answer, so the previous
    /// value stays.
    fn note(&self, site: &SiteName, ahead: Option<i64>, now: Millis) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match ahead {
            Some(ahead) if differs(ahead) => {
                let known = all.get(site).filter(|(ahead, _)| differs(*ahead));
                let since = known.map_or(now, |(_, since)| *since);
                if known.is_none() {
                    tracing::warn!(%site, ahead_ms = ahead,
                        "this node's clock differs from that of another site, so new connections can fail; check the \
                         time sources of both");
                }
                all.insert(site.clone(), (ahead, since));
            }
            Some(ahead) => drop(all.insert(site.clone(), (ahead, now))),
            None => {}
        }
    }

    /// Removes the sites that no longer take part.
    fn keep(&self, takes_part: impl Fn(&SiteName) -> bool) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).retain(|site, _| takes_part(site));
    }

    /// Returns a warning for each site whose clock differs. The majority of all clocks, including
    /// this one, decides which is wrong.
    pub fn warnings(&self) -> Vec<Notice> {
        let all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let differing = all.values().filter(|(ahead, _)| differs(*ahead)).count();
        let agreeing = all.len() - differing + 1;

        let differ = |(site, (ahead, since)): (&SiteName, &(i64, Millis))| {
            notice(CLOCKS_DIFFER, *since, Some(format!("site {site}")), || {
                let (site, difference) = (site.to_string(), age(ahead.unsigned_abs()));
                let is_ahead = *ahead > 0;
                match agreeing.cmp(&differing) {
                    // The other clock is wrong.
                    Ordering::Greater if is_ahead => {
                        t!("clocks-theirs-behind", site = site, difference = difference)
                    }
                    Ordering::Greater => {
                        t!("clocks-theirs-ahead", site = site, difference = difference)
                    }
                    Ordering::Less if is_ahead => {
                        t!("clocks-own-ahead", site = site, difference = difference)
                    }
                    Ordering::Less => t!("clocks-own-behind", site = site, difference = difference),
                    Ordering::Equal if is_ahead => {
                        t!("clocks-ahead", site = site, difference = difference)
                    }
                    Ordering::Equal => t!("clocks-behind", site = site, difference = difference),
                }
            })
        };
        all.iter().filter(|(_, (ahead, _))| differs(*ahead)).map(differ).collect()
    }
}

/// Compares clocks until the daemon stops. Connected nodes send their time anyway. The others are
/// asked without a client certificate.
pub async fn run(
    node: NodeHandle,
    dialer: Dialer,
    clocks: Clocks,
    mut stop: watch::Receiver<bool>,
) {
    let (mut pause, mut next_question) = (INITIAL_DELAY, Instant::now());
    loop {
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }
        pause = INTERVAL;

        let seen = node.status();
        let mut heard: BTreeMap<SiteName, i64> = BTreeMap::new();
        for peer in seen.peers.iter().filter(|peer| peer.heard.is_some_and(|ago| ago < INTERVAL)) {
            heard.extend(peer.clock_ahead.map(|ahead| (peer.site.clone(), ahead)));
        }
        for (site, ahead) in &heard {
            clocks.note(site, Some(*ahead), SystemClock.now());
        }

        let (state, _) = node.read_stale();
        clocks.keep(|site| state.active_nodes().any(|(_, of)| of.value.name == *site));
        if Instant::now() < next_question {
            continue;
        }

        for (site, addresses, pinned) in members(&state, seen.node) {
            if !heard.contains_key(&site) {
                next_question = Instant::now() + pause_between_questions(&state);
                let told = clock_of(&dialer, &addresses, &pinned).await.ok();
                let now = SystemClock.now();
                let ahead = |theirs: Millis| {
                    i64::try_from(now).ok()?.checked_sub(i64::try_from(theirs).ok()?)
                };
                clocks.note(&site, told.and_then(ahead), now);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clock_difference_is_reported_until_corrected() {
        let (clocks, site) = (Clocks::default(), "nord".parse::<SiteName>().unwrap());
        clocks.note(&site, Some(-2_000), 5);
        assert!(clocks.warnings().is_empty(), "a difference of seconds is harmless");
        clocks.note(&site, Some(600_000), 10);
        clocks.note(&site, Some(601_000), 20);
        // Without an answer, the known difference stays.
        clocks.note(&site, None, 30);
        let warnings = clocks.warnings();
        assert_eq!(
            (warnings.len(), warnings[0].since, warnings[0].subject.as_deref()),
            (1, 10, Some("site nord"))
        );
        assert!(
            warnings[0].message.en.contains("10 min") && warnings[0].message.de.contains("10 min")
        );
        clocks.note(&site, Some(1_000), 40);
        assert!(clocks.warnings().is_empty());
    }

    #[test]
    fn majority_decides_which_clock_is_wrong() {
        let said = |aheads: &[i64]| {
            let clocks = Clocks::default();
            for (site, ahead) in ["nord", "sued"].iter().zip(aheads) {
                clocks.note(&site.parse().unwrap(), Some(*ahead), 5);
            }
            clocks.warnings().remove(0).message.en
        };
        assert!(
            said(&[0, -600_000]).contains("clock of sued is 10 min ahead"),
            "{}",
            said(&[0, -600_000])
        );
        assert!(said(&[600_000, 600_000]).contains("This site's clock is 10 min ahead"));
        // Two clocks have no majority.
        assert!(said(&[600_000]).contains("which of the two"), "{}", said(&[600_000]));
    }
}
