//! Asks the name servers of a workload's zones whether its names lead to the active copies.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use futures::future::join_all;
use tokio::sync::Semaphore;
use verbund_model::resource::{CopyRole, DnsZone, ServedName};
use verbund_names::probe::{self, Answer, Miss};
use verbund_texts::{listed, t};

use super::{Check, Facts, Outline, State, Subject};

/// Addresses that are asked at the same time. Each needs a socket.
const PARALLEL: usize = 128;
/// The most addresses of an answer that a text shows.
const SHOWN_ADDRESSES: usize = 4;

/// What the name servers answered for one name.
pub struct NameReplies {
    pub(super) name: ServedName,
    /// The addresses of the active copies. If there are none, no server is asked.
    pub(super) expected: BTreeSet<IpAddr>,
    /// True if several copies are active. The name then leads only to the ready ones.
    pub(super) is_parallel: bool,
    pub(super) replies: Vec<Reply>,
}

/// The reply of a name server at one of its addresses.
#[derive(Clone)]
pub(super) struct Reply {
    pub server: String,
    /// `None` if the server's name cannot be resolved.
    pub address: Option<IpAddr>,
    /// True for the server that gets signed updates.
    pub gets_updates: bool,
    pub result: Result<Answer, Miss>,
}

/// Asks all name servers at the same time. Leaves out names that no zone serves, because another
/// check reports them.
pub async fn ask_name_servers(facts: &Facts, workload: &Outline) -> Vec<NameReplies> {
    let copies =
        facts.placements.get(&workload.name).map_or(&[][..], |placement| &placement.copies);
    let active: Vec<_> = copies.iter().filter(|copy| copy.role == CopyRole::Active).collect();
    let (is_parallel, sockets) = (active.len() > 1, &Semaphore::new(PARALLEL));
    let each = workload.names.iter().filter_map(|name| {
        let zone = facts
            .zone_of(&name.host)
            .filter(|zone| zone.organisations.contains(&workload.organisation))?;
        let addresses = active.iter().filter_map(|copy| facts.addresses_in(&copy.cluster, zone));
        let expected: BTreeSet<IpAddr> = addresses.flatten().copied().collect();
        Some(async move {
            let replies =
                if expected.is_empty() { Vec::new() } else { ask_zone(zone, name, sockets).await };
            NameReplies { name: name.clone(), expected, is_parallel, replies }
        })
    });
    join_all(each).await
}

async fn ask_zone(zone: &DnsZone, name: &ServedName, sockets: &Semaphore) -> Vec<Reply> {
    let delegated = zone.servers.iter().map(|(server, addresses)| {
        let addresses = addresses.iter().map(|address| SocketAddr::new(*address, probe::PORT));
        (server.to_string(), addresses.collect::<BTreeSet<_>>(), false)
    });
    let primary =
        zone.updates.iter().map(|updates| (updates.server.clone(), BTreeSet::new(), true));

    let each = delegated.chain(primary).map(|(server, mut addresses, gets_updates)| async move {
        if addresses.is_empty() {
            let with_port =
                if gets_updates { server.clone() } else { format!("{server}:{}", probe::PORT) };
            addresses = probe::resolve(&with_port).await;
        }
        let reply =
            &|address, result| Reply { server: server.clone(), address, gets_updates, result };
        if addresses.is_empty() {
            return vec![reply(None, Err(Miss::Unresolved))];
        }
        let asked = addresses.into_iter().map(|address| async move {
            let _socket = sockets.acquire().await;
            reply(Some(address.ip()), probe::ask(address, &name.host, gets_updates).await)
        });
        join_all(asked).await
    });

    join_all(each).await.concat()
}

impl Reply {
    /// Returns true if a response arrived, even a wrong one.
    const fn has_responded(&self) -> bool {
        matches!(self.result, Ok(_) | Err(Miss::Code(_) | Miss::NotAuthoritative))
    }

    /// Returns the server with the address that was asked, unless its name is that address.
    fn label(&self) -> String {
        let address = self
            .address
            .map(|address| address.to_string())
            .filter(|address| !self.server.contains(address));
        address
            .map_or_else(|| self.server.clone(), |address| format!("{} ({address})", self.server))
    }
}

