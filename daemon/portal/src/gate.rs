//! Identifies the client of a request, and limits its rate.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::{Duration, Instant};

use aws_lc_rs::constant_time::verify_slices_are_equal;
use data_encoding::{BASE64, HEXLOWER};
use http::HeaderMap;
use http::header::AUTHORIZATION;
use parking_lot::Mutex;
use serde::Serialize;
use verbund_api::ProblemKind;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_identity::sha256;
use verbund_model::view::Kind;
use verbund_model::{Hash, OrgName};
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::services::order::key;
use verbund_operations::services::order::key::OrderKeys;
use verbund_texts::t;

use crate::config::ClientConfig;

const PREFIX: &str = "sha256:";

/// A password for a client, and its form in the configuration.
#[derive(Serialize)]
pub struct NewSecret {
    pub secret: String,
    pub hash: String,
}

impl NewSecret {
    /// Nobody can guess 32 random bytes, so a fast hash protects them well enough.
    #[must_use]
    pub fn generate() -> Self {
        let secret = HEXLOWER.encode(&rand::random::<[u8; 32]>());
        Self { hash: format!("{PREFIX}{}", sha256(secret.as_bytes())), secret }
    }
}

/// A client of the portal, with the user as whom it acts.
pub struct Caller {
    pub name: String,
    pub organisation: OrgName,
    pub client: Client,
    secret: Hash,
    rate: Rate,
}

impl Caller {
    /// Opens the context's key. Fails unless it belongs to a user.
    pub async fn new(
        name: &str,
        config: &ClientConfig,
        rate: NonZeroU32,
        client: Client,
    ) -> Result<Self, Failure> {
        let secret = config
            .secret
            .strip_prefix(PREFIX)
            .and_then(|hash| hash.parse().ok())
            .filter(|_| !name.contains(':'));
        let secret = secret.ok_or_else(|| Failure::new(t!("portal-secret-form")))?;
        let (organisation, _) = key::user(&client).await?;
        let client = client.with_other_sites().await;
        Ok(Self {
            name: name.to_owned(),
            organisation,
            client,
            secret,
            rate: Rate::new(rate, Instant::now()),
        })
    }

    /// Counts a request. Fails if the client has sent too many.
    pub fn check_rate(&self) -> Result<(), Failure> {
        let too_many = || Failure::new(t!("portal-rate")).of_kind(ProblemKind::TooManyRequests);
        self.rate.allows(Instant::now()).then_some(()).ok_or_else(too_many)
    }

    /// Returns the keys for the orders of the client's organisation, or `None` if its user does not
    /// hold them.
    pub async fn keys(&self) -> Result<Option<OrderKeys>, Failure> {
        let stored = self.client.named(Kind::OrganisationKey, self.organisation.as_str()).await?;
        let Some(stored) = stored else { return Ok(None) };
        OrderKeys::of(&self.client, &stored).await
    }
}

/// Returns the name and the password in a request (RFC 7617).
pub fn login(headers: &HeaderMap) -> Option<(String, String)> {
    let (scheme, login) = headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    let login = String::from_utf8(BASE64.decode(login.trim().as_bytes()).ok()?).ok()?;
    let (name, password) =
        login.split_once(':').filter(|_| scheme.eq_ignore_ascii_case("basic"))?;
    Some((name.to_owned(), password.to_owned()))
}

/// Returns the client whose name and password a request has.
pub fn identify(
    callers: &BTreeMap<String, Arc<Caller>>,
    headers: &HeaderMap,
) -> Result<Arc<Caller>, Failure> {
    let known = || {
        let (name, password) = login(headers)?;
        let given = sha256(password.as_bytes());
        callers
            .get(&name)
            .filter(|caller| verify_slices_are_equal(&given.0, &caller.secret.0).is_ok())
    };
    known()
        .cloned()
        .ok_or_else(|| Failure::new(t!("portal-login")).of_kind(ProblemKind::Unauthenticated))
}

/// Allows the requests of one second at once, and more as time passes.
struct Rate {
    interval: Duration,
    /// The time until which earlier requests have used the allowance up.
    used: Mutex<Instant>,
}

impl Rate {
    fn new(per_second: NonZeroU32, now: Instant) -> Self {
        Self { interval: Duration::from_secs(1) / per_second.get(), used: Mutex::new(now) }
    }

    fn allows(&self, now: Instant) -> bool {
        let mut used = self.used.lock();
        let next = (*used).max(now) + self.interval;
        let allows = next <= now + Duration::from_secs(1);
        if allows {
            *used = next;
        }
        allows
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn idle_time_does_not_raise_the_burst() {
        let start = Instant::now();
        let rate = Rate::new(NonZeroU32::new(20).unwrap(), start);
        let allowed = |millis| {
            (0..100).filter(|_| rate.allows(start + Duration::from_millis(millis))).count()
        };
        assert_eq!([allowed(0), allowed(100), allowed(3_600_000)], [20, 2, 20]);
    }
}
