//! File access outside the async runtime, so that a slow disk does not delay the renewal of the
//! lease.

use std::io;

/// Runs `work` on a thread that may block. Fails if it panics.
pub(crate) async fn off_runtime<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<T> {
    tokio::task::spawn_blocking(work).await.map_err(io::Error::other)
}
