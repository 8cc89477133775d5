//! This node as a voter: it grants leases, and states its own findings.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tokio::sync::Mutex;
use verbund_lease::{
    Answer, CannotClose, Closing, Expiry, ExpiryReport, Generation, Liveness, LivenessSettings,
    Memory, RECENT, Refusal, Refused, Renewal, Standing, Start, Statement, Tick, Voter,
    VoterIdentity, is_current_request,
};
use verbund_machine::State;
use verbund_model::resource::{Der, SignedFinding, VoterFinding};
use verbund_model::{ClusterName, NodeId, SiteName};
use verbund_store::{LogStore, Tables};

use super::progress::Progress;
use super::refusals;
use super::view::CurrentState;
use crate::consensus::raft::Raft;
use crate::integrity::HeadTracker;
use crate::local::boottime::boottime;
use crate::local::{HeadSigner, Local};

/// Why this voter does not confirm a finding.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotFound {
    #[error("this node has stopped")]
    Stopped,
    /// This voter cannot end the lease, for example because it is still valid.
    #[error(transparent)]
    Close(#[from] CannotClose),
    /// This voter has another view of the site.
    #[error("for this node, site {site} is {}", how(*.standing))]
    OtherJudgement { site: SiteName, standing: Option<Standing> },
    /// The site has been lost or has returned since then.
    #[error("the verdict is about presence {asked} of site {site}, which is not the current one")]
    NotCurrent {
        site: SiteName,
        /// The presence number in the verdict. It rises each time the site is lost or returns.
        asked: u64,
    },
    #[error("this voter has another view of node {0}")]
    OtherProgress(NodeId),
    #[error("cannot sign with the node's key: {0}")]
    Sign(String),
}

fn how(standing: Option<Standing>) -> &'static str {
    match standing {
        None => "unknown",
        Some(Standing::Reachable) => "heard",
        Some(Standing::Presumed { .. }) => "neither silent nor heard for long enough",
        Some(Standing::Silent { .. }) => "silent",
        Some(Standing::Returning { .. }) => "returning",
    }
}

struct Table {
    voter: Voter,
    liveness: Liveness,
    progress: Progress,
    /// When each cluster's agent last sent a current request ([`is_current_request`]), whether it
    /// was granted or not.
    asked: BTreeMap<ClusterName, Tick>,
    /// The last report of each voter while this node leads, and when it arrived.
    reports: BTreeMap<NodeId, (Tick, BTreeMap<ClusterName, Expiry>)>,
}

impl Table {
    fn answer(
        &mut self,
        renewals: &[Renewal],
        current: &CurrentState,
    ) -> Vec<Result<Answer, Refused>> {
        let leases = current.leases();
        let view = current.view(&leases);
        let now = boottime();
        let answer = |renewal: &Renewal| {
            if is_current_request(renewal, &leases) {
                self.asked.insert(renewal.cluster.clone(), now);
            }
            self.voter.answer(renewal, &view, now)
        };
        renewals.iter().map(answer).collect()
    }
}

fn settings(state: &State) -> LivenessSettings {
    let timings = &state.timings().value.timings;
    let (silence, steady) = (timings.unreachable_after.into(), timings.returned_after.into());
    LivenessSettings { silence, steady, restart: timings.restart(), ..LivenessSettings::default() }
}

/// Grants and refuses leases, and detects unreachable sites.
pub(crate) struct LeaseVoter {
    local: Arc<Local>,
    raft: Raft,
    head_tracker: Arc<HeadTracker>,
    signer: Arc<dyn HeadSigner>,
    log: LogStore,
    tables: Tables,
    table: Arc<Mutex<Table>>,
    /// Held while a refusal is written, so that refusals are written in order.
    writing: Arc<Mutex<()>>,
}

