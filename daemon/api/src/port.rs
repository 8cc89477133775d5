//! The port through which the API uses the federation. The daemon implements it over the node, and
//! the tests over a state in memory.

mod directives;
mod formats;
mod question;
mod settled;
mod state;
mod watched;

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::stream::BoxStream;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use verbund_identity::{AskedBy, SignatureVerifier};
use verbund_model::resource::{
    Access, Cause, CryptoProfile, Hosting, KeyOwner, Millis, RegisteredKey, Workload,
};
use verbund_model::view::{Event, Kind, Resource};
use verbund_model::{
    ClusterName, FederationId, Hash, KeyId, NodeId, OrgName, Outcome, Refusal, SiteName, UserId,
    WorkloadName,
};

use crate::language::Localised;
use crate::status::{Notice, Status};
use crate::wire::{BundleQuery, OwnBundle, ReportAnswer, ReportQuery};

pub use directives::{
    Awaited, DirectiveView, Drawn, LogEndView, SeenHead, TakeError, WantedExclusion,
};
pub use formats::{Formats, NodeFormat};
pub use question::{CopyAnswer, NoAnswer, SignedQuestion};
pub use state::StateReader;
pub use verbund_machine::{Among, Detail, Reader};
pub use watched::Watched;

/// The federation, as seen from one of its nodes.
pub trait Federation: Send + Sync + 'static {
    /// Submits an envelope (binary form, at most `MAX_ENVELOPE` bytes) to the log, whichever node
    /// leads, and waits for its outcome. An envelope that is malformed, wrongly signed or signed
    /// with an unregistered key does not reach the log; it is refused with
    /// [`SubmitError::Refused`]. Sending the same envelope again is safe and returns the first
    /// outcome. Envelopes enter the log in the order in which their calls are first polled, as far
    /// as this node controls it. The future may be dropped; the outcome is then unknown.
    fn submit(
        &self,
        envelope: Bytes,
    ) -> impl Future<Output = Result<Submitted, SubmitError>> + Send;

    /// Returns the state. With [`Consistency::Linearizable`], it is not older than this call.
    /// Otherwise, it is the state that this node has.
    fn read(
        &self,
        consistency: Consistency,
    ) -> impl Future<Output = Result<View, ReadError>> + Send;

    /// Returns the status of the federation and of this node, with the notices that the reader may
    /// see. Answers from what this node knows, without asking others.
    fn status(&self, reader: &Reader) -> impl Future<Output = Status> + Send;

    /// Streams the changes that [`Watched::items`] returns, starting with the entry at index `from`,
    /// even if this node has not applied it yet. The changes are ordered by (index, part), without gaps
    /// or repeats. [`WatchItem::Progress`] may occur between any two entries. Fails with
    /// [`WatchError::Gone`] if an entry from `from` on is no longer available.
    fn watch(
        &self,
        watched: Watched,
    ) -> impl Future<Output = Result<BoxStream<'static, WatchResult>, WatchError>> + Send;

    /// Exports audit records in the format that `verbund audit verify` reads.
    fn audit_export(
        &self,
        wanted: ExportRange,
    ) -> impl Future<Output = Result<BoxStream<'static, std::io::Result<Bytes>>, AuditError>> + Send;

    /// Issues a user certificate signed by the site's CA. The API has checked the caller.
    /// Implementations use only the key of the signing request, and only if the request's own
    /// signature proves that the caller holds it.
    fn issue_certificate(
        &self,
        order: CertificateOrder,
    ) -> impl Future<Output = Result<IssuedCertificate, IssueError>> + Send;

    /// Asks the agents of all clusters where the question's workload has a copy (active, standby or
    /// stopping), each at its own site. Returns their answers ordered by cluster name, and stores
    /// nothing. Questions about remaining data also go to clusters that no longer have a copy.
    /// Fails if there is no such workload, or no copy of it on the named cluster.
    fn ask_agents(
        &self,
        signed: SignedQuestion,
    ) -> impl Future<Output = Result<Vec<CopyAnswer>, Refusal>> + Send;

    /// Asks the nodes of the subject's site for a report. Returns the name of that site with their
    /// answer. Fails if there is no such cluster or site.
    fn ask_report(
        &self,
        query: ReportQuery,
        by: AskedBy,
    ) -> impl Future<Output = Result<(SiteName, Result<ReportAnswer, NoAnswer>), Refusal>> + Send;

    /// Asks the recipients of a bundle for its key. Returns the answer of one, with the name of its
    /// site. Fails if the workload has no such bundle, or if the caller may not read it.
    fn ask_bundle(
        &self,
        query: BundleQuery,
        by: AskedBy,
    ) -> impl Future<Output = Result<(SiteName, Result<OwnBundle, NoAnswer>), Refusal>> + Send;

    /// Returns which log formats are enabled, and which ones each node supports. Asks all nodes.
    fn formats(&self) -> impl Future<Output = Formats> + Send;

    /// Accepts a directive: the JSON of a signed one. Needs no quorum. When this returns, the
    /// directive is in effect at this node. Accepting it again changes nothing.
    fn take_directive(
        &self,
        signed: Bytes,
    ) -> impl Future<Output = Result<DirectiveView, TakeError>> + Send;

    /// Returns the signed end of this node's whole log. Fails with a reason that is shown to the
    /// caller.
    fn log_end(&self) -> impl Future<Output = Result<LogEndView, String>> + Send;

    /// Returns the directives that this node holds, ordered by number.
    fn directives(&self) -> Vec<DirectiveView>;

    /// Yields one item at once, and another one whenever a directive or a receipt has reached this
    /// node.
    fn watch_directives(&self) -> BoxStream<'static, ()>;

    /// Returns the time by the node's clock.
    fn now(&self) -> Millis;

    /// Returns the verifier for signatures of login requests.
    fn verifier(&self) -> &dyn SignatureVerifier;
}

