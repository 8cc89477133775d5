//! The format of entries and of a snapshot's metadata, on disk and between nodes: a version byte,
//! then postcard. Commands are stored as they are, without a copy through a serialiser.

use std::collections::BTreeSet;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use verbund_model::resource::SignedDirective;

use super::{Body, Command, LogId, Membership, Payload, SnapshotMeta, StoredMembership};

const BLANK: u8 = 1;
const COMMAND: u8 = 2;
const MEMBERSHIP: u8 = 3;
const FOUNDING: u8 = 4;
const META: u8 = 1;

/// Why an entry or metadata cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("cannot read {what}: {why}; it is damaged, or was written by a newer release")]
pub(crate) struct CodecError {
    what: &'static str,
    why: String,
}

impl CodecError {
    fn new(what: &'static str, why: impl ToString) -> Self {
        Self { what, why: why.to_string() }
    }
}

#[derive(Serialize, Deserialize)]
struct StoredChange {
    configs: Vec<BTreeSet<u64>>,
    nodes: BTreeSet<u64>,
    basis: u64,
}

#[derive(Serialize, Deserialize)]
struct StoredFounding {
    change: StoredChange,
    directive: SignedDirective,
}

#[derive(Serialize, Deserialize)]
struct StoredMeta {
    last: Option<(u64, u64, u64)>,
    membership_at: Option<(u64, u64, u64)>,
    configs: Vec<BTreeSet<u64>>,
    nodes: BTreeSet<u64>,
}

/// Returns a log id.
pub(crate) fn log_id(term: u64, node: u64, index: u64) -> LogId {
    LogId::new(openraft::impls::leader_id_adv::LeaderId { term, node_id: node }, index)
}

fn parts(id: &LogId) -> (u64, u64, u64) {
    (id.leader_id.term, id.leader_id.node_id, id.index)
}

fn nodes(membership: &Membership) -> BTreeSet<u64> {
    membership.nodes().map(|(id, ())| *id).collect()
}

fn membership(configs: Vec<BTreeSet<u64>>, nodes: BTreeSet<u64>) -> Result<Membership, CodecError> {
    if configs.is_empty() && nodes.is_empty() {
        return Ok(Membership::default());
    }
    let nodes: std::collections::BTreeMap<u64, ()> = nodes.into_iter().map(|id| (id, ())).collect();
    Membership::new(configs, nodes).map_err(|e| CodecError::new("the membership", e))
}

/// Encodes an entry's content.
pub(crate) fn encode(payload: &Payload) -> Bytes {
    match &payload.body {
        Body::Blank => Bytes::from_static(&[BLANK]),
        Body::Command(command) => {
            let mut out = Vec::with_capacity(1 + command.0.len());
            out.push(COMMAND);
            out.extend_from_slice(&command.0);
            out.into()
        }
        Body::Membership(change) => {
            let stored = StoredChange {
                configs: change.get_joint_config().clone(),
                nodes: nodes(change),
                basis: payload.basis,
            };
            let mut out = vec![MEMBERSHIP];
            // Serialising sets of numbers into a growing vector cannot fail.
            out.extend(postcard::to_vec(&stored).unwrap_or_default());
            out.into()
        }
        Body::Founding { membership: change, directive } => {
            let (configs, nodes) = (change.get_joint_config().clone(), nodes(change));
            let change = StoredChange { configs, nodes, basis: payload.basis };
            let stored = StoredFounding { change, directive: directive.clone() };
            let mut out = vec![FOUNDING];
            // Serialising a plain structure into a growing vector cannot fail.
            out.extend(postcard::to_vec(&stored).unwrap_or_default());
            out.into()
        }
    }
}

/// Decodes an entry's content. A command refers to `bytes` and keeps them in memory, so it must not
/// be stored. The store copies what it caches.
pub(crate) fn decode(bytes: &Bytes) -> Result<Payload, CodecError> {
    let what = "the log entry";
    match bytes.split_first() {
        Some((&BLANK, [])) => Ok(Payload { body: Body::Blank, basis: 0 }),
        Some((&COMMAND, _)) => {
            Ok(Payload { body: Body::Command(Command(bytes.slice(1..))), basis: 0 })
        }
        Some((&MEMBERSHIP, rest)) => {
            let stored: StoredChange = exact(rest).map_err(|e| CodecError::new(what, e))?;
            let change = membership(stored.configs, stored.nodes)?;
            Ok(Payload { body: Body::Membership(change), basis: stored.basis })
        }
        Some((&FOUNDING, rest)) => {
            let StoredFounding { change, directive } =
                exact(rest).map_err(|e| CodecError::new(what, e))?;
            let membership = membership(change.configs, change.nodes)?;
            Ok(Payload { body: Body::Founding { membership, directive }, basis: change.basis })
        }
        Some((kind, _)) => Err(CodecError::new(what, format!("unknown kind {kind}"))),
        None => Err(CodecError::new(what, "empty")),
    }
}

