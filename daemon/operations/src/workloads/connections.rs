//! The connections between clusters that databases and the copies of files need.

use std::collections::BTreeMap;

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::resource::{Address, Cluster, DataCopy, Replication};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SiteName, WorkloadName};

use crate::cache::lists::Lists as _;

/// A connection from one cluster to the database or the files in another one.
#[derive(Debug, PartialEq, Eq)]
pub struct DataConnection {
    pub workload: WorkloadName,
    pub from: (SiteName, ClusterName),
    pub to: (SiteName, ClusterName),
    pub address: Address,
    /// The claim whose files are copied. `None` for a database.
    pub claim: Option<String>,
}

/// Returns the connections of all workloads.
pub async fn read(client: &Client) -> Result<Vec<DataConnection>, Failure> {
    let replications = client.all_typed::<Replication>(Kind::Replication).await?;
    let copies = client.all_typed::<DataCopy>(Kind::DataCopy).await?;
    if replications.is_empty() && copies.is_empty() {
        return Ok(Vec::new());
    }

    let clusters = client.all_typed::<Cluster>(Kind::Cluster).await?;
    let sites =
        clusters.iter().map(|cluster| (cluster.name.clone(), cluster.site.clone())).collect();
    let databases = replications.iter().flat_map(|replication| of(replication, &sites));
    Ok(databases.chain(copies.iter().flat_map(|copy| of_files(copy, &sites))).collect())
}

/// Returns both directions for each claim, as far as the addresses are known.
fn of_files(copy: &DataCopy, sites: &BTreeMap<ClusterName, SiteName>) -> Vec<DataConnection> {
    let place = |cluster: &ClusterName| Some((sites.get(cluster)?.clone(), cluster.clone()));
    let (Some(source), Some(standby)) =
        (place(&copy.source), copy.standby.as_ref().and_then(place))
    else {
        return Vec::new();
    };

    let mut all = Vec::new();
    for (claim, address) in &copy.volumes {
        let back = copy.standby_addresses.get(claim);
        for (from, to, address) in
            [(&standby, &source, address.as_ref()), (&source, &standby, back)]
        {
            all.extend(address.map(|address| DataConnection {
                workload: copy.workload.clone(),
                from: from.clone(),
                to: to.clone(),
                address: address.clone(),
                claim: Some(claim.clone()),
            }));
        }
    }
    all
}

/// Returns both directions, because the roles change with each move. Databases without an address
/// are left out.
fn of(replication: &Replication, sites: &BTreeMap<ClusterName, SiteName>) -> Vec<DataConnection> {
    let Some(standby) = &replication.standby else { return Vec::new() };
    let place = |cluster: &ClusterName| Some((sites.get(cluster)?.clone(), cluster.clone()));
    let connection = |(from, to): (&ClusterName, &ClusterName)| {
        let (workload, address) = (replication.workload.clone(), replication.address(to)?.clone());
        Some(DataConnection { workload, from: place(from)?, to: place(to)?, address, claim: None })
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

    #[test]
    fn files_need_both_directions() {
        let site = |name: &str| (format!("{name}-1").parse().unwrap(), name.parse().unwrap());
        let address = |text: &str| text.parse::<Address>().unwrap();
        let copy = DataCopy {
            standby: Some(site("sued").0),
            volumes: [("files".to_owned(), Some(address("192.0.2.1:1")))].into(),
            standby_addresses: [("files".to_owned(), address("192.0.2.2:2"))].into(),
            ..DataCopy::first("fach".parse().unwrap(), site("nord").0, 1)
        };

        let found = of_files(&copy, &[site("nord"), site("sued")].into());
        let found: Vec<_> = found.iter().map(|one| (one.to.0.as_str(), one.address.port)).collect();
        assert_eq!(found, [("nord", 1), ("sued", 2)]);
    }
}
