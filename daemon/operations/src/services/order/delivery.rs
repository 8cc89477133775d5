//! A provider's recipe for the orders of one entry: which workload is copied, and what differs for
//! each order.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rand::distr::{Alphanumeric, SampleString as _};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_client::failure::Failure;
use verbund_model::catalogue::{Offer, ServicePlan};
use verbund_model::resource::{SealedSecret, Workload};
use verbund_model::view::{API_VERSION, Kind};
use verbund_model::{CatalogueName, PlanName, SecretName, WorkloadName};
use verbund_texts::t;

use super::sealed::Access;
use crate::documents::document;
use crate::services::catalogue;
use crate::workloads::apply;

/// Characters of a random value. Letters and digits need no quoting anywhere, and 32 of them have
/// 190 bits.
const RANDOM_LENGTH: usize = 32;

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Delivery {
    pub entry: CatalogueName,
    /// The workload whose document is copied.
    pub workload: WorkloadName,
    #[serde(default)]
    set: Vec<Setting>,
    #[serde(default)]
    secrets: BTreeMap<SecretName, BTreeMap<String, SecretValue>>,
    access: BTreeMap<String, AccessValue>,
    #[serde(default)]
    pub(super) jobs: Jobs,
    /// The registries and folders that customers may name for exports and imports.
    #[serde(default)]
    pub(super) registries: Vec<String>,
    /// Whether an export includes the workload's images. It does by default.
    #[serde(default)]
    pub(super) images: Option<bool>,
    /// The directory of the file. Jobs run in it.
    #[serde(skip)]
    pub(super) directory: PathBuf,
}

