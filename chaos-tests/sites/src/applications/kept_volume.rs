//! Opens the volumes that a former source has kept. The application runs on a copy of them, in a
//! namespace of its own and without Verbund.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::net::Ipv4Addr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use verbund_testbed::{Site, run};

use super::client::{Missing, now};
use super::trial::Trial;
use super::volume::KEPT;
use crate::operator::step;

/// The folders that stand in for claims, by claim.
type Folders = BTreeMap<String, PathBuf>;

impl Trial<'_> {
    /// Fails unless the application starts on the kept volumes of a member, and has every item that
    /// the active copy lacks.
    pub(super) async fn expect_late_items_in_kept_volumes(&self, member: usize) -> Result<()> {
        let late: Vec<u64> = self.checker.late.iter().copied().collect();
        ensure!(!late.is_empty(), "the failover has left no item behind");
        let (site, namespace) =
            (self.workload.cluster(member)?, format!("kept-{}", now().as_secs()));
        let folders = self.copy_kept_volumes(member, &namespace).await?;

        let objects = self.manifests(site).await?.into_iter();
        let objects = objects.filter_map(|object| adapted(object, &folders, site.address()));
        let mut objects: Vec<Value> = objects.collect();
        for object in &mut objects {
            object["metadata"]["namespace"] = namespace.as_str().into();
        }
        site.kubectl(&["create", "namespace", &namespace]).await?;
        site.apply(&json!({ "apiVersion": "v1", "kind": "List", "items": objects }).to_string())
            .await?;

        let read = step("the application runs on the kept volumes", async || {
            let mut missing = Missing::default();
            for batch in late.chunks(self.application.items_per_read()) {
                missing.extend(self.client.read(site.address(), batch).await?);
            }
            Ok(missing.snapshots)
        });
        let missing = read.await;

        let pods = site.kubectl(&["get", "pods", "--namespace", &namespace]).await?;
        site.kubectl(&["delete", "services", "--all", "--namespace", &namespace]).await?;
        site.kubectl(&["delete", "namespace", &namespace, "--wait=false"]).await?;

        let missing = missing.context(pods)?;
        let is_complete = |claim| missing.get(claim).is_some_and(|items| items.is_empty());
        ensure!(folders.keys().all(is_complete), "LOST: the kept volumes lack {missing:?}");
        println!("           the kept volumes have all {} late items", late.len());
        Ok(())
    }

    /// Copies the kept volume of each claim in `data.snapshots` to a new folder of the site, with the
    /// command in the manual.
    async fn copy_kept_volumes(&self, member: usize, name: &str) -> Result<Folders> {
        let site = self.workload.cluster(member)?;
        let parent = site.directory().join(name);
        fs::create_dir_all(&parent)?;

        let (kubectl, namespace) = (site.kubectl_path(), &self.workload.name);
        let shell =
            format!(r#"sh -c "{} -n {namespace} exec -i deploy/$0 -- $*""#, kubectl.display());

        let mut folders = Folders::new();
        for claim in self.workload.snapshot_claims()? {
            let copy = parent.join(&claim);
            let mut rsync = Command::new("rsync");
            rsync.env("KUBECONFIG", site.kubeconfig()).args(["-a", "--blocking-io", "-e", &shell]);
            run(rsync.arg(format!("{claim}-files:/volume/{KEPT}/")).arg(&copy))?;

            let kept: Vec<_> = fs::read_dir(&copy)?.collect::<Result<_, _>>()?;
            let [kept] = &kept[..] else {
                bail!("expected one kept volume of {claim}, found {kept:?}");
            };

            // The kubelet does not apply fsGroup to a hostPath.
            fs::set_permissions(kept.path(), Permissions::from_mode(0o777))?;
            folders.insert(claim, kept.path());
        }
        Ok(folders)
    }

    /// Returns the objects in the workload's `manifestFiles`.
    async fn manifests(&self, site: &Site) -> Result<Vec<Value>> {
        let document = fs::read_to_string(&self.file)?;
        let rest = document.split("manifestFiles").nth(1);
        let list = rest.and_then(|rest| rest.split(['[', ']']).nth(1));

        let mut objects = Vec::new();
        for name in list.context("the workload has no manifestFiles")?.split(',') {
            let path =
                self.file.with_file_name(name.trim_matches([' ', '"'])).display().to_string();
            let parse = ["create", "--dry-run=client", "--output", "json", "--filename", &path];
            let text = site.kubectl(&parse).await?;
            for object in serde_json::Deserializer::from_str(&text).into_iter::<Value>() {
                objects.push(object?);
            }
        }
        Ok(objects)
    }
}

/// Returns an object that works beside the standby, or `None` if it is not needed.
fn adapted(mut object: Value, folders: &Folders, address: Ipv4Addr) -> Option<Value> {
    match object["kind"].as_str()? {
        "PersistentVolumeClaim" | "NetworkPolicy" => return None,
        "Deployment" | "StatefulSet" => replace_claims(&mut object, folders)?,
        "Service" if object["spec"]["type"] == "NodePort" => {
            replace_node_ports(&mut object["spec"], address);
        }
        _ => {}
    }
    Some(object)
}

/// Replaces each claim by its folder, or by an empty one.
fn replace_claims(object: &mut Value, folders: &Folders) -> Option<()> {
    let volume = |name: &Value, claim: &str| match folders.get(claim) {
        Some(folder) => json!({ "name": name, "hostPath": { "path": folder } }),
        None => json!({ "name": name, "emptyDir": {} }),
    };
    let owner = object["metadata"]["name"].as_str()?.to_owned();
    let templates = object["spec"].as_object_mut()?.remove("volumeClaimTemplates");
    let pod = &mut object["spec"]["template"]["spec"];

    let mut volumes = Vec::new();
    for old in pod["volumes"].as_array().into_iter().flatten() {
        let claim = old["persistentVolumeClaim"]["claimName"].as_str();
        volumes.push(claim.map_or_else(|| old.clone(), |claim| volume(&old["name"], claim)));
    }
    for template in templates.as_ref().and_then(Value::as_array).into_iter().flatten() {
        let name = &template["metadata"]["name"];
        volumes.push(volume(name, &format!("{}-{owner}-0", name.as_str()?)));
    }
    pod["volumes"] = volumes.into();
    Some(())
}

/// Serves the node ports at an external address. The standby's Service holds the node ports
/// themselves, but kube-proxy prefers an external address.
fn replace_node_ports(spec: &mut Value, address: Ipv4Addr) {
    let mut ports = Vec::new();
    for old in spec["ports"].as_array().into_iter().flatten() {
        let target = old.get("targetPort").unwrap_or(&old["port"]);
        for port in [&old["port"], &old["nodePort"]].into_iter().filter(|port| !port.is_null()) {
            ports.push(
                json!({ "name": format!("port-{port}"), "port": port, "targetPort": target }),
            );
        }
    }
    ports.dedup();

    let (selector, addresses) = (spec["selector"].take(), [address.to_string()]);
    *spec = json!({ "selector": selector, "ports": ports, "externalIPs": addresses });
}
