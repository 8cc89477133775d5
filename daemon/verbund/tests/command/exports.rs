//! Interrupted exports.

use std::cell::RefCell;
use std::net::TcpListener;
use std::process::Stdio;

use rustix::process::{Pid, Signal, kill_process};

use crate::cli::{UserCli, until};

#[test]
fn interrupted_export_leaves_no_file() {
    let cli = UserCli::new();
    cli.key("user", "anna");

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
    cli.run(&add).expect(0);

    std::fs::create_dir(cli.path("out")).unwrap();
    let files = || std::fs::read_dir(cli.path("out")).unwrap().count();
    let out = cli.text("out/record");

    for command in [["audit", "export", "--out", &out], ["backup", "create", "--out", &out]] {
        let mut export = cli.with_passphrase(&command);
        let mut export = export.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        // Wait for a connection or a file. Opening the key takes a while.
        let calls = RefCell::new(Vec::new());
        until("the export did not start", || {
            calls.borrow_mut().extend(silent.accept());
            !calls.borrow().is_empty() || files() > 0
        });

        kill_process(Pid::from_child(&export), Signal::INT).unwrap();
        export.wait().unwrap();
        assert_eq!(files(), 0, "{command:?}");
    }
}
