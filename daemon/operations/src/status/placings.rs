//! Placements that need attention: workloads that wait, and clusters whose agents do not answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_api::Status;
use verbund_api::silence::Silence;
use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_machine::is_about_hosting;
use verbund_machine::planner::Protection;
use verbund_model::resource::{
    Cluster, CopyRole, Evidence, EvidenceReview, EvidenceSubject, Incident, Millis, Placement,
    Waiting,
};
use verbund_model::view::{Kind, Resource};
use verbund_model::{ClusterName, OrgName, SiteName};
use verbund_texts::{listed, local, millis_of, t};

use super::causes::merged;
use super::{StatusIssue, standbys};
use crate::cache::lists::Lists;
use crate::members::former::Former;
use crate::members::review::{Reviewed, find};
use crate::workloads::silence::Silences;
use crate::workloads::unconfirmed::confirmation;
use crate::workloads::{placing, silence, ticket};

/// Evidence that expires within this time should be renewed now.
const ENDING_MS: Millis = 30 * 24 * 60 * 60 * 1000;
/// A hold of this age was probably forgotten.
const HELD_MS: Millis = 60 * 60 * 1000;

/// Returns what is wrong with placements, or needs attention. Only the node's own state is read, so
/// that the status works without a leader.
pub async fn issues(lists: &impl Lists, status: &Status) -> Vec<StatusIssue> {
    let mut all = Vec::new();
    if let Err(failure) = read(lists, status, &mut all).await {
        all.push(StatusIssue::unread(&failure));
    }
    all
}

/// Adds the issues to `all`. Those before a failed read stay.
async fn read(
    lists: &impl Lists,
    status: &Status,
    all: &mut Vec<StatusIssue>,
) -> Result<(), Failure> {
    let former = Former::read_stale(lists).await?;
    let mut open = PlacementLists {
        placements: lists.all_typed(Kind::Placement).await?,
        incidents: lists.matching(Kind::Incident, ticket::OPEN_INCIDENTS).await?,
        changes: lists.matching(Kind::Change, ticket::UNREVIEWED).await?,
        clusters: lists.all_typed(Kind::Cluster).await?,
    };

    // An excluded site can have workloads that wait, too.
    let clusters = open.clusters.clone();
    let workloads =
        lists.parts(Kind::Workload, &["organisation", "hold", "sealedManifests"]).await?;
    let orphans = open.leave_out(&former, &workloads);

    all.extend(super::decisions::issues(lists, &open.placements, &clusters).await?);
    all.extend(awaited(&open.incidents));
    open.placements.retain(|placement| !is_told(placement, &open.incidents));
    let silences = Silences::of(status, &open.clusters, &lists.all(Kind::Lease).await?);
    let is_gone = |cluster: &ClusterName| {
        matches!(silences.of_cluster(cluster), Some(Silence::Lost { .. }))
            || open.clusters.iter().all(|member| member.name != *cluster)
    };
    all.extend(super::explained::take(lists, &mut open.placements, is_gone).await?);
    all.extend(of(&open.placements, &open.clusters, &silences));
    all.extend(super::outages::issues(lists, &former, status.now).await?);
    all.extend(super::pod_security::issues(&open.placements));
    all.extend(super::files::issues(lists, &open.placements, &open.clusters, &silences).await?);
    all.extend(super::bundles::issues(lists, &workloads, &open.placements, &clusters).await?);
    all.extend(standbys::issues(lists, &open.placements, open.clusters, silences).await?);
    let own = lists.own_organisation().await?;
    all.extend(unreviewed(&open.changes, own.as_ref()));
    all.extend(unwelcome(&open.incidents, own.as_ref()));

    all.extend(super::hooks::failed(&open.placements));
    all.extend(held(&workloads, verbund_client::now()));

    let reviews = lists.all(Kind::EvidenceReview).await?;
    all.extend(ending(
        &lists.all(Kind::Evidence).await?,
        &reviews,
        &former,
        verbund_client::now(),
    )?);

    if !orphans.is_empty() {
        all.push(StatusIssue::warning(t!("status-placing-orphaned", workloads = listed(orphans))));
    }
    Ok(())
}