/// A place in the workload's document, and the one source of its value.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Setting {
    /// A JSON Pointer (RFC 6901).
    at: String,
    parameter: Option<String>,
    plans: Option<BTreeMap<PlanName, Value>>,
    order: Option<OrderField>,
    #[serde(default)]
    prefix: String,
    #[serde(default)]
    suffix: String,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum OrderField {
    Name,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum SecretValue {
    Random,
    Text(String),
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum AccessValue {
    /// A place in the order's workload.
    At(String),
    /// `secret/key`.
    Secret(String),
    /// `{order}` in it stands for the order's name.
    Text(String),
}

/// Programs with their arguments.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct Jobs {
    pub export: Vec<String>,
    pub restore: Vec<String>,
    pub check: Vec<String>,
}

/// The values of a workload's secrets, by secret and key.
pub(super) type Secrets = BTreeMap<SecretName, BTreeMap<String, String>>;

/// Returns a delivery that copies a workload for each order. Each order gets random values for all
/// secrets, and its own DNS names. Its customer gets both.
#[must_use]
pub fn outline(entry: &CatalogueName, template: &Workload, secrets: &[Arc<SealedSecret>]) -> Value {
    let (mut set, mut values, mut access) = (Vec::new(), json!({}), json!({}));

    for (number, name) in template.spec.names.iter().enumerate() {
        let at = format!("/spec/names/{number}/host");
        set.push(json!({ "at": at, "order": "name", "suffix": format!("-{}", name.host) }));
        access[if number == 0 { "host".to_owned() } else { format!("host-{}", number + 1) }] =
            json!({ "at": at });
    }
    for secret in secrets.iter().filter(|one| template.spec.secrets.contains(&one.name)) {
        for key in &secret.sealed.keys {
            values[secret.name.as_str()][key] = json!("random");
            let name =
                if access[key].is_null() { key.clone() } else { format!("{}-{key}", secret.name) };
            access[name] = json!({ "secret": format!("{}/{key}", secret.name) });
        }
    }
    access["namespace"] = json!({ "text": "{order}" });

    json!({ "entry": entry, "workload": template.name, "set": set, "secrets": values, "access": access })
}

impl Delivery {
    pub fn read(path: &Path) -> Result<Self, Failure> {
        let wrong = |reason: String| {
            Failure::new(t!("file-form", path = path.display().to_string(), reason = reason))
        };
        let [only] = &apply::documents(path)?[..] else {
            return Err(wrong(t!("delivery-one-document")));
        };
        let directory = apply::directory(path).join(".");
        document::names::read::<Self>("", only)
            .map(|delivery| Self { directory, ..delivery })
            .map_err(wrong)
    }

    /// Fails with everything in which the recipe does not fit its workload or its offer.
    pub(super) fn check(&self, template: &Workload, offer: Option<&Offer>) -> Result<(), Failure> {
        let (document, mut faults) = (document_of(template), Vec::new());
        let pointed = self
            .access
            .values()
            .filter_map(|one| if let AccessValue::At(at) = one { Some(at) } else { None });
        for at in self.set.iter().map(|one| &one.at).chain(pointed) {
            if !at.starts_with("/spec/") || document.pointer(at).is_none() {
                faults.push(t!("delivery-pointer", at = at.as_str()));
            }
        }
        faults.extend(self.set.iter().filter_map(|setting| setting.fault(offer)));

        // `apply` creates the CA of each database.
        let authority = template.spec.database().and_then(|database| database.authority());
        let needed = |name: &SecretName| {
            template.spec.secrets.contains(name) && Some(name) != authority.as_ref()
        };
        for name in template
            .spec
            .secrets
            .iter()
            .filter(|name| needed(name) && !self.secrets.contains_key(*name))
        {
            faults.push(t!("delivery-secret-missing", secret = name.as_str()));
        }
        for name in self.secrets.keys().filter(|name| !needed(name)) {
            faults.push(t!("delivery-secret-unused", secret = name.as_str()));
        }

        let secrets = self.secrets(template, &Access::new());
        for value in self.access.values() {
            if let AccessValue::Secret(path) = value
                && secret_at(&secrets, path).is_none()
            {
                faults.push(t!("delivery-secret-unknown", path = path.as_str()));
            }
        }

        if !template.spec.sealed_manifests.is_empty() {
            faults.push(t!("delivery-sealed-manifests"));
        }
        for at in (0..template.spec.names.len()).map(|number| format!("/spec/names/{number}")) {
            if !self.set.iter().any(|one| one.at == at || one.at.starts_with(&format!("{at}/"))) {
                faults.push(t!("delivery-name-shared", at = at));
            }
        }

        if faults.is_empty() {
            return Ok(());
        }
        let problem =
            t!("delivery-faults", workload = self.workload.as_str(), entry = self.entry.as_str());
        Err(faults.iter().fold(Failure::new(problem), |failure, fault| failure.and_remedy(fault)))
    }

    /// Returns the document of the workload with this name. It still has the template's customer.
    pub(super) fn document(
        &self,
        template: &Workload,
        name: &WorkloadName,
        plan: &ServicePlan,
        given: &Map<String, Value>,
    ) -> Value {
        let (mut document, parameters) =
            (document_of(template), catalogue::with_defaults(plan, given));
        document["metadata"]["name"] = json!(name);

        for setting in &self.set {
            let value = setting.value(name, &plan.name, &parameters);
            match (document.pointer_mut(&setting.at), value) {
                (Some(Value::Object(fields)), Some(Value::Object(values))) => fields.extend(values),
                // Kubernetes wants texts in many places where a parameter is a number.
                (Some(Value::String(place)), Some(value @ (Value::Number(_) | Value::Bool(_)))) => {
                    *place = value.to_string()
                }
                (Some(place), Some(value)) => *place = value,
                // The template's value stays.
                _ => {}
            }
        }

        document
    }

    /// Returns true if all values of a secret are random.
    pub(super) fn generates(&self, secret: &SecretName) -> bool {
        let is_random = |value: &SecretValue| matches!(value, SecretValue::Random);
        self.secrets.get(secret).is_some_and(|values| values.values().all(is_random))
    }

    /// Returns the values of a workload's secrets. Random ones are new, unless the customer already
    /// has them in `access`.
    pub(super) fn secrets(&self, workload: &Workload, access: &Access) -> Secrets {
        let value = |path: String, value: &SecretValue| {
            let is_there =
                |source: &AccessValue| matches!(source, AccessValue::Secret(at) if *at == path);
            let known = self
                .access
                .iter()
                .filter(|(_, source)| is_there(source))
                .find_map(|(name, _)| access.get(name));
            match value {
                SecretValue::Text(text) => text.clone(),
                SecretValue::Random => known
                    .cloned()
                    .unwrap_or_else(|| Alphanumeric.sample_string(&mut rand::rng(), RANDOM_LENGTH)),
            }
        };

        let each = self
            .secrets
            .iter()
            .filter(|(name, _)| workload.spec.secrets.contains(*name))
            .map(|(name, keys)| {
                (
                    name.clone(),
                    keys.iter()
                        .map(|(key, source)| (key.clone(), value(format!("{name}/{key}"), source)))
                        .collect(),
                )
            });
        each.collect()
    }

    /// Returns false if a secret has a random value that the access data does not keep.
    pub(super) fn can_repeat(&self, name: &SecretName) -> bool {
        let is_kept = |key: &String| {
            let path = format!("{name}/{key}");
            self.access
                .values()
                .any(|source| matches!(source, AccessValue::Secret(at) if *at == path))
        };
        let mut keys = self.secrets.get(name).into_iter().flatten();
        keys.all(|(key, value)| matches!(value, SecretValue::Text(_)) || is_kept(key))
    }

    /// Returns the names of the secrets with a random value that the access data needs, but `known`
    /// lacks.
    pub(super) fn unknown_secrets(&self, known: &Access) -> Vec<SecretName> {
        let unknown = self.access.iter().filter(|(name, _)| !known.contains_key(*name));
        let random = unknown.filter_map(|(_, source)| {
            let AccessValue::Secret(path) = source else { return None };
            let (name, key) = path.split_once('/')?;
            let (name, keys) = self.secrets.get_key_value(&name.parse().ok()?)?;
            matches!(keys.get(key)?, SecretValue::Random).then(|| name.clone())
        });
        random.collect()
    }

    /// Returns the access data of the workload with this document and these secrets.
    pub(super) fn access(&self, document: &Value, secrets: &Secrets) -> Access {
        let value = |source: &AccessValue| match source {
            AccessValue::At(at) => document.pointer(at).map(text),
            AccessValue::Secret(path) => secret_at(secrets, path).cloned(),
            AccessValue::Text(fixed) => {
                Some(fixed.replace("{order}", &text(&document["metadata"]["name"])))
            }
        };
        self.access
            .iter()
            .filter_map(|(name, source)| Some((name.clone(), value(source)?)))
            .collect()
    }
}

impl Setting {
    fn fault(&self, offer: Option<&Offer>) -> Option<String> {
        let at = self.at.as_str();
        match (&self.parameter, &self.plans, &self.order) {
            (Some(name), None, None) => {
                let is_known =
                    offer?.plans.iter().any(|plan| plan.parameters.properties.contains_key(name));
                (!is_known).then(|| t!("delivery-parameter", at = at, name = name.as_str()))
            }
            (None, Some(values), None) => {
                let lacking = offer?.plans.iter().find(|plan| !values.contains_key(&plan.name));
                lacking.map(|plan| t!("delivery-plan", at = at, plan = plan.name.as_str()))
            }
            (None, None, Some(_)) => None,
            _ => Some(t!("delivery-source", at = at)),
        }
    }

    fn value(
        &self,
        name: &WorkloadName,
        plan: &PlanName,
        parameters: &Map<String, Value>,
    ) -> Option<Value> {
        let value = match (&self.parameter, &self.plans) {
            (Some(parameter), _) => parameters.get(parameter)?.clone(),
            (_, Some(plans)) => plans.get(plan)?.clone(),
            _ => json!(name),
        };
        let is_bare = self.prefix.is_empty() && self.suffix.is_empty();
        Some(if is_bare {
            value
        } else {
            json!(format!("{}{}{}", self.prefix, text(&value), self.suffix))
        })
    }
}

/// Returns a workload's document, as `get` prints it.
pub(super) fn document_of(workload: &Workload) -> Value {
    let (metadata, spec) = (json!({ "name": workload.name }), document::shown(workload));
    json!({ "apiVersion": API_VERSION, "kind": Kind::Workload, "metadata": metadata, "spec": spec })
}

fn secret_at<'a>(secrets: &'a Secrets, path: &str) -> Option<&'a String> {
    let (name, key) = path.split_once('/')?;
    secrets.get(&name.parse().ok()?)?.get(key)
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn random_value_can_be_repeated_only_from_the_access_data() {
        let delivery: Delivery = from_value(json!({
            "entry": "e", "workload": "w",
            "secrets": {"login": {"user": {"text": "app"}, "password": "random"}, "storage": {"key": "random"}},
            "access": {"password": {"secret": "login/password"}},
        }))
        .unwrap();

        let repeats = |name: &str| delivery.can_repeat(&name.parse().unwrap());
        assert!(repeats("login") && !repeats("storage"));
    }
}
