//! Persistent volumes, which are directories of the site.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::Layout;

/// Storage class of a site's volumes, and default for claims.
const CLASS: &str = "testbed";

/// The pod with which the controller manager empties a released volume. It fills in the volume's
/// path.
pub(super) const RECYCLER: &str = "\
apiVersion: v1
kind: Pod
metadata: {name: recycler, namespace: default}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  volumes: [{name: volume, hostPath: {path: /nowhere}}]
  containers:
  - name: recycler
    image: verbund.de/testbed/busybox:1
    imagePullPolicy: Never
    command: [find, /volume, -mindepth, '1', -maxdepth, '1', -exec, rm, -rf, '{}', +]
    volumeMounts: [{name: volume, mountPath: /volume}]
";

/// Creates the directories of `count` volumes, and returns the manifest that offers them. Like
/// node-local volumes elsewhere, they are bound when a pod needs them. **When a claim is deleted,
/// its volume is emptied and offered again.**
pub(crate) fn offer(layout: &Layout, count: usize, gibibytes: u32) -> Result<String> {
    let class = json!({
        "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
        "metadata": { "name": CLASS, "annotations": { "storageclass.kubernetes.io/is-default-class": "true" } },
        "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer",
    });

    let mut items = vec![class];
    for number in 1..=count {
        let directory = layout.path("volumes").join(number.to_string());
        fs::create_dir_all(&directory)
            .with_context(|| format!("making {}", directory.display()))?;
        // Containers may run as any user, and the kubelet does not change owners here.
        fs::set_permissions(&directory, Permissions::from_mode(0o777))?;
        items.push(json!({
            "apiVersion": "v1", "kind": "PersistentVolume", "metadata": { "name": format!("{CLASS}-{number}") },
            "spec": {
                "storageClassName": CLASS, "capacity": { "storage": format!("{gibibytes}Gi") },
                "accessModes": ["ReadWriteOnce", "ReadWriteMany"], "persistentVolumeReclaimPolicy": "Recycle",
                "hostPath": { "path": directory, "type": "Directory" },
            },
        }));
    }

    let list: Value = json!({ "apiVersion": "v1", "kind": "List", "items": items });
    Ok(list.to_string())
}
