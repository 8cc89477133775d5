//! The status of this daemon, as the API returns it.

mod alarms;
mod leases;
mod quorum;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use verbund_agent_link::Questions;
use verbund_api::status::{
    Disk, FederationRef, Loss, NodeStatus, Notice, Role, SiteStatus, Status,
};
use verbund_identity::{Subject, TrustDomain};
use verbund_keys::SiteKeys;
use verbund_machine::{Reader, State, VoterWarning};
use verbund_model::ClusterName;
use verbund_model::resource::{Millis, Schutzbedarf};
use verbund_model::{NodeId, SiteName};
use verbund_node::{Alarm, Clock as _, NodeHandle, RaisedAlarm, SystemClock};
use verbund_texts::t;
use verbund_tls::{LiveIdentity, Trust};

pub use self::alarms::alarm_notice;
use self::alarms::{disk_of_another, ended_copy, with_place};
use self::quorum::quorum;
use super::clocks::Clocks;
use super::lists::refusal;
use super::names::Names;
use super::notice::notice;
use super::rules::Measurer;
use super::siem::Delivery;
use super::standing::GivenUp;
use super::start::waiting;
use super::volumes::Volumes;
use super::{absences, administrators, authorities, coordinators, crypto, excluded, stalls};

/// Sources of the status besides the node itself.
pub struct About {
    pub site: SiteName,
    /// Free bytes below which writes are refused.
    pub low_water: u64,
    pub data_dir: PathBuf,
    pub identity: Arc<LiveIdentity>,
    pub keys: Arc<Mutex<SiteKeys>>,
    /// Whether other members report the removal of this node.
    pub given_up: GivenUp,
    pub clocks: Clocks,
    /// Present if there is a SIEM.
    pub delivery: Option<Delivery>,
    pub names: Names,
    /// Contains the revocation lists in force.
    pub trust: Arc<Trust>,
    pub volumes: Volumes,
    pub measurer: Measurer,
    pub agents: Questions,
}

/// A site that was found lost within this time after its admission, in milliseconds, had not been
/// started.
const JUST_ADMITTED: Millis = 60_000;
/// A leader that did not answer for this long no longer counts. An election takes less time.
const FRESH: Duration = Duration::from_secs(5);

