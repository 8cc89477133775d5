//! Connections to other nodes, and whether they work.

use std::time::{Duration, Instant};

use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_config::Config;
use verbund_identity::TrustDomain;
use verbund_join::client::{MOST_APART, clock_of};
use verbund_join::enrolment::Enrolment;
use verbund_join::protocol::Member;
use verbund_model::resource::{
    API_NETWORK, Address, Der, DnsZone, Federation, Node, NodeStanding, Site,
};
use verbund_model::view::Kind;
use verbund_model::{NodeId, SiteName};
use verbund_operations::unread;
use verbund_operations::workloads::connections::{self, DataConnection};
use verbund_texts::{Lang, t};
use verbund_tls::{Alpn, Dialer, Pin, Pinned, Proxy, ProxyAuth};

/// A node to connect to.
pub struct PeerNode {
    pub node: NodeId,
    pub site: SiteName,
    pub addresses: Vec<Address>,
    pins: Vec<Pin>,
}

/// The other nodes, and the source of what is known about them.
#[derive(Default)]
pub struct Peers {
    /// The source, as a translated text.
    pub source: String,
    /// The federation's name.
    pub federation: Option<SiteName>,
    /// The site of this machine's node.
    pub own_site: Option<SiteName>,
    pub all: Vec<PeerNode>,
    /// The connections that databases and files need between the clusters of all sites.
    pub data: Vec<DataConnection>,
    /// The DNS zones, some of which have a name server that gets updates.
    pub zones: Vec<DnsZone>,
}

/// The result of connecting to one address.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Tried {
    pub node: NodeId,
    pub site: SiteName,
    pub address: String,
    /// Whether the right site answers.
    pub works: bool,
    /// How long the attempt took.
    pub millis: u64,
    /// The problem, for programs.
    pub problem: Option<String>,
    /// By how many milliseconds this machine's clock is ahead, if that is too much.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock_ahead: Option<i64>,
    /// The problem, as a translated text.
    #[serde(skip)]
    pub said: String,
}

impl Peers {
    /// Reads the nodes from the state, if the client reaches a site, and otherwise from the
    /// enrolment of this machine's node.
    pub async fn read(client: Option<&Client>, config: &Config) -> Result<Self, Failure> {
        let enrolment = Enrolment::read(&config.data_dir).ok().map(|(enrolment, _)| enrolment);
        let own = enrolment.as_ref().map(|enrolment| enrolment.node);
        let mut peers = match client {
            Some(client) => match Self::from_state(client).await {
                Err(failure) if enrolment.is_none() => return Err(failure),
                // No site answers. That may be what the user wants to examine.
                read => unread::or_warn(read),
            },
            None => Self { source: t!("network-nothing"), ..Self::default() },
        };

        if let Some(enrolment) = enrolment {
            if peers.all.is_empty() {
                peers.source = t!("network-enrolment", index = enrolment.index);
                peers.all = enrolment.members.iter().map(from_member).collect();
            }
            peers.federation.get_or_insert(enrolment.federation_name);
            peers.own_site = Some(enrolment.site);
        }

        peers.all.retain(|peer| Some(peer.node) != own);
        // Peers do not call each other's HTTP API.
        peers
            .all
            .iter_mut()
            .for_each(|peer| peer.addresses.retain(|address| address.network != API_NETWORK));
        Ok(peers)
    }

    /// Reads the state of the site that answers. A majority is not asked, because that may be what
    /// is missing.
    async fn from_state(client: &Client) -> Result<Self, Failure> {
        let sites = client.list_stale(Kind::Site).await?;
        let sites = sites.iter().map(from_resource).collect::<Result<Vec<Site>, Failure>>()?;
        let nodes = client.read_stale(Kind::Node).await?;

        let mut all = Vec::new();
        for resource in &nodes.value {
            let node: Node = from_resource(resource)?;
            if node.standing == NodeStanding::Active
                && let Some(site) = sites.iter().find(|site| site.name == node.site)
            {
                let pins = pins(&site.anchors);
                all.push(PeerNode {
                    node: node.id,
                    site: node.site,
                    addresses: node.addresses,
                    pins,
                });
            }
        }

        let federation = client.list_stale(Kind::Federation).await?;
        let federation =
            federation.first().map(from_resource::<Federation>).transpose()?.map(|one| one.name);
        let data = connections::read(client).await?;
        let zones = client.list_stale(Kind::Zone).await?;
        let zones = zones.iter().map(from_resource).collect::<Result<_, _>>()?;

        Ok(Self {
            source: t!("network-state", index = nodes.index),
            federation,
            own_site: None,
            all,
            data,
            zones,
        })
    }

