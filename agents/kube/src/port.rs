//! Closes the port at which other sites reach a database, and ends their sessions.

use std::net::IpAddr;

use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use verbund_agent_core::postgres::service_name;
use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;

use crate::api::{As, Server, built};
use crate::error::KubeError;

/// No pod has a port of this name, so the Service gets no endpoints, and keeps its address.
/// CloudNativePG would restore a changed selector, but leaves the ports as they are.
const CLOSED: &str = "verbund-closed";
const POSTGRES_PORT: u16 = 5432;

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
        true => (json!(CLOSED), json!(POSTGRES_PORT)),
        false => (json!(POSTGRES_PORT), json!(CLOSED)),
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

    let what = format!("changing the Service {workload}/{name}");
    let patch = Patch::Strategic(json!({ "spec": { "ports": ports } }));
    let request = kube::core::Request::new(path).patch(&name, &PatchParams::default(), &patch);
    server.call::<Value>(As::Workload(workload), &what, built(&what, request)?).await.map(drop)
}

/// Ends the sessions in every running instance, because the primary may have changed since one
/// began.
pub async fn end_remote_sessions(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
    standby: Option<&str>,
) -> Result<(), KubeError> {
    let pods = server.list(As::Agent, &format!("/api/v1/namespaces/{workload}/pods"), None).await?;
    let running: Vec<&Value> =
        pods.iter().filter(|pod| pod["status"]["phase"] == "Running").collect();

    let addresses = running.iter().filter_map(|pod| pod["status"]["podIPs"].as_array()).flatten();
    let local: Vec<IpAddr> = addresses.filter_map(|one| one["ip"].as_str()?.parse().ok()).collect();
    let query = query(&local, standby);

    let is_instance = |pod: &&&Value| {
        let labels = &pod["metadata"]["labels"];
        labels["cnpg.io/cluster"] == *data.postgres && labels["cnpg.io/podRole"] == "instance"
    };
    let names =
        running.iter().filter(is_instance).filter_map(|pod| pod["metadata"]["name"].as_str());
    let command = ["psql", "-X", "-U", "postgres", "-d", "postgres", "-c", &query];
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