/// Reports the organisation's workloads that a site has stopped, or no longer hosts.
fn unwelcome(incidents: &[Arc<Resource>], own: Option<&OrgName>) -> Vec<StatusIssue> {
    let all = incidents.iter().filter_map(|one| from_resource::<Incident>(one).ok());
    let all = all.filter(|one| is_about_hosting(one) && !one.resolved && one.awaits.is_none());

    let issue = |Incident { workload, reason, .. }| {
        let reason = verbund_texts::happened(&reason);
        let text = t!("status-unwelcome", workload = workload.as_str(), reason = reason);
        StatusIssue::warning(text).about(Kind::Workload, &workload)
    };
    all.filter(|one| Some(&one.organisation) == own).map(issue).collect()
}

/// Reports the workloads whose roll-out has not continued for a while.
fn held(workloads: &[Arc<Resource>], now: Millis) -> impl Iterator<Item = StatusIssue> {
    workloads.iter().filter_map(move |workload| {
        let clusters =
            listed(workload.spec["hold"].as_array()?.iter().filter_map(|one| one.as_str()));
        let since = millis_of(&workload.metadata.changed).filter(|since| since + HELD_MS <= now)?;

        let name = workload.metadata.name.as_str();
        let text = t!("status-held", workload = name, clusters = clusters, since = local(since));
        Some(StatusIssue::warning(text).about(Kind::Workload, &name))
    })
}

/// Returns the evidence of members that no longer counts, or soon expires. Workloads that require
/// it then move away.
fn ending(
    evidence: &[Arc<Resource>],
    reviews: &[Arc<Resource>],
    former: &Former,
    now: Millis,
) -> Result<Vec<StatusIssue>, Failure> {
    let mut all = Vec::new();
    for resource in evidence {
        let Evidence { name, subject, kind, valid_until, .. } = from_resource(resource)?;
        let subject = match &subject {
            EvidenceSubject::Site(site) if former.sites.contains(site) => continue,
            EvidenceSubject::Site(site) => site.to_string(),
            EvidenceSubject::Cluster(cluster) => cluster.to_string(),
        };

        let (name, until) = (name.to_string(), local(valid_until));
        let review = find(reviews, &name)?;
        if let Some(EvidenceReview { reason, .. }) = &review
            && Reviewed::of(resource.metadata.resource_version, review.as_ref())
                == Reviewed::Rejected
        {
            let reason = reason.as_str();
            all.push(t!(
                "status-evidence-rejected",
                name = name,
                subject = subject,
                reason = reason
            ));
        } else if valid_until <= now {
            all.push(t!("status-evidence-expired", name = name, subject = subject, until = until));
        } else if valid_until <= now.saturating_add(kind.notice(ENDING_MS)) {
            all.push(t!("status-evidence-ending", name = name, subject = subject, until = until));
        }
    }
    Ok(all.into_iter().map(StatusIssue::warning).collect())
}

/// Resources that may need a person's attention, as the node lists them.
struct PlacementLists {
    placements: Vec<Arc<Placement>>,
    incidents: Vec<Arc<Resource>>,
    changes: Vec<Arc<Resource>>,
    clusters: Vec<Arc<Cluster>>,
}

impl PlacementLists {
    /// Leaves out what former members would have to do, because they no longer can. Returns their
    /// workloads, which only a coordinator can take care of.
    fn leave_out(&mut self, former: &Former, workloads: &[Arc<Resource>]) -> BTreeSet<String> {
        let orphans = workloads.iter().filter(|workload| former.owns(workload));
        let orphans: BTreeSet<String> =
            orphans.map(|workload| workload.metadata.name.clone()).collect();
        self.placements.retain(|placement| !orphans.contains(placement.workload.as_str()));
        self.incidents.retain(|incident| !former.owns(incident));
        self.changes.retain(|change| !former.owns(change));
        self.clusters.retain(|cluster| !former.sites.contains(&cluster.site));
        orphans
    }
}

