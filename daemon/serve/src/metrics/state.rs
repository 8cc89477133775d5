//! Metrics of clusters, workloads and pending decisions in the replicated state. They show which
//! clusters do not report.

use std::collections::BTreeMap;

use verbund_api::Status;
use verbund_api::silence::lacks_lease;
use verbund_machine::planner::EXCEPTION_APPROVALS;
use verbund_machine::{Held, State};
use verbund_model::resource::{
    Access, ChangeKind, CopyPhase, CopyRole, EvidenceSubject, Incident, Lag, Millis, PlacedCopy,
    Placement,
};
use verbund_model::{ClusterName, OrgName, WorkloadName};

use super::alerts::Series;
use crate::prometheus::{Labels, Page};

pub fn metrics(page: &mut Page, state: &State, status: &Status) {
    clusters(page, state, status);
    workloads(page, state, status);
    databases(page, state, status);
    files(page, state, status);
    awaited(page, state, status.now);

    page.gauges(
        "verbund_evidence_expiry_timestamp_seconds",
        "Unix time at which evidence about members expires; workloads that require it then move away. The site's \
         Plattformbetreiber must apply new evidence before: verbund apply. Evidence that nodes renew is left out.",
        state.evidence().filter(|held| !held.value.kind.is_measured()).filter_map(|held| {
            let evidence = &held.value;
            let (site, subject) = match &evidence.subject {
                EvidenceSubject::Site(site) => (site, site.to_string()),
                EvidenceSubject::Cluster(cluster) => (&state.cluster(cluster)?.value.site, cluster.to_string()),
            };
            state.site(site).filter(|site| site.value.standing.is_member())?;
            Some((vec![("evidence", evidence.name.to_string()), ("subject", subject)], evidence.valid_until / 1000))
        }),
    );
}

/// Returns true if the cluster does not report.
fn is_silent(state: &State, status: &Status, cluster: &ClusterName) -> bool {
    let closed = state.lease(cluster).filter(|lease| !lease.value.open).map(|lease| lease.changed);
    state
        .cluster(cluster)
        .is_some_and(|held| status.silence_of_cluster(&held.value, closed).is_some())
}

fn clusters(page: &mut Page, state: &State, status: &Status) {
    let (mut ready, mut leased, mut measured) = (Vec::new(), Vec::new(), Vec::new());
    let (without_lease, mut missing) = (status.without_lease(), Vec::new());
    for held in state.clusters() {
        let cluster = &held.value;
        if !state.site(&cluster.site).is_some_and(|site| site.value.standing.is_member()) {
            continue;
        }
        let labels =
            vec![("cluster", cluster.name.to_string()), ("site", cluster.site.to_string())];
        let seen = cluster.observation.as_ref();
        let is_ready =
            seen.is_some_and(|seen| seen.ready) && !is_silent(state, status, &cluster.name);
        ready.push((labels.clone(), is_ready));
        measured.push((labels.clone(), seen.map_or(0, |seen| seen.measured / 1000)));
        missing.push((labels.clone(), without_lease.contains(&cluster.name)));
        leased.push((labels, state.lease(&cluster.name).is_some_and(|lease| lease.value.open)));
    }

    page.gauges(
        "verbund_cluster_ready",
        "1 if the cluster can run pods, as its agent reports. 0: its API server or its nodes have failed, or its agent \
         does not report; verbund describe cluster shows which.",
        ready,
    );
    page.gauges(
        "verbund_cluster_measured_timestamp_seconds",
        "Unix time of the last report of the cluster's agent; 0: never. If it is older than ten minutes, the agent is \
         not running, or cannot reach its site's daemon (listen.agents).",
        measured,
    );
    page.gauges(
        "verbund_cluster_lease_open",
        "1 if the log grants the cluster a lease for exclusive workloads. 0: its agent did not renew the lease in \
         time, or never started; start the agent, and it gets the lease again.",
        leased,
    );
    page.gauges(
        "verbund_cluster_lease_missing",
        "1 if the cluster has exclusive workloads but holds no lease, even if its lease is open. These workloads must \
         stop there. verbund status names them, and says what to do.",
        missing,
    );
}

