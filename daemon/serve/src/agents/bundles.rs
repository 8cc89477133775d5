//! Opens the bundles of a cluster's copies, and keeps their manifests. A daemon keeps no others.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_agent_core::{DesiredSecret, SecretContent};
use verbund_keys::bundle;
use verbund_machine::{Held, State, check_bundled};
use verbund_model::resource::Workload;
use verbund_model::{Document, Refusal, WorkloadName};

use super::secrets::SecretOpener;
use crate::start::waiting;

#[derive(Default)]
pub struct Bundles(BTreeMap<WorkloadName, Of>);

struct Of {
    /// The version of the workload.
    version: u64,
    manifests: Result<Arc<[Document]>, Closed>,
}

/// Why a bundle does not run. The reason goes into the log, so it must not quote the manifests.
#[derive(PartialEq)]
enum Closed {
    /// This may pass, for example when a token returns.
    Key(String),
    Content(String),
}

impl Bundles {
    /// Returns the manifests of a workload's bundle, with its entry among the sealed manifests. If
    /// it cannot be opened, that entry is closed, so the agent changes no object.
    pub fn open(
        &mut self,
        state: &State,
        workload: &Held<Workload>,
        opening: &SecretOpener,
    ) -> Option<(Arc<[Document]>, DesiredSecret)> {
        let name = &workload.value.name;
        let known = self.0.remove(name).filter(|known| known.version == workload.version);
        let bundle = workload.value.spec.bundle()?;

        let manifests = match known.map(|known| known.manifests) {
            Some(lasting @ (Ok(_) | Err(Closed::Content(_)))) => lasting,
            before => {
                let opened = waiting(|| open(state, &workload.value, opening));
                if let Err(Closed::Key(reason) | Closed::Content(reason)) = &opened
                    && before.as_ref() != Some(&opened)
                {
                    tracing::warn!(workload = %name, %bundle, %reason, "cannot open a bundle; its workload stays as it is here");
                }
                opened
            }
        };

        let (opened, content) = match &manifests {
            Ok(all) => (Arc::clone(all), SecretContent::Opened { data: BTreeMap::new() }),
            Err(Closed::Key(reason) | Closed::Content(reason)) => {
                ([].into(), SecretContent::Closed { reason: reason.clone() })
            }
        };
        self.0.insert(name.clone(), Of { version: workload.version, manifests });
        Some((opened, DesiredSecret { name: bundle.clone(), stamp: String::new(), content }))
    }

    /// Removes the manifests of other workloads.
    pub fn keep<T>(&mut self, workloads: &BTreeMap<WorkloadName, T>) {
        self.0.retain(|name, _| workloads.contains_key(name));
    }
}

fn open(
    state: &State,
    workload: &Workload,
    opening: &SecretOpener,
) -> Result<Arc<[Document]>, Closed> {
    let key =
        state.bundle_key(workload).ok_or_else(|| Closed::Key("its key is missing".to_owned()))?;
    let values =
        opening.values(state, &key.value).map_err(|error| Closed::Key(error.to_string()))?;

    let refused = |reason: String| Closed::Content(format!("{reason}; apply the workload again"));
    let manifests = bundle::open(bundle::key_in(&values), state.bundle_ciphertext(&key.value));
    let manifests = manifests.map_err(|error| refused(error.to_string()))?;

    check_bundled(workload, &manifests).map_err(|refusal| match refusal {
        Refusal::Invalid { field, .. } => {
            refused(format!("{field} does not pass the federation's checks"))
        }
        _ => refused("the manifests are above a limit of the federation".to_owned()),
    })?;
    Ok(manifests.into())
}
