//! Finds workloads that no longer fit on their standby.

use verbund_client::Client;
use verbund_machine::planner::Report;
use verbund_model::WorkloadName;
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::CopyRole;
use verbund_texts::t;

use crate::workloads::why;

/// Returns a warning for each workload that could not start on its standby, for example because it
/// has grown. Each check costs a plan, so it checks only the first workloads. Also describes the
/// first failed read.
pub async fn unfit_standbys(
    client: &Client,
    workloads: impl IntoIterator<Item = WorkloadName>,
) -> Vec<String> {
    const CHECKED: usize = 20;
    let workloads: Vec<WorkloadName> = workloads.into_iter().take(CHECKED).collect();
    let reports = futures::future::join_all(workloads.iter().map(|one| client.why(one))).await;
    let unfit = reports.iter().flatten().filter_map(|report| unfit_standby(&report.value));
    let failure = reports.iter().find_map(|report| report.as_ref().err());
    unfit.chain(failure.map(crate::unread::text)).collect()
}

fn unfit_standby(report: &Report) -> Option<String> {
    let standby = report.clusters.iter().find(|one| one.holds == Some(CopyRole::Standby))?;
    let reasons: Vec<String> =
        why::failed(standby).map(|one| verbund_errors::phrase(&one.to_phrase())).collect();
    let (workload, cluster) = (report.workload.to_string(), standby.cluster.to_string());
    (!reasons.is_empty()).then(|| {
        t!("standby-outgrown", workload = workload, cluster = cluster, reasons = reasons.join(" "))
    })
}
