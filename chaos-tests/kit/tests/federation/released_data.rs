//! The data that each release stored must open, switch to the newest log format, and restore.
//! `chaos-tests/released` has the data.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_kit::serving::SERVES;
use verbund_kit::{Process, Said, UserCli, audit, author, clock, until_blocking};
use verbund_machine::{FORMAT, MIN_FORMAT};

const RELEASES: &str = include_str!("../../../../.ci/releases");
const SITES: [&str; 3] = ["mitte", "nord", "sued"];
const BOUND: Duration = Duration::from_secs(120);
/// An ordinary write, which log format 1 already knew.
const WRITE: &str = "--context sued create role admin auditor --org komm-one";

/// Daemons rewrite these kinds, so only their names are compared.
const REWRITTEN: [&str; 5] = ["leases", "presences", "crypto-abilities", "verdicts", "incidents"];
/// Daemons and agents write the status of these kinds, and so their version.
const UPDATED: [&str; 8] = [
    "clusters",
    "placements",
    "orders",
    "statements",
    "replications",
    "changes",
    "data-copies",
    "outages",
];
/// The kinds that are compared after a restore, which itself checks the hash of the whole state.
const RESTORED: [&str; 7] =
    ["workloads", "secrets", "orders", "catalogue", "organisations", "sites", "role-bindings"];

/// The releases run one after the other, because some of them have the same ports.
#[test]
#[ignore = "system: make test-system"]
fn data_of_every_release_opens_upgrades_and_restores() -> Result<()> {
    for line in RELEASES.lines().filter(|line| !line.starts_with('#')) {
        let words: Vec<&str> = line.split(' ').collect();
        let (version, format) = (words[0], words[3].parse()?);
        check(version, format).with_context(|| format!("the data of release {version}"))?;
    }
    Ok(())
}

fn check(version: &str, format: u32) -> Result<()> {
    let stored = Stored::unpack(version)?;
    stored.run(&format!("audit verify audit.export --federation {}", stored.id))?;

    let daemons = stored.start(&SITES)?;
    let has_backups = stored.cli.path("whole.backup").exists();
    let running = || {
        stored.compare("", |_| true).context("after opening it")?;
        if format < MIN_FORMAT {
            let said = stored.say(WRITE)?;
            let names_remedy = said.err.contains("verbund federation upgrade");
            ensure!(said.code == 1 && names_remedy, "a write in format {format}: {}", said.all());
            let log = stored.run_agent_until("verbund federation upgrade")?;
            ensure!(!log.contains(SERVES), "an agent in format {format}: {log}");
        }
        if !has_backups {
            stored.run("--context sued backup create --out whole.backup")?;
        }

        stored.upgrade()?;
        stored.compare("", |_| true).context("in the newest format")?;
        stored.run_checks()?;
        stored.run(WRITE)?;
        stored.run_agent_until(SERVES)?;
        stored.run("--context sued audit export --out new.export")?;
        let report = stored.json(&format!("audit verify new.export --federation {}", stored.id))?;
        ensure!(report["anchoredTo"] == "genesis", "{report}");
        Ok(())
    };
    running().with_context(|| Vec::from_iter(daemons.iter().map(Process::log_tail)).join("\n"))?;
    drop(daemons);

    if !has_backups {
        return stored.restore("whole", "");
    }
    // The operator noted these apart from the backups.
    let noted = fs::read_to_string(stored.cli.path("expected/backups.txt"))?;
    let (members, index) = noted.trim().split_once(' ').context("no index in backups.txt")?;
    for kind in ["whole", "short"] {
        let proofs = format!("--federation {} --members {members} --at-least {index}", stored.id);
        stored.run(&format!("backup verify {kind}.backup {proofs}"))?;
        stored.restore(kind, &format!("--members {members}"))?;
    }
    Ok(())
}

/// The sites, contexts and keys of a release, in a temporary directory.
struct Stored {
    cli: UserCli,
    /// The federation's id.
    id: String,
}

