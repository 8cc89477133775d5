//! The daemon's metrics, on their own listener. Each help text explains the metric, and what to do
//! about a bad value.

mod alerts;
mod counts;
mod requests;
mod state;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::UNIX_EPOCH;

use axum::Router;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use axum::routing::get;
use verbund_api::status::Notice;
use verbund_api::{Federation as _, Status};
use verbund_config::Config;
use verbund_keys::SiteKeys;
use verbund_model::resource::Millis;
use verbund_node::{NodeHandle, Role};
use verbund_tls::{LiveIdentity, Trust};

use super::authorities;
use super::names::Names;
use super::port::Port;
use super::records::BACKED_UP;
use super::siem::Delivery;
use super::start::{Started, waiting};
use super::status::newest_record;
use crate::prometheus::{self, Labels, Page};

pub use requests::{Requests, measure};

#[derive(Clone)]
struct Sources {
    port: Arc<Port>,
    node: NodeHandle,
    trust: Arc<Trust>,
    keys: Arc<Mutex<SiteKeys>>,
    identity: Arc<LiveIdentity>,
    data_dir: PathBuf,
    delivery: Option<Delivery>,
    names: Names,
    requests: Requests,
}

/// Returns the router for `GET /metrics`.
pub fn router(port: Arc<Port>, started: &Started, config: &Config, requests: Requests) -> Router {
    let sources = Sources {
        port,
        node: started.node.clone(),
        trust: started.trust.clone(),
        keys: started.keys.clone(),
        identity: started.identity.clone(),
        data_dir: config.data_dir.clone(),
        delivery: started.delivery.clone(),
        names: started.names.clone(),
        requests,
    };
    Router::new().route("/metrics", get(metrics)).with_state(sources)
}

async fn metrics(State(sources): State<Sources>) -> impl IntoResponse {
    let status = sources.port.status(&verbund_machine::Reader::Everything).await;
    // Rendering reads from the disk.
    ([(CONTENT_TYPE, prometheus::TYPE)], waiting(|| render(&sources, &status)))
}

fn render(sources: &Sources, status: &Status) -> String {
    let mut page = Page::default();
    page.gauges(
        "verbund_info",
        "Always 1; the label contains the version of this daemon. If versions differ for more than a day, an update is \
         incomplete: update the other nodes.",
        [(vec![("version", env!("CARGO_PKG_VERSION").to_owned())], 1_u64)],
    );
    log(&mut page, sources, status);
    disk(&mut page, sources, status);
    siem(&mut page, sources);
    certificates(&mut page, sources);
    notices(&mut page, &sources.node, status);
    coordinators(&mut page, status);
    let (state, _) = sources.node.read_stale();
    state::metrics(&mut page, &state, status);
    alerts::metrics(&mut page, &state, status);
    counts::metrics(&mut page, &sources.node);
    sources.names.metrics(&mut page);
    sources.port.measurer().metrics(&mut page);
    page.text() + &sources.requests.text()
}

