//! The daemon's log, as text or JSON on standard error, where systemd and containers collect it.

use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;

use verbund_config::{Log, LogFormat};

/// Sets up logging. Only the first call has an effect.
pub fn init(log: Log) {
    let targets = targets(LevelFilter::from_level(log.level.filter()));
    let layer = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    let registry = tracing_subscriber::registry();
    let set = match log.format {
        LogFormat::Text => registry.with(layer.with_ansi(false).with_filter(targets)).try_init(),
        LogFormat::Json => {
            registry.with(layer.json().flatten_event(true).with_filter(targets)).try_init()
        }
    };
    // A subscriber that already exists is kept.
    drop(set);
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
    use tracing::Level;

    use super::*;

    #[test]
    fn failed_requests_to_an_api_server_are_logged_by_the_agent_alone() {
        let (info, debug) = (targets(LevelFilter::INFO), targets(LevelFilter::DEBUG));
        assert!(!info.would_enable("kube_client::client::builder", &Level::ERROR));
        assert!(info.would_enable("kube_runtime::watcher", &Level::ERROR));
        assert!(info.would_enable("verbund_agent_kube::connect", &Level::INFO));
        assert!(debug.would_enable("kube_client::client::builder", &Level::ERROR));
    }
}
