//! Receipts: signed confirmations of a node that it enforces a directive.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{Der, Millis};
use verbund_model::{FederationId, Hash, NodeId, SiteName};

use crate::envelope::pae;

/// Payload type of a signed receipt.
pub const RECEIPT_TYPE: &str = "application/vnd.verbund.receipt.v1";
/// Maximum length of a receipt in JSON, in bytes.
pub const MAX_RECEIPT: usize = 1024;

/// A node's confirmation that it enforces a directive. The node creates it after it has closed all
/// connections of the excluded members. From then on, they cannot read, write, authenticate or
/// stream at this node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Receipt {
    /// Id of the federation.
    pub federation: FederationId,
    /// Hash of the directive.
    pub directive: Hash,
    /// Name of the node's site.
    pub site: SiteName,
    /// Id of the node.
    pub node: NodeId,
    /// Time at which the node received the directive, by its own clock, in milliseconds since 1970.
    pub heard: Millis,
    /// Time at which all connections were closed, by the same clock.
    pub done: Millis,
    /// Number of closed connections.
    pub lines: u64,
}

impl Receipt {
    /// Returns the bytes that the node signs: `PAE(RECEIPT_TYPE, federation (32) ‖ directive (32) ‖
    /// node (8) ‖ heard (8) ‖ done (8) ‖ lines (8) ‖ site)`, numbers big-endian.
    #[must_use]
    pub fn message(&self) -> Vec<u8> {
        let mut body = Vec::with_capacity(96 + self.site.as_str().len());
        body.extend_from_slice(&self.federation.0.0);
        body.extend_from_slice(&self.directive.0);
        body.extend_from_slice(&self.node.0.to_be_bytes());
        body.extend_from_slice(&self.heard.to_be_bytes());
        body.extend_from_slice(&self.done.to_be_bytes());
        body.extend_from_slice(&self.lines.to_be_bytes());
        body.extend_from_slice(self.site.as_str().as_bytes());
        pae(RECEIPT_TYPE, &body)
    }
}

/// A receipt with the signature of its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignedReceipt {
    /// The signed receipt.
    pub receipt: Receipt,
    /// Raw signature `r ‖ s` with the smaller `s`, by the node's registered key. It covers
    /// `PAE("application/vnd.verbund.receipt.v1", federation ‖ directive ‖ node ‖ heard ‖ done ‖
    /// lines ‖ site)`, with each number in 8 bytes, big-endian.
    #[serde(with = "crate::base64_bytes")]
    #[schemars(with = "Der")]
    pub signature: Vec<u8>,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn receipt() -> Receipt {
        Receipt {
            federation: FederationId(Hash([1; 32])),
            directive: Hash([2; 32]),
            site: SiteName::new("nord").unwrap(),
            node: NodeId(3),
            heard: 4,
            done: 5,
            lines: 6,
        }
    }

    #[test]
    fn signed_bytes_are_golden() {
        let number = |n: u64| n.to_be_bytes();
        let wanted = [
            b"DSSEv1 34 application/vnd.verbund.receipt.v1 100 ".as_slice(),
            &[1; 32],
            &[2; 32],
            &number(3),
            &number(4),
            &number(5),
            &number(6),
            b"nord",
        ];
        assert_eq!(receipt().message(), wanted.concat());
    }

    #[test]
    fn signature_covers_every_field() {
        let base = receipt();
        let others = [
            Receipt { federation: FederationId(Hash([9; 32])), ..base.clone() },
            Receipt { directive: Hash([9; 32]), ..base.clone() },
            Receipt { site: SiteName::new("sued").unwrap(), ..base.clone() },
            Receipt { node: NodeId(9), ..base.clone() },
            Receipt { heard: 9, ..base.clone() },
            Receipt { done: 9, ..base.clone() },
            Receipt { lines: 9, ..base.clone() },
        ];
        for other in others {
            assert_ne!(other.message(), base.message());
        }
    }
}
