//! Checks ports, host names, and connections to other sites.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpListener};
use std::time::Duration;

use tokio::net::{TcpStream, lookup_host};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_config::{Authority, Config, Listen};
use verbund_model::resource::Address;
use verbund_texts::t;
use verbund_tls::AttemptError;

use super::{Finding, Verdict, What};
use crate::network::{Peers, Tried};

/// Timeout for connecting to another site, the same as the daemon's.
pub const PATIENCE: Duration = Duration::from_secs(5);

/// Finding 201: whether the daemon can bind its addresses. All are bound at the same time, as in
/// the daemon.
pub fn ports(listen: &Listen) -> Vec<Finding> {
    let settings = [
        ("listen.peers", &listen.peers),
        ("listen.admin", &listen.admin),
        ("listen.agents", &listen.agents),
        ("listen.metrics", &listen.metrics),
        ("listen.pki", &listen.pki),
        ("listen.bundle", &listen.bundle),
        ("listen.names", &listen.names),
    ];

    let (mut bound, mut all) = (Vec::new(), Vec::new());
    for (setting, address) in
        settings.into_iter().flat_map(|(name, all)| all.iter().map(move |one| (name, *one)))
    {
        match TcpListener::bind(address) {
            Ok(listener) => bound.push((listener, address)),
            Err(source) => {
                let (at, reason) = (address.to_string(), verbund_errors::io(&source));
                let failure = Failure::new(t!(
                    "words-serve-bind",
                    setting = setting,
                    address = at,
                    reason = reason
                ));
                all.push(Finding::new(201, Verdict::Failed, What::Port(address.port(), failure)));
            }
        }
    }

    if all.is_empty() {
        let ports = bound.iter().map(|(_, address): &(_, SocketAddr)| address.port()).collect();
        all.push(Finding::new(201, Verdict::Ok, What::Ports(ports)));
    }
    all
}

/// Finding 202: whether the host names in the configuration and in `peers` can be resolved.
pub async fn names(config: &Config, peers: &[Address]) -> Vec<Finding> {
    let of = |address: &Address| (address.host.clone(), address.port);
    let authority = |found: &Authority| (found.host.clone(), found.port);
    let mut hosts: BTreeSet<(String, u16)> = config.advertise.iter().map(of).collect();
    hosts.extend(config.syslog.iter().map(|syslog| authority(&syslog.address)));
    match &config.proxy {
        // The proxy resolves the other names itself.
        Some(proxy) => drop(hosts.insert(authority(&proxy.address))),
        None => hosts.extend(peers.iter().map(of)),
    }

    let mut all = Vec::new();
    let mut known = BTreeSet::new();
    for (host, port) in hosts {
        let name = host.clone();
        if known.contains(&host) {
            continue;
        }
        match tokio::time::timeout(PATIENCE, lookup_host((host, port))).await {
            Ok(Ok(_)) => drop(known.insert(name)),
            Ok(Err(_)) | Err(_) => all.push(Finding::new(202, Verdict::Failed, What::Name(name))),
        }
    }

    if all.is_empty() && !known.is_empty() {
        all.push(Finding::new(202, Verdict::Ok, What::Names(known)));
    }
    all
}

/// Finding 203 before there is a federation: whether `peers` can be reached, or the proxy.
pub async fn peers(config: &Config, peers: &[Address]) -> Vec<Finding> {
    let named = peers.iter().map(Address::authority).collect();
    let through = config.proxy.as_ref().map(|proxy| vec![proxy.address.to_string()]);
    let mut all = Vec::new();
    for address in through.unwrap_or(named) {
        all.push(reached(&address, tokio::time::timeout(PATIENCE, connect(&address)).await));
    }
    all
}

/// Connects as the daemon does: if one address of a name does not answer, the others are tried.
async fn connect(address: &str) -> std::io::Result<TcpStream> {
    let address = address.parse().map_err(std::io::Error::other)?;
    verbund_tls::connect(&address).await.map_err(|error| match error {
        AttemptError::Resolve(error) | AttemptError::Connect(error) => error,
        other => std::io::Error::other(other),
    })
}

