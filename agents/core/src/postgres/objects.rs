//! The fields that the agent adds to a `Cluster`, and the objects that accompany it.

use serde_json::{Value, json};
use verbund_model::ClusterName;
use verbund_model::resource::Postgres;

use super::Database;
use super::fields::{field, push, set};
use super::sample::{PORT, QUERY, service_name};
use super::settings::QUERIES;
use crate::desired::DesiredCopy;
use crate::object::{Object, ObjectKey, Origin, owner};
use crate::settings::Settings;
use crate::{names, role};

/// The entry of `externalClusters` for the first copy. It has no `application_name`, because
/// PostgreSQL would count a running `pg_basebackup` as the standby.
const FIRST_COPY: &str = "verbund-first-copy";
/// The port at which the operator controls an instance. Before CloudNativePG 1.30, it has no
/// authentication.
const CONTROL_PORT: u16 = 8000;
const METRICS_PORT: u16 = 9187;
/// The usual ports of API servers. Instances read their `Cluster` there.
const API_PORTS: [u16; 3] = [443, 6443, 8443];
/// Keeps the names of clusters apart from those of instances.
pub(super) const SITE_PREFIX: &str = "verbund-site-";

/// Returns the key of a database's `Cluster`.
pub(crate) fn key(copy: &DesiredCopy, data: &Postgres) -> ObjectKey {
    ObjectKey::new(
        &format!("{}/v1", Postgres::GROUP),
        "Cluster",
        Some(copy.workload.as_str()),
        &data.postgres,
    )
}

/// Returns the name of a cluster in `externalClusters` and as a standby.
pub(super) fn site_name(cluster: &ClusterName) -> String {
    format!("{SITE_PREFIX}{cluster}")
}

/// Returns the ConfigMap with the query for samples, and the NetworkPolicy for the instances.
pub(crate) fn companions(copy: &DesiredCopy, settings: &Settings) -> Vec<Object> {
    let Some(wanted) = &copy.database else { return Vec::new() };
    let (workload, name) = (copy.workload.as_str(), service_name(&wanted.data));
    let object = |api: &str, kind: &str, mut body: Value| {
        (body["apiVersion"], body["kind"]) = (api.into(), kind.into());
        body["metadata"] =
            json!({ "name": name, "namespace": workload, "labels": owner(workload) });
        Object::seal(ObjectKey::new(api, kind, Some(workload), &name), Origin::Manifest, body)
    };
    let copies = wanted.replication.iter().flat_map(|log| log.copies.values());
    let others = copies.filter_map(|copy| Some(copy.address.as_ref()?.port));
    let tcp = |port: u16| json!({ "protocol": "TCP", "port": port });
    let egress: Vec<Value> =
        [PORT, CONTROL_PORT].into_iter().chain(API_PORTS).chain(others).map(tcp).collect();

    let instances = json!({ "matchLabels": { "cnpg.io/cluster": wanted.data.postgres } });
    // A workload could give its own pods the operator's label.
    let operator = json!({
        "namespaceSelector": { "matchExpressions": [{ "key": names::WORKLOAD, "operator": "DoesNotExist" }] },
        "podSelector": { "matchLabels": { "app.kubernetes.io/name": "cloudnative-pg" } },
    });
    let mut clients = json!({ "ports": [tcp(PORT)] });
    if !settings.database_sources.is_empty() {
        let networks =
            settings.database_sources.iter().map(|cidr| json!({ "ipBlock": { "cidr": cidr } }));
        clients["from"] = networks.chain([json!({ "podSelector": {} })]).collect();
    }

    let policy = json!({ "spec": {
        "podSelector": instances,
        "policyTypes": ["Ingress", "Egress"],
        "ingress": [
            clients,
            { "ports": [tcp(METRICS_PORT)] },
            { "ports": [tcp(CONTROL_PORT)], "from": [{ "podSelector": instances }, operator] },
        ],
        "egress": [{ "ports": egress }],
    } });
    vec![
        object("v1", "ConfigMap", json!({ "data": { QUERIES: QUERY } })),
        object("networking.k8s.io/v1", "NetworkPolicy", policy),
    ]
}

