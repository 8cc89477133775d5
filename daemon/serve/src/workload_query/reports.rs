//! Answers requests for the reports of a site. They show weaknesses, so the site's own nodes keep
//! them and check the caller.
//!
//! | user | may |
//! |---|---|
//! | Plattformbetreiber of the site | read, measure, try rules |
//! | coordinator; Auditor of the site's organisation or of a Koordinierungsstelle | read |
//! | Softwarebetreiber | read the lines about its own workloads |
//!
//! Any member can appoint an auditor, so the role alone is not enough. An expression can find out any field of any pod. So only the operator of the cluster may try one.

use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use serde::Deserialize;
use serde_json::value::RawValue;
use verbund_api::port::NoAnswer;
use verbund_api::wire::{ReportAnswer, ReportQuery};
use verbund_identity::AskedBy;
use verbund_machine::State;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{EvidenceSubject, KeyOwner, Millis, OrgRole, Site, UserRole};
use verbund_model::view::Kind;
use verbund_model::{OrgName, Refusal, SiteName, WorkloadName};
use verbund_node::{Clock as _, SystemClock};
use verbund_rules::Report;

use super::{Inquirer, OfNode, Said, authorise};

/// Time limit for each node of the site. All of them are asked, and one may be down.
const NODE_TIMEOUT: Duration = Duration::from_secs(5);

enum Access {
    Whole,
    /// The lines about the workloads of this organisation.
    Lines(OrgName),
}

impl Inquirer {
    /// Asks all nodes of the subject's site, because the agent may have changed its node. Returns the
    /// newest report.
    pub async fn report(
        &self,
        query: ReportQuery,
        by: AskedBy,
    ) -> Result<(SiteName, Result<ReportAnswer, NoAnswer>), Refusal> {
        let state = self.0.node.read_stale().0;
        let site = site_of(&state, &query.subject)?.name.clone();
        let unreachable = |reason: &str| NoAnswer::Unreachable { reason: reason.to_owned() };
        if site != self.0.site && state.presence(&site).is_some_and(|found| found.value.lost) {
            return Ok((site, Err(unreachable("the site is lost"))));
        }

        let carried = OfNode::Report { query: query.clone(), by: Box::new(by.clone()) };
        let carried = Bytes::from(serde_json::to_vec(&carried).unwrap_or_default());
        let ask = async |node| {
            if node == self.0.me {
                return self.own_report(&query, &by).await.into();
            }
            let asked = tokio::time::timeout(NODE_TIMEOUT, self.ask_node(node, carried.clone()));
            asked.await.unwrap_or_else(|_| Err(unreachable("no answer")))
        };
        let nodes = state.active_nodes().filter(|(_, of)| of.value.name == site);
        let nodes: Vec<_> = nodes.map(|(node, _)| node.value.id).collect();
        let best = join_all(nodes.into_iter().map(ask)).await.into_iter().max_by_key(rank);
        Ok((site, best.unwrap_or_else(|| Err(unreachable("the site has no active node")))))
    }

    pub(super) async fn own_report(&self, query: &ReportQuery, by: &AskedBy) -> Said<ReportAnswer> {
        let state = self.0.node.read_stale().0;
        let access = match access(&state, &self.0.site, query, by) {
            Ok(access) => access,
            Err(refusal) => return Said::Refused(refusal),
        };

        let json = if query.run.is_none() && query.trial.is_none() {
            let failed = |error| format!("cannot read the stored report: {error}");
            self.0.measurer.stored(query).map_err(|error| Said::Failed { reason: failed(error) })
        } else {
            self.0.measurer.answer(query).await.map_err(Said::from)
        };
        let json = match json {
            Ok(json) => json,
            Err(failure) => return failure,
        };
        let (json, partial) = match access {
            Access::Whole => (json, false),
            Access::Lines(owner) => (json.and_then(|json| lines(&state, &json, &owner)), true),
        };
        let report = json.and_then(|json| RawValue::from_string(json).ok());
        Said::Found(ReportAnswer { report, partial, failed: None })
    }
}

