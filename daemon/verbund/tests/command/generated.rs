//! Applies a chart that generates passwords, and compares the Secret in the cluster before and after
//! each change.

use std::collections::BTreeMap;
use std::sync::Arc;

use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_agent_core::ObjectKey;
use verbund_kit::{Said, helm, until_true};

use crate::two_clusters::{Page, RunningAgent, Scene, TestCluster, workload};

const PASSWORD: &str = "password: {{ $password }}";
const TOKEN: &str = "token: {{ randAlpha 16 }}";
const URL: &str = "url: 'postgres://fach:{{ $password }}@db/fach'";

type Values = BTreeMap<String, String>;

struct Chart {
    _agent: RunningAgent,
    cluster: Arc<TestCluster>,
    scene: Scene,
    spec: Value,
}

impl Chart {
    fn new() -> Self {
        let (scene, cluster) = (Scene::new(), TestCluster::new("192.0.2.1", false));
        std::fs::create_dir_all(scene.cli.path("chart/templates")).unwrap();
        let about = "{apiVersion: v2, name: fach, version: 1.0.0}";
        std::fs::write(scene.cli.path("chart/Chart.yaml"), about).unwrap();

        let mut spec = workload(&[]);
        (spec["chart"], spec["standby"]) = (json!({ "path": "chart" }), json!(null));
        Self { _agent: scene.agent("nord-1", &cluster), cluster, scene, spec }
    }

    /// Gives the chart a Secret with these keys, and a ConfigMap with this text.
    fn write(&self, keys: &[&str], public: &str) {
        let template = format!(
            "{{{{ $password := randAlpha 16 }}}}\napiVersion: v1\nkind: Secret\nmetadata: {{name: db}}\n\
             stringData:\n  {}\n---\n\
             apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: public}}\ndata:\n  text: {public}\n",
            keys.join("\n  ")
        );
        std::fs::write(self.scene.cli.path("chart/templates/all.yaml"), template).unwrap();
    }

    fn run(&self, command: &str) -> Said {
        let file = self.scene.document("Workload", "fach", &self.spec);

        let words = format!("--lang en --context anna {command} -f {file}");
        let mut command = self.scene.cli.command(&words.split(' ').collect::<Vec<_>>());
        Said::of(command.env("VERBUND_HELM", helm().unwrap())).unwrap()
    }

    #[track_caller]
    fn says(&self, command: &str, code: i32, part: &str) -> Said {
        let said = self.run(command).expect(code);
        assert!(said.all().contains(part), "\"{part}\" is missing: {}", said.all());
        said
    }

    /// Waits until the Secret in the cluster meets a condition, and returns its values.
    fn secret(&self, wanted: impl Fn(&Values) -> bool) -> Values {
        let key = ObjectKey::new("v1", "Secret", Some("fach"), "db");
        let mut found = Values::new();
        until_true("the Secret does not get the expected values", || {
            self.cluster.simulated.tamper(&"fach".parse().unwrap(), &key, |body| {
                found = serde_json::from_value(body["data"].clone()).unwrap();
            });
            for value in found.values_mut() {
                *value = String::from_utf8(BASE64.decode(value.as_bytes()).unwrap()).unwrap();
            }
            !found.is_empty() && wanted(&found)
        });
        found
    }
}

#[test]
#[ignore = "system: make test-system"]
fn keys_with_the_same_password_never_differ() {
    let chart = Chart::new();
    chart.write(&[PASSWORD], "a");
    chart.says("apply", 0, "created");
    let first = chart.secret(|_| true);

    // A new key with a value of its own is accepted.
    chart.write(&[PASSWORD, TOKEN, "salt: {{ randAlpha 16 }}"], "a");
    chart.run("apply").expect(0);
    let second = chart.secret(|found| found.contains_key("token"));
    assert_eq!(second["password"], first["password"]);

    chart.write(&[PASSWORD, TOKEN, "salt: {{ randAlpha 16 }}", URL], "a");
    for command in ["apply", "plan"] {
        chart.says(command, 1, "db.url would not match the kept value of db.password");
    }
    chart.says("apply --renew-secrets=db.pasword", 2, "db.password, db.salt, db.token, db.url");

    let renew = "--renew-secrets=db.password --renew-secrets=db.token";
    chart.says(&format!("plan {renew}"), 5, &format!("{renew} --plan"));
    chart.says(&format!("apply {renew}"), 0, "stay as they are: db.salt.");
    let third = chart.secret(|found| found.contains_key("url"));
    assert_eq!(third["url"], format!("postgres://fach:{}@db/fach", third["password"]));
    assert!(third["password"] != second["password"] && third["token"] != second["token"]);
    assert_eq!(third["salt"], second["salt"]);

    // The earlier token is still sealed beside the salt, and must not return.
    chart.says("apply", 0, "unchanged");
    chart.says("apply --renew-secrets=db.password", 1, "the kept value of db.url");
    chart.write(&[PASSWORD, TOKEN, "salt: chosen", URL], "a");
    chart.run("apply").expect(0);
    let mut fourth = chart.secret(|found| found["salt"] == "chosen");
    fourth.insert("salt".to_owned(), third["salt"].clone());
    assert_eq!(fourth, third);

    chart.write(&[PASSWORD], "{{ $password }}");
    chart.says("apply", 1, "ConfigMap public has the generated value of db.password in data.text");
}

