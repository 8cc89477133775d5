//! The first context. Founding and joining add it for the user, who need not copy the federation's
//! id and the pin.

use std::path::{Path, PathBuf};

use verbund_client::context::{Context, Contexts, KeyReference};
use verbund_client::failure::Failure;
use verbund_client::paths::Paths;
use verbund_keys::{KeyFile, PassphraseSource, Token};
use verbund_model::resource::Address;
use verbund_model::{FederationId, Hash, PublicKey};
use verbund_texts::t;

/// A context that is to be added. It is checked before anything is created.
pub struct FirstContext {
    pub name: String,
    pub key: KeyReference,
    pub public_key: PublicKey,
    contexts: PathBuf,
}

/// The site to which a context leads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Target {
    pub federation: FederationId,
    /// The pin of the site's trust anchor.
    pub pin: Hash,
}

impl FirstContext {
    /// Prepares a context for an existing key. `target` is where the context will lead, if that is
    /// already fixed. An existing context of this name that leads there was added by an earlier
    /// run. Fails if the key cannot be used, or if the name is taken.
    pub fn of_key(
        key: &str,
        name: String,
        target: Option<Target>,
        passphrase: &PassphraseSource,
    ) -> Result<Self, Failure> {
        let key = key_reference(key)?;
        Self::check_free(&name, target)?;
        let contexts = Paths::from_environment()?.contexts();
        let public_key = match &key {
            KeyReference::File(path) => KeyFile::read(path)?.public_key().clone(),
            KeyReference::Pkcs11(uri) => {
                Token::open(uri, passphrase)?.any_key(uri)?.public_key().clone()
            }
        };
        Ok(Self { name, key, public_key, contexts })
    }

    /// Fails if another context has this name. For `target`, see [`Self::of_key`].
    pub fn check_free(name: &str, target: Option<Target>) -> Result<(), Failure> {
        let there = Contexts::read(&Paths::from_environment()?.contexts())?.contexts.remove(name);
        if there.is_some_and(|there| {
            target != Some(Target { federation: there.federation, pin: there.pin })
        }) {
            return Err(Failure::new(t!("first-context-exists", name = name))
                .remedy(t!("first-context-exists-remedy", name = name)));
        }
        Ok(Contexts::check_name(name)?)
    }

    /// Prepares a context for a key file of the caller.
    pub fn of_file(name: String, path: PathBuf, public_key: PublicKey) -> Result<Self, Failure> {
        Ok(Self {
            name,
            key: KeyReference::File(path),
            public_key,
            contexts: Paths::from_environment()?.contexts(),
        })
    }

    /// Adds the context. It replaces one of the same name that leads to the same site. Fails if the
    /// address of the API is not known, or if the file cannot be written.
    pub fn add(
        self,
        api: Option<Address>,
        Target { federation, pin }: Target,
    ) -> Result<(), Failure> {
        let api = api.ok_or_else(no_api)?;
        let key = Some(self.key);
        let (others, other_pins) = (Vec::new(), std::collections::BTreeMap::new());
        let context = Context {
            addresses: vec![api],
            federation,
            pin,
            key,
            others,
            other_pins,
            learned: None,
        };
        Ok(Contexts::change(&self.contexts, |contexts| contexts.add(&self.name, context, true))?)
    }
}

/// Returns the failure for an unknown address of the API.
pub(crate) fn no_api() -> Failure {
    Failure::usage(t!("first-context-no-api")).remedy(t!("first-context-no-api-remedy"))
}

/// Parses the key that a person names for a context. Relative paths become absolute, because a
/// context is used in any directory. Fails if the text does not refer to a key.
pub fn key_reference(text: &str) -> Result<KeyReference, Failure> {
    match text.strip_prefix("file:") {
        Some(path) if !path.is_empty() => Ok(KeyReference::File(std::path::absolute(path)?)),
        None if Path::new(text).is_file() => Ok(KeyReference::File(std::path::absolute(text)?)),
        _ => Ok(text.parse::<KeyReference>()?),
    }
}
