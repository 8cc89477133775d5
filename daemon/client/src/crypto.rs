//! The effects of a change of the crypto profile.

use ::http::Method;
use verbund_model::crypto::CryptoPlan;
use verbund_model::resource::CryptoProfile;
use verbund_texts::t;

use super::Client;
use super::read::Read;
use crate::failure::Failure;

impl Client {
    /// Returns the nodes and keys that do not support a profile, and the ones that must be replaced
    /// first. Does not change anything.
    pub async fn plan_crypto(&self, profile: &CryptoProfile) -> Result<Read<CryptoPlan>, Failure> {
        let path = format!("/v1/crypto/plan?consistency={}", self.consistency.as_str());
        let body = serde_json::to_vec(profile)?.into();
        let answer = self.ask(Method::POST, &path, Some(body)).await?;
        answer
            .map(|read| self.warn_if_stale(read))
            .map_err(|error| error.failure(t!("client-reading", what = "crypto/plan")))
    }
}
