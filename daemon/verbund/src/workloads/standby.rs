//! `verbund describe standby`: shows what a failover of a workload would lack.

use std::sync::Arc;

use serde_json::{Value, json};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::WorkloadName;
use verbund_model::view::Kind;
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::workloads::placing::PlacedWorkload;
use verbund_operations::workloads::silence::Silences;
use verbund_operations::workloads::standby::{
    Check, Details, Facts, Outline, Readiness, ask_name_servers, assess,
};
use verbund_texts::both;
use verbund_view::standby::table;

use crate::app::App;

pub async fn run(app: &App, name: &WorkloadName) -> Result<Exit, Failure> {
    let client = app.client()?;
    // This read waits until the site has the newest state, so the lists below are not older.
    let PlacedWorkload { workload, placement } = PlacedWorkload::read_opened(&client, name).await?;
    let outline = [Outline::of(&workload)];
    let silences = Silences::read(&*client, &client.status().await?).await?;
    let clusters = client.all_typed(Kind::Cluster).await?;
    let facts =
        Facts::read(&*client, &outline, placement.map(Arc::new), clusters, silences).await?;

    let report = client
        .why(name)
        .await
        .map(|read| read.value)
        .map_err(|failure| failure.problem().to_owned());
    let mut details = Details::read(&*client, workload, report).await?;
    if let Some(standby) = facts.standby(name) {
        details.ask_volumes(&client, &facts, &standby.cluster).await;
        let ((), replies) = tokio::join!(
            details.try_manifests(&client, &standby.cluster),
            ask_name_servers(&facts, &outline[0])
        );
        details.name_replies = Some(replies);
    }

    let readiness = assess(&facts, &outline[0], Some(&details));
    app.output.value(&value(&readiness), || {
        let rows: String = table(&readiness)
            .painted(app.output.paint())
            .lines()
            .map(|row| format!("  {row}\n"))
            .collect();
        format!("{}\n{rows}", readiness.headline())
    })?;
    Ok(readiness.exit())
}

/// Returns a check for programs.
pub fn check(check: &Check) -> Value {
    json!({ "subject": check.subject, "state": check.state, "text": both(|| check.text()) })
}

fn value(readiness: &Readiness) -> Value {
    let active =
        readiness.active.iter().map(|copy| json!({ "cluster": copy.cluster, "epoch": copy.epoch }));
    json!({
        "workload": readiness.workload, "active": active.collect::<Vec<_>>(), "standby": readiness.standby,
        "verdict": readiness.verdict(), "checks": readiness.checks.iter().map(check).collect::<Vec<_>>(),
    })
}
