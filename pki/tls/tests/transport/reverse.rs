//! RPCs in both directions over reverse connections.

use std::collections::BTreeMap;

use verbund_tls::{Address, Alpn, Direction, KeepSettings, PeerConnectionsSettings, Route};

use crate::ca::{Site, bundle};
use crate::echo::{call, ended, ticks, who};
use crate::net::{Relay, until};
use crate::node::{Node, Options, connect, start};

/// Starts a hidden node without a listener, an open node, and a relay through which the hidden one
/// reaches the open one.
async fn pair(a: &Site, b: &Site, options: Options) -> (Node, Node, Relay) {
    let both = bundle(1, &[a, b]);
    let deaf = start(a, 1, both.clone(), options).await;
    let open = start(b, 2, both, Options::default()).await;
    let relay = Relay::to(open.address.unwrap()).await;
    connect(&[&deaf, &open]);
    let through = Route { id: open.id.clone(), addresses: vec![Address::from(relay.address)] };
    deaf.connections
        .set_routes(BTreeMap::from([(open.number, through), (deaf.number, deaf.route())]));
    (deaf, open, relay)
}

#[tokio::test]
async fn node_without_a_listener_can_be_called() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let (deaf, open, relay) = pair(&a, &b, Options::without_listener()).await;
    assert_eq!(deaf.address, None);
    let error = open.connections.connect(deaf.number);
    let nobody = tokio::time::timeout(std::time::Duration::from_millis(200), error).await;
    assert!(nobody.is_err(), "a call must wait for a reverse connection");

    let keeper = deaf.connections.keep_reverse(open.number);
    let towards_hidden = open.channel(deaf.number);
    // The node that dialled answers the call, and sees the caller's name.
    assert_eq!(who(&towards_hidden).await.unwrap().split(' ').next().unwrap(), open.id.to_string());
    assert!(call(&towards_hidden, "/t.Raft/Vote").await.is_ok());
    let towards_open = deaf.channel(open.number);
    assert_eq!(who(&towards_open).await.unwrap().split(' ').next().unwrap(), deaf.id.to_string());
    let reverse: Vec<_> =
        deaf.trust.connections().into_iter().filter(|p| p.alpn == Alpn::Reverse).collect();
    assert!(reverse.iter().all(|peer| peer.direction == Direction::Dialled && peer.id == open.id));

    // Cutting the connections ends the stream. New ones open automatically.
    let mut stream = ticks(&towards_hidden).await;
    stream.message().await.unwrap();
    let before = relay.passed();
    relay.cut();
    ended(&mut stream).await;
    until("the hidden node can be called again", async || who(&towards_hidden).await.is_ok()).await;
    until("the hidden node can call again", async || who(&towards_open).await.is_ok()).await;
    assert!(relay.passed() > before);

    drop(keeper);
    until("spares are closed with the keeper", async || open.connections.waiting(&deaf.id) == 0)
        .await;
}

#[tokio::test]
async fn spare_connections_are_kept_up_to_the_limit() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let keep = KeepSettings { spares: 2, most: 4, ..KeepSettings::default() };
    let settings = PeerConnectionsSettings { keep, ..PeerConnectionsSettings::default() };
    let (deaf, open, _relay) =
        pair(&a, &b, Options { settings, ..Options::without_listener() }).await;
    let _keeper = deaf.connections.keep_reverse(open.number);
    until("two spare connections are open", async || open.connections.waiting(&deaf.id) == 2).await;
    let channels =
        [open.channel(deaf.number), open.channel(deaf.number), open.channel(deaf.number)];
    for (place, channel) in channels.iter().enumerate() {
        who(channel).await.unwrap();
        let spare = 2.min(4 - (place + 1));
        until("spare connections are open up to the limit", async || {
            open.connections.waiting(&deaf.id) == spare
        })
        .await;
    }
    who(&channels[0]).await.unwrap();
    assert_eq!(deaf.trust.connections().len(), 4);
}

#[tokio::test]
async fn idle_connections_are_replaced_regularly() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let keep =
        KeepSettings { refresh: std::time::Duration::from_millis(100), ..KeepSettings::default() };
    let settings = PeerConnectionsSettings { keep, ..PeerConnectionsSettings::default() };
    let (deaf, open, relay) =
        pair(&a, &b, Options { settings, ..Options::without_listener() }).await;
    let _keeper = deaf.connections.keep_reverse(open.number);
    let channel = open.channel(deaf.number);
    let mut used = ticks(&channel).await;
    until("idle connections are replaced", async || relay.passed() > 6).await;
    assert!(used.message().await.unwrap().is_some(), "a connection in use must not be replaced");
    assert!(open.connections.waiting(&deaf.id) <= 2);
    assert!(deaf.trust.connections().len() <= 3);
}

#[tokio::test]
async fn exclusion_closes_idle_connections() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let (deaf, open, _relay) = pair(&a, &b, Options::without_listener()).await;
    let _keeper = deaf.connections.keep_reverse(open.number);
    until("a spare connection is open", async || open.connections.waiting(&deaf.id) == 1).await;
    let mut without = bundle(2, &[&a, &b]);
    without.excluded_sites.insert(a.domain.site.clone());
    assert_eq!(open.trust.set_bundle(without).unwrap().closed.len(), 1);
    until("the spare connection is closed", async || {
        open.connections.waiting(&deaf.id) == 0 && open.trust.connections().is_empty()
    })
    .await;
    assert!(who(&open.channel(deaf.number)).await.is_err());
}

#[tokio::test]
async fn reverse_connection_opens_once_the_peer_starts() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let both = bundle(1, &[&a, &b]);
    let deaf = start(&a, 1, both.clone(), Options::without_listener()).await;
    let number = verbund_model::NodeId::mint(0, 2);
    let _keeper = deaf.connections.keep_reverse(number);
    let open = start(&b, 2, both, Options::default()).await;
    assert_eq!(open.number, number);
    connect(&[&deaf, &open]);
    until("the node can be called", async || who(&open.channel(deaf.number)).await.is_ok()).await;
}
