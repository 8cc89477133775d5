//! A restore drill: the data of an order is restored into a second workload, checked, and deleted
//! again (DVS-014).

use std::collections::BTreeSet;
use std::time::Instant;

use serde_json::{Value, json};
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_identity::sha256;
use verbund_model::catalogue::{OrderName, OrderStep};
use verbund_model::resource::Consent;
use verbund_model::view::Kind;
use verbund_model::{SiteName, WorkloadName};
use verbund_texts::t;

use super::{Progress, Provider, idle};
use crate::action::Loss;
use crate::cache::lists::Lists as _;
use crate::resource;
use crate::services::order::delivery::Secrets;
use crate::services::order::jobs::Job;
use crate::services::order::sealed::Access;
use crate::services::order::transfer::Parcel;
use crate::services::{catalogue, order};
use crate::workloads::apply::Sealing;

impl Provider<'_> {
    /// Runs a drill, and records it in the order if the check succeeds.
    pub async fn drill(self, name: &OrderName) -> Result<Progress, Failure> {
        [Job::Export, Job::Restore, Job::Check]
            .into_iter()
            .try_for_each(|job| self.delivery.job(job).map(drop))?;
        let (found, keys) = self.own(name).await?;
        let order = &found.order;
        let (Some(request), Some(access), true) =
            (keys.request(order, &order.request), keys.access(order), order.serves(now()))
        else {
            return Ok(idle(order, None));
        };
        let (_, offer) = catalogue::offer(self.client, &order.entry, Some(&order.version)).await?;
        let plan = offer
            .plan(&order.plan)
            .ok_or_else(|| Failure::internal("the order's version lacks its plan"))?;
        let second: WorkloadName =
            format!("drill-{}", sha256(name.as_str().as_bytes()).short()).parse()?;
        // The customer's consent is for the order's workload only, so this one requires the same
        // sites by itself.
        let (original, sealing) = self.original(order, &keys, &offer).await?;
        let mut document = self.delivery.document(&original, &second, plan, &request.parameters);
        document["spec"]["customer"] = Value::Null;
        let consent = self.client.named::<Consent>(Kind::Consent, name.as_str()).await?;
        let consent = consent.ok_or_else(|| resource::none(Kind::Consent, name.as_str()))?;
        require_sites(&mut document, &consent.sites)?;

        // An earlier drill may have been interrupted.
        self.remove(&second, &keys.organisation).await?;
        let (began, parcel) = (Instant::now(), Parcel::new()?);
        self.delivery.run(Job::Export, name, &access, &parcel.data()).await?;
        let secrets = self.delivery.secrets(&original, &Access::new());
        let restored = self.restore(&second, &document, &secrets, &sealing, &parcel).await;
        let seconds = u32::try_from(began.elapsed().as_secs()).unwrap_or(u32::MAX);
        let removed = self.remove(&second, &keys.organisation).await;
        restored.and(removed)?;
        self.client.write_if(order::change(name, OrderStep::Drilled { seconds })).await?;
        Ok(Progress::Done(t!("order-drilled", seconds = seconds)))
    }

    async fn restore(
        self,
        second: &WorkloadName,
        document: &Value,
        secrets: &Secrets,
        sealing: &Sealing,
        parcel: &Parcel,
    ) -> Result<(), Failure> {
        let start = async || {
            Ok(self.start(second, document, secrets, sealing, &[Loss::EmptyVolumes]).await?)
        };
        self.until(second, start).await?;
        let access = self.delivery.access(document, secrets);
        self.delivery.run(Job::Restore, second, &access, &parcel.data()).await?;
        self.delivery.run(Job::Check, second, &access, &parcel.data()).await
    }

    async fn remove(
        self,
        second: &WorkloadName,
        owner: &verbund_model::OrgName,
    ) -> Result<(), Failure> {
        self.until(second, async || self.stop(second, owner).await).await?;
        self.until(second, async || self.clear(second).await).await
    }
}

/// Narrows the sites of a workload to the allowed ones. In both lists, no site means every site.
fn require_sites(document: &mut Value, allowed: &BTreeSet<SiteName>) -> Result<(), Failure> {
    let place = &mut document["spec"]["requirements"]["sites"];
    let required: BTreeSet<SiteName> = serde_json::from_value(place.clone()).unwrap_or_default();
    let both: BTreeSet<&SiteName> =
        allowed.iter().filter(|site| required.is_empty() || required.contains(*site)).collect();
    match (allowed.is_empty(), both.is_empty()) {
        (true, _) => {}
        (false, true) => return Err(Failure::new(t!("waiting-not-placeable"))),
        (false, false) => *place = json!(both),
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drill_stays_within_the_consent() {
        let narrowed = |required: Value, allowed: Value| {
            let mut document = json!({"spec": {"requirements": {"sites": required}}});
            let done = require_sites(&mut document, &serde_json::from_value(allowed).unwrap());
            done.ok().map(|()| document["spec"]["requirements"]["sites"].take())
        };
        assert_eq!(narrowed(json!([]), json!(["a"])), Some(json!(["a"])));
        assert_eq!(narrowed(json!(["a", "b"]), json!([])), Some(json!(["a", "b"])));
        assert_eq!(narrowed(json!(["a", "b"]), json!(["b", "c"])), Some(json!(["b"])));
        assert_eq!(narrowed(json!(["a"]), json!(["c"])), None);
    }
}
