//! Reads the parts that the watch leaves out, for the page that shows them: manifests, and closed
//! changes and incidents.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::resource::Workload;
use verbund_model::view::{Kind, Resource};
use verbund_operations::workloads::{bundle, ticket};
use verbund_texts::t;

use super::Live;

/// How long a page waits for a site.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The number of workloads that are kept with their manifests. The overview needs up to 50.
const KEPT: usize = 128;

/// The parts that were read since the watch began.
#[derive(Default)]
pub struct Fetched {
    /// Each with its version. The one that was read first comes first.
    workloads: VecDeque<(u64, Arc<Workload>)>,
    /// The workloads whose closed changes and incidents are in the mirror.
    histories: BTreeSet<String>,
}

impl Live {
    /// Returns a resource with all its fields, even if the watch leaves it out.
    pub async fn whole(&self, kind: Kind, name: &str) -> Result<Option<Arc<Resource>>, Failure> {
        match (kind, self.one(kind, name)) {
            (Kind::Workload, Some(_))
            | (Kind::Change | Kind::Incident | Kind::OrderEvent, None) => {
                Ok(self.in_time(self.client.get_stale(kind, name)).await?.map(Arc::new))
            }
            (_, known) => Ok(known),
        }
    }

    /// Returns a workload with its manifests. Reads each version once.
    pub async fn with_manifests(&self, name: &str) -> Result<Option<Arc<Workload>>, Failure> {
        let Some((version, _)) = self.version(Kind::Workload, name) else { return Ok(None) };
        let is_current =
            |(at, one): &&(u64, Arc<Workload>)| *at == version && one.name.as_str() == name;
        if let Some((_, known)) = self.fetched.lock().workloads.iter().find(is_current) {
            return Ok(Some(Arc::clone(known)));
        }

        let Some(read) = self.whole(Kind::Workload, name).await? else { return Ok(None) };
        let stored: Workload = from_resource(&read)?;
        let workload = match bundle::open(&self.client, stored.clone()).await {
            Ok(opened) => Arc::new(opened),
            Err(refused) if refused.kind() == Some(ProblemKind::NotAuthorised) => Arc::new(stored),
            // A recipient may answer the next time.
            Err(_) => return Ok(Some(Arc::new(stored))),
        };

        let kept = &mut self.fetched.lock().workloads;
        kept.push_back((read.metadata.resource_version, Arc::clone(&workload)));
        if kept.len() > KEPT {
            kept.pop_front();
        }
        Ok(Some(workload))
    }

    /// Adds a workload's closed changes and incidents to the mirror, where the watch keeps them up
    /// to date.
    pub async fn read_history(&self, workload: &str) -> Result<(), Failure> {
        if self.has_closed || self.fetched.lock().histories.contains(workload) {
            return Ok(());
        }

        let selector = format!("spec.workload={workload}");
        for kind in [Kind::Change, Kind::Incident] {
            let all = self.in_time(self.client.list_selected(kind, &selector)).await?;
            self.add(all.into_iter().filter(|one| !ticket::is_open(one)));
        }
        self.fetched.lock().histories.insert(workload.to_owned());
        Ok(())
    }

    /// Fails at once if no site has answered for a while.
    pub(super) async fn in_time<T>(
        &self,
        read: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let late = || Failure::new(t!("client-deadline", seconds = TIMEOUT.as_secs()));
        if self.is_old() {
            return Err(late());
        }
        tokio::time::timeout(TIMEOUT, read).await.map_err(|_| late())?
    }
}
