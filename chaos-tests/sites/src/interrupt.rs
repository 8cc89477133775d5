//! Handles Ctrl-C.

use anyhow::{Context as _, Result, bail};

/// Runs `work` until it ends or Ctrl-C is pressed. Ctrl-C drops it, which stops all sites that it
/// started, and returns an error.
pub async fn or_interrupted<T>(work: impl Future<Output = Result<T>>) -> Result<T> {
    tokio::select! {
        ended = work => ended,
        pressed = tokio::signal::ctrl_c() => {
            pressed.context("waiting for Ctrl-C")?;
            bail!("interrupted; everything that was started here is stopped")
        }
    }
}
