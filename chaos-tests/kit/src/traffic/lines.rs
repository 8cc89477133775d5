//! One connection with one envelope stream to each site, reopened when it breaks.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::Result;
use tokio::sync::Mutex;
use verbund_tls::LiveIdentity;

use crate::api::{ApiEndpoint, EnvelopeStream, log_in};
use crate::author::Author;
use crate::federation::Federation;

pub(super) struct Lines(Vec<Line>);

struct Line {
    endpoint: ApiEndpoint,
    identity: Arc<LiveIdentity>,
    stream: Mutex<Option<Arc<EnvelopeStream>>>,
    under_way: AtomicU64,
}

impl Lines {
    pub(super) async fn open(federation: &Federation, author: &Author) -> Result<Self> {
        let mut lines = Vec::new();
        for site in &federation.sites {
            let endpoint = site.endpoint()?.clone();
            let identity = log_in(&endpoint, author).await?;
            lines.push(Line {
                endpoint,
                identity,
                stream: Mutex::default(),
                under_way: AtomicU64::default(),
            });
        }
        Ok(Self(lines))
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the number of envelopes that were sent to the site at this position and not
    /// answered.
    pub(super) fn unanswered(&self, site: usize) -> u64 {
        self.0[site].under_way.load(Ordering::Relaxed)
    }

    /// Counts an envelope to the site at this position as unanswered, until the returned value is
    /// dropped.
    pub(super) fn under_way(&self, site: usize) -> UnderWay<'_> {
        self.0[site].under_way.fetch_add(1, Ordering::Relaxed);
        UnderWay(&self.0[site].under_way)
    }

    /// Returns the stream to the site at this position. Fails if the site cannot be reached.
    pub(super) async fn at(&self, site: usize) -> Result<Arc<EnvelopeStream>> {
        let line = &self.0[site];
        let mut stream = line.stream.lock().await;
        if let Some(open) = stream.as_ref().filter(|open| !open.is_closed()) {
            return Ok(open.clone());
        }
        let mut connection = line.endpoint.connect(Some(&line.identity)).await?;
        let open = Arc::new(EnvelopeStream::open(&mut connection).await?);
        *stream = Some(open.clone());
        Ok(open)
    }
}

pub(super) struct UnderWay<'a>(&'a AtomicU64);

impl Drop for UnderWay<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}
