//! Reads what the checks of standbys need.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use verbund_agent_core::TriedObject;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, now};
use verbund_machine::planner::Report;
use verbund_model::resource::{
    Cluster, ClusterAddresses, CopyRole, Data, DataCopy, DatabaseCheck, DnsZone, FailoverAuthority,
    Millis, PlacedCopy, Placement, Replication, SealedSecret, ServedName, Standby, Workload,
};
use verbund_model::view::{Kind, Resource};
use verbund_model::{ClusterName, HostName, OrgName, TicketName, WorkloadName};
use verbund_texts::t;

use super::NameReplies;
use crate::cache::lists::Lists;
use crate::workloads::files::Arrived;
use crate::workloads::files::overview::{Volume, WITH_STATUS, volumes};
use crate::workloads::silence::Silences;
use crate::workloads::suspect::Suspects;
use crate::workloads::{bundle, placing, plan, secret};

/// The fields of a workload that the checks on the state need. It has no manifests, because these
/// are large.
pub struct Outline {
    pub name: WorkloadName,
    pub organisation: OrgName,
    pub standby: Option<Standby>,
    pub rpo: u32,
    pub failover: FailoverAuthority,
    pub data: Option<Data>,
    pub names: Vec<ServedName>,
}

impl Outline {
    #[must_use]
    pub fn of(workload: &Workload) -> Self {
        let (name, organisation, spec) =
            (workload.name.clone(), workload.organisation.clone(), &workload.spec);
        Self {
            name,
            organisation,
            standby: spec.standby,
            rpo: spec.rpo,
            failover: spec.failover,
            data: spec.data.clone(),
            names: spec.names.clone(),
        }
    }

    pub(super) fn has_database(&self) -> bool {
        self.data.as_ref().is_some_and(|data| data.postgres.is_some())
    }

    /// Returns `data` if it names volumes or Secrets.
    pub(super) fn copied(&self) -> Option<&Data> {
        self.data.as_ref().filter(|data| data.has_copies())
    }

    /// Returns the seconds of rows that a failover may lose. With volumes, `rpo` is for files only.
    pub(super) fn database_rpo(&self) -> u32 {
        if self.copied().is_some_and(Data::has_claims) { 0 } else { self.rpo }
    }

    /// Reads the workloads that demand a standby and are not being deleted.
    pub async fn with_standby(lists: &impl Lists) -> Result<Vec<Self>, Failure> {
        let all = lists
            .parts(Kind::Workload, &["organisation", "standby", "rpo", "failover", "data", "names"])
            .await?;
        let wanted = all
            .iter()
            .filter(|one| !one.spec["standby"].is_null() && one.status["deleting"] != true);
        wanted.map(|one| Self::parse(one)).collect()
    }

    fn parse(workload: &Resource) -> Result<Self, Failure> {
        let spec = &workload.spec;
        Ok(Self {
            name: workload.metadata.name.parse()?,
            organisation: Deserialize::deserialize(&spec["organisation"])?,
            standby: Deserialize::deserialize(&spec["standby"])?,
            rpo: Deserialize::deserialize(&spec["rpo"])?,
            failover: Deserialize::deserialize(&spec["failover"])?,
            data: Deserialize::deserialize(&spec["data"])?,
            names: Option::deserialize(&spec["names"])?.unwrap_or_default(),
        })
    }
}

/// The part of the state that decides whether standbys are ready.
#[derive(Default)]
pub struct Facts {
    pub now: Millis,
    pub silences: Silences,
    pub clusters: Vec<Arc<Cluster>>,
    pub placements: BTreeMap<WorkloadName, Arc<Placement>>,
    pub replications: BTreeMap<WorkloadName, Arc<Replication>>,
    pub checks: BTreeMap<WorkloadName, Arc<DatabaseCheck>>,
    pub data_copies: BTreeMap<WorkloadName, Arc<DataCopy>>,
    pub arrived: Arrived,
    pub suspects: Suspects,
    /// The workloads that were read with their manifests.
    pub documents: BTreeMap<WorkloadName, Arc<Workload>>,
    pub zones: BTreeMap<HostName, Arc<DnsZone>>,
    pub addresses: BTreeMap<ClusterName, Arc<ClusterAddresses>>,
}

