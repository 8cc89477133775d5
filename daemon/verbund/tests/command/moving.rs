//! Moves a node to another machine as the manual describes: the data directory is copied while the
//! node is stopped, and the node gets new addresses.

use std::process::Command;

use verbund_kit::{Said, UserCli};

use crate::sites::{found, join, port, site_with_pki};

#[test]
#[ignore = "system: make test-system"]
fn node_returns_after_moving_to_another_machine() {
    let cli = UserCli::temporary().unwrap();
    let (nord, mut sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let (_at_nord, at_sued) = (found(&cli, &nord), join(&cli, &sued, "DE-BY"));
    let nodes = cli.call(&["--context", "anna", "-o", "json", "get", "nodes"]).expect(0).json();
    let of_sued = nodes["items"]
        .as_array()
        .unwrap()
        .iter()
        .find(|node| node["spec"]["site"] == "sued")
        .unwrap();
    let node = of_sued["metadata"]["name"].as_str().unwrap().to_owned();
    drop(at_sued);

    let (old, new) = (cli.text("sued"), cli.text("elsewhere"));
    assert!(Command::new("cp").args(["-a", &old, &new]).status().unwrap().success());
    std::fs::remove_dir_all(sued.data_dir()).unwrap();
    let mut config = std::fs::read_to_string(sued.config()).unwrap().replace(&old, &new);
    for address in
        [&mut sued.peer_port, &mut sued.admin_port, &mut sued.pki_port, &mut sued.bundle_port]
    {
        let moved = port();
        config = config.replace(&format!(":{address}\""), &format!(":{moved}\""));
        *address = moved;
    }
    std::fs::write(sued.config(), config).unwrap();
    let _moved = sued.serve(&cli).unwrap();

    // Until nord knows the new addresses, the users of sued reach only nord, and register them
    // there.
    let (peers, api) = (sued.peer_address(), format!("api=127.0.0.1:{}", sued.admin_port));
    let update =
        ["--context", "sued", "update", "node", &node, "--address", &peers, "--address", &api];
    cli.until(&update, |said| said.code == 0);
    let is_back = |said: &Said| {
        let status: serde_json::Value = serde_json::from_str(&said.out).unwrap_or_default();
        let sites = status["sites"].as_array().cloned().unwrap_or_default();
        sites.iter().any(|site| {
            site["site"] == "sued"
                && site["lost"].is_null()
                && site["nodes"][0]["connected"] == true
        })
    };
    cli.until(&["--context", "anna", "-o", "json", "status"], is_back);
    let there = sued.admin_address();
    let data = format!("{new}/data");
    let key = format!("file:{}", cli.text("p-sued"));
    cli.call(&["context", "add", "there", "--address", &there, "--data-dir", &data, "--key", &key])
        .expect(0);
    cli.until(&["--context", "there", "get", "sites"], |said| said.code == 0);
}
