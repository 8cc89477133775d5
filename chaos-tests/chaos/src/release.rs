//! Releases that go to one cluster after the other, while faults hit.

use anyhow::{Result, ensure};
use serde_json::json;
use verbund_testbed::Process;

use crate::desk::OWNER;
use crate::world::World;

/// The workload with two copies.
const WORKLOAD: &str = "parallel-2";

/// A job that may still run.
pub struct Release {
    job: Process,
    line: String,
}

/// Starts a job with a new version, whose pods take some seconds to start. An earlier job is killed.
pub fn begin(world: &mut World) -> Result<()> {
    world.release = None;
    let (desk, at) = (&world.desk, world.any_node()?);

    let mut document = desk.json(OWNER, at, &format!("get workload {WORKLOAD}"))?;
    let script = format!(
        "start={}",
        2_000 + document["metadata"]["resourceVersion"].as_u64().unwrap_or(0) % 997
    );
    document["spec"]["manifests"][0]["spec"]["template"]["metadata"]["annotations"] =
        json!({ "verbund.de/simulate": script });
    (document["metadata"], document["spec"]["hold"]) = (json!({ "name": WORKLOAD }), json!([]));

    let line = format!(
        "apply -f {} --one-by-one --wait=60s",
        desk.file("release.json", &document.to_string())?
    );
    let context = desk.context(OWNER, at)?;
    let arguments: Vec<&str> = ["--context", &context].into_iter().chain(line.split(' ')).collect();
    let job = Process::spawn(
        "release",
        &mut desk.cli.command(&arguments),
        &desk.cli.path("release.log"),
    )?;

    world.release = Some(Release { job, line });
    Ok(())
}

/// Kills the job, if there is one. Fails unless the next job completes its release.
pub fn complete(world: &mut World) -> Result<()> {
    let Some(Release { job, line }) = world.release.take() else { return Ok(()) };
    drop(job);

    let (desk, at) = (&world.desk, world.any_node()?);
    desk.insist(OWNER, at, &line)?;
    let hold = desk.json(OWNER, at, &format!("get workload {WORKLOAD}"))?["spec"]["hold"].take();
    ensure!(hold.is_null(), "{WORKLOAD} is still held at {hold}");
    Ok(())
}
