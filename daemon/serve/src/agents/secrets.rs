//! Decrypts secrets for the agents of this site. Only here does a daemon have their values in plain
//! text.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use verbund_agent_core::{DesiredSecret, SecretContent, SecretText};
use verbund_keys::{
    OpenSecretError, Opener, SecretValues, SiteKeys, open_secret, secret::SealingContext,
};
use verbund_machine::{Held, State};
use verbund_model::resource::SealedSecret;
use verbund_model::{SecretName, SiteName, WorkloadName};

use crate::start::waiting;

pub struct SecretOpener {
    keys: Arc<Mutex<SiteKeys>>,
    site: SiteName,
}

impl SecretOpener {
    pub fn new(keys: Arc<Mutex<SiteKeys>>, site: SiteName) -> Self {
        Self { keys, site }
    }

    /// Decrypts the values of a secret.
    pub fn values(
        &self,
        state: &State,
        secret: &SealedSecret,
    ) -> Result<SecretValues, OpenSecretError> {
        let context = SealingContext::of(&state.federation().value.id, secret);
        let opener = self.keys().opener_of(&secret.sealed);
        waiting(|| open_secret(&*opener, &self.site, &context, &secret.sealed))
    }

    /// Returns the opener for the site's present sealing key, or else one whose error names the cause.
    pub fn opener(&self, state: &State) -> Arc<dyn Opener> {
        let keys = self.keys();
        let present = state.site(&self.site).and_then(|site| keys.opener(&site.value.sealing_key));
        present.unwrap_or_else(|| keys.sealing_key())
    }

    fn keys(&self) -> MutexGuard<'_, SiteKeys> {
        // A panic while the lock was held leaves the keys as they were.
        self.keys.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Decrypts the secret `name` of a workload. `found` is the secret in the state. `before` is
    /// the previous result, so that a repeated failure is logged only once.
    pub fn open(
        &self,
        state: &State,
        workload: &WorkloadName,
        name: &SecretName,
        found: Option<&Held<SealedSecret>>,
        before: Option<&DesiredSecret>,
    ) -> DesiredSecret {
        let Some(secret) = found else {
            let content =
                SecretContent::Closed { reason: "the secret has not been sealed yet".to_owned() };
            return DesiredSecret { name: name.clone(), stamp: String::new(), content };
        };

        let content = match self.values(state, &secret.value) {
            Ok(values) => {
                tracing::info!(%workload, secret = %name, revision = secret.value.sealed.revision,
                    "opened a secret and sent it to the agent");
                let data = values
                    .iter()
                    .map(|(key, value)| (key.to_owned(), SecretText::new(value)))
                    .collect();
                SecretContent::Opened { data }
            }
            Err(error) => SecretContent::Closed { reason: error.to_string() },
        };

        // A secret that was deleted and created again gets another stamp. One that was encrypted
        // again with the same values keeps it.
        let stamp = format!("{}-{}", secret.created, secret.value.values_since);
        let desired = DesiredSecret { name: name.clone(), stamp, content };
        if let SecretContent::Closed { reason } = &desired.content
            && before != Some(&desired)
        {
            tracing::warn!(%workload, secret = %name, %reason,
                "cannot open a secret; its workload cannot start here, retrying");
        }
        desired
    }
}
