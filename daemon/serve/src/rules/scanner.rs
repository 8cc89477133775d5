//! Runs the site's scanner for the images in its clusters, one at a time, and reports new critical
//! vulnerabilities to the owners of workloads.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::io::{AsyncRead, AsyncReadExt as _};
use tokio::sync::Notify;
use verbund_config::files;
use verbund_model::resource::{EvidenceSubject, Millis};
use verbund_model::{ClusterName, Command, WorkloadName};
use verbund_node::{Clock as _, NodeHandle, SystemClock};
use verbund_rules::{Image, Scan};

use super::{MEASUREMENTS, RENEWALS, lock};
use crate::author::NodeAuthor;
use crate::start::waiting;

const SCAN_TIMEOUT: Duration = Duration::from_secs(600);
const MAX_OUTPUT: u64 = 128 << 20;

/// What outlasts a restart. If it is lost, images are scanned and reported again.
#[derive(Default, Serialize, Deserialize)]
struct Memory {
    /// By `repository@digest`.
    scans: BTreeMap<String, Scan>,
    /// The vulnerabilities that were reported.
    reported: BTreeMap<WorkloadName, BTreeSet<String>>,
}

/// The images of a cluster, each as `repository@digest` with a namespace that uses it.
type Used = BTreeSet<(String, String)>;

pub struct Scanner {
    command: Vec<String>,
    file: PathBuf,
    /// Validity of the evidence.
    valid: Millis,
    memory: Mutex<Memory>,
    used: Mutex<BTreeMap<ClusterName, Used>>,
    is_wanted: Notify,
    version: AtomicU64,
}

impl Scanner {
    pub fn new(command: Vec<String>, folder: &Path, valid: Millis) -> Self {
        let file = folder.join("scans.json");
        let stored = std::fs::read(&file).ok().and_then(|json| serde_json::from_slice(&json).ok());
        let (memory, used) = (Mutex::new(stored.unwrap_or_default()), Mutex::default());
        Self { command, file, valid, memory, used, is_wanted: Notify::new(), version: 0.into() }
    }

    /// Returns a number that rises when there are new results.
    pub fn version(&self) -> u64 {
        self.version.load(Ordering::Relaxed)
    }

    pub fn results(&self) -> BTreeMap<String, Scan> {
        lock(&self.memory).scans.clone()
    }

    /// Notes the images that a measurement has found.
    pub fn want(&self, cluster: &ClusterName, images: &[Image]) {
        let used =
            images.iter().filter_map(|image| Some((image.pinned()?, image.namespace.clone())));
        lock(&self.used).insert(cluster.clone(), used.collect());
        self.is_wanted.notify_one();
    }

    /// Forgets the images of all other clusters.
    pub fn retain(&self, subjects: &[EvidenceSubject]) {
        lock(&self.used)
            .retain(|name, _| subjects.contains(&EvidenceSubject::Cluster(name.clone())));
    }

    /// Scans after each measurement what is due. Returns only if the site has no scanner.
    pub async fn run(&self, node: &NodeHandle, author: &NodeAuthor) {
        let Some((program, arguments)) = self.command.split_first() else { return };
        let mut failed: BTreeMap<String, Millis> = BTreeMap::new();

        loop {
            self.is_wanted.notified().await;
            failed.retain(|_, time| SystemClock.now().abs_diff(*time) < self.valid / MEASUREMENTS);

            let mut has_news = false;
            for image in self.due() {
                if failed.contains_key(&image) {
                    continue;
                }
                match scan(program, arguments, &image).await {
                    Ok(scan) => {
                        self.remember(|memory| drop(memory.scans.insert(image, scan)));
                        self.report(node, author).await;
                        has_news = true;
                    }
                    Err(error) => {
                        tracing::warn!(image, error, "cannot scan an image; check images.scanner");
                        failed.insert(image, SystemClock.now());
                    }
                }
            }

            // Another workload may use an image that is known already.
            self.report(node, author).await;
            self.version.fetch_add(u64::from(has_news), Ordering::Relaxed);
        }
    }

    /// Returns the images without a result of the last day, the oldest first.
    fn due(&self) -> Vec<String> {
        let used: BTreeSet<String> =
            lock(&self.used).values().flatten().map(|(image, _)| image.clone()).collect();
        let (memory, now) = (lock(&self.memory), SystemClock.now());
        let time = |image: &String| memory.scans.get(image).map_or(0, |scan| scan.time);

        let mut due: Vec<String> = used
            .into_iter()
            .filter(|image| now.abs_diff(time(image)) >= self.valid / RENEWALS)
            .collect();
        due.sort_by_key(time);
        due
    }

    /// Opens incidents for the vulnerabilities that their workloads did not have before.
    async fn report(&self, node: &NodeHandle, author: &NodeAuthor) {
        let state = node.read_stale().0;
        for ((cluster, workload), ids) in self.unreported() {
            if !state.has_copy(&cluster, &workload) {
                continue;
            }
            match author
                .submit(Command::ReportVulnerability { cluster, workload: workload.clone() })
                .await
            {
                Ok(_) => self.remember(|memory| {
                    memory.reported.retain(|name, _| state.workload(name).is_some());
                    memory.reported.entry(workload).or_default().extend(ids);
                }),
                Err(error) => {
                    tracing::warn!(%workload, %error, "cannot open an incident about a vulnerability; retrying");
                }
            }
        }
    }

