//! A Prometheus and an Alertmanager for each site, with the files of `deploy/monitoring`, and a mail
//! server that keeps what it receives.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use parking_lot::Mutex;
use verbund_kit::{Federation, Ports, Process, Signal, until_blocking};

use crate::site_loss::BOUND;

/// The sites in the shipped files.
const EXAMPLES: [&str; 3] = ["mitte", "nord", "sued"];

#[derive(Clone, Debug)]
pub struct Mail {
    pub to: String,
    /// The headers, and the decoded body.
    pub text: String,
}

pub struct Monitoring {
    /// Prometheus and Alertmanager of each site.
    processes: Vec<[Process; 2]>,
    alertmanagers: Vec<String>,
    mails: Arc<Mutex<Vec<Mail>>>,
}

fn address() -> Result<String> {
    Ok(format!("127.0.0.1:{}", Ports::free()?))
}

fn run(program: &str, arguments: &[&str]) -> Result<String> {
    let output = Command::new(program).args(arguments).output();
    let output = output.with_context(|| format!("{program} is missing: make system-programs"))?;
    ensure!(output.status.success(), "{program} {arguments:?}: {output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

/// Copies a shipped file, and replaces its examples.
fn install(name: &str, to: &Path, values: &[(String, String)]) -> Result<()> {
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/monitoring").join(name);
    let mut text = fs::read_to_string(shipped)?;
    for (example, value) in values {
        ensure!(text.contains(example), "{name} does not contain {example}");
        text = text.replace(example, value);
    }
    Ok(fs::write(to, text)?)
}

impl Monitoring {
    /// Starts all programs, and waits until they know each other. o1 gets the German mails of the
    /// example dataport, and o2 the English ones of akdb.
    pub fn start(federation: &Federation) -> Result<Self> {
        let directory = federation.cli.path("monitoring");
        let addresses = || EXAMPLES.iter().map(|_| address()).collect::<Result<Vec<_>>>();
        let (servers, alertmanagers, peers) = (addresses()?, addresses()?, addresses()?);
        let (mails, smtp) = mail_server()?;
        configure(federation, &directory, &alertmanagers, &smtp)?;

        let mut processes = Vec::new();
        for site in 0..EXAMPLES.len() {
            let spawn = |program: &str, command: &mut Command| {
                let log = directory.join(format!("{program}-{site}.log"));
                Process::spawn(program, command.current_dir(&directory), &log)
            };
            let mut prometheus = Command::new("prometheus");
            prometheus
                .arg("--config.file=prometheus.yml")
                .arg(format!("--storage.tsdb.path=prometheus-{site}"))
                .arg(format!("--web.listen-address={}", servers[site]));
            let mut alertmanager = Command::new("prometheus-alertmanager");
            alertmanager
                .arg("--config.file=alertmanager.yml")
                .arg(format!("--storage.path=alertmanager-{site}"))
                .arg(format!("--web.listen-address={}", alertmanagers[site]))
                .arg(format!("--cluster.listen-address={}", peers[site]))
                .args(peers.iter().map(|peer| format!("--cluster.peer={peer}")));
            processes.push([
                spawn("prometheus", &mut prometheus)?,
                spawn("alertmanager", &mut alertmanager)?,
            ]);
        }

        let all = Self { processes, alertmanagers, mails };
        for (site, server) in servers.iter().enumerate() {
            let ready = until_blocking("the monitoring", BOUND, || {
                let query = ["query", "instant", &format!("http://{server}"), "count(up == 1)"];
                let (up, cluster) =
                    (run("promtool", &query)?, all.amtool(site, &["cluster", "show"])?);
                ensure!(up.contains("=> 3 "), "{up}");
                ensure!(cluster.contains("ready"), "{cluster}");
                Ok(())
            });
            ready.with_context(|| all.logs())?;
        }
        Ok(all)
    }

    pub fn amtool(&self, site: usize, arguments: &[&str]) -> Result<String> {
        let url = format!("--alertmanager.url=http://{}", self.alertmanagers[site]);
        run("amtool", &[&[url.as_str()], arguments].concat())
    }

    /// Stops a site's programs. Like a machine without power, they do not even refuse connections.
    pub fn lose(&self, site: usize) -> Result<()> {
        self.processes[site].iter().try_for_each(|process| process.signal(Signal::STOP))
    }

    /// Waits until a recipient has this many mails. Returns all that it has.
    pub fn until_mails(&self, to: &str, count: usize) -> Result<Vec<Mail>> {
        let arrived = until_blocking(&format!("{count} mails to {to}"), BOUND, || {
            let all = self.mails.lock().clone();
            let own: Vec<Mail> = all.iter().filter(|mail| mail.to == to).cloned().collect();
            ensure!(own.len() >= count, "{all:#?}");
            Ok(own)
        });
        arrived.with_context(|| self.logs())
    }

    pub fn mails(&self) -> Vec<Mail> {
        self.mails.lock().clone()
    }

    fn logs(&self) -> String {
        self.processes.iter().flatten().map(Process::log_tail).collect::<Vec<_>>().join("\n")
    }
}

fn configure(
    federation: &Federation,
    directory: &Path,
    alertmanagers: &[String],
    smtp: &str,
) -> Result<()> {
    fs::create_dir(directory)?;
    install("alerts.yaml", &directory.join("verbund-alerts.yaml"), &[])?;
    install("verbund-mail.tmpl", &directory.join("verbund-mail.tmpl"), &[])?;

    let mut targets = Vec::new();
    for (at, example) in EXAMPLES.iter().enumerate() {
        let daemon = format!("127.0.0.1:{}", federation.sites[at].metrics_port);
        targets.push((format!("{example}.example:7102"), daemon));
        targets.push((format!("{example}.example:9093"), alertmanagers[at].clone()));
    }
    install("prometheus.yml", &directory.join("prometheus.yml"), &targets)?;

    let values = [
        ("mail.example:587", smtp),
        ("smtp_require_tls: true", "smtp_require_tls: false"),
        ("dataport", "o1"),
        ("akdb", "o2"),
    ];
    let values = values.map(|(example, value)| (example.to_owned(), value.to_owned()));
    install("alertmanager.yml", &directory.join("alertmanager.yml"), &values)
}

/// Returns the mails that a new server receives, and its address.
fn mail_server() -> Result<(Arc<Mutex<Vec<Mail>>>, String)> {
    let (listener, mails) = (TcpListener::bind("127.0.0.1:0")?, Arc::new(Mutex::new(Vec::new())));
    let (address, kept) = (listener.local_addr()?.to_string(), Arc::clone(&mails));
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let kept = Arc::clone(&kept);
            std::thread::spawn(move || receive(&stream, &kept));
        }
    });
    Ok((mails, address))
}

