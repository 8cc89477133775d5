//! The settings of a guard, which it reads from its environment.

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::PathBuf;

use data_encoding::HEXLOWER;
use nix::sys::signal::Signal;
use p256::ecdsa::VerifyingKey;
use verbund_lease::Epoch;
use verbund_model::WorkloadName;

pub const WORKLOAD: &str = "VERBUND_WORKLOAD";
/// The epoch in which the container was started.
pub const EPOCH: &str = "VERBUND_EPOCH";
/// The addresses (`IP:port`) at which the agent answers guards, separated by commas.
pub const DESK: &str = "VERBUND_GUARD_DESK";
/// The agent's public key: P-256, SEC1, in hexadecimal digits. Without it, the guard recognises an
/// answer only by its random number, which other machines on the network path can read.
pub const KEY: &str = "VERBUND_GUARD_KEY";
/// How long it may take to stop the program, in milliseconds.
pub const STOP_BUDGET: &str = "VERBUND_STOP_BUDGET_MS";
/// The time between two questions, in milliseconds (default: 1,000).
pub const INTERVAL: &str = "VERBUND_GUARD_INTERVAL_MS";

/// The signal that asks the program to stop, by name (`SIGINT`, `INT`) or number (default:
/// SIGTERM).
pub const STOP_SIGNAL: &str = "VERBUND_STOP_SIGNAL";
/// The file in which the kubelet looks for the reason why a container ended (default:
/// `/dev/termination-log`).
pub const TERMINATION_LOG: &str = "VERBUND_TERMINATION_LOG";

#[derive(Clone, Debug)]
pub struct Config {
    pub workload: WorkloadName,
    pub epoch: Epoch,
    /// Addresses at which the agent answers guards.
    pub desks: Vec<SocketAddr>,
    /// The key with which the agent signs answers.
    pub key: Option<VerifyingKey>,
    /// How long it may take to stop the program, in milliseconds.
    pub stop_budget: u64,
    /// The signal that asks the program to stop.
    pub stop_signal: Signal,
    /// The file in which the kubelet looks for the reason why a container ended.
    pub termination_log: PathBuf,
    /// The time between two questions, in milliseconds.
    pub interval: u64,
    /// True if the guard may run as another process than process 1. Only for tests.
    pub any_process: bool,
    /// The program and its arguments.
    pub command: Vec<OsString>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    #[error("{0} is not set; the agent sets it in each container that it guards")]
    Missing(&'static str),
    #[error("{name} is {got:?}; set it to {wanted}")]
    Bad { name: &'static str, got: String, wanted: &'static str },
    #[error("no program to start; set the container's command")]
    NoCommand,
}

impl Config {
    /// Reads the settings from an environment, which `variable` looks up, and from a command line.
    /// Fails with the first setting that is missing or invalid.
    pub fn read(
        variable: impl Fn(&str) -> Option<String>,
        any_process: bool,
        command: Vec<OsString>,
    ) -> Result<Self, ConfigError> {
        if command.is_empty() {
            return Err(ConfigError::NoCommand);
        }
        let need = |name| variable(name).ok_or(ConfigError::Missing(name));
        let bad = |name, got: &str, wanted| ConfigError::Bad { name, got: got.to_owned(), wanted };
        let number = |name: &'static str, text: &str, wanted| {
            text.parse::<u64>().map_err(|_| bad(name, text, wanted))
        };

