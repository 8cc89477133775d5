//! The outer form of the configuration: the texts of each field, with their sources.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

use super::field::{FIELDS, Field};

/// The only setting for which the file overrides the environment variable. Users set the variable
/// for their own keys, too, and may have exported it before they run the daemon. Without this
/// exception, their passphrase could replace the site's, and would then seal the site's keys.
pub const FILE_FIRST: &str = "passphraseSource";

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    Default,
    /// A line of a file, counted from 1. Line 0 means the whole file.
    File {
        path: PathBuf,
        line: u64,
    },
    Environment {
        name: String,
    },
    Flag {
        /// Without dashes.
        name: String,
    },
}

impl Source {
    /// Returns the order in which errors are listed: the file from top to bottom, the environment,
    /// the flags, the defaults.
    #[must_use]
    pub fn place(&self) -> (u8, u64) {
        match self {
            Self::File { line, .. } => (0, *line),
            Self::Environment { .. } => (1, 0),
            Self::Flag { .. } => (2, 0),
            Self::Default => (3, 0),
        }
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Default => f.write_str(&verbund_texts::t!("config-source-default")),
            Self::File { path, line: 0 } => write!(f, "{}", path.display()),
            Self::File { path, line } => write!(f, "{}:{line}", path.display()),
            Self::Environment { name } => f.write_str(name),
            Self::Flag { name } => write!(f, "--{name}"),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setting {
    pub text: String,
    pub source: Source,
}

/// A value that a source of higher precedence replaced.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hidden {
    /// Path of the field.
    pub field: &'static str,
    pub text: String,
    pub source: Source,
    /// The source that replaced it.
    pub by: Source,
}

/// The effective texts of each field. A source of higher precedence replaces all texts of a field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings(BTreeMap<&'static str, Vec<Setting>>);

impl Settings {
    #[must_use]
    pub fn defaults() -> Self {
        let texts = |field: &Field| field.default.iter().map(|text| (*text).to_owned()).collect();
        let mut settings = Self(BTreeMap::new());
        for field in FIELDS {
            settings.set(field, texts(field), &Source::Default);
        }
        settings
    }

    /// Replaces a field's texts with texts from one source.
    pub fn set(&mut self, field: &Field, texts: Vec<String>, source: &Source) {
        self.replace(
            field,
            texts.into_iter().map(|text| Setting { text, source: source.clone() }).collect(),
        );
    }

    pub fn replace(&mut self, field: &Field, settings: Vec<Setting>) {
        self.0.insert(field.path, settings);
    }

    /// Returns a field's texts, or an empty list if it is not set.
    #[must_use]
    pub fn get(&self, path: &str) -> &[Setting] {
        self.0.get(path).map_or(&[], Vec::as_slice)
    }

    /// Applies environment variables, and returns the values in the file that they replaced. Empty
    /// variables count as not set. For `FILE_FIRST`, the file overrides the variable.
    pub fn take_environment(&mut self, variable: &dyn Fn(&str) -> Option<String>) -> Vec<Hidden> {
        let mut hidden = Vec::new();
        for field in FIELDS {
            let name = field.variable();
            let Some(value) = variable(&name).filter(|value| !value.is_empty()) else { continue };
            let texts: Vec<String> = if field.list {
                value.split(',').map(|part| part.trim().to_owned()).collect()
            } else {
                vec![value]
            };
            let by = Source::Environment { name };

            let before = self.get(field.path);
            let in_file =
                before.iter().any(|setting| matches!(setting.source, Source::File { .. }));
            if in_file && field.path == FILE_FIRST {
                continue;
            }
            let differs = before.iter().map(|setting| &setting.text).ne(&texts);
            if let Some(first) =
                before.first().filter(|s| differs && matches!(s.source, Source::File { .. }))
            {
                let text = before.iter().map(|s| s.text.as_str()).collect::<Vec<_>>().join(", ");
                hidden.push(Hidden {
                    field: field.path,
                    text,
                    source: first.source.clone(),
                    by: by.clone(),
                });
            }

            self.set(field, texts, &by);
        }

        hidden
    }

    pub fn take_flags(&mut self, flags: &[(&'static str, Vec<String>)]) {
        for (path, texts) in flags {
            if let Some(field) = super::field::find(path) {
                self.set(field, texts.clone(), &Source::Flag { name: field.flag() });
            }
        }
    }

    /// Returns true if a variable or a flag configures a daemon. The source of passphrases does not
    /// count, because other commands use it, too.
    #[must_use]
    pub fn is_said(&self) -> bool {
        let mut of_daemon = self
            .0
            .iter()
            .filter(|(path, _)| **path != FILE_FIRST)
            .flat_map(|(_, settings)| settings);
        of_daemon.any(|setting| setting.source != Source::Default)
    }

    /// Returns each field with its texts, in the order of the table.
    pub fn iter(&self) -> impl Iterator<Item = (&'static Field, &[Setting])> {
        FIELDS.iter().map(|field| (field, self.get(field.path)))
    }
}
