//! Runs the user's own `helm` and `kustomize`, with limits on time and output.

use std::io::Read;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use verbund_client::ID_TOKEN;
use verbund_texts::t;

/// Time limit of one run.
const SECONDS: u64 = 60;
/// Maximum size of the output in bytes, more than any workload may have.
const MAX_OUTPUT: u64 = 8 << 20;
/// Maximum size of the shown error output in bytes.
const MAX_COMPLAINT: u64 = 4 << 10;

pub struct Program {
    name: &'static str,
    /// It is absolute, because the program may run in another directory.
    pub path: PathBuf,
}

impl Program {
    /// Finds a program in the variable `VERBUND_NAME`, or else in `PATH`. Fails if that variable
    /// does not name a file.
    pub fn find(name: &'static str) -> Result<Option<Self>, String> {
        let variable = variable(name);
        let found = match std::env::var_os(&variable).map(PathBuf::from) {
            Some(named) if named.is_file() => Some(named),
            Some(named) => {
                let found = named.display().to_string();
                return Err(t!("program-no-file", variable = variable, found = found));
            }
            None => {
                let path = std::env::var_os("PATH").unwrap_or_default();
                let mut all = std::env::split_paths(&path).map(|directory| directory.join(name));
                all.find(|file| file.is_file())
            }
        };

        let path = found.map(std::path::absolute).transpose();
        let path =
            path.map_err(|error| t!("program-failed", name = name, reason = error.to_string()))?;
        Ok(path.map(|path| Self { name, path }))
    }

    /// Runs a command of this program, and returns its output. Fails with its error output, or with
    /// the limit that it exceeded.
    pub fn output(&self, command: &mut Command) -> Result<String, String> {
        let (name, limit) = (self.name, format!("{}_SECONDS", variable(self.name)));
        let failed = |error: &dyn std::fmt::Display| {
            t!("program-failed", name = name, reason = error.to_string())
        };
        let seconds =
            std::env::var(&limit).ok().and_then(|text| text.parse().ok()).unwrap_or(SECONDS);

        command.env_remove(ID_TOKEN);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().map_err(|error| failed(&error))?;
        let out = read(child.stdout.take(), MAX_OUTPUT + 1, false);
        let complaint = read(child.stderr.take(), MAX_COMPLAINT, true);

        let end = Instant::now() + Duration::from_secs(seconds);
        let status = loop {
            if let Some(status) = child.try_wait().map_err(|error| failed(&error))? {
                break status;
            }
            if Instant::now() >= end {
                // It may have ended in between. Then there is nothing to kill.
                let _ = child.kill();
                child.wait().map_err(|error| failed(&error))?;
                return Err(t!("program-slow", name = name, seconds = seconds, variable = limit));
            }
            thread::sleep(Duration::from_millis(10));
        };

        let (out, complaint) = (joined(out), joined(complaint));
        if out.len() as u64 > MAX_OUTPUT {
            return Err(t!("program-output", name = name, most = MAX_OUTPUT >> 20));
        }
        if !status.success() {
            let text = String::from_utf8_lossy(&complaint);
            let text: String = text.chars().filter(|c| !c.is_control() || *c == '\n').collect();
            return Err(failed(&text.trim()));
        }
        String::from_utf8(out).map_err(|error| failed(&error))
    }
}

fn variable(name: &str) -> String {
    format!("VERBUND_{}", name.to_uppercase())
}

/// Reads at most `most` bytes of a pipe. With `drain`, the rest is read and discarded; without it,
/// the program ends when it writes more.
fn read(pipe: Option<impl Read + Send + 'static>, most: u64, drain: bool) -> JoinHandle<Vec<u8>> {
    thread::spawn(move || {
        let mut bytes = Vec::new();
        let Some(mut pipe) = pipe else { return bytes };
        // If the pipe breaks, the exit status of the program shows the problem.
        let _ = pipe.by_ref().take(most).read_to_end(&mut bytes);
        if drain {
            let _ = std::io::copy(&mut pipe, &mut std::io::sink());
        }
        bytes
    })
}

fn joined(reader: JoinHandle<Vec<u8>>) -> Vec<u8> {
    reader.join().unwrap_or_default()
}