/// Returns the status. Its notices name only workloads and users that the reader sees.
pub async fn status(node: &NodeHandle, about: &About, reader: &Reader) -> Status {
    let now = SystemClock.now();
    let of_time = stalls::of_time(node, now).await;
    let returning = node.returning().await;
    let seen = node.status();
    let (state, _) = node.read_stale();
    let federation = &state.federation().value;

    let connected = connected(&seen);
    let fresh = seen.age.is_some_and(|age| age < FRESH);
    let not_after = u64::try_from(about.identity.certificate().not_after).unwrap_or(0) * 1000;
    let free = seen.free_bytes;
    let given_up = about.given_up.said_by();
    let role_of = |role_seen| if given_up.is_some() { Role::Halted } else { role(role_seen) };
    let (total, checkpoint) =
        waiting(|| (total_bytes(&about.data_dir), node.archive().last_checkpoint()));
    let disk = Disk { total, free, low_water: about.low_water, writes_refused: seen.low_disk };

    let (mut notes, of_voters) = voters(&state, &seen, now);
    let of_coordinators = coordinators::notices(&state, now);
    let of_administrators = administrators::notices(&state, reader, &about.site, now);
    let protection = state.clusters().map(|cluster| cluster.value.spec.schutzbedarf).max();
    let protection = protection.unwrap_or(Schutzbedarf::Normal);
    notes.extend(of_coordinators.notes);
    notes.extend(of_administrators.notes);
    notes.extend(excluded::recent(node, now));
    notes.extend(absences::notes(&state, now));
    notes.extend(seen.ended_copies.iter().filter_map(ended_copy));
    let of_volumes = about.volumes.notices(&state, reader);
    notes.extend(of_volumes.notes);

    Status {
        federation: FederationRef {
            id: federation.id,
            name: federation.name.clone(),
            generation: federation.generation,
        },
        site: about.site.clone(),
        node: Some(seen.node),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        role: role_of(seen.role),
        // If a node runs twice, its second process learns the leader when it reads through another
        // node, but does not follow it.
        leader: seen.leader.filter(|_| fresh && node.has_heard()),
        term: seen.term,
        applied: seen.head.index,
        time: state.time(),
        now,
        // A node with a full disk does not know whether its state is the newest.
        age_ms: seen.age.filter(|_| !seen.full_disk).map(millis),
        quorum: quorum(&seen, &connected, fresh && node.has_heard()),
        sites: sites(&state, &seen, &connected, &returning, fresh),
        voters: seen.voters.iter().flatten().copied().collect(),
        learners: seen.learners.clone(),
        head: Some(seen.head),
        checkpoint: checkpoint.ok().flatten(),
        certificate_not_after: Some(not_after),
        disk,
        coordinators: coordinators::coordinators(&state),
        notes,
        warnings: of_voters
            .into_iter()
            .chain(no_leader(&seen, fresh, now))
            // A voter that is down lacks entries, too, but is already shown as unresponsive.
            .chain(
                seen.peers
                    .iter()
                    .filter(|peer| peer.votes && connected.contains(&peer.node))
                    .filter_map(lagging),
            )
            .chain(unrecorded(node))
            .chain(lists_run_out(&state, &about.trust))
            .chain(authorities::warnings(&about.keys, &state, now))
            .chain(authorities::of_others(&about.trust, &state, &about.site, &connected, now))
            .chain(crypto::ending(&state.crypto_profile(), protection, now))
            .chain(unheard(node, seen.started))
            .chain(about.clocks.warnings())
            .chain(
                about
                    .delivery
                    .iter()
                    .filter_map(|delivery| delivery.warning(newest_record(node), now)),
            )
            .chain(about.agents.too_old().iter().map(|cluster| too_old(cluster, now)))
            .chain(about.names.warnings())
            .chain(about.measurer.warnings())
            .chain(of_coordinators.warnings)
            .chain(of_administrators.warnings)
            .chain(of_volumes.warnings)
            .chain(super::neighbours::warnings(&state, reader))
            .collect(),
        alarms: excluded::alarm(node, &about.site)
            .into_iter()
            .chain(given_up.iter().map(|(site, since)| removed(seen.node, site, *since)))
            .chain(seen.alarms.iter().map(|raised| with_place(raised, &seen, about)))
            .chain(seen.peers.iter().filter_map(disk_of_another))
            .chain(leases::alarms(&state, reader, &node.unheld_leases(), fresh, now))
            .chain(of_time)
            .chain(stalls::of_wait(node, &state, &seen, &connected, now))
            .chain(of_coordinators.alarms)
            .collect(),
    }
}

/// Warns of an agent that this daemon refuses. Its reports and its lease would not show that.
fn too_old(cluster: &ClusterName, now: Millis) -> Notice {
    notice("agent-too-old", now, Some(format!("cluster {cluster}")), || {
        t!("problem-agent-too-old", cluster = cluster.as_str(), version = env!("CARGO_PKG_VERSION"))
    })
}

/// Returns the index of this node's newest audit record.
pub fn newest_record(node: &NodeHandle) -> u64 {
    node.archive().next().map_or(0, |next| next.saturating_sub(1))
}

/// Warns of sites whose certificates are not trusted here, because their revocation list has
/// expired.
fn lists_run_out(state: &State, trust: &Trust) -> Vec<Notice> {
    let federation = &state.federation().value.name;
    let run_out = |site: &SiteName| {
        let domain = TrustDomain { site: site.clone(), federation: federation.clone() };
        let (since, message) = refusal(trust, &domain)?;
        Some(Notice {
            name: "revocation-list-expired".to_owned(),
            since,
            subject: Some(format!("site {site}")),
            message,
        })
    };
    state.sites().filter_map(|site| run_out(&site.value.name)).collect()
}

/// Warns that the node does not vote, because it has not received the directives of a majority of
/// sites.
fn unheard(node: &NodeHandle, started: Millis) -> Option<Notice> {
    if node.is_restored() {
        // A restored node takes no part until it founds the next generation.
        return Some(notice("restored", started, None, || t!("notice-restored")));
    }
    (!node.has_heard())
        .then(|| notice("directives-not-heard", started, None, || t!("notice-unheard")))
}

/// Reports that a member calls this node removed.
fn removed(node: NodeId, said_by: &SiteName, since: Millis) -> Notice {
    notice("node-removed", since, Some(format!("node {node}")), || {
        t!("alarm-node-removed", site = said_by.to_string())
    })
}

/// Returns the alarm that stops writes. If only another node has it, the notice contains what is
/// known here.
pub fn stopping_alarm(node: &NodeHandle, seen_by: NodeId) -> Notice {
    let stops =
        |raised: &&RaisedAlarm| matches!(raised.alarm, Alarm::Fork { .. } | Alarm::Diverged { .. });
    node.alarms().iter().find(stops).map(alarm_notice).unwrap_or_else(|| {
        notice("fork", SystemClock.now(), Some(format!("node {seen_by}")), || {
            t!("alarm-fork-elsewhere", node = seen_by.to_string())
        })
    })
}