impl Stored {
    /// The programs run on the day after the data was stored, so its certificates never expire.
    fn unpack(version: &str) -> Result<Self> {
        let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../released").join(version);
        ensure!(from.is_dir(), "{} is missing; see the README beside it", from.display());
        let cli = UserCli::temporary()?;
        let home = cli.path("");

        let script = r#"
            zstd -dcq "$0/sites.tar.zst" | tar x --no-same-owner
            mkdir expected copy .local
            zstd -dcq "$0/expected.tar.zst" | tar x --no-same-owner -C expected
            gzip -dc "$0/audit.export.gz" >audit.export
            for kind in whole short; do [ ! -e "$0/$kind.backup.zst" ] || zstd -dq "$0/$kind.backup.zst" -o $kind.backup; done
            cp -a sued/data/keys copy
            sed -i "s#@SITES@#$PWD#g" */verbund.yaml home/config/verbund/contexts.yaml"#;
        let mut shell = Command::new("bash");
        let said =
            Said::of(shell.args(["-eo", "pipefail", "-c", script]).arg(from).current_dir(&home))?;
        ensure!(said.code == 0, "cannot unpack the data: {}", said.all());
        symlink(cli.path("home/config"), cli.path(".config"))?;
        symlink(cli.path("home/state"), cli.path(".local/state"))?;

        let export = fs::read(cli.path("audit.export"))?;
        let last = audit::record_frames(&export)?.pop().context("the export has no record")?;
        let seconds = |millis: u64| i64::try_from(millis / 1000);
        let age = seconds(author::now())? - seconds(audit::record(&export, &last)?.time)?;
        let cli = cli.with_binary(clock::shifted_program(&home)?);
        clock::shift_seconds(&home, 86_400 - age)?;

        let federations = read_json(&cli.path("expected/federations.json"))?;
        let id = federations["items"][0]["status"]["id"].as_str().context("no federation")?;
        Ok(Self { id: id.to_owned(), cli })
    }

    fn say(&self, line: &str) -> Result<Said> {
        self.cli.say(&Vec::from_iter(format!("--deadline 2m {line}").split_whitespace()))
    }

    fn run(&self, line: &str) -> Result<String> {
        let said = self.say(line)?;
        ensure!(said.code == 0, "verbund {line}: {}", said.all());
        Ok(said.out)
    }

    fn json(&self, line: &str) -> Result<Value> {
        Ok(serde_json::from_str(&self.run(&format!("{line} -o json"))?)?)
    }

    /// Starts the daemons whose configurations are in these folders. One must be that of `sued`.
    fn start(&self, folders: &[&str]) -> Result<Vec<Process>> {
        let serve = |folder: &&str| {
            let config = self.cli.text(&format!("{folder}/verbund.yaml"));
            self.cli.spawn(&["serve", "--config", &config], &self.cli.path(folder).join("log"))
        };
        let mut daemons = folders.iter().map(serve).collect::<Result<Vec<_>>>()?;

        let read = "--context sued --deadline 3s --consistency stale get federations";
        until_blocking("the daemon of sued answering", BOUND, || {
            daemons.iter_mut().try_for_each(Process::expect_running)?;
            self.cli.run(&Vec::from_iter(read.split(' ')))
        })?;
        Ok(daemons)
    }

    /// Runs the stored agent on a simulated cluster until it logs a text. Returns the log.
    fn run_agent_until(&self, text: &str) -> Result<String> {
        let log = tempfile::NamedTempFile::new()?;
        let mut folders = SITES.iter().map(|site| format!("{site}/agent"));
        let folder = folders.find(|folder| self.cli.path(folder).is_dir()).context("no agent")?;
        let arguments = ["cluster", "agent", "--data-dir", &folder, "--simulated"];
        let mut agent = self.cli.spawn(&arguments, log.path())?;

        until_blocking(&format!("the agent logging {text}"), BOUND, || {
            agent.expect_running()?;
            let log = fs::read_to_string(&log)?;
            ensure!(log.contains(text), "{log}");
            Ok(log)
        })
    }

    /// Two coordinators switch on the newest format, in as many rounds as that takes.
    fn upgrade(&self) -> Result<()> {
        let upgrade = "--context coordinator-1 federation upgrade -o json";
        for _ in 0..FORMAT {
            let plan = self.say(&format!("{upgrade} --dry-run"))?;
            if plan.json()["switchedOn"] == FORMAT {
                return Ok(());
            }
            let said = self.say(&format!("{upgrade} --yes"))?;
            ensure!(said.code == 8, "{}", said.all());
            let subject = said.json()["waiting"]["subject"].take();
            let subject = subject.as_str().context("no proposal")?;
            self.run(&format!("--context coordinator-2 approve {subject} --yes"))?;
        }
        anyhow::bail!("format {FORMAT} was not reached")
    }

    /// Runs the commands that show what no list does, such as sealed texts. Each line has the exit
    /// code, the arguments, and texts that must appear.
    fn run_checks(&self) -> Result<()> {
        let checks = fs::read_to_string(self.cli.path("expected/checks.tsv")).unwrap_or_default();
        for line in checks.lines() {
            let check: Vec<&str> = line.split('\t').collect();
            // The checks ran in a folder below the export.
            let said = self.say(&check[1].replace("../audit.export", "audit.export"))?;
            let has_texts = check[2..].iter().all(|text| said.all().contains(text));
            ensure!(said.code.to_string() == check[0] && has_texts, "{line}: {}", said.all());
        }
        Ok(())
    }

