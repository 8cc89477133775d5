use serde_json::{Value, json};
use tempfile::TempDir;

use crate::documents::document::tests::{origin, spec};
use crate::documents::document::{Access, Described, Origin, workload};
use crate::documents::yaml;
use crate::workloads::secret::among;

/// A repository with these files.
fn repository(files: &[(&str, &str)]) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = directory.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    directory
}

fn with(fields: Value) -> Value {
    let mut spec = spec();
    spec.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    spec
}

fn read(repository: &TempDir, fields: Value) -> Result<Described, String> {
    workload("kfz", with(fields), origin(repository.path()))
}

#[track_caller]
fn assert_refused(repository: &TempDir, fields: Value, parts: &[&str]) {
    let refusal = read(repository, fields).unwrap_err();
    for part in parts {
        assert!(refusal.contains(part), "\"{part}\" is missing: {refusal}");
    }
}

fn map(name: &str) -> String {
    format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\n")
}

fn object(text: &str) -> Value {
    yaml::documents(text).unwrap().remove(0)
}

/// Returns an annotation of each manifest.
fn annotations(described: &Described, name: &str) -> Vec<Value> {
    let all = described.workload.spec.manifests.iter();
    all.map(|one| one.to_value()["metadata"]["annotations"][name].take()).collect()
}

#[test]
fn all_causes_are_reported_at_once() {
    let pod = |number: usize| {
        let container =
            json!({ "name": "a", "image": "a:1", "securityContext": { "privileged": true } });
        json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": format!("p{number}") },
            "spec": { "containers": [container] } })
    };
    let mut manifests: Vec<Value> = (0..25).map(pod).collect();
    manifests[0]["spec"]["containers"][0]["image"] = json!("a:${TAG}");
    manifests[1]["metadata"]["annotations"] = json!({ "verbund.de/prune": "never" });
    manifests.push(object(&format!("{}data: {{a: {}}}", map("large"), "x".repeat(9 << 20))));

    let fields = json!({
        "manifests": manifests, "manifestFiles": ["a.yaml"], "data": { "volumes": ["akten"] },
        "patches": [{ "kind": "Pod", "name": "q", "merge": {} }],
    });
    let parts = [
        "${TAG}",
        "never",
        "Pod p0: spec",
        "Pod p24 (a)",
        "akten",
        "KiB",
        "a.yaml: Service",
        "spec.patches[0]",
    ];
    assert_refused(&repository(&[("a.yaml", "{apiVersion: v1, kind: Service}")]), fields, &parts);
}

#[test]
fn settings_of_fleet_are_skipped_and_other_files_are_named() {
    let fields = json!({ "manifestFiles": ["a"] });
    let files = [("a/fleet.yaml", "defaultNamespace: kfz"), ("a/web.yaml", &map("web"))];
    let found = read(&repository(&files), fields.clone()).unwrap();
    assert_eq!(found.workload.spec.manifests.len(), 1);
    assert!(found.notes[0].contains("fleet.yaml"), "{:?}", found.notes);

    assert_refused(&repository(&[("a/values.yaml", "replicas: 2")]), fields, &["a/values.yaml"]);
}

#[test]
fn last_of_two_keys_wins_only_in_the_output_of_helm() {
    let twice = format!("{}data: {{a: first, b: x}}\ndata: {{a: last}}\n", map("web"));
    let rendered = format!("---\n# Source: web/templates/a.yaml\n{twice}");
    let repository = repository(&[("own.yaml", &twice), ("rendered.yaml", &rendered)]);

    let found = read(&repository, json!({ "manifestFiles": ["rendered.yaml"] })).unwrap();
    assert_eq!(found.workload.spec.manifests[0].to_value()["data"], json!({ "a": "last" }));
    assert!(found.notes[0].contains("data ("), "{:?}", found.notes);

    assert_refused(&repository, json!({ "manifestFiles": ["own.yaml"] }), &["line 5", "duplicate"]);
}

#[test]
fn secret_with_a_null_value_is_sealed() {
    let secret = "{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: ''}, stringData: {a: geheim, b: }}";
    let found = read(&repository(&[]), json!({ "manifests": [object(secret)] })).unwrap();
    assert_eq!(among::part(&found, false).workload.spec.manifests, []);
}

#[test]
fn rendered_folders_become_stages() {
    let secret =
        "---\n# Source: db/templates/a.tpl\n{apiVersion: v1, kind: Secret, metadata: {name: db}}";
    let files = [
        ("a/db/templates/a.tpl", secret),
        ("a/README.md", "a: ["),
        ("b/x/y/web.yaml", &map("web")),
    ];
    let charts = json!([{ "path": "a", "releaseName": "db", "wait": true }, { "path": "b", "releaseName": "web" }]);

    let found = read(&repository(&files), json!({ "charts": charts })).unwrap();
    assert_eq!(annotations(&found, "verbund.de/stage"), ["1,db,wait", "2,web"]);
    assert_eq!(annotations(&found, "chart.verbund.de/name"), ["db", "web"]);
    assert!(found.notes[0].contains("generated"), "{:?}", found.notes);

    // As `get` prints it.
    let again = read(&repository(&[]), json!({ "manifests": found.workload.spec.manifests }));
    assert_eq!(again.unwrap().workload, found.workload);
}

