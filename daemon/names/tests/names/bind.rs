//! Runs the programs of BIND.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, UdpSocket};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

use tempfile::TempDir;
use verbund_config::{UpdateKey, read_update_keys};

const MISSING: &str = "this test needs BIND: apt install bind9 bind9-dnsutils";

fn command(program: &str) -> Command {
    let mut command = Command::new(program);
    // Debian has some of the programs in /usr/sbin, which only root has on the path.
    command.env("PATH", format!("{}:/usr/sbin", std::env::var("PATH").unwrap_or_default()));
    command
}

/// What `dig` printed, with single spaces between the words.
#[derive(Debug)]
pub struct Answer(pub String);

impl Answer {
    fn between(&self, start: &str, end: char) -> &str {
        let (_, rest) = self
            .0
            .split_once(start)
            .unwrap_or_else(|| panic!("{start} is missing in:\n{}", self.0));
        rest.split(end).next().unwrap()
    }

    pub fn status(&self) -> &str {
        self.between("status: ", ',')
    }

    pub fn flags(&self) -> &str {
        self.between(";; flags: ", ';')
    }

    /// Returns the records of a section, sorted.
    pub fn section(&self, name: &str) -> Vec<&str> {
        let heading = format!(";; {name} SECTION:");
        let lines = self.0.lines().skip_while(|line| *line != heading).skip(1);
        let mut records: Vec<&str> = lines.take_while(|line| !line.is_empty()).collect();
        records.sort_unstable();
        records
    }
}

pub fn dig(port: u16, question: &str) -> Answer {
    let port = port.to_string();
    let options = ["-r", "@127.0.0.1", "-p", &port, "+norecurse", "+timeout=30"];
    let output = command("dig").args(options).args(question.split(' ')).output().expect(MISSING);
    let text = String::from_utf8(output.stdout).unwrap();
    Answer(
        text.lines()
            .map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n")
            .collect(),
    )
}

/// Returns the output of `tsig-keygen`.
pub fn key_text(algorithm: &str, name: &str) -> String {
    let output = command("tsig-keygen").args(["-a", algorithm, name]).output().expect(MISSING);
    String::from_utf8(output.stdout).unwrap()
}

/// Writes a private file.
pub fn key_file(directory: &TempDir, text: impl AsRef<[u8]>) -> PathBuf {
    let path = directory.path().join("tsig.key");
    verbund_config::files::replace(&path, text.as_ref()).unwrap();
    path
}

pub fn key_of(text: &str) -> UpdateKey {
    read_update_keys(&[key_file(&tempfile::tempdir().unwrap(), text)]).unwrap().remove(0)
}

/// Returns a free port below the range for outgoing connections, so that it stays free while
/// `named` is down.
pub fn free_port() -> u16 {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let next = || {
        10_000
            + std::process::id().wrapping_mul(97).wrapping_add(NEXT.fetch_add(1, Ordering::Relaxed))
                % 22_000
    };
    let is_free = |port: &u16| {
        TcpListener::bind(("127.0.0.1", *port)).is_ok()
            && UdpSocket::bind(("127.0.0.1", *port)).is_ok()
    };
    std::iter::repeat_with(|| u16::try_from(next()).unwrap()).find(is_free).unwrap()
}

/// The primary name server of `amt.example`. It stops on drop.
pub struct Named {
    pub port: u16,
    pub key: UpdateKey,
    process: Option<Child>,
    directory: TempDir,
}

impl Named {
    /// Starts it with these lines in its zone file.
    pub fn with(records: &str) -> Self {
        Self::at(free_port(), records)
    }

    pub fn at(port: u16, records: &str) -> Self {
        let mut named = Self::prepare(port, "hmac-sha256", records);
        named.start();
        named
    }

    pub fn prepare(port: u16, algorithm: &str, records: &str) -> Self {
        Self::prepare_with(port, (algorithm, "verbund"), records)
    }

    /// Like [`Self::prepare`], with another name for the key.
    pub fn prepare_with(port: u16, (algorithm, name): (&str, &str), records: &str) -> Self {
        let (directory, text) = (tempfile::tempdir().unwrap(), key_text(algorithm, name));
        let key = key_file(&directory, &text);

        let config = format!(
            r#"include "{}";
            options {{
                directory "{}"; pid-file none; session-keyfile none;
                listen-on port {port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }};
                recursion no; dnssec-validation no; notify no;
            }};
            controls {{ }};
            zone "amt.example" {{
                type primary; file "zone";
                update-policy {{
                    # The name "fach" has only the rights that the manual grants.
                    grant {name} name fach.amt.example. A AAAA;
                    grant {name} name _verbund.fach.amt.example. TXT;
                    deny {name} subdomain fach.amt.example. ANY;
                    deny {name} name denied.amt.example. ANY;
                    grant {name} zonesub A AAAA TXT;
                }};
            }};
            "#,
            key.display(),
            directory.path().display(),
        );
        fs::write(directory.path().join("named.conf"), config).unwrap();

        let zone = format!(
            "$TTL 3600\n@ SOA ns hostmaster 1 3600 600 86400 3600\n@ NS ns\nns A 127.0.0.1\n{records}\n"
        );
        fs::write(directory.path().join("zone"), zone).unwrap();
        Self { port, key: key_of(&text), process: None, directory }
    }

    /// Starts the process, and waits until it has loaded its zone.
    pub fn start(&mut self) {
        let mut named = command("named");
        named.args(["-g", "-4", "-n", "1", "-c"]).arg(self.directory.path().join("named.conf"));
        let process = self.process.insert(named.stderr(Stdio::piped()).spawn().expect(MISSING));
        let (mut lines, mut log) =
            (BufReader::new(process.stderr.take().unwrap()).lines(), String::new());
        while !log.ends_with(" running\n") {
            log += &(lines.next().unwrap_or_else(|| panic!("named has stopped:\n{log}")).unwrap()
                + "\n");
        }
        std::thread::spawn(move || lines.count());
    }

    pub fn key_path(&self) -> PathBuf {
        self.directory.path().join("tsig.key")
    }

    pub fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    /// Returns TTL, type and data of the addresses of a name in the zone.
    pub fn addresses(&self, label: &str) -> Vec<String> {
        ["A", "AAAA"].iter().flat_map(|kind| self.records(label, kind)).collect()
    }

    pub fn records(&self, label: &str, kind: &str) -> Vec<String> {
        let answer = dig(self.port, &format!("{label}.amt.example {kind}"));
        let short = |record: &&str| record.split_once(' ').unwrap().1.replacen(" IN ", " ", 1);
        answer.section("ANSWER").iter().map(short).collect()
    }

    /// Changes the zone with `nsupdate`, as an administrator would.
    pub fn edit(&self, commands: &str) {
        let mut nsupdate = command("nsupdate");
        nsupdate.args(["-v", "-k"]).arg(self.key_path());
        let mut process = nsupdate.stdin(Stdio::piped()).spawn().expect(MISSING);
        let script =
            format!("server 127.0.0.1 {}\nzone amt.example\n{commands}\nsend\n", self.port);
        process.stdin.take().unwrap().write_all(script.as_bytes()).unwrap();
        assert!(process.wait().unwrap().success(), "{script}");
    }
}

impl Drop for Named {
    fn drop(&mut self) {
        if let Some(process) = &mut self.process {
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}