/// Returns the status of a workload. `is_silent` returns true for clusters that do not report.
fn standing(
    placement: Option<&Placement>,
    is_silent: impl Fn(&ClusterName) -> bool,
) -> &'static str {
    let Some(placement) = placement else { return "nowhere" };
    let mut active =
        placement.copies.iter().filter(|copy| copy.role == CopyRole::Active).peekable();
    match (active.peek().is_some(), placement.waiting.is_some()) {
        (false, _) => "nowhere",
        _ if active.clone().any(|copy| matches!(copy.phase, CopyPhase::Failed { .. })) => "failed",
        (true, true) => "waiting",
        (true, false) if active.all(|copy| is_silent(&copy.cluster)) => "unknown",
        (true, false) => "placed",
    }
}

fn workloads(page: &mut Page, state: &State, status: &Status) {
    let mut counts: BTreeMap<&str, u64> =
        ["placed", "waiting", "failed", "unknown", "nowhere"].map(|name| (name, 0)).into();
    let (without_lease, mut unwell) = (status.without_lease(), Series::default());
    for held in state.workloads().filter(|held| !held.value.deleting) {
        let placement = state.placement(&held.value.name).map(|held| &held.value);
        let mut copies = placement.into_iter().flat_map(|placement| &placement.copies);
        let name = match standing(placement, |cluster| is_silent(state, status, cluster)) {
            "placed" | "waiting" if copies.any(|copy| lacks_lease(copy, &without_lease)) => {
                "failed"
            }
            name => name,
        };
        *counts.entry(name).or_default() += 1;
        if !["placed", "nowhere"].contains(&name) && may_name(state, status, &held.value.name) {
            unwell.add(&held.value, ("state", name), Labels::new());
        }
    }

    page.gauges(
        "verbund_workloads",
        "Number of workloads by status. nowhere: no cluster is suitable. failed: a copy does not start, or has no \
         lease. unknown: the clusters where it runs do not report. waiting: it runs, but a copy is missing or should \
         run elsewhere. verbund why NAME shows what is missing, verbund logs NAME the output of its copies.",
        counts.into_iter().map(|(name, count)| (vec![("state", name.to_owned())], count)),
    );
    page.gauges(
        "verbund_workload_unwell",
        "1 for each workload whose status is waiting, failed or unknown. Beyond 100 for one organisation and status, a \
         series without a workload counts the rest. verbund why NAME shows what is missing.",
        unwell.values(),
    );
}

/// Returns true if the metrics may name a workload. Everybody at the port reads them, so with
/// `need-to-know` the workload must be this site's, run here, or have an open incident.
fn may_name(state: &State, status: &Status, workload: &WorkloadName) -> bool {
    let own = state.site(&status.site).map(|site| &site.value.organisation);
    let mut copies = state.placement(workload).into_iter().flat_map(|held| &held.value.copies);
    let is_here = |copy: &PlacedCopy| {
        state.cluster(&copy.cluster).is_some_and(|cluster| cluster.value.site == status.site)
    };

    state.access() == Access::Open
        || state.last_owner(workload) == own
        || copies.any(is_here)
        || state.has_open_incident(workload)
}

/// Returns the labels for a workload and the organisation that runs it.
fn labels(state: &State, workload: &WorkloadName) -> Labels {
    let owner = state.workload(workload).map(|held| held.value.organisation.to_string());
    vec![("workload", workload.to_string()), ("organisation", owner.unwrap_or_default())]
}

fn databases(page: &mut Page, state: &State, status: &Status) {
    let now = status.now;
    let checks =
        state.database_checks().filter(|held| may_name(state, status, &held.value.workload));
    let lags = checks.filter_map(|held| {
        let complete_until = match held.value.lag? {
            Lag::Small => now,
            Lag::Since(time) => time,
            Lag::Unknown => held.changed,
        };
        Some((labels(state, &held.value.workload), now.saturating_sub(complete_until) / 1_000))
    });

    page.gauges(
        "verbund_database_lag_seconds",
        "How far the standby of a database is behind, as its agent has reported. 0 while it keeps up within 5 s. If the \
         agent does not know the lag, it is at least this large. verbund describe standby NAME shows more.",
        lags,
    );
}

