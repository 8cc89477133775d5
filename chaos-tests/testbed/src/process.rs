//! Processes by pid and start time, so that a signal never reaches another process to which the
//! system gave the same pid.

use std::fs::{OpenOptions, read_to_string};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use rustix::process::{Pid, PidfdFlags, pidfd_open, pidfd_send_signal};
use serde::{Deserialize, Serialize};

pub use rustix::process::Signal;

use crate::wait::until_blocking;

/// Bytes at the end of a log that error messages show.
const TAIL: usize = 6_000;
/// How long a process may take to end after `SIGKILL`.
const KILL_TIMEOUT: Duration = Duration::from_secs(30);

/// Identifies a process, also after its pid was given to another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ProcessId {
    pub pid: u32,
    /// Start time in clock ticks since the machine was started (proc(5), stat, field 22).
    pub started: u64,
}

impl ProcessId {
    /// Returns the process that has this pid now. `None` if there is none, or only a zombie.
    #[must_use]
    pub fn of(pid: u32) -> Option<Self> {
        let Stat { state, threads, started, .. } =
            Stat::parse(&read_to_string(format!("/proc/{pid}/stat")).ok()?)?;
        // The main thread of a killed program is a zombie while other threads still end. Its ports
        // stay in use until they have.
        let ended = state == 'X' || (state == 'Z' && threads <= 1);
        (!ended).then_some(Self { pid, started })
    }

    /// Returns this process.
    #[must_use]
    pub fn own() -> Option<Self> {
        Self::of(std::process::id())
    }

    /// Returns true if the process runs or is stopped (`SIGSTOP`), false for a zombie.
    #[must_use]
    pub fn is_alive(&self) -> bool {
        Self::of(self.pid).as_ref() == Some(self)
    }

    /// Sends a signal. Fails if the process has ended.
    pub fn signal(&self, signal: Signal) -> Result<()> {
        let gone = || format!("process {} has ended already", self.pid);
        let pid = i32::try_from(self.pid).ok().and_then(Pid::from_raw).context("not a pid")?;
        let handle = pidfd_open(pid, PidfdFlags::empty()).with_context(gone)?;
        // From here on, the handle refers to one process. Check that it is the right one.
        if !self.is_alive() {
            bail!(gone());
        }
        pidfd_send_signal(handle, signal)
            .with_context(|| format!("signalling process {}", self.pid))
    }
}

/// Fields of `/proc/<pid>/stat` (proc(5)).
#[derive(Debug, PartialEq)]
struct Stat {
    state: char,
    cpu_ticks: u64,
    threads: u64,
    started: u64,
}

impl Stat {
    fn parse(stat: &str) -> Option<Self> {
        // Field 2 is the name in parentheses, which may contain any characters, including spaces
        // and parentheses.
        let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
        let number = |field: usize| fields.get(field - 3)?.parse::<u64>().ok();
        Some(Self {
            state: fields.first()?.chars().next()?,
            cpu_ticks: number(14)? + number(15)?,
            threads: number(20)?,
            started: number(22)?,
        })
    }
}

/// Memory and processor time of a process.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Usage {
    /// Resident memory now, in bytes.
    pub resident: u64,
    /// Peak of the resident memory, in bytes.
    pub peak: u64,
    /// Processor time since the start, user and system.
    pub cpu: Duration,
}

impl Usage {
    fn parse(status: &str, stat: &str, ticks_per_second: u64) -> Result<Self> {
        let bytes = |field: &str| -> Result<u64> {
            let line = status.lines().find_map(|line| line.strip_prefix(field));
            let kib = line
                .with_context(|| format!("no {field} in status"))?
                .trim()
                .trim_end_matches("kB");
            Ok(kib.trim().parse::<u64>()? * 1024)
        };
        let ticks = Stat::parse(stat).context("unexpected format of stat")?.cpu_ticks;
        let cpu = Duration::from_millis(ticks * 1000 / ticks_per_second.max(1));
        Ok(Self { resident: bytes("VmRSS:")?, peak: bytes("VmHWM:")?, cpu })
    }
}

/// Reads the usage of the process `pid` from `/proc`.
pub fn usage_of(pid: u32) -> Result<Usage> {
    let read = |file: &str| read_to_string(format!("/proc/{pid}/{file}"));
    Usage::parse(&read("status")?, &read("stat")?, rustix::param::clock_ticks_per_second())
}

/// A process with its log. It is killed on drop, also if it is stopped (`SIGSTOP`).
#[derive(Debug)]
pub struct Process {
    name: String,
    id: ProcessId,
    /// `None` if another process started it.
    child: Option<Child>,
    log: PathBuf,
    kept: bool,
}

impl Process {
    /// Starts `command`, and appends its standard output and error to `log`.
    pub fn spawn(name: &str, command: &mut Command, log: &Path) -> Result<Self> {
        let file = OpenOptions::new().create(true).append(true).open(log);
        let file = file.with_context(|| format!("opening the log {}", log.display()))?;
        command.stdin(Stdio::null()).stdout(file.try_clone()?).stderr(file);
        let child = command
            .spawn()
            .with_context(|| format!("starting {name} ({:?})", command.get_program()))?;
        // The pid belongs to the child until it is waited for, even if it has ended already.
        let stat = read_to_string(format!("/proc/{}/stat", child.id()))?;
        let started =
            Stat::parse(&stat).with_context(|| format!("reading when {name} started"))?.started;
        let id = ProcessId { pid: child.id(), started };
        Ok(Self { name: name.to_owned(), id, child: Some(child), log: log.to_owned(), kept: false })
    }

    /// Returns a process that another process started. It keeps running on drop.
    pub(crate) fn known(name: &str, id: ProcessId, log: &Path) -> Self {
        Self { name: name.to_owned(), id, child: None, log: log.to_owned(), kept: true }
    }

