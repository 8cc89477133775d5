//! Commands and pages read only what they show. A link in front of the site counts their bytes.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use verbund_kit::delay::Delayed;
use verbund_kit::web::Visitor;
use verbund_kit::{Federation, Operator, Settings, Ui, Workload};
use verbund_model::Command;

use crate::site_loss::PARALLEL;

/// The manifests of `large` have more bytes, and so do the closed changes, and the closed incidents.
const LIMIT: usize = 120_000;
const TICKETS: usize = 30;
const WITH_HISTORY: [&str; 4] = ["large", "a", "b", "c"];

fn large(word: &str) -> Result<Workload> {
    let mut workload = Workload::new("large", PARALLEL)?;
    workload.spec.manifests.push(serde_json::from_value(json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": word },
        "data": { "text": "x".repeat(LIMIT) },
    }))?);
    Ok(workload)
}

async fn fill(federation: &Federation, operator: &Operator) -> Result<()> {
    let text = |name: &str| format!("ticket-{name} {}", "x".repeat(900));

    for name in WITH_HISTORY {
        let one =
            if name == "large" { large("first-map")? } else { Workload::new(name, PARALLEL)? };
        let workload = || one.name.clone();
        operator.apply(federation, 0, std::slice::from_ref(&one)).await?;

        let mut commands = Vec::new();
        for ticket in (0..TICKETS).map(|number| format!("{name}-{number}")) {
            let (description, reason) = (text(&ticket), text(&ticket));
            commands.extend([
                Command::OpenChange {
                    name: ticket.parse()?,
                    workload: workload(),
                    description,
                    covers: None,
                },
                Command::CloseChange { name: ticket.parse()?, review: String::new() },
                Command::OpenIncident {
                    name: ticket.parse()?,
                    workload: workload(),
                    reason,
                    customer: None,
                },
                Command::CloseIncident { name: ticket.parse()? },
            ]);
        }
        operator.submit(federation, 0, commands).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn clients_read_only_what_they_show() -> Result<()> {
    let mut federation = Federation::of(1, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let operator = Operator::new(&federation, "ops", 0).await?;
    fill(&federation, &operator).await?;

    let (cli, site) = (&federation.cli, &federation.sites[0]);
    let link = Delayed::open(site.admin_port, Duration::ZERO)?;
    let (address, data) =
        (format!("127.0.0.1:{}", link.port()), site.data_dir().display().to_string());
    let key = format!("file:{}", cli.text("admin-o1"));
    cli.run(&["--context", "s1", "create", "role", "admin", "softwarebetreiber", "--org", "o1"])?;
    cli.run(&[
        "context",
        "add",
        "counted",
        "--address",
        &address,
        "--data-dir",
        &data,
        "--key",
        &key,
    ])?;

    commands(&federation, &link)?;
    pages(&federation, &operator, &link).await
}

fn commands(federation: &Federation, link: &Delayed) -> Result<()> {
    let bytes = |command: &str, shown: &str| {
        link.take_bytes();
        let arguments: Vec<_> =
            ["--context", "counted"].into_iter().chain(command.split(' ')).collect();
        let said = federation.cli.say(&arguments)?.all();
        ensure!(said.contains(shown), "{command}: {said}");
        Ok(link.take_bytes())
    };

    let spec = Workload::new("new", PARALLEL)?.spec;
    let document = |number| {
        let metadata = json!({ "name": format!("new-{number}") });
        json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": metadata, "spec": spec }).to_string()
    };
    let file = federation.cli.text("new.json");
    std::fs::write(&file, (0..9).map(document).collect::<String>())?;

    for (command, shown) in [
        ("status", "s1"),
        ("get workloads", "large"),
        ("get workloads -o wide", "parallel"),
        ("get workloads -o name --org o1 --sort-by spec.rpo", "large"),
        ("get incidents --open", "incidents"),
        ("get changes --workload a", "a-29"),
        ("describe workload a", "parallel"),
        (&format!("plan --org o1 -f {file}"), "new-8"),
        (&format!("apply --org o1 -f {file}"), "created"),
    ] {
        let count = bytes(command, shown)?;
        ensure!((1..LIMIT).contains(&count), "{command} needs {count} bytes");
    }

    for control in ["get workloads -o json", "get changes", "get incidents"] {
        ensure!(bytes(control, "large")? > LIMIT, "VOID: {control} needs too few bytes");
    }
    Ok(())
}

async fn pages(federation: &Federation, operator: &Operator, link: &Delayed) -> Result<()> {
    let ui = Ui::start(&federation.cli, "counted").await?;
    let mut visitor = Visitor::of(&ui)?;
    visitor.until("/workloads", &["large"])?;
    visitor.go("/overview")?.says(&["ticket-c-"])?;
    let count = link.take_bytes();
    ensure!(count < LIMIT, "the page needs {count} bytes");

    for (path, shown) in [
        ("/search?q=a-0", "leaves out older closed entries"),
        ("/changes/a-0", "ticket-a-0"),
        ("/resources/incidents/a-0", "ticket-a-0"),
        ("/resources/changes?all=yes&q=ticket-large-9", "large-9 large"),
        ("/resources/workloads?all=yes&q=first-map", "large"),
        ("/resources/workloads/large", "first-map"),
        ("/apply?kind=workloads&name=large", "first-map"),
    ] {
        visitor.go(path)?.says(&[shown])?;
    }

    let before = visitor.go("/workloads/large")?;
    before.says(&["ticket-large-"])?;
    link.take_bytes();
    visitor.go("/workloads/large")?;
    ensure!(link.take_bytes() < LIMIT, "the page reads the same manifests again");

    // A form notices other manifests, although the watch does not send them.
    operator.apply(federation, 0, &[large("second-map")?]).await?;
    operator.apply(federation, 0, &[Workload::new("afterwards", PARALLEL)?]).await?;
    visitor.until("/workloads", &["afterwards"])?;
    visitor.submit(&before, "/delete", &[("sure", "yes")])?.says(&["resourceVersion: was"])?;
    visitor.go("/apply?kind=workloads&name=large")?.says(&["second-map"]).map(drop)
}
