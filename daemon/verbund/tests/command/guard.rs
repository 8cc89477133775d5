//! `verbund guard`, also as a copied binary, starts a program only while a lease is held.

use std::net::{SocketAddr, UdpSocket};
use std::path::Path;
use std::process::{Child, Command};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use verbund_guard::wire;
use verbund_kit::{UserCli, until_true};
use verbund_lease::{Denied, Grant};

/// Answers guards as an agent does, and grants or denies the lease.
struct Answers {
    address: SocketAddr,
    asked: Arc<AtomicU64>,
    granted: Arc<AtomicBool>,
}

impl Answers {
    fn start() -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        let (asked, granted) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicBool::new(false)));
        let answers = Self {
            address: socket.local_addr().unwrap(),
            asked: asked.clone(),
            granted: granted.clone(),
        };

        // It ends with the test's process.
        std::thread::spawn(move || {
            let mut bytes = [0; 512];
            loop {
                let (length, guard) = socket.recv_from(&mut bytes).unwrap();
                let question = wire::decode_question(&bytes[..length]).unwrap();
                let decision = match granted.load(Ordering::SeqCst) {
                    true => Ok(Grant { question: question.clone(), remaining: 60_000 }),
                    false => Err(Denied::NoLease),
                };
                let _gone =
                    socket.send_to(&wire::encode_answer(&question, &decision, |_| None), guard);
                asked.fetch_add(1, Ordering::SeqCst);
            }
        });
        answers
    }

    fn environment<'c>(&self, command: &'c mut Command) -> &'c mut Command {
        command
            .env("VERBUND_WORKLOAD", "register")
            .env("VERBUND_EPOCH", "4")
            .env("VERBUND_STOP_BUDGET_MS", "500");
        command
            .env("VERBUND_GUARD_DESK", self.address.to_string())
            .env("VERBUND_GUARD_INTERVAL_MS", "50")
    }
}

fn code(child: &mut Child) -> Option<i32> {
    let mut status = None;
    until_true("the guard did not end", || {
        status = child.try_wait().unwrap();
        status.is_some()
    });
    status.unwrap().code()
}

/// Checks that a guard starts its program only once a lease is held, and returns the program's exit
/// code.
fn check_guard(mut guard: Command, answers: &Answers, mark: &Path) {
    answers.granted.store(false, Ordering::SeqCst);
    let script = format!("echo started > {}; exit 7", mark.display());
    guard.args(["--any-process", "--", "/bin/sh", "-c", &script]);
    let mut running = answers.environment(&mut guard).spawn().unwrap();
    let before = answers.asked.load(Ordering::SeqCst);
    until_true("the guard did not ask five times", || {
        answers.asked.load(Ordering::SeqCst) >= before + 5
    });
    assert!(
        running.try_wait().unwrap().is_none() && !mark.exists(),
        "the program was started without a lease"
    );
    answers.granted.store(true, Ordering::SeqCst);
    assert_eq!(code(&mut running), Some(7), "the guard returns the exit code of its program");
    assert!(mark.exists());
}

#[test]
fn guard_and_its_copy_wait_for_a_lease() {
    let (cli, answers) = (UserCli::temporary().unwrap(), Answers::start());
    check_guard(cli.bare_command(&["guard", "run"]), &answers, &cli.path("first"));
    let copy = cli.text("volume/guard");
    std::fs::create_dir(cli.path("volume")).unwrap();
    cli.bare(&["guard", "copy", &copy]).expect(0);
    let mut copied = Command::new(&copy);
    copied.env_clear().arg("run");
    check_guard(copied, &answers, &cli.path("second"));
}

#[test]
fn invalid_guard_commands_are_rejected() {
    let cli = UserCli::temporary().unwrap();
    let said = cli.bare(&["--lang", "de", "guard", "copy", &cli.text("waechter")]).expect(2);
    assert!(said.err.contains("guard oder verbund-guard"), "{}", said.err);
    assert!(!cli.path("waechter").exists());
    let said = cli.bare(&["guard", "run", "--", "true"]).expect(2);
    assert!(said.err.contains("VERBUND_WORKLOAD is not set"), "{}", said.err);
    let said = cli.bare(&["guard", "run"]).expect(2);
    assert!(said.err.contains("PROGRAM"), "{}", said.err);
    // Options after `--` belong to the guarded program.
    let help = cli.bare(&["--lang", "de", "guard", "run", "--help"]).expect(0).out;
    assert!(help.contains("--any-process") && help.contains("VERBUND_GUARD_DESK"), "{help}");
    let said = cli.bare(&["guard", "run", "--", "true", "--help"]).expect(2);
    assert!(said.out.is_empty(), "{}", said.out);
}