impl NameReplies {
    /// Returns one check for all right answers, and one for each other reply.
    pub(super) fn checks(&self) -> Vec<Check> {
        let host = self.name.host.to_string();
        if self.expected.is_empty() {
            return vec![check(State::Unchecked, move || {
                t!("standby-dns-nothing-active", host = host.as_str())
            })];
        }

        if !self.replies.iter().any(Reply::has_responded) {
            let servers = listed(self.replies.iter().map(Reply::label));
            let text = move || {
                t!("standby-dns-unreachable", host = host.as_str(), servers = servers.as_str())
            };
            return vec![check(State::Unknown, text)];
        }

        let (mut checks, mut servers, mut ttl) = (Vec::new(), BTreeSet::new(), 0);
        for reply in &self.replies {
            match &reply.result {
                Err(miss) => checks.push(self.missed(reply, miss.clone())),
                Ok(answer) => match self.wrong(reply, answer) {
                    Some(gap) => checks.push(gap),
                    None => {
                        servers.insert(&reply.server);
                        ttl = ttl.max(answer.ttl);
                    }
                },
            }
        }

        if !servers.is_empty() {
            let servers = listed(servers);
            let text = move || {
                t!(
                    "standby-dns-answered",
                    host = host.as_str(),
                    servers = servers.as_str(),
                    ttl = ttl
                )
            };
            checks.insert(0, check(State::Ready, text));
        }
        checks
    }

    fn missed(&self, reply: &Reply, miss: Miss) -> Check {
        let has_responded = |other: &Reply| other.server == reply.server && other.has_responded();
        let state = match miss {
            // A machine without IPv6 must be able to get exit code 0.
            Miss::NoRoute if self.replies.iter().any(has_responded) => State::Unchecked,
            Miss::NoRoute => State::Unknown,
            _ => State::Gap,
        };

        let (host, server) = (self.name.host.to_string(), reply.label());
        check(state, move || {
            let (host, server) = (host.as_str(), server.as_str());
            match &miss {
                Miss::Unresolved => t!("standby-dns-unresolved", host = host, server = server),
                Miss::NoRoute => t!("standby-dns-no-route", host = host, server = server),
                Miss::SpecialAddress => {
                    t!("standby-dns-special-address", host = host, server = server)
                }
                Miss::Silent => t!("standby-dns-silent", host = host, server = server),
                Miss::Code(code) => {
                    t!("standby-dns-code", host = host, server = server, code = code.as_str())
                }
                Miss::NotAuthoritative => {
                    t!("standby-dns-not-authoritative", host = host, server = server)
                }
            }
        })
    }

    /// Returns a gap if the answer is not the one that Verbund gives or writes.
    fn wrong(&self, reply: &Reply, answer: &Answer) -> Option<Check> {
        let is_right = match self.is_parallel {
            true => !answer.addresses.is_empty() && answer.addresses.is_subset(&self.expected),
            false => answer.addresses == self.expected,
        };
        let (is_unwritten, gets_updates) =
            (reply.gets_updates && !answer.has_marker, reply.gets_updates);
        let (ttl, wanted) = (answer.ttl, self.name.ttl);
        if is_right && !is_unwritten && ttl <= wanted {
            return None;
        }

        let (host, server) = (self.name.host.to_string(), reply.label());
        let (got, expected) = (answer.addresses.clone(), self.expected.clone());
        Some(check(State::Gap, move || {
            let (host, server, expected) = (host.as_str(), server.as_str(), shortened(&expected));
            let problem = if got.is_empty() {
                t!("standby-dns-no-address", host = host, server = server, expected = expected)
            } else if !is_right {
                t!(
                    "standby-dns-other",
                    host = host,
                    server = server,
                    got = shortened(&got),
                    expected = expected
                )
            } else if is_unwritten {
                t!("standby-dns-unwritten", host = host, server = server)
            } else {
                t!("standby-dns-long-ttl", host = host, server = server, ttl = ttl, wanted = wanted)
            };
            if gets_updates { t!("standby-dns-check-key", problem = problem) } else { problem }
        }))
    }
}

fn check(state: State, text: impl Fn() -> String + Send + Sync + 'static) -> Check {
    Check::new(Subject::Name, state, text)
}

fn shortened(addresses: &BTreeSet<IpAddr>) -> String {
    let more = (addresses.len() > SHOWN_ADDRESSES).then(|| "…".to_owned());
    listed(addresses.iter().take(SHOWN_ADDRESSES).map(IpAddr::to_string).chain(more))
}
