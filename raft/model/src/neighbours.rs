//! The parts of manifests that reach beyond their own workload: host names, and the labels and
//! annotations of the namespace.
//!
//! Apply depends on these answers, so they change only with a log format.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::resource::ClusterSpec;
use crate::{Document, HostName};

/// The value of a cluster's label that allows its key on the namespaces of workloads.
pub const ALLOWED_ON_NAMESPACES: &str = "allowed-on-namespaces";

const METADATA: [&str; 2] = ["labels", "annotations"];
/// The beginnings of keys that only the agent and the API server set on a namespace.
const RESERVED: [&str; 3] =
    ["verbund.de/", "pod-security.kubernetes.io/", "kubernetes.io/metadata.name"];

/// Returns the host names for which manifests ask for requests, as [`host`] writes them. They are
/// those of an Ingress, an OpenShift Route, and an HTTPRoute, GRPCRoute or TLSRoute, also in lists.
#[must_use]
pub fn hosts<'a>(manifests: impl IntoIterator<Item = &'a Document>) -> BTreeSet<String> {
    // A document's text is canonical, so most need not be parsed.
    let is_likely = |one: &&Document| ["Ingress", "Route"].iter().any(|k| one.as_str().contains(k));

    let mut found = BTreeSet::new();
    for manifest in manifests.into_iter().filter(is_likely) {
        add_hosts(&manifest.to_value(), "", &mut found);
    }
    found
}

/// Returns a host name or a wildcard such as `*.fach.example`, in lower case and without a final
/// dot. Returns `None` for any other text.
#[must_use]
pub fn host(text: &str) -> Option<String> {
    let text = text.strip_suffix('.').unwrap_or(text).to_ascii_lowercase();
    let is_valid = text.strip_prefix("*.").unwrap_or(&text).parse::<HostName>().is_ok();
    is_valid.then_some(text)
}

/// `listed` is the kind of an item of a typed list, which may omit its own.
fn add_hosts(object: &Value, listed: &str, found: &mut BTreeSet<String>) {
    let (kind, spec) = (object["kind"].as_str().unwrap_or(listed), &object["spec"]);
    if let Some(listed) = kind.strip_suffix("List") {
        return items(&object["items"]).for_each(|item| add_hosts(item, listed, found));
    }

    let mut add = |text: &str| found.extend(host(text));
    match kind {
        "Ingress" => {
            items(&spec["rules"]).filter_map(|rule| rule["host"].as_str()).for_each(&mut add);

            // A wildcard here only describes a certificate, which tenants often share.
            let certified = items(&spec["tls"]).flat_map(|tls| texts(&tls["hosts"]));
            certified.filter(|name| !name.starts_with('*')).for_each(&mut add);

            for alias in aliases(object) {
                // For nginx, a leading dot means the name and all names below it.
                if alias.starts_with('.') {
                    add(&format!("*{alias}"));
                }
                add(alias.trim_start_matches('.'));
            }
        }
        "Route" => {
            let name = spec["host"].as_str().unwrap_or_default();
            add(name);
            if let Some((_, parent)) = name.split_once('.')
                && spec["wildcardPolicy"] == "Subdomain"
            {
                add(&format!("*.{parent}"));
            }
        }
        "HTTPRoute" | "GRPCRoute" | "TLSRoute" => texts(&spec["hostnames"]).for_each(add),
        _ => {}
    }
}

/// Returns the further names that ingress-nginx and HAProxy give to an Ingress.
fn aliases(ingress: &Value) -> impl Iterator<Item = &str> {
    let annotations = ingress["metadata"]["annotations"].as_object().into_iter().flatten();
    annotations
        .filter(|(key, _)| key.ends_with("/server-alias"))
        .filter_map(|(_, names)| names.as_str())
        .flat_map(|names| names.split(|c: char| c == ',' || c.is_whitespace()))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn texts(list: &Value) -> impl Iterator<Item = &str> {
    items(list).filter_map(Value::as_str)
}

/// Returns the keys of the labels and annotations that manifests set on their namespace.
#[must_use]
pub fn namespace_keys(manifests: &[Document]) -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    for namespace in manifests.iter().filter_map(namespace) {
        let fields = METADATA.iter().filter_map(|field| namespace["metadata"][field].as_object());
        keys.extend(fields.flat_map(|field| field.keys().cloned()));
    }

    keys.retain(|key| !RESERVED.iter().any(|reserved| key.starts_with(reserved)));
    keys
}

/// Returns the manifests with only these labels and annotations on their namespace.
#[must_use]
pub fn with_namespace_keys(manifests: &[Document], allowed: &BTreeSet<String>) -> Vec<Document> {
    let narrow = |manifest: &Document| {
        let mut namespace = namespace(manifest)?;
        for field in METADATA {
            let keys = namespace.get_mut("metadata")?.get_mut(field).and_then(Value::as_object_mut);
            keys.into_iter().for_each(|keys| keys.retain(|key, _| allowed.contains(key)));
        }
        Document::from_value(&namespace)
    };
    manifests.iter().map(|one| narrow(one).unwrap_or_else(|| one.clone())).collect()
}

fn namespace(manifest: &Document) -> Option<Value> {
    let likely = manifest.as_str().contains(r#""kind":"Namespace""#).then(|| manifest.to_value());
    likely.filter(|body| body["apiVersion"] == "v1" && body["kind"] == "Namespace")
}

impl ClusterSpec {
    /// Returns the keys of the labels and annotations that workloads may set on their namespaces.
    #[must_use]
    pub fn namespace_keys(&self) -> BTreeSet<String> {
        let allowing = self.labels.iter().filter(|(_, value)| *value == ALLOWED_ON_NAMESPACES);
        allowing.map(|(key, _)| key.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn hosts_of(object: &Value) -> Vec<String> {
        hosts([&Document::from_value(object).unwrap()]).into_iter().collect()
    }

    #[test]
    fn ingress_asks_for_rules_certificates_and_aliases() {
        let alias = "c.example, .d.example ~^www\\d+$";
        let ingress = json!({ "kind": "Ingress",
            "metadata": { "annotations": { "nginx.ingress.kubernetes.io/server-alias": alias } },
            "spec": { "defaultBackend": {}, "rules": [{ "host": "A.Example." }, { "http": {} }],
                "tls": [{ "hosts": ["b.example", "*.example"] }] } });

        let wanted = ["*.d.example", "a.example", "b.example", "c.example", "d.example"];
        assert_eq!(hosts_of(&ingress), wanted);
    }

    #[test]
    fn routes_ask_for_their_hosts_and_wildcards() {
        let spec = json!({ "host": "www.a.example", "wildcardPolicy": "Subdomain" });
        let route = json!({ "kind": "Route", "spec": spec });
        assert_eq!(hosts_of(&route), ["*.a.example", "www.a.example"]);

        for kind in ["HTTPRoute", "GRPCRoute", "TLSRoute"] {
            let route = json!({ "kind": kind, "spec": { "hostnames": ["*.b.example", 7] } });
            assert_eq!(hosts_of(&route), ["*.b.example"]);
        }
    }

    #[test]
    fn lists_hide_no_host() {
        let item = json!({ "spec": { "rules": [{ "host": "a.example" }] } });
        let typed = json!({ "kind": "IngressList", "items": [item] });
        assert_eq!(hosts_of(&json!({ "kind": "List", "items": [typed] })), ["a.example"]);
    }
}