/// Required freshness of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Consistency {
    /// The answer includes every change that was confirmed before the request.
    #[default]
    Linearizable,
    /// The answer shows the state of this node, which may be old. The answer contains its age.
    Stale,
}

impl Consistency {
    /// Returns the word for queries and headers.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Linearizable => "linearizable",
            Self::Stale => "stale",
        }
    }
}

/// A consistent copy of the state.
#[derive(Clone)]
pub struct View {
    pub state: Arc<dyn ReadState>,
    /// Time since this node last knew that its state was the newest; [`Duration::MAX`] if it never
    /// did. Only stale reads use it.
    pub age: Duration,
}

/// A state at one index, as one reader sees it. All methods answer for that index and reader. Until
/// [`ReadState::read_by`] names a key, it shows only what every key may see.
pub trait ReadState: Send + Sync {
    /// Returns the same state as this key sees it.
    fn read_by(self: Arc<Self>, key: &KeyId) -> Arc<dyn ReadState>;
    fn reader(&self) -> &Reader;
    fn access(&self) -> Access;
    /// Fails if the reader may not do what is `needed`.
    fn check(&self, needed: Needs<'_>) -> Result<(), Refusal>;
    fn federation(&self) -> FederationId;
    fn generation(&self) -> u32;
    /// Returns the index of the last applied entry.
    fn index(&self) -> u64;
    /// Returns the highest resource version among sites and nodes. It rises when an address or a
    /// trust anchor changes.
    fn directory(&self) -> u64;
    /// Returns the log's time, which is that of the last entry.
    fn time(&self) -> Millis;
    /// Returns one resource. `None` also if the name is not valid for that kind.
    fn get(&self, kind: Kind, name: &str) -> Option<Resource>;
    /// Returns up to `limit` resources from a part of a kind, ordered by name, after the name `after`
    /// (which need not exist).
    fn list_part(
        &self,
        kind: Kind,
        part: (&Among, Detail),
        after: Option<&str>,
        limit: usize,
    ) -> Vec<Resource>;
    /// Returns a registered key, or that of a sign-in, whoever the reader is. Use it only to
    /// authenticate a caller.
    fn key(&self, id: &KeyId) -> Option<RegisteredKey>;
    /// Returns the ids of the first registered key and of the first sign-in from `first` on.
    fn keys_from(&self, first: &KeyId) -> Vec<KeyId>;
    /// Returns the key's session with the highest number; `None` if it never had one.
    fn session(&self, key: &KeyId) -> Option<SessionInfo>;
    /// Returns the genesis document, byte for byte.
    fn genesis(&self) -> Bytes;
    /// Returns the planner's answer at `now` as JSON: a dry run of `verbund-machine`, or a report
    /// or list of losses of `verbund-planner`. Fails with the refusal that the corresponding
    /// command would get. May take a while.
    fn ask(&self, question: &Question, now: Millis) -> Result<Box<RawValue>, Refusal>;
}

/// What a reader must see for a request.
#[derive(Clone, Copy, Debug)]
pub enum Needs<'a> {
    Everything,
    /// A workload, which may have been deleted.
    Workload(&'a WorkloadName),
    /// A registered key, or that of a sign-in.
    Key(&'a KeyId),
    /// The resource of this kind and name, if the reader's organisation had one.
    Lookup(Kind, &'a str),
}

/// The contents of an audit export.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExportRange {
    /// The first index. `None` for the first one available.
    pub from: Option<u64>,
    /// The last index. `None` for the newest checkpoint or head.
    pub to: Option<u64>,
    /// The index up to which the caller has verified the log, and the hash of the chain there. The
    /// export then contains only what follows.
    pub after: Option<(u64, Hash)>,
    /// If true, the node signs a manifest, which makes the export a backup.
    pub manifest: bool,
    /// If true, the backup contains the signed state instead of the history.
    pub short: bool,
}

/// A question for the planner. Answering it changes nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Question {
    /// The place that a workload would get if it were applied like this.
    Apply(Box<Workload>),
    /// The effects of moving a workload.
    Move {
        workload: WorkloadName,
        /// Failover, relocate, failback or drill.
        cause: Cause,
        /// The target, if the caller names one.
        to: Option<ClusterName>,
        /// Whether to return the end of the move instead of its first step.
        settled: bool,
        /// A cluster that counts as cordoned after the first step.
        cordoned: Option<ClusterName>,
    },
    /// For each cluster, which rules prevent the workload from running there.
    Why(WorkloadName),
    /// For each site, whether the federation can lose it now.
    Capacity,
    /// The effects of a change to this crypto profile.
    Crypto(Box<CryptoProfile>),
    /// The effects of this hosting on the workloads at its site.
    Hosting(Box<Hosting>),
    /// The effects of an exclusion, with its directive. The directive follows the one with this
    /// number and hash. `None` if it is the first.
    Exclude(Box<WantedExclusion>, Option<(u64, Hash)>),
}

/// The last session of a key. An author needs it to sign the next statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SessionInfo {
    /// Number of the session. The next session needs a higher one.
    pub number: u64,
    /// End of the session by the log's time, in milliseconds since 1970. It may be in the past.
    pub until: Millis,
    /// Highest sequence number that was used in the session. `null` if the federation no longer
    /// remembers the session.
    pub highest: Option<u64>,
}

