//! Applies folders in which a document or an object would have no effect.

use serde_json::json;

use crate::two_clusters::{Scene, workload};

#[test]
#[ignore = "system: make test-system"]
fn workload_is_pruned_only_once_its_document_has_left_the_folder() {
    let scene = Scene::new();
    let folder = scene.cli.text("all");
    std::fs::create_dir_all(format!("{folder}/chart")).unwrap();
    std::fs::write(format!("{folder}/chart/Chart.yaml"), "name: termine").unwrap();

    let skipped = format!("{folder}/chart/termine.json");
    for (name, file) in
        [("kfz-antrag", &format!("{folder}/antrag.json")), ("kfz-termine", &skipped)]
    {
        scene.apply("anna", "Workload", name, &workload(&[])).expect(0);
        std::fs::rename(scene.document("Workload", name, &workload(&[])), file).unwrap();
    }
    let exists =
        || scene.run("anna", "get workloads kfz-termine -o json").out.contains("kfz-termine");

    let prune = format!("-f {folder} --prune kfz-*");
    for command in ["plan", "apply --accept data-loss", "apply -R --accept data-loss"] {
        let said = scene.run("anna", &format!("{command} {prune}")).expect(2);
        assert!(said.err.contains(&skipped) && exists(), "{}", said.all());
    }
    scene.run("anna", &format!("apply {prune} -f {skipped}")).expect(0);

    std::fs::remove_file(&skipped).unwrap();
    let said = scene.run("anna", &format!("apply --accept data-loss {prune}")).expect(0);
    let is_deleted = |line: &str| line.contains("kfz-termine") && line.ends_with("deleted");
    assert!(said.out.lines().any(is_deleted), "{}", said.all());
}

#[test]
#[ignore = "system: make test-system"]
fn annotations_without_effect_are_named() {
    let scene = Scene::new();
    let apply = |name: &str, value: &str| {
        let metadata = json!({ "name": "adresse", "annotations": { name: value } });
        let map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata });
        scene.apply("anna", "Workload", "fach", &workload(&[map]))
    };

    let said = apply("verbund.de/prune", "disabled").expect(1);
    assert!(said.err.contains("\"disabled\" is not allowed"), "{}", said.all());

    let said = apply("verbund.de/clusters", "nord, sued-1").expect(0);
    assert!(said.err.contains("there is no cluster nord."), "{}", said.all());
    assert!(!said.err.contains("no cluster sued-1"), "{}", said.all());
}
