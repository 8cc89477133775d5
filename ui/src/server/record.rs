//! Verifies the audit log in the background, because its first verification can take minutes.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{OnceCell, watch};
use verbund_operations::audit::RecordCache;
use verbund_operations::audit::listing::{self, RecordFilter, Unverified};

use crate::WebUi;

/// How long the first visit waits for the verification. That is enough for a short log.
const PATIENCE: Duration = Duration::from_millis(400);

#[derive(Default)]
pub struct Record {
    /// The part of the audit log that was verified so far.
    pub cache: RecordCache,
    progress: watch::Sender<Progress>,
    newest: OnceCell<Arc<Unverified>>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Progress {
    #[default]
    NotBegun,
    Running,
    /// With or without success. A page that reads the cache gets the failure again.
    Ended,
}

impl Record {
    /// Returns the newest entries while the first verification runs, and `None` afterwards.
    pub async fn unverified(&self, ui: &WebUi) -> Option<Arc<Unverified>> {
        if *self.progress.borrow() == Progress::NotBegun {
            // A site that streams the whole log takes longer for the newest entries.
            self.read_newest(ui).await;
            if self.progress.send_replace(Progress::Running) != Progress::Running {
                ui.spawn(verify);
            }

            let mut progress = self.progress.subscribe();
            let ended = progress.wait_for(|now| *now == Progress::Ended);
            let _late = tokio::time::timeout(PATIENCE, ended).await;
        }

        let is_running = *self.progress.borrow() == Progress::Running;
        self.newest.get().filter(|_| is_running).cloned()
    }

    /// Without them, the page waits for the verification.
    async fn read_newest(&self, ui: &WebUi) {
        if let Ok(newest) = Unverified::read(&ui.client, &ui.live).await {
            let _set = self.newest.set(Arc::new(newest));
        }
    }
}

async fn verify(ui: Arc<WebUi>) {
    let nothing = RecordFilter { newest: Some(0..0), ..RecordFilter::default() };
    drop(listing::read(&ui.client, &ui.record.cache, &nothing, verbund_texts::lang()).await);

    ui.record.progress.send_replace(Progress::Ended);
    ui.live.changed();
}
