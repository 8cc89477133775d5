//! Limits. Changing one changes what apply does, so the change must be switched on through the log.

use verbund_model::resource::{KindNames, Millis};

use crate::format::SUITES;

/// The limits of a workload that depend on the log format. Each field is explained at its constant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkloadLimits {
    pub manifests: u64,
    pub secrets: u64,
    pub secret_bytes: u64,
    pub stored_secret_bytes: u64,
    pub secret_keys: u64,
    pub copied: u64,
    pub names: u64,
    pub kinds: KindNames,
}

impl WorkloadLimits {
    #[must_use]
    pub const fn of(format: u32) -> Self {
        if format < SUITES {
            return Self {
                manifests: 512,
                secrets: 32,
                secret_bytes: 128 * 1024,
                stored_secret_bytes: 128 * 1024,
                secret_keys: 64,
                copied: 8,
                names: 8,
                kinds: KindNames::Conventional,
            };
        }

        Self {
            manifests: MAX_MANIFESTS,
            secrets: MAX_SECRETS,
            secret_bytes: MAX_SECRET_BYTES,
            stored_secret_bytes: MAX_STORED_SECRET_BYTES,
            secret_keys: MAX_SECRET_KEYS,
            copied: MAX_COPIED,
            names: MAX_NAMES,
            kinds: KindNames::Any,
        }
    }
}

/// The longest validity of an envelope, counted from the log's time.
pub const MAX_VALIDITY: Millis = 15 * 60 * 1000;
pub const SESSION_LENGTH: Millis = 24 * 60 * 60 * 1000;
/// Open sessions for a key.
pub const MAX_SESSIONS: u32 = 16;
/// Sessions of a key that are open, or have ended within [`MAX_VALIDITY`].
pub const MAX_KEPT_SESSIONS: u32 = 256;
/// Sequence numbers that a session remembers.
pub const WINDOW: u64 = 1024;
/// The longest lifetime of an invitation.
pub const MAX_INVITATION: Millis = 90 * 24 * 60 * 60 * 1000;
/// Bytes of a catalogue entry's or policy's document.
pub const MAX_DOCUMENT: u64 = 64 * 1024;
/// Characters of an organisation's display name.
pub const MAX_DISPLAY_NAME: u64 = 200;
/// Nodes that a change of the crypto profile leaves behind.
pub const MAX_LEFT_BEHIND: u64 = 256;
/// Addresses of a node, of a name server, or of a cluster in one network.
pub const MAX_ADDRESSES: u64 = 16;
/// Trust anchors of a site.
pub const MAX_ANCHORS: u64 = 4;
/// Issuing CAs of a site that do not issue and are not retired.
pub const MAX_AUTHORITIES: u64 = 4;
/// Retired issuing CAs of a site. They are kept permanently.
pub const MAX_RETIRED: u64 = 256;
/// Active nodes of a site.
pub const MAX_NODES: u64 = 16;
/// Sites that a role binding names.
pub const MAX_BOUND_SITES: u64 = 64;
/// Proposed directives of one coordinator that are not in force yet.
pub const MAX_DRAFTS: u64 = 4;
/// Sealed signatures of one coordinator under exclusions that can still take effect.
pub const MAX_SEALED_SIGNATURES: u64 = 16;
/// Bytes of a sealed exclusion. With 25 recipients, it still fits into a statement.
pub const MAX_SEALED_DRAFT_BYTES: u64 = 176 * 1024;
pub const MAX_COORDINATORS: u64 = 25;
/// Live keys of a user.
pub const MAX_USER_KEYS: u64 = 16;
/// Users of an organisation.
pub const MAX_USERS: u64 = 10_000;
/// Keys that an organisation ever registers for its users. They are kept permanently.
pub const MAX_ORGANISATION_KEYS: u64 = 100_000;
/// Catalogue entries of an organisation.
pub const MAX_CATALOGUE_ENTRIES: u64 = 100_000;
pub const MAX_PLANS: u64 = 32;
/// Prices of a plan.
pub const MAX_PRICES: u64 = 16;
/// Parameters of a plan.
pub const MAX_PARAMETERS: u64 = 64;
/// Entries that an offer needs, directly or through others.
pub const MAX_DEPENDENCIES: u64 = 64;
/// Earlier versions of an entry that are kept although no order refers to them.
pub const KEPT_VERSIONS: usize = 32;
/// Orders of a customer, including those that have ended and are still kept.
pub const MAX_ORDERS: u64 = 50_000;
/// Bytes of an order's request or access data before sealing.
pub const MAX_ORDER_PART_BYTES: u64 = 16 * 1024;
/// The same after sealing, with the encapsulated key and the tag.
pub const MAX_SEALED_PART_BYTES: u64 = MAX_ORDER_PART_BYTES + 97 + 16;
/// Users who hold the key of their organisation.
pub const MAX_HOLDERS: u64 = 256;
/// Bytes of the sealed former keys of an organisation: 1,024 keys.
pub const MAX_FORMER_KEY_BYTES: u64 = 1_024 * 48 + 97 + 16;
pub const MAX_STATEMENT_LINES: u64 = 512;
/// Months for which statements and ended orders are kept after their month.
pub const KEPT_MONTHS: u16 = 13;
/// Statements and orders that one entry closes or deletes.
pub const CLOSING_BATCH: usize = 256;
/// How long downtime counts as planned after a change or a planned move of a running workload.
pub const PLANNED_DOWNTIME: Millis = 60 * 60 * 1000;
/// Organisations directly below one.
pub const MAX_SUB_ORGANISATIONS: u64 = 100;
/// Levels of organisations below one that a coordinator created.
pub const MAX_ORGANISATION_DEPTH: u64 = 3;
pub const MAX_POLICIES: u64 = 1_000;
/// Changes of the voter plan that are remembered.
pub const MAX_TARGETS: usize = 64;
/// Clusters of a site.
pub const MAX_CLUSTERS: u64 = 256;
/// Evidence of a site or a cluster.
pub const MAX_EVIDENCE: u64 = 64;
/// The longest validity of measured evidence: seven days, and a margin for the node's clock.
pub const MAX_MEASURED: Millis = 8 * 24 * 60 * 60 * 1000;
/// Findings about a site.
pub const MAX_FINDINGS: u64 = 256;
/// Sealed bytes in all findings about a site.
pub const MAX_FINDING_BYTES: u64 = 1024 * 1024;
/// Keys in the sealed details of a finding.
pub const MAX_FINDING_KEYS: u64 = 64;
pub const MAX_TASKS: u64 = 10_000;
/// Licence vetoes of a site.
pub const MAX_VETOES: u64 = 10_000;
/// Workloads of an organisation.
pub const MAX_WORKLOADS: u64 = 100_000;
/// Exceptions of a workload.
pub const MAX_EXCEPTIONS: u64 = 32;
/// Exceptions of a cluster or a site that have not ended.
pub const MAX_PLACE_EXCEPTIONS: u64 = 256;
/// Open changes of a workload that people opened.
pub const MAX_OPEN_CHANGES: u64 = 16;
/// Closed changes, and resolved incidents, that are kept for a workload: the most recent ones.
pub const KEPT_TICKETS: usize = 32;
/// The most recent outages that are kept for a workload, in each of three groups: planned moves,
/// copies that were not ready, and all others.
pub const KEPT_OUTAGES: usize = 16;
/// Steps of one outage.
pub const MAX_OUTAGE_STEPS: usize = 24;
/// Kinds of objects that a cluster knows, or that a workload or a cluster's list names.
pub const MAX_KINDS: u64 = 4_096;
/// Entries in a list of labels, classes, extended resources or sites.
pub const MAX_LIST: u64 = 256;
/// Manifests of a workload.
pub const MAX_MANIFESTS: u64 = 2_048;
/// Secrets of a workload.
pub const MAX_SECRETS: u64 = 128;
/// Bytes of the secrets that a workload uses. An agent gets them in one message with the manifests.
pub const MAX_SECRET_BYTES: u64 = 1024 * 1024;
/// The same with those that it does not use, so that a release can seal its secrets before it
/// replaces the last one.
pub const MAX_STORED_SECRET_BYTES: u64 = 2 * MAX_SECRET_BYTES;
/// Bytes of the ciphertext of one secret or finding. It must fit into a statement.
pub const MAX_CIPHERTEXT: u64 = 128 * 1024;
/// Bytes of the ciphertext of the secret with a bundle's key.
pub const MAX_BUNDLE_KEY: u64 = 1024;

