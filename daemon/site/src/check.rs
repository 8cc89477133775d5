//! Finds problems that would keep a site from being founded or from joining, or would cause
//! incidents later. Each finding has a permanent number.
//!
//! Some checks are made elsewhere: of the configuration in [`verbund_config`], of connections to
//! other sites in [`crate::network`], and of the running node in [`verbund_operations::status`].

mod clock;
mod machine;
mod network;
mod node;
mod numbers;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use serde::Serialize;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_config::{Config, Loaded};
use verbund_keys::PassphraseSource;
use verbund_model::resource::Address;
use verbund_model::{NodeId, SiteName};

pub use self::clock::check as clock;
pub use self::machine::Persistence;
pub use self::network::PATIENCE;
pub use self::node::check as node;
pub use self::numbers::{NOTICES, number_of};

/// The result of a check.
#[derive(Serialize, Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    Ok,
    /// It works, but needs attention.
    Warning,
    Failed,
}

/// The result of one check, or one thing that a check found.
#[derive(Debug)]
pub struct Finding {
    /// The number under which the manual explains it.
    pub number: u16,
    pub verdict: Verdict,
    pub what: What,
}

/// The subject of a finding, with its values. `verdict` is the result.
#[derive(Debug)]
pub enum What {
    /// Whether the clock is synchronised; `None` if the kernel does not report it.
    Clock(Option<bool>),
    /// The free bytes, and the limit below which writes are refused.
    Space(PathBuf, u64, u64),
    /// The file system, if it is unsuitable for a node.
    FileSystem(PathBuf, Option<(&'static str, Persistence)>),
    /// How long a small durable write takes: the median and the maximum.
    Fsync(Duration, Duration),
    /// The data directory, and the directories that others can access.
    Permissions(PathBuf, Vec<PathBuf>),
    /// The limit on the daemon's open files, if there is one, and the number that it needs.
    Files(Option<u64>, u64),
    /// The service manager limits the daemon's open files.
    FilesOfService,
    /// Ports that are free.
    Ports(BTreeSet<u16>),
    /// A port that cannot be bound.
    Port(u16, Failure),
    /// Host names that can be resolved.
    Names(BTreeSet<String>),
    /// A host name that cannot be resolved.
    Name(String),
    /// An address that can be reached.
    Reached(String),
    /// An address where the host answers, but nothing listens on the port.
    Refused(String),
    /// An address that cannot be reached, and the reason.
    Away(String, String),
    /// An address that did not answer in time.
    Silent(String),
    /// The other sites, all of which can be reached.
    Others(BTreeSet<SiteName>),
    /// A node, and by how many milliseconds this machine's clock is ahead of the node's.
    Apart(String, i64),
    /// The clocks of the other sites agree with this one.
    Together,
    /// The configuration is valid.
    Configuration,
    /// A person types the passphrase of the site's keys.
    KeysTyped,
    /// Only the service can read the passphrase of the site's keys, from this source.
    KeysOfService(PassphraseSource),
    /// How long it takes to open the site's keys.
    Keys(Duration),
    /// The node that answers.
    Node(SiteName, Option<NodeId>),
    /// There is a leader with a majority.
    Quorum,
    /// All sites answer.
    Sites,
    /// Nothing waits for a person.
    Work,
    /// An issue that the node's status reports.
    Issue(String),
    /// An operation that failed.
    Failure(Failure),
}

impl Finding {
    const fn new(number: u16, verdict: Verdict, what: What) -> Self {
        Self { number, verdict, what }
    }

    /// Returns the finding for an operation that failed.
    #[must_use]
    pub const fn failed(number: u16, failure: Failure) -> Self {
        Self::new(number, Verdict::Failed, What::Failure(failure))
    }
}

/// Checks whether a site can be founded here, or join from here. `config` is the configuration for
/// its daemon, and `loaded` is the same if it has been written. `peers` are addresses of other
/// sites. `is_service` is true if the service manager starts the daemon.
pub async fn before(
    config: &Config,
    loaded: Option<&Loaded>,
    peers: &[Address],
    is_service: bool,
) -> Vec<Finding> {
    let mut all = machine::check(config, is_service);
    if let Some(loaded) = loaded {
        all.extend([configuration(loaded), machine::keys(config)]);
    }
    all.extend(network::ports(&config.listen));
    all.extend(network::names(config, peers).await);
    all.extend(network::peers(config, peers).await);
    all
}

/// Checks whether the site of this machine has what it needs. `client` finds the other nodes, if
/// the user has a context.
pub async fn site(loaded: &Loaded, client: Option<&Client>, is_service: bool) -> Vec<Finding> {
    let config = &loaded.config;
    let mut all = machine::check(config, is_service);
    all.extend([configuration(loaded), machine::keys(config)]);
    all.extend(network::names(config, &[]).await);
    all.extend(network::others(client, config).await);
    all
}

/// Finding 301.
fn configuration(loaded: &Loaded) -> Finding {
    match verbund_config::probe(loaded) {
        Ok(()) => Finding::new(301, Verdict::Ok, What::Configuration),
        Err(errors) => Finding::failed(301, Failure::new(errors.to_string())),
    }
}