fn connected(seen: &verbund_node::Status) -> BTreeSet<NodeId> {
    let nodes = seen.connections.iter().filter_map(|connection| match connection.peer.subject {
        Subject::Node(node) => Some(node),
        _ => None,
    });
    nodes.chain([seen.node]).collect()
}

fn role(role: verbund_node::Role) -> Role {
    match role {
        verbund_node::Role::Leader => Role::Leader,
        verbund_node::Role::Follower => Role::Follower,
        verbund_node::Role::Candidate => Role::Candidate,
        verbund_node::Role::Learner => Role::Learner,
        verbund_node::Role::Stopped => Role::Halted,
    }
}

fn sites(
    state: &State,
    seen: &verbund_node::Status,
    connected: &BTreeSet<NodeId>,
    returning: &BTreeMap<SiteName, u64>,
    fresh: bool,
) -> Vec<SiteStatus> {
    let peers: BTreeMap<NodeId, &verbund_node::PeerStatus> =
        seen.peers.iter().map(|peer| (peer.node, peer)).collect();
    let votes = |node: &NodeId| seen.voters.iter().any(|set| set.contains(node));

    let mut sites: BTreeMap<&SiteName, SiteStatus> = BTreeMap::new();
    for site in state.sites() {
        let value = &site.value;
        let status = SiteStatus {
            site: value.name.clone(),
            organisation: value.organisation.clone(),
            land: value.land,
            standing: value.standing,
            lost: lost(state, &value.name, returning),
            // Set to true below if there is a sign that it ran.
            started: !is_new(state, &value.name),
            nodes: Vec::new(),
        };
        sites.insert(&value.name, status);
    }

    for (node, site) in state.active_nodes() {
        let id = node.value.id;
        let own = id == seen.node;
        let part = match () {
            // A leader that does not reach a majority no longer leads.
            () if own && !fresh && seen.role == verbund_node::Role::Leader => Role::Follower,
            () if own => role(seen.role),
            () if fresh && seen.leader == Some(id) => Role::Leader,
            () if votes(&id) => Role::Follower,
            () if seen.learners.contains(&id) => Role::Learner,
            () => Role::Joining,
        };
        let peer = peers.get(&id);
        let status = NodeStatus {
            node: id,
            role: part,
            connected: connected.contains(&id),
            last_seen_ms: if own { Some(0) } else { peer.and_then(|peer| peer.heard).map(millis) },
            // The leader knows what it has sent itself, but not what others sent before. All other
            // nodes only know for which index the node last signed a head.
            matched: if own {
                Some(seen.head.index)
            } else {
                peer.and_then(|peer| peer.matched.max(peer.signed))
            },
            delay_us: peer.and_then(|peer| u64::try_from(peer.delay?.as_micros()).ok()),
        };
        if let Some(site) = sites.get_mut(&site.value.name) {
            // The leader shows index 0 for a node to which it has sent nothing yet.
            let has_log = status.matched.is_some_and(|index| index > 0);
            site.started |= own || status.connected || status.last_seen_ms.is_some() || has_log;
            site.nodes.push(status);
        }
    }

    sites.into_values().collect()
}

/// Returns since when the site is lost. Voters also report a site as lost that was never started,
/// so that others vote in its place and nothing is placed there. `before_start` marks this case.
fn lost(state: &State, site: &SiteName, returning: &BTreeMap<SiteName, u64>) -> Option<Loss> {
    let presence = state.presence(site).filter(|presence| presence.value.lost)?;
    let (returns_in_ms, before_start) = (returning.get(site).copied(), is_new(state, site));
    Some(Loss { since: presence.changed, returns_in_ms, before_start })
}

/// Returns true if nothing in the state shows that the site ran before it was found lost, or at
/// all. Such a site was found lost at most once, right after its admission, which happens to each
/// site that is not started within seconds. And none of its nodes had reported its crypto
/// algorithms before.
fn is_new(state: &State, site: &SiteName) -> bool {
    let lost = state.presence(site).map_or(Millis::MAX, |presence| presence.changed);
    let mut nodes = state.active_nodes().filter(|(_, of)| of.value.name == *site);
    if nodes.any(|(node, _)| {
        state.crypto_ability(&node.value.id).is_some_and(|said| said.created < lost)
    }) {
        return false;
    }
    let found_soon = |admitted: Millis| match state.presence(site) {
        Some(presence) => {
            presence.value.number == 1
                && presence.value.lost
                && presence.changed < admitted.saturating_add(JUST_ADMITTED)
        }
        // The site was never found lost: it has run from the beginning, or was admitted a moment
        // ago.
        None => state.time() < admitted.saturating_add(JUST_ADMITTED),
    };
    state.site(site).is_some_and(|site| found_soon(site.created))
}

