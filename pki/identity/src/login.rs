//! Requests for a user certificate, with which a user can read. The registered key signs the
//! request.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{Der, KeyOwner, Millis};
use verbund_model::{FederationId, KeyId, UserId};

use crate::envelope::pae;

/// Payload type of a signed login request.
pub const LOGIN_TYPE: &str = "application/vnd.verbund.login.v1";
/// Maximum difference between a request's time and the site's clock, in milliseconds.
pub const LOGIN_WINDOW: Millis = 5 * 60 * 1000;
/// Maximum length of a certificate signing request in PEM, in bytes.
pub const MAX_CSR: usize = 8 * 1024;

/// A request for a user certificate. The user's registered key signs it. The certificate is for
/// another key, which is in the certificate signing request and is only used as long as the
/// certificate is valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "CertificateRequest")]
pub struct LoginRequest {
    /// Id of the federation.
    pub federation: FederationId,
    /// Id of the registered key of a user or coordinator.
    pub key: KeyId,
    /// Time by the caller's clock, in milliseconds since 1970. It may differ from the site's clock
    /// by at most 5 minutes.
    pub time: Millis,
    /// Certificate signing request (PKCS#10, RFC 2986) in PEM. Only its key is used, and all names
    /// in it are ignored.
    pub csr: String,
    /// Raw signature `r ‖ s` with the smaller `s`, by the registered key. It covers
    /// `PAE("application/vnd.verbund.login.v1", federation ‖ key ‖ time ‖ csr)`, with the time in 8
    /// bytes, big-endian.
    #[serde(with = "crate::base64_bytes")]
    #[schemars(with = "Der")]
    pub signature: Vec<u8>,
}

impl LoginRequest {
    /// Returns the bytes that the registered key signs: `PAE(LOGIN_TYPE, federation (32) ‖ key (32)
    /// ‖ time (8, big-endian) ‖ csr)`, with the signing request exactly as sent.
    #[must_use]
    pub fn message(federation: &FederationId, key: &KeyId, time: Millis, csr: &str) -> Vec<u8> {
        let mut body = Vec::with_capacity(72 + csr.len());
        body.extend_from_slice(&federation.0.0);
        body.extend_from_slice(&key.0.0);
        body.extend_from_slice(&time.to_be_bytes());
        body.extend_from_slice(csr.as_bytes());
        pae(LOGIN_TYPE, &body)
    }

    /// Returns the bytes that this request's signature must cover.
    #[must_use]
    pub fn signed_message(&self) -> Vec<u8> {
        Self::message(&self.federation, &self.key, self.time, &self.csr)
    }

    /// Returns true if the request's time is within [`LOGIN_WINDOW`] of `now`.
    #[must_use]
    pub const fn is_fresh(&self, now: Millis) -> bool {
        self.time.abs_diff(now) <= LOGIN_WINDOW
    }
}

/// Number of hexadecimal digits of the key's id in a certificate's name. They are 160 bits, the
/// maximum for a [`UserId`].
pub const LOGIN_NAME_DIGITS: usize = 40;

/// Returns the name after `user/` in the certificate for a registered key: the first
/// [`LOGIN_NAME_DIGITS`] digits of the key's id. A user's own id is only unique within its
/// organisation, and coordinators have none. With the key's id, a revoked key is also noticed at
/// the next read.
#[must_use]
pub fn login_name(key: &KeyId) -> Option<UserId> {
    let text = key.to_string();
    UserId::new(&text[..LOGIN_NAME_DIGITS]).ok()
}

/// Returns the common name in the certificate's subject: `organisation.user` or `coordinator`.
/// Returns `None` for keys of nodes, agents and invitations, which get no such certificate.
#[must_use]
pub fn common_name(owner: &KeyOwner) -> Option<String> {
    match owner {
        KeyOwner::User { organisation, user } => Some(format!("{organisation}.{user}")),
        KeyOwner::Coordinator => Some("coordinator".to_owned()),
        KeyOwner::Node { .. } | KeyOwner::Invitation | KeyOwner::Agent { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use data_encoding::HEXLOWER;
    use verbund_model::{Hash, NodeId, OrgName};

    use super::*;
    use crate::verify::sha256;

    fn request() -> LoginRequest {
        LoginRequest {
            federation: FederationId(Hash([1; 32])),
            key: KeyId(Hash([2; 32])),
            time: 0x0102_0304_0506_0708,
            csr: "CSR".to_owned(),
            signature: vec![3; 64],
        }
    }

    #[test]
    fn signed_bytes_are_golden() {
        let wanted = [
            b"DSSEv1 32 application/vnd.verbund.login.v1 75 ".as_slice(),
            &[1; 32],
            &[2; 32],
            &[1, 2, 3, 4, 5, 6, 7, 8],
            b"CSR",
        ]
        .concat();
        assert_eq!(HEXLOWER.encode(&request().signed_message()), HEXLOWER.encode(&wanted));
    }

    #[test]
    fn signature_covers_every_field() {
        let base = request();
        let others = [
            LoginRequest { federation: FederationId(sha256(b"other")), ..base.clone() },
            LoginRequest { key: KeyId(sha256(b"other")), ..base.clone() },
            LoginRequest { time: base.time + 1, ..base.clone() },
            LoginRequest { csr: "CSr".to_owned(), ..base.clone() },
        ];
        for other in others {
            assert_ne!(other.signed_message(), base.signed_message());
        }
    }

    #[test]
    fn request_is_fresh_only_within_the_time_window() {
        let mut request = request();
        for (time, fresh) in [(0, true), (600_000, true), (600_001, false)] {
            request.time = time;
            assert_eq!(request.is_fresh(300_000), fresh, "{time}");
        }
        request.time = 0;
        assert!(!request.is_fresh(300_001));
        request.time = u64::MAX;
        assert!(!request.is_fresh(0));
    }

    #[test]
    fn certificate_names_identify_key_and_owner() {
        let name = login_name(&KeyId(Hash([0xab; 32]))).unwrap();
        assert_eq!(name.as_str(), "ab".repeat(20));
        let user = KeyOwner::User {
            organisation: OrgName::new("o").unwrap(),
            user: UserId::new("u").unwrap(),
        };
        assert_eq!(common_name(&user).as_deref(), Some("o.u"));
        assert_eq!(common_name(&KeyOwner::Coordinator).as_deref(), Some("coordinator"));
        assert_eq!(common_name(&KeyOwner::Node { node: NodeId(1) }), None);
        assert_eq!(common_name(&KeyOwner::Invitation), None);
    }

    #[test]
    fn unknown_and_duplicate_fields_are_refused() {
        let text = serde_json::to_string(&request()).unwrap();
        assert_eq!(serde_json::from_str::<LoginRequest>(&text).unwrap(), request());
        assert!(serde_json::from_str::<LoginRequest>(&text.replacen('{', "{\"x\":1,", 1)).is_err());
        assert!(
            serde_json::from_str::<LoginRequest>(&text.replacen('{', "{\"time\":1,", 1)).is_err()
        );
    }
}
