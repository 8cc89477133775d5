//! An agent without a federation. It carries out the decisions of the agent's core with the driver.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use serde_json::Value;
use verbund_agent_core::{
    Act, Clearing, Cluster, Context, DesiredCopy, DesiredRole, Driver as _, Given, MirrorNeeds,
    Object, ObservedCopy, Right, Scopes, Settings, keys, reconcile,
};
use verbund_agent_kube::{Connection, KubeDriver, Options, connect};
use verbund_model::resource::{Amounts, ApiKind, CopyPhase, Mode};
use verbund_model::{ClusterName, Document, OrgName, WorkloadName};
use verbund_testbed::{Site, WAIT_TIMEOUT};

/// The lease generation that this agent holds.
pub const GENERATION: u64 = 3;

pub struct Agent {
    pub driver: KubeDriver,
    pub kubeconfig: PathBuf,
    cluster: ClusterName,
    listed: BTreeSet<ApiKind>,
    settings: Settings,
    _folder: tempfile::TempDir,
}

/// The result of one check.
pub struct Turn {
    pub phase: Option<CopyPhase>,
    pub receipt: bool,
    pub acts: usize,
    pub observed: Arc<ObservedCopy>,
}

impl Agent {
    pub async fn start(site: &Site) -> Result<Self> {
        Self::with(site, Settings::default()).await
    }

    pub async fn with(site: &Site, settings: Settings) -> Result<Self> {
        Self::with_driver(site, settings, Options::default()).await
    }

    pub async fn with_driver(site: &Site, settings: Settings, options: Options) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let kubeconfig = crate::kubeconfig(site, folder.path()).await?;
        let connection =
            Connection { kubeconfig: Some(kubeconfig.clone()), ..Connection::default() };
        let driver = KubeDriver::start(connect(&connection).await?, options);
        let definitions = ApiKind {
            group: "apiextensions.k8s.io".into(),
            version: "v1".into(),
            kind: "CustomResourceDefinition".into(),
        };
        Ok(Self {
            driver,
            kubeconfig,
            cluster: ClusterName::new(site.name())?,
            listed: BTreeSet::from([definitions]),
            settings,
            _folder: folder,
        })
    }

    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Calls `render` with the context of this cluster.
    pub async fn with_context<T>(&self, render: impl FnOnce(&Context<'_>) -> T) -> Result<T> {
        let scopes = self.driver.measure().await?.scopes;
        Ok(render(&self.context(&scopes)))
    }

    const fn context<'a>(&'a self, scopes: &'a Scopes) -> Context<'a> {
        let Self { cluster: name, listed, settings, .. } = self;
        Context {
            cluster: Cluster { name, listed, scopes },
            settings,
            images: None,
            mirror: None,
            rendered: None,
            database: None,
            order: None,
        }
    }

    /// Returns the observed state of a workload.
    pub async fn observe(&self, copy: &DesiredCopy) -> Result<Arc<ObservedCopy>> {
        let keys = self.with_context(|context| keys(copy, context)).await?;
        let observed = self.driver.observe(&[(copy.workload.clone(), keys)].into()).await?;
        observed.get(&copy.workload).cloned().context("the answer lacks the workload")
    }

    /// Checks a workload once, and acts.
    pub async fn turn(&self, copy: &DesiredCopy, quiet: u64) -> Result<Turn> {
        let scopes = self.driver.measure().await?.scopes;
        let context = self.context(&scopes);
        let observed = self.observe(copy).await?;
        let needs = MirrorNeeds::of(copy, &observed, context.cluster, self.driver.has_mirror());
        let answers = self.driver.mirrored(&copy.workload, &needs.questions());
        let mirror = needs.answered(&answers);
        // These tests delete a workload together with its data.
        let order =
            Clearing::of_everything(copy.workload.clone(), self.cluster.clone(), copy.epoch);
        let order = (copy.role == DesiredRole::Gone { deleted: true }).then_some(&order);
        let context = Context { mirror: Some(&mirror), order, ..context };

        let given = Given {
            is_barred: false,
            now: 0,
            right: Right::Held { generation: GENERATION },
            quiet,
            floor: 0,
            federation: None,
        };
        let mut turn =
            Turn { phase: None, receipt: false, acts: 0, observed: Arc::clone(&observed) };
        for action in reconcile(&copy.workload, Some(copy), &observed, given, &context) {
            match action.act {
                Act::Report { phase, .. } => turn.phase = Some(phase),
                Act::SignReceipt { .. } => turn.receipt = true,
                act => {
                    turn.acts += 1;
                    self.carry_out(&copy.workload, act).await?;
                }
            }
        }
        Ok(turn)
    }

    async fn carry_out(&self, workload: &WorkloadName, act: Act) -> Result<()> {
        let objects: Vec<Arc<Object>> = match act {
            Act::EnsureNamespace { objects }
            | Act::ForbidPods { objects }
            | Act::CutTraffic { objects } => objects,
            Act::Apply { object } | Act::MarkStopped { object } => vec![object],
            Act::Prune { objects } => {
                for deletion in objects {
                    self.driver.delete(workload, &deletion).await?;
                }
                return Ok(());
            }
            Act::DeletePods { grace } => {
                return Ok(self.driver.delete_pods(workload, grace).await?);
            }
            Act::StopPods { pods, grace } | Act::RestartPods { pods, grace } => {
                return Ok(self.driver.restart_pods(workload, &pods, grace).await?);
            }
            _ => return Ok(()),
        };

        for object in objects {
            self.driver.apply(workload, &object).await?;
        }
        Ok(())
    }

    /// Checks a workload whenever the driver reports a change, until `is_it` accepts the result.
    pub async fn until(
        &self,
        copy: &DesiredCopy,
        what: &str,
        is_it: impl Fn(&Turn) -> bool,
    ) -> Result<Turn> {
        let begun = Instant::now();
        let mut quiet_since: Option<Instant> = None;
        let mut last = String::new();

        while begun.elapsed() < WAIT_TIMEOUT {
            let quiet = quiet_since
                .map_or(0, |at| u64::try_from(at.elapsed().as_millis()).unwrap_or(u64::MAX));
            match self.turn(copy, quiet).await {
                Ok(turn) => {
                    if is_it(&turn) {
                        println!("  {what}: {:.1} s", begun.elapsed().as_secs_f64());
                        return Ok(turn);
                    }
                    quiet_since = if verbund_agent_core::reconcile::is_quiet(&turn.observed) {
                        quiet_since.or(Some(Instant::now()))
                    } else {
                        None
                    };
                    last = format!("{:?}", turn.phase);
                }
                // Others change objects at the same time. The agent just checks again.
                Err(error) => last = format!("{error:#}"),
            }

            // The driver reports when to check again. The limit is for tests that wait for
            // something else.
            let _changed =
                tokio::time::timeout(Duration::from_millis(500), self.driver.changed()).await;
        }

        bail!("{what}: not within {WAIT_TIMEOUT:?}; last: {last}")
    }

    /// Waits until the copy is ready and nothing remains to be done.
    pub async fn ready(&self, copy: &DesiredCopy) -> Result<Turn> {
        let what = format!("{} ready", copy.workload);
        self.until(copy, &what, |turn| turn.phase == Some(CopyPhase::Ready) && turn.acts == 0).await
    }

    /// Removes a workload and everything that belongs to it.
    pub async fn remove(&self, copy: &DesiredCopy) -> Result<()> {
        let gone = DesiredCopy { role: DesiredRole::Gone { deleted: true }, ..copy.clone() };
        let is_gone = |turn: &Turn| {
            turn.observed.namespace == verbund_agent_core::NamespaceState::Absent
                && turn.observed.objects.is_empty()
        };
        self.until(&gone, &format!("{} gone", copy.workload), is_gone).await.map(drop)
    }
}

