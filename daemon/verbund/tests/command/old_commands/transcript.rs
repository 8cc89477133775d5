//! Runs commands and compares their output with a recording. Both have placeholders for what
//! differs from run to run.

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;

use serde_json::{Map, Value};
use time::OffsetDateTime;
use verbund_identity::TrustDomain;
use verbund_keys::{InitOptions, KdfParameters, KeyFile, KeyLabel, Passphrase, SiteKeys};
use verbund_kit::{Said, UserCli, until_true};

use super::recording;
use crate::sites::port;

/// The release whose output is recorded.
const RELEASE: &str = "0.5";

/// Fields whose values depend on the clock, the machine, the program's version, or the number of
/// entries in the log.
const VARYING: &[&str] = &[
    "afterMs",
    "ageMs",
    "applied",
    "bytes",
    "free",
    "incarnation",
    "index",
    "known",
    "lastSeenMs",
    "lines",
    "matched",
    "openedAt",
    "readyAfter",
    "records",
    "recordedAfterMs",
    "resourceVersion",
    "seen",
    "since",
    "stability",
    "stoppedAfter",
    "switchedOn",
    "term",
    "tookMs",
    "total",
    "validCertificates",
];

/// Numbers in this range are times, in milliseconds since 1970.
const TIMES: std::ops::Range<u64> = 1_700_000_000_000..4_000_000_000_000;

/// Most commands open a key, so the test's keys open quickly.
const QUICK: KdfParameters = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };

/// Commands with their output.
pub struct Transcript {
    pub cli: UserCli,
    name: String,
    entries: Mutex<Map<String, Value>>,
    ports: Mutex<Vec<String>>,
}

impl Transcript {
    /// Begins a transcript that is compared with the recording of this name.
    pub fn new(name: &str) -> Self {
        let program = std::env::var_os("VERBUND_PROGRAM");
        assert!(program.is_some() || !is_recording(), "VERBUND_RECORD needs VERBUND_PROGRAM");

        let mut cli = UserCli::temporary().unwrap();
        if let Some(program) = program {
            cli = cli.with_binary(program.into());
        }
        Self { cli, name: name.to_owned(), entries: Mutex::default(), ports: Mutex::default() }
    }

    /// Returns a free port, which gets a placeholder.
    pub fn port(&self) -> u16 {
        // Round numbers, such as 10000, have other meanings in the output.
        let port = std::iter::repeat_with(port).find(|port| port % 10_000 > 1).unwrap();
        self.ports.lock().unwrap().push(port.to_string());
        port
    }

    /// Creates a user's key.
    pub fn key(&self, label: KeyLabel, name: &str) {
        let key = KeyFile::create(&self.cli.path(name), label, &self.passphrase(), QUICK).unwrap();
        self.file(&format!("{name}.pub"), &key.public_key().to_string());
    }

    /// Creates a site's keys.
    pub fn site_keys(&self, site: &str) {
        let domain =
            TrustDomain { site: site.parse().unwrap(), federation: "dvc".parse().unwrap() };
        let options = InitOptions { kdf: QUICK, ..InitOptions::default() };
        let (keys, now) = (self.cli.path(site).join("keys"), OffsetDateTime::now_utc());
        SiteKeys::init(&keys, &domain, &self.passphrase(), &options, now).unwrap();
    }

    fn passphrase(&self) -> Passphrase {
        let text = std::fs::read_to_string(self.cli.path("passphrase")).unwrap();
        Passphrase::new(text.trim()).unwrap()
    }

    /// Writes a file into the test's directory, where the commands run.
    pub fn file(&self, name: &str, text: &str) {
        std::fs::write(self.cli.path(name), text).unwrap();
    }

    /// Returns a command that is ready to run.
    pub fn command(&self, context: &str, format: &str, command: &str) -> Command {
        let context = if context.is_empty() { Vec::new() } else { vec!["--context", context] };
        let format = if format.is_empty() { Vec::new() } else { vec!["-o", format] };
        let words: Vec<&str> = command.split_whitespace().collect();
        let mut command =
            self.cli.command(&[&["--lang", "en"], &context[..], &format, &words].concat());
        command.env("TZ", "UTC");
        command
    }

