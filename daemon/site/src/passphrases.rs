//! Sources of the passphrases for people's keys and for a site's keys.

use verbund_config::Config;
use verbund_keys::PassphraseSource;
use verbund_texts::t;

/// The sources that the user of a command has named.
pub struct Passphrases {
    /// The source for the user's own keys.
    pub own: PassphraseSource,
    /// Whether the source was named for this one command, and not by a variable.
    pub is_said: bool,
}

impl Passphrases {
    /// Returns the source of the passphrase for the site's keys: the one named for the command,
    /// then the one in the daemon's configuration, and last the variable, which is meant for
    /// people's keys. A credential that only the service manager provides has to be typed.
    pub fn of_site(&self, config: Option<&Config>, tell: &mut dyn FnMut(&str)) -> PassphraseSource {
        self.configured(config.filter(|_| !self.is_said), tell)
    }

    /// Returns the same for a command that also opens the user's own key. The source named for the
    /// command is then for that key, if the configuration file names one for the site.
    pub fn of_site_beside_own(
        &self,
        config: Option<&Config>,
        tell: &mut dyn FnMut(&str),
    ) -> PassphraseSource {
        self.configured(config.filter(|config| config.names_passphrase || !self.is_said), tell)
    }

    fn configured(&self, config: Option<&Config>, tell: &mut dyn FnMut(&str)) -> PassphraseSource {
        match config.map(|config| &config.passphrase) {
            None => self.own.clone(),
            Some(PassphraseSource::Credential(name))
                if std::env::var_os("CREDENTIALS_DIRECTORY").is_none() =>
            {
                tell(&t!("site-passphrase-typed", name = name.as_str()));
                PassphraseSource::Prompt
            }
            Some(source) => source.clone(),
        }
    }

    /// Warns that a site's new keys get the passphrase of the user's keys, because none was named
    /// for the site.
    pub(crate) fn tell_shared(
        &self,
        config: Option<&Config>,
        source: &PassphraseSource,
        tell: &mut dyn FnMut(&str),
    ) {
        let is_named = self.is_said || config.is_some_and(|config| config.names_passphrase);
        if !is_named && *source != PassphraseSource::Prompt {
            let text = t!("site-passphrase-shared", source = source.to_string());
            tell(&format!("{}: {text}", t!("warning-prefix")));
        }
    }
}
