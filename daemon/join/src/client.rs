//! The client side of joining: connects to the contact, checks its pin, proves the site's keys,
//! submits the request and waits for approval.

use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::client::conn::http2;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioExecutor, TokioIo};
use serde::Serialize;
use serde::de::DeserializeOwned;
use verbund_identity::{
    Envelope, Genesis, InvitationToken, Statement, TrustDomain, admission_binding, key_id, sha256,
};
use verbund_keys::{Signer as _, SiteKeys, SoftwareKey};
use verbund_model::resource::{
    Address, AdmissionRequest, Der, Land, Millis, Proofs, SignedDirective,
};
use verbund_model::{Algorithm, Command, FederationId, Hash, KeyId, NodeId, PublicKey, SiteName};
use verbund_texts::{listed, t};
use verbund_tls::{Alpn, DialError, Dialer, PeerConnection, Pin, Pinned, Proxy};

use crate::protocol::{
    AdmissionStatus, Admitted, CHALLENGE_INFO, Challenge, ChallengeRequest, ExclusionRequest,
    Hello, JoinRefusal, JoinRequest, ListsMessage, MAX_MESSAGE, Membership, Time,
};

/// Validity of a request. The limit for envelopes is 15 minutes; the rest allows for clocks that
/// differ.
const VALIDITY: Millis = 10 * 60 * 1000;
/// Interval between two queries for approvals.
const POLL: Duration = Duration::from_secs(1);
/// Time limit for one exchange.
const EXCHANGE: Duration = Duration::from_secs(30);

/// Tolerated difference between clocks, in milliseconds. Entries with a timestamp further ahead are
/// refused.
pub const MOST_APART: u64 = 30_000;
pub const CLOCKS_DIFFER: &str = "clocks-differ";

/// A site that wants to join.
pub struct Joining<'a> {
    pub token: &'a InvitationToken,
    pub keys: &'a SiteKeys,
    pub land: Land,
    /// Addresses of its node; empty if it accepts no inbound connections.
    pub addresses: Vec<Address>,
    pub proxy: Option<Proxy>,
}

impl Joining<'_> {
    /// Returns the land and the addresses of the site, which the user may change before another
    /// attempt.
    #[must_use]
    pub fn says(&self) -> String {
        said(self.land, &self.addresses)
    }
}

fn said(land: Land, addresses: &[Address]) -> String {
    listed(std::iter::once(land.to_string()).chain(addresses.iter().map(ToString::to_string)))
}

/// Progress of joining, for the user who waits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// The contact has the pinned anchor and belongs to the invitation's federation.
    ContactProven { federation: FederationId },
    /// The request is in the log.
    Requested {
        /// Hash that coordinators approve.
        subject: Hash,
    },
    Waiting {
        /// Approvals so far.
        have: u32,
        /// Approvals needed.
        need: u32,
    },
}

#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    #[error("{}", t!("join-expired", site = .site.to_string(), end = verbund_texts::local(*.expired)))]
    Expired { site: SiteName, expired: Millis },
    /// The invitation's secret is not a key.
    #[error("{}", t!("join-secret", reason = .reason.as_str()))]
    Secret { reason: String },
    /// The keys belong to another site than the invitation.
    #[error("{}", t!("found-other-site", found = .found.to_string(), wanted = .invited.to_string()))]
    OtherSite {
        invited: TrustDomain,
        /// The site of the keys.
        found: TrustDomain,
    },
    /// No contact was reached, or none has the pinned anchor.
    #[error("{}", t!("join-unreachable", reason = verbund_errors::dial(.0)))]
    Contact(#[from] DialError),
    #[error("{}", t!("join-other-federation", found = .found.to_string(), wanted = .wanted.to_string()))]
    OtherFederation {
        /// The contact's federation.
        found: FederationId,
        /// The invitation's federation.
        wanted: FederationId,
    },
    #[error(transparent)]
    Refused(#[from] JoinRefusal),
    /// The connection broke, or the answer is invalid.
    #[error("{}", t!("join-exchange", what = *.what, reason = .reason.as_str()))]
    Exchange {
        /// The message that was exchanged.
        what: &'static str,
        reason: String,
    },
    /// A key of this site did not sign or decrypt.
    #[error("{}", t!("join-keys", reason = .reason.as_str()))]
    Keys { reason: String },
    /// The contact sent the genesis document of another federation.
    #[error("{}", t!("join-other-genesis", found = .found.to_string(), wanted = .wanted.to_string()))]
    OtherGenesis {
        /// Hash of the document.
        found: FederationId,
        /// The invitation's federation.
        wanted: FederationId,
    },
    /// The site was not admitted in time.
    #[error("{}", t!("join-not-yet", hash = .subject.to_string()))]
    NotYet {
        /// Hash that coordinators approve.
        subject: Hash,
    },
}

/// A signed request. It is kept to send the same bytes again after an interruption, because an
/// invitation can sign only one request.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Signed {
    pub envelope: Envelope,
    /// Until when it may be sent for the first time.
    pub not_after: Millis,
}

