//! Reads manifests as kubectl and helm do, and rejects wrong ones before anything is signed.

use serde_json::{Value, json};
use verbund_kit::{Said, UserCli, helm};

struct Scene {
    cli: UserCli,
}

impl Scene {
    fn new() -> Self {
        Self { cli: UserCli::temporary().unwrap() }
    }

    /// Renders a workload with these manifests.
    fn render(&self, manifests: &[u8]) -> Said {
        std::fs::write(self.cli.path("manifests"), manifests).unwrap();
        let document = "apiVersion: verbund.de/v1\nkind: Workload\nmetadata: {name: amt}\nspec:\n  organisation: dataport\n  requirements: \
             {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production, amounts: {cpuMillis: 100}}\n  \
             mode: {parallel: {copies: 1}}\n  stopBudget: 2000\n  failover: automatic\n  manifestFiles: [manifests]\n";
        std::fs::write(self.cli.path("amt.yaml"), document).unwrap();
        self.cli.call(&[
            "--lang",
            "en",
            "plan",
            "--render",
            "-f",
            &self.cli.text("amt.yaml"),
            "-o",
            "json",
        ])
    }

    #[track_caller]
    fn manifests(&self, manifests: &[u8]) -> Vec<Value> {
        let said = self.render(manifests).expect(0);
        let document: Value = serde_json::from_str(said.out.trim()).unwrap();
        document["spec"]["manifests"].as_array().unwrap().clone()
    }

    #[track_caller]
    fn refused(&self, manifests: &str, parts: &[&str]) {
        let said = self.render(manifests.as_bytes()).expect(1);
        for part in parts {
            assert!(said.err.contains(part), "\"{part}\" is missing: {}", said.all());
        }
        assert!(!said.err.contains("Option"), "{}", said.all());
    }
}

/// Returns a Deployment with one container. The texts are added to the container and to its pod.
fn deployment(container: &str, pod: &str) -> String {
    format!(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\nspec:\n  selector: {{matchLabels: {{app: web}}}}\n  template:\n    \
         metadata: {{labels: {{app: web}}}}\n    spec:\n      containers: [{{name: web, image: registry.example/web:1{container}}}]\n{pod}"
    )
}

const ONE: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: eins}\n";
const TWO: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: zwei}\n";

#[test]
#[ignore = "system: make test-system"]
fn manifests_for_kubectl_are_accepted() {
    let scene = Scene::new();
    let modes = "      volumes: [{name: tls, secret: {secretName: tls, defaultMode: 0400}}, {name: x, configMap: {name: x, defaultMode: 0755}}]\n";
    let found = scene.manifests(deployment("", modes).as_bytes());
    let volumes = &found[0]["spec"]["template"]["spec"]["volumes"];
    assert_eq!(volumes[0]["secret"]["defaultMode"].to_string(), "256");
    assert_eq!(volumes[1]["configMap"]["defaultMode"].to_string(), "493");

    let mounts = ", volumeMounts: [{name: d, mountPath: /a, subPath: a}, {name: d, mountPath: /b, subPath: b}]";
    scene.manifests(deployment(mounts, "      volumes: [{name: d, emptyDir: {}}]\n").as_bytes());
    let divisor = ", env: [{name: K, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1}}}], resources: {limits: {cpu: 1}}";
    scene.manifests(deployment(divisor, "").as_bytes());
    let lines = "apiVersion: v1\nkind: Secret\nmetadata: {name: ca}\ndata:\n  ca.crt: |\n    QmVpc3BpZWxi\n    ZWlzcGllbA==\n";
    scene.manifests(lines.as_bytes());

    let names = |manifests: &[u8]| {
        let all = scene.manifests(manifests).into_iter();
        all.map(|one| one["metadata"]["name"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    let list = "apiVersion: v1\nkind: ConfigMapList\nitems: [{metadata: {name: eins}}, {metadata: {name: zwei}}]\n";
    let json = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "eins" } })
        .to_string();
    for two in [
        list.to_owned(),
        format!("\u{feff}{ONE}---\n\u{feff}{TWO}"),
        format!("{json}\n{}\n", json.replace("eins", "zwei")),
    ] {
        assert_eq!(names(two.as_bytes()), ["eins", "zwei"]);
    }
    let powershell: Vec<u8> =
        format!("\u{feff}{ONE}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(names(&powershell), ["eins"]);

    // CustomResourceDefinitions are nested deeper than documents may be. They are sent as text,
    // which the agent parses.
    let schema = (0..15)
        .fold(json!({ "type": "string" }), |inner, _| json!({ "properties": { "a": inner } }));
    let definition = json!({ "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": { "name": "antraege.amt.example" },
        "spec": { "versions": [{ "name": "v1", "schema": { "openAPIV3Schema": schema } }] } });
    assert_eq!(names(definition.to_string().as_bytes()), ["antraege.amt.example"]);
}

#[test]
#[ignore = "system: make test-system"]
fn invalid_manifests_are_rejected_by_object_and_field() {
    let scene = Scene::new();
    let twice = ", env: [{name: STUFE, value: test}, {name: STUFE, value: produktion}]";
    scene.refused(
        &deployment(twice, ""),
        &["apps/v1/Deployment web", "containers[0].env", "\"STUFE\"", "twice"],
    );

    scene.refused(
        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  labels:\n    app: a\n    app: b\n",
        &["line 6", "app"],
    );
    scene.refused(&format!("{ONE}---\n{ONE}data: {{a: b}}\n"), &["ConfigMap amt/eins", "twice"]);

    let numbers = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: eins, annotations: {prometheus.io/port: 8080}}\ndata: {PORT: 8080, DEBUG: on}\n";
    let fields = [
        "metadata.annotations.prometheus.io/port",
        "data.PORT",
        "data.DEBUG",
        "8080 is not a string",
        "quotes",
    ];
    scene.refused(numbers, &fields);

    let large = format!("{ONE}data: {{a: {}}}\n", "x".repeat(9_000 << 10));
    scene.refused(&large, &["the workload has 9000 KiB; the limit is 8192. Split it"]);

    // The same in German.
    let german = ["--lang", "de", "plan", "--render", "-f", &scene.cli.text("amt.yaml")];
    assert!(
        scene
            .cli
            .call(&german)
            .expect(1)
            .err
            .contains("das Fachverfahren hat 9000 KiB; erlaubt sind 8192. Aufteilen")
    );
}

