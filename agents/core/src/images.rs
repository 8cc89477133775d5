//! Start commands of images, for guarded containers whose manifest has no `command`.
//!
//! The guard becomes the container's command, which replaces that of the image. So the agent has to
//! read the image's command from its registry and pass it to the guard. The answers are stored in
//! an annotation of the workload's namespace, for each pod template of the manifest. Registries are
//! not asked again until a template changes. So neither an unreachable registry nor a moved tag
//! changes a pod. A standby stores the answers, too, so that a failover needs no registry.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::resource::FenceLevel;

use crate::answers::{Answers, ImageQuestion, StoredAnswers, digest};
use crate::desired::{DesiredCopy, DesiredRole};
use crate::facts::Facts;
use crate::manifest::{self, Cluster};
use crate::observed::{NamespaceState, ObservedCopy};
use crate::pods::{containers_mut, has_command};
use crate::{guard, names, pods};

/// The commands with which an image starts and stops its program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ImageConfig {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub entrypoint: Vec<String>,
    /// Default arguments.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cmd: Vec<String>,
    /// `None` means SIGTERM.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_signal: Option<String>,
}

/// Configurations of images, or the reasons why they cannot be read. Missing answers are still
/// pending.
pub type ImageAnswers = Answers<ImageConfig>;

/// An image of a template whose configuration is needed.
#[derive(Clone, Debug)]
struct Need {
    template: String,
    question: ImageQuestion,
    /// True if its registry may be asked. An image that is never pulled may exist only on the
    /// cluster's nodes.
    pulled: bool,
}

/// The images of a copy whose start commands are needed.
#[derive(Clone, Debug, Default)]
pub struct ImageNeeds {
    needs: Vec<Need>,
    kept: StoredAnswers<ImageConfig>,
    /// If false, the Secrets that are needed to pull images do not exist yet.
    has_namespace: bool,
}

impl ImageNeeds {
    /// Collects the images that the manifests of a copy need, and the answers stored in its
    /// namespace.
    #[must_use]
    pub fn of(copy: &DesiredCopy, observed: &ObservedCopy, cluster: Cluster<'_>) -> Self {
        let runs = matches!(copy.role, DesiredRole::Active | DesiredRole::Standby);
        if copy.fence() != Some(FenceLevel::Guard) || !runs {
            return Self::default();
        }
        let (kept, has_namespace) = match &observed.namespace {
            NamespaceState::Ours(namespace) => (Facts::read(&namespace.live).images, true),
            _ => (String::new(), false),
        };
        let manifests = manifest::read(copy, cluster).unwrap_or_default();
        let templates = manifests
            .iter()
            .filter_map(|manifest| pods::template(&manifest.key.kind, &manifest.body));
        Self {
            needs: templates.flat_map(needs).collect(),
            kept: StoredAnswers::read(&kept),
            has_namespace,
        }
    }

    /// Returns the questions to registries.
    #[must_use]
    pub fn questions(&self) -> BTreeSet<ImageQuestion> {
        let open = self
            .needs
            .iter()
            .filter(|need| self.has_namespace && need.pulled && self.kept_for(need).is_none());
        open.map(|need| need.question.clone()).collect()
    }

    /// Combines the stored answers with new ones.
    #[must_use]
    pub fn answered(self, answers: &ImageAnswers) -> Images {
        let (mut known, mut lacking) = (StoredAnswers::default(), BTreeMap::new());
        for need in &self.needs {
            let image = &need.question.image;
            // If the registry fails, the answer about the same image in an earlier template is
            // used.
            let earlier = || self.kept.of_image(image);
            let config = match (self.kept_for(need), answers.get(&need.question)) {
                (Some(kept), _) => Ok(kept.clone()),
                (None, Some(Ok(config))) => Ok(config.clone()),
                (None, Some(Err(why))) => earlier().cloned().ok_or_else(|| why.clone()),
                (None, None) if need.pulled => {
                    Err("waiting for an answer from its registry".to_owned())
                }
                (None, None) => {
                    Err("its registry is not asked, because imagePullPolicy is Never".to_owned())
                }
            };
            match config {
                Ok(config) => known.insert(&need.template, image, config),
                Err(why) => drop(lacking.insert(image.clone(), why)),
            }
        }

        let kept = self.kept.replaced_by(&known, lacking.is_empty());
        Images { known, lacking, kept }
    }

