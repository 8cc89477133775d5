//! The daemon's configuration. Flags override the environment, which overrides the file, which
//! overrides the defaults (`FILE_FIRST` is the exception). The result is a checked [`Config`].
//!
//! ```text
//! file (tree with lines) ─┐
//! environment ────────────┼─> Settings: path -> (texts, source) ──> Config, or all errors
//! flags ──────────────────┘
//! ```
//!
//! The outer form is text with its source, and [`field::FIELDS`] is the only table of settings. The
//! inner form has types and no source. Neither contains secrets: the configuration names the places
//! where they are.
//!
//! **Never in this crate**: the replicated state, a listener, or a setting that all sites must
//! agree on. Those settings go through the log.

mod collector;
mod convert;
mod error;
mod field;
mod file;
pub mod files;
mod image_key;
mod probe;
mod reachable;
mod settings;
mod update_key;
mod values;

#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};

use verbund_texts::t;

pub use collector::CollectorError;
pub use error::{ConfigError, ConfigErrors};
pub use field::FIELDS;
pub use image_key::{ImageKeyError, read_image_keys};
pub use probe::{is_at_hand, probe};
pub use reachable::{check_advertised, check_reachable};
pub use settings::{Hidden, Settings, Source};
pub use update_key::{UpdateAlgorithm, UpdateKey, UpdateKeyError, read_update_keys};
pub use values::{Authority, Config, Limits, Listen, Log, LogFormat, LogLevel, Syslog};

/// The path of the file, unless another one is named.
pub const DEFAULT_PATH: &str = "/etc/verbund/verbund.yaml";

pub struct Sources<'a> {
    /// The file that `--config` or `VERBUND_CONFIG` names, which must exist. If none is named,
    /// [`DEFAULT_PATH`] is read if it exists.
    pub file: Option<PathBuf>,
    pub environment: &'a dyn Fn(&str) -> Option<String>,
    /// Path and values of each field that a flag sets.
    pub flags: Vec<(&'static str, Vec<String>)>,
}

/// The settings with their sources, and the resulting configuration.
pub struct Loaded {
    pub settings: Settings,
    pub config: Config,
    /// True if a file, a variable or a flag has set anything. Otherwise, these are only the
    /// defaults, which do not belong to any site.
    pub is_said: bool,
    /// Values in the file that the environment replaced. Users easily overlook them, because
    /// variables are not visible.
    pub hidden: Vec<Hidden>,
}

/// Loads and checks the configuration. Fails with all errors, not only the first.
pub fn load(sources: &Sources<'_>) -> Result<Loaded, ConfigErrors> {
    let mut errors = Vec::new();
    let mut settings = Settings::defaults();

    let named = sources.file.clone();
    let path = named.clone().unwrap_or_else(|| PathBuf::from(DEFAULT_PATH));
    let read = named.is_some() || path.exists();
    if read {
        read_file(&path, &mut settings, &mut errors);
    }
    let hidden = settings.take_environment(sources.environment);
    settings.take_flags(&sources.flags);

    let config = convert::convert(&settings, &mut errors);
    match config {
        Some(config) if errors.is_empty() => {
            let is_said = read || settings.is_said();
            Ok(Loaded { settings, config, is_said, hidden })
        }
        _ => {
            errors.sort_by_key(|error| error.source.place());
            Err(ConfigErrors(errors))
        }
    }
}

fn read_file(path: &Path, settings: &mut Settings, errors: &mut Vec<ConfigError>) {
    let mut wrong = |reason: String, remedy: String| {
        errors.push(ConfigError {
            source: Source::File { path: path.to_owned(), line: 0 },
            field: String::new(),
            problem: t!("config-unreadable", reason = reason),
            remedy,
        });
    };
    match std::fs::read(path).map(|bytes| files::text(&bytes)) {
        Ok(Ok(text)) => file::read(path, &text, settings, errors),
        Ok(Err(error)) => wrong(error.to_string(), t!("config-encoding-remedy")),
        Err(error) => wrong(verbund_errors::chain(&error), t!("config-unreadable-remedy")),
    }
}
