//! The loop of an agent: it asks the daemon for the desired state, lets the core decide, and
//! carries the actions out.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock, Mutex};

use serde_json::Value;
use verbund_agent_core::stored::Stock;
use verbund_agent_core::{
    Act, Clearing, Context, DataObject, Deletion, Desired, DesiredCopy, DesiredRole, Facts, Given,
    Membership, Object, ObjectKey, Owner, Question, Right, Scope, Scopes, Settings, WorkloadData,
    base, keys, manifest, pods, reconcile,
};
use verbund_identity::TrustDomain;
use verbund_keys::{InitOptions, KdfParameters, Passphrase, SiteKeys};
use verbund_machine::State;
use verbund_model::resource::{StoredReport, Usage};
use verbund_model::{Command, WorkloadName};

use super::application::OPERATORS;
use super::cluster::{CLAIM, Cluster, SECRET};
use super::log::{By, Log, Org, SITES, WORKLOAD};
use super::name;
use crate::agents::desired::Copies;
use crate::agents::secrets::SecretOpener;
use crate::enforced::Excluded;

/// A mistake of an agent that the checker must find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    DeletesAbsentClaims,
    DeletesAbsentWorkloads,
    DeletesAbsentSecrets,
    TakesAnyNamespace,
    ForgetsOrders,
    ShunsKeptData,
}

pub struct Agent {
    number: usize,
    pub cluster: Cluster,
    pub flaw: Option<Flaw>,
    /// The memory of its site's daemon.
    copies: Copies,
    /// The last desired state, with the state and the names from which it was computed.
    sent: Option<(State, BTreeSet<WorkloadName>, Desired)>,
    /// The owner's order to delete everything.
    order: Option<Clearing>,
    /// The copy and the cluster's version for which nothing was left to do.
    at_rest: Option<(Arc<DesiredCopy>, u64)>,
}

impl Clone for Agent {
    fn clone(&self) -> Self {
        let (cluster, order, at_rest) =
            (self.cluster.clone(), self.order.clone(), self.at_rest.clone());
        Self { cluster, order, at_rest, flaw: self.flaw, ..Self::new(self.number) }
    }
}

impl Agent {
    pub fn new(number: usize) -> Self {
        let (cluster, copies) = Default::default();
        Self { number, cluster, flaw: None, copies, sent: None, order: None, at_rest: None }
    }

    /// Restarts the agent and its daemon.
    pub fn restart(&mut self) {
        (self.copies, self.sent, self.order, self.at_rest) = Default::default();
    }

    fn desired(&mut self, log: &Log) -> Desired {
        let cluster = &log.state.cluster(&name(SITES[self.number])).unwrap().value;
        let known = self.cluster.namespace.iter().map(|_| name(WORKLOAD)).collect();
        let desired =
            self.copies.desired(&log.state, &Excluded::default(), cluster, &known, &OPENER);

        let sent = self.sent.replace((log.state.clone(), known.clone(), desired.clone()));
        if let Some((state, mut names, sent)) = sent.filter(|(_, names, _)| *names == known) {
            names.extend(sent.workloads.keys().cloned());
            let is_same = desired == Desired { index: desired.index, ..sent };
            assert!(
                is_same || log.state.has_news_for(&cluster.name, &names, &state),
                "the daemon would not have sent {desired:?}"
            );
        }
        desired
    }

