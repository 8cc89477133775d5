//! Limits and timeouts of the API.

use std::time::Duration;

use tokio_util::sync::CancellationToken;

/// Limits and timeouts of the API. The defaults suit the users, the portal and the programs of one
/// site.
#[derive(Clone, Debug)]
pub struct Settings {
    /// How long an ordinary request may wait for the federation. After that, it is answered with
    /// 503 or 504.
    pub request_timeout: Duration,
    /// How long a request's body may take to arrive. In an envelope stream: the rest of an envelope
    /// that has started to arrive.
    pub body_timeout: Duration,
    /// How long an envelope stream may be idle.
    pub idle_timeout: Duration,
    /// How often a quiet watch sends a comment, so that proxies keep the connection open.
    pub keep_alive: Duration,
    /// Minimum time between two bookmarks of a watch.
    pub bookmark_every: Duration,
    /// How often a running watch checks that its caller may still read.
    pub recheck_every: Duration,
    /// Concurrent requests of all callers together. Further ones are answered with 503.
    pub max_requests: usize,
    /// Concurrent watches and envelope streams of one user.
    pub max_streams: usize,
    /// Concurrent envelope streams of all callers without a user certificate together.
    pub max_guest_streams: usize,
    /// Envelopes of one stream that wait for their outcome. When there are this many, no further
    /// one is read.
    pub max_in_flight: usize,
    /// Concurrent requests for certificates.
    pub max_logins: usize,
    /// Ends watches and envelope streams when the daemon stops.
    pub shutdown: CancellationToken,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            request_timeout: Duration::from_secs(30),
            body_timeout: Duration::from_secs(15),
            idle_timeout: Duration::from_secs(10 * 60),
            keep_alive: Duration::from_secs(15),
            bookmark_every: Duration::from_secs(5),
            recheck_every: Duration::from_secs(5),
            max_requests: 4096,
            max_streams: 64,
            max_guest_streams: 256,
            max_in_flight: 1024,
            max_logins: 8,
            shutdown: CancellationToken::new(),
        }
    }
}
