//! **Tests only**: a leader that sends one follower different entries than the others, and slow
//! snapshots.

use std::time::Duration;

use bytes::Bytes;
use verbund_machine::Entry;
use verbund_model::NodeId;

use super::{Body, Command, Payload, codec};
use crate::local::Local;
use crate::local::proto::AppendRequest;

/// Changes the entries in a message to `follower` as the test wants it.
pub(super) fn outgoing(
    local: &Local,
    follower: NodeId,
    mut message: AppendRequest,
) -> AppendRequest {
    for entry in &mut message.entries {
        let Some(index) = entry.id.as_ref().map(|id| id.index) else { continue };
        if let Some(body) =
            local.tamper.other_body(follower, index, || with_other_stamp(&entry.body))
        {
            entry.body = body;
        }
    }
    message
}

/// Returns the same command with another timestamp.
fn with_other_stamp(body: &Bytes) -> Option<Bytes> {
    let payload = codec::decode(body).ok()?;
    let Body::Command(command) = &payload.body else { return None };
    let mut entry = Entry::from_bytes(&command.0).ok()?;
    entry.stamp += 1;
    let body = Body::Command(Command(entry.to_bytes().into()));
    Some(codec::encode(&Payload { body, basis: 0 }))
}

/// Delays a snapshot, as a slow link would, until as many entries have followed it as the test
/// requires.
pub(super) async fn delay_snapshot(local: &Local, last: u64) {
    while local.published.index() < last + local.tamper.snapshot_delay() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
