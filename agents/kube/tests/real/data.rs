//! Special features of workloads from charts. They reach a stable state, and their data survives a
//! move.

use anyhow::{Result, ensure};
use verbund_agent_core::{DesiredCopy, DesiredRole};
use verbund_testbed::{Site, until};

use crate::agent::{Agent, PARALLEL, copy};
use crate::samples::{container, says};

const NAME: &str = "archiv";
const CLAIMS: [&str; 2] = ["persistentvolumeclaim/akten-db-0", "persistentvolumeclaim/sammlung"];

pub async fn survives_a_move(site: &Site, agent: &Agent) -> Result<()> {
    site.apply(VOLUME).await?;
    let wanted = copy(NAME, PARALLEL, &manifest())?;
    agent.ready(&wanted).await?;
    add_claim(site, "sammlung", "eins").await?;

    let gone = DesiredCopy { role: DesiredRole::Gone { deleted: false }, ..wanted.clone() };
    agent
        .until(&gone, "moved away", |turn| turn.acts == 0 && turn.observed.pods.is_empty())
        .await?;
    wait_for_garbage_collector(site).await?;
    let left = claims(site).await?;
    ensure!(
        CLAIMS.iter().all(|claim| left.contains(claim)),
        "volumes were deleted with the copy that moved: {left}"
    );

    let back = DesiredCopy { epoch: 2, ..wanted };
    agent.ready(&back).await?;
    let left = claims(site).await?;
    ensure!(
        CLAIMS.iter().all(|claim| left.contains(claim)),
        "the returned copy has lost its volumes: {left}"
    );

    // Without the objects that own them, the claims are deleted, and the workload can be removed.
    site.kubectl(&["-n", NAME, "delete", "statefulset/db", "sammlung/eins", "--wait"]).await?;
    agent.remove(&back).await?;
    Ok(())
}

/// Deletes the owner of a control claim, and waits until that claim is gone. Then the garbage
/// collector has had its turn at the claims whose owners were deleted earlier. The owner is a
/// custom object, because the collector needs up to 30 s to discover a new kind.
async fn wait_for_garbage_collector(site: &Site) -> Result<()> {
    let owner = format!(
        "apiVersion: example.de/v1\nkind: Sammlung\nmetadata: {{name: control, namespace: {NAME}}}"
    );
    site.apply(&owner).await?;
    add_claim(site, "control", "control").await?;

    site.kubectl(&["-n", NAME, "delete", "sammlung/control"]).await?;

    let is_collected = || async {
        let left = claims(site).await?;
        ensure!(!left.contains("persistentvolumeclaim/control"), "the claims are {left}");
        Ok(())
    };
    until("deletion of the control claim", is_collected).await.map(drop)
}

async fn claims(site: &Site) -> Result<String> {
    site.kubectl(&["-n", NAME, "get", "persistentvolumeclaims", "-o", "name"]).await
}

/// A volume as the operator of a cluster provides it.
const VOLUME: &str = "
apiVersion: v1
kind: PersistentVolume
metadata: {name: akten}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: akten
  persistentVolumeReclaimPolicy: Retain
  hostPath: {path: /tmp/verbund-akten, type: DirectoryOrCreate}
";

/// Creates a claim that belongs to a custom object, like those that an operator creates.
async fn add_claim(site: &Site, name: &str, owner: &str) -> Result<()> {
    let uid = site
        .kubectl(&["-n", NAME, "get", "sammlung", owner, "-o", "jsonpath={.metadata.uid}"])
        .await?;
    site.apply(&claim(name, owner, uid.trim())).await.map(drop)
}

fn claim(name: &str, owner: &str, uid: &str) -> String {
    format!(
        "
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {name}
  namespace: {NAME}
  ownerReferences: [{{apiVersion: example.de/v1, kind: Sammlung, name: {owner}, uid: {uid}, controller: true}}]
spec: {{accessModes: [ReadWriteOnce], storageClassName: none, resources: {{requests: {{storage: 1Mi}}}}}}
"
    )
}

/// A StatefulSet that deletes its claims, a custom object, a volume that is mounted twice, and an
/// autoscaler in a version that its group does not prefer.
fn manifest() -> String {
    let data = container("main", &says("data-runs"));
    let data = data.replacen(
        "{name: main,",
        "{name: main, volumeMounts: [{name: akten, mountPath: /akten}],",
        1,
    );

    let web = container("main", &says("web-runs"));
    let mounts = "volumeMounts: [{name: v, mountPath: /a, subPath: a}, {name: v, mountPath: /b, subPath: b}]";
    let requests = "resources: {requests: {cpu: 0.01, memory: 8Mi}}";
    let limit = "env: [{name: MEMORY, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: '1'}}}]";
    let web =
        web.replacen("{name: main,", &format!("{{name: main, {mounts}, {requests}, {limit},"), 1);

    format!(
        "
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {{name: sammlungen.example.de}}
spec:
  group: example.de
  scope: Namespaced
  names: {{kind: Sammlung, plural: sammlungen, singular: sammlung}}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {{openAPIV3Schema: {{type: object, x-kubernetes-preserve-unknown-fields: true}}}}
---
apiVersion: example.de/v1
kind: Sammlung
metadata: {{name: eins}}
spec: {{storage: {{size: 1Mi}}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: db}}
spec:
  serviceName: db
  persistentVolumeClaimRetentionPolicy: {{whenDeleted: Delete, whenScaled: Retain}}
  selector: {{matchLabels: {{app: db}}}}
  template:
    metadata: {{labels: {{app: db}}}}
    spec: {{terminationGracePeriodSeconds: 2, containers: [{data}]}}
  volumeClaimTemplates:
  - metadata: {{name: akten}}
    spec: {{accessModes: [ReadWriteOnce], storageClassName: akten, resources: {{requests: {{storage: 1Mi}}}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec: {{terminationGracePeriodSeconds: 2, containers: [{web}], volumes: [{{name: v, emptyDir: {{}}}}]}}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {{name: web}}
spec: {{maxReplicas: 2, minReplicas: 1, targetCPUUtilizationPercentage: 80, scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}}}
"
    )
}
