//! Changes as they happen, from the server-sent events of `/v1/watch`.

use anyhow::{Context as _, Result, bail, ensure};
use bytes::BytesMut;
use http::{Method, StatusCode};
use http_body_util::{BodyExt as _, Empty};
use hyper::body::Incoming;
use verbund_model::view::{Change, Event, Resource};

use super::connection::{Connection, request};

/// Maximum size of an event, in bytes.
const MAX_EVENT: usize = 4 << 20;

/// An open watch, which ends on drop.
pub struct Watch {
    body: Incoming,
    buffer: BytesMut,
}

/// A message of a watch.
#[derive(Clone, Debug)]
pub enum Watched {
    /// The current state of a resource.
    Is(Resource),
    /// A deleted resource.
    Gone(Resource),
    /// All changes up to this log index have been sent.
    Upto(u64),
}

/// A node no longer has the changes with which a watch was to resume.
#[derive(Debug, serde::Deserialize, thiserror::Error)]
#[error("the node has only the changes from index {oldest} on")]
pub struct ChangesGone {
    /// The index of the first entry whose changes the node has.
    pub oldest: u64,
}

impl Watch {
    /// Watches some kinds (plural names), starting with the state that this site has applied.
    pub async fn open(connection: &mut Connection, kinds: &[&str]) -> Result<Self> {
        Self::with_query(connection, &format!("kinds={}", kinds.join(","))).await
    }

    /// Watches the changes of some kinds after a log index. May fail with [`ChangesGone`].
    pub async fn resume(connection: &mut Connection, kinds: &[&str], index: u64) -> Result<Self> {
        Self::with_query(connection, &format!("kinds={}&from={index}", kinds.join(","))).await
    }

    async fn with_query(connection: &mut Connection, query: &str) -> Result<Self> {
        let path = format!("/v1/watch?consistency=stale&{query}");
        let request = request(Method::GET, &path).body(Empty::new().boxed_unsync())?;
        let (head, body) = connection.send(request).await.context("opening a watch")?.into_parts();
        if head.status != StatusCode::OK {
            let body = body.collect().await?.to_bytes();
            if head.status == StatusCode::GONE {
                return Err(serde_json::from_slice::<ChangesGone>(&body)?.into());
            }
            bail!("opening a watch: {}: {}", head.status, String::from_utf8_lossy(&body));
        }
        Ok(Self { body, buffer: BytesMut::new() })
    }

    /// Returns the next message. No message is lost if the future is dropped. If the watch has
    /// ended, fails with the reason.
    pub async fn next(&mut self) -> Result<Watched> {
        loop {
            // An event ends with an empty line. The API ends its lines with `\n`.
            if let Some(end) = self.buffer.windows(2).position(|two| two == b"\n\n") {
                let event = self.buffer.split_to(end + 2);
                if let Some(watched) = read(&event)? {
                    return Ok(watched);
                }
                continue;
            }
            ensure!(self.buffer.len() <= MAX_EVENT, "an event of more than {MAX_EVENT} bytes");
            let frame = self.body.frame().await.context("the site ended the watch")??;
            self.buffer.extend_from_slice(frame.data_ref().map_or(&[], |data| data));
        }
    }
}

/// Parses an event. Returns `None` for events that only keep the connection alive.
fn read(event: &[u8]) -> Result<Option<Watched>> {
    let text = std::str::from_utf8(event)?;
    let field =
        |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).map(str::trim_start);
    let (Some(name), Some(data)) = (field("event:"), field("data:")) else { return Ok(None) };
    Ok(Some(match name {
        "resource" => Watched::Is(serde_json::from_str(data)?),
        "change" => {
            let event: Event = serde_json::from_str(data)?;
            if event.change == Change::Deleted {
                Watched::Gone(event.resource)
            } else {
                Watched::Is(event.resource)
            }
        }
        "bookmark" => {
            let bookmark: serde_json::Value = serde_json::from_str(data)?;
            Watched::Upto(bookmark["index"].as_u64().context("a bookmark has an index")?)
        }
        "problem" => bail!("the site ended the watch: {data}"),
        other => bail!("unknown event {other:?}"),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_bookmarks_and_problems() {
        assert!(read(b": keep alive\n\n").unwrap().is_none());
        let bookmark =
            read(b"event: bookmark\ndata: {\"index\":7,\"snapshot\":true}\nid: 7.x\n\n").unwrap();
        assert!(matches!(bookmark, Some(Watched::Upto(7))), "{bookmark:?}");
        assert!(
            read(b"event: problem\ndata: {\"title\":\"stopping\"}\n\n")
                .unwrap_err()
                .to_string()
                .contains("stopping")
        );
    }
}
