//! Prepares a cluster for Verbund's agent, as its operator would.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::until_async;
use verbund_testbed::{Image, ImageFile, Site, Testbed, WAIT_TIMEOUT, run};

use crate::tree::script;

/// Image with the guard.
pub(crate) const GUARD_IMAGE: &str = "verbund.de/testbed/guard:1";
/// Path of the guard in that image.
const GUARD_PATH: &str = "/usr/bin/verbund-guard";
/// Path of the program that copies volumes.
const FILES_PATH: &str = "/usr/bin/verbund-files";
/// Manifests that are applied, the same files as in the manual.
const DEPLOYED: [&str; 2] = [
    include_str!("../../../deploy/kubernetes/rbac.yaml"),
    include_str!("../../../deploy/kubernetes/admission.yaml"),
];
/// A guard without any effect: it copies itself like the real one, but then only runs the program.
const WITHOUT: &str = "#!/bin/sh\nif [ \"$1\" = copy ]; then exec cp \"$0\" \"$2\"; fi\n\
                       if [ \"$1\" = wait ]; then trap 'exit 0' TERM; sleep 999999 & wait; exit 0; fi\n\
                       while [ \"$1\" != -- ]; do shift; done\nshift\nexec \"$@\"\n";

/// Process 1 in containers of level `guard`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guards {
    /// The guard, built as for a release.
    Real,
    /// A script that only starts the program, as a control for all tests of the guard.
    LeftOut,
}

/// Prepares a cluster for an agent: its rights, the policies that limit them, and the image with
/// the guard.
pub(crate) async fn prepare(site: &Site, guards: Guards, allows_baseline: bool) -> Result<()> {
    let consent = |allows| format!("allowsBaseline, expression: \"{allows}\"");
    for manifest in DEPLOYED {
        site.apply(&manifest.replace(&consent(false), &consent(allows_baseline))).await?;
    }
    let image = match guards {
        Guards::Real => {
            let file = tokio::task::spawn_blocking(build_guard).await??;
            Image::with_files(GUARD_IMAGE, [ImageFile::copy(&file, GUARD_PATH, 0o755)])?
        }
        Guards::LeftOut => {
            Image::with_files(GUARD_IMAGE, [ImageFile::text(GUARD_PATH, WITHOUT, 0o755)])?
                .and_busybox()?
        }
    };
    site.load(&image).await?;
    site.await_admission().await
}

/// Returns the tested `verbund-files`: `$VERBUND_FILES`, or the one beside this program.
pub(crate) fn tested_copier() -> Result<PathBuf> {
    match std::env::var_os("VERBUND_FILES") {
        Some(path) => Ok(path.into()),
        None => Ok(std::env::current_exe()?.with_file_name("verbund-files")),
    }
}

/// Returns the image with the guard, rsync, stunnel, and `copier`, a build of `verbund-files`.
pub(crate) fn image_with_copier(
    testbed: &Testbed,
    copier: &Path,
    more: Option<ImageFile>,
) -> Result<Image> {
    let stripped = testbed.directory().join("verbund-files");
    run(Command::new("strip").arg("-o").arg(&stripped).arg(copier))?;

    let mut all = rsync_and_stunnel(&script(".ci/install/files", &[])?)?;
    all.extend(ImageFile::program(&stripped, FILES_PATH)?);
    all.push(ImageFile::copy(&build_guard()?, GUARD_PATH, 0o755));
    Image::with_files(GUARD_IMAGE, all.into_iter().chain(more))
}

/// Returns rsync and stunnel with their libraries. `programs` is the directory of `.ci/install/files`.
fn rsync_and_stunnel(programs: &Path) -> Result<Vec<ImageFile>> {
    let program = |name, path| ImageFile::unpacked_program(programs, &programs.join(name), path);
    let mut files = program("usr/bin/rsync", "/usr/bin/rsync")?;
    files.extend(program("usr/bin/stunnel4", "/usr/bin/stunnel")?);

    // The C library loads this one only when a thread ends, so ldd does not list it.
    let unwinder = format!("/lib/{}-linux-gnu/libgcc_s.so.1", std::env::consts::ARCH);
    files.push(ImageFile::copy(Path::new(&unwinder), &unwinder, 0o755));
    Ok(files)
}

/// A deployment that shows whether a cluster starts containers.
const PROBE: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: probe, namespace: default}
spec:
  selector: {matchLabels: {app: probe}}
  template:
    metadata: {labels: {app: probe}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: probe, image: 'verbund.de/testbed/busybox:1', imagePullPolicy: Never, command: [sleep, '3600']}
";

/// Waits until a cluster starts containers again after its API server was down. Controllers,
/// scheduler and kubelet reconnect after pauses of up to half a minute, which would distort
/// measurements.
pub(crate) async fn recovered(site: &Site) -> Result<()> {
    until_async("the cluster takes a deployment", WAIT_TIMEOUT, || site.apply(PROBE)).await?;
    site.kubectl(&[
        "rollout",
        "status",
        "deployment/probe",
        "--namespace",
        "default",
        "--timeout",
        "2m",
    ])
    .await?;
    site.kubectl(&["delete", "deployment", "probe", "--namespace", "default", "--wait=false"])
        .await?;
    Ok(())
}

/// Builds the guard without shared libraries. Returns its path.
fn build_guard() -> Result<PathBuf> {
    script("agents/guard/static", &[])
}

/// Writes a kubeconfig that has only the rights of the agent's ServiceAccount.
pub(crate) async fn agent_kubeconfig(site: &Site, path: &Path) -> Result<()> {
    let token = ["create", "token", "agent", "--namespace", "verbund-system", "--duration", "12h"];
    let token = site.kubectl(&token).await?;
    let admin = site.kubectl(&["config", "view", "--raw", "--flatten", "-o", "json"]).await?;
    let admin: Value = serde_json::from_str(&admin)?;
    let cluster = &admin["clusters"][0]["cluster"];
    ensure!(cluster.is_object(), "the administrator's kubeconfig names no cluster");
    let file = json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "agent",
        "clusters": [{ "name": "c", "cluster": cluster }],
        "users": [{ "name": "agent", "user": { "token": token.trim() } }],
        "contexts": [{ "name": "agent", "context": { "cluster": "c", "user": "agent" } }],
    });
    std::fs::write(path, file.to_string()).with_context(|| format!("writing {}", path.display()))
}