fn of(
    placements: &[Arc<Placement>],
    clusters: &[Arc<Cluster>],
    silences: &Silences,
) -> Vec<StatusIssue> {
    // A workload that runs only on clusters that do not answer is counted there, because that is
    // the only cause.
    let (unknown, known): (Vec<_>, Vec<_>) = placements
        .iter()
        .map(|placement| (only_silent(placement, silences), placement))
        .partition(|(at, _)| at.is_some());

    let (mut all, mut lost) = (Vec::new(), BTreeMap::<(&SiteName, Millis), Vec<&Placement>>::new());
    for cluster in clusters {
        let there = unknown
            .iter()
            .filter(|(at, _)| *at == Some(&cluster.name))
            .map(|(_, placement)| &***placement);
        match silences.of_cluster(&cluster.name) {
            Some(Silence::Lost { since }) => {
                lost.entry((&cluster.site, *since)).or_default().extend(there)
            }
            silence => all.extend(of_cluster(cluster, silence, there.count())),
        }
    }
    all.splice(
        0..0,
        lost.into_iter().filter_map(|((site, since), down)| of_lost_site(site, since, &down)),
    );

    let members: BTreeSet<&ClusterName> = clusters.iter().map(|cluster| &cluster.name).collect();
    let cause = |placement: &Placement| {
        let waiting = placement.waiting.as_ref()?;
        // The end of the wait differs between workloads, but the cause is the same.
        (!matches!(waiting, Waiting::Return { .. })).then(|| placing::waiting(waiting))
    };
    let waiting = |placement: &Placement| {
        waits(placement, &members, silences).map(|issue| (cause(placement), issue))
    };
    all.extend(merged(known.iter().filter_map(|(_, placement)| waiting(placement))));
    all
}

/// Reports the workloads that are active only at a lost site.
fn of_lost_site(site: &SiteName, since: Millis, down: &[&Placement]) -> Option<StatusIssue> {
    let first = down.first()?;
    let cause =
        t!("status-site-down", count = down.len(), site = site.to_string(), since = local(since));
    let placeless: Vec<_> =
        down.iter().filter(|one| one.waiting == Some(Waiting::NotPlaceable)).collect();
    let next = match placeless.first() {
        Some(one) => {
            t!("status-site-no-room", count = placeless.len(), workload = one.workload.to_string())
        }
        None => t!("status-site-next", workload = first.workload.to_string()),
    };
    Some(StatusIssue::error(format!("{cause} {next}")).about_workloads())
}

/// Returns the first cluster where a workload is active, if none of these clusters answers.
fn only_silent<'a>(placement: &'a Placement, silences: &Silences) -> Option<&'a ClusterName> {
    let mut active = placement
        .copies
        .iter()
        .filter(|copy| copy.role == CopyRole::Active)
        .map(|copy| &copy.cluster);
    let first = active.next()?;
    let is_silent = |cluster: &ClusterName| silences.of_cluster(cluster).is_some();
    (is_silent(first) && active.all(is_silent)).then_some(first)
}

/// Returns true if an incident already reports that a workload waits for a person.
fn is_told(placement: &Placement, incidents: &[Arc<Resource>]) -> bool {
    let tells = |incident: &Arc<Resource>| {
        ticket::is_open(incident)
            && incident.status["awaits"].is_object()
            && incident.spec["workload"] == placement.workload.as_str()
    };
    placement.waiting == Some(Waiting::Person) && incidents.iter().any(tells)
}

/// Returns the decisions that people must make. Nothing moves until then.
fn awaited(incidents: &[Arc<Resource>]) -> Vec<StatusIssue> {
    let decision = |incident: &Arc<Resource>| {
        let decision = ticket::awaits(incident)?;
        let cell = |field: &str| incident.spec[field].as_str().unwrap_or_default().to_owned();
        let (workload, name) = (cell("workload"), incident.metadata.name.as_str());
        let reason = verbund_texts::happened(&cell("reason"));
        let text = t!(
            "status-placing-awaits",
            workload = workload.as_str(),
            name = name,
            reason = reason,
            decision = decision
        );
        Some((cell("cluster"), StatusIssue::error(text).about(Kind::Workload, &workload)))
    };
    merged(incidents.iter().filter(|incident| ticket::is_open(incident)).filter_map(decision))
}

