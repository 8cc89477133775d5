//! Signing a directive. A coordinator signs only a [`Preview`], and only without an [`Obstacle`].

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, sign_directive};
use verbund_identity::Directive;
use verbund_machine::Impact;
use verbund_model::FederationId;
use verbund_model::resource::SignedDirective;
use verbund_texts::t;

use super::outlook::{Outlook, outlook};

/// A directive from a file, a form or a proposal, which belongs to the client's federation.
pub struct Received {
    pub(super) directive: Directive,
    pub(super) signed: SignedDirective,
}

impl Received {
    /// Parses a directive. Fails if it belongs to another federation than the client's context,
    /// whose name is `context`.
    pub fn new(signed: SignedDirective, client: &Client, context: &str) -> Result<Self, Failure> {
        Self::of(signed, client.context().federation, context)
    }

    fn of(signed: SignedDirective, own: FederationId, context: &str) -> Result<Self, Failure> {
        let directive = super::parse(&signed)?;
        if directive.federation != own {
            return Err(Failure::new(t!("directive-other-federation", context = context)));
        }
        Ok(Self { directive, signed })
    }

    #[must_use]
    pub const fn directive(&self) -> &Directive {
        &self.directive
    }

    #[must_use]
    pub const fn signed(&self) -> &SignedDirective {
        &self.signed
    }
}

/// A directive with its current impact, as a coordinator sees it before signing.
pub struct Preview {
    pub directive: Directive,
    pub signed: SignedDirective,
    pub outlook: Outlook,
    pub(in crate::members) origin: Origin,
}

#[derive(Clone, Copy)]
pub(in crate::members) enum Origin {
    /// A site has just drafted it. The user's own answer counts, not the site's copy of it.
    Drafted {
        accepts_quorum_loss: bool,
    },
    Received,
}

/// The reason why an exclusion must not be signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// No voter would be left, so the log could never record it.
    NobodyLeft,
    /// It costs the quorum, and its first signer has not accepted that.
    QuorumLoss,
}

impl From<Obstacle> for Failure {
    fn from(obstacle: Obstacle) -> Self {
        match obstacle {
            Obstacle::NobodyLeft => {
                Self::new(t!("directive-nobody-left")).remedy(t!("directive-nobody-left-remedy"))
            }
            Obstacle::QuorumLoss => Self::new(t!("directive-quorum"))
                .remedy(t!("directive-quorum-remedy"))
                .exit_with(Exit::CheckFailed),
        }
    }
}

/// Computes the current impact of a directive. Without a network, the preview has a warning
/// instead.
pub async fn preview(client: &Client, received: Received) -> Preview {
    let Received { directive, signed } = received;
    let outlook = outlook(client, &directive).await;
    Preview { directive, signed, outlook, origin: Origin::Received }
}

/// Returns the directive with the signature of the context's key. Fails if there is an obstacle.
pub async fn sign(client: &Client, preview: &Preview) -> Result<SignedDirective, Failure> {
    preview.check()?;

    let mut signed = preview.signed.clone();
    sign_directive(client.author().await?, &mut signed)?;
    Ok(signed)
}

impl Preview {
    /// Returns `None` also if the impact is unknown.
    #[must_use]
    pub fn obstacle(&self) -> Option<Obstacle> {
        let Impact { possible, quorum, .. } = self.outlook.impact.as_ref()?;
        let accepts_quorum_loss = match self.origin {
            Origin::Drafted { accepts_quorum_loss } => accepts_quorum_loss,
            Origin::Received => self.directive.accept_quorum_loss,
        };

        if !possible {
            return Some(Obstacle::NobodyLeft);
        }
        (!quorum.survives && !accepts_quorum_loss).then_some(Obstacle::QuorumLoss)
    }

    /// Fails like [`sign`], so that a caller can stop before it asks the user.
    pub fn check(&self) -> Result<(), Failure> {
        let Some(failure) = self.obstacle().map(Failure::from) else { return Ok(()) };
        Err(match self.origin {
            Origin::Drafted { .. } => failure,
            Origin::Received => failure.and_remedy(&t!(
                "proposal-overtaken-remedy",
                command = super::command(&self.directive.order)
            )),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_model::resource::Der;

    use super::*;

    fn preview(origin: Origin, in_directive: bool, possible: bool, survives: bool) -> Preview {
        let directive: Directive = serde_json::from_value(json!({
            "v": 1, "federation": "ab".repeat(32), "generation": 0, "number": 1,
            "predecessor": "ab".repeat(32), "coordinatorSetVersion": 1, "issued": 1,
            "order": { "excludeSite": { "site": "ost", "nodes": [], "keys": [], "reason": "sold" } },
            "acceptQuorumLoss": in_directive,
        }))
        .unwrap();
        let impact = serde_json::from_value(json!({
            "index": 1, "possible": possible, "organisations": [], "sites": [], "nodes": [],
            "keys": [], "unnamed": [], "users": [], "strays": [], "workloads": [], "orphaned": [],
            "offerings": [], "secrets": [], "findings": [],
            "quorum": { "now": [], "left": [], "needed": 2, "survives": survives, "after": [] },
        }))
        .unwrap();

        let signed = SignedDirective { payload: Der(directive.to_payload()), signatures: vec![] };
        let outlook = Outlook { impact: Some(impact), ..Outlook::default() };
        Preview { directive, signed, outlook, origin }
    }

    #[test]
    fn quorum_loss_needs_the_consent_of_the_first_signer() {
        let drafted = |accepts_quorum_loss| Origin::Drafted { accepts_quorum_loss };
        let refused = Some(Obstacle::QuorumLoss);

        for (origin, in_directive, survives, obstacle) in [
            (drafted(false), false, true, None),
            (drafted(false), false, false, refused),
            // The site has added a consent that the user did not give.
            (drafted(false), true, false, refused),
            (drafted(true), true, false, None),
            (Origin::Received, false, false, refused),
            (Origin::Received, true, false, None),
        ] {
            let preview = preview(origin, in_directive, true, survives);
            assert_eq!(preview.obstacle(), obstacle);
            assert_eq!(preview.check().is_ok(), obstacle.is_none());
        }
    }

    #[test]
    fn loss_of_every_voter_cannot_be_accepted() {
        let preview = preview(Origin::Received, true, false, false);
        assert_eq!(preview.obstacle(), Some(Obstacle::NobodyLeft));
    }

    #[test]
    fn directive_of_another_federation_is_refused() {
        let Preview { directive, signed, .. } = preview(Origin::Received, false, true, true);
        assert!(Received::of(signed.clone(), directive.federation, "nord").is_ok());

        let other = "cd".repeat(32).parse().unwrap();
        let failure = Received::of(signed, other, "nord").err().unwrap();
        assert_eq!(failure.problem(), t!("directive-other-federation", context = "nord"));
    }
}
