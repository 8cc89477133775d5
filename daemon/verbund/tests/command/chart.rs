//! Renders charts next to a workload's document with the real helm, and rejects harmful ones.

use std::net::TcpListener;
use std::process::Command;

use data_encoding::HEXLOWER;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use verbund_kit::{Process, Said, UserCli, helm, until_true};
use verbund_operations::documents::yaml;

/// A small chart with values, a helper, notes, a test and a CustomResourceDefinition.
const FILES: [(&str, &str); 7] = [
    ("Chart.yaml", "apiVersion: v2\nname: kfz\nversion: 1.2.3\ndescription: Kfz-Zulassung\n"),
    ("values.yaml", "replicas: 1\nimage: registry.example/kfz\n"),
    (
        "templates/_helpers.tpl",
        "{{- define \"kfz.labels\" -}}\napp: {{ .Release.Name }}\n{{- end -}}\n",
    ),
    (
        "templates/deployment.yaml",
        r#"apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kfz.labels" . | nindent 4 }}
  annotations: {kubernetes: '{{ .Capabilities.KubeVersion.Minor }}'}
spec:
  replicas: {{ .Values.replicas }}
  template: {spec: {containers: [{name: web, image: '{{ .Values.image }}'}]}}
"#,
    ),
    ("templates/NOTES.txt", "Herzlichen Glückwunsch\n"),
    (
        "templates/tests/answers.yaml",
        "apiVersion: v1\nkind: Pod\nmetadata: {name: answers, annotations: {helm.sh/hook: test}}\n",
    ),
    (
        "crds/kennzeichen.yaml",
        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: kennzeichen.kfz.example}\n",
    ),
];

struct Scene {
    cli: UserCli,
}

impl Scene {
    fn new() -> Self {
        let scene = Self { cli: UserCli::temporary().unwrap() };
        for (name, text) in FILES {
            scene.file(name, text);
        }
        scene.document(json!({ "path": "chart", "values": { "replicas": 3 } }));
        scene
    }

    /// Writes a file of the chart.
    fn file(&self, name: &str, text: &str) {
        let path = self.cli.path("chart").join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }

    fn document(&self, chart: Value) {
        let document = json!({
            "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": "kfz" },
            "spec": {
                "organisation": "dataport",
                "requirements": {
                    "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
                    "kubernetesMin": { "major": 1, "minor": 33 }, "amounts": { "cpuMillis": 500 },
                },
                "mode": { "parallel": { "copies": 1 } }, "stopBudget": 2000, "failover": "automatic", "chart": chart,
            },
        });
        std::fs::write(self.cli.path("kfz.yaml"), document.to_string()).unwrap();
    }

    fn command(&self, lang: &str) -> Command {
        self.cli.bare_command(&[
            "--lang",
            lang,
            "plan",
            "--render",
            "-f",
            &self.cli.text("kfz.yaml"),
            "-o",
            "json",
        ])
    }

    fn said(&self) -> Said {
        self.command("en").env("VERBUND_HELM", helm().unwrap()).output().unwrap().into()
    }

    fn manifests(&self) -> Vec<Value> {
        let said = self.said().expect(0);
        let document: Value = serde_json::from_str(said.out.trim()).unwrap();
        document["spec"]["manifests"].as_array().unwrap().clone()
    }

    /// Checks that the chart is rejected with these words. The time limit is high enough for a busy
    /// machine.
    #[track_caller]
    fn assert_rejected(&self, parts: &[&str]) {
        self.assert_rejected_within("600", parts);
    }

    #[track_caller]
    fn assert_rejected_within(&self, seconds: &str, parts: &[&str]) {
        let mut command = self.command("en");
        command.env("VERBUND_HELM", helm().unwrap()).env("VERBUND_HELM_SECONDS", seconds);
        let said = Said::from(command.output().unwrap()).expect(1);
        for part in parts.iter().chain(&["spec.chart"]) {
            assert!(said.err.contains(part), "\"{part}\" is missing: {}", said.all());
        }
        assert!(said.err.len() < 10_000, "{} bytes", said.err.len());
    }
}

fn digest(object: &Value) -> String {
    object["metadata"]["annotations"]["chart.verbund.de/digest"].as_str().unwrap().to_owned()
}

#[test]
#[ignore = "system: make test-system"]
fn list_in_a_chart_displaces_no_object() {
    let scene = Scene::new();
    let item = |name: &str| json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name } });
    let list = json!({ "apiVersion": "v1", "kind": "List", "metadata": {}, "items": [item("a"), item("b")] });
    scene.file("templates/list.yaml", &serde_json::to_string_pretty(&list).unwrap());

    assert_eq!(scene.manifests().len(), 4);
}