impl LeaseVoter {
    /// `last` is the last index of `log` when the node started.
    pub(crate) fn new(
        local: Arc<Local>,
        raft: Raft,
        head_tracker: Arc<HeadTracker>,
        signer: Arc<dyn HeadSigner>,
        (tables, memory): (Tables, Memory),
        (log, last): (LogStore, u64),
    ) -> Self {
        let identity = VoterIdentity {
            federation: local.federation,
            federation_generation: local.generation,
            node: local.id,
        };
        let now = boottime();
        let liveness = Liveness::new(settings(&local.published.state()), now);
        let voter = Voter::start(identity, memory, last);
        let table = Table {
            voter,
            liveness,
            progress: Progress::default(),
            asked: BTreeMap::new(),
            reports: BTreeMap::new(),
        };
        Self {
            local,
            raft,
            head_tracker,
            signer,
            log,
            tables,
            table: Arc::new(Mutex::new(table)),
            writing: Arc::default(),
        }
    }

    /// Receives a heartbeat of a site's daemon, and answers the renewals in it.
    pub(crate) async fn beat(
        &self,
        site: &SiteName,
        from: Start,
        renewals: &[Renewal],
    ) -> Vec<Result<Answer, Refused>> {
        // An excluded site may still be connected. Its leases must expire.
        if self.local.published.state().is_excluded_site(site) {
            return Vec::new();
        }

        let mut table = self.table.lock().await;
        table.liveness.heard_from(site, from, boottime());
        if renewals.is_empty() {
            return Vec::new();
        }

        let Some(current) = CurrentState::take(&self.local, &self.raft).await else {
            return Vec::new();
        };
        let answers = table.answer(renewals, &current);
        drop(table);

        if answers.iter().any(Result::is_ok) && !self.make_log_durable().await {
            return Vec::new();
        }
        answers
    }

    /// Writes the applied entries to disk, because each answer depends on them. Otherwise, after a
    /// power failure, the voter would have forgotten a newer agent process and would grant the
    /// lease to the old one.
    async fn make_log_durable(&self) -> bool {
        if self.log.is_flushed() {
            return true;
        }

        let log = self.log.clone();
        let flushed = tokio::task::spawn_blocking(move || log.flush()).await;
        flushed.is_ok_and(|flushed| flushed.is_ok())
    }

    /// Notes that a site's daemon stops and will return within `back_within` milliseconds.
    pub(crate) async fn restarts(&self, site: &SiteName, from: Start, back_within: u64) {
        if !self.local.published.state().is_excluded_site(site) {
            tracing::info!(%site, node = %from.node, back_within,
                "a site's daemon restarts; not reporting the site as lost meanwhile");
            self.table.lock().await.liveness.restarts(site, from, back_within, boottime());
        }
    }

    /// Reads the log and the state, and updates which sites are reachable.
    pub(crate) async fn look(&self) {
        let mut table = self.table.lock().await;
        let Some(current) = CurrentState::take(&self.local, &self.raft).await else { return };
        let leases = current.leases();
        let now = boottime();
        table.voter.observe(&current.view(&leases), now);

        table.liveness.follow(settings(&current.state), now);
        let (expected, begins) = (expected(&current.state), table.liveness.is_empty());
        for site in &expected {
            if begins {
                table.liveness.expect(site, now);
            } else {
                table.liveness.welcome(site, now);
            }
        }
        for site in current.state.sites().filter(|site| !expected.contains(&site.value.name)) {
            table.liveness.forget(&site.value.name);
        }

        let own = current.state.node(&self.local.id).map(|node| node.value.site.clone());
        if let Some(own) = own {
            table.liveness.heard(&own, now);
        }

        table.asked.retain(|cluster, _| current.state.cluster(cluster).is_some());
        table.reports.retain(|_, (at, _)| now.saturating_sub(*at) <= RECENT);
        table.liveness.look(now);
        table.progress.look(&self.local, &self.head_tracker, &current.state, now);
    }

    pub(crate) async fn stalled(&self) -> BTreeMap<NodeId, bool> {
        let LivenessSettings { silence, restart, .. } = settings(&self.local.published.state());
        self.table.lock().await.progress.stalled(silence + restart, boottime())
    }

