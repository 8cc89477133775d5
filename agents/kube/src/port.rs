//! Closes the port at which other sites reach a database, and ends their sessions.

use std::net::IpAddr;

use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use verbund_agent_core::postgres::{CLOSED_PORT, service_name};
use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;

use crate::api::{As, Server, built};
use crate::error::KubeError;

const POSTGRES_PORT: u16 = 5432;

/// Fails to open a port while an instance still trusts an earlier CA.
pub async fn set(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
    is_open: bool,
) -> Result<(), KubeError> {
    let (path, name) = (format!("/api/v1/namespaces/{workload}/services"), service_name(data));
    let Some(service) = server.get(As::Workload(workload), &path, &name).await? else {
        return Ok(());
    };

    let (from, to) = match is_open {
        true => (json!(CLOSED_PORT), json!(POSTGRES_PORT)),
        false => (json!(POSTGRES_PORT), json!(CLOSED_PORT)),
    };
    // The owner's template may name the target, as CloudNativePG does in its pods.
    let leads_there = |port: &&Value| {
        port["targetPort"] == from || (!is_open && port["targetPort"] == "postgresql")
    };
    let ports = service["spec"]["ports"].as_array().into_iter().flatten().filter(leads_there);
    let ports: Vec<Value> =
        ports.map(|port| json!({ "port": port["port"], "targetPort": to })).collect();
    if ports.is_empty() {
        return Ok(());
    }

    if is_open {
        check_authority(server, workload, data).await?;
    }

    let what = format!("changing the Service {workload}/{name}");
    let patch = Patch::Strategic(json!({ "spec": { "ports": ports } }));
    let request = kube::core::Request::new(path).patch(&name, &PatchParams::default(), &patch);
    server.call::<Value>(As::Workload(workload), &what, built(&what, request)?).await.map(drop)
}

async fn check_authority(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
) -> Result<(), KubeError> {
    let Some(name) = data.authority() else { return Ok(()) };
    let path = format!("/api/v1/namespaces/{workload}/secrets");
    let secret =
        server.get(As::Workload(workload), &path, name.as_str()).await?.unwrap_or_default();

    // The API server encodes it in Base64, which has no quotes.
    let certificate = secret["data"]["ca.crt"].as_str().unwrap_or_default();
    let query = format!(
        "DO $$ DECLARE file text := current_setting('ssl_ca_file'); BEGIN \
         IF pg_read_binary_file(file) <> decode('{certificate}', 'base64') \
         OR pg_conf_load_time() < (pg_stat_file(file)).modification \
         THEN RAISE 'the new CA is not loaded yet'; END IF; END $$"
    );
    run_in_instances(server, workload, data, &pods(server, workload).await?, &query).await
}

/// Ends the sessions in every running instance, because the primary may have changed since one
/// began.
pub async fn end_remote_sessions(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
    standby: Option<&str>,
) -> Result<(), KubeError> {
    let pods = pods(server, workload).await?;
    let has_address =
        |pod: &&Value| ["Pending", "Running"].map(Some).contains(&pod["status"]["phase"].as_str());
    let addresses =
        pods.iter().filter(has_address).filter_map(|pod| pod["status"]["podIPs"].as_array());
    let local: Vec<IpAddr> =
        addresses.flatten().filter_map(|one| one["ip"].as_str()?.parse().ok()).collect();

    run_in_instances(server, workload, data, &pods, &query(&local, standby)).await
}

async fn pods(server: &Server, workload: &WorkloadName) -> Result<Vec<Value>, KubeError> {
    server.list(As::Agent, &format!("/api/v1/namespaces/{workload}/pods"), None).await
}

async fn run_in_instances(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
    pods: &[Value],
    query: &str,
) -> Result<(), KubeError> {
    let is_instance = |pod: &&Value| {
        let labels = &pod["metadata"]["labels"];
        pod["status"]["phase"] == "Running"
            && labels["cnpg.io/cluster"] == *data.postgres
            && labels["cnpg.io/podRole"] == "instance"
    };
    let names = pods.iter().filter(is_instance).filter_map(|pod| pod["metadata"]["name"].as_str());
    let command = ["psql", "-X", "-U", "postgres", "-d", "postgres", "-c", query];
    let each = names.map(|pod| server.exec(workload, pod, "postgres", &command));
    futures::future::join_all(each).await.into_iter().collect()
}

/// Sessions through the Unix socket have no address, so they stay. `standby` is made from the name
/// of a cluster, which has no quotes.
fn query(local: &[IpAddr], standby: Option<&str>) -> String {
    let local: Vec<String> = local.iter().map(IpAddr::to_string).collect();
    let local = local.join(",");
    let follows = standby.map_or_else(
        || "false".to_owned(),
        |name| format!("backend_type = 'walsender' AND application_name = '{name}'"),
    );

    format!(
        "WITH remote AS (SELECT pid, {follows} AS follows \
         FROM pg_catalog.pg_stat_activity WHERE client_addr IS NOT NULL AND client_addr <> ALL ('{{{local}}}'::inet[]) \
         AND NOT (client_addr << '127.0.0.0/8' OR client_addr = '::1')) \
         SELECT pg_catalog.pg_terminate_backend(pid) FROM remote \
         WHERE NOT follows OR (SELECT pg_catalog.count(*) FROM remote WHERE follows) > 1"
    )
}