/// Reports emergency changes that have not been reviewed. Only the organisation that runs a
/// workload can close its changes.
fn unreviewed(changes: &[Arc<Resource>], own: Option<&OrgName>) -> Option<StatusIssue> {
    let is = |change: &&Arc<Resource>| {
        change.status["kind"] == "emergency" && change.status["closed"] == false
    };
    let open: Vec<&Arc<Resource>> = changes.iter().filter(is).collect();
    let is_mine = |change: &&&Arc<Resource>| {
        own.is_some_and(|own| change.spec["organisation"] == own.as_str())
    };
    let first = open.iter().find(is_mine).or(open.first())?;
    let (count, mine) = (open.len(), is_mine(&first));
    let verdict = ticket::verdict(first).filter(|_| mine && count > 1);
    let first = first.metadata.name.clone();
    let text = if let Some(verdict) = verdict {
        t!("status-unreviewed-verdict", count = count, verdict = verdict.to_string())
    } else if mine {
        t!("status-placing-unreviewed", count = count, name = first.as_str())
    } else {
        t!("status-placing-unreviewed-others", count = count, name = first.as_str())
    };
    let plain = mine.then(|| t!("status-unreviewed-plain", count = count));
    Some(StatusIssue { plain, ..StatusIssue::warning(text) }.about(Kind::Change, &first))
}

/// Reports a workload that waits. It is worse if no copy runs than if only one is missing.
/// `members` are the clusters of members.
fn waits(
    placement: &Placement,
    members: &BTreeSet<&ClusterName>,
    silences: &Silences,
) -> Option<StatusIssue> {
    let waits = placement.waiting.as_ref()?;
    let (waiting, workload) = (placing::waiting(waits), placement.workload.to_string());
    let count = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active).count();
    let runs = count > 0;
    // A lost site sends no receipt, and that of an excluded one does not count. Only a person can
    // confirm.
    let is_lost =
        |cluster: &ClusterName| matches!(silences.of_cluster(cluster), Some(Silence::Lost { .. }));

    let issue = if let Waiting::Fence { cluster } = waits
        && (!members.contains(cluster) || is_lost(cluster))
        && let Some(copy) = placement.copies.iter().find(|copy| copy.cluster == *cluster)
    {
        let command = confirmation(&placement.workload, cluster, copy.epoch);
        let waiting = placing::waiting_with(waits, Protection::Confirmation);
        StatusIssue::error(if is_lost(cluster) {
            t!("status-placing-lost", workload = workload, waiting = waiting, command = command)
        } else {
            t!("status-placing-fence", workload = workload, waiting = waiting, command = command)
        })
    } else if runs && *waits == Waiting::NotPlaceable {
        StatusIssue::warning(t!("status-placing-partly", workload = workload, count = count))
    } else if runs {
        StatusIssue::warning(t!("status-placing-waits", workload = workload, waiting = waiting))
    } else {
        StatusIssue::error(t!("status-placing-nowhere", workload = workload, waiting = waiting))
    };
    Some(issue.about(Kind::Workload, &placement.workload))
}

/// Reports a cluster that is impaired or does not answer. `count` is the number of workloads that
/// are active only on clusters that do not answer, with this one as the first.
fn of_cluster(cluster: &Cluster, silence: Option<&Silence>, count: usize) -> Option<StatusIssue> {
    let name = cluster.name.to_string();
    let impairment = cluster
        .observation
        .as_ref()
        .filter(|seen| !seen.ready)
        .map(|seen| seen.impairment.as_str());

    let issue = match (silence, impairment) {
        (Some(silence), _) if count > 0 => {
            let text = t!(
                "status-placing-unknown",
                cluster = name,
                why = silence::text(silence),
                count = count
            );
            // If only the agent does not answer, the copies most likely continue to run.
            match silence {
                Silence::AgentSilent { .. } => StatusIssue::warning(text),
                _ => StatusIssue::error(text),
            }
        }
        (Some(Silence::AgentSilent { since: None }), _) => {
            StatusIssue::warning(t!("status-placing-unheard", cluster = name))
        }
        (Some(silence @ Silence::AgentSilent { .. }), _) => StatusIssue::warning(t!(
            "status-placing-silent",
            cluster = name,
            why = silence::text(silence)
        )),
        // The site is reported already.
        (Some(_), _) => return None,
        (None, Some(reason)) => {
            StatusIssue::warning(t!("status-placing-impaired", cluster = name, reason = reason))
        }
        (None, None) => StatusIssue::warning(crate::workloads::stranded::warning(cluster)?),
    };
    Some(issue.about(Kind::Cluster, &cluster.name))
}

