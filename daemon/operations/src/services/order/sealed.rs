//! Seals and opens the parts of an order that only customer and provider may read.

use std::collections::BTreeMap;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_keys::{Opener as _, SharedKey};
use verbund_machine::limits::MAX_ORDER_PART_BYTES;
use verbund_model::catalogue::{Order, OrderName, SealedPart};
use verbund_model::resource::Der;
use verbund_model::view::Resource;
use verbund_model::{FederationId, OrgName, PublicKey};
use verbund_texts::t;
use zeroize::Zeroizing;

use super::key::{OrderKeys, public_key};
use super::request::OrderRequest;

/// The purposes of the two kinds of sealed data (HPKE `info`).
const CONTENT: &[u8] = b"verbund.order.v1";
const CONTENT_KEY: &[u8] = b"verbund.order.key.v1";
/// Parts are padded to a multiple of this many bytes, so that their length reveals little.
const PADDING: usize = 256;

/// Addresses and credentials of a service, by name.
pub type Access = BTreeMap<String, String>;

/// The place of a sealed part. It cannot be opened in another one.
#[derive(Clone, Copy)]
pub struct Place<'a> {
    order: &'a OrderName,
    customer: &'a OrgName,
    part: &'static str,
}

impl<'a> Place<'a> {
    #[must_use]
    pub const fn request(order: &'a OrderName, customer: &'a OrgName) -> Self {
        Self { order, customer, part: "request" }
    }

    #[must_use]
    pub const fn access(order: &'a Order) -> Self {
        Self { order: &order.name, customer: &order.customer, part: "access" }
    }

    #[must_use]
    pub const fn message(order: &'a Order) -> Self {
        Self { order: &order.name, customer: &order.customer, part: "message" }
    }

    fn context(self, federation: &FederationId) -> Vec<u8> {
        format!("{federation}\n{}\n{}\n{}", self.order, self.customer, self.part).into_bytes()
    }

    /// Seals a part for the present keys of the customer and a provider.
    pub async fn seal(
        self,
        client: &Client,
        provider: &OrgName,
        content: &impl Serialize,
    ) -> Result<SealedPart, Failure> {
        let mut to = BTreeMap::new();
        for party in [self.customer, provider] {
            to.insert(party.clone(), public_key(client, party).await?);
        }
        self.seal_for(&client.context().federation, &to, content)
    }

    pub fn seal_for(
        self,
        federation: &FederationId,
        to: &BTreeMap<OrgName, PublicKey>,
        content: &impl Serialize,
    ) -> Result<SealedPart, Failure> {
        let mut text = Zeroizing::new(serde_json::to_vec(content)?);
        let length = text.len();
        if length as u64 > MAX_ORDER_PART_BYTES {
            let large = t!(
                "order-part-large",
                part = self.part,
                found = length,
                most = MAX_ORDER_PART_BYTES
            );
            return Err(Failure::new(large).of_kind(ProblemKind::TooLarge));
        }

        text.resize(length.next_multiple_of(PADDING), b' ');
        let (key, context) = (SharedKey::generate()?, self.context(federation));
        let ciphertext = Der(verbund_keys::seal(key.public_key(), CONTENT, &context, &text)?);
        Ok(SealedPart { ciphertext, recipients: key.share(CONTENT_KEY, &context, to)? })
    }
}

impl OrderKeys {
    /// Returns `None` if the part is not sealed for this organisation, or does not have the form of
    /// `T`.
    fn opened<T: DeserializeOwned>(&self, place: Place<'_>, part: &SealedPart) -> Option<T> {
        let (context, recipient) =
            (place.context(&self.federation), part.recipients.get(&self.organisation)?);
        let own = self.keys.iter().find(|key| *key.public_key() == recipient.key)?;
        let key = SharedKey::receive(own, CONTENT_KEY, &context, recipient)?;
        serde_json::from_slice(&key.open(CONTENT, &context, &part.ciphertext.0).ok()?).ok()
    }

    /// Opens the request of an order, or that of its wanted change.
    #[must_use]
    pub fn request(&self, order: &Order, part: &SealedPart) -> Option<OrderRequest> {
        self.opened(Place::request(&order.name, &order.customer), part)
    }

    #[must_use]
    pub fn access(&self, order: &Order) -> Option<Access> {
        self.opened(Place::access(order), order.access.as_ref()?)
    }

    /// Opens a message about an incident.
    #[must_use]
    pub fn message(&self, order: &Order, part: &SealedPart) -> Option<String> {
        self.opened(Place::message(order), part)
    }

    /// Replaces the sealed parts of an order's resource by their content, as far as they can be
    /// opened.
    pub fn unseal(&self, resource: &mut Resource) -> Result<(), Failure> {
        let order: Order = from_resource(resource)?;
        if let Some(request) = self.request(&order, &order.request) {
            resource.spec["request"] = json!(request);
        }
        if let Some(request) =
            order.wanted.as_ref().and_then(|wanted| self.request(&order, &wanted.request))
        {
            resource.status["wanted"]["request"] = json!(request);
        }
        if let Some(access) = self.access(&order) {
            resource.status["access"] = json!(access);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(organisation: &str, keys: Vec<SharedKey>) -> OrderKeys {
        OrderKeys {
            organisation: organisation.parse().unwrap(),
            federation: FederationId::default(),
            keys,
        }
    }

    fn sealed(place: Place<'_>, reader: &OrderKeys, content: &str) -> Result<SealedPart, Failure> {
        let to = [(reader.organisation.clone(), reader.keys[0].public_key().clone())].into();
        place.seal_for(&reader.federation, &to, &content)
    }

    #[test]
    fn part_opens_only_in_its_place() {
        let (kiel, name, other) = (
            keys("kiel", vec![SharedKey::generate().unwrap()]),
            "a".parse().unwrap(),
            "b".parse().unwrap(),
        );
        let place = Place::request(&name, &kiel.organisation);
        let part = sealed(place, &kiel, "geheim").unwrap();
        assert_eq!(kiel.opened::<String>(place, &part).as_deref(), Some("geheim"));

        let stranger = "ulm".parse().unwrap();
        for moved in [
            Place { order: &other, ..place },
            Place { part: "access", ..place },
            Place { customer: &stranger, ..place },
        ] {
            assert_eq!(kiel.opened::<String>(moved, &part), None);
        }

        assert_eq!(
            keys("kiel", vec![SharedKey::generate().unwrap()]).opened::<String>(place, &part),
            None
        );
    }

    #[test]
    fn largest_part_fits_the_limit_of_the_log() {
        let (kiel, name) =
            (keys("kiel", vec![SharedKey::generate().unwrap()]), "a".parse().unwrap());
        let (place, most) = (
            Place::request(&name, &kiel.organisation),
            usize::try_from(MAX_ORDER_PART_BYTES).unwrap(),
        );
        let largest = sealed(place, &kiel, &"x".repeat(most - 2)).unwrap();
        assert_eq!(
            largest.ciphertext.0.len() as u64,
            verbund_machine::limits::MAX_SEALED_PART_BYTES
        );
        assert_eq!(
            sealed(place, &kiel, &"x".repeat(most - 1)).unwrap_err().kind(),
            Some(ProblemKind::TooLarge)
        );
    }
}