/// Orders the answers of a site's nodes. The best one is the greatest.
fn rank(answer: &Result<ReportAnswer, NoAnswer>) -> (u8, Millis) {
    #[derive(Deserialize)]
    struct Timed {
        measured: Millis,
    }

    match answer {
        Ok(ReportAnswer { report, .. }) => {
            let timed = report.as_ref().and_then(|json| serde_json::from_str(json.get()).ok());
            (3, timed.map_or(0, |Timed { measured }| measured))
        }
        Err(NoAnswer::Unreachable { .. }) => (0, 0),
        Err(NoAnswer::NotConnected) => (1, 0),
        Err(_) => (2, 0),
    }
}

fn site_of<'a>(state: &'a State, subject: &EvidenceSubject) -> Result<&'a Site, Refusal> {
    let (kind, site) = match subject {
        EvidenceSubject::Site(site) => (Kind::Site, Some(site)),
        EvidenceSubject::Cluster(name) => {
            (Kind::Cluster, state.cluster(name).map(|cluster| &cluster.value.site))
        }
    };
    let missing = || Refusal::NotFound { what: Phrase::Resource(kind, subject.name().to_owned()) };
    site.and_then(|site| state.site(site)).map(|site| &site.value).ok_or_else(missing)
}

/// Implements the table above.
fn access(
    state: &State,
    own: &SiteName,
    query: &ReportQuery,
    by: &AskedBy,
) -> Result<Access, Refusal> {
    let registered = state.key(&by.login.key).map(|key| &key.value);
    let federation = state.federation().value.id;
    let asker = authorise::proven(federation, registered, &query.bytes(), by, SystemClock.now())?;
    let site = site_of(state, &query.subject)?;
    if site.name != *own {
        return Err(Refusal::NotFound { what: phrase::cluster_of_site(query.subject.name(), own) });
    }

    let only_reads = query.run.is_none() && query.trial.is_none();
    match asker {
        KeyOwner::Coordinator if only_reads => return Ok(Access::Whole),
        KeyOwner::User { organisation, user } => {
            let sites = |role| {
                let binding = state.role_of(&by.login.key, (&organisation, &user), role);
                binding.map(|binding| &binding.sites)
            };
            let covers =
                |role| sites(role).is_some_and(|sites| sites.is_empty() || sites.contains(own));
            let is_own = organisation == site.organisation;
            let coordinates = (state.organisation(&organisation))
                .is_some_and(|found| found.value.roles.contains(&OrgRole::Koordinierungsstelle));

            let audits = only_reads && (is_own || coordinates) && covers(UserRole::Auditor);
            if audits || (is_own && covers(UserRole::Plattformbetreiber)) {
                return Ok(Access::Whole);
            }

            let has_lines = only_reads && matches!(query.subject, EvidenceSubject::Cluster(_));
            if has_lines && sites(UserRole::Softwarebetreiber).is_some_and(|sites| sites.is_empty())
            {
                return Ok(Access::Lines(organisation));
            }
        }
        _ => {}
    }

    let author = registered.map_or_else(|| Phrase::Text(String::new()), authorise::author);
    let mut needed = phrase::user_with_role_for(UserRole::Plattformbetreiber, own);
    if only_reads {
        needed = phrase::coordinator_or(phrase::either(
            needed,
            phrase::user_with_role_for(UserRole::Auditor, own),
        ));
    }
    Err(Refusal::NotAuthorised { author, needed })
}

/// Returns the lines about the namespaces that an organisation's workloads have in the cluster now.
/// A name alone is not enough: anybody could give a workload the name of another's namespace.
fn lines(state: &State, json: &str, owner: &OrgName) -> Option<String> {
    let report: Report = serde_json::from_str(json).ok()?;
    let (cluster, measured) = (report.subject.name().to_owned(), report.measured);

    let is_own = |namespace: &str| {
        let name = WorkloadName::new(namespace).ok()?;
        let workload = state.workload(&name).filter(|workload| workload.created <= measured)?;
        let mut copies = state.placement(&name)?.value.copies.iter();
        Some(
            workload.value.organisation == *owner
                && copies.any(|copy| copy.cluster.as_str() == cluster),
        )
    };
    Some(report.only(|namespace| is_own(namespace) == Some(true)).json())
}
