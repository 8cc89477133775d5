//! Outages that have lasted longer than their workload's RTO.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::resource::{Millis, Outage};
use verbund_model::view::Kind;
use verbund_texts::{duration, local, t};

use super::StatusIssue;
use super::causes::merged;
use crate::audit::outage::{GoalResult, Report, command};
use crate::cache::lists::Lists;
use crate::members::former::Former;

/// Leaves out copies that are only not ready, because some of their pods may answer.
pub(super) async fn issues(
    lists: &impl Lists,
    former: &Former,
    now: Millis,
) -> Result<Vec<StatusIssue>, Failure> {
    let lasts = |outage: &Outage| {
        outage.ended.is_none()
            && !outage.cause.is_about_pods()
            && !former.organisations.contains(&outage.organisation)
    };
    let open = lists.selected(Kind::Outage, "status.ended=null", lasts).await?;

    let reports = open.into_iter().map(|outage| Report::new(Arc::unwrap_or_clone(outage), now));
    let issue = |Report { outage, .. }: Report| {
        let text = t!(
            "outage-beyond-rto",
            workload = outage.workload.as_str(),
            since = local(outage.began),
            rto = duration(Millis::from(outage.rto) * 1_000),
            command = command(&outage.workload, None)
        );
        ((), StatusIssue::warning(text).about(Kind::Workload, &outage.workload))
    };
    Ok(merged(reports.filter(|report| report.rto_result == GoalResult::Missed).map(issue)))
}
