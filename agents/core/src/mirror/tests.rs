use std::sync::Arc;

use serde_json::json;

use super::*;
use crate::names;
use crate::object::Scope;
use crate::observed::ObservedObject;
use crate::render::{Context, render};
use crate::samples::{ClusterFixture, GUARDED, PARALLEL, copy, deployment, kind};

const SITE: &str = "registry.nord.example/web:1-4b82@sha256:4b82";

fn live(body: Value) -> ObservedObject {
    ObservedObject { live: Arc::new(body), ..ObservedObject::default() }
}

/// Returns an open or closed namespace that stores these references.
fn observed(stored: &str, fenced: bool) -> ObservedCopy {
    let namespace = json!({ "metadata": {
        "labels": { names::FENCED: fenced.to_string() },
        "annotations": { names::MIRROR: stored },
    } });
    ObservedCopy { namespace: NamespaceState::Ours(live(namespace)), ..ObservedCopy::default() }
}

fn needs(copy: &DesiredCopy, observed: &ObservedCopy) -> MirrorNeeds {
    let mut fixture = ClusterFixture::new();
    fixture.scopes.insert(kind("postgresql.cnpg.io/v1/Cluster"), Scope::Namespaced);
    MirrorNeeds::of(copy, observed, fixture.cluster(), true)
}

fn answered(
    copy: &DesiredCopy,
    observed: &ObservedCopy,
    answer: Option<Result<&str, &str>>,
) -> Mirror {
    let needs = needs(copy, observed);
    let answer = answer.map(|answer| answer.map(str::to_owned).map_err(str::to_owned));
    let questions = needs.questions().into_iter();
    needs.answered(&questions.filter_map(|question| Some((question, answer.clone()?))).collect())
}

/// Returns the image of the Deployment as it is applied, or why it is not applied yet.
fn image(copy: &DesiredCopy, mirror: &Mirror) -> Result<String, String> {
    let fixture = ClusterFixture::new();
    let desired = render(copy, &Context { mirror: Some(mirror), ..fixture.context() }).unwrap();
    let web = desired.into_iter().find(|one| one.object.key.kind.kind == "Deployment").unwrap();
    let image = &web.object.body["spec"]["template"]["spec"]["containers"][0]["image"];
    web.lacks.map_or_else(|| Ok(image.as_str().unwrap().to_owned()), Err)
}

#[test]
fn pods_start_with_the_copied_image_and_keep_it() {
    let copy = copy(PARALLEL, DesiredRole::Active, 1, &[deployment()]);
    let waits = image(&copy, &answered(&copy, &observed("", false), None)).unwrap_err();
    assert!(waits.contains("web:1"), "{waits}");
    let mirror = answered(&copy, &observed("", false), Some(Ok(SITE)));
    assert_eq!(image(&copy, &mirror).unwrap(), SITE);

    // Neither a moved tag nor an unreachable registry matters from now on.
    let stored = observed(&mirror.to_keep(), false);
    assert!(needs(&copy, &stored).questions().is_empty());
    let later = answered(&copy, &stored, None);
    assert_eq!((image(&copy, &later).unwrap().as_str(), later.to_keep()), (SITE, mirror.to_keep()));

    // A changed template gets the image to which the tag leads now.
    let mut changed = deployment();
    changed["spec"]["template"]["spec"]["containers"][0]["args"] = json!(["-w"]);
    let changed = crate::samples::copy(PARALLEL, DesiredRole::Active, 1, &[changed]);
    let newer = answered(&changed, &stored, Some(Ok("registry.nord.example/web:1-77@sha256:77")));
    assert_eq!(image(&changed, &newer).unwrap(), "registry.nord.example/web:1-77@sha256:77");
}

#[test]
fn image_that_cannot_be_copied_comes_from_its_own_registry() {
    let active = copy(PARALLEL, DesiredRole::Active, 1, &[deployment()]);
    let failed = answered(&active, &observed("", false), Some(Err("no answer")));
    assert_eq!(
        (image(&active, &failed).unwrap().as_str(), failed.to_keep().as_str()),
        ("web:1", "")
    );
}

#[test]
fn standby_reports_images_that_its_registry_lacks() {
    let standby = copy(GUARDED, DesiredRole::Standby, 0, &[deployment()]);
    let lacking =
        |stored: &str, answer| answered(&standby, &observed(stored, true), answer).lacking();
    assert!(lacking("", None).unwrap().contains("web:1"));
    assert!(lacking("", Some(Err("no answer"))).unwrap().contains("no answer"));
    assert_eq!(lacking("", Some(Ok(SITE))), None);

    // The registry may lose an image, so a standby asks for exactly the stored one again.
    let stored = answered(&standby, &observed("", true), Some(Ok(SITE))).to_keep();
    let questions = needs(&standby, &observed(&stored, true)).questions();
    assert_eq!(
        questions.first().map(|question| question.image.as_str()),
        Some("web:1@sha256:4b82")
    );
    assert_eq!(lacking(&stored, None), None);
    assert!(lacking(&stored, Some(Err("deleted"))).unwrap().contains("deleted"));
}

#[test]
fn finds_images_of_pods_volumes_and_custom_resources() {
    let images = |body: &Value| -> Vec<String> {
        let copy = copy(PARALLEL, DesiredRole::Active, 1, std::slice::from_ref(body));
        needs(&copy, &observed("", false))
            .questions()
            .into_iter()
            .map(|question| question.image)
            .collect()
    };

    let mut pods = deployment();
    let spec = &mut pods["spec"]["template"]["spec"];
    spec["initContainers"] = json!([{ "name": "a", "image": "first:1" }, { "name": "b", "image": "local:1", "imagePullPolicy": "Never" }]);
    spec["volumes"] = json!([{ "name": "v", "image": { "reference": "model:1" } }, { "name": "w", "emptyDir": {} }]);
    assert_eq!(images(&pods), ["first:1", "model:1", "web:1"]);

    let database = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" }, "spec": {
        "imageName": "ghcr.example/postgresql:17.2", "disk": { "image": "golden" }, "instances": 1,
        "imagePullSecrets": [{ "name": "pull" }],
    } });
    assert_eq!(images(&database), ["ghcr.example/postgresql:17.2"]);

    let settings = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "c" }, "spec": { "image": "a:1" } });
    assert!(images(&settings).is_empty());
}