impl Signed {
    /// Like [`Joining::says`], for this request. Returns `None` if it cannot be decoded.
    #[must_use]
    pub fn says(&self) -> Option<String> {
        match Statement::from_payload(&self.envelope.payload).ok()?.command {
            Command::RequestAdmission { request, .. } => {
                Some(said(request.land, &request.addresses))
            }
            _ => None,
        }
    }
}

/// Checks the invitation against the keys and signs the request. `now` is in milliseconds
/// since 1970. Fails if the invitation has expired or is for another site, or if a key does not
/// sign.
pub fn sign(joining: &Joining<'_>, now: Millis) -> Result<Signed, JoinError> {
    let token = joining.token;
    if token.expires <= now {
        return Err(JoinError::Expired { site: token.site.clone(), expired: token.expires });
    }
    let invited =
        TrustDomain { site: token.site.clone(), federation: token.federation_name.clone() };
    if *joining.keys.trust_domain() != invited {
        return Err(JoinError::OtherSite { invited, found: joining.keys.trust_domain().clone() });
    }

    let one_time = one_time_key(token)?;
    let invitation = key_id(one_time.public_key());
    let request = request_of(joining);
    let binding = admission_binding(&token.federation, &invitation, &request);
    let keys = |e: verbund_keys::SignError| JoinError::Keys { reason: e.to_string() };
    let proofs = Proofs {
        node: Der(joining.keys.node_key().sign(&binding).map_err(keys)?),
        issuing: Der(joining.keys.ca().signer().sign(&binding).map_err(keys)?),
    };

    let not_after = now + VALIDITY;
    let statement = Statement::new(
        (token.federation, token.generation),
        invitation,
        (0, 0),
        not_after,
        Command::RequestAdmission { request, proofs },
    );
    let envelope = Envelope::direct(&statement, |message| one_time.sign(message)).map_err(keys)?;
    Ok(Signed { envelope, not_after })
}

fn one_time_key(token: &InvitationToken) -> Result<SoftwareKey, JoinError> {
    let secret = |reason: String| JoinError::Secret { reason };
    let scalar = data_encoding::BASE64URL_NOPAD
        .decode(token.secret.as_bytes())
        .map_err(|e| secret(e.to_string()))?;
    SoftwareKey::from_scalar(Algorithm::P256, &scalar).map_err(|e| secret(e.to_string()))
}

fn request_of(joining: &Joining<'_>) -> AdmissionRequest {
    let keys = joining.keys;
    AdmissionRequest {
        site: joining.token.site.clone(),
        organisation: joining.token.organisation.clone(),
        land: joining.land,
        anchors: vec![Der(keys.anchor_certificate().der().to_vec())],
        issuing_certificate: Der(keys.ca().certificate().der().to_vec()),
        sealing_key: keys.sealing_key().public_key().clone(),
        node_key: keys.node_key().public_key().clone(),
        addresses: joining.addresses.clone(),
    }
}

/// Returns true if the federation has received the request, whatever the decision. Fails if the
/// contact does not answer.
pub async fn is_taken(joining: &Joining<'_>, signed: &Signed) -> Result<bool, JoinError> {
    let mut contact = Contact::dial(joining.token, joining.proxy.clone()).await?;
    match contact.admission(&sha256(&signed.envelope.payload)).await {
        Ok(_) | Err(JoinError::Refused(JoinRefusal::TurnedDown { .. })) => Ok(true),
        Err(JoinError::Refused(JoinRefusal::NotFound)) => Ok(false),
        Err(error) => Err(error),
    }
}

/// Submits the request and waits for approvals, at most for `timeout`. After [`JoinError::NotYet`]
/// or a broken connection, call it again with the same [`Signed`].
pub async fn run(
    joining: &Joining<'_>,
    signed: &Signed,
    timeout: Duration,
    report: &(dyn Fn(Step) + Sync),
) -> Result<Admitted, JoinError> {
    let token = joining.token;
    let mut contact = Contact::dial(token, joining.proxy.clone()).await?;
    report(Step::ContactProven { federation: token.federation });

    let subject = sha256(&signed.envelope.payload);
    let deadline = tokio::time::Instant::now() + timeout;
    let mut status = match contact.admission(&subject).await {
        // An earlier run has submitted the request.
        Ok(status) => status,
        Err(JoinError::Refused(JoinRefusal::NotFound)) => {
            contact.request(joining.keys, &signed.envelope).await?
        }
        Err(error) => return Err(error),
    };
    if status.admitted.is_none() {
        report(Step::Requested { subject });
    }

    let mut seen = None;
    loop {
        if let Some(admitted) = status.admitted {
            return checked(token, admitted);
        }
        if seen != Some(status.have) {
            seen = Some(status.have);
            report(Step::Waiting { have: status.have, need: status.need });
        }

        if tokio::time::Instant::now() >= deadline {
            return Err(JoinError::NotYet { subject });
        }
        tokio::time::sleep(POLL).await;
        status = match contact.admission(&subject).await {
            Ok(status) => status,
            // The contact may restart while coordinators decide.
            Err(JoinError::Exchange { .. }) => {
                contact = Contact::dial(token, joining.proxy.clone()).await?;
                contact.admission(&subject).await?
            }
            Err(error) => return Err(error),
        };
    }
}

