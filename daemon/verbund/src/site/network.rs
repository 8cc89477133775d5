//! `verbund node firewall-rules` and `verbund check network`: list the connections that this node
//! needs, and test them.

use clap::ArgMatches;
use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_config::Config;
use verbund_model::SiteName;
use verbund_model::resource::Address;
use verbund_operations::workloads::connections::DataConnection;
use verbund_site::network::{PeerNode, Peers};
use verbund_texts::{Lang, age, t};
use verbund_view::{Cell, Table, Tone};

use super::config::gather_said;
use crate::app::App;
use crate::cli::ConfigFile;

/// A connection of the Kommunikationsmatrix.
#[derive(Serialize, Debug, PartialEq, Eq)]
#[serde(rename_all = "camelCase")]
struct Connection {
    direction: &'static str,
    from: String,
    to: String,
    port: u16,
    protocol: &'static str,
    purpose: String,
}

pub async fn check_network(
    app: &App,
    file: ConfigFile,
    matches: &ArgMatches,
) -> Result<Exit, Failure> {
    let config = gather_said(app, &file, matches)?.config;
    check(app, &config, &Peers::read(app.client_if_any()?.as_deref(), &config).await?).await
}

pub async fn firewall_rules(
    app: &App,
    file: ConfigFile,
    matches: &ArgMatches,
) -> Result<Exit, Failure> {
    let config = gather_said(app, &file, matches)?.config;
    let peers = Peers::read(app.client_if_any()?.as_deref(), &config).await?;
    say(&t!("network-source", source = peers.source.as_str()));
    // Output for programs does not depend on the language.
    let connections = matrix(&config, &peers, Lang::En);
    app.output
        .value(&connections, || table(&matrix(&config, &peers, verbund_texts::lang())).render())?;
    Ok(Exit::Ok)
}

fn matrix(config: &Config, peers: &Peers, lang: Lang) -> Vec<Connection> {
    let word = |id| verbund_texts::text_in(lang, id, &[]);
    let own = peers
        .own_site
        .as_ref()
        .or(config.site.as_ref())
        .map_or_else(|| word("network-here"), ToString::to_string);
    let any = word("network-any");

    let mut all = Vec::new();
    let inbound = |from: &str, to: &std::net::SocketAddr, protocol, purpose| Connection {
        direction: "in",
        from: from.to_owned(),
        to: format!("{own} ({})", to.ip()),
        port: to.port(),
        protocol,
        purpose,
    };

    for listener in &config.listen.peers {
        for peer in &peers.all {
            let from = format!("{} ({})", peer.site, peer.node);
            all.push(inbound(
                &from,
                listener,
                "TCP, TLS 1.3 (HTTP/2, mutual)",
                word("network-peers"),
            ));
        }
        all.push(inbound(
            &any,
            listener,
            "TCP, TLS 1.3 (HTTP/2, verbund-join)",
            word("network-join"),
        ));
    }

    let admin = word("network-admin-from");
    all.extend(
        config
            .listen
            .admin
            .iter()
            .map(|l| inbound(&admin, l, "TCP, TLS 1.3 (HTTP/2, HTTP/1.1)", word("network-admin"))),
    );

    let agents = word("network-agents-from");
    let agent = |l: &std::net::SocketAddr| {
        inbound(&agents, l, "TCP, TLS 1.3 (HTTP/2)", word("network-agents"))
    };
    all.extend(config.listen.agents.iter().map(agent));

    let monitor = word("network-metrics-from");
    all.extend(
        config
            .listen
            .metrics
            .iter()
            .map(|l| inbound(&monitor, l, "TCP, HTTP/1.1", word("network-metrics"))),
    );

    all.extend(
        config.listen.pki.iter().map(|l| inbound(&any, l, "TCP, HTTP/1.1", word("network-pki"))),
    );
    let bundle = |l: &std::net::SocketAddr| {
        inbound(&any, l, "TCP, TLS 1.3 (HTTP/2, HTTP/1.1)", word("network-bundle"))
    };
    all.extend(config.listen.bundle.iter().map(bundle));

    for protocol in ["UDP, DNS", "TCP, DNS"] {
        let resolvers = word("network-names-from");
        all.extend(
            config
                .listen
                .names
                .iter()
                .map(|l| inbound(&resolvers, l, protocol, word("network-names"))),
        );
    }

    let outbound = |to: String, port, protocol, purpose| Connection {
        direction: "out",
        from: own.clone(),
        to,
        port,
        protocol,
        purpose,
    };
    if let Some(proxy) = &config.proxy {
        let to = proxy.address.host.clone();
        all.push(outbound(to, proxy.address.port, "TCP, HTTP/1.1 CONNECT", word("network-proxy")));
    }

    let through = config.proxy.is_some();
    for peer in &peers.all {
        for address in &peer.addresses {
            let to = format!("{} ({}, {} {})", peer.site, peer.node, address.network, address.host);
            let purpose = if through { word("network-peers-proxy") } else { word("network-peers") };
            all.push(outbound(to, address.port, "TCP, TLS 1.3 (HTTP/2, mutual)", purpose));
        }
    }

    if let Some(syslog) = &config.syslog {
        let to = syslog.address.host.clone();
        all.push(outbound(to, syslog.address.port, "TCP, TLS (RFC 5425)", word("network-syslog")));
    }

    for zone in peers.zones.iter().filter(|_| !config.update_key_files.is_empty()) {
        let Some(server) =
            zone.updates.as_ref().and_then(|updates| updates.server.parse::<Address>().ok())
        else {
            continue;
        };
        let purpose =
            verbund_texts::within(lang, || t!("network-updates", zone = zone.name.to_string()));
        all.push(outbound(server.host, server.port, "TCP, DNS (RFC 2136, TSIG)", purpose));
    }

    let site = peers.own_site.as_ref().or(config.site.as_ref());
    all.extend(peers.data.iter().filter_map(|data| replication(data, site?, lang)));
    all
}

