//! Secrets that keep a workload from a cluster that fits otherwise, and how to seal them.

use std::collections::{BTreeMap, BTreeSet};

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_machine::planner::{Reason, Report};
use verbund_model::resource::Workload;
use verbund_model::view::Kind;
use verbund_model::{SecretName, SiteName, WorkloadName};
use verbund_texts::{listed, t};

use super::outline::{Needs, SecretOutline, Source};
use crate::cache::lists::Lists;
use crate::unread;
use crate::workloads::why::failed;

/// Returns the sites that cannot open a secret, if the workload lacks a copy and nothing else keeps
/// it from them for long.
fn closed_sites(report: &Report) -> BTreeMap<&SecretName, BTreeSet<SiteName>> {
    let mut all = BTreeMap::<_, BTreeSet<_>>::new();
    let is_curable =
        |reason: &Reason| reason.rule().is_momentary() || matches!(reason, Reason::Secrets { .. });
    let clusters = report.clusters.iter().filter(|_| !report.lacks.is_empty());

    for reason in clusters.filter(|cluster| failed(cluster).all(is_curable)).flat_map(failed) {
        if let Reason::Secrets { site, missing, .. } = reason {
            for name in missing {
                all.entry(name).or_default().insert(site.clone());
            }
        }
    }
    all
}

/// Names the lacking secrets in one sentence, from the report alone.
#[must_use]
pub fn summary(report: &Report) -> Option<String> {
    let closed = closed_sites(report);
    let sites: BTreeSet<&SiteName> = closed.values().flatten().collect();
    (!closed.is_empty())
        .then(|| t!("lacking-summary", sites = listed(sites), secrets = listed(closed.keys())))
}

/// Describes each lacking secret with the command that seals it. Returns the summary and the reason
/// if the secrets cannot be read.
pub async fn advice(lists: &impl Lists, report: &Report) -> Vec<String> {
    let Some(summary) = summary(report) else { return Vec::new() };
    each(lists, report).await.unwrap_or_else(|failure| vec![summary, unread::text(&failure)])
}

/// Like [`advice`], and asks a site for the report. Prints a failed read.
pub async fn of_workload(client: &Client, workload: &WorkloadName) -> Vec<String> {
    match unread::or_warn(client.why(workload).await.map(Some)) {
        Some(report) => advice(client, &report.value).await,
        None => Vec::new(),
    }
}

async fn each(lists: &impl Lists, report: &Report) -> Result<Vec<String>, Failure> {
    let workload = &report.workload;
    let found = lists.named::<Workload>(Kind::Workload, workload.as_str()).await?;
    let Some(needs) = found.as_deref().map(Needs::of) else { return Ok(Vec::new()) };
    let stored = SecretOutline::of_workload(lists, workload).await?;

    let describe = |(name, sites): (&SecretName, BTreeSet<SiteName>)| {
        let Some(secret) = stored.iter().find(|one| one.name == *name) else {
            return unset(workload, &needs, name);
        };
        let command = secret.resealing(&needs.source(name), &sites);
        let (name, sites) = (format!("{workload}.{name}"), listed(sites));
        if needs.source(&secret.name) == Source::Bundle {
            t!("bundle-lacking", workload = workload.as_str(), sites = sites, command = command)
        } else if secret.delegated {
            t!("lacking-at-site", secret = name, sites = sites, command = command)
        } else {
            t!("lacking-with-values", secret = name, sites = sites, command = command)
        }
    };
    Ok(closed_sites(report).into_iter().map(describe).collect())
}

/// Describes a secret that has no values yet.
#[must_use]
pub fn unset(workload: &WorkloadName, needs: &Needs, name: &SecretName) -> String {
    let command = needs.first_setting(workload, name);
    t!("lacking-unset", secret = format!("{workload}.{name}"), command = command)
}
