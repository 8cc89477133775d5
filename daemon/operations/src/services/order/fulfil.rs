//! The provider's next step for an order. It follows from the order's state alone, so it can be
//! repeated at any time.

mod drill;
mod workload;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::json;
use verbund_api::ProblemKind;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, now};
use verbund_model::WorkloadName;
use verbund_model::catalogue::{Offer, Order, OrderName, OrderState, OrderStep};
use verbund_model::resource::{CopyRole, Placement, Workload};
use verbund_model::view::Kind;
use verbund_texts::{listed, t};

use super::delivery::{Delivery, Secrets, document_of};
use super::jobs::Job;
use super::key::OrderKeys;
use super::request::{Artifact, OrderRequest};
use super::sealed::{Access, Place};
use super::transfer::{Parcel, add_images, is_within, pull_logins};
use super::{Due, Found, step_word};
use crate::action::{Loss, SubmitError};
use crate::cache::lists::Lists as _;
use crate::services::catalogue;
use crate::workloads::apply::Sealing;
use crate::workloads::secret::recipients;
use crate::workloads::secret::setting::Values;
use crate::workloads::{bundle, placing, secret};

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How long a command waits for a workload to start, to stop, or to be cleared.
const PATIENCE: Duration = Duration::from_secs(30 * 60);

/// The result of one attempt, with a translated text.
#[derive(Debug, PartialEq, Eq)]
pub enum Progress {
    /// The order has its next state.
    Done(String),
    /// The order needs another attempt later.
    Waits(String),
    /// The provider has said no.
    Declined(String),
    /// There is nothing to do, or a person must act first.
    Idle(String),
}

/// Returns why an order needs no work.
fn idle(order: &Order, due: Option<Due>) -> Progress {
    let name = order.name.as_str();
    Progress::Idle(match due {
        Some(Due::Approval) => t!("order-needs-approval", order = name),
        Some(due) if order.is_by_hand() && due != Due::Drill => t!("order-by-hand", order = name),
        _ => t!("order-nothing-due", order = name, state = super::state_word(order.state)),
    })
}

async fn finish(client: &Client, found: &mut Found, step: OrderStep) -> Result<Progress, Failure> {
    let word = step_word(&step);
    found.take(client, step).await?;
    Ok(Progress::Done(word))
}

async fn set_access(client: &Client, found: &mut Found, access: &Access) -> Result<(), Failure> {
    let access = Place::access(&found.order).seal(client, &found.order.provider, access).await?;
    found.take(client, OrderStep::SetAccess { access }).await.map(drop)
}

/// Records that the service is provided. With access data, it also succeeds for a service that
/// already runs, and only replaces them.
pub async fn provided(
    client: &Client,
    found: &mut Found,
    access: Option<&Access>,
) -> Result<Progress, Failure> {
    if let Some(access) = access {
        set_access(client, found, access).await?;
        if Due::of(&found.order, now()) != Some(Due::Providing) {
            return Ok(Progress::Done(t!("order-step-access")));
        }
    }
    finish(client, found, OrderStep::Provided {}).await
}

/// Records the next step of an order whose provider has done the work by hand, with new access data
/// if there is any.
pub async fn by_hand(
    client: &Client,
    found: &mut Found,
    access: Option<&Access>,
) -> Result<Progress, Failure> {
    let due = Due::of(&found.order, now());
    match (due, access) {
        (_, Some(_)) if found.order.state == OrderState::Waiting => Ok(idle(&found.order, due)),
        (Some(Due::Providing | Due::Access), None) if found.order.access.is_none() => {
            Err(Failure::usage(t!("order-needs-access", order = found.order.name.as_str())))
        }
        (Some(Due::Providing), _) | (_, Some(_)) => provided(client, found, access).await,
        (Some(Due::Stopping), _) => finish(client, found, OrderStep::Stopped {}).await,
        (Some(Due::Clearing), _) => finish(client, found, OrderStep::Cleared {}).await,
        _ => Ok(idle(&found.order, due)),
    }
}

/// Returns true if an order's own workload should run, but has no place.
pub(super) fn is_stranded(order: &Order, placement: &Placement) -> bool {
    order.serves(now()) && !placement.copies.iter().any(|copy| copy.role == CopyRole::Active)
}

/// Carries out the steps of one entry's orders by a recipe.
#[derive(Clone, Copy)]
pub struct Provider<'a> {
    pub client: &'a Client,
    pub delivery: &'a Delivery,
    /// Receives warnings.
    pub tell: &'a (dyn Fn(&str) + Sync),
}

