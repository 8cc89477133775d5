//! What a measurement needs from the state, and the rules that the node evaluates itself.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;
use std::time::Instant;

use serde_json::{Value, json};
use verbund_machine::State;
use verbund_machine::planner::is_in_force;
use verbund_model::instant::rfc3339;
use verbund_model::local::day_at;
use verbund_model::resource::{
    Cluster, Evidence, EvidenceKind, EvidenceSubject, ExceptionSubject, Millis, Policy,
};
use verbund_model::view::Kind;
use verbund_model::{Document, PolicyName, WorkloadName};
use verbund_node::{Clock as _, SystemClock};
use verbund_rules::{
    CLUSTER, EVIDENCE, Excepted, Excuses, IMAGE, Image, Measurement, MeasurementOrder, Problem,
    Report, Rule, Rules, Run, SITE, Scan, Tallies, Tally, TrustedKey, Vulnerable,
};

/// Ids of vulnerabilities that a report names for an image.
const NAMED_IDS: usize = 10;
/// The greatest ages of a scan and of its database that the default rules accept.
const SCAN_AGE: Millis = 2 * DAY;
const DATABASE_AGE: Millis = 7 * DAY;
const DAY: Millis = 24 * 60 * 60 * 1000;

pub struct Inputs {
    state: Arc<State>,
    pub subject: EvidenceSubject,
    pub now: Millis,
    rules: Arc<Rules>,
    trial: Option<Document>,
}

impl Inputs {
    pub fn new(state: Arc<State>, subject: EvidenceSubject, rules: Arc<Rules>) -> Self {
        Self { state, subject, now: SystemClock.now(), rules, trial: None }
    }

    /// Replaces the rules in force.
    pub fn try_instead(&mut self, document: &Document) {
        let policy =
            PolicyName::new("trial").map(|name| Policy { name, document: document.clone() });
        (self.rules, self.trial) = (Arc::new(Rules::of(&policy)), Some(document.clone()));
    }

    pub const fn is_trial(&self) -> bool {
        self.trial.is_some()
    }

    /// Returns a hash of `seed` and of everything in the state that should cause a new measurement at
    /// once. That includes the start of an agent, which may have been updated. Agents report their
    /// capacity all the time, so that is left out.
    pub fn fingerprint(&self, seed: u64) -> u64 {
        let lasting = |cluster: &Cluster| {
            let seen = cluster.observation.as_ref().map(|seen| (seen.kubernetes, seen.ready));
            json!([cluster.name, cluster.spec, cluster.standing, cluster.incarnation, seen])
        };
        let subject = match &self.subject {
            EvidenceSubject::Cluster(name) => {
                json!(self.state.cluster(name).map(|one| lasting(&one.value)))
            }
            EvidenceSubject::Site(name) => {
                let clusters =
                    self.state.clusters_of(name).filter_map(|one| self.state.cluster(&one));
                let clusters: Vec<Value> = clusters.map(|one| lasting(&one.value)).collect();
                json!([self.state.site(name).map(|site| site.version), clusters])
            }
        };

        let policies: Vec<u64> = self.state.policies().map(|policy| policy.version).collect();
        let all =
            json!([subject, policies, self.valid_evidence(), self.excuses(), day_at(self.now)]);
        let mut hasher = DefaultHasher::new();
        (all.to_string(), &self.trial, seed).hash(&mut hasher);
        hasher.finish()
    }

    pub fn order(&self, run: u64, keys: Vec<TrustedKey>) -> MeasurementOrder {
        let (rules, cluster) =
            (self.rules.about(false), self.shown(Kind::Cluster, self.subject.name()));
        MeasurementOrder {
            run,
            now: self.now,
            rules,
            cluster,
            evidence: self.shown_evidence(),
            keys,
            workloads: self.charged(),
        }
    }

    /// Returns the workloads on the cluster.
    fn workloads(&self) -> Vec<WorkloadName> {
        match &self.subject {
            EvidenceSubject::Cluster(name) => self.state.workloads_on(name).collect(),
            EvidenceSubject::Site(_) => Vec::new(),
        }
    }

    /// Returns the workloads whose objects do not count against the cluster. A trial has none, so
    /// that its author sees what the rule finds.
    fn charged(&self) -> BTreeSet<String> {
        self.workloads().iter().filter(|_| !self.is_trial()).map(ToString::to_string).collect()
    }

    /// Returns the measurement of an agent that cannot measure.
    pub fn failed(&self, problem: Problem) -> Measurement {
        let ids = self.rules.rules.iter().map(|rule| rule.id.clone());
        let tallies = ids.map(|id| (id, Tally::failed(problem.clone()))).collect();
        Measurement { began: self.now, tallies, images: Err(problem) }
    }

    pub fn report_of_site(&self) -> Report {
        let rules = self.rules.about(true);
        let mut run = self.run(&rules, Value::Null);
        run.add(SITE, self.shown(Kind::Site, self.subject.name()));
        if let EvidenceSubject::Site(site) = &self.subject {
            for cluster in self.state.clusters_of(site) {
                run.add(CLUSTER, self.shown(Kind::Cluster, cluster.as_str()));
            }
        }
        self.report(self.now, &rules, run.finish())
    }

