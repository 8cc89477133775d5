//! Reads the manifests of a workload back from its bundle.
//!
//! An opened workload is for this process only. It must never be part of a command or of a request
//! for a plan, because every site would then have its manifests.

use serde_json::json;
use verbund_api::wire::{BundleAnswer, BundleQuery, OwnBundle};
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_keys::bundle::{self, BundleError};
use verbund_keys::{Opener as _, SealingKey};
use verbund_machine::MANIFESTS;
use verbund_model::resource::{Access, Bundle, Policy, Workload};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Document, SecretName, WorkloadName};
use verbund_texts::t;

use crate::cache::lists::Lists;

/// Returns a workload as if its manifests were plain. Fails if the user may not apply it, if no
/// recipient answers, or if the bundle is damaged.
pub async fn open(client: &Client, mut workload: Workload) -> Result<Workload, Failure> {
    if let Some(name) = workload.spec.bundle().cloned() {
        workload.spec.manifests = manifests(client, &workload.name, &name).await?;
        workload.spec.sealed_manifests.remove(&name);
    }
    Ok(workload)
}

/// Like [`open`], but returns the stored workload if that fails. It still names its bundle, so
/// checks report its manifests as unknown, and not as empty.
pub async fn open_if_possible(client: &Client, workload: Workload) -> Workload {
    if workload.spec.bundle().is_none() {
        return workload;
    }
    open(client, workload.clone()).await.unwrap_or(workload)
}

/// Like [`open`], for a resource of any kind. After a failure, it is unchanged.
pub async fn open_resource(client: &Client, resource: &mut Resource) -> Result<(), Failure> {
    if resource.kind == Kind::Workload && name_in(resource).is_some() {
        let spec = open(client, from_resource(resource)?).await?.spec;
        resource.spec[MANIFESTS] = json!(spec.manifests);
        resource.spec["sealedManifests"] = json!(spec.sealed_manifests);
    }
    Ok(())
}

/// Returns the workloads of the reader's organisation without a bundle, if the federation's access
/// is by need to know.
pub async fn plain_workloads(lists: &impl Lists) -> Result<Vec<String>, Failure> {
    let policies = lists.all_typed::<Policy>(Kind::Policy).await?;
    let policy = policies.iter().find(|policy| policy.name.as_str() == Policy::FEDERATION);
    if policy.is_none_or(|policy| policy.access() != Access::NeedToKnow) {
        return Ok(Vec::new());
    }
    let Some(own) = lists.own_organisation().await? else { return Ok(Vec::new()) };

    let mut all = lists.parts(Kind::Workload, &["organisation", "sealedManifests"]).await?;
    all.retain(|one| one.spec["organisation"] == own.as_str() && name_in(one).is_none());
    Ok(all.iter().map(|one| one.metadata.name.clone()).collect())
}

/// Returns the name of a workload's bundle. The resource needs the field `sealedManifests`.
pub(crate) fn name_in(workload: &Resource) -> Option<&str> {
    let names = workload.spec["sealedManifests"].as_array()?;
    names.iter().filter_map(|name| name.as_str()).find(|name| Bundle::is_name(name))
}

async fn manifests(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<Vec<Document>, Failure> {
    let once = SealingKey::generate()?;
    let key = once.public_key().clone();
    let query = BundleQuery { workload: workload.clone(), bundle: name.clone(), key };

    let about = t!("bundle-reading", workload = workload.as_str());
    let BundleAnswer { found, failed } =
        client.bundle(&query).await?.map_err(|error| error.failure(about.clone()))?;
    let Some(OwnBundle { key, ciphertext }) = found else {
        let detail = failed.map(|failed| failed.detail).unwrap_or_default();
        let remedy =
            t!("bundle-reading-remedy", workload = workload.as_str(), bundle = name.as_str());
        return Err(Failure::new(format!("{about}: {detail}")).remedy(remedy));
    };

    let key = bundle::open_as_owner(&once, &query.bytes(), &key.0)?;
    bundle::open(&key, ciphertext.0).map_err(|error| failure(workload, &error))
}

/// Compresses the manifests of a workload. Fails if they are too large for a bundle.
pub(crate) fn pack(workload: &Workload) -> Result<Vec<u8>, Failure> {
    bundle::pack(&workload.spec.manifests).map_err(|error| failure(&workload.name, &error))
}

fn failure(workload: &WorkloadName, error: &BundleError) -> Failure {
    let reason = match error {
        BundleError::Damaged => t!("bundle-damaged"),
        BundleError::TooLarge => t!("bundle-large", most = Bundle::MAX_BYTES >> 20),
        BundleError::TooManyValues => {
            t!("bundle-values", most = bundle::MAX_VALUES, each = bundle::MAX_OBJECT_VALUES)
        }
        BundleError::Incompressible { bytes } => {
            let (found, most) = (bytes.div_ceil(1024), bundle::MAX_PACKED.div_ceil(1024));
            t!("bundle-incompressible", found = found, most = most)
        }
    };
    Failure::new(format!("{workload}: {reason}"))
}
