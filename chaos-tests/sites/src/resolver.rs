//! The DNS names of workloads: a zone that the daemons answer for, and `unbound` as the resolver of
//! their users.

use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result};
use hickory_proto::op::{Message, Query};
use hickory_proto::rr::{Name, RData, RecordType};
use serde_json::{Map, Value, json};
use tokio::net::UdpSocket;
use tokio::time::timeout;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::federation::clusters::NETWORK;
use verbund_testbed::Process;

use crate::Federation;

const ZONE: &str = "dvc.example";
/// How long a client waits for the resolver. This is the default of the C library.
const TIMEOUT: Duration = Duration::from_secs(5);

/// `unbound` with its default settings, in a network of its own. So it does not reach a site that
/// is cut off. It answers the machine itself, and all sites. Names outside the zone do not exist,
/// because a pod first asks for a name with its search domains. Stops on drop.
#[derive(Debug)]
pub(crate) struct Resolver {
    pub(crate) address: SocketAddr,
    _process: Process,
}

impl Resolver {
    /// Applies the zone and the addresses of the clusters, and starts the resolver.
    pub(crate) async fn start(federation: &Federation) -> Result<Self> {
        delegate(federation)?;
        let space = federation.testbed.space("users").await?;
        let (address, file) = (space.address(), space.directory().join("unbound.conf"));
        let mut configuration = format!(
            "server:\n interface: {address}\n access-control: {}/24 allow\n module-config: iterator\n do-ip6: no\n \
             username: \"\"\n chroot: \"\"\n pidfile: \"\"\n use-syslog: no\n \
             local-zone: . static\n local-zone: {ZONE} transparent\nstub-zone:\n name: {ZONE}\n",
            federation.testbed.host()
        );
        for site in &federation.kit.sites {
            configuration += &format!(" stub-addr: {}\n", site.network.host);
        }
        fs::create_dir_all(space.directory())?;
        fs::write(&file, configuration)?;
        let process = space
            .spawn("unbound", Command::new("/usr/sbin/unbound").args(["-d", "-c"]).arg(&file))?;
        Ok(Self { address: (address, 53).into(), _process: process })
    }
}

fn delegate(federation: &Federation) -> Result<()> {
    let document = |kind: &str, name: &str, spec: Value| json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": { "name": name }, "spec": spec });
    let mut servers = Map::new();
    for (member, site) in federation.kit.sites.iter().enumerate() {
        servers.insert(format!("{}.ns.{ZONE}", site.name), json!([site.network.host]));
        for cluster in &site.clusters {
            let spec = json!({ "addresses": { NETWORK: [site.network.host] } });
            federation.kit.apply(
                member,
                "addresses",
                &document("ClusterAddresses", &cluster.name, spec),
            )?;
        }
    }
    let spec = json!({ "organisations": [federation.organisation()], "network": NETWORK, "servers": servers });
    let file = federation.cli().path("zone.json");
    fs::write(&file, document("Zone", ZONE, spec).to_string())?;
    federation
        .cli()
        .run(&["--context", COORDINATOR, "apply", "-f", &file.display().to_string()])
        .map(drop)
}

/// Asks the resolver for the address of `host`.
pub(crate) async fn resolve(resolver: SocketAddr, host: &str) -> Result<Ipv4Addr> {
    Ok(resolve_all(resolver, host).await?[0])
}

/// Returns all addresses of `host`. Fails if it has none.
pub(crate) async fn resolve_all(resolver: SocketAddr, host: &str) -> Result<Vec<Ipv4Addr>> {
    let mut query = Message::query();
    query.metadata.recursion_desired = true;
    query.queries.push(Query::query(Name::from_ascii(host)?, RecordType::A));
    let (socket, mut buffer) = (UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await?, [0; 512]);
    socket.connect(resolver).await?;
    socket.send(&query.to_vec()?).await?;
    let length = timeout(TIMEOUT, socket.recv(&mut buffer))
        .await
        .context("the resolver does not answer")??;
    let response = Message::from_vec(&buffer[..length])?;
    let addresses = response.answers.iter().filter_map(|record| match record.data {
        RData::A(address) => Some(address.0),
        _ => None,
    });
    let addresses = Some(Vec::from_iter(addresses)).filter(|all| !all.is_empty());
    addresses.with_context(|| format!("{host} has no address: {}", response.response_code))
}
