//! The real `kustomize`, `kubectl` and `helm`, a real registry, and the image for jobs.

use std::process::Command;

use anyhow::{Result, ensure};
use verbund_kit::{Ports, Process, until_blocking};
use verbund_testbed::WAIT_TIMEOUT;

use super::Trial;
use crate::tree;

const CHART: &str = r#"
mkdir -p akten/templates
printf 'apiVersion: v2\nname: akten\nversion: 1.2.3\n' > akten/Chart.yaml
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}"}, data: {{ toJson .Values.data }} }' > akten/templates/map.yaml
echo 'data: {a: eins, b: eins, c: eins}' > all.yaml
echo 'data: {b: zwei, c: zwei}' > production.yaml
helm package akten
"#;

pub fn check(trial: &Trial) -> Result<()> {
    kustomize(trial)?;
    registry(trial)?;
    job_image(trial)
}

/// Naming the Kustomization, with either program, equals naming its output.
fn kustomize(trial: &Trial) -> Result<()> {
    let render = |before: &str| {
        trial.run(&trial.repository, &format!("{before} verbund plan --render -R -f . --org a1"))
    };

    let direct = render("")?;
    let only_kubectl = "mkdir -p ../bin && ln -sf \"$(command -v kubectl)\" \"$(command -v verbund)\" ../bin && PATH=$PWD/../bin";
    ensure!(direct.contains("STAGE") && render(only_kubectl)? == direct, "{direct}");

    let script = "mkdir ../rendered && kubectl kustomize overlays/production > ../rendered/rendered.yaml
        sed 's|../overlays/production|rendered.yaml|' verbund/kfz.yaml > ../rendered/kfz.yaml && cd ../rendered &&";
    ensure!(render(script)? == direct);
    println!("kustomize, kubectl and their saved output give the same workload");
    Ok(())
}

fn registry(trial: &Trial) -> Result<()> {
    let (folder, address) = (tempfile::tempdir()?, format!("127.0.0.1:{}", Ports::free()?));
    let file = folder.path().join("registry.yml");
    let storage =
        format!("{{filesystem: {{rootdirectory: {}}}}}", folder.path().join("data").display());
    std::fs::write(
        &file,
        format!("version: 0.1\nstorage: {storage}\nhttp: {{addr: '{address}'}}\n"),
    )?;
    let log = folder.path().join("log");
    let _registry =
        Process::spawn("registry", Command::new("docker-registry").arg("serve").arg(&file), &log)?;

    trial.run(folder.path(), CHART)?;
    let push = format!("helm push akten-1.2.3.tgz oci://{address}/charts --plain-http");
    until_blocking("the registry", WAIT_TIMEOUT, || trial.run(folder.path(), &push))?;

    let example = std::fs::read_to_string(trial.repository.join("verbund/kfz.yaml"))?;
    let render = |chart: &str| {
        let values =
            "releaseName: alt, valueFiles: [all.yaml, production.yaml], values: {data: {c: drei}}";
        let document = example.replace(
            "manifestFiles: [../overlays/production]",
            &format!("chart: {{{chart}, {values}}}"),
        );
        std::fs::write(folder.path().join("kfz.yaml"), document)?;
        trial.run(folder.path(), "verbund plan --render -f kfz.yaml --org a1")
    };

    let pulled = render(&format!("path: 'oci://{address}/charts/akten', version: 1.2.3"))?;
    let wanted = ["a: eins", "b: zwei", "c: drei", "name: alt"];
    ensure!(wanted.iter().all(|line| pulled.contains(line)), "{pulled}");
    ensure!(render("path: akten-1.2.3.tgz")? == pulled);
    ensure!(render(&format!("path: 'oci://{address}/charts/akten', version: 9.9.9")).is_err());
    println!("a chart from a registry gives the same workload as its file, with values in order");
    Ok(())
}

fn job_image(trial: &Trial) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let script = format!(
        r#"mkdir layout && tar -xf "$(VERBUND=$(command -v verbund) {} --job . "$(command -v kustomize)")" -C layout
        umoci unpack --image "layout:$(verbund --version | cut -d' ' -f2)" image
        mkdir -p image/rootfs/dev && touch image/rootfs/dev/null
        cp -r {} image/rootfs/tmp/kfz
        mount --bind /dev/null image/rootfs/dev/null
        env -i "$(command -v chroot)" --userspec=65532:65532 image/rootfs /bin/sh -c 'PATH=/usr/bin:/bin; export PATH; verbund plan --render -f /tmp/kfz/verbund --org a1'"#,
        tree::path("deploy/image/build").display(),
        trial.repository.display()
    );

    // The SBOM needs cargo, and so this process's own environment.
    let mut command = Command::new("unshare");
    command
        .args(["--mount", "sh", "-ec", &script])
        .current_dir(folder.path())
        .env("PATH", &trial.path);
    let rendered = verbund_testbed::run(&mut command)?;
    ensure!(rendered.contains("STAGE"), "{rendered}");
    println!("the image for jobs renders the example");
    Ok(())
}
