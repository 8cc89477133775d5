//! The API's port, implemented by the node.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use time::OffsetDateTime;
use verbund_api::Status;
use verbund_api::port::{
    AuditError, CertificateOrder, Consistency, CopyAnswer, DirectiveView, ExportRange, Federation,
    Formats, IssueError, IssuedCertificate, LogEndView, NoAnswer, ReadError, Reader,
    SignedQuestion, StateReader, SubmitError, Submitted, TakeError, View, WatchError,
    WatchInterrupted, WatchItem, WatchResult, Watched,
};
use verbund_api::wire::{BundleQuery, OwnBundle, ReportAnswer, ReportQuery};
use verbund_config::Config;
use verbund_identity::asked::ASKING_LIFETIME;
use verbund_identity::{AskedBy, SignatureVerifier, SpiffeId, Subject};
use verbund_keys::{AwsVerifier, LeafRequest, ProvenKey, SiteKeys};
use verbund_machine::State;
use verbund_model::resource::Millis;
use verbund_model::{KeyId, Refusal, SiteName};
use verbund_node::{Clock as _, NodeHandle, SystemClock};

use super::rules::Measurer;
use super::start::Started;
use super::volumes::Volumes;
use super::workload_query::Inquirer;
use super::{directives, records, status};

/// Validity of a user's certificate: a working day.
const USER_LIFETIME: Duration = Duration::from_millis(ASKING_LIFETIME);

pub struct Port {
    node: NodeHandle,
    keys: Arc<Mutex<SiteKeys>>,
    about: status::About,
    inquirer: Inquirer,
    /// Index at which the node was admitted. Earlier states contain neither the node nor its users.
    admitted: u64,
    /// Held while other nodes sign a short backup.
    short_backup: Arc<tokio::sync::Mutex<()>>,
}

impl Port {
    pub fn new(started: &Started, config: &Config, inquirer: Inquirer) -> Self {
        let (measurer, agents) = (inquirer.measurer().clone(), inquirer.agents().clone());
        Self {
            inquirer,
            node: started.node.clone(),
            admitted: started.enrolment.index,
            short_backup: Arc::default(),
            keys: started.keys.clone(),
            about: status::About {
                site: started.enrolment.site.clone(),
                low_water: config.low_disk_bytes,
                data_dir: config.data_dir.clone(),
                identity: started.identity.clone(),
                keys: started.keys.clone(),
                given_up: started.given_up.clone(),
                clocks: started.clocks.clone(),
                delivery: started.delivery.clone(),
                names: started.names.clone(),
                trust: started.trust.clone(),
                volumes: Volumes::default(),
                measurer,
                agents,
            },
        }
    }

    pub const fn measurer(&self) -> &Measurer {
        &self.about.measurer
    }
}

impl Federation for Port {
    async fn submit(&self, envelope: Bytes) -> Result<Submitted, SubmitError> {
        match self.node.submit(envelope).await {
            Ok(done) => Ok(Submitted { index: done.index, outcome: done.outcome }),
            Err(error) => Err(self.submit_error(error)),
        }
    }

    async fn read(&self, consistency: Consistency) -> Result<View, ReadError> {
        match consistency {
            Consistency::Stale => {
                let (state, age) = self.node.read_stale();
                if state.applied().index < self.admitted {
                    // The node receives no state until the clocks agree.
                    let clocks = self.about.clocks.warnings().into_iter().next();
                    return Err(clocks.map_or(ReadError::Starting, |told| ReadError::Clocks {
                        told: told.message,
                    }));
                }
                Ok(self.view(state, age.unwrap_or(Duration::MAX)))
            }
            Consistency::Linearizable => match self.node.read().await {
                Ok(state) => Ok(self.view(state, Duration::ZERO)),
                Err(verbund_node::ReadError::Stopped) => Err(ReadError::Stopping),
                // A node with a full disk cannot receive the latest entries.
                Err(_) if self.node.status().full_disk => Err(ReadError::DiskFull),
                Err(error) => {
                    tracing::debug!(%error, "no quorum for a linearizable read");
                    Err(ReadError::NoQuorum)
                }
            },
        }
    }

    async fn status(&self, reader: &Reader) -> Status {
        status::status(&self.node, &self.about, reader).await
    }

    async fn watch(&self, watched: Watched) -> Result<BoxStream<'static, WatchResult>, WatchError> {
        let watch = self.node.watch(watched.from.saturating_sub(1));
        let watch = watch.map_err(|gone| WatchError::Gone { oldest: gone.oldest + 1 })?;

