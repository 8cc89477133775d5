//! Applies documents for a user. [`preview`] finds the workloads that would start without the
//! content of their volumes, and [`submit`] sends the changes once the user has accepted that.

use verbund_client::Client;
use verbund_client::failure::Failure;

use super::{Applied, How, RequestedChanges};
use crate::action::{self, Loss, SubmitError};
use crate::documents::document::fixed;
use crate::workloads::volumes::{self, MissingVolumes};

/// Documents that were checked against the state.
pub struct Preview<'a> {
    requested: RequestedChanges,
    how: How<'a>,
    pub risks: Vec<MissingVolumes>,
}

impl Preview<'_> {
    pub const fn requested(&self) -> &RequestedChanges {
        &self.requested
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
/// another value for a field that documents cannot change.
pub async fn preview<'a>(
    client: &Client,
    requested: RequestedChanges,
    how: How<'a>,
    accepted: &[Loss],
) -> Result<Preview<'a>, Failure> {
    fixed::check(client, &requested.stated).await?;

    // A plan can fail where the documents succeed together, so none is made without need.
    let mut risks = Vec::new();
    if !accepted.contains(&Loss::EmptyVolumes) {
        for described in requested.workloads() {
            risks.extend(volumes::applied(client, described, &how.secrets).await?);
        }
    }

    Ok(Preview { requested, how, risks })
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
