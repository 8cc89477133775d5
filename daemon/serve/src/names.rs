//! DNS names of workloads: starts the name server and the updates, and reports on both.

mod directory;
mod updates;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use tokio::net::{TcpListener, UdpSocket};
use tokio::task::JoinSet;
use verbund_api::status::Notice;
use verbund_config::{Config, UpdateKey};
use verbund_names::server::{Counters, Limits, serve_tcp, serve_udp};
use verbund_node::NodeHandle;
use verbund_texts::t;

use self::directory::Reader;
use self::updates::{Failing, Progress};
use crate::notice::notice;
use crate::prometheus::Page;

/// What the name server and the updates have done since the start.
#[derive(Clone, Default)]
pub struct Names {
    counters: Arc<Counters>,
    progress: Arc<Progress>,
}

impl Names {
    /// Starts the name server, if there are sockets. Its tasks never end by themselves.
    pub fn serve(
        &self,
        node: &NodeHandle,
        config: &Config,
        sockets: Vec<(TcpListener, UdpSocket)>,
        tasks: &mut JoinSet<()>,
    ) {
        if sockets.is_empty() {
            return;
        }

        let reader = Reader::new(node.clone());
        tasks.spawn(reader.clone().keep_current());

        let (connections, connections_per_source) =
            (config.limits.connections, config.limits.connections_per_address);
        let limits = Limits { connections, connections_per_source, ..Limits::default() };
        let directory = move || reader.directory();

        for (tcp, udp) in sockets {
            tasks.spawn(serve_tcp(tcp, directory.clone(), limits, self.counters.clone()));
            tasks.spawn(serve_udp(udp, directory.clone(), limits, self.counters.clone()));
        }
    }

    /// Starts the updates, if there are keys. Their task never ends by itself.
    pub fn send_updates(&self, node: &NodeHandle, keys: Vec<UpdateKey>, tasks: &mut JoinSet<()>) {
        if !keys.is_empty() {
            tasks.spawn(updates::run(node.clone(), keys, self.progress.clone()));
        }
    }

    /// Returns a warning for each zone with names that this node cannot update.
    pub fn warnings(&self) -> Vec<Notice> {
        let warning = |Failing { zone, server, since, failure }: &Failing| {
            notice("name-updates-fail", *since, Some(format!("zone {zone}")), || {
                let (zone, server, reason) =
                    (zone.as_str(), server.as_str(), failure.fault.explain());
                t!(
                    "notice-name-updates-fail",
                    count = failure.names,
                    zone = zone,
                    server = server,
                    reason = reason
                )
            })
        };
        self.progress.failing().values().map(warning).collect()
    }

    pub fn metrics(&self, page: &mut Page) {
        page.counter(
            "verbund_dns_responses",
            "Responses of the name server (listen.names). If it does not grow although a zone lists this site, check the \
             delegation and the firewall.",
            self.counters.responses.load(Ordering::Relaxed),
        );
        page.counter(
            "verbund_dns_servfail",
            "Responses with SERVFAIL, because this node has had no contact to a majority for longer than a lease. If it \
             grows, run verbund status. Resolvers ask the other sites meanwhile.",
            self.counters.failures.load(Ordering::Relaxed),
        );
        page.counter(
            "verbund_dns_limited",
            "UDP requests above the rate of their network, and TCP connections above a limit. If it grows, a resolver \
             asks very often, or somebody floods listen.names.",
            self.counters.limited.load(Ordering::Relaxed),
        );

        page.counter(
            "verbund_dns_updates",
            "DNS updates of this node that another name server accepted. Only the fastest node with the key sends an \
             update, so 0 is fine.",
            self.progress.accepted.load(Ordering::Relaxed),
        );
        page.counter(
            "verbund_dns_update_failures",
            "Failed attempts to update or check a name on another name server. If it grows, names may lead to a former \
             site: verbund status shows the reason.",
            self.progress.failed.load(Ordering::Relaxed),
        );
    }
}
