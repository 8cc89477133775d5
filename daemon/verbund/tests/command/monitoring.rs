//! Compares `deploy/monitoring` and the manual with the metrics of a running daemon and agent.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use verbund_kit::{UserCli, until_true};

use crate::sites::{found, page, port, site_with_pki};

fn repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

fn text(path: &str) -> String {
    std::fs::read_to_string(repository(path)).unwrap()
}

/// Runs promtool and returns its output. Fails if it reports an error.
pub fn promtool(arguments: &[&str]) -> String {
    let output = Command::new("promtool")
        .args(arguments)
        .output()
        .expect("this test needs promtool: apt install prometheus");
    let said = format!(
        "{}{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    assert!(output.status.success(), "promtool {arguments:?}: {said}");
    said
}

#[test]
#[ignore = "system: make test-system"]
fn alert_rules_pass_their_tests() {
    let (rules, tests) = (
        repository("deploy/monitoring/alerts.yaml"),
        repository("deploy/monitoring/alerts.test.yaml"),
    );
    promtool(&["check", "rules", rules.to_str().unwrap()]);
    promtool(&["test", "rules", tests.to_str().unwrap()]);
    let all = text("deploy/monitoring/alerts.yaml");
    let count = |part: &str| all.lines().filter(|line| line.trim_start().starts_with(part)).count();
    for part in ["summary:", "action:", "summary_en:", "action_en:"] {
        assert_eq!(count(part), count("- alert:"), "each alert must have one {part}");
    }
}

/// promtool cannot read dashboards, so this test makes a rule of each query.
#[test]
#[ignore = "system: make test-system"]
fn dashboard_queries_are_valid() {
    let dashboard: serde_json::Value =
        serde_json::from_str(&text("deploy/monitoring/dashboard.json")).unwrap();
    let panels = dashboard["panels"].as_array().unwrap();
    let questions = panels
        .iter()
        .filter_map(|panel| panel["targets"].as_array())
        .flatten()
        .map(|target| &target["expr"]);
    let rules: Vec<_> = questions
        .zip(1..)
        .map(|(expr, n)| serde_json::json!({ "record": format!("q{n}"), "expr": expr }))
        .collect();
    assert!(rules.len() > 20);

    let cli = UserCli::temporary().unwrap();
    let file = serde_json::json!({ "groups": [{ "name": "dashboard", "rules": rules }] });
    std::fs::write(cli.path("rules.yaml"), file.to_string()).unwrap();
    promtool(&["check", "rules", &cli.text("rules.yaml")]);
}

/// Returns the names of all metrics on a page, each with its help.
fn heads(page: &str) -> Vec<(String, String)> {
    let heads = page.lines().filter_map(|line| line.strip_prefix("# HELP ")?.split_once(' '));
    heads.map(|(name, help)| (name.to_owned(), help.to_owned())).collect()
}

/// Returns the metrics that a text mentions.
fn named(text: &str) -> BTreeSet<String> {
    let begins = text.match_indices("verbund_").map(|(at, _)| &text[at..]);
    let names = begins.map(|rest| {
        rest.split(|c: char| !c.is_ascii_lowercase() && c != '_').next().unwrap_or_default()
    });
    let names = names.map(|name| {
        ["_bucket", "_sum", "_count"].iter().find_map(|end| name.strip_suffix(end)).unwrap_or(name)
    });
    names.filter(|name| *name != "verbund_").map(str::to_owned).collect()
}

#[test]
#[ignore = "system: make test-system"]
fn alerts_dashboard_and_manual_use_existing_metrics() {
    let cli = UserCli::temporary().unwrap();
    let nord = site_with_pki(&cli, "nord");
    let (metrics, agents) = (nord.metrics_port, nord.agents_port);
    let _daemon = found(&cli, &nord);

    let (folder, agents, of_agent) = (cli.text("agent"), format!("127.0.0.1:{agents}"), port());
    let add =
        ["--context", "anna", "cluster", "add", "nord-1", "--site", "nord", "--agent-dir", &folder];
    cli.call(&[&add[..], &["--agents", &agents]].concat()).expect(0);
    let listen = format!("127.0.0.1:{of_agent}");
    let run =
        ["cluster", "agent", "--data-dir", &folder, "--simulated", "--metrics-listen", &listen];
    let _agent = cli.spawn(&run, &cli.path("agent.log")).unwrap();
    let works = || {
        std::net::TcpStream::connect(&listen).is_ok()
            && page(of_agent, "/metrics").contains("_working 1")
    };
    until_true("the agent did not become active", works);
    let ready = "verbund_cluster_ready{cluster=\"nord-1\",site=\"nord\"} 1";
    until_true("the cluster did not become ready", || page(metrics, "/metrics").contains(ready));

    let (of_daemon, of_agent) = (page(metrics, "/metrics"), page(of_agent, "/metrics"));
    let heads = [heads(&of_daemon), heads(&of_agent)].concat();
    let exposed: BTreeSet<String> = heads.iter().map(|(name, _)| name.clone()).collect();
    assert_eq!(exposed.len(), heads.len(), "each metric must have one HELP line");
    for (name, help) in &heads {
        assert!(
            help.len() > 60 && !help.contains("handbook"),
            "{name} needs a longer help text: {help}"
        );
    }
    for asks in [
        "deploy/monitoring/alerts.yaml",
        "deploy/monitoring/alerts.test.yaml",
        "deploy/monitoring/dashboard.json",
    ] {
        let unknown: Vec<_> = named(&text(asks)).difference(&exposed).cloned().collect();
        assert!(unknown.is_empty(), "{asks} uses unknown metrics: {unknown:?}");
    }
    for manual in ["deploy/docs/de/metriken.md", "deploy/docs/en/metrics.md"] {
        let rows = text(manual);
        let rows = rows
            .lines()
            .skip_while(|line| !line.starts_with("# Metri"))
            .filter_map(|line| line.strip_prefix("| `")?.split(['`', '{']).next());
        let rows: BTreeSet<String> =
            rows.filter(|row| *row != "verbund_…").map(|row| format!("verbund_{row}")).collect();
        assert_eq!(rows, exposed, "{manual}");
    }

    // The values are right.
    let value = |name: &str| {
        verbund_kit::metrics::value(&of_daemon, name)
            .unwrap_or_else(|| panic!("{name}\n{of_daemon}"))
    };
    assert_eq!(
        (value("verbund_quorum_held"), value("verbund_voters"), value("verbund_site_lost")),
        (1.0, 1.0, 0.0)
    );
    assert!(
        value("verbund_http_requests_total") > 0.0
            && value("verbund_certificate_expiry_timestamp_seconds") > 0.0
    );
    assert_eq!(value("verbund_backup_timestamp_seconds"), 0.0, "there is no backup yet");
    cli.until(&["--context", "anna", "backup", "create", "--out", &cli.text("backup")], |said| {
        said.code == 0
    });
    let made = |page: String| {
        verbund_kit::metrics::value(&page, "verbund_backup_timestamp_seconds") > Some(0.0)
    };
    until_true("the metrics did not show the backup", || made(page(metrics, "/metrics")));
}
