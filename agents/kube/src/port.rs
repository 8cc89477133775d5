//! Closes and opens the port at which other sites reach a database.

use std::collections::{BTreeMap, BTreeSet};

use kube::api::{Patch, PatchParams};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use verbund_agent_core::names;
use verbund_agent_core::postgres::{CLOSED_PORT, Exposure, PORT, is_closed, service_name};
use verbund_model::resource::{Millis, Postgres};
use verbund_model::{ClusterName, WorkloadName};

use crate::api::{As, Server, built};
use crate::credentials::{Credentials, Exposed};
use crate::error::KubeError;
use crate::events;

/// The content of [`names::CLOSED`]. It outlasts the agent.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Record {
    /// `None` while the port is open.
    since: Option<Millis>,
    /// The Secrets that an excluded member has known since then, by name.
    exposed: BTreeMap<String, Exposed>,
    /// The excluded clusters for which the port was ever closed.
    clusters: BTreeSet<ClusterName>,
}

pub struct Port<'a> {
    server: &'a Server,
    workload: &'a WorkloadName,
    data: &'a Postgres,
    service: Value,
    record: Record,
}

impl<'a> Port<'a> {
    /// Returns `None` if the database has no Service for other sites.
    pub async fn read(
        server: &'a Server,
        workload: &'a WorkloadName,
        data: &'a Postgres,
    ) -> Result<Option<Self>, KubeError> {
        let found =
            server.get(As::Workload(workload), &path(workload), &service_name(data)).await?;
        Ok(found.map(|service| {
            let text = service["metadata"]["annotations"][names::CLOSED].as_str();
            let record = text.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
            Self { server, workload, data, service, record }
        }))
    }

    /// Returns true if the port is open, and was closed once for each excluded cluster. A cluster
    /// still has its sessions if the owner has replaced the secrets while no agent ran.
    pub fn is_safe(&self, exposure: &Exposure) -> bool {
        !is_closed(&self.service)
            && self.record.since.is_none()
            && exposure.clusters.is_subset(&self.record.clusters)
    }

    /// Returns since when the port is closed.
    pub async fn close(&self, exposure: &Exposure, now: Millis) -> Result<Millis, KubeError> {
        // The owner's template may name the target, as CloudNativePG does in its pods.
        let open = [json!(PORT), json!("postgresql")];
        let ports = self.redirected(&open, &json!(CLOSED_PORT));
        let since = self.record.since.filter(|_| ports.is_empty()).unwrap_or(now);

        let mut record = Record { since: Some(since), ..self.record.clone() };
        record.clusters.extend(exposure.clusters.iter().cloned());

        // Closing must not wait for the Secrets, so a later call reads them.
        let workload = self.workload;
        if !ports.is_empty() {
            tracing::info!(%workload, "closing a database to other sites, because a member is excluded");
        } else if let Err(error) = self.read_exposed(&mut record, exposure).await {
            tracing::warn!(%workload, %error, "cannot read the Secrets of a closed database; retrying");
        }

        if record != self.record {
            self.write(ports, &record).await?;
        }
        Ok(since)
    }

    /// Opens the port. Fails, and writes an event, until the database uses these Secrets.
    pub async fn open(self, credentials: &BTreeSet<String>) -> Result<(), KubeError> {
        let exposed = Vec::from_iter(self.record.exposed.values());
        let current = Credentials::read(self.server, self.workload, credentials).await?;
        if let Some(why) = current.missing(self.data, &exposed).await? {
            let message = format!("The database stays closed to other sites, because {why}.");
            events::warn(self.server, self.workload, &self.service, "Closed", &message).await?;
            return Err(KubeError::Answer { what: "checking the database".to_owned(), why });
        }

        let ports = self.redirected(&[json!(CLOSED_PORT)], &json!(PORT));
        self.write(ports, &Record { clusters: self.record.clusters.clone(), ..Record::default() })
            .await
    }

    /// Reads the `known` Secrets that the record lacks.
    async fn read_exposed(
        &self,
        record: &mut Record,
        Exposure { known, changed, .. }: &Exposure,
    ) -> Result<(), KubeError> {
        let is_unread = |name: &&String| !record.exposed.contains_key(*name);
        let unread: BTreeSet<String> = known.iter().filter(is_unread).cloned().collect();
        let secrets = Credentials::read(self.server, self.workload, &unread).await?;
        let read = |name: &String| (name.clone(), secrets.exposed(name, changed.contains(name)));
        record.exposed.extend(unread.iter().map(read));
        Ok(())
    }

    /// Returns a patch for each port whose target is one of `from`.
    fn redirected(&self, from: &[Value], to: &Value) -> Vec<Value> {
        let ports = self.service["spec"]["ports"].as_array().into_iter().flatten();
        let ports = ports.filter(|port| from.contains(&port["targetPort"]));
        ports.map(|port| json!({ "port": port["port"], "targetPort": to })).collect()
    }

    async fn write(&self, ports: Vec<Value>, record: &Record) -> Result<(), KubeError> {
        let metadata = json!({ "annotations": { names::CLOSED: json!(record).to_string() } });
        let patch = Patch::Strategic(json!({ "metadata": metadata, "spec": { "ports": ports } }));

        let (workload, name) = (self.workload, service_name(self.data));
        let what = format!("changing the Service {workload}/{name}");
        let request =
            kube::core::Request::new(path(workload)).patch(&name, &PatchParams::default(), &patch);
        self.server
            .call::<Value>(As::Workload(workload), &what, built(&what, request)?)
            .await
            .map(drop)
    }
}

fn path(workload: &WorkloadName) -> String {
    format!("/api/v1/namespaces/{workload}/services")
}
