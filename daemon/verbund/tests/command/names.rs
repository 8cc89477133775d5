//! DNS names with real daemons and simulated clusters, as BIND's `dig` and `named` see them.

#[allow(dead_code, reason = "the tests of `verbund-names` use the rest")]
#[path = "../../../names/tests/names/bind.rs"]
pub mod bind;

use std::fs;

use serde_json::{Value, json};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::federation::clusters::NETWORK;
use verbund_kit::{Federation, Operator, Settings, UserCli, Workload, metrics, until_true};
use verbund_model::resource::{FenceLevel, Mode, ServedName};

use self::bind::{Named, dig};
use crate::sites::{page, port};

/// Returns the address of the ingress at a site.
fn ingress(site: usize) -> String {
    format!("192.0.2.{}", site + 1)
}

/// Returns the addresses with which a server answers.
fn addresses(port: u16, name: &str) -> Vec<String> {
    let answer = dig(port, &format!("{name} A"));
    answer
        .section("ANSWER")
        .iter()
        .map(|record| record.rsplit(' ').next().unwrap().to_owned())
        .collect()
}

/// Starts three sites with a cluster each. Each daemon has the key of `named`, and answers at its
/// port in `ports`.
async fn federation(named: &Named, ports: [u16; 3]) -> Federation {
    let key = named.key_path();
    let extra = |site: usize| {
        format!("listen.names: ['127.0.0.1:{}']\nnames: {{keyFiles: [{key:?}]}}", ports[site])
    };

    let mut federation = Federation::found(Settings::default(), None).await.unwrap();
    federation.sites[0].terminate().unwrap();
    federation.configure(0, &extra(0)).unwrap();
    federation.start(0).await.unwrap();

    for _ in 1..ports.len() {
        let site = federation.invite().unwrap();
        federation.configure(site, &extra(site)).unwrap();
        federation.join(site).await.unwrap();
    }
    federation.settle().await.unwrap();
    federation.switch_all_on().unwrap();
    federation.simulate_clusters().await.unwrap();

    for site in 0..ports.len() {
        let spec =
            json!({ "addresses": { NETWORK: [ingress(site)], "internet": ["203.0.113.99"] } });
        let document = document("ClusterAddresses", &federation.sites[site].clusters[0].name, spec);
        federation.apply(site, "addresses", &document).unwrap();
    }

    apply_zone(&federation, "dvc.example", "servers", json!({ "ns.dvc.example": ["127.0.0.1"] }));
    apply_zone(
        &federation,
        "amt.example",
        "updates",
        json!({ "server": named.address(), "keyName": "verbund" }),
    );
    federation
}