    pub fn run(&self, context: &str, format: &str, command: &str) -> Said {
        self.command(context, format, command).output().unwrap().into()
    }

    /// Runs one command after the other with `-o json` and records the data. Returns the data of
    /// the last one.
    pub fn tell(&self, context: &str, commands: &str) -> Value {
        let mut last = Value::Null;
        for command in each(commands) {
            let said = self.run(context, "json", command);
            self.note(context, command, &said, [("data", self.data(&said))]);
            last = serde_json::from_str(&said.out).unwrap_or_default();
        }
        last
    }

    /// Runs commands that print only sentences, and records the exit codes.
    pub fn exits(&self, context: &str, commands: &str) {
        for command in each(commands) {
            self.note(context, command, &self.run(context, "", command), []);
        }
    }

    /// Runs commands whose text is for programs, and records it.
    pub fn text(&self, context: &str, commands: &str) {
        for command in each(commands) {
            let said = self.run(context, "", command);
            self.note(context, command, &said, [("text", self.lines(&said.out))]);
        }
    }

    /// Starts a command that does not end by itself, and stops it after its first line, which is
    /// returned.
    pub fn first_line(&self, context: &str, format: &str, command: &str) -> String {
        let mut command = self.command(context, format, command);
        let mut running = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(running.stdout.take().unwrap()).read_line(&mut line).unwrap();
        running.kill().unwrap();
        running.wait().unwrap();
        line
    }

    /// Records the first change that a watching command prints.
    pub fn watch(&self, context: &str, command: &str) {
        let out = self.first_line(context, "json", command);
        let said = Said { code: 0, out, err: String::new() };
        self.note(context, command, &said, [("first", self.data(&said))]);
    }

    /// Runs a command that prints CSV, and records the values.
    pub fn sheet(&self, context: &str, command: &str) {
        let said = self.run(context, "", command);
        let text = said.out.strip_prefix('\u{feff}').unwrap_or_else(|| panic!("{}", said.all()));
        assert!(text.ends_with("\r\n"), "{text:?}");
        let mut reader = csv::Reader::from_reader(text.as_bytes());
        let cells = |row: csv::StringRecord| row.iter().map(|cell| self.cell(cell)).collect();
        let rows =
            reader.records().map(|row| beside_times(cells(row.unwrap()))).collect::<Vec<_>>();
        self.note(context, command, &said, [("csv", serde_json::json!(rows))]);
    }

    /// Repeats a command until its data is as wanted. Records nothing.
    pub fn wait(&self, context: &str, command: &str, wanted: impl Fn(&Value) -> bool) {
        until_true(command, || {
            let said = self.run(context, "json", command);
            serde_json::from_str(&said.out).is_ok_and(|data| wanted(&data))
        });
    }

    /// Returns the name of the first resource of a kind that has this value at this JSON pointer.
    pub fn name(&self, kind: &str, pointer: &str, value: impl Into<Value>) -> String {
        let (said, value) =
            (self.run("alice", "json", &format!("get {kind}")).expect(0), value.into());
        let all = said.json()["items"].as_array().unwrap().clone();
        let found = all.iter().find(|one| one.pointer(pointer) == Some(&value));
        found.unwrap_or_else(|| panic!("{}", said.all()))["metadata"]["name"]
            .as_str()
            .unwrap()
            .to_owned()
    }

    /// Runs commands that only read, several at a time, and records their table, names and JSON.
    pub fn read(&self, context: &str, commands: &str) {
        in_parallel(&each(commands), |command| {
            let [table, data] = ["table", "json"].map(|format| self.run(context, format, command));
            assert_eq!(data.code, table.code, "{command}: {}", data.all());
            let [rows, data] = [self.rows(&table.out), self.data(&data)];
            // Only resources have names.
            let is_named = data["kind"].is_string();
            let names = if is_named {
                self.lines(&self.run(context, "name", command).out)
            } else {
                Value::Null
            };
            self.note(context, command, &table, [("table", rows), ("name", names), ("data", data)]);
        });
    }