#[test]
fn mistakes_in_a_suite_name_their_entries() {
    let staged = |name: &str, stage: &str| {
        map(&format!("{name}, annotations: {{verbund.de/stage: '{stage}'}}"))
    };
    let files = [
        ("a/a.yaml", &*map("web")),
        ("b/b.yaml", &map("web")),
        ("c/c.yaml", &staged("c", "1,c")),
        ("empty/.keep", ""),
        ("charts/web/Chart.yaml", ""),
    ];
    let repository = repository(&files);
    let entry = |path: &str, name: &str| json!({ "path": path, "releaseName": name });

    for (fields, parts) in [
        (
            json!({ "charts": [entry("a", "a"), entry("b", "b")] }),
            &["ConfigMap web", "[0] (a)", "[1] (b)", "b.yaml"][..],
        ),
        (
            json!({ "charts": [entry("a", "x"), entry("b", "x")] }),
            &["[0] (x)", "[1] (x)", "same name"],
        ),
        (json!({ "charts": [entry("a", "a")], "chart": { "path": "b" } }), &["either"]),
        (json!({ "chart": { "path": "a", "wait": true } }), &["only for"]),
        (
            json!({ "charts": [{ "path": "a" }, entry("empty", "b")] }),
            &["[0]: releaseName", "[1]: empty"],
        ),
        (
            json!({ "charts": [{ "path": "a", "releaseName": "a", "values": { "a": 1 } }] }),
            &["already rendered"],
        ),
        (json!({ "charts": [entry("charts", "a")] }), &["charts/web"]),
        (json!({ "charts": [entry("c", "c")] }), &["ConfigMap c", "verbund.de/stage"]),
        (
            json!({ "manifests": [object(&staged("a", "1,a")), object(&staged("b", "1,b"))] }),
            &["1,a", "1,b"],
        ),
    ] {
        assert_refused(&repository, fields, parts);
    }
}

#[test]
fn helmfile_gives_order_and_waiting() {
    let built = "filepath: first.yaml\nreleases: [{name: base}]\n---\nfilepath: helmfile.yaml\n\
        helmDefaults: {wait: true}\nrenderedvalues: {a: {enabled: true}, b: {enabled: false}}\nreleases:\n\
        - {name: web, needs: [kfz/db], wait: false}\n- {name: db, condition: a.enabled}\n\
        - {name: mail, condition: b.enabled}\n- {name: old, installed: false}\n";
    let (base, db, web) = (map("base"), map("db"), map("web"));
    let files = [
        ("built.yaml", built),
        ("out/base/a.yaml", &base),
        ("out/helmfile-0a1b2c3d-db/a.yaml", &db),
        ("out/web/a.yaml", &web),
        ("source.yaml", "releases: [{name: web}]"),
        (
            "circle.yaml",
            "{filepath: a, releases: [{name: db, needs: [web]}, {name: web, needs: [db]}]}",
        ),
    ];
    let repository = repository(&files);
    let fields = |file: &str| json!({ "charts": [{ "path": "out", "helmfile": file }] });

    let found = read(&repository, fields("built.yaml")).unwrap();
    assert_eq!(annotations(&found, "verbund.de/stage"), ["1,base", "2,db,helm-wait", "3,web"]);

    assert_refused(&repository, fields("source.yaml"), &["helmfile build"]);
    assert_refused(&repository, fields("circle.yaml"), &["db, web"]);

    // A failed run of Helmfile must not remove a release.
    std::fs::remove_file(repository.path().join("out/web/a.yaml")).unwrap();
    assert_refused(&repository, fields("built.yaml"), &["out/web", "is empty"]);
    std::fs::create_dir(repository.path().join("out/old-web")).unwrap();
    assert_refused(&repository, fields("built.yaml"), &["out/old-web", "does not belong"]);
    std::fs::remove_dir_all(repository.path().join("out/web")).unwrap();
    assert_refused(&repository, fields("built.yaml"), &["0 folders", "web"]);
}

#[test]
fn document_of_somebody_else_reads_no_files() {
    let repository = repository(&[("a/a.yaml", &map("web"))]);
    let confined = Origin { access: Access::Confined, ..origin(repository.path()) };
    let refusal = |fields: Value| workload("kfz", with(fields), confined).unwrap_err();

    for chart in [
        json!({ "path": "../a" }),
        json!({ "path": repository.path() }),
        json!({ "path": "oci://registry.example/a" }),
        json!({ "path": "a", "valueFiles": ["a/a.yaml"] }),
        json!({ "path": "a", "helmfile": "a/a.yaml" }),
    ] {
        for fields in [json!({ "chart": chart }), json!({ "charts": [chart] })] {
            assert!(refusal(fields).contains("only the command line"), "{chart}");
        }
    }

    for fields in [
        json!({ "manifestFiles": ["a"] }),
        json!({ "charts": [{ "path": "a", "releaseName": "a" }] }),
    ] {
        assert!(read(&repository, fields.clone()).is_ok());
        refusal(fields);
    }
}

#[test]
fn values_and_patches_are_read_as_by_helm() {
    let text = "apiVersion: verbund.de/v1\nspec: {charts: [{releaseName: 007, values: {a: 0400}}], patches: [{merge: {a: 0400}}]}";
    let spec = &object(text)["spec"];
    assert_eq!(spec["charts"], json!([{ "releaseName": "007", "values": { "a": 256 } }]));
    assert_eq!(spec["patches"][0]["merge"]["a"], 256);
}

#[test]
fn claim_may_name_only_the_finalizer_of_kubernetes() {
    let repository = repository(&[]);
    let fields = |finalizers: &[&str]| {
        let metadata = json!({ "name": "a", "finalizers": finalizers });
        json!({ "manifests": [{ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata }] })
    };

    let default = "kubernetes.io/pvc-protection";
    read(&repository, fields(&[default])).unwrap();
    assert_refused(&repository, fields(&[default, "example.org/keep"]), &["finalizers"]);
}
