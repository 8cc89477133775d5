//! Keys for a founder who does not name any: a coordinator's key, and one for the administrator of
//! the first organisation. There are two, because a registered key has one owner.

use std::path::PathBuf;

use verbund_client::failure::Failure;
use verbund_client::paths::Paths;
use verbund_keys::{Asking, KeyFile, KeyLabel, PassphraseSource};
use verbund_model::{PublicKey, SiteName};
use verbund_texts::t;

use crate::first_context::FirstContext;
use crate::keys;

/// Name of the coordinator's context, if the federation and its first site have the same name.
const COORDINATOR: &str = "coordinator";

/// The keys that are to be created.
pub struct Founder {
    coordinator: Option<Own>,
    administrator: Own,
}

/// One of the keys, with its context.
struct Own {
    context: String,
    path: PathBuf,
    label: KeyLabel,
}

/// The keys that were created.
pub struct FounderKeys {
    /// The coordinator's public key; `None` if the founder already had a key.
    pub coordinator: Option<PublicKey>,
    pub administrator: PublicKey,
    /// A context for each key, the coordinator's first.
    pub contexts: Vec<FirstContext>,
}

impl Founder {
    /// Chooses names for the keys and their contexts. `context` is the name of the coordinator's
    /// context. With `has_key`, the founder already has a key, and gets none as a coordinator.
    /// Fails if a context already has one of the names.
    pub fn wanted(
        context: Option<&str>,
        federation: &SiteName,
        site: &SiteName,
        has_key: bool,
    ) -> Result<Self, Failure> {
        let directory = Paths::from_environment()?.keys();
        let own = |context: String, label| {
            FirstContext::check_free(&context, None)?;
            let path = directory.join(format!("{context}.key"));
            Ok::<_, Failure>(Own { context, path, label })
        };

        let coordinator = if has_key {
            None
        } else {
            let free =
                if federation == site { COORDINATOR.to_owned() } else { federation.to_string() };
            Some(own(context.map_or(free, str::to_owned), KeyLabel::Coordinator)?)
        };
        Ok(Self { coordinator, administrator: own(site.to_string(), KeyLabel::User)? })
    }

    /// Returns true if a coordinator's key is to be created.
    pub const fn is_coordinator(&self) -> bool {
        self.coordinator.is_some()
    }

    /// Creates the keys, both with one passphrase. Keys of an interrupted run are kept. Fails if
    /// there is no passphrase, or if a file cannot be written.
    pub fn make(self, source: &PassphraseSource) -> Result<FounderKeys, Failure> {
        let all: Vec<&Own> = self.coordinator.iter().chain([&self.administrator]).collect();
        let paths =
            all.iter().map(|own| own.path.display().to_string()).collect::<Vec<_>>().join(", ");
        let passphrase = if all.iter().all(|own| own.path.exists()) {
            None
        } else {
            Some(source.obtain(&t!("founder-keys", paths = paths), Asking::New)?)
        };

        let made = |own: Own| {
            let file = match &passphrase {
                Some(passphrase) if !own.path.exists() => {
                    keys::make(&own.path, own.label, passphrase)?
                }
                _ => KeyFile::read(&own.path)?,
            };
            file.expect_label(own.label)?;
            let key = file.public_key().clone();
            Ok::<_, Failure>((key.clone(), FirstContext::of_file(own.context, own.path, key)?))
        };

        let coordinator = self.coordinator.map(made).transpose()?;
        let (administrator, context) = made(self.administrator)?;
        let (coordinator, first) = coordinator.unzip();
        Ok(FounderKeys {
            coordinator,
            administrator,
            contexts: first.into_iter().chain([context]).collect(),
        })
    }
}