    /// Lists resources of these kinds, and records the table and the YAML.
    pub fn list(&self, context: &str, kinds: &str) {
        in_parallel(&kinds.split_whitespace().collect::<Vec<_>>(), |kind| {
            let command = format!("get {kind}");
            let [table, data] = ["table", "yaml"].map(|format| self.run(context, format, &command));
            let data = self.steady_value("", serde_saphyr::from_str(&data.out).unwrap());
            self.note(
                context,
                &command,
                &table,
                [("table", self.rows(&table.out)), ("data", data)],
            );
        });
    }

    fn note<const N: usize>(
        &self,
        context: &str,
        command: &str,
        said: &Said,
        parts: [(&str, Value); N],
    ) {
        let parts = parts.into_iter().filter(|(_, value)| !value.is_null());
        let mut entry: Map<String, Value> =
            parts.map(|(name, value)| (name.to_owned(), value)).collect();

        if said.code != 0 {
            // Cargo shows this if the test fails.
            println!("{context}: {command} ended with {}: {}", said.code, said.err.trim());
            entry.insert("exit".to_owned(), said.code.into());
        }

        let command = self.steady(format!("{context}: {command}").trim_start_matches(": "));
        let mut entries = self.entries.lock().unwrap();
        let (mut name, mut times) = (command.clone(), 1);
        while entries.contains_key(&name) {
            times += 1;
            name = format!("{command} ({times})");
        }
        entries.insert(name, entry.into());
    }

    /// Returns the JSON with placeholders, or the lines if the command prints no JSON.
    fn data(&self, said: &Said) -> Value {
        match serde_json::from_str(&said.out) {
            Ok(value) => self.steady_value("", value),
            Err(_) => self.lines(&said.out),
        }
    }

    fn lines(&self, text: &str) -> Value {
        if text.is_empty() {
            return Value::Null;
        }
        text.lines().map(|line| self.steady(line)).collect()
    }

    /// Returns the values in a table. Headings, labels, and texts of several words are translated,
    /// and therefore left out.
    fn rows(&self, text: &str) -> Value {
        let (mut rows, mut has_heading, mut begins) = (Vec::new(), false, true);
        for line in text.lines() {
            let cells: Vec<&str> =
                line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect();
            if cells.len() < 2 {
                (has_heading, begins) = (false, true);
                continue;
            }

            let is_name =
                |cell: &&str| cell.contains(char::is_alphabetic) && cell.to_uppercase() == **cell;
            if begins && cells.iter().all(is_name) {
                (has_heading, begins) = (true, false);
                continue;
            }

            begins = false;
            // Without a heading, the first cell is a label, unless it names a resource.
            let is_fact = !has_heading && !cells[0].contains('/');
            let row = beside_times(
                cells.iter().skip(usize::from(is_fact)).map(|cell| self.cell(cell)).collect(),
            );
            if row.iter().any(|cell| cell != "…") {
                rows.push(row.into());
            }
        }
        Value::Array(rows)
    }

    fn cell(&self, cell: &str) -> String {
        let value = self.steady(cell);
        if value.split(", ").all(|part| !part.contains(' ')) { value } else { "…".to_owned() }
    }

    fn steady_value(&self, name: &str, value: Value) -> Value {
        match value {
            _ if VARYING.contains(&name) => "N".into(),
            // The same sentence in both languages.
            Value::Object(fields)
                if fields.len() == 2 && fields.contains_key("de") && fields.contains_key("en") =>
            {
                "…".into()
            }
            Value::Object(fields) if fields.len() == 1 && fields.contains_key("version") => {
                "N".into()
            }
            Value::Object(mut fields) => {
                // No command waits until a standby is ready.
                if fields.get("role") == Some(&"standby".into()) {
                    fields.remove("phase");
                }
                let steady = |(name, value): (String, Value)| {
                    let value = self.steady_value(&name, value);
                    (self.steady(&name), value)
                };
                Value::Object(fields.into_iter().map(steady).collect())
            }
            Value::Array(items) => {
                items.into_iter().map(|item| self.steady_value(name, item)).collect()
            }
            Value::Number(number)
                if number.as_u64().is_some_and(|number| TIMES.contains(&number)) =>
            {
                "TIME".into()
            }
            Value::Number(number) if self.is_port(&number.to_string()) => "PORT".into(),
            // The program's version. Those of Kubernetes APIs have no dot.
            Value::String(text) if name == "version" && text.contains('.') => "VERSION".into(),
            Value::String(text) => self.steady(&text).into(),
            other => other,
        }
    }

