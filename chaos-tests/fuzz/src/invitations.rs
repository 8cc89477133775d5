//! Invitations, which arrive by e-mail.

use data_encoding::BASE64URL_NOPAD;
use verbund_identity::{InvitationToken, sha256};
use verbund_model::FederationId;

use crate::support::build::{address, name};
use crate::{Target, json};

pub fn target() -> Target {
    let real = InvitationToken {
        federation: FederationId(sha256(b"federation")),
        federation_name: name("dvc"),
        generation: 0,
        site: name("nord"),
        organisation: name("dataport"),
        expires: 1,
        contacts: ["nord.example:7100", "192.0.2.1:7100", "[2001:db8::1]:7100"].map(address).into(),
        pin: sha256(b"pin"),
        secret: BASE64URL_NOPAD.encode(&[7; 32]),
    };
    let content = Target::new([json(&real)], with_checksum);

    // A changed text never gives another invitation.
    let text = Target::new([real.to_text().into_bytes()], move |input| {
        InvitationToken::from_text(&String::from_utf8_lossy(input))
            .inspect(|token| assert_eq!(*token, real))
            .is_ok()
    });
    Target::one_of(vec![text, content])
}

/// A sender can compute the checksum of any content.
fn with_checksum(content: &[u8]) -> bool {
    let encoded = BASE64URL_NOPAD.encode(&[content, &sha256(content).0[..8]].concat());
    let token = InvitationToken::from_text(&format!("verbund-invitation-1.{encoded}"));
    token
        .inspect(|token| {
            assert_eq!(InvitationToken::from_text(&token.to_text()).as_ref(), Ok(token))
        })
        .is_ok()
}
