//! An identity provider: its endpoints and keys, the code flow, and the check of its tokens.
//!
//! The crate `openidconnect` does the protocol. It leaves `nbf` and `azp` to its caller.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use http_body_util::{BodyExt as _, Limited};
use openidconnect::core::{
    CoreAuthPrompt, CoreAuthenticationFlow, CoreClient, CoreIdToken, CoreIdTokenVerifier,
    CoreJsonWebKeySet, CoreJwsSigningAlgorithm as Algorithm, CoreTokenResponse,
};
use openidconnect::{
    AsyncHttpClient, AuthorizationCode, ClaimsVerificationError, ClientId, ClientSecret, CsrfToken,
    EndpointMaybeSet, EndpointNotSet, EndpointSet, HttpRequest, HttpResponse, IssuerUrl,
    LogoutRequest, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge, PkceCodeVerifier,
    ProviderMetadataWithLogout as Metadata, RedirectUrl, RefreshToken, Scope,
    SignatureVerificationError, TokenResponse as _,
};
use serde_json::Value;
use tokio::sync::Mutex;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_operations::web::{MAX_TOKEN, WebClient, safe_url, unchecked_claims};
use verbund_texts::t;

use crate::config::{PortalConfig, SignInConfig};

const ALGORITHMS: [Algorithm; 4] = [
    Algorithm::RsaSsaPkcs1V15Sha256,
    Algorithm::RsaSsaPssSha256,
    Algorithm::EcdsaP256Sha256,
    Algorithm::EcdsaP384Sha384,
];
/// Bytes of an answer of the provider.
const MAX_ANSWER: usize = 1 << 20;
const TIMEOUT: Duration = Duration::from_secs(10);
/// Seconds by which the provider's clock may be ahead.
const CLOCK_MARGIN: u64 = 60;
/// BSI TR-02102-1 demands this size.
const LEAST_RSA_BITS: usize = 3000;

/// The keys are read again after this time, so that a withdrawn one stops counting.
const KEYS_AGE: Duration = Duration::from_secs(600);
/// The pause before they are read again for an unknown key, and before the first ones are tried again.
const UNKNOWN_KEY_PAUSE: Duration = Duration::from_secs(60);
const FIRST_PAUSE: Duration = Duration::from_secs(2);

type Flow = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// The last good answer of the provider, or else why there is none.
type Discovery = Result<Arc<Metadata>, String>;

pub struct IdentityProvider {
    issuer: IssuerUrl,
    client_id: Option<ClientId>,
    secret: Option<ClientSecret>,
    scopes: Vec<Scope>,
    http: Http,
    /// The keys from a file. The provider is then never asked.
    fixed_keys: Option<CoreJsonWebKeySet>,
    /// With the time at which the provider was last asked.
    discovered: Mutex<Option<(Instant, Discovery)>>,
}

/// The claims of a token that was checked.
pub struct Claims {
    pub subject: String,
    pub all: Value,
}

/// What the provider says about a person.
pub struct Person {
    pub claims: Claims,
    /// With it, the portal can ask again.
    pub refresh: Option<RefreshToken>,
}

/// The secrets of one attempt to sign in.
pub struct Attempt {
    pub state: String,
    pub nonce: String,
    pub verifier: String,
}

/// Whom a token must be for.
#[derive(Clone, Copy)]
enum Audience<'a> {
    /// The portal's client. A refreshed token has no nonce.
    Client {
        nonce: Option<&'a str>,
    },
    Program(&'a str),
}

impl IdentityProvider {
    pub fn new(settings: &SignInConfig, config: &PortalConfig) -> Result<Self, Failure> {
        let issuer =
            safe_url(&settings.issuer).and_then(|_| IssuerUrl::new(settings.issuer.clone()).ok());
        let issuer = issuer.ok_or_else(|| Failure::new(t!("sign-in-issuer-form")))?;
        let is_for_people = settings.client_id.is_some();
        if (is_for_people && settings.keys_file.is_some())
            || (!is_for_people && settings.client_secret_file.is_some())
        {
            return Err(Failure::new(t!("sign-in-people-or-programs")));
        }

        let secret =
            settings.client_secret_file.as_ref().map(|path| config.text(path)).transpose()?;
        let fixed_keys = settings.keys_file.as_ref().map(|path| {
            let keys = serde_json::from_str::<CoreJsonWebKeySet>(&config.text(path)?).ok();
            let wrong = || {
                Failure::new(t!(
                    "file-form",
                    path = path.display().to_string(),
                    reason = t!("sign-in-keys-form")
                ))
            };
            keys.filter(|keys| !keys.keys().is_empty()).ok_or_else(wrong)
        });

        Ok(Self {
            issuer,
            client_id: settings.client_id.clone().map(ClientId::new),
            secret: secret.map(|text| ClientSecret::new(text.trim().to_owned())),
            scopes: settings
                .scopes
                .iter()
                .filter(|scope| *scope != "openid")
                .cloned()
                .map(Scope::new)
                .collect(),
            http: Http(config.web_client(settings.proxy.as_ref())?),
            fixed_keys: fixed_keys.transpose()?,
            discovered: Mutex::default(),
        })
    }

