//! Measures this site and its clusters against the federation's rules, and records the results as
//! evidence.
//!
//! A cluster is measured by the node to which its agent is connected. The site is measured by each
//! of its nodes. Nothing here waits in the replicated state: after a restart, everything is measured
//! again, and evidence that nobody renews ends by itself.

mod incidents;
mod inputs;
mod scanner;
mod store;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::future::join_all;
use verbund_agent_link::{QueryError, Questions};
use verbund_api::status::Notice;
use verbund_api::wire::ReportQuery;
use verbund_config::Config;
use verbund_identity::sha256;
use verbund_machine::{MIN_FORMAT, State};
use verbund_model::resource::{Der, Evidence, EvidenceSubject, Millis, Policy};
use verbund_model::{Command, EvidenceName, SiteName, WorkloadName};
use verbund_node::{Clock as _, NodeHandle, SystemClock};
use verbund_rules::{Problem, Report, Rules, TrustedKey};
use verbund_texts::t;

use self::inputs::Inputs;
use self::scanner::Scanner;
use self::store::Store;
use crate::author::NodeAuthor;
use crate::notice::notice;
use crate::prometheus::Page;
use crate::start::{Started, waiting};

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Evidence for seven days is renewed each day, and measured each hour.
const RENEWALS: u64 = 7;
const MEASUREMENTS: u64 = 7 * 24;

/// Clones share the same state.
#[derive(Clone)]
pub struct Measurer(Arc<Inner>);

struct Inner {
    node: NodeHandle,
    site: SiteName,
    questions: Questions,
    author: Arc<NodeAuthor>,
    /// Validity of the evidence.
    valid: Millis,
    keys: Vec<TrustedKey>,
    store: Store,
    scanner: Scanner,
    /// The rules, and the versions of the policies from which they were read.
    rules: Mutex<(Vec<u64>, Arc<Rules>)>,
    /// The numbers of the measurements that agents are working on.
    runs: Mutex<BTreeMap<EvidenceSubject, u64>>,
    latest: Mutex<BTreeMap<EvidenceSubject, Latest>>,
}

/// The last measurement of a subject by this process.
#[derive(Clone)]
struct Latest {
    report: Arc<Report>,
    json: Arc<str>,
    /// See [`Inputs::fingerprint`].
    fingerprint: u64,
    /// Since when rules prevent the evidence.
    broken_since: Option<Millis>,
    /// The workloads that break a binding rule, each with the first measurement that found so.
    breaking: BTreeMap<String, Millis>,
    /// The workloads that have had an open incident since this measurement.
    told: BTreeSet<WorkloadName>,
    /// The last failure to store the report or to write its evidence, and its time.
    failure: Option<(Millis, String)>,
}

impl Measurer {
    pub fn new(
        started: &Started,
        config: &Config,
        questions: Questions,
        author: Arc<NodeAuthor>,
        keys: Vec<(String, Vec<u8>)>,
    ) -> Self {
        let (folder, valid) = (config.data_dir.join("reports"), config.evidence_seconds * 1000);
        Self(Arc::new(Inner {
            node: started.node.clone(),
            site: started.enrolment.site.clone(),
            questions,
            author,
            valid,
            keys: keys.into_iter().map(|(name, key)| TrustedKey { name, key: Der(key) }).collect(),
            scanner: Scanner::new(config.scanner.clone(), &folder, valid),
            store: Store::new(folder),
            rules: Mutex::default(),
            runs: Mutex::default(),
            latest: Mutex::default(),
        }))
    }

    /// Measures what is due, scans images, renews evidence, and tells workloads. Never returns.
    pub async fn run(self) {
        // The log would refuse the results.
        while self.0.node.read_stale().0.format() < MIN_FORMAT {
            tokio::time::sleep(POLL_INTERVAL).await;
        }

        let measuring = async {
            loop {
                tokio::time::sleep(POLL_INTERVAL).await;
                let subjects = self.subjects(&self.0.node.read_stale().0);
                lock(&self.0.latest).retain(|subject, _| subjects.contains(subject));
                lock(&self.0.runs).retain(|subject, _| subjects.contains(subject));
                self.0.scanner.retain(&subjects);
                join_all(subjects.iter().map(|subject| self.keep_current(subject))).await;
            }
        };
        let scanning = self.0.scanner.run(&self.0.node, &self.0.author);
        tokio::join!(measuring, scanning, self.keep_incidents_current());
    }

    /// Returns the stored report that a user asks for. `None` if there is none yet.
    pub fn stored(&self, query: &ReportQuery) -> std::io::Result<Option<String>> {
        waiting(|| self.0.store.read(&query.subject, query.until.unwrap_or(Millis::MAX)))
    }