    #[must_use]
    pub fn id(&self) -> ProcessId {
        self.id
    }

    #[must_use]
    pub fn log(&self) -> &Path {
        &self.log
    }

    /// Returns the end of the log.
    #[must_use]
    pub fn log_tail(&self) -> String {
        tail(&self.log)
    }

    /// Returns true if the process runs or is stopped (`SIGSTOP`).
    #[must_use]
    pub fn is_alive(&self) -> bool {
        self.id.is_alive()
    }

    /// Fails, with the end of the log, if the process has ended.
    pub fn expect_running(&mut self) -> Result<()> {
        let status = self.child.as_mut().map(Child::try_wait).transpose()?.flatten();
        if self.is_alive() {
            return Ok(());
        }
        let status = status.map(|status| format!(" ({status})")).unwrap_or_default();
        bail!(
            "{} ended{status}; its log {} ends with:\n{}",
            self.name,
            self.log.display(),
            self.log_tail()
        )
    }

    /// Reads memory and processor time. Fails if the process has ended.
    pub fn usage(&self) -> Result<Usage> {
        usage_of(self.id.pid)
    }

    /// Sends a signal. Fails if the process has ended.
    pub fn signal(&self, signal: Signal) -> Result<()> {
        self.id.signal(signal).with_context(|| self.name.clone())
    }

    /// Sends `SIGKILL`, and waits for the end. Succeeds if the process has ended already.
    pub fn kill(mut self) -> Result<()> {
        self.end()
    }

    /// Sends `SIGTERM`, and waits for the end. Fails, and kills the process, if it still runs after
    /// `bound`.
    pub fn terminate(mut self, bound: Duration) -> Result<ExitStatus> {
        self.signal(Signal::TERM)?;
        self.wait(bound)
    }

    /// Waits until the process ends by itself. Fails if it still runs after `bound`, or if another
    /// process started it.
    pub fn wait(&mut self, bound: Duration) -> Result<ExitStatus> {
        let child = self
            .child
            .as_mut()
            .with_context(|| format!("{} is not a child of this process", self.name))?;
        until_blocking(&format!("end of {}", self.name), bound, || {
            child.try_wait()?.context("the process still runs")
        })
    }

    /// Lets the process keep running on drop.
    pub(crate) fn keep(&mut self) {
        self.kept = true;
    }

    fn end(&mut self) -> Result<()> {
        // Fails if the process has ended already.
        let _ = self.id.signal(Signal::KILL);
        until_blocking(&format!("end of {}", self.name), KILL_TIMEOUT, || {
            // Without this, a child stays as a zombie.
            self.child.as_mut().map(Child::try_wait).transpose()?;
            if self.is_alive() { bail!("the process still runs") } else { Ok(()) }
        })
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if !self.kept {
            let _ = self.end();
        }
    }
}

/// Returns the end of a file, or nothing if it cannot be read.
#[must_use]
pub fn tail(path: &Path) -> String {
    let bytes = std::fs::read(path).unwrap_or_default();
    String::from_utf8_lossy(&bytes[bytes.len().saturating_sub(TAIL)..]).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const STAT: &str = "17 (a ) name) S 1 2 3 4 5 6 7 8 9 10 150 50 0 0 20 0 1 0 4711 1 1";

    #[test]
    fn parses_stat_of_a_name_with_parentheses() {
        assert_eq!(
            Stat::parse(STAT),
            Some(Stat { state: 'S', cpu_ticks: 200, threads: 1, started: 4711 })
        );
        assert!(ProcessId::own().unwrap().is_alive());
    }

    #[test]
    fn reads_memory_and_processor_time() {
        let usage = Usage::parse("VmHWM:\t   2048 kB\nVmRSS:\t   1024 kB\n", STAT, 100).unwrap();
        assert_eq!(usage, Usage { resident: 1 << 20, peak: 2 << 20, cpu: Duration::from_secs(2) });
        assert!(usage_of(std::process::id()).unwrap().resident > 0);
    }

    #[test]
    fn signal_spares_a_later_process_with_the_same_pid() {
        let own = ProcessId::own().unwrap();
        let earlier = ProcessId { started: own.started - 1, ..own };
        assert!(!earlier.is_alive());
        assert!(earlier.signal(Signal::KILL).is_err());
    }

    #[test]
    fn drop_kills_a_stopped_child_but_not_a_kept_one() {
        let directory = tempfile::tempdir().unwrap();
        let log = directory.path().join("log");
        let spawn = || Process::spawn("sleep", Command::new("sleep").arg("600"), &log).unwrap();
        let mut process = spawn();
        process.expect_running().unwrap();
        process.signal(Signal::STOP).unwrap();
        let id = process.id();
        drop(process);
        assert!(!id.is_alive() && !Path::new(&format!("/proc/{}", id.pid)).exists());

        let mut kept = spawn();
        kept.keep();
        let id = kept.id();
        drop(kept);
        assert!(id.is_alive());
        Process::known("sleep", id, &log).signal(Signal::KILL).unwrap();
    }

    #[test]
    fn error_after_the_end_contains_exit_code_and_log() {
        let directory = tempfile::tempdir().unwrap();
        let log = directory.path().join("log");
        let mut command = Command::new("sh");
        let mut process =
            Process::spawn("shell", command.args(["-c", "echo last words; exit 3"]), &log).unwrap();
        assert_eq!(process.wait(Duration::from_secs(30)).unwrap().code(), Some(3));
        let message = process.expect_running().unwrap_err().to_string();
        assert!(message.contains("last words") && message.contains("status: 3"), "{message}");
    }
}
