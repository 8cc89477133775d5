//! Runs the real program with rsync and stunnel, as a pod would.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::TcpListener;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use verbund_agent_core::files::protocol::{
    ENV_TASK, FinalPass, KeptFiles, Line, Side, Status, Task,
};

/// A group of processes that ends when it is dropped.
pub struct Group(pub Child);

impl Group {
    pub fn start(command: &mut Command) -> Self {
        Self(command.process_group(0).stdin(Stdio::null()).spawn().unwrap())
    }

    pub fn id(&self) -> Pid {
        Pid::from_raw(self.0.id().try_into().unwrap())
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        killpg(self.id(), Signal::SIGKILL).ok();
        self.0.wait().ok();
    }
}

pub struct Pod {
    pub group: Group,
    pub listing: KeptFiles,
    lines: mpsc::Receiver<String>,
}

impl Pod {
    pub fn start(program: &mut Command, task: &Task) -> Self {
        program.env(ENV_TASK, serde_json::to_string(task).unwrap()).stdout(Stdio::piped());
        let mut group = Group::start(program);

        let (log, (sender, lines)) = (group.0.stdout.take().unwrap(), mpsc::channel());
        let mut log = BufReader::new(log).lines().map_while(Result::ok);
        std::thread::spawn(move || log.try_for_each(|line| sender.send(line)));
        Self { group, listing: KeptFiles::default(), lines }
    }

    /// Returns the next status that is wanted. Panics after `seconds`.
    pub fn wait(&mut self, seconds: u64, mut is_wanted: impl FnMut(&Status) -> bool) -> Status {
        let (end, mut last) = (Instant::now() + Duration::from_secs(seconds), None);
        while let Ok(line) = self.lines.recv_timeout(end.saturating_duration_since(Instant::now()))
        {
            match serde_json::from_str(&line).unwrap() {
                Line::Kept(listing) => self.listing = listing,
                Line::Status(status) if is_wanted(&status) => return status,
                Line::Status(status) => last = Some(status),
            }
        }
        panic!("the wanted status has not come; the last one is {last:?}");
    }
}

/// Creates a key, a volume and a scratch folder in `site`, unless they exist.
pub fn task(site: &Path, side: Side) -> Task {
    let [volume, scratch, key] =
        ["volume", "scratch", "key"].map(|name| site.join(name).display().to_string());
    fs::create_dir_all(&volume).and_then(|()| fs::create_dir_all(&scratch)).unwrap();
    if !Path::new(&key).exists() {
        fs::write(&key, "5a".repeat(32)).unwrap();
    }
    Task { claim: "claim".to_owned(), volume, key, scratch, epoch: 0, discard: None, side }
}

pub fn receiver(port: u16, pause: u64, final_pass: Option<FinalPass>) -> Side {
    Side::Receiver { source: Some(format!("127.0.0.1:{port}").parse().unwrap()), pause, final_pass }
}

pub fn free_port() -> u16 {
    TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port()
}
