//! Turns the manifests of a copy into the objects to apply.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::Value;
use verbund_model::instant::rfc3339;
use verbund_model::resource::FenceLevel;

use crate::deletion::{self, Clearing};
use crate::desired::{DesiredCopy, DesiredRole};
use crate::images::Images;
use crate::manifest::{self, Cluster, Manifest, Unfit};
use crate::mirror::{Mirror, References};
use crate::object::{Object, ObjectKey, Origin, owner};
use crate::own_objects::OwnObjects;
use crate::postgres::{self, Database};
use crate::role::{self, Role};
use crate::settings::Settings;
use crate::stages::{Place, Stages};
use crate::{base, files, guard, names, pod_security, pods, secret};

/// In milliseconds.
const DAY: u64 = 86_400_000;

/// Inputs of rendering besides the copy.
#[derive(Clone, Copy, Debug)]
pub struct Context<'a> {
    pub cluster: Cluster<'a>,
    pub settings: &'a Settings,
    /// Start commands of images, or `None` if none are known.
    pub images: Option<&'a Images>,
    /// References to copied images, or `None` if the site has no registry for them.
    pub mirror: Option<&'a Mirror>,
    /// The copy's database. With `None`, its `Cluster` stays as in the manifest.
    pub database: Option<&'a Database<'a>>,
    /// The owner's order to delete everything that a former copy left.
    pub order: Option<&'a Clearing>,
    /// The result of [`render`] for the same copy and context, if the caller has kept it.
    pub rendered: Option<&'a Rendered>,
}

/// The objects of a copy, or the reason why it has none.
pub type Rendered = Result<Vec<DesiredObject>, Unfit>;

/// An object of the desired state, as it is applied.
#[derive(Clone, Debug, PartialEq)]
pub struct DesiredObject {
    pub object: Arc<Object>,
    /// True if it may take over an existing object from another manager.
    pub take_over: bool,
    /// The key of the custom resource definition (CRD) of its kind, if the manifests contain it.
    pub defined_by: Option<ObjectKey>,
    /// The reason if it cannot be applied yet, for example because the copy of an image is missing.
    pub lacks: Option<String>,
    /// The same object without references to copied images, or `None` if it has none.
    pub original: Option<Box<Self>>,
    /// `None` if it is applied regardless of hooks and stages.
    pub place: Option<Place>,
}

impl DesiredObject {
    fn of(object: Object) -> Self {
        Self {
            object: Arc::new(object),
            take_over: false,
            defined_by: None,
            lacks: None,
            original: None,
            place: None,
        }
    }
}

impl OwnObjects<'_> {
    /// Returns the object without references to copied images if exactly that exists, because the
    /// references would restart its pods.
    pub(crate) fn keep(&self, mut desired: DesiredObject) -> DesiredObject {
        let exists = |one: &DesiredObject| {
            let there = self.get(&one.object.key);
            there.is_some_and(|there| {
                there.live["metadata"]["annotations"][names::APPLIED] == one.object.digest.as_str()
            })
        };
        match desired.original.take() {
            Some(original) if exists(&original) => {
                DesiredObject { place: desired.place, ..*original }
            }
            _ => desired,
        }
    }
}