/// The result of a submitted envelope.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Submitted {
    /// Log index of an entry with this outcome. If the envelope was sent more than once, it can be
    /// the entry of any repetition.
    pub index: u64,
    /// Outcome of the command.
    pub outcome: Outcome,
}

/// Why an envelope has no outcome. Nothing was changed, unless it is
/// [`SubmitError::OutcomeUnknown`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SubmitError {
    /// There is no leader, or it cannot be reached.
    #[error("no leader can be reached")]
    NoLeader,
    /// The envelope may or may not be in the log. Sending the same one again is safe.
    #[error("the outcome is unknown; send the same envelope again")]
    OutcomeUnknown,
    /// Writes are refused before the disk is full.
    #[error(
        "writes are refused, because only {free} bytes are free on the disk; {low_water} are required"
    )]
    LowDisk {
        /// Bytes free.
        free: u64,
        /// Bytes that must be free.
        low_water: u64,
    },
    /// The leader's disk is nearly full, and no voter that could lead instead has room.
    #[error("writes are refused, because the disk of the leader, node {node}, is nearly full")]
    LeaderLowDisk {
        /// The leader.
        node: NodeId,
    },
    /// The author's organisation has used its daily budget.
    #[error("organisation {organisation} has used its budget of {daily_bytes} bytes a day")]
    OverBudget { organisation: OrgName, daily_bytes: u64 },
    /// An alarm has stopped writes.
    #[error("the alarm {} has stopped all writes", alarm.name)]
    WritesStopped { alarm: Notice },
    /// Refused before it reached the log.
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error("too many envelopes are waiting")]
    Busy,
    #[error("the daemon is stopping")]
    Stopping,
}

