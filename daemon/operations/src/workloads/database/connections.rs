//! The connections between clusters that the replication of databases needs.

use std::collections::BTreeMap;

use verbund_client::Client;
use verbund_model::resource::{Address, Cluster, Replication};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SiteName, WorkloadName};

use crate::cache::lists::Lists as _;

/// A connection from one cluster to the database in another one.
#[derive(Debug, PartialEq, Eq)]
pub struct DatabaseConnection {
    pub workload: WorkloadName,
    pub from: (SiteName, ClusterName),
    pub to: (SiteName, ClusterName),
    pub address: Address,
}

/// Returns the connections of all databases. Returns none if the site does not know such databases,
/// or does not answer.
pub async fn read(client: &Client) -> Vec<DatabaseConnection> {
    let replications = client.all_typed::<Replication>(Kind::Replication).await.unwrap_or_default();
    if replications.is_empty() {
        return Vec::new();
    }
    let clusters = client.all_typed::<Cluster>(Kind::Cluster).await.unwrap_or_default();
    let sites =
        clusters.iter().map(|cluster| (cluster.name.clone(), cluster.site.clone())).collect();
    replications.iter().flat_map(|replication| of(replication, &sites)).collect()
}

/// Returns both directions, because the roles change with each move. Databases without an address
/// are left out.
fn of(
    replication: &Replication,
    sites: &BTreeMap<ClusterName, SiteName>,
) -> Vec<DatabaseConnection> {
    let Some(standby) = &replication.standby else { return Vec::new() };
    let place = |cluster: &ClusterName| Some((sites.get(cluster)?.clone(), cluster.clone()));
    let connection = |(from, to): (&ClusterName, &ClusterName)| {
        let (workload, address) = (replication.workload.clone(), replication.address(to)?.clone());
        Some(DatabaseConnection { workload, from: place(from)?, to: place(to)?, address })
    };
    [(standby, &replication.primary), (&replication.primary, standby)]
        .into_iter()
        .filter_map(connection)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workloads::database::tests::replication;

    #[test]
    fn each_known_address_has_a_connection() {
        let site = |name: &str| (format!("{name}-1").parse().unwrap(), name.parse().unwrap());
        let (mut replication, sites) =
            (replication("current", Some(1)), [site("nord"), site("sued")].into());
        assert!(of(&replication, &sites).is_empty());
        replication
            .copies
            .values_mut()
            .for_each(|copy| copy.address = "192.0.2.1:5432".parse().ok());
        let found: Vec<String> = of(&replication, &sites)
            .iter()
            .map(|one| format!("{}>{}", one.from.0, one.to.0))
            .collect();
        assert_eq!(found, ["sued>nord", "nord>sued"]);
    }
}