#[test]
#[ignore = "system: make test-system"]
fn apply_rejects_plain_kubernetes_manifests() {
    let scene = Scene::new();
    std::fs::write(
        scene.cli.path("plain.yaml"),
        format!("{ONE}---\n{}", TWO.replace("name: zwei", "name: b, labels: {app: a}")),
    )
    .unwrap();
    for command in ["apply", "plan"] {
        let said = scene
            .cli
            .call(&["--lang", "en", command, "-f", &scene.cli.text("plain.yaml")])
            .expect(1);
        assert_eq!(said.err.matches("Kubernetes manifest").count(), 2, "{}", said.all());
        assert!(said.err.contains("manifestFiles"), "{}", said.all());
    }
}

/// Without known clusters and a required version, charts are rendered for the oldest maintained
/// Kubernetes release.
#[test]
#[ignore = "system: make test-system"]
fn charts_render_for_a_current_kubernetes_version() {
    let scene = Scene::new();
    let chart = scene.cli.path("chart/templates");
    std::fs::create_dir_all(&chart).unwrap();
    std::fs::write(scene.cli.path("chart/Chart.yaml"), "apiVersion: v2\nname: c\nversion: 1.0.0\n")
        .unwrap();
    let template = "apiVersion: {{ if semverCompare \">=1.21-0\" .Capabilities.KubeVersion.Version }}policy/v1{{ else }}policy/v1beta1{{ end }}\n\
                    kind: PodDisruptionBudget\nmetadata: {name: web}\nspec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}\n";
    std::fs::write(chart.join("pdb.yaml"), template).unwrap();

    scene.render(ONE.as_bytes());
    let document = std::fs::read_to_string(scene.cli.path("amt.yaml")).unwrap();
    let document = document.replace("manifestFiles: [manifests]", "chart: {path: chart}");
    std::fs::write(scene.cli.path("amt.yaml"), document).unwrap();

    // By itself, this helm renders for a very old Kubernetes release, because `go install` built
    // it.
    let mut command = scene.cli.bare_command(&[
        "plan",
        "--render",
        "-f",
        &scene.cli.text("amt.yaml"),
        "-o",
        "json",
    ]);
    let said = Said::from(command.env("VERBUND_HELM", helm().unwrap()).output().unwrap()).expect(0);
    assert!(said.out.contains("\"policy/v1\""), "{}", said.all());
}
