//! A workload with a database, a copied volume, a volume with snapshots and a copied Secret. It
//! writes to the first three all the time, and each row and file names the time of its writing.

use serde_json::{Value, json};

pub(super) const NAME: &str = "akte";
pub(super) const SECRET: &str = "token";
/// The claims of the database, of `data.volumes` and of `data.snapshots`.
pub(super) const CLAIMS: [&str; 3] = ["db-1", "uploads", "archive"];
/// A second workload, with a client of the database.
pub(super) const NEIGHBOUR: &str = "bericht";
/// A role of the database, and the Secret with its password, which both sites know.
pub(super) const ROLE: &str = "report";
pub(super) const FIRST_PASSWORD: &str = "known-to-both-sites";
/// In seconds.
pub(super) const RPO: u64 = 60;

/// The application's commits wait for the standby. Those of the intruder do not, so it continues
/// whatever happens there.
const ROWS: &str = r#"trap 'exit 0' TERM
mkfifo /marks/pipe
add() {
  while :; do
    printf '%s\n' "SET synchronous_commit = $2;" \
      "INSERT INTO rows (writer, cluster) VALUES ('$1', '$VERBUND_CLUSTER') RETURNING mark" '\watch 0.2' | psql -qAtX
    sleep 0.2
  done
}
add application on >/dev/null &
add intruder local >/marks/pipe &
wait"#;
/// It has its own image. Beside that of PostgreSQL, the volumes would seem to hold a database, and
/// every failover would wait for a person anyway.
const FILES: &str = r#"trap 'exit 0' TERM
mkfifo /marks/pipe
while read -r mark; do
  case $mark in at-*) ;; *) continue ;; esac
  echo "$mark" >"/uploads/$mark"
  dd if="/uploads/$mark" of="/archive/$mark" conv=fsync status=none
done </marks/pipe &
wait"#;
const IDLE: &str = "trap 'exit 0' TERM; while :; do sleep 1; done";
const TABLE: &str = "CREATE TABLE rows (writer text, cluster text, \
    mark text DEFAULT 'at-' || (extract(epoch FROM clock_timestamp()) * 1000)::bigint)";

/// Returns the document for `verbund apply`. `image` has PostgreSQL and a shell.
pub(super) fn document(organisation: &str, image: &str, password: &str) -> Value {
    let claim = |name: &str| {
        let resources = json!({ "requests": { "storage": "64Mi" } });
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": resources });
        object("v1", "PersistentVolumeClaim", name, spec)
    };
    let [_, uploads, archive] = CLAIMS;
    let login = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": ROLE },
        "stringData": { "username": ROLE, "password": password } });

    let spec = json!({
        "organisation": organisation, "requirements": requirements(),
        "mode": { "exclusive": { "fence": "data" } }, "standby": { "distance": "georedundant" },
        "stopBudget": "2s", "rpo": RPO, "failover": "automatic",
        "data": { "postgres": "db", "volumes": [uploads], "snapshots": [{ "claim": archive }], "secrets": [SECRET] },
        "manifests": [database(image), login, claim(uploads), claim(archive), writer(image), policy()],
    });
    object("verbund.de/v1", "Workload", NAME, spec)
}

/// Returns the document of [`NEIGHBOUR`].
pub(super) fn neighbour(organisation: &str, image: &str) -> Value {
    let pod = pod(vec![container("client", image, IDLE)]);
    let everywhere = json!({ "podSelector": {}, "policyTypes": ["Egress"], "egress": [{}] });
    let policy = object("networking.k8s.io/v1", "NetworkPolicy", "client", everywhere);

    let spec = json!({
        "organisation": organisation, "requirements": requirements(),
        "mode": { "parallel": { "copies": 1 } }, "stopBudget": "2s", "failover": "automatic",
        "manifests": [deployment("client", pod), policy],
    });
    object("verbund.de/v1", "Workload", NEIGHBOUR, spec)
}

/// Returns a client that belongs to no workload.
pub(super) fn client_of_site(image: &str) -> Value {
    let mut body = deployment("client", pod(vec![container("client", image, IDLE)]));
    body["metadata"]["namespace"] = "default".into();
    body
}

fn requirements() -> Value {
    json!({ "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production" })
}

fn object(api: &str, kind: &str, name: &str, spec: Value) -> Value {
    json!({ "apiVersion": api, "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn database(image: &str) -> Value {
    let setup = [TABLE, "ALTER TABLE rows OWNER TO app"];
    let spec = json!({
        "instances": 1, "imageName": image, "imagePullPolicy": "Never", "storage": { "size": "1Gi" },
        "resources": { "requests": { "cpu": "100m", "memory": "256Mi" } },
        "bootstrap": { "initdb": { "database": "app", "owner": "app", "postInitApplicationSQL": setup } },
        "managed": { "roles": [{ "name": ROLE, "login": true, "passwordSecret": { "name": ROLE } }] },
    });
    object("postgresql.cnpg.io/v1", "Cluster", "db", spec)
}

fn writer(image: &str) -> Value {
    let secret = |name, key| json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": "db-app", "key": key } } });
    let mount = |claim: &str| json!({ "name": claim, "mountPath": format!("/{claim}") });
    let volume =
        |claim: &str| json!({ "name": claim, "persistentVolumeClaim": { "claimName": claim } });
    let [_, uploads, archive] = CLAIMS;

    let mut rows = container("rows", image, ROWS);
    rows["volumeMounts"] = json!([mount("marks")]);
    rows["env"] = json!([
        { "name": "PGHOST", "value": "db-rw" },
        secret("PGDATABASE", "dbname"), secret("PGUSER", "username"), secret("PGPASSWORD", "password"),
    ]);
    let mut files = container("files", "verbund.de/testbed/busybox:1", FILES);
    files["volumeMounts"] = json!(["marks", uploads, archive].map(mount));

    let mut pod = pod(vec![files, rows]);
    pod["volumes"] = json!([volume(uploads), volume(archive), { "name": "marks", "emptyDir": {} }]);
    deployment("writer", pod)
}

fn container(name: &str, image: &str, script: &str) -> Value {
    json!({
        "name": name, "image": image, "imagePullPolicy": "Never", "command": ["sh", "-c", script],
        "resources": { "requests": { "cpu": "50m", "memory": "32Mi" } },
        "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
    })
}

fn pod(containers: Vec<Value>) -> Value {
    json!({
        "terminationGracePeriodSeconds": 2,
        "securityContext": {
            "runAsNonRoot": true, "runAsUser": 1000, "runAsGroup": 1000, "fsGroup": 1000,
            "seccompProfile": { "type": "RuntimeDefault" },
        },
        "containers": containers,
    })
}

fn deployment(name: &str, pod: Value) -> Value {
    let labels = json!({ "app": name });
    let spec = json!({
        "strategy": { "type": "Recreate" }, "selector": { "matchLabels": labels },
        "template": { "metadata": { "labels": labels }, "spec": pod },
    });
    object("apps/v1", "Deployment", name, spec)
}

fn policy() -> Value {
    let spec = json!({
        "podSelector": { "matchLabels": { "app": "writer" } }, "policyTypes": ["Egress"],
        "egress": [{ "to": [{ "podSelector": {} }], "ports": [{ "port": 5432 }] }],
    });
    object("networking.k8s.io/v1", "NetworkPolicy", "writer", spec)
}