/// Encodes a snapshot's metadata.
pub(crate) fn encode_meta(meta: &SnapshotMeta) -> Vec<u8> {
    let change = meta.last_membership.membership();
    let stored = StoredMeta {
        last: meta.last_log_id.as_ref().map(parts),
        membership_at: meta.last_membership.log_id().as_ref().map(parts),
        configs: change.get_joint_config().clone(),
        nodes: nodes(change),
    };
    let mut out = vec![META];
    // Serialising numbers into a growing vector cannot fail.
    out.extend(postcard::to_vec(&stored).unwrap_or_default());
    out
}

/// Decodes a snapshot's metadata.
pub(crate) fn decode_meta(bytes: &[u8]) -> Result<SnapshotMeta, CodecError> {
    let what = "the snapshot's metadata";
    let Some((&META, rest)) = bytes.split_first() else {
        return Err(CodecError::new(what, "its version is not 1"));
    };
    let stored: StoredMeta = exact(rest).map_err(|e| CodecError::new(what, e))?;
    let id = |(term, node, index)| log_id(term, node, index);
    let change = membership(stored.configs, stored.nodes)?;
    Ok(SnapshotMeta {
        last_log_id: stored.last.map(id),
        last_membership: StoredMembership::new(stored.membership_at.map(id), change),
    })
}

fn exact<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, String> {
    match postcard::take_from_bytes::<T>(bytes) {
        Ok((value, [])) => Ok(value),
        Ok((_, rest)) => Err(format!("{} extra bytes at the end", rest.len())),
        Err(error) => Err(error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change() -> Membership {
        Membership::new_with_defaults(vec![BTreeSet::from([1, 2]), BTreeSet::from([2, 3])], [4])
    }

    fn founding() -> Body {
        use verbund_model::resource::{Der, DirectiveSignature};
        let signature = DirectiveSignature {
            key: verbund_model::KeyId(verbund_model::Hash([5; 32])),
            signature: Der(vec![6]),
        };
        let directive = SignedDirective { payload: Der(vec![7, 8]), signatures: vec![signature] };
        Body::Founding {
            membership: Membership::new_with_defaults(vec![BTreeSet::from([9])], []),
            directive,
        }
    }

    #[test]
    fn every_kind_round_trips() {
        let command = Command(Bytes::from_static(b"x"));
        for payload in [
            Payload { body: Body::Blank, basis: 0 },
            Payload { body: Body::Command(command), basis: 0 },
            Payload { body: Body::Membership(change()), basis: 77 },
            Payload { body: founding(), basis: 78 },
        ] {
            assert_eq!(decode(&encode(&payload)).unwrap(), payload);
        }
    }

    #[test]
    fn encoded_bytes_are_golden() {
        assert_eq!(encode(&Payload { body: Body::Blank, basis: 0 })[..], [1]);
        assert_eq!(
            encode(&Payload { body: Body::Command(Command(Bytes::from_static(b"ab"))), basis: 0 })
                [..],
            *b"\x02ab"
        );
        let bytes = encode(&Payload { body: Body::Membership(change()), basis: 300 });
        assert_eq!(bytes[..], [3, 2, 2, 1, 2, 2, 2, 3, 4, 1, 2, 3, 4, 0xac, 2]);
    }

    #[test]
    fn malformed_bytes_are_errors() {
        for bytes in [&[][..], &[9, 1], &[BLANK, 0]] {
            assert!(decode(&Bytes::copy_from_slice(bytes)).is_err());
        }
        let bytes = encode(&Payload { body: Body::Membership(change()), basis: 1 });
        for cut in 1..bytes.len() {
            assert!(decode(&bytes.slice(..cut)).is_err(), "cut at {cut}");
        }
        let longer = [&bytes[..], &[0]].concat();
        assert!(decode(&longer.into()).is_err());
        // A voter that is not a member.
        let stored =
            StoredChange { configs: vec![BTreeSet::from([1])], nodes: BTreeSet::new(), basis: 0 };
        let mut bytes = vec![MEMBERSHIP];
        bytes.extend(postcard::to_vec(&stored).unwrap());
        assert!(decode(&bytes.into()).is_err());
    }

    #[test]
    fn meta_round_trips() {
        let meta = SnapshotMeta {
            last_log_id: Some(log_id(3, 2, 100)),
            last_membership: StoredMembership::new(Some(log_id(1, 1, 7)), change()),
        };
        assert_eq!(decode_meta(&encode_meta(&meta)).unwrap(), meta);
        let empty = SnapshotMeta::default();
        assert_eq!(decode_meta(&encode_meta(&empty)).unwrap(), empty);
        assert!(decode_meta(&[]).is_err());
    }
}