#[test]
#[ignore = "system: make test-system"]
fn setting_beside_a_password_is_never_dropped_silently() {
    let file = |level: &str| format!("file: \"level={level}\\npassword={{{{ $password }}}}\"");

    for apply in ["apply", "apply --plain-secrets"] {
        let chart = Chart::new();
        chart.write(&[&file("info")], "a");
        chart.says(apply, 1, "db.file has fixed lines");

        // The key exists already if an earlier version had it without these lines.
        chart.write(&["file: {{ $password }}", TOKEN], "a");
        chart.run(apply).expect(0);
        let before = chart.secret(|found| !found["file"].contains("level"));

        chart.write(&[&file("debug"), TOKEN], "a");
        chart.says(apply, 0, "Changes of the fixed text are NOT applied");
        chart.run(&format!("{apply} --renew-secrets=db.file")).expect(0);
        let after = chart.secret(|found| found["file"].starts_with("level=debug\n"));
        assert_eq!(after["token"], before["token"]);
    }
}

#[test]
#[ignore = "system: make test-system"]
fn plan_names_a_password_that_the_chart_begins_to_generate() {
    let chart = Chart::new();
    chart.write(&["password: chosen", TOKEN], "a");
    let first = chart.run("apply").expect(0);
    assert!(!first.err.contains("new generated values"), "{}", first.all());

    chart.write(&[PASSWORD, TOKEN], "a");
    chart.says("plan", 5, "get new generated values: db.password.");
}

#[test]
#[ignore = "system: make test-system"]
fn switch_between_sealed_and_plain_replaces_no_password_unasked() {
    let chart = Chart::new();
    chart.write(&[PASSWORD], "a");
    chart.run("apply --wait").expect(0);

    // The last switch finds the first password still sealed, which must not return either.
    for apply in ["apply --wait --plain-secrets", "apply --wait"] {
        let before = chart.secret(|_| true);
        chart.says(apply, 1, "would replace the generated values of db.password");
        assert_eq!(chart.secret(|_| true), before);

        chart.run(&format!("{apply} --renew-secrets")).expect(0);
        let renewed = chart.secret(|found| *found != before);
        chart.says(apply, 0, "unchanged");
        assert_eq!(chart.secret(|_| true), renewed);
    }
}

#[test]
#[ignore = "system: make test-system"]
fn checksum_of_a_generated_value_changes_only_with_the_objects() {
    let mut chart = Chart::new();
    let checksum = "'{{ .Values.checksum | default (sha256sum $password) }}'";
    chart.write(&[PASSWORD, "user: {{ .Values.user }}"], checksum);

    let apply = |chart: &Chart, command: &str| {
        chart.run(&format!("{command} --wait")).expect(0);

        let (key, mut text) = (ObjectKey::new("v1", "ConfigMap", Some("fach"), "public"), None);
        chart.cluster.simulated.tamper(&"fach".parse().unwrap(), &key, |body| {
            text = body["data"]["text"].as_str().map(str::to_owned);
        });
        text.unwrap()
    };

    chart.spec["chart"]["values"] = json!({ "user": "a" });
    let first = apply(&chart, "apply");

    chart.spec["rto"] = json!(300);
    assert_eq!(apply(&chart, "apply"), first);

    chart.spec["chart"]["values"] = json!({ "user": "b" });
    let second = apply(&chart, "apply");
    assert_ne!(second, first);

    // Only the Secret changes, as if the command had been interrupted after sealing it.
    chart.spec["chart"]["values"] = json!({ "user": "c", "checksum": second });
    assert_eq!(apply(&chart, "apply"), second);
    chart.spec["chart"]["values"] = json!({ "user": "c" });
    let third = apply(&chart, "apply");
    assert_ne!(third, second);

    assert_eq!(apply(&chart, "apply"), third);
    assert_ne!(apply(&chart, "apply --renew-secrets=db.password"), third);
}

#[test]
#[ignore = "system: make test-system"]
fn password_stays_with_kept_data() {
    let chart = Chart::new();
    let write = |name: &str| {
        let template = format!(
            "apiVersion: v1\nkind: Secret\nmetadata: {{name: {name}}}\n\
             stringData: {{password: {{{{ randAlpha 16 }}}}, user: {name}}}\n---\n\
             apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: {name}-data}}\n\
             spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}\n"
        );
        std::fs::write(chart.scene.cli.path("chart/templates/all.yaml"), template).unwrap();
    };
    let apply = |flags: &str| chart.run(&format!("apply --wait{flags}")).expect(0);
    let delete = || {
        chart.scene.run("anna", "delete workload fach --yes").expect(0);
        chart.scene.until("get workloads fach", |said| said.code != 0);
    };
    let status_has = |part: &str| chart.scene.until("status", |said| said.out.contains(part));

    write("db");
    apply("");
    let first = chart.secret(|_| true);
    let code = chart.scene.run("anna", "status").code;

    // The release is renamed, and gets its earlier name back after it was deleted.
    write("other");
    apply("");
    delete();

    let status = status_has("PersistentVolumeClaim other-data").expect(code).out;
    let described = chart.scene.run("anna", "describe workload fach").out;
    let page = Page::open(&chart.scene.cli);
    until_true("the page lacks the kept data", || {
        page.send("GET /workloads", "").contains("db-data")
    });
    for text in [status, described, page.send("GET /workloads", "")] {
        assert!(text.contains("db-data") && text.contains("verbund delete data fach"), "{text}");
    }
    assert!(!chart.scene.run("bert", "status").out.contains("db-data"));

    write("db");
    apply("");
    assert_eq!(chart.secret(|_| true), first);

    // Without the sealed values, only the owner's word replaces the password.
    delete();
    for secret in ["generated-1", "generated-2"] {
        chart.scene.run("anna", &format!("delete secret fach.{secret} --yes")).expect(0);
    }
    chart.says("apply", 1, "verbund delete data fach --cluster nord-1");
    assert_eq!(chart.secret(|_| true), first);

    apply(" --renew-secrets");
    chart.secret(|found| *found != first);
}