fn document(kind: &str, name: &str, spec: Value) -> Value {
    json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn apply_zone(federation: &Federation, name: &str, field: &str, value: Value) {
    let zone = document(
        "Zone",
        name,
        json!({ "organisations": ["o1"], "network": NETWORK, field: value }),
    );
    let file = federation.cli.path("zone.json");
    fs::write(&file, zone.to_string()).unwrap();
    federation.cli.run(&["--context", COORDINATOR, "apply", "-f", file.to_str().unwrap()]).unwrap();
}

fn workload(name: &str, mode: Mode, hosts: &[&str]) -> Workload {
    let mut workload = Workload::new(name, mode).unwrap();
    workload.spec.names =
        hosts.iter().map(|host| ServedName { host: host.parse().unwrap(), ttl: 2 }).collect();
    workload
}

fn fach(hosts: &[&str]) -> Workload {
    workload("fach", Mode::Exclusive { fence: FenceLevel::Guard }, hosts)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn names_follow_a_failover_until_the_quorum_is_lost() {
    let (named, ports) = (Named::at(port(), ""), [port(), port(), port()]);
    let mut federation = federation(&named, ports).await;
    let operator = Operator::new(&federation, "operator", 0).await.unwrap();
    operator
        .settle_at(&federation, 2, &[fach(&["fach.dvc.example", "fach.amt.example"])])
        .await
        .unwrap();
    let mut portal = workload(
        "portal",
        Mode::Parallel { copies: 3 },
        &["portal.dvc.example", "portal.amt.example"],
    );
    portal.spec.standby = None;
    operator.apply(&federation, 0, &[portal]).await.unwrap();

    let servers = [(ports[0], "dvc"), (ports[1], "dvc"), (named.port, "amt"), (ports[2], "dvc")];
    let leads = |servers: &[(u16, &str)], label: &str, sites: &[usize]| {
        let wanted: Vec<String> = sites.iter().copied().map(ingress).collect();
        servers
            .iter()
            .all(|(port, zone)| addresses(*port, &format!("{label}.{zone}.example")) == wanted)
    };
    until_true("the name did not lead to the active copy", || leads(&servers, "fach", &[2]));
    until_true("the name did not lead to all ready copies", || {
        leads(&servers, "portal", &[0, 1, 2])
    });
    for port in ports {
        assert_eq!(
            dig(port, "+tcp fach.dvc.example A").section("ANSWER"),
            ["fach.dvc.example. 2 IN A 192.0.2.3"]
        );
        let statuses = [
            "fach.dvc.example AAAA",
            "other.dvc.example A",
            "fach.amt.example A",
            "other.example A",
        ]
        .map(|question| dig(port, question).status().to_owned());
        assert_eq!(statuses, ["NOERROR", "NXDOMAIN", "REFUSED", "REFUSED"]);
    }

    federation.lose(2).unwrap();
    let left = &servers[..3];
    until_true("the name did not follow the failover", || {
        leads(left, "fach", &[0]) || leads(left, "fach", &[1])
    });
    until_true("the name did not leave the lost copy", || leads(left, "portal", &[0, 1]));

    federation.lose(1).unwrap();
    until_true("the daemon did not answer SERVFAIL", || {
        dig(ports[0], "fach.dvc.example A").status() == "SERVFAIL"
    });
    assert!(leads(&servers[..1], "portal", &[0, 1]), "parallel workloads need no quorum");
    let counted = metrics::value(
        &page(federation.sites[0].metrics_port, "/metrics"),
        "verbund_dns_servfail_total",
    );
    assert!(counted > Some(0.0));

    federation.start(1).await.unwrap();
    until_true("the daemon did not answer again", || {
        dig(ports[0], "fach.dvc.example A").status() == "NOERROR"
    });
}

/// Returns true if `describe standby fach` has a check of a name with this state and part of a
/// text.
fn has_name_check(federation: &Federation, state: &str, part: &str) -> bool {
    let said = federation
        .cli
        .say(&["--context", COORDINATOR, "describe", "standby", "fach", "-o", "json"])
        .unwrap();
    let described: Value = serde_json::from_str(&said.out).unwrap();
    described["checks"].as_array().unwrap().iter().any(|check| {
        check["subject"] == "name"
            && check["state"] == state
            && check["text"]["en"].as_str().unwrap().contains(part)
    })
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long: make e2e WHAT=long"]
async fn foreign_name_is_reported_until_it_is_adopted() {
    let named = Named::at(port(), "fach A 203.0.113.1");
    let federation = federation(&named, [port(), port(), port()]).await;
    let operator = Operator::new(&federation, "operator", 0).await.unwrap();
    operator.settle_at(&federation, 1, &[fach(&["fach.amt.example"])]).await.unwrap();
    let warns =
        || federation.status(0).unwrap()["warnings"].to_string().contains("name-updates-fail");
    let failures = || {
        let page = page(federation.sites[0].metrics_port, "/metrics");
        metrics::value(&page, "verbund_dns_update_failures_total").unwrap()
    };
    until_true("the daemon did not retry and warn", || failures() >= 3.0 && warns());
    assert_eq!(addresses(named.port, "fach.amt.example"), ["203.0.113.1"]);
    let log = fs::read_to_string(federation.sites[0].log()).unwrap();
    assert_eq!(log.matches("has records that this federation did not create").count(), 1, "{log}");

    until_true("the foreign address was not a gap", || {
        has_name_check(&federation, "gap", "203.0.113.1")
    });

    named.edit("update add _verbund.fach.amt.example 60 TXT adopt");
    until_true("the name was not adopted", || {
        addresses(named.port, "fach.amt.example") == [ingress(1)] && !warns()
    });
    let answered = format!("answered by {}; TTL 2 s", named.address());
    until_true("the answer was not shown", || has_name_check(&federation, "ready", &answered));

    operator.apply(&federation, 0, &[fach(&[])]).await.unwrap();
    until_true("the name was not removed", || addresses(named.port, "fach.amt.example").is_empty());
}

#[test]
#[ignore = "system: make test-system"]
fn unusable_key_file_is_reported_before_the_start() {
    let cli = UserCli::temporary().unwrap();
    cli.secret("tsig.key", &bind::key_text("hmac-md5", "verbund")).unwrap();
    let config =
        format!("dataDir: {}\nlisten: {{peers: ['127.0.0.1:0'], admin: []}}\n", cli.text("data"));
    fs::write(
        cli.path("verbund.yaml"),
        format!("{config}names: {{keyFiles: [{}]}}\n", cli.text("tsig.key")),
    )
    .unwrap();
    for command in [&["check", "config"][..], &["serve"]] {
        let said = cli.call(&[command, &["--config", &cli.text("verbund.yaml")]].concat());
        assert!(
            said.code != 0 && said.all().contains("needs the algorithm hmac-sha256"),
            "{}",
            said.all()
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn names_leave_an_excluded_site_without_a_quorum() {
    let (named, ports) = (Named::at(port(), ""), [port(), port(), port()]);
    let mut federation = federation(&named, ports).await;
    let operator = Operator::new(&federation, "operator", 0).await.unwrap();
    let hosts = ["portal.dvc.example", "portal.amt.example"];
    let mut portal = workload("portal", Mode::Parallel { copies: 3 }, &hosts);
    portal.spec.standby = None;
    operator.apply(&federation, 0, &[portal]).await.unwrap();

    let leads_to = |sites: &[usize]| {
        let wanted: Vec<String> = sites.iter().copied().map(ingress).collect();
        addresses(ports[0], hosts[0]) == wanted && addresses(named.port, hosts[1]) == wanted
    };
    until_true("the names did not lead to all copies", || leads_to(&[0, 1, 2]));

    let (_, file) = federation.draw_up(2, &["--accept", "quorum-loss"]).unwrap();
    federation.sites[1].kill().unwrap();
    let said = federation.hand_in(0, &file, "1s").unwrap();
    assert_eq!(federation.recorded_directives(0).unwrap().len(), 1, "{said:?}");

    // The two other sites may have found the killed one lost before the exclusion.
    let has_left = |found: Vec<String>| found.contains(&ingress(0)) && !found.contains(&ingress(2));
    until_true("a name still led to the excluded site", || {
        has_left(addresses(ports[0], hosts[0])) && has_left(addresses(named.port, hosts[1]))
    });
}