fn log(page: &mut Page, sources: &Sources, status: &Status) {
    let seen = sources.node.status();
    page.gauge(
        "verbund_raft_leader",
        "1 if this node is the Raft leader; the federation has one leader. Occasional changes are normal. If the \
         leader changes every few minutes, network or disks are too slow for the election timeout \
         (raft.electionMinMs).",
        seen.role == Role::Leader,
    );
    page.gauge(
        "verbund_raft_voter",
        "1 if this node is a voter, 0 if it is a learner. Both values are fine: the federation chooses its voters, and \
         learners also answer requests.",
        seen.voters.iter().any(|set| set.contains(&seen.node)),
    );
    page.gauge(
        "verbund_raft_term",
        "Raft term, which increases with each election. If there are many elections in an hour, check the connections \
         between sites and the disks of voters.",
        seen.term,
    );

    page.gauge(
        "verbund_raft_last_index",
        "Index of the last entry in this node's log. If it stays far above verbund_raft_committed_index for more than \
         a few seconds, there is no majority: verbund status names the sites that do not answer.",
        seen.last.unwrap_or(0),
    );
    page.gauge(
        "verbund_raft_committed_index",
        "Index up to which a majority has the log, as far as this node knows. If a site stays behind the others, it is \
         disconnected or slow: check its connection.",
        seen.committed.unwrap_or(0),
    );
    page.gauge(
        "verbund_applied_index",
        "Index of the last entry that this node has applied. If it stays behind other sites, this node shows an old \
         state: check its connection and its disk.",
        seen.head.index,
    );
    page.gauge(
        "verbund_snapshot_index",
        "Index of this node's latest snapshot. It follows the applied index with a delay (raft.snapshotEntries). If it \
         does not change during thousands of entries, the disk rejects the snapshot: see the daemon's log.",
        seen.snapshot.unwrap_or(0),
    );

    page.gauges(
        "verbund_state_age_seconds",
        "Time since this node's state was last known to be current; missing if it has not been since the start. Above \
         5, the node has no leader and its answers are outdated: check its connection to the other sites.",
        seen.age.map(|age| (Labels::new(), age.as_secs_f64())),
    );
    page.gauge(
        "verbund_quorum_held",
        "1 if this node knows a leader with a majority. 0: no changes are possible here. verbund status names the \
         sites that do not answer: start them, or fix the connection to them.",
        status.quorum.held,
    );
    page.gauge(
        "verbund_quorum_spare",
        "Number of voters that can still fail before writes stop. If it is 0 with three or more voters, one has \
         already failed: bring it back before the next one fails.",
        status.quorum.spare,
    );
    page.gauge(
        "verbund_voters",
        "Number of voters: an odd number, at most five. With fewer than three, no voter may fail: more organisations \
         must run a site.",
        status.quorum.voters,
    );
    page.gauges(
        "verbund_peer_lag_entries",
        "Number of entries that another node still lacks; only the leader reports it. If it grows, that node is \
         disconnected, or its connection or disk is too slow.",
        seen.peers.iter().filter_map(|peer| {
            Some((vec![("node", peer.node.to_string()), ("site", peer.site.to_string())], peer.lag?))
        }),
    );

    page.gauge(
        "verbund_connections",
        "Open TLS connections of this daemon to nodes, agents and users. If it is 0 although there are other sites, \
         this node is disconnected, or its clock or certificate is wrong: run verbund check network.",
        sources.trust.connections().len(),
    );
    page.gauges(
        "verbund_site_lost",
        "1 if a majority of voters considers the site lost; its workloads then start elsewhere. Start its daemon, or \
         fix its power or network. If the site is lost permanently: verbund node replace NODE.",
        status
            .sites
            .iter()
            .filter(|site| site.standing.is_member())
            .map(|site| (vec![("site", site.site.to_string())], site.lost.is_some())),
    );
}

fn disk(page: &mut Page, sources: &Sources, status: &Status) {
    page.gauge(
        "verbund_disk_free_bytes",
        "Free bytes on the disk that contains the data directory. Below verbund_disk_low_water_bytes, this node \
         refuses writes until you free some space.",
        status.disk.free,
    );
    page.gauge(
        "verbund_disk_low_water_bytes",
        "Free bytes below which this node refuses writes (setting lowDiskBytes). Compare it with \
         verbund_disk_free_bytes.",
        status.disk.low_water,
    );
    page.gauge(
        "verbund_writes_stopped",
        "1 if an alarm stops all writes, because two nodes have different histories. verbund status names them. Find \
         the node whose history is wrong and stop it, then run verbund node clear-alarms on each of the others.",
        sources.node.status().writes_stopped,
    );

    let made =
        std::fs::metadata(sources.data_dir.join(BACKED_UP)).and_then(|mark| mark.modified()).ok();
    let made = made
        .and_then(|time| time.duration_since(UNIX_EPOCH).ok())
        .map_or(0, |since| since.as_secs());
    page.gauge(
        "verbund_backup_timestamp_seconds",
        "Unix time of the last complete backup that this node delivered; 0: never. The latest backup of all sites \
         should be less than a day old: run verbund backup create, and check the file with verbund backup verify.",
        made,
    );
}

