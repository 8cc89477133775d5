//! `verbund why`: shows for each cluster the rules that are not met, with the value found, the
//! value required, and the standard behind the rule.

use clap::Args;
use serde_json::{Value, json};
use verbund_agent_core::claims;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_errors::phrase;
use verbund_machine::planner::{ClusterReport, Reason, Report};
use verbund_model::phrase::ToPhrase as _;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::resource;
use verbund_operations::workloads::secret::lacking;
use verbund_operations::workloads::why::failed;
use verbund_operations::workloads::{database, placing, volumes};
use verbund_texts::{both, t};
use verbund_view::{Paint, Table, Tone};

use crate::app::App;

/// `why`
#[derive(Args, Clone)]
pub struct Why {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
}

pub async fn run(app: &App, why: Why) -> Result<Exit, Failure> {
    let client = app.client()?;
    let read = client.why(&why.workload).await?;
    let mut report = read.value;
    if let Some(cluster) = &why.cluster {
        report.clusters.retain(|one| one.cluster == *cluster);
        if report.clusters.is_empty() {
            return Err(resource::none(verbund_model::view::Kind::Cluster, cluster.as_str()));
        }
    }
    let workload = placing::PlacedWorkload::read_opened(&client, &why.workload).await?.workload;
    let volumes = claims::staying(&workload.spec);
    let value = json!({ "index": read.index, "report": report, "reasons": reasons(&report), "volumesThatStay": volumes });
    let advice = lacking::advice(&*client, &report).await;
    let advice: Vec<String> = advice.iter().map(|line| format!("\n{line}\n")).collect();
    app.output.value(&value, || {
        screen(&report, app.output.paint()) + &advice.concat() + &volumes::note(&workload)
    })?;
    let somewhere = report.clusters.iter().any(|one| one.fits() || one.holds.is_some());
    Ok(if somewhere { Exit::Ok } else { Exit::NotPlaceable })
}

/// Returns each failed rule in both languages, for programs that show it to their users.
fn reasons(report: &Report) -> Vec<Value> {
    let one = |cluster: &ClusterReport, reason: &Reason| {
        json!({
            "cluster": cluster.cluster, "site": cluster.site, "rule": reason.rule(), "standard": reason.standard(),
            "found": both(|| phrase(&reason.found())),
            "wanted": both(|| phrase(&reason.wanted())),
            "text": both(|| phrase(&reason.to_phrase())),
        })
    };
    report
        .clusters
        .iter()
        .flat_map(|cluster| failed(cluster).map(move |reason| one(cluster, reason)))
        .collect()
}

/// Lists the clusters, each with the rules that are not met.
pub fn screen(report: &Report, paint: Paint) -> String {
    let role = placing::role(report.sought);
    let mut text = t!("why-sought", workload = report.workload.to_string(), role = role) + "\n";
    if report.clusters.is_empty() {
        return text + &t!("why-no-cluster") + "\n";
    }

    for cluster in &report.clusters {
        let holds =
            cluster.holds.map(placing::role).map(|role| format!(" [{role}]")).unwrap_or_default();
        let name = format!("{} ({}){holds}", cluster.cluster, cluster.site);
        let count = failed(cluster).count();
        let verdict = match cluster.score {
            _ if count > 0 => paint.paint(Tone::Bad, &t!("why-fails", count = count)),
            Some(score) => paint.paint(Tone::Good, &t!("why-fits-score", score = score.total)),
            None => paint.paint(Tone::Good, &t!("why-fits")),
        };
        text += &format!("\n{}: {verdict}\n", paint.paint(Tone::Strong, &name));
        if count == 0 {
            continue;
        }

        let mut table = Table::new(vec![
            t!("column-standard"),
            t!("column-found"),
            t!("column-wanted"),
            t!("column-reason"),
        ]);
        for reason in failed(cluster) {
            let (found, wanted, text) = (reason.found(), reason.wanted(), reason.to_phrase());
            table.row(vec![
                reason.standard().to_owned(),
                phrase(&found),
                phrase(&wanted),
                phrase(&text),
            ]);
        }
        for row in table.render().lines() {
            text += &format!("  {row}\n");
        }
    }

    if let Some(missing) = database::missing_operator(report) {
        text += &format!("\n{missing}\n");
    }
    text
}