/// Why the state cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    #[error("no quorum for a linearizable read")]
    NoQuorum,
    #[error("the node's disk is full, so it does not have the current state")]
    DiskFull,
    /// The node has no state yet: it waits for its admission or for its first snapshot.
    #[error("the node has no state yet")]
    Starting,
    /// The node has no state yet, and cannot connect to others because their clocks differ.
    #[error("the node has no state yet: {}", told.en)]
    Clocks {
        /// Which clocks differ, by how much, and what to do.
        told: Localised,
    },
    #[error("the daemon is stopping")]
    Stopping,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WatchItem {
    Event(Box<Event>),
    /// Everything up to and including this index was delivered.
    Progress(u64),
}

/// An item of a watch, or the reason why the watch ended early.
pub type WatchResult = Result<WatchItem, WatchInterrupted>;

/// Why a running watch ended. Unless its share has changed, the client can resume it after the last
/// event that it received.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WatchInterrupted {
    /// The reader was too slow: the next events for it are no longer in memory.
    #[error("the reader was too slow")]
    Lagged,
    #[error("the reader now sees other resources")]
    ShareChanged,
    #[error("the daemon is stopping")]
    Stopping,
}

/// Why a watch cannot start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WatchError {
    #[error("changes before index {oldest} are no longer available")]
    Gone {
        /// The oldest index from which a watch can start.
        oldest: u64,
    },
    #[error("the daemon is stopping")]
    Stopping,
}

/// Why an audit export cannot start.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuditError {
    #[error("the audit archive contains records {oldest} to {newest}")]
    NotHeld { oldest: u64, newest: u64 },
    #[error(
        "a majority of sites has not confirmed the log up to index {wanted} yet; check that the sites are reachable, and try again"
    )]
    NotVouched {
        /// The last index that was asked for.
        wanted: u64,
        /// The first confirmed index after it. `None` if there is none yet. Sites exchange their
        /// confirmations every second.
        first: Option<u64>,
    },
    #[error("only {signed} of {sites} sites sign the state for a short backup")]
    FewSigned { signed: usize, sites: usize },
    #[error("cannot read the audit archive: {reason}")]
    Failed {
        /// Shown to the caller.
        reason: String,
    },
}

/// A certificate to issue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateOrder {
    /// Certificate signing request in PEM, as sent.
    pub csr: String,
    /// The user in the SPIFFE id: `spiffe://<site>.<federation>/user/<name>`.
    pub name: UserId,
    /// The human-readable common name of the subject.
    pub common_name: String,
    /// The owner of the key that signed the request.
    pub owner: KeyOwner,
    /// The registered key that signed the request.
    pub key: KeyId,
    /// The end of the sign-in, if the key is that of one. The certificate must not outlast it.
    pub until: Option<Millis>,
}

/// A certificate that a site issued.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct IssuedCertificate {
    /// The certificate in PEM, followed by the certificates of its issuers without the root.
    pub chain: String,
    /// SPIFFE id in the certificate.
    pub id: String,
    /// End of the certificate's validity, in milliseconds since 1970.
    pub not_after: Millis,
}

/// Why no certificate was issued.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IssueError {
    #[error("invalid certificate signing request: {reason}")]
    Csr {
        /// The error in the request, and the allowed values.
        reason: String,
    },
    #[error("the site's CA cannot sign now: {}", .reason.en)]
    Unavailable {
        /// Shown to the caller.
        reason: Localised,
    },
}
