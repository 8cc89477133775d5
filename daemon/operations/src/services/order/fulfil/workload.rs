//! Starts, stops and clears the workload of an order. Each function returns what it still waits
//! for, or `None`.

use std::path::Path;

use serde_json::Value;
use verbund_agent_core::Clearing;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{from_resource, now};
use verbund_keys::SecretValues;
use verbund_model::resource::{CopyPhase, CopyRole, Millis, PlacedCopy, Workload};
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, WorkloadName};
use verbund_texts::{listed, millis_of, t};
use zeroize::Zeroizing;

use super::Provider;
use crate::action::{Loss, SubmitError};
use crate::documents::document::{Access, Origin};
use crate::resource;
use crate::services::order::delivery::Secrets;
use crate::workloads::apply::{self, How, RequestedChanges, Sealing, SecretsAmong};
use crate::workloads::secret::setting::Values;
use crate::workloads::secret::{SecretToSeal, recipients};
use crate::workloads::silence::Silences;
use crate::workloads::volumes::MissingVolumes;
use crate::workloads::{data, placing, secret};

/// After a change, the placement is still that of the earlier workload until the leader has planned
/// and the agent has reported.
const SETTLING: Millis = 3_000;

impl Provider<'_> {
    /// Applies a workload with its secrets, and waits until it is ready. Changes nothing if it
    /// would start without the content of its volumes, unless that is `accepted`.
    pub(super) async fn start(
        self,
        name: &WorkloadName,
        document: &Value,
        secrets: &Secrets,
        sealing: &Sealing,
        accepted: &[Loss],
    ) -> Result<Option<String>, SubmitError<MissingVolumes>> {
        let (client, mut tell) = (self.client, self.tell);
        let origin = Origin {
            directory: Path::new("."),
            organisation: None,
            clusters: &[],
            access: Access::Confined,
        };
        let requested = RequestedChanges::read(vec![document.clone().into()], origin, &mut |_| {})?;

        let how = How {
            secrets: SecretsAmong { sealing: sealing.clone(), ..SecretsAmong::default() },
            ..How::default()
        };
        let mut preview = apply::preview(client, requested, how, accepted).await?;
        preview.notes.iter().for_each(|note| tell(note));
        // The change of another order can take the room before this one is submitted.
        preview.bind_plan();
        let all = match apply::submit(client, preview, accepted, &mut tell).await {
            Err(SubmitError::Failed(nowhere)) if nowhere.exit() == Exit::NotPlaceable => {
                return Ok(Some(t!("order-waits-for-cluster")));
            }
            all => all?,
        };
        for applied in all {
            applied.result?;
        }

        let read = client.get(Kind::Workload, name.as_str()).await?;
        let resource = read.ok_or_else(|| resource::none(Kind::Workload, name.as_str()))?.value;
        match self.seal(&from_resource(&resource)?, secrets, None).await {
            Err(nowhere) if nowhere.exit() == Exit::NotPlaceable => {
                return Ok(Some(t!("order-waits-for-cluster")));
            }
            sealed => sealed?,
        }

        let Some(placement) = placing::placement(client, name).await? else {
            return Ok(Some(t!("copy-none")));
        };
        let silences = Silences::ask(client).await?;
        let is_ready = |copy: &PlacedCopy| {
            copy.phase == CopyPhase::Ready && silences.of_cluster(&copy.cluster).is_none()
        };
        let mut active =
            placement.copies.iter().filter(|copy| copy.role == CopyRole::Active).peekable();

        let is_settled = millis_of(&resource.metadata.changed)
            .is_none_or(|changed| now().abs_diff(changed) >= SETTLING);
        if !is_settled {
            return Ok(Some(t!("order-waits-starting")));
        }

        let runs = active.peek().is_some() && active.all(is_ready);
        if placement.copies.is_empty() {
            return Ok(Some(t!("order-waits-for-cluster")));
        }
        Ok((!runs).then(|| placing::line(&placement, &silences)))
    }

    /// Seals the secrets that the workload lacks. With `again`, also seals those that it has.
    pub(super) async fn seal(
        self,
        workload: &Workload,
        secrets: &Secrets,
        again: Option<Values>,
    ) -> Result<(), Failure> {
        for (name, texts) in secrets {
            let old = secret::find(self.client, &workload.name, name).await?;
            if old.is_some() && again.is_none() {
                continue;
            }

            let mut values = SecretValues::default();
            for (key, text) in texts {
                values.insert(key.clone(), Zeroizing::new(text.clone().into_bytes()));
            }

            let to = recipients::resolve(self.client, &workload.name, &[]).await?;
            // The provider does not keep the values, so the sites may seal them for further sites.
            let origin = match again {
                Some(Values::Same) => secret::Origin::Same,
                Some(Values::New) if self.delivery.generates(name) => secret::Origin::Generated,
                _ => secret::Origin::Given,
            };
            let to_seal = SecretToSeal { workload, name, values: &values, to: &to, origin };
            let put = secret::put(self.client, &to_seal, true, old).await?;
            put.reminder.iter().for_each(|text| (self.tell)(text));
        }
        Ok(())
    }

    /// Deletes a workload of this organisation, and waits until it has stopped. Its data stays on
    /// the clusters.
    pub(super) async fn stop(
        self,
        name: &WorkloadName,
        owner: &OrgName,
    ) -> Result<Option<String>, Failure> {
        let Some(read) = self.client.get(Kind::Workload, name.as_str()).await? else {
            return Ok(None);
        };
        let workload: Workload = from_resource(&read.value)?;
        if !workload.deleting && workload.organisation == *owner {
            if let Err(unsafe_yet) = data::check_outlives_deletion(self.client).await {
                return Ok(Some(unsafe_yet.problem().to_owned()));
            }
            let about = t!("about-delete", what = format!("workloads/{name}"));
            self.client.write(about, Command::DeleteWorkload { name: name.clone() }).await?;
        }
        Ok(Some(t!("order-waits-stopping")))
    }

    /// Deletes the data of a deleted workload, and waits until every cluster has confirmed that it
    /// has none.
    pub(super) async fn clear(self, name: &WorkloadName) -> Result<Option<String>, Failure> {
        let copies = data::everywhere(self.client, name).await?;

        let mut left = Vec::new();
        for copy in data::of_members(self.client, copies).await?.copies {
            let found = copy.found.iter().flatten().next();
            if let Some(found) = found.filter(|found| found.removing.is_none()) {
                let order =
                    Clearing::of_everything(name.clone(), copy.cluster.clone(), found.epoch);
                data::clearing::send(self.client, order).await?;
            }
            left.extend((found.is_some() || copy.failed.is_some()).then_some(copy.cluster));
        }

        Ok((!left.is_empty()).then(|| t!("order-waits-clearing", clusters = listed(left))))
    }
}
