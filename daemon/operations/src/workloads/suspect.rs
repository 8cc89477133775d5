//! Data that comes from an excluded or suspended site.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::resource::{Cluster, DataCopy, Organisation, Replication, Site, Standing};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SiteName, WorkloadName};
use verbund_texts::{happened, is_about_suspect_data, t};

use super::ticket;
use crate::cache::lists::Lists;

/// The clusters at excluded or suspended sites.
#[derive(Default)]
pub struct Suspects(BTreeMap<ClusterName, SiteName>);

impl Suspects {
    pub async fn read(lists: &impl Lists) -> Result<Self, Failure> {
        let (sites, organisations) = tokio::try_join!(
            lists.all_typed::<Site>(Kind::Site),
            lists.all_typed::<Organisation>(Kind::Organisation)
        )?;
        let is_distrusted = |standing| matches!(standing, Standing::Excluded | Standing::Suspended);
        let owners = organisations.iter().filter(|one| is_distrusted(one.standing));
        let owners: BTreeSet<_> = owners.map(|one| &one.name).collect();

        let is_suspect =
            |site: &&Arc<Site>| is_distrusted(site.standing) || owners.contains(&site.organisation);
        let sites: BTreeSet<_> = sites.iter().filter(is_suspect).map(|site| &site.name).collect();
        if sites.is_empty() {
            return Ok(Self::default());
        }

        let clusters = lists.all_typed::<Cluster>(Kind::Cluster).await?;
        let there = clusters.iter().filter(|cluster| sites.contains(&cluster.site));
        Ok(Self(there.map(|cluster| (cluster.name.clone(), cluster.site.clone())).collect()))
    }

    /// Returns the site from which a workload's data comes, if it is one of these.
    #[must_use]
    pub fn source(
        &self,
        rows: Option<&Replication>,
        files: Option<&DataCopy>,
    ) -> Option<&SiteName> {
        self.0.get(rows.map(|rows| &rows.primary).or(files.map(|files| &files.source))?)
    }
}

/// The risk of starting a workload on such data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suspicion {
    pub site: SiteName,
    /// The reason of its incident in the log's words, which has the time of the last copy.
    pub reason: Option<String>,
}

impl Suspicion {
    pub async fn read(
        lists: &impl Lists,
        workload: &WorkloadName,
        rows: Option<&Replication>,
        files: Option<&DataCopy>,
    ) -> Result<Option<Self>, Failure> {
        if rows.is_none() && files.is_none() {
            return Ok(None);
        }
        let suspects = Suspects::read(lists).await?;
        let Some(site) = suspects.source(rows, files).cloned() else { return Ok(None) };

        let incidents =
            lists.matching(Kind::Incident, &format!("spec.workload={workload}")).await?;
        let open = incidents.iter().filter(|incident| ticket::is_open(incident));
        let mut reasons = open.filter_map(|incident| incident.spec["reason"].as_str());
        let reason = reasons.find(|reason| is_about_suspect_data(reason)).map(str::to_owned);
        Ok(Some(Self { site, reason }))
    }

    #[must_use]
    pub fn text(&self) -> String {
        let risk = t!("failover-suspect", site = self.site.as_str());
        let incident = |reason: &String| t!("failover-suspect-incident", reason = happened(reason));
        self.reason.iter().map(incident).fold(risk, |risk, incident| format!("{risk} {incident}"))
    }
}
