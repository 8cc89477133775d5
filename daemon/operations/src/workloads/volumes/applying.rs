//! What applying a workload means for its volumes.

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::{Placement, Workload};
use verbund_model::view::Resource;
use verbund_model::{ClusterName, Hash};

use super::existing::{Existing, Unchecked};
use super::kept::Kept;
use super::leaving::Leaving;
use super::moving::{MissingVolumes, Moving, last_running};
use super::staying;
use crate::documents::document::Described;
use crate::workloads::apply::SecretsAmong;
use crate::workloads::placing;
use crate::workloads::prepare::{Ready, ready_from};

#[derive(Debug, Default)]
pub struct Applying {
    pub missing: Option<MissingVolumes>,
    pub leaving: Vec<Leaving>,
    /// Translated warnings, also about the objects that leave.
    pub notes: Vec<String>,
    /// The hash of the plan that was checked, if one was made for an existing workload.
    pub(crate) plan: Option<Hash>,
}

impl Applying {
    /// Finds the effects of a document. A plan can fail where the documents succeed together, so
    /// none is made if the workload `may_start_empty`. Fails if the workload has volumes to lose,
    /// and no plan can be made.
    pub(crate) async fn read(
        client: &Client,
        described: &Described,
        present: Option<Resource>,
        secrets: &SecretsAmong,
        may_start_empty: bool,
    ) -> Result<Self, Failure> {
        let workload = &described.workload;
        match present.as_ref().map(from_resource::<Workload>).transpose()? {
            Some(now) if now == *workload => Ok(Self::default()),
            Some(_) => {
                let ready = ready_from(client, described, secrets, present.as_ref()).await?;
                Self::of_update(client, &ready, may_start_empty).await
            }
            None if may_start_empty => Ok(Self::default()),
            None => {
                let kept = Kept::read(client, workload).await;
                if kept.is_empty() {
                    return Ok(Self { notes: texts(&kept.unchecked), ..Self::default() });
                }
                let planned = ready_from(client, described, secrets, None).await?.planned();
                let after = client.plan(&planned).await?.value.plan.placement;
                Ok(Self::of_return(client, kept, workload, &after).await)
            }
        }
    }

    /// Finds the effects of a plan that the caller has made.
    pub(crate) async fn of_plan(
        client: &Client,
        ready: &Ready,
        before: Option<&Placement>,
        after: &Placement,
    ) -> Self {
        let workload = &ready.workload;
        match &ready.now {
            None => {
                Self::of_return(client, Kept::read(client, workload).await, workload, after).await
            }
            Some(now) if now == workload => Self::default(),
            Some(now) => {
                let moving = Moving::read(client, workload, before, after).await;
                Self::of_manifests(now, workload, before).with(moving)
            }
        }
    }

    /// Finds the effects of a new workload whose name may have kept data.
    async fn of_return(
        client: &Client,
        kept: Kept,
        workload: &Workload,
        after: &Placement,
    ) -> Self {
        let notes = Vec::from_iter(kept.unnamed(workload));
        Self { notes, ..Self::default() }.with(kept.check(client, workload, after).await)
    }

    async fn of_update(
        client: &Client,
        ready: &Ready,
        may_start_empty: bool,
    ) -> Result<Self, Failure> {
        let workload = &ready.workload;
        let Some(now) = ready.now.as_ref().filter(|now| *now != workload) else {
            return Ok(Self::default());
        };
        let before = placing::placement(client, &workload.name).await?;
        let applying = Self::of_manifests(now, workload, before.as_ref());
        if may_start_empty || before.is_none() {
            return Ok(applying);
        }

        // The Secrets among its manifests are left out, because a plan is requested unencrypted.
        let dry = match client.plan(&ready.planned()).await {
            Ok(read) => read.value,
            Err(failure) => {
                let from = last_running(before.as_ref());
                let has_volumes = staying(workload).is_some()
                    || !Existing::read(client, workload, &from).await.local.is_empty();
                return if has_volumes { Err(failure) } else { Ok(applying) };
            }
        };

        let moving = Moving::read(client, workload, before.as_ref(), &dry.plan.placement).await;
        Ok(Self { plan: Some(dry.hash), ..applying.with(moving) })
    }

    fn of_manifests(now: &Workload, next: &Workload, before: Option<&Placement>) -> Self {
        let copies = before.iter().flat_map(|placement| &placement.copies);
        let clusters: Vec<ClusterName> = copies.map(|copy| copy.cluster.clone()).collect();
        let leaving = Leaving::between(now, next, &clusters);

        let notes = leaving.iter().map(|one| one.text(&now.name)).collect();
        Self { leaving, notes, ..Self::default() }
    }

    fn with(mut self, moving: Moving) -> Self {
        self.missing = moving.missing;
        self.notes.extend(texts(&moving.unchecked));
        self
    }
}

fn texts(unchecked: &[Unchecked]) -> Vec<String> {
    unchecked.iter().map(Unchecked::text).collect()
}
