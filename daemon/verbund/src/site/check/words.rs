//! Names of findings, and what to do about them.

use std::time::Duration;

use verbund_api::size;
use verbund_site::check::{Finding, PATIENCE, Persistence, Verdict, What};
use verbund_texts::{age, listed, t};

use super::Checked;
use crate::site::network::apart;

/// Returns a finding with its texts.
pub fn of(Finding { number, verdict, what }: Finding) -> Checked {
    let is_good = verdict == Verdict::Ok;
    let (found, remedy) = match what {
        What::Clock(Some(true)) => (t!("check-clock-good"), None),
        What::Clock(Some(false)) => {
            (t!("check-clock-unsynchronised"), Some(t!("check-clock-remedy")))
        }
        What::Clock(None) => (t!("check-clock-unknown"), Some(t!("check-clock-remedy"))),
        What::Space(path, free, low) => {
            let (path, free, mark) = (path.display().to_string(), size(free), size(low));
            if is_good {
                (t!("check-space-good", path = path, free = free), None)
            } else {
                (
                    t!("check-space-little", path = path, free = free, mark = mark),
                    Some(t!("check-space-remedy")),
                )
            }
        }
        What::FileSystem(path, kind) => {
            let path = path.display().to_string();
            let found = match kind {
                None => t!("check-kind-good", path = path),
                Some((kind, Persistence::UntilRestart)) => {
                    t!("check-kind-memory", path = path, kind = kind)
                }
                Some((kind, Persistence::WithContainer)) => {
                    t!("check-kind-container", path = path, kind = kind)
                }
                Some((kind, Persistence::Elsewhere)) => {
                    t!("check-kind-elsewhere", path = path, kind = kind)
                }
            };
            (found, kind.map(|_| t!("check-kind-remedy")))
        }
        What::Fsync(median, worst) => {
            let (median, worst) = (millis(median), millis(worst));
            if is_good {
                (t!("check-fsync-good", median = median, worst = worst), None)
            } else {
                (
                    t!("check-fsync-slow", median = median, worst = worst),
                    Some(t!("check-fsync-remedy")),
                )
            }
        }
        What::Permissions(data_dir, open) => {
            let paths: Vec<String> = open.iter().map(|path| path.display().to_string()).collect();
            if is_good {
                (t!("check-permissions-good", path = data_dir.display().to_string()), None)
            } else {
                let remedy = t!("check-permissions-remedy", paths = paths.join(" "));
                (t!("check-permissions-open", paths = listed(&paths)), Some(remedy))
            }
        }
        What::Files(Some(most), needed) if !is_good => (
            t!("check-files-few", most = most, needed = needed),
            Some(t!("check-files-remedy", needed = needed)),
        ),
        What::Files(..) => (t!("check-files-good"), None),
        What::FilesOfService => (t!("check-files-service"), None),
        What::Ports(ports) => (t!("check-ports-good", ports = listed(ports)), None),
        What::Port(port, failure) => {
            (failure.problem().trim().to_owned(), Some(t!("check-port-remedy", port = port)))
        }
        What::Names(hosts) => (t!("check-names-good", hosts = listed(hosts)), None),
        What::Name(host) => (
            t!("check-name-unknown", host = host.as_str()),
            Some(t!("check-name-remedy", host = host)),
        ),
        What::Reached(address) => (t!("check-peer-good", address = address), None),
        What::Refused(address) => {
            (t!("check-peer-refused", address = address), Some(t!("check-peer-refused-remedy")))
        }
        What::Away(address, reason) => away(&address, reason),
        What::Silent(address) => {
            away(&address, t!("check-peer-silent", seconds = PATIENCE.as_secs()))
        }
        What::Others(sites) => (t!("check-peers-good", sites = listed(sites)), None),
        What::Apart(node, ahead) => {
            (format!("{node}: {}", apart(ahead)), Some(t!("check-clock-remedy")))
        }
        What::Together => (t!("check-clocks-good"), None),
        What::Configuration => (t!("config-ok"), None),
        What::KeysTyped => (t!("check-keys-typed"), Some(t!("check-keys-typed-remedy"))),
        What::KeysOfService(source) => {
            (t!("check-keys-service", source = source.to_string()), None)
        }
        What::Keys(took) => {
            let time = age(u64::try_from(took.as_millis()).unwrap_or(u64::MAX));
            if is_good {
                (t!("check-keys-good", time = time), None)
            } else {
                (t!("check-keys-slow", time = time), Some(t!("check-keys-slow-remedy")))
            }
        }
        What::Node(site, node) => {
            let node = node.map(|node| node.to_string()).unwrap_or_default();
            (t!("check-node-good", site = site.to_string(), node = node), None)
        }
        What::Quorum => (t!("check-quorum-good"), None),
        What::Sites => (t!("check-sites-good"), None),
        What::Work => (t!("check-work-good"), None),
        What::Issue(text) => (text, None),
        What::Failure(failure) => {
            let remedies: Vec<&str> = failure.remedies().collect();
            (
                failure.problem().trim().to_owned(),
                (!remedies.is_empty()).then(|| remedies.join("\n")),
            )
        }
    };

    Checked { number, verdict, found, remedy }
}

fn away(address: &str, reason: String) -> (String, Option<String>) {
    (t!("check-peer-away", address = address, reason = reason), Some(t!("check-peer-remedy")))
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_micros().div_ceil(1000)).unwrap_or(u64::MAX)
}