fn checked(token: &InvitationToken, admitted: Admitted) -> Result<Admitted, JoinError> {
    let (_, found) = Genesis::from_bytes(&admitted.genesis.0)
        .map_err(|e| JoinError::Exchange { what: "the admission", reason: e.to_string() })?;
    if found == token.federation {
        Ok(admitted)
    } else {
        Err(JoinError::OtherGenesis { found, wanted: token.federation })
    }
}

/// Asks a member for the directive that excluded the site of `node`. The node's key must have
/// signed `Directive::question_of_excluded`. Fails if the member does not answer, or knows no such
/// directive.
pub async fn excluded_by(
    dialer: &Dialer,
    (addresses, pinned): (&[verbund_tls::Address], &Pinned),
    node: NodeId,
    signature: &Der,
) -> Result<SignedDirective, JoinError> {
    let mut contact = Contact::connect(dialer, addresses, pinned).await?;
    let (path, asked) = (
        format!("/join/v1/nodes/{node}/exclusion"),
        ExclusionRequest { signature: signature.clone() },
    );
    contact.exchange("the request", Method::POST, &path, &asked).await
}

/// Asks a member whether `node` was removed. This needs no client certificate, because members
/// reject that of a removed node. Fails if the member does not answer.
pub async fn was_removed(
    dialer: &Dialer,
    addresses: &[verbund_tls::Address],
    pinned: &Pinned,
    node: NodeId,
) -> Result<bool, JoinError> {
    let mut contact = Contact::connect(dialer, addresses, pinned).await?;
    let path = format!("/join/v1/nodes/{node}");
    let membership: Membership = contact.exchange("the request", Method::GET, &path, &()).await?;
    Ok(membership.node == node && membership.removed)
}

/// Sends signed lists of the members to a node, the oldest first. This needs no client certificate,
/// because the node may not know the caller yet. Fails if it does not answer.
pub async fn offer_rosters(
    dialer: &Dialer,
    (addresses, pinned): (&[verbund_tls::Address], &Pinned),
    rosters: &[impl Serialize + Sync],
) -> Result<(), JoinError> {
    let mut contact = Contact::connect(dialer, addresses, pinned).await?;
    for roster in rosters {
        // A refusal counts as an answer, because the node may know the list already.
        contact.send("the list of members", Method::POST, "/join/v1/roster", roster).await?;
    }
    Ok(())
}

/// Returns the time of a member's clock, in milliseconds since 1970. This does not need clocks that
/// agree. Fails if the member does not answer.
pub async fn clock_of(
    dialer: &Dialer,
    addresses: &[verbund_tls::Address],
    pinned: &Pinned,
) -> Result<Millis, JoinError> {
    let mut contact =
        Contact::over(dialer.dial_for_the_time(addresses, pinned, Alpn::Join).await?).await?;
    let answer = contact.send("the time", Method::GET, "/join/v1/time", &()).await?;
    let failed = || JoinError::Exchange {
        what: "the time",
        reason: format!("status {} without a time", answer.status()),
    };
    serde_json::from_slice::<Time>(answer.body()).map(|time| time.now).map_err(|_| failed())
}

/// Exchanges revocation lists with a member. This needs no client certificate, because each list is
/// signed. Fails if the member does not answer.
pub async fn exchange_lists(
    dialer: &Dialer,
    addresses: &[verbund_tls::Address],
    pinned: &Pinned,
    message: &ListsMessage,
) -> Result<ListsMessage, JoinError> {
    let mut contact = Contact::connect(dialer, addresses, pinned).await?;
    contact
        .exchange("the revocation lists", Method::POST, "/revocations/v1/exchange", message)
        .await
}

struct Contact {
    sender: http2::SendRequest<Full<Bytes>>,
}