    /// Returns the status of each site, as this voter sees it.
    pub(crate) async fn standings(&self) -> BTreeMap<SiteName, Standing> {
        let table = self.table.lock().await;
        let state = self.local.published.state();
        let standing = |site: SiteName| {
            table.liveness.standing(&site, boottime()).map(|standing| (site, standing))
        };
        expected(&state).into_iter().filter_map(standing).collect()
    }

    /// Returns the sites that send heartbeats again but do not count as reachable yet, each with
    /// the remaining milliseconds.
    pub(crate) async fn returning(&self) -> BTreeMap<SiteName, u64> {
        let now = boottime();
        let left = |(site, standing)| match standing {
            Standing::Returning { until } | Standing::Presumed { until: Some(until) } => {
                Some((site, until.saturating_sub(now)))
            }
            Standing::Reachable | Standing::Presumed { until: None } | Standing::Silent { .. } => {
                None
            }
        };
        self.standings().await.into_iter().filter_map(left).collect()
    }

    /// Returns how many milliseconds ago each cluster's agent last asked this voter for its lease.
    pub(crate) async fn asked(&self) -> BTreeMap<ClusterName, u64> {
        let now = boottime();
        let table = self.table.lock().await;
        table.asked.iter().map(|(cluster, at)| (cluster.clone(), now.saturating_sub(*at))).collect()
    }

    /// Returns the leases that this voter refuses or has not granted for some time. Returns `None`
    /// if the node has stopped.
    pub(crate) async fn expiries(&self) -> Option<BTreeMap<ClusterName, Expiry>> {
        let mut table = self.table.lock().await;
        let current = CurrentState::take(&self.local, &self.raft).await?;
        let leases = current.leases();
        Some(table.voter.expiries(&current.view(&leases), boottime()))
    }

    pub(crate) async fn leads(&self) -> bool {
        self.raft.current_leader().await == Some(self.local.id.0)
    }

    pub(crate) async fn note_report(&self, voter: NodeId, expiries: BTreeMap<ClusterName, Expiry>) {
        self.table.lock().await.reports.insert(voter, (boottime(), expiries));
    }

    /// Returns the voters' last reports to this node.
    pub(crate) async fn reports(&self) -> BTreeMap<NodeId, ExpiryReport> {
        let table = self.table.lock().await;
        let now = boottime();
        let reports = table.reports.clone().into_iter();
        reports
            .map(|(voter, (at, expiries))| {
                (voter, ExpiryReport { age: now.saturating_sub(at), expiries })
            })
            .collect()
    }

    /// Confirms a finding with this node's signature, if this voter agrees.
    pub(crate) async fn find(&self, finding: &VoterFinding) -> Result<SignedFinding, NotFound> {
        let statement = match finding {
            VoterFinding::LeaseEnded { cluster, generation } => {
                self.close(cluster, Generation(*generation)).await?
            }
            VoterFinding::Unreachable { site, presence } => {
                self.judge(site, *presence, true).await?
            }
            VoterFinding::Returned { site, presence } => self.judge(site, *presence, false).await?,
            &VoterFinding::NodeProgress { node, number, stalled } => {
                let agrees = self.stalled().await.get(&node) == Some(&stalled);
                let table = self.table.lock().await;
                let current =
                    CurrentState::take(&self.local, &self.raft).await.ok_or(NotFound::Stopped)?;
                if !agrees || current.state.next_finding_about(node) != *finding {
                    return Err(NotFound::OtherProgress(node));
                }
                table.voter.identity().progress(node, number, stalled, current.effective())
            }
        };
        let (signer, message) = (self.signer.clone(), statement.message());
        let signed = tokio::task::spawn_blocking(move || signer.sign(&message)).await;
        let signature = signed
            .unwrap_or_else(|_| Err("signing panicked".to_owned()))
            .map_err(NotFound::Sign)?;
        Ok(SignedFinding {
            node: statement.node,
            membership: statement.membership,
            signature: Der(signature),
        })
    }