/// Returns the objects of a copy in the order of application, without those of [`base`]. A copy
/// that is stopping has the same objects as an active one, and a copy that is gone has none.
pub fn render(copy: &DesiredCopy, context: &Context<'_>) -> Rendered {
    if let Some(rendered) = context.rendered {
        return rendered.clone();
    }
    if matches!(copy.role, DesiredRole::Gone { .. }) {
        return Ok(Vec::new());
    }

    let manifests = manifest::read_all(copy, context.cluster)?;
    let stages = Stages::of(copy, manifests.iter().map(|one| &one.body));
    let mut manifests = manifest::kept_here(manifests, copy, context.cluster);
    manifests.sort_by_key(|manifest| {
        (pods::rank(&manifest.key.kind, manifest.key.namespace.is_none()), manifest.key.clone())
    });

    let scaled = scaled(&manifests);
    let passwords = postgres::passwords::secrets(manifests.iter().map(|one| &one.body));
    let standby = copy.role == DesiredRole::Standby;
    let desired = manifests
        .into_iter()
        .filter(|manifest| role::exists_at(&manifest.body, &manifest.key.kind, copy.role));
    let desired = desired.filter_map(|manifest| match context.database {
        Some(database) => database.fit_schedule(manifest),
        None => Some(manifest),
    });
    let objects = desired.map(|manifest| {
        let references = context.mirror.and_then(|mirror| mirror.references(&manifest));
        let original =
            references.map(|_| Box::new(object(manifest.clone(), None, copy, context, &scaled)));
        let place = stages.place(&manifest.body);
        DesiredObject { original, place, ..object(manifest, references, copy, context, &scaled) }
    });
    let mut objects: Vec<DesiredObject> = objects.collect();

    let workload = copy.workload.as_str();
    let secrets = copy.secrets.iter().filter_map(|secret| secret.object(workload));
    objects = secrets
        .chain(postgres::companions(copy, context.settings))
        .map(DesiredObject::of)
        .chain(objects)
        .collect();
    for one in &mut objects {
        if let Some(watched) = postgres::passwords::watched(&one.object, &passwords) {
            one.object = Arc::new(watched);
        }
    }
    if !standby {
        objects
            .insert(0, DesiredObject::of(base::epoch_config(copy, context.cluster.name.as_str())));
    }
    Ok(objects)
}

/// Returns the `Cluster` of a copy's database, made from the last manifest that the cluster has
/// accepted.
pub(crate) fn accepted_database(copy: &DesiredCopy, context: &Context<'_>) -> Option<Arc<Object>> {
    let database = context.database?;
    let (key, body) = (postgres::key(copy, database.data()), database.accepted_manifest()?);

    let manifest = Manifest { key, body, take_over: false, defined_by: None };
    let desired = object(manifest, None, copy, context, &BTreeSet::new());
    desired.lacks.is_none().then_some(desired.object)
}

/// Returns a Service that selects no pods, so that it has no traffic. Returns `None` for objects
/// that have no traffic anyway.
#[must_use]
pub fn cut(desired: &DesiredObject) -> Option<Object> {
    let Object { key, origin, body, .. } = &*desired.object;
    let is_service = key.kind.group.is_empty() && key.kind.kind == "Service";
    if !is_service || body["spec"]["selector"].as_object().is_none_or(serde_json::Map::is_empty) {
        return None;
    }
    let mut body = body.clone();
    body["spec"]["selector"][names::CUT] = "true".into();
    body["metadata"]["annotations"]
        .as_object_mut()
        .map(|annotations| annotations.remove(names::APPLIED));
    Some(Object::seal(key.clone(), *origin, body))
}

fn object(
    manifest: Manifest,
    references: Option<References<'_>>,
    copy: &DesiredCopy,
    context: &Context<'_>,
    scaled: &BTreeSet<(String, String)>,
) -> DesiredObject {
    let Manifest { key, mut body, take_over, defined_by } = manifest;
    // This must come before all changes, because images are looked up by the unchanged template.
    // The template of a Pod is the whole object.
    let template = pods::template_mut(&key.kind, &mut body)
        .filter(|_| copy.fence() == Some(FenceLevel::Guard));
    let lacks = template
        .and_then(|template| context.images.unwrap_or(&Images::default()).complete(template).err());
    let database = context.database.filter(|database| database.data().is_cluster(&body));
    let keeps_image = database.is_some_and(|database| database.complete(&mut body));
    let references = references.filter(|_| !keeps_image);
    let lacks = lacks
        .or_else(|| references.and_then(|references| references.write(&key.kind, &mut body).err()));
    let lacks = lacks.or_else(|| database?.lacks());

    if key.namespace.is_some() {
        body["metadata"]["namespace"] = copy.workload.as_str().into();
    }
    label(&mut body, copy.workload.as_str());
    deletion::retain_claims(&mut body);
    if let Some(annotations) = body["metadata"]["annotations"].as_object_mut() {
        annotations.remove(names::TAKE_OVER);
    }

    pod_security::mark(&key.kind, &mut body, copy.pod_security);

    let replica_label = Role::label(&body);
    let mut yields = ignored(&body);
    if scaled.contains(&(key.kind.kind.clone(), key.name.clone())) {
        yields.push("/spec/replicas".to_owned());
    }
    if key.kind.group == "batch"
        && key.kind.kind == "Job"
        && let Some(spec) = body["spec"].as_object_mut()
    {
        // If a Job removed itself, the agent would create it again, and it would run a second time.
        // So the Job stays until the copy is removed.
        spec.remove("ttlSecondsAfterFinished");
    }

    if let Some(template) = pods::template_mut(&key.kind, &mut body) {
        activate(template, replica_label, copy, context);
        // Immutable objects are not recreated when a secret changes, because a Job would run again.
        if !copy.secrets.is_empty() && !pods::is_immutable(&key.kind) {
            template["metadata"]["annotations"][names::SECRETS] =
                secret::stamps(copy.secrets.iter()).into();
        }
    }

    let object = Object { yields, ..Object::seal(key, Origin::Manifest, body) };
    DesiredObject { take_over, defined_by, lacks, ..DesiredObject::of(object) }
}

