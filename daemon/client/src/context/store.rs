//! The file with all contexts.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use verbund_config::files;
use verbund_texts::t;

use super::Context;

/// Maximum size of the file in bytes.
const MAX_FILE: u64 = 256 * 1024;

/// The reason why contexts could not be read, changed or chosen.
#[derive(Debug, thiserror::Error)]
pub enum ContextError {
    /// The file could not be read or written.
    #[error("{}", t!("context-file", path = .path.display().to_string(), reason = verbund_errors::io(.source)))]
    File {
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    /// The file cannot be parsed.
    #[error("{}", t!("context-form", path = .path.display().to_string(), reason = .reason.as_str()))]
    Form {
        path: PathBuf,
        /// The problem, with the line.
        reason: String,
    },
    #[error("{}", t!("context-unknown", name = .name.as_str(), known = .known.join(", ")))]
    Unknown {
        name: String,
        /// Names of all contexts.
        known: Vec<String>,
    },
    #[error("{}", t!("context-none"))]
    NoneChosen,
    #[error("{}", t!("context-exists", name = .name.as_str()))]
    Exists { name: String },
    /// The name is not allowed.
    #[error("{}", t!("context-name", name = .name.as_str()))]
    Name { name: String },
}

/// All contexts of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Contexts {
    /// The context that commands use unless they name another one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub current: Option<String>,
    #[serde(default)]
    pub contexts: BTreeMap<String, Context>,
}

impl Contexts {
    /// Reads the file. A missing file has no contexts.
    pub fn read(path: &Path) -> Result<Self, ContextError> {
        let error = |source| ContextError::File { path: path.to_owned(), source };
        let Some(text) = files::read_text(path, MAX_FILE).map_err(error)? else {
            return Ok(Self::default());
        };
        let options = serde_saphyr::options! {
            budget: serde_saphyr::budget! { max_depth: 16, max_nodes: 16_384, max_documents: 1, max_anchors: 0, max_aliases: 0 },
            with_snippet: false,
        };
        serde_saphyr::from_str_with_options(&text, options).map_err(|error| ContextError::Form {
            path: path.to_owned(),
            reason: verbund_texts::yaml(&error.to_string()),
        })
    }

    /// Changes the file under a lock, so that other processes of this user cannot change it at the
    /// same time. Fails if `change` fails, or if the file cannot be read or written.
    pub fn change<T>(
        path: &Path,
        change: impl FnOnce(&mut Self) -> Result<T, ContextError>,
    ) -> Result<T, ContextError> {
        let error = |source| ContextError::File { path: path.to_owned(), source };
        let _lock = files::lock(&path.with_extension("lock")).map_err(error)?;
        let mut contexts = Self::read(path)?;
        let result = change(&mut contexts)?;
        let text = serde_saphyr::to_string(&contexts)
            .map_err(|e| error(io::Error::other(e.to_string())))?;
        files::replace(path, text.as_bytes()).map_err(error)?;
        Ok(result)
    }

    /// Adds a context. The first one becomes the current one. Fails if the name is not allowed, or
    /// is taken and `replace` is false.
    pub fn add(&mut self, name: &str, context: Context, replace: bool) -> Result<(), ContextError> {
        Self::check_name(name)?;
        if self.contexts.contains_key(name) && !replace {
            return Err(ContextError::Exists { name: name.to_owned() });
        }
        self.contexts.insert(name.to_owned(), context);
        self.current.get_or_insert_with(|| name.to_owned());
        Ok(())
    }

    /// Fails if a context may not have this name.
    pub fn check_name(name: &str) -> Result<(), ContextError> {
        let fits = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
        if (1..=63).contains(&name.len()) && name.bytes().all(fits) {
            return Ok(());
        }
        Err(ContextError::Name { name: name.to_owned() })
    }

    /// Returns the context with this name, or the current one. Fails if there is none.
    pub fn choose(&self, name: Option<&str>) -> Result<(&str, &Context), ContextError> {
        let name = name.or(self.current.as_deref()).ok_or(ContextError::NoneChosen)?;
        let unknown = || ContextError::Unknown {
            name: name.to_owned(),
            known: self.contexts.keys().cloned().collect(),
        };
        self.contexts
            .get_key_value(name)
            .map(|(name, context)| (name.as_str(), context))
            .ok_or_else(unknown)
    }

    /// Makes a context the current one. Fails if there is no such context.
    pub fn set_current(&mut self, name: &str) -> Result<(), ContextError> {
        self.choose(Some(name))?;
        self.current = Some(name.to_owned());
        Ok(())
    }

    /// Removes a context. Fails if there is no such context.
    pub fn remove(&mut self, name: &str) -> Result<(), ContextError> {
        self.choose(Some(name))?;
        self.contexts.remove(name);
        self.current.take_if(|current| current == name);
        Ok(())
    }
}
