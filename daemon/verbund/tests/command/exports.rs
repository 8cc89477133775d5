//! Interrupted exports.

use std::net::TcpListener;
use std::process::Stdio;

use rustix::process::{Pid, Signal, kill_process};
use verbund_kit::{UserCli, until_true};

#[test]
#[ignore = "system: make test-system"]
fn interrupted_export_leaves_no_file() {
    let cli = UserCli::temporary().unwrap();
    cli.new_key("user", "anna").unwrap();

    // This site accepts connections, but never answers.
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    silent.set_nonblocking(true).unwrap();
    let (address, hash) = (silent.local_addr().unwrap().to_string(), "ab".repeat(32));
    let key = format!("file:{}", cli.text("anna"));
    let add = [
        "context",
        "add",
        "one",
        "--address",
        &address,
        "--pin",
        &hash,
        "--federation",
        &hash,
        "--key",
        &key,
    ];
    cli.call(&add).expect(0);

    std::fs::create_dir(cli.path("out")).unwrap();
    let files = || std::fs::read_dir(cli.path("out")).unwrap().count();
    let out = cli.text("out/record");

    for command in [["audit", "export", "--out", &out], ["backup", "create", "--out", &out]] {
        let mut export = cli.command(&command);
        let mut export = export.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        // Wait for a connection or a file. Opening the key takes a while.
        let mut calls = Vec::new();
        until_true("the export did not start", || {
            calls.extend(silent.accept());
            !calls.is_empty() || files() > 0
        });

        kill_process(Pid::from_child(&export), Signal::INT).unwrap();
        export.wait().unwrap();
        assert_eq!(files(), 0, "{command:?}");
    }
}
