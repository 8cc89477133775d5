//! Derives the lag from samples of the standby. Its agent can do that without the primary's site.

use verbund_model::resource::{Lag, Millis};

use super::sample::Stream;

/// How long the standby may fall behind before its lag is no longer small, in milliseconds.
const TOLERANCE: u64 = 5_000;

/// The observations of one standby.
#[derive(Debug, Default)]
pub(super) struct LagMeter {
    previous: Option<Stream>,
    /// The oldest message of the primary whose end the standby has not reached.
    awaited: Option<Stream>,
    /// The standby has every row that was acknowledged before this time.
    complete_until: Option<Millis>,
    /// The time since which it does not keep up, by the agent's steady clock.
    behind_since: Option<u64>,
}

impl LagMeter {
    /// Takes the stream of a sample, if there is one. Returns `None` during the first seconds in
    /// which the standby falls behind.
    pub(super) fn see(&mut self, stream: Option<Stream>, now: u64) -> Option<Lag> {
        let previous = std::mem::replace(&mut self.previous, stream);

        if let Some(stream) = stream {
            // A keepalive names only the end of what was sent. So a time counts once a later
            // message is reached, too.
            if let Some(previous) = previous {
                self.advance(Stream { sent: previous.sent, ..stream });
            }
            if stream.received >= previous.unwrap_or(stream).primary_end {
                self.behind_since = None;
                return Some(Lag::Small);
            }
        }

        let lasts = now.saturating_sub(*self.behind_since.get_or_insert(now)) >= TOLERANCE;
        lasts.then(|| self.complete_until.map_or(Lag::Unknown, Lag::Since))
    }

    fn advance(&mut self, stream: Stream) {
        let messages = [Some(stream), self.awaited].into_iter().flatten();
        let reached = messages
            .filter(|message| stream.received >= message.primary_end)
            .map(|message| message.sent);

        self.complete_until = self.complete_until.max(reached.max());
        self.awaited =
            self.awaited.filter(|message| stream.received < message.primary_end).or(Some(stream));
    }
}
