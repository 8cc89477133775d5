//! The background tasks of a node.

use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use futures::FutureExt as _;
use tokio::task::JoinSet;

use crate::consensus::raft::Raft;

/// Runs background tasks. If one panics, the node stops. Otherwise it would look healthy, but for
/// example no longer follow changes of members.
pub(crate) struct Tasks {
    raft: Raft,
    running: Mutex<JoinSet<()>>,
    panicked: Arc<OnceLock<&'static str>>,
}

impl Tasks {
    pub(crate) fn new(raft: Raft) -> Self {
        Self { raft, running: Mutex::default(), panicked: Arc::default() }
    }

    fn running(&self) -> MutexGuard<'_, JoinSet<()>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts a task. `name` appears in the log.
    pub(crate) fn spawn(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) {
        let (raft, panicked) = (self.raft.clone(), self.panicked.clone());
        self.running().spawn(async move {
            if AssertUnwindSafe(task).catch_unwind().await.is_err() {
                tracing::error!(task = name, "background task panicked; stopping this node");
                // Keep the first one.
                let _ = panicked.set(name);
                // It fails only if Raft has already stopped.
                let _ = raft.shutdown().await;
            }
        });
    }

    pub(crate) fn abort_all(&self) {
        self.running().abort_all();
    }

    /// Returns the name of the task that panicked first.
    pub(crate) fn panicked(&self) -> Option<&'static str> {
        self.panicked.get().copied()
    }
}
