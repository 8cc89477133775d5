//! Runs whole federations from end to end: the long tests, the failover benchmark and the demo on
//! real clusters, and the screenshots.

mod agent_chart;
mod applications;
mod charts;
mod data;
mod demo;
mod exclusion;
mod failover;
mod fencing;
mod manual;
mod nodes;
mod outages;
mod pilot;
mod pipeline;
mod restarts;
mod rules;
mod screenshots;
mod setup;
mod sign_in;
mod update;

use std::process::ExitCode;

use anyhow::Result;
use clap::Parser;
use futures::FutureExt as _;
use verbund_kit::bench::ended;
use verbund_sites::or_interrupted;
use verbund_testbed::demand_root;

const NAME: &str = "verbund-e2e";

/// Runs whole federations from end to end.
#[derive(Parser)]
#[command(name = NAME)]
enum Scenario {
    Data(data::Options),
    Applications(applications::Options),
    Exclusion(exclusion::Options),
    Fencing(fencing::Options),
    Nodes(nodes::Options),
    Outages(outages::Options),
    Pipeline(pipeline::Options),
    Restarts(restarts::Options),
    Rules(rules::Options),
    Update(update::Options),
    Charts(charts::Options),
    AgentChart(agent_chart::Options),
    Manual(manual::Options),
    Pilot(pilot::Options),
    Failover(failover::Options),
    Demo(demo::Options),
    Screenshots(screenshots::Options),
    SignIn(sign_in::Options),
}

#[tokio::main]
async fn main() -> ExitCode {
    ended(NAME, run(&Scenario::parse()).await)
}

async fn run(scenario: &Scenario) -> Result<()> {
    let needs_root = !matches!(
        scenario,
        Scenario::Update(_) | Scenario::Manual(_) | Scenario::Screenshots(_) | Scenario::SignIn(_)
    );
    if needs_root {
        demand_root()?;
    }

    let work = match scenario {
        Scenario::Data(options) => data::run(options).boxed_local(),
        Scenario::Applications(options) => applications::run(options).boxed_local(),
        Scenario::Exclusion(options) => exclusion::run(options).boxed_local(),
        Scenario::Fencing(options) => fencing::run(options).boxed_local(),
        Scenario::Nodes(options) => nodes::run(options).boxed_local(),
        Scenario::Outages(options) => outages::run(options).boxed_local(),
        Scenario::Pipeline(options) => pipeline::run(options).boxed_local(),
        Scenario::Restarts(options) => restarts::run(options).boxed_local(),
        Scenario::Rules(options) => rules::run(options).boxed_local(),
        Scenario::Update(options) => update::run(options).boxed_local(),
        Scenario::Charts(options) => charts::run(options).boxed_local(),
        Scenario::AgentChart(options) => agent_chart::run(options).boxed_local(),
        Scenario::Manual(options) => manual::run(options).boxed_local(),
        Scenario::Pilot(options) => pilot::run(options).boxed_local(),
        Scenario::Failover(options) => failover::run(options).boxed_local(),
        Scenario::Screenshots(options) => screenshots::run(options.clone()).boxed_local(),
        Scenario::SignIn(options) => sign_in::run(options).boxed_local(),
        // Ctrl-C is the normal end of the demo.
        Scenario::Demo(options) => return demo::run(options).await,
    };
    or_interrupted(work).await
}