    fn kept_for(&self, need: &Need) -> Option<&ImageConfig> {
        self.kept.get(&need.template, &need.question.image)
    }
}

fn needs(template: &Value) -> Vec<Need> {
    let spec = &template["spec"];
    let containers =
        ["initContainers", "containers"].into_iter().flat_map(|list| spec[list].as_array());
    let silent = containers.flatten().filter(|container| !has_command(container));
    let need = |container: &Value| Need {
        template: digest(template),
        question: ImageQuestion::new(container["image"].as_str().unwrap_or_default(), spec),
        pulled: container["imagePullPolicy"] != "Never",
    };
    silent.map(need).collect()
}

/// The start commands of a copy's images.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Images {
    known: StoredAnswers<ImageConfig>,
    /// The images whose command is unknown, each with the reason.
    lacking: BTreeMap<String, String>,
    kept: StoredAnswers<ImageConfig>,
}

impl Images {
    /// Returns the value for the annotation [`names::IMAGES`], which is empty if there is nothing
    /// to store.
    #[must_use]
    pub fn to_keep(&self) -> String {
        self.kept.to_annotation()
    }

    /// Returns the reason if the start command of an image is unknown. A standby reports it,
    /// because it could not start.
    #[must_use]
    pub fn lacking(&self) -> Option<String> {
        self.lacking
            .iter()
            .next()
            .map(|(image, why)| format!("cannot find the start command of image {image}: {why}"))
    }

    /// Sets command and stop signal of each container. The template must still be the one in the
    /// manifest. Fails if a container has no command and that of its image is unknown.
    pub fn complete(&self, template: &mut Value) -> Result<(), String> {
        let known = self.known.of_template(&digest(template));
        for container in containers_mut(template) {
            let mut signal = container["lifecycle"]["stopSignal"].as_str().map(str::to_owned);
            if !has_command(container) {
                let image = container["image"].as_str().unwrap_or_default();
                let config = known.and_then(|images| images.get(image));
                let config = config.ok_or_else(|| self.lack(container, image))?;
                signal = signal.or_else(|| config.stop_signal.clone());
                start(container, config)?;
            }

            let is_set = |one: &Value| one["name"] == names::ENV_STOP_SIGNAL;
            if let Some(signal) = signal.filter(|signal| is_custom_signal(signal))
                && !container["env"]
                    .as_array()
                    .is_some_and(|variables| variables.iter().any(is_set))
            {
                guard::set_env(container, names::ENV_STOP_SIGNAL, &signal);
            }
        }

        Ok(())
    }

    fn lack(&self, container: &Value, image: &str) -> String {
        let why =
            self.lacking.get(image).map_or("its registry has not been asked yet", String::as_str);
        explain(container, image, why)
    }
}

fn explain(container: &Value, image: &str, why: &str) -> String {
    let name = container["name"].as_str().unwrap_or_default();
    format!(
        "container {name} has no command, and the start command of its image {image} is unknown: {why}. The guard \
         needs it; set the container's field command, for a chart with spec.patches, or let the agent reach the registry"
    )
}

/// Sets command and arguments as defined by the image. As in Kubernetes, `args` of the container
/// replace only the image's arguments.
fn start(container: &mut Value, config: &ImageConfig) -> Result<(), String> {
    let has_args = container["args"].as_array().is_some_and(|args| !args.is_empty());
    if config.entrypoint.is_empty() && config.cmd.is_empty() && !has_args {
        let image = container["image"].as_str().unwrap_or_default();
        return Err(explain(container, image, "it has neither an entrypoint nor a command"));
    }
    container["command"] = literal(&config.entrypoint);
    if !has_args {
        container["args"] = literal(&config.cmd);
    }
    Ok(())
}

/// Escapes the words of an image's command for a field of a container. Kubernetes expands `$(NAME)`
/// and `$$` in such a field, but not in an image.
fn literal(words: &[String]) -> Value {
    words.iter().map(|word| word.replace('$', "$$")).collect()
}

/// Returns true if the guard must send another signal than SIGTERM, its default. Real-time signals
/// are ignored, because only init systems understand them.
fn is_custom_signal(signal: &str) -> bool {
    let real_time = signal.contains("RT") || signal.parse::<u8>().is_ok_and(|number| number > 31);
    !real_time && !["", "SIGTERM", "TERM", "15"].contains(&signal)
}

#[cfg(test)]
mod tests;