    /// Like [`Self::find`], but the disk never finishes writing a refusal.
    #[cfg(feature = "tamper")]
    pub(crate) async fn find_on_stuck_disk(
        &self,
        finding: &VoterFinding,
    ) -> Result<SignedFinding, NotFound> {
        let _writing = self.writing.lock().await;
        self.find(finding).await
    }

    async fn judge(
        &self,
        site: &SiteName,
        presence: u64,
        lost: bool,
    ) -> Result<Statement, NotFound> {
        let table = self.table.lock().await;
        let current = CurrentState::take(&self.local, &self.raft).await.ok_or(NotFound::Stopped)?;
        let known = current
            .state
            .presence(site)
            .map_or((0, false), |held| (held.value.number, held.value.lost));
        // Only a present site can become lost, and only a lost one can return.
        if known != (presence, !lost) {
            return Err(NotFound::NotCurrent { site: site.clone(), asked: presence });
        }

        let standing = table.liveness.standing(site, boottime());
        let agrees = match standing {
            Some(Standing::Reachable) => !lost,
            Some(Standing::Silent { .. }) => lost,
            Some(Standing::Presumed { .. } | Standing::Returning { .. }) | None => false,
        };
        if !agrees {
            return Err(NotFound::OtherJudgement { site: site.clone(), standing });
        }

        let identity = table.voter.identity();
        let (site, membership) = (site.clone(), current.effective());
        Ok(if lost {
            identity.unreachable(site, presence, membership)
        } else {
            identity.returned(site, presence, membership)
        })
    }

    /// Ends a lease at this voter. The refusal is on disk before the statement is sent (lease.md
    /// 5).
    async fn close(
        &self,
        cluster: &ClusterName,
        generation: Generation,
    ) -> Result<Statement, NotFound> {
        loop {
            // From the first refusal on, this voter no longer grants this generation of the lease.
            // The table is unlocked while the refusal is written, so that a slow disk does not
            // delay the renewals of other clusters.
            match self.try_close(cluster, generation).await? {
                Closing::Statement(statement) => return Ok(statement),
                Closing::MustPersist(refusal) => self.persist(refusal).await,
            }
        }
    }

    async fn try_close(
        &self,
        cluster: &ClusterName,
        generation: Generation,
    ) -> Result<Closing, NotFound> {
        let mut table = self.table.lock().await;
        let current = CurrentState::take(&self.local, &self.raft).await.ok_or(NotFound::Stopped)?;
        let leases = current.leases();
        Ok(table.voter.close(cluster, generation, &current.view(&leases), boottime())?)
    }

    /// Writes a refusal, and records that it is durable. Both also happen if the caller is
    /// cancelled during the write. Otherwise, a disk that is slower than the leader's timeout would
    /// never lead to a statement.
    async fn persist(&self, refusal: Refusal) {
        let (tables, table) = (self.tables.clone(), Arc::clone(&self.table));
        let one_at_a_time = self.writing.clone().lock_owned().await;

        let written = tokio::task::spawn_blocking(move || {
            let written = refusals::keep(&tables, &refusal);
            if written.is_ok() {
                table.blocking_lock().voter.stored(&refusal);
            }
            // Unlock only now, even if the caller was cancelled.
            drop(one_at_a_time);
            written
        })
        .await;

        if let Err(error) = written
            .map_err(|error| error.to_string())
            .and_then(|kept| kept.map_err(|error| error.to_string()))
        {
            // An unwritten refusal must not be sent. After a failed write it may be on disk anyway,
            // so the node cannot continue.
            tracing::error!(%error, "cannot write a lease refusal to disk; exiting, check the disk");
            std::process::exit(1);
        }
    }
}

/// Returns the sites that should send heartbeats: the active ones with a node.
fn expected(state: &State) -> BTreeSet<SiteName> {
    state.active_nodes().map(|(_, site)| site.value.name.clone()).collect()
}
