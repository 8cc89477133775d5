//! Runs SQL in the instance of a database that other sites reach, through its Unix socket.

use std::net::IpAddr;

use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;

use crate::api::{As, Server};
use crate::error::KubeError;
use crate::pods;

/// The primary's pod. A former primary has restarted as a replica, so it has no old sessions.
pub struct Primary<'a> {
    server: &'a Server,
    workload: &'a WorkloadName,
    pod: String,
    /// The addresses of all pods in its namespace, which a watch may not have reported yet.
    pub local_addresses: Vec<IpAddr>,
}

impl<'a> Primary<'a> {
    /// Returns `None` if it does not run.
    pub async fn find(
        server: &'a Server,
        workload: &'a WorkloadName,
        data: &Postgres,
    ) -> Result<Option<Self>, KubeError> {
        let path = format!("/api/v1/namespaces/{workload}/pods");
        let all = server.list(As::Agent, &path, None).await?;
        let primary = all.iter().find(|pod| {
            let labels = &pod["metadata"]["labels"];
            pod["status"]["phase"] == "Running"
                && labels["cnpg.io/cluster"] == *data.postgres
                && labels["cnpg.io/instanceRole"] == "primary"
        });

        let local_addresses = all.iter().flat_map(pods::addresses).collect();
        let name = primary.and_then(|pod| pod["metadata"]["name"].as_str());
        Ok(name.map(|pod| Self { server, workload, pod: pod.to_owned(), local_addresses }))
    }

    /// Returns one line for each row.
    pub async fn query(&self, query: &str) -> Result<String, KubeError> {
        // No function of the owner may run with the rights of the superuser.
        let target = "dbname=postgres user=postgres options=-csearch_path=pg_catalog";
        let command = ["psql", "-AtX", "-d", target, "-v", "ON_ERROR_STOP=1"];
        // A query with thousands of addresses would be too long for an argument.
        let input = format!("{query};\n\\q\n");
        self.server.exec(self.workload, &self.pod, "postgres", &command, &input).await
    }
}
