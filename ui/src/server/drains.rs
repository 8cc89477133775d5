//! Drains of clusters, and the moves back. They run in the background, so that the user can leave
//! the page.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;
use verbund_client::failure::Failure;
use verbund_model::ClusterName;
use verbund_operations::workloads::drain::CopyMove;
use verbund_texts::t;

use crate::WebUi;

/// The last drain of each cluster.
#[derive(Default)]
pub struct Drains(Mutex<BTreeMap<ClusterName, Arc<Job>>>);

#[derive(Default)]
pub struct Job {
    /// Number of copies that leave the cluster. `None` if the copies move back to it.
    pub leaving: Option<usize>,
    /// Once notified, no further move begins.
    pub stop: Notify,
    /// `None` while it runs.
    pub ended: Mutex<Option<Result<Vec<CopyMove>, Failure>>>,
}

impl Drains {
    pub fn of(&self, cluster: &ClusterName) -> Option<Arc<Job>> {
        self.0.lock().get(cluster).cloned()
    }

    /// Forgets the last result. Fails while copies are being moved.
    pub fn forget(&self, cluster: &ClusterName) -> Result<(), Failure> {
        if self.of(cluster).is_some_and(|job| job.ended.lock().is_none()) {
            return Err(Failure::new(t!("page-drain-runs", cluster = cluster.to_string())));
        }
        self.0.lock().remove(cluster);
        Ok(())
    }
}

impl WebUi {
    /// Starts moving copies. Fails while copies of this cluster are being moved.
    pub fn start_moving<F>(
        &self,
        cluster: &ClusterName,
        leaving: Option<usize>,
        work: impl FnOnce(Arc<Self>, Arc<Job>) -> F + Send + 'static,
    ) -> Result<(), Failure>
    where
        F: Future<Output = Result<Vec<CopyMove>, Failure>> + Send + 'static,
    {
        self.drains.forget(cluster)?;
        let job = Arc::new(Job { leaving, ..Job::default() });
        self.drains.0.lock().insert(cluster.clone(), Arc::clone(&job));

        self.spawn(|ui| async move {
            let ended = work(Arc::clone(&ui), Arc::clone(&job)).await;
            *job.ended.lock() = Some(ended);
            ui.live.changed();
        });
        Ok(())
    }
}
