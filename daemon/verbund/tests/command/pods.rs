//! The objects and pods of a workload, in the terminal and on the page. These checks are part of the
//! test in `logs`, whose workload `register` runs on `sued-1`.

use verbund_kit::{Process, Said, Signal, UserCli};

use crate::two_clusters::Page;

const WORKLOAD: &str = "/workloads/register";

fn get_pods(context: &str) -> [&str; 7] {
    ["--lang", "en", "--context", context, "get", "pods", "register"]
}

/// Adds a Deployment whose pod crashes, and finds the cause and its logs.
pub fn name_the_cause_of_a_failure(cli: &UserCli, page: &Page) {
    let healthy = std::fs::read_to_string(cli.path("register.yaml")).unwrap();
    let deployment = &healthy[healthy.find("  - apiVersion: apps/v1").unwrap()..];
    let crashes = deployment
        .replace(
            "{labels: {app: web}}",
            "{labels: {app: web}, annotations: {verbund.de/simulate: crash}}",
        )
        .replace("replicas: 2", "replicas: 1")
        .replace("web", "worker");
    std::fs::write(cli.path("crashes.yaml"), format!("{healthy}{crashes}")).unwrap();
    cli.call(&["--context", "anna", "apply", "-f", &cli.text("crashes.yaml")]).expect(0);

    let said = cli.until(&get_pods("anna"), |said| said.out.contains("CrashLoopBackOff"));
    let words = said.out.split_whitespace().collect::<Vec<_>>().join(" ");
    for wanted in [
        "Deployment/worker not ready 0/1 Pod/worker-3 CrashLoopBackOff 0/1 1 registry.example/register@sha256:000000000000…",
        "Deployment/web ready 2/2 Pod/web-1 Running 1/1 0",
        "worker-3: The container ends again and again. It last ended with exit code 1.",
    ] {
        assert!(words.contains(wanted), "no {wanted:?} in {}", said.all());
    }

    let as_json = [&get_pods("clara")[..], &["-o", "json"]].concat();
    let object = &cli.call(&as_json).expect(0).json()["copies"][0]["found"][0]["objects"][0];
    assert_eq!(object["pods"][0]["containers"][0]["exit"]["code"], 1, "{object}");
    let said = cli.call(&get_pods("dora")).expect(1);
    assert!(said.out.is_empty() && said.err.contains("user dataport.dora"), "{}", said.all());

    let logs = format!("{WORKLOAD}/output?cluster=sued-1&pod=worker-3");
    page.shows(WORKLOAD, &logs.replace('&', "&amp;"));
    let logs = page.send(&format!("GET {logs}"), "");
    assert!(logs.contains("worker-3/simulated: epoch 1: Crashed"), "{logs}");
    assert!(!logs.contains("web-1/simulated"), "{logs}");

    Page::of(cli, "dora").shows(WORKLOAD, "Your role may not see this.");
}

/// A page that waited for the agent would say that it did not answer in time.
pub fn paused_agent_does_not_block_the_page(cli: &UserCli, agent: &Process) {
    agent.id().signal(Signal::STOP).unwrap();
    let page = Page::of(cli, "bert");
    page.shows(WORKLOAD, "The agent has not answered yet.");

    agent.id().signal(Signal::CONT).unwrap();
    page.shows(WORKLOAD, "CrashLoopBackOff");
}

pub fn are_unknown(cli: &UserCli, page: &Page, on_the_page: &str) {
    let is_named = |said: &Said| said.code == 1 && said.err.contains("sued-1 (sued)");
    cli.until(&get_pods("anna"), is_named);
    page.shows(WORKLOAD, on_the_page);
}
