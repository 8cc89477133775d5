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
use verbund_model::{Hash, KeyId, OrgName};
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::patience::until_answered;
use verbund_operations::services::order::key;
use verbund_operations::services::order::key::OrderKeys;
use verbund_texts::t;

use crate::config::{ClientConfig, PortalConfig};
use crate::sign_in::SignIn;
use crate::view::View;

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
    pub former_names: Vec<String>,
    pub organisation: OrgName,
    pub client: Client,
    pub key: KeyId,
    pub sign_in: Option<SignIn>,
    /// Unused in an open federation. [`crate::Portal::view`] returns the right one.
    pub view: View,
    secrets: Vec<Hash>,
    rate: Rate,
}

impl Caller {
    /// Opens the context's key, and waits until the federation answers. Fails unless the key belongs
    /// to a user.
    pub async fn new(
        name: &str,
        settings: &ClientConfig,
        config: &PortalConfig,
        client: Client,
    ) -> Result<Self, Failure> {
        if settings.secret.is_some() == settings.sign_in.is_some()
            || (settings.secret.is_none() && settings.other_secret.is_some())
        {
            return Err(Failure::new(t!("portal-secret-or-sign-in")));
        }
        let parse =
            |text: &String| text.strip_prefix(PREFIX)?.parse().ok().filter(|_| !name.contains(':'));
        let secrets: Option<_> =
            settings.secret.iter().chain(&settings.other_secret).map(parse).collect();
        let secrets = secrets.ok_or_else(|| Failure::new(t!("portal-secret-form")))?;
        let sign_in = settings
            .sign_in
            .as_ref()
            .map(|settings| SignIn::new(name, settings, config))
            .transpose()?;

        let waits = |text: &str| tracing::warn!("{}", verbund_view::clean_text(text));
        let (organisation, _) = until_answered(|| key::user(&client), waits).await?;
        let (key, rate) = (client.author().await?.id(), Rate::new(config.rate, Instant::now()));
        let (name, former_names) = (name.to_owned(), settings.former_names.clone());
        let view = View::default();
        Ok(Self { name, former_names, organisation, client, key, sign_in, view, secrets, rate })
    }

    /// Returns true if people sign in to this client with a browser.
    pub fn is_for_people(&self) -> bool {
        self.sign_in.as_ref().is_some_and(|one| one.provider.client_id().is_some())
    }

    /// Counts a request. Fails if the client has sent too many.
    pub fn check_rate(&self) -> Result<(), Failure> {
        self.rate.check()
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
        callers.get(&name).filter(|caller| {
            caller.secrets.iter().any(|secret| verify_slices_are_equal(&given.0, &secret.0).is_ok())
        })
    };
    known()
        .cloned()
        .ok_or_else(|| Failure::new(t!("portal-login")).of_kind(ProblemKind::Unauthenticated))
}

/// Allows the requests of one second at once, and more as time passes.
pub struct Rate {
    interval: Duration,
    /// The time until which earlier requests have used the allowance up.
    used: Mutex<Instant>,
}

impl Rate {
    pub fn new(per_second: NonZeroU32, now: Instant) -> Self {
        Self { interval: Duration::from_secs(1) / per_second.get(), used: Mutex::new(now) }
    }

    /// Counts a request. Fails if there were too many.
    pub fn check(&self) -> Result<(), Failure> {
        let too_many = || Failure::new(t!("portal-rate")).of_kind(ProblemKind::TooManyRequests);
        self.allows(Instant::now()).then_some(()).ok_or_else(too_many)
    }

    /// Returns true if it is as good as a new one.
    pub fn is_unused(&self, now: Instant) -> bool {
        *self.used.lock() <= now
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