    /// Returns the report of the run or trial that a user asks for. `None` if there is none yet.
    pub async fn answer(&self, query: &ReportQuery) -> Result<Option<String>, QueryError> {
        let ReportQuery { subject, run, trial, .. } = query;
        let state = self.0.node.read_stale().0;
        let mut inputs = Inputs::new(state.clone(), subject.clone(), self.rules(&state));
        if let Some(trial) = trial {
            waiting(|| inputs.try_instead(trial));
        }

        let run = u64::from(run.unwrap_or_default());
        let report = self.measure(&inputs, run).await?;
        Ok(report.map(|mut report| match trial {
            Some(_) => report.json(),
            None => self.record(&inputs, report),
        }))
    }

    /// Returns the site, and the clusters whose agents are connected here. Without rules, nothing is
    /// measured, unless the federation demands the evidence: deleting wrong rules must bring it back.
    fn subjects(&self, state: &State) -> Vec<EvidenceSubject> {
        let minimum = state.policies().find(|held| held.value.name.as_str() == Policy::MINIMUM);
        if self.rules(state).is_empty()
            && minimum.is_none_or(|held| held.value.demanded().is_empty())
        {
            return Vec::new();
        }
        let clusters = state.clusters_of(&self.0.site).filter(|name| {
            let is_observed =
                state.cluster(name).is_some_and(|one| one.value.observation.is_some());
            is_observed && self.0.questions.is_connected(name)
        });
        let site = EvidenceSubject::Site(self.0.site.clone());
        clusters.map(EvidenceSubject::Cluster).chain([site]).collect()
    }

    fn rules(&self, state: &State) -> Arc<Rules> {
        let versions = state.policies().map(|held| held.version);
        let (versions, mut known) = (versions.collect::<Vec<_>>(), lock(&self.0.rules));
        if known.0 != versions {
            let rules = waiting(|| Rules::of(state.policies().map(|held| &held.value)));
            *known = (versions, Arc::new(rules));
        }
        Arc::clone(&known.1)
    }

    async fn keep_current(&self, subject: &EvidenceSubject) {
        let state = self.0.node.read_stale().0;
        let inputs = Inputs::new(state.clone(), subject.clone(), self.rules(&state));
        let (now, interval) = (SystemClock.now(), self.0.valid / MEASUREMENTS);

        let last =
            lock(&self.0.latest).get(subject).map(|one| (one.report.measured, one.fingerprint));
        let is_current = last.is_some_and(|(measured, fingerprint)| {
            now.abs_diff(measured) < interval && fingerprint == self.fingerprint(&inputs)
        });
        if !is_current {
            let run = *lock(&self.0.runs).entry(subject.clone()).or_insert_with(rand::random);
            match self.measure(&inputs, run).await {
                Ok(Some(report)) => drop(self.record(&inputs, report)),
                Ok(None) => {}
                Err(error) => tracing::debug!(%error, "cannot measure a cluster; retrying"),
            }
        }

        let latest = lock(&self.0.latest).get(subject).cloned();
        let is_due = |latest: &Latest| {
            let pause = interval.min(60_000);
            latest.failure.as_ref().is_none_or(|(time, _)| now.abs_diff(*time) > pause)
        };
        if let Some(latest) = latest.filter(is_due) {
            let failure = self.attest(&state, &latest).await.err().map(|why| (now, why));
            if let Some((_, error)) = &failure {
                tracing::warn!(%subject, error, "cannot write the evidence of a measurement; retrying");
            }
            lock(&self.0.latest).entry(subject.clone()).and_modify(|one| one.failure = failure);
        }
    }

    fn fingerprint(&self, inputs: &Inputs) -> u64 {
        inputs.fingerprint(self.0.scanner.version())
    }

    /// Returns `None` while the agent measures. Calls with the same inputs and `run` belong to one
    /// measurement.
    async fn measure(&self, inputs: &Inputs, run: u64) -> Result<Option<Report>, QueryError> {
        let EvidenceSubject::Cluster(cluster) = &inputs.subject else {
            return Ok(Some(waiting(|| inputs.report_of_site())));
        };

        let order = inputs.order(inputs.fingerprint(run), self.0.keys.clone());
        let measurement = match self.0.questions.measure(cluster, order).await {
            Ok(Some(measurement)) => measurement,
            Ok(None) => return Ok(None),
            Err(QueryError::Older(_)) => inputs.failed(Problem::OlderAgent),
            Err(QueryError::Failed { reason, .. }) => {
                inputs.failed(Problem::Failed(reason.chars().take(200).collect()))
            }
            Err(error) => return Err(error),
        };

        if let Ok(images) = &measurement.images
            && !inputs.is_trial()
        {
            self.0.scanner.want(cluster, images);
        }
        Ok(Some(waiting(|| inputs.report_of_cluster(measurement, &self.0.scanner.results()))))
    }

