//! Reads the document of a workload: its fields, its objects, and the checks of both.

use serde::Deserialize;
use serde_json::{Map, Value, json};
use verbund_agent_core::pods;
use verbund_model::resource::{FenceLevel, Mode, Workload, WorkloadSpec};
use verbund_model::{Document, OrgName};
use verbund_texts::t;

use super::amounts::{self, Requests};
use super::sources::{Objects, Sources};
use super::volatile::Volatile;
use super::{
    Origin, annotations, at, faults, hooks, leftovers, manifests, named, pod_security, quantities,
    read, sops,
};
use crate::documents::values;
use crate::workloads::files::replicas;

/// A workload as its document describes it.
#[derive(Clone, Debug)]
pub struct Described {
    pub workload: Workload,
    /// For each manifest, the places whose values its chart generates at each rendering.
    pub volatile: Vec<Volatile>,
    /// Whether the amounts come from the manifests.
    pub computes_amounts: bool,
    /// Kind and name of the hooks that never run, and of the Namespace, which are not applied.
    pub left_out: Vec<String>,
    /// Translated notes about its files and charts.
    pub notes: Vec<String>,
    /// True if SOPS has decrypted one of its files.
    pub is_decrypted: bool,
}

impl Described {
    /// Returns the spec for output. After a decryption, it has no values of Secrets.
    #[must_use]
    pub fn printed(&self) -> Value {
        let mut spec = shown(&self.workload);
        if self.is_decrypted {
            spec["manifests"].as_array_mut().into_iter().flatten().for_each(sops::hide_values);
        }
        spec
    }
}

/// Fields of a workload's document besides those of [`WorkloadSpec`].
const OWN_FIELDS: &[&str] =
    &["organisation", "customer", "manifestFiles", "kustomize", "chart", "charts", "patches"];

/// Removes the unknown fields of a workload's document, and names each. A mistyped field gets its
/// right name, so that it is not reported as missing, too.
fn unknown_fields(fields: &mut Map<String, Value>) -> Vec<String> {
    let known = || OWN_FIELDS.iter().chain(values::fields::<WorkloadSpec>()).copied();
    let mut found = Vec::new();

    for (name, value) in std::mem::take(fields) {
        let field = format!("spec.{name}");
        if known().any(|known| known == name) {
            fields.insert(name, value);
        } else if let Some(near) = known().find(|known| values::is_similar(&name, known)) {
            found.push(t!("document-unknown-near", field = field, near = near));
            fields.entry(near).or_insert(value);
        } else {
            let allowed = known().collect::<Vec<_>>().join(", ");
            found.push(t!("document-unknown", field = field, allowed = allowed));
        }
    }
    found
}

/// The other fields besides those of [`WorkloadSpec`].
#[derive(Deserialize)]
struct Parties {
    organisation: Option<OrgName>,
    customer: Option<OrgName>,
}

/// Reads a workload's document without its objects. Fails with every mistake.
pub(super) fn outline(
    name: &str,
    mut spec: Value,
    origin: Origin<'_>,
) -> Result<(Workload, Sources), String> {
    let level = pod_security::into_label(&mut spec);
    let fields = spec.as_object_mut().ok_or_else(|| t!("document-object", field = "spec"))?;
    let mut wrong = unknown_fields(fields);
    wrong.extend(level.err());
    // The log refuses these fields without a value. Templates often write them like that.
    let is_empty = |value: &Value| value.is_null() || value.as_array().is_some_and(Vec::is_empty);
    let optional = ["data", "names", "hold", "charts", "patches"];
    fields.retain(|field, value| !(optional.contains(&&**field) && is_empty(value)));

    let mut take = |names: &[&str]| -> Map<String, Value> {
        names.iter().filter_map(|name| fields.remove_entry(*name)).collect()
    };
    let parties = take(&["organisation", "customer"]);
    let mut sources = take(&["manifests", "manifestFiles", "chart", "charts"]);
    let has_objects = !sources.is_empty();
    sources.extend(take(&["kustomize", "patches"]));
    if has_objects {
        fields.insert("manifests".to_owned(), json!([]));
    }

    let parties = read(parties.into()).and_then(|Parties { organisation, customer }| {
        let organisation = organisation.or_else(|| origin.organisation.cloned());
        Ok((organisation.ok_or_else(|| t!("apply-no-organisation"))?, customer))
    });
    match (named(name), parties, read(spec), read(sources.into())) {
        (Ok(name), Ok((organisation, customer)), Ok(spec), Ok(sources)) if wrong.is_empty() => {
            Ok((Workload { name, organisation, customer, spec, deleting: false }, sources))
        }
        (name, parties, spec, sources) => {
            wrong.extend(
                [name.err(), parties.err(), spec.err(), sources.err()].into_iter().flatten(),
            );
            Err(wrong.join("\n    "))
        }
    }
}

