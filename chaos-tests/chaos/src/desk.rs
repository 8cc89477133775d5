//! The command line of all people. The desk is outside the sites' namespaces, so no cut affects it.

use std::cell::RefCell;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use serde_json::Value;
use verbund_keys::{KdfParameters, KeyFile, KeyLabel, Passphrase};
use verbund_kit::api::ApiEndpoint;
use verbund_kit::cli::PASSPHRASE;
use verbund_kit::federation::find;
use verbund_kit::{Said, UserCli};
use verbund_tls::Pin;

use crate::machine::{API, Machine};
use crate::schedule::SiteNumber;

pub const COORDINATOR: &str = "coordinator";
/// The administrator of the first organisation, which owns the workloads.
pub const OWNER: &str = "o1";
pub const CUSTOMER: &str = "kiel";

/// How long a person repeats a command that fails, or waits for one.
const RETRY_TIMEOUT: Duration = Duration::from_secs(90);
/// The exit code of a change without an answer.
const UNKNOWN: i32 = 7;

pub struct Desk {
    pub cli: UserCli,
    contexts: RefCell<BTreeSet<String>>,
    pins: RefCell<BTreeMap<SiteNumber, Pin>>,
}

impl Desk {
    pub fn new(home: &Path) -> Result<Self> {
        Ok(Self { cli: UserCli::at(home)?, contexts: RefCell::default(), pins: RefCell::default() })
    }

    /// Runs a command that needs no context, and must succeed.
    pub fn local(&self, line: &str) -> Result<String> {
        self.cli.run(&line.split_whitespace().collect::<Vec<_>>())
    }

    /// Creates a person's key, and returns the public key. Its passphrase is cheap to check,
    /// because every command does that.
    pub fn new_key(&self, person: &str, label: KeyLabel) -> Result<String> {
        let (passphrase, cheap) =
            (Passphrase::new(PASSPHRASE)?, KdfParameters { memory_kib: 8, passes: 1, lanes: 1 });
        Ok(KeyFile::create(&self.cli.path(person), label, &passphrase, cheap)?
            .public_key()
            .to_string())
    }

    /// Writes a file, and returns its path.
    pub fn file(&self, name: &str, content: &str) -> Result<String> {
        std::fs::write(self.cli.path(name), content)?;
        Ok(self.path(name))
    }

    pub fn path(&self, name: &str) -> String {
        self.cli.path(name).display().to_string()
    }

    /// Returns the context in which a person asks a machine. `person` is also the name of the key
    /// file.
    pub fn context(&self, person: &str, at: &Machine) -> Result<String> {
        let name = format!("{person}-at-{}", at.name());

        if !self.contexts.borrow().contains(&name) {
            let (address, data, key) = (at.address(API), at.data(), self.path(person));
            self.local(&format!(
                "context add {name} --address {address} --data-dir {} --key file:{key}",
                data.display()
            ))?;
            self.contexts.borrow_mut().insert(name.clone());
        }
        Ok(name)
    }

    /// Returns a field of the context for a machine, such as its `pin`.
    pub fn shown(&self, at: &Machine, field: &str) -> Result<String> {
        let shown = self.cli.json(&["context", "show", &self.context(OWNER, at)?])?;
        find(&shown, field).with_context(|| format!("no {field} in {shown}"))
    }

    /// Returns the address and the pin of a machine's API.
    pub fn endpoint(&self, at: &Machine) -> Result<ApiEndpoint> {
        let pin = match self.pins.borrow_mut().entry(at.site) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(unknown) => *unknown.insert(self.shown(at, "pin")?.parse()?),
        };
        Ok(ApiEndpoint { address: at.address(API).to_string().parse()?, pin })
    }

    /// Runs a command once. Accepts any exit code.
    pub fn say(&self, person: &str, at: &Machine, line: &str) -> Result<Said> {
        let context = self.context(person, at)?;
        let arguments: Vec<&str> =
            ["--context", &context].into_iter().chain(line.split_whitespace()).collect();

        // A command that hangs is a finding. It ends with the exit code 124.
        self.cli.say_in(&["timeout".to_owned(), RETRY_TIMEOUT.as_secs().to_string()], &arguments)
    }

    /// Repeats a command until it succeeds, as a person does while a leader is elected.
    pub fn insist(&self, person: &str, at: &Machine, line: &str) -> Result<Said> {
        self.insist_on(&[0], person, at, line)
    }

    /// Repeats a command until it ends with one of `codes`.
    pub fn insist_on(&self, codes: &[i32], person: &str, at: &Machine, line: &str) -> Result<Said> {
        let (start, mut line, mut has_failed) = (Instant::now(), line.to_owned(), false);
        loop {
            let said = self.say(person, at, &line)?;
            if codes.contains(&said.code) {
                return Ok(said);
            }

            crate::interrupt::check()?;
            if start.elapsed() > RETRY_TIMEOUT || said.code == 2 {
                bail!(
                    "verbund {line}, as {person} at {}: exit code {}\n{}{}",
                    at.name(),
                    said.code,
                    said.out,
                    said.err
                );
            }
            if !std::mem::replace(&mut has_failed, true) {
                println!(
                    "    repeating verbund {line:.60}: {}",
                    said.err.lines().find(|line| line.starts_with("error")).unwrap_or(&said.err)
                );
            }

            // After an unknown outcome, the error names the command that sends the same change
            // again.
            let retry = said.err.split_once("verbund retry ").filter(|_| said.code == UNKNOWN);
            if let Some(change) = retry.and_then(|(_, rest)| rest.split_whitespace().next()) {
                line = format!("retry {change}");
            }
            std::thread::sleep(Duration::from_millis(500));
        }
    }

    /// Returns the JSON output of a command that may warn.
    pub fn json(&self, person: &str, at: &Machine, line: &str) -> Result<Value> {
        let said = self.insist_on(&[0, 4], person, at, &format!("{line} -o json"))?;
        serde_json::from_str(&said.out)
            .with_context(|| format!("verbund {line} printed no JSON: {said:?}"))
    }
}
