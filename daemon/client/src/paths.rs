//! The locations of a user's files (XDG Base Directory Specification 0.8).

use std::path::PathBuf;

use verbund_texts::t;

use crate::failure::Failure;

/// The directories of one user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Paths {
    config: PathBuf,
    state: PathBuf,
    cache: PathBuf,
}

impl Paths {
    /// Reads the directories from the environment. Fails if neither `HOME` nor the XDG variables
    /// are set.
    pub fn from_environment() -> Result<Self, Failure> {
        Self::new(|name| std::env::var_os(name).map(PathBuf::from))
    }

    fn new(variable: impl Fn(&str) -> Option<PathBuf>) -> Result<Self, Failure> {
        // The specification requires that relative paths are ignored.
        let absolute = |name: &str| variable(name).filter(|path| path.is_absolute());
        let home = absolute("HOME");
        let directory = |name: &str, below: &str| {
            let base = absolute(name).or_else(|| home.as_ref().map(|home| home.join(below)));
            let missing = || {
                Failure::new(t!("paths-no-home"))
                    .remedy(t!("paths-no-home-remedy", variable = name))
            };
            base.map(|base| base.join("verbund")).ok_or_else(missing)
        };
        Ok(Self {
            config: directory("XDG_CONFIG_HOME", ".config")?,
            state: directory("XDG_STATE_HOME", ".local/state")?,
            cache: directory("XDG_CACHE_HOME", ".cache")?,
        })
    }

    /// Puts all directories below one, for tests.
    #[cfg(test)]
    pub fn below(directory: &std::path::Path) -> Self {
        let below = |name| directory.join(name);
        Self { config: below("config"), state: below("state"), cache: below("cache") }
    }

    #[must_use]
    pub fn contexts(&self) -> PathBuf {
        self.config.join("contexts.yaml")
    }

    /// Returns the directory for the user's keys that were created without a path.
    #[must_use]
    pub fn keys(&self) -> PathBuf {
        self.config.join("keys")
    }

    #[must_use]
    pub fn sessions(&self) -> PathBuf {
        self.state.join("sessions")
    }

    /// Returns the directory for envelopes whose outcome is unknown.
    #[must_use]
    pub fn pending(&self) -> PathBuf {
        self.state.join("pending")
    }

    /// Returns the directory for notes about sealed secrets, which do not contain the values.
    #[must_use]
    pub fn sealed(&self) -> PathBuf {
        self.state.join("sealed")
    }

    /// Returns the directory for the exclusions that clients have learned.
    #[must_use]
    pub fn exclusions(&self) -> PathBuf {
        self.state.join("exclusions")
    }

    /// Returns the directory for the keys of jobs that have signed in.
    #[must_use]
    pub fn sign_ins(&self) -> PathBuf {
        self.state.join("sign-ins")
    }

    #[must_use]
    pub fn certificates(&self) -> PathBuf {
        self.cache.join("certificates")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn xdg_variables_override_home() {
        let variables = |name: &str| match name {
            "HOME" => Some(PathBuf::from("/home/u")),
            "XDG_STATE_HOME" => Some(PathBuf::from("/state")),
            "XDG_CACHE_HOME" => Some(PathBuf::from("relative")),
            _ => None,
        };
        let paths = Paths::new(variables).unwrap();
        assert_eq!(paths.contexts(), PathBuf::from("/home/u/.config/verbund/contexts.yaml"));
        assert_eq!(paths.sessions(), PathBuf::from("/state/verbund/sessions"));
        assert_eq!(paths.certificates(), PathBuf::from("/home/u/.cache/verbund/certificates"));
        assert!(Paths::new(|_| None).is_err());
    }
}