    /// Restores the node of `sued` from a backup and the copy of its keys, and compares resources.
    fn restore(&self, kind: &str, options: &str) -> Result<()> {
        let (old, data) = (self.cli.text("sued/data"), self.cli.text(&format!("{kind}/data")));
        let config = fs::read_to_string(self.cli.path("sued/verbund.yaml"))?.replace(&old, &data);
        fs::create_dir(self.cli.path(kind))?;
        fs::write(self.cli.path(kind).join("verbund.yaml"), config)?;

        let places = format!("--config {kind}/verbund.yaml --ca-dir copy --data-dir {data}");
        let restore = format!("backup restore {kind}.backup --found --federation {}", self.id);
        self.run(&format!("{restore} {places} {options}"))?;
        let _daemon = self.start(&[kind])?;
        self.compare("--consistency stale", |kind| RESTORED.contains(&kind))
            .with_context(|| format!("from the {kind} backup"))
    }

    /// Fails if a stored resource is gone, or if one of its fields is gone or has changed.
    fn compare(&self, options: &str, is_wanted: fn(&str) -> bool) -> Result<()> {
        let files = fs::read_dir(self.cli.path("expected"))?.flatten().map(|entry| entry.path());
        let lists: Vec<PathBuf> =
            files.filter(|path| path.extension().is_some_and(|end| end == "json")).collect();

        let (mut differences, mut compared) = (Vec::new(), 0);
        for path in lists {
            let kind = path.file_stem().and_then(|stem| stem.to_str()).context("no kind")?;
            let stored = items(read_json(&path)?);
            // An absence ends by itself. The checks find it in the audit log.
            if stored.is_empty() || kind == "absences" || !is_wanted(kind) {
                continue;
            }

            let found = items(self.json(&format!("--context sued {options} get {kind}"))?);
            for old in stored {
                let name = old["metadata"]["name"].clone();
                let place = format!("{kind}/{}", name.as_str().context("no name")?);
                match found.iter().find(|new| new["metadata"]["name"] == name) {
                    None => differences.push(format!("{place} is gone")),
                    Some(_) if REWRITTEN.contains(&kind) => {}
                    Some(new) => {
                        find_losses(&lasting(kind, old, new), new, &place, &mut differences)
                    }
                }
                compared += 1;
            }
        }
        ensure!(compared > 20, "only {compared} resources are stored");
        ensure!(differences.is_empty(), "{}", differences.join("\n"));
        Ok(())
    }
}

fn read_json(path: &Path) -> Result<Value> {
    Ok(serde_json::from_slice(&fs::read(path)?)?)
}

fn items(mut list: Value) -> Vec<Value> {
    list["items"].as_array_mut().map(std::mem::take).unwrap_or_default()
}

/// Returns a stored resource without the fields that daemons write.
fn lasting(kind: &str, mut old: Value, new: &Value) -> Value {
    let has_ended = match kind {
        "statements" => !old["status"]["closed"].is_null() && old["status"]["closed"] != false,
        "outages" => !old["status"]["ended"].is_null(),
        _ => false,
    };
    if has_ended {
        return old;
    }
    let is_measured_again = kind == "evidence"
        && old["spec"]["kind"].as_str().is_some_and(|kind| kind.starts_with("dvs-"))
        && old["metadata"]["resourceVersion"] != new["metadata"]["resourceVersion"];

    let mut remove = |part: &str, fields: &[&str]| {
        let object = old.pointer_mut(part).and_then(Value::as_object_mut).unwrap();
        object.retain(|field, _| !fields.contains(&field.as_str()));
    };
    remove("", &["status"]);
    if is_measured_again || UPDATED.contains(&kind) {
        remove("/metadata", &["changed", "resourceVersion"]);
    }
    if is_measured_again {
        remove("/spec", &["document", "validUntil"]);
    }
    old
}

/// Lists the parts of `old` that `new` lacks or has changed. New fields are allowed.
fn find_losses(old: &Value, new: &Value, place: &str, losses: &mut Vec<String>) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (field, old) in old {
                match new.get(field) {
                    Some(new) => find_losses(old, new, &format!("{place}.{field}"), losses),
                    None => losses.push(format!("{place}.{field} is gone")),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (number, (old, new)) in old.iter().zip(new).enumerate() {
                find_losses(old, new, &format!("{place}[{number}]"), losses);
            }
        }
        _ if old == new => {}
        _ => losses.push(format!("{place}: {old} became {new}")),
    }
}

/// Positive control for the comparison.
#[test]
fn lost_and_changed_fields_are_reported() {
    let old = serde_json::json!({ "a": [{ "b": 1 }], "c": null, "d": 2 });
    let new = serde_json::json!({ "a": [{ "b": 3 }], "d": 2, "added": 4 });
    let mut losses = Vec::new();
    find_losses(&old, &new, "x", &mut losses);
    assert_eq!(losses, ["x.a[0].b: 1 became 3", "x.c is gone"]);
}