fn reached<T>(
    address: &str,
    connected: Result<std::io::Result<T>, tokio::time::error::Elapsed>,
) -> Finding {
    let to = address.to_owned();
    let (verdict, what) = match connected {
        Ok(Ok(_)) => (Verdict::Ok, What::Reached(to)),
        // The host answered, so the route to it is usually open.
        Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused => {
            (Verdict::Warning, What::Refused(to))
        }
        Ok(Err(error)) => (Verdict::Failed, What::Away(to, verbund_errors::io(&error))),
        Err(_) => (Verdict::Failed, What::Silent(to)),
    };
    Finding::new(203, verdict, what)
}

/// Findings 203 and 204: whether the nodes of other sites can be reached, and whether their clocks
/// agree.
pub async fn others(client: Option<&Client>, config: &Config) -> Vec<Finding> {
    let called = async { Peers::read(client, config).await?.call(config).await };
    let tried = match called.await {
        Ok(tried) => tried,
        Err(failure) => return vec![Finding::failed(203, failure)],
    };
    let mut all: Vec<Finding> = tried.iter().filter_map(problem).collect();
    if all.is_empty() && !tried.is_empty() {
        let sites = tried.into_iter().map(|one| one.site).collect();
        all.push(Finding::new(203, Verdict::Ok, What::Others(sites)));
        all.push(Finding::new(204, Verdict::Ok, What::Together));
    }
    all
}

fn problem(one: &Tried) -> Option<Finding> {
    let to = format!("{} ({}) {}", one.site, one.node, one.address);
    match (&one.problem, one.clock_ahead) {
        // A clock difference of minutes makes connections fail, so report the clock instead.
        (_, Some(ahead)) => Some(Finding::new(204, Verdict::Failed, What::Apart(to, ahead))),
        (Some(_), None) => {
            Some(Finding::new(203, Verdict::Failed, What::Away(to, one.said.clone())))
        }
        (None, None) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clock_skew_is_not_reported_as_a_closed_port() {
        let tried = |problem: Option<&str>, clock_ahead| Tried {
            node: verbund_model::NodeId(3),
            site: "sued".parse().unwrap(),
            address: "sued.example:7100".to_owned(),
            works: problem.is_none(),
            millis: 1,
            problem: problem.map(str::to_owned),
            clock_ahead,
            said: "its certificate is not valid yet".to_owned(),
        };
        let number = |tried: &Tried| problem(tried).map(|finding| finding.number);
        assert_eq!(number(&tried(Some("refused"), Some(-600_000))), Some(204));
        assert_eq!(number(&tried(None, Some(-600_000))), Some(204));
        assert_eq!(number(&tried(Some("refused"), None)), Some(203));
        assert_eq!(number(&tried(None, None)), None);
    }

    #[tokio::test]
    async fn reports_ports_in_use_and_closed_peers() {
        let taken = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = taken.local_addr().unwrap();
        let none = Vec::new;
        let listen = Listen {
            peers: vec![address],
            admin: vec!["127.0.0.1:0".parse().unwrap()],
            agents: none(),
            metrics: none(),
            pki: none(),
            bundle: none(),
            names: none(),
        };

        let found = ports(&listen);
        assert_eq!(found.len(), 1, "{found:?}");
        assert!(
            matches!(found[0].what, What::Port(port, _) if port == address.port()),
            "{found:?}"
        );

        let connect =
            || async move { tokio::time::timeout(PATIENCE, connect(&address.to_string())).await };
        assert_eq!(reached("x", connect().await).verdict, Verdict::Ok);

        drop(taken);
        assert_eq!(ports(&listen)[0].verdict, Verdict::Ok);
        assert_eq!(
            reached("x", connect().await).verdict,
            Verdict::Warning,
            "no program listens on the port"
        );
    }
}
