//! The zones of the tests, and a name server for them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use hickory_proto::op::{Message, Query};
use hickory_proto::rr::{Name, RecordType};
use tokio::net::{TcpListener, UdpSocket};
use tokio::runtime::Runtime;
use verbund_model::HostName;
use verbund_model::resource::{DnsZone, Network};
use verbund_names::server::{Counters, Directory, Limits, Target, serve_tcp, serve_udp};

use crate::bind::{Answer, dig};

pub fn host(text: &str) -> HostName {
    text.parse().unwrap()
}

pub fn addresses(texts: &[&str]) -> BTreeSet<IpAddr> {
    texts.iter().map(|text| text.parse().unwrap()).collect()
}

pub fn query(name: &str, kind: RecordType) -> Message {
    let mut message = Message::query();
    message.queries.push(Query::query(Name::from_ascii(name).unwrap(), kind));
    message
}

#[derive(Clone)]
pub struct Zones {
    zones: Vec<DnsZone>,
    targets: BTreeMap<HostName, Target>,
    pub is_current: bool,
}

impl Zones {
    pub fn example() -> Self {
        let zone = |name: &str, servers: &[(&str, &str)]| DnsZone {
            name: host(name),
            organisations: BTreeSet::new(),
            network: Network::Internet,
            servers: servers
                .iter()
                .map(|(name, address)| (host(name), addresses(&[*address])))
                .collect(),
            updates: None,
            acme_aliases: [(host(&format!("new.{name}")), "_new.acme.example".parse().unwrap())]
                .into(),
        };
        let zones = vec![
            zone(
                "dvc.example",
                &[("nord.ns.dvc.example", "192.0.2.53"), ("ns.sued.example", "198.51.100.53")],
            ),
            zone("amt.example", &[]),
        ];

        let target = |addresses, ttl, exclusive| Target { addresses, ttl, exclusive };
        let many = |count: u16| {
            (1..=count).map(|last| IpAddr::from([0x2001, 0xdb8, 0, 0, 0, 0, 0, last])).collect()
        };
        let targets = [
            ("fach.dvc.example", target(addresses(&["192.0.2.10", "2001:db8::10"]), 2, true)),
            (
                "portal.land.dvc.example",
                target(addresses(&["192.0.2.10", "192.0.2.20"]), 30, false),
            ),
            ("moving.dvc.example", target(BTreeSet::new(), 60, true)),
            ("large.dvc.example", target(many(30), 2, false)),
            ("huge.dvc.example", target(many(60), 2, false)),
            ("nord.ns.dvc.example", target(addresses(&["192.0.2.66"]), 2, false)),
            ("fach.amt.example", target(addresses(&["192.0.2.10"]), 2, true)),
        ];

        Self {
            zones,
            targets: targets.into_iter().map(|(name, target)| (host(name), target)).collect(),
            is_current: true,
        }
    }
}

impl Directory for Zones {
    fn zone_of(&self, host: &HostName) -> Option<&DnsZone> {
        host.with_parents().find_map(|name| self.zones.iter().find(|zone| zone.name == name))
    }

    fn target(&self, host: &HostName) -> Option<Target> {
        self.targets.get(host).cloned()
    }

    fn has_names_below(&self, host: &HostName) -> bool {
        self.targets.keys().any(|name| name != host && name.is_in(host))
    }

    fn is_current(&self) -> bool {
        self.is_current
    }

    fn serial(&self) -> u32 {
        812
    }
}

/// A name server on loopback. It stops on drop.
pub struct Server {
    pub address: SocketAddr,
    pub counters: Arc<Counters>,
    _runtime: Runtime,
}

impl Server {
    pub fn example() -> Self {
        Self::start(Zones::example(), Limits::default())
    }

    pub fn start(zones: Zones, limits: Limits) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .unwrap();
        let (tcp, udp) = runtime.block_on(async {
            loop {
                let tcp = TcpListener::bind("127.0.0.1:0").await.unwrap();
                if let Ok(udp) = UdpSocket::bind(tcp.local_addr().unwrap()).await {
                    break (tcp, udp);
                }
            }
        });
        let (address, counters) = (tcp.local_addr().unwrap(), Arc::new(Counters::default()));
        let directory = move || zones.clone();
        runtime.spawn(serve_udp(udp, directory.clone(), limits, counters.clone()));
        runtime.spawn(serve_tcp(tcp, directory, limits, counters.clone()));
        Self { address, counters, _runtime: runtime }
    }

    pub fn dig(&self, question: &str) -> Answer {
        dig(self.address.port(), question)
    }
}