impl Provider<'_> {
    /// Fails unless the author holds the provider's key, and the recipe fits its entry and its
    /// workload.
    pub async fn check(self) -> Result<OrderKeys, Failure> {
        let keys = OrderKeys::open(self.client).await?;
        // Orders outlive their entry.
        let offer = match catalogue::offer(self.client, &self.delivery.entry, None).await {
            Ok((_, offer)) => Some(offer),
            Err(missing) if missing.kind() == Some(ProblemKind::NotFound) => {
                (self.tell)(&t!("delivery-no-entry", entry = self.delivery.entry.as_str()));
                None
            }
            Err(failure) => return Err(failure),
        };
        self.template(&keys, offer.as_deref()).await?;
        Ok(keys)
    }

    /// Returns the workload that is copied. It may have changed since the start, so this checks it
    /// again.
    async fn template(
        self,
        keys: &OrderKeys,
        offer: Option<&Offer>,
    ) -> Result<(Workload, Sealing), Failure> {
        let template = placing::workload(self.client, &self.delivery.workload).await?;
        if template.organisation != keys.organisation {
            let (workload, owner) = (template.name.as_str(), template.organisation.as_str());
            return Err(Failure::new(t!("delivery-foreign", workload = workload, owner = owner)));
        }

        let sealing = Sealing::like(self.client, &template).await?;
        let template = bundle::open(self.client, template).await?;
        self.delivery.check(&template, offer).map(|()| (template, sealing))
    }

    /// Returns a workload with its manifests.
    async fn opened(self, name: &WorkloadName) -> Result<Workload, Failure> {
        bundle::open(self.client, placing::workload(self.client, name).await?).await
    }

    /// Reads an order. Fails if it is of another entry or provider.
    async fn own(self, name: &OrderName) -> Result<(Found, OrderKeys), Failure> {
        let (found, keys) =
            (Found::read(self.client, name).await?, OrderKeys::open(self.client).await?);
        let Order { entry, provider, .. } = &found.order;
        if (entry, provider) != (&self.delivery.entry, &keys.organisation) {
            let problem = t!(
                "delivery-other-order",
                order = name.as_str(),
                entry = entry.as_str(),
                provider = provider.as_str()
            );
            return Err(Failure::new(problem));
        }
        Ok((found, keys))
    }

    /// Does as much of an order's next step as is possible now.
    pub async fn advance(self, name: &OrderName) -> Result<Progress, Failure> {
        let (mut found, keys) = self.own(name).await?;
        let (waits, step) = match Due::of(&found.order, now()) {
            None | Some(Due::Approval | Due::Drill) if self.reseal(&found.order, &keys).await? => {
                return Ok(Progress::Done(t!("order-step-resealed")));
            }
            Some(due) if due.needs_a_person(&found.order) => {
                return Ok(idle(&found.order, Some(due)));
            }
            Some(Due::Providing) => return self.provide(&mut found, &keys).await,
            Some(Due::Access) => return self.renew(name).await,
            Some(Due::Stopping) => {
                (self.stop(name, &keys.organisation).await?, OrderStep::Stopped {})
            }
            Some(Due::Clearing) => (self.clear(name).await?, OrderStep::Cleared {}),
            due => return Ok(idle(&found.order, due)),
        };
        match waits {
            Some(reason) => Ok(Progress::Waits(reason)),
            None => finish(self.client, &mut found, step).await,
        }
    }

    /// Repeats [`Self::advance`] until the step is complete.
    pub async fn finish(self, name: &OrderName) -> Result<Progress, Failure> {
        let result = Cell::new(None);
        let attempt = async || match self.advance(name).await? {
            Progress::Waits(reason) => Ok(Some(reason)),
            other => Ok(result.replace(Some(other)).and(None)),
        };
        self.until(name, attempt).await?;
        result.take().ok_or_else(|| Failure::internal("the step has no result"))
    }

    /// Repeats an attempt until it no longer waits, and reports each new reason.
    async fn until(
        self,
        name: &WorkloadName,
        attempt: impl AsyncFn() -> Result<Option<String>, Failure>,
    ) -> Result<(), Failure> {
        let (began, mut told) = (Instant::now(), String::new());

        while let Some(reason) = attempt().await? {
            let line = format!("{name}: {reason}");
            if began.elapsed() > PATIENCE {
                return Err(
                    Failure::new(line).remedy(t!("client-deadline", seconds = PATIENCE.as_secs()))
                );
            }
            if line != told && !reason.is_empty() {
                (self.tell)(&line);
                told = line;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }

        Ok(())
    }

    /// Sets the service up, or changes it.
    async fn provide(self, found: &mut Found, keys: &OrderKeys) -> Result<Progress, Failure> {
        let order = found.order.clone();
        let (version, plan, sealed) = order.latest();
        let (_, offer) = catalogue::offer(self.client, &order.entry, Some(version)).await?;
        let (Some(plan), Some(request)) = (offer.plan(plan), keys.request(&order, sealed)) else {
            return self.decline(found, t!("order-unreadable")).await;
        };

        let is_new = order.state == OrderState::Providing;
        let exported = keys.request(&order, &order.request).and_then(|before| before.export);
        let needs_export = order.wanted.as_ref().is_some_and(|wanted| !wanted.exported);
        let export = request
            .export
            .as_ref()
            .filter(|export| needs_export && exported.as_ref() != Some(export));
        let import = request.import.as_ref().filter(|_| is_new);

        let mut faults = request.faults(plan);
        let transfers = [(export, Job::Export), (import, Job::Restore)];
        faults.extend(transfers.into_iter().filter_map(|(to, job)| self.cannot_transfer(to?, job)));
        if !faults.is_empty() {
            return self.decline(found, faults.join("; ")).await;
        }

        let before = self.known_access(&order, keys).await?;
        // The export comes first, so that nothing has changed if it fails.
        if let Some(to) = export {
            let (parcel, workload) = (Parcel::new()?, self.opened(&order.name).await?);
            self.delivery.run(Job::Export, &order.name, &before, &parcel.data()).await?;
            let (_, present) =
                catalogue::offer(self.client, &order.entry, Some(&order.version)).await?;
            match self.push(&parcel, to, &present, &request, &workload).await {
                Ok(digest) => found.take(self.client, OrderStep::Exported { digest }).await?,
                Err(failure) => return self.decline_transfer(found, &failure).await,
            };
        }

        let (original, sealing) = self.original(&order, keys, &offer).await?;
        let mut document =
            self.delivery.document(&original, &order.name, plan, &request.parameters);
        document["spec"]["customer"] = json!(order.customer);
        let secrets = self.delivery.secrets(&original, &before);
        let access = self.delivery.access(&document, &secrets);

        // Passwords are stored in the order before the workload gets them, so that a restart does
        // not invent others. Values that the customer uses stay until the change is made.
        let mut early = access.clone();
        early.extend(before.clone().into_iter().filter(|_| !is_new));
        if order.access.is_none() || early != before {
            set_access(self.client, found, &early).await?;
        }

        // Refusing a change gives the workload a new version. So if the order is still the same
        // after that version was read, this cannot apply a change that was rolled back.
        if !is_new && let Some(read) = self.client.get(Kind::Workload, order.name.as_str()).await? {
            document["metadata"]["resourceVersion"] = json!(read.value.metadata.resource_version);
            if Found::read(self.client, &order.name).await?.version != found.version {
                return Ok(Progress::Waits(String::new()));
            }
        }

        // A new service has no data yet.
        let accepted = Vec::from_iter(is_new.then_some(Loss::EmptyVolumes));
        match self.start(&order.name, &document, &secrets, &sealing, &accepted).await {
            Ok(None) => {}
            Ok(Some(reason)) => return Ok(Progress::Waits(reason)),
            Err(SubmitError::Failed(failure)) => return Err(failure),
            Err(SubmitError::NotAccepted(missing)) => {
                (self.tell)(&format!("{}: {}", order.name, missing.text()));
                return self.decline(found, t!("order-would-start-empty")).await;
            }
        }
        if access != early {
            set_access(self.client, found, &access).await?;
        }

        if let Some(from) = import {
            let parcel = Parcel::new()?;
            if let Err(failure) = parcel.pull(from).await {
                return self.decline_transfer(found, &failure).await;
            }
            self.delivery.run(Job::Restore, &order.name, &access, &parcel.data()).await?;
        }

        finish(self.client, found, OrderStep::Provided {}).await
    }

    /// Seals the secrets of a service that runs nowhere, if a site that would fit cannot open them.
    /// That happens when the customer chooses other sites. Returns true if it has sealed.
    async fn reseal(self, order: &Order, keys: &OrderKeys) -> Result<bool, Failure> {
        let (client, name) = (self.client, &order.name);
        if !order.has_workload
            || !placing::placement(client, name).await?.is_some_and(|one| is_stranded(order, &one))
        {
            return Ok(false);
        }
        let fitting = match recipients::resolve(client, name, &[]).await {
            Err(nowhere) if nowhere.exit() == Exit::NotPlaceable => return Ok(false),
            fitting => fitting?,
        };

        let workload = placing::workload(client, name).await?;
        let access = self.known_access(order, keys).await?;
        let mut lacking = Secrets::new();
        for (secret, values) in self.delivery.secrets(&workload, &access) {
            let stored = secret::find(client, name, &secret).await?;
            let sealed_for = stored.map(|(_, stored)| stored.sealed.recipients).unwrap_or_default();
            if fitting.keys().all(|site| sealed_for.contains_key(site)) {
                continue;
            }

            // A new value could make the service's data unreadable.
            if !self.delivery.can_repeat(&secret) {
                let sites = listed(sealed_for.keys());
                return Err(Failure::new(t!(
                    "delivery-cannot-reseal",
                    secret = secret.as_str(),
                    sites = sites
                )));
            }
            lacking.insert(secret, values);
        }

        // An excluded site that knew these values still knows them.
        self.seal(&workload, &lacking, Some(Values::Same)).await?;
        Ok(!lacking.is_empty())
    }

    /// Returns the workload to which the recipe applies. The template may be that of a later
    /// version by now, so an order that keeps its version keeps its own workload.
    async fn original(
        self,
        order: &Order,
        keys: &OrderKeys,
        offer: &Offer,
    ) -> Result<(Workload, Sealing), Failure> {
        let own = self.client.named::<Workload>(Kind::Workload, order.name.as_str()).await?;
        if let Some(own) =
            own.filter(|_| order.activated.is_some() && offer.version == order.version)
        {
            let sealing = Sealing::like(self.client, &own).await?;
            return Ok((bundle::open(self.client, Arc::unwrap_or_clone(own)).await?, sealing));
        }
        let is_present = match catalogue::offer(self.client, &order.entry, None).await {
            Err(failure) if failure.kind() == Some(ProblemKind::NotFound) => false,
            present => present?.1.version == offer.version,
        };
        self.template(keys, is_present.then_some(offer)).await
    }

    /// Returns the order's access data. Fails if the workload has a password that is missing there,
    /// because new access data would replace the customer's only copy by a wrong one.
    async fn known_access(self, order: &Order, keys: &OrderKeys) -> Result<Access, Failure> {
        let known = keys.access(order).unwrap_or_default();
        for name in self.delivery.unknown_secrets(&known) {
            if secret::find(self.client, &order.name, &name).await?.is_some() {
                let problem =
                    t!("delivery-secret-lost", secret = name.as_str(), order = order.name.as_str());
                return Err(Failure::new(problem));
            }
        }
        Ok(known)
    }

    /// Returns why data cannot be moved to or from an artifact. Customers name it, so its registry
    /// must be a listed one.
    fn cannot_transfer(self, artifact: &Artifact, job: Job) -> Option<String> {
        let registries = &self.delivery.registries;
        if self.delivery.job(job).is_err() || registries.is_empty() {
            return Some(t!("order-no-transfer"));
        }
        (!is_within(&artifact.repository, registries))
            .then(|| t!("order-other-registry", registries = registries.join(", ")))
    }

    async fn push(
        self,
        parcel: &Parcel,
        to: &Artifact,
        offer: &Offer,
        request: &OrderRequest,
        workload: &Workload,
    ) -> Result<verbund_model::Hash, Failure> {
        let logins = pull_logins(&self.delivery.secrets(workload, &Access::new()));
        let workload = document_of(workload);

        let mut images = BTreeSet::new();
        if self.delivery.images != Some(false) {
            add_images(&mut images, &workload);
        }
        let request = OrderRequest { export: None, import: None, ..request.clone() };
        let images = parcel.copy_images(&images, &logins, to).await?;
        let documents = [
            ("entry.json", json!(offer)),
            ("request.json", json!(request)),
            ("workload.json", workload),
            ("images.json", images),
        ];
        parcel.push(&documents, to).await
    }

    /// Every member can read the reason, so only the provider's log has the details.
    async fn decline_transfer(
        self,
        found: &mut Found,
        failure: &Failure,
    ) -> Result<Progress, Failure> {
        (self.tell)(&format!("{}: {}", found.order.name, failure.problem()));
        self.decline(found, t!("order-transfer-failed")).await
    }

    /// Refuses a change, or gives a new order up.
    async fn decline(self, found: &mut Found, reason: String) -> Result<Progress, Failure> {
        const MAX_REASON: usize = 1_000;
        let reason: String = reason.chars().take(MAX_REASON).collect();
        found.take(self.client, found.declining(reason.clone())).await?;
        Ok(Progress::Declined(reason))
    }

    /// Replaces the secrets of an order's workload and its access data, for example because a
    /// former provider knows them.
    pub async fn renew(self, name: &OrderName) -> Result<Progress, Failure> {
        let (mut found, _) = self.own(name).await?;
        if found.order.state != OrderState::Providing && !found.order.serves(now()) {
            return Ok(idle(&found.order, None));
        }
        let workload = self.opened(name).await?;
        let secrets = self.delivery.secrets(&workload, &Access::new());
        self.seal(&workload, &secrets, Some(Values::New)).await?;
        set_access(
            self.client,
            &mut found,
            &self.delivery.access(&document_of(&workload), &secrets),
        )
        .await?;
        Ok(Progress::Done(t!("order-step-access")))
    }
}
