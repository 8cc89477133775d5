//! Runs the program as a user with a temporary home directory.

#![allow(dead_code, reason = "each test file uses its part of it")]

pub mod load;
pub mod sites;

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

/// Tests fail if they wait longer than this.
const BOUND: Duration = Duration::from_secs(90);

pub struct UserCli {
    directory: tempfile::TempDir,
    program: PathBuf,
}

/// Exit code and output of a command.
pub struct Said {
    pub code: Option<i32>,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub talk: String,
}

impl Said {
    /// Returns everything, for failure messages.
    pub fn all(&self) -> String {
        format!("code {:?}\n{}\n{}", self.code, self.out, self.talk)
    }

    #[track_caller]
    pub fn expect(self, code: i32) -> Self {
        assert_eq!(self.code, Some(code), "{}", self.all());
        self
    }
}

/// Parses the output of a command with `-o json`.
#[track_caller]
pub fn json(said: &Said) -> serde_json::Value {
    serde_json::from_str(&said.out).unwrap_or_else(|error| panic!("{error}: {}", said.all()))
}

/// Finds the sixteen digits that the operator of a joining site reads out.
pub fn digits(talk: &str) -> Option<String> {
    let are_digits =
        |line: &&str| line.len() == 19 && line.bytes().all(|b| b == b' ' || b.is_ascii_digit());
    talk.lines().map(str::trim).find(are_digits).map(str::to_owned)
}

/// Waits until a condition holds. `failure` describes the timeout, such as "the agent did not
/// start".
#[track_caller]
pub fn until(failure: &str, holds: impl Fn() -> bool) {
    let begun = Instant::now();
    while !holds() {
        assert!(begun.elapsed() < BOUND, "{failure} within {BOUND:?}");
        std::thread::sleep(Duration::from_millis(100));
    }
}

impl From<Output> for Said {
    fn from(output: Output) -> Self {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Self { code: output.status.code(), out: text(&output.stdout), talk: text(&output.stderr) }
    }
}

impl UserCli {
    pub fn new() -> Self {
        Self::of(env!("CARGO_BIN_EXE_verbund").into())
    }

    /// Runs another binary than the one just built.
    pub fn of(program: PathBuf) -> Self {
        let cli = Self { directory: tempfile::tempdir().unwrap(), program };
        cli.secret("passphrase", "correct horse\n");
        cli
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub fn text(&self, name: &str) -> String {
        self.path(name).display().to_string()
    }

    /// Writes a file to which only its owner has access.
    pub fn secret(&self, name: &str, content: &str) {
        use std::os::unix::fs::PermissionsExt as _;
        std::fs::write(self.path(name), content).unwrap();
        std::fs::set_permissions(self.path(name), std::fs::Permissions::from_mode(0o600)).unwrap();
    }

    /// Returns a command without this machine's environment variables.
    pub fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.program);
        command.env_clear().env("HOME", self.directory.path()).args(arguments).stdin(Stdio::null());
        command.env("VERBUND_TEST_WEAK_KEY_FILES", "1");
        command
    }

    /// Runs a command without a source of passphrases.
    pub fn bare(&self, arguments: &[&str]) -> Said {
        self.command(arguments).output().unwrap().into()
    }

    /// Runs a command with the passphrase in a file.
    pub fn run(&self, arguments: &[&str]) -> Said {
        self.with_passphrase(arguments).output().unwrap().into()
    }

    pub fn with_passphrase(&self, arguments: &[&str]) -> Command {
        let mut command = self.command(arguments);
        command.env("VERBUND_PASSPHRASE_SOURCE", format!("file:{}", self.text("passphrase")));
        command
    }

    /// Creates a user's or coordinator's key. Returns the public key.
    pub fn key(&self, kind: &str, name: &str) -> String {
        let path = self.text(name);
        self.run(&["keys", "new", "--kind", kind, "--out", &path]).expect(0).out.trim().to_owned()
    }

    /// Repeats a command until its output meets the condition.
    #[track_caller]
    pub fn until(&self, arguments: &[&str], wanted: impl Fn(&Said) -> bool) -> Said {
        let begun = Instant::now();
        loop {
            let said = self.run(arguments);
            if wanted(&said) {
                return said;
            }
            let late = begun.elapsed() > BOUND;
            assert!(
                !late,
                "{arguments:?} did not print the expected output: {}\n{}",
                said.all(),
                self.logs()
            );
            std::thread::sleep(Duration::from_millis(200));
        }
    }

    /// Returns the last lines of all logs, for failure messages.
    fn logs(&self) -> String {
        let entries =
            std::fs::read_dir(self.directory.path()).unwrap().map(|entry| entry.unwrap().path());
        let logs = entries.filter(|path| path.extension().is_some_and(|end| end == "log"));
        let shown = logs.map(|path| {
            let text = std::fs::read_to_string(&path).unwrap_or_default();
            let last: Vec<_> = text.lines().rev().take(20).collect();
            let lines: Vec<_> = last.into_iter().rev().collect();
            format!("--- {}\n{}\n", path.display(), lines.join("\n"))
        });
        shown.collect()
    }
}

/// A process that ends with the test.
pub struct Running(Child);

impl Running {
    pub fn start(mut command: Command, log: &Path) -> Self {
        let log = std::fs::OpenOptions::new().create(true).append(true).open(log).unwrap();
        Self(command.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap())
    }

    /// Waits until the process ends by itself. Returns its exit code.
    pub fn ended(&mut self) -> Option<i32> {
        let begun = Instant::now();
        loop {
            if let Some(status) = self.0.try_wait().unwrap() {
                return status.code();
            }
            assert!(begun.elapsed() < BOUND, "the process still runs");
            std::thread::sleep(Duration::from_millis(50));
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Returns the answer of a listener without TLS, including the headers.
pub fn page(port: u16, path: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    write!(stream, "GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").unwrap();
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    text
}

/// Returns a port that a daemon can use again after a restart.
pub fn port() -> u16 {
    verbund_kit::Ports::free().unwrap()
}