impl Contact {
    async fn dial(token: &InvitationToken, proxy: Option<Proxy>) -> Result<Self, JoinError> {
        let dialer = Dialer { proxy, ..Dialer::default() };
        let addresses: Vec<_> =
            token.contacts.iter().filter_map(|a| a.authority().parse().ok()).collect();
        let pinned = Pinned { pin: Pin(token.pin), domain: None };
        let mut contact = Self::connect(&dialer, &addresses, &pinned).await?;
        let hello: Hello =
            contact.exchange("the greeting", Method::GET, "/join/v1/hello", &()).await?;
        if hello.federation != token.federation {
            return Err(JoinError::OtherFederation {
                found: hello.federation,
                wanted: token.federation,
            });
        }
        Ok(contact)
    }

    async fn connect(
        dialer: &Dialer,
        addresses: &[verbund_tls::Address],
        pinned: &Pinned,
    ) -> Result<Self, JoinError> {
        Self::over(dialer.dial_pinned(addresses, pinned, Alpn::Join, None).await?).await
    }

    async fn over(line: PeerConnection) -> Result<Self, JoinError> {
        let broken =
            |e: hyper::Error| JoinError::Exchange { what: "the greeting", reason: e.to_string() };
        let (sender, connection) =
            http2::handshake(TokioExecutor::new(), TokioIo::new(line)).await.map_err(broken)?;
        tokio::spawn(connection);
        Ok(Self { sender })
    }

    async fn admission(&mut self, subject: &Hash) -> Result<AdmissionStatus, JoinError> {
        self.exchange("the admission", Method::GET, &format!("/join/v1/admissions/{subject}"), &())
            .await
    }

    async fn request(
        &mut self,
        keys: &SiteKeys,
        envelope: &Envelope,
    ) -> Result<AdmissionStatus, JoinError> {
        let (challenge, answer) = self.prove_sealing_key(keys, envelope.key).await?;
        let request = JoinRequest { challenge, answer, envelope: envelope.clone() };
        self.exchange("the request", Method::POST, "/join/v1/request", &request).await
    }

    async fn prove_sealing_key(
        &mut self,
        keys: &SiteKeys,
        invitation: KeyId,
    ) -> Result<(Hash, Hash), JoinError> {
        let opener = keys.sealing_key();
        let sealing_key: PublicKey = opener.public_key().clone();
        let wanted = ChallengeRequest { invitation, sealing_key };
        let given: Challenge =
            self.exchange("the challenge", Method::POST, "/join/v1/challenge", &wanted).await?;
        let opened = opener.open(CHALLENGE_INFO, &given.id.0, &given.sealed.0).map_err(|e| {
            JoinError::Keys { reason: format!("cannot open the contact's challenge: {e}") }
        })?;
        let answer = <[u8; 32]>::try_from(opened.as_slice()).map_err(|_| JoinError::Exchange {
            what: "the challenge",
            reason: "its length is not 32 bytes".into(),
        })?;
        Ok((given.id, Hash(answer)))
    }

    async fn exchange<T: DeserializeOwned>(
        &mut self,
        what: &'static str,
        method: Method,
        path: &str,
        body: &(impl Serialize + Sync),
    ) -> Result<T, JoinError> {
        let failed = |reason: String| JoinError::Exchange { what, reason };
        let answer = self.send(what, method, path, body).await?;
        if answer.status() == StatusCode::OK {
            return serde_json::from_slice(answer.body()).map_err(|e| failed(e.to_string()));
        }
        match serde_json::from_slice::<JoinRefusal>(answer.body()) {
            Ok(refusal) => Err(refusal.into()),
            Err(_) => Err(failed(format!("status {}", answer.status()))),
        }
    }

    /// Sends a request, and returns the whole answer, whatever its status.
    async fn send(
        &mut self,
        what: &'static str,
        method: Method,
        path: &str,
        body: &(impl Serialize + Sync),
    ) -> Result<Response<Bytes>, JoinError> {
        let failed = |reason: String| JoinError::Exchange { what, reason };
        let body = if method == Method::GET {
            Vec::new()
        } else {
            serde_json::to_vec(body).map_err(|e| failed(e.to_string()))?
        };

        let request = Request::builder()
            .method(method)
            .uri(format!("https://contact.invalid{path}"))
            .header("content-type", "application/json")
            .body(Full::new(Bytes::from(body)))
            .map_err(|e| failed(e.to_string()))?;

        let exchange = async {
            let response =
                self.sender.send_request(request).await.map_err(|e| failed(e.to_string()))?;
            let (head, body) = response.into_parts();
            let body = Limited::new(body, MAX_MESSAGE)
                .collect()
                .await
                .map_err(|e| failed(e.to_string()))?;
            Ok::<_, JoinError>(Response::from_parts(head, body.to_bytes()))
        };
        tokio::time::timeout(EXCHANGE, exchange).await.map_err(|_| failed("timed out".into()))?
    }
}
