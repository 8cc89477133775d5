//! The workloads: each is like a small chart, with two Deployments, their Services and a ConfigMap.

use anyhow::{Context as _, Result};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::{Value, json};
use verbund_kit::Workload;
use verbund_model::resource::{FenceLevel, Mode};

/// The bytes of one line of the ConfigMap, in JSON.
const LINE: usize = 32;

/// Returns a document for `verbund apply`, with about `kib` KiB of manifests. Every second workload
/// is exclusive, and all have a standby.
pub fn document(number: usize, kib: usize) -> Result<String> {
    let name = format!("w{number:05}");
    let mode = if number.is_multiple_of(2) {
        Mode::Exclusive { fence: FenceLevel::Guard }
    } else {
        Mode::Parallel { copies: 1 }
    };
    let mut spec = serde_json::to_value(Workload::new(&name, mode)?.spec)?;

    let parts =
        ["web", "worker"].map(|part| component(&spec["manifests"][0], &name, part, 3 * kib));
    let mut manifests = parts.concat();
    let room = (kib * 1024).saturating_sub(serde_json::to_vec(&manifests)?.len());
    let mut random = StdRng::seed_from_u64(number as u64);
    let line = |line| format!("option.{line:04} = {:016x}\n", random.random::<u64>());
    let text: String = (0..room / LINE).map(line).collect();
    manifests.push(json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "settings" }, "data": { "app.conf": text },
    }));

    spec["manifests"] = manifests.into();
    // `verbund apply` computes them from the manifests.
    spec["requirements"].as_object_mut().context("no requirements")?.remove("amounts");
    let document = json!({
        "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": name }, "spec": spec,
    });
    Ok(document.to_string())
}

/// Returns a copy of a Deployment with probes and environment variables, and its Service.
fn component(deployment: &Value, workload: &str, part: &str, variables: usize) -> [Value; 2] {
    let labels = json!({ "app.kubernetes.io/name": part, "app.kubernetes.io/instance": workload });
    let metadata = json!({ "name": part, "labels": labels });

    let mut deployment = deployment.clone();
    deployment["metadata"] = metadata.clone();
    deployment["spec"]["selector"]["matchLabels"] = labels.clone();
    deployment["spec"]["template"]["metadata"]["labels"] = labels.clone();

    let container = &mut deployment["spec"]["template"]["spec"]["containers"][0];
    let variable = |at| json!({ "name": format!("APPLICATION_SETTING_{at}"), "value": format!("{workload}-{part}-{at}") });
    let amounts = json!({ "cpu": "1m", "memory": "8Mi" });
    container["env"] = (0..variables).map(variable).collect();
    container["resources"] = json!({ "requests": amounts, "limits": amounts });
    for probe in ["readinessProbe", "livenessProbe"] {
        container[probe] = json!({ "httpGet": { "path": "/healthz", "port": 8080 } });
    }

    let service = json!({
        "apiVersion": "v1", "kind": "Service", "metadata": metadata,
        "spec": { "selector": labels, "ports": [{ "port": 80, "targetPort": 8080 }] },
    });
    [deployment, service]
}
