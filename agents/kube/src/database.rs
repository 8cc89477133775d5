//! Reads the state of a database that CloudNativePG runs.

use std::time::Duration;

use http::Request;
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use verbund_agent_core::names;
use verbund_agent_core::postgres::{DatabaseReading, service_name};
use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;

use crate::api::{As, Server, built};
use crate::error::KubeError;
use crate::pods;

const METRICS_PORT: u16 = 9187;
/// Maximum size of the metrics. The exporter sorts them by name, so ours are near the end, which is
/// kept.
const MAX_BYTES: usize = 4 << 20;

pub async fn read(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
    timeout: Duration,
) -> Result<DatabaseReading, KubeError> {
    let namespace = format!("/api/v1/namespaces/{workload}");
    let (pods_path, services) = (format!("{namespace}/pods"), format!("{namespace}/services"));
    let labels = format!("cnpg.io/cluster={},cnpg.io/instanceRole=primary", data.postgres);
    let listed = server.list(As::Agent, &pods_path, Some(&labels)).await?;
    let Some(pod) = listed
        .into_iter()
        .find(|pod| pod["status"]["phase"] == "Running" && !pods::is_terminating(pod))
    else {
        return Ok(DatabaseReading::default());
    };

    let name = service_name(data);
    let metrics = tokio::time::timeout(timeout, metrics(server, workload, &pod));
    let (metrics, service) =
        futures::join!(metrics, server.get(As::Workload(workload), &services, &name));
    let metrics = match metrics {
        Ok(read) => read.map_err(|error| error.to_string()),
        Err(_) => {
            Err(format!("the API server gets no metrics from port {METRICS_PORT} of its pod"))
        }
    };

    Ok(DatabaseReading { pod: Some(pod), metrics: Some(metrics), service: service? })
}

/// Changes an annotation of the primary's Service, which the operator watches.
pub async fn nudge(
    server: &Server,
    workload: &WorkloadName,
    data: &Postgres,
    mark: u64,
) -> Result<(), KubeError> {
    let (path, name) =
        (format!("/api/v1/namespaces/{workload}/services"), format!("{}-rw", data.postgres));
    let what = format!("changing the Service {workload}/{name}");
    let patch =
        Patch::Merge(json!({ "metadata": { "annotations": { names::NUDGE: mark.to_string() } } }));
    let request = kube::core::Request::new(path).patch(&name, &PatchParams::default(), &patch);
    server.call::<Value>(As::Workload(workload), &what, built(&what, request)?).await.map(drop)
}

/// Reads the metrics through the API server, because the agent may run outside the cluster's
/// network.
async fn metrics(
    server: &Server,
    workload: &WorkloadName,
    pod: &Value,
) -> Result<String, KubeError> {
    let name = pod["metadata"]["name"].as_str().unwrap_or_default();
    let mut command = pod["spec"]["containers"][0]["command"].as_array().into_iter().flatten();
    let scheme = if command.any(|word| word == "--metrics-port-tls") { "https" } else { "http" };
    let uri =
        format!("/api/v1/namespaces/{workload}/pods/{scheme}:{name}:{METRICS_PORT}/proxy/metrics");
    let what = format!("reading the metrics of {workload}/{name}");
    let request = built(
        &what,
        Request::get(&uri).body(Vec::new()).map_err(kube::core::request::Error::BuildRequest),
    )?;
    let text = server.bytes(As::Workload(workload), &what, request, MAX_BYTES).await?;
    Ok(String::from_utf8_lossy(&text).into_owned())
}