fn siem(page: &mut Page, sources: &Sources) {
    let newest = newest_record(&sources.node);
    let waiting = sources.delivery.as_ref().and_then(|delivery| delivery.waiting(newest));
    page.gauges(
        "verbund_siem_waiting_records",
        "Number of audit records that the SIEM (syslog) has not acknowledged; missing if no SIEM is configured. If it \
         stays above 0 for minutes, the collector is down or rejects the connection: verbund status shows the reason. \
         No record is lost meanwhile.",
        waiting.map(|waiting| (Labels::new(), waiting)),
    );
}

/// Converts milliseconds to seconds.
fn seconds(time: Millis) -> u64 {
    time / 1000
}

fn certificates(page: &mut Page, sources: &Sources) {
    let node = u64::try_from(sources.identity.certificate().not_after).unwrap_or(0);
    let ends = authorities::ends(&sources.keys, &sources.trust);
    let ends = ends.into_iter().map(|(name, end)| (name, seconds(end))).chain([("node", node)]);
    page.gauges(
        "verbund_certificate_expiry_timestamp_seconds",
        "Unix time at which this site's certificates and its revocation list expire. node is valid for a day and \
         revocation-list for three; both are renewed automatically. If they are not, check the CA's key (token, \
         passphrase). issuing-ca: verbund keys rotate ca renew. root: verbund keys rotate root prepare.",
        ends.map(|(name, end)| (vec![("certificate", name.to_owned())], end)),
    );
}

/// Writes alarms and warnings by name. For alarms of the node itself, the value is how often they
/// occurred.
fn notices(page: &mut Page, node: &NodeHandle, status: &Status) {
    let mut alarms = count(&status.alarms);
    let mut own: BTreeMap<&str, u64> = BTreeMap::new();
    let raised = node.status().alarms;
    for raised in &raised {
        *own.entry(raised.alarm.name()).or_default() += raised.times;
    }
    alarms.extend(own);

    let labelled = |label: &'static str, counts: BTreeMap<&str, u64>| {
        let values =
            counts.into_iter().map(move |(name, count)| (vec![(label, name.to_owned())], count));
        values.collect::<Vec<_>>()
    };
    page.gauges(
        "verbund_alarm_active",
        "Active alarms of this node, by name; normally none. Act on each of them now: verbund status shows the cause \
         and the remedy.",
        labelled("alarm", alarms),
    );
    page.gauges(
        "verbund_warning_active",
        "Active warnings of this node, by name. Act on each of them within days, before it becomes an alarm: verbund \
         status shows the cause and the remedy.",
        labelled("warning", count(&status.warnings)),
    );
}

/// Returns the number of notices with each name.
fn count(notices: &[Notice]) -> BTreeMap<&str, u64> {
    let mut counts = BTreeMap::new();
    for notice in notices {
        *counts.entry(notice.name.as_str()).or_default() += 1;
    }
    counts
}

fn coordinators(page: &mut Page, status: &Status) {
    let all = &status.coordinators;
    let living = all.keys.iter().filter(|key| key.lives(status.now)).count();

    page.gauge(
        "verbund_coordinators_living",
        "Number of coordinators with a valid key. Below verbund_coordinators_needed, no site can be admitted and no \
         coordinator replaced: the sites must appoint new ones (verbund coordinator appoint). If it is only one above \
         that number, replace the missing coordinators now.",
        living,
    );
    page.gauge(
        "verbund_coordinators_needed",
        "Number of coordinators that must agree (a setting of the federation). Compare it with \
         verbund_coordinators_living.",
        all.threshold,
    );
    page.gauges(
        "verbund_coordinator_expiry_timestamp_seconds",
        "Unix time at which a coordinator's key expires permanently unless it is used before. Its owner must use it at \
         least once a year: verbund coordinator prove.",
        all.keys.iter().map(|life| (vec![("key", life.key.0.short())], seconds(life.expires))),
    );
}

#[cfg(test)]
mod tests {
    use verbund_texts::Localised;

    use super::*;

    #[test]
    fn notices_are_counted_by_name() {
        let notice = |name: &str| Notice {
            name: name.to_owned(),
            since: 1,
            subject: None,
            message: Localised::new("", ""),
        };
        let all = [notice("clocks-differ"), notice("no-leader"), notice("clocks-differ")];
        assert_eq!(count(&all), [("clocks-differ", 2), ("no-leader", 1)].into());
    }
}
