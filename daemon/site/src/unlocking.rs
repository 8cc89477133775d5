//! Access to the keys of a site on this machine, to open or create them.

use std::path::Path;

use verbund_client::failure::Failure;
use verbund_config::Config;
use verbund_join::needs_passphrase;
use verbund_keys::{
    Access, Asking, KeyLabel, Passphrase, PassphraseSource, SiteKeys, StoredKey, TokenUri,
};
use verbund_texts::t;

use crate::passphrases::Passphrases;

/// A passphrase, or a token and the source of its PIN.
pub struct Unlocking {
    passphrase: Option<Passphrase>,
    custody: Option<TokenUri>,
    pin: PassphraseSource,
}

impl Unlocking {
    /// Prepares to open existing keys, with a passphrase or PIN from `source`. Fails if the keys
    /// cannot be read, or if there is no passphrase.
    pub fn to_open(source: PassphraseSource, keys: &Path) -> Result<Self, Failure> {
        let stored = SiteKeys::stored(keys)?;
        let sealed = stored.is_empty() || stored.iter().any(needs_passphrase);
        Ok(Self { passphrase: passphrase(&source, keys, sealed)?, custody: None, pin: source })
    }

    /// Prepares to create missing keys, in `custody` or where the others are. Fails as
    /// [`Self::to_open`] does.
    pub fn to_make(
        passphrases: &Passphrases,
        config: Option<&Config>,
        keys: &Path,
        custody: Option<TokenUri>,
        tell: &mut dyn FnMut(&str),
    ) -> Result<Self, Failure> {
        let source = passphrases.of_site(config, tell);
        if custody.is_none() && SiteKeys::stored(keys)?.is_empty() {
            passphrases.tell_shared(config, &source, tell);
        }
        Self::to_add(source, keys, custody)
    }

    /// Prepares to create further keys, in `custody` or where the others are, with a passphrase or
    /// PIN from `source`. Fails as [`Self::to_open`] does.
    pub fn to_add(
        source: PassphraseSource,
        keys: &Path,
        custody: Option<TokenUri>,
    ) -> Result<Self, Failure> {
        let stored = SiteKeys::stored(keys)?;
        let beside = || stored.iter().rev().find_map(StoredKey::token).map(TokenUri::without_key);
        let custody = custody.map(|uri| uri.without_key()).or_else(beside);
        Ok(Self { passphrase: passphrase(&source, keys, custody.is_none())?, custody, pin: source })
    }

    /// Prepares to use a site's root, whose key may be alone in its directory. New keys are created
    /// in `custody`, or where the root is. Fails as [`Self::to_open`] does.
    pub fn of_root(
        source: PassphraseSource,
        keys: &Path,
        custody: Option<TokenUri>,
    ) -> Result<Self, Failure> {
        let stored = SiteKeys::stored(keys)?;
        let roots = || stored.iter().filter(|key| key.label() == KeyLabel::SiteRoot);
        let beside = || roots().find_map(StoredKey::token).map(TokenUri::without_key);
        let custody = custody.map(|uri| uri.without_key()).or_else(beside);
        let sealed = roots().any(|key| key.token().is_none());
        let passphrase =
            if sealed { Some(source.obtain(&what(keys), Asking::Existing)?) } else { None };
        Ok(Self { passphrase, custody, pin: source })
    }

    /// Returns the access to existing keys, wherever they are.
    #[must_use]
    pub fn as_stored(&self) -> Access<'_> {
        Access::new(self.passphrase.as_ref(), None, self.pin.clone())
    }

    /// Returns the access to existing keys, and to the place of new ones.
    #[must_use]
    pub fn access(&self) -> Access<'_> {
        Access::new(self.passphrase.as_ref(), self.custody.clone(), self.pin.clone())
    }

    /// Returns the passphrase, if encrypted key files need one.
    #[must_use]
    pub const fn passphrase(&self) -> Option<&Passphrase> {
        self.passphrase.as_ref()
    }
}

/// Obtains the passphrase of a site's encrypted keys. If there are no keys yet, a new one is
/// chosen.
fn passphrase(
    source: &PassphraseSource,
    keys: &Path,
    sealed: bool,
) -> Result<Option<Passphrase>, Failure> {
    if !sealed {
        return Ok(None);
    }
    let asking = if keys.join("node.key").exists() { Asking::Existing } else { Asking::New };
    Ok(Some(source.obtain(&what(keys), asking)?))
}

/// Returns the name of the keys, for the passphrase prompt.
fn what(keys: &Path) -> String {
    t!("init-keys-of", path = keys.display().to_string())
}
