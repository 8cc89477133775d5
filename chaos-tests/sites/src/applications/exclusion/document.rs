//! A workload with a database, a copied volume, a volume with snapshots and a copied Secret. It
//! writes to the first three all the time, and each row and file names the time of its writing.

use serde_json::{Value, json};

pub(super) const NAME: &str = "akte";
pub(super) const SECRET: &str = "token";
/// The claims of the database, of `data.volumes` and of `data.snapshots`.
pub(super) const CLAIMS: [&str; 3] = ["db-1", "uploads", "archive"];
/// In seconds.
pub(super) const RPO: u64 = 60;

/// The application's commits wait for the standby. Those of the intruder do not, so it continues
/// whatever happens there.
const ROWS: &str = r#"trap 'exit 0' TERM
mkfifo /marks/pipe
add() {
  psql -qAtX -c "SET synchronous_commit = $2" -c "INSERT INTO rows (writer, cluster) VALUES ('$1', '$VERBUND_CLUSTER') RETURNING mark"
}
while :; do add application on >/dev/null; sleep 0.2; done &
while :; do add intruder local; sleep 0.2; done >/marks/pipe &
wait"#;
/// It has its own image. Beside that of PostgreSQL, the volumes would seem to hold a database, and
/// every failover would wait for a person anyway.
const FILES: &str = r#"trap 'exit 0' TERM
mkfifo /marks/pipe
while read -r mark; do
  echo "$mark" | tee "/uploads/$mark" | dd of="/archive/$mark" conv=fsync status=none
done </marks/pipe &
wait"#;
const TABLE: &str = "CREATE TABLE rows (writer text, cluster text, \
    mark text DEFAULT 'at-' || (extract(epoch FROM clock_timestamp()) * 1000)::bigint)";

/// Returns the document for `verbund apply`. `image` has PostgreSQL and a shell.
pub(super) fn document(organisation: &str, image: &str) -> Value {
    let claim = |name: &str| {
        let resources = json!({ "requests": { "storage": "64Mi" } });
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": resources });
        object("v1", "PersistentVolumeClaim", name, spec)
    };
    let [_, uploads, archive] = CLAIMS;

    let spec = json!({
        "organisation": organisation,
        "requirements": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production" },
        "mode": { "exclusive": { "fence": "data" } }, "standby": { "distance": "georedundant" },
        "stopBudget": "2s", "rpo": RPO, "failover": "automatic",
        "data": { "postgres": "db", "volumes": [uploads], "snapshots": [{ "claim": archive }], "secrets": [SECRET] },
        "manifests": [database(image), claim(uploads), claim(archive), writer(image), policy()],
    });
    object("verbund.de/v1", "Workload", NAME, spec)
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
    });
    object("postgresql.cnpg.io/v1", "Cluster", "db", spec)
}

fn writer(image: &str) -> Value {
    let labels = json!({ "app": "writer" });
    let secret = |name, key| json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": "db-app", "key": key } } });
    let mount = |claim: &&str| json!({ "name": claim, "mountPath": format!("/{claim}") });
    let volume =
        |claim: &str| json!({ "name": claim, "persistentVolumeClaim": { "claimName": claim } });

    let container = |name: &str, image: &str, script: &str, mounts: &[&str]| {
        json!({
            "name": name, "image": image, "imagePullPolicy": "Never", "command": ["sh", "-c", script],
            "env": [
                { "name": "PGHOST", "value": "db-rw" },
                secret("PGDATABASE", "dbname"), secret("PGUSER", "username"), secret("PGPASSWORD", "password"),
            ],
            "resources": { "requests": { "cpu": "50m", "memory": "32Mi" } },
            "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
            "volumeMounts": Vec::from_iter(mounts.iter().map(mount)),
        })
    };
    let [_, uploads, archive] = CLAIMS;
    let rows = container("rows", image, ROWS, &["marks"]);
    let files =
        container("files", "verbund.de/testbed/busybox:1", FILES, &["marks", uploads, archive]);
    let volumes = [volume(uploads), volume(archive), json!({ "name": "marks", "emptyDir": {} })];

    let pod = json!({
        "terminationGracePeriodSeconds": 2,
        "securityContext": {
            "runAsNonRoot": true, "runAsUser": 1000, "runAsGroup": 1000, "fsGroup": 1000,
            "seccompProfile": { "type": "RuntimeDefault" },
        },
        "containers": [files, rows], "volumes": volumes,
    });
    let spec = json!({
        "strategy": { "type": "Recreate" }, "selector": { "matchLabels": labels },
        "template": { "metadata": { "labels": labels }, "spec": pod },
    });
    object("apps/v1", "Deployment", "writer", spec)
}

fn policy() -> Value {
    let spec = json!({
        "podSelector": { "matchLabels": { "app": "writer" } }, "policyTypes": ["Egress"],
        "egress": [{ "to": [{ "podSelector": {} }], "ports": [{ "port": 5432 }] }],
    });
    object("networking.k8s.io/v1", "NetworkPolicy", "writer", spec)
}
