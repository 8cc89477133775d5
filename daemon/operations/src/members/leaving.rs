//! Leaving the federation in order. First everything moves away. Then the member gets an export of
//! what the federation holds of it, and finally its keys, nodes and votes are removed. Each step
//! can be repeated.

mod export;

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use verbund_api::status::{Role, SiteStatus};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, read_all};
use verbund_model::resource::{CatalogueEntry, Cluster, LeaveStep, Placement, Site};
use verbund_model::view::Kind;
use verbund_model::{
    Accepted, CatalogueName, ClusterName, Command, NodeId, OrgName, SiteName, WorkloadName,
};
use verbund_texts::{listed, t};

use super::member::Member;
use crate::cache::lists::Lists as _;
use crate::changes::change;
use crate::resource;

/// Interval between checks of what is left.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The member that leaves, and what belongs to it.
pub struct Leaver {
    pub organisation: OrgName,
    /// Set if only this site leaves.
    pub site: Option<SiteName>,
    /// The sites that leave.
    pub sites: BTreeSet<SiteName>,
    /// The clusters at these sites.
    pub clusters: BTreeSet<ClusterName>,
    /// The organisation's own workloads, if it leaves as a whole.
    pub workloads: BTreeSet<WorkloadName>,
    /// Its catalogue entries, if it leaves as a whole.
    pub offerings: BTreeSet<CatalogueName>,
}

/// Copies and votes that still keep the member from leaving.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Left {
    /// Workloads with a copy at its sites.
    pub copies: BTreeSet<WorkloadName>,
    /// Its nodes that still vote.
    pub votes: BTreeSet<NodeId>,
}

impl Leaver {
    /// Reads the current state from the federation.
    pub async fn read(client: &Client, member: Member) -> Result<Self, Failure> {
        let (organisation, site) = match member {
            Member::Organisation(name) => (name, None),
            Member::Site(name) => match client.named::<Site>(Kind::Site, name.as_str()).await? {
                Some(site) => (site.organisation.clone(), Some(name)),
                None => return Err(resource::missing(client, Kind::Site, name.as_str()).await),
            },
        };

        let all: Vec<Site> = read_all(client, Kind::Site).await?;
        let own = |found: &&Site| {
            found.organisation == organisation && site.as_ref().is_none_or(|one| *one == found.name)
        };
        let sites: BTreeSet<SiteName> = all
            .iter()
            .filter(own)
            .filter(|site| site.standing.is_member())
            .map(|site| site.name.clone())
            .collect();
        let clusters: Vec<Cluster> = read_all(client, Kind::Cluster).await?;
        let clusters = clusters
            .into_iter()
            .filter(|cluster| sites.contains(&cluster.site))
            .map(|cluster| cluster.name);

        let (mut workloads, mut offerings) = (BTreeSet::new(), BTreeSet::new());
        if site.is_none() {
            let own = format!("spec.organisation={organisation}");
            for one in client.list_some(Kind::Workload, &own, &["organisation"]).await?.value {
                workloads.insert(one.metadata.name.parse()?);
            }
            let found: Vec<CatalogueEntry> = read_all(client, Kind::CatalogueEntry).await?;
            offerings.extend(
                found
                    .into_iter()
                    .filter(|one| one.organisation == organisation)
                    .map(|one| one.name),
            );
        }
        Ok(Self { clusters: clusters.collect(), organisation, site, sites, workloads, offerings })
    }

    /// Returns the name of the member, for a sentence.
    #[must_use]
    pub fn name(&self) -> String {
        match &self.site {
            Some(site) => t!("leave-site", site = site.to_string()),
            None => t!("leave-org", organisation = self.organisation.to_string()),
        }
    }

    /// Returns the translated description of its steps.
    #[must_use]
    pub fn about(&self) -> String {
        t!("about-leave", who = self.name())
    }

    /// Returns the command that continues leaving.
    #[must_use]
    pub fn command(&self) -> String {
        match &self.site {
            Some(site) => format!("verbund leave site {site}"),
            None => format!("verbund leave org {}", self.organisation),
        }
    }

    /// Starts to move everything away. Fails if the organisation still has workloads of its own.
    pub fn begin(&self) -> Result<Change, Failure> {
        if self.workloads.is_empty() {
            return Ok(self.step(LeaveStep::Begin));
        }
        Err(Failure::new(t!("leave-workloads", workloads = listed(&self.workloads)))
            .remedy(t!("leave-workloads-remedy"))
            .exit_with(Exit::CheckFailed))
    }

    /// Cancels leaving.
    #[must_use]
    pub fn stay(&self) -> Change {
        self.step(LeaveStep::Stay)
    }

    fn step(&self, step: LeaveStep) -> Change {
        let (organisation, site) = (self.organisation.clone(), self.site.clone());
        change(self.about(), Command::Leave { organisation, site, step })
    }

    /// Returns what still keeps the member from leaving.
    pub async fn left(&self, client: &Client) -> Result<Left, Failure> {
        let placements: Vec<Placement> = read_all(client, Kind::Placement).await?;
        let is_here = |placement: &&Placement| {
            placement.copies.iter().any(|copy| self.clusters.contains(&copy.cluster))
        };
        let copies =
            placements.iter().filter(is_here).map(|placement| placement.workload.clone()).collect();
        let status = client.status().await?;
        let own = status
            .sites
            .iter()
            .filter(|site| self.sites.contains(&site.site))
            .flat_map(|site| &site.nodes);
        let votes =
            own.filter(|node| matches!(node.role, Role::Leader | Role::Follower | Role::Candidate));
        Ok(Left { copies, votes: votes.map(|node| node.node).collect() })
    }

    /// Waits until nothing runs there and only others vote. Reports what is left whenever that
    /// changes. Returns false if something is left and `no_wait` is set.
    pub async fn until_moved(
        &self,
        client: &Client,
        no_wait: bool,
        tell: &mut (dyn FnMut(&str) + Send),
    ) -> Result<bool, Failure> {
        let mut last = Left::default();
        loop {
            let left = self.left(client).await?;
            if left == Left::default() {
                if client.sees_part() && !self.clusters.is_empty() {
                    tell(&t!("leave-hidden-copies"));
                }
                return Ok(true);
            }

            if left != last {
                if !left.copies.is_empty() {
                    tell(&t!("leave-waits-copies", workloads = listed(&left.copies)));
                } else {
                    tell(&t!("leave-waits-votes", nodes = listed(&left.votes)));
                }
                last = left;
            }

            if no_wait {
                return Ok(false);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Exports what the federation holds of the member, and returns the number of resources. An
    /// earlier file is replaced.
    pub async fn export(&self, client: &Client, out: &Path) -> Result<usize, Failure> {
        export::write(client, self, out).await
    }

    /// Completes leaving. Returns `None` if the answer was lost, because the other sites no longer
    /// answer a former member.
    pub async fn finish(&self, client: &Client) -> Result<Option<Accepted>, Failure> {
        let failure = match client.write_if(self.step(LeaveStep::Finish)).await {
            Ok(accepted) => return Ok(Some(accepted)),
            Err(failure) => failure,
        };
        let is_there =
            |site: &SiteStatus| self.sites.contains(&site.site) && site.standing.is_member();
        let refused = client.status().await.is_ok_and(|status| status.sites.iter().any(is_there));
        if refused || self.sites.is_empty() { Err(failure) } else { Ok(None) }
    }
}
