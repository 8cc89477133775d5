//! Whether a proposed directive waits for a user's signature.

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_identity::Directive;
use verbund_join::counted;
use verbund_model::KeyId;
use verbund_model::resource::{Federation, Proposal};
use verbund_model::view::Kind;

use super::signing::{self, Preview, Received};
use crate::cache::lists::Lists;
use crate::members::exclusion::check_signer;

/// The state of a proposed directive for one user.
pub enum Standing {
    /// It is in force and needs no further signatures.
    InForce,
    /// A recorded directive has taken its number.
    Overtaken,
    /// The coordinators have changed since it was proposed.
    OtherCoordinators,
    /// The user is not a coordinator.
    Watched(Preview),
    /// The user has signed it.
    Signed(Preview),
    /// It must not be signed, for this reason.
    Blocked(Preview, Failure),
    /// It waits for the user's signature.
    Open(Preview),
}

impl Standing {
    /// Reads the state of `received`, which is the directive of `proposal`.
    pub async fn read(
        client: &Client,
        lists: &impl Lists,
        federation: &Federation,
        proposal: &Proposal,
        received: Received,
        user: KeyId,
    ) -> Result<Self, Failure> {
        if proposal.done {
            return Ok(Self::InForce);
        }

        let recorded = lists.all(Kind::Directive).await?;
        // This comes first, because it turns away from the site to be excluded.
        let mut preview = signing::preview(client, received).await;
        // Without a quorum, a directive is in force before the log contains it.
        let held = client.directive(&Directive::hash_of(&preview.signed).to_string()).await;

        preview.outlook.warnings.extend(held.as_ref().err().map(crate::unread::text));

        Ok(if held.is_ok_and(|held| held.is_some()) {
            Self::InForce
        } else if super::overtaken(proposal, &recorded).is_some() {
            Self::Overtaken
        } else if proposal.coordinator_set_version != federation.coordinators.version {
            Self::OtherCoordinators
        } else if check_signer(federation, user).is_err() {
            Self::Watched(preview)
        } else if proposal.approvals.contains(&user) && missing(federation, proposal) > 0 {
            // If none is missing, the last signer of a sealed exclusion could not submit it. Any
            // signer can do that.
            Self::Signed(preview)
        } else if let Err(failure) = preview.check() {
            Self::Blocked(preview, failure)
        } else {
            Self::Open(preview)
        })
    }

    /// Returns the preview, as long as the directive can still be signed.
    #[must_use]
    pub const fn preview(&self) -> Option<&Preview> {
        match self {
            Self::InForce | Self::Overtaken | Self::OtherCoordinators => None,
            Self::Watched(preview)
            | Self::Signed(preview)
            | Self::Blocked(preview, _)
            | Self::Open(preview) => Some(preview),
        }
    }
}

/// Returns the number of missing signatures.
#[must_use]
pub fn missing(federation: &Federation, proposal: &Proposal) -> usize {
    let have = counted(federation, &proposal.approvals).len();
    (federation.coordinators.threshold as usize).saturating_sub(have)
}