/// Returns notes and warnings about the voters. It is a note if these members allow nothing better.
fn voters(state: &State, seen: &verbund_node::Status, now: Millis) -> (Vec<Notice>, Vec<Notice>) {
    // The choice of voters depends on sites and nodes, so it dates from the last change of one of
    // them.
    let changed =
        state.nodes().map(|node| node.changed).chain(state.sites().map(|site| site.changed)).max();
    let since = changed.unwrap_or(now);
    let (notes, warnings): (Vec<&VoterWarning>, Vec<&VoterWarning>) =
        seen.warnings.iter().partition(|w| is_best(w));
    let notices =
        |warnings: Vec<&VoterWarning>| warnings.into_iter().map(|w| of_voters(w, since)).collect();
    (notices(notes), notices(warnings))
}

/// Returns true if a further voter would not help. Three and four voters both survive one loss.
fn is_best(warning: &VoterWarning) -> bool {
    matches!(warning, VoterWarning::EvenOrganisations { .. })
}

fn no_leader(seen: &verbund_node::Status, fresh: bool, now: Millis) -> Option<Notice> {
    let since = now - seen.age.map_or(0, millis).min(now);
    (!fresh).then(|| notice("no-leader", since, None, || t!("notice-no-leader")))
}

/// Warns of a voter that answers, but receives nothing from the leader. Voters with a full disk
/// have an alarm of their own.
fn lagging(peer: &verbund_node::PeerStatus) -> Option<Notice> {
    if peer.waits || peer.low_disk.is_some() {
        return None;
    }
    let (node, site) = (peer.node.to_string(), peer.site.to_string());
    Some(notice("voter-lags", peer.lags_since?, Some(format!("site {site}")), || {
        t!("notice-voter-lags", node = node.as_str(), site = site.as_str())
    }))
}

/// Warns of directives that are in force here, but not in the log.
fn unrecorded(node: &NodeHandle) -> Vec<Notice> {
    let unrecorded = |held: verbund_node::HeldDirective| {
        let number = held.directive.number;
        notice("directive-unrecorded", held.heard, Some(format!("directive {number}")), || {
            t!("notice-directive-unrecorded", number = number)
        })
    };
    node.directives().into_iter().filter(|held| !held.recorded).map(unrecorded).collect()
}

fn of_voters(warning: &VoterWarning, since: Millis) -> Notice {
    let name = match warning {
        VoterWarning::NoNode => "no-voter",
        VoterWarning::TooFewOrganisations { .. } => "too-few-organisations",
        VoterWarning::EvenOrganisations { .. } => "even-organisations",
        VoterWarning::SingleLand { .. } => "single-land",
        VoterWarning::MissingVoters { .. } => "voters-missing",
    };
    notice(name, since, None, || match warning {
        VoterWarning::NoNode => t!("notice-no-voter"),
        VoterWarning::TooFewOrganisations { organisations } => {
            t!("notice-too-few-organisations", organisations = *organisations)
        }
        VoterWarning::EvenOrganisations { organisations, voters } => {
            t!("notice-even-organisations", organisations = *organisations, voters = *voters)
        }
        VoterWarning::SingleLand { land } => t!("notice-single-land", land = land.to_string()),
        VoterWarning::MissingVoters { voters, possible } => {
            t!("notice-voters-missing", voters = *voters, possible = *possible)
        }
    })
}

fn total_bytes(path: &std::path::Path) -> u64 {
    rustix::fs::statvfs(path).map_or(0, |stat| stat.f_blocks.saturating_mul(stat.f_frsize))
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn four_organisations_with_three_voters_need_no_warning() {
        assert!(is_best(&VoterWarning::EvenOrganisations { organisations: 4, voters: 3 }));
        assert!(!is_best(&VoterWarning::MissingVoters { voters: 1, possible: 3 }));
        assert!(!is_best(&VoterWarning::TooFewOrganisations { organisations: 2 }));
        assert!(!is_best(&VoterWarning::NoNode));
    }
}