    /// Checks the workload once. Returns false if that has changed nothing.
    pub fn run(&mut self, log: &mut Log) -> bool {
        let (desired, workload) = (self.desired(log), name(WORKLOAD));
        let copy = desired.workloads.get(&workload);
        self.order.take_if(|_| !copy.is_some_and(|copy| is_gone(copy)));
        let Some(copy) = copy else { return false };

        let before = (copy.clone(), self.cluster.version);
        if self.at_rest.as_ref() == Some(&before) {
            return false;
        }

        let order = self.order.clone();
        let context = Context {
            cluster: described(&desired),
            settings: &Settings::default(),
            images: None,
            mirror: None,
            rendered: None,
            database: None,
            order: order.as_ref(),
        };
        let right = Right::Held { generation: desired.lease.unwrap().generation };
        let given = Given {
            is_barred: false,
            right,
            quiet: u64::MAX,
            floor: 0,
            federation: Some(membership(log)),
            now: 0,
        };

        let index = log.state.applied().index;
        if self.misbehave(copy, &context, log) {
            for action in reconcile(&workload, Some(copy), &self.cluster.observe(), given, &context)
            {
                self.carry_out(action.act, log);
            }
        }
        self.cluster.control();

        let rests = (before.1, index) == (self.cluster.version, log.state.applied().index);
        self.at_rest = rests.then_some(before);
        !rests
    }

    fn carry_out(&mut self, act: Act, log: &mut Log) {
        let (by, cluster, workload) =
            (By::Agent(self.number), name(SITES[self.number]), name(WORKLOAD));

        match act {
            Act::EnsureNamespace { objects }
            | Act::ForbidPods { objects }
            | Act::CutTraffic { objects } => objects.iter().for_each(|object| self.apply(object)),
            Act::Apply { object } | Act::MarkStopped { object } => self.apply(&object),
            Act::Prune { objects } => self.delete(objects),
            Act::DeletePods { .. } => self.cluster.stop_pods(|_| true),
            Act::StopPods { pods, .. } | Act::RestartPods { pods, .. } => {
                self.cluster.stop_pods(|pod| pods.contains(pod));
            }
            Act::SignReceipt { epoch } => {
                log.submit(by, Command::Receipt { cluster, workload, epoch }).unwrap();
            }
            Act::ReportStored { objects } => {
                log.submit(
                    by,
                    Command::ReportStored(StoredReport {
                        cluster,
                        workload,
                        objects,
                        retained: Vec::new(),
                    }),
                )
                .unwrap();
            }
            other => assert!(other.is_report(), "the model cannot carry out {other:?}"),
        }
    }

    fn apply(&mut self, object: &Object) {
        if self.cluster.apply(object).is_err() && pods::may_be_made_anew(object) {
            self.delete(Deletion::to_replace(object));
        }
    }

    fn delete(&mut self, deletions: impl IntoIterator<Item = Deletion>) {
        deletions.into_iter().for_each(|deletion| self.cluster.delete(deletion.key()));
    }

    /// Lists the kept data here, and orders its deletion, as `delete data` does. Returns the claims
    /// that the user has seen in the list, or `None` if there is no such data or the order is refused.
    pub fn clear(&mut self, org: Org, log: &Log) -> Option<Vec<String>> {
        let (desired, workload) = (self.desired(log), name(WORKLOAD));
        let copy = desired.workloads.get(&workload)?;
        let facts = Facts::read(self.cluster.namespace.as_ref()?);
        if facts.owner(copy, Some(membership(log))) != Owner::Copy {
            return None;
        }

        let observed = self.cluster.observe();
        let stock = Stock::of(copy, &observed, described(&desired))?;
        let claims: Vec<Value> =
            self.cluster.all(CLAIM).map(|(_, live)| Value::clone(live)).collect();
        let mut kept = WorkloadData::of(&workload, &observed, &claims)?.with_usage(&stock).objects;
        kept.retain(|one| one.usage == Some(Usage::Kept));

        let epoch = log.state.placement(&workload).map_or(0, |held| held.value.epoch);
        let mut order = Clearing::of_everything(workload, desired.cluster.clone(), epoch);
        if !is_gone(copy) {
            order.objects = kept.iter().map(DataObject::id).collect();
        }

        let (question, mut recorded) = (Question::Clear(order.clone()), log.clone());
        if log.state.format() >= verbund_machine::RECORDED_CLEARINGS {
            assert!(log.authorise(org, self.number, &question).is_err(), "the log lacks the order");
            recorded.submit(By::User(org), Command::DeleteData(order.clone())).ok()?;
        }
        recorded.authorise(org, self.number, &question).ok()?;

        if self.flaw != Some(Flaw::ForgetsOrders) {
            self.delete(stock.deletions(&order).unwrap());
            (self.order, self.at_rest) = (order.objects.is_empty().then_some(order), None);
        }
        Some(kept.into_iter().filter(|one| one.kind == CLAIM).map(|one| one.name).collect())
    }