fn receive(mut stream: &TcpStream, mails: &Mutex<Vec<Mail>>) -> Result<()> {
    let (mut lines, mut recipients) = (BufReader::new(stream).lines(), Vec::new());
    stream.write_all(b"220 mailbox\r\n")?;

    while let Some(line) = lines.next().transpose()? {
        if let Some(to) = line.strip_prefix("RCPT TO:") {
            recipients.push(to.trim_matches(['<', '>']).to_owned());
        } else if line == "DATA" {
            stream.write_all(b"354 continue\r\n")?;
            let data = lines.by_ref().map_while(Result::ok).take_while(|line| line != ".");
            let data = data.collect::<Vec<_>>().join("\n").replace("\n..", "\n.");
            let (headers, body) = data.split_once("\n\n").context("a mail without a body")?;
            let text = format!("{headers}\n\n{}", decoded(body));
            mails.lock().extend(recipients.drain(..).map(|to| Mail { to, text: text.clone() }));
        }
        stream.write_all(if line == "QUIT" { b"221 bye\r\n" } else { b"250 okay\r\n" })?;
    }
    Ok(())
}

/// Decodes quoted-printable text.
fn decoded(text: &str) -> String {
    let joined = text.replace("=\n", "");
    let mut parts = joined.split('=');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        match part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok()) {
            Some(byte) => bytes.extend([byte].into_iter().chain(part[2..].bytes())),
            None => bytes.extend(format!("={part}").bytes()),
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
