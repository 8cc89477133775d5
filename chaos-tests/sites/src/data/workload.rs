//! The document of the workload: a database, and a web application that writes to it.

use std::net::Ipv4Addr;

use serde_json::{Value, json};
use verbund_testbed::WEB_IMAGE;

/// Name of the workload and of its namespace.
pub const NAME: &str = "fach";
/// The workload's name in the DNS.
pub(super) const HOST: &str = "fach.dvc.example";
/// Port at which each site's node forwards to the application. Kubernetes does not choose ports
/// this low by itself.
pub(super) const PORT: u16 = 30_080;
/// Number of WAL segments of 16 MiB that a primary keeps for its standby. CloudNativePG's default
/// is 32.
pub(super) const KEPT_SEGMENTS: u32 = 6;

/// Returns the document for `verbund apply`. `image` is the image with PostgreSQL.
pub(super) fn document(organisation: &str, image: &str, instances: u32, client: Ipv4Addr) -> Value {
    json!({
        "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": NAME },
        "spec": {
            "organisation": organisation,
            "requirements": {
                "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
                "networks": ["landesnetz"], "storageClasses": ["testbed"],
                "amounts": { "cpuMillis": 500, "memoryBytes": 2_u64 << 30, "storageBytes": 4_u64 << 30, "pods": 5 },
            },
            "mode": { "exclusive": { "fence": "data" } }, "standby": { "distance": "georedundant" },
            "stopBudget": 2_000, "rpo": 0, "rto": 10, "failover": "automatic",
            "data": { "postgres": "db" }, "names": [{ "host": HOST }],
            "manifests": [database(image, instances), web(), service(), policy(client)],
        },
    })
}

/// Returns the `Cluster`, as its owner would write it for one site.
fn database(image: &str, instances: u32) -> Value {
    let tables = ["CREATE TABLE rows (number bigint PRIMARY KEY)", "ALTER TABLE rows OWNER TO app"];
    json!({
        "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" },
        "spec": {
            "instances": instances, "imageName": image, "imagePullPolicy": "Never",
            "storage": { "size": "1Gi" },
            "resources": { "requests": { "cpu": "100m", "memory": "256Mi" } },
            "postgresql": { "parameters": { "wal_keep_size": format!("{}MB", KEPT_SEGMENTS * 16) } },
            "bootstrap": { "initdb": { "database": "app", "owner": "app", "postInitApplicationSQL": tables } },
        },
    })
}

/// Adds a pod in which pgbench runs 20 transactions a second, and connects again after each
/// failure.
pub(super) fn with_pgbench(mut document: Value) -> Value {
    let image = document["spec"]["manifests"][0]["spec"]["imageName"].clone();
    let labels = json!({ "app": "pgbench" });
    let script = "trap 'exit 0' TERM; while :; do pgbench --no-vacuum --client 4 --rate 20 --time 60 & wait; sleep 1; done";

    let mut load = web();
    load["metadata"]["name"] = "pgbench".into();
    load["spec"]["selector"]["matchLabels"] = labels.clone();
    load["spec"]["template"]["metadata"]["labels"] = labels;
    let container = &mut load["spec"]["template"]["spec"]["containers"][0];
    (container["image"], container["command"]) = (image, json!(["sh", "-c", script]));
    container.as_object_mut().and_then(|fields| fields.remove("startupProbe"));

    document["spec"]["manifests"].as_array_mut().into_iter().for_each(|all| all.push(load.clone()));
    document
}

/// Lets the workload's pods reach the database, and the client on the machine itself reach the
/// application.
fn policy(client: Ipv4Addr) -> Value {
    json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": { "name": "web" },
        "spec": {
            "podSelector": { "matchExpressions": [{ "key": "app", "operator": "In", "values": ["web", "pgbench"] }] },
            "policyTypes": ["Ingress", "Egress"],
            "ingress": [{ "from": [{ "ipBlock": { "cidr": format!("{client}/32") } }], "ports": [{ "port": 8080 }] }],
            "egress": [{ "to": [{ "podSelector": {} }], "ports": [{ "port": 5432 }] }],
        },
    })
}

fn web() -> Value {
    let labels = json!({ "app": "web" });
    let secret = |name, key| json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": "db-app", "key": key } } });

    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": {
            "replicas": 1, "selector": { "matchLabels": labels },
            "template": { "metadata": { "labels": labels }, "spec": {
                "terminationGracePeriodSeconds": 2,
                "containers": [{
                    "name": "web", "image": WEB_IMAGE, "imagePullPolicy": "Never",
                    "env": [
                        { "name": "PGHOST", "value": "db-rw" },
                        secret("PGDATABASE", "dbname"), secret("PGUSER", "username"), secret("PGPASSWORD", "password"),
                    ],
                    // Only the start depends on the database. Later the application must stay
                    // reachable whatever the database does, so that the client sees each row that a
                    // former primary acknowledges.
                    "startupProbe": {
                        "httpGet": { "path": "/ready", "port": 8080 }, "periodSeconds": 1, "failureThreshold": 300,
                    },
                    "resources": { "requests": { "cpu": "100m", "memory": "32Mi" } },
                    "securityContext": {
                        "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] }, "runAsNonRoot": true,
                        "runAsUser": 1000, "seccompProfile": { "type": "RuntimeDefault" },
                    },
                }],
            } },
        },
    })
}

fn service() -> Value {
    json!({
        "apiVersion": "v1", "kind": "Service", "metadata": { "name": "web" },
        "spec": {
            "type": "NodePort", "selector": { "app": "web" },
            "ports": [{ "port": 80, "targetPort": 8080, "nodePort": PORT }],
        },
    })
}