/// Reads a workload's document: its own fields, and those of [`WorkloadSpec`]. Once its files are
/// read, it fails with the findings of all checks.
pub fn workload(name: &str, mut spec: Value, origin: Origin<'_>) -> Result<Described, String> {
    // A chart is rendered for the other requirements, before its amounts are known.
    let computes_amounts = amounts::are_left_out(&spec);
    if computes_amounts {
        spec["requirements"]["amounts"] = json!({});
    }
    let (mut workload, sources) = outline(name, spec, origin)?;
    if let Some(bundle) = workload.spec.bundle() {
        return Err(t!("bundle-in-document", workload = name, bundle = bundle.as_str()));
    }

    let Objects { all, mut wrong, notes, decrypted } = sources.objects(&workload, origin)?;
    let (left_out, mut kept): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|(object, _)| leftovers::is_left_out(object, name));
    let left_out = left_out.iter().map(|(object, _)| leftovers::label(object)).collect();
    kept.iter_mut().for_each(|(object, _)| leftovers::remove_default_finalizer(object));
    wrong.extend(hooks::translate(&mut kept, &mut workload.spec).err());
    let (objects, volatile): (Vec<Value>, Vec<Volatile>) = kept.into_iter().unzip();
    wrong.extend(leftovers::check(&objects).err());
    wrong.extend(annotations::check(&objects).err());
    wrong.extend(quantities::check(&objects).err());
    wrong.extend(decrypted.check(&objects, origin.access).err());

    let spec = &mut workload.spec;
    spec.manifests = at("manifests", objects.into())?;
    if computes_amounts {
        spec.requirements.amounts = Requests::of(spec).amounts;
    }
    if spec.mode == (Mode::Exclusive { fence: FenceLevel::Guard }) {
        for manifest in &mut spec.manifests {
            let mut marked = manifest.to_value();
            pods::mark(&mut marked);
            *manifest = Document::from_value(&marked).unwrap_or_else(|| manifest.clone());
        }
    }

    wrong.extend(replicas::expand(&mut workload.spec).err());
    wrong.extend(manifests::judge(&workload).err());
    faults::all(wrong).map_err(|text| decrypted.hidden_in(text))?;

    let is_decrypted = decrypted.is_used();
    Ok(Described { workload, volatile, computes_amounts, left_out, notes, is_decrypted })
}

/// Returns a workload's spec in the form in which `get` shows it, for comparisons.
#[must_use]
pub fn shown(workload: &Workload) -> Value {
    let mut spec = json!(workload.spec);
    if let Some(fields) = spec.as_object_mut() {
        fields.insert("organisation".to_owned(), json!(workload.organisation));
        fields.insert("customer".to_owned(), json!(workload.customer));
    }
    spec
}

/// Returns the charts in the `spec` of a document that has not been checked yet.
pub fn charts(spec: &Value) -> impl Iterator<Item = &Value> {
    let listed = spec["charts"].as_array().into_iter().flatten();
    [&spec["chart"]].into_iter().chain(listed).filter(|chart| !chart.is_null())
}