impl Facts {
    /// Reads what these workloads need besides their placements. The kinds for `data` and `names`
    /// are read only if a workload uses them.
    pub async fn read(
        lists: &impl Lists,
        workloads: &[Outline],
        placements: impl IntoIterator<Item = Arc<Placement>>,
        clusters: Vec<Arc<Cluster>>,
        silences: Silences,
    ) -> Result<Self, Failure> {
        let placements = placements.into_iter().map(|one| (one.workload.clone(), one)).collect();
        let mut facts = Self { now: now(), silences, clusters, placements, ..Self::default() };

        if workloads.iter().any(|workload| workload.data.is_some()) {
            facts.suspects = Suspects::read(lists).await?;
        }
        if workloads.iter().any(Outline::has_database) {
            facts.replications =
                by_key(lists, Kind::Replication, |one: &Replication| one.workload.clone()).await?;
            facts.checks =
                by_key(lists, Kind::DatabaseCheck, |one: &DatabaseCheck| one.workload.clone())
                    .await?;
        }

        let copied: Vec<(&WorkloadName, &Data)> =
            workloads.iter().filter_map(|one| Some((&one.name, one.copied()?))).collect();
        if !copied.is_empty() {
            facts.data_copies =
                by_key(lists, Kind::DataCopy, |one: &DataCopy| one.workload.clone()).await?;
            facts.arrived = Arrived::read(lists, copied).await?;
        }

        if workloads.iter().any(|workload| !workload.names.is_empty()) {
            facts.zones = by_key(lists, Kind::Zone, |one: &DnsZone| one.name.clone()).await?;
            facts.addresses =
                by_key(lists, Kind::ClusterAddresses, |one: &ClusterAddresses| one.cluster.clone())
                    .await?;
        }
        Ok(facts)
    }

    /// Reads the manifests of the first workloads with `data`. Those of all workloads would make
    /// `status` slow.
    pub async fn read_documents(
        &mut self,
        lists: &impl Lists,
        workloads: &[Outline],
    ) -> Result<(), Failure> {
        const MOST: usize = 50;

        let wanted = workloads.iter().filter(|workload| workload.data.is_some()).take(MOST);
        let reads: Vec<_> = wanted.map(|one| lists.whole_workload(one.name.as_str())).collect();
        for workload in futures::future::try_join_all(reads).await?.into_iter().flatten() {
            self.documents.insert(workload.name.clone(), workload);
        }
        Ok(())
    }

    /// Returns the standby of a workload. During a move there can be two, and the one with the data
    /// counts.
    #[must_use]
    pub fn standby(&self, workload: &WorkloadName) -> Option<&PlacedCopy> {
        let replica =
            self.replications.get(workload).and_then(|replication| replication.standby.as_ref());
        let replica = replica.or_else(|| self.data_copies.get(workload)?.standby.as_ref());
        let standbys = self
            .placements
            .get(workload)?
            .copies
            .iter()
            .filter(|copy| copy.role == CopyRole::Standby);
        standbys.min_by_key(|copy| Some(&copy.cluster) != replica)
    }

    /// Returns the closest zone that contains a name.
    pub(super) fn zone_of(&self, host: &HostName) -> Option<&DnsZone> {
        host.with_parents().find_map(|parent| self.zones.get(&parent)).map(AsRef::as_ref)
    }

    /// Returns the addresses of a cluster in the network of a zone, or `None` if it has none.
    pub(super) fn addresses_in(
        &self,
        cluster: &ClusterName,
        zone: &DnsZone,
    ) -> Option<&BTreeSet<IpAddr>> {
        self.addresses
            .get(cluster)?
            .addresses
            .get(&zone.network)
            .filter(|addresses| !addresses.is_empty())
    }
}