impl Database<'_> {
    /// Adds the fields for replication between sites to the body of the `Cluster`. Returns true if
    /// its image is now that of the existing one, which must not be changed.
    pub(crate) fn complete(&self, body: &mut Value) -> bool {
        let keeps_image = self.record_manifest(body);

        let (data, log) = (self.data(), self.replication());
        let authority = data.authority().map(|name| name.to_string());
        set(body, &["spec", "certificates", "serverCASecret"], authority.clone());
        set(body, &["spec", "certificates", "clientCASecret"], authority);
        set(body, &["spec", "inheritedMetadata", "labels", names::ROLE], role::BOTH);
        // Each site has its own passwords. The annotation changes the Secrets, so that a new
        // primary sets its passwords again.
        let activation = log.map_or(self.copy.epoch, |log| log.epoch);
        set(
            body,
            &["spec", "inheritedMetadata", "annotations", names::ACTIVATION],
            activation.to_string(),
        );
        if let Some(log) = log {
            set(body, &["metadata", "annotations", names::LINEAGE], log.lineage.to_string());
            set(body, &["metadata", "annotations", names::BEGAN], log.began.to_string());
        }

        self.add_settings(body);
        self.add_service(body);
        self.add_replication(body);
        self.add_bootstrap(body);
        self.add_own_archive(body);
        self.add_commit_rules(body);
        keeps_image
    }

    /// Stores the manifest in an annotation of its own body. Returns true if the body has got the
    /// existing image.
    fn record_manifest(&self, body: &mut Value) -> bool {
        let mut manifest = body.clone();
        let keeps_image = self.keep_image(body, &mut manifest);

        set(body, &["metadata", "annotations", names::MANIFEST], manifest.to_string());
        keeps_image
    }

    /// Returns the last manifest that the cluster has accepted.
    pub(crate) fn accepted_manifest(&self) -> Option<Value> {
        let text = self.live.as_ref()?["metadata"]["annotations"][names::MANIFEST].as_str()?;
        let is_this = |body: &Value| self.data().is_cluster(body);
        serde_json::from_str(text).ok().filter(is_this)
    }

    /// Adds the Service through which other sites reach the primary, unless the manifest defines
    /// it.
    fn add_service(&self, body: &mut Value) {
        let (name, path) =
            (service_name(self.data()), &["spec", "managed", "services", "additional"]);
        let mut services = field(body, path).as_array().into_iter().flatten();
        if !services.any(|service| service["serviceTemplate"]["metadata"]["name"] == *name) {
            let template =
                json!({ "metadata": { "name": name }, "spec": { "type": "LoadBalancer" } });
            push(body, path, json!({ "selectorType": "rw", "serviceTemplate": template }));
        }
    }

    fn add_replication(&self, body: &mut Value) {
        let log = self.replication();
        let awaited = self.followed().filter(|_| self.is_behind());
        let primary = self.hands_over_to().or(awaited).or(log.map(|log| &log.primary));
        let primary = primary.unwrap_or(self.here);
        let standby = log.and_then(|log| log.standby.as_ref());
        let source = if primary == self.here { standby.unwrap_or(self.here) } else { primary };
        let mut replica = json!({ "self": site_name(self.here), "primary": site_name(primary), "source": site_name(source) });
        if let Some(token) = self.promotion_token().filter(|_| awaited.is_none()) {
            replica["promotionToken"] = token.into();
        }
        set(body, &["spec", "replica"], replica);
        push(body, &["spec", "externalClusters"], self.external(&site_name(self.here), self.here));
        push(body, &["spec", "externalClusters"], self.external(FIRST_COPY, source));
        if source != self.here {
            let mut other = self.external(&site_name(source), source);
            other["connectionParameters"]["application_name"] = site_name(self.here).into();
            push(body, &["spec", "externalClusters"], other);
        }
    }

    /// Returns the host and port of a cluster's database. Connections fail if it has no address, or
    /// is excluded or suspended.
    fn address(&self, cluster: &ClusterName) -> (&str, u16) {
        let address = self.replication().and_then(|log| log.address(cluster));
        let address = address.filter(|_| !self.is_distrusted(cluster));
        address.map_or(("unknown.invalid", PORT), |address| (&address.host, address.port))
    }

    /// Returns true if the `Cluster` in the API server has another host for a cluster than it should.
    pub(super) fn has_stale_host(&self, cluster: &ClusterName) -> bool {
        let all = self.live.iter().filter_map(|live| live["spec"]["externalClusters"].as_array());
        let mut entries = all.flatten().filter(|entry| entry["name"] == *site_name(cluster));
        entries.any(|entry| entry["connectionParameters"]["host"] != self.address(cluster).0)
    }

    fn external(&self, name: &str, cluster: &ClusterName) -> Value {
        let (host, port) = self.address(cluster);
        let certificate = format!("{}-replication", self.data().postgres);
        json!({
            "name": name,
            // The CA belongs to this database alone, so the name in the certificate does not
            // matter.
            "connectionParameters": {
                "host": host, "port": port.to_string(), "user": "streaming_replica", "dbname": "postgres",
                "sslmode": "verify-ca", "connect_timeout": "5",
            },
            "sslCert": { "name": certificate, "key": "tls.crt" },
            "sslKey": { "name": certificate, "key": "tls.key" },
            "sslRootCert": { "name": self.data().authority(), "key": "ca.crt" },
        })
    }

    /// Once the log knows the database, a new `Cluster` starts as a copy. So an empty database
    /// never replaces rows. An existing one keeps its method, because defaults of the old method
    /// would remain beside a new one.
    pub(super) fn is_copy(&self) -> bool {
        let is_copy =
            |live: &Value| live["spec"]["bootstrap"]["pg_basebackup"]["source"] == FIRST_COPY;
        self.live.as_deref().map_or(self.replication().is_some(), is_copy)
    }

    fn add_bootstrap(&self, body: &mut Value) {
        if !self.is_copy() {
            return;
        }
        let mut copy = json!({ "source": FIRST_COPY });
        for method in
            body["spec"]["bootstrap"].as_object().into_iter().flat_map(|methods| methods.values())
        {
            for name in
                ["database", "owner", "secret"].into_iter().filter(|name| !method[name].is_null())
            {
                copy[name] = method[name].clone();
            }
        }
        set(body, &["spec", "bootstrap"], json!({ "pg_basebackup": copy }));
    }
}