fn files(page: &mut Page, state: &State, status: &Status) {
    let copies =
        state.data_copies().map(|held| &held.value).filter(|copy| !copy.volumes.is_empty());
    let values = copies.filter(|copy| may_name(state, status, &copy.workload)).map(|copy| {
        // Only the standby's agent reports that its copy has left the `rpo`.
        let standby = copy.standby.as_ref().filter(|standby| !is_silent(state, status, standby));
        let is_within_rpo = standby.is_some_and(|standby| copy.files_at(standby).is_within_rpo());
        (labels(state, &copy.workload), u64::from(is_within_rpo))
    });

    page.gauges(
        "verbund_files_within_rpo",
        "1 if the standby has a copy of data.volumes and data.snapshots that is within the workload's rpo. 0 if the copy \
         is older or incomplete, or if no standby reports. verbund describe standby NAME shows the cause.",
        values,
    );
}

fn awaited(page: &mut Page, state: &State, now: Millis) {
    let member = |name: &OrgName| {
        state.organisation(name).is_some_and(|held| held.value.standing.is_member())
    };
    let admissions = state.admissions().filter(|held| {
        let asked = &held.value;
        asked.admitted.is_none()
            && asked.refused.is_none()
            && state.site(&asked.request.site).is_none()
    });
    let version = state.federation().value.coordinators.version;
    let proposals = state
        .proposals()
        .filter(|held| !held.value.done && held.value.coordinator_set_version == version);
    let exceptions = state.exceptions().map(|held| &held.value);
    let exceptions =
        exceptions.filter(|one| one.approvals.len() < EXCEPTION_APPROVALS && one.until > now);
    let open = |held: &&Held<Incident>| !held.value.resolved && member(&held.value.organisation);
    let decisions = state.incidents().filter(open).filter(|held| held.value.awaits.is_some());
    let reviews = state.changes().filter(|held| {
        let change = &held.value;
        change.kind == ChangeKind::Emergency && !change.closed && member(&change.organisation)
    });

    let counts = [
        ("admission", admissions.count()),
        ("proposal", proposals.count()),
        ("exception", exceptions.count()),
        ("failover", decisions.count()),
        ("review", reviews.count()),
    ];

    page.gauges(
        "verbund_awaited",
        "Decisions that are pending, by kind. failover: a workload is down until somebody decides (verbund failover \
         NAME). admission, proposal, exception: coordinators must approve (verbund status shows the commands). review: \
         somebody must review an emergency change (verbund close change).",
        counts.map(|(what, count)| (vec![("for", what.to_owned())], count)),
    );
    page.gauge(
        "verbund_incidents_open",
        "Open incidents: a cluster with workloads is impaired or does not report, or its site is lost. verbund get \
         incidents --open lists them; they close automatically when the cause is gone.",
        state.incidents().filter(open).count(),
    );
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn workload_status_depends_on_its_copies() {
        let placement = |waiting: &str, phases: &[serde_json::Value]| -> Placement {
            let copy = |phase| json!({ "cluster": "nord-1", "role": "active", "epoch": 1, "generation": 0, "since": 1, "phase": phase });
            let copies: Vec<_> = phases.iter().map(copy).collect();
            let waiting = if waiting.is_empty() { json!(null) } else { json!(waiting) };
            let placement = json!({ "workload": "kfz", "epoch": 1, "copies": copies, "waiting": waiting, "target": null,
                "cause": "applied", "home": null, "change": "chg-1" });
            serde_json::from_value(placement).unwrap()
        };
        let failed = json!({ "failed": { "reason": "no image" } });
        let stands = |waiting, phases: &[serde_json::Value]| {
            standing(Some(&placement(waiting, phases)), |_| false)
        };
        assert_eq!(stands("", &[json!("ready")]), "placed");
        assert_eq!(stands("turn", &[json!("ready")]), "waiting");
        assert_eq!(stands("", &[json!("ready"), failed]), "failed");
        assert_eq!(stands("notPlaceable", &[]), "nowhere");
        assert_eq!(standing(None, |_| false), "nowhere");
        assert_eq!(standing(Some(&placement("", &[json!("ready")])), |_| true), "unknown");
    }
}
