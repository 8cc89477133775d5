//! Requests a user's certificate for reading. The site issues it for a request that the registered
//! key signs.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use bytes::Bytes;
use rcgen::{CertificateParams, KeyPair};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use verbund_api::port::IssuedCertificate;
use verbund_identity::login::LoginRequest;
use verbund_testbed::until_async;
use verbund_tls::LiveIdentity;

use super::connection::ApiEndpoint;
use crate::author::{Author, now};

/// How long a site may take until it has applied the registration of a key.
const HEARD: Duration = Duration::from_secs(30);

/// Requests a certificate for `author` from the site behind `endpoint`. Retries, because the author
/// may have just been registered at another site.
pub async fn log_in(endpoint: &ApiEndpoint, author: &Author) -> Result<Arc<LiveIdentity>> {
    Ok(until_async("a user certificate", HEARD, || log_in_once(endpoint, author)).await?.0)
}

/// Like [`log_in`], with a single try.
pub async fn log_in_once(endpoint: &ApiEndpoint, author: &Author) -> Result<Arc<LiveIdentity>> {
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let csr = CertificateParams::new(Vec::<String>::new())?.serialize_request(&key)?.pem()?;
    let (federation, key_id, time) = (author.federation(), author.key(), now());
    let signature = author.sign_bytes(&LoginRequest::message(&federation, &key_id, time, &csr))?;
    let request = LoginRequest { federation, key: key_id, time, csr, signature };
    let body = Bytes::from(serde_json::to_vec(&request)?);
    let mut connection = endpoint.connect(None).await?;
    let issued: IssuedCertificate = connection
        .post("/v1/certificates", "application/json", body)
        .await?
        .json()
        .context("logging in")?;
    let chain =
        CertificateDer::pem_slice_iter(issued.chain.as_bytes()).collect::<Result<Vec<_>, _>>()?;
    // The anchor only matters for clients that identify this one by a pin, and there are none.
    let anchor = chain.last().context("the site issued an empty chain")?.clone();
    Ok(LiveIdentity::from_pkcs8(chain, anchor, PrivatePkcs8KeyDer::from(key.serialize_der()))?)
}
