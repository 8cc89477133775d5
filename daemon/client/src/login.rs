//! The user certificate with which the client reads. It is requested with the registered key, and
//! stored for its short lifetime.
//!
//! Its own key is stored beside it in a file with mode 0600, so that reading does not open the
//! author's key each time. A thief of that file could read until the certificate expires, which
//! takes hours, but could never sign a change.

use std::path::PathBuf;
use std::sync::{Arc, PoisonError};
use std::time::{Duration, Instant};

use ::http::Method;
use data_encoding::BASE64URL_NOPAD;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use serde::{Deserialize, Serialize};
use verbund_api::port::IssuedCertificate;
use verbund_identity::LoginRequest;
use verbund_keys::{SoftwareKey, csr_for_leaf};
use verbund_model::Algorithm;
use verbund_model::resource::Millis;
use verbund_texts::t;
use verbund_tls::LiveIdentity;
use zeroize::Zeroizing;

use super::read::{is_refused_certificate, is_refused_handshake};
use super::{ApiError, Client, Http, Routes};
use crate::failure::Failure;
use crate::files;

/// The minimum remaining lifetime of a certificate that is still used, in milliseconds.
const LEAST_LIFE: Millis = 60_000;
/// Maximum size of the file in bytes.
const MAX_FILE: u64 = 256 * 1024;
/// How long a site may refuse certificates that it has just issued. While it replaces its CA, its
/// daemon still uses the previous one for a moment.
const CA_REPLACEMENT: Duration = Duration::from_secs(5);
/// Pause before another login.
const LOGIN_PAUSE: Duration = Duration::from_millis(250);

/// The file in the cache.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct CachedLogin {
    chain: String,
    not_after: Millis,
    /// The certificate's private scalar, base64url.
    scalar: String,
    /// The request for which the certificate was issued. It proves to other sites that the
    /// registered key has signed for the certificate's key. A file without it leads to a new
    /// login.
    // STORED: file_without_the_request_is_read
    #[serde(default)]
    login: Option<LoginRequest>,
}

/// The state of the certificate in this process.
#[derive(Clone, Default)]
pub(super) enum Login {
    /// It may be in the cache.
    #[default]
    InFile,
    /// The site no longer accepts the one that was in the cache.
    None,
    /// It was read from the cache, or just issued.
    Is(Arc<CachedLogin>),
}

impl Drop for CachedLogin {
    fn drop(&mut self) {
        zeroize::Zeroize::zeroize(&mut self.scalar);
    }
}

impl Client {
    /// Returns the connection for reads, with a user certificate. Requests one if necessary. Fails
    /// if the site does not issue one.
    pub async fn reader(&self) -> Result<Arc<Http>, Failure> {
        let mut reader = self.reader.lock().await;
        if let Some(http) = reader.as_ref() {
            return Ok(Arc::clone(http));
        }
        let identity = self.identity().await?;
        let http = Arc::new(Http::new(Arc::clone(&self.routes), Some(identity)));
        *reader = Some(Arc::clone(&http));
        Ok(http)
    }

    /// Returns true if reading would not ask for a passphrase.
    #[must_use]
    pub fn can_read_unattended(&self) -> bool {
        self.can_sign_unattended() || self.cached_identity().is_ok_and(|found| found.is_some())
    }

    /// Returns the user certificate, and requests one if there is none.
    pub(super) async fn identity(&self) -> Result<Arc<LiveIdentity>, Failure> {
        match self.cached_identity()? {
            Some(identity) => Ok(identity),
            None => self.login().await,
        }
    }

    /// Logs in again after an error, if the site no longer accepts our certificate. `refused` is
    /// the time since which it has refused certificates during this command. Returns false if there
    /// is nothing left to try.
    pub(super) async fn log_in_again(
        &self,
        error: &ApiError,
        refused: &mut Option<Instant>,
    ) -> Result<bool, Failure> {
        if !is_refused_certificate(error) {
            return Ok(false);
        }
        match refused {
            None => *refused = Some(Instant::now()),
            Some(since) if is_refused_handshake(error) && since.elapsed() < CA_REPLACEMENT => {
                tokio::time::sleep(LOGIN_PAUSE).await;
            }
            Some(_) => return Ok(false),
        }
        self.log_out().await?;
        Ok(true)
    }

    /// Forgets the certificate, because the site no longer accepts it.
    pub async fn log_out(&self) -> Result<(), Failure> {
        *self.reader.lock().await = None;
        *self.login.lock().unwrap_or_else(PoisonError::into_inner) = Login::None;
        if let Some(path) = self.certificate_file()? {
            // If the file cannot be removed, this process ignores it.
            let _ = std::fs::remove_file(path);
        }
        Ok(())
    }

    /// Returns the file for this federation, site and key file. The key's id would be a better
    /// name, but would require reading the key.
    fn certificate_file(&self) -> Result<Option<PathBuf>, Failure> {
        let Some(key) = &self.context.key else { return Ok(None) };
        let name = verbund_identity::sha256(
            format!("{}\n{}\n{key}", self.context.federation, self.context.pin).as_bytes(),
        );
        Ok(Some(self.paths.certificates().join(format!("{}.json", name.short()))))
    }

    pub(super) fn cached_identity(&self) -> Result<Option<Arc<LiveIdentity>>, Failure> {
        Ok(self.cached_login()?.and_then(|cached| identity(&cached).ok()))
    }