#[test]
#[ignore = "system: make test-system"]
fn chart_renders_to_manifests() {
    let scene = Scene::new();
    let found = scene.manifests();
    let kinds: Vec<_> = found.iter().map(|object| object["kind"].as_str().unwrap()).collect();
    assert_eq!(
        kinds,
        ["CustomResourceDefinition", "Deployment"],
        "the chart's test and notes are not applied"
    );

    let deployment = &found[1];
    // The document's values override the chart's. Release, namespace and Kubernetes version follow
    // from the workload.
    assert_eq!(deployment["spec"]["replicas"], 3);
    assert_eq!(
        deployment["spec"]["template"]["spec"]["containers"][0]["image"],
        "registry.example/kfz"
    );
    let metadata = &deployment["metadata"];
    assert_eq!((&metadata["name"], &metadata["namespace"]), (&json!("kfz-web"), &json!("kfz")));
    assert_eq!(metadata["labels"], json!({ "app": "kfz" }));
    assert_eq!(metadata["annotations"]["kubernetes"], "33");
    assert_eq!(metadata["annotations"]["chart.verbund.de/name"], "kfz-1.2.3");

    // The digest depends on the chart's files, but not on its path.
    let first = digest(deployment);
    assert!(first.strip_prefix("sha256:").is_some_and(|hash| hash.len() == 64), "{first}");
    assert_eq!(digest(&found[0]), first);

    std::fs::create_dir(scene.cli.path("charts")).unwrap();
    std::fs::rename(scene.cli.path("chart"), scene.cli.path("charts/kfz")).unwrap();
    scene.document(json!({ "path": "charts/kfz" }));
    let again = scene.manifests();
    assert_eq!((digest(&again[1]), &again[1]["spec"]["replicas"]), (first.clone(), &json!(1)));

    std::fs::write(scene.cli.path("charts/kfz/README.md"), "anders").unwrap();
    assert_ne!(digest(&scene.manifests()[1]), first);
}

#[test]
#[ignore = "system: make test-system"]
fn packed_chart_renders_the_same_objects() {
    let scene = Scene::new();
    let unpacked = scene.manifests();

    let (chart, out) = (scene.cli.text("chart"), scene.cli.text(""));
    let packed =
        Command::new(helm().unwrap()).args(["package", &chart, "-d", &out]).output().unwrap();
    assert!(packed.status.success(), "{packed:?}");

    scene.document(json!({ "path": "kfz-1.2.3.tgz", "values": { "replicas": 3 } }));
    let found = scene.manifests();
    let hash =
        HEXLOWER.encode(&Sha256::digest(std::fs::read(scene.cli.path("kfz-1.2.3.tgz")).unwrap()));
    assert_eq!(digest(&found[1]), format!("sha256:{hash}"));

    let bare = |objects: &[Value]| {
        let mut objects = objects.to_vec();
        for object in &mut objects {
            object["metadata"]["annotations"]
                .as_object_mut()
                .unwrap()
                .remove("chart.verbund.de/digest")
                .unwrap();
        }
        objects
    };
    assert_eq!(bare(&found), bare(&unpacked));
}

#[test]
#[ignore = "system: make test-system"]
fn missing_helm_is_explained() {
    let scene = Scene::new();
    for (lang, words) in [("de", "helm wurde nicht gefunden"), ("en", "helm was not found")] {
        let said =
            Said::from(scene.command(lang).env("PATH", "/nonexistent").output().unwrap()).expect(1);
        assert!(said.err.contains(words) && said.err.contains("VERBUND_HELM"), "{}", said.all());
    }
    let said: Said =
        scene.command("en").env("VERBUND_HELM", "/nonexistent/helm").output().unwrap().into();
    assert!(said.expect(1).err.contains("/nonexistent/helm"));
    // A helm in the `PATH` is found without the variable.
    let path = helm().unwrap().parent().unwrap().to_owned();
    Said::from(scene.command("en").env("PATH", path).output().unwrap()).expect(0);
}

#[test]
#[ignore = "system: make test-system"]
fn chart_may_be_anywhere_but_must_be_a_chart() {
    let scene = Scene::new();
    std::os::unix::fs::symlink(scene.cli.path("chart"), scene.cli.path("link")).unwrap();
    for path in ["chart/../link", &scene.cli.text("chart")] {
        scene.document(json!({ "path": path }));
        assert_eq!(scene.manifests().len(), 2);
    }

    for path in ["chart/templates", ""] {
        scene.document(json!({ "path": path }));
        scene.assert_rejected(&["has no Chart.yaml"]);
    }
    scene.document(json!({ "path": "other" }));
    scene.assert_rejected(&["other"]);
    scene.document(json!({ "path": "chart", "value": {} }));
    scene.assert_rejected(&["value"]);
}