/// How long an unfinished bundle is kept after its last part.
pub const UPLOAD_TIME: Millis = 60 * 60 * 1000;

/// Keys of a secret.
pub const MAX_SECRET_KEYS: u64 = 256;
/// Claims in `data.volumes` and `data.snapshots` together, and entries of `data.secrets`, and of
/// `data.configMaps`.
pub const MAX_COPIED: u64 = 32;
/// The least `rpo` of a workload with `data.volumes`, in seconds.
pub const MIN_FILES_RPO: u32 = 30;
/// The least `rpo` of a workload with `data.snapshots`, in seconds.
pub const MIN_SNAPSHOTS_RPO: u32 = 60;
/// Entries of a snapshot's `check`: the program and its arguments.
pub const MAX_CHECK_ARGUMENTS: u64 = 64;
/// Bytes of a snapshot's `check`.
pub const MAX_CHECK_BYTES: u64 = 8 * 1024;
/// The least time for the last pass of a move, in seconds. Storage may need tens of seconds to
/// attach a volume to another node.
pub const MIN_MOVE_LIMIT: u32 = 120;
/// Sites to which a secret is sealed.
pub const MAX_RECIPIENTS: u64 = 64;
/// Characters of a reason, a description or an issuer.
pub const MAX_TEXT: u64 = 1_000;
/// Copies that one report names.
pub const MAX_REPORTS: u64 = 1_024;
/// Stored objects of a cluster, above which its agent can only add objects of its present copies.
pub const MAX_STORED_OBJECTS: u64 = 16_384;
/// Open incidents of a workload that people reported.
pub const MAX_OPEN_REPORTS: u64 = 16;
/// Suspensions in force at the same time.
pub const MAX_SUSPENSIONS: u64 = 1_024;
/// Members that one suspension names.
pub const MAX_SUSPENDED: u64 = 256;
/// Names of coordinators, including former ones.
pub const MAX_COORDINATOR_NAMES: u64 = 1_024;
/// Active copies of a parallel workload.
pub const MAX_COPIES: u8 = 8;
/// The longest `data.wait`, in seconds.
pub const MAX_DATA_WAIT: u32 = 3_600;
/// DNS names of a workload.
pub const MAX_NAMES: u64 = 64;
/// The longest TTL of a workload's name, in seconds.
pub const MAX_TTL: u32 = 60;
/// Host names that a workload claims.
pub const MAX_HOSTS: u64 = 1_024;
pub const MAX_ZONES: u64 = 20_000;
/// Name servers of a zone.
pub const MAX_NAME_SERVERS: u64 = 13;
/// ACME aliases of one zone.
pub const MAX_ACME_ALIASES: u64 = 256;
/// Clusters with addresses.
pub const MAX_CLUSTER_ADDRESSES: u64 = 100_000;
/// Announced absences of nodes.
pub const MAX_ABSENCES: u64 = 10_000;
/// How long the nodes of a site may be away, from the first announcement to the last end.
pub const MAX_AWAY: Millis = 30 * 60 * 1000;
/// The time without an absence after which a site may be away for [`MAX_AWAY`] again. No timings
/// need longer to find a site lost.
pub const AWAY_PAUSE: Millis = 10 * 60 * 1000;
/// The longest stop budget, in milliseconds.
pub const MAX_STOP_BUDGET: u32 = 600_000;
/// The longest duration of an exception.
pub const MAX_EXCEPTION: Millis = 5 * 366 * 24 * 60 * 60 * 1000;
/// Windows of a workload, an organisation or a site.
pub const MAX_WINDOWS: u64 = 8;
/// Freezes of a workload, an organisation or a site.
pub const MAX_FREEZES: u64 = 32;
/// Number of verdicts to keep. Above it, the oldest ones whose workloads are all planned are
/// deleted.
pub const KEPT_VERDICTS: usize = 1_000;
/// How long a coordinator's key counts after it was last used.
pub const COORDINATOR_LIFE: Millis = 365 * 24 * 60 * 60 * 1000;
/// How long a lapsed key still counts for exclusions and recoveries.
pub const COORDINATOR_GRACE: Millis = 180 * 24 * 60 * 60 * 1000;
/// How long a coordinator can use a key to show that it is not lost: longer than a holiday.
pub const LOSS_NOTICE: Millis = 30 * 24 * 60 * 60 * 1000;
/// The notice period before coordinators whom the sites appointed take office.
pub const APPOINTMENT_NOTICE: Millis = 7 * 24 * 60 * 60 * 1000;
/// Site signatures under an appointment that one command may contain. Each of them is verified.
pub const MAX_SITE_SIGNATURES: u64 = 32;
/// Appointments that a site may sign before one takes effect.
pub const MAX_APPOINTMENTS: u64 = 8;
/// The precision with which the state records the last use of a coordinator's key. A smaller one
/// would add a second change to almost every command.
pub const PROOF_STEP: Millis = 24 * 60 * 60 * 1000;
/// The longest sign-in.
pub const MAX_SIGN_IN: Millis = 60 * 60 * 1000;
/// How long a sign-in is kept after its end.
pub const KEPT_SIGN_IN: Millis = 2 * MAX_SIGN_IN;
/// Sign-ins of a portal's user that have not ended.
pub const MAX_USER_SIGN_INS: u64 = 1_000;
/// Sign-ins of an organisation, including those that have ended and must still be kept.
pub const MAX_ORGANISATION_SIGN_INS: u64 = 10_000;
/// Workloads that a sign-in names.
pub const MAX_SIGN_IN_WORKLOADS: u64 = 16;
/// Characters of a sign-in's source.
pub const MAX_SIGN_IN_SOURCE: u64 = 200;
/// Steps in the history of an order: the most recent ones. Messages are not counted.
pub const KEPT_ORDER_STEPS: usize = 128;
/// Messages about the incidents of an order: the most recent ones.
pub const KEPT_ORDER_MESSAGES: usize = 256;
/// Bytes of such a message before sealing.
pub const MAX_MESSAGE_BYTES: u64 = 8 * 1024;

/// Returns the seconds that a planned move waits for its last pass, after the application has
/// stopped. Then the application starts again where it was.
#[must_use]
pub fn move_limit(rpo: u32, format: u32) -> u32 {
    if format >= crate::format::MOVE_LIMITS { rpo.max(MIN_MOVE_LIMIT) } else { rpo }
}
