//! Excluding a member. [`preview`] drafts the directive for the first signer, and [`delivery`]
//! decides how it reaches the other coordinators. [`super::directive`] signs, proposes and submits
//! it.

mod remains;

use verbund_api::port::Drawn;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::resource::{Der, Federation, SignedDirective};
use verbund_model::{KeyId, SiteName};
use verbund_texts::t;

pub use self::remains::{Customers, Unchanged};
use super::directive::outlook::Outlook;
use super::directive::proposed::Audience;
use super::directive::sealed::Readers;
use super::directive::signing::{Origin, Preview};
use super::member::Member;
use crate::action::Loss;
use crate::cache::lists::Lists;

/// An exclusion that a coordinator asks for.
pub struct Request {
    pub member: Member,
    pub reason: String,
    /// Given in advance, because the accepted loss of the quorum is part of what is signed.
    pub accepted: Vec<Loss>,
}

/// Drafts the directive and computes its impact. Changes nothing.
///
/// Asking a site to be excluded warns it, and its answer may be false. If no other site answers,
/// `may_ask` is called first, and can refuse.
pub async fn preview<E: From<Failure>>(
    client: &Client,
    request: Request,
    may_ask: impl FnOnce(SiteName) -> Result<(), E>,
) -> Result<Preview, E> {
    let accepts_quorum_loss = request.accepted.contains(&Loss::QuorumLoss);
    let wanted = request.member.exclusion(request.reason, accepts_quorum_loss);
    if let Some(site) = client.turn_from(&wanted).await? {
        may_ask(site)?;
    }

    let Drawn { directive, impact } = client.draw_up(&wanted).await?;
    let signed = SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    let outlook = Outlook::of(client, impact).await;
    Ok(Preview { directive, signed, outlook, origin: Origin::Drafted { accepts_quorum_loss } })
}

/// Fails if the first signer is not a coordinator.
pub fn check_signer(federation: &Federation, signer: KeyId) -> Result<(), Failure> {
    if federation.coordinators.keys.iter().any(|key| key_id(key) == signer) {
        return Ok(());
    }
    Err(Failure::new(t!("directive-no-coordinator")).remedy(t!("directive-no-coordinator-remedy")))
}

/// How the first signer wants to pass an exclusion on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    Sealed,
    Unsealed,
    FileOnly,
}

impl Sharing {
    /// Chooses from the user's two options. If both are set, the more private one wins.
    #[must_use]
    pub const fn of(file_only: bool, unsealed: bool) -> Self {
        match (file_only, unsealed) {
            (true, _) => Self::FileOnly,
            (false, true) => Self::Unsealed,
            (false, false) => Self::Sealed,
        }
    }
}

/// Where an exclusion goes after its first signature.
pub enum Delivery {
    /// To the sites, because one signature is enough.
    Submit,
    File,
    /// In the log, where the member to be excluded can read it.
    Unsealed,
    Sealed(Readers),
    /// As a file, because too few coordinators have a sealing key.
    CannotSeal(Readers),
}

impl Delivery {
    /// Returns who reads the exclusion in the log. Returns `None` if it stays out of the log.
    #[must_use]
    pub const fn audience(&self) -> Option<Audience> {
        match self {
            Self::Submit | Self::File | Self::CannotSeal(_) => None,
            Self::Unsealed => Some(Audience::Everybody),
            Self::Sealed(_) => Some(Audience::Coordinators),
        }
    }
}

/// Decides how the first signer passes an exclusion on. It is unsealed only on request. Fails if
/// the signer is not a coordinator.
pub async fn delivery(
    lists: &impl Lists,
    federation: &Federation,
    signer: KeyId,
    sharing: Sharing,
) -> Result<Delivery, Failure> {
    check_signer(federation, signer)?;

    Ok(match sharing {
        Sharing::FileOnly => Delivery::File,
        _ if federation.coordinators.threshold == 1 => Delivery::Submit,
        Sharing::Unsealed => Delivery::Unsealed,
        Sharing::Sealed => match Readers::read(lists, federation).await? {
            readers if readers.suffice_for(&signer) => Delivery::Sealed(readers),
            readers => Delivery::CannotSeal(readers),
        },
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::Algorithm;
    use verbund_model::view::{Kind, Resource};

    use super::*;

    struct NoSealingKeys;

    impl Lists for NoSealingKeys {
        async fn all(&self, _: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
            Ok(Vec::new())
        }
    }

    fn federation(threshold: u32) -> Federation {
        let key = |_| SoftwareKey::generate(Algorithm::P384).unwrap().public_key().to_string();
        let keys = [1, 2].map(key);
        let coordinators = json!({ "version": 1, "keys": keys, "threshold": threshold });
        let federation = json!({ "id": "ab".repeat(32), "name": "dvc", "generation": 0, "coordinators": coordinators });
        serde_json::from_value(federation).unwrap()
    }

    #[tokio::test]
    async fn exclusion_is_unsealed_only_on_request() {
        for (threshold, sharing, audience) in [
            (2, Sharing::of(false, false), None),
            (2, Sharing::of(true, true), None),
            (2, Sharing::of(false, true), Some(Audience::Everybody)),
            (1, Sharing::of(false, true), None),
        ] {
            let federation = federation(threshold);
            let signer = key_id(&federation.coordinators.keys[0]);
            let delivery = delivery(&NoSealingKeys, &federation, signer, sharing).await.unwrap();
            assert_eq!(delivery.audience(), audience);
        }
    }

    #[tokio::test]
    async fn only_signature_is_submitted_unless_a_file_is_wanted() {
        for (threshold, sharing, is_submitted) in [
            (1, Sharing::Sealed, true),
            (1, Sharing::Unsealed, true),
            (1, Sharing::FileOnly, false),
            (2, Sharing::Sealed, false),
        ] {
            let federation = federation(threshold);
            let signer = key_id(&federation.coordinators.keys[0]);
            let delivery = delivery(&NoSealingKeys, &federation, signer, sharing).await.unwrap();
            assert_eq!(matches!(delivery, Delivery::Submit), is_submitted);
        }
    }

    #[tokio::test]
    async fn first_signer_must_be_a_coordinator() {
        let refused =
            delivery(&NoSealingKeys, &federation(2), KeyId::default(), Sharing::FileOnly).await;
        assert_eq!(refused.err().unwrap().problem(), t!("directive-no-coordinator"));
    }
}
