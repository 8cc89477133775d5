//! The inner form of the configuration: checked values, as the daemon uses them.

use std::collections::BTreeSet;
use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;

use verbund_keys::{PassphraseSource, TokenUri};
use verbund_model::SiteName;
use verbund_model::resource::{Address, Group};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Config {
    /// Directory of everything that the daemon stores: keys, log, state, audit segments.
    pub data_dir: PathBuf,
    /// The site of this daemon. If set, it must match the data directory.
    pub site: Option<SiteName>,
    pub listen: Listen,
    /// Addresses at which other sites and clients reach the daemon. They may differ from those that
    /// it binds.
    pub advertise: Vec<Address>,
    /// True if peers may connect. If false, this node opens all connections itself.
    pub inbound: bool,
    /// HTTP CONNECT proxy for outgoing connections.
    pub proxy: Option<Proxy>,
    /// Source of the passphrase for the site's keys.
    pub passphrase: PassphraseSource,
    /// True if the file names that source. A variable does not count, because users set it for
    /// their own keys, too.
    pub names_passphrase: bool,
    /// The token in which the site's keys must be. Its label, module and PIN source override those
    /// in the keys' references.
    pub custody: Option<TokenUri>,
    pub log: Log,
    pub raft: RaftTimers,
    /// Limits on the resources that unknown clients and peers can use.
    pub limits: Limits,
    /// Writes are refused if the data directory's file system has fewer free bytes.
    pub low_disk_bytes: u64,
    /// Days after which audit records are removed. `None` keeps them permanently.
    pub archive_days: Option<u64>,
    /// SIEM that receives the audit records.
    pub syslog: Option<Syslog>,
    /// Files with the TSIG keys that sign updates for other name servers.
    pub update_key_files: Vec<PathBuf>,
    /// Validity of the evidence that a measurement against the federation's rules gives.
    pub evidence_seconds: u64,
    /// Files with the public keys whose signatures of images this site trusts.
    pub image_key_files: Vec<PathBuf>,
    /// The program that scans an image, and its arguments. Empty if there is none.
    pub scanner: Vec<String>,
    pub checkpoint: Checkpoints,
    /// Key exchange groups that this node can use. These are all groups of its build, or fewer if a
    /// device on the network blocks one, such as a firewall that drops large handshake messages.
    /// The node reports them to the federation.
    pub groups: BTreeSet<Group>,
}

/// Addresses to bind. Peers, administration, agents and metrics have separate listeners, because
/// the listener determines what a client can see. An empty list disables a listener.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listen {
    /// For peers and joining sites. Empty if `inbound` is false.
    pub peers: Vec<SocketAddr>,
    /// For the HTTP API.
    pub admin: Vec<SocketAddr>,
    /// For the agents of the site's clusters.
    pub agents: Vec<SocketAddr>,
    /// For Prometheus, without TLS.
    pub metrics: Vec<SocketAddr>,
    /// For revocation lists and CA certificates, without TLS.
    pub pki: Vec<SocketAddr>,
    /// For the bundles of trust domains (SPIFFE).
    pub bundle: Vec<SocketAddr>,
    /// For DNS resolvers, over UDP and TCP.
    pub names: Vec<SocketAddr>,
}

/// A host and port to connect to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Authority {
    /// DNS name, IPv4 address, or IPv6 address without brackets.
    pub host: String,
    pub port: u16,
}

impl fmt::Display for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.host.contains(':') {
            write!(f, "[{}]:{}", self.host, self.port)
        } else {
            write!(f, "{}:{}", self.host, self.port)
        }
    }
}

/// An HTTP CONNECT proxy (RFC 9110, 9.3.6).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proxy {
    pub address: Authority,
    /// File (mode 0600) with `user:password` for Basic authentication (RFC 7617), if the proxy
    /// requires it.
    pub credentials_file: Option<PathBuf>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Log {
    pub format: LogFormat,
    /// The lowest level that is logged.
    pub level: LogLevel,
}

/// How log lines look.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum LogFormat {
    /// For people.
    Text,
    /// One JSON object a line.
    Json,
}

/// From which level on is logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum LogLevel {
    /// A human must look.
    Error,
    /// Something is unusual.
    Warn,
    /// What an operator wants to know.
    Info,
    /// What a developer wants to know.
    Debug,
    /// Everything.
    Trace,
}

impl LogLevel {
    /// Returns the level for `tracing`.
    #[must_use]
    pub const fn filter(self) -> tracing::Level {
        match self {
            Self::Error => tracing::Level::ERROR,
            Self::Warn => tracing::Level::WARN,
            Self::Info => tracing::Level::INFO,
            Self::Debug => tracing::Level::DEBUG,
            Self::Trace => tracing::Level::TRACE,
        }
    }
}

/// Timers of Raft in milliseconds, and limits of its log. Each election timeout is a random value
/// between the two limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RaftTimers {
    /// Interval between two heartbeats.
    pub heartbeat_ms: u64,
    /// Shortest election timeout, at least three heartbeats.
    pub election_min_ms: u64,
    pub election_max_ms: u64,
    /// The state is written to disk after this many entries at the latest.
    pub snapshot_entries: u64,
    /// Number of entries that stay in the log after the state was written to disk, for nodes that
    /// are only a little behind.
    pub kept_entries: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// Open connections per listener.
    pub connections: usize,
    /// Open connections per client address.
    pub connections_per_address: usize,
    /// Handshakes in progress at the same time.
    pub handshakes: usize,
    /// Maximum duration of a handshake.
    pub handshake_seconds: u64,
    /// Open HTTP/2 streams per connection.
    pub streams: u32,
    /// Writes that are waiting for their outcome.
    pub pending_writes: usize,
}

/// A SIEM that receives the audit records over TLS (RFC 5425).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Syslog {
    pub address: Authority,
    /// Name that its certificate must contain. The default is the host of `address`.
    pub server_name: String,
    /// PEM file with the CA of its certificate, or with that certificate itself.
    pub ca_file: PathBuf,
    /// PEM files with this node's client certificate and its key, if the SIEM requires one.
    pub identity: Option<(PathBuf, PathBuf)>,
    /// File with the index of the last record sent. By default, it is in the data directory.
    pub cursor_file: PathBuf,
}

/// When to create a checkpoint.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Checkpoints {
    /// At multiples of this many entries.
    pub entries: u64,
    /// Also at the last entry, if there was no new one for this many seconds.
    pub quiet_seconds: u64,
}