        let (node, watched) = (self.node.clone(), Arc::new(watched));
        let batches = stream::unfold(Some(watch), move |watch| {
            let (node, watched) = (node.clone(), Arc::clone(&watched));
            async move { Some(next_batch(&node, watch?, &watched).await) }
        });
        Ok(batches.flat_map(stream::iter).boxed())
    }

    async fn audit_export(
        &self,
        wanted: ExportRange,
    ) -> Result<BoxStream<'static, std::io::Result<Bytes>>, AuditError> {
        let maker = wanted.manifest.then(|| {
            // A panic while the lock was held leaves the keys as they were.
            let key = self.keys.lock().unwrap_or_else(PoisonError::into_inner).node_key();
            let (site, data_dir) = (self.about.site.clone(), self.about.data_dir.clone());
            records::Maker { site, node: self.node.id(), key, data_dir }
        });
        match maker {
            Some(maker) if wanted.short => {
                // A task keeps the lock, because the work continues if the client leaves.
                let (alone, node) =
                    (self.short_backup.clone().lock_owned().await, self.node.clone());
                let export = tokio::spawn(async move {
                    let _alone = alone;
                    crate::short_backup::export(&node, maker).await
                });
                export.await.map_err(|error| AuditError::Failed { reason: error.to_string() })?
            }
            maker => records::export(&self.node, wanted, maker).await,
        }
    }

    async fn issue_certificate(
        &self,
        order: CertificateOrder,
    ) -> Result<IssuedCertificate, IssueError> {
        let refused = |e: verbund_keys::CsrError| IssueError::Csr { reason: e.to_string() };
        let key = ProvenKey::from_csr(order.csr.as_bytes()).map_err(refused)?;

        // A panic while the lock was held leaves the keys as they were.
        let mut keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
        let id = SpiffeId {
            trust_domain: keys.trust_domain().clone(),
            subject: Subject::User(order.name),
        };
        let left = order.until.map(|until| until.saturating_sub(self.now()).max(1_000));
        let request = LeafRequest {
            spiffe_id: id.clone(),
            key,
            dns_names: Vec::new(),
            ip_addresses: Vec::new(),
            lifetime: left.map_or(USER_LIFETIME, Duration::from_millis).min(USER_LIFETIME),
        };

        let unavailable = |error: &(dyn std::error::Error + 'static)| IssueError::Unavailable {
            reason: verbund_texts::both(|| verbund_errors::chain(error)),
        };
        let leaf = super::start::waiting(|| keys.issue_leaf(&request, OffsetDateTime::now_utc()));
        let leaf = leaf.map_err(|e| unavailable(&e))?;
        let info = leaf.info().map_err(|e| unavailable(&e))?;
        let not_after = u64::try_from(info.not_after.unix_timestamp()).unwrap_or(0) * 1000;

        let chain = leaf.pem() + &keys.ca().certificate().pem();
        tracing::info!(key = %order.key, subject = %order.common_name, "issued a user certificate");
        Ok(IssuedCertificate { chain, id: id.to_string(), not_after })
    }

    async fn take_directive(&self, signed: Bytes) -> Result<DirectiveView, TakeError> {
        directives::take(&self.node, &signed).await
    }

    async fn log_end(&self) -> Result<LogEndView, String> {
        directives::log_end(&self.node).await
    }

    fn directives(&self) -> Vec<DirectiveView> {
        directives::views(&self.node)
    }

    fn watch_directives(&self) -> BoxStream<'static, ()> {
        let mut changed = self.node.watch_directives();
        changed.mark_changed();
        let next = async |mut changed: tokio::sync::watch::Receiver<u64>| {
            changed.changed().await.ok()?;
            Some(((), changed))
        };
        stream::unfold(changed, next).boxed()
    }

    async fn ask_agents(&self, signed: SignedQuestion) -> Result<Vec<CopyAnswer>, Refusal> {
        self.inquirer.ask(signed).await
    }

    async fn ask_report(
        &self,
        query: ReportQuery,
        by: AskedBy,
    ) -> Result<(SiteName, Result<ReportAnswer, NoAnswer>), Refusal> {
        self.inquirer.report(query, by).await
    }

    async fn ask_bundle(
        &self,
        query: BundleQuery,
        by: AskedBy,
    ) -> Result<(SiteName, Result<OwnBundle, NoAnswer>), Refusal> {
        self.inquirer.bundle(query, by).await
    }

    async fn formats(&self) -> Formats {
        self.inquirer.formats().await
    }

    fn now(&self) -> Millis {
        SystemClock.now()
    }

    fn verifier(&self) -> &dyn SignatureVerifier {
        &AwsVerifier
    }
}

impl Port {
    /// Returns a state as the API reads it. The node may know of directives that the state does
    /// not.
    fn view(&self, state: Arc<State>, age: Duration) -> View {
        let node = self.node.clone();
        let distrusts = move |key: &KeyId| node.distrusts_key(key);
        View { state: Arc::new(StateReader::new(state, self.now(), distrusts)), age }
    }

    fn submit_error(&self, error: verbund_node::SubmitError) -> SubmitError {
        use verbund_node::SubmitError as Node;

        match error {
            Node::Refused(refusal) => SubmitError::Refused(refusal),
            Node::NoLeader => SubmitError::NoLeader,
            Node::OutcomeUnknown { why } => {
                tracing::info!(
                    why,
                    "outcome of a submitted change unknown; the client may submit it again"
                );
                SubmitError::OutcomeUnknown
            }
            Node::LowDisk { node } if node != self.node.id() => SubmitError::LeaderLowDisk { node },
            Node::LowDisk { .. } => {
                let free = self.node.status().free_bytes;
                SubmitError::LowDisk { free, low_water: self.about.low_water }
            }
            Node::OverBudget { organisation, daily_bytes } => {
                SubmitError::OverBudget { organisation, daily_bytes }
            }
            Node::WritesStopped { node } => {
                SubmitError::WritesStopped { alarm: status::stopping_alarm(&self.node, node) }
            }
            Node::Stopped => SubmitError::Stopping,
        }
    }
}

type Batch = (Vec<WatchResult>, Option<verbund_node::Watch>);

/// Returns the next changes, then the position of the watch. An error ends the stream.
async fn next_batch(node: &NodeHandle, mut watch: verbund_node::Watch, watched: &Watched) -> Batch {
    let items = match watch.next().await {
        None => Err(WatchInterrupted::Stopping),
        Some(Err(_)) => Err(WatchInterrupted::Lagged),
        // The node publishes a state before its events.
        Some(Ok(events)) => watched.items(&node.read_stale().0, events.iter().map(Arc::as_ref)),
    };

    match items {
        Ok(mut items) => {
            items.push(Ok(WatchItem::Progress(watch.position())));
            (items, Some(watch))
        }
        Err(interrupted) => (vec![Err(interrupted)], None),
    }
}