    fn unreported(&self) -> BTreeMap<(ClusterName, WorkloadName), BTreeSet<String>> {
        let (used, memory) = (lock(&self.used), lock(&self.memory));
        let mut all: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();

        for (cluster, used) in &*used {
            for (image, namespace) in used {
                let Ok(workload) = WorkloadName::new(namespace.as_str()) else { continue };
                let found = memory.scans.get(image).into_iter().flat_map(|scan| &scan.critical_ids);
                let reported = memory.reported.get(&workload);
                for id in found.filter(|id| reported.is_none_or(|ids| !ids.contains(*id))) {
                    all.entry((cluster.clone(), workload.clone())).or_default().insert(id.clone());
                }
            }
        }
        all
    }

    fn remember(&self, change: impl FnOnce(&mut Memory)) {
        let json = {
            let (mut memory, now) = (lock(&self.memory), SystemClock.now());
            change(&mut memory);
            memory.scans.retain(|_, scan| now.abs_diff(scan.time) < self.valid.max(600_000));
            serde_json::to_vec(&*memory).unwrap_or_default()
        };
        if let Err(error) = waiting(|| files::replace(&self.file, &json)) {
            tracing::warn!(%error, "cannot store the scanner's results; a restart scans again");
        }
    }
}

async fn scan(program: &str, arguments: &[String], image: &str) -> Result<Scan, String> {
    let output = run(program, &[arguments, &[image.to_owned()]].concat()).await?;
    let scan = waiting(|| Scan::read(&output, SystemClock.now()));
    let mut scan = scan.ok_or("the output is not the JSON of Trivy or Grype")?;

    if let Some(arguments) = for_version(arguments).filter(|_| scan.database.is_none()) {
        let version = run(program, &arguments).await.unwrap_or_default();
        scan.database =
            Scan::database_of_trivy(&serde_json::from_slice(&version).unwrap_or_default());
    }
    if scan.database.is_none() {
        tracing::warn!(
            image,
            "the scanner does not tell the date of its database; check images.scanner"
        );
    }
    Ok(scan)
}

/// Turns the arguments of `trivy image` into those of `trivy version` for the same database.
/// Returns `None` for another command, and if a server has the database.
fn for_version(arguments: &[String]) -> Option<Vec<String>> {
    let (before, after) = arguments.split_at(arguments.iter().position(|one| one == "image")?);
    let mut all = [before, &["version", "--format", "json"].map(str::to_owned)].concat();

    let mut rest = after.iter();
    while let Some(argument) = rest.next() {
        match argument.split_once('=').map_or((argument.as_str(), false), |(name, _)| (name, true))
        {
            ("--server", _) => return None,
            ("--cache-dir" | "--config" | "-c", has_value) => {
                all.push(argument.clone());
                all.extend(rest.by_ref().take(usize::from(!has_value)).cloned());
            }
            _ => {}
        }
    }
    Some(all)
}

/// Runs the scanner without a shell, and returns its output. It has the daemon's rights, so the site
/// must trust it.
async fn run(program: &str, arguments: &[String]) -> Result<Vec<u8>, String> {
    let mut command = tokio::process::Command::new(program);
    command.args(arguments).kill_on_drop(true);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
        .env_clear()
        .envs(std::env::vars_os().filter(|(name, _)| is_passed_on(&name.to_string_lossy())));
    let mut child = command.spawn().map_err(|error| format!("{program}: {error}"))?;

    let (stdout, stderr) = (child.stdout.take(), child.stderr.take());
    let ended = async { tokio::join!(read(stdout), read(stderr), child.wait()) };
    let ended = tokio::time::timeout(SCAN_TIMEOUT, ended).await;
    let (output, errors, status) = ended.map_err(|_| "no result within 10 minutes")?;

    let status = status.map_err(|error| error.to_string())?;
    if !status.success() {
        let end = String::from_utf8_lossy(&errors[errors.len().saturating_sub(400)..]);
        return Err(format!("{status}: {}", end.trim()));
    }
    Ok(output)
}

/// The passphrase can be in a variable of any name, so only known ones are passed on.
fn is_passed_on(variable: &str) -> bool {
    let variable = variable.to_ascii_uppercase();
    ["PATH", "HOME", "TMPDIR", "DOCKER_CONFIG"].contains(&variable.as_str())
        || ["TRIVY_", "GRYPE_", "SSL_CERT_", "XDG_"].iter().any(|start| variable.starts_with(start))
        || variable.ends_with("_PROXY")
}

/// Closes the pipe after [`MAX_OUTPUT`], which ends the scanner.
async fn read(pipe: Option<impl AsyncRead + Unpin>) -> Vec<u8> {
    let mut bytes = Vec::new();
    if let Some(pipe) = pipe {
        // What is missing then cannot be parsed.
        let _broken = pipe.take(MAX_OUTPUT).read_to_end(&mut bytes).await;
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_is_asked_of_the_same_database() {
        let asked = |line: &str| {
            let arguments: Vec<String> = line.split(' ').map(str::to_owned).collect();
            for_version(&arguments).map(|all| all.join(" "))
        };

        assert_eq!(
            asked("-q image --cache-dir /a --format json --config=b.yaml --quiet").unwrap(),
            "-q version --format json --cache-dir /a --config=b.yaml"
        );
        assert_eq!(asked("image --server https://trivy.example"), None);
        assert_eq!(asked("--from registry -o json"), None);
    }
}
