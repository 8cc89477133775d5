//! Drafts the document of a workload from charts and manifests. Nothing is sent.

mod causes;
mod data;
mod network;
pub mod placeholders;
mod settings;
mod sources;
#[cfg(test)]
mod tests;
mod writer;

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::path::Path;

use serde::Serialize;
use serde_json::{Value, json};
use verbund_agent_core::survey::Survey;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_all};
use verbund_model::resource::{Cluster, ClusterAddresses};
use verbund_model::view::{API_VERSION, Kind};
use verbund_model::{OrgName, WorkloadName};
use verbund_texts::t;

use self::data::DataPlan;
pub use self::sources::Source;
use self::sources::Sources;
use self::writer::{Writer, flow};
use crate::cache::lists::organisation_of;
use crate::documents::document::{Access, Origin, unchecked};
use crate::workloads::apply;

/// What a draft uses of the federation. It also works with nothing.
#[derive(Default)]
pub struct Known {
    pub organisation: Option<OrgName>,
    pub clusters: Vec<Cluster>,
    /// The addresses of all ingresses.
    pub addresses: BTreeSet<IpAddr>,
}

impl Known {
    /// Reads the clusters, and the organisation of the user.
    pub async fn read(client: &Client) -> Result<Self, Failure> {
        let key = client.get(Kind::Key, &client.author().await?.id().to_string()).await?;
        let clusters = read_all(client, Kind::Cluster).await?;
        let addresses: Vec<ClusterAddresses> = read_all(client, Kind::ClusterAddresses).await?;

        Ok(Self {
            organisation: key.and_then(|key| organisation_of(&key.value)),
            clusters,
            addresses: addresses
                .into_iter()
                .flat_map(|one| one.addresses.into_values())
                .flatten()
                .collect(),
        })
    }

    /// Returns values for the four requirements that the user fills in. A chart is rendered for
    /// the clusters that meet them.
    fn requirements(&self) -> Value {
        match self.clusters.first() {
            Some(Cluster { spec, .. }) => {
                json!({ "zone": spec.zone, "schutzbedarf": spec.schutzbedarf,
                "confidentiality": spec.confidentiality, "stage": spec.stage })
            }
            None => json!({ "zone": "internal", "schutzbedarf": "normal",
                "confidentiality": "internal", "stage": "production" }),
        }
    }
}

#[derive(Debug, Serialize)]
pub struct Draft {
    pub workload: WorkloadName,
    /// The commented YAML.
    pub text: String,
    /// The fields that the user must fill in.
    pub unfilled: Vec<String>,
    /// Why it could not run even then. A cause may have several lines.
    pub causes: Vec<String>,
}

/// Drafts one workload from all sources. Their paths are relative to `directory`, where the draft
/// must be saved. Fails if a source cannot be read.
pub fn draft(
    given: &[Source],
    name: Option<WorkloadName>,
    known: &Known,
    directory: &Path,
    access: Access,
) -> Result<Draft, Failure> {
    let organisation: OrgName = "example".parse().map_err(Failure::internal)?;
    let origin =
        Origin { directory, organisation: Some(&organisation), clusters: &known.clusters, access };
    let read = |workload: &WorkloadName, mut spec: Value| {
        spec["requirements"] = known.requirements();
        spec["requirements"]["amounts"] = json!({});
        spec["mode"] = json!({ "parallel": { "copies": 1 } });
        (spec["stopBudget"], spec["failover"]) = (1.into(), "ask".into());
        unchecked::objects(workload.as_str(), spec, origin)
            .map_err(|reason| Failure::new(t!("draft-unreadable", reason = reason)))
    };

    let mut sources = Sources::find(given, name.clone(), directory)?;
    if name.is_none() {
        // Manifests that name a namespace fit only a workload of that name.
        let objects = read(&sources.workload, json!({ "manifestFiles": sources.files }))?;
        let named =
            objects.iter().find_map(|one| one["metadata"]["namespace"].as_str()?.parse().ok());
        sources = Sources::find(given, named, directory)?;
    }
    let objects = read(&sources.workload, sources.fields())?;

    let text = write(&sources, &objects, known);
    let mut document = apply::parse("draft", &text)?.into_iter().next().unwrap_or_default();
    let unfilled = placeholders::fill(&mut document["spec"], &known.requirements());
    let refusal = apply::prepare_one(document, origin).err().unwrap_or_default();

    let mut causes = causes::in_refusal(&refusal);
    causes.extend(causes::level(settings::level(&objects), &known.clusters));
    causes.extend(causes::cluster_scoped(&objects, &known.clusters));
    causes.extend(data::missing_claims(&Survey::new(sources.workload.as_str(), &objects)));
    Ok(Draft { workload: sources.workload, text, unfilled, causes })
}

/// Returns the draft for objects that are in one file. Checks nothing.
pub fn of_objects(workload: WorkloadName, file: &str, objects: &[Value]) -> String {
    write(&Sources::of_file(workload, file), objects, &Known::default())
}

fn write(sources: &Sources, objects: &[Value], known: &Known) -> String {
    let name = sources.workload.as_str();
    let (survey, level) = (Survey::new(name, objects), settings::level(objects));
    let (plan, mut out) = (DataPlan::of(&survey), Writer::default());

    out.comment(0, &t!("draft-title", placeholder = placeholders::TODO));
    head(&mut out, Kind::Workload, name);
    settings::requirements(&mut out, known, level);
    sources.write(&mut out);
    settings::failover(&mut out, &survey, &plan);
    plan.write(&mut out, name, level);
    settings::names(&mut out, &survey);
    network::write(&mut out, &survey, objects, plan.database, known);

    out.line(0, "---");
    out.comment(0, &t!("draft-change"));
    head(&mut out, Kind::Change, &format!("failover-{name}"));
    out.line(1, &format!("workload: {}", flow(name)));
    out.line(1, &format!("description: {}", flow(t!("draft-change-description"))));
    out.end()
}

fn head(out: &mut Writer, kind: Kind, name: &str) {
    out.line(0, &format!("apiVersion: {API_VERSION}"));
    out.line(0, &format!("kind: {}", kind.as_str()));
    out.line(0, &format!("metadata: {{name: {}}}", flow(name)));
    out.line(0, "spec:");
}