    /// Connects to every address of every peer as a stranger would who knows only the site's
    /// anchor. This checks TCP, the proxy, TLS, and the identity of the site.
    pub async fn call(&self, config: &Config) -> Result<Vec<Tried>, Failure> {
        let proxy = config.proxy.as_ref().map(|proxy| {
            let address = proxy.address.to_string().parse()?;
            let auth = proxy.credentials_file.as_ref().map(ProxyAuth::from_file);
            Ok::<_, Failure>(Proxy { address, auth, except: Vec::new() })
        });
        let dialer = Dialer {
            proxy: proxy.transpose()?,
            timeout: Duration::from_secs(5),
            ..Dialer::default()
        };
        let mut all = Vec::new();
        for peer in &self.all {
            for address in &peer.addresses {
                all.push(call(&dialer, peer, address, self.federation.as_ref()).await);
            }
        }
        Ok(all)
    }
}

fn pins(anchors: &[Der]) -> Vec<Pin> {
    anchors.iter().filter_map(|der| Pin::of_certificate(&der.0).ok()).collect()
}

fn from_member(member: &Member) -> PeerNode {
    let (node, site) = (member.node, member.site.clone());
    PeerNode { node, site, addresses: member.addresses.clone(), pins: pins(&member.anchors) }
}

async fn call(
    dialer: &Dialer,
    peer: &PeerNode,
    address: &Address,
    federation: Option<&SiteName>,
) -> Tried {
    let begun = Instant::now();
    // Programs always get the error in English.
    let mut problem = Some(verbund_texts::text_in(Lang::En, "network-no-anchor", &[]));
    let (mut said, mut clock_ahead) = (t!("network-no-anchor"), None);
    let mut millis = 0;

    for pin in &peer.pins {
        let domain = federation
            .map(|name| TrustDomain { site: peer.site.clone(), federation: name.clone() });
        let pinned = Pinned { pin: *pin, domain };
        let called = match address.authority().parse() {
            Ok(target) => {
                let targets = [target];
                let called = dialer.dial_pinned(&targets, &pinned, Alpn::Join, None).await;
                millis = u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX);
                let called = called
                    .map(drop)
                    .map_err(|error| (error.to_string(), verbund_errors::dial(&error)));
                // The clocks may also be the reason why there is no connection.
                clock_ahead = too_far_ahead(clock_of(dialer, &targets, &pinned).await.ok());
                called
            }
            Err(error) => Err((error.to_string(), verbund_errors::chain(&error))),
        };

        let Err((error, for_people)) = called else {
            problem = None;
            break;
        };
        (problem, said) = (Some(error), for_people);
    }

    let (node, site, address, works) =
        (peer.node, peer.site.clone(), address.to_string(), problem.is_none());
    Tried { node, site, address, works, millis, problem, clock_ahead, said }
}

/// Returns by how much this machine's clock is ahead of another one, if they differ by more than
/// nodes accept.
fn too_far_ahead(theirs: Option<u64>) -> Option<i64> {
    let ahead =
        i64::try_from(verbund_client::now()).ok()?.checked_sub(i64::try_from(theirs?).ok()?)?;
    (ahead.unsigned_abs() > MOST_APART).then_some(ahead)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_clocks_that_differ_by_minutes() {
        let now = verbund_client::now();
        assert_eq!(too_far_ahead(Some(now - 5_000)), None);
        assert_eq!(too_far_ahead(None), None);
        assert!(too_far_ahead(Some(now - 600_000)).is_some_and(|ahead| ahead >= 600_000));
        assert!(too_far_ahead(Some(now + 600_000)).is_some_and(|ahead| ahead < -590_000));
    }
}
