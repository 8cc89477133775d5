//! The daemon's log, as text or JSON on standard error, where systemd and containers collect it.

use std::fmt;

use tracing::field::Field;
use tracing::{Event, Subscriber};
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::layer::{Context, Layer};
use tracing_subscriber::prelude::*;
use tracing_subscriber::registry::LookupSpan;

use verbund_config::{Log, LogFormat};

/// Sets up logging. Only the first call has an effect.
pub fn init(log: Log) {
    let registry = filtered(LevelFilter::from_level(log.level.filter()));
    let layer = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    let set = match log.format {
        LogFormat::Text => registry.with(layer.with_ansi(false)).try_init(),
        LogFormat::Json => registry.with(layer.json().flatten_event(true)).try_init(),
    };
    // A subscriber that already exists is kept.
    drop(set);
}

/// The filters are global. A filter of one layer that rejects an event by its content would also
/// suppress the next event.
fn filtered(level: LevelFilter) -> impl Subscriber + for<'a> LookupSpan<'a> + Send + Sync {
    let abandoned = AbandonedQuestions { are_logged: level > LevelFilter::INFO };
    tracing_subscriber::registry().with(targets(level)).with(abandoned)
}

/// openraft logs an error if it answers `with_raft_state` after the caller has stopped waiting, as
/// it does when a peer's request times out. Nothing is lost, and nothing is to be done.
struct AbandonedQuestions {
    are_logged: bool,
}

impl<S: Subscriber> Layer<S> for AbandonedQuestions {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let mut is_abandoned = false;
        if !self.are_logged && event.metadata().target() == "openraft::raft" {
            event.record(&mut |_: &Field, value: &dyn fmt::Debug| {
                is_abandoned |= format!("{value:?}").ends_with("to-Raft tx send error");
            });
        }
        !is_abandoned
    }
}

/// Returns what is logged at this level.
fn targets(level: LevelFilter) -> Targets {
    // Libraries only log warnings, unless the level is TRACE.
    let libraries = if level == LevelFilter::TRACE { level } else { level.min(LevelFilter::WARN) };
    // openraft logs a warning at each heartbeat of an absent peer, several times a second. The
    // status shows such peers anyway.
    let raft = if level > LevelFilter::INFO { level } else { level.min(LevelFilter::ERROR) };
    // kube's client logs each failed request as an error. The agent itself logs what it could not
    // do.
    let requests = if level > LevelFilter::INFO { level } else { LevelFilter::OFF };
    Targets::new()
        .with_default(libraries)
        .with_target("openraft", raft)
        .with_target("kube_client::client::builder", requests)
        // The names of all our crates begin with this.
        .with_target("verbund", level)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use tracing::Level;

    use super::*;

    struct Count(Arc<AtomicUsize>);

    impl<S: Subscriber> Layer<S> for Count {
        fn on_event(&self, _: &Event<'_>, _: Context<'_, S>) {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }

    #[test]
    fn abandoned_question_to_raft_is_logged_only_for_debugging() {
        let logged = |level, message: &str| {
            let count = Arc::new(AtomicUsize::new(0));
            let subscriber = filtered(level).with(Count(Arc::clone(&count)));
            tracing::subscriber::with_default(subscriber, || {
                tracing::error!(target: "openraft::raft", "with_raft_state: {message}");
            });
            count.load(Ordering::Relaxed)
        };

        assert_eq!(logged(LevelFilter::INFO, "to-Raft tx send error"), 0);
        assert_eq!(logged(LevelFilter::DEBUG, "to-Raft tx send error"), 1);
        assert_eq!(logged(LevelFilter::INFO, "rx recv error"), 1);
    }

    #[test]
    fn failed_requests_to_an_api_server_are_logged_by_the_agent_alone() {
        let (info, debug) = (targets(LevelFilter::INFO), targets(LevelFilter::DEBUG));
        assert!(!info.would_enable("kube_client::client::builder", &Level::ERROR));
        assert!(info.would_enable("kube_runtime::watcher", &Level::ERROR));
        assert!(info.would_enable("verbund_agent_kube::connect", &Level::INFO));
        assert!(debug.would_enable("kube_client::client::builder", &Level::ERROR));
    }
}