async fn by_key<K: Ord, T: DeserializeOwned + Send + Sync + 'static>(
    lists: &impl Lists,
    kind: Kind,
    key: impl Fn(&T) -> K,
) -> Result<BTreeMap<K, Arc<T>>, Failure> {
    Ok(lists.all_typed::<T>(kind).await?.into_iter().map(|one| (key(&one), one)).collect())
}

/// The last drill of a workload that the state still contains.
#[derive(Clone)]
pub struct LastDrill {
    pub change: TicketName,
    pub began: Millis,
}

/// What the full check of one workload needs besides the [`Facts`].
pub struct Details {
    pub workload: Workload,
    pub secrets: Vec<SealedSecret>,
    pub last_drill: Option<LastDrill>,
    /// The result of each placement rule, or why it is unknown.
    pub report: Result<Report, String>,
    /// The answer of the standby's API server, or why there is none. `None` if it was not asked.
    pub tried: Option<Result<Vec<TriedObject>, String>>,
    /// `None` if the name servers were not asked.
    pub name_replies: Option<Vec<NameReplies>>,
    /// The states of the standby's volumes. Empty if its pods were not asked, or did not answer.
    pub volumes: Vec<Volume>,
}

impl Details {
    /// Reads the workload's secrets and drills. Asks neither the API server nor name servers.
    pub async fn read(
        lists: &impl Lists,
        workload: Workload,
        report: Result<Report, String>,
    ) -> Result<Self, Failure> {
        let selector = format!("spec.workload={}", workload.name);
        let is_own = |one: &&Arc<Resource>| one.spec["workload"] == workload.name.as_str();
        let secrets = if workload.spec.sealed().next().is_some() {
            lists.matching(Kind::Secret, &selector).await?
        } else {
            Vec::new()
        };
        let secrets = secrets
            .iter()
            .filter(is_own)
            .map(|one| from_resource(one))
            .collect::<Result<_, _>>()?;

        let changes = lists.matching(Kind::Change, &selector).await?;
        let is_drill = |one: &&Arc<Resource>| {
            one.spec["description"].as_str().is_some_and(verbund_texts::is_drill)
        };
        let drills = changes.iter().filter(is_own).filter(is_drill);
        let drills = drills.filter_map(|one| {
            let began = verbund_texts::millis_of(&one.metadata.created)?;
            Some(LastDrill { change: one.metadata.name.parse().ok()?, began })
        });
        let last_drill = drills.max_by_key(|drill| drill.began);

        Ok(Self {
            workload,
            secrets,
            last_drill,
            report,
            tried: None,
            name_replies: None,
            volumes: Vec::new(),
        })
    }

    /// Asks the copying pods of the standby how old its files are. The log's answer is enough for
    /// users who may not read logs.
    pub async fn ask_volumes(&mut self, client: &Client, facts: &Facts, standby: &ClusterName) {
        let copy = facts.data_copies.get(&self.workload.name);
        if let Some(copy) = copy.filter(|copy| copy.files_at(standby).is_current) {
            let read = volumes(client, copy, standby, WITH_STATUS).await;
            self.volumes = crate::unread::or_warn(crate::unread::unless_forbidden(read));
        }
    }

    /// Asks the API server of the standby whether it would accept the workload as an active copy.
    pub async fn try_manifests(&mut self, client: &Client, standby: &ClusterName) {
        let answers = async {
            let workload = bundle::open(client, self.workload.clone()).await?;
            let stored = placing::workload(client, &workload.name).await?;
            let to = match stored.spec.bundle() {
                Some(name) => {
                    let (_, key) = secret::existing(client, &stored.name, name).await?;
                    Some(secret::recipients::present(client, &key).await?)
                }
                None => None,
            };
            plan::try_at(client, &workload, standby, to.as_ref()).await
        };
        let answers = answers.await;

        self.tried = Some(match answers.map(|answers| answers.into_iter().next()) {
            Err(failure) => Err(failure.problem().to_owned()),
            Ok(Some(plan::Tried { failed: Some(failed), .. })) => Err(failed.detail),
            Ok(answer) => {
                answer.and_then(|answer| answer.found).ok_or_else(|| t!("standby-copy-silent"))
            }
        });
    }
}