/// Returns the documents of a manifest.
pub fn documents(manifest: &str) -> Result<Vec<Value>> {
    let documents = serde_saphyr::from_multiple::<Value>(manifest)
        .map_err(|error| anyhow::anyhow!("{error}"))?;
    Ok(documents.into_iter().filter(Value::is_object).collect())
}

/// Returns an active copy with the objects of a manifest.
pub fn copy(workload: &str, mode: Mode, manifest: &str) -> Result<DesiredCopy> {
    let documents = documents(manifest)?;
    let manifests = documents
        .iter()
        .map(|body| Document::from_value(body).context("a document"))
        .collect::<Result<_>>()?;
    let generation = if matches!(mode, Mode::Exclusive { .. }) { GENERATION } else { 0 };

    Ok(DesiredCopy {
        workload: WorkloadName::new(workload)?,
        organisation: OrgName::new("stadt")?,
        epoch: 1,
        role: DesiredRole::Active,
        mode,
        generation,
        stop_budget: 3_000,
        manifests,
        secrets: Arc::new([]),
        sealed_manifests: Arc::new([]),
        pod_security: Default::default(),
        release: None,
        stored: None,
        excluded: [].into(),
        distrust: Default::default(),
        database: None,
        data: None,
        amounts: Amounts {
            cpu_millis: 2_000,
            memory_bytes: 1 << 30,
            pods: 20,
            ..Amounts::default()
        },
    })
}

pub const PARALLEL: Mode = Mode::Parallel { copies: 2 };
