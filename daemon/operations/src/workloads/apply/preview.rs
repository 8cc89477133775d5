//! Applies documents for a user. [`preview`] finds the workloads that would start without the
//! content of their volumes, and [`submit`] sends the changes once the user has accepted that.

use futures::{StreamExt as _, TryStreamExt as _};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_machine::{MIN_FORMAT, check_lent_fields, check_lent_stage};
use verbund_model::Hash;
use verbund_model::resource::Workload;
use verbund_model::view::Kind;
use verbund_texts::t;

use super::{Applied, How, RequestedChanges};
use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists as _;
use crate::documents::document::{Described, fixed};
use crate::workloads::hosting::Effects;
use crate::workloads::prepare::ready;
use crate::workloads::volumes::{Applying, MissingVolumes};
use crate::workloads::{neighbours, rollout};

/// The number of workloads whose volumes are checked at the same time.
const AT_ONCE: usize = 8;

/// Documents that were checked against the state.
pub struct Preview<'a> {
    requested: RequestedChanges,
    how: How<'a>,
    pub risks: Vec<MissingVolumes>,
    /// Translated warnings.
    pub notes: Vec<String>,
    /// The effects of changed hostings. The notes describe them.
    pub hostings: Vec<Effects>,
    /// The hashes of the plans that were checked.
    plans: Vec<Hash>,
}

impl Preview<'_> {
    pub const fn requested(&self) -> &RequestedChanges {
        &self.requested
    }

    /// Lets the log refuse any other plan than the one that was checked. Only for a single
    /// document, because each change can alter the plans of the others.
    pub(crate) fn bind_plan(&mut self) {
        if let ([plan], [_]) = (&self.plans[..], &self.requested.prepared[..]) {
            self.how.plan = Some(*plan);
        }
    }
}

impl action::Risk for MissingVolumes {
    fn loss(&self) -> Option<Loss> {
        Some(Loss::EmptyVolumes)
    }

    fn text(&self) -> String {
        MissingVolumes::text(self)
    }
}

/// Finds the risks that are not `accepted` yet, and changes nothing. Fails if a document has
/// another value for a field that documents cannot change, or if a release cannot go as requested.
pub async fn preview<'a>(
    client: &Client,
    requested: RequestedChanges,
    how: How<'a>,
    accepted: &[Loss],
) -> Result<Preview<'a>, Failure> {
    fixed::check(client, &requested.stated).await?;

    let workloads = requested.workloads().map(|one| &one.workload).collect();
    let mut notes = neighbours::warnings(client, workloads).await?;
    for described in requested.workloads() {
        check_release(client, described, &how).await?;
    }

    let may_start_empty = accepted.contains(&Loss::EmptyVolumes);
    let names: Vec<_> =
        requested.workloads().map(|one| (Kind::Workload, one.workload.name.as_str())).collect();
    let present = client.get_each(&names).await?;
    let each: Vec<_> = (requested.workloads().zip(present))
        .map(|(described, now)| {
            Applying::read(client, described, now, &how.secrets, may_start_empty)
        })
        .collect();
    let all: Vec<Applying> = futures::stream::iter(each).buffered(AT_ONCE).try_collect().await?;

    let (mut risks, mut plans) = (Vec::new(), Vec::new());
    for one in all {
        risks.extend(one.missing);
        notes.extend(one.notes);
        plans.extend(one.plan);
    }

    let hostings = requested.plan_hostings(client).await?;
    notes.extend(hostings.iter().flat_map(Effects::lines));
    Ok(Preview { requested, how, risks, notes, hostings, plans })
}

/// Fails if a release would stop after its first change.
async fn check_release(
    client: &Client,
    described: &Described,
    how: &How<'_>,
) -> Result<(), Failure> {
    let workload = &described.workload;
    let (name, is_held) = (&workload.name, !workload.spec.hold.is_empty());
    if how.pace.is_some_and(|pace| pace.one_by_one) {
        if is_held {
            return Err(Failure::usage(t!("rollout-own-hold", workload = name.as_str())));
        }
        rollout::check_first_step(client, &ready(client, described, &how.secrets).await?).await?;
    }
    if client.is_signed_in() {
        let now = client.named::<Workload>(Kind::Workload, name.as_str()).await?;
        check_stage(client, now.as_deref(), Some(workload))?;
        check_fields(client, described, how).await?;
    }
    Ok(())
}

/// Fails if a sign-in would bring a workload into production or out of it. The log refuses that,
/// too, but only after it has accepted the Secrets of the new stage.
pub fn check_stage(
    client: &Client,
    old: Option<&Workload>,
    new: Option<&Workload>,
) -> Result<(), Failure> {
    let refusal = check_lent_stage(old, new).err().filter(|_| client.is_signed_in());
    refusal.map_or(Ok(()), |refusal| Err(client.refused(&t!("about-release"), &refusal)))
}

/// Fails if a sign-in would change a field that is not on its list. The federation refuses that,
/// too, but only after it has accepted the release's Secrets.
async fn check_fields(
    client: &Client,
    described: &Described,
    how: &How<'_>,
) -> Result<(), Failure> {
    let ready = ready(client, described, &how.secrets).await?;
    let Some(now) = &ready.now else { return Ok(()) };

    check_lent_fields(now, Some(&ready.workload), MIN_FORMAT)
        .map_err(|refusal| client.refused(&t!("about-release"), &refusal))
}

/// Submits the changes, and returns the result of each document. Fails before the first change if a
/// risk is not accepted.
pub async fn submit(
    client: &Client,
    preview: Preview<'_>,
    accepted: &[Loss],
    tell: &mut (dyn FnMut(&str) + Send),
) -> Result<Vec<Applied>, SubmitError<MissingVolumes>> {
    action::check(&preview.risks, accepted)?;
    Ok(preview.requested.carry_out(client, &preview.how, tell).await?)
}