    pub fn issuer(&self) -> &str {
        &self.issuer
    }

    pub fn client_id(&self) -> Option<&str> {
        self.client_id.as_deref().map(String::as_str)
    }

    /// Reads the keys for the first time. Fails if that is not possible, or if one is weak.
    pub async fn prepare(&self) -> Result<(), Failure> {
        let keys = serde_json::to_value(self.keys(KEYS_AGE).await?)?;
        let signing =
            keys["keys"].as_array().into_iter().flatten().filter(|key| key["use"] != "enc");

        // Each character of the modulus has six bits.
        match signing.filter_map(|key| Some(key["n"].as_str()?.len() * 6 / 8 * 8)).min() {
            Some(bits @ ..LEAST_RSA_BITS) => {
                Err(Failure::new(t!("sign-in-weak-key", issuer = self.issuer(), bits = bits)))
            }
            _ => Ok(()),
        }
    }

    /// Returns the provider's description. Asks for it if the last attempt is older than `age`.
    async fn metadata(&self, age: Duration) -> Result<Arc<Metadata>, Failure> {
        let mut known = self.discovered.lock().await;
        let is_due = known.as_ref().is_none_or(|(at, result)| {
            at.elapsed() >= if result.is_ok() { age } else { FIRST_PAUSE }
        });

        if is_due {
            let found = Metadata::discover_async(self.issuer.clone(), &self.http).await;
            let before = known.take().and_then(|(_, result)| result.ok());
            let found = found
                .map(Arc::new)
                .or_else(|error| before.ok_or_else(|| verbund_errors::chain(&error)));
            *known = Some((Instant::now(), found));
        }
        let found = known.as_ref().map_or_else(|| Err(String::new()), |(_, result)| result.clone());
        found.map_err(|reason| self.unavailable(reason))
    }

    async fn keys(&self, age: Duration) -> Result<CoreJsonWebKeySet, Failure> {
        match &self.fixed_keys {
            Some(keys) => Ok(keys.clone()),
            None => Ok(self.metadata(age).await?.jwks().clone()),
        }
    }

    fn unavailable(&self, reason: String) -> Failure {
        Failure::new(t!("sign-in-provider-failed", issuer = self.issuer(), reason = reason))
            .of_kind(ProblemKind::NoQuorum)
    }

    async fn flow(&self, redirect: &str) -> Result<Flow, Failure> {
        let metadata = Arc::unwrap_or_clone(self.metadata(KEYS_AGE).await?);
        // The browser goes there, so the portal's own client cannot refuse it.
        if safe_url(metadata.authorization_endpoint()).is_none() {
            return Err(self.unavailable(t!("sign-in-not-https")));
        }

        let id = self
            .client_id
            .clone()
            .ok_or_else(|| Failure::internal("the client is for programs"))?;
        let flow = CoreClient::from_provider_metadata(metadata, id, self.secret.clone());
        Ok(flow.set_redirect_uri(RedirectUrl::new(redirect.to_owned())?))
    }

    /// Returns the address at which a person signs in. With `must_ask`, the provider does not rely on
    /// a session that it still has.
    pub async fn address(
        &self,
        redirect: &str,
        attempt: Attempt,
        must_ask: bool,
    ) -> Result<String, Failure> {
        let (flow, Attempt { state, nonce, verifier }) = (self.flow(redirect).await?, attempt);
        let request = flow.authorize_url(
            CoreAuthenticationFlow::AuthorizationCode,
            || CsrfToken::new(state),
            || Nonce::new(nonce),
        );

        let challenge =
            PkceCodeChallenge::from_code_verifier_sha256(&PkceCodeVerifier::new(verifier));
        let mut request = request.set_pkce_challenge(challenge).add_scopes(self.scopes.clone());
        if must_ask {
            request = request.add_prompt(CoreAuthPrompt::Login);
        }
        Ok(request.add_extra_param("ui_locales", verbund_texts::lang().tag()).url().0.into())
    }

    /// Exchanges the code with which a browser has returned.
    pub async fn redeem(
        &self,
        redirect: &str,
        attempt: Attempt,
        code: String,
    ) -> Result<Person, Failure> {
        let flow = self.flow(redirect).await?;
        let request = flow
            .exchange_code(AuthorizationCode::new(code))?
            .set_pkce_verifier(PkceCodeVerifier::new(attempt.verifier));

        let answer = request
            .request_async(&self.http)
            .await
            .map_err(|error| self.unavailable(verbund_errors::chain(&error)))?;
        self.person(&answer, Some(&attempt.nonce)).await
    }

    /// Asks about a person again. Fails if the provider no longer vouches for that person.
    pub async fn refresh(&self, redirect: &str, token: &RefreshToken) -> Result<Person, Failure> {
        let flow = self.flow(redirect).await?;
        let answer = flow.exchange_refresh_token(token)?.request_async(&self.http).await;

        let mut person = self
            .person(&answer.map_err(|error| self.unavailable(verbund_errors::chain(&error)))?, None)
            .await?;
        person.refresh.get_or_insert_with(|| token.clone());
        Ok(person)
    }

