//! Connects an enrolled agent to its site's daemons. The agent requests a certificate with its
//! registered key, and the next one well before that one expires, or as soon as the daemons refuse
//! it.

use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use verbund_agent_link::{Certified, DialAs, DialTarget, Link, LinkError};
use verbund_identity::{LoginRequest, key_id};
use verbund_keys::{
    Certificate, CertificateError, IssueError, KeyError, SignError, Signer, SoftwareKey,
    csr_for_leaf,
};
use verbund_model::Algorithm;
use verbund_model::resource::Der;
use verbund_tls::{
    Address, AddressError, Bundle, Dialer, Domain, IdentityError, LiveIdentity, Pin, Pinned,
    TlsCredentials, Trust, renewal_due,
};

use crate::anchors::AnchorStore;
use crate::clock::Clock;
use crate::enrolment::Enrolment;

/// Delay after a failed request for a certificate.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// Delay between two checks of a connection that does not work. A lease lasts for several of them.
const CHECK_DELAY: Duration = Duration::from_secs(1);

/// The reason why an agent cannot connect to its site.
#[derive(Debug, thiserror::Error)]
pub enum ConnectionError {
    #[error(transparent)]
    Address(#[from] AddressError),
    #[error("cannot read the site's trust anchor: {0}")]
    Anchor(String),
    #[error("cannot create a certificate signing request: {0}")]
    Request(#[from] IssueError),
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error(transparent)]
    Sign(#[from] SignError),
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("cannot read the certificate that the site issued: {0}")]
    Certificate(#[from] CertificateError),
    #[error("cannot use the certificate that the site issued: {0}")]
    Identity(#[from] IdentityError),
}

/// A connection to the site's daemons that renews its certificate.
pub struct Connection {
    pub link: Link,
    identity: Arc<LiveIdentity>,
    trust: Arc<Trust>,
    requester: Requester,
}

/// Requests certificates from the site's daemons.
struct Requester {
    enrolment: Enrolment,
    signer: Arc<dyn Signer>,
    clock: Arc<dyn Clock>,
    anchors: AnchorStore,
    dialer: Dialer,
    addresses: Vec<Address>,
}

impl Connection {
    /// Requests a first certificate and prepares the connection. `anchors` stores the site's
    /// current trust anchors, because a site may replace them while the enrolment stays the same.
    ///
    /// Fails with the error of the last anchor that was tried.
    pub async fn open(
        enrolment: Enrolment,
        signer: Arc<dyn Signer>,
        clock: Arc<dyn Clock>,
        dialer: Dialer,
        anchors: AnchorStore,
    ) -> Result<Self, ConnectionError> {
        let addresses: Vec<Address> =
            enrolment.addresses.iter().map(|text| text.parse()).collect::<Result<_, _>>()?;
        let requester = Requester {
            enrolment,
            signer,
            clock,
            anchors,
            dialer: dialer.clone(),
            addresses: addresses.clone(),
        };

        let (certified, key) = requester.request_without_certificate().await?;
        let anchors = match requester.reported(&certified).await {
            Some(reported) => reported,
            None => requester.anchors.known(&requester.enrolment.anchors).await,
        };

        let trust = Trust::new(requester.bundle(1, &anchors));
        let identity =
            LiveIdentity::from_pkcs8(chain(&certified), certified.anchor.into(), pkcs8(&key)?)?;
        let who =
            DialAs::Agent(TlsCredentials { trust: trust.clone(), identity: identity.clone() });
        Ok(Self {
            link: Link::new(DialTarget { who, dialer, addresses }.dial()),
            identity,
            trust,
            requester,
        })
    }

    /// Renews the certificate after a part of its lifetime has passed, and replaces one that the
    /// daemons refuse. `jitter`, from 0 to 1, varies that time between agents. Never returns.
    pub async fn keep_fresh(&self, jitter: f64) {
        loop {
            let now = || i64::try_from(self.requester.clock.wall() / 1_000).unwrap_or(i64::MAX);
            let certificate = self.identity.certificate();
            tokio::select! {
                biased;
                () = renewal_due(&certificate, jitter, now) => {}
                () = self.link.connecting() => {
                    self.replace_if_refused().await;
                    continue;
                }
            }

            match self.renew().await {
                Ok(()) => tracing::info!("certificate renewed"),
                Err(error) => {
                    tracing::warn!(%error,
                        "cannot renew the agent's certificate; retrying, the agent loses its lease after the \
                         certificate expires");
                    tokio::time::sleep(RETRY_DELAY).await;
                }
            }
        }
    }

    /// Replaces the certificate if the daemons can be reached only without it. That covers every
    /// cause, such as a revoked certificate or CA. The error of a call does not show the cause,
    /// because TLS 1.3 refuses a client after the handshake.
    async fn replace_if_refused(&self) {
        let Err(LinkError::Unreachable(cause)) = self.link.sessions().await else { return };

        let replaced = match self.requester.request_without_certificate().await {
            Ok((certified, key)) => self.install(&certified, &key).await,
            Err(error) => Err(error),
        };
        match replaced {
            Ok(()) => {
                tracing::info!(%cause, "cannot connect with the agent's certificate; replaced it");
                tokio::time::sleep(RETRY_DELAY).await;
            }
            Err(error) => {
                tracing::debug!(%error, "cannot get a certificate with the registered key either; retrying");
                tokio::time::sleep(CHECK_DELAY).await;
            }
        }
    }

    async fn renew(&self) -> Result<(), ConnectionError> {
        let (certified, key) = match self.requester.request(&self.link).await {
            Ok(answer) => answer,
            // After a long pause the certificate may have expired, but the registered key is still
            // valid.
            Err(error) => {
                tracing::debug!(%error, "cannot renew with the current certificate; asking with the registered key");
                self.requester.request_without_certificate().await?
            }
        };
        self.install(&certified, &key).await
    }

    /// Uses a new certificate, and the trust anchors that came with it, for all further
    /// connections.
    async fn install(
        &self,
        certified: &Certified,
        key: &SoftwareKey,
    ) -> Result<(), ConnectionError> {
        if let Some(anchors) = self.requester.reported(certified).await {
            // This number is always newer than the last bundle, because only this function replaces
            // the bundle.
            let _applied =
                self.trust.set_bundle(self.requester.bundle(self.trust.sequence() + 1, &anchors));
        }
        Ok(self.identity.replace_pkcs8(
            chain(certified),
            certified.anchor.clone().into(),
            pkcs8(key)?,
        )?)
    }
}

impl Requester {
    /// Stores and returns the site's trust anchors if the daemon reported them.
    async fn reported(&self, certified: &Certified) -> Option<Vec<Der>> {
        let reported: Vec<Der> = certified.anchors.iter().cloned().map(Der).collect();
        if reported.is_empty() {
            return None;
        }
        if reported != self.anchors.known(&self.enrolment.anchors).await {
            self.anchors.keep(&self.enrolment.anchors, &reported).await;
        }
        Some(reported)
    }

    fn bundle(&self, sequence: u64, anchors: &[Der]) -> Bundle {
        let anchors = anchors.iter().map(|anchor| anchor.0.clone()).collect();
        let domain = Domain { anchors, ..Domain::default() };
        Bundle {
            sequence,
            domains: [(self.enrolment.trust_domain(), domain)].into(),
            ..Bundle::default()
        }
    }

    /// Requests a certificate without presenting one. Fails with the error of the last anchor that
    /// was tried.
    async fn request_without_certificate(
        &self,
    ) -> Result<(Certified, SoftwareKey), ConnectionError> {
        let mut answer = Err(ConnectionError::Anchor("the enrolment contains none".to_owned()));
        for anchor in self.anchors.known(&self.enrolment.anchors).await {
            let pin = Pin::of_certificate(&anchor.0)
                .map_err(|error| ConnectionError::Anchor(error.to_string()))?;
            let who = DialAs::Nobody(Pinned { pin, domain: Some(self.enrolment.trust_domain()) });
            let target =
                DialTarget { who, dialer: self.dialer.clone(), addresses: self.addresses.clone() };
            answer = self.request(&Link::new(target.dial())).await;
            if answer.is_ok() {
                break;
            }
        }
        answer
    }

    async fn request(&self, link: &Link) -> Result<(Certified, SoftwareKey), ConnectionError> {
        // Each certificate has its own key, which never leaves this process.
        let key = SoftwareKey::generate(Algorithm::P256)?;
        let csr = pem(&csr_for_leaf(&key)?);
        let (federation, time) = (self.enrolment.federation, self.clock.wall());
        let registered = key_id(self.signer.public_key());
        let signature =
            self.signer.sign(&LoginRequest::message(&federation, &registered, time, &csr))?;
        let request = LoginRequest { federation, key: registered, time, csr, signature };
        let certified = link.certify(&request).await?;
        for certificate in &certified.chain {
            Certificate::from_der(certificate.clone())?;
        }
        Ok((certified, key))
    }
}

fn chain(certified: &Certified) -> Vec<CertificateDer<'static>> {
    certified.chain.iter().map(|der| CertificateDer::from(der.clone())).collect()
}

fn pkcs8(key: &SoftwareKey) -> Result<PrivatePkcs8KeyDer<'static>, KeyError> {
    Ok(PrivatePkcs8KeyDer::from(key.to_pkcs8()?.to_vec()))
}

/// Encodes a certificate request as PEM (RFC 7468).
fn pem(der: &[u8]) -> String {
    let text = data_encoding::BASE64.encode(der);
    let lines: Vec<&str> =
        (0..text.len()).step_by(64).map(|at| &text[at..text.len().min(at + 64)]).collect();
    format!(
        "-----BEGIN CERTIFICATE REQUEST-----\n{}\n-----END CERTIFICATE REQUEST-----\n",
        lines.join("\n")
    )
}
