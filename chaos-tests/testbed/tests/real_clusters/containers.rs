//! Containers run in the clusters.

use std::path::Path;
use std::time::Instant;

use anyhow::{Context as _, Result, bail, ensure};
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{Namespace, Pod};
use kube::Api;
use serde_json::Value;
use verbund_testbed::{Image, ImageFile, Site, until};

/// Returns a Deployment `name` whose containers run `script` in a shell.
pub fn deployment(name: &str, replicas: u32, script: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, namespace: default}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
      - name: main
        image: verbund.de/testbed/busybox:1
        imagePullPolicy: Never
        command: [sh, -c, \"trap 'exit 0' TERM; {script}\"]
"
    )
}

/// Waits until all replicas of a Deployment are available.
pub async fn is_available(site: &Site, name: &str) -> Result<()> {
    let deployments = Api::<Deployment>::namespaced(site.client().await?, "default");
    let (_, took) = until(&format!("the Deployment {name} at {}", site.name()), || async {
        let deployment = deployments.get(name).await?;
        let wanted = deployment.spec.replicas.unwrap_or(1);
        let available = deployment.status.and_then(|status| status.available_replicas).unwrap_or(0);
        ensure!(available == wanted, "{available} of {wanted} are available");
        Ok(())
    })
    .await?;
    println!("{name} at {} available after {:.1} s", site.name(), took.as_secs_f64());
    Ok(())
}

/// Checks that two sites have separate API servers, each of its own version.
pub async fn have_separate_clusters(mitte: &Site, nord: &Site) -> Result<()> {
    let mut ids = Vec::new();
    for site in [mitte, nord] {
        let system = Api::<Namespace>::all(site.client().await?).get("kube-system").await?;
        ids.push(system.metadata.uid.context("a namespace has a uid")?);
        let nodes = site.kubectl(&["get", "nodes", "-o", "name"]).await?;
        ensure!(nodes.trim() == format!("node/{}", site.name()), "{} has {nodes}", site.name());
        let version: Value =
            serde_json::from_str(&site.kubectl(&["version", "-o", "json"]).await?)?;
        let server = &version["serverVersion"]["gitVersion"];
        ensure!(server == site.kubernetes_version(), "{} runs Kubernetes {server}", site.name());
    }
    ensure!(ids[0] != ids[1], "two sites share one cluster");
    ensure!(
        mitte.kubernetes_version() != nord.kubernetes_version(),
        "two sites run the same version"
    );
    Ok(())
}

/// Runs two containers of a Deployment, with their own addresses. Checks them by log and exec, and
/// finds their processes.
pub async fn run_a_deployment(site: &Site) -> Result<()> {
    let before = site.processes()?.len();
    site.apply(&deployment(
        "greeter",
        2,
        "echo I am $(hostname); while :; do sleep 1 & wait; done",
    ))
    .await?;
    is_available(site, "greeter").await?;
    let pods = Api::<Pod>::namespaced(site.client().await?, "default");
    let names: Vec<_> =
        pods.list(&kube::api::ListParams::default().labels("app=greeter")).await?.items;
    ensure!(names.len() == 2, "{} pods", names.len());
    let mut addresses = Vec::new();
    for pod in &names {
        let name = pod.metadata.name.as_deref().context("a pod has a name")?;
        let log = site.kubectl(&["logs", name]).await?;
        ensure!(log.trim() == format!("I am {name}"), "the log contains {log:?}");
        let hostname = site.kubectl(&["exec", name, "--", "hostname"]).await?;
        ensure!(hostname.trim() == name, "exec printed {hostname:?}");
        addresses.push(
            pod.status.as_ref().and_then(|status| status.pod_ip.clone()).context("no address")?,
        );
    }
    ensure!(addresses[0] != addresses[1], "two pods share an address");
    // Each pod has a shim, a container that holds its namespaces, the shell, and the shell's child.
    let more = site.processes()?.len() - before;
    ensure!(more >= 6, "two pods are only {more} processes");

    // Every container's environment names the API server. busybox does not support the server's
    // TLS, but the answer to plain HTTP is proof enough.
    let ask =
        r"printf 'GET / HTTP/1.0\r\n\r\n' | nc $KUBERNETES_SERVICE_HOST $KUBERNETES_SERVICE_PORT";
    let answer = site.kubectl(&["exec", "deployment/greeter", "--", "sh", "-c", ask]).await?;
    ensure!(
        answer.contains("HTTP request to an HTTPS server"),
        "the API server answered a pod with {answer:?}"
    );

    let start = Instant::now();
    site.kubectl(&["delete", "deployment", "greeter", "--wait=false"]).await?;
    until("the end of the pods", || async {
        let left =
            pods.list(&kube::api::ListParams::default().labels("app=greeter")).await?.items.len();
        if left == 0 { Ok(()) } else { bail!("{left} are left") }
    })
    .await?;
    println!("two pods gone after {:.1} s", start.elapsed().as_secs_f64());
    Ok(())
}

/// Runs a program of this machine, with its shared libraries and a file, in an image that contains
/// nothing else.
pub async fn run_a_custom_image(site: &Site) -> Result<()> {
    let mut files = ImageFile::program(Path::new("/usr/bin/sha256sum"), "/program")?;
    ensure!(files.len() > 1, "VOID: sha256sum needs no libraries");
    files.push(ImageFile::text("/data/abc", "abc", 0o444));
    let image =
        Image::with_files("verbund.de/testbed/own:1", files)?.runs(["/program", "/data/abc"]);
    site.load(&image).await?;

    let pod = "apiVersion: v1
kind: Pod
metadata: {name: own, namespace: default}
spec:
  restartPolicy: Never
  containers: [{name: main, image: 'verbund.de/testbed/own:1', imagePullPolicy: Never}]
";
    site.apply(pod).await?;

    let (log, took) = until("the log of the custom image", || async {
        let log = site.kubectl(&["logs", "own"]).await?;
        ensure!(!log.is_empty(), "the log is empty");
        Ok(log)
    })
    .await?;
    println!("a pod of a custom image has run after {:.1} s", took.as_secs_f64());
    // FIPS 180-4, the example "abc".
    ensure!(
        log.starts_with("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
        "{log}"
    );

    site.kubectl(&["delete", "pod", "own", "--wait=false"]).await.map(drop)
}