        let name = need(WORKLOAD)?;
        let workload =
            WorkloadName::new(&name).map_err(|_| bad(WORKLOAD, &name, "the name of a workload"))?;
        let epoch = Epoch(number(EPOCH, &need(EPOCH)?, "a number")?);
        let desk = need(DESK)?;
        let desks =
            desk.split(',').map(|one| one.trim().parse()).collect::<Result<Vec<SocketAddr>, _>>();
        let desks = desks.map_err(|_| {
            bad(DESK, &desk, "addresses of the form IP:port, separated by commas (no host names)")
        })?;
        let budget = need(STOP_BUDGET)?;
        let stop_budget = number(STOP_BUDGET, &budget, "a number of milliseconds")?;
        if stop_budget == 0 {
            return Err(bad(STOP_BUDGET, &budget, "more than 0 milliseconds"));
        }
        let interval = variable(INTERVAL)
            .map_or(Ok(1_000), |text| number(INTERVAL, &text, "a number of milliseconds"))?;
        let key = variable(KEY).map(|text| {
            verifying(&text).ok_or_else(|| bad(KEY, &text, "a P-256 public key in hex"))
        });
        let (key, interval) = (key.transpose()?, interval.max(10));
        let stop_signal = variable(STOP_SIGNAL).map_or(Ok(Signal::SIGTERM), |text| {
            signal(&text).ok_or_else(|| bad(STOP_SIGNAL, &text, "a signal such as SIGINT"))
        })?;
        let termination_log =
            variable(TERMINATION_LOG).unwrap_or_else(|| "/dev/termination-log".to_owned()).into();
        Ok(Self {
            workload,
            epoch,
            desks,
            key,
            stop_budget,
            stop_signal,
            termination_log,
            interval,
            any_process,
            command,
        })
    }
}

/// Parses a signal by name, with or without `SIG`, or by number, as `STOPSIGNAL` of an image may
/// contain it.
fn signal(text: &str) -> Option<Signal> {
    match text.parse::<i32>() {
        Ok(number) => Signal::try_from(number).ok(),
        Err(_) => format!("SIG{}", text.strip_prefix("SIG").unwrap_or(text)).parse().ok(),
    }
}

fn verifying(text: &str) -> Option<VerifyingKey> {
    VerifyingKey::from_sec1_bytes(&HEXLOWER.decode(text.as_bytes()).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn good() -> BTreeMap<&'static str, String> {
        let key = p256::ecdsa::SigningKey::from_slice(&[3; 32]).unwrap();
        let key = HEXLOWER.encode(key.verifying_key().to_sec1_point(false).as_bytes());
        BTreeMap::from([
            (WORKLOAD, "register".to_owned()),
            (EPOCH, "3".to_owned()),
            (DESK, "10.1.2.3:7000, [fd00::1]:7000".to_owned()),
            (STOP_BUDGET, "2000".to_owned()),
            (KEY, key),
        ])
    }

    fn read(variables: &BTreeMap<&'static str, String>) -> Result<Config, ConfigError> {
        Config::read(|name| variables.get(name).cloned(), false, vec!["true".into()])
    }

    #[test]
    fn complete_environment_is_accepted() {
        let config = read(&good()).unwrap();
        assert_eq!((config.epoch, config.stop_budget, config.interval), (Epoch(3), 2_000, 1_000));
        assert_eq!(config.desks.len(), 2);
        assert!(config.key.is_some());
        assert_eq!(config.stop_signal, Signal::SIGTERM);
        for text in ["SIGINT", "INT", "2"] {
            let mut variables = good();
            variables.insert(STOP_SIGNAL, text.to_owned());
            assert_eq!(read(&variables).unwrap().stop_signal, Signal::SIGINT, "{text}");
        }
    }

    #[test]
    fn error_names_the_missing_or_invalid_variable() {
        for name in [WORKLOAD, EPOCH, DESK, STOP_BUDGET] {
            let mut variables = good();
            variables.remove(name);
            assert_eq!(read(&variables).unwrap_err(), ConfigError::Missing(name));
        }

        let wrong = [
            (WORKLOAD, "Register"),
            (EPOCH, "-1"),
            (DESK, "agent.verbund-system:7000"),
            (DESK, ""),
            (STOP_BUDGET, "0"),
            (INTERVAL, "often"),
            (KEY, "04ff"),
            (STOP_SIGNAL, "SIGNT"),
            (STOP_SIGNAL, ""),
        ];
        for (name, value) in wrong {
            let mut variables = good();
            variables.insert(name, value.to_owned());
            assert!(
                matches!(read(&variables), Err(ConfigError::Bad { name: at, .. }) if at == name),
                "{name}={value}"
            );
        }

        let nothing = Config::read(|name| good().get(name).cloned(), false, Vec::new());
        assert_eq!(nothing.unwrap_err(), ConfigError::NoCommand);
    }
}
