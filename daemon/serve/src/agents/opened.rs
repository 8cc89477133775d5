//! Caches decrypted secrets for the copies of a cluster, so that a sealing key in a token is used
//! only once for each.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_agent_core::DesiredSecret;
use verbund_machine::State;
use verbund_model::{SecretName, WorkloadName};

use super::secrets::SecretOpener;

/// Decrypted secrets by workload.
#[derive(Default)]
pub struct Opened(BTreeMap<WorkloadName, Of>);

struct Of {
    versions: Vec<(SecretName, u64)>,
    secrets: Arc<[DesiredSecret]>,
}

impl Opened {
    /// Returns the decrypted secrets that a workload needs. Tries again to decrypt those that
    /// failed before.
    pub fn open(
        &mut self,
        state: &State,
        workload: &WorkloadName,
        needed: &BTreeSet<SecretName>,
        opening: &SecretOpener,
    ) -> Arc<[DesiredSecret]> {
        let found = |secret: &SecretName| state.secret(&(workload.clone(), secret.clone()));
        let versions: Vec<_> = needed
            .iter()
            .map(|secret| (secret.clone(), found(secret).map_or(0, |held| held.version)))
            .collect();

        let known = self.0.get(workload);
        if let Some(known) = known.filter(|known| known.versions == versions)
            && known.secrets.iter().all(DesiredSecret::is_open)
        {
            return Arc::clone(&known.secrets);
        }

        let before = |at: &(SecretName, u64)| {
            let known = known?;
            let place = known.versions.iter().position(|other| other == at)?;
            known.secrets.get(place)
        };
        let one = |at: &(SecretName, u64)| match before(at) {
            Some(opened) if opened.is_open() => opened.clone(),
            before => opening.open(state, workload, &at.0, found(&at.0), before),
        };

        let secrets: Arc<[DesiredSecret]> = versions.iter().map(one).collect();
        self.0.insert(workload.clone(), Of { versions, secrets: Arc::clone(&secrets) });
        secrets
    }

    /// Removes the secrets of other workloads.
    pub fn keep<T>(&mut self, workloads: &BTreeMap<WorkloadName, T>) {
        self.0.retain(|name, _| workloads.contains_key(name));
    }
}