/// Returns the fields that other programs may write, as JSON pointers.
fn ignored(body: &Value) -> Vec<String> {
    let listed = body["metadata"]["annotations"][names::IGNORE].as_str().unwrap_or_default();
    let fields = listed.split(',').map(str::trim).filter(|field| !field.is_empty());
    fields
        .map(|field| {
            if field.starts_with('/') {
                field.to_owned()
            } else {
                format!("/{}", field.replace('.', "/"))
            }
        })
        .collect()
}

fn label(body: &mut Value, workload: &str) {
    if !body["metadata"]["labels"].is_object() {
        body["metadata"]["labels"] = Value::Object(serde_json::Map::new());
    }
    for (name, value) in owner(workload) {
        body["metadata"]["labels"][name] = value;
    }
}

/// Adds the epoch and, at fence level `guard`, the guard to a pod template. Replicas get a label
/// instead of the epoch, because a new epoch must not restart them.
fn activate(
    template: &mut Value,
    replica_label: Option<&str>,
    copy: &DesiredCopy,
    context: &Context<'_>,
) {
    if !template["metadata"].is_object() {
        template["metadata"] = Value::Object(serde_json::Map::new());
    }
    if !template["metadata"]["annotations"].is_object() {
        template["metadata"]["annotations"] = Value::Object(serde_json::Map::new());
    }

    if let Some(label) = replica_label {
        if !template["metadata"]["labels"].is_object() {
            template["metadata"]["labels"] = Value::Object(serde_json::Map::new());
        }
        template["metadata"]["labels"][names::ROLE] = label.into();
    } else {
        template["metadata"]["annotations"][names::EPOCH] = copy.epoch.to_string().into();
    }

    if copy.fence() == Some(FenceLevel::Guard) {
        guard::inject(template, copy, context.settings);
    }

    // Without a complete copy, the time is in 1970, but differs for each failover.
    let gap = files::log(copy).and_then(|log| log.gap.as_ref()).filter(|_| replica_label.is_none());
    let files_until = gap.map(|gap| rfc3339(gap.since.unwrap_or(gap.until % DAY)));
    for list in ["initContainers", "containers"] {
        for container in template["spec"][list].as_array_mut().into_iter().flatten() {
            if let Some(time) = &files_until {
                guard::set_env(container, names::ENV_FILES_UNTIL, time);
            }
            guard::set_env(container, names::ENV_CLUSTER, context.cluster.name.as_str());
            if replica_label.is_none() {
                guard::set_env(container, names::ENV_EPOCH, &copy.epoch.to_string());
            }
            guard::set_env(container, names::ENV_WORKLOAD, copy.workload.as_str());
        }
    }
}

/// Returns kind and name of the objects whose `replicas` an autoscaler in the manifests controls.
fn scaled(manifests: &[Manifest]) -> BTreeSet<(String, String)> {
    let is_scaler = |manifest: &&Manifest| {
        let kind = &manifest.key.kind;
        (kind.group == "autoscaling" && kind.kind == "HorizontalPodAutoscaler")
            || (kind.group == "keda.sh" && kind.kind == "ScaledObject")
    };
    let target = |manifest: &Manifest| {
        let target = &manifest.body["spec"]["scaleTargetRef"];
        let kind = target["kind"].as_str().unwrap_or("Deployment");
        target["name"].as_str().map(|name| (kind.to_owned(), name.to_owned()))
    };
    manifests.iter().filter(is_scaler).filter_map(target).collect()
}

#[cfg(test)]
mod tests;