    /// Returns the text with placeholders.
    fn steady(&self, text: &str) -> String {
        let text = text.replace(&self.cli.text(""), "DIR/");
        let ends = |c: char| !c.is_ascii_alphanumeric() && !"+/=_-.:".contains(c);
        let mut steady = String::new();
        for piece in text.split_inclusive(ends) {
            let word = piece.trim_end_matches(ends);
            steady += &self.placeholder(word).unwrap_or_else(|| word.to_owned());
            steady += &piece[word.len()..];
        }
        steady.replace("TIME TIME TIME", "TIME").replace("TIME TIME", "TIME")
    }

    fn is_port(&self, text: &str) -> bool {
        self.ports.lock().unwrap().iter().any(|port| port == text)
    }

    /// Returns the placeholder of a word, if it differs from run to run.
    fn placeholder(&self, word: &str) -> Option<String> {
        let digits = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        let is_date = word.get(..10).is_some_and(|date| {
            date.split('-').map(str::len).eq([4, 2, 2]) && digits(&date.replace('-', ""))
        });
        let mut clock = word.trim_start_matches(['+', '-']).split(':');
        if is_date || (word.contains(':') && clock.all(|part| part.len() == 2 && digits(part))) {
            return Some("TIME".to_owned());
        }

        if word.starts_with("p256:") || word.starts_with("p384:") {
            return Some("KEY".to_owned());
        }
        let (kind, name) = word.split_at(word.rfind('/').map_or(0, |slash| slash + 1));
        if name.len() >= 12
            && name.bytes().all(|b| b.is_ascii_digit() || (b'a'..=b'f').contains(&b))
        {
            return Some(format!("{kind}HASH"));
        }

        let (before, last) = word.split_at(word.rfind(':').map_or(0, |colon| colon + 1));
        if self.is_port(last) {
            return Some(format!("{before}PORT"));
        }

        // The name of a placement's change contains the index of its log entry.
        if let Some((_, workload)) = name.strip_prefix("chg-").and_then(|rest| rest.split_once('-'))
        {
            return Some(format!("{kind}chg-N-{workload}"));
        }

        let has = |is: fn(&u8) -> bool| word.as_bytes().iter().any(is);
        let is_base64 =
            word.len() >= 40 && has(u8::is_ascii_uppercase) && has(u8::is_ascii_lowercase);
        is_base64.then(|| "DATA".to_owned())
    }

    /// Compares the transcript with the recording, or writes it.
    pub fn end(self) {
        let entries = Value::Object(self.entries.into_inner().unwrap());
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/command/old_commands");
        let file = folder.join(RELEASE).join(&self.name).with_extension("json");

        if is_recording() {
            recording::write(&file, entries)
        } else {
            recording::compare(&file, &entries)
        }
    }
}

fn is_recording() -> bool {
    std::env::var_os("VERBUND_RECORD").is_some()
}

/// Splits a text into commands, one for each line.
fn each(commands: &str) -> Vec<&str> {
    commands.lines().map(str::trim).filter(|command| !command.is_empty()).collect()
}

/// Calls a function for each text, several at a time.
fn in_parallel(all: &[&str], run: impl Fn(&str) + Sync) {
    let (threads, run) = (4, &run);
    std::thread::scope(|scope| {
        for first in 0..threads {
            let own = all.iter().skip(first).step_by(threads);
            scope.spawn(move || own.for_each(|one| run(one)));
        }
    });
}

/// Replaces indexes of log entries. They are beside the entry's time.
fn beside_times(mut row: Vec<String>) -> Vec<String> {
    for at in 1..row.len() {
        for (number, time) in [(at - 1, at), (at, at - 1)] {
            if row[time] == "TIME" && row[number].parse::<u64>().is_ok() {
                "N".clone_into(&mut row[number]);
            }
        }
    }
    row
}
