//! `verbund check` before a site is founded and while it runs.

use std::net::TcpListener;

use serde_json::Value;
use verbund_kit::UserCli;

use crate::sites::{found, port, site_with_pki};

/// Returns the verdict and the texts of the finding with this number.
fn found_under(checked: &Value, number: u64) -> (String, String) {
    let all = checked["checks"].as_array().unwrap();
    let one = all
        .iter()
        .find(|one| one["number"] == number)
        .unwrap_or_else(|| panic!("no {number}: {checked}"));
    let text = |name: &str| one[name].as_str().unwrap_or_default().to_owned();
    (text("verdict"), text("found") + "\n" + &text("remedy"))
}

#[test]
#[ignore = "system: make test-system"]
fn precheck_reports_a_port_in_use() {
    let cli = UserCli::temporary().unwrap();
    let (port, config) = (port(), cli.text("new/verbund.yaml"));
    let address = format!("127.0.0.1:{port}");
    let check = ["check", "--pre", "--config", &config, "--address", &address, "-o", "json"];
    let free = cli.call(&check).json();
    // Other tests may use the next ports, so only this one is checked.
    assert!(!found_under(&free, 201).1.contains(&address), "{free}");

    let taken = TcpListener::bind(&address).unwrap();
    // JSON is in English in any language.
    let said = cli.call(&[&["--lang", "de"], &check[..], &["--peer", &address]].concat()).expect(3);
    let (verdict, text) = found_under(&said.json(), 201);
    assert!(verdict == "failed" && text.contains(&address) && text.contains("in use"), "{text}");
    assert_eq!(
        found_under(&said.json(), 203).0,
        "ok",
        "a process listens on this port: {}",
        said.all()
    );
    drop(taken);
    let said =
        cli.call(&["--lang", "de", "check", "--pre", "--config", &config, "--peer", &address]);
    assert!(
        said.out.contains("! 203 ") && said.out.contains("verbund check --explain"),
        "{}",
        said.all()
    );
    assert!(!cli.path("new").exists(), "the check must not create the data directory");
}

#[test]
#[ignore = "system: make test-system"]
fn check_includes_the_status_of_the_node() {
    let cli = UserCli::temporary().unwrap();
    let mitte = site_with_pki(&cli, "mitte");
    let running = found(&cli, &mitte);
    let config = cli.text("mitte/verbund.yaml");
    let check = ["--context", "one", "check", "--config", &config, "-o", "json"];
    let checked = cli.call(&check).json();
    for number in [105, 301, 302, 401] {
        assert_eq!(found_under(&checked, number).0, "ok", "{checked}");
    }
    // The federation has only one organisation.
    assert_eq!(found_under(&checked, 612).0, "warning", "{checked}");
    drop(running);
    assert_eq!(found_under(&cli.call(&check).expect(3).json(), 401).0, "failed");
}

#[test]
#[ignore = "system: make test-system"]
fn findings_are_explained_in_both_languages() {
    let cli = UserCli::temporary().unwrap();
    for (lang, word) in [("de", "Platz schaffen"), ("en", "Free space")] {
        let said = cli.call(&["--lang", lang, "check", "--explain", "511"]).expect(0);
        let disk = cli.call(&["--lang", lang, "check", "--explain", "512"]).expect(0);
        assert!(
            said.out.starts_with("511 unknown-format") && disk.out.contains(word),
            "{}",
            disk.all()
        );
    }
    assert!(
        cli.call(&["--lang", "en", "check", "--explain", "7"])
            .expect(2)
            .err
            .contains("verbund check")
    );
}