#[cfg(test)]
mod tests {
    use serde::de::DeserializeOwned;
    use serde_json::{Value, json};

    use super::*;

    fn resource(kind: Kind, name: &str, spec: Value, status: Value) -> Arc<Resource> {
        let at = "2026-11-22T16:04:31.000Z";
        let metadata = json!({ "name": name, "resourceVersion": 1, "created": at, "changed": at });
        let whole = json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": metadata, "spec": spec, "status": status });
        Arc::new(serde_json::from_value(whole).unwrap())
    }

    fn typed<T: DeserializeOwned>(resource: &Resource) -> Arc<T> {
        Arc::new(from_resource(resource).unwrap())
    }

    fn cluster(measured: Millis, ready: bool) -> Arc<Cluster> {
        let seen = json!({ "measured": measured, "kubernetes": { "major": 1, "minor": 34 }, "kinds": [],
            "storageClasses": [], "ingressClasses": [], "allocatable": {}, "foreign": {}, "ready": ready,
            "impairment": if ready { "" } else { "no nodes" } });
        let spec = json!({ "site": "nord", "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
            "stage": "test", "networks": [], "labels": {}, "clusterKinds": [], "price": 0 });
        let status = json!({ "standing": "active", "agent": "ab".repeat(32), "incarnation": 1, "observation": seen });
        typed(&resource(Kind::Cluster, "nord-a", spec, status))
    }

    fn placement(waiting: Value, copies: Value) -> Arc<Placement> {
        let status = json!({ "epoch": 1, "copies": copies, "waiting": waiting, "cause": "applied", "home": null, "change": "chg-1" });
        typed(&resource(
            Kind::Placement,
            "kfz",
            json!({ "workload": "kfz", "target": null }),
            status,
        ))
    }

    struct Silent;

    impl Lists for Silent {
        async fn all(&self, _: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
            Err(Failure::new("no site answers"))
        }
    }

    #[tokio::test]
    async fn unreadable_placements_are_reported() {
        let found = issues(&Silent, &super::super::example()).await;
        assert!(found.len() == 1 && found[0].text.contains("no site answers"), "{found:?}");
    }

    #[test]
    fn reports_nothing_if_nothing_waits() {
        let lease = resource(
            Kind::Lease,
            "nord-a",
            json!({ "cluster": "nord-a" }),
            json!({ "generation": 1, "open": true, "openedAt": 3 }),
        );
        let clusters = [cluster(999_000, true)];
        let silences = Silences::of(&super::super::example(), &clusters, &[lease]);
        assert!(of(&[placement(Value::Null, json!([]))], &clusters, &silences).is_empty());
    }

    #[test]
    fn unreviewed_emergency_changes_are_reported() {
        let change = |name: &str, kind: &str, closed: bool| {
            let spec =
                json!({ "workload": "kfz", "organisation": "dataport", "description": "moved" });
            resource(
                Kind::Change,
                name,
                spec,
                json!({ "kind": kind, "closed": closed, "review": "" }),
            )
        };
        let all = [
            change("a", "standard", false),
            change("b", "emergency", true),
            change("c", "emergency", false),
            change("d", "emergency", false),
        ];

        let (own, other) = ("dataport".parse().unwrap(), "lgln".parse().unwrap());
        let found = unreviewed(&all, Some(&own)).unwrap();
        assert!(
            !found.is_error() && found.text.contains('2') && found.text.contains("close change c"),
            "{}",
            found.text
        );

        // Only readers who may close the change see the command for it.
        for reader in [None, Some(&other)] {
            let text = unreviewed(&all, reader).unwrap().text;
            assert!(text.contains('2') && !text.contains("close change"), "{text}");
        }
        assert!(unreviewed(&all[..2], Some(&own)).is_none());
    }

