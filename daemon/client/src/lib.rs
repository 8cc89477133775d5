//! The client of the HTTP API. It identifies the server by the context's pin, reads with a user
//! certificate, signs changes with the author's own key, and keeps track of changes whose outcome
//! is unknown. [`context`] defines the federation and the user, and [`paths`] the locations of the
//! user's files.
//!
//! **Never in this crate**: names of commands, tables, questions to users.

mod author;
mod clock;
pub mod context;
mod crypto;
mod directives;
mod error;
mod exclusions;
pub mod exit;
pub mod failure;
mod hint;
mod http;
mod learn;
mod login;
pub mod paths;
mod pending;
mod planning;
mod read;
mod routes;
mod session;
mod sse;
mod typed;
mod watch;
mod workload_query;
mod write;

#[cfg(test)]
mod tests;

use std::io::Write as _;
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use author::known_author;
pub use author::{open_author, sign_directive};
use clock::Clocks;
pub use directives::SiteEndpoint;
pub use error::ApiError;
pub use exclusions::Exclusion;
use exclusions::Exclusions;
use http::Http;
use login::Login;
pub use pending::Pending;
pub use read::{Read, escape};
use routes::Routes;
use session::Session;
use tokio::sync::{Mutex, OnceCell};
pub use typed::{from_resource, read_all};
pub use verbund_api::Move;
use verbund_api::VERBUND_CONSISTENCY;
use verbund_api::port::Consistency;
use verbund_api::share::{Share, VERBUND_SHARE};
use verbund_config::files;
use verbund_keys::{Author, PassphraseSource};
use verbund_model::KeyId;
use verbund_texts::t;
use verbund_tls::Backoff;
pub use watch::Watched;
pub use write::{Change, now};

use crate::context::Context;
use crate::failure::Failure;
use crate::paths::Paths;

/// A client for one context. Its clones share the key and the connection.
#[derive(Clone)]
pub struct Client {
    name: String,
    context: Context,
    paths: Paths,
    passphrase: PassphraseSource,
    deadline: Duration,
    unreachable_deadline: Duration,
    consistency: Consistency,
    routes: Arc<Routes>,
    author: Arc<OnceCell<Author>>,
    reader: Arc<Mutex<Option<Arc<Http>>>>,
    login: Arc<std::sync::Mutex<Login>>,
    /// The session of an author that only this client has. Others keep theirs in a file.
    own_session: Option<Arc<Mutex<Option<Session>>>>,
    /// The latest log format that is known to be switched on.
    format: Arc<AtomicU32>,
    clocks: Arc<Clocks>,
    /// The share that the last answer named.
    share: Arc<std::sync::Mutex<Option<Share>>>,
}

/// The variable with the ID token of a pipeline's job.
pub const ID_TOKEN: &str = "VERBUND_ID_TOKEN";

/// How long to keep trying, by default.
const DEADLINE: Duration = Duration::from_secs(30);
/// How long to keep trying, by default, while no site answers or none has a quorum. Longer than an
/// election.
const UNREACHABLE_DEADLINE: Duration = Duration::from_secs(10);
/// After this time, the user sees the reason for the delay.
const EXPLAIN_DELAY_AFTER: Duration = Duration::from_secs(2);
/// The delays between the attempts of a request.
const RETRY_DELAYS: Backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(2));

pub struct Settings {
    /// The source of the passphrase for the author's key.
    pub passphrase: PassphraseSource,
    /// How long to keep trying. If `None`, 30 s, or 10 s while no site answers or none has a
    /// quorum.
    pub deadline: Option<Duration>,
    /// How current the data of reads must be.
    pub consistency: Consistency,
}

impl Client {
    /// Creates a client for a context, without connecting yet.
    #[must_use]
    pub fn new(name: &str, context: Context, paths: Paths, settings: Settings) -> Self {
        let Settings { passphrase, deadline, consistency } = settings;
        let exclusions = Arc::new(Exclusions::of(name, &context, &paths));
        let routes = Arc::new(Routes::of(&context, now(), exclusions));
        let (deadline, unreachable_deadline) =
            (deadline.unwrap_or(DEADLINE), deadline.unwrap_or(UNREACHABLE_DEADLINE));
        let name = name.to_owned();

        Self {
            name,
            context,
            paths,
            passphrase,
            deadline,
            unreachable_deadline,
            consistency,
            routes,
            author: Arc::default(),
            reader: Arc::default(),
            login: Arc::default(),
            own_session: None,
            format: Arc::default(),
            clocks: Arc::default(),
            share: Arc::default(),
        }
    }

