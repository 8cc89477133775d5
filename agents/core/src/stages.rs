//! Stages: the parts of a workload that are released one after the other (architecture/hooks.md).
//! Each chart of a suite is one. The other objects form the first stage, which has no name.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use data_encoding::HEXLOWER;
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use crate::deletion::is_secret;
use crate::desired::DesiredCopy;
use crate::hooks::Hook;
use crate::object::ObjectKey;
use crate::{names, secret};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stage {
    pub(crate) position: u32,
    pub(crate) name: String,
    pub(crate) wait: Option<Wait>,
    /// A digest of its manifests for all clusters, and of the owner's secrets. It must stay in
    /// Secrets, because it covers their values.
    pub(crate) release: String,
    /// Changes when the owner asks to retry the hooks.
    pub(crate) attempt: String,
    /// True between the command that seals new Secrets and the one that applies their manifests.
    pub(crate) is_half_applied: bool,
}

/// The way in which a stage waits until its objects are ready. The next stage begins afterwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// After its post hooks, which may be what makes them ready. Its Jobs must end, too.
    AfterHooks,
    /// Before its post hooks, and not for Jobs, like `helm --wait`.
    Helm,
    /// Like `helm --wait --wait-for-jobs`.
    HelmWithJobs,
}

impl Wait {
    /// Returns its word in the annotation [`names::STAGE`].
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::AfterHooks => "wait",
            Self::Helm => "helm-wait",
            Self::HelmWithJobs => "helm-wait-for-jobs",
        }
    }

    #[must_use]
    pub fn of(word: &str) -> Option<Self> {
        [Self::AfterHooks, Self::Helm, Self::HelmWithJobs]
            .into_iter()
            .find(|one| one.word() == word)
    }
}

/// The place of an object in a release.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    pub(crate) stage: Arc<Stage>,
    pub(crate) hook: Option<Hook>,
}

/// The stages of a workload by name. It has none without hooks and without a suite.
#[derive(Default)]
pub(crate) struct Stages(BTreeMap<String, Arc<Stage>>);

impl Stages {
    /// Finds the stages in the manifests for all clusters.
    pub(crate) fn of<'a>(
        copy: &DesiredCopy,
        manifests: impl Iterator<Item = &'a Value> + Clone,
    ) -> Self {
        let has = |body: &Value| {
            [names::HOOK, names::STAGE, names::RELEASE]
                .iter()
                .any(|name| annotation(body, name).is_some())
        };
        if !manifests.clone().any(has) {
            return Self::default();
        }

        let (mut attempt, mut marks) = (String::new(), [BTreeSet::new(), BTreeSet::new()]);
        let mut found: BTreeMap<String, (Stage, Vec<[u8; 32]>)> = BTreeMap::new();
        for body in manifests {
            attempt = annotation(body, names::HOOK_ATTEMPT).map_or(attempt, str::to_owned);
            marks[usize::from(is_secret(&ObjectKey::kind_of(body)))]
                .extend(annotation(body, names::RELEASE));

            let stage = annotation(body, names::STAGE).map(Stage::parse).unwrap_or_default();
            found.entry(stage.name.clone()).or_insert((stage, Vec::new())).1.push(digest(body));
        }

        // A machine that has not sealed the database's CA before seals the same one again.
        let authority = copy.database.as_ref().and_then(|database| database.data.authority());
        let stamps =
            secret::stamps(copy.secrets.iter().filter(|one| Some(&one.name) != authority.as_ref()));

        let is_half_applied = marks[0] != marks[1];
        let stage = |(name, (stage, mut digests)): (String, (Stage, Vec<[u8; 32]>))| {
            digests.sort_unstable();
            let all = Sha256::new().chain_update(digests.concat());
            let release = HEXLOWER.encode(&all.chain_update(&stamps).finalize());
            (name, Arc::new(Stage { release, attempt: attempt.clone(), is_half_applied, ..stage }))
        };
        Self(found.into_iter().map(stage).collect())
    }

    /// Returns the place of a manifest after [`strip`].
    pub(crate) fn place(&self, body: &Value) -> Option<Place> {
        Some(Place { stage: self.0.get(name_of(body))?.clone(), hook: Hook::of(body) })
    }
}

impl Stage {
    /// Reads the annotation [`names::STAGE`]. The client has checked its form.
    fn parse(text: &str) -> Self {
        let mut parts = text.split(',').map(str::trim);
        let position = parts.next().and_then(|number| number.parse().ok()).unwrap_or(0);
        let name = parts.next().unwrap_or_default().to_owned();
        Self { position, name, wait: parts.next().and_then(Wait::of), ..Self::default() }
    }
}

/// Removes from a manifest what must not restart anything. Of its stage, only the name stays.
pub(crate) fn strip(body: &mut Value) {
    let stage = annotation(body, names::STAGE).map(Stage::parse);
    let Some(annotations) =
        body.pointer_mut("/metadata/annotations").and_then(Value::as_object_mut)
    else {
        return;
    };

    for name in [names::HOOK_ATTEMPT, names::RELEASE, names::GENERATED] {
        annotations.remove(name);
    }
    if let Some(stage) = stage {
        annotations.insert(names::STAGE.to_owned(), stage.name.into());
    }
}

/// Returns the name of the stage of an object after [`strip`].
pub(crate) fn name_of(body: &Value) -> &str {
    annotation(body, names::STAGE).unwrap_or_default()
}

/// Returns the digest of a manifest without the values that differ at each rendering of its chart.
fn digest(manifest: &Value) -> [u8; 32] {
    let generated = annotation(manifest, names::GENERATED).unwrap_or("[]");
    let mut body = manifest.clone();
    for pointer in serde_json::from_str::<Vec<String>>(generated).unwrap_or_default() {
        body.pointer_mut(&pointer).map(Value::take);
    }

    strip(&mut body);
    if let Some(metadata) = body["metadata"].as_object_mut() {
        metadata.retain(|_, field| field.as_object().is_none_or(|fields| !fields.is_empty()));
    }
    Sha256::digest(body.to_string()).into()
}

fn annotation<'a>(body: &'a Value, name: &str) -> Option<&'a str> {
    body["metadata"]["annotations"][name].as_str()
}
