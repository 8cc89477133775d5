//! Binding rules that other sites do not keep. The site that answers warns of its own.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_api::Status;
use verbund_client::failure::Failure;
use verbund_model::SiteName;
use verbund_model::resource::Cluster;
use verbund_model::view::Kind;
use verbund_texts::{listed, t};

use super::StatusIssue;
use crate::cache::lists::Lists;
use crate::rules::{Breach, RULES_BROKEN, attested, reports_any};

/// More breaches share one line, which names this many.
const NAMED: usize = 3;

pub(super) async fn issues(
    lists: &impl Lists,
    here: &Status,
    others: &[Status],
) -> Vec<StatusIssue> {
    read(lists, here, others).await.unwrap_or_else(|failure| vec![StatusIssue::unread(&failure)])
}

async fn read(
    lists: &impl Lists,
    here: &Status,
    others: &[Status],
) -> Result<Vec<StatusIssue>, Failure> {
    let status_of = |site: &SiteName| others.iter().find(|other| other.site == *site);
    let members = here.sites.iter().filter(|site| site.standing.is_member());
    let sites: Vec<&SiteName> =
        members.map(|site| &site.site).filter(|site| **site != here.site).collect();

    let attested = match sites.iter().all(|site| status_of(site).is_some()) {
        true => BTreeMap::new(),
        false => attested(lists).await?,
    };
    if attested.is_empty() && !others.iter().any(reports_any) {
        return Ok(Vec::new());
    }

    let clusters = lists.all_typed::<Cluster>(Kind::Cluster).await?;
    let of_site = |site: &&SiteName| {
        Breach::at(site, clusters.iter().map(Arc::as_ref), status_of(site), &attested)
    };
    Ok(lines(&sites.iter().flat_map(of_site).collect::<Vec<_>>()))
}

fn lines(breaches: &[Breach]) -> Vec<StatusIssue> {
    let issue = |plain: String, first: &Breach| {
        let text = t!("rules-breach-see", text = plain.as_str(), command = first.command());
        let name = Some(RULES_BROKEN.to_owned());
        StatusIssue { plain: Some(plain), name, ..StatusIssue::warning(text) }
    };
    if breaches.len() <= NAMED {
        return breaches.iter().map(|breach| issue(breach.text(), breach)).collect();
    }

    let names = listed(breaches[..NAMED].iter().map(|breach| breach.subject().name()));
    vec![issue(t!("rules-breaches", count = breaches.len(), names = names), &breaches[0])]
}