    /// Makes a report the latest one, and returns its text.
    fn record(&self, inputs: &Inputs, mut report: Report) -> String {
        // The text may leave some out.
        let workloads: Vec<String> = report.breaking_workloads().map(str::to_owned).collect();
        let (json, subject) = (report.json(), inputs.subject.clone());
        let failure = waiting(|| self.0.store.write(&report, &json)).err();
        let failure = failure.map(|error| (inputs.now, error.to_string()));

        lock(&self.0.runs).remove(&subject);
        let mut latest = lock(&self.0.latest);
        let since = latest.get(&subject).and_then(|before| before.broken_since);
        let broken_since = (report.obstacles() > 0).then(|| since.unwrap_or(report.measured));
        let breaking = workloads.into_iter().map(|workload| {
            let since = latest.get(&subject).and_then(|before| before.breaking.get(&workload));
            (workload, since.copied().unwrap_or(report.measured))
        });
        let breaking = breaking.collect();

        let (report, fingerprint) = (Arc::new(report), self.fingerprint(inputs));
        let (text, told) = (json.as_str().into(), BTreeSet::new());
        latest.insert(
            subject,
            Latest { report, json: text, fingerprint, broken_since, breaking, told, failure },
        );
        json
    }

    /// Writes or renews the evidence, if the report allows that and it is due. After a failure, it
    /// first stores the report again.
    async fn attest(&self, state: &State, latest: &Latest) -> Result<(), String> {
        let Latest { report, json, failure, .. } = latest;
        if failure.is_some() {
            waiting(|| self.0.store.write(report, json)).map_err(|error| error.to_string())?;
        }

        let (subject, valid_until) = (report.subject.clone(), report.measured + self.0.valid);
        let kind = subject.measured_kind();
        let old = state.evidence_of(&subject).into_iter().find(|evidence| evidence.kind == kind);
        // Evidence is never shortened. Otherwise nodes with different settings would take turns.
        let is_fresh = |old: &Evidence| valid_until < old.valid_until + self.0.valid / RENEWALS;
        if report.obstacles() > 0 || old.is_some_and(is_fresh) {
            return Ok(());
        }

        // Any site can register evidence with the usual name.
        let document = sha256(json.as_bytes());
        let usual = format!("{kind}-{}", subject.name());
        let names = [usual.clone(), format!("{usual}-{}", &document.to_string()[..8])];
        let mut names = names.into_iter().filter_map(|name| EvidenceName::new(name).ok());
        let free = names.find(|name| state.evidence_named(name).is_none());
        let name = old.map(|old| old.name.clone()).or(free).ok_or("no name is free")?;

        waiting(|| self.0.store.keep(report, json)).map_err(|error| error.to_string())?;
        let issuer = format!("Verbund, site {}", self.0.site);
        let evidence = Evidence { name, subject, kind, issuer, document, valid_until };
        let submitted = self.0.author.submit(Command::ApplyEvidence { evidence }).await;
        submitted.map(drop).map_err(|error| error.to_string())
    }

    /// Warns of subjects whose evidence this node does not renew.
    pub fn warnings(&self) -> Vec<Notice> {
        let mut all = Vec::new();
        for (subject, latest) in &*lock(&self.0.latest) {
            let about = subject.to_string().replace('/', " ");
            if let Some(since) = latest.broken_since {
                all.push(notice("rules-broken", since, Some(about.clone()), || {
                    let (count, command) =
                        (latest.report.obstacles(), format!("verbund check --{about}"));
                    if let Some((policy, _)) = latest.report.unusable.first() {
                        let policy = policy.as_str();
                        return t!("notice-rules-blocked", policy = policy, command = command);
                    }
                    t!(
                        "notice-rules-broken",
                        name = subject.name(),
                        count = count,
                        command = command
                    )
                }));
            }
            if let Some((since, why)) = &latest.failure {
                all.push(notice("rules-not-recorded", *since, Some(about), || {
                    t!("notice-rules-not-recorded", name = subject.name(), reason = why.as_str())
                }));
            }
        }
        all
    }

    pub fn metrics(&self, page: &mut Page) {
        let latest = lock(&self.0.latest);
        page.gauges(
            "verbund_rules_broken",
            "Binding rules that a cluster or this site breaks, or that are not measurable. Above 0, its evidence is not \
             renewed: see verbund check --cluster or --site.",
            latest.iter().map(|(subject, one)| (vec![("subject", subject.to_string())], one.report.obstacles() as u64)),
        );
    }
}

/// A panic while a lock was held leaves a consistent value.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