    async fn person(
        &self,
        answer: &CoreTokenResponse,
        nonce: Option<&str>,
    ) -> Result<Person, Failure> {
        let token = answer.id_token().ok_or_else(|| self.unavailable(t!("sign-in-no-id-token")))?;
        let claims = self.check(&token.to_string(), Audience::Client { nonce }).await?;
        Ok(Person { claims, refresh: answer.refresh_token().cloned() })
    }

    /// Checks the token of a program.
    pub async fn check_bearer(&self, token: &str, audience: &str) -> Result<Claims, Failure> {
        self.check(token, Audience::Program(audience)).await
    }

    async fn check(&self, text: &str, audience: Audience<'_>) -> Result<Claims, Failure> {
        let all = unchecked_claims(text)
            .ok_or_else(|| refused(t!("sign-in-token-form", most = MAX_TOKEN / 1024)))?;
        let token: CoreIdToken =
            text.parse().map_err(|error: serde_json::Error| refused(error.to_string()))?;

        let mut checked = self.verify(&token, audience, self.keys(KEYS_AGE).await?);
        if let Err(ClaimsVerificationError::SignatureVerification(
            SignatureVerificationError::NoMatchingKey,
        )) = checked
        {
            checked = self.verify(&token, audience, self.keys(UNKNOWN_KEY_PAUSE).await?);
        }
        let subject = checked.map_err(|error| refused(verbund_errors::chain(&error)))?;

        let latest = verbund_client::now() / 1000 + CLOCK_MARGIN;
        if all.get("nbf").is_some_and(|from| from.as_u64().is_none_or(|from| from > latest)) {
            return Err(refused(t!("sign-in-token-early")));
        }
        let has_several = all["aud"].as_array().is_some_and(|all| all.len() > 1);
        if matches!(audience, Audience::Client { .. })
            && has_several
            && all["azp"].as_str() != self.client_id()
        {
            return Err(refused(t!("sign-in-token-party")));
        }
        if subject.is_empty() {
            return Err(refused(t!("document-missing", field = "sub")));
        }
        Ok(Claims { subject, all })
    }

    /// Returns the subject. The verifier of a public client refuses HS256, for which the client's
    /// secret would be the key.
    fn verify(
        &self,
        token: &CoreIdToken,
        audience: Audience<'_>,
        keys: CoreJsonWebKeySet,
    ) -> Result<String, ClaimsVerificationError> {
        let (wanted, nonce) = match audience {
            Audience::Client { nonce } => (self.client_id().unwrap_or_default(), nonce),
            Audience::Program(audience) => (audience, None),
        };
        let mut verifier = CoreIdTokenVerifier::new_public_client(
            ClientId::new(wanted.to_owned()),
            self.issuer.clone(),
            keys,
        )
        .set_allowed_algs(ALGORITHMS)
        .set_other_audience_verifier_fn(|_| true);
        if matches!(audience, Audience::Program(_)) {
            // Access tokens may have the type `at+jwt`.
            verifier = verifier.allow_all_jose_types();
        }

        let check_nonce = |found: Option<&Nonce>| match nonce {
            Some(wanted) if found.is_none_or(|found| found.secret() != wanted) => {
                Err("it belongs to another attempt".to_owned())
            }
            _ => Ok(()),
        };
        Ok(token.claims(&verifier, check_nonce)?.subject().to_string())
    }

    /// Returns the address at which a person signs out of the provider, if it has one.
    pub async fn sign_out_address(&self) -> Option<String> {
        let metadata = self.metadata(KEYS_AGE).await.ok()?;
        let endpoint = metadata
            .additional_metadata()
            .end_session_endpoint
            .clone()
            .filter(|url| safe_url(url).is_some())?;
        Some(
            LogoutRequest::from(endpoint)
                .set_client_id(self.client_id.clone()?)
                .http_get_url()
                .into(),
        )
    }
}

pub fn refused(reason: String) -> Failure {
    Failure::new(t!("sign-in-token-refused", reason = reason)).of_kind(ProblemKind::Unauthenticated)
}

/// Sends the crate's requests: only with TLS, within limits, and without following redirects.
struct Http(WebClient);

#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct HttpError(String);

impl<'a> AsyncHttpClient<'a> for Http {
    type Error = HttpError;
    type Future = BoxFuture<'a, Result<HttpResponse, HttpError>>;

    fn call(&'a self, request: HttpRequest) -> Self::Future {
        let exchange = async move {
            safe_url(&request.uri().to_string()).ok_or_else(|| t!("sign-in-not-https"))?;
            let request = request.try_into().map_err(|error: reqwest::Error| error.to_string())?;

            let (head, body) = http::Response::from(self.0.send(request).await?).into_parts();
            let body = Limited::new(body, MAX_ANSWER)
                .collect()
                .await
                .map_err(|error| error.to_string())?;
            Ok(HttpResponse::from_parts(head, body.to_bytes().into()))
        };

        Box::pin(async move {
            let late = |_| Err(t!("client-deadline", seconds = TIMEOUT.as_secs()));
            tokio::time::timeout(TIMEOUT, exchange).await.unwrap_or_else(late).map_err(HttpError)
        })
    }
}