    /// Returns the certificate's key, which signs questions, and the request that the registered
    /// key has signed for it. Returns `None` if there is no certificate, or if its file lacks the
    /// request.
    pub(super) fn asker(&self) -> Result<Option<(SoftwareKey, LoginRequest)>, Failure> {
        let Some(cached) = self.cached_login()? else { return Ok(None) };
        let Some(login) = cached.login.clone() else { return Ok(None) };
        Ok(Some((certificate_key(&cached)?, login)))
    }

    fn cached_login(&self) -> Result<Option<Arc<CachedLogin>>, Failure> {
        let known = self.login.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let cached = match known {
            Login::Is(cached) => cached,
            Login::None => return Ok(None),
            Login::InFile => {
                let Some(path) = self.certificate_file()? else { return Ok(None) };
                // A cache that cannot be read counts as empty.
                let Some(text) =
                    files::read_text(&path, MAX_FILE).ok().flatten().map(Zeroizing::new)
                else {
                    return Ok(None);
                };
                let Ok(cached) = serde_json::from_str::<CachedLogin>(&text) else {
                    return Ok(None);
                };
                Arc::new(cached)
            }
        };

        // The certificate of a sign-in ends with it, so a new one would not last longer.
        let least = if self.is_signed_in() { 0 } else { LEAST_LIFE };
        if cached.not_after < super::write::now().saturating_add(least) {
            return Ok(None);
        }
        Ok(Some(cached))
    }

    async fn login(&self) -> Result<Arc<LiveIdentity>, Failure> {
        let cached = Arc::new(self.certify(&self.routes).await?);
        let identity = identity(&cached)?;
        if let Some(path) = self.certificate_file()? {
            // If the cache cannot be written, the next command logs in again.
            let _ = files::replace(&path, &Zeroizing::new(serde_json::to_vec(&*cached)?));
        }
        *self.login.lock().unwrap_or_else(PoisonError::into_inner) = Login::Is(cached);
        Ok(identity)
    }

    /// Requests a separate certificate for another program. Returns its chain and key in PEM, and
    /// when it expires. Fails if the site does not issue one.
    pub async fn certificate(&self) -> Result<(Zeroizing<String>, Millis), Failure> {
        let cached = self.certify(&self.routes).await?;
        let key = Zeroizing::new(pem("PRIVATE KEY", &certificate_key(&cached)?.to_pkcs8()?));
        Ok((Zeroizing::new(format!("{}\n{}", cached.chain.trim_end(), *key)), cached.not_after))
    }

    /// Requests a separate certificate from certain sites, and does not store it.
    pub(super) async fn identity_from(
        &self,
        routes: &Arc<Routes>,
    ) -> Result<Arc<LiveIdentity>, Failure> {
        identity(&self.certify(routes).await?)
    }

    /// Requests a certificate for a new key.
    async fn certify(&self, routes: &Arc<Routes>) -> Result<CachedLogin, Failure> {
        let author = self.author().await?;
        let key = SoftwareKey::generate(Algorithm::P256)?;
        let csr = pem("CERTIFICATE REQUEST", &csr_for_leaf(&key)?);
        let request =
            super::author::sign_login(author, self.context.federation, super::write::now(), csr)?;
        let body = serde_json::to_vec(&request)?;

        let anonymous = Http::new(Arc::clone(routes), None);
        let issued = self.until_deadline(|| async {
            let content = Some(("application/json", body.clone().into()));
            let issued = anonymous
                .json::<IssuedCertificate>(Method::POST, "/v1/certificates", content)
                .await;
            if issued.as_ref().is_err_and(super::ApiError::is_passing) {
                anonymous.turn_elsewhere().await;
            }
            issued
        });
        let (_, issued) = match issued.await {
            Ok(issued) => issued,
            Err(error) => return Err(error.failure(t!("client-login"))),
        };

        let scalar = BASE64URL_NOPAD.encode(&key.scalar()?);
        Ok(CachedLogin {
            chain: issued.chain,
            not_after: issued.not_after,
            scalar,
            login: Some(request),
        })
    }
}

fn certificate_key(cached: &CachedLogin) -> Result<SoftwareKey, Failure> {
    let scalar = Zeroizing::new(BASE64URL_NOPAD.decode(cached.scalar.as_bytes())?);
    Ok(SoftwareKey::from_scalar(Algorithm::P256, &scalar)?)
}

fn identity(cached: &CachedLogin) -> Result<Arc<LiveIdentity>, Failure> {
    let key = certificate_key(cached)?;
    let chain: Result<Vec<_>, _> =
        CertificateDer::pem_slice_iter(cached.chain.as_bytes()).collect();
    let chain = chain.map_err(|error| Failure::internal(format!("{error:?}")))?;
    let anchor = chain.last().cloned().ok_or_else(|| Failure::new(t!("client-no-chain")))?;
    let pkcs8 = key.to_pkcs8()?;
    Ok(LiveIdentity::from_pkcs8(chain, anchor, PrivatePkcs8KeyDer::from(pkcs8.to_vec()))?)
}

/// Encodes DER as PEM (RFC 7468).
fn pem(tag: &str, der: &[u8]) -> String {
    let body = Zeroizing::new(data_encoding::BASE64.encode(der));
    let lines = body
        .as_bytes()
        .chunks(64)
        .map(|line| String::from_utf8_lossy(line) + "\n")
        .collect::<String>();
    format!("-----BEGIN {tag}-----\n{lines}-----END {tag}-----\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_without_the_request_is_read() {
        let file = r#"{"chain": "c", "notAfter": 7, "scalar": "s"}"#;
        let cached: CachedLogin = serde_json::from_str(file).unwrap();

        assert!(cached.not_after == 7 && cached.login.is_none());
    }
}