    #[test]
    fn expiring_evidence_is_reported_in_time() {
        let evidence = |name: &str, days: u64| {
            let spec = json!({ "subject": { "site": "nord" }, "kind": "c5", "issuer": "x", "document": "ab".repeat(32),
                "validUntil": verbund_texts::utc(days * 86_400_000) });
            resource(Kind::Evidence, name, spec, Value::Null)
        };
        let all = [evidence("old", 99), evidence("soon", 110), evidence("good", 200)];
        let found = ending(&all, &[], &Former::default(), 100 * 86_400_000).unwrap();
        assert_eq!(found.len(), 2, "{found:?}");
        assert!(found[0].text.contains("old") && found[1].text.contains("soon"), "{found:?}");
        let former = Former { sites: ["nord".parse().unwrap()].into(), ..Former::default() };
        assert!(ending(&all, &[], &former, 100 * 86_400_000).unwrap().is_empty());
    }

    #[test]
    fn issues_of_former_members_are_left_out() {
        let of = |organisation: &str| json!({ "workload": "kfz", "organisation": organisation, "reason": "x" });
        let owned =
            |kind, organisation: &str| resource(kind, organisation, of(organisation), Value::Null);

        let mut open = PlacementLists {
            placements: vec![placement(json!("notPlaceable"), json!([]))],
            incidents: vec![owned(Kind::Incident, "lgln"), owned(Kind::Incident, "dataport")],
            changes: vec![owned(Kind::Change, "lgln"), owned(Kind::Change, "dataport")],
            clusters: vec![cluster(0, false)],
        };

        let workloads = [resource(Kind::Workload, "kfz", of("lgln"), Value::Null)];
        assert!(open.leave_out(&Former::default(), &workloads).is_empty());
        assert_eq!((open.placements.len(), open.incidents.len(), open.clusters.len()), (1, 2, 1));

        let former = Former {
            sites: ["nord".parse().unwrap()].into(),
            organisations: ["lgln".parse().unwrap()].into(),
        };
        assert_eq!(open.leave_out(&former, &workloads), ["kfz".to_owned()].into());
        assert!(
            open.placements.is_empty() && open.clusters.is_empty(),
            "an excluded site's lease stays closed"
        );
        let left = |all: &[Arc<Resource>]| {
            all.iter().map(|one| one.metadata.name.clone()).collect::<Vec<_>>()
        };
        assert_eq!(
            (left(&open.incidents), left(&open.changes)),
            (vec!["dataport".into()], vec!["dataport".into()])
        );
    }

    #[test]
    fn awaited_decisions_are_reported_once() {
        let incident = |name: &str, awaits: Value, resolved: bool| {
            let spec = json!({ "workload": "kfz", "organisation": "dataport", "cluster": "nord-a", "reason": "site nord was found lost" });
            resource(Kind::Incident, name, spec, json!({ "awaits": awaits, "resolved": resolved }))
        };

        let decision = json!({ "since": 1, "rpo": 30 });
        let all = [
            incident("inc-1", Value::Null, false),
            incident("inc-2", decision.clone(), true),
            incident("inc-3", decision.clone(), false),
        ];

        let found = awaited(&all);
        assert_eq!(found.len(), 1);
        let text = &found[0].text;
        for part in ["kfz", "inc-3", "the site nord is lost", "verbund failover kfz", "30"] {
            assert!(found[0].is_error() && text.contains(part), "{text}");
        }
        assert!(awaited(&all[..2]).is_empty());

        // Its placement is not reported again.
        let waits = placement(json!("person"), json!([]));
        assert!(is_told(&waits, &all) && !is_told(&waits, &all[..2]));
        assert!(!is_told(&placement(json!("notPlaceable"), json!([])), &all));

        let many: Vec<Arc<Resource>> =
            (0..14).map(|n| incident(&format!("inc-{n}"), decision.clone(), false)).collect();
        let found = awaited(&many);
        assert!(found.len() == 1 && found[0].text.starts_with("14 workloads"), "{found:?}");
    }

    fn copy(role: &str) -> Value {
        json!([{ "cluster": "nord-a", "role": role, "epoch": 7, "generation": 1, "since": 1, "phase": "ready" }])
    }