#[test]
#[ignore = "system: make test-system"]
fn links_and_pipes_in_charts_are_rejected() {
    let scene = Scene::new();
    scene.file("templates/secret.yaml", "text: {{ .Files.Get \"passwd\" | quote }}\n");
    let link = scene.cli.path("chart/passwd");
    std::os::unix::fs::symlink("/etc/passwd", &link).unwrap();
    scene.assert_rejected(&["passwd", "link"]);
    std::fs::remove_file(&link).unwrap();
    std::os::unix::fs::symlink("/etc", scene.cli.path("chart/charts")).unwrap();
    scene.assert_rejected(&["charts", "link"]);
    std::fs::remove_file(scene.cli.path("chart/charts")).unwrap();
    // Reading a pipe would never end.
    assert!(Command::new("mkfifo").arg(&link).status().unwrap().success());
    scene.assert_rejected(&["passwd", "neither"]);
}

#[test]
#[ignore = "system: make test-system"]
fn chart_has_the_files_that_helm_gives_it() {
    let scene = Scene::new();
    let link = |target: &str, name: &str| {
        std::os::unix::fs::symlink(target, scene.cli.path("chart").join(name)).unwrap();
    };
    let template = "{apiVersion: v1, kind: ConfigMap, metadata: {name: files}, data: { \
        {{ range $name, $_ := .Files }}'{{ $name }}': '{{ $.Files.Get $name | len }}', {{ end }} } }";
    scene.file("templates/files.yaml", template);
    scene.file(".helmignore", "# a\n*.ba[kx]\ntest/\n/top\nconf/*.md\n");
    for name in ["a.bak", "top", "conf/top", "conf/test", "conf/a.md", "conf/x/a.md", "test/a"] {
        scene.file(name, name);
    }
    link("conf", "linked");
    link("../top", "conf/other");
    link("../../kfz.yaml", "test/outside");

    let mut own = Command::new(helm().unwrap());
    own.args(["template", "-s", "templates/files.yaml", &scene.cli.text("chart")]);
    let own = yaml::documents(&Said::of(&mut own).unwrap().expect(0).out).unwrap().remove(0);
    let found = scene.manifests().into_iter().find(|one| one["kind"] == "ConfigMap").unwrap();
    assert_eq!(found["data"], own["data"]);
    assert_eq!(found["data"]["linked/other"], "3");

    // Skipped files are not in the digest.
    scene.file("b.bak", "");
    assert_eq!(digest(&scene.manifests()[0]), digest(&found));

    scene.file(".git/config", "token");
    for (target, part) in [(".git/config", "leaves"), ("../kfz.yaml", "leaves"), (".", "")] {
        link(target, "bad");
        scene.assert_rejected(&[part]);
        std::fs::remove_file(scene.cli.path("chart/bad")).unwrap();
    }
}

#[test]
#[ignore = "system: make test-system"]
fn repeated_keys_and_lookups_get_notes() {
    let scene = Scene::new();
    let template = "{{ lookup \"v1\" \"Secret\" \"\" \"a\" | len | eq 0 | ternary \"\" \"x\" }}\n\
        apiVersion: v1\nkind: Service\nmetadata:\n  name: first\n  namespace: ''\n  name: last\n\
        spec:\n  clusterIP: {{ (lookup \"v1\" \"Service\" \"\" \"a\").ip }}\n";
    scene.file("charts/sub/Chart.yaml", "{apiVersion: v2, name: sub, version: 1.0.0}");
    scene.file("charts/sub/templates/service.yaml", template);
    let (chart, out) = (scene.cli.text("chart"), scene.cli.text(""));
    Said::of(Command::new(helm().unwrap()).args(["package", &chart, "-d", &out]))
        .unwrap()
        .expect(0);

    for path in ["chart", "kfz-1.2.3.tgz"] {
        scene.document(json!({ "path": path }));
        let said = scene.said().expect(0);
        let service = &said.json()["spec"]["manifests"][1];
        assert_eq!((&service["metadata"]["name"], &service["spec"]), (&json!("last"), &json!({})));

        let template = "charts/sub/templates/service.yaml";
        for part in [format!("name (kfz/{template})"), format!("looks up Service ({template}).")] {
            assert!(said.err.contains(&part), "{}", said.err);
        }
    }
}