    /// Returns a client of the same sites for an author that exists only in memory. Its certificate
    /// and its session are not written to files.
    #[must_use]
    pub fn with_author(&self, author: Author) -> Self {
        Self {
            context: Context { key: None, ..self.context.clone() },
            author: Arc::new(OnceCell::new_with(Some(author))),
            reader: Arc::default(),
            login: Arc::default(),
            own_session: Some(Arc::default()),
            share: Arc::default(),
            ..self.clone()
        }
    }

    /// Returns true if the author is a sign-in, which has its roles from a portal.
    #[must_use]
    pub const fn is_signed_in(&self) -> bool {
        self.own_session.is_some()
    }

    /// Returns the part of the state that the last read saw. `None` in an open federation, and before
    /// the first read.
    #[must_use]
    pub fn share(&self) -> Option<Share> {
        *self.share.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns true if the last read saw only a part of the state. A missing resource may then be
    /// hidden.
    #[must_use]
    pub fn sees_part(&self) -> bool {
        self.share().is_some_and(|share| share != Share::All)
    }

    /// Notes the share in the headers of an answer from the state.
    fn note_share(&self, headers: &::http::HeaderMap) {
        if headers.contains_key(VERBUND_CONSISTENCY) {
            self.set_share(headers.get(VERBUND_SHARE).and_then(|word| word.to_str().ok()));
        }
    }

    fn set_share(&self, word: Option<&str>) {
        *self.share.lock().unwrap_or_else(PoisonError::into_inner) = word.map(Share::parse);
    }

    /// Returns true if a log format is switched on. Once it is, no site is asked again.
    pub async fn has_format(&self, format: u32) -> Result<bool, Failure> {
        if self.format.load(Ordering::Relaxed) < format {
            self.format.fetch_max(self.formats().await?.switched_on, Ordering::Relaxed);
        }
        Ok(self.format.load(Ordering::Relaxed) >= format)
    }

    #[must_use]
    pub const fn context(&self) -> &Context {
        &self.context
    }

    #[must_use]
    pub const fn paths(&self) -> &Paths {
        &self.paths
    }

    /// Returns the author. The first call opens the key. Fails if the context has no key, or if it
    /// cannot be opened.
    pub async fn author(&self) -> Result<&Author, Failure> {
        self.author
            .get_or_try_init(|| async {
                let key = self.context.key.as_ref().ok_or_else(|| {
                    Failure::new(t!("client-no-key", context = self.name.as_str()))
                        .remedy(t!("client-no-key-remedy", context = self.name.as_str()))
                })?;
                open_author(key, &self.passphrase)
            })
            .await
    }

    /// Returns true if opening the author's key would not ask the user anything.
    #[must_use]
    pub fn can_sign_unattended(&self) -> bool {
        self.passphrase != PassphraseSource::Prompt
    }

    /// Returns true if reads always return the newest state.
    #[must_use]
    pub fn reads_newest(&self) -> bool {
        self.consistency == Consistency::Linearizable
    }

    /// Returns the id of the author's key if it is known without opening the key. It is not known
    /// for a key in a token.
    #[must_use]
    pub fn known_key(&self) -> Option<KeyId> {
        self.author.get().map(Author::id).or_else(|| known_author(self.context.key.as_ref()?))
    }
}

/// Reads a text that the user names: a file, or standard input for `-`. The failure names the file.
pub fn read_argument(path: &Path, limit: u64) -> Result<String, Failure> {
    files::read_argument(path, limit).map_err(|error| {
        Failure::new(t!(
            "file-unreadable",
            path = path.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })
}

/// Prints one line to standard error.
pub fn say(text: &str) {
    // If this fails, there is nowhere to report it.
    let _ = writeln!(std::io::stderr().lock(), "{text}");
}