    #[test]
    fn closed_lease_makes_the_state_of_copies_unknown() {
        let status = json!({ "generation": 1, "open": false, "openedAt": 3 });
        let lease = resource(Kind::Lease, "nord-a", json!({ "cluster": "nord-a" }), status);
        let clusters = [cluster(1_000, true)];
        let silences = Silences::of(&super::super::example(), &clusters, &[lease]);
        let found = of(&[placement(Value::Null, copy("active"))], &clusters, &silences);
        assert!(
            found.len() == 1
                && !found[0].is_error()
                && found[0].text.contains("nord-a: no report from the agent since"),
            "{found:?}"
        );
        let found = of(&[], &clusters, &silences);
        assert!(
            found.len() == 1 && found[0].text.contains("no report from the agent since"),
            "{found:?}"
        );
    }

    #[test]
    fn workloads_of_a_lost_site_have_one_line() {
        let mut status = super::super::example();
        let lost = json!({ "since": 1_000, "returnsInMs": null, "beforeStart": false });
        status.node = None;
        status.sites[0].lost = serde_json::from_value(lost).unwrap();
        status.sites[0].nodes[0].connected = false;
        let clusters = [cluster(1_000, true)];
        let silences = Silences::of(&status, &clusters, &[]);

        let stuck = placement(json!("notPlaceable"), copy("active"));
        let found = of(&[stuck.clone(), stuck], &clusters, &silences);
        assert!(found.len() == 1 && found[0].is_error(), "{found:?}");
        for part in [
            "2 workloads are down because nord is lost",
            "No cluster has room for 2",
            "verbund why kfz",
        ] {
            assert!(found[0].text.contains(part), "{found:?}");
        }

        assert!(of(&[], &clusters, &silences).is_empty(), "the loss of the site is reported once");

        let fenced = placement(json!({ "fence": { "cluster": "nord-a" } }), copy("stopping"));
        let found = of(&[fenced], &clusters, &silences);
        let command = "verbund cluster confirm-stopped kfz --cluster nord-a --epoch 7";
        assert!(found.len() == 1 && found[0].text.contains(command), "{found:?}");
    }

    #[test]
    fn hold_is_reported_after_an_hour() {
        let time = "1970-01-01T00:00:00Z";
        let workload = json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "spec": { "hold": ["nord-a"] }, "status": {},
            "metadata": { "name": "kfz", "resourceVersion": 1, "created": time, "changed": time } });
        let all = [Arc::new(serde_json::from_value(workload).unwrap())];

        assert_eq!(held(&all, HELD_MS - 1).count(), 0);
        assert!(held(&all, HELD_MS).next().unwrap().text.contains("nord-a"));
    }

    #[test]
    fn impaired_cluster_is_reported() {
        let found = of(&[], &[cluster(1_000, false)], &Silences::default());
        assert!(
            found.len() == 1 && !found[0].is_error() && found[0].text.contains("no nodes"),
            "{found:?}"
        );
    }

    #[test]
    fn ready_cluster_is_reported_only_if_a_lost_node_blocks_moves() {
        use verbund_agent_core::stranded::{Stranded, taint};

        let found = |impairment: String| {
            let mut cluster = Cluster::clone(&cluster(1_000, true));
            cluster.observation.as_mut().unwrap().impairment = impairment;
            of(&[], &[Arc::new(cluster)], &Silences::default())
        };
        let stranded = Stranded::new(&["kfz"].into(), "n1", taint("n1"));

        assert!(found(stranded.to_string())[0].text.contains(&taint("n1")));
        assert!(found("node n1: not ready".to_owned()).is_empty());
    }

    #[test]
    fn waiting_workloads_are_reported() {
        let told = |waiting, copies, clusters: &[Arc<Cluster>]| {
            of(&[placement(waiting, copies)], clusters, &Silences::default()).pop().unwrap()
        };
        let fence = || json!({ "fence": { "cluster": "nord-a" } });
        assert!(told(fence(), json!([]), &[cluster(0, true)]).is_error());
        // The receipt of an excluded site does not count, so that a person has to confirm.
        let command = "verbund cluster confirm-stopped kfz --cluster nord-a --epoch 7";
        assert!(told(fence(), copy("stopping"), &[]).text.contains(command));
        assert!(!told(fence(), copy("stopping"), &[cluster(0, true)]).text.contains(command));
        let partly = told(json!("notPlaceable"), copy("active"), &[]);
        assert!(!partly.is_error() && partly.text.contains("one copy runs"), "{partly:?}");
        assert!(!told(json!("turn"), copy("active"), &[]).is_error());
    }
}