/// Returns the connection to a database or to files, if it begins or ends in a cluster of `site`. It
/// does not pass this node.
fn replication(data: &DataConnection, site: &SiteName, lang: Lang) -> Option<Connection> {
    let DataConnection { workload, from, to, address, claim } = data;
    let workload = workload.to_string();
    let (direction, _) =
        [("in", &to.0), ("out", &from.0)].into_iter().find(|(_, end)| *end == site)?;
    Some(Connection {
        direction,
        from: format!("{} ({})", from.0, from.1),
        to: format!("{} ({}, {})", to.0, to.1, address.host),
        port: address.port,
        protocol: match claim {
            Some(_) => "TCP, TLS (rsync, shared key)",
            None => "TCP, TLS (PostgreSQL, mutual)",
        },
        purpose: verbund_texts::within(lang, || match claim {
            Some(claim) => t!("network-files", workload = workload, claim = claim.as_str()),
            None => t!("network-database", workload = workload),
        }),
    })
}

fn table(connections: &[Connection]) -> Table {
    let mut table = Table::new(vec![
        t!("column-direction"),
        t!("column-from"),
        t!("column-to"),
        t!("column-port"),
        t!("column-protocol"),
        t!("column-purpose"),
    ]);
    for c in connections {
        let direction = if c.direction == "in" { t!("network-in") } else { t!("network-out") };
        let (from, to, port) = (c.from.clone(), c.to.clone(), c.port.to_string());
        table.row(vec![direction, from, to, port, c.protocol.to_owned(), c.purpose.clone()]);
    }
    table
}

async fn check(app: &App, config: &Config, peers: &Peers) -> Result<Exit, Failure> {
    let all = peers.call(config).await?;

    app.output.value(&all, || {
        let mut table = Table::new(vec![
            t!("column-site"),
            t!("column-node"),
            t!("column-addresses"),
            t!("column-result"),
        ]);

        for tried in &all {
            let result = match (&tried.problem, tried.clock_ahead) {
                (None, None) => {
                    Cell::marked(Tone::Good, t!("network-works", millis = tried.millis))
                }
                (None, Some(ahead)) => Cell::marked(Tone::Warning, format!("! {}", apart(ahead))),
                // Connections fail if the clocks differ by minutes.
                (Some(_), Some(ahead)) => Cell::marked(Tone::Bad, format!("✗ {}", apart(ahead))),
                (Some(_), None) => Cell::marked(Tone::Bad, format!("✗ {}", tried.said)),
            };
            table.row(vec![
                tried.site.to_string().into(),
                tried.node.to_string().into(),
                tried.address.clone().into(),
                result,
            ]);
        }
        table.painted(app.output.paint())
    })?;

    for peer in peers.all.iter().filter(|peer| peer.addresses.is_empty()) {
        say(&t!("network-closed", site = peer.site.to_string(), node = peer.node.to_string()));
    }

    let reached = |peer: &PeerNode| {
        peer.addresses.is_empty() || all.iter().any(|t| t.node == peer.node && t.works)
    };
    let all_is_well = all.iter().all(|tried| tried.works && tried.clock_ahead.is_none());
    Ok(match (peers.all.iter().all(reached), all_is_well) {
        (true, true) => Exit::Ok,
        (true, false) => Exit::Warnings,
        (false, _) => Exit::CheckFailed,
    })
}

/// Describes how much the clocks of both sides differ.
pub fn apart(ahead: i64) -> String {
    let difference = age(ahead.unsigned_abs());
    if ahead > 0 {
        t!("network-clock-ahead", difference = difference)
    } else {
        t!("network-clock-behind", difference = difference)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replication_is_listed_at_both_of_its_sites() {
        let place = |site: &str| (site.parse().unwrap(), format!("{site}-1").parse().unwrap());
        let (workload, address) = ("fach".parse().unwrap(), "192.0.2.1:31432".parse().unwrap());
        let database = DataConnection {
            workload,
            from: place("sued"),
            to: place("nord"),
            address,
            claim: None,
        };
        let at = |site: &str| replication(&database, &site.parse().unwrap(), Lang::En);
        let inbound = at("nord").unwrap();
        assert_eq!(
            (inbound.direction, inbound.to.as_str(), inbound.port),
            ("in", "nord (nord-1, 192.0.2.1)", 31432)
        );
        assert_eq!(at("sued").unwrap().direction, "out");
        assert_eq!(at("ost"), None);
    }

    #[test]
    fn matrix_lists_every_listener() {
        let binds: Vec<&str> = verbund_config::FIELDS
            .iter()
            .map(|field| field.path)
            .filter(|path| path.starts_with("listen."))
            .collect();
        let flags = (7100_u16..)
            .zip(&binds)
            .map(|(port, path)| (*path, vec![format!("10.0.0.1:{port}")]))
            .collect();
        let sources = verbund_config::Sources { file: None, environment: &|_| None, flags };
        let config =
            verbund_config::load(&sources).unwrap_or_else(|errors| panic!("{errors}")).config;
        let ports: Vec<u16> =
            matrix(&config, &Peers::default(), Lang::En).iter().map(|one| one.port).collect();
        for (port, path) in (7100_u16..).zip(binds) {
            assert!(ports.contains(&port), "{path} is missing: {ports:?}");
        }
    }
}
