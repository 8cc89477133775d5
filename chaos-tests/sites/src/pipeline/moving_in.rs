//! Runs the commands of the manual's page on moving in, against a real Argo CD and a real Helm.

use std::fs;
use std::path::Path;

use anyhow::{Result, bail, ensure};
use verbund_kit::{Process, until_blocking};
use verbund_testbed::WAIT_TIMEOUT;

use super::{COMMIT, Trial};
use crate::tree;

const APPLICATION: &str = include_str!("../../pipeline/application.yaml");
/// Prints what must stay: the claims, the Secret, the Service's address, and a file in each volume.
const KEPT: &str = r#"for what in pvc 'secret/db service/web'; do
        kubectl get $what -o 'jsonpath={range .items[*]}{.metadata.uid} {.data}{.spec.clusterIP}{"\n"}{end}' -n $NAME
    done
    for object in deployment/web statefulset/db; do kubectl exec -n $NAME $object -c main -- cat /data/born; done"#;
const PODS: &str = "kubectl get pods -n $NAME -o 'jsonpath={.items[*].metadata.uid}'";
const READY: &str = "for object in deployment/web statefulset/db; do kubectl rollout status -n $NAME $object --timeout=1m; done";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Tool {
    ArgoCd,
    Helm,
}

pub async fn check(trial: &mut Trial) -> Result<()> {
    trial.federation.cluster(1)?.offer_volumes(8, 1).await?;
    let work = trial.repository.with_file_name("argocd");
    fs::create_dir(&work)?;
    let script = format!(
        "exec {} \"$KUBECONFIG\" .",
        tree::path("chaos-tests/sites/pipeline/argocd").display()
    );
    let argo = Process::spawn("Argo CD", &mut trial.shell(&work, &script)?, &work.join("log"))?;
    until_blocking("Argo CD", WAIT_TIMEOUT, || {
        ensure!(argo.log_tail().lines().any(|line| line == "ready"), "{}", argo.log_tail());
        Ok(())
    })?;

    // It runs on afterwards, to show that it has let go.
    let moved = move_in(trial, Tool::ArgoCd, "akten", "{parallel: {copies: 1}}");
    moved.and(argo.terminate(WAIT_TIMEOUT))?;
    move_in(trial, Tool::Helm, "archiv", "{exclusive: {fence: guard}}")
}

fn move_in(trial: &mut Trial, tool: Tool, name: &str, mode: &str) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let run =
        |trial: &Trial, script: &str| trial.run(folder.path(), &format!("NAME={name}\n{script}"));
    let install = install(folder.path(), tool, name)?;
    until_blocking("the old tool", WAIT_TIMEOUT, || run(trial, &install))?;
    until_blocking("the application", WAIT_TIMEOUT, || run(trial, READY))?;
    let (kept, pods) = (run(trial, KEPT)?, run(trial, PODS)?);

    let page = fs::read_to_string(tree::path("deploy/docs/en/moving-in.md"))?;
    let page = page.replace("kfz", name).replace("dataport", trial.federation.organisation());
    let page =
        page.replace("{parallel: {copies: 1}}", mode).replace("stopBudget: 10s", "stopBudget: 1s");
    let blocks: Vec<&str> = page
        .split("```")
        .skip(1)
        .step_by(2)
        .filter_map(|block| Some(block.split_once('\n')?.1))
        .collect();
    let [of_argo, of_helm, document, label, retain, leave_argo, leave_helm, ask, apply] =
        blocks[..]
    else {
        bail!("the page has other blocks than this test knows")
    };
    let (save, leave) =
        if tool == Tool::ArgoCd { (of_argo, leave_argo) } else { (of_helm, leave_helm) };

    fs::write(folder.path().join(format!("{name}.yaml")), document)?;
    fs::copy(
        tree::path("chaos-tests/sites/pipeline/network.yaml"),
        folder.path().join("network.yaml"),
    )?;
    let plan = run(trial, &[save, label].concat())?;
    ensure!(plan.contains("+  nord-1"), "{plan}");

    // An agent that starts now finds a namespace for which the log has no workload.
    trial.federation.kill_agent(1)?;
    trial.federation.revive(1)?;
    run(trial, &[retain, leave].concat())?;
    until_blocking("the agent", WAIT_TIMEOUT, || {
        let plan = run(trial, ask)?;
        ensure!(plan.contains(" changed, "), "{plan}");
        Ok(())
    })?;
    ensure!(run(trial, PODS)? == pods, "pods have restarted before the workload was applied");

    run(trial, apply)?;
    let (after, restarted) = (run(trial, KEPT)?, run(trial, PODS)?);
    ensure!(after == kept, "before:\n{kept}\nafter:\n{after}");
    ensure!(
        !restarted.split(' ').any(|pod| pods.contains(pod)),
        "the page says that all pods restart"
    );

    let label = "kubectl get service/web -n $NAME -o 'jsonpath={.metadata.labels}'";
    ensure!(run(trial, label)?.contains("soon-removed"));
    run(trial, &format!("sed -i '/soon-removed/d' objects.yaml\n{apply}"))?;
    ensure!(!run(trial, label)?.contains("soon-removed"), "a field of the old tool has stayed");
    ensure!(run(trial, PODS)? == restarted, "pods have restarted twice");

    println!(
        "{tool:?}, {mode}: volumes, Secret and address have stayed, and the pods have restarted once"
    );
    Ok(())
}

/// Writes the application's files, and returns the script that installs it.
fn install(folder: &Path, tool: Tool, name: &str) -> Result<String> {
    let write = |path: &str, text: &str| {
        let path = folder.join(path);
        path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(path, text))
    };

    if tool == Tool::Helm {
        write("chart/Chart.yaml", "apiVersion: v2\nname: akten\nversion: 1.0.0\n")?;
        write("chart/templates/all.yaml", &APPLICATION.replace("geheim", "{{ randAlphaNum 16 }}"))?;
        return Ok("helm install $NAME chart --namespace $NAME --create-namespace".to_owned());
    }

    write("overlays/production/all.yaml", APPLICATION)?;
    write("overlays/production/kustomization.yaml", "resources: [all.yaml]\n")?;
    let application = serde_json::json!({
        "apiVersion": "argoproj.io/v1alpha1", "kind": "Application",
        "metadata": { "name": name, "namespace": "argocd", "finalizers": ["resources-finalizer.argocd.argoproj.io"] },
        "spec": {
            "project": "default",
            "source": { "repoURL": format!("file://{}", folder.display()), "path": "overlays/production", "targetRevision": "main" },
            "destination": { "server": "https://kubernetes.default.svc", "namespace": name },
            "syncPolicy": { "automated": { "prune": true, "selfHeal": true }, "syncOptions": ["CreateNamespace=true"] },
        },
    });
    write("application.json", &application.to_string())?;
    Ok(format!("[ -d .git ] || ({COMMIT})\nkubectl apply -f application.json"))
}