    /// Makes the agent's mistake, if it has one. Returns false if it does nothing else.
    fn misbehave(&mut self, copy: &DesiredCopy, context: &Context<'_>, log: &Log) -> bool {
        let is_active = copy.role == DesiredRole::Active;
        let mut delete_absent = |kind: &str| {
            let wanted = keys(copy, context);
            let applied = self.cluster.all(kind).filter(|(key, _)| !key.name.starts_with("data-"));
            let absent = applied.map(|(key, _)| key.clone()).find(|key| !wanted.contains(key));
            absent.iter().for_each(|key| self.cluster.delete(key));
        };

        match self.flaw {
            Some(Flaw::DeletesAbsentClaims) if is_active => delete_absent(CLAIM),
            Some(Flaw::DeletesAbsentSecrets) => delete_absent(SECRET),
            Some(Flaw::DeletesAbsentWorkloads) if log.workload().is_none() => {
                self.cluster.delete(&base::namespace_key(WORKLOAD));
            }
            Some(Flaw::TakesAnyNamespace) if is_active => {
                let facts = self.cluster.namespace.as_deref().map(Facts::read);
                if facts
                    .is_some_and(|facts| facts.owner(copy, Some(membership(log))) != Owner::Copy)
                {
                    self.apply(&base::namespace(&Facts::of(copy)));
                }
            }
            Some(Flaw::ShunsKeptData) if is_active => {
                return !self.cluster.pods.is_empty() || self.cluster.all(CLAIM).next().is_none();
            }
            _ => {}
        }
        true
    }
}

fn is_gone(copy: &DesiredCopy) -> bool {
    matches!(copy.role, DesiredRole::Gone { .. })
}

fn membership(log: &Log) -> Membership {
    let federation = &log.state.federation().value;
    Membership { federation: federation.id, generation: federation.generation }
}

fn described(desired: &Desired) -> manifest::Cluster<'_> {
    manifest::Cluster { name: &desired.cluster, listed: &desired.cluster_kinds, scopes: scopes() }
}

/// Returns the kinds that each cluster knows.
pub fn scopes() -> &'static Scopes {
    static SCOPES: LazyLock<Scopes> = LazyLock::new(|| {
        let kinds = [
            ("v1", CLAIM),
            ("v1", SECRET),
            ("apps/v1", "Deployment"),
            ("apps/v1", "StatefulSet"),
            (OPERATORS, "Cache"),
            (OPERATORS, "Database"),
        ];
        kinds
            .map(|(api, kind)| (ObjectKey::new(api, kind, None, "").kind, Scope::Namespaced))
            .into()
    });
    &SCOPES
}

/// The daemon needs keys of its site, although nothing here is sealed.
static OPENER: LazyLock<SecretOpener> = LazyLock::new(|| {
    let directory = tempfile::tempdir().unwrap();
    let (path, passphrase) = (directory.path().join("keys"), Passphrase::new("model").unwrap());
    let domain = TrustDomain { site: name(SITES[0]), federation: name("dvc") };
    let kdf = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
    let options = InitOptions { kdf, ..InitOptions::default() };

    SiteKeys::init(&path, &domain, &passphrase, &options, time::OffsetDateTime::now_utc()).unwrap();
    let keys = SiteKeys::open(&path, &passphrase).unwrap();
    SecretOpener::new(Arc::new(Mutex::new(keys)), domain.site)
});