    /// Adds the rules about images to the agent's measurement.
    pub fn report_of_cluster(
        &self,
        measurement: Measurement,
        scans: &BTreeMap<String, Scan>,
    ) -> Report {
        let Measurement { began, mut tallies, images } = measurement;
        let rules = self.rules.about(false);
        let of_images: Vec<Rule> =
            rules.iter().filter(|rule| rule.applies_to == IMAGE).cloned().collect();

        let mut run = self.run(&of_images, self.shown(Kind::Cluster, self.subject.name()));
        // Without any good scan, the fault is the site's.
        if scans.values().any(|scan| is_current(scan, self.now)) {
            run.set_workloads(self.charged());
        }

        let images = images.inspect_err(|problem| run.fail(IMAGE, problem)).unwrap_or_default();
        let mut vulnerable = Vec::new();
        for image in images {
            let scan = image.pinned().and_then(|name| scans.get(&name));
            run.set_system(&image.namespace, image.is_system);
            run.add(IMAGE, image.object(scan));
            vulnerable.extend(scan.and_then(|scan| findings(image, scan)));
        }
        tallies.extend(run.finish());

        Report { vulnerable, ..self.report(began.min(self.now), &rules, tallies) }
    }

    fn run(&self, rules: &[Rule], cluster: Value) -> Run {
        let began = Instant::now();
        let mut run = Run::new(rules, cluster, self.now, Arc::new(move || began.elapsed()));
        self.shown_evidence().into_iter().for_each(|one| run.add(EVIDENCE, one));
        run
    }

    fn report(&self, measured: Millis, rules: &[Rule], tallies: Tallies) -> Report {
        let report = Report::new(self.subject.clone(), measured, rules, tallies, &self.excuses());
        Report { unusable: self.rules.unusable.clone(), ..report }
    }

    /// Returns a resource as the API does.
    fn shown(&self, kind: Kind, name: &str) -> Value {
        json!(self.state.get(kind, name))
    }

    fn shown_evidence(&self) -> Vec<Value> {
        let all = self.valid_evidence().into_iter();
        all.map(|one| self.shown(Kind::Evidence, one.name.as_str())).collect()
    }

    /// Returns the subject, and for a cluster also its site.
    fn places(&self) -> Vec<EvidenceSubject> {
        let site = match &self.subject {
            EvidenceSubject::Cluster(name) => {
                self.state.cluster(name).map(|one| one.value.site.clone())
            }
            EvidenceSubject::Site(_) => None,
        };
        [self.subject.clone()].into_iter().chain(site.map(EvidenceSubject::Site)).collect()
    }

    fn evidence(&self) -> Vec<&Evidence> {
        let all = self.places().into_iter().flat_map(|place| self.state.evidence_of(&place));
        all.filter(|one| !one.kind.is_measured()).collect()
    }

    fn valid_evidence(&self) -> Vec<&Evidence> {
        let is_valid =
            |one: &&Evidence| one.valid_until > self.now && !self.state.is_rejected(&one.name);
        self.evidence().into_iter().filter(is_valid).collect()
    }

    fn excuses(&self) -> Excuses {
        let (mut excuses, evidence) = (Excuses::default(), self.evidence());

        for rule in self.rules.rules.iter().filter(|rule| rule.document) {
            let documents: Vec<_> =
                evidence.iter().filter(|one| is_document_of(one, rule)).collect();
            // Otherwise the operator could register a rejected document again.
            let is_rejected = documents.iter().any(|one| self.state.is_rejected(&one.name));
            let valid = documents.iter().find(|one| !is_rejected && one.valid_until > self.now);
            excuses.documents.extend(valid.map(|one| (rule.id.clone(), one.name.clone())));
        }

        let places = self.places().into_iter().map(ExceptionSubject::Place);
        for one in places.flat_map(|place| self.state.exceptions_of(&place)) {
            if is_in_force(one, self.now) {
                excuses.exceptions.insert(one.rule.clone(), Excepted::from(one));
            }
        }

        for workload in self.workloads() {
            let own = self.state.exceptions_of(&ExceptionSubject::Workload(workload.clone()));
            for one in own.into_iter().filter(|one| is_in_force(one, self.now)) {
                let granted = excuses.of_workloads.entry(one.rule.clone()).or_default();
                granted.insert(workload.to_string(), Excepted::from(one));
            }
        }
        excuses
    }
}

fn is_current(scan: &Scan, now: Millis) -> bool {
    let oldest = rfc3339(now.saturating_sub(DATABASE_AGE));
    now.abs_diff(scan.time) < SCAN_AGE && scan.database.as_ref().is_some_and(|date| *date > oldest)
}

/// A document is named `ID-NAME`. More may follow, because any site can take that name.
fn is_document_of(evidence: &Evidence, rule: &Rule) -> bool {
    let usual = format!("{}-{}", rule.id, evidence.subject.name());
    let rest = evidence.name.as_str().strip_prefix(&usual);
    evidence.kind == EvidenceKind::Document
        && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
}

fn findings(image: Image, scan: &Scan) -> Option<Vulnerable> {
    let Image { namespace, reference: image, .. } = image;
    let ids = scan.critical_ids.iter().rev().take(NAMED_IDS).cloned().collect();
    (scan.critical > 0).then_some(Vulnerable { namespace, image, critical: scan.critical, ids })
}
