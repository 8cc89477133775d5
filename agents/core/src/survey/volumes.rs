//! Guesses what each volume holds, and so whether it can follow a failover.

use serde_json::Value;
use verbund_model::resource::Postgres;

use super::{Pod, Survey, is, text};
use crate::claims::databases::{FILES, is_suspected, looks_like};
use crate::claims::losses::{Holder, holders};
use crate::claims::{items, name_of};
use crate::files::volumes::{Unusable, creates, find};
use crate::manifest::Manifest;
use crate::names;
use crate::object::ObjectKey;

const POSTGRES: &str = "postgres postgis pgdata timescale";
/// Queues, object stores and indexes that `apply` does not take for a database.
const STORES: &str = "zeebe nats jetstream activemq artemis pulsar redpanda minio seaweed garage \
    rustfs meilisearch typesense qdrant milvus weaviate manticore dragonfly ferretdb";
/// Programs that keep a database in their volume by default, without any setting that shows it.
const EMBEDDING: &str = "grafana vaultwarden metabase uptime-kuma";

/// A claim, a claim template, or a custom resource with storage.
#[derive(Debug, PartialEq, Eq)]
pub struct Volume {
    /// The name of the claim, a pattern such as `data-web-*`, or kind and name of the resource.
    pub name: String,
    pub content: Content,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Content {
    Files(Files),
    /// A `Cluster` of CloudNativePG, with its name.
    CloudNativePg(String),
    /// PostgreSQL without an operator.
    Postgres,
    /// Files beside a database without a server, such as SQLite or H2.
    Embedded,
    /// Another database, a queue, an object store or an index.
    Store,
    /// The volumes of another operator.
    Operated,
    /// Files that cannot be copied.
    Unusable,
    /// Pods mount the claim, but nothing creates it.
    Missing,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Files {
    /// The entries for `data.volumes`.
    pub entries: Vec<String>,
    /// `None` if the manifests name the user who owns the files.
    pub unknown_user: Option<UnknownUser>,
}

/// The object that must name the owner of the files.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct UnknownUser {
    pub kind: String,
    pub name: String,
    /// The `fsGroup` of the pod, which is usually the number of its user, too.
    pub group: Option<u64>,
}

impl<'a> Survey<'a> {
    /// Returns the volumes for which the manifests do not declare what happens to their data.
    #[must_use]
    pub fn volumes(&self) -> Vec<Volume> {
        let manifest = |body: &Value| Manifest {
            key: ObjectKey::new(
                text(&body["apiVersion"]),
                text(&body["kind"]),
                None,
                name_of(body),
            ),
            body: body.clone(),
            take_over: false,
            defined_by: None,
        };
        let manifests: Vec<Manifest> = self.objects.iter().map(manifest).collect();

        let all = holders(self.objects).into_iter().filter(|holder| holder.way.is_none());
        all.map(|holder| Volume { content: self.content(&holder, &manifests), name: holder.name })
            .collect()
    }

    fn content(&self, holder: &Holder<'_>, manifests: &[Manifest]) -> Content {
        let (object, all) = (holder.object, self.objects);
        let Some(claim) = holder.claims.first() else {
            return if is(object, Postgres::GROUP, "Cluster") {
                Content::CloudNativePg(name_of(object).to_owned())
            } else {
                Content::Operated
            };
        };

        let mut users: Vec<&Pod<'a>> = self.pods.iter().filter(|pod| mounts(pod, claim)).collect();
        users.sort_by_key(|pod| pod.is_job());
        let has_files = object["metadata"]["annotations"][names::DATA] == FILES;

        match find(claim, manifests) {
            Err(Unusable::Missing { .. }) => Content::Missing,
            _ if looks_like(POSTGRES, claim, all) => Content::Postgres,
            _ if !has_files && self.has_embedded_database(claim, &users) => Content::Embedded,
            _ if is_suspected(claim, all) || looks_like(STORES, claim, all) => Content::Store,
            Err(_) => Content::Unusable,
            // The standby would never be current, because the claim does not come to exist.
            Ok(_) if self.is_idle(object) => Content::Unusable,
            Ok(volume) => {
                let group =
                    users.first().and_then(|pod| pod.spec["securityContext"]["fsGroup"].as_u64());
                let unknown_user = (volume.uid().is_none()).then(|| UnknownUser {
                    kind: text(&object["kind"]).to_owned(),
                    name: name_of(object).to_owned(),
                    group: group.filter(|group| *group > 0),
                });
                // A pattern is refused under an autoscaler.
                let entries = if self.is_scaled(object) {
                    holder.claims.clone()
                } else {
                    vec![holder.name.clone()]
                };
                Content::Files(Files { entries, unknown_user })
            }
        }
    }

    /// Returns true if the pods that use a claim seem to keep a database without a server in it.
    fn has_embedded_database(&self, claim: &str, users: &[&Pod<'a>]) -> bool {
        let (mut is_named, mut has_server) = (false, false);
        for setting in users.iter().flat_map(|pod| self.settings(pod)) {
            let (key, value) = (setting.key.to_lowercase(), setting.value.to_lowercase());
            let is_of_database = key.contains("database") || key.contains("db_");
            let starts = |names: &[&str]| names.iter().any(|name| value.starts_with(name));

            is_named |= starts(&["sqlite", "jdbc:h2:"])
                || value.contains(":sqlite:")
                || (is_of_database && value == "h2");
            has_server |= is_of_database && starts(&["postgres", "mysql", "mariadb"]);
        }

        is_named
            || looks_like("sqlite", claim, self.objects)
            || (!has_server && looks_like(EMBEDDING, claim, self.objects))
    }
}

fn mounts(pod: &Pod<'_>, claim: &str) -> bool {
    let mut volumes = items(&pod.spec["volumes"]);
    creates(pod.owner, claim)
        || volumes.any(|one| one["persistentVolumeClaim"]["claimName"] == claim)
}