#[test]
#[ignore = "system: make test-system"]
fn hook_that_only_an_upgrade_renders_gets_a_note() {
    let scene = Scene::new();
    let template = "{{ if .Release.IsUpgrade }}\nkind: Job\n\
        metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}\n{{ end }}\n";
    scene.file("templates/migrate.yaml", template);
    scene.document(json!({ "path": "chart" }));

    let said = scene.said().expect(0);
    assert!(said.err.contains("templates/migrate.yaml"), "{}", said.err);
}

#[test]
#[ignore = "system: make test-system"]
fn value_files_of_any_size_reach_helm_under_their_names() {
    let scene = Scene::new();
    let write = |name: &str, text: &str| std::fs::write(scene.cli.path(name), text).unwrap();
    // More than a pipe holds.
    write("large.yaml", &format!("text: {}\nreplicas: 5\nimage: large\n", "x".repeat(500_000)));
    write("last.yaml", "replicas: 7");
    scene.document(json!({ "path": "chart", "valueFiles": ["large.yaml", "last.yaml"] }));

    let spec = scene.manifests().remove(1)["spec"].take();
    assert_eq!(spec["replicas"], 7);
    assert_eq!(spec["template"]["spec"]["containers"][0]["image"], "large");

    // Helm ends before it has read the large file.
    write("last.yaml", "replicas: [");
    scene.document(json!({ "path": "chart", "valueFiles": ["last.yaml", "large.yaml"] }));
    scene.assert_rejected(&["failed to parse last.yaml"]);
}

#[test]
#[ignore = "system: make test-system"]
fn size_time_and_memory_of_charts_are_limited() {
    let scene = Scene::new();
    let bad = "templates/bad.yaml";
    let object = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: c-{{ $i }}}\ndata: {x: '{{ repeat 100000 \"x\" }}'}\n";

    scene.file(bad, &format!("{{{{ range $i := until 200 }}}}\n{object}{{{{ end }}}}\n"));
    scene.assert_rejected(&["8 MiB"]);
    scene.file(bad, "{{ range until 100000 }}{{ range until 100000 }}{{ end }}{{ end }}\n");
    scene.assert_rejected_within("2", &["2 s"]);
    scene.file(bad, "{{ range until 1000000000 }}{{ end }}\n");
    scene.assert_rejected(&["memory"]);
    scene.file(bad, "{{ fail \"der Wert fehlt\" }}\n");
    scene.assert_rejected(&["der Wert fehlt"]);

    std::fs::remove_file(scene.cli.path("chart").join(bad)).unwrap();
    scene.file("large.bin", &"x".repeat(17 << 20));
    scene.assert_rejected(&["16 MiB"]);
    std::fs::remove_file(scene.cli.path("chart/large.bin")).unwrap();
    assert_eq!(scene.manifests().len(), 2);

    for number in 0..2_001 {
        scene.file(&format!("many/{number}"), "");
    }
    scene.assert_rejected(&["2000"]);
}

#[test]
#[ignore = "system: make test-system"]
fn hook_of_a_chart_is_translated() {
    let scene = Scene::new();
    scene.file(
        "templates/migrate.yaml",
        "apiVersion: batch/v1\nkind: Job\nmetadata: {name: migrate, annotations: {helm.sh/hook: 'pre-upgrade'}}\n\
         spec: {template: {spec: {containers: [{name: a, image: a}]}}}\n",
    );

    let job = scene.manifests().into_iter().find(|object| object["kind"] == "Job").unwrap();
    assert_eq!(job["metadata"]["annotations"]["verbund.de/hook"], "pre-upgrade");
}

/// A chart's schema may refer to URLs, which helm would fetch.
#[test]
#[ignore = "system: make test-system"]
fn rendering_a_chart_uses_no_network() {
    let scene = Scene::new();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let address = listener.local_addr().unwrap();

    scene.file(
        "values.schema.json",
        &json!({ "$ref": format!("http://{address}/schema.json") }).to_string(),
    );
    let asked = |listener: &TcpListener| listener.accept().is_ok();

    assert_eq!(scene.manifests().len(), 2);
    assert!(!asked(&listener), "helm asked {address}");

    // Without Verbund, helm does fetch the URL. Otherwise this test would prove nothing.
    let mut control = Command::new(helm().unwrap());
    control.args(["template", "kfz", &scene.cli.text("chart")]).env("HOME", scene.cli.text(""));
    let _helm = Process::spawn("helm", &mut control, &scene.cli.path("helm.log")).unwrap();
    until_true("VOID: helm itself did not fetch the URL", || asked(&listener));
}
