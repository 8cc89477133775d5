//! The Pod Security levels `restricted` and `baseline`, as the API servers of Kubernetes 1.30 to
//! 1.37 enforce them. A test on real clusters compares both verdicts.

mod checks;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::Document;
use verbund_model::resource::ApiKind;

pub use self::checks::Check;
pub(crate) use self::checks::is_true;
use crate::object::ObjectKey;
use crate::pods;

/// The label of a cluster that allows the level `baseline`. A workload asks for that level by
/// requiring the label.
pub const LABEL: &str = "verbund.de/pod-security";

/// Part of the message in `deploy/kubernetes/admission.yaml` for a cluster without that label.
pub const LEVEL_REFUSED: &str = "does not allow the Pod Security level baseline";

/// The minor versions of Kubernetes 1 whose rules are known. Later ones count as the last.
pub const VERSIONS: RangeInclusive<u16> = 30..=37;

/// A Pod Security level, the strictest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Level {
    #[default]
    Restricted,
    Baseline,
}

impl Level {
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Restricted => "restricted",
            Self::Baseline => "baseline",
        }
    }

    /// Returns the level of a workload that requires these labels, or the lowest level of a cluster
    /// that has them.
    #[must_use]
    pub fn of(labels: &BTreeMap<String, String>) -> Self {
        Self::named(labels.get(LABEL).map(String::as_str))
    }

    /// Returns `Restricted` for any other name than `baseline`.
    pub(crate) fn named(name: Option<&str>) -> Self {
        if name == Some(Self::Baseline.as_str()) { Self::Baseline } else { Self::Restricted }
    }

    #[must_use]
    pub fn is_restricted(&self) -> bool {
        *self == Self::Restricted
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// A field for which an API server rejects a pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub check: Check,
    /// The name of the container, unless the field belongs to the whole pod.
    pub container: Option<String>,
    /// The path of the object with the field, such as `spec` or `spec.containers[0]`.
    pub place: String,
    /// The path of the field below `place`.
    pub field: String,
    /// `None` if the field is missing. A webhook of the cluster may still add it.
    pub found: Option<String>,
    pub allowed: String,
    /// The minor versions of Kubernetes 1 that reject it, within [`VERSIONS`].
    pub versions: RangeInclusive<u16>,
}

impl Violation {
    /// Returns true if Kubernetes 1.`minor` rejects the pod for it.
    #[must_use]
    pub fn holds_in(&self, minor: u16) -> bool {
        self.versions.contains(&minor.clamp(*VERSIONS.start(), *VERSIONS.end()))
    }

    /// Returns true if the manifest sets a value that every version of Kubernetes rejects.
    #[must_use]
    pub fn is_certain(&self) -> bool {
        self.found.is_some() && self.versions == VERSIONS
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { place, field, allowed, .. } = self;
        match &self.found {
            Some(found) => write!(f, "{place}.{field}: {found} is not allowed; use {allowed}"),
            None => write!(f, "{place}.{field} must be {allowed}"),
        }
    }
}

/// Returns everything for which any version of Kubernetes rejects a pod or a pod template.
#[must_use]
pub fn violations(pod: &Value, level: Level) -> Vec<Violation> {
    checks::all(pod, level)
}

/// Returns the strictest level that admits all pods, or `None` if the newest Kubernetes rejects one
/// at both levels.
#[must_use]
pub fn needed(manifests: &[Document]) -> Option<Level> {
    let bodies: Vec<Value> = manifests.iter().map(Document::to_value).collect();
    let objects = bodies.iter().flat_map(|body| match body["items"].as_array() {
        Some(items) if body["kind"] == "List" => items.iter().collect(),
        _ => vec![body],
    });

    let mut needed = Level::Restricted;
    for pod in objects.filter_map(|body| pods::template(&ObjectKey::kind_of(body), body)) {
        let remaining = violations(pod, Level::Baseline);
        if remaining.iter().any(|one| one.holds_in(*VERSIONS.end())) {
            return None;
        }
        if violations(pod, Level::Restricted).iter().any(|one| !remaining.contains(one)) {
            needed = Level::Baseline;
        }
    }
    Some(needed)
}

/// Writes a lower level into an object whose controller creates pods. After rejections, a controller
/// backs off for up to 16 minutes, but a change makes it try again at once. No pod is restarted.
pub(crate) fn mark(kind: &ApiKind, body: &mut Value, level: Level) {
    let is_controller = pods::template_path(kind).is_some() && !pods::is_immutable(kind);
    if is_controller && !level.is_restricted() {
        body["metadata"]["annotations"][LABEL] = level.as_str().into();
    }
}

#[cfg(test)]
mod tests;
