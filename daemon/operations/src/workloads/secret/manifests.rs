//! Sealed manifests: values of a secret that its workload uses as manifests.

use verbund_client::failure::Failure;
use verbund_keys::SecretValues;
use verbund_machine::claimed_hosts;
use verbund_model::FileText;
use verbund_model::neighbours::hosts;
use verbund_model::resource::Workload;
use verbund_model::{Document, SecretName};
use verbund_texts::{listed, t};
use zeroize::Zeroizing;

use crate::documents::document::{annotations, leftovers, manifests as judged, quantities};
use crate::workloads::apply;

/// Returns the values as they are sealed. If the workload uses the secret as manifests, each value
/// is YAML or JSON as people write it, and becomes the JSON list that agents read. Fails if a value
/// has no manifest, or one that no workload may have. Once it is sealed, only its site could find
/// that out. Also fails if SOPS has encrypted a value.
pub fn as_named(
    workload: &Workload,
    name: &SecretName,
    values: SecretValues,
) -> Result<SecretValues, Failure> {
    let is_encrypted = |value| std::str::from_utf8(value).is_ok_and(leftovers::is_encrypted);
    if let Some((key, _)) = values.iter().find(|(_, value)| is_encrypted(value)) {
        return Err(Failure::new(t!("leftover-sops", object = name.as_str(), field = key)));
    }

    if !workload.spec.sealed_manifests.contains(name) {
        return Ok(values);
    }
    let mut all = SecretValues::default();
    for (key, value) in values.iter() {
        all.insert(key.to_owned(), Zeroizing::new(list(workload, key, value)?));
    }
    Ok(all)
}

/// Fails if sealed manifests have a host that their workload does not claim. The sites that open
/// them would refuse them, but without naming the host.
pub fn check_hosts(
    workload: &Workload,
    name: &SecretName,
    values: &SecretValues,
) -> Result<(), Failure> {
    let lists = values.iter().filter(|_| workload.spec.sealed_manifests.contains(name));
    let lists = lists.filter_map(|(_, list)| serde_json::from_slice::<Vec<Document>>(list).ok());
    let unclaimed = &hosts(&lists.flatten().collect::<Vec<_>>()) - &claimed_hosts(workload);
    if unclaimed.is_empty() {
        return Ok(());
    }

    let (secret, workload, hosts) = (name.as_str(), workload.name.as_str(), listed(&unclaimed));
    let problem =
        t!("neighbours-sealed-hosts", secret = secret, workload = workload, hosts = hosts);
    Err(Failure::new(problem).remedy(t!("neighbours-sealed-hosts-remedy")))
}

fn list(workload: &Workload, key: &str, value: &[u8]) -> Result<Vec<u8>, Failure> {
    let none = || Failure::new(t!("secret-no-manifest", key = key));
    let documents = apply::parse(key, &FileText::decode(value).strict().ok_or_else(none)?)?;
    if documents.is_empty() {
        return Err(none());
    }
    if !documents.iter().all(serde_json::Value::is_object) {
        return Err(none());
    }

    let wrong = |reason| Failure::new(format!("{key}: {reason}"));
    let documents = judged::documents(documents).map_err(wrong)?;
    leftovers::check(&documents).map_err(wrong)?;
    annotations::check(&documents).map_err(wrong)?;
    quantities::check(&documents).map_err(wrong)?;

    let placed = documents
        .iter()
        .cloned()
        .enumerate()
        .map(|(at, one)| (format!("{key}[{at}]"), one))
        .collect();
    judged::judge_all(workload, placed).map_err(wrong)?;

    serde_json::to_vec(&documents).map_err(Failure::internal)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn workload() -> Workload {
        let spec = json!({
            "requirements": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
                "stage": "production", "amounts": {} },
            "mode": { "parallel": { "copies": 1 } }, "stopBudget": 1000, "failover": "automatic",
            "secrets": ["db"], "sealedManifests": ["net"], "manifests": [],
        });
        let spec = serde_json::from_value(spec).unwrap();
        Workload {
            name: "kfz".parse().unwrap(),
            organisation: "o1".parse().unwrap(),
            customer: None,
            spec,
            deleting: false,
        }
    }

    fn sealed(name: &str, text: &str) -> Result<Vec<u8>, Failure> {
        let mut values = SecretValues::default();
        values.insert("net.yaml".to_owned(), Zeroizing::new(text.as_bytes().to_vec()));
        let values = as_named(&workload(), &name.parse().unwrap(), values)?;
        Ok(values.iter().next().unwrap().1.to_vec())
    }

    const TWO: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n---\n\
                       apiVersion: v1\nkind: Service\nmetadata: {name: b}\n";

    #[test]
    fn sealed_manifests_become_json_lists() {
        let list: Vec<Document> = serde_json::from_slice(&sealed("net", TWO).unwrap()).unwrap();
        assert_eq!(
            list.iter().map(|one| one.to_value()["kind"].clone()).collect::<Vec<_>>(),
            ["ConfigMap", "Service"]
        );
        assert_eq!(sealed("db", TWO).unwrap(), TWO.as_bytes());
    }

    #[test]
    fn invalid_manifests_are_refused_before_sealing() {
        for wrong in ["", "# nothing", "[1, 2]", "a: b: c"] {
            assert!(
                sealed("net", wrong).unwrap_err().to_string().contains("net.yaml"),
                "{wrong:?}"
            );
        }
        let elsewhere = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: other}\n";
        let refused = sealed("net", elsewhere).unwrap_err().to_string();
        assert!(refused.contains("net.yaml: v1/ConfigMap a: metadata.namespace"), "{refused}");
    }
}
