//! Alarms about stalls that coordinators can end with a directive.

use std::collections::BTreeSet;

use verbund_api::status::Notice;
use verbund_machine::State;
use verbund_model::NodeId;
use verbund_model::resource::Millis;
use verbund_node::{NodeHandle, Status};
use verbund_texts::{age, t};

use crate::notice::notice;

/// How far the log's time may be ahead, in milliseconds: twice as far as a follower allows.
const MAX_AHEAD: Millis = 60_000;
/// How long a starting node needs to connect to the others, in milliseconds.
const CONNECTING: Millis = 5_000;

/// Reports that the clocks and the log have different times. `log-time-ahead` dates from the log's
/// time, which the directive needs.
pub async fn of_time(node: &NodeHandle, now: Millis) -> Option<Notice> {
    if let Some(jump) = node.clock_jump() {
        let say = || t!("alarm-clocks-jumped", ahead = age(jump));
        return Some(notice("clocks-jumped", now, None, say));
    }

    let log_time = node.log_time().await;
    let ahead = log_time.saturating_sub(node.time());
    let say = || t!("alarm-log-time-ahead", ahead = age(ahead));
    (ahead > MAX_AHEAD).then(|| notice("log-time-ahead", log_time, None, say))
}

/// Reports that a voter waits for a majority of sites, although a majority of voters is connected.
pub fn of_wait(
    node: &NodeHandle,
    state: &State,
    seen: &Status,
    connected: &BTreeSet<NodeId>,
    now: Millis,
) -> Option<Notice> {
    let votes = seen.voters.iter().any(|set| set.contains(&seen.node));
    let waits = (votes && !node.has_heard()) || seen.peers.iter().any(|one| one.votes && one.waits);
    let has_voters = seen.voters.iter().all(|set| (set & connected).len() * 2 > set.len());
    if !waits || !has_voters || node.is_restored() || now.abs_diff(seen.started) < CONNECTING {
        return None;
    }

    let (mut all, mut answer) = (BTreeSet::new(), BTreeSet::new());
    for (one, site) in state.active_nodes() {
        all.insert(&site.value.name);
        answer.extend(connected.contains(&one.value.id).then_some(&site.value.name));
    }

    let (have, need) = (answer.len(), all.len() / 2 + 1);
    let say = || t!("alarm-voter-waits", have = have, need = need);
    (have < need).then(|| notice("voter-waits", now, None, say))
}
