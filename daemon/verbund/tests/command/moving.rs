//! Moves a node to another machine as the manual describes: the data directory is copied while the
//! node is stopped, and the node gets new addresses.

use std::process::Command;

use super::cli::sites::{Site, found, join};
use super::cli::{UserCli, json, port};

#[test]
fn node_returns_after_moving_to_another_machine() {
    let cli = UserCli::new();
    let (nord, mut sued) = (Site::new(&cli, "nord"), Site::new(&cli, "sued"));
    let (_at_nord, at_sued) = (found(&cli, &nord), join(&cli, &sued, "DE-BY"));
    let nodes = json(&cli.run(&["--context", "anna", "-o", "json", "list", "nodes"]).expect(0));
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
    std::fs::remove_dir_all(&old).unwrap();
    let mut config = std::fs::read_to_string(cli.path("sued.yaml")).unwrap().replace(&old, &new);
    for address in [&mut sued.peers, &mut sued.admin, &mut sued.pki, &mut sued.bundle] {
        let moved = port();
        config = config.replace(&format!(":{address}'"), &format!(":{moved}'"));
        *address = moved;
    }
    std::fs::write(cli.path("sued.yaml"), config).unwrap();
    let _moved = sued.serve(&cli);

    // Until nord knows the new addresses, the users of sued reach only nord, and register them
    // there.
    let (peers, api) =
        (format!("127.0.0.1:{}", sued.peers), format!("api=127.0.0.1:{}", sued.admin));
    let update =
        ["--context", "sued", "node", "update", &node, "--address", &peers, "--address", &api];
    cli.until(&update, |said| said.code == Some(0));
    let is_back = |said: &super::cli::Said| {
        let status: serde_json::Value = serde_json::from_str(&said.out).unwrap_or_default();
        let sites = status["sites"].as_array().cloned().unwrap_or_default();
        sites.iter().any(|site| {
            site["site"] == "sued"
                && site["lost"].is_null()
                && site["nodes"][0]["connected"] == true
        })
    };
    cli.until(&["--context", "anna", "-o", "json", "status"], is_back);
    let there = format!("127.0.0.1:{}", sued.admin);
    let data = format!("{new}/data");
    let key = format!("file:{}", cli.text("p-sued"));
    cli.run(&["context", "add", "there", "--address", &there, "--data-dir", &data, "--key", &key])
        .expect(0);
    cli.until(&["--context", "there", "get", "sites"], |said| said.code == Some(0));
}
