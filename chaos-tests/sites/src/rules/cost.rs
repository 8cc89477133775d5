//! The processor time and the memory that an agent needs to measure many pods against the default
//! rules. The API server is real, but no node runs the pods.

use std::fs;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use futures::{StreamExt as _, TryStreamExt as _};
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, PostParams};
use serde_json::json;
use verbund_testbed::{Site, usage_of};

use super::{result, try_defaults};
use crate::operator::timed;
use crate::{Federation, Mode, Sample};

const RUNS: usize = 3;
const IN_NAMESPACE: usize = 100;
const MIB: u64 = 1 << 20;

/// Prints a row for each number of pods, with the worst of three runs. Beside it stands `kubectl`,
/// which only lists them.
pub async fn measure_cost(federation: &mut Federation, counts: &[usize]) -> Result<()> {
    let (organisation, sink, mode) =
        (federation.organisation().to_owned(), federation.sink.address(), Mode::Exclusive("guard"));
    federation
        .deploy(&Sample { name: "leased".to_owned(), organisation, mode, stop_budget: 1_000, sink })
        .await?;
    let member = federation.settled("leased").await?;
    let (site, pid) = (federation.cluster(member)?.clone(), federation.agent(member)?.id().pid);
    let lease = |federation: &Federation| {
        Ok::<_, anyhow::Error>(
            federation.get(&["leases", &federation.cluster_name(member)?])?["status"].clone(),
        )
    };

    let mut rows = "| pods | agent: CPU | agent: more memory | duration | kubectl get: CPU | kubectl get: memory |\n|---|---|---|---|---|---|\n".to_owned();
    let mut created = 0;
    for count in counts {
        timed(&format!("{count} pods exist"), create(&site, created..*count)).await?;
        (created, _) = (*count, tokio::time::sleep(Duration::from_secs(10)).await);

        let (before, mut cpu, mut memory, mut duration) =
            (lease(federation)?, Duration::ZERO, 0, Duration::ZERO);
        for _ in 0..RUNS {
            // Resets the peak.
            fs::write(format!("/proc/{pid}/clear_refs"), "5")?;
            let (first, began) = (usage_of(pid)?, Instant::now());
            let report = tokio::task::block_in_place(|| try_defaults(&federation.kit, member))?;
            let last = usage_of(pid)?;

            let tally = &result(&report, "pod-secret-in-env")?.tally;
            ensure!(tally.checked > *count as u64 && tally.problem.is_none(), "{tally:?}");
            println!(
                "  {count} pods: {:.1?} of CPU, {} MiB before, {} MiB at most",
                last.cpu - first.cpu,
                first.resident / MIB,
                last.peak / MIB
            );
            cpu = cpu.max(last.cpu - first.cpu);
            memory = memory.max(last.peak.saturating_sub(first.resident) / MIB);
            duration = duration.max(began.elapsed());
        }
        ensure!(lease(federation)? == before, "the lease has changed: {}", lease(federation)?);

        let (peer_cpu, peer_memory) = tokio::task::block_in_place(|| kubectl(&site))?;
        rows += &format!(
            "| {count} | {cpu:.1?} | {memory} MiB | {duration:.1?} | {peer_cpu:.1?} | {peer_memory} MiB |\n"
        );
    }

    let writings = federation.sink.of("leased");
    ensure!(
        writings.len() == 1 && writings[0].ended.is_none(),
        "a workload with a lease has stopped: {writings:?}"
    );
    println!("\n{rows}\nThe lease was renewed all the time.");
    Ok(())
}

async fn create(site: &Site, numbers: std::ops::Range<usize>) -> Result<()> {
    let namespace = |number: usize| format!("team-{}", number / IN_NAMESPACE);
    let objects = numbers.clone().step_by(IN_NAMESPACE).map(namespace).flat_map(|name| [
        json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } }),
        json!({ "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": "web", "namespace": name } }),
    ]);
    site.apply(
        &json!({ "apiVersion": "v1", "kind": "List", "items": objects.collect::<Vec<_>>() })
            .to_string(),
    )
    .await?;

    let probe = json!({ "httpGet": { "path": "/health", "port": 8080 } });
    let container = |name: &str| {
        json!({
            "name": name, "image": "registry.example/land/akte:2.4", "readinessProbe": probe, "livenessProbe": probe,
            "env": (0..10).map(|number| json!({ "name": format!("SETTING_{number}"), "value": "some value" })).collect::<Vec<_>>(),
            "resources": { "requests": { "cpu": "0", "memory": "0" }, "limits": { "memory": "64Mi" } },
            "securityContext": { "allowPrivilegeEscalation": false, "runAsNonRoot": true, "capabilities": { "drop": ["ALL"] } },
        })
    };
    let spec = json!({ "schedulerName": "none", "serviceAccountName": "web", "containers": [container("web"), container("proxy")] });

    let client = site.client().await?;
    let one = async |number: usize| {
        let pod = json!({ "metadata": { "name": format!("web-{number}"), "labels": { "app": "web" } }, "spec": spec });
        let pods = Api::<Pod>::namespaced(client.clone(), &namespace(number));
        pods.create(&PostParams::default(), &serde_json::from_value(pod)?).await?;
        Ok::<_, anyhow::Error>(())
    };
    futures::stream::iter(numbers).map(one).buffer_unordered(4).try_collect().await
}

/// Returns the processor time and the MiB that `kubectl` needs to list all pods.
fn kubectl(site: &Site) -> Result<(Duration, u64)> {
    let mut command = Command::new(site.kubectl_path());
    command.arg("--kubeconfig").arg(site.kubeconfig()).args(["get", "pods", "-A", "-o", "json"]);
    let (mut child, mut last) = (command.stdout(Stdio::null()).spawn()?, (Duration::ZERO, 0));

    while child.try_wait()?.is_none() {
        last = usage_of(child.id()).map_or(last, |usage| (usage.cpu, usage.peak / MIB));
        std::thread::sleep(Duration::from_millis(10));
    }
    Ok(last)
}
